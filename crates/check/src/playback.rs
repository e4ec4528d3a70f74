//! Plays a counterexample on a timeline, with timing as close to the natural schedule as possible.

use faultline_model::{Duration, Time};
use faultline_sim::{Action, ActionError, AnyWorld, Timeline};

use crate::outcome::Counterexample;

/// The delay before an action that has no scheduled time.
const DEFAULT_GAP: Duration = Duration::millis(1);

/// Applies a counterexample at the timeline's cursor, branching if the cursor is not at the end. Leaves the
/// cursor after the last action.
///
/// Searches are untimed, so each action is placed at its scheduled time, or as late as other pending events
/// allow. For example, a message that overtakes another arrives when the other is due. If that timing doesn't
/// reproduce the violation, all actions are applied at the cursor's time.
///
/// # Errors
///
/// Fails if an action is rejected, which can happen if the search started from a different state.
pub fn play(timeline: &mut Timeline, counterexample: &Counterexample) -> Result<(), ActionError> {
    let times = action_times(timeline.world(), counterexample);
    for (index, action) in counterexample.actions.iter().enumerate() {
        if let Some(times) = &times {
            timeline.wait(times[index]);
        }
        timeline.act(action.clone())?;
    }
    Ok(())
}

/// Assigns a time to each action. Returns `None` if that timing doesn't reproduce the violation.
fn action_times(start: &dyn AnyWorld, counterexample: &Counterexample) -> Option<Vec<Time>> {
    let mut world = start.fork();
    let mut times = vec![];
    for action in &counterexample.actions {
        let preferred = scheduled_time(world.as_ref(), action)
            .unwrap_or(Time(world.now().0 + DEFAULT_GAP.0))
            .max(world.now());
        // Time can't advance past a pending event, even one that the counterexample handles later.
        let time = world.next_due().map_or(preferred, |next| next.min(preferred)).max(world.now());
        world.wait(time);
        world.apply(action).ok()?;
        times.push(time);
    }
    counterexample.is_reproduced_in(world.as_ref()).then_some(times)
}

/// Returns the time at which the scheduler would perform `action`, if it is a delivery or a timeout.
fn scheduled_time(world: &dyn AnyWorld, action: &Action) -> Option<Time> {
    let view = world.view();
    match action {
        Action::Deliver(id) => {
            view.in_flight.iter().find(|message| message.msg_id == *id).map(|message| message.due)
        }
        Action::Fire(node, timer_id) => {
            let node = view.nodes.iter().find(|other| other.node == *node)?;
            node.timers.iter().find(|timer| timer.id == *timer_id).map(|timer| timer.due)
        }
        _ => None,
    }
}
