//! Node summaries, message labels, the figure of pending changes and observables.

use faultline_model::prelude::*;
use faultline_model::{Graph, GraphEdge};

use super::file_system::{PerDirectory, listing};
use super::properties::{check_atomic_rename, check_cache_coherent, is_still_torn};
use super::{
    Block, DISCARD, Directory, FREE_LOCKS, Frangipani, Global, Hold, Knobs, LockServer, Mode, Msg, Op, Petal,
    Record, SKIP, Timer, Update, WORKSTATION, Workstation,
};

/// The number of records per log that Petal's card shows.
const VISIBLE_RECORDS: usize = 2;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The number of recoveries that have completed.
    recoveries: u64,
    /// The local time at which each workstation's lease was last renewed.
    renewed_at: SortedMap<NodeId, Time>,
    /// The result of a workstation's latest operation.
    last_result: Option<Symbol>,
    /// The number of blocks that recovery has rewritten.
    replayed: u64,
    /// The number of blocks that recovery has found up to date.
    skipped: u64,
    /// For each block, the latest record that recovery handled.
    handled: PerDirectory<Option<HandledRecord>>,
    /// The block that recovery is working on, and its version in the log.
    replaying: Option<(Directory, u64)>,
}

/// A log record that recovery has replayed or skipped.
#[derive(Clone, Copy, Debug)]
struct HandledRecord {
    /// The block's version in the record.
    version: u64,
    is_skipped: bool,
}

impl DisplayState {
    fn follow(&mut self, workstation: &Workstation, is_skipped: bool) {
        if let Some(access) = workstation.accesses.0.last() {
            let seen = |directory| access.seen.iter().find(|it| it.directory == directory);
            let read = |directory| seen(directory).expect("the block was locked").block.clone();
            self.last_result = Some(access.record.op.evaluate(read).0);
        }
        let next = workstation.recovery.as_ref().and_then(|recovery| recovery.updates.as_ref()?.first());
        let next = next.map(|update| (update.directory, update.block.version));
        if let Some((directory, version)) = self.replaying.filter(|_| self.replaying != next) {
            self.handled[directory] = Some(HandledRecord { version, is_skipped });
            self.skipped += u64::from(is_skipped);
            self.replayed += u64::from(!is_skipped);
        }
        self.replaying = next;
    }
}

