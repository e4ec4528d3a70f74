//! Integration tests, built as one binary to avoid linking the simulator and every protocol repeatedly.

mod answers;
mod authoring;
mod checker;
mod chunks;
mod compiler;
mod dares;
mod designs;
mod editor;
mod incidents;
mod lessons;
mod pictures;
mod puzzles;
mod rule_card;
mod sandbox;
mod sandbox_frames;
mod schema;
mod screens;
mod text_fit;
mod translation;
mod untrusted;
mod verdicts;

use faultline_course::{Lesson, content};
use faultline_verify::Checker;

/// Returns `false` if `cargo xtask test <slug>` is testing some other protocol.
fn is_selected(protocol: &str) -> bool {
    std::env::var_os("FAULTLINE_PROTOCOL").is_none_or(|selected| selected == protocol)
}

/// Creates a checker that makes a sample of the random plays and searches no designs. Those would take most of its time.
fn sampling_checker(lesson: &Lesson) -> Checker {
    Checker::new(lesson.clone()).with_play_percent(10).without_design_searches()
}

/// Asserts that each of `lessons` passes the checks that `checker` selects for it.
fn assert_all_pass(lessons: &[Lesson], checker: impl Fn(&Lesson) -> Checker + Sync) {
    assert!(!lessons.is_empty());
    let check = |lesson: &Lesson| is_selected(&lesson.protocol).then(|| checker(lesson).finish());
    let failures =
        content::in_parallel(lessons, check).into_iter().flatten().filter(|report| !report.passed());
    let failures: Vec<String> = failures.map(|report| format!("{}\n{report}", report.slug)).collect();
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
#[ignore = "slow"]
fn full_plays_work_in_all_content() {
    let mut all =
        [content::lessons(), content::playgrounds(), content::puzzles()].map(Result::unwrap).concat();
    all.extend(content::incidents().unwrap().into_iter().filter(Lesson::is_outage));
    assert_all_pass(&all, |lesson| Checker::new(lesson.clone()).only_random_play());
}
