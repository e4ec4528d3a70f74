//! Checks every protocol's sandbox, and how a sandbox follows a run with other settings.

use std::sync::Arc;

use faultline_catalog as catalog;
use faultline_course::{Lesson, Settings, content, sandbox};
use faultline_player::prepare::prepare_setup;
use faultline_player::runner::LessonRunner;
use faultline_player::sandbox::{adapt, default_scenario};
use faultline_player::{Command, Feedback, LessonProgress, Navigation, Player, Transport};
use faultline_sim::{Scenario, Timeline, perform};

#[test]
fn every_protocol_has_one_playground_with_three_dares() {
    let (lessons, playgrounds) = (content::lessons().unwrap(), content::playgrounds().unwrap());
    for slug in catalog::protocols().iter().map(|entry| entry.slug) {
        let found = [sandbox::find(slug, &lessons), sandbox::find(slug, &playgrounds)];
        if found.iter().flatten().any(|lesson| lesson.draft) {
            continue;
        }
        let dares: Vec<usize> = found.iter().flatten().map(|lesson| lesson.steps[0].goals.len()).collect();
        assert_eq!(dares, [3], "{slug} needs a playground, in either a lesson or content/playgrounds/");
    }
}

#[test]
fn standalone_playgrounds_pass_all_checks() {
    crate::assert_all_pass(&content::playgrounds().unwrap(), crate::sampling_checker);
}

fn raft() -> (Lesson, Scenario) {
    let lesson = sandbox::find("raft", [&content::lesson("raft-elections").unwrap().unwrap()]).unwrap();
    let scenario = lesson.scenario(&Settings::default());
    (lesson, scenario)
}

fn setup(lesson: &Lesson) -> Timeline {
    prepare_setup(lesson, 0, &Settings::default()).unwrap().timeline
}

fn adopt(lesson: Lesson, timeline: &Timeline) -> Player {
    let mut player = Player::new(LessonRunner::new(Arc::new(lesson), LessonProgress::default()), None);
    let commands = player.update(Navigation::Adopt(None).into(), timeline, Transport::Paused);
    assert!(
        !commands
            .iter()
            .any(|command| matches!(command, Command::Load(_) | Command::Show(Feedback::Error(_))))
    );
    player
}

#[test]
fn dares_survive_another_seed_but_not_another_knob() {
    let (authored, scenario) = raft();
    assert!(adapt(&authored, &Scenario { seed: 99, ..scenario.clone() }).steps[0].has_dares());

    let mut weakened = scenario;
    weakened.overrides.push(("persist-vote".to_owned(), "off".to_owned()));
    let adapted = adapt(&authored, &weakened);
    assert!(adapted.steps[0].goals.is_empty() && adapted.is_run_of(0, &weakened));
    assert_eq!(adapted.layout_at(0), authored.layout_at(0));
    assert!(!setup(&adapted).is_empty(), "the clients are still at work");
}

#[test]
fn any_run_gets_handles_and_a_verdict() {
    let (authored, _) = raft();
    for entry in catalog::protocols() {
        let scenario = default_scenario(&catalog::describe(entry.slug).unwrap());
        let adapted = adapt(&authored, &scenario);
        let timeline = setup(&adapted);
        assert_eq!((timeline.scenario(), timeline.len()), (&scenario, 0));
        let (_, scene) = adopt(adapted, &timeline).staged_scene(&timeline);
        assert!(!scene.handles.is_empty() && scene.banner.is_some(), "{}", entry.slug);
    }
}

#[test]
fn linked_run_continues_with_its_controls() {
    let (authored, _) = raft();
    let control = &authored.steps[0].playground.as_ref().unwrap().controls[0];
    let other = (control.start + 1) % control.values.len();
    let mut timeline = setup(&authored);
    (0..50).for_each(|_| _ = timeline.step());
    perform(&mut timeline, &control.run.replace('$', &control.values[other].value)).unwrap();

    let player = adopt(authored.clone(), &timeline);
    assert!(player.playground().is_some());
    assert_eq!(player.playground().unwrap().control_value(0, &timeline), Some(other));
    timeline.step_back();
    assert_eq!(player.playground().unwrap().control_value(0, &timeline), Some(control.start));
}
