//! Chain replication: updates enter at the head, each server passes them on, and what the tail has is there
//! (van Renesse and Schneider, *Chain Replication for Supporting High Throughput and Availability*, OSDI 2004).
//!
//! Only the tail answers, so every answer is the latest. CRAQ lets every server answer (Terrace and Freedman,
//! *Object Storage on CRAQ*, USENIX ATC 2009): an update that the tail may lack is *dirty*, and a server with a
//! dirty version of what it is asked for asks the tail which version counts.
//!
//! Links keep the order. Servers stop: a master, which does not fail, takes the silent ones out of the chain.

use faultline_model::prelude::*;

use crate::register::heard;

rules! {
    clients "Chain Replication §2";
    PASS_ON = "pass-on", "notes the update in its order and passes it on", "Chain Replication §3.1";
    COMMIT = "commit", "is the tail: every server has the update now, so it answers", "Chain Replication §3.1";
    KNOWN = "known", "has had that update already, and passes it on once more", "Chain Replication §3.2.3";
    FORGET = "clean", "hears that the tail has the update: it is clean here, too", "Chain Replication §3.2";
    QUERY = "query", "answers: the tail has that version", "CRAQ §2.3";
    ASK_TAIL = "ask-tail", "has a version that the tail may lack, and asks which one counts", "CRAQ §2.3";
    TELL = "tell-version", "is the tail: says up to where updates count", "CRAQ §2.3";
    LATEST = "answer-latest", "answers with its latest version, whether the tail has it or not", "against CRAQ §2.3";
    CLEAN = "answer-clean", "answers with its last clean version, although there is a later one", "against CRAQ §2.3";
    PING = "ping", "asks the servers whether they are there", "Chain Replication §3.2";
    PONG = "pong", "is there", "Chain Replication §3.2";
    ALIVE = "alive", "hears that the server is there, and waits anew", "Chain Replication §3.2";
    REMOVE = "remove", "has heard nothing for too long: takes the server out of the chain", "Chain Replication §3.2";
    LEARN = "learn", "learns how the chain is now", "Chain Replication §3.2";
    RESEND = "resend", "has another place in the chain, and sends on what the tail may lack", "Chain Replication §3.2.3";
    LATE = "late", "ignores what is over, or not meant for it", "Chain Replication §3.2";
}

choice! {
    pub enum Reads { Tail = "tail", Any = "any", Latest = "latest", Clean = "clean", Head = "head", }
}

params! {
    pub struct Knobs {
        /// Who answers reads: the tail, any server (CRAQ), any with its latest or clean version, unasked, or the head.
        "reads" reads: Reads = Reads::Tail, KnobKind::Choice { options: Reads::WORDS };
        /// How long a server may be silent before the master takes it out of the chain; 0s for ever, without a master.
        "silence" silence: Span = Span::millis(200), KnobKind::span(Span::ZERO, Span::secs(60));
        /// How long a client waits before it asks again.
        "patience" patience: Span = Span::millis(500), KnobKind::span(Span::millis(1), Span::secs(60));
        /// How many clients there are.
        "clients" clients: u64 = 3, KnobKind::count(0, 32);
    }
}

