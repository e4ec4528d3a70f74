//! Spanner (Corbett et al., *Spanner: Google's Globally-Distributed Database*, OSDI 2012).
//!
//! Spanner orders transactions by timestamp, and guarantees *external consistency*: a transaction that starts
//! after another has committed gets a later timestamp. No clock is exact, so *TrueTime* reports an interval
//! that contains the true time. A coordinator takes its commit timestamp from the interval's late end, and
//! hides the commit until the early end has passed that timestamp. This delay is *commit wait*.
//!
//! The keys are split into shards, and each shard is a Paxos group whose leader holds a lease. Read-write
//! transactions use two-phase locking at the leaders, and two-phase commit if they span shards. Reads at a
//! timestamp take no locks, and can be served by any replica whose *safe time* has reached the timestamp.
//!
//! | Module | Contents | Section |
//! |---|---|---|
//! | `truetime` | Uncertainty intervals and clock synchronization | §3 |
//! | `replica` | Paxos elections, lease votes and reads at a timestamp | §4.1.1, §4.1.3 |
//! | `leader` | Replication, locks, two-phase commit and commit wait | §4.1.2, §4.2.1 |
//! | `tablet` | The multiversion store that a shard's log is applied to | §2.1, §4.1.3 |
//! | `client` | Read-write and read-only transactions | §4.2.1, §4.2.2 |

mod client;
mod display;
mod leader;
mod properties;
mod replica;
mod tablet;
mod timeline;
mod truetime;

use std::rc::Rc;

use faultline_model::prelude::*;

use client::Client;
use properties::Ghost;
use replica::{Acceptor, Ballot, Log, Replica};
use truetime::TrueTime;

rules! {
    clients "Spanner §4.1";
    POLL = "poll", "polls the time master", "Spanner §3";
    REPORT_TIME = "report-time", "replies with its clock’s reading", "Spanner §3";
    SYNCHRONIZE = "synchronize", "corrects its clock and resets its uncertainty", "Spanner §3";
    READ_TIMESTAMP = "read-timestamp", "reads every key at the same timestamp, without locks", "Spanner §4.1.4";
    REQUEST_COMMIT = "request-commit", "picks a coordinator and sends each shard its writes", "Spanner §4.2.1";
    WAIT = "wait", "waits until the transaction can proceed", "Spanner §4.2.1";
    LOCK = "lock", "locks the keys and returns their latest values", "Spanner §4.2.1";
    WOUND = "wound", "wounds a younger transaction that holds the lock", "Spanner §4.2.1";
    PREPARE = "prepare", "locks the keys and logs a prepare record", "Spanner §4.2.1";
    VOTE = "vote", "sends its prepare timestamp to the coordinator", "Spanner §4.2.1";
    START = "start", "picks a commit timestamp and logs a commit record", "Spanner §4.1.2";
    COMMIT_WAIT = "commit-wait", "hides the commit until its timestamp has certainly passed", "Spanner §4.1.2";
    COMMIT = "commit", "applies the writes at the commit timestamp and releases the locks", "Spanner §4.2.1";
    ABORT = "abort", "aborts the transaction", "Spanner §4.2.1";
    LOG_OUTCOME = "log-outcome", "logs the coordinator’s decision", "Spanner §4.2.1";
    REPORT_OUTCOME = "report-outcome", "reports the transaction’s outcome", "Spanner §4.2.1";
    SAFE_TIME = "safe-time", "delays the read until its safe time reaches the timestamp", "Spanner §4.1.3";
    READ = "read", "returns the values as of the read’s timestamp", "Spanner §4.1.3";
    ADVANCE = "advance", "advances the safe time as far as it can", "Spanner §4.2.4";
    ACCEPT = "accept", "stores the leader’s records and extends its lease vote", "Spanner §4.1.1";
    COUNT = "count", "counts the reply toward a majority", "Spanner §2.1";
    APPLY = "apply", "applies the records that the leader has applied", "Spanner §4.1.3";
    RESEND = "resend", "resends the messages that are still unanswered", "Spanner §4.2.1";
    LEASE = "lease", "asks the replicas to extend its lease", "Spanner §4.1.1";
    CAMPAIGN = "campaign", "requests lease votes because the leader’s lease has expired", "Spanner §4.1.1";
    GRANT = "grant", "grants its lease vote", "Spanner §4.1.1";
    REFUSE = "refuse", "refuses because it has voted for another leader", "Spanner §4.1.1";
    LEAD = "lead", "becomes the leader and adopts the most recent log", "Spanner §4.1.1";
    STEP_DOWN = "step-down", "steps down because it can’t renew its lease", "Spanner §4.1.1";
    REDIRECT = "redirect", "points the client to the shard’s leader", "Spanner §2.1";
    FOLLOW = "follow", "notes which replica leads the shard", "Spanner §2.1";
    IGNORE = "ignore", "ignores this because it isn't waiting for it", "Spanner §4.1";
}

