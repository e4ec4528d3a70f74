//! Raft: a replicated log managed by a strong leader (Ongaro and Ousterhout, *In Search of an Understandable
//! Consensus Algorithm (Extended Version)*, 2014).
//!
//! Start with `server`, which is Fig. 2 of the paper and can be read beside it. It keeps its entries in `log`
//! and applies them to `state_machine`. Each extension has its own module, and `hooks` shows where they attach.
//!
//! | Module | Adds | Source |
//! |---|---|---|
//! | `client`, `sessions` | Finding the leader, and retries that execute only once | §8 |
//! | `pipelining` | Clients with several requests open at once | dissertation §6.3 |
//! | `reads` | Read-only queries that bypass the log (`reads = leader`) | §8 |
//! | `lease` | Reads that send no messages (`reads = lease`) | dissertation §6.4.1 |
//! | `snapshot` | Log compaction | §7 |
//! | `membership` | Configuration changes | §6, dissertation §4 |
//! | `fast_backtracking` | Log repair that skips a term at a time | §5.3 |
//! | `pre_vote` | A trial election that disrupts no one | dissertation §9.6 |
//! | `check_quorum` | Leaders that step down without a majority | dissertation §6.2 |
//! | `transfer` | Leadership transfer | dissertation §3.10 |
//! | `storage` | Slow and corrupt disks | dissertation §10.2.1 |
//! | `scenarios` | The initial states of the paper's figures | Fig. 7, 8 and 16 |
//! | `variants` | Common mistakes, which knobs turn on | |

mod check_quorum;
mod client;
mod configurations;
mod display;
mod fast_backtracking;
mod hooks;
mod lease;
mod log;
mod membership;
mod pipelining;
mod pre_vote;
mod properties;
mod reads;
mod reasons;
mod scenarios;
mod server;
mod sessions;
mod snapshot;
mod state_machine;
mod storage;
mod symmetry;
mod tally;
mod transfer;
mod variants;
mod verdict;

use std::fmt;
use std::rc::Rc;

use faultline_model::prelude::*;
use faultline_model::{Reply, Rng};
use serde::Serializer;

pub use self::client::Client;
pub use self::fast_backtracking::Conflict;
pub use self::lease::{Lease, SentAt};
pub use self::log::{Entry, Log};
pub use self::membership::{Departed, Membership, NextChange, Promotion, ServerList, ServerName, Switch};
pub use self::pipelining::{FindLeader, LeaderNotice, Pipeline};
pub use self::properties::Ghost;
pub use self::reads::{Confirm, PendingRead};
pub use self::server::{
    AppendEntries, AppendEntriesReply, AppendOutcome, Durable, RequestVote, RequestVoteReply, Role, Server,
};
pub use self::sessions::{Outcome, Request, RequestId, Response, Session};
pub use self::snapshot::{InstallSnapshot, InstallSnapshotReply, Snapshot};
pub use self::state_machine::{Command, StateMachine};
pub use self::storage::Halted;
pub use self::transfer::{LeadershipTransfer, TimeoutNow};
pub use self::variants::{FilledSlot, PreviousEntry, SplitVote, VoteReset};
pub use crate::display_only::DisplayOnly;

