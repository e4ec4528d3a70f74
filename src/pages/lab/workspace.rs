//! The state of an exercise's page, and the commands that change it.

use std::rc::Rc;

use faultline_lab::Config;
use faultline_lab::exercise::{self, BLANK, Builtin, Exercise};
use faultline_lab::judge::{CodeError, Report, Verdict};
use faultline_sim::Run;
use gloo_timers::callback::Timeout;

use super::CUSTOM;
use super::panels::Panel;
use super::run_player::RunPlayer;
use crate::platform::draft::{Draft, WorkKey};
use crate::platform::location::query_parameter;
use crate::platform::worker::{LabError, LabWorker};
use crate::session::{
    CurrentRun, Feature, Playback, Restrictions, use_playback, use_restrictions, use_run, use_view_mode,
};
use crate::ui::widgets::editor::{Diagnostic, Editor, Severity};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The pause in typing after which the code is checked for errors.
const CHECK_DELAY_MS: u32 = 700;

/// The state of the judge.
#[derive(Clone, Default, PartialEq)]
pub enum Judging {
    #[default]
    Idle,
    /// The fraction that is done, and the results so far once there are any.
    Running(f32, Option<Rc<Report>>),
    /// The report, and the code that it is about.
    Done(Rc<Report>, String),
}

handle! {
    /// A copyable handle to the state of an exercise's page.
    Workspace of WorkspaceSignals
}

/// The state behind a [`Workspace`].
pub struct WorkspaceSignals {
    pub run: CurrentRun,
    pub playback: Playback,
    /// Whether a phone shows the editor instead of the stage.
    pub shows_code: RwSignal<bool>,
    pub restrictions: Restrictions,
    pub player: RunPlayer,
    pub editor: Editor,
    /// The exercise. Only the blank page's ever changes, along with its workload.
    pub exercise: RwSignal<Exercise>,
    /// The exercise's number and reference solution, unless it is the blank page or a teacher's.
    pub builtin: Option<&'static Builtin>,
    pub work: Draft,
    /// The message that offers to undo a replacement of the draft.
    pub replacement: RwSignal<Option<&'static str>>,
    pub judging: RwSignal<Judging>,
    /// The reason that the code in the editor can't run.
    pub problem: RwSignal<Option<LabError>>,
    /// The panel that covers the stage.
    pub panel: RwSignal<Option<Panel>>,
    /// Whether a teacher is reading a student's code. Nothing is then loaded from storage or saved to it.
    pub is_review: bool,
    /// Whether this is the blank page.
    pub is_blank: bool,
    /// Whether the code may run without a click. A teacher's starter code may not, until the first one.
    is_trusted: StoredValue<bool>,
    pending_check: StoredValue<Option<Timeout>>,
    judge: LabWorker,
}

impl Workspace {
    /// Restores the saved work on the exercise at `lab/<page>/`.
    pub fn new(page: &str, exercise: Exercise, has_linked_run: bool) -> Workspace {
        let (playback, mode) = (use_playback(), use_view_mode());
        let slug = if page == CUSTOM { format!("{CUSTOM}/{}", exercise.slug) } else { page.to_owned() };
        let owner = query_parameter("owner");
        let is_review = has_linked_run && owner.is_none() && query_parameter("student").is_some();
        let draft = Draft::open((!is_review).then(|| WorkKey::new(owner.as_deref(), &slug)));
        let work = untrack(|| draft.with(Clone::clone));
        let chosen = work.workload.as_deref().filter(|_| page == BLANK);
        let exercise = chosen.and_then(|workload| exercise::blank(Some(workload))).unwrap_or(exercise);
        let workspace = Workspace::from_signals(WorkspaceSignals {
            run: use_run(),
            playback,
            shows_code: RwSignal::new(true),
            restrictions: use_restrictions(),
            player: RunPlayer::new(),
            editor: Editor::new(work.draft.as_ref().unwrap_or(&exercise.starter)),
            exercise: RwSignal::new(exercise),
            builtin: exercise::builtin(page),
            is_trusted: StoredValue::new(page != CUSTOM && !is_review),
            is_review,
            work: draft,
            replacement: RwSignal::new(None),
            judging: RwSignal::new(Judging::Idle),
            problem: RwSignal::new(None),
            panel: RwSignal::new(Some(Panel::Task)),
            is_blank: page == BLANK,
            pending_check: StoredValue::new(None),
            judge: LabWorker::new(),
        });
        effect(move |_| workspace.editor.diagnostics.set(workspace.diagnostics()));
        let highlights = Memo::new(move |_| match workspace.is_run_current() {
            true => workspace.player.highlights(),
            false => vec![],
        });
        effect(move |_| workspace.editor.highlights.set(highlights.get()));
        // Neither playback nor the side panel is of any use without the stage.
        effect(move |_| {
            if playback.is_playing() {
                workspace.uncover_stage();
            }
        });
        effect(move |_| {
            if mode.shows_details() {
                workspace.shows_code.set(false);
                workspace.uncover_stage();
            }
        });
        workspace.check();
        workspace
    }

