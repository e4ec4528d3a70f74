//! Terms and leader election (Raft §5.1, §5.2).

use crate::raft_harness;

use faultline_model::{Duration, SortedSet};
use faultline_protocols::raft::{Durable, Log, RaftParams, Role, Timer};
use raft_harness::*;

// Terms (§5.1)

#[test]
fn adopts_higher_term() {
    for msg in [
        request_vote(7, 0, 0),
        vote(7, false),
        append(7, (0, 0), &[], 0),
        append_success(7, 0),
        append_failure(7, 3, None),
    ] {
        let mut harness = Harness::follower(3, 2, Log::default());
        harness.receive(S2, msg.clone());
        assert_eq!(harness.server().current_term, 7, "{msg:?}");
        let disk = harness.disk.as_ref().expect("state should be persisted");
        assert_eq!(disk.current_term, 7, "the new term must be on disk: {msg:?}");
    }
}

#[test]
fn candidate_steps_down_on_higher_term() {
    let mut harness = Harness::new(5);
    harness.fire(Timer::Election);
    assert_eq!(harness.role(), Role::Candidate);
    harness.receive(S2, vote(3, false));
    assert_eq!((harness.role(), harness.server().current_term), (Role::Follower, 3));
    assert_eq!(harness.rule, "step-down");
    assert!(harness.server().votes.is_empty());
}

#[test]
fn leader_steps_down_on_higher_term() {
    for msg in
        [request_vote(9, 0, 0), append_success(9, 0), append_failure(9, 0, None), append(9, (0, 0), &[], 0)]
    {
        let mut harness = Harness::leader(3, 2, log(&[1]));
        assert!(harness.armed(Timer::Heartbeat).is_some());
        harness.receive(S3, msg.clone());
        assert_eq!(harness.role(), Role::Follower, "{msg:?}");
        assert_eq!(harness.armed(Timer::Heartbeat), None, "{msg:?}");
        assert!(harness.armed(Timer::Election).is_some(), "{msg:?}");
        assert!(harness.server().next_index.is_empty() && harness.server().match_index.is_empty());
    }
}

#[test]
fn rejects_stale_term() {
    let mut harness = Harness::follower(3, 5, log(&[1]));
    assert!(!harness.grants_vote(S2, request_vote(4, 9, 4)));
    assert_eq!(harness.rule, "reject-stale-term");
    let reply = harness.reply_to(S2, append(4, (1, 1), &[4], 1));
    assert_eq!(reply, append_failure(5, 1, None));
    assert_eq!(harness.terms(), [1]);
    assert_eq!(harness.server().leader, None);
}

#[test]
fn stale_request_does_not_reset_election_timer() {
    let mut harness = Harness::follower(3, 5, Log::default());
    let before = harness.armed(Timer::Election);
    harness.timers.clear();
    harness.receive(S2, append(4, (0, 0), &[], 0));
    harness.receive(S2, request_vote(4, 0, 0));
    assert!(before.is_some());
    assert_eq!(harness.armed(Timer::Election), None, "a stale request reset the election timer");
}

// Elections (§5.2)

#[test]
fn starts_as_follower() {
    let harness = Harness::new(5);
    assert_eq!((harness.role(), harness.server().current_term), (Role::Follower, 0));
    assert!(harness.armed(Timer::Election).is_some());
    let disk = Durable { current_term: 4, voted_for: Some(S1), ..Durable::default() };
    let restarted = Harness::with(5, RaftParams::default(), Some(disk));
    assert_eq!((restarted.role(), restarted.server().current_term), (Role::Follower, 4));
    assert_eq!(restarted.rule, "persist-vote");
}

