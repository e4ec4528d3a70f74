//! The serializable form of a run: its scenario, interventions and cursor.
//!
//! The same scenario, seed and interventions always produce the same trace. Runs are loaded from untrusted
//! links and files, so [`Run::validate`] bounds every field.

use faultline_i18n::tr;
use faultline_model::{Clock, Duration, NodeId, Time};
use serde::{Deserialize, Serialize};

use crate::Action;
use crate::link_filters::MAX_KIND_LENGTH;
use crate::plan::PlanLine;

mod seed;

/// The initial configuration of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Scenario {
    /// The protocol's slug, such as "raft".
    pub protocol: String,
    /// The slug of the lesson that the run was opened from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lesson: Option<String>,
    /// The number of servers, or 0 for the protocol's default.
    #[serde(default)]
    pub nodes: u16,
    /// The seed for all randomness.
    #[serde(default, with = "seed")]
    pub seed: u64,
    /// Knob overrides as name-value pairs, applied in order.
    #[serde(rename = "set", default)]
    pub overrides: Vec<(String, String)>,
}

/// An action applied to a run at a specific point.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Intervention {
    /// The number of events before the intervention.
    pub after: u32,
    /// The true time of the intervention, in microseconds.
    pub at: Time,
    /// The action applied.
    pub action: Action,
}

/// Everything needed to reproduce a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Run {
    /// The version of the run format, [`Run::VERSION`].
    pub version: u16,
    /// The initial configuration.
    pub scenario: Scenario,
    /// The interventions, in order.
    pub interventions: Vec<Intervention>,
    /// The number of events before the cursor.
    pub cursor: u32,
    /// The total number of events.
    pub length: u32,
    /// The plan, in time order. Performed entries also appear in `interventions`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub plan: Vec<PlanLine>,
    /// The digest of the whole trace when the run was shared, which shows whether this build replays it in the same
    /// way. Only a link has one, because a [`RunFile`](crate::RunFile) has digests of its own.
    #[serde(skip)]
    pub digest: Option<u64>,
}

/// An error from validating a run.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RunError {
    /// The run uses a newer format version.
    #[error("{}", tr!(
        "this run was made by a newer Faultline (format version {found}, expected at most {max})",
        found = .found,
        max = Run::VERSION
    ))]
    Newer {
        /// The run's format version.
        found: u16,
    },
    /// A size limit was exceeded.
    #[error("too many {quantity}: found {found}, but the limit is {limit}")]
    LimitExceeded {
        /// The name of the limited quantity.
        quantity: &'static str,
        /// The actual amount.
        found: u64,
        /// The maximum allowed.
        limit: u64,
    },
    /// An intervention is malformed.
    #[error("intervention {number} {reason}")]
    Intervention {
        /// The intervention's 1-based position.
        number: usize,
        /// The problem, phrased to follow "intervention N".
        reason: String,
    },
    /// The plan is invalid.
    #[error("{}", tr!("this run’s plan is invalid: {reason}", reason = .0))]
    Plan(#[from] crate::PlanError),
    /// The cursor is past the end of the run.
    #[error("the cursor is at event {cursor}, but the run has only {length} events")]
    Cursor {
        /// The cursor position.
        cursor: u32,
        /// The number of events in the run.
        length: u32,
    },
}

impl Run {
    /// The format version that this build writes, and the newest that it can read.
    pub const VERSION: u16 = 1;
    /// The maximum number of servers.
    pub const MAX_NODES: u16 = 1_024;
    /// The maximum number of interventions.
    pub const MAX_INTERVENTIONS: usize = 10_000;
    /// The maximum number of plan entries.
    pub const MAX_PLAN_ENTRIES: usize = crate::Plan::MAX_ENTRIES;
    /// The maximum number of knob overrides.
    pub const MAX_OVERRIDES: usize = 256;
    /// The maximum length of a name or operation, in bytes.
    pub const MAX_TEXT_BYTES: usize = 1_000;
    /// The maximum length of a knob's value, in bytes. A code lab run stores its source code in a knob.
    pub const MAX_VALUE_BYTES: usize = 32 * 1_024;
    /// The maximum number of events.
    pub const MAX_EVENTS: u32 = crate::timeline::MAX_EVENTS;
    /// The maximum slowdown, as a percentage of normal.
    pub const MAX_SLOWDOWN_PERCENT: u32 = 100_000;
    /// The maximum disk write latency.
    pub const MAX_WRITE_TIME: Duration = Duration::secs(3_600);
    /// The maximum time or duration, in microseconds. Ten years is small enough that sums cannot overflow.
    pub const MAX_MICROS: u64 = 10 * 365 * 86_400 * 1_000_000;

    /// Returns the run of `scenario` in which nothing has happened yet.
    pub fn new(scenario: Scenario) -> Run {
        let (interventions, plan) = (vec![], vec![]);
        Run { version: Run::VERSION, scenario, interventions, cursor: 0, length: 0, plan, digest: None }
    }

    /// Discards everything after the cursor, so that the run ends there.
    pub fn truncate_at_cursor(&mut self) {
        (self.length, self.digest) = (self.cursor, None);
        self.interventions.retain(|intervention| intervention.after < self.length);
    }

