//! Cursor movement and playback for a [`Session`], and publishing the resulting snapshots.

use std::sync::Arc;

use faultline_model::{Duration, MsgId, Time};
use faultline_player::pacing::{Advance, Pacing, format_approximate};
use faultline_player::player::Input;
use faultline_scene::{Gesture, Handle};
use faultline_sim::{InFlightMessage, Narration, NodeView, Timeline, WorldView};

use super::{Engine, Flow, Session, Snapshot, Target};
use crate::ui::*;

/// Limits the work per animation frame to keep the page responsive.
const MAX_EVENTS_PER_FRAME: u32 = 400;
/// The [`load`] above which traffic is heavy, and the UI is updated less often during playback.
const HEAVY_LOAD: usize = 300;
/// The number of frames between updates of the throttled panes under heavy traffic.
const PANE_UPDATE_FRAMES: u32 = 60;
/// The frame of that cycle in which each [`ThrottledPane`] updates. The stage updates in neither, so that their
/// costs never add up.
const PANE_UPDATE_OFFSETS: [u32; 2] = [3, 33];
/// The maximum number of events to skip while looking for a visible change.
const MAX_SKIPPED_EVENTS: u32 = 600;

/// The shortest skipped interval that gets a "later" label.
const MIN_LABELED_SKIP: Duration = Duration::millis(750);

/// Returns the cost of building and drawing `view`, counted in messages.
fn load(view: &WorldView) -> usize {
    view.in_flight.len() + 3 * view.nodes.len()
}

/// Returns the number of frames between stage updates under heavy traffic. Messages keep moving in between.
fn stage_update_frames(load: usize) -> u32 {
    if load > 1_000 { 12 } else { 10 }
}

/// A text-heavy pane that updates less often under heavy traffic.
#[derive(Clone, Copy)]
pub enum ThrottledPane {
    Inspector,
    Diagram,
}

impl Session {
    /// Steps forward one event. Returns `false` if no event is pending.
    pub fn step(self) -> bool {
        // On the quiet page, only a move takes a task beyond its last event.
        let is_frozen = !self.details.get_untracked()
            && self.config.with_untracked(|config| config.pauses_time)
            && self.is_at_end();
        let stepped = !is_frozen && self.with_engine(Engine::step);
        if stepped {
            self.send(Input::Event);
        }
        self.publish_and_sync_time();
        self.announce_event();
        stepped
    }

    /// Steps forward up to `count` events and publishes only the final state.
    pub fn step_by(self, count: u32) {
        for _ in 0..count {
            if !self.with_engine(Engine::step) {
                break;
            }
            self.send(Input::Event);
        }
        self.publish_and_sync_time();
        self.announce_event();
    }

    /// Steps back one event. Returns `false` at the start of the run.
    pub fn step_back(self) -> bool {
        let cursor = self.engine_cursor();
        if cursor <= untrack(|| self.start()) {
            return false;
        }
        self.seek(cursor - 1);
        true
    }

    /// Moves the cursor to just after `event`, clamped to the events that the branch has.
    pub fn seek(self, event: u32) {
        self.with_engine(|engine| engine.seek(event));
        self.publish_and_sync_time();
        self.announce_event();
    }

    /// Moves the cursor to the last event at or before `time`.
    pub fn seek_time(self, time: Time) {
        let event = untrack(|| self.with_timeline(|timeline| timeline.events().position_at(time)));
        self.seek(event.unwrap_or(0));
    }

    /// Forgets the events before `position`, and the branches that diverge there.
    pub fn forget_before(self, position: u32) {
        self.with_engine(|engine| {
            engine.events_changed = true;
            engine.timeline.iter_mut().for_each(|timeline| timeline.forget_before(position));
        });
        // The remaining branches may have been renumbered.
        self.compared.set(None);
        self.publish();
    }

