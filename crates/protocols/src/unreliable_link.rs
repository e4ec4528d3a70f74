//! An unreliable link between two nodes, and what either of them can know.
//!
//! In `stream` mode A sends numbered or unnumbered messages to B, with acknowledgements to any depth
//! and copies after a timeout. What B knows is B's state and nothing else: a message that was lost, one
//! that is late and one that was never sent leave B in the same state.
//!
//! In `generals` mode A and B agree on an attack by messengers that may be captured (Gray, *Notes on
//! Data Base Operating Systems*, 1978; the impossibility is due to Akkoyunlu, Ekanadham and Huber, SOSP
//! 1975). With `ack-depth` d the exchange has d+1 messages. Every message but the last is answered; a
//! general who is owed an answer sends its message again. Therefore
//!
//! - who sends the last message attacks without knowing whether it arrives, for nothing will tell, and
//! - who is to receive it attacks only when it has arrived, and waits at its deadline otherwise.
//!
//! Make the exchange longer, and the new last message takes the place of the old one. With `retries` r
//! every copy of the last message can be lost by r+1 drops, and one general attacks alone. Which one is
//! set by `last-word`, so that the same ending (A attacks, B waits) can be reached at every depth: at an
//! even depth the one who has the last word proposes, at an odd depth the other one does.

use std::fmt;
use std::rc::Rc;

use faultline_model::{Argument, ParamField, prelude::*};
use serde::Serializer;

rules! {
    SEND = "send", "sends its next message and cannot see whether it arrives",
        "Saltzer, Reed, Clark 1984, delivery guarantees";
    BLIND_COPY = "blind-copy", "sends another copy, for no answer will ever come",
        "Saltzer, Reed, Clark 1984, delivery guarantees";
    RETRY = "retry", "sends another copy: no answer came in time, and silence does not say why",
        "Akkoyunlu, Ekanadham, Huber 1975";
    GIVE_UP = "give-up", "gives up: it will never know whether its message arrived",
        "Akkoyunlu, Ekanadham, Huber 1975";
    RECEIVE = "receive", "takes the message; nothing tells whether there were others",
        "Saltzer, Reed, Clark 1984, delivery guarantees";
    GAP = "gap", "takes the message and sees a gap before it: a number is missing",
        "Saltzer, Reed, Clark 1984, FIFO message delivery";
    LATE_NOT_LOST = "late-not-lost", "takes the message that was missing: it was late, not lost",
        "Saltzer, Reed, Clark 1984, FIFO message delivery";
    DUPLICATE = "duplicate", "drops the message: it has one with this number",
        "Saltzer, Reed, Clark 1984, duplicate message suppression";
    ACK_THE_ACK = "ack-the-ack", "knows that it was heard, and says so", "Gray 1978, the generals paradox";
    HEARD = "heard", "knows that it was heard; who told does not know that this is known",
        "Gray 1978, the generals paradox";
    ANSWER_AGAIN = "answer-again", "answers again: its answer may have been lost",
        "Akkoyunlu, Ekanadham, Huber 1975";
    OLD_NEWS = "old-news", "ignores what a later message has already told, or what it no longer remembers",
        "Akkoyunlu, Ekanadham, Huber 1975";
    NOT_A_SENDER = "not-a-sender", "refuses: only the sender of a stream sends texts",
        "Saltzer, Reed, Clark 1984, delivery guarantees";
    PROPOSE = "propose", "proposes the attack", "Gray 1978, the generals paradox";
    CONFIRM = "confirm", "sends the next messenger and waits for the answer", "Gray 1978, the generals paradox";
    LAST_WORD = "last-word", "attacks and sends the last messenger: whether it arrives will never be known here",
        "Gray 1978, the generals paradox";
    ATTACK = "attack", "attacks: the messenger that its rule demands has arrived",
        "Gray 1978, the generals paradox";
    WAIT = "wait", "waits: the messenger that its rule demands has not come", "Gray 1978, the generals paradox";
    TOO_LATE = "too-late", "ignores the messenger: it has decided to wait, and a decision stands",
        "Gray 1978, the generals paradox";
}

choice! {
    /// What A and B do.
    pub enum Mode {
        /// A sends B a stream of messages.
        Stream = "stream",
        /// A and B try to agree on an attack.
        Generals = "generals",
    }
}

choice! {
    /// Which general sends the last message of the exchange; the other one may be left waiting.
    pub enum LastWord {
        A = "A",
        B = "B",
    }
}

