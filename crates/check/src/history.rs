//! Client histories: the operations that clients invoked and the responses they got, in real-time order.
//!
//! [`Analysis`] checks a file recorded by Jepsen, Maelstrom, Porcupine or Elle against the guarantee of its
//! [`Workload`]. [`History`] is the input to the consistency checkers, from either a file or a simulated run.

mod analysis;
pub(crate) mod edn;
pub(crate) mod entry;
mod error;
mod eventual;
mod kafka;
mod operations;
pub(crate) mod record;
mod simulated;
mod workload;

use faultline_i18n::tr;
use serde::Serialize;

use crate::spec::{Atom, Call, Model, Output};

pub use analysis::{Analysis, Details, Findings, Options, Report, Verdict, Witness};
pub use error::{HistoryError, HistoryErrorKind};
pub use workload::Workload;

/// The maximum number of operations in a history.
pub const MAX_OPERATIONS: usize = 200_000;

/// The outcome of an operation, as seen by its client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// The operation took effect and returned this result.
    Returned(Output),
    /// The operation didn't take effect and never will.
    Failed,
    /// The operation may take effect at any later time, or never.
    Unknown,
}

/// A client operation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Operation {
    pub process: Atom,
    pub call: Call,
    pub outcome: Outcome,
    /// The event number of the invocation. Event numbers are unique and start at 1.
    pub invoked: u32,
    /// The event number of the response, or `None` if the outcome is unknown.
    pub returned: Option<u32>,
}

/// A list of operations in invocation order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct History {
    operations: Vec<Operation>,
    events: u32,
    /// The source line of each event. Empty unless the history was parsed from text.
    lines: Vec<u32>,
    /// The initial value of every object.
    #[serde(skip_serializing_if = "Option::is_none")]
    initial: Option<Atom>,
}

impl Operation {
    /// Returns `true` if this operation returned before `other` was invoked.
    pub fn precedes(&self, other: &Operation) -> bool {
        self.returned.is_some_and(|returned| returned < other.invoked)
    }

    /// Returns the result, if the client received one.
    pub fn result(&self) -> Option<&Output> {
        match &self.outcome {
            Outcome::Returned(result) => Some(result),
            Outcome::Failed | Outcome::Unknown => None,
        }
    }

    /// Describes the operation, for example "process 3: read = 4".
    pub fn describe(&self) -> String {
        let Operation { process, call, outcome, .. } = self;
        match outcome {
            Outcome::Returned(result @ Output::Value(_)) => tr!("process {process}: {call} = {result}"),
            Outcome::Returned(Output::Done) => tr!("process {process}: {call}"),
            Outcome::Returned(Output::Mismatch) => tr!("process {process}: {call} (rejected)"),
            Outcome::Failed => tr!("process {process}: {call} (failed)"),
            Outcome::Unknown => tr!("process {process}: {call} (outcome unknown)"),
        }
    }
}

impl History {
    /// Creates a history from operations in invocation order.
    ///
    /// # Errors
    ///
    /// Fails if there are too many operations or their event numbers are inconsistent.
    pub fn new(operations: Vec<Operation>) -> Result<History, HistoryError> {
        if operations.len() > MAX_OPERATIONS {
            return Err(HistoryError::too_long(None));
        }
        let mut events: Vec<u32> = operations.iter().map(|operation| operation.invoked).collect();
        let is_ordered = events.is_sorted();
        events.extend(operations.iter().filter_map(|operation| operation.returned));
        events.sort_unstable();
        if !is_ordered || events.first() == Some(&0) || events.windows(2).any(|pair| pair[0] == pair[1]) {
            let message = "operations must be in invocation order, with unique nonzero event numbers";
            return Err(HistoryError::invalid(None, message));
        }
        let is_malformed = |operation: &&Operation| match operation.returned {
            Some(event) => event < operation.invoked || operation.outcome == Outcome::Unknown,
            None => operation.outcome != Outcome::Unknown,
        };
        if let Some(operation) = operations.iter().find(is_malformed).map(Operation::describe) {
            let message =
                format!("`{operation}` must return after its invocation if and only if its outcome is known");
            return Err(HistoryError::invalid(None, message));
        }
        Ok(History { events: events.last().copied().unwrap_or(0), operations, ..History::default() })
    }

