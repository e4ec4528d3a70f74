//! Putting a step's runs on the stage.

use std::sync::Arc;

use faultline_catalog as catalog;
use faultline_course::runs::{PrepareError, new_timeline, run_script};
use faultline_course::{Dial, Lesson, ScriptedRun, Settings, Step, plain_text};
use faultline_i18n::tr;
use faultline_sim::{Scenario, Timeline};

use super::hands::control_changes;
use super::moves::{play_opening, replay_move};
use super::playback::{Playback, add_reading_time};
use super::verdict::describe_trial;
use super::{Command, Player, RunId};
use crate::pacing::{Pacing, PlaybackMode};
use crate::runner::{
    Phase, PreparedRun, Screen, prepare_dial, prepare_scene, prepare_setup, prepare_step, run_trial,
};

/// The target for the screen time from the learner's answer or tap to its outcome, including the notes.
const MAX_ANSWER_MS: f64 = 7_800.0;
/// The screen time for taking in a follow-up run's starting state.
const LEAD_IN_MS: f64 = 700.0;

impl Player {
    /// Loads the run that the current step begins with.
    pub(super) fn enter(&mut self) -> Result<(), PrepareError> {
        self.end_visit();
        self.stage_lesson(self.runner.lesson().clone());
        let (lesson, index) = (self.lesson.clone(), self.runner.step_index());
        let Some(step) = lesson.steps.get(index) else { return Ok(()) };
        self.visit.value = step.dial.as_ref().filter(|dial| !dial.buttons).map(|_| 0);
        match (self.runner.phase(), &step.dial) {
            (_, Some(dial)) if dial.repairs.is_some() => self.show_attack(),
            (Phase::Solve | Phase::Done, _) if step.playground.is_some() || step.predicts_moves() => {
                self.begin_attempt()
            }
            (Phase::Adjust, Some(dial)) if !dial.buttons => self.load_dial(0),
            (Phase::Done, Some(dial)) if !dial.buttons && !step.has_script() => self.load_dial(0),
            (Phase::Adjust | Phase::Done, Some(dial)) if !step.has_script() && step.goals.is_empty() => {
                // If the options replace the step's setup, that setup is there to show the problem.
                let shows_problem = !dial.scene.setup.is_empty()
                    && step.stage.as_ref().is_some_and(|it| !it.before.is_empty());
                let first = dial.scene_at(self.first_value()).filter(|_| !shows_problem);
                let setup = ScriptedRun { script: String::new(), ..first.unwrap_or_default() };
                self.load(RunId::Preview, prepare_scene(&lesson, index, &setup)?);
                Ok(())
            }
            (Phase::Solve, _) if !step.has_prediction() => self.begin_attempt(),
            (Phase::Done, _) if step.task.is_some() && !step.has_script() => self.begin_attempt(),
            _ => self.load_main(),
        }
    }

    /// Opens the current step. An answered prediction opens at its outcome, which is what its explanation describes.
    pub(super) fn open(&mut self) -> Result<(), PrepareError> {
        self.enter()?;
        self.start_playground();
        let (lesson, index) = (self.lesson.clone(), self.runner.step_index());
        let is_answered = |step: &&Step| {
            let is_prediction = step.prediction.is_some() && step.dial.is_none() && step.goals.is_empty();
            is_prediction && self.runner.phase() == Phase::Done
        };
        let Some(step) = lesson.steps.get(index).filter(is_answered) else { return Ok(()) };
        if let Some(last) = step.follow_ups.len().checked_sub(1) {
            self.load(RunId::FollowUp(last), prepare_follow_up(&lesson, index, last, &[], None)?);
        }
        let remaining = self.start().zip(self.end()).map(|((start, _), end)| end.saturating_sub(start));
        self.commands.extend(remaining.filter(|count| *count > 0).map(Command::Step));
        Ok(())
    }

    pub(super) fn adopt(&mut self, screen: Option<Screen>, timeline: &Timeline) {
        self.stage_lesson(self.runner.lesson().clone());
        let previous = self.runner.screen();
        if !screen.is_some_and(|screen| self.runner.open_screen(screen)) {
            self.runner.open_step_of(timeline.scenario());
        }
        if self.runner.screen() != previous {
            self.overrides.set.clear();
        }
        if self.resume_playground(timeline).is_some() {
            return;
        }
        let is_slider = self.step().is_some_and(|step| step.dial.is_some()) && !self.is_choice();
        let own = prepare_step(&self.lesson, self.runner.step_index(), &Settings::default());
        let is_foreign = !own.is_ok_and(|PreparedRun { timeline: own, .. }| {
            own.scenario() == timeline.scenario() && own.interventions().starts_with(timeline.interventions())
        });
        self.end_visit();
        self.visit.value = is_slider.then_some(0);
        self.visit.is_foreign = is_foreign;
        self.follow(RunId::Linked, timeline);
    }

