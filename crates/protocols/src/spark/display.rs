//! Node summaries, message labels and observables.

use faultline_model::prelude::*;

use super::properties::{check_correct_result, driver};
use super::rdd::{self, Action, Checkpoint, Lineage, Output, Partition, Rdd, Row};
use super::stats::Stats;
use super::{
    DEAL_UNSORTED, DRIVER, Driver, IGNORE, Knobs, Msg, READ_STORAGE, SERVE, SORT, STORAGE, Source, Spark,
    Storage, Task, Timer, Worker, figures,
};
use crate::task_failures::JobFailure;

/// The number of rows or partitions that are listed before the rest are abbreviated.
const MAX_LISTED: usize = 4;

/// The number of tasks that a worker remembers for display.
const MAX_ACTIVITIES: usize = 20;

/// A task that has its input, and the time that it took from then on, on the worker's clock.
#[derive(Clone, Debug)]
pub struct Activity {
    pub task: Task,
    pub input: Vec<Row>,
    pub start: Time,
    /// The time at which the task finished, if it has.
    pub end: Option<Time>,
}

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    pub(super) stats: Stats,
    /// The number of partitions that storage has served since it booted.
    reads: u64,
    /// A worker's latest tasks, oldest first.
    pub(super) activities: Vec<Activity>,
}

impl ProtocolDisplay for Spark {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        match self {
            Spark::Driver(driver) => display.stats.update(driver, step),
            Spark::Storage(_) if step.rule == Some(SERVE) => display.reads += 1,
            Spark::Worker(worker) if step.rule != Some(IGNORE) => {
                let activities = &mut display.activities;
                if let Trigger::Timer(Timer::Compute) | Trigger::Message(_, Msg::Launch(_)) = step.trigger
                    && let Some(last) = activities.last_mut()
                {
                    last.end.get_or_insert(step.now);
                }
                if let Some(attempt) = &worker.attempt
                    && step.timers_set().any(|timer| *timer == Timer::Compute)
                {
                    let (task, input) = (attempt.task.clone(), attempt.rows.clone());
                    push_bounded(
                        activities,
                        Activity { task, input, start: step.now, end: None },
                        MAX_ACTIVITIES,
                    );
                }
            }
            _ => {}
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            Spark::Driver(driver) => driver_summary(driver, &display.stats).cells(result_cell(driver, knobs)),
            Spark::Worker(worker) => worker_summary(worker, knobs),
            Spark::Storage(storage) => storage_summary(storage, display, knobs),
        }
    }

    fn verdict(global: &GlobalState<'_, Spark>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        if let Err(wrong) = check_correct_result(global) {
            return Some(SystemVerdict::new(
                Tone::Bad,
                tr!("Wrong result: {reason}", reason = wrong.reason),
                &wrong.nodes,
            ));
        }
        let driver = driver(global);
        let is_cached = |partition| workers(global).any(|worker| worker.cache.contains_key(partition));
        let computed = global.display(DRIVER).stats.computed.iter();
        let lost = computed
            .filter(|&(partition, it)| partition.rdd == Rdd::FINAL && it.is_kept && !is_cached(partition))
            .count();
        let (tone, text) = if !conditions.is_running(DRIVER)
            || !global.cast.of_role("worker").any(|id| conditions.is_running(id))
        {
            (Tone::Bad, tr!("The job can’t finish until a machine comes back").to_owned())
        } else if let Some(failure) = &driver.failure {
            (Tone::Bad, failure.describe())
        } else if lost > 0 {
            (
                Tone::Warn,
                trn!(
                    "{n} partition is lost, and must be rebuilt",
                    "{n} partitions are lost, and must be rebuilt",
                    lost
                ),
            )
        } else if driver.last_pass.is_none() {
            (Tone::Neutral, tr!("No pass over the data has finished yet").to_owned())
        } else {
            (Tone::Good, tr!("The latest pass returned the right result").to_owned())
        };
        Some(SystemVerdict::new(tone, text, &[]))
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Launch(task) => MessageLabel::new("Task", task.partition, hue(task.partition.rdd)),
            Msg::Done { task, .. } => MessageLabel::new("Done", task.partition, Hue::Green).reply(),
            Msg::Fetch(block) => MessageLabel::new(msg!("Fetch"), block.partition, Hue::Blue),
            Msg::Block(_, rows) => MessageLabel::new("Rows", format_rows(rows), Hue::Blue).reply(),
            Msg::NotFound(_) => MessageLabel::new(msg!("Not found"), "", Hue::Red).reply(),
            Msg::FetchFailed(task, _) => MessageLabel::new("Failed", task.partition, Hue::Red).reply(),
            Msg::Checkpoint(partition, _) => MessageLabel::new("Checkpoint", partition, Hue::Pink),
            Msg::Checkpointed(partition) => MessageLabel::new("Stored", partition, Hue::Pink).reply(),
            Msg::Ping => MessageLabel::new("Ping", "", Hue::Gray).pulse(),
            Msg::Pong { .. } => MessageLabel::new("Pong", "", Hue::Gray).reply().pulse(),
        }
    }

    fn figure(global: &GlobalState<'_, Spark>, kind: FigureKind) -> Option<Figure> {
        match kind {
            FigureKind::Graph => Some(Figure::Graph(figures::lineage(global))),
            FigureKind::Lanes => Some(Figure::Lanes(figures::lanes(global))),
            _ => None,
        }
    }

    fn observables(global: &GlobalState<'_, Spark>) -> Vec<Observable> {
        let driver = driver(global);
        let stats = &global.display(DRIVER).stats;
        let millis = || stats.pass_millis.iter().copied();
        let (rows, expected) = match collected(driver) {
            Some(rows) => (rows, rdd::run_sequentially(global.params)),
            None => (&[][..], vec![]),
        };
        let repeats = || {
            let computed = stats.computed.iter().filter(|(partition, _)| partition.rdd == Rdd::FINAL);
            computed.map(|(_, computed)| computed.times - 1)
        };
        let (duplicated, missing) = (rdd::difference(rows, &expected), rdd::difference(&expected, rows));
        let attempts = workers(global).filter_map(|worker| worker.attempt.as_ref());
        let restoring =
            attempts.filter(|it| matches!(it.task.source, Source::Storage(rdd) if rdd != Rdd::INPUT));
        let status = match (&driver.job, driver.failure) {
            (Some(_), _) => "running",
            (None, Some(_)) => "failed",
            (None, None) => "done",
        };
        vec![
            Observable::new("job.status", status),
            Observable::new("job.passes", stats.pass_millis.len()),
            Observable::new("job.ms", millis().sum::<u64>()),
            Observable::new("job.seconds", (millis().sum::<u64>() + 500) / 1_000),
            Observable::new("job.last-pass-ms", millis().next_back().unwrap_or(0)),
            Observable::new("job.recomputed", stats.recomputed),
            Observable::new("job.computed", stats.computed.len()),
            Observable::new("recovery.partitions", repeats().filter(|&repeats| repeats > 0).count()),
            Observable::new("recovery.most-repeats", repeats().max().unwrap_or(0)),
            Observable::new("recovery.shuffle-reads", stats.recovery_shuffle_reads),
            Observable::new("recovery.from-checkpoint", restoring.count()),
            Observable::new("shuffle.reads", stats.shuffle_reads),
            Observable::new("workers.lost", lost_workers(driver).len()),
            Observable::new("storage.reads", global.display(STORAGE).reads),
            Observable::new("result.centers", centers(driver).map_or_else(|| "none".to_owned(), join)),
            Observable::new("result.duplicated", duplicated.len()),
            Observable::new("result.missing", missing.len()),
            Observable::new("result.duplicated-rows", format_rows(&duplicated)),
            Observable::new("result.missing-rows", format_rows(&missing)),
        ]
    }
}

