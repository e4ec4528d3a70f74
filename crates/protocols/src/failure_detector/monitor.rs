//! The monitor, which runs both detectors on each peer's heartbeats.

use std::collections::VecDeque;

use faultline_model::{Annotation, RuleId, prelude::*};

use super::phi::{mean_and_deviation, time_to_phi};
use super::{
    CONFIGURE, Ctx, Knobs, Op, PHI_1, PHI_INCREASE, RECEIVE_HEARTBEAT, SUSPECT, TIMEOUT, TRUST_AGAIN, Timer,
};

/// φ is tracked up to this value or the threshold, whichever is higher.
const MIN_TRACKED_PHI: u64 = 8;

/// One detector's state for one peer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct DetectorState {
    pub suspects: bool,
    /// The time since the last heartbeat at which this detector suspects the peer.
    pub suspect_after: Duration,
    /// The number of suspicions that a later heartbeat proved false.
    pub mistakes: u64,
}

/// The monitor's state for one peer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct PeerState {
    /// The arrival time of the last heartbeat, on the monitor's clock.
    pub last_heartbeat: Time,
    pub heartbeats: u64,
    /// The mean of the inter-arrival times in the window.
    pub mean: Duration,
    /// The standard deviation of the inter-arrival times, raised to `min-deviation` if lower.
    pub deviation: Duration,
    /// The current φ, rounded down.
    pub phi: u64,
    pub timeout: DetectorState,
    /// The φ accrual detector.
    pub accrual: DetectorState,
    /// Recent inter-arrival times, oldest first.
    #[serde(skip)]
    pub window: VecDeque<Duration>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Monitor {
    pub timeout: Duration,
    pub threshold: u64,
    /// The number of inter-arrival times kept per peer.
    pub window: u64,
    pub peers: SortedMap<NodeId, PeerState>,
}

impl Monitor {
    pub(super) fn boot(cx: &mut Ctx<'_>) -> Monitor {
        let knobs = cx.params();
        let Knobs { timeout, threshold, window, interval, .. } = *knobs;
        let mut monitor = Monitor { timeout, threshold, window, peers: SortedMap::new() };
        for peer in cx.peers() {
            // Seed the window with a standard deviation of a fifth of the interval. Akka uses a quarter.
            let fifth = Duration(interval.0 / 5);
            let initial_window = [interval - fifth, interval + fifth];
            let state = PeerState {
                window: initial_window.into(),
                last_heartbeat: cx.monotonic_time(),
                ..PeerState::default()
            };
            monitor.peers.insert(peer, state);
            // Detection takes longest when a peer crashes right after sending a heartbeat.
            cx.annotate(Annotation::Monitors(peer, timeout + interval));
            monitor.reset_detectors(peer, cx);
        }
        monitor
    }

    pub(super) fn on_heartbeat(&mut self, from: NodeId, cx: &mut Ctx<'_>) {
        let capacity = self.window as usize;
        let Some(state) = self.peers.get_mut(&from) else {
            return;
        };
        state.window.push_back(cx.monotonic_time().since(state.last_heartbeat));
        let excess = state.window.len().saturating_sub(capacity);
        state.window.drain(..excess);
        state.last_heartbeat = cx.monotonic_time();
        state.heartbeats += 1;
        let was_suspected = state.timeout.suspects || state.accrual.suspects;
        if was_suspected {
            cx.measure("false alarms", 1);
        }
        if state.timeout.suspects {
            cx.annotate(Annotation::Trusts(from));
        }
        for detector in [&mut state.timeout, &mut state.accrual] {
            detector.mistakes += u64::from(detector.suspects);
            detector.suspects = false;
        }
        cx.because(if was_suspected { TRUST_AGAIN } else { RECEIVE_HEARTBEAT });
        self.reset_detectors(from, cx);
    }

    /// Recomputes the peer's statistics and resets its φ to zero.
    fn reset_detectors(&mut self, peer: NodeId, cx: &mut Ctx<'_>) {
        let Some(state) = self.peers.get_mut(&peer) else {
            return;
        };
        let (mean, deviation) = mean_and_deviation(state.window.iter().copied());
        state.mean = mean;
        state.deviation = deviation.max(cx.params().min_deviation);
        state.phi = 0;
        self.arm_timers(peer, cx);
    }

    /// Arms both detectors' timers from the peer's current statistics.
    fn arm_timers(&mut self, peer: NodeId, cx: &mut Ctx<'_>) {
        let (timeout, threshold) = (self.timeout, self.threshold);
        let Some(state) = self.peers.get_mut(&peer) else {
            return;
        };
        let time_to = |level| time_to_phi(level, state.mean, state.deviation, cx.params().distribution);
        let elapsed = cx.monotonic_time().since(state.last_heartbeat);
        let next_level = time_to(state.phi + 1);
        state.accrual.suspect_after = time_to(threshold);
        state.timeout.suspect_after = timeout;
        if !state.timeout.suspects {
            cx.set_timer(Timer::Timeout(peer), timeout - elapsed);
        }
        if state.phi < threshold.max(MIN_TRACKED_PHI) {
            cx.set_timer(Timer::Phi(peer), next_level - elapsed);
        }
    }

    pub(super) fn on_timeout(&mut self, peer: NodeId, cx: &mut Ctx<'_>) {
        cx.because(TIMEOUT);
        if let Some(state) = self.peers.get_mut(&peer) {
            state.timeout.suspects = true;
            cx.annotate(Annotation::Suspects(peer));
        }
    }

    pub(super) fn on_phi(&mut self, peer: NodeId, cx: &mut Ctx<'_>) {
        let Some(state) = self.peers.get_mut(&peer) else {
            return;
        };
        state.phi += 1;
        let reached = state.phi >= self.threshold && !state.accrual.suspects;
        state.accrual.suspects |= reached;
        cx.because(match state.phi {
            _ if reached => SUSPECT,
            1..=8 => RuleId(PHI_1.0 + state.phi as u8 - 1),
            _ => PHI_INCREASE,
        });
        self.arm_timers(peer, cx);
    }

    /// Applies a new setting. Existing suspicions last until the next heartbeat.
    pub(super) fn configure(&mut self, op: &Op, cx: &mut Ctx<'_>) {
        cx.because(CONFIGURE);
        match *op {
            Op::Timeout(duration) => self.timeout = duration,
            Op::Threshold(phi) => self.threshold = phi,
            Op::Window(count) => self.window = count,
            Op::Beat => unreachable!("only peers send heartbeats"),
        }
        let peers: Vec<NodeId> = self.peers.keys().copied().collect();
        for peer in peers {
            self.arm_timers(peer, cx);
        }
    }
}
