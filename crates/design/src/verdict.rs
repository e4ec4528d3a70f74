//! The verdict on a live run: how its requests are faring, and why.

use faultline_i18n::tr;
use faultline_model::{Tone, format};
use faultline_system::SystemFile;
use faultline_system::live::{FaultKind, Snapshot};
use faultline_system::report::percent;

use crate::{Component, Graph, Kind};

/// The share of requests that can fail if the file doesn't say.
const DEFAULT_ERROR_BUDGET: f64 = 0.01;
/// The share of requests that can be late. A p99 objective allows half as many, but a few seconds are a small sample.
const LATE_BUDGET: f64 = 0.02;
/// The share of failed or late requests that makes an outage.
const OUTAGE: f64 = 0.1;
/// The microseconds after a fault from which the figures no longer cover it.
const AFTERMATH: u64 = 5_000_000;

/// A judgment of the last few seconds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Verdict {
    /// Whether the system is healthy.
    pub tone: Tone,
    /// One sentence about the clients' requests.
    pub headline: String,
    /// The bottleneck or the cause of the failures. It can be empty.
    pub reason: String,
    /// The component that is saturated, if any.
    pub bottleneck: Option<String>,
}

impl Verdict {
    /// Judges a snapshot by the file's objectives.
    pub fn new(snapshot: &Snapshot, file: &SystemFile, graph: &Graph) -> Verdict {
        let (mut tone, headline) = headline(snapshot, file);
        let saturated = snapshot.bottleneck.as_ref().filter(|(.., is_saturated)| *is_saturated);
        let is_healthy = matches!(tone, Tone::Good | Tone::Neutral);
        // Clients don't wait for a queue's consumers, so they can't be the reason that requests fail.
        let is_queue = |name| graph.get(name).is_some_and(|it| it.kind == Kind::Queue);
        let overload = saturated.filter(|(name, ..)| is_healthy || !is_queue(name)).map(|(_, why, _)| {
            match seconds_to_drain(snapshot) {
                Some(seconds) => {
                    tr!("Bottleneck: {why}. The backlog is shrinking, with about {seconds} s to go.")
                }
                None => tr!("Bottleneck: {why}."),
            }
        });
        let outage =
            graph.components.iter().rev().find_map(|it| outage(snapshot, graph, it)).filter(|_| !is_healthy);
        let causes: Vec<String> = outage.into_iter().chain(overload).collect();
        let reason = match (&snapshot.top_failure, &snapshot.bottleneck) {
            _ if !causes.is_empty() => causes.join(" "),
            (Some(cause), _) if !is_healthy => tr!("Most failures are because {cause}."),
            _ if !is_healthy && is_piling_up(snapshot) && snapshot.figures.has_fault => {
                tr!("A call without a timeout waits forever for a machine that doesn’t reply.").to_owned()
            }
            (_, Some((_, why, _))) => tr!("Closest to capacity: {why}."),
            _ => String::new(),
        };
        if saturated.is_some() && is_healthy {
            tone = Tone::Warn;
        }
        Verdict { tone, headline, reason, bottleneck: saturated.map(|(name, ..)| name.clone()) }
    }
}

/// Returns the translated state of a machine that has a fault, such as "down".
pub fn condition(fault: FaultKind) -> &'static str {
    match fault {
        FaultKind::Crash => tr!("down"),
        FaultKind::Pause => tr!("paused"),
        FaultKind::Slow => tr!("slow"),
        FaultKind::Isolate => tr!("cut off"),
        FaultKind::Fail | FaultKind::Flush => tr!("failing"),
    }
}

