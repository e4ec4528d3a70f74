//! Maps and sets backed by sorted vectors.
//!
//! Protocol state contains many small collections, such as votes by server, and a search clones them for
//! every state. A `BTreeMap` always allocates room for eleven entries per node, and each instantiation adds
//! code to the WebAssembly module. A sorted vector needs only one compact allocation. Insertion is O(n), but
//! remains competitive up to a few thousand entries.
//!
//! Both types hash, print and serialize exactly like their B-tree equivalents.

mod traits;

use std::borrow::Borrow;
use std::ops::{Bound, RangeBounds};
use std::slice;

/// A map backed by a vector sorted by key.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct SortedMap<K, V>(Vec<(K, V)>);

/// A set backed by a sorted vector.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct SortedSet<T>(Vec<T>);

/// A view of one map entry, which may be vacant. Returned by [`SortedMap::entry`].
#[derive(Debug)]
pub struct Entry<'a, K, V> {
    map: &'a mut SortedMap<K, V>,
    key: K,
}

impl<'a, K: Ord, V> Entry<'a, K, V> {
    /// Inserts the result of `default` if the entry is vacant, and returns a reference to the value.
    pub fn or_insert_with(self, default: impl FnOnce() -> V) -> &'a mut V {
        let Entry { map, key } = self;
        let index = map.search(&key).unwrap_or_else(|index| {
            map.0.insert(index, (key, default()));
            index
        });
        &mut map.0[index].1
    }

    /// Inserts `value` if the entry is vacant, and returns a reference to the value.
    pub fn or_insert(self, value: V) -> &'a mut V {
        self.or_insert_with(|| value)
    }

    /// Inserts the default value if the entry is vacant, and returns a reference to the value.
    pub fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }
}

impl<K, V> SortedMap<K, V> {
    /// Creates an empty map.
    pub const fn new() -> SortedMap<K, V> {
        SortedMap(Vec::new())
    }

    /// Returns the number of entries.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns `true` if the map contains no entries.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Removes all entries, keeping the allocated memory.
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// Returns an iterator over the entries, sorted by key.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&K, &V)> + ExactSizeIterator + Clone {
        self.0.iter().map(entry_refs)
    }

    /// Returns an iterator over the entries, sorted by key, with mutable references to the values.
    pub fn iter_mut(&mut self) -> impl DoubleEndedIterator<Item = (&K, &mut V)> {
        self.0.iter_mut().map(|(key, value)| (&*key, value))
    }

    /// Returns an iterator over the keys, in ascending order.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + ExactSizeIterator + Clone {
        self.0.iter().map(|(key, _)| key)
    }

    /// Returns an iterator over the values, in key order.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + ExactSizeIterator + Clone {
        self.0.iter().map(|(_, value)| value)
    }

    /// Returns an iterator over mutable references to the values, in key order.
    pub fn values_mut(&mut self) -> impl DoubleEndedIterator<Item = &mut V> {
        self.0.iter_mut().map(|(_, value)| value)
    }

    /// Consumes the map and returns its values, in key order.
    pub fn into_values(self) -> impl DoubleEndedIterator<Item = V> {
        self.0.into_iter().map(|(_, value)| value)
    }

    /// Consumes the map and returns its keys, in ascending order.
    pub fn into_keys(self) -> impl DoubleEndedIterator<Item = K> {
        self.0.into_iter().map(|(key, _)| key)
    }

    /// Returns the entry with the smallest key.
    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        self.0.first().map(entry_refs)
    }

    /// Returns the entry with the largest key.
    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.0.last().map(entry_refs)
    }

    /// Retains only the entries for which `keep` returns `true`.
    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.0.retain_mut(|(key, value)| keep(key, value));
    }
}

fn entry_refs<K, V>((key, value): &(K, V)) -> (&K, &V) {
    (key, value)
}

impl<K: Ord, V> SortedMap<K, V> {
    /// Returns the index of `key`, or the index at which to insert it.
    fn search<Q: Ord + ?Sized>(&self, key: &Q) -> Result<usize, usize>
    where
        K: Borrow<Q>,
    {
        self.0.binary_search_by(|(probe, _)| probe.borrow().cmp(key))
    }

