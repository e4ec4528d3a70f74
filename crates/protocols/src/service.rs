//! A multi-tier service under load: queueing, load balancing, retries and overload.
//!
//! Nodes are arranged in tiers: clients, a load balancer, up to five layers of servers, a cache and a
//! database. Every tier runs the same logic. A request waits in a queue for a free worker (Kleinrock,
//! *Queueing Systems*, 1975). After processing it, the node calls the next tier, if there is one, and replies
//! when that call returns. If the next tier has several nodes, the request either goes to one of them
//! (Mitzenmacher, *The Power of Two Choices in Randomized Load Balancing*, TPDS 2001) or fans out to many
//! (Dean and Barroso, *The Tail at Scale*, CACM 2013).
//!
//! The knobs also control how callers handle timeouts and errors: retries, backoff, budgets and circuit
//! breakers (*Site Reliability Engineering*, 2016, ch. 21 and 22; Brooker, *Exponential Backoff and Jitter*,
//! AWS Architecture Blog, 2015).

use faultline_model::{InboxConfig, Probability, Purpose, QueueOrder, format, prelude::*};

mod call_display;
mod goodput;
mod load_display;
mod worker_display;

use self::goodput::{Traffic, TrafficMeter};
use crate::display_only::DisplayOnly;
use crate::text_list::TextList;

rules! {
    ARRIVE = "arrive", "sends a new request", "Kleinrock 1975, ch. 1";
    SERVE = "serve", "processes the request and replies", "Kleinrock 1975, ch. 1";
    FORWARD = "forward", "calls the next tier", "SRE ch. 22";
    COMPLETE = "complete", "completes the request", "Kleinrock 1975, ch. 1";
    PARTIAL_REPLY = "partial-reply", "has one of the replies it needs and waits for the rest",
        "Tail at Scale, p. 75";
    TIMEOUT = "timeout", "stops waiting for a reply because the request timed out", "SRE ch. 22";
    RETRY = "retry", "retries the request", "SRE ch. 22";
    BACK_OFF = "back-off", "backs off before retrying", "Brooker 2015";
    GIVE_UP = "give-up", "gives up because no more retries are allowed", "SRE ch. 22";
    HEDGE = "hedge", "sends a hedged request to another server and will use the first reply",
        "Tail at Scale, hedged requests";
    IGNORE = "ignore", "ignores the message because its request is no longer pending", "SRE ch. 22";
    DUPLICATE = "duplicate", "ignores a copy of a request that it's already working on", "SRE ch. 22";
    REFUSE = "refuse", "rejects the request because it is failing", "SRE ch. 22";
    THROTTLE_REQUEST = "throttle", "rejects the request locally because too many earlier ones failed",
        "SRE ch. 21";
    DROP_EXPIRED = "drop-expired", "drops the request because its deadline has passed",
        "SRE ch. 22, deadline propagation";
    HIT = "hit", "replies from the cache", "Nishtala et al. 2013, §3.2.1";
    COALESCE = "coalesce", "adds the request to a fetch that is already in progress for that key",
        "Nishtala et al. 2013, §3.2.1";
    OUT_OF_MEMORY = "out-of-memory", "runs out of memory and fails because its queue is too long",
        "SRE ch. 22, cascading failures";
    FAIL = "fail", "starts failing", "Gray and Siewiorek 1991";
    RECOVER = "recover", "recovers", "Gray and Siewiorek 1991";
    READ = "read", "replies with the row's current version", "Brooker 2015";
    WRITE = "write", "sends a write conditional on the version it read", "Brooker 2015";
    CONFLICT = "conflict", "rejects the write because the row has changed since it was read", "Brooker 2015";
    ROUTE = "route", "updates the manual choice of server", "user action";
    FLUSH = "flush", "flushes the cache", "user action";
    BREAKER_OPEN = "breaker-open", "fails fast because its circuit breaker is open", "Nygard 2007, §5.2";
    SESSION_MISS = "session-miss", "has no session for this user, who has to start over",
        "Tanenbaum and van Steen, §3.4";
    CANCEL_TWIN = "cancel-twin", "cancels any duplicate of the request now that a server has started it",
        "Tail at Scale, tied requests";
    CANCELED = "canceled", "skips the request because another server has started it",
        "Tail at Scale, tied requests";
}

choice! {
    /// The policy for choosing a server in the next tier.
    pub enum BalancingPolicy {
        Random = "random",
        /// Each server in turn.
        RoundRobin = "round-robin",
        /// The less loaded of two random servers.
        TwoChoices = "two-choices",
        /// The server with the fewest outstanding requests from this node.
        LeastLoaded = "least-loaded",
        /// The server on which `take` was last invoked.
        Manual = "manual",
        /// A fixed server per key. Retries go to the next server.
        Sticky = "sticky",
    }
}

choice! {
    /// The way backoff delays are randomized (Brooker 2015).
    pub enum Jitter { None = "none", Equal = "equal", Full = "full", Decorrelated = "decorrelated", }
}

choice! {
    /// The order in which a server takes requests from its queue.
    pub enum Order { Oldest = "oldest", Newest = "newest", Deadline = "deadline", }
}

/// The amount of retry budget that one retry uses.
const RETRY_COST: u64 = 1_000_000;

const OPTIONAL_DURATION: KnobKind = KnobKind::duration(Duration::ZERO, Duration::secs(3_600));

