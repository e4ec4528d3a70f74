//! Wall-clock timing. No other module may read the system clock.

use std::time::Duration;
#[expect(clippy::disallowed_types, reason = "benchmarks measure real time")]
use std::time::Instant;

/// Runs `work` and returns how long it took.
#[expect(clippy::disallowed_types, reason = "see above")]
pub fn timed(work: impl FnOnce()) -> Duration {
    let start = Instant::now();
    work();
    start.elapsed()
}