/// What is said, one text after the other.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Texts(Vec<Word>);

impl Texts {
    /// What stands between two of them where they are written.
    const BETWEEN: &str = "|";
}

impl ParamField for Texts {
    fn read(text: &str, _: &KnobKind) -> Result<Texts, String> {
        let texts = text.split(Texts::BETWEEN).map(str::trim).filter(|text| !text.is_empty());
        let read =
            |text| Word::read(text).ok_or_else(|| format!("each text has at most {} characters", Word::MAX));
        texts.map(read).collect::<Result<_, _>>().map(Texts)
    }
    fn write(&self) -> String {
        let texts: Vec<&str> = self.0.iter().map(|text| &**text).collect();
        texts.join(Texts::BETWEEN)
    }
}

params! {
    pub struct Knobs {
        /// Whether A sends a stream of messages or the two are generals.
        "mode" mode: Mode = Mode::Stream, KnobKind::Choice { options: Mode::WORDS };
        /// How many messages A sends by itself.
        "messages" messages: u64 = 3, KnobKind::count(0, 100);
        /// What its messages say, in order; those without a text are m1, m2, m3 and so on.
        "texts" texts: Texts = Texts::default(), KnobKind::Texts;
        /// How long A waits between two messages.
        "interval" interval: Span = Span::millis(10),
            KnobKind::span(Span::millis(1), Span::secs(10));
        /// Whether messages carry a sequence number, so that B can see a gap.
        "sequence-numbers" sequence_numbers: bool = false, KnobKind::Flag;
        /// How far a message is acknowledged: 0 not at all, 1 by B, 2 the acknowledgement by A too, and so on.
        "ack-depth" ack_depth: u64 = 0, KnobKind::count(0, 7);
        /// How many more copies of a message are sent when its answer does not come.
        "retries" retries: u64 = 0, KnobKind::count(0, 10);
        /// How long an answer is waited for before the next copy is sent.
        "retry-timeout" retry_timeout: Span = Span::millis(30),
            KnobKind::span(Span::millis(1), Span::secs(10));
        /// Which general sends the last message; who proposes follows from it and from the depth.
        "last-word" last_word: LastWord = LastWord::A, KnobKind::Choice { options: LastWord::WORDS };
        /// How long a general waits for the message that its rule demands.
        "deadline" deadline: Span = Span::millis(500),
            KnobKind::span(Span::millis(1), Span::secs(60));
    }
}

operations! {
    pub enum Op for "sender" | "receiver" | "general" {
        Send(value: Word) = "send {value}", "send hello";
    }
}

/// What a message is known by: its text and, with sequence numbers on, its number.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Label {
    /// The sequence number, counted from 1; `None` when messages carry none.
    pub number: Option<u32>,
    pub text: Word,
}

impl fmt::Display for Label {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.number {
            Some(number) => write!(f, "{number} {}", self.text),
            None => f.write_str(&self.text),
        }
    }
}

impl Serialize for Label {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// An acknowledgement has its place in the exchange: at depth 1 it is of the message, beyond that of the
/// acknowledgement before it. The generals' exchange is opened by a proposal to attack.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Message { label: Label },
    Attack,
    Ack { depth: u8, label: Label },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Next,
    /// The answer to what was said about this label is overdue, or the next blind copy is due.
    Retry(Label),
    /// A general decides with what it has.
    Deadline,
}

/// What a node has said and is owed an answer for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Outstanding {
    /// What it said: 0 the message itself, 1 its acknowledgement, 2 the acknowledgement of that …
    pub depth: u8,
    /// How many copies of it have left.
    pub copies: u64,
}

/// What a node has said and is owed an answer for, by label. Without sequence numbers two messages with
/// the same text cannot be told apart and share an entry.
type Open = SortedMap<Label, Outstanding>;

/// A: the end that sends.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Sender {
    /// What has left, in order.
    pub sent: Vec<Label>,
    /// How many of the planned messages have left.
    pub planned: u64,
    /// What has not been acknowledged; always empty without acknowledgements.
    pub unacknowledged: Open,
    /// Without acknowledgements: messages of which more copies will leave, and how many have left.
    pub repeating: SortedMap<Label, u64>,
    /// Requests that are answered when the acknowledgement comes.
    pub calls: SortedMap<Label, Vec<OpId>>,
}

