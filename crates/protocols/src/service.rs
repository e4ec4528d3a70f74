//! A service under load: requests wait in queues, are worked on, and ask whoever stands behind.
//!
//! The nodes stand in tiers: clients, a balancer, servers in up to five layers, a cache, a database. All of them do the
//! same. A request waits until a worker is free (Kleinrock, *Queueing Systems*, 1975). When it has been worked on, the
//! node asks the next tier, if there is one, and answers once it has been answered. Where the next tier has several
//! nodes, the request goes to one of them (Mitzenmacher, *The Power of Two Choices in Randomized Load Balancing*,
//! TPDS 2001), or a part of it to each of many (Dean and Barroso, *The Tail at Scale*, CACM 2013).
//!
//! What the systems differ in is what happens when no answer comes, or a refusal: how long one waits, how often one
//! asks again, and after what pause (*Site Reliability Engineering*, 2016, ch. 21 and 22; Brooker, *Exponential Backoff
//! and Jitter*, AWS Architecture Blog 2015). Those are the knobs.

use faultline_model::{Chance, Inbox, Purpose, QueueOrder, prelude::*};

use crate::shown::Shown;

rules! {
    ARRIVE = "arrive", "has a request, and asks", "Kleinrock 1975, ch. 1";
    SERVE = "serve", "works on the request, and answers", "Kleinrock 1975, ch. 1";
    PASS_ON = "pass-on", "asks the next tier for what it needs", "SRE ch. 22";
    ANSWERED = "answered", "has its answer", "Kleinrock 1975, ch. 1";
    PART = "part", "has a part of the answer, and waits for the rest", "Tail at Scale, p. 75";
    TIME_OUT = "time-out", "has heard nothing for too long, and gives up", "SRE ch. 22";
    ASK_AGAIN = "ask-again", "asks again", "SRE ch. 22";
    PAUSE = "pause", "will ask again, but not at once", "Brooker 2015";
    GIVE_UP = "give-up", "has asked often enough, and gives up", "SRE ch. 22";
    HEDGE = "hedge", "asks another one, too, and takes the first answer", "Tail at Scale, hedged requests";
    LATE = "late", "ignores an answer that nobody waits for any more", "SRE ch. 22";
    REFUSE = "refuse", "cannot do anything now, and says so at once", "SRE ch. 22";
    HOLD_BACK = "hold-back", "has been refused so often that it does not even ask", "SRE ch. 21";
    SKIP = "skip", "drops a request that nobody waits for any more", "SRE ch. 22, deadline propagation";
    HIT = "hit", "has a fresh copy, and answers at once", "Nishtala et al. 2013, §3.2.1";
    JOIN = "join", "is fetching that already: the request waits for the same answer", "Nishtala et al. 2013, §3.2.1";
    OVERWHELMED = "overwhelmed", "has more waiting than it can hold, and fails", "SRE ch. 22, cascading failures";
    FAIL = "fail", "fails", "Gray and Siewiorek 1991";
    RECOVER = "recover", "works again", "Gray and Siewiorek 1991";
    READ = "read", "says at which version the row is", "Brooker 2015";
    CHANGE = "change", "has read the row, and changes it", "Brooker 2015";
    OUTDATED = "outdated", "refuses a change of a row that somebody else has changed since", "Brooker 2015";
    CHOSEN = "chosen", "gets what comes next", "by hand";
    FORGET = "forget", "throws all copies away", "by hand";
    BREAKER_OPEN = "breaker-open", "has failed so often in a row that it refuses without asking", "Nygard 2007, §5.2";
    NO_SESSION = "no-session", "does not know this user, who has to begin anew", "Tanenbaum and van Steen, §3.4";
    CALL_OFF = "call-off", "hears that one has begun, so that no other needs to", "Tail at Scale, tied requests";
    CALLED_OFF = "called-off", "will not work on what another has begun", "Tail at Scale, tied requests";
}

choice! {
    /// Who of several gets a request.
    pub enum Choice {
        Random = "random",
        /// One after the other.
        Turns = "turns",
        /// Of two at random, the one that has fewer requests from here.
        Two = "two",
        /// The one that has the fewest requests from here.
        Fewest = "fewest",
        /// The one that took the word last.
        Hand = "by-hand",
        /// Always the same one for a key, and for a retry the next.
        Sticky = "sticky",
    }
}

choice! {
    /// How much of a pause is left to chance.
    pub enum Jitter { None = "none", Equal = "equal", Full = "full", Decorrelated = "decorrelated", }
}

choice! {
    pub enum Order { Oldest = "oldest", Newest = "newest", Deadline = "deadline", }
}

const OR_NONE: KnobKind = KnobKind::span(Span::ZERO, Span::secs(3_600));

