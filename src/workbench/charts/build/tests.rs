use faultline_catalog as catalog;
use faultline_sim::{Event, Loss, Scenario, Timeline};

use super::*;

fn event(at: u64, event_kind: EventKind, variant: &'static str) -> Event {
    // Start from a real event and override only the fields that the charts read.
    let scenario = Scenario { protocol: "raft".to_owned(), seed: 1, ..Scenario::default() };
    let world = catalog::build(&scenario).unwrap();
    let mut timeline = Timeline::new(scenario, world);
    timeline.step();
    Event { at: Time(at), kind: event_kind, variant, msg_id: None, ..*timeline.event(1).unwrap() }
}

fn operation(invoked: u64, returned: Option<u64>, failed: bool) -> Operation {
    Operation {
        process: "C1".to_owned(),
        call: "read x".to_owned(),
        result: returned.map(|_| "1".to_owned()),
        failed,
        invoked: Time(invoked),
        returned: returned.map(Time),
        invoked_event: 1,
        returned_event: returned.map(|_| 2),
    }
}

fn charts(events: &[Event], history: &[Operation], until: u64) -> SortedMap<String, Chart> {
    let recorder = Recorder::default();
    let run = RunData {
        events: Events::new(events),
        recorder: &recorder,
        history,
        from: Time::ZERO,
        until: Time(until),
        name: &|node| format!("n{}", node.0),
        hue: &|_| "violet",
    };
    run.charts().into_iter().map(|chart| (chart.id.clone(), chart)).collect()
}

fn values(chart: &Chart, lane: &str) -> Vec<i64> {
    let lane = chart.lanes.iter().find(|found| found.name == lane).unwrap();
    lane.points.iter().map(|point| point.y).collect()
}

#[test]
fn charts_latency_throughput_and_availability() {
    let history = [
        operation(0, Some(30_000), false),
        operation(10_000, Some(20_000), false),
        operation(15_000, None, false),
        operation(20_000, Some(120_000), false),
        operation(60_000, Some(61_000), true),
    ];
    let by_id = charts(&[event(130_000, EventKind::Fired, "Tick")], &history, 130_000);
    let latency = &by_id["latency"];
    assert_eq!(values(latency, "succeeded"), [30_000, 10_000, 100_000]);
    assert_eq!((values(latency, "failed"), values(latency, "pending")), (vec![1_000], vec![115_000]));
    let table = latency.to_table();
    assert_eq!(table.rows[2], ["C1", "read x", "pending", "15000", ""]);
    assert_eq!(table.rows[3], ["C1", "read x", "1", "20000", "100000"]);

    let histogram = &by_id["latency-histogram"];
    assert_eq!(histogram.subtitle, "p50 30 ms · p90 100 ms · p99 100 ms · max 100 ms");
    assert_eq!(
        values(histogram, "operations").iter().sum::<i64>(),
        3,
        "failed and pending operations should be excluded"
    );
    assert_eq!(histogram.seek_time(100_000), Some(Time(120_000)), "seeks to the slowest response");
    assert_eq!(histogram.seek_time(0), Some(Time(20_000)), "an empty bucket seeks to the nearest response");

    let throughput = &by_id["throughput"];
    assert_eq!(throughput.subtitle, "3 succeeded, 1 failed, 1 pending; 5.0 ms windows");
    assert_eq!(values(throughput, "successes").iter().sum::<i64>(), 3 * 200_000);
    assert_eq!(throughput.lanes[1].point_at(61_000, throughput.mark).unwrap().y, 200_000);
    assert_eq!(values(&by_id["availability"], "success rate"), [100, 100, 0, 100, 0]);
}

#[test]
fn counts_messages_by_kind_and_outcome() {
    let events = [
        event(0, EventKind::Delivered, "Ping"),
        event(10_000, EventKind::Fired, "Tick"),
        event(49_000, EventKind::Lost(Loss::Cut), "Ping"),
        event(50_000, EventKind::Delivered, "Pong"),
        event(100_000, EventKind::Delivered, "Ping"),
    ];
    let by_id = charts(&events, &[], 100_000);
    assert!(!by_id.contains_key("latency"), "the run has no client operations");
    let messages = &by_id["messages"];
    let names: Vec<&str> = messages.lanes.iter().map(|lane| lane.name.as_str()).collect();
    assert_eq!(names, ["Ping", "Ping lost ✕", "Pong"]);
    assert_eq!((messages.lanes[0].hue, messages.lanes[1].hue), ("violet", "red"));
    assert_eq!(values(messages, "Ping").iter().sum::<i64>(), 2);
    assert_eq!(messages.subtitle, "3 arrived, 1 lost; 2.0 ms windows");
}

