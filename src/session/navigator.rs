//! Stepping and seeking.

use faultline_model::Time;
use faultline_player::Input;

use super::{Controller, CurrentRun, Publisher, StageSetup, use_controller, use_run, use_stage_setup};
use crate::ui::*;

handle! {
    /// Moves the cursor along the current branch. At the end of the branch, stepping simulates new events.
    Navigator of NavigatorState
}

pub struct NavigatorState {
    publisher: Publisher,
    run: CurrentRun,
    controller: Controller,
    setup: StageSetup,
    end_cursor: StoredValue<Option<u32>>,
}

pub fn use_navigator() -> Navigator {
    expect_context()
}

impl Navigator {
    pub(super) fn new(publisher: Publisher) -> Navigator {
        let (controller, setup, end_cursor) = (use_controller(), use_stage_setup(), StoredValue::new(None));
        Navigator::from_signals(NavigatorState { publisher, run: use_run(), controller, setup, end_cursor })
    }

    /// Marks the events before `position` as setup. By default, that's the position at which the run was opened.
    pub fn set_start_cursor(self, position: u32) {
        self.publisher.start_cursor.set(position);
    }

    /// Returns the position at which the controller stops playback, if any. Not reactive.
    pub fn end_cursor(self) -> Option<u32> {
        self.end_cursor.get_value()
    }

    pub fn set_end_cursor(self, position: Option<u32>) {
        self.end_cursor.set_value(position);
    }

    /// Returns `true` if the cursor has reached [`Navigator::end_cursor`]. Not reactive.
    pub fn is_at_end(self) -> bool {
        self.end_cursor().is_some_and(|end| self.publisher.cursor() >= end)
    }

    /// Steps forward one event. Returns `false` if there is none to step to.
    pub fn step(self) -> bool {
        // Unless Details is open, only a move takes a task beyond its last event.
        let awaits_move = untrack(|| !self.publisher.shows_details.get() && self.setup.config().pauses_time);
        let stepped = !(awaits_move && self.is_at_end()) && self.run_event();
        self.show_event();
        stepped
    }

    /// Steps forward up to `count` events and publishes only the final state.
    pub fn step_by(self, count: u32) {
        for _ in 0..count {
            if !self.run_event() {
                break;
            }
        }
        self.show_event();
    }

    /// Steps back one event. Returns `false` at the start of the run.
    pub fn step_back(self) -> bool {
        let cursor = self.publisher.cursor();
        let can_step = cursor > untrack(|| self.run.start());
        if can_step {
            self.seek(cursor - 1);
        }
        can_step
    }

    /// Moves the cursor to just after `event`, clamped to the events that the branch has.
    pub fn seek(self, event: u32) {
        self.publisher.edit(|engine| engine.seek(event));
        self.show_event();
    }

    /// Moves the cursor to the last event at or before `time`.
    pub fn seek_time(self, time: Time) {
        self.seek(self.publisher.read(|engine| engine.timeline.events().position_at(time)).unwrap_or(0));
    }

    /// Moves the cursor before the first event that hasn't been forgotten. A lesson stops at the end of its
    /// setup.
    pub fn seek_to_start(self) {
        let skips_setup = !self.publisher.shows_details.get_untracked();
        self.seek(if skips_setup { self.publisher.start_cursor.get_untracked() } else { 0 });
    }

    /// Moves the cursor after the last event of this branch.
    pub fn seek_to_end(self) {
        self.seek(untrack(|| self.run.len()));
    }

    /// Simulates until the branch has `events` events or the next is due after `time`. The controller isn't told.
    pub fn fast_forward(self, events: u32, time: Option<Time>) {
        self.publisher.edit(|engine| {
            let is_in_time = |due| time.is_none_or(|time| due <= time);
            while engine.timeline.len() < events && engine.timeline.next_due().is_some_and(is_in_time) {
                engine.timeline.step();
            }
            engine.events_changed = true;
            engine.seek(engine.timeline.cursor());
        });
        self.publisher.publish_and_sync_time();
    }

    fn run_event(self) -> bool {
        let is_new =
            self.publisher.read(|engine| engine.timeline.cursor() == engine.timeline.len()) == Some(true);
        if is_new && self.publisher.refuses_new_events() {
            return false;
        }
        let stepped = self.publisher.edit(|engine| engine.step(true)) == Some(true);
        if stepped {
            self.controller.send(Input::Event);
        }
        stepped
    }

    fn show_event(self) {
        self.publisher.publish_and_sync_time();
        self.run.announce_event();
    }
}
