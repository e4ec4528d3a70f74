//! Practical Byzantine Fault Tolerance (Castro and Liskov, OSDI 1999).
//!
//! With `3f + 1` replicas, the honest ones execute the same requests in the same order even if `f` replicas
//! lie. The primary proposes a sequence number for each request (pre-prepare). The prepare phase ensures that
//! at most one request gets that number in the view, and the commit phase ensures that enough replicas know
//! it for the choice to survive a view change. Any two quorums of `2f + 1` share an honest replica.
//!
//! Signatures are modeled by what a traitor can send: messages in its own name, about requests that a client
//! has really made. There are no checkpoints (§4.3), so a view change covers the whole log.

mod client;
mod display;
mod properties;
mod replica;
mod tally;
mod traitor;
mod view_change;

use std::rc::Rc;

use faultline_model::ByzantineBehavior;
use faultline_model::prelude::*;

pub use self::client::Client;
pub use self::replica::Replica;
pub use self::traitor::Traitor;

rules! {
    REQUEST = "request", "sends its request to the primary", "PBFT §4.1";
    RETRANSMIT = "retransmit", "times out and sends its request to every replica", "PBFT §4.1";
    FORWARD = "forward", "forwards the request to the primary and starts its timer", "PBFT §4.1";
    PRE_PREPARE = "pre-prepare", "proposes the next sequence number for the request", "PBFT §4.2";
    PREPARE = "prepare", "accepts the first proposal for this sequence number and tells the others", "PBFT §4.2";
    AWAIT_QUORUM = "await-quorum", "records the message and waits for a quorum", "PBFT §4.2";
    COMMIT = "commit", "is prepared because a quorum agrees, so it sends Commit", "PBFT §4.2";
    EXECUTE = "execute", "commits the request and executes it in sequence order", "PBFT §4.2";
    RESEND_REPLY = "resend-reply", "has already executed the request, so it resends its reply", "PBFT §4.1";
    ACCEPT_RESULT = "accept-result", "accepts the result that f + 1 replicas returned", "PBFT §4.1";
    VIEW_CHANGE = "view-change", "times out and asks for the next primary", "PBFT §4.4";
    JOIN_VIEW_CHANGE = "join-view-change", "joins the view change that f + 1 replicas asked for", "PBFT §4.5.2";
    NEW_VIEW = "new-view", "starts the new view with every request that was prepared", "PBFT §4.4";
    IGNORE = "ignore", "ignores the message", "PBFT §4.2";
    LIE = "lie", "says whatever it likes", "PBFT §2";
}

params! {
    pub struct Knobs {
        /// Number of replicas that are traitors, starting with S1. They send only what you tell them to.
        "traitors" traitors: u64 = 1, KnobKind::count(0, 3);
        /// Matching votes that a replica waits for. 0 uses the smallest safe quorum, 2f + 1 out of 3f + 1.
        "quorum" quorum: u64 = 0, KnobKind::count(0, 20);
        /// Whether each client makes a request when it starts.
        "autostart" autostart: bool = true, KnobKind::Flag;
        /// Time to wait for a request to execute. It doubles with each view change that doesn't help.
        "timeout" timeout: Duration = Duration::millis(200),
            KnobKind::duration(Duration::millis(10), Duration::secs(600));
        /// Whether a prepared request must also pass the commit phase before it executes.
        "commit-phase" commit_phase: bool = true, KnobKind::rule("commit");
        /// Whether a new view keeps the requests that were prepared in earlier views.
        "keep-prepared" keep_prepared: bool = true, KnobKind::rule("new-view");
        /// Whether a client waits for f + 1 matching replies instead of trusting the first.
        "matching-replies" matching_replies: bool = true, KnobKind::rule("accept-result");
    }
}

operations! {
    /// A client's request, and the lies that a traitor can tell about a request that it has seen.
    pub enum Op for "traitor" {
        Submit(value: Symbol) = "submit {value}", "submit green" for "client";
        PrePrepare(sequence: u64[1..=50], command: Symbol, to: Symbol) =
            "pre-prepare {sequence} {command} to {to}", "pre-prepare 1 red to S2", "Send Pre-prepare";
        Prepare(sequence: u64[1..=50], command: Symbol, to: Symbol) =
            "prepare {sequence} {command} to {to}", "prepare 1 red to S2", "Send Prepare";
        Commit(sequence: u64[1..=50], command: Symbol, to: Symbol) =
            "commit {sequence} {command} to {to}", "commit 1 red to S2", "Send Commit";
        /// Tells the client that its command was executed at the given position.
        Reply(position: u64, command: Symbol) = "reply {position} for {command}", "reply 7 for red", "Send Reply";
        /// Asks for the next view, and claims to have prepared nothing.
        ViewChange(to: Symbol) = "view-change to {to}", "view-change to S2", "Send View-change";
        /// Sends every possible Pre-prepare, Prepare and Commit for a sequence number. A search then tries
        /// every combination of lies, by delivering some and delaying the rest forever.
        Everything(sequence: u64[1..=50]) =
            "tell everything about {sequence}", "tell everything about 1", "Send every lie";
    }
}

/// A request that a client has signed. It also stands in for its own digest.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Request {
    pub client: NodeId,
    /// A number that increases with each of the client's requests.
    pub timestamp: u32,
    pub command: Symbol,
}

impl Request {
    /// Returns the no-op that fills a gap in a new view (§4.4).
    fn null() -> Request {
        Request { client: NodeId(0), timestamp: 0, command: Symbol::default() }
    }

