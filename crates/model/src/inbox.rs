//! Per-node worker pools and input queues.

use crate::NodeId;

/// The worker pool and queue settings of a node.
///
/// These settings matter only if the node's handlers call [`crate::Cx::work`]. Otherwise every input is
/// handled immediately.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct InboxConfig {
    /// The number of inputs that the node can process concurrently.
    pub workers: u16,
    /// The maximum queue length, or `None` if unbounded. Messages that arrive at a full queue are dropped.
    pub limit: Option<u32>,
    /// The order in which queued inputs are processed.
    pub order: QueueOrder,
}

/// A queueing discipline.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum QueueOrder {
    /// First in, first out.
    #[default]
    Fifo,
    /// Last in, first out. Under overload, this favors requests whose clients are still waiting.
    Lifo,
    /// Earliest [`crate::Protocol::deadline`] first. Inputs without a deadline go last.
    Deadline,
}

impl InboxConfig {
    /// One worker with an unbounded FIFO queue.
    pub const DEFAULT: InboxConfig = InboxConfig { workers: 1, limit: None, order: QueueOrder::Fifo };
}

impl Default for InboxConfig {
    fn default() -> InboxConfig {
        InboxConfig::DEFAULT
    }
}

/// The queue statistics available to a handler.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QueueStats {
    /// The number of queued inputs.
    pub len: usize,
    /// The time that the current input spent in the queue.
    pub delay: crate::Duration,
}

impl crate::Cast {
    /// Sets the inbox of every node with the given role.
    #[must_use]
    pub fn with_inbox(mut self, role: &str, inbox: InboxConfig) -> crate::Cast {
        let nodes: Vec<NodeId> = self.of_role(role).collect();
        nodes.into_iter().for_each(|node| self.member_mut(node).inbox = inbox);
        self
    }
}
