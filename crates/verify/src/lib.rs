//! The checks that every lesson must pass, run by `faultline verify` and by the tests.
//!
//! The checks execute every run of a lesson in the simulator. They search every position of each task, and
//! replay its solution against each repair. To check what learners see, they rehearse each step with the same
//! player as the page.

// Many fields are self-explanatory.
#![allow(missing_docs)]

mod answers;
mod assumptions;
mod conditions;
mod consequences;
mod dares;
pub mod designs;
mod duds;
mod execution;
mod first_moves;
pub mod frames;
mod impatient_play;
mod interaction;
mod language;
mod ordering;
pub mod pictures;
mod places;
mod play;
mod random_play;
mod reference_values;
mod rule_card;
mod slider_aims;
mod staging;
mod summary_map;
mod tasks;
mod terms;
mod text;
mod text_fit;
pub mod transcript;
mod verdicts;

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use faultline_course::{Lesson, runs};
use faultline_player::rehearsal::{Rehearsal, rehearse};
use faultline_scene::Planner;
use serde::de::{IntoDeserializer, value};
use serde::{Deserialize, Serialize};

pub use self::answers::Positions;
pub use self::duds::repeated_duds;

/// A requirement that a lesson must meet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LessonCheck {
    /// The run for each wrong answer fails an `expect`, and the run for the correct answer passes.
    WrongBeliefsFail,
    /// Each goal is unmet initially and after the wrong path, and the solution meets it. A task's search
    /// is exhaustive.
    GoalsCanBeReached,
    /// Each repair has the outcome that it claims.
    FixesHold,
    /// Some of a design step's designs survive and most don't, each blank and aim matters, and each attack works and has an
    /// explanation.
    DesignsAreSound,
    /// The file has the attacks on the current version of each design step.
    AttacksAreStored,
    /// Each step loads, reaches its outcome, and has the same digest after rewinding and replaying.
    StepsAreReversible,
    /// Every note appears, runs play at a watchable length, and runs on the summary map can be evaluated.
    RunsAreWatchable,
    /// At every pause and outcome, at each standard window size, nothing overlaps, is clipped or is too small,
    /// and no color is unexplained.
    FramesAreLegible,
    /// Machines and their buttons stay where they are during a step, and machines between steps with the same cast.
    MachinesKeepPlaces,
    /// Every run ends with a banner whose color agrees with the run.
    OutcomesAreShown,
    /// The last frame of each repair and dial value agrees with its verdict, whichever attack the learner used.
    AnswersMatchPictures,
    /// Neither doing nothing nor always taking the first move meets a goal.
    TasksNeedThought,
    /// Every dare, and every task with several conditions, names them briefly.
    ConditionsAreNamed,
    /// No dare is earned by an earlier one's solution, background traffic or luck, and each can be won late and in order.
    DaresAreIndependent,
    /// Each dare can be won with three seconds of screen time between moves, and without Pause.
    DaresAreUnhurried,
    /// A lesson ends with a playground, at least half of the steps are played on the stage, at most two are answered from a
    /// list, and machines keep their color unless a step says otherwise.
    StepsAreInteractive,
    /// Random taps, drags and undos in an open task or a playground all get a response, and lead to legible frames with a
    /// truthful verdict.
    AnyPlayWorks,
    /// With taps at random moments of a task's animations, every announcement and handle agrees with the frame on screen.
    VerdictsMatchFrames,
    /// Tapping the most prominent thing first doesn't lose a lesson's first step, and loses no other without feedback.
    FirstMovesAreFair,
    /// The rule card has at most ten short lines, each of which lights up, and it describes the knobs in force.
    RuleCard,
    /// Each end of a slider with two aims meets one of them and misses the other.
    AimsCompete,
    /// Numeric options are in ascending order.
    NumbersAscend,
    /// A quiz question states each setting from the lesson that would change its answer.
    AssumptionsAreStated,
    /// The text contains no raw program values, such as field names or brackets.
    /// Feedback doesn't repeat the verdict in front of it.
    LanguageIsPlain,
    /// Each term in the summary appears in the visible text, and terms from later lessons link to their
    /// definitions.
    TermsAreIntroduced,
    /// Word, step and question counts are within limits, and the stated duration is accurate.
    SizesAreWithinLimits,
    /// In English, each card of a step's text fits on a 390×750 phone without scrolling.
    TextFits,
    /// Quoted numbers match the reference table and don't overstate how well they were verified.
    NumbersAreSourced,
    /// Every fault that a run uses is on the lesson's palette.
    FaultsAreOnPalette,
    /// Each run has the same digest when repeated and when restored from its link.
    ReplaysAreIdentical,
}

