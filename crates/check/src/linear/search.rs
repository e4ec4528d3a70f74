//! The search for a valid order: Wing and Gong's algorithm (*Testing and Verifying Concurrent Objects*, 1993)
//! with Lowe's memoization (*Testing for Linearizability*, 2017, §5).
//!
//! The search removes operations from a list of invocations and returns as long as the specification accepts
//! their results, and backtracks at a dead end. There are two extensions. First, operations can be split into
//! independent lists; one list per process checks sequential consistency. Second, a read that matches the
//! current state is linearized without trying alternatives, because it can be moved to the front of any valid
//! order of the rest. That isn't true of a write that happens to change nothing here, which may be needed
//! later.

use crate::spec::Spec;

use super::cache::{Configurations, StateInterner};

/// An operation prepared for the search.
#[derive(Clone, Debug)]
pub(super) struct SearchOp<C, R> {
    /// The operation's index in the history.
    pub operation: usize,
    pub call: C,
    /// The result, if known.
    pub result: Option<R>,
    pub list: u32,
    /// The event number of the invocation.
    pub invoked: u32,
    /// The event number of the return. Without one, the operation is optional and has no deadline.
    pub returned: Option<u32>,
}

/// The result of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SearchResult {
    Found,
    Exhausted,
    /// The search reached its memory limit.
    OutOfMemory,
}

/// A resumable depth-first search. It keeps an explicit stack, so long histories can't overflow the call
/// stack.
pub(super) struct OrderSearch<S: Spec> {
    spec: S,
    ops: Vec<SearchOp<S::Call, S::Ret>>,
    /// Whether each operation is a read with a known result.
    is_read: Vec<bool>,
    lists: Lists,
    states: StateInterner<S::State>,
    visited: Configurations,
    /// The bit set of linearized operations.
    linearized: Vec<u64>,
    /// The number of required operations not yet linearized.
    remaining: usize,
    state: u32,
    path: Vec<Frame>,
    /// The next entry to examine, or the sentinel of `list`.
    cursor: u32,
    list: u32,
    /// Whether this is the first pass over the lists, which considers only reads.
    reads_only: bool,
    deepest: DeadEnd,
    memory_limit: usize,
    result: Option<SearchResult>,
}

/// A linearized operation on the search stack.
#[derive(Clone, Copy, Debug)]
struct Frame {
    op: u32,
    /// The state before the operation.
    before: u32,
    list: u32,
    /// Whether backtracking can skip the alternatives to this operation.
    forced: bool,
}

/// The deepest dead end that the search reached.
#[derive(Clone, Debug, Default)]
pub(super) struct DeadEnd {
    /// With one list, the event number of the return that blocked the search. With several, the number of
    /// linearized operations.
    pub progress: u32,
    /// The history indices of the linearized operations, in order.
    pub order: Vec<usize>,
    /// The operation that blocked each list.
    pub blocked: Vec<usize>,
}

impl<S: Spec> OrderSearch<S> {
    /// Creates a search over `lists` lists from the state `start`. `memory_limit` is in bytes.
    pub fn new(
        spec: S,
        start: S::State,
        mut ops: Vec<SearchOp<S::Call, S::Ret>>,
        lists: u32,
        memory_limit: usize,
    ) -> OrderSearch<S> {
        // Sort optional operations last, so that the bit set fills from the front and compresses well.
        ops.sort_by_key(|op| (op.returned.is_none(), op.invoked));
        let mut states = StateInterner::new();
        let heap_bytes = spec.heap_bytes(&start);
        let state = states.intern(start, heap_bytes);
        let entries = Lists::new(&ops, lists);
        let is_read = |op: &SearchOp<S::Call, S::Ret>| {
            op.returned.is_some() && op.result.as_ref().is_some_and(|output| spec.is_read(&op.call, output))
        };
        OrderSearch {
            linearized: vec![0; ops.len().div_ceil(64)],
            remaining: ops.iter().filter(|op| op.returned.is_some()).count(),
            cursor: entries.first(0),
            is_read: ops.iter().map(is_read).collect(),
            spec,
            ops,
            lists: entries,
            states,
            visited: Configurations::new(),
            state,
            path: vec![],
            list: 0,
            reads_only: true,
            deepest: DeadEnd::default(),
            memory_limit,
            result: None,
        }
    }

    /// Returns the memory used by the memoization tables.
    pub fn bytes(&self) -> usize {
        self.states.bytes() + self.visited.bytes()
    }

    /// Returns the history indices of the operations linearized so far.
    pub fn order(&self) -> Vec<usize> {
        self.path.iter().map(|frame| self.ops[frame.op as usize].operation).collect()
    }

    pub fn deepest(&self) -> &DeadEnd {
        &self.deepest
    }

    /// Examines up to `budget` entries, deducting each from it. Returns the result once the search is done.
    pub fn run_for(&mut self, budget: &mut u32) -> Option<SearchResult> {
        while self.result.is_none() && *budget > 0 {
            *budget -= 1;
            self.result = self.advance();
        }
        self.result
    }

    fn advance(&mut self) -> Option<SearchResult> {
        if self.remaining == 0 {
            return Some(SearchResult::Found);
        }
        if self.cursor == self.lists.end(self.list) {
            return self.next_list();
        }
        let (op, is_return) = (self.cursor / 2, self.cursor % 2 == 1);
        if is_return {
            return self.next_list();
        }
        // Skip an optional operation if it would have no effect.
        let required = self.ops[op as usize].returned.is_some();
        let after = if self.reads_only == self.is_read[op as usize] { self.next_state(op) } else { None };
        let Some(state) = after.filter(|&state| required || state != self.state) else {
            self.cursor = self.lists.next[self.cursor as usize];
            return None;
        };
        let forced = self.reads_only;
        if !self.linearize(op, state, forced) {
            if forced {
                // Any valid order passes through that configuration, which has already failed.
                return self.backtrack();
            }
            self.cursor = self.lists.next[self.cursor as usize];
        } else if self.bytes() > self.memory_limit {
            return Some(SearchResult::OutOfMemory);
        }
        None
    }

