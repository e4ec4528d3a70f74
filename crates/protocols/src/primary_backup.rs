//! One server works, another does the same after it, and takes over when the first is silent (Scales, Nelson and
//! Venkitachalam, *The Design of a Practical System for Fault-Tolerant Virtual Machines*, 2010, §2).
//!
//! The primary sends all that it is asked over a logging channel, so that the backup comes to the same state. By the
//! Output Rule an answer leaves only when the backup has what led to it. Whoever misses the other wants to go on
//! alone; since it may only be the channel that is cut, a mark on the disk that both share lets one of them.

use faultline_model::prelude::*;

use crate::register::heard;

rules! {
    clients "Scales et al. 2010 §2.1";
    HOLD = "output-rule", "does it, logs it for the backup, and keeps the answer until the backup has it", "Scales et al. 2010 §2.2";
    AT_ONCE = "answer-at-once", "answers before the backup has what led to that", "against Scales et al. 2010 §2.2";
    RELEASE = "release", "hears that the backup has it: the answer leaves", "Scales et al. 2010 §2.2";
    REPLAY = "replay", "does the same, keeps the answer to itself, and says that it has it", "Scales et al. 2010 §2.1";
    GAP = "gap", "lacks what came before that, and waits for it", "Scales et al. 2010 §2.1";
    SEND_LOG = "send-log", "sends what the backup may lack", "Scales et al. 2010 §3.2";
    BEAT = "heartbeat", "says that it is there, and logs again what the backup may lack", "Scales et al. 2010 §2.3";
    ALIVE = "alive", "hears the other, and waits anew", "Scales et al. 2010 §2.3";
    ASK_DISK = "test-and-set", "misses the other: asks the shared disk whether it may go on alone", "Scales et al. 2010 §2.3";
    UNASKED = "go-live-unasked", "misses the other, and goes on alone", "against Scales et al. 2010 §2.3";
    MARK = "mark", "is marked for the first who asks: that one may go on", "Scales et al. 2010 §2.3";
    MARKED = "marked", "is marked for the other already, and says no", "Scales et al. 2010 §2.3";
    GO_LIVE = "go-live", "may go on alone, and answers what had to wait", "Scales et al. 2010 §2.3";
    HALT = "halt", "may not go on, because the other does: it halts", "Scales et al. 2010 §2.3";
    ALONE = "alone", "is alone, and answers at once", "Scales et al. 2010 §2.3";
    LEARN = "learn", "hears who goes on, and asks there", "Scales et al. 2010 §3.1";
    LATE = "late", "ignores what is over, or not meant for it", "Scales et al. 2010 §2.1";
}

params! {
    pub struct Knobs {
        /// Whether an answer waits until the backup has what led to it.
        "output-rule" output_rule: bool = true, KnobKind::rule("output-rule");
        /// Whether a mark on the shared disk decides who may go on alone; without it there is no such disk.
        "test-and-set" test_and_set: bool = true, KnobKind::rule("test-and-set");
        /// How long the primary collects what is to be logged before it sends it.
        "log-delay" log_delay: Span = Span::ZERO, KnobKind::span(Span::ZERO, Span::secs(60));
        /// How long one server may be silent before the other takes it to have stopped.
        "silence" silence: Span = Span::millis(200), KnobKind::span(Span::millis(3), Span::secs(3_600));
        /// How long a client waits before it asks again, at the other server.
        "patience" patience: Span = Span::millis(500), KnobKind::span(Span::millis(1), Span::secs(3_600));
        /// How many clients there are.
        "clients" clients: u64 = 1, KnobKind::count(0, 9);
    }
}

operations! {
    pub enum Op for "client" {
        Write(key: Word, value: Word) = "write {key}={value}", "write x=red";
        Read(key: Word) = "read {key}", "read x";
    }
}

/// Something that a client has asked, in the order in which it was done.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Entry {
    pub client: NodeId,
    pub id: OpId,
    pub op: Op,
}

