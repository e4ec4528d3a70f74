//! Executes a lesson's scripts to prepare its runs for display.

use faultline_course::runs::{PrepareError, new_timeline, run_script};
use faultline_course::{Lesson, Note, ScriptedRun, Settings, Stage};
use faultline_i18n::tr;
use faultline_sim::script::FailureReason;
use faultline_sim::{ActionCounts, Moment, Predicate, Progress, Scenario, Script, Timeline};

use super::Watcher;

/// A run that was executed in advance, with the cursor at the learner's starting point.
pub struct PreparedRun {
    pub timeline: Timeline,
    /// The cursor position of the outcome, or `None` if there is nothing to play.
    pub outcome: Option<u32>,
    /// The annotations for the run.
    pub notes: Vec<Note>,
}

/// A trial that ran to completion or to its first failure.
pub struct TrialResult {
    /// The run, with the cursor at the end.
    pub timeline: Timeline,
    /// The failure message, or `None` if all expectations held.
    pub failure: Option<String>,
}

/// Prepares the run for `step`, using the stage in effect there. `overrides` come from the learner or the
/// URL.
pub fn prepare_step(lesson: &Lesson, step: usize, overrides: &Settings) -> Result<PreparedRun, PrepareError> {
    let default_stage = Stage::default();
    let (index, stage) = lesson.stage_at(step).unwrap_or((step, &default_stage));
    let current_step = lesson.steps.get(step);
    let notes = current_step.map(|step| step.notes.clone()).unwrap_or_default();
    let mut timeline = new_timeline(lesson.scenario(&stage.settings.with(overrides)))?;
    run_script(&mut timeline, &stage.before)?;
    let start = timeline.cursor();
    run_script(&mut timeline, &stage.script)?;
    let end = timeline.cursor();
    if index != step {
        // This step continues an earlier step's run. Rewind it only if the learner has goals to reach.
        if current_step.is_some_and(|step| !step.goals.is_empty()) {
            timeline.seek(start);
        }
        return Ok(PreparedRun { timeline, outcome: None, notes });
    }
    timeline.seek(start);
    let until = current_step.and_then(|step| step.until.as_ref());
    let outcome = (end > start).then(|| until.map_or(end, |until| find_outcome(&mut timeline, until, end)));
    timeline.seek(start);
    Ok(PreparedRun { timeline, outcome, notes })
}

/// Prepares the run for `step` without its script, so that no future events are recorded.
pub fn prepare_setup(
    lesson: &Lesson,
    step: usize,
    overrides: &Settings,
) -> Result<PreparedRun, PrepareError> {
    let default_stage = Stage::default();
    let (_, stage) = lesson.stage_at(step).unwrap_or((step, &default_stage));
    let mut timeline = new_timeline(lesson.scenario(&stage.settings.with(overrides)))?;
    run_script(&mut timeline, &stage.before)?;
    lesson.steps.get(step).and_then(|step| step.task.as_ref()).inspect(|rules| rules.settle(&mut timeline));
    let notes = lesson.steps.get(step).map(|step| step.notes.clone()).unwrap_or_default();
    Ok(PreparedRun { timeline, outcome: None, notes })
}

/// Prepares a follow-up or dial run. Its settings and setup default to the step's.
pub fn prepare_scene(lesson: &Lesson, step: usize, scene: &ScriptedRun) -> Result<PreparedRun, PrepareError> {
    let (settings, before) = lesson.scene_setup(step, scene);
    let mut timeline = new_timeline(lesson.scenario(&settings))?;
    run_script(&mut timeline, before)?;
    let start = timeline.cursor();
    run_script(&mut timeline, &scene.script)?;
    let end = timeline.cursor();
    timeline.seek(start);
    Ok(PreparedRun { timeline, outcome: (end > start).then_some(end), notes: scene.notes.clone() })
}

