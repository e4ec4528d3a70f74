//! Checks an exercise's stages and resolves the names in them.

use faultline_check::{Bounds, Request};
use faultline_model::{Duration, NodeId};
use faultline_sim::{Scenario, Setup};

use crate::exercise::{
    Exercise, ExerciseError, FailureMode, Instruction, RequestTemplate, Roster, SearchBounds, Stage,
    compile_script,
};
use crate::{Config, Node, workload, workloads};

/// Knobs that would take the network out of the judge's hands, or replace the code being judged.
const RESERVED_KNOBS: &[&str] =
    &["latency", "loss", "duplication", "fifo", "bandwidth", "source", "workload", "liveness"];

/// A stage that is ready to run.
#[derive(Debug)]
pub(crate) struct Plan {
    pub stage: Stage,
    pub nodes: Vec<NodeId>,
    /// The nodes that random runs may crash or pause.
    pub targets: Vec<NodeId>,
    pub templates: Vec<RequestTemplate>,
    pub scripts: Vec<Vec<Instruction>>,
    pub final_requests: Vec<Request>,
    pub epilogue: Vec<Instruction>,
    /// The script that precedes the search, and the search's bounds.
    pub search: Option<(Vec<Instruction>, Bounds)>,
}

/// Compiles every stage of an exercise.
pub(crate) fn compile(exercise: &Exercise) -> Result<Vec<Plan>, ExerciseError> {
    let is_slug = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    if !(1..=60).contains(&exercise.slug.len()) || !exercise.slug.chars().all(is_slug) {
        return Err("`slug` must be up to 60 lowercase letters, digits and hyphens".to_owned().into());
    }
    let workload = workload::find(&exercise.workload).ok_or_else(|| {
        let names: Vec<&str> = workloads::ALL.iter().map(|workload| workload.name()).collect();
        format!("unknown workload `{}`; expected one of: {}", exercise.workload, names.join(", "))
    })?;
    check_range("the number of stages", exercise.stages.len() as u64, 1, 20)?;
    check_range("`nodes`", exercise.nodes.into(), 1, Config::MAX_NODES as u64)?;
    let compile_stage = |stage: &Stage| {
        if stage.name.is_empty() {
            return Err("every stage needs a `name`".to_owned().into());
        }
        let plan = check_stage(exercise, stage).and_then(|()| {
            Plan::new(exercise, stage, &Roster::new(workload, stage.nodes.unwrap_or(exercise.nodes)))
        });
        plan.map_err(|message| format!("stage “{}”: {message}", stage.name).into())
    };
    exercise.stages.iter().map(compile_stage).collect()
}

/// Returns the scenario of a stage's runs.
pub(super) fn scenario(exercise: &Exercise, stage: &Stage, source: &str, seed: u64) -> Scenario {
    let mut scenario =
        Scenario { seed, nodes: stage.nodes.unwrap_or(exercise.nodes), ..exercise.scenario(source) };
    scenario.overrides.extend(stage.set.clone());
    scenario.overrides.extend((!stage.liveness).then(|| ("liveness".to_owned(), "off".to_owned())));
    scenario
}

fn check_stage(exercise: &Exercise, stage: &Stage) -> Result<(), String> {
    if stage.scripts.is_empty() && stage.runs == 0 && stage.explore == 0 && stage.search.is_none() {
        return Err("expected `scripts`, `runs`, `explore` or `search`".to_owned());
    }
    check_range("`nodes`", stage.nodes.unwrap_or(1).into(), 1, Config::MAX_NODES as u64)?;
    check_range("`runs`", stage.runs.into(), 0, 100_000)?;
    check_range("`explore`", stage.explore.into(), 0, 5_000_000)?;
    if stage.explore > 0 && !stage.allows(FailureMode::Reorder) {
        return Err("`explore` needs the fault `reorder`".to_owned());
    }
    check_range("`requests`", stage.requests.into(), 0, 200)?;
    check_range("`steps`", stage.steps.into(), 1, 2_000)?;
    check_range("`settle`, in seconds,", stage.settle.0 / Duration::secs(1).0, 0, 3_600)?;
    let mut knobs = exercise.set.keys().chain(stage.set.keys());
    if let Some(knob) = knobs.find(|knob| RESERVED_KNOBS.contains(&knob.as_str())) {
        return Err(format!("`set` can't change `{knob}`, which the judge controls"));
    }
    let Scenario { nodes, overrides, .. } = scenario(exercise, stage, "", 0);
    Setup::<Node>::new(nodes.into(), 0, &overrides).map(drop).map_err(|error| error.to_string())
}