impl LessonCheck {
    /// All checks, in reporting order.
    pub const ALL: &[LessonCheck] = &[
        LessonCheck::WrongBeliefsFail,
        LessonCheck::GoalsCanBeReached,
        LessonCheck::FixesHold,
        LessonCheck::DesignsAreSound,
        LessonCheck::AttacksAreStored,
        LessonCheck::StepsAreReversible,
        LessonCheck::RunsAreWatchable,
        LessonCheck::FramesAreLegible,
        LessonCheck::MachinesKeepPlaces,
        LessonCheck::OutcomesAreShown,
        LessonCheck::AnswersMatchPictures,
        LessonCheck::TasksNeedThought,
        LessonCheck::ConditionsAreNamed,
        LessonCheck::DaresAreIndependent,
        LessonCheck::DaresAreUnhurried,
        LessonCheck::StepsAreInteractive,
        LessonCheck::AnyPlayWorks,
        LessonCheck::VerdictsMatchFrames,
        LessonCheck::FirstMovesAreFair,
        LessonCheck::RuleCard,
        LessonCheck::AimsCompete,
        LessonCheck::NumbersAscend,
        LessonCheck::AssumptionsAreStated,
        LessonCheck::LanguageIsPlain,
        LessonCheck::TermsAreIntroduced,
        LessonCheck::SizesAreWithinLimits,
        LessonCheck::TextFits,
        LessonCheck::NumbersAreSourced,
        LessonCheck::FaultsAreOnPalette,
        LessonCheck::ReplaysAreIdentical,
    ];

    /// Returns `true` if the check enforces the course's house style. A lesson that fails it still works.
    pub fn is_editorial(self) -> bool {
        !matches!(
            self,
            LessonCheck::WrongBeliefsFail
                | LessonCheck::GoalsCanBeReached
                | LessonCheck::FixesHold
                | LessonCheck::DesignsAreSound
                | LessonCheck::StepsAreReversible
                | LessonCheck::ReplaysAreIdentical
        )
    }

    /// Returns a short description of the requirement.
    pub fn description(self) -> &'static str {
        match self {
            LessonCheck::WrongBeliefsFail => "wrong predictions fail when run",
            LessonCheck::GoalsCanBeReached => "goals are reachable, and not by accident",
            LessonCheck::FixesHold => "fixes prevent the violation",
            LessonCheck::DesignsAreSound => "few designs survive, and every attack is explained",
            LessonCheck::AttacksAreStored => "the gremlin's attacks are stored",
            LessonCheck::StepsAreReversible => "every step loads and rewinds",
            LessonCheck::RunsAreWatchable => "notes appear and runs are easy to follow",
            LessonCheck::FramesAreLegible => "frames have no layout defects",
            LessonCheck::MachinesKeepPlaces => "machines and buttons keep their places",
            LessonCheck::OutcomesAreShown => "every run ends with a banner that agrees with it",
            LessonCheck::AnswersMatchPictures => "right answers look right, and wrong ones look wrong",
            LessonCheck::TasksNeedThought => "tasks can't be won without thought",
            LessonCheck::ConditionsAreNamed => "goals name their conditions",
            LessonCheck::DaresAreIndependent => "each dare takes its own idea, at any time",
            LessonCheck::DaresAreUnhurried => "no dare needs quick hands",
            LessonCheck::StepsAreInteractive => "steps are played on one scene",
            LessonCheck::AnyPlayWorks => "random play gets responses, verdicts and legible frames",
            LessonCheck::VerdictsMatchFrames => "verdicts and handles agree with the frame on screen",
            LessonCheck::FirstMovesAreFair => "the obvious first move doesn't just lose",
            LessonCheck::RuleCard => "the rule card is short, lights up and follows the knobs",
            LessonCheck::AimsCompete => "neither end of a slider meets both aims",
            LessonCheck::NumbersAscend => "numeric options ascend",
            LessonCheck::AssumptionsAreStated => "quiz questions state their assumptions",
            LessonCheck::LanguageIsPlain => "text is free of code-like notation and repeated verdicts",
            LessonCheck::TermsAreIntroduced => "terms are used and defined",
            LessonCheck::SizesAreWithinLimits => "text is within length limits",
            LessonCheck::TextFits => "text fits on a phone",
            LessonCheck::NumbersAreSourced => "numbers match their sources",
            LessonCheck::FaultsAreOnPalette => "every fault used is on the palette",
            LessonCheck::ReplaysAreIdentical => "replays are identical",
        }
    }
}