operations! {
    pub enum Op for "client" {
        Write(key: Word, value: Word) = "write {key}={value}", "write x=red";
        Read(key: Word) = "read {key}", "read x";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Update {
    pub client: NodeId,
    pub op: OpId,
    pub key: Word,
    pub value: Word,
}

/// Numbers are those of updates, from 1.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Write(Update),
    Read(OpId, Word),
    Update(u64, Update),
    Ack(u64),
    WhichVersion(NodeId, OpId, Word),
    ThisVersion(NodeId, OpId, Word, u64),
    Answer(OpId, Version),
    Ping,
    Pong,
    Chain(Vec<NodeId>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Ping,
    Silent(NodeId),
    Patience(OpId),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Server {
    /// The servers before and behind it; one that has been removed has neither, and is not the tail.
    pub predecessor: Option<NodeId>,
    pub successor: Option<NodeId>,
    pub tail: Option<NodeId>,
    /// Every update that it has, in order (the paper's Hist).
    pub history: Vec<Update>,
    /// The tail has the updates up to that number; what follows is dirty (the paper's Sent).
    pub clean: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Node {
    Master { chain: Vec<NodeId> },
    Server(Server),
    Client { calls: Calls<Op>, chain: Vec<NodeId>, told: Option<Word> },
}

type Ctx<'a> = Cx<'a, Node>;

const ASKING: Asking<Node> =
    Asking { unknown: Answer::Unknown, timer: Timer::Patience, patience: |knobs| (knobs.patience, 5) };

fn ask(chain: &[NodeId], call: &Call<Op>, cx: &mut Ctx<'_>) {
    let (Some(&head), Some(&tail)) = (chain.first(), chain.last()) else { return };
    let (client, op) = (cx.me(), call.id);
    match call.op.clone() {
        Op::Write(key, value) => cx.send(head, Msg::Write(Update { client, op, key, value })),
        Op::Read(key) if cx.params().reads == Reads::Tail => cx.send(tail, Msg::Read(op, key)),
        Op::Read(key) if cx.params().reads == Reads::Head => cx.send(head, Msg::Read(op, key)),
        Op::Read(key) => cx.send(chain[cx.cast().rank(client) % chain.len()], Msg::Read(op, key)),
    }
}

impl Server {
    fn last(&self) -> u64 {
        self.history.len() as u64
    }

    /// The version of a key that counts if the updates up to that number do.
    fn version(&self, key: &Word, number: u64) -> Version {
        let counts = &self.history[..number.min(self.last()) as usize];
        let latest = counts.iter().rposition(|update| update.key == *key);
        latest.map_or(Version::none(), |at| Version::new(at as u64 + 1, counts[at].value.clone()))
    }

    /// The head numbers a write; one that is asked for again keeps its number.
    fn on_write(&mut self, update: Update, cx: &mut Ctx<'_>) {
        let known = self.history.iter().position(|known| known.op == update.op);
        self.on_update(known.unwrap_or(self.history.len()) as u64 + 1, update, cx);
    }

    fn on_update(&mut self, number: u64, update: Update, cx: &mut Ctx<'_>) {
        let rule = if number > self.last() { PASS_ON } else { KNOWN };
        if number > self.last() + 1 {
            return cx.because(LATE);
        }
        if number > self.last() {
            self.history.push(update);
        }
        self.pass_on(number, cx);
        cx.because(if self.successor.is_none() { COMMIT } else { rule });
    }

    /// Sends an update to the successor; the tail answers it instead.
    fn pass_on(&mut self, number: u64, cx: &mut Ctx<'_>) {
        let update = self.history[number as usize - 1].clone();
        if let Some(next) = self.successor {
            return cx.send(next, Msg::Update(number, update));
        }
        cx.send(update.client, Msg::Answer(update.op, Version::written(number)));
        self.on_ack(number, cx);
    }

    fn on_ack(&mut self, number: u64, cx: &mut Ctx<'_>) {
        cx.because(FORGET);
        self.clean = self.clean.max(number);
        self.predecessor.into_iter().for_each(|before| cx.send(before, Msg::Ack(number)));
    }

    fn on_read(&self, client: NodeId, op: OpId, key: Word, cx: &mut Ctx<'_>) {
        let (clean, latest) = (self.version(&key, self.clean), self.version(&key, self.last()));
        let (rule, version) = match (cx.params().reads, self.tail) {
            (Reads::Tail, _) if self.successor.is_some() => return cx.because(LATE),
            (Reads::Head, _) if self.predecessor.is_some() => return cx.because(LATE),
            (Reads::Any, Some(tail)) if clean != latest => {
                return cx.send_by(ASK_TAIL, tail, Msg::WhichVersion(client, op, key));
            }
            (Reads::Latest | Reads::Head, _) if clean != latest => (LATEST, latest),
            (Reads::Clean, _) if clean != latest => (CLEAN, clean),
            _ => (QUERY, clean),
        };
        cx.send_by(rule, client, Msg::Answer(op, version));
    }

    fn on_chain(&mut self, chain: &[NodeId], cx: &mut Ctx<'_>) {
        let (place, before) = (chain.iter().position(|&node| node == cx.me()), self.successor);
        self.predecessor = place.and_then(|place| place.checked_sub(1)).map(|place| chain[place]);
        self.successor = place.and_then(|place| chain.get(place + 1)).copied();
        self.tail = place.and(chain.last().copied());
        cx.because(LEARN);
        if self.tail.is_some() && self.successor != before {
            (self.clean + 1..=self.last()).for_each(|number| self.pass_on(number, cx));
            cx.because(RESEND);
        }
    }

    fn summary(&self) -> NodeSummary {
        let role = match self {
            Server { tail: None, .. } => "removed",
            Server { successor: None, .. } => "tail",
            Server { predecessor: None, .. } => "head",
            _ => "middle",
        };
        // A clean version replaces those before it, so that no read can return them any more.
        let counts = |&(number, update): &(u64, &Update)| {
            number > self.clean || self.version(&update.key, self.clean).number == number
        };
        let cards = (1..).zip(&self.history).filter(counts).map(|(number, update)| {
            let key = if self.history.iter().all(|it| it.key == update.key) { "" } else { &*update.key };
            Card::value(&update.value).tag(key).firm(number <= self.clean)
        });
        let summary = NodeSummary::new(role, Shape::Cylinder, Hue::Teal).tie("next", self.successor);
        summary.cells([Cell::row("has", cards)])
    }
}

impl Protocol for Node {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<Version>;
    /// Whether a server is new. One that starts again has lost what it held, and stays out of the chain.
    type Durable = bool;
    type Witness = ();
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "chain-replication",
        name: "Chain replication",
        claim: "Every answered write is on every server of the chain, and a read returns the latest of them.",
        source: "van Renesse, Schneider: Chain Replication. OSDI 2004. Terrace, Freedman: CRAQ. USENIX ATC 2009.",
        servers: 3,
        rules: RULES,
    };

    const SEARCH: SearchHints<Node> = SearchHints { needs_real_time_order: |_| true, ..SearchHints::NONE };

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        let cast = Cast::default();
        let cast = if knobs.silence == Span::ZERO { cast } else { cast.one("Master", "master") };
        cast.many("S", servers, "server").clients("C", knobs.clients as usize)
    }

    fn environment() -> Environment {
        Environment { fifo: true, ..Environment::default() }
    }

    fn initial_disk(_: NodeId, _: &Cast, _: &Knobs) -> Option<bool> {
        Some(true)
    }

    fn boot(new: Option<bool>, cx: &mut Ctx<'_>) -> Node {
        let chain: Vec<NodeId> = cx.cast().of_role("server").collect();
        match cx.role() {
            "client" => Node::Client { calls: Calls::default(), chain, told: None },
            "master" => {
                chain.iter().for_each(|&node| cx.arm(Timer::Silent(node), cx.params().silence));
                cx.arm(Timer::Ping, Span((cx.params().silence.0 / 3).max(1)));
                Node::Master { chain }
            }
            _ => {
                cx.persist(false);
                let mut server = Server::default();
                server.on_chain(if new == Some(true) { &chain } else { &[] }, cx);
                Node::Server(server)
            }
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match (self, msg) {
            (Node::Master { chain }, Msg::Pong) if chain.contains(&from) => {
                cx.because(ALIVE);
                cx.arm(Timer::Silent(from), cx.params().silence);
            }
            (Node::Client { calls, told, .. }, Msg::Answer(op, found)) => {
                if calls.awaits(op) {
                    *told = Some(found.told());
                }
                calls.answered(op, found, &ASKING, cx);
            }
            (Node::Client { chain, .. }, Msg::Chain(now)) => {
                cx.because(LEARN);
                *chain = now;
            }
            (Node::Server(server), msg) if server.tail.is_some() => match msg {
                Msg::Write(update) if server.predecessor.is_none() => server.on_write(update, cx),
                Msg::Update(number, update) => server.on_update(number, update, cx),
                Msg::Read(op, key) => server.on_read(from, op, key, cx),
                Msg::Chain(chain) => server.on_chain(&chain, cx),
                Msg::Ack(number) => server.on_ack(number, cx),
                Msg::WhichVersion(client, op, key) => {
                    cx.send_by(TELL, from, Msg::ThisVersion(client, op, key, server.clean));
                }
                Msg::ThisVersion(client, op, key, number) => {
                    let version = server.version(&key, number.max(server.clean));
                    cx.send_by(QUERY, client, Msg::Answer(op, version));
                }
                Msg::Ping => cx.send_by(PONG, from, Msg::Pong),
                _ => cx.because(LATE),
            },
            _ => cx.because(LATE),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (Node::Master { .. }, Timer::Ping) => {
                cx.because(PING);
                cx.broadcast(&Msg::Ping);
                cx.arm(Timer::Ping, Span((cx.params().silence.0 / 3).max(1)));
            }
            (Node::Master { chain }, Timer::Silent(gone)) => {
                cx.because(REMOVE);
                chain.retain(|&node| node != gone);
                cx.tell_everybody(&Msg::Chain(chain.clone()));
            }
            (Node::Client { calls, chain, .. }, Timer::Patience(op)) => {
                calls.impatient(op, &ASKING, cx, |call, cx| ask(chain, call, cx));
            }
            _ => cx.because(LATE),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        let Node::Client { calls, chain, told } = self else { return };
        *told = None;
        calls.ask((id, op), &ASKING, cx, |call, cx| ask(chain, call, cx));
    }

    fn summary(&self, _: &Knobs, cast: &Cast) -> NodeSummary {
        match self {
            Node::Master { chain } => {
                NodeSummary::new("master", Shape::Hexagon, Hue::Grey).cell("chain", cast.names(chain))
            }
            Node::Client { calls, told, .. } => calls.summary().arc("patience").cells(heard(told.as_ref())),
            Node::Server(server) => server.summary(),
        }
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        let set = |update: &Update| format!("{}={}", update.key, update.value);
        match msg {
            Msg::Write(update) => MessageLabel::new("write", set(update), Hue::Amber),
            Msg::Read(_, key) => MessageLabel::new("read", key, Hue::Sky),
            Msg::Update(n, update) => MessageLabel::new(&format!("update {n}"), set(update), Hue::Teal),
            Msg::Ack(number) => MessageLabel::new("the tail has", number, Hue::Green).reply(),
            Msg::WhichVersion(_, _, key) => MessageLabel::new("which version?", key, Hue::Violet),
            Msg::ThisVersion(.., number) => MessageLabel::new("up to", number, Hue::Violet).reply(),
            Msg::Answer(_, found) => found.label(),
            Msg::Ping => MessageLabel::new("ping", "", Hue::Grey),
            Msg::Pong => MessageLabel::new("pong", "", Hue::Grey).reply(),
            Msg::Chain(chain) => MessageLabel::new("chain", cast.names(chain), Hue::Amber),
        }
    }

    fn properties() -> Vec<Property<Node>> {
        let sentence = "A server has no update that its predecessor lacks";
        let source = "Chain Replication §3.1, Update Propagation Invariant";
        vec![
            Property::linearizable("Chain Replication §2; CRAQ §2.3", |global| {
                nothing_older(global, |(Op::Write(key, _) | Op::Read(key))| key.clone())
            }),
            Property::always("update-propagation", sentence, source, propagation).is("K9"),
        ]
    }
}

fn propagation(global: &GlobalState<'_, Node>) -> Verdict {
    for (id, node) in global.up() {
        let Node::Server(Server { successor: Some(next), history, .. }) = node else { continue };
        let (Node::Server(successor), true) = (global.node)(*next) else { continue };
        if !history.starts_with(&successor.history) {
            let (ahead, behind) = (global.name(*next), global.name(id));
            return broken(format!("{ahead} has an update that {behind} lacks"), &[*next, id]);
        }
    }
    Ok(())
}
