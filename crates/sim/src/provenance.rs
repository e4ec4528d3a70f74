//! Finds the event that last changed each part of a node's state: its role, epoch, cells and fields.
//!
//! The search replays the segments between checkpoints, newest first, without moving the cursor.

use faultline_model::NodeId;

use crate::{AnyWorld, Timeline, rows};

/// One part of a node's state and its most recent change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldOrigin {
    /// Whether this is the role, the epoch or a cell, all shown on the stage, rather than a state field.
    pub on_stage: bool,
    /// The part's name: "role", the epoch's name, a cell's label or a field name.
    pub label: String,
    /// The current value.
    pub value: String,
    /// The previous value, or empty if the part did not exist or no change was found.
    pub previous: String,
    /// The point at which the value last changed.
    pub last_change: LastChange,
}

/// The point at which a value last changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LastChange {
    /// At the event with this number.
    Event(u32),
    /// The value has not changed since the start of the run.
    Start,
    /// Before the range of events that was searched.
    Earlier,
}

/// The maximum number of events to replay, a little over two of the longest checkpoint intervals.
const MAX_REPLAYED: u32 = 20_000;

impl Timeline {
    /// Returns the last change to each part of a node's state, as of event number `event` on the current
    /// branch.
    ///
    /// The role, epoch and cells come before the state fields. The result is empty for an unknown node.
    pub fn origins(&self, node: NodeId, event: u32) -> Vec<FieldOrigin> {
        let world = self.world_after(event);
        let mut end = world.event_count();
        let mut origins = state_parts(world.as_ref(), node);
        let mut replayed = 0;
        for start in self.checkpoints_before(end).rev() {
            replayed += end - start;
            if replayed > MAX_REPLAYED
                || origins.iter().all(|origin| origin.last_change != LastChange::Earlier)
            {
                break;
            }
            self.scan_segment(node, (start, end), &mut origins);
            end = start;
        }
        if end == 0 {
            let unchanged = origins.iter_mut().filter(|origin| origin.last_change == LastChange::Earlier);
            unchanged.for_each(|origin| origin.last_change = LastChange::Start);
        }
        origins
    }

    /// Replays one segment and records the last change to each part that is still unresolved.
    fn scan_segment(&self, node: NodeId, (start, end): (u32, u32), origins: &mut [FieldOrigin]) {
        let mut world = self.world_after(start);
        let mut before = state_parts(world.as_ref(), node);
        let mut changes: Vec<Option<(u32, String)>> = vec![None; origins.len()];
        for number in start + 1..=end {
            self.replay_next_on(world.as_mut());
            if self.event(number).is_none_or(|event| event.node != node) {
                continue;
            }
            let after = state_parts(world.as_ref(), node);
            for (origin, change) in origins.iter().zip(&mut changes) {
                let [old, new] = [&before, &after].map(|parts| find_value(parts, origin));
                if old != new {
                    *change = Some((number, old.unwrap_or_default().to_owned()));
                }
            }
            before = after;
        }
        for (origin, change) in origins.iter_mut().zip(changes) {
            if let Some((number, old)) = change.filter(|_| origin.last_change == LastChange::Earlier) {
                (origin.last_change, origin.previous) = (LastChange::Event(number), old);
            }
        }
    }
}

/// Returns the parts of a node's current state, with their history unresolved.
fn state_parts(world: &dyn AnyWorld, node: NodeId) -> Vec<FieldOrigin> {
    let (Some(view), Some(state)) = (world.node(node), world.node_state(node)) else {
        return vec![];
    };
    let part = |on_stage: bool, label: String, value: String| FieldOrigin {
        on_stage,
        label,
        value,
        previous: String::new(),
        last_change: LastChange::Earlier,
    };
    let mut parts = vec![part(true, "role".to_owned(), view.role)];
    parts.extend(view.epoch.map(|epoch| part(true, view.epoch_name.to_owned(), epoch.to_string())));
    parts.extend(view.cells.into_iter().map(|cell| part(true, cell.label, cell.text)));
    let text = |row: crate::Row| row.runs.into_iter().map(|run| run.text).collect();
    let fields = rows(None, &state, world.cast()).into_iter();
    parts.extend(fields.map(|row| part(false, row.label.clone(), text(row))));
    parts
}

fn find_value<'p>(parts: &'p [FieldOrigin], target: &FieldOrigin) -> Option<&'p str> {
    let is_match = |part: &&FieldOrigin| part.on_stage == target.on_stage && part.label == target.label;
    parts.iter().find(is_match).map(|part| part.value.as_str())
}
