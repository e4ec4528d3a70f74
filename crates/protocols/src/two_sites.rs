//! The same data at several sites, each of which answers its own clients: what a site does while it does not hear the
//! others.
//!
//! Before it answers, a site tells or asks all others, so that the data looks like one copy. While the network is cut
//! it can wait, and its clients with it, or answer alone, and be wrong. A third way there is none (Gilbert and Lynch,
//! *Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web Services*, 2002, Theorem
//! 1). Also without a cut the others' answers cost a round trip, or one goes without them, and is wrong now and then
//! (Abadi, *Consistency Tradeoffs in Modern Distributed Database System Design*, 2012).

use faultline_model::prelude::*;

use crate::register::heard;

rules! {
    clients "Gilbert & Lynch 2002 §2";
    ASK_OTHERS = "ask-first", "tells or asks the other sites before it answers", "Gilbert & Lynch 2002 §4.1";
    AT_ONCE = "answer-at-once", "answers with what it has, and the others hear of it later", "Abadi 2012";
    ANSWER = "answer", "has heard all others, and answers", "Gilbert & Lynch 2002 §4.1";
    COUNT = "count", "has not heard all others yet", "Gilbert & Lynch 2002 §4.1";
    KEEP_WAITING = "keep-waiting", "does not hear the others: asks again and lets its client wait", "Gilbert & Lynch 2002 §3.1";
    ALONE = "answer-alone", "does not hear the others, and answers with what it has", "Gilbert & Lynch 2002 §3.1";
    TELL_AGAIN = "tell-again", "tells those again who have not heard it", "Gilbert & Lynch 2002 §3.1";
    TAKE = "take", "takes over what is later than its own, and says that it has it", "Gilbert & Lynch 2002 §4.1";
    TELL = "tell", "says what it has", "Gilbert & Lynch 2002 §4.1";
    LATE = "late", "ignores what is over", "Gilbert & Lynch 2002 §4.1";
}

choice! {
    pub enum CutOff { Wait = "wait", Answer = "answer", }
}

params! {
    pub struct Knobs {
        /// Whether a site hears the others before it answers.
        "ask-first" ask_first: bool = true, KnobKind::rule("ask-first");
        /// What the first site does while it does not hear the others.
        "first-site" first: CutOff = CutOff::Wait, KnobKind::Choice { options: CutOff::WORDS };
        /// What the other sites do then.
        "other-sites" others: CutOff = CutOff::Wait, KnobKind::Choice { options: CutOff::WORDS };
        /// How long a site waits for the others before it takes itself to be cut off.
        "silence" silence: Span = Span::millis(300), KnobKind::span(Span::millis(1), Span::secs(3_600));
        /// How long a client waits before it gives up.
        "patience" patience: Span = Span::secs(10), KnobKind::span(Span::millis(1), Span::secs(86_400));
        /// How many clients there are; the first asks the first site, the second the second, and so on.
        "clients" clients: u64 = 2, KnobKind::count(0, 9);
    }
}

operations! {
    pub enum Op for "client" {
        Write(value: Word) = "write x={value}", "write x=red";
        Read = "read x", "read x";
    }
}

/// What a site has, and which write it is from: the higher number is later, and of equal ones that of the later site.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Held {
    pub number: u64,
    pub by: NodeId,
    pub value: Word,
}

