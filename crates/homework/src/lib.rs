//! Homework without a server: assignments, submissions and grading by replay.
//!
//! An [`Assignment`] travels as a link. A student's ID draws their items from it, and seeds their [`Variant`] of
//! each challenge. They hand in one [`Submission`].
//!
//! A submission holds runs and source code but no scores. The [`Gradebook`] splits a
//! set of files into [`Task`]s, and turns the [`Mark`]s that come back into a table.
//!
//! The crate does no I/O. The web app and `faultline grade` load the lessons and decide where tasks run.

mod assignment;
mod csv;
mod exercise;
mod gradebook;
mod mark;
mod review;
mod student;
mod submission;
mod variant;

pub use assignment::{Assignment, AssignmentError, Item};
pub use exercise::{grade_exercise, mark_exercise};
pub use gradebook::{Gradebook, Row, Status, Task, Titles, with_title};
pub use mark::{Mark, Outcome};
pub use review::Review;
pub use student::{StudentId, StudentIdError};
pub use submission::{Answer, Submission, SubmissionError};
pub use variant::{PlayedMove, Variant, VariantError, grade_challenge};

/// Hashes a sequence of strings, with the same result on every platform.
fn stable_hash<'a>(parts: impl IntoIterator<Item = &'a str>) -> u64 {
    use std::hash::Hasher;

    let mut hasher = faultline_model::StableHasher::new();
    parts.into_iter().for_each(|part| hasher.write(part.as_bytes()));
    hasher.finish()
}