    /// Makes `timeline` the learner's attempt, if it's a run of the step's playground.
    fn resume_playground(&mut self, timeline: &Timeline) -> Option<()> {
        let (lesson, index) = (self.lesson.clone(), self.runner.step_index());
        let playground = lesson.steps.get(index)?.playground.as_ref()?;
        let own = Scenario {
            seed: lesson.scenario(&lesson.settings_at(index)).seed,
            ..timeline.scenario().clone()
        };
        if !lesson.is_run_of(index, &own) {
            return None;
        }
        let seed = Settings { seed: Some(timeline.scenario().seed), ..Settings::default() };
        let setup = prepare_setup(&lesson, index, &seed).ok()?;
        self.end_visit();
        // The player follows the setup, and catches up at the next event. The driver keeps its own timeline.
        self.load(RunId::Attempt, setup);
        let Some(Command::Load(setup)) = self.commands.pop() else { return None };
        self.visit.controls = control_changes(playground, *setup, timeline);
        Some(())
    }

    /// Follows a run that has no outcome or notes.
    fn follow(&mut self, id: RunId, timeline: &Timeline) {
        let pacing = Pacing { labels: self.lesson.labels_at(self.runner.step_index()), ..Pacing::default() };
        self.playback = Some(Playback::new(id, timeline, vec![], self.step(), pacing));
    }

    pub(super) fn load_main(&mut self) -> Result<(), PrepareError> {
        let run = prepare_step(&self.lesson, self.runner.step_index(), &self.overrides)?;
        self.load(RunId::Main, run);
        Ok(())
    }

    /// Plays the step's own run from the start, if it has one to watch.
    pub(super) fn watch(&mut self) -> Result<(), PrepareError> {
        if self.runner.phase() != Phase::Watch {
            self.conclude();
            self.enter()?;
            self.start_playground();
            return Ok(());
        }
        self.load_main()?;
        self.commands.push(Command::Play);
        Ok(())
    }

    /// Hands `run` to the driver and starts following it.
    pub(super) fn load(&mut self, id: RunId, run: PreparedRun) -> &mut Playback {
        let PreparedRun { mut timeline, outcome, notes } = run;
        let (lesson, index) = (self.lesson.clone(), self.runner.step_index());
        let step = lesson.steps.get(index);
        self.reserve_room(&mut timeline, &notes);
        let mode = match id {
            RunId::Dial(_) if !self.is_choice() => PlaybackMode::Slider,
            _ => PlaybackMode::Single,
        };
        let pacing = Pacing::new(mode, &timeline, outcome, &lesson.labels_at(index));
        let mut playback = Playback::new(id, &timeline, notes, step, pacing);
        let is_scripted = match id {
            RunId::Main => step.is_some_and(Step::has_script),
            RunId::Dial(_) | RunId::Job(_) | RunId::FollowUp(_) | RunId::Demonstration | RunId::Quiz => true,
            _ => false,
        };
        playback.end = outcome.or(is_scripted.then(|| timeline.cursor()));
        playback.has_finished = playback.end.is_none();
        let is_answer = matches!(id, RunId::Dial(_) | RunId::Job(_) | RunId::FollowUp(_))
            || id == RunId::Main && step.is_some_and(Step::has_prediction);
        let is_limited = is_answer && !playback.pacing.labels.is_streaming();
        if let Some(end) = outcome.filter(|_| is_limited) {
            let reading_ms = total_reading_ms(&playback, &mut timeline, end);
            playback.pacing.limit_to(MAX_ANSWER_MS - reading_ms, &timeline, end);
        }
        (self.visit.stashed, self.visit.trial_failure, self.visit.result) = (None, None, None);
        self.visit.is_foreign = false;
        self.commands.push(Command::Load(Box::new(timeline)));
        self.playback.insert(playback)
    }

