//! Builds the nodes of the causal graph and resolves which write each read observed.

use std::collections::BTreeMap;

use super::{MAX_OPERATIONS, UnsupportedHistory};
use crate::history::{Operation, Outcome};
use crate::spec::{Atom, Command, Output};

/// An operation that took effect or may have.
#[derive(Clone, Debug)]
pub(super) struct Node {
    /// The operation's index in the history.
    pub index: usize,
    /// The interned key.
    pub key: u32,
    /// The interned process name.
    pub process: u32,
    pub is_write: bool,
    /// The source of the value that the operation read, if it read one.
    pub read: Option<Source>,
}

/// The origin of a value that was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Source {
    /// The initial, empty value.
    Initial,
    /// The write at this node index.
    Write(usize),
    /// A value that was never written.
    ThinAir,
}

impl Node {
    /// Returns the index of the write that this node read from, if any.
    pub(super) fn read_from(&self) -> Option<usize> {
        match self.read {
            Some(Source::Write(write)) => Some(write),
            _ => None,
        }
    }
}

/// Builds a node for each operation that took effect or may have.
pub(super) fn build_nodes(operations: &[Operation]) -> Result<Vec<Node>, UnsupportedHistory> {
    if operations.len() > MAX_OPERATIONS {
        return Err(UnsupportedHistory::TooLong(operations.len()));
    }
    let mut keys: BTreeMap<&Atom, u32> = BTreeMap::new();
    let mut processes: BTreeMap<&Atom, u32> = BTreeMap::new();
    let mut writers: BTreeMap<(u32, &Atom), usize> = BTreeMap::new();
    let (mut nodes, mut read_values) = (vec![], vec![]);
    for (index, operation) in operations.iter().enumerate() {
        let (written, read_value) = match &operation.call.command {
            Command::Read => (
                None,
                operation.result().and_then(|output| match output {
                    Output::Value(value) => Some(value),
                    Output::Done | Output::Mismatch => None,
                }),
            ),
            Command::Write(value) => (Some(value), None),
            Command::Cas(old, new) => (Some(new), operation.returned.map(|_| old)),
            _ => {
                return Err(UnsupportedHistory::UnsupportedOperation(operation.call.to_string()));
            }
        };
        let is_unanswered_read = operation.outcome == Outcome::Unknown && written.is_none();
        if is_unanswered_read
            || matches!(operation.outcome, Outcome::Failed | Outcome::Returned(Output::Mismatch))
        {
            continue;
        }
        let (next_key, next_process) = (keys.len() as u32, processes.len() as u32);
        let key = *keys.entry(&operation.call.key).or_insert(next_key);
        let process = *processes.entry(&operation.process).or_insert(next_process);
        let duplicate = written.and_then(|value| writers.insert((key, value), nodes.len()));
        if let Some(duplicate) = duplicate {
            let first_writer: &Node = &nodes[duplicate];
            let (first, second) = (operations[first_writer.index].describe(), operation.describe());
            return Err(UnsupportedHistory::DuplicateValue { first, second });
        }
        nodes.push(Node { index, key, process, is_write: written.is_some(), read: None });
        read_values.push(read_value);
    }
    for (node, value) in nodes.iter_mut().zip(read_values) {
        node.read = value.map(|value| {
            match value.as_ref().map(|value| (value, writers.get(&(node.key, value)))) {
                None => Source::Initial,
                Some((_, Some(&write))) => Source::Write(write),
                // A key-value store returns the empty string for a missing key.
                Some((value, None)) if value.is_empty() => Source::Initial,
                Some((_, None)) => Source::ThinAir,
            }
        });
    }
    Ok(nodes)
}
