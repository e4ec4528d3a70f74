//! Iterative deepening depth-first search, which finds a shortest counterexample in little memory.
//!
//! Each iteration explores all paths up to a depth limit, then raises the limit by one (Korf, *Depth-First
//! Iterative-Deepening*, Artificial Intelligence 27, 1985). Only the states on the current path are kept as
//! worlds. For the rest, the search stores a fingerprint and the depth that remained when the state was
//! visited. A state is revisited if it is reached with more depth remaining, so the limit hides no state.

use faultline_sim::{Action, AnyWorld};

use crate::depth_table::DepthTable;
use crate::search::{clone_world, fingerprint};
use crate::transition::{BudgetUsage, Transition, TransitionSystem};

/// A state on the current path.
struct Frame {
    world: Box<dyn AnyWorld>,
    transitions: Vec<Transition>,
    /// The index of the next transition to try.
    next: usize,
}

/// The state of an iterative deepening search.
pub(crate) struct IterativeDeepening {
    stack: Vec<Frame>,
    /// The depth limit of the current iteration.
    depth_limit: u32,
    /// Whether the depth limit has cut a path short in this iteration.
    truncated: bool,
    visited: DepthTable,
    /// Transition buffers from popped frames, kept for reuse.
    buffer_pool: Vec<Vec<Transition>>,
}

/// The result of a finished iterative deepening search.
pub(crate) enum DeepeningOutcome {
    /// A counterexample: the violated property, the number of steps, and the actions.
    Found(&'static str, u32, Vec<Action>),
    /// Every path within the bounds was explored.
    Exhausted,
    /// The state limit was reached.
    LimitReached,
}

impl IterativeDeepening {
    pub fn new() -> IterativeDeepening {
        IterativeDeepening {
            stack: vec![],
            depth_limit: 0,
            truncated: true,
            visited: DepthTable::new(),
            buffer_pool: vec![],
        }
    }

    /// Returns the number of distinct states visited in the current iteration.
    pub fn state_count(&self) -> u32 {
        self.visited.len() as u32
    }

    pub fn depth_limit(&self) -> u32 {
        self.depth_limit
    }

    /// Returns `true` if the depth limit has cut a path short in the current iteration.
    pub fn is_truncated(&self) -> bool {
        self.truncated
    }

    /// Returns the size of the visited set in bytes.
    pub fn bytes(&self) -> usize {
        self.visited.bytes()
    }

    /// Tries one transition or backtracks one level. Returns the outcome once the search has finished.
    pub fn advance(
        &mut self,
        initial: &dyn AnyWorld,
        property: Option<&str>,
        system: &mut TransitionSystem,
        world_pool: &mut Vec<Box<dyn AnyWorld>>,
    ) -> Option<DeepeningOutcome> {
        let depth = self.stack.len() as u32;
        let Some(frame) = self.stack.last_mut() else {
            return self.start_iteration(initial, system);
        };
        let Some(transition) = frame.transitions.get(frame.next) else {
            let finished = self.stack.pop()?;
            world_pool.push(finished.world);
            self.buffer_pool.push(finished.transitions);
            return None;
        };
        frame.next += 1;
        let usage = transition.usage;
        let mut world = clone_world(world_pool, frame.world.as_ref());
        let applied = system.apply(world.as_mut(), &transition.step);
        if !applied
            || !self
                .visited
                .visit(fingerprint(world.as_ref(), usage, system.bounds().clocks), self.depth_limit - depth)
        {
            world_pool.push(world);
            return None;
        }
        if depth < self.depth_limit {
            self.push(world, usage, system);
            return None;
        }
        // Shallower states were checked in earlier iterations.
        if let Some(violated) = system.violation(world.as_ref(), property) {
            let actions =
                self.stack.iter().flat_map(|frame| system.actions(&frame.transitions[frame.next - 1].step));
            return Some(DeepeningOutcome::Found(violated, depth, actions.collect()));
        }
        if !self.truncated {
            let mut buffer = self.buffer_pool.pop().unwrap_or_default();
            system.enumerate(world.as_ref(), usage, &mut buffer);
            self.truncated = !buffer.is_empty();
            self.buffer_pool.push(buffer);
        }
        world_pool.push(world);
        (self.visited.len() as u32 >= system.bounds().states).then_some(DeepeningOutcome::LimitReached)
    }

    fn start_iteration(
        &mut self,
        initial: &dyn AnyWorld,
        system: &mut TransitionSystem,
    ) -> Option<DeepeningOutcome> {
        if !self.truncated || self.depth_limit >= system.bounds().depth {
            return Some(DeepeningOutcome::Exhausted);
        }
        self.depth_limit += 1;
        self.truncated = false;
        self.visited.clear();
        self.visited
            .visit(fingerprint(initial, BudgetUsage::default(), system.bounds().clocks), self.depth_limit);
        self.push(initial.fork(), BudgetUsage::default(), system);
        None
    }

    fn push(&mut self, world: Box<dyn AnyWorld>, usage: BudgetUsage, system: &mut TransitionSystem) {
        let mut buffer = self.buffer_pool.pop().unwrap_or_default();
        system.enumerate(world.as_ref(), usage, &mut buffer);
        self.stack.push(Frame { world, transitions: buffer, next: 0 });
    }
}
