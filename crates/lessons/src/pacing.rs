//! Playback pacing: maps virtual time to screen time.
//!
//! A 5 ms message has to stay on screen long enough to be read, while an idle hour must pass in a moment. A
//! run is therefore split into segments, each displayed for as long as a learner needs to follow it. The
//! segments depend only on the run and the lesson's labels, so pacing is deterministic.

use faultline_i18n::tr;
use faultline_model::{Duration, Time};
use faultline_sim::{InFlightMessage, Lookahead, Timeline, WorldView};

use crate::{Dial, Labels, Step};

/// The screen time for a message to travel from sender to receiver.
const MESSAGE_MS: f64 = 1_600.0;
/// The screen time for an interval in which only timers are running.
const TIMERS_MS: f64 = 1_400.0;
/// The screen time for an interval with no visible activity.
const IDLE_MS: f64 = 450.0;
/// The shortest idle interval that is reported as skipped.
const MIN_REPORTED_SKIP: Duration = Duration::millis(100);
/// The target range for the screen time from the start of a run to its outcome.
const MAX_RUN_MS: f64 = 11_000.0;
const MIN_RUN_MS: f64 = 4_200.0;
/// The limit for a dial's run, which the learner watches once per value.
const MAX_DIAL_RUN_MS: f64 = 4_200.0;
/// The limit for each run in a sequence.
const MAX_SEQUENCE_RUN_MS: f64 = 5_500.0;
/// The length of a segment during constant-speed playback.
const STREAMING_SEGMENT_MS: f64 = 100.0;
/// The maximum number of events to simulate when looking ahead.
const MAX_LOOKAHEAD_EVENTS: u32 = 600;

/// The context in which a run is played, which determines its time limit.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum PlaybackMode {
    /// The step's only run.
    Single,
    /// The first run in a sequence.
    FirstOfSeveral,
    /// A later run in a sequence. It starts from the previous run's time scale, so that faster runs look
    /// faster.
    FollowUp(f64),
    /// The run for a dial value, kept short so that the learner can try several.
    Dial,
}

impl PlaybackMode {
    /// Returns the mode for a step's first run.
    pub fn for_step(step: &Step) -> PlaybackMode {
        if step.follow_ups.is_empty() { PlaybackMode::Single } else { PlaybackMode::FirstOfSeveral }
    }

    /// Returns the mode for a dial's runs. Values chosen with buttons get more time.
    pub fn for_dial(dial: &Dial) -> PlaybackMode {
        if dial.buttons { PlaybackMode::FirstOfSeveral } else { PlaybackMode::Dial }
    }
}

/// An interval of virtual time that is played at a constant speed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Segment {
    pub from: Time,
    pub until: Time,
    /// The screen time, in milliseconds.
    pub screen_ms: f64,
    /// The idle time that the segment skips, if it is long enough to mention.
    pub skipped: Option<Duration>,
}

/// The playback pacing for one run.
#[derive(Clone, Debug, PartialEq)]
pub struct Pacing {
    pub labels: Labels,
    /// The factor applied to each segment's screen time.
    pub time_scale: f64,
}

impl Default for Pacing {
    fn default() -> Pacing {
        Pacing { labels: Labels::default(), time_scale: 1.0 }
    }
}

impl Pacing {
    /// Computes the pacing for playing from the timeline's cursor to position `outcome`.
    pub fn new(mode: PlaybackMode, timeline: &Timeline, outcome: Option<u32>, labels: &Labels) -> Pacing {
        let Some(outcome) = outcome.filter(|_| !labels.is_streaming()) else {
            return Pacing { labels: labels.clone(), ..Pacing::default() };
        };
        let mut pacing = match mode {
            PlaybackMode::FollowUp(time_scale) => Pacing { labels: labels.clone(), time_scale },
            _ => Pacing::fit(timeline, outcome, labels),
        };
        let max_ms = match mode {
            PlaybackMode::Single => return pacing,
            PlaybackMode::FirstOfSeveral | PlaybackMode::FollowUp(_) => MAX_SEQUENCE_RUN_MS,
            PlaybackMode::Dial => MAX_DIAL_RUN_MS,
        };
        pacing.time_scale *= (max_ms / pacing.duration_ms(timeline, outcome).max(1.0)).min(1.0);
        pacing
    }

    /// Scales the screen time up to `outcome` toward the target range, at most doubling it.
    fn fit(timeline: &Timeline, outcome: u32, labels: &Labels) -> Pacing {
        let unscaled = Pacing { labels: labels.clone(), time_scale: 1.0 };
        let ms = unscaled.duration_ms(timeline, outcome);
        let time_scale = if ms > MAX_RUN_MS {
            MAX_RUN_MS / ms
        } else if ms > 0.0 {
            (MIN_RUN_MS / ms).clamp(1.0, 2.0)
        } else {
            1.0
        };
        Pacing { time_scale, ..unscaled }
    }

