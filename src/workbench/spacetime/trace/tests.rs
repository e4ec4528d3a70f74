use super::*;

const NAMES: [&str; 5] = ["S1", "S2", "S3", "S4", "S5"];

fn name(node: NodeId) -> &'static str {
    NAMES[node.index()]
}

fn event(at: u64, kind: EventKind, node: u16) -> Event {
    Event::new(Time(at), kind, NodeId(node))
}

fn message(at: u64, kind: EventKind, node: u16, peer: u16, (msg, cause): (u32, u32)) -> Event {
    Event {
        peer: Some(NodeId(peer)),
        msg_id: Some(MsgId(msg)),
        cause,
        variant: "Ping",
        ..event(at, kind, node)
    }
}

fn trace(events: &[Event]) -> Trace {
    let mut trace = Trace::default();
    events.iter().for_each(|event| trace.push(event, None, name));
    trace
}

#[test]
fn arrow_spans_send_to_arrival() {
    let trace = trace(&[
        event(100, EventKind::Fired, 0),
        message(180, EventKind::Delivered, 1, 0, (1, 1)),
        message(200, EventKind::Delivered, 2, 0, (2, 1)),
    ]);
    let arrow = trace.arrow_of(MsgId(2)).unwrap();
    assert_eq!((arrow.from, arrow.to), (NodeId(0), NodeId(2)));
    assert_eq!((arrow.sent, arrow.ended, arrow.cause, arrow.event), (Time(100), Time(200), 1, 3));
    assert_eq!(trace.dot(3).unwrap().arrow, Some(1));
    assert_eq!(trace.mean_latency(), Some(90.0));
    assert!(!trace.has_ended(MsgId(3)));
}

#[test]
fn startup_messages_start_at_time_zero() {
    let trace = trace(&[
        event(100, EventKind::Fired, 0),
        message(180, EventKind::Delivered, 1, 2, (1, 0)),
        message(190, EventKind::Delivered, 1, 2, (2, 1)),
    ]);
    for arrow in trace.arrows() {
        assert_eq!((arrow.sent, arrow.cause), (Time::ZERO, 0), "{arrow:?}");
    }
}

#[test]
fn loss_position_depends_on_loss_kind() {
    let trace = trace(&[
        event(0, EventKind::Fired, 0),
        message(10, EventKind::Lost(Loss::Random), 0, 1, (1, 1)),
        message(20, EventKind::Delivered, 1, 0, (2, 1)),
        message(20, EventKind::Lost(Loss::Down), 0, 2, (3, 1)),
        message(15, EventKind::Lost(Loss::Dropped), 0, 3, (4, 1)),
    ]);
    let outcomes: Vec<Outcome> = trace.arrows().iter().map(|arrow| arrow.outcome).collect();
    assert_eq!(
        outcomes,
        [
            Outcome::Lost(Loss::Random, 128),
            Outcome::Arrived,
            Outcome::Lost(Loss::Down, 255),
            Outcome::Lost(Loss::Dropped, 191),
        ]
    );
}

#[test]
fn queued_message_has_one_arrow_and_inbox_band() {
    let trace = trace(&[
        event(0, EventKind::Fired, 0),
        event(5, EventKind::Paused, 1),
        message(10, EventKind::Queued, 1, 0, (1, 1)),
        event(50, EventKind::Resumed, 1),
        message(50, EventKind::Delivered, 1, 0, (1, 1)),
    ]);
    assert_eq!(trace.arrows().len(), 1);
    assert_eq!(trace.arrows()[0].ended, Time(10));
    let bands: Vec<_> = trace.bands().iter().map(|band| (band.condition, band.from.0, band.until)).collect();
    assert_eq!(
        bands,
        [
            (Condition::Paused(NodeId(1)), 5, Some(Time(50))),
            (Condition::InInbox(NodeId(1)), 10, Some(Time(50))),
        ]
    );
}

#[test]
fn crash_closes_pause_and_inbox_bands() {
    let trace = trace(&[
        event(5, EventKind::Paused, 1),
        message(10, EventKind::Queued, 1, 0, (1, 0)),
        event(20, EventKind::Crashed, 1),
        event(90, EventKind::RestartedEmpty, 1),
        event(95, EventKind::Crashed, 1),
    ]);
    let band_ends: Vec<_> = trace.bands().iter().map(|band| (band.condition, band.until)).collect();
    assert_eq!(
        band_ends,
        [
            (Condition::Paused(NodeId(1)), Some(Time(20))),
            (Condition::InInbox(NodeId(1)), Some(Time(20))),
            (Condition::Down(NodeId(1)), Some(Time(90))),
            (Condition::Down(NodeId(1)), None),
        ]
    );
}

