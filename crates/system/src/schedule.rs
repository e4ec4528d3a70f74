//! Turns a file's faults into the engine's actions, so that they're the same as those a user injects.

use std::collections::BTreeMap;

use faultline_model::{NodeId, Time};
use faultline_sim::{Act, Disk, Plan, PlanError};

use crate::System;
use crate::file::{Fault, FileError};
use crate::system::split_assignment;

/// Actions with their times.
type Schedule<N, P, M, T> = Vec<(Time, Act<N, P, M, T>)>;
/// An action, and the one that undoes it.
type Pair<N, P, M, T> = (Act<N, P, M, T>, Option<Act<N, P, M, T>>);

/// The limit on the number of `set` and `isolate` faults times the size of the system, all of which each one examines.
const MAX_FAULT_WORK: usize = 4_000;

impl System {
    /// Returns the faults as a plan for a [`faultline_sim::Timeline`].
    ///
    /// # Errors
    ///
    /// Fails if the plan is too large for a share link.
    pub fn plan(&self) -> Result<Plan, PlanError> {
        let mut plan = Plan::default();
        let schedule = self.schedule(&|node| self.machines[node.index()].name.clone());
        for (at, act) in schedule.expect("the schedule was checked") {
            plan.add(at, act)?;
        }
        Ok(plan)
    }

