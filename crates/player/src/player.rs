//! The sequencer, which takes the learner through a lesson's steps and passes each input to the part that handles it.

use faultline_course::{Inline, Lesson, Settings};
use faultline_i18n::tr;
use faultline_scene::{Scene, Staging, Target};
use faultline_sim::{Timeline, WorldView};

use crate::activity::{Activity, OrderingState, PlaygroundState, TaskState};
use crate::chunks::REPLAYS;
use crate::context::Context;
use crate::gestures::{GestureRecognizer, Intent};
use crate::playback::Motion;
use crate::prepare::{PreparedRun, prepare_step};
use crate::runner::{LessonRunner, Phase, Screen};
use crate::task::Inquiry;
use crate::{
    AttemptInput, Command, DesignAction, DesignInput, DialInput, Feedback, Input, Navigation, Playback,
    PlottedRun, Question, QuestionInput, Result, RunId, Touch, Transport, Trial, demonstration, question,
    script, staging,
};

/// The effect of the main button.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PrimaryAction {
    /// Starts the scripted run.
    Watch,
    /// Jumps to the outcome of the run.
    SkipAhead,
    /// Starts the follow-up run with this index.
    FollowUp(usize),
    /// Returns to the options after a failed choice. The page brings them into view.
    TryAnother,
    /// Starts the first attempt at the goals.
    Try,
    /// Starts a new attempt.
    Reset,
    Design(DesignAction),
    /// Moves to the next screen.
    Next,
}

/// A lesson in progress.
pub struct Player {
    pub(crate) cx: Context,
    pub(crate) activity: Activity,
    gestures: GestureRecognizer,
    trial: Option<Trial>,
}

/// Queries.
impl Player {
    /// Returns the learner's position and answers.
    pub fn runner(&self) -> &LessonRunner {
        &self.cx.runner
    }

    /// Returns the runner as it will be once every earned goal has had its verdict. This is the progress to save,
    /// because the stage can show a success for seconds before then.
    pub fn settled_runner(&self) -> LessonRunner {
        let mut runner = self.cx.runner.clone();
        if let Some(task) = self.activity.task() {
            task.settle(&mut runner);
        }
        runner
    }

    /// Returns the lesson whose current step describes the stage.
    pub fn staged_lesson(&self) -> &Lesson {
        &self.cx.lesson
    }

    /// Returns the run on the stage.
    pub fn run(&self) -> Option<&Playback> {
        self.cx.run.as_ref()
    }

    /// Returns the origin of the run on the stage.
    pub fn run_id(&self) -> Option<RunId> {
        self.cx.run_id()
    }

    /// Returns the caption of the run on the stage, which may be empty.
    pub fn caption(&self) -> String {
        self.cx.caption()
    }

    /// Returns the runs for the summary map, in lesson order.
    pub fn plotted_runs(&self) -> &[PlottedRun] {
        &self.cx.plotted
    }

