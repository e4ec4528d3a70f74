//! Raft: a replicated log, managed by a strong leader (Ongaro and Ousterhout, *In Search of an
//! Understandable Consensus Algorithm (Extended Version)*, 2014).
//!
//! The server's fields are those of the paper's Fig. 2, and each handler, in `server`, is one of its rules. Clients
//! are nodes of their own (§8): they look for the leader, time out and retry; every command carries a serial
//! number, and a session table in the state machine, in `log`, keeps a retried one from being executed twice.
//! Reads go through the log like writes, or, with the knob `reads`, are served by the leader without it (§8).
//!
//! How a leader leaves office is in `office`, how servers join and leave in `members`; both follow the dissertation.

use std::collections::VecDeque;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::rc::Rc;
use std::sync::Arc;

use faultline_model::{Draw, Reply, prelude::*};
use serde::Serializer;

mod log;
mod members;
mod office;
mod properties;
mod server;

pub use log::*;
pub use members::*;
pub use office::*;
pub use properties::Witness;
pub use server::*;

pub use crate::shown::Shown;

rules! {
    START_AS_FOLLOWER = "start-as-follower",
        "starts as a follower and waits to hear from a leader or a candidate", "Raft §5.2";
    RECOVER = "persist-vote", "recovers its term, its vote and its log from disk, and starts as a follower",
        "Raft Fig. 2";
    FORGET_VOTE = "forget-vote", "recovers its term and its log, but no longer knows for whom it voted",
        "Raft Fig. 2";
    START_AS_LEADER = "start-as-leader", "takes up the leadership with which this scenario begins",
        "Raft Fig. 8, Fig. 16";
    START_ELECTION = "start-election",
        "has heard of no leader for an election timeout: begins a new term, votes for itself and asks \
         the others for their votes",
        "Raft §5.2";
    RESTART_ELECTION = "restart-election", "has won no majority in time: begins another election in a new term",
        "Raft §5.2";
    GRANT_VOTE = "grant-vote",
        "grants its vote: it has given no other in this term, and the candidate's log is at least as \
         up-to-date as its own",
        "Raft §5.2, §5.4.1";
    VOTE_GIVEN = "one-vote-per-term",
        "refuses its vote: it has voted for another in this term, first come, first served", "Raft §5.2";
    UP_TO_DATE = "up-to-date", "refuses its vote: its own log is more up-to-date than the candidate's",
        "Raft §5.4.1";
    COUNT_VOTE = "count-vote", "counts the vote; it has no majority yet", "Raft §5.2";
    NOTE_REFUSAL = "note-refusal", "was refused this vote and waits for the others", "Raft §5.2";
    ELECTION_OVER = "election-over", "ignores the answer: that election is over", "Raft §5.2";
    WIN_ELECTION = "win-election", "has the votes of a majority: becomes leader and says so to every server",
        "Raft §5.2";
    START_PRE_VOTE = "start-pre-vote",
        "has heard of no leader for an election timeout: asks whether it could win, without beginning \
         a new term",
        "Raft dissertation §9.6";
    GRANT_PRE_VOTE = "grant-pre-vote",
        "would vote for it: it hears from no leader itself, and the other's log is at least as \
         up-to-date as its own",
        "Raft dissertation §9.6";
    LEADER_ALIVE = "leader-alive",
        "would not vote for it: a leader has been heard within the shortest election timeout",
        "Raft dissertation §9.6";
    REFUSE_PRE_VOTE = "refuse-pre-vote", "would not vote for it: the term or the log is not good enough",
        "Raft dissertation §9.6";
    STALE_REQUEST = "reject-stale-term", "rejects the request: its term is over", "Raft §5.1";
    STALE_REPLY = "ignore-stale-reply", "ignores the answer: it belongs to an earlier term", "Raft §5.1";
    STEP_DOWN = "step-down", "learns of a higher term: adopts it and becomes a follower", "Raft §5.1";
    RIVAL_LEADER = "rival-leader", "ignores another leader of its own term: Election Safety is broken",
        "Raft §5.2, Fig. 3";
    SEND_HEARTBEAT = "heartbeat", "sends AppendEntries to every server, so that none begins an election",
        "Raft §5.2";
    HEAR_HEARTBEAT = "hear-heartbeat",
        "hears from the leader, whose log matches its own, and waits for another election timeout",
        "Raft §5.2, §5.3";
    APPEND_ENTRIES = "append-entries", "appends the new entries: its log holds the one before them", "Raft §5.3";
    ENTRIES_KNOWN = "entries-known", "has all these entries already and keeps its log as it is",
        "Raft Fig. 2, AppendEntries 3–4";
    REPAIR_CONFLICT = "repair-conflict",
        "deletes the entry that conflicts and all that follow it, and appends the leader's", "Raft §5.3";
    CONSISTENCY_CHECK = "consistency-check",
        "refuses the entries: its log holds no entry with that index and term before them", "Raft §5.3";
    BACK_UP = "back-up", "moves nextIndex of that follower back by one and tries again", "Raft §5.3";
    BACK_UP_TERM = "back-up-term",
        "moves nextIndex of that follower back past the conflicting term and tries again",
        "Raft §5.3, last paragraphs";
    STALE_REFUSAL = "stale-refusal", "ignores the refusal: nextIndex has moved since that attempt", "Raft §5.3";
    ACKNOWLEDGED = "acknowledged", "hears that the follower is there; it knew already how far the logs match",
        "Raft §5.3";
    MATCHED = "matched", "knows now how far the follower's log matches; no further entry is on a majority",
        "Raft §5.3";
    COMMIT = "commit-current-term", "commits: a majority stores an entry of its own term, and with it all before",
        "Raft §5.3, §5.4.2";
    OLD_TERM_WAITS = "old-term-waits", "does not commit: the entry is on a majority, but of an earlier term",
        "Raft §5.4.2";
    COMMIT_BY_COUNT = "commit-by-count", "commits whatever a majority stores, also of an earlier term",
        "against Raft §5.4.2";
    LEARN_COMMIT = "learn-commit",
        "learns from the leader what is committed, and applies it to its state machine", "Raft §5.3";
    ACCEPT_REQUEST = "accept-request",
        "appends the command to its log as a new entry and sends it to every server", "Raft §5.3";
    REDIRECT = "redirect", "is not the leader: rejects the request and says of which leader it last heard",
        "Raft §8";
    DUPLICATE = "duplicate-request",
        "has executed this serial number already: answers without executing it again", "Raft §8";
    IN_PROGRESS = "request-in-progress",
        "has this command in its log already and will answer when it is committed", "Raft §8";
    ASK = "ask-server", "sends the operation to the server it believes to be the leader", "Raft §8";
    WAIT_TURN = "wait-turn", "keeps the operation until the one before it is answered", "Raft §8";
    FOLLOW_HINT = "follow-hint", "asks the leader that it was told of", "Raft §8";
    NO_HINT = "no-hint", "waits a moment: that server knows of no leader to ask instead", "Raft §8";
    RETRY = "retry-request", "has had no answer in time: asks the next server, with the same serial number",
        "Raft §8";
    ANSWERED = "answered", "has its answer", "Raft §8";
    LATE_ANSWER = "late-answer", "ignores the answer: it is not to what it asks now", "Raft §8";
    INSTALL_SNAPSHOT = "install-snapshot", "takes the snapshot: discards its log and resets its state machine",
        "Raft §7, Fig. 13";
    SNAPSHOT_PREFIX = "snapshot-prefix",
        "takes the snapshot in place of the prefix that it covers, and keeps the entries that follow",
        "Raft §7, Fig. 13";
    SNAPSHOT_KNOWN = "snapshot-known", "ignores the snapshot: it has one as recent", "Raft §7";
    NOT_ADDRESSED = "not-addressed", "ignores what is not meant for its role", "Raft §5.1";
    HALT = "halt",
        "finds an entry of its log that does not fit its checksum, and halts: it cannot know what it has \
         promised",
        "Alagappan et al., FAST 2018, on crashing at a fault";
    HALTED = "halted", "has halted and answers nothing until its disk is replaced",
        "Alagappan et al., FAST 2018, on crashing at a fault";
    CONFIRM_LEADERSHIP = "confirm-leadership",
        "notes up to where it has committed, and asks the others whether it still leads before it answers the \
         read",
        "Raft §8";
    READ_WAITS = "read-waits",
        "keeps the read: it does not know what is committed until it has committed an entry of its own term",
        "Raft §8";
    FOLLOWS_STILL = "follows-still", "confirms that it knows of no later leader", "Raft §8";
    COUNT_CONFIRMATION = "count-confirmation", "counts the confirmation; it has no majority yet", "Raft §8";
    SERVE_READ = "serve-read",
        "still led when the read was asked, for a majority says so: answers from its state machine", "Raft §8";
    LATE_CONFIRMATION = "late-confirmation", "has answered that read already", "Raft §8";
    READ_AT_ONCE = "read-at-once", "answers the read from its memory, and does not ask whether it still leads",
        "against Raft §8";
    QUORUM_HEARD = "quorum-heard", "has heard from a majority since it last looked, and stays in office",
        "Raft dissertation §6.2";
    CHECK_QUORUM = "check-quorum",
        "has heard from no majority for an election timeout: steps down, for it can commit nothing",
        "Raft dissertation §6.2";
    KEEP_LEADER = "keep-leader",
        "ignores the candidate, and its term: a leader has been heard within the shortest election timeout",
        "Raft dissertation §4.2.3";
    HAND_OVER = "hand-over", "takes no more requests, and brings its successor’s log up to date",
        "Raft dissertation §3.10";
    TELL_SUCCESSOR = "tell-successor", "tells its successor, whose log is complete, to begin an election at once",
        "Raft dissertation §3.10";
    TAKE_OVER = "take-over", "is told to take over: begins an election without waiting for its timeout",
        "Raft dissertation §3.10";
    HANDOVER_FAILED = "handover-failed",
        "has not been succeeded within an election timeout: leads on and takes requests again",
        "Raft dissertation §3.10";
    NO_SUCCESSOR = "no-successor", "refuses: its successor must be another member", "Raft dissertation §3.10";
    CHANGE_MEMBERS = "change-members",
        "appends the new membership to its log, and uses it from now on", "Raft dissertation §4.1";
    CHANGE_PENDING = "change-pending", "refuses the change: the one before is not committed yet",
        "Raft dissertation §4.1";
    CHANGE_TOO_EARLY = "change-after-commit",
        "refuses the change: it has committed no entry of its own term yet, and may not know of another’s change",
        "Diego Ongaro, bug in single-server membership changes, raft-dev, July 2015";
    NOTHING_TO_CHANGE = "nothing-to-change", "refuses the change: it would change nothing, or leave nobody",
        "Raft dissertation §4.1";
    FIXED_MEMBERS = "fixed-members", "refuses the change: the membership of this run is fixed (knob members)",
        "Raft dissertation §4.1";
    STAND_ASIDE = "stand-aside", "is no member of the cluster, and begins no election", "Raft dissertation §4.2.2";
    LEAVE_OFFICE = "leave-office", "steps down: its own removal is committed", "Raft dissertation §4.2.2";
    END_JOINT = "end-joint-membership",
        "commits what the majorities of both memberships store, and appends the new one alone", "Raft §6";
    CONFIRM_DEPARTURE = "confirm-departure", "stops replicating to the removed server, which now knows it was removed",
        "Raft dissertation §4.2.3";
}

