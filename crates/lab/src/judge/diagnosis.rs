//! Finds the step at which a failing run of a consensus exercise went wrong.
//!
//! A workload sees only the symptom, such as two values at one index, which may come long after the damage. The
//! algorithms behind these exercises have inner rules, such as "a node votes once per term", and the first step that
//! breaks one is nearly always in the faulty handler.
//!
//! Learners choose their own states and messages, so the rules don't mention any names. [`history`] infers which
//! messages answer which and where the term or ballot is, and [`log_layout`] infers where the log is. Since
//! inference can be wrong, it never affects a verdict. If no rule is broken, the explanation points at the symptom.

mod call;
mod election;
mod history;
mod log;
mod log_layout;
mod paxos;
mod quorum;
mod restart;

use faultline_sim::{Action, Timeline};

use self::call::Call;
use self::history::History;
use super::Step;
use super::narrator::Scene;
use crate::inspect;

/// The step that did the damage.
#[derive(Debug)]
pub(super) struct Cause {
    /// The index of the step.
    pub step: usize,
    pub event: u32,
    pub line: Option<u32>,
    /// One sentence without a final period.
    pub headline: String,
    /// The facts that show it, as whole sentences.
    pub detail: String,
}

impl Cause {
    fn new(call: &Call, line: Option<u32>, headline: String, detail: String) -> Cause {
        Cause { step: call.step - 1, event: call.event, line: line.or(call.first_line()), headline, detail }
    }
}

/// Returns the cause of a run that gets stuck, and adds its step if `steps` left it out for changing nothing.
pub(super) fn diagnose_stuck(timeline: &Timeline, scenes: &[Scene], steps: &mut Vec<Step>) -> Option<Cause> {
    let cause = stall(timeline, scenes, steps).filter(|cause| cause.event <= timeline.cursor())?;
    if steps.iter().any(|step| step.event == cause.event) {
        return Some(cause);
    }
    steps.insert(cause.step, scenes.iter().find(|scene| scene.number == cause.event)?.describe(timeline)?);
    // The later steps have new numbers.
    stall(timeline, scenes, steps)
}

/// Finds where progress stops. `steps` may leave out events, so the rules that cite other steps don't apply.
fn stall(timeline: &Timeline, scenes: &[Scene], steps: &[Step]) -> Option<Cause> {
    let cluster = inspect::cluster(timeline.world())?;
    let history = &History::new(cluster, scenes, steps)?;
    let cause = match cluster.workload.name() {
        "leader-election" => {
            history.calls.iter().find_map(|call| election::lingering_leader(history, call))?
        }
        "replicated-log" => {
            let must_succeed = |call: &&Call| matches!(timeline.action_at(call.event), Some(Action::Invoke(_, text)) if cluster.workload.assumes_history(text));
            let request =
                history.calls.iter().filter(must_succeed).find(|call| !history.is_acknowledged(call))?;
            match request.results("error").next() {
                Some(_) => election::lost_campaign(history, request)?,
                None => log::Logs::new(history)?.stalled(request)?,
            }
        }
        _ => return None,
    };
    Some(cause)
}

/// Returns the cause of the first broken rule in a run. `steps` must describe every handler call.
pub(super) fn diagnose(timeline: &Timeline, scenes: &[Scene], steps: &[Step]) -> Option<Cause> {
    let cluster = inspect::cluster(timeline.world())?;
    let history = &History::new(cluster, scenes, steps)?;
    let mut calls = history.calls.iter();
    let election = |call| election::check(history, call);
    match cluster.workload.name() {
        "leader-election" => {
            calls.find_map(|call| election(call).or_else(|| election::needless_election(history, call)))
        }
        "consensus" => calls.find_map(|call| paxos::check(history, call)),
        "replicated-log" => {
            let logs = log::Logs::new(history);
            calls.find_map(|call| election(call).or_else(|| logs.as_ref()?.check(call)))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::exercise::builtin;
    use crate::judge::narrator::scenes;
    use crate::judge::replay::replay;
    use crate::judge::{Judge, scenario};

    /// The number of each stage's random runs that are diagnosed, after its scripts.
    const RUNS: u32 = 1;

    #[test]
    fn correct_solutions_break_no_rule() {
        let mut accusations = vec![];
        for slug in ["leader-election", "paxos", "replicated-log"] {
            let builtin = builtin(slug).unwrap();
            let folder =
                format!("{}/../../content/exercises/{}-{slug}", env!("CARGO_MANIFEST_DIR"), builtin.number);
            for path in std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
                if path.extension().is_some_and(|extension| extension == "js") {
                    let source = std::fs::read_to_string(&path).unwrap();
                    let causes = diagnose_runs(Judge::new(&builtin.exercise(), &source, 0).unwrap());
                    accusations.extend(causes.iter().map(|cause| format!("{}: {cause:?}", path.display())));
                }
            }
        }
        assert!(accusations.is_empty(), "{}", accusations.join("\n"));
    }

    fn diagnose_runs(mut judge: Judge) -> Vec<Cause> {
        let mut causes = vec![];
        for stage in 0..judge.plans.len() {
            judge.stage = stage;
            judge.starts.clear();
            let plan = &judge.plans[stage];
            let scripts = (0..plan.scripts.len() as u32).map(|index| (true, index));
            for (is_scripted, index) in
                scripts.chain((0..plan.stage.runs.min(RUNS)).map(|index| (false, index)))
            {
                let (seed_index, execution) = judge.play(is_scripted, index);
                let scenario = scenario(&judge.exercise, &judge.plans[stage], &judge.source, 0, seed_index);
                let (mut timeline, _) = replay(scenario, &execution.trace);
                let scenes = scenes(&mut timeline);
                let steps: Vec<Step> = scenes.iter().filter_map(|scene| scene.describe(&timeline)).collect();
                causes.extend(diagnose(&timeline, &scenes, &steps));
            }
        }
        causes
    }
}
