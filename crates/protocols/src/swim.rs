//! SWIM: who is in the group, asked one at a time, and told in passing.
//!
//! Das, Gupta, Motivala, *SWIM: Scalable Weakly-consistent Infection-style Process Group Membership Protocol*,
//! DSN 2002. Once a protocol period every member pings one other. When no answer comes in time, it asks k
//! others to ping for it, and only if that fails too, declares it faulty (§3.1). News travels piggybacked on
//! these messages (§4.1). With suspicion (§4.2) a member is suspected first and may refute that with a higher
//! incarnation number, which only itself may raise. With round-robin (§4.3) targets come in turn. For
//! contrast there is the detector where everybody sends heartbeats to everybody.

use faultline_model::{Annotation, Purpose, prelude::*, sort};

rules! {
    PING = "ping", "begins a protocol period: pings one member", "SWIM §3.1";
    ANSWER = "answer", "answers the ping", "SWIM §3.1";
    ASK_OTHERS = "ask-others", "has no answer in time: asks k others to ping for it", "SWIM §3.1";
    HELP = "help", "pings the member for somebody else", "SWIM §3.1";
    PASS_ON = "pass-on", "passes the answer on to who asked for the ping", "SWIM §3.1";
    ANSWERED = "answered", "knows that the member is alive", "SWIM §3.1";
    LATE_ANSWER = "late-answer", "ignores the answer: that period is over", "SWIM §3.1";
    DECLARE = "declare", "has had no answer by any way: declares the member faulty, and pings the next",
        "SWIM §3.1";
    SUSPECT = "suspect", "has had no answer by any way: suspects the member, and pings the next", "SWIM §4.2";
    CONFIRM = "confirm", "has heard nothing from the suspect: confirms that it is faulty", "SWIM §4.2";
    HEAR_SUSPICION = "hear-suspicion", "hears that the member is suspected, and passes it on", "SWIM §4.2";
    HEAR_FAULTY = "hear-faulty", "hears that the member is faulty, and passes it on", "SWIM §4.1";
    TRUST_AGAIN = "trust-again", "hears of a higher incarnation: the member is alive, and that is passed on",
        "SWIM §4.2";
    REFUTE = "refute", "hears that it is suspected itself: raises its incarnation number and says that it is alive",
        "SWIM §4.2";
    HEARTBEAT = "heartbeat", "sends a heartbeat to every other member", "SWIM §1";
    HEAR = "hear", "hears the member, and counts its silence from now", "SWIM §1";
    RECONNECT = "reconnect", "pings a member that it holds to be faulty: the network may have healed",
        "Serf, reconnect_interval";
}

choice! {
    /// How members find out who has failed.
    pub enum Detector {
        /// Each pings one other a period.
        Swim = "swim",
        /// Each sends a heartbeat to each other a period.
        AllToAll = "all-to-all",
    }
}

const SPAN: KnobKind = KnobKind::span(Span::millis(1), Span::secs(3_600));

params! {
    pub struct Knobs {
        /// How members find out who has failed: by SWIM, or by heartbeats from everybody to everybody.
        "detector" detector: Detector = Detector::Swim, KnobKind::Choice { options: Detector::WORDS };
        /// The protocol period T.
        "period" period: Span = Span::secs(1), SPAN;
        /// How long a direct ping may take before others are asked.
        "ping-timeout" ping_timeout: Span = Span::millis(200), SPAN;
        /// How many others are asked to ping: k.
        "helpers" helpers: u64 = 3, KnobKind::count(0, 16);
        /// Whether a member that does not answer is suspected first, and may refute that.
        "suspicion" suspicion: bool = true, KnobKind::rule("suspect");
        /// How long a suspect has to refute; with heartbeats, how much silence is too much.
        "suspicion-timeout" suspicion_timeout: Span = Span::secs(3), SPAN;
        /// Whether members are pinged in turn, and not at random.
        "round-robin" round_robin: bool = false, KnobKind::Flag;
        /// How often a piece of news is passed on: λ times the logarithm to base 2 of the number of members.
        "lambda" lambda: u64 = 3, KnobKind::count(1, 10);
        /// How many pieces of news a message carries at most.
        "piggyback" piggyback: u64 = 6, KnobKind::count(0, 64);
        /// How often a member tries one that it holds to be faulty; 0 is never, as in the paper.
        "reconnect" reconnect: Span = Span::ZERO, KnobKind::span(Span::ZERO, Span::secs(3_600));
    }
}

