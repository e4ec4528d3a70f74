//! Two-phase commit: several banks carry out one transfer, all of them or none.
//!
//! The coordinator asks every participant to prepare; each votes, and who votes yes has given its word: it
//! can do either from then on, also after a crash. When all have voted yes the coordinator writes the
//! decision to its log and tells them; one no, or a vote that does not come in time, aborts (Gray, *Notes
//! on Data Base Operating Systems*, 1978; Bernstein, Hadzilacos and Goodman, *Concurrency Control
//! and Recovery in Database Systems*, 1987, ch. 7).
//!
//! Aborts are presumed: the coordinator logs none of them, and answers a question about a transaction of
//! which it has no record with abort (Mohan, Lindsay and Obermarck, *Transaction Management in the R\*
//! Distributed Database Management System*, 1986).
//!
//! What it cannot do: while the coordinator is down and every participant that is up has voted yes, nobody
//! may commit and nobody may abort. They wait, and hold their locks. No rule that is left out makes that
//! happen; it can only be had away by replicating the coordinator (Gray and Lamport, *Consensus on
//! Transaction Commit*, 2006): the knob `coordinators`.

use std::fmt;
use std::hash::Hash;
use std::rc::Rc;
use std::str::FromStr;

use faultline_model::{
    Annotation, Mark, OpForm, Operation, Renamed, Renaming, StableHasher, Unordered, prelude::*, renamed,
    sort,
};

rules! {
    ASK_FOR_VOTES = "ask-for-votes", "asks every participant to prepare, and waits for their votes", "Gray 1978";
    NO_SUCH_PARTICIPANT = "no-such-participant",
        "refuses the transfer: it names a participant that does not exist", "Gray 1978";

    VOTE_YES = "log-vote",
        "writes its part to its log and votes yes: from now on it may neither commit nor abort by itself",
        "Bernstein et al. 1987, ch. 7";
    VOTED_ALREADY = "voted-already", "has voted yes already, and says so again", "Bernstein et al. 1987, ch. 7";
    VOTE_NO = "vote-no", "votes no and aborts: the account does not hold that much", "Bernstein et al. 1987, ch. 7";
    LOCKED = "locked", "votes no and aborts: the account is locked by a transaction in doubt", "Gray 1978";
    ENDED_ALREADY = "ended-already", "is done with this transaction already", "Bernstein et al. 1987, ch. 7";

    COUNT_VOTE = "count-vote", "counts the vote, and waits for the others", "Bernstein et al. 1987, ch. 7";
    LATE_VOTE = "late-vote", "has decided already and says what", "Bernstein et al. 1987, ch. 7";
    DECIDE_COMMIT = "log-decision",
        "has every vote: writes the decision to its log, and then tells all participants to commit",
        "Bernstein et al. 1987, ch. 7";
    DECIDE_ABORT = "decide-abort",
        "decides to abort, because one participant has, and tells the others", "Bernstein et al. 1987, ch. 7";
    VOTES_MISSING = "votes-missing", "decides to abort: not every vote has come in time", "Bernstein et al. 1987, ch. 7";

    COMMIT = "commit-when-told",
        "is told to commit: carries out its part, releases the lock and acknowledges", "Bernstein et al. 1987, ch. 7";
    ABORT = "abort", "aborts and releases the lock", "Bernstein et al. 1987, ch. 7";
    TOO_LATE = "too-late", "has done the opposite already: atomicity is broken", "Bernstein et al. 1987, ch. 7, AC1";
    PART_LOST = "part-lost",
        "cannot commit: the crash has taken the part that it voted for", "against Bernstein et al. 1987, ch. 7";

    COUNT_ACK = "count-ack", "knows that this participant has committed", "Gray 1978";
    RESEND = "resend", "tells those who have not acknowledged once more to commit", "Gray 1978";

    ASK_COORDINATOR = "wait-for-decision",
        "is in doubt: it has promised to do either, so it can only ask the coordinator and wait",
        "Bernstein et al. 1987, ch. 7";
    ASK_EVERYONE = "cooperative-termination",
        "is in doubt: asks the coordinator and the other participants", "Bernstein et al. 1987, ch. 7";
    ABORT_BY_ITSELF = "abort-by-itself",
        "has waited long enough and aborts by itself, although it voted yes", "against Bernstein et al. 1987, ch. 7";
    COMMIT_BY_ITSELF = "commit-by-itself",
        "has waited long enough and commits by itself, although nobody has told it to",
        "against Bernstein et al. 1987, ch. 7";
    TELL = "tell-outcome", "tells what was decided", "Bernstein et al. 1987, ch. 7";
    PRESUME_ABORT = "presume-abort",
        "has no record of this transaction, so it was never committed: says abort", "Mohan, Lindsay, Obermarck 1986";
    UNDECIDED = "undecided", "has not decided yet and does not answer", "Bernstein et al. 1987, ch. 7";
    AS_MUCH_IN_DOUBT = "as-much-in-doubt", "is in doubt itself and cannot help", "Bernstein et al. 1987, ch. 7";
    ABORT_FOR_ANOTHER = "abort-for-another",
        "has not voted and may still abort: does so, which settles it for the one that asks",
        "Bernstein et al. 1987, ch. 7";

    RECOVER_COORDINATOR = "recover-coordinator",
        "recovers its decisions from its log and tells the participants to commit", "Mohan, Lindsay, Obermarck 1986";
    RECOVER_PARTICIPANT = "recover-participant",
        "recovers from its log: what it has voted yes on and knows no outcome of is in doubt",
        "Bernstein et al. 1987, ch. 7";
    TIMER_OVERTAKEN = "timer-overtaken",
        "need not do anything: what it waited for has come", "Bernstein et al. 1987, ch. 7";
    NOT_ADDRESSED = "not-addressed", "ignores what is not meant for its role", "Gray 1978";

    PROPOSE_COMMIT = "propose-commit",
        "has every vote: proposes to commit to the other coordinators, for the decision is a majority's",
        "Gray and Lamport 2006";
    FIND_OUT = "find-out",
        "does not know what was decided: if nobody says so, it will ask the other coordinators", "Gray and Lamport 2006";
    TAKE_OVER = "take-over",
        "begins a higher ballot, and asks the other coordinators what they have accepted",
        "Paxos Made Simple §2.2, phase 1(a)";
    GIVE_UP = "give-up",
        "has not proposed to commit, and never will now: aborts, because another coordinator has taken over",
        "Gray and Lamport 2006";
    PROMISE_BALLOT = "promise-ballot",
        "promises to accept nothing of a lower ballot, and says what it has accepted",
        "Paxos Made Simple §2.2, phase 1(b)";
    REFUSE_BALLOT = "refuse-ballot", "has promised a higher ballot", "Paxos Made Simple §2.2";
    PROPOSE_ABORT = "propose-abort",
        "none of a majority has accepted commit, so it was not decided and cannot be any more: proposes to abort",
        "Gray and Lamport 2006";
    ADOPT_DECISION = "adopt-decision",
        "must propose what was accepted in the highest ballot, for it may be decided", "Paxos Made Simple §2.2, P2c";
    ACCEPT_DECISION = "accept-decision",
        "accepts the outcome, on disk, and says so", "Paxos Made Simple §2.2, phase 2(b)";
    COUNT_BALLOT = "count-ballot", "has no majority of coordinators yet", "Paxos Made Simple §2.2";
    LATE_BALLOT = "late-ballot", "has left that ballot already", "Paxos Made Simple §2.2";
    DECIDED = "decided",
        "a majority of coordinators has accepted it, so it is decided: tells everyone", "Gray and Lamport 2006";
    HEAR_DECISION = "hear-decision", "hears what was decided, and writes it down", "Gray and Lamport 2006";
    RECOVER_COUNCIL = "recover-council", "recovers what it has promised, accepted and heard", "Paxos Made Simple §2.5";
}

