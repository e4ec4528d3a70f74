//! A shared register that quorums of replicas keep: what its protocols have in common.
//!
//! A client asks the replicas what they hold (*query*) and has them hold something later (*update*); it goes on
//! as soon as a quorum has answered. [`Judge`] decides from what clients asked and got whether all this behaves
//! like one register.

mod judge;

use std::collections::VecDeque;
use std::fmt::{self, Display};

use faultline_model::prelude::*;
use faultline_model::{Lie, Reply, RuleId, renamed};

use crate::shown::Shown;

pub use judge::{Judge, NotOne, Stale};
pub(crate) use judge::{linearizable, no_new_old_inversion, no_stale_read};

operations! {
    pub enum Op for "client" {
        Write(value: Word) = "write x={value}", "write x=red";
        Read = "read x", "read x";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Ret {
    Ok,
    /// This client does not take that operation.
    Refused,
    /// The value of x; `None` when it was never written.
    #[serde(untagged)]
    Value(Option<Word>),
}

impl Display for Ret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Ret::Ok => "ok",
            Ret::Value(value) => shown(value.as_ref()),
            Ret::Refused => "refused",
        })
    }
}

impl Reply for Ret {
    fn failed(&self) -> bool {
        *self == Ret::Refused
    }
}

/// What a client was told last, as it stands beneath it.
pub(crate) fn heard(told: Option<&Word>) -> Option<Cell> {
    told.map(|told| Cell::row("told", [Card::value(told)]))
}

/// A value for people.
pub fn shown(value: Option<&Word>) -> &str {
    value.map_or("nothing", |word| word)
}

/// Which write is later: by number, and of equal numbers by the writer's id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Stamp {
    /// Counts writes; 0 stands for the register as it was before the first.
    pub number: u64,
    pub writer: NodeId,
}

/// What a replica holds: a value, `None` before the first write, and which write it comes from.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Version {
    pub stamp: Stamp,
    pub value: Option<Word>,
}

impl Version {
    /// Its value for people; its number is drawn as a colour.
    pub fn shown(&self) -> &str {
        shown(self.value.as_ref())
    }
}

impl Default for Version {
    fn default() -> Version {
        Version { stamp: Stamp { number: 0, writer: NodeId(0) }, value: None }
    }
}

impl Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} #{}", shown(self.value.as_ref()), self.stamp.number)
    }
}

// Rules that clients and replicas name. Each protocol words them itself, first and in this order.
pub(crate) const NUMBER: RuleId = RuleId(0);
pub(crate) const ASK_FIRST: RuleId = RuleId(1);
pub(crate) const HIGHER: RuleId = RuleId(2);
pub(crate) const READ: RuleId = RuleId(3);
pub(crate) const WAIT: RuleId = RuleId(4);
pub(crate) const WRITTEN: RuleId = RuleId(5);
pub(crate) const READ_DONE: RuleId = RuleId(6);
pub(crate) const LATE: RuleId = RuleId(7);
pub(crate) const NOTHING_TO_RETRY: RuleId = RuleId(8);
pub(crate) const QUEUE: RuleId = RuleId(9);
pub(crate) const NOT_FOR_ME: RuleId = RuleId(10);
pub(crate) const ANSWER: RuleId = RuleId(11);
pub(crate) const ADOPT: RuleId = RuleId(12);
pub(crate) const KEEP: RuleId = RuleId(13);

/// What a protocol decides for its clients and replicas; the latter have the role "replica". On a client's disk
/// is the stamp of its last write.
pub(crate) trait Quorums: Protocol<Op = Op, Ret = Ret, Durable: From<Version>> {
    const QUERY: fn(OpId) -> Self::Msg;
    const ANSWER: fn(OpId, Version) -> Self::Msg;
    const UPDATE: fn(OpId, Version) -> Self::Msg;
    const RETRY: Self::Timer;

    /// How many clients may write, and how long one waits before it asks the silent replicas again; 0s for ever.
    fn clients(knobs: &Self::Params) -> (u64, Span);