const CHOICE: Purpose = Purpose::new("swim choice");

/// What a member thinks of another.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Health {
    #[default]
    Alive,
    /// It has not answered; it may say otherwise.
    Suspect,
    /// It is out of the group. The paper's word is Confirm.
    Faulty,
}

/// What is said of a member.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Opinion {
    pub health: Health,
    pub incarnation: u64,
}

impl Opinion {
    /// Whether this replaces `old` (§4.2). Beyond the paper, who was declared faulty and is alive may come
    /// back in a higher incarnation, as in HashiCorp's memberlist.
    fn overrides(self, old: Opinion) -> bool {
        match (self.health, old.health) {
            (Health::Faulty, Health::Faulty) | (Health::Alive, _) => self.incarnation > old.incarnation,
            (Health::Suspect, Health::Suspect) => self.incarnation > old.incarnation,
            (Health::Suspect, Health::Alive) => self.incarnation >= old.incarnation,
            (Health::Suspect, Health::Faulty) => false,
            (Health::Faulty, _) => self.incarnation >= old.incarnation,
        }
    }
}

/// An opinion as it travels.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Update {
    pub about: NodeId,
    pub opinion: Opinion,
}

/// What members say to each other; but for heartbeats, each message carries news.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Ping { news: Vec<Update> },
    PingReq { target: NodeId, news: Vec<Update> },
    Ack { of: NodeId, news: Vec<Update> },
    Heartbeat,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Period,
    /// The direct ping has not been answered.
    Late,
    /// That suspect has had its time; or, with heartbeats, that member has been silent for too long.
    Expire(NodeId),
    /// Time to try somebody who was declared faulty.
    Reconnect,
}

/// The ping of this period.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Probe {
    pub target: NodeId,
    /// Whether an answer has come, by whatever way.
    pub answered: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Swim {
    /// Its own incarnation; only itself raises it.
    pub incarnation: u64,
    pub probe: Option<Probe>,
    /// What it thinks of others; of whom nothing stands here, that they are alive in incarnation 0.
    pub members: SortedMap<NodeId, Opinion>,
    /// News that it still passes on: about whom, and how often it has.
    pub news: SortedMap<NodeId, u64>,
    /// Whom it has pinged for whom.
    pub helping: SortedMap<NodeId, SortedSet<NodeId>>,
    /// How many messages it has sent in this period.
    pub load: u64,
    /// Whom it pings in turn, from the last to the first.
    #[serde(skip)]
    pub turn: Vec<NodeId>,
}

type Ctx<'a> = Cx<'a, Swim>;

impl Swim {
    /// What this member thinks of another.
    pub fn opinion(&self, of: NodeId) -> Opinion {
        self.members.get(&of).copied().unwrap_or_default()
    }

    /// At most `count` different peers that are not declared faulty, but `except`, at random.
    fn choose(&self, count: usize, except: Option<NodeId>, cx: &mut Ctx<'_>) -> Vec<NodeId> {
        let mut rest = Vec::with_capacity(cx.cast().len());
        for peer in cx.peers() {
            if Some(peer) != except && self.opinion(peer).health != Health::Faulty {
                rest.push(peer);
            }
        }
        let mut chosen = vec![];
        while chosen.len() < count && !rest.is_empty() {
            let place = cx.pick(CHOICE, 0, rest.len() as u64 - 1);
            chosen.push(rest.swap_remove(place as usize));
        }
        chosen
    }

    fn send(&mut self, to: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        self.load += 1;
        cx.send(to, msg);
    }

