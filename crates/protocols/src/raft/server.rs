//! A server: its state (Raft Fig. 2), how it changes roles, elections, replication, snapshots and reads.

use std::hash::{Hash, Hasher};

use faultline_model::{Annotation, Purpose};

use super::properties::{COMMITS, LEADS};
use super::*;

/// What a server is at the moment (Raft Fig. 4).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    Follower,
    /// Asks whether it could win an election (dissertation §9.6).
    PreCandidate,
    Candidate,
    Leader,
}

/// The state of a server, with the names of Raft Fig. 2.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Server {
    pub role: Role,
    /// On disk, as the vote, the log and the snapshot are.
    pub current_term: u64,
    /// Candidate that received its vote in the current term.
    pub voted_for: Option<NodeId>,
    pub log: Log,
    /// Index of the highest entry known to be committed.
    pub commit_index: u64,
    /// Index of the highest entry applied to the state machine.
    pub last_applied: u64,
    /// The leader of the current term, as far as it knows.
    pub leader: Option<NodeId>,
    /// Who has granted its vote, for candidates. Its own counts once it is on disk.
    pub votes: SortedSet<NodeId>,
    /// For leaders: index of the next log entry to send to each other server.
    pub next_index: SortedMap<NodeId, u64>,
    /// For leaders: index of the highest entry known to be replicated on each server. Its own is what
    /// has reached its own disk.
    pub match_index: SortedMap<NodeId, u64>,
    pub machine: Machine,
    /// What has replaced the beginning of the log.
    pub snapshot: Option<Arc<Snapshot>>,
    /// When it last heard from a leader, on its own clock; kept only for Pre-Vote.
    pub heard: Option<Time>,
    /// For leaders: whose commands it will answer when they are applied.
    pub waiting: SortedSet<Ticket>,
    /// For leaders: the reads that wait until it is sure that it leads.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub reads: Vec<Read>,
    /// For leaders: from whom it has heard since it last looked; kept only to check its quorum.
    #[serde(skip_serializing_if = "SortedSet::is_empty")]
    pub active: SortedSet<NodeId>,
    /// For leaders: to whom it hands over.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub handover: Option<Handover>,
    /// Who belongs to the cluster; `None` where that is fixed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub members: Option<Arc<Members>>,
    /// Index of the committed entry that last removed this server from the cluster, or 0. Kept on disk.
    #[serde(skip)]
    pub committed_removal: u64,
    /// The removed servers that are believed to know of their removal.
    #[serde(skip_serializing_if = "SortedSet::is_empty")]
    pub departed: SortedSet<NodeId>,
    /// Whether its disk still marks it as the leader of a staged run.
    #[serde(skip)]
    pub staged: bool,
}

/// What a server keeps on disk: "Updated on stable storage before responding to RPCs" (Raft Fig. 2).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Durable {
    pub current_term: u64,
    pub voted_for: Option<NodeId>,
    pub log: Log,
    pub snapshot: Option<Arc<Snapshot>>,
    /// Set only on a disk that a staged run begins with: after that time the server takes up the
    /// leadership of its term and sends its first heartbeat. The protocol itself never writes it.
    #[serde(skip)]
    pub staged_leader: Option<Span>,
    /// Index of the first entry that does not fit its checksum when it is read. The protocol itself never
    /// writes it: that is what a damaged disk comes to.
    #[serde(skip)]
    pub damaged: Option<u64>,
    /// See [`Server::committed_removal`].
    #[serde(skip)]
    pub committed_removal: u64,
}

impl Hash for Durable {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.current_term.hash(state);
        self.voted_for.hash(state);
        self.log.hash(state);
        self.snapshot.hash(state);
        self.staged_leader.hash(state);
        // Nothing of a sound disk, so that digests of runs without damage stay what they were.
        if let Some(entry) = self.damaged {
            entry.hash(state);
        }
        if self.committed_removal > 0 {
            self.committed_removal.hash(state);
        }
    }
}

impl Durable {
    /// An entry of the log, any one alike, no longer fits its checksum.
    pub fn corrupt(&mut self, draw: &mut Draw) -> Result<(), &'static str> {
        if self.log.last_index() == self.log.base_index() {
            return Err("its log holds no entries");
        }
        let entry = draw.between(self.log.base_index() + 1, self.log.last_index());
        self.damaged = Some(self.damaged.map_or(entry, |other| other.min(entry)));
        Ok(())
    }
}

const ELECTION_TIMEOUT: Purpose = Purpose::new("raft election timeout");