#[test]
fn counts_queued_message_once() {
    let ping = |at, kind, msg| Event { msg_id: Some(faultline_model::MsgId(msg)), ..event(at, kind, "Ping") };
    let events = [
        ping(10, EventKind::Queued, 1),
        ping(90, EventKind::Delivered, 1),
        ping(95, EventKind::Delivered, 2),
    ];
    assert_eq!(values(&charts(&events, &[], 100)["messages"], "Ping").iter().sum::<i64>(), 2);
}

#[test]
fn final_values_match_world_state() {
    let scenario = Scenario { protocol: "raft".to_owned(), nodes: 5, seed: 42, ..Scenario::default() };
    let world = catalog::build(&scenario).unwrap();
    let mut timeline = Timeline::new(scenario, world);
    (0..400).for_each(|_| assert!(timeline.step().is_some()));
    let mut recorder = Recorder::default();
    assert!(recorder.advance(&timeline, 1_000));
    let run = RunData {
        events: timeline.events(),
        recorder: &recorder,
        history: &recorder.history(),
        from: Time::ZERO,
        until: timeline.world().now(),
        name: &|node| timeline.world().cast().name(node).to_owned(),
        hue: &|_| "violet",
    };
    let by_id: SortedMap<String, Chart> =
        run.charts().into_iter().map(|chart| (chart.id.clone(), chart)).collect();
    let in_flight = timeline.world().view().in_flight.len() as i64;
    assert_eq!(values(&by_id["queues"], "messages in flight").last(), Some(&in_flight));
    assert_eq!(values(&by_id["availability"], "servers running"), [100]);
    let term = &by_id["measured-term"];
    let view = timeline.world().view();
    for lane in &term.lanes {
        let node = view.nodes.iter().find(|node| node.id == lane.name).unwrap();
        assert!(lane.points.last().unwrap().y as u64 <= node.epoch.unwrap(), "{}", lane.name);
    }
}

#[test]
fn zero_length_run_has_one_window() {
    let by_id = charts(&[event(0, EventKind::Delivered, "Ping")], &[operation(0, Some(0), false)], 0);
    assert_eq!(values(&by_id["messages"], "Ping"), [1]);
    assert_eq!(values(&by_id["throughput"], "successes"), [1_000_000_000]);
    assert_eq!(by_id["latency-histogram"].subtitle, "p50 0 ms · p90 0 ms · p99 0 ms · max 0 ms");
}

#[test]
fn duration_metrics_come_first_with_percentiles() {
    let overrides = vec![("users.rate".to_owned(), "100".to_owned())];
    let scenario = Scenario { protocol: "service".to_owned(), seed: 1, overrides, ..Scenario::default() };
    let mut timeline = Timeline::new(scenario.clone(), catalog::build(&scenario).unwrap());
    (0..400).for_each(|_| assert!(timeline.step().is_some()));
    let mut recorder = Recorder::default();
    assert!(recorder.advance(&timeline, 1_000));
    let run = RunData {
        events: timeline.events(),
        recorder: &recorder,
        history: &[],
        from: Time::ZERO,
        until: timeline.world().now(),
        name: &|node| timeline.world().cast().name(node).to_owned(),
        hue: &|_| "violet",
    };
    let charts = run.charts();
    assert_eq!((&*charts[0].id, &*charts[0].title), ("measured-response-time", "Measured: response time"));
    assert!(
        charts[0].subtitle.starts_with("p50 ") && charts[0].subtitle.ends_with(" ms"),
        "{}",
        charts[0].subtitle
    );
    assert_eq!(charts[1].id, "availability", "counter metrics should be omitted");
}

#[test]
fn availability_falls_when_running_servers_stop_answering() {
    const SECOND: u64 = 1_000_000;
    // A request every 100 ms for 10 s. Each takes 650 ms, unless it's sent after the meltdown.
    let success_rate = |meltdown: u64| {
        let sent = (0..100).map(|index| index * SECOND / 10);
        let answered =
            sent.clone().filter(|at| *at < meltdown).map(|at| at + 650_000).filter(|at| *at < 10 * SECOND);
        let mut recorder = Recorder::default();
        recorder.metrics.insert(REQUESTS, sent.map(|at| (NodeId(0), Time(at), 1)).collect());
        recorder.metrics.insert(RESPONSE_TIME, answered.map(|at| (NodeId(0), Time(at), 650_000)).collect());
        let run = RunData {
            events: Events::new(&[]),
            recorder: &recorder,
            history: &[],
            from: Time::ZERO,
            until: Time(10 * SECOND),
            name: &|_| String::new(),
            hue: &|_| "violet",
        };
        values(&run.availability(), "success rate")
    };
    let meltdown = success_rate(5 * SECOND);
    assert_eq!((meltdown.first(), meltdown.last()), (Some(&100), Some(&0)));
    assert!(success_rate(u64::MAX).iter().all(|rate| *rate == 100), "requests in progress haven't failed");
}
