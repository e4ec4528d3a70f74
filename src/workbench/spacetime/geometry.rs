//! The diagram's coordinate system, in which time runs left to right and lanes are stacked vertically.
//!
//! Units are CSS pixels and microseconds. Floats are for display only and never affect event order.

use std::sync::Arc;

use faultline_model::{NodeId, Time, format, sort_by};

use super::trace::{Arrow, Dot, Mark, Outcome, Trace};

/// The space above the first lane, for the time axis and network events.
pub const TOP_PX: f64 = 38.0;
/// The space below the last lane, for band captions.
pub const BOTTOM_PX: f64 = 30.0;
/// The minimum lane spacing. The diagram scrolls if the lanes don't fit.
pub const MIN_GAP_PX: f64 = 18.0;
/// The maximum lane spacing.
pub const MAX_GAP_PX: f64 = 96.0;
/// The same in a sequence, which has labels between its lanes.
pub const MAX_SEQUENCE_GAP_PX: f64 = 160.0;
/// The y coordinate of network events, which have no lane.
pub const NETWORK_Y_PX: f64 = 21.0;

/// The clipping range that includes every lane.
pub const UNCLIPPED: (f64, f64) = (f64::MIN, f64::MAX);

/// A coordinate frame that maps times and nodes to pixels.
#[derive(Clone, Debug, PartialEq)]
pub struct Frame {
    /// The time at x = 0, in microseconds. May be negative.
    pub origin: f64,
    /// The scale, in microseconds per pixel.
    pub us_per_px: f64,
    /// The y coordinate of each node's lane.
    ys: Arc<[f64]>,
    /// The nodes whose lanes are folded, which hides their events.
    folded: Arc<[NodeId]>,
    /// The top and bottom of the part that needs drawing.
    clip: (f64, f64),
}

impl Frame {
    /// Creates a frame from the y coordinate of each node's lane.
    pub fn with_lanes(ys: &[f64], folded: &[NodeId]) -> Frame {
        Frame { origin: 0.0, us_per_px: 1.0, ys: ys.into(), folded: folded.into(), clip: UNCLIPPED }
    }

    /// Creates a frame with lanes in node order, starting at `top` and `gap` pixels apart.
    pub fn evenly_spaced(lanes: usize, top: f64, gap: f64) -> Frame {
        let ys: Vec<f64> = (0..lanes).map(|lane| top + gap * lane as f64).collect();
        Frame::with_lanes(&ys, &[])
    }

    /// Returns a frame with the same lanes and a different origin and scale.
    #[must_use]
    pub fn with_time_scale(&self, origin: f64, us_per_px: f64) -> Frame {
        Frame { origin, us_per_px, ..self.clone() }
    }

    /// Returns a frame in which only the y coordinates from `clip.0` to `clip.1` need drawing.
    #[must_use]
    pub fn clipped(self, clip: (f64, f64)) -> Frame {
        Frame { clip, ..self }
    }

    /// Returns `true` if a shape that extends between two y coordinates is entirely clipped.
    pub fn is_clipped(&self, a: f64, b: f64) -> bool {
        a.max(b) < self.clip.0 || a.min(b) > self.clip.1
    }

    /// Returns `true` if the node's lane is folded.
    pub fn is_folded(&self, node: NodeId) -> bool {
        self.folded.contains(&node)
    }

    /// Returns the x coordinate of a time.
    pub fn x(&self, at: Time) -> f64 {
        (at.0 as f64 - self.origin) / self.us_per_px
    }

    /// Returns the time at `x`, clamped to the start of the run.
    pub fn time(&self, x: f64) -> Time {
        Time((self.origin + x * self.us_per_px).max(0.0) as u64)
    }

    /// Returns the y coordinate of a node's lane, or of the bottom lane if the node is unknown.
    pub fn y(&self, node: NodeId) -> f64 {
        self.ys.get(node.index()).copied().unwrap_or_else(|| self.bottom())
    }

