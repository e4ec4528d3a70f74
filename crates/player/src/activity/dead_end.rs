//! Tells the learner that a task can't be won anymore, and why.
//!
//! The search knows as soon as the move is made, usually before anything looks wrong. Saying so then would teach nothing,
//! so the news waits until the learner has had the chance to see the consequence.

use faultline_i18n::tr;
use faultline_scene::Gesture;
use faultline_sim::Timeline;

use crate::context::Context;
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
    /// Returns `true` if it's time to tell a learner who has made `made` moves, and can choose among `moves`.
    pub fn is_due(&self, made: usize, moves: &[Move]) -> bool {
        let undoes_fault = |it: &Move| {
            matches!(
                it.open.gesture,
                Gesture::Heal | Gesture::Reconnect(..) | Gesture::Restart(_) | Gesture::Resume(_)
            )
        };
        made > self.fatal_move + GRACE_MOVES || moves.iter().all(undoes_fault)
    }
}

/// Returns `heading`, followed by the first condition that is missing at the cursor, and by the move that gave the goal
/// away and its index, if that is known.
pub(super) fn explain(
    heading: &str,
    fatal: Option<(usize, &Move)>,
    cx: &Context,
    timeline: &Timeline,
) -> String {
    let mut sentences = vec![heading.to_owned()];
    if let Some(condition) = missing_condition(cx, timeline) {
        sentences.push(tr!("Still missing: {condition}."));
    }
    if let Some((index, fatal)) = fatal {
        sentences.push(tr!(
            "The chance was lost at move {number} ({label}).",
            number = index + 1,
            label = fatal.label
        ));
    }
    sentences.join(" ")
}

fn missing_condition<'c>(cx: &'c Context, timeline: &Timeline) -> Option<&'c String> {
    let goal = cx.runner.open_goal().unwrap_or_default();
    let ticks = cx.run.as_ref()?.watcher.checklist(goal, timeline);
    cx.step().goals.get(goal)?.conditions.get(ticks.iter().position(|is_met| !is_met)?)
}
