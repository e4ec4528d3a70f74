//! Checks one key and finds its shortest non-linearizable prefix.
//!
//! Linearizability is prefix-closed if pending operations are treated as indeterminate. The shortest failing
//! prefix therefore ends with a return, and binary search finds it. The search's deepest dead end is usually
//! the answer, so it's tried first.

use std::collections::BTreeSet;

use super::search::{DeadEnd, OrderSearch, SearchOp, SearchResult};
use super::{OrderVerdict, OrderViolation, blame};
use crate::history::{History, Operation, Outcome};
use crate::spec::{Atom, Command, Model, Output, Spec};

/// The linearizability check of a single key.
pub(super) struct KeyCheck {
    model: Model,
    key: Atom,
    /// The history indices of the key's operations.
    operations: Vec<usize>,
    /// The sorted return events of those operations, up to the end of the checked range.
    return_events: Vec<u32>,
    /// Every prefix that ends before `return_events[low]` is linearizable.
    low: usize,
    /// The shortest prefix known not to be linearizable, as an index into `return_events`, and its dead end.
    high: Option<(usize, DeadEnd)>,
    /// A valid order of the longest prefix that a search has linearized.
    valid_order: Vec<usize>,
    /// The prefix being searched, as an index into `return_events`.
    current: usize,
    search: OrderSearch<KeySpec>,
    memory_limit: usize,
}

impl KeyCheck {
    /// Creates a check of the given operations, all on `key`, up to and including event `end`.
    pub fn new(
        history: &History,
        model: Model,
        key: Atom,
        operations: Vec<usize>,
        end: u32,
        memory_limit: usize,
    ) -> KeyCheck {
        let all_operations = history.operations();
        let mut return_events: Vec<u32> =
            operations.iter().filter_map(|&index| all_operations[index].returned).collect();
        return_events.retain(|&event| event <= end);
        return_events.sort_unstable();
        let search = new_search(history, model, &operations, end, memory_limit);
        let current = return_events.len().saturating_sub(1);
        KeyCheck {
            model,
            key,
            operations,
            current,
            return_events,
            low: 0,
            high: None,
            valid_order: vec![],
            search,
            memory_limit,
        }
    }

    /// Returns the memory used by the current search.
    pub fn bytes(&self) -> usize {
        self.search.bytes()
    }

    /// Runs for up to `budget` steps, deducting them from it. Returns the verdict once it's known.
    pub fn run_for(&mut self, history: &History, budget: &mut u32) -> Option<OrderVerdict> {
        loop {
            let result = self.search.run_for(budget)?;
            match (result, &self.high) {
                (SearchResult::Found, None) => {
                    return Some(OrderVerdict::Holds { order: self.search.order() });
                }
                (SearchResult::Found, Some(_)) => {
                    self.low = self.current + 1;
                    self.valid_order = self.search.order();
                }
                (SearchResult::OutOfMemory, None) => {
                    return Some(OrderVerdict::Undecided { bytes: self.memory_limit });
                }
                (SearchResult::OutOfMemory, Some((high, _))) => {
                    return Some(OrderVerdict::Violated(self.violation(history, *high, false)));
                }
                (SearchResult::Exhausted, _) => {
                    let deepest = self.search.deepest().clone();
                    // The search linearized everything before the return that blocked it.
                    self.low =
                        self.low.max(self.return_events.partition_point(|&event| event < deepest.progress));
                    self.high = Some((self.current, deepest));
                }
            }
            let Some((high, deepest)) = &self.high else {
                continue;
            };
            if self.low >= *high {
                return Some(OrderVerdict::Violated(self.violation(history, *high, true)));
            }
            // The blocking return is usually the culprit.
            let try_blocker =
                result == SearchResult::Exhausted && self.return_events[self.low] == deepest.progress;
            self.current = if try_blocker { self.low } else { self.low.midpoint(*high) };
            self.search = new_search(
                history,
                self.model,
                &self.operations,
                self.return_events[self.current],
                self.memory_limit,
            );
        }
    }

    fn violation(&self, history: &History, high: usize, shortest: bool) -> OrderViolation {
        let all_operations = history.operations();
        let end = self.return_events[high];
        let ends_prefix = |operation: &Operation| operation.returned == Some(end);
        let last = self.operations.iter().copied().find(|&index| ends_prefix(&all_operations[index]));
        let is_pending = |operation: &Operation| {
            operation.invoked < end && operation.returned.is_none_or(|returned| returned >= end)
        };
        let pending = self.operations.iter().copied().filter(|&index| is_pending(&all_operations[index]));
        // The dead end may precede the last return, in which case it relied on later outcomes.
        let order = match &self.high {
            Some((_, deepest)) if deepest.progress == end || !shortest => deepest.order.clone(),
            _ => self.valid_order.clone(),
        };
        let last_update = order.iter().copied().rfind(|&index| !all_operations[index].call.is_read());
        let mut involved: Vec<usize> = last_update.into_iter().chain(pending).collect();
        involved.sort_unstable();
        involved.dedup();
        // If the prefix ends with a failed write, blame the earlier read that observed its value.
        let blocker = self.high.as_ref().and_then(|(_, deepest)| deepest.blocked.first().copied());
        let blamed = blocker.or(last);
        let unwritten = blamed.and_then(|index| blame::possible_initial_value(history, index));
        let (key, prefix) = (Some(self.key.clone()), Some(end));
        OrderViolation { key, prefix, shortest, last, blamed, unwritten, involved, order }
    }
}