choice! {
    /// The point of TrueTime's interval that becomes a timestamp.
    pub enum IntervalPoint {
        Earliest = "earliest",
        Middle = "middle",
        Latest = "latest",
    }
}

params! {
    pub struct Knobs {
        ["TrueTime"]
        /// Whether timestamps come from the late end of TrueTime’s interval instead of the plain clock.
        "truetime" truetime: bool = true, KnobKind::rule("start");
        /// Point of the interval that a write’s timestamp is taken from.
        "write-time" write_time: IntervalPoint = IntervalPoint::Latest, KnobKind::Choice { options: IntervalPoint::OPTIONS };
        /// Point of the interval that a read-only transaction reads at.
        "read-time" read_time: IntervalPoint = IntervalPoint::Latest, KnobKind::Choice { options: IntervalPoint::OPTIONS };
        /// Whether a coordinator hides a commit until its timestamp has certainly passed.
        "commit-wait" commit_wait: bool = true, KnobKind::rule("commit-wait");
        /// Whether commit wait lasts until the interval’s early end, not just its middle, is past the timestamp.
        "full-wait" full_wait: bool = true, KnobKind::rule("commit-wait");
        /// Longest time between checks of TrueTime during commit wait; 0s checks only when the wait is due to end.
        "recheck" recheck: Duration = Duration::ZERO, KnobKind::duration(Duration::ZERO, Duration::millis(200));
        /// Uncertainty ε just after a clock is synchronized, unless half the round trip is longer.
        "uncertainty" uncertainty: Duration = Duration::millis(1), KnobKind::duration(Duration::ZERO, Duration::millis(200));
        /// Assumed worst-case clock drift, in microseconds per second.
        "drift-bound" drift_bound: u64 = 200, KnobKind::count(0, 1_000);
        /// Time between polls of the time master.
        "poll-interval" poll_interval: Duration = Duration::secs(30), KnobKind::duration(Duration::millis(100), Duration::secs(300));
        ["Shards"]
        /// Number of shards. The servers are divided evenly among them.
        "shards" shards: u64 = 2, KnobKind::count(1, SHARD_NAMES.len() as u64);
        /// Whether a read waits until the replica’s safe time reaches its timestamp.
        "safe-time" safe_time: bool = true, KnobKind::rule("safe-time");
        /// Whether a leader stops serving requests when its lease expires.
        "lease-expiry" lease_expiry: bool = true, KnobKind::rule("lease");
        /// Length of a leader’s lease.
        "lease" lease: Duration = Duration::secs(10), KnobKind::duration(Duration::millis(100), Duration::secs(60));
        ["Clients"]
        /// Number of clients.
        "clients" clients: u64 = 1, KnobKind::count(1, 8);
        /// Time between the transactions that each client starts by itself; 0s turns them off.
        "interval" interval: Duration = Duration::secs(1), KnobKind::duration(Duration::ZERO, Duration::secs(60));
        /// Whether clients read from followers instead of leaders.
        "follower-reads" follower_reads: bool = false, KnobKind::Flag;
        /// Time without a reply after which a message is resent.
        "timeout" timeout: Duration = Duration::millis(500), KnobKind::duration(Duration::millis(10), Duration::secs(60));
    }
}

operations! {
    pub enum Op for "client" {
        Write(key: Symbol, value: Symbol) = "write {key}={value}", "write x=red";
        WriteBoth(key: Symbol, value: Symbol, second_key: Symbol, second_value: Symbol)
            = "commit {key}={value} {second_key}={second_value}", "commit x=green y=blue", "Write two keys";
        /// Reads two keys under locks and exchanges their values.
        Swap(key: Symbol, second_key: Symbol) = "swap {key} {second_key}", "swap x y";
        /// A read-only transaction, which picks its own timestamp.
        Read(key: Symbol, second_key: Symbol) = "read {key} {second_key}", "read x y";
        /// A snapshot read at the given time since the start of the run.
        Snapshot(key: Symbol, second_key: Symbol, timestamp: Duration)
            = "snapshot {key} {second_key} at {timestamp}", "snapshot x y at 100ms", "Snapshot read";
    }
}

/// The shards' names. Each matches a key that the shard stores, so `x` is on shard X.
const SHARD_NAMES: [&str; 3] = ["X", "Y", "Z"];

/// The number of transactions that are remembered for the figure.
const MAX_RECENT: usize = 6;