rules! {
    START_AS_FOLLOWER = "start-as-follower",
        "starts as a follower and waits to hear from a leader or candidate", "Raft §5.2";
    RECOVER = "persist-vote",
        "recovers its term, vote and log from disk and starts as a follower", "Raft Fig. 2";
    FORGET_VOTE = "forget-vote", "recovers its term and log but has forgotten its vote", "Raft Fig. 2";
    START_AS_LEADER = "start-as-leader", "starts as the leader in this scenario", "Raft Fig. 8, Fig. 16";
    START_ELECTION = "start-election",
        "hasn't heard from a leader, so it starts a new term, votes for itself and requests votes",
        "Raft §5.2";
    RESTART_ELECTION = "restart-election",
        "didn't win a majority in time, so it starts another election in a new term", "Raft §5.2";
    GRANT_VOTE = "grant-vote",
        "grants its vote because it hasn't voted for anyone else in this term and no rule bars the \
         candidate's log",
        "Raft §5.2, §5.4.1";
    ONE_VOTE_PER_TERM = "one-vote-per-term",
        "denies its vote because it has already voted for another candidate in this term", "Raft §5.2";
    UP_TO_DATE = "up-to-date",
        "denies its vote because its own log is more up to date than the candidate's", "Raft §5.4.1";
    COUNT_VOTE = "count-vote", "counts the vote but doesn't have a majority yet", "Raft §5.2";
    VOTE_DENIED = "vote-denied", "doesn't get this vote and waits for the others", "Raft §5.2";
    ELECTION_OVER = "election-over", "ignores the reply because that election is over", "Raft §5.2";
    WIN_ELECTION = "win-election",
        "wins a majority of the votes, becomes leader and notifies the other servers", "Raft §5.2";
    START_PRE_VOTE = "start-pre-vote",
        "hasn't heard from a leader, so it asks whether it could win before starting a new term",
        "Raft dissertation §9.6";
    GRANT_PRE_VOTE = "grant-pre-vote",
        "grants the pre-vote because it hasn't heard from a leader recently and no rule bars the \
         candidate's log",
        "Raft dissertation §9.6";
    LEADER_ALIVE = "leader-alive",
        "denies the pre-vote because a leader was active within the minimum election timeout",
        "Raft dissertation §9.6";
    DENY_PRE_VOTE = "deny-pre-vote",
        "denies the pre-vote because the candidate couldn't get its vote with that term and log",
        "Raft dissertation §9.6";
    REJECT_STALE_TERM = "reject-stale-term", "rejects the request because its term is stale", "Raft §5.1";
    IGNORE_STALE_REPLY = "ignore-stale-reply",
        "ignores the reply because it's from an earlier term", "Raft §5.1";
    STEP_DOWN = "step-down", "sees a higher term, adopts it and becomes a follower", "Raft §5.1";
    RIVAL_LEADER = "rival-leader",
        "ignores a second leader in its own term, which violates Election Safety", "Raft §5.2, Fig. 3";
    SEND_HEARTBEAT = "heartbeat",
        "sends AppendEntries to every follower to prevent new elections", "Raft §5.2";
    ACCEPT_HEARTBEAT = "accept-heartbeat",
        "accepts the leader's heartbeat and resets its election timer", "Raft §5.2, §5.3";
    APPEND_ENTRIES = "append-entries",
        "appends the new entries because its log contains the preceding entry", "Raft §5.3";
    DUPLICATE_ENTRIES = "duplicate-entries",
        "already has these entries and leaves its log unchanged", "Raft Fig. 2, AppendEntries 3–4";
    REPAIR_CONFLICT = "repair-conflict",
        "deletes the conflicting entry and everything after it, then appends the leader's entries",
        "Raft §5.3";
    CONSISTENCY_CHECK = "consistency-check",
        "rejects the request because its log has no entry matching prevLogIndex and prevLogTerm", "Raft §5.3";
    DECREMENT_NEXT_INDEX = "decrement-next-index",
        "decrements the follower's nextIndex and retries", "Raft §5.3";
    SKIP_CONFLICTING_TERM = "skip-conflicting-term",
        "moves the follower's nextIndex back past the conflicting term and retries",
        "Raft §5.3, last paragraphs";
    IGNORE_STALE_REJECTION = "ignore-stale-rejection",
        "ignores the rejection because it refers to an earlier attempt", "Raft §5.3";
    NO_PROGRESS = "no-progress",
        "notes that the follower is alive and leaves its matchIndex unchanged", "Raft §5.3";
    UPDATE_MATCH_INDEX = "update-match-index",
        "updates the follower's matchIndex but can't commit anything new", "Raft §5.3";
    COMMIT_CURRENT_TERM = "commit-current-term",
        "commits an entry from its own term that a majority has stored, along with all earlier entries",
        "Raft §5.3, §5.4.2";
    DEFER_EARLIER_TERM = "defer-earlier-term",
        "doesn't commit the entry, even though a majority has stored it, because it's from an earlier term",
        "Raft §5.4.2";
    COMMIT_BY_COUNT = "commit-by-count",
        "commits an entry from an earlier term just because a majority has stored it",
        "contrary to Raft §5.4.2";
    LEARN_COMMIT = "learn-commit",
        "learns the leader's commit index and applies the committed entries to its state machine",
        "Raft §5.3";
    ACCEPT_REQUEST = "accept-request",
        "appends the command to its log and replicates it to the followers", "Raft §5.3";
    REDIRECT = "redirect", "rejects the request and points to the leader, if it knows of one", "Raft §8";
    DUPLICATE_REQUEST = "duplicate-request",
        "has already executed this request, so it returns the saved result", "Raft §8";
    REQUEST_IN_PROGRESS = "request-in-progress",
        "is already processing this request and will respond when it completes", "Raft §8";
    SEND_REQUEST = "send-request", "sends the request to the server it believes is the leader", "Raft §8";
    QUEUE_REQUEST = "queue-request", "queues the request until the previous one completes", "Raft §8";
    FOLLOW_REDIRECT = "follow-redirect", "resends the request to the leader named in the response", "Raft §8";
    NO_LEADER_HINT = "no-leader-hint",
        "waits to retry because the response names no other server to try", "Raft §8";
    RETRY_REQUEST = "retry-request",
        "times out and tries the next server, using the same serial number", "Raft §8";
    COMPLETE_REQUEST = "complete-request", "stops waiting, because the request has an answer", "Raft §8";
    IGNORE_STALE_RESPONSE = "ignore-stale-response",
        "ignores the response because it doesn't match the pending request", "Raft §8";
    INSTALL_SNAPSHOT = "install-snapshot",
        "installs the snapshot, discarding its log and resetting its state machine", "Raft §7, Fig. 13";
    SNAPSHOT_PREFIX = "snapshot-prefix",
        "replaces the start of its log with the snapshot and keeps the entries that follow",
        "Raft §7, Fig. 13";
    IGNORE_OLD_SNAPSHOT = "ignore-old-snapshot",
        "ignores the snapshot because its own is at least as recent", "Raft §7";
    WRONG_ROLE = "wrong-role", "ignores an event that doesn't apply to its role", "Raft §5.1";
    HALT = "halt",
        "halts because a log entry fails its checksum, so it can no longer trust its log",
        "Alagappan et al., FAST 2018, on crashing at a fault";
    HALTED = "halted",
        "has halted and won't respond until its disk is replaced",
        "Alagappan et al., FAST 2018, on crashing at a fault";
    CONFIRM_LEADERSHIP = "confirm-leadership",
        "records its commit index and checks that it's still the leader before serving the read", "Raft §8";
    DEFER_READ = "defer-read", "defers the read until it has committed an entry from its own term", "Raft §8";
    ACKNOWLEDGE_LEADER = "acknowledge-leader", "confirms that it hasn't seen a newer leader", "Raft §8";
    COUNT_CONFIRMATION = "count-confirmation",
        "counts the confirmation but doesn't have a majority yet", "Raft §8";
    SERVE_READ = "serve-read",
        "serves the read from its state machine now that a majority has confirmed its leadership", "Raft §8";
    LATE_CONFIRMATION = "late-confirmation",
        "ignores the confirmation because that read is no longer pending", "Raft §8";
    SERVE_UNCONFIRMED_READ = "serve-unconfirmed-read",
        "serves the read from its state machine without checking that it's still the leader",
        "contrary to Raft §8";
    SERVE_LEASED_READ = "serve-leased-read",
        "serves the read from its state machine because its lease hasn't expired on its own clock",
        "Raft dissertation §6.4.1";
    QUORUM_ACTIVE = "quorum-active",
        "remains leader because a majority has responded since the last check", "Raft dissertation §6.2";
    CHECK_QUORUM = "check-quorum",
        "steps down because it hasn't heard from a majority within an election timeout",
        "Raft dissertation §6.2";
    IGNORE_DISRUPTIVE_CANDIDATE = "ignore-disruptive-candidate",
        "ignores the candidate and its term because a leader was active within the minimum election timeout",
        "Raft dissertation §4.2.3";
    START_TRANSFER = "start-transfer",
        "stops accepting requests and brings its successor's log up to date", "Raft dissertation §3.10";
    SEND_TIMEOUT_NOW = "send-timeout-now",
        "tells its successor, whose log has caught up, to start an election immediately",
        "Raft dissertation §3.10";
    TIMEOUT_NOW = "timeout-now",
        "starts an election immediately at the leader's request", "Raft dissertation §3.10";
    ABORT_TRANSFER = "abort-transfer",
        "aborts the leadership transfer after an election timeout and resumes accepting requests",
        "Raft dissertation §3.10";
    INVALID_TRANSFER_TARGET = "invalid-transfer-target",
        "rejects the transfer because the target isn't another member of the cluster",
        "Raft dissertation §3.10";
    CHANGE_MEMBERSHIP = "change-membership",
        "appends the new configuration to its log and starts using it immediately", "Raft dissertation §4.1";
    CHANGE_PENDING = "change-pending",
        "rejects the change because the previous one isn't committed yet", "Raft dissertation §4.1";
    CHANGE_AFTER_COMMIT = "change-after-commit",
        "rejects the change because it hasn't committed an entry in its term, so it may have missed \
         another leader's change",
        "Diego Ongaro, bug in single-server membership changes, raft-dev, July 2015";
    INVALID_CHANGE = "invalid-change",
        "rejects the change because it has no effect, names an unknown server or leaves no voters",
        "Raft dissertation §4.1";
    FIXED_MEMBERSHIP = "fixed-membership",
        "rejects the change because membership is fixed in this run (see the members knob)",
        "Raft dissertation §4.1";
    NOT_A_VOTER = "not-a-voter",
        "doesn't start an election because it isn't a voting member", "Raft dissertation §4.2.2";
    LEADER_REMOVED = "leader-removed",
        "steps down now that its own removal is committed", "Raft dissertation §4.2.2";
    LEAVE_JOINT_CONSENSUS = "leave-joint-consensus",
        "commits the joint configuration and appends the new configuration", "Raft §6";
    CONFIRM_DEPARTURE = "confirm-departure",
        "stops replicating to the removed server, which has confirmed its removal",
        "Raft dissertation §4.2.3";
    IGNORE_STALE_CHANGE = "ignore-stale-change",
        "ignores the change because it has already executed a later request from this client", "Raft §8";
    TRANSFER_TIMED_OUT = "transfer-timed-out",
        "reports that the leadership transfer failed because no new leader has appeared",
        "Raft dissertation §3.10";
    ALREADY_LEADER = "already-leader",
        "reports that the leadership transfer is complete because it is the target",
        "Raft dissertation §3.10";
    FOLLOW_LEADER = "follow-leader", "notes which server leads, and sends its next requests there", "Raft dissertation §6.2";
    GIVE_UP = "give-up", "stops waiting for the response, and asks which server leads", "Raft dissertation §6.2";
    ANNOUNCE_LEADERSHIP = "announce-leadership", "tells the clients that it leads", "Raft dissertation §6.2";
    COMMIT_ON_ELECTION = "commit-on-election",
        "commits its whole log just because it has been elected", "contrary to Raft §5.4.2";
    REPEAT_ELECTION = "repeat-election", "asks for votes again without starting a new term", "contrary to Raft §5.2";
    LEAD_UNOPPOSED = "lead-unopposed", "becomes leader just because nobody has refused it", "contrary to Raft §5.2";
    PROMOTE_LEARNER = "promote-learner", "appends a configuration in which the learner is a voter", "Raft dissertation §4.2.1";
}