params! {
    pub struct Knobs {
        ["Tiers"]
        /// How many crowds of clients there are. Each asks by itself.
        "clients" clients: u64 = 1, KnobKind::count(1, 100);
        /// Whether a balancer stands in front of the servers. Else the clients choose.
        "balancer" balancer: bool = false, KnobKind::Flag;
        /// How many layers of servers stand behind each other, each with as many servers. Without any there is a database.
        "layers" layers: u64 = 1, KnobKind::count(0, 5);
        /// Whether a cache stands behind the servers.
        "cache" cache: bool = false, KnobKind::Flag;
        /// Whether a database stands behind everything.
        "database" database: bool = false, KnobKind::Flag;
        ["Requests"]
        /// How much time passes between two requests of a crowd; 0 is no requests but those that are asked for by hand.
        "every" every: Latency = Latency::Exponential(Span::millis(20)), KnobKind::Latency;
        /// How many different things are asked for, all equally often.
        "keys" keys: u64 = 1, KnobKind::count(1, 1_000_000);
        /// How many servers one request needs. It is answered when all of them have answered.
        "fan-out" fan_out: u64 = 1, KnobKind::count(1, 10_000);
        /// Who of several servers gets a request.
        "choice" choice: Choice = Choice::Random, KnobKind::Choice { options: Choice::WORDS };
        /// How often whoever chooses looks how many requests the servers have; 0 is for each request.
        "look-every" look_every: Span = Span::ZERO, OR_NONE;
        /// Within what time an answer is promised.
        "promise" promise: Span = Span::millis(100), OR_NONE;
        ["Servers"]
        /// How long a server works on a request.
        "work" work: Latency = Latency::Exponential(Span::millis(10)), KnobKind::Latency;
        /// How many requests a server works on at the same time.
        "workers" workers: u64 = 1, KnobKind::count(1, 1_000);
        /// How many processors the workers of a server share; 0 is one for each.
        "cores" cores: u64 = 0, KnobKind::count(0, 1_000);
        /// How long a worker waits for its disk after the work. It needs no processor meanwhile.
        "io-wait" io_wait: Span = Span::ZERO, OR_NONE;
        /// By how much each other worker makes the work longer, for they take turns at what they share (Gunther’s σ).
        "contention" contention: Chance = Chance(0), KnobKind::Chance;
        /// By how much the work gets longer for each worker that keeps each other one up to date (Gunther’s κ).
        "coherence" coherence: Chance = Chance(0), KnobKind::Chance;
        /// Whether each key is a user whose session only one server knows. Else it comes with each request.
        "sessions" sessions: bool = false, KnobKind::Flag;
        /// How many requests may wait at a server; one that finds no room is lost. 0 is no limit.
        "queue-limit" queue_limit: u64 = 0, KnobKind::count(0, 100_000);
        /// With how many requests waiting a server runs out of memory and fails. 0 is never.
        "memory" memory: u64 = 0, KnobKind::count(0, 100_000);
        /// Which request a free worker takes: the oldest, the newest, or the one whose time is up first.
        "order" order: Order = Order::Oldest, KnobKind::Choice { options: Order::WORDS };
        /// Whether requests that nobody waits for any more are dropped without work.
        "drop-late" drop_late: bool = false, KnobKind::Flag;
        ["Cache"]
        /// How long a copy in the cache is fresh.
        "fresh" fresh: Latency = Latency::Constant(Span::secs(10)), KnobKind::Latency;
        /// Whether the cache has a copy of everything at first.
        "warm" warm: bool = false, KnobKind::Flag;
        /// Whether the cache fetches each thing only once at a time.
        "single-flight" single_flight: bool = false, KnobKind::Flag;
        ["Database"]
        /// How long the database works on a request.
        "database-work" database_work: Latency = Latency::Constant(Span::millis(3)), KnobKind::Latency;
        /// How many requests the database works on at the same time.
        "database-workers" database_workers: u64 = 1, KnobKind::count(1, 1_000);
        /// Whether every request changes the same row of the database: it reads the row first, and is refused if somebody else changes it meanwhile.
        "one-row" one_row: bool = false, KnobKind::Flag;
        ["Waiting and asking again"]
        /// How long everybody who asks waits for an answer; 0 is for ever.
        "timeout" timeout: Span = Span::ZERO, OR_NONE;
        /// How often everybody who asks asks again, after silence or a refusal.
        "retries" retries: u64 = 0, KnobKind::count(0, 100);
        /// How many retries there may be for a hundred requests.
        "retry-budget" retry_budget: Chance = Chance(1_000_000), KnobKind::Chance;
        /// How many requests there may be for each answer before clients hold some back; 0 is no limit.
        "throttle" throttle: u64 = 0, KnobKind::count(0, 100);
        /// After how many failures in a row the circuit breaker opens: the next tier is not asked any more. 0 is never.
        "breaker" breaker: u64 = 0, KnobKind::count(0, 1_000);
        /// How often an open breaker lets one request through, to see whether the next tier is back.
        "probe-every" probe_every: Span = Span::millis(500), OR_NONE;
        /// The pause before the first retry; it doubles with each. 0 is no pause.
        "backoff" backoff: Span = Span::ZERO, OR_NONE;
        /// The longest pause.
        "longest-backoff" longest_backoff: Span = Span::secs(2), OR_NONE;
        /// How much of the pause is left to chance.
        "jitter" jitter: Jitter = Jitter::None, KnobKind::Choice { options: Jitter::WORDS };
        /// After what time another server is asked, too; 0 is never.
        "hedge-after" hedge_after: Span = Span::ZERO, OR_NONE;
        /// Whether a request that waits at two servers is called off at one as soon as the other begins it.
        "tied" tied: bool = false, KnobKind::Flag;
        ["Failures"]
        /// How long a server or a database works before it fails by itself, on average; 0 is for ever.
        "time-to-failure" time_to_failure: Span = Span::ZERO, KnobKind::span(Span::ZERO, Span::secs(100_000_000));
        /// How long it refuses everything then.
        "time-to-recovery" time_to_recovery: Latency = Latency::Constant(Span::secs(2)), KnobKind::Latency;
    }
}