    fn is_null(&self) -> bool {
        self.command.is_empty()
    }
}

/// The assignment of a sequence number to a request in one view.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Proposal {
    pub view: u64,
    pub sequence: u64,
    pub request: Request,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Request(Request),
    PrePrepare(Proposal),
    Prepare(Proposal),
    Commit(Proposal),
    /// The service appends each command to a list, and the result is its position, counting from 1.
    Reply {
        view: u64,
        timestamp: u32,
        result: u64,
    },
    /// `prepared` is the paper's set P. Each proposal stands for a certificate, which can't be forged.
    ViewChange {
        view: u64,
        prepared: Vec<Proposal>,
    },
    /// `view_changes` is the paper's set V. Each replica computes the set O from it.
    NewView {
        view: u64,
        view_changes: Vec<(NodeId, Vec<Proposal>)>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Retransmit,
    View,
}

#[derive(Clone, Debug, Hash, Serialize)]
#[serde(untagged)]
pub enum Pbft {
    Replica(Replica),
    Traitor(Traitor),
    Client(Client),
}

type Ctx<'a> = Cx<'a, Pbft>;
type Global<'a> = GlobalState<'a, Pbft>;

fn replica_count(cast: &Cast) -> usize {
    cast.of_kind(Kind::Server).count()
}

/// Returns `f`, the number of faulty replicas that the cluster tolerates.
fn max_faults(cast: &Cast) -> usize {
    replica_count(cast).saturating_sub(1) / 3
}

/// Returns the quorum size. By default, it's the smallest for which any two quorums share `f + 1` replicas.
fn quorum(knobs: &Knobs, cast: &Cast) -> usize {
    match knobs.quorum {
        0 => (replica_count(cast) + max_faults(cast)) / 2 + 1,
        size => size as usize,
    }
}

fn primary(view: u64, cast: &Cast) -> NodeId {
    NodeId((view % replica_count(cast) as u64) as u16)
}

impl Protocol for Pbft {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Symbol>;
    type Durable = ();
    /// The states that replicas had before they restarted.
    type Ghost = Vec<Replica>;
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "pbft",
        name: "PBFT",
        claim: "With 3f + 1 replicas, the honest ones execute the same requests in the same order, even if f lie.",
        source: "Castro, Liskov: Practical Byzantine Fault Tolerance. OSDI 1999.",
        default_servers: 4,
        rules: RULES,
    };

    const IS_ALL_TO_ALL: bool = true;

    const LIVE_KNOBS: &'static [&'static str] = &["quorum", "matching-replies"];

    const BYZANTINE_BEHAVIORS: &'static [ByzantineBehavior<Self>] = &[ByzantineBehavior {
        id: "two-faced",
        sentence: "gives clients wrong results, and as the primary proposes a no-op to every second replica",
        role: "replica",
        rewrite: |msg, to, cast| match *msg {
            Msg::PrePrepare(Proposal { view, sequence, .. }) if to.0 % 2 != primary(view, cast).0 % 2 => {
                Some(Msg::PrePrepare(Proposal { view, sequence, request: Request::null() }))
            }
            Msg::Reply { view, timestamp, result } => {
                Some(Msg::Reply { view, timestamp, result: result + 1 })
            }
            _ => None,
        },
    }];

    const SEARCH_HINTS: SearchHints<Pbft> = SearchHints {
        is_obsolete: Some(|msg, _, to, node| match node(to) {
            Pbft::Replica(replica) => replica.ignores(msg),
            Pbft::Traitor(_) => matches!(msg, Msg::Prepare(_) | Msg::Commit(_) | Msg::ViewChange { .. }),
            Pbft::Client(_) => false,
        }),
        ..SearchHints::NONE
    };

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        let replicas = (1..=servers as u64).fold(Cast::default(), |cast, number| {
            cast.with_node(
                &format!("S{number}"),
                if number <= knobs.traitors { "traitor" } else { "replica" },
            )
        });
        replicas.with_clients("C", 2)
    }

    fn boot(_: Option<()>, cx: &mut Ctx<'_>) -> Pbft {
        match cx.role() {
            "replica" => Pbft::Replica(Replica::new(cx.me())),
            "traitor" => Pbft::Traitor(Traitor::new(cx.me())),
            _ => Pbft::Client(Client::boot(cx)),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        cx.because(IGNORE);
        match self {
            Pbft::Replica(replica) => replica.on_message(from, msg, cx),
            Pbft::Traitor(traitor) => traitor.overhear(msg),
            Pbft::Client(client) => client.on_message(from, &msg, cx),
        }
    }

    fn on_timer(&mut self, _: Timer, cx: &mut Ctx<'_>) {
        match self {
            Pbft::Replica(replica) => replica.on_timeout(cx),
            Pbft::Client(client) => client.retransmit(cx),
            Pbft::Traitor(_) => {}
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        match (self, op) {
            (Pbft::Client(client), Op::Submit(command)) => client.submit(id.0, command, cx),
            (Pbft::Traitor(traitor), op) => {
                let sent = traitor.lie(&op, cx);
                cx.reply(id, sent.map_or(Response::Refused, |()| Response::Done("ok".into())));
            }
            _ => cx.reply(id, Response::Refused),
        }
    }

    fn record_loss(&self, _: NodeId, _: Option<&()>, ghost: &mut Rc<Self::Ghost>) {
        if let Pbft::Replica(replica) = self
            && !replica.committed.is_empty()
        {
            Rc::make_mut(ghost).push(replica.clone());
        }
    }

    fn properties() -> Vec<Property<Pbft>> {
        properties::all()
    }
}
