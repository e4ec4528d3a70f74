//! Mutual exclusion, fencing and progress, and the ghost state that they read.

use std::rc::Rc;

use faultline_model::prelude::*;

use super::{Client, LeaseLock, Storage, Write};

type Global<'a> = GlobalState<'a, LeaseLock>;

/// Ghost state: tracks the writes that have reached the storage node's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Ghost {
    /// The write with the highest token so far.
    pub newest: Option<Write>,
    /// The first violation, as the overwritten write and the stale write that replaced it.
    pub overwritten: Option<(Write, Write)>,
}

pub(super) fn update_ghost(node: &LeaseLock, ghost: &mut Rc<Ghost>) {
    let LeaseLock::Storage(Storage { on_disk: Some(write), .. }) = node else { return };
    match &ghost.newest {
        Some(newest) if write.token < newest.token => {
            if ghost.overwritten.is_none() {
                let pair = (newest.clone(), write.clone());
                Rc::make_mut(ghost).overwritten = Some(pair);
            }
        }
        Some(newest) if newest == write => {}
        _ => Rc::make_mut(ghost).newest = Some(write.clone()),
    }
}

pub(super) fn all() -> Vec<Property<LeaseLock>> {
    vec![
        Property::always(
            "single-lock-holder",
            "At most one client believes it holds the lock",
            "Kleppmann 2016 (no lock service can guarantee this); Chubby §2.4",
            single_lock_holder,
        )
        .checker(Checker::MutualExclusion),
        Property::always(
            "no-stale-write",
            "A write with an older token never overwrites a write with a newer token",
            "Kleppmann 2016; Chubby §2.4",
            no_stale_write,
        )
        .checker(Checker::Fencing),
        Property::eventually(
            "no-client-waiting",
            "No client is waiting for the lock",
            "Gray and Cheriton 1989",
            |global| match clients(global).find(|(_, client)| client.pending_lock.is_some()) {
                None => Ok(()),
                Some((id, _)) => {
                    violation(tr!("{node} is waiting for the lock", node = global.name(id)), &[id])
                }
            },
        ),
    ]
}

/// Returns the clients that haven't crashed, including paused ones.
pub(super) fn clients<'l, 'w>(global: &'l Global<'w>) -> impl Iterator<Item = (NodeId, &'w Client)> + 'l {
    global.live_nodes().filter_map(|(id, node)| match node {
        LeaseLock::Client(client) => Some((id, client)),
        LeaseLock::Service(_) | LeaseLock::Storage(_) => None,
    })
}

fn single_lock_holder(global: &Global<'_>) -> Verdict {
    let holders: Vec<(NodeId, u64)> =
        clients(global).filter_map(|(id, client)| Some((id, client.lease?.token))).collect();
    if holders.len() <= 1 {
        return Ok(());
    }
    let describe = |&(id, token): &(NodeId, u64)| tr!("{node} (token {token})", node = global.name(id));
    let descriptions: Vec<String> = holders.iter().map(describe).collect();
    let nodes: Vec<NodeId> = holders.iter().map(|&(id, _)| id).collect();
    violation(
        tr!("multiple clients believe they hold the lock: {clients}", clients = descriptions.join(", ")),
        &nodes,
    )
}

/// Checks the writes that storage accepted, whether or not fencing is enabled.
fn no_stale_write(global: &Global<'_>) -> Verdict {
    let Some((newer, older)) = &global.ghost.overwritten else { return Ok(()) };
    let reason = tr!(
        "{client}'s `{value}` (token {token}) was overwritten by {stale_client}'s `{stale_value}` \
         (stale token {stale_token})",
        client = global.name(newer.client),
        value = newer.value,
        token = newer.token,
        stale_client = global.name(older.client),
        stale_value = older.value,
        stale_token = older.token
    );
    violation(reason, &[newer.client, older.client, global.cast.node_with_role("storage")])
}