impl FromStr for LessonCheck {
    type Err = value::Error;

    /// Parses a check's ID, such as `fixes-hold`.
    fn from_str(id: &str) -> Result<LessonCheck, value::Error> {
        LessonCheck::deserialize(id.into_deserializer())
    }
}

/// The result of applying one check to one part of a lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    pub check: LessonCheck,
    /// The part of the lesson that was checked.
    pub subject: String,
    /// Whether the check passed.
    pub passed: bool,
    /// The observed result, or the reason for the failure.
    pub detail: String,
}

/// A claim of a lesson that no check could confirm or refute, such as an answer without a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unchecked {
    /// The part of the lesson that makes the claim.
    pub subject: String,
    /// The claim, and what it would take to check it.
    pub detail: String,
}

/// The results of all checks for one lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The lesson's slug.
    pub slug: String,
    /// Whether the lesson is a draft, which passes even if editorial checks fail.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub draft: bool,
    /// The findings, grouped by check.
    pub findings: Vec<Finding>,
    /// The claims that weren't checked. They don't fail the lesson.
    pub unchecked: Vec<Unchecked>,
}

impl Report {
    fn new(lesson: &Lesson) -> Report {
        Report { slug: lesson.slug.clone(), draft: lesson.draft, findings: vec![], unchecked: vec![] }
    }

    /// Returns `true` if every check passed, apart from warnings.
    pub fn passed(&self) -> bool {
        self.failures().all(|finding| self.only_warns(finding.check))
    }

    fn only_warns(&self, check: LessonCheck) -> bool {
        self.draft && check.is_editorial()
    }

    /// Returns the findings that failed, including warnings.
    pub fn failures(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| !finding.passed)
    }

    fn record(&mut self, check: LessonCheck, subject: &str, outcome: Result<String, String>) {
        let passed = outcome.is_ok();
        let (Ok(detail) | Err(detail)) = outcome;
        self.findings.push(Finding { check, subject: subject.to_owned(), passed, detail });
    }

    fn record_unchecked(&mut self, subject: &str, detail: String) {
        self.unchecked.push(Unchecked { subject: subject.to_owned(), detail });
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for &check in LessonCheck::ALL {
            let findings = || self.findings.iter().filter(move |finding| finding.check == check);
            let failed = findings().filter(|finding| !finding.passed).count();
            if findings().next().is_none() {
                continue;
            }
            let mark = match failed {
                0 => "✓",
                _ if self.only_warns(check) => "warning:",
                _ => "✗",
            };
            writeln!(f, "{mark} {}: {} checked, {failed} failed", check.description(), findings().count())?;
            for finding in findings().filter(|finding| !finding.passed) {
                writeln!(f, "    {}: {}", finding.subject, finding.detail)?;
            }
        }
        if !self.unchecked.is_empty() {
            writeln!(f, "? not checked: {}", self.unchecked.len())?;
        }
        self.unchecked.iter().try_for_each(|it| writeln!(f, "    {}: {}", it.subject, it.detail))
    }
}

/// Runs all checks on a lesson.
pub fn check(lesson: &Lesson) -> Report {
    Checker::new(lesson.clone()).finish()
}

