//! Checks histories for linearizability and sequential consistency.
//!
//! Both require that the operations can be put in a total order that satisfies the sequential specification.
//! For *linearizability* (Herlihy and Wing, TOPLAS 1990) the order must respect real time; for *sequential
//! consistency* (Lamport, 1979) only each process's program order. Linearizability is local, so it's checked
//! one key at a time. An operation with an unknown outcome may take effect at any point after its invocation,
//! or never.
//!
//! Checking either model is NP-complete (Gibbons and Korach, *Testing Shared Memories*, 1997), so a check runs
//! incrementally and gives up at a memory limit.

mod blame;
mod cache;
mod key;
mod scheduler;
mod search;

use std::collections::BTreeMap;

use faultline_i18n::{tr, trn};
use serde::Serialize;

use crate::history::{History, HistoryError, Operation, Outcome};
use crate::spec::{Atom, Model, Store};
use scheduler::KeyScheduler;
use search::{OrderSearch, SearchOp, SearchResult};

/// The consistency model to check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Consistency {
    /// The order must respect real time.
    Linearizable,
    /// The order must respect each process's program order.
    Sequential,
}

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case", tag = "verdict")]
pub enum OrderVerdict {
    /// A valid order exists, given as indices into [`History::operations`]. It may omit operations with an
    /// unknown outcome.
    Holds { order: Vec<usize> },
    /// No valid order exists.
    #[serde(rename = "broken")]
    Violated(OrderViolation),
    /// The search reached its memory limit.
    Undecided {
        /// The limit, in bytes.
        bytes: usize,
    },
}

/// Evidence that no valid order exists. Indices refer to [`History::operations`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct OrderViolation {
    /// The affected key, or `None` if all keys were checked together.
    pub key: Option<Atom>,
    /// The number of events in the failing prefix. `None` for sequential consistency, which isn't
    /// prefix-closed: a read may return a value that is written later.
    pub prefix: Option<u32>,
    /// Whether the prefix is known to be the shortest. False if the search for a shorter one hit a limit.
    pub shortest: bool,
    /// The operation whose return ends the prefix.
    pub last: Option<usize>,
    /// The operation whose result can't be explained. Differs from `last` if it observed a write that later
    /// failed.
    pub blamed: Option<usize>,
    /// The value that `blamed` observed, if it was never written and could be the initial value.
    pub unwritten: Option<Atom>,
    /// The operations pending at the end of the prefix, plus the last update in `order`. Without a prefix,
    /// the next operation of each process.
    #[serde(rename = "concerned")]
    pub involved: Vec<usize>,
    /// The longest valid order found, which covers everything before the end of the prefix.
    pub order: Vec<usize>,
}

/// A resumable consistency check with a memory limit.
pub struct OrderChecker {
    history: History,
    strategy: Strategy,
    memory_limit: usize,
    steps: u64,
    verdict: Option<OrderVerdict>,
}

enum Strategy {
    PerKey(Box<KeyScheduler>),
    Combined(Box<OrderSearch<Store>>),
}

impl OrderChecker {
    /// A memory limit that a browser tab can afford, in bytes.
    pub const DEFAULT_MEMORY_LIMIT: usize = 256 << 20;

    /// Creates a check. Exceeding `memory_limit` bytes ends it with [`OrderVerdict::Undecided`].
    ///
    /// # Errors
    ///
    /// Fails if `model` doesn't support one of the history's operations.
    pub fn new(
        history: History,
        model: Model,
        consistency: Consistency,
        memory_limit: usize,
    ) -> Result<OrderChecker, HistoryError> {
        history.check_model(model)?;
        // The memoization tables use 32-bit offsets into an array of `u64`.
        let memory_limit = memory_limit.min((u32::MAX as usize).saturating_mul(size_of::<u64>()));
        let strategy = match consistency {
            Consistency::Linearizable => {
                Strategy::PerKey(Box::new(KeyScheduler::new(&history, model, memory_limit)))
            }
            Consistency::Sequential => {
                Strategy::Combined(Box::new(sequential_search(&history, model, memory_limit)))
            }
        };
        Ok(OrderChecker { history, strategy, memory_limit, steps: 0, verdict: None })
    }

