//! The exchange with the time server (Cristian 1989; RFC 5905 §8), and the error bound that it yields.

use faultline_model::{Clock, Correction, Offset, prelude::*};

use super::{
    ASSUME_SYMMETRY, Algorithm, BOUND, CLOCK_AT_ZERO, CRISTIAN, ClockSynchronization, CorrectionMode, Ctx,
    Knobs, Msg, NOT_A_SERVER, REQUEST, RESPOND, SERVE, STALE_RESPONSE, Timer,
};

/// The delay between startup and the first time request.
pub(super) const FIRST_POLL_DELAY: Duration = Duration::secs(1);

/// The allowance for rounding. An offset is computed from four whole-microsecond readings and is checked
/// against two more.
const ROUNDING_ERROR_US: u64 = 3;

pub(super) const MILLION: u64 = 1_000_000;

/// The result of one exchange with the time server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Sample {
    /// The estimated offset θ, which is positive if the server's clock is ahead.
    pub offset: Offset,
    /// The round-trip delay δ.
    pub delay: Duration,
    /// The error bound of the offset estimate.
    pub error: Duration,
    /// The start of the exchange, on the corrected clock.
    pub started: Time,
    /// The end of the exchange, on the corrected clock.
    pub finished: Time,
}

/// Returns the maximum drift of a clock that is off by `ppm` and has advanced by `elapsed_us`, rounded up.
fn max_drift_us(elapsed_us: u64, ppm: u64) -> u64 {
    elapsed_us.saturating_mul(ppm).div_ceil(MILLION - ppm)
}

impl Sample {
    /// Returns the error bound when the clock reads `reading`. It is the sum of the sample's error, the
    /// offset that has yet to be slewed and the possible drift since the request was sent.
    pub fn bound(&self, reading: Time, knobs: &Knobs) -> Duration {
        // While slewing, the clock misjudges elapsed time by at most the offset.
        let (age, unslewed) = match knobs.correction {
            CorrectionMode::Step => (reading.since(self.started).0, 0),
            CorrectionMode::Slew => (
                reading.since(self.started).0 + self.offset.0.unsigned_abs(),
                self.unslewed_us(reading, knobs),
            ),
        };
        Duration(self.error.0 + unslewed + max_drift_us(age, knobs.drift_bound) + ROUNDING_ERROR_US)
    }

    /// Returns an upper bound on the offset that has yet to be slewed when the clock reads `reading`.
    fn unslewed_us(&self, reading: Time, knobs: &Knobs) -> u64 {
        let slew = u64::from(Clock::SLEW_RATE_PPM.unsigned_abs());
        let rate = MILLION + knobs.drift_bound;
        let rate = if self.offset.0 > 0 { rate + slew } else { rate - slew };
        let slewed = reading.since(self.finished).0.saturating_mul(slew) / rate;
        (self.offset.0.unsigned_abs() + ROUNDING_ERROR_US).saturating_sub(slewed)
    }
}

impl ClockSynchronization {
    /// Returns the error bound when the clock reads `reading`, or `None` before the first exchange.
    pub fn bound(&self, reading: Time, knobs: &Knobs) -> Option<Duration> {
        self.sample.map(|sample| sample.bound(reading, knobs))
    }

    /// Returns an upper bound on the time that the clock lost to an earlier slew between `t1` and `t4`. The
    /// measured round trip is too short by this amount.
    fn slew_loss_us(&self, t1: Time, t4: Time, knobs: &Knobs) -> u64 {
        let unslewed = match self.sample {
            _ if knobs.correction == CorrectionMode::Step => 0,
            Some(previous) if previous.offset.0 < 0 => previous.unslewed_us(t1, knobs),
            None if self.restarted => u64::MAX,
            _ => 0,
        };
        let max_rate = u64::from(Clock::SLEW_RATE_PPM.unsigned_abs()) + knobs.drift_bound;
        unslewed.min(max_drift_us(t4.since(t1).0, max_rate))
    }

    pub(super) fn on_poll(&mut self, cx: &mut Ctx<'_>) {
        cx.set_timer(Timer::Poll, cx.params().poll);
        self.update_error_bound(cx.time_of_day(), cx);
        self.request_time(cx);
    }

    pub(super) fn request_time(&mut self, cx: &mut Ctx<'_>) {
        cx.because(REQUEST);
        let t1 = cx.time_of_day();
        self.pending_t1 = Some(t1);
        cx.send(cx.cast().node_with_role("time server"), Msg::Request { t1 });
    }

    fn update_error_bound(&mut self, reading: Time, cx: &mut Ctx<'_>) {
        self.error_bound = self.bound(reading, cx.params());
        if let Some(bound) = self.error_bound {
            cx.measure("error bound, µs", bound.0 as i64);
        }
    }

    pub(super) fn on_time_request(&mut self, from: NodeId, t1: Time, cx: &mut Ctx<'_>) {
        let t2 = cx.time_of_day();
        if !self.is_server {
            cx.because(NOT_A_SERVER);
        } else if cx.params().service_time == Duration::ZERO {
            cx.because(RESPOND);
            cx.send(from, Msg::Response { t1, t2, t3: t2 });
        } else {
            cx.because(SERVE);
            self.in_service.insert(from, (t1, t2));
            cx.set_timer(Timer::Service(from), cx.params().service_time);
        }
    }

    /// Responds to a request that the time server has finished processing.
    pub(super) fn on_served(&mut self, client: NodeId, cx: &mut Ctx<'_>) {
        cx.because(RESPOND);
        if let Some((t1, t2)) = self.in_service.remove(&client) {
            cx.send(client, Msg::Response { t1, t2, t3: cx.time_of_day() });
        }
    }

    pub(super) fn on_time_response(&mut self, t1: Time, t2: Time, t3: Time, cx: &mut Ctx<'_>) {
        if self.pending_t1 != Some(t1) {
            return cx.because(STALE_RESPONSE);
        }
        self.pending_t1 = None;
        let t4 = cx.time_of_day();
        if t4 == Time::ZERO {
            return cx.because(CLOCK_AT_ZERO);
        }
        let knobs = cx.params();
        let diff = |later: Time, earlier: Time| later.0 as i64 - earlier.0 as i64;
        let (offset, delay) = match knobs.algorithm {
            Algorithm::Ntp => ((diff(t2, t1) + diff(t3, t4)) / 2, t4.since(t1) - t3.since(t2)),
            Algorithm::Cristian => (diff(t3, t4) + diff(t4, t1) / 2, t4.since(t1)),
        };
        cx.because(match knobs.algorithm {
            _ if !knobs.bound_by_round_trip => ASSUME_SYMMETRY,
            Algorithm::Ntp => BOUND,
            Algorithm::Cristian => CRISTIAN,
        });
        let max_error = Duration(delay.0.div_ceil(2) + self.slew_loss_us(t1, t4, knobs));
        let error = if knobs.bound_by_round_trip { max_error } else { Duration::ZERO };
        let (correction, step) = match knobs.correction {
            CorrectionMode::Step => (Correction::Step, offset),
            CorrectionMode::Slew => (Correction::Slew, 0),
        };
        let corrected = |reading: Time| Time(reading.0.saturating_add_signed(step));
        self.sample = Some(Sample {
            offset: Offset(offset),
            delay,
            error,
            started: corrected(t1),
            finished: corrected(t4),
        });
        cx.correct_clock(offset, correction);
        cx.measure("measured offset, µs", offset);
        self.update_error_bound(corrected(t4), cx);
    }
}
