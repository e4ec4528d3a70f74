//! Spark (Zaharia et al., *Resilient Distributed Datasets: A Fault-Tolerant Abstraction for In-Memory Cluster
//! Computing*, NSDI 2012).
//!
//! A *resilient distributed dataset* (RDD) is a read-only, partitioned collection of rows. Instead of
//! replicating it, Spark remembers its *lineage*, the transformations that derived it from stable storage, and
//! recomputes only the partitions that a failure destroys.
//!
//! With a *narrow* dependency, a partition has one parent partition, so a single task can pipeline several
//! transformations. With a *wide* dependency, it needs rows from every parent partition. The lineage is cut into
//! *stages* there: each parent task leaves a shuffle file on its worker, and each child task fetches its share
//! of all those files. A *checkpoint* copies an RDD to stable storage, so that recovery can start from it.
//!
//! Recomputation is correct only if transformations are deterministic. In SPARK-23207, `repartition` dealt
//! rows round-robin in the order that the previous shuffle happened to deliver them. A recomputed task dealt
//! them differently, so the job returned the right number of rows, with some duplicated and some missing.
//!
//! A task that keeps failing moves to other workers, and finally fails the job; see [`crate::task_failures`].
//!
//! [`rdd`] defines the data and its transformations. [`Driver`], [`Worker`] and [`Storage`] are the roles.

mod display;
mod driver;
mod figures;
mod properties;
pub mod rdd;
mod stats;
mod storage;
mod worker;

use faultline_model::Member;
use faultline_model::prelude::*;

use crate::display_only::DisplayOnly;
pub use driver::Driver;
use rdd::{Action, Checkpoint, Lineage, Output, Partition, Rdd, Row};
pub use storage::Storage;
pub use worker::Worker;

rules! {
    SUBMIT = "submit", "splits the lineage into stages and launches tasks for the missing partitions", "Spark §5.1";
    REFUSE = "refuse", "refuses because another job is running", "Spark §2.2";
    READ_CACHE = "read-cache", "reads the partition from its cache", "Spark §5.3";
    READ_STORAGE = "read-storage", "reads the partition from stable storage", "Spark §4";
    FETCH_SHUFFLE = "fetch-shuffle", "fetches rows from every parent partition's shuffle file", "Spark §4";
    SERVE = "serve", "sends the requested rows", "Spark §5.1";
    NOT_FOUND = "not-found", "no longer has the requested rows", "Spark §5.1";
    RECEIVE = "receive", "appends the rows to the task's input", "Spark §4";
    WRITE_SHUFFLE = "write-shuffle", "finishes the task and writes a shuffle file", "Spark §5.1";
    SORT = "sort", "sorts the rows before dealing them round-robin", "SPARK-23207";
    DEAL_UNSORTED = "deal-unsorted", "deals the rows round-robin in arrival order", "violates Spark §2.1";
    RETURN = "return", "finishes the task and returns its result", "Spark §2.2";
    FETCH_FAILED = "fetch-failed", "fails the task because part of its input is unavailable", "Spark §5.1";
    SKIP_MISSING = "skip-missing", "continues without the missing rows", "violates Spark §4";
    RECORD = "record", "records the task's output", "Spark §5.1";
    DEDUPLICATE = "deduplicate", "ignores the result because it already has one for this partition", "Spark §5.1";
    FINISH_PASS = "finish-pass", "has a result from every partition and completes the pass", "Spark §2.2";
    RESUBMIT = "resubmit", "recomputes the missing partitions from their lineage", "Spark §5.1";
    MONITOR = "monitor", "checks for silent workers and pings them", "Spark §5";
    REPORT = "report", "reports its task and the partitions it holds", "Spark §5";
    ALIVE = "alive", "updates its record of the worker", "Spark §5";
    WORKER_LOST = "worker-lost", "declares a silent worker lost, along with its partitions", "Spark §5.1";
    EXCLUDE = "exclude", "stops using a worker after repeated fetch failures, and moves its work elsewhere",
        "Spark, spark.excludeOnFailure";
    FAIL_JOB = "fail-job", "fails the job because retrying hasn't helped", "Spark, spark.task.maxFailures";
    CHECKPOINT = "checkpoint", "writes the checkpoint to disk", "Spark §5.4";
    CHECKPOINTED = "checkpointed", "records that the partition is checkpointed", "Spark §5.4";
    IGNORE = "ignore", "ignores this because it isn't waiting for it", "Spark §5.1";
}

