//! Playing and pausing. While the run plays, the [`clock`] advances it on every animation frame.

mod clock;
mod speed;

use faultline_model::{Duration, Time};
use faultline_player::Input;
use faultline_player::pacing::{Advance, format_approximate};

pub use self::clock::start_clock;
pub use self::speed::Speed;
use super::{
    Controller, CurrentRun, Flow, Navigator, Publisher, Snapshot, use_controller, use_navigator, use_run,
};
use crate::ui::*;

/// Limits the work per animation frame to keep the page responsive.
const MAX_EVENTS_PER_FRAME: u32 = 400;
/// The shortest skipped interval that gets a "later" label.
const MIN_LABELED_SKIP: Duration = Duration::millis(750);

handle! {
    /// Moves the run along as real time passes.
    Playback of PlaybackState
}

pub struct PlaybackState {
    publisher: Publisher,
    run: CurrentRun,
    navigator: Navigator,
    controller: Controller,
    is_playing: RwSignal<bool>,
    speed: RwSignal<Speed>,
    is_aiming: StoredValue<bool>,
    /// The revision of the events that [`Playback::walk_through`] was called for.
    walked_revision: StoredValue<Option<u64>>,
    reduces_motion: Signal<bool>,
    time_skip_label: RwSignal<Option<String>>,
}

pub fn use_playback() -> Playback {
    expect_context()
}

impl Playback {
    pub(super) fn new(publisher: Publisher) -> Playback {
        Playback::from_signals(PlaybackState {
            publisher,
            run: use_run(),
            navigator: use_navigator(),
            controller: use_controller(),
            is_playing: RwSignal::new(false),
            speed: RwSignal::new(Speed::default()),
            is_aiming: StoredValue::new(false),
            walked_revision: StoredValue::new(None),
            reduces_motion: use_media_query("(prefers-reduced-motion: reduce)"),
            time_skip_label: RwSignal::new(None),
        })
    }

    pub fn is_playing(self) -> bool {
        self.is_playing.get()
    }

    pub fn speed(self) -> Speed {
        self.speed.get()
    }

    pub fn set_speed(self, speed: Speed) {
        self.speed.set(speed);
        self.walked_revision.set_value(None);
    }

    /// Slows playback at any speed, so that the learner can aim at a message.
    pub fn set_aiming(self, is_aiming: bool) {
        self.is_aiming.set_value(is_aiming);
    }

    /// Returns `true` if the user's system requests reduced motion. Playback then jumps from event to event.
    pub fn reduces_motion(self) -> bool {
        self.reduces_motion.get()
    }

    /// Returns the displayed simulation time, which is interpolated between events.
    pub fn time_us(self) -> f64 {
        self.publisher.time_us.get()
    }

    /// Returns the label for idle time that was just skipped, such as "2 seconds later".
    pub fn time_skip_label(self) -> Option<String> {
        self.time_skip_label.get()
    }

    /// Starts playback, if a run is loaded.
    pub fn play(self) {
        if untrack(|| self.run.is_loaded()) && !self.publisher.refuses_new_events() {
            self.set_playing(true);
        }
    }

    /// Plays the rest of the branch one event at a time, and pauses at its end. This suits a counterexample, which takes
    /// no virtual time. Play keeps that pace until the events or the speed change.
    pub fn walk_through(self) {
        self.walked_revision.set_value(Some(untrack(|| self.run.events_revision())));
        self.set_playing(untrack(|| self.is_walking()));
    }

    fn is_walking(self) -> bool {
        self.walked_revision.get_value() == Some(self.run.events_revision())
            && self.run.cursor() < self.run.len()
    }

    /// Pauses playback, brings every pane up to date and announces the event at the cursor.
    pub fn pause(self) {
        if self.is_playing.get_untracked() {
            self.is_playing.set(false);
            self.publisher.catch_up();
            self.run.announce_event();
        }
    }

    /// Pauses playback and moves the cursor to just after `event`.
    pub fn pause_at(self, event: u32) {
        self.pause();
        self.navigator.seek(event);
    }

    /// Starts or stops playback without an announcement.
    pub fn set_playing(self, is_playing: bool) {
        self.is_playing.set_if_changed(is_playing);
    }

    /// Handles a press of Play or Pause. The controller may answer Play by loading its next run.
    pub fn toggle(self) {
        if self.is_playing.get_untracked() {
            return self.pause();
        }
        self.controller.send(Input::Play);
        self.play();
    }

    /// Prepares for a new run.
    pub(super) fn reset(self) {
        self.is_playing.set(false);
        self.time_skip_label.set(None);
    }

    /// Carries out one frame of guided playback, as the controller has planned it.
    pub fn advance_guided(self, advance: Advance) {
        if let Some(gap) = advance.skipped.filter(|gap| *gap >= MIN_LABELED_SKIP) {
            self.time_skip_label.set(Some(tr!("{duration} later", duration = format_approximate(gap))));
        }
        if advance.is_last || !self.reduces_motion.get_untracked() {
            self.advance(advance.time_us, advance.limit);
        }
    }

    /// Advances the displayed time, running the events that are due, but none beyond cursor position `limit`.
    fn advance(self, mut time_us: f64, limit: Option<u32>) {
        let (publisher, until) = (self.publisher, Time(time_us as u64));
        let is_heavy = publisher.snapshot.with_untracked(Snapshot::is_heavy);
        let (mut count, mut is_held) = (0, false);
        while publisher.edit(|engine| engine.is_due(until, limit)) == Some(true) {
            let is_over_budget = count == MAX_EVENTS_PER_FRAME;
            if !is_over_budget && publisher.edit(|engine| engine.step(count == 0 || !is_heavy)) == Some(true)
            {
                is_held = self.controller.send(Input::Event) == Some(Flow::Stop);
            }
            if is_over_budget || is_held {
                time_us = publisher.read(|engine| engine.timeline.world().now().0 as f64).unwrap_or(time_us);
                break;
            }
            count += 1;
        }
        if self.is_playing.get_untracked() {
            publisher.publish_frame(is_heavy && !is_held);
        } else {
            publisher.catch_up();
        }
        publisher.time_us.set(time_us);
    }
}
