//! Background work: searches, experiments, compiling custom lessons, and running the code lab's programs.
//!
//! A web worker runs the same WebAssembly module as the page. On startup, the module detects that it is in a
//! worker ([`is_worker`]) and handles requests ([`serve`]). The page starts a task with [`start_search`],
//! [`start_experiment`] or [`compile_lesson`], and cancels it by dropping the returned handle.
//!
//! If workers are unavailable, as in a sandboxed frame with an opaque origin, the task runs on the main
//! thread in short time slices.

mod client;
mod experiment;
mod grading;
pub mod interpreter;
mod job;
mod lab;
mod lab_client;
mod lessons;
mod live;
mod message;
mod search;
mod server;
mod simulate;

pub use client::{WorkerTask, compile_lesson, start_experiment, start_search};
pub use grading::{PuzzleWorker, fetch_puzzle, start_fingerprinting};
pub use lab::LabError;
pub use lab_client::LabWorker;
pub use live::LiveWorker;
pub use message::{
    ExperimentProgress, ExperimentRequest, Finding, LessonPurpose, LessonRequest, LessonResponse, SearchEnd,
    SearchProgress, SearchReport, SearchRequest, SearchStats,
};
pub use server::{is_worker, serve};
pub use simulate::{JudgmentSummary, SimulateRequest, SimulateResponse, start_simulation};