choice! {
    pub enum Start {
        /// Nothing: every server starts in term 0 with an empty log.
        Empty = "empty",
        /// The logs of Fig. 7: S1, about to stand for term 8, and followers a to f; always seven servers.
        Figure7 = "figure-7",
        /// Fig. 8 (a): S1 leads term 2 and has its entry on S2 only; always five servers.
        Figure8 = "figure-8",
        /// As for Fig. 16: S1 leads and broadcasts a heartbeat; the others have logs of different lengths.
        ShorterLogs = "shorter-logs",
    }
}

choice! {
    pub enum Reads {
        /// Through the log, like writes.
        Log = "log",
        /// By the leader from its state machine, without the log (Raft §8).
        Leader = "leader",
    }
}

const TIMEOUT: KnobKind = KnobKind::span(Span::millis(1), Span::secs(60));

params! {
    /// The knobs of Raft. The defaults of the timeouts are those of Raft §9.3: 150–300 ms.
    pub struct RaftParams {
        /// The shortest election timeout (Raft §5.2, §9.3).
        "election-min" election_min: Span = Span::millis(150), TIMEOUT;
        /// The longest election timeout; each is drawn between the two (Raft §5.2).
        "election-max" election_max: Span = Span::millis(300), TIMEOUT;
        /// How often a leader sends AppendEntries (Raft §5.2; half of election-min in §9.3).
        "heartbeat" heartbeat: Span = Span::millis(50), TIMEOUT;
        /// How many clients there are.
        "clients" clients: u64 = 1, KnobKind::count(0, 16);
        /// How long a client waits for an answer before it asks another server (Raft §8).
        "client-timeout" client_timeout: Span = Span::millis(250), TIMEOUT;
        /// How many entries one AppendEntries carries at most (Raft §5.3).
        "max-batch" max_batch: u64 = 16, KnobKind::count(1, 1_000);
        /// After how many applied entries a server takes a snapshot; 0 is never (Raft §7).
        "snapshot-after" snapshot_after: u64 = 0, KnobKind::count(0, 1_000_000);
        /// What the disks hold when the run begins.
        "start" start: Start = Start::Empty, KnobKind::Choice { options: Start::WORDS };
        /// Whether a server asks first whether it could win, before it raises its term (dissertation §9.6).
        "pre-vote" pre_vote: bool = false, KnobKind::Flag;
        /// Whether a new leader appends a blank entry of its term at once (Raft §8).
        "no-op" no_op: bool = false, KnobKind::Flag;
        /// Whether a follower tells the conflicting term, so that the leader backs up a term at a time (Raft §5.3).
        "conflict-term" conflict_term: bool = false, KnobKind::Flag;
        /// Whether a vote is on disk before it is given (Raft Fig. 2).
        "persist-vote" persist_vote: bool = true, KnobKind::rule("persist-vote");
        /// Whether a vote is refused to a candidate whose log is less up-to-date (Raft §5.4.1).
        "up-to-date" up_to_date: bool = true, KnobKind::rule("up-to-date");
        /// Whether only entries of the leader's current term are committed by counting (Raft §5.4.2).
        "commit-current-term" commit_current_term: bool = true, KnobKind::rule("commit-current-term");
        /// How reads are served: through the log like writes, or by the leader from its state machine (Raft §8).
        "reads" reads: Reads = Reads::Log, KnobKind::Choice { options: Reads::WORDS };
        /// Whether a leader that serves reads without the log first makes sure that it still leads (Raft §8).
        "confirm-leadership" confirm_leadership: bool = true, KnobKind::rule("confirm-leadership");
        /// Whether a leader without a majority steps down, and who hears from one votes for no other (dissertation §6.2).
        "check-quorum" check_quorum: bool = false, KnobKind::Flag;
        /// How many servers are members at first, and can then join and leave; 0: all, for good (dissertation §4).
        "members" members: u64 = 0, KnobKind::count(0, 1_000);
        /// Whether a leader commits an entry of its own term before it changes the membership (Ongaro 2015).
        "change-after-commit" change_after_commit: bool = true, KnobKind::rule("change-after-commit");
        /// Whether a leader sends new entries while it writes them to its own disk, not only after (dissertation §10.2.1).
        "write-in-parallel" write_in_parallel: bool = true, KnobKind::Flag;
    }
}

