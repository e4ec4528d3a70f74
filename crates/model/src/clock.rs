//! Per-node clocks with offset, drift and slewing.

use serde::{Deserialize, Serialize};

use crate::{Duration, Time};

const MILLION: i64 = 1_000_000;

/// A node's local clock, which may be offset from true time and run at a different rate.
///
/// It has two readings. The time of day can jump. The monotonic reading and timers depend only on the rate
/// (drift plus any active slew), like `CLOCK_MONOTONIC`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Clock {
    /// The true time at which the rate last changed.
    since: Time,
    /// The monotonic reading at `since`, in microseconds.
    reading: i64,
    /// The sum of all jumps in microseconds, or `None` if the clock has never been set.
    jumps: Option<i64>,
    /// The rate error in parts per million. At +100, the clock gains 100 µs per second.
    drift: i32,
    /// The additional rate applied until `slew_end`, in parts per million.
    slew: i32,
    /// The true time at which the current slew ends. In the past if no slew is active.
    #[serde(rename = "slewed")]
    slew_end: Time,
}

/// A method of correcting a clock's measured error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Correction {
    /// Sets the clock immediately, which may move it backward.
    Step,
    /// Speeds up or slows down the clock by [`Clock::SLEW_RATE_PPM`] until the error is corrected.
    Slew,
}

impl Default for Clock {
    fn default() -> Clock {
        Clock { since: Time::ZERO, reading: 0, jumps: None, drift: 0, slew: 0, slew_end: Time::ZERO }
    }
}

/// Converts a local duration to true time for a clock with the given rate error, rounding up.
#[inline]
fn to_true(duration: Duration, rate_ppm: i32) -> Duration {
    if rate_ppm == 0 {
        return duration;
    }
    let rate = i128::from(MILLION + i64::from(rate_ppm));
    Duration(((i128::from(duration.0) * i128::from(MILLION) + rate - 1) / rate) as u64)
}

/// Returns the microseconds a clock advances over a true duration. The gain or loss is rounded toward zero.
#[inline]
fn elapsed_micros(duration: Duration, rate_ppm: i32) -> i64 {
    if rate_ppm == 0 {
        return duration.0 as i64;
    }
    (duration.0 as i64)
        .saturating_add((i128::from(duration.0) * i128::from(rate_ppm) / i128::from(MILLION)) as i64)
}

/// Converts a true duration to local time for a clock with the given rate error, rounding down.
#[inline]
fn to_local(duration: Duration, rate_ppm: i32) -> Duration {
    if rate_ppm == 0 {
        return duration;
    }
    // Use i128 because a year in microseconds times four million overflows 64 bits.
    Duration(
        (i128::from(duration.0) * i128::from(MILLION + i64::from(rate_ppm)) / i128::from(MILLION)) as u64,
    )
}

impl Clock {
    /// The drift of the slowest clock, in parts per million: a tenth of true speed.
    pub const MIN_DRIFT_PPM: i32 = -900_000;
    /// The drift of the fastest clock, in parts per million: four times true speed.
    pub const MAX_DRIFT_PPM: i32 = 3_000_000;

    /// The slew rate in parts per million. One twelfth is the default of chrony's `maxslewrate`, and is
    /// small enough that the clock never runs backward.
    pub const SLEW_RATE_PPM: i32 = 83_333;

    /// Returns the clock's offset from true time at `now`, in microseconds. Positive means ahead.
    #[inline]
    pub fn offset(&self, now: Time) -> i64 {
        self.reading(now) - now.0 as i64
    }

    /// Returns the drift in parts per million.
    pub fn drift(&self) -> i32 {
        self.drift
    }

    /// Returns the true time at which the active slew ends, or `None` if the clock is not slewing.
    pub fn slewing_until(&self, now: Time) -> Option<Time> {
        (self.slew != 0 && self.slew_end > now).then_some(self.slew_end)
    }

    /// Splits a true duration starting at `now` into (time spent slewing, rate while slewing, remainder).
    #[inline]
    fn split_at_slew_end(&self, now: Time, duration: Duration) -> (Duration, i32, Duration) {
        if self.slew == 0 {
            return (Duration::ZERO, self.drift, duration);
        }
        let slewing = self.slew_end.since(now).min(duration);
        (slewing, self.drift + self.slew, duration - slewing)
    }

