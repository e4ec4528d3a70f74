//! The driver, which tracks the location of each partition and schedules tasks from the lineage (§5.1).

use faultline_model::prelude::*;

use super::rdd::{Action, Output, Partition, Rdd};
use super::stats::PASS_MILLIS;
use super::{
    ALIVE, CHECKPOINTED, Ctx, DEDUPLICATE, EXCLUDE, FAIL_JOB, FINISH_PASS, IGNORE, MONITOR, Msg, Op, RECORD,
    REFUSE, RESUBMIT, STORAGE, SUBMIT, Source, Task, Timer, WORKER_LOST,
};
use crate::display_only::DisplayOnly;
use crate::task_failures::{Cause, JobFailure, MAX_ROUNDS_WITHOUT_WORKERS, TaskFailures};

/// The number of checks without a message after which a worker is pinged.
const PING_AFTER: u8 = 2;
/// The number of checks without a message after which a worker is lost.
const LOST_AFTER: u8 = 3;

/// The driver's record of a worker.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct WorkerStatus {
    pub task: Option<Task>,
    /// The number of checks since the worker last sent a message or was given a task.
    pub silence: u8,
}

impl WorkerStatus {
    pub fn is_lost(&self) -> bool {
        self.silence >= LOST_AFTER
    }

    fn is_idle(&self) -> bool {
        self.task.is_none() && !self.is_lost()
    }
}

fn live(workers: &SortedMap<NodeId, WorkerStatus>) -> impl Iterator<Item = NodeId> + Clone {
    workers.iter().filter(|(_, status)| !status.is_lost()).map(|(&worker, _)| worker)
}

/// A sequence of passes over the final RDD.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Job {
    /// The request to answer, or `None` for the job that runs at startup.
    pub op: Option<OpId>,
    pub passes: u32,
    /// The current pass.
    pub action: Action,
    /// The partitions that have no result in this pass yet.
    pub unfinished: SortedSet<Partition>,
    /// The merged results of the other partitions.
    pub output: Output,
}

/// The node that runs the user's program and the scheduler.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Driver {
    pub job: Option<Job>,
    /// The action and result of the latest completed pass.
    pub last_pass: Option<(Action, Output)>,
    /// The worker that holds each partition: in its cache for the final RDD, otherwise in a shuffle file.
    pub locations: SortedMap<Partition, NodeId>,
    pub checkpointed: SortedSet<Partition>,
    pub workers: SortedMap<NodeId, WorkerStatus>,
    pub failures: TaskFailures<Partition>,
    /// The reason that the latest job failed, if it did.
    pub failure: Option<JobFailure<Partition>>,
    /// The start of the current pass, for the chart of pass times.
    #[serde(skip)]
    pass_started: DisplayOnly<Time>,
}

impl Driver {
    pub(super) fn boot(cx: &mut Ctx<'_>) -> Driver {
        let workers = cx.cast().of_role("worker").map(|worker| (worker, WorkerStatus::default())).collect();
        let mut driver = Driver { workers, ..Driver::default() };
        if cx.params().passes > 0 {
            driver.submit(None, &Op::KMeans(cx.params().passes as u32), cx);
        }
        driver
    }

    /// Starts a job, unless one is running. Actions block the user's program, so jobs never overlap.
    pub(super) fn submit(&mut self, id: Option<OpId>, op: &Op, cx: &mut Ctx<'_>) {
        if let (Some(id), Some(_)) = (id, &self.job) {
            cx.because(REFUSE);
            return cx.reply(id, Response::Refused);
        }
        let (action, passes) = match *op {
            Op::Collect => (Action::Collect, 1),
            Op::KMeans(passes) => (Action::FIRST_K_MEANS, passes),
        };
        cx.because(SUBMIT);
        cx.set_timer(Timer::Heartbeat, cx.params().heartbeat);
        self.failure = None;
        self.wait_for_workers(cx);
        self.start_pass(id, passes, action, cx);
        self.schedule(cx);
    }