choice! {
    pub enum NoOp {
        /// Entries from earlier terms stay uncommitted until a client writes.
        Off = "off",
        /// A new leader appends a no-op entry, and the earlier entries commit along with it (Raft §8).
        On = "on",
        /// A new leader commits its whole log at once, without a no-op (contrary to Raft §5.4.2).
        CommitAnyway = "commit-anyway",
    }
}

choice! {
    pub enum InitialState {
        /// Every server starts in term 0 with an empty log.
        Empty = "empty",
        /// The logs of Fig. 7: S1, about to campaign for term 8, and followers a to f. Always seven servers.
        Figure7 = "figure-7",
        /// Fig. 8 (a): S1 leads term 2 and has replicated its entry only to S2. Always five servers.
        Figure8 = "figure-8",
        /// The setup of Fig. 16: S1 leads and broadcasts a heartbeat; the logs have different lengths.
        ShorterLogs = "shorter-logs",
    }
}

choice! {
    pub enum ReadMode {
        /// Reads go through the log, like writes.
        Log = "log",
        /// The leader serves reads from its state machine, bypassing the log (Raft §8).
        Leader = "leader",
        /// Like `Leader`, but a leader that holds a lease doesn't confirm its leadership (dissertation §6.4.1).
        Lease = "lease",
    }
}

