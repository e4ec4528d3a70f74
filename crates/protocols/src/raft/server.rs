//! Figure 2 of the Raft paper: State, RequestVote RPC, AppendEntries RPC and Rules for Servers, in that order.
//!
//! Quotations are from the figure unless they cite a section. A call that names another module, such as
//! `hooks::after_commit` or `lease::timestamp`, goes beyond the figure and can be skipped on a first reading.
//! `peers`, `broadcast` and `is_majority` are in `membership`; by default, they cover every server.

use std::sync::Arc;

use faultline_model::prelude::*;
use faultline_model::{Annotation, Purpose};

use super::properties::{COMMITS, LEADS};
use super::sessions::respond;
use super::{
    ACCEPT_HEARTBEAT, ACCEPT_REQUEST, APPEND_ENTRIES, COMMIT_BY_COUNT, COMMIT_CURRENT_TERM,
    COMMIT_ON_ELECTION, CONSISTENCY_CHECK, COUNT_VOTE, Command, Conflict, Ctx, DECREMENT_NEXT_INDEX,
    DEFER_EARLIER_TERM, DUPLICATE_ENTRIES, ELECTION_OVER, Entry, FORGET_VOTE, GRANT_VOTE,
    IGNORE_STALE_REJECTION, IGNORE_STALE_REPLY, LEARN_COMMIT, LeadershipTransfer, Lease, Log, Membership,
    Msg, NO_PROGRESS, ONE_VOTE_PER_TERM, Op, PendingRead, RECOVER, REJECT_STALE_TERM, REPAIR_CONFLICT,
    RESTART_ELECTION, RIVAL_LEADER, RaftParams, RequestId, SEND_HEARTBEAT, START_AS_FOLLOWER, START_ELECTION,
    STEP_DOWN, SentAt, Snapshot, StateMachine, Timer, UP_TO_DATE, UPDATE_MATCH_INDEX, VOTE_DENIED,
    WIN_ELECTION, WRONG_ROLE, fast_backtracking, hooks, lease, scenarios, sessions, snapshot, storage,
    variants,
};
use crate::display_only::DisplayOnly;

// State

/// A server's current role (Raft Fig. 4).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    Follower,
    /// Checking whether it could win an election before starting one (dissertation §9.6).
    PreCandidate,
    Candidate,
    Leader,
}

/// A server's state. Field names follow Raft Fig. 2.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Server {
    pub role: Role,

    // "Persistent state on all servers"
    /// Latest term the server has seen. Persisted along with the vote, the log and the snapshot.
    pub current_term: u64,
    /// Candidate that received this server's vote in the current term.
    pub voted_for: Option<NodeId>,
    pub log: Log,

    // "Volatile state on all servers"
    /// Index of the highest entry known to be committed.
    pub commit_index: u64,
    /// Index of the highest entry applied to the state machine.
    pub last_applied: u64,

    // Volatile state that the figure leaves implicit
    /// Leader of the current term, if known.
    pub leader: Option<NodeId>,
    /// On candidates, the servers that granted a vote. The candidate's own vote counts once it is durable.
    pub votes: SortedSet<NodeId>,

    // "Volatile state on leaders (reinitialized after election)"
    /// On leaders, the index of the next log entry to send to each peer.
    pub next_index: SortedMap<NodeId, u64>,
    /// On leaders, the index of the highest entry known to be replicated on each server. The leader's own
    /// value counts only entries that have reached its disk.
    pub match_index: SortedMap<NodeId, u64>,

    // The state machine, and the state of the extensions
    pub machine: StateMachine,
    /// The latest snapshot, which replaces a prefix of the log.
    pub snapshot: Option<Arc<Snapshot>>,
    /// Local time of the last message from a leader. Tracked only with Pre-Vote, CheckQuorum or leases.
    pub last_leader_contact: Option<Time>,
    /// On leaders, the requests to respond to once their commands are applied.
    pub pending_requests: SortedSet<RequestId>,
    /// On leaders, the reads waiting for leadership to be confirmed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub pending_reads: Vec<PendingRead>,
    /// On leaders, the lease. `None` if leases are off or the leader has given its lease up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lease: Option<Lease>,
    /// On leaders, the peers that have responded since the last quorum check. Tracked only with CheckQuorum.
    #[serde(skip_serializing_if = "SortedSet::is_empty")]
    pub recently_active: SortedSet<NodeId>,
    /// The leadership transfer in progress. A leader that steps down keeps it until the outcome is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub transfer: Option<LeadershipTransfer>,
    /// The current cluster configuration, or `None` if membership is fixed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub members: Option<Arc<Membership>>,
    /// Index of the committed entry that last removed this server from the cluster, or 0. Persistent.
    #[serde(skip)]
    pub committed_removal: u64,
    /// The removed servers that no longer need to be notified of their removal.
    #[serde(skip_serializing_if = "SortedSet::is_empty")]
    pub departed: SortedSet<NodeId>,
    /// The last log index at boot. Set only until [`Durable::boot_as_leader`] has been cleared on disk.
    #[serde(skip)]
    pub boot_last_index: Option<u64>,
    /// The entries that a leader most recently overwrote.
    #[serde(skip)]
    pub overwritten: DisplayOnly<Option<Arc<Truncation>>>,
}

