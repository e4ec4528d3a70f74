//! Shrinks a counterexample by removing the actions that its violation doesn't need.
//!
//! Depth-first search often finds counterexamples with many irrelevant steps. Shrinking removes actions until
//! the result is 1-minimal in the sense of Zeller and Hildebrandt, *Simplifying and Isolating
//! Failure-Inducing Input*, 2002. Message and timer IDs shift when an earlier action is removed, so actions
//! are matched by content instead.

use faultline_model::NodeId;
use faultline_sim::{Action, AnyWorld, Disk, InFlightMessage};

use crate::outcome::Counterexample;

/// An action identified without history-dependent IDs.
#[derive(Clone, Debug, PartialEq)]
enum StableAction {
    /// An action on a message, given by its signature and its index among messages with that signature.
    Message(MessageAction, String, usize),
    /// A timeout, given by the node, the timer kind, and the index among that node's timers of that kind.
    Timer(NodeId, String, usize),
    /// An action that contains no such ID.
    Other(Action),
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum MessageAction {
    Deliver,
    Drop,
    Duplicate,
}

/// Shrinks a counterexample until no action can be removed. `start` is the search's initial state.
#[must_use]
pub fn shrink(start: &dyn AnyWorld, counterexample: &Counterexample) -> Counterexample {
    let start = start.fork_for_search();
    let Some(mut remaining) = stabilize_all(start.as_ref(), &counterexample.actions) else {
        return counterexample.clone();
    };
    let mut best = counterexample.actions.clone();
    let mut index = remaining.len();
    // Work backward, because later actions have fewer dependents.
    while index > 0 {
        index -= 1;
        for width in [1, 2] {
            if index + width > remaining.len() {
                continue;
            }
            let candidate: Vec<StableAction> = [&remaining[..index], &remaining[index + width..]].concat();
            if let Some(actions) = replay(start.as_ref(), &candidate, counterexample) {
                remaining = candidate;
                remaining.truncate(actions.len());
                best = actions;
                // The removal may have made other actions unnecessary, so start over.
                index = remaining.len();
                break;
            }
        }
    }
    Counterexample { steps: count_steps(&best), actions: best, ..counterexample.clone() }
}

/// Counts the steps in `actions`. A crash and its immediate restart count as one.
pub(crate) fn count_steps(actions: &[Action]) -> u32 {
    let is_crash_restart =
        |pair: &&[Action]| matches!(pair, [Action::Crash(a), Action::Restart(b, Disk::Kept)] if a == b);
    (actions.len() - actions.windows(2).filter(is_crash_restart).count()) as u32
}

fn stabilize_all(start: &dyn AnyWorld, actions: &[Action]) -> Option<Vec<StableAction>> {
    let mut world = start.fork();
    let mut stable = vec![];
    for action in actions {
        stable.push(stabilize(world.as_ref(), action)?);
        world.apply(action).ok()?;
    }
    Some(stable)
}

fn signature(message: &InFlightMessage) -> String {
    let InFlightMessage { from, to, kind, text, epoch, .. } = message;
    format!("{} {} {kind} {text} {epoch:?}", from.name, to.name)
}

fn stabilize(world: &dyn AnyWorld, action: &Action) -> Option<StableAction> {
    let view = world.view();
    Some(match action {
        Action::Deliver(id) | Action::Drop(id) | Action::Duplicate(id) => {
            let target = signature(view.in_flight.iter().find(|message| message.msg_id == *id)?);
            let matching = view.in_flight.iter().filter(|message| signature(message) == target);
            let index = matching.take_while(|message| message.msg_id != *id).count();
            let message_action = match action {
                Action::Deliver(_) => MessageAction::Deliver,
                Action::Drop(_) => MessageAction::Drop,
                _ => MessageAction::Duplicate,
            };
            StableAction::Message(message_action, target, index)
        }
        Action::Fire(node, timer_id) => {
            let node_view = view.nodes.iter().find(|other| other.node == *node)?;
            let kind = node_view.timers.iter().find(|timer| timer.id == *timer_id)?.kind.clone();
            let matching = node_view.timers.iter().filter(|timer| timer.kind == kind);
            let index = matching.take_while(|timer| timer.id != *timer_id).count();
            StableAction::Timer(*node, kind, index)
        }
        other => StableAction::Other(other.clone()),
    })
}

fn resolve(world: &dyn AnyWorld, stable: &StableAction) -> Option<Action> {
    let view = world.view();
    match stable {
        StableAction::Message(message_action, target, index) => {
            let id =
                view.in_flight.iter().filter(|message| signature(message) == *target).nth(*index)?.msg_id;
            Some(match message_action {
                MessageAction::Deliver => Action::Deliver(id),
                MessageAction::Drop => Action::Drop(id),
                MessageAction::Duplicate => Action::Duplicate(id),
            })
        }
        StableAction::Timer(node, kind, index) => {
            let node_view = view.nodes.iter().find(|other| other.node == *node)?;
            let timer = node_view.timers.iter().filter(|timer| timer.kind == *kind).nth(*index)?;
            Some(Action::Fire(*node, timer.id))
        }
        StableAction::Other(action) => Some(action.clone()),
    }
}

/// Replays `candidate` and returns the actions up to the violation, or `None` if it doesn't occur.
fn replay(
    start: &dyn AnyWorld,
    candidate: &[StableAction],
    counterexample: &Counterexample,
) -> Option<Vec<Action>> {
    let mut world = start.fork();
    let mut actions = vec![];
    for stable in candidate {
        let action = resolve(world.as_ref(), stable)?;
        world.apply(&action).ok()?;
        actions.push(action);
        if counterexample.is_reproduced_in(world.as_ref()) {
            return Some(actions);
        }
    }
    None
}