const TIMEOUT: KnobKind = KnobKind::span(Span::millis(1), Span::secs(600));

params! {
    pub struct Knobs {
        /// How long the coordinator waits for votes before it aborts.
        "vote-timeout" vote_timeout: Span = Span::millis(200), TIMEOUT;
        /// How long the coordinator waits for acknowledgements before it says Commit again.
        "resend" resend: Span = Span::millis(200), TIMEOUT;
        /// How long a participant that has voted yes waits for the decision before it asks.
        "doubt-timeout" doubt_timeout: Span = Span::millis(300), TIMEOUT;
        /// Whether a participant in doubt asks the other participants too (Bernstein et al. ch. 7, cooperative termination).
        "cooperative" cooperative: bool = false, KnobKind::Flag;
        /// How many coordinators agree on a decision; with more than one it outlives any minority of them (Gray and Lamport 2006).
        "coordinators" coordinators: u64 = 1, KnobKind::count(1, 5);
        /// What every account holds at the beginning.
        "balance" balance: u64 = 100, KnobKind::count(0, 1_000_000_000);
        /// Whether a participant that has voted yes keeps its word and waits for the decision.
        "wait-for-decision" wait_for_decision: bool = true, KnobKind::Rule { rule: "wait-for-decision" };
        /// Whether a participant that has voted yes commits only when it is told to, and not when it has waited long enough.
        "commit-when-told" commit_when_told: bool = true, KnobKind::Rule { rule: "commit-when-told" };
        /// Whether a participant's yes is on its disk before it is sent.
        "log-vote" log_vote: bool = true, KnobKind::Rule { rule: "log-vote" };
        /// Whether the decision to commit is on the coordinator's disk before it is sent.
        "log-decision" log_decision: bool = true, KnobKind::Rule { rule: "log-decision" };
    }
}

/// The largest amount that one participant can pay another.
const MAX_AMOUNT: i64 = 1_000_000;
/// The most participants that one transfer can have.
const MAX_PARTICIPANTS: usize = 16;

/// One participant pays every other one the amount. They are known by their numbers: 1 is P1, the node behind the
/// coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Op {
    Transfer { amount: i64, from: u16, to: Vec<u16> },
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Op::Transfer { amount, from, to } = self;
        write!(f, "transfer {amount} P{from}")?;
        to.iter().try_for_each(|each| write!(f, " P{each}"))
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Op, String> {
        let read = || {
            let mut words = text.split_whitespace();
            let (Some("transfer"), Some(amount)) = (words.next(), words.next()) else { return None };
            let amount = amount.parse().ok().filter(|amount| (1..=MAX_AMOUNT).contains(amount))?;
            let number = |word: &str| word.strip_prefix('P')?.parse().ok().filter(|&number| number > 0);
            let named: Vec<u16> = words.take(MAX_PARTICIPANTS + 1).map(number).collect::<Option<_>>()?;
            let distinct: SortedSet<u16> = named.iter().copied().collect();
            let fits = (2..=MAX_PARTICIPANTS).contains(&named.len()) && distinct.len() == named.len();
            fits.then(|| Op::Transfer { amount, from: named[0], to: named[1..].to_vec() })
        };
        read().ok_or_else(|| {
            format!(
                "write `transfer 30 P1 P2`: P1 pays 30 to P2, and to every participant that follows; at most \
                 {MAX_AMOUNT}, and at most {MAX_PARTICIPANTS} participants, each once"
            )
        })
    }
}

impl Operation for Op {
    fn forms(role: &str) -> Vec<OpForm> {
        let form = OpForm::new("Transfer", "transfer 30 P1 P2", "transfer 1 P1 P2");
        if role == "coordinator" { vec![form] } else { vec![] }
    }
}

impl Renamed for Op {
    fn hash_renamed(&self, names: &Renaming, state: &mut StableHasher) {
        let Op::Transfer { amount, from, to } = self;
        (amount, names.of(NodeId(*from))).hash(state);
        let to: Vec<NodeId> = to.iter().copied().map(NodeId).collect();
        Unordered(&to).hash_renamed(names, state);
    }
}

/// A transaction; its number is that of the operation that began it, so none is used twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Tx(pub u32);

impl fmt::Display for Tx {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "T{}", self.0)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    Committed,
    Aborted,
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if *self == Outcome::Committed { "committed" } else { "aborted" })
    }
}

impl Outcome {
    fn verb(self) -> &'static str {
        if self == Outcome::Committed { "commit" } else { "abort" }
    }

    /// The message that tells it.
    fn told(self, tx: Tx) -> Msg {
        if self == Outcome::Committed { Msg::Commit { tx } } else { Msg::Abort { tx } }
    }
}

/// `Prepare` tells by how much the receiver's balance is to change, and whom else it can ask for the outcome. From
/// `TakeOver` on it is coordinators that speak to each other.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Prepare { tx: Tx, delta: i64, others: Vec<NodeId> },
    Yes { tx: Tx },
    No { tx: Tx },
    Commit { tx: Tx },
    Abort { tx: Tx },
    Ack { tx: Tx },
    Inquire { tx: Tx },
    TakeOver { tx: Tx, ballot: u64 },
    Promise { tx: Tx, ballot: u64, accepted: Option<Vote> },
    Propose { tx: Tx, ballot: u64, outcome: Outcome },
    Accepted { tx: Tx, ballot: u64 },
}

impl Renamed for Msg {
    fn hash_renamed(&self, names: &Renaming, state: &mut StableHasher) {
        match self {
            Msg::Prepare { tx, delta, others } => {
                (tx, delta).hash(state);
                Unordered(others).hash_renamed(names, state);
            }
            nameless => nameless.hash(state),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    /// The coordinator waits for votes.
    Votes(Tx),
    /// The coordinator waits for acknowledgements of a commit.
    Resend(Tx),
    /// A participant that has voted yes waits for the decision.
    Doubt(Tx),
    /// The time that a coordinator which was asked gives the others to decide.
    TakeOver(Tx),
}

/// What a node keeps through a crash.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Log {
    /// Presumed abort: only commits are written down, with their participants.
    Coordinator { committed: SortedMap<Tx, SortedSet<NodeId>> },
    Participant {
        balance: i64,
        /// The transactions for which it has voted yes and knows no outcome.
        prepared: SortedMap<Tx, Part>,
        outcomes: SortedMap<Tx, Outcome>,
    },
    /// A coordinator's that has others beside it.
    Council {
        decrees: SortedMap<Tx, Decree>,
        /// Who takes part in the transactions that it has proposed to commit.
        participants: SortedMap<Tx, SortedSet<NodeId>>,
    },
}

/// How far a transaction has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Phase {
    Voting,
    Committed,
    Aborted,
    /// Every vote is yes, and the other coordinators have not accepted that yet.
    Proposing,
}

/// A transaction as the coordinator knows it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Transaction {
    pub phase: Phase,
    pub participants: SortedSet<NodeId>,
    /// Who has voted yes, while it is voted on.
    pub yes: SortedSet<NodeId>,
    /// Who has not acknowledged the commit.
    pub unacknowledged: SortedSet<NodeId>,
}