/// The index from which a log was truncated, and the entries that this removed.
type Truncation = (u64, Vec<Entry>);

/// A server's persistent state, "updated on stable storage before responding to RPCs" (Raft Fig. 2).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Durable {
    pub current_term: u64,
    pub voted_for: Option<NodeId>,
    pub log: Log,
    pub snapshot: Option<Arc<Snapshot>>,
    /// If set, the server boots as leader and sends its first heartbeat after this delay. Only the initial
    /// disks of a scenario set this; the protocol never does.
    #[serde(skip)]
    pub boot_as_leader: Option<Duration>,
    /// Index of the first entry that fails its checksum. Set only by fault injection.
    #[serde(skip)]
    pub damaged_entry: Option<u64>,
    /// See [`Server::committed_removal`].
    #[serde(skip)]
    pub committed_removal: u64,
}

impl Server {
    /// "When servers start up, they begin as followers" (Raft §5.2).
    pub fn boot(durable: Option<Durable>, cx: &mut Ctx<'_>) -> Server {
        cx.because(match &durable {
            None => START_AS_FOLLOWER,
            Some(_) if cx.params().persist_vote => RECOVER,
            Some(_) => FORGET_VOTE,
        });
        let last_leader_contact = lease::leader_contact_at_boot(durable.is_some(), cx);
        let durable = durable.unwrap_or_default();
        let mut server = Server {
            role: Role::Follower,
            current_term: durable.current_term,
            voted_for: durable.voted_for,
            log: durable.log,
            commit_index: 0,
            last_applied: 0,
            leader: None,
            votes: SortedSet::new(),
            next_index: SortedMap::new(),
            match_index: SortedMap::new(),
            machine: StateMachine::default(),
            snapshot: durable.snapshot,
            last_leader_contact,
            pending_requests: SortedSet::new(),
            pending_reads: vec![],
            lease: None,
            recently_active: SortedSet::new(),
            transfer: None,
            members: None,
            committed_removal: durable.committed_removal,
            departed: SortedSet::new(),
            boot_last_index: None,
            overwritten: DisplayOnly(None),
        };
        hooks::after_recovery(&mut server, cx);
        match durable.boot_as_leader {
            Some(first_heartbeat) => scenarios::boot_as_leader(&mut server, first_heartbeat, cx),
            None => server.reset_election_timer(cx),
        }
        server
    }

    pub fn durable(&self, params: &RaftParams) -> Durable {
        Durable {
            current_term: self.current_term,
            voted_for: self.voted_for.filter(|_| variants::saves_vote(self, params)),
            log: self.log.clone(),
            snapshot: self.snapshot.clone(),
            boot_as_leader: None,
            damaged_entry: None,
            committed_removal: self.committed_removal,
        }
    }

    pub(super) fn persist(&self, cx: &mut Ctx<'_>) {
        cx.persist(self.durable(cx.params()));
    }

