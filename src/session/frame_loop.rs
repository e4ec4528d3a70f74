//! The playback loop. Each frame advances the displayed time and runs the events that are due.

use std::cell::Cell;

use faultline_model::MsgId;
use faultline_player::pacing::Playhead;
use faultline_player::player::Input;

use crate::session::{Session, Speed, use_session};
use crate::ui::*;

/// Caps the frame duration so that time doesn't jump when a background tab wakes up.
const MAX_FRAME_MS: f64 = 100.0;
/// The duration of an event at [`Speed::ByEvent`].
const EVENT_MS: f64 = 700.0;
/// The duration at [`Speed::ByEvent`] of an event with the same timestamp as its predecessor.
const SIMULTANEOUS_EVENT_MS: f64 = 260.0;
/// The minimum interval between screen reader announcements during playback.
const ANNOUNCE_INTERVAL_MS: f64 = 1_500.0;
/// The minimum interval during guided playback, whose narration is shorter.
const GUIDED_ANNOUNCE_INTERVAL_MS: f64 = 900.0;

/// The speed factor for guided playback while the learner hovers over a tappable message.
const HOVER_SPEED_FACTOR: f64 = 0.2;
/// Limits the hover slowdown, since the pointer may be there by accident.
const MAX_HOVER_MS: f64 = 2_500.0;

/// Playback state carried between frames.
#[derive(Clone, Debug, Default)]
struct Clock {
    /// The simulation time reached, in microseconds. With reduced motion, the display may lag behind it.
    time: f64,
    /// The real time spent on the current event.
    elapsed_ms: f64,
    /// The real time since the last announcement.
    since_announcement_ms: f64,
    /// The position of guided playback on a page without a lesson, with the cursor that it belongs to.
    playhead: (Playhead, u32),
    /// The hovered message and the hover duration in milliseconds.
    hover: Option<(MsgId, f64)>,
}

/// Runs the playback loop for the lifetime of the page.
pub fn run() {
    let session = use_session();
    let reduced_motion = use_media_query("(prefers-reduced-motion: reduce)");
    effect(move |_| session.reduced_motion.set(reduced_motion.get()));

    effect(move |_| {
        if session.playing.get() {
            let time = session.display_time.get_untracked();
            let clock = Cell::new(Clock { time, ..Clock::default() });
            every_frame(move |delta| {
                if session.playing.get_untracked() {
                    clock.set(tick(session, delta.clamp(0.0, MAX_FRAME_MS), clock.take()));
                }
            });
        } else {
            session.catch_up();
        }
    });
}

/// Advances playback by one frame of `delta` milliseconds.
fn tick(session: Session, delta: f64, clock: Clock) -> Clock {
    let (world_time, due, cursor) = session
        .snapshot()
        .with_untracked(|snapshot| (snapshot.view.time.0 as f64, snapshot.next_due, snapshot.cursor));
    if session.speed.get_untracked() == Speed::Guided {
        return tick_guided(session, delta, clock);
    }
    let Some(due) = due else {
        session.pause();
        session.announce(tr!("The run has finished: no events are pending."));
        return clock;
    };
    let due = due.0 as f64;
    let reduced_motion = session.reduced_motion.get_untracked();
    let now = if reduced_motion { clock.time } else { session.display_time.get_untracked() }.max(world_time);
    let mut clock = Clock {
        elapsed_ms: clock.elapsed_ms + delta,
        since_announcement_ms: clock.since_announcement_ms + delta,
        ..clock
    };
    match session.speed.get_untracked() {
        Speed::Scaled(factor) => {
            // `delta` is in milliseconds, but simulation time is in microseconds.
            clock.time = now + delta * 1_000.0 * factor;
            if !reduced_motion || clock.time >= due {
                // With reduced motion, jump from event to event instead of interpolating.
                session.advance(if reduced_motion { due } else { clock.time });
            }
        }
        Speed::Guided => {}
        Speed::ByEvent => {
            let duration_ms = if due - world_time >= 1.0 { EVENT_MS } else { SIMULTANEOUS_EVENT_MS };
            clock.time = world_time + (due - world_time) * (clock.elapsed_ms / duration_ms).min(1.0);
            if clock.elapsed_ms >= duration_ms {
                session.step();
                clock.elapsed_ms = 0.0;
            } else if !reduced_motion {
                session.display_time.set(clock.time.max(now));
            }
        }
    }
    let stepped = session.snapshot().with_untracked(|snapshot| snapshot.cursor != cursor);
    if stepped && clock.since_announcement_ms >= ANNOUNCE_INTERVAL_MS {
        session.announce_event();
        clock.since_announcement_ms = 0.0;
    }
    clock
}

/// Advances guided playback by one frame.
fn tick_guided(session: Session, delta: f64, mut clock: Clock) -> Clock {
    clock.since_announcement_ms += delta;
    clock.hover = session.hovered_message().map(|id| match clock.hover {
        Some((previous, ms)) if previous == id => (id, ms + delta),
        _ => (id, 0.0),
    });
    let hovering = clock.hover.is_some_and(|(_, ms)| ms < MAX_HOVER_MS);
    let delta = if hovering { delta * HOVER_SPEED_FACTOR } else { delta };
    let (narration, announcement) = (session.narration(), session.announcement.get_untracked());
    if session.send(Input::Tick(delta)).is_none() {
        let (playhead, cursor) = &mut clock.playhead;
        if *cursor != untrack(|| session.cursor()) {
            playhead.interrupt();
        }
        match untrack(|| session.with_timeline(|it| playhead.tick(&session.pacing.read_value(), it, delta)))
            .flatten()
        {
            Some(advance) => session.advance_guided(advance),
            None => session.pause(),
        }
        *cursor = untrack(|| session.cursor());
    }
    if clock.since_announcement_ms >= GUIDED_ANNOUNCE_INTERVAL_MS && session.narration() != narration {
        session.announce_event_with_note(&announcement);
        clock.since_announcement_ms = 0.0;
    }
    clock
}
