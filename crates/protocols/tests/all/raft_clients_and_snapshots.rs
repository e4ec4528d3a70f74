//! Log compaction and client interaction (Raft §7, §8).

use crate::raft_harness;

use std::sync::Arc;

use faultline_model::NodeId;
use faultline_protocols::raft::{
    Durable, InstallSnapshot, InstallSnapshotReply, Log, Msg, Outcome, RaftParams, Request, Response, Ret,
    Snapshot, StateMachine, Timer,
};
use raft_harness::*;

// Snapshots (§7)

fn snapshot_params(threshold: u64) -> RaftParams {
    RaftParams { snapshot_after: threshold, ..RaftParams::default() }
}

fn snapshot(index: u64, term: u64, x: &str) -> Arc<Snapshot> {
    let mut machine = StateMachine::default();
    machine.store.insert("x".into(), x.into());
    Arc::new(Snapshot { last_included_index: index, last_included_term: term, machine, members: None })
}

fn install_snapshot(term: u64, snapshot: &Arc<Snapshot>) -> Msg {
    Msg::InstallSnapshot(InstallSnapshot { term, snapshot: Arc::clone(snapshot) })
}

fn snapshot_reply(term: u64, last_included_index: u64) -> Msg {
    Msg::InstallSnapshotReply(InstallSnapshotReply { term, last_included_index })
}

/// Builds a follower with six entries, the first four of which have been compacted.
fn compacted_follower() -> Harness {
    let disk = Durable { current_term: 2, log: log(&[1, 1, 1, 2, 2, 2]), ..Durable::default() };
    let mut harness = Harness::with(3, snapshot_params(3), Some(disk));
    harness.receive(S2, append(2, (6, 2), &[], 4));
    harness.receive(S2, append(2, (6, 2), &[], 5));
    harness
}

#[test]
fn snapshot_covers_only_committed_entries() {
    let harness = compacted_follower();
    let server = harness.server();
    let snapshot = server.snapshot.as_ref().expect("snapshot should exist");
    assert_eq!((snapshot.last_included_index, snapshot.last_included_term), (4, 2));
    assert_eq!(&*snapshot.machine.store["x"], "2.4", "snapshot should reflect entry 4, not entry 5");
    assert_eq!((server.log.base_index(), server.log.last_index()), (4, 6));
    assert_eq!((server.last_applied, server.commit_index), (5, 5));
    let disk = harness.disk.as_ref().expect("state should be persisted");
    assert_eq!((&disk.log, &disk.snapshot), (&server.log, &server.snapshot));
}

#[test]
fn restarts_from_snapshot() {
    let restarted = compacted_follower().restart();
    let server = restarted.server();
    assert_eq!((server.last_applied, server.commit_index), (4, 4));
    assert_eq!(&*server.machine.store["x"], "2.4");
    assert_eq!(terms(&server.log), [2, 2]);
}

#[test]
fn consistency_check_uses_snapshot_index_and_term() {
    let mut harness = compacted_follower();
    assert_eq!(harness.reply_to(S2, append(2, (4, 2), &[2, 2, 2], 5)), append_success(2, 7));
    assert_eq!(harness.reply_to(S2, append(2, (2, 1), &[1, 2, 2], 5)), append_success(2, 5));
    assert_eq!(harness.rule, "duplicate-entries", "compacted entries are committed, so they match");
    assert_eq!(harness.server().log.last_index(), 7);
}

#[test]
fn leader_sends_snapshot_for_compacted_entries() {
    let disk = Durable { current_term: 1, ..Durable::default() };
    let mut harness = Harness::with(3, snapshot_params(2), Some(disk));
    harness.fire(Timer::Election);
    harness.receive(S2, vote(2, true));
    for op in 1..=4 {
        harness.request(op, &format!("write x={op}"));
        harness.receive(S2, append_success(2, u64::from(op)));
    }
    assert_eq!(harness.server().log.base_index(), 2);
    let sent = harness.fire(Timer::Heartbeat).to_vec();
    let (to, Msg::InstallSnapshot(sent)) = &sent[1] else { panic!("{sent:?}") };
    assert_eq!((*to, sent.term, sent.snapshot.last_included_index), (S3, 2, 2));
    let next = harness.receive(S3, snapshot_reply(2, 2)).to_vec();
    let [(S3, Msg::AppendEntries(next))] = &next[..] else { panic!("{next:?}") };
    assert_eq!((next.prev_log_index, next.entries.len()), (2, 2));
    assert_eq!(harness.server().match_index[&S3], 2);
}

#[test]
fn newer_snapshot_replaces_entire_log() {
    for follower_terms in [&[][..], &[1, 1], &[1, 1, 1, 1, 1, 1, 1]] {
        let mut harness = Harness::follower(3, 2, log(follower_terms));
        assert_eq!(harness.reply_to(S2, install_snapshot(2, &snapshot(5, 2, "5"))), snapshot_reply(2, 5));
        assert_eq!(harness.rule, "install-snapshot");
        let server = harness.server();
        assert_eq!((server.log.base_index(), server.log.last_index(), server.log.last_term()), (5, 5, 2));
        assert_eq!((server.last_applied, server.commit_index), (5, 5));
        assert_eq!(&*server.machine.store["x"], "5");
        assert_eq!(harness.restart().server().last_applied, 5);
    }
}

#[test]
fn prefix_snapshot_retains_later_entries() {
    let mut harness = Harness::follower(3, 2, log(&[1, 1, 2, 2]));
    harness.receive(S2, append(2, (4, 2), &[], 4));
    assert_eq!(harness.reply_to(S2, install_snapshot(2, &snapshot(2, 1, "1.2"))), snapshot_reply(2, 2));
    assert_eq!(harness.rule, "snapshot-prefix");
    let server = harness.server();
    assert_eq!((server.log.base_index(), server.log.last_index()), (2, 4));
    assert_eq!((server.last_applied, &*server.machine.store["x"]), (4, "2.4"), "state must not roll back");
}

