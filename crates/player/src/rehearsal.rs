//! A headless driver that plays a step the way learners would, for the lesson checks, transcripts and frames.

mod design;

use std::sync::Arc;

use faultline_course::runs::{PrepareError, new_timeline, run_script};
use faultline_course::{Inline, Labels, Lesson, Note, RuleLine, Step, StepPane};
use faultline_scene::{Banner, Scene, Staging, Tone};
use faultline_sim::{Event, NodeView, Timeline, VerdictView, WorldView};

use crate::activity::{DesignState, DialState, TaskState};
use crate::deck::{CardKind, Deck};
use crate::moves::{Move, move_keys};
use crate::playback::Animation;
use crate::prepare::prepare_dial;
use crate::runner::{LessonRunner, Phase};
use crate::{
    AttemptInput, Command, DialInput, Feedback, Input, LessonProgress, Navigation, Player, QuestionInput,
    RunId, Transport, script,
};

/// The maximum number of ticks in one stretch of playback. Only a run that never ends needs more.
const MAX_TICKS: u32 = 200_000;

/// The stage at a moment when the learner has time to look at it.
#[derive(Clone, Debug)]
pub struct Still {
    /// The index of the step.
    pub step: usize,
    /// A name that is unique within the step, such as "start", "note-2", "answer-1-end", "move-3" or
    /// "again-1-end".
    pub name: String,
    /// Whether this is the last frame of a run that no other run continues.
    pub is_outcome: bool,
    pub staging: Staging,
    pub scene: Scene,
    /// Whether a chart or the space-time diagram shares the picture's height.
    pub has_lower_pane: bool,
    /// The screen time since the learner's last input.
    pub elapsed_ms: f64,
    /// The IDs of the safety properties that are violated.
    pub violations: Vec<String>,
    pub text: TextState,
}

/// The state of the text beside a [`Still`].
#[derive(Clone, Debug)]
pub struct TextState {
    /// The cards on a phone that has no room for their context.
    pub deck: Deck,
    pub dial_value: Option<usize>,
    /// See [`Player::feedback`].
    pub feedback: Option<(Vec<Inline>, bool)>,
    /// The caption above the explanation, which may be empty.
    pub caption: String,
    pub shows_explanation: bool,
    /// The words under a design, which may be empty.
    pub remark: Vec<Inline>,
    /// The index of the blank that an attack is blamed on.
    pub guilty: Option<usize>,
}

impl TextState {
    fn of(player: &Player) -> TextState {
        TextState {
            deck: Deck::new(player, &CardKind::ALL),
            dial_value: player.activity.dial().and_then(DialState::value),
            feedback: player.feedback(),
            remark: player.activity.design().map(|design| design.remark().to_vec()).unwrap_or_default(),
            guilty: player.activity.design().and_then(DesignState::guilty),
            caption: player.question().leading_caption(),
            shows_explanation: player.question().shows_explanation(),
        }
    }
}

/// One of the ways in which a step is played.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Path {
    /// The step's own script.
    Main,
    /// The dial value with this index.
    Dial(usize),
    /// The follow-up run with this index.
    FollowUp(usize),
    /// A goal's common mistake, as the index of the goal and of the mistake.
    Mistake(usize, usize),
    /// The wrong path of the goal with this index.
    WrongPath(usize),
    /// The gremlin's attacks on the design with this index.
    Design(usize),
    /// The solution of the goal with this index.
    Solution(usize),
}

/// A moment of a run, as a transcript describes it.
#[derive(Clone, Debug, Default)]
pub struct Cue {
    /// The screen time since the start of the run.
    pub time_ms: f64,
    /// The label of the move that the learner makes here, if any.
    pub move_label: Option<String>,
    /// The narration of the event.
    pub narration: Option<String>,
    /// The notes that appear.
    pub notes: Vec<Note>,
    /// The nodes, with the lesson's labels applied.
    pub nodes: Vec<NodeView>,
}

/// One run of a step, played to its end.
#[derive(Clone, Debug)]
pub struct RehearsedRun {
    pub path: Path,
    /// The total screen time, including the notes.
    pub duration_ms: f64,
    /// The start and every event. A streaming run has only its start, its notes and its end.
    pub cues: Vec<Cue>,
    /// The labels of the moves that were offered at any decision.
    pub move_labels: Vec<String>,
    /// The banner in the last frame.
    pub banner: Option<Banner>,
    /// Whether the run met the dial's goal, or the goal that it attempts.
    pub goal_met: bool,
    /// The index of the goal's mistake that the run made.
    pub mistake: Option<usize>,
}

