//! Percentiles, histograms and time windows.
//!
//! All arithmetic uses integers so that native and WebAssembly builds agree exactly.

use faultline_model::Time;

/// Returns the smallest value in `sorted` that is at least as large as `per_mille` thousandths of the
/// values, or `None` if the slice is empty.
///
/// This is the nearest-rank method (Hyndman and Fan 1996, definition 1), which never interpolates.
pub fn percentile<T: Copy>(sorted: &[T], per_mille: u32) -> Option<T> {
    let count = sorted.len() as u64;
    let rank = (count * u64::from(per_mille.min(1_000))).div_ceil(1_000).max(1);
    sorted.get(rank as usize - 1).copied()
}

/// A histogram with equal-width buckets starting at 0.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Histogram {
    /// The bucket width. Bucket `i` covers `i * width..(i + 1) * width`.
    pub width: u64,
    /// The number of values in each bucket. The last bucket contains the maximum.
    pub counts: Vec<u32>,
}

impl Histogram {
    /// Builds a histogram with at most `max_buckets` buckets whose width is a round number.
    pub fn new(values: &[u64], max_buckets: usize) -> Histogram {
        let largest = values.iter().copied().max().unwrap_or(0);
        let width = round_up((largest / max_buckets.max(1) as u64).saturating_add(1));
        let mut counts = vec![0; (largest / width) as usize + 1];
        for value in values {
            counts[(value / width) as usize] += 1;
        }
        Histogram { width, counts }
    }
}

/// Rounds up to the nearest number in the sequence 1, 2, 5, 10, 20, 50, …
pub fn round_up(value: u64) -> u64 {
    let mut power_of_ten = 1u64;
    loop {
        for step in [power_of_ten, power_of_ten.saturating_mul(2), power_of_ten.saturating_mul(5)] {
            if step >= value {
                return step;
            }
        }
        power_of_ten = power_of_ten.saturating_mul(10);
    }
}

/// A division of time into equal windows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Windows {
    /// The start of the first window.
    pub from: Time,
    /// The length of each window, in microseconds.
    pub width: u64,
    /// The number of windows.
    pub count: usize,
}

impl Windows {
    /// Covers `from..=until` with at most `max_windows` windows whose length is a round number.
    pub fn covering(from: Time, until: Time, max_windows: usize) -> Windows {
        let length = until.since(from).0;
        let width = round_up((length / max_windows.max(1) as u64).saturating_add(1));
        Windows { from, width, count: (length / width) as usize + 1 }
    }

    /// Returns the index of the window that contains `at`, clamped to the last window.
    pub fn index(self, at: Time) -> usize {
        ((at.since(self.from).0 / self.width) as usize).min(self.count - 1)
    }

    /// Returns the start time of a window.
    pub fn start(self, index: usize) -> Time {
        Time(self.from.0 + self.width * index as u64)
    }

    /// Counts the `times` that fall in each window, ignoring those before the first.
    pub fn counts(self, times: impl IntoIterator<Item = Time>) -> Vec<u32> {
        let mut counts = vec![0; self.count];
        for at in times.into_iter().filter(|at| *at >= self.from) {
            counts[self.index(at)] += 1;
        }
        counts
    }

    /// Converts a per-window count to thousandths per second, rounded to the nearest integer.
    pub fn rate(self, count: u32) -> u64 {
        (u64::from(count) * 1_000_000_000 + self.width / 2) / self.width
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentile_uses_nearest_rank() {
        // A textbook example of the nearest-rank method.
        let values = [15, 20, 35, 40, 50];
        let actual = [50, 300, 400, 500, 1_000].map(|per_mille| percentile(&values, per_mille));
        assert_eq!(actual, [15, 20, 20, 35, 50].map(Some));
        assert_eq!(percentile::<u64>(&[], 500), None);
        assert_eq!(percentile(&[7], 0), Some(7));
        assert_eq!(percentile(&[7, 9], 2_000), Some(9));
    }

    #[test]
    fn percentile_partitions_values() {
        let values: Vec<u64> = (0..997).map(|i| i * i % 613).collect();
        let mut sorted = values.clone();
        sorted.sort_unstable();
        for per_mille in [1, 250, 500, 900, 990, 999] {
            let threshold = percentile(&sorted, per_mille).unwrap();
            let not_larger = values.iter().filter(|value| **value <= threshold).count() as u32;
            let smaller = values.iter().filter(|value| **value < threshold).count() as u32;
            assert!(not_larger * 1_000 >= per_mille * 997 && smaller * 1_000 < per_mille * 997);
        }
    }

    #[test]
    fn histogram_counts_each_value_once() {
        let values = [0, 1, 9, 10, 99, 100, 399];
        let histogram = Histogram::new(&values, 40);
        assert_eq!((histogram.width, histogram.counts.len()), (10, 40));
        assert_eq!(histogram.counts.iter().sum::<u32>(), 7);
        assert_eq!((histogram.counts[0], histogram.counts[1], histogram.counts[39]), (3, 1, 1));
        assert_eq!(Histogram::new(&[], 40), Histogram { width: 1, counts: vec![0] });
        assert!(Histogram::new(&[u64::MAX], 40).counts.len() <= 41);
    }

    #[test]
    fn round_up_follows_1_2_5_sequence() {
        let rounded = [0, 1, 3, 6, 11, 51, 999, 1_001].map(round_up);
        assert_eq!(rounded, [1, 1, 5, 10, 20, 100, 1_000, 2_000]);
        assert_eq!(round_up(u64::MAX), u64::MAX);
    }

    #[test]
    fn windows_cover_range_with_round_width() {
        let windows = Windows::covering(Time::ZERO, Time(1_871_000), 40);
        assert_eq!(windows, Windows { from: Time::ZERO, width: 50_000, count: 38 });
        let counts = windows.counts([0, 49_999, 50_000, 1_871_000, 9_999_999].map(Time));
        assert_eq!((counts[0], counts[1], counts[37]), (2, 1, 2));
        assert_eq!(windows.start(2), Time(100_000));
        let later = Windows { from: Time(50_000), ..windows };
        assert_eq!((later.counts([49_999, 50_000].map(Time))[0], later.start(1)), (1, Time(100_000)));
        assert_eq!(
            Windows::covering(Time::ZERO, Time::ZERO, 40),
            Windows { from: Time::ZERO, width: 1, count: 1 }
        );
    }

    #[test]
    fn rate_is_in_thousandths_per_second() {
        let windows = Windows { from: Time::ZERO, width: 50_000, count: 4 };
        assert_eq!([0, 1, 3].map(|count| windows.rate(count)), [0, 20_000, 60_000]);
        assert_eq!(Windows { from: Time::ZERO, width: 3_000_000, count: 1 }.rate(1), 333);
    }
}
