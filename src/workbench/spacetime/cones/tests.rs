use faultline_model::{MsgId, Time};
use faultline_sim::{Event, Loss};

use super::*;

fn event(at: u64, kind: EventKind, node: u16, message: Option<(u16, u32, u32)>) -> Event {
    Event {
        peer: message.map(|(peer, ..)| NodeId(peer)),
        msg_id: message.map(|(_, msg, _)| MsgId(msg)),
        cause: message.map_or(0, |(.., cause)| cause),
        variant: if message.is_some() { "Ping" } else { "Tick" },
        ..Event::new(Time(at), kind, NodeId(node))
    }
}

/// S1 pings S2, S2 pings S3, and S3's message to S1 is lost. S1 and S3 also have unrelated timers.
fn sample() -> Vec<Event> {
    vec![
        event(100, EventKind::Fired, 0, None),
        event(200, EventKind::Delivered, 1, Some((0, 1, 1))),
        event(250, EventKind::Fired, 2, None),
        event(300, EventKind::Delivered, 2, Some((1, 2, 2))),
        event(350, EventKind::Lost(Loss::Random), 2, Some((0, 3, 4))),
        event(400, EventKind::Fired, 0, None),
    ]
}

fn trace(events: &[Event]) -> Trace {
    let mut trace = Trace::default();
    events.iter().for_each(|event| trace.push(event, None, |_| ""));
    trace
}

fn names() -> Vec<String> {
    ["S1", "S2", "S3"].map(str::to_owned).to_vec()
}

fn describe(a: u32, b: u32) -> String {
    let events = sample();
    let path = Causality::new(Events::new(&events)).path(a, b);
    describe_path(Events::new(&events), &names(), (a, b), path.as_deref())
}

#[test]
fn describes_each_hop_of_path() {
    assert_eq!(
        describe(1, 4),
        "Event 1 happened before event 4 via 2 messages: Ping S1→S2 (event 2), then Ping S2→S3 (event 4)."
    );
    assert_eq!(describe(2, 4), "Event 2 happened before event 4 via 1 message: Ping S2→S3 (event 4).");
    assert_eq!(describe(1, 6), "Event 1 happened before event 6: both occurred on S1, in that order.");
    assert_eq!(describe(3, 6), "Events 3 and 6 are concurrent: neither happened before the other.");
}

#[test]
fn elides_middle_of_long_path() {
    let mut events = vec![event(0, EventKind::Fired, 0, None)];
    for hop in 1..=20u32 {
        let (from, to) = ((hop + 1) as u16 % 2, hop as u16 % 2);
        events.push(event(u64::from(hop) * 100, EventKind::Delivered, to, Some((from, hop, hop))));
    }
    // Both endpoints are on S1, so `Causality::path` would return a path with no messages.
    let path: Vec<u32> = (1..=21).collect();
    let text = describe_path(Events::new(&events), &names(), (1, 21), Some(&path));
    assert!(
        text.starts_with("Event 1 happened before event 21 via 20 messages: Ping S1→S2 (event 2)"),
        "{text}"
    );
    assert!(text.contains("…") && text.ends_with("(event 21)."), "{text}");
}

#[test]
fn describes_cone_sizes() {
    let causality = Causality::new(Events::new(&sample()));
    let text = describe_cone(&causality, 2);
    assert_eq!(text, "Event 2: 1 event happened before it, 1 after it; 2 concurrent with it.");
}

#[test]
fn outline_follows_cone_boundary() {
    let (events, frame) = (sample(), Frame::evenly_spaced(3, 40.0, 30.0));
    let (trace, causality) = (trace(&events), Causality::new(Events::new(&events)));
    let lanes: Vec<NodeId> = (0..3).map(NodeId).collect();
    let past = Cone::new(&causality, 4, false);
    assert_eq!(past.bounds, [1, 2, 4]);
    let outline = past.outline(&trace, &frame, &lanes, -50.0);
    assert_eq!(outline, "M100 31L100 40L200 70L300 100L300 109L-50 109L-50 31Z");
    let future = Cone::new(&causality, 2, true);
    assert_eq!(future.bounds, [0, 2, 4]);
    let outline = future.outline(&trace, &frame, &lanes, 500.0);
    assert_eq!(outline, "M500 31L500 40L200 70L300 100L300 109L500 109L500 31Z");
}

#[test]
fn cone_membership_matches_happened_before() {
    let (events, frame) = (sample(), Frame::evenly_spaced(3, 40.0, 30.0));
    let (trace, causality) = (trace(&events), Causality::new(Events::new(&events)));
    for event in 1..=6 {
        for future in [false, true] {
            let cone = Cone::new(&causality, event, future);
            let in_cone = |other: u32| {
                let (a, b) = if future { (event, other) } else { (other, event) };
                a == b || causality.happened_before(a, b)
            };
            for arrow in trace.arrows() {
                let expected = !arrow.is_lost() && in_cone(arrow.cause) && in_cone(arrow.event);
                assert_eq!(cone.contains(arrow), expected, "{arrow:?} and {event} {future}");
            }
        }
    }
    let cone = Cone::new(&causality, 4, false);
    let inside = cone.interior(&trace, &frame, 0.0, trace.arrows().iter().copied());
    assert_eq!(inside.matches('M').count(), 3 + 2, "three lanes and two messages");
}

#[test]
fn toggles_cones() {
    let past = CausalHighlight::default().toggled(7, false);
    assert!(past.past && !past.future && past.event == 7);
    let both = past.toggled(7, true);
    assert!(both.past && both.future);
    assert_eq!(both.toggled(7, false).toggled(7, true), CausalHighlight::default());
    let moved = past.toggled(9, false);
    assert!(moved.event == 9 && moved.past, "the cone should move to the new event");
}

#[test]
fn formats_vector_with_node_names() {
    assert_eq!(format_vector(&[3, 0, 5], &names()), "S1 3, S2 0, S3 5");
}
