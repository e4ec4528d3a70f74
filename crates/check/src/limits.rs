//! Resource limits on in-flight messages and queue lengths.
//!
//! An unbounded queue hides overload as growing latency until memory runs out. A finite run can't prove that
//! a resource is bounded forever, but it can show that a limit held throughout a bounded search.

use faultline_sim::AnyWorld;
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
}

impl Limits {
    /// The property ID that a search reports when a limit is exceeded.
    pub const PROPERTY: &'static str = "bounded";

    /// Returns `true` if no limit is set.
    pub fn is_empty(&self) -> bool {
        *self == Limits::default()
    }

    /// Returns `true` if `world` exceeds a limit.
    pub fn are_exceeded(&self, world: &dyn AnyWorld) -> bool {
        let load = world.load();
        let nodes = || world.cast().iter().filter_map(|(node, _)| world.node(node));
        // The system-wide total is cheap to compute, and usually rules out a long queue at any one node.
        let has_long_queue =
            |max| load.queued_inputs > max && nodes().any(|node| node.inbox_len as u32 > max);
        self.in_flight.is_some_and(|max| load.in_flight > max)
            || self.queued_inputs.is_some_and(has_long_queue)
    }
}
