//! Executes a lesson's scripts to prepare its runs for display.

use faultline_course::runs::{PrepareError, new_timeline, run_script};
use faultline_course::{Lesson, Note, Rules, ScriptedRun, Settings, Stage, Step};
use faultline_i18n::tr;
use faultline_sim::script::FailureReason;
use faultline_sim::{ActionCounts, Moment, Predicate, Progress, Scenario, Script, Timeline};

use crate::Watcher;
use crate::chunks::{REPLAYS, TASKS};
use crate::evaluate_along;
use crate::moves::{move_keys, play_opening, replay_move};

/// A run that was executed in advance, with the cursor at the learner's starting point.
pub struct PreparedRun {
    pub timeline: Timeline,
    /// The cursor position of the outcome, or `None` if there is nothing to play.
    pub outcome: Option<u32>,
    /// The annotations for the run.
    pub notes: Vec<Note>,
}

impl PreparedRun {
    /// Makes the cursor position the outcome, and returns to `start`.
    fn rewound_to(mut self, start: u32) -> PreparedRun {
        self.outcome = Some(self.timeline.cursor());
        self.timeline.seek(start);
        self
    }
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
    Ok(PreparedRun { timeline, outcome: (end > start).then_some(end), notes })
}

/// Prepares the run for `step` without its script, so that no future events are recorded.
pub fn prepare_setup(
    lesson: &Lesson,
    step: usize,
    overrides: &Settings,
) -> Result<PreparedRun, PrepareError> {
    let mut run = run_setup(lesson, step, overrides)?;
    lesson.steps.get(step).and_then(Step::turn_rules).inspect(|rules| rules.settle(&mut run.timeline));
    Ok(run)
}

/// Like [`prepare_setup`], for a step that has no turns, and so no first decision to advance to.
pub(crate) fn run_setup(
    lesson: &Lesson,
    step: usize,
    overrides: &Settings,
) -> Result<PreparedRun, PrepareError> {
    let default_stage = Stage::default();
    let (_, stage) = lesson.stage_at(step).unwrap_or((step, &default_stage));
    let mut timeline = new_timeline(lesson.scenario(&stage.settings.with(overrides)))?;
    run_script(&mut timeline, &stage.before)?;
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

/// Prepares the run for a dial value and evaluates whether it meets the dial's goal, or ends its observation.
/// Returns `None` if the step has no dial or no such value.
pub fn prepare_dial(
    lesson: &Lesson,
    step: usize,
    value: usize,
) -> Option<Result<(PreparedRun, bool), PrepareError>> {
    let dial = lesson.steps.get(step)?.dial.as_ref()?;
    let dial_scene = dial.scene_at(value)?;
    if dial.repairs.is_some() {
        let replay = REPLAYS
            .get()
            .map_err(PrepareError::from)
            .and_then(|it| (it.replay_attack)(lesson, step, value, ""));
        return Some(replay.map(|replay| (replay.run, dial.feedback_for(value).is_none())));
    }
    Some(prepare_scene(lesson, step, &dial_scene).map(|mut run| {
        let start = run.timeline.cursor();
        run.timeline.seek(run.timeline.len());
        let counts = ActionCounts::at_cursor(&run.timeline);
        let moment = Moment::new(run.timeline.world(), &counts);
        let meets_goal = dial.goal.as_ref().is_some_and(|goal| goal.is_met(&moment, &Progress::new(goal)));
        run.timeline.seek(start);
        (run, meets_goal || dial.is_observation && value + 1 == dial.values.len())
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
    let runs = main_runs.into_iter().chain(alternative_runs(lesson, step));
    runs.filter_map(|run| run.map(watch).err()).collect()
}

/// Returns the first cursor position at which `until` becomes true, or `end`.
pub fn find_outcome(timeline: &mut Timeline, until: &Predicate, end: u32) -> u32 {
    // A condition that already holds at the start has to become false first.
    let outcome =
        evaluate_along(until, timeline, end).skip_while(|(_, holds)| *holds).find(|(_, holds)| *holds);
    outcome.map_or(timeline.cursor(), |(position, _)| position)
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

/// Lazily prepares a step's runs other than its own: the dial values, the follow-ups, the goals' scripts and the
/// gremlin's attacks.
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
    let scripted = (0..first_script + scripts.len()).filter_map(move |run| {
        if run >= first_script {
            Some(prepare_attempt(lesson, index, scripts[run - first_script]))
        } else if run >= first_follow_up {
            Some(prepare_follow_up(lesson, index, run - first_follow_up, &[], None))
        } else {
            // A slider's last value usually needs the most room, so it comes first.
            Some(prepare_dial(lesson, index, first_follow_up - 1 - run)?.map(|(run, _)| run))
        }
    });
    let attacks = step.design.as_ref().and_then(|_| Some((REPLAYS.get().ok()?.stored_runs)(lesson, index)));
    scripted.chain(attacks.into_iter().flatten())
}

/// Prepares a scripted attempt at the step's goals. In a task, `script` lists the keys of the moves.
pub(crate) fn prepare_attempt(
    lesson: &Lesson,
    step: usize,
    script: &str,
) -> Result<PreparedRun, PrepareError> {
    if let Some(rules) = lesson.steps.get(step).and_then(|step| step.task.as_ref()) {
        return (TASKS.get()?.prepare_moves)(lesson, step, rules, script);
    }
    let mut run = run_setup(lesson, step, &Settings::default())?;
    let start = run.timeline.cursor();
    run_script(&mut run.timeline, script)?;
    Ok(run.rewound_to(start))
}

/// Prepares an attempt at the step's task, which has these `rules`. `keys` lists its moves, one per line.
pub(crate) fn prepare_moves(
    lesson: &Lesson,
    step: usize,
    rules: &Rules,
    keys: &str,
) -> Result<PreparedRun, PrepareError> {
    let mut run = prepare_setup(lesson, step, &Settings::default())?;
    let mut made = play_opening(lesson, step, &mut run.timeline)?;
    let start = run.timeline.cursor();
    for key in move_keys(keys) {
        replay_move(&mut run.timeline, rules, &mut made, key);
    }
    Ok(run.rewound_to(start))
}

/// Prepares the follow-up run at `index`, given the keys of the learner's moves and the dial value they chose.
/// If `keys` is empty, the step's solution is replayed instead.
pub(crate) fn prepare_follow_up(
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
