//! The lesson player: a state machine that the page and the lesson checks both drive.
//!
//! A driver owns the [`Timeline`] on the stage. It reports the learner's actions, elapsed screen time and
//! each event of the run to [`Player::update`], and carries out the [`Command`]s that come back. The player
//! has no timers and does no I/O, so [`rehearse`] sees exactly what a learner sees.

mod advice;
mod attempt;
mod consequences;
mod demonstration;
mod hands;
mod moves;
mod ordering;
mod playback;
mod presenter;
mod random_play;
mod rehearsal;
mod runs;
mod staging;
#[cfg(test)]
mod tests;
mod verdict;

use std::sync::Arc;

use faultline_course::moves::OpenMove;
use faultline_course::runs::PrepareError;
use faultline_course::{Inline, Lesson, ScriptedRun, Setting, Settings, Step};
use faultline_i18n::tr;
use faultline_model::{Cast, NodeId, Time};
use faultline_scene::{Requirements, Scene, Target};
use faultline_sim::{Action, Operation, Run, Timeline};

pub use self::consequences::{CONSEQUENCE_SECONDS, silent_faults};
pub use self::moves::{Move, move_label, replay_move};
pub use self::ordering::linearization_points;
use self::playback::Playback;
pub use self::presenter::{Beat, Presenter, Slide, SlideState, Turn};
pub use self::random_play::play_randomly;
pub use self::rehearsal::{
    AttemptResult, Cue, Path, Rehearsal, RehearsedRun, Still, attempt, closing_still, rehearse, rehearse_quiz,
};
pub(crate) use self::runs::alternative_runs;
pub use self::runs::move_keys;
pub use self::staging::still_staging;
pub use self::verdict::describe_trial;
use crate::GoalCost;
use crate::pacing::Advance;
use crate::runner::{LessonRunner, Phase, Screen};
use crate::task::{Advice, Inquiry};

/// Something that the learner did, or that happened to the run on the stage.
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// Opens the current step afresh.
    Enter,
    /// Follows the run on the stage, which came from a link or a file, and shows its screen. Without a
    /// screen, picks the step that matches the run's scenario.
    Adopt(Option<Screen>),
    /// Presses the main button. See [`Player::primary_action`].
    Primary,
    /// Moves to the next screen, even if the step is incomplete.
    Next,
    /// Moves to the previous screen.
    Back,
    /// Opens the step with this index.
    Open(usize),
    /// Answers the step's prediction with this option.
    Predict(usize),
    /// Answers the step's matching exercise.
    Match(Pairing),
    /// Answers a quiz question: `(question, option)`.
    AnswerQuiz(usize, usize),
    /// Starts the quiz over, once every question has been answered.
    RetryQuiz,
    /// Plays the run of the correct answer to the quiz question with this index.
    ShowQuizRun(usize),
    /// Runs the dial value with this index.
    Choose(usize),
    /// Declares that no dial value meets the goal.
    ChooseNone,
    /// Completes the step's ordering exercise.
    Ordered,
    /// Makes the move with this key, as soon as the previous move has played out.
    Move(String),
    /// Taps a machine, a message or a wire. It makes a move if the target has exactly one, and otherwise gets a remark.
    Tap(Target),
    /// Asks for a response to a tap that had no effect, on a target or else on the ground.
    Explain(Option<Target>),
    /// Presses a handle, or lets go of a knob.
    Use(OpenMove),
    /// Moves a knob to a stop, without letting go.
    Drag(OpenMove),
    /// Lets go of a knob without making its move.
    CancelDrag,
    /// Swipes between these machines and the rest.
    Split(Vec<NodeId>),
    /// Sets a control of the playground: `(control, value)`.
    Control(usize, usize),
    /// Reveals the next hint for the dare with this index.
    HintFor(usize),
    /// Plays the solution of the dare with this index.
    ShowDare(usize),
    /// Plays someone else's moves in the task, one per line. In a puzzle, that counts as a hint.
    Replay(String),
    /// Answers the player's [`Player::inquiry`].
    Advise(Inquiry, Advice),
    /// Takes back moves until the goal is within reach again.
    Backtrack,
    /// Starts an attempt on the system with the repair that is on the stage.
    AttackRepair,
    /// Takes back the learner's last move or intervention.
    Undo,
    /// Starts a new attempt at the step's goals.
    Reset,
    /// Reveals the next hint.
    Hint,
    /// Switches to demonstration mode, for an embed with no text pane. Loads the goal's solution, a choice's
    /// first failing option, or the run behind an ordering exercise.
    Demonstrate,
    /// Reports a press of Play. After [`Input::Demonstrate`], this moves from a finished run to the step's next
    /// one, since there is no main button.
    Play,
    /// Restarts the step's run with these knobs. Goals count only when there are none.
    SetKnobs(Vec<Setting>),
    /// Puts a trial on the stage and keeps the step's own run aside.
    ShowTrial(TrialId),
    /// Brings back the step's own run after [`Input::ShowTrial`] or [`Input::ShowQuizRun`].
    CloseTrial,
    /// Reports this many milliseconds of guided playback.
    Tick(f64),
    /// Reports that the run advanced by one event. The commands in response never move the cursor.
    Event,
    /// Reports that playback is paused, and that the cursor may have moved.
    Seek,
}

