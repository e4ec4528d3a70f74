//! The lock server: sticky multiple-reader, single-writer locks that are held under leases (§6).

use faultline_model::prelude::*;

use super::file_system::PerDirectory;
use super::{
    AWAIT_RECOVERY, Ctx, Directory, Durable, EXPIRE, FREE_LOCKS, GRANT, IGNORE, Msg, REJECT, RELEASED,
    RENEWED, REVOKE, Timer,
};

/// Identifies a lease. A workstation takes a new one, with a new log, each time it mounts the file system.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Lease {
    pub holder: NodeId,
    pub number: u64,
}

/// A lock mode. Each one permits everything that the ones before it do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Mode {
    #[default]
    Unlocked,
    Read,
    Write,
}

impl Mode {
    /// Returns the strongest mode that another workstation may hold at the same time.
    fn compatible(self) -> Mode {
        match self {
            Mode::Unlocked => Mode::Write,
            Mode::Read => Mode::Read,
            Mode::Write => Mode::Unlocked,
        }
    }
}

/// One workstation's hold on a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Hold {
    pub directory: Directory,
    pub mode: Mode,
    /// Numbers the lock's grants, so that both sides can recognize messages about an earlier one.
    pub grant: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Lock {
    pub holders: Vec<(Lease, Hold)>,
    /// The number of grants so far.
    pub grants: u64,
}

/// A lease that is live, or that has expired and keeps its locks until its log has been replayed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LeaseEntry {
    pub lease: Lease,
    pub expired: bool,
    /// The lease under which the recovery daemon runs, which holds the exclusive lock on this log (§6).
    pub daemon: Option<Lease>,
}

/// The state that survives a restart of the lock server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct LockTable {
    pub locks: PerDirectory<Lock>,
    pub leases: Vec<LeaseEntry>,
    /// Each workstation's highest lease number, so that a delayed renewal can't reopen a lease.
    pub newest: SortedMap<NodeId, u64>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct LockServer {
    pub table: LockTable,
    /// The requests for each lock, oldest first. Workstations repeat them, so they needn't be durable.
    pub waiting: PerDirectory<Vec<(Lease, Mode)>>,
}

impl LockServer {
    /// Restarts every live lease in full, so that none can expire early.
    pub(super) fn boot(table: LockTable, cx: &mut Ctx<'_>) -> LockServer {
        for entry in table.leases.iter().filter(|entry| !entry.expired) {
            cx.set_timer(Timer::Expiry(entry.lease), cx.params().lease);
        }
        LockServer { table, ..LockServer::default() }
    }

    pub(super) fn on_message(&mut self, msg: Msg, cx: &mut Ctx<'_>) {
        // No reply may depend on a change to the table that a crash could still undo.
        cx.flush();
        cx.because(IGNORE);
        if let Msg::Renew(lease, _) = msg {
            self.open_if_new(lease, cx);
        }
        match msg {
            Msg::Renew(lease, _)
            | Msg::Request(lease, ..)
            | Msg::Release(lease, _)
            | Msg::Recovered { lease, .. }
                if !self.is_live(lease) =>
            {
                cx.send_because(REJECT, lease.holder, Msg::Expired(lease));
            }
            Msg::Renew(lease, sent_at) => {
                cx.set_timer(Timer::Expiry(lease), cx.params().lease);
                cx.send_because(RENEWED, lease.holder, Msg::Renewed(lease, sent_at));
                self.assign_recoveries(Some(lease), cx);
            }
            Msg::Request(lease, held, mode) => self.on_request(lease, held, mode, cx),
            Msg::Release(lease, held) => self.on_release(lease, held, cx),
            Msg::Recovered { lease, failed } => self.on_recovered(lease, failed, cx),
            _ => {}
        }
    }

    fn is_live(&self, lease: Lease) -> bool {
        self.table.leases.iter().any(|entry| entry.lease == lease && !entry.expired)
    }

    fn persist(&self, cx: &mut Ctx<'_>) {
        cx.persist(Durable::LockServer(self.table.clone()));
    }

    fn open_if_new(&mut self, lease: Lease, cx: &mut Ctx<'_>) {
        let newest = self.table.newest.entry(lease.holder).or_default();
        if lease.number > *newest {
            *newest = lease.number;
            self.table.leases.push(LeaseEntry { lease, expired: false, daemon: None });
            self.persist(cx);
        }
    }

    /// Queues a request. A repeated request also repeats the grant or the revocations that it led to.
    fn on_request(&mut self, lease: Lease, held: Hold, mode: Mode, cx: &mut Ctx<'_>) {
        let directory = held.directory;
        self.release(lease, held, cx);
        let holders = &self.table.locks[directory].holders;
        let granted = holders.iter().find(|(holder, hold)| *holder == lease && hold.mode >= mode);
        let waiting = &mut self.waiting[directory];
        if let Some(&(_, hold)) = granted {
            cx.send_because(GRANT, lease.holder, Msg::Grant(lease, hold));
        } else if let Some((_, wanted)) = waiting.iter_mut().find(|(waiter, _)| *waiter == lease) {
            *wanted = mode.max(*wanted);
        } else {
            waiting.push((lease, mode));
        }
        self.serve(directory, cx);
    }