    fn on_period(&mut self, cx: &mut Ctx<'_>) {
        cx.arm(Timer::Period, cx.params().period);
        cx.measure("messages in a period", self.load as i64);
        self.load = 0;
        if cx.params().detector == Detector::AllToAll {
            cx.because(HEARTBEAT);
            for peer in cx.peers() {
                self.send(peer, Msg::Heartbeat, cx);
            }
            return;
        }
        cx.because(PING);
        if let Some(Probe { target, answered: false }) = self.probe {
            self.no_answer(target, cx);
        }
        self.helping.clear();
        self.probe = self.next_target(cx).map(|target| Probe { target, answered: false });
        if let Some(Probe { target, .. }) = self.probe {
            let news = self.tell(cx);
            self.send(target, Msg::Ping { news }, cx);
            cx.arm(Timer::Late, cx.params().ping_timeout);
        }
    }

    fn next_target(&mut self, cx: &mut Ctx<'_>) -> Option<NodeId> {
        if !cx.params().round_robin {
            return self.choose(1, None, cx).pop();
        }
        while let Some(target) = self.turn.pop() {
            if self.opinion(target).health != Health::Faulty {
                return Some(target);
            }
        }
        self.turn = self.choose(usize::MAX, None, cx);
        self.turn.pop()
    }

    /// The target of the period that ends has not answered, by whatever way.
    fn no_answer(&mut self, target: NodeId, cx: &mut Ctx<'_>) {
        let old = self.opinion(target);
        let (health, rule) = match (cx.params().suspicion, old.health) {
            (true, Health::Alive) => (Health::Suspect, SUSPECT),
            (false, Health::Alive | Health::Suspect) => (Health::Faulty, DECLARE),
            _ => return,
        };
        let opinion = Opinion { health, incarnation: old.incarnation };
        self.accept(Update { about: target, opinion }, cx);
        cx.because(rule);
    }

    fn on_late(&mut self, cx: &mut Ctx<'_>) {
        cx.because(ASK_OTHERS);
        let Some(Probe { target, answered: false }) = self.probe else {
            return;
        };
        for helper in self.choose(cx.params().helpers as usize, Some(target), cx) {
            let news = self.tell(cx);
            self.send(helper, Msg::PingReq { target, news }, cx);
        }
    }

    fn on_ack(&mut self, of: NodeId, cx: &mut Ctx<'_>) {
        cx.because(LATE_ANSWER);
        if let Some(probe) = self.probe.as_mut().filter(|probe| probe.target == of) {
            cx.because(ANSWERED);
            probe.answered = true;
            cx.disarm(Timer::Late);
        }
        for asker in self.helping.remove(&of).unwrap_or_default() {
            cx.because(PASS_ON);
            let news = self.tell(cx);
            self.send(asker, Msg::Ack { of, news }, cx);
        }
    }

    fn on_expire(&mut self, member: NodeId, cx: &mut Ctx<'_>) {
        let opinion = Opinion { health: Health::Faulty, ..self.opinion(member) };
        self.accept(Update { about: member, opinion }, cx);
        cx.because(CONFIRM);
    }

    /// Beyond the paper, as HashiCorp's Serf does: halves that have declared each other faulty would else never
    /// speak again.
    fn on_reconnect(&mut self, cx: &mut Ctx<'_>) {
        cx.because(RECONNECT);
        cx.arm(Timer::Reconnect, cx.params().reconnect);
        let faulty = |id: &NodeId| self.opinion(*id).health == Health::Faulty;
        let faulty: Vec<NodeId> = cx.peers().filter(faulty).collect();
        if let Some(last) = faulty.len().checked_sub(1) {
            let target = faulty[cx.pick(CHOICE, 0, last as u64) as usize];
            let news = self.tell_to(target, cx);
            self.send(target, Msg::Ping { news }, cx);
        }
    }

    fn on_heartbeat(&mut self, from: NodeId, cx: &mut Ctx<'_>) {
        cx.because(HEAR);
        if self.members.remove(&from).is_some() {
            cx.annotate(Annotation::Trusts(from));
        }
        cx.arm(Timer::Expire(from), cx.params().suspicion_timeout);
    }

