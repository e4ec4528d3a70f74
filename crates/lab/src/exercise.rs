//! Exercises: what a learner reads, the code they start from, and the stages that judge their solution.
//!
//! An exercise is one Markdown file with YAML front matter. Built-in exercises and teachers' own use the same
//! format, which `docs/lab.md` describes.

mod builtin;
mod parse;
mod request;
mod script;

use std::collections::BTreeMap;

use faultline_model::Duration;
use faultline_sim::Scenario;
use serde::{Deserialize, Serialize};

use crate::Topology;

pub use builtin::{BLANK, BUILTINS, Builtin, blank, blank_workloads, builtin, reference_solutions};
pub use parse::ExerciseError;
pub(crate) use request::{RequestTemplate, Roster};
pub(crate) use script::{Instruction, MessageAction, compile_script};

/// An exercise. [`Exercise::parse`] reads one from its file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Exercise {
    /// The identifier in addresses and on the command line, such as "broadcast".
    pub slug: String,
    /// The title, without a number.
    pub title: String,
    /// The slug of the lesson that teaches the idea.
    #[serde(default)]
    pub lesson: Option<String>,
    /// The name of the workload, which defines the client requests and the properties.
    pub workload: String,
    /// The number of nodes.
    pub nodes: u16,
    /// The topology that determines `node.neighbors`.
    #[serde(default)]
    pub topology: Topology,
    /// Other knobs, such as `disk: 5ms`.
    #[serde(default)]
    pub set: BTreeMap<String, String>,
    /// Templates for the requests of random runs, such as `broadcast {n}` or `n0|n1 write {1-3}`.
    #[serde(default)]
    pub operations: Vec<String>,
    /// The stages, in the order they are judged.
    pub stages: Vec<Stage>,
    /// The task in a sentence or two, as Markdown: the first paragraph of the file's body.
    #[serde(default)]
    pub goal: String,
    /// The rest of the description, as Markdown.
    #[serde(default)]
    pub text: String,
    /// The items under the heading "Hints", as Markdown, from the gentlest to the most explicit.
    #[serde(default)]
    pub hints: Vec<String>,
    /// The code block under the heading "Starter code".
    #[serde(default)]
    pub starter: String,
    /// The code block under the heading "Invariant", which is checked along with the workload's properties.
    #[serde(default)]
    pub invariant: Option<String>,
}

/// One level of hostility. The judge runs its scripts, its random runs, its exploration and then its search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case", deny_unknown_fields)]
pub struct Stage {
    /// The name that starts the stage's line in a report, such as "Message loss".
    pub name: String,
    /// The number of nodes, if it differs from the exercise's.
    pub nodes: Option<u16>,
    /// Knobs that add to or replace the exercise's.
    pub set: BTreeMap<String, String>,
    /// The faults that random runs may inject.
    pub faults: Vec<FailureMode>,
    /// The nodes that random runs may crash or pause. Empty means all of them.
    pub targets: Vec<String>,
    /// Hand-written schedules, which must not depend on the names of a solution's messages or timers.
    pub scripts: Vec<String>,
    /// The number of random runs.
    pub runs: u32,
    /// The maximum number of requests in a random run.
    pub requests: u32,
    /// The maximum number of events in a random run, before it settles.
    pub steps: u32,
    /// The number of handler calls to spend on guided exploration, which needs the fault [`FailureMode::Reorder`].
    /// The drills that follow it add up to 20%.
    pub explore: u32,
    /// Request templates that replace the exercise's.
    pub operations: Vec<String>,
    /// Whether a run fails if the workload's liveness properties don't hold once it has settled.
    pub liveness: bool,
    /// The virtual time that a run gets to settle after all faults are repaired.
    #[serde(with = "duration_text")]
    pub settle: Duration,
    /// The number of crashed nodes that stay down while a run settles.
    pub stay_down: u16,
    /// Requests that are sent one at a time after a run has settled, such as `n0 read`.
    pub finally: Vec<String>,
    /// A script that is played after a run has settled, and after which it must settle again.
    pub epilogue: Option<String>,
    /// The maximum number of messages between nodes per client request, averaged over a run.
    pub messages_per_request: Option<u32>,
    /// The bounds of an exhaustive search for safety violations.
    pub search: Option<SearchBounds>,
}