    /// Moves the cursor before the first event that hasn't been forgotten. A lesson stops at the end of its setup.
    pub fn seek_to_start(self) {
        self.seek(if untrack(|| self.is_simplified()) { self.start_cursor.get_untracked() } else { 0 });
    }

    /// Moves the cursor after the last event of this branch.
    pub fn seek_to_end(self) {
        self.seek(untrack(|| self.len()));
    }

    /// Creates a branch at the cursor. Later events remain on the old branch.
    pub fn fork(self) {
        self.with_engine(|engine| {
            if let Some(timeline) = &mut engine.timeline {
                timeline.fork();
            }
        });
        self.publish_and_sync_time();
        self.announce(tr!("New branch after event {event}", event = self.engine_cursor()));
    }

    /// Switches to another branch, keeping the cursor position if possible.
    pub fn switch(self, branch: usize) {
        self.with_engine(|engine| {
            if let Some(timeline) = &mut engine.timeline {
                timeline.switch(branch);
                let cursor = timeline.cursor();
                engine.seek(cursor);
            }
        });
        self.publish_and_sync_time();
        self.announce(tr!("Branch {number}", number = branch + 1));
    }

    /// Renames a branch. An empty name restores the default label.
    pub fn rename(self, branch: usize, name: &str) {
        let renamed = self.with_engine(|engine| {
            engine.events_changed = true;
            engine.timeline.as_mut().is_some_and(|timeline| timeline.rename(branch, name))
        });
        self.publish_and_sync_time();
        if renamed {
            let label = untrack(|| self.branches()).get(branch).map(|branch| branch.label.clone());
            self.announce(tr!(
                "Branch {number} renamed to {name}",
                number = branch + 1,
                name = label.unwrap_or_default()
            ));
        }
    }

    /// Starts playback. At the end of the branch, the simulation generates new events.
    pub fn play(self) {
        if untrack(|| self.is_loaded()) && !self.playing.get_untracked() {
            self.playing.set(true);
        }
    }

    /// Handles a press of Play, which the lesson may answer by loading its next run.
    pub fn press_play(self) {
        self.send(Input::Play);
        self.play();
    }

    /// Pauses playback.
    pub fn pause(self) {
        if self.playing.get_untracked() {
            self.playing.set(false);
            self.catch_up();
            self.announce_event();
        }
    }

    /// Publishes any updates that were throttled during playback.
    pub fn catch_up(self) {
        if self.with_engine(Engine::refresh_previous_world) || self.is_any_pane_stale() {
            self.publish();
        }
    }

    /// Returns a handle that updates less often under heavy traffic, for use by `pane`.
    pub fn throttled(self, pane: ThrottledPane) -> Session {
        let tracked_snapshot = self.throttled_snapshots[pane as usize];
        Session::from_signals(super::SessionSignals { tracked_snapshot, ..*self })
    }

    /// Returns the time that a throttled pane should display, in microseconds. Reactive.
    pub fn throttled_time(self) -> f64 {
        let view = self.view();
        if self.playing.get() && load(&view) > HEAVY_LOAD {
            view.time.0 as f64
        } else {
            self.display_time.get()
        }
    }

    /// Toggles between playing and paused.
    pub fn toggle(self) {
        if self.playing.get_untracked() {
            self.pause();
        } else {
            self.press_play();
        }
    }

    /// Advances the displayed time to `time` (in microseconds), running the events that are due. Called
    /// once per frame.
    pub fn advance(self, time: f64) {
        self.advance_to(time, None);
    }

    /// Carries out one frame of guided playback.
    pub fn advance_guided(self, advance: Advance) {
        if let Some(gap) = advance.skipped.filter(|gap| *gap >= MIN_LABELED_SKIP) {
            self.time_skip_label.set(Some(tr!("{duration} later", duration = format_approximate(gap))));
        }
        if advance.is_last || !self.reduced_motion.get_untracked() {
            self.advance_to(advance.time_us, advance.limit);
        }
    }

