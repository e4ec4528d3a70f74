//! Tests resource limits, both on a recorded run and during a search.

use faultline_check::limits::Limits;
use faultline_check::{Bounds, Search, SearchOutcome, shrink};
use faultline_protocols::lease_lock::LeaseLock;
use faultline_protocols::raft::Raft;
use faultline_sim::{Action, Scenario, Timeline, World};

use crate::support;
use support::{expect_safe, world};

fn in_flight(max: u32) -> Limits {
    Limits { in_flight: Some(max), ..Limits::default() }
}

#[test]
fn limits_agree_with_the_load() {
    let world = World::<Raft>::with(5, 7, &[]);
    let mut timeline = Timeline::new(Scenario::default(), Box::new(world));
    let s2 = timeline.world().cast().find("S2").unwrap();
    for step in 0..400 {
        if step == 100 {
            timeline.act(Action::Pause(s2)).unwrap();
        }
        timeline.step().unwrap();
        let (world, load) = (timeline.world(), timeline.world().load());
        for max in [0, 3, 4, 5, 8, 1_000] {
            assert_eq!(in_flight(max).are_exceeded(world), load.in_flight > max, "{max} in flight");
            // Only S2 is paused, so no other node has queued inputs.
            let queue_limit = Limits { queued_inputs: Some(max), ..Limits::default() };
            assert_eq!(queue_limit.are_exceeded(world), load.queued_inputs > max, "{max} queued");
        }
    }
    assert!(timeline.world().load().queued_inputs > 8, "the paused node should build up a queue");
}

#[test]
fn search_checks_limits() {
    let raft = world::<Raft>(3, &[("clients", "0")]);
    let bounds = Bounds { timeouts: 2, limits: in_flight(3), ..Bounds::default() };
    // Two concurrent elections put four vote requests in flight.
    for symmetry in [false, true] {
        let bounds = Bounds { symmetry, ..bounds.clone() };
        let mut search = Search::new(&raft, Some(Limits::PROPERTY), bounds).unwrap();
        let SearchOutcome::Found(found) = search.finish().clone() else {
            panic!("expected a counterexample")
        };
        assert_eq!((found.property.as_str(), found.steps), (Limits::PROPERTY, 2));
        assert_eq!(shrink(&raft, &found).steps, 2);
    }
    let looser = Bounds { limits: in_flight(4), ..bounds.clone() };
    let mut search = Search::new(&raft, Some(Limits::PROPERTY), looser).unwrap().depth_first();
    let SearchOutcome::Found(found) = search.finish().clone() else { panic!("expected a counterexample") };
    let shrunk = shrink(&raft, &found);
    assert!(shrunk.steps <= found.steps, "{} of {}", shrunk.steps, found.steps);
    let lock = world::<LeaseLock>(2, &[("retry", "0s")]);
    let requests = support::requests(&lock, &["C1: lock", "C2: lock"]);
    let bounds = Bounds { timeouts: 0, requests, limits: in_flight(2), ..Bounds::default() };
    expect_safe(&lock, Some(Limits::PROPERTY), bounds);
}

#[test]
fn bounded_property_requires_limits() {
    let raft = world::<Raft>(3, &[]);
    let error =
        Search::new(&raft, Some(Limits::PROPERTY), Bounds::default()).err().expect("expected an error");
    assert!(error.to_string().contains("election-safety"), "{error}");
    let bounds = Bounds { limits: in_flight(9), ..Bounds::default() };
    let description = Search::new(&raft, None, bounds).unwrap().bounds().describe();
    assert!(description.contains("at most 9 messages in flight"), "{description}");
}
