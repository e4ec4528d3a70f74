//! The current figures of a live run. Rates are per second, and shares are from 0 to 1.

use std::collections::BTreeMap;
use std::rc::Rc;

use faultline_model::{Duration, GlobalState, NodeId, SortedMap, Time};
use faultline_sim::AnyWorld;
use serde::{Deserialize, Serialize};

use super::{Injection, InjectionKind, Live, State};
use crate::ghost::{Counter, Results, Usage};
use crate::message::Failure;
use crate::node::Route;
use crate::report::{Cause, Load, Trace, find_bottleneck, usage};
use crate::system::{Component, Kind};
use crate::{Difference, Node, System};

/// The time for which a failed request stays in snapshots.
const FAILURE_PERIOD: Duration = Duration::secs(3);
/// The same while other requests keep failing in that way. Sampling is random, so the next trace can be long in coming.
const ONGOING_FAILURE_PERIOD: Duration = Duration::secs(30);

/// The state of a live run, with figures that cover its last two whole seconds.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Snapshot {
    /// The simulated time.
    pub now: Time,
    /// The start of the interval that the figures cover.
    pub since: Time,
    /// The earliest and the latest time that the run can be rewound to.
    pub window: (Time, Time),
    /// The figures of the clients' requests.
    pub figures: Figures,
    /// The same for each of the latest seconds, oldest first.
    pub history: Vec<Figures>,
    /// The current figures of each request type, without `retries`, `queued` and `has_fault`.
    pub types: BTreeMap<String, Figures>,
    /// The breakdown of each second of `history`.
    pub samples: Vec<Sample>,
    /// The settings that were changed in that time, and when.
    pub changes: Vec<(Time, Difference)>,
    /// The number of requests that clients are waiting for.
    pub pending: u32,
    /// The components, by name.
    pub components: BTreeMap<String, ComponentState>,
    /// The component that is closest to its capacity.
    pub bottleneck: Option<Busiest>,
    /// The most common cause of failures, and the name of the component that it concerns.
    pub top_failure: Option<(String, Cause)>,
    /// The last time that a fault started or ended.
    pub last_fault: Option<Time>,
    /// The faults that have been injected by hand.
    pub injections: Vec<Injection>,
    /// The number of stale reads since the start.
    pub stale_reads: u64,
    /// The number of lost writes since the start.
    pub lost_writes: u64,
    /// The number of messages that queues have given up on since the start.
    pub dead_letters: u64,
    /// The number of duplicate effects since the start.
    pub duplicate_effects: u64,
    /// The limit that stopped the run.
    pub stopped: Option<String>,
}

/// The component that is closest to its capacity.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Busiest {
    /// Its name.
    pub component: String,
    /// The way in which it's busy.
    pub load: Load,
    /// Whether it's at or near its capacity.
    pub is_saturated: bool,
}

/// The figures of the clients' requests over an interval.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Figures {
    /// The end of the interval.
    pub time: Time,
    /// The rate of new requests.
    pub requests: f64,
    /// The rate of successes.
    pub succeeded: f64,
    /// The rate of successes within the latency objective.
    pub goodput: f64,
    /// The rate of successes without one of their optional calls.
    pub degraded: f64,
    /// The rate of failures.
    pub failed: f64,
    /// The rate of retries by all components.
    pub retries: f64,
    /// The median latency of the successes, if there were any.
    pub p50: Option<Duration>,
    /// Their 99th percentile latency.
    pub p99: Option<Duration>,
    /// The number of requests in all queues at the end.
    pub queued: u32,
    /// Whether a fault was in effect.
    pub has_fault: bool,
}

/// The figures of one second, by request type and by component. The types are in the order of their names.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Sample {
    /// The end of the second.
    pub time: Time,
    /// The share of each type's finished requests that succeeded in time.
    pub timely: Vec<Option<f64>>,
    /// The 99th percentile latency of each type's successes.
    pub p99: Vec<Option<Duration>>,
    /// The rate of requests that each component received.
    pub received: BTreeMap<String, f64>,
}

