//! Node summaries, message labels, reasons and observables.

use faultline_i18n::translate;
use faultline_model::prelude::*;
use faultline_model::{EntryState, ScreenEntry};

use super::file_system::listing;
use super::properties::{check_atomic_rename, check_cache_coherent, is_still_torn};
use super::{
    Block, DISCARD, Directory, EXPIRE, FREE_LOCKS, Frangipani, Global, Hold, Knobs, LockServer, Mode, Msg,
    Op, Petal, RELEASE_DIRTY, REPLAY, RUN, Record, SKIP, Timer, Update, WORKSTATION, WRITE_BACK, Workstation,
    figure,
};

/// The number of records per log that Petal's card shows.
const VISIBLE_RECORDS: usize = 2;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The number of recoveries that have completed.
    recoveries: u64,
    /// The local time at which each workstation's lease was last renewed.
    pub(super) renewed_at: SortedMap<NodeId, Time>,
    /// The result of a workstation's latest operation.
    last_result: Option<Symbol>,
    /// The number of blocks that recovery has rewritten.
    replayed: u64,
    /// The number of blocks that recovery has found up to date.
    skipped: u64,
    /// The block that recovery is working on, and its version in the log.
    replaying: Option<(Directory, u64)>,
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
        if self.replaying.is_some() && self.replaying != next {
            self.skipped += u64::from(is_skipped);
            self.replayed += u64::from(!is_skipped);
        }
        self.replaying = next;
    }
}

impl ProtocolDisplay for Frangipani {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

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
            Self::Workstation(workstation) => workstation_summary(workstation),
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
        let locked = |hold: &Hold, mode| format!("{}/ {}", hold.directory.label(), mode_name(mode));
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
        (kind == FigureKind::Locks).then(|| figure::directories(global))?.map(Figure::Locks)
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

impl Directory {
    /// Returns the translated name. Requests and observables use the English one.
    pub(super) fn label(self) -> &'static str {
        let path = match self {
            Directory::Todo => tr!("todo/"),
            Directory::Done => tr!("done/"),
        };
        path.trim_end_matches('/')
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

/// Returns the cached copy of the first file, which is pending until it has been written back.
fn screen_entry(workstation: &Workstation) -> ScreenEntry {
    let cached = |directory: Directory| workstation.cache[directory].block.as_ref();
    let copy = Directory::ALL.into_iter().find_map(|directory| cached(directory)?.files.values().next());
    let state = if workstation.is_dirty() { EntryState::Pending } else { EntryState::Received };
    match copy {
        Some(contents) => ScreenEntry::new(contents, state),
        None if Directory::ALL.into_iter().any(|it| cached(it).is_some()) => {
            ScreenEntry::new(msg!("no file"), state)
        }
        None => ScreenEntry::new(msg!("no copy"), state),
    }
}

fn reason(_: &Frangipani, display: &DisplayState, step: &Transition<'_, Frangipani>) -> Option<Reason> {
    Some(match (step.rule?, step.trigger) {
        (RUN, Trigger::Request(Op::Read(..))) => {
            Reason::new(tr!("I have a copy, so I use it")).brief(tr!("Cached"))
        }
        (WRITE_BACK, Trigger::Message(_, Msg::Revoke(..))) => {
            Reason::new(tr!("I save before I let go")).brief(tr!("Save first"))
        }
        (RELEASE_DIRTY, _) => Reason::new(tr!("I let go without saving")).brief(tr!("Not saved")),
        (EXPIRE, Trigger::Timer(Timer::Expiry(lease))) => {
            Reason::new(tr!("{name}’s lease ran out", name = step.cx.cast().name(lease.holder)))
                .brief(tr!("Expired"))
        }
        (SKIP, Trigger::Message(_, Msg::Block(_, on_disk))) => {
            let (logged, stored) = (display.replaying?.1, on_disk.block.version);
            Reason::new(tr!("Skipped: the log has v{logged}, and the disk v{stored}"))
                .brief(tr!("I skip v{logged}"))
        }
        (REPLAY, _) => Reason::new(tr!("It’s in the log, so I replay it")).brief(tr!("I replay it")),
        _ => return None,
    })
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
        .map(|(file, value)| Card { text: describe_file(file, value), ..Card::value(value) });
    let empty = block.files.is_empty().then(|| Card::new(msg!("empty")).hue(Hue::Gray));
    Cell::row(&path(directory), files.chain(empty).map(|card| card.solid(!is_dirty)))
}

fn workstation_summary(workstation: &Workstation) -> NodeSummary {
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
        .mood(mood)
        .cells(blocks)
        .screen([screen_entry(workstation)])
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
    let is_recovering = server.table.leases.iter().any(|entry| entry.expired);
    NodeSummary::new(msg!("lock server"), Body::Lock, Hue::Amber)
        .mood(if is_recovering { Mood::Worried } else { Mood::Fine })
        .cells(locks)
        .cells(leases)
}

/// Describes a log record, such as "delete essay".
fn describe_record(record: &Record) -> String {
    match &record.op {
        Op::Rename(_, file, _) => tr!("move {file}", file = translate(file)),
        Op::Delete(_, file) => tr!("delete {file}", file = translate(file)),
        Op::Write(_, file, _) => tr!("write {file}", file = translate(file)),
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

fn describe_file(file: &Symbol, value: &Symbol) -> String {
    format!("{}: {value}", translate(file))
}

/// Describes a block by its contents, such as "todo/essay: old".
fn describe_block(Update { directory, block }: &Update) -> String {
    let directory = directory.label();
    if block.files.is_empty() {
        format!("{directory}/: {}", tr!("empty"))
    } else {
        format!("{directory}/{}", listing(block, describe_file))
    }
}
