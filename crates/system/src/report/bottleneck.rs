//! Finds the resource that limits a system, by utilization (Denning and Buzen, *The Operational Analysis of Queueing
//! Network Models*, 1978).

use faultline_model::NodeId;
use serde::Serialize;

use super::percent;
use crate::System;
use crate::ghost::{Counter, Ghost, Usage};
use crate::system::Kind;

/// The utilization from which a resource counts as saturated.
const SATURATED: f64 = 0.85;

/// Something that a machine has a limited amount of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Resource {
    /// Its cores.
    Cores,
    /// Its threads, or a queue's concurrent deliveries.
    Workers,
    /// The connections of one of its calls.
    Connections,
}

/// The resource that is closest to its capacity.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Bottleneck {
    /// The component's name.
    pub component: String,
    /// Its busiest machine.
    #[serde(skip)]
    pub node: NodeId,
    /// The resource.
    pub resource: Resource,
    /// The share of it that was in use. For connections, the share of time that none was free for a waiting call.
    pub utilization: f64,
    /// Whether it was at or near its capacity.
    pub is_saturated: bool,
    /// A sentence that says why, without a final period.
    pub reason: String,
}

#[derive(Clone, Copy)]
struct Candidate {
    node: NodeId,
    component: u16,
    resource: Resource,
    utilization: f64,
}

/// Returns the busiest resource, unless it's only waiting for a saturated one further down.
pub(crate) fn find_bottleneck(system: &System, ghost: &Ghost, usage: &[Usage]) -> Option<Bottleneck> {
    let mut candidates = vec![];
    for ((machine, usage), id) in system.machines.iter().zip(usage).zip(0..) {
        let cores = usage.ratio(Counter::BusyCores, Counter::Cores);
        // Workers matter only if they're occupied by something other than cores and the wait for them.
        let workers = usage
            .ratio(Counter::BusyWorkers, Counter::Workers)
            .filter(|&workers| cores.is_none_or(|cores| cores < SATURATED && workers > cores + 0.01));
        let pool = usage.ratio(Counter::PoolExhausted, Counter::Uptime);
        for (resource, share) in
            [(Resource::Cores, cores), (Resource::Workers, workers), (Resource::Connections, pool)]
        {
            let candidate = |utilization| Candidate {
                node: NodeId(id),
                component: machine.component,
                resource,
                utilization,
            };
            candidates.extend(share.filter(|&share| share > 0.0).map(candidate));
        }
    }
    faultline_model::sort_by(&mut candidates, |a, b| b.utilization.total_cmp(&a.utilization));
    let mut found = *candidates.first()?;
    while found.resource != Resource::Cores {
        let downstream = downstream(system, found.component);
        let is_cause = |other: &&Candidate| {
            let is_own_pool = other.node == found.node && other.resource == Resource::Connections;
            other.utilization >= SATURATED * found.utilization
                && (downstream[usize::from(other.component)]
                    || is_own_pool && found.resource == Resource::Workers)
        };
        let Some(&cause) = candidates.iter().find(is_cause) else { break };
        found = cause;
    }
    Some(Bottleneck {
        component: system.component(found.component).name.clone(),
        node: found.node,
        resource: found.resource,
        utilization: found.utilization,
        is_saturated: found.utilization >= SATURATED,
        reason: explain(found, system, ghost, usage),
    })
}

/// Returns whether each component is one that `start` waits for, directly or not.
fn downstream(system: &System, start: u16) -> Vec<bool> {
    let mut is_reached = vec![false; system.components.len()];
    for (component, index) in system.components.iter().zip(0..) {
        // Nobody waits for a queue's consumers.
        if index == start || is_reached[usize::from(index)] && !matches!(component.kind, Kind::Queue(_)) {
            component.calls.iter().for_each(|call| is_reached[usize::from(call.target)] = true);
        }
    }
    is_reached
}

fn explain(found: Candidate, system: &System, ghost: &Ghost, usage: &[Usage]) -> String {
    let (component, share) = (system.component(found.component), percent(found.utilization));
    let total = component.instances().map(|node| &usage[node.index()]).fold(Usage::default(), Usage::plus);
    let (name, machine) = (&component.name, &system.machines[found.node.index()].name);
    match found.resource {
        Resource::Cores => {
            let mean = total.ratio(Counter::BusyCores, Counter::Cores).unwrap_or_default();
            let reason = if mean < 0.75 * found.utilization {
                format!("{machine}'s cores are {share} busy, while {name} averages {}", percent(mean))
            } else {
                format!("{name}'s cores are {} busy", percent(mean))
            };
            let upstream = (0..system.components.len() as u16)
                .filter(|&index| downstream(system, index)[usize::from(found.component)]);
            let retries = |index| {
                system.component(index).instances().map(|node| usage[node.index()].get(Counter::Retries))
            };
            let (retries, requests) = (upstream.flat_map(retries).sum::<u64>(), total.get(Counter::Requests));
            if 5 * retries > requests {
                return format!("{reason}, and the components in front of it made {retries} retries");
            }
            reason
        }
        Resource::Workers => match &component.kind {
            Kind::Queue(_) => {
                format!("{name}'s workers are {share} occupied, which limits how fast it's consumed")
            }
            Kind::Service(service) if service.blocking && !service.calls.is_empty() => {
                format!("{name}'s workers are {share} occupied, because they block on calls")
            }
            _ => format!("{name}'s workers are {share} occupied, because they wait for I/O"),
        },
        Resource::Connections => {
            let target = ghost.meters[found.node.index()].last_exhausted_pool.unwrap_or(found.component);
            format!(
                "{name}'s connections to {} are all in use {share} of the time",
                system.component(target).name
            )
        }
    }
}
