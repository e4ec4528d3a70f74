//! Tests the search strategies against each other, along with shrinking, playback and forecasts.

use faultline_check::{Bounds, Counterexample, Search, SearchOutcome, default_requests, play, shrink};
use faultline_protocols::lease_lock::LeaseLock;
use faultline_protocols::paxos::Paxos;
use faultline_protocols::raft::Raft;
use faultline_protocols::two_phase_commit::TwoPhaseCommit;
use faultline_sim::{Action, AnyWorld, Disk, Scenario, Timeline};

use crate::support;
use support::{expect_safe, expect_violation, requests, world};

fn outcome(mut search: Search) -> SearchOutcome {
    search.finish().clone()
}

fn counterexample(search: Search) -> Counterexample {
    match outcome(search) {
        SearchOutcome::Found(counterexample) => counterexample,
        other => panic!("{other:?}"),
    }
}

/// Asserts that replaying the counterexample violates its property at the last action and no earlier.
fn assert_reproduces(world: &dyn AnyWorld, found: &Counterexample) {
    let mut replayed = world.fork();
    for (index, action) in found.actions.iter().enumerate() {
        assert_eq!(replayed.violation(Some(&found.property)), None, "already violated before action {index}");
        replayed.apply(action).unwrap();
    }
    assert!(replayed.violation(Some(&found.property)).is_some());
}

#[test]
fn iterative_deepening_finds_shortest_counterexample() {
    let raft = world::<Raft>(3, &[("clients", "0"), ("persist-vote", "off")]);
    let lock = world::<LeaseLock>(2, &[("retry", "0s"), ("fencing", "off")]);
    let lock_requests = requests(&lock, &["C1: lock", "C2: lock", "C1: write red", "C2: write blue"]);
    let cases: [(&dyn AnyWorld, &str, Bounds); 2] = [
        (&raft, "election-safety", Bounds { timeouts: 2, restarts: 1, ..Bounds::default() }),
        (&lock, "no-stale-write", Bounds { timeouts: 1, requests: lock_requests, ..Bounds::default() }),
    ];
    for (world, property, bounds) in cases {
        let new_search = || Search::new(world, Some(property), bounds.clone()).unwrap();
        let (breadth_first, deepening) =
            (counterexample(new_search()), counterexample(new_search().iterative_deepening()));
        assert_eq!(breadth_first.steps, deepening.steps, "{property}");
        assert_reproduces(world, &deepening);
    }
}

#[test]
fn all_strategies_visit_same_state_count() {
    let lock = world::<LeaseLock>(2, &[("retry", "0s")]);
    let lock_requests = requests(&lock, &["C1: lock", "C2: lock", "C1: write red", "C2: write blue"]);
    let bounds = Bounds { timeouts: 1, requests: lock_requests, ..Bounds::default() };
    let new_search = || Search::new(&lock, Some("no-stale-write"), bounds.clone()).unwrap();
    let mut counts = vec![];
    for mut search in [new_search(), new_search().iterative_deepening(), new_search().depth_first()] {
        assert_eq!(search.finish(), &SearchOutcome::Exhausted);
        assert!(!search.is_truncated());
        counts.push(search.progress().states);
    }
    assert!(counts.iter().all(|states| *states == counts[0]), "{counts:?}");
}

/// The shortest counterexample has 7 steps, so only a smaller depth bound hides it.
#[test]
fn iterative_deepening_respects_depth_bound() {
    let raft = world::<Raft>(3, &[("clients", "0"), ("persist-vote", "off")]);
    let search = |depth| {
        let bounds = Bounds { timeouts: 2, restarts: 1, depth, ..Bounds::default() };
        let mut search = Search::new(&raft, Some("election-safety"), bounds).unwrap().iterative_deepening();
        (search.finish().clone(), search.is_truncated())
    };
    assert_eq!(search(6), (SearchOutcome::Exhausted, true));
    assert!(matches!(search(7).0, SearchOutcome::Found(_)));
}

/// Depth-first counterexamples contain irrelevant actions. Shrinking removes them and is idempotent.
#[test]
fn shrinks_depth_first_counterexample() {
    let raft = world::<Raft>(3, &[("clients", "0"), ("persist-vote", "off")]);
    let bounds = Bounds { timeouts: 2, restarts: 1, ..Bounds::default() };
    let search = Search::new(&raft, Some("election-safety"), bounds).unwrap().depth_first();
    let original = counterexample(search);
    let shrunk = shrink(&raft, &original);
    println!("{} steps, shrunk to {}", original.steps, shrunk.steps);
    assert!(shrunk.steps < original.steps, "{} of {}", shrunk.steps, original.steps);
    assert_reproduces(&raft, &shrunk);
    assert_eq!(shrink(&raft, &shrunk).actions, shrunk.actions, "shrinking again should change nothing");
}

#[test]
fn shortest_counterexample_does_not_shrink() {
    let paxos = world::<Paxos>(3, &[("keep-promise", "off")]);
    let proposals = requests(&paxos, &["P1: propose red", "P2: propose blue"]);
    let bounds = Bounds { timeouts: 0, requests: proposals, ..Bounds::default() };
    let shortest = expect_violation(&paxos, "agreement", bounds);
    assert_eq!(shrink(&paxos, &shortest).steps, shortest.steps);
}

