//! The judge's findings, as plain data for the page, the command line and autograders.

use faultline_sim::Run;
use serde::{Deserialize, Serialize};

use crate::CodeError;

/// The result of judging a solution, or the results so far.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    /// The exercise's slug.
    pub exercise: String,
    /// The seed from which the random runs were derived.
    pub variant: u32,
    /// The overall result.
    pub verdict: Verdict,
    /// One entry for every stage of the exercise, including those that weren't reached.
    pub stages: Vec<StageReport>,
    /// The reason the code can't run, if the verdict is [`Verdict::Invalid`] or [`Verdict::Undecided`].
    pub error: Option<CodeError>,
    /// The failing run, if the verdict is [`Verdict::Failed`].
    pub failure: Option<Failure>,
    /// A hash of everything the judge observed, as 16 hexadecimal digits. It's the same on every platform.
    pub digest: String,
}

/// The overall result of judging.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// The judge hasn't finished.
    Running,
    /// No stage found a violation within its bounds. This isn't a proof of correctness.
    Passed,
    /// A stage found a violation.
    Failed,
    /// The code doesn't load, because of a syntax error, for example.
    Invalid,
    /// The interpreter stalled or broke, which says nothing about the code.
    Undecided,
}

/// The result of one stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StageReport {
    /// The stage's name, such as "Reliable network".
    pub name: String,
    /// How far the stage has come.
    pub status: StageStatus,
    /// The rest of the stage's line, such as "200 random runs passed" or "broken in 3 steps".
    pub summary: String,
    /// The full bounds of the stage's search, once it has finished without finding a violation.
    pub bounds: Option<String>,
    /// The number of scripts that have passed.
    pub scripts: u32,
    /// The number of random runs that have passed.
    pub runs: u32,
    /// The number of handler calls that guided exploration has made.
    pub explored: u32,
    /// The number of distinct states that the search has visited.
    pub states: u32,
}

/// The status of a stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum StageStatus {
    /// Not started. The judge stops at the first failure, so later stages keep this status.
    NotRun,
    /// In progress.
    Running,
    /// No violation was found.
    Passed,
    /// A violation was found.
    Failed,
}

/// A violation, with a run that has been shrunk until no step can be removed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Failure {
    /// The ID of the violated property.
    pub property: String,
    /// The mistake, such as "n1 votes twice in term 2", or else the evidence. Backticks enclose code.
    pub headline: String,
    /// The reason that the property is violated, such as "n2 never receives 7".
    pub evidence: String,
    /// The index of the step that made the mistake, if the judge could tell.
    pub cause: Option<usize>,
    /// The names of the nodes that the evidence is about.
    pub nodes: Vec<String>,
    /// The 1-based source line to highlight: the one that made the mistake, or else the one that threw, sent a lost
    /// message or broke the property.
    pub line: Option<u32>,
    /// The explanation, in order. Events that changed nothing are left out.
    pub steps: Vec<Step>,
    /// Closing sentences, such as why the system is stuck or what shows the mistake. May be empty.
    pub conclusion: String,
    /// For a run that gets stuck, a few sentences about each node: what it waits for, or what it keeps repeating.
    pub waiting: Vec<String>,
    /// The run, with its cursor at the end. It may continue past the last step's event.
    pub run: Run,
    /// The digest of the run's trace, as `faultline validate` prints it.
    pub trace: String,
}

/// One numbered step of an explanation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Step {
    /// One or two sentences. Backticks enclose code, and there is no other markup.
    pub text: String,
    /// The number of the step's last event. Seeking to it shows the state after the step.
    pub event: u32,
    /// The name of the handler that ran, if any.
    pub handler: Option<String>,
    /// The 1-based source line of that handler, of the mistake in it, or of the call that sent a lost or duplicated
    /// message.
    pub line: Option<u32>,
    /// Whether the step is a fault, such as a lost message or a crash.
    pub is_fault: bool,
}