    /// Returns the dial's values in [`Dial::demonstration_order`].
    pub(super) fn dial_order(&self) -> Vec<usize> {
        self.step().and_then(|step| step.dial.as_ref()).map(Dial::demonstration_order).unwrap_or_default()
    }

    pub(super) fn first_value(&self) -> usize {
        self.dial_order().first().copied().unwrap_or_default()
    }

    pub(super) fn choose(&mut self, value: usize) -> Result<(), PrepareError> {
        self.load_dial(value)?;
        self.commands.push(Command::Play);
        Ok(())
    }

    pub(super) fn load_dial(&mut self, value: usize) -> Result<(), PrepareError> {
        if self.visit.attacked.take().is_some() {
            self.stage_lesson(self.runner.lesson().clone());
        }
        if let Some(dial) =
            self.step().and_then(|step| step.dial.as_ref()).filter(|dial| dial.repairs.is_some())
        {
            return self.load_repair(value, dial.feedback_for(value).is_none());
        }
        let Some(run) = prepare_dial(&self.lesson, self.runner.step_index(), value) else { return Ok(()) };
        let (run, meets_goal) = run?;
        self.visit.value = Some(value);
        let has_same_cast = self.playback.as_ref().is_some_and(|it| it.cast == *run.timeline.world().cast());
        let failed =
            self.visit.failed_choice.as_ref().filter(|(failed, _)| *failed != value && has_same_cast);
        let previous = failed.map(|(_, scene)| Arc::clone(scene));
        let playback = self.load(RunId::Dial(value), run);
        (playback.meets_dial_goal, playback.previous) = (meets_goal, previous);
        Ok(())
    }

    /// Accepts that no value meets the goal. If none has been tried, plays the last one to show it.
    pub(super) fn choose_none(&mut self) -> Result<(), PrepareError> {
        let count = self.step().and_then(|step| step.dial.as_ref()).map_or(0, |dial| dial.values.len());
        self.runner.finish(Phase::Adjust);
        self.conclude();
        let example = count.checked_sub(1).filter(|_| self.visit.results.is_empty());
        example.map_or(Ok(()), |value| self.choose(value))
    }

    pub(super) fn record_dial_result(&mut self, value: usize, meets_goal: bool) {
        self.visit.results.retain(|(tried, _)| *tried != value);
        self.visit.results.push((value, meets_goal));
    }

    pub(super) fn finish_dial(&mut self, value: usize, meets_goal: bool, timeline: &Timeline) {
        let is_open = self.runner.phase() == Phase::Adjust;
        if !is_open && !self.is_choice() {
            return;
        }
        self.record_dial_result(value, meets_goal);
        if meets_goal {
            self.runner.finish(Phase::Adjust);
            self.commands.extend(is_open.then_some(Command::Celebrate));
            return self.conclude();
        }
        // A chart already keeps the earlier runs, and takes the room for a second picture.
        if self.is_choice()
            && self.step().is_some_and(|step| step.chart.is_none() && step.repairs().is_none())
        {
            let mut scene = self.scene(timeline);
            scene.title = tr!("Earlier try: {choice}", choice = self.caption());
            self.visit.failed_choice = Some((value, Arc::new(scene)));
        }
        let feedback = self.feedback().map(|feedback| plain_text(&feedback));
        self.commands.extend(feedback.map(Command::Conclude));
    }

    /// Returns the index of the follow-up run that can start now.
    pub(super) fn next_follow_up(&self) -> Option<usize> {
        let (step, playback) = (self.step()?, self.playback.as_ref()?);
        let (phase, has_goals) = (self.runner.phase(), !step.goals.is_empty());
        let next = match playback.id {
            RunId::FollowUp(index) => Some(index + 1),
            RunId::Main if !has_goals && (phase == Phase::Done || phase == Phase::Watch) => Some(0),
            RunId::Dial(_) if !has_goals && !step.has_script() && playback.meets_dial_goal => Some(0),
            RunId::Attempt if self.visit.result == Some(Ok(())) && phase == Phase::Done => Some(0),
            _ => None,
        };
        next.filter(|next| playback.has_finished && *next < step.follow_ups.len())
    }