/// Everything that learners can see in a step.
#[derive(Clone, Debug, Default)]
pub struct Rehearsal {
    pub stills: Vec<Still>,
    /// The runs, in the order in which a learner who makes every mistake sees them.
    pub runs: Vec<RehearsedRun>,
    /// The distinct citations in the runs, if the lesson has a rule card.
    pub citations: Vec<Citation>,
}

/// A rule that a handler cited while the learner was watching.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Citation {
    /// The protocol's slug.
    pub protocol: &'static str,
    /// The rule's ID.
    pub rule: &'static str,
    /// The knobs that the rule card depends on, with their values at the time.
    pub knobs: Vec<(String, String)>,
}

impl Rehearsal {
    /// Returns the last frame of one of the runs.
    pub fn last_still(&self, run: &RehearsedRun) -> Option<&Still> {
        let name = format!("{}end", run.path.prefix());
        self.stills.iter().find(|still| still.name == name)
    }
}

/// The result of an attempt at a task.
pub struct AttemptResult {
    /// Whether any of the step's goals was met.
    pub goal_met: bool,
    /// The index of the first mistake in the attempt, within its goal.
    pub mistake: Option<usize>,
    /// The number of moves made. Moves listed after the attempt was over aren't made.
    pub moves_made: usize,
    /// The keys of the moves that are still available. Empty if the attempt is over.
    pub remaining: Vec<String>,
    /// The run, with the cursor at its end.
    pub timeline: Timeline,
}

/// Plays a step as learners would: its script, each dial value, each goal's mistakes, wrong path and
/// solution, and the follow-up runs.
///
/// # Errors
///
/// Fails if a script fails, or if a listed move isn't available.
pub fn rehearse(lesson: &Arc<Lesson>, step: usize) -> Result<Rehearsal, PrepareError> {
    let Some(content) = lesson.steps.get(step) else { return Ok(Rehearsal::default()) };
    let mut driver = Driver::new(lesson, step)?;
    driver.capture("start".to_owned(), false);
    driver.answer(content)?;
    if content.has_script() {
        driver.is_playing = true;
        driver.play_run(Path::Main, &mut |_| Ok(()))?;
    }
    if content.goals.is_empty() && (content.has_script() || content.dial.is_none()) {
        driver.play_follow_ups(content)?;
    }
    if let Some(dial) = &content.dial {
        // Wrong options come first, so that the right one strikes out a failed try.
        let is_right = |value| matches!(prepare_dial(lesson, step, value), Some(Ok((_, true))));
        let (right, wrong): (Vec<usize>, Vec<usize>) =
            (0..dial.values.len()).partition(|&it| dial.buttons && is_right(it));
        for value in wrong.into_iter().chain(right) {
            driver.play_run(Path::Dial(value), &mut |driver| driver.send(DialInput::Choose(value)))?;
        }
        if content.goals.is_empty() && !content.has_script() {
            driver.play_follow_ups(content)?;
        }
    }
    if let Some(design) = &content.design {
        driver.play_designs(design)?;
    }
    for (index, goal) in content.goals.iter().enumerate() {
        let mistakes = goal.mistakes.iter().enumerate().map(|(n, it)| (Path::Mistake(index, n), &it.script));
        for (path, script) in mistakes
            .chain([(Path::WrongPath(index), &goal.wrong_path), (Path::Solution(index), &goal.solution)])
            .filter(|(_, script)| !script.is_empty())
        {
            driver.play_run(path, &mut |driver| driver.attempt(script))?;
        }
    }
    if !content.goals.is_empty() {
        driver.play_follow_ups(content)?;
    }
    Ok(driver.rehearsal)
}

/// Plays the run of a quiz question's correct answer. Returns `None` if it has none.
pub fn rehearse_quiz(lesson: &Lesson, question: usize) -> Option<Result<Rehearsal, PrepareError>> {
    Some(rehearse(&Arc::new(lesson.with_quiz_run(question, 0)?), 0))
}

