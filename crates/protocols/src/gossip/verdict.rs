//! The verdict: how far the latest update has spread.

use faultline_model::prelude::*;

use super::properties::{GlobalRef, check_convergence, check_no_resurrection};
use super::{Gossip, Key, Timestamp};
use crate::all_clear::all_clear;

pub(super) fn judge(global: &GlobalState<'_, Gossip>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
    if let Err(evidence) = check_no_resurrection(global) {
        return Some(SystemVerdict::new(Tone::Bad, tr!("A deleted value has come back"), &evidence.nodes));
    }
    let Some(Spread { informed, behind, .. }) = Spread::latest(global) else {
        return Some(SystemVerdict::new(Tone::Neutral, tr!("There is no update to spread"), &[]));
    };
    let is_cut_off = |&id: &NodeId| !informed.iter().any(|&other| conditions.are_connected(id, other));
    let cut_off: Vec<NodeId> = behind.iter().copied().filter(is_cut_off).collect();
    Some(if behind.is_empty() {
        all_clear(global, tr!("Every running server has the latest update"))
    } else if check_convergence(global).is_err() {
        let text = trn!(
            "The gossip has died out, and {n} server missed it",
            "The gossip has died out, and {n} servers missed it",
            behind.len()
        );
        SystemVerdict::new(Tone::Bad, text, &behind)
    } else if !cut_off.is_empty() {
        let text = trn!(
            "The latest update can’t reach {n} server",
            "The latest update can’t reach {n} servers",
            cut_off.len()
        );
        SystemVerdict::new(Tone::Warn, text, &cut_off)
    } else {
        let (count, total) = (informed.len(), informed.len() + behind.len());
        SystemVerdict::new(
            Tone::Neutral,
            tr!("The latest update has reached {count} of {total} servers"),
            &[],
        )
    })
}

/// The newest version on any site, and the live sites with and without it.
pub(super) struct Spread {
    pub key: Key,
    timestamp: Timestamp,
    informed: Vec<NodeId>,
    behind: Vec<NodeId>,
}

impl Spread {
    pub fn latest(global: GlobalRef<'_, '_>) -> Option<Spread> {
        let entries = global.nodes().flat_map(|(_, site, _)| site.store.iter());
        let (timestamp, key) = entries.map(|(&key, entry)| (entry.timestamp, key)).max()?;
        let is_deleted =
            global.nodes().any(|(_, site, _)| site.tombstones().any(|it| it == (key, timestamp)));
        // A site that has collected the tombstone is up to date.
        let has_update = |&id: &NodeId| {
            (global.node)(id).0.store.get(&key).map_or(is_deleted, |entry| entry.timestamp == timestamp)
        };
        let (informed, behind) = global.live_nodes().map(|(id, _)| id).partition(has_update);
        Some(Spread { key, timestamp, informed, behind })
    }

    /// Returns the number of rounds that the update took to reach every live site, once it has.
    pub fn rounds(&self, global: GlobalRef<'_, '_>) -> Option<u64> {
        let last = global.live_nodes().map(|(id, _)| global.display(id).updated_at).max()?;
        let round = |time: Time| time.0 / global.params.round.0;
        self.behind.is_empty().then(|| round(last).saturating_sub(round(self.timestamp.time)))
    }
}
