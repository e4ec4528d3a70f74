//! Tells the learner that a task can't be won anymore, and why.
//!
//! The search knows as soon as the move is made, usually before anything looks wrong. Saying so then would teach nothing,
//! so the news waits until the learner has had the chance to see the consequence.

use faultline_i18n::tr;
use faultline_sim::{AnyWorld, Timeline};

use crate::context::Context;
use crate::futile::futility;
use crate::moves::Move;

/// The number of further moves that the learner makes in a dead end before they're told.
const GRACE_MOVES: usize = 2;

/// A position from which the goal is out of reach.
#[derive(Clone)]
pub(super) struct DeadEnd {
    /// The index of the learner's move that led into it.
    pub fatal_move: usize,
    pub explanation: String,
}

impl DeadEnd {
    /// Returns `true` if it's time to tell a learner who has made `made` moves, and can choose among `moves` in `world`.
    pub fn is_due(&self, made: usize, moves: &[Move], world: &dyn AnyWorld) -> bool {
        let shows_nothing =
            |it: &Move| it.open.gesture.undoes_fault() || futility(it.open.gesture, world).is_some();
        made > self.fatal_move + GRACE_MOVES || moves.iter().all(shows_nothing)
    }
}

/// Says that the goal is out of reach, which condition is `missing`, and the index and label of the move that gave it away.
pub fn describe_dead_end(has_moves: bool, missing: Option<&String>, fatal: Option<(usize, &str)>) -> String {
    let heading = if has_moves { tr!("You can’t win from here.") } else { tr!("No moves are left.") };
    let mut sentences = vec![heading.to_owned()];
    if let Some(condition) = missing {
        sentences.push(tr!("Still missing: {condition}."));
    }
    if let Some((index, label)) = fatal {
        sentences.push(tr!(
            "The chance was lost at move {number} ({label}).",
            number = index + 1,
            label = label
        ));
    }
    sentences.join(" ")
}

/// Returns the first condition of the open goal that isn't met at the cursor.
pub(super) fn missing_condition<'c>(cx: &'c Context, timeline: &Timeline) -> Option<&'c String> {
    let goal = cx.runner.open_goal().unwrap_or_default();
    let ticks = cx.run.as_ref()?.watcher.checklist(goal, timeline);
    cx.step().goals.get(goal)?.conditions.get(ticks.iter().position(|is_met| !is_met)?)
}