    /// The news for one message: what has been passed on least.
    fn tell(&mut self, cx: &Ctx<'_>) -> Vec<Update> {
        if self.news.is_empty() {
            return vec![];
        }
        let mut fresh: Vec<(u64, NodeId)> = self.news.iter().map(|(&about, &told)| (told, about)).collect();
        sort(&mut fresh);
        fresh.truncate(cx.params().piggyback as usize);
        // λ log₂ n.
        let members = cx.cast().len().max(2) as u64;
        let enough = cx.params().lambda * u64::from(members.next_power_of_two().ilog2());
        let mut updates = vec![];
        for (told, about) in fresh {
            let opinion = match about == cx.me() {
                true => Opinion { health: Health::Alive, incarnation: self.incarnation },
                false => self.opinion(about),
            };
            updates.push(Update { about, opinion });
            if told + 1 >= enough {
                self.news.remove(&about);
            } else {
                self.news.insert(about, told + 1);
            }
        }
        updates
    }

    /// The same for one member, which hears first that it is held to be faulty: only itself can refute that.
    fn tell_to(&mut self, to: NodeId, cx: &Ctx<'_>) -> Vec<Update> {
        let mut news = self.tell(cx);
        let opinion = self.opinion(to);
        if cx.params().reconnect > Span::ZERO && opinion.health == Health::Faulty {
            news.retain(|update| update.about != to);
            news.insert(0, Update { about: to, opinion });
        }
        news
    }

    fn learn(&mut self, news: &[Update], cx: &mut Ctx<'_>) {
        for &update in news {
            if update.about != cx.me() {
                self.accept(update, cx);
            } else if update.opinion.health != Health::Alive && update.opinion.incarnation >= self.incarnation
            {
                cx.because(REFUTE);
                self.incarnation = update.opinion.incarnation + 1;
                self.news.insert(cx.me(), 0);
            }
        }
    }

    /// Takes over an opinion if it overrides what this member thinks, and passes it on.
    fn accept(&mut self, update: Update, cx: &mut Ctx<'_>) {
        let Update { about, opinion } = update;
        let old = self.opinion(about);
        if !opinion.overrides(old) {
            return;
        }
        self.members.insert(about, opinion);
        match (old.health == Health::Faulty, opinion.health == Health::Faulty) {
            (false, true) => cx.annotate(Annotation::Suspects(about)),
            (true, false) => cx.annotate(Annotation::Trusts(about)),
            _ => {}
        }
        if cx.params().detector == Detector::AllToAll {
            return;
        }
        self.news.insert(about, 0);
        match opinion.health {
            Health::Suspect => {
                cx.because(HEAR_SUSPICION);
                cx.arm(Timer::Expire(about), cx.params().suspicion_timeout);
            }
            health => {
                cx.because(if health == Health::Alive { TRUST_AGAIN } else { HEAR_FAULTY });
                cx.disarm(Timer::Expire(about));
            }
        }
    }
}

