//! Paxos, one decree: several proposers, and at most one of their values is ever chosen (Lamport, *Paxos
//! Made Simple*, 2001, §2; *The Part-Time Parliament*, 1998).
//!
//! A value is chosen when a majority of acceptors has accepted it in one ballot. A proposer first asks for
//! promises (phase 1): an acceptor that promises accepts nothing of a lower ballot any more, and says what
//! it has accepted last. From a majority of promises the proposer must take up the value of the highest
//! ballot among them; only if there is none is it free to propose its own (phase 2). Learners hear what is
//! accepted and tell the proposers what is chosen (§2.3).
//!
//! With `two-phases` off there is no first phase, and an acceptor keeps the first value that it hears: the plain vote
//! from which §2.2 sets out. It never chooses two values, and one acceptor that is missing can leave it without any.
//!
//! Acceptors are the servers. Proposers and learners are nodes of their own, drawn like clients: crashing
//! one for good is no different from losing its messages.

use std::rc::Rc;

use faultline_model::{Lie, Purpose, prelude::*, renamed, sort};

rules! {
    PREPARE = "prepare",
        "begins a ballot higher than all it has heard of, and asks the acceptors for promises",
        "Paxos Made Simple §2.2, phase 1(a)";
    PREPARE_AGAIN = "prepare-again", "has heard of nothing chosen: begins a higher ballot", "Paxos Made Simple §2.4";
    PROPOSE_AT_ONCE = "propose-at-once", "proposes its own value without asking first", "Paxos Made Simple §2.2, P1";
    WAIT_TURN = "wait-turn",
        "proposes one value at a time, and will answer with what is chosen", "Paxos Made Simple §2.1";
    KNOWN_ALREADY = "known-already", "knows already what is chosen", "Paxos Made Simple §2.1";

    PROMISE = "promise",
        "promises to accept nothing of a lower ballot, and says what it has accepted last",
        "Paxos Made Simple §2.2, phase 1(b)";
    REFUSE_PROMISE = "refuse-promise",
        "promises nothing: it has promised a ballot that is higher", "Paxos Made Simple §2.2, phase 1(b)";
    ACCEPT = "accept", "accepts the proposal: it has promised no higher ballot", "Paxos Made Simple §2.2, phase 2(b)";
    KEEP_PROMISE = "keep-promise",
        "does not accept: it has promised a ballot that is higher", "Paxos Made Simple §2.2, P1a";
    BREAK_PROMISE = "break-promise",
        "accepts, although it has promised a ballot that is higher", "against Paxos Made Simple §2.2, P1a";
    KEEP_FIRST = "keep-first",
        "does not accept: it keeps the first value that it has heard", "Paxos Made Simple §2.2, P1";
    RECOVER = "persist-acceptor", "recovers its promise and what it has accepted from disk", "Paxos Made Simple §2.5";
    START = "start-acceptor", "has promised nothing and accepted nothing", "Paxos Made Simple §2.2";

    COUNT_PROMISE = "count-promise", "counts the promise; it has no majority yet", "Paxos Made Simple §2.2, phase 2(a)";
    PROPOSE_OWN = "propose-own",
        "has a majority of promises, and none tells of an accepted value: proposes its own",
        "Paxos Made Simple §2.2, phase 2(a)";
    ADOPT_HIGHEST = "adopt-highest",
        "has a majority of promises: must propose the value of the highest ballot that they tell of, for it may be chosen",
        "Paxos Made Simple §2.2, P2c";
    IGNORE_ACCEPTED = "ignore-accepted",
        "has a majority of promises and proposes its own value, whatever has been accepted",
        "against Paxos Made Simple §2.2, P2c";
    LATE_PROMISE = "late-promise", "needs this promise no more", "Paxos Made Simple §2.2, phase 2(a)";
    ABANDON = "abandon", "abandons its ballot: somebody has begun a higher one", "Paxos Made Simple §2.2";
    LATE_REFUSAL = "late-refusal", "has left that ballot already", "Paxos Made Simple §2.2";

    COUNT_ACCEPTED = "count-accepted",
        "notes who has accepted what; no majority in one ballot yet", "Paxos Made Simple §2.3";
    LEARN = "learn",
        "learns the chosen value: a majority has accepted it in one ballot, and tells the proposers",
        "Paxos Made Simple §2.3";
    HEAR_CHOSEN = "hear-chosen", "hears what is chosen, and stops proposing", "Paxos Made Simple §2.3";
    RECOVER_PROPOSER = "recover-proposer",
        "recovers the highest ballot that it has begun, and proposes nothing until it is asked", "Paxos Made Simple §2.5";
    NOT_ADDRESSED = "not-addressed", "ignores what is not meant for its role", "Paxos Made Simple §2.2";
}