/// Returns the workers that are up.
fn workers<'a>(global: &GlobalState<'a, Spark>) -> impl Iterator<Item = &'a Worker> {
    global
        .live_nodes()
        .filter_map(|(_, node)| if let Spark::Worker(worker) = node { Some(worker) } else { None })
}

/// Returns the color of a cached partition or a shuffle file.
fn hue(rdd: Rdd) -> Hue {
    if rdd == Rdd::FINAL { Hue::Blue } else { Hue::Violet }
}

fn join(items: impl IntoIterator<Item = impl ToString>) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(" ")
}

/// Lists the first few rows, such as "11 12 13 14…".
pub(super) fn format_rows(rows: &[Row]) -> String {
    match rows.len() {
        0 => tr!("none").to_owned(),
        1..=MAX_LISTED => join(rows),
        _ => format!("{}…", join(&rows[..MAX_LISTED])),
    }
}

/// Returns `true` if the job has so few rows that partitions are known by their rows instead of by names like "B1".
pub(super) fn is_tiny(knobs: &Knobs) -> bool {
    knobs.partitions <= 3 && knobs.rows <= 2
}

/// Returns a cell with the partitions in a worker's cache.
fn cache_cell(worker: &Worker, knobs: &Knobs) -> Cell {
    if !is_tiny(knobs) || worker.cache.is_empty() {
        return partitions_cell(msg!("cached"), worker.cache.keys());
    }
    let card = |rows: &Vec<Row>| {
        let mut rows = rows.clone();
        faultline_model::sort(&mut rows);
        Card::new(format_rows(&rows).replace(' ', ", ")).hue(hue(Rdd::FINAL)).solid(true)
    };
    Cell::row(msg!("cached"), worker.cache.iter().map(|(_, rows)| card(rows)))
}