/// Describes a component's fault, if calls to it are failing. A client may only see its own call time out.
fn outage(snapshot: &Snapshot, graph: &Graph, component: &Component) -> Option<String> {
    let machines = &snapshot.components.get(&component.name)?.machines;
    let (machine, fault) = machines.iter().find_map(|it| Some((&it.name, *it.faults.first()?)))?;
    let calls = graph.calls_to(&component.name);
    let rates = calls.filter_map(|(caller, index)| snapshot.components.get(&caller.name)?.calls.get(index));
    let (failed, attempts) =
        rates.fold((0.0, 0.0), |sum, it| (sum.0 + it.failed, sum.1 + it.first + it.repeated));
    (failed > 0.0).then(|| {
        tr!(
            "{machine} is {condition}, and {share} of the calls to {component} fail.",
            machine =
                if machines.iter().all(|it| it.faults.contains(&fault)) { &component.name } else { machine },
            condition = condition(fault),
            share = percent((failed / attempts).min(1.0)),
            component = component.name
        )
    })
}

/// Extrapolates the queues' length, if it has fallen in each of the last few seconds and isn't nearly gone.
fn seconds_to_drain(snapshot: &Snapshot) -> Option<u32> {
    let queued = snapshot.history.last_chunk::<4>()?.map(|figures| figures.queued);
    queued
        .is_sorted_by(|a, b| a > b)
        .then(|| 3 * queued[3] / (queued[0] - queued[3]))
        .filter(|&seconds| seconds > 1)
}

fn is_piling_up(snapshot: &Snapshot) -> bool {
    let figures = &snapshot.figures;
    figures.succeeded + figures.failed < 0.9 * figures.requests
        && f64::from(snapshot.pending) > 0.5 * figures.requests
        || figures.succeeded + figures.failed == 0.0 && snapshot.pending > 0 && snapshot.history.len() > 1
}

fn headline(snapshot: &Snapshot, file: &SystemFile) -> (Tone, String) {
    let figures = &snapshot.figures;
    let finished = figures.succeeded + figures.failed;
    let share = |rate: f64| if finished > 0.0 { rate / finished } else { 0.0 };
    let (failed, late) = (share(figures.failed), share(figures.succeeded - figures.goodput));
    let budget = file.objectives.success.map_or(DEFAULT_ERROR_BUDGET, |it| 1.0 - f64::from(it.0.0) / 1e6);
    let tone = if failed + late > OUTAGE { Tone::Bad } else { Tone::Warn };
    let calm = snapshot.last_fault.filter(|_| !figures.has_fault).map(|last| snapshot.now.since(last).0);
    // A metastable failure has lasted ever since the fault that triggered it (Bronson et al., HotOS 2021).
    let mut since_fault = snapshot.history.iter().filter(|it| Some(it.time) > snapshot.last_fault);
    let is_metastable = failed + late > 0.5
        && since_fault.all(|it| it.goodput < 0.5 * it.requests)
        && snapshot.bottleneck.as_ref().is_some_and(|(.., is_saturated)| *is_saturated);
    match (&snapshot.stopped, calm) {
        (Some(limit), _) => (Tone::Bad, tr!("The run stopped because {limit}")),
        (_, Some(calm @ AFTERMATH..)) if is_metastable && !has_set_fault(file) => (
            Tone::Bad,
            tr!(
                "The last fault ended {time} ago, but {share} of requests still fail or are late",
                time = format::seconds(calm, 0),
                share = percent(failed + late)
            ),
        ),
        _ if failed > budget && failed >= late => {
            (tone, tr!("{share} of requests fail", share = percent(failed)))
        }
        _ if late > LATE_BUDGET => {
            (tone, tr!("{share} of requests fail or are late", share = percent(failed + late)))
        }
        _ if is_piling_up(snapshot) => {
            (Tone::Bad, tr!("Requests are piling up: {count} are waiting", count = snapshot.pending))
        }
        _ if finished == 0.0 => (Tone::Neutral, tr!("No requests have finished lately").to_owned()),
        _ => (Tone::Good, tr!("{share} of requests succeed in time", share = percent(1.0 - failed - late))),
    }
}

/// Returns `true` if a fault changes a setting. A snapshot does not say whether such a fault is in effect.
fn has_set_fault(file: &SystemFile) -> bool {
    file.faults.iter().any(|fault| fault.set.is_some())
}
