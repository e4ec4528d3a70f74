//! Finds the event at which each property's verdict last changed.

use crate::{AnyWorld, Timeline};

/// The point at which a verdict last changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LastChange {
    /// At the event with this number.
    Event(u32),
    /// The verdict has not changed since the start of the run.
    Start,
    /// Before the range of events that was searched.
    Earlier,
}

fn verdicts(world: &dyn AnyWorld) -> Vec<bool> {
    world.verdicts().into_iter().map(|verdict| verdict.holds).collect()
}

/// Returns when each property's verdict last changed, as of event number `event` on the current branch.
///
/// The result is in the order of [`AnyWorld::verdicts`]. Looks back roughly `max_events` events at most.
pub fn verdict_changes(timeline: &Timeline, event: u32, max_events: u32) -> Vec<LastChange> {
    let event = event.min(timeline.len());
    let count = verdicts(timeline.world_after(event).as_ref()).len();
    let mut changes: Vec<Option<LastChange>> = vec![None; count];
    let mut end = event;
    for start in timeline.checkpoints_before(event).rev() {
        let mut world = timeline.world_after(start);
        let mut before = verdicts(world.as_ref());
        let mut changed: Vec<Option<u32>> = vec![None; count];
        while world.event_count() < end {
            timeline.replay_next_on(world.as_mut());
            let after = verdicts(world.as_ref());
            for (index, changed) in changed.iter_mut().enumerate() {
                if before[index] != after[index] {
                    *changed = Some(world.event_count());
                }
            }
            before = after;
        }
        for (change, changed) in changes.iter_mut().zip(changed) {
            *change = change.or(changed.map(LastChange::Event));
        }
        end = start;
        if changes.iter().all(Option::is_some) || event - start >= max_events {
            break;
        }
    }
    let fallback = if end == 0 { LastChange::Start } else { LastChange::Earlier };
    changes.into_iter().map(|change| change.unwrap_or(fallback)).collect()
}
