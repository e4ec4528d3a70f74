//! Checks that a step uses only the chunks that its page fetches. Only a release build would notice otherwise.

use std::sync::Arc;

use faultline_chunk::chunks_used_by;
use faultline_course::{Lesson, LessonPart, content};
use faultline_player::rehearsal::{Driver, Still, rehearse};
use faultline_player::rule_card::StepCard;
use faultline_player::{AttemptInput, QuestionInput, chunks_for};
use faultline_scene::Window;
use faultline_verify::{frames, pictures};

fn listed(lesson: &Lesson, step: usize) -> Vec<&'static str> {
    chunks_for(lesson, LessonPart::Step(step)).iter().map(|chunk| chunk.name()).collect()
}

/// Returns the stills after each first move and in each answer's trial, which a rehearsal leaves out.
fn detours(lesson: &Arc<Lesson>, step: usize) -> Vec<Still> {
    let content = &lesson.steps[step];
    let mut driver = Driver::new(lesson, step).unwrap();
    driver.answer(content).unwrap();
    let keys: Vec<String> = driver.moves().iter().map(|it| it.key.clone()).collect();
    for key in keys {
        driver.send(AttemptInput::Move(key.clone())).unwrap();
        driver.play_out().unwrap();
        driver.capture(key, false);
        driver.send(AttemptInput::Reset).unwrap();
    }
    for option in 0..content.prediction.as_ref().map_or(0, |it| it.options.len()) {
        driver.send(QuestionInput::ShowTrial(option)).unwrap();
        driver.capture(format!("trial-{option}"), false);
        driver.send(QuestionInput::ShowOwnRun).unwrap();
    }
    driver.rehearsal.stills
}

/// Plays and draws a step, and names the chunks that it uses without listing them.
fn failure(lesson: &Lesson, step: usize) -> Option<String> {
    let lesson = Arc::new(lesson.clone());
    let used = chunks_used_by(|| {
        StepCard::new(&lesson, step);
        let mut stills = rehearse(&lesson, step).unwrap().stills;
        stills.extend(detours(&lesson, step));
        if frames::is_staged(&lesson, step) {
            for window in [Window::PHONE, Window::LAPTOP] {
                frames::draw(&stills, window);
            }
        }
    });
    let fetched = chunks_for(&lesson, LessonPart::Step(step));
    let missing: Vec<_> = used.iter().filter(|it| !fetched.contains(it)).map(|it| it.name()).collect();
    (!missing.is_empty()).then(|| format!("step {} of {} also uses {missing:?}", step + 1, lesson.slug))
}

fn assert_chunks_are_listed(lessons: &[Lesson], max_steps: usize) {
    let check = |lesson: &Lesson| -> Vec<String> {
        let steps = (0..lesson.steps.len().min(max_steps)).filter(|_| crate::is_selected(&lesson.protocol));
        steps.filter_map(|step| failure(lesson, step)).collect()
    };
    let failures = content::in_parallel(lessons, check).concat();
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn first_steps_use_only_their_listed_chunks() {
    let lessons = content::lessons().unwrap();
    assert_chunks_are_listed(&lessons, 1);

    // Listing every chunk would pass, too.
    let activities = |slug: &str| {
        let mut names = listed(lessons.iter().find(|it| it.slug == slug).unwrap(), 0);
        names.retain(|name| ["tasks", "playground", "dials", "replays"].contains(name));
        names.join(" ")
    };
    assert_eq!(["message-loss", "paxos", "queueing"].map(activities), ["", "tasks", "playground"]);
}

#[test]
#[ignore = "slow"]
fn full_frames_use_only_the_listed_chunks() {
    assert_chunks_are_listed(&pictures::all_content().unwrap(), usize::MAX);
}