/// The tiers, in the order in which a request meets them.
const TIERS: [&str; 9] = [
    "clients",
    "balancer",
    "server",
    "second layer",
    "third layer",
    "fourth layer",
    "fifth layer",
    "cache",
    "database",
];
const LAYERS: std::ops::Range<usize> = 2..7;

const ARRIVAL: Purpose = Purpose::new("arrival of a request");
const WORK: Purpose = Purpose::new("work on a request");
const KEY: Purpose = Purpose::new("key of a request");
const CHOICE: Purpose = Purpose::new("choice of a server");
const BACKOFF: Purpose = Purpose::new("pause before a retry");
const THROTTLE: Purpose = Purpose::new("request that is held back");
const FAILURE: Purpose = Purpose::new("failure of a server");

operations! {
    pub enum Op for "clients" {
        Ask(requests: u64[1..=10_000]) = "ask {requests}", "ask 1";
        Take = "take", "take", "Take what comes next"
            for "server" | "second layer" | "third layer" | "fourth layer" | "fifth layer";
        Fail = "fail", "fail" for "server" | "second layer" | "third layer" | "fourth layer" | "fifth layer" | "database";
        Forget = "forget", "forget", "Throw all copies away" for "cache";
    }
}

/// What is asked of the next tier.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Request {
    /// Its number at whoever asks.
    pub number: u64,
    pub key: u64,
    pub work: Span,
    /// Whether it has been asked before.
    pub again: bool,
    /// When whoever asks gives up.
    pub until: Option<Time>,
    /// The version of the row that it changes, once it has been read.
    pub seen: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Request(Request),
    /// To the request of that number: whether it has been done, or refused; and whether its time is over.
    Answer(u64, bool, Shown<bool>),
    /// To the request of that number: the version of the row that it wants to change.
    Version(u64, u64),
    /// What comes next shall go to the sender.
    Next,
    /// Work on the request of that number begins.
    Begun(u64),
    /// The request of that number is not needed any more.
    Cancel(u64),
}

/// Timers of requests bear their numbers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Arrival,
    Patience(u64),
    Hedge(u64),
    Again(u64),
    Fail,
    Recover,
}

/// Who waits for an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Asker {
    /// One of the crowd.
    Client,
    /// Whoever asked by hand, if it was he.
    Hand(OpId),
    /// A node of the tier in front, its number there, and when it gives up.
    Node(NodeId, u64, Shown<Option<Time>>),
}

/// A request that has been taken and needs answers from the next tier.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Job {
    pub asker: Asker,
    /// Others who wait for the same.
    pub others: Vec<Asker>,
    pub key: u64,
    pub since: Time,
    /// How many answers are missing.
    pub missing: u64,
    pub refused: bool,
}

/// What one node of the next tier has been asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Call {
    /// The number of the job that needs it.
    pub job: u64,
    /// Who was asked: the place in the next tier.
    pub of: u64,
    pub work: Span,
    pub attempt: u64,
    /// The pause before it.
    pub pause: Span,
    /// The number of the same request to another node, of which the first answer counts.
    pub twin: Option<u64>,
}

/// A node of the next tier, and how many requests from here it has not answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Behind {
    pub node: NodeId,
    pub open: u64,
    /// How many it had at the last look.
    pub seen: u64,
}

/// Any node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Service {
    pub role: &'static str,
    /// The next tier.
    pub behind: Vec<Behind>,
    pub jobs: SortedMap<u64, Job>,
    pub calls: SortedMap<u64, Call>,
    /// What it will ask again after a pause.
    pub paused: SortedMap<u64, Call>,
    /// How many numbers it has given.
    pub numbers: u64,
    /// How many requests were asked for by hand.
    pub by_hand: u64,
    /// How many requests there have been here, how many were answered, and how many refused or given up.
    pub asked: u64,
    pub answered: u64,
    pub failed: u64,
    /// How long all that were answered took, and one on average.
    pub took: Span,
    pub average: Span,
    /// How many were answered within the promised time, and how many of a thousand that are over.
    pub in_time: u64,
    pub in_time_per_mille: u64,
    /// How many requests waited when it last took one.
    pub waiting: u64,
    /// The place in the next tier of whoever had the last request, or took the word.
    pub turn: u64,
    /// The place of the other one of the last two that were compared, until their counts have changed.
    pub passed_over: Option<u64>,
    /// The waiting requests that were called off: by whom, and their numbers there.
    pub cancelled: SortedSet<(NodeId, u64)>,
    /// What may still be spent on retries, in millionths of one.
    pub budget: u64,
    pub failing: bool,
    /// How often the row of the database has been changed.
    pub version: u64,
    /// Until when each key's copy is fresh.
    pub copies: SortedMap<u64, Time>,
    /// When it next looks how many requests the next tier has.
    pub next_look: Time,
    /// Until when each processor is taken.
    pub cores: Vec<Time>,
    /// The users whom it knows, and how many came whom it did not.
    pub sessions: SortedSet<u64>,
    pub strangers: u64,
    /// How many calls have failed since the last that did not, and until when the breaker lets none through.
    pub failures_in_a_row: u64,
    pub next_probe: Time,
}

type Ctx<'a> = Cx<'a, Service>;

/// The place of a role among the tiers.
fn tier(role: &str) -> usize {
    TIERS.iter().position(|tier| *tier == role).unwrap_or_default()
}