const TIMEOUT: KnobKind = KnobKind::span(Span::millis(1), Span::secs(60));

params! {
    pub struct Knobs {
        /// How many proposers there are.
        "proposers" proposers: u64 = 2, KnobKind::count(1, 16);
        /// How many learners there are; without one a value may be chosen and nobody knows, which keeps searches small.
        "learners" learners: u64 = 1, KnobKind::count(0, 16);
        /// The shortest time after which a proposer that has heard of nothing chosen begins another ballot.
        "retry-min" retry_min: Span = Span::millis(100), TIMEOUT;
        /// The longest such time; each is drawn between the two, so that proposers do not duel for ever (§2.4).
        "retry-max" retry_max: Span = Span::millis(300), TIMEOUT;
        /// Whether a proposer asks before it proposes. If not, an acceptor keeps the first value that it hears (§2.2, P1).
        "two-phases" two_phases: bool = true, KnobKind::Flag;
        /// Whether an acceptor tells a proposer that it has promised a higher ballot (§2.2).
        "reject" reject: bool = true, KnobKind::Flag;
        /// Whether an acceptor tells the learners what it accepts; without that searches are small, as without learners.
        "announce" announce: bool = true, KnobKind::Flag;
        /// Whether a proposer takes up the value of the highest ballot that its promises tell of (§2.2, P2c).
        "adopt-highest" adopt_highest: bool = true, KnobKind::Rule { rule: "adopt-highest" };
        /// Whether an acceptor that has promised a higher ballot refuses to accept (§2.2, P1a).
        "keep-promise" keep_promise: bool = true, KnobKind::Rule { rule: "keep-promise" };
        /// Whether promises and what is accepted are on disk before they are sent (§2.5).
        "persist-acceptor" persist_acceptor: bool = true, KnobKind::Rule { rule: "persist-acceptor" };
    }
}

operations! {
    pub enum Op for "proposer" {
        /// Have this value chosen, or another.
        Propose(value: Word) = "propose {value}", "propose A";
    }
}

/// A value accepted in a ballot. The higher ballot is the greater vote.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Vote {
    pub ballot: u64,
    pub value: Word,
}

impl Vote {
    fn text(&self) -> String {
        format!("{}: {}", self.ballot, self.value)
    }
}

/// A `Promise` tells what the acceptor has accepted last. That an acceptor has promised a higher ballot it need not
/// say: `Rejected` is an optimization (§2.2).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Prepare { ballot: u64 },
    Promise { ballot: u64, accepted: Option<Vote> },
    Accept(Vote),
    Accepted(Vote),
    Rejected { ballot: u64, promised: u64 },
    Chosen { value: Word },
}

/// A proposer has heard of nothing chosen.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Retry,
}

/// What a node keeps through a crash (§2.5): a proposer the highest ballot that it has begun, so that it never begins it
/// again.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Durable {
    Acceptor { promised: u64, accepted: Option<Vote> },
    Proposer { ballot: u64 },
}

/// The memory of the system.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Acceptor {
    /// The highest ballot that it has promised or accepted; 0 is none. On disk.
    pub promised: u64,
    /// What it has accepted last. On disk.
    pub accepted: Option<Vote>,
    /// What it has told the learners that it accepted: that which has reached its disk.
    pub announced: Option<Vote>,
}

impl Acceptor {
    fn boot(saved: Option<Durable>, cx: &mut Ctx<'_>) -> Acceptor {
        match saved {
            Some(Durable::Acceptor { promised, accepted }) => {
                cx.because(RECOVER);
                Acceptor { promised, announced: accepted.clone(), accepted }
            }
            _ => {
                cx.because(START);
                Acceptor::default()
            }
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Prepare { ballot } => self.on_prepare(from, ballot, cx),
            Msg::Accept(vote) => self.on_accept(from, vote, cx),
            _ => cx.because(NOT_ADDRESSED),
        }
    }