    /// Returns `true` unless the URL hides or locks `feature`.
    pub fn allows(self, feature: Feature) -> bool {
        !self.restrictions.disables(feature)
    }

    /// Returns `true` if the stage is running the code that is in the editor. Reactive.
    pub fn is_run_current(self) -> bool {
        self.player.source.with(|source| self.editor.text().with(|text| source.as_deref() == Some(text)))
    }

    fn diagnostics(self) -> Vec<Diagnostic> {
        let error = match self.problem.get() {
            Some(LabError::Code(error)) => Some(error),
            _ => self.player.error.get().filter(|_| untrack(|| self.is_run_current())),
        };
        let Some(CodeError { message, line: Some(line), .. }) = error else { return vec![] };
        vec![Diagnostic { line: line as usize, severity: Severity::Error, message }]
    }

    /// Saves an edit, and checks the code once typing pauses.
    pub fn on_edit(self, text: String) {
        self.work.update(|work| work.draft = Some(text.clone()));
        self.pending_check.set_value(Some(Timeout::new(CHECK_DELAY_MS, move || self.check())));
    }

    /// Replaces the draft, keeping the old one, and shows `message` with an Undo button.
    pub fn replace_draft(self, text: &str, message: &'static str) {
        let draft = self.editor.text().get_untracked();
        if draft != text {
            self.work.update(|work| work.set_aside(&draft));
            self.editor.replace(text);
            self.replacement.set(Some(message));
            announce(message);
        }
    }

    /// Brings back the draft that was replaced last.
    pub fn restore_draft(self) {
        let draft = self.editor.text().get_untracked();
        let is_worth_keeping = self.exercise.with_untracked(|exercise| exercise.starter != draft);
        let Some(earlier) = self.work.take_earlier(is_worth_keeping.then_some(&draft)) else { return };
        self.editor.replace(&earlier);
        self.replacement.set(None);
        announce(tr!("Your earlier draft is back."));
    }

    /// Switches the blank page to another workload. Starter code that hasn't been edited changes with it.
    pub fn choose_workload(self, workload: &str) {
        let Some(exercise) = exercise::blank(Some(workload)) else { return };
        if self.exercise.with_untracked(|old| old.starter == self.editor.text().get_untracked()) {
            self.editor.replace(&exercise.starter);
        }
        self.work.update(|work| work.workload = Some(workload.to_owned()));
        self.exercise.set(exercise);
        self.stop_judging();
    }

    /// Looks for errors in the code. If nothing has happened on the stage yet, it gets the new code too.
    fn check(self) {
        let is_judging = self.judging.with_untracked(|judging| matches!(judging, Judging::Running(..)));
        if !self.is_trusted.get_value() || is_judging {
            return;
        }
        let run = self.new_run();
        self.player.rehearse(run.clone(), move |result| {
            if self.report_problem(&run, result) && untrack(|| self.run.len()) == 0 {
                self.player.open(&run);
            }
        });
    }

    /// Starts a new run of the code in the editor, and calls `then` once it is on the stage.
    pub fn start_run(self, then: impl Fn() + 'static) {
        self.open_run(self.new_run(), then);
    }

    /// Plays a new run, in which the learner sends the requests and injects the faults.
    pub fn run_by_hand(self) {
        self.stop_judging();
        self.start_run(move || {
            self.show(None);
            self.playback.play();
        });
    }

    /// Calls `then` once the stage is running the code in the editor, starting a new run if necessary.
    pub fn with_current_run(self, then: impl Fn() + 'static) {
        if untrack(|| self.is_run_current()) { then() } else { self.start_run(then) }
    }

    fn open_run(self, run: Run, then: impl Fn() + 'static) {
        self.is_trusted.set_value(true);
        self.pending_check.set_value(None);
        self.player.rehearse(run.clone(), move |result| {
            if self.report_problem(&run, result) {
                self.player.open(&run);
                then();
            } else {
                self.shows_code.set(true);
            }
        });
    }