operations! {
    /// Servers take them too: then no client stands in between, which keeps searches small.
    pub enum Op for "client" | "server" {
        Write(key: Word, value: Word) = "write {key}={value}", "write x=1";
        Read(key: Word) = "read {key}", "read x";
        /// Writes the new value if the register holds the old one.
        Cas(key: Word, old: Word, value: Word) = "cas {key} {old} {value}", "cas x 1 2", "Compare and set";
        /// Makes another server the leader.
        Transfer(to: Named) = "transfer {to}", "transfer S2", "Transfer leadership" for "administrator";
        /// Makes a server a member.
        Add(server: Named) = "add {server}", "add S4", "Add a server" for "administrator";
        Remove(server: Named) = "remove {server}", "remove S1", "Remove a server" for "administrator";
        /// Has a server get the log without a vote.
        Learn(server: Named) = "learn {server}", "learn S4", "Add a learner" for "administrator";
        /// Makes these the members, by joint consensus.
        Configure(servers: Group) = "configure {servers}", "configure S1,S2,S4", "Change several servers" for "administrator";
    }
}

fn as_text<S: Serializer>(op: &Op, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(op)
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    Ok,
    Value(Word),
    Nil,
    /// The register held another value, so nothing was written.
    Failed,
    /// The server that was asked does not lead, so nothing was done.
    NotLeader,
    /// The leader does not do that, or not now.
    Refused,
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
        })
    }
}

