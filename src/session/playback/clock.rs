//! The playback loop, which turns the real time of each frame into simulation time.

use std::cell::RefCell;

use faultline_model::MsgId;
use faultline_player::Input;
use faultline_scene::Gesture;
use faultline_sim::{EventKind, Timeline};

use super::{Playback, Speed, use_playback};
use crate::session::{Selection, StageSetup, Target, use_selection, use_stage_setup};
use crate::ui::*;

/// Caps the frame duration so that time doesn't jump when a background tab wakes up.
const MAX_FRAME_MS: f64 = 100.0;
/// The duration of an event at [`Speed::ByEvent`].
const EVENT_MS: f64 = 700.0;
/// The duration at [`Speed::ByEvent`] of an event with the same timestamp as its predecessor.
const SIMULTANEOUS_EVENT_MS: f64 = 260.0;
/// The duration of each of the last [`SLOW_EVENTS`] events of a walk through a branch. Earlier ones go faster.
const SLOW_EVENT_MS: f64 = 1_100.0;
const SLOW_EVENTS: u32 = 25;
/// The minimum interval between screen reader announcements during playback.
const ANNOUNCE_INTERVAL_MS: f64 = 1_500.0;
/// The minimum interval during guided playback, whose narration is shorter.
const GUIDED_ANNOUNCE_INTERVAL_MS: f64 = 900.0;

/// The speed factor while the learner aims at a message, by hovering over it or with the Drop tool.
const AIMING_SPEED_FACTOR: f64 = 0.2;
/// The speed factor while a keyboard user could catch a message, which takes several key presses.
const KEYBOARD_SPEED_FACTOR: f64 = 0.33;
/// Limits the hover slowdown, since the pointer may be there by accident.
const MAX_HOVER_MS: f64 = 2_500.0;

/// Runs the playback loop for the lifetime of the page.
pub fn start_clock() {
    let (playback, selection, setup) = (use_playback(), use_selection(), use_stage_setup());
    effect(move |_| {
        if !playback.is_playing() {
            return playback.publisher.catch_up();
        }
        let clock = RefCell::new(Clock { time_us: untrack(|| playback.time_us()), ..Clock::default() });
        every_frame(move |delta_ms| {
            let (mut clock, delta_ms) = (clock.borrow_mut(), delta_ms.clamp(0.0, MAX_FRAME_MS));
            let delta_ms =
                if playback.is_aiming.get_value() { delta_ms * AIMING_SPEED_FACTOR } else { delta_ms };
            match playback.speed() {
                _ if !playback.is_playing() => {}
                _ if playback.is_walking() => clock.tick_walk(playback, delta_ms),
                Speed::Guided if is_aiming_by_key(setup) => {
                    clock.tick_guided(playback, delta_ms * KEYBOARD_SPEED_FACTOR, None)
                }
                Speed::Guided => clock.tick_guided(playback, delta_ms, hovered_message(selection, setup)),
                Speed::Scaled(_) | Speed::ByEvent => clock.tick(playback, delta_ms),
            }
        });
    });
}

/// Returns `true` if a lesson's stage has the keyboard's focus and a message that can be caught.
fn is_aiming_by_key(setup: StageSetup) -> bool {
    let staging = setup.staging();
    !staging.casting.has_tools
        && staging.overlay.handles.iter().any(|handle| matches!(handle.gesture, Gesture::Catch(_)))
        && matches!(document().query_selector(".picture :focus-visible"), Ok(Some(_)))
}

/// Returns the highlighted in-flight message, if a tap would catch it.
fn hovered_message(selection: Selection, setup: StageSetup) -> Option<MsgId> {
    let Some(Target::Msg(id)) = selection.highlighted() else { return None };
    setup.staging().overlay.handles.iter().any(|handle| handle.gesture == Gesture::Catch(id)).then_some(id)
}

/// Playback state carried between frames.
#[derive(Default)]
struct Clock {
    /// The simulation time reached. With reduced motion, the display may lag behind it.
    time_us: f64,
    /// The real time spent on the current event.
    elapsed_ms: f64,
    /// The real time since the last announcement.
    since_announcement_ms: f64,
    /// The hovered message and the hover duration in milliseconds.
    hover: Option<(MsgId, f64)>,
}

