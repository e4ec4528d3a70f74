//! Hover highlighting for messages, links, message kinds and the chain of messages that caused an event.

use faultline_model::{NodeId, Time};

use super::drawing::push_line;
use super::geometry::Frame;
use super::trace::{Arrow, Trace};
use crate::session::Target;

/// The maximum number of messages in a chain.
const MAX_CHAIN_LEN: usize = 24;
/// The maximum number of messages highlighted for a kind or link.
const MAX_HIGHLIGHTED: usize = 400;

/// Returns the chain of messages that led to `event`, most recent first.
pub fn chain(trace: &Trace, event: u32) -> Vec<Arrow> {
    let mut arrows: Vec<Arrow> = vec![];
    let mut event = event;
    while let Some(arrow) = arrow_into(trace, event).filter(|_| arrows.len() < MAX_CHAIN_LEN) {
        arrows.push(arrow);
        // Causes precede their effects. Don't loop if an engine bug breaks that invariant.
        if arrow.cause >= event {
            break;
        }
        event = arrow.cause;
    }
    arrows
}

/// Returns the arrow that ends at `event`.
fn arrow_into(trace: &Trace, event: u32) -> Option<Arrow> {
    let arrow = trace.dot(event)?.arrow?;
    trace.arrows().get(arrow as usize).copied()
}

/// Returns the arrows to highlight for `target` in a time window.
pub fn highlighted_arrows(trace: &Trace, target: &Target, (from, to): (Time, Time)) -> Vec<Arrow> {
    match target {
        Target::Event(event) => chain(trace, *event),
        Target::Msg(msg) => trace.arrow_of(*msg).copied().into_iter().collect(),
        Target::Kind(kind) => {
            let index = trace.kinds().iter().position(|known| known == kind);
            let has_kind = |arrow: &&Arrow| Some(usize::from(arrow.kind)) == index;
            trace.arrows_in(from, to).filter(has_kind).take(MAX_HIGHLIGHTED).copied().collect()
        }
        Target::Link(a, b) => {
            let on_link = |arrow: &&Arrow| (arrow.from, arrow.to) == (*a, *b);
            trace.arrows_in(from, to).filter(on_link).take(MAX_HIGHLIGHTED).copied().collect()
        }
        Target::Node(_) => vec![],
    }
}

/// Returns the index of the lane to highlight for `target`.
pub fn highlighted_lane(target: &Target) -> Option<usize> {
    match target {
        Target::Node(node) => Some(NodeId::index(*node)),
        _ => None,
    }
}

/// Combines `arrows` into a single SVG path.
pub fn path(arrows: &[Arrow], frame: &Frame) -> String {
    let mut path = String::new();
    for arrow in arrows {
        let (start, end) = frame.endpoints(arrow);
        push_line(&mut path, start, end);
    }
    path
}

#[cfg(test)]
mod tests {
    use faultline_model::MsgId;
    use faultline_sim::{Event, EventKind};

    use super::*;

    fn push(trace: &mut Trace, at: u64, node: u16, message: Option<(u16, u32, u32)>) {
        let event = Event {
            peer: message.map(|(from, _, _)| NodeId(from)),
            msg_id: message.map(|(_, msg, _)| MsgId(msg)),
            cause: message.map_or(0, |(_, _, cause)| cause),
            variant: if node == 0 { "Pong" } else { "Ping" },
            ..Event::new(
                Time(at),
                if message.is_some() { EventKind::Delivered } else { EventKind::Fired },
                NodeId(node),
            )
        };
        trace.push(&event, None, |_| "");
    }

    /// S1's timer fires, S1 pings S2 and S3, and S2 replies.
    fn sample() -> Trace {
        let mut trace = Trace::default();
        push(&mut trace, 10, 0, None);
        push(&mut trace, 20, 1, Some((0, 1, 1)));
        push(&mut trace, 25, 2, Some((0, 2, 1)));
        push(&mut trace, 40, 0, Some((1, 3, 2)));
        trace
    }

    #[test]
    fn chain_ends_at_root_cause() {
        let messages: Vec<u32> = chain(&sample(), 4).iter().map(|arrow| arrow.msg.0).collect();
        assert_eq!(messages, [3, 1]);
        assert!(chain(&sample(), 1).is_empty());
        assert!(chain(&sample(), 99).is_empty());
    }

    #[test]
    fn highlights_all_messages_of_kind_or_link() {
        let window = (Time(0), Time(100));
        let messages = |target: Target| -> Vec<u32> {
            highlighted_arrows(&sample(), &target, window).iter().map(|arrow| arrow.msg.0).collect()
        };
        assert_eq!(messages(Target::Kind("Ping".to_owned())), [1, 2]);
        assert_eq!(messages(Target::Link(NodeId(0), NodeId(2))), [2]);
        assert_eq!(messages(Target::Msg(MsgId(3))), [3]);
        assert!(messages(Target::Kind("Nothing".to_owned())).is_empty());
    }
}