impl ProtocolDisplay for Frangipani {
    type DisplayState = DisplayState;

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        match (self, step.rule) {
            (Self::Workstation(_), Some(DISCARD)) => *display = DisplayState::default(),
            (Self::Workstation(workstation), _) => display.follow(workstation, step.rule == Some(SKIP)),
            (_, Some(FREE_LOCKS)) => display.recoveries += 1,
            _ => {}
        }
        for timer in step.timers_set() {
            if let Timer::Expiry(lease) = timer {
                display.renewed_at.insert(lease.holder, step.now);
            }
        }
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            Self::Workstation(workstation) => workstation_summary(workstation, knobs),
            Self::LockServer(server) => lock_server_summary(server, display, knobs, cast),
            Self::Petal(petal) => petal_summary(petal, knobs, cast),
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let torn = check_atomic_rename(global).err();
        if let Some(torn) = torn.as_ref().filter(|_| is_still_torn(global)) {
            return Some(SystemVerdict::new(Tone::Bad, torn.reason.as_str(), &torn.nodes));
        }
        let mut verdict = SystemVerdict::new(Tone::Good, tr!("Nobody has read a stale copy"), &[]);
        for (id, node, _) in global.nodes() {
            let warn = |text: &str, id| Some(SystemVerdict::new(Tone::Warn, text, &[id]));
            match node {
                Self::Workstation(workstation) => {
                    if conditions.is_running(id) && workstation.is_dirty() {
                        let name = global.name(id);
                        let is_durable = |directory: &Directory| {
                            let entry = &workstation.cache[*directory];
                            !entry.dirty
                                || entry
                                    .block
                                    .as_ref()
                                    .is_none_or(|it| it.version <= global.ghost.durable[*directory])
                        };
                        let text = match Directory::ALL.iter().all(is_durable) {
                            true => tr!("{name}’s change would now survive a crash"),
                            false => tr!("{name} has a change that is only in the cache"),
                        };
                        verdict = SystemVerdict::new(Tone::Neutral, text, &[]);
                    }
                }
                _ if !conditions.is_running(id) => {
                    return warn(tr!("A server is down, so file operations will stall"), id);
                }
                Self::LockServer(server) => {
                    for entry in &server.table.leases {
                        let (holder, name) = (entry.lease.holder, global.name(entry.lease.holder));
                        if entry.expired {
                            return warn(&tr!("{name}’s lease has expired, so recovery is due"), holder);
                        } else if !conditions.are_connected(holder, id) {
                            return warn(
                                &tr!("{name} is silent, but keeps any locks until the lease ends"),
                                holder,
                            );
                        }
                    }
                }
                Self::Petal(_) => {}
            }
        }
        if torn.is_some() && check_cache_coherent(global).is_ok() {
            return Some(SystemVerdict::new(
                Tone::Warn,
                tr!("Earlier, a crash left a rename half done"),
                &[],
            ));
        }
        global.is_safe().then_some(verdict)
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        let latest = |records: &[Record]| records.last().map(describe_record).unwrap_or_default();
        let locked = |hold: &Hold, mode| format!("{}/ {}", hold.directory, mode_name(mode));
        let (verb, text, hue) = match msg {
            Msg::Request(_, hold, mode) => (msg!("Request"), locked(hold, *mode), Hue::Violet),
            Msg::Grant(_, hold) => (msg!("Grant"), locked(hold, hold.mode), Hue::Green),
            Msg::Revoke(_, hold, _) => (msg!("Revoke"), path(hold.directory), Hue::Pink),
            Msg::Release(_, hold) if hold.mode == Mode::Read => {
                (msg!("Downgrade"), path(hold.directory), Hue::Violet)
            }
            Msg::Release(_, hold) => (msg!("Release"), path(hold.directory), Hue::Violet),
            Msg::Renew(..) => (msg!("Renew"), String::new(), Hue::Gray),
            Msg::Renewed(..) => (msg!("Renewed"), String::new(), Hue::Gray),
            Msg::Expired(_) => (msg!("Expired"), String::new(), Hue::Red),
            Msg::Recover { failed, .. } => (msg!("Recover"), cast.name(failed.holder).to_owned(), Hue::Pink),
            Msg::Recovered { failed, .. } => {
                (msg!("Recovered"), cast.name(failed.holder).to_owned(), Hue::Green)
            }
            Msg::WriteLog(_, records) => (msg!("Write log"), latest(records), Hue::Teal),
            Msg::WriteBlock(_, update) => (msg!("Write"), describe_block(update), Hue::Amber),
            Msg::Written(_) => ("OK", String::new(), Hue::Green),
            Msg::ReadBlock(_, directory) => (msg!("Read"), path(*directory), Hue::Blue),
            Msg::Block(_, Update { directory, block }) => {
                let contents = listing(block, |_, value| value.to_string());
                (msg!("Block"), format!("{directory}/ v{}: {contents}", block.version), Hue::Blue)
            }
            Msg::ReadLog(_, failed) => (msg!("Read log"), cast.name(failed.holder).to_owned(), Hue::Teal),
            Msg::Log(_, records) => (msg!("Log"), latest(records), Hue::Teal),
        };
        let reply = matches!(
            msg,
            Msg::Grant(..)
                | Msg::Release(..)
                | Msg::Renewed(..)
                | Msg::Expired(_)
                | Msg::Recovered { .. }
                | Msg::Written(_)
                | Msg::Block(..)
                | Msg::Log(..)
        );
        let label = MessageLabel { reply, ..MessageLabel::new(verb, text, hue) };
        if matches!(msg, Msg::Renew(..) | Msg::Renewed(..)) { label.pulse() } else { label }
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Graph).then(|| changes(global)).flatten().map(Figure::Graph)
    }

    /// Returns the observables. Directories read like `essay:old`, and `w1` is the first workstation.
    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let contents = |block: &Block| listing(block, |file, value| format!("{file}:{value}"));
        let mut observables = vec![];
        let mut add = |name: &str, value: String| observables.push(Observable::new(name, value));
        let (mut replayed, mut skipped) = (0, 0);
        for (id, node, _) in global.nodes() {
            match node {
                Frangipani::Workstation(workstation) => {
                    let subject = format!("w{}", id.index() + 1);
                    for directory in Directory::ALL {
                        let cached = workstation.cache[directory].block.as_ref().map(contents);
                        add(&format!("{subject}.{directory}"), cached.unwrap_or_else(|| "none".to_owned()));
                    }
                    let dirty =
                        Directory::ALL.iter().filter(|&&directory| workstation.cache[directory].dirty);
                    add(&format!("{subject}.dirty"), dirty.count().to_string());
                    add(
                        &format!("{subject}.result"),
                        global.display(id).last_result.as_deref().unwrap_or("none").to_owned(),
                    );
                    replayed += global.display(id).replayed;
                    skipped += global.display(id).skipped;
                }
                Frangipani::LockServer(server) => {
                    for directory in Directory::ALL {
                        let holders = server.table.locks[directory].holders.iter();
                        let names: Vec<&str> = holders.map(|(lease, _)| global.name(lease.holder)).collect();
                        let names = if names.is_empty() { "none".to_owned() } else { names.join(",") };
                        add(&format!("holders.{directory}"), names);
                    }
                    add("recovery.completed", global.display(id).recoveries.to_string());
                }
                Frangipani::Petal(petal) => {
                    for directory in Directory::ALL {
                        add(&format!("disk.{directory}"), contents(&petal.blocks[directory]));
                        add(&format!("version.{directory}"), petal.blocks[directory].version.to_string());
                    }
                    add(
                        "disk.files",
                        (petal.blocks.todo.files.len() + petal.blocks.done.files.len()).to_string(),
                    );
                    add(
                        "disk.records",
                        petal.logs.iter().map(|log| log.records.len()).sum::<usize>().to_string(),
                    );
                    add("disk.rejected", petal.rejected.0.to_string());
                }
            }
        }
        add("recovery.replayed", replayed.to_string());
        add("recovery.skipped", skipped.to_string());
        observables
    }
}

