//! A site that needs several services, each of which runs on machines that fail and are repaired.
//!
//! A service works as long as one of its machines does; the site is open as long as all services work. How long it is
//! closed follows from how seldom machines fail, how soon they are repaired, and how many there are (Gray and Siewiorek,
//! *High-Availability Computer Systems*, IEEE Computer 24(9), 1991). Spares help as far as machines fail by themselves:
//! what takes all of a service's machines at once, such as the power of their room, they do not help against.
//!
//! A service that had no machine left does again what it has done since its last checkpoint. The least time is lost with
//! one every √(2 × its cost × time to failure) (Young, *A First Order Approximation to the Optimum Checkpoint Interval*,
//! CACM 17(9), 1974).

use faultline_model::{Chance, Purpose, prelude::*};

rules! {
    FAIL = "fail", "has a machine that fails", "Gray and Siewiorek 1991";
    ALL_FAIL = "all-fail", "loses all of its machines at once", "Gray and Siewiorek 1991";
    REPAIR = "repair", "has a machine that works again", "Gray and Siewiorek 1991";
    ASK = "ask", "asks for a spare machine", "by hand";
    SPARE = "spare", "gets one more machine", "by hand";
    NONE_LEFT = "none-left", "has no spare machine left", "by hand";
    CLOSE = "close", "misses a service, and closes", "Gray and Siewiorek 1991";
    OPEN = "open", "has all services again, and opens", "Gray and Siewiorek 1991";
    COUNT = "count", "counts how long it has been closed", "Gray and Siewiorek 1991";
    COUNT_ANEW = "count-anew", "gives away a spare machine, and counts from the beginning", "by hand";
    STAY = "stay", "hears of a service, and stays as it is", "Gray and Siewiorek 1991";
    CHECKPOINT = "checkpoint", "stands still to write a checkpoint", "Young 1974";
    SAVED = "saved", "has written its checkpoint, and goes on", "Young 1974";
    UNPLUG = "unplug", "loses the machines on plug A", "by hand";
}

params! {
    pub struct Knobs {
        /// How many machines each service has at first.
        "machines" machines: u64 = 1, KnobKind::count(1, 10);
        /// How many spare machines there are, for whoever asks for one.
        "spares" spares: u64 = 3, KnobKind::count(0, 1_000);
        /// How long a machine works before it fails, on average.
        "time-to-failure" time_to_failure: Span = WEEK, KnobKind::span(Span::secs(3_600), YEAR.times(10));
        /// How long it takes until it works again.
        "time-to-repair" time_to_repair: Latency = Latency::Constant(Span::millis(605_405)), KnobKind::Latency;
        /// How many of all failures take all machines of a service.
        "together" together: Chance = Chance(0), KnobKind::Chance;
        /// Which service has all its machines on plug A, where the others have every second one on plug B; 0 is none.
        "one-plug" one_plug: u64 = 0, KnobKind::count(0, 1_000);
        /// How long a service works between two checkpoints; 0 is a service with nothing to lose.
        "checkpoint-every" checkpoint_every: Span = Span::ZERO, KnobKind::span(Span::ZERO, YEAR);
        /// How long it stands still for each.
        "checkpoint-takes" checkpoint_takes: Span = Span::secs(300), KnobKind::span(Span::secs(1), WEEK);
    }
}

/// 365.25 days.
const YEAR: Span = Span::secs(31_557_600);
const WEEK: Span = Span::secs(604_800);
/// A drawn latency has an hour at most: what may take years is drawn in parts of this size.
const PART: u64 = 1_000_000;
const FAILURE: Purpose = Purpose::new("failure of a machine");
const TOGETHER: Purpose = Purpose::new("failure of all machines");