/// Returns a cell with one card per partition, or their count if there are too many.
fn partitions_cell<'a>(label: &str, partitions: impl ExactSizeIterator<Item = &'a Partition>) -> Cell {
    match partitions.len() {
        0 => Cell::row(label, [Card::new(tr!("none"))]),
        1..=MAX_LISTED => {
            Cell::row(label, partitions.map(|held| Card::new(held).hue(hue(held.rdd)).solid(true)))
        }
        count => Cell::new(label, count),
    }
}

/// Returns the k-means centers after the latest pass, unless that pass was a `collect`.
fn centers(driver: &Driver) -> Option<[Row; 2]> {
    let (action, output) = driver.last_pass.as_ref()?;
    if let Action::KMeans { centers, .. } = action.next(output) { Some(centers) } else { None }
}

/// Returns the rows of the latest pass, if it was a `collect`.
fn collected(driver: &Driver) -> Option<&[Row]> {
    if let Some((_, Output::Rows(rows))) = &driver.last_pass { Some(rows) } else { None }
}

fn lost_workers(driver: &Driver) -> Vec<NodeId> {
    driver.workers.iter().filter(|(_, status)| status.is_lost()).map(|(&worker, _)| worker).collect()
}

fn driver_summary(driver: &Driver, stats: &Stats) -> NodeSummary {
    let job = &driver.job;
    let completed = stats.pass_millis.len() as u64;
    let passes = job.as_ref().map_or(completed, |job| job.passes.into());
    let rows = collected(driver).map(|rows| Cell::new(msg!("rows"), rows.len()));
    let centers = centers(driver).map(|centers| Cell::new(msg!("centers"), join(centers)));
    NodeSummary::new("driver", Body::Laptop, Hue::Amber)
        .mood(if job.is_some() { Mood::Busy } else { Mood::Fine })
        .suspects(lost_workers(driver))
        .cells(driver.failure.as_ref().map(JobFailure::cell))
        .cell(msg!("passes"), format!("{completed}/{passes}"))
        .cell(msg!("recomputed"), stats.recomputed)
        .cells(rows.or(centers))
}

/// Lists the rows that a tiny job has returned. Duplicates are red, and missing rows are struck out.
fn result_cell(driver: &Driver, knobs: &Knobs) -> Option<Cell> {
    let rows = collected(driver).filter(|_| is_tiny(knobs))?;
    let is_repeated = |row| rows.iter().filter(|&other| other == row).count() > 1;
    let returned = rows
        .iter()
        .map(|row| Card::new(row).hue(if is_repeated(row) { Hue::Red } else { Hue::Green }).solid(true));
    let missing = rdd::difference(&rdd::run_sequentially(knobs), rows).into_iter();
    Some(Cell::row(
        msg!("result"),
        returned.chain(missing.map(|row| Card::new(row).hue(Hue::Red).struck_out(true))),
    ))
}

fn reason(node: &Spark, display: &DisplayState, step: &Transition<'_, Spark>) -> Option<Reason> {
    let Spark::Worker(worker) = node else { return None };
    let text = match step.rule? {
        READ_STORAGE => {
            let Task { partition, source, .. } = &worker.attempt.as_ref()?.task;
            if *source != Source::Storage(Rdd::INPUT) {
                return Some(Reason::new(tr!("I start from the checkpoint")).brief(tr!("checkpoint")));
            }
            let rows = format_rows(&rdd::input(partition.index, step.cx.params())).replace(' ', ", ");
            tr!("I load “{rows}”")
        }
        DEAL_UNSORTED => tr!("{row} arrived first", row = display.activities.last()?.input.first()?),
        SORT => tr!("{row} sorts first", row = display.activities.last()?.input.iter().min()?),
        _ => return None,
    };
    Some(Reason::new(text))
}

fn worker_summary(worker: &Worker, knobs: &Knobs) -> NodeSummary {
    let task = worker.attempt.as_ref().map(|attempt| attempt.task.partition);
    let has_shuffle = knobs.lineage != Lineage::Narrow;
    NodeSummary::new("worker", Body::Worker, Hue::Blue)
        .mood(if task.is_some() { Mood::Busy } else { Mood::Fine })
        .cells(knobs.cache.then(|| cache_cell(worker, knobs)))
        .cells(has_shuffle.then(|| partitions_cell(msg!("shuffle"), worker.shuffle_files.keys())))
        .cells([partitions_cell(msg!("task"), task.iter())])
}

fn storage_summary(storage: &Storage, display: &DisplayState, knobs: &Knobs) -> NodeSummary {
    let has_checkpoint = knobs.checkpoint != Checkpoint::None;
    NodeSummary::new("storage", Body::Disk, Hue::Gray)
        .cell(msg!("reads"), display.reads)
        .cells(has_checkpoint.then(|| partitions_cell(msg!("checkpoint"), storage.checkpoints.keys())))
}
