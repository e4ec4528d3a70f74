//! ZooKeeper (Hunt, Konar, Junqueira and Reed, *ZooKeeper: Wait-free Coordination for Internet-scale Systems*,
//! USENIX ATC 2010), replicated by Zab (Junqueira, Reed and Serafini, *Zab: High-performance Broadcast for
//! Primary-backup Systems*, DSN 2011).
//!
//! Every server holds a copy of a tree of *znodes*. Writes go through the leader, which orders them with Zab.
//! Reads are answered by whichever server the client is connected to, so they scale with the number of servers
//! but may be stale. ZooKeeper has no locks of its own: clients build them from ephemeral sequential znodes and
//! watches.
//!
//! - [`Tree`] is the replicated state machine: znodes and sessions.
//! - [`Peer`] runs Zab: election, discovery, synchronization and broadcast.
//! - [`Server`] applies what its peer commits, and serves clients.
//! - [`Client`] keeps a session alive and runs the [`Lock`] recipe.
//!
//! A run starts with S1 leading epoch 1 and a session open for every client.

mod activity;
mod client;
mod display;
mod figure;
mod lock;
mod properties;
mod server;
mod tree;
mod zab;

use std::rc::Rc;

use faultline_model::prelude::*;

pub use client::Client;
pub use lock::Lock;
pub use properties::Ghost;
pub use server::Server;
pub use tree::{Call, CreateMode, Outcome, Path, Request, RequestId, SessionId, Tree, Watch, Znode};
pub use zab::{Freshness, Peer, Stable, Txn, Vote, Zxid};

rules! {
    VOTE = "vote", "votes for the server with the most recent history that it knows of",
        "ZooKeeper's fast leader election";
    START_ELECTION = "start-election", "has no working leader or quorum, so it starts an election",
        "ZooKeeper's fast leader election";
    LEAD = "lead", "has a quorum of votes and announces that it leads", "ZooKeeper's fast leader election";
    FOLLOW = "follow", "joins the leader and reports the last epoch it accepted", "Zab, discovery";
    NEW_EPOCH = "new-epoch", "proposes an epoch later than any that a quorum has accepted", "Zab, discovery";
    ACK_EPOCH = "ack-epoch", "promises to ignore leaders of earlier epochs", "Zab, discovery";
    ABDICATE = "abdicate", "steps down because a follower has a later epoch or history", "Zab, discovery";
    NEW_LEADER = "new-leader", "sends its history for followers to adopt", "Zab, synchronization";
    ADOPT_HISTORY = "adopt-history", "adopts the leader's history", "Zab, synchronization";
    UP_TO_DATE = "up-to-date", "knows that a quorum has the leader's history, so clients can be served",
        "Zab, synchronization";
    AWAIT_QUORUM = "await-quorum", "records the reply", "Zab";
    PROPOSE = "propose", "assigns the next zxid and proposes the transaction", "Zab, broadcast";
    ACK = "ack", "logs the proposal and acknowledges it", "Zab, broadcast";
    COMMIT = "commit", "commits the transaction because a quorum has logged it", "Zab, broadcast";
    DELIVER = "deliver", "applies the committed transactions in zxid order", "Zab, broadcast";
    PING = "ping", "sends a heartbeat", "ZooKeeper §4.4";
    PONG = "pong", "answers the heartbeat", "ZooKeeper §4.4";
    FORWARD = "forward", "forwards the request to the leader", "ZooKeeper §4.2";
    LOCAL_READ = "local-read", "answers from its own copy of the tree, which may be stale", "ZooKeeper §4.4";
    SYNC = "sync", "answers the sync behind everything that the leader has committed", "ZooKeeper §4.4";
    ACCEPT_CLIENT = "accept-client", "accepts the client's session", "ZooKeeper §4.4";
    BEHIND_CLIENT = "behind-client", "doesn't answer because the client has seen a later zxid",
        "ZooKeeper §4.4";
    EXPIRE = "expire", "expires a silent session, which deletes its ephemeral znodes", "ZooKeeper §2.1";
    REJECT_SESSION = "reject-session", "reports that the session has expired", "ZooKeeper §2.1";
    REQUEST = "request", "sends the request", "ZooKeeper §2.2";
    QUEUE = "queue", "queues the operation until it can be sent", "ZooKeeper §2.3";
    COMPLETE = "complete", "completes the operation", "ZooKeeper §2.2";
    RECONNECT = "reconnect", "times out and takes its session to the next server", "ZooKeeper §4.4";
    ALIVE = "alive", "learns that its session is still open", "ZooKeeper §4.4";
    NEW_SESSION = "new-session", "has lost its session, so it opens a new one", "ZooKeeper §2.1";
    NOTIFIED = "notified", "learns that the watched znode has changed", "ZooKeeper §2.1";
    CREATE_LOCK_ZNODE = "create-lock-znode", "creates a sequential znode to join the lock's queue",
        "ZooKeeper §2.4";
    FIND_LOCK_ZNODE = "find-lock-znode", "looks for its mark in the queue before creating another znode",
        "Curator issue 3";
    LIST_QUEUE = "list-queue", "lists the znodes in the lock's queue", "ZooKeeper §2.4";
    WATCH_QUEUE = "watch-queue", "watches a znode that is ahead of its own", "ZooKeeper §2.4";
    ACQUIRE = "acquire", "holds the lock because its znode has the lowest number", "ZooKeeper §2.4";
    RELEASE = "release", "deletes its znode to release the lock", "ZooKeeper §2.4";
    IGNORE = "ignore", "ignores this because it isn't waiting for it", "Zab";
}