params! {
    pub struct Knobs {
        ["Tiers"]
        /// Number of client nodes, each an independent source of requests.
        "clients" clients: u64 = 1, KnobKind::count(1, 100);
        /// Whether a load balancer sits in front of the servers; if off, clients pick a server themselves.
        "balancer" balancer: bool = false, KnobKind::Flag;
        /// Number of equally sized server layers; with 0, requests go straight to the cache or database.
        "layers" layers: u64 = 1, KnobKind::count(0, 5);
        /// Whether there is a cache behind the servers.
        "cache" cache: bool = false, KnobKind::Flag;
        /// Whether there is a database as the last tier.
        "database" database: bool = false, KnobKind::Flag;
        ["Requests"]
        /// Time between requests at each client node; a constant 0 disables automatic requests.
        "arrival-interval" arrival_interval: Latency = Latency::Exponential(Duration::millis(20)), KnobKind::Latency;
        /// Number of distinct keys, requested uniformly at random.
        "keys" keys: u64 = 1, KnobKind::count(1, 1_000_000);
        /// Number of servers that must all reply to complete one request.
        "fan-out" fan_out: u64 = 1, KnobKind::count(1, 10_000);
        /// Load-balancing policy.
        "balancing" balancing: BalancingPolicy = BalancingPolicy::Random, KnobKind::Choice { options: BalancingPolicy::OPTIONS };
        /// Interval between refreshes of the load figures used for balancing; 0s always uses current ones.
        "load-refresh" load_refresh: Duration = Duration::ZERO, OPTIONAL_DURATION;
        /// Response time objective; slower replies count as late.
        "slo" slo: Duration = Duration::millis(100), OPTIONAL_DURATION;
        ["Servers"]
        /// Service time of a request at a server.
        "work" work: Latency = Latency::Exponential(Duration::millis(10)), KnobKind::Latency;
        /// Number of requests a server processes concurrently.
        "workers" workers: u64 = 1, KnobKind::count(1, 1_000);
        /// Number of CPU cores shared by a server's workers; 0 gives each worker its own.
        "cores" cores: u64 = 0, KnobKind::count(0, 1_000);
        /// Time a worker waits for I/O after processing a request, without occupying a core.
        "io-wait" io_wait: Duration = Duration::ZERO, OPTIONAL_DURATION;
        /// Slowdown per additional worker from contention for shared resources (Gunther's σ).
        "contention" contention: Probability = Probability(0), KnobKind::Probability;
        /// Slowdown per pair of workers from keeping shared data coherent (Gunther's κ).
        "coherence" coherence: Probability = Probability(0), KnobKind::Probability;
        /// Whether each key is a user with a session on one server; if off, servers are stateless.
        "sessions" sessions: bool = false, KnobKind::Flag;
        /// Maximum queue length, beyond which requests are dropped; 0 for no limit.
        "queue-limit" queue_limit: u64 = 0, KnobKind::count(0, 100_000);
        /// Queue length beyond which a server runs out of memory and fails; 0 for no limit.
        "memory" memory: u64 = 0, KnobKind::count(0, 100_000);
        /// Queue discipline: oldest first, newest first or earliest deadline first.
        "order" order: Order = Order::Oldest, KnobKind::Choice { options: Order::OPTIONS };
        /// Whether requests past their deadline are dropped without being processed.
        "drop-late" drop_late: bool = false, KnobKind::Flag;
        ["Cache"]
        /// Time to live of a cache entry.
        "ttl" ttl: Latency = Latency::Constant(Duration::secs(10)), KnobKind::Latency;
        /// Whether the cache starts with an entry for every key.
        "warm" warm: bool = false, KnobKind::Flag;
        /// Whether concurrent misses for the same key share a single fetch.
        "single-flight" single_flight: bool = false, KnobKind::Flag;
        /// Values of the first keys, displayed on the cache, the database and servers with sessions.
        "values" values: TextList = TextList::default(), KnobKind::StringList;
        ["Database"]
        /// Service time of a request at the database.
        "database-work" database_work: Latency = Latency::Constant(Duration::millis(3)), KnobKind::Latency;
        /// Number of requests the database processes concurrently.
        "database-workers" database_workers: u64 = 1, KnobKind::count(1, 1_000);
        /// Whether all requests update the same row, using optimistic concurrency control.
        "hot-row" hot_row: bool = false, KnobKind::Flag;
        ["Timeouts and retries"]
        /// Time a caller waits for a reply; 0s waits forever.
        "timeout" timeout: Duration = Duration::ZERO, OPTIONAL_DURATION;
        /// Maximum number of retries after a timeout or rejection, at every tier.
        "retries" retries: u64 = 0, KnobKind::count(0, 100);
        /// Maximum retries as a fraction of requests; 100% for no limit.
        "retry-budget" retry_budget: Probability = Probability(1_000_000), KnobKind::Probability;
        /// Ratio of requests to successes above which clients throttle themselves; 0 disables throttling.
        "throttle" throttle: u64 = 0, KnobKind::count(0, 100);
        /// Number of consecutive failures that opens the circuit breaker; 0 disables it.
        "breaker" breaker: u64 = 0, KnobKind::count(0, 1_000);
        /// Interval between the probe requests that an open circuit breaker lets through; 0s sends none.
        "probe-interval" probe_interval: Duration = Duration::millis(500), OPTIONAL_DURATION;
        /// Delay before the first retry, doubled for each later one; 0s retries immediately.
        "backoff" backoff: Duration = Duration::ZERO, OPTIONAL_DURATION;
        /// Maximum delay before a retry.
        "max-backoff" max_backoff: Duration = Duration::secs(2), OPTIONAL_DURATION;
        /// Randomization applied to the backoff delay.
        "jitter" jitter: Jitter = Jitter::None, KnobKind::Choice { options: Jitter::OPTIONS };
        /// Delay before sending a hedged request to a second server; 0s disables hedging.
        "hedge-after" hedge_after: Duration = Duration::ZERO, OPTIONAL_DURATION;
        /// Whether a request queued at two servers is canceled at one when the other starts it.
        "tied" tied: bool = false, KnobKind::Flag;
        ["Failures"]
        /// Mean time to failure of a server or database; 0s disables random failures.
        "time-to-failure" time_to_failure: Duration = Duration::ZERO, KnobKind::duration(Duration::ZERO, Duration::secs(100_000_000));
        /// Time a failed node rejects all requests before it recovers.
        "time-to-recovery" time_to_recovery: Latency = Latency::Constant(Duration::secs(2)), KnobKind::Latency;
    }
}

/// The roles of the tiers, from front to back.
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
/// The indexes of the server layers in `TIERS`.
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
        Send(requests: u64[1..=10_000]) = "ask {requests}", "ask 1", "Send requests";
        Take = "take", "take", "Route requests here"
            for "server" | "second layer" | "third layer" | "fourth layer" | "fifth layer";
        Fail = "fail", "fail" for "server" | "second layer" | "third layer" | "fourth layer" | "fifth layer" | "database";
        Flush = "flush", "flush", "Flush the cache" for "cache";
        Recover = "recover", "recover"
            for "server" | "second layer" | "third layer" | "fourth layer" | "fifth layer" | "database";
    }
}

/// A request to a node in the next tier.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Request {
    /// The caller's ID for this call.
    pub id: u64,
    /// The caller's incarnation, since its IDs start over when it restarts.
    #[serde(skip)]
    pub incarnation: u32,
    pub key: u64,
    pub work: Duration,
    /// Whether this is a retry or a hedged request.
    pub is_retry: bool,
    /// The time at which the caller stops waiting.
    pub deadline: Option<Time>,
    /// The row version that this write is conditional on, once the row has been read.
    pub read_version: Option<u64>,
    /// Whether a cache sent this request after a miss.
    #[serde(skip)]
    pub is_refill: DisplayOnly<bool>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Request(Request),
    /// A reply: the call ID, whether the call succeeded, and (for display) whether its deadline has passed.
    Reply(u64, bool, DisplayOnly<bool>),
    /// The first step of a row update: the call ID and the row's current version.
    Version(u64, u64),
    /// Asks the recipient to route future requests to the sender.
    RouteHere,
    /// Reports that the sender has started processing this call.
    Started(u64),
    /// Cancels a queued call.
    Cancel(u64),
}

/// A timer. `Timeout`, `Hedge` and `Retry` carry a call ID.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Arrival,
    Timeout(u64),
    Hedge(u64),
    Retry(u64),
    Fail,
    Recover,
}

/// The originator of a request, to which the reply is owed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Caller {
    /// An anonymous user of a client node.
    Client,
    /// An operation invoked by the user or a script.
    Operation(OpId),
    /// A node in the previous tier, with its call ID and deadline.
    Node(NodeId, u64, DisplayOnly<Option<Time>>),
}

/// An accepted request that is waiting for replies from the next tier.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Job {
    pub caller: Caller,
    /// Further callers waiting on the same cache fetch.
    pub coalesced: Vec<Caller>,
    pub key: u64,
    pub started_at: Time,
    /// The number of replies still needed.
    pub remaining: u64,
    pub failed: bool,
}