#[test]
fn election_timeout_starts_election() {
    let mut harness = Harness::follower(5, 2, log(&[1, 2]));
    let sent = harness.fire(Timer::Election).to_vec();
    let request = request_vote(3, 2, 2);
    assert_eq!(sent, [S2, S3, S4, S5].map(|peer| (peer, request.clone())));
    assert_eq!(harness.role(), Role::Candidate);
    assert_eq!(harness.server().voted_for, Some(S1));
    let disk = harness.disk.as_ref().expect("state should be persisted");
    assert_eq!((disk.current_term, disk.voted_for), (3, Some(S1)));
    assert!(harness.armed(Timer::Election).is_some());
}

#[test]
fn requests_votes_while_persisting_own_vote() {
    let mut harness = Harness::new(3);
    harness.slow_disk = true;
    assert_eq!(harness.fire(Timer::Election).len(), 2);
    assert!(harness.server().votes.is_empty(), "its own vote must not count until it is durable");
    harness.receive(S2, vote(1, true));
    harness.receive(S3, vote(1, true));
    assert_eq!(harness.role(), Role::Candidate, "it has a majority, but its own term isn't durable");
    harness.sync();
    assert_eq!(harness.role(), Role::Leader);
}

#[test]
fn ignores_own_vote_from_earlier_term() {
    let mut harness = Harness::new(3);
    harness.slow_disk = true;
    harness.fire(Timer::Election);
    harness.fire(Timer::Election);
    harness.receive(S2, vote(2, true));
    harness.sync();
    assert_eq!(harness.role(), Role::Candidate, "term 1 is on disk, but term 2 isn't");
    harness.sync();
    assert_eq!(harness.role(), Role::Leader);
}

#[test]
fn wins_with_majority_of_cluster() {
    for (servers, needed) in [(1, 0), (2, 1), (3, 1), (4, 2), (5, 2), (7, 3), (9, 4)] {
        let mut harness = Harness::new(servers);
        harness.fire(Timer::Election);
        for peer in 1..=needed {
            assert_eq!(harness.role(), Role::Candidate, "{servers} servers, {} peer votes", peer - 1);
            harness.receive(faultline_model::NodeId(peer), vote(1, true));
        }
        assert_eq!(harness.role(), Role::Leader, "{servers} servers");
    }
}

#[test]
fn counts_duplicate_votes_once() {
    let mut harness = Harness::new(5);
    harness.fire(Timer::Election);
    for _ in 0..4 {
        harness.receive(S2, vote(1, true));
    }
    assert_eq!(harness.role(), Role::Candidate);
    assert_eq!(harness.server().votes, SortedSet::from([S1, S2]));
}

#[test]
fn ignores_denied_and_stale_votes() {
    let mut harness = Harness::new(3);
    harness.fire(Timer::Election);
    harness.fire(Timer::Election);
    harness.receive(S2, vote(2, false));
    assert_eq!(harness.rule, "vote-denied");
    harness.receive(S2, vote(1, true));
    assert_eq!(harness.rule, "ignore-stale-reply");
    assert_eq!(harness.role(), Role::Candidate);
    harness.receive(S2, vote(2, true));
    assert_eq!(harness.role(), Role::Leader);
    harness.receive(S3, vote(2, true));
    assert_eq!(harness.rule, "election-over");
}

#[test]
fn votes_for_one_candidate_per_term() {
    let mut harness = Harness::new(3);
    assert!(harness.grants_vote(S2, request_vote(1, 0, 0)));
    assert_eq!(harness.rule, "grant-vote");
    assert!(!harness.grants_vote(S3, request_vote(1, 0, 0)));
    assert_eq!(harness.rule, "one-vote-per-term");
    assert!(harness.grants_vote(S2, request_vote(1, 0, 0)), "a retry from the same candidate should succeed");
}

#[test]
fn new_term_resets_vote() {
    let mut harness = Harness::new(3);
    assert!(harness.grants_vote(S2, request_vote(1, 0, 0)));
    assert!(harness.grants_vote(S3, request_vote(2, 0, 0)));
    harness.receive(S2, append(3, (0, 0), &[], 0));
    assert_eq!(harness.server().voted_for, None);
}

