//! The search's memoization tables. Entries are compared in full, so a hash collision can't cause a wrong
//! verdict.

use std::hash::{Hash, Hasher};

use faultline_model::StableHasher;

/// An open-addressed hash index into an external list. It's never iterated, so it can't affect determinism.
#[derive(Debug)]
struct Index {
    /// List positions plus one. Zero marks an empty slot.
    slots: Vec<u32>,
    len: usize,
}

impl Index {
    fn new() -> Index {
        Index { slots: vec![0; 64], len: 0 }
    }

    fn bytes(&self) -> usize {
        self.slots.len() * size_of::<u32>()
    }

    /// Returns the position that satisfies `matches`, or else the empty slot where it belongs.
    fn find(&self, hash: u64, matches: impl Fn(u32) -> bool) -> Result<u32, usize> {
        let mask = self.slots.len() - 1;
        let mut slot = hash as usize & mask;
        loop {
            match self.slots[slot] {
                0 => return Err(slot),
                position if matches(position - 1) => return Ok(position - 1),
                _ => slot = (slot + 1) & mask,
            }
        }
    }

    fn fill(&mut self, slot: usize, position: u32) {
        self.slots[slot] = position + 1;
        self.len += 1;
    }

    /// Keeps the load factor below two thirds.
    fn grow_if_needed(&mut self, hash_of: impl Fn(u32) -> u64) {
        if self.len * 3 < self.slots.len() * 2 {
            return;
        }
        let larger = vec![0; self.slots.len() * 2];
        let old = std::mem::replace(&mut self.slots, larger);
        let mask = self.slots.len() - 1;
        for position in old.into_iter().filter(|&position| position != 0) {
            let mut slot = hash_of(position - 1) as usize & mask;
            while self.slots[slot] != 0 {
                slot = (slot + 1) & mask;
            }
            self.slots[slot] = position;
        }
    }
}

/// Assigns a small ID to each distinct state.
#[derive(Debug)]
pub(super) struct StateInterner<T> {
    states: Vec<T>,
    index: Index,
    heap_bytes: usize,
}

impl<T: Eq + Hash> StateInterner<T> {
    pub fn new() -> StateInterner<T> {
        StateInterner { states: vec![], index: Index::new(), heap_bytes: 0 }
    }

    pub fn get(&self, id: u32) -> &T {
        &self.states[id as usize]
    }

    /// Returns the memory in use.
    pub fn bytes(&self) -> usize {
        self.heap_bytes + self.states.capacity() * size_of::<T>() + self.index.bytes()
    }

    /// Returns the ID of `state`, which owns `heap_bytes` of heap memory.
    pub fn intern(&mut self, state: T, heap_bytes: usize) -> u32 {
        self.index.grow_if_needed(|position| hash_of(&self.states[position as usize]));
        match self.index.find(hash_of(&state), |position| self.states[position as usize] == state) {
            Ok(id) => id,
            Err(slot) => {
                let id = self.states.len() as u32;
                self.index.fill(slot, id);
                self.states.push(state);
                self.heap_bytes += heap_bytes;
                id
            }
        }
    }
}

fn hash_of(state: &impl Hash) -> u64 {
    let mut hasher = StableHasher::new();
    state.hash(&mut hasher);
    hasher.finish()
}

/// The visited configurations. Each is a bit set of linearized operations plus the resulting state.
///
/// To save memory, a set is stored without its leading all-ones words and trailing zero words.
#[derive(Debug)]
pub(super) struct Configurations {
    /// A header followed by the stored words, for each configuration. The header packs the state ID (32
    /// bits), the number of leading words omitted (16) and the number stored (16).
    arena: Vec<u64>,
    index: Index,
}

impl Configurations {
    pub fn new() -> Configurations {
        Configurations { arena: vec![], index: Index::new() }
    }

    /// Returns the memory in use.
    pub fn bytes(&self) -> usize {
        self.arena.capacity() * size_of::<u64>() + self.index.bytes()
    }

    /// Adds a configuration and returns `true` if it's new. `set` must have fewer than 2^16 words.
    pub fn insert(&mut self, set: &[u64], state: u32) -> bool {
        let leading_ones = set.iter().take_while(|&&word| word == u64::MAX).count();
        let trailing_zeros = set[leading_ones..].iter().rev().take_while(|&&word| word == 0).count();
        let words = &set[leading_ones..set.len() - trailing_zeros];
        let header = u64::from(state) << 32 | (leading_ones as u64) << 16 | words.len() as u64;
        self.index.grow_if_needed(|position| hash_words(entry(&self.arena, position)));
        let hash = hash_words(std::iter::once(&header).chain(words));
        let matches = |position| entry(&self.arena, position).eq(std::iter::once(&header).chain(words));
        match self.index.find(hash, matches) {
            Ok(_) => false,
            Err(slot) => {
                self.index.fill(slot, self.arena.len() as u32);
                self.arena.push(header);
                self.arena.extend_from_slice(words);
                true
            }
        }
    }
}

fn entry(arena: &[u64], position: u32) -> std::slice::Iter<'_, u64> {
    let position = position as usize;
    let words = (arena[position] & 0xffff) as usize;
    arena[position..=position + words].iter()
}

fn hash_words<'a>(words: impl Iterator<Item = &'a u64>) -> u64 {
    let mut hasher = StableHasher::new();
    words.for_each(|&word| hasher.write_word(word));
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distinguishes_all_configurations() {
        let mut cache = Configurations::new();
        let sets: Vec<[u64; 3]> = (0..5_000u64).map(|i| [u64::MAX, i, i % 3]).collect();
        for state in 0..3 {
            assert!(sets.iter().all(|set| cache.insert(set, state)));
        }
        for state in 0..3 {
            assert!(sets.iter().all(|set| !cache.insert(set, state)));
        }
        assert!(cache.insert(&[u64::MAX, 7, 1], 3), "different state");
        assert!(cache.insert(&[7, 1, 0], 0), "without the full word");
        assert!(cache.insert(&[u64::MAX, u64::MAX, 1], 0), "one more full word");
    }

    #[test]
    fn interns_equal_states() {
        let mut states = StateInterner::new();
        let ids: Vec<u32> = (0..1_000).map(|i| states.intern(format!("{}", i % 500), 3)).collect();
        assert!((0..500).all(|i| ids[i] == ids[i + 500] && ids[i] == i as u32));
        assert_eq!(states.get(499), "499");
        assert!(states.bytes() > 1_500);
    }
}
