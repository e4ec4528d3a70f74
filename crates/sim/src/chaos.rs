//! Random fault injection, as a pure function from a seed to a plan.
//!
//! Faults arrive as a Poisson process, each with a random kind and target, and every fault is eventually
//! repaired. A budget limits how many servers are down at once, and at most one partition exists at a time.
//! This makes it possible to test a protocol against the faults it claims to tolerate.

mod faults;
mod text;

use faultline_model::{Duration, Time};

use crate::Run;

/// A kind of fault that [`Chaos`] injects and later repairs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum FaultKind {
    /// Crashes a server, then restarts it with its disk.
    Crash,
    /// Pauses a server, then resumes it.
    Pause,
    /// Partitions the network into two groups, then heals it.
    Partition,
    /// Cuts one direction of a link, then heals it.
    Cut,
    /// Temporarily sets the latency of one direction of a link to between 100 ms and 1 s.
    Delay,
    /// Temporarily makes a server two to ten times slower.
    Slow,
    /// Temporarily offsets a server's clock by up to ten seconds.
    Skew,
}

/// The configuration of a random fault schedule.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Chaos {
    /// The seed for all random choices.
    pub seed: u64,
    /// The mean rate, in thousandths of a fault per minute.
    pub rate: u32,
    /// The kinds of fault to inject, each equally likely.
    pub kinds: Vec<FaultKind>,
    /// The maximum number of servers that are crashed or paused at once.
    pub max_down: u16,
    /// The maximum duration of a fault.
    pub max_duration: Duration,
    /// The true time at which fault injection starts.
    pub from: Time,
    /// The true time by which all faults are repaired.
    pub until: Time,
}

impl FaultKind {
    /// All kinds with their script keywords, in display order.
    pub const ALL: [(FaultKind, &'static str); 7] = [
        (FaultKind::Crash, "crash"),
        (FaultKind::Pause, "pause"),
        (FaultKind::Partition, "partition"),
        (FaultKind::Cut, "cut"),
        (FaultKind::Delay, "delay"),
        (FaultKind::Slow, "slow"),
        (FaultKind::Skew, "skew"),
    ];

    /// Returns the kind's script keyword.
    pub fn keyword(self) -> &'static str {
        FaultKind::ALL.iter().find(|(kind, _)| *kind == self).map_or("", |(_, keyword)| keyword)
    }
}

impl Chaos {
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
            kinds: vec![FaultKind::Crash, FaultKind::Pause, FaultKind::Partition],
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
        if self.max_duration == Duration::ZERO || self.max_duration > Self::MAX_DURATION {
            return Err(format!("needs a fault duration above zero and at most {}", Self::MAX_DURATION));
        }
        if self.until > Self::MAX_TIME || self.from >= self.until {
            return Err("must end after it starts and within ten years".to_owned());
        }
        Ok(())
    }
}
