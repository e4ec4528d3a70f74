//! A node that forks share until it changes, with its hashes remembered meanwhile.

use std::cell::Cell;
use std::ops::Deref;
use std::rc::Rc;

use faultline_model::{Protocol, Renaming};

use super::Slot;

#[derive(Debug)]
pub(crate) struct SharedSlot<P: Protocol>(Rc<Hashed<P>>);

/// Whichever fork has computed a hash, all that share the node have it.
#[derive(Debug)]
struct Hashed<P: Protocol> {
    slot: Slot<P>,
    hashes: Hashes,
}

#[derive(Debug, Default)]
struct Hashes {
    plain: Cell<Option<u64>>,
    /// Under which other names it was last hashed, and the hash; the names are 0 as long as it was not.
    renamed: Cell<(u64, u64)>,
    /// Its look among interchangeable nodes.
    look: Cell<Option<u64>>,
}

impl<P: Protocol> SharedSlot<P> {
    pub fn new(slot: Slot<P>) -> SharedSlot<P> {
        SharedSlot(Rc::new(Hashed { slot, hashes: Hashes::default() }))
    }

    /// Forgets the hashes that are remembered; other forks go on remembering theirs.
    pub fn forget(&mut self) {
        self.change();
    }

    /// The node, to be changed: copied first if a fork shares it.
    #[inline]
    pub fn change(&mut self) -> &mut Slot<P> {
        // `Rc::make_mut` makes room for a copy on the stack at every call.
        if Rc::strong_count(&self.0) > 1 {
            self.copy();
        }
        let own = Rc::get_mut(&mut self.0).expect("nobody else has it");
        own.hashes = Hashes::default();
        &mut own.slot
    }

    #[inline(never)]
    fn copy(&mut self) {
        *self = SharedSlot::new(self.0.slot.clone());
    }

    /// The hash of everything here that can make a difference later, computed once until it changes.
    pub fn fingerprint(&self) -> u64 {
        remembered(&self.0.hashes.plain, || self.0.slot.fingerprint())
    }

    /// The same under other names, which `key` tells from others.
    pub fn renamed(&self, names: &Renaming, key: u64) -> u64 {
        let known = &self.0.hashes.renamed;
        if known.get().0 != key {
            known.set((key, self.0.slot.renamed(names)));
        }
        known.get().1
    }

    /// The hash by which interchangeable nodes are ordered, computed once until it changes.
    pub fn look(&self, compute: impl FnOnce(&Slot<P>) -> u64) -> u64 {
        remembered(&self.0.hashes.look, || compute(self))
    }
}

fn remembered(known: &Cell<Option<u64>>, compute: impl FnOnce() -> u64) -> u64 {
    let hash = known.get().unwrap_or_else(compute);
    known.set(Some(hash));
    hash
}

impl<P: Protocol> Clone for SharedSlot<P> {
    fn clone(&self) -> SharedSlot<P> {
        SharedSlot(Rc::clone(&self.0))
    }

    /// In a search most nodes are the same already.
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