    /// Limits the wait for a worker, if none is alive.
    fn wait_for_workers(&self, cx: &mut Ctx<'_>) {
        if live(&self.workers).next().is_none() {
            cx.set_timer(Timer::GiveUp, cx.params().heartbeat.times(MAX_ROUNDS_WITHOUT_WORKERS));
        }
    }

    pub(super) fn on_give_up(&mut self, cx: &mut Ctx<'_>) {
        cx.because(IGNORE);
        if live(&self.workers).next().is_none() {
            self.fail(JobFailure::NoWorkers, cx);
        }
    }

    fn fail(&mut self, failure: JobFailure<Partition>, cx: &mut Ctx<'_>) {
        let Some(job) = self.job.take() else { return };
        cx.because(FAIL_JOB);
        self.failure = Some(failure);
        self.end_job(job.op, Response::Refused, cx);
    }

    fn end_job(&mut self, op: Option<OpId>, result: Response<Symbol>, cx: &mut Ctx<'_>) {
        cx.cancel_timer(Timer::Heartbeat);
        cx.cancel_timer(Timer::GiveUp);
        self.failures = TaskFailures::default();
        if let Some(op) = op {
            cx.reply(op, result);
        }
    }

    /// Fails the job if this was the last attempt at `partition`.
    fn on_attempt_failed(&mut self, partition: Partition, worker: NodeId, cause: Cause, cx: &mut Ctx<'_>) {
        if self.job.is_some() && self.failures.record(partition, worker) >= cx.params().max_attempts {
            self.fail(JobFailure::Task(partition, cause), cx);
        }
    }

    /// Forgets the data that `worker` couldn't fetch, and any that is on a worker that this excludes.
    fn on_fetch_failed(&mut self, worker: NodeId, task: &Task, hosts: &[NodeId], cx: &mut Ctx<'_>) {
        cx.because(RESUBMIT);
        let excluded_before = self.failures.excluded.len();
        let mut is_informative = false;
        if self.job.is_some() {
            let live_workers = Vec::from_iter(live(&self.workers));
            is_informative = self.failures.record_fetch(worker, hosts, &live_workers);
        }
        if self.failures.excluded.len() > excluded_before {
            cx.because(EXCLUDE);
        }
        self.locations.retain(|_, host| !hosts.contains(host) && !self.failures.excluded.contains(host));
        if let (Source::Storage(rdd), [STORAGE]) = (&task.source, hosts) {
            self.checkpointed.remove(&rdd.partition(task.partition.index));
        }
        // Only a failure that teaches the scheduler nothing uses up one of the task's attempts.
        if !is_informative {
            self.on_attempt_failed(task.partition, worker, Cause::Input, cx);
        }
    }

    fn start_pass(&mut self, op: Option<OpId>, passes: u32, action: Action, cx: &Ctx<'_>) {
        let unfinished = Rdd::FINAL.partitions(cx.params()).collect();
        self.job = Some(Job { op, passes, action, unfinished, output: action.run(&[]) });
        self.pass_started.0 = cx.monotonic_time();
    }