    pub(super) fn play_follow_up(&mut self, index: usize, timeline: &Timeline) -> Result<(), PrepareError> {
        let (lesson, step) = (self.lesson.clone(), self.runner.step_index());
        let Some(follow_up) = lesson.steps.get(step).and_then(|step| step.follow_ups.get(index)) else {
            return Ok(());
        };
        let keys: Vec<&str> = self.moves_made().collect();
        let run = prepare_follow_up(&lesson, step, index, &keys, self.visit.value)?;
        let has_same_cast = timeline.world().cast() == run.timeline.world().cast();
        let previous = (follow_up.beside && has_same_cast).then(|| {
            let (mut scene, caption) = (self.scene(timeline), self.caption());
            scene.title = match self.run_id() {
                Some(RunId::Attempt) => tr!("Your run").to_owned(),
                _ if caption.is_empty() => tr!("Before").to_owned(),
                _ => caption,
            };
            Arc::new(scene)
        });
        let playback = self.load(RunId::FollowUp(index), run);
        playback.previous = previous;
        playback.hold_ms = if follow_up.continues { 0.0 } else { LEAD_IN_MS };
        self.commands.extend([Command::Announce(self.caption()), Command::Play]);
        Ok(())
    }

    /// Returns the caption of the run on the stage, which may be empty.
    pub fn caption(&self) -> String {
        let caption = self.step().and_then(|step| match self.run_id()? {
            RunId::Main => Some(step.caption.clone()),
            RunId::FollowUp(index) => Some(plain_text(&step.follow_ups.get(index)?.caption)),
            RunId::Dial(value) | RunId::Job(value) => {
                Some(step.dial.as_ref()?.values.get(value)?.label.clone())
            }
            _ => None,
        });
        caption.unwrap_or_default()
    }

    pub(super) fn show_trial(&mut self, id: TrialId, current: &Timeline) -> Result<(), PrepareError> {
        let step = self.runner.step_index();
        let Some(trial) = run_trial(&self.lesson, step, id).transpose()? else { return Ok(()) };
        let mut timeline = trial.timeline;
        if let TrialId::Side { fixed } = id
            && let Some(Ok(other)) = run_trial(&self.lesson, step, TrialId::Side { fixed: !fixed })
        {
            // Both sides start where they diverge, so that the next event is the difference.
            timeline.seek(common_prefix_len(&timeline, &other.timeline));
        }
        if let Some(own) = self.playback.take().filter(|own| !matches!(own.id, RunId::Trial(_))) {
            self.visit.stashed = Some((current.to_run(), own));
        }
        self.follow(RunId::Trial(id), &timeline);
        let summary = describe_trial(id, trial.failure.is_some()).to_owned();
        self.visit.trial_failure = trial.failure;
        self.commands.extend([Command::Load(Box::new(timeline)), Command::Announce(summary)]);
        Ok(())
    }

    pub(super) fn show_quiz_run(&mut self, question: usize) -> Result<(), PrepareError> {
        let step = self.runner.step_index();
        let Some(lesson) = self.runner.lesson().with_quiz_run(question, step) else { return Ok(()) };
        let run = prepare_step(&lesson, step, &Settings::default())?;
        self.stage_lesson(Arc::new(lesson));
        self.load(RunId::Quiz, run).hold_ms = LEAD_IN_MS;
        self.commands.push(Command::Play);
        Ok(())
    }

    /// Switches between the lesson and a copy of it with a quiz question's run or a repaired task, which needs different room.
    pub(super) fn stage_lesson(&mut self, lesson: Arc<Lesson>) {
        if !Arc::ptr_eq(&self.lesson, &lesson) {
            self.lesson = lesson;
            self.requirements.clear();
        }
    }

    pub(super) fn close_trial(&mut self) -> Result<(), PrepareError> {
        if self.run_id() == Some(RunId::Quiz) {
            return self.enter();
        }
        if !matches!(self.run_id(), Some(RunId::Trial(_))) {
            return Ok(());
        }
        let Some((run, playback)) = self.visit.stashed.take() else { return self.load_main() };
        let Ok(timeline) = Timeline::restore(&run, catalog::build(&run.scenario)?) else {
            return self.load_main();
        };
        (self.playback, self.visit.trial_failure) = (Some(playback), None);
        self.commands.push(Command::Load(Box::new(timeline)));
        Ok(())
    }
}

/// Returns the time for which notes hold playback between the cursor and position `end`.
fn total_reading_ms(playback: &Playback, timeline: &mut Timeline, end: u32) -> f64 {
    let (start, mut watcher, mut total_ms) = (timeline.cursor(), playback.watcher.clone(), 0.0);
    while !playback.notes.is_empty() && timeline.cursor() < end && timeline.step().is_some() {
        let notes = watcher.observe(timeline).notes;
        total_ms += notes.iter().fold(0.0, |ms, &note| add_reading_time(ms, &playback.notes[note].text));
    }
    timeline.seek(start);
    total_ms
}