impl Serialize for Ret {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl Reply for Ret {
    fn failed(&self) -> bool {
        matches!(self, Ret::NotLeader | Ret::Refused)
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
}

/// A heartbeat for one read, and its answer (Raft §8).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Confirm {
    pub term: u64,
    pub serial: u32,
}

/// Arguments of RequestVote (Raft Fig. 2), and of PreVote (dissertation §9.6).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RequestVote {
    /// The candidate's term; in a PreVote the term that it would begin.
    pub term: u64,
    pub last_log_index: u64,
    pub last_log_term: u64,
    /// Whether the leader itself wants this election (dissertation §4.2.3).
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub handover: bool,
}

impl Hash for RequestVote {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.term, self.last_log_index, self.last_log_term).hash(state);
        // Nothing of an ordinary election, so that digests of runs without a handover stay what they were.
        if self.handover {
            self.handover.hash(state);
        }
    }
}

/// Results of RequestVote (Raft Fig. 2), and of PreVote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RequestVoteReply {
    /// The voter's term, for the candidate to update itself; in a granted PreVoteReply the term asked for.
    pub term: u64,
    pub vote_granted: bool,
}

/// Arguments of AppendEntries (Raft Fig. 2).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AppendEntries {
    pub term: u64,
    /// Index of the entry immediately before the new ones. With [`AppendEntries::prev_log_term`] it is
    /// the induction step of the Log Matching Property: a follower that has this entry has all before it.
    pub prev_log_index: u64,
    pub prev_log_term: u64,
    pub entries: Vec<Entry>,
    /// The leader's commitIndex. It rides along because a follower cannot count replicas itself.
    pub leader_commit: u64,
}

