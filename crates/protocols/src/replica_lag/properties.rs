//! Session guarantees, durability and convergence.

use faultline_model::OpRecord;

use super::*;

type Global<'a> = GlobalState<'a, ReplicaLag>;
type Record = OpRecord<ReplicaLag>;

pub(super) fn all() -> Vec<Property<ReplicaLag>> {
    vec![
        Property::always(
            "read-your-writes",
            "A client always sees its own writes",
            "Terry et al. 1994 §3.1",
            |global| reads_reflect(global, |op| matches!(op, Op::Write(..)), "written"),
        )
        .is("K4"),
        Property::always(
            "monotonic-reads",
            "A client never reads a value older than one it has already read",
            "Terry et al. 1994 §3.2",
            |global| reads_reflect(global, |op| matches!(op, Op::Read(..)), "read"),
        )
        .is("K4"),
        Property::always(
            "acknowledged-writes-durable",
            "The primary has every acknowledged write",
            "Vogels 2008",
            acknowledged_writes_durable,
        )
        .is("K16"),
        Property::eventually(
            "converged",
            "There is one primary, and every running replica has the same log",
            "Vogels 2008",
            converged,
        ),
    ]
}

fn running_servers<'a>(global: &'a Global<'_>) -> impl Iterator<Item = (NodeId, &'a Server)> {
    global.up().filter_map(|(id, node)| match node {
        ReplicaLag::Server(server) => Some((id, server)),
        ReplicaLag::Client(_) => None,
    })
}

/// Returns the running primary with the latest timeline.
fn primary<'a>(global: &'a Global<'_>) -> Option<(NodeId, &'a Server)> {
    running_servers(global)
        .filter(|(_, server)| server.is_primary())
        .max_by_key(|(_, server)| server.timeline)
}

/// Returns the version that an operation read or wrote, if it succeeded.
fn version(record: &Record) -> Option<u64> {
    match &record.returned {
        Some((Answer::Done(version), _)) => Some(version.number),
        _ => None,
    }
}

fn key(op: &Op) -> Option<&Word> {
    if let Op::Write(key, _) | Op::Read(key, _) = op { Some(key) } else { None }
}

/// Checks that every read is at least as new as the same client's earlier operations of one kind on that key.
fn reads_reflect(global: &Global<'_>, is_kind: fn(&Op) -> bool, participle: &str) -> Verdict {
    for read in global.history.iter().filter(|record| matches!(record.op, Op::Read(..))) {
        let Some(returned) = version(read) else { continue };
        let mut earlier = global.history.iter().filter(|record| {
            record.client == read.client
                && is_kind(&record.op)
                && key(&record.op) == key(&read.op)
                && record.returned_event.is_some_and(|event| event < read.invoked_event)
        });
        if earlier.any(|record| version(record) > Some(returned)) {
            let client = global.name(read.client);
            let why = format!("“{}” returned an older value than {client} had already {participle}", read.op);
            return broken(why, &[read.client]);
        }
    }
    Ok(())
}

fn acknowledged_writes_durable(global: &Global<'_>) -> Verdict {
    let Some((id, primary)) = primary(global) else { return Ok(()) };
    let is_lost = |record: &&Record| {
        matches!(record.op, Op::Write(..))
            && version(record).is_some()
            && !primary.writes.iter().any(|entry| entry.write.op == record.id)
    };
    match global.history.iter().filter(is_lost).count() {
        0 => Ok(()),
        1 => broken(format!("{} is missing an acknowledged write", global.name(id)), &[id]),
        lost => broken(format!("{} is missing {lost} acknowledged writes", global.name(id)), &[id]),
    }
}

fn converged(global: &Global<'_>) -> Verdict {
    let Some((id, primary)) = primary(global) else { return broken("no primary is running", &[]) };
    let differs = |server: &Server| server.timeline != primary.timeline || server.writes != primary.writes;
    match running_servers(global).find(|(_, server)| differs(server)) {
        None => Ok(()),
        Some((other, _)) => {
            broken(format!("{} hasn't caught up with {}", global.name(other), global.name(id)), &[other, id])
        }
    }
}