    /// Sends a reply once the state it depends on is durable. If `changed`, persists the current state first;
    /// otherwise waits for any writes already in progress.
    pub(super) fn reply_when_durable(&self, to: NodeId, msg: Msg, changed: bool, cx: &mut Ctx<'_>) {
        if changed {
            self.persist(cx);
        } else {
            cx.flush();
        }
        cx.send(to, msg);
    }
}

// RequestVote RPC: "Invoked by candidates to gather votes"

/// Arguments of RequestVote (Raft Fig. 2) and PreVote (dissertation §9.6).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RequestVote {
    /// The candidate's term or, in a PreVote, the term it would start.
    pub term: u64,
    pub last_log_index: u64,
    pub last_log_term: u64,
    /// Whether the current leader requested this election to transfer leadership (dissertation §4.2.3).
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_transfer: bool,
}

/// Results of RequestVote (Raft Fig. 2) and PreVote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RequestVoteReply {
    /// The voter's term, for the candidate to update itself. A granted pre-vote echoes the proposed term.
    pub term: u64,
    pub vote_granted: bool,
}

impl Server {
    pub(super) fn vote_request(&self, term: u64) -> RequestVote {
        let (last_log_index, last_log_term) = (self.log.last_index(), self.log.last_term());
        RequestVote { term, last_log_index, last_log_term, is_transfer: false }
    }

    /// "Each server will vote for at most one candidate in a given term, on a first-come-first-served
    /// basis" (§5.2), and only if the candidate's log is at least as up to date as its own (§5.4.1).
    fn on_request_vote(&mut self, from: NodeId, request: RequestVote, term_changed: bool, cx: &mut Ctx<'_>) {
        let denial = if request.term < self.current_term {
            // "1. Reply false if term < currentTerm"
            Some(REJECT_STALE_TERM)
        } else if self.voted_for.is_some_and(|candidate| candidate != from) {
            // "2. If votedFor is null or candidateId, …"
            Some(ONE_VOTE_PER_TERM)
        } else if !self.is_candidate_up_to_date(&request, cx) {
            // "… and candidate's log is at least as up-to-date as receiver's log, grant vote"
            Some(UP_TO_DATE)
        } else {
            None
        };
        cx.because(denial.unwrap_or(GRANT_VOTE));
        let vote_granted = denial.is_none();
        let is_new_vote = vote_granted && self.voted_for.is_none();
        if vote_granted {
            self.voted_for = Some(from);
            self.become_follower(self.current_term, cx);
            self.reset_election_timer(cx);
        }
        let reply = RequestVoteReply { term: self.current_term, vote_granted };
        self.reply_when_durable(from, Msg::RequestVoteReply(reply), term_changed || is_new_vote, cx);
    }

    /// Checks the election restriction (§5.4.1), unless a knob has weakened it.
    pub(super) fn is_candidate_up_to_date(&self, request: &RequestVote, cx: &Ctx<'_>) -> bool {
        let is_up_to_date = self.log.is_no_newer_than(request.last_log_term, request.last_log_index);
        variants::wrong_log_comparison(self, request, cx).unwrap_or(is_up_to_date)
    }
}

// AppendEntries RPC: "Invoked by leader to replicate log entries; also used as heartbeat"

/// Arguments of AppendEntries (Raft Fig. 2).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AppendEntries {
    pub term: u64,
    /// Index of the entry immediately before the new ones. With [`AppendEntries::prev_log_term`], this is the
    /// induction step of the Log Matching Property: a follower that has this entry has all earlier ones.
    pub prev_log_index: u64,
    pub prev_log_term: u64,
    pub entries: Vec<Entry>,
    /// The leader's commitIndex. Followers need it because they can't count replicas themselves.
    pub leader_commit: u64,
    #[serde(skip_serializing_if = "SentAt::is_none")]
    pub sent_at: SentAt,
}