/// Returns the picture that sums up a lesson: the outcome of the step that its summary names, or else the last
/// good outcome in its steps, or else the last outcome.
///
/// Returns `None` if no step ends with a banner on the stage.
pub fn closing_still(lesson: &Arc<Lesson>) -> Option<Still> {
    let mut fallback = None;
    for (index, step) in lesson.steps.iter().enumerate().rev() {
        if step.order.is_some() || lesson.recap.picture.is_some_and(|chosen| chosen != index) {
            continue;
        }
        let Ok(rehearsal) = rehearse(lesson, index) else { continue };
        let mut stills = rehearsal.stills;
        // A slider's last value may overshoot its aims.
        let is_good =
            |it: &Still| it.is_outcome && it.scene.banner.as_ref().is_some_and(|it| it.tone == Tone::Good);
        if let Some(best) = stills.iter().rposition(is_good).filter(|_| step.dial.is_some()) {
            stills.truncate(best + 1);
        }
        let Some(mut still) = stills.pop() else { continue };
        let Some(tone) = still.scene.banner.as_ref().map(|banner| banner.tone) else { continue };
        still.scene.notes.clear();
        still.scene.gremlin = None;
        still.scene.banner.iter_mut().for_each(|banner| banner.replaces.clear());
        if tone == Tone::Good {
            return Some(still);
        }
        fallback.get_or_insert(still);
    }
    fallback
}

/// Attempts a step's goals. `moves` lists move keys, one per line, or in a playground, is a script.
///
/// # Errors
///
/// Fails if a script fails, or if a listed move isn't available. The message then lists those that are.
pub fn attempt(lesson: &Arc<Lesson>, step: usize, moves: &str) -> Result<AttemptResult, PrepareError> {
    let mut driver = Driver::attempting(lesson, step, moves)?;
    driver.play_out()?;
    Ok(AttemptResult {
        goal_met: !driver.goals_met.is_empty(),
        mistake: driver.mistake.map(|(_, mistake)| mistake),
        moves_made: driver.moves_made().len(),
        remaining: driver.moves().iter().map(|it| it.key.clone()).collect(),
        timeline: driver.timeline,
    })
}

/// A stand-in for the page.
pub struct Driver {
    pub player: Player,
    pub timeline: Timeline,
    pub is_playing: bool,
    /// The screen time since the learner's last input.
    pub elapsed_ms: f64,
    /// The texts of all [`Feedback::Verdict`] so far.
    pub conclusions: Vec<String>,
    /// The texts of all [`Feedback::Remark`] so far.
    pub remarks: Vec<String>,
    /// The texts of all [`Feedback::Announcement`] so far.
    pub announcements: Vec<String>,
    labels: Labels,
    pub rehearsal: Rehearsal,
    /// The run that is being recorded.
    run: Option<RehearsedRun>,
    note_count: usize,
    goals_met: Vec<String>,
    mistake: Option<(usize, usize)>,
}

impl Driver {
    /// Opens a step for a learner with no progress.
    pub fn new(lesson: &Arc<Lesson>, step: usize) -> Result<Driver, PrepareError> {
        let mut driver = Driver::unopened(lesson, step)?;
        driver.send(Navigation::Enter)?;
        Ok(driver)
    }

    /// Starts an attempt at a step's goals with `moves`, as [`attempt`] does. It reserves no room on the stage.
    pub fn attempting(lesson: &Arc<Lesson>, step: usize, moves: &str) -> Result<Driver, PrepareError> {
        let mut driver = Driver::unopened(lesson, step)?;
        driver.player.cx.reservations.is_disabled = true;
        driver.send(Navigation::Enter)?;
        driver.attempt(moves)?;
        Ok(driver)
    }

    /// Opens a repair step for a learner who won the task before it with `attack`. Its stills can't be laid out.
    pub fn after_attack(lesson: &Arc<Lesson>, step: usize, attack: &str) -> Result<Driver, PrepareError> {
        let mut driver = Driver::unopened(lesson, step)?;
        driver.player.cx.reservations.is_disabled = true;
        for goal in &lesson.steps[step.saturating_sub(1)].goals {
            driver.player.cx.runner.record_attack(&goal.id, attack.to_owned());
        }
        driver.send(Navigation::Enter)?;
        Ok(driver)
    }

    /// Creates a driver whose player hasn't loaded the step's run yet.
    pub fn unopened(lesson: &Arc<Lesson>, step: usize) -> Result<Driver, PrepareError> {
        Ok(Driver {
            player: Player::new(new_runner(lesson, step), None),
            timeline: new_timeline(lesson.scenario(&lesson.settings_at(step)))?,
            is_playing: false,
            elapsed_ms: 0.0,
            conclusions: vec![],
            remarks: vec![],
            announcements: vec![],
            labels: lesson.labels_at(step),
            rehearsal: Rehearsal::default(),
            run: None,
            note_count: 0,
            goals_met: vec![],
            mistake: None,
        })
    }