    /// How many of the replicas must answer a query, and how many must acknowledge an update.
    fn sizes(replicas: usize, knobs: &Self::Params) -> (usize, usize);

    /// A read has enough answers: who has answered what, and the latest of it.
    fn found(client: &mut Client, heard: SortedMap<NodeId, Stamp>, newest: Version, cx: &mut Cx<'_, Self>);

    /// The operation and the version of an [`Quorums::ANSWER`].
    fn answered(msg: &Self::Msg) -> Option<(OpId, &Version)>;

    /// As whom a client signs its writes.
    fn writer(cx: &Cx<'_, Self>) -> NodeId {
        cx.me()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Call {
    pub id: OpId,
    pub op: Op,
}

/// An operation that is over.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Done {
    pub id: OpId,
    pub ret: Ret,
}

/// A client: one operation at a time, in order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Client {
    /// Whether it may write.
    pub writes: bool,
    /// The number of its last write.
    pub number: u64,
    /// Its operations; the first is under way.
    pub calls: VecDeque<Call>,
    pub phase: Option<Phase>,
    pub last: Option<Done>,
    /// The last read that is over and what it returned, where late answers to it still matter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_read: Option<(OpId, Version)>,
    /// Whose answers have counted for its latest quorum.
    #[serde(skip)]
    pub quorum: Shown<Vec<NodeId>>,
}

/// What the client waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Phase {
    /// A quorum says what it holds: who has said how late a version, and the latest.
    Query { heard: SortedMap<NodeId, Stamp>, newest: Version },
    /// A quorum holds a version: who does.
    Update { heard: SortedSet<NodeId>, version: Version },
}

// A stamp names its writer, a verdict its reader. Both are clients, and only replicas are interchangeable.
renamed!(nameless Op, Ret, Stamp, Version, Call, Done, Judge, Replica, Shown<Vec<NodeId>>);
renamed!(enum Phase { Query { heard, newest }, Update { heard, version } });
renamed!(struct Client { writes, number, calls, phase, last, last_read, quorum });

impl Phase {
    pub(crate) fn has_heard(&self, node: NodeId) -> bool {
        match self {
            Phase::Query { heard, .. } => heard.contains_key(&node),
            Phase::Update { heard, .. } => heard.contains(&node),
        }
    }
}

impl Client {
    /// The first clients of the cast write; `number` is that of this one's last write.
    pub(crate) fn boot<P: Quorums>(number: u64, cx: &Cx<'_, P>) -> Client {
        let writes = (cx.cast().rank(cx.me()) as u64) < P::clients(cx.params()).0;
        Client { writes, number, ..Client::default() }
    }

    pub(crate) fn on_request<P: Quorums>(&mut self, id: OpId, op: Op, cx: &mut Cx<'_, P>) {
        if op != Op::Read && !self.writes {
            cx.because(NOT_FOR_ME);
            return cx.reply(id, Ret::Refused);
        }
        self.calls.push_back(Call { id, op });
        if self.calls.len() == 1 {
            self.begin(cx);
        } else {
            cx.because(QUEUE);
        }
    }

    /// Begins the first operation in line.
    fn begin<P: Quorums>(&mut self, cx: &mut Cx<'_, P>) {
        if !self.calls.is_empty() {
            self.quorum.0.clear();
        }
        match self.calls.front().map(|call| call.op.clone()) {
            None => {}
            Some(Op::Write(value)) if P::clients(cx.params()).0 == 1 => {
                cx.because(NUMBER);
                self.write(value, 0, cx);
            }
            Some(op) => {
                cx.because(if op == Op::Read { READ } else { ASK_FIRST });
                self.phase = Some(Phase::Query { heard: SortedMap::new(), newest: Version::default() });
                self.ask_the_silent(cx);
            }
        }
    }

