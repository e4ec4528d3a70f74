//! A monitor that takes silence for death, and a network that is cut here and not there.
//!
//! The monitor pings every server and declares dead whoever does not answer in time. But on a network, unlike
//! on one machine, parts fail alone, and nobody is left who could say which (Waldo, Wyant, Wollrath and
//! Kendall, *A Note on Distributed Computing*, 1994, §4). A server that does not answer may have crashed, may
//! be cut off from the monitor alone, may hear and not be heard, or may stand still for a while: "unreachable"
//! is a property of two nodes, not of one. Partitions that leave some nodes in reach of both sides are common
//! (Alquraan and others, *An Analysis of Network-Partitioning Failures in Cloud Systems*, 2018).
//!
//! Servers keep a value each, for clients of their own, so that one sees whether the dead go on working. If
//! asked to, servers watch each other by the same rules.

use std::rc::Rc;

use faultline_model::{Annotation, prelude::*};

rules! {
    clients once "Bailis and Kingsbury 2014";
    PING = "ping", "pings everybody whom it watches, also those whom it holds to be dead", "Waldo et al. 1994, §4";
    ANSWER = "answer", "answers the ping: it is alive", "Waldo et al. 1994, §4";
    HEAR = "hear", "hears an answer, and waits anew", "Waldo et al. 1994, §4";
    DECLARE_DEAD = "declare-dead",
        "has heard nothing for too long, and declares it dead: a guess", "Waldo et al. 1994, §4";
    ALIVE_AGAIN = "alive-again", "hears from one whom it had declared dead: it was wrong, or it is back",
        "Waldo et al. 1994, §4";
    WRITE = "write", "stores the value and acknowledges it, whatever others believe of it", "Bailis and Kingsbury 2014";
    TELL = "tell", "says whom it holds to be dead", "Alquraan et al. 2018";
    RECOVER = "recover", "recovers the value that was on its disk", "Bailis and Kingsbury 2014";
    NOT_ADDRESSED = "not-addressed", "ignores what is not meant for its role", "Waldo et al. 1994, §4";
}

choice! {
    pub enum Who {
        Monitor = "monitor",
        All = "all",
    }
}

const SPAN: KnobKind = KnobKind::span(Span::millis(1), Span::secs(600));

params! {
    pub struct Knobs {
        /// How often whoever watches pings the others.
        "period" period: Span = Span::millis(500), SPAN;
        /// How long somebody may be silent before it is declared dead.
        "timeout" timeout: Span = Span::millis(1_200), SPAN;
        /// How long a client waits for its server.
        "patience" patience: Span = Span::secs(1), SPAN;
        /// Who watches: only the monitor, or every server as well.
        "watch" watch: Who = Who::Monitor, KnobKind::Choice { options: Who::WORDS };
        /// How many clients there are; the first writes to the first server, and so on in turn.
        "clients" clients: u64 = 2, KnobKind::count(0, 32);
    }
}

