//! Symmetry reduction for interchangeable nodes.
//!
//! If several states differ only by a permutation of interchangeable nodes, a search needs to explore just
//! one of them (Ip and Dill, *Better Verification Through Symmetry*, 1996). It detects such states by hashing
//! them with their node ids permuted. A protocol uses [`renamed!`] to declare where its types hold node ids.

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};
use std::rc::Rc;
use std::sync::Arc;

use crate::{Duration, NodeId, OpId, Protocol, SortedMap, SortedSet, StableHasher, Symbol, Time};

/// A mapping from old node ids to new ones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Renaming(Vec<NodeId>);

impl Renaming {
    /// Returns the identity mapping on `node_count` nodes.
    pub fn identity(node_count: usize) -> Renaming {
        Renaming((0..node_count as u16).map(NodeId).collect())
    }

    /// Returns the new id of `node`. Ids outside the mapping are unchanged.
    #[inline]
    pub fn apply(&self, node: NodeId) -> NodeId {
        self.0.get(node.index()).copied().unwrap_or(node)
    }

    /// Maps `node` to `new_id`. Panics if `node` is outside the mapping.
    pub fn set(&mut self, node: NodeId, new_id: NodeId) {
        self.0[node.index()] = new_id;
    }
}

/// A value that can be hashed with its node ids renamed.
///
/// Values that are equal after renaming must have the same hash, regardless of the order of elements in sets
/// and maps. Under the identity mapping, unequal values should have different hashes.
pub trait Renamed {
    /// Hashes the value as if `renaming` had been applied to every node id in it.
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher);
}

/// A reference to a value of any of a protocol's associated types.
#[derive(Debug)]
pub enum ProtocolValue<'a, P: Protocol> {
    /// The state of a node.
    State(&'a P),
    /// A message.
    Msg(&'a P::Msg),
    /// A timer.
    Timer(&'a P::Timer),
    /// A client operation.
    Op(&'a P::Op),
    /// The result of a client operation.
    Ret(&'a P::Ret),
    /// Durable state, either on disk or in a pending write.
    Durable(&'a P::Durable),
    /// The ghost state.
    Ghost(&'a P::Ghost),
}

impl<P: Protocol> ProtocolValue<'_, P> {
    /// Hashes the value without renaming any nodes.
    pub fn hash_plain(&self, state: &mut StableHasher) {
        match self {
            ProtocolValue::State(value) => value.hash(state),
            ProtocolValue::Msg(value) => value.hash(state),
            ProtocolValue::Timer(value) => value.hash(state),
            ProtocolValue::Op(value) => value.hash(state),
            ProtocolValue::Ret(value) => value.hash(state),
            ProtocolValue::Durable(value) => value.hash(state),
            ProtocolValue::Ghost(value) => value.hash(state),
        }
    }

    /// Hashes the value with its node ids renamed. Suitable for [`crate::SearchHints::hash_renamed`].
    pub fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher)
    where
        P: Renamed,
        P::Msg: Renamed,
        P::Timer: Renamed,
        P::Op: Renamed,
        P::Ret: Renamed,
        P::Durable: Renamed,
        P::Ghost: Renamed,
    {
        match self {
            ProtocolValue::State(value) => value.hash_renamed(renaming, state),
            ProtocolValue::Msg(value) => value.hash_renamed(renaming, state),
            ProtocolValue::Timer(value) => value.hash_renamed(renaming, state),
            ProtocolValue::Op(value) => value.hash_renamed(renaming, state),
            ProtocolValue::Ret(value) => value.hash_renamed(renaming, state),
            ProtocolValue::Durable(value) => value.hash_renamed(renaming, state),
            ProtocolValue::Ghost(value) => value.hash_renamed(renaming, state),
        }
    }
}

/// Implements [`Renamed`] for a struct, an enum, or a type that contains no node ids (`nameless`).
///
/// Every field and variant must be listed, so forgetting one is a compile error.
///
/// ```
/// use faultline_model::{NodeId, renamed};
/// #[derive(Hash)]
/// struct Term(u64);
/// struct Vote { term: Term, candidate: NodeId }
/// enum Msg { Request(Term), Reply { vote: Vote }, Stop }
/// renamed!(nameless Term);
/// renamed!(struct Vote { term, candidate });
/// renamed!(enum Msg { Request(term), Reply { vote }, Stop });
/// ```
#[macro_export]
macro_rules! renamed {
    (nameless $($type:ty),+) => { $(
        impl $crate::Renamed for $type {
            #[inline]
            fn hash_renamed(&self, _: &$crate::Renaming, state: &mut $crate::StableHasher) {
                ::std::hash::Hash::hash(self, state);
            }
        }
    )+ };
    (struct $type:ty { $($field:ident),+ $(,)? }) => {
        impl $crate::Renamed for $type {
            fn hash_renamed(&self, renaming: &$crate::Renaming, state: &mut $crate::StableHasher) {
                let Self { $($field),+ } = self;
                $($crate::Renamed::hash_renamed($field, renaming, state);)+
            }
        }
    };
    (enum $type:ty { $($variant:ident $(($item:ident))? $({ $($field:ident),+ $(,)? })?),+ $(,)? }) => {
        impl $crate::Renamed for $type {
            fn hash_renamed(&self, renaming: &$crate::Renaming, state: &mut $crate::StableHasher) {
                ::std::hash::Hash::hash(&::std::mem::discriminant(self), state);
                match self {
                    $(Self::$variant $(($item))? $({ $($field),+ })? => {
                        $($crate::Renamed::hash_renamed($item, renaming, state);)?
                        $($($crate::Renamed::hash_renamed($field, renaming, state);)+)?
                    })+
                }
                let _ = renaming;
            }
        }
    };
}

renamed!(nameless(), bool, u8, u16, u32, u64, i64, String, str, Symbol, OpId, Time, Duration);

impl Renamed for NodeId {
    #[inline]
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher) {
        renaming.apply(*self).hash(state);
    }
}

fn hash_one(value: &(impl Renamed + ?Sized), renaming: &Renaming) -> u64 {
    let mut state = StableHasher::new();
    value.hash_renamed(renaming, &mut state);
    state.finish()
}

/// Sums the hashes of the items, so that the result is independent of their order, which renaming can change.
fn hash_unordered<'a, T: Renamed + 'a>(
    items: impl ExactSizeIterator<Item = &'a T>,
    renaming: &Renaming,
    state: &mut StableHasher,
) {
    state.write_usize(items.len());
    state.write_word(items.map(|item| hash_one(item, renaming)).fold(0, u64::wrapping_add));
}

/// Hashes the items in order.
fn hash_ordered<'a, T: Renamed + 'a>(
    items: impl ExactSizeIterator<Item = &'a T>,
    renaming: &Renaming,
    state: &mut StableHasher,
) {
    state.write_usize(items.len());
    items.for_each(|item| item.hash_renamed(renaming, state));
}

/// A wrapper that hashes a slice as an unordered collection.
#[derive(Debug)]
pub struct Unordered<'a, T>(pub &'a [T]);

impl<T: Renamed> Renamed for Unordered<'_, T> {
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher) {
        hash_unordered(self.0.iter(), renaming, state);
    }
}

