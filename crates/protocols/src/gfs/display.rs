//! Node summaries, message labels and observables.

use faultline_model::prelude::*;
use faultline_model::{EntryState, ScreenEntry};

use super::chunk::{INITIAL_VERSION, describe};
use super::client::Phase;
use super::master::ServerStatus;
use super::properties::{
    check_latest_reads, check_listed_replicas, check_reads, chunkservers, is_up_to_date, live_replica_counts,
    master, region_state,
};
use super::{
    APPLY, APPLY_UNORDERED, Block, CHUNKSERVER, CLONE, Chunkserver, Client, FAIL, Gfs, Handle, Knobs, MASTER,
    Master, Msg, ORDER, Op, Replica, SERVE, STALE, STORE_CLONE, WriteId, disks,
};
use crate::recent_history::{STALE_RESULT_LIFETIME, stale_earlier};
use crate::register::last_result_cell;

/// The most cards in a row. A chunkserver with more replicas than this shows only their number.
const MAX_CARDS: usize = 5;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The number of client requests answered or queued since the master started.
    requests: u64,
    /// The data sent to readers since this server started.
    served_mb: u64,
    /// The number of chunks in a client's latest operation, if that is a scan that hasn't failed.
    scanned: Option<Handle>,
}

impl ProtocolDisplay for Gfs {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        if let Trigger::Request(op) = step.trigger {
            display.scanned = if let Op::Scan(count) = *op { Some(count) } else { None };
        }
        if step.completed().any(|(_, result)| !matches!(result, Response::Done(_))) {
            display.scanned = None;
        }
        let Trigger::Message(_, msg) = step.trigger else { return };
        if let Some((_, Msg::Data { size_mb, .. })) = step.sent().next() {
            display.served_mb += size_mb;
        }
        display.requests += u64::from(matches!(msg, Msg::FindLocation { .. } | Msg::FindLeaseHolder { .. }));
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            Gfs::Master(master) => {
                let to_clone = under_replicated(master, knobs, cast);
                let dead = master.servers.iter().filter(|(_, info)| info.status == ServerStatus::Dead);
                let mood = match (master.is_ready, to_clone) {
                    (false, _) => Mood::Busy,
                    (true, 0) => Mood::Fine,
                    (true, _) => Mood::Worried,
                };
                NodeSummary::new(msg!("master"), Body::Monitor, Hue::Violet)
                    .mood(mood)
                    .suspects(dead.map(|(&id, _)| id).collect())
                    .cell(msg!("requests"), display.requests)
                    .cell(msg!("to clone"), to_clone)
                    .cells(locations_cell(master, cast))
                    .cells(version_cell(master.chunks.iter().map(|chunk| chunk.version), knobs))
                    .cells(chunk_map_cells(master, cast))
            }
            Gfs::Chunkserver(server) => chunkserver_summary(server, display, knobs),
            Gfs::Client(client) => {
                NodeSummary { screen: scan_screen(client, display), ..client.pending.summary() }
                    .timer_arc("timeout")
                    .cells(last_result_cell(client.last_result.as_ref()))
                    .cells(cached_locations_cell(client, cast))
            }
        }
    }

    fn verdict(global: &GlobalState<'_, Gfs>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let counts = live_replica_counts(global);
        if let Some((chunk, _)) = counts.iter().find(|(_, count)| *count == 0) {
            return Some(SystemVerdict::new(
                Tone::Bad,
                tr!("No running server has an up-to-date chunk {chunk}"),
                &[],
            ));
        }
        if let Err(stale) = check_latest_reads(global, STALE_RESULT_LIFETIME) {
            return Some(SystemVerdict::new(
                Tone::Bad,
                tr!("A read returned old data from a stale replica"),
                &stale.nodes,
            ));
        }
        if let Err(stale) = check_listed_replicas(global) {
            return Some(SystemVerdict::new(
                Tone::Bad,
                tr!("The master still lists a stale replica"),
                &stale.nodes,
            ));
        }
        let has_read_stale = check_reads(global).is_err();
        if !has_read_stale && !global.is_safe() {
            return None;
        }
        let goal = global.params.goal(chunkservers(global).count());
        let (tone, text, nodes) = match counts.iter().filter(|(_, count)| *count < goal).count() {
            _ if !conditions.is_running(MASTER) => (
                Tone::Warn,
                tr!("No master: clients have only the locations they cached").to_owned(),
                vec![MASTER],
            ),
            0 if has_read_stale => return Some(stale_earlier()),
            0 => (Tone::Good, tr!("Every chunk has all its replicas").to_owned(), vec![]),
            short => (
                Tone::Warn,
                trn!("{n} chunk is short of replicas", "{n} chunks are short of replicas", short),
                vec![],
            ),
        };
        Some(SystemVerdict::new(tone, text, &nodes))
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        let versioned = |chunk: &Handle, version: &u64| format!("#{chunk} v{version}");
        let numbered = |chunk: &Handle| format!("#{chunk}");
        let sender = |prefix: String, id: &WriteId| format!("{prefix}: {}", cast.name(id.client));
        let new = MessageLabel::new;
        match msg {
            Msg::FindLocation { first, last, .. } if first == last => {
                new(msg!("Locate"), numbered(first), Hue::Violet)
            }
            Msg::FindLocation { first, last, .. } => {
                new(msg!("Locate"), format!("#{first}–{last}"), Hue::Violet)
            }
            Msg::Locations { chunks, .. } => match chunks.as_slice() {
                [(_, location)] => {
                    new(msg!("Locations"), cast.format_names(&location.replicas), Hue::Violet).reply()
                }
                _ => new(msg!("Locations"), format!("×{}", chunks.len()), Hue::Violet).reply(),
            },
            Msg::EndOfFile(..) => new("EOF", String::new(), Hue::Red).reply(),
            Msg::Read { chunk, .. } => new("Read", numbered(chunk), Hue::Blue),
            Msg::Data { blocks, .. } if blocks.iter().any(|block| block.mutation().is_some()) => {
                new(msg!("Data"), describe(blocks), Hue::Teal).reply()
            }
            Msg::Data { chunk, .. } => new(msg!("Data"), numbered(chunk), chunk_hue(*chunk)).reply(),
            Msg::FindLeaseHolder { chunk, .. } => new(msg!("Lease?"), numbered(chunk), Hue::Violet),
            Msg::LeaseHolder(_, lease) => {
                new("Lease", cast.name(lease.primary).to_owned(), Hue::Violet).reply()
            }
            Msg::NewVersion { chunk, version, .. } => new("Version", versioned(chunk, version), Hue::Violet),
            Msg::HasVersion(chunk, version) => {
                new(msg!("Have"), versioned(chunk, version), Hue::Violet).reply()
            }
            Msg::Push { value, .. } => new(msg!("Push"), value.to_string(), Hue::Teal),
            Msg::Pushed(_) => new(msg!("Pushed"), String::new(), Hue::Teal).reply(),
            Msg::Write { id, block: None, .. } => new("Append", sender(numbered(&id.chunk), id), Hue::Amber),
            Msg::Write { id, .. } => new("Write", sender(numbered(&id.chunk), id), Hue::Amber),
            Msg::Apply { id, serial, .. } => new(msg!("Serial"), sender(serial.to_string(), id), Hue::Amber),
            Msg::Applied { serial, .. } => new(msg!("Applied"), serial.to_string(), Hue::Green).reply(),
            Msg::Written(..) => new("OK", String::new(), Hue::Green).reply(),
            Msg::ReadFailed { .. } | Msg::Failed(_) => new("Error", String::new(), Hue::Red).reply(),
            Msg::Full(id) => new(msg!("Full"), numbered(&id.chunk), Hue::Red).reply(),
            Msg::HeartBeat { .. } => new("HeartBeat", String::new(), Hue::Gray).pulse(),
            Msg::Report { .. } => new(msg!("Report"), String::new(), Hue::Gray).reply().pulse(),
            Msg::Clone { chunk, .. } => new(msg!("Clone"), numbered(chunk), Hue::Pink),
            Msg::Fetch { chunk, .. } => new(msg!("Fetch"), numbered(chunk), Hue::Pink),
            Msg::Copy(chunk, _) => new("Copy", numbered(chunk), chunk_hue(*chunk)).reply(),
        }
    }

    fn figure(global: &GlobalState<'_, Gfs>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Logs).then(|| Figure::Logs(disks::figure(global)))
    }

    fn observables(global: &GlobalState<'_, Gfs>) -> Vec<Observable> {
        let (master, counts) = (master(global), live_replica_counts(global));
        let goal = global.params.goal(chunkservers(global).count());
        let chunks_with =
            |range: std::ops::Range<usize>| counts.iter().filter(|(_, count)| range.contains(count)).count();
        let servers = || chunkservers(global).map(|(_, server, _)| server);
        let replicas = || servers().flat_map(|server| server.replicas.iter());
        let listed = master.chunk(1).map_or(vec![], |chunk| chunk.locations.iter().copied().collect());
        vec![
            Observable::new("master.requests", global.display(MASTER).requests),
            Observable::new("master.clones", master.clones.len()),
            Observable::new("chunkservers.served-mb", global.displays().map(|it| it.served_mb).sum::<u64>()),
            Observable::new("chunks.under-replicated", chunks_with(0..goal)),
            Observable::new("chunks.single-replica", chunks_with(1..2)),
            Observable::new("chunks.lost", chunks_with(0..1)),
            Observable::new("chunk1.locations", global.cast.format_names(&listed).replace(' ', ",")),
            Observable::new(
                "replicas.stale",
                replicas().filter(|&(&chunk, it)| !is_up_to_date(master, chunk, it)).count(),
            ),
            Observable::new(
                "replicas.with-duplicates",
                replicas().filter(|(_, it)| it.has_duplicates()).count(),
            ),
            Observable::new("region.state", region_state(global).unwrap_or("none")),
        ]
    }
}