impl Transaction {
    fn committed(participants: SortedSet<NodeId>) -> Transaction {
        let unacknowledged = participants.clone();
        Transaction { phase: Phase::Committed, participants, yes: SortedSet::new(), unacknowledged }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Coordinator {
    pub transactions: SortedMap<Tx, Transaction>,
    /// What it has agreed on with others, where it is not the only coordinator.
    pub council: Council,
}

impl Coordinator {
    /// With what its log holds: it says Commit again, because it cannot know who has heard it.
    fn boot(saved: Option<Log>, cx: &mut Ctx<'_>) -> Coordinator {
        let mut coordinator = Coordinator::default();
        let committed = match saved {
            None | Some(Log::Participant { .. }) => return coordinator,
            Some(Log::Coordinator { committed }) => committed,
            Some(log @ Log::Council { .. }) => {
                coordinator.council = Council::boot(Some(log), cx);
                let council = &coordinator.council;
                let known = |(tx, _): &(&Tx, _)| council.decided(**tx) == Some(Outcome::Committed);
                council.participants.iter().filter(known).map(|(&tx, parts)| (tx, parts.clone())).collect()
            }
        };
        cx.because(RECOVER_COORDINATOR);
        for (tx, participants) in committed {
            coordinator.transactions.insert(tx, Transaction::committed(participants));
            coordinator.tell_to_commit(tx, cx);
        }
        coordinator
    }

    fn on_request(&mut self, id: OpId, op: &Op, cx: &mut Ctx<'_>) {
        let Op::Transfer { amount, from, to } = op;
        // The amount and the number of participants are bounded where the operation is read.
        let paid = amount * to.len() as i64;
        let mut parts: SortedMap<NodeId, i64> = to.iter().map(|&each| (NodeId(each), *amount)).collect();
        parts.insert(NodeId(*from), -paid);
        let there = |node: &NodeId| cx.cast().of_role("participant").any(|other| other == *node);
        if !parts.keys().all(there) {
            cx.because(NO_SUCH_PARTICIPANT);
            cx.reply(id, Answer::Refused);
            return;
        }
        cx.because(ASK_FOR_VOTES);
        let tx = Tx(id.0);
        let participants: SortedSet<NodeId> = parts.keys().copied().collect();
        for (&node, &delta) in &parts {
            let others = participants.iter().copied().filter(|&other| other != node).collect();
            cx.send(node, Msg::Prepare { tx, delta, others });
        }
        let (yes, unacknowledged) = (SortedSet::new(), SortedSet::new());
        let transaction = Transaction { phase: Phase::Voting, participants, yes, unacknowledged };
        self.transactions.insert(tx, transaction);
        cx.arm(Timer::Votes(tx), cx.params().vote_timeout);
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Yes { tx } => self.on_yes(from, tx, cx),
            Msg::No { tx } => self.on_no(from, tx, cx),
            Msg::Ack { tx } => self.on_ack(from, tx, cx),
            Msg::Inquire { tx } => self.on_inquiry(from, tx, cx),
            Msg::TakeOver { tx, .. } | Msg::Propose { tx, .. } => self.on_rival(from, tx, msg, cx),
            Msg::Promise { tx, .. } | Msg::Accepted { tx, .. } | Msg::Commit { tx } | Msg::Abort { tx }
                if cx.params().coordinators > 1 =>
            {
                if let Some(outcome) = self.council.on_message(from, msg, cx) {
                    self.conclude(tx, outcome, cx);
                }
            }
            _ => cx.because(NOT_ADDRESSED),
        }
    }

    /// Another coordinator has begun a ballot.
    fn on_rival(&mut self, from: NodeId, tx: Tx, msg: Msg, cx: &mut Ctx<'_>) {
        match self.transactions.get(&tx).map(|transaction| transaction.phase) {
            Some(Phase::Committed | Phase::Aborted) => self.on_inquiry(from, tx, cx),
            Some(Phase::Voting) => {
                self.abort(tx, None, cx);
                cx.send_by(GIVE_UP, from, Msg::Abort { tx });
            }
            Some(Phase::Proposing) | None => {
                self.council.on_message(from, msg, cx);
            }
        }
    }

    /// The coordinators have decided.
    fn conclude(&mut self, tx: Tx, outcome: Outcome, cx: &mut Ctx<'_>) {
        let known = self.transactions.get(&tx).map(|transaction| transaction.phase);
        let Some(participants) = self.council.participants.get(&tx).cloned() else { return };
        if outcome == Outcome::Committed {
            self.transactions.insert(tx, Transaction::committed(participants));
            self.tell_to_commit(tx, cx);
        } else if let Some(transaction) = self.transactions.get_mut(&tx) {
            transaction.phase = Phase::Aborted;
            participants.iter().for_each(|&node| cx.send(node, Msg::Abort { tx }));
        }
        if known == Some(Phase::Proposing) {
            cx.reply(OpId(tx.0), Answer::Done(outcome));
        }
    }

    fn on_yes(&mut self, from: NodeId, tx: Tx, cx: &mut Ctx<'_>) {
        match self.transactions.get_mut(&tx) {
            Some(transaction) if transaction.phase == Phase::Voting => {
                transaction.yes.insert(from);
                if transaction.yes == transaction.participants {
                    self.commit(tx, cx);
                } else {
                    cx.because(COUNT_VOTE);
                }
            }
            Some(transaction) if transaction.phase != Phase::Aborted => cx.because(LATE_VOTE),
            // It may have forgotten that it has proposed to commit.
            None if cx.params().coordinators > 1 => self.council.on_inquiry(from, tx, cx),
            known => {
                cx.send_by(if known.is_some() { LATE_VOTE } else { PRESUME_ABORT }, from, Msg::Abort { tx });
            }
        }
    }

    /// All have voted yes: it decides to commit. The decision is in its log before anybody hears of it
    /// (Bernstein et al. ch. 7).
    fn commit(&mut self, tx: Tx, cx: &mut Ctx<'_>) {
        let Some(transaction) = self.transactions.get_mut(&tx) else { return };
        if cx.params().coordinators > 1 {
            transaction.phase = Phase::Proposing;
            cx.disarm(Timer::Votes(tx));
            return self.council.propose_commit(tx, transaction.participants.clone(), cx);
        }
        cx.because(DECIDE_COMMIT);
        cx.annotate(Annotation::Commits(OpId(tx.0)));
        *transaction = Transaction::committed(std::mem::take(&mut transaction.participants));
        cx.disarm(Timer::Votes(tx));
        if cx.params().log_decision {
            cx.persist(self.log());
        }
        self.tell_to_commit(tx, cx);
        cx.reply(OpId(tx.0), Answer::Done(Outcome::Committed));
    }

    fn log(&self) -> Log {
        let committed = self.transactions.iter().filter(|(_, one)| one.phase == Phase::Committed);
        Log::Coordinator { committed: committed.map(|(&tx, one)| (tx, one.participants.clone())).collect() }
    }

    fn tell_to_commit(&self, tx: Tx, cx: &mut Ctx<'_>) {
        if let Some(transaction) = self.transactions.get(&tx) {
            for &node in &transaction.unacknowledged {
                cx.send(node, Msg::Commit { tx });
            }
            cx.arm(Timer::Resend(tx), cx.params().resend);
        }
    }

    fn on_no(&mut self, from: NodeId, tx: Tx, cx: &mut Ctx<'_>) {
        match self.transactions.get(&tx) {
            Some(transaction) if transaction.phase == Phase::Voting => {
                self.abort(tx, Some(from), cx);
                cx.because(DECIDE_ABORT);
            }
            _ => cx.because(ENDED_ALREADY),
        }
    }

    fn on_no_votes(&mut self, tx: Tx, cx: &mut Ctx<'_>) {
        // A timer that ran out while the node stood still comes after what has arrived before it.
        if self.transactions.get(&tx).is_none_or(|one| one.phase != Phase::Voting) {
            return cx.because(TIMER_OVERTAKEN);
        }
        self.abort(tx, None, cx);
        cx.because(VOTES_MISSING);
    }

    /// Nothing is logged and nothing acknowledged: whoever does not hear it will ask, and be told.
    fn abort(&mut self, tx: Tx, knows: Option<NodeId>, cx: &mut Ctx<'_>) {
        let Some(transaction) = self.transactions.get_mut(&tx) else { return };
        transaction.phase = Phase::Aborted;
        transaction.yes.clear();
        for &node in transaction.participants.iter().filter(|&&node| Some(node) != knows) {
            cx.send(node, Msg::Abort { tx });
        }
        cx.disarm(Timer::Votes(tx));
        cx.reply(OpId(tx.0), Answer::Done(Outcome::Aborted));
    }

    fn on_ack(&mut self, from: NodeId, tx: Tx, cx: &mut Ctx<'_>) {
        cx.because(COUNT_ACK);
        if let Some(transaction) = self.transactions.get_mut(&tx) {
            transaction.unacknowledged.remove(&from);
            if transaction.unacknowledged.is_empty() {
                cx.disarm(Timer::Resend(tx));
            }
        }
    }

    fn resend(&mut self, tx: Tx, cx: &mut Ctx<'_>) {
        if self.transactions.get(&tx).is_none_or(|one| one.unacknowledged.is_empty()) {
            return cx.because(TIMER_OVERTAKEN);
        }
        cx.because(RESEND);
        self.tell_to_commit(tx, cx);
    }

    fn on_inquiry(&mut self, from: NodeId, tx: Tx, cx: &mut Ctx<'_>) {
        match self.transactions.get(&tx).map(|transaction| transaction.phase) {
            Some(Phase::Voting | Phase::Proposing) => cx.because(UNDECIDED),
            Some(Phase::Committed) => {
                cx.because(TELL);
                // The decision may still be on its way to the disk.
                cx.flush();
                cx.send(from, Msg::Commit { tx });
            }
            Some(Phase::Aborted) => {
                cx.send_by(TELL, from, Msg::Abort { tx });
            }
            None if cx.params().coordinators > 1 => self.council.on_inquiry(from, tx, cx),
            None => {
                cx.send_by(PRESUME_ABORT, from, Msg::Abort { tx });
            }
        }
    }

    fn summary(&self) -> NodeSummary {
        let latest = self.transactions.last_key_value().map(|(tx, latest)| {
            let all = latest.participants.len();
            let text = match latest.phase {
                Phase::Voting => format!("votes {}/{all}", latest.yes.len()),
                Phase::Committed => format!("commit, acks {}/{all}", all - latest.unacknowledged.len()),
                Phase::Aborted => "abort".to_owned(),
                Phase::Proposing => "proposes commit".to_owned(),
            };
            Cell::new(&tx.to_string(), text)
        });
        let committed = self.transactions.iter().filter(|(_, one)| one.phase == Phase::Committed);
        let log = log_cell(committed.map(|(tx, _)| (tx, "commit")));
        let summary = NodeSummary::new("coordinator", Shape::Ringed, Hue::Amber).cells(latest).cells(log);
        if self.transactions.values().any(|one| one.phase == Phase::Voting) {
            summary.arc("votes")
        } else if self.transactions.values().any(|one| !one.unacknowledged.is_empty()) {
            summary.arc("resend")
        } else {
            summary
        }
    }
}

/// What is on the log, transaction by transaction, newest last: a yes is open, an outcome final.
fn log_cell<'a>(records: impl Iterator<Item = (&'a Tx, &'static str)>) -> Option<Cell> {
    const MAX: usize = 6;
    let all: Vec<_> = records.collect();
    let last = &all[all.len().saturating_sub(MAX)..];
    let text: Vec<String> = last.iter().map(|(tx, what)| format!("{tx} {what}")).collect();
    let cards = last.iter().map(|(tx, what)| Card::new(tx).firm(*what != "yes"));
    (!all.is_empty()).then(|| Cell::cards("log", text.join(", "), cards.collect()))
}