/// Checks only the frames and the fit of the text. The other checks don't apply to the short replays of incidents.
pub fn check_replay(lesson: &Lesson) -> Report {
    let lesson = Arc::new(lesson.clone());
    let (mut report, mut rehearsals) = (Report::new(&lesson), vec![]);
    for step in (0..lesson.steps.len()).filter(|&step| frames::is_staged(&lesson, step)) {
        if let Some(rehearsal) = try_rehearse(&lesson, step, &mut report) {
            staging::check_frames(&lesson, step, &rehearsal, &mut report);
            text_fit::check_replay(&lesson, step, &rehearsal, &mut report);
            rehearsals.push(rehearsal);
        }
    }
    staging::check_shown_names(&lesson, &rehearsals, &mut report);
    report
}

/// Rehearses a step, and records a finding if that fails.
fn try_rehearse(lesson: &Arc<Lesson>, step: usize, report: &mut Report) -> Option<Rehearsal> {
    let record = |error: &_| {
        let message = format!("the step can't be played: {error}");
        report.record(LessonCheck::StepsAreReversible, &step_subject(lesson, step), Err(message));
    };
    rehearse(lesson, step).inspect_err(record).ok()
}

/// Names a step in a finding, as in "step 2 (Two leaders)".
fn step_subject(lesson: &Lesson, step: usize) -> String {
    format!("step {} ({})", step + 1, lesson.steps[step].title)
}

/// A unit of work for the [`Checker`].
#[derive(Clone, Copy)]
enum Task {
    Run(usize),
    Step(usize),
    Quiz(usize),
    Searches(usize),
    StoredAttacks(usize),
    Designs(usize),
    FirstMoves(usize),
    Verdicts(usize),
    RandomPlay(usize),
    ImpatientPlay(usize),
    Dares(usize),
    Pace(usize),
    Places,
    Text,
}

impl Task {
    /// Returns `false` if the task is slow and has no findings for `check`.
    fn is_needed_for(self, check: LessonCheck) -> bool {
        match check {
            LessonCheck::AssumptionsAreStated => matches!(self, Task::Quiz(_)),
            LessonCheck::DesignsAreSound => matches!(self, Task::StoredAttacks(_) | Task::Designs(_)),
            LessonCheck::AttacksAreStored => matches!(self, Task::StoredAttacks(_)),
            LessonCheck::AnyPlayWorks => matches!(self, Task::RandomPlay(_)),
            LessonCheck::VerdictsMatchFrames => matches!(self, Task::ImpatientPlay(_)),
            LessonCheck::FirstMovesAreFair => matches!(self, Task::FirstMoves(_)),
            LessonCheck::TextFits => matches!(self, Task::Step(_) | Task::Quiz(_)),
            LessonCheck::DaresAreIndependent => matches!(self, Task::Dares(_)),
            LessonCheck::DaresAreUnhurried => matches!(self, Task::Pace(_)),
            LessonCheck::AnswersMatchPictures => matches!(self, Task::Verdicts(_)),
            LessonCheck::MachinesKeepPlaces => matches!(self, Task::Places),
            LessonCheck::FixesHold => matches!(self, Task::Searches(_)),
            LessonCheck::GoalsCanBeReached | LessonCheck::RunsAreWatchable => {
                !matches!(self, Task::RandomPlay(_) | Task::Dares(_) | Task::Pace(_) | Task::Designs(_))
            }
            _ => matches!(self, Task::Run(_) | Task::Step(_) | Task::Quiz(_) | Task::Text),
        }
    }
}

/// Checks a lesson incrementally, so that the caller can report progress.
pub struct Checker {
    lesson: Arc<Lesson>,
    report: Report,
    tasks: Vec<Task>,
    completed_tasks: usize,
    /// The percentage of the random plays to make.
    play_percent: u32,
    /// The runs of each step checked so far, for the transcript.
    rehearsals: Vec<Rehearsal>,
    /// A phone's stage, as those steps have left it.
    phone: Planner,
    /// The only check to report, if not all.
    only_check: Option<LessonCheck>,
}