    /// Passes the lock on. Until it has been granted, the remaining holders already have their revocations.
    fn on_release(&mut self, lease: Lease, held: Hold, cx: &mut Ctx<'_>) {
        if self.release(lease, held, cx) && self.grant_waiting(held.directory, cx) {
            self.revoke_conflicting(held.directory, cx);
        }
    }

    /// Weakens a hold to what its holder says remains. Returns `true` if that changed anything.
    fn release(&mut self, lease: Lease, held: Hold, cx: &mut Ctx<'_>) -> bool {
        let holders = &mut self.table.locks[held.directory].holders;
        let is_weakened = |hold: &Hold| hold.grant == held.grant && hold.mode > held.mode;
        let Some((_, hold)) = holders.iter_mut().find(|(holder, hold)| *holder == lease && is_weakened(hold))
        else {
            return false;
        };
        *hold = held;
        holders.retain(|(_, hold)| hold.mode != Mode::Unlocked);
        cx.because(RELEASED);
        self.persist(cx);
        true
    }

    fn serve(&mut self, directory: Directory, cx: &mut Ctx<'_>) {
        self.grant_waiting(directory, cx);
        self.revoke_conflicting(directory, cx);
    }

    /// Returns the holds that block the oldest request for a lock, each with the mode that it may keep.
    fn conflicts(&self, directory: Directory) -> impl Iterator<Item = (Lease, Hold, Mode)> {
        let next = self.waiting[directory].first();
        self.table.locks[directory].holders.iter().filter_map(move |&(holder, hold)| {
            let &(waiter, mode) = next?;
            (holder != waiter && hold.mode > mode.compatible()).then_some((holder, hold, mode.compatible()))
        })
    }

    /// Grants requests in order until one conflicts with a holder. Returns `true` if it granted any.
    fn grant_waiting(&mut self, directory: Directory, cx: &mut Ctx<'_>) -> bool {
        let queued = self.waiting[directory].len();
        while !self.waiting[directory].is_empty() && self.conflicts(directory).next().is_none() {
            let (lease, mode) = self.waiting[directory].remove(0);
            let lock = &mut self.table.locks[directory];
            lock.grants += 1;
            let hold = Hold { directory, mode, grant: lock.grants };
            lock.holders.retain(|(holder, _)| *holder != lease);
            lock.holders.push((lease, hold));
            self.persist(cx);
            cx.send_because(GRANT, lease.holder, Msg::Grant(lease, hold));
        }
        self.waiting[directory].len() < queued
    }

    fn revoke_conflicting(&self, directory: Directory, cx: &mut Ctx<'_>) {
        for (lease, hold, keep) in self.conflicts(directory) {
            if self.is_live(lease) {
                cx.send_because(REVOKE, lease.holder, Msg::Revoke(lease, hold, keep));
            } else {
                cx.because(AWAIT_RECOVERY);
            }
        }
    }

    /// Ends a lease but leaves its locks held, because the blocks that they cover may be half written.
    pub(super) fn on_expiry(&mut self, lease: Lease, cx: &mut Ctx<'_>) {
        self.table.leases.iter_mut().for_each(|entry| entry.expired |= entry.lease == lease);
        self.persist(cx);
        for directory in Directory::ALL {
            self.waiting[directory].retain(|(waiter, _)| *waiter != lease);
            self.serve(directory, cx);
        }
        self.assign_recoveries(None, cx);
        cx.because(EXPIRE);
    }

    /// Finds a daemon for every expired lease that lacks one, and resends the assignments of `remind`.
    fn assign_recoveries(&mut self, remind: Option<Lease>, cx: &mut Ctx<'_>) {
        let LockTable { leases, newest, .. } = &self.table;
        let is_current =
            |entry: &&LeaseEntry| !entry.expired && newest[&entry.lease.holder] == entry.lease.number;
        let candidate = leases.iter().find(is_current).map(|entry| entry.lease);
        for index in 0..leases.len() {
            let LeaseEntry { lease: failed, expired: true, daemon } = self.table.leases[index] else {
                continue;
            };
            let Some(lease) = daemon.or(candidate) else { continue };
            if daemon.is_none() {
                self.table.leases[index].daemon = Some(lease);
                self.persist(cx);
            }
            if daemon.is_none() || daemon == remind {
                cx.send(lease.holder, Msg::Recover { lease, failed });
            }
        }
    }

    /// Frees a recovered lease's locks, including those on any logs that it was itself replaying. Reassigning
    /// these logs any earlier would let the failed daemon's delayed writes land after recovery.
    fn on_recovered(&mut self, daemon: Lease, failed: Lease, cx: &mut Ctx<'_>) {
        let leases = &mut self.table.leases;
        let is_assigned = |entry: &LeaseEntry| entry.lease == failed && entry.daemon == Some(daemon);
        let Some(index) = leases.iter().position(is_assigned) else { return };
        leases.remove(index);
        for entry in leases.iter_mut().filter(|entry| entry.daemon == Some(failed)) {
            entry.daemon = None;
        }
        for directory in Directory::ALL {
            self.table.locks[directory].holders.retain(|(holder, _)| *holder != failed);
        }
        self.persist(cx);
        Directory::ALL.into_iter().for_each(|directory| self.serve(directory, cx));
        self.assign_recoveries(Some(daemon), cx);
        cx.because(FREE_LOCKS);
    }
}
