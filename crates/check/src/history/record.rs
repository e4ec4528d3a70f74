//! Pairs invocations with their completions, without interpreting them. Every checker starts from here.

use std::collections::BTreeMap;

use faultline_i18n::tr;

use super::MAX_OPERATIONS;
use super::analysis::Witness;
use super::edn::Edn;
use super::entry::{self, Entry, EntryType, Syntax};
use super::error::{HistoryError, HistoryErrorKind, shorten};
use crate::spec::Atom;

/// A client operation as it appears in the file.
#[derive(Clone, Debug)]
pub(crate) struct Record<'a> {
    pub call: Entry<'a>,
    pub completion: Option<Entry<'a>>,
    /// The 1-based event number of the invocation.
    pub invoked: u32,
    /// The event number of the completion, or `invoked` if there is none.
    pub last_event: u32,
}

impl<'a> Record<'a> {
    pub fn function(&self) -> &str {
        &self.call.function
    }

    pub fn is_read(&self) -> bool {
        matches!(self.function(), "read" | "get" | "final-read")
    }

    pub fn is_final(&self) -> bool {
        let is_marked = self.call.is_final || self.completion.as_ref().is_some_and(|entry| entry.is_final);
        is_marked || self.function() == "final-read"
    }

    /// Returns the completion's type. An operation that never completed is indeterminate.
    pub fn status(&self) -> EntryType {
        self.completion.as_ref().map_or(EntryType::Info, |entry| entry.kind)
    }

    pub fn is_ok(&self) -> bool {
        self.status() == EntryType::Ok
    }

    /// Returns the value of a successful completion.
    pub fn output(&self) -> Option<&Edn<'a>> {
        self.completion.as_ref().filter(|_| self.is_ok()).map(|entry| &entry.value)
    }

    /// Returns the completion, or the invocation if there is none.
    pub fn last_entry(&self) -> &Entry<'a> {
        self.completion.as_ref().unwrap_or(&self.call)
    }

    pub fn witness(&self) -> Witness {
        Witness { invoked: self.call.line, completed: self.completion.as_ref().map(|entry| entry.line) }
    }

    /// Describes the operation with its source lines, for example "lines 3–4, process 1: read = [2]".
    pub fn describe(&self) -> String {
        let (process, function) = (&self.call.process, self.function());
        let (input, output) = (&self.call.value, self.output().unwrap_or(&self.call.value));
        let show = |value: &Edn<'_>| shorten(&value.to_string());
        let call = match output.as_list() {
            // Kafka's values repeat the function and the arguments, as in `[[:send k [0 5]]]`.
            Some([Edn::List(op)]) if op.first().and_then(Edn::name) == Some(function) => match &op[1..] {
                [key, Edn::List(pair)] if let [offset, message] = &pair[..] => {
                    format!("{function} {} to {} = offset {}", show(message), show(key), show(offset))
                }
                [key, message] => format!("{function} {} to {}", show(message), show(key)),
                [messages] => format!("{function} = {}", show(messages)),
                _ => function.to_owned(),
            },
            _ if *input == Edn::Nil => format!("{function} = {}", show(output)),
            _ if input == output => format!("{function} {}", show(input)),
            _ => format!("{function} {} = {}", show(input), show(output)),
        };
        let operation = match self.status() {
            EntryType::Ok => tr!("process {process}: {call}"),
            EntryType::Fail => tr!("process {process}: {call} (failed)"),
            EntryType::Info | EntryType::Invoke => tr!("process {process}: {call} (outcome unknown)"),
        };
        match (self.call.line, self.last_entry().line) {
            (first, last) if first != last => tr!("lines {first}–{last}, {operation}"),
            (line, _) => tr!("line {line}, {operation}"),
        }
    }
}

/// The client operations in a file, in invocation order.
#[derive(Debug)]
pub(crate) struct Recording<'a> {
    pub records: Vec<Record<'a>>,
    /// The line number of each event.
    pub lines: Vec<u32>,
    pub syntax: Syntax,
    /// Whether the file has invocations. Elle accepts transaction histories that list only completions.
    pub has_invocations: bool,
}