/// B: the end that listens. This is everything that B knows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Receiver {
    /// What has arrived, in order of arrival.
    pub received: Vec<Label>,
    /// With sequence numbers: the highest that has arrived; 0 before the first.
    pub highest: u32,
    /// With sequence numbers: numbers below the highest that have not arrived.
    pub missing: SortedSet<u32>,
    /// Its acknowledgements that have not been acknowledged in turn.
    pub unacknowledged: Open,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Decision {
    Attack,
    Wait,
}

impl Decision {
    pub fn word(self) -> &'static str {
        match self {
            Decision::Attack => "attack",
            Decision::Wait => "wait",
        }
    }
}

/// A general. The messages of the exchange are numbered from 0, the proposal; the last is `ack-depth`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct General {
    /// The latest message of the exchange that has arrived here.
    pub heard: Option<u8>,
    /// The latest message of the exchange that this general has sent.
    pub said: Option<u8>,
    /// How many times it has sent that, unasked.
    pub copies: u64,
    /// The decision that is being written down.
    pub deciding: Option<Decision>,
    /// The decision, once it is on disk. It stands.
    pub decided: Option<Decision>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum UnreliableLink {
    Sender(Sender),
    Receiver(Receiver),
    General(General),
}

/// What every general has ever decided, in order: known to the observer only.
pub type Decisions = SortedMap<NodeId, Vec<Decision>>;

type Ctx<'a> = Cx<'a, UnreliableLink>;

fn message(depth: u8, label: Label) -> Msg {
    if depth == 0 { Msg::Message { label } } else { Msg::Ack { depth, label } }
}

/// Whether what is said at that depth is acknowledged.
fn is_answered(depth: u8, cx: &Ctx<'_>) -> bool {
    u64::from(depth) < cx.params().ack_depth
}

/// Says something for the first time, and waits for the answer if there is to be one.
fn say(open: &mut Open, depth: u8, label: Label, cx: &mut Ctx<'_>) {
    cx.broadcast(&message(depth, label.clone()));
    if is_answered(depth, cx) {
        cx.arm(Timer::Retry(label.clone()), cx.params().retry_timeout);
        open.insert(label, Outstanding { depth, copies: 1 });
    }
}

/// The answer is overdue: sends another copy; false when there are no copies left.
fn say_again(open: &mut Open, label: Label, cx: &mut Ctx<'_>) -> bool {
    let Some(said) = open.get_mut(&label).filter(|said| said.copies <= cx.params().retries) else {
        cx.because(GIVE_UP);
        return false;
    };
    cx.because(RETRY);
    said.copies += 1;
    cx.broadcast(&message(said.depth, label.clone()));
    cx.arm(Timer::Retry(label), cx.params().retry_timeout);
    true
}

/// An acknowledgement arrives; true when it answers what this node said last under that label.
fn hear(open: &mut Open, depth: u8, label: &Label, cx: &mut Ctx<'_>) -> bool {
    let said = open.get(label).map(|outstanding| outstanding.depth);
    if said.is_some_and(|said| said + 1 == depth) {
        open.remove(label);
        cx.disarm(Timer::Retry(label.clone()));
        if is_answered(depth, cx) {
            cx.because(ACK_THE_ACK);
            say(open, depth + 1, label.clone(), cx);
        } else {
            cx.because(HEARD);
        }
        return true;
    }
    let answer = depth + 1;
    let answered = said == Some(answer) || said.is_none() && u64::from(answer) == cx.params().ack_depth;
    if answered {
        cx.because(ANSWER_AGAIN);
        cx.broadcast(&message(answer, label.clone()));
    } else {
        cx.because(OLD_NEWS);
    }
    false
}

impl Sender {
    fn boot(cx: &mut Ctx<'_>) -> Sender {
        let mut sender = Sender::default();
        if cx.params().messages > 0 {
            sender.send_next(cx);
        }
        sender
    }

    /// The next planned message.
    fn send_next(&mut self, cx: &mut Ctx<'_>) {
        cx.because(SEND);
        let text = cx.params().texts.0.get(self.planned as usize).cloned();
        self.planned += 1;
        self.send(text.unwrap_or_else(|| format!("m{}", self.planned).into()), cx);
        if self.planned < cx.params().messages {
            cx.arm(Timer::Next, cx.params().interval);
        }
    }