fn path(directory: Directory) -> String {
    format!("{directory}/")
}

fn mode_name(mode: Mode) -> &'static str {
    match mode {
        Mode::Unlocked => tr!("none"),
        Mode::Read => tr!("read"),
        Mode::Write => tr!("write"),
    }
}

fn mode_hue(mode: Mode) -> Hue {
    if mode == Mode::Write { Hue::Violet } else { Hue::Green }
}

fn lock_card(text: impl ToString, mode: Mode) -> Card {
    Card::new(text).tag(mode_name(mode)).hue(mode_hue(mode)).solid(true)
}

/// Sums up a workstation's locks in one card, which has the color of the strongest.
fn held_locks_cell(workstation: &Workstation) -> Cell {
    let (todo, done) = (workstation.cache.todo.mode, workstation.cache.done.mode);
    let strongest = todo.max(done);
    let text = match (strongest, todo.min(done)) {
        (Mode::Unlocked, _) => return Cell::new(msg!("lock"), msg!("no lock")),
        (Mode::Read, Mode::Unlocked) => msg!("read lock"),
        (Mode::Read, _) => msg!("2 read locks"),
        (Mode::Write, Mode::Unlocked) => msg!("write lock"),
        (Mode::Write, Mode::Read) => msg!("read + write lock"),
        (Mode::Write, Mode::Write) => msg!("2 write locks"),
    };
    Cell::row(msg!("lock"), [Card::new(text).hue(mode_hue(strongest)).solid(true)])
}

/// Returns a row of cards, or the word "none" if there aren't any.
fn row_or_none(label: &str, cards: impl Iterator<Item = Card>) -> Cell {
    let cards: Vec<Card> = cards.collect();
    if cards.is_empty() { Cell::new(label, msg!("none")) } else { Cell::row(label, cards) }
}

/// Returns one card per file. The cards of a dirty block are dashed.
fn block_cell(directory: Directory, block: &Block, is_dirty: bool) -> Cell {
    let files = block
        .files
        .iter()
        .map(|(file, value)| Card { text: format!("{file}: {value}"), ..Card::value(value) });
    let empty = block.files.is_empty().then(|| Card::new(msg!("empty")).hue(Hue::Gray));
    Cell::row(&path(directory), files.chain(empty).map(|card| card.solid(!is_dirty)))
}

fn workstation_summary(workstation: &Workstation, knobs: &Knobs) -> NodeSummary {
    let (role, mood) = match (&workstation.recovery, workstation.jobs.is_empty()) {
        (Some(_), _) => (msg!("recovering"), Mood::Busy),
        (None, false) => (msg!("waiting"), Mood::Busy),
        (None, true) if workstation.is_dirty() => (msg!("unsaved changes"), Mood::Fine),
        (None, true) => (msg!("workstation"), Mood::Fine),
    };
    let blocks = Directory::ALL.map(|directory| {
        let entry = &workstation.cache[directory];
        let cached = entry.block.as_ref().map(|block| block_cell(directory, block, entry.dirty));
        cached.unwrap_or_else(|| Cell::new(&path(directory), msg!("no copy")))
    });
    NodeSummary::new(role, Body::Laptop, Hue::Blue)
        .padlock(
            knobs.locks && workstation.cache.todo.mode.max(workstation.cache.done.mode) != Mode::Unlocked,
        )
        .mood(mood)
        .cells(blocks)
        .cells(knobs.locks.then(|| held_locks_cell(workstation)))
}