fn check_range(name: &str, value: u64, min: u64, max: u64) -> Result<(), String> {
    if (min..=max).contains(&value) { Ok(()) } else { Err(format!("{name} must be from {min} to {max}")) }
}

impl Plan {
    fn new(exercise: &Exercise, stage: &Stage, roster: &Roster) -> Result<Plan, String> {
        let operations = if stage.operations.is_empty() { &exercise.operations } else { &stage.operations };
        let targets = match stage.targets.as_slice() {
            [] => roster.members().map(|(node, _)| node).collect(),
            names => names.iter().map(|name| roster.node(name)).collect::<Result<_, _>>()?,
        };
        let script = |(number, text): (u32, &String)| {
            compile_script(text, roster).map_err(|message| format!("script {number}, {message}"))
        };
        Ok(Plan {
            stage: stage.clone(),
            nodes: roster.members().map(|(node, _)| node).collect(),
            targets,
            templates: operations
                .iter()
                .map(|text| RequestTemplate::parse(text, roster))
                .collect::<Result<_, _>>()?,
            scripts: (1..).zip(&stage.scripts).map(script).collect::<Result<_, _>>()?,
            final_requests: stage
                .finally
                .iter()
                .map(|text| roster.request(text))
                .collect::<Result<_, _>>()?,
            epilogue: compile_script(stage.epilogue.as_deref().unwrap_or_default(), roster)
                .map_err(|message| format!("the epilogue, {message}"))?,
            search: stage.search.as_ref().map(|search| compile_search(search, stage, roster)).transpose()?,
        })
    }

    /// Returns `true` if there are both requests with a new value and others, such as `append {n}` and `campaign`.
    pub fn has_campaigns(&self) -> bool {
        [false, true].iter().all(|has_value| self.templates.iter().any(|it| it.is_unique() == *has_value))
    }

    /// Returns a rough count of the events that the stage simulates, for reporting progress.
    pub fn work(&self, scripts: u32, runs: u32, explored: u32, states: u32) -> u64 {
        /// A state has a few transitions, and most of them lead to known states.
        const EVENTS_PER_STATE: u64 = 3;
        u64::from(scripts + runs) * u64::from(self.stage.steps)
            + u64::from(explored)
            + u64::from(states) * EVENTS_PER_STATE
    }
}

fn compile_search(
    search: &SearchBounds,
    stage: &Stage,
    roster: &Roster,
) -> Result<(Vec<Instruction>, Bounds), String> {
    check_range("the search's `states`", search.states.into(), 1, 2_000_000)?;
    check_range("the number of requests in a search", search.requests.len() as u64, 0, 64)?;
    let setup = compile_script(search.setup.as_deref().unwrap_or_default(), roster);
    let bounds = Bounds {
        requests: search.requests.iter().map(|text| roster.request(text)).collect::<Result<_, _>>()?,
        timeouts: search.timeouts,
        drops: search.drops,
        duplicates: search.duplicates,
        restarts: search.restarts,
        clocks: !stage.allows(FailureMode::EarlyTimers),
        depth: search.depth,
        states: search.states,
        ..Bounds::default()
    };
    Ok((setup.map_err(|message| format!("the search's setup, {message}"))?, bounds))
}
