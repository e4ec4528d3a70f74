//! The lesson at work: what the learner does in the pane, and what the run tells it.
//!
//! [`Runner`] decides what a step waits for; this binds it to the session, which has the run, and to the shelf,
//! which keeps the progress.

mod attempt;
mod dial;
mod link;
mod made;
mod run;
mod screens;
mod verdict;

use std::sync::Arc;

use faultline_lessons::runner::{LessonRunner, Pairing, Phase, Screen, TrialId};
use faultline_lessons::{Inline, Lesson, PredictionAnswer, Settings};
use faultline_sim::Run;

pub use self::made::Made;
use super::followed::Followed;
use super::status::{staging, status};
use crate::exchange::use_exchange;
use crate::progress::{ProgressStore, today};
use crate::session::{Feature, Session, Severity, StepDirection, TapTarget};
use crate::ui::*;

/// Whose run is on stage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StagedRun {
    /// The step's own, as the learner has changed it.
    Own,
    /// One that was tried out beside it.
    Tried(TrialId, Option<String>),
}

handle! {
    /// A handle on the lesson of this page.
    Study of StudySignals
}

pub struct StudySignals {
    session: Session,
    shelf: ProgressStore,
    runner: RwSignal<LessonRunner>,
    followed: StoredValue<Option<Followed>>,
    /// Counts runs that are put on stage: what was to follow an earlier one does not come any more.
    staged: StoredValue<u32>,
    stash: StoredValue<Option<Run>>,
    /// Whether the run on stage came with the link: it stays until the learner starts the step's own.
    linked: StoredValue<bool>,
    /// What differs from the lesson: the seed of the address, the knobs that the learner has turned.
    over: RwSignal<Settings>,
    on_stage: RwSignal<StagedRun>,
    /// Which of the step's runs is on stage, from 0.
    scene: RwSignal<usize>,
    /// Whether its outcome has been seen.
    seen: RwSignal<bool>,
    /// Where the dial stands.
    pub value: RwSignal<usize>,
    /// Where it did what is asked.
    pub found: RwSignal<Option<usize>>,
    /// Where it was seen not to.
    pub missed: RwSignal<Vec<usize>>,
    /// Whether the learner is at the step's goals.
    pub doing: RwSignal<bool>,
    /// What is said to the last attempt, which failed.
    pub said: RwSignal<Option<Vec<Inline>>>,
    /// Whether the details were open before a challenge opened them.
    details: StoredValue<Option<bool>>,
    /// The pairs that are made on this screen, not yet answered with.
    pub pairing: RwSignal<Pairing>,
    /// The runs that are points on the map at the end.
    made: StoredValue<Vec<Made>>,
}

/// What the main button does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Way {
    /// Nothing: the answers are the buttons, or the stage is.
    Answer,
    /// The run begins.
    Watch,
    /// It goes on by itself, and the button leads to its end.
    Watching,
    /// The learner takes over.
    Try,
    /// Time goes on, for what the learner is to do.
    Start,
    /// The attempt begins anew.
    Again,
    /// One screen on, with something left undone.
    Skip,
    /// One screen on.
    Next,
}