    fn send(&mut self, text: Word, cx: &mut Ctx<'_>) -> Label {
        let number = cx.params().sequence_numbers.then_some(self.sent.len() as u32 + 1);
        let label = Label { number, text };
        self.sent.push(label.clone());
        say(&mut self.unacknowledged, 0, label.clone(), cx);
        if !is_answered(0, cx) && cx.params().retries > 0 {
            self.repeating.insert(label.clone(), 1);
            cx.arm(Timer::Retry(label.clone()), cx.params().retry_timeout);
        }
        label
    }

    fn on_request(&mut self, id: OpId, text: Word, cx: &mut Ctx<'_>) {
        cx.because(SEND);
        let label = self.send(text, cx);
        if is_answered(0, cx) {
            self.calls.entry(label).or_default().push(id);
        } else {
            cx.reply(id, Answer::Done("sent".into()));
        }
    }

    fn on_ack(&mut self, depth: u8, label: Label, cx: &mut Ctx<'_>) {
        // A restart has made this node forget what it sent.
        if !self.sent.contains(&label) {
            cx.because(OLD_NEWS);
            return;
        }
        if hear(&mut self.unacknowledged, depth, &label, cx) {
            self.answer(&label, &Answer::Done("acknowledged".into()), cx);
        }
    }

    fn on_retry(&mut self, label: Label, cx: &mut Ctx<'_>) {
        if is_answered(0, cx) {
            if !say_again(&mut self.unacknowledged, label.clone(), cx) {
                self.answer(&label, &Answer::Unknown, cx);
            }
            return;
        }
        let Some(copies) = self.repeating.get_mut(&label) else {
            return;
        };
        cx.because(BLIND_COPY);
        *copies += 1;
        let more = *copies <= cx.params().retries;
        cx.broadcast(&message(0, label.clone()));
        if more {
            cx.arm(Timer::Retry(label), cx.params().retry_timeout);
        } else {
            self.repeating.remove(&label);
        }
    }

    fn answer(&mut self, label: &Label, ret: &Answer<Word>, cx: &mut Ctx<'_>) {
        for call in self.calls.remove(label).unwrap_or_default() {
            cx.reply(call, ret.clone());
        }
    }
}

impl Receiver {
    fn on_message(&mut self, label: Label, cx: &mut Ctx<'_>) {
        let again = label.number.is_some() && self.received.contains(&label);
        if again {
            cx.because(DUPLICATE);
            // The sender repeats itself because the acknowledgement did not reach it.
            if is_answered(0, cx) {
                cx.because(ANSWER_AGAIN);
                cx.broadcast(&message(1, label));
            }
            return;
        }
        cx.because(RECEIVE);
        if let Some(number) = label.number {
            self.count(number, cx);
        }
        self.received.push(label.clone());
        if is_answered(0, cx) {
            say(&mut self.unacknowledged, 1, label, cx);
        }
    }

    /// Compares a number that arrives for the first time with those that arrived before.
    fn count(&mut self, number: u32, cx: &mut Ctx<'_>) {
        if self.missing.remove(&number) {
            cx.because(LATE_NOT_LOST);
        } else if number > self.highest {
            if number > self.highest + 1 {
                cx.because(GAP);
            }
            self.missing.extend(self.highest + 1..number);
            self.highest = number;
        }
    }

    fn on_ack(&mut self, depth: u8, label: Label, cx: &mut Ctx<'_>) {
        // A restart has made this node forget what it received.
        if self.received.contains(&label) {
            hear(&mut self.unacknowledged, depth, &label, cx);
        } else {
            cx.because(OLD_NEWS);
        }
    }

    fn on_retry(&mut self, label: Label, cx: &mut Ctx<'_>) {
        say_again(&mut self.unacknowledged, label, cx);
    }
}

impl General {
    fn boot(saved: Option<Decision>, cx: &mut Ctx<'_>) -> General {
        let mut general = General { heard: None, said: None, copies: 0, deciding: saved, decided: saved };
        if saved.is_none() {
            cx.arm(Timer::Deadline, cx.params().deadline);
            if proposes(cx) {
                cx.because(PROPOSE);
                general.say(0, cx);
            }
        }
        general
    }

    /// Sends that message of the exchange for the first time.
    fn say(&mut self, level: u8, cx: &mut Ctx<'_>) {
        self.said = Some(level);
        self.copies = 1;
        if is_last(level, cx) {
            cx.because(LAST_WORD);
            // The decision is on disk before the messenger leaves: what he says stays true.
            self.decide(Decision::Attack, cx);
        }
        cx.broadcast(&messenger(level));
        // Nobody answers the proposal at depth 0, and more copies are all that can be done. Otherwise the
        // last message is sent again when the other general repeats the one before it.
        let repeats_blindly = is_last(level, cx) && level == 0 && cx.params().retries > 0;
        if repeats_blindly || !is_last(level, cx) {
            cx.arm(Timer::Retry(attack()), cx.params().retry_timeout);
        }
    }