    /// Like [`Session::advance`], but runs no events beyond cursor position `limit`.
    fn advance_to(self, time: f64, limit: Option<u32>) {
        let until = Time(time.max(0.0) as u64);
        let (mut stepped, mut stopped_at, mut is_held) = (false, None, false);
        let load = self.snapshot.with_untracked(|snapshot| load(&snapshot.view));
        let light_traffic = load <= HEAVY_LOAD;
        for count in 0.. {
            if !self.with_engine(|engine| engine.is_due(until, limit)) {
                break;
            }
            if count == MAX_EVENTS_PER_FRAME {
                stopped_at = self.with_engine(|engine| engine.now());
                break;
            }
            let first = !stepped;
            stepped = true;
            if self.with_engine(|engine| engine.step_with(first || light_traffic))
                && self.send(Input::Event) == Some(Flow::Stop)
            {
                is_held = true;
                stopped_at = self.with_engine(|engine| engine.now());
                break;
            }
        }
        let frame = self.with_engine(|engine| {
            engine.frame = (engine.frame + 1) % PANE_UPDATE_FRAMES;
            engine.frame
        });
        if !self.playing.get_untracked() {
            self.catch_up();
        } else if (light_traffic || is_held) && self.is_any_pane_stale() {
            self.publish();
        } else if frame.is_multiple_of(stage_update_frames(load)) && self.is_stale(self.snapshot) {
            self.update_snapshot();
        } else if let Some(pane) = PANE_UPDATE_OFFSETS.iter().position(|offset| *offset == frame)
            && self.is_stale(self.throttled_snapshots[pane])
        {
            self.throttled_snapshots[pane].set(self.snapshot.get_untracked());
        }
        self.display_time.set(stopped_at.map_or(time, |stop| stop.0 as f64));
    }

    /// Returns `true` if the cursor has reached the position at which the lesson stops playback.
    fn is_at_end(self) -> bool {
        self.end_cursor.get_value().is_some_and(|end| self.engine_cursor() >= end)
    }

    fn is_stale(self, published: RwSignal<Snapshot>) -> bool {
        published.with_untracked(|snapshot| snapshot.cursor) != self.engine_cursor()
    }

    fn is_any_pane_stale(self) -> bool {
        self.throttled_snapshots.iter().any(|pane| self.is_stale(*pane))
    }

    fn engine_cursor(self) -> u32 {
        self.engine.with_value(|engine| engine.timeline.as_ref().map_or(0, Timeline::cursor))
    }

    /// Mutates the engine without notifying subscribers.
    pub(super) fn with_engine<T>(self, update: impl FnOnce(&mut Engine) -> T) -> T {
        self.engine.try_update_value(update).expect("the session should live as long as its page")
    }

    /// Publishes a snapshot and resets the displayed time to the world's time.
    pub(super) fn publish_and_sync_time(self) {
        self.publish();
        let time = self.snapshot.with_untracked(|snapshot| snapshot.view.time);
        self.display_time.set(time.0 as f64);
    }

    /// Publishes a snapshot to all panes, including throttled ones.
    pub fn publish(self) {
        self.update_snapshot();
        self.throttled_snapshots.iter().for_each(|pane| pane.set(self.snapshot.get_untracked()));
    }

    fn update_snapshot(self) {
        let (old, simplified) = (self.snapshot.get_untracked(), !self.details.get_untracked());
        let new = self.engine.try_update_value(|engine| {
            let mut timeline = engine.timeline.take()?;
            let mut snapshot = old.clone();
            snapshot.revision += 1;
            snapshot.start = timeline.start();
            snapshot.cursor = timeline.cursor();
            snapshot.len = timeline.len();
            snapshot.loaded = true;
            snapshot.next_due = timeline.next_due();
            let build = |config: &super::StageConfig| {
                engine.build_view(&timeline, simplified.then_some(&config.labels), &old.view)
            };
            let mut view = self.config.with_untracked(build);
            if simplified && snapshot.cursor <= self.start_cursor.get_untracked() {
                // Don't narrate setup events.
                view.because = None;
            }
            snapshot.view = Arc::new(view);
            engine.timeline = Some(timeline);
            snapshot.lost_messages = engine.lost_messages.clone();
            let events_changed = std::mem::take(&mut engine.events_changed);
            if events_changed || snapshot.len != old.len {
                snapshot.events_revision += 1;
            }
            Some(snapshot)
        });
        if let Some(new) = new.flatten() {
            self.snapshot.set(new);
        }
    }