/// A call to one node in the next tier.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Call {
    /// The ID of the job that this call belongs to.
    pub job: u64,
    /// The index of the target in `backends`.
    pub backend: u64,
    pub work: Duration,
    pub attempt: u64,
    /// The backoff delay that preceded this attempt.
    pub backoff: Duration,
    /// The ID of the other call in a hedged pair. The first reply wins.
    pub twin: Option<u64>,
}

/// A node in the next tier, and its load as seen by the caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Backend {
    pub node: NodeId,
    /// The number of calls from this node that are awaiting a reply.
    pub outstanding: u64,
    /// The value of `outstanding` at the last load refresh.
    pub sampled_load: u64,
}

/// The state of a node in any tier.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Service {
    pub role: &'static str,
    /// The nodes in the next tier.
    pub backends: Vec<Backend>,
    pub jobs: SortedMap<u64, Job>,
    pub calls: SortedMap<u64, Call>,
    /// Calls that are backing off before a retry.
    pub backing_off: SortedMap<u64, Call>,
    /// The number of job and call IDs allocated.
    pub last_id: u64,
    /// The number of requests created by the `ask` operation.
    pub manual_requests: u64,
    /// The number of requests that have arrived at this node.
    pub requests: u64,
    /// The number of requests that succeeded.
    pub succeeded: u64,
    /// The number of requests that were rejected, dropped or abandoned.
    pub failed: u64,
    /// The total response time of the successful requests.
    pub total_response_time: Duration,
    /// The mean response time of the successful requests.
    pub mean_response_time: Duration,
    /// The number of requests that succeeded within the SLO.
    pub within_slo: u64,
    /// `within_slo` per thousand finished requests.
    pub within_slo_per_mille: u64,
    /// The queue length when a request was last dequeued.
    pub queue_length: u64,
    /// The index of the most recently chosen backend.
    pub last_choice: u64,
    /// The backend that lost the last two-choices comparison. Cleared when a call finishes.
    pub runner_up: Option<u64>,
    /// The caller and call ID of each queued request that has been canceled.
    pub canceled: SortedSet<(NodeId, u64)>,
    /// The caller's incarnation for each request that is waiting on the next tier, by caller and call ID.
    #[serde(skip)]
    pub forwarded: SortedMap<(NodeId, u64), u32>,
    /// The remaining retry budget, in millionths of a retry.
    pub retry_tokens: u64,
    pub failing: bool,
    /// The version of the database's hot row.
    pub version: u64,
    /// The caller, its incarnation and the call ID of the write that made that version.
    #[serde(skip)]
    pub last_write: Option<(NodeId, u32, u64)>,
    /// The expiry time of each cached key.
    pub cache_expiry: SortedMap<u64, Time>,
    /// The time of the next load refresh.
    pub next_load_refresh: Time,
    /// The time until which each core is busy.
    pub cores: Vec<Time>,
    /// The users with a session on this server.
    pub sessions: SortedSet<u64>,
    /// The number of requests from users without a session here.
    pub session_misses: u64,
    /// The users named by the `values` knob whose sessions had to start over here.
    #[serde(skip)]
    pub restarted_sessions: DisplayOnly<SortedSet<u64>>,
    /// The number of failed calls since the last success.
    pub consecutive_failures: u64,
    /// The earliest time at which an open circuit breaker lets a probe through.
    pub next_probe: Time,
    /// The number of calls sent to the next tier, including retries.
    #[serde(skip)]
    pub calls_sent: DisplayOnly<u64>,
    /// The recent rates of calls and replies.
    #[serde(skip)]
    pub traffic: DisplayOnly<TrafficMeter>,
    /// Whether the oldest pending request has taken longer than both the SLO and twice the mean.
    #[serde(skip)]
    pub is_overdue: DisplayOnly<bool>,
    /// The calls, outages and response times that figures draw.
    #[serde(skip)]
    pub log: DisplayOnly<call_display::CallLog>,
    /// The times at which workers used the cores.
    #[serde(skip)]
    pub work_log: DisplayOnly<worker_display::WorkLog>,
}

type Ctx<'a> = Cx<'a, Service>;

/// Returns the index of `role` in `TIERS`.
fn tier_index(role: &str) -> usize {
    TIERS.iter().position(|tier| *tier == role).unwrap_or_default()
}

/// Returns the nodes of the nearest non-empty tier downstream or upstream of `node`.
fn adjacent_tier(cast: &Cast, node: NodeId, downstream: bool) -> Vec<NodeId> {
    let index = tier_index(cast.role(node));
    let nodes = |role: &&str| Some(cast.of_role(role).collect::<Vec<_>>()).filter(|nodes| !nodes.is_empty());
    let tier_nodes = if downstream {
        TIERS[index + 1..].iter().find_map(nodes)
    } else {
        TIERS[..index].iter().rev().find_map(nodes)
    };
    tier_nodes.unwrap_or_default()
}

impl Service {
    /// Handles a new request at a client node.
    fn on_arrival(&mut self, caller: Caller, ordinal: u64, cx: &mut Ctx<'_>) {
        cx.because(ARRIVE);
        cx.measure("requests", 1);
        let (throttle, requests) = (cx.params().throttle, self.requests);
        self.requests += 1;
        self.update_overdue(cx);
        // Adaptive throttling (SRE ch. 21) starts when the success rate falls below 1/`throttle`.
        if throttle > 0
            && cx.random_between(THROTTLE, 0, requests) < requests.saturating_sub(throttle * self.succeeded)
        {
            self.reply(caller, cx.monotonic_time(), false, cx);
            return cx.because(THROTTLE_REQUEST);
        }
        let key = cx.rng(KEY, ordinal).between(1, cx.params().keys);
        let work = self.sample_backend_work(ordinal, cx);
        self.start_job(caller, key, work, cx);
    }

    fn update_overdue(&mut self, cx: &Ctx<'_>) {
        let limit = cx.params().slo.max(self.mean_response_time.times(2));
        let oldest = self.jobs.values().next();
        self.is_overdue.0 =
            self.succeeded > 0 && oldest.is_some_and(|job| cx.monotonic_time().since(job.started_at) > limit);
    }

    /// Samples the service time of a request at the next tier.
    fn sample_backend_work(&self, ordinal: u64, cx: &Ctx<'_>) -> Duration {
        let is_database = self.backends.first().is_some_and(|first| cx.cast().role(first.node) == "database");
        let work = if is_database { cx.params().database_work } else { cx.params().work };
        work.sample(&mut cx.rng(WORK, ordinal))
    }

    fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    /// Starts a job by calling one backend, or several if the request fans out.
    fn start_job(&mut self, caller: Caller, key: u64, work: Duration, cx: &mut Ctx<'_>) {
        if self.breaker_is_open(cx.params()) {
            if !self.is_probe_due(cx.params(), cx.monotonic_time()) {
                cx.because(BREAKER_OPEN);
                self.log.0.block(cx.monotonic_time());
                return self.reply(caller, cx.monotonic_time(), false, cx);
            }
            self.next_probe = cx.monotonic_time() + cx.params().probe_interval;
        }
        let backend_count = self.backends.len() as u64;
        let fans_out = matches!(cx.role(), "clients" | "balancer");
        let parts = if fans_out { cx.params().fan_out.min(backend_count) } else { 1 };
        if parts > 1 {
            self.log.0.start_fan_out();
        }
        let job = self.next_id();
        let coalesced = vec![];
        self.jobs.insert(
            job,
            Job { caller, coalesced, key, started_at: cx.monotonic_time(), remaining: parts, failed: false },
        );
        let first = if parts == backend_count { 0 } else { self.choose_backend(key, cx) };
        for part in 0..parts {
            let work = if parts > 1 { self.sample_backend_work(self.last_id, cx) } else { work };
            let backend = (first + part) % backend_count;
            // The retry budget holds at most ten retries.
            self.retry_tokens =
                (self.retry_tokens + u64::from(cx.params().retry_budget.0)).min(10 * RETRY_COST);
            self.start_call(Call { job, backend, work, attempt: 1, backoff: Duration::ZERO, twin: None }, cx);
        }
    }

    fn breaker_is_open(&self, knobs: &Knobs) -> bool {
        (1..=self.consecutive_failures).contains(&knobs.breaker)
    }

    fn is_probe_due(&self, knobs: &Knobs, now: Time) -> bool {
        knobs.probe_interval > Duration::ZERO && now >= self.next_probe
    }

    /// Returns the index of the backend for a call. The sticky policy uses `affinity` modulo the backend
    /// count.
    fn choose_backend(&mut self, affinity: u64, cx: &mut Ctx<'_>) -> u64 {
        let max_index = self.backends.len() as u64 - 1;
        let uses_samples = cx.params().load_refresh > Duration::ZERO;
        if uses_samples && cx.monotonic_time() >= self.next_load_refresh {
            self.next_load_refresh = cx.monotonic_time() + cx.params().load_refresh;
            self.backends.iter_mut().for_each(|backend| backend.sampled_load = backend.outstanding);
        }
        let load = |backend: u64| {
            if uses_samples {
                self.backends[backend as usize].sampled_load
            } else {
                self.backends[backend as usize].outstanding
            }
        };
        let backend = match cx.params().balancing {
            _ if max_index == 0 => 0,
            BalancingPolicy::Random => cx.random_between(CHOICE, 0, max_index),
            BalancingPolicy::RoundRobin => (self.last_choice + 1) % (max_index + 1),
            BalancingPolicy::TwoChoices => {
                let a = cx.random_between(CHOICE, 0, max_index);
                let b = (a + cx.random_between(CHOICE, 1, max_index)) % (max_index + 1);
                let (better, worse) = if load(b) < load(a) { (b, a) } else { (a, b) };
                self.runner_up = Some(worse);
                better
            }
            BalancingPolicy::LeastLoaded => {
                (0..=max_index).min_by_key(|&backend| load(backend)).unwrap_or_default()
            }
            BalancingPolicy::Manual => self.last_choice,
            BalancingPolicy::Sticky => affinity % (max_index + 1),
        };
        self.last_choice = backend;
        backend
    }

    /// Sends a call, arms its timers and returns its ID.
    fn start_call(&mut self, call: Call, cx: &mut Ctx<'_>) -> u64 {
        let (id, knobs) = (self.next_id(), cx.params());
        self.send_request(id, &call, None, cx);
        self.calls_sent.0 += 1;
        self.log.0.start_call(id, call, cx.monotonic_time());
        self.traffic
            .0
            .record(if call.attempt > 1 { Traffic::Retry } else { Traffic::Request }, cx.monotonic_time());
        if cx.cast().role(self.backends[call.backend as usize].node) == "database" {
            cx.measure("sent to the database", 1);
        }
        self.backends[call.backend as usize].outstanding += 1;
        if knobs.timeout > Duration::ZERO {
            cx.set_timer(Timer::Timeout(id), knobs.timeout);
        }
        let is_original = call.attempt == 1 && call.twin.is_none();
        if knobs.hedge_after > Duration::ZERO && self.backends.len() > 1 && is_original {
            cx.set_timer(Timer::Hedge(id), knobs.hedge_after);
        }
        self.calls.insert(id, call);
        id
    }

    fn send_request(&self, id: u64, call: &Call, read_version: Option<u64>, cx: &mut Ctx<'_>) {
        let timeout = cx.params().timeout;
        let request = Request {
            id,
            incarnation: cx.incarnation(),
            key: self.jobs.get(&call.job).map_or(0, |job| job.key),
            work: call.work,
            is_retry: call.attempt > 1 || call.twin.is_some(),
            deadline: (timeout > Duration::ZERO).then(|| cx.monotonic_time() + timeout),
            read_version,
            is_refill: DisplayOnly(self.role == "cache"),
        };
        cx.send(self.backends[call.backend as usize].node, Msg::Request(request));
    }

    /// Stops waiting for a call. Returns `None` if it was already closed.
    fn close_call(&mut self, id: u64, cx: &mut Ctx<'_>) -> Option<Call> {
        let call = self.calls.remove(&id)?;
        self.log.0.end_call(id, None, cx.monotonic_time());
        self.backends[call.backend as usize].outstanding -= 1;
        self.runner_up = None;
        if cx.params().timeout > Duration::ZERO {
            cx.cancel_timer(Timer::Timeout(id));
        }
        if cx.params().hedge_after > Duration::ZERO {
            cx.cancel_timer(Timer::Hedge(id));
        }
        Some(call)
    }

    fn on_reply(&mut self, id: u64, success: bool, cx: &mut Ctx<'_>) {
        self.log.0.end_call(id, Some(success), cx.monotonic_time());
        if success {
            let is_awaited = self.calls.contains_key(&id);
            self.traffic.0.record(
                if is_awaited { Traffic::TimelyReply } else { Traffic::LateReply },
                cx.monotonic_time(),
            );
        }
        let Some(call) = self.close_call(id, cx) else { return cx.because(IGNORE) };
        if !success {
            return self.retry_or_give_up(call, cx);
        }
        self.consecutive_failures = 0;
        self.log.0.set_blocking(false, cx.monotonic_time());
        if let Some(twin) = call.twin {
            self.close_call(twin, cx);
        }
        self.finish_call(call.job, true, cx);
    }

    /// Handles a timeout or rejection by retrying, possibly after a backoff, or by giving up.
    fn retry_or_give_up(&mut self, call: Call, cx: &mut Ctx<'_>) {
        let knobs = cx.params();
        if call.twin.is_some_and(|twin| self.calls.contains_key(&twin)) {
            return;
        }
        self.consecutive_failures += 1;
        self.log.0.set_blocking(self.breaker_is_open(knobs), cx.monotonic_time());
        self.next_probe = cx.monotonic_time() + knobs.probe_interval;
        if call.attempt > knobs.retries || self.retry_tokens < RETRY_COST || self.breaker_is_open(knobs) {
            self.finish_call(call.job, false, cx);
            return cx.because(GIVE_UP);
        }
        if knobs.retry_budget.0 < RETRY_COST as u32 {
            self.retry_tokens -= RETRY_COST;
        }
        let (delay, backend) = (backoff_delay(&call, cx), self.choose_backend(call.backend + 1, cx));
        let retry = Call { backend, attempt: call.attempt + 1, backoff: delay, twin: None, ..call };
        if delay == Duration::ZERO {
            cx.because(RETRY);
            self.start_call(retry, cx);
        } else {
            cx.because(BACK_OFF);
            let id = self.next_id();
            self.backing_off.insert(id, retry);
            cx.set_timer(Timer::Retry(id), delay);
        }
    }