    /// Returns the time of day at true time `now`, in microseconds. May be negative.
    #[inline]
    pub fn reading(&self, now: Time) -> i64 {
        (self.monotonic(now).0 as i64).saturating_add(self.jumps.unwrap_or(0))
    }

    /// Returns the monotonic reading at true time `now`: the local time that has passed since the run began.
    #[inline]
    pub fn monotonic(&self, now: Time) -> Time {
        let (slewing, rate, rest) = self.split_at_slew_end(self.since, now.since(self.since));
        let elapsed = elapsed_micros(slewing, rate).saturating_add(elapsed_micros(rest, self.drift));
        Time(self.reading.saturating_add(elapsed) as u64)
    }

    /// Converts a monotonic reading to true time, using the difference between the two at `now`.
    pub fn true_time(&self, reading: Time, now: Time) -> Time {
        Time(reading.0.saturating_add(now.0).saturating_sub(self.monotonic(now).0))
    }

    /// Returns the time of day at true time `now`. Negative readings are clamped to zero.
    #[inline]
    pub fn local(&self, now: Time) -> Time {
        Time(self.reading(now).max(0) as u64)
    }

    /// Converts a local duration starting at true time `now` to a true duration, rounding up.
    #[inline]
    pub fn true_duration(&self, now: Time, duration: Duration) -> Duration {
        if self.slew == 0 {
            return to_true(duration, self.drift);
        }
        let slewing = self.slew_end.since(now);
        let local_slewing = to_local(slewing, self.drift + self.slew);
        if duration <= local_slewing {
            to_true(duration, self.drift + self.slew)
        } else {
            slewing + to_true(duration - local_slewing, self.drift)
        }
    }

    /// Converts a true duration starting at `now` to a local duration, rounding down.
    #[inline]
    pub fn local_duration(&self, now: Time, duration: Duration) -> Duration {
        let (slewing, rate, rest) = self.split_at_slew_end(now, duration);
        to_local(slewing, rate) + to_local(rest, self.drift)
    }

    /// Returns `true` if both clocks run at the same rate from `now` on, regardless of their offsets.
    pub fn has_same_rate(&self, other: &Clock, now: Time) -> bool {
        let rate = |clock: &Clock| (clock.drift, clock.slewing_until(now).map(|until| (until, clock.slew)));
        rate(self) == rate(other)
    }

    /// Sets the clock to `offset` microseconds ahead of true time and cancels any slew.
    pub fn set_offset(&mut self, now: Time, offset: i64) {
        if self.slewing_until(now).is_some() {
            self.slew(now, 0);
        }
        self.jump(offset.saturating_sub(self.offset(now)));
    }

    /// Shifts the time of day by `delta` microseconds. The rate and the monotonic reading don't change.
    pub fn jump(&mut self, delta: i64) {
        self.jumps = Some(self.jumps.unwrap_or(0).saturating_add(delta));
    }

    /// Sets the drift from `now` on, clamped to the supported range. An active slew continues.
    pub fn set_drift(&mut self, now: Time, drift: i32) {
        self.rebase(now);
        self.drift = drift.clamp(Self::MIN_DRIFT_PPM, Self::MAX_DRIFT_PPM);
    }

    /// Gradually shifts the reading by `delta` microseconds (±2 µs), adjusting the rate by
    /// [`Clock::SLEW_RATE_PPM`] so that the reading never decreases. Replaces any active slew.
    pub fn slew(&mut self, now: Time, delta: i64) {
        self.rebase(now);
        (self.slew, self.slew_end) = (0, Time::ZERO);
        if delta != 0 {
            let rate = u128::from(Self::SLEW_RATE_PPM.unsigned_abs());
            let length = (u128::from(delta.unsigned_abs()) * MILLION as u128).div_ceil(rate);
            self.slew = if delta > 0 { Self::SLEW_RATE_PPM } else { -Self::SLEW_RATE_PPM };
            self.slew_end = now + Duration(u64::try_from(length).unwrap_or(u64::MAX));
        }
    }

    /// Shifts the reading by `delta` microseconds, either by stepping or by slewing.
    pub fn correct(&mut self, now: Time, delta: i64, method: Correction) {
        match method {
            Correction::Step => self.jump(delta),
            Correction::Slew => self.slew(now, delta),
        }
    }

