//! Tests for the engine's protocol-independent guarantees, mostly on random runs.

use crate::common;

use common::{any_action, deliveries, observable_state, play, setup, timeline, world};
use faultline_model::{Duration, Environment, Latency, NodeId, Time};
use faultline_sim::{Action, AnyWorld, Disk, Event, EventKind, Timeline, World};
use proptest::prelude::*;

const PLAN_LEN: std::ops::Range<usize> = 0..12;

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn runs_are_deterministic(
        seed: u64, plan in prop::collection::vec((0u8..40, any_action()), PLAN_LEN),
    ) {
        let (mut a, mut b) = (timeline(seed), timeline(seed));
        play(&mut a, &plan, 50);
        play(&mut b, &plan, 50);
        prop_assert_eq!(observable_state(a.world()), observable_state(b.world()));
        prop_assert_eq!(a.events(), b.events());
    }

    #[test]
    fn seek_matches_original_run(
        seed: u64,
        plan in prop::collection::vec((0u8..80, any_action()), PLAN_LEN),
        positions in prop::collection::vec(0u32..1_200, 1..8),
    ) {
        let mut run = timeline(seed);
        let mut snapshots = vec![observable_state(run.world())];
        let mut record = |timeline: &mut Timeline| snapshots.push(observable_state(timeline.world()));
        for (events, action) in &plan {
            for _ in 0..*events {
                if run.step().is_some() {
                    record(&mut run);
                }
            }
            if run.act(action.clone()).is_ok() {
                record(&mut run);
            }
        }
        for position in positions {
            let position = position % (run.len() + 1);
            run.seek(position);
            // Compare only digests: the clock may have advanced past the last event before an intervention.
            prop_assert_eq!(run.digest(), snapshots[position as usize].0);
            prop_assert_eq!(run.cursor(), position);
        }
    }

    #[test]
    fn step_back_and_forward_restores_state(
        seed: u64, plan in prop::collection::vec((0u8..40, any_action()), PLAN_LEN), steps in 1u32..150,
    ) {
        let mut run = timeline(seed);
        play(&mut run, &plan, 100);
        let (end, log) = (observable_state(run.world()), run.events().whole().unwrap().to_vec());
        let rewound = (0..steps).filter(|_| run.step_back()).count();
        for _ in 0..rewound {
            run.step();
        }
        prop_assert_eq!(observable_state(run.world()), end);
        prop_assert_eq!(run.events().whole(), Some(&log[..]));
    }

    #[test]
    fn step_without_pending_events_is_noop(seed: u64, node in 0u16..3) {
        let mut run = timeline(seed);
        for node in (0..3).map(NodeId) {
            run.act(Action::Pause(node)).expect("the node is running");
        }
        while run.step().is_some() {}
        run.act(Action::Slow(NodeId(node), 200)).expect("a paused node can be slowed");
        let end = observable_state(run.world());
        prop_assert!(run.step().is_none());
        prop_assert_eq!(observable_state(run.world()), end);
    }

    #[test]
    fn fork_is_independent_of_original(
        seed: u64, plan in prop::collection::vec((0u8..40, any_action()), PLAN_LEN),
    ) {
        let mut original: Box<dyn AnyWorld> = Box::new(world(seed));
        for _ in 0..100 {
            original.step();
        }
        let before = observable_state(original.as_ref());
        let mut fork = original.fork();
        for (events, action) in &plan {
            for _ in 0..*events {
                fork.step();
            }
            let _ = fork.apply(action);
        }
        prop_assert_eq!(observable_state(original.as_ref()), before);
        let mut replayed = world(seed);
        for _ in 0..150 {
            replayed.step();
        }
        for _ in 0..50 {
            original.step();
        }
        prop_assert_eq!(observable_state(original.as_ref()), observable_state(&replayed));
    }

    #[test]
    fn search_fork_matches_regular_fork(
        seed: u64,
        plan in prop::collection::vec((0u8..40, any_action()), PLAN_LEN),
        choices in prop::collection::vec((any::<prop::sample::Index>(), any_action()), 1..40),
    ) {
        let mut run = timeline(seed);
        play(&mut run, &plan, 50);
        // Searches don't support workloads.
        let _ = run.act(Action::EndWorkload);
        let starts_workload = |action: &Action| matches!(action, Action::Workload(_));
        let mut world = run.world().fork();
        let mut search = world.fork_for_search();
        for (choice, fault) in choices.into_iter().filter(|(_, fault)| !starts_workload(fault)) {
            let (expected, mut actual) = (world.enabled(), search.enabled());
            let mut collected = vec![];
            search.collect_enabled(&mut collected);
            for actions in [&mut actual, &mut collected] {
                let missing: Vec<&Action> = expected.iter().filter(|action| !actions.contains(action)).collect();
                prop_assert!(missing.is_empty() && actions.len() == expected.len(), "{:?} {:?}", missing, actions);
            }
            if !expected.is_empty() {
                let action = &expected[choice.index(expected.len())];
                prop_assert!(world.apply(action).is_ok() && search.apply(action).is_ok());
            }
            prop_assert_eq!(world.apply(&fault).is_ok(), search.apply(&fault).is_ok());
            prop_assert_eq!(world.fingerprint(), search.fingerprint());
            prop_assert!(search.next_due().is_none() && search.step().is_none());
            let mut copy = run.world().fork();
            prop_assert!(copy.copy_from(search.as_ref()));
            prop_assert_eq!(copy.fingerprint(), world.fingerprint());
        }
    }

    #[test]
    fn switching_branches_preserves_both(
        seed: u64, fork_point in 0u32..200, plan in prop::collection::vec((0u8..40, any_action()), 1..6),
    ) {
        let mut run = timeline(seed);
        play(&mut run, &[], 300);
        let first = (observable_state(run.world()), run.events().whole().unwrap().to_vec());
        run.seek(fork_point);
        let shared = run.digest();
        play(&mut run, &plan, 200);
        let second = (observable_state(run.world()), run.events().whole().unwrap().to_vec());
        if run.branches().len() > 1 {
            prop_assert_eq!(&second.1[..fork_point as usize], &first.1[..fork_point as usize]);
            run.switch(0);
            run.seek(u32::MAX);
            prop_assert_eq!(&(observable_state(run.world()), run.events().whole().unwrap().to_vec()), &first);
            run.switch(1);
            run.seek(fork_point);
            prop_assert_eq!(run.digest(), shared);
            run.seek(u32::MAX);
            prop_assert_eq!(&(observable_state(run.world()), run.events().whole().unwrap().to_vec()), &second);
        }
    }

    #[test]
    fn restore_reproduces_run(
        seed: u64, plan in prop::collection::vec((0u8..40, any_action()), PLAN_LEN), cursor in 0u32..500,
    ) {
        let mut original = timeline(seed);
        play(&mut original, &plan, 30);
        original.seek(cursor);
        let restored = Timeline::restore(&original.to_run(), Box::new(world(seed))).expect("the run is valid");
        prop_assert_eq!(restored.digest(), original.digest());
        prop_assert_eq!(restored.events(), original.events());
        prop_assert_eq!(restored.cursor(), original.cursor());
    }

    /// The measurements recorded for charts must match those from a full replay.
    #[test]
    fn measurements_match_replay_on_every_branch(
        seed: u64,
        plan in prop::collection::vec((0u8..40, any_action()), 1..6),
        forks in prop::collection::vec((0u32..200, any_action()), 0..3),
        position in 0u32..300,
    ) {
        let mut run = timeline(seed);
        play(&mut run, &plan, 100);
        for (fork_point, action) in forks {
            run.seek(fork_point);
            play(&mut run, &[(0, action)], 60);
        }
        for branch in 0..run.branches().len() {
            run.switch(branch);
            run.seek(position);
            let mut expected = vec![];
            for event in 0..=run.cursor() {
                expected.extend_from_slice(run.world_after(event).measurements());
            }
            prop_assert_eq!(run.measurements().cloned().collect::<Vec<_>>(), expected);
        }
    }

    #[test]
    fn rejected_action_has_no_effect(seed: u64, steps in 0u32..200, action in any_action()) {
        let mut world = world(seed);
        for _ in 0..steps {
            world.step();
        }
        let before = observable_state(&world);
        if world.apply(&action).is_err() {
            prop_assert_eq!(observable_state(&world), before);
        } else {
            prop_assert_eq!(world.event_count(), before.1 + 1);
        }
    }

    /// Dropping one message must not change the latency or loss of unrelated messages.
    #[test]
    fn drop_does_not_affect_unrelated_messages(seed: u64, steps in 1u32..100, pick: prop::sample::Index) {
        let mut original = world(seed);
        for _ in 0..steps {
            original.step();
        }
        while original.view().in_flight.is_empty() {
            original.step();
        }
        let in_flight = original.view().in_flight;
        let dropped = &in_flight[pick.index(in_flight.len())];
        let mut branch = original.fork();
        branch.apply(&Action::Drop(dropped.msg_id)).expect("the message is in flight");
        // Other messages and timers keep their due times.
        let mut expected = original.view();
        expected.in_flight.retain(|message| message.msg_id != dropped.msg_id);
        prop_assert_eq!(&branch.view().in_flight, &expected.in_flight);
        for (before, after) in expected.nodes.iter().zip(&branch.view().nodes) {
            prop_assert_eq!(&before.timers, &after.timers);
        }
        // The nth message on each link has the same latency and loss in both worlds, whenever it is sent.
        let (a, b) = (deliveries(&mut *original.fork(), 400), deliveries(&mut *branch, 400));
        prop_assert_eq!(a.len(), b.len());
        for (link, deliveries) in &a {
            let len = deliveries.len().min(b[link].len());
            prop_assert!(len > 0);
            prop_assert_eq!(&deliveries[..len], &b[link][..len]);
        }
    }
}