/// The state of the driver's playback.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    Paused,
    /// Playing at the player's pace, through [`Input::Tick`].
    Guided,
    /// Playing at a speed that the learner chose.
    Manual,
}

/// An instruction to the driver.
pub enum Command {
    /// Pauses playback and puts this timeline on the stage.
    Load(Box<Timeline>),
    /// Starts playback.
    Play,
    /// Pauses playback.
    Pause,
    /// Runs the events that are due, reporting each as [`Input::Event`].
    Advance(Advance),
    /// Ends the current [`Command::Advance`] at this event without pausing.
    Yield,
    /// Runs this many events at once, reporting each as [`Input::Event`].
    Step(u32),
    /// Applies an intervention at the displayed time, and reports it as [`Input::Event`].
    Act(Action),
    /// Like [`Command::Act`], for a line of a script.
    Perform(String),
    /// Forgets the events before this position, with [`Timeline::forget_before`].
    Forget(u32),
    /// Shows a short note for a moment, at a target if there is one, and speaks it.
    Remark(Option<Target>, String),
    /// Marks a win.
    Celebrate,
    /// Speaks this text in the live region.
    Announce(String),
    /// Displays this text as a notice.
    Notify(&'static str),
    /// Brings new feedback into view, and speaks this text after the narration of the last event.
    Conclude(String),
    /// Presents a new screen from its top.
    ShowScreen(Screen),
    /// Brings the step's answers into view.
    ShowAnswers,
    /// Saves the progress of [`Player::settled_runner`], because a goal has been earned.
    Save,
    /// Reports that a run couldn't be prepared.
    Fail(PrepareError),
}

/// The effect of the main button.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PrimaryAction {
    /// Starts the scripted run.
    Watch,
    /// Jumps to the outcome of the run.
    SkipAhead,
    /// Starts the follow-up run with this index.
    FollowUp(usize),
    /// Returns to the options after a failed choice.
    TryAnother,
    /// Starts the first attempt at the goals.
    Try,
    /// Starts a new attempt.
    Reset,
    /// Moves to the next screen.
    Next,
}

/// The origin of the run on the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunId {
    /// The step's own run.
    Main,
    /// The setup of a choice that hasn't been made yet.
    Preview,
    /// The run for the dial value with this index.
    Dial(usize),
    /// The run in which the system with this repair, a dial value, fails to do its job. It follows that value's run.
    Job(usize),
    /// The follow-up run with this index.
    FollowUp(usize),
    /// The learner's attempt at the goals.
    Attempt,
    /// A scripted attempt, which doesn't count toward the learner's progress.
    Demonstration,
    /// A run that tests an answer.
    Trial(TrialId),
    /// The run of a quiz question.
    Quiz,
    /// A run from a link or a file.
    Linked,
}

/// A finished run that is plotted on the summary map.
#[derive(Clone, Debug)]
pub struct PlottedRun {
    /// The index of the step, and of the run within it.
    position: (usize, usize),
    /// The run's label on the map.
    pub name: String,
    /// The client history, including the setup.
    pub operations: Vec<Operation>,
    /// The time at which the visible part of the run began.
    pub since: Time,
}