    /// What it has to remember goes to stable storage before it answers (§2.5).
    fn save(&mut self, cx: &mut Ctx<'_>) {
        if cx.params().persist_acceptor {
            let (promised, accepted) = (self.promised, self.accepted.clone());
            cx.persist(Durable::Acceptor { promised, accepted });
        } else {
            self.announced.clone_from(&self.accepted);
        }
    }

    /// A ballot that is promised already is promised again: the first answer may be lost.
    fn on_prepare(&mut self, from: NodeId, ballot: u64, cx: &mut Ctx<'_>) {
        if ballot < self.promised {
            cx.because(REFUSE_PROMISE);
            return self.reject(from, ballot, cx);
        }
        cx.because(PROMISE);
        self.promised = ballot;
        self.save(cx);
        cx.send(from, Msg::Promise { ballot, accepted: self.accepted.clone() });
    }

    fn on_accept(&mut self, from: NodeId, vote: Vote, cx: &mut Ctx<'_>) {
        let another = self.accepted.as_ref().is_some_and(|first| first.value != vote.value);
        if another && !cx.params().two_phases {
            cx.because(KEEP_FIRST);
            return self.reject(from, vote.ballot, cx);
        }
        let promised_higher = vote.ballot < self.promised;
        if promised_higher && cx.params().keep_promise {
            cx.because(KEEP_PROMISE);
            return self.reject(from, vote.ballot, cx);
        }
        cx.because(if promised_higher { BREAK_PROMISE } else { ACCEPT });
        self.promised = self.promised.max(vote.ballot);
        self.accepted = Some(vote.clone());
        self.save(cx);
        if cx.params().announce {
            for learner in cx.cast().of_role("learner") {
                cx.send(learner, Msg::Accepted(vote.clone()));
            }
        }
    }

    fn reject(&self, from: NodeId, ballot: u64, cx: &mut Ctx<'_>) {
        if cx.params().reject {
            cx.send(from, Msg::Rejected { ballot, promised: self.promised });
        }
    }
}

const RETRY: Purpose = Purpose::new("paxos retry");

/// How far a proposer has come in its ballot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Phase {
    #[default]
    Idle,
    /// Phase 1: waits for promises.
    Preparing,
    /// Phase 2: has proposed a value.
    Proposing,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Proposer {
    /// Its number, from 1. Its ballots are those that leave this remainder, so that no other has them.
    pub number: u64,
    /// The value that it would like to have chosen.
    pub wish: Option<Word>,
    /// The operations that wait for an answer.
    pub waiting: Vec<OpId>,
    /// Its ballot; 0 is none. On disk before it is said.
    pub ballot: u64,
    /// The highest ballot that it has heard of.
    pub heard: u64,
    pub phase: Phase,
    /// Who has promised, and what each has accepted last.
    pub promises: SortedMap<NodeId, Option<Vote>>,
    /// What it has proposed in its ballot.
    pub proposal: Option<Word>,
    /// What it knows to be chosen.
    pub chosen: Option<Word>,
}

impl Proposer {
    fn boot(saved: Option<Durable>, cx: &mut Ctx<'_>) -> Proposer {
        // Proposers are the first of the clients.
        let number = cx.cast().rank(cx.me()) as u64 + 1;
        let mut proposer = Proposer { number, ..Proposer::default() };
        if let Some(Durable::Proposer { ballot }) = saved {
            cx.because(RECOVER_PROPOSER);
            proposer.ballot = ballot;
            proposer.heard = ballot;
        }
        proposer
    }

    fn on_request(&mut self, id: OpId, Op::Propose(value): Op, cx: &mut Ctx<'_>) {
        if let Some(chosen) = &self.chosen {
            cx.because(KNOWN_ALREADY);
            cx.reply(id, Answer::Done(chosen.clone()));
            return;
        }
        self.waiting.push(id);
        if self.wish.is_some() {
            return cx.because(WAIT_TURN);
        }
        self.wish = Some(value);
        cx.because(PREPARE);
        self.prepare(cx);
    }

    /// Its lowest ballot above all that it has heard of. "The different proposers choose their numbers from
    /// disjoint sets of numbers" (§2.5).
    fn prepare(&mut self, cx: &mut Ctx<'_>) {
        let (every, highest) = (cx.params().proposers, self.heard.max(self.ballot));
        let mut ballot = highest / every * every + self.number;
        if ballot <= highest {
            ballot += every;
        }
        self.ballot = ballot;
        self.heard = ballot;
        self.phase = Phase::Preparing;
        self.promises.clear();
        self.proposal = None;
        cx.persist(Durable::Proposer { ballot });
        if cx.params().two_phases {
            cx.broadcast(&Msg::Prepare { ballot });
        } else {
            cx.because(PROPOSE_AT_ONCE);
            self.propose(self.wish.clone(), cx);
        }
        let (low, high) = (cx.params().retry_min.0, cx.params().retry_max.0);
        let wait = cx.pick(RETRY, low, high.max(low));
        cx.arm(Timer::Retry, Span(wait));
    }

