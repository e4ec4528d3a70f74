//! Simulation tests for Lamport clocks and the two mutual exclusion algorithms.

use faultline_model::{Duration, Latency, NodeId, Probability, Protocol, Purpose, Rng};
use faultline_protocols::lamport_clocks::{Algorithm, Knobs, LamportClocks, Msg};
use faultline_sim::{Action, AnyWorld, Causality, EventKind, Setup, World};

use crate::golden;

/// Creates a world whose network reorders messages and duplicates them at the given rate.
fn world(nodes: usize, params: Knobs, seed: u64, duplication_ppm: u32) -> World<LamportClocks> {
    let mut environment = LamportClocks::environment();
    environment.latency = Latency::Uniform(Duration::millis(1), Duration::millis(40));
    environment.duplication = Probability(duplication_ppm);
    World::new(Setup { cast: LamportClocks::cast(&params, nodes), params, environment, seed })
}

/// The textbook example, with events a and b at P, c and d at Q, and e and f at R.
#[test]
fn three_process_example_has_expected_vectors() {
    let script = golden::script::<LamportClocks>("counters");
    let mut timeline = golden::timeline::<LamportClocks>(&script);
    script.run(&mut timeline).unwrap();
    let causality = Causality::new(timeline.events());
    let event_number = |process: u16, index: usize| {
        let events = timeline.events().numbered();
        let mut local_events = events.filter(|(_, event)| {
            event.node == NodeId(process) && matches!(event.kind, EventKind::Invoked | EventKind::Delivered)
        });
        local_events.nth(index).expect("no such event").0
    };
    let (a, b, c) = (event_number(0, 0), event_number(0, 1), event_number(1, 0));
    let (d, e, f) = (event_number(1, 1), event_number(2, 0), event_number(2, 1));
    let vectors = causality.vector_timestamps(&[a, b, c, d, e, f]);
    assert_eq!(vectors, [[1, 0, 0], [2, 0, 0], [2, 1, 0], [2, 2, 0], [0, 0, 1], [2, 2, 2]]);
    assert!(!causality.happened_before(c, e) && !causality.happened_before(e, c), "c ∥ e");
}

/// Has each process enter and leave the critical section in turn, and returns the messages per entry.
fn messages_per_entry(nodes: usize, algorithm: Algorithm) -> usize {
    let mut world = world(nodes, Knobs { algorithm, ..Knobs::default() }, 7, 0);
    let mut sent = 0;
    for process in (0..nodes as u16).map(NodeId) {
        for op in ["request", "release"] {
            world.apply(&Action::Invoke(process, op.to_owned())).unwrap();
            while let Some(event) = world.step() {
                sent += usize::from(event.kind == EventKind::Delivered);
            }
        }
    }
    assert!(world.violation(None).is_none());
    assert_eq!(sent % nodes, 0);
    sent / nodes
}

#[test]
fn messages_per_entry_match_the_papers() {
    for nodes in 1..=9 {
        assert_eq!(messages_per_entry(nodes, Algorithm::Lamport), 3 * (nodes - 1));
        assert_eq!(messages_per_entry(nodes, Algorithm::RicartAgrawala), 2 * (nodes - 1));
    }
}

const WORKLOAD: Purpose = Purpose::new("who asks in the random runs of mutual exclusion");

/// Processes make repeated requests over a network that reorders and duplicates messages.
#[test]
fn properties_hold_in_random_runs() {
    for (algorithm, ordered) in
        [(Algorithm::Lamport, true), (Algorithm::RicartAgrawala, true), (Algorithm::RicartAgrawala, false)]
    {
        let mut entries = 0;
        for seed in 0..30 {
            let hold = Duration::millis(3);
            let params = Knobs { algorithm, hold, ordered_channels: ordered, ..Knobs::default() };
            let mut world = world(4, params, seed, if ordered { 100_000 } else { 0 });
            for turn in 0..60 {
                let mut rng = Rng::new(seed, WORKLOAD, 0, turn);
                let op = ["request", "event", "send"][rng.between(0, 2) as usize];
                world.apply(&Action::Invoke(NodeId(rng.between(0, 3) as u16), op.to_owned())).unwrap();
                for _ in 0..rng.between(0, 6) {
                    world.step();
                    assert_eq!(world.violation(None), None, "seed {seed}");
                }
            }
            while world.step().is_some() {
                assert_eq!(world.violation(None), None, "seed {seed}");
            }
            let view = world.view();
            assert!(
                view.nodes.iter().all(|node| node.role == "process"),
                "no process should still be waiting"
            );
            entries += world
                .history()
                .iter()
                .filter(|op| op.result.as_deref().is_some_and(|r| r.starts_with("entered")))
                .count();
        }
        assert!(entries > 200, "{entries}");
    }
}

#[test]
fn clock_condition_requires_receive_rule() {
    for receive_rule in [true, false] {
        let mut violations = 0;
        for seed in 0..20 {
            let mut world = world(3, Knobs { receive_rule, ..Knobs::default() }, seed, 0);
            for turn in 0..30 {
                let mut rng = Rng::new(seed, WORKLOAD, 1, turn);
                let op = ["event", "send"][rng.between(0, 1) as usize];
                world.apply(&Action::Invoke(NodeId(rng.between(0, 2) as u16), op.to_owned())).unwrap();
                world.step();
            }
            violations += usize::from(world.violation(Some("clock-condition")).is_some());
        }
        assert_eq!(violations > 0, !receive_rule, "{violations}");
    }
}

#[test]
fn message_carries_send_timestamp() {
    let mut world = world(3, Knobs::default(), 1, 0);
    world.apply(&Action::Invoke(NodeId(0), "event".to_owned())).unwrap();
    world.apply(&Action::Invoke(NodeId(0), "request".to_owned())).unwrap();
    let requests = world.in_flight().map(|(_, _, _, msg)| match msg {
        Msg::Request(header) => header.time,
        other => panic!("{other:?}"),
    });
    assert_eq!(requests.collect::<Vec<_>>(), [2, 2]);
}

/// Replays the script that violates mutual exclusion, but with FIFO channels.
#[test]
fn fifo_channels_preserve_mutual_exclusion() {
    let script = golden::script_without::<LamportClocks>("overtaken", "ordered-channels");
    let mut timeline = golden::timeline::<LamportClocks>(&script);
    script.run(&mut timeline).expect_err("Q should not enter the critical section");
    assert!(
        timeline
            .world()
            .verdicts()
            .iter()
            .all(|verdict| verdict.property != "mutual-exclusion" || verdict.holds)
    );
}
