//! Chain replication (van Renesse and Schneider, *Chain Replication for Supporting High Throughput and
//! Availability*, OSDI 2004).
//!
//! The servers form a chain. A write enters at the *head*, which assigns it a sequence number, and each
//! server forwards it to its successor. The write commits when it reaches the *tail*, which replies to the
//! client and sends an acknowledgment back up the chain. The tail holds exactly the committed writes, so
//! reading from it is linearizable.
//!
//! CRAQ (Terrace and Freedman, *Object Storage on CRAQ*, USENIX ATC 2009) lets any server handle reads. A
//! version is *clean* once the server knows that it has committed, and *dirty* until then. A server with a
//! dirty version of the requested key asks the tail which version is committed before it replies.
//!
//! Links are FIFO and servers are fail-stop. A master, assumed never to fail, pings the servers and removes
//! unresponsive ones from the chain.
//!
//! # Reading this protocol
//!
//! Most protocols in this crate have the same layout. This file declares the protocol:
//!
//! 1. `rules!` lists the decisions a node can make. Handlers cite them with `cx.because` or
//!    `cx.send_because`, and the last rule cited becomes the event's explanation.
//! 2. `params!` and `operations!` declare the knobs and the client operations.
//! 3. [`Msg`], [`Timer`] and [`Node`] define the messages, the timers and the state of a node.
//! 4. The [`Protocol`] impl dispatches each event to the node's role.
//!
//! The rest is in the `chain_replication` directory:
//!
//! - `server.rs`, `master.rs` and `client.rs` each hold one role's state and handlers. Start with the server.
//! - `properties.rs` lists the properties to check.
//! - `display.rs` implements [`ProtocolDisplay`], which describes how nodes and messages are drawn.

mod client;
mod display;
mod master;
mod properties;
mod server;

use faultline_model::prelude::*;

pub use self::client::Client;
pub use self::master::Master;
pub use self::server::Server;

rules! {
    clients "Chain Replication §2";
    FORWARD = "forward", "appends the update to its history and forwards it to its successor",
        "Chain Replication §3.1";
    COMMIT = "commit", "commits the update and replies to the client, since it is the tail",
        "Chain Replication §3.1";
    FORWARD_DUPLICATE = "forward-duplicate", "already has the update and forwards it again",
        "Chain Replication §3.2.3";
    MARK_CLEAN = "mark-clean", "marks the update clean because the tail has committed it",
        "Chain Replication §3.2";
    READ_COMMITTED = "read-committed", "replies with the committed version", "CRAQ §2.3";
    QUERY_TAIL = "query-tail", "has a dirty version, so it asks the tail which version is committed",
        "CRAQ §2.3";
    REPORT_VERSION = "report-version", "reports the latest committed sequence number", "CRAQ §2.3";
    READ_DIRTY = "read-dirty", "replies with its latest version, which may not be committed",
        "violates CRAQ §2.3";
    READ_CLEAN = "read-clean", "replies with its last clean version, although a newer one may be committed",
        "violates CRAQ §2.3";
    PING = "ping", "pings every server", "Chain Replication §3.2";
    PONG = "pong", "replies to the ping", "Chain Replication §3.2";
    ALIVE = "alive", "resets the server's failure timeout", "Chain Replication §3.2";
    REMOVE = "remove", "removes the unresponsive server from the chain", "Chain Replication §3.2";
    RECONFIGURE = "reconfigure", "adopts the new chain configuration", "Chain Replication §3.2";
    RESEND = "resend", "has a new position in the chain and resends its unacknowledged updates",
        "Chain Replication §3.2.3";
    IGNORE = "ignore", "ignores this because it isn't waiting for it",
        "Chain Replication §3.2";
    REPORT_CHAIN = "report-chain", "replies with the current chain", "Chain Replication §3.2";
    RESEND_REQUEST = "resend-request", "resends the requests that the old chain may have lost",
        "Chain Replication §3.2";
    CONFIRM_EARLY = "confirm-early", "replies to the client before the tail has the update",
        "violates Chain Replication §3.1";
    QUERY_SUCCESSOR = "query-successor", "has a dirty version, so it asks its successor which version it has",
        "violates CRAQ §2.3";
    DEFER_READ = "defer-read", "has a dirty version, so it leaves the client to retry", "3FS Design Notes";
    READ_REPORTED = "read-reported", "replies with the version that it was told is committed", "CRAQ §2.3";
}

choice! {
    /// The strategy for serving reads.
    pub enum ReadMode {
        /// The tail serves all reads, as in the original protocol.
        Tail = "tail",
        /// Any server serves reads, and consults the tail if its version is dirty (CRAQ).
        Any = "any",
        /// Any server returns its latest version, even a dirty one. Not linearizable.
        Latest = "latest",
        /// Any server returns its last clean version. Not linearizable.
        Clean = "clean",
        /// The head returns its latest version. Not linearizable.
        Head = "head",
        /// A server with a dirty version consults its successor instead of the tail. Not linearizable.
        Next = "next",
        /// A server with a dirty version leaves the client to retry.
        Retry = "retry",
    }
}

