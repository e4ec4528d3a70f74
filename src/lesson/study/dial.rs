//! The dial of a step: each of its values is a run.

use faultline_i18n::tr;
use faultline_lessons::Dial;
use faultline_lessons::runner::{self, LessonRunner, Phase};

use super::super::sight::show_what_is_new;
use super::Study;

impl Study {
    /// Turns the dial and plays the run as it is then.
    pub fn turn_to(self, value: usize) {
        self.set_dial(value);
        self.session.play();
    }

    /// Puts the run at a value of the dial on stage.
    pub(super) fn set_dial(self, value: usize) {
        let (lesson, step) = self.place();
        let Some(run) = runner::prepare_dial(&lesson, step, value) else { return };
        self.value.set(value);
        let (run, does) = match run {
            Ok((run, does)) => (Ok(run), does),
            Err(error) => (Err(error), false),
        };
        self.put(run, does);
    }

    /// The learner says that no value does what is asked, and is right. The last that was not tried is played to show it.
    pub fn none_does(self) {
        let missed = self.missed.get_untracked();
        let count = self.dial(|dial| dial.values.len()).unwrap_or_default();
        self.turned_out();
        if let Some(value) = (0..count).rfind(|value| !missed.contains(value)) {
            self.turn_to(value);
            let about =
                self.dial(|dial| tr!("Watch what comes of “{choice}”.", choice = dial.values[value].knob));
            self.session.intro.set(about.unwrap_or_default());
        }
    }

    /// What the learner had to find by turning or by ordering has been found.
    pub(super) fn turned_out(self) {
        self.runner.update(|runner| runner.finish(Phase::Adjust));
        self.publish();
        show_what_is_new();
    }

    /// The run at this value has been seen, and does not do what is asked.
    pub(super) fn missed(self) {
        let value = self.value.get_untracked();
        self.missed.update(|missed| missed.push(value));
        self.say_soon(self.said_to(value));
        show_what_is_new();
    }

    /// What is said to the value at which the dial stands, once it is seen not to do what is asked; subscribes.
    pub fn said_to_dial(self) -> Option<String> {
        let value = self.value.get();
        let missed = self.with(LessonRunner::phase) == Phase::Adjust && self.missed.read().contains(&value);
        missed.then(|| self.said_to(value))
    }

    fn said_to(self, value: usize) -> String {
        let own = self.dial(|dial| dial.feedback_for(value).map(str::to_owned)).flatten();
        own.unwrap_or_else(|| tr!("Not with this one. Try another.").to_owned())
    }

    pub(super) fn dial<T>(self, read: impl FnOnce(&Dial) -> T) -> Option<T> {
        let (lesson, step) = self.place();
        lesson.steps.get(step)?.dial.as_ref().map(read)
    }
}
