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
    /// The sizes to choose from, in ascending order. Empty if the size is fixed.
    pub sizes: Vec<u16>,
    /// The singular and the plural of the noun that the size counts, such as "acceptor".
    pub counts: [String; 2],
    /// The knob that is the size, and its default value. Without one, the size is the number of servers.
    pub size_knob: Option<(String, u16)>,
    /// The figures of the side panel, with their titles.
    pub figures: Vec<(String, FigureKind)>,
    /// The starting points, of which there is at least one. The first is the default, and has the dares.
    pub situations: Vec<Lesson>,
    /// Versions of the default situation for other sizes, which need their own names, requests or text.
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

    /// Returns the number that − and + change.
    pub fn size_of(&self, scenario: &Scenario) -> u16 {
        let Some((knob, default)) = &self.size_knob else { return server_count(scenario) };
        let setting = scenario.overrides.iter().rfind(|(name, _)| name == knob);
        setting.and_then(|(_, value)| value.parse().ok()).unwrap_or(*default)
    }

    /// Changes the size of `scenario`, and nothing else.
    pub(crate) fn with_size(&self, mut scenario: Scenario, size: u16) -> Scenario {
        match &self.size_knob {
            None => scenario.nodes = size,
            Some(_) if self.size_of(&scenario) == size => {}
            Some((knob, _)) => {
                scenario.overrides.retain(|(name, _)| name != knob);
                scenario.overrides.push((knob.clone(), size.to_string()));
            }
        }
        scenario
    }

    /// Returns the version of the default situation that is written for `size`, or else for the next smaller one.
    pub fn default_for(&self, size: u16) -> &Lesson {
        let default = &self.situations[0];
        let versions = self.resized.iter().chain([default]);
        let size_of = |lesson: &&Lesson| self.size_of(&lesson.scenario(&Settings::default()));
        versions.filter(|it| size_of(it) <= size).max_by_key(size_of).unwrap_or(default)
    }

    /// Returns the default situation at another size, and with the knobs that the learner has changed in `scenario`.
    /// The other situations are scripted for their own size. A run that started from none keeps its own settings.
    pub fn resize(&self, scenario: &Scenario, size: u16) -> Scenario {
        let [old, new] =
            [self.size_of(scenario), size].map(|it| self.default_for(it).scenario(&Settings::default()));
        let situation = self.situation_of(scenario);
        if let Some(index @ 1..) = situation {
            let (authored, mut resized) = (self.scenario(index), new);
            let changes = scenario.overrides.iter().filter(|it| !authored.overrides.contains(it));
            resized.overrides.extend(changes.cloned());
            return self.with_size(resized, size);
        }
        let mut overrides = scenario.overrides.clone();
        overrides.retain(|it| new.overrides.contains(it) || !old.overrides.contains(it));
        for setting in new.overrides.into_iter().filter(|it| !old.overrides.contains(it)) {
            if situation.is_some() && overrides.iter().all(|(knob, _)| *knob != setting.0) {
                overrides.push(setting);
            }
        }
        self.with_size(Scenario { overrides, ..scenario.clone() }, size)
    }
}

/// Returns a scenario's number of servers, even if it leaves that to the protocol.
pub fn server_count(scenario: &Scenario) -> u16 {
    match scenario.nodes {
        0 => faultline_catalog::metadata(&scenario.protocol).map_or(0, |it| it.default_servers as u16),
        nodes => nodes,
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