/// Results of AppendEntries (Raft Fig. 2).
///
/// The paper's remote procedure calls pair an answer with its question. Messages do not, so the answer
/// says which question it answers: up to where the log matches, or which check failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AppendEntriesReply {
    pub term: u64,
    pub outcome: Appended,
    /// Whether there were entries to store, or only a heartbeat.
    #[serde(skip)]
    pub stores: Shown<bool>,
}

/// Whether a follower's log contained the entry before the new ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all_fields = "camelCase")]
pub enum Appended {
    /// The follower's log now matches the leader's up to this index.
    Success { match_index: u64 },
    Failure {
        prev_log_index: u64,
        /// Where the conflict begins, with the knob `conflict-term`.
        conflict: Option<Conflict>,
    },
}

/// "The term of the conflicting entry and the first index it stores for that term" (Raft §5.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Conflict {
    /// The term of the conflicting entry; `None` when the follower's log is too short to have one.
    pub term: Option<u64>,
    /// The first index of that term; one past the end when the log is too short.
    pub index: u64,
}

/// A state machine's contents in place of a prefix of the log (Raft §7).
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Snapshot {
    /// The snapshot replaces all entries up through and including this index.
    pub last_included_index: u64,
    pub last_included_term: u64,
    pub machine: Machine,
    /// "The latest configuration in the log as of lastIncludedIndex" (Raft §7); `None` where it is fixed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub members: Option<Arc<Members>>,
}

impl Hash for Snapshot {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.last_included_index, self.last_included_term).hash(state);
        self.machine.hash(state);
        // Nothing of a fixed membership, so that digests of such runs stay what they were.
        if let Some(members) = &self.members {
            members.hash(state);
        }
    }
}

/// Arguments of InstallSnapshot (Raft Fig. 13), in one message instead of chunks.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct InstallSnapshot {
    pub term: u64,
    pub snapshot: Arc<Snapshot>,
}

/// Results of InstallSnapshot (Raft Fig. 13).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct InstallSnapshotReply {
    pub term: u64,
    /// Which snapshot it answers: the follower's log matches up to here. 0 when it was refused.
    pub last_included_index: u64,
}

