//! Interprets recorded operations as calls on a sequential object, for the linearizability checker.

use std::borrow::Cow;

use faultline_i18n::tr;

use super::edn::Edn;
use super::entry::{Entry, EntryType};
use super::error::{HistoryError, shorten};
use super::record::{Record, Recording, mismatch_error};
use super::{History, Operation, Outcome};
use crate::spec::{Atom, Call, Command, Output};

/// The rule for converting a history's values to atoms.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Encoding {
    /// Values keep their types.
    Typed,
    /// Values are strings that appends concatenate, so they are never quoted.
    Text,
    /// Values are elements of a set or queue, whose state is a space-separated list.
    Element,
}

impl Encoding {
    fn encode(self, value: &Edn<'_>) -> Option<Atom> {
        match (self, value) {
            (Encoding::Text, Edn::String(text)) => Some(Atom::from(&**text)),
            (Encoding::Element, _) => value.to_atom().map(|atom| atom.replace(' ', "\u{a0}").into()),
            _ => value.to_atom(),
        }
    }
}

/// Builds a history from a recording whose keys have been split off.
pub(super) fn build_history(recording: &Recording<'_>) -> Result<History, HistoryError> {
    let encoding = recording.records.iter().find_map(|record| match record.function() {
        "append" => Some(Encoding::Text),
        "add" | "enqueue" => Some(Encoding::Element),
        _ => None,
    });
    let encoding = encoding.unwrap_or(Encoding::Typed);
    let operations = recording.records.iter().map(|record| parse_operation(record, encoding));
    Ok(History {
        operations: operations.collect::<Result<_, _>>()?,
        events: recording.lines.len() as u32,
        lines: recording.lines.clone(),
        initial: None,
    })
}

fn parse_operation(record: &Record<'_>, encoding: Encoding) -> Result<Operation, HistoryError> {
    let Record { call, invoked, last_event, .. } = record;
    if call.process.is_empty() {
        return Err(HistoryError::invalid(call.line, tr!("the entry needs a process field")));
    }
    let command = parse_command(call, &call.value, encoding)?;
    let completion = record.last_entry();
    let value = &completion.value;
    if completion.key.is_some() && completion.key != call.key {
        return Err(mismatch_error(call, completion));
    }
    let outcome = match (record.status(), &command) {
        (EntryType::Fail, _) => Outcome::Failed,
        (EntryType::Info | EntryType::Invoke, _) => Outcome::Unknown,
        (_, Command::Read) if encoding == Encoding::Element => {
            Outcome::Returned(Output::Value(set_state(completion)?))
        }
        (_, Command::Read | Command::Dequeue) => Outcome::Returned(Output::Value(encoding.encode(value))),
        _ if *value == Edn::Nil || parse_command(call, value, encoding).as_ref() == Ok(&command) => {
            Outcome::Returned(Output::Done)
        }
        _ => return Err(mismatch_error(call, completion)),
    };
    Ok(Operation {
        process: call.process.clone(),
        call: Call { key: call.key.clone().unwrap_or_default(), command },
        invoked: *invoked,
        returned: (outcome != Outcome::Unknown).then_some(*last_event),
        outcome,
    })
}

/// Encodes the result of reading a set as a state of [`crate::spec::Model::Set`].
fn set_state(read: &Entry<'_>) -> Result<Option<Atom>, HistoryError> {
    let mut elements: Vec<Atom> =
        read_elements(read)?.filter_map(|element| Encoding::Element.encode(&element)).collect();
    elements.sort_unstable();
    elements.dedup();
    Ok((!elements.is_empty()).then(|| elements.join(" ").into()))
}

/// Returns the elements that a read of a set returned. Nil is the empty set.
pub(super) fn read_elements<'e, 'a>(
    read: &'e Entry<'a>,
) -> Result<impl Iterator<Item = Cow<'e, Edn<'a>>>, HistoryError> {
    let elements = read.value.elements();
    (elements.is_some() || read.value == Edn::Nil).then(|| elements.into_iter().flatten()).ok_or_else(|| {
        let found = shorten(&read.value.to_string());
        HistoryError::invalid(read.line, tr!("expected the read to return a collection, found `{found}`"))
    })
}

fn parse_command(call: &Entry<'_>, argument: &Edn<'_>, encoding: Encoding) -> Result<Command, HistoryError> {
    let error = |message: &str| HistoryError::invalid(call.line, message);
    let encode = |value| encoding.encode(value).ok_or_else(|| error(tr!("the operation needs a value")));
    Ok(match call.function.as_str() {
        "read" | "get" | "final-read" => Command::Read,
        // An empty register reads as nil, so writing nil empties it.
        "write" | "put" if call.has_value && *argument == Edn::Nil => Command::Delete,
        "write" | "put" => Command::Write(encode(argument)?),
        "append" => Command::Append(encode(argument)?),
        "delete" => Command::Delete,
        "add" => Command::Add(encode(argument)?),
        "enqueue" => Command::Enqueue(encode(argument)?),
        "dequeue" => Command::Dequeue,
        "acquire" | "lock" => Command::Acquire,
        "release" | "unlock" => Command::Release,
        "cas" => match argument.as_list() {
            Some([old, new]) => Command::Cas(encoding.encode(old), encode(new)?),
            _ => return Err(error(tr!("a cas needs the old and new values, such as [1 2]"))),
        },
        "" => return Err(error(tr!("the entry needs an f field that names the operation"))),
        name => return Err(error(&tr!("this model has no operation `{name}`", name = shorten(name)))),
    })
}