    /// Sends a hedged copy of a call to another backend.
    fn hedge(&mut self, id: u64, cx: &mut Ctx<'_>) {
        let Some(call) = self.calls.get(&id).copied() else { return cx.because(IGNORE) };
        cx.because(HEDGE);
        let max_index = self.backends.len() as u64 - 1;
        let backend = (call.backend + cx.random_between(CHOICE, 1, max_index)) % (max_index + 1);
        let work = self.sample_backend_work(self.last_id, cx);
        let twin = self.start_call(Call { backend, work, twin: Some(id), ..call }, cx);
        if let Some(call) = self.calls.get_mut(&id) {
            call.twin = Some(twin);
        }
    }

    /// Cancels the twin of a call that has started. If both have started, only the first report has any
    /// effect, so they are never both canceled.
    fn on_started(&mut self, id: u64, cx: &mut Ctx<'_>) {
        let Some(call) = self.calls.get(&id) else { return cx.because(IGNORE) };
        cx.because(CANCEL_TWIN);
        cx.cancel_timer(Timer::Hedge(id));
        if let Some(twin) = call.twin
            && let Some(twin_call) = self.close_call(twin, cx)
        {
            cx.send(self.backends[twin_call.backend as usize].node, Msg::Cancel(twin));
        }
    }

    /// Records the outcome of one of a job's calls. After the last one, replies to everyone waiting on the
    /// job.
    fn finish_call(&mut self, job_id: u64, success: bool, cx: &mut Ctx<'_>) {
        cx.because(PARTIAL_REPLY);
        let Some(job) = self.jobs.get_mut(&job_id) else { return };
        job.remaining -= 1;
        job.failed |= !success;
        if job.remaining > 0 {
            return;
        }
        let Some(job) = self.jobs.remove(&job_id) else { return };
        cx.because(COMPLETE);
        if cx.role() == "cache" && !job.failed {
            let ttl = cx.params().ttl.sample(&mut cx.rng(KEY, job_id));
            self.cache_expiry.insert(job.key, cx.monotonic_time() + ttl);
        }
        self.reply(job.caller, job.started_at, !job.failed, cx);
        job.coalesced.iter().for_each(|&caller| self.reply(caller, job.started_at, !job.failed, cx));
    }

    fn reply(&mut self, caller: Caller, started_at: Time, success: bool, cx: &mut Ctx<'_>) {
        let elapsed = cx.monotonic_time().since(started_at);
        if success {
            self.succeeded += 1;
            self.total_response_time = self.total_response_time + elapsed;
            self.mean_response_time = Duration(self.total_response_time.0 / self.succeeded);
        } else {
            self.failed += 1;
        }
        if let Caller::Node(node, id, DisplayOnly(deadline)) = caller {
            self.forwarded.remove(&(node, id));
            let late = deadline.is_some_and(|deadline| deadline < cx.monotonic_time());
            return cx.send(node, Msg::Reply(id, success, DisplayOnly(late)));
        }
        self.update_overdue(cx);
        self.within_slo += u64::from(success && elapsed <= cx.params().slo);
        self.within_slo_per_mille = 1_000 * self.within_slo / (self.succeeded + self.failed);
        if success {
            cx.measure("response time, µs", elapsed.0 as i64);
            self.log.0.add_response_time(elapsed);
        } else {
            cx.measure("given up", 1);
        }
        if let Caller::Operation(op) = caller {
            cx.reply(op, if success { Response::Done(elapsed) } else { Response::Refused });
        }
    }

    /// Processes a request from the previous tier.
    fn process(&mut self, from: NodeId, request: Request, cx: &mut Ctx<'_>) {
        if self.canceled.remove(&(from, request.id)) {
            return cx.because(CANCELED);
        }
        // A duplicate would multiply in every further tier, or conflict with its own write and cause a retry.
        let call = Some((from, request.incarnation, request.id));
        if self.forwarded.get(&(from, request.id)) == Some(&request.incarnation) || self.last_write == call {
            return cx.because(DUPLICATE);
        }
        let caller = Caller::Node(from, request.id, DisplayOnly(request.deadline));
        let updates_row = cx.params().hot_row && cx.role() == "database" && !self.failing;
        if updates_row && request.read_version.is_none() {
            return cx.send_because(READ, from, Msg::Version(request.id, self.version));
        }
        self.requests += 1;
        self.queue_length = cx.queue_len() as u64;
        self.log.0.last_request = Some(cx.monotonic_time());
        if cx.role() == "database" {
            cx.measure("requests at the database", 1);
        }
        let memory = cx.params().memory;
        let out_of_memory = memory > 0
            && self.queue_length > memory
            && !self.failing
            && LAYERS.contains(&tier_index(cx.role()));
        if out_of_memory {
            self.fail(cx);
        }
        if self.failing {
            self.failed += 1;
            let rule = if out_of_memory { OUT_OF_MEMORY } else { REFUSE };
            return cx.send_because(rule, from, Msg::Reply(request.id, false, DisplayOnly(false)));
        }
        if cx.params().drop_late && request.deadline.is_some_and(|deadline| deadline < cx.monotonic_time()) {
            self.failed += 1;
            return cx.because(DROP_EXPIRED);
        }
        if updates_row && request.read_version != Some(self.version) {
            self.failed += 1;
            return cx.send_because(CONFLICT, from, Msg::Reply(request.id, false, DisplayOnly(false)));
        }
        if updates_row {
            (self.version, self.last_write) = (self.version + 1, call);
        }
        if cx.role() == "cache" && self.try_cache(caller, request.key, cx) {
            return;
        }
        match cx.role() {
            "balancer" | "cache" => {}
            "database" => cx.work(request.work),
            _ => {
                if cx.params().tied {
                    cx.send(from, Msg::Started(request.id));
                }
                self.occupy_worker(request.work, cx);
            }
        }
        cx.because(if self.backends.is_empty() { SERVE } else { FORWARD });
        if cx.params().sessions && cx.role() == "server" && self.sessions.insert(request.key) {
            self.session_misses += 1;
            if request.key <= cx.params().values.0.len() as u64 {
                self.restarted_sessions.0.insert(request.key);
            }
            cx.measure("sessions lost", 1);
            cx.because(SESSION_MISS);
        }
        if self.backends.is_empty() {
            return self.reply(caller, cx.monotonic_time(), true, cx);
        }
        let work =
            if cx.role() == "balancer" { request.work } else { self.sample_backend_work(self.last_id, cx) };
        self.forwarded.insert((from, request.id), request.incarnation);
        self.start_job(caller, request.key, work, cx);
    }

