//! Shrinks a failing run by delta debugging (Zeller and Hildebrandt, *Simplifying and Isolating Failure-Inducing
//! Input*, 2002).
//!
//! Unlike [`faultline_check::shrink`], this handles timed runs and liveness failures, and works in small slices.

use faultline_sim::Action;

use super::execution::{Execution, Move, Violation};
use super::plan::Plan;
use super::settle::settle;
use crate::exercise::{FailureMode, MessageAction};
use crate::properties::NOT_STUCK;

/// The number of events after which shrinking stops, even if more could be removed.
const MAX_WORK: usize = 100_000;

/// An incremental search for a shorter run with the same violation.
pub(super) struct Shrinker {
    start: Execution,
    /// The shortest failing run so far.
    pub best: Execution,
    pass: Pass,
    /// The index at which the pass's next edit ends. Passes work backward, because later moves have fewer dependents.
    position: usize,
    /// The number of passes over single moves since the last removal.
    fruitless_passes: u32,
    work: usize,
}

/// A kind of edit, which is tried at every position.
#[derive(Clone, Copy)]
enum Pass {
    /// Removes every duplication whose copy never arrives.
    Prune,
    /// Fires every timer right away, so that the timers due before it can be removed.
    FireEarly,
    /// Removes this many consecutive moves.
    Remove(usize),
    /// Lets an early timer fire when it's due instead, which is easier to follow.
    Relax,
    Done,
}

impl Shrinker {
    /// Starts shrinking `failed`, a run that began at `start`.
    pub fn new(mut start: Execution, failed: Execution) -> Shrinker {
        start.timing = failed.timing;
        let position = essential_moves(&failed).len();
        let workload = failed.world.params().workload;
        let is_fragile = |step: &Move| matches!(step, Move::Apply(Action::Invoke(_, text)) if workload.assumes_history(text));
        let can_shrink_liveness = !essential_moves(&failed).iter().any(is_fragile);
        let pass = match failed.violation {
            // The budget is an average, which a shorter run would misrepresent.
            Some(Violation::OverBudget) => Pass::Done,
            Some(Violation::Liveness | Violation::Safety(NOT_STUCK)) if !can_shrink_liveness => Pass::Done,
            _ => Pass::Prune,
        };
        Shrinker { start, best: failed, pass, position, fruitless_passes: 0, work: 0 }
    }

    pub fn is_done(&self) -> bool {
        matches!(self.pass, Pass::Done) || self.work >= MAX_WORK
    }

    /// Tries one edit, and returns the number of events that it took.
    pub fn step(&mut self, plan: &Plan) -> usize {
        let mut moves = essential_moves(&self.best).to_vec();
        let (length, end) = (moves.len(), self.position.min(moves.len()));
        let work_before = self.work;
        match self.pass {
            Pass::Done => {}
            _ if end == 0 => self.start_next_pass(length, plan),
            Pass::Prune => {
                let is_unused = |index: usize| {
                    let Move::Message(MessageAction::Duplicate, key) = moves[index] else { return false };
                    let delivery = Move::Message(MessageAction::Deliver, key);
                    moves[index..].iter().filter(|step| **step == delivery).count() < 2
                };
                let used = (0..length).filter(|index| !is_unused(*index)).map(|index| moves[index].clone());
                self.try_moves(&used.collect::<Vec<_>>(), length, plan);
                self.position = 0;
            }
            Pass::FireEarly => {
                moves.iter_mut().for_each(|step| set_early(step, true));
                self.try_moves(&moves, length, plan);
                self.position = 0;
            }
            Pass::Remove(width) => {
                self.position = end.saturating_sub(width);
                moves.drain(self.position..end);
                if self.try_moves(&moves, length - 1, plan) {
                    self.fruitless_passes = 0;
                }
            }
            Pass::Relax => {
                self.position = end - 1;
                if matches!(moves[end - 1], Move::Fire { early: true, .. }) {
                    set_early(&mut moves[end - 1], false);
                    self.try_moves(&moves, length, plan);
                }
            }
        }
        self.work - work_before
    }

    fn start_next_pass(&mut self, length: usize, plan: &Plan) {
        self.position = length;
        self.pass = match self.pass {
            Pass::Prune if plan.stage.allows(FailureMode::EarlyTimers) => Pass::FireEarly,
            Pass::Prune | Pass::FireEarly => Pass::Remove(length.div_ceil(2).max(1)),
            Pass::Remove(1) if self.fruitless_passes >= 2 => Pass::Relax,
            Pass::Remove(1) => {
                // Removing a move can change the terms or sequence numbers in later messages, which calls for loose
                // matching. It can also remove a message altogether, and then no other should take its place.
                self.start.matches_loosely ^= true;
                self.fruitless_passes += 1;
                Pass::Remove(3)
            }
            Pass::Remove(width) => Pass::Remove(width.div_ceil(2)),
            Pass::Relax | Pass::Done => Pass::Done,
        };
    }

    /// Runs `moves`, and keeps the result if it fails in the same way within `max_length` moves.
    fn try_moves(&mut self, moves: &[Move], max_length: usize, plan: &Plan) -> bool {
        let mut candidate = self.start.clone();
        moves.iter().for_each(|step| candidate.make(step));
        if !matches!(self.best.violation, Some(Violation::Safety(_))) && candidate.moves.len() <= max_length {
            settle(&mut candidate, plan);
        }
        self.work += candidate.trace.len() + 1;
        let is_better =
            candidate.violation == self.best.violation && essential_moves(&candidate).len() <= max_length;
        if is_better {
            self.best = candidate;
        }
        is_better
    }
}

/// Returns the moves that reproduce a failure. A safety violation needs all of them. For any other, settling
/// supplies the rest.
fn essential_moves(execution: &Execution) -> &[Move] {
    match (execution.violation, execution.settle_start) {
        (Some(Violation::Safety(_)), _) | (_, None) => &execution.moves,
        (_, Some((count, _))) => &execution.moves[..count],
    }
}

fn set_early(step: &mut Move, is_early: bool) {
    if let Move::Fire { early, .. } = step {
        *early = is_early;
    }
}
