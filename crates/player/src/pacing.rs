//! Playback pacing: maps virtual time to screen time.
//!
//! A 5 ms message has to stay on screen long enough to be read, while an idle hour must pass in a moment. A
//! run is therefore split into segments, each displayed for as long as a learner needs to follow it. The
//! segments depend only on the run and the lesson's labels, so pacing is deterministic.
//!
//! Scripted deliveries and faults take no virtual time at all. Each gets a *beat*: a segment in which the
//! virtual clock stands still.

use std::sync::Arc;

use faultline_course::Labels;
use faultline_i18n::tr;
use faultline_model::{Duration, MsgId, Time};
use faultline_sim::{
    Action, AnyWorld, EventKind, InFlightMessage, Intervention, LinkView, Lookahead, Loss, NodeView, Timeline,
};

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
/// The limit for a slider's run, which the learner watches once per value.
const MAX_SLIDER_RUN_MS: f64 = 4_200.0;
/// The largest factor by which a short run is slowed down. A message then takes 2 s.
const MAX_TIME_SCALE: f64 = 1.25;
/// The beat in which a message that was just sent rests on its link.
const SENT_MS: f64 = 550.0;
/// The beat in which a message that is delivered ahead of schedule travels to its receiver.
const ARRIVAL_MS: f64 = 900.0;
/// The beat that follows a fault, and that precedes the drop of a message that was just sent.
const FAULT_MS: f64 = 800.0;
/// The length of a segment during constant-speed playback.
const STREAMING_SEGMENT_MS: f64 = 100.0;
/// The most screen time for which a playground stands still. Longer quiet stretches are played faster.
const MAX_QUIET_MS: f64 = 2_500.0;
/// The maximum number of invisible events in one quiet stretch of a playground.
const MAX_QUIET_EVENTS: u32 = 32;
/// The number of messages in flight above which a segment spans several events. A segment takes at least one
/// frame, so with one for each event, a large cluster would crawl.
const MAX_FOLLOWED_MESSAGES: usize = 80;
/// The shortest segment while more than [`MAX_FOLLOWED_MESSAGES`] are in flight.
const BUSY_SEGMENT_MS: f64 = 250.0;
/// The largest factor by which a playground slows down for a message that can be caught.
const MAX_CATCHING_FACTOR: f64 = 2.0;
/// The screen time for which slow motion lasts.
const SLOW_MOTION_MS: f64 = 4_500.0;
/// The last part of that time, in which playback returns to its normal speed.
const SPEED_UP_MS: f64 = 1_000.0;
/// The maximum number of events to simulate when looking ahead.
const MAX_LOOKAHEAD_EVENTS: u32 = 600;

/// The context in which a run is played, which determines its time limit.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum PlaybackMode {
    /// A run that the learner watches once.
    Single,
    /// The run for a slider's value, kept short so that the learner can try several.
    Slider,
}

/// An interval of virtual time that is played at a constant speed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Segment {
    pub from: Time,
    pub until: Time,
    /// The screen time, in milliseconds.
    pub screen_ms: f64,
    /// The idle time that the segment skips, if it is long enough to mention.
    pub skipped: Option<Duration>,
    /// The cursor position at which to stop, even if more events are due by `until`.
    pub limit: Option<u32>,
    /// The messages that are delivered ahead of schedule at the end of the segment.
    pub arriving: Vec<MsgId>,
}

/// One animation frame's worth of playback.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Advance {
    /// The virtual time to display, in microseconds. The events that are due by then should run.
    pub time_us: f64,
    /// The cursor position at which to stop, even if more events are due.
    pub limit: Option<u32>,
    /// Whether this frame completes a segment. With reduced motion, the other frames can be left out.
    pub is_last: bool,
    /// The idle time that a segment starting with this frame skips.
    pub skipped: Option<Duration>,
}

/// The part of a run that the learner has seen.
#[derive(Clone, Copy, Debug, Default)]
struct Position {
    /// The virtual time reached, which may be later than the last event.
    time: Time,
    /// The last cursor position that stayed on screen, or `None` before the first segment.
    seen: Option<u32>,
}

