//! Workers, which run tasks and hold cached partitions and shuffle files.

use faultline_model::prelude::*;
use faultline_model::sort;

use super::rdd::{Partition, Rdd, Row, Transformation};
use super::{
    BlockId, Ctx, DEAL_UNSORTED, DRIVER, FETCH_FAILED, FETCH_SHUFFLE, IGNORE, Knobs, Msg, NOT_FOUND,
    READ_CACHE, READ_STORAGE, RECEIVE, REPORT, RETURN, SERVE, SKIP_MISSING, SORT, STORAGE, Source, Task,
    Timer, WRITE_SHUFFLE,
};
use crate::display_only::DisplayOnly;

/// A task in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Attempt {
    pub task: Task,
    /// The blocks that haven't arrived yet, by host.
    pub pending: SortedMap<NodeId, BlockId>,
    /// The input so far, in arrival order.
    pub rows: Vec<Row>,
}

/// A machine that runs one task at a time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Worker {
    pub attempt: Option<Attempt>,
    pub cache: SortedMap<Partition, Vec<Row>>,
    /// The rows of each parent partition of a shuffle, paired with the index of their child partition.
    pub shuffle_files: SortedMap<Partition, Vec<(u16, Row)>>,
}

/// Returns the time that a task spends reading and parsing a partition from stable storage.
pub(super) fn loading_time(task: &Task, knobs: &Knobs) -> Duration {
    knobs.read_time.times(matches!(task.source, Source::Storage(_)).into())
}

