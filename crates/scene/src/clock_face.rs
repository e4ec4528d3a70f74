//! An analog clock, which shades the distance between its second hand and the true time.

use std::f64::consts::TAU;

use faultline_model::Hue;

use crate::geometry::{Rect, point};
use crate::mark::{Pen, Shape};

/// Draws a clock in the square `bounds`. It reads `seconds` past noon, which is `offset` seconds ahead of the true
/// time.
pub(crate) fn draw(pen: &mut Pen, bounds: Rect, seconds: f64, offset: f64) {
    let (center, radius) = (bounds.center(), bounds.width / 2.0 - 1.0);
    let at = |turns: f64, reach: f64| {
        center.moved(point(libm::sin(turns * TAU), -libm::cos(turns * TAU)), radius * reach)
    };
    pen.dot("clock-face", center, 2.0 * radius);
    if offset != 0.0 {
        let arc = (0..=12)
            .map(|step| at((seconds - offset.clamp(-60.0, 60.0) * f64::from(step) / 12.0) / 60.0, 0.94));
        *pen.add("sector", Shape::Polyline(arc.chain([center]).collect())) = Some(Hue::Amber);
    }
    let ticks = (0..12).map(|hour| at(f64::from(hour) / 12.0, 0.8));
    pen.add("dots marked", Shape::Dots(ticks.collect(), 1.0 + radius / 25.0));
    pen.add("stem", Shape::Polyline(vec![at(seconds / 43_200.0, 0.4), center, at(seconds / 3_600.0, 0.6)]));
    pen.add("second-hand", Shape::Polyline(vec![at(seconds / 60.0, -0.2), at(seconds / 60.0, 0.88)]));
}