impl Server {
    /// "When servers start up, they begin as followers" (Raft §5.2).
    pub fn boot(saved: Option<Durable>, cx: &mut Ctx<'_>) -> Server {
        cx.because(match &saved {
            None => START_AS_FOLLOWER,
            Some(_) if cx.params().persist_vote => RECOVER,
            Some(_) => FORGET_VOTE,
        });
        let saved = saved.unwrap_or_default();
        let applied = saved.snapshot.as_ref().map_or(0, |s| s.last_included_index);
        let mut server = Server {
            role: Role::Follower,
            current_term: saved.current_term,
            voted_for: saved.voted_for,
            log: saved.log,
            commit_index: applied,
            last_applied: applied,
            leader: None,
            votes: SortedSet::new(),
            next_index: SortedMap::new(),
            match_index: SortedMap::new(),
            machine: saved.snapshot.as_ref().map(|s| s.machine.clone()).unwrap_or_default(),
            snapshot: saved.snapshot,
            heard: None,
            waiting: SortedSet::new(),
            reads: vec![],
            active: SortedSet::new(),
            handover: None,
            members: None,
            committed_removal: saved.committed_removal,
            departed: SortedSet::new(),
            staged: saved.staged_leader.is_some(),
        };
        server.read_members(cx);
        match saved.staged_leader {
            Some(first_heartbeat) => {
                cx.because(START_AS_LEADER);
                server.take_office(cx);
                cx.arm(Timer::Heartbeat, first_heartbeat);
                // Without the mark, so that a restart is an ordinary one.
                server.save(cx);
            }
            None => server.reset_election_timer(cx),
        }
        server
    }

    pub fn durable(&self, params: &RaftParams) -> Durable {
        Durable {
            current_term: self.current_term,
            voted_for: self.voted_for.filter(|_| params.persist_vote),
            log: self.log.clone(),
            snapshot: self.snapshot.clone(),
            staged_leader: None,
            damaged: None,
            committed_removal: self.committed_removal,
        }
    }

    fn save(&self, cx: &mut Ctx<'_>) {
        cx.persist(self.durable(cx.params()));
    }

    /// Sends an answer that no crash may belie: behind the write of what has just changed, or else
    /// behind every write that an earlier event began.
    fn answer(&self, to: NodeId, msg: Msg, changed: bool, cx: &mut Ctx<'_>) {
        if changed {
            self.save(cx);
        } else {
            cx.flush();
        }
        cx.send(to, msg);
    }

    /// "Raft uses randomized election timeouts to ensure that split votes are rare" (§5.2).
    fn reset_election_timer(&self, cx: &mut Ctx<'_>) {
        let (low, high) = (cx.params().election_min.0, cx.params().election_max.0);
        let timeout = cx.pick(ELECTION_TIMEOUT, low, high.max(low));
        cx.arm(Timer::Election, Span(timeout));
    }

    /// Becomes a follower, of `term` if that is a later one; returns whether it is.
    pub(super) fn follow(&mut self, term: u64, cx: &mut Ctx<'_>) -> bool {
        let newer = term > self.current_term;
        if newer {
            self.current_term = term;
            self.voted_for = None;
            self.leader = None;
        }
        if self.role == Role::Leader {
            cx.disarm(Timer::Heartbeat);
            self.reset_election_timer(cx);
            self.next_index.clear();
            self.match_index.clear();
            // Its clients turn to the new leader when they time out. Operations handed to this server
            // itself may still be committed by another leader.
            self.waiting.retain(|ticket| ticket.client == cx.me());
            self.reads.clear();
            self.departed.clear();
            if cx.params().check_quorum {
                self.active.clear();
                cx.disarm(Timer::Quorum);
            }
            if let Some(handover) = self.handover.take() {
                cx.disarm(Timer::Handover);
                let succeeded = newer && handover.told;
                respond(handover.ticket, if succeeded { Ret::Ok } else { Ret::Failed }, cx);
            }
        }
        self.votes.clear();
        self.role = Role::Follower;
        newer
    }

    /// Becomes the leader of its term: "nextIndex: initialized to leader last log index + 1; matchIndex:
    /// initialized to 0" (Raft Fig. 2).
    fn take_office(&mut self, cx: &mut Ctx<'_>) {
        self.role = Role::Leader;
        self.leader = Some(cx.me());
        self.votes.clear();
        let last = self.log.last_index();
        self.next_index = cx.peers().map(|peer| (peer, last + 1)).collect();
        self.match_index = cx.peers().map(|peer| (peer, 0)).collect();
        // Its own log is on disk: it was written together with the vote for itself at the latest.
        self.match_index.insert(cx.me(), last);
        cx.disarm(Timer::Election);
        cx.arm(Timer::Heartbeat, cx.params().heartbeat);
        if cx.params().check_quorum {
            cx.arm(Timer::Quorum, cx.params().election_max);
        }
    }