    /// Records the reading at `now`, so that a new rate can apply from then on.
    fn rebase(&mut self, now: Time) {
        (self.reading, self.since) = (self.monotonic(now).0 as i64, now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn offset_does_not_affect_timers() {
        let mut clock = Clock::default();
        clock.set_offset(Time(1_000), 5_000_000);
        assert_eq!(clock.local(Time(1_000)), Time(5_001_000));
        assert_eq!(clock.true_duration(Time::ZERO, Duration::millis(150)), Duration::millis(150));
    }

    #[test]
    fn fast_clock_fires_timers_early() {
        let mut clock = Clock::default();
        clock.set_drift(Time::ZERO, 500_000);
        assert_eq!(clock.true_duration(Time::ZERO, Duration::millis(150)), Duration::millis(100));
        assert_eq!(clock.local(Time(100_000)), Time(150_000));
        clock.set_drift(Time(100_000), 0);
        assert_eq!(clock.local(Time(100_000)), Time(150_000));
        assert_eq!(clock.offset(Time(200_000)), 50_000);
    }

    #[test]
    fn rate_ranges_from_a_tenth_to_four_times() {
        for (drift, reading) in [(i32::MIN, 100), (i32::MAX, 4_000)] {
            let mut clock = Clock::default();
            clock.set_drift(Time::ZERO, drift);
            assert_eq!(clock.monotonic(Time(1_000)), Time(reading));
        }
    }

    #[test]
    fn slew_is_accurate_and_monotonic() {
        for (drift, delta) in
            [(0, 250_000), (0, -250_000), (900_000, -9_999), (-900_000, -77_777), (-900_000, 5)]
        {
            let mut clock = Clock::default();
            clock.set_drift(Time::ZERO, drift);
            let mut slewed = clock;
            slewed.slew(Time(1_000), delta);
            let until = slewed.slewing_until(Time(1_000)).expect("a slew should be active");
            let moved = slewed.reading(until) - clock.reading(until);
            assert!((moved - delta).abs() <= 2, "expected a shift of {delta}, got {moved}");
            let later = until + Duration::secs(5);
            assert!((slewed.reading(later) - clock.reading(later) - delta).abs() <= 2);
            assert_eq!(slewed.slewing_until(later), None);
            let near_slew_end = (0..4_000).map(|i| Time((until.0 + i).saturating_sub(2_000).max(1_000)));
            assert!(near_slew_end.map(|now| slewed.reading(now)).is_sorted(), "drift {drift}, delta {delta}");
        }
    }

    #[test]
    fn duration_conversions_round_trip() {
        let mut clock = Clock::default();
        clock.set_drift(Time::ZERO, -123_456);
        clock.slew(Time(500), 40_000);
        for start in [500, 1_000, 300_000, 480_000, 481_000, 900_000] {
            for micros in [0, 1, 7, 1_000, 100_000, 500_000, 3_000_000] {
                let actual = clock.true_duration(Time(start), Duration(micros));
                let measured = clock.local_duration(Time(start), actual);
                assert!(
                    measured.0.abs_diff(micros) <= 2,
                    "{micros} at {start}: {actual}, measured {measured}"
                );
                assert!(
                    clock.reading(Time(start) + actual) - clock.reading(Time(start)) + 2 >= micros as i64
                );
            }
        }
    }

    #[test]
    fn monotonic_reading_follows_drift_but_not_jumps() {
        let mut clock = Clock::default();
        clock.set_drift(Time::ZERO, 333_333);
        let before = clock;
        clock.set_offset(Time(1_001), -5_000_000);
        clock.jump(70_000_000);
        for now in [1_001, 1_002, 1_003, 3_000_000].map(Time) {
            assert_eq!(clock.monotonic(now), before.monotonic(now));
        }
        assert_eq!(clock.monotonic(Time(3_000_000)), Time(3_999_999));
        assert_eq!(clock.offset(Time(1_001)), 65_000_000);
    }

    #[test]
    fn jump_preserves_rate() {
        let mut clock = Clock::default();
        clock.set_drift(Time::ZERO, 500_000);
        let before = clock;
        clock.jump(-2_000_000);
        assert_eq!(clock.reading(Time(1_000_000)), -500_000);
        assert_eq!(clock.local(Time(1_000_000)), Time::ZERO);
        assert!(clock.has_same_rate(&before, Time(1_000_000)));
        assert_eq!(clock.reading(Time(2_000_000)), 1_000_000);
    }
}