impl Held {
    /// Versions in the order in which they count, as one number each.
    fn version(&self, value: &str) -> Version {
        let none = self.number == 0;
        if none {
            Version::none()
        } else {
            Version::new(self.number << 16 | u64::from(self.by.0), value.into())
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Request(OpId, Op),
    Answer(OpId, Version),
    Update(OpId, Held),
    Query(OpId),
    Holds(OpId, Held),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Silent(OpId),
    Patience(OpId),
}

/// What a client has asked a site.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Open {
    pub client: NodeId,
    pub id: OpId,
    /// What it writes; `None` for a read.
    pub writes: Option<Held>,
    /// For a read, the version that it will return once every site is known to hold it.
    pub reads: Option<Held>,
    pub heard: SortedSet<NodeId>,
    /// A write that was answered alone stays here until all others have it.
    pub answered: bool,
    /// Whether it has taken too long already.
    pub waits: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Site {
    pub held: Held,
    pub open: Vec<Open>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Client {
    pub calls: Calls<Op>,
    /// What it was told last.
    pub told: Option<Word>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum TwoSites {
    Site(Site),
    Client(Client),
}

type Ctx<'a> = Cx<'a, TwoSites>;

const ASKING: Asking<TwoSites> =
    Asking { unknown: Answer::Unknown, timer: Timer::Patience, patience: |knobs| (knobs.patience, 1) };

impl Site {
    fn on_request(&mut self, client: NodeId, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        let writes = match op {
            Op::Read => None,
            Op::Write(value) => Some(Held { number: self.held.number + 1, by: cx.me(), value }),
        };
        writes.iter().for_each(|held| self.take(held, cx));
        let reads = writes.is_none().then(|| self.held.clone());
        self.open.push(Open {
            client,
            id,
            writes,
            reads,
            heard: SortedSet::new(),
            answered: false,
            waits: false,
        });
        let place = self.open.len() - 1;
        if cx.params().ask_first && cx.servers() > 1 {
            self.ask(place, cx);
            cx.because(ASK_OTHERS);
        } else {
            self.answer(place, cx);
            cx.because(AT_ONCE);
        }
    }

    /// What is later stays, on disk before anybody hears of it.
    fn take(&mut self, held: &Held, cx: &mut Ctx<'_>) {
        if *held > self.held {
            self.held = held.clone();
            cx.persist(self.held.clone());
        }
    }

    /// Tells or asks the sites that have not answered yet.
    fn ask(&self, place: usize, cx: &mut Ctx<'_>) {
        let Open { id, writes, heard, .. } = &self.open[place];
        let msg = writes.clone().map_or(Msg::Query(*id), |held| Msg::Update(*id, held));
        cx.peers().filter(|peer| !heard.contains(peer)).for_each(|peer| cx.send(peer, msg.clone()));
        cx.arm(Timer::Silent(*id), cx.params().silence);
    }

    /// Answers its client; a write is told on until all have it.
    fn answer(&mut self, place: usize, cx: &mut Ctx<'_>) {
        let open = &mut self.open[place];
        let (first, all) = (!open.answered, open.heard.len() == cx.servers() - 1);
        open.answered = true;
        if first {
            let read = open.reads.as_ref().filter(|_| all).unwrap_or(&self.held);
            let version =
                open.writes.as_ref().map_or_else(|| read.version(&read.value), |it| it.version("ok"));
            cx.send(open.client, Msg::Answer(open.id, version));
        }
        if all || open.writes.is_none() {
            cx.disarm(Timer::Silent(open.id));
            self.open.remove(place);
        } else {
            self.ask(place, cx);
        }
    }

    fn on_holds(&mut self, from: NodeId, id: OpId, held: Held, cx: &mut Ctx<'_>) {
        self.take(&held, cx);
        let Some(place) = self.open.iter().position(|open| open.id == id) else { return cx.because(LATE) };
        // A read writes its result back first, or a later operation at another site could miss it (ABD 1995).
        let Open { reads, heard, .. } = &mut self.open[place];
        match reads {
            Some(result) if held < *result => {
                return cx.send_by(COUNT, from, Msg::Update(id, result.clone()));
            }
            Some(result) if held > *result => {
                let behind = std::mem::take(heard);
                behind.iter().for_each(|&site| cx.send(site, Msg::Update(id, held.clone())));
                *result = held;
            }
            _ => {}
        }
        self.open[place].heard.insert(from);
        if self.open[place].heard.len() < cx.servers() - 1 {
            return cx.because(COUNT);
        }
        self.answer(place, cx);
        cx.because(ANSWER);
    }

    fn on_silence(&mut self, id: OpId, cx: &mut Ctx<'_>) {
        cx.flush();
        let Some(place) = self.open.iter().position(|open| open.id == id) else { return cx.because(LATE) };
        let is_first = cx.cast().rank(cx.me()) == 0;
        let alone = if is_first { cx.params().first } else { cx.params().others };
        self.open[place].waits = true;
        if self.open[place].answered || alone == CutOff::Wait {
            self.ask(place, cx);
            return cx.because(if self.open[place].answered { TELL_AGAIN } else { KEEP_WAITING });
        }
        self.answer(place, cx);
        cx.because(ALONE);
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        // Nothing may leave that a crash could still take back.
        cx.flush();
        match msg {
            Msg::Request(id, op) => self.on_request(from, id, op, cx),
            Msg::Update(id, held) => {
                self.take(&held, cx);
                cx.send_by(TAKE, from, Msg::Holds(id, self.held.clone()));
            }
            Msg::Query(id) => cx.send_by(TELL, from, Msg::Holds(id, self.held.clone())),
            Msg::Holds(id, held) => self.on_holds(from, id, held, cx),
            Msg::Answer(..) => cx.because(LATE),
        }
    }
}

impl Protocol for TwoSites {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<Version>;
    type Durable = Held;
    type Witness = ();
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "two-sites",
        name: "Two sites",
        claim: "A site that does not hear the others can wait, or be wrong.",
        source: "Gilbert, Lynch: Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant \
                 Web Services. SIGACT News 33(2), 2002. Abadi: Consistency Tradeoffs in Modern Distributed Database \
                 System Design. IEEE Computer 45(2), 2012.",
        servers: 2,
        rules: RULES,
    };

    const SEARCH: SearchHints<TwoSites> =
        SearchHints { needs_real_time_order: |_| true, ..SearchHints::NONE };

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        Cast::default().many("S", servers, "site").clients("C", knobs.clients as usize)
    }

    /// Clients stand beside their own site.
    fn linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        let (one, other) = (cast.kind(from), cast.kind(to));
        let own =
            cast.rank(from) % cast.of_role("site").count() == cast.rank(to) % cast.of_role("site").count();
        from != to && (one == Kind::Server && other == Kind::Server || one != other && own)
    }

    fn boot(saved: Option<Held>, cx: &mut Ctx<'_>) -> TwoSites {
        if cx.role() == "client" {
            return TwoSites::Client(Client::default());
        }
        let nothing = Held { number: 0, by: NodeId(0), value: "nothing".into() };
        TwoSites::Site(Site { held: saved.unwrap_or(nothing), open: vec![] })
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match (self, msg) {
            (TwoSites::Site(site), msg) => {
                site.on_message(from, msg, cx);
            }
            (TwoSites::Client(client), Msg::Answer(id, found)) => {
                if client.calls.awaits(id) {
                    client.told = Some(found.told());
                }
                client.calls.answered(id, found, &ASKING, cx);
            }
            _ => cx.because(LATE),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (TwoSites::Site(site), Timer::Silent(id)) => site.on_silence(id, cx),
            (TwoSites::Client(client), Timer::Patience(id)) => {
                client.calls.impatient(id, &ASKING, cx, |_, _| {})
            }
            _ => cx.because(LATE),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        let TwoSites::Client(client) = self else { return };
        let sites: Vec<NodeId> = cx.cast().of_role("site").collect();
        let site = sites[cx.cast().rank(cx.me()) % sites.len()];
        client.told = None;
        client
            .calls
            .ask((id, op), &ASKING, cx, |call, cx| cx.send(site, Msg::Request(call.id, call.op.clone())));
    }

    fn summary(&self, _: &Knobs, _: &Cast) -> NodeSummary {
        match self {
            TwoSites::Client(Client { calls, told }) => calls.summary().cells(heard(told.as_ref())),
            TwoSites::Site(Site { held, open }) => {
                let waits = open.iter().any(|open| !open.answered && open.waits);
                let alone = open.iter().any(|open| open.answered);
                let (role, hue) = match (waits, alone) {
                    (true, _) => ("waits", Hue::Violet),
                    (false, true) => ("alone", Hue::Amber),
                    _ => ("site", Hue::Sky),
                };
                let unsaved = open.iter().any(|open| !open.answered && open.writes.as_ref() == Some(held));
                let card =
                    Some(held).filter(|held| held.number > 0).map(|it| Card::value(&it.value).firm(!unsaved));
                NodeSummary::new(role, Shape::Circle, hue).cells([Cell::row("has", card)])
            }
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Request(_, Op::Write(value)) => MessageLabel::new("write", value, Hue::Amber),
            Msg::Request(_, Op::Read) => MessageLabel::new("read", "", Hue::Sky),
            Msg::Answer(_, found) => found.label(),
            Msg::Update(_, held) => MessageLabel::new("update", &held.value, Hue::Teal),
            Msg::Query(_) => MessageLabel::new("query", "", Hue::Sky),
            Msg::Holds(_, held) => MessageLabel::new("holds", &held.value, Hue::Green).reply(),
        }
    }

    fn properties() -> Vec<Property<TwoSites>> {
        vec![
            Property::linearizable("Gilbert & Lynch 2002 §2.1, atomic consistency", |global| {
                nothing_older(global, |_| ())
            }),
            Property::eventually(
                "answered",
                "Every request is answered in the end",
                "Gilbert & Lynch 2002 §2.2, availability",
                |global| {
                    let waits =
                        |node: &_| matches!(node, TwoSites::Client(client) if !client.calls.0.is_empty());
                    global.up().find(|(_, node)| waits(node)).map_or(Ok(()), |(id, _)| {
                        broken(format!("{} waits for an answer", global.name(id)), &[id])
                    })
                },
            ),
        ]
    }
}
