//! Symmetry reduction: states that differ only by a permutation of interchangeable nodes share a
//! fingerprint.
//!
//! Each node has a *signature*, a hash of its state and messages in which other interchangeable nodes are
//! anonymized, so it is invariant under permutation. The fingerprint is the minimum state hash over all
//! orderings that sort the nodes by signature. Only nodes with equal signatures need to be permuted.

use std::hash::{Hash, Hasher};

use faultline_model::{Effect, NodeId, Protocol, ProtocolValue, Renaming, StableHasher};

use crate::System;
use crate::network::MessageHeader;
use crate::slot::{Input, QueuedInput, SharedSlot, Slot};

/// The placeholder for a node's own id in its signature.
const SELF: NodeId = NodeId(u16::MAX);

/// The maximum number of orderings to try. Beyond this, ties are left in one fixed order, which may miss
/// some equivalent states but never merges distinct ones.
const MAX_ORDERS: usize = 120;

/// A node renaming and its cache key.
pub(crate) struct KeyedRenaming {
    pub renaming: Renaming,
    /// A nonzero hash of the renaming.
    pub key: u64,
}

impl KeyedRenaming {
    fn new(renaming: Renaming, node_count: usize) -> KeyedRenaming {
        let mut hasher = StableHasher::new();
        (0..node_count as u16).for_each(|node| hasher.write_word(renaming.apply(NodeId(node)).0.into()));
        KeyedRenaming { renaming, key: hasher.finish() | 1 }
    }
}

fn hash_renamed<P: Protocol>(value: ProtocolValue<'_, P>, renaming: &Renaming) -> u64 {
    let mut hasher = StableHasher::new();
    (P::SEARCH_HINTS.hash_renamed)(value, renaming, &mut hasher);
    hasher.finish()
}

impl<P: Protocol> Slot<P> {
    /// Like [`Slot::fingerprint`], but with node ids mapped through `renaming`.
    pub(crate) fn renamed_fingerprint(&self, renaming: &Renaming) -> u64 {
        let mut hasher = StableHasher::new();
        (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::State(&self.state), renaming, &mut hasher);
        hasher.write_word(self.health as u64);
        hasher.write_word(self.disk.is_some().into());
        if let Some(disk) = &self.disk {
            (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Durable(&**disk), renaming, &mut hasher);
        }
        for write in &self.pending_writes {
            (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Durable(&write.durable), renaming, &mut hasher);
            hash_effects::<P>(&write.deferred, renaming, &mut hasher);
        }
        self.jobs.iter().for_each(|job| hash_effects::<P>(&job.deferred, renaming, &mut hasher));
        for QueuedInput { input, .. } in &self.inbox {
            match input {
                Input::Message(header, payload) => {
                    renaming.apply(header.from).hash(&mut hasher);
                    (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Msg(payload), renaming, &mut hasher);
                }
                Input::Timer(timer, _) => {
                    (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Timer(timer), renaming, &mut hasher)
                }
                Input::Request(id, op) => {
                    id.hash(&mut hasher);
                    (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Op(op), renaming, &mut hasher);
                }
            }
        }
        hasher.write_word(
            self.timers
                .iter()
                .map(|armed| hash_renamed(ProtocolValue::<P>::Timer(&armed.timer), renaming))
                .fold(0, u64::wrapping_add),
        );
        self.hash_environment(&mut hasher);
        hasher.finish()
    }
}

fn hash_effects<P: Protocol>(effects: &[Effect<P>], renaming: &Renaming, hasher: &mut StableHasher) {
    for effect in effects {
        std::mem::discriminant(effect).hash(hasher);
        match effect {
            Effect::Send { to, msg } => {
                renaming.apply(*to).hash(hasher);
                (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Msg(msg), renaming, hasher);
            }
            Effect::Reply { op, ret } => {
                op.hash(hasher);
                (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Ret(ret), renaming, hasher);
            }
            Effect::Persist(durable) => {
                (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Durable(durable), renaming, hasher)
            }
            Effect::Work(duration) => duration.hash(hasher),
            Effect::Flush => {}
        }
    }
}

impl<P: Protocol> System<P> {
    /// Enables symmetry reduction over the given node classes. The protocol must declare the nodes in
    /// each class interchangeable.
    pub fn set_symmetry(&mut self, classes: Vec<Vec<NodeId>>) {
        self.symmetry_classes = classes.into_iter().filter(|class| class.len() > 1).collect();
        self.slots.iter_mut().for_each(SharedSlot::clear_hashes);
        self.in_flight.clear_hashes();
    }

    pub(crate) fn symmetric_fingerprint(&self) -> u64 {
        let node_count = self.slots.len();
        let mut anonymous = Renaming::identity(node_count);
        for class in self.symmetry_classes.iter() {
            class.iter().for_each(|&node| anonymous.set(node, class[0]));
        }
        let mut orders: Vec<Vec<NodeId>> = vec![vec![]];
        for class in self.symmetry_classes.iter() {
            orders = self.extend_orders(class, &mut anonymous, &orders);
        }
        let members: Vec<NodeId> = self.symmetry_classes.iter().flatten().copied().collect();
        let hash = |order: &Vec<NodeId>| {
            let mut renaming = Renaming::identity(node_count);
            let mut inverse: Vec<NodeId> = (0..node_count as u16).map(NodeId).collect();
            for (&node, &new_id) in order.iter().zip(&members) {
                renaming.set(node, new_id);
                inverse[new_id.index()] = node;
            }
            self.renamed_fingerprint(&KeyedRenaming::new(renaming, node_count), &inverse)
        };
        orders.iter().map(hash).min().unwrap_or_default()
    }