/// Prepares the run for a dial value and evaluates whether it meets the dial's goal. Returns `None` if the
/// step has no dial or no such value.
pub fn prepare_dial(
    lesson: &Lesson,
    step: usize,
    value: usize,
) -> Option<Result<(PreparedRun, bool), PrepareError>> {
    let dial = lesson.steps.get(step)?.dial.as_ref()?;
    let dial_scene = dial.scene_at(value)?;
    if dial.repairs.is_some() {
        let replay = crate::task::replay_attack(lesson, step, value, "");
        return Some(replay.map(|replay| (replay.run, dial.feedback_for(value).is_none())));
    }
    Some(prepare_scene(lesson, step, &dial_scene).map(|mut run| {
        let start = run.timeline.cursor();
        run.timeline.seek(run.timeline.len());
        let counts = ActionCounts::at_cursor(&run.timeline);
        let moment = Moment::new(run.timeline.world(), &counts);
        let meets_goal = dial.goal.as_ref().is_some_and(|goal| goal.is_met(&moment, &Progress::new(goal)));
        run.timeline.seek(start);
        (run, meets_goal)
    }))
}

/// Executes every run that the lesson page plays automatically in a step, and returns their errors.
///
/// Call this on an untrusted lesson in a worker that can be terminated, to make sure it won't hang the page.
pub fn dry_run(lesson: &Lesson, step: usize) -> Vec<PrepareError> {
    let overrides = Settings::default();
    let main_runs = [prepare_step(lesson, step, &overrides), prepare_setup(lesson, step, &overrides)];
    let watch = |PreparedRun { mut timeline, notes, .. }| {
        let mut watcher = Watcher::new(&notes, &lesson.steps[step].goals, &timeline);
        while timeline.cursor() < timeline.len() && timeline.step().is_some() {
            watcher.observe(&timeline);
        }
    };
    let runs = main_runs.into_iter().chain(crate::player::alternative_runs(lesson, step));
    runs.filter_map(|run| run.map(watch).err()).collect()
}

/// Returns the first cursor position at which `until` becomes true, or `end`.
pub fn find_outcome(timeline: &mut Timeline, until: &Predicate, end: u32) -> u32 {
    let mut progress = Progress::new(until);
    let mut held = true;
    loop {
        let counts = ActionCounts::at_cursor(timeline);
        let moment = Moment::new(timeline.world(), &counts);
        progress.observe(until, &moment);
        let holds = until.is_met(&moment, &progress);
        // A condition that already holds at the start has to become false first.
        if timeline.cursor() >= end || holds && !held || timeline.step().is_none() {
            return timeline.cursor();
        }
        held = holds;
    }
}

/// Executes the run that tests an answer to the step's prediction, after the step's setup. Returns `None` if the answer
/// has none.
pub fn run_trial(lesson: &Lesson, step: usize, option: usize) -> Option<Result<TrialResult, PrepareError>> {
    let belief = lesson.steps.get(step)?.prediction.as_ref()?.options.get(option)?.belief.as_ref()?;
    let setup = lesson.stage_at(step).map_or("", |(_, stage)| &stage.before);
    Some(run_scripts(
        lesson.scenario(&lesson.settings_at(step).with(&belief.settings)),
        &[setup, &belief.script],
    ))
}

fn run_scripts(scenario: Scenario, scripts: &[&str]) -> Result<TrialResult, PrepareError> {
    let mut timeline = new_timeline(scenario)?;
    for script in scripts {
        let script = Script::parse(script).map_err(|error| PrepareError::Script(error.to_string()))?;
        if let Err(failure) = script.run(&mut timeline) {
            let failure = match failure.reason {
                FailureReason::ExpectationFailed { expected, found } => {
                    tr!("Expected: {expected}. Found: {found}.", expected = expected, found = found)
                }
                reason => reason.to_string(),
            };
            return Ok(TrialResult { timeline, failure: Some(failure) });
        }
    }
    Ok(TrialResult { timeline, failure: None })
}