/// A client's operation (Raft §8).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Request {
    /// The client's serial number for it. A retry carries the same one: a leader may crash after
    /// committing a command and before answering, and the command must not be executed twice.
    pub serial: u32,
    #[serde(serialize_with = "as_text")]
    pub op: Op,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Response {
    pub serial: u32,
    pub outcome: Outcome,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Outcome {
    Done(Ret),
    /// "If the client's first choice is not the leader, that server will reject the client's request and
    /// supply information about the most recent leader it has heard from" (Raft §8).
    NotLeader(Option<NodeId>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Election,
    Heartbeat,
    Retry,
    /// For leaders: when to look whether a majority has been heard.
    Quorum,
    /// For leaders: when to give a handover up.
    Handover,
}

impl Msg {
    /// The term that a server must adopt when it is higher than its own (Raft §5.1).
    ///
    /// None for clients' messages, and none for a PreVote or its granting: they speak of a term that
    /// has not begun.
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
            Msg::Request(_) | Msg::Response(_) => None,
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

/// A server whose log does not fit its checksums. Which of its entries were committed, and for whom it
/// voted, it can no longer vouch for, so it takes part in nothing: of the ways in which systems meet such a
/// disk this one is safe and costs availability (Alagappan et al., Protocol-Aware Recovery for
/// Consensus-Based Storage, FAST 2018).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Halted {
    /// Index of the first entry that does not fit its checksum.
    pub damaged_entry: u64,
}

type Ctx<'a> = Cx<'a, Raft>;

/// A client (Raft §8). All of it is lost in a crash.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Client {
    /// What waits for its answer.
    pub open: Option<Request>,
    /// The server that it believes to be the leader and asks.
    pub asks: NodeId,
    /// What waits for its turn.
    pub queue: VecDeque<Request>,
}

impl Client {
    /// A client that knows nothing. The paper lets it choose a server at random; here it begins with
    /// the first, so that every run with one client begins alike.
    fn boot(cx: &Ctx<'_>) -> Client {
        Client {
            open: None,
            asks: cx.cast().of_role("server").next().unwrap_or(cx.me()),
            queue: VecDeque::new(),
        }
    }

    fn ask(&self, cx: &mut Ctx<'_>) {
        let Some(request) = self.open.clone() else { return };
        cx.send(self.asks, Msg::Request(request));
        cx.arm(Timer::Retry, cx.params().client_timeout);
    }

    fn turn_to_next_server(&mut self, cx: &Ctx<'_>) {
        let servers = || cx.cast().of_role("server");
        let next = servers().find(|&id| id > self.asks).or_else(|| servers().next());
        self.asks = next.unwrap_or(self.asks);
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        let request = Request { serial: id.0, op };
        if self.open.is_some() {
            cx.because(WAIT_TURN);
            self.queue.push_back(request);
            return;
        }
        cx.because(ASK);
        self.open = Some(request);
        self.ask(cx);
    }

    fn on_response(&mut self, from: NodeId, response: Response, cx: &mut Ctx<'_>) {
        if self.open.as_ref().is_none_or(|open| open.serial != response.serial) {
            return cx.because(LATE_ANSWER);
        }
        match response.outcome {
            Outcome::Done(result) => {
                cx.because(ANSWERED);
                cx.reply(OpId(response.serial), result);
                self.asks = from;
                cx.disarm(Timer::Retry);
                self.open = self.queue.pop_front();
                self.ask(cx);
            }
            Outcome::NotLeader(Some(leader)) if leader != self.asks => {
                cx.because(FOLLOW_HINT);
                self.asks = leader;
                self.ask(cx);
            }
            // Asking the next server at once would go round in circles as fast as the network carries it
            // while there is no leader.
            Outcome::NotLeader(_) => cx.because(NO_HINT),
        }
    }

    fn on_retry(&mut self, cx: &mut Ctx<'_>) {
        cx.because(RETRY);
        self.turn_to_next_server(cx);
        self.ask(cx);
    }
}

impl Protocol for Raft {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    type Durable = Durable;
    type Witness = Witness;
    type Params = RaftParams;

    const ABOUT: About = About {
        slug: "raft",
        name: "Raft",
        claim: "A majority of servers keeps one log, and every one of them executes it in the same order",
        source: "Diego Ongaro and John Ousterhout, In Search of an Understandable Consensus Algorithm \
                 (Extended Version), Stanford University, 2014; Diego Ongaro, Consensus: Bridging Theory \
                 and Practice (dissertation), 2014",
        servers: 5,
        rules: RULES,
    };

    const SEARCH: SearchHints<Raft> = SearchHints {
        // Clients ask the servers in the order of their names, so there must be none.
        interchangeable: Some(|cast, knobs| match cast.of_role("client").next() {
            None if knobs.members == 0 => cast.of_role("server").collect(),
            _ => vec![],
        }),
        hash_renamed: |piece, names, state| piece.renamed(names, state),
        // Where reads do not go through the log, they may be stale.
        needs_real_time_order: |knobs| knobs.reads != Reads::Log,
        ..SearchHints::NONE
    };

    /// Where servers can join and leave, whoever runs them has something to ask.
    fn administration(knobs: &RaftParams) -> Option<&'static str> {
        (knobs.members > 0).then_some("administrator")
    }

    /// The figures of the paper bring their own servers.
    fn cast(knobs: &RaftParams, servers: usize) -> Cast {
        let cast = match knobs.start {
            Start::Figure7 => {
                FIGURE_7.iter().fold(Cast::default(), |cast, (name, _)| cast.one(name, "server"))
            }
            Start::Figure8 => Cast::default().many("S", 5, "server"),
            Start::Empty | Start::ShorterLogs => Cast::default().many("S", servers, "server"),
        };
        cast.clients("C", knobs.clients as usize)
    }

    fn initial_disk(node: NodeId, cast: &Cast, knobs: &RaftParams) -> Option<Durable> {
        disk(knobs.start, node, cast)
    }

    fn boot(saved: Option<Durable>, cx: &mut Ctx<'_>) -> Raft {
        if let Some(damaged_entry) = saved.as_ref().and_then(|saved| saved.damaged) {
            cx.because(HALT);
            return Raft::Halted(Halted { damaged_entry });
        }
        match cx.role() {
            "client" => Raft::Client(Client::boot(cx)),
            _ => Raft::Server(Box::new(Server::boot(saved, cx))),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match (self, msg) {
            (Raft::Server(server), msg) => server.on_message(from, msg, cx),
            (Raft::Client(client), Msg::Response(response)) => {
                client.on_response(from, response, cx);
            }
            (Raft::Client(_), _) => cx.because(NOT_ADDRESSED),
            (Raft::Halted(_), _) => cx.because(HALTED),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (Raft::Server(server), timer) => server.on_timer(timer, cx),
            (Raft::Client(client), Timer::Retry) => client.on_retry(cx),
            (Raft::Client(_), _) => cx.because(NOT_ADDRESSED),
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

    fn on_saved(&mut self, saved: &Durable, cx: &mut Ctx<'_>) {
        if let Raft::Server(server) = self {
            server.on_saved(saved, cx);
        }
    }

    fn summary(&self, _: &RaftParams, cast: &Cast) -> NodeSummary {
        let server = match self {
            Raft::Server(server) => server,
            Raft::Client(Client { open, asks, queue }) => {
                let summary =
                    NodeSummary::new("client", Shape::Square, Hue::Grey).cell("asks", cast.name(*asks));
                let open = open.as_ref().map(|request| Cell::new("open", &request.op));
                return summary.cells(open).cell_if(!queue.is_empty(), "queue", queue.len()).arc("retry");
            }
            Raft::Halted(halted) => {
                let summary = NodeSummary::new("halted", Shape::Circle, Hue::Red);
                return NodeSummary {
                    epoch_name: "term",
                    ..summary.cell("damaged entry", halted.damaged_entry)
                };
            }
        };
        let summary = match server.role {
            Role::Follower => NodeSummary::new("follower", Shape::Circle, Hue::Sky),
            Role::PreCandidate => NodeSummary::new("pre-candidate", Shape::Hexagon, Hue::Violet),
            Role::Candidate => NodeSummary::new("candidate", Shape::Hexagon, Hue::Rose),
            Role::Leader => NodeSummary::new("leader", Shape::Ringed, Hue::Amber),
        };
        let members = server.members.as_ref().map(|members| &members.servers);
        let majority = members.map_or_else(|| cast.of_role("server").count(), SortedSet::len) / 2 + 1;
        let names = members.map(|members| cast.names(&members.iter().copied().collect::<Vec<_>>()));
        let stands = matches!(server.role, Role::Candidate | Role::PreCandidate);
        summary
            .epoch("term", server.current_term)
            .cells([Cell::cards("log", server.log.short(), last_entries(server))])
            .cell("commit", server.commit_index)
            .cell_if(stands, "votes", format!("{}/{majority}", server.votes.len()))
            .cells(names.map(|names| Cell::new("members", names)))
            .arc(if server.role == Role::Leader { "heartbeat" } else { "election" })
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        let matched = |index: u64| MessageLabel::new("match", format!("to {index}"), Hue::Teal).reply();
        match msg {
            Msg::RequestVote(ask) => ballot("request vote", ask),
            Msg::RequestVoteReply(reply) => vote("grant vote", "refuse vote", reply),
            Msg::PreVote(ask) => ballot("ask for pre-vote", ask),
            Msg::PreVoteReply(reply) => vote("would vote", "would not vote", reply),
            Msg::AppendEntries(entries) => append(entries),
            Msg::AppendEntriesReply(reply) => match reply.outcome {
                Appended::Success { match_index } if reply.stores.0 => {
                    MessageLabel::new("store", format!("to {match_index}"), Hue::Teal).reply()
                }
                Appended::Success { match_index } => matched(match_index),
                Appended::Failure { prev_log_index, .. } => {
                    MessageLabel::new("refuse", format!("no match at {prev_log_index}"), Hue::Red).reply()
                }
            },
            Msg::InstallSnapshot(install) => {
                let through = install.snapshot.last_included_index;
                MessageLabel::new("snapshot", format!("1–{through}"), Hue::Teal)
            }
            Msg::InstallSnapshotReply(reply) => matched(reply.last_included_index),
            Msg::Request(request) => MessageLabel::new("ask", &request.op, Hue::Grey),
            Msg::Response(response) => match &response.outcome {
                Outcome::Done(result) => MessageLabel::new("answer", result, Hue::Green).reply(),
                Outcome::NotLeader(hint) => {
                    let hint = hint.map_or_else(String::new, |leader| format!("try {}", cast.name(leader)));
                    MessageLabel::new("not leader", hint, Hue::Red).reply()
                }
            },
            Msg::Departed(_) => MessageLabel::new("departed", "", Hue::Grey).reply(),
            Msg::Confirm(_) => MessageLabel::new("still leader?", "", Hue::Teal),
            Msg::ConfirmReply(_) => MessageLabel::new("confirm", "", Hue::Teal).reply(),
            Msg::TimeoutNow(_) => MessageLabel::new("take over", "", Hue::Amber),
        }
    }

    fn corrupt(durable: &mut Durable, draw: &mut Draw) -> Result<(), &'static str> {
        durable.corrupt(draw)
    }

    fn epoch(msg: &Msg) -> Option<u64> {
        match msg {
            Msg::PreVote(ask) => Some(ask.term),
            Msg::PreVoteReply(reply) => Some(reply.term),
            other => other.term(),
        }
    }

    fn witness(&self, me: NodeId, seen: &mut Rc<Witness>) {
        if let Raft::Server(server) = self
            && seen.is_news(me, server)
        {
            Rc::make_mut(seen).note(me, server);
        }
    }

    fn properties() -> Vec<Property<Raft>> {
        properties::all()
    }
}

/// The end of the log as Figures 6 to 8 draw it: an entry is a box with its term.
fn last_entries(server: &Server) -> Vec<Card> {
    const MAX: usize = 12;
    let mut boxes: Vec<Card> = server
        .log
        .iter()
        .rev()
        .take(MAX)
        .map(|(index, entry)| {
            let card = Card::new(entry.term).full(&entry.command);
            card.epoch(entry.term).firm(index <= server.commit_index)
        })
        .collect();
    boxes.reverse();
    boxes
}

fn ballot(verb: &str, ask: &RequestVote) -> MessageLabel {
    let text = match ask.last_log_index {
        0 => "log empty".to_owned(),
        last => format!("log to {last}, term {}", ask.last_log_term),
    };
    MessageLabel::new(verb, text, Hue::Violet)
}

fn vote(grant: &str, refuse: &str, reply: &RequestVoteReply) -> MessageLabel {
    let verb = if reply.vote_granted { grant } else { refuse };
    let hue = if reply.vote_granted { Hue::Violet } else { Hue::Red };
    MessageLabel::new(verb, "", hue).reply()
}

fn append(append: &AppendEntries) -> MessageLabel {
    let first = append.prev_log_index + 1;
    match &append.entries[..] {
        [] => MessageLabel::new("heartbeat", "", Hue::Teal),
        [entry] => MessageLabel::new("append", format!("{first}: {}", entry.command), Hue::Teal),
        entries => {
            let last = append.prev_log_index + entries.len() as u64;
            MessageLabel::new("append", format!("{first}–{last}"), Hue::Teal)
        }
    }
}

// What the disks hold when a staged run begins

/// The followers of Figure 7 by name, with the terms of their logs.
const FIGURE_7: [(&str, &[u64]); 7] = [
    ("S1", &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6]),
    ("a", &[1, 1, 1, 4, 4, 5, 5, 6, 6]),
    ("b", &[1, 1, 1, 4]),
    ("c", &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6]),
    ("d", &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7]),
    ("e", &[1, 1, 1, 4, 4, 4, 4]),
    ("f", &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3]),
];

