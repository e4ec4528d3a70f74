//! Node summaries, message labels and observables.

use std::fmt;

use faultline_model::prelude::*;

use super::history::{JobStats, TaskHistory};
use super::properties::{check_matches_sequential, coordinator_and_files, sequential_counts};
use super::worker::Activity;
use super::{
    BACK_UP, BARRIER, COORDINATOR, Coordinator, DEADLINE, FILE_SYSTEM, FileSystem, GROUP, Global, Knobs, MAP,
    MapReduce, Msg, Pair, Partition, RE_EXECUTE, REDUCE, Split, Task, Worker, schedule, word_count, words,
};
use crate::task_failures::JobFailure;

/// The most cards in a cell that fit on a phone.
const MAX_CARDS: usize = 4;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    pub(super) job: JobStats,
    pub(super) tasks: TaskHistory,
}

impl ProtocolDisplay for MapReduce {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        match self {
            MapReduce::Coordinator(coordinator) => display.job.update(coordinator, step),
            MapReduce::Worker(worker) => display.tasks.update(worker, step),
            MapReduce::FileSystem(_) => {}
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            MapReduce::Coordinator(coordinator) => coordinator_summary(coordinator, knobs),
            MapReduce::Worker(worker) => worker_summary(worker, display, knobs),
            MapReduce::FileSystem(file_system) => file_system_summary(file_system, knobs),
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        if let Err(wrong) = check_matches_sequential(global) {
            return Some(SystemVerdict::new(
                Tone::Bad,
                tr!("Wrong result: {reason}", reason = wrong.reason),
                &wrong.nodes,
            ));
        }
        let (coordinator, knobs) = (coordinator_and_files(global).0, global.params);
        let (maps, reduces) = coordinator.completed_counts();
        let is_stopped = |id| !conditions.is_running(id);
        let holds_up = |id, worker: &Worker| {
            coordinator.in_progress.values().any(|it| it.workers.contains(&id))
                && (is_stopped(id) || is_slow(worker, global.display(id), knobs))
        };
        let mut nodes = vec![];
        let (tone, text) = if let Some(failure) = &coordinator.failure {
            (Tone::Bad, failure.describe())
        } else if coordinator.is_finished() {
            (Tone::Good, tr!("The job is done, and every count is right").to_owned())
        } else if is_stopped(COORDINATOR)
            || is_stopped(FILE_SYSTEM)
            || workers(global).all(|it| is_stopped(it.0))
        {
            (Tone::Bad, tr!("The job can’t finish until a machine comes back").to_owned())
        } else if let Some((id, ..)) = workers(global).find(|&(id, worker, _)| holds_up(id, worker)) {
            nodes.push(id);
            (Tone::Warn, tr!("{worker} is holding up a task", worker = global.name(id)))
        } else if coordinator.has_unfinished_maps() {
            (Tone::Neutral, tr!("Map tasks done: {maps} of {total}", total = knobs.split_count()))
        } else {
            (Tone::Neutral, tr!("Reduce tasks done: {reduces} of {total}", total = knobs.reduce_tasks))
        };
        Some(SystemVerdict::new(tone, text, &nodes))
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        let reduce = |partition: &Partition| Task::Reduce(*partition);
        match msg {
            Msg::Map(split, line) => {
                MessageLabel::new("Map", format!("{}, {}", Task::Map(*split), abbreviate(line)), Hue::Blue)
            }
            Msg::Reduce(partition, _) => MessageLabel::new("Reduce", reduce(partition), Hue::Violet),
            Msg::Done(task, _) => MessageLabel::new("Done", task, Hue::Green).reply(),
            Msg::Fetch(partition, _) => MessageLabel::new(msg!("Fetch"), reduce(partition), Hue::Teal),
            Msg::Pairs(.., pairs) => MessageLabel::new(msg!("Pairs"), format_pairs(pairs), Hue::Teal).reply(),
            Msg::FetchFailed(partition, _) | Msg::CommitFailed(partition) => {
                MessageLabel::new("Failed", reduce(partition), Hue::Red).reply()
            }
            Msg::Write(_, counts) => MessageLabel::new("Write", format_pairs(counts), Hue::Amber),
            Msg::Rename(partition) => MessageLabel::new("Rename", reduce(partition), Hue::Amber),
            Msg::Append(_, counts) => MessageLabel::new("Append", format_pairs(counts), Hue::Amber),
            Msg::Written(_) | Msg::Committed(_) => MessageLabel::new("OK", "", Hue::Amber).reply(),
            Msg::Ping(_) => MessageLabel::new("ping", "", Hue::Gray).pulse(),
            Msg::Pong { .. } => MessageLabel::new("pong", "", Hue::Gray).reply().pulse(),
            Msg::Register => MessageLabel::new(msg!("Register"), "", Hue::Gray),
        }
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        match kind {
            FigureKind::Lanes => schedule::lanes(global).map(Figure::Lanes),
            FigureKind::Logs => Some(Figure::Logs(words::figure(global))),
            _ => None,
        }
    }

    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let (coordinator, file_system) = coordinator_and_files(global);
        let (stats, (maps, reduces)) = (global.display(COORDINATOR).job, coordinator.completed_counts());
        let now = (global.clock)(COORDINATOR).monotonic(global.now);
        let elapsed = |end: Option<Time>| end.unwrap_or(now).since(stats.started).0;
        let (counts, expected) = (file_system.totals(), sequential_counts(global.params));
        let status = match coordinator.failure {
            Some(_) => "failed",
            None if coordinator.is_finished() => "done",
            None => "running",
        };
        let mut observables = vec![
            Observable::new("job.status", status),
            Observable::new("job.ms", elapsed(stats.finished) / 1_000),
            Observable::new("maps.seconds", elapsed(stats.maps_finished) / 1_000_000),
            Observable::new("job.backups", stats.backups),
            Observable::new("maps.completed", maps),
            Observable::new("maps.stored", stored_splits(global).len()),
            Observable::new("maps.pending", u64::from(global.params.split_count()) - maps),
            Observable::new("maps.lost", stats.lost_maps),
            Observable::new("reduces.completed", reduces),
            Observable::new("words.counted", counts.values().sum::<u32>()),
        ];
        for (word, expected) in &expected {
            observables.push(Observable::new(format!("count.{word}"), counts.get(word).unwrap_or(&0)));
            observables.push(Observable::new(format!("expected.{word}"), expected));
        }
        observables
    }
}