/// Numbers are those of entries, from 1.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Request(OpId, Op),
    Answer(OpId, Version),
    Log(u64, Entry),
    Ack(u64),
    Heartbeat,
    MayI,
    YouMay,
    YouMayNot,
    Here,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Heartbeat,
    Log,
    Silent,
    Patience(OpId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Mode {
    Primary,
    Backup,
    /// Misses the other, and has asked the disk.
    Asks,
    Alone,
    Halted,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Server {
    pub mode: Mode,
    pub log: Vec<Entry>,
    /// Both have that many entries.
    pub both: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Client {
    pub calls: Calls<Op>,
    /// Whom it asks.
    pub asks: NodeId,
    /// What it was told last.
    pub told: Option<Word>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum PrimaryBackup {
    Server(Server),
    Disk { mark: Option<NodeId> },
    Client(Client),
}

/// A server that starts again has lost its memory, and stays out.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Saved {
    pub is_new: bool,
    pub mark: Option<NodeId>,
}

type Ctx<'a> = Cx<'a, PrimaryBackup>;

const ASKING: Asking<PrimaryBackup> =
    Asking { unknown: Answer::Unknown, timer: Timer::Patience, patience: |knobs| (knobs.patience, 5) };

/// The first server, or the one that is not this.
fn other(cx: &Ctx<'_>, this: Option<NodeId>) -> NodeId {
    cx.cast().of_role("server").find(|&node| Some(node) != this).unwrap_or(cx.me())
}

impl Server {
    fn last(&self) -> u64 {
        self.log.len() as u64
    }

    /// What follows from an entry: the answer that a client gets, or does not.
    fn answer(&self, number: u64, cx: &mut Ctx<'_>) {
        let done = &self.log[..number as usize];
        let Entry { client, id, op } = done[done.len() - 1].clone();
        let found = match &op {
            Op::Write(..) => Version::written(number),
            Op::Read(key) => {
                value(done, key).map_or_else(Version::none, |(at, it)| Version::new(at, it.clone()))
            }
        };
        cx.send(client, Msg::Answer(id, found));
    }

    fn on_request(&mut self, entry: Entry, cx: &mut Ctx<'_>) {
        if !matches!(self.mode, Mode::Primary | Mode::Alone) {
            return cx.because(LATE);
        }
        let known = self.log.iter().position(|known| known.id == entry.id);
        let number = known.map_or(self.last(), |place| place as u64) + 1;
        if known.is_none() {
            self.log.push(entry.clone());
        }
        let waits = self.mode == Mode::Primary && number > self.both;
        match cx.params().log_delay {
            Span::ZERO if waits => cx.send(other(cx, Some(cx.me())), Msg::Log(number, entry)),
            delay if waits => cx.arm(Timer::Log, delay),
            _ => {}
        }
        if waits && cx.params().output_rule {
            return cx.because(HOLD);
        }
        self.answer(number, cx);
        cx.because(if waits { AT_ONCE } else { ALONE });
    }

    fn on_log(&mut self, number: u64, entry: Entry, cx: &mut Ctx<'_>) {
        if self.mode != Mode::Backup {
            return cx.because(LATE);
        }
        cx.arm(Timer::Silent, cx.params().silence);
        if number > self.last() + 1 {
            return cx.because(GAP);
        }
        if number > self.last() {
            self.log.push(entry);
            self.both = number;
        }
        cx.send_by(REPLAY, other(cx, Some(cx.me())), Msg::Ack(number));
    }

    fn on_ack(&mut self, number: u64, cx: &mut Ctx<'_>) {
        if self.mode != Mode::Primary {
            return cx.because(LATE);
        }
        cx.arm(Timer::Silent, cx.params().silence);
        cx.because(RELEASE);
        self.release(number, cx);
    }

    /// Answers that had to wait leave.
    fn release(&mut self, number: u64, cx: &mut Ctx<'_>) {
        if cx.params().output_rule {
            (self.both + 1..=number).for_each(|number| self.answer(number, cx));
        }
        self.both = self.both.max(number);
    }

    fn on_silence(&mut self, cx: &mut Ctx<'_>) {
        if !cx.params().test_and_set {
            self.go_live(cx);
            return cx.because(UNASKED);
        }
        self.mode = Mode::Asks;
        cx.send_by(ASK_DISK, cx.cast().the("disk"), Msg::MayI);
        cx.arm(Timer::Silent, cx.params().silence);
    }

    fn go_live(&mut self, cx: &mut Ctx<'_>) {
        self.mode = Mode::Alone;
        cx.because(GO_LIVE);
        self.release(self.last(), cx);
        cx.cast().of_role("client").for_each(|client| cx.send(client, Msg::Here));
        cx.disarm(Timer::Silent);
        cx.disarm(Timer::Heartbeat);
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Request(id, op) => self.on_request(Entry { client: from, id, op }, cx),
            Msg::Log(number, entry) => self.on_log(number, entry, cx),
            Msg::Ack(number) => self.on_ack(number, cx),
            Msg::Heartbeat if matches!(self.mode, Mode::Primary | Mode::Backup) => {
                cx.because(ALIVE);
                cx.arm(Timer::Silent, cx.params().silence);
            }
            Msg::YouMay if self.mode == Mode::Asks => self.go_live(cx),
            Msg::YouMayNot if self.mode == Mode::Asks => {
                cx.because(HALT);
                self.mode = Mode::Halted;
                cx.disarm(Timer::Silent);
                cx.disarm(Timer::Heartbeat);
            }
            _ => cx.because(LATE),
        }
    }

    fn on_heartbeat(&self, cx: &mut Ctx<'_>) {
        self.log_again(cx);
        cx.send_by(BEAT, other(cx, Some(cx.me())), Msg::Heartbeat);
        cx.arm(Timer::Heartbeat, Span(cx.params().silence.0 / 3));
    }

    /// Sends what the backup may lack.
    fn log_again(&self, cx: &mut Ctx<'_>) {
        if self.mode == Mode::Primary {
            let to = other(cx, Some(cx.me()));
            (self.both..self.last())
                .for_each(|at| cx.send(to, Msg::Log(at + 1, self.log[at as usize].clone())));
        }
        cx.because(SEND_LOG);
    }

    fn summary(&self, knobs: &Knobs) -> NodeSummary {
        let (role, shape, hue) = match self.mode {
            Mode::Primary => ("primary", Shape::Ringed, Hue::Amber),
            Mode::Backup => ("backup", Shape::Circle, Hue::Sky),
            Mode::Asks => ("asks the disk", Shape::Circle, Hue::Violet),
            Mode::Alone => ("alone", Shape::Ringed, Hue::Amber),
            Mode::Halted => ("halted", Shape::Circle, Hue::Grey),
        };
        let latest = |key: &Word| value(&self.log, key).map(|(at, _)| at);
        let cards = (1..).zip(&self.log).filter_map(|(number, entry)| match &entry.op {
            Op::Write(key, value) if latest(key) == Some(number) => {
                let is_other = |entry: &Entry| matches!(&entry.op, Op::Write(other, _) if other != key);
                let tag = if self.log.iter().any(is_other) { &**key } else { "" };
                Some(Card::value(value).tag(tag))
            }
            _ => None,
        });
        let holds = knobs.output_rule && self.mode == Mode::Primary && self.both < self.last();
        let summary = NodeSummary::new(role, shape, hue).arc("silent");
        summary.cells([Cell::row("has", cards)]).cell_if(holds, "waits", "to answer")
    }
}

/// The latest value of a key, and the number of the entry that wrote it.
fn value<'l>(log: &'l [Entry], key: &Word) -> Option<(u64, &'l Word)> {
    let latest = |(place, entry): (usize, &'l Entry)| Some((place as u64 + 1, written(&entry.op, key)?));
    log.iter().enumerate().rev().find_map(latest)
}

fn written<'o>(op: &'o Op, wanted: &Word) -> Option<&'o Word> {
    if let Op::Write(key, value) = op { Some(value).filter(|_| key == wanted) } else { None }
}

