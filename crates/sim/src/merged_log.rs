//! The merged log that an operator would see: each node logs the events it can observe, timestamped by
//! its own clock, and the lines are sorted by those timestamps.

use faultline_model::{Clock, NodeId, SortedMap, Time, sort_by_key};

use crate::causes::cause;
use crate::{Event, EventKind, Events, Timeline};

/// One line of a node's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogLine {
    /// The number of the event.
    pub event: u32,
    /// The node that logged the line.
    pub node: NodeId,
    /// The true time of the event.
    pub at: Time,
    /// The node's clock reading, in microseconds. Negative if the clock was set before its epoch.
    pub local_micros: i64,
    /// Whether the line is among the smallest set that must move to restore the true order.
    pub displaced: bool,
    /// The event that caused this one, if the merged log lists the cause after its effect.
    pub before_cause: Option<u32>,
}

/// A merged log, with counts of its ordering anomalies.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MergedLog {
    /// The lines in timestamp order.
    pub lines: Vec<LogLine>,
    /// The number of lines that are out of order.
    pub displaced_count: usize,
    /// The number of lines that appear before their cause.
    pub before_cause_count: usize,
    /// The number of earlier events that were omitted.
    pub omitted_count: u32,
}

/// Returns `true` if a node can observe, and therefore log, this kind of event. It cannot observe lost or
/// queued messages, its own crashes and pauses, or external changes to its clock or disk.
fn is_logged(kind: EventKind) -> bool {
    matches!(
        kind,
        EventKind::Delivered
            | EventKind::Fired
            | EventKind::Synced
            | EventKind::Invoked
            | EventKind::Restarted
            | EventKind::RestartedEmpty
    )
}

impl Timeline {
    /// Returns the merged log of the last `max_events` events up to event number `event` on the current
    /// branch.
    pub fn merged_log(&self, event: u32, max_events: u32) -> MergedLog {
        let events = self.events().until(event);
        let first = events.end().saturating_sub(max_events).max(events.start());
        let start = self.world_after(events.start());
        let initial_clock = |(node, _)| Some((node, vec![(0, start.clock(node)?)]));
        let mut clocks: SortedMap<NodeId, Vec<(u32, Clock)>> =
            start.cast().iter().filter_map(initial_clock).collect();
        let changes_clock = |(_, event): &(u32, &Event)| event.clock_changed;
        for (number, event) in events.numbered().filter(changes_clock) {
            let clock = self.world_after(number).clock(event.node).unwrap_or_default();
            clocks.entry(event.node).or_default().push((number, clock));
        }
        let local_time = |number: u32, event: &Event| {
            let history = clocks.get(&event.node).map_or(&[][..], Vec::as_slice);
            let change_count = history.partition_point(|(since, _)| *since <= number);
            let clock = change_count.checked_sub(1).map(|last| history[last].1).unwrap_or_default();
            clock.reading(event.at)
        };
        merge_logs(events, first, local_time)
    }
}

/// Merges the log lines of all events after event number `first`.
///
/// `local_time` returns the node's clock reading for an event, in microseconds. Lines with equal timestamps
/// stay in their true order.
pub fn merge_logs(events: Events<'_>, first: u32, local_time: impl Fn(u32, &Event) -> i64) -> MergedLog {
    let numbered = events.after(first).numbered();
    let mut lines: Vec<LogLine> = numbered
        .filter(|(_, event)| is_logged(event.kind))
        .map(|(number, event)| LogLine {
            event: number,
            node: event.node,
            at: event.at,
            local_micros: local_time(number, event),
            displaced: true,
            before_cause: None,
        })
        .collect();
    sort_by_key(&mut lines, |line| (line.local_micros, line.event));
    let mut line_index = vec![None; events.end().saturating_sub(first) as usize + 1];
    for (index, line) in lines.iter().enumerate() {
        line_index[(line.event - first) as usize] = Some(index);
    }
    // A cause that precedes the window counts as appearing earlier.
    let appears_later = |cause: u32, index: usize| {
        cause.checked_sub(first).is_some_and(|cause| line_index[cause as usize] > Some(index))
    };
    for index in longest_increasing_subsequence(&lines) {
        lines[index].displaced = false;
    }
    for (index, line) in lines.iter_mut().enumerate() {
        line.before_cause = logged_cause(events, line.event).filter(|cause| appears_later(*cause, index));
    }
    MergedLog {
        displaced_count: lines.iter().filter(|line| line.displaced).count(),
        before_cause_count: lines.iter().filter(|line| line.before_cause.is_some()).count(),
        omitted_count: first,
        lines,
    }
}

/// Returns the indices of a longest subsequence of lines whose event numbers increase.
fn longest_increasing_subsequence(lines: &[LogLine]) -> Vec<usize> {
    // `tails[k]` is the last line of the best subsequence of length `k + 1`.
    let mut tails: Vec<usize> = vec![];
    let mut predecessors: Vec<Option<usize>> = Vec::with_capacity(lines.len());
    for (index, line) in lines.iter().enumerate() {
        let length = tails.partition_point(|&end| lines[end].event < line.event);
        predecessors.push(length.checked_sub(1).map(|shorter| tails[shorter]));
        if length == tails.len() {
            tails.push(index);
        } else {
            tails[length] = index;
        }
    }
    std::iter::successors(tails.last().copied(), |&index| predecessors[index]).collect()
}

/// Returns the nearest ancestor in the event's causal chain that has a log line.
fn logged_cause(events: Events<'_>, event: u32) -> Option<u32> {
    let mut current = event;
    loop {
        // This usually ends after one step, at the sender's handler.
        current = cause(events, current)?.event;
        let kind = events.get(current)?.kind;
        if is_logged(kind) {
            return Some(current);
        }
    }
}
