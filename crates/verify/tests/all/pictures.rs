//! Checks the built-in pictures in every window, their record, and the list of those that are too small.

use std::sync::Arc;

use faultline_course::{Arrangement, Lesson, content};
use faultline_scene::{MAIN_WINDOWS, Planner, WINDOWS};
use faultline_verify::frames::{self, DefectGroup, Part, Standard};
use faultline_verify::pictures;

const MODEL_LESSONS: [&str; 6] =
    ["message-loss", "idempotency-keys", "last-writer-wins", "paxos", "raft-commit", "kafka"];

/// Returns the defects in all windows of each of `parts`, which are played in turn.
fn defects(lesson: &Lesson, parts: &[(Part, Standard)]) -> Vec<(Part, DefectGroup)> {
    let (lesson, mut planners) = (Arc::new(lesson.clone()), WINDOWS.map(|_| Planner::default()));
    let mut found = vec![];
    for &(part, standard) in parts {
        let (stills, mut groups) = (part.stills(&lesson).unwrap(), vec![]);
        let is_named = stills.iter().all(|still| still.staging.arrangement != Arrangement::Auto);
        assert!(
            is_named && standard > Standard::Legible,
            "{part} of {} isn't held to a template",
            lesson.slug
        );
        for (window, planner) in WINDOWS.into_iter().zip(&mut planners) {
            let drawn = frames::draw_after(&stills, window, planner);
            frames::collect_defects(&mut groups, &stills, &drawn, window, standard);
        }
        found.extend(groups.into_iter().map(|group| (part, group)));
    }
    found
}

#[test]
fn all_content_names_a_template() {
    for lesson in pictures::all_content().unwrap() {
        assert!(
            (0..lesson.steps.len()).all(|it| *lesson.layout_at(it) != Arrangement::Auto),
            "{}",
            lesson.slug
        );
    }
}

#[test]
#[ignore = "slow"]
fn full_frames_keep_every_card_and_figure_in_the_default_layout() {
    let check = |lesson: &Lesson| {
        let (lesson, mut failures) = (Arc::new(lesson.clone()), vec![]);
        for part in Part::all(&lesson) {
            let Some(mut still) = part.stills(&lesson).unwrap().pop() else { continue };
            still.staging.arrangement = Arrangement::Auto;
            still.scene.reasons.clear();
            for window in MAIN_WINDOWS {
                let omitted = frames::draw(std::slice::from_ref(&still), window).remove(0).omitted;
                failures.extend(omitted.first().map(|it| format!("{} {part} {window}: {it}", lesson.slug)));
            }
        }
        failures
    };
    let failures = content::in_parallel(&content::lessons().unwrap(), check).concat();
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn every_scene_that_is_listed_as_cramped_is_too_small_and_may_be_listed() {
    let lessons = content::files().unwrap();
    for [owner, slug, name] in frames::cramped_scenes() {
        let lesson = content::lesson(slug).unwrap().unwrap();
        let is_puzzle_of_owner = lesson.puzzle.as_ref().is_some_and(|puzzle| puzzle.lesson == owner);
        assert!(
            slug == owner || is_puzzle_of_owner || slug.ends_with("-playground"),
            "{slug} isn't {owner}'s"
        );
        assert!(lessons.iter().any(|it| it.slug() == owner) && !MODEL_LESSONS.contains(&owner), "{owner}");

        let part = Part::all(&lesson).into_iter().find(|part| part.to_string() == name).expect(name);
        let found = defects(&lesson, &[(part, Standard::FullSize)]);
        let is_small = found.iter().any(|(_, group)| group.defect.contains("px high"));
        assert!(is_small, "{name} of {slug} fits: remove it from content/cramped.txt");
    }
}

#[test]
#[ignore = "slow"]
fn full_frames_fit_every_window() {
    let check = |lesson: &Lesson| -> Vec<String> {
        let parts: Vec<_> = Part::all(lesson).into_iter().map(|it| (it, Standard::of(lesson, it))).collect();
        defects(lesson, &parts)
            .iter()
            .map(|(part, group)| format!("{} {part}: {group}", lesson.slug))
            .collect()
    };
    let failures = content::in_parallel(&pictures::all_content().unwrap(), check).concat();
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
#[ignore = "slow"]
fn full_frames_match_the_record() {
    let is_current =
        pictures::summary(&pictures::draw_all().unwrap()) == content::read_content_file("pictures.txt");
    assert!(is_current, "content/pictures.txt is out of date: run `cargo xtask pictures`");
}