impl<T: Renamed> Renamed for SortedSet<T> {
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher) {
        hash_unordered(self.iter(), renaming, state);
    }
}

impl<K: Renamed, V: Renamed> Renamed for SortedMap<K, V> {
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher) {
        state.write_usize(self.len());
        let hash_entry = |(key, value): (&K, &V)| {
            let mut state = StableHasher::new();
            key.hash_renamed(renaming, &mut state);
            value.hash_renamed(renaming, &mut state);
            state.finish()
        };
        state.write_word(self.iter().map(hash_entry).fold(0, u64::wrapping_add));
    }
}

impl<T: Renamed> Renamed for Vec<T> {
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher) {
        hash_ordered(self.iter(), renaming, state);
    }
}

impl<T: Renamed> Renamed for VecDeque<T> {
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher) {
        hash_ordered(self.iter(), renaming, state);
    }
}

impl<T: Renamed> Renamed for Option<T> {
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher) {
        state.write_word(self.is_some().into());
        if let Some(value) = self {
            value.hash_renamed(renaming, state);
        }
    }
}

impl<A: Renamed, B: Renamed> Renamed for (A, B) {
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher) {
        self.0.hash_renamed(renaming, state);
        self.1.hash_renamed(renaming, state);
    }
}

impl<T: Renamed + ?Sized> Renamed for Rc<T> {
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher) {
        (**self).hash_renamed(renaming, state);
    }
}

impl<T: Renamed + ?Sized> Renamed for Arc<T> {
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher) {
        (**self).hash_renamed(renaming, state);
    }
}

impl<T: Renamed + ?Sized> Renamed for Box<T> {
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher) {
        (**self).hash_renamed(renaming, state);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn swap_first_and_last() -> Renaming {
        let mut renaming = Renaming::identity(3);
        renaming.set(NodeId(0), NodeId(2));
        renaming.set(NodeId(2), NodeId(0));
        renaming
    }

    #[test]
    fn set_and_map_hashes_ignore_order() {
        let set = |nodes: &[u16]| -> SortedSet<NodeId> { nodes.iter().copied().map(NodeId).collect() };
        assert_eq!(
            hash_one(&set(&[0, 1]), &swap_first_and_last()),
            hash_one(&set(&[1, 2]), &Renaming::identity(3))
        );
        assert_ne!(
            hash_one(&set(&[0, 1]), &swap_first_and_last()),
            hash_one(&set(&[0, 1]), &Renaming::identity(3))
        );
        let map = |pairs: &[(u16, u64)]| -> SortedMap<NodeId, u64> {
            pairs.iter().map(|&(node, value)| (NodeId(node), value)).collect()
        };
        assert_eq!(
            hash_one(&map(&[(0, 7), (2, 8)]), &swap_first_and_last()),
            hash_one(&map(&[(0, 8), (2, 7)]), &Renaming::identity(3))
        );
        assert_ne!(
            hash_one(&map(&[(0, 7), (2, 8)]), &swap_first_and_last()),
            hash_one(&map(&[(0, 7), (2, 8)]), &Renaming::identity(3))
        );
    }

    #[test]
    fn list_hash_depends_on_order() {
        let list = vec![NodeId(0), NodeId(1)];
        let reordered = vec![NodeId(1), NodeId(2)];
        assert_ne!(hash_one(&list, &swap_first_and_last()), hash_one(&reordered, &Renaming::identity(3)));
        assert_eq!(
            hash_one(&list, &swap_first_and_last()),
            hash_one(&vec![NodeId(2), NodeId(1)], &Renaming::identity(3))
        );
    }
}
