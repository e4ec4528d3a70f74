//! The Google File System (Ghemawat, Gobioff and Leung, SOSP 2003).
//!
//! A file is split into *chunks*, each replicated on several *chunkservers*. A single *master* holds only
//! metadata: clients ask it where a chunk is, then exchange the data directly with chunkservers.
//!
//! To mutate a chunk, a client pushes the data along a chain of its replicas. The replica that holds the
//! chunk's *lease*, called the *primary*, then assigns a serial number, and the others follow that order.
//! Nothing is rolled back if a replica fails: the client retries, so replicas can differ and a record can be
//! appended twice. Each new lease increases the chunk's *version number*, which exposes replicas that missed
//! it. When a chunkserver stops answering, the master has the others *clone* its chunks.
//!
//! The simulation has one file. Its chunks are numbered from 1, and each holds [`BLOCKS_PER_CHUNK`] blocks.

mod chunk;
mod chunkserver;
mod client;
mod disks;
mod display;
mod master;
mod properties;

use faultline_model::Bandwidth;
use faultline_model::prelude::*;

pub use chunk::{BLOCKS_PER_CHUNK, Block, Handle, Mutation, Replica};
pub use chunkserver::Chunkserver;
pub use client::{Client, Outcome};
pub use master::{LogRecord, Master};

rules! {
    clients "GFS §3.1";
    LOCATE = "locate", "replies with the chunks' locations, but no data", "GFS §2.4";
    READ = "read", "reads directly from the chunkservers", "GFS §2.4";
    SERVE = "serve", "sends the chunk's data", "GFS §2.4";
    CACHE_EXPIRES = "cache-expires", "forgets the chunk's cached locations", "GFS §2.7.1";
    END_OF_FILE = "end-of-file", "replies that the file has no such chunk", "GFS §2.4";
    AWAIT = "await", "waits for the remaining replies", "GFS §3.1";
    RECOVER = "recover", "replays its operation log and polls the chunkservers", "GFS §2.6.2, §2.6.3";
    NEW_VERSION = "new-version", "logs a new version number and sends it to the up-to-date replicas", "GFS §4.5";
    RECORD_VERSION = "record-version", "records the new version number", "GFS §4.5";
    GRANT = "grant", "tells the client which replica holds the lease", "GFS §3.1";
    DEFER = "defer", "can't grant a lease yet", "GFS §3.1";
    LEASE_EXPIRES = "lease-expires", "lets the lease expire", "GFS §3.1";
    PUSH = "push", "pushes the data to the first replica in the chain", "GFS §3.2";
    BUFFER = "buffer", "buffers the data and passes it on", "GFS §3.2";
    WRITE = "write", "asks for the buffered data to be written", "GFS §3.1";
    ORDER = "order", "assigns the mutation a serial number, applies it and forwards it", "GFS §3.1";
    APPLY = "apply", "applies the mutation in the primary's order", "GFS §3.1";
    APPLY_UNORDERED = "apply-unordered", "applies the mutation in arrival order", "violates GFS §3.1";
    ACKNOWLEDGE = "acknowledge", "reports success, since every replica has applied the mutation", "GFS §3.1";
    FAIL = "fail", "reports an error to be retried", "GFS §3.1";
    RETRY = "retry", "asks the master again and retries", "GFS §3.1";
    CHUNK_FULL = "chunk-full", "replies that the chunk is full", "GFS §3.3";
    NEXT_CHUNK = "next-chunk", "retries the append on the next chunk", "GFS §3.3";
    HEARTBEAT = "heartbeat", "sends a heartbeat to every chunkserver", "GFS §2.6.2";
    REPORT = "report", "reports its chunks and their version numbers", "GFS §2.6.2";
    TRACK = "track", "updates its table of chunk locations", "GFS §2.6.2";
    STALE = "stale", "doesn't list a replica whose version number is out of date", "GFS §4.5";
    WIPE = "wipe", "discards all of its replicas", "violates GFS §4.5";
    DECLARE_DEAD = "declare-dead", "declares a silent chunkserver dead and re-replicates its chunks", "GFS §4.3";
    CLONE = "clone", "copies the chunk at a limited rate", "GFS §4.3";
    SEAL = "seal", "sends the copy and accepts no more mutations under the current lease", "after GFS §4.5";
    STORE_CLONE = "store-clone", "stores the new replica and tells the master", "GFS §4.3";
    CLONE_TIMEOUT = "clone-timeout", "gives up on a clone that hasn't finished", "GFS §4.3";
    IGNORE = "ignore", "ignores this because it isn't waiting for it", "GFS §3.1";
}