/// What a participant has promised to do or to leave, as it will be told.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Part {
    /// By how much the balance changes on commit.
    pub delta: i64,
    /// The other participants.
    pub others: Vec<NodeId>,
}

impl Renamed for Part {
    fn hash_renamed(&self, names: &Renaming, state: &mut StableHasher) {
        self.delta.hash(state);
        Unordered(&self.others).hash_renamed(names, state);
    }
}

/// One account, its lock, and its log.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Participant {
    /// What the account holds. On disk.
    pub balance: i64,
    /// The transactions that it has voted yes on and knows no outcome of: it is in doubt about them, and
    /// the account is locked meanwhile. On disk.
    pub prepared: SortedMap<Tx, Part>,
    /// The transactions that have ended here. On disk.
    pub outcomes: SortedMap<Tx, Outcome>,
    /// Those outcomes that have reached the disk.
    pub logged: SortedMap<Tx, Outcome>,
    /// Since when the account is locked, by its clock.
    pub locked_since: Option<Time>,
}

impl Participant {
    fn boot(saved: Option<Log>, cx: &mut Ctx<'_>) -> Participant {
        let Some(Log::Participant { balance, prepared, outcomes }) = saved else {
            // The knob's range keeps this far below the limit.
            let balance = cx.params().balance as i64;
            let (prepared, outcomes) = (SortedMap::new(), SortedMap::new());
            return Participant { balance, prepared, logged: SortedMap::new(), outcomes, locked_since: None };
        };
        cx.because(RECOVER_PARTICIPANT);
        for &tx in prepared.keys() {
            cx.arm(Timer::Doubt(tx), cx.params().doubt_timeout);
        }
        let locked_since = (!prepared.is_empty()).then(|| cx.now());
        Participant { balance, prepared, logged: outcomes.clone(), outcomes, locked_since }
    }

    /// For how long the account has been locked, for the charts.
    fn measure_lock(&self, cx: &mut Ctx<'_>) {
        if let Some(since) = self.locked_since {
            cx.measure("lock held, ms", (cx.now().since(since).0 / 1_000) as i64);
        }
    }