/// Every kind of fault counts against the total budget as well as its own.
#[test]
fn respects_per_kind_and_total_fault_budgets() {
    let commit = world::<TwoPhaseCommit>(3, &[]);
    let states = |faults| {
        let requests = default_requests(&commit, 1);
        let bounds = Bounds { timeouts: 0, crashes: 1, drops: 1, faults, requests, ..Bounds::default() };
        expect_safe(&commit, Some("atomic-commit"), bounds)
    };
    let (none, one, both) = (states(0), states(1), states(2));
    assert!(none < one && one < both, "{none} {one} {both}");
    assert_eq!(both, states(u8::MAX));
}

#[test]
fn playback_branches_at_cursor() {
    let raft = world::<Raft>(3, &[("clients", "0"), ("persist-vote", "off")]);
    let mut timeline = Timeline::new(Scenario::default(), raft.fork());
    for _ in 0..12 {
        timeline.step();
    }
    timeline.seek(3);
    let bounds = Bounds { timeouts: 2, restarts: 1, ..Bounds::default() };
    let search = Search::new(timeline.world(), Some("election-safety"), bounds).unwrap();
    let found = counterexample(search);
    play(&mut timeline, &found).unwrap();
    assert_eq!(timeline.branches().len(), 2);
    assert_eq!(timeline.cursor(), 3 + found.actions.len() as u32);
    assert_eq!(timeline.world().violation(None), Some("election-safety"));
    assert!(
        found
            .actions
            .windows(2)
            .any(|pair| { matches!(pair, [Action::Crash(a), Action::Restart(b, Disk::Kept)] if a == b) })
    );
    assert!(timeline.world().now() > timeline.event(3).unwrap().at, "time should advance between actions");
    timeline.seek(2 + found.actions.len() as u32);
    assert_eq!(timeline.world().violation(None), None, "the violation should occur at the last event");
}

#[test]
fn forecasts_state_explosion_early() {
    let raft = world::<Raft>(5, &[("clients", "0")]);
    let bounds = Bounds { timeouts: 6, restarts: 2, states: 2_000_000, ..Bounds::default() };
    let mut search = Search::new(&raft, Some("election-safety"), bounds).unwrap();
    while search.forecast().is_none() {
        assert_eq!(search.run_for(64), None);
        assert!(search.progress().states < 100_000, "{:?}", search.progress());
    }
    let forecast = search.forecast().unwrap();
    assert!(forecast.growth_tenths > 15 && forecast.limit_depth <= 40, "{forecast:?}");
    search.abort();
    assert_eq!(search.finish(), &SearchOutcome::LimitReached);
}

/// The forecast is accurate to one level, with or without symmetry reduction and sleep sets.
#[test]
fn forecast_predicts_limit_depth() {
    let raft = world::<Raft>(3, &[("clients", "0")]);
    for symmetry in [false, true] {
        let bounds = Bounds { timeouts: 4, restarts: 2, states: 60_000, symmetry, ..Bounds::default() };
        let new_search = || Search::new(&raft, Some("election-safety"), bounds.clone()).unwrap();
        for mut search in [new_search(), new_search().without_sleep_sets()] {
            let predicted = loop {
                assert_eq!(search.run_for(64), None);
                if let Some(forecast) = search.forecast() {
                    break forecast;
                }
            };
            let states = search.progress().states;
            assert!(states < 12_000, "{states}");
            assert_eq!(search.finish(), &SearchOutcome::LimitReached);
            // New states are one level deeper than the state being expanded.
            let actual = search.progress().depth + 1;
            assert!(
                actual.abs_diff(predicted.limit_depth) <= 1,
                "depth {actual}, but {predicted:?} at {states} states"
            );
        }
    }
}

#[test]
fn default_requests_vary_nodes_and_operations() {
    let pick = |world: &dyn AnyWorld, count| -> Vec<(u16, String)> {
        default_requests(world, count).into_iter().map(|request| (request.node.0, request.op)).collect()
    };
    let lock = world::<LeaseLock>(2, &[]);
    let first = &pick(&lock, 1)[0];
    let four = pick(&lock, 4);
    assert_eq!(four[0], *first, "the first request should not depend on the count");
    assert_eq!(
        four.iter().map(|(node, _)| node).collect::<Vec<_>>(),
        [&first.0, &four[1].0, &first.0, &four[1].0]
    );
    assert_ne!(four[0].0, four[1].0, "expected two different clients");
    assert_ne!(four[0].1, four[1].1, "expected two different operations: {four:?}");
    assert_ne!(four[0].1, four[2].1, "{four:?}");
    assert!(pick(&lock, 0).is_empty());
    let one_client = world::<Raft>(3, &[("clients", "1")]);
    let picked = pick(&one_client, 3);
    assert!(picked.iter().all(|(node, _)| *node == picked[0].0) && picked[0].1 != picked[1].1, "{picked:?}");
    let no_clients = world::<Raft>(3, &[("clients", "0")]);
    assert!(pick(&no_clients, 2).len() == 2, "requests should go to servers if there are no clients");
}