/// The nearest tier in front of a node or behind it that has nodes.
fn next_tier(cast: &Cast, node: NodeId, behind: bool) -> Vec<NodeId> {
    let own = tier(cast.role(node));
    let nodes = |role: &&str| Some(cast.of_role(role).collect::<Vec<_>>()).filter(|nodes| !nodes.is_empty());
    let found = if behind {
        TIERS[own + 1..].iter().find_map(nodes)
    } else {
        TIERS[..own].iter().rev().find_map(nodes)
    };
    found.unwrap_or_default()
}

impl Service {
    /// One of the crowd needs something.
    fn arrive(&mut self, asker: Asker, ordinal: u64, cx: &mut Ctx<'_>) {
        cx.because(ARRIVE);
        cx.measure("requests", 1);
        let (throttle, asked) = (cx.params().throttle, self.asked);
        self.asked += 1;
        if throttle > 0 && cx.pick(THROTTLE, 0, asked) < asked.saturating_sub(throttle * self.answered) {
            self.answer(asker, cx.now(), false, cx);
            return cx.because(HOLD_BACK);
        }
        let key = cx.draw(KEY, ordinal).between(1, cx.params().keys);
        let work = self.work_behind(ordinal, cx);
        self.take_up(asker, key, work, cx);
    }

    /// How long the next tier will work on a request.
    fn work_behind(&self, ordinal: u64, cx: &Ctx<'_>) -> Span {
        let is_database = self.behind.first().is_some_and(|next| cx.cast().role(next.node) == "database");
        let work = if is_database { cx.params().database_work } else { cx.params().work };
        work.draw(&mut cx.draw(WORK, ordinal))
    }

    fn number(&mut self) -> u64 {
        self.numbers += 1;
        self.numbers
    }

    /// Asks the next tier for what a request needs: one node for all of it, or several for a part each.
    fn take_up(&mut self, asker: Asker, key: u64, work: Span, cx: &mut Ctx<'_>) {
        if self.breaker_is_open(cx.params()) {
            if cx.now() < self.next_probe {
                cx.because(BREAKER_OPEN);
                return self.answer(asker, cx.now(), false, cx);
            }
            self.next_probe = cx.now() + cx.params().probe_every;
        }
        let all = self.behind.len() as u64;
        let in_front = matches!(cx.role(), "clients" | "balancer");
        let parts = if in_front { cx.params().fan_out.min(all) } else { 1 };
        let job = self.number();
        let others = vec![];
        self.jobs.insert(job, Job { asker, others, key, since: cx.now(), missing: parts, refused: false });
        let first = if parts == all { 0 } else { self.choose(key, cx) };
        for part in 0..parts {
            let work = if parts > 1 { self.work_behind(self.numbers, cx) } else { work };
            let of = (first + part) % all;
            self.budget = (self.budget + u64::from(cx.params().retry_budget.0)).min(10_000_000);
            self.ask(Call { job, of, work, attempt: 1, pause: Span::ZERO, twin: None }, cx);
        }
    }

    fn breaker_is_open(&self, knobs: &Knobs) -> bool {
        (1..=self.failures_in_a_row).contains(&knobs.breaker)
    }

    /// Who of the next tier gets a request; `sticky` counts round them to the one that it belongs to.
    fn choose(&mut self, sticky: u64, cx: &mut Ctx<'_>) -> u64 {
        let last = self.behind.len() as u64 - 1;
        let seldom = cx.params().look_every > Span::ZERO;
        if seldom && cx.now() >= self.next_look {
            self.next_look = cx.now() + cx.params().look_every;
            self.behind.iter_mut().for_each(|next| next.seen = next.open);
        }
        let open =
            |of: u64| if seldom { self.behind[of as usize].seen } else { self.behind[of as usize].open };
        let of = match cx.params().choice {
            _ if last == 0 => 0,
            Choice::Random => cx.pick(CHOICE, 0, last),
            Choice::Turns => (self.turn + 1) % (last + 1),
            Choice::Two => {
                let one = cx.pick(CHOICE, 0, last);
                let other = (one + cx.pick(CHOICE, 1, last)) % (last + 1);
                let (better, worse) = if open(other) < open(one) { (other, one) } else { (one, other) };
                self.passed_over = Some(worse);
                better
            }
            Choice::Fewest => (0..=last).min_by_key(|&of| open(of)).unwrap_or_default(),
            Choice::Hand => self.turn,
            Choice::Sticky => sticky % (last + 1),
        };
        self.turn = of;
        of
    }

    fn ask(&mut self, call: Call, cx: &mut Ctx<'_>) -> u64 {
        let (number, knobs) = (self.number(), cx.params());
        self.send(number, &call, None, cx);
        if cx.cast().role(self.behind[call.of as usize].node) == "database" {
            cx.measure("sent to the database", 1);
        }
        self.behind[call.of as usize].open += 1;
        if knobs.timeout > Span::ZERO {
            cx.arm(Timer::Patience(number), knobs.timeout);
        }
        let first = call.attempt == 1 && call.twin.is_none();
        if knobs.hedge_after > Span::ZERO && self.behind.len() > 1 && first {
            cx.arm(Timer::Hedge(number), knobs.hedge_after);
        }
        self.calls.insert(number, call);
        number
    }

    fn send(&self, number: u64, call: &Call, seen: Option<u64>, cx: &mut Ctx<'_>) {
        let timeout = cx.params().timeout;
        let request = Request {
            number,
            key: self.jobs.get(&call.job).map_or(0, |job| job.key),
            work: call.work,
            again: call.attempt > 1 || call.twin.is_some(),
            until: (timeout > Span::ZERO).then(|| cx.now() + timeout),
            seen,
        };
        cx.send(self.behind[call.of as usize].node, Msg::Request(request));
    }