/// The largest initial size of the file, in chunks.
const MAX_CHUNKS: u32 = 4_000;

params! {
    pub struct Knobs {
        ["Chunks"]
        /// Number of full chunks in the file at the start.
        "chunks" chunks: u64 = 4, KnobKind::count(0, MAX_CHUNKS as u64);
        /// Size of a chunk, in MB.
        "chunk-size" chunk_size_mb: u64 = 64, KnobKind::count(4, 1_024);
        /// Number of replicas that each chunk should have.
        "replicas" replicas: u64 = 3, KnobKind::count(1, 5);
        /// Number of chunks that start one replica short.
        "missing-replicas" missing_replicas: u64 = 2, KnobKind::count(0, MAX_CHUNKS as u64);
        /// If not 0, every initial chunk has a replica on one of this many chunkservers, starting at S1.
        "focus-servers" focus_servers: u64 = 0, KnobKind::count(0, 10);
        ["Re-replication"]
        /// Time between heartbeats. A chunkserver that misses two in a row is declared dead.
        "heartbeat" heartbeat: Duration = Duration::secs(5), KnobKind::duration(Duration::millis(100), Duration::secs(60));
        /// Bandwidth that one clone may use.
        "clone-bandwidth" clone_bandwidth: Bandwidth = Bandwidth(6_250_000), KnobKind::Bandwidth;
        /// Limit on concurrent clones, as a percentage of the number of chunkservers.
        "clone-limit" clone_limit_percent: u64 = 40, KnobKind::count(1, 100);
        /// Whether the chunks with the fewest replicas are cloned first.
        "clone-priority" clone_priority: bool = true, KnobKind::Flag;
        ["Clients"]
        /// Number of clients.
        "clients" clients: u64 = 2, KnobKind::count(1, 8);
        /// Time a client waits for a reply before retrying.
        "client-timeout" client_timeout: Duration = Duration::secs(5), KnobKind::duration(Duration::millis(100), Duration::secs(60));
        /// Time for which a client caches a chunk's locations; 0s turns the cache off.
        "cache-timeout" cache_timeout: Duration = Duration::secs(60), KnobKind::duration(Duration::ZERO, Duration::secs(600));
        ["Consistency"]
        /// Duration of a chunk lease.
        "lease" lease: Duration = Duration::secs(60), KnobKind::duration(Duration::secs(1), Duration::secs(600));
        /// Whether a primary orders mutations. If off, each replica picks its own order.
        "primary" primary: bool = true, KnobKind::rule("order");
        /// Without a primary, whether a client writes to one replica after another instead of to all at once.
        "write-in-turn" write_in_turn: bool = false, KnobKind::Flag;
        /// Whether a chunkserver discards its replicas when it restarts, in case they're stale.
        "wipe-on-restart" wipe_on_restart: bool = false, KnobKind::Flag;
        /// Whether a secondary rejects a mutation that arrives after a later one.
        "serial-numbers" serial_numbers: bool = true, KnobKind::rule("apply");
        /// Whether version numbers are checked to detect stale replicas.
        "version-numbers" version_numbers: bool = true, KnobKind::rule("stale");
        /// Whether a chunkserver also refuses a reader that expects an older version.
        "exact-version" exact_version: bool = false, KnobKind::Flag;
        /// Whether the master writes its operation log to disk.
        "operation-log" operation_log: bool = true, KnobKind::rule("recover");
        /// Whether a replica that has been cloned rejects mutations until the next lease.
        "seal-on-clone" seal_on_clone: bool = true, KnobKind::rule("seal");
    }
}

impl Knobs {
    /// Returns the time that cloning one chunk takes, capped at a day.
    fn clone_time(&self) -> Duration {
        let bytes = self.chunk_size_mb as u32 * 1_000_000;
        self.clone_bandwidth.transmission_time(bytes).min(Duration::secs(86_400))
    }