choice! {
    /// A waiter's reaction to a notification. All but the first are deliberate mistakes.
    pub enum OnWake {
        /// Lists the queue, and sets a new watch unless it's first.
        Rewatch = "rewatch",
        /// Lists the queue, and relies on the watch that has just fired.
        Recheck = "recheck",
        /// Takes the lock.
        Acquire = "acquire",
    }
}

params! {
    pub struct Knobs {
        /// Number of clients.
        "clients" clients: u64 = 3, KnobKind::count(0, 32);
        ["Reads"]
        /// Whether clients call sync before every read.
        "sync-reads" sync_reads: bool = false, KnobKind::Flag;
        /// Whether clients send every read twice, and keep the second answer.
        "read-twice" read_twice: bool = false, KnobKind::Flag;
        /// Whether the leader commits a write only once every server has logged it.
        "wait-for-all" wait_for_all: bool = false, KnobKind::Flag;
        /// Whether sync commits a null transaction, which a deposed leader can't do.
        "quorum-sync" quorum_sync: bool = false, KnobKind::Flag;
        /// Whether a server ignores clients that have seen a later zxid than its own.
        "zxid-check" zxid_check: bool = true, KnobKind::rule("behind-client");
        ["Locks"]
        /// Number of clients, counting from the last, that take turns holding the lock on their own.
        "contenders" contenders: u64 = 2, KnobKind::count(0, 8);
        /// Whether lock znodes are ephemeral, so that they disappear with their session.
        "ephemeral-lock" ephemeral_lock: bool = true, KnobKind::rule("expire");
        /// Whether lock znodes carry a unique mark, so that a client can find its own after a lost reply.
        "protected-lock" protected_lock: bool = true, KnobKind::rule("find-lock-znode");
        /// Whether each waiter watches only the znode just ahead of it, instead of the holder's.
        "watch-predecessor" watch_predecessor: bool = true, KnobKind::rule("watch-queue");
        /// Reaction of a waiting client to a notification.
        "on-wake" on_wake: OnWake = OnWake::Rewatch, KnobKind::Choice { options: OnWake::OPTIONS };
        /// Time without hearing from a client after which its session expires.
        "session-timeout" session_timeout: Duration = Duration::secs(9), KnobKind::duration(Duration::millis(30), Duration::secs(120));
        ["Servers"]
        /// Whether a leader must have the most recent history in its quorum.
        "latest-history" latest_history: bool = true, KnobKind::rule("vote");
        /// Time between the leader's heartbeats.
        "tick" tick: Duration = Duration::secs(1), KnobKind::duration(Duration::millis(10), Duration::secs(60));
        /// Time without a leader or a quorum after which a server starts an election.
        "peer-timeout" peer_timeout: Duration = Duration::secs(5), KnobKind::duration(Duration::millis(30), Duration::secs(120));
        /// Time that a server with a quorum of votes waits for a better candidate.
        "finalize-wait" finalize_wait: Duration = Duration::millis(200), KnobKind::duration(Duration::ZERO, Duration::secs(10));
        /// Processing time for each message that a server receives.
        "service-time" service_time: Duration = Duration::ZERO, KnobKind::duration(Duration::ZERO, Duration::millis(100));
    }
}

