//! Plays lessons, and searches their tasks.
//!
//! ```text
//! Input ──► Player ──► the step's activity ──► Context ──► Commands
//!           (order)    (dial, repair, task…)   (progress, and the run on the stage)
//! ```
//!
//! A *driver* owns the timeline on the stage. It reports the learner's actions, elapsed screen time and each event of
//! the run to [`Player::update`], and carries out the [`Command`]s that come back. The player has no timers and does no
//! I/O, so the headless driver in [`rehearsal`] sees exactly what a learner sees on the page.
//!
//! Puzzles, incidents and sandboxes are lessons too. A puzzle is a task and its repair, and a sandbox is one playground.

// Many fields are self-explanatory.
#![allow(missing_docs)]

pub mod activity;
pub mod attack;
pub mod caption;
mod chunks;
mod command;
mod context;
pub mod deck;
pub mod demonstration;
mod futile;
pub mod gestures;
mod input;
mod knobs;
pub mod moves;
pub mod pacing;
pub mod pictures;
mod playback;
mod player;
pub mod prepare;
pub mod presenter;
mod progress;
mod question;
mod reasons;
pub mod rehearsal;
mod reservations;
mod review;
pub mod rule_card;
pub mod runner;
pub mod sandbox;
mod script;
mod staging;
mod summary_map;
pub mod task;
#[cfg(test)]
mod tests;
pub mod tools;
mod watcher;

pub use chunks::{FIGURES, activity_chunks, all_chunks, chunks_for, common_chunks, page_chunks};
pub use command::{Command, Feedback};
pub use input::{
    AttemptInput, DesignAction, DesignInput, DialInput, Input, Navigation, PlaygroundInput, QuestionInput,
    Touch, Transport,
};
pub use knobs::knob_value;
pub use playback::{Playback, RunId};
pub use player::{Player, PrimaryAction};
pub use progress::{
    GoalCost, LessonProgress, PROGRESS_VERSION, PredictionAnswer, Progress, QuizAnswer, SavedDesign,
};
pub use question::{Question, Trial};
pub use review::{REVIEW_INTERVAL_DAYS, Review};
pub use staging::still_staging;
pub use summary_map::PlottedRun;
pub use watcher::{WatchReport, Watcher, evaluate_along};

/// The result of anything that executes a lesson's scripts.
type Result<T = (), E = faultline_course::runs::PrepareError> = std::result::Result<T, E>;