    fn save(&self, cx: &mut Ctx<'_>) {
        let prepared = if cx.params().log_vote { self.prepared.clone() } else { SortedMap::new() };
        let (balance, outcomes) = (self.balance, self.outcomes.clone());
        cx.persist(Log::Participant { balance, prepared, outcomes });
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Prepare { tx, delta, others } => self.on_prepare(tx, Part { delta, others }, cx),
            Msg::Commit { tx } => self.on_commit(tx, cx),
            Msg::Abort { tx } => self.on_abort(tx, cx),
            Msg::Inquire { tx } => self.on_inquiry(from, tx, cx),
            _ => cx.because(NOT_ADDRESSED),
        }
    }

    fn on_prepare(&mut self, tx: Tx, part: Part, cx: &mut Ctx<'_>) {
        match self.outcomes.get(&tx) {
            Some(Outcome::Committed) => return cx.because(ENDED_ALREADY),
            Some(Outcome::Aborted) => {
                cx.because(ENDED_ALREADY);
                cx.flush();
                return cx.send(cx.cast().the("coordinator"), Msg::No { tx });
            }
            None => {}
        }
        if self.prepared.contains_key(&tx) {
            cx.because(VOTED_ALREADY);
            cx.flush();
            cx.send(cx.cast().the("coordinator"), Msg::Yes { tx });
            return;
        }
        let refusal = if !self.prepared.is_empty() {
            Some(LOCKED)
        } else if self.balance + part.delta < 0 {
            Some(VOTE_NO)
        } else {
            None
        };
        cx.because(refusal.unwrap_or(VOTE_YES));
        if refusal.is_some() {
            self.end(tx, Outcome::Aborted, cx);
            cx.send(cx.cast().the("coordinator"), Msg::No { tx });
            return;
        }
        cx.annotate(Annotation::Reads(OpId(tx.0), cx.cast().name(cx.me()).into(), self.version()));
        self.prepared.insert(tx, part);
        self.locked_since = Some(cx.now());
        self.save(cx);
        cx.send(cx.cast().the("coordinator"), Msg::Yes { tx });
        cx.arm(Timer::Doubt(tx), cx.params().doubt_timeout);
    }

    /// How often the account has been changed: the lock is held from the vote on, so what it is then is
    /// what the transaction reads.
    fn version(&self) -> u32 {
        self.outcomes.values().filter(|outcome| **outcome == Outcome::Committed).count() as u32
    }

    /// The end of a transaction here, on disk before anything else is said.
    fn end(&mut self, tx: Tx, outcome: Outcome, cx: &mut Ctx<'_>) {
        if let Some(part) = self.prepared.remove(&tx) {
            self.measure_lock(cx);
            self.locked_since = None;
            if outcome == Outcome::Committed {
                self.balance += part.delta;
                let version = self.version() + 1;
                cx.annotate(Annotation::Writes(OpId(tx.0), cx.cast().name(cx.me()).into(), version));
            }
        }
        let did = if outcome == Outcome::Committed { COMMITS } else { ABORTS };
        cx.annotate(Annotation::Did(did, tx.0.into()));
        self.outcomes.insert(tx, outcome);
        cx.disarm(Timer::Doubt(tx));
        self.save(cx);
    }

    fn on_commit(&mut self, tx: Tx, cx: &mut Ctx<'_>) {
        match self.outcomes.get(&tx) {
            Some(Outcome::Committed) => {
                cx.because(ENDED_ALREADY);
                cx.flush();
            }
            Some(Outcome::Aborted) => cx.because(TOO_LATE),
            None if self.prepared.contains_key(&tx) => {
                cx.because(COMMIT);
                self.end(tx, Outcome::Committed, cx);
            }
            None => {
                cx.because(PART_LOST);
                self.end(tx, Outcome::Aborted, cx);
            }
        }
        cx.send(cx.cast().the("coordinator"), Msg::Ack { tx });
    }

    fn on_abort(&mut self, tx: Tx, cx: &mut Ctx<'_>) {
        match self.outcomes.get(&tx) {
            Some(Outcome::Aborted) => cx.because(ENDED_ALREADY),
            Some(Outcome::Committed) => cx.because(TOO_LATE),
            // Also before its Prepare has come: it must not vote yes any more.
            None => {
                cx.because(ABORT);
                self.end(tx, Outcome::Aborted, cx);
            }
        }
    }

    fn on_doubt(&mut self, tx: Tx, cx: &mut Ctx<'_>) {
        let Some(part) = self.prepared.get(&tx) else { return cx.because(TIMER_OVERTAKEN) };
        let by_itself = if !cx.params().commit_when_told {
            Some((COMMIT_BY_ITSELF, Outcome::Committed))
        } else if !cx.params().wait_for_decision {
            Some((ABORT_BY_ITSELF, Outcome::Aborted))
        } else {
            None
        };
        if let Some((rule, outcome)) = by_itself {
            cx.because(rule);
            return self.end(tx, outcome, cx);
        }
        cx.because(ASK_COORDINATOR);
        self.measure_lock(cx);
        for coordinator in coordinators(cx.cast()) {
            cx.send(coordinator, Msg::Inquire { tx });
        }
        if cx.params().cooperative {
            cx.because(ASK_EVERYONE);
            part.others.iter().for_each(|&other| cx.send(other, Msg::Inquire { tx }));
        }
        cx.arm(Timer::Doubt(tx), cx.params().doubt_timeout);
    }

    fn on_inquiry(&mut self, from: NodeId, tx: Tx, cx: &mut Ctx<'_>) {
        match self.outcomes.get(&tx) {
            Some(&outcome) => {
                cx.because(TELL);
                cx.flush();
                cx.send(from, outcome.told(tx));
            }
            None if self.prepared.contains_key(&tx) => cx.because(AS_MUCH_IN_DOUBT),
            None => {
                cx.because(ABORT_FOR_ANOTHER);
                self.end(tx, Outcome::Aborted, cx);
                cx.send(from, Msg::Abort { tx });
            }
        }
    }

    /// The role is what Gray and Lamport call the state of a resource manager.
    fn summary(&self) -> NodeSummary {
        let ended = self.outcomes.iter().map(|(tx, outcome)| (tx, outcome.verb()));
        let log = log_cell(ended.chain(self.prepared.keys().map(|tx| (tx, "yes"))));
        let summary = match (self.prepared.first_key_value(), self.outcomes.values().next_back()) {
            (Some((tx, part)), _) => {
                let part_is = if part.delta < 0 { "set aside" } else { "expected" };
                return NodeSummary::new("prepared", Shape::Hexagon, Hue::Violet)
                    .cell("balance", self.balance)
                    .cell(part_is, part.delta.abs())
                    .cell("lock", tx)
                    .cells(log)
                    .arc("doubt");
            }
            (None, Some(Outcome::Committed)) => NodeSummary::new("committed", Shape::Circle, Hue::Green),
            (None, Some(Outcome::Aborted)) => NodeSummary::new("aborted", Shape::Circle, Hue::Red),
            (None, None) => NodeSummary::new("working", Shape::Circle, Hue::Sky),
        };
        summary.cell("balance", self.balance).cells(log)
    }
}

// Several coordinators: the decision is one decree of Paxos among them, so that it outlives any minority of
// them (Gray and Lamport 2006; the decree is that of Lamport, *Paxos Made Simple*, 2001, §2.2).
//
// Ballot 0 belongs to the first coordinator, which proposes to commit in it once every vote is yes. A
// coordinator that is asked and does not know begins a higher ballot. If none of a majority has accepted
// commit, commit was never decided and never will be: then it proposes to abort.

/// An outcome accepted in a ballot; the higher ballot is the greater.
pub type Vote = (u64, Outcome);

/// What a coordinator must not forget about one decision.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Decree {
    /// It accepts nothing of a lower ballot.
    pub promised: u64,
    /// What it has accepted last.
    pub accepted: Option<Vote>,
    /// What it knows to be decided.
    pub decided: Option<Outcome>,
}

/// A ballot that this coordinator leads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Ballot {
    pub number: u64,
    /// Who has promised, and what each has accepted last.
    pub promises: SortedMap<NodeId, Option<Vote>>,
    pub proposal: Option<Outcome>,
    pub accepted_by: SortedSet<NodeId>,
}

/// The part of a coordinator that has others beside it; a standby is nothing else.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Council {
    /// Each decision as far as it has come. On disk.
    pub decrees: SortedMap<Tx, Decree>,
    /// Who takes part in the transactions that it has proposed to commit. On disk.
    pub participants: SortedMap<Tx, SortedSet<NodeId>>,
    /// The ballots that it leads.
    pub ballots: SortedMap<Tx, Ballot>,
    /// Who waits for an answer.
    pub asked: SortedMap<Tx, SortedSet<NodeId>>,
}

/// All coordinators, the first one first; the others stand behind the participants in the cast.
fn coordinators(cast: &Cast) -> impl Iterator<Item = NodeId> {
    cast.iter().filter(|(_, member)| member.role != "participant").map(|(id, _)| id)
}

impl Council {
    fn boot(saved: Option<Log>, cx: &mut Ctx<'_>) -> Council {
        let Some(Log::Council { decrees, participants }) = saved else { return Council::default() };
        cx.because(RECOVER_COUNCIL);
        Council { decrees, participants, ..Council::default() }
    }