impl Default for Stage {
    fn default() -> Stage {
        Stage {
            name: String::new(),
            nodes: None,
            set: BTreeMap::new(),
            faults: vec![],
            targets: vec![],
            scripts: vec![],
            runs: 0,
            requests: 4,
            steps: 60,
            explore: 0,
            operations: vec![],
            liveness: true,
            settle: Duration::secs(10),
            stay_down: 0,
            finally: vec![],
            epilogue: None,
            messages_per_request: None,
            search: None,
        }
    }
}

/// One part of a stage's failure model. The judge turns it into the engine's actions, or into an order of events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FailureMode {
    /// Messages take arbitrarily long and arrive in any order.
    Reorder,
    /// Messages arrive more than once.
    Duplicate,
    /// Messages are lost.
    Drop,
    /// The network is partitioned in two, and later heals.
    Partition,
    /// Nodes crash, and later restart with their disks.
    Crash,
    /// Nodes stop for a while without knowing it.
    Pause,
    /// Timers fire before they are due, as if a node's clock ran fast.
    EarlyTimers,
    /// Clocks jump forward or backward. Timers are unaffected.
    ClockJumps,
}

/// The bounds of a search. It tries every order of deliveries, whatever the stage's faults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case", deny_unknown_fields)]
pub struct SearchBounds {
    /// A script that leads to the state where the search starts.
    pub setup: Option<String>,
    /// The requests, such as `n0 broadcast 1`. Each is sent at most once, in any order.
    pub requests: Vec<String>,
    /// The bounds in a few words, which complete "no violation within …", such as "2 broadcasts".
    pub within: Option<String>,
    /// The maximum number of timers that fire.
    pub timeouts: u8,
    /// The maximum number of dropped messages.
    pub drops: u8,
    /// The maximum number of duplicated messages.
    pub duplicates: u8,
    /// The maximum number of crashes, each followed at once by a restart.
    pub restarts: u8,
    /// The maximum length of a run, in steps.
    pub depth: u32,
    /// The maximum number of states to visit.
    pub states: u32,
}

impl Default for SearchBounds {
    fn default() -> SearchBounds {
        SearchBounds {
            setup: None,
            requests: vec![],
            within: None,
            timeouts: 1,
            drops: 0,
            duplicates: 0,
            restarts: 0,
            depth: 40,
            states: 5_000,
        }
    }
}

impl Exercise {
    /// Returns the scenario in which a learner can try `source` by hand. Its `lesson` is the exercise's slug, so
    /// a shared run can find its exercise.
    pub fn scenario(&self, source: &str) -> Scenario {
        let knobs = [
            ("workload", self.workload.as_str()),
            ("topology", self.topology.name()),
            ("latency", &format!("constant {}", crate::judge::LATENCY)),
            ("source", source),
        ];
        let invariant = self.invariant.as_deref().map(|invariant| ("invariant", invariant));
        let knobs =
            knobs.into_iter().chain(invariant).map(|(name, value)| (name.to_owned(), value.to_owned()));
        Scenario {
            protocol: crate::SLUG.to_owned(),
            lesson: Some(self.slug.clone()),
            nodes: self.nodes,
            seed: 0,
            overrides: knobs.chain(self.set.clone()).collect(),
        }
    }
}

impl Stage {
    /// Returns `true` if random runs may inject `fault`.
    pub fn allows(&self, fault: FailureMode) -> bool {
        self.faults.contains(&fault)
    }
}

/// Serializes a duration as text, such as "10s".
mod duration_text {
    use faultline_model::Duration;
    use serde::{Deserialize, Deserializer, Serializer, de};

    pub fn serialize<S: Serializer>(duration: &Duration, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(duration)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Duration, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
    }
}