#[test]
fn new_leader_sends_heartbeats() {
    let mut harness = Harness::follower(5, 1, log(&[1]));
    harness.fire(Timer::Election);
    harness.receive(S2, vote(2, true));
    let sent = harness.receive(S3, vote(2, true)).to_vec();
    let heartbeat = append(2, (1, 1), &[], 0);
    assert_eq!(sent, [S2, S3, S4, S5].map(|peer| (peer, heartbeat.clone())));
    assert_eq!(harness.rule, "win-election");
    assert_eq!(harness.armed(Timer::Heartbeat), Some(Duration::millis(50)));
    assert_eq!(harness.armed(Timer::Election), None);
}

#[test]
fn leader_sends_periodic_heartbeats() {
    let mut harness = Harness::leader(3, 1, Log::default());
    let sent = harness.fire(Timer::Heartbeat).to_vec();
    assert_eq!(sent, [S2, S3].map(|peer| (peer, append(1, (0, 0), &[], 0))));
    assert_eq!(harness.armed(Timer::Heartbeat), Some(Duration::millis(50)));
}

#[test]
fn candidate_follows_leader_of_same_term() {
    let mut harness = Harness::new(5);
    harness.fire(Timer::Election);
    assert_eq!(harness.reply_to(S4, append(1, (0, 0), &[], 0)), append_success(1, 0));
    assert_eq!((harness.role(), harness.server().leader), (Role::Follower, Some(S4)));
    harness.receive(S2, vote(1, true));
    harness.receive(S3, vote(1, true));
    assert_eq!(harness.role(), Role::Follower, "late votes must not elect a follower");
}

#[test]
fn candidate_rejects_leader_of_earlier_term() {
    let mut harness = Harness::follower(5, 4, Log::default());
    harness.fire(Timer::Election);
    assert_eq!(harness.reply_to(S4, append(4, (0, 0), &[], 0)), append_failure(5, 0, None));
    assert_eq!(harness.role(), Role::Candidate);
}

#[test]
fn candidate_restarts_election_on_timeout() {
    let mut harness = Harness::new(5);
    harness.fire(Timer::Election);
    harness.receive(S2, vote(1, true));
    harness.fire(Timer::Election);
    assert_eq!(harness.rule, "restart-election");
    assert_eq!((harness.role(), harness.server().current_term), (Role::Candidate, 2));
    assert_eq!(harness.server().votes, SortedSet::from([S1]));
}

#[test]
fn election_timeouts_are_randomized() {
    let mut buckets = SortedSet::new();
    let mut harness = Harness::new(5);
    for _ in 0..2_000 {
        harness.receive(S2, append(1, (0, 0), &[], 0));
        let timeout = harness.armed(Timer::Election).expect("timer should be set");
        assert!((Duration::millis(150)..=Duration::millis(300)).contains(&timeout), "{timeout}");
        buckets.insert(timeout.0 / 10_000);
    }
    assert!(buckets.len() >= 15, "timeouts should cover the whole range: {buckets:?}");
    let first_timeout = |seed| {
        Harness::seeded(seed, 5, RaftParams::default(), None)
            .armed(Timer::Election)
            .expect("timer should be set")
    };
    assert_ne!(first_timeout(1), first_timeout(2));
    assert_eq!(first_timeout(1), first_timeout(1));
}

#[test]
fn valid_requests_reset_election_timer() {
    let mut harness = Harness::new(3);
    for msg in [append(1, (0, 0), &[], 0), append(1, (5, 1), &[], 0), request_vote(2, 0, 0)] {
        harness.timers.clear();
        harness.receive(S2, msg.clone());
        assert!(harness.armed(Timer::Election).is_some(), "{msg:?}");
    }
    harness.timers.clear();
    harness.receive(S3, request_vote(2, 0, 0));
    assert_eq!(harness.armed(Timer::Election), None, "denying a vote must not reset the timer");
}