    fn save(&self, cx: &mut Ctx<'_>) {
        if cx.params().log_decision {
            let (decrees, participants) = (self.decrees.clone(), self.participants.clone());
            cx.persist(Log::Council { decrees, participants });
        }
    }

    fn tell_others(msg: &Msg, cx: &mut Ctx<'_>) {
        let me = cx.me();
        for other in coordinators(cx.cast()).filter(|&other| other != me) {
            cx.send(other, msg.clone());
        }
    }

    /// What is decided, if it knows.
    fn decided(&self, tx: Tx) -> Option<Outcome> {
        self.decrees.get(&tx)?.decided
    }

    /// Every vote is yes: ballot 0 needs no promises, for there is none below it.
    fn propose_commit(&mut self, tx: Tx, participants: SortedSet<NodeId>, cx: &mut Ctx<'_>) {
        cx.because(PROPOSE_COMMIT);
        let (ballot, outcome) = (0, Outcome::Committed);
        self.decrees.entry(tx).or_default().accepted = Some((ballot, outcome));
        self.participants.insert(tx, participants);
        let accepted_by = SortedSet::from([cx.me()]);
        self.ballots.insert(tx, Ballot { proposal: Some(outcome), accepted_by, ..Ballot::default() });
        self.save(cx);
        Council::tell_others(&Msg::Propose { tx, ballot, outcome }, cx);
        Council::retry_later(tx, cx);
    }

    /// Takes a message; says what has been decided if that is news.
    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) -> Option<Outcome> {
        match msg {
            Msg::Inquire { tx } => self.on_inquiry(from, tx, cx),
            Msg::TakeOver { tx, ballot } => self.on_take_over(from, tx, ballot, cx),
            Msg::Promise { tx, ballot, accepted } => self.on_promise(from, tx, ballot, accepted, cx),
            Msg::Propose { tx, ballot, outcome } => self.on_propose(from, tx, ballot, outcome, cx),
            Msg::Accepted { tx, ballot } => return self.on_accepted(from, tx, ballot, cx),
            Msg::Commit { tx } => return self.on_decided(tx, Outcome::Committed, cx),
            Msg::Abort { tx } => return self.on_decided(tx, Outcome::Aborted, cx),
            Msg::Prepare { .. } | Msg::Yes { .. } | Msg::No { .. } | Msg::Ack { .. } => {
                cx.because(NOT_ADDRESSED);
            }
        }
        None
    }

    fn tell(&self, to: NodeId, tx: Tx, outcome: Outcome, cx: &mut Ctx<'_>) {
        cx.because(TELL);
        cx.flush();
        cx.send(to, outcome.told(tx));
    }

    /// The second coordinator tries at once, the others only if it does not get there.
    fn on_inquiry(&mut self, from: NodeId, tx: Tx, cx: &mut Ctx<'_>) {
        if let Some(outcome) = self.decided(tx) {
            return self.tell(from, tx, outcome, cx);
        }
        cx.because(FIND_OUT);
        self.asked.entry(tx).or_default().insert(from);
        let me = cx.me();
        let rank = coordinators(cx.cast()).position(|node| node == me).unwrap_or(0);
        let patience = rank.saturating_sub(1) + usize::from(self.ballots.contains_key(&tx));
        cx.arm(Timer::TakeOver(tx), Span(cx.params().resend.0 * patience as u64));
    }

    /// "Phase 1(a)" of Paxos: a ballot that nobody else has, above all that it has promised.
    fn take_over(&mut self, tx: Tx, cx: &mut Ctx<'_>) {
        let (count, me) = (cx.params().coordinators, cx.me());
        let rank = coordinators(cx.cast()).position(|node| node == me).unwrap_or(0);
        let decree = self.decrees.entry(tx).or_default();
        if decree.decided.is_some() {
            return cx.because(TIMER_OVERTAKEN);
        }
        cx.because(TAKE_OVER);
        let number = (decree.promised / count + 1) * count + rank as u64;
        decree.promised = number;
        let promises = SortedMap::from([(me, decree.accepted)]);
        self.ballots.insert(tx, Ballot { number, promises, ..Ballot::default() });
        self.save(cx);
        Council::tell_others(&Msg::TakeOver { tx, ballot: number }, cx);
        Council::retry_later(tx, cx);
    }

    /// Schedules another ballot in case this one stalls. Inquiries normally trigger one sooner, but they stop once the
    /// participants have learned the outcome from someone else.
    fn retry_later(tx: Tx, cx: &mut Ctx<'_>) {
        let me = cx.me();
        let rank = coordinators(cx.cast()).position(|node| node == me).unwrap_or(0) as u64;
        let Knobs { doubt_timeout, resend, .. } = *cx.params();
        cx.arm(Timer::TakeOver(tx), doubt_timeout.times(10) + resend.times(rank));
    }

    fn on_take_over(&mut self, from: NodeId, tx: Tx, ballot: u64, cx: &mut Ctx<'_>) {
        if let Some(outcome) = self.decided(tx) {
            return self.tell(from, tx, outcome, cx);
        }
        let decree = self.decrees.entry(tx).or_default();
        if ballot < decree.promised {
            return cx.because(REFUSE_BALLOT);
        }
        cx.because(PROMISE_BALLOT);
        decree.promised = ballot;
        let accepted = decree.accepted;
        self.save(cx);
        cx.send(from, Msg::Promise { tx, ballot, accepted });
    }

    fn on_promise(&mut self, from: NodeId, tx: Tx, ballot: u64, accepted: Option<Vote>, cx: &mut Ctx<'_>) {
        let own = self.ballots.get_mut(&tx).filter(|own| own.number == ballot && own.proposal.is_none());
        let (Some(own), Some(decree)) = (own, self.decrees.get_mut(&tx)) else {
            return cx.because(LATE_BALLOT);
        };
        own.promises.insert(from, accepted);
        if (own.promises.len() as u64) <= cx.params().coordinators / 2 {
            return cx.because(COUNT_BALLOT);
        }
        let highest = own.promises.values().flatten().max();
        cx.because(if highest.is_some() { ADOPT_DECISION } else { PROPOSE_ABORT });
        let outcome = highest.map_or(Outcome::Aborted, |(_, outcome)| *outcome);
        own.proposal = Some(outcome);
        if decree.promised == ballot {
            decree.accepted = Some((ballot, outcome));
            own.accepted_by.insert(cx.me());
            self.save(cx);
        }
        Council::tell_others(&Msg::Propose { tx, ballot, outcome }, cx);
    }

    fn on_propose(&mut self, from: NodeId, tx: Tx, ballot: u64, outcome: Outcome, cx: &mut Ctx<'_>) {
        let decree = self.decrees.entry(tx).or_default();
        if ballot < decree.promised {
            return cx.because(REFUSE_BALLOT);
        }
        cx.because(ACCEPT_DECISION);
        decree.promised = ballot;
        decree.accepted = Some((ballot, outcome));
        self.save(cx);
        cx.send(from, Msg::Accepted { tx, ballot });
    }

    fn on_accepted(&mut self, from: NodeId, tx: Tx, ballot: u64, cx: &mut Ctx<'_>) -> Option<Outcome> {
        let Some(own) = self.ballots.get_mut(&tx).filter(|own| own.number == ballot) else {
            cx.because(LATE_BALLOT);
            return None;
        };
        own.accepted_by.insert(from);
        if (own.accepted_by.len() as u64) <= cx.params().coordinators / 2 {
            cx.because(COUNT_BALLOT);
            return None;
        }
        let outcome = own.proposal?;
        let news = self.on_decided(tx, outcome, cx);
        cx.because(DECIDED);
        Council::tell_others(&outcome.told(tx), cx);
        news
    }

    /// On disk before anybody is told.
    fn on_decided(&mut self, tx: Tx, outcome: Outcome, cx: &mut Ctx<'_>) -> Option<Outcome> {
        cx.because(HEAR_DECISION);
        let decree = self.decrees.entry(tx).or_default();
        if decree.decided.is_some() {
            return None;
        }
        decree.decided = Some(outcome);
        self.ballots.remove(&tx);
        cx.disarm(Timer::TakeOver(tx));
        self.save(cx);
        for node in self.asked.remove(&tx).unwrap_or_default() {
            cx.send(node, outcome.told(tx));
        }
        Some(outcome)
    }

    fn summary(&self) -> NodeSummary {
        let decree = self.decrees.last_key_value().map(|(tx, decree)| {
            let text = match (decree.decided, decree.accepted) {
                (Some(outcome), _) => outcome.verb().to_owned(),
                (None, Some((ballot, outcome))) => format!("accepted {} in {ballot}", outcome.verb()),
                (None, None) => format!("promised {}", decree.promised),
            };
            Cell::new(&tx.to_string(), text)
        });
        let shape = if self.ballots.is_empty() { Shape::Circle } else { Shape::Ringed };
        let summary = NodeSummary::new("standby", shape, Hue::Amber).cells(decree);
        if self.asked.is_empty() { summary } else { summary.arc("take-over") }
    }
}

