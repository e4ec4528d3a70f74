//! ABD: a register that survives the crash of any minority of its replicas.
//!
//! Attiya, Bar-Noy and Dolev, *Sharing Memory Robustly in Message-Passing Systems*, J. ACM 42(1), 1995,
//! §3. The writer numbers its writes and waits until a majority of the replicas has each. A reader asks a
//! majority and takes the value with the highest number. Any two majorities share a replica, so a read
//! that begins after a write has ended finds that write. That alone is not enough: while a write is under
//! way, one read may find it and a later one may not. So a reader, before it answers, writes what it is
//! about to return back to a majority.
//!
//! More than one writer: Lynch and Shvartsman, *Robust Emulation of Shared Memory Using Dynamic
//! Quorum-Acknowledged Broadcasts*, FTCS 1997. A writer first asks a majority for the highest number.
//!
//! How clients and replicas talk stands in [`crate::register`]: here is what ABD decides.

use std::rc::Rc;

use faultline_model::prelude::*;
use faultline_model::{Lie, renamed};

use crate::register::{self, Client, Judge, Op, Quorums, Replica, Ret, Stamp, Version};

rules! {
    NUMBER = "number", "numbers its write, notes the number on disk and sends the write to all replicas",
        "Attiya, Bar-Noy & Dolev 1995 §3";
    ASK_FIRST = "ask-first", "asks all replicas for the highest number: others write too",
        "Lynch & Shvartsman 1997";
    HIGHER = "higher", "takes a number above all that a majority knows and sends its write to all replicas",
        "Lynch & Shvartsman 1997";
    READ = "read", "asks all replicas what they hold", "Attiya, Bar-Noy & Dolev 1995 §3";
    WAIT = "wait", "notes the answer; it is not yet a majority", "Attiya, Bar-Noy & Dolev 1995 §3";
    WRITTEN = "written", "is acknowledged by a majority: the write is done", "Attiya, Bar-Noy & Dolev 1995 §3";
    READ_DONE = "read-done", "is acknowledged by a majority: it returns what it wrote back",
        "Attiya, Bar-Noy & Dolev 1995 §3";
    LATE = "late", "ignores the answer: it has a majority already", "Attiya, Bar-Noy & Dolev 1995 §3";
    NOTHING_TO_RETRY = "nothing-to-retry", "waits for nothing", "Attiya, Bar-Noy & Dolev 1995 §2";
    QUEUE = "queue", "keeps the operation until the one before it is over", "Herlihy & Wing 1990 §2";
    NOT_FOR_ME = "not-for-me", "refuses: this node does not take that operation",
        "Attiya, Bar-Noy & Dolev 1995 §3";
    ANSWER = "answer", "tells what it holds", "Attiya, Bar-Noy & Dolev 1995 §3";
    ADOPT = "adopt", "takes the value over, as its number is higher, and acknowledges once it is on disk",
        "Attiya, Bar-Noy & Dolev 1995 §3";
    KEEP = "keep", "holds something as late or later, and acknowledges", "Attiya, Bar-Noy & Dolev 1995 §3";
    WRITER_ID = "writer-id", "tells writes with the same number apart by their writers' ids",
        "Lynch & Shvartsman 1997";
    WRITE_BACK = "write-back", "takes the value with the highest number and, before returning it, writes it back to \
        a majority: a later read must find it too", "Attiya, Bar-Noy & Dolev 1995 §3";
    RETURN_AT_ONCE = "return-at-once", "returns the value with the highest number at once; a later read may miss it",
        "Attiya, Bar-Noy & Dolev 1995 §3";
    RETRY = "retry", "asks the replicas again that have not answered: a message may be lost",
        "Attiya, Bar-Noy & Dolev 1995 §2";
}