    fn next_state(&mut self, op: u32) -> Option<u32> {
        let SearchOp { call, result, .. } = &self.ops[op as usize];
        let before = self.states.get(self.state);
        let after = self.spec.try_apply(before, call, result.as_ref())?;
        if after == *before {
            return Some(self.state);
        }
        let heap_bytes = self.spec.heap_bytes(&after);
        Some(self.states.intern(after, heap_bytes))
    }

    /// Linearizes an operation. Returns `false` if that leads to a visited configuration.
    fn linearize(&mut self, op: u32, state: u32, forced: bool) -> bool {
        let (word, bit) = (op as usize / 64, 1 << (op % 64));
        self.linearized[word] |= bit;
        if !self.visited.insert(&self.linearized, state) {
            self.linearized[word] &= !bit;
            return false;
        }
        self.path.push(Frame { op, before: self.state, list: self.list, forced });
        self.state = state;
        self.remaining -= usize::from(self.ops[op as usize].returned.is_some());
        self.lists.unlink(op, self.ops[op as usize].returned.is_some());
        self.rewind(true);
        true
    }

    fn rewind(&mut self, reads_only: bool) {
        self.reads_only = reads_only;
        self.list = 0;
        self.cursor = self.lists.first(0);
    }

    /// Moves to the next list, starts the second pass, or backtracks.
    fn next_list(&mut self) -> Option<SearchResult> {
        if self.list + 1 < self.lists.count {
            self.list += 1;
            self.cursor = self.lists.first(self.list);
            return None;
        }
        if self.reads_only {
            self.rewind(false);
            return None;
        }
        self.record_dead_end();
        self.backtrack()
    }

    /// Undoes operations up to the most recent one that has alternatives.
    fn backtrack(&mut self) -> Option<SearchResult> {
        loop {
            let Some(Frame { op, before, list, forced }) = self.path.pop() else {
                return Some(SearchResult::Exhausted);
            };
            let required = self.ops[op as usize].returned.is_some();
            self.lists.relink(op, required);
            self.remaining += usize::from(required);
            self.linearized[op as usize / 64] &= !(1 << (op % 64));
            self.state = before;
            if !forced {
                self.reads_only = false;
                self.list = list;
                self.cursor = self.lists.next[2 * op as usize];
                return None;
            }
        }
    }

    /// Records the current dead end if it's the deepest so far.
    fn record_dead_end(&mut self) {
        let blocker = if self.lists.count == 1 { self.lists.first_return(0) } else { None };
        let event = blocker.and_then(|op| self.ops[op as usize].returned);
        let progress = event.unwrap_or(self.path.len() as u32);
        if progress < self.deepest.progress
            || !self.deepest.blocked.is_empty() && progress == self.deepest.progress
        {
            return;
        }
        let blocked = (0..self.lists.count).filter_map(|list| self.lists.first_return(list));
        let blocked = blocked.map(|op| self.ops[op as usize].operation).collect();
        self.deepest = DeadEnd { progress, order: self.order(), blocked };
    }
}

/// Doubly linked lists of invocations and returns in event order. Operations are removed and restored in
/// constant time (Knuth's dancing links).
#[derive(Debug)]
struct Lists {
    /// Entry 2i is the invocation of operation i, and 2i+1 is its return. One sentinel per list follows.
    next: Vec<u32>,
    prev: Vec<u32>,
    op_count: u32,
    count: u32,
}

impl Lists {
    fn new<C, R>(ops: &[SearchOp<C, R>], count: u32) -> Lists {
        let entries = 2 * ops.len() + count as usize;
        let self_links: Vec<u32> = (0..entries as u32).collect();
        let mut lists =
            Lists { next: self_links.clone(), prev: self_links, op_count: ops.len() as u32, count };
        let mut events: Vec<(u32, u32, u32)> = vec![];
        for (i, op) in (0u32..).zip(ops) {
            events.push((op.invoked, 2 * i, op.list));
            events.extend(op.returned.map(|event| (event, 2 * i + 1, op.list)));
        }
        events.sort_unstable();
        for (_, entry, list) in events {
            let end = lists.end(list);
            let last = lists.prev[end as usize];
            lists.link(last, entry);
            lists.link(entry, end);
        }
        lists
    }

    fn end(&self, list: u32) -> u32 {
        2 * self.op_count + list
    }

    fn first(&self, list: u32) -> u32 {
        self.next[self.end(list) as usize]
    }

    fn link(&mut self, left: u32, right: u32) {
        self.next[left as usize] = right;
        self.prev[right as usize] = left;
    }

    fn unlink(&mut self, op: u32, required: bool) {
        for entry in 2 * op..=2 * op + u32::from(required) {
            self.link(self.prev[entry as usize], self.next[entry as usize]);
        }
    }

    /// Undoes the most recent [`Lists::unlink`].
    fn relink(&mut self, op: u32, required: bool) {
        for entry in (2 * op..=2 * op + u32::from(required)).rev() {
            self.next[self.prev[entry as usize] as usize] = entry;
            self.prev[self.next[entry as usize] as usize] = entry;
        }
    }

    /// Returns the operation with the earliest return.
    fn first_return(&self, list: u32) -> Option<u32> {
        let mut cursor = self.first(list);
        while cursor != self.end(list) {
            if cursor % 2 == 1 {
                return Some(cursor / 2);
            }
            cursor = self.next[cursor as usize];
        }
        None
    }
}
