//! The geometry of a chart: its scales, and the paths of its series.

use faultline_model::sort_by;

use super::Scale;
use super::path::{self, Point};

/// The range of values along an axis.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Domain {
    Linear(f64, f64),
    Log(f64, f64),
}

/// The space around the plot area, which holds labels. Every lane has its own top margin.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Margins {
    pub top: f64,
    pub right: f64,
    pub bottom: f64,
    pub left: f64,
}

/// The shape in which a series is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// Straight lines between consecutive points.
    Line,
    /// A step line that holds each value until the next point.
    Steps,
    /// A bar that starts at each point and has the given width, in units of the x-axis.
    Bars(u64),
    Dots,
    Diamonds,
}

/// The mapping from a chart's values to pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Layout {
    /// The total width.
    pub width: f64,
    pub margins: Margins,
    /// The number of plot areas. They are stacked vertically and share both scales.
    pub lanes: usize,
    pub lane_height: f64,
    pub x: Domain,
    pub y: Domain,
    /// Whether to round down to whole pixels, so that a long run's points merge into a short path.
    pub snap: bool,
}

impl Domain {
    fn scale(self, length: f64) -> Scale {
        match self {
            Domain::Linear(low, high) => Scale::linear((low, high), (0.0, length)),
            Domain::Log(low, high) => Scale::log((low, high), (0.0, length)),
        }
    }

    /// Returns round values in the domain.
    pub(super) fn ticks(self) -> Vec<f64> {
        self.scale(1.0).ticks()
    }
}

impl Layout {
    /// Returns the right edge of the lanes.
    pub(super) fn right(&self) -> f64 {
        self.width - self.margins.right
    }

    /// Returns the top edge of a lane.
    pub(super) fn top(&self, lane: usize) -> f64 {
        lane as f64 * (self.margins.top + self.lane_height) + self.margins.top
    }

    /// Returns the bottom edge of the last lane.
    pub(super) fn bottom(&self) -> f64 {
        self.top(self.lanes) - self.margins.top
    }

    fn offset(&self, domain: Domain, length: f64, value: f64) -> f64 {
        let offset = domain.scale(length).position(value);
        if self.snap { offset.floor() } else { offset }
    }

    pub(super) fn x_position(&self, value: f64) -> f64 {
        self.margins.left + self.offset(self.x, self.right() - self.margins.left, value)
    }

    pub(super) fn y_position(&self, lane: usize, value: f64) -> f64 {
        self.top(lane) + self.lane_height - self.offset(self.y, self.lane_height, value)
    }

    /// Returns the x value at a pixel coordinate.
    pub fn value_at(&self, pixel: f64) -> f64 {
        self.x.scale(self.right() - self.margins.left).value_at(pixel - self.margins.left)
    }

    /// Returns an SVG path for a line across a lane at the value `y`.
    pub(super) fn horizontal(&self, lane: usize, y: f64) -> String {
        path::horizontal((self.margins.left, self.y_position(lane, y)), self.right())
    }

    /// Returns an SVG path for a line across all lanes at the value `x`.
    pub(super) fn vertical(&self, x: f64) -> String {
        path::vertical((self.x_position(x), self.top(0)), self.bottom())
    }

    /// Returns an SVG path for a series of `(x, y)` values.
    pub(super) fn path(&self, lane: usize, mark: Mark, values: &[Point]) -> String {
        let mut points =
            Vec::from_iter(values.iter().map(|&(x, y)| (self.x_position(x), self.y_position(lane, y))));
        match mark {
            Mark::Line => path::polyline(&points),
            Mark::Steps => path::steps(&points, self.right()),
            Mark::Bars(width) => {
                values.iter().filter(|(_, y)| *y != 0.0).map(|&value| self.bar(lane, value, width)).collect()
            }
            Mark::Dots => {
                sort_by(&mut points, |a, b| a.0.total_cmp(&b.0).then(a.1.total_cmp(&b.1)));
                points.dedup();
                path::dots(&points)
            }
            Mark::Diamonds => path::diamonds(&points),
        }
    }

    /// Returns a bar that is at least one pixel wide and tall. Wide bars leave a gap before the next.
    fn bar(&self, lane: usize, (x, y): Point, width: u64) -> String {
        let (left, right) = (self.x_position(x), self.x_position(x + width as f64));
        let right = if right - left > 3.0 { right - 1.0 } else { right.max(left + 1.0) };
        let (top, bottom) = (self.y_position(lane, y), self.y_position(lane, 0.0));
        path::rectangle((left, bottom), (right, if (top - bottom).abs() < 1.0 { bottom - 1.0 } else { top }))
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// Returns two lanes that are 200 pixels wide and 30 tall.
    pub fn layout(low: f64, high: f64) -> Layout {
        let margins = Margins { top: 19.0, right: 6.0, bottom: 20.0, left: 6.0 };
        let (x, y) = (Domain::Linear(0.0, 1_000.0), Domain::Linear(low, high));
        Layout { width: 212.0, margins, lanes: 2, lane_height: 30.0, x, y, snap: true }
    }

    #[test]
    fn converts_between_values_and_pixels() {
        let layout = layout(0.0, 1.0);
        assert_eq!([0.0, 502.0, 9_999.0].map(|x| layout.x_position(x)), [6.0, 106.0, 206.0]);
        assert_eq!([-5.0, 106.0, 999.0].map(|pixel| layout.value_at(pixel)), [0.0, 500.0, 1_000.0]);
        assert_eq!([layout.horizontal(1, 0.0), layout.vertical(500.0)], ["M6 98H206", "M106 19V98"]);
    }

    #[test]
    fn points_in_the_same_pixel_merge() {
        let (layout, values) = (layout(0.0, 3.0), [(0.0, 0.0), (500.0, 3.0), (501.0, 1.0), (502.0, 3.0)]);
        assert_eq!(layout.path(0, Mark::Steps, &values), "M6 49V49H106V39V19V19H206");
        assert_eq!(layout.path(0, Mark::Dots, &values), "M6 49h0M106 19h0M106 39h0");
    }

    #[test]
    fn bars_start_at_zero_and_stay_visible() {
        let path = layout(-10.0, 20.0).path(0, Mark::Bars(100), &[(0.0, -10.0), (200.0, 0.0), (500.0, 20.0)]);
        assert_eq!(path, "M6 39V49H25V39ZM106 39V19H125V39Z");
        assert_eq!(layout(0.0, 10_000.0).path(0, Mark::Bars(1), &[(0.0, 1.0)]), "M6 49V48H7V49Z");
    }
}