const TIMEOUT_RANGE: KnobKind = KnobKind::duration(Duration::millis(1), Duration::secs(60));

params! {
    /// Raft's knobs. The default election timeout, 150–300 ms, comes from Raft §9.3.
    pub struct RaftParams {
        /// Minimum election timeout (Raft §5.2, §9.3).
        "election-min" election_min: Duration = Duration::millis(150), TIMEOUT_RANGE;
        /// Maximum election timeout; each timeout is chosen at random from the range (Raft §5.2).
        "election-max" election_max: Duration = Duration::millis(300), TIMEOUT_RANGE;
        /// Interval between the leader's heartbeats (Raft §5.2; §9.3 uses half of election-min).
        "heartbeat" heartbeat: Duration = Duration::millis(50), TIMEOUT_RANGE;
        /// Number of clients.
        "clients" clients: u64 = 1, KnobKind::count(0, 16);
        /// Time a client waits for a response before trying another server (Raft §8).
        "client-timeout" client_timeout: Duration = Duration::millis(250), TIMEOUT_RANGE;
        /// Whether clients send each request at once and never retry, and any leader responds (dissertation §6.3).
        "pipelining" pipelining: bool = false, KnobKind::Flag;
        /// Whether a pipelining client gives up on a request after client-timeout, and looks for the leader.
        "give-up" give_up: bool = false, KnobKind::Flag;
        /// Whether a new leader begins by sending its uncommitted entries, if any, instead of a heartbeat (Raft §5.3).
        "send-uncommitted" send_uncommitted: bool = false, KnobKind::Flag;
        /// Maximum number of entries in one AppendEntries (Raft §5.3).
        "max-batch" max_batch: u64 = 16, KnobKind::count(1, 1_000);
        /// Number of applied entries between snapshots; 0 disables snapshots (Raft §7).
        "snapshot-after" snapshot_after: u64 = 0, KnobKind::count(0, 1_000_000);
        /// Initial contents of the servers' disks.
        "start" start: InitialState = InitialState::Empty, KnobKind::Choice { options: InitialState::OPTIONS };
        /// Whether a server checks that it could win before incrementing its term (dissertation §9.6).
        "pre-vote" pre_vote: bool = false, KnobKind::Flag;
        /// Whether a new leader appends a no-op entry at the start of its term (Raft §8).
        "no-op" no_op: NoOp = NoOp::Off, KnobKind::Choice { options: NoOp::OPTIONS };
        /// Whether followers report the conflicting term, so the leader can skip all of it (Raft §5.3).
        "conflict-term" conflict_term: bool = false, KnobKind::Flag;
        /// Whether a server persists its vote before granting it (Raft Fig. 2).
        "persist-vote" persist_vote: bool = true, KnobKind::rule("persist-vote");
        /// Whether a server denies its vote to a candidate whose log is less up to date (Raft §5.4.1).
        "up-to-date" up_to_date: bool = true, KnobKind::rule("up-to-date");
        /// Whether a leader commits by counting replicas only for entries from its own term (Raft §5.4.2).
        "commit-current-term" commit_current_term: bool = true, KnobKind::rule("commit-current-term");
        /// Whether reads go through the log or are served directly by the leader (Raft §8).
        "reads" reads: ReadMode = ReadMode::Log, KnobKind::Choice { options: ReadMode::OPTIONS };
        /// Whether the leader confirms its leadership before serving a read directly (Raft §8).
        "confirm-leadership" confirm_leadership: bool = true, KnobKind::rule("confirm-leadership");
        /// Length of a leader's lease; election-min less a margin for clock drift (dissertation §6.4.1).
        "lease" lease: Duration = Duration::millis(135), TIMEOUT_RANGE;
        /// Whether leaders step down without a quorum and followers ignore challengers (dissertation §6.2).
        "check-quorum" check_quorum: bool = false, KnobKind::Flag;
        /// Initial number of members; 0 means all servers and disables membership changes (dissertation §4).
        "members" members: u64 = 0, KnobKind::count(0, 1_000);
        /// Whether a leader must commit an entry in its term before changing the membership (Ongaro 2015).
        "change-after-commit" change_after_commit: bool = true, KnobKind::rule("change-after-commit");
        /// Whether the leader replicates entries in parallel with its own disk write (dissertation §10.2.1).
        "write-in-parallel" write_in_parallel: bool = true, KnobKind::Flag;
        /// Whether a candidate needs the vote of every server, instead of a majority (contrary to Raft §5.2).
        "unanimous" unanimous: bool = false, KnobKind::Flag;
        /// Whether a leader commits only what every server has stored, instead of a majority (contrary to Raft §5.3).
        "all-copies" all_copies: bool = false, KnobKind::Flag;
        /// Whether voters compare logs by length alone, ignoring their terms (contrary to Raft §5.4.1).
        "longest-log" longest_log: bool = false, KnobKind::Flag;
        /// Whether voters compare logs by their last terms alone, ignoring their lengths (contrary to Raft §5.4.1).
        "ignore-length" ignore_length: bool = false, KnobKind::Flag;
        /// Whether a candidate keeps its vote for itself only in memory (contrary to Raft Fig. 2).
        "forget-own-vote" forget_own_vote: bool = false, KnobKind::Flag;
        /// Event that lets a server vote again (Raft §5.2).
        "vote-reset" vote_reset: VoteReset = VoteReset::NewTerm, KnobKind::Choice { options: VoteReset::OPTIONS };
        /// Action of a candidate whose election times out (Raft §5.2).
        "split-vote" split_vote: SplitVote = SplitVote::NewTerm, KnobKind::Choice { options: SplitVote::OPTIONS };
        /// Entry that a follower must have just before the new ones (Raft §5.3).
        "previous-entry" previous_entry: PreviousEntry = PreviousEntry::Matching, KnobKind::Choice { options: PreviousEntry::OPTIONS };
        /// Action of a follower that already has an entry at a new one's index (Raft §5.3).
        "filled-slot" filled_slot: FilledSlot = FilledSlot::Compare, KnobKind::Choice { options: FilledSlot::OPTIONS };
        /// Way in which servers move to a configuration that changes several voters (Raft §6).
        "switch" switch: Switch = Switch::Joint, KnobKind::Choice { options: Switch::OPTIONS };
        /// Progress that a membership change must make before the next one starts (dissertation §4.1).
        "next-change" next_change: NextChange = NextChange::Committed, KnobKind::Choice { options: NextChange::OPTIONS };
        /// Point at which an added server becomes a voter (dissertation §4.2.1).
        "promotion" promotion: Promotion = Promotion::AtOnce, KnobKind::Choice { options: Promotion::OPTIONS };
    }
}