impl Position {
    fn pass(&mut self, segment: &Segment, cursor: u32) {
        self.time = segment.until;
        if segment.screen_ms > 0.0 || self.seen.is_none() {
            self.seen = Some(cursor);
        }
    }
}

/// The clock of guided playback, which turns elapsed screen time into virtual time.
#[derive(Clone, Debug, Default)]
pub struct Playhead {
    position: Position,
    segment: Option<Segment>,
    /// The screen time spent in `segment`.
    elapsed_ms: f64,
    /// The number of interventions when `segment` began. A new one invalidates it.
    intervention_count: usize,
    slow_motion: SlowMotion,
}

/// The slower playback after a move in a playground, which leaves time for the next one.
#[derive(Clone, Copy, Debug, Default)]
struct SlowMotion {
    factor: f64,
    remaining_ms: f64,
}

impl SlowMotion {
    /// Lets `delta_ms` of screen time pass, and returns what it's worth at the normal speed.
    fn pass(&mut self, delta_ms: f64) -> f64 {
        let strength = (self.remaining_ms / SPEED_UP_MS).min(1.0);
        self.remaining_ms = (self.remaining_ms - delta_ms).max(0.0);
        delta_ms / (1.0 + (self.factor - 1.0) * strength)
    }
}

impl Playhead {
    /// Moves forward by `delta_ms` of screen time, but not beyond the end of a segment. Returns `None` if no
    /// visible change is coming.
    pub fn tick(&mut self, pacing: &Pacing, timeline: &Timeline, delta_ms: f64) -> Option<Advance> {
        let intervention_count = timeline.interventions().len();
        if std::mem::replace(&mut self.intervention_count, intervention_count) != intervention_count {
            self.interrupt();
        }
        let is_first = self.segment.is_none();
        if is_first {
            let mut segment = pacing.segment(timeline, &Lookahead::new(timeline), self.position)?;
            if !self.is_slowed() {
                segment.screen_ms *= pacing.catching_factor(timeline.world());
            }
            self.position.pass(&segment, timeline.cursor());
            (self.segment, self.elapsed_ms) = (Some(segment), 0.0);
        }
        let segment = self.segment.as_ref()?;
        self.elapsed_ms += self.slow_motion.pass(delta_ms);
        let is_last = self.elapsed_ms >= segment.screen_ms;
        let fraction = if is_last { 1.0 } else { self.elapsed_ms / segment.screen_ms };
        let is_waiting = segment.from == segment.until && !is_last;
        let advance = Advance {
            time_us: segment.from.0 as f64 + segment.until.since(segment.from).0 as f64 * fraction,
            limit: if is_waiting { Some(timeline.cursor()) } else { segment.limit },
            is_last,
            skipped: segment.skipped.filter(|_| is_first),
        };
        if is_last {
            self.segment = None;
        }
        Some(advance)
    }

    /// Plays `factor` times slower for the next few seconds. Factors below 2 have no effect.
    pub fn slow_down(&mut self, factor: u8) {
        if factor > 1 {
            self.slow_motion = SlowMotion { factor: factor.into(), remaining_ms: SLOW_MOTION_MS };
        }
    }

    /// Returns `true` while [`Playhead::slow_down`] is in effect.
    pub fn is_slowed(&self) -> bool {
        self.slow_motion.remaining_ms > 0.0
    }

    /// Abandons the current segment, so that the next one starts from the time of the last event.
    pub fn interrupt(&mut self) {
        (self.segment, self.position.time) = (None, Time::ZERO);
    }

    /// Returns the messages that are on their way to an early delivery.
    pub fn arriving(&self) -> &[MsgId] {
        self.segment.as_ref().map_or(&[], |segment| &segment.arriving)
    }

    /// Returns `true` if playback is headed for a virtual time after `now`.
    pub fn is_past(&self, now: Time) -> bool {
        self.position.time > now
    }