    /// Returns the faults' actions in time order, referring to nodes by `name`. Where faults overlap, each lasts for
    /// its own time, and the one that started last decides a slowdown or a setting.
    pub(crate) fn schedule<N, P, M, T>(
        &self,
        name: &dyn Fn(NodeId) -> N,
    ) -> Result<Schedule<N, P, M, T>, FileError>
    where
        Act<N, P, M, T>: Clone + PartialEq,
    {
        self.check_fault_work()?;
        let (mut pairs, mut boundaries, mut count) = (vec![], vec![], 0);
        for (number, fault) in self.file.faults.iter().enumerate() {
            let invalid = |message: String| FileError::at(format!("faults.{number}"), message);
            pairs.push(self.actions(fault, name).map_err(|error| invalid(error.message))?);
            let start = Time::ZERO + fault.at.0;
            boundaries.push((start, number, true));
            boundaries.extend(fault.r#for.map(|length| (start + length.0, number, false)));
            count += pairs[number].len() * (1 + usize::from(fault.r#for.is_some()));
            if count > Plan::MAX_ENTRIES {
                return Err(invalid("the faults affect too many machines".to_owned()));
            }
        }
        boundaries.sort_by_key(|(at, ..)| *at);
        let (mut schedule, mut active) = (vec![], vec![]);
        for (at, number, is_start) in boundaries {
            active.retain(|&other| other != number);
            active.extend(is_start.then_some(number));
            if self.file.faults[number].isolate.is_some() {
                let targets = active.iter().filter_map(|&other| self.file.faults[other].isolate.as_deref());
                let isolated = targets.map(|target| self.targets(target)).collect::<Result<Vec<_>, _>>()?;
                schedule.push((at, self.isolate(&isolated, name)));
                continue;
            }
            for (start, end) in &pairs[number] {
                // Two actions conflict if the same one undoes them.
                let remaining =
                    active.iter().flat_map(|&other| &pairs[other]).rfind(|(_, other)| other == end);
                let action = match remaining {
                    _ if is_start => Some(start),
                    Some((other, _)) => Some(other).filter(|other| *other != start),
                    None => end.as_ref(),
                };
                schedule.extend(action.map(|action| (at, action.clone())));
            }
        }
        Ok(schedule)
    }

    fn check_fault_work(&self) -> Result<(), FileError> {
        let faults = &self.file.faults;
        let parts: usize = self.components.iter().map(|component| 1 + component.calls.len()).sum();
        let points: usize = self.file.clients.values().map(|it| it.profile.len() + it.mix.len()).sum();
        let max = MAX_FAULT_WORK / (1 + parts + faults.len() + (points + self.machines.len()) / 10);
        if faults.iter().filter(|fault| fault.set.is_some() || fault.isolate.is_some()).count() > max {
            let message = format!("a system of this size can have at most {max} `set` and `isolate` faults");
            return Err(FileError::at("faults", message));
        }
        Ok(())
    }

    /// Returns the action that cuts each of these sets of machines off from all others, and heals every other link.
    /// The machines that are in no set come last.
    fn isolate<N, P, M, T>(&self, sets: &[Vec<NodeId>], name: &dyn Fn(NodeId) -> N) -> Act<N, P, M, T> {
        let mut groups: BTreeMap<Vec<bool>, Vec<N>> = BTreeMap::new();
        for node in (0..self.machines.len() as u16).map(NodeId) {
            let outside = sets.iter().map(|set| set.binary_search(&node).is_err());
            groups.entry(outside.collect()).or_default().push(name(node));
        }
        if sets.is_empty() { Act::HealAll } else { Act::Partition(groups.into_values().collect()) }
    }

    /// Returns the actions that start and end one fault.
    pub(crate) fn actions<N, P, M, T>(
        &self,
        fault: &Fault,
        name: &dyn Fn(NodeId) -> N,
    ) -> Result<Vec<Pair<N, P, M, T>>, FileError> {
        let Fault { crash, pause, isolate, fail, slow, flush, set, .. } = fault;
        let [target] =
            [crash, pause, isolate, fail, slow, flush, set].into_iter().flatten().collect::<Vec<_>>()[..]
        else {
            return Err(FileError::new(
                "a fault needs exactly one of: crash, pause, isolate, fail, slow, flush, set",
            ));
        };
        if set.is_some() {
            let (path, value) = split_assignment(target)?;
            self.with_live(target)?;
            let tune = |value| Act::Tune(path.to_owned(), value);
            return Ok(vec![(tune(value.to_owned()), self.file.get(path).map(tune))]);
        }
        let nodes = self.targets(target)?;
        if isolate.is_some() {
            return Ok(vec![(self.isolate(&[nodes], name), Some(Act::HealAll))]);
        }
        let takes_time =
            |node: &NodeId| self.component(self.machines[node.index()].component).server.is_some();
        if slow.is_some() && !nodes.iter().any(takes_time) {
            return Err(FileError::new(
                "only a service, a cache or a database has a service time to slow down",
            ));
        }
        let invoke = |node, operation: &str| Act::Invoke(name(node), operation.to_owned());
        let pair = |node: NodeId| match self.machines[node.index()].role {
            _ if crash.is_some() => Ok((Act::Crash(name(node)), Some(Act::Restart(name(node), Disk::Kept)))),
            _ if pause.is_some() => Ok((Act::Pause(name(node)), Some(Act::Resume(name(node))))),
            _ if slow.is_some() => {
                Ok((Act::Slow(name(node), 100 * fault.times.0), Some(Act::Slow(name(node), 100))))
            }
            _ if fail.is_some() => Ok((invoke(node, "fail"), Some(invoke(node, "recover")))),
            "cache" => Ok((invoke(node, "flush"), None)),
            _ => Err(FileError::new("only a cache can be flushed")),
        };
        nodes.into_iter().map(pair).collect()
    }

    /// Returns the machines of a zone, a component or an instance.
    pub(crate) fn targets(&self, target: &str) -> Result<Vec<NodeId>, FileError> {
        let zone = self.file.zones.iter().position(|zone| zone == target).map(|zone| zone as u16);
        let machines = self.machines.iter().zip(0..).filter(|(machine, _)| {
            !matches!(machine.role, "clients" | "monitor")
                && (machine.name == target
                    || self.component(machine.component).name == target
                    || zone.is_some() && machine.zone == zone)
        });
        let nodes: Vec<NodeId> = machines.map(|(_, id)| NodeId(id)).collect();
        if nodes.is_empty() {
            return Err(FileError::new(format!(
                "`{target}` isn't a server, a component or a zone with servers"
            )));
        }
        Ok(nodes)
    }
}
