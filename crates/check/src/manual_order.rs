//! Checks a linearization that the user has arranged manually.
//!
//! [`crate::linear`] decides whether any valid order exists. This module checks one specific order and
//! explains which results are inconsistent with it.

use std::collections::BTreeMap;

use faultline_i18n::tr;
use faultline_model::sort_by;

use crate::history::{History, HistoryError, Operation, Outcome};
use crate::spec::{Atom, Command, Model, Output, Spec};

/// An operation whose result is inconsistent with a proposed order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrderMismatch {
    /// The operation's index in [`History::operations`].
    pub operation: usize,
    /// The last earlier operation in the order that modified the same object, if any.
    pub last_write: Option<usize>,
}

/// Returns the first result that is inconsistent with `order`, or `None` if all results are consistent.
pub fn first_mismatch(history: &History, model: Model, order: &[usize]) -> Option<OrderMismatch> {
    mismatches(history, model, order).into_iter().next()
}

/// Returns every result that is inconsistent with `order`. Real-time ordering is not checked.
pub fn mismatches(history: &History, model: Model, order: &[usize]) -> Vec<OrderMismatch> {
    let mut objects: BTreeMap<&Atom, (Option<Atom>, Option<usize>)> = BTreeMap::new();
    let mut found = vec![];
    for &index in order {
        let Some(op) = history.operations().get(index) else { break };
        let initial = || (model.state_from_value(history.initial()), None);
        let (state, last_write) = objects.entry(&op.call.key).or_insert_with(initial);
        if op.outcome == Outcome::Failed {
            continue;
        }
        let Some(next) = model.try_apply(state, &op.call.command, op.result()) else {
            found.push(OrderMismatch { operation: index, last_write: *last_write });
            continue;
        };
        if next != *state || matches!(op.call.command, Command::Write(_)) {
            (*state, *last_write) = (next, Some(index));
        }
    }
    found
}

/// Describes an operation without naming its process, such as "read 1".
pub fn describe_action(operation: &Operation) -> String {
    let nothing = tr!("nothing");
    match (&operation.call.command, &operation.outcome) {
        (Command::Write(value), Outcome::Returned(_)) => tr!("wrote {value}"),
        (Command::Write(value), _) => tr!("tried to write {value}"),
        (Command::Read, Outcome::Returned(Output::Value(value))) => {
            tr!("read {value}", value = value.as_deref().unwrap_or(nothing))
        }
        (Command::Cas(old, new), Outcome::Returned(Output::Done)) => {
            tr!("changed {old} to {new}", old = old.as_deref().unwrap_or(nothing))
        }
        (Command::Cas(old, new), Outcome::Returned(_)) => {
            tr!("failed to change {old} to {new}", old = old.as_deref().unwrap_or(nothing))
        }
        (Command::Append(text), _) => tr!("appended {text}"),
        (Command::Acquire, Outcome::Returned(Output::Done)) => tr!("acquired the lock").to_owned(),
        (Command::Release, Outcome::Returned(Output::Done)) => tr!("released the lock").to_owned(),
        (_, Outcome::Returned(result)) => tr!("got {result} for {request}", request = operation.call),
        _ => tr!("requested {request}", request = operation.call),
    }
}

/// Describes an operation along with its process, such as "Bo read 1".
pub fn describe_operation(operation: &Operation) -> String {
    tr!("{process} {action}", process = operation.process, action = describe_action(operation))
}

/// Reduces a history to the operations that the user needs to order.
///
/// Drops failed operations and reads without a result. In a single-key history, leading writes that finished
/// before anything else started become the initial value.
pub fn simplify(history: &History) -> Result<History, HistoryError> {
    let mut initial = history.initial().cloned();
    let mut remaining: Vec<Operation> = history.operations().to_vec();
    remaining.retain(|operation| {
        operation.outcome != Outcome::Failed && (!operation.call.is_read() || operation.result().is_some())
    });
    let is_single_key = remaining.iter().all(|operation| operation.call.key == remaining[0].call.key);
    while let Some(Command::Write(value)) = remaining.first().map(|first| &first.call.command)
        && is_single_key
        && remaining.len() > 1
        && remaining[1..].iter().all(|other| remaining[0].precedes(other))
    {
        initial = Some(value.clone());
        remaining.remove(0);
    }
    Ok(History::new(remaining)?.with_initial(initial))
}

/// Returns each operation's default linearization point: the midpoint of its interval, in event numbers.
///
/// Pending operations extend past the last event. Points that coincide are nudged apart.
pub fn default_points(history: &History) -> Vec<f64> {
    let end = history.events() + 1;
    let midpoint =
        |operation: &Operation| f64::from(operation.invoked + operation.returned.unwrap_or(end)) / 2.0;
    let midpoints: Vec<f64> = history.operations().iter().map(midpoint).collect();
    let nudge = |(index, point): (usize, &f64)| {
        let ties = |others: &[f64]| others.iter().filter(|other| *other == point).count() as f64;
        point + (ties(&midpoints[..index]) - ties(&midpoints[index + 1..])) / ties(&midpoints) / 4.0
    };
    midpoints.iter().enumerate().map(nudge).collect()
}

/// Returns the operation indices sorted by linearization point.
pub fn order_by_points(points: &[f64]) -> Vec<usize> {
    let mut order: Vec<usize> = (0..points.len()).collect();
    sort_by(&mut order, |a, b| points[*a].total_cmp(&points[*b]));
    order
}