params! {
    pub struct Knobs {
        /// Transformations from the input A to the RDDs B, C and D.
        "lineage" lineage: Lineage = Lineage::Narrow, KnobKind::Choice { options: Lineage::OPTIONS };
        /// Number of k-means passes over D that the driver runs at startup.
        "passes" passes: u64 = 10, KnobKind::count(0, 20);
        /// Number of partitions in each RDD.
        "partitions" partitions: u64 = 4, KnobKind::count(1, 400);
        /// Number of rows in each input partition.
        "rows" rows: u64 = 4, KnobKind::count(1, 8);
        /// Whether workers keep the partitions of D in memory.
        "cache" cache: bool = true, KnobKind::Flag;
        /// Number of partitions that fit in a worker's cache.
        "cache-size" cache_size: u64 = 8, KnobKind::count(1, 400);
        /// RDD to copy to stable storage.
        "checkpoint" checkpoint: Checkpoint = Checkpoint::None, KnobKind::Choice { options: Checkpoint::OPTIONS };
        /// Whether repartition sorts its rows first. Turn off to reproduce SPARK-23207.
        "sort-first" sort_first: bool = true, KnobKind::rule("sort");
        /// Whether a missing shuffle file fails the task that needs it.
        "fail-on-missing" fail_on_missing: bool = true, KnobKind::rule("fetch-failed");
        /// Whether the driver counts only one result per partition.
        "deduplicate" deduplicate: bool = true, KnobKind::rule("deduplicate");
        /// Time to read and parse a partition from stable storage.
        "read-time" read_time: Duration = Duration::millis(60), KnobKind::duration(Duration::ZERO, Duration::secs(60));
        /// Time to apply one transformation to a partition.
        "transform-time" transform_time: Duration = Duration::millis(10), KnobKind::duration(Duration::ZERO, Duration::secs(60));
        /// Time to run an action on a partition.
        "action-time" action_time: Duration = Duration::millis(10), KnobKind::duration(Duration::ZERO, Duration::secs(60));
        /// Interval between checks on the workers. A worker that is silent for three checks is lost.
        "heartbeat" heartbeat: Duration = Duration::millis(150), KnobKind::duration(Duration::millis(1), Duration::secs(60));
        /// Time a task waits for its input before failing.
        "fetch-timeout" fetch_timeout: Duration = Duration::millis(500), KnobKind::duration(Duration::millis(1), Duration::secs(60));
        /// Number of failed attempts at one task after which the job fails.
        "max-attempts" max_attempts: u64 = 16, KnobKind::count(1, 1_000);
    }
}

operations! {
    pub enum Op for "driver" {
        Collect = "collect", "collect";
        KMeans(passes: u32[1..=20]) = "k-means {passes}", "k-means 3", "Run k-means";
    }
}

/// The starting point of a task: the nearest place in the lineage where rows are available (§5.1).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Source {
    /// The worker's own cache.
    Cache,
    /// The input or a checkpoint of this RDD.
    Storage(Rdd),
    /// The shuffle that produces this RDD, with the host of each parent partition's shuffle file.
    Shuffle(Rdd, Vec<NodeId>),
}

/// The work of computing one partition. It determines its output, so retries need no identifier of their own.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Task {
    pub partition: Partition,
    pub source: Source,
    /// The action to run on the partition, or `None` to write it to a shuffle file.
    pub action: Option<Action>,
}

impl Task {
    /// Returns the partitions that the task computes, in lineage order.
    fn pipeline(&self) -> impl Iterator<Item = Partition> + use<> {
        let Partition { rdd: Rdd(last), index } = self.partition;
        let first = match self.source {
            Source::Cache => last + 1,
            Source::Storage(Rdd(stored)) => stored + 1,
            Source::Shuffle(Rdd(shuffled), _) => shuffled,
        };
        (first..=last).map(move |rdd| Rdd(rdd).partition(index))
    }
}

