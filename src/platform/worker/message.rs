//! The messages exchanged between the page and the worker.

use faultline_check::{Bounds, Forecast};
use faultline_course::authoring::Analysis;
use faultline_experiments::Report;
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;

/// A request from the page to the worker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Request {
    Search(SearchRequest),
    /// Run an experiment.
    Experiment(ExperimentRequest),
    /// Compile a lesson.
    Lesson(LessonRequest),
    /// A [`LabRequest`](super::lab::LabRequest) as JSON, which keeps its types in the lab's chunk.
    Lab(String),
    /// A [`SimulateRequest`](super::SimulateRequest) as JSON.
    Simulate(String),
    /// An answer to grade, or items to fingerprint, as JSON.
    Grade(String),
    /// The editor's [`Request`](faultline_design::remote::Request) as JSON.
    Live(String),
}

/// A status update or result from the worker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Response {
    /// The worker has started and accepts requests.
    Ready,
    /// The job could not start, or stopped with an error.
    Failed(String),
    Search(SearchProgress),
    /// An experiment's results so far.
    Experiment(Box<ExperimentProgress>),
    /// The progress or result of compiling a lesson.
    Lesson(LessonResponse),
    /// A [`LabResponse`](super::lab::LabResponse) as JSON.
    Lab(String),
    /// A [`SimulateResponse`](super::SimulateResponse) as JSON.
    Simulate(String),
    /// The mark or the fingerprints, as JSON.
    Grade(String),
    /// The editor's [`Reply`](faultline_design::remote::Reply) as JSON, or `None` until there is one.
    Live(Option<String>),
}

/// A request to compile a lesson's source.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LessonRequest {
    pub text: String,
    pub purpose: LessonPurpose,
}

/// The reason for compiling a lesson, which determines how much of it is executed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LessonPurpose {
    /// Executes the runs that play automatically, to make sure that they end.
    Play,
    /// Executes every script, and reports those that fail.
    Edit,
    /// Runs the lesson checks.
    Check,
}

/// The progress or result of compiling a lesson.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LessonResponse {
    /// The result of compiling the lesson and executing its scripts.
    Analyzed(Box<Analysis>),
    /// The number of completed check steps and the total.
    Checking(usize, usize),
    Checked(faultline_verify::Report),
}

/// A request to run an experiment.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExperimentRequest {
    /// The experiment's slug.
    pub slug: String,
    /// The number of trials per curve, or `None` for the experiment's default.
    pub trials: Option<u32>,
    /// The seed, or `None` for the experiment's default.
    pub seed: Option<u64>,
}

/// The progress of an experiment.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExperimentProgress {
    /// The number of completed trials.
    pub done: u64,
    /// The total number of trials.
    pub count: u64,
    /// The elapsed time in milliseconds.
    pub millis: f64,
    /// The results of the completed trials.
    pub report: Report,
}

/// A request to search for a counterexample.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SearchRequest {
    /// The run, encoded as in a link. The search starts at its cursor.
    pub run: String,
    /// The property to violate, or `None` for any invariant.
    pub property: Option<String>,
    /// The search bounds.
    pub bounds: Bounds,
    /// The memory limit in MiB.
    pub memory: u32,
}

/// A status update from a search.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SearchProgress {
    /// The worker has started and accepts requests.
    Ready,
    /// The search is still running.
    Progress(SearchStats),
    /// The search has finished.
    Done(Box<SearchReport>),
    /// The search could not start, or stopped with an error.
    Failed(String),
}

/// Statistics about a search.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SearchStats {
    /// The number of distinct states visited.
    pub states: u32,
    /// The depth reached, in steps from the initial state.
    pub depth: u32,
    /// The elapsed time in milliseconds.
    pub millis: f64,
    /// The memory used, in MiB.
    pub memory: u32,
    /// The estimated size of the search, if it exceeds the state limit.
    pub forecast: Option<Forecast>,
}

/// The reason a search ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SearchEnd {
    /// The search found a run that violates a property.
    Found,
    /// Every state within the bounds was explored.
    Exhausted,
    /// Every state up to the depth limit was explored, but longer runs exist.
    TooDeep,
    /// The search reached the state limit.
    TooManyStates,
    /// The search reached the memory limit.
    OutOfMemory,
}

/// The result of a search.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SearchReport {
    /// The reason the search ended.
    pub end: SearchEnd,
    /// The final statistics.
    pub stats: SearchStats,
    /// A description of the bounds.
    pub bounds: String,
    /// The counterexample, if one was found.
    pub finding: Option<Finding>,
}

/// A run that violates a property.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Finding {
    pub property: String,
    /// The number of steps. A crash and its restart count as one.
    pub steps: u32,
    /// The entire run, encoded as in a link, with the cursor just before the last event.
    pub run: String,
    /// The number of events that precede the start of the search.
    pub base: u32,
    /// The entire run as a script.
    pub script: String,
    /// The narration of each event after `base`.
    pub narration: Vec<String>,
}

impl SearchStats {
    /// Returns the number of states visited per second.
    pub fn rate(&self) -> f64 {
        if self.millis > 0.0 { f64::from(self.states) * 1_000.0 / self.millis } else { 0.0 }
    }
}

/// Serializes a message for `postMessage`.
pub fn encode(message: &impl Serialize) -> JsValue {
    let serializer = serde_wasm_bindgen::Serializer::json_compatible();
    message.serialize(&serializer).unwrap_or_default()
}