/// Lazily prepares a step's runs other than its own: the dial values, the follow-ups and the goals' scripts.
pub(crate) fn alternative_runs(
    lesson: &Lesson,
    index: usize,
) -> impl Iterator<Item = Result<PreparedRun, PrepareError>> {
    let step = &lesson.steps[index];
    let mut scripts = vec![];
    for goal in &step.goals {
        scripts.extend([&goal.solution, &goal.wrong_path].into_iter().filter(|script| !script.is_empty()));
        scripts.extend(goal.mistakes.iter().map(|mistake| &mistake.script));
    }
    let first_follow_up = step.dial.as_ref().map_or(0, |dial| dial.values.len());
    let first_script = first_follow_up + step.follow_ups.len();
    (0..first_script + scripts.len()).filter_map(move |run| {
        if run >= first_script {
            Some(prepare_attempt(lesson, index, scripts[run - first_script]))
        } else if run >= first_follow_up {
            Some(prepare_follow_up(lesson, index, run - first_follow_up, &[], None))
        } else {
            // A slider's last value usually needs the most room, so it comes first.
            Some(prepare_dial(lesson, index, first_follow_up - 1 - run)?.map(|(run, _)| run))
        }
    })
}

/// Prepares a scripted attempt at the step's goals. In a task, `script` lists the keys of the moves.
pub(super) fn prepare_attempt(
    lesson: &Lesson,
    step: usize,
    script: &str,
) -> Result<PreparedRun, PrepareError> {
    let mut run = prepare_setup(lesson, step, &Settings::default())?;
    let mut made = play_opening(lesson, step, &mut run.timeline)?;
    let start = run.timeline.cursor();
    match lesson.steps.get(step).and_then(|step| step.task.as_ref()) {
        Some(rules) => {
            move_keys(script)
                .into_iter()
                .for_each(|key| _ = replay_move(&mut run.timeline, rules, &mut made, key));
        }
        None => run_script(&mut run.timeline, script)?,
    }
    run.outcome = Some(run.timeline.cursor());
    run.timeline.seek(start);
    Ok(run)
}

/// Returns the lines of `script` that are neither blank nor comments.
pub fn move_keys(script: &str) -> Vec<&str> {
    script.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#')).collect()
}

/// Prepares the follow-up run at `index`, given the keys of the learner's moves and the dial value they chose.
/// If `keys` is empty, the step's solution is replayed instead.
pub(super) fn prepare_follow_up(
    lesson: &Lesson,
    step: usize,
    index: usize,
    keys: &[&str],
    value: Option<usize>,
) -> Result<PreparedRun, PrepareError> {
    let content = &lesson.steps[step];
    let follow_up = &content.follow_ups[index];
    let solution = content.goals.first().map(|goal| goal.solution.as_str());
    let own_moves = keys.join("\n");
    let attempt = if keys.is_empty() { solution } else { Some(own_moves.as_str()) };
    let mut timeline = if follow_up.continues {
        let chosen =
            value.filter(|_| !content.has_script()).and_then(|value| prepare_dial(lesson, step, value));
        let mut earlier = match (index.checked_sub(1), attempt, chosen) {
            (Some(previous), ..) => prepare_follow_up(lesson, step, previous, keys, value)?,
            (None, Some(script), _) => prepare_attempt(lesson, step, script)?,
            (None, None, Some(run)) => run?.0,
            (None, None, None) => prepare_step(lesson, step, &Settings::default())?,
        };
        earlier.timeline.seek(earlier.timeline.len());
        run_script(&mut earlier.timeline, &follow_up.setup)?;
        earlier.timeline
    } else {
        let (settings, setup) = lesson.scene_setup(step, follow_up);
        let mut timeline = new_timeline(lesson.scenario(&settings))?;
        run_script(&mut timeline, setup)?;
        timeline
    };
    let start = timeline.cursor();
    run_script(&mut timeline, &follow_up.script)?;
    let outcome = Some(timeline.cursor());
    timeline.seek(start);
    Ok(PreparedRun { timeline, outcome, notes: follow_up.notes.clone() })
}