/// Returns the color that identifies a chunk on cards and messages.
pub(super) fn chunk_hue(chunk: Handle) -> Hue {
    const HUES: [Hue; 3] = [Hue::Pink, Hue::Teal, Hue::Blue];
    HUES[chunk as usize % HUES.len()]
}

/// Returns the number of chunks that the master knows to be short of replicas.
fn under_replicated(master: &Master, knobs: &Knobs, cast: &Cast) -> usize {
    let goal = knobs.goal(cast.of_role(CHUNKSERVER).count());
    master.created_chunks().filter(|(_, chunk)| master.is_ready && chunk.locations.len() < goal).count()
}

/// Lists the servers that the master has named for the first chunk in a client's cache.
fn cached_locations_cell(client: &Client, cast: &Cast) -> Option<Cell> {
    let location = client.locations.values().next()?;
    let card = |&server: &NodeId| Card::new(cast.name(server)).hue(Hue::Violet).solid(true);
    Some(Cell::row(msg!("locations"), location.replicas.iter().map(card)))
}

/// Lists the replicas that the master gives to clients, if the file has just one chunk.
fn locations_cell(master: &Master, cast: &Cast) -> Option<Cell> {
    let [chunk] = master.chunks.as_slice() else { return None };
    let card = |&server: &NodeId| Card::new(cast.name(server)).hue(Hue::Violet).solid(true);
    Some(Cell::row(msg!("lists"), chunk.locations.iter().map(card)))
}

