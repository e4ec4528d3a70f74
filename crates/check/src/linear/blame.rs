//! Explains a linearizability violation in terms of the operation that caused it.

use faultline_i18n::tr;

use crate::history::{History, Operation, Outcome};
use crate::spec::{Atom, Command, Output};

/// The reason that an operation can't be linearized. Indices refer to [`History::operations`].
enum Cause<'a> {
    /// The observed value was never written.
    Unwritten(&'a Atom),
    /// The observed value matches a written one except for its type.
    WrongType { expected: &'a Atom, actual: &'a Atom },
    /// The only write of the observed value failed.
    Failed(usize),
    /// The observed value was written only after the operation returned.
    FutureWrite(usize),
    /// The observed value was overwritten before the operation began.
    Overwritten(usize),
    /// There is no short explanation.
    Other,
}

/// Returns the register state that an operation observed, if any.
fn observed_value(operation: &Operation) -> Option<Option<&Atom>> {
    match (&operation.call.command, &operation.outcome) {
        (Command::Read, Outcome::Returned(Output::Value(value))) => Some(value.as_ref()),
        (Command::Cas(old, _), Outcome::Returned(Output::Done)) => Some(old.as_ref()),
        _ => None,
    }
}

fn written_value(operation: &Operation) -> Option<&Atom> {
    match &operation.call.command {
        Command::Write(value) | Command::Cas(_, value) => Some(value),
        _ => None,
    }
}

fn diagnose(history: &History, blamed: usize) -> Cause<'_> {
    let operations = history.operations();
    let culprit = &operations[blamed];
    let others = || {
        let same_key = move |other: &&Operation| other.call.key == culprit.call.key;
        operations.iter().filter(same_key).filter(move |other| !std::ptr::eq(*other, culprit))
    };
    let index_of =
        |found: &Operation| operations.iter().position(|other| std::ptr::eq(other, found)).unwrap_or(blamed);
    let is_non_register = |other: &Operation| {
        !matches!(other.call.command, Command::Read | Command::Write(_) | Command::Cas(..))
    };
    let Some(observed) = observed_value(culprit).filter(|_| !others().any(is_non_register)) else {
        return Cause::Other;
    };
    // A key-value store returns the empty string for a missing key.
    let observed =
        observed.filter(|value| !value.is_empty() || others().any(|other| written_value(other) == observed));
    let writes_observed = move |other: &&Operation| {
        observed.is_some() && written_value(other) == observed && other.outcome != Outcome::Failed
    };
    let writers = || others().filter(writes_observed);
    if let Some(value) = observed.filter(|&value| history.initial() != Some(value)) {
        let Some(first) = writers().next() else {
            let failed = others().find(|other| written_value(other) == Some(value));
            let similar = others().filter_map(written_value).find(|other| untyped(other) == untyped(value));
            return match (failed, similar) {
                (Some(failed), _) => Cause::Failed(index_of(failed)),
                (None, Some(expected)) => Cause::WrongType { expected, actual: value },
                (None, None) => Cause::Unwritten(value),
            };
        };
        if culprit.precedes(first) {
            return Cause::FutureWrite(index_of(first));
        }
    }
    let overwrites = |other: &&Operation| {
        written_value(other).is_some_and(|value| Some(value) != observed)
            && other.precedes(culprit)
            && other.outcome != Outcome::Failed
            && writers().all(|writer| writer.precedes(other))
    };
    others().rfind(overwrites).map_or(Cause::Other, |other| Cause::Overwritten(index_of(other)))
}

/// Returns the value that an operation observed if it was never written and could be the initial value.
pub(super) fn possible_initial_value(history: &History, blamed: usize) -> Option<Atom> {
    let Cause::Unwritten(value) = diagnose(history, blamed) else { return None };
    let operations = history.operations();
    let culprit = &operations[blamed];
    let is_earlier_write = |other: &Operation| {
        other.call.key == culprit.call.key
            && written_value(other).is_some()
            && other.result().is_some()
            && other.precedes(culprit)
    };
    (!operations.iter().any(is_earlier_write)).then(|| value.clone())
}

/// Strips the syntax that distinguishes `7`, `7.0`, `"7"` and `:7`.
fn untyped(value: &str) -> &str {
    value.trim_matches(['"', ':']).trim_end_matches(".0")
}

fn describe_typed(value: &str) -> String {
    match value.as_bytes() {
        [b'"', ..] => tr!("the string {value}"),
        [b':', ..] => tr!("the keyword {value}"),
        [b'0'..=b'9' | b'-', ..] => tr!("the number {value}"),
        b"true" | b"false" | [b'[' | b'{' | b'#', ..] => value.to_owned(),
        _ => tr!("the string {value}", value = format!("{value:?}")),
    }
}

/// Explains why the operation at index `blamed` can't be linearized.
pub(super) fn explain(history: &History, blamed: usize) -> String {
    let operations = history.operations();
    let cite = |index: usize| {
        let operation = operations[index].describe();
        match history.line(operations[index].invoked) {
            Some(line) => tr!("`{operation}` on line {line}"),
            None => format!("`{operation}`"),
        }
    };
    let operation = operations[blamed].describe();
    match diagnose(history, blamed) {
        Cause::Unwritten(value) => tr!("`{operation}` saw {value}, which was never written"),
        Cause::WrongType { expected, actual } => tr!(
            "`{operation}` saw the wrong type: {expected} was written, but {actual} was read",
            expected = describe_typed(expected),
            actual = describe_typed(actual)
        ),
        Cause::Failed(index) => {
            tr!("`{operation}` saw the value of a failed write, {write}", write = cite(index))
        }
        Cause::FutureWrite(index) => tr!("`{operation}` returned before {write} began", write = cite(index)),
        Cause::Overwritten(index) => {
            tr!("`{operation}` saw a stale value: {write} completed before it began", write = cite(index))
        }
        Cause::Other => match operations[blamed].call.command {
            Command::Acquire => tr!("`{operation}` acquired a lock that was already held"),
            Command::Release => tr!("`{operation}` released a lock that wasn't held"),
            _ => tr!("no order of the operations explains `{operation}`"),
        },
    }
}