operations! {
    /// A client or administrator operation. Servers also accept these directly, which keeps searches small.
    pub enum Op for "client" | "server" {
        Write(key: Symbol, value: Symbol) = "write {key}={value}", "write x=1";
        Read(key: Symbol) = "read {key}", "read x";
        /// Writes the new value if the register currently holds the old value.
        Cas(key: Symbol, old: Symbol, value: Symbol) = "cas {key} {old} {value}", "cas x 1 2", "Compare and set";
        /// Transfers leadership to another server.
        Transfer(to: ServerName) = "transfer {to}", "transfer S2", "Transfer leadership" for "administrator";
        /// Adds a server as a voting member.
        Add(server: ServerName) = "add {server}", "add S4", "Add a server" for "administrator";
        Remove(server: ServerName) = "remove {server}", "remove S1", "Remove a server" for "administrator";
        /// Adds a server as a learner, which receives the log but doesn't vote.
        Learn(server: ServerName) = "learn {server}", "learn S4", "Add a learner" for "administrator";
        /// Replaces the set of voting members, using joint consensus.
        Configure(servers: ServerList) = "configure {servers}", "configure S1,S2,S4", "Change several servers" for "administrator";
        /// Adds an item to a comma-separated list unless it's already there, and returns the list.
        Append(key: Symbol, value: Symbol) = "append {key} {value}", "append list milk" for "lesson";
        /// A write that a pipelining client sends to the given server, whichever one it believes is the leader.
        WriteAt(server: ServerName, key: Symbol, value: Symbol) = "write at {server} {key}={value}", "write at S1 list=cake", "Add"
            for "directed" workload "write at {server} {key}={value}";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    Ok,
    Value(Symbol),
    Nil,
    /// A compare-and-set found a different value, or a leadership transfer didn't complete.
    Failed,
    /// The server isn't the leader, so the operation had no effect.
    NotLeader,
    /// The leader rejected the operation as invalid or premature.
    Refused,
    /// The client has stopped waiting, so the operation may or may not have taken effect.
    Unknown,
}

impl fmt::Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Ret::Ok => "ok",
            Ret::Value(value) => value,
            Ret::Nil => "nil",
            Ret::Failed => "failed",
            Ret::NotLeader => "not leader",
            Ret::Refused => "refused",
            Ret::Unknown => "unknown",
        })
    }
}