operations! {
    pub enum Op for "client" {
        /// Sets a znode's data, creating the znode if necessary.
        Write(key: Path, value: Symbol) = "write {key}={value}", "write /x=red";
        Read(key: Path) = "read {key}", "read /x";
        Sync = "sync", "sync";
        /// Reads a znode and asks to be notified of its next change.
        Watch(key: Path) = "watch {key}", "watch /x";
        Create(mode: CreateMode, key: Path) = "create {mode} {key}", "create ephemeral /x";
        Delete(key: Path) = "delete {key}", "delete /x";
        /// Returns the names of a znode's children.
        List(path: Path) = "list {path}", "list /";
        /// Completes when the client holds the lock. Later operations don't wait for it.
        Lock = "lock", "lock";
        /// Releases the lock, or leaves its queue.
        Unlock = "unlock", "unlock";
    }
}

/// A protocol message. Zab's messages have the names that ZooKeeper's implementation gives them.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// Looking server to its peers: its current vote.
    Vote(Vote),
    /// Leader to a looking server: an invitation to follow.
    Leading,
    /// Follower to leader: the last epoch that it accepted (`CEPOCH` in the paper).
    FollowerInfo { accepted_epoch: u64 },
    /// Leader to follower: the epoch that it wants to lead.
    NewEpoch { epoch: u64 },
    /// Follower to leader. `promise` is `None` if another leader asked for the same epoch first.
    AckEpoch { epoch: u64, promise: Option<Freshness> },
    /// Leader to follower: the history to adopt.
    NewLeader { epoch: u64, history: Vec<Txn> },
    /// Follower to leader: it has adopted the history through `zxid`.
    AckNewLeader { epoch: u64, zxid: Zxid },
    /// Leader to follower: it may commit through `zxid` and serve clients.
    UpToDate { epoch: u64, zxid: Zxid },
    /// Leader to follower: the next transaction.
    Proposal(Txn),
    /// Follower to leader: it has logged every proposal through this zxid.
    Ack(Zxid),
    /// Leader to follower: every proposal through this zxid is committed.
    Commit(Zxid),
    /// Leader to follower: a heartbeat, which also reveals lost proposals and commits.
    Ping { epoch: u64, proposed: Zxid, committed: Zxid },
    /// Follower to leader: its progress, and the sessions it has heard from since its last `Pong`.
    Pong { epoch: u64, logged: Zxid, has_gap: bool, sessions: SortedSet<SessionId> },
    /// Follower to leader: a client's write or sync.
    Forward(Request),
    /// Leader to follower: the sync is complete once the follower has applied this zxid.
    Synced(RequestId, Zxid),
    /// Client to server: a request, and the latest zxid that the client has seen.
    Request(Request, Zxid),
    /// Server to client: a request's outcome, and the last zxid that the server has applied.
    Response(RequestId, Outcome, Zxid),
    /// Client to a new server: its session, the latest zxid it has seen, and its watches.
    Connect(SessionId, Zxid, Vec<Watch>),
    /// Client to its server: a keep-alive with the same fields as `Connect`.
    Heartbeat(SessionId, Zxid, Vec<Watch>),
    /// Server to client: the reply to `Connect` or `Heartbeat` if the session is open.
    Alive(SessionId),
    /// Server to client: the reply to any message from a closed session.
    Expired(SessionId),
    /// Server to client: the watch has been triggered, as of this zxid.
    Notification(Watch, Zxid),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    /// The next heartbeat of a leader or a client is due.
    Heartbeat,
    /// A server has lost its leader or its quorum, or a client has lost its server.
    Timeout,
    /// No better candidate has appeared since a quorum voted for this server.
    Finalize,
    /// The leader hasn't heard of this session for the session timeout.
    Expiry(SessionId),
    /// A contender's turn to request or release the lock.
    Turn,
}