fn lock_server_summary(
    server: &LockServer,
    display: &DisplayState,
    knobs: &Knobs,
    cast: &Cast,
) -> NodeSummary {
    let is_expired = |lease| server.table.leases.iter().any(|entry| entry.lease == lease && entry.expired);
    let locks = Directory::ALL.map(|directory| {
        let holders = server.table.locks[directory].holders.iter();
        let cards = holders.map(|&(lease, hold)| {
            lock_card(cast.name(lease.holder), hold.mode).struck_out(is_expired(lease))
        });
        let label = match directory {
            Directory::Todo => msg!("todo/ lock"),
            Directory::Done => msg!("done/ lock"),
        };
        row_or_none(label, cards)
    });
    let leases = display.renewed_at.iter().map(|(&holder, &since)| {
        let label = format!("{}.lease", cast.name(holder));
        if server.table.leases.iter().any(|entry| entry.lease.holder == holder && !entry.expired) {
            Cell::time_left(&label, "", since, since + knobs.lease)
        } else {
            Cell::new(&label, msg!("expired"))
        }
    });
    let mut holders: Vec<NodeId> = Directory::ALL
        .iter()
        .flat_map(|&directory| &server.table.locks[directory].holders)
        .map(|(lease, _)| lease.holder)
        .collect();
    holders.sort();
    holders.dedup();
    let holders = holders.into_iter().map(|holder| Card::new(cast.name(holder)).solid(true));
    let is_recovering = server.table.leases.iter().any(|entry| entry.expired);
    NodeSummary::new(msg!("lock server"), Body::Lock, Hue::Amber)
        .mood(if is_recovering { Mood::Worried } else { Mood::Fine })
        .cells(locks)
        .cells(leases)
        .cells([row_or_none(msg!("locked by"), holders)])
}

/// Describes a log record, such as "delete essay".
fn describe_record(record: &Record) -> String {
    match &record.op {
        Op::Rename(_, file, _) => tr!("move {file}"),
        Op::Delete(_, file) => tr!("delete {file}"),
        Op::Write(_, file, _) => tr!("write {file}"),
        op => op.to_string(),
    }
}

/// Returns a log record's card. If the record changes a single block, its tag is that block's new version.
fn record_card(record: &Record) -> Card {
    let card = Card::new(describe_record(record)).hue(Hue::Teal).solid(true);
    match &record.updates[..] {
        [update] => card.tag(format!("v{}", update.block.version)),
        _ => card,
    }
}

/// Returns the latest records that a workstation has logged, under any of its leases.
fn log_cell(petal: &Petal, workstation: NodeId, cast: &Cast) -> Cell {
    let logs = petal.logs.iter().filter(|log| log.lease.holder == workstation);
    let latest = logs.flat_map(|log| &log.records).rev().take(VISIBLE_RECORDS);
    let mut cards: Vec<Card> = latest.map(record_card).collect();
    cards.reverse();
    row_or_none(&format!("{}.log", cast.name(workstation)), cards.into_iter())
}

fn petal_summary(petal: &Petal, knobs: &Knobs, cast: &Cast) -> NodeSummary {
    let owners =
        cast.iter().map(|(node, _)| node).filter(|&node| knobs.log && cast.role(node) == WORKSTATION);
    let versions = Directory::ALL.map(|directory| {
        let label = match directory {
            Directory::Todo => msg!("todo/ version"),
            Directory::Done => msg!("done/ version"),
        };
        Cell::new(label, format!("v{}", petal.blocks[directory].version))
    });
    NodeSummary::new(msg!("disk"), Body::Disk, Hue::Teal)
        .cells(Directory::ALL.map(|directory| block_cell(directory, &petal.blocks[directory], false)))
        .cells(owners.map(|node| log_cell(petal, node, cast)))
        .cells(versions)
}

/// Draws the disk's blocks next to the changes that are bound for them: those in a crashed workstation's log,
/// or, if there are no logs, those in the first workstation's cache.
fn changes(global: &Global<'_>) -> Option<Graph> {
    let petal = global.nodes().find_map(|(_, node, _)| match node {
        Frangipani::Petal(petal) => Some(petal),
        _ => None,
    })?;
    if global.params.log { recovery_graph(global, petal) } else { write_back_graph(global, petal) }
}

