//! The diagram's horizontal axis, which shows either real time or a logical order.
//!
//! On a logical axis, each event's timestamp is replaced by its position times [`STEP_US`], so the drawing
//! code treats all axes alike.

use faultline_i18n::tr;
use faultline_model::Time;
use faultline_sim::{Causality, Event};

use super::geometry::format_seconds;

/// The distance between adjacent positions on a logical axis, in microseconds.
pub const STEP_US: u64 = 1_000;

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
}

impl Axis {
    /// All axes, in menu order.
    pub const ALL: [Axis; 3] = [Axis::Time, Axis::EventNumber, Axis::Logical];

    /// Returns the name shown in the axis menu.
    pub fn name(self) -> &'static str {
        match self {
            Axis::Time => tr!("Real time"),
            Axis::EventNumber => tr!("Event number"),
            Axis::Logical => tr!("Logical time"),
        }
    }

    /// Returns `event` with its time mapped to this axis. For logical time, `causality` must cover it.
    pub fn project(self, number: u32, event: &Event, causality: Option<&Causality>) -> Event {
        Event { at: self.position(number, event.at, causality), ..*event }
    }

    /// Returns the position on this axis of event `number`, which happened at time `at`.
    pub fn position(self, number: u32, at: Time, causality: Option<&Causality>) -> Time {
        let step = |position: u32| Time(u64::from(position) * STEP_US);
        match self {
            Axis::Time => at,
            Axis::EventNumber => step(number),
            Axis::Logical => step(causality.map_or(0, |causality| causality.lamport_timestamp(number))),
        }
    }

    /// Formats a tick label such as "1.871 s" or "41". `resolution` is in microseconds.
    pub fn label(self, at: Time, resolution: u64) -> String {
        match self {
            Axis::Time => format_seconds(at, resolution),
            Axis::EventNumber | Axis::Logical => (at.0 / STEP_US).to_string(),
        }
    }

    /// Formats a position for use in a sentence, such as "1.42 s" or "event 41".
    pub fn describe(self, at: Time) -> String {
        match self {
            Axis::Time => format_seconds(at, 10_000),
            Axis::EventNumber => tr!("event {number}", number = at.0 / STEP_US),
            Axis::Logical => tr!("logical time {time}", time = at.0 / STEP_US),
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
        }
    }
}