    /// Returns the screen time from the cursor to position `outcome`, in milliseconds. Extrapolates for long
    /// runs.
    pub fn duration_ms(&self, timeline: &Timeline, outcome: u32) -> f64 {
        let (from, mut lookahead, mut ms) = (timeline.cursor(), Lookahead::new(timeline), 0.0);
        if let Some(per_second) = self.labels.per_second {
            let end = outcome.checked_sub(1).and_then(|last| timeline.events().get(last as usize));
            let virtual_us = end.map_or(0, |event| event.at.since(lookahead.world().now()).0);
            return virtual_us as f64 * 1e3 / per_second.0.max(1) as f64;
        }
        while lookahead.world().event_count() < outcome {
            let simulated = lookahead.world().event_count() - from;
            if simulated > MAX_LOOKAHEAD_EVENTS {
                return ms * f64::from(outcome - from) / f64::from(simulated);
            }
            let Some(segment) = self.next_segment(&lookahead) else { break };
            ms += segment.screen_ms;
            while lookahead.world().event_count() < outcome
                && lookahead.next_due().is_some_and(|due| due <= segment.until)
            {
                lookahead.step();
            }
        }
        ms
    }

    /// Returns the segment that starts at the current state, or `None` if no visible change is coming.
    pub fn next_segment(&self, current: &Lookahead<'_>) -> Option<Segment> {
        let from = current.world().now();
        if let Some(per_second) = self.labels.per_second {
            let until = from + Duration((per_second.0 as f64 * STREAMING_SEGMENT_MS / 1e3) as u64);
            return Some(Segment { from, until, screen_ms: STREAMING_SEGMENT_MS, skipped: None });
        }
        let (mut lookahead, view) = (current.fork(), current.world().view());
        let due = lookahead.next_due()?;
        if let Some(latency_us) = self.min_latency_us(&view) {
            let screen_ms = due.since(from).0 as f64 / latency_us * MESSAGE_MS * self.time_scale;
            return Some(Segment { from, until: due, screen_ms, skipped: None });
        }
        let initial = self.visible_state(view);
        for _ in 0..MAX_LOOKAHEAD_EVENTS {
            lookahead.step()?;
            let view = lookahead.world().view();
            let until = view.time;
            if self.min_latency_us(&view).is_some() || self.visible_state(view) != initial {
                let has_timers = initial.nodes.iter().any(|node| node.timer_arc.is_some());
                let gap = until.since(from);
                let ms = match (gap.0, has_timers) {
                    (0, _) => 0.0,
                    (_, true) => TIMERS_MS,
                    (_, false) => IDLE_MS,
                };
                return Some(Segment {
                    from,
                    until,
                    screen_ms: ms * self.time_scale,
                    skipped: Some(gap).filter(|gap| *gap >= MIN_REPORTED_SKIP),
                });
            }
        }
        None
    }

    /// Returns the latency of the fastest visible in-flight message, in microseconds.
    fn min_latency_us(&self, view: &WorldView) -> Option<f64> {
        let latency_us = |message: &InFlightMessage| {
            let departure = message.queued_until.unwrap_or(message.sent_at);
            (message.due.since(departure).0 as f64).max(1.0)
        };
        let moving = view.in_flight.iter().filter(|message| !message.held && self.labels.is_visible(message));
        moving.map(latency_us).reduce(f64::min)
    }

    /// Reduces a view to the visible state of its nodes and links.
    fn visible_state(&self, mut view: WorldView) -> WorldView {
        self.labels.apply(&mut view);
        for node in &mut view.nodes {
            node.timers.clear();
            node.pending_writes = 0;
            // A drifting clock's offset changes at every event, which doesn't count as a visible change.
            if node.drift != 0 || node.slewing_until.is_some() {
                node.offset = 0;
            }
        }
        WorldView { nodes: view.nodes, links: view.links, ..WorldView::default() }
    }
}

/// Formats a duration approximately, such as "a minute" or "2 hours".
pub fn format_approximate(duration: Duration) -> String {
    let seconds = duration.0 as f64 / 1e6;
    let unit = [86_400, 3_600, 60].into_iter().find(|&unit| seconds > 0.9 * f64::from(unit)).unwrap_or(1);
    let count = seconds / f64::from(unit);
    match (unit, count < 1.5) {
        (86_400, true) => tr!("a day").to_owned(),
        (86_400, false) => tr!("{count:.0} days", count = count),
        (3_600, true) => tr!("an hour").to_owned(),
        (3_600, false) => tr!("{count:.0} hours", count = count),
        (60, true) => tr!("a minute").to_owned(),
        (60, false) => tr!("{count:.0} minutes", count = count),
        (_, true) => tr!("a second").to_owned(),
        (_, false) => tr!("{count:.0} seconds", count = count),
    }
}

/// Returns the time needed to read a note, in milliseconds.
pub fn reading_ms(text: &str) -> f64 {
    if text.is_empty() { 0.0 } else { 400.0 + 230.0 * text.split_whitespace().count() as f64 }
}

#[cfg(test)]
mod tests;