    /// Returns a reference to the value for `key`.
    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.search(key).ok().map(|index| &self.0[index].1)
    }

    /// Returns a mutable reference to the value for `key`.
    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        self.search(key).ok().map(|index| &mut self.0[index].1)
    }

    /// Returns `true` if the map contains `key`.
    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.search(key).is_ok()
    }

    /// Inserts an entry and returns the previous value for `key`, if any.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.search(&key) {
            Ok(index) => Some(std::mem::replace(&mut self.0[index].1, value)),
            Err(index) => {
                self.0.insert(index, (key, value));
                None
            }
        }
    }

    /// Removes `key` and returns its value, if any.
    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        self.search(key).ok().map(|index| self.0.remove(index).1)
    }

    /// Removes and returns the entry with the smallest key.
    pub fn pop_first(&mut self) -> Option<(K, V)> {
        (!self.0.is_empty()).then(|| self.0.remove(0))
    }

    /// Returns the entry for `key`, for in-place insertion or modification.
    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        Entry { map: self, key }
    }

    /// Returns an iterator over the entries whose keys are in `range`.
    pub fn range(&self, range: impl RangeBounds<K>) -> impl DoubleEndedIterator<Item = (&K, &V)> {
        let start = match range.start_bound() {
            Bound::Included(bound) => self.0.partition_point(|(key, _)| key < bound),
            Bound::Excluded(bound) => self.0.partition_point(|(key, _)| key <= bound),
            Bound::Unbounded => 0,
        };
        let end = match range.end_bound() {
            Bound::Included(bound) => self.0.partition_point(|(key, _)| key <= bound),
            Bound::Excluded(bound) => self.0.partition_point(|(key, _)| key < bound),
            Bound::Unbounded => self.0.len(),
        };
        self.0.get(start..end).unwrap_or_default().iter().map(entry_refs)
    }
}

impl<T> SortedSet<T> {
    /// Creates an empty set.
    pub const fn new() -> SortedSet<T> {
        SortedSet(Vec::new())
    }

    /// Returns the number of elements.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns `true` if the set contains no elements.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Removes all elements, keeping the allocated memory.
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// Returns an iterator over the elements, in ascending order.
    pub fn iter(&self) -> slice::Iter<'_, T> {
        self.0.iter()
    }

    /// Returns the smallest element.
    pub fn first(&self) -> Option<&T> {
        self.0.first()
    }

    /// Returns the largest element.
    pub fn last(&self) -> Option<&T> {
        self.0.last()
    }

    /// Retains only the elements for which `keep` returns `true`.
    pub fn retain(&mut self, keep: impl FnMut(&T) -> bool) {
        self.0.retain(keep);
    }
}

impl<T: Ord> SortedSet<T> {
    /// Returns the index of `value`, or the index at which to insert it.
    fn search<Q: Ord + ?Sized>(&self, value: &Q) -> Result<usize, usize>
    where
        T: Borrow<Q>,
    {
        self.0.binary_search_by(|probe| probe.borrow().cmp(value))
    }

    /// Returns `true` if the set contains `value`.
    pub fn contains<Q: Ord + ?Sized>(&self, value: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        self.search(value).is_ok()
    }

    /// Adds a value. Returns `false` if it was already present.
    pub fn insert(&mut self, value: T) -> bool {
        let position = self.search(&value);
        if let Err(index) = position {
            self.0.insert(index, value);
        }
        position.is_err()
    }

    /// Removes a value. Returns `false` if it was not present.
    pub fn remove<Q: Ord + ?Sized>(&mut self, value: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        let position = self.search(value);
        if let Ok(index) = position {
            self.0.remove(index);
        }
        position.is_ok()
    }

    /// Removes and returns the smallest element.
    pub fn pop_first(&mut self) -> Option<T> {
        (!self.0.is_empty()).then(|| self.0.remove(0))
    }