/// Returns the object's value after each operation in `order`, ignoring the recorded results.
pub fn values_after(history: &History, model: Model, order: &[usize]) -> Vec<Option<Atom>> {
    let mut state = model.state_from_value(history.initial());
    let apply = |&operation: &usize| {
        state = model.apply(&state, &history.operations()[operation].call.command).0;
        state.clone()
    };
    order.iter().map(apply).collect()
}

impl OrderMismatch {
    /// Explains the mismatch, such as "Bo read 1, but Ana wrote 2 before that."
    pub fn describe(&self, history: &History) -> String {
        let operations = history.operations();
        let operation = describe_operation(&operations[self.operation]);
        match (self.last_write, history.initial()) {
            (Some(index), _) => {
                tr!("{operation}, but {write} before that.", write = describe_operation(&operations[index]))
            }
            (None, Some(initial)) => tr!("{operation}, but the value was still {initial} at that point."),
            (None, None) => tr!("{operation}, but nothing had been written yet."),
        }
    }
}

/// Picks the two conflicting operations from a minimal non-linearizable subset, as `[earlier, later]`.
///
/// The later one is the non-write that was invoked last. The earlier one is the last operation to finish
/// before that invocation.
pub fn conflicting_pair(history: &History, indices: &[usize]) -> Option<[usize; 2]> {
    let operations = history.operations();
    let observers =
        indices.iter().copied().filter(|index| !matches!(operations[*index].call.command, Command::Write(_)));
    let later = observers.max_by_key(|index| operations[*index].invoked)?;
    let earlier = indices.iter().copied().filter(|index| operations[*index].precedes(&operations[later]));
    Some([earlier.max_by_key(|index| operations[*index].returned)?, later])
}

/// Explains the contradiction in a minimal non-linearizable subset, given by its operation indices.
pub fn explain_conflict(history: &History, indices: &[usize]) -> String {
    let Some(pair) = conflicting_pair(history, indices) else {
        return match indices {
            &[operation] => OrderMismatch { operation, last_write: None }.describe(history),
            _ => tr!("These results contradict each other.").to_owned(),
        };
    };
    let [earlier, later] = pair.map(|index| &history.operations()[index]);
    tr!(
        "{earlier}. {process} started only after that, yet {later}.",
        earlier = describe_operation(earlier),
        process = later.process,
        later = describe_operation(later)
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::minimize::minimal_conflict;

    fn history(lines: &[(&str, &str, &str, u32, u32)]) -> History {
        let operation = |&(process, verb, value, invoked, returned): &(&str, &str, &str, u32, u32)| {
            let value: Atom = value.into();
            let (command, output) = match verb {
                "write" => (Command::Write(value), Output::Done),
                _ => (Command::Read, Output::Value(Some(value))),
            };
            let call = crate::spec::Call { key: "x".into(), command };
            let outcome = Outcome::Returned(output);
            Operation { process: process.into(), call, outcome, invoked, returned: Some(returned) }
        };
        History::new(lines.iter().map(operation).collect()).unwrap().with_initial(Some("0".into()))
    }

    #[test]
    fn reports_first_mismatch_in_order() {
        let history =
            history(&[("Ana", "write", "1", 1, 6), ("Bo", "read", "0", 2, 4), ("Cleo", "read", "1", 3, 5)]);
        let check = |order: &[usize]| {
            first_mismatch(&history, Model::Register, order).map(|mismatch| mismatch.describe(&history))
        };
        assert_eq!(check(&[1, 0, 2]), None);
        assert_eq!(check(&[0, 1, 2]).unwrap(), "Bo read 0, but Ana wrote 1 before that.");
        assert_eq!(check(&[1, 2, 0]).unwrap(), "Cleo read 1, but the value was still 0 at that point.");
        assert_eq!(mismatches(&history, Model::Register, &[2, 0, 1]).len(), 2);
        assert_eq!(minimal_conflict(&history, Model::Register), None);
    }

    #[test]
    fn explains_minimal_conflict() {
        let history = history(&[
            ("Ana", "write", "1", 1, 12),
            ("Dan", "read", "0", 2, 3),
            ("Bo", "read", "1", 4, 6),
            ("Dan", "read", "1", 5, 7),
            ("Cleo", "read", "0", 8, 9),
            ("Bo", "read", "1", 10, 11),
        ]);
        let minimal = minimal_conflict(&history, Model::Register).unwrap();
        assert_eq!(minimal, [0, 3, 4]);
        let expected = "Dan read 1. Cleo started only after that, yet Cleo read 0.";
        assert_eq!(explain_conflict(&history, &minimal), expected);
    }

    #[test]
    fn leading_write_becomes_initial_value() {
        let history =
            history(&[("Ana", "write", "5", 1, 2), ("Ana", "write", "1", 3, 6), ("Bo", "read", "5", 4, 5)]);
        let simplified = simplify(&history).unwrap();
        assert_eq!(
            (simplified.operations().len(), simplified.initial().map(|value| &**value)),
            (2, Some("5"))
        );
        assert_eq!(default_points(&simplified), [4.375, 4.625]);
        assert_eq!(order_by_points(&[4.5, 4.2]), [1, 0]);
    }
}
