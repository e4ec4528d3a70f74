//! Kafka (Kreps, Narkhede and Rao, *Kafka: a Distributed Messaging System for Log Processing*, NetDB 2011), with
//! the replication protocol of its design documentation.
//!
//! A topic is split into *partitions*, each an append-only log that is replicated on every broker. The producer
//! appends to a partition's leader, and followers fetch from it. A record is committed once every *in-sync
//! replica* has it, and the *high watermark* is the offset below which all records are committed. A controller
//! records the in-sync replicas, and elects one of them when a leader fails.
//!
//! The consumers form a group that divides the partitions among its members. They copy committed records to a
//! sink, and save their offsets so that they can resume after a crash or a rebalance.
//!
//! Sequence numbers (KIP-98) keep the producer's retries out of the log. Leader epochs (KIP-101 and KIP-279) tell
//! a follower exactly where its log diverges from the leader's. A broker that restarts must register before it
//! takes part again (KIP-380), so the controller never mistakes it for the process that had the records.

mod broker;
mod consumer;
mod controller;
mod display;
mod producer;
mod properties;
mod sink;
mod verdict;

use std::rc::Rc;

use faultline_model::prelude::*;

pub use self::broker::Broker;
pub use self::consumer::Consumer;
pub use self::controller::{ClusterMetadata, Controller};
pub use self::producer::Producer;
pub use self::sink::Sink;

const CONTROLLER: &str = "controller";
const BROKER: &str = "broker";
const PRODUCER: &str = "producer";
const CONSUMER: &str = "consumer";
const SINK: &str = "sink";

rules! {
    PRODUCE = "produce", "sends its unacknowledged records to the partition's leader", "Kafka design, The Producer";
    ENQUEUE = "enqueue", "holds the record for the next batch", "Kafka design, The Producer";
    ACKNOWLEDGED = "acknowledged", "marks the records as acknowledged", "Kafka design, Message Delivery Semantics";
    APPEND = "append", "appends the records to its log", "Kafka §3.1";
    DEDUPLICATE = "deduplicate", "recognizes the sequence number and appends nothing", "KIP-98";
    TOO_FEW_REPLICAS = "too-few-replicas", "rejects the records because too few replicas are in sync",
        "Kafka design, Availability and Durability Guarantees";
    FETCH = "fetch", "asks the leader for new records", "Kafka design, Push vs. Pull";
    SERVE = "serve", "replies with what its log holds at that offset", "Kafka §3.1";
    REPLICATE = "replicate", "adopts the leader's records and high watermark", "Kafka design, Replication";
    TRUNCATE = "truncate", "truncates its log where it diverges from the leader's", "KIP-101";
    ALTER_ISR = "alter-isr", "updates the set of in-sync replicas", "Kafka design, Replication";
    ELECT = "elect", "removes the unresponsive broker and gives its partitions to in-sync replicas",
        "Kafka design, Unclean Leader Election";
    REGISTER = "register", "asks to register with the controller, and serves nothing until then", "KIP-631";
    FENCE = "fence", "treats the restarted broker as failed, and removes it from the in-sync replicas", "KIP-380";
    HEARTBEAT = "heartbeat", "sends a heartbeat", "Kafka design, Replication";
    RENEW = "renew", "renews the session and sends any updates", "Kafka design, Replication";
    ADOPT_METADATA = "adopt-metadata", "learns the current leaders and in-sync replicas", "Kafka design, Replication";
    REBALANCE = "rebalance", "divides the partitions among the live consumers", "Kafka §3.2";
    RESUME = "resume", "resumes from the saved offset", "Kafka §3.2";
    CAUGHT_UP = "caught-up", "finds no new record, and waits for the next poll", "Kafka design, Push vs. Pull";
    SEEK = "seek", "moves to the requested offset", "Kafka §3.1";
    PROCESS = "process", "writes the record to the sink", "Kafka design, Message Delivery Semantics";
    COMMIT_OFFSET = "commit-offset", "commits the offset of the next record", "Kafka design, Message Delivery Semantics";
    ADVANCE = "advance", "moves on to the next record", "Kafka §3.1";
    STORE = "store", "stores the output", "Kafka design, Message Delivery Semantics";
    REPORT_OFFSET = "report-offset", "replies with the offset that it has stored", "Kafka design, Message Delivery Semantics";
    IGNORE = "ignore", "ignores this because it isn't waiting for it", "Kafka design, Replication";
    ACKNOWLEDGE = "acknowledge", "acknowledges the records to the producer", "Kafka design, Availability and Durability Guarantees";
}