/// Lists each chunk's replicas, if the file has two or three chunks.
fn chunk_map_cells(master: &Master, cast: &Cast) -> Vec<Cell> {
    let labels = [msg!("chunk 1"), msg!("chunk 2"), msg!("chunk 3")];
    if !(2..=labels.len()).contains(&master.chunks.len()) {
        return vec![];
    }
    let mut cells = vec![];
    for ((handle, chunk), label) in master.created_chunks().zip(labels) {
        let card = |&server: &NodeId| Card::new(cast.name(server)).hue(chunk_hue(handle)).solid(true);
        cells.push(Cell::row(label, chunk.locations.iter().map(card)));
    }
    cells
}

fn block_card(block: &Block) -> Card {
    block.value().map_or_else(|| Card::new(msg!("padding")).hue(Hue::Gray).solid(true), Card::value)
}

/// Lists the last few blocks that have changed since the start, in the order of the file.
fn data_cell(server: &Chunkserver) -> Option<Cell> {
    let blocks = server.replicas.values().flat_map(|replica| &replica.blocks);
    let changed: Vec<&Block> = blocks.filter(|block| **block != Block::Old).collect();
    let cards = changed.iter().skip(changed.len().saturating_sub(MAX_CARDS)).map(|block| block_card(block));
    (!changed.is_empty()).then(|| Cell::row(msg!("data"), cards))
}