    fn decide(&mut self, decision: Decision, cx: &mut Ctx<'_>) {
        self.deciding = Some(decision);
        cx.disarm(Timer::Deadline);
        cx.disarm(Timer::Retry(attack()));
        cx.persist(decision);
    }

    fn on_saved(&mut self, saved: Decision) {
        self.decided = Some(saved);
    }

    /// A messenger arrives with that message of the exchange.
    fn on_level(&mut self, level: u8, cx: &mut Ctx<'_>) {
        if self.deciding == Some(Decision::Wait) {
            cx.because(TOO_LATE);
        } else if self.heard.is_some_and(|heard| level <= heard) {
            self.hear_again(level, cx);
        } else if self.deciding.is_some() {
            // Restarted with its decision and without its memory: it has nothing to add.
            cx.because(OLD_NEWS);
        } else {
            self.heard = Some(level);
            cx.disarm(Timer::Retry(attack()));
            if is_last(level, cx) {
                cx.because(ATTACK);
                self.decide(Decision::Attack, cx);
            } else {
                cx.because(CONFIRM);
                self.say(level + 1, cx);
            }
        }
    }

    /// The other general repeats itself, because it is owed an answer.
    fn hear_again(&mut self, level: u8, cx: &mut Ctx<'_>) {
        if self.said == Some(level + 1) {
            cx.because(ANSWER_AGAIN);
            cx.flush();
            cx.broadcast(&messenger(level + 1));
        } else {
            cx.because(OLD_NEWS);
        }
    }

    fn on_retry(&mut self, cx: &mut Ctx<'_>) {
        let Some(said) = self.said else { return };
        if self.copies > cx.params().retries {
            cx.because(GIVE_UP);
            return;
        }
        self.copies += 1;
        cx.because(if is_last(said, cx) { BLIND_COPY } else { RETRY });
        cx.flush();
        cx.broadcast(&messenger(said));
        if !is_last(said, cx) || self.copies <= cx.params().retries {
            cx.arm(Timer::Retry(attack()), cx.params().retry_timeout);
        }
    }

    fn on_deadline(&mut self, cx: &mut Ctx<'_>) {
        cx.because(WAIT);
        self.decide(Decision::Wait, cx);
    }
}

/// Whether nobody answers that message.
fn is_last(level: u8, cx: &Ctx<'_>) -> bool {
    u64::from(level) >= cx.params().ack_depth
}

/// The messages alternate: with an even last number, who sends the last sent the first too.
fn proposes(cx: &Ctx<'_>) -> bool {
    let has_last_word = cx.cast().find(&cx.params().last_word.write()) == Some(cx.me());
    has_last_word == cx.params().ack_depth.is_multiple_of(2)
}

fn attack() -> Label {
    Label { number: None, text: "attack".into() }
}

fn messenger(level: u8) -> Msg {
    if level == 0 { Msg::Attack } else { Msg::Ack { depth: level, label: attack() } }
}