    /// Writes with a number above its own last one and above `known`.
    fn write<P: Quorums>(&mut self, value: Word, known: u64, cx: &mut Cx<'_, P>) {
        self.number = self.number.max(known) + 1;
        let stamp = Stamp { number: self.number, writer: P::writer(cx) };
        // A number must not be used again after a crash, when what was written may be half written.
        cx.persist(Version { stamp, value: None }.into());
        self.update(Version { stamp, value: Some(value) }, cx);
    }

    pub(crate) fn update<P: Quorums>(&mut self, version: Version, cx: &mut Cx<'_, P>) {
        self.phase = Some(Phase::Update { heard: SortedSet::new(), version });
        self.ask_the_silent(cx);
    }

    /// Sends what this phase says to the replicas that have not answered it, which it returns.
    fn ask_the_silent<P: Quorums>(&self, cx: &mut Cx<'_, P>) -> Vec<NodeId> {
        let (Some(Call { id, .. }), Some(phase)) = (self.calls.front(), &self.phase) else { return vec![] };
        let silent = cx.cast().of_role("replica").filter(|&replica| !phase.has_heard(replica));
        let silent: Vec<NodeId> = silent.collect();
        for &replica in &silent {
            cx.send(
                replica,
                match phase {
                    Phase::Query { .. } => P::QUERY(*id),
                    Phase::Update { version, .. } => P::UPDATE(*id, version.clone()),
                },
            );
        }
        let (_, patience) = P::clients(cx.params());
        if patience > Span::ZERO {
            cx.arm(P::RETRY, patience);
        }
        silent
    }

    /// Answers are overdue: names that rule, and returns the replicas that it has asked again.
    pub(crate) fn on_retry<P: Quorums>(&self, rule: RuleId, cx: &mut Cx<'_, P>) -> Vec<NodeId> {
        cx.because(if self.phase.is_some() { rule } else { NOTHING_TO_RETRY });
        // A retry must not overtake the disk write that reserves the version number.
        cx.flush();
        self.ask_the_silent(cx)
    }

    /// The phase that an operation is in; `None` when it is not under way.
    pub(crate) fn phase_of(&self, op: OpId) -> Option<&Phase> {
        self.phase.as_ref().filter(|_| self.calls.front().is_some_and(|call| call.id == op))
    }

    /// Whether it waits for answers to that operation's query.
    pub(crate) fn queries(&self, op: OpId) -> bool {
        matches!(self.phase_of(op), Some(Phase::Query { .. }))
    }

    /// Whether it waits for acknowledgements of that operation's update.
    pub(crate) fn updates(&self, op: OpId) -> bool {
        matches!(self.phase_of(op), Some(Phase::Update { .. }))
    }

    pub(crate) fn on_answer<P: Quorums>(
        &mut self,
        from: NodeId,
        op: OpId,
        version: Version,
        cx: &mut Cx<'_, P>,
    ) {
        let queries = self.queries(op);
        let Some(Phase::Query { heard, newest }) = self.phase.as_mut().filter(|_| queries) else {
            return cx.because(LATE);
        };
        heard.insert(from, version.stamp);
        self.quorum.0 = heard.keys().copied().collect();
        if version.stamp > newest.stamp {
            *newest = version;
        }
        if heard.len() < P::sizes(cx.cast().of_role("replica").count(), cx.params()).0 {
            return cx.because(WAIT);
        }
        let (heard, newest) = (std::mem::take(heard), newest.clone());
        match self.calls.front().map(|call| call.op.clone()) {
            Some(Op::Write(value)) => {
                cx.because(HIGHER);
                self.write(value, newest.stamp.number, cx);
            }
            _ => P::found(self, heard, newest, cx),
        }
    }