fn new_search(
    history: &History,
    model: Model,
    operations: &[usize],
    end: u32,
    memory_limit: usize,
) -> OrderSearch<KeySpec> {
    let ops = search_ops(history, operations, end);
    let observed = ops.iter().filter(|_| model == Model::Kv).filter_map(|op| match (&op.call, &op.result) {
        (Command::Cas(expected, _), _) => expected.clone(),
        (_, Some(Output::Value(value))) => value.clone(),
        _ => None,
    });
    let spec = KeySpec { model, observed: observed.collect() };
    OrderSearch::new(spec, KeyState::Exact(model.state_from_value(history.initial())), ops, 1, memory_limit)
}

/// A [`Model`] that merges states which no operation in the history can tell apart.
///
/// Concurrent appends can be ordered in n! ways, and each yields a different string. But a string that isn't
/// a prefix of any observed value stays unobserved until it's overwritten, so all such strings are
/// equivalent. Merging them leaves 2^n configurations, as for plain writes.
struct KeySpec {
    model: Model,
    /// The values that reads return or compare-and-sets expect.
    observed: BTreeSet<Atom>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
enum KeyState {
    Exact(Option<Atom>),
    Unobserved,
}

impl Spec for KeySpec {
    type State = KeyState;
    type Call = Command;
    type Ret = Output;

    fn apply(&self, state: &KeyState, command: &Command) -> (KeyState, Output) {
        let (next, output) = match (state, command) {
            (KeyState::Exact(value), _) => self.model.apply(value, command),
            (_, Command::Write(_) | Command::Delete) => self.model.apply(&None, command),
            (_, Command::Append(_)) => return (KeyState::Unobserved, Output::Done),
            // No read or compare-and-set can succeed.
            _ => return (KeyState::Unobserved, Output::Mismatch),
        };
        let is_observable = |text: &Atom| {
            self.observed.range::<Atom, _>(text..).next().is_some_and(|value| value.starts_with(&**text))
        };
        let is_merged = self.model == Model::Kv && !next.as_ref().is_none_or(is_observable);
        (if is_merged { KeyState::Unobserved } else { KeyState::Exact(next) }, output)
    }

    fn try_apply(&self, state: &KeyState, command: &Command, result: Option<&Output>) -> Option<KeyState> {
        if let (KeyState::Exact(value), Command::Read) = (state, command) {
            return self.model.try_apply(value, command, result).map(KeyState::Exact);
        }
        let (next, output) = self.apply(state, command);
        result.is_none_or(|result| *result == output).then_some(next)
    }

    fn is_read(&self, command: &Command, result: &Output) -> bool {
        self.model.is_read(command, result)
    }

    fn heap_bytes(&self, state: &KeyState) -> usize {
        if let KeyState::Exact(value) = state { self.model.heap_bytes(value) } else { 0 }
    }
}

/// Returns the set elements and queue values that were observed by event `end`.
fn observed_elements<'h>(history: &'h History, operations: &[usize], end: u32) -> BTreeSet<&'h str> {
    let key_operations = || operations.iter().map(|&index| &history.operations()[index]);
    if !key_operations()
        .any(|operation| matches!(operation.call.command, Command::Add(_) | Command::Enqueue(_)))
    {
        return BTreeSet::new();
    }
    let completed =
        key_operations().filter(|operation| operation.returned.is_some_and(|returned| returned <= end));
    let values = completed.filter_map(|operation| match operation.result() {
        Some(Output::Value(Some(value))) => Some(value.split(' ')),
        _ => None,
    });
    values.flatten().collect()
}

/// Prepares the operations of the prefix that ends at event `end`.
fn search_ops(history: &History, operations: &[usize], end: u32) -> Vec<SearchOp<Command, Output>> {
    let mut ops = vec![];
    let observed = observed_elements(history, operations, end);
    for &index in operations {
        let operation = &history.operations()[index];
        let has_returned = operation.returned.is_some_and(|returned| returned <= end);
        let failed = has_returned && operation.outcome == Outcome::Failed;
        if operation.invoked > end || failed || !has_returned && operation.call.is_read() {
            continue;
        }
        // Assume that a pending insertion that's never observed didn't happen. Trying every position for it
        // would take exponential time.
        if let (false, Command::Add(value) | Command::Enqueue(value)) =
            (has_returned, &operation.call.command)
            && !observed.contains(&**value)
        {
            continue;
        }
        ops.push(SearchOp {
            operation: index,
            call: operation.call.command.clone(),
            result: operation.result().filter(|_| has_returned).cloned(),
            list: 0,
            invoked: operation.invoked,
            returned: operation.returned.filter(|_| has_returned),
        });
    }
    ops
}
