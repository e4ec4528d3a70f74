//! An attempt at a step's goals that comes to nothing.

use faultline_lessons::runner::{LessonRunner, Phase};
use faultline_lessons::{Inline, plain_text};
use faultline_sim::Timeline;

use super::super::sight::show_what_is_new;
use super::Study;
use crate::ui::*;

/// How many events are taken at most for messages that are not shown.
const UNSEEN: u32 = 200;
/// What is said where an attempt has come to nothing and no try speaks of it.
const NOTHING: &str =
    msg!("Nothing more will happen now, and it has not worked yet. Reset and try something else.");
/// What is said to whoever lets time go on before he has tapped anybody.
const TAP_FIRST: &str = msg!("Nobody has been asked for anything yet. Tap first, and then let it run.");

impl Study {
    /// An attempt has failed, and this is said to it.
    pub(super) fn fail(self, says: Vec<Inline>) {
        self.runner.update(LessonRunner::record_failure);
        self.session.halt();
        let words = plain_text(&says);
        self.said.set(Some(says));
        show_what_is_new();
        self.say_soon(words);
    }

    /// Messages that are not shown arrive, too, before an attempt is taken to have failed. The details show them all.
    fn play_unseen(self) {
        if self.session.details.get_untracked() {
            return;
        }
        let moving = |timeline: &Timeline| timeline.view().in_flight.iter().any(|flight| !flight.held);
        for _ in 0..UNSEEN {
            if untrack(|| self.session.with_timeline(moving)) != Some(true) || !self.session.step() {
                break;
            }
        }
    }

    /// Whether the learner has done something in this attempt.
    pub fn acted(self) -> bool {
        let last = self.session.with_timeline(|timeline| {
            let done = timeline.interventions().iter().map(|done| done.after);
            done.rev().find(|after| !timeline.is_planned(after + 1))
        });
        self.doing.get_untracked() && last.flatten().zip(self.mark()).is_some_and(|(last, mark)| last >= mark)
    }

    /// Nothing more is to be seen of the run on stage.
    pub(super) fn rested(self) {
        match self.runner.with_untracked(LessonRunner::phase) {
            Phase::Predict | Phase::Watch | Phase::Adjust => self.play_out(),
            // Who has done nothing yet has not failed: the picture waits.
            Phase::Solve if self.acted() && self.said.with_untracked(Option::is_none) => {
                self.play_unseen();
                let open = self.runner.with_untracked(LessonRunner::phase) == Phase::Solve;
                if open && self.said.with_untracked(Option::is_none) {
                    self.fail(vec![Inline::Text(translate(NOTHING).to_owned())]);
                }
                self.publish();
            }
            Phase::Solve if self.taps() && self.said.with_untracked(Option::is_none) => {
                self.said.set(Some(vec![Inline::Text(translate(TAP_FIRST).to_owned())]));
                show_what_is_new();
                self.say_soon(translate(TAP_FIRST).to_owned());
            }
            _ => {}
        }
    }

    /// Whether the next tap takes up an attempt that has failed, so that nobody needs to start again.
    pub fn goes_on_by_taps(self) -> bool {
        self.taps() && self.session.config.with_untracked(|staging| staging.labels.is_streaming())
    }

    /// Whether a tap on a node asks it for something.
    fn taps(self) -> bool {
        self.session.config.with_untracked(|staging| !staging.tap_command.is_empty())
    }
}
