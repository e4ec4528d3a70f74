//! The driver's record of what has been computed, which is kept only for display.

use faultline_model::prelude::*;

use super::rdd::{Partition, Row};
use super::{Driver, Msg, REFUSE, Source, Spark, Task};

/// The chart series of the duration of each pass.
pub const PASS_MILLIS: &str = "pass time, ms";

/// The history of a partition, for display.
#[derive(Clone, Debug, Default)]
pub struct Computed {
    /// The number of times it has been computed.
    pub times: u32,
    /// The latest rows, in the order that the task produced them.
    pub rows: Vec<Row>,
    /// The original rows, if it has been recomputed.
    pub first_rows: Option<Vec<Row>>,
    /// Whether the latest task left it in a cache or a shuffle file.
    pub is_kept: bool,
}

/// Measurements for display. Durations are on the driver's monotonic clock.
#[derive(Clone, Debug, Default)]
pub struct Stats {
    /// The partitions that have been computed at least once.
    pub computed: SortedMap<Partition, Computed>,
    /// The number of times a partition was computed again.
    pub recomputed: u64,
    /// The number of shuffle files that finished tasks have read from.
    pub shuffle_reads: u64,
    /// The part of `shuffle_reads` that went into recomputing partitions.
    pub recovery_shuffle_reads: u64,
    /// The duration of each completed pass of the latest job.
    pub pass_millis: Vec<u64>,
    /// The task whose result the driver awaits from each worker.
    awaited: SortedMap<NodeId, Task>,
}

impl Stats {
    pub fn update(&mut self, driver: &Driver, step: &Transition<'_, Spark>) {
        match step.trigger {
            Trigger::Request(_) if step.rule != Some(REFUSE) => self.pass_millis.clear(),
            Trigger::Message(from, Msg::Done { task, is_cached, rows, .. })
                if self.awaited.get(from) == Some(task) =>
            {
                self.count(task, &rows.0, *is_cached || task.action.is_none());
            }
            _ => {}
        }
        self.pass_millis.extend(step.samples(PASS_MILLIS).map(i64::unsigned_abs));
        self.awaited.retain(|worker, _| driver.workers[worker].task.is_some());
        for (worker, msg) in step.sent() {
            if let Msg::Launch(task) = msg {
                self.awaited.insert(worker, task.clone());
            }
        }
    }

    fn count(&mut self, task: &Task, rows: &[Vec<Row>], is_kept: bool) {
        let recomputed_before = self.recomputed;
        for (partition, rows) in task.pipeline().zip(rows) {
            let computed = self.computed.entry(partition).or_default();
            let previous = std::mem::replace(&mut computed.rows, rows.clone());
            if computed.times > 0 {
                computed.first_rows.get_or_insert(previous);
                self.recomputed += 1;
            }
            computed.times += 1;
            computed.is_kept = is_kept && partition == task.partition;
        }
        if let Source::Shuffle(_, hosts) = &task.source {
            self.shuffle_reads += hosts.len() as u64;
            if self.recomputed > recomputed_before {
                self.recovery_shuffle_reads += hosts.len() as u64;
            }
        }
    }
}