/// The state of one visit to a step.
#[derive(Clone, Default)]
struct Visit {
    /// The selected dial value. A choice has none at first.
    value: Option<usize>,
    /// The dial values whose runs were seen to the end, each with whether it met the goal.
    results: Vec<(usize, bool)>,
    /// The last option that failed, with the final scene of its run.
    failed_choice: Option<(usize, Arc<Scene>)>,
    /// Whether the run on the stage came from a link or a file, and departs from the step's own.
    is_foreign: bool,
    /// Whether the ordering exercise displays its solution.
    shows_order: bool,
    /// The moves that a puzzle's variant starts with, which can't be undone.
    opening: Vec<Move>,
    /// The learner's moves, each with the cursor position before it.
    moves_made: Vec<(Move, u32)>,
    /// The moves offered at the last decision.
    moves: Vec<Move>,
    /// The moves that will be offered at the next decision, while one plays out. `None` at a decision.
    next_moves: Option<Vec<Move>>,
    /// The move that the learner chose while an earlier one was still playing.
    queued_move: Option<OpenMove>,
    /// The result of the attempt, once it's over.
    result: Option<Result<(), Vec<Inline>>>,
    /// The goals that the learner has earned. The runner gets them only with the verdict, which waits for playback.
    earned: Vec<(String, GoalCost)>,
    /// The step's own run, while a trial is on the stage.
    stashed: Option<(Run, Playback)>,
    /// The failed expectation of the trial on the stage.
    trial_failure: Option<String>,
    /// The search's last answer.
    advice: Option<(Inquiry, Advice)>,
    /// Whether the learner has asked to see the next move.
    wants_hint: bool,
    /// Whether the learner has been told what a hint costs, so that the next request gets one.
    knows_hint_cost: bool,
    /// The stars that this attempt at a puzzle has earned.
    stars: Option<u8>,
    /// The knob that is being dragged.
    dragged: Option<OpenMove>,
    /// The machines that have been tapped to form one side of a partition, while the learner is picking them.
    picked: Option<Vec<NodeId>>,
    /// The changes to the playground's controls, as the cursor position from which each applies, the control and its value.
    controls: Vec<(u32, usize, usize)>,
    repairs: Vec<advice::TriedRepair>,
    /// The repair that the learner is attacking by hand.
    attacked: Option<usize>,
    /// Whether the workbench has changed the task's run, so that its moves no longer describe it.
    is_off_track: bool,
}

/// A lesson in progress.
pub struct Player {
    /// The runner's lesson. While a quiz question's run is on the stage, that run replaces the current step.
    lesson: Arc<Lesson>,
    runner: LessonRunner,
    /// The seed from the URL and the knobs that the learner has set.
    overrides: Settings,
    visit: Visit,
    /// The run on the stage, or `None` before the first one is loaded.
    playback: Option<Playback>,
    /// Whether the page shows only the stage, so that the learner can't answer or press the main button.
    is_demonstrating: bool,
    /// The room that each rehearsed step needs, by step index and cast.
    requirements: Vec<(usize, Cast, Requirements)>,
    /// Whether to skip those rehearsals, which take most of the time of a check that never lays out the stage.
    skips_layout: bool,
    plotted: Vec<PlottedRun>,
    /// The commands that the current update has produced.
    commands: Vec<Command>,
}

impl Player {
    /// Creates a player at the runner's position. `seed` overrides the seed of the steps' own runs. The first
    /// input should be [`Input::Enter`] or [`Input::Adopt`].
    pub fn new(runner: LessonRunner, seed: Option<u64>) -> Player {
        Player {
            lesson: runner.lesson().clone(),
            runner,
            overrides: Settings { seed, ..Settings::default() },
            visit: Visit::default(),
            playback: None,
            is_demonstrating: false,
            requirements: vec![],
            skips_layout: false,
            plotted: vec![],
            commands: vec![],
        }
    }

    /// Handles one input. `timeline` is the run on the stage. The driver must carry out the commands in order.
    pub fn update(&mut self, input: Input, timeline: &Timeline, transport: Transport) -> Vec<Command> {
        let result = self.handle(input, timeline, transport);
        self.take_commands(result)
    }

    /// Returns the commands of an update that ended with `result`.
    fn take_commands(&mut self, result: Result<(), PrepareError>) -> Vec<Command> {
        if let Err(error) = result {
            self.commands.extend([Command::Pause, Command::Fail(error)]);
        }
        std::mem::take(&mut self.commands)
    }