    /// A message arrives. "If one server's current term is smaller than the other's, then it updates its
    /// current term to the larger value. If a candidate or leader discovers that its term is out of date,
    /// it immediately reverts to follower state" (§5.1).
    pub fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        if matches!(msg, Msg::RequestVote(_) | Msg::PreVote(_)) {
            // A server that campaigns evidently doesn't know of its removal.
            self.departed.remove(&from);
        }
        if let Msg::RequestVote(ask) = &msg
            && self.keeps_its_leader(ask, cx)
        {
            return cx.because(KEEP_LEADER);
        }
        let newer = match msg.term() {
            Some(term) if term > self.current_term => self.follow(term, cx),
            _ => false,
        };
        match msg {
            Msg::RequestVote(ask) => self.on_request_vote(from, ask, newer, cx),
            Msg::PreVote(ask) => self.on_pre_vote(from, ask, cx),
            Msg::AppendEntries(append) => self.on_append_entries(from, append, newer, cx),
            Msg::InstallSnapshot(install) => self.on_install_snapshot(from, install, newer, cx),
            Msg::Request(request) => self.on_client_request(from, request, cx),
            Msg::Confirm(ask) => self.on_confirm(from, ask, newer, cx),
            Msg::TimeoutNow(now) => self.on_timeout_now(now, cx),
            Msg::Response(_) => cx.because(NOT_ADDRESSED),
            // What is left are answers: there is nothing in them for a server of a later term.
            _ if newer => {
                cx.because(STEP_DOWN);
                self.save(cx);
            }
            Msg::RequestVoteReply(reply) => self.on_vote(from, reply, cx),
            Msg::PreVoteReply(reply) => self.on_pre_vote_reply(from, reply, cx),
            Msg::AppendEntriesReply(reply) => self.on_append_reply(from, reply, cx),
            Msg::InstallSnapshotReply(reply) => self.on_snapshot_reply(from, reply, cx),
            Msg::ConfirmReply(reply) => self.on_confirm_reply(from, reply, cx),
            Msg::Departed(departed) => self.on_departed(from, departed, cx),
        }
    }

    pub fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (timer, self.role) {
            (Timer::Election, Role::Leader) | (Timer::Retry, _) => cx.because(NOT_ADDRESSED),
            (Timer::Election, _) if self.stands_aside(cx) => cx.because(STAND_ASIDE),
            (Timer::Election, _) if cx.params().pre_vote => self.start_pre_vote(cx),
            (Timer::Election, _) => self.start_election(false, cx),
            (Timer::Quorum, Role::Leader) => self.check_quorum(cx),
            (Timer::Handover, Role::Leader) => self.give_up_handover(cx),
            (Timer::Quorum | Timer::Handover, _) => cx.because(NOT_ADDRESSED),
            (Timer::Heartbeat, Role::Leader) => self.send_heartbeats(cx),
            (Timer::Heartbeat, _) => cx.because(NOT_ADDRESSED),
        }
    }

    pub fn on_saved(&mut self, saved: &Durable, cx: &mut Ctx<'_>) {
        self.staged = false;
        if saved.current_term != self.current_term {
            return;
        }
        match self.role {
            Role::Candidate => self.on_own_vote_saved(cx),
            Role::Leader => self.on_own_entries_saved(saved, cx),
            Role::Follower | Role::PreCandidate => {}
        }
    }

    /// An operation is handed to this server directly, without a client in between.
    pub fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if self.role != Role::Leader || self.handover.is_some() {
            cx.because(REDIRECT);
            cx.reply(id, Ret::NotLeader);
            return;
        }
        self.accept(Ticket { client: cx.me(), serial: id.0 }, op, cx);
    }

    fn on_client_request(&mut self, from: NodeId, request: Request, cx: &mut Ctx<'_>) {
        let Request { serial, op } = request;
        let ticket = Ticket { client: from, serial };
        if self.handover.as_ref().is_some_and(|handover| handover.ticket == ticket) {
            cx.because(IN_PROGRESS);
        } else if self.role != Role::Leader || self.handover.is_some() {
            cx.because(REDIRECT);
            let leader = self.handover.as_ref().map(|handover| handover.to).or(self.leader);
            let outcome = Outcome::NotLeader(leader);
            cx.send(from, Msg::Response(Response { serial, outcome }));
        } else if let Some(result) = self.machine.executed(ticket) {
            cx.because(DUPLICATE);
            let outcome = Outcome::Done(result.clone());
            cx.send(from, Msg::Response(Response { serial, outcome }));
        } else if self.waiting.contains(&ticket) || self.reads.iter().any(|read| read.ticket == ticket) {
            cx.because(IN_PROGRESS);
        } else {
            self.accept(ticket, op, cx);
        }
    }

    /// "The leader appends the command to its log as a new entry, then issues AppendEntries RPCs in
    /// parallel to each of the other servers to replicate the entry" (§5.3). Its own write to disk is one
    /// more replica and goes on in parallel too (dissertation §10.2.1).
    fn accept(&mut self, ticket: Ticket, op: Op, cx: &mut Ctx<'_>) {
        if cx.params().reads == Reads::Leader && matches!(op, Op::Read(_)) {
            return self.take_read(ticket, op, cx);
        }
        if let Op::Transfer(Named(to)) = op {
            return self.hand_over(ticket, to, cx);
        }
        if let Some(why) = self.refuses_change(&op, cx) {
            cx.because(why);
            return respond(ticket, Ret::Refused, cx);
        }
        let changes = matches!(op, Op::Add(_) | Op::Remove(_) | Op::Learn(_) | Op::Configure(_));
        cx.because(if changes { CHANGE_MEMBERS } else { ACCEPT_REQUEST });
        self.waiting.insert(ticket);
        self.append_own(Command::Do(op, Some(ticket)), cx);
    }

    /// Appends an entry of the current term, sends it out, and writes it to disk.
    pub(super) fn append_own(&mut self, command: Command, cx: &mut Ctx<'_>) {
        if self.staged {
            // Until the mark is gone, a restart would make it lead this term again and reuse the index.
            cx.flush();
        }
        self.log.push(Entry { term: self.current_term, command });
        self.read_members(cx);
        if self.members.as_ref().is_some_and(|members| members.index == self.log.last_index()) {
            self.departed.clear();
        }
        for peer in self.others(cx) {
            self.replicate(peer, cx);
        }
        self.save(cx);
    }
}