    /// Returns the y coordinate of the bottom lane.
    pub fn bottom(&self) -> f64 {
        self.ys.iter().copied().fold(TOP_PX, f64::max)
    }

    /// Returns the smallest distance between adjacent lanes.
    pub fn min_gap(&self) -> f64 {
        let mut ys = self.ys.to_vec();
        sort_by(&mut ys, f64::total_cmp);
        ys.windows(2).map(|pair| pair[1] - pair[0]).fold(MAX_GAP_PX, f64::min)
    }

    /// Returns the start and end points of an arrow.
    pub fn endpoints(&self, arrow: &Arrow) -> ((f64, f64), (f64, f64)) {
        let (from_y, to_y) = (self.y(arrow.from), self.y(arrow.to));
        let y = match arrow.outcome {
            Outcome::Arrived => to_y,
            Outcome::Lost(_, progress) => from_y + (to_y - from_y) * f64::from(progress) / 255.0,
        };
        ((self.x(arrow.sent), from_y), (self.x(arrow.ended), y))
    }

    /// Returns the position of an event: on its lane, at the end of a lost message, or above the lanes.
    pub fn position(&self, trace: &Trace, dot: &Dot) -> (f64, f64) {
        let x = self.x(dot.at);
        match (dot.mark, dot.arrow) {
            (Mark::Network, _) => (x, NETWORK_Y_PX),
            (Mark::Hidden, Some(arrow)) => self.endpoints(&trace.arrows()[arrow as usize]).1,
            _ => (x, self.y(dot.node)),
        }
    }
}

/// The scale before any message has been sent, in microseconds per pixel.
const FALLBACK_SCALE: f64 = 250.0;

/// Returns a round scale, in microseconds per pixel, at which messages with the given mean `latency` are
/// easy to distinguish and several round trips fit in `width`.
pub fn default_scale(latency: Option<f64>, width: f64) -> f64 {
    let Some(latency) = latency.filter(|latency| *latency > 0.0) else { return FALLBACK_SCALE };
    // The horizontal extent of a typical arrow: about a twentieth of the width.
    let message_px = (width / 19.0).clamp(30.0, 60.0);
    nearest_step(latency / message_px)
}

/// Returns the value in the series 1, 2, 5, 10, … that is closest to `target` by ratio.
fn nearest_step(target: f64) -> f64 {
    let mut best = 1.0;
    let ratio = |step: f64| {
        if step > target { step / target } else { target / step }
    };
    for step in steps() {
        if ratio(step) < ratio(best) {
            best = step;
        }
    }
    best
}

/// Returns the series 1, 2, 5, 10, … up to 5 × 10⁹.
fn steps() -> impl Iterator<Item = f64> {
    (0..=9).flat_map(|power| {
        let magnitude = (0..power).fold(1.0, |product, _| product * 10.0);
        [magnitude, 2.0 * magnitude, 5.0 * magnitude]
    })
}

/// The minimum distance between tick labels.
const MIN_TICK_SPACING_PX: f64 = 92.0;

/// Returns a round tick interval of at least `min_step` microseconds.
pub fn tick_step(us_per_px: f64, min_step: u64) -> u64 {
    let lower_bound = (MIN_TICK_SPACING_PX * us_per_px).max(min_step as f64);
    steps().find(|step| *step >= lower_bound).unwrap_or(1e10) as u64
}

/// Returns the multiples of `step` in `from..=to`, up to a limit of 200.
pub fn ticks(from: Time, to: Time, step: u64) -> Vec<Time> {
    let step = step.max(1);
    let first = from.0.div_ceil(step);
    (first..=to.0 / step).take(200).map(|n| Time(n * step)).collect()
}

/// Formats a time in seconds, such as "1.871 s", with enough decimals to resolve `step` microseconds.
pub fn format_seconds(at: Time, step: u64) -> String {
    let decimals = 6u32.saturating_sub(step.max(1).ilog10());
    format::seconds(at.0, decimals)
}