impl Protocol for UnreliableLink {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<Word>;
    /// A general's decision, which a crash must not undo.
    type Durable = Decision;
    type Witness = Decisions;
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "unreliable-link",
        name: "Unreliable link",
        claim: "Silence carries no information: no number of acknowledgements makes both ends certain.",
        source: "Akkoyunlu, Ekanadham, Huber: Some Constraints and Tradeoffs in the Design of Network \
                 Communications. SOSP 1975. Gray: Notes on Data Base Operating Systems. 1978. Saltzer, Reed, \
                 Clark: End-to-End Arguments in System Design. TOCS 1984.",
        servers: 2,
        rules: RULES,
    };

    fn cast(knobs: &Knobs, _: usize) -> Cast {
        let (a, b) = match knobs.mode {
            Mode::Stream => ("sender", "receiver"),
            Mode::Generals => ("general", "general"),
        };
        Cast::default().one("A", a).one("B", b)
    }

    fn environment() -> Environment {
        Environment { latency: Latency::Uniform(Span::millis(3), Span::millis(7)), ..Environment::default() }
    }

    fn boot(saved: Option<Decision>, cx: &mut Ctx<'_>) -> Self {
        match cx.role() {
            "sender" => UnreliableLink::Sender(Sender::boot(cx)),
            "receiver" => UnreliableLink::Receiver(Receiver::default()),
            _ => UnreliableLink::General(General::boot(saved, cx)),
        }
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match (self, msg) {
            (UnreliableLink::Sender(sender), Msg::Ack { depth, label }) => {
                sender.on_ack(depth, label, cx);
            }
            (UnreliableLink::Receiver(receiver), Msg::Message { label }) => {
                receiver.on_message(label, cx);
            }
            (UnreliableLink::Receiver(receiver), Msg::Ack { depth, label }) => {
                receiver.on_ack(depth, label, cx);
            }
            (UnreliableLink::General(general), Msg::Attack) => general.on_level(0, cx),
            (UnreliableLink::General(general), Msg::Ack { depth, .. }) => {
                general.on_level(depth, cx);
            }
            _ => unreachable!("a message for the other end"),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (UnreliableLink::Sender(sender), Timer::Next) => sender.send_next(cx),
            (UnreliableLink::Sender(sender), Timer::Retry(label)) => sender.on_retry(label, cx),
            (UnreliableLink::Receiver(receiver), Timer::Retry(label)) => {
                receiver.on_retry(label, cx);
            }
            (UnreliableLink::General(general), Timer::Retry(_)) => general.on_retry(cx),
            (UnreliableLink::General(general), Timer::Deadline) => general.on_deadline(cx),
            _ => unreachable!("a timer of the other end"),
        }
    }

    fn on_request(&mut self, id: OpId, Op::Send(text): Op, cx: &mut Ctx<'_>) {
        let UnreliableLink::Sender(sender) = self else {
            cx.because(NOT_A_SENDER);
            return cx.reply(id, Answer::Refused);
        };
        sender.on_request(id, text, cx);
    }

    fn on_saved(&mut self, saved: &Decision, _: &mut Ctx<'_>) {
        if let UnreliableLink::General(general) = self {
            general.on_saved(*saved);
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast) -> NodeSummary {
        match self {
            UnreliableLink::Sender(sender) => NodeSummary::new("sender", Shape::Ringed, Hue::Amber)
                .cell("sent", short(sender.sent.iter()))
                .cells(unanswered(&sender.unacknowledged))
                .arc("retry"),
            UnreliableLink::Receiver(receiver) => {
                let cards = receiver.received.iter().map(|label| Card::new(label).hue(Hue::Teal).firm(true));
                let got = Cell::cards("got", short(receiver.received.iter()), cards.collect());
                let missing: Vec<String> = receiver.missing.iter().take(5).map(u32::to_string).collect();
                let missing = if missing.is_empty() { "–".to_owned() } else { missing.join(" ") };
                NodeSummary::new("receiver", Shape::Circle, Hue::Sky)
                    .cells((!receiver.received.is_empty()).then_some(got))
                    .cells(knobs.sequence_numbers.then(|| Cell::new("missing", missing)))
                    .cells(unanswered(&receiver.unacknowledged))
            }
            UnreliableLink::General(General { said, heard, decided, .. }) => {
                let (role, hue) = match decided {
                    None => ("general", Hue::Sky),
                    Some(Decision::Attack) => ("attacks", Hue::Green),
                    Some(Decision::Wait) => ("waits", Hue::Grey),
                };
                let level = |level: &Option<u8>| match level {
                    None => "–".to_owned(),
                    Some(0) => "proposal".to_owned(),
                    Some(depth) => format!("ack {depth}"),
                };
                NodeSummary::new(role, Shape::Circle, hue)
                    .cell("decided", decided.map_or("–", Decision::word))
                    .cell("said", level(said))
                    .cell("heard", level(heard))
                    .arc("deadline")
            }
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Message { label } => MessageLabel::new("message", label, Hue::Teal),
            Msg::Attack => MessageLabel::new("attack?", "", Hue::Amber),
            Msg::Ack { depth: 1, label } => MessageLabel::new("ack", label, Hue::Violet).reply(),
            Msg::Ack { depth, label } => {
                MessageLabel::new(&format!("ack {depth}"), label, Hue::Violet).reply()
            }
        }
    }

    fn witness(&self, me: NodeId, seen: &mut Rc<Decisions>) {
        let UnreliableLink::General(General { decided: Some(decided), .. }) = self else { return };
        if seen.get(&me).and_then(|decisions| decisions.last()) != Some(decided) {
            Rc::make_mut(seen).entry(me).or_default().push(*decided);
        }
    }

    fn properties() -> Vec<Property<Self>> {
        const GENERALS: &str = "Gray 1978, the generals paradox";
        const DELIVERY: &str = "Saltzer, Reed, Clark 1984, delivery guarantees";
        vec![
            // Over all decisions ever taken, so that a restart cannot hide one.
            Property::always(
                "agreement-of-generals",
                "No general attacks while the other has decided to wait",
                GENERALS,
                agreement,
            )
            .is("K5"),
            Property::always("decided-once", "No general changes its decision", GENERALS, decided_once)
                .is("K5"),
            Property::always(
                "everything-noticed",
                "When nothing is in flight, A or B knows of every message that did not arrive",
                DELIVERY,
                everything_noticed,
            ),
            Property::sometimes(
                "gap-noticed",
                "B sees that a message is missing",
                "Saltzer, Reed, Clark 1984, FIFO message delivery",
                gap_noticed,
            ),
            Property::eventually(
                "all-arrived",
                "Every message that A sent has arrived at B",
                DELIVERY,
                all_arrived,
            ),
            Property::eventually("coordinated-attack", "Both generals attack", GENERALS, coordinated_attack),
        ]
    }
}