/// The state of one component.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ComponentState {
    /// The rate of requests that it receives, including retries.
    pub requests: f64,
    /// The rate of requests that it starts to work on.
    pub served: f64,
    /// The rate of requests that it rejects or drops.
    pub rejected: f64,
    /// The number of requests that wait for its calls.
    pub pending: u32,
    /// The latest sampled request that failed here, if it did so just now or others still fail like it.
    pub failure: Option<Trace>,
    /// The share of its cores or of its workers that is in use, whichever is higher.
    pub utilization: Option<f64>,
    /// The number of requests in its queues.
    pub queued: u32,
    /// The share of a cache's reads that are hits.
    pub hit_rate: Option<f64>,
    /// Its machines.
    pub machines: Vec<MachineState>,
    /// Its calls, in the order of the file.
    pub calls: Vec<CallRates>,
}

/// The state of one machine.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct MachineState {
    /// Its name.
    pub name: String,
    /// The index of its zone.
    pub zone: Option<u16>,
    /// The faults that affect it.
    pub faults: Vec<InjectionKind>,
    /// Whether it's the primary of a database shard.
    pub is_primary: bool,
    /// Whether it's an instance that autoscaling hasn't put in service.
    pub is_spare: bool,
    /// Whether it fails the health checks of a caller.
    pub is_unhealthy: bool,
    /// See [`ComponentState::utilization`].
    pub utilization: Option<f64>,
}

/// The traffic of one call.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct CallRates {
    /// The rate of first attempts.
    pub first: f64,
    /// The rate of retries and hedged requests.
    pub repeated: f64,
    /// The rate of attempts that fail or time out.
    pub failed: f64,
}

/// The counts from the start of a run until some time.
#[derive(Debug)]
pub(super) struct Totals {
    pub time: Time,
    all: Results,
    by_type: Vec<Results>,
    failures: SortedMap<Failure, u64>,
    /// By node.
    usage: Vec<Usage>,
    queued: Vec<u32>,
    attempts: Vec<Vec<[u64; 3]>>,
}

impl Totals {
    pub fn new(state: &GlobalState<'_, Node>) -> Totals {
        let ghost = state.ghost;
        Totals {
            time: state.now,
            all: Results { tally: ghost.totals, latency: ghost.latency() },
            by_type: (0..state.params.system.types.len()).map(|kind| ghost.results(kind)).collect(),
            failures: ghost.failures.clone(),
            usage: usage(state),
            // Dead letters without a consumer aren't held, and aren't a backlog.
            queued: state
                .nodes()
                .map(|(_, node, is_up)| if is_up { node.gauges.queued.min(node.gauges.held) } else { 0 })
                .collect(),
            attempts: ghost.meters.iter().map(|meter| meter.attempts.clone()).collect(),
        }
    }

    /// Returns the rate at which a count has grown since `earlier`.
    fn rate(&self, earlier: &Totals, count: impl Fn(&Totals) -> u64) -> f64 {
        count(self).saturating_sub(count(earlier)) as f64 * 1e6
            / self.time.since(earlier.time).0.max(1) as f64
    }

    pub fn figures_since(&self, earlier: &Totals, has_fault: bool) -> Figures {
        Figures {
            retries: self.rate(earlier, |it| it.usage.iter().map(|usage| usage.get(Counter::Retries)).sum()),
            queued: self.queued.iter().sum(),
            has_fault,
            ..self.results_since(earlier, |totals| &totals.all)
        }
    }

    pub fn sample_since(&self, earlier: &Totals, system: &System) -> Sample {
        let types =
            (0..self.by_type.len()).map(|kind| self.results_since(earlier, |totals| &totals.by_type[kind]));
        let share =
            |it: &Figures| (it.succeeded + it.failed > 0.0).then(|| it.goodput / (it.succeeded + it.failed));
        let (timely, p99) = types.map(|it| (share(&it), it.p99)).unzip();
        let received = |it: &Component| (it.name.clone(), self.rate_at(earlier, it, Counter::Requests));
        Sample { time: self.time, timely, p99, received: system.components.iter().map(received).collect() }
    }