/// Returns the distance from a point to the segment between two other points.
pub fn distance_to_segment((px, py): (f64, f64), (ax, ay): (f64, f64), (bx, by): (f64, f64)) -> f64 {
    let (dx, dy) = (bx - ax, by - ay);
    let length_squared = dx * dx + dy * dy;
    let along = if length_squared > 0.0 { ((px - ax) * dx + (py - ay) * dy) / length_squared } else { 0.0 };
    let along = along.clamp(0.0, 1.0);
    let (x, y) = (ax + along * dx - px, ay + along * dy - py);
    (x * x + y * y).sqrt()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_maps_to_pixels_and_back() {
        let frame = Frame::evenly_spaced(5, TOP_PX, 32.0).with_time_scale(1_000_000.0, 250.0);
        assert_eq!(frame.x(Time(1_000_000)), 0.0);
        assert_eq!(frame.x(Time(1_250_000)), 1_000.0);
        assert_eq!(frame.time(1_000.0), Time(1_250_000));
        assert_eq!(
            frame.with_time_scale(-500.0, 250.0).time(1.0),
            Time(0),
            "negative times should clamp to zero"
        );
    }

    #[test]
    fn supports_reordered_lanes() {
        let frame = Frame::with_lanes(&[102.0, 38.0, 70.0], &[NodeId(1)]);
        assert_eq!((frame.y(NodeId(0)), frame.y(NodeId(1))), (102.0, 38.0));
        assert!(frame.is_folded(NodeId(1)) && !frame.is_folded(NodeId(0)));
        assert_eq!((frame.bottom(), frame.min_gap()), (102.0, 32.0));
        assert_eq!(frame.y(NodeId(9)), 102.0, "an unknown node should map to the bottom lane");
    }

    #[test]
    fn default_scale_depends_on_latency_and_width() {
        assert_eq!(default_scale(Some(10_000.0), 1_000.0), 200.0);
        assert_eq!(default_scale(Some(50_000.0), 1_000.0), 1_000.0);
        assert_eq!(default_scale(Some(10_000.0), 330.0), 500.0, "a narrow diagram should zoom out");
        assert_eq!(default_scale(Some(0.0), 1_000.0), FALLBACK_SCALE);
        assert_eq!(default_scale(None, 1_000.0), FALLBACK_SCALE);
    }

    #[test]
    fn ticks_are_round_and_well_spaced() {
        let labels: Vec<String> = ticks(Time(1_930_000), Time(2_110_000), tick_step(500.0, 1))
            .into_iter()
            .map(|at| format_seconds(at, tick_step(500.0, 1)))
            .collect();
        assert_eq!(labels, ["1.95 s", "2.00 s", "2.05 s", "2.10 s"]);
        for us_per_px in [1.0, 3.7, 250.0, 8_000.0, 1e6] {
            assert!(tick_step(us_per_px, 1) as f64 / us_per_px >= MIN_TICK_SPACING_PX);
        }
        assert_eq!(tick_step(2.0, 1_000), 1_000, "ticks should not fall between events");
    }

    #[test]
    fn precision_follows_tick_step() {
        assert_eq!(format_seconds(Time(1_871_003), 1_000), "1.871 s");
        assert_eq!(format_seconds(Time(1_871_003), 1), "1.871003 s");
        assert_eq!(format_seconds(Time(59_999_999), 1_000_000), "60 s");
        assert_eq!(format_seconds(Time(0), 500_000), "0.0 s");
    }

    #[test]
    fn distance_is_clamped_to_segment() {
        assert_eq!(distance_to_segment((5.0, 3.0), (0.0, 0.0), (10.0, 0.0)), 3.0);
        assert_eq!(distance_to_segment((13.0, 4.0), (0.0, 0.0), (10.0, 0.0)), 5.0);
        assert_eq!(distance_to_segment((3.0, 4.0), (0.0, 0.0), (0.0, 0.0)), 5.0);
    }
}
