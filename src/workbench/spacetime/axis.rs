//! The diagram's horizontal axis, which shows either real time or a logical order.
//!
//! On a logical axis, each event's timestamp is replaced by its position times [`STEP_US`], so the drawing
//! code treats all axes alike.

use faultline_i18n::tr;
use faultline_model::Time;
use faultline_sim::{Causality, Event};

use super::geometry::format_seconds;
use super::trace::Trace;

/// The distance between adjacent positions on a logical axis, in microseconds.
pub const STEP_US: u64 = 1_000;

/// The least length of a message on the [`Axis::Sequence`], which leaves room for its label.
pub const MESSAGE_US: u64 = 6 * STEP_US;
/// The space on that axis before an event that needs a label of its own.
const PAUSE_US: u64 = 3 * STEP_US;

/// Returns the position on the [`Axis::Sequence`] of the event that follows `trace`. If it's the end of a message,
/// `sent` is the position of the start. Events that share a label, as in a broadcast, stay close together.
pub fn next_in_sequence(trace: &Trace, sent: Option<Time>, shares_label: bool) -> Time {
    let earliest = trace.end().0 + if shares_label { STEP_US } else { PAUSE_US };
    Time(sent.map_or(earliest, |sent| earliest.max(sent.0 + MESSAGE_US)))
}

/// The quantity on the horizontal axis.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Axis {
    /// Simulated time. Distances are proportional to durations.
    #[default]
    Time,
    /// The event number. Events are evenly spaced.
    EventNumber,
    /// Lamport time. Each event is one step to the right of its latest causal predecessor.
    Logical,
    /// The order of events, spaced so that messages can be labeled. Heartbeats can be left out.
    Sequence,
}

impl Axis {
    /// All axes, in menu order.
    pub const ALL: [Axis; 4] = [Axis::Sequence, Axis::Time, Axis::EventNumber, Axis::Logical];

    /// Returns the name shown in the axis menu.
    pub fn name(self) -> &'static str {
        match self {
            Axis::Time => tr!("Real time"),
            Axis::EventNumber => tr!("Event number"),
            Axis::Logical => tr!("Logical time"),
            Axis::Sequence => tr!("Sequence"),
        }
    }

    /// Returns `event` with its time mapped to this axis. For logical time, `causality` must cover it.
    pub fn project(self, number: u32, event: &Event, causality: Option<&Causality>) -> Event {
        Event { at: self.position(number, event.at, causality), ..*event }
    }

    /// Returns the position on this axis of event `number`, which happened at time `at`. A sequence only
    /// starts there, and continues with [`next_in_sequence`].
    pub fn position(self, number: u32, at: Time, causality: Option<&Causality>) -> Time {
        let step = |position: u32| Time(u64::from(position) * STEP_US);
        match self {
            Axis::Time => at,
            Axis::EventNumber | Axis::Sequence => step(number),
            Axis::Logical => step(causality.map_or(0, |causality| causality.lamport_timestamp(number))),
        }
    }

    /// Formats a tick label such as "1.871 s" or "41". `resolution` is in microseconds.
    pub fn label(self, at: Time, resolution: u64) -> String {
        match self {
            Axis::Time => format_seconds(at, resolution),
            Axis::EventNumber | Axis::Logical => (at.0 / STEP_US).to_string(),
            Axis::Sequence => String::new(),
        }
    }

    /// Formats a position for use in a sentence, such as "1.42 s" or "event 41".
    pub fn describe(self, trace: &Trace, at: Time) -> String {
        match self {
            Axis::Time => format_seconds(at, 10_000),
            Axis::EventNumber => tr!("event {number}", number = at.0 / STEP_US),
            Axis::Logical => tr!("logical time {time}", time = at.0 / STEP_US),
            Axis::Sequence => {
                let earlier = trace.dots().partition_point(|dot| dot.at < at) as u32;
                tr!("event {number}", number = trace.start() + earlier + 1)
            }
        }
    }

    /// Returns the minimum distance between ticks, in microseconds.
    pub fn min_tick_step(self) -> u64 {
        if self == Axis::Time { 1 } else { STEP_US }
    }

    /// Returns the default zoom in microseconds per pixel, or `None` if it depends on message latency.
    pub fn default_scale(self) -> Option<f64> {
        match self {
            Axis::Time => None,
            Axis::EventNumber => Some(STEP_US as f64 / 20.0),
            Axis::Logical => Some(STEP_US as f64 / 36.0),
            Axis::Sequence => Some(STEP_US as f64 / 9.0),
        }
    }
}
