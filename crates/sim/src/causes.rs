//! The direct causes and effects of recorded events.
//!
//! A direct cause is a single message, timer or write. For the happened-before relation, which also includes
//! everything a node has previously observed, see [`crate::Causality`].

use faultline_model::NodeId;

use crate::{Event, EventKind, Events};

/// The relationship between an event and its direct cause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CauseKind {
    /// The cause sent the message.
    Sent,
    /// The cause armed the timer.
    Armed,
    /// The cause requested the write.
    Wrote,
    /// The cause started the job.
    StartedJob,
    /// The cause queued the same input in the inbox.
    Queued,
}

/// The direct cause of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cause {
    /// The number of the causing event. 0 means the start of the run.
    pub event: u32,
    /// The kind of dependency.
    pub kind: CauseKind,
}

/// Returns the direct cause of an event. Returns `None` if the event does not exist or came from outside
/// the system, like a client request or a fault.
pub fn cause(events: Events<'_>, event: u32) -> Option<Cause> {
    let record = events.get(event)?;
    let sent = Cause { event: record.cause, kind: CauseKind::Sent };
    let cause = match record.kind {
        EventKind::Delivered => queued_input(events, event, record).unwrap_or(sent),
        EventKind::Fired => {
            queued_input(events, event, record).unwrap_or(Cause { kind: CauseKind::Armed, ..sent })
        }
        EventKind::FireQueued => Cause { kind: CauseKind::Armed, ..sent },
        EventKind::Synced => Cause { kind: CauseKind::Wrote, ..sent },
        EventKind::JobFinished => Cause { kind: CauseKind::StartedJob, ..sent },
        EventKind::Invoked => queued_request(events, event, record.node)?,
        _ if record.msg_id.is_some() => sent,
        _ => return None,
    };
    // A cause always precedes its effect. Check anyway so that a bug cannot make callers loop forever.
    (cause.event < event).then_some(cause)
}

/// Returns the event that queued this message or timer in the inbox, if any.
fn queued_input(events: Events<'_>, event: u32, record: &Event) -> Option<Cause> {
    let queued = if record.kind == EventKind::Fired { EventKind::FireQueued } else { EventKind::Queued };
    let is_same_input = |earlier: &Event| {
        (earlier.kind, earlier.node, earlier.msg_id, earlier.variant, earlier.cause)
            == (queued, record.node, record.msg_id, record.variant, record.cause)
    };
    let mut between = events.after(record.cause).until(event - 1).numbered();
    let (event, _) = between.rfind(|(_, earlier)| is_same_input(earlier))?;
    Some(Cause { event, kind: CauseKind::Queued })
}

/// Returns the event that queued this operation in the inbox, assuming FIFO order, or `None` if the node
/// handled it immediately.
fn queued_request(events: Events<'_>, event: u32, node: NodeId) -> Option<Cause> {
    let mut waiting = std::collections::VecDeque::new();
    for (number, earlier) in events.until(event - 1).numbered().filter(|(_, earlier)| earlier.node == node) {
        match earlier.kind {
            EventKind::InvokeQueued => waiting.push_back(number),
            EventKind::Invoked => {
                waiting.pop_front();
            }
            // The inbox is lost along with the node's memory.
            EventKind::Crashed | EventKind::Killed | EventKind::Restarted | EventKind::RestartedEmpty => {
                waiting.clear()
            }
            _ => {}
        }
    }
    waiting.pop_front().map(|event| Cause { event, kind: CauseKind::Queued })
}

/// Returns the chain of direct causes, nearest first. It ends at a client request, an intervention, the
/// start of the run, a forgotten event, or the first event that armed a timer.
pub fn cause_chain(events: Events<'_>, event: u32) -> Vec<Cause> {
    let mut chain = vec![];
    let mut current = event;
    while let Some(next) = cause(events, current) {
        chain.push(next);
        if next.kind == CauseKind::Armed || next.event == 0 {
            break;
        }
        current = next.event;
    }
    chain
}

/// Returns up to `limit` events that `event` directly caused. A message counts once, for its arrival or
/// loss. Delays and duplications are interventions, not effects.
pub fn effects(events: Events<'_>, event: u32, limit: usize) -> Vec<u32> {
    let Some(record) = events.get(event) else {
        return vec![];
    };
    let is_candidate = |later: &Event| match (record.kind, later.kind) {
        (_, EventKind::Delayed | EventKind::Duplicated) => false,
        (EventKind::Queued, kind) => kind == EventKind::Delivered && later.msg_id == record.msg_id,
        (EventKind::FireQueued, kind) => kind == EventKind::Fired && later.node == record.node,
        (EventKind::InvokeQueued, kind) => kind == EventKind::Invoked && later.node == record.node,
        _ => later.cause == event,
    };
    let is_effect = |number: u32| cause(events, number).is_some_and(|cause| cause.event == event);
    let later = events.after(event).numbered();
    later
        .filter(|(number, later)| is_candidate(later) && is_effect(*number))
        .map(|(number, _)| number)
        .take(limit)
        .collect()
}