    fn handle(
        &mut self,
        input: Input,
        timeline: &Timeline,
        transport: Transport,
    ) -> Result<(), PrepareError> {
        let is_answer = matches!(input, Input::Predict(_) | Input::Match(_) | Input::Choose(_));
        if is_answer && (self.visit.is_foreign || !self.overrides.set.is_empty()) {
            self.overrides.set.clear();
            self.commands.push(Command::Notify(tr!(
                "The question is about the lesson’s own run, so that’s the one you see now."
            )));
        }
        match input {
            Input::Enter => self.open()?,
            Input::Adopt(screen) => self.adopt(screen, timeline),
            Input::Primary => self.press_primary(timeline, transport)?,
            Input::Next => self.navigate(&|runner| _ = runner.advance())?,
            Input::Back => self.navigate(&|runner| _ = runner.back())?,
            Input::Open(step) => self.navigate(&|runner| runner.go_to(step))?,
            Input::Predict(option) if self.runner.predict(option).is_some() => self.watch()?,
            Input::Match(pairing) if self.runner.submit_pairing(&pairing) => self.watch()?,
            Input::Predict(_) | Input::Match(_) => {}
            Input::AnswerQuiz(question, option) => self.answer_quiz(question, option),
            Input::RetryQuiz => self.runner.retry_quiz(),
            Input::ShowQuizRun(question) => self.show_quiz_run(question)?,
            Input::Choose(value) => self.choose(value)?,
            Input::ChooseNone => self.choose_none()?,
            Input::Ordered => {
                self.runner.finish(Phase::Adjust);
                self.conclude();
            }
            Input::Move(key) => self.make_move(&key, timeline)?,
            Input::Tap(target) => self.tap(target, timeline)?,
            Input::Explain(target) => self.explain(target, timeline),
            Input::Use(chosen) => self.use_handle(chosen, timeline)?,
            Input::Drag(dragged) => self.drag(dragged, timeline)?,
            Input::CancelDrag => self.visit.dragged = None,
            Input::Split(side) => self.split(&side, timeline)?,
            Input::Control(control, value) => self.set_control(control, value, timeline),
            Input::HintFor(index) => self.reveal_hint_for(index),
            Input::ShowDare(index) => self.show_dare(index)?,
            Input::Replay(moves) => {
                self.runner.record_hint();
                self.demonstrate(&moves)?;
                self.commands.push(Command::Play);
            }
            Input::Advise(inquiry, advice) => self.accept_advice(inquiry, advice),
            Input::Backtrack => self.backtrack(timeline)?,
            Input::AttackRepair => self.attack_repair()?,
            Input::Undo => self.undo(timeline)?,
            Input::Reset => self.restart()?,
            Input::Hint => self.reveal_hint(),
            Input::Demonstrate => self.demonstrate_solution()?,
            Input::Play => self.play_next_run(timeline)?,
            Input::SetKnobs(knobs) => {
                self.overrides.set = knobs;
                self.load_main()?;
            }
            Input::ShowTrial(id) => self.show_trial(id, timeline)?,
            Input::CloseTrial => self.close_trial()?,
            Input::Tick(delta_ms) => {
                self.tick(delta_ms, timeline)?;
                self.make_queued_move(timeline)?;
            }
            Input::Event => self.observe(timeline, transport == Transport::Guided)?,
            Input::Seek => {
                self.seek(timeline)?;
                self.make_queued_move(timeline)?;
            }
        }
        Ok(())
    }

