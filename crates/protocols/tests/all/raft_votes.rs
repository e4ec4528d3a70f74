//! The election restriction and vote persistence (Raft §5.4.1, §5.5, Fig. 2).

use crate::raft_harness;

use faultline_protocols::raft::{Durable, RaftParams, Role};
use raft_harness::*;

// Election restriction (§5.4.1)

#[test]
fn denies_vote_to_less_up_to_date_log() {
    let cases: [(&[u64], (u64, u64), bool); 8] = [
        (&[], (0, 0), true),
        (&[1, 1], (2, 1), true),
        (&[1, 1], (3, 1), true),
        (&[1, 1], (1, 1), false),
        (&[1, 1, 1], (1, 2), true),
        (&[1, 2], (5, 1), false),
        (&[1, 2], (2, 2), true),
        (&[1], (0, 0), false),
    ];
    for (voter_terms, (last_index, last_term), expected) in cases {
        let mut harness = Harness::follower(3, 2, log(voter_terms));
        let actual = harness.grants_vote(S2, request_vote(3, last_index, last_term));
        assert_eq!(
            actual, expected,
            "voter {voter_terms:?}, candidate at index {last_index}, term {last_term}"
        );
        if !expected {
            assert_eq!(harness.rule, "up-to-date");
            assert_eq!(harness.server().voted_for, None);
            assert_eq!(harness.disk.as_ref().map(|disk| disk.current_term), Some(3));
            assert_eq!(harness.server().current_term, 3, "the term should still be adopted");
        }
    }
}

#[test]
fn grants_vote_to_shorter_log_when_rule_is_off() {
    let params = RaftParams { up_to_date: false, ..RaftParams::default() };
    let disk = Durable { current_term: 2, log: log(&[1, 2]), ..Durable::default() };
    let mut harness = Harness::with(3, params, Some(disk));
    assert!(harness.grants_vote(S2, request_vote(3, 0, 0)));
}

// Persistent state (Fig. 2, §5.5)

#[test]
fn persists_vote_before_replying() {
    let mut harness = Harness::new(3);
    harness.slow_disk = true;
    assert!(harness.receive(S2, request_vote(1, 0, 0)).is_empty());
    assert_eq!(harness.disk, None);
    let sent = harness.sync().to_vec();
    assert_eq!(sent, [(S2, vote(1, true))]);
    let mut restarted = harness.restart();
    assert!(!restarted.grants_vote(S3, request_vote(1, 0, 0)), "the vote should survive a restart");
}

#[test]
fn persists_vote_when_term_is_unchanged() {
    let mut harness = Harness::new(3);
    harness.receive(S2, append(1, (0, 0), &[], 0));
    assert_eq!(harness.disk.as_ref().map(|disk| (disk.current_term, disk.voted_for)), Some((1, None)));
    assert!(harness.grants_vote(S3, request_vote(1, 0, 0)));
    assert!(!harness.restart().grants_vote(S2, request_vote(1, 0, 0)));
}

#[test]
fn repeated_grant_waits_for_pending_write() {
    let mut harness = Harness::new(3);
    harness.slow_disk = true;
    harness.receive(S2, request_vote(1, 0, 0));
    assert!(harness.receive(S2, request_vote(1, 0, 0)).is_empty(), "the vote isn't durable yet");
    assert_eq!(harness.sync().len(), 2);
}

#[test]
fn votes_twice_after_restart_when_rule_is_off() {
    let params = RaftParams { persist_vote: false, ..RaftParams::default() };
    let mut harness = Harness::with(3, params, None);
    assert!(harness.grants_vote(S2, request_vote(1, 0, 0)));
    let mut restarted = harness.restart();
    assert_eq!(restarted.rule, "forget-vote");
    assert_eq!(restarted.server().current_term, 1, "the term is still durable");
    assert!(restarted.grants_vote(S3, request_vote(1, 0, 0)));
}

#[test]
fn leader_restarts_as_follower_with_log() {
    let mut harness = Harness::leader(3, 2, log(&[1]));
    harness.request(1, "write x=1");
    let restarted = harness.restart();
    assert_eq!((restarted.role(), restarted.terms()), (Role::Follower, vec![1, 2]));
    assert_eq!(restarted.server().commit_index, 0, "commitIndex is volatile");
}
