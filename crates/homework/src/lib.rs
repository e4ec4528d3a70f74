//! Homework without a server: assignments, submissions and grading by replay.
//!
//! An [`Assignment`] travels as a link. A student's ID draws their items from it, and selects their variant of
//! each puzzle. They hand in one [`Submission`].
//!
//! A submission holds moves and source code but no scores. The [`Gradebook`] splits a
//! set of files into [`Task`]s, and turns the [`Mark`]s that come back into a table. A [`Roster`] takes the
//! scores back to Canvas or Moodle, and [`gradescope`] to Gradescope.
//!
//! The link records each item's [`Fingerprint`]. If the grader's differs, the item isn't graded for anyone. A student's
//! file records them too, but it's untrusted, so a difference there only flags it.
//!
//! The crate does no I/O. The web app and `faultline grade` load the lessons and decide where tasks run.
//!
//! The student's page, the grading page and the command all compute a score in the same way: they repeat the draw,
//! and replay the moves under the puzzle's rules.

mod archive;
mod assignment;
mod csv;
mod design;
mod exercise;
mod gradebook;
pub mod gradescope;
mod mark;
mod puzzle;
mod review;
mod roster;
mod similarity;
mod student;
mod submission;
mod version;

pub use assignment::{Assignment, AssignmentError, Hints, Item, Options, file_title};
pub use design::{design_fingerprint, grade_design};
pub use exercise::{
    exercise_fingerprint, grade_exercise, load_exercise, mark_exercise, needs_starter_report,
};
pub use gradebook::{Gradebook, Row, Status, Task, Titles, with_title};
pub use mark::{Mark, Outcome};
pub use puzzle::{PlayedMove, PuzzleGrader, played_moves, student_puzzle};
pub use review::Review;
pub use roster::{FilledRoster, Roster};
pub use similarity::CodeFingerprint;
pub use student::{StudentId, StudentIdError};
pub use submission::{Answer, Import, Submission, SubmissionError};
pub use version::{Build, Fingerprint, Fingerprints, ItemSource};

/// Rounds to the two decimal places that gradebooks keep.
fn round_points(points: f64) -> f64 {
    (100.0 * points).round() / 100.0
}

/// Hashes a sequence of strings, with the same result on every platform.
fn stable_hash<'a>(parts: impl IntoIterator<Item = &'a str>) -> u64 {
    use std::hash::Hasher;

    let mut hasher = faultline_model::StableHasher::new();
    parts.into_iter().for_each(|part| hasher.write(part.as_bytes()));
    hasher.finish()
}