    /// Returns the effect of the main button, or `None` if the learner acts elsewhere.
    pub fn primary_action(&self, transport: Transport) -> Option<PrimaryAction> {
        let (playback, phase) = (self.playback.as_ref()?, self.runner.phase());
        let is_playing = transport != Transport::Paused;
        let watch = if is_playing { PrimaryAction::SkipAhead } else { PrimaryAction::Watch };
        if let Some(index) = self.next_follow_up() {
            return Some(PrimaryAction::FollowUp(index));
        }
        match (phase, playback.id) {
            (Phase::Predict, _) => None,
            (Phase::Watch, _) => Some(watch),
            (_, RunId::FollowUp(_)) if !playback.has_finished => Some(watch),
            (Phase::Adjust, RunId::Dial(_) | RunId::Job(_)) if !is_playing && !playback.has_finished => {
                Some(watch)
            }
            (Phase::Adjust, RunId::Dial(_) | RunId::Job(_)) if playback.has_finished && self.is_choice() => {
                Some(PrimaryAction::TryAnother)
            }
            (Phase::Adjust, _) => None,
            (_, RunId::Demonstration) if !self.is_demonstrating => Some(PrimaryAction::Try),
            // A sandbox has no next screen.
            (_, RunId::Attempt) if self.lesson.is_playground() => None,
            (Phase::Solve, RunId::Attempt) if self.playground().is_some() => {
                self.step()?.has_dares().then_some(PrimaryAction::Next)
            }
            (Phase::Solve, RunId::Attempt) => self.visit.result.is_some().then_some(PrimaryAction::Reset),
            (Phase::Solve, _) => Some(PrimaryAction::Try),
            (Phase::Done, _) => Some(PrimaryAction::Next),
        }
    }

    fn press_primary(&mut self, timeline: &Timeline, transport: Transport) -> Result<(), PrepareError> {
        let Some(action) = self.primary_action(transport) else { return Ok(()) };
        match action {
            // These runs have no known outcome, so the step could never finish with them.
            PrimaryAction::Watch | PrimaryAction::SkipAhead
                if matches!(self.run_id(), Some(RunId::Linked | RunId::Trial(_))) =>
            {
                self.watch()?;
            }
            PrimaryAction::Watch => self.commands.push(Command::Play),
            PrimaryAction::SkipAhead => self.skip_ahead(timeline)?,
            PrimaryAction::FollowUp(index) => self.play_follow_up(index, timeline)?,
            PrimaryAction::TryAnother => self.commands.push(Command::ShowAnswers),
            PrimaryAction::Try | PrimaryAction::Reset => self.restart()?,
            PrimaryAction::Next => self.navigate(&|runner| _ = runner.advance())?,
        }
        Ok(())
    }

    fn navigate(&mut self, go: &dyn Fn(&mut LessonRunner)) -> Result<(), PrepareError> {
        let previous = self.runner.screen();
        go(&mut self.runner);
        let screen = self.runner.screen();
        if screen == previous {
            return Ok(());
        }
        self.overrides.set.clear();
        self.commands.extend([Command::Pause, Command::ShowScreen(screen)]);
        if screen == Screen::End {
            self.end_visit();
            self.playback = None;
            return Ok(());
        }
        self.open()
    }

    /// Forgets the visit to a step, except for the goals that were earned in it.
    fn end_visit(&mut self) {
        (self.runner, self.visit) = (self.settled_runner(), Visit::default());
    }

    /// Returns the runner as it will be once every earned goal has had its verdict. This is the progress to save,
    /// because the stage can show a success for seconds before then.
    pub fn settled_runner(&self) -> LessonRunner {
        let mut runner = self.runner.clone();
        self.visit.earned.iter().for_each(|(goal, cost)| _ = runner.complete_goal(goal, *cost));
        runner
    }

    /// Returns the learner's position and answers.
    pub fn runner(&self) -> &LessonRunner {
        &self.runner
    }

    /// Returns the lesson whose current step describes the stage.
    pub fn staged_lesson(&self) -> &Lesson {
        &self.lesson
    }

    /// Returns the origin of the run on the stage.
    pub fn run_id(&self) -> Option<RunId> {
        self.playback.as_ref().map(|playback| playback.id)
    }

    /// Returns the learner's overrides of the step's settings.
    pub fn overrides(&self) -> &Settings {
        &self.overrides
    }

    /// Returns the index of the selected dial value.
    pub fn dial_value(&self) -> Option<usize> {
        self.visit.value
    }

    /// Returns whether a dial value met the goal, or `None` if its run hasn't been seen to the end.
    pub fn dial_result(&self, value: usize) -> Option<bool> {
        self.visit.results.iter().find(|(tried, _)| *tried == value).map(|(_, met)| *met)
    }

    /// Returns whether a dial value is marked right or wrong. Unlike [`Player::dial_result`], it's `None` for a baseline.
    pub fn dial_verdict(&self, value: usize) -> Option<bool> {
        self.dial_result(value).filter(|_| !self.is_baseline(value))
    }

