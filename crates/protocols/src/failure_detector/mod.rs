//! Heartbeat failure detectors: a fixed timeout and the φ accrual detector, side by side.
//!
//! Peers send heartbeats to a monitor, which runs both detectors on the same arrivals. The *fixed timeout*
//! suspects a peer after a set time without a heartbeat. The *φ accrual* detector (Hayashibara, Défago, Yared
//! and Katayama, SRDS 2004) fits a distribution to a sliding window of inter-arrival times and computes
//! φ = −log₁₀ P(the next heartbeat arrives later than now). It suspects the peer when φ reaches a threshold.
//!
//! No detector is perfect in an asynchronous system (Chandra and Toueg, JACM 1996). Tuning only trades false
//! suspicions of slow peers against slow detection of crashed ones.

mod display;
mod monitor;
mod peer;
mod phi;
mod properties;
mod timeline;
mod verdict;

use faultline_model::prelude::*;

pub use self::monitor::{DetectorState, Monitor, PeerState};
pub use self::peer::Peer;

rules! {
    SEND_HEARTBEAT = "send-heartbeat", "sends a heartbeat", "Chandra & Toueg 1996 §1";
    RECEIVE_HEARTBEAT = "receive-heartbeat", "records the inter-arrival time and resets both detectors",
        "Hayashibara et al. 2004";
    TRUST_AGAIN = "trust-again", "withdraws its suspicion of the peer", "Chandra & Toueg 1996 §1";
    TIMEOUT = "timeout", "suspects the peer because the fixed timeout expired", "Chandra & Toueg 1996 §1";
    SUSPECT = "suspect", "suspects the peer because φ reached the threshold", "Hayashibara et al. 2004";
    PHI_1 = "phi-1", "raises φ to 1, meaning that 10% of heartbeats are this late",
        "Hayashibara et al. 2004";
    PHI_2 = "phi-2", "raises φ to 2, meaning that 1% of heartbeats are this late", "Hayashibara et al. 2004";
    PHI_3 = "phi-3", "raises φ to 3, meaning that 0.1% of heartbeats are this late",
        "Hayashibara et al. 2004";
    PHI_4 = "phi-4", "raises φ to 4, meaning that 1 in 10⁴ heartbeats is this late",
        "Hayashibara et al. 2004";
    PHI_5 = "phi-5", "raises φ to 5, meaning that 1 in 10⁵ heartbeats is this late",
        "Hayashibara et al. 2004";
    PHI_6 = "phi-6", "raises φ to 6, meaning that 1 in 10⁶ heartbeats is this late",
        "Hayashibara et al. 2004";
    PHI_7 = "phi-7", "raises φ to 7, meaning that 1 in 10⁷ heartbeats is this late",
        "Hayashibara et al. 2004";
    PHI_8 = "phi-8", "raises φ to 8, meaning that 1 in 10⁸ heartbeats is this late",
        "Hayashibara et al. 2004";
    PHI_INCREASE = "phi-increase",
        "raises φ by 1, meaning that a heartbeat this late is ten times rarer still",
        "Hayashibara et al. 2004";
    CONFIGURE = "configure", "applies the new setting", "Hayashibara et al. 2004";
    REFUSE = "refuse", "refuses the request because only the monitor is configurable",
        "Hayashibara et al. 2004";
}

choice! {
    /// The assumed distribution of inter-arrival times.
    pub enum Distribution {
        Normal = "normal",
        Exponential = "exponential",
    }
}

const MIN_TIMEOUT: Duration = Duration::millis(1);
const MAX_TIMEOUT: Duration = Duration::secs(3_600);
const DURATION_RANGE: KnobKind = KnobKind::duration(MIN_TIMEOUT, MAX_TIMEOUT);

params! {
    pub struct Knobs {
        /// Interval between a peer's heartbeats.
        "interval" interval: Duration = Duration::secs(1), DURATION_RANGE;
        /// Time without a heartbeat after which the fixed timeout suspects a peer.
        "timeout" timeout: Duration = Duration::secs(2), DURATION_RANGE;
        /// Value of φ at which the accrual detector suspects a peer; Akka and Cassandra default to 8.
        "threshold" threshold: u64 = 8, KnobKind::count(1, 16);
        /// Number of inter-arrival times kept per peer.
        "window" window: u64 = 100, KnobKind::count(2, 1_000);
        /// Lower bound on the standard deviation, so that a very regular peer isn't suspected too quickly.
        "min-deviation" min_deviation: Duration = Duration::millis(100), KnobKind::duration(Duration::millis(1), Duration::secs(60));
        /// Assumed distribution of inter-arrival times.
        "distribution" distribution: Distribution = Distribution::Normal, KnobKind::Choice { options: Distribution::OPTIONS };
    }
}

