//! Interleaves the linearizability checks of independent keys.
//!
//! One key can take exponential time while another fails within a few steps, and any failing key decides
//! the verdict. The keys therefore take turns. Once one fails, the rest are checked only for an earlier
//! violation, and only for a limited number of steps.

use std::collections::{BTreeMap, VecDeque};

use super::key::KeyCheck;
use super::{OrderVerdict, OrderViolation};
use crate::history::History;
use crate::spec::{Atom, Model};

/// The number of search steps in one key's turn.
const TURN_STEPS: u32 = 10_000;
/// The step budget for finding an earlier violation: a fixed allowance, plus enough for every easy key.
const REFINEMENT_STEPS: u64 = 500_000;
const REFINEMENT_STEPS_PER_OPERATION: u64 = 50;

/// A key that has no verdict yet.
struct Task {
    key: Atom,
    operations: Vec<usize>,
    /// Created on the key's first turn, and discarded if it has to start over.
    check: Option<KeyCheck>,
}

pub(super) struct KeyScheduler {
    model: Model,
    memory_limit: usize,
    /// The keys that are taking turns. The front one is running.
    active: VecDeque<Task>,
    /// Keys evicted to stay within the memory limit. They run one at a time once `active` is empty.
    deferred: Vec<Task>,
    /// The total memory used by the checks in `active`.
    bytes: usize,
    steps_left_in_turn: u32,
    refinement_steps_left: u64,
    /// A valid order for each key that passed.
    orders: Vec<Vec<usize>>,
    earliest_violation: Option<OrderViolation>,
    has_undecided_key: bool,
}

impl KeyScheduler {
    pub fn new(history: &History, model: Model, memory_limit: usize) -> KeyScheduler {
        let mut keys: BTreeMap<Atom, Vec<usize>> = BTreeMap::new();
        for (index, operation) in history.operations().iter().enumerate() {
            keys.entry(operation.call.key.clone()).or_default().push(index);
        }
        let operation_count = history.operations().len() as u64;
        KeyScheduler {
            model,
            memory_limit,
            active: keys.into_iter().map(|(key, operations)| Task { key, operations, check: None }).collect(),
            deferred: vec![],
            bytes: 0,
            steps_left_in_turn: TURN_STEPS,
            refinement_steps_left: REFINEMENT_STEPS + REFINEMENT_STEPS_PER_OPERATION * operation_count,
            orders: vec![],
            earliest_violation: None,
            has_undecided_key: false,
        }
    }

    /// Runs for up to `budget` steps, deducting them from it. Turns carry over between calls, so the verdict
    /// doesn't depend on how the caller divides the work.
    pub fn run_for(&mut self, history: &History, budget: &mut u32) -> Option<OrderVerdict> {
        while let Some(mut task) = self.active.pop_front().or_else(|| self.deferred.pop()) {
            let verdict = self.run_task(&mut task, history, budget);
            let task_bytes = task.check.as_ref().map_or(0, KeyCheck::bytes);
            if verdict.is_none() && self.steps_left_in_turn > 0 {
                self.active.push_front(task);
                return None;
            }
            self.steps_left_in_turn = TURN_STEPS;
            match verdict {
                Some(verdict) => {
                    self.bytes -= task_bytes;
                    self.record(verdict);
                }
                None if self.refinement_steps_left == 0 => {
                    self.has_undecided_key = true;
                    break;
                }
                None if self.bytes > self.memory_limit && self.bytes > task_bytes => {
                    self.bytes -= task_bytes;
                    self.deferred.push(Task { check: None, ..task });
                }
                None => self.active.push_back(task),
            }
        }
        Some(self.conclude(history))
    }

    fn run_task(&mut self, task: &mut Task, history: &History, budget: &mut u32) -> Option<OrderVerdict> {
        self.bytes -= task.check.as_ref().map_or(0, KeyCheck::bytes);
        let failing_prefix = self.earliest_violation.as_ref().and_then(|violation| violation.prefix);
        let check = task.check.get_or_insert_with(|| {
            let end = failing_prefix.map_or(history.events(), |prefix| prefix - 1);
            KeyCheck::new(
                history,
                self.model,
                task.key.clone(),
                task.operations.clone(),
                end,
                self.memory_limit,
            )
        });
        let allowed = self.steps_left_in_turn.min(*budget);
        let mut unused = allowed;
        let verdict = check.run_for(history, &mut unused);
        let steps_taken = allowed - unused;
        *budget -= steps_taken;
        self.steps_left_in_turn -= steps_taken;
        if failing_prefix.is_some() {
            self.refinement_steps_left = self.refinement_steps_left.saturating_sub(u64::from(steps_taken));
        }
        self.bytes += check.bytes();
        verdict
    }

    fn record(&mut self, verdict: OrderVerdict) {
        match verdict {
            OrderVerdict::Holds { order } => self.orders.push(order),
            OrderVerdict::Violated(violation) => {
                self.earliest_violation = Some(violation);
                // Restart the remaining keys on the shorter prefix.
                self.active.iter_mut().for_each(|task| task.check = None);
                self.bytes = 0;
            }
            // Another key may still fail, which would decide the verdict.
            OrderVerdict::Undecided { .. } => self.has_undecided_key = true,
        }
    }

    fn conclude(&mut self, history: &History) -> OrderVerdict {
        if let Some(mut violation) = self.earliest_violation.take() {
            violation.shortest &= !self.has_undecided_key;
            return OrderVerdict::Violated(violation);
        }
        if self.has_undecided_key {
            return OrderVerdict::Undecided { bytes: self.memory_limit };
        }
        // Merge the per-key orders by linearization point: the latest invocation among an operation and its
        // predecessors. That point precedes the operation's return, so the merged order respects real time.
        let mut points = vec![];
        for order in &self.orders {
            let mut point = 0;
            for &index in order {
                point = point.max(history.operations()[index].invoked);
                points.push((point, index));
            }
        }
        points.sort_by_key(|&(point, _)| point);
        OrderVerdict::Holds { order: points.into_iter().map(|(_, index)| index).collect() }
    }
}
