//! Counts the anomalies that no single node can see: stale reads, lost writes, dead letters and duplicate effects.

use std::iter::successors;
use std::ops::Range;

use faultline_model::{NodeId, SortedMap, Time};
use serde::Serialize;

use crate::message::{Context, Stamp};
use crate::treap::{TreapMap, TreapSet};

/// The number of recent writes that are checked for loss and repetition, and that a shard deduplicates.
pub const REMEMBERED_WRITES: usize = 50_000;

/// The identity of a write, which its retries and redeliveries share. Older requests sort first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Effect {
    pub started: Time,
    pub path: u64,
}

impl Effect {
    /// Returns the write that a queue is delivering, if `context` is part of such a delivery.
    pub fn queued(context: &Context) -> Option<Effect> {
        context.queued_write.map(|path| Effect { started: context.started, path })
    }
}

/// The outcome of a queued write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Fate {
    Applied,
    Lost,
}

#[derive(Clone, Debug, Default, Hash)]
struct Shard {
    acknowledged: TreapSet<u64>,
    /// The versions that each failover discarded.
    discarded: Vec<Range<u64>>,
}

impl Shard {
    fn is_lost(&self, version: u64) -> bool {
        self.discarded.iter().any(|range| range.contains(&version))
    }
}

#[derive(Clone, Debug, Default, Hash, Serialize)]
pub struct Audit {
    /// The number of measured requests that returned a row.
    pub reads: u64,
    pub stale_reads: u64,
    pub lost_writes: u64,
    pub dead_letters: u64,
    pub duplicate_effects: u64,
    /// The newest version that a client has seen acknowledged, by database and key.
    #[serde(skip)]
    newest: SortedMap<u16, TreapMap<u32, u64>>,
    /// The entries of `newest` for each pending read's key when it began, by request and database.
    #[serde(skip)]
    floors: TreapMap<(u64, u16), u64>,
    /// The version with which each recent write was last committed.
    #[serde(skip)]
    effects: TreapMap<Effect, u64>,
    /// The recent queued writes that have been applied or discarded.
    #[serde(skip)]
    fates: TreapMap<Effect, Fate>,
    #[serde(skip)]
    shards: SortedMap<NodeId, Shard>,
}

impl Audit {
    pub(super) fn start(&mut self, context: &Context) {
        for (&database, rows) in &self.newest {
            if let Some(&version) = rows.get(&context.key) {
                self.floors.insert((context.request, database), version);
            }
        }
    }

    pub(super) fn finish(&mut self, context: &Context, stamp: Option<Stamp>, is_measured: bool) {
        let mut floor = 0;
        while let Some((&(request, database), &version)) = self.floors.first_from(&(context.request, 0))
            && request == context.request
        {
            self.floors.remove(&(request, database));
            if stamp.is_some_and(|stamp| stamp.database == database) {
                floor = version;
            }
        }
        match stamp {
            Some(Stamp { database, version, is_write: true }) => {
                let rows = self.newest.entry(database).or_default();
                rows.insert(context.key, rows.get(&context.key).map_or(version, |&it| it.max(version)));
            }
            Some(Stamp { version, .. }) if is_measured => {
                self.reads += 1;
                self.stale_reads += u64::from(version < floor);
            }
            _ => {}
        }
    }

    pub(super) fn commit(&mut self, shard: NodeId, version: u64, effect: Effect) {
        // Repeating a write that a failover discarded leaves it applied once.
        let survives = |version| self.shards.get(&shard).is_none_or(|shard| !shard.is_lost(version));
        if survives(version) {
            self.duplicate_effects += u64::from(self.effects.get(&effect).copied().is_some_and(survives));
            self.effects.insert(effect, version);
        }
        forget_oldest(&mut self.effects);
    }

    pub(super) fn discard(&mut self, write: Effect) {
        if !self.fates.contains_key(&write) {
            self.lost_writes += 1;
            self.fates.insert(write, Fate::Lost);
            forget_oldest(&mut self.fates);
        }
    }

    pub(super) fn apply(&mut self, write: Effect) {
        // A delivery that timed out can still take effect after the queue has given up.
        self.lost_writes -= u64::from(self.fates.get(&write) == Some(&Fate::Lost));
        self.fates.insert(write, Fate::Applied);
        forget_oldest(&mut self.fates);
    }

    pub(super) fn acknowledge(&mut self, shard: NodeId, version: u64) {
        let shard = self.shards.entry(shard).or_default();
        // A deposed primary can still acknowledge writes.
        if shard.is_lost(version) && !shard.acknowledged.contains(&version) {
            self.lost_writes += 1;
        }
        shard.acknowledged.insert(version);
        if shard.acknowledged.len() > REMEMBERED_WRITES {
            shard.acknowledged.pop_first();
        }
    }

    pub(super) fn promote(&mut self, shard: NodeId, survived: u64, start: u64) {
        let (shard, discarded) = (self.shards.entry(shard).or_default(), (survived + 1).min(start)..start);
        let first_from = |version| shard.acknowledged.first_from(&version).copied().filter(|&it| it < start);
        let acknowledged = successors(first_from(discarded.start), |version| first_from(version + 1));
        let newly_lost = acknowledged.filter(|&version| !shard.is_lost(version));
        self.lost_writes += newly_lost.count() as u64;
        shard.discarded.push(discarded);
    }

    /// Returns, for each of two versions of a shard's data, the number of its writes that the other lacks.
    pub fn divergence(&self, shard: NodeId, mut versions: [u64; 2]) -> [u64; 2] {
        let failovers = self.shards.get(&shard).map_or(&[][..], |shard| &shard.discarded);
        let mut counts = [0; 2];
        // Rewind the newer version, an epoch at a time, until the two histories meet.
        while versions[0] != versions[1] {
            let newer = usize::from(versions[1] > versions[0]);
            let (version, older) = (versions[newer], versions[1 - newer]);
            let failover = failovers.iter().filter(|it| older < it.end && it.end <= version);
            let (start, previous) =
                failover.max_by_key(|it| it.end).map_or((older, older), |it| (it.end, it.start - 1));
            counts[newer] += version - start;
            versions[newer] = previous;
        }
        counts
    }
}

fn forget_oldest<V: Clone>(writes: &mut TreapMap<Effect, V>) {
    if writes.len() > REMEMBERED_WRITES {
        writes.pop_first();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn divergence_follows_each_history_across_failovers() {
        let (mut audit, shard) = (Audit::default(), NodeId(0));
        assert_eq!(audit.divergence(shard, [7, 10]), [0, 3]);
        // The replica takes over at version 7, while the old primary goes on to 20.
        audit.promote(shard, 7, 100);
        assert_eq!(audit.divergence(shard, [20, 105]), [13, 5]);
        assert_eq!(audit.divergence(shard, [4, 105]), [0, 8]);
        assert_eq!(audit.divergence(shard, [103, 105]), [0, 2]);
        // The old primary takes over again, without having caught up.
        audit.promote(shard, 20, 200);
        assert_eq!(audit.divergence(shard, [105, 202]), [5, 15]);
    }
}