    /// Returns the narration of the event at the cursor.
    pub fn narration(self) -> Option<Narration> {
        let snapshot = self.snapshot.read();
        if self.details.get() { self.narrate(snapshot.cursor) } else { snapshot.view.because.clone() }
    }

    /// Announces the event at the cursor to screen readers.
    pub fn announce_event(self) {
        let sentence = untrack(|| self.narration()).map(|narration| narration.text);
        self.announce(sentence.unwrap_or_else(|| tr!("The start of the run").to_owned()));
    }

    /// Announces the event at the cursor, followed by any note announced since `previous`.
    pub fn announce_event_with_note(self, previous: &str) {
        let Some(Narration { text: sentence, .. }) = untrack(|| self.narration()) else { return };
        let note = self.announcement.get_untracked();
        let note = if note == previous { "" } else { note.trim() };
        self.announce(format!("{sentence} {note}").trim());
    }

    /// Opens or closes the workbench without changing the run.
    pub fn set_details(self, open: bool) {
        if self.details.get_untracked() != open {
            self.details.set(open);
            self.publish();
        }
    }

    /// Returns the world at the cursor without the lesson's simplified labels. Reactive.
    pub fn full_view(self) -> Arc<WorldView> {
        if self.details.get() {
            self.view()
        } else {
            Arc::new(self.with_timeline(Timeline::view).unwrap_or_default())
        }
    }

    /// Returns `true` if the stage uses the lesson's simplified labels. Reactive.
    pub fn is_simplified(self) -> bool {
        !self.details.get()
    }

    /// Sets the pacing of guided playback on a page without a lesson.
    pub fn set_pacing(self, pacing: Pacing) {
        self.pacing.set_value(pacing);
    }

    /// Toggles playback, rewinding first if the lesson's run has finished.
    pub fn toggle_or_replay(self) {
        if self.playing.get_untracked() {
            return self.pause();
        }
        self.send(Input::Play);
        let is_quiescent = self.snapshot.with_untracked(|snapshot| snapshot.next_due.is_none());
        if !self.playing.get_untracked() && (self.is_at_end() || is_quiescent) {
            self.seek(self.start_cursor.get_untracked());
        }
        self.play();
    }

    /// Returns the highlighted in-flight message, if a tap would catch it.
    pub fn hovered_message(self) -> Option<MsgId> {
        let Some(Target::Msg(id)) = self.highlighted.get_untracked() else { return None };
        let catches_it = |handle: &Handle| handle.gesture == Gesture::Catch(id);
        self.staging.with_untracked(|staging| staging.overlay.handles.iter().any(catches_it)).then_some(id)
    }

    /// Steps forward or backward until the stage visibly changes, or by one event if the workbench is open.
    pub fn step_to_visible_change(self, backward: bool) {
        let before = self.visible_state();
        for _ in 0..MAX_SKIPPED_EVENTS {
            let moved = if backward { self.step_back() } else { self.step() };
            if !moved || self.details.get_untracked() || self.visible_state() != before {
                return;
            }
        }
    }

    fn visible_state(self) -> (Vec<NodeView>, Vec<InFlightMessage>) {
        let view = self.snapshot.with_untracked(|snapshot| snapshot.view.clone());
        let mut nodes = view.nodes.clone();
        nodes.iter_mut().for_each(|node| node.timers.clear());
        (nodes, view.in_flight.clone())
    }
}