params! {
    pub struct Knobs {
        /// Whether a reader writes what it returns back to a majority first.
        "write-back" write_back: bool = true, KnobKind::rule("write-back");
        /// Whether writes with the same number are told apart by their writers' ids.
        "writer-id" writer_id: bool = true, KnobKind::rule("writer-id");
        /// How many clients may write.
        "writers" writers: u64 = 1, KnobKind::count(1, 4);
        /// How many clients only read.
        "readers" readers: u64 = 2, KnobKind::count(0, 6);
        /// How long a client waits before it asks the silent replicas again; 0s never.
        "retry-after" retry_after: Span = Span::millis(200), KnobKind::span(Span::ZERO, Span::secs(60));
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// What do you hold?
    Query(OpId),
    Answer(OpId, Version),
    /// Hold this, unless you hold something later.
    Update(OpId, Version),
    Ack(OpId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    /// Answers are overdue.
    Retry,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum AbdRegister {
    Replica(Replica),
    Client(Client),
}

renamed!(nameless Msg, Timer);
renamed!(
    enum AbdRegister {
        Replica(replica),
        Client(client),
    }
);

impl Quorums for AbdRegister {
    const QUERY: fn(OpId) -> Msg = Msg::Query;
    const ANSWER: fn(OpId, Version) -> Msg = Msg::Answer;
    const UPDATE: fn(OpId, Version) -> Msg = Msg::Update;
    const RETRY: Timer = Timer::Retry;

    fn clients(knobs: &Knobs) -> (u64, Span) {
        (knobs.writers, knobs.retry_after)
    }

    fn sizes(replicas: usize, _: &Knobs) -> (usize, usize) {
        let majority = replicas / 2 + 1;
        (majority, majority)
    }

    fn found(client: &mut Client, _: SortedMap<NodeId, Stamp>, newest: Version, cx: &mut Cx<'_, Self>) {
        if cx.params().write_back {
            cx.because(WRITE_BACK);
            client.update(newest, cx);
        } else {
            client.done(Ret::Value(newest.value), RETURN_AT_ONCE, cx);
        }
    }

    /// Without ids all writers sign alike.
    fn writer(cx: &Cx<'_, Self>) -> NodeId {
        if cx.params().writer_id { cx.me() } else { NodeId(0) }
    }

    fn answered(msg: &Msg) -> Option<(OpId, &Version)> {
        if let Msg::Answer(op, version) = msg { Some((*op, version)) } else { None }
    }
}

impl Protocol for AbdRegister {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    /// What a replica holds; of a writer, the stamp of its last write.
    type Durable = Version;
    type Witness = Judge;
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "abd-register",
        name: "ABD register",
        claim: "Many copies behave like one register while a majority is up.",
        source: "Attiya, Bar-Noy, Dolev: Sharing Memory Robustly in Message-Passing Systems. J. ACM 42(1), 1995. \
                 Lynch, Shvartsman: Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged \
                 Broadcasts. FTCS 1997.",
        servers: 3,
        rules: RULES,
    };

    const SEARCH: SearchHints<AbdRegister> = SearchHints {
        interchangeable: Some(|cast, _| cast.of_role("replica").collect()),
        hash_renamed: |piece, names, state| piece.renamed(names, state),
        is_obsolete,
        ..SearchHints::NONE
    };

    const LIES: &'static [Lie<AbdRegister>] =
        &[register::old_value("replica"), register::forged_value("replica")];

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        let replicas = Cast::default().many("S", servers, "replica");
        replicas.clients("W", knobs.writers as usize).clients("R", knobs.readers as usize)
    }

    /// Clients reach every replica; replicas do not talk to each other.
    fn linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        cast.kind(from) != cast.kind(to)
    }

    fn boot(saved: Option<Version>, cx: &mut Cx<'_, Self>) -> Self {
        let held = saved.unwrap_or_default();
        match cx.role() {
            "replica" => AbdRegister::Replica(Replica { held }),
            _ => AbdRegister::Client(Client::boot(held.stamp.number, cx)),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Cx<'_, Self>) {
        match (self, msg) {
            (AbdRegister::Replica(replica), Msg::Query(op)) => replica.on_query(from, op, cx),
            (AbdRegister::Replica(replica), Msg::Update(op, version)) => {
                replica.take(version, cx);
                cx.send(from, Msg::Ack(op));
            }
            (AbdRegister::Client(client), Msg::Answer(op, version)) => {
                client.on_answer(from, op, version, cx)
            }
            (AbdRegister::Client(client), Msg::Ack(op)) => client.on_ack(from, op, cx),
            (node, msg) => unreachable!("{node:?} got {msg:?}"),
        }
    }

    fn on_timer(&mut self, _: Timer, cx: &mut Cx<'_, Self>) {
        if let AbdRegister::Client(client) = self {
            client.on_retry(RETRY, cx);
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Cx<'_, Self>) {
        if let AbdRegister::Client(client) = self {
            client.on_request(id, op, cx);
        }
    }

    fn summary(&self, _: &Knobs, _: &Cast) -> NodeSummary {
        match self {
            AbdRegister::Replica(replica) => replica.summary(),
            AbdRegister::Client(client) => client.summary(),
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Query(_) => MessageLabel::new("query", "x", Hue::Sky),
            Msg::Answer(_, version) => MessageLabel::new("holds", version.shown(), Hue::Sky).reply(),
            Msg::Update(_, version) => MessageLabel::new("update", version.shown(), Hue::Teal),
            Msg::Ack(_) => MessageLabel::new("ack", "", Hue::Green).reply(),
        }
    }

    fn epoch(msg: &Msg) -> Option<u64> {
        match msg {
            Msg::Answer(_, version) | Msg::Update(_, version) => Some(version.stamp.number),
            Msg::Query(_) | Msg::Ack(_) => None,
        }
    }

    fn witness(&self, me: NodeId, seen: &mut Rc<Judge>) {
        if let AbdRegister::Client(client) = self {
            Judge::note(seen, me, client);
        }
    }

    fn properties() -> Vec<Property<Self>> {
        vec![
            register::linearizable("Herlihy & Wing 1990 §2; Attiya, Bar-Noy & Dolev 1995 §3"),
            register::no_stale_read("Attiya, Bar-Noy & Dolev 1995 §3"),
            register::no_new_old_inversion("Lamport 1986 §3; Attiya, Bar-Noy & Dolev 1995 §3"),
            Property::eventually(
                "answered",
                "Every operation is answered in the end, while a majority of the replicas is up",
                "Attiya, Bar-Noy & Dolev 1995 §3",
                |global| {
                    let waits =
                        |node: &_| matches!(node, AbdRegister::Client(client) if !client.calls.is_empty());
                    global.up().find(|(_, node)| waits(node)).map_or(Ok(()), |(id, _)| {
                        broken(format!("{} waits for a majority of the replicas", global.name(id)), &[id])
                    })
                },
            ),
        ]
    }
}

/// An operation goes through its phases once, so what belongs to a phase that is over is ignored for ever. What a
/// replica holds only gets later, so an update that is not later changes nothing for ever; it matters as long as
/// its acknowledgement does.
fn is_obsolete<'a>(msg: &Msg, from: NodeId, to: NodeId, node: &dyn Fn(NodeId) -> &'a AbdRegister) -> bool {
    let client = |id, waits: fn(&Client, OpId) -> bool, op| matches!(node(id), AbdRegister::Client(client) if waits(client, op));
    match msg {
        Msg::Query(op) => !client(from, Client::queries, *op),
        Msg::Answer(op, _) => !client(to, Client::queries, *op),
        Msg::Update(op, version) => {
            let is_later =
                matches!(node(to), AbdRegister::Replica(replica) if version.stamp > replica.held.stamp);
            !client(from, Client::updates, *op) && !is_later
        }
        Msg::Ack(op) => !client(to, Client::updates, *op),
    }
}
