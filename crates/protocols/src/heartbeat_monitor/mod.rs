//! A heartbeat monitor under partial failure.
//!
//! The monitor pings every server and declares a server dead if it doesn't respond in time. In a
//! distributed system, components fail independently and no central authority knows which one has failed
//! (Waldo, Wyant, Wollrath and Kendall, *A Note on Distributed Computing*, 1994, §4). A silent server may
//! have crashed, be partitioned from the monitor alone, be able to receive but not send, or be paused.
//! Reachability is a property of a pair of nodes, and partial partitions are common in practice (Alquraan
//! et al., *An Analysis of Network-Partitioning Failures in Cloud Systems*, 2018).
//!
//! Each server stores a value for its own clients, which shows whether a server that was declared dead is
//! still working. Optionally, the servers also monitor each other.

mod client;
mod display;
mod monitor;
mod properties;
mod server;
mod verdict;

use std::rc::Rc;

use faultline_model::prelude::*;

use self::client::assigned_server;
pub use self::monitor::{Belief, View};
pub use self::properties::Ghost;
pub use self::server::{Server, Store};

rules! {
    clients once "Bailis and Kingsbury 2014";
    PING = "ping", "pings every server it monitors, including those it considers dead",
        "Waldo et al. 1994, §4";
    PONG = "pong", "responds to the ping", "Waldo et al. 1994, §4";
    RESET_TIMEOUT = "reset-timeout", "resets the failure timeout for that server", "Waldo et al. 1994, §4";
    DECLARE_DEAD = "declare-dead", "declares the server dead because it hasn't responded in time",
        "Waldo et al. 1994, §4";
    DECLARE_ALIVE = "declare-alive",
        "marks the server as alive again, since it has either recovered or never failed",
        "Waldo et al. 1994, §4";
    WRITE = "write", "stores the value and acknowledges the write, even if others consider it dead",
        "Bailis and Kingsbury 2014";
    LIST_DEAD = "list-dead", "replies with the servers it considers dead", "Alquraan et al. 2018";
    RECOVER = "recover", "recovers its value from disk", "Bailis and Kingsbury 2014";
    UNEXPECTED = "unexpected", "ignores a message that doesn't apply to its role",
        "Waldo et al. 1994, §4";
}

choice! {
    /// The nodes that monitor the servers.
    pub enum Watchers {
        Monitor = "monitor",
        All = "all",
    }
}

const DURATION: KnobKind = KnobKind::duration(Duration::millis(1), Duration::secs(600));

params! {
    pub struct Knobs {
        /// Time between pings.
        "period" period: Duration = Duration::millis(500), DURATION;
        /// Time without a response after which a server is declared dead.
        "timeout" timeout: Duration = Duration::millis(1_200), DURATION;
        /// Time a client waits for a reply.
        "client-timeout" client_timeout: Duration = Duration::secs(1), DURATION;
        /// Whether only the monitor sends pings, or every server does too.
        "watch" watch: Watchers = Watchers::Monitor, KnobKind::Choice { options: Watchers::OPTIONS };
        /// Number of clients, which are assigned to servers round-robin.
        "clients" clients: u64 = 2, KnobKind::count(0, 32);
    }
}

operations! {
    pub enum Op for "client" {
        Write(value: Symbol) = "write {value}", "write red";
        Dead = "dead", "dead", "Who is dead?";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Ping,
    Pong,
    Write(OpId, Symbol),
    Written(OpId),
    /// A client's request for the servers that its own server considers dead.
    ListDead(OpId),
    DeadList(OpId, Vec<NodeId>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Ping,
    Failure(NodeId),
    Timeout(OpId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum HeartbeatMonitor {
    Monitor { view: View },
    Server(Server),
    Client { pending: PendingRequests<Op> },
}

type Ctx<'a> = Cx<'a, HeartbeatMonitor>;

impl Protocol for HeartbeatMonitor {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Symbol>;
    type Durable = Store;
    type Ghost = Ghost;
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "heartbeat-monitor",
        name: "Heartbeat monitor",
        claim: "Every crashed server is eventually declared dead, but a server declared dead may still be \
                running.",
        source: "Waldo, Wyant, Wollrath, Kendall: A Note on Distributed Computing. 1994, §4. Alquraan, \
                 Takruri, Alfatafta, Al-Kiswany: An Analysis of Network-Partitioning Failures in Cloud \
                 Systems. OSDI 2018. Bailis, Kingsbury: The Network is Reliable. ACM Queue, 2014.",
        default_servers: 3,
        rules: RULES,
    };

    const LIVE_KNOBS: &'static [&'static str] = &["timeout"];

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        Cast::default()
            .with_node("M", "monitor")
            .with_nodes("S", servers, "server")
            .with_clients("C", knobs.clients as usize)
    }

    /// Links all servers and the monitor to each other, and each client to its assigned server.
    fn is_linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        match (cast.kind(from), cast.kind(to)) {
            (Kind::Server, Kind::Server) => from != to,
            (Kind::Client, Kind::Server) => assigned_server(cast, from) == Some(to),
            (Kind::Server, Kind::Client) => assigned_server(cast, to) == Some(from),
            (Kind::Client, Kind::Client) => false,
        }
    }

    fn boot(disk: Option<Store>, cx: &mut Ctx<'_>) -> HeartbeatMonitor {
        match cx.role() {
            "monitor" => HeartbeatMonitor::Monitor { view: View::start(cx) },
            "server" => HeartbeatMonitor::Server(Server::boot(disk, cx)),
            _ => HeartbeatMonitor::Client { pending: PendingRequests::default() },
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match (self, msg) {
            (HeartbeatMonitor::Server(_), Msg::Ping) => Server::on_ping(from, cx),
            (HeartbeatMonitor::Monitor { view }, Msg::Pong) => view.on_pong(from, cx),
            (HeartbeatMonitor::Server(server), Msg::Pong) => server.view.on_pong(from, cx),
            (HeartbeatMonitor::Server(server), Msg::Write(op, value)) => server.on_write(from, op, value, cx),
            (HeartbeatMonitor::Server(server), Msg::ListDead(op)) => server.on_list_dead(from, op, cx),
            (HeartbeatMonitor::Client { pending }, Msg::Written(op)) => client::on_written(pending, op, cx),
            (HeartbeatMonitor::Client { pending }, Msg::DeadList(op, dead)) => {
                client::on_dead_list(pending, op, &dead, cx)
            }
            _ => cx.because(UNEXPECTED),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (HeartbeatMonitor::Client { pending }, Timer::Timeout(op)) => client::on_timeout(pending, op, cx),
            (HeartbeatMonitor::Monitor { view } | HeartbeatMonitor::Server(Server { view, .. }), timer) => {
                view.on_timer(timer, cx);
            }
            (node, timer) => unreachable!("{timer:?} fires at {node:?}"),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        let HeartbeatMonitor::Client { pending } = self else { return };
        client::on_request(pending, id, op, cx);
    }

    fn update_ghost(&self, me: NodeId, ghost: &mut Rc<Ghost>) {
        properties::update_ghost(self, me, ghost);
    }

    fn properties() -> Vec<Property<Self>> {
        properties::all()
    }
}