// Elections (§5.2, §5.4.1) and Pre-Vote (dissertation §9.6)

impl Server {
    fn ballot(&self, term: u64) -> RequestVote {
        let (last_log_index, last_log_term) = (self.log.last_index(), self.log.last_term());
        RequestVote { term, last_log_index, last_log_term, handover: false }
    }

    /// "To begin an election, a follower increments its current term and transitions to candidate state.
    /// It then votes for itself and issues RequestVote RPCs in parallel to each of the other servers"
    /// (§5.2).
    ///
    /// The requests leave while the candidate's own vote is being written; that vote counts once it is on
    /// disk. Waiting first would add a disk write to every election (compare Fig. 16).
    pub(super) fn start_election(&mut self, handover: bool, cx: &mut Ctx<'_>) {
        cx.because(match self.role {
            Role::Candidate => RESTART_ELECTION,
            _ => START_ELECTION,
        });
        self.current_term += 1;
        self.role = Role::Candidate;
        self.voted_for = Some(cx.me());
        self.leader = None;
        self.votes.clear();
        cx.measure("term", self.current_term as i64);
        self.reset_election_timer(cx);
        let ask = RequestVote { handover, ..self.ballot(self.current_term) };
        self.tell_others(&Msg::RequestVote(ask), cx);
        self.save(cx);
    }

    /// "Each server will vote for at most one candidate in a given term, on a first-come-first-served
    /// basis" (§5.2), and only for one whose log is at least as up-to-date as its own (§5.4.1).
    fn on_request_vote(&mut self, from: NodeId, ask: RequestVote, newer: bool, cx: &mut Ctx<'_>) {
        let refusal = if ask.term < self.current_term {
            Some(STALE_REQUEST)
        } else if self.voted_for.is_some_and(|candidate| candidate != from) {
            Some(VOTE_GIVEN)
        } else if cx.params().up_to_date && !self.log.is_at_most(ask.last_log_term, ask.last_log_index) {
            Some(UP_TO_DATE)
        } else {
            None
        };
        cx.because(refusal.unwrap_or(GRANT_VOTE));
        let vote_granted = refusal.is_none();
        let first = vote_granted && self.voted_for.is_none();
        if vote_granted {
            self.voted_for = Some(from);
            self.follow(self.current_term, cx);
            self.reset_election_timer(cx);
        }
        let reply = RequestVoteReply { term: self.current_term, vote_granted };
        self.answer(from, Msg::RequestVoteReply(reply), newer || first, cx);
    }

    fn on_vote(&mut self, from: NodeId, reply: RequestVoteReply, cx: &mut Ctx<'_>) {
        if reply.term < self.current_term {
            cx.because(STALE_REPLY);
        } else if self.role != Role::Candidate {
            cx.because(ELECTION_OVER);
        } else if !reply.vote_granted {
            cx.because(NOTE_REFUSAL);
        } else {
            cx.because(COUNT_VOTE);
            self.votes.insert(from);
            self.win_with_majority(cx);
        }
    }

    fn on_own_vote_saved(&mut self, cx: &mut Ctx<'_>) {
        if self.votes.insert(cx.me()) {
            self.win_with_majority(cx);
        }
    }

    /// "A candidate wins an election if it receives votes from a majority of the servers in the full
    /// cluster for the same term" (§5.2).
    ///
    /// Its own vote must be among them: a leader whose term is not on disk could crash, begin the same
    /// term again, be granted the same votes, and write another entry at the same index and term.
    fn win_with_majority(&mut self, cx: &mut Ctx<'_>) {
        if !self.is_majority(self.votes.iter().copied(), cx) || !self.votes.contains(&cx.me()) {
            return;
        }
        cx.because(WIN_ELECTION);
        cx.measure("leader", self.current_term as i64);
        cx.annotate(Annotation::Did(LEADS, self.current_term));
        self.take_office(cx);
        // A server elected while its removal is pending only has to commit that removal, and then steps down.
        if cx.params().no_op || self.is_departing(cx.me(), cx) {
            self.append_own(Command::NoOp, cx);
        } else {
            for peer in self.others(cx) {
                self.replicate(peer, cx);
            }
        }
    }

    /// "A candidate only increments its term if it first learns from a majority of the cluster that they
    /// would be willing to grant the candidate their votes" (dissertation §9.6). So a server that comes
    /// back from behind a partition does not depose a leader by its high term.
    fn start_pre_vote(&mut self, cx: &mut Ctx<'_>) {
        cx.because(START_PRE_VOTE);
        self.role = Role::PreCandidate;
        self.leader = None;
        self.votes.clear();
        self.votes.insert(cx.me());
        self.reset_election_timer(cx);
        self.tell_others(&Msg::PreVote(self.ballot(self.current_term + 1)), cx);
        self.elect_with_majority(cx);
    }