/// The assignment of servers and keys to shards, which are numbered from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Sharding {
    servers: u16,
    shards: u16,
}

impl Sharding {
    fn new(knobs: &Knobs, servers: usize) -> Sharding {
        let servers = servers.max(1) as u16;
        Sharding { servers, shards: servers.min(knobs.shards as u16) }
    }

    fn of(knobs: &Knobs, cast: &Cast) -> Sharding {
        Sharding::new(knobs, cast.of_role("replica").count())
    }

    fn shard_of_key(self, key: &str) -> u16 {
        key.bytes().map(u16::from).sum::<u16>() % self.shards
    }

    fn shard_of_replica(self, replica: NodeId) -> u16 {
        replica.0 * self.shards / self.servers
    }

    /// Returns the shard's Paxos group, starting with its initial leader.
    fn group(self, shard: u16) -> impl ExactSizeIterator<Item = NodeId> {
        let start = |shard: u16| (shard * self.servers).div_ceil(self.shards);
        (start(shard)..start(shard + 1)).map(NodeId)
    }

    fn initial_leader(self, shard: u16) -> NodeId {
        self.group(shard).next().expect("every shard has a replica")
    }
}

/// A transaction's unique ID. IDs sort by start time, which is the age that wound-wait compares.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct TxnId {
    pub started: Time,
    pub client: NodeId,
    pub number: u32,
}

/// A key's value and the timestamp of the transaction that wrote it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Row {
    pub key: Symbol,
    pub value: Symbol,
    /// `None` if the key hasn't been written.
    pub timestamp: Option<Time>,
}

/// Keys and their new values.
pub type Writes = Vec<(Symbol, Symbol)>;

/// The fate of a read-write transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Outcome {
    Committed(Time),
    Aborted,
}

/// One shard's part of a read-write transaction (§4.2.1).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct CommitRequest {
    /// The presumed leader of the coordinating shard.
    pub coordinator: NodeId,
    /// The number of shards involved, including the coordinator's.
    pub participants: u16,
    /// The rows that the transaction read from this shard.
    pub reads: Vec<Row>,
    pub writes: Writes,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// Any node to time master: a request for the time, with the sender's clock reading.
    Poll(Time),
    /// Time master to any node: the poll's reading, and the master's own.
    Time { sent: Time, now: Time },
    /// Client to leader: a read within a read-write transaction.
    Lock(TxnId, Vec<Symbol>),
    /// Leader to client: the latest rows, which are now locked.
    Locked(TxnId, Vec<Row>),
    /// Client to every participant's leader: the start of two-phase commit.
    Commit(TxnId, CommitRequest),
    /// Participant to coordinator: a yes vote with its prepare timestamp.
    Prepared(TxnId, Time),
    /// Client or participant to leader: a request to abort, unless the shard has prepared or decided.
    Abort(TxnId),
    /// Leader to client and participants: the decision.
    Outcome(TxnId, Outcome),
    /// Client to any replica: a read at a timestamp.
    Read(TxnId, Vec<Symbol>, Time),
    /// Replica to client: the rows as of the read's timestamp.
    Snapshot(TxnId, Vec<Row>),
    /// Follower to client: the leader that the follower last voted for.
    Redirect(NodeId),
    /// Follower to leader: a request to advance the safe time to this timestamp (§4.2.4).
    Advance(Time),
    /// Leader to follower: the log from index `first` on, and a request for a lease vote until `lease`.
    Accept { ballot: Ballot, first: u32, records: Log, lease: Time, applied: u32, safe_time: Time },
    /// Follower to leader: its log length and the end of its vote, or `None` if it lacks earlier records.
    Accepted(Ballot, Option<(u32, Time)>),
    /// Leader to follower: the number of records that may be applied, and the safe time from then on.
    Apply { ballot: Ballot, applied: u32, safe_time: Time },
    /// Candidate to replica: phase 1 of Paxos.
    RequestLease(Ballot),
    /// Replica to candidate: a promise, with the replica's log and the ballot in which it accepted that log.
    GrantLease { ballot: Ballot, accepted: Ballot, log: Log },
    /// Replica to leader or candidate: the highest ballot that the replica has promised.
    Reject(Ballot),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    /// The next poll of the time master is due.
    Poll,
    /// Commit wait is over.
    Wait,
    /// The leader's clock has reached the timestamp of a delayed read.
    SafeTime,
    /// The leader's lease is due for renewal.
    Renew,
    /// The leader has had unfinished transactions for one timeout.
    Resend,
    /// A follower's lease vote has expired, or its campaign has timed out.
    Election,
    /// A client's request has timed out.
    Timeout(TxnId),
    /// A client's next automatic transaction is due.
    Next,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Durable {
    /// An initial leader that hasn't booted yet. After a restart, it has to be elected like any other replica.
    InitialLeader(Acceptor),
    Replica(Acceptor),
    /// The number of transactions that a client has started, which keeps their IDs unique.
    Client(u32),
}