operations! {
    pub enum Op for "client" {
        Write(value: Word) = "write {value}", "write red";
        Dead = "dead", "dead", "Who is dead?";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Ping,
    Pong,
    Write(OpId, Word),
    Written(OpId),
    /// A client asks whom its server holds to be dead.
    Ask(OpId),
    Dead(OpId, Vec<NodeId>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Ping,
    Silent(NodeId),
    Patience(OpId),
}

/// What one node holds another to be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Belief {
    Alive,
    Dead,
}

/// Everything that a node knows of others: by what it has heard, and by nothing else.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(transparent)]
pub struct Watch(pub SortedMap<NodeId, Belief>);

/// What a server keeps on disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Store {
    pub value: Word,
    /// How many writes it has acknowledged.
    pub writes: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Server {
    pub value: Word,
    pub writes: u64,
    /// What it holds the other servers to be, if it watches.
    pub sees: Watch,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum HeartbeatMonitor {
    Monitor { sees: Watch },
    Server(Server),
    Client { calls: Calls<Op> },
}

/// What an all-seeing observer notes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Witness {
    /// Whom the monitor holds to be dead.
    pub dead: Vec<NodeId>,
    /// How many writes each server has acknowledged.
    pub writes: SortedMap<NodeId, u64>,
    /// The first server that acknowledged a write while the monitor held it to be dead.
    pub undead: Option<NodeId>,
}

type Ctx<'a> = Cx<'a, HeartbeatMonitor>;

const ASKING: Asking<HeartbeatMonitor> =
    Asking { unknown: Answer::Unknown, timer: Timer::Patience, patience: |knobs| (knobs.patience, 1) };

/// The server of a client: the first client's is the first, and so on in turn.
fn home(cast: &Cast, client: NodeId) -> Option<NodeId> {
    let servers = cast.of_role("server").count().max(1);
    cast.of_role("server").nth(cast.rank(client) % servers)
}

impl Watch {
    fn begin(cx: &mut Ctx<'_>) -> Watch {
        let me = cx.me();
        let others = cx.cast().of_role("server").filter(|&node| node != me);
        let watch = Watch(others.map(|node| (node, Belief::Alive)).collect());
        // The last answer of one that crashes may have been on its way for a period.
        let within = cx.params().timeout + cx.params().period;
        for &node in watch.0.keys() {
            cx.annotate(Annotation::Watches(node, within));
            cx.arm(Timer::Silent(node), cx.params().timeout);
        }
        watch.ping(cx);
        watch
    }

    fn ping(&self, cx: &mut Ctx<'_>) {
        cx.because(PING);
        for &node in self.0.keys() {
            cx.send(node, Msg::Ping);
        }
        cx.arm(Timer::Ping, cx.params().period);
    }

    fn on_pong(&mut self, from: NodeId, cx: &mut Ctx<'_>) {
        let Some(belief) = self.0.get_mut(&from) else {
            return cx.because(NOT_ADDRESSED);
        };
        if *belief == Belief::Dead {
            cx.annotate(Annotation::Trusts(from));
        }
        cx.because(if *belief == Belief::Dead { ALIVE_AGAIN } else { HEAR });
        *belief = Belief::Alive;
        cx.arm(Timer::Silent(from), cx.params().timeout);
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match timer {
            Timer::Ping => self.ping(cx),
            Timer::Silent(node) => {
                cx.because(DECLARE_DEAD);
                cx.annotate(Annotation::Suspects(node));
                self.0.insert(node, Belief::Dead);
            }
            Timer::Patience(_) => unreachable!("only clients are patient"),
        }
    }

    pub fn dead(&self) -> Vec<NodeId> {
        self.0.iter().filter(|(_, belief)| **belief == Belief::Dead).map(|(&node, _)| node).collect()
    }

    /// A light for each whom it watches, green or red. Of many only the red ones are shown.
    fn lights(&self, cast: &Cast) -> Cell {
        const MAX_LIGHTS: usize = 5;
        let shown =
            self.0.iter().filter(|(_, belief)| self.0.len() <= MAX_LIGHTS || **belief == Belief::Dead);
        let lights = shown.map(|(&node, belief)| match belief {
            Belief::Alive => Card::new(cast.name(node)).tag("up").hue(Hue::Green).firm(true),
            Belief::Dead => Card::new(cast.name(node)).tag("down").hue(Hue::Red).firm(true),
        });
        let lights: Vec<Card> = lights.collect();
        let words: Vec<String> = lights.iter().map(|light| format!("{} {}", light.text, light.tag)).collect();
        Cell::cards("sees", if words.is_empty() { "all up".to_owned() } else { words.join(", ") }, lights)
    }
}

impl Server {
    fn boot(saved: Option<Store>, cx: &mut Ctx<'_>) -> Server {
        let sees = if cx.params().watch == Who::All { Watch::begin(cx) } else { Watch::default() };
        if saved.is_some() {
            cx.because(RECOVER);
        }
        let Store { value, writes } = saved.unwrap_or_default();
        Server { value, writes, sees }
    }

    fn on_write(&mut self, from: NodeId, op: OpId, value: Word, cx: &mut Ctx<'_>) {
        cx.because(WRITE);
        self.value = value;
        self.writes += 1;
        cx.persist(Store { value: self.value.clone(), writes: self.writes });
        cx.send(from, Msg::Written(op));
    }
}

impl Protocol for HeartbeatMonitor {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<Word>;
    type Durable = Store;
    type Witness = Witness;
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "heartbeat-monitor",
        name: "Monitor with heartbeats",
        claim: "Whoever has crashed is declared dead in the end; whoever is declared dead need not have crashed.",
        source: "Waldo, Wyant, Wollrath, Kendall: A Note on Distributed Computing. 1994, §4. Alquraan, Takruri, \
                 Alfatafta, Al-Kiswany: An Analysis of Network-Partitioning Failures in Cloud Systems. OSDI 2018. \
                 Bailis, Kingsbury: The Network is Reliable. ACM Queue, 2014.",
        servers: 3,
        rules: RULES,
    };

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        Cast::default().one("M", "monitor").many("S", servers, "server").clients("C", knobs.clients as usize)
    }

    /// A client talks to its own server only.
    fn linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        match (cast.kind(from), cast.kind(to)) {
            (Kind::Server, Kind::Server) => from != to,
            (Kind::Client, Kind::Server) => home(cast, from) == Some(to),
            (Kind::Server, Kind::Client) => home(cast, to) == Some(from),
            (Kind::Client, Kind::Client) => false,
        }
    }

    fn boot(saved: Option<Store>, cx: &mut Ctx<'_>) -> HeartbeatMonitor {
        match cx.role() {
            "monitor" => HeartbeatMonitor::Monitor { sees: Watch::begin(cx) },
            "server" => HeartbeatMonitor::Server(Server::boot(saved, cx)),
            _ => HeartbeatMonitor::Client { calls: Calls::default() },
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match (self, msg) {
            (HeartbeatMonitor::Server(_), Msg::Ping) => {
                cx.because(ANSWER);
                cx.send(from, Msg::Pong);
            }
            (HeartbeatMonitor::Monitor { sees }, Msg::Pong) => sees.on_pong(from, cx),
            (HeartbeatMonitor::Server(server), Msg::Pong) => server.sees.on_pong(from, cx),
            (HeartbeatMonitor::Server(server), Msg::Write(op, value)) => server.on_write(from, op, value, cx),
            (HeartbeatMonitor::Server(server), Msg::Ask(op)) => {
                cx.because(TELL);
                cx.send(from, Msg::Dead(op, server.sees.dead()));
            }
            (HeartbeatMonitor::Client { calls }, Msg::Written(op)) => {
                calls.answered(op, Answer::Done("ok".into()), &ASKING, cx);
            }
            (HeartbeatMonitor::Client { calls }, Msg::Dead(op, dead)) => {
                let names = cx.cast().names(&dead).replace(' ', ", ");
                calls.answered(op, Answer::Done(names.into()), &ASKING, cx);
            }
            _ => cx.because(NOT_ADDRESSED),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (HeartbeatMonitor::Client { calls }, Timer::Patience(op)) => {
                calls.impatient(op, &ASKING, cx, |_, _| {});
            }
            (HeartbeatMonitor::Monitor { sees } | HeartbeatMonitor::Server(Server { sees, .. }), timer) => {
                sees.on_timer(timer, cx);
            }
            (node, timer) => unreachable!("{timer:?} fires at {node:?}"),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        let HeartbeatMonitor::Client { calls } = self else { return };
        calls.ask((id, op), &ASKING, cx, |call, cx| {
            let msg = match &call.op {
                Op::Write(value) => Msg::Write(call.id, value.clone()),
                Op::Dead => Msg::Ask(call.id),
            };
            home(cx.cast(), cx.me()).into_iter().for_each(|server| cx.send(server, msg.clone()));
        });
    }

    fn witness(&self, me: NodeId, seen: &mut Rc<Witness>) {
        match self {
            HeartbeatMonitor::Monitor { sees } if seen.dead != sees.dead() => {
                Rc::make_mut(seen).dead = sees.dead();
            }
            HeartbeatMonitor::Server(server) => {
                let before = seen.writes.get(&me).copied().unwrap_or(0);
                if server.writes == before {
                    return;
                }
                let seen = Rc::make_mut(seen);
                seen.writes.insert(me, server.writes);
                if server.writes > before && seen.dead.contains(&me) {
                    seen.undead.get_or_insert(me);
                }
            }
            _ => {}
        }
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast) -> NodeSummary {
        match self {
            HeartbeatMonitor::Monitor { sees } => NodeSummary::new("monitor", Shape::Ringed, Hue::Amber)
                .cells([sees.lights(cast)])
                .arc("ping")
                .suspects(sees.dead()),
            HeartbeatMonitor::Server(Server { value, sees, .. }) => {
                NodeSummary::new("server", Shape::Circle, Hue::Sky)
                    .cell_if(!value.is_empty(), "value", value)
                    .cells((knobs.watch == Who::All).then(|| sees.lights(cast)))
                    .arc("ping")
                    .suspects(sees.dead())
            }
            HeartbeatMonitor::Client { calls } => calls.summary().arc("patience"),
        }
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        match msg {
            Msg::Ping => MessageLabel::new("ping", "", Hue::Amber),
            Msg::Pong => MessageLabel::new("pong", "", Hue::Green).reply(),
            Msg::Write(_, value) => MessageLabel::new("write", value, Hue::Teal),
            Msg::Written(_) => MessageLabel::new("written", "", Hue::Green).reply(),
            Msg::Ask(_) => MessageLabel::new("who is dead?", "", Hue::Violet),
            Msg::Dead(_, dead) => MessageLabel::new("dead", cast.names(dead), Hue::Violet).reply(),
        }
    }

    fn properties() -> Vec<Property<HeartbeatMonitor>> {
        vec![
            // A server that stands still is up.
            Property::always(
                "accuracy",
                "The monitor holds nobody to be dead who is up",
                "Waldo et al. 1994, §4",
                |global| judged(global, (true, true), "is up, and the monitor holds it to be dead"),
            )
            .is("K20"),
            Property::always(
                "the-dead-are-silent",
                "Nobody acknowledges a write while the monitor holds it to be dead",
                "Bailis and Kingsbury 2014",
                |global| {
                    let Some(node) = global.witness.undead else { return Ok(()) };
                    let name = global.name(node);
                    let why = format!("{name} acknowledged a write while the monitor held it to be dead");
                    broken(why, &[global.cast.the("monitor"), node])
                },
            ),
            Property::always(
                "one-view",
                "All who watch a server agree whether it is dead",
                "Alquraan et al. 2018",
                one_view,
            ),
            Property::eventually(
                "completeness",
                "Everybody who has crashed is held to be dead by the monitor",
                "Waldo et al. 1994, §4",
                |global| judged(global, (false, false), "has crashed, and the monitor does not know it"),
            )
            .is("K20"),
        ]
    }
}

/// What a node sees, if it watches and is up.
fn watch<'w>(global: &GlobalState<'w, HeartbeatMonitor>, node: NodeId) -> Option<&'w Watch> {
    match (global.node)(node) {
        (HeartbeatMonitor::Monitor { sees } | HeartbeatMonitor::Server(Server { sees, .. }), true) => {
            Some(sees)
        }
        _ => None,
    }
}

