//! Checks that sleep sets and symmetry reduction never change a search's outcome, on the real protocols and
//! on randomly generated ones.

use faultline_check::{Bounds, Search, SearchOutcome, default_requests};
use faultline_model::{NodeId, Scope};
use faultline_protocols::abd_register::AbdRegister;
use faultline_protocols::last_writer_wins::LastWriterWins;
use faultline_protocols::lease_lock::LeaseLock;
use faultline_protocols::paxos::Paxos;
use faultline_protocols::quorum_register::QuorumRegister;
use faultline_protocols::raft::Raft;
use faultline_protocols::two_phase_commit::TwoPhaseCommit;
use faultline_protocols::unreliable_link::UnreliableLink;
use faultline_sim::{AnyWorld, Scenario, World};
use proptest::prelude::*;

use crate::support;
use crate::toy;
use support::{requests, world};
use toy::toy;

/// The length of a search's counterexample, if any, and the sizes of its complete levels.
#[derive(Debug, PartialEq)]
struct Summary {
    steps: Option<u32>,
    levels: Vec<u32>,
}

fn summarize(mut search: Search) -> Summary {
    let steps = match search.finish() {
        SearchOutcome::Found(found) => Some(found.steps),
        SearchOutcome::Exhausted => None,
        SearchOutcome::LimitReached => panic!("the search hit its state limit"),
    };
    // The search stops partway through the level that contains the violation.
    let complete = search.level_sizes().len() - usize::from(steps.is_some_and(|steps| steps > 0));
    Summary { steps, levels: search.level_sizes()[..complete].to_vec() }
}

/// Asserts that the search gives the same result with and without sleep sets. Returns the percentage of
/// transitions that it still tries with them.
fn compare_sleep_sets(world: &dyn AnyWorld, property: Option<&str>, bounds: &Bounds) -> u64 {
    let new_search = || Search::new(world, property, bounds.clone()).unwrap();
    let (mut pruned, mut full) = (new_search(), new_search().without_sleep_sets());
    let context = format!("{} {property:?} {bounds:?}", world.metadata().slug);
    assert_eq!(pruned.finish(), full.finish(), "{context}");
    assert_eq!(pruned.level_sizes(), full.level_sizes(), "{context}");
    pruned.transition_count() * 100 / full.transition_count().max(1)
}

/// Checks each invariant separately, so that the first violation doesn't mask the others.
fn compare_each_invariant(world: &dyn AnyWorld, bounds: &Bounds) {
    let invariants = world.verdicts().into_iter().filter(|verdict| verdict.scope == Scope::Always);
    for property in invariants.map(|verdict| verdict.property) {
        compare_sleep_sets(world, Some(&property), bounds);
    }
    let percent = compare_sleep_sets(world, None, bounds);
    println!("{}: tried {percent}% of transitions", world.metadata().slug);
}

#[test]
#[ignore = "slow"]
fn full_searches_sleep_sets_preserve_outcomes_under_faults() {
    let faults = Bounds {
        timeouts: 1,
        drops: 1,
        duplicates: 1,
        restarts: 1,
        crashes: 1,
        faults: 1,
        ..Bounds::default()
    };
    compare_each_invariant(
        &world::<Raft>(3, &[("clients", "0"), ("persist-vote", "off")]),
        &Bounds { timeouts: 2, depth: 9, ..faults.clone() },
    );
    let shallow = Bounds { depth: 6, ..faults.clone() };
    let with_requests =
        |world: &dyn AnyWorld| Bounds { requests: default_requests(world, 2), ..shallow.clone() };
    let raft = world::<Raft>(3, &[("clients", "1")]);
    compare_each_invariant(&raft, &with_requests(&raft));
    let paxos = world::<Paxos>(3, &[("keep-promise", "off")]);
    compare_each_invariant(&paxos, &with_requests(&paxos));
    let commit = world::<TwoPhaseCommit>(3, &[("log-decision", "off")]);
    compare_each_invariant(&commit, &Bounds { depth: 40, ..with_requests(&commit) });
    let lock = world::<LeaseLock>(2, &[("fencing", "off")]);
    compare_each_invariant(&lock, &with_requests(&lock));
    let quorum = world::<QuorumRegister>(3, &[("r", "1"), ("w", "1")]);
    compare_each_invariant(&quorum, &with_requests(&quorum));
    let abd = world::<AbdRegister>(3, &[("write-back", "off")]);
    compare_each_invariant(&abd, &with_requests(&abd));
    let lww = world::<LastWriterWins>(2, &[("tie", "keep")]);
    compare_each_invariant(&lww, &with_requests(&lww));
    let link = world::<UnreliableLink>(2, &[]);
    compare_each_invariant(&link, &with_requests(&link));
}

/// This includes SWIM and gossip, which pick their peers at random.
#[test]
fn sleep_sets_preserve_outcomes_across_catalog() {
    for entry in faultline_catalog::protocols() {
        let scenario = Scenario { protocol: entry.slug.to_owned(), ..Scenario::default() };
        let world = faultline_catalog::build(&scenario).unwrap();
        let requests = default_requests(&*world, 2);
        let bounds = Bounds { requests, timeouts: 4, restarts: 1, states: 5_000, ..Bounds::default() };
        println!("{}: tried {}% of transitions", entry.slug, compare_sleep_sets(&*world, None, &bounds));
    }
}

#[test]
fn sleep_sets_preserve_deep_counterexamples() {
    let paxos: World<Paxos> = world(3, &[("learners", "0"), ("reject", "off"), ("adopt-highest", "off")]);
    let requests = requests(&paxos, &["P1: propose A", "P2: propose B"]);
    let percent =
        compare_sleep_sets(&paxos, Some("agreement"), &Bounds { timeouts: 0, requests, ..Bounds::default() });
    println!("paxos: tried {percent}% of transitions");
    assert!(percent < 60, "{percent}");
}

/// With a nonzero disk latency, each completed write is a separate step.
#[test]
fn sleep_sets_preserve_outcomes_with_slow_disks() {
    let raft = World::<Raft>::with(3, 1, &[("clients", "0"), ("disk", "5ms")]);
    compare_sleep_sets(&raft, None, &Bounds { timeouts: 1, restarts: 1, ..Bounds::default() });
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(60) })]

    #[test]
    fn reductions_preserve_outcomes_of_random_protocols(
        seed in any::<u64>(),
        nodes in 2usize..4,
        (timeouts, drops, duplicates) in (0u8..3, 0u8..2, 0u8..2),
        (restarts, crashes, faults) in (0u8..2, 0u8..2, 0u8..3),
        targets in prop::collection::vec(0u16..2, 0..2),
    ) {
        let toy = toy(seed, nodes);
        let request = |node| faultline_check::Request { node: NodeId(node), op: "go".to_owned() };
        let requests = targets.into_iter().map(request).collect();
        let bounds = Bounds { timeouts, drops, duplicates, restarts, crashes, faults, requests, depth: 6, ..Bounds::default() };
        for property in [None, Some("at-most-one-visitor"), Some("not-all-ones"), Some("few-favorites")] {
            let new_search = |symmetry| Search::new(&toy, property, Bounds { symmetry, ..bounds.clone() }).unwrap();
            let full = summarize(new_search(false));
            prop_assert_eq!(&full, &summarize(new_search(false).without_sleep_sets()));
            let reduced = summarize(new_search(true));
            prop_assert_eq!(full.steps, reduced.steps);
            prop_assert_eq!(full.levels.len(), reduced.levels.len());
        }
    }
}