    /// Returns the scene on the stage.
    pub fn scene(&self) -> Scene {
        self.player.staged_scene(&self.timeline).1
    }

    /// Returns the moves of the last decision, if a task is on the stage.
    pub fn moves(&self) -> &[Move] {
        self.player.task().map_or(&[], TaskState::moves)
    }

    /// Returns the keys of the moves made, if a task is on the stage.
    pub fn moves_made(&self) -> Vec<&str> {
        self.player.task().into_iter().flat_map(TaskState::moves_made).collect()
    }

    pub fn transport(&self) -> Transport {
        if self.is_playing { Transport::Guided } else { Transport::Paused }
    }

    /// Sends an input of the learner's.
    pub fn send(&mut self, input: impl Into<Input>) -> Result<(), PrepareError> {
        self.elapsed_ms = 0.0;
        self.update(input.into()).map(drop)
    }

    /// Carries out the commands for `input`. Returns `true` if they ask to stop advancing.
    fn update(&mut self, input: Input) -> Result<bool, PrepareError> {
        let commands = self.player.update(input, &self.timeline, self.transport());
        self.execute(commands)
    }

    pub fn execute(&mut self, commands: Vec<Command>) -> Result<bool, PrepareError> {
        let mut stops = false;
        for command in commands {
            match command {
                Command::Load(timeline) => {
                    (self.timeline, self.is_playing) = (*timeline, false);
                    self.timeline.seek(self.timeline.cursor());
                }
                Command::Play => self.is_playing = true,
                Command::Pause => (self.is_playing, stops) = (false, true),
                Command::Yield => stops = true,
                Command::Advance(advance) => {
                    while advance.limit.is_none_or(|limit| self.timeline.cursor() < limit)
                        && self.timeline.next_due().is_some_and(|due| due.0 as f64 <= advance.time_us)
                        && !self.step()?
                    {}
                }
                Command::Step(count) => (0..count).try_for_each(|_| self.step().map(drop))?,
                Command::Act(action) => {
                    self.timeline.act(action).map_err(|error| PrepareError::Script(error.0))?;
                    self.update(Input::Event)?;
                }
                Command::Perform(line) => {
                    run_script(&mut self.timeline, &line)?;
                    self.update(Input::Event)?;
                }
                Command::Forget(position) => self.timeline.forget_before(position),
                Command::Show(Feedback::Remark(_, text)) => self.remarks.push(text),
                Command::Show(Feedback::SideEffect(text)) => self.remarks.push(text.to_owned()),
                Command::Show(Feedback::Announcement(text)) => self.announcements.push(text),
                Command::Show(Feedback::Verdict(text)) => self.conclusions.push(text),
                Command::Show(Feedback::Error(error)) => return Err(error),
                Command::Show(_) => {}
            }
        }
        Ok(stops)
    }

    /// Runs one event and records it. Returns `true` if the player asks to stop advancing.
    fn step(&mut self) -> Result<bool, PrepareError> {
        let is_narrated = self.run.is_some() && !self.labels.is_streaming();
        let before = is_narrated.then(|| self.timeline.world().stage_view());
        let active = |player: &Player| player.run().map(|it| it.watcher.active_notes().to_vec());
        let known_notes = active(&self.player).unwrap_or_default();
        let Some(event) = self.timeline.step() else { return Ok(true) };
        self.record_citations(&event);
        let stops = self.update(Input::Event)?;
        let Some(playback) = self.player.run() else { return Ok(stops) };
        self.mistake = self.mistake.or(playback.unjudged.mistakes.first().copied());
        self.goals_met.extend(playback.unjudged.goals.iter().map(|(goal, _)| goal.clone()));
        let new_notes = playback.watcher.active_notes().iter().filter(|note| !known_notes.contains(note));
        let notes: Vec<Note> = new_notes
            .map(|&note| playback.notes[note].clone())
            .filter(|note| !note.text.is_empty())
            .collect();
        if !notes.is_empty() && self.run.is_some() {
            self.note_count += 1;
            self.capture(format!("note-{}", self.note_count), false);
        }
        if is_narrated || !notes.is_empty() {
            let (after, action) =
                (self.timeline.world().stage_view(), self.timeline.action_at(self.timeline.cursor()));
            let narration = before.and_then(|before| self.labels.narrate(&event, &before, &after, action));
            self.add_cue(Cue { narration: narration.map(|it| it.text), notes, ..Cue::default() }, after);
        }
        Ok(stops)
    }