impl<'a> Recording<'a> {
    pub fn parse(text: &'a str) -> Result<Recording<'a>, HistoryError> {
        let text = text.trim_start_matches('\u{feff}');
        let syntax = Syntax::detect(text);
        let mut recording = Recording { records: vec![], lines: vec![], syntax, has_invocations: false };
        let mut pending = BTreeMap::new();
        entry::for_each(text, syntax, &mut |entry| recording.push(entry, &mut pending))?;
        if recording.records.is_empty() { Err(HistoryErrorKind::Empty.into()) } else { Ok(recording) }
    }

    fn push(&mut self, entry: Entry<'a>, pending: &mut BTreeMap<Atom, usize>) -> Result<(), HistoryError> {
        let (process, line) = (entry.process.clone(), entry.line);
        let event = self.lines.len() as u32 + 1;
        let fail = |message: String| Err(HistoryError::invalid(line, message));
        match (entry.kind, pending.remove(&process)) {
            (EntryType::Invoke, None) => {
                self.has_invocations = true;
                pending.insert(process, self.records.len());
                self.records.push(Record {
                    call: entry,
                    completion: None,
                    invoked: event,
                    last_event: event,
                });
            }
            (EntryType::Invoke, Some(_)) if process.is_empty() => {
                return fail(tr!("concurrent operations need a process field to tell them apart").to_owned());
            }
            (EntryType::Invoke, Some(index)) => {
                return fail(tr!(
                    "process {process} invokes an operation before its previous one (line {previous}) completes",
                    previous = self.records[index].call.line
                ));
            }
            (_, Some(index)) => {
                let record = &mut self.records[index];
                if !entry.function.is_empty() && entry.function != record.call.function {
                    return Err(mismatch_error(&record.call, &entry));
                }
                (record.completion, record.last_event) = (Some(entry), event);
            }
            (_, None) if !self.has_invocations && is_transaction(&entry) => {
                let call = entry.clone();
                self.records.push(Record {
                    call,
                    completion: Some(entry),
                    invoked: event,
                    last_event: event,
                });
            }
            // Fault injectors log unpaired `:info` entries, and they aren't always named `:nemesis`.
            (EntryType::Info, None) => return Ok(()),
            (_, None) => return fail(tr!("process {process} completes an operation that it never invoked")),
        }
        self.lines.push(line);
        if self.records.len() > MAX_OPERATIONS { Err(HistoryError::too_long(line)) } else { Ok(()) }
    }

    /// Moves the key out of each `[key value]` pair if the history uses `jepsen.independent`.
    ///
    /// Every invocation must be a pair, reads included; otherwise the pairs are ordinary values.
    pub fn split_keys(&mut self) -> Result<(), HistoryError> {
        let is_pair = |call: &Entry<'_>| match call.value.as_list() {
            // A compare-and-set has two arguments even without a key.
            Some([_, arguments]) if call.function == "cas" => arguments.as_list().is_some(),
            Some([_, _]) => call.key.is_none(),
            _ => false,
        };
        if !self.records.iter().all(|record| is_pair(&record.call)) {
            return Ok(());
        }
        for record in &mut self.records {
            split_key(&mut record.call)?;
            if let Some(entry) = &mut record.completion
                && entry.kind == EntryType::Ok
                && entry.value != Edn::Nil
            {
                split_key(entry)?;
            }
        }
        Ok(())
    }
}

fn split_key(entry: &mut Entry<'_>) -> Result<(), HistoryError> {
    if let Edn::List(pair) = &mut entry.value
        && let [key, value] = pair.as_mut_slice()
    {
        let (key, value) = (key.to_atom(), std::mem::take(value));
        (entry.key, entry.value) = (key, value);
        return Ok(());
    }
    let found = shorten(&entry.value.to_string());
    Err(HistoryError::invalid(
        entry.line,
        tr!("expected a [key value] pair as in the invocation, found `{found}`"),
    ))
}

/// Returns `true` if the entry is a list of micro-operations, such as `[[:append 1 2] [:r 1 nil]]`.
pub(super) fn is_transaction(entry: &Entry<'_>) -> bool {
    let is_micro_op = |value: &Edn<'_>| value.as_list().and_then(|op| op.first()?.name()).is_some();
    matches!(entry.function.as_str(), "txn" | "")
        && entry.value.as_list().is_some_and(|ops| ops.iter().all(is_micro_op))
}

/// Builds the error for a completion that doesn't belong to its process's pending invocation.
pub(super) fn mismatch_error(call: &Entry<'_>, completion: &Entry<'_>) -> HistoryError {
    let message = tr!(
        "this completion doesn't match the operation that process {process} invoked on line {line}",
        process = call.process,
        line = call.line
    );
    HistoryError::invalid(completion.line, message)
}
