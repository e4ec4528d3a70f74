//! A dial, which shades the distance between its hand and the true time.

use faultline_i18n::tr;
use faultline_model::format;

use crate::Dial;
use crate::geometry::{Point, Rect, arc, heading};
use crate::mark::{Pen, Shape};

pub(crate) const KNOB_RADIUS: f64 = 12.0;
const SECOND_US: u64 = 1_000_000;

impl Dial {
    /// The time for one turn of an ordinary second hand, in microseconds.
    pub const MINUTE_US: u64 = 60 * SECOND_US;

    /// Returns the time for one turn of a dial that has to show errors of up to `error_us` either way.
    pub(crate) fn period_for(error_us: u64) -> u64 {
        match error_us {
            0 | SECOND_US.. => Dial::MINUTE_US,
            1..30_000 => 60_000,
            30_000..300_000 => 600_000,
            _ => 6 * SECOND_US,
        }
    }

    /// Returns the position of the hand at the true time `time_us` if the clock is `offset` ahead, in turns.
    pub(crate) fn turns(self, time_us: f64, offset: i64) -> f64 {
        // A faster hand would be a blur, so it shows only the offset.
        let time_us = if self.period == Dial::MINUTE_US { (time_us / 1e6).floor() * 1e6 } else { 0.0 };
        (time_us + offset as f64) / self.period as f64
    }
}

/// Returns a clock's offset without its sign, such as "5 s".
pub(crate) fn distance(offset: i64) -> String {
    format::brief_duration(offset.unsigned_abs()).replace(".0 ", " ")
}

/// Returns a clock's offset in words, such as "5 s fast".
pub(crate) fn label(offset: i64) -> String {
    let time = distance(offset);
    match offset {
        0 => tr!("on time").to_owned(),
        1.. => tr!("{time} fast"),
        _ => tr!("{time} slow"),
    }
}

/// Returns the point on the rim of `face` that the hand points to at `turns`.
pub(crate) fn rim(face: Rect, turns: f64) -> Point {
    face.center().moved(heading(turns), face.width / 2.0)
}

/// Draws a dial in the square `face`, at the true time `time_us`.
pub(crate) fn draw(pen: &mut Pen, face: Rect, dial: Dial, time_us: f64) {
    let (center, radius) = (face.center(), face.width / 2.0);
    let at = |turns: f64, reach: f64| center.moved(heading(turns), radius * reach);
    let turns = |offset: i64| dial.turns(time_us, offset);
    pen.ellipse(if radius > 40.0 { "clock-face large" } else { "clock-face" }, face);
    let (class, [from, to]) = match dial.uncertainty {
        Some(bounds) => ("uncertainty", bounds.map(|bound| turns(dial.offset + bound))),
        None => ("skew", [turns(0), turns(dial.offset)]),
    };
    if from != to {
        let mut sector = arc(center, radius * 0.9, from, to.max(from - 1.0).min(from + 1.0));
        sector.push(center);
        pen.add(class, Shape::Polyline(sector));
    }
    for tick in (0..12).map(|hour| f64::from(hour) / 12.0) {
        pen.add("edge", Shape::Polyline(vec![at(tick, 0.76), at(tick, 0.84)]));
    }
    pen.add("true-time", Shape::Polyline(vec![center, at(turns(0), 0.9)]));
    pen.add("second-hand", Shape::Polyline(vec![center, at(turns(dial.offset), 0.92)]));
    pen.add("dots marked", Shape::Dots(vec![center], 3.0 + radius / 9.0));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_under_a_second_takes_less_than_half_a_turn() {
        let periods = [0, 7_000, 30_000, 999_999, 1_000_000].map(Dial::period_for);
        assert_eq!(periods, [Dial::MINUTE_US, 60_000, 600_000, 6_000_000, Dial::MINUTE_US]);
    }

    #[test]
    fn only_an_ordinary_hand_moves_with_the_true_time() {
        let turns = |period, offset| Dial { offset, period, uncertainty: None }.turns(15.5e6, offset);
        assert_eq!([turns(Dial::MINUTE_US, 15_000_000), turns(60_000, -15_000)], [0.5, -0.25]);
    }
}
