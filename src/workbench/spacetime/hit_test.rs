//! Hit testing for dots and arrows.

use faultline_model::Time;

use super::geometry::{Frame, distance_to_segment};
use super::trace::{Mark, Trace};

/// The maximum distance from a dot that counts as a hit.
const DOT_HIT_RADIUS_PX: f64 = 11.0;
/// The maximum distance from an arrow that counts as a hit.
const ARROW_HIT_RADIUS_PX: f64 = 6.0;
/// Hit testing is skipped if more events than this are near the pointer.
const MAX_CANDIDATES: usize = 3_000;

/// Returns the event whose dot is nearest to `point`, falling back to the event at the end of the nearest arrow.
pub fn event_at(trace: &Trace, frame: &Frame, point: (f64, f64)) -> Option<u32> {
    let from = frame.time(point.0 - DOT_HIT_RADIUS_PX);
    let to = Time(frame.time(point.0 + DOT_HIT_RADIUS_PX).0 + 1);
    if trace.count_in(from, to) > MAX_CANDIDATES {
        return None;
    }
    let dot_hits = trace.events_in(from, to).filter_map(|event| {
        let dot = trace.dot(event)?;
        let hidden = dot.mark != Mark::Network && frame.is_folded(dot.node);
        let distance = distance_to_segment(point, frame.position(trace, dot), frame.position(trace, dot));
        (distance <= DOT_HIT_RADIUS_PX && !hidden).then_some((event, distance))
    });
    let nearest = |hits: &mut dyn Iterator<Item = (u32, f64)>| {
        hits.min_by(|a, b| a.1.total_cmp(&b.1)).map(|(event, _)| event)
    };
    nearest(&mut { dot_hits }).or_else(|| {
        let mut arrows = trace.arrows_in(from, to).take(MAX_CANDIDATES).filter_map(|arrow| {
            let (start, end) = frame.endpoints(arrow);
            let distance = distance_to_segment(point, start, end);
            (distance <= ARROW_HIT_RADIUS_PX).then_some((arrow.event, distance))
        });
        nearest(&mut arrows)
    })
}

#[cfg(test)]
mod tests {
    use faultline_model::{MsgId, NodeId};
    use faultline_sim::{Event, EventKind};

    use super::*;

    #[test]
    fn prefers_dots_to_arrows() {
        let mut trace = Trace::default();
        let fired = Event { variant: "Tick", ..Event::new(Time(1_000), EventKind::Fired, NodeId(0)) };
        let arrival = Event {
            at: Time(2_000),
            kind: EventKind::Delivered,
            node: NodeId(1),
            peer: Some(NodeId(0)),
            msg_id: Some(MsgId(1)),
            cause: 1,
            ..fired
        };
        trace.push(&fired, None, |_| "");
        trace.push(&arrival, None, |_| "");
        let frame = Frame::evenly_spaced(2, 38.0, 52.0).with_time_scale(0.0, 10.0);
        let (y1, y2) = (frame.y(NodeId(0)), frame.y(NodeId(1)));
        assert_eq!(event_at(&trace, &frame, (103.0, y1 + 2.0)), Some(1));
        assert_eq!(event_at(&trace, &frame, (197.0, y2 - 3.0)), Some(2));
        assert_eq!(event_at(&trace, &frame, (150.0, (y1 + y2) / 2.0 + 2.0)), Some(2), "on the arrow");
        assert_eq!(event_at(&trace, &frame, (150.0, y1 + 2.0)), None);
        assert_eq!(event_at(&trace, &frame, (-500.0, y1)), None);
    }
}