    /// Occupies a worker while it waits for a core, computes and then waits for I/O. Contention and coherence
    /// costs inflate the service time (Gunther, *Guerrilla Capacity Planning*, 2007, ch. 4).
    fn occupy_worker(&mut self, base: Duration, cx: &mut Ctx<'_>) {
        let Knobs { workers, cores, io_wait, contention, coherence, .. } = *cx.params();
        let overhead_ppm = (workers - 1) * (u64::from(contention.0) + workers * u64::from(coherence.0));
        let mut work = base + Duration(base.0.saturating_mul(overhead_ppm) / 1_000_000);
        self.cores.resize(cores as usize, Time::ZERO);
        if let Some(busy_until) = self.cores.iter_mut().min() {
            let wait = busy_until.since(cx.monotonic_time());
            self.work_log.0.record(cx.monotonic_time(), work, cx.monotonic_time() + wait + work);
            work = work + wait;
            *busy_until = cx.monotonic_time() + work;
        }
        cx.work(work + io_wait);
    }

    /// Serves a request from the cache, or joins it to a fetch in progress. Returns `false` if neither
    /// applies.
    fn try_cache(&mut self, caller: Caller, key: u64, cx: &mut Ctx<'_>) -> bool {
        if self.cache_expiry.get(&key).is_some_and(|expiry| *expiry > cx.monotonic_time()) {
            cx.because(HIT);
            self.reply(caller, cx.monotonic_time(), true, cx);
            return true;
        }
        let fetch = self.jobs.values_mut().find(|job| cx.params().single_flight && job.key == key);
        let Some(job) = fetch else { return false };
        job.coalesced.push(caller);
        cx.because(COALESCE);
        true
    }

    /// Schedules the next random failure, if this node is subject to them.
    fn schedule_failure(&self, cx: &mut Ctx<'_>) {
        let mean = cx.params().time_to_failure;
        if mean > Duration::ZERO && !matches!(cx.role(), "clients" | "balancer" | "cache") {
            let ordinal = self.last_id + self.requests;
            let uptime = Latency::Exponential(mean).sample(&mut cx.rng(FAILURE, ordinal));
            // With no uptime and an instant recovery, time would never advance.
            cx.set_timer(Timer::Fail, uptime.max(Duration::micros(1)));
        }
    }

    fn fail(&mut self, cx: &mut Ctx<'_>) {
        cx.because(FAIL);
        self.failing = true;
        self.log.0.set_failing(true, cx.monotonic_time());
        self.sessions = SortedSet::default();
        cx.cancel_timer(Timer::Fail);
        let ordinal = !(self.last_id + self.requests);
        cx.set_timer(Timer::Recover, cx.params().time_to_recovery.sample(&mut cx.rng(FAILURE, ordinal)));
    }

    fn recover(&mut self, cx: &mut Ctx<'_>) {
        cx.because(RECOVER);
        self.failing = false;
        self.log.0.set_failing(false, cx.monotonic_time());
        self.schedule_failure(cx);
    }

    /// Returns the number of requests accepted but not yet replied to.
    fn pending_count(&self) -> u64 {
        self.jobs.values().map(|job| 1 + job.coalesced.len() as u64).sum()
    }

    /// Returns the age of the oldest pending request.
    fn longest_wait(&self, now: Time) -> Duration {
        self.jobs.values().next().map_or(Duration::ZERO, |job| now.since(job.started_at))
    }

    /// Returns the number of requests that are waiting for another request's fetch.
    fn coalesced_count(&self) -> u32 {
        self.jobs.values().map(|job| job.coalesced.len() as u32).sum()
    }

    /// Returns `true` if this cache holds `key` and hasn't found it expired.
    fn is_cached(&self, key: u64) -> bool {
        self.cache_expiry.contains_key(&key) && self.jobs.values().all(|job| job.key != key)
    }

    /// Returns `true` if this cache is empty, or has found its only key expired.
    fn is_cold(&self, knobs: &Knobs) -> bool {
        self.cache_expiry.is_empty() || knobs.keys == 1 && !self.is_cached(1)
    }

    fn mood(&self, knobs: &Knobs) -> Mood {
        match self.queue_length {
            _ if self.failing || self.is_overdue.0 || self.consecutive_failures > 0 => Mood::Worried,
            _ if self.role == "cache" && self.is_cold(knobs) => {
                if self.jobs.len() > 1 {
                    Mood::Worried
                } else {
                    Mood::Busy
                }
            }
            // Balanced servers are compared side by side, and this length is too stale to rank them.
            _ if knobs.balancer && self.role == "server" => Mood::Fine,
            0..2 => Mood::Fine,
            2..6 => Mood::Busy,
            _ => Mood::Overloaded,
        }
    }

    /// Returns the cell that shows a cache's or a database's copy of the `values` knob, if it is set.
    fn value_cell(&self, knobs: &Knobs) -> Option<Cell> {
        let card = |(value, key): (&Symbol, u64)| {
            if self.role == "database" || self.is_cached(key) {
                Card::new(value).hue(Hue::Teal).solid(true)
            } else {
                Card::new(tr!("expired")).hue(Hue::Gray)
            }
        };
        let values = &knobs.values.0;
        (!values.is_empty()).then(|| Cell::row("value", values.iter().zip(1..=knobs.keys).map(card)))
    }
}

/// Schedules a client node's next automatic request, unless they're disabled.
fn schedule_arrival(ordinal: u64, cx: &mut Ctx<'_>) {
    let interval = cx.params().arrival_interval;
    if !is_always_zero(interval) {
        cx.set_timer(Timer::Arrival, interval.sample(&mut cx.rng(ARRIVAL, ordinal)));
    }
}

/// Returns a client node's mean number of new requests per second, for the distributions that state one.
fn arrival_rate(knobs: &Knobs) -> Option<u64> {
    let (Latency::Constant(mean) | Latency::Exponential(mean)) = knobs.arrival_interval else { return None };
    1_000_000_u64.checked_div(mean.0).filter(|&rate| rate > 0)
}

/// Returns the delay before retrying `call`.
fn backoff_delay(call: &Call, cx: &mut Ctx<'_>) -> Duration {
    let Knobs { backoff, max_backoff, jitter, .. } = *cx.params();
    let exponential = backoff.times(1 << call.attempt.min(32).saturating_sub(1)).min(max_backoff);
    let mut between =
        |low: Duration, high: Duration| Duration(cx.random_between(BACKOFF, low.0, high.0.max(low.0)));
    match jitter {
        Jitter::None => exponential,
        Jitter::Equal => between(Duration(exponential.0 / 2), exponential),
        Jitter::Full => between(Duration::ZERO, exponential),
        Jitter::Decorrelated => between(backoff, call.backoff.max(backoff).times(3)).min(max_backoff),
    }
}

/// Returns `true` if a distribution only produces zero. Arrivals at such intervals would stall virtual time.
fn is_always_zero(interval: Latency) -> bool {
    match interval {
        Latency::Constant(scale) | Latency::Exponential(scale) | Latency::Pareto(scale, _) => {
            scale == Duration::ZERO
        }
        Latency::Uniform(a, b) | Latency::Normal(a, b) => a.max(b) == Duration::ZERO,
        Latency::Mixture(Probability(share), first, second) => {
            (share == 0 || is_always_zero(first.to_latency()))
                && (share == 1_000_000 || is_always_zero(second.to_latency()))
        }
    }
}