#[test]
fn ignores_old_and_stale_term_snapshots() {
    let mut harness = compacted_follower();
    let before = harness.server().log.clone();
    assert_eq!(harness.reply_to(S2, install_snapshot(2, &snapshot(3, 1, "old"))), snapshot_reply(2, 3));
    assert_eq!(harness.rule, "ignore-old-snapshot");
    assert_eq!(harness.reply_to(S2, install_snapshot(1, &snapshot(9, 1, "stale"))), snapshot_reply(2, 0));
    assert_eq!(harness.rule, "reject-stale-term");
    assert_eq!(harness.server().log, before);
    assert_eq!(&*harness.server().machine.store["x"], "2.5");
}

#[test]
fn persists_snapshot_before_replying() {
    let mut harness = Harness::follower(3, 2, Log::default());
    harness.slow_disk = true;
    assert!(harness.receive(S2, install_snapshot(2, &snapshot(5, 2, "5"))).is_empty());
    assert_eq!(harness.sync().to_vec(), [(S2, snapshot_reply(2, 5))]);
}

// Client requests (§8)

fn request(serial: u32, op: &str) -> Msg {
    Msg::Request(Request { serial, op: op.parse().expect("operation should parse") })
}

fn response(serial: u32, ret: Ret) -> Msg {
    Msg::Response(Response { serial, outcome: Outcome::Done(ret) })
}

fn not_leader(serial: u32, hint: Option<NodeId>) -> Msg {
    Msg::Response(Response { serial, outcome: Outcome::NotLeader(hint) })
}

#[test]
fn follower_redirects_to_known_leader() {
    let mut harness = Harness::new(3);
    let client = harness.client(1);
    assert_eq!(harness.reply_to(client, request(1, "write x=1")), not_leader(1, None));
    harness.receive(S3, append(1, (0, 0), &[], 0));
    assert_eq!(harness.reply_to(client, request(1, "write x=1")), not_leader(1, Some(S3)));
    harness.receive(S2, request_vote(2, 0, 0));
    assert_eq!(harness.reply_to(client, request(1, "write x=1")), not_leader(1, None));
    assert_eq!(harness.terms(), [] as [u64; 0]);
    harness.request(9, "read x");
    assert_eq!(harness.replies, [(faultline_model::OpId(9), Ret::NotLeader)]);
}

#[test]
fn duplicate_request_returns_saved_result() {
    let mut harness = Harness::leader(3, 1, Log::default());
    let client = harness.client(1);
    harness.receive(client, request(1, "write x=1"));
    harness.receive(client, request(2, "cas x 1 2"));
    let sent = harness.receive(S2, append_success(1, 2)).to_vec();
    assert_eq!(sent, [(client, response(1, Ret::Ok)), (client, response(2, Ret::Ok))]);
    let last_index = harness.server().log.last_index();
    assert_eq!(harness.reply_to(client, request(2, "cas x 1 2")), response(2, Ret::Ok));
    assert_eq!(harness.rule, "duplicate-request");
    assert_eq!(harness.server().log.last_index(), last_index);
}

#[test]
fn retry_at_new_leader_executes_once() {
    let mut harness = Harness::follower(3, 1, Log::default());
    let client = harness.client(1);
    let mut old_leader = Harness::leader(3, 1, Log::default());
    old_leader.receive(client, request(1, "write x=0"));
    old_leader.receive(client, request(2, "cas x 0 1"));
    let [(_, Msg::AppendEntries(entries)), _] = old_leader.fire(Timer::Heartbeat) else {
        panic!("expected two heartbeats")
    };
    harness.receive(S2, Msg::AppendEntries(entries.clone()));
    harness.fire(Timer::Election);
    harness.receive(S3, vote(2, true));
    harness.receive(client, request(2, "cas x 0 1"));
    assert_eq!(harness.terms(), [1, 1, 2], "the new leader can't know that the original was committed");
    let sent = harness.receive(S3, append_success(2, 3)).to_vec();
    assert_eq!(sent, [(client, response(2, Ret::Ok))], "a second execution would have failed");
    assert_eq!(&*harness.server().machine.store["x"], "1");
}

#[test]
fn retry_at_same_leader_appends_nothing() {
    let mut harness = Harness::leader(3, 1, Log::default());
    let client = harness.client(1);
    harness.receive(client, request(1, "write x=1"));
    assert!(harness.receive(client, request(1, "write x=1")).is_empty());
    assert_eq!(harness.rule, "request-in-progress");
    assert_eq!(harness.terms(), [1]);
}

#[test]
fn snapshot_includes_sessions() {
    let mut harness = Harness::leader_with(3, 1, Log::default(), snapshot_params(1));
    let client = harness.client(1);
    harness.receive(client, request(5, "write x=1"));
    harness.receive(S2, append_success(1, 1));
    harness.receive(client, request(6, "write x=2"));
    harness.receive(S2, append_success(1, 2));
    let restarted = harness.restart();
    assert_eq!(restarted.server().log.base_index(), 1);
    assert_eq!(restarted.server().machine.sessions[&client].serial, 5);
}

#[test]
fn deposed_leader_drops_pending_requests() {
    let mut harness = Harness::leader(3, 1, Log::default());
    let client = harness.client(1);
    harness.receive(client, request(1, "write x=1"));
    let sent = harness.receive(S2, append(2, (1, 1), &[], 1)).to_vec();
    assert_eq!(sent, [(S2, append_success(2, 1))], "only the new leader should respond to the client");
    assert!(harness.server().pending_requests.is_empty());
}