    /// Nobody waits any longer for the answer to that call.
    fn close(&mut self, number: u64, cx: &mut Ctx<'_>) -> Option<Call> {
        let call = self.calls.remove(&number)?;
        self.behind[call.of as usize].open -= 1;
        self.passed_over = None;
        if cx.params().timeout > Span::ZERO {
            cx.disarm(Timer::Patience(number));
        }
        if cx.params().hedge_after > Span::ZERO {
            cx.disarm(Timer::Hedge(number));
        }
        Some(call)
    }

    fn on_answer(&mut self, number: u64, done: bool, cx: &mut Ctx<'_>) {
        let Some(call) = self.close(number, cx) else { return cx.because(LATE) };
        if !done {
            return self.again(call, cx);
        }
        self.failures_in_a_row = 0;
        if let Some(twin) = call.twin {
            self.close(twin, cx);
        }
        self.finish(call.job, true, cx);
    }

    /// No answer came, or a refusal: asks again, at once or after a pause, or gives up.
    fn again(&mut self, call: Call, cx: &mut Ctx<'_>) {
        const ONE: u64 = 1_000_000;
        let knobs = cx.params();
        if call.twin.is_some_and(|twin| self.calls.contains_key(&twin)) {
            return;
        }
        self.failures_in_a_row += 1;
        self.next_probe = cx.now() + knobs.probe_every;
        if call.attempt > knobs.retries || self.budget < ONE || self.breaker_is_open(knobs) {
            self.finish(call.job, false, cx);
            return cx.because(GIVE_UP);
        }
        if knobs.retry_budget.0 < ONE as u32 {
            self.budget -= ONE;
        }
        let (pause, of) = (pause(&call, cx), self.choose(call.of + 1, cx));
        let again = Call { of, attempt: call.attempt + 1, pause, twin: None, ..call };
        if pause == Span::ZERO {
            cx.because(ASK_AGAIN);
            self.ask(again, cx);
        } else {
            cx.because(PAUSE);
            let number = self.number();
            self.paused.insert(number, again);
            cx.arm(Timer::Again(number), pause);
        }
    }

    /// Another node is asked, too.
    fn hedge(&mut self, number: u64, cx: &mut Ctx<'_>) {
        let Some(call) = self.calls.get(&number).copied() else { return };
        cx.because(HEDGE);
        let last = self.behind.len() as u64 - 1;
        let of = (call.of + cx.pick(CHOICE, 1, last)) % (last + 1);
        let work = self.work_behind(self.numbers, cx);
        let twin = self.ask(Call { of, work, twin: Some(number), ..call }, cx);
        if let Some(call) = self.calls.get_mut(&number) {
            call.twin = Some(twin);
        }
    }

    /// Of two that both begin, the one that is heard first goes on: so they are never both called off.
    fn on_begun(&mut self, number: u64, cx: &mut Ctx<'_>) {
        let Some(call) = self.calls.get(&number) else { return cx.because(LATE) };
        cx.because(CALL_OFF);
        cx.disarm(Timer::Hedge(number));
        if let Some(twin) = call.twin
            && let Some(other) = self.close(twin, cx)
        {
            cx.send(self.behind[other.of as usize].node, Msg::Cancel(twin));
        }
    }

    /// A part of a job is done or given up. With the last one everybody who waits for it is answered.
    fn finish(&mut self, number: u64, done: bool, cx: &mut Ctx<'_>) {
        cx.because(PART);
        let Some(job) = self.jobs.get_mut(&number) else { return };
        job.missing -= 1;
        job.refused |= !done;
        if job.missing > 0 {
            return;
        }
        let Some(job) = self.jobs.remove(&number) else { return };
        cx.because(ANSWERED);
        if cx.role() == "cache" && !job.refused {
            let fresh = cx.params().fresh.draw(&mut cx.draw(KEY, number));
            self.copies.insert(job.key, cx.now() + fresh);
        }
        self.answer(job.asker, job.since, !job.refused, cx);
        job.others.iter().for_each(|&asker| self.answer(asker, job.since, !job.refused, cx));
    }

    fn answer(&mut self, asker: Asker, since: Time, done: bool, cx: &mut Ctx<'_>) {
        let took = cx.now().since(since);
        if done {
            self.answered += 1;
            self.took = self.took + took;
            self.average = Span(self.took.0 / self.answered);
        } else {
            self.failed += 1;
        }
        if let Asker::Node(node, number, Shown(until)) = asker {
            let late = until.is_some_and(|until| until < cx.now());
            return cx.send(node, Msg::Answer(number, done, Shown(late)));
        }
        self.in_time += u64::from(done && took <= cx.params().promise);
        self.in_time_per_mille = 1_000 * self.in_time / (self.answered + self.failed);
        if done {
            cx.measure("response time, µs", took.0 as i64);
        } else {
            cx.measure("given up", 1);
        }
        if let Asker::Hand(op) = asker {
            cx.reply(op, if done { Answer::Done(took) } else { Answer::Refused });
        }
    }

