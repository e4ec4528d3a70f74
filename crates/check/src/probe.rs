//! The liveness probe, which checks that a new request completes in time once all faults are healed.
//!
//! A finite run can't prove that something never happens. It can show that a request didn't complete by a
//! deadline, even with no faults and a fair schedule.

use faultline_model::{Duration, NodeId, Probability, Time};
use faultline_sim::{Action, ActionError, AnyWorld, Disk, Status};
use serde::Serialize;

/// The result of a liveness probe.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ProbeOutcome {
    /// The request completed before the deadline.
    Completed {
        /// The operation's result.
        response: String,
        /// The time from invocation to response.
        latency: Duration,
    },
    /// The request did not complete before the deadline.
    TimedOut,
    /// The request could not be invoked, for the given reason.
    Rejected(String),
}

/// The number of events after which [`probe`] gives up and reports a timeout.
const MAX_EVENTS: u32 = 200_000;

/// A liveness probe that runs incrementally on a copy of the world.
pub struct LivenessProbe {
    world: Box<dyn AnyWorld>,
    /// The index of the probe's request in the copy's history.
    request_index: usize,
    started_at: Time,
    deadline: Time,
}

impl LivenessProbe {
    /// Copies `world`, heals its links, resumes or restarts its nodes with their disks intact, and invokes
    /// `operation` on `client`.
    ///
    /// # Errors
    ///
    /// Fails if `client` rejects the operation.
    pub fn start(
        world: &dyn AnyWorld,
        client: NodeId,
        operation: &str,
        timeout: Duration,
    ) -> Result<LivenessProbe, ActionError> {
        let mut world = world.fork();
        heal_all(world.as_mut());
        let request_index = world.history().len();
        world.apply(&Action::Invoke(client, operation.to_owned()))?;
        let started_at = world.now();
        Ok(LivenessProbe {
            world,
            request_index,
            started_at,
            deadline: Time(started_at.0.saturating_add(timeout.0)),
        })
    }

    /// Simulates at most `max_events` events. Returns the outcome once it is known.
    pub fn run_for(&mut self, max_events: u32) -> Option<ProbeOutcome> {
        for _ in 0..max_events {
            if let Some(outcome) = self.completion() {
                return Some(outcome);
            }
            if self.world.next_due().is_none_or(|due| due > self.deadline) || self.world.step().is_none() {
                return Some(ProbeOutcome::TimedOut);
            }
        }
        self.completion()
    }

    fn completion(&self) -> Option<ProbeOutcome> {
        let request = self.world.history().into_iter().nth(self.request_index)?;
        Some(ProbeOutcome::Completed {
            response: request.result?,
            latency: request.returned?.since(self.started_at),
        })
    }

    /// Returns the virtual time since the probe started.
    pub fn elapsed(&self) -> Duration {
        self.world.now().since(self.started_at)
    }
}

/// Runs a [`LivenessProbe`] to completion.
pub fn probe(world: &dyn AnyWorld, client: NodeId, operation: &str, timeout: Duration) -> ProbeOutcome {
    match LivenessProbe::start(world, client, operation, timeout) {
        Err(error) => ProbeOutcome::Rejected(error.to_string()),
        Ok(mut running) => running.run_for(MAX_EVENTS).unwrap_or(ProbeOutcome::TimedOut),
    }
}

/// Undoes every fault that could block progress. Rejected repairs were unnecessary, so errors are ignored.
fn heal_all(world: &mut dyn AnyWorld) {
    let view = world.view();
    let mut repairs = vec![Action::HealAll];
    for link in view.links.iter() {
        let (from, to) = (link.from.node, link.to.node);
        if link.held {
            repairs.push(Action::Release(from, to));
        }
        repairs.extend(link.dropped_kinds.iter().map(|kind| Action::StopDropping(from, to, kind.clone())));
        if link.loss.is_some() {
            repairs.push(Action::SetLoss(from, to, Probability(0)));
        }
    }
    for node in &view.nodes {
        if node.disk_full {
            repairs.push(Action::DiskFull(node.node, false));
        }
        match node.status {
            Status::Down => repairs.push(Action::Restart(node.node, Disk::Kept)),
            Status::Paused => repairs.push(Action::Resume(node.node)),
            Status::Up | Status::Busy | Status::Left => {}
        }
        // `slow` is a percentage, so 100 is normal speed.
        if node.slowdown_percent != 100 {
            repairs.push(Action::Slow(node.node, 100));
        }
    }
    for action in repairs {
        let _ = world.apply(&action);
    }
}