/// Results of AppendEntries (Raft Fig. 2).
///
/// The paper's RPCs pair each reply with its request. Plain messages don't, so the reply carries the index
/// that matched or failed the consistency check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AppendEntriesReply {
    pub term: u64,
    pub outcome: AppendOutcome,
    #[serde(skip_serializing_if = "SentAt::is_none")]
    pub sent_at: SentAt,
    /// Whether the request carried entries rather than being a heartbeat. Used only for display.
    #[serde(skip)]
    pub had_entries: DisplayOnly<bool>,
}

/// The result of a follower's consistency check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all_fields = "camelCase")]
pub enum AppendOutcome {
    /// The follower's log now matches the leader's up to this index.
    Success { match_index: u64 },
    Failure {
        prev_log_index: u64,
        /// A hint for backtracking, present only if `conflict-term` is on.
        conflict: Option<Conflict>,
    },
}

impl Server {
    /// Follows the figure's "Receiver implementation".
    fn on_append_entries(
        &mut self,
        from: NodeId,
        request: AppendEntries,
        term_changed: bool,
        cx: &mut Ctx<'_>,
    ) {
        let AppendEntries { term, prev_log_index, prev_log_term, leader_commit, .. } = request;
        let reject = |conflict| AppendOutcome::Failure { prev_log_index, conflict };
        let mut changed = term_changed;
        let outcome = if term < self.current_term {
            // "1. Reply false if term < currentTerm"
            cx.because(REJECT_STALE_TERM);
            reject(None)
        } else if !self.recognize_leader(from, cx) {
            return;
        } else if !self.has_matching_entry(prev_log_index, prev_log_term, cx) {
            // "2. Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm"
            cx.because(CONSISTENCY_CHECK);
            reject(fast_backtracking::conflict_hint(&self.log, prev_log_index, cx))
        } else {
            // Steps 3 and 4.
            changed |= self.append_entries(prev_log_index, &request.entries, cx);
            let match_index = prev_log_index + request.entries.len() as u64;
            // "5. If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)"
            // Entries past the last new one haven't been checked against the leader's log.
            let committed = leader_commit.min(match_index);
            if committed > self.commit_index {
                cx.because(LEARN_COMMIT);
                self.commit_index = committed;
                changed |= self.apply_committed(cx);
            }
            AppendOutcome::Success { match_index }
        };
        let reply = hooks::append_entries_reply(&request, self.current_term, outcome);
        self.reply_when_durable(from, Msg::AppendEntriesReply(reply), changed, cx);
        hooks::after_append_entries(self, from, cx);
    }

    /// Performs the consistency check (§5.3). Compacted entries are committed, so they always match.
    fn has_matching_entry(&self, index: u64, term: u64, cx: &Ctx<'_>) -> bool {
        let matches = self.log.term(index) == Some(term);
        index < self.log.base_index() || variants::wrong_consistency_check(self, index, cx).unwrap_or(matches)
    }

    /// Appends `entries` after `prev_index`. Returns `true` if the log changed.
    ///
    /// Only a conflict truncates the log. Matching entries and their successors are kept, because a delayed
    /// AppendEntries must not remove entries that a later one appended.
    fn append_entries(&mut self, prev_index: u64, entries: &[Entry], cx: &mut Ctx<'_>) -> bool {
        if entries.is_empty() {
            cx.because(ACCEPT_HEARTBEAT);
            return false;
        }
        cx.because(DUPLICATE_ENTRIES);
        let mut changed = false;
        for (index, entry) in (prev_index + 1..).zip(entries) {
            let is_duplicate = self.log.term(index) == Some(entry.term);
            if index <= self.log.base_index()
                || variants::wrong_duplicate_check(self, index, cx).unwrap_or(is_duplicate)
            {
                continue;
            }
            if index <= self.log.last_index() {
                // "3. If an existing entry conflicts with a new one (same index but different terms), delete
                // the existing entry and all that follow it"
                cx.because(REPAIR_CONFLICT);
                hooks::before_overwrite(self, index);
                self.log.truncate(index);
            } else if !changed {
                cx.because(APPEND_ENTRIES);
            }
            // "4. Append any new entries not already in the log"
            self.log.push(entry.clone());
            changed = true;
        }
        if changed {
            hooks::after_follower_append(self, cx);
        }
        changed
    }
}

