//! The graph figure, which follows each word from the input to its total.

use faultline_model::prelude::*;
use faultline_model::{Graph, GraphEdge};

use super::display::{stored_splits, word_hue, workers};
use super::properties::{coordinator_and_files, sequential_counts};
use super::worker::Activity;
use super::{Global, Pair, Partition, Split, Task, Worker, word_count};

/// The most intermediate pairs for which the graph is drawn.
const MAX_PAIRS: usize = 12;

const INPUT: u16 = 0;
const MAPPED: u16 = 1;
const REDUCED: u16 = 2;

/// An intermediate pair that has a vertex.
struct DrawnPair {
    split: Split,
    word: Symbol,
    vertex: u16,
}

/// Returns the graph, or `None` if the input is too large for one.
pub(super) fn graph(global: &Global<'_>) -> Option<Graph> {
    let knobs = global.params;
    let splits = 1..=knobs.split_count();
    let all_pairs = splits.clone().flat_map(|split| word_count::map(&knobs.text.line(split)));
    let all_pairs: Vec<Pair> = all_pairs.take(MAX_PAIRS + 1).collect();
    if all_pairs.len().max(knobs.split_count() as usize) > MAX_PAIRS {
        return None;
    }
    let mut graph = Graph {
        columns: [tr!("Input"), tr!("Map"), tr!("Reduce")].map(str::to_owned).to_vec(),
        ..Graph::default()
    };
    let (mut drawn, mut rows) = (vec![], 0);
    for split in splits {
        rows += add_split(&mut graph, &mut drawn, split, rows, global);
    }
    let mut partitions: SortedMap<Partition, Vec<Symbol>> = SortedMap::new();
    for (word, _) in all_pairs {
        let words = partitions.entry(word_count::partition(&word, knobs.partition_count())).or_default();
        if !words.contains(&word) {
            words.push(word);
        }
    }
    let spacing = 2 * rows / partitions.len().max(1) as u16;
    for (index, (partition, words)) in (0..).zip(&partitions) {
        add_reducer(&mut graph, &drawn, (*partition, words), index * spacing + (spacing - 2) / 2, global);
        graph.key.push(Card::new(tr!("reducer {partition}")).hue(word_hue(&words[0], knobs)).solid(true));
    }
    add_barrier(&mut graph, &drawn, rows - 1, global);
    Some(graph)
}

/// Adds the barrier in place of the reducers while some map tasks are behind the others.
fn add_barrier(graph: &mut Graph, drawn: &[DrawnPair], half_row: u16, global: &Global<'_>) {
    let (done, total) = (stored_splits(global).len(), global.params.split_count() as usize);
    let (reported, _) = coordinator_and_files(global).0.completed_counts();
    if !global.params.barrier || reported == 0 || done == total || has_shuffle_begun(global) {
        return;
    }
    let text = format!("{}\n{}", tr!("Barrier"), tr!("{done} of {total} done"));
    let card = Card::new(text).tag(tr!("reducers wait")).hue(Hue::Slate).solid(true);
    let to = graph.add_vertex(REDUCED, half_row, card);
    graph.edges.extend(drawn.iter().map(|pair| GraphEdge { from: pair.vertex, to, ..GraphEdge::default() }));
}

/// Returns the name of the worker that has run or is running `split`'s map task, or an empty string.
fn mapper_name(split: Split, global: &Global<'_>) -> String {
    let (coordinator, task) = (coordinator_and_files(global).0, Task::Map(split));
    let mapper =
        coordinator.completed.get(&task).or_else(|| coordinator.in_progress.get(&task)?.workers.first());
    mapper.map_or_else(String::new, |&mapper| worker_name(mapper, global))
}

fn worker_name(node: NodeId, global: &Global<'_>) -> String {
    let index = workers(global).position(|(other, ..)| other == node);
    index.map_or_else(String::new, |index| tr!("Worker {number}", number = index + 1))
}

/// Returns `true` once a reduce task has started. From then on, pairs have the color of their partition.
fn has_shuffle_begun(global: &Global<'_>) -> bool {
    let mut executions = global.displays().flat_map(|display| &display.tasks.executions);
    executions.any(|execution| !execution.task.is_map())
}

