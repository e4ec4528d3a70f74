//! The Two Generals' Problem.

use super::*;

fn generals(depth: u32, retries: u32, last_sender: &str) -> World<UnreliableLink> {
    let (depth, retries) = (depth.to_string(), retries.to_string());
    new_world(&[
        ("mode", "generals"),
        ("ack-depth", &depth),
        ("retries", &retries),
        ("last-sender", last_sender),
    ])
}

#[test]
fn both_attack_without_loss() {
    for depth in 0..=7 {
        for last_sender in ["A", "B"] {
            let mut world = generals(depth, 1, last_sender);
            run_dropping(&mut world, &[]);
            assert_eq!(
                decided(&world, A),
                Some(Decision::Attack),
                "depth {depth}, last sender {last_sender}"
            );
            assert_eq!(
                decided(&world, B),
                Some(Decision::Attack),
                "depth {depth}, last sender {last_sender}"
            );
            assert!(verdict(&world, "coordinated-attack").holds);
        }
    }
}

#[test]
fn disagreement_takes_two_drops_with_one_retry() {
    let outcome = |depth, dropped: &[u32]| {
        let mut world = generals(depth, 1, "A");
        run_dropping(&mut world, dropped);
        let attacks_alone =
            (decided(&world, A), decided(&world, B)) == (Some(Decision::Attack), Some(Decision::Wait));
        let verdict = verdict(&world, "agreement");
        assert_eq!(verdict.holds, !attacks_alone && decided(&world, A) == decided(&world, B), "{verdict:?}");
        assert!(!attacks_alone || verdict.reason.starts_with("A attacks and B waits"), "{}", verdict.reason);
        (attacks_alone, verdict.holds)
    };
    for depth in 0..=7 {
        let max_id = 2 * (depth + 1) + 2;
        for id in 1..=max_id {
            assert_eq!(outcome(depth, &[id]), (false, true), "depth {depth}, message {id} lost");
        }
        let pairs = (1..=max_id).flat_map(|a| (a + 1..=max_id).map(move |b| [a, b]));
        let found = pairs.into_iter().find(|pair| outcome(depth, pair).0);
        assert!(found.is_some(), "depth {depth}: A never attacks alone");
    }
}

#[test]
fn b_attacks_alone_as_last_sender() {
    for depth in 0..=7u32 {
        let mut world = generals(depth, 0, "B");
        run_dropping(&mut world, &[depth + 1]);
        assert_eq!(decided(&world, A), Some(Decision::Wait), "depth {depth}");
        assert_eq!(decided(&world, B), Some(Decision::Attack), "depth {depth}");
        assert!(verdict(&world, "agreement").reason.starts_with("B attacks and A waits"));
    }
}

#[test]
fn losing_last_message_takes_retries_plus_one_drops() {
    for retries in 0..=3u32 {
        let run = |drops: u32| {
            let mut world = generals(2, retries, "A");
            let mut remaining = drops;
            loop {
                for message in world.view().in_flight.iter().filter(|message| message.verb == "ack 2") {
                    if remaining > 0 {
                        remaining -= 1;
                        world.apply(&Action::Drop(message.msg_id)).unwrap();
                    }
                }
                if world.step().is_none() {
                    return decided(&world, B);
                }
            }
        };
        assert_eq!(run(retries), Some(Decision::Attack), "{retries} retries");
        assert_eq!(run(retries + 1), Some(Decision::Wait), "{retries} retries");
    }
}

#[test]
fn decision_survives_crash_but_not_disk_loss() {
    let mut world = generals(2, 1, "A");
    run_to(&mut world, at_ms(40));
    assert_eq!(decided(&world, A), Some(Decision::Attack));
    world.apply(&Action::Crash(A)).unwrap();
    world.apply(&Action::Restart(A, Disk::Kept)).unwrap();
    run_dropping(&mut world, &[]);
    assert_eq!(decided(&world, A), Some(Decision::Attack));
    assert!(verdict(&world, "decided-once").holds);

    // After losing its disk, A decides again. It can't reach B this time, so it waits.
    world.apply(&Action::Crash(A)).unwrap();
    world.apply(&Action::Cut(A, B)).unwrap();
    world.apply(&Action::Restart(A, Disk::Empty)).unwrap();
    run_dropping(&mut world, &[]);
    assert_eq!(decided(&world, A), Some(Decision::Wait));
    assert!(verdict(&world, "decided-once").is_violated());
    assert!(verdict(&world, "agreement").is_violated());
}