impl Client {
    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Answer(id, found) => {
                if self.calls.awaits(id) {
                    self.told = Some(found.told());
                }
                self.calls.answered(id, found, &ASKING, cx);
            }
            Msg::Here => {
                cx.because(LEARN);
                self.asks = from;
            }
            _ => cx.because(LATE),
        }
    }

    fn send(to: NodeId, call: &Call<Op>, cx: &mut Ctx<'_>) {
        cx.send(to, Msg::Request(call.id, call.op.clone()));
    }
}

impl Protocol for PrimaryBackup {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<Version>;
    type Durable = Saved;
    type Witness = ();
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "primary-backup",
        name: "Primary and backup",
        claim: "Whatever a client was told, whoever goes on knows it; and only one goes on.",
        source: "Scales, Nelson, Venkitachalam: The Design of a Practical System for Fault-Tolerant Virtual Machines. \
                 ACM SIGOPS Operating Systems Review 44(4), 2010.",
        servers: 2,
        rules: RULES,
    };

    const SEARCH: SearchHints<PrimaryBackup> =
        SearchHints { needs_real_time_order: |_| true, ..SearchHints::NONE };

    fn cast(knobs: &Knobs, _: usize) -> Cast {
        let cast = Cast::default().many("S", 2, "server").clients("C", knobs.clients as usize);
        if knobs.test_and_set { cast.one("D", "disk") } else { cast }
    }

    fn environment() -> Environment {
        Environment { fifo: true, ..Environment::default() }
    }

    fn initial_disk(_: NodeId, _: &Cast, _: &Knobs) -> Option<Saved> {
        Some(Saved { is_new: true, mark: None })
    }

    fn boot(saved: Option<Saved>, cx: &mut Ctx<'_>) -> PrimaryBackup {
        let saved = saved.unwrap_or(Saved { is_new: false, mark: None });
        match cx.role() {
            "client" => {
                PrimaryBackup::Client(Client { calls: Calls::default(), asks: other(cx, None), told: None })
            }
            "disk" => PrimaryBackup::Disk { mark: saved.mark },
            _ => {
                cx.persist(Saved { is_new: false, mark: None });
                let mode = match (saved.is_new, other(cx, None) == cx.me()) {
                    (false, _) => Mode::Halted,
                    (true, true) => Mode::Primary,
                    (true, false) => Mode::Backup,
                };
                if saved.is_new {
                    cx.arm(Timer::Silent, cx.params().silence);
                    cx.arm(Timer::Heartbeat, Span(cx.params().silence.0 / 3));
                }
                PrimaryBackup::Server(Server { mode, log: vec![], both: 0 })
            }
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        // A server stays silent until its disk records that it has run. Otherwise it could restart as if it were new.
        cx.flush();
        match (self, msg) {
            (PrimaryBackup::Server(server), msg) => server.on_message(from, msg, cx),
            (PrimaryBackup::Client(client), msg) => client.on_message(from, msg, cx),
            (PrimaryBackup::Disk { mark }, Msg::MayI) => {
                let free = mark.is_none_or(|marked| marked == from);
                if free {
                    *mark = Some(from);
                    cx.persist(Saved { is_new: false, mark: *mark });
                }
                let (rule, answer) = if free { (MARK, Msg::YouMay) } else { (MARKED, Msg::YouMayNot) };
                cx.send_by(rule, from, answer);
            }
            (PrimaryBackup::Disk { .. }, _) => cx.because(LATE),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        cx.flush();
        match (self, timer) {
            (PrimaryBackup::Server(server), Timer::Heartbeat) => server.on_heartbeat(cx),
            (PrimaryBackup::Server(server), Timer::Log) => server.log_again(cx),
            (PrimaryBackup::Server(server), Timer::Silent) => server.on_silence(cx),
            (PrimaryBackup::Client(client), Timer::Patience(id)) => {
                let to = other(cx, Some(client.asks));
                client.asks = to;
                client.calls.impatient(id, &ASKING, cx, |call, cx| Client::send(to, call, cx));
            }
            _ => cx.because(LATE),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if let PrimaryBackup::Client(client) = self {
            let to = client.asks;
            client.told = None;
            client.calls.ask((id, op), &ASKING, cx, |call, cx| Client::send(to, call, cx));
        }
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast) -> NodeSummary {
        match self {
            PrimaryBackup::Server(server) => server.summary(knobs),
            PrimaryBackup::Client(Client { calls, told, .. }) => {
                calls.summary().arc("patience").cells(heard(told.as_ref()))
            }
            PrimaryBackup::Disk { mark } => {
                let mark = mark.iter().map(|&node| Card::new(cast.name(node)).hue(Hue::Amber).firm(true));
                NodeSummary::new("shared disk", Shape::Cylinder, Hue::Violet).cells([Cell::row("mark", mark)])
            }
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        let entry = |verb: &str, op: &Op| match op {
            Op::Write(key, value) => MessageLabel::new(verb, format!("{key}={value}"), Hue::Amber),
            Op::Read(key) => MessageLabel::new(&verb.replace("write", "read"), key, Hue::Sky),
        };
        match msg {
            Msg::Request(_, op) => entry("write", op),
            Msg::Answer(_, found) => found.label(),
            Msg::Log(_, logged) => entry("log write", &logged.op),
            Msg::Ack(number) => MessageLabel::new("has", number, Hue::Green).reply(),
            Msg::Heartbeat => MessageLabel::new("heartbeat", "", Hue::Grey),
            Msg::MayI => MessageLabel::new("may I go on?", "", Hue::Violet),
            Msg::YouMay => MessageLabel::new("yes", "", Hue::Green).reply(),
            Msg::YouMayNot => MessageLabel::new("no", "", Hue::Red).reply(),
            Msg::Here => MessageLabel::new("ask me", "", Hue::Amber),
        }
    }

    fn properties() -> Vec<Property<PrimaryBackup>> {
        vec![
            Property::always(
                "answers-last",
                "Whoever goes on alone has everything that a client was told is saved",
                "Scales et al. 2010 §2.2, Output Requirement",
                answers_last,
            )
            .is("K16"),
            Property::always(
                "one-goes-on",
                "Never do both go on alone",
                "Scales et al. 2010 §2.3",
                |global| match alone(global)[..] {
                    [(one, _), (other, _), ..] => {
                        let names = (global.name(one), global.name(other));
                        broken(format!("{} and {} both go on alone", names.0, names.1), &[one, other])
                    }
                    _ => Ok(()),
                },
            )
            .is("K6"),
            Property::linearizable("Herlihy & Wing 1990 §2", |global| {
                nothing_older(global, |(Op::Write(key, _) | Op::Read(key))| key.clone())
            }),
        ]
    }
}

fn alone<'a>(global: &GlobalState<'a, PrimaryBackup>) -> Vec<(NodeId, &'a Server)> {
    let alone = |(id, node): (NodeId, &'a PrimaryBackup)| match node {
        PrimaryBackup::Server(server) if server.mode == Mode::Alone => Some((id, server)),
        _ => None,
    };
    global.up().filter_map(alone).collect()
}

fn answers_last(global: &GlobalState<'_, PrimaryBackup>) -> Verdict {
    for (id, server) in alone(global) {
        let told =
            global.history.iter().filter(|record| matches!(record.returned, Some((Answer::Done(_), _))));
        let mut writes = told.filter(|record| matches!(record.op, Op::Write(..)));
        if let Some(lost) = writes.find(|record| !server.log.iter().any(|entry| entry.id == record.id)) {
            let (client, name) = (global.name(lost.client), global.name(id));
            return broken(
                format!("{client} was told that “{}” is saved, and {name} lacks it", lost.op),
                &[id],
            );
        }
    }
    Ok(())
}
