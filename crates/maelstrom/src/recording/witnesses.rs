//! Finds the operations that a verdict cites, in the history and in the journal.

use std::time::Duration;

use faultline_model::text::shorten;
use serde_json::Value;

use super::lane_name;
use crate::journal::{Journal, MessageRecord};
use crate::workload::{Assessment, Witness};

/// The maximum number of operations cited, not counting the violation itself.
const MAX_CITED: usize = 20;
/// The maximum length of a value in a description.
const MAX_VALUE_BYTES: usize = 100;

/// An operation that shows the violation.
pub(super) struct CitedOperation {
    /// The operation's index in order of invocation.
    index: usize,
    /// The client's lane, or `None` if the journal has no request for the operation.
    pub client: Option<String>,
    /// The time of its last entry in the history.
    pub at: Duration,
    pub description: String,
    /// Whether the recording should open at this operation.
    pub is_violation: bool,
}

impl CitedOperation {
    /// Returns `true` if `message` is one of the operation's requests or replies.
    pub fn includes(&self, message: &MessageRecord) -> bool {
        self.client.is_some() && message.operation == Some(self.index)
    }
}

/// Returns the witnesses of an assessment, in the same order.
pub(super) fn cite(journal: &Journal, history: &str, assessment: &Assessment) -> Vec<CitedOperation> {
    let lines: Vec<&str> = history.lines().collect();
    // Parsing every entry would be slow, since a read can return thousands of values.
    let invocations: Vec<usize> =
        (0..lines.len()).filter(|&line| lines[line].contains(r#""type":"invoke""#)).collect();
    let entry = |line: usize| serde_json::from_str::<Value>(lines.get(line)?).ok();
    let is_violation = |witness: &Witness| {
        assessment
            .violation
            .is_some_and(|line| line == witness.invocation || Some(line) == witness.completion)
    };
    let cite = |witness: &Witness| {
        let index = invocations.binary_search(&witness.invocation).ok()?;
        let (invocation, completion) = (entry(witness.invocation)?, witness.completion.and_then(entry));
        let sent_by = |message: &&MessageRecord| {
            message.operation == Some(index) && invocation["node"].as_str() != Some(&message.src)
        };
        let client = journal.messages.iter().find(sent_by).map(|message| lane_name(&message.src));
        let at = Duration::from_nanos(completion.as_ref().unwrap_or(&invocation)["time"].as_u64()?);
        let description = describe(&invocation, completion.as_ref(), client.as_deref());
        Some(CitedOperation { index, client, at, description, is_violation: is_violation(witness) })
    };
    let witnesses = assessment.witnesses.iter().enumerate();
    witnesses
        .filter(|(rank, witness)| *rank < MAX_CITED || is_violation(witness))
        .filter_map(|(_, it)| cite(it))
        .collect()
}

/// Describes an operation, as in `Process 1 (c2) at n0: read [0,null] → ok [0,3]`.
fn describe(invocation: &Value, completion: Option<&Value>, client: Option<&str>) -> String {
    let word = |value: &Value| value.as_str().unwrap_or("?").to_owned();
    let argument = |value: &Value| match value {
        Value::Null => String::new(),
        value => format!(" {}", shorten(&value.to_string(), MAX_VALUE_BYTES)),
    };
    let result = match completion {
        None => "no reply".to_owned(),
        Some(entry) if entry["value"] == invocation["value"] => {
            word(&entry["type"]) + &argument(&entry["error"])
        }
        Some(entry) => word(&entry["type"]) + &argument(&entry["value"]),
    };
    let client = client.map(|client| format!(" ({client})")).unwrap_or_default();
    let (process, node, f) = (&invocation["process"], word(&invocation["node"]), word(&invocation["f"]));
    format!("Process {process}{client} at {node}: {f}{} → {result}", argument(&invocation["value"]))
}
