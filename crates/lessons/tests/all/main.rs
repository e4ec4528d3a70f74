//! Integration tests, built as one binary to avoid linking the simulator and every protocol repeatedly.

mod answers;
mod authoring;
mod compiler;
mod editor;
mod incidents;
mod lessons;
mod puzzles;
mod sandbox;
mod schema;
mod translation;
mod untrusted;

use faultline_lessons::Lesson;
use faultline_lessons::check::{Checker, Report};

/// Returns `false` if `cargo xtask test <slug>` is testing some other protocol.
fn is_selected(protocol: &str) -> bool {
    std::env::var_os("FAULTLINE_PROTOCOL").is_none_or(|selected| selected == protocol)
}

/// Runs every check on built-in content. Random play takes most of the time, so this makes a quarter of the plays
/// that `faultline verify` makes, unless `FAULTLINE_THOROUGH` is set.
fn check_content(lesson: &Lesson) -> Report {
    let percent = if std::env::var_os("FAULTLINE_THOROUGH").is_some() { 100 } else { 25 };
    Checker::new(lesson.clone()).with_play_percent(percent).finish()
}
