//! Reconstructs the lifecycle of a message from the recorded events.

use faultline_model::{MsgId, NodeId};

use crate::{Event, EventKind, Events, Loss};

/// The status of a message as of the last recorded event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageStatus {
    /// Still in flight.
    InFlight,
    /// Queued in the receiver's inbox.
    Queued,
    /// Handled by the receiver.
    Handled,
    /// Lost in transit.
    Lost(Loss),
    /// Discarded from the inbox when the receiver crashed or left.
    Discarded,
}

/// The history of one message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lifecycle {
    /// The message's id.
    pub msg_id: MsgId,
    /// The message's variant name.
    pub kind: &'static str,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The number of the event that sent or duplicated the message. 0 means the start of the run.
    pub sent: u32,
    /// The numbers of the events that affected the message, in order.
    pub steps: Vec<u32>,
    /// The message's latest status.
    pub status: MessageStatus,
}

impl Lifecycle {
    /// Returns the number of the message's final event, or `None` if it is still in flight or queued.
    pub fn end(&self) -> Option<u32> {
        match self.status {
            MessageStatus::InFlight | MessageStatus::Queued => None,
            MessageStatus::Handled | MessageStatus::Lost(_) | MessageStatus::Discarded => {
                self.steps.last().copied()
            }
        }
    }
}

/// Returns the lifecycle of a message, or `None` if no event involves it yet.
pub fn lifecycle(events: Events<'_>, msg_id: MsgId) -> Option<Lifecycle> {
    let mut related = events.numbered().filter(|(_, event)| event.msg_id == Some(msg_id));
    let (number, first) = related.next()?;
    let (from, to) = endpoints(first)?;
    let mut lifecycle = Lifecycle {
        msg_id,
        kind: first.variant,
        from,
        to,
        sent: first.cause,
        steps: vec![],
        status: MessageStatus::InFlight,
    };
    for (number, event) in std::iter::once((number, first)).chain(related) {
        lifecycle.steps.push(number);
        lifecycle.status = match event.kind {
            EventKind::Queued => MessageStatus::Queued,
            EventKind::Delivered => MessageStatus::Handled,
            EventKind::Lost(loss) => MessageStatus::Lost(loss),
            _ => lifecycle.status,
        };
    }
    if lifecycle.status == MessageStatus::Queued
        && let Some(crash) = next_memory_loss(events, to, lifecycle.steps[lifecycle.steps.len() - 1])
    {
        lifecycle.steps.push(crash);
        lifecycle.status = MessageStatus::Discarded;
    }
    Some(lifecycle)
}

/// Returns the sender and receiver of the event's message.
pub(crate) fn endpoints(event: &Event) -> Option<(NodeId, NodeId)> {
    let peer = event.peer?;
    Some(match event.kind {
        EventKind::Delivered | EventKind::Queued => (peer, event.node),
        _ => (event.node, peer),
    })
}

/// Returns the first event after `since` that cleared the node's inbox.
fn next_memory_loss(events: Events<'_>, node: NodeId, since: u32) -> Option<u32> {
    let later = events.after(since).numbered();
    let loses_memory =
        |kind: EventKind| matches!(kind, EventKind::Crashed | EventKind::Killed | EventKind::Left);
    let mut losses = later.filter(|(_, event)| event.node == node && loses_memory(event.kind));
    losses.next().map(|(number, _)| number)
}

/// Returns the original message if this one was created by a duplicate action.
pub fn copied_from(events: Events<'_>, lifecycle: &Lifecycle) -> Option<MsgId> {
    events.get(lifecycle.sent).filter(|event| event.kind == EventKind::Duplicated)?.msg_id
}