    fn is_baseline(&self, value: usize) -> bool {
        value == 0 && self.step().and_then(|step| step.dial.as_ref()).is_some_and(|dial| dial.baseline)
    }

    /// Returns the failed expectation of the trial on the stage.
    pub fn trial_failure(&self) -> Option<&str> {
        self.visit.trial_failure.as_deref()
    }

    /// Returns the runs for the summary map, in lesson order.
    pub fn plotted_runs(&self) -> &[PlottedRun] {
        &self.plotted
    }

    /// Returns the follow-up run on the stage, and whether it has been seen to the end.
    pub fn follow_up(&self) -> Option<(&ScriptedRun, bool)> {
        let playback = self.playback.as_ref()?;
        let RunId::FollowUp(index) = playback.id else { return None };
        Some((self.step()?.follow_ups.get(index)?, playback.has_finished))
    }

    /// Returns `true` once the correct answer to the step's prediction can be marked.
    pub fn reveals_answer(&self) -> bool {
        let needs_all = self.step().and_then(|step| step.prediction.as_ref()).is_some_and(|it| it.needs_all);
        match self.runner.phase() {
            Phase::Predict => false,
            Phase::Watch => !needs_all && (self.follow_up().is_some() || self.next_follow_up().is_some()),
            Phase::Solve => !self.step().is_some_and(Step::predicts_moves),
            _ => true,
        }
    }

    /// Returns the reason why the learner can't intervene in the run on the stage, or `None` if they can.
    ///
    /// Answers, options and explanations describe the runs as they were written. An intervention would either be
    /// discarded by the next run, or make the stage contradict the verdict.
    pub fn refusal(&self) -> Option<&'static str> {
        let playback = self.playback.as_ref().filter(|_| !self.visit.is_foreign && !self.is_demonstrating)?;
        let phase = if self.runner.screen() == Screen::End { Phase::Done } else { self.runner.phase() };
        let is_told =
            matches!(playback.id, RunId::Dial(_) | RunId::Job(_) | RunId::FollowUp(_) | RunId::Quiz);
        let unfinished = tr!("This run has to play out as it is. You can change it once it’s over.");
        match phase {
            Phase::Predict => Some(tr!("Answer the question first. It’s about this run as it is.")),
            Phase::Watch => Some(unfinished),
            Phase::Adjust => Some(tr!("Finish this step first. Its question is about the run as it is.")),
            Phase::Solve | Phase::Done => (is_told && !playback.has_finished).then_some(unfinished),
        }
    }

    /// Returns `true` if the run on the stage is the one that decides the step's prediction.
    pub fn settles_prediction(&self) -> bool {
        match (self.run_id(), self.step()) {
            (Some(RunId::FollowUp(index)), Some(step)) => {
                index + 1 == step.follow_ups.len() && step.prediction.as_ref().is_some_and(|it| it.needs_all)
            }
            (Some(RunId::Attempt), Some(step)) => step.predicts_moves() && self.reveals_answer(),
            (id, _) => id == Some(RunId::Main),
        }
    }

    /// Returns `true` if it isn't a mistake that the dial's `value` misses the goal. That's so for a slider, whose values
    /// are there to be explored, for a choice in which no value works, and for a baseline.
    pub fn is_exploring(&self, value: usize) -> bool {
        let dial = self.step().and_then(|step| step.dial.as_ref()).filter(|_| self.visit.result.is_none());
        dial.is_some_and(|dial| {
            !dial.buttons || !dial.no_solution_label.is_empty() || self.is_baseline(value)
        })
    }

    /// Returns `true` once the step's explanation can be displayed. It waits for the follow-up runs unless
    /// they have their own.
    pub fn shows_explanation(&self) -> bool {
        let is_about_first_run = |step: &Step| {
            step.has_prediction() && step.follow_ups.last().is_some_and(|run| !run.explanation.is_empty())
        };
        self.runner.shows_explanation()
            || self.step().is_some_and(is_about_first_run) && self.reveals_answer()
    }

    fn step(&self) -> Option<&Step> {
        self.lesson.steps.get(self.runner.step_index())
    }

    /// Returns `true` if the step's dial is a choice between named options, as opposed to a slider.
    fn is_choice(&self) -> bool {
        self.step().and_then(|step| step.dial.as_ref()).is_some_and(|dial| dial.buttons)
    }
}