choice! {
    /// The replicas that must store a record before the leader acknowledges it.
    pub enum Acks {
        /// Only the leader.
        Leader = "1",
        /// Every in-sync replica.
        All = "all",
        /// Only the leader, but it first sends a follower its copy. That copy may never arrive.
        Sent = "sent",
    }
}

choice! {
    /// The evidence by which a leader recognizes an idempotent producer's retry.
    pub enum RetryCheck {
        /// The sequence numbers in its log, which a new leader has too.
        Log = "log",
        /// The sequence numbers that it has seen in its current leader epoch.
        Memory = "memory",
        /// The value of its last record, which a new record may share.
        Value = "value",
    }
}

choice! {
    /// The point at which a consumer saves its offset.
    pub enum CommitMode {
        /// Before it writes the output. A crash in between skips the record.
        Before = "before",
        /// After it writes the output. A crash in between repeats the record.
        After = "after",
        /// In the sink, in the same transaction as the output.
        Atomic = "atomic",
        /// Never. The consumer only reads, and writes no output.
        Never = "never",
        /// While it writes the output. A crash can leave either write without the other.
        Parallel = "parallel",
    }
}

params! {
    pub struct Knobs {
        /// Replicas that must store a record before it's acknowledged: the leader, all in-sync replicas, or the leader once it has sent a copy.
        "acks" acks: Acks = Acks::All, KnobKind::Choice { options: Acks::OPTIONS };
        /// When consumers save their offsets: before the output, after it, atomically with it, never (read only), or in parallel.
        "commit" commit: CommitMode = CommitMode::Atomic, KnobKind::Choice { options: CommitMode::OPTIONS };
        /// Whether the leader uses sequence numbers to discard the producer's retries.
        "idempotence" idempotence: bool = true, KnobKind::rule("deduplicate");
        /// How the leader recognizes a retry: by the sequence numbers in its log or in its memory, or by its value.
        "retry-check" retry_check: RetryCheck = RetryCheck::Log, KnobKind::Choice { options: RetryCheck::OPTIONS };
        /// Whether the producer resends records that aren't acknowledged in time.
        "retries" retries: bool = true, KnobKind::Flag;
        /// Whether the leader holds a fetch until it has new records.
        "long-poll" long_poll: bool = false, KnobKind::Flag;
        /// Whether followers truncate by leader epoch, rather than to their own high watermark.
        "leader-epochs" leader_epochs: bool = true, KnobKind::rule("truncate");
        /// Whether a broker that restarts counts as failed, even if its session hasn't expired.
        "broker-epochs" broker_epochs: bool = true, KnobKind::rule("fence");
        /// Whether only in-sync replicas can become leader.
        "clean-election" clean_election: bool = true, KnobKind::rule("elect");
        /// Fewest in-sync replicas that can commit a record, up to the number of brokers.
        "min-insync" min_insync: u64 = 2, KnobKind::count(1, 5);
        /// Number of partitions in the topic.
        "partitions" partitions: u64 = 2, KnobKind::count(1, 4);
        /// Number of consumers in the group.
        "consumers" consumers: u64 = 2, KnobKind::count(0, 4);
        /// Time between the records that the producer sends by itself; 0s sends none.
        "produce-interval" produce_interval: Duration = Duration::millis(700), KnobKind::duration(Duration::ZERO, Duration::secs(60));
        /// Time between a follower's fetches once it has caught up.
        "fetch-interval" fetch_interval: Duration = Duration::millis(200), KnobKind::duration(Duration::millis(10), Duration::secs(60));
        /// Time between a consumer's polls; with 0s, it polls only on request.
        "poll-interval" poll_interval: Duration = Duration::millis(250), KnobKind::duration(Duration::ZERO, Duration::secs(60));
        /// Time that the producer waits for an acknowledgment before it retries.
        "request-timeout" request_timeout: Duration = Duration::millis(600), KnobKind::duration(Duration::millis(10), Duration::secs(60));
        /// Time after which a silent broker or consumer, or a lagging follower, is removed.
        "session-timeout" session_timeout: Duration = Duration::millis(1200), KnobKind::duration(Duration::millis(30), Duration::secs(600));
    }
}

operations! {
    pub enum Op for "consumer" {
        /// Appends a record to the partition that its value hashes to.
        Produce(value: Symbol) = "produce {value}", "produce milk" for "producer";
        /// Fetches and processes the next record of each assigned partition.
        Poll = "poll", "poll";
        /// Moves to an offset in each assigned partition.
        Seek(offset: u64[0..=1_000_000]) = "seek {offset}", "seek 0";
    }
}

