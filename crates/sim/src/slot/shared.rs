//! A copy-on-write node slot that caches its hashes.

use std::cell::Cell;
use std::ops::Deref;
use std::rc::Rc;

use faultline_model::{Protocol, Renaming};

use super::Slot;

#[derive(Debug)]
pub(crate) struct SharedSlot<P: Protocol>(Rc<Hashed<P>>);

/// A slot and its cached hashes, shared by all forks that have not modified it.
#[derive(Debug)]
struct Hashed<P: Protocol> {
    slot: Slot<P>,
    hashes: Hashes,
}

#[derive(Debug, Default)]
struct Hashes {
    plain: Cell<Option<u64>>,
    /// The key of the last renaming used, and the resulting hash. Key 0 means unset.
    renamed: Cell<(u64, u64)>,
    /// The node's signature for symmetry reduction.
    signature: Cell<Option<u64>>,
}

impl<P: Protocol> SharedSlot<P> {
    pub fn new(slot: Slot<P>) -> SharedSlot<P> {
        SharedSlot(Rc::new(Hashed { slot, hashes: Hashes::default() }))
    }

    /// Clears the cached hashes without affecting other forks.
    pub fn clear_hashes(&mut self) {
        self.make_mut();
    }

    /// Returns the slot for modification, cloning it first if it is shared.
    #[inline]
    pub fn make_mut(&mut self) -> &mut Slot<P> {
        // `Rc::make_mut` reserves stack space for a clone on every call.
        if Rc::strong_count(&self.0) > 1 {
            self.unshare();
        }
        let inner = Rc::get_mut(&mut self.0).expect("the slot is not shared");
        inner.hashes = Hashes::default();
        &mut inner.slot
    }

    #[inline(never)]
    fn unshare(&mut self) {
        *self = SharedSlot::new(self.0.slot.clone());
    }

    /// Returns the slot's fingerprint, cached until the next modification.
    pub fn fingerprint(&self) -> u64 {
        get_or_compute(&self.0.hashes.plain, || self.0.slot.fingerprint())
    }

    /// Returns the slot's fingerprint under a node renaming, cached under `key`.
    pub fn renamed_fingerprint(&self, renaming: &Renaming, key: u64) -> u64 {
        let cache = &self.0.hashes.renamed;
        if cache.get().0 != key {
            cache.set((key, self.0.slot.renamed_fingerprint(renaming)));
        }
        cache.get().1
    }

    /// Returns the signature used to order interchangeable nodes, cached until the next modification.
    pub fn signature(&self, compute: impl FnOnce(&Slot<P>) -> u64) -> u64 {
        get_or_compute(&self.0.hashes.signature, || compute(self))
    }
}

fn get_or_compute(cache: &Cell<Option<u64>>, compute: impl FnOnce() -> u64) -> u64 {
    let hash = cache.get().unwrap_or_else(compute);
    cache.set(Some(hash));
    hash
}

impl<P: Protocol> Clone for SharedSlot<P> {
    fn clone(&self) -> SharedSlot<P> {
        SharedSlot(Rc::clone(&self.0))
    }

    /// Skips the reference count update when the slot is already shared, as most are during a search.
    #[inline]
    fn clone_from(&mut self, source: &SharedSlot<P>) {
        if !Rc::ptr_eq(&self.0, &source.0) {
            *self = source.clone();
        }
    }
}

impl<P: Protocol> Deref for SharedSlot<P> {
    type Target = Slot<P>;
    #[inline]
    fn deref(&self) -> &Slot<P> {
        &self.0.slot
    }
}