/// The state of a node, by role.
#[derive(Clone, Debug, Hash, Serialize)]
#[serde(untagged)]
pub enum Spanner {
    TimeMaster {},
    Replica(Box<Replica>),
    Client(Box<Client>),
}

type Ctx<'a> = Cx<'a, Spanner>;

impl Spanner {
    fn truetime(&self) -> Option<&TrueTime> {
        match self {
            Spanner::TimeMaster {} => None,
            Spanner::Replica(replica) => Some(&replica.store.truetime),
            Spanner::Client(client) => Some(&client.truetime),
        }
    }

    fn truetime_mut(&mut self) -> Option<&mut TrueTime> {
        match self {
            Spanner::TimeMaster {} => None,
            Spanner::Replica(replica) => Some(&mut replica.store.truetime),
            Spanner::Client(client) => Some(&mut client.truetime),
        }
    }
}

impl Protocol for Spanner {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Symbol>;
    type Durable = Durable;
    type Ghost = Ghost;
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "spanner",
        name: "Spanner",
        claim: "Transactions on different shards get timestamps in real-time order, even though no clock is exact.",
        source: "Corbett et al.: Spanner: Google’s Globally-Distributed Database. OSDI 2012.",
        default_servers: 6,
        rules: RULES,
    };

    const LIVE_KNOBS: &'static [&'static str] = &["commit-wait", "uncertainty"];

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        let sharding = Sharding::new(knobs, servers);
        let add_group =
            |cast: Cast, (shard, name)| cast.with_nodes(name, sharding.group(shard).len(), "replica");
        let replicas = (0..sharding.shards).zip(SHARD_NAMES).fold(Cast::default(), add_group);
        replicas.with_node("Master", "time master").with_clients("C", knobs.clients as usize)
    }

    /// Nearby data centers, in which replication is usually faster than commit wait.
    fn environment() -> Environment {
        let latency = Latency::Uniform(Duration::micros(800), Duration::millis(1));
        Environment { latency, ..Environment::default() }
    }

    fn initial_disk(node: NodeId, cast: &Cast, knobs: &Knobs) -> Option<Durable> {
        (cast.role(node) == "replica").then(|| {
            let sharding = Sharding::of(knobs, cast);
            let leader = sharding.initial_leader(sharding.shard_of_replica(node));
            let acceptor = Acceptor::initial(leader, knobs);
            if node == leader { Durable::InitialLeader(acceptor) } else { Durable::Replica(acceptor) }
        })
    }

    fn boot(durable: Option<Durable>, cx: &mut Ctx<'_>) -> Spanner {
        match cx.role() {
            "replica" => Spanner::Replica(Box::new(Replica::boot(durable, cx))),
            "client" => Spanner::Client(Box::new(Client::boot(durable, cx))),
            _ => Spanner::TimeMaster {},
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        // Any reply may depend on a record or a vote that isn't on disk yet.
        cx.flush();
        cx.because(IGNORE);
        if let (Some(truetime), &Msg::Time { sent, now }) = (self.truetime_mut(), &msg) {
            return truetime.on_time(sent, now, cx);
        }
        match (self, msg) {
            (Spanner::TimeMaster {}, Msg::Poll(sent)) => {
                cx.send_because(REPORT_TIME, from, Msg::Time { sent, now: cx.time_of_day() });
            }
            (Spanner::TimeMaster {}, _) => {}
            (Spanner::Replica(replica), msg) => replica.on_message(from, msg, cx),
            (Spanner::Client(client), msg) => client.on_message(from, msg, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        cx.flush();
        cx.because(IGNORE);
        if let (Some(truetime), Timer::Poll) = (self.truetime_mut(), &timer) {
            return truetime.poll(cx);
        }
        match self {
            Spanner::TimeMaster {} => {}
            Spanner::Replica(replica) => replica.on_timer(&timer, cx),
            Spanner::Client(client) => client.on_timer(&timer, cx),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if let Spanner::Client(client) = self {
            client.begin(Some(id), op, cx);
        }
    }

    fn update_ghost(&self, me: NodeId, ghost: &mut Rc<Ghost>) {
        if let Spanner::Client(client) = self {
            properties::observe(me, client, ghost);
        }
    }

    fn properties() -> Vec<Property<Spanner>> {
        properties::all()
    }
}