/// How transactions have ended at participants, ever, and where first; noted when it is on their disks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Witness {
    pub committed: SortedMap<Tx, NodeId>,
    pub aborted: SortedMap<Tx, NodeId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum TwoPhaseCommit {
    Coordinator(Coordinator),
    Participant(Participant),
    /// Stands by for the coordinator.
    Standby(Council),
}

renamed!(nameless Tx, Outcome, Timer, Phase, Decree);
renamed!(struct Ballot { number, promises, proposal, accepted_by });
renamed!(struct Council { decrees, participants, ballots, asked });
renamed!(struct Transaction { phase, participants, yes, unacknowledged });
renamed!(struct Coordinator { transactions, council });
renamed!(struct Participant { balance, prepared, outcomes, logged, locked_since });
renamed!(
    enum TwoPhaseCommit {
        Coordinator(coordinator),
        Participant(participant),
        Standby(council),
    }
);
renamed!(
    enum Log {
        Coordinator { committed },
        Participant { balance, prepared, outcomes },
        Council { decrees, participants },
    }
);
renamed!(struct Witness { committed, aborted });

type Ctx<'a> = Cx<'a, TwoPhaseCommit>;

impl Protocol for TwoPhaseCommit {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<Outcome>;
    type Durable = Log;
    type Witness = Witness;
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "two-phase-commit",
        name: "Two-phase commit",
        claim: "A transaction commits at all of its participants or at none; it may have to wait for the \
                coordinator to come back.",
        source: "Jim Gray: Notes on Data Base Operating Systems. 1978. Bernstein, Hadzilacos, Goodman: \
                 Concurrency Control and Recovery in Database Systems. 1987, ch. 7. Mohan, Lindsay, Obermarck: \
                 Transaction Management in the R* Distributed Database Management System. ACM TODS 11(4), 1986. Gray, \
                 Lamport: Consensus on Transaction Commit. ACM TODS 31(1), 2006.",
        servers: 3,
        rules: RULES,
    };

    /// Participants are interchangeable, as far as transfers treat them alike.
    const SEARCH: SearchHints<Self> = SearchHints {
        interchangeable: Some(|cast, _| cast.of_role("participant").collect()),
        hash_renamed: |piece, names, state| piece.renamed(names, state),
        ..SearchHints::NONE
    };

    fn cast(knobs: &Knobs, nodes: usize) -> Cast {
        let cast = Cast::default().one("C", "coordinator").many("P", nodes.saturating_sub(1), "participant");
        (2..=knobs.coordinators).fold(cast, |cast, number| cast.one(&format!("C{number}"), "standby"))
    }

    fn boot(saved: Option<Log>, cx: &mut Ctx<'_>) -> Self {
        match cx.role() {
            "coordinator" => Self::Coordinator(Coordinator::boot(saved, cx)),
            "participant" => Self::Participant(Participant::boot(saved, cx)),
            _ => Self::Standby(Council::boot(saved, cx)),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match self {
            Self::Coordinator(coordinator) => coordinator.on_message(from, msg, cx),
            Self::Participant(participant) => participant.on_message(from, msg, cx),
            Self::Standby(council) => {
                council.on_message(from, msg, cx);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (Self::Coordinator(coordinator), Timer::Votes(tx)) => coordinator.on_no_votes(tx, cx),
            (Self::Coordinator(coordinator), Timer::Resend(tx)) => coordinator.resend(tx, cx),
            (Self::Coordinator(coordinator), Timer::TakeOver(tx)) => coordinator.council.take_over(tx, cx),
            (Self::Participant(participant), Timer::Doubt(tx)) => participant.on_doubt(tx, cx),
            (Self::Standby(council), Timer::TakeOver(tx)) => council.take_over(tx, cx),
            (node, timer) => unreachable!("{timer:?} fired at {node:?}"),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if let Self::Coordinator(coordinator) = self {
            coordinator.on_request(id, &op, cx);
        }
    }

    fn on_saved(&mut self, saved: &Log, _: &mut Ctx<'_>) {
        if let (Self::Participant(participant), Log::Participant { outcomes, .. }) = (self, saved) {
            participant.logged.clone_from(outcomes);
        }
    }

    fn witness(&self, me: NodeId, seen: &mut Rc<Witness>) {
        let Self::Participant(participant) = self else { return };
        for (&tx, &outcome) in &participant.logged {
            let is_commit = outcome == Outcome::Committed;
            if !if is_commit { &seen.committed } else { &seen.aborted }.contains_key(&tx) {
                let seen = Rc::make_mut(seen);
                if is_commit { &mut seen.committed } else { &mut seen.aborted }.insert(tx, me);
            }
        }
    }

    fn summary(&self, _: &Knobs, _: &Cast) -> NodeSummary {
        match self {
            Self::Coordinator(coordinator) => coordinator.summary(),
            Self::Participant(participant) => participant.summary(),
            Self::Standby(council) => council.summary(),
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Prepare { tx, delta, .. } => {
                MessageLabel::new("prepare", format!("{tx}: {delta:+}"), Hue::Teal)
            }
            Msg::Yes { tx } => MessageLabel::new("vote yes", tx, Hue::Violet).reply(),
            Msg::No { tx } => MessageLabel::new("vote no", tx, Hue::Red).reply(),
            Msg::Commit { tx } => MessageLabel::new("commit", tx, Hue::Green),
            Msg::Abort { tx } => MessageLabel::new("abort", tx, Hue::Red),
            Msg::Ack { tx } => MessageLabel::new("acknowledge", tx, Hue::Grey).reply(),
            Msg::Inquire { tx } => MessageLabel::new("what was decided?", tx, Hue::Amber),
            Msg::TakeOver { tx, ballot } => {
                MessageLabel::new("take over", format!("{tx}, ballot {ballot}"), Hue::Violet)
            }
            Msg::Promise { tx, accepted, .. } => {
                let accepted = match accepted {
                    None => "nothing accepted".to_owned(),
                    Some((ballot, outcome)) => format!("accepted {} in {ballot}", outcome.verb()),
                };
                MessageLabel::new("promise", format!("{tx}, {accepted}"), Hue::Violet).reply()
            }
            Msg::Propose { tx, outcome, .. } => {
                MessageLabel::new("propose", format!("{tx}: {}", outcome.verb()), Hue::Amber)
            }
            Msg::Accepted { tx, .. } => MessageLabel::new("accepted", tx, Hue::Teal).reply(),
        }
    }

    fn properties() -> Vec<Property<Self>> {
        vec![
            Property::always(
                "atomic-commit",
                "No transaction is committed at one participant and aborted at another",
                "Bernstein et al. 1987, ch. 7, AC1",
                |global| match torn(global.witness) {
                    None => Ok(()),
                    Some((tx, one, other)) => broken(
                        format!(
                            "{tx} was committed at {} and aborted at {}",
                            global.name(one),
                            global.name(other)
                        ),
                        &[one, other],
                    ),
                },
            )
            .is("K14")
            .marked(|global| {
                let Some((tx, one, other)) = torn(global.witness) else { return vec![] };
                let mark = |node, did| Mark { node, did, number: tx.0.into() };
                vec![mark(one, COMMITS), mark(other, ABORTS)]
            }),
            Property::always(
                "conservation",
                "The accounts, with what committed transfers still owe them, hold as much as at the beginning",
                "Gray 1978",
                conservation,
            )
            .is("K12"),
            Property::always(
                "non-blocking",
                "While no majority of the coordinators is up, a participant that is up knows the outcome or may still abort",
                "Bernstein et al. 1987, ch. 7: two-phase commit does not have this property",
                non_blocking,
            )
            .is("K17"),
            Property::eventually(
                "everything-ended",
                "No node that is up waits for the end of a transaction",
                "Bernstein et al. 1987, ch. 7, AC5",
                everything_ended,
            ),
        ]
    }
}

/// What a participant testifies when a transaction ends there, with its number.
const COMMITS: &str = "commits";
const ABORTS: &str = "aborts";

/// A transaction that was committed at one node and aborted at another. Over the whole run, so that a participant that
/// changes its mind cannot hide it.
fn torn(seen: &Witness) -> Option<(Tx, NodeId, NodeId)> {
    seen.committed.iter().find_map(|(&tx, &one)| Some((tx, one, *seen.aborted.get(&tx)?)))
}

type Global<'a> = GlobalState<'a, TwoPhaseCommit>;

/// All participants, as they are or were before they crashed, and whether they are up.
fn participants<'l, 'w>(
    global: &'l Global<'w>,
) -> impl Iterator<Item = (NodeId, &'w Participant, bool)> + 'l {
    global.cast.iter().filter_map(|(id, _)| match (global.node)(id) {
        (TwoPhaseCommit::Participant(participant), up) => Some((id, participant, up)),
        (TwoPhaseCommit::Coordinator(_) | TwoPhaseCommit::Standby(_), _) => None,
    })
}

/// Between the first commit of a transfer and the last, the parts of those in doubt are owed.
fn conservation(global: &Global<'_>) -> Verdict {
    let committed: SortedSet<Tx> = participants(global)
        .flat_map(|(_, participant, _)| &participant.outcomes)
        .filter(|(_, outcome)| **outcome == Outcome::Committed)
        .map(|(&tx, _)| tx)
        .collect();
    let owed = |participant: &Participant| -> i64 {
        let parts = participant.prepared.iter().filter(|(tx, _)| committed.contains(tx));
        parts.map(|(_, part)| part.delta).sum()
    };
    let (mut hold, mut count) = (0, 0);
    for (_, participant, _) in participants(global) {
        hold += participant.balance + owed(participant);
        count += 1;
    }
    let started = global.params.balance as i64 * count;
    if hold == started {
        return Ok(());
    }
    let nodes: Vec<NodeId> = participants(global).map(|(id, ..)| id).collect();
    broken(format!("the accounts hold {hold} instead of {started}"), &nodes)
}

/// Whether a coordinator that is up knows the outcome, or has not proposed anything and may still abort.
fn somebody_can_say(global: &Global<'_>, tx: Tx) -> bool {
    coordinators(global.cast).any(|node| match (global.node)(node) {
        (TwoPhaseCommit::Coordinator(coordinator), true) => {
            let phase = coordinator.transactions.get(&tx).map(|transaction| transaction.phase);
            phase.is_some_and(|phase| phase != Phase::Proposing) || coordinator.council.decided(tx).is_some()
        }
        (TwoPhaseCommit::Standby(council), true) => council.decided(tx).is_some(),
        _ => false,
    })
}

/// Not a rule that is missing: an answer that nobody who is up can give.
fn non_blocking(global: &Global<'_>) -> Verdict {
    let down: Vec<NodeId> = coordinators(global.cast).filter(|&node| !(global.node)(node).1).collect();
    // A majority of the coordinators can decide.
    if (down.len() as u64) * 2 < global.params.coordinators {
        return Ok(());
    }
    for (id, participant, _) in participants(global).filter(|&(_, _, up)| up) {
        for (tx, part) in participant.prepared.iter().filter(|(tx, _)| !somebody_can_say(global, **tx)) {
            let in_doubt = |&other: &NodeId| match (global.node)(other) {
                (TwoPhaseCommit::Participant(other), true) => other.prepared.contains_key(tx),
                _ => true,
            };
            if part.others.iter().all(in_doubt) {
                let up = |&other: &NodeId| (global.node)(other).1;
                let mut stuck: Vec<NodeId> = part.others.iter().copied().filter(up).collect();
                stuck.push(id);
                sort(&mut stuck);
                let names: Vec<&str> = stuck.iter().map(|&node| global.name(node)).collect();
                let names = names.join(" and ");
                let gone: Vec<&str> = down.iter().map(|&node| global.name(node)).collect();
                let (gone, verb) = (gone.join(" and "), if gone.len() == 1 { "is" } else { "are" });
                stuck.extend(down);
                return broken(
                    format!(
                        "{gone} {verb} down, and nobody who is up may commit or abort {tx}: {names} voted yes and \
                         hold their locks"
                    ),
                    &stuck,
                );
            }
        }
    }
    Ok(())
}

fn everything_ended(global: &Global<'_>) -> Verdict {
    for (id, node) in global.up() {
        let waits = match node {
            TwoPhaseCommit::Coordinator(coordinator) => {
                let open = |phase| matches!(phase, Phase::Voting | Phase::Proposing);
                coordinator.transactions.iter().find(|(_, one)| open(one.phase)).map(|(tx, _)| tx)
            }
            TwoPhaseCommit::Participant(participant) => participant.prepared.keys().next(),
            TwoPhaseCommit::Standby(council) => council.ballots.keys().next(),
        };
        if let Some(tx) = waits {
            return broken(format!("{} waits for the end of {tx}", global.name(id)), &[id]);
        }
    }
    Ok(())
}

#[cfg(test)]
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_transfer_is_written_so_that_it_reads_back() {
        for text in ["transfer 30 P1 P2", "transfer 1 P3 P1 P2", "transfer 1000000 P12 P7"] {
            assert_eq!(text.parse::<Op>().unwrap().to_string(), text);
        }
    }

    #[test]
    fn what_is_no_transfer_is_refused_with_an_example() {
        let many = format!("transfer 1 {}", (1..=17).map(|n| format!("P{n} ")).collect::<String>());
        for text in [
            "",
            "transfer",
            "transfer 30",
            "transfer 30 P1",
            "transfer 30 P1 P1",
            "transfer 0 P1 P2",
            "transfer -1 P1 P2",
            "transfer 1000001 P1 P2",
            "transfer 99999999999999999999 P1 P2",
            "transfer 30 P0 P1",
            "transfer 30 C P1",
            "transfer 30 P1 P99999",
            &many,
        ] {
            assert!(text.parse::<Op>().unwrap_err().contains("transfer 30 P1 P2"), "{text}");
        }
    }
}
