//! The guarantees of Zab, of ZooKeeper's reads, and of the lock recipe.

use std::rc::Rc;

use faultline_model::prelude::*;

use super::{Call, Client, Lock, Op, Path, Server, SessionId, Tree, Txn, ZooKeeper};

type Global<'a> = GlobalState<'a, ZooKeeper>;

/// The transactions delivered so far, each with the epoch in which a server first delivered it.
#[derive(Clone, Debug, Default, Hash, Serialize)]
pub struct Ghost {
    pub committed: Vec<(Txn, u64)>,
}

impl Ghost {
    pub(super) fn record(ghost: &mut Rc<Ghost>, server: &Server) {
        for txn in server.delivered().iter().skip(ghost.committed.len()) {
            Rc::make_mut(ghost).committed.push((txn.clone(), server.peer.stable.current_epoch));
        }
    }

    fn has_expired(&self, session: SessionId) -> bool {
        let mut requests = self.committed.iter().map(|(txn, _)| &txn.request);
        requests.any(|request| request.id.session == session && request.call == Call::CloseSession)
    }
}

pub(super) fn all() -> Vec<Property<ZooKeeper>> {
    vec![
        Property::always(
            "total-order",
            "All servers apply the same transactions in the same order",
            "Zab, total order",
            check_total_order,
        )
        .checker(Checker::StateMachineSafety),
        Property::always(
            "primary-integrity",
            "A leader has every transaction that was committed in an earlier epoch",
            "Zab, primary integrity",
            check_primary_integrity,
        )
        .checker(Checker::LeaderCompleteness),
        Property::always(
            "client-order",
            "A client never sees an older version than one it has already read or written",
            "ZooKeeper §2.3, §4.4",
            check_client_order,
        )
        .checker(Checker::SessionGuarantees),
        Property::linearizable("ZooKeeper §2.3, §4.4", |global| check_monotonic_versions(global, path)),
        Property::always(
            "mutual-exclusion",
            "At most one client with an unexpired session holds the lock",
            "ZooKeeper §2.4",
            check_mutual_exclusion,
        )
        .checker(Checker::MutualExclusion),
        Property::always(
            "no-orphaned-lock",
            "Each znode in the lock's queue belongs to a different open session",
            "ZooKeeper §2.4; Curator issue 3",
            check_no_orphaned_lock,
        ),
        Property::eventually(
            "lock-granted",
            "If clients are waiting for the lock, one of them gets it",
            "ZooKeeper §2.4",
            check_lock_granted,
        )
        .checker(Checker::Liveness),
    ]
}

/// Returns the path whose version an operation reports. All other operations report version 0.
fn path(op: &Op) -> Option<Path> {
    match op {
        Op::Write(path, _) | Op::Read(path) | Op::Watch(path) | Op::Create(_, path) | Op::Delete(path) => {
            Some(path.clone())
        }
        Op::Sync | Op::List(_) | Op::Lock | Op::Unlock => None,
    }
}

/// Returns each server's ID and state, and whether it is up.
pub(super) fn servers<'a>(global: &Global<'a>) -> impl Iterator<Item = (NodeId, &'a Server, bool)> {
    global.nodes().filter_map(|(id, node, is_up)| match node {
        ZooKeeper::Server(server) => Some((id, &**server, is_up)),
        ZooKeeper::Client(_) => None,
    })
}

/// Returns the most recent tree. Every other server's is an earlier state of it.
pub(super) fn newest_tree<'a>(global: &Global<'a>) -> Option<&'a Tree> {
    servers(global).map(|(_, server, _)| &server.tree).max_by_key(|tree| tree.zxid)
}

pub(super) fn live_clients<'a>(global: &Global<'a>) -> impl Iterator<Item = (NodeId, &'a Client)> {
    global.live_nodes().filter_map(|(id, node)| match node {
        ZooKeeper::Client(client) => Some((id, &**client)),
        ZooKeeper::Server(_) => None,
    })
}

fn check_total_order(global: &Global<'_>) -> Verdict {
    for (id, server, _) in servers(global) {
        let mut pairs = server.delivered().iter().zip(&global.ghost.committed);
        if let Some((_, (lost, _))) = pairs.find(|(txn, (committed, _))| *txn != committed) {
            return missing_transaction(global, id, lost);
        }
    }
    Ok(())
}

fn check_primary_integrity(global: &Global<'_>) -> Verdict {
    for (id, server, _) in servers(global).filter(|(_, server, _)| server.peer.is_leading()) {
        let stable = &server.peer.stable;
        for (index, (txn, epoch)) in global.ghost.committed.iter().enumerate() {
            if *epoch < stable.current_epoch && stable.history.get(index) != Some(txn) {
                return missing_transaction(global, id, txn);
            }
        }
    }
    Ok(())
}

fn missing_transaction(global: &Global<'_>, server: NodeId, txn: &Txn) -> Verdict {
    let reason =
        tr!("{node} lacks the committed transaction {zxid}", node = global.name(server), zxid = txn.zxid);
    violation(reason, &[server])
}

fn check_client_order(global: &Global<'_>) -> Verdict {
    let mut latest: SortedMap<(NodeId, Option<Path>), u64> = SortedMap::new();
    for record in global.history.iter() {
        let Some((Response::Done(version), _)) = &record.returned else { continue };
        if latest.insert((record.client, path(&record.op)), version.number) > Some(version.number) {
            let reason = tr!(
                "{client} got “{value}” for {operation}, but a newer version had already been returned",
                client = global.name(record.client),
                value = version,
                operation = record.op
            );
            return violation(reason, &[record.client]);
        }
    }
    Ok(())
}

/// A client whose session has expired may not know it yet, so only fencing can protect a resource from it.
fn check_mutual_exclusion(global: &Global<'_>) -> Verdict {
    let holders = live_clients(global)
        .filter(|(_, client)| client.lock.is_held() && !global.ghost.has_expired(client.session));
    let holders: Vec<NodeId> = holders.map(|(id, _)| id).collect();
    if holders.len() <= 1 {
        return Ok(());
    }
    let clients = global.cast.format_names(&holders);
    violation(tr!("multiple clients believe they hold the lock: {clients}", clients = clients), &holders)
}

pub(super) fn check_no_orphaned_lock(global: &Global<'_>) -> Verdict {
    let Some(tree) = newest_tree(global) else { return Ok(()) };
    let mut owners = SortedSet::new();
    for owner in tree.children(&Path::lock()).into_iter().filter_map(|(_, znode)| znode.creator) {
        if !tree.is_open(owner) || !owners.insert(owner) {
            let client = global.name(owner.client);
            let reason = tr!(
                "{client} has left a znode in the lock's queue that it will never delete",
                client = client
            );
            return violation(reason, &[owner.client]);
        }
    }
    Ok(())
}

fn check_lock_granted(global: &Global<'_>) -> Verdict {
    match live_clients(global).find(|(_, client)| client.lock != Lock::Free) {
        Some((id, _)) if !live_clients(global).any(|(_, client)| client.lock.is_held()) => {
            violation(tr!("{node} is waiting for the lock", node = global.name(id)), &[id])
        }
        _ => Ok(()),
    }
}