/// The number of a partition, from 0.
pub type Partition = u8;

/// A value from the producer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Record {
    /// The producer's number for the record, counted from 1 in each partition. A retry keeps it.
    pub sequence: u64,
    pub value: Symbol,
}

/// A record in a log, with the epoch of the leader that appended it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Entry {
    pub epoch: u64,
    pub record: Record,
}

/// A follower's request for the entries after the end of its log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct FetchRequest {
    pub partition: Partition,
    /// The current leader epoch, as far as the follower knows.
    pub leader_epoch: u64,
    /// The length of the follower's log.
    pub offset: u64,
    /// The epoch of the follower's last entry, or 0 if it has none.
    pub last_epoch: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// Producer to leader: a batch of records, in sequence order. Unless it's idempotent, the leader ignores
    /// the sequence numbers.
    Produce { partition: Partition, records: Vec<Record>, is_idempotent: bool },
    /// Leader to producer: acknowledges the batch that ends with `last`.
    Ack { partition: Partition, last: Record },
    /// Follower to leader. It also confirms that the follower has stored everything before its offset.
    Fetch(FetchRequest),
    /// Leader to follower: the requested entries, if any.
    Entries { request: FetchRequest, entries: Vec<Entry>, high_watermark: u64 },
    /// Leader to follower: the leader's latest epoch up to the follower's last one, and the offset where it ends.
    Diverging { request: FetchRequest, epoch: u64, end_offset: u64 },
    /// Leader to controller: new in-sync replicas, to be adopted only if the partition is still at `version`.
    AlterIsr { partition: Partition, version: u64, isr: Vec<NodeId> },
    /// Any node to controller: the sender's metadata version and, for a consumer, its group generation.
    Heartbeat { version: u64, generation: u64 },
    /// Controller to any node.
    Metadata(ClusterMetadata),
    /// Consumer to controller: a request for an assignment.
    Join,
    /// Controller to consumer: its partitions and their committed offsets.
    Assignment { generation: u64, offsets: Vec<(Partition, u64)> },
    /// Consumer to leader: a request for one committed record.
    Read { partition: Partition, offset: u64 },
    /// Leader to consumer: the record, if it's committed.
    Record { partition: Partition, offset: u64, record: Option<Record> },
    /// Consumer to controller: the offset to resume from.
    Commit { generation: u64, partition: Partition, offset: u64 },
    /// Controller to consumer: the offset has been saved.
    Committed { partition: Partition, offset: u64 },
    /// Consumer to sink: the output for the record at `offset`.
    Write { partition: Partition, offset: u64, record: Record },
    /// Consumer to sink: a request for the offset that was stored with the output.
    ReadOffset(Partition),
    /// Sink to consumer: the offset of the next record to write.
    Stored { partition: Partition, next: u64 },
    /// Broker to controller: a new process, with this broker epoch, has replaced the broker.
    Register(u32),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    /// The producer's next record is due.
    Produce,
    /// The producer's batch hasn't been acknowledged in time.
    Timeout(Partition),
    /// A follower's next fetch is due.
    Fetch(Partition),
    /// A follower hasn't caught up with this leader within the session timeout.
    Lag(Partition, NodeId),
    /// A broker's or consumer's next heartbeat is due.
    Heartbeat,
    /// The controller hasn't heard from a node within the session timeout.
    Session(NodeId),
    /// A consumer's next poll is due.
    Poll,
}

/// The state of a node, by role.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Kafka {
    Controller(Controller),
    Broker(Broker),
    Producer(Producer),
    Consumer(Consumer),
    Sink(Sink),
}

/// The contents of a node's disk, by role. Consumers have none.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Disk {
    Controller(Controller),
    Broker(Broker),
    /// The last sequence number used in each partition.
    Producer(Vec<u64>),
    Sink(Sink),
}

type Ctx<'a> = Cx<'a, Kafka>;

fn partitions(knobs: &Knobs) -> std::ops::Range<Partition> {
    0..knobs.partitions as Partition
}

fn send_to_controller(msg: Msg, cx: &mut Ctx<'_>) {
    cx.send(cx.cast().node_with_role(CONTROLLER), msg);
}

/// Schedules the next heartbeat, so that a session survives the loss of one.
fn set_heartbeat_timer(cx: &mut Ctx<'_>) {
    cx.set_timer(Timer::Heartbeat, Duration(cx.params().session_timeout.0 / 3));
}