    fn on_retry(&mut self, cx: &mut Ctx<'_>) {
        // A timer that ran out while the node stood still comes after what has arrived before it.
        if self.chosen.is_some() {
            return cx.because(KNOWN_ALREADY);
        }
        cx.because(PREPARE_AGAIN);
        self.prepare(cx);
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Promise { ballot, accepted } => self.on_promise(from, ballot, accepted, cx),
            Msg::Rejected { ballot, promised } => self.on_rejected(ballot, promised, cx),
            Msg::Chosen { value } => self.on_chosen(&value, cx),
            _ => cx.because(NOT_ADDRESSED),
        }
    }

    fn on_promise(&mut self, from: NodeId, ballot: u64, accepted: Option<Vote>, cx: &mut Ctx<'_>) {
        if ballot != self.ballot || self.phase != Phase::Preparing {
            return cx.because(LATE_PROMISE);
        }
        self.promises.insert(from, accepted);
        if self.promises.len() < cx.majority() {
            return cx.because(COUNT_PROMISE);
        }
        let highest = self.promises.values().flatten().max();
        let value = match highest {
            Some(_) if !cx.params().adopt_highest => {
                cx.because(IGNORE_ACCEPTED);
                self.wish.clone()
            }
            Some(vote) => {
                cx.because(ADOPT_HIGHEST);
                Some(vote.value.clone())
            }
            None => {
                cx.because(PROPOSE_OWN);
                self.wish.clone()
            }
        };
        self.propose(value, cx);
    }

    fn propose(&mut self, value: Option<Word>, cx: &mut Ctx<'_>) {
        // There is a wish, or no ballot would have been begun.
        let Some(value) = value else { return };
        self.phase = Phase::Proposing;
        self.proposal = Some(value.clone());
        cx.broadcast(&Msg::Accept(Vote { ballot: self.ballot, value }));
    }

    /// The next ballot begins when the timer fires: two proposers that outbid each other at once would
    /// never get anything chosen (§2.4).
    fn on_rejected(&mut self, ballot: u64, promised: u64, cx: &mut Ctx<'_>) {
        self.heard = self.heard.max(promised);
        if ballot != self.ballot || self.phase == Phase::Idle {
            return cx.because(LATE_REFUSAL);
        }
        cx.because(ABANDON);
        self.phase = Phase::Idle;
        self.promises.clear();
    }

    fn on_chosen(&mut self, value: &Word, cx: &mut Ctx<'_>) {
        cx.because(HEAR_CHOSEN);
        cx.disarm(Timer::Retry);
        self.chosen = Some(value.clone());
        for op in std::mem::take(&mut self.waiting) {
            cx.reply(op, Answer::Done(value.clone()));
        }
    }

    fn summary(&self, cast: &Cast) -> NodeSummary {
        let role = match (&self.chosen, self.phase) {
            (Some(_), _) => "informed",
            (None, Phase::Idle) => "idle",
            (None, Phase::Preparing) => "preparing",
            (None, Phase::Proposing) => "proposing",
        };
        // One look until it knows the end: a proposer stays who it is from phase to phase.
        let hue = if self.chosen.is_some() { Hue::Green } else { Hue::Amber };
        let values = [("chosen", &self.chosen), ("proposes", &self.proposal), ("wishes", &self.wish)];
        let value = values.into_iter().find_map(|(label, value)| Some(Cell::new(label, value.as_ref()?)));
        let promises = format!("{}/{}", self.promises.len(), cast.majority());
        let promises = (self.phase == Phase::Preparing).then(|| Cell::new("promises", promises));
        // What the promises tell, and who told it: the acceptor that its majority shares with another.
        let told = self.promises.iter().filter_map(|(from, told)| Some((told.as_ref()?, from)));
        let heard = told.max().filter(|_| self.chosen.is_none() && self.phase != Phase::Idle);
        let heard =
            heard.map(|(vote, from)| Cell::new("heard", format!("{} ({})", vote.text(), cast.name(*from))));
        let summary = NodeSummary::new(role, Shape::Square, hue).epoch("ballot", self.ballot).arc("retry");
        summary.cells(value).cells(promises).cells(heard)
    }
}