    /// Returns the state of the step's question.
    pub fn question(&self) -> Question<'_> {
        Question { cx: &self.cx }
    }

    /// Returns the state of the step's activity, whichever run is on the stage.
    pub fn activity(&self) -> &Activity {
        &self.activity
    }

    /// Returns the task, while the learner's attempt is on the stage.
    pub fn task(&self) -> Option<&TaskState> {
        self.activity.task().filter(|_| self.cx.shows_attempt())
    }

    /// Returns the playground, while it's on the stage.
    pub fn playground(&self) -> Option<&PlaygroundState> {
        self.activity.playground().filter(|_| self.cx.shows_attempt())
    }

    /// Returns `true` if a playground is paused, and its messages wait for a tap.
    pub fn holds_messages(&self) -> bool {
        self.playground().is_some_and(|playground| playground.is_turn_based(&self.cx))
    }

    /// Returns the ordering exercise, while it replaces the stage.
    pub fn ordering(&self) -> Option<OrderingState> {
        self.activity.ordering().filter(|_| OrderingState::is_due(&self.cx))
    }

    /// Returns the trial, while it's on the stage.
    pub fn trial(&self) -> Option<&Trial> {
        self.trial.as_ref().filter(|_| self.run_id() == Some(RunId::Trial))
    }

    /// Returns `true` if the learner has done something in this attempt that can be undone.
    pub fn has_acted(&self, timeline: &Timeline) -> bool {
        self.task().is_some_and(|task| task.moves_made().next().is_some())
            || self.run().is_some_and(|run| run.undo_point(timeline).is_some())
    }

    /// Returns whether each condition of the goal with this index is met at the cursor. Empty unless the run attempts it.
    pub fn checklist(&self, goal: usize, timeline: &Timeline) -> Vec<bool> {
        let run = self.run().filter(|run| matches!(run.id, RunId::Attempt | RunId::Demonstration));
        run.map(|run| run.watcher.checklist(goal, timeline)).unwrap_or_default()
    }

    /// Returns the words under a dial's value, and whether they do without a "Not quite".
    pub fn dial_feedback(&self, value: usize) -> Option<(Vec<Inline>, bool)> {
        self.activity.machine.dial_feedback(value, &self.cx)
    }

    /// Like [`Player::dial_feedback`], for the selected value or the failed attempt.
    pub fn feedback(&self) -> Option<(Vec<Inline>, bool)> {
        match self.activity.dial() {
            Some(dial) => self.dial_feedback(dial.value()?),
            None => Some((self.task()?.feedback()?.to_vec(), false)),
        }
    }

    /// Returns the question that the driver should answer with [`Input::Advise`], if any.
    pub fn inquiry(&self) -> Option<Inquiry> {
        self.activity.machine.open_inquiry(&self.cx).filter(|_| !self.cx.is_demonstrating)
    }

    /// Returns the effect of the main button, or `None` if the learner acts elsewhere.
    pub fn primary_action(&self, transport: Transport) -> Option<PrimaryAction> {
        let (run, is_playing) = (self.run()?, transport != Transport::Paused);
        if let Some(index) = script::next_follow_up(&self.cx, self.activity.is_won(&self.cx)) {
            return Some(PrimaryAction::FollowUp(index));
        }
        let watch = if is_playing { PrimaryAction::SkipAhead } else { PrimaryAction::Watch };
        match (self.cx.runner.phase(), run.id) {
            (Phase::Predict, _) => None,
            (Phase::Watch, _) => Some(watch),
            (_, RunId::FollowUp(_)) if !run.has_finished => Some(watch),
            _ => self.activity.primary_action(&self.cx, is_playing),
        }
    }

    /// Returns the staging at the cursor. `view` is the world there, with or without the lesson's labels.
    pub fn staging(&self, timeline: &Timeline, view: &WorldView) -> Staging {
        let mut staging = staging::of_run(&self.cx, self.task(), timeline);
        let nodes = view.nodes.iter().map(|node| Target::Node(node.node));
        staging.overlay.tappable =
            nodes.filter(|node| self.question().answer_at(*node, timeline).is_some()).collect();
        if !self.cx.is_demonstrating {
            staging.overlay.handles = self.activity.handles(&self.cx, timeline, view);
        }
        staging.overlay.held_at = self.holds_messages().then_some(view.time);
        self.activity.machine.annotate(&mut staging, &self.cx, timeline);
        self.gestures.draw(&mut staging.overlay);
        staging
    }

    /// Returns the staging and the scene at the cursor, as the page shows them without Details.
    pub fn staged_scene(&self, timeline: &Timeline) -> (Staging, Scene) {
        let view = staging::labeled_view(&self.cx.lesson, self.cx.step_index(), timeline);
        let staging = self.staging(timeline, &view);
        let scene = staging::scene(&staging, &view, timeline);
        (staging, scene)
    }
}

/// Transitions.
impl Player {
    /// Creates a player at the runner's position. `seed` overrides the seed of the steps' own runs. The first
    /// input should be [`Navigation::Enter`] or [`Navigation::Adopt`].
    ///
    /// # Panics
    ///
    /// Panics if the lesson has no steps, which the compiler rules out.
    pub fn new(runner: LessonRunner, seed: Option<u64>) -> Player {
        let cx = Context::new(runner, Settings { seed, ..Settings::default() });
        Player {
            // The first input reports a missing chunk.
            activity: Activity::new(cx.step(), cx.step_index()).unwrap_or_default(),
            cx,
            gestures: GestureRecognizer::default(),
            trial: None,
        }
    }

    /// Handles one input. `timeline` is the run on the stage. The driver must carry out the commands in order.
    pub fn update(&mut self, input: Input, timeline: &Timeline, transport: Transport) -> Vec<Command> {
        self.cx.transport = transport;
        let result = self.handle(input, timeline, transport);
        self.cx.take_commands(result)
    }

    pub(crate) fn handle(&mut self, input: Input, timeline: &Timeline, transport: Transport) -> Result {
        match input {
            Input::Navigate(navigation) => self.navigate(&navigation, timeline, transport),
            Input::Question(input) => self.answer(input, timeline),
            Input::Touch(touch) => self.touch(&touch, timeline),
            Input::Play => demonstration::play_next_run(self, timeline),
            Input::Event => self.observe(timeline, transport == Transport::Guided),
            Input::Tick(_) | Input::Seek => {
                let motion = match (&mut self.cx.run, &input) {
                    (Some(run), Input::Tick(delta_ms)) => run.tick(*delta_ms, timeline),
                    (Some(run), _) => run.seek(timeline),
                    (None, Input::Tick(_)) => Motion::Continue(Some(Command::Pause)),
                    (None, _) => Motion::Continue(None),
                };
                self.proceed(motion, timeline)?;
                // A task may have a move that was waiting for playback.
                self.activity.machine.update(input, &mut self.cx, timeline)
            }
            _ => {
                match input {
                    Input::Dial(DialInput::Choose(_)) => question::return_to_own_run(&mut self.cx),
                    Input::Attempt(AttemptInput::Reset) => self.gestures = GestureRecognizer::default(),
                    _ => {}
                }
                self.activity.machine.update(input, &mut self.cx, timeline)
            }
        }
    }

