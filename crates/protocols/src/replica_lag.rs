//! One replica takes the writes, the others follow it some time later, and everybody reads from the nearest.
//!
//! A write is answered before the others have it, so that it is quick. Whoever reads elsewhere meanwhile misses it,
//! also the one who wrote it. A client that says what it has seen can be kept from that: a replica that lacks it waits,
//! or sends the client to the primary (Terry et al., *Session Guarantees for Weakly Consistent Replicated Data*, PDIS
//! 1994). If the primary is lost, another one is made primary by hand, and what only the first had is lost with it.

use faultline_model::prelude::*;
use faultline_model::{OpRecord, sort};

use crate::register::heard;

rules! {
    clients "Terry et al. 1994 §2";
    SAVE = "save", "notes the write, answers, and tells the others later", "Vogels 2008, asynchronous replication";
    SAVE_FIRST = "save-first", "notes the write, and answers when enough others have it", "Vogels 2008, W > 1";
    SHIP = "ship", "tells the others what it has noted", "Vogels 2008";
    FOLLOW = "follow", "notes what the primary has, and says so", "Vogels 2008";
    ENOUGH = "enough", "hears that enough others have it: answers", "Vogels 2008, W > 1";
    COUNT = "count", "hears that another replica has it", "Vogels 2008";
    READ = "read", "answers with what it has", "Terry et al. 1994 §2";
    WAIT = "wait", "lacks what this client has seen, and waits for it", "Terry et al. 1994 §4.1";
    REDIRECT = "redirect", "lacks what this client has seen, and passes the question on to the primary", "Terry et al. 1994 §4.1";
    MISSES = "misses", "misses something before that, and asks for all", "Vogels 2008";
    TELL_ALL = "tell-all", "is the primary, and tells all that it has", "Vogels 2008";
    PROMOTE = "promote", "is the primary from now on: what it lacks is lost", "Vogels 2008";
    ADOPT = "adopt", "follows another primary, and drops what that one lacks", "Vogels 2008";
    LEARN = "learn", "hears who is the primary", "Vogels 2008";
    LATE = "late", "ignores what is over, or not meant for it", "Vogels 2008";
}

choice! {
    pub enum Behind { Answer = "answer", Wait = "wait", Redirect = "redirect", }
}

params! {
    pub struct Knobs {
        /// How long the primary keeps a write to itself before it tells the others.
        "lag" lag: Span = Span::secs(2), KnobKind::span(Span::ZERO, Span::secs(3_600));
        /// How many others must have a write before it is answered; they are told at once.
        "synchronous" synchronous: u64 = 0, KnobKind::count(0, 8);
        /// What a replica does that lacks what its client has seen: answer all the same, wait, or ask the primary.
        "behind" behind: Behind = Behind::Answer, KnobKind::Choice { options: Behind::WORDS };
        /// How long a client waits before it asks again.
        "patience" patience: Span = Span::secs(10), KnobKind::span(Span::millis(1), Span::secs(3_600));
        /// How many clients there are.
        "clients" clients: u64 = 1, KnobKind::count(0, 32);
    }
}