    /// A server, a cache or a database takes a request.
    fn take(&mut self, from: NodeId, request: Request, cx: &mut Ctx<'_>) {
        if self.cancelled.remove(&(from, request.number)) {
            return cx.because(CALLED_OFF);
        }
        let asker = Asker::Node(from, request.number, Shown(request.until));
        let changes = cx.params().one_row && cx.role() == "database" && !self.failing;
        if changes && request.seen.is_none() {
            return cx.send_by(READ, from, Msg::Version(request.number, self.version));
        }
        self.asked += 1;
        self.waiting = cx.waiting() as u64;
        if cx.role() == "database" {
            cx.measure("requests at the database", 1);
        }
        let memory = cx.params().memory;
        let full = memory > 0 && self.waiting > memory && !self.failing && LAYERS.contains(&tier(cx.role()));
        if full {
            self.fail(cx);
        }
        if self.failing {
            self.failed += 1;
            let why = if full { OVERWHELMED } else { REFUSE };
            return cx.send_by(why, from, Msg::Answer(request.number, false, Shown(false)));
        }
        if cx.params().drop_late && request.until.is_some_and(|until| until < cx.now()) {
            self.failed += 1;
            return cx.because(SKIP);
        }
        if changes && request.seen != Some(self.version) {
            self.failed += 1;
            return cx.send_by(OUTDATED, from, Msg::Answer(request.number, false, Shown(false)));
        }
        self.version += u64::from(changes);
        if cx.role() == "cache" && self.is_kept(asker, request.key, cx) {
            return;
        }
        match cx.role() {
            "balancer" | "cache" => {}
            "database" => cx.work(request.work),
            _ => {
                if cx.params().tied {
                    cx.send(from, Msg::Begun(request.number));
                }
                self.work(request.work, cx);
            }
        }
        cx.because(if self.behind.is_empty() { SERVE } else { PASS_ON });
        if cx.params().sessions && cx.role() == "server" && self.sessions.insert(request.key) {
            self.strangers += 1;
            cx.measure("sessions lost", 1);
            cx.because(NO_SESSION);
        }
        if self.behind.is_empty() {
            return self.answer(asker, cx.now(), true, cx);
        }
        let work = if cx.role() == "balancer" { request.work } else { self.work_behind(self.numbers, cx) };
        self.take_up(asker, request.key, work, cx);
    }

    /// A server's worker waits for a processor, works, and waits for its disk. The work is longer by what the workers
    /// cost each other (Gunther, *Guerrilla Capacity Planning*, 2007, ch. 4).
    fn work(&mut self, alone: Span, cx: &mut Ctx<'_>) {
        let Knobs { workers, cores, io_wait, contention, coherence, .. } = *cx.params();
        let millionths = (workers - 1) * (u64::from(contention.0) + workers * u64::from(coherence.0));
        let mut work = alone + Span(alone.0.saturating_mul(millionths) / 1_000_000);
        self.cores.resize(cores as usize, Time::ZERO);
        if let Some(taken_until) = self.cores.iter_mut().min() {
            work = work + taken_until.since(cx.now());
            *taken_until = cx.now() + work;
        }
        cx.work(work + io_wait);
    }

    /// Whether the cache has what is asked for, or is fetching it.
    fn is_kept(&mut self, asker: Asker, key: u64, cx: &mut Ctx<'_>) -> bool {
        if self.copies.get(&key).is_some_and(|until| *until > cx.now()) {
            cx.because(HIT);
            self.answer(asker, cx.now(), true, cx);
            return true;
        }
        let fetched = self.jobs.values_mut().find(|job| cx.params().single_flight && job.key == key);
        fetched.map(|job| job.others.push(asker)).inspect(|()| cx.because(JOIN)).is_some()
    }

    /// Whoever can fail by itself will do so again.
    fn will_fail(&self, cx: &mut Ctx<'_>) {
        let mean = cx.params().time_to_failure;
        if mean > Span::ZERO && !matches!(cx.role(), "clients" | "balancer" | "cache") {
            let ordinal = self.numbers + self.asked;
            cx.arm(Timer::Fail, Latency::Exponential(mean).draw(&mut cx.draw(FAILURE, ordinal)));
        }
    }

    fn fail(&mut self, cx: &mut Ctx<'_>) {
        cx.because(FAIL);
        self.failing = true;
        self.sessions = SortedSet::default();
        cx.disarm(Timer::Fail);
        let ordinal = !(self.numbers + self.asked);
        cx.arm(Timer::Recover, cx.params().time_to_recovery.draw(&mut cx.draw(FAILURE, ordinal)));
    }

    /// How many requests it has taken and not answered.
    fn open(&self) -> u64 {
        self.jobs.values().map(|job| 1 + job.others.len() as u64).sum()
    }
}

/// A length of time as people say it.
fn length(span: Span) -> String {
    let millis = span.0 as f64 / 1e3;
    match millis {
        _ if millis < 10.0 => format!("{millis:.1} ms"),
        _ if millis < 1_000.0 => format!("{millis:.0} ms"),
        _ => format!("{:.1} s", millis / 1e3),
    }
}

/// The pause before a call is repeated.
fn pause(call: &Call, cx: &mut Ctx<'_>) -> Span {
    let Knobs { backoff, longest_backoff, jitter, .. } = *cx.params();
    let doubled = backoff.times(1 << call.attempt.min(32).saturating_sub(1)).min(longest_backoff);
    let mut between = |low: Span, high: Span| Span(cx.pick(BACKOFF, low.0, high.0.max(low.0)));
    match jitter {
        Jitter::None => doubled,
        Jitter::Equal => between(Span(doubled.0 / 2), doubled),
        Jitter::Full => between(Span::ZERO, doubled),
        Jitter::Decorrelated => between(backoff, call.pause.max(backoff).times(3)).min(longest_backoff),
    }
}

