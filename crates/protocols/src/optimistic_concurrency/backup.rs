//! The backup, which logs a transaction's writes before they commit and applies them afterward.

use faultline_model::prelude::*;

use super::{APPLY, Ctx, Durable, IGNORE, LOG, Msg, Objects, Stamp, VOTE};

/// The latest COMMIT-BACKUP record from one coordinator.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct Record {
    stamp: Stamp,
    pub(super) writes: Objects,
}

impl Record {
    /// Raises the stamp to at least `stamp`. A later transaction doubles as a TRUNCATE for the previous one.
    fn advance_to(&mut self, stamp: Stamp, objects: &mut Objects) {
        if stamp.number > self.stamp.number {
            self.apply_log(objects);
        }
        self.stamp = self.stamp.max(stamp);
    }

    /// Moves the logged writes into `objects`.
    fn apply_log(&mut self, objects: &mut Objects) {
        for (key, new) in std::mem::take(&mut self.writes).iter() {
            // Different coordinators may truncate in any order.
            if objects.get(key).is_none_or(|old| old.version < new.version) {
                objects.insert(key.clone(), *new);
            }
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Backup {
    pub(super) objects: Objects,
    /// One log per coordinator (§3).
    pub(super) logs: SortedMap<NodeId, Record>,
}

impl Backup {
    pub(super) fn new(objects: Objects) -> Backup {
        Backup { objects, logs: SortedMap::new() }
    }

    /// Returns `true` if this version of `key`, or a later one, has been applied or logged.
    pub(super) fn has(&self, key: &str, version: u64) -> bool {
        let mut copies = self.logs.values().map(|record| &record.writes).chain([&self.objects]);
        copies.any(|objects| objects.get(key).is_some_and(|object| object.version >= version))
    }

    pub(super) fn on_message(&mut self, coordinator: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        let (stamp, record) = (msg.stamp(), self.logs.entry(coordinator).or_default());
        let (rule, reply) = match msg {
            // A vote request gets an answer even if it's stale.
            Msg::RequestVote(_) => {
                record.advance_to(stamp, &mut self.objects);
                (VOTE, Some(Msg::Vote(record.stamp, !record.writes.is_empty(), record.writes.clone())))
            }
            _ if stamp < record.stamp => return cx.because(IGNORE),
            Msg::CommitBackup(_, writes) => {
                record.advance_to(stamp, &mut self.objects);
                record.writes = writes;
                (LOG, Some(Msg::Ack(stamp)))
            }
            Msg::Truncate(_) => {
                record.apply_log(&mut self.objects);
                record.stamp = stamp;
                (APPLY, None)
            }
            _ => {
                record.advance_to(stamp, &mut self.objects);
                (APPLY, None)
            }
        };
        cx.because(rule);
        cx.persist(Durable::Backup(self.clone()));
        if let Some(reply) = reply {
            cx.send(coordinator, reply);
        }
    }
}