impl Checker {
    pub fn new(lesson: Lesson) -> Checker {
        let report = Report::new(&lesson);
        let (runs, steps) = (0..runs::all(&lesson).len(), 0..lesson.steps.len());
        let tasks = runs.map(Task::Run).chain(steps.clone().map(Task::Step)).chain(steps.flat_map(|it| {
            [
                Task::Searches(it),
                Task::StoredAttacks(it),
                Task::Designs(it),
                Task::FirstMoves(it),
                Task::RandomPlay(it),
                Task::ImpatientPlay(it),
                Task::Dares(it),
                Task::Pace(it),
                Task::Verdicts(it),
            ]
        }));
        let tasks =
            tasks.chain((0..lesson.quiz.len()).map(Task::Quiz)).chain([Task::Places, Task::Text]).collect();
        Checker {
            lesson: Arc::new(lesson),
            report,
            tasks,
            completed_tasks: 0,
            play_percent: 100,
            rehearsals: vec![],
            phone: Planner::default(),
            only_check: None,
        }
    }

    /// Skips the tasks' searches and random play, which take most of the time.
    #[must_use]
    pub fn without_searches(mut self) -> Checker {
        self.tasks.retain(|task| {
            !matches!(
                task,
                Task::Searches(_)
                    | Task::Designs(_)
                    | Task::FirstMoves(_)
                    | Task::RandomPlay(_)
                    | Task::ImpatientPlay(_)
                    | Task::Dares(_)
                    | Task::Verdicts(_)
            )
        });
        for (index, step) in self.lesson.steps.iter().enumerate() {
            for goal in step.goals.iter().filter(|_| step.task.is_some()) {
                let subject = format!("{}, goal {}", step_subject(&self.lesson, index), goal.id);
                self.report.record_unchecked(&subject, "the search was skipped".to_owned());
            }
        }
        self
    }

    /// Replays the stored attacks of design steps without searching for others.
    #[must_use]
    pub fn without_design_searches(mut self) -> Checker {
        self.tasks.retain(|task| !matches!(task, Task::Designs(_)));
        self
    }

    /// Makes only the first `percent` of each step's random plays.
    #[must_use]
    pub fn with_play_percent(self, percent: u32) -> Checker {
        Checker { play_percent: percent, ..self }
    }

    /// Runs only the searches, which prove a puzzle's par and the outcome of each repair.
    #[must_use]
    pub fn only_searches(mut self) -> Checker {
        self.tasks.retain(|task| matches!(task, Task::Searches(_) | Task::FirstMoves(_)));
        self
    }

    /// Runs only the random plays.
    #[must_use]
    pub fn only_random_play(mut self) -> Checker {
        self.tasks
            .retain(|task| matches!(task, Task::RandomPlay(_) | Task::ImpatientPlay(_) | Task::Dares(_)));
        self
    }

    /// Reports only one check, and skips the work of the others where it can.
    #[must_use]
    pub fn only_check(mut self, check: LessonCheck) -> Checker {
        self.tasks.retain(|task| task.is_needed_for(check));
        Checker { only_check: Some(check), ..self }
    }

    /// Checks only the step with this index, apart from its text.
    #[must_use]
    pub fn only_step(mut self, index: usize) -> Checker {
        let runs = runs::all(&self.lesson);
        self.tasks.retain(|task| match *task {
            Task::Run(run) => runs[run].step == Some(index),
            Task::Step(step)
            | Task::Searches(step)
            | Task::StoredAttacks(step)
            | Task::Designs(step)
            | Task::Verdicts(step)
            | Task::FirstMoves(step)
            | Task::RandomPlay(step)
            | Task::ImpatientPlay(step)
            | Task::Dares(step)
            | Task::Pace(step) => step == index,
            Task::Quiz(_) | Task::Places | Task::Text => false,
        });
        self
    }

    /// Returns the number of completed tasks and the total number of tasks.
    pub fn progress(&self) -> (usize, usize) {
        (self.completed_tasks, self.tasks.len())
    }

