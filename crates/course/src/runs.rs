//! Enumerates the runs in a lesson, and executes their scripts.

use std::borrow::Cow;

use faultline_catalog::{self as catalog, ScenarioError};
use faultline_sim::script::ScriptFailure;
use faultline_sim::{Scenario, Script, Timeline};

use crate::lesson::{Choice, Dial, Lesson, Settings, Stage};
use crate::prose::plain_text;

pub struct LessonRun<'l> {
    /// A description for error messages, such as "step 3, goal new-leader, solution".
    pub name: String,
    /// The index of the step, or `None` for the quiz.
    pub step: Option<usize>,
    pub kind: RunKind<'l>,
    pub settings: Settings,
    /// The scripts to execute, in order.
    pub scripts: Vec<Cow<'l, str>>,
}

/// The purpose of a run, which determines its expected result.
#[derive(Clone, Copy, PartialEq)]
pub enum RunKind<'l> {
    /// A step's main, follow-up or dial run.
    Stage,
    /// A correct answer, which must pass.
    CorrectAnswer,
    /// A wrong answer, which must fail.
    WrongAnswer,
    /// The script that reaches a playground's goal.
    Solution(&'l crate::lesson::Goal),
    /// A script that misses a playground's goal.
    WrongPath(&'l crate::lesson::Goal),
    /// A run that depends on the learner's moves or on an earlier run, so that only the player can execute it.
    Interactive,
}

/// Returns all runs of a lesson, in order.
pub fn all(lesson: &Lesson) -> Vec<LessonRun<'_>> {
    let mut runs = vec![];
    for index in 0..lesson.steps.len() {
        add_step_runs(lesson, index, &mut runs);
    }
    for (index, question) in lesson.quiz.iter().enumerate() {
        let name = format!("quiz question {}", index + 1);
        add_answer_runs(
            &name,
            None,
            &question.options,
            &Settings::default(),
            Some(&question.before),
            &mut runs,
        );
    }
    runs
}

fn add_step_runs<'l>(lesson: &'l Lesson, index: usize, runs: &mut Vec<LessonRun<'l>>) {
    let step = &lesson.steps[index];
    let name = format!("step {} ({})", index + 1, step.title);
    let settings = lesson.settings_at(index);
    let before = lesson.stage_at(index).map(|(_, stage)| stage.before.as_str());
    let mut push = |label: &str, kind, settings: Settings, scripts: Vec<&'l str>| {
        let scripts = scripts.into_iter().map(Cow::from).collect();
        runs.push(LessonRun { name: format!("{name}, {label}"), step: Some(index), kind, settings, scripts });
    };
    if let Some(Stage { settings, before, script }) = &step.stage {
        push("main run", RunKind::Stage, settings.clone(), vec![before, script]);
    }
    for (position, scene) in step.follow_ups.iter().enumerate() {
        let (settings, before) = lesson.scene_setup(index, scene);
        let kind = if scene.continues { RunKind::Interactive } else { RunKind::Stage };
        push(&format!("run {}", position + 2), kind, settings, vec![before, &scene.script]);
    }
    for repair in step.repairs().iter().flat_map(|repairs| &repairs.options) {
        push("a repair", RunKind::Interactive, settings.with(&repair.settings), vec![]);
    }
    for goal in step.goals.iter().filter(|_| step.playground.is_some()) {
        let scripts = |script: &'l str| before.into_iter().chain([script]).collect::<Vec<_>>();
        let goal_label = |suffix: &str| format!("goal {}, {suffix}", goal.id);
        push(&goal_label("solution"), RunKind::Solution(goal), settings.clone(), scripts(&goal.solution));
        if !goal.wrong_path.is_empty() {
            push(
                &goal_label("wrong path"),
                RunKind::WrongPath(goal),
                settings.clone(),
                scripts(&goal.wrong_path),
            );
        }
    }
    if let Some(prediction) = &step.prediction {
        add_answer_runs(&name, Some(index), &prediction.options, &settings, before, runs);
    }
    if let Some(dial) = step.dial.as_ref().filter(|dial| dial.repairs.is_none()) {
        add_dial_runs(lesson, &name, index, dial, runs);
    }
}

/// Adds one run per dial value.
fn add_dial_runs(lesson: &Lesson, name: &str, step: usize, dial: &Dial, runs: &mut Vec<LessonRun<'_>>) {
    let scenes =
        dial.values.iter().enumerate().filter_map(|(index, value)| Some((value, dial.scene_at(index)?)));
    for (value, scene) in scenes {
        let (settings, before) = lesson.scene_setup(step, &scene);
        let scripts = vec![Cow::from(before.to_owned()), Cow::from(scene.script.clone())];
        let name = format!("{name}, dial at “{}”", value.label);
        runs.push(LessonRun { name, step: Some(step), kind: RunKind::Stage, settings, scripts });
    }
}

fn add_answer_runs<'l>(
    name: &str,
    step: Option<usize>,
    options: &'l [Choice],
    base: &Settings,
    before: Option<&'l str>,
    runs: &mut Vec<LessonRun<'l>>,
) {
    for choice in options {
        let Some(belief) = &choice.belief else {
            continue;
        };
        runs.push(LessonRun {
            name: format!("{name}, belief “{}”", plain_text(&choice.text)),
            step,
            kind: if choice.correct { RunKind::CorrectAnswer } else { RunKind::WrongAnswer },
            settings: base.with(&belief.settings),
            scripts: before.into_iter().chain([belief.script.as_str()]).map(Cow::from).collect(),
        });
    }
}

/// An error while preparing a run.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PrepareError {
    /// The protocol or its settings are invalid.
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
    /// The code for the run hasn't been fetched.
    #[error(transparent)]
    NotLoaded(#[from] faultline_chunk::FetchError),
    /// A statement of `script` failed.
    #[error("the script for this run failed: {failure}")]
    Statement { script: String, failure: Box<ScriptFailure> },
    /// The script failed to parse, or the run failed for another reason.
    #[error("the script for this run failed: {0}")]
    Script(String),
}

/// Starts a run that stops at [`Lesson::MAX_EVENTS`].
pub fn new_timeline(scenario: Scenario) -> Result<Timeline, PrepareError> {
    let world = catalog::build(&scenario)?;
    Ok(Timeline::new(scenario, world).with_event_limit(Lesson::MAX_EVENTS))
}

/// Executes a script, which may be empty, from the cursor.
pub fn run_script(timeline: &mut Timeline, script: &str) -> Result<(), PrepareError> {
    if script.trim().is_empty() {
        return Ok(());
    }
    let parsed = Script::parse(script).map_err(|error| PrepareError::Script(error.to_string()))?;
    parsed.run(timeline).map_err(|failure| PrepareError::Statement {
        script: script.to_owned(),
        failure: Box::new(failure),
    })?;
    Ok(())
}