    fn navigate(&mut self, navigation: &Navigation, timeline: &Timeline, transport: Transport) -> Result {
        let previous = self.cx.runner.screen();
        match navigation {
            Navigation::Enter => return self.enter(),
            Navigation::Primary => return self.press_primary(timeline, transport),
            Navigation::Demonstrate => return demonstration::start(self),
            Navigation::Adopt(screen) => return self.adopt(*screen, timeline),
            Navigation::Next => _ = self.cx.runner.advance(),
            Navigation::Back => _ = self.cx.runner.back(),
            Navigation::GoTo(step) => self.cx.runner.go_to(*step),
        }
        let screen = self.cx.runner.screen();
        if screen == previous {
            return Ok(());
        }
        self.cx.commands.extend([Command::Pause, Command::Show(Feedback::Screen(screen))]);
        if screen == Screen::End {
            return self.start_visit();
        }
        self.enter()
    }

    /// Forgets the last visit to a step and its run, except for the goals that were earned in it.
    pub(crate) fn start_visit(&mut self) -> Result {
        self.cx.runner = self.settled_runner();
        self.cx.stage_lesson(self.cx.runner.lesson().clone());
        (self.cx.run, self.activity, self.gestures, self.trial) = Default::default();
        self.activity = Activity::new(self.cx.step(), self.cx.step_index())?;
        Ok(())
    }

    /// Loads the run that the current step begins with, and leaves it paused.
    pub(crate) fn load_step(&mut self) -> Result {
        self.start_visit()?;
        self.activity.machine.enter(&mut self.cx)
    }

    /// Enters the current step. A playground starts running, and an answered prediction opens at its outcome, which is
    /// what its explanation describes.
    fn enter(&mut self) -> Result {
        self.load_step()?;
        self.cx.commands.extend(self.playground().and_then(PlaygroundState::autoplay));
        let is_answered = self.cx.step().has_prediction() && self.cx.runner.phase() == Phase::Done;
        if is_answered && !self.activity.has_runs() {
            script::show_outcome(&mut self.cx)?;
        }
        Ok(())
    }

    fn adopt(&mut self, screen: Option<Screen>, timeline: &Timeline) -> Result {
        if !screen.is_some_and(|screen| self.cx.runner.open_screen(screen)) {
            self.cx.runner.open_step_of(timeline.scenario());
        }
        self.start_visit()?;
        if self.activity.machine.adopt(&mut self.cx, timeline) {
            return Ok(());
        }
        let own = prepare_step(&self.cx.lesson, self.cx.step_index(), &Settings::default());
        let is_changed = !own.is_ok_and(|PreparedRun { timeline: own, .. }| {
            own.scenario() == timeline.scenario() && own.interventions().starts_with(timeline.interventions())
        });
        self.cx.follow(RunId::Linked { is_changed }, timeline);
        Ok(())
    }

    fn press_primary(&mut self, timeline: &Timeline, transport: Transport) -> Result {
        let Some(action) = self.primary_action(transport) else { return Ok(()) };
        // These runs have no known outcome, so the step could never finish with them.
        let is_foreign = matches!(self.run_id(), Some(RunId::Linked { .. } | RunId::Trial));
        match action {
            PrimaryAction::Watch | PrimaryAction::SkipAhead if is_foreign => self.watch()?,
            PrimaryAction::Watch => self.cx.commands.push(Command::Play),
            PrimaryAction::SkipAhead => self.skip_ahead(timeline)?,
            PrimaryAction::FollowUp(index) => script::play_follow_up(self, index)?,
            PrimaryAction::TryAnother => {}
            PrimaryAction::Design(action) => {
                self.handle(DesignInput::Press(action).into(), timeline, transport)?
            }
            PrimaryAction::Try | PrimaryAction::Reset => {
                self.handle(AttemptInput::Reset.into(), timeline, transport)?
            }
            PrimaryAction::Next => self.navigate(&Navigation::Next, timeline, transport)?,
        }
        Ok(())
    }