/// An entry such as every server of that term would have: `x=405` at index 5 with term 4.
fn entry(index: u64, term: u64) -> Entry {
    let value = (term * 100 + index).to_string();
    Entry { term, command: Command::Do(Op::Write("x".into(), value.into()), None) }
}

fn log(terms: &[u64]) -> Log {
    Log::of((1..).zip(terms).map(|(index, &term)| entry(index, term)))
}

fn disk(start: Start, node: NodeId, cast: &Cast) -> Option<Durable> {
    if cast.role(node) != "server" {
        return None;
    }
    match start {
        Start::Empty => None,
        Start::Figure7 => figure_7(node, cast),
        Start::Figure8 => Some(figure_8(node, cast)),
        Start::ShorterLogs => Some(shorter_logs(node, cast)),
    }
}

/// "When the leader at the top comes to power, it is possible that any of scenarios (a–f) could occur in
/// follower logs" (Raft Fig. 7). S1 has yet to come to power: it knows of term 7, because it voted for d
/// in it, and stands for term 8. So did a and b. The others know only the term of their last entry.
fn figure_7(node: NodeId, cast: &Cast) -> Option<Durable> {
    let (name, terms) = FIGURE_7.iter().find(|(name, _)| *name == cast.name(node))?;
    // A majority must remember electing d, or a second leader could be elected in term 7.
    let (d, elected_d) = (cast.find("d")?, ["S1", "a", "b", "d"].contains(name));
    Some(Durable {
        current_term: if elected_d { 7 } else { *terms.last()? },
        voted_for: elected_d.then_some(d),
        log: log(terms),
        ..Durable::default()
    })
}

