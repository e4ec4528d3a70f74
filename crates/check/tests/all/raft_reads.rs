//! Model-checks Raft reads that bypass the log: unconfirmed, by ReadIndex (§8) and by lease (dissertation §6.4.1).

use faultline_check::{Bounds, Search, SearchOutcome};
use faultline_protocols::raft::Raft;
use faultline_sim::{Action, AnyWorld, World};

use crate::support;
use support::{deliver_all, expect_safe, expect_violation, requests, world};

const UNCONFIRMED: [(&str, &str); 3] = [("clients", "0"), ("reads", "leader"), ("confirm-leadership", "off")];
const CONFIRMED: [(&str, &str); 2] = [("clients", "0"), ("reads", "leader")];

/// Creates three servers with S1 as the leader of term 1 and no messages in flight.
fn led_by_s1(knobs: &[(&str, &str)]) -> World<Raft> {
    let mut world = world::<Raft>(3, knobs);
    let view = world.view();
    let timer = view.nodes[0].timers.iter().find(|timer| timer.kind == "election").unwrap();
    world.apply(&Action::Fire(view.nodes[0].node, timer.id)).unwrap();
    deliver_all(&mut world);
    world
}

fn write_and_read(world: &World<Raft>, timeouts: u8) -> Bounds {
    Bounds { timeouts, requests: requests(world, &["S2: write x=1", "S1: read x"]), ..Bounds::default() }
}

#[test]
fn deposed_leader_serves_stale_read() {
    let world = led_by_s1(&UNCONFIRMED);
    assert_eq!(expect_violation(&world, "no-stale-read", write_and_read(&world, 1)).steps, 7);
}

#[test]
fn finds_stale_read_from_initial_state() {
    let world = world::<Raft>(3, &UNCONFIRMED);
    assert_eq!(expect_violation(&world, "no-stale-read", write_and_read(&world, 2)).steps, 10);
}

#[test]
fn confirming_leadership_prevents_stale_reads() {
    let world = led_by_s1(&CONFIRMED);
    expect_safe(&world, Some("no-stale-read"), write_and_read(&world, 1));
    let two_writes = requests(&world, &["S1: write x=1", "S2: write x=2", "S1: read x"]);
    let bounds = Bounds { timeouts: 1, requests: two_writes, states: 60_000, ..Bounds::default() };
    let mut search = Search::new(&world, Some("no-stale-read"), bounds).unwrap();
    assert!(!matches!(search.finish(), SearchOutcome::Found(_)));
}

/// Creates a cluster in which S1 has just started a lease and can't reach S2, and the followers' clocks gain
/// `drift_ppm`. The election timeout is 150 ms, and S1's next heartbeat is due after 140 ms.
fn leased_by_s1(lease: &str, drift_ppm: i32) -> World<Raft> {
    let mut world = led_by_s1(&[
        ("clients", "0"),
        ("reads", "lease"),
        ("lease", lease),
        ("no-op", "on"),
        ("heartbeat", "140ms"),
        ("election-max", "150ms"),
    ]);
    let [s1, s2, s3] = ["S1", "S2", "S3"].map(|name| world.cast().find(name).unwrap());
    let drifts = [Action::Drift(s2, drift_ppm), Action::Drift(s3, drift_ppm)];
    for action in drifts.into_iter().chain([Action::Cut(s1, s2), Action::Cut(s2, s1)]) {
        world.apply(&action).unwrap();
    }
    world
}

/// Returns bounds in which timers fire on schedule. Messages still take any time.
fn timed_write_and_read(world: &World<Raft>, timeouts: u8) -> Bounds {
    Bounds { clocks: true, ..write_and_read(world, timeouts) }
}

/// The followers' clocks run 1.9 times as fast as the leader's, which is the simulator's limit.
#[test]
fn lease_without_drift_margin_serves_stale_read() {
    let world = leased_by_s1("150ms", 900_000);
    let mut search = Search::new(&world, Some("no-stale-read"), timed_write_and_read(&world, 1)).unwrap();
    let SearchOutcome::Found(counterexample) = search.finish() else { panic!("expected a stale read") };
    assert_eq!(counterexample.steps, 7);
}

#[test]
fn lease_with_drift_margin_is_safe() {
    let world = leased_by_s1("75ms", 900_000);
    expect_safe(&world, Some("no-stale-read"), timed_write_and_read(&world, 1));
}

/// The first timer is S1's heartbeat, which may renew the lease. The second starts an election.
#[test]
fn lease_needs_no_margin_without_drift() {
    let world = leased_by_s1("150ms", 0);
    expect_safe(&world, Some("no-stale-read"), timed_write_and_read(&world, 2));
}

/// A new leader doesn't know the commit index until it commits an entry from its own term.
#[test]
fn read_waits_for_commit_in_current_term() {
    let mut world = led_by_s1(&CONFIRMED);
    let s1 = world.cast().find("S1").unwrap();
    let results = |world: &World<Raft>| {
        world.history().into_iter().map(|operation| operation.result).collect::<Vec<_>>()
    };
    world.apply(&Action::Invoke(s1, "read x".to_owned())).unwrap();
    deliver_all(&mut world);
    assert_eq!(results(&world), [None]);
    world.apply(&Action::Invoke(s1, "write x=7".to_owned())).unwrap();
    deliver_all(&mut world);
    assert_eq!(results(&world), [Some("7".to_owned()), Some("ok".to_owned())]);
    world.apply(&Action::Invoke(s1, "read x".to_owned())).unwrap();
    assert_eq!(world.view().in_flight.iter().filter(|message| message.kind == "Confirm").count(), 2);
    deliver_all(&mut world);
    assert_eq!(results(&world)[2].as_deref(), Some("7"));
}
