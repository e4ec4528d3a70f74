//! The worlds on the way to one state of a search.
//!
//! A search keeps no world for a state that it has yet to look at, only the step by which it was reached, and goes
//! there again. States are looked at in the order in which they were found, so most share all but their last step
//! with the one before. That takes about as long as fetching a world from memory would, and next to no room.

use faultline_sim::AnyWorld;

use crate::moves::{Move, Moves, Used};
use crate::search::Origin;

/// A state, and all that may be done in it.
pub(crate) struct Reached {
    number: u32,
    pub world: Box<dyn AnyWorld>,
    pub used: Used,
    pub moves: Vec<Move>,
}

/// The state that was last gone to after each number of steps.
#[derive(Default)]
pub(crate) struct Trail {
    states: Vec<Reached>,
    /// The numbers of those that are missing on the way, the nearest to the start last.
    missing: Vec<u32>,
}

impl Trail {
    pub fn from(start: Box<dyn AnyWorld>, moves: &mut Moves) -> Trail {
        let mut start = Reached { number: 0, world: start, used: Used::default(), moves: vec![] };
        moves.list(start.world.as_ref(), start.used, &mut start.moves);
        Trail { states: vec![start], missing: vec![] }
    }

    /// The state after the first `steps` of the way last gone.
    pub fn after(&self, steps: u32) -> &Reached {
        &self.states[steps as usize]
    }

    /// The state of that number, which is `depth` steps from the start.
    pub fn go_to(&mut self, mut number: u32, depth: u32, origins: &[Origin], moves: &mut Moves) -> &Reached {
        let mut at = depth as usize;
        while self.states.get(at).is_none_or(|state| state.number != number) {
            self.missing.push(number);
            (number, at) = (origins[number as usize].parent, at - 1);
        }
        while let Some(number) = self.missing.pop() {
            if at + 1 == self.states.len() {
                let world = self.states[at].world.fork();
                self.states.push(Reached { number, world, used: Used::default(), moves: vec![] });
            }
            let [parent, next, ..] = &mut self.states[at..] else { unreachable!("there is room for it") };
            let step = &parent.moves[usize::from(origins[number as usize].place)];
            let taken =
                next.world.become_copy(parent.world.as_ref()) && moves.take(next.world.as_mut(), &step.step);
            assert!(taken, "what could be done once can be done again");
            (next.number, next.used) = (number, step.used);
            moves.list(next.world.as_ref(), next.used, &mut next.moves);
            at += 1;
        }
        &self.states[at]
    }
}