// Rules for Servers: All Servers

impl Server {
    /// "If commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] to state machine"
    /// (Raft Fig. 2). Also responds to the pending requests. Returns `true` if the persistent state changed,
    /// in which case the caller must persist it.
    fn apply_committed(&mut self, cx: &mut Ctx<'_>) -> bool {
        let changed = hooks::before_apply(self, cx);
        while self.last_applied < self.commit_index {
            // A committed entry can be missing only if a safety rule is disabled.
            let Some(entry) = self.log.get(self.last_applied + 1) else {
                break;
            };
            sessions::annotate_execution(&self.machine, &entry.command, cx);
            let result = self.machine.apply(&entry.command);
            self.last_applied += 1;
            let Command::Execute(_, Some(request_id)) = entry.command else {
                continue;
            };
            let Some(result) = result else { continue };
            if !self.pending_requests.is_empty() && self.pending_requests.remove(&request_id)
                || self.inherits_request(request_id, cx)
            {
                respond(request_id, result, cx);
            }
        }
        changed
    }

    /// Handles a message. "If RPC request or response contains term T > currentTerm: set currentTerm = T,
    /// convert to follower".
    pub fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        if hooks::intercept_message(self, from, &msg, cx) {
            return;
        }
        let term_changed = match msg.term() {
            Some(term) if term > self.current_term => self.become_follower(term, cx),
            _ => false,
        };
        match msg {
            Msg::RequestVote(request) => self.on_request_vote(from, request, term_changed, cx),
            Msg::AppendEntries(request) => self.on_append_entries(from, request, term_changed, cx),
            Msg::PreVote(request) => self.on_pre_vote(from, request, cx),
            Msg::InstallSnapshot(request) => self.on_install_snapshot(from, request, term_changed, cx),
            Msg::Request(request) => self.on_client_request(from, request, cx),
            Msg::Confirm(request) => self.on_confirm(from, request, term_changed, cx),
            Msg::TimeoutNow(request) => self.on_timeout_now(request, cx),
            Msg::FindLeader(_) => self.on_find_leader(cx),
            Msg::Response(_) | Msg::LeaderNotice(_) => cx.because(WRONG_ROLE),
            // The remaining messages are replies, which are obsolete once the term has changed.
            _ if term_changed => {
                cx.because(STEP_DOWN);
                self.persist(cx);
            }
            Msg::RequestVoteReply(reply) => self.on_request_vote_reply(from, reply, cx),
            Msg::AppendEntriesReply(reply) => self.on_append_entries_reply(from, reply, cx),
            Msg::PreVoteReply(reply) => self.on_pre_vote_reply(from, reply, cx),
            Msg::InstallSnapshotReply(reply) => self.on_install_snapshot_reply(from, reply, cx),
            Msg::ConfirmReply(reply) => self.on_confirm_reply(from, reply, cx),
            Msg::Departed(departed) => self.on_departed(from, departed, cx),
        }
    }

    pub fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (timer, self.role) {
            (Timer::Election, Role::Leader) => cx.because(WRONG_ROLE),
            (Timer::Election, _) => self.on_election_timeout(cx),
            (Timer::Heartbeat, Role::Leader) => self.send_heartbeats(cx),
            (Timer::CheckQuorum, Role::Leader) => self.check_quorum(cx),
            (Timer::Transfer, _) => self.abort_transfer(cx),
            (Timer::Heartbeat | Timer::CheckQuorum | Timer::Retry | Timer::GiveUp(_), _) => {
                cx.because(WRONG_ROLE)
            }
        }
    }
}

// Rules for Servers: Followers

const ELECTION_TIMEOUT: Purpose = Purpose::new("raft election timeout");

