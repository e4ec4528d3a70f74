//! Shrinks a non-linearizable history to a minimal subhistory that is small enough to read.
//!
//! Operations are removed only if they could also be removed from any valid linearization. If the remainder
//! is not linearizable, the full history therefore isn't either, and for the same reason.

use std::iter;

use crate::history::{History, Operation, Outcome};
use crate::linear::{Consistency, OrderChecker, OrderVerdict, OrderViolation};
use crate::spec::{Atom, Command, Model, Output};

/// The memory budget for checking one candidate. It is small because many candidates are tried.
const MAX_BYTES: usize = 1 << 20;
/// The maximum number of operations to minimize.
const MAX_OPERATIONS: usize = 2_000;
/// The maximum number of writes that may straddle the start of a suffix. Each doubles the work.
const MAX_STRADDLING_WRITES: usize = 4;
/// The suffix length at which to stop looking for a conflict that includes a write.
const MAX_LOOKBACK: usize = 64;
/// The number of failed updates that are tried as the cause of a violation. Each takes a check of its own.
const MAX_SUSPECTS: usize = 4;
/// A placeholder for an initial value that no operation observes.
const UNOBSERVED_VALUE: &str = "something";

/// The effect that an operation may have on its object.
#[derive(PartialEq)]
enum Effect<'a> {
    Unchanged,
    Sets(Option<&'a Atom>),
    /// The new value depends on the old one.
    Modifies,
}

fn effect_of(operation: &Operation) -> Effect<'_> {
    match (&operation.call.command, &operation.outcome) {
        (_, Outcome::Failed | Outcome::Returned(Output::Mismatch)) | (Command::Read, _) => Effect::Unchanged,
        (Command::Write(value) | Command::Cas(_, value), _) => Effect::Sets(Some(value)),
        (Command::Delete, _) => Effect::Sets(None),
        _ => Effect::Modifies,
    }
}

/// Returns the value that a read returned or that a compare-and-set expected.
fn observed_value(operation: &Operation) -> Option<Option<&Atom>> {
    match (&operation.call.command, &operation.outcome) {
        (Command::Read, Outcome::Returned(Output::Value(value))) => Some(value.as_ref()),
        (Command::Cas(old, _), _) => Some(old.as_ref()),
        _ => None,
    }
}

/// Returns `true` if the result of `dependent` may have been caused by the effect of `operation`.
fn depends_on(dependent: &Operation, operation: &Operation) -> bool {
    let is_failed_cas = dependent.outcome == Outcome::Returned(Output::Mismatch);
    dependent.call.key == operation.call.key
        && match effect_of(operation) {
            Effect::Unchanged => false,
            Effect::Sets(value) => {
                is_failed_cas
                    || effect_of(dependent) == Effect::Modifies
                    || observed_value(dependent) == Some(value)
            }
            Effect::Modifies => true,
        }
}

fn check(
    operations: Vec<Operation>,
    initial: Option<&Atom>,
    model: Model,
    bytes: usize,
) -> Option<OrderVerdict> {
    let history = History::new(operations).ok()?.with_initial(initial.cloned());
    Some(OrderChecker::new(history, model, Consistency::Linearizable, bytes).ok()?.finish().clone())
}

fn violates_linearizability(operations: Vec<Operation>, initial: Option<&Atom>, model: Model) -> bool {
    matches!(check(operations, initial, model, MAX_BYTES), Some(OrderVerdict::Violated(_)))
}

fn select(operations: &[Operation], indices: impl IntoIterator<Item = usize>) -> Vec<Operation> {
    indices.into_iter().map(|index| operations[index].clone()).collect()
}

/// Removes operations while `fails` still holds, in chunks that halve down to single operations. Removing a
/// write also removes the operations that depend on it.
///
/// Returns the indices that remain, or `None` if `fails` doesn't hold for the whole input.
fn shrink(operations: &[Operation], fails: impl Fn(Vec<Operation>) -> bool) -> Option<Vec<usize>> {
    let mut remaining: Vec<usize> = (0..operations.len()).collect();
    if !fails(operations.to_vec()) {
        return None;
    }
    let mut chunk_len = remaining.len().div_ceil(2);
    loop {
        let mut start = 0;
        while start < remaining.len() {
            let mut removed = remaining[start..remaining.len().min(start + chunk_len)].to_vec();
            let mut next = 0;
            while let Some(&index) = removed.get(next) {
                let is_dependent = |other: &&usize| {
                    !removed.contains(other) && depends_on(&operations[**other], &operations[index])
                };
                let dependents: Vec<usize> = remaining.iter().filter(is_dependent).copied().collect();
                removed.extend(dependents);
                next += 1;
            }
            let candidate: Vec<usize> =
                remaining.iter().copied().filter(|index| !removed.contains(index)).collect();
            if !candidate.is_empty() && fails(select(operations, candidate.iter().copied())) {
                remaining = candidate;
            } else {
                start += chunk_len;
            }
        }
        if chunk_len <= 1 {
            return Some(remaining);
        }
        chunk_len = chunk_len.div_ceil(2);
    }
}