operations! {
    pub enum Op for "service" {
        Add = "add", "add", "Add a spare machine";
        Unplug = "unplug", "unplug", "Pull plug A";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// Whether the sender works.
    Works(bool),
    /// The sender would like to have a spare machine.
    Ask,
    /// Here it is.
    Spare,
}

/// Those of machines bear their numbers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Fail(u64),
    Repair(u64),
    Week,
    Checkpoint,
    Saved,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Service {
    /// Of each machine whether it works.
    pub machines: Vec<bool>,
    /// How many failures there have been.
    pub failures: u64,
    /// Since when none works, and how long that was the case before.
    pub since: Option<Time>,
    pub down: Span,
    /// When it got its last machine, and how long it has been down in a year since, on average.
    pub counts_from: Time,
    pub in_a_year: Option<Span>,
    pub one_plug: bool,
    /// Whether it is writing a checkpoint, and when it finished the last one.
    pub saving: bool,
    pub saved_at: Time,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Site {
    pub missing: SortedSet<NodeId>,
    /// How many machines there are left to give away.
    pub spares: u64,
    /// Since when it is closed, and how long it was before.
    pub since: Option<Time>,
    pub closed: Span,
    /// For how many weeks it has counted, and how long it was closed in a year on average.
    pub weeks: u64,
    pub in_a_year: Span,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Availability {
    Service(Service),
    Site(Site),
}

type Ctx<'a> = Cx<'a, Availability>;

impl Service {
    fn works(&self) -> bool {
        self.machines.contains(&true) && !self.saving
    }

    fn is_on_plug_a(&self, machine: u64) -> bool {
        self.one_plug || machine.is_multiple_of(2)
    }

    fn add(&mut self, cx: &mut Ctx<'_>) {
        self.machines.push(true);
        (self.counts_from, self.down, self.in_a_year) = (cx.now(), Span::ZERO, None);
        self.will_fail(self.machines.len() as u64 - 1, cx);
    }

    fn will_fail(&mut self, machine: u64, cx: &mut Ctx<'_>) {
        self.failures += 1;
        let ordinal = machine << 32 | self.failures;
        let mean = Latency::Exponential(Span(cx.params().time_to_failure.0 / PART));
        cx.arm(Timer::Fail(machine), mean.draw(&mut cx.draw(FAILURE, ordinal)).times(PART));
    }

    fn fail(&mut self, machine: u64, cx: &mut Ctx<'_>) {
        let all = cx.params().together > Chance(0)
            && cx.pick(TOGETHER, 1, 1_000_000) <= u64::from(cx.params().together.0);
        self.stop(|_, number| all || number == machine, cx);
        cx.because(if all { ALL_FAIL } else { FAIL });
    }

    /// The machines that are hit stop until they are repaired; the last ones, until they have also redone what is lost.
    fn stop(&mut self, is_hit: impl Fn(&Service, u64) -> bool, cx: &mut Ctx<'_>) {
        let running = (0..self.machines.len() as u64).filter(|&number| self.machines[number as usize]);
        let (hit, left): (Vec<u64>, Vec<u64>) = running.partition(|&number| is_hit(self, number));
        let mut redo = Span::ZERO;
        if left.is_empty() {
            redo = cx.now().since(self.saved_at).min(cx.params().checkpoint_every);
            self.saving = false;
            cx.disarm(Timer::Checkpoint);
            cx.disarm(Timer::Saved);
        }
        for number in hit {
            self.machines[number as usize] = false;
            let ordinal = !(number << 32 | self.failures);
            let repair = cx.params().time_to_repair.draw(&mut cx.draw(FAILURE, ordinal));
            cx.disarm(Timer::Fail(number));
            cx.arm(Timer::Repair(number), repair + redo);
        }
    }

    /// What it does from now on is lost with its last machine, until the next checkpoint.
    fn go_on(&mut self, cx: &mut Ctx<'_>) {
        self.saved_at = cx.now();
        if cx.params().checkpoint_every > Span::ZERO {
            cx.arm(Timer::Checkpoint, cx.params().checkpoint_every);
        }
    }

    /// Tells the site when it has begun or ceased to work.
    fn tell(&mut self, worked: bool, cx: &mut Ctx<'_>) {
        let works = self.works();
        if works == worked {
            return;
        }
        if let Some(since) = self.since.take() {
            self.down = self.down + cx.now().since(since.max(self.counts_from));
            self.go_on(cx);
        }
        self.since = (!works).then(|| cx.now());
        let site = cx.cast().the("site");
        cx.send(site, Msg::Works(works));
    }
}

impl Site {
    fn hear(&mut self, from: NodeId, works: bool, cx: &mut Ctx<'_>) {
        if works {
            self.missing.remove(&from);
        } else {
            self.missing.insert(from);
        }
        match (self.since, self.missing.is_empty()) {
            (Some(since), true) => {
                self.closed = self.closed + cx.now().since(since);
                self.since = None;
                cx.because(OPEN);
            }
            (None, false) => {
                self.since = Some(cx.now());
                cx.because(CLOSE);
            }
            _ => cx.because(STAY),
        }
    }

    /// Another week has gone.
    fn count(&mut self, cx: &mut Ctx<'_>) {
        cx.because(COUNT);
        self.weeks += 1;
        let now = self.since.map_or(Span::ZERO, |since| cx.now().since(since));
        self.in_a_year = yearly(self.closed + now, WEEK.times(self.weeks));
        cx.measure("closed in a year, µs", self.in_a_year.0 as i64);
        cx.arm(Timer::Week, WEEK);
    }

    fn give(&mut self, to: NodeId, cx: &mut Ctx<'_>) {
        if self.spares == 0 {
            return cx.because(NONE_LEFT);
        }
        self.spares -= 1;
        cx.send_by(COUNT_ANEW, to, Msg::Spare);
        self.since = self.since.map(|_| cx.now());
        (self.closed, self.weeks) = (Span::ZERO, 0);
        cx.arm(Timer::Week, WEEK);
    }
}

/// The same share of a year as `part` is of `of`.
fn yearly(part: Span, of: Span) -> Span {
    Span((u128::from(part.0) * u128::from(YEAR.0) / u128::from(of.0)) as u64)
}

/// A length of time as people say it, where it may be hours or minutes.
fn length(span: Span) -> String {
    let minutes = span.0 as f64 / 60e6;
    if minutes < 120.0 { format!("{minutes:.0} min") } else { format!("{:.0} h", minutes / 60.0) }
}

impl Protocol for Availability {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<Word>;
    type Durable = ();
    type Witness = ();
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "availability",
        name: "Machines and spares",
        claim: "All services are needed, and one machine of each is enough.",
        source: "Gray, Siewiorek: High-Availability Computer Systems. IEEE Computer 24(9), 1991.",
        servers: 5,
        rules: RULES,
    };

    fn cast(_: &Knobs, servers: usize) -> Cast {
        Cast::default().one("W", "site").many("S", servers, "service")
    }

    fn environment() -> Environment {
        Environment { latency: Latency::Constant(Span::millis(1)), fifo: true, ..Environment::default() }
    }

    fn linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        cast.role(from) != cast.role(to)
    }

    fn boot(_: Option<()>, cx: &mut Ctx<'_>) -> Availability {
        if cx.role() == "site" {
            cx.arm(Timer::Week, WEEK);
            let spares = cx.params().spares;
            return Availability::Site(Site { spares, ..Site::default() });
        }
        let one_plug =
            (1..).zip(cx.cast().of_role("service")).any(|it| it == (cx.params().one_plug, cx.me()));
        let mut service = Service { one_plug, ..Service::default() };
        service.go_on(cx);
        (0..cx.params().machines).for_each(|_| service.add(cx));
        Availability::Service(service)
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match (self, msg) {
            (Availability::Site(site), Msg::Works(works)) => site.hear(from, works, cx),
            (Availability::Site(site), _) => site.give(from, cx),
            (Availability::Service(service), _) => {
                let worked = service.works();
                cx.because(SPARE);
                service.add(cx);
                service.tell(worked, cx);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (Availability::Site(site), _) => site.count(cx),
            (Availability::Service(service), timer) => {
                let worked = service.works();
                match timer {
                    Timer::Fail(machine) => service.fail(machine, cx),
                    Timer::Repair(machine) => {
                        cx.because(REPAIR);
                        service.machines[machine as usize] = true;
                        service.will_fail(machine, cx);
                    }
                    Timer::Checkpoint => {
                        cx.because(CHECKPOINT);
                        service.saving = true;
                        cx.arm(Timer::Saved, cx.params().checkpoint_takes);
                    }
                    Timer::Saved => {
                        cx.because(SAVED);
                        service.saving = false;
                    }
                    Timer::Week => {}
                }
                service.tell(worked, cx);
                let counted = cx.now().since(service.counts_from);
                service.in_a_year = (counted >= WEEK).then(|| yearly(service.down, counted));
            }
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if let (Availability::Service(service), Op::Unplug) = (self, op) {
            let worked = service.works();
            cx.because(UNPLUG);
            service.stop(Service::is_on_plug_a, cx);
            service.tell(worked, cx);
            return cx.reply(id, Answer::Done("pulled".into()));
        }
        cx.send_by(ASK, cx.cast().the("site"), Msg::Ask);
        cx.reply(id, Answer::Done("asked".into()));
    }

    fn summary(&self, knobs: &Knobs, _: &Cast) -> NodeSummary {
        match self {
            Availability::Site(site) => {
                let (role, hue) =
                    if site.missing.is_empty() { ("open", Hue::Green) } else { ("closed", Hue::Red) };
                NodeSummary::new(role, Shape::Hexagon, hue)
                    .cell_if(knobs.spares > 0, "spares", site.spares)
                    .cell_if(site.weeks > 0, "closed in a year", length(site.in_a_year))
            }
            Availability::Service(service) => {
                let (role, hue) = match service.works() {
                    true => ("works", Hue::Sky),
                    false if service.saving => ("saves", Hue::Amber),
                    false => ("failed", Hue::Red),
                };
                let machine = |(number, &runs): (u64, &bool)| {
                    let plug = if service.is_on_plug_a(number) { "A" } else { "B" };
                    let (state, hue) = if runs { ("on", Hue::Green) } else { ("off", Hue::Red) };
                    let card =
                        if knobs.one_plug > 0 { Card::new(plug).struck(!runs) } else { Card::new(state) };
                    card.hue(hue).firm(runs)
                };
                NodeSummary::new(role, Shape::Circle, hue)
                    .cells([Cell::row("machines", (0..).zip(&service.machines).map(machine))])
                    .cells(service.in_a_year.map(|down| Cell::new("down in a year", length(down))))
            }
        }
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Works(true) => MessageLabel::new("works", "", Hue::Green),
            Msg::Works(false) => MessageLabel::new("fails", "", Hue::Red),
            Msg::Ask => MessageLabel::new("ask for a spare", "", Hue::Sky),
            Msg::Spare => MessageLabel::new("spare machine", "", Hue::Green),
        }
    }

    fn properties() -> Vec<Property<Availability>> {
        vec![Property::always(
            "four-nines",
            "After a year or more the site has been closed for less than 53 minutes a year",
            "Gray and Siewiorek 1991",
            |global| {
                let site = global.cast.the("site");
                match (global.node)(site).0 {
                    Availability::Site(it) if it.weeks >= 53 && it.in_a_year.0 > YEAR.0 / 10_000 => {
                        let length = length(it.in_a_year);
                        broken(format!("{} is closed for {length} a year", global.name(site)), &[site])
                    }
                    _ => Ok(()),
                }
            },
        )]
    }
}
