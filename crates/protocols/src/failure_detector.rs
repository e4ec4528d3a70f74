//! Failure detectors: is it dead, or only late?
//!
//! Peers send heartbeats to a monitor. The monitor judges each peer twice. The *fixed timeout* suspects who
//! has been silent for so long. The *φ accrual* detector (Hayashibara, Défago, Yared, Katayama, SRDS 2004)
//! keeps a window of the times between arrivals, takes them for a normal distribution, and says how
//! unlikely it is that the next heartbeat is merely late: φ = −log₁₀ P(later). A threshold on φ makes it a
//! suspicion. Neither can be right in an asynchronous system (Chandra, Toueg, JACM 1996): who is late is
//! suspected wrongly, who crashes is suspected late, and a knob only trades one for the other.

use std::collections::VecDeque;

use faultline_model::{Annotation, RuleId, prelude::*};

rules! {
    BEAT = "beat", "sends a heartbeat", "Chandra & Toueg 1996 §1";
    HEAR = "hear", "hears the peer, notes the time since the last heartbeat, and starts to count silence again",
        "Hayashibara et al. 2004";
    WAS_WRONG = "was-wrong", "hears a peer that it took for dead: that was a mistake, and it trusts it again",
        "Chandra & Toueg 1996 §1";
    TIMEOUT = "timeout", "suspects the peer by the fixed timeout", "Chandra & Toueg 1996 §1";
    SUSPECT = "suspect", "suspects the peer: φ has reached its threshold", "Hayashibara et al. 2004";
    PHI_1 = "phi-1", "finds φ = 1: the chance that the heartbeat is merely late is 10 %", "Hayashibara et al. 2004";
    PHI_2 = "phi-2", "finds φ = 2: the chance that the heartbeat is merely late is 1 %", "Hayashibara et al. 2004";
    PHI_3 = "phi-3", "finds φ = 3: the chance that the heartbeat is merely late is 0.1 %", "Hayashibara et al. 2004";
    PHI_4 = "phi-4", "finds φ = 4: the chance that the heartbeat is merely late is 10⁻⁴", "Hayashibara et al. 2004";
    PHI_5 = "phi-5", "finds φ = 5: the chance that the heartbeat is merely late is 10⁻⁵", "Hayashibara et al. 2004";
    PHI_6 = "phi-6", "finds φ = 6: the chance that the heartbeat is merely late is 10⁻⁶", "Hayashibara et al. 2004";
    PHI_7 = "phi-7", "finds φ = 7: the chance that the heartbeat is merely late is 10⁻⁷", "Hayashibara et al. 2004";
    PHI_8 = "phi-8", "finds φ = 8: the chance that the heartbeat is merely late is 10⁻⁸", "Hayashibara et al. 2004";
    PHI_MORE = "phi-more", "finds φ one higher: the chance that the heartbeat is merely late is a tenth of it again",
        "Hayashibara et al. 2004";
    SET = "set", "takes the new setting", "Hayashibara et al. 2004";
    NOT_THE_MONITOR = "not-the-monitor", "refuses: only the monitor has settings", "Hayashibara et al. 2004";
}

choice! {
    /// Which distribution the times between arrivals are taken for.
    pub enum Distribution {
        Normal = "normal",
        Exponential = "exponential",
    }
}

const MIN_TIMEOUT: Span = Span::millis(1);
const MAX_TIMEOUT: Span = Span::secs(3_600);
const SPAN: KnobKind = KnobKind::span(MIN_TIMEOUT, MAX_TIMEOUT);

params! {
    pub struct Knobs {
        /// How often a peer sends a heartbeat.
        "interval" interval: Span = Span::secs(1), SPAN;
        /// After how much silence the fixed timeout suspects a peer.
        "timeout" timeout: Span = Span::secs(2), SPAN;
        /// From which φ on the accrual detector suspects a peer; 8 in Akka and in Cassandra.
        "threshold" threshold: u64 = 8, KnobKind::count(1, 16);
        /// How many times between arrivals are remembered of a peer.
        "window" window: u64 = 100, KnobKind::count(2, 1_000);
        /// The least standard deviation that is reckoned with, so that a very regular peer is not suspected at once.
        "min-deviation" min_deviation: Span = Span::millis(100), KnobKind::span(Span::millis(1), Span::secs(60));
        /// Which distribution the times between arrivals are taken for.
        "distribution" distribution: Distribution = Distribution::Normal, KnobKind::Choice { options: Distribution::WORDS };
    }
}