    fn record_citations(&mut self, event: &Event) {
        let (lesson, world) = (&self.player.cx.lesson, self.timeline.world());
        if self.run.is_none() || lesson.card.is_empty() {
            return;
        }
        for rule in event.rules.iter().filter_map(|rule| world.metadata().rule(rule)) {
            let knobs = lesson.card.lines.iter().flat_map(RuleLine::knobs);
            let knobs = knobs.filter_map(|knob| Some((knob.clone(), world.knob(knob)?))).collect();
            let citation = Citation { protocol: world.metadata().slug, rule: rule.id, knobs };
            if !self.rehearsal.citations.contains(&citation) {
                self.rehearsal.citations.push(citation);
            }
        }
    }

    fn add_cue(&mut self, cue: Cue, mut view: WorldView) {
        if let Some(run) = &mut self.run {
            self.labels.apply(&mut view);
            run.cues.push(Cue { time_ms: run.duration_ms, nodes: view.nodes, ..cue });
        }
    }

    /// Lets `delta_ms` of screen time pass.
    pub fn tick(&mut self, delta_ms: f64) -> Result<(), PrepareError> {
        self.elapsed_ms += delta_ms;
        self.run.iter_mut().for_each(|run| run.duration_ms += delta_ms);
        self.update(Input::Tick(delta_ms)).map(drop)
    }

    /// Lets screen time pass until playback pauses, one note or segment at a time.
    pub fn play_out(&mut self) -> Result<(), PrepareError> {
        for _ in 0..MAX_TICKS {
            let Some(playback) = self.player.run().filter(|_| self.is_playing) else {
                return Ok(());
            };
            let Animation { hold_ms, playhead, .. } = &playback.animation;
            self.tick(if *hold_ms > 0.0 { *hold_ms } else { playhead.remaining_ms() })?;
        }
        Err(PrepareError::Script("playback doesn't end".to_owned()))
    }

    pub fn capture(&mut self, name: String, is_outcome: bool) {
        let (staging, scene) = self.player.staged_scene(&self.timeline);
        let Step { chart, show, .. } = self.player.cx.step();
        let has_lower_pane = chart.is_some() || *show == Some(StepPane::Diagram);
        let step = self.player.cx.runner.step_index();
        let verdicts = self.timeline.world().verdicts().into_iter();
        self.rehearsal.stills.push(Still {
            step,
            name,
            is_outcome,
            staging,
            scene,
            has_lower_pane,
            elapsed_ms: self.elapsed_ms,
            violations: verdicts.filter(VerdictView::is_violated).map(|it| it.property).collect(),
            text: TextState::of(&self.player),
        });
    }

    /// Answers the step's question, if it has one.
    pub fn answer(&mut self, step: &Step) -> Result<(), PrepareError> {
        step.prediction.as_ref().map_or(Ok(()), |_| self.send(QuestionInput::Predict(0)))
    }

    /// Records the run that `begin` starts.
    fn play_run(
        &mut self,
        path: Path,
        begin: &mut dyn FnMut(&mut Driver) -> Result<(), PrepareError>,
    ) -> Result<(), PrepareError> {
        self.run = Some(RehearsedRun {
            path,
            duration_ms: 0.0,
            cues: vec![],
            move_labels: vec![],
            banner: None,
            goal_met: false,
            mistake: None,
        });
        begin(self)?;
        if self.run.as_ref().is_some_and(|run| run.cues.is_empty()) {
            self.add_cue(Cue::default(), self.timeline.world().stage_view());
        }
        self.play_out()?;
        self.add_cue(Cue::default(), self.timeline.world().stage_view());
        let lesson = self.player.cx.lesson.clone();
        let step = &lesson.steps[self.player.cx.runner.step_index()];
        let is_continued = |next: usize| step.follow_ups.get(next).is_some_and(|it| it.continues);
        let is_outcome = match path {
            Path::Main => !step.goals.is_empty() || !is_continued(0),
            Path::FollowUp(index) => !is_continued(index + 1),
            // A wrong path can stop while moves are left.
            _ => self.moves().is_empty(),
        };
        self.capture(format!("{}end", path.prefix()), is_outcome);
        let Some(mut run) = self.run.take() else { return Ok(()) };
        run.banner = self.rehearsal.stills.last().and_then(|still| still.scene.banner.clone());
        match path {
            Path::Dial(_) => run.goal_met = self.player.activity.dial().is_some_and(DialState::meets_goal),
            Path::Mistake(goal, _) | Path::WrongPath(goal) | Path::Solution(goal) => {
                run.goal_met = self.goals_met.contains(&step.goals[goal].id);
                run.mistake = self.mistake.filter(|(of, _)| *of == goal).map(|(_, mistake)| mistake);
            }
            Path::Design(_) => run.goal_met = self.player.run_id() == Some(RunId::Attack { survives: true }),
            Path::Main | Path::FollowUp(_) => {}
        }
        self.rehearsal.runs.push(run);
        Ok(())
    }