/// Adds a line of the input and its pairs, starting at `first_row`. Returns the number of rows they take.
fn add_split(
    graph: &mut Graph,
    drawn: &mut Vec<DrawnPair>,
    split: Split,
    first_row: u16,
    global: &Global<'_>,
) -> u16 {
    let line = global.params.text.line(split);
    let rows = word_count::map(&line).len().max(1) as u16;
    let middle = 2 * first_row + rows - 1;
    let card = Card::new(&line).tag(mapper_name(split, global)).hue(Hue::Slate).solid(true);
    let input = graph.add_vertex(INPUT, middle, card);
    let Some(pairs) = workers(global).find_map(|(_, worker, _)| worker.intermediate.get(&split)) else {
        let to = graph.add_vertex(MAPPED, middle, Card::new(tr!("not yet")).hue(Hue::Gray));
        graph.edges.push(GraphEdge { from: input, to, ..GraphEdge::default() });
        return rows;
    };
    for (row, (word, value)) in (first_row..).zip(pairs) {
        let hue =
            if has_shuffle_begun(global) { word_hue(word, global.params) } else { Task::Map(split).hue() };
        let card = Card::new(format!("{word}: {value}")).hue(hue).solid(true);
        let vertex = graph.add_vertex(MAPPED, 2 * row, card);
        graph.edges.push(GraphEdge { from: input, to: vertex, ..GraphEdge::default() });
        drawn.push(DrawnPair { split, word: word.clone(), vertex });
    }
    rows
}

/// Adds a reducer with the values that it has collected for its words, or their totals once they're in the output.
fn add_reducer(
    graph: &mut Graph,
    drawn: &[DrawnPair],
    (partition, words): (Partition, &[Symbol]),
    half_row: u16,
    global: &Global<'_>,
) {
    let file_system = coordinator_and_files(global).1;
    let writer = file_system.files.get(&partition).and_then(|file| file.last()).map(|last| last.writer);
    let task = Task::Reduce(partition);
    let reducer = workers(global).find(|(node, worker, _)| match writer {
        Some(writer) => writer == *node,
        None => worker.task() == Some(task),
    });
    let Some((node, reducer, _)) = reducer else { return };
    let hue = word_hue(&words[0], global.params);
    let card = if writer.is_some() {
        let (totals, sequential) = (file_system.totals(), sequential_counts(global.params));
        let (mut lines, mut hue) = (vec![], hue);
        for (word, &expected) in sequential.iter().filter(|(word, _)| words.contains(word)) {
            let count = totals.get(word).copied().unwrap_or(0);
            if count == expected {
                lines.push(format!("{word}: {count}"));
            } else {
                lines.push(tr!("{word}: {count}, not {expected}"));
                hue = Hue::Red;
            }
        }
        Card::new(lines.join("\n")).hue(hue).solid(true)
    } else {
        Card::new(lines_of(reducer).join("\n")).hue(hue)
    };
    let to = graph.add_vertex(REDUCED, half_row, card.tag(worker_name(node, global)));
    let execution = global.display(node).tasks.executions.iter().rfind(|execution| execution.task == task);
    let inputs = execution.map_or(&[][..], |execution| &execution.inputs);
    for pair in drawn.iter().filter(|pair| words.contains(&pair.word) && inputs.contains(&pair.split)) {
        graph.edges.push(GraphEdge { from: pair.vertex, to, hue: Some(hue), ..GraphEdge::default() });
    }
}

/// Formats the values that a reducer holds for each word, such as "cat: 1, 1".
pub(super) fn lines_of(reducer: &Worker) -> Vec<String> {
    match &reducer.activity {
        Activity::Shuffling { groups, .. } | Activity::Reducing { groups, .. } => {
            let list = |values: &[u32]| values.iter().map(u32::to_string).collect::<Vec<_>>().join(", ");
            groups.iter().map(|(word, values)| format!("{word}: {}", list(values))).collect()
        }
        Activity::Committing { counts, .. } => {
            counts.iter().map(|(word, count)| format!("{word}: {count}")).collect()
        }
        Activity::Idle | Activity::Mapping { .. } => vec![],
    }
}