    /// Returns the elements that are in `self` but not in `other`, in ascending order.
    pub fn difference<'a>(&'a self, other: &'a SortedSet<T>) -> impl Iterator<Item = &'a T> {
        self.iter().filter(|value| !other.contains(value))
    }

    /// Returns the elements that are in both `self` and `other`, in ascending order.
    pub fn intersection<'a>(&'a self, other: &'a SortedSet<T>) -> impl Iterator<Item = &'a T> {
        self.iter().filter(|value| other.contains(value))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};
    use std::hash::{Hash, Hasher};

    use proptest::prelude::*;
    use serde::Deserialize;
    use serde::de::value::{self, MapDeserializer};

    use super::*;
    use crate::StableHasher;

    fn hash(value: &impl Hash) -> u64 {
        let mut hasher = StableHasher::new();
        value.hash(&mut hasher);
        hasher.finish()
    }

    proptest! {
        #[test]
        fn map_matches_btree_map(
            entries in prop::collection::vec((0_u8..12, any::<u16>(), 0_u8..4), 0..40),
            (low, high) in (0_u8..12, 0_u8..12),
        ) {
            let pairs = || entries.iter().map(|&(key, value, _)| (key, value));
            let collected: SortedMap<u8, u16> = pairs().collect();
            prop_assert!(collected.iter().eq(&pairs().collect::<BTreeMap<_, _>>()));
            let deserialized = SortedMap::deserialize(MapDeserializer::<_, value::Error>::new(pairs()));
            prop_assert_eq!(deserialized, Ok(collected));
            let (mut map, mut reference) = (SortedMap::new(), BTreeMap::new());
            for (key, value, action) in entries {
                match action {
                    0 => prop_assert_eq!(map.remove(&key), reference.remove(&key)),
                    1 => *map.entry(key).or_default() ^= value,
                    2 => prop_assert_eq!(map.pop_first(), reference.pop_first()),
                    _ => prop_assert_eq!(map.insert(key, value), reference.insert(key, value)),
                }
                if action == 1 {
                    *reference.entry(key).or_default() ^= value;
                }
                prop_assert_eq!(map.get(&key), reference.get(&key));
            }
            prop_assert!(map.iter().eq(&reference));
            prop_assert_eq!(hash(&map), hash(&reference));
            prop_assert_eq!(format!("{map:?}"), format!("{reference:?}"));
            prop_assert_eq!(map.last_key_value(), reference.last_key_value());
            prop_assert!(map.range(low..).eq(reference.range(low..)));
            prop_assert!(map.range(..=high).eq(reference.range(..=high)));
            if low <= high {
                prop_assert!(map.range(low..high).eq(reference.range(low..high)));
            }
            map.retain(|key, value| u16::from(*key) < *value);
            reference.retain(|key, value| u16::from(*key) < *value);
            prop_assert!(map.into_iter().eq(reference));
        }

        #[test]
        fn set_matches_btree_set(
            actions in prop::collection::vec((0_u64..12, any::<bool>()), 0..40),
            other_reference in prop::collection::btree_set(0_u64..12, 0..12),
        ) {
            let values = || actions.iter().map(|&(value, _)| value);
            prop_assert!(values().collect::<SortedSet<_>>().iter().eq(&values().collect::<BTreeSet<_>>()));
            let (mut set, mut reference) = (SortedSet::new(), BTreeSet::new());
            for (value, is_insert) in actions {
                if is_insert {
                    prop_assert_eq!(set.insert(value), reference.insert(value));
                } else {
                    prop_assert_eq!(set.remove(&value), reference.remove(&value));
                }
                prop_assert_eq!(set.contains(&value), reference.contains(&value));
            }
            prop_assert_eq!(hash(&set), hash(&reference));
            prop_assert_eq!(format!("{set:?}"), format!("{reference:?}"));
            let other_set: SortedSet<u64> = other_reference.iter().copied().collect();
            prop_assert!(set.difference(&other_set).eq(reference.difference(&other_reference)));
            prop_assert!(set.intersection(&other_set).eq(reference.intersection(&other_reference)));
            prop_assert!(set.iter().eq(&reference) && set.first() == reference.first());
        }
    }
}
