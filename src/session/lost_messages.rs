//! Recently lost messages, which the stage marks briefly.

use faultline_sim::{InFlightMessage, Loss};

/// A lost message and the point at which it was lost.
#[derive(Clone, Debug, PartialEq)]
pub struct LostMessage {
    /// The 1-based number of the event that lost the message.
    pub event: u32,
    /// The message just before it was lost.
    pub message: InFlightMessage,
    /// The fraction of the path covered, from 0 at the sender to 1 at the receiver.
    pub progress: f64,
    pub loss: Loss,
}

/// The fraction of its path at which a held message waits.
pub const HELD_PROGRESS: f64 = 0.44;

/// Returns the fraction of its path that a message has covered at `time_us`.
///
/// A message that will be dropped ends halfway, a held message stops just short of that, and a message
/// queued for bandwidth stays at the sender.
pub fn flight_fraction(message: &InFlightMessage, time_us: f64) -> f64 {
    let (departure, due) = (message.queued_until.unwrap_or(message.sent_at).0 as f64, message.due.0 as f64);
    let fraction =
        if due > departure { ((time_us - departure) / (due - departure)).clamp(0.0, 1.0) } else { 1.0 };
    match (message.held, message.will_be_lost) {
        (true, _) => (fraction / 2.0).min(HELD_PROGRESS),
        (_, true) => fraction / 2.0,
        _ => fraction,
    }
}