impl Serialize for Ret {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl Reply for Ret {
    fn is_failure(&self) -> bool {
        matches!(self, Ret::NotLeader | Ret::Refused | Ret::Unknown)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    RequestVote(RequestVote),
    RequestVoteReply(RequestVoteReply),
    PreVote(RequestVote),
    PreVoteReply(RequestVoteReply),
    AppendEntries(AppendEntries),
    AppendEntriesReply(AppendEntriesReply),
    InstallSnapshot(InstallSnapshot),
    InstallSnapshotReply(InstallSnapshotReply),
    Request(Request),
    Response(Response),
    Confirm(Confirm),
    ConfirmReply(Confirm),
    TimeoutNow(TimeoutNow),
    Departed(Departed),
    LeaderNotice(LeaderNotice),
    FindLeader(FindLeader),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Election,
    Heartbeat,
    Retry,
    /// Prompts the leader to check that a majority has responded recently.
    CheckQuorum,
    /// Fails a leadership transfer that is taking too long.
    Transfer,
    /// Ends a pipelining client's wait for the request with this serial number.
    GiveUp(u32),
}

impl Msg {
    /// Returns the sender's term, which the receiver must adopt if it is higher than its own (Raft §5.1).
    ///
    /// Returns `None` for client messages, and for pre-vote requests and grants, whose term hasn't started.
    fn term(&self) -> Option<u64> {
        match self {
            Msg::RequestVote(m) => Some(m.term),
            Msg::RequestVoteReply(m) => Some(m.term),
            Msg::PreVote(_) => None,
            Msg::PreVoteReply(m) => (!m.vote_granted).then_some(m.term),
            Msg::AppendEntries(m) => Some(m.term),
            Msg::AppendEntriesReply(m) => Some(m.term),
            Msg::InstallSnapshot(m) => Some(m.term),
            Msg::InstallSnapshotReply(m) => Some(m.term),
            Msg::Confirm(m) | Msg::ConfirmReply(m) => Some(m.term),
            Msg::TimeoutNow(m) => Some(m.term),
            Msg::Departed(m) => Some(m.term),
            Msg::Request(_) | Msg::Response(_) | Msg::LeaderNotice(_) | Msg::FindLeader(_) => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Raft {
    Server(Box<Server>),
    Client(Client),
    Halted(Halted),
}

type Ctx<'a> = Cx<'a, Raft>;

impl Protocol for Raft {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    type Durable = Durable;
    type Ghost = Ghost;
    type Params = RaftParams;

    const METADATA: Metadata = Metadata {
        slug: "raft",
        name: "Raft",
        claim: "Every server executes the same commands in the same order, as long as a majority is available.",
        source: "Diego Ongaro and John Ousterhout, In Search of an Understandable Consensus Algorithm \
                 (Extended Version), Stanford University, 2014; Diego Ongaro, Consensus: Bridging Theory \
                 and Practice (dissertation), 2014",
        default_servers: 5,
        rules: RULES,
    };

    const LIVE_KNOBS: &'static [&'static str] = &[
        "election-max",
        "heartbeat",
        "no-op",
        "up-to-date",
        "commit-current-term",
        "next-change",
        "promotion",
    ];

    const SEARCH_HINTS: SearchHints<Raft> = SearchHints {
        // Clients try servers in name order, so servers are symmetric only in runs without clients.
        interchangeable: Some(|cast, knobs| match cast.of_role("client").next() {
            None if knobs.members == 0 => cast.of_role("server").collect(),
            _ => vec![],
        }),
        hash_renamed: |part, renaming, hasher| part.hash_renamed(renaming, hasher),
        // Reads that bypass the log can be stale.
        needs_real_time_order: |knobs| knobs.reads != ReadMode::Log,
        ..SearchHints::NONE
    };

    /// Enables the administrator's operations if the membership can change.
    fn accepts_admin_operations(knobs: &RaftParams) -> bool {
        knobs.members > 0
    }

    /// The chosen server may never respond, so the client must neither queue behind it nor wait forever.
    fn offers_directed_operations(knobs: &RaftParams) -> bool {
        knobs.pipelining && knobs.give_up
    }

    /// Builds the cast. The paper's figures fix their own number of servers.
    fn cast(knobs: &RaftParams, servers: usize) -> Cast {
        let cast = match knobs.start {
            InitialState::Figure7 => scenarios::FIGURE_7
                .iter()
                .fold(Cast::default(), |cast, (name, _)| cast.with_node(name, "server")),
            InitialState::Figure8 => Cast::default().with_nodes("S", 5, "server"),
            InitialState::Empty | InitialState::ShorterLogs => {
                Cast::default().with_nodes("S", servers, "server")
            }
        };
        cast.with_clients("C", knobs.clients as usize)
    }

    fn initial_disk(node: NodeId, cast: &Cast, knobs: &RaftParams) -> Option<Durable> {
        scenarios::initial_disk(knobs.start, node, cast)
    }

    fn boot(durable: Option<Durable>, cx: &mut Ctx<'_>) -> Raft {
        if let Some(damaged_entry) = durable.as_ref().and_then(|durable| durable.damaged_entry) {
            cx.because(HALT);
            return Raft::Halted(Halted { damaged_entry });
        }
        match cx.role() {
            "client" => Raft::Client(Client::boot(cx)),
            _ => Raft::Server(Box::new(Server::boot(durable, cx))),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match (self, msg) {
            (Raft::Server(server), msg) => server.on_message(from, msg, cx),
            (Raft::Client(client), Msg::Response(response)) => {
                client.on_response(from, response, cx);
            }
            (Raft::Client(client), Msg::LeaderNotice(notice)) => client.on_leader_notice(from, notice, cx),
            (Raft::Client(_), _) => cx.because(WRONG_ROLE),
            (Raft::Halted(_), _) => cx.because(HALTED),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (Raft::Server(server), timer) => server.on_timer(timer, cx),
            (Raft::Client(client), Timer::Retry) => client.on_retry(cx),
            (Raft::Client(client), Timer::GiveUp(serial)) => client.on_give_up(serial, cx),
            (Raft::Client(_), _) => cx.because(WRONG_ROLE),
            (Raft::Halted(_), _) => cx.because(HALTED),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        match self {
            Raft::Server(server) => server.on_request(id, op, cx),
            Raft::Client(client) => client.on_request(id, op, cx),
            Raft::Halted(_) => cx.because(HALTED),
        }
    }

    fn on_persisted(&mut self, durable: &Durable, cx: &mut Ctx<'_>) {
        if let Raft::Server(server) = self {
            server.on_persisted(durable, cx);
        }
    }

    fn corrupt(durable: &mut Durable, rng: &mut Rng) -> Result<(), &'static str> {
        durable.corrupt(rng)
    }

    fn epoch(msg: &Msg) -> Option<u64> {
        match msg {
            Msg::PreVote(request) => Some(request.term),
            Msg::PreVoteReply(reply) => Some(reply.term),
            other => other.term(),
        }
    }

    fn update_ghost(&self, me: NodeId, ghost: &mut Rc<Ghost>) {
        if let Raft::Server(server) = self
            && ghost.needs_update(me, server)
        {
            Rc::make_mut(ghost).record(me, server);
        }
    }

    fn properties() -> Vec<Property<Raft>> {
        properties::all()
    }
}
