//! Tests the liveness probe.

use faultline_check::probe::{ProbeOutcome, probe};
use faultline_model::{Duration, NodeId};
use faultline_protocols::raft::Raft;
use faultline_protocols::two_phase_commit::TwoPhaseCommit;
use faultline_sim::{Action, AnyWorld};

use crate::support;
use support::{expect_safe, expect_violation, requests, world};

/// Returns a node that accepts operations, preferably a client, and one of its operations.
fn sample_request(world: &dyn AnyWorld) -> (NodeId, String) {
    let view = world.view();
    let candidates = || view.nodes.iter().filter(|node| !node.operations.is_empty());
    let target = candidates().find(|node| node.is_client).or_else(|| candidates().next()).unwrap();
    (target.node, target.operations[0].clone())
}

#[test]
fn heals_faults_before_probing() {
    let mut raft = world::<Raft>(3, &[]);
    let (client, operation) = sample_request(&raft);
    for action in [
        Action::Partition(vec![vec![NodeId(0)], vec![NodeId(1)], vec![NodeId(2)]]),
        Action::Crash(NodeId(0)),
        Action::Pause(NodeId(1)),
        Action::Hold(NodeId(2), NodeId(0)),
        Action::DiskFull(NodeId(2), true),
    ] {
        raft.apply(&action).unwrap();
    }
    let digest_before = raft.digest();
    let outcome = probe(&raft, client, &operation, Duration::secs(10));
    let ProbeOutcome::Completed { response, latency } = outcome else { panic!("{outcome:?}") };
    assert_eq!(response, "ok");
    assert!(latency < Duration::secs(5), "{latency}");
    assert_eq!(raft.digest(), digest_before, "the probe must not modify the original world");
}

#[test]
fn reports_timeout_and_rejection() {
    let raft = world::<Raft>(3, &[]);
    let (client, operation) = sample_request(&raft);
    // The cluster has no leader until the first election timeout.
    assert_eq!(probe(&raft, client, &operation, Duration::millis(20)), ProbeOutcome::TimedOut);
    assert!(matches!(probe(&raft, client, "dance", Duration::secs(1)), ProbeOutcome::Rejected(_)));
}

/// The search finds a state in which two-phase commit blocks on a crashed coordinator. A new transaction
/// completes once the probe restarts the coordinator.
#[test]
fn blocked_commit_recovers_after_healing() {
    let commit = world::<TwoPhaseCommit>(3, &[]);
    let (coordinator, operation) = sample_request(&commit);
    let transfer = requests(&commit, &[&format!("{}: {operation}", commit.cast().name(coordinator))]);
    let bounds =
        faultline_check::Bounds { timeouts: 0, crashes: 1, requests: transfer, ..Default::default() };
    let blocked = expect_violation(&commit, "non-blocking", bounds.clone());
    let mut blocked_world = commit.fork();
    for action in &blocked.actions {
        blocked_world.apply(action).unwrap();
    }
    let outcome = probe(blocked_world.as_ref(), coordinator, &operation, Duration::secs(60));
    assert!(matches!(outcome, ProbeOutcome::Completed { .. }), "{outcome:?}");
    expect_safe(&commit, Some("non-blocking"), faultline_check::Bounds { crashes: 0, ..bounds });
}