impl Study {
    /// Takes up a lesson where it was left, or at the step that the address names.
    pub fn begin(session: Session, shelf: ProgressStore, lesson: Lesson, step: Option<Screen>) -> Study {
        let lesson = Arc::new(lesson);
        let record = untrack(|| shelf.lesson(&lesson.slug));
        let mut runner = LessonRunner::new(lesson.clone(), record);
        if session.restrictions.with_value(|limits| limits.disables(Feature::Answers)) {
            runner.skip_predictions();
        }
        let step = step.filter(|screen| link::open_screen(session, &mut runner, *screen));
        if runner.current_step().is_some_and(|step| step.challenge) {
            session.set_details(true);
        }
        let base = lesson.scenario(&lesson.settings_at(runner.step_index()));
        let linked = session.load_initial(base.clone());
        let (seed, cursor) = untrack(|| (session.scenario().map(|scenario| scenario.seed), session.cursor()));
        let study = Study::from_signals(StudySignals {
            session,
            shelf,
            runner: RwSignal::new(runner),
            followed: StoredValue::new(None),
            staged: StoredValue::new(0),
            stash: StoredValue::new(None),
            linked: StoredValue::new(false),
            over: RwSignal::new(Settings {
                // A linked run's seed belongs to that run only.
                seed: seed.filter(|seed| *seed != base.seed && linked != Ok(true)),
                ..Settings::default()
            }),
            on_stage: RwSignal::new(StagedRun::Own),
            scene: RwSignal::new(0),
            seen: RwSignal::new(false),
            value: RwSignal::new(0),
            found: RwSignal::new(None),
            missed: RwSignal::new(vec![]),
            doing: RwSignal::new(false),
            said: RwSignal::new(None),
            details: StoredValue::new(None),
            pairing: RwSignal::new(Pairing::default()),
            made: StoredValue::new(vec![]),
        });
        match linked {
            Ok(true) => study.adopt_run(step),
            Ok(false) => {
                study.enter();
                if cursor > 0 {
                    session.fast_forward(cursor, None);
                    session.seek(cursor);
                }
            }
            Err(trouble) => session.notify(Severity::Warning, trouble.0),
        }
        study.listen();
        study
    }

    /// Follows what happens to the run, and what is opened in its place.
    fn listen(self) {
        let session = self.session;
        on_cleanup(session.observe(move |timeline| self.told(timeline)));
        session.on_navigate(move |turn| match turn {
            StepDirection::Next => self.next(),
            StepDirection::Previous => self.back(),
        });
        effect(move |before: Option<u32>| {
            let now = session.finish_count.get();
            if before.is_some_and(|before| before != now) {
                untrack(|| self.rested());
            }
            now
        });
        effect(move |before: Option<u32>| {
            let now = session.ordering_count.get();
            if before.is_some_and(|before| before != now) {
                untrack(|| self.turned_out());
            }
            now
        });
        // Who jumps to the end of a run has seen its outcome, too.
        effect(move |_| {
            let cursor = session.cursor();
            if !session.playing.get_untracked() {
                untrack(|| self.jumped(cursor));
            }
        });
        let exchange = use_exchange();
        exchange.ready(move || self.adopt_run(exchange.opened_screen()));
    }

    /// The state of the lesson; subscribes.
    pub fn with<T>(self, read: impl FnOnce(&LessonRunner) -> T) -> T {
        self.runner.with(read)
    }

    pub fn lesson(self) -> Arc<Lesson> {
        self.runner.with_untracked(|runner| runner.lesson().clone())
    }

    /// The session that has the run.
    pub fn session(self) -> Session {
        self.session
    }

    /// Changes whenever another run is put on stage.
    pub fn staged(self) -> u32 {
        self.staged.get_value()
    }

    /// Which of the step's runs is on stage, from 0; subscribes.
    pub fn scene(self) -> usize {
        self.scene.get()
    }

    /// Whose run is on stage; subscribes.
    pub fn on_stage(self) -> StagedRun {
        self.on_stage.get()
    }

    /// What the main button does now; subscribes.
    pub fn way(self) -> Way {
        let phase = self.with(LessonRunner::phase);
        match phase {
            Phase::Predict => Way::Answer,
            Phase::Watch if self.session.playing.get() || self.first_seen() => Way::Watching,
            Phase::Watch => Way::Watch,
            // Where a line is to be drawn, or a tap sets a stream going, nothing has to run before.
            Phase::Solve if self.doing.get() && !self.begun() => match self.session.config.get().tap_target {
                Some(TapTarget::Network) => Way::Answer,
                _ if self.goes_on_by_taps() => Way::Answer,
                _ => Way::Start,
            },
            Phase::Solve if self.doing.get() => Way::Again,
            Phase::Solve => Way::Try,
            // A dial stands at its first value; buttons wait for a choice.
            Phase::Adjust if self.value.get() != usize::MAX && !self.begun() => Way::Watch,
            Phase::Adjust => Way::Skip,
            Phase::Done => Way::Next,
        }
    }