/// It needs no disk: what is chosen can always be learned again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Learner {
    /// The highest vote of each acceptor that it has heard of.
    pub accepted: SortedMap<NodeId, Vote>,
    /// The chosen value. Two of them only with a rule switched off.
    pub learned: Vec<Word>,
}

impl Learner {
    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        let Msg::Accepted(vote) = msg else { return cx.because(NOT_ADDRESSED) };
        let higher = self.accepted.get(&from).is_none_or(|known| known.ballot < vote.ballot);
        if higher {
            self.accepted.insert(from, vote.clone());
        }
        let votes = self.accepted.values().filter(|other| **other == vote).count();
        if votes < cx.majority() {
            return cx.because(COUNT_ACCEPTED);
        }
        cx.because(LEARN);
        if !self.learned.contains(&vote.value) {
            self.learned.push(vote.value.clone());
        }
        // Also when it is known already: a proposer that asks again has not heard it.
        for proposer in cx.cast().of_role("proposer") {
            cx.send(proposer, Msg::Chosen { value: vote.value.clone() });
        }
    }
}

/// The history of a run as far as the properties need it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Witness {
    pub wishes: SortedSet<Word>,
    /// The ballots that were begun.
    pub ballots: SortedSet<u64>,
    /// What was proposed in each ballot, and by whom.
    pub proposals: SortedMap<u64, (Word, NodeId)>,
    /// Which acceptors have said that they accepted a vote. From what is **sent**: a value is chosen as
    /// soon as a majority has, whether or not anybody learns it.
    pub votes: SortedMap<Vote, SortedSet<NodeId>>,
    /// What each learner has learned, in order.
    pub learned: SortedMap<NodeId, Vec<Word>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Paxos {
    Acceptor(Acceptor),
    Proposer(Proposer),
    Learner(Learner),
}

renamed!(nameless Durable, Acceptor, Vote, Msg, Timer, Op, Phase);
renamed!(struct Proposer { number, wish, waiting, ballot, heard, phase, promises, proposal, chosen });
renamed!(struct Learner { accepted, learned });
renamed!(
    enum Paxos {
        Acceptor(acceptor),
        Proposer(proposer),
        Learner(learner),
    }
);
renamed!(struct Witness { wishes, ballots, proposals, votes, learned });

type Ctx<'a> = Cx<'a, Paxos>;

/// What a liar makes up.
const FORGED: &str = "forged";