    fn new_run(self) -> Run {
        Run::new(
            self.exercise.with_untracked(|exercise| exercise.scenario(&self.editor.text().get_untracked())),
        )
    }

    /// Shows or clears the error from rehearsing `run`, unless the code has changed since. Returns `true` if the
    /// rehearsal succeeded.
    fn report_problem(self, run: &Run, result: Result<(), LabError>) -> bool {
        let (succeeded, source) =
            (result.is_ok(), Config::from_scenario(&run.scenario).map(|config| config.source));
        if source.is_none_or(|source| self.editor.text().with_untracked(|text| **text == *source)) {
            self.problem.set(result.err());
        }
        succeeded
    }

    /// Asks whether to run the code in a run from a link or a file.
    pub fn offer(self, run: Run) {
        if let Some(config) = Config::from_scenario(&run.scenario).filter(|_| self.is_review) {
            self.is_trusted.set_value(false);
            self.editor.reset(&config.source);
        }
        self.show(Some(Panel::Consent(Rc::new(run))));
        request_animation_frame(|| _ = focus_on(".lab-panel h2"));
    }

    /// Puts the code of an offered run in the editor, and the run on the stage.
    pub fn accept(self, run: Run) {
        self.close_panel();
        if let Some(config) = Config::from_scenario(&run.scenario) {
            self.replace_draft(&config.source, tr!("The shared code replaced your draft."));
            if self.is_blank {
                self.choose_workload(config.workload.name());
            }
        }
        self.stop_judging();
        self.open_run(run, || {});
    }

    /// Looks for a run that breaks the code in the editor.
    pub fn start_judging(self) {
        let source = self.editor.text().get_untracked();
        self.is_trusted.set_value(true);
        self.pending_check.set_value(None);
        self.player.cancel_rehearsal();
        self.playback.pause();
        self.problem.set(None);
        self.judging.set(Judging::Running(0.0, None));
        announce(tr!("Trying to break your code…"));
        self.work.update(|work| work.tries += 1);
        let on_progress =
            move |fraction, report| self.judging.set(Judging::Running(fraction, Some(Rc::new(report))));
        self.judge.judge(
            self.exercise.get_untracked(),
            source.clone(),
            variant(),
            on_progress,
            move |result| match result {
                Ok(Report { error: Some(error), .. }) => self.fail(LabError::Code(error)),
                Ok(report) => self.conclude(report, source.clone()),
                Err(error) => self.fail(error),
            },
        );
    }

    /// Cancels the judge, or clears its last verdict.
    pub fn stop_judging(self) {
        self.judge.cancel();
        self.judging.set(Judging::Idle);
    }

    fn fail(self, error: LabError) {
        self.judging.set(Judging::Idle);
        self.problem.set(Some(error));
    }

    fn conclude(self, report: Report, source: String) {
        if report.verdict == Verdict::Passed {
            self.work.update(|work| work.passed = Some(source.clone()));
        }
        match report.failure.clone() {
            Some(failure) => self.player.show_failure(Rc::new(failure)),
            None => self.player.show_example(self.exercise.get_untracked(), source.clone(), variant()),
        }
        self.judging.set(Judging::Done(Rc::new(report), source));
        self.uncover_stage();
        self.shows_code.set(false);
    }

    /// Closes any panel but the question about shared code, which needs an answer.
    fn uncover_stage(self) {
        self.panel.maybe_update(|panel| panel.take_if(|panel| !matches!(panel, Panel::Consent(_))).is_some());
    }

    /// Shows `panel`, or else the stage. Leaving the question about shared code declines it.
    pub fn show(self, panel: Option<Panel>) {
        let is_consent = |panel: &Option<Panel>| matches!(panel, Some(Panel::Consent(_)));
        if self.panel.with_untracked(is_consent) && !is_consent(&panel) && !self.is_review {
            super::consent::clear_fragment();
        }
        if panel.is_some() {
            self.playback.pause();
        }
        self.panel.set(panel);
        self.shows_code.set(false);
    }

    /// Closes the panel from a control inside it, which takes the focus with it.
    pub fn close_panel(self) {
        self.show(None);
        request_animation_frame(|| _ = focus_on(".lab-tabs [aria-pressed=true]"));
    }
}

/// Returns the seed of the judge's random runs. Homework gives each student their own.
fn variant() -> u32 {
    query_parameter("variant").and_then(|variant| variant.parse().ok()).unwrap_or(0)
}