/// Returns the indices of a minimal non-linearizable subset of the operations, or `None` if the history is
/// linearizable or the check is inconclusive.
pub fn minimal_conflict(history: &History, model: Model) -> Option<Vec<usize>> {
    shrink(history.operations(), |subset| violates_linearizability(subset, history.initial(), model))
}

/// Extracts a minimal non-linearizable history from a failed check. Returns `None` if the history is too long
/// to minimize.
pub fn minimal_history(history: &History, model: Model, violation: &OrderViolation) -> Option<History> {
    let prefix = history.prefix(violation.prefix?);
    let is_relevant = |operation: &&Operation| {
        Some(&operation.call.key) == violation.key.as_ref()
            && operation.outcome != Outcome::Failed
            && (!operation.call.is_read() || operation.result().is_some())
    };
    let operations: Vec<Operation> = prefix.operations().iter().filter(is_relevant).cloned().collect();
    if let Some(conflict) = suffix_conflict(&operations, model) {
        // Any initial value gives a violation. The first observed one keeps the history valid the longest.
        let initial =
            conflict.iter().find_map(observed_value).unwrap_or(Some(&UNOBSERVED_VALUE.into())).cloned();
        return renumber(history, conflict, initial);
    }
    if operations.len() > MAX_OPERATIONS {
        return None;
    }
    let indices = shrink(&operations, |subset| violates_linearizability(subset, history.initial(), model))?;
    renumber(history, select(&operations, indices), history.initial().cloned())
}

/// Returns the index of a recent update that was reported as failed, but that would remove the violation if it had taken
/// effect.
pub fn effective_failure(history: &History, model: Model, violation: &OrderViolation) -> Option<usize> {
    let prefix = history.prefix(violation.prefix?);
    let is_relevant =
        |(_, operation): &(usize, Operation)| Some(&operation.call.key) == violation.key.as_ref();
    let (indices, operations): (Vec<_>, Vec<_>) =
        prefix.operations().iter().cloned().enumerate().filter(is_relevant).unzip();
    let as_unknown =
        |at: usize| Operation { outcome: Outcome::Unknown, returned: None, ..operations[at].clone() };
    let is_suspect = |&at: &usize| {
        let (failed, later) = (&operations[at], &operations[at.saturating_sub(MAX_LOOKBACK)..]);
        let succeeded = || later.iter().filter(|other| other.result().is_some());
        let overwrites =
            || succeeded().filter(|other| failed.precedes(other) && effect_of(other) != Effect::Unchanged);
        // Some old failure would explain almost any stale read, and most compare-and-sets fail for good reason.
        let max_overwrites = usize::from(!matches!(failed.call.command, Command::Cas(..)));
        failed.outcome == Outcome::Failed
            && overwrites().nth(max_overwrites).is_none()
            && succeeded().any(|other| !other.precedes(failed) && depends_on(other, &as_unknown(at)))
    };
    let explains = |&at: &usize| {
        let mut assumed = operations.clone();
        assumed[at] = as_unknown(at);
        matches!(check(assumed, history.initial(), model, 16 * MAX_BYTES), Some(OrderVerdict::Holds { .. }))
    };
    let recent = (0..operations.len()).rev().take(MAX_OPERATIONS);
    recent.filter(is_suspect).take(MAX_SUSPECTS).find(explains).map(|at| indices[at])
}

/// Looks for a conflict among the last operations that doesn't depend on the value before them. This usually
/// succeeds with a short suffix, which makes the rest of the history irrelevant.
fn suffix_conflict(operations: &[Operation], model: Model) -> Option<Vec<Operation>> {
    if operations.iter().any(|operation| effect_of(operation) == Effect::Modifies) {
        return None;
    }
    let mut found = None;
    let sizes = iter::successors(Some(2usize), |size| Some(size * 2));
    for size in sizes.take_while(|&size| size < operations.len().min(MAX_OPERATIONS)) {
        let cutoff = operations[operations.len() - size].invoked;
        // A write still in progress at the cutoff may take effect on either side of it.
        let is_in_suffix = |operation: &&Operation| {
            let straddles = operation.returned.is_none_or(|returned| returned > cutoff);
            operation.invoked >= cutoff || straddles && effect_of(operation) != Effect::Unchanged
        };
        let suffix: Vec<Operation> = operations.iter().filter(is_in_suffix).cloned().collect();
        if let Some(indices) = shrink(&suffix, |subset| fails_from_any_state(&subset, cutoff, model)) {
            // A conflict that includes a write is easier to understand, so look a little further for one.
            let has_write = indices.iter().any(|&index| effect_of(&suffix[index]) != Effect::Unchanged);
            found = Some(select(&suffix, indices));
            if has_write {
                return found;
            }
        }
        if found.is_some() && size >= MAX_LOOKBACK {
            return found;
        }
    }
    found
}