/// What a node has said and has heard nothing of, if there is any.
fn unanswered(open: &Open) -> Option<Cell> {
    let cards = open.keys().map(|label| Card::new(label).tag("no answer"));
    (!open.is_empty()).then(|| Cell::cards("unacked", short(open.keys()), cards.collect()))
}

/// A few labels for a cell under a node: all of them, or dots and the last ones.
fn short<'a>(labels: impl DoubleEndedIterator<Item = &'a Label>) -> String {
    const MAX: usize = 5;
    let mut shown: Vec<String> = labels.rev().take(MAX + 1).map(ToString::to_string).collect();
    if shown.len() > MAX {
        shown.truncate(MAX - 1);
        shown.push("…".to_owned());
    }
    shown.reverse();
    if shown.is_empty() { "–".to_owned() } else { shown.join(", ") }
}

fn agreement(global: &GlobalState<'_, UnreliableLink>) -> Verdict {
    let decided = |decision| global.witness.iter().filter(move |(_, all)| all.contains(&decision));
    let alone = decided(Decision::Attack)
        .find_map(|(&bold, _)| Some((bold, *decided(Decision::Wait).find(|&(&idle, _)| idle != bold)?.0)));
    let Some((bold, idle)) = alone else { return Ok(()) };
    let (attacks, waits) = (global.name(bold), global.name(idle));
    let why = format!(
        "{attacks} attacks and {waits} waits: the message that {waits}'s rule demands did not come in time, and \
         nothing tells {attacks} so."
    );
    broken(why, &[bold, idle])
}

fn decided_once(global: &GlobalState<'_, UnreliableLink>) -> Verdict {
    for (&node, decisions) in global.witness {
        if let [first, then, ..] = decisions[..] {
            let name = global.name(node);
            let why = format!("{name} had decided to {} and then decided to {}.", first.word(), then.word());
            return broken(why, &[node]);
        }
    }
    Ok(())
}

/// A and B.
fn ends(cast: &Cast) -> [NodeId; 2] {
    let mut nodes = cast.of_kind(Kind::Server);
    [(); 2].map(|()| nodes.next().expect("a link has two ends"))
}

fn stream<'a>(global: &GlobalState<'a, UnreliableLink>) -> Option<(&'a Sender, &'a Receiver)> {
    match ends(global.cast).map(|end| (global.node)(end).0) {
        [UnreliableLink::Sender(sender), UnreliableLink::Receiver(receiver)] => Some((sender, receiver)),
        _ => None,
    }
}

/// Messages of which A sent more than B received. Copies count once: A sent `sent`, not its copies.
fn not_arrived<'a>(sender: &'a Sender, receiver: &'a Receiver) -> impl Iterator<Item = &'a Label> {
    let count = |labels: &[Label], label: &Label| labels.iter().filter(|&one| one == label).count();
    sender.sent.iter().filter(move |label| count(&sender.sent, label) > count(&receiver.received, label))
}

