//! Showing the right screen for a run that came from a link or a file.

use faultline_lessons::runner::{LessonRunner, Screen};

use super::Study;
use crate::session::{Session, Severity};
use crate::ui::*;

/// Moves `runner` to `screen`. Warns and returns `false` if the lesson has no such step.
pub(super) fn open_screen(session: Session, runner: &mut LessonRunner, screen: Screen) -> bool {
    let exists = runner.open_screen(screen);
    if !exists {
        session
            .notify(Severity::Warning, tr!("This lesson has no step {step}.", step = screen.to_parameter()));
    }
    exists
}

impl Study {
    /// Follows the run that was just opened and shows `screen` next to it. Without a valid screen, picks the
    /// step that matches the run's scenario.
    pub(super) fn adopt_run(self, screen: Option<Screen>) {
        let session = self.session;
        let mut runner = self.runner.get_untracked();
        let previous = runner.screen();
        if !screen.is_some_and(|screen| open_screen(session, &mut runner, screen))
            && let Some(scenario) = untrack(|| session.scenario())
        {
            runner.open_step_of(&scenario);
        }
        if runner.screen() != previous {
            if runner.current_step().is_some_and(|step| step.challenge) {
                session.set_details(true);
            }
            self.doing.set(false);
            self.found.set(None);
            self.missed.set(vec![]);
            self.said.set(None);
            self.over.update(|over| over.set.clear());
            self.runner.set(runner);
        }
        self.scene.set(0);
        self.value.set(if self.dial(|dial| dial.buttons) == Some(true) { usize::MAX } else { 0 });
        self.linked.set_value(true);
        self.follow_link();
    }
}
