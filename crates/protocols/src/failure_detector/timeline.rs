//! The monitor's view over time: each peer's heartbeats, and the silences between them.

use std::collections::VecDeque;

use faultline_model::{Bar, Lane, Lanes, Suspicion, SuspicionCurve, format, prelude::*};

use super::phi::probability_later;
use super::{FailureDetector, Monitor, PeerState};

/// The maximum number of peers shown in the monitor's summary.
pub(super) const MAX_DISPLAYED_PEERS: usize = 3;
/// The figure starts over after this many heartbeat intervals.
const INTERVALS_PER_PAGE: u64 = 20;
const MAX_SILENCES: usize = 2 * INTERVALS_PER_PAGE as usize;

/// The time between two heartbeats, on the monitor's clock.
#[derive(Clone, Copy, Debug)]
pub(super) struct Silence {
    start: Time,
    /// The time at which the first detector suspected the peer, if either did.
    pub suspected: Option<Time>,
    /// The arrival of the next heartbeat, or `None` if the monitor is still waiting.
    end: Option<Time>,
}

/// Each peer's latest silences, oldest first. The last one is still going on.
#[derive(Clone, Debug, Default)]
pub struct Silences(SortedMap<NodeId, VecDeque<Silence>>);

impl Silences {
    pub(super) fn update(&mut self, monitor: &Monitor, step: &Transition<'_, FailureDetector>) {
        for (&id, peer) in &monitor.peers {
            let silences = self.0.entry(id).or_default();
            if let Some(silence) = silences.pop_back()
                && matches!(*step.trigger, Trigger::Message(from, _) if from == id)
            {
                silences.push_back(Silence { end: Some(step.now), ..silence });
                silences.drain(..silences.len().saturating_sub(MAX_SILENCES));
            }
            silences.push_back(current_silence(peer));
        }
    }
}

/// Returns the length of silence after which the first of the two detectors suspects the peer.
pub(super) fn effective_timeout(peer: &PeerState) -> Duration {
    peer.timeout.suspect_after.min(peer.accrual.suspect_after)
}

pub(super) fn current_silence(peer: &PeerState) -> Silence {
    let is_suspected = peer.timeout.suspects || peer.accrual.suspects;
    let start = peer.last_heartbeat;
    Silence { start, suspected: is_suspected.then(|| start + effective_timeout(peer)), end: None }
}

pub(super) fn find_monitor<'a>(global: &GlobalState<'a, FailureDetector>) -> Option<(NodeId, &'a Monitor)> {
    let id = global.cast.node_with_role("monitor");
    let (FailureDetector::Monitor(monitor), _) = (global.node)(id) else { return None };
    Some((id, monitor))
}

/// Returns one lane per peer, with a pin at the time when the monitor will suspect it.
pub(super) fn lanes(global: &GlobalState<'_, FailureDetector>) -> Option<Lanes> {
    let (id, monitor) = find_monitor(global)?;
    let (interval, position) = (global.params.interval.0, |time| global.true_time(id, time));
    let page_start = global.now.0 - global.now.0 % (interval * INTERVALS_PER_PAGE);
    let style = |hue, solid| Card::default().hue(hue).solid(solid);
    let heartbeat = style(Hue::Teal, true);
    let silent = style(Hue::Gray, false);
    let overdue = Card::new("×").hue(Hue::Amber);
    let alarm = |hue| Card::new(tr!("alarm")).hue(hue).solid(true);
    let (detected, mistaken) = (alarm(Hue::Violet), alarm(Hue::Red));

    let lane = |(&node, peer): (&NodeId, &PeerState)| {
        let mut bars = vec![];
        for silence in &global.display(id).0[&node] {
            let (start, end) = (position(silence.start), silence.end.map(position));
            if end.is_some_and(|end| end <= page_start) {
                continue;
            }
            let suspected = silence.suspected.map(|time| position(time).min(end.unwrap_or(global.now.0)));
            let silent_until = suspected.or(end);
            // A heartbeat is an instant, so it borrows some width from the silence after it.
            let mut gap = Bar { start, end: silent_until, card: silent.clone() };
            // The first silence starts when the monitor boots, not at a heartbeat.
            if silence.start != Time::ZERO {
                gap.start = (start + interval / 2).min(silent_until.unwrap_or(u64::MAX));
                bars.push(Bar { start, end: Some(gap.start), card: heartbeat.clone() });
            }
            // Each heartbeat that is more than a third of an interval late gets a cross.
            let due_times = (1..=INTERVALS_PER_PAGE).map(|count| start + count * interval);
            for due in due_times.take_while(|due| due + interval / 3 < silent_until.unwrap_or(global.now.0)) {
                bars.push(Bar { end: Some(due), ..gap });
                gap = Bar { start: due, end: silent_until, card: overdue.clone() };
            }
            // The ordinary gap between two heartbeats is left blank.
            if end.is_none() || suspected.is_some() || gap.card == overdue {
                bars.push(gap);
            }
            if let Some(start) = suspected {
                let card = if end.is_some() || global.is_up(node) { &mistaken } else { &detected };
                bars.push(Bar { start, end, card: card.clone() });
            }
        }
        let timeout = effective_timeout(peer);
        let pin = Card::new(tr!("timeout: {duration}", duration = format::short_seconds(timeout.0)));
        let pins = vec![(position(peer.last_heartbeat + timeout), pin)];
        Lane { node: Some(node), bars, pins, ..Lane::default() }
    };
    let lanes = monitor.peers.iter().map(lane).collect();
    let key = [
        (heartbeat, tr!("heartbeat received")),
        (detected, tr!("crash detected")),
        (mistaken, tr!("wrongly suspected")),
        (overdue, tr!("overdue")),
    ];
    let key = key.into_iter().map(|(card, text)| Card { text: text.to_owned(), ..card }).collect();
    Some(Lanes { start: page_start, lanes, key, ..Lanes::default() })
}

/// Returns the curve that each peer's φ follows during the current silence.
pub(super) fn suspicion(global: &GlobalState<'_, FailureDetector>) -> Option<Suspicion> {
    const HUES: [Hue; MAX_DISPLAYED_PEERS] = [Hue::Blue, Hue::Green, Hue::Pink];
    const MAX_GAPS: usize = 5;
    const SEGMENTS: u64 = 48;
    let (id, monitor) = find_monitor(global)?;
    let curve = |((&node, peer), hue): ((&NodeId, &PeerState), Hue)| {
        let timeout = peer.accrual.suspect_after;
        let level = |segment| {
            let silence = timeout.0 * segment / SEGMENTS;
            let probability =
                probability_later(silence, peer.mean, peer.deviation, global.params.distribution);
            (-100.0 * libm::log10(probability)) as u16
        };
        SuspicionCurve {
            node,
            name: global.name(node).to_owned(),
            hue,
            last_heartbeat: Time(global.true_time(id, peer.last_heartbeat)),
            timeout,
            levels: (0..=SEGMENTS).map(level).collect(),
            gaps: peer.window.iter().skip(peer.window.len().saturating_sub(MAX_GAPS)).copied().collect(),
        }
    };
    Some(Suspicion {
        threshold: monitor.threshold,
        curves: monitor.peers.iter().zip(HUES).map(curve).collect(),
    })
}
