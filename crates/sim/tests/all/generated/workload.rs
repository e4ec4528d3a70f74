//! Tests for workloads: arrival times, generated operations, and isolation from the rest of the run.

use crate::common::{environment, observable_state, play, setup, timeline, world};
use faultline_model::{Duration, Environment, Latency, NodeId, Probability, Time};
use faultline_sim::{
    Action, AnyWorld, Event, EventKind, Pace, Script, Timeline, Workload, World, describe_action, perform,
};
use proptest::prelude::*;

/// Returns a network with no loss or duplication.
fn reliable_network() -> Environment {
    Environment { loss: Probability(0), duplication: Probability(0), ..environment() }
}

fn reliable_world(seed: u64) -> World<crate::common::Toy> {
    World::new(setup(seed, reliable_network()))
}

fn start_workload(world: &mut dyn AnyWorld, spec: Workload) {
    world.apply(&Action::Workload(Box::new(spec))).expect("the workload is valid");
}

fn run(world: &mut dyn AnyWorld, until: Time) -> Vec<Event> {
    let mut events = vec![];
    while world.next_due().is_some_and(|due| due <= until) {
        events.extend(world.step());
    }
    events
}

#[test]
fn open_workload_rate_is_independent_of_system() {
    let arrivals = |down: bool| {
        let mut world = reliable_world(3);
        if down {
            for node in 0..3 {
                world.apply(&Action::Crash(NodeId(node))).unwrap();
            }
        }
        start_workload(
            &mut world,
            Workload { until: Some(Time(20_000_000)), ..Workload::new(Pace::Open(50_000)) },
        );
        run(&mut world, Time(21_000_000));
        world.history().iter().map(|op| (op.process.clone(), op.invoked, op.call.clone())).collect::<Vec<_>>()
    };
    let healthy = arrivals(false);
    // 50/s for 20 s gives a mean of 1,000 and a standard deviation of 32. Allow four standard deviations.
    assert!((870..=1_130).contains(&healthy.len()), "{}", healthy.len());
    assert_eq!(healthy, arrivals(true), "arrivals must not depend on responses");
}

#[test]
fn closed_workload_waits_for_response_and_think_time() {
    let mut world = reliable_world(5);
    let think = Duration::millis(7);
    start_workload(
        &mut world,
        Workload {
            total: Some(60),
            ..Workload::new(Pace::Closed { outstanding: 1, think, timeout: Duration::secs(5) })
        },
    );
    run(&mut world, Time(20_000_000));
    let history = world.history();
    assert_eq!(history.len(), 60);
    for client in ["C1", "C2"] {
        let operations: Vec<_> = history.iter().filter(|op| op.process == client).collect();
        assert!(operations.len() > 20, "{client} issued {} operations", operations.len());
        for pair in operations.windows(2) {
            assert_eq!(Some(pair[1].invoked), pair[0].returned.map(|at| at + think), "{pair:?}");
        }
    }
    let view = world.view().workload.unwrap();
    assert!(view.finished && view.issued == 60 && view.missed == 0, "{view:?}");
}

#[test]
fn closed_workload_continues_after_timeout() {
    let mut world = reliable_world(5);
    for node in 0..3 {
        world.apply(&Action::Crash(NodeId(node))).unwrap();
    }
    let timeout = Duration::millis(300);
    let pace = Pace::Closed { outstanding: 1, think: Duration::ZERO, timeout };
    start_workload(&mut world, Workload { clients: vec![NodeId(4)], total: Some(4), ..Workload::new(pace) });
    run(&mut world, Time(5_000_000));
    let invoked_at: Vec<u64> = world.history().iter().map(|op| op.invoked.0).collect();
    assert_eq!(invoked_at, [0, 300_000, 600_000, 900_000]);
}

#[test]
fn values_are_unique_across_workloads() {
    let mut world = reliable_world(8);
    for pace in
        [Pace::Open(100_000), Pace::Closed { outstanding: 3, think: Duration(500), timeout: Duration(9_000) }]
    {
        let start = world.now();
        start_workload(&mut world, Workload::new(pace));
        run(&mut world, start + Duration::secs(2));
    }
    let calls: Vec<String> = world.history().into_iter().map(|op| op.call).collect();
    let distinct: std::collections::BTreeSet<&String> = calls.iter().collect();
    assert!(calls.len() > 300, "{}", calls.len());
    assert_eq!(distinct.len(), calls.len());
}