    /// Whether the outcome of the step's first run has been seen; subscribes.
    pub fn first_seen(self) -> bool {
        self.seen.get() || self.scene.get() > 0
    }

    /// Whether anything has come of the run since the learner took over; subscribes. Where a tap asks nodes for
    /// something, that alone is no beginning: others may be asked before time goes on.
    fn begun(self) -> bool {
        let cursor = self.session.cursor();
        let taps = self.session.config.with(|staging| !staging.tap_command.is_empty());
        let waits = taps && self.session.view().time.0 as f64 <= self.session.start_time.get();
        self.session.playing.get() || !waits && self.mark().is_some_and(|mark| cursor > mark)
    }

    /// Presses the main button.
    pub fn go(self) {
        match untrack(|| self.way()) {
            Way::Answer => {}
            // A linked run has no known outcome, so the step could never finish with it.
            Way::Watch | Way::Watching if self.linked.get_value() => {
                self.enter();
                self.session.play();
            }
            Way::Watching => self.skip_ahead(),
            Way::Watch | Way::Start => self.session.play(),
            // It stands still until it is touched or started, so that nobody has to be quick.
            Way::Try | Way::Again => self.attempt(),
            Way::Skip | Way::Next => self.next(),
        }
    }

    /// Answers the step's question, which starts its run.
    pub fn answer(self, option: usize) {
        let known = self.runner.try_update(|runner| runner.predict(option)).flatten();
        if let Some(known) = known {
            self.remember(|progress, slug, day| progress.schedule_review(slug, &known, day));
            self.see();
        }
    }

    /// Answers with the pairs as they are; false while some are missing.
    pub fn pair_up(self) -> bool {
        let pairing = self.pairing.get_untracked();
        let complete = self.runner.try_update(|runner| runner.submit_pairing(&pairing)) == Some(true);
        if complete {
            let known = self.runner.with_untracked(|runner| runner.matching_answer().cloned());
            self.remember(|progress, slug, day| {
                known.iter().for_each(|known| progress.schedule_matching_reviews(slug, known, day));
            });
            self.see();
        }
        complete
    }

    /// What was answered wrongly comes back in another lesson.
    fn remember(self, keep: impl Fn(&mut faultline_lessons::Progress, &str, u32)) {
        let slug = self.lesson().slug.clone();
        self.shelf.update(|progress| keep(progress, &slug, today()));
    }

    /// Answers a question of the quiz.
    pub fn answer_quiz(self, question: usize, option: usize) {
        let right = self.runner.try_update(|runner| runner.answer_quiz(question, option)).flatten();
        if let Some(right) = right {
            self.session.announce(if right { tr!("Right.") } else { tr!("Not right.") });
            self.publish();
        }
    }

    /// Takes the next hint for a goal; gives how many are taken.
    pub fn hint(self, goal: &str) -> usize {
        let taken = self.runner.try_update(|runner| runner.reveal_hint(goal)).unwrap_or(0);
        self.publish();
        taken
    }

    /// What was answered in the step on screen; subscribes.
    pub fn predicted(self) -> Option<PredictionAnswer> {
        self.runner.with(LessonRunner::prediction_answer)
    }

    /// Tells the stage, the API and the shelf what has changed.
    fn publish(self) {
        let doing = self.doing.get_untracked();
        let (mut staging, status, record) = self
            .runner
            .with_untracked(|runner| (staging(runner, doing), status(runner), runner.progress().clone()));
        if self.session.restrictions.with_value(|limits| limits.disables(Feature::Faults)) {
            staging = staging.read_only();
        }
        if self.session.config.with_untracked(|old| *old != staging) {
            self.session.config.set(staging);
        }
        let slug = status.slug.clone();
        if self.session.lesson.with_untracked(|old| old.as_ref() != Some(&status)) {
            self.session.lesson.set(Some(status));
        }
        if untrack(|| self.shelf.lesson(&slug)) != record {
            self.shelf.save_lesson(&slug, &record);
        }
    }
}