impl Protocol for Swim {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Never;
    type Ret = Never;
    type Durable = ();
    type Witness = ();
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "swim",
        name: "SWIM",
        claim: "Two messages a member and period find who has failed, however large the group is.",
        source: "Das, Gupta, Motivala: SWIM: Scalable Weakly-consistent Infection-style Process Group Membership \
                 Protocol. DSN 2002.",
        servers: 12,
        rules: RULES,
    };

    fn boot(_: Option<()>, cx: &mut Ctx<'_>) -> Self {
        let knobs = cx.params();
        cx.arm(Timer::Period, knobs.period);
        if knobs.detector == Detector::AllToAll {
            for peer in cx.peers() {
                cx.arm(Timer::Expire(peer), knobs.suspicion_timeout + knobs.period);
            }
        }
        if knobs.reconnect > Span::ZERO {
            cx.arm(Timer::Reconnect, knobs.reconnect);
        }
        // Of larger groups nobody says who watches whom: that would be one annotation for each pair.
        if cx.cast().len() <= 40 {
            // In turn it takes two turns at most; at random it may, rarely, take longer.
            let within = knobs.suspicion_timeout + knobs.period.times(2 * cx.cast().len() as u64);
            for peer in cx.peers() {
                cx.annotate(Annotation::Watches(peer, within));
            }
        }
        Swim::default()
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Ping { news } => {
                cx.because(ANSWER);
                self.learn(&news, cx);
                let (of, news) = (cx.me(), self.tell_to(from, cx));
                self.send(from, Msg::Ack { of, news }, cx);
            }
            Msg::PingReq { target, news } => {
                cx.because(HELP);
                self.learn(&news, cx);
                self.helping.entry(target).or_default().insert(from);
                let news = self.tell(cx);
                self.send(target, Msg::Ping { news }, cx);
            }
            Msg::Ack { of, news } => {
                self.on_ack(of, cx);
                self.learn(&news, cx);
            }
            Msg::Heartbeat => self.on_heartbeat(from, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match timer {
            Timer::Period => self.on_period(cx),
            Timer::Late => self.on_late(cx),
            Timer::Expire(member) => self.on_expire(member, cx),
            Timer::Reconnect => self.on_reconnect(cx),
        }
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast) -> NodeSummary {
        let of = |health| {
            let those = self.members.iter().filter(move |(_, opinion)| opinion.health == health);
            those.map(|(&id, _)| id).collect::<Vec<_>>()
        };
        let (suspects, faulty) = (of(Health::Suspect), of(Health::Faulty));
        // Whoever thinks that another has failed is well itself, and not red.
        let (role, shape, hue) = match (suspects.is_empty(), faulty.is_empty()) {
            (_, false) => ("confirming", Shape::Hexagon, Hue::Violet),
            (false, true) => ("suspecting", Shape::Hexagon, Hue::Amber),
            (true, true) => ("member", Shape::Circle, Hue::Sky),
        };
        let names = |label, ids: &[NodeId]| match ids {
            [] => None,
            [a, b, more @ ..] if !more.is_empty() => {
                Some(Cell::new(label, format!("{} +{}", cast.names(&[*a, *b]), more.len())))
            }
            ids => Some(Cell::new(label, cast.names(ids))),
        };
        let summary = NodeSummary::new(role, shape, hue)
            .cells(names("faulty", &faulty))
            .cells(names("suspects", &suspects))
            // While somebody is suspected, the time that is left to refute it matters most.
            .arc(if suspects.is_empty() { "period" } else { "expire" });
        let swim = knobs.detector == Detector::Swim && self.incarnation > 0;
        if swim { summary.epoch("incarnation", self.incarnation) } else { summary }
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        let told = |news: &[Update]| {
            let [Update { about, opinion }, rest @ ..] = news else { return String::new() };
            let said = match opinion.health {
                Health::Alive => "is alive",
                Health::Suspect => "may be gone",
                Health::Faulty => "is gone",
            };
            format!("{} {said}{}", cast.name(*about), if rest.is_empty() { "" } else { " …" })
        };
        match msg {
            Msg::Ping { news } if news.is_empty() => MessageLabel::new("ping", "", Hue::Sky),
            Msg::Ping { news } => MessageLabel::new("ping and tell", told(news), Hue::Sky),
            Msg::PingReq { target, .. } => MessageLabel::new("ping for me", cast.name(*target), Hue::Violet),
            Msg::Ack { of, news } if news.is_empty() => {
                MessageLabel::new("answer", cast.name(*of), Hue::Green).reply()
            }
            Msg::Ack { news, .. } => MessageLabel::new("answer and tell", told(news), Hue::Green).reply(),
            Msg::Heartbeat => MessageLabel::new("heartbeat", "", Hue::Amber),
        }
    }

    /// In the paper's order of magnitude: a few bytes for a piece of news, and the headers of UDP.
    fn size(msg: &Msg) -> Option<u32> {
        let news = match msg {
            Msg::Ping { news } | Msg::PingReq { news, .. } | Msg::Ack { news, .. } => news.len(),
            Msg::Heartbeat => 0,
        };
        Some(50 + 6 * news as u32)
    }

    /// Accuracy and completeness of the group's opinion.
    fn properties() -> Vec<Property<Self>> {
        vec![
            Property::always("accuracy", "No member declares faulty who is up", "SWIM §2", |global| {
                let Some((judge, of)) = thinks_of_a_live_one(global, Health::Faulty) else { return Ok(()) };
                let names = (global.name(of), global.name(judge));
                broken(format!("{} is up, and {} has declared it faulty", names.0, names.1), &[judge, of])
            })
            .is("K20"),
            Property::sometimes(
                "false-suspicion",
                "A member that is up is suspected",
                "SWIM §4.2",
                |global| match thinks_of_a_live_one(global, Health::Suspect) {
                    Some(_) => Ok(()),
                    None => broken("nobody who is up is suspected", &[]),
                },
            ),
            Property::eventually(
                "detected",
                "Somebody knows of every member that is down",
                "SWIM §3.1",
                |global| unaware(global, |members| members.saturating_sub(1)),
            ),
            Property::eventually(
                "completeness",
                "Every member that is up knows of every member that is down",
                "SWIM §2",
                |global| unaware(global, |_| 0),
            )
            .is("K20"),
        ]
    }
}