    /// Checks that every field is within bounds. References to nodes and messages are checked on replay.
    pub fn validate(&self) -> Result<(), RunError> {
        if self.version > Run::VERSION {
            return Err(RunError::Newer { found: self.version });
        }
        self.scenario.validate()?;
        check_limit("interventions", self.interventions.len() as u64, Run::MAX_INTERVENTIONS as u64)?;
        check_limit("events", self.length.into(), Run::MAX_EVENTS.into())?;
        if self.cursor > self.length {
            return Err(RunError::Cursor { cursor: self.cursor, length: self.length });
        }
        let mut previous: Option<&Intervention> = None;
        for (i, intervention) in self.interventions.iter().enumerate() {
            let invalid = |reason: String| Err(RunError::Intervention { number: i + 1, reason });
            // Each intervention is an event, so event numbers must strictly increase.
            if previous.is_some_and(|last| last.after >= intervention.after || last.at > intervention.at) {
                return invalid("is out of order".to_owned());
            }
            if intervention.after >= self.length {
                return invalid(format!("comes after the end of the run at event {}", self.length));
            }
            if intervention.at.0 > Run::MAX_MICROS {
                return invalid("happens more than ten years after the start".to_owned());
            }
            check_action(&intervention.action).or_else(invalid)?;
            previous = Some(intervention);
        }
        check_limit("plan entries", self.plan.len() as u64, Run::MAX_PLAN_ENTRIES as u64)?;
        let bytes: usize = self.plan.iter().map(|line| line.act.len()).sum();
        check_limit("bytes in the plan", bytes as u64, crate::Plan::MAX_BYTES as u64)?;
        crate::Plan::from_run(self).map(drop).map_err(RunError::from)
    }
}

impl Scenario {
    /// Checks that every field is within bounds. The catalog checks that the protocol and knobs exist.
    pub fn validate(&self) -> Result<(), RunError> {
        check_limit("servers", self.nodes.into(), Run::MAX_NODES.into())?;
        check_limit("knobs", self.overrides.len() as u64, Run::MAX_OVERRIDES as u64)?;
        for name in self.overrides.iter().map(|(name, _)| name).chain([&self.protocol]).chain(&self.lesson) {
            check_limit("bytes in one name", name.len() as u64, Run::MAX_TEXT_BYTES as u64)?;
        }
        for (_, value) in &self.overrides {
            check_limit("bytes in one value", value.len() as u64, Run::MAX_VALUE_BYTES as u64)?;
        }
        Ok(())
    }
}

fn check_limit(quantity: &'static str, found: u64, limit: u64) -> Result<(), RunError> {
    if found > limit { Err(RunError::LimitExceeded { quantity, found, limit }) } else { Ok(()) }
}

/// Checks that an action's arguments are within the ranges that the simulator supports.
pub(crate) fn check_action(action: &Action) -> Result<(), String> {
    let check_duration = |micros: u64| {
        if micros > Run::MAX_MICROS { Err("has a duration over ten years".to_owned()) } else { Ok(()) }
    };
    match action {
        Action::Delay(_, delay) => check_duration(delay.0),
        Action::Skew(_, offset) | Action::JumpClock(_, offset) => check_duration(offset.unsigned_abs()),
        Action::DiskLatency(_, Some(latency)) if *latency > Run::MAX_WRITE_TIME => {
            Err("has a disk latency over one hour".to_owned())
        }
        Action::DropAll(_, _, kind) | Action::StopDropping(_, _, kind) if kind.len() > MAX_KIND_LENGTH => {
            Err(format!("has a message kind longer than {MAX_KIND_LENGTH} bytes"))
        }
        Action::Bandwidth(_, _, Some(bandwidth)) if !bandwidth.is_valid() => {
            Err("has a bandwidth outside the range 1B/s to 1000GB/s".to_owned())
        }
        Action::Drift(_, ppm) if !(Clock::MIN_DRIFT_PPM..=Clock::MAX_DRIFT_PPM).contains(ppm) => Err(
            format!("has a drift outside the range {} to {} ppm", Clock::MIN_DRIFT_PPM, Clock::MAX_DRIFT_PPM),
        ),
        Action::Slow(_, percent) | Action::DiskSlow(_, percent)
            if !(1..=Run::MAX_SLOWDOWN_PERCENT).contains(percent) =>
        {
            Err("has a slowdown outside the range 1% to 100000%".to_owned())
        }
        Action::SetLoss(_, _, rate) if rate.0 > 1_000_000 => Err("has a loss rate over 100%".to_owned()),
        Action::SetDuplication(_, _, rate) if rate.0 > 1_000_000 => {
            Err("has a duplication rate over 100%".to_owned())
        }
        Action::Latency(_, _, Some(latency)) => latency.validate().map_err(str::to_owned),
        Action::Invoke(_, text) if text.len() > Run::MAX_TEXT_BYTES => {
            Err(format!("has an operation longer than {} bytes", Run::MAX_TEXT_BYTES))
        }
        Action::Partition(groups) => check_groups(groups),
        Action::Workload(spec) => spec.validate(),
        Action::MakeByzantine(_, text) | Action::Skip(text) if text.len() > Run::MAX_TEXT_BYTES => {
            Err(format!("has an argument longer than {} bytes", Run::MAX_TEXT_BYTES))
        }
        _ => Ok(()),
    }
}

fn check_groups(groups: &[Vec<NodeId>]) -> Result<(), String> {
    let max_nodes = usize::from(Run::MAX_NODES);
    if groups.len() > max_nodes || groups.iter().map(Vec::len).sum::<usize>() > 2 * max_nodes {
        return Err("has a partition with too many nodes".to_owned());
    }
    Ok(())
}