    /// Describes the next task, or returns `None` if none is left.
    pub fn status(&self) -> Option<String> {
        let (work, index) = match *self.tasks.get(self.completed_tasks)? {
            Task::Run(run) => ("playing run", run),
            Task::Quiz(question) => ("checking quiz question", question),
            Task::Step(step) | Task::StoredAttacks(step) | Task::Verdicts(step) => ("checking step", step),
            Task::Searches(step) | Task::FirstMoves(step) => ("searching every position of step", step),
            Task::Designs(step) => ("searching for attacks on the designs of step", step),
            Task::RandomPlay(step) | Task::ImpatientPlay(step) | Task::Dares(step) | Task::Pace(step) => {
                ("making random moves in step", step)
            }
            Task::Places | Task::Text => return Some("checking the whole lesson".to_owned()),
        };
        Some(format!("{work} {}", index + 1))
    }

    /// Performs the next task. Returns `false` if none was left.
    pub fn step(&mut self) -> bool {
        let Checker { lesson, report, tasks, completed_tasks, play_percent, rehearsals, phone, .. } = self;
        match tasks.get(*completed_tasks).copied() {
            Some(Task::Run(run)) => execution::check_run(lesson, run, report),
            Some(Task::Step(step)) => {
                execution::check_step(lesson, step, report);
                conditions::check_conditions(lesson, step, report);
                slider_aims::check_step(lesson, step, report);
                tasks::check_tasks(lesson, step, report);
                let rehearsal = try_rehearse(lesson, step, report);
                if let Some(rehearsal) = &rehearsal {
                    staging::check_runs(lesson, step, rehearsal, report);
                    staging::check_frames(lesson, step, rehearsal, report);
                    rule_card::check_step(lesson, step, rehearsal, report);
                    text_fit::check_step(lesson, step, rehearsal, phone, report);
                }
                rehearsals.push(Rehearsal { stills: vec![], ..rehearsal.unwrap_or_default() });
            }
            Some(Task::Quiz(question)) => {
                let stills = staging::check_quiz_run(lesson, question, report);
                text_fit::quiz::check_question(lesson, question, &stills, report);
                assumptions::check_question(lesson, question, report);
            }
            Some(Task::Searches(step)) => interaction::check_step(lesson, step, report),
            Some(Task::StoredAttacks(step)) => designs::check_stored(lesson, step, report),
            Some(Task::Designs(step)) => designs::check_exhaustively(lesson, step, report),
            Some(Task::Verdicts(step)) => verdicts::check_step(lesson, step, report),
            Some(Task::RandomPlay(step)) => interaction::check_play(lesson, step, *play_percent, report),
            Some(Task::FirstMoves(step)) => first_moves::check(lesson, step, report),
            Some(Task::Dares(step)) => dares::check_dares(lesson, step, *play_percent, report),
            Some(Task::ImpatientPlay(step)) => {
                interaction::check_impatient_play(lesson, step, *play_percent, report)
            }
            Some(Task::Pace(step)) => dares::check_pace(lesson, step, report),
            Some(Task::Places) => places::check_places(lesson, report),
            Some(Task::Text) => {
                language::check_language(lesson, rehearsals, report);
                rule_card::check_lesson(lesson, rehearsals, report);
                staging::check_shown_names(lesson, rehearsals, report);
                answers::check_answers(lesson, report);
                interaction::check_shape(lesson, report);
                text::check_sizes(lesson, report);
                text::check_numbers(lesson, report);
            }
            None => return false,
        }
        *completed_tasks += 1;
        true
    }

    /// Performs all remaining tasks and returns the findings.
    pub fn finish(mut self) -> Report {
        while self.step() {}
        self.report()
    }

    /// Returns the findings so far, grouped by check.
    pub fn report(mut self) -> Report {
        if let Some(check) = self.only_check {
            self.report
                .findings
                .retain(|it| it.check == check || it.check == LessonCheck::StepsAreReversible && !it.passed);
            self.report.unchecked.clear();
            if self.report.findings.is_empty() {
                self.report.record_unchecked(
                    check.description(),
                    "nothing here is subject to this check".to_owned(),
                );
            }
        }
        self.report.findings.sort_by_key(|finding| finding.check);
        self.report
    }
}
