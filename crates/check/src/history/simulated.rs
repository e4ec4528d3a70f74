//! Converts the client operations of a simulated run into a history.

use faultline_i18n::tr;

use super::error::{HistoryError, HistoryErrorKind, shorten};
use super::{History, MAX_OPERATIONS, Operation, Outcome};
use crate::spec::{Call, Command, Output};

/// Responses that protocols use for a missing value, a definite failure and an unknown outcome. Clients can't
/// write these as values.
const NO_VALUE: [&str; 2] = ["nil", "nothing"];
const FAILED: [&str; 3] = ["refused", "not leader", "unavailable"];
const INDETERMINATE: [&str; 3] = ["unknown", "timeout", "timed out"];

pub(super) fn build_history(operations: &[faultline_sim::Operation]) -> Result<History, HistoryError> {
    if operations.is_empty() {
        return Err(HistoryErrorKind::Empty.into());
    }
    if operations.len() > MAX_OPERATIONS {
        return Err(HistoryError::too_long(None));
    }
    let mut converted = vec![];
    // Sorted by time, then simulator event, with invocations before returns.
    let mut events = vec![];
    for (index, operation) in operations.iter().enumerate() {
        let call = parse_call(&operation.call)?;
        let outcome = operation.result.as_deref().map_or(Outcome::Unknown, |text| parse_outcome(&call, text));
        events.push((operation.invoked, operation.invoked_event, false, index));
        if outcome != Outcome::Unknown {
            let time = operation.returned.unwrap_or(operation.invoked);
            events.push((time, operation.returned_event.unwrap_or(operation.invoked_event), true, index));
        }
        let process = operation.process.as_str().into();
        converted.push(Operation { process, call, outcome, invoked: 0, returned: None });
    }
    events.sort_unstable();
    let mut order = vec![];
    for (event, &(_, _, is_return, index)) in (1u32..).zip(&events) {
        if is_return {
            converted[index].returned = Some(event);
        } else {
            converted[index].invoked = event;
            order.push(index);
        }
    }
    assert!(order.is_sorted(), "a run lists operations in invocation order");
    Ok(History { operations: converted, events: events.len() as u32, ..History::default() })
}

fn parse_call(text: &str) -> Result<Call, HistoryErrorKind> {
    let unsupported = || {
        let found = shorten(text);
        HistoryErrorKind::Invalid(tr!(
            "expected `read x`, `write x=1`, `cas x 1 2` or `delete x`, found `{found}`"
        ))
    };
    let words: Vec<&str> = text.split_whitespace().take(5).collect();
    let (key, command) = match words[..] {
        ["read" | "get", key] => (key, Command::Read),
        ["delete", key] => (key, Command::Delete),
        ["write" | "put", assignment] | ["write", "at", _, assignment] => {
            let (key, value) = assignment.split_once('=').ok_or_else(unsupported)?;
            (key, Command::Write(value.into()))
        }
        ["append", assignment] => {
            let (key, value) = assignment.split_once('=').ok_or_else(unsupported)?;
            (key, Command::Append(value.into()))
        }
        ["cas", key, old, new] => {
            let old = (!NO_VALUE.contains(&old)).then(|| old.into());
            (key, Command::Cas(old, new.into()))
        }
        _ => return Err(unsupported()),
    };
    if let Command::Write(value) | Command::Append(value) | Command::Cas(_, value) = &command {
        let value = value.as_ref();
        if [&NO_VALUE[..], &FAILED, &INDETERMINATE].into_iter().flatten().any(|reserved| *reserved == value) {
            return Err(HistoryErrorKind::Reserved(value.to_owned()));
        }
    }
    Ok(Call { key: key.into(), command })
}

fn parse_outcome(call: &Call, text: &str) -> Outcome {
    if FAILED.contains(&text) {
        return Outcome::Failed;
    }
    if INDETERMINATE.contains(&text) {
        return Outcome::Unknown;
    }
    match &call.command {
        Command::Read => Outcome::Returned(Output::Value((!NO_VALUE.contains(&text)).then(|| text.into()))),
        Command::Cas(..) if text == "failed" => Outcome::Returned(Output::Mismatch),
        _ if text == "ok" => Outcome::Returned(Output::Done),
        // Any other response doesn't show whether the operation took effect.
        _ => Outcome::Unknown,
    }
}