#[test]
fn last_message_waits_for_durable_decision() {
    let knobs = [("mode", "generals"), ("ack-depth", "2"), ("retries", "0")];
    let knobs = [&knobs[..], &[("disk", "50ms"), ("latency", "constant 5ms")]].concat();
    let mut world = World::with(2, 1, &knobs);
    run_to(&mut world, at_ms(59));
    assert_eq!(decided(&world, A), None, "the 50 ms write started at 10 ms");
    assert!(world.view().in_flight.is_empty(), "{:?}", world.view().in_flight);
    run_to(&mut world, at_ms(60));
    assert_eq!(decided(&world, A), Some(Decision::Attack));
    assert_eq!(world.view().in_flight[0].verb, "ack 2");

    let mut crashed = World::with(2, 1, &knobs);
    run_to(&mut crashed, at_ms(30));
    crashed.apply(&Action::Crash(A)).unwrap();
    run_dropping(&mut crashed, &[]);
    assert_eq!(decided(&crashed, B), Some(Decision::Wait));
    assert!(verdict(&crashed, "agreement").holds);
}

#[test]
fn ignores_message_after_deadline() {
    let mut world = generals(1, 0, "B");
    let ack = loop {
        if let Some(message) = world.view().in_flight.iter().find(|message| message.kind == "Ack") {
            break message.msg_id;
        }
        world.step().unwrap();
    };
    world.apply(&Action::Delay(ack, Duration::secs(1))).unwrap();
    run_dropping(&mut world, &[]);
    assert!(world.now() > at_ms(1_000));
    assert_eq!(decided(&world, A), Some(Decision::Wait));
    assert!(verdict(&world, "decided-once").holds);
    assert!(verdict(&world, "agreement").is_violated(), "a late message is as bad as a lost one");
}

#[test]
fn generals_decide_exactly_once_under_random_loss() {
    let mut disagreements = 0;
    for seed in 0..300 {
        let depth = (seed % 8).to_string();
        let knobs = [("mode", "generals"), ("ack-depth", &depth), ("retries", "1")];
        let network = [("loss", "30%"), ("duplication", "10%")];
        let mut world = World::with(2, seed, &[&knobs[..], &network].concat());
        run_dropping(&mut world, &[]);
        assert!(decided(&world, A).is_some() && decided(&world, B).is_some(), "seed {seed}");
        assert!(verdict(&world, "decided-once").holds, "seed {seed}");
        disagreements += usize::from(decided(&world, A) != decided(&world, B));
        assert_ne!(
            (decided(&world, A), decided(&world, B)),
            (Some(Decision::Wait), Some(Decision::Attack)),
            "seed {seed}: the receiver of the last message must never attack alone"
        );
    }
    assert!(disagreements > 0, "30% loss should cause some disagreements");
}

#[test]
fn general_stops_sending_after_deciding_to_wait() {
    let knobs = [("mode", "generals"), ("ack-depth", "2"), ("retries", "1"), ("latency", "constant 5ms")];
    let mut world = World::with(2, 1, &knobs);
    run_to(&mut world, at_ms(5));
    world.apply(&Action::Cut(B, A)).unwrap();
    run_to(&mut world, at_ms(30));
    let copy = world.view().in_flight.into_iter().find(|message| message.kind == "Attack").unwrap().msg_id;
    world.apply(&Action::Delay(copy, Duration::secs(1))).unwrap();
    run_to(&mut world, at_ms(900));
    world.apply(&Action::Heal(B, A)).unwrap();
    assert_eq!(rules_applied(&mut world, B, at_ms(2_000)), ["too-late"]);
    assert_eq!((decided(&world, A), decided(&world, B)), (Some(Decision::Wait), Some(Decision::Wait)));
    assert!(world.view().in_flight.is_empty());
}