operations! {
    pub enum Op for "client" {
        Write(key: Word, value: Word) = "write {key}={value}", "write x=red";
        Read(key: Word, at: Word) = "read {key} at {at}", "read x at S2";
        /// Makes another replica the primary.
        Promote(at: Word) = "promote {at}", "promote S2", "Promote";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Write {
    pub client: NodeId,
    pub op: OpId,
    pub key: Word,
    pub value: Word,
}

/// Numbers are those of writes, from 1.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Write(Write),
    /// A question, whose it is, and how many writes that client has seen.
    Read(NodeId, OpId, Word, u64),
    Answer(OpId, Version),
    Copy(u64, Write),
    Has(u64),
    Promote(OpId),
    /// What is there?
    Catchup,
    /// How often there was a new primary, and all that this one has.
    All(u64, Vec<Write>),
    AskMe,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Ship(u64),
    Patience(OpId),
}

/// A read that waits until the replica has what its client has seen.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Waiting {
    pub client: NodeId,
    pub op: OpId,
    pub key: Word,
    pub seen: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Replica {
    pub epoch: u64,
    /// Whom it follows; `None` for the primary itself.
    pub follows: Option<NodeId>,
    pub writes: Vec<Write>,
    /// How many writes each other replica is known to have.
    pub known: SortedMap<NodeId, u64>,
    /// How many writes have been answered.
    pub answered: u64,
    pub waiting: Vec<Waiting>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Client {
    pub calls: Calls<Op>,
    pub primary: NodeId,
    /// The latest write that it has made or read.
    pub seen: u64,
    /// What it was told last.
    pub told: Option<Word>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum ReplicaLag {
    Replica(Replica),
    Client(Client),
}

/// How often there was a new primary, whom it follows, and its writes.
type Saved = (u64, Option<NodeId>, Vec<Write>);
type Ctx<'a> = Cx<'a, ReplicaLag>;

const ASKING: Asking<ReplicaLag> =
    Asking { unknown: Answer::Unknown, timer: Timer::Patience, patience: |knobs| (knobs.patience, 3) };

fn first(cast: &Cast) -> NodeId {
    cast.of_role("replica").next().unwrap_or(NodeId(0))
}

impl Replica {
    fn last(&self) -> u64 {
        self.writes.len() as u64
    }

    fn save(&self, cx: &mut Ctx<'_>) {
        cx.persist((self.epoch, self.follows, self.writes.clone()));
    }

    fn on_write(&mut self, write: Write, cx: &mut Ctx<'_>) {
        if self.follows.is_some() {
            return cx.because(LATE);
        }
        if let Some(place) = self.writes.iter().position(|known| known.op == write.op) {
            let number = place as u64 + 1;
            if number <= self.answered {
                cx.send(write.client, Msg::Answer(write.op, Version::written(number)));
            }
            return cx.because(LATE);
        }
        self.writes.push(write.clone());
        self.save(cx);
        let (number, &Knobs { lag, synchronous, .. }) = (self.last(), cx.params());
        let at_once = if lag == Span::ZERO { usize::MAX } else { synchronous as usize };
        cx.peers().take(at_once).for_each(|peer| cx.send(peer, Msg::Copy(number, write.clone())));
        if at_once < cx.peers().count() {
            cx.arm(Timer::Ship(number), lag);
        }
        self.answer_writes(cx);
        cx.because(if synchronous == 0 { SAVE } else { SAVE_FIRST });
    }

    /// Answers the writes that enough others have.
    fn answer_writes(&mut self, cx: &mut Ctx<'_>) {
        let mut known: Vec<u64> =
            cx.peers().map(|peer| self.known.get(&peer).copied().unwrap_or(0)).collect();
        sort(&mut known);
        let needed = (cx.params().synchronous as usize).min(known.len());
        let enough = if needed == 0 { self.last() } else { known[known.len() - needed] };
        for number in self.answered + 1..=enough {
            let Write { client, op, .. } = self.writes[number as usize - 1];
            cx.send(client, Msg::Answer(op, Version::written(number)));
        }
        self.answered = self.answered.max(enough);
    }

    fn on_copy(&mut self, from: NodeId, number: u64, write: Write, cx: &mut Ctx<'_>) {
        if self.follows != Some(from) {
            return cx.because(LATE);
        }
        if number > self.last() + 1 {
            return cx.send_by(MISSES, from, Msg::Catchup);
        }
        if number > self.last() {
            self.writes.push(write);
            self.save(cx);
        }
        cx.send(from, Msg::Has(self.last()));
        self.answer_reads(cx);
        cx.because(FOLLOW);
    }

    fn on_read(&mut self, read: Waiting, cx: &mut Ctx<'_>) {
        let lacks = read.seen > self.last();
        match (cx.params().behind, self.follows) {
            (Behind::Wait, Some(_)) if lacks => {
                self.waiting.push(read);
                cx.because(WAIT);
            }
            (Behind::Redirect, Some(primary)) if lacks => {
                cx.send_by(REDIRECT, primary, Msg::Read(read.client, read.op, read.key, read.seen));
            }
            _ => {
                self.answer_read(&read, cx);
                cx.because(READ);
            }
        }
    }

    fn answer_read(&self, read: &Waiting, cx: &mut Ctx<'_>) {
        let found = self.writes.iter().rposition(|write| write.key == read.key);
        let version =
            found.map_or_else(Version::none, |at| Version::new(at as u64 + 1, self.writes[at].value.clone()));
        cx.send(read.client, Msg::Answer(read.op, version));
    }

    /// Answers the reads that had to wait for what has come.
    fn answer_reads(&mut self, cx: &mut Ctx<'_>) {
        let last = self.last();
        let all = std::mem::take(&mut self.waiting);
        let (ready, waiting): (Vec<Waiting>, Vec<Waiting>) =
            all.into_iter().partition(|read| read.seen <= last);
        self.waiting = waiting;
        ready.iter().for_each(|read| self.answer_read(read, cx));
    }

    fn on_promote(&mut self, cx: &mut Ctx<'_>) {
        self.epoch += 1;
        self.follows = None;
        self.answered = self.last();
        self.known.clear();
        self.save(cx);
        cx.broadcast(&Msg::All(self.epoch, self.writes.clone()));
        cx.cast().of_role("client").for_each(|client| cx.send(client, Msg::AskMe));
        cx.because(PROMOTE);
    }

    fn on_all(&mut self, from: NodeId, epoch: u64, writes: Vec<Write>, cx: &mut Ctx<'_>) {
        if epoch < self.epoch || epoch == self.epoch && writes.len() < self.writes.len() {
            return cx.because(LATE);
        }
        (self.epoch, self.follows, self.writes) = (epoch, Some(from), writes);
        self.save(cx);
        cx.send(from, Msg::Has(self.last()));
        self.answer_reads(cx);
        cx.because(ADOPT);
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Write(write) => self.on_write(write, cx),
            Msg::Read(client, op, key, seen) => self.on_read(Waiting { client, op, key, seen }, cx),
            Msg::Copy(number, write) => self.on_copy(from, number, write, cx),
            Msg::Has(number) if self.follows.is_none() => {
                let (before, known) = (self.answered, self.known.entry(from).or_default());
                *known = number.max(*known);
                self.answer_writes(cx);
                cx.because(if self.answered > before { ENOUGH } else { COUNT });
            }
            Msg::Promote(op) => {
                self.on_promote(cx);
                cx.send(from, Msg::Answer(op, Version::new(self.last(), "done".into())));
            }
            Msg::Catchup if self.follows.is_none() => {
                cx.send_by(TELL_ALL, from, Msg::All(self.epoch, self.writes.clone()));
            }
            Msg::All(epoch, writes) => self.on_all(from, epoch, writes, cx),
            _ => cx.because(LATE),
        }
    }

    fn summary(&self) -> NodeSummary {
        let (role, shape, hue) = match self.follows {
            None => ("primary", Shape::Ringed, Hue::Amber),
            Some(_) => ("replica", Shape::Cylinder, Hue::Teal),
        };
        let is_latest =
            |&(at, write): &(usize, &Write)| !self.writes[at + 1..].iter().any(|it| it.key == write.key);
        let latest = self.writes.iter().enumerate().filter(is_latest);
        let key = |write: &Write| {
            let only = self.writes.iter().all(|it| it.key == write.key);
            if only { String::new() } else { write.key.to_string() }
        };
        let cards = latest.map(|(_, write)| Card::value(&write.value).tag(key(write)));
        let summary = NodeSummary::new(role, shape, hue).cells([Cell::row("has", cards)]);
        summary.cell("writes", self.last()).cell_if(!self.waiting.is_empty(), "waits", "for news")
    }
}

impl Client {
    fn send(primary: NodeId, seen: u64, call: &Call<Op>, cx: &mut Ctx<'_>) {
        let cast = cx.cast();
        let at = |name: &Word| cast.find(name).filter(|&node| cast.role(node) == "replica");
        let (client, op) = (cx.me(), call.id);
        match call.op.clone() {
            Op::Write(key, value) => cx.send(primary, Msg::Write(Write { client, op, key, value })),
            Op::Read(key, name) => cx.send(at(&name).unwrap_or(primary), Msg::Read(client, op, key, seen)),
            Op::Promote(name) => cx.send(at(&name).unwrap_or(primary), Msg::Promote(op)),
        }
    }

    fn on_answer(&mut self, id: OpId, found: Version, cx: &mut Ctx<'_>) {
        if let Some(call) = self.calls.0.iter().find(|call| call.id == id) {
            self.seen = self.seen.max(found.number);
            self.told = match call.op {
                Op::Read(..) => Some(found.value.clone()),
                Op::Write(..) => Some("saved".into()),
                Op::Promote(_) => None,
            };
        }
        self.calls.answered(id, found, &ASKING, cx);
    }
}

impl Protocol for ReplicaLag {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<Version>;
    type Durable = Saved;
    type Witness = ();
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "replica-lag",
        name: "Replicas that lag",
        claim: "Whoever says what it has seen is shown nothing older; what only the primary has can be lost with it.",
        source: "Terry, Demers, Petersen, Spreitzer, Theimer, Welch: Session Guarantees for Weakly Consistent \
                 Replicated Data. PDIS 1994. Vogels: Eventually Consistent. ACM Queue 6(6), 2008.",
        servers: 3,
        rules: RULES,
    };

    const SEARCH: SearchHints<ReplicaLag> =
        SearchHints { needs_real_time_order: |_| true, ..SearchHints::NONE };

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        Cast::default().many("S", servers, "replica").clients("C", knobs.clients as usize)
    }

    fn environment() -> Environment {
        Environment { fifo: true, ..Environment::default() }
    }

    fn boot(saved: Option<Saved>, cx: &mut Ctx<'_>) -> ReplicaLag {
        let primary = first(cx.cast());
        if cx.role() == "client" {
            return ReplicaLag::Client(Client { calls: Calls::default(), primary, seen: 0, told: None });
        }
        let follows = Some(primary).filter(|&it| it != cx.me());
        let Some((epoch, follows, writes)) = saved else {
            return ReplicaLag::Replica(Replica { follows, ..Replica::default() });
        };
        // Somebody else may have become the primary meanwhile.
        cx.broadcast(&Msg::Catchup);
        let answered = writes.len() as u64;
        ReplicaLag::Replica(Replica { epoch, follows, writes, answered, ..Replica::default() })
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match (self, msg) {
            (ReplicaLag::Replica(replica), msg) => replica.on_message(from, msg, cx),
            (ReplicaLag::Client(client), Msg::Answer(id, found)) => client.on_answer(id, found, cx),
            (ReplicaLag::Client(client), Msg::AskMe) => {
                cx.because(LEARN);
                client.primary = from;
            }
            _ => cx.because(LATE),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (ReplicaLag::Replica(replica), Timer::Ship(number)) if replica.follows.is_none() => {
                let write = replica.writes[number as usize - 1].clone();
                let told = cx.params().synchronous as usize;
                cx.peers().skip(told).for_each(|peer| cx.send(peer, Msg::Copy(number, write.clone())));
                cx.because(SHIP);
            }
            (ReplicaLag::Client(Client { calls, primary, seen, .. }), Timer::Patience(id)) => {
                calls.impatient(id, &ASKING, cx, |call, cx| Client::send(*primary, *seen, call, cx));
            }
            _ => cx.because(LATE),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if let ReplicaLag::Client(Client { calls, primary, seen, told }) = self {
            *told = None;
            calls.ask((id, op), &ASKING, cx, |call, cx| Client::send(*primary, *seen, call, cx));
        }
    }

    fn summary(&self, _: &Knobs, _: &Cast) -> NodeSummary {
        match self {
            ReplicaLag::Replica(replica) => replica.summary(),
            ReplicaLag::Client(Client { calls, told, .. }) => calls.summary().cells(heard(told.as_ref())),
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        let set = |write: &Write| format!("{}={}", write.key, write.value);
        match msg {
            Msg::Write(write) => MessageLabel::new("write", set(write), Hue::Amber),
            Msg::Read(_, _, key, _) => MessageLabel::new("read", key, Hue::Sky),
            Msg::Answer(_, found) => found.label(),
            Msg::Copy(_, write) => MessageLabel::new("copy", set(write), Hue::Teal),
            Msg::Has(number) => MessageLabel::new("has", number, Hue::Green).reply(),
            Msg::Promote(_) => MessageLabel::new("be the primary", "", Hue::Rose),
            Msg::Catchup => MessageLabel::new("what is there?", "", Hue::Violet),
            Msg::All(_, writes) => MessageLabel::new("all", writes.len(), Hue::Violet).reply(),
            Msg::AskMe => MessageLabel::new("ask me", "", Hue::Amber),
        }
    }

    fn properties() -> Vec<Property<ReplicaLag>> {
        vec![
            Property::always(
                "read-your-writes",
                "Nobody is shown something older than what he has written himself",
                "Terry et al. 1994 §3.1",
                |global| behind(global, |op| matches!(op, Op::Write(..)), "had written something newer"),
            )
            .is("K4"),
            Property::always(
                "monotonic-reads",
                "Nobody is shown something older than what he was shown before",
                "Terry et al. 1994 §3.2",
                |global| behind(global, |op| matches!(op, Op::Read(..)), "had read something newer"),
            )
            .is("K4"),
            Property::always(
                "saved-stays",
                "The primary has every write that was answered",
                "Vogels 2008",
                |global| {
                    let replicas = global.up().filter_map(|(id, node)| match node {
                        ReplicaLag::Replica(replica) if replica.follows.is_none() => Some((id, replica)),
                        _ => None,
                    });
                    let Some((id, primary)) = replicas.max_by_key(|(_, replica)| replica.epoch) else {
                        return Ok(());
                    };
                    let is_lost = |record: &&OpRecord<ReplicaLag>| {
                        matches!((&record.op, &record.returned), (Op::Write(..), Some((Answer::Done(_), _))))
                            && !primary.writes.iter().any(|write| write.op == record.id)
                    };
                    match global.history.iter().filter(is_lost).count() {
                        0 => Ok(()),
                        lost => broken(
                            format!("{lost} answered writes are unknown to {}", global.name(id)),
                            &[id],
                        ),
                    }
                },
            )
            .is("K16"),
        ]
    }
}

fn key(op: &Op) -> Option<&Word> {
    if let Op::Write(key, _) | Op::Read(key, _) = op { Some(key) } else { None }
}

/// Whether a client was shown something older than what another of its operations of that kind had been about, which
/// was over before it asked.
fn behind(global: &GlobalState<'_, ReplicaLag>, kind: fn(&Op) -> bool, had: &str) -> Verdict {
    let number = |record: &OpRecord<ReplicaLag>| match &record.returned {
        Some((Answer::Done(version), _)) => version.number,
        _ => 0,
    };
    let is_shown =
        |record: &&OpRecord<ReplicaLag>| matches!(record.op, Op::Read(..)) && record.returned.is_some();
    for read in global.history.iter().filter(is_shown) {
        let mut before = global.history.iter().filter(|record| {
            record.client == read.client
                && kind(&record.op)
                && key(&record.op) == key(&read.op)
                && record.returned_event.is_some_and(|event| event < read.invoked_event)
        });
        if before.any(|record| number(record) > number(read)) {
            let client = global.name(read.client);
            return broken(format!("{client} asked “{}”, and {had}", read.op), &[read.client]);
        }
    }
    Ok(())
}
