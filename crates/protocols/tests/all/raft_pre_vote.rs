//! Pre-Vote (Raft dissertation §9.6).

use crate::raft_harness;

use faultline_model::Time;
use faultline_protocols::raft::{Durable, Log, Msg, RaftParams, RequestVote, RequestVoteReply, Role, Timer};
use raft_harness::*;

fn pre_vote_params() -> RaftParams {
    RaftParams { pre_vote: true, ..RaftParams::default() }
}

fn pre_vote(term: u64, last_log_index: u64, last_log_term: u64) -> Msg {
    Msg::PreVote(RequestVote { term, last_log_index, last_log_term, is_transfer: false })
}

fn pre_vote_reply(term: u64, vote_granted: bool) -> Msg {
    Msg::PreVoteReply(RequestVoteReply { term, vote_granted })
}

#[test]
fn increments_term_only_after_pre_vote_majority() {
    let mut harness = Harness::with(5, pre_vote_params(), None);
    let sent = harness.fire(Timer::Election).to_vec();
    assert_eq!(sent, [S2, S3, S4, S5].map(|peer| (peer, pre_vote(1, 0, 0))));
    assert_eq!((harness.role(), harness.server().current_term), (Role::PreCandidate, 0));
    assert_eq!(harness.disk, None, "a pre-vote must not write to disk");
    harness.fire(Timer::Election);
    assert_eq!(harness.server().current_term, 0, "retrying must not increment the term");
    harness.receive(S2, pre_vote_reply(1, true));
    assert_eq!(harness.role(), Role::PreCandidate);
    harness.receive(S3, pre_vote_reply(1, true));
    assert_eq!((harness.role(), harness.server().current_term), (Role::Candidate, 1));
}

#[test]
fn denies_pre_vote_while_leader_is_active() {
    let mut harness = Harness::with(3, pre_vote_params(), None);
    harness.receive(S2, append(1, (0, 0), &[], 0));
    harness.now = Time(149_999);
    assert!(!harness.grants_vote(S3, pre_vote(2, 0, 0)));
    assert_eq!(harness.rule, "leader-alive");
    harness.now = Time(150_000);
    assert!(harness.grants_vote(S3, pre_vote(2, 0, 0)));
    assert_eq!(harness.server().current_term, 1, "a pre-vote must not change the term");
    assert_eq!(harness.server().voted_for, None);
    assert!(
        !Harness::leader_with(3, 2, Log::default(), pre_vote_params()).grants_vote(S3, pre_vote(3, 0, 0))
    );
}

#[test]
fn denies_pre_vote_for_stale_log_or_term() {
    let disk = Durable { current_term: 3, voted_for: Some(S2), log: log(&[1, 2]), ..Durable::default() };
    let mut harness = Harness::with(3, pre_vote_params(), Some(disk));
    assert!(!harness.grants_vote(S3, pre_vote(4, 1, 1)), "shorter log");
    assert!(!harness.grants_vote(S3, pre_vote(2, 2, 2)), "old term");
    assert!(!harness.grants_vote(S3, pre_vote(3, 2, 2)), "already voted for S2");
    assert!(harness.grants_vote(S2, pre_vote(3, 2, 2)));
    assert_eq!(harness.reply_to(S3, pre_vote(4, 2, 2)), pre_vote_reply(4, true));
}

#[test]
fn pre_candidate_reverts_on_heartbeat() {
    let mut harness = Harness::with(3, pre_vote_params(), None);
    harness.receive(S2, append(1, (0, 0), &[], 0));
    harness.fire(Timer::Election);
    assert_eq!(harness.role(), Role::PreCandidate);
    harness.receive(S2, append(1, (0, 0), &[], 0));
    assert_eq!((harness.role(), harness.server().current_term), (Role::Follower, 1));
    harness.receive(S3, pre_vote_reply(2, true));
    assert_eq!(harness.role(), Role::Follower);
}

#[test]
fn pre_candidate_reverts_after_granting_vote() {
    let mut harness = Harness::with(3, pre_vote_params(), None);
    harness.receive(S2, append(1, (0, 0), &[], 0));
    harness.fire(Timer::Election);
    assert!(harness.grants_vote(S3, request_vote(1, 0, 0)));
    assert_eq!(harness.role(), Role::Follower);
    harness.receive(S2, pre_vote_reply(2, true));
    assert_eq!((harness.role(), harness.server().current_term), (Role::Follower, 1));
    assert_eq!(harness.rule, "election-over");
}

#[test]
fn ignores_pre_vote_for_past_term() {
    let mut harness = Harness::with(3, pre_vote_params(), None);
    harness.fire(Timer::Election);
    harness.receive(S2, append(3, (0, 0), &[], 0));
    harness.fire(Timer::Election);
    harness.receive(S3, pre_vote_reply(1, true));
    assert_eq!(harness.rule, "ignore-stale-reply");
    assert_eq!((harness.role(), harness.server().current_term), (Role::PreCandidate, 3));
    harness.receive(S3, pre_vote_reply(4, true));
    assert_eq!((harness.role(), harness.server().current_term), (Role::Candidate, 4));
}