    /// Extends each prefix with every ordering of `class` that is sorted by signature.
    fn extend_orders(
        &self,
        class: &[NodeId],
        anonymous: &mut Renaming,
        prefixes: &[Vec<NodeId>],
    ) -> Vec<Vec<NodeId>> {
        let mut signatures: Vec<(u64, NodeId)> =
            class.iter().map(|&node| (self.signature(node, anonymous), node)).collect();
        signatures.sort_unstable();
        let mut orders = prefixes.to_vec();
        for group in signatures.chunk_by(|a, b| a.0 == b.0) {
            let tied: Vec<NodeId> = group.iter().map(|&(_, node)| node).collect();
            let permutation_count = (1..=tied.len()).product::<usize>();
            let suffixes =
                if orders.len() * permutation_count <= MAX_ORDERS { permutations(&tied) } else { vec![tied] };
            orders = orders
                .iter()
                .flat_map(|order| suffixes.iter().map(|suffix| [&order[..], suffix].concat()))
                .collect();
        }
        orders
    }

    fn signature(&self, node: NodeId, anonymous: &mut Renaming) -> u64 {
        let class_id = anonymous.apply(node);
        let node_signature = self.slots[node.index()].signature(|slot| {
            anonymous.set(node, SELF);
            let signature = slot.renamed_fingerprint(anonymous);
            anonymous.set(node, class_id);
            signature
        });
        let hash_message = |header: &MessageHeader, payload: &P::Msg| {
            let mut hasher = StableHasher::new();
            (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Msg(payload), anonymous, &mut hasher);
            (anonymous.apply(header.from), anonymous.apply(header.to)).hash(&mut hasher);
            hasher.finish()
        };
        let mut hasher = StableHasher::resume(node_signature);
        hasher.write_word(self.in_flight.sum_of_signatures(node, hash_message));
        hasher.finish()
    }

    /// Hashes the system under a renaming. `inverse` maps each new id to the original node.
    fn renamed_fingerprint(&self, keyed: &KeyedRenaming, inverse: &[NodeId]) -> u64 {
        let KeyedRenaming { renaming, key } = keyed;
        let mut hasher = StableHasher::new();
        for node in inverse {
            hasher.write_word(self.slots[node.index()].renamed_fingerprint(renaming, *key));
        }
        let hash_message = |header: &MessageHeader, payload: &P::Msg| {
            let mut hasher = StableHasher::new();
            (renaming.apply(header.from), renaming.apply(header.to)).hash(&mut hasher);
            (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Msg(payload), renaming, &mut hasher);
            hasher.finish()
        };
        hasher.write_word(self.in_flight.sum_of_hashes(*key, hash_message));
        let hash_link = |endpoints: (NodeId, NodeId)| {
            let mut hasher = StableHasher::new();
            let link = self.links.get(endpoints.0, endpoints.1);
            (
                renaming.apply(endpoints.0),
                renaming.apply(endpoints.1),
                link.cut,
                link.held,
                &link.dropped_kinds,
            )
                .hash(&mut hasher);
            hasher.finish()
        };
        hasher.write_word(self.links.overridden().map(hash_link).fold(0, u64::wrapping_add));
        for record in self.history.iter() {
            renaming.apply(record.client).hash(&mut hasher);
            (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Op(&record.op), renaming, &mut hasher);
            hasher.write_word(record.returned.is_some().into());
            if let Some((ret, _)) = &record.returned {
                (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Ret(ret), renaming, &mut hasher);
            }
        }
        self.hash_real_time_order(&mut hasher);
        (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::Ghost(&*self.ghost), renaming, &mut hasher);
        hasher.finish()
    }

    /// Returns `true` if swapping nodes `a` and `b` leaves the operation unchanged.
    pub fn is_symmetric_in(&self, op: &P::Op, a: NodeId, b: NodeId) -> bool {
        let identity = Renaming::identity(self.slots.len());
        let mut swapped = identity.clone();
        swapped.set(a, b);
        swapped.set(b, a);
        hash_renamed(ProtocolValue::<P>::Op(op), &identity)
            == hash_renamed(ProtocolValue::<P>::Op(op), &swapped)
    }
}

/// Returns every permutation of `nodes`.
fn permutations(nodes: &[NodeId]) -> Vec<Vec<NodeId>> {
    let Some((first, rest)) = nodes.split_first() else {
        return vec![vec![]];
    };
    let insert = |order: &Vec<NodeId>, index: usize| {
        let mut order = order.clone();
        order.insert(index, *first);
        order
    };
    permutations(rest)
        .iter()
        .flat_map(|order| (0..=order.len()).map(move |index| insert(order, index)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn permutations_are_distinct_and_complete() {
        let mut orders = permutations(&[NodeId(1), NodeId(4), NodeId(7), NodeId(9)]);
        orders.sort();
        orders.dedup();
        assert_eq!(orders.len(), 24);
        assert_eq!(permutations(&[]), [[]]);
    }
}
