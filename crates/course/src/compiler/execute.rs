//! Finds the errors that only appear when a lesson's scripts run, such as crashing a node twice.

use faultline_sim::Scenario;
use faultline_sim::script::FailureReason;

use super::error::Diagnostic;
use super::{Draft, locate, scenarios};
use crate::lesson::{Lesson, Settings, Stage, Step};
use crate::runs::{self, PrepareError, RunKind, new_timeline, run_script};

/// Executes the runs that the player shows in the step with the given index, and returns their errors.
pub type DryRun = fn(&Lesson, usize) -> Vec<PrepareError>;

/// Everything that determines the runs of one step.
#[derive(PartialEq)]
pub(crate) struct StepRuns {
    scenario: Scenario,
    stage: Option<Stage>,
    /// The step without its prose.
    step: Step,
}

impl StepRuns {
    fn new(lesson: &Lesson, index: usize) -> StepRuns {
        StepRuns {
            scenario: lesson.scenario(&Settings::default()),
            stage: lesson.stage_at(index).map(|(_, stage)| stage.clone()),
            step: Step {
                title: String::new(),
                prose: vec![],
                explanation: vec![],
                outcome: vec![],
                ..lesson.steps[index].clone()
            },
        }
    }
}

impl Draft {
    /// Executes the scripts of every step that compiled well enough, and adds an error for each failure.
    /// `succeeded` lists the steps that needn't be executed again, and is updated for the next call.
    pub fn execute(&mut self, text: &str, dry_run: DryRun, succeeded: &mut Vec<StepRuns>) {
        let Some(lesson) = self.lesson.as_mut().filter(|_| !self.map.is_scenario_damaged) else { return };
        let (scenario, _) = scenarios::without_invalid_knobs(lesson.scenario(&Settings::default()));
        lesson.set.retain(|setting| scenario.overrides.iter().any(|(knob, _)| *knob == setting.knob));
        let had_errors = !self.errors.is_empty();
        let (known, mut failures) = (std::mem::take(succeeded), vec![]);
        for step in (0..lesson.steps.len()).filter(|&step| self.map.can_check(lesson, Some(step))) {
            let (runs, count) = (StepRuns::new(lesson, step), failures.len());
            if !known.contains(&runs) {
                let errors = [dry_run(lesson, step), failing_trials(lesson, Some(step))];
                failures.extend(errors.concat().into_iter().map(|error| (Some(step), error)));
            }
            succeeded.extend((failures.len() == count).then_some(runs));
        }
        failures.extend(failing_trials(lesson, None).into_iter().map(|error| (None, error)));
        for (step, failure) in failures {
            // A step may continue the run of an earlier one.
            let steps = step.into_iter().chain(step.and_then(|step| Some(lesson.stage_at(step)?.0)));
            let mut ranges: Vec<_> = steps.map(|step| self.map.steps[step].range.clone()).collect();
            ranges.push(self.map.steps.last().map_or(0, |step| step.range.end)..text.len());
            let error = match failure {
                PrepareError::Statement { script, failure } => {
                    let line = ranges
                        .iter()
                        .find_map(|range| locate::script_line(text, range, &script, failure.line));
                    let message = format!("`{}` fails: {}", failure.statement, failure.reason);
                    Diagnostic { span: line.unwrap_or(ranges[0].clone()), message }
                }
                // The compiler has already reported the invalid syntax or setting.
                _ if had_errors => continue,
                other => Diagnostic { span: ranges[0].clone(), message: other.to_string() },
            };
            if self.errors.iter().all(|other| !error.span.contains(&other.span.start)) {
                self.errors.push(error);
            }
        }
    }
}

/// Executes the runs behind the answers of a step, or with `None`, of the quiz. An unmet `expect`
/// is their purpose, so it's no failure.
fn failing_trials(lesson: &Lesson, step: Option<usize>) -> Vec<PrepareError> {
    let mut failures = vec![];
    for run in runs::all(lesson).into_iter().filter(|run| run.step == step) {
        let is_trial = matches!(run.kind, RunKind::CorrectAnswer | RunKind::WrongAnswer);
        let execute = || {
            let mut timeline = new_timeline(lesson.scenario(&run.settings))?;
            run.scripts.iter().try_for_each(|script| run_script(&mut timeline, script))
        };
        match is_trial.then(execute) {
            Some(Err(PrepareError::Statement { failure, .. }))
                if matches!(failure.reason, FailureReason::ExpectationFailed { .. }) => {}
            Some(Err(error)) => failures.push(error),
            _ => {}
        }
    }
    failures
}