    pub(super) fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Done { task, output, is_cached, .. } => {
                cx.because(RECORD);
                let is_kept = is_cached || task.action.is_none();
                self.release(from, &task);
                self.failures.record_success(task.partition);
                if is_kept && !self.failures.excluded.contains(&from) {
                    self.locations.insert(task.partition, from);
                }
                if let Some(output) = output {
                    self.on_result(&task, output, cx);
                }
            }
            Msg::FetchFailed(task, hosts) if self.release(from, &task) => {
                self.on_fetch_failed(from, &task, &hosts, cx)
            }
            Msg::Checkpointed(partition) => {
                cx.because(CHECKPOINTED);
                self.checkpointed.insert(partition);
            }
            Msg::Pong { running, held } => return self.on_pong(from, running, held, cx),
            _ => cx.because(IGNORE),
        }
        self.schedule(cx);
    }

    /// Notes that `worker` is alive and has ended `task`. Returns `true` if that was its assigned task.
    fn release(&mut self, worker: NodeId, task: &Task) -> bool {
        let status = self.workers.entry(worker).or_default();
        status.silence = 0;
        status.task.take_if(|assigned| assigned == task).is_some()
    }

    /// Merges a partition's result into the current pass, and completes the pass if it was the last one.
    fn on_result(&mut self, task: &Task, output: Output, cx: &mut Ctx<'_>) {
        let Some(job) = self.job.as_mut().filter(|job| Some(job.action) == task.action) else {
            return cx.because(IGNORE);
        };
        // A worker that was wrongly declared lost can finish a task that has also run elsewhere.
        if !job.unfinished.remove(&task.partition) && cx.params().deduplicate {
            return cx.because(DEDUPLICATE);
        }
        job.output.merge(output);
        let Some(Job { op, passes, action, output, .. }) = self.job.take_if(|job| job.unfinished.is_empty())
        else {
            return;
        };
        cx.because(FINISH_PASS);
        let elapsed = cx.monotonic_time().since(self.pass_started.0);
        cx.measure(PASS_MILLIS, (elapsed.0 / 1_000) as i64);
        if action.pass() < passes {
            self.start_pass(op, passes, action.next(&output), cx);
        } else {
            let result = match (action.next(&output), &output) {
                (Action::KMeans { centers: [low, high], .. }, _) => format!("centers {low} {high}"),
                (Action::Collect, Output::Rows(rows)) => format!("{} rows", rows.len()),
                (Action::Collect, Output::Clusters(_)) => unreachable!("collect returns rows"),
            };
            self.end_job(op, Response::Done(result.into()), cx);
        }
        self.last_pass = Some((action, output));
    }

    /// Replaces the record of a worker with its own report. This recovers from lost messages, restarts and
    /// false suspicions.
    fn on_pong(
        &mut self,
        worker: NodeId,
        running: Option<Partition>,
        held: Vec<Partition>,
        cx: &mut Ctx<'_>,
    ) {
        cx.because(ALIVE);
        self.locations.retain(|_, host| *host != worker);
        for partition in held.into_iter().filter(|_| !self.failures.excluded.contains(&worker)) {
            self.locations.entry(partition).or_insert(worker);
        }
        let status = self.workers.entry(worker).or_default();
        let was_idle = status.is_idle();
        // The report says nothing about a task that was launched after the ping, which resets the silence.
        let is_current = std::mem::take(&mut status.silence) >= PING_AFTER;
        let dropped = status.task.take_if(|task| is_current && Some(task.partition) != running);
        let is_idle = status.is_idle();
        // A shuffle file that the worker holds is as good as the report that was lost.
        if let Some(task) =
            dropped.filter(|task| task.action.is_some() || !self.locations.contains_key(&task.partition))
        {
            self.on_attempt_failed(task.partition, worker, Cause::Lost, cx);
        }
        if is_idle && !was_idle {
            self.schedule(cx);
        }
    }

    /// Declares silent workers lost and reschedules their work. Lost workers are still pinged, so they can rejoin.
    pub(super) fn on_heartbeat(&mut self, cx: &mut Ctx<'_>) {
        cx.because(MONITOR);
        let (had_workers, mut lost_tasks) = (live(&self.workers).next().is_some(), vec![]);
        for (worker, status) in self.workers.iter_mut().filter(|(_, status)| !status.is_lost()) {
            status.silence += 1;
            if status.is_lost() {
                cx.because(WORKER_LOST);
                lost_tasks.extend(status.task.take().map(|task| (task.partition, *worker)));
                self.locations.retain(|_, host| host != worker);
            }
        }
        for (partition, worker) in lost_tasks {
            self.on_attempt_failed(partition, worker, Cause::Lost, cx);
        }
        if self.job.is_none() {
            return;
        }
        if had_workers {
            self.wait_for_workers(cx);
        }
        self.schedule(cx);
        for (&worker, _) in self.workers.iter().filter(|(_, status)| status.silence >= PING_AFTER) {
            cx.send(worker, Msg::Ping);
        }
        cx.set_timer(Timer::Heartbeat, cx.params().heartbeat);
    }

    /// Launches tasks for the partitions that the current pass lacks. If a stage can't run because shuffle
    /// files are missing, continues with just those partitions of the stage before it.
    fn schedule(&mut self, cx: &mut Ctx<'_>) {
        let Some(job) = &self.job else { return };
        let knobs = cx.params();
        self.failures.readmit_if_needed(live(&self.workers));
        let mut wanted: Vec<Partition> = job.unfinished.iter().copied().collect();
        let mut action = Some(job.action);
        while let Some(first) = wanted.first() {
            let start = knobs.lineage.stage_start(first.rdd);
            let parents =
                || (start != Rdd::INPUT).then(|| start.parent().partitions(knobs)).into_iter().flatten();
            let stage_input = if start == Rdd::INPUT {
                Some(Source::Storage(Rdd::INPUT))
            } else {
                let hosts: Option<Vec<NodeId>> =
                    parents().map(|parent| self.locations.get(&parent).copied()).collect();
                hosts.map(|hosts| Source::Shuffle(start, hosts))
            };
            let checkpoint = knobs.checkpoint.rdd().filter(|rdd| (start..=first.rdd).contains(rdd));
            let has_all_inputs = self.launch_stage(&wanted, action, checkpoint, stage_input.as_ref(), cx);
            if has_all_inputs {
                return;
            }
            wanted = parents().filter(|parent| !self.locations.contains_key(parent)).collect();
            action = None;
        }
    }

    /// Gives idle workers a task for each `wanted` partition that isn't running yet. A task starts from the
    /// cache, the stage's `checkpoint` or `stage_input`, in order of preference.
    ///
    /// Returns `true` if each of those partitions has such an input, even if no task could be launched.
    fn launch_stage(
        &mut self,
        wanted: &[Partition],
        action: Option<Action>,
        checkpoint: Option<Rdd>,
        stage_input: Option<&Source>,
        cx: &mut Ctx<'_>,
    ) -> bool {
        let tasks = self.workers.values().filter_map(|status| status.task.as_ref());
        let running: SortedSet<Partition> = tasks.map(|task| task.partition).collect();
        let live: Vec<NodeId> = live(&self.workers).collect();
        let may_run = |partition, worker| self.failures.may_run(partition, worker, live.iter().copied());
        let mut launch = |worker: NodeId, status: &mut WorkerStatus, partition: Partition, source: Source| {
            let task = Task { partition, source, action };
            cx.send(worker, Msg::Launch(task.clone()));
            *status = WorkerStatus { task: Some(task), silence: 0 };
        };
        // A cached partition waits for its own worker, and has priority there.
        let mut uncached = vec![];
        for &partition in wanted.iter().filter(|&partition| !running.contains(partition)) {
            let Some(&host) = self.locations.get(&partition).filter(|&&host| may_run(partition, host)) else {
                uncached.push(partition);
                continue;
            };
            if let Some(status) = self.workers.get_mut(&host).filter(|status| status.is_idle()) {
                launch(host, status, partition, Source::Cache);
            }
        }
        let mut idle: Vec<_> = self.workers.iter_mut().filter(|(_, status)| status.is_idle()).collect();
        let mut has_inputs = true;
        for partition in uncached {
            let stored = checkpoint.filter(|rdd| self.checkpointed.contains(&rdd.partition(partition.index)));
            let stored = stored.map(Source::Storage);
            let Some(source) = stored.as_ref().or(stage_input) else {
                has_inputs = false;
                continue;
            };
            if let Some(index) = idle.iter().position(|(worker, _)| may_run(partition, **worker)) {
                let (&worker, status) = idle.remove(index);
                launch(worker, status, partition, source.clone());
            }
        }
        has_inputs
    }
}