operations! {
    /// Settings of the monitor that can be changed while it watches.
    pub enum Op for "monitor" | "peer" {
        Timeout(timeout: Span[MIN_TIMEOUT..=MAX_TIMEOUT]) = "timeout {timeout}", "timeout 10s", "Set the timeout";
        Threshold(threshold: u64[1..=16]) = "threshold {threshold}", "threshold 8", "Set the threshold";
        Window(window: u64[2..=1_000]) = "window {window}", "window 100", "Set the window";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Heartbeat(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    /// A peer's next heartbeat is due.
    Beat,
    /// That peer has been silent for the fixed timeout.
    Timeout(NodeId),
    /// That peer's φ reaches the next whole number.
    Phi(NodeId),
}

/// What one of the two detectors thinks of a peer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Opinion {
    pub suspects: bool,
    /// After how much silence it does.
    pub after: Span,
    /// How often it heard from a peer that it had taken for dead.
    pub mistakes: u64,
}

/// A peer, as the monitor sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Watched {
    /// When it was heard last, by the monitor's clock.
    pub last: Time,
    pub heartbeats: u64,
    /// The mean time between arrivals in the window.
    pub mean: Span,
    /// Their standard deviation.
    pub deviation: Span,
    /// The last whole number that φ has reached since.
    pub phi: u64,
    pub timeout: Opinion,
    /// φ against its threshold.
    pub accrual: Opinion,
    /// The times between arrivals, oldest first.
    #[serde(skip)]
    pub window: VecDeque<Span>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Monitor {
    pub timeout: Span,
    pub threshold: u64,
    /// How many times between arrivals are kept of a peer.
    pub window: u64,
    pub peers: SortedMap<NodeId, Watched>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Peer {
    /// How many heartbeats it has sent.
    pub sent: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum FailureDetector {
    Monitor(Monitor),
    Peer(Peer),
}

type Ctx<'a> = Cx<'a, FailureDetector>;

/// φ is followed at least up to here.
const FOLLOWED: u64 = 8;
/// The maximum number of peers that are drawn at the monitor.
const MAX_SHOWN: usize = 3;

impl Monitor {
    fn boot(cx: &mut Ctx<'_>) -> Monitor {
        let knobs = cx.params();
        let Knobs { timeout, threshold, window, interval, .. } = *knobs;
        let mut monitor = Monitor { timeout, threshold, window, peers: SortedMap::new() };
        for peer in cx.peers() {
            // Before anything has arrived, a fifth about the interval is assumed; Akka assumes a quarter.
            let fifth = Span(interval.0 / 5);
            let first = [interval - fifth, interval + fifth];
            let watched = Watched { window: first.into(), last: cx.now(), ..Watched::default() };
            monitor.peers.insert(peer, watched);
            // A crash just after a heartbeat is the latest to be found.
            cx.annotate(Annotation::Watches(peer, timeout + interval));
            monitor.listen(peer, cx);
        }
        monitor
    }

    fn on_heartbeat(&mut self, from: NodeId, cx: &mut Ctx<'_>) {
        let max = self.window as usize;
        let Some(watched) = self.peers.get_mut(&from) else {
            return;
        };
        watched.window.push_back(cx.now().since(watched.last));
        let over = watched.window.len().saturating_sub(max);
        watched.window.drain(..over);
        watched.last = cx.now();
        watched.heartbeats += 1;
        let wrong = watched.timeout.suspects || watched.accrual.suspects;
        if watched.timeout.suspects {
            cx.annotate(Annotation::Trusts(from));
        }
        for opinion in [&mut watched.timeout, &mut watched.accrual] {
            opinion.mistakes += u64::from(opinion.suspects);
            opinion.suspects = false;
        }
        cx.because(if wrong { WAS_WRONG } else { HEAR });
        self.listen(from, cx);
    }

    /// From now on silence counts.
    fn listen(&mut self, peer: NodeId, cx: &mut Ctx<'_>) {
        let Some(watched) = self.peers.get_mut(&peer) else {
            return;
        };
        let (mean, deviation) = mean_and_deviation(watched.window.iter().copied());
        watched.mean = mean;
        watched.deviation = deviation.max(cx.params().min_deviation);
        watched.phi = 0;
        self.judge(peer, cx);
    }

    /// Sets the timers of both detectors by what is known of the peer.
    fn judge(&mut self, peer: NodeId, cx: &mut Ctx<'_>) {
        let (timeout, threshold) = (self.timeout, self.threshold);
        let Some(watched) = self.peers.get_mut(&peer) else {
            return;
        };
        let at = |level| silence_at(level, watched.mean, watched.deviation, cx.params().distribution);
        let silent = cx.now().since(watched.last);
        let next = at(watched.phi + 1);
        watched.accrual.after = at(threshold);
        watched.timeout.after = timeout;
        if !watched.timeout.suspects {
            cx.arm(Timer::Timeout(peer), timeout - silent);
        }
        if watched.phi < threshold.max(FOLLOWED) {
            cx.arm(Timer::Phi(peer), next - silent);
        }
    }

    fn on_timeout(&mut self, peer: NodeId, cx: &mut Ctx<'_>) {
        cx.because(TIMEOUT);
        if let Some(watched) = self.peers.get_mut(&peer) {
            watched.timeout.suspects = true;
            cx.annotate(Annotation::Suspects(peer));
        }
    }

    fn on_phi(&mut self, peer: NodeId, cx: &mut Ctx<'_>) {
        let Some(watched) = self.peers.get_mut(&peer) else {
            return;
        };
        watched.phi += 1;
        let reached = watched.phi >= self.threshold && !watched.accrual.suspects;
        watched.accrual.suspects |= reached;
        cx.because(match watched.phi {
            _ if reached => SUSPECT,
            1..=8 => RuleId(PHI_1.0 + watched.phi as u8 - 1),
            _ => PHI_MORE,
        });
        self.judge(peer, cx);
    }

    /// A setting changes; what is suspected stays so until the next heartbeat.
    fn set(&mut self, op: &Op, cx: &mut Ctx<'_>) {
        cx.because(SET);
        match *op {
            Op::Timeout(span) => self.timeout = span,
            Op::Threshold(phi) => self.threshold = phi,
            Op::Window(count) => self.window = count,
        }
        let peers: Vec<NodeId> = self.peers.keys().copied().collect();
        for peer in peers {
            self.judge(peer, cx);
        }
    }
}

impl Protocol for FailureDetector {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer<Word>;
    type Durable = ();
    type Witness = ();
    type Params = Knobs;

    const ABOUT: About = About {
        slug: "failure-detector",
        name: "Heartbeat failure detectors",
        claim: "Who is silent is suspected: by a fixed timeout, and by how unlikely such silence is.",
        source: "Hayashibara, Défago, Yared, Katayama: The φ Accrual Failure Detector. SRDS 2004. Chandra, Toueg: \
                 Unreliable Failure Detectors for Reliable Distributed Systems. JACM 43(2), 1996.",
        servers: 4,
        rules: RULES,
    };

    /// The monitor, a peer on the local network, a distant one, an unreliable one, and others.
    fn cast(_: &Knobs, nodes: usize) -> Cast {
        let name =
            |index| ["LAN", "WAN", "Flaky"].get(index - 1).map_or(format!("P{index}"), ToString::to_string);
        (1..nodes).fold(Cast::default().one("M", "monitor"), |cast, index| cast.one(&name(index), "peer"))
    }

    /// Peers reach the monitor and nobody else.
    fn linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        from != to && [from, to].contains(&cast.the("monitor"))
    }

    fn boot(_: Option<()>, cx: &mut Ctx<'_>) -> Self {
        if cx.role() == "monitor" {
            return FailureDetector::Monitor(Monitor::boot(cx));
        }
        cx.arm(Timer::Beat, cx.params().interval);
        FailureDetector::Peer(Peer::default())
    }

    fn on_message(&mut self, from: NodeId, Msg::Heartbeat(_): Msg, cx: &mut Ctx<'_>) {
        match self {
            FailureDetector::Monitor(monitor) => monitor.on_heartbeat(from, cx),
            FailureDetector::Peer(_) => unreachable!("heartbeats go to the monitor only"),
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        match (self, timer) {
            (FailureDetector::Peer(peer), Timer::Beat) => {
                cx.because(BEAT);
                peer.sent += 1;
                cx.send(cx.cast().the("monitor"), Msg::Heartbeat(peer.sent));
                cx.arm(Timer::Beat, cx.params().interval);
            }
            (FailureDetector::Monitor(monitor), Timer::Timeout(peer)) => monitor.on_timeout(peer, cx),
            (FailureDetector::Monitor(monitor), Timer::Phi(peer)) => monitor.on_phi(peer, cx),
            (node, timer) => unreachable!("{timer:?} fires at {node:?}"),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        let FailureDetector::Monitor(monitor) = self else {
            cx.because(NOT_THE_MONITOR);
            return cx.reply(id, Answer::Refused);
        };
        monitor.set(&op, cx);
        cx.reply(id, Answer::Done("ok".into()));
    }

    fn summary(&self, _: &Knobs, cast: &Cast) -> NodeSummary {
        let monitor = match self {
            FailureDetector::Monitor(monitor) => monitor,
            FailureDetector::Peer(peer) => {
                return NodeSummary::new("peer", Shape::Circle, Hue::Sky).cell("sent", peer.sent).arc("beat");
            }
        };
        let suspects = monitor.peers.values().any(|peer| peer.timeout.suspects || peer.accrual.suspects);
        let (role, hue) = if suspects { ("suspecting", Hue::Red) } else { ("trusting", Hue::Green) };
        let peers = || monitor.peers.iter().take(MAX_SHOWN);
        // What is left of its patience: until the first of the two detectors suspects the peer.
        let patience = |(&id, peer): (&NodeId, &Watched)| {
            let suspected = peer.timeout.suspects || peer.accrual.suspects;
            let until = peer.last + peer.timeout.after.min(peer.accrual.after);
            Cell::time_left(cast.name(id), if suspected { "missing" } else { "" }, peer.last, until)
        };
        let phi = |(&id, peer): (&NodeId, &Watched)| {
            Card::new(peer.phi).tag(cast.name(id)).firm(peer.accrual.suspects)
        };
        NodeSummary::new(role, Shape::Ringed, hue)
            .cells(peers().map(patience))
            .cells([Cell::row("φ", peers().map(phi))])
    }

    fn label(Msg::Heartbeat(number): &Msg, _: &Cast) -> MessageLabel {
        MessageLabel::new("heartbeat", format!("#{number}"), Hue::Teal)
    }

    /// Accuracy and completeness, of each detector.
    fn properties() -> Vec<Property<Self>> {
        const SOURCE: &str = "Chandra & Toueg 1996 §2";
        vec![
            Property::always(
                "accuracy-timeout",
                "The fixed timeout suspects nobody who is up",
                SOURCE,
                |global| judged(global, |peer| &peer.timeout, true),
            )
            .is("K20"),
            Property::always("accuracy-phi", "φ suspects nobody who is up", SOURCE, |global| {
                judged(global, |peer| &peer.accrual, true)
            })
            .is("K20"),
            Property::eventually(
                "completeness-timeout",
                "Whoever is down is suspected by the fixed timeout",
                SOURCE,
                |global| judged(global, |peer| &peer.timeout, false),
            )
            .is("K20"),
            Property::eventually("completeness-phi", "Whoever is down is suspected by φ", SOURCE, |global| {
                judged(global, |peer| &peer.accrual, false)
            })
            .is("K20"),
        ]
    }
}

/// Broken by those who are up and suspected, or by those who are neither.
fn judged(global: &GlobalState<'_, FailureDetector>, opinion: fn(&Watched) -> &Opinion, up: bool) -> Verdict {
    let id = global.cast.the("monitor");
    let (FailureDetector::Monitor(monitor), true) = (global.node)(id) else { return Ok(()) };
    let wrong =
        |&(&id, peer): &(&NodeId, &Watched)| (global.node)(id).1 == up && opinion(peer).suspects == up;
    let found: Vec<NodeId> = monitor.peers.iter().filter(wrong).map(|(&id, _)| id).collect();
    if found.is_empty() {
        return Ok(());
    }
    let (names, monitor) = (global.cast.names(&found).replace(' ', " and "), global.name(id));
    let why = if up {
        format!("{names} is up, and {monitor} takes it for dead")
    } else {
        format!("{names} is down, and {monitor} does not suspect it yet")
    };
    broken(why, &found)
}

/// Mean and standard deviation (of the window itself, not of what it is a sample of).
fn mean_and_deviation(window: impl ExactSizeIterator<Item = Span> + Clone) -> (Span, Span) {
    let count = window.len().max(1) as u128;
    let sum: u128 = window.clone().map(|span| u128::from(span.0)).sum();
    let squares: u128 = window.map(|span| u128::from(span.0).pow(2)).sum();
    // Count² times the variance, without a fraction.
    let spread = (count * squares).saturating_sub(sum * sum);
    let deviation = libm::sqrt(spread as f64) / count as f64;
    (Span((sum / count) as u64), Span(deviation as u64))
}

/// How likely it is that the next heartbeat comes even later than after `silence`.
fn later(silence: u64, mean: Span, deviation: Span, distribution: Distribution) -> f64 {
    let (silence, mean) = (silence as f64, mean.0.max(1) as f64);
    match distribution {
        Distribution::Normal => {
            let away = (silence - mean) / deviation.0.max(1) as f64;
            0.5 * libm::erfc(away / std::f64::consts::SQRT_2)
        }
        Distribution::Exponential => libm::exp(-silence / mean),
    }
}

/// After how much silence φ = −log₁₀ P(later) reaches `level`. Whether it has is then decided by time alone: this
/// is reckoned once, to the microsecond, through `libm`.
fn silence_at(level: u64, mean: Span, deviation: Span, distribution: Distribution) -> Span {
    let target = libm::pow(10.0, -(level as f64));
    // φ of 16 lies within 9 deviations, or 37 means.
    let mut high = mean.0.saturating_mul(64).saturating_add(deviation.0.saturating_mul(16)).saturating_add(1);
    let mut low = 0;
    while low < high {
        let middle = low + (high - low) / 2;
        if later(middle, mean, deviation, distribution) <= target {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    Span(high)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn millis(level: u64, distribution: Distribution) -> u64 {
        let span = silence_at(level, Span::secs(1), Span::millis(200), distribution);
        (span.0 + 500) / 1_000
    }

    /// T12.
    #[test]
    fn the_silence_at_which_phi_reaches_a_threshold_is_that_of_its_definition() {
        let at = |distribution| [1, 2, 3, 8].map(|level| millis(level, distribution));
        assert_eq!(at(Distribution::Normal), [1_256, 1_465, 1_618, 2_122]);
        // The last is 18 420.68, printed as 18 421.
        assert_eq!(at(Distribution::Exponential), [2_303, 4_605, 6_908, 18_421]);
    }

    /// T12: φ = 1, 2, 3, 8 is a chance of 10⁻¹, 10⁻², 10⁻³, 10⁻⁸ that the heartbeat is merely late.
    #[test]
    fn phi_is_the_number_of_zeros_of_the_chance_to_be_wrong() {
        for (level, chance) in [(1, 1e-1), (2, 1e-2), (3, 1e-3), (8, 1e-8)] {
            let silence = silence_at(level, Span::secs(1), Span::millis(200), Distribution::Normal);
            let found = later(silence.0, Span::secs(1), Span::millis(200), Distribution::Normal);
            assert!((found / chance - 1.0).abs() < 1e-3, "{level}: {found}");
        }
    }

    #[test]
    fn mean_and_deviation_are_those_of_the_window() {
        let window = [800, 1_200].map(Span::millis);
        assert_eq!(mean_and_deviation(window.into_iter()), (Span::secs(1), Span::millis(200)));
        assert_eq!(mean_and_deviation([Span::ZERO; 0].into_iter()), (Span::ZERO, Span::ZERO));
        let far = [Span(u64::MAX / 1_000_000); 3];
        assert_eq!(mean_and_deviation(far.into_iter()), (far[0], Span::ZERO));
    }

    #[test]
    fn extremes_end() {
        for span in [Span::ZERO, Span(1), Span(u64::MAX)] {
            for distribution in [Distribution::Normal, Distribution::Exponential] {
                silence_at(16, span, span, distribution);
            }
        }
    }
}