    /// Returns the screen time left in the current segment, in milliseconds.
    pub fn remaining_ms(&self) -> f64 {
        self.segment.as_ref().map_or(0.0, |segment| segment.screen_ms - self.elapsed_ms)
    }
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
        let mut pacing = Pacing { labels: labels.clone(), time_scale: 1.0 };
        let ms = pacing.duration_ms(timeline, outcome).max(1.0);
        let fitted = (MIN_RUN_MS / ms).clamp(1.0, MAX_TIME_SCALE);
        let max_ms = match mode {
            PlaybackMode::Single => MAX_RUN_MS,
            PlaybackMode::Slider => MAX_SLIDER_RUN_MS,
        };
        pacing.time_scale = fitted.min(max_ms / ms);
        pacing
    }

    /// Speeds playback up, if necessary, so that it reaches position `outcome` within `max_ms`. No run is
    /// shortened below the minimum of the target range.
    pub fn limit_to(&mut self, max_ms: f64, timeline: &Timeline, outcome: u32) {
        self.time_scale *= (max_ms.max(MIN_RUN_MS) / self.duration_ms(timeline, outcome).max(1.0)).min(1.0);
    }

    /// Returns the screen time from the cursor to position `outcome`, in milliseconds. Extrapolates for long
    /// runs.
    pub fn duration_ms(&self, timeline: &Timeline, outcome: u32) -> f64 {
        let (from, mut lookahead, mut ms) = (timeline.cursor(), Lookahead::new(timeline), 0.0);
        if let Some(per_second) = self.labels.per_second {
            let end = timeline.event(outcome);
            let virtual_us = end.map_or(0, |event| event.at.since(lookahead.world().now()).0);
            return virtual_us as f64 * 1e3 / per_second.0.max(1) as f64;
        }
        let mut position = Position::default();
        while lookahead.world().event_count() < outcome {
            let cursor = lookahead.world().event_count();
            if cursor - from > MAX_LOOKAHEAD_EVENTS {
                return ms * f64::from(outcome - from) / f64::from(cursor - from);
            }
            let Some(segment) = self.segment(timeline, &lookahead, position) else { break };
            ms += segment.screen_ms;
            position.pass(&segment, cursor);
            while lookahead.world().event_count() < segment.limit.map_or(outcome, |limit| limit.min(outcome))
                && lookahead.next_due().is_some_and(|due| due <= segment.until)
            {
                lookahead.step();
            }
        }
        ms
    }

    /// Returns the segment that starts at `current`, or `None` if no visible change is coming.
    fn segment(&self, timeline: &Timeline, current: &Lookahead<'_>, position: Position) -> Option<Segment> {
        let (mut lookahead, cursor) = (current.fork(), current.world().event_count());
        let due = lookahead.next_due();
        let from = due.map_or(position.time, |due| due.min(position.time)).max(current.world().now());
        if let Some(per_second) = self.labels.per_second {
            let ms_per_us = 1e3 / per_second.0.max(1) as f64;
            let until = from + Duration((per_second.0 as f64 * STREAMING_SEGMENT_MS / 1e3) as u64);
            let until = self.end_of_quiet(lookahead).map_or(until, |end| end.max(until));
            let screen_ms = (until.since(from).0 as f64 * ms_per_us).min(MAX_QUIET_MS);
            return Some(Segment {
                from,
                until,
                screen_ms: screen_ms.max(STREAMING_SEGMENT_MS),
                ..Segment::default()
            });
        }
        let in_flight = current.world().in_flight();
        if let Some(beat) = self.beat(timeline, &in_flight, cursor, from, position.seen.unwrap_or(cursor)) {
            return Some(beat);
        }
        let barrier = upcoming(timeline, cursor).iter().find(|next| needs_beat(timeline, next));
        let timed = |until: Time, ms: f64| Segment {
            from,
            until,
            screen_ms: ms * self.time_scale,
            limit: barrier.map(|barrier| barrier.after),
            ..Segment::default()
        };
        let due = due?;
        if let Some(latency_us) = self.min_latency_us(&in_flight) {
            let mut until = due;
            if in_flight.len() > MAX_FOLLOWED_MESSAGES {
                let end = from + Duration((latency_us * BUSY_SEGMENT_MS / MESSAGE_MS) as u64);
                until = barrier.map_or(end, |barrier| end.min(barrier.at)).max(due);
            }
            return Some(timed(until, until.since(from).0 as f64 / latency_us * MESSAGE_MS));
        }
        let initial = self.visible_state(current.world());
        let idle = |until: Time| {
            let has_timers = initial.0.iter().any(|node| node.timer_arc.is_some());
            let gap = until.since(from);
            let ms = match (gap.0, has_timers) {
                (0, _) => 0.0,
                (_, true) => TIMERS_MS,
                (_, false) => IDLE_MS,
            };
            Segment { skipped: Some(gap).filter(|gap| *gap >= MIN_REPORTED_SKIP), ..timed(until, ms) }
        };
        for _ in 0..MAX_LOOKAHEAD_EVENTS {
            if let Some(barrier) = barrier.filter(|barrier| barrier.after == lookahead.world().event_count())
            {
                return Some(idle(barrier.at));
            }
            lookahead.step()?;
            let world = lookahead.world();
            if self.has_motion(world) || self.visible_state(world) != initial {
                return Some(idle(world.now()));
            }
        }
        None
    }

    /// Returns the factor on the screen time that gives the learner a fair chance to catch the fastest message.
    fn catching_factor(&self, world: &dyn AnyWorld) -> f64 {
        let Some(per_second) = self.labels.per_second.filter(|_| self.labels.slows_for_catches) else {
            return 1.0;
        };
        let flight_ms = self.min_latency_us(&world.in_flight()).map(|us| us * 1e3 / per_second.0 as f64);
        flight_ms.map_or(1.0, |ms| (MESSAGE_MS / ms).clamp(1.0, MAX_CATCHING_FACTOR))
    }

    /// Returns the time at which a playground next changes visibly, if nothing is moving until then.
    fn end_of_quiet(&self, mut lookahead: Lookahead<'_>) -> Option<Time> {
        let is_quiet = self.labels.skips_quiet_time && !self.has_motion(lookahead.world());
        let initial = is_quiet.then(|| self.visible_state(lookahead.world()))?;
        for _ in 0..MAX_QUIET_EVENTS {
            lookahead.step()?;
            if self.has_motion(lookahead.world()) || self.visible_state(lookahead.world()) != initial {
                break;
            }
        }
        Some(lookahead.world().now())
    }

    /// Returns the beat before or after an intervention at time `now`, if one is due. The learner has seen
    /// the run up to cursor position `seen`.
    fn beat(
        &self,
        timeline: &Timeline,
        in_flight: &[InFlightMessage],
        cursor: u32,
        now: Time,
        seen: u32,
    ) -> Option<Segment> {
        let beat = |ms: f64, limit: u32| Segment {
            from: now,
            until: now,
            screen_ms: ms * self.time_scale,
            limit: Some(limit),
            ..Segment::default()
        };
        let upcoming = upcoming(timeline, cursor);
        let next = upcoming.first().filter(|next| next.after == cursor && next.at <= now);
        let kind_at = |index: u32| timeline.event(index + 1).map(|event| event.kind);
        let last_kind = cursor.checked_sub(1).and_then(kind_at);
        // Faults of one kind in a row, such as cutting a link in both directions, share a beat.
        let needs_showing = seen < cursor && (next.is_none() || kind_at(cursor) != last_kind);
        if needs_showing && last_kind.is_some_and(is_visible_fault) {
            return Some(beat(FAULT_MS, cursor));
        }
        let next = next.filter(|next| needs_beat(timeline, next))?;
        let (Action::Deliver(id) | Action::Drop(id)) = next.action else {
            return Some(if needs_showing { beat(SENT_MS, cursor) } else { beat(0.0, cursor + 1) });
        };
        let find = |id: MsgId| in_flight.iter().find(|message| message.msg_id == id);
        let Some(first) = find(id).filter(|message| self.labels.is_visible(message)) else {
            return Some(beat(0.0, cursor + 1));
        };
        if matches!(next.action, Action::Drop(_)) {
            return Some(if first.cause > seen { beat(FAULT_MS, cursor) } else { beat(0.0, cursor + 1) });
        }
        if first.cause > seen {
            return Some(beat(SENT_MS, cursor));
        }
        // A broadcast arrives in one beat, and so do its replies. Otherwise, the order is the point.
        let is_sibling = |other: &InFlightMessage| {
            let shares_end = if first.reply { other.to == first.to } else { other.from == first.from };
            other.kind == first.kind && shares_end && (&other.from, &other.to) != (&first.from, &first.to)
        };
        let (mut arriving, mut limit) = (vec![id], cursor + 1);
        for (after, later) in (cursor + 1..).zip(&upcoming[1..]) {
            match later.action {
                _ if later.after != after || later.at > now => break,
                Action::Deliver(id) if find(id).is_some_and(is_sibling) => {
                    arriving.push(id);
                    limit = after + 1;
                }
                Action::Sync(_) | Action::ProcessNext(_) => {}
                _ => break,
            }
        }
        Some(Segment { arriving, ..beat(ARRIVAL_MS, limit) })
    }

    /// Returns the latency of the fastest visible in-flight message, in microseconds.
    fn min_latency_us(&self, in_flight: &[InFlightMessage]) -> Option<f64> {
        let latency_us = |message: &InFlightMessage| {
            let departure = message.queued_until.unwrap_or(message.sent_at);
            (message.due.since(departure).0 as f64).max(1.0)
        };
        let moving = in_flight.iter().filter(|message| !message.held && self.labels.is_visible(message));
        moving.map(latency_us).reduce(f64::min)
    }

    fn has_motion(&self, world: &dyn AnyWorld) -> bool {
        self.min_latency_us(&world.in_flight()).is_some()
    }

    /// Returns the visible state of the nodes and links.
    fn visible_state(&self, world: &dyn AnyWorld) -> (Vec<NodeView>, Arc<[LinkView]>) {
        let mut view = world.stage_view();
        self.labels.apply(&mut view);
        for node in &mut view.nodes {
            node.timers.clear();
            node.pending_writes = 0;
            // A drifting clock's offset changes at every event, which doesn't count as a visible change.
            if node.drift != 0 || node.slewing_until.is_some() {
                node.offset = 0;
            }
        }
        (view.nodes, view.links)
    }
}