    pub(crate) fn on_ack<P: Quorums>(&mut self, from: NodeId, op: OpId, cx: &mut Cx<'_, P>) {
        let updates = self.updates(op);
        let Some(Phase::Update { heard, version }) = self.phase.as_mut().filter(|_| updates) else {
            return cx.because(LATE);
        };
        heard.insert(from);
        self.quorum.0 = heard.iter().copied().collect();
        if heard.len() < P::sizes(cx.cast().of_role("replica").count(), cx.params()).1 {
            return cx.because(WAIT);
        }
        let read = Ret::Value(version.value.clone());
        match self.calls.front() {
            Some(Call { op: Op::Read, .. }) => self.done(read, READ_DONE, cx),
            _ => self.done(Ret::Ok, WRITTEN, cx),
        }
    }

    /// Answers the first operation and begins the next; the event is named after the first.
    pub(crate) fn done<P: Quorums>(&mut self, ret: Ret, rule: RuleId, cx: &mut Cx<'_, P>) {
        self.phase = None;
        cx.disarm(P::RETRY);
        if let Some(Call { id, .. }) = self.calls.pop_front() {
            cx.reply(id, ret.clone());
            self.last = Some(Done { id, ret });
        }
        self.begin(cx);
        cx.because(rule);
    }

    pub(crate) fn summary(&self) -> NodeSummary {
        let (role, hue) = if self.writes { ("writer", Hue::Amber) } else { ("reader", Hue::Grey) };
        let client = NodeSummary::new(role, Shape::Square, hue).arc("retry");
        let client = self.quorum.0.iter().fold(client, |client, &node| client.tie("listened to", node));
        let client = match (self.calls.front(), &self.last) {
            (Some(call), _) => client.cell("asks", &call.op),
            (None, Some(done)) => {
                let got = if done.ret == Ret::Ok { "saved".to_owned() } else { done.ret.to_string() };
                client.cells([Cell::row("got", [Card::value(&got)])])
            }
            (None, None) => client,
        };
        match &self.phase {
            None => client,
            Some(Phase::Query { heard, newest }) => {
                client.cell("answers", heard.len()).cell("newest", newest)
            }
            Some(Phase::Update { heard, version }) => {
                client.cell("acks", heard.len()).cell("update", version)
            }
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Replica {
    pub held: Version,
}

impl Replica {
    pub(crate) fn on_query<P: Quorums>(&self, from: NodeId, op: OpId, cx: &mut Cx<'_, P>) {
        cx.because(ANSWER);
        cx.send(from, P::ANSWER(op, self.held.clone()));
    }

    /// Takes a version over if it is later. What is said after this waits until it is on disk.
    pub(crate) fn take<P: Quorums>(&mut self, version: Version, cx: &mut Cx<'_, P>) {
        if version.stamp > self.held.stamp {
            cx.because(ADOPT);
            self.held = version;
            cx.persist(self.held.clone().into());
        } else {
            cx.because(KEEP);
            cx.flush();
        }
    }

    pub(crate) fn summary(&self) -> NodeSummary {
        NodeSummary::new("replica", Shape::Circle, Hue::Sky)
            .epoch("write", self.held.stamp.number)
            .cells([Cell::row("x", self.held.value.iter().map(|value| Card::value(value)))])
    }
}

// Quorums that meet in one replica bear replicas that stop, not ones that lie: for those they must meet in more
// (Malkhi, Reiter: Byzantine Quorum Systems. 1998).

pub(crate) const fn old_value<P: Quorums>(role: &'static str) -> Lie<P> {
    Lie {
        id: "old-value",
        sentence: "answers every query as if nothing had ever been written",
        role,
        tell: |msg, _, _| P::answered(msg).map(|(op, _)| P::ANSWER(op, Version::default())),
    }
}

pub(crate) const fn forged_value<P: Quorums>(role: &'static str) -> Lie<P> {
    Lie {
        id: "forged-value",
        sentence: "answers every query with a value that nobody wrote, as the latest",
        role,
        tell: |msg, _, _| {
            let (op, &Version { stamp, .. }) = P::answered(msg)?;
            let stamp = Stamp { number: stamp.number + 1, ..stamp };
            Some(P::ANSWER(op, Version { stamp, value: Some("forged".into()) }))
        },
    }
}