#[test]
fn partition_band_ends_when_last_link_heals() {
    let mut trace = Trace::default();
    let groups = vec![vec![NodeId(0), NodeId(1)], vec![NodeId(2)]];
    trace.push(&event(10, EventKind::Partitioned, 0), Some(&Action::Partition(groups)), name);
    assert_eq!(trace.bands()[0].groups, "{S1 S2} | {S3}");
    let heal = |at, from, to| Event { peer: Some(NodeId(to)), ..event(at, EventKind::Healed, from) };
    for healed in [heal(20, 0, 2), heal(21, 2, 0), heal(22, 1, 2)] {
        trace.push(&healed, None, name);
    }
    assert_eq!(trace.bands()[0].until, None);
    trace.push(&heal(30, 2, 1), None, name);
    assert_eq!(trace.bands()[0].until, Some(Time(30)));
}

#[test]
fn heal_all_closes_partitions_and_cuts() {
    let cut = Event { peer: Some(NodeId(1)), ..event(5, EventKind::Cut, 0) };
    let trace = trace(&[cut, event(10, EventKind::Partitioned, 0), event(30, EventKind::HealedAll, 0)]);
    assert!(trace.bands().iter().all(|band| band.until == Some(Time(30))), "{:?}", trace.bands());
}

#[test]
fn range_queries_match_linear_scan() {
    let mut trace = Trace::default();
    let mut intervals = vec![];
    for i in 0..2_000u32 {
        let cause = 2 * i + 1;
        let at = u64::from(i) * 100;
        // Make every hundredth message slower, so that latencies vary within a chunk.
        let latency = if i % 100 == 0 { 30 } else { 7 };
        intervals.push((at, at + latency));
        trace.push(&event(at, EventKind::Fired, 0), None, name);
        trace.push(&message(at + latency, EventKind::Delivered, 1, 0, (i + 1, cause)), None, name);
    }
    for (from, to) in [(0, 10), (5_003, 5_005), (10_000, 60_000), (199_905, 900_000), (900_000, 900_001)] {
        let expected = intervals.iter().filter(|(sent, ended)| *ended >= from && *sent <= to).count();
        assert_eq!(trace.arrows_in(Time(from), Time(to)).count(), expected, "{from}..{to}");
        let dots = intervals.iter().flat_map(|&(a, b)| [a, b]).filter(|at| (from..=to).contains(at)).count();
        assert_eq!(trace.events_in(Time(from), Time(to)).count(), dots, "{from}..{to}");
        assert_eq!(trace.count_in(Time(from), Time(to)), dots, "{from}..{to}");
        let flows = trace.flows().map(|(_, arrows)| trace.count_ending_in(arrows, Time(from), Time(to)));
        let ended = intervals.iter().filter(|(_, ended)| (from..=to).contains(ended)).count();
        assert_eq!(flows.sum::<usize>(), ended, "{from}..{to}");
    }
}

#[test]
fn range_queries_handle_out_of_order_times() {
    let mut trace = Trace::default();
    // On the logical axis, positions don't increase with event numbers.
    let positions: Vec<u64> = (0..1_000u64).map(|n| (n * 7_919) % 1_000 + n / 3).collect();
    for (index, at) in positions.iter().enumerate() {
        trace.push(&event(*at, EventKind::Fired, index as u16 % 3), None, name);
    }
    for (from, to) in [(0, 0), (100, 140), (990, 5_000)] {
        let expected: Vec<u32> =
            (1..=1_000).filter(|n| (from..=to).contains(&positions[*n as usize - 1])).collect();
        assert_eq!(trace.events_in(Time(from), Time(to)).collect::<Vec<_>>(), expected);
        assert_eq!(trace.count_in(Time(from), Time(to)), expected.len());
    }
    let on_lane: Vec<u64> = trace.lane(NodeId(1)).iter().map(|n| positions[*n as usize - 1]).collect();
    assert!(on_lane.is_sorted() && on_lane.len() == 333);
}