operations! {
    /// A change to the monitor's settings at run time, or a heartbeat sent by hand.
    pub enum Op for "monitor" | "peer" {
        Timeout(timeout: Duration[MIN_TIMEOUT..=MAX_TIMEOUT]) = "timeout {timeout}", "timeout 10s", "Set the timeout";
        Threshold(threshold: u64[1..=16]) = "threshold {threshold}", "threshold 8", "Set the threshold";
        Window(window: u64[2..=1_000]) = "window {window}", "window 100", "Set the window";
        /// Makes a peer send a heartbeat now, and from then on only when it's told to. Only lessons offer it.
        Beat = "beat", "beat" for "lesson";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Heartbeat(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    /// A peer's next heartbeat is due.
    Heartbeat,
    /// The fixed timeout for this peer has expired.
    Timeout(NodeId),
    /// This peer's φ has reached the next integer.
    Phi(NodeId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum FailureDetector {
    Monitor(Monitor),
    Peer(Peer),
}

type Ctx<'a> = Cx<'a, FailureDetector>;

impl Protocol for FailureDetector {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Symbol>;
    type Durable = ();
    type Ghost = ();
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "failure-detector",
        name: "Heartbeat failure detectors",
        claim: "A silent peer is suspected, either after a fixed timeout or once its silence becomes improbable.",
        source: "Hayashibara, Défago, Yared, Katayama: The φ Accrual Failure Detector. SRDS 2004. Chandra, Toueg: \
                 Unreliable Failure Detectors for Reliable Distributed Systems. JACM 43(2), 1996.",
        default_servers: 4,
        rules: RULES,
    };

    const LIVE_KNOBS: &'static [&'static str] = &["distribution"];

    /// Returns a monitor, a LAN peer, a WAN peer, a flaky peer, and numbered peers after that.
    fn cast(_: &Knobs, nodes: usize) -> Cast {
        let name =
            |index| ["LAN", "WAN", "Flaky"].get(index - 1).map_or(format!("P{index}"), ToString::to_string);
        (1..nodes).fold(Cast::default().with_node("M", "monitor"), |cast, index| {
            cast.with_node(&name(index), "peer")
        })
    }

    /// Links each peer to the monitor only.
    fn is_linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        from != to && [from, to].contains(&cast.node_with_role("monitor"))
    }

    fn boot(_: Option<()>, cx: &mut Ctx<'_>) -> Self {
        if cx.role() == "monitor" {
            return FailureDetector::Monitor(Monitor::boot(cx));
        }
        FailureDetector::Peer(Peer::boot(cx))
    }

    fn on_message(&mut self, from: NodeId, Msg::Heartbeat(_): Msg, cx: &mut Ctx<'_>) {
        match self {
            FailureDetector::Monitor(monitor) => monitor.on_heartbeat(from, cx),
            FailureDetector::Peer(_) => unreachable!("only the monitor receives heartbeats"),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (FailureDetector::Peer(peer), Timer::Heartbeat) => peer.send_heartbeat(cx),
            (FailureDetector::Monitor(monitor), Timer::Timeout(peer)) => monitor.on_timeout(peer, cx),
            (FailureDetector::Monitor(monitor), Timer::Phi(peer)) => monitor.on_phi(peer, cx),
            (node, timer) => unreachable!("unexpected timer {timer:?} at {node:?}"),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        match (self, op) {
            (FailureDetector::Peer(peer), Op::Beat) => {
                peer.send_heartbeat(cx);
                cx.cancel_timer(Timer::Heartbeat);
            }
            (FailureDetector::Peer(_), _) | (_, Op::Beat) => {
                cx.because(REFUSE);
                return cx.reply(id, Response::Refused);
            }
            (FailureDetector::Monitor(monitor), op) => monitor.configure(&op, cx),
        }
        cx.reply(id, Response::Done("ok".into()));
    }

    fn properties() -> Vec<Property<Self>> {
        properties::all()
    }
}
