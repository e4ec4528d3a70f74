//! Resource limits on in-flight messages, queue lengths and node state size.
//!
//! An unbounded queue hides overload as growing latency until memory runs out. A finite run can't prove that
//! a resource is bounded forever, but it can show that a limit held throughout a run or a bounded search, or
//! pinpoint the event that exceeded it.

use faultline_i18n::{tr, trn};
use faultline_model::NodeId;
use faultline_sim::{AnyWorld, Replayer, Timeline};
use serde::{Deserialize, Serialize};

/// Upper limits on resource usage. `None` means unlimited.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Limits {
    /// The maximum number of messages in flight across all links.
    pub in_flight: Option<u32>,
    /// The maximum number of inputs queued at a busy or paused node.
    #[serde(rename = "waiting")]
    pub queued_inputs: Option<u32>,
    /// The maximum number of pending disk writes per node.
    #[serde(rename = "writing")]
    pub pending_writes: Option<u32>,
    /// The maximum size of a node's state in bytes, measured in a compact binary encoding.
    pub memory: Option<u32>,
}

/// A resource that can be limited.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Resource {
    /// Messages in flight.
    InFlight,
    /// Inputs queued at a node.
    #[serde(rename = "waiting")]
    QueuedInputs(NodeId),
    /// A node's pending disk writes.
    #[serde(rename = "writing")]
    PendingWrites(NodeId),
    /// The size of a node's state, in bytes.
    Memory(NodeId),
}

/// A resource whose usage exceeds its limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct LimitViolation {
    #[serde(rename = "what")]
    pub resource: Resource,
    pub amount: u32,
    pub limit: u32,
}

impl Limits {
    /// The property ID that a search reports when a limit is exceeded.
    pub const PROPERTY: &'static str = "bounded";

    /// Returns `true` if no limit is set.
    pub fn is_empty(&self) -> bool {
        *self == Limits::default()
    }

    /// Returns the first limit that `world` exceeds, checking in-flight messages before per-node limits.
    pub fn violation(&self, world: &dyn AnyWorld) -> Option<LimitViolation> {
        let check = |resource, amount: u32, limit: Option<u32>| {
            limit.filter(|&limit| amount > limit).map(|limit| LimitViolation { resource, amount, limit })
        };
        // The system-wide totals are cheap to compute and usually rule out any per-node queue violation.
        let load = world.load();
        if let Some(violation) = check(Resource::InFlight, load.in_flight, self.in_flight) {
            return Some(violation);
        }
        let exceeds = |amount: u32, limit: Option<u32>| limit.is_some_and(|limit| amount > limit);
        let check_queues = exceeds(load.queued_inputs, self.queued_inputs)
            || exceeds(load.pending_writes, self.pending_writes);
        if !check_queues && self.memory.is_none() {
            return None;
        }
        world.cast().iter().find_map(|(node, _)| {
            let queue_violation = || {
                let view = world.node(node)?;
                check(Resource::QueuedInputs(node), view.inbox_len as u32, self.queued_inputs).or_else(|| {
                    check(Resource::PendingWrites(node), view.pending_writes as u32, self.pending_writes)
                })
            };
            let memory_violation = || {
                let state = self.memory.and_then(|_| world.node_state(node))?;
                check(Resource::Memory(node), state.encoded_len(), self.memory)
            };
            check_queues.then(queue_violation).flatten().or_else(memory_violation)
        })
    }

    /// Returns the first violation up to the timeline's cursor, along with the number of the event that
    /// caused it. Event 0 is the initial state.
    pub fn first_violation(&self, timeline: &Timeline) -> Option<(u32, LimitViolation)> {
        let mut replayer = Replayer::new(timeline);
        loop {
            let event = replayer.world().event_count();
            if let Some(violation) = self.violation(replayer.world()) {
                return Some((event, violation));
            }
            if event >= timeline.cursor() || replayer.step(timeline).is_none() {
                return None;
            }
        }
    }
}

impl LimitViolation {
    /// Returns the affected node, or `None` for a system-wide limit.
    pub fn node(&self) -> Option<NodeId> {
        match self.resource {
            Resource::InFlight => None,
            Resource::QueuedInputs(node) | Resource::PendingWrites(node) | Resource::Memory(node) => {
                Some(node)
            }
        }
    }

    /// Describes the violation in one sentence. `name` is the display name of the affected node.
    pub fn describe(&self, name: &str) -> String {
        let (node, amount, limit) = (name, self.amount, self.limit);
        match self.resource {
            Resource::InFlight => trn!(
                "{n} message is in flight, but the limit is {limit}",
                "{n} messages are in flight, but the limit is {limit}",
                amount
            ),
            Resource::QueuedInputs(_) => {
                tr!("{node}'s input queue has length {amount}, but the limit is {limit}")
            }
            Resource::PendingWrites(_) => {
                tr!("{node}'s disk queue has length {amount}, but the limit is {limit}")
            }
            Resource::Memory(_) => tr!("{node}'s state takes up {amount} bytes, but the limit is {limit}"),
        }
    }
}