    /// Parses operations on a sequential object from EDN, JSON, JSON Lines or a Jepsen log.
    ///
    /// If every value is a `[key value]` pair, each key is an independent object.
    ///
    /// # Errors
    ///
    /// Fails if the text is malformed or has an operation that no [`Model`] supports.
    pub fn parse(text: &str) -> Result<History, HistoryError> {
        let mut recording = record::Recording::parse(text)?;
        recording.split_keys()?;
        operations::build_history(&recording)
    }

    /// Sets the initial value of every object. By default, objects start empty.
    pub fn with_initial(self, initial: Option<Atom>) -> History {
        History { initial, ..self }
    }

    /// Sets the source line of each event.
    pub(crate) fn with_lines(self, lines: Vec<u32>) -> History {
        History { lines, ..self }
    }

    /// Returns the initial value of every object.
    pub fn initial(&self) -> Option<&Atom> {
        self.initial.as_ref()
    }

    /// Builds the history of a simulated run.
    ///
    /// # Errors
    ///
    /// Fails if the run has no operations, or has one that isn't a register operation.
    pub fn from_run(operations: &[faultline_sim::Operation]) -> Result<History, HistoryError> {
        simulated::build_history(operations)
    }

    /// Returns the operations in invocation order.
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// Returns the first `events` events. Operations still pending at that point have an unknown outcome.
    pub fn prefix(&self, events: u32) -> History {
        let invoked = self.operations.iter().filter(|operation| operation.invoked <= events);
        let operations = invoked.map(|operation| match operation.returned {
            Some(returned) if returned > events => {
                Operation { outcome: Outcome::Unknown, returned: None, ..operation.clone() }
            }
            _ => operation.clone(),
        });
        let lines = self.lines.iter().copied().take(events as usize).collect();
        let (operations, initial) = (operations.collect(), self.initial.clone());
        History { operations, events: events.min(self.events), lines, initial }
    }

    /// Returns the number of events: invocations plus completions of any kind.
    pub fn events(&self) -> u32 {
        self.events
    }

    /// Returns the source line of an event, if the history was parsed from text.
    pub fn line(&self, event: u32) -> Option<u32> {
        self.lines.get((event as usize).checked_sub(1)?).copied()
    }

    /// Describes an operation with its source lines, for example "lines 3–4, process 1: read = nil".
    pub fn describe_with_lines(&self, operation: &Operation) -> String {
        let lines = (self.line(operation.invoked), operation.returned.and_then(|event| self.line(event)));
        let operation = operation.describe();
        match lines {
            (Some(first), Some(last)) if first != last => tr!("lines {first}–{last}, {operation}"),
            (Some(line), _) => tr!("line {line}, {operation}"),
            (None, _) => operation,
        }
    }

    /// Returns a model that supports all of the operations.
    pub fn model(&self) -> Model {
        // Only a key-value store returns the empty string for a key that was never written.
        let empty = Output::Value(Some(Atom::default()));
        let reads_empty = self.operations.iter().any(|operation| operation.result() == Some(&empty));
        let mut candidates = reads_empty.then_some(Model::Kv).into_iter().chain(Model::ALL);
        candidates.find(|model| self.check_model(*model).is_ok()).unwrap_or(Model::CasRegister)
    }

    /// Checks that `model` supports every operation.
    ///
    /// # Errors
    ///
    /// Reports the first unsupported operation.
    pub fn check_model(&self, model: Model) -> Result<(), HistoryError> {
        let unsupported = self.operations.iter().find(|operation| !model.supports(&operation.call.command));
        unsupported.map_or(Ok(()), |operation| {
            let (call, supported) = (&operation.call, model.operation_names());
            let message = tr!("the {model} model doesn't support `{call}`; its operations are {supported}");
            Err(HistoryError::invalid(self.line(operation.invoked), message))
        })
    }
}
