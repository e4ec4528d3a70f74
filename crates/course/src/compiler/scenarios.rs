//! Collects the distinct scenarios of a lesson's runs, and reports invalid protocols and knobs.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::ops::Range;

use faultline_catalog::{self as catalog, ScenarioError};
use faultline_model::{Cast, KnobError};
use faultline_sim::Scenario;

use super::error::Diagnostic;
use super::{SourceMap, locate};
use crate::lesson::{Lesson, Settings};
use crate::runs;

/// A distinct scenario among the lesson's runs.
pub(super) struct System {
    pub scenario: Scenario,
    pub cast: Cast,
    /// The steps that use the scenario.
    pub steps: BTreeSet<usize>,
    observables: OnceCell<Vec<String>>,
}

impl System {
    pub fn observables(&self) -> &[String] {
        self.observables.get_or_init(|| {
            if let Ok(world) = catalog::build(&without_invalid_knobs(self.scenario.clone()).0) {
                return world.observables().into_iter().map(|observable| observable.name).collect();
            }
            vec![]
        })
    }
}

/// Returns the scenarios that can start, beginning with the lesson's default. Errors are added to `errors`,
/// and the steps that they make impossible to check are marked in `map`.
pub(super) fn collect(
    text: &str,
    lesson: &Lesson,
    map: &mut SourceMap,
    errors: &mut Vec<Diagnostic>,
) -> Vec<System> {
    let base = [(None, Settings::default())].into_iter();
    let inherited = (0..lesson.steps.len()).map(|step| (Some(step), lesson.settings_at(step)));
    let runs = runs::all(lesson).into_iter().map(|run| (run.step, run.settings));
    let (mut systems, mut reported): (Vec<System>, Vec<ScenarioError>) = (vec![], vec![]);
    for (index, (step, settings)) in base.chain(inherited).chain(runs).enumerate() {
        let scenario = lesson.scenario(&settings);
        if let Some(system) = systems.iter_mut().find(|system| system.scenario == scenario) {
            system.steps.extend(step);
            continue;
        }
        let (repaired, problems) = without_invalid_knobs(scenario.clone());
        let range = match step {
            Some(step) => map.steps[step].range.clone(),
            None if index == 0 => map.front.clone(),
            None => map.steps.last().map_or(0, |step| step.range.end)..text.len(),
        };
        // Runs inherit their settings, so an error is reported only where it first appears.
        for problem in problems {
            if !reported.contains(&problem) {
                errors.push(Diagnostic { span: find(text, &range, &problem), message: problem.to_string() });
                reported.push(problem);
            }
        }
        match (catalog::cast(&repaired), step) {
            (Ok(cast), _) => {
                systems.push(System {
                    scenario,
                    cast,
                    steps: step.into_iter().collect(),
                    observables: OnceCell::new(),
                });
            }
            (Err(_), Some(step)) => map.steps[step].is_damaged = true,
            (Err(_), None) if index == 0 => {
                map.is_scenario_damaged = true;
                return vec![];
            }
            (Err(_), None) => {}
        }
    }
    systems
}

/// Removes the knobs that keep a scenario from starting. Returns what's left, and every error on the way.
pub(super) fn without_invalid_knobs(mut scenario: Scenario) -> (Scenario, Vec<ScenarioError>) {
    let mut errors = vec![];
    while let Err(error) = catalog::cast(&scenario) {
        let count = scenario.overrides.len();
        scenario.overrides.retain(|(knob, _)| knob != invalid_key(&error));
        errors.push(error);
        if scenario.overrides.len() == count {
            break;
        }
    }
    (scenario, errors)
}

fn invalid_key(error: &ScenarioError) -> &str {
    match error {
        ScenarioError::UnknownProtocol { .. } | ScenarioError::NotLoaded(_) => "protocol",
        ScenarioError::TooManyNodes { .. } => "nodes",
        ScenarioError::Knob(KnobError::Unknown { name, .. } | KnobError::InvalidValue { name, .. }) => name,
    }
}

/// Returns the setting within `range` that caused `error`.
fn find(text: &str, range: &Range<usize>, error: &ScenarioError) -> Range<usize> {
    let key = invalid_key(error);
    // The entries of `names` become knobs with this prefix.
    let candidates = [key, key.trim_start_matches("name-"), "set", "nodes", "protocol"];
    candidates.into_iter().find_map(|key| locate::key(text, range, key)).unwrap_or(range.clone())
}