choice! {
    /// The first server that confirms a write. Only the tail is safe.
    pub enum ReplyFrom { Tail = "tail", Middle = "middle", Head = "head", }
}

params! {
    pub struct Knobs {
        /// Read strategy: only the tail or the head answers, or a dirty server asks, waits or answers anyway.
        "reads" reads: ReadMode = ReadMode::Tail, KnobKind::Choice { options: ReadMode::OPTIONS };
        /// The first server that confirms a write.
        "confirmer" confirmer: ReplyFrom = ReplyFrom::Tail, KnobKind::Choice { options: ReplyFrom::OPTIONS };
        /// Time without a reply after which the master removes a server; 0s runs without a master.
        "failure-timeout" failure_timeout: Duration = Duration::millis(200), KnobKind::duration(Duration::ZERO, Duration::secs(60));
        /// Time a client waits for a reply before retrying.
        "client-timeout" client_timeout: Duration = Duration::millis(500), KnobKind::duration(Duration::millis(1), Duration::secs(60));
        /// Number of clients.
        "clients" clients: u64 = 3, KnobKind::count(0, 32);
    }
}

operations! {
    pub enum Op for "client" {
        Write(key: Symbol, value: Symbol) = "write {key}={value}", "write x=red";
        Read(key: Symbol) = "read {key}", "read x";
    }
}

/// A client's write. It carries the return address because the tail, not the head, sends the reply.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Update {
    pub client: NodeId,
    pub op: OpId,
    pub key: Symbol,
    pub value: Symbol,
}

/// A protocol message. Updates are identified by sequence numbers, which start at 1.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// Client to head: a write request.
    Write(Update),
    /// Client to server: a read request for a key.
    Read(OpId, Symbol),
    /// Server to successor: an update, its sequence number and the number of times it has been resent.
    Update(u64, Update, u32),
    /// Server to predecessor: the tail has committed all updates through this sequence number.
    Ack(u64),
    /// Server to tail: a CRAQ version query on behalf of a client's read.
    VersionQuery(NodeId, OpId, Symbol),
    /// Tail to server: the query's fields, plus the latest committed sequence number.
    VersionReply(NodeId, OpId, Symbol, u64),
    /// Server to client: the result of a read or write.
    Reply(OpId, Version),
    /// Master to server: a liveness probe. Client to master: a request for the current chain. Both carry the
    /// sender's view of the chain.
    Ping(Vec<NodeId>),
    /// Server to master: the reply to a ping.
    Pong,
    /// Master to any node: the current chain, head first. Chains only shrink, so a shorter one is newer.
    Chain(Vec<NodeId>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    /// The master's next round of pings is due.
    Ping,
    /// The server hasn't replied to the master within the failure timeout.
    Suspicion(NodeId),
    /// A client's request has timed out.
    Timeout(OpId),
}

/// The state of a node, by role.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Node {
    Master(Master),
    Server(Server),
    Client(Client),
}

type Ctx<'a> = Cx<'a, Node>;

impl Protocol for Node {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Version>;
    type Durable = ();
    type Ghost = ();
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "chain-replication",
        name: "Chain replication",
        claim: "Every acknowledged write is stored on every server in the chain, and reads return the latest one.",
        source: "van Renesse, Schneider: Chain Replication. OSDI 2004. Terrace, Freedman: CRAQ. USENIX ATC 2009.",
        default_servers: 3,
        rules: RULES,
    };

    const SEARCH_HINTS: SearchHints<Node> =
        SearchHints { needs_real_time_order: |_| true, ..SearchHints::NONE };

    const LIVE_KNOBS: &'static [&'static str] = &["reads"];

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        let cast = Cast::default();
        let cast =
            if knobs.failure_timeout == Duration::ZERO { cast } else { cast.with_node("Master", "master") };
        cast.with_nodes("S", servers, "server").with_clients("C", knobs.clients as usize)
    }

    fn environment() -> Environment {
        Environment { fifo: true, ..Environment::default() }
    }

    fn boot(_: Option<()>, cx: &mut Ctx<'_>) -> Node {
        let chain: Vec<NodeId> = cx.cast().of_role("server").collect();
        match cx.role() {
            "client" => Node::Client(Client::new(chain)),
            "master" => Node::Master(Master::boot(chain, cx)),
            _ => Node::Server(Server::boot(&chain, cx)),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match self {
            Node::Master(master) => master.on_message(from, msg, cx),
            Node::Server(server) => server.on_message(from, msg, cx),
            Node::Client(client) => client.on_message(msg, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (Node::Master(master), Timer::Ping) => master.ping(cx),
            (Node::Master(master), Timer::Suspicion(failed)) => master.remove(failed, cx),
            (Node::Client(client), Timer::Timeout(op)) => client.on_timeout(op, cx),
            _ => cx.because(IGNORE),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if let Node::Client(client) = self {
            client.on_request(id, op, cx);
        }
    }

    fn properties() -> Vec<Property<Node>> {
        properties::all()
    }
}