/// Returns `true` if `operations` are not linearizable, regardless of what happened before event `cutoff`.
fn fails_from_any_state(operations: &[Operation], cutoff: u32, model: Model) -> bool {
    let straddles =
        |index: &usize| operations[*index].invoked < cutoff && operations[*index].returned.is_some();
    let straddling: Vec<usize> = (0..operations.len()).filter(straddles).collect();
    let unobserved: Atom = UNOBSERVED_VALUE.into();
    let mut initial_values = vec![Some(&unobserved)];
    for value in operations.iter().filter_map(observed_value) {
        if !initial_values.contains(&value) {
            initial_values.push(value);
        }
    }
    let fails_without = |mask: u32| {
        let is_before_cutoff = |index: &usize| {
            straddling.iter().position(|other| other == index).is_some_and(|bit| mask >> bit & 1 == 1)
        };
        let rest = select(operations, (0..operations.len()).filter(|index| !is_before_cutoff(index)));
        initial_values.iter().all(|initial| violates_linearizability(rest.clone(), *initial, model))
    };
    straddling.len() <= MAX_STRADDLING_WRITES && (0..1 << straddling.len()).all(fails_without)
}

/// Builds a history from a subset of operations, renumbering their events consecutively.
fn renumber(original: &History, mut operations: Vec<Operation>, initial: Option<Atom>) -> Option<History> {
    let endpoints = |operation: &Operation| iter::once(operation.invoked).chain(operation.returned);
    let mut events: Vec<u32> = operations.iter().flat_map(endpoints).collect();
    events.sort_unstable();
    let number = |event: u32| events.partition_point(|other| *other <= event) as u32;
    for operation in &mut operations {
        operation.invoked = number(operation.invoked);
        operation.returned = operation.returned.map(number);
    }
    let lines = events.iter().filter_map(|event| original.line(*event)).collect();
    Some(History::new(operations).ok()?.with_initial(initial).with_lines(lines))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Minimizes a sequential history and returns its initial value and remaining operations.
    fn minimize(operations: &[(u32, &str, &str, &str)]) -> (Option<String>, Vec<String>) {
        let line = |(process, verb, argument, result): &(u32, &str, &str, &str)| {
            format!("{process} :invoke :{verb} {argument}\n{process} :ok :{verb} {result}\n")
        };
        let history = History::parse(&operations.iter().map(line).collect::<String>()).unwrap();
        let model = history.model();
        let mut check = OrderChecker::new(
            history.clone(),
            model,
            Consistency::Linearizable,
            OrderChecker::DEFAULT_MEMORY_LIMIT,
        )
        .unwrap();
        let OrderVerdict::Violated(violation) = check.finish() else { panic!("expected a violation") };
        let minimal = minimal_history(&history, model, violation).unwrap();
        assert!(
            minimal_conflict(&minimal, model)
                .is_some_and(|conflict| conflict.len() == minimal.operations().len())
        );
        let descriptions = minimal.operations().iter().map(Operation::describe).collect();
        (minimal.initial().map(ToString::to_string), descriptions)
    }

    #[test]
    fn shrinks_long_history_to_conflict() {
        let mut operations = vec![];
        for _ in 0..300 {
            operations.extend([(0, "write", "1", "1"), (1, "read", "nil", "1"), (0, "write", "2", "2")]);
            operations.push((1, "cas", "[2 3]", "[2 3]"));
        }
        operations.extend([(2, "read", "nil", "3"), (0, "write", "4", "4"), (1, "read", "nil", "4")]);
        operations.push((2, "read", "nil", "3"));
        let (initial, remaining) = minimize(&operations);
        assert_eq!(initial.as_deref(), Some("3"));
        assert_eq!(remaining, ["process 0: write 4", "process 2: read = 3"]);
    }

    #[test]
    fn removes_reads_together_with_their_write() {
        // Removing only the second write of 1 would invalidate its read and create a spurious conflict.
        let (_, remaining) = minimize(&[
            (0, "write", "1", "1"),
            (0, "write", "2", "2"),
            (0, "write", "1", "1"),
            (1, "read", "nil", "1"),
            (0, "write", "5", "5"),
            (1, "read", "nil", "2"),
        ]);
        assert_eq!(remaining, ["process 0: write 5", "process 1: read = 2"]);
    }

    #[test]
    fn read_of_unwritten_value_is_minimal() {
        let (initial, remaining) = minimize(&[(0, "write", "1", "1"), (1, "read", "nil", "7")]);
        assert_eq!((initial, remaining), (None, vec!["process 1: read = 7".to_owned()]));
    }
}
