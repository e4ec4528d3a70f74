//! The standard correctness conditions that properties and checkers refer to.

use serde::Serialize;

/// A standard correctness condition, independent of any one protocol.
///
/// Protocols tag their properties with [`crate::Property::checker`], and `faultline_check` tags the results
/// of its history and trace checkers. A checker serializes as a stable `kebab-case` id, such as
/// "election-safety".
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Checker {
    /// A single order of all operations explains every result and respects real time.
    Linearizability,
    /// A single order of all operations explains every result and respects each process's program order.
    SequentialConsistency,
    /// Every process observes causes before their effects.
    CausalConsistency,
    /// Read your writes, monotonic reads, monotonic writes, and writes follow reads.
    SessionGuarantees,
    /// Agreement, validity and integrity: processes decide the same proposed value, at most once each.
    Consensus,
    /// At most one leader is elected per term.
    ElectionSafety,
    /// Two logs that contain an entry with the same index and term are identical up to that entry.
    LogMatching,
    /// An entry committed in one term is present in the log of every leader of a later term.
    LeaderCompleteness,
    /// No two servers apply different commands at the same index.
    StateMachineSafety,
    /// At most one process believes that it holds the lock.
    MutualExclusion,
    /// A resource never accepts a request from a lock holder that has been superseded.
    Fencing,
    /// All replicas are equal once the system is quiescent and fully connected.
    Convergence,
    /// The total held by all processes and channels is constant.
    Conservation,
    /// The transaction dependency graph has no cycle that the isolation level forbids.
    Isolation,
    /// A transaction never commits at one participant and aborts at another.
    AtomicCommitment,
    /// No operation takes effect twice, and every acknowledged operation takes effect.
    ExactlyOnce,
    /// An acknowledged write is never lost.
    Durability,
    /// The system makes progress once all faults have healed.
    Liveness,
    /// Queues, in-flight messages and node state stay within fixed limits.
    BoundedResources,
    /// No read returns a value older than a given bound.
    BoundedStaleness,
    /// A failure detector eventually suspects every crashed node and stops suspecting every live node.
    FailureDetection,
}