impl Protocol for Paxos {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<Word>;
    type Durable = Durable;
    type Witness = Witness;
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "paxos",
        name: "Paxos, one decree",
        claim: "At most one of the proposed values is ever chosen, whatever is lost, late or crashed.",
        source: "Leslie Lamport: Paxos Made Simple. ACM SIGACT News 32(4), 2001, §2. Leslie Lamport: The Part-Time \
                 Parliament. ACM TOCS 16(2), 1998.",
        servers: 3,
        rules: RULES,
    };

    /// Acceptors are interchangeable; proposers differ in their ballots. What is witnessed are sets, or belongs to one
    /// node or to one ballot, which is one proposer's.
    const SEARCH: SearchHints<Self> = SearchHints {
        interchangeable: Some(|cast, _| cast.of_role("acceptor").collect()),
        hash_renamed: |piece, names, state| piece.renamed(names, state),
        witness_commutes: true,
        ..SearchHints::NONE
    };

    /// Paxos tolerates acceptors that stop, not acceptors that lie ("non-Byzantine", §2.1): with one liar among three,
    /// two values can be chosen.
    const LIES: &'static [Lie<Self>] = &[
        Lie {
            id: "forget-promises",
            sentence: "promises every ballot, and says that it has accepted nothing",
            role: "acceptor",
            tell: |msg, _, _| match *msg {
                Msg::Promise { ballot, .. } | Msg::Rejected { ballot, .. } => {
                    Some(Msg::Promise { ballot, accepted: None })
                }
                _ => None,
            },
        },
        Lie {
            id: "invent-vote",
            sentence: "says that in the ballot before it accepted a value that nobody proposed",
            role: "acceptor",
            tell: |msg, _, _| match *msg {
                Msg::Promise { ballot, .. } => {
                    let vote = Vote { ballot: ballot.saturating_sub(1), value: FORGED.into() };
                    Some(Msg::Promise { ballot, accepted: Some(vote) })
                }
                _ => None,
            },
        },
        Lie {
            id: "two-faced",
            sentence: "tells the first learner, and every second one after it, that it has accepted another value",
            role: "acceptor",
            tell: |msg, to, cast| match msg {
                Msg::Accepted(vote) if cast.of_role("learner").step_by(2).any(|fooled| fooled == to) => {
                    Some(Msg::Accepted(Vote { ballot: vote.ballot, value: FORGED.into() }))
                }
                _ => None,
            },
        },
    ];

    fn cast(knobs: &Knobs, acceptors: usize) -> Cast {
        Cast::default()
            .many("A", acceptors, "acceptor")
            .clients_as("P", knobs.proposers as usize, "proposer")
            .clients_as("L", knobs.learners as usize, "learner")
    }

    /// Nodes of different roles reach each other.
    fn linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        cast.role(from) != cast.role(to)
    }

    fn boot(saved: Option<Durable>, cx: &mut Ctx<'_>) -> Self {
        match cx.role() {
            "acceptor" => Self::Acceptor(Acceptor::boot(saved, cx)),
            "proposer" => Self::Proposer(Proposer::boot(saved, cx)),
            _ => Self::Learner(Learner::default()),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match self {
            Self::Acceptor(acceptor) => acceptor.on_message(from, msg, cx),
            Self::Proposer(proposer) => proposer.on_message(from, msg, cx),
            Self::Learner(learner) => learner.on_message(from, msg, cx),
        }
    }

    fn on_timer(&mut self, Timer::Retry: Timer, cx: &mut Ctx<'_>) {
        if let Self::Proposer(proposer) = self {
            proposer.on_retry(cx);
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if let Self::Proposer(proposer) = self {
            proposer.on_request(id, op, cx);
        }
    }

    fn on_saved(&mut self, saved: &Durable, _: &mut Ctx<'_>) {
        if let (Self::Acceptor(acceptor), Durable::Acceptor { accepted, .. }) = (self, saved) {
            acceptor.announced.clone_from(accepted);
        }
    }

    fn witness(&self, me: NodeId, seen: &mut Rc<Witness>) {
        match self {
            Self::Acceptor(Acceptor { announced, .. }) => {
                if let Some(vote) = announced
                    && !seen.votes.get(vote).is_some_and(|by| by.contains(&me))
                {
                    Rc::make_mut(seen).votes.entry(vote.clone()).or_default().insert(me);
                }
            }
            Self::Proposer(Proposer { wish, ballot, proposal, .. }) => {
                if let Some(wish) = wish
                    && !seen.wishes.contains(wish)
                {
                    Rc::make_mut(seen).wishes.insert(wish.clone());
                }
                if *ballot > 0 && !seen.ballots.contains(ballot) {
                    Rc::make_mut(seen).ballots.insert(*ballot);
                }
                if let Some(value) = proposal
                    && !seen.proposals.contains_key(ballot)
                {
                    Rc::make_mut(seen).proposals.insert(*ballot, (value.clone(), me));
                }
            }
            Self::Learner(Learner { learned, .. }) => {
                for value in learned {
                    if !seen.learned.get(&me).is_some_and(|known| known.contains(value)) {
                        Rc::make_mut(seen).learned.entry(me).or_default().push(value.clone());
                    }
                }
            }
        }
    }

    fn epoch(msg: &Msg) -> Option<u64> {
        match msg {
            Msg::Prepare { ballot } | Msg::Promise { ballot, .. } | Msg::Rejected { ballot, .. } => {
                Some(*ballot)
            }
            Msg::Accept(vote) | Msg::Accepted(vote) => Some(vote.ballot),
            Msg::Chosen { .. } => None,
        }
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast) -> NodeSummary {
        match self {
            Self::Acceptor(Acceptor { promised, accepted, .. }) => {
                // Whose ballot a promise belongs to: the first proposer has 1, the second 2, and so on, over and over.
                let kept = promised.checked_sub(1).filter(|_| knobs.two_phases && knobs.keep_promise);
                let to =
                    kept.and_then(|last| cast.of_role("proposer").nth((last % knobs.proposers) as usize));
                let to = to.map(|proposer| Cell::new("to", cast.name(proposer)));
                let card = |vote: &Vote| Card::new(vote.text()).full(&vote.value);
                let accepted = Cell::row("accepted", accepted.iter().map(card));
                let summary = NodeSummary::new("acceptor", Shape::Cylinder, Hue::Sky);
                summary.epoch("promised", *promised).cells(to).cells([accepted])
            }
            Self::Proposer(proposer) => proposer.summary(cast),
            Self::Learner(Learner { learned, .. }) => {
                let hue = if learned.is_empty() { Hue::Grey } else { Hue::Green };
                let learned = Cell::row("chosen", learned.iter().map(|value| Card::new(value).firm(true)));
                NodeSummary::new("learner", Shape::Square, hue).cells([learned])
            }
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Prepare { ballot } => MessageLabel::new("prepare", ballot, Hue::Violet),
            Msg::Promise { ballot, accepted: None } => {
                MessageLabel::new("promise", format!("{ballot}, nothing accepted"), Hue::Violet).reply()
            }
            Msg::Promise { ballot, accepted: Some(vote) } => {
                let text = format!("{ballot}, accepted {}", vote.text());
                MessageLabel::new("promise and tell", text, Hue::Violet).reply()
            }
            Msg::Accept(vote) => MessageLabel::new("accept", vote.text(), Hue::Amber),
            Msg::Accepted(vote) => MessageLabel::new("accepted", vote.text(), Hue::Teal).reply(),
            Msg::Rejected { promised, .. } => {
                MessageLabel::new("reject", format!("promised {promised}"), Hue::Red).reply()
            }
            Msg::Chosen { value } => MessageLabel::new("chosen", value, Hue::Green),
        }
    }

    fn properties() -> Vec<Property<Self>> {
        vec![
            Property::always(
                "agreement",
                "Only one value is ever chosen",
                "Paxos Made Simple §2.1",
                agreement,
            )
            .is("K5"),
            Property::always(
                "validity",
                "Only a value that somebody wished for is chosen",
                "Paxos Made Simple §2.1",
                |global| match chosen(global).find(|(vote, _)| !global.witness.wishes.contains(&vote.value)) {
                    None => Ok(()),
                    Some((vote, by)) => {
                        broken(format!("{} was chosen, and nobody wished for it", vote.value), &by)
                    }
                },
            )
            .is("K5"),
            Property::always(
                "learned-is-chosen",
                "A learner learns a value only when it has been chosen, and never a second one",
                "Paxos Made Simple §2.1",
                learned_is_chosen,
            )
            .is("K5"),
            Property::always(
                "chosen-value-stays",
                "Once a value is chosen, every proposal of a higher ballot has that value",
                "Paxos Made Simple §2.2, P2b",
                chosen_value_stays,
            )
            .is("K5"),
            Property::always(
                "p2c",
                "Behind each proposal stands a majority that had accepted nothing of a lower ballot, or whose \
                 highest such ballot had the same value",
                "Paxos Made Simple §2.2, P2c",
                p2c,
            ),
            Property::eventually(
                "learned",
                "Every learner that is up has learned a value",
                "Paxos Made Simple §2.4",
                learned,
            ),
            Property::sometimes(
                "chosen",
                "A majority of acceptors has accepted one value in one ballot",
                "Paxos Made Simple §2.1",
                |global| match chosen(global).next() {
                    Some(_) => Ok(()),
                    None => broken("no majority has accepted the same value in one ballot", &[]),
                },
            ),
            Property::sometimes(
                "duel",
                "Four ballots have been begun, and nothing is chosen",
                "Paxos Made Simple §2.4",
                duel,
            ),
        ]
    }
}

type Global<'a> = GlobalState<'a, Paxos>;

/// The votes that a majority of acceptors has sent, lowest ballot first.
fn chosen<'w>(global: &Global<'w>) -> impl Iterator<Item = (&'w Vote, Vec<NodeId>)> + use<'w> {
    let majority = global.cast.majority();
    let votes = global.witness.votes.iter().filter(move |(_, by)| by.len() >= majority);
    votes.map(|(vote, by)| (vote, by.iter().copied().collect()))
}

fn names(global: &Global<'_>, nodes: &[NodeId]) -> String {
    nodes.iter().map(|&node| global.name(node)).collect::<Vec<_>>().join(" and ")
}

fn agreement(global: &Global<'_>) -> Verdict {
    let mut all = chosen(global);
    let Some((first, by)) = all.next() else { return Ok(()) };
    let Some((other, then)) = all.find(|(other, _)| other.value != first.value) else { return Ok(()) };
    let why = format!(
        "{} was chosen in ballot {} by {}, and {} in ballot {} by {}",
        first.value,
        first.ballot,
        names(global, &by),
        other.value,
        other.ballot,
        names(global, &then)
    );
    let mut nodes = by;
    nodes.extend(then);
    sort(&mut nodes);
    nodes.dedup();
    broken(why, &nodes)
}

fn learned_is_chosen(global: &Global<'_>) -> Verdict {
    for (&learner, values) in &global.witness.learned {
        if let [first, second, ..] = &values[..] {
            return broken(format!("{} learned {first} and then {second}", global.name(learner)), &[learner]);
        }
        let known = |value: &Word| chosen(global).any(|(vote, _)| vote.value == *value);
        if let Some(value) = values.iter().find(|value| !known(value)) {
            let why = format!("{} learned {value}, which was never chosen", global.name(learner));
            return broken(why, &[learner]);
        }
    }
    Ok(())
}

fn chosen_value_stays(global: &Global<'_>) -> Verdict {
    for (vote, mut by) in chosen(global) {
        let later = global.witness.proposals.range(vote.ballot + 1..);
        if let Some((ballot, (value, proposer))) = later.into_iter().find(|(_, (v, _))| *v != vote.value) {
            let why = format!(
                "{} was chosen in ballot {}, and {} proposed {value} in ballot {ballot}",
                vote.value,
                vote.ballot,
                global.name(*proposer)
            );
            by.push(*proposer);
            return broken(why, &by);
        }
    }
    Ok(())
}

/// By what acceptors have said that they accepted, whenever they did: with every rule on, a majority that
/// has promised a ballot accepts nothing lower any more.
fn p2c(global: &Global<'_>) -> Verdict {
    let majority = global.cast.majority();
    for (&ballot, (value, proposer)) in &global.witness.proposals {
        // The highest vote below the ballot, acceptor by acceptor.
        let last = |acceptor: NodeId| {
            let below = global
                .witness
                .votes
                .iter()
                .filter(|(vote, by)| vote.ballot < ballot && by.contains(&acceptor));
            below.map(|(vote, _)| vote).next_back()
        };
        let all: Vec<(NodeId, Option<&Vote>)> =
            global.cast.of_role("acceptor").map(|acceptor| (acceptor, last(acceptor))).collect();
        // The majority may be any that had accepted nothing above a vote for this value, or nothing at all.
        let own = all.iter().filter_map(|(_, vote)| *vote).filter(|vote| vote.value == *value);
        let tops = own.map(|vote| vote.ballot).chain([0]);
        let stands = |top: u64| {
            all.iter().filter(|(_, vote)| vote.is_none_or(|vote| vote.ballot <= top)).count() >= majority
        };
        if tops.into_iter().any(stands) {
            continue;
        }
        let other = all.iter().filter_map(|&(acceptor, vote)| Some((acceptor, vote?)));
        let Some((acceptor, vote)) = other.max_by_key(|(_, vote)| vote.ballot) else { continue };
        let why = format!(
            "{} proposed {value} in ballot {ballot}, although {} has accepted {} in ballot {} and no majority \
             allows it",
            global.name(*proposer),
            global.name(acceptor),
            vote.value,
            vote.ballot
        );
        return broken(why, &[acceptor, *proposer]);
    }
    Ok(())
}

fn learned(global: &Global<'_>) -> Verdict {
    let waits = |node: &Paxos| matches!(node, Paxos::Learner(learner) if learner.learned.is_empty());
    match global.up().find(|(_, node)| waits(node)) {
        None => Ok(()),
        Some((id, _)) => broken(format!("{} has learned nothing", global.name(id)), &[id]),
    }
}

fn duel(global: &Global<'_>) -> Verdict {
    let begun = global.witness.ballots.len();
    if begun >= 4 && chosen(global).next().is_none() {
        return Ok(());
    }
    let active = |node: &Paxos| matches!(node, Paxos::Proposer(proposer) if proposer.phase != Phase::Idle);
    let nodes: Vec<NodeId> = global.up().filter(|(_, node)| active(node)).map(|(id, _)| id).collect();
    let why = match chosen(global).next() {
        Some((vote, _)) => format!("{} is chosen", vote.value),
        None => format!("{begun} ballots have been begun"),
    };
    broken(why, &nodes)
}
