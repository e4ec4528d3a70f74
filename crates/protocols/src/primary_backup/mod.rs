//! Primary-backup replication in the style of VMware FT (Scales, Nelson and Venkitachalam, *The Design of a
//! Practical System for Fault-Tolerant Virtual Machines*, 2010, §2).
//!
//! The primary sends every request over a logging channel, and the backup replays the log to reach the same
//! state. Under the *Output Rule*, the primary holds each reply until the backup has acknowledged the log
//! entry that produced it.
//!
//! A server that stops receiving heartbeats tries to *go live* and continue alone. Since the cause may be a
//! partition rather than a crash, an atomic test-and-set on a shared disk ensures that only one succeeds.

mod client;
mod disk;
mod display;
mod properties;
mod server;

use faultline_model::prelude::*;

pub use self::client::Client;
pub use self::disk::Disk;
pub use self::server::{Mode, Server};

rules! {
    clients "Scales et al. 2010 §2.1";
    OUTPUT_RULE = "output-rule", "logs the request and holds the reply until the backup acknowledges it",
        "Scales et al. 2010 §2.2";
    REPLY_IMMEDIATELY = "reply-immediately", "replies before the backup has acknowledged the log entry",
        "violates Scales et al. 2010 §2.2";
    RELEASE = "release", "releases any held replies now that the backup has the log entry",
        "Scales et al. 2010 §2.2";
    REPLAY = "replay", "replays the log entry and acknowledges it, without replying to the client",
        "Scales et al. 2010 §2.1";
    GAP = "gap", "ignores the log entry because an earlier one is missing", "Scales et al. 2010 §2.1";
    SEND_LOG = "send-log", "sends its unacknowledged log entries", "Scales et al. 2010 §3.2";
    HEARTBEAT = "heartbeat", "sends a heartbeat and resends any unacknowledged log entries",
        "Scales et al. 2010 §2.3";
    ALIVE = "alive", "resets its failure timeout", "Scales et al. 2010 §2.3";
    TEST_AND_SET = "test-and-set",
        "suspects the other server and attempts a test-and-set on the shared disk",
        "Scales et al. 2010 §2.3";
    GO_LIVE_UNCHECKED = "go-live-unchecked",
        "suspects the other server and goes live without a test-and-set", "violates Scales et al. 2010 §2.3";
    GRANT = "grant", "grants the test-and-set because the other server hasn't claimed the flag",
        "Scales et al. 2010 §2.3";
    DENY = "deny", "denies the test-and-set because the other server already holds the flag",
        "Scales et al. 2010 §2.3";
    GO_LIVE = "go-live", "wins the test-and-set, goes live and releases any held replies",
        "Scales et al. 2010 §2.3";
    HALT = "halt", "halts because the other server won the test-and-set", "Scales et al. 2010 §2.3";
    REPLY = "reply", "replies immediately because it doesn't need to wait for a backup",
        "Scales et al. 2010 §2.3";
    REDIRECT = "redirect", "switches to the server that went live", "Scales et al. 2010 §3.1";
    IGNORE = "ignore", "ignores this because it isn't waiting for it",
        "Scales et al. 2010 §2.1";
    SUSPECT_BACKUP = "suspect-backup", "hears no heartbeats from the backup", "Scales et al. 2010 §2.3";
    SUSPECT_PRIMARY = "suspect-primary", "hears no heartbeats from the primary", "Scales et al. 2010 §2.3";
    RETRY_CLAIM = "retry-claim", "has no answer from the shared disk, and asks again", "Scales et al. 2010 §2.3";
    ABANDON_CLAIM = "abandon-claim", "has no answer from the shared disk, and goes live anyway",
        "violates Scales et al. 2010 §2.3";
    ABANDON_ACK = "abandon-ack", "stops waiting for the backup and sends the held replies",
        "MySQL manual, Semisynchronous Replication";
    RESEND = "resend", "resends its pending requests to the server that went live", "Scales et al. 2010 §2.2";
}

choice! {
    /// A server's response when the other's heartbeats stop.
    pub enum OnSilence {
        /// Attempts the test-and-set.
        Claim = "claim",
        /// Goes live without it.
        GoLive = "go-live",
        /// Waits for the other server.
        Wait = "wait",
    }
}

params! {
    pub struct Knobs {
        /// Whether the primary holds each reply until the backup acknowledges its log entry.
        "output-rule" output_rule: bool = true, KnobKind::rule("output-rule");
        /// Whether a test-and-set on a shared disk decides which server goes live.
        "test-and-set" test_and_set: bool = true, KnobKind::rule("test-and-set");
        /// The primary's response when heartbeats stop.
        "lone-primary" lone_primary: OnSilence = OnSilence::Claim, KnobKind::Choice { options: OnSilence::OPTIONS };
        /// The backup's response when heartbeats stop.
        "lone-backup" lone_backup: OnSilence = OnSilence::Claim, KnobKind::Choice { options: OnSilence::OPTIONS };
        /// Whether a server keeps asking a silent disk, instead of going live.
        "retry-claim" retry_claim: bool = true, KnobKind::rule("retry-claim");
        /// Whether the primary sends its held replies when an acknowledgment of this log entry is overdue.
        "abandon-ack" abandon_ack: bool = false, KnobKind::Flag;
        /// Whether a client resends its pending requests as soon as a server goes live.
        "resend" resend: bool = false, KnobKind::Flag;
        /// Time the primary buffers log entries before sending them.
        "log-delay" log_delay: Duration = Duration::ZERO, KnobKind::duration(Duration::ZERO, Duration::secs(60));
        /// Time without a message after which a server suspects the other.
        "failure-timeout" failure_timeout: Duration = Duration::millis(200), KnobKind::duration(Duration::millis(3), Duration::secs(3_600));
        /// Time a client waits for a reply before retrying at the other server.
        "client-timeout" client_timeout: Duration = Duration::millis(500), KnobKind::duration(Duration::millis(1), Duration::secs(3_600));
        /// Number of clients.
        "clients" clients: u64 = 1, KnobKind::count(0, 9);
    }
}