impl Worker {
    pub(super) fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        let attempt = self.attempt.as_ref();
        let is_pending =
            |block: &BlockId| attempt.is_some_and(|attempt| attempt.pending.get(&from) == Some(block));
        match msg {
            Msg::Launch(task) if attempt.is_none_or(|attempt| attempt.task != task) => self.launch(task, cx),
            Msg::Fetch(block) => match self.read_shuffle_files(&block) {
                Some(rows) => cx.send_because(SERVE, from, Msg::Block(block, rows)),
                None => cx.send_because(NOT_FOUND, from, Msg::NotFound(block)),
            },
            Msg::Block(ref block, ref rows) if is_pending(block) => {
                cx.because(RECEIVE);
                self.receive(from, rows, cx);
            }
            Msg::NotFound(ref block) if is_pending(block) => self.on_unavailable(|host| host == from, cx),
            Msg::Ping => {
                let running = attempt.map(|attempt| attempt.task.partition);
                let held = self.shuffle_files.keys().chain(self.cache.keys()).copied().collect();
                cx.send_because(REPORT, from, Msg::Pong { running, held });
            }
            _ => cx.because(IGNORE),
        }
    }

    /// Returns a child partition's share of the given shuffle files, or `None` if any of them is missing.
    fn read_shuffle_files(&self, block: &BlockId) -> Option<Vec<Row>> {
        let mut rows = vec![];
        for parent in &block.parents {
            let file = self.shuffle_files.get(parent)?;
            rows.extend(file.iter().filter(|(child, _)| *child == block.partition.index).map(|(_, row)| row));
        }
        Some(rows)
    }

    /// Starts a task by requesting its input, with one fetch per host. Local rows come first.
    fn launch(&mut self, task: Task, cx: &mut Ctx<'_>) {
        let (me, index) = (cx.me(), task.partition.index);
        let whole = |rdd: Rdd| BlockId { partition: rdd.partition(index), parents: vec![] };
        let mut pending = SortedMap::new();
        let local = match &task.source {
            Source::Cache => {
                cx.because(READ_CACHE);
                pending.insert(me, whole(task.partition.rdd));
                self.cache.get(&task.partition).cloned()
            }
            Source::Storage(rdd) => {
                cx.because(READ_STORAGE);
                pending.insert(STORAGE, whole(*rdd));
                Some(vec![])
            }
            Source::Shuffle(rdd, hosts) => {
                cx.because(FETCH_SHUFFLE);
                for (parent, &host) in rdd.parent().partitions(cx.params()).zip(hosts) {
                    pending.entry(host).or_insert_with(|| whole(*rdd)).parents.push(parent);
                }
                pending.get(&me).map_or(Some(vec![]), |block| self.read_shuffle_files(block))
            }
        };
        for (&host, block) in pending.iter().filter(|&(&host, _)| host != me) {
            cx.send(host, Msg::Fetch(block.clone()));
        }
        cx.cancel_timer(Timer::Compute);
        cx.set_timer(Timer::Fetch, cx.params().fetch_timeout);
        self.attempt = Some(Attempt { task, pending, rows: vec![] });
        match local {
            Some(rows) => self.receive(me, &rows, cx),
            None => self.on_unavailable(|host| host == me, cx),
        }
    }

    /// Adds a host's rows to the input, and starts computing once the input is complete.
    fn receive(&mut self, host: NodeId, rows: &[Row], cx: &mut Ctx<'_>) {
        let Some(attempt) = &mut self.attempt else { return };
        attempt.pending.remove(&host);
        attempt.rows.extend(rows);
        if !attempt.pending.is_empty() {
            return;
        }
        cx.cancel_timer(Timer::Fetch);
        let (knobs, task) = (cx.params(), &attempt.task);
        let duration = loading_time(task, knobs)
            + knobs.transform_time.times(task.pipeline().count() as u64)
            + knobs.action_time.times(task.action.is_some().into());
        if duration == Duration::ZERO {
            return self.finish(cx);
        }
        cx.work(duration);
        cx.set_timer(Timer::Compute, duration);
    }

    /// Fails the task because the pending hosts that `is_unavailable` selects can't supply their rows.
    pub(super) fn on_unavailable(&mut self, is_unavailable: impl Fn(NodeId) -> bool, cx: &mut Ctx<'_>) {
        let Some(attempt) = &self.attempt else { return cx.because(IGNORE) };
        let hosts: Vec<NodeId> =
            attempt.pending.keys().copied().filter(|&host| is_unavailable(host)).collect();
        if !cx.params().fail_on_missing && matches!(attempt.task.source, Source::Shuffle(..)) {
            hosts.into_iter().for_each(|host| self.receive(host, &[], cx));
            return cx.because(SKIP_MISSING);
        }
        cx.cancel_timer(Timer::Fetch);
        cx.send_because(FETCH_FAILED, DRIVER, Msg::FetchFailed(attempt.task.clone(), hosts));
        self.attempt = None;
    }

    /// Pipelines the input through the task's transformations and reports the outcome to the driver.
    pub(super) fn finish(&mut self, cx: &mut Ctx<'_>) {
        let Some(Attempt { task, mut rows, .. }) = self.attempt.take() else { return cx.because(IGNORE) };
        let (knobs, mut computed) = (cx.params(), vec![]);
        for partition in task.pipeline() {
            knobs.lineage.transformation(partition.rdd).apply(&mut rows);
            computed.push(rows.clone());
            // RDDs are immutable, so the task needn't wait for the checkpoint (§5.4).
            if knobs.checkpoint.rdd() == Some(partition.rdd) {
                cx.send(STORAGE, Msg::Checkpoint(partition, rows.clone()));
            }
        }
        let output = task.action.map(|action| action.run(&rows));
        if output.is_none() {
            self.write_shuffle_file(task.partition, rows, cx);
        } else {
            cx.because(RETURN);
            // A full cache never evicts one partition for another of the same RDD (§5.3).
            if knobs.cache && (self.cache.len() as u64) < knobs.cache_size {
                self.cache.insert(task.partition, rows);
            }
        }
        let is_cached = self.cache.contains_key(&task.partition);
        cx.send(DRIVER, Msg::Done { task, output, is_cached, rows: DisplayOnly(computed) });
    }

    /// Assigns each row to a child partition, and keeps the result for the next stage to fetch (§5.1).
    fn write_shuffle_file(&mut self, partition: Partition, mut rows: Vec<Row>, cx: &mut Ctx<'_>) {
        let knobs = cx.params();
        let shuffle = knobs.lineage.transformation(Rdd(partition.rdd.0 + 1));
        let is_round_robin = matches!(shuffle, Transformation::Repartition);
        if !is_round_robin {
            cx.because(WRITE_SHUFFLE);
        } else if knobs.sort_first {
            cx.because(SORT);
            sort(&mut rows);
        } else {
            cx.because(DEAL_UNSORTED);
        }
        // Each parent starts dealing at a different child, which balances short partitions.
        let assign = |(position, row): (u32, Row)| {
            let key = if is_round_robin { position } else { row };
            ((key % knobs.partitions as u32) as u16, row)
        };
        self.shuffle_files.insert(partition, (u32::from(partition.index)..).zip(rows).map(assign).collect());
    }
}