/// Broken by the first server of which that is so: whether it is up, and whether the monitor holds it to be dead.
fn judged(global: &GlobalState<'_, HeartbeatMonitor>, wrong: (bool, bool), how: &str) -> Verdict {
    let monitor = global.cast.the("monitor");
    let Some(dead) = watch(global, monitor).map(Watch::dead) else { return Ok(()) };
    let mut servers = global.cast.of_role("server");
    match servers.find(|&node| ((global.node)(node).1, dead.contains(&node)) == wrong) {
        None => Ok(()),
        Some(node) => broken(format!("{} {how}", global.name(node)), &[monitor, node]),
    }
}

fn one_view(global: &GlobalState<'_, HeartbeatMonitor>) -> Verdict {
    for node in global.cast.of_role("server") {
        let mut first = None;
        for (observer, _) in global.cast.iter() {
            let Some(&belief) = watch(global, observer).and_then(|watch| watch.0.get(&node)) else {
                continue;
            };
            let &mut (other, seen) = first.get_or_insert((observer, belief));
            if seen != belief {
                let names = [observer, other, node].map(|node| global.name(node));
                let why = format!("{} and {} do not agree whether {} is dead", names[0], names[1], names[2]);
                return broken(why, &[observer, other, node]);
            }
        }
    }
    Ok(())
}