impl Task {
    pub(super) fn hue(self) -> Hue {
        if self.is_map() { Hue::Blue } else { Hue::Violet }
    }

    fn card(self) -> Card {
        Card::new(self).hue(self.hue())
    }
}

/// Returns a row of cards, with a count in place of those that don't fit.
fn short_row(label: &str, cards: impl Iterator<Item = Card>) -> Cell {
    let mut cards: Vec<Card> = cards.collect();
    if cards.len() > MAX_CARDS {
        let hidden = cards.split_off(MAX_CARDS - 1).len();
        cards.push(Card::new(format!("+{hidden}")).hue(Hue::Gray));
    }
    Cell::row(label, cards)
}

/// Returns the color of a word's partition.
pub(super) fn word_hue(word: &str, knobs: &Knobs) -> Hue {
    const HUES: [Hue; 4] = [Hue::Teal, Hue::Violet, Hue::Amber, Hue::Pink];
    HUES[(word_count::partition(word, knobs.partition_count()) as usize - 1) % HUES.len()]
}

/// Returns a card for a word and its values.
fn word_card(word: &str, values: impl fmt::Display, knobs: &Knobs) -> Card {
    Card::new(format!("{word}: {values}")).hue(word_hue(word, knobs)).solid(true)
}

/// Abbreviates a line of the input for a message label, such as "It was…".
fn abbreviate(line: &str) -> String {
    line.match_indices(' ').nth(1).map_or_else(|| line.to_owned(), |(end, _)| format!("{}…", &line[..end]))
}

/// Abbreviates pairs for a message label, such as "cat: 1, the: 1…".
fn format_pairs(pairs: &[Pair]) -> String {
    let shown: Vec<String> = pairs.iter().take(2).map(|(word, count)| format!("{word}: {count}")).collect();
    shown.join(", ") + if pairs.len() > shown.len() { "…" } else { "" }
}

/// Returns each worker's ID and state, and whether it's up.
pub(super) fn workers<'a>(global: &Global<'a>) -> impl Iterator<Item = (NodeId, &'a Worker, bool)> {
    global.cast.of_role("worker").filter_map(|node| match (global.node)(node) {
        (MapReduce::Worker(worker), is_up) => Some((node, worker, is_up)),
        _ => None,
    })
}

/// Returns the splits whose map output is on some worker's disk, whether or not the coordinator knows yet.
fn stored_splits(global: &Global<'_>) -> SortedSet<Split> {
    workers(global).flat_map(|(_, worker, _)| worker.intermediate.keys().copied()).collect()
}

fn coordinator_summary(coordinator: &Coordinator, knobs: &Knobs) -> NodeSummary {
    let (maps, reduces) = coordinator.completed_counts();
    let failed = coordinator.workers.iter().filter(|(_, status)| status.failed).map(|(&worker, _)| worker);
    let (role, hue) = match (coordinator.is_finished(), coordinator.has_unfinished_maps()) {
        _ if coordinator.failure.is_some() => (msg!("failed"), Hue::Red),
        (true, _) => (msg!("done"), Hue::Green),
        (false, true) => (msg!("map phase"), Hue::Amber),
        (false, false) => (msg!("reduce phase"), Hue::Amber),
    };
    let summary = NodeSummary::new(role, Body::Monitor, hue).suspects(failed.collect());
    summary.cells(coordinator.failure.as_ref().map(JobFailure::cell)).cells([
        Cell::level(msg!("maps"), maps, knobs.split_count().into()),
        Cell::level(msg!("reduces"), reduces, knobs.reduce_tasks),
    ])
}