/// The contents of a node's disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Disk {
    /// The node hasn't booted yet, so it starts as part of a working ensemble.
    Initial,
    /// The client has used its initial session. After a restart it needs a new one.
    Client,
    Server(Stable),
}

/// The state of a node, by role.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum ZooKeeper {
    Server(Box<Server>),
    Client(Box<Client>),
}

type Ctx<'a> = Cx<'a, ZooKeeper>;

impl Protocol for ZooKeeper {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Version>;
    type Durable = Disk;
    type Ghost = Ghost;
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "zookeeper",
        name: "ZooKeeper",
        claim: "Every server applies the same writes in the same order, and any server can answer a read.",
        source: "Hunt, Konar, Junqueira, Reed: ZooKeeper. USENIX ATC 2010. Junqueira, Reed, Serafini: Zab. DSN 2011.",
        default_servers: 3,
        rules: RULES,
    };

    const IS_ALL_TO_ALL: bool = true;

    const SEARCH_HINTS: SearchHints<ZooKeeper> =
        SearchHints { needs_real_time_order: |_| true, ..SearchHints::NONE };

    const LIVE_KNOBS: &'static [&'static str] = &["ephemeral-lock"];

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        Cast::servers_and_clients(servers, knobs.clients as usize)
    }

    fn environment() -> Environment {
        Environment { fifo: true, ..Environment::default() }
    }

    fn initial_disk(_: NodeId, _: &Cast, _: &Knobs) -> Option<Disk> {
        Some(Disk::Initial)
    }

    fn boot(disk: Option<Disk>, cx: &mut Ctx<'_>) -> ZooKeeper {
        if cx.kind() == Kind::Client {
            return ZooKeeper::Client(Box::new(Client::boot(disk == Some(Disk::Initial), cx)));
        }
        let peer = match disk {
            Some(Disk::Initial) => Peer::established(cx),
            Some(Disk::Server(stable)) => Peer::recover(stable, cx),
            Some(Disk::Client) | None => Peer::recover(Stable::default(), cx),
        };
        ZooKeeper::Server(Box::new(Server::boot(peer, cx)))
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        begin_event(cx);
        match self {
            ZooKeeper::Server(server) => server.on_message(from, msg, cx),
            ZooKeeper::Client(client) => client.on_message(from, msg, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        begin_event(cx);
        match self {
            ZooKeeper::Server(server) => server.on_timer(&timer, cx),
            ZooKeeper::Client(client) => client.on_timer(&timer, cx),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        begin_event(cx);
        if let ZooKeeper::Client(client) = self {
            client.on_request(id, op, cx);
        }
    }

    fn on_persisted(&mut self, disk: &Disk, cx: &mut Ctx<'_>) {
        if let (ZooKeeper::Server(server), Disk::Server(stable)) = (self, disk) {
            server.on_persisted(stable, cx);
        }
    }

    fn update_ghost(&self, _: NodeId, ghost: &mut Rc<Ghost>) {
        if let ZooKeeper::Server(server) = self {
            Ghost::record(ghost, server);
        }
    }

    fn properties() -> Vec<Property<ZooKeeper>> {
        properties::all()
    }
}

/// Holds the handler's output until earlier writes are durable, since nearly every message vouches for the
/// sender's log. An event for which the handler cites no rule was ignored.
fn begin_event(cx: &mut Ctx<'_>) {
    cx.flush();
    cx.because(IGNORE);
}