/// Returns the recorded interventions from cursor position `cursor` on.
fn upcoming(timeline: &Timeline, cursor: u32) -> &[Intervention] {
    let all = timeline.interventions();
    &all[all.partition_point(|intervention| intervention.after < cursor)..]
}

fn needs_beat(timeline: &Timeline, intervention: &Intervention) -> bool {
    matches!(intervention.action, Action::Deliver(_))
        || timeline.event(intervention.after + 1).is_some_and(|event| is_visible_fault(event.kind))
}

/// Returns `true` for the faults and repairs that change the picture.
fn is_visible_fault(kind: EventKind) -> bool {
    matches!(
        kind,
        EventKind::Lost(Loss::Dropped)
            | EventKind::Crashed
            | EventKind::Killed
            | EventKind::Restarted
            | EventKind::RestartedEmpty
            | EventKind::Paused
            | EventKind::Resumed
            | EventKind::Cut
            | EventKind::Healed
            | EventKind::Partitioned
            | EventKind::HealedAll
    )
}

/// Formats a duration approximately, such as "a minute" or "2 hours".
pub fn format_approximate(duration: Duration) -> String {
    let seconds = duration.0 as f64 / 1e6;
    let unit = [86_400, 3_600, 60].into_iter().find(|&unit| seconds > 0.9 * f64::from(unit)).unwrap_or(1);
    let count = (seconds / f64::from(unit)).round() as u64;
    match (unit, count < 2) {
        (86_400, true) => tr!("a day").to_owned(),
        (86_400, false) => tr!("{count} days", count = count),
        (3_600, true) => tr!("an hour").to_owned(),
        (3_600, false) => tr!("{count} hours", count = count),
        (60, true) => tr!("a minute").to_owned(),
        (60, false) => tr!("{count} minutes", count = count),
        (_, true) => tr!("a second").to_owned(),
        (_, false) => tr!("{count} seconds", count = count),
    }
}

/// Returns the time needed to read a note, in milliseconds.
pub fn reading_ms(text: &str) -> f64 {
    if text.is_empty() { 0.0 } else { 400.0 + 230.0 * text.split_whitespace().count() as f64 }
}

#[cfg(test)]
mod tests;