impl Knobs {
    /// Returns how a server responds to silence. Without `test-and-set` there is nothing to claim, so it goes live.
    fn on_silence(&self, mode: Mode) -> OnSilence {
        let response = match mode {
            Mode::Primary => self.lone_primary,
            Mode::Backup => self.lone_backup,
            Mode::Claiming => OnSilence::Claim,
            Mode::Live | Mode::Halted => OnSilence::Wait,
        };
        if response == OnSilence::Claim && !self.test_and_set { OnSilence::GoLive } else { response }
    }
}

operations! {
    pub enum Op for "client" {
        Write(key: Symbol, value: Symbol) = "write {key}={value}", "write x=red";
        Read(key: Symbol) = "read {key}", "read x";
    }
}

/// A client request in the log.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Entry {
    pub client: NodeId,
    pub id: OpId,
    pub op: Op,
}

/// A protocol message. Log entries are identified by sequence numbers, which start at 1.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Request(OpId, Op),
    Reply(OpId, Version),
    Log(u64, Entry),
    Ack(u64),
    Heartbeat,
    TestAndSet,
    Granted,
    Denied,
    /// Tells a client that the sender has gone live.
    Redirect,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Heartbeat,
    Log,
    Suspicion,
    Timeout(OpId),
    /// The backup's acknowledgment of this log entry is overdue.
    Ack(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum PrimaryBackup {
    Server(Server),
    Disk(Disk),
    Client(Client),
}

type Ctx<'a> = Cx<'a, PrimaryBackup>;

/// Returns the first server other than `except`.
fn other_server(cx: &Ctx<'_>, except: Option<NodeId>) -> NodeId {
    cx.cast().of_role("server").find(|&node| Some(node) != except).unwrap_or(cx.me())
}

impl Protocol for PrimaryBackup {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Version>;
    /// The server that has won the test-and-set on the shared disk.
    type Durable = NodeId;
    type Ghost = ();
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "primary-backup",
        name: "Primary-backup replication",
        claim: "At most one server goes live, and it has every write that was acknowledged to a client.",
        source: "Scales, Nelson, Venkitachalam: The Design of a Practical System for Fault-Tolerant Virtual Machines. \
                 ACM SIGOPS Operating Systems Review 44(4), 2010.",
        default_servers: 2,
        rules: RULES,
    };

    const SEARCH_HINTS: SearchHints<PrimaryBackup> =
        SearchHints { needs_real_time_order: |_| true, ..SearchHints::NONE };

    /// A run that starts without `test-and-set` has no disk, so turning it on later has no effect.
    const LIVE_KNOBS: &'static [&'static str] =
        &["output-rule", "test-and-set", "lone-primary", "lone-backup"];

    fn cast(knobs: &Knobs, _: usize) -> Cast {
        let cast = Cast::default().with_nodes("S", 2, "server").with_clients("C", knobs.clients as usize);
        if knobs.test_and_set { cast.with_node("D", "disk") } else { cast }
    }

    /// Links the servers to every node. Clients never use the disk.
    fn is_linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        from != to && [from, to].iter().any(|&node| cast.role(node) == "server")
    }

    fn environment() -> Environment {
        Environment { fifo: true, ..Environment::default() }
    }

    fn boot(flag: Option<NodeId>, cx: &mut Ctx<'_>) -> PrimaryBackup {
        match cx.role() {
            "client" => PrimaryBackup::Client(Client::boot(cx)),
            "disk" => PrimaryBackup::Disk(Disk { flag }),
            _ => PrimaryBackup::Server(Server::boot(cx)),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match self {
            PrimaryBackup::Server(server) => server.on_message(from, msg, cx),
            PrimaryBackup::Client(client) => client.on_message(from, msg, cx),
            PrimaryBackup::Disk(disk) => disk.on_message(from, msg, cx),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (PrimaryBackup::Server(server), Timer::Heartbeat) => server.on_heartbeat(cx),
            (PrimaryBackup::Server(server), Timer::Log) => server.send_unacked_entries(cx),
            (PrimaryBackup::Server(server), Timer::Suspicion) => server.on_failure_timeout(cx),
            (PrimaryBackup::Server(server), Timer::Ack(seq)) => server.reply_without_ack(seq, cx),
            (PrimaryBackup::Client(client), Timer::Timeout(id)) => client.on_timeout(id, cx),
            _ => cx.because(IGNORE),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        if let PrimaryBackup::Client(client) = self {
            client.on_request(id, op, cx);
        }
    }

    fn properties() -> Vec<Property<PrimaryBackup>> {
        properties::all()
    }
}
