//! Random fault injection, as a pure function from a seed to a plan.
//!
//! Faults arrive as a Poisson process, each with a random kind and target, and every fault is eventually
//! repaired. A budget limits how many servers are down at once, and at most one partition exists at a time.
//! This makes it possible to test a protocol against the faults it claims to tolerate.

mod faults;
mod text;

use faultline_model::{Duration, Time};

use crate::{Run, Verb};

/// The configuration of a random fault schedule.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Chaos {
    /// The seed for all random choices.
    pub seed: u64,
    /// The mean rate, in thousandths of a fault per minute.
    pub rate: u32,
    /// The kinds of fault to inject, from [`Chaos::KINDS`], each equally likely.
    pub kinds: Vec<Verb>,
    /// The maximum number of servers that are crashed or paused at once.
    pub max_down: u16,
    /// The maximum duration of a fault.
    pub max_duration: Duration,
    /// The true time at which fault injection starts.
    pub from: Time,
    /// The true time by which all faults are repaired.
    pub until: Time,
}

impl Chaos {
    /// The kinds of fault that can be injected.
    ///
    /// A delay sets the latency of one direction of a link to between 100 ms and 1 s. A slow server is two to ten
    /// times slower, and a skewed clock is off by up to ten seconds.
    pub const KINDS: [Verb; 7] =
        [Verb::Crash, Verb::Pause, Verb::Partition, Verb::Cut, Verb::Delay, Verb::Slow, Verb::Skew];
    /// The maximum rate, in thousandths of a fault per minute.
    pub const MAX_RATE: u32 = 6_000_000;
    /// The upper limit for `max_duration`.
    pub const MAX_DURATION: Duration = Duration::secs(3_600);
    /// The upper limit for `until`.
    pub const MAX_TIME: Time = Time(Run::MAX_MICROS);
    /// The maximum number of faults generated. Each uses two plan entries.
    pub const MAX_FAULTS: usize = crate::Plan::MAX_ENTRIES / 2;

    /// Returns the default configuration: ten crashes, pauses or partitions per minute, with at most one
    /// server down, for one minute starting at `from`.
    pub fn with_defaults(seed: u64, from: Time) -> Chaos {
        Chaos {
            seed,
            rate: 10_000,
            kinds: vec![Verb::Crash, Verb::Pause, Verb::Partition],
            max_down: 1,
            max_duration: Duration::secs(5),
            from,
            until: from + Duration::secs(60),
        }
    }

    /// Validates the configuration. The error has no subject, as in "has no fault kinds", so the caller
    /// can prefix one.
    pub fn validate(&self) -> Result<(), String> {
        if self.rate > Self::MAX_RATE {
            return Err(format!("has more than {} faults per minute", Self::MAX_RATE / 1_000));
        }
        if self.kinds.is_empty() {
            return Err("has no fault kinds".to_owned());
        }
        if let Some(kind) = self.kinds.iter().find(|kind| !Self::KINDS.contains(kind)) {
            return Err(format!("can't inject `{}`", kind.keyword()));
        }
        if self.max_duration == Duration::ZERO || self.max_duration > Self::MAX_DURATION {
            return Err(format!("needs a fault duration above zero and at most {}", Self::MAX_DURATION));
        }
        if self.until > Self::MAX_TIME || self.from >= self.until {
            return Err("must end after it starts and within ten years".to_owned());
        }
        Ok(())
    }
}