impl Protocol for Kafka {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Symbol>;
    type Durable = Disk;
    type Ghost = properties::Ghost;
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "kafka",
        name: "Kafka",
        claim: "Every acknowledged record stays in the log, and reaches the sink exactly once.",
        source: "Kreps, Narkhede, Rao: Kafka. NetDB 2011. Apache Kafka design documentation, KIP-98 and KIP-101.",
        default_servers: 3,
        rules: RULES,
    };

    const LIVE_KNOBS: &'static [&'static str] = &["acks", "idempotence", "min-insync"];

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        let mut cast = Cast::default().with_nodes("B", servers, BROKER).with_node("Controller", CONTROLLER);
        cast.join(faultline_model::Member::client("Producer", PRODUCER));
        cast.with_nodes("C", knobs.consumers as usize, CONSUMER).with_node("Sink", SINK)
    }

    fn is_linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        match (cast.role(from), cast.role(to)) {
            (SINK, other) | (other, SINK) => other == CONSUMER,
            (PRODUCER | CONSUMER, PRODUCER | CONSUMER) => false,
            _ => from != to,
        }
    }

    fn boot(disk: Option<Disk>, cx: &mut Ctx<'_>) -> Kafka {
        match (disk, cx.role()) {
            (Some(Disk::Controller(controller)), _) => Kafka::Controller(controller.start(cx)),
            (Some(Disk::Broker(broker)), _) => Kafka::Broker(broker.start(cx)),
            (Some(Disk::Producer(sequences)), _) => Kafka::Producer(Producer::start(sequences, cx)),
            (Some(Disk::Sink(sink)), _) => Kafka::Sink(sink),
            (None, CONTROLLER) => Kafka::Controller(Controller::new(cx).start(cx)),
            (None, BROKER) => Kafka::Broker(Broker::new(cx).start(cx)),
            (None, PRODUCER) => {
                Kafka::Producer(Producer::start(vec![0; cx.params().partitions as usize], cx))
            }
            (None, CONSUMER) => Kafka::Consumer(Consumer::start(cx)),
            (None, _) => Kafka::Sink(Sink::new(cx.params())),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        // No message may reveal state that a crash could still undo.
        cx.flush();
        cx.because(IGNORE);
        match self {
            Kafka::Controller(controller) => controller.on_message(from, msg, cx),
            Kafka::Broker(broker) => broker.on_message(from, msg, cx),
            Kafka::Producer(producer) => producer.on_message(msg, cx),
            Kafka::Consumer(consumer) => consumer.on_message(msg, cx),
            Kafka::Sink(sink) => sink.on_message(from, msg, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        cx.flush();
        cx.because(IGNORE);
        match (self, timer) {
            (Kafka::Controller(controller), Timer::Session(node)) => controller.on_session_expired(node, cx),
            (Kafka::Broker(broker), Timer::Heartbeat) => broker.heartbeat(cx),
            (Kafka::Broker(broker), Timer::Fetch(partition)) => broker.fetch(partition, cx),
            (Kafka::Broker(broker), Timer::Lag(partition, follower)) => {
                broker.on_lag(partition, follower, cx)
            }
            (Kafka::Producer(producer), Timer::Produce) => producer.generate(cx),
            (Kafka::Producer(producer), Timer::Timeout(partition)) => producer.retry(partition, cx),
            (Kafka::Consumer(consumer), Timer::Heartbeat) => consumer.heartbeat(cx),
            (Kafka::Consumer(consumer), Timer::Poll) => consumer.poll(cx),
            _ => {}
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        cx.because(IGNORE);
        match (self, op) {
            (Kafka::Producer(producer), Op::Produce(value)) => return producer.produce(Some(id), value, cx),
            (Kafka::Consumer(consumer), Op::Poll) => consumer.poll(cx),
            (Kafka::Consumer(consumer), Op::Seek(offset)) => consumer.seek(offset, cx),
            _ => return cx.reply(id, Response::Refused),
        }
        cx.reply(id, Response::Done("ok".into()));
    }

    fn update_ghost(&self, _: NodeId, ghost: &mut Rc<Self::Ghost>) {
        let Kafka::Producer(producer) = self else { return };
        for (partition, record) in &producer.last_acknowledged {
            if !ghost.acknowledged.contains_key(&(*partition, record.sequence)) {
                Rc::make_mut(ghost).acknowledged.insert((*partition, record.sequence), record.value.clone());
            }
        }
    }

    fn record_loss(&self, _: NodeId, lost_disk: Option<&Disk>, ghost: &mut Rc<Self::Ghost>) {
        if let Some(disk) = lost_disk {
            Rc::make_mut(ghost).record_loss(disk);
        }
    }

    fn properties() -> Vec<Property<Kafka>> {
        properties::all()
    }
}
