//! Session guarantees, durability and convergence.

use faultline_model::OpRecord;
use faultline_model::prelude::*;

use super::{Global, Op, ReplicaLag, Server};

type Record = OpRecord<ReplicaLag>;

pub(super) fn all() -> Vec<Property<ReplicaLag>> {
    vec![
        Property::always(
            "read-your-writes",
            "A client always sees its own writes",
            "Terry et al. 1994 §3.1",
            |global| check_session_reads(global, |op| matches!(op, Op::Write(..))),
        )
        .checker(Checker::SessionGuarantees),
        Property::always(
            "monotonic-reads",
            "A client never reads a value older than one it has already read",
            "Terry et al. 1994 §3.2",
            |global| check_session_reads(global, |op| matches!(op, Op::Read(..))),
        )
        .checker(Checker::SessionGuarantees),
        Property::always(
            "acknowledged-writes-durable",
            "The primary has every acknowledged write",
            "Vogels 2008",
            acknowledged_writes_durable,
        )
        .checker(Checker::Durability),
        Property::eventually(
            "converged",
            "There is one primary, and every running replica has the same log",
            "Vogels 2008",
            converged,
        ),
    ]
}

pub(super) fn running_servers<'a>(global: &'a Global<'_>) -> impl Iterator<Item = (NodeId, &'a Server)> {
    global.live_nodes().filter_map(|(id, node)| match node {
        ReplicaLag::Server(server) => Some((id, server)),
        ReplicaLag::Client(_) => None,
    })
}

/// Returns the running primary with the latest timeline.
pub(super) fn primary<'a>(global: &'a Global<'_>) -> Option<(NodeId, &'a Server)> {
    running_servers(global)
        .filter(|(_, server)| server.is_primary())
        .max_by_key(|(_, server)| server.timeline)
}

/// Returns the version that an operation read or wrote, if it succeeded.
fn version(record: &Record) -> Option<u64> {
    match &record.returned {
        Some((Response::Done(version), _)) => Some(version.number),
        _ => None,
    }
}

pub(super) fn key(op: &Op) -> Option<&Symbol> {
    if let Op::Write(key, _) | Op::Read(key, _) = op { Some(key) } else { None }
}

/// Checks that each read is at least as new as the client's earlier operations on the same key that match
/// `is_relevant`.
fn check_session_reads(global: &Global<'_>, is_relevant: fn(&Op) -> bool) -> Verdict {
    for read in global.history.iter().filter(|record| matches!(record.op, Op::Read(..))) {
        let Some(read_version) = version(read) else { continue };
        let mut earlier = global.history.iter().filter(|record| {
            record.client == read.client
                && is_relevant(&record.op)
                && key(&record.op) == key(&read.op)
                && record.returned_event.is_some_and(|event| event < read.invoked_event)
        });
        if let Some(newer) = earlier.find(|record| version(record) > Some(read_version)) {
            let (client, op) = (global.name(read.client), &read.op);
            let reason = if matches!(newer.op, Op::Write(..)) {
                tr!("“{op}” returned an older value than {client} had already written")
            } else {
                tr!("“{op}” returned an older value than {client} had already read")
            };
            return violation(reason, &[read.client]);
        }
    }
    Ok(())
}

/// Counts the acknowledged writes that are missing from the log of `primary`.
pub(super) fn lost_writes(global: &Global<'_>, primary: &Server) -> usize {
    let is_lost = |record: &&Record| {
        matches!(record.op, Op::Write(..))
            && version(record).is_some()
            && !primary.writes.iter().any(|entry| entry.write.op == record.id)
    };
    global.history.iter().filter(is_lost).count()
}

fn acknowledged_writes_durable(global: &Global<'_>) -> Verdict {
    let Some((id, primary)) = primary(global) else { return Ok(()) };
    match lost_writes(global, primary) {
        0 => Ok(()),
        lost => {
            let node = global.name(id);
            let reason = trn!(
                "{node} is missing {n} acknowledged write",
                "{node} is missing {n} acknowledged writes",
                lost
            );
            violation(reason, &[id])
        }
    }
}

fn converged(global: &Global<'_>) -> Verdict {
    let Some((id, primary)) = primary(global) else { return violation(tr!("no primary is running"), &[]) };
    let differs = |server: &Server| server.timeline != primary.timeline || server.writes != primary.writes;
    match running_servers(global).find(|(_, server)| differs(server)) {
        None => Ok(()),
        Some((lagging, _)) => {
            let (replica, primary) = (global.name(lagging), global.name(id));
            violation(tr!("{replica} hasn't caught up with {primary}"), &[lagging, id])
        }
    }
}