#[test]
fn event_fits_in_64_bytes() {
    assert!(size_of::<Event>() <= 64, "{} bytes", size_of::<Event>());
}

#[test]
fn boot_timers_are_caused_by_run_start() {
    let mut world = world(1);
    let first = world.step().expect("a pulse timer is pending");
    assert_eq!((first.kind, first.cause), (EventKind::Fired, 0));
    let sent: Vec<Event> =
        (0..20).filter_map(|_| world.step()).filter(|event| event.msg_id.is_some()).collect();
    assert!(!sent.is_empty() && sent.iter().all(|event| event.cause > 0), "{sent:?}");
}

#[test]
fn pending_write_delays_later_sends() {
    let constant = Environment {
        latency: Latency::Constant(Duration::millis(5)),
        disk: Duration::millis(7),
        ..Environment::default()
    };
    let mut world = World::new(setup(1, constant));
    world.apply(&Action::Invoke(NodeId(3), "add 3".to_owned())).unwrap();
    let mut time_of_next = |event_kind: EventKind, variant: &str| loop {
        let event = world.step().expect("an event is pending");
        if event.kind == event_kind && event.variant == variant {
            return event.at;
        }
    };
    assert_eq!(time_of_next(EventKind::Delivered, "Add"), Time(5_000));
    assert_eq!(time_of_next(EventKind::Synced, ""), Time(12_000));
    assert_eq!(time_of_next(EventKind::Delivered, "Added"), Time(17_000));
    assert_eq!(world.history()[0].returned, Some(Time(17_000)));
}

