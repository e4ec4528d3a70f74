//! An ordered map and set for the collections that grow with the load.
//!
//! They are persistent: a clone takes constant time and shares its nodes until they change, so a checkpoint copies
//! nothing. A treap (Seidel and Aragon, 1996) is a search tree by key and a heap by random priority. That keeps its
//! expected depth logarithmic with a fraction of a B-tree's code, which a page downloads once for each type of entry.
//!
//! Both types hash and serialize exactly like their B-tree equivalents.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Index;
use std::rc::Rc;

use faultline_model::StableHasher;
use serde::{Serialize, Serializer};

const LEFT: usize = 0;
const RIGHT: usize = 1;

type Link<K, V> = Option<Rc<Node<K, V>>>;

#[derive(Clone)]
struct Node<K, V> {
    key: K,
    value: V,
    /// At least as high as the children's.
    priority: u32,
    children: [Link<K, V>; 2],
}

impl<K: Ord, V> Node<K, V> {
    /// Returns the side on which another key belongs.
    fn side_of(&self, key: &K) -> usize {
        if *key < self.key { LEFT } else { RIGHT }
    }
}

/// Splits a tree into the entries before and after `key`, which it must not contain.
fn split<K: Ord + Clone, V: Clone>(tree: Link<K, V>, key: &K) -> [Link<K, V>; 2] {
    let Some(mut root) = tree else { return [None, None] };
    let side = root.side_of(key);
    let child = &mut Rc::make_mut(&mut root).children[side];
    let mut halves = split(child.take(), key);
    *child = halves[1 - side].take();
    halves[1 - side] = Some(root);
    halves
}

/// Joins two trees. Every key of the first must be less than every key of the second.
fn join<K: Clone, V: Clone>(mut halves: [Link<K, V>; 2]) -> Link<K, V> {
    let side = match &halves {
        [Some(left), Some(right)] => usize::from(right.priority > left.priority),
        [left, _] => return halves[usize::from(left.is_none())].take(),
    };
    let mut root = halves[side].take()?;
    let child = &mut Rc::make_mut(&mut root).children[1 - side];
    halves[side] = child.take();
    *child = join(halves);
    Some(root)
}

/// A persistent ordered map.
#[derive(Clone)]
pub struct TreapMap<K, V> {
    root: Link<K, V>,
    len: usize,
    /// The number of insertions so far, whose hash is the next priority.
    insertions: u32,
}

impl<K, V> TreapMap<K, V> {
    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn first(&self) -> Option<(&K, &V)> {
        self.outermost(LEFT)
    }

    pub fn last(&self) -> Option<(&K, &V)> {
        self.outermost(RIGHT)
    }

    fn outermost(&self, side: usize) -> Option<(&K, &V)> {
        let mut node = self.root.as_ref()?;
        while let Some(child) = &node.children[side] {
            node = child;
        }
        Some((&node.key, &node.value))
    }

    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&K, &V)> {
        Iter { ends: [(&self.root, vec![]), (&self.root, vec![])], remaining: self.len }
    }

    pub fn keys(&self) -> impl Iterator<Item = &K> {
        self.iter().map(|(key, _)| key)
    }

    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> {
        self.iter().map(|(_, value)| value)
    }
}

impl<K: Ord + Copy, V: Clone> TreapMap<K, V> {
    /// Returns the first entry whose key is at least `key`.
    pub fn first_from(&self, key: &K) -> Option<(&K, &V)> {
        let (mut link, mut found) = (&self.root, None);
        while let Some(node) = link {
            if node.key < *key {
                link = &node.children[RIGHT];
            } else {
                (link, found) = (&node.children[LEFT], Some((&node.key, &node.value)));
            }
        }
        found
    }

    pub fn get(&self, key: &K) -> Option<&V> {
        self.first_from(key).and_then(|(found, value)| (found == key).then_some(value))
    }

    pub fn contains_key(&self, key: &K) -> bool {
        self.get(key).is_some()
    }

    /// Follows the path to `key`, copying shared nodes. Stops early at a node whose priority is below `min_priority`.
    fn descend(&mut self, key: &K, min_priority: u32) -> &mut Link<K, V> {
        let mut link = &mut self.root;
        while matches!(link, Some(node) if node.key != *key && node.priority >= min_priority) {
            let node = Rc::make_mut(link.as_mut().expect("the link has a node"));
            link = &mut node.children[node.side_of(key)];
        }
        link
    }

    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        Some(&mut Rc::make_mut(self.descend(key, 0).as_mut()?).value)
    }

    /// Adds an entry, or replaces its value.
    pub fn insert(&mut self, key: K, value: V) {
        if let Some(existing) = self.get_mut(&key) {
            *existing = value;
            return;
        }
        let priority = StableHasher::resume(self.insertions.into()).finish() as u32;
        self.insertions = self.insertions.wrapping_add(1);
        self.len += 1;
        let link = self.descend(&key, priority);
        *link = Some(Rc::new(Node { key, value, priority, children: split(link.take(), &key) }));
    }

    pub fn remove(&mut self, key: &K) -> Option<V> {
        let link = self.descend(key, 0);
        let Node { value, children, .. } = Rc::unwrap_or_clone(link.take()?);
        *link = join(children);
        self.len -= 1;
        Some(value)
    }

    pub fn pop_first(&mut self) -> Option<(K, V)> {
        let key = *self.first()?.0;
        Some((key, self.remove(&key)?))
    }

    pub fn pop_last(&mut self) -> Option<(K, V)> {
        let key = *self.last()?.0;
        Some((key, self.remove(&key)?))
    }
}