impl Clock {
    /// Advances playback at a fixed speed by one frame.
    fn tick(&mut self, playback: Playback, delta_ms: f64) {
        let before = playback.run.snapshot();
        let Some(due) = before.next_due else {
            playback.pause();
            return announce(tr!("The run has finished: no events are pending."));
        };
        let (world_time, due, jumps) = (before.view.time.0 as f64, due.0 as f64, playback.reduces_motion());
        let now = if jumps { self.time_us } else { playback.time_us() }.max(world_time);
        self.elapsed_ms += delta_ms;
        self.since_announcement_ms += delta_ms;
        if let Speed::Scaled(factor) = playback.speed() {
            self.time_us = now + delta_ms * 1_000.0 * factor;
            if !jumps || self.time_us >= due {
                playback.advance(if jumps { due } else { self.time_us }, None);
            }
        } else {
            let duration_ms = if due - world_time >= 1.0 { EVENT_MS } else { SIMULTANEOUS_EVENT_MS };
            self.time_us = world_time + (due - world_time) * (self.elapsed_ms / duration_ms).min(1.0);
            if self.elapsed_ms >= duration_ms {
                playback.navigator.step();
                self.elapsed_ms = 0.0;
            } else if !jumps {
                playback.publisher.time_us.set(self.time_us.max(now));
            }
        }
        let stepped = playback.run.cursor() != before.cursor;
        if stepped && self.since_announcement_ms >= ANNOUNCE_INTERVAL_MS {
            playback.run.announce_event();
            self.since_announcement_ms = 0.0;
        }
    }

    /// Advances [`Playback::walk_through`] by one frame.
    fn tick_walk(&mut self, playback: Playback, delta_ms: f64) {
        let remaining = playback.run.len() - playback.run.cursor();
        let duration_ms = if remaining > SLOW_EVENTS { SIMULTANEOUS_EVENT_MS } else { SLOW_EVENT_MS };
        self.elapsed_ms += delta_ms;
        if self.elapsed_ms >= duration_ms {
            self.elapsed_ms = 0.0;
            playback.set_playing(playback.navigator.step() && remaining > 1);
        }
    }

    /// Lets the controller advance playback by one frame.
    fn tick_guided(&mut self, playback: Playback, delta_ms: f64, hovered: Option<MsgId>) {
        self.since_announcement_ms += delta_ms;
        self.hover = hovered.map(|id| match self.hover {
            Some((previous, ms)) if previous == id => (id, ms + delta_ms),
            _ => (id, 0.0),
        });
        let is_hovering = self.hover.is_some_and(|(_, ms)| ms < MAX_HOVER_MS);
        let delta_ms = if is_hovering { delta_ms * AIMING_SPEED_FACTOR } else { delta_ms };
        let old_narration = playback.run.view().because.clone();
        if playback.controller.send(Input::Tick(delta_ms)).is_none() {
            playback.pause();
        }
        let narration = playback.run.view().because.clone();
        let Some(news) = narration.filter(|it| Some(it) != old_narration.as_ref()) else { return };
        // What follows a fault makes no sense without it, so it's never left out or replaced.
        let is_fault = playback.run.with_timeline(is_at_fault) == Some(true);
        if is_fault || self.since_announcement_ms >= GUIDED_ANNOUNCE_INTERVAL_MS {
            self.since_announcement_ms = 0.0;
            let sentence = playback.run.names().in_narration(&news.text);
            if is_fault { announce(sentence) } else { announce_narration(sentence) }
        }
    }
}

/// Returns `true` if the event at the cursor breaks something, or undoes that.
fn is_at_fault(timeline: &Timeline) -> bool {
    use EventKind::*;
    let cursor = timeline.cursor();
    timeline.event(cursor).is_some_and(|event| match event.kind {
        Lost(_) => timeline.action_at(cursor).is_some(),
        Crashed | Killed | Restarted | RestartedEmpty | Paused | Resumed => true,
        Cut | Healed | Partitioned | HealedAll => true,
        _ => false,
    })
}