    fn on_pre_vote(&mut self, from: NodeId, ask: RequestVote, cx: &mut Ctx<'_>) {
        let recently = |heard| cx.now().since(heard) < cx.params().election_min;
        let free = ask.term > self.current_term
            || ask.term == self.current_term && self.voted_for.is_none_or(|candidate| candidate == from);
        let log_is_fine =
            !cx.params().up_to_date || self.log.is_at_most(ask.last_log_term, ask.last_log_index);
        let refusal = if self.role == Role::Leader || self.heard.is_some_and(recently) {
            Some(LEADER_ALIVE)
        } else if !free || !log_is_fine {
            Some(REFUSE_PRE_VOTE)
        } else {
            None
        };
        cx.because(refusal.unwrap_or(GRANT_PRE_VOTE));
        let vote_granted = refusal.is_none();
        let term = if vote_granted { ask.term } else { self.current_term };
        // Nothing is promised, so nothing needs to be on disk.
        cx.send(from, Msg::PreVoteReply(RequestVoteReply { term, vote_granted }));
    }

    fn on_pre_vote_reply(&mut self, from: NodeId, reply: RequestVoteReply, cx: &mut Ctx<'_>) {
        if self.role != Role::PreCandidate {
            cx.because(ELECTION_OVER);
        } else if !reply.vote_granted {
            cx.because(NOTE_REFUSAL);
        } else if reply.term != self.current_term + 1 {
            cx.because(STALE_REPLY);
        } else {
            cx.because(COUNT_VOTE);
            self.votes.insert(from);
            self.elect_with_majority(cx);
        }
    }

    fn elect_with_majority(&mut self, cx: &mut Ctx<'_>) {
        if self.is_majority(self.votes.iter().copied(), cx) {
            self.start_election(false, cx);
        }
    }
}

// Replication (§5.3) and commitment (§5.4.2)

impl Server {
    /// Sends a follower what it needs next: entries from nextIndex on, none if it has them all, or the
    /// snapshot if they are gone. What is lost is sent again with the next heartbeat: "the leader retries
    /// AppendEntries RPCs indefinitely" (§5.3).
    pub(super) fn replicate(&self, to: NodeId, cx: &mut Ctx<'_>) {
        let Some(&next) = self.next_index.get(&to) else {
            return;
        };
        let prev_log_index = next - 1;
        let Some(prev_log_term) = self.log.term(prev_log_index) else {
            if let Some(snapshot) = self.snapshot.clone() {
                cx.send(to, Msg::InstallSnapshot(InstallSnapshot { term: self.current_term, snapshot }));
            }
            return;
        };
        let mut entries = self.log.batch(next, cx.params().max_batch);
        if !cx.params().write_in_parallel {
            let written = self.match_index.get(&cx.me()).copied().unwrap_or(0);
            entries.truncate(written.saturating_sub(prev_log_index) as usize);
        }
        let append = AppendEntries {
            term: self.current_term,
            prev_log_index,
            prev_log_term,
            entries,
            leader_commit: self.commit_index,
        };
        cx.send(to, Msg::AppendEntries(append));
    }

    fn send_heartbeats(&mut self, cx: &mut Ctx<'_>) {
        cx.because(SEND_HEARTBEAT);
        for peer in self.others(cx) {
            self.replicate(peer, cx);
        }
        self.replicate_to_departing(cx);
        self.repeat_confirmations(cx);
        cx.arm(Timer::Heartbeat, cx.params().heartbeat);
    }

    /// Follows the sender of a message of the current term as its leader. False when this server leads
    /// that term itself, which no correct run reaches.
    fn recognize(&mut self, leader: NodeId, cx: &mut Ctx<'_>) -> bool {
        if self.role == Role::Leader {
            cx.because(RIVAL_LEADER);
            return false;
        }
        self.follow(self.current_term, cx);
        self.leader = Some(leader);
        if cx.params().pre_vote || cx.params().check_quorum {
            self.heard = Some(cx.now());
        }
        self.reset_election_timer(cx);
        true
    }

    /// The receiver's side of AppendEntries (Raft Fig. 2, steps 1 to 5).
    fn on_append_entries(&mut self, from: NodeId, append: AppendEntries, newer: bool, cx: &mut Ctx<'_>) {
        let AppendEntries { term, prev_log_index, prev_log_term, entries, leader_commit } = append;
        let refuse = |conflict| Appended::Failure { prev_log_index, conflict };
        let stores = Shown(!entries.is_empty());
        let mut changed = newer;
        let outcome = if term < self.current_term {
            cx.because(STALE_REQUEST);
            refuse(None)
        } else if !self.recognize(from, cx) {
            return;
        } else if !self.contains(prev_log_index, prev_log_term) {
            cx.because(CONSISTENCY_CHECK);
            refuse(cx.params().conflict_term.then(|| self.conflict_at(prev_log_index)))
        } else {
            let match_index = prev_log_index + entries.len() as u64;
            changed |= self.store(prev_log_index, entries, cx);
            // What lies beyond the last new entry may not be the leader's.
            let committed = leader_commit.min(match_index);
            if committed > self.commit_index {
                cx.because(LEARN_COMMIT);
                self.commit_index = committed;
                changed |= self.apply_committed(cx);
            }
            Appended::Success { match_index }
        };
        let reply = AppendEntriesReply { term: self.current_term, outcome, stores };
        self.answer(from, Msg::AppendEntriesReply(reply), changed, cx);
        self.confirm_departure(from, cx);
        // A leader that removes itself needn't be told.
        if self.is_departing(from, cx) {
            self.departed.insert(from);
        }
    }