fn everything_noticed(global: &GlobalState<'_, UnreliableLink>) -> Verdict {
    let Some((sender, receiver)) = stream(global).filter(|_| global.quiet) else { return Ok(()) };
    let noticed = |label: &Label| {
        sender.unacknowledged.contains_key(label)
            || sender.repeating.contains_key(label)
            || label.number.is_some_and(|number| receiver.missing.contains(&number))
    };
    let Some(label) = not_arrived(sender, receiver).find(|label| !noticed(label)) else { return Ok(()) };
    let holds: Vec<String> = receiver.received.iter().map(ToString::to_string).collect();
    let holds = if holds.is_empty() { "nothing".to_owned() } else { holds.join(", ") };
    let [a, b] = ends(global.cast).map(|end| global.name(end));
    let why = format!(
        "{a} sent {label}, it will never arrive, and neither {a} nor {b} can know: {b} holds {holds}."
    );
    broken(why, &ends(global.cast))
}

fn gap_noticed(global: &GlobalState<'_, UnreliableLink>) -> Verdict {
    let [_, b] = ends(global.cast);
    let Some((_, receiver)) = stream(global) else {
        return broken(format!("{} is a general and receives no stream.", global.name(b)), &[b]);
    };
    let name = global.name(b);
    let why = match receiver.highest {
        _ if !receiver.missing.is_empty() => return Ok(()),
        0 => format!("No message with a number has arrived at {name}: it has no way to see a gap."),
        highest => {
            format!("{name} has every number up to {highest}; whether {} exists it cannot know.", highest + 1)
        }
    };
    broken(why, &[b])
}

fn all_arrived(global: &GlobalState<'_, UnreliableLink>) -> Verdict {
    let [a, b] = ends(global.cast);
    let Some((sender, receiver)) = stream(global) else {
        return broken(format!("{} is a general and sends no stream.", global.name(a)), &[a]);
    };
    if sender.planned < global.params.messages {
        return broken(
            format!("{} has sent {} of {} messages.", global.name(a), sender.planned, global.params.messages),
            &[a],
        );
    }
    match not_arrived(sender, receiver).next() {
        None => Ok(()),
        Some(label) => broken(format!("{label} has not arrived at {}.", global.name(b)), &[b]),
    }
}

fn coordinated_attack(global: &GlobalState<'_, UnreliableLink>) -> Verdict {
    let attacks = |node: &UnreliableLink| {
        matches!(node, UnreliableLink::General(General { decided: Some(Decision::Attack), .. }))
    };
    match global.cast.of_kind(Kind::Server).find(|&node| !attacks((global.node)(node).0)) {
        None => Ok(()),
        Some(node) => broken(format!("{} has not decided to attack.", global.name(node)), &[node]),
    }
}

#[cfg(test)]
mod tests {
    use faultline_model::Params;

    use super::*;

    fn label(number: Option<u32>, text: &str) -> Label {
        Label { number, text: text.into() }
    }

    #[test]
    fn a_cell_shows_the_last_labels_and_says_that_there_are_more() {
        let labels: Vec<Label> = (1..=7).map(|n| label(Some(n), &format!("m{n}"))).collect();
        assert_eq!(short(labels[..4].iter()), "1 m1, 2 m2, 3 m3, 4 m4");
        assert_eq!(short(labels[..5].iter()), "1 m1, 2 m2, 3 m3, 4 m4, 5 m5");
        assert_eq!(short(labels.iter()), "…, 4 m4, 5 m5, 6 m6, 7 m7");
        assert_eq!(short([].iter()), "–");
    }

    #[test]
    fn texts_are_written_as_they_are_read() {
        let mut knobs = Knobs::default();
        knobs.set("texts", "Hi Bo | Party moved to 8|").unwrap();
        assert_eq!(knobs.get("texts").unwrap(), "Hi Bo|Party moved to 8");
        assert!(knobs.set("texts", &"x".repeat(33)).unwrap_err().to_string().contains("32 characters"));
    }

    #[test]
    fn every_knob_has_a_sentence_and_reads_back_its_default() {
        for knob in Knobs::knobs() {
            assert!(knob.about.ends_with('.'), "{}", knob.about);
            let mut knobs = Knobs::default();
            knobs.set(knob.name, &Knobs::default().get(knob.name).unwrap()).unwrap();
            assert_eq!(knobs, Knobs::default(), "{}", knob.name);
        }
        assert!(Knobs::default().set("ack-depth", "8").unwrap_err().to_string().contains("from 0 to 7"));
    }
}
