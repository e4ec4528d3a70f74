//! Dissemination, convergence and permanent deletes, and the ghost state that remembers tombstones.

use faultline_model::prelude::*;

use super::display::display_value;
use super::{Entry, Gossip, Key, Op, Timestamp};

pub(super) type GlobalRef<'a, 'b> = &'a GlobalState<'b, Gossip>;

/// Ghost state: the latest tombstone that each site has had on disk for each key.
#[derive(Clone, Debug, Default, Hash, Serialize)]
pub struct Ghost(pub(super) SortedMap<(NodeId, Key), Timestamp>);

pub(super) fn all() -> Vec<Property<Gossip>> {
    vec![
        Property::eventually(
            "full-dissemination",
            "Every live site eventually has the latest update",
            "Demers et al. 1987 §1.4",
            check_full_dissemination,
        ),
        Property::always(
            "convergence",
            "Without anti-entropy, all replicas agree once no rumor is hot and no message is in flight",
            "Demers et al. 1987 §1.4",
            check_convergence,
        )
        .checker(Checker::Convergence),
        Property::always(
            "no-resurrection",
            "A deleted key never reappears unless it is written again",
            "Demers et al. 1987 §2",
            check_no_resurrection,
        ),
    ]
}

/// Formats the names of up to three sites, followed by an ellipsis if there are more.
fn format_names(global: GlobalRef<'_, '_>, ids: &[NodeId]) -> String {
    let names: Vec<&str> = ids.iter().take(3).map(|&id| global.name(id)).collect();
    let ellipsis = if ids.len() > 3 { ", …" } else { "" };
    format!("{}{ellipsis}", names.join(", "))
}

fn check_full_dissemination(global: GlobalRef<'_, '_>) -> Verdict {
    let entries = global.live_nodes().flat_map(|(_, site)| site.store.iter());
    let Some((key, newest)) = entries.max_by_key(|&(key, entry)| (entry.timestamp, *key)) else {
        // After a delete, empty stores are up to date: every site has collected the tombstone.
        let has_deleted = global.history.iter().any(|record| matches!(record.op, Op::Delete(_)));
        return if has_deleted { Ok(()) } else { violation(tr!("nothing has been written yet"), &[]) };
    };
    let has_update =
        |site: &Gossip| site.store.get(key).is_some_and(|entry| entry.timestamp >= newest.timestamp);
    let missing: Vec<NodeId> =
        global.live_nodes().filter(|(_, site)| !has_update(site)).map(|(id, _)| id).collect();
    if missing.is_empty() {
        return Ok(());
    }
    let reason = tr!(
        "{count} of {total} sites haven't received {key} = {value}: {sites}",
        count = missing.len(),
        total = global.live_nodes().count(),
        value = display_value(&newest.value),
        sites = format_names(global, &missing)
    );
    violation(reason, &missing)
}

/// Checks that all replicas agree, once nothing remains that could reconcile them.
pub(super) fn check_convergence(global: GlobalRef<'_, '_>) -> Verdict {
    let any_hot = || global.live_nodes().any(|(_, site)| !site.hot.is_empty());
    if !global.is_quiescent || global.params.anti_entropy > Duration::ZERO || any_hot() {
        return Ok(());
    }
    let Some((first_id, first)) = global.live_nodes().next() else { return Ok(()) };
    let mismatched: Vec<NodeId> =
        global.live_nodes().filter(|(_, site)| !agree(site, first)).map(|(id, _)| id).collect();
    if mismatched.is_empty() {
        return Ok(());
    }
    let reason = tr!(
        "no messages are in flight, but {count} of {total} sites disagree with {site}: {sites}",
        count = mismatched.len(),
        total = global.live_nodes().count(),
        site = global.name(first_id),
        sites = format_names(global, &mismatched)
    );
    violation(reason, &mismatched)
}

/// Returns `true` if both sites have the same live keys and values.
fn agree(a: &Gossip, b: &Gossip) -> bool {
    let [a, b] = [a, b].map(|site| site.store.iter().filter(|(_, entry)| entry.value.is_some()));
    a.map(|(key, entry)| (key, &entry.value)).eq(b.map(|(key, entry)| (key, &entry.value)))
}

pub(super) fn check_no_resurrection(global: GlobalRef<'_, '_>) -> Verdict {
    for (&(id, key), deleted) in &global.ghost.0 {
        let (site, up) = (global.node)(id);
        if let Some(Entry { value: Some(value), timestamp, .. }) = site.store.get(&key).filter(|_| up)
            && timestamp < deleted
        {
            let reason = tr!(
                "{site} deleted {key} at {deleted_at}, but again holds {key} = {value}, written at {written_at}",
                site = global.name(id),
                deleted_at = deleted.time,
                written_at = timestamp.time
            );
            return violation(reason, &[id]);
        }
    }
    Ok(())
}