    fn answer(&mut self, input: QuestionInput, timeline: &Timeline) -> Result {
        let cx = &mut self.cx;
        match (input, cx.run_id()) {
            (QuestionInput::Predict(option), _) => {
                question::return_to_own_run(cx);
                if cx.runner.predict(option).is_some() {
                    self.watch()?;
                }
            }
            (QuestionInput::AnswerQuiz { question, option }, _) => {
                (REPLAYS.get()?.answer_quiz)(cx, question, option)?
            }
            (QuestionInput::RetryQuiz, _) => cx.runner.retry_quiz(),
            (QuestionInput::ShowQuizRun(question), _) => (REPLAYS.get()?.show_quiz_run)(cx, question)?,
            (QuestionInput::ShowTrial(_), Some(RunId::Trial)) => {}
            (QuestionInput::ShowTrial(option), _) => self.trial = Trial::open(cx, option, timeline)?,
            (QuestionInput::ShowOwnRun, Some(RunId::Trial)) => {
                self.trial.take().map_or(Ok(()), |it| it.close(cx))?
            }
            (QuestionInput::ShowOwnRun, Some(RunId::QuizOpening | RunId::Quiz)) => self.load_step()?,
            (QuestionInput::ShowOwnRun, _) => {}
        }
        Ok(())
    }

    /// Follows a prediction with the step's script or, if it has none, with its activity.
    pub(crate) fn watch(&mut self) -> Result {
        if self.cx.runner.phase() == Phase::Watch {
            self.cx.load_main()?;
            self.cx.commands.push(Command::Play);
        } else {
            question::conclude(&mut self.cx);
            self.load_step()?;
            self.cx.commands.extend(self.playground().and_then(PlaygroundState::autoplay));
        }
        Ok(())
    }

    fn touch(&mut self, touch: &Touch, timeline: &Timeline) -> Result {
        let (offer, world) = (self.activity.offer(&self.cx, timeline), timeline.world());
        let meant = match *touch {
            // Someone on call has to be able to look at a machine without pressing its button.
            Touch::Tap(machine @ Target::Node(_)) if self.cx.lesson.is_outage() => {
                Some(Touch::Explain(Some(machine)))
            }
            _ => offer.tap_through(touch, world),
        };
        match self.gestures.interpret(meant.as_ref().unwrap_or(touch), &offer, world.cast()) {
            Intent::Move(chosen) => self.activity.machine.make_move(chosen, &mut self.cx, timeline)?,
            Intent::Remark(target, text) => self.cx.show(Feedback::Remark(target, text)),
            Intent::Pick(node, is_apart) => {
                let (_, scene) = self.staged_scene(timeline);
                let name = scene.spoken_name(node);
                let text =
                    if is_apart { tr!("{name} will be cut off") } else { tr!("{name} stays with the rest") };
                self.cx.show(Feedback::Announcement(text));
            }
            Intent::Inspect(target) => {
                let (_, scene) = self.staged_scene(timeline);
                let text = offer.explain(target, &scene, world, self.cx.runner.phase() == Phase::Predict);
                self.cx.show(Feedback::Remark(target, text));
            }
            Intent::Preview => {}
        }
        Ok(())
    }

    /// Handles the event at the cursor.
    fn observe(&mut self, timeline: &Timeline, is_guided: bool) -> Result {
        let Some(run) = &mut self.cx.run else { return Ok(()) };
        let report = run.observe(timeline, is_guided);
        let notes =
            report.notes.iter().map(|&note| run.notes[note].text.clone()).filter(|text| !text.is_empty());
        self.cx.commands.extend(notes.map(|text| Command::Show(Feedback::Announcement(text))));
        // The sandbox's caption announces the decisions that matter.
        if let Some((node, reason)) = run.spoken_reasons.next(&run.pacing.labels, timeline)
            && (reason.is_refusal || !self.cx.lesson.casting.has_tools)
        {
            let speaker = self.cx.name_of(node, timeline);
            self.cx.show(Feedback::Announcement(format!("{speaker}: {}", reason.text)));
        }
        self.activity.machine.on_event(report, &mut self.cx, timeline);
        let motion = self.cx.run.as_mut().map_or(Motion::Finish, |run| run.after_event(is_guided));
        self.proceed(motion, timeline)
    }

    pub(crate) fn skip_ahead(&mut self, timeline: &Timeline) -> Result {
        if self.cx.skip_to_end(timeline) { Ok(()) } else { self.proceed(Motion::Finish, timeline) }
    }

    /// Continues playback or, at the end of the run, has it judged.
    fn proceed(&mut self, motion: Motion, timeline: &Timeline) -> Result {
        if let Motion::Continue(command) = motion {
            self.cx.commands.extend(command);
            return Ok(());
        }
        let is_first = self.cx.finish_run(timeline);
        if is_first && matches!(self.run_id(), Some(RunId::Main | RunId::FollowUp(_))) {
            script::finish(&mut self.cx);
        }
        self.activity.machine.on_finish(is_first, &mut self.cx, timeline)
    }
}