impl Server {
    /// Becomes a follower, advancing to `term` if it is higher. Returns `true` if the term changed.
    pub(super) fn become_follower(&mut self, term: u64, cx: &mut Ctx<'_>) -> bool {
        let term_changed = term > self.current_term;
        if term_changed {
            self.current_term = term;
            if !variants::keeps_vote_across_terms(cx) {
                self.voted_for = None;
            }
            self.leader = None;
        }
        if self.role == Role::Leader {
            cx.cancel_timer(Timer::Heartbeat);
            self.reset_election_timer(cx);
            self.next_index.clear();
            self.match_index.clear();
            hooks::before_step_down(self, cx);
        }
        self.votes.clear();
        self.role = Role::Follower;
        term_changed
    }

    /// "If election timeout elapses without receiving AppendEntries RPC from current leader or granting vote
    /// to candidate: convert to candidate". A candidate that times out likewise starts a new election.
    fn on_election_timeout(&mut self, cx: &mut Ctx<'_>) {
        if !hooks::intercept_election_timeout(self, cx) {
            self.start_election(false, cx);
        }
    }

    /// "Raft uses randomized election timeouts to ensure that split votes are rare" (§5.2).
    pub(super) fn reset_election_timer(&self, cx: &mut Ctx<'_>) {
        let (min, max) = (cx.params().election_min.0, cx.params().election_max.0);
        let timeout = cx.random_between(ELECTION_TIMEOUT, min, max.max(min));
        cx.set_timer(Timer::Election, Duration(timeout));
    }
}

// Rules for Servers: Candidates

impl Server {
    /// "On conversion to candidate, start election".
    ///
    /// The requests go out while the candidate's own vote is still being written, and that vote counts once
    /// it is durable (see `storage`). Waiting for the write would add disk latency to every election (compare
    /// Fig. 16).
    pub(super) fn start_election(&mut self, is_transfer: bool, cx: &mut Ctx<'_>) {
        cx.because(match self.role {
            Role::Candidate => RESTART_ELECTION,
            _ => START_ELECTION,
        });
        self.role = Role::Candidate;
        self.leader = None;
        self.votes.clear();
        // "Increment currentTerm"
        self.current_term += 1;
        cx.measure("term", self.current_term as i64);
        // "Vote for self"
        self.voted_for = Some(cx.me());
        // "Reset election timer"
        self.reset_election_timer(cx);
        // "Send RequestVote RPCs to all other servers"
        let request = RequestVote { is_transfer, ..self.vote_request(self.current_term) };
        self.broadcast(&Msg::RequestVote(request), cx);
        self.persist(cx);
    }

    fn on_request_vote_reply(&mut self, from: NodeId, reply: RequestVoteReply, cx: &mut Ctx<'_>) {
        if reply.term < self.current_term {
            cx.because(IGNORE_STALE_REPLY);
        } else if self.role != Role::Candidate {
            cx.because(ELECTION_OVER);
        } else if !reply.vote_granted {
            cx.because(VOTE_DENIED);
            if variants::concedes_on_refusal(cx) {
                self.become_follower(self.current_term, cx);
            }
        } else {
            cx.because(COUNT_VOTE);
            self.votes.insert(from);
            self.maybe_become_leader(cx);
        }
    }

    /// "If votes received from majority of servers: become leader".
    ///
    /// The majority must include the candidate's own durable vote. Otherwise the leader could crash, restart
    /// the same term, collect the same votes, and write a different entry with the same index and term.
    pub(super) fn maybe_become_leader(&mut self, cx: &mut Ctx<'_>) {
        let has_majority = self.is_majority(self.votes.iter().copied(), cx) && self.votes.contains(&cx.me());
        if !has_majority || hooks::needs_more_votes(self, cx) {
            return;
        }
        cx.because(WIN_ELECTION);
        cx.measure("leader", self.current_term as i64);
        cx.annotate(Annotation::Milestone(LEADS, self.current_term));
        self.become_leader(cx);
        // "Upon election: send initial empty AppendEntries RPCs (heartbeat) to each server"
        if hooks::needs_no_op(self, cx) {
            self.append_and_replicate(Command::NoOp, cx);
        } else if !hooks::skips_first_heartbeat(self, cx) {
            self.replicate_to_all(cx);
        }
        if hooks::commits_on_election(self, cx) {
            cx.because(COMMIT_ON_ELECTION);
            self.commit(self.log.last_index(), cx);
        }
    }

