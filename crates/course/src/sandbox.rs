//! A protocol's sandbox: a few situations to start from, each a lesson whose only step is a playground.
//!
//! It's compiled from the `sandbox` key of the protocol's presentation, on top of the playground that the protocol's
//! first lesson ends with, or else one in `content/playgrounds/`.

mod assumptions;

use faultline_model::FigureKind;
use faultline_sim::{Run, Scenario};
use serde::{Deserialize, Serialize};

pub use self::assumptions::{Assumption, Breach};
use crate::{Lesson, Recap, RuleCard, Setting, Settings, Stage, Step};

/// The protocols that the list of sandboxes starts with.
pub const FEATURED: [&str; 6] =
    ["raft", "paxos", "two-phase-commit", "last-writer-wins", "lease-lock", "gossip"];

/// The data of a protocol's sandbox page.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Sandbox {
    /// The protocol's slug.
    pub protocol: String,
    /// One sentence on what the protocol uses clocks for. Empty if its presentation doesn't say.
    pub clocks: String,
    /// The offsets that a clock can be set to, in microseconds and in ascending order. One of them is 0.
    /// Empty if the Skew tool's own will do.
    pub offsets: Vec<i64>,
    /// Whether the time of day matters more to the protocol than the rate of a clock.
    pub skews_offset: bool,
    /// The numbers of servers to choose from, in ascending order. Empty if the number is fixed.
    pub sizes: Vec<u16>,
    /// The figures of the side panel, with their titles.
    pub figures: Vec<(String, FigureKind)>,
    /// The starting points, of which there is at least one. The first is the default, and has the dares.
    pub situations: Vec<Lesson>,
    /// Versions of the default situation for other numbers of servers, which need their own names, requests or text.
    pub resized: Vec<Lesson>,
    /// Runs with a rule turned off that stop shortly before a violation, for failures that are too deep for the model
    /// checker to reach from the start.
    pub search_starts: Vec<Run>,
    /// The assumptions that a run can break, with those of the safety properties first.
    pub assumptions: Vec<Assumption>,
    /// The number of interventions in the default situation's setup. They set the scene, so they aren't faults.
    pub setup_length: usize,
}

impl Sandbox {
    /// The ending of a situation's slug in a run with other settings. The dares are saved under the slug without it.
    pub const VARIANT_SUFFIX: &str = "-variant";

    /// Returns the scenario of the situation at `index`. Panics if there is none.
    pub fn scenario(&self, index: usize) -> Scenario {
        self.situations[index].scenario(&Settings::default())
    }

    /// Returns the index of the situation that a run started from, or `None` if it comes from somewhere else.
    pub fn situation_of(&self, scenario: &Scenario) -> Option<usize> {
        let slug = scenario.lesson.as_ref()?.trim_end_matches(Sandbox::VARIANT_SUFFIX);
        self.situations.iter().position(|it| it.slug == slug && it.protocol == scenario.protocol)
    }

    /// Returns the version of the default situation that is written for `nodes` servers, or else for the next fewer.
    pub fn default_for(&self, nodes: u16) -> &Lesson {
        let default = &self.situations[0];
        let versions = self.resized.iter().chain([default]);
        versions.filter(|it| it.nodes <= nodes).max_by_key(|it| it.nodes).unwrap_or(default)
    }

    /// Returns the default situation with `nodes` servers, and with the knobs that the learner has changed in `scenario`.
    /// The other situations are scripted for their own size. A run that started from none keeps its own settings.
    pub fn resize(&self, scenario: &Scenario, nodes: u16) -> Scenario {
        let [old, new] =
            [scenario.nodes, nodes].map(|it| self.default_for(it).scenario(&Settings::default()));
        let situation = self.situation_of(scenario);
        if let Some(index @ 1..) = situation {
            let (authored, mut resized) = (self.scenario(index), Scenario { nodes, ..new });
            let changes = scenario.overrides.iter().filter(|it| !authored.overrides.contains(it));
            resized.overrides.extend(changes.cloned());
            return resized;
        }
        let mut overrides = scenario.overrides.clone();
        overrides.retain(|it| new.overrides.contains(it) || !old.overrides.contains(it));
        for setting in new.overrides.into_iter().filter(|it| !old.overrides.contains(it)) {
            if situation.is_some() && overrides.iter().all(|(knob, _)| *knob != setting.0) {
                overrides.push(setting);
            }
        }
        Scenario { nodes, overrides, ..scenario.clone() }
    }
}

/// Returns the first playground of `protocol` in `lessons`, as a lesson of its own.
pub fn find<'l>(protocol: &str, lessons: impl IntoIterator<Item = &'l Lesson>) -> Option<Lesson> {
    lessons.into_iter().find_map(|lesson| Some(extract(lesson, playground_index(protocol, lesson)?)))
}

/// Returns the index of the step of `lesson` that is a playground of `protocol`, with dares.
pub fn playground_index(protocol: &str, lesson: &Lesson) -> Option<usize> {
    let runs_protocol = |index: usize| lesson.scenario(&lesson.settings_at(index)).protocol == protocol;
    (0..lesson.steps.len()).find(|&index| lesson.steps[index].has_dares() && runs_protocol(index))
}

/// Returns a lesson that has only the given step, with the step's settings as its own.
pub fn extract(lesson: &Lesson, index: usize) -> Lesson {
    let scenario = lesson.scenario(&lesson.settings_at(index));
    let before = lesson.stage_at(index).map(|(_, stage)| stage.before.clone()).unwrap_or_default();
    let step = Step { stage: Some(Stage { before, ..Stage::default() }), ..lesson.steps[index].clone() };
    Lesson {
        slug: format!("{}-playground", scenario.protocol),
        protocol: scenario.protocol,
        nodes: scenario.nodes,
        seed: scenario.seed,
        set: scenario.overrides.into_iter().map(|(knob, value)| Setting { knob, value }).collect(),
        steps: vec![step],
        card: lesson.card_at(index),
        summary_rules: RuleCard::default(),
        hook: String::new(),
        takeaway: String::new(),
        recap: Recap::default(),
        prerequisites: vec![],
        panels: vec![],
        knobs: vec![],
        experiments: vec![],
        notes: vec![],
        quiz: vec![],
        sources: vec![],
        ..lesson.clone()
    }
}

impl Lesson {
    /// Makes the settings of `scenario` the lesson's defaults.
    pub fn set_scenario(&mut self, scenario: &Scenario) {
        (self.protocol, self.nodes, self.seed) = (scenario.protocol.clone(), scenario.nodes, scenario.seed);
        self.set = scenario.overrides.iter().cloned().map(|(knob, value)| Setting { knob, value }).collect();
    }

    /// Returns the knobs that are set differently in `other`.
    pub fn changed_knobs(&self, other: &Lesson) -> Vec<String> {
        let all = self.set.iter().chain(&other.set);
        all.filter(|it| self.set.contains(it) != other.set.contains(it)).map(|it| it.knob.clone()).collect()
    }

    /// Removes the controls that would start at the wrong value, because their knob differs from that of `authored`.
    pub fn remove_stale_controls(&mut self, authored: &Lesson) {
        for knob in self.changed_knobs(authored) {
            let command = format!("tune {knob} ");
            for playground in self.steps.iter_mut().flat_map(|step| &mut step.playground) {
                playground.controls.retain(|it| !it.script(it.start).unwrap_or_default().contains(&command));
            }
        }
    }
}