/// Lists the map output on the local disk.
fn pairs_cell(worker: &Worker, knobs: &Knobs) -> Option<Cell> {
    let cards = worker.intermediate.values().flatten().map(|(word, count)| word_card(word, count, knobs));
    (!worker.intermediate.is_empty()).then(|| short_row(msg!("pairs"), cards))
}

/// Lists the values that a reduce task has collected for each word, or their sums once it has added them.
fn sums_cell(worker: &Worker, knobs: &Knobs) -> Option<Cell> {
    let group_card = |(word, values): (&Symbol, &Vec<u32>)| match &values[..] {
        [first, _, _, _, ..] => word_card(word, format!("{first}×{}", values.len()), knobs),
        _ => word_card(word, values.iter().map(u32::to_string).collect::<Vec<_>>().join("+"), knobs),
    };
    let cards: Vec<Card> = match &worker.activity {
        Activity::Idle | Activity::Mapping { .. } => vec![],
        Activity::Shuffling { groups, .. } | Activity::Reducing { groups, .. } => {
            groups.iter().map(group_card).collect()
        }
        Activity::Committing { counts, .. } => {
            counts.iter().map(|(word, count)| word_card(word, count, knobs)).collect()
        }
    };
    (!cards.is_empty()).then(|| short_row(msg!("sums"), cards.into_iter()))
}

fn is_slow(worker: &Worker, display: &DisplayState, knobs: &Knobs) -> bool {
    // A reducer that is still shuffling may only be waiting for a mapper.
    !matches!(worker.activity, Activity::Shuffling { .. })
        && worker.task().is_some_and(|task| display.tasks.running_time() > knobs.slow_time(task))
}

fn worker_summary(worker: &Worker, display: &DisplayState, knobs: &Knobs) -> NodeSummary {
    let (role, mood) = match &worker.activity {
        Activity::Idle => (msg!("idle"), Mood::Fine),
        Activity::Mapping { .. } => (msg!("mapping"), Mood::Busy),
        Activity::Shuffling { retried, .. } => {
            (msg!("shuffling"), if *retried { Mood::Worried } else { Mood::Busy })
        }
        Activity::Reducing { .. } => (msg!("reducing"), Mood::Busy),
        Activity::Committing { .. } => (msg!("committing"), Mood::Busy),
    };
    let mood = if is_slow(worker, display, knobs) { Mood::Overloaded } else { mood };
    let stored = worker.intermediate.keys().map(|&split| Task::Map(split).card().solid(true));
    NodeSummary::new(role, Body::Worker, worker.task().map_or(Hue::Gray, Task::hue))
        .mood(mood)
        .cells([Cell::row(msg!("task"), worker.task().map(Task::card))])
        .cells(sums_cell(worker, knobs))
        .cells(pairs_cell(worker, knobs))
        .cells([short_row(msg!("disk"), stored)])
}

fn file_system_summary(file_system: &FileSystem, knobs: &Knobs) -> NodeSummary {
    let mut records: Vec<Pair> = file_system.records().cloned().collect();
    faultline_model::sort_by(&mut records, |a, b| (b.1, &a.0).cmp(&(a.1, &b.0)));
    let cards = records.iter().map(|(word, count)| word_card(word, count, knobs));
    NodeSummary::new(msg!("storage"), Body::Disk, Hue::Teal).cells([
        short_row(msg!("output"), cards),
        Cell::level(msg!("files"), file_system.files.len() as u64, knobs.reduce_tasks),
    ])
}

fn reason(node: &MapReduce, _: &DisplayState, step: &Transition<'_, MapReduce>) -> Option<Reason> {
    match node {
        MapReduce::Coordinator(coordinator) => {
            let (done, total) = (coordinator.completed_counts().0, step.cx.params().split_count());
            let text = match step.rule? {
                BARRIER => tr!("Wait: {done} of {total} are mapped"),
                DEADLINE if coordinator.is_past_deadline => tr!("Reduce! {done} of {total} are mapped"),
                RE_EXECUTE => tr!("Pairs are lost. Map again!").to_owned(),
                BACK_UP => tr!("A task is slow, so I back it up").to_owned(),
                _ => return None,
            };
            Some(Reason::new(text))
        }
        MapReduce::Worker(worker) => Some(Reason::new(match (step.rule?, &worker.activity) {
            (MAP, Activity::Mapping { line, .. }) => tr!("I map “{line}”", line = abbreviate(line)),
            (GROUP, Activity::Shuffling { pending, .. }) => {
                tr!("Waiting for {count} more", count = pending.len())
            }
            (REDUCE, Activity::Reducing { groups, .. }) => {
                let (word, values) = groups.iter().find(|(_, values)| values.len() == 2)?;
                format!("{word}: {} + {} = {}", values[0], values[1], word_count::reduce(values))
            }
            _ => return None,
        })),
        MapReduce::FileSystem(_) => None,
    }
}