impl Protocol for Service {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Duration>;
    type Durable = ();
    type Ghost = ();
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "service",
        name: "Service under load",
        claim: "Every request gets a reply, as long as capacity exceeds demand.",
        source: "Kleinrock: Queueing Systems. 1975. Beyer et al.: Site Reliability Engineering. 2016.",
        default_servers: 1,
        rules: RULES,
    };

    const LIVE_KNOBS: &'static [&'static str] = &[
        "arrival-interval",
        "balancing",
        "load-refresh",
        "work",
        "retries",
        "retry-budget",
        "backoff",
        "max-backoff",
        "jitter",
        "breaker",
        "hedge-after",
    ];

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        let order = match knobs.order {
            Order::Oldest => QueueOrder::Fifo,
            Order::Newest => QueueOrder::Lifo,
            Order::Deadline => QueueOrder::Deadline,
        };
        let limit = Some(knobs.queue_limit as u32).filter(|&limit| limit > 0);
        let inbox = InboxConfig { workers: knobs.workers as u16, limit, order };
        let mut cast = Cast::default().with_clients_as("C", knobs.clients as usize, TIERS[0]);
        if knobs.balancer {
            cast = cast.with_node("B", "balancer");
        }
        for (role, letter) in TIERS[LAYERS].iter().zip(["S", "T", "U", "V", "W"]).take(knobs.layers as usize)
        {
            cast = cast.with_nodes(letter, servers, role).with_inbox(role, inbox);
        }
        if knobs.cache {
            cast = cast.with_node("K", "cache");
        }
        if knobs.database || knobs.layers == 0 {
            let workers = knobs.database_workers as u16;
            cast = cast.with_node("D", "database").with_inbox("database", InboxConfig { workers, ..inbox });
        }
        cast
    }

    fn environment() -> Environment {
        Environment { latency: Latency::Constant(Duration::millis(1)), fifo: true, ..Environment::default() }
    }

    fn is_linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        adjacent_tier(cast, from, true).contains(&to) || adjacent_tier(cast, from, false).contains(&to)
    }

    fn needs_worker(msg: Option<&Msg>) -> bool {
        matches!(msg, Some(Msg::Request(_)))
    }

    fn deadline(msg: &Msg) -> Option<Time> {
        if let Msg::Request(request) = msg { request.deadline } else { None }
    }

    fn boot(_: Option<()>, cx: &mut Ctx<'_>) -> Service {
        let next = adjacent_tier(cx.cast(), cx.me(), true);
        let backends =
            next.into_iter().map(|node| Backend { node, outstanding: 0, sampled_load: 0 }).collect();
        let mut service = Service { role: cx.role(), backends, ..Service::default() };
        if cx.role() == "cache" && cx.params().warm {
            let entry =
                |key: u64| (key, cx.monotonic_time() + cx.params().ttl.sample(&mut cx.rng(KEY, !key)));
            service.cache_expiry = (1..=cx.params().keys).map(entry).collect();
        }
        if cx.role() == "server" && cx.params().sessions && cx.incarnation() == 0 {
            let servers: Vec<NodeId> = cx.cast().of_role("server").collect();
            let is_local = |key: &u64| servers[*key as usize % servers.len()] == cx.me();
            service.sessions = (1..=cx.params().keys).filter(is_local).collect();
        }
        if cx.role() == "clients" {
            schedule_arrival(0, cx);
        }
        service.log.0.booted_at = cx.monotonic_time();
        service.schedule_failure(cx);
        service
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Request(request) => self.process(from, request, cx),
            Msg::Reply(id, success, _) => self.on_reply(id, success, cx),
            Msg::Version(id, version) => match self.calls.get(&id) {
                Some(call) => {
                    cx.because(WRITE);
                    self.send_request(id, call, Some(version), cx);
                }
                None => cx.because(IGNORE),
            },
            Msg::Started(id) => self.on_started(id, cx),
            // The queue is empty, so every recorded cancellation is obsolete.
            Msg::Cancel(_) if cx.queue_len() == 0 => {
                cx.because(IGNORE);
                self.canceled = SortedSet::default();
            }
            Msg::Cancel(id) => {
                cx.because(CANCELED);
                self.canceled.insert((from, id));
            }
            Msg::RouteHere => {
                cx.because(ROUTE);
                let index = self.backends.iter().position(|backend| backend.node == from);
                self.last_choice = index.map_or(self.last_choice, |index| index as u64);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match timer {
            Timer::Arrival => {
                // Exclude manual requests so that they don't shift the random draws of automatic ones.
                let ordinal = self.requests - self.manual_requests;
                schedule_arrival(ordinal + 1, cx);
                self.on_arrival(Caller::Client, ordinal, cx);
            }
            Timer::Timeout(id) => {
                let call = self.close_call(id, cx);
                cx.because(TIMEOUT);
                call.into_iter().for_each(|call| self.retry_or_give_up(call, cx));
            }
            Timer::Retry(id) => {
                cx.because(RETRY);
                if let Some(call) = self.backing_off.remove(&id) {
                    self.start_call(call, cx);
                }
            }
            Timer::Hedge(id) => self.hedge(id, cx),
            Timer::Fail => self.fail(cx),
            Timer::Recover => self.recover(cx),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        match op {
            Op::Send(requests) => {
                self.manual_requests += requests;
                let ordinal = !(u64::from(id.0) << 16);
                (0..requests).for_each(|index| {
                    let caller = if index == 0 { Caller::Operation(id) } else { Caller::Client };
                    self.on_arrival(caller, ordinal - index, cx);
                });
            }
            Op::Take => {
                cx.because(ROUTE);
                adjacent_tier(cx.cast(), cx.me(), false)
                    .into_iter()
                    .for_each(|node| cx.send(node, Msg::RouteHere));
                cx.reply(id, Response::Done(Duration::ZERO));
            }
            Op::Flush => {
                self.cache_expiry = SortedMap::new();
                cx.because(FLUSH);
                cx.reply(id, Response::Done(Duration::ZERO));
            }
            Op::Recover => {
                if self.failing {
                    cx.cancel_timer(Timer::Recover);
                    self.recover(cx);
                }
                cx.reply(id, Response::Done(Duration::ZERO));
            }
            Op::Fail => {
                self.fail(cx);
                cx.reply(id, Response::Done(Duration::ZERO));
            }
        }
    }

    fn properties() -> Vec<Property<Service>> {
        vec![
            Property::always(
                "accounted",
                "Every request is counted as pending, succeeded or failed",
                "Kleinrock 1975, ch. 1",
                check_accounting,
            ),
            Property::always(
                "bounded-backlog",
                "No client node has more than 100 pending requests",
                "SRE ch. 22",
                |global| {
                    let is_backlogged = |(id, node): &(NodeId, &Service)| {
                        global.cast.role(*id) == "clients" && node.pending_count() > 100
                    };
                    global.live_nodes().find(is_backlogged).map_or(Ok(()), |(id, node)| {
                        let reason = tr!(
                            "{client} has {count} pending requests",
                            client = global.name(id),
                            count = node.pending_count()
                        );
                        violation(reason, &[id])
                    })
                },
            )
            .checker(Checker::BoundedResources),
            Property::eventually(
                "all-succeed",
                "Every request eventually succeeds",
                "SRE ch. 22",
                |global| {
                    let has_failures = |(id, node): &(NodeId, &Service)| {
                        global.cast.role(*id) == "clients" && node.failed > 0
                    };
                    global.live_nodes().find(has_failures).map_or(Ok(()), |(id, node)| {
                        let reason = trn!(
                            "{n} request from {client} failed",
                            "{n} requests from {client} failed",
                            node.failed,
                            client = global.name(id)
                        );
                        violation(reason, &[id])
                    })
                },
            ),
        ]
    }
}

impl ProtocolDisplay for Service {
    fn summary(&self, knobs: &Knobs, cast: &Cast) -> NodeSummary {
        let pending = Cell::new("waiting", self.pending_count());
        let (body, hue) = match self.role {
            "clients" => (Body::Crowd, Hue::Blue),
            "balancer" => (Body::Balancer, Hue::Violet),
            "cache" => (Body::Cache, Hue::Violet),
            "database" => (Body::Database, Hue::Teal),
            _ => (Body::Server, Hue::Blue),
        };
        let (role, hue) = match self.role {
            _ if self.failing => ("failing", Hue::Gray),
            _ if self.breaker_is_open(knobs) => ("breaker open", Hue::Amber),
            "cache" if self.is_cold(knobs) => ("cold cache", hue),
            "cache" => ("warm cache", hue),
            role => (role, hue),
        };
        let summary = NodeSummary::new(role, body, hue).mood(self.mood(knobs));
        let summary = match self.role {
            "clients" | "balancer" => summary.cells([pending]),
            "cache" => summary
                .cells(self.value_cell(knobs))
                .cells(knobs.single_flight.then(|| Cell::waiting("coalesced", self.coalesced_count())))
                .cells([pending])
                .cell("keys", self.cache_expiry.len()),
            "database" => summary.cells(self.value_cell(knobs)).cells([Cell::queue("queue")]),
            _ => summary.cells([Cell::queue("queue")]).cell_if(knobs.cores > 0, "cores", knobs.cores),
        };
        let node = |index: u64| self.backends.get(index as usize).map(|backend| backend.node);
        let summary = match (self.runner_up, self.backends.len()) {
            (_, 2..) if knobs.balancing == BalancingPolicy::Manual => {
                summary.edge("next", node(self.last_choice))
            }
            // With more backends than this, the arrows would just flicker.
            (Some(other), ..=4) => {
                summary.edge("this one", node(self.last_choice)).edge("not this", node(other))
            }
            _ => summary,
        };
        let rate = arrival_rate(knobs).filter(|_| self.role == "clients");
        summary
            .cell(if self.role == "clients" { "requests" } else { "asked" }, self.requests)
            .cell_if(self.role == "clients", "answered", self.succeeded)
            .cell_if(
                self.role == "clients" && self.succeeded > 0,
                "on average",
                format::latency(self.mean_response_time.0),
            )
            .cell_if(self.failed > 0, "failed", self.failed)
            .cell_if(knobs.sessions && self.role == "server", "sessions", self.sessions.len())
            .cell_if(self.session_misses > 0, "strangers", self.session_misses)
            .cells(load_display::session_cell(self, knobs))
            .cells(load_display::capacity_cells(self, knobs, cast))
            .cells(call_display::result_cell(self, knobs))
            .cells(call_display::budget_cell(self, knobs))
            .cells(rate.map(|rate| Cell::new("rate", format!("{rate}/s"))))
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Request(request) if request.is_retry => MessageLabel::new("retry", "", Hue::Amber),
            Msg::Request(request) if request.is_refill.0 => MessageLabel::new("query", "", Hue::Violet),
            Msg::Request(_) => MessageLabel::new("request", "", Hue::Blue),
            Msg::Reply(_, true, DisplayOnly(true)) => {
                MessageLabel::new("late response", "", Hue::Gray).reply()
            }
            Msg::Reply(_, true, _) => MessageLabel::new("response", "", Hue::Green).reply(),
            Msg::Reply(_, false, _) => MessageLabel::new("error", "", Hue::Red).reply(),
            Msg::Version(_, version) => MessageLabel::new("version", version, Hue::Violet).reply(),
            Msg::Started(_) => MessageLabel::new("started", "", Hue::Violet).reply(),
            Msg::Cancel(_) => MessageLabel::new("cancel", "", Hue::Violet),
            Msg::RouteHere => MessageLabel::new("route here", "", Hue::Gray),
        }
    }

    fn verdict(global: &GlobalState<'_, Service>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        goodput::verdict(global, conditions)
    }

    fn figure(global: &GlobalState<'_, Service>, kind: FigureKind) -> Option<Figure> {
        // The knobs decide which chart fits the run, and the most specific one comes first.
        let lanes = || {
            goodput::rates(global)
                .or_else(|| call_display::lanes(global))
                .or_else(|| goodput::server_loads(global))
                .or_else(|| worker_display::timeline(global))
                .or_else(|| call_display::waits(global))
                .or_else(|| load_display::backlogs(global))
        };
        match kind {
            FigureKind::Lanes => lanes().map(Figure::Lanes),
            FigureKind::Tree => call_display::call_tree(global).map(Figure::Tree),
            FigureKind::Breaker => call_display::breaker(global).map(Figure::Breaker),
            FigureKind::Network => call_display::fan_out(global).map(Figure::Network),
            FigureKind::Histogram => call_display::histogram(global).map(Figure::Histogram),
            _ => None,
        }
    }

    fn observables(global: &GlobalState<'_, Service>) -> Vec<Observable> {
        let sum = |name: &str, role: &str, count: fn(&Service) -> u64| {
            Observable::new(name, global.cast.of_role(role).map(|id| count((global.node)(id).0)).sum::<u64>())
        };
        let calls_database = |node: &Service| {
            node.backends.first().is_some_and(|backend| global.cast.role(backend.node) == "database")
        };
        let callers = global.nodes().filter(|(_, node, _)| calls_database(node));
        vec![
            sum("clients.requests", "clients", |node| node.requests),
            sum("clients.pending", "clients", Service::pending_count),
            sum("clients.succeeded", "clients", |node| node.succeeded),
            sum("clients.failed", "clients", |node| node.failed),
            sum("cache.coalesced", "cache", |node| node.coalesced_count().into()),
            Observable::new("database.queries", callers.map(|(_, node, _)| node.calls_sent.0).sum::<u64>()),
        ]
        .into_iter()
        .chain(load_display::observables(global))
        .chain(call_display::observables(global))
        .chain(goodput::observables(global))
        .collect()
    }
}

/// Checks that each node's counters account for every request it has received.
fn check_accounting(global: &GlobalState<'_, Service>) -> Verdict {
    for (id, node) in global.live_nodes() {
        if node.requests != node.succeeded + node.failed + node.pending_count() {
            return violation(tr!("{node} has lost track of a request", node = global.name(id)), &[id]);
        }
    }
    Ok(())
}