    /// Returns the rate of a counter over all of a component's machines.
    fn rate_at(&self, earlier: &Totals, component: &Component, counter: Counter) -> f64 {
        self.rate(earlier, |totals| {
            component.instances().map(|node| totals.usage[node.index()].get(counter)).sum()
        })
    }

    fn results_since(&self, earlier: &Totals, results: impl Fn(&Totals) -> &Results) -> Figures {
        let latency = results(self).latency.since(&results(earlier).latency);
        Figures {
            time: self.time,
            requests: self.rate(earlier, |it| results(it).tally.requests),
            succeeded: self.rate(earlier, |it| results(it).tally.succeeded),
            goodput: self.rate(earlier, |it| results(it).tally.timely),
            degraded: self.rate(earlier, |it| results(it).tally.degraded),
            failed: self.rate(earlier, |it| results(it).tally.failed),
            p50: latency.percentile(500),
            p99: latency.percentile(990),
            ..Figures::default()
        }
    }

    /// Returns the number of requests that a component has neither rejected nor left in its queues.
    fn served(&self, component: &Component) -> u64 {
        let served = |node: NodeId| {
            let (usage, queued) = (&self.usage[node.index()], u64::from(self.queued[node.index()]));
            usage.get(Counter::Requests).saturating_sub(usage.get(Counter::Rejected) + queued)
        };
        component.instances().map(served).sum()
    }

    fn call_since(&self, earlier: &Totals, component: &Component, call: usize) -> CallRates {
        let [first, repeated, failed] = [0, 1, 2].map(|event| {
            self.rate(earlier, |totals| {
                let count = |node: NodeId| Some(totals.attempts[node.index()].get(call)?[event]);
                component.instances().filter_map(count).sum()
            })
        });
        CallRates { first, repeated, failed }
    }
}

fn utilization(usage: &Usage) -> Option<f64> {
    let cores = usage.ratio(Counter::BusyCores, Counter::Cores);
    cores.into_iter().chain(usage.ratio(Counter::BusyWorkers, Counter::Workers)).reduce(f64::max)
}

/// Returns the state of each call that checks the health of `target`, at its caller's first running machine.
fn health_checks<'a>(target: &Component, global: &'a GlobalState<'_, Node>) -> Vec<&'a Route> {
    let mut routes = vec![];
    for caller in &global.params.system.components {
        for (index, call) in caller.calls.iter().enumerate() {
            if call.policy.health_check.is_some() && call.policy.to == target.name {
                let running = caller.instances().map(global.node).find(|(_, is_up)| *is_up);
                routes.extend(running.map(|(node, _)| &node.routes()[index]));
            }
        }
    }
    routes
}