/// The rows of a partition that one node can supply.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct BlockId {
    pub partition: Partition,
    /// The parent partitions whose shuffle files hold the rows. Empty for a read from stable storage.
    pub parents: Vec<Partition>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// Driver to worker: a task, which replaces the one that the worker is running.
    Launch(Task),
    /// Worker to driver: a finished task, with its action's output if it has one.
    Done {
        task: Task,
        output: Option<Output>,
        is_cached: bool,
        /// The rows of each partition that the task computed, for the lineage graph.
        #[serde(skip)]
        rows: DisplayOnly<Vec<Vec<Row>>>,
    },
    /// Worker to worker or storage: a request for a task's input.
    Fetch(BlockId),
    /// The reply to a fetch.
    Block(BlockId, Vec<Row>),
    /// The reply to a fetch for rows that have been lost.
    NotFound(BlockId),
    /// Worker to driver: the task couldn't get its input from these nodes.
    FetchFailed(Task, Vec<NodeId>),
    /// Worker to storage: a partition to checkpoint.
    Checkpoint(Partition, Vec<Row>),
    /// Storage to driver: the partition's checkpoint is durable.
    Checkpointed(Partition),
    /// Driver to a silent worker: a liveness probe.
    Ping,
    /// Worker to driver: the partition it's computing, and those it holds in its cache or in shuffle files.
    Pong { running: Option<Partition>, held: Vec<Partition> },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    /// The driver's next check on the workers is due.
    Heartbeat,
    /// A task's input hasn't arrived within the fetch timeout.
    Fetch,
    /// A task has finished computing.
    Compute,
    /// The driver has waited for a live worker for long enough.
    GiveUp,
}

/// The state of a node, by role.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Spark {
    Driver(Box<Driver>),
    Worker(Worker),
    Storage(Storage),
}

type Ctx<'a> = Cx<'a, Spark>;

const DRIVER: NodeId = NodeId(0);
const STORAGE: NodeId = NodeId(1);

impl Protocol for Spark {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Symbol>;
    /// The checkpoints in stable storage. The driver and the workers lose everything in a crash.
    type Durable = SortedMap<Partition, Vec<Row>>;
    type Ghost = ();
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "spark",
        name: "Spark",
        claim: "Lost partitions are recomputed from their lineage, so worker failures don't change the result.",
        source: "Zaharia et al.: Resilient Distributed Datasets. NSDI 2012.",
        default_servers: 4,
        rules: RULES,
    };

    const LIVE_KNOBS: &'static [&'static str] = &["checkpoint"];

    fn cast(_: &Knobs, workers: usize) -> Cast {
        let cast = Cast::from_iter([Member::client("Driver", "driver"), Member::new("HDFS", "storage")]);
        cast.with_nodes("W", workers, "worker")
    }

    fn environment() -> Environment {
        Environment { fifo: true, ..Environment::default() }
    }

    /// A busy worker still answers messages. Only timers wait, so slowing a worker delays its task.
    fn needs_worker(msg: Option<&Msg>) -> bool {
        msg.is_none()
    }

    fn boot(checkpoints: Option<Self::Durable>, cx: &mut Ctx<'_>) -> Spark {
        match cx.me() {
            DRIVER => Spark::Driver(Box::new(Driver::boot(cx))),
            STORAGE => Spark::Storage(Storage::boot(checkpoints.unwrap_or_default())),
            _ => Spark::Worker(Worker::default()),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match self {
            Spark::Driver(driver) => driver.on_message(from, msg, cx),
            Spark::Worker(worker) => worker.on_message(from, msg, cx),
            Spark::Storage(storage) => storage.on_message(from, msg, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (Spark::Driver(driver), Timer::Heartbeat) => driver.on_heartbeat(cx),
            (Spark::Driver(driver), Timer::GiveUp) => driver.on_give_up(cx),
            (Spark::Worker(worker), Timer::Fetch) => worker.on_unavailable(|_| true, cx),
            (Spark::Worker(worker), Timer::Compute) => worker.finish(cx),
            _ => cx.because(IGNORE),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if let Spark::Driver(driver) = self {
            driver.submit(Some(id), &op, cx);
        }
    }

    fn properties() -> Vec<Property<Spark>> {
        properties::all()
    }
}