    /// "The consistency check" (§5.3). What a snapshot has replaced is committed and therefore matches.
    fn contains(&self, index: u64, term: u64) -> bool {
        index < self.log.base_index() || self.log.term(index) == Some(term)
    }

    fn conflict_at(&self, index: u64) -> Conflict {
        match self.log.term(index) {
            Some(term) => Conflict { term: Some(term), index: self.log.first_of_term_at(index) },
            None => Conflict { term: None, index: self.log.last_index() + 1 },
        }
    }

    /// Stores the entries behind index `prev`; returns whether the log has changed.
    ///
    /// Only a conflict deletes anything: entries that are there already stay, with what follows them. A
    /// delayed AppendEntries with fewer entries must not undo what a later one has brought.
    fn store(&mut self, prev: u64, entries: Vec<Entry>, cx: &mut Ctx<'_>) -> bool {
        if entries.is_empty() {
            cx.because(HEAR_HEARTBEAT);
            return false;
        }
        cx.because(ENTRIES_KNOWN);
        let mut changed = false;
        for (index, entry) in (prev + 1..).zip(entries) {
            if index <= self.log.base_index() || self.log.term(index) == Some(entry.term) {
                continue;
            }
            if index <= self.log.last_index() {
                cx.because(REPAIR_CONFLICT);
                self.log.truncate(index);
            } else if !changed {
                cx.because(APPEND_ENTRIES);
            }
            self.log.push(entry);
            changed = true;
        }
        if changed {
            self.read_members(cx);
        }
        changed
    }

    fn on_append_reply(&mut self, from: NodeId, reply: AppendEntriesReply, cx: &mut Ctx<'_>) {
        if reply.term < self.current_term {
            cx.because(STALE_REPLY);
        } else if self.role != Role::Leader {
            cx.because(NOT_ADDRESSED);
        } else {
            self.note_active(from, cx);
            match reply.outcome {
                Appended::Success { match_index } => self.on_matched(from, match_index, cx),
                Appended::Failure { prev_log_index, conflict } => {
                    self.back_up(from, prev_log_index, conflict, cx);
                }
            }
        }
    }

    fn note_active(&mut self, from: NodeId, cx: &Ctx<'_>) {
        if cx.params().check_quorum {
            self.active.insert(from);
        }
    }

    /// A follower's log matches up to an index: "If successful: update nextIndex and matchIndex for
    /// follower" (Raft Fig. 2).
    fn on_matched(&mut self, from: NodeId, index: u64, cx: &mut Ctx<'_>) {
        let known = self.match_index.get(&from).copied().unwrap_or(0);
        let next = self.next_index.get(&from).copied().unwrap_or(1);
        if index < known || index == known && next == known + 1 {
            // An answer that was overtaken, or one to a heartbeat.
            return cx.because(ACKNOWLEDGED);
        }
        self.match_index.insert(from, index);
        self.next_index.insert(from, index + 1);
        cx.because(MATCHED);
        self.advance_commit_index(cx);
        if index < self.log.last_index() {
            self.replicate(from, cx);
        }
        self.tell_successor(cx);
    }

    /// "After a rejection, the leader decrements nextIndex and retries the AppendEntries RPC. Eventually
    /// nextIndex will reach a point where the leader and follower logs match" (§5.3).
    fn back_up(&mut self, from: NodeId, failed_at: u64, conflict: Option<Conflict>, cx: &mut Ctx<'_>) {
        let known = self.match_index.get(&from).copied().unwrap_or(0);
        let next = self.next_index.get(&from).copied().unwrap_or(1);
        if failed_at + 1 != next || failed_at <= known {
            return cx.because(STALE_REFUSAL);
        }
        let back = match conflict {
            None => {
                cx.because(BACK_UP);
                failed_at
            }
            Some(conflict) => {
                cx.because(BACK_UP_TERM);
                conflict.index.min(failed_at)
            }
        };
        self.next_index.insert(from, back.max(known + 1));
        self.replicate(from, cx);
    }

    /// The leader's own entries are replicas like any other once they are on its disk. The write is one
    /// of its own term, in which it has only appended, so its log still holds all that was written.
    fn on_own_entries_saved(&mut self, saved: &Durable, cx: &mut Ctx<'_>) {
        let index = saved.log.last_index();
        if self.match_index.get(&cx.me()).is_none_or(|&known| index > known) {
            self.match_index.insert(cx.me(), index);
            self.advance_commit_index(cx);
            if !cx.params().write_in_parallel {
                for peer in self.others(cx) {
                    self.replicate(peer, cx);
                }
            }
        }
    }