#[test]
fn operations_for_down_client_are_skipped() {
    let mut world = reliable_world(2);
    world.apply(&Action::Crash(NodeId(4))).unwrap();
    start_workload(
        &mut world,
        Workload { clients: vec![NodeId(4)], total: Some(3), ..Workload::new(Pace::Open(100_000)) },
    );
    let events = run(&mut world, Time(2_000_000));
    let missed: Vec<&Event> =
        events.iter().filter(|event| event.kind == EventKind::OperationSkipped).collect();
    assert_eq!(missed.len(), 3);
    assert_eq!(
        world.narrate(missed[0], None).text,
        "A workload operation (add) is skipped because C2 is down."
    );
    assert!(world.history().is_empty());
    assert_eq!(world.view().workload.map(|view| (view.issued, view.missed)), Some((0, 3)));
}

#[test]
fn rejects_invalid_workloads() {
    let error =
        |spec: Workload| reliable_world(1).apply(&Action::Workload(Box::new(spec))).unwrap_err().to_string();
    let open = || Workload::new(Pace::Open(1_000));
    assert_eq!(error(Workload { clients: vec![NodeId(0)], ..open() }), "S1 does not accept operations");
    let duplicates = vec![NodeId(3), NodeId(3)];
    assert_eq!(error(Workload { clients: duplicates, ..open() }), "C1 is listed as a client twice");
    let mix = |name: &str, share| vec![(name.to_owned(), Probability(share))];
    assert_eq!(
        error(Workload { mix: mix("read", 1_000_000), ..open() }),
        "unknown operation `read`; expected one of: add"
    );
    assert_eq!(
        error(Workload { mix: mix("add", 900_000), ..open() }),
        "this workload has shares that total 90% instead of 100%"
    );
    assert_eq!(
        error(Workload { keys: 3, ..open() }),
        "these operations take no key, so `keys` and `zipf` do not apply"
    );
    assert!(error(Workload::new(Pace::Open(0))).contains("a rate outside the range 0.001/s"));
    let oversized = Pace::Closed { outstanding: 501, think: Duration::ZERO, timeout: Duration(1) };
    assert!(error(Workload::new(oversized)).contains("1002 operations would be outstanding"));
    assert_eq!(
        reliable_world(1).apply(&Action::EndWorkload).unwrap_err().to_string(),
        "no workload is running"
    );
    let in_search = reliable_world(1).fork_for_search().apply(&Action::Workload(Box::new(open())));
    assert!(in_search.unwrap_err().to_string().contains("not supported during a search"));
}

#[test]
fn workload_command_round_trips_and_reports_errors() {
    let mut run = timeline(4);
    perform(&mut run, "workload open 80/s clients C1 add 100% until 2s").unwrap();
    let line = describe_action(&run.interventions()[0].action, run.world());
    assert_eq!(line.as_deref(), Some("workload open 80/s clients C1 add 100% until 2s"));
    assert_eq!(run.narrate(1).unwrap().text, "A workload starts (open 80/s clients C1 add 100% until 2s).");
    perform(&mut run, "run 500ms").unwrap();
    perform(&mut run, "workload stop").unwrap();
    let error = |text: &str| Script::parse(text).unwrap_err().to_string();
    assert!(error("workload").contains("open 50/s"));
    assert!(error("workload soon").contains("invalid pace `soon`"));
    assert!(error("workload open 50").contains("invalid rate `50`"));
    assert!(error("workload open 0.0005/s").contains("not a number with at most three decimal places"));
    assert!(error("workload open 5/s keys 0").contains("out of range"));
    assert!(error("workload open 5/s read 90").contains("invalid percentage"));
    assert!(error("workload open 5/s read 90%").contains("90%"));
    assert!(
        error("workload open 5/s zipf x").contains("zipf")
            || error("workload open 5/s zipf x").contains("0.99")
    );
    assert!(error("workload open 5/s keys 3 keys 4").contains("twice"));
    assert!(error("workload open 5/s clients C1,,C2").contains("invalid node name"));
}

