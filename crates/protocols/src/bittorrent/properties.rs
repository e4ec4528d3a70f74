//! The guarantees that every stored piece is genuine and every download finishes.

use faultline_model::prelude::*;

use super::{BitTorrent, Global, Peer};

pub(super) fn all() -> Vec<Property<BitTorrent>> {
    vec![
        Property::always("piece-integrity", "No peer stores a fake piece", "Cohen §2.2", |global| {
            match swarm(global).find(|(_, peer, _)| !peer.file.fakes().is_empty()) {
                Some((node, ..)) => {
                    violation(tr!("{peer} has stored a fake piece", peer = global.name(node)), &[node])
                }
                None => Ok(()),
            }
        }),
        Property::eventually("downloads-finish", "Every download finishes", "Cohen §2.4", |global| {
            match swarm(global).find(|(_, peer, is_up)| *is_up && !peer.missing().is_empty()) {
                Some((node, ..)) => {
                    violation(tr!("{peer} is still missing pieces", peer = global.name(node)), &[node])
                }
                None => Ok(()),
            }
        })
        .checker(Checker::Liveness),
    ]
}

/// Returns the ID and state of the seed and of each peer that hasn't been removed, and whether it's up.
pub(super) fn swarm<'a>(global: &Global<'a>) -> impl Iterator<Item = (NodeId, &'a Peer, bool)> {
    global.nodes().filter_map(|(node, state, is_up)| match state {
        BitTorrent::Peer(peer) if !global.cast.has_left(node) => Some((node, peer, is_up)),
        _ => None,
    })
}
