//! Durability, the absence of split brain, and linearizability.

use faultline_model::prelude::*;

use super::{Mode, Op, PrimaryBackup, Server};

pub(super) fn all() -> Vec<Property<PrimaryBackup>> {
    vec![
        Property::always(
            "acknowledged-writes-durable",
            "A server that goes live has every acknowledged write",
            "Scales et al. 2010 §2.2, Output Requirement",
            check_acknowledged_writes,
        )
        .checker(Checker::Durability),
        Property::always(
            "no-split-brain",
            "At most one server goes live",
            "Scales et al. 2010 §2.3",
            |global| match live_servers(global)[..] {
                [(a, _), (b, _), ..] => violation(
                    tr!("{a} and {b} have both gone live", a = global.name(a), b = global.name(b)),
                    &[a, b],
                ),
                _ => Ok(()),
            },
        )
        .checker(Checker::ElectionSafety),
        Property::linearizable("Herlihy & Wing 1990 §2", |global| {
            check_monotonic_versions(global, |(Op::Write(key, _) | Op::Read(key))| key.clone())
        }),
    ]
}

/// Returns the running servers that have gone live.
pub(super) fn live_servers<'a>(global: &GlobalState<'a, PrimaryBackup>) -> Vec<(NodeId, &'a Server)> {
    let as_live = |(id, node): (NodeId, &'a PrimaryBackup)| match node {
        PrimaryBackup::Server(server) if server.mode == Mode::Live => Some((id, server)),
        _ => None,
    };
    global.live_nodes().filter_map(as_live).collect()
}

fn check_acknowledged_writes(global: &GlobalState<'_, PrimaryBackup>) -> Verdict {
    for (id, server) in live_servers(global) {
        let acknowledged =
            global.history.iter().filter(|record| matches!(record.returned, Some((Response::Done(_), _))));
        let mut writes = acknowledged.filter(|record| matches!(record.op, Op::Write(..)));
        if let Some(lost) = writes.find(|record| !server.log.iter().any(|entry| entry.id == record.id)) {
            let reason = tr!(
                "“{operation}” was acknowledged to {client}, but {server} doesn't have it",
                operation = lost.op,
                client = global.name(lost.client),
                server = global.name(id)
            );
            return violation(reason, &[id]);
        }
    }
    Ok(())
}
