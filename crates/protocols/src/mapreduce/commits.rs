//! The graph figure of a job with one reduce task, which shows how each execution's totals reach the output.

use faultline_model::prelude::*;
use faultline_model::{Graph, GraphEdge};

use super::dataflow::lines_of;
use super::display::workers;
use super::properties::{coordinator_and_files, sequential_counts};
use super::{Global, Pair, Partition, Worker};

/// The most workers for which the graph is drawn.
const MAX_WORKERS: usize = 4;
/// The most words for which the graph is drawn.
const MAX_WORDS: usize = 2;

const PARTITION: Partition = 1;
const HUE: Hue = Hue::Teal;

const SOURCE: u16 = 0;
const OUTPUT: u16 = 1;

/// Returns one row per worker, or `None` if the job is too large or has several reduce tasks.
pub(super) fn graph(global: &Global<'_>) -> Option<Graph> {
    let (knobs, rows) = (global.params, workers(global).count());
    if knobs.partition_count() > 1 || rows > MAX_WORKERS {
        return None;
    }
    let totals: Vec<Pair> = sequential_counts(knobs).into_iter().collect();
    if totals.len() > MAX_WORDS {
        return None;
    }
    let (heading, verb) = if knobs.atomic_rename {
        (tr!("Temporary files"), tr!("rename"))
    } else {
        (tr!("Reduce task"), tr!("append"))
    };
    let mut graph =
        Graph { columns: [heading, tr!("Output file")].map(str::to_owned).to_vec(), ..Graph::default() };
    let file = coordinator_and_files(global).1.files.get(&PARTITION).map_or(&[][..], |file| file);
    for (number, (node, worker, is_up)) in (1..).zip(workers(global)) {
        let half_row = 2 * (number - 1);
        let output = match file.iter().position(|segment| segment.writer == node) {
            Some(index) => {
                let tag =
                    if knobs.atomic_rename { tr!("was temp-{number}") } else { tr!("from Worker {number}") };
                let hue = if index == 0 { HUE } else { Hue::Red };
                Some(Card::new(format_totals(&file[index].counts)).tag(tag).hue(hue).solid(true))
            }
            None => is_replaced(global, node, worker).then(|| {
                Card::new(format_totals(&totals)).tag(tr!("replaced")).hue(Hue::Gray).struck_out(true)
            }),
        };
        let source = match (&coordinator_and_files(global).1.temporary.get(&node), &output) {
            (Some((_, counts)), _) => {
                Card::new(format_totals(counts)).tag(tr!("temp-{number}")).hue(HUE).solid(true)
            }
            (None, Some(_)) if knobs.atomic_rename => {
                Card::new(tr!("renamed")).tag(tr!("temp-{number}")).hue(Hue::Gray)
            }
            _ if knobs.atomic_rename => Card::new(tr!("not yet")).tag(tr!("temp-{number}")).hue(Hue::Gray),
            _ => execution_card(worker, is_up, output.as_ref()).tag(tr!("Worker {number}")),
        };
        let from = graph.add_vertex(SOURCE, half_row, source);
        if let Some(card) = output {
            let hue = (!card.struck_out).then_some(HUE);
            let to = graph.add_vertex(OUTPUT, half_row, card);
            graph.edges.push(GraphEdge { from, to, label: verb.to_owned(), hue });
        }
    }
    if file.is_empty() {
        graph.add_vertex(OUTPUT, rows as u16 - 1, Card::new(tr!("empty")).hue(Hue::Gray));
    }
    Some(graph)
}

/// Returns `true` if another worker's rename has replaced an output file that `worker` committed.
fn is_replaced(global: &Global<'_>, node: NodeId, worker: &Worker) -> bool {
    let mut files = worker.reduced.iter().filter_map(|it| coordinator_and_files(global).1.files.get(it));
    files.any(|file| file.iter().all(|segment| segment.writer != node))
}

/// Returns a card for a worker's execution of the reduce task, given what it has appended.
fn execution_card(worker: &Worker, is_up: bool, output: Option<&Card>) -> Card {
    let lines = lines_of(worker);
    match output {
        Some(output) => Card::new(&output.text).hue(HUE).solid(true),
        None if !is_up => Card::new(tr!("lost")).hue(Hue::Gray),
        None if lines.is_empty() => Card::new(tr!("not yet")).hue(Hue::Gray),
        None => Card::new(lines.join("\n")).hue(HUE),
    }
}

fn format_totals(totals: &[Pair]) -> String {
    totals.iter().map(|(word, count)| format!("{word}: {count}")).collect::<Vec<_>>().join("\n")
}