/// Shows a node's version number, if it knows of just one chunk and versions are checked.
fn version_cell(mut versions: impl Iterator<Item = u64>, knobs: &Knobs) -> Option<Cell> {
    let version = versions.next().filter(|_| knobs.version_numbers && versions.next().is_none())?;
    Some(Cell::new(msg!("version"), version))
}

fn chunkserver_summary(server: &Chunkserver, display: &DisplayState, knobs: &Knobs) -> NodeSummary {
    let card = |(chunk, replica): (&Handle, &Replica)| {
        let hue = if server.leases.contains_key(chunk) { Hue::Amber } else { chunk_hue(*chunk) };
        let card = Card::new(chunk).hue(hue).solid(true);
        if replica.version > INITIAL_VERSION { card.tag(format!("v{}", replica.version)) } else { card }
    };
    let served_mb = display.served_mb;
    let sent = (served_mb > 0).then(|| Cell::new(msg!("sent"), format!("{served_mb} MB")));
    let chunks = match server.replicas.len() {
        1..=MAX_CARDS => Cell::row(msg!("chunks"), server.replicas.iter().map(card)),
        count => Cell::new(msg!("chunks"), count),
    };
    let is_primary = !server.leases.is_empty();
    let (role, hue) =
        if is_primary { (msg!("primary"), Hue::Amber) } else { (msg!("chunkserver"), Hue::Teal) };
    let summary = NodeSummary::new(role, Body::Disk, hue)
        .leader(is_primary)
        .cells([chunks])
        .cells(data_cell(server))
        .cells(version_cell(server.replicas.values().map(|replica| replica.version), knobs))
        .cells(sent);
    if server.clones.is_empty() { summary } else { summary.mood(Mood::Busy).timer_arc("clone") }
}

/// Returns an entry for each chunk of a scan, since they arrive one by one.
fn scan_screen(client: &Client, display: &DisplayState) -> Option<Vec<ScreenEntry>> {
    let count = display.scanned?;
    let entry = |chunk| {
        let is_pending = client.transfers.iter().any(|it| it.chunk == chunk && it.phase != Phase::Done);
        ScreenEntry::new(format!("#{chunk}"), if is_pending { EntryState::Pending } else { EntryState::Done })
    };
    Some((1..=count).map(entry).collect())
}

fn reason(node: &Gfs, _: &DisplayState, step: &Transition<'_, Gfs>) -> Option<Reason> {
    let Trigger::Message(from, msg) = step.trigger else { return None };
    let name = |node: &NodeId| step.cx.cast().name(*node);
    let server = match (node, msg) {
        (Gfs::Chunkserver(server), _) => server,
        (Gfs::Master(master), Msg::Report { versions, .. }) if step.rule == Some(STALE) => {
            let mut pairs =
                versions.iter().filter_map(|&(chunk, old)| Some((old, master.chunk(chunk)?.version)));
            let ((old, current), server) = (pairs.find(|(old, current)| old < current)?, name(from));
            let reason = Reason::refusal(tr!("{server} has version {old}, not {current}"));
            return Some(reason.brief(tr!("{server} is stale")));
        }
        _ => return None,
    };
    Some(match (step.rule?, msg) {
        (CLONE, Msg::Clone { chunk, source, .. }) => {
            Reason::new(tr!("Copying #{chunk} from {source}", source = name(source)))
        }
        (STORE_CLONE, Msg::Copy(chunk, _)) => {
            Reason::new(tr!("Got #{chunk} from {source}", source = name(from)))
        }
        (ORDER | APPLY, Msg::Write { id, .. } | Msg::Apply { id, .. }) => {
            let (writer, number) = (name(&id.client), server.replicas[&id.chunk].serial);
            Reason::new(tr!("{writer}’s is write {number}"))
        }
        (APPLY_UNORDERED, Msg::Write { id, .. } | Msg::Apply { id, .. }) => {
            Reason::new(tr!("{writer}’s came last", writer = name(&id.client)))
        }
        (FAIL, Msg::Apply { id, serial, .. }) if server.replicas.get(&id.chunk)?.serial > *serial => {
            Reason::refusal(tr!("No: write {serial} is too late"))
        }
        (SERVE, Msg::Read { version, .. }) if step.cx.params().version_numbers => {
            Reason::new(tr!("You asked for version {version}")).brief(tr!("version {version}"))
        }
        _ => return None,
    })
}
