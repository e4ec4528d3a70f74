//! Sleep sets: steps that need not be taken, because another order of the same steps was.
//!
//! Two deliveries to different nodes commonly lead to the same state in either order. When a state has been
//! left by `a` and then by `b`, and the two commute, the state behind `b` need not be left by `a` again: that
//! is where `a` and then `b` leads. Such an `a` *sleeps* there, and goes on sleeping as long as it commutes
//! with what is done (Godefroid, *Partial-Order Methods for the Verification of Concurrent Systems*, LNCS
//! 1032, 1996, ch. 5).
//!
//! Breadth first, the state behind `a` was seen before the one behind `b`, so it is left before it, too. Wherever a
//! sleeping step leads, the search has been already: it finds the same states in the same order as with every step.
//!
//! Steps commute if they happen at different nodes and change nothing that is noted of the whole run. Nor may they draw
//! a random number: fingerprints leave out how many a node has drawn, so the state that stands for the one behind `a`
//! might draw another.

use faultline_model::NodeId;
use faultline_sim::AnyWorld;

use crate::moves::{Move, Step};

/// Some of a state's first 64 moves, one bit for each place. Later ones never sleep.
#[derive(Clone, Copy, Default)]
pub(crate) struct Places(u64);

impl Places {
    pub fn has(self, place: usize) -> bool {
        place < 64 && self.0 >> place & 1 == 1
    }

    fn add(&mut self, place: usize) {
        self.0 |= 1u64.unbounded_shl(place as u32);
    }

    /// Where the same steps stand among the moves of the next state.
    pub fn carried(self, before: &[Move], after: &[Move]) -> Places {
        let (mut places, mut from) = (Places::default(), 0);
        for (_, old) in before.iter().enumerate().filter(|(place, _)| self.has(*place)) {
            // Moves keep their order.
            if let Some(ahead) = after[from..].iter().position(|new| new.step == old.step) {
                places.add(from + ahead);
                from += ahead + 1;
            }
        }
        places
    }
}

/// The moves of one state that lead where the search has been, and concern a single node.
#[derive(Default)]
pub(crate) struct Settled(Vec<(usize, NodeId)>);

impl Settled {
    /// Begins with those that sleep in a state.
    pub fn begin(&mut self, world: &dyn AnyWorld, moves: &[Move], asleep: Places) {
        let sleeping = moves.iter().enumerate().filter(|(place, _)| asleep.has(*place));
        self.0.clear();
        self.0.extend(sleeping.filter_map(|(place, next)| Some((place, actor(world, &next.step)?))));
    }

    /// The step at `place` has led from `before` to `after`; gives the moves that sleep there.
    pub fn add(&mut self, place: usize, step: &Step, before: &dyn AnyWorld, after: &dyn AnyWorld) -> Places {
        let mut asleep = Places::default();
        if let Some(node) = actor(before, step).filter(|_| after.same_observations(before)) {
            self.0.iter().filter(|(_, other)| *other != node).for_each(|(place, _)| asleep.add(*place));
            self.0.push((place, node));
        }
        asleep
    }
}

fn actor(world: &dyn AnyWorld, step: &Step) -> Option<NodeId> {
    match *step {
        Step::Deliver(msg) => world.receiver(msg),
        Step::Fire(node, _)
        | Step::Sync(node)
        | Step::Take(node)
        | Step::Crash(node)
        | Step::Restart(node) => Some(node),
        Step::Drop(_) | Step::Duplicate(_) | Step::Invoke(_) => None,
    }
}