/// The subtree that an iterator enters next from one end, and the ancestors that it has yet to return.
type End<'a, K, V> = (&'a Link<K, V>, Vec<&'a Node<K, V>>);

struct Iter<'a, K, V> {
    ends: [End<'a, K, V>; 2],
    remaining: usize,
}

impl<'a, K, V> Iter<'a, K, V> {
    fn next_from(&mut self, side: usize) -> Option<(&'a K, &'a V)> {
        self.remaining = self.remaining.checked_sub(1)?;
        let (subtree, ancestors) = &mut self.ends[side];
        while let Some(node) = *subtree {
            ancestors.push(node);
            *subtree = &node.children[side];
        }
        let node = ancestors.pop()?;
        *subtree = &node.children[1 - side];
        Some((&node.key, &node.value))
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        self.next_from(LEFT)
    }
}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        self.next_from(RIGHT)
    }
}

impl<K, V> Default for TreapMap<K, V> {
    fn default() -> Self {
        TreapMap { root: None, len: 0, insertions: 0 }
    }
}

impl<K: Ord + Copy, V: Clone> Index<&K> for TreapMap<K, V> {
    type Output = V;

    fn index(&self, key: &K) -> &V {
        self.get(key).expect("no entry found for key")
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for TreapMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        matches!((&self.root, &other.root), (Some(a), Some(b)) if Rc::ptr_eq(a, b))
            || self.len == other.len && self.iter().eq(other.iter())
    }
}

impl<K: Eq, V: Eq> Eq for TreapMap<K, V> {}

impl<K: Hash, V: Hash> Hash for TreapMap<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_usize(self.len);
        self.iter().for_each(|entry| entry.hash(state));
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for TreapMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

impl<K: Serialize, V: Serialize> Serialize for TreapMap<K, V> {
    fn serialize<S: Serializer>(&self, output: S) -> Result<S::Ok, S::Error> {
        output.collect_map(self.iter())
    }
}

/// A persistent ordered set.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TreapSet<T>(TreapMap<T, ()>);

impl<T: Ord + Copy> TreapSet<T> {
    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn first(&self) -> Option<&T> {
        Some(self.0.first()?.0)
    }

    pub fn last(&self) -> Option<&T> {
        Some(self.0.last()?.0)
    }

    /// Returns the first element that is at least `value`.
    pub fn first_from(&self, value: &T) -> Option<&T> {
        Some(self.0.first_from(value)?.0)
    }

    pub fn contains(&self, value: &T) -> bool {
        self.0.contains_key(value)
    }

    pub fn insert(&mut self, value: T) {
        self.0.insert(value, ());
    }

    pub fn remove(&mut self, value: &T) {
        self.0.remove(value);
    }

    pub fn pop_first(&mut self) -> Option<T> {
        Some(self.0.pop_first()?.0)
    }
}

impl<T> Default for TreapSet<T> {
    fn default() -> Self {
        TreapSet(TreapMap::default())
    }
}

impl<T: Serialize> Serialize for TreapSet<T> {
    fn serialize<S: Serializer>(&self, output: S) -> Result<S::Ok, S::Error> {
        output.collect_seq(self.0.keys())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    fn hash(value: &impl Hash) -> u64 {
        let mut hasher = StableHasher::new();
        value.hash(&mut hasher);
        hasher.finish()
    }

    fn depth(tree: &Link<u32, ()>) -> u32 {
        tree.as_ref().map_or(0, |node| 1 + depth(&node.children[LEFT]).max(depth(&node.children[RIGHT])))
    }

    #[test]
    fn every_version_matches_a_btree_map() {
        let (mut map, mut reference) = (TreapMap::<u64, u32>::default(), BTreeMap::new());
        let mut versions = vec![];
        for step in 0..4_000_u32 {
            let key = hash(&step) % 64;
            match hash(&step) / 64 % 8 {
                0 => assert_eq!(map.pop_first(), reference.pop_first()),
                1 => assert_eq!(map.pop_last(), reference.pop_last()),
                2 | 3 => assert_eq!(map.remove(&key), reference.remove(&key)),
                _ => {
                    map.insert(key, step);
                    reference.insert(key, step);
                }
            }
            assert_eq!(map.get(&key), reference.get(&key));
            assert_eq!(map.first_from(&key), reference.range(key..).next());
            if step.is_multiple_of(10) {
                versions.push((map.clone(), reference.clone()));
            }
        }
        for (old, old_reference) in versions {
            assert!(old.iter().eq(&old_reference) && old.iter().rev().eq(old_reference.iter().rev()));
            assert_eq!(hash(&old), hash(&old_reference));
            assert_eq!(old == map, old_reference == reference);
        }
    }

    #[test]
    fn ascending_keys_keep_the_tree_shallow() {
        let mut set = TreapSet::default();
        (0..10_000).for_each(|key| set.insert(key));
        (0..10_000).step_by(2).for_each(|key| set.remove(&key));
        assert!(depth(&set.0.root) < 50);
    }
}
