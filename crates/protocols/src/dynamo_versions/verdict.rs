//! The verdict: whether the versions of the cart conflict, and whether any write was lost.

use faultline_model::prelude::*;

use super::DynamoVersions;
use super::display::stored_writes;
use super::properties::{no_lost_updates, replicas, siblings_are_concurrent};
use crate::all_clear::all_clear;

pub(super) fn judge(
    global: &GlobalState<'_, DynamoVersions>,
    conditions: &dyn Conditions,
) -> Option<SystemVerdict> {
    let ids: Vec<NodeId> = global.cast.of_role("replica").collect();
    let count = stored_writes(global).len();
    let replicas_agree = replicas(global).all(|(_, replica)| replica.versions.len() >= count);
    // A lost write stays lost, so a present conflict comes first.
    Some(if let Err(evidence) = siblings_are_concurrent(global) {
        SystemVerdict::new(
            Tone::Bad,
            tr!("A false conflict: one sibling includes the other"),
            &evidence.nodes,
        )
    } else if count > 1 && replicas_agree {
        SystemVerdict::new(Tone::Warn, tr!("{count} versions conflict, so they’re kept as siblings"), &ids)
    } else if let Err(evidence) = no_lost_updates(global) {
        SystemVerdict::new(
            Tone::Bad,
            tr!("A confirmed write was replaced by one that never saw it"),
            &evidence.nodes,
        )
    } else if ids.iter().any(|&id| id != ids[0] && !conditions.are_connected(ids[0], id)) {
        SystemVerdict::new(Tone::Warn, tr!("The replicas can’t all share their writes"), &[])
    } else if !replicas_agree {
        SystemVerdict::new(Tone::Neutral, tr!("The replicas don’t agree yet"), &[])
    } else if count == 1 {
        all_clear(global, tr!("One version of the cart includes every write"))
    } else {
        SystemVerdict::new(Tone::Neutral, tr!("The replicas are empty"), &[])
    })
}
