//! Frangipani's safety properties and the ghost state behind them.
//!
//! An update that hasn't reached Petal is lost with its workstation's lease, as it would be in a crash of a
//! local Unix file system (§2.1). The properties allow for that.

use std::rc::Rc;

use faultline_i18n::translate;
use faultline_model::prelude::*;

use super::file_system::PerDirectory;
use super::petal::Rollback;
use super::{Block, Directory, Frangipani, Global, Lease, LockServer, Op, Petal, Record, Update};

/// An operation that ran in a cache: the blocks as it found them, and the changes that it made.
#[derive(Clone, Debug)]
pub struct Access {
    pub seen: Vec<Update>,
    pub record: Record,
}

/// A rename, with the version that it gave to each of its two directories.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Rename {
    lease: Lease,
    file: Symbol,
    source: (Directory, u64),
    destination: (Directory, u64),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Ghost {
    /// The latest update to each block, in any cache, and the lease under which it was made.
    latest: PerDirectory<Option<(Lease, Block)>>,
    /// The version of each block on Petal.
    on_disk: PerDirectory<u64>,
    /// The highest version of each block on Petal, counting the logs.
    pub(super) durable: PerDirectory<u64>,
    /// The leases that haven't been recovered, and whether each has expired.
    leases: Vec<(Lease, bool)>,
    /// The renames made under those leases that aren't completely on disk.
    renames: Vec<Rename>,
    /// The first operation that used an outdated block.
    stale: Option<(NodeId, Directory)>,
    /// The first rename that recovery left half done, and whether the half on disk is the removal.
    torn: Option<(Rename, bool)>,
    /// The versions that were durable when Petal last lost its disk.
    lost: PerDirectory<u64>,
    /// The first block that went back to its initial version that way.
    erased: Option<Rollback>,
}

impl Ghost {
    /// Records that the node `writer` has replaced the disk `petal` with a newly formatted one.
    pub(super) fn record_disk_loss(&mut self, writer: NodeId, petal: &Petal) {
        self.observe_disk(petal);
        self.lost = self.durable;
        let formatted = Petal::formatted();
        for directory in Directory::ALL {
            let (from, to) = (petal.blocks[directory].version, formatted.blocks[directory].version);
            if from > to {
                self.erased.get_or_insert(Rollback { writer, directory, from, to });
            }
        }
    }

    pub(super) fn observe(shared: &mut Rc<Ghost>, node: &Frangipani) {
        if matches!(node, Frangipani::Workstation(workstation) if workstation.accesses.0.is_empty()) {
            return;
        }
        let mut ghost = Ghost::clone(shared);
        match node {
            Frangipani::Workstation(workstation) => {
                workstation.accesses.0.iter().for_each(|access| ghost.on_access(workstation.lease, access));
            }
            Frangipani::LockServer(server) => ghost.observe_leases(server),
            Frangipani::Petal(petal) => ghost.observe_disk(petal),
        }
        if ghost != **shared {
            *shared = Rc::new(ghost);
        }
    }

    fn on_access(&mut self, lease: Lease, Access { seen, record }: &Access) {
        for &Update { directory, ref block } in seen {
            let misses_update = self.latest[directory]
                .as_ref()
                .is_some_and(|(writer, latest)| latest != block && self.leases.contains(&(*writer, false)));
            if misses_update || block.version < self.durable[directory] {
                self.stale.get_or_insert((lease.holder, directory));
            }
        }
        for update in &record.updates {
            self.latest[update.directory] = Some((lease, update.block.clone()));
        }
        if let (Op::Rename(_, file, _), [source, destination]) = (&record.op, &record.updates[..])
            && self.leases.iter().any(|(other, _)| *other == lease)
        {
            let [source, destination] =
                [source, destination].map(|half| (half.directory, half.block.version));
            self.renames.push(Rename { lease, file: file.clone(), source, destination });
        }
    }

    fn observe_disk(&mut self, petal: &Petal) {
        for directory in Directory::ALL {
            self.on_disk[directory] = petal.blocks[directory].version;
            self.durable[directory] = self.on_disk[directory].max(self.lost[directory]);
        }
        for update in petal.logs.iter().flat_map(|log| &log.records).flat_map(|record| &record.updates) {
            self.durable[update.directory] = self.durable[update.directory].max(update.block.version);
        }
        let on_disk = self.on_disk;
        self.renames.retain(|rename| rename.halves_on_disk(on_disk) != [true, true]);
    }

    /// Judges each rename when its lease has been recovered, which is when others can first see the result.
    fn observe_leases(&mut self, server: &LockServer) {
        self.leases = server.table.leases.iter().map(|entry| (entry.lease, entry.expired)).collect();
        for rename in std::mem::take(&mut self.renames) {
            let [is_removed, is_added] = rename.halves_on_disk(self.on_disk);
            if self.leases.iter().any(|(lease, _)| *lease == rename.lease) {
                self.renames.push(rename);
            } else if is_removed != is_added {
                self.torn.get_or_insert((rename, is_removed));
            }
        }
    }
}

impl Rename {
    fn halves_on_disk(&self, versions: PerDirectory<u64>) -> [bool; 2] {
        [self.source, self.destination].map(|(directory, version)| versions[directory] >= version)
    }
}

pub(super) fn all() -> Vec<Property<Frangipani>> {
    vec![
        Property::always(
            "cache-coherent",
            "Every operation sees all earlier updates, except unlogged ones whose lease has expired",
            "Frangipani §5",
            check_cache_coherent,
        ),
        Property::always(
            "atomic-rename",
            "After recovery, a rename is on disk either completely or not at all",
            "Frangipani §4",
            check_atomic_rename,
        ),
        Property::always(
            "no-rollback",
            "A block on disk is only ever replaced by a newer version",
            "Frangipani §4, §6",
            check_no_rollback,
        )
        .checker(Checker::Fencing),
    ]
}

pub(super) fn check_cache_coherent(global: &Global<'_>) -> Verdict {
    let Some((node, directory)) = global.ghost.stale else { return Ok(()) };
    violation(
        tr!(
            "{name} used a stale copy of {directory}/",
            name = global.name(node),
            directory = directory.label()
        ),
        &[node],
    )
}

pub(super) fn check_atomic_rename(global: &Global<'_>) -> Verdict {
    let Some((Rename { lease, file, .. }, is_removed)) = &global.ghost.torn else { return Ok(()) };
    let (name, file) = (global.name(lease.holder), translate(file));
    let reason = if *is_removed {
        tr!("{name}'s rename left {file} in neither directory")
    } else {
        tr!("{name}'s rename left {file} in both directories")
    };
    violation(reason, &[lease.holder])
}

/// Returns `true` if the disk is still as a torn rename left it, with the file in both directories or in neither.
pub(super) fn is_still_torn(global: &Global<'_>) -> bool {
    let Some((Rename { file, .. }, is_removed)) = &global.ghost.torn else { return false };
    global.nodes().any(|(_, node, _)| {
        let Frangipani::Petal(petal) = node else { return false };
        Directory::ALL
            .iter()
            .all(|&directory| petal.blocks[directory].files.contains_key(file) != *is_removed)
    })
}

fn check_no_rollback(global: &Global<'_>) -> Verdict {
    for (id, node, _) in global.nodes() {
        if let Frangipani::Petal(petal) = node
            && let Some(Rollback { writer, directory, from, to }) = petal.rollback.or(global.ghost.erased)
        {
            let (name, directory) = (global.name(writer), directory.label());
            let reason = tr!("{name} overwrote version {from} of {directory}/ with an outdated version {to}");
            return violation(reason, &[writer, id]);
        }
    }
    Ok(())
}
