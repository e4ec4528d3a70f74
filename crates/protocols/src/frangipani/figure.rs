//! The figure: each directory's contents on disk, its lock and its cached copies, beside the first workstation's log.

use faultline_i18n::translate;
use faultline_model::prelude::*;
use faultline_model::{Countdown, Locks, Resource};

use super::file_system::{FIRST_FILE, listing};
use super::properties::is_still_torn;
use super::{
    Block, DISK, Directory, Frangipani, Global, LOCK_SERVER, LockServer, Mode, Petal, Update, WORKSTATION,
};

/// The number of logged blocks that are drawn.
const LOG_ROWS: usize = 3;

/// Draws the directories that have been used, and the log if there is one.
pub(super) fn directories(global: &Global<'_>) -> Option<Locks> {
    let [Frangipani::LockServer(server), Frangipani::Petal(petal)] =
        [LOCK_SERVER, DISK].map(|role| (global.node)(global.cast.node_with_role(role)).0)
    else {
        return None;
    };
    let is_used =
        |directory: &Directory| *directory == Directory::Todo || server.table.locks[*directory].grants > 0;
    let panel = |directory: Directory| Resource {
        name: format!("{}/{}", directory.label(), translate(FIRST_FILE)),
        value: Some(on_disk(global, &petal.blocks[directory])),
        rows: [lock_row(global, server, directory)].into_iter().chain(copies(global, directory)).collect(),
        is_harmed: is_still_torn(global) || petal.rollback.is_some_and(|it| it.directory == directory),
        ..lock(global, server, directory)
    };
    let resources = Directory::ALL.into_iter().filter(is_used).map(panel);
    Some(Locks {
        resources: resources.chain(global.params.log.then(|| log(global, petal))).collect(),
        ..Locks::default()
    })
}

fn contents(block: &Block) -> String {
    if block.files.is_empty() {
        tr!("no file").to_owned()
    } else {
        listing(block, |_, text| text.to_string())
    }
}

fn on_disk(global: &Global<'_>, block: &Block) -> Card {
    // Versions matter only to the log.
    let caption = if global.params.log {
        format!("{} v{}", tr!("Disk"), block.version)
    } else {
        tr!("on disk").to_owned()
    };
    Card::new(contents(block)).tag(caption).hue(Hue::Gray)
}

fn block_row(label: &str, block: &Block) -> Card {
    Card::new(label).tag(contents(block)).hue(Hue::Gray).solid(true)
}

/// Lists a block's cached copies, which are dashed while dirty.
fn copies(global: &Global<'_>, directory: Directory) -> Vec<Card> {
    let mut rows = vec![];
    for (id, node, is_up) in global.nodes() {
        let Frangipani::Workstation(workstation) = node else { continue };
        let (name, entry) = (global.name(id), &workstation.cache[directory]);
        // The log's panel leaves room only for a name.
        let label = if global.params.log { name.to_owned() } else { tr!("{name}’s cache") };
        rows.push(match &entry.block {
            Some(block) if is_up => block_row(&label, block).solid(!entry.dirty),
            Some(block) => block_row(&label, block).struck_out(true),
            None => Card::new(label).tag("–"),
        });
    }
    rows
}

/// Names a lock's mode and its holders.
fn lock_row(global: &Global<'_>, server: &LockServer, directory: Directory) -> Card {
    let holders = &server.table.locks[directory].holders;
    let names: Vec<&str> = holders.iter().map(|(lease, _)| global.name(lease.holder)).collect();
    let mode = match holders.first() {
        Some((_, hold)) if hold.mode == Mode::Write => tr!("write lock"),
        Some(_) => tr!("read lock"),
        None => tr!("Unlocked"),
    };
    Card::new(mode).tag(names.join(", "))
}

/// Draws a padlock, with the lease of a holder that has crashed or missed a renewal.
fn lock(global: &Global<'_>, server: &LockServer, directory: Directory) -> Resource {
    let (id, holders) = (global.cast.node_with_role(LOCK_SERVER), &server.table.locks[directory].holders);
    let (length, clock) = (global.params.lease, (global.clock)(id));
    let expiring = holders.iter().find_map(|(lease, _)| {
        let start = global.display(id).renewed_at.get(&lease.holder).copied();
        let countdown = Countdown::new(tr!("Lease"), start, length, &clock, global.now);
        let is_overdue = start.is_some() && countdown.since + Duration(length.0 / 2) < global.now;
        (is_overdue || !global.is_up(lease.holder)).then_some(countdown)
    });
    Resource {
        is_locked: global.params.locks.then_some(!holders.is_empty()),
        owner: if let [(lease, _)] = &holders[..] { Some(lease.holder) } else { None },
        lease: expiring,
        ..Resource::default()
    }
}

/// Lists the latest blocks in the first workstation's log. Those that are newer than the disk's are dashed.
fn log(global: &Global<'_>, petal: &Petal) -> Resource {
    let owner = global.cast.node_with_role(WORKSTATION);
    let records = petal.logs.iter().filter(|log| log.lease.holder == owner).flat_map(|log| &log.records);
    let row = |Update { directory, block }: &Update| {
        block_row(&format!("{} v{}", directory.label(), block.version), block)
            .solid(block.version <= petal.blocks[*directory].version)
    };
    let mut rows: Vec<Card> =
        records.flat_map(|record| &record.updates).rev().take(LOG_ROWS).map(row).collect();
    rows.reverse();
    rows.resize(LOG_ROWS, Card::default());
    Resource { name: tr!("{name}’s log", name = global.name(owner)), rows, ..Resource::default() }
}
