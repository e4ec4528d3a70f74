//! Hashing with server IDs permuted, for the model checker's symmetry reduction.

use std::hash::Hash;
use std::sync::Arc;

use faultline_model::prelude::*;
use faultline_model::{Renamed, Renaming, StableHasher, renamed, sort};

use super::properties::{Commit, Divergence, DuplicateLeaders, ElectedLeader, MissingEntry};
use super::{
    AppendEntries, AppendEntriesReply, Client, Command, Confirm, Departed, Durable, Entry, FindLeader, Ghost,
    Halted, InstallSnapshot, InstallSnapshotReply, LeaderNotice, LeadershipTransfer, Lease, Log, Membership,
    Msg, Op, Outcome, PendingRead, Pipeline, Raft, Request, RequestId, RequestVote, RequestVoteReply,
    Response, Ret, Role, SentAt, Server, ServerList, ServerName, Session, Snapshot, StateMachine, TimeoutNow,
    Timer,
};
use crate::display_only::DisplayOnly;

renamed!(nameless Role, Timer, Ret, Session, Halted, AppendEntriesReply, SentAt, LeaderNotice, FindLeader, Pipeline);
renamed!(nameless RequestVote, RequestVoteReply, InstallSnapshotReply, Confirm, TimeoutNow, Departed);
renamed!(nameless DisplayOnly<Option<Arc<(u64, Vec<Entry>)>>>, DisplayOnly<Option<Arc<(Op, Ret)>>>);
renamed!(struct Lease { start, acknowledged });
renamed!(struct Request { serial, op });
renamed!(struct LeadershipTransfer { target, request_id, timeout_now_sent });
renamed!(struct Membership { index, servers, old, learners });
renamed!(struct RequestId { client, serial });
renamed!(struct PendingRead { request_id, register, index, confirmed_by });
renamed!(struct Entry { term, command });
renamed!(struct StateMachine { store, sessions });
renamed!(struct Snapshot { last_included_index, last_included_term, machine, members });
renamed!(struct AppendEntries { term, prev_log_index, prev_log_term, entries, leader_commit, sent_at });
renamed!(struct InstallSnapshot { term, snapshot });
renamed!(struct Response { serial, outcome });
renamed! { enum Outcome { Done(result), NotLeader(leader) } }
renamed! {
    enum Msg {
        RequestVote(it), RequestVoteReply(it), PreVote(it), PreVoteReply(it), AppendEntries(it), AppendEntriesReply(it),
        InstallSnapshot(it), InstallSnapshotReply(it), Request(it), Response(it), Confirm(it), ConfirmReply(it),
        TimeoutNow(it), Departed(it), LeaderNotice(it), FindLeader(it),
    }
}
renamed!(struct Client { pending, target, queue, pipeline, completed });
renamed! { enum Raft { Server(server), Client(client), Halted(halted) } }
renamed!(struct ElectedLeader { leader, log });
renamed!(struct DuplicateLeaders { term, first, second });
renamed!(struct Commit { last_index, term, leader });
renamed!(struct Divergence { index, first, second });
renamed!(struct MissingEntry { index, committed_in, committed_by, leader, term });
renamed!(struct Durable { current_term, voted_for, log, snapshot, boot_as_leader, damaged_entry, committed_removal });
renamed!(struct Server {
    role, current_term, voted_for, log, commit_index, last_applied, leader, votes, next_index, match_index,
    machine, snapshot, last_leader_contact, pending_requests, pending_reads, recently_active, transfer, members, committed_removal, departed, boot_last_index,
    lease, overwritten
});

impl Renamed for Op {
    fn hash_renamed(&self, renaming: &Renaming, hasher: &mut StableHasher) {
        std::mem::discriminant(self).hash(hasher);
        match self {
            Op::Transfer(ServerName(server))
            | Op::Add(ServerName(server))
            | Op::Remove(ServerName(server))
            | Op::Learn(ServerName(server)) => server.hash_renamed(renaming, hasher),
            Op::Configure(ServerList(servers)) => {
                servers.iter().for_each(|ServerName(server)| server.hash_renamed(renaming, hasher));
            }
            Op::WriteAt(ServerName(server), key, value) => {
                server.hash_renamed(renaming, hasher);
                (key, value).hash(hasher);
            }
            Op::Write(..) | Op::Read(_) | Op::Cas(..) | Op::Append(..) => self.hash(hasher),
        }
    }
}

impl Renamed for Command {
    fn hash_renamed(&self, renaming: &Renaming, hasher: &mut StableHasher) {
        let Command::Execute(op, id) = self else {
            return false.hash(hasher);
        };
        op.hash_renamed(renaming, hasher);
        id.hash_renamed(renaming, hasher);
    }
}

impl Renamed for Log {
    fn hash_renamed(&self, renaming: &Renaming, hasher: &mut StableHasher) {
        let base = self.base_index();
        (base, self.term(base), self.last_index()).hash(hasher);
        self.iter().for_each(|(_, entry)| entry.hash_renamed(renaming, hasher));
    }
}

impl Renamed for Ghost {
    fn hash_renamed(&self, renaming: &Renaming, hasher: &mut StableHasher) {
        let Ghost { leaders, duplicate_leaders, committed_log, commits, divergence, missing_entry, applied } =
            self;
        leaders.hash_renamed(renaming, hasher);
        duplicate_leaders.hash_renamed(renaming, hasher);
        committed_log.hash_renamed(renaming, hasher);
        commits.hash_renamed(renaming, hasher);
        divergence.hash_renamed(renaming, hasher);
        missing_entry.hash_renamed(renaming, hasher);
        // `applied` has an element for every server, because each is recorded when it boots.
        let mut by_node: Vec<(NodeId, u64)> = (0..)
            .map(NodeId)
            .zip(applied.iter().copied())
            .map(|(node, index)| (renaming.apply(node), index))
            .collect();
        sort(&mut by_node);
        by_node.hash(hasher);
    }
}