#[test]
fn crash_loses_pending_write_and_reply() {
    let constant = Environment {
        latency: Latency::Constant(Duration::millis(1)),
        disk: Duration::millis(7),
        ..Environment::default()
    };
    let mut world = World::new(setup(1, constant));
    world.apply(&Action::Invoke(NodeId(3), "add 3".to_owned())).unwrap();
    world.step();
    assert_eq!(world.state(NodeId(0)).beats, 3, "the update is applied in memory");
    world.apply(&Action::Crash(NodeId(0))).unwrap();
    world.apply(&Action::Restart(NodeId(0), Disk::Kept)).unwrap();
    assert_eq!(world.state(NodeId(0)).beats, 0, "the write never reached the disk");
    for _ in 0..100 {
        world.step();
    }
    assert_eq!(world.history()[0].returned, None);
}

#[test]
fn restart_recovers_state_unless_disk_is_wiped() {
    let mut world = World::new(setup(1, Environment::default()));
    world.apply(&Action::Invoke(NodeId(3), "add 3".to_owned())).unwrap();
    while world.history()[0].returned.is_none() {
        world.step();
    }
    world.apply(&Action::Crash(NodeId(0))).unwrap();
    world.apply(&Action::Restart(NodeId(0), Disk::Kept)).unwrap();
    assert!(world.state(NodeId(0)).beats >= 3);
    world.apply(&Action::Crash(NodeId(0))).unwrap();
    world.apply(&Action::Restart(NodeId(0), Disk::Empty)).unwrap();
    assert_eq!(world.state(NodeId(0)).beats, 0);
}

#[test]
fn system_can_be_overwritten_with_one_of_another_protocol() {
    let mut toy = world(1);
    let lamps = crate::lamp::lamps();
    let lamps: &World<crate::lamp::Lamp> = (lamps.world() as &dyn std::any::Any).downcast_ref().unwrap();
    let mut system = lamps.system().clone();
    // The crash gives the copy a node of its own, whose storage the next copy would otherwise reuse.
    system.apply(&Action::Crash(NodeId(0))).unwrap();
    system.clone_from(toy.system());
    for _ in 0..50 {
        assert_eq!(system.step(), toy.step());
    }
}

#[test]
fn symmetry_is_ignored_without_interchangeable_nodes() {
    let mut world = world(1);
    let before = world.fingerprint();
    world.set_symmetry(vec![vec![NodeId(0), NodeId(1)]]);
    assert_eq!(world.fingerprint(), before);
}