/// "In (a) S1 is leader and partially replicates the log entry at index 2" (Raft Fig. 8).
fn figure_8(node: NodeId, cast: &Cast) -> Durable {
    let terms: &[u64] = if cast.rank(node) < 2 { &[1, 2] } else { &[1] };
    Durable {
        current_term: 2,
        voted_for: cast.find("S1"),
        log: log(terms),
        // The first heartbeat comes at its usual time, so that the learner can act before it.
        staged_leader: (cast.rank(node) == 0).then_some(Span::millis(50)),
        ..Durable::default()
    }
}

/// "The servers in each trial had different log lengths, so some candidates were not eligible to become
/// leader. Furthermore, to encourage split votes, our test script triggered a synchronized broadcast of
/// heartbeat RPCs from the leader before terminating its process" (Raft §9.3).
///
/// S1 leads and has the longest log together with S2; from there on each server has one entry less than
/// the one before it. Of five servers S4 and S5 cannot win once S1 is gone: too few have logs as short.
fn shorter_logs(node: NodeId, cast: &Cast) -> Durable {
    let length = cast.of_role("server").count() - cast.rank(node).max(1);
    Durable {
        current_term: 1,
        voted_for: cast.find("S1"),
        log: log(&vec![1; length]),
        staged_leader: (cast.rank(node) == 0).then_some(Span::ZERO),
        ..Durable::default()
    }
}