    fn play_follow_ups(&mut self, step: &Step) -> Result<(), PrepareError> {
        (0..step.follow_ups.len()).try_for_each(|index| {
            self.play_run(Path::FollowUp(index), &mut |driver| {
                script::play_follow_up(&mut driver.player, index)?;
                driver.flush()
            })
        })
    }

    /// Carries out the commands that a direct call to the player left behind.
    fn flush(&mut self) -> Result<(), PrepareError> {
        self.elapsed_ms = 0.0;
        let commands = std::mem::take(&mut self.player.cx.commands);
        self.execute(commands).map(drop)
    }

    /// Starts a first attempt, and makes the moves in `script` or starts playing it.
    fn attempt(&mut self, script: &str) -> Result<(), PrepareError> {
        let (lesson, step) = (self.player.cx.lesson.clone(), self.player.cx.runner.step_index());
        self.player.cx.runner = new_runner(&lesson, step);
        self.player.cx.runner.skip_predictions();
        self.player.cx.runner.finish(Phase::Adjust);
        (self.goals_met, self.mistake) = (vec![], None);
        if lesson.steps.get(step).is_none_or(|step| step.task.is_none()) {
            self.player.cx.load_demonstration(script)?;
            self.flush()?;
            self.is_playing = true;
            return Ok(());
        }
        self.send(AttemptInput::Reset)?;
        for (number, key) in move_keys(script).into_iter().enumerate() {
            let moves = self.moves().to_vec();
            if self.player.task().is_some_and(TaskState::is_over) {
                break;
            }
            let Some(chosen) = Move::find(&moves, key) else {
                let keys: Vec<&str> = moves.iter().map(|it| it.key.as_str()).collect();
                let (number, keys) = (number + 1, keys.join("; "));
                let message = format!("move {number}, `{key}`, isn't available; expected one of: {keys}");
                return Err(PrepareError::Script(message));
            };
            if let Some(run) = &mut self.run {
                let labels =
                    moves.iter().map(|it| it.label.clone()).filter(|it| !run.move_labels.contains(it));
                run.move_labels.extend(labels.collect::<Vec<_>>());
                let prefix = if run.path == Path::Solution(0) { String::new() } else { run.path.prefix() };
                self.capture(format!("{prefix}move-{}", number + 1), false);
            }
            let cue = Cue { move_label: Some(chosen.label.clone()), ..Cue::default() };
            self.add_cue(cue, self.timeline.world().stage_view());
            self.send(AttemptInput::Move(key.to_owned()))?;
            self.play_out()?;
        }
        Ok(())
    }
}

impl Path {
    /// Returns the start of the names of this run's stills.
    fn prefix(self) -> String {
        let of_goal = |goal: usize| if goal == 0 { String::new() } else { format!("goal-{}-", goal + 1) };
        match self {
            Path::Main => String::new(),
            Path::Dial(value) => format!("answer-{}-", value + 1),
            Path::Design(index) => format!("design-{}-", index + 1),
            Path::FollowUp(index) => format!("again-{}-", index + 1),
            Path::Mistake(goal, mistake) => format!("{}try-{}-", of_goal(goal), mistake + 1),
            Path::WrongPath(goal) => format!("{}wrong-", of_goal(goal)),
            Path::Solution(goal) => format!("{}solution-", of_goal(goal)),
        }
    }
}

fn new_runner(lesson: &Arc<Lesson>, step: usize) -> LessonRunner {
    let mut runner = LessonRunner::new(lesson.clone(), LessonProgress::default());
    runner.go_to(step);
    runner
}