    /// "If AppendEntries RPC received from new leader: convert to follower".
    ///
    /// Accepts `leader` as the leader of the current term. Returns `false` if this server leads the same
    /// term, which can happen only after Election Safety has been violated.
    pub(super) fn recognize_leader(&mut self, leader: NodeId, cx: &mut Ctx<'_>) -> bool {
        if self.role == Role::Leader {
            cx.because(RIVAL_LEADER);
            return false;
        }
        self.become_follower(self.current_term, cx);
        self.leader = Some(leader);
        hooks::after_leader_contact(self, leader, cx);
        self.reset_election_timer(cx);
        true
    }
}

// Rules for Servers: Leaders

impl Server {
    /// Becomes the leader of the current term: "nextIndex: initialized to leader last log index + 1;
    /// matchIndex: initialized to 0" (Raft Fig. 2).
    pub(super) fn become_leader(&mut self, cx: &mut Ctx<'_>) {
        hooks::before_becoming_leader(self, cx);
        self.role = Role::Leader;
        self.leader = Some(cx.me());
        self.votes.clear();
        let last_index = self.log.last_index();
        self.next_index = cx.peers().map(|peer| (peer, last_index + 1)).collect();
        self.match_index = cx.peers().map(|peer| (peer, 0)).collect();
        // The leader's log is already durable, because persisting its own vote also persisted the log.
        self.match_index.insert(cx.me(), last_index);
        cx.cancel_timer(Timer::Election);
        cx.set_timer(Timer::Heartbeat, cx.params().heartbeat);
        hooks::after_becoming_leader(self, cx);
    }

    /// Sends heartbeats, which "repeat during idle periods to prevent election timeouts".
    fn send_heartbeats(&mut self, cx: &mut Ctx<'_>) {
        cx.because(SEND_HEARTBEAT);
        self.replicate_to_all(cx);
        hooks::after_heartbeats(self, cx);
        cx.set_timer(Timer::Heartbeat, cx.params().heartbeat);
    }

    /// "If command received from client: append entry to local log, respond after entry applied to state
    /// machine". [`Server::apply_committed`] sends the response.
    pub(super) fn on_command(&mut self, request_id: RequestId, op: Op, cx: &mut Ctx<'_>) {
        cx.because(ACCEPT_REQUEST);
        self.pending_requests.insert(request_id);
        self.append_and_replicate(Command::Execute(op, Some(request_id)), cx);
    }

    /// Appends an entry in the current term, replicates it and persists it. The leader's own disk write counts
    /// as one more replica and runs in parallel with the others (see `storage`).
    pub(super) fn append_and_replicate(&mut self, command: Command, cx: &mut Ctx<'_>) {
        self.log.push(Entry { term: self.current_term, command });
        hooks::after_leader_append(self, cx);
        self.replicate_to_all(cx);
        self.persist(cx);
    }

    pub(super) fn replicate_to_all(&self, cx: &mut Ctx<'_>) {
        for peer in self.peers(cx) {
            self.replicate(peer, cx);
        }
    }

    /// "If last log index ≥ nextIndex for a follower: send AppendEntries RPC with log entries starting at
    /// nextIndex". With no such entries, the request is a heartbeat.
    ///
    /// Lost messages are resent with the next heartbeat: "the leader retries AppendEntries RPCs
    /// indefinitely" (§5.3).
    pub(super) fn replicate(&self, to: NodeId, cx: &mut Ctx<'_>) {
        let Some(&next_index) = self.next_index.get(&to) else {
            return;
        };
        scenarios::await_boot_write(self, cx);
        let prev_log_index = next_index - 1;
        let Some(prev_log_term) = self.log.term(prev_log_index) else {
            return snapshot::send(self, to, cx);
        };
        let mut entries = self.log.batch(next_index, cx.params().max_batch);
        storage::withhold_unwritten(self, prev_log_index, &mut entries, cx);
        let request = AppendEntries {
            term: self.current_term,
            prev_log_index,
            prev_log_term,
            entries,
            leader_commit: self.commit_index,
            sent_at: lease::timestamp(self, cx),
        };
        cx.send(to, Msg::AppendEntries(request));
    }

