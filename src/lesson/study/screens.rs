//! From one screen of a lesson to another.

use faultline_i18n::tr;
use faultline_lessons::runner::{LessonRunner, Screen};

use super::super::sight::begin_reading;
use super::super::{end, fetch_protocols};
use super::{StagedRun, Study};
use crate::session::Severity;
use crate::widgets::spawn_eager;

impl Study {
    /// One screen on, as soon as the protocols of later steps have come.
    pub fn next(self) {
        let (before, lesson) = (self.runner.with_untracked(LessonRunner::screen), self.lesson());
        spawn_eager(Box::pin(async move {
            if let Err(why) = fetch_protocols(lesson.step_protocols()).await {
                return self.session.notify(
                    Severity::Warning,
                    tr!("The lesson could not be loaded: {reason}.", reason = why),
                );
            }
            // Whoever has asked twice meanwhile goes on once.
            let advance = |runner: &mut LessonRunner| (runner.screen() == before).then(|| runner.advance());
            if let Some(screen) = self.runner.try_update(advance).flatten().filter(|screen| *screen != before)
            {
                self.arrive(screen);
            }
        }));
    }

    /// One screen back.
    pub fn back(self) {
        let was = self.runner.with_untracked(LessonRunner::screen);
        if let Some(screen) = self.runner.try_update(LessonRunner::back).filter(|screen| *screen != was) {
            self.arrive(screen);
        }
    }

    /// Shows the end to somebody who is busy elsewhere: the focus stays.
    pub fn open_end(self) {
        self.runner.update(|runner| while runner.advance() != Screen::End {});
        self.publish();
    }

    /// Takes up a challenge, which needs all that there is to a run.
    pub fn challenge(self, step: usize) {
        self.details.set_value(Some(self.session.details.get_untracked()));
        self.session.set_details(true);
        self.runner.update(|runner| runner.go_to(step));
        self.arrive(Screen::Step(step));
    }

    /// A new screen is on: its run, the focus on its heading.
    fn arrive(self, screen: Screen) {
        self.session.pause();
        if screen == Screen::End
            && let Some(open) = self.details.try_update_value(Option::take).flatten()
        {
            self.session.set_details(open);
        }
        self.said.set(None);
        if self.over.with_untracked(|over| !over.set.is_empty()) {
            self.over.update(|over| over.set.clear());
        }
        self.on_stage.set(StagedRun::Own);
        match screen {
            Screen::Step(_) => self.enter(),
            Screen::End => {
                self.session.intro.set(String::new());
                self.session.notes.set(vec![]);
                self.publish();
            }
        }
        let end = (screen == Screen::End).then(|| end::fetch(self));
        leptos::task::spawn_local(async move {
            if let Some(end) = end {
                // Its heading comes with it.
                let _ = end.await;
            }
            begin_reading();
        });
    }
}