    /// "If there exists an N such that N > commitIndex, a majority of matchIndex[i] ≥ N, and log[N].term
    /// == currentTerm: set commitIndex = N" (Raft Fig. 2; §5.4.2 for the last condition).
    fn advance_commit_index(&mut self, cx: &mut Ctx<'_>) {
        let stored_by = |n: u64| self.match_index.iter().filter(move |&(_, &m)| m >= n).map(|(&id, _)| id);
        let candidates = self.match_index.values().copied().filter(|&n| n > self.commit_index);
        let Some(on_majority) = candidates.filter(|&n| self.is_majority(stored_by(n), cx)).max() else {
            return;
        };
        let current = self.log.term(on_majority) == Some(self.current_term);
        if !current && cx.params().commit_current_term {
            return cx.because(OLD_TERM_WAITS);
        }
        cx.because(if current { COMMIT } else { COMMIT_BY_COUNT });
        self.commit_index = on_majority;
        cx.measure("commit", on_majority as i64);
        cx.annotate(Annotation::Did(COMMITS, self.current_term));
        if self.apply_committed(cx) {
            self.save(cx);
        }
        self.confirm_reads(cx);
        self.end_joint_membership(cx);
        self.leave_if_removed(cx);
    }

    /// "If commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] to state machine"
    /// (Raft Fig. 2), and answer whoever waits for it. Returns whether a snapshot was taken, which has
    /// yet to be written to disk.
    fn apply_committed(&mut self, cx: &mut Ctx<'_>) -> bool {
        // Before and not after: what this event applies stays in the log, where it can be seen.
        let compacted = self.compact_if_due(cx);
        let removed = self.record_own_removal(cx);
        while self.last_applied < self.commit_index {
            // A committed entry can be gone only when a rule is switched off.
            let Some(entry) = self.log.get(self.last_applied + 1) else {
                break;
            };
            if let Command::Do(_, Some(ticket)) = entry.command
                && !self.machine.is_past(ticket)
            {
                cx.annotate(Annotation::Applies(OpId(ticket.serial)));
            }
            let result = self.machine.apply(&entry.command);
            self.last_applied += 1;
            let Command::Do(_, Some(ticket)) = entry.command else {
                continue;
            };
            let Some(result) = result else { continue };
            if !self.waiting.is_empty() && self.waiting.remove(&ticket) {
                respond(ticket, result, cx);
            }
        }
        compacted || removed
    }
}

/// "After the entry has been safely replicated, the leader applies the entry to its state machine and
/// returns the result of that execution to the client" (§5.3).
pub(super) fn respond(ticket: Ticket, result: Ret, cx: &mut Ctx<'_>) {
    if ticket.client == cx.me() {
        cx.reply(OpId(ticket.serial), result);
    } else {
        let outcome = Outcome::Done(result);
        cx.send(ticket.client, Msg::Response(Response { serial: ticket.serial, outcome }));
    }
}

// Log compaction (§7)

impl Server {
    /// "Each server takes snapshots independently, covering just the committed entries in its log" (§7).
    /// Returns whether it took one; the caller writes it to disk together with the shortened log.
    fn compact_if_due(&mut self, cx: &mut Ctx<'_>) -> bool {
        let after = cx.params().snapshot_after;
        if after == 0 || self.last_applied.saturating_sub(self.log.base_index()) < after {
            return false;
        }
        let Some(last_included_term) = self.log.term(self.last_applied) else {
            return false;
        };
        self.snapshot = Some(Arc::new(Snapshot {
            last_included_index: self.last_applied,
            last_included_term,
            machine: self.machine.clone(),
            members: self.members_at(self.last_applied, cx),
        }));
        self.log.compact(self.last_applied, last_included_term);
        true
    }

    /// The receiver's side of InstallSnapshot (Raft Fig. 13).
    fn on_install_snapshot(&mut self, from: NodeId, install: InstallSnapshot, newer: bool, cx: &mut Ctx<'_>) {
        let InstallSnapshot { term, snapshot } = install;
        let mut changed = newer;
        let mut last_included_index = 0;
        if term < self.current_term {
            cx.because(STALE_REQUEST);
        } else if !self.recognize(from, cx) {
            return;
        } else {
            last_included_index = snapshot.last_included_index;
            changed |= self.install(snapshot, cx);
        }
        let reply = InstallSnapshotReply { term: self.current_term, last_included_index };
        self.answer(from, Msg::InstallSnapshotReply(reply), changed, cx);
    }

    /// "If existing log entry has same index and term as snapshot's last included entry, retain log
    /// entries following it"; otherwise "discard the entire log" (Raft Fig. 13, steps 6 and 7).
    fn install(&mut self, snapshot: Arc<Snapshot>, cx: &mut Ctx<'_>) -> bool {
        let (index, term) = (snapshot.last_included_index, snapshot.last_included_term);
        if index <= self.log.base_index() {
            cx.because(SNAPSHOT_KNOWN);
            return false;
        }
        if self.log.term(index) == Some(term) {
            cx.because(SNAPSHOT_PREFIX);
            self.log.compact(index, term);
        } else {
            cx.because(INSTALL_SNAPSHOT);
            self.log.truncate(0);
            self.log.compact(index, term);
        }
        if index > self.last_applied {
            self.machine = snapshot.machine.clone();
            self.last_applied = index;
            self.commit_index = self.commit_index.max(index);
        }
        self.snapshot = Some(snapshot);
        self.read_members(cx);
        true
    }