    /// Returns the replication goal, which can't exceed the number of chunkservers.
    fn goal(&self, servers: usize) -> usize {
        servers.min(self.replicas as usize)
    }
}

operations! {
    pub enum Op for "client" {
        /// Appends a one-block record at an offset that the primary picks.
        Append(value: Symbol) = "append {value}", "append a";
        /// Overwrites a chunk's first block.
        Write(chunk: Handle[1..=MAX_CHUNKS], value: Symbol) = "write {chunk}={value}", "write 1=red";
        /// Overwrites a chunk's last block and the next chunk's first, which takes two mutations.
        Straddle(chunk: Handle[1..=MAX_CHUNKS], value: Symbol) = "straddle {chunk}={value}", "straddle 1=blue",
            "Write across chunks";
        Read(chunk: Handle[1..=MAX_CHUNKS]) = "read {chunk}", "read 1";
        /// Reads the first `count` chunks.
        Scan(count: Handle[1..=64]) = "scan {count}", "scan 16", "Read many chunks";
    }
}

/// Identifies one attempt at a mutation, and the data that was pushed for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct WriteId {
    pub client: NodeId,
    pub op: OpId,
    pub chunk: Handle,
    pub attempt: u64,
}

/// A chunk lease. Mutations under it succeed only if all of `replicas`, which include the primary, apply them.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Lease {
    pub version: u64,
    pub primary: NodeId,
    pub replicas: Vec<NodeId>,
}

/// A chunk's version number and the chunkservers that hold it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Location {
    pub version: u64,
    pub replicas: Vec<NodeId>,
}

/// A protocol message. Step numbers refer to Figure 2 of the paper.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// Client to master: a request for the locations of an inclusive range of chunks.
    FindLocation { op: OpId, first: Handle, last: Handle },
    /// Master to client: the requested chunks. `end` is the first one that doesn't exist, if any.
    Locations { op: OpId, chunks: Vec<(Handle, Location)>, end: Option<Handle> },
    /// Master to client: the requested chunk doesn't exist.
    EndOfFile(OpId, Handle),
    /// Client to chunkserver: a read, which needs a replica of at least this version.
    Read { op: OpId, chunk: Handle, version: u64 },
    /// Chunkserver to client: a chunk's contents.
    Data { op: OpId, chunk: Handle, blocks: Vec<Block>, size_mb: u64 },
    /// Chunkserver to client: the replica is missing or stale.
    ReadFailed { op: OpId, chunk: Handle },
    /// Step 1: a request for a lease newer than `failed_version`. Appends may `create` the next chunk.
    FindLeaseHolder { op: OpId, chunk: Handle, create: bool, failed_version: u64 },
    /// Step 2.
    LeaseHolder(Handle, Lease),
    /// Master to replica: advance to `version` if you have at least `base`. A `base` of 0 creates the chunk.
    NewVersion { chunk: Handle, base: u64, version: u64, primary: NodeId },
    /// Chunkserver to master: the version of its replica, or 0 if it has none.
    HasVersion(Handle, u64),
    /// Step 3: the data, and the rest of the chain that it must travel along.
    Push { id: WriteId, value: Symbol, chain: Vec<NodeId> },
    /// End of the chain to client: every replica has buffered the data.
    Pushed(WriteId),
    /// Step 4: a request to write the pushed data to `block`, or to append it if `block` is `None`.
    Write { id: WriteId, block: Option<u8>, lease: Lease },
    /// Step 5: the position and order that the primary chose.
    Apply { id: WriteId, block: u8, is_append: bool, version: u64, serial: u64 },
    /// Step 6.
    Applied { id: WriteId, version: u64, serial: u64 },
    /// Step 7, on success.
    Written(WriteId, Mutation),
    /// Step 6 or 7, on failure. The mutation may have been applied at some replicas.
    Failed(WriteId),
    /// Primary to client: the record doesn't fit in this chunk.
    Full(WriteId),
    /// Master to chunkserver: the current versions of its stale replicas, and of its extended leases.
    HeartBeat { stale: Vec<(Handle, u64)>, extended: Vec<(Handle, u64)> },
    /// Chunkserver to master: the version of each replica, and the leases that it wants extended.
    Report { versions: Vec<(Handle, u64)>, extend: Vec<Handle> },
    /// Master to chunkserver: copy a replica of at least this version from `source`.
    Clone { chunk: Handle, version: u64, source: NodeId },
    /// Destination to source: the last read of a clone.
    Fetch { chunk: Handle, version: u64 },
    /// Source to destination: the replica.
    Copy(Handle, Replica),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    /// The master's next round of heartbeats is due.
    Heartbeat,
    /// A lease expires. The master and the primary each run their own timer.
    Lease(Handle),
    /// At the destination, a clone's transfer time has passed. At the master, the clone is overdue.
    Clone(Handle),
    /// A client's cached locations expire.
    Cache(Handle),
    /// A client's request has timed out.
    Timeout(OpId),
}

