//! The table of chunks by server, and the paper's Table 1.

use faultline_model::prelude::*;
use faultline_model::{Graph, Table, TableRow, Vertex};

use super::chunk::{INITIAL_VERSION, describe};
use super::display::block_card;
use super::properties::{
    chunkservers, is_consistent, is_up_to_date, last_mutation, master, region_state, up_to_date_replicas,
};
use super::{BLOCKS_PER_CHUNK, Chunkserver, Gfs, Handle, MASTER, Op, Replica};

type Global<'a> = GlobalState<'a, Gfs>;

/// The table shows this many chunks, from the end of the file.
const MAX_CHUNKS_SHOWN: Handle = 16;

/// A column of the table: a whole chunk, or one block of a chunk that appends have created.
struct Column {
    chunk: Handle,
    block: Option<u8>,
    is_consistent: bool,
    /// The number of up-to-date replicas on running chunkservers.
    live_replicas: usize,
}

/// Returns `true` if no operation is running.
fn is_settled(global: &Global<'_>) -> bool {
    global.history.iter().rev().all(|record| record.returned.is_some())
}

fn columns(global: &Global<'_>) -> Vec<Column> {
    let last = master(global).chunks.len() as Handle;
    // Replicas differ briefly during every write, which isn't worth marking.
    let is_settled = is_settled(global);
    let mut columns = vec![];
    for chunk in last.saturating_sub(MAX_CHUNKS_SHOWN) + 1..=last {
        let replicas = up_to_date_replicas(global, chunk);
        let live_replicas = replicas.iter().filter(|&&(id, _)| global.is_up(id)).count();
        let agrees = |block| is_consistent(&replicas, block);
        let column = |block, is_consistent| Column { chunk, block, is_consistent, live_replicas };
        if u64::from(chunk) > global.params.chunks {
            let used = replicas.iter().map(|(_, replica)| replica.blocks.len()).max().unwrap_or(0);
            columns.extend((0..used.max(1) as u8).map(|block| column(Some(block), agrees(block))));
        } else {
            columns.push(column(None, !is_settled || (0..BLOCKS_PER_CHUNK).all(agrees)));
        }
    }
    columns
}

/// Draws the progress of a clone, unless its source is down.
fn clone_progress(global: &Global<'_>, node: NodeId, server: &Chunkserver, chunk: Handle) -> Option<Card> {
    server.clones.get(&chunk).filter(|&&(source, _)| global.is_up(source))?;
    let elapsed = global.now.0.saturating_sub(global.display(node).clone_starts.get(&chunk)?.0);
    let percent = (elapsed * 100 / global.params.clone_time().0.max(1)).min(99);
    Some(Card::new(format!("{percent}%")).hue(Hue::Teal))
}

/// Builds the master's row, which shows each chunk's place in the queue for re-replication.
fn repair_queue(global: &Global<'_>, columns: &[Column]) -> TableRow {
    let master = master(global);
    let goal = global.params.goal(chunkservers(global).count());
    let next = master
        .created_chunks()
        .map(|(handle, chunk)| (chunk.locations.len(), handle))
        .filter(|(count, handle)| (1..goal).contains(count) && !master.clones.contains_key(handle))
        .min_by_key(|&(count, handle)| (if global.params.clone_priority { count } else { 0 }, handle));
    let cell = |&Column { chunk, live_replicas, .. }: &Column| {
        let is_short = master.is_ready && (1..goal).contains(&master.chunk(chunk)?.locations.len());
        let card = if live_replicas == 0 && master.chunk(chunk)?.version > 0 {
            return Some(Card::new(tr!("lost")).hue(Hue::Red).solid(true));
        } else if master.clones.contains_key(&chunk) {
            Card::new(tr!("now")).solid(true)
        } else if next.is_some_and(|(_, handle)| handle == chunk) {
            Card::new(tr!("next"))
        } else {
            Card::new(tr!("later"))
        };
        is_short.then(|| card.hue(Hue::Violet))
    };
    TableRow { node: MASTER, cells: columns.iter().map(cell).collect(), remark: String::new() }
}