    fn on_snapshot_reply(&mut self, from: NodeId, reply: InstallSnapshotReply, cx: &mut Ctx<'_>) {
        if reply.term < self.current_term {
            cx.because(STALE_REPLY);
        } else if self.role != Role::Leader {
            cx.because(NOT_ADDRESSED);
        } else {
            self.note_active(from, cx);
            self.on_matched(from, reply.last_included_index, cx);
        }
    }
}

// Reads without the log: "Read-only operations can be handled without writing anything into the log. However, with
// no additional measures, this would run the risk of returning stale data" (§8)

/// A read that waits until its leader is sure that it leads.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Read {
    /// Who asked, and under which number.
    pub ticket: Ticket,
    /// Of what.
    pub register: Word,
    /// Up to where the leader had committed when it began to make sure; `None` before.
    pub index: Option<u64>,
    /// Who has confirmed that it leads.
    pub confirmed: SortedSet<NodeId>,
}

impl Server {
    /// A leader is asked for a read.
    fn take_read(&mut self, ticket: Ticket, op: Op, cx: &mut Ctx<'_>) {
        let Op::Read(register) = op else { return };
        if !cx.params().confirm_leadership {
            cx.because(READ_AT_ONCE);
            respond(ticket, self.machine.read(&register), cx);
            return;
        }
        cx.because(READ_WAITS);
        let confirmed = SortedSet::from([cx.me()]);
        self.reads.push(Read { ticket, register, index: None, confirmed });
        self.confirm_reads(cx);
    }

    /// "First, a leader must have the latest information on which entries are committed": it has once an
    /// entry of its own term is. "Second, a leader must check whether it has been deposed": it exchanges
    /// "heartbeat messages with a majority of the cluster before responding" (§8).
    fn confirm_reads(&mut self, cx: &mut Ctx<'_>) {
        if self.log.term(self.commit_index) != Some(self.current_term) {
            return;
        }
        let (index, term) = (self.commit_index, self.current_term);
        let mut asking = vec![];
        for read in self.reads.iter_mut().filter(|read| read.index.is_none()) {
            read.index = Some(index);
            asking.push(read.ticket.serial);
        }
        for &serial in &asking {
            self.tell_others(&Msg::Confirm(Confirm { term, serial }), cx);
        }
        if !asking.is_empty() {
            cx.because(CONFIRM_LEADERSHIP);
            self.serve_reads(cx);
        }
    }

    /// Asks again for the confirmations that reads are still missing, since messages can be lost.
    fn repeat_confirmations(&self, cx: &mut Ctx<'_>) {
        for read in self.reads.iter().filter(|read| read.index.is_some()) {
            for peer in self.others(cx).filter(|peer| !read.confirmed.contains(peer)) {
                cx.send(peer, Msg::Confirm(Confirm { term: self.current_term, serial: read.ticket.serial }));
            }
        }
    }

    /// Answers the reads of which a majority has confirmed that this server led when they were asked.
    fn serve_reads(&mut self, cx: &mut Ctx<'_>) {
        let reads = std::mem::take(&mut self.reads);
        let ready = |read: &Read| {
            self.is_majority(read.confirmed.iter().copied(), cx) && read.index <= Some(self.last_applied)
        };
        let (served, rest): (Vec<Read>, Vec<Read>) =
            reads.into_iter().partition(|read| read.index.is_some() && ready(read));
        self.reads = rest;
        for Read { ticket, register, .. } in served {
            cx.because(SERVE_READ);
            respond(ticket, self.machine.read(&register), cx);
        }
    }

    /// A leader asks whether it still leads: a heartbeat like any other, but for its number.
    fn on_confirm(&mut self, from: NodeId, ask: Confirm, newer: bool, cx: &mut Ctx<'_>) {
        if ask.term < self.current_term {
            cx.because(STALE_REQUEST);
        } else if self.recognize(from, cx) {
            cx.because(FOLLOWS_STILL);
        } else {
            return;
        }
        let reply = Confirm { term: self.current_term, serial: ask.serial };
        self.answer(from, Msg::ConfirmReply(reply), newer, cx);
    }

    fn on_confirm_reply(&mut self, from: NodeId, reply: Confirm, cx: &mut Ctx<'_>) {
        if reply.term < self.current_term {
            return cx.because(STALE_REPLY);
        }
        let read = self.reads.iter_mut().find(|read| read.ticket.serial == reply.serial);
        let Some(read) = read.filter(|_| self.role == Role::Leader) else {
            return cx.because(LATE_CONFIRMATION);
        };
        read.confirmed.insert(from);
        cx.because(COUNT_CONFIRMATION);
        self.serve_reads(cx);
    }
}
