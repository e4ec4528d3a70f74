//! The verdict: whether anyone sees messages out of order, or has to wait for one.

use faultline_model::prelude::*;

use super::CausalBroadcast;
use super::properties::{causal_order, find_order_mismatch};
use crate::all_clear::all_clear;

pub(super) fn judge(
    global: &GlobalState<'_, CausalBroadcast>,
    conditions: &dyn Conditions,
) -> Option<SystemVerdict> {
    let waiting = global.live_nodes().find(|(_, process)| !process.held_back.is_empty());
    let first = global.cast.node_with_role("process");
    Some(if let Some(id) = causal_order(global).err().and_then(|evidence| evidence.nodes.first().copied()) {
        SystemVerdict::new(
            Tone::Bad,
            tr!("{node} saw a message before one that led to it", node = global.name(id)),
            &[id],
        )
    } else if let Some((id, process)) = waiting {
        let node = global.name(id);
        let text = trn!(
            "{node} holds back {n} message until an earlier one arrives",
            "{node} holds back {n} messages until an earlier one arrives",
            process.held_back.len()
        );
        SystemVerdict::new(Tone::Warn, text, &[id])
    } else if global.nodes().any(|(id, ..)| id != first && !conditions.are_connected(first, id)) {
        SystemVerdict::new(Tone::Warn, tr!("Messages can’t reach everyone"), &[])
    } else if let Some((a, b, _)) = find_order_mismatch(global) {
        SystemVerdict::new(Tone::Neutral, tr!("The orders differ, but only for concurrent messages"), &[a, b])
    } else {
        all_clear(global, tr!("No one has seen an answer before its question"))
    })
}