/// Draws one replica. It is struck out if it's stale or its server is down.
fn cell(
    global: &Global<'_>,
    column: &Column,
    node: NodeId,
    server: &Chunkserver,
    is_up: bool,
) -> Option<Card> {
    let Column { chunk, block, is_consistent, live_replicas } = *column;
    let Some(replica) = server.replicas.get(&chunk) else {
        return clone_progress(global, node, server, chunk).filter(|_| is_up);
    };
    let is_current = is_up_to_date(master(global), chunk, replica);
    let card = match block {
        Some(block) => block_card(replica.blocks.get(usize::from(block))?),
        None if replica.version > INITIAL_VERSION && global.params.version_numbers => {
            Card::value(&describe(&replica.blocks)).tag(format!("v{}", replica.version))
        }
        None if replica.version > INITIAL_VERSION => Card::value(&describe(&replica.blocks)),
        None if is_up && is_current && live_replicas == 1 => Card::new(tr!("only")).hue(Hue::Amber),
        None => Card::new(tr!("copy")).hue(Hue::Teal),
    };
    Some(match (is_up, live_replicas) {
        (false, 0) => card.hue(Hue::Red).struck_out(true),
        (false, _) => card.hue(Hue::Gray).struck_out(true),
        _ if is_current => card.solid(is_consistent),
        _ => card.struck_out(global.params.version_numbers),
    })
}

/// Says what is wrong with a server's replicas, if anything.
fn remark(global: &Global<'_>, server: &Chunkserver) -> &'static str {
    let is_stale = |(&chunk, replica)| !is_up_to_date(master(global), chunk, replica);
    if global.params.version_numbers && server.replicas.iter().any(is_stale) {
        tr!("stale")
    } else if server.replicas.values().any(Replica::has_duplicates) {
        tr!("duplicate")
    } else {
        ""
    }
}

/// Builds the table of chunks by server.
pub(super) fn chunks_by_server(global: &Global<'_>) -> Table {
    let columns = columns(global);
    let heading = |&Column { chunk, block, .. }: &Column| match block {
        None => tr!("chunk {chunk}"),
        Some(block) if master(global).chunks.len() == 1 => tr!("slot {slot}", slot = block + 1),
        Some(block) => format!("#{chunk}.{}", block + 1),
    };
    let row = |(node, server, is_up)| TableRow {
        node,
        cells: columns.iter().map(|column| cell(global, column, node, server, is_up)).collect(),
        remark: remark(global, server).to_owned(),
    };
    let has_conflict = columns.iter().any(|column| !column.is_consistent);
    let queue = (global.params.chunks > 1).then(|| repair_queue(global, &columns));
    Table {
        title: tr!("Disks").to_owned(),
        columns: columns.iter().map(heading).collect(),
        rows: queue.into_iter().chain(chunkservers(global).map(row)).collect(),
        key: has_conflict.then(|| [tr!("replicas match").to_owned(), tr!("replicas differ").to_owned()]),
    }
}

/// Builds Table 1 of the paper. Once no operation is running, it highlights the state of the region that was
/// mutated last.
pub(super) fn region_states(global: &Global<'_>) -> Graph {
    const WRITE: u16 = 1;
    const APPEND: u16 = 2;
    let is_append = last_mutation(global).is_some_and(|record| matches!(record.op, Op::Append(_)));
    let column = if is_append { APPEND } else { WRITE };
    let current = match region_state(global).filter(|_| is_settled(global)) {
        None => None,
        Some("inconsistent") => Some((column, 4, Hue::Red)),
        Some("undefined") => Some((WRITE, 2, Hue::Amber)),
        Some("interspersed") => Some((APPEND, 1, Hue::Amber)),
        Some(_) => Some((column, u16::from(is_append), Hue::Green)),
    };
    let vertex = |(column, half_row, text, tag): (u16, u16, &str, &str)| {
        let card = Card::new(text).tag(tag);
        let card = match current {
            _ if column == 0 => card.solid(true),
            Some((x, y, hue)) if (x, y) == (column, half_row) => card.hue(hue).solid(true),
            _ => card,
        };
        Vertex { column, half_row, card }
    };
    let cells = [
        (0, 0, tr!("serial"), tr!("success")),
        (WRITE, 0, tr!("defined"), ""),
        (0, 2, tr!("concurrent"), tr!("successes")),
        (WRITE, 2, tr!("consistent"), tr!("but undefined")),
        (APPEND, 1, tr!("defined"), tr!("in parts")),
        (0, 4, tr!("failure"), ""),
        (WRITE, 4, tr!("inconsistent"), ""),
        (APPEND, 4, tr!("inconsistent"), ""),
    ];
    Graph {
        columns: [tr!("Table 1"), tr!("Write"), tr!("Record append")].map(str::to_owned).into(),
        vertices: cells.into_iter().map(vertex).collect(),
        ..Graph::default()
    }
}