/// Returns a card with the names of a directory's files.
fn directory_card(directory: Directory, block: &Block) -> Card {
    let hue = if block.files.is_empty() { Hue::Gray } else { Hue::Teal };
    Card::new(listing(block, |file, _| file.to_string())).tag(path(directory)).hue(hue).solid(true)
}

/// Draws each block next to the first workstation's copy, which is dashed until it has been written back.
fn write_back_graph(global: &Global<'_>, petal: &Petal) -> Option<Graph> {
    let (name, workstation, is_up) = global.nodes().find_map(|(id, node, is_up)| match node {
        Frangipani::Workstation(workstation) => Some((global.name(id), workstation, is_up)),
        _ => None,
    })?;
    let columns = vec![tr!("{name}’s cache"), tr!("On the disk").to_owned()];
    let mut graph = Graph { columns, ..Graph::default() };
    for (half_row, directory) in (0..).step_by(2).zip(Directory::ALL) {
        let to = graph.add_vertex(1, half_row, directory_card(directory, &petal.blocks[directory]));
        let entry = &workstation.cache[directory];
        let Some(block) = &entry.block else { continue };
        let card = directory_card(directory, block).struck_out(!is_up).solid(is_up && !entry.dirty);
        let from = graph.add_vertex(0, half_row, card);
        if *block == petal.blocks[directory] {
            graph.edges.push(GraphEdge { from, to, label: tr!("written").to_owned(), hue: Some(Hue::Blue) });
        } else if is_up {
            graph.edges.push(GraphEdge { from, to, ..GraphEdge::default() });
        }
    }
    Some(graph)
}

/// Draws each block next to the latest record for it in a crashed workstation's log, with recovery's verdict.
/// If the log ends with a move, that is drawn as its two halves, without version numbers.
fn recovery_graph(global: &Global<'_>, petal: &Petal) -> Option<Graph> {
    let log = petal.logs.iter().rfind(|log| global.live_nodes().all(|(id, _)| id != log.lease.holder))?;
    let name = global.name(log.lease.holder);
    let moved = log.records.last().and_then(|record| match &record.op {
        Op::Rename(source, file, _) => Some((*source, file)),
        _ => None,
    });
    let columns = vec![tr!("{name}’s log"), tr!("Directories").to_owned()];
    let mut graph = Graph { title: tr!("On the disk").to_owned(), columns, ..Graph::default() };
    for (half_row, directory) in (0..).step_by(2).zip(Directory::ALL) {
        let tag = |version: u64| format!("{directory}/ v{version}");
        let block = &petal.blocks[directory];
        let files = listing(block, |file, value| format!("{file}: {value}"));
        let card = match moved {
            Some(_) => directory_card(directory, block),
            None => Card::new(files).tag(tag(block.version)).hue(Hue::Gray).solid(true),
        };
        let to = graph.add_vertex(1, half_row, card);

        let latest = log.records.iter().rev().find_map(|record| {
            let update = record.updates.iter().find(|update| update.directory == directory)?;
            Some((record, update.block.version))
        });
        let Some((record, version)) = latest else { continue };
        let is_skipped = global.live_nodes().find_map(|(id, _)| {
            let handled = global.display(id).handled[directory]?;
            (handled.version == version).then_some(handled.is_skipped)
        });
        let card = match moved {
            Some((source, file)) => {
                let text = if source == directory { tr!("remove {file}") } else { tr!("add {file}") };
                Card::new(text).tag(path(directory)).hue(Hue::Pink).solid(true)
            }
            None => record_card(record).tag(tag(version)).struck_out(is_skipped == Some(true)),
        };
        let from = graph.add_vertex(0, half_row, card);
        let (label, hue) = match is_skipped {
            None => ("", None),
            Some(true) if moved.is_some() => (tr!("already done"), None),
            Some(true) => (tr!("skipped"), None),
            Some(false) => (tr!("replayed"), Some(Hue::Blue)),
        };
        graph.edges.push(GraphEdge { from, to, label: label.to_owned(), hue });
    }
    Some(graph)
}

/// Describes a block by its contents, such as "todo/essay: old".
fn describe_block(Update { directory, block }: &Update) -> String {
    if block.files.is_empty() {
        format!("{directory}/: {}", tr!("empty"))
    } else {
        format!("{directory}/{}", listing(block, |file, value| format!("{file}: {value}")))
    }
}