/// The contents of a node's disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Disk {
    Log(Vec<LogRecord>),
    Replicas(SortedMap<Handle, Replica>),
}

/// The state of a node, by role.
#[derive(Clone, Debug, Hash, Serialize)]
#[serde(untagged)]
pub enum Gfs {
    Master(Master),
    Chunkserver(Chunkserver),
    Client(Client),
}

type Ctx<'a> = Cx<'a, Gfs>;

const MASTER: NodeId = NodeId(0);
const CHUNKSERVER: &str = "chunkserver";

impl Protocol for Gfs {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Outcome>;
    type Durable = Disk;
    type Ghost = ();
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "gfs",
        name: "Google File System",
        claim: "Every acknowledged mutation is on every up-to-date replica, and lost replicas are replaced.",
        source: "Ghemawat, Gobioff, Leung: The Google File System. SOSP 2003.",
        default_servers: 6,
        rules: RULES,
    };

    const LIVE_KNOBS: &'static [&'static str] = &["version-numbers"];

    const SEARCH_HINTS: SearchHints<Gfs> =
        SearchHints { needs_real_time_order: |_| true, ..SearchHints::NONE };

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        let cast = Cast::default().with_node("Master", "master").with_nodes("S", servers, CHUNKSERVER);
        cast.with_clients("C", knobs.clients as usize)
    }

    fn environment() -> Environment {
        Environment { fifo: true, ..Environment::default() }
    }

    fn initial_disk(node: NodeId, cast: &Cast, knobs: &Knobs) -> Option<Disk> {
        let index = cast.of_role(CHUNKSERVER).position(|server| server == node)?;
        Some(Disk::Replicas(chunk::initial_replicas(index, cast.of_role(CHUNKSERVER).count(), knobs)))
    }

    fn boot(disk: Option<Disk>, cx: &mut Ctx<'_>) -> Gfs {
        match (cx.role(), disk) {
            ("master", Some(Disk::Log(log))) => Gfs::Master(Master::recover(log, cx)),
            ("master", _) => Gfs::Master(Master::recover(vec![], cx)),
            (CHUNKSERVER, _) if cx.params().wipe_on_restart && cx.incarnation() > 0 => {
                Gfs::Chunkserver(Chunkserver::wiped(cx))
            }
            (CHUNKSERVER, Some(Disk::Replicas(replicas))) => Gfs::Chunkserver(Chunkserver::new(replicas)),
            (CHUNKSERVER, _) => Gfs::Chunkserver(Chunkserver::default()),
            _ => Gfs::Client(Client::new(cx.params())),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        // No change may become visible before it is on disk (§2.6.3).
        cx.flush();
        match self {
            Gfs::Master(master) => master.on_message(from, msg, cx),
            Gfs::Chunkserver(server) => server.on_message(from, msg, cx),
            Gfs::Client(client) => client.on_message(from, msg, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        cx.flush();
        match self {
            Gfs::Master(master) => master.on_timer(timer, cx),
            Gfs::Chunkserver(server) => server.on_timer(timer, cx),
            Gfs::Client(client) => client.on_timer(timer, cx),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if let Gfs::Client(client) = self {
            client.on_request(id, op, cx);
        }
    }

    fn properties() -> Vec<Property<Gfs>> {
        properties::all()
    }
}