    /// Returns the history being checked.
    pub fn history(&self) -> &History {
        &self.history
    }

    /// Returns the number of search steps taken so far, a machine-independent measure of cost.
    pub fn steps(&self) -> u64 {
        self.steps
    }

    /// Runs for at most `steps` search steps. Returns the verdict once it's known.
    pub fn run_for(&mut self, steps: u32) -> Option<&OrderVerdict> {
        let mut budget = steps;
        if self.verdict.is_none() {
            self.verdict = match &mut self.strategy {
                Strategy::PerKey(scheduler) => scheduler.run_for(&self.history, &mut budget),
                Strategy::Combined(search) => search.run_for(&mut budget).map(|result| match result {
                    SearchResult::Found => OrderVerdict::Holds { order: search.order() },
                    SearchResult::Exhausted => OrderVerdict::Violated(sequential_violation(search)),
                    SearchResult::OutOfMemory => OrderVerdict::Undecided { bytes: self.memory_limit },
                }),
            };
        }
        self.steps += u64::from(steps - budget);
        self.verdict.as_ref()
    }

    /// Runs to completion.
    pub fn finish(&mut self) -> &OrderVerdict {
        while self.run_for(u32::MAX).is_none() {}
        self.verdict.as_ref().expect("the loop ends only with a verdict")
    }

    /// Explains the verdict in a lowercase clause, once it's known.
    pub fn explanation(&self) -> Option<String> {
        Some(match self.verdict.as_ref()? {
            OrderVerdict::Holds { order } => {
                trn!(
                    "found a valid order of {n} operation",
                    "found a valid order of {n} operations",
                    order.len()
                )
            }
            OrderVerdict::Undecided { bytes } => {
                tr!("the search reached its memory limit of {limit} MiB", limit = bytes >> 20)
            }
            OrderVerdict::Violated(OrderViolation { blamed: Some(blamed), .. }) => {
                blame::explain(&self.history, *blamed)
            }
            OrderVerdict::Violated(violation) => {
                let operations = self.history.operations();
                let blocked: Vec<String> =
                    violation.involved.iter().map(|&index| operations[index].describe()).collect();
                tr!(
                    "no order respects every process's program order; after {count} operations, none of these can come next: {blocked}",
                    count = violation.order.len(),
                    blocked = blocked.join("; ")
                )
            }
        })
    }
}

/// Creates a search that treats all keys as one object, with one list per process.
fn sequential_search(history: &History, model: Model, memory_limit: usize) -> OrderSearch<Store> {
    let mut keys: BTreeMap<&Atom, u32> = BTreeMap::new();
    let mut processes: BTreeMap<&Atom, u32> = BTreeMap::new();
    let mut ops = vec![];
    for (index, operation) in history.operations().iter().enumerate() {
        let Operation { process, call, outcome, invoked, returned } = operation;
        let (next_key, next_list) = (keys.len() as u32, processes.len() as u32);
        let key = *keys.entry(&call.key).or_insert(next_key);
        let list = *processes.entry(process).or_insert(next_list);
        if *outcome == Outcome::Failed || returned.is_none() && call.is_read() {
            continue;
        }
        ops.push(SearchOp {
            operation: index,
            call: (key, call.command.clone()),
            result: operation.result().cloned(),
            list,
            invoked: *invoked,
            returned: *returned,
        });
    }
    let store = Store { model, key_count: keys.len() as u32 };
    let initial_state = vec![model.state_from_value(history.initial()); keys.len()];
    OrderSearch::new(store, initial_state, ops, processes.len() as u32, memory_limit)
}

fn sequential_violation(search: &OrderSearch<Store>) -> OrderViolation {
    let deepest = search.deepest();
    OrderViolation {
        key: None,
        prefix: None,
        shortest: false,
        last: None,
        blamed: None,
        unwritten: None,
        involved: deepest.blocked.clone(),
        order: deepest.order.clone(),
    }
}