/// Whether a distribution can only produce zero. Requests at such intervals would keep time from ever passing.
fn is_always_zero(interval: Latency) -> bool {
    match interval {
        Latency::Constant(scale) | Latency::Exponential(scale) | Latency::Pareto(scale, _) => {
            scale == Span::ZERO
        }
        Latency::Uniform(one, other) | Latency::Normal(one, other) => one.max(other) == Span::ZERO,
        Latency::Mixture(Chance(share), first, second) => {
            (share == 0 || is_always_zero(first.latency()))
                && (share == 1_000_000 || is_always_zero(second.latency()))
        }
    }
}

impl Protocol for Service {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<Span>;
    type Durable = ();
    type Witness = ();
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "service",
        name: "Service under load",
        claim: "Every request is answered, as long as more can be done than is asked for.",
        source: "Kleinrock: Queueing Systems. 1975. Beyer et al.: Site Reliability Engineering. 2016.",
        servers: 1,
        rules: RULES,
    };

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        let order = match knobs.order {
            Order::Oldest => QueueOrder::Fifo,
            Order::Newest => QueueOrder::Lifo,
            Order::Deadline => QueueOrder::Deadline,
        };
        let limit = Some(knobs.queue_limit as u32).filter(|&limit| limit > 0);
        let inbox = Inbox { workers: knobs.workers as u16, limit, order };
        let mut cast = Cast::default().clients_as("C", knobs.clients as usize, TIERS[0]);
        if knobs.balancer {
            cast = cast.one("B", "balancer");
        }
        for (role, letter) in TIERS[LAYERS].iter().zip(["S", "T", "U", "V", "W"]).take(knobs.layers as usize)
        {
            cast = cast.many(letter, servers, role).inbox(role, inbox);
        }
        if knobs.cache {
            cast = cast.one("K", "cache");
        }
        if knobs.database || knobs.layers == 0 {
            let workers = knobs.database_workers as u16;
            cast = cast.one("D", "database").inbox("database", Inbox { workers, ..inbox });
        }
        cast
    }

    fn environment() -> Environment {
        Environment { latency: Latency::Constant(Span::millis(1)), fifo: true, ..Environment::default() }
    }

    fn linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        next_tier(cast, from, true).contains(&to) || next_tier(cast, from, false).contains(&to)
    }

    fn needs_worker(msg: Option<&Msg>) -> bool {
        matches!(msg, Some(Msg::Request(_)))
    }

    fn deadline(msg: &Msg) -> Option<Time> {
        if let Msg::Request(request) = msg { request.until } else { None }
    }

    fn boot(_: Option<()>, cx: &mut Ctx<'_>) -> Service {
        let next = next_tier(cx.cast(), cx.me(), true);
        let behind = next.into_iter().map(|node| Behind { node, open: 0, seen: 0 }).collect();
        let mut service = Service { role: cx.role(), behind, ..Service::default() };
        if cx.role() == "cache" && cx.params().warm {
            let fresh = |key: u64| (key, cx.now() + cx.params().fresh.draw(&mut cx.draw(KEY, !key)));
            service.copies = (1..=cx.params().keys).map(fresh).collect();
        }
        if cx.role() == "server" && cx.params().sessions && cx.now() == Time::ZERO {
            let servers: Vec<NodeId> = cx.cast().of_role("server").collect();
            let is_own = |key: &u64| servers[*key as usize % servers.len()] == cx.me();
            service.sessions = (1..=cx.params().keys).filter(is_own).collect();
        }
        if cx.role() == "clients" && !is_always_zero(cx.params().every) {
            cx.arm(Timer::Arrival, cx.params().every.draw(&mut cx.draw(ARRIVAL, 0)));
        }
        service.will_fail(cx);
        service
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Request(request) => self.take(from, request, cx),
            Msg::Answer(number, done, _) => self.on_answer(number, done, cx),
            Msg::Version(number, version) => match self.calls.get(&number) {
                Some(call) => {
                    cx.because(CHANGE);
                    self.send(number, call, Some(version), cx);
                }
                None => cx.because(LATE),
            },
            Msg::Begun(number) => self.on_begun(number, cx),
            // Whatever has been called off so far is over.
            Msg::Cancel(_) if cx.waiting() == 0 => {
                cx.because(LATE);
                self.cancelled = SortedSet::default();
            }
            Msg::Cancel(number) => {
                cx.because(CALLED_OFF);
                self.cancelled.insert((from, number));
            }
            Msg::Next => {
                cx.because(CHOSEN);
                let place = self.behind.iter().position(|next| next.node == from);
                self.turn = place.map_or(self.turn, |place| place as u64);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match timer {
            Timer::Arrival => {
                // By hand there may have been others: they have numbers of their own.
                let ordinal = self.asked - self.by_hand;
                cx.arm(Timer::Arrival, cx.params().every.draw(&mut cx.draw(ARRIVAL, ordinal + 1)));
                self.arrive(Asker::Client, ordinal, cx);
            }
            Timer::Patience(number) => {
                let call = self.close(number, cx);
                cx.because(TIME_OUT);
                call.into_iter().for_each(|call| self.again(call, cx));
            }
            Timer::Again(number) => {
                cx.because(ASK_AGAIN);
                if let Some(call) = self.paused.remove(&number) {
                    self.ask(call, cx);
                }
            }
            Timer::Hedge(number) => self.hedge(number, cx),
            Timer::Fail => self.fail(cx),
            Timer::Recover => {
                cx.because(RECOVER);
                self.failing = false;
                self.will_fail(cx);
            }
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        match op {
            Op::Ask(requests) => {
                self.by_hand += requests;
                let ordinal = !(u64::from(id.0) << 16);
                (0..requests).for_each(|number| {
                    let asker = if number == 0 { Asker::Hand(id) } else { Asker::Client };
                    self.arrive(asker, ordinal - number, cx);
                });
            }
            Op::Take => {
                cx.because(CHOSEN);
                next_tier(cx.cast(), cx.me(), false).into_iter().for_each(|node| cx.send(node, Msg::Next));
                cx.reply(id, Answer::Done(Span::ZERO));
            }
            Op::Forget => {
                self.copies = SortedMap::new();
                cx.because(FORGET);
                cx.reply(id, Answer::Done(Span::ZERO));
            }
            Op::Fail => {
                self.fail(cx);
                cx.reply(id, Answer::Done(Span::ZERO));
            }
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast) -> NodeSummary {
        let waiting = Cell::new("waiting", self.open());
        let (shape, hue) = match self.role {
            "clients" => (Shape::Square, Hue::Grey),
            "balancer" => (Shape::Hexagon, Hue::Violet),
            "cache" => (Shape::Cylinder, Hue::Amber),
            "database" => (Shape::Cylinder, Hue::Teal),
            _ => (Shape::Circle, Hue::Sky),
        };
        let (role, hue) = match self.role {
            _ if self.failing => ("failing", Hue::Red),
            _ if self.breaker_is_open(knobs) => ("breaker open", Hue::Amber),
            "cache" if self.copies.is_empty() => ("cold cache", Hue::Grey),
            "cache" => ("warm cache", hue),
            role => (role, hue),
        };
        let summary = NodeSummary::new(role, shape, hue);
        let summary = match self.role {
            "clients" | "balancer" => summary.cells([waiting]),
            "cache" => summary.cells([waiting]).cell("copies", self.copies.len()),
            _ => summary.cells([Cell::queue("queue")]),
        };
        let node = |place: u64| self.behind.get(place as usize).map(|next| next.node);
        let summary = match (self.passed_over, self.behind.len()) {
            (_, 2..) if knobs.choice == Choice::Hand => summary.tie("next", node(self.turn)),
            // Among more, arrows would only flicker.
            (Some(other), ..=4) => summary.tie("this one", node(self.turn)).tie("not this", node(other)),
            _ => summary,
        };
        summary
            .cell(if self.role == "clients" { "requests" } else { "asked" }, self.asked)
            .cell_if(self.role == "clients", "answered", self.answered)
            .cell_if(self.role == "clients" && self.answered > 0, "on average", length(self.average))
            .cell_if(self.failed > 0, "in vain", self.failed)
            .cell_if(knobs.sessions && self.role == "server", "sessions", self.sessions.len())
            .cell_if(self.strangers > 0, "strangers", self.strangers)
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Request(request) if request.again => MessageLabel::new("ask again", "", Hue::Amber),
            Msg::Request(_) => MessageLabel::new("ask", "", Hue::Sky),
            Msg::Answer(_, true, Shown(true)) => MessageLabel::new("late answer", "", Hue::Grey).reply(),
            Msg::Answer(_, true, _) => MessageLabel::new("answer", "", Hue::Green).reply(),
            Msg::Answer(_, false, _) => MessageLabel::new("refuse", "", Hue::Red).reply(),
            Msg::Version(_, version) => MessageLabel::new("the row is at", version, Hue::Violet).reply(),
            Msg::Begun(_) => MessageLabel::new("begun", "", Hue::Violet).reply(),
            Msg::Cancel(_) => MessageLabel::new("call off", "", Hue::Violet),
            Msg::Next => MessageLabel::new("next to me", "", Hue::Grey),
        }
    }

    fn properties() -> Vec<Property<Service>> {
        vec![
            Property::always(
                "accounted",
                "Every request is waiting, answered, or given up",
                "Kleinrock 1975, ch. 1",
                accounted,
            ),
            Property::always(
                "few-wait",
                "No more than 100 requests of a crowd wait for an answer",
                "SRE ch. 22",
                |global| {
                    let wait = |(id, node): &(NodeId, &Service)| {
                        global.cast.role(*id) == "clients" && node.open() > 100
                    };
                    global.up().find(wait).map_or(Ok(()), |(id, node)| {
                        broken(format!("{} requests of {} wait", node.open(), global.name(id)), &[id])
                    })
                },
            )
            .is("K18"),
            Property::eventually(
                "all-answered",
                "Every request is answered in the end",
                "SRE ch. 22",
                |global| {
                    let vain = |(id, node): &(NodeId, &Service)| {
                        global.cast.role(*id) == "clients" && node.failed > 0
                    };
                    global.up().find(vain).map_or(Ok(()), |(id, node)| {
                        broken(format!("{} has asked {} times in vain", global.name(id), node.failed), &[id])
                    })
                },
            ),
        ]
    }
}

/// What is open follows from what was counted.
fn accounted(global: &GlobalState<'_, Service>) -> Verdict {
    for (id, node) in global.up() {
        if node.asked != node.answered + node.failed + node.open() {
            return broken(format!("{} has lost sight of a request", global.name(id)), &[id]);
        }
    }
    Ok(())
}
