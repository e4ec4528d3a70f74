//! Network and disk settings.

use crate::{Bandwidth, Duration, KnobKind, Latency, Probability};

crate::params! {
    /// The network and disk knobs shared by all protocols.
    pub struct Environment {
        /// One-way message latency.
        "latency" latency: Latency = Latency::Uniform(Duration::millis(8), Duration::millis(12)), KnobKind::Latency;
        /// Probability that a message is lost.
        "loss" loss: Probability = Probability(0), KnobKind::Probability;
        /// Probability that a message is delivered twice.
        "duplication" duplication: Probability = Probability(0), KnobKind::Probability;
        /// Whether each link delivers messages in the order they were sent.
        "fifo" fifo: bool = false, KnobKind::Flag;
        /// Capacity of each directed link. Excess traffic is queued.
        "bandwidth" bandwidth: Bandwidth = Bandwidth::UNLIMITED, KnobKind::Bandwidth;
        /// Time for a disk write to become durable.
        "disk" disk: Duration = Duration::ZERO, KnobKind::Duration { min: Duration::ZERO, max: Duration::secs(60) };
    }
}
