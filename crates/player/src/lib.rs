//! Plays lessons, and searches their tasks.

// Many fields are self-explanatory.
#![allow(missing_docs)]

pub mod pacing;
pub mod pictures;
pub mod player;
mod progress;
mod review;
pub mod runner;
pub mod sandbox;
pub mod task;

pub use progress::{GoalCost, LessonProgress, PROGRESS_VERSION, PredictionAnswer, Progress, QuizAnswer};
pub use review::{REVIEW_INTERVAL_DAYS, Review};