impl Live {
    /// Returns the current state. Its size doesn't grow with the run.
    pub fn snapshot(&self) -> Snapshot {
        self.state.world.observe(|global| {
            let (state, system) = (&self.state, &*global.params.system);
            // The first second is reported as it goes.
            let tick = state.marks.back().filter(|_| state.marks.len() > 1).cloned();
            let now = tick.unwrap_or_else(|| Rc::new(Totals::new(global)));
            let (earlier, audit) = (&*state.marks[0], &global.ghost.audit);
            let usage: Vec<Usage> = now.usage.iter().zip(&earlier.usage).map(|(a, b)| a.since(b)).collect();
            let period = |failure: Failure| {
                let is_ongoing = now.failures.get(&failure) > earlier.failures.get(&failure);
                if is_ongoing { ONGOING_FAILURE_PERIOD } else { FAILURE_PERIOD }
            };
            let failures = global.ghost.traces.recent_failures(global.now, period);
            let failures: Vec<Trace> = failures.map(|trace| Trace::new(trace, system)).collect();
            let describe = |component: &Component| ComponentState {
                served: now.rate(earlier, |totals| totals.served(component)),
                failure: failures
                    .iter()
                    .find(|it| it.origin.as_ref().is_some_and(|it| it.component == component.name))
                    .cloned(),
                requests: now.rate_at(earlier, component, Counter::Requests),
                rejected: now.rate_at(earlier, component, Counter::Rejected),
                calls: (0..component.calls.len())
                    .map(|call| now.call_since(earlier, component, call))
                    .collect(),
                ..self.describe(component, global, &usage)
            };
            let recent = |(failure, count): (&Failure, &u64)| {
                Some((count - earlier.failures.get(failure).unwrap_or(&0), *failure)).filter(|it| it.0 > 0)
            };
            let of_type = |kind: usize| now.results_since(earlier, |totals| &totals.by_type[kind]);
            let time = |state: Option<&State>| state.map_or(global.now, |state| state.world.now());
            Snapshot {
                now: global.now,
                since: earlier.time,
                types: system.types.iter().cloned().zip((0..).map(of_type)).collect(),
                window: (time(self.checkpoints.front()), time(self.checkpoints.back()).max(global.now)),
                figures: now.figures_since(earlier, state.faults.iter().any(|faults| !faults.is_empty())),
                history: state.history.iter().copied().collect(),
                samples: state.samples.iter().map(|sample| Sample::clone(sample)).collect(),
                changes: state.changes.clone(),
                pending: (now.all.tally.requests - now.all.tally.succeeded - now.all.tally.failed) as u32,
                components: system.components.iter().map(|it| (it.name.clone(), describe(it))).collect(),
                bottleneck: find_bottleneck(system, global.ghost, &usage).map(|it| Busiest {
                    component: it.component,
                    load: it.load,
                    is_saturated: it.is_saturated,
                }),
                top_failure: now
                    .failures
                    .iter()
                    .filter_map(recent)
                    .max()
                    .map(|(_, failure)| (system.component(failure.component).name.clone(), failure.cause)),
                last_fault: state.last_fault,
                injections: state.injections.clone(),
                stale_reads: audit.stale_reads,
                lost_writes: audit.lost_writes,
                dead_letters: audit.dead_letters,
                duplicate_effects: audit.duplicate_effects,
                stopped: state.stopped.clone(),
            }
        })
    }

    /// Returns a component's state, without its rates.
    fn describe(
        &self,
        component: &Component,
        global: &GlobalState<'_, Node>,
        usage: &[Usage],
    ) -> ComponentState {
        let total =
            component.instances().map(|node| &usage[node.index()]).fold(Usage::default(), Usage::plus);
        let checks = health_checks(component, global);
        let machine = |id: NodeId| {
            let (machine, (node, is_up)) = (&self.design.machines[id.index()], (global.node)(id));
            MachineState {
                name: machine.name.clone(),
                zone: machine.zone,
                faults: self.state.faults[id.index()].clone(),
                is_primary: is_up && node.is_primary() == Some(true),
                is_spare: matches!(component.kind, Kind::Service(_)) && node.gauges.workers == 0,
                is_unhealthy: checks
                    .iter()
                    .any(|route| !route.backends[usize::from(id.0 - component.nodes.start)].is_healthy()),
                utilization: utilization(&usage[id.index()]),
            }
        };
        let (hits, misses) = (total.get(Counter::Hits), total.get(Counter::Misses));
        let running = || component.instances().map(global.node).filter(|(_, is_up)| *is_up);
        ComponentState {
            utilization: utilization(&total),
            pending: running().map(|(node, _)| node.gauges.pending).sum(),
            queued: running().map(|(node, _)| node.gauges.queued).sum(),
            hit_rate: (hits + misses > 0).then(|| hits as f64 / (hits + misses) as f64),
            machines: component.instances().map(machine).collect(),
            ..ComponentState::default()
        }
    }
}
