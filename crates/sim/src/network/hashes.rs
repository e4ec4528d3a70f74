//! Cached hashes of in-flight messages.

use std::rc::Rc;

use faultline_model::{NodeId, StableHasher};

use super::{Entry, MessageHeader, MessageSlab};

impl<M> MessageSlab<M> {
    /// Returns the sum of all message hashes. Each is cached under `key`, a nonzero id of the renaming.
    pub fn sum_of_hashes(&self, key: u64, hash: impl Fn(&MessageHeader, &M) -> u64) -> u64 {
        let cached_hash = |entry: &Entry<M>| {
            if entry.hash.get().0 != key {
                entry.hash.set((key, hash(&entry.header, &entry.payload)));
            }
            entry.hash.get().1
        };
        self.entries().map(cached_hash).fold(0, u64::wrapping_add)
    }

    /// Returns the sum of the cached signatures of all messages to or from `node`.
    pub fn sum_of_signatures(&self, node: NodeId, signature: impl Fn(&MessageHeader, &M) -> u64) -> u64 {
        let cached_signature = |entry: &Entry<M>| {
            let header = &entry.header;
            if header.from != node && header.to != node {
                return None;
            }
            if entry.signature.get() == 0 {
                entry.signature.set(signature(header, &entry.payload));
            }
            // Mix in the direction so that sent and received messages hash differently.
            let direction = u64::from(header.from == node) << 1 | u64::from(header.to == node);
            let mut hasher = StableHasher::resume(entry.signature.get());
            hasher.write_word(direction);
            Some(hasher.state())
        };
        self.entries().filter_map(cached_signature).fold(0, u64::wrapping_add)
    }
}

impl<M: Clone> MessageSlab<M> {
    /// Clears the cached hashes. This unshares every message, so other forks keep their caches.
    pub fn clear_hashes(&mut self) {
        for entry in self.slots.iter_mut().flatten() {
            let Entry { header, payload, .. } = &**entry;
            *entry = Rc::new(Entry::new(*header, payload.clone()));
        }
    }
}