/// Returns the server-to-server events. Excludes `Queued` events, because a message that arrives just as a
/// server becomes idle can be queued behind a client request for zero time.
fn server_events(timeline: &Timeline) -> Vec<(Time, &'static str, NodeId)> {
    let is_server_event = |event: &&Event| {
        ["Pulse", "Beat", "Answer"].contains(&event.variant) && event.kind != EventKind::Queued
    };
    timeline
        .events()
        .iter()
        .filter(is_server_event)
        .map(|event| (event.at, event.variant, event.node))
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn workload_does_not_perturb_other_randomness(seed in 0u64..1_000, rate in 10_000u32..200_000) {
        let observe = |loaded: bool| {
            let mut run = timeline(seed);
            if loaded {
                run.act(Action::Workload(Box::new(Workload::new(Pace::Open(rate))))).unwrap();
            }
            run.run_to(Time(1_000_000), 50_000);
            server_events(&run)
        };
        // Client requests take no processing time, so server events must be identical.
        prop_assert_eq!(observe(true), observe(false));
    }

    #[test]
    fn interventions_do_not_shift_arrivals(seed in 0u64..1_000, plan in prop::collection::vec((0u8..20, crate::common::any_action()), 0..12)) {
        let changes_workload = |action: &Action| matches!(action, Action::Workload(_) | Action::EndWorkload | Action::IssueNextRequest(_));
        let plan: Vec<_> = plan.into_iter().filter(|(_, action)| !changes_workload(action)).collect();
        let arrivals = |plan: &[(u8, Action)]| {
            let mut run = timeline(seed);
            run.act(Action::Workload(Box::new(Workload::new(Pace::Open(100_000))))).unwrap();
            play(&mut run, plan, 0);
            run.run_to(Time(3_000_000), 50_000);
            let is_request = |event: &&Event| event.variant == "Add" && event.kind != EventKind::Lost(faultline_sim::Loss::Down);
            let requests = run.events().iter().filter(is_request).filter(|event| event.msg_id.is_none());
            requests.map(|event| (event.at, event.node)).filter(|(at, _)| at.0 < 3_000_000).collect::<Vec<_>>()
        };
        prop_assert_eq!(arrivals(&plan), arrivals(&[]));
    }

    #[test]
    fn workload_survives_seek_link_and_export(seed in 0u64..1_000, closed: bool) {
        let pace = if closed {
            Pace::Closed { outstanding: 2, think: Duration::millis(3), timeout: Duration::millis(80) }
        } else {
            Pace::Open(60_000)
        };
        let mut original = timeline(seed);
        original.run_to(Time(50_000), 500);
        original.act(Action::Workload(Box::new(Workload::new(pace)))).unwrap();
        original.run_to(Time(2_000_000), 20_000);
        let (end, expected) = (original.len(), observable_state(original.world()));
        original.seek(end / 2);
        original.seek(end);
        prop_assert_eq!(&observable_state(original.world()).0, &expected.0);
        let linked = faultline_sim::link::decode(&faultline_sim::link::encode(&original.to_run())).unwrap();
        let restored = Timeline::restore(&linked, Box::new(world(seed))).unwrap();
        prop_assert_eq!(restored.digest(), original.digest());
        let mut scripted = timeline(seed);
        faultline_sim::export(&original).run(&mut scripted).unwrap();
        prop_assert_eq!(scripted.digest(), original.digest());
    }
}

#[test]
fn next_arrival_can_be_triggered_early() {
    let mut world = World::new(setup(
        9,
        Environment { latency: Latency::Constant(Duration::millis(5)), ..reliable_network() },
    ));
    start_workload(&mut world, Workload { clients: vec![NodeId(3)], ..Workload::new(Pace::Open(1_000)) });
    let next = world
        .view()
        .next
        .into_iter()
        .find(|next| matches!(next.action, Action::IssueNextRequest(_)))
        .unwrap();
    assert_eq!(next.text, "C1 is asked to add 1");
    world.apply(&next.action).unwrap();
    assert_eq!(world.history()[0].call, "add 1");
    let following = world
        .view()
        .next
        .into_iter()
        .find(|next| matches!(next.action, Action::IssueNextRequest(_)))
        .unwrap();
    assert!(following.due > next.due, "the following arrival keeps its scheduled time");
}