/// The first pair of members that are up of whom one thinks so of the other.
fn thinks_of_a_live_one(global: &GlobalState<'_, Swim>, health: Health) -> Option<(NodeId, NodeId)> {
    global.up().find_map(|(judge, member)| {
        let so =
            member.members.iter().find(|&(&id, opinion)| opinion.health == health && (global.node)(id).1);
        so.map(|(&id, _)| (judge, id))
    })
}

/// Broken if more than `max` of the members that are up do not hold one for faulty that is down.
fn unaware(global: &GlobalState<'_, Swim>, max: fn(usize) -> usize) -> Verdict {
    let down: Vec<NodeId> = global.cast.iter().map(|(id, _)| id).filter(|&id| !(global.node)(id).1).collect();
    let members: Vec<(NodeId, &Swim)> = global.up().collect();
    for dead in down {
        let knows = |member: &Swim| member.opinion(dead).health == Health::Faulty;
        let not: Vec<NodeId> = members.iter().filter(|(_, m)| !knows(m)).map(|&(id, _)| id).collect();
        if not.len() > max(members.len()) {
            let why = format!(
                "{} is down, and {} of {} members do not know that",
                global.name(dead),
                not.len(),
                members.len()
            );
            return broken(why, &not);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(health: Health, incarnation: u64) -> Opinion {
        Opinion { health, incarnation }
    }

    /// §4.2, sentence by sentence.
    #[test]
    fn what_overrides_what() {
        use Health::{Alive, Faulty, Suspect};
        assert!(of(Alive, 2).overrides(of(Suspect, 1)) && !of(Alive, 1).overrides(of(Suspect, 1)));
        assert!(of(Alive, 2).overrides(of(Alive, 1)) && !of(Alive, 1).overrides(of(Alive, 1)));
        assert!(of(Suspect, 2).overrides(of(Suspect, 1)) && !of(Suspect, 1).overrides(of(Suspect, 1)));
        assert!(of(Suspect, 1).overrides(of(Alive, 1)) && !of(Suspect, 0).overrides(of(Alive, 1)));
        assert!(of(Faulty, 1).overrides(of(Alive, 1)) && of(Faulty, 1).overrides(of(Suspect, 1)));
        // Beyond the paper: a faulty member comes back in a higher incarnation only.
        assert!(of(Alive, 2).overrides(of(Faulty, 1)) && !of(Suspect, 5).overrides(of(Faulty, 1)));
        assert!(!of(Faulty, 1).overrides(of(Alive, 2)), "or it could not come back");
    }
}
