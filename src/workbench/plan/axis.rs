//! Conversions between virtual time and positions on the plan lane.

use faultline_model::Time;

/// The lane's time axis, which runs from zero to a round number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Axis {
    /// The time at the right end, in microseconds.
    pub end: u64,
}

/// Allowed leading digits of the axis length. Rounding up keeps the scale stable as time advances.
const ROUND_LENGTHS: [u64; 7] = [10, 15, 20, 30, 40, 60, 80];
const MIN_LENGTH_MICROS: u64 = 1_000_000;

impl Axis {
    /// Returns an axis that covers `micros` with a margin of at least 10% for dragging.
    pub fn covering(micros: u64) -> Axis {
        let min_end = micros.saturating_add(micros / 10).max(MIN_LENGTH_MICROS);
        let mut scale = 1u64;
        loop {
            if let Some(end) =
                ROUND_LENGTHS.iter().map(|round| round.saturating_mul(scale)).find(|&end| end >= min_end)
            {
                return Axis { end };
            }
            scale = scale.saturating_mul(10);
        }
    }

    /// Converts a time to a position from 0 to 1.
    pub fn position(self, micros: u64) -> f64 {
        (micros as f64 / self.end as f64).min(1.0)
    }

    /// Converts a position to a time, rounded to a tenth of a step.
    pub fn time_at(self, position: f64) -> u64 {
        let step = (self.step() / 10).max(1);
        let micros = position.clamp(0.0, 1.0) * self.end as f64;
        ((micros / step as f64 + 0.5) as u64).saturating_mul(step).min(self.end)
    }

    /// Returns the distance that an arrow key moves a marker, in microseconds.
    pub fn step(self) -> u64 {
        let hundredth = self.end / 100;
        let mut scale = 1u64;
        while scale.saturating_mul(10) <= hundredth {
            scale *= 10;
        }
        hundredth / scale * scale
    }

    /// Offsets `micros` by a signed number of steps.
    pub fn offset_by_steps(self, micros: u64, steps: i64) -> u64 {
        let delta = self.step().saturating_mul(steps.unsigned_abs());
        if steps < 0 { micros.saturating_sub(delta) } else { micros.saturating_add(delta) }
    }

    /// Rounds `time` up to a multiple of ten steps.
    pub fn round_up(self, time: Time) -> Time {
        let step = self.step() * 10;
        Time(time.0.div_ceil(step).saturating_mul(step))
    }

    /// Returns evenly spaced tick times, including both ends.
    pub fn ticks(self) -> [Time; 6] {
        [0, 1, 2, 3, 4, 5].map(|i| Time(self.end / 5 * i))
    }
}

/// Maximum number of marker rows.
const MAX_ROWS: usize = 4;

/// Assigns each marker a zero-based row so that markers in a row are at least `min_gap` apart.
/// `positions` must be sorted. Markers that fit nowhere go in the last row.
pub fn assign_rows(positions: &[f64], min_gap: f64) -> Vec<usize> {
    let mut last_in_row = [f64::NEG_INFINITY; MAX_ROWS];
    let assign = |&position: &f64| {
        let row = last_in_row.iter().position(|last| position - last >= min_gap).unwrap_or(MAX_ROWS - 1);
        last_in_row[row] = position;
        row
    };
    positions.iter().map(assign).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn end_is_rounded_up_with_margin() {
        assert_eq!(Axis::covering(0).end, 1_000_000);
        assert_eq!(Axis::covering(1_000_000).end, 1_500_000);
        assert_eq!(Axis::covering(5_200_000).end, 6_000_000);
        assert_eq!(Axis::covering(60_000_000).end, 80_000_000);
        for micros in [1, 999, 123_456_789, 315_360_000_000_000] {
            let axis = Axis::covering(micros);
            assert!(
                axis.end >= micros && axis.end <= 2 * micros.max(500_000) + micros / 2,
                "{micros}: {axis:?}"
            );
            assert_eq!(axis.ticks()[5].0, axis.end);
        }
    }

    #[test]
    fn stacks_overlapping_markers() {
        assert_eq!(assign_rows(&[0.1, 0.11, 0.12, 0.5, 0.51], 0.05), [0, 1, 2, 0, 1]);
        assert_eq!(assign_rows(&[0.1, 0.16, 0.22], 0.05), [0, 0, 0]);
        assert_eq!(assign_rows(&[0.3; 6], 0.05), [0, 1, 2, 3, 3, 3]);
        assert_eq!(assign_rows(&[], 0.05), [0_usize; 0]);
    }

    #[test]
    fn positions_and_times_round_trip() {
        let axis = Axis::covering(9_000_000);
        assert_eq!((axis.end, axis.step()), (10_000_000, 100_000));
        for micros in [0, 10_000, 1_230_000, 10_000_000] {
            assert_eq!(axis.time_at(axis.position(micros)), micros);
        }
        assert_eq!((axis.time_at(-3.0), axis.time_at(7.0)), (0, 10_000_000));
        assert_eq!((axis.offset_by_steps(50_000, -1), axis.offset_by_steps(50_000, 10)), (0, 1_050_000));
        assert_eq!(axis.round_up(Time(1_000_001)), Time(2_000_000));
        assert_eq!(axis.round_up(Time(1_000_000)), Time(1_000_000));
    }
}