    fn on_append_entries_reply(&mut self, from: NodeId, reply: AppendEntriesReply, cx: &mut Ctx<'_>) {
        if reply.term < self.current_term {
            cx.because(IGNORE_STALE_REPLY);
        } else if self.role != Role::Leader {
            cx.because(WRONG_ROLE);
        } else {
            hooks::after_follower_reply(self, from, reply.sent_at, cx);
            match reply.outcome {
                AppendOutcome::Success { match_index } => self.on_matched(from, match_index, cx),
                AppendOutcome::Failure { prev_log_index, conflict } => {
                    self.backtrack(from, prev_log_index, conflict, cx);
                }
            }
        }
    }

    /// Records that a follower's log matches through `index`: "If successful: update nextIndex and matchIndex
    /// for follower" (Raft Fig. 2).
    pub(super) fn on_matched(&mut self, from: NodeId, index: u64, cx: &mut Ctx<'_>) {
        let match_index = self.match_index.get(&from).copied().unwrap_or(0);
        let next_index = self.next_index.get(&from).copied().unwrap_or(1);
        if index < match_index || index == match_index && next_index == match_index + 1 {
            // A reordered reply or a heartbeat reply, neither of which shows progress.
            return cx.because(NO_PROGRESS);
        }
        self.match_index.insert(from, index);
        self.next_index.insert(from, index + 1);
        cx.because(UPDATE_MATCH_INDEX);
        self.advance_commit_index(cx);
        if index < self.log.last_index() {
            self.replicate(from, cx);
        }
        hooks::after_match(self, cx);
    }

    /// "If AppendEntries fails because of log inconsistency: decrement nextIndex and retry".
    fn backtrack(&mut self, from: NodeId, rejected_index: u64, conflict: Option<Conflict>, cx: &mut Ctx<'_>) {
        let match_index = self.match_index.get(&from).copied().unwrap_or(0);
        let next_index = self.next_index.get(&from).copied().unwrap_or(1);
        if rejected_index + 1 != next_index || rejected_index <= match_index {
            return cx.because(IGNORE_STALE_REJECTION);
        }
        let retry_index = match conflict {
            None => {
                cx.because(DECREMENT_NEXT_INDEX);
                rejected_index
            }
            Some(conflict) => fast_backtracking::skip_term(conflict, rejected_index, cx),
        };
        self.next_index.insert(from, retry_index.max(match_index + 1));
        self.replicate(from, cx);
    }

    /// "If there exists an N such that N > commitIndex, a majority of matchIndex[i] ≥ N, and log[N].term
    /// == currentTerm: set commitIndex = N" (Raft Fig. 2; §5.4.2 for the last condition).
    pub(super) fn advance_commit_index(&mut self, cx: &mut Ctx<'_>) {
        let replicas_of =
            |n: u64| self.match_index.iter().filter(move |&(_, &matched)| matched >= n).map(|(&id, _)| id);
        let candidates = self.match_index.values().copied().filter(|&n| n > self.commit_index);
        let candidates = candidates.filter(|&n| !hooks::needs_more_copies(self, n, cx));
        let Some(majority_index) = candidates.filter(|&n| self.is_majority(replicas_of(n), cx)).max() else {
            return;
        };
        let is_current_term = self.log.term(majority_index) == Some(self.current_term);
        if !is_current_term && cx.params().commit_current_term {
            return cx.because(DEFER_EARLIER_TERM);
        }
        cx.because(if is_current_term { COMMIT_CURRENT_TERM } else { COMMIT_BY_COUNT });
        self.commit(majority_index, cx);
    }

    fn commit(&mut self, index: u64, cx: &mut Ctx<'_>) {
        self.commit_index = index;
        cx.measure("commit", index as i64);
        cx.annotate(Annotation::Milestone(COMMITS, self.current_term));
        if self.apply_committed(cx) {
            self.persist(cx);
        }
        hooks::after_commit(self, cx);
    }
}
