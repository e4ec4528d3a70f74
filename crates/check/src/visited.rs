//! The visited set of a search, stored as fingerprints in a flat hash table.

/// A set of 64-bit fingerprints with linear probing. It can't be iterated, so its order never affects
/// results.
#[derive(Debug)]
pub(crate) struct FingerprintSet {
    /// Zero marks an empty slot, so the fingerprint 0 is stored as 1.
    slots: Vec<u64>,
    len: usize,
}

impl FingerprintSet {
    pub fn new() -> FingerprintSet {
        FingerprintSet { slots: vec![0; 1 << 12], len: 0 }
    }

    pub fn len(&self) -> usize {
        self.len
    }

    /// Returns the size of the table in bytes.
    pub fn bytes(&self) -> usize {
        self.slots.len() * size_of::<u64>()
    }

    pub fn contains(&self, fingerprint: u64) -> bool {
        let (mask, fingerprint) = (self.slots.len() - 1, fingerprint.max(1));
        let mut index = fingerprint as usize & mask;
        while self.slots[index] != 0 && self.slots[index] != fingerprint {
            index = (index + 1) & mask;
        }
        self.slots[index] != 0
    }

    /// Adds a fingerprint. Returns `false` if it was already present.
    pub fn insert(&mut self, fingerprint: u64) -> bool {
        // Keep the load factor below 2/3 so that probe sequences stay short.
        if self.len * 3 >= self.slots.len() * 2 {
            let larger = vec![0; self.slots.len() * 2];
            for old in std::mem::replace(&mut self.slots, larger) {
                if old != 0 {
                    insert_into(&mut self.slots, old);
                }
            }
        }
        let is_new = insert_into(&mut self.slots, fingerprint.max(1));
        self.len += usize::from(is_new);
        is_new
    }
}

fn insert_into(slots: &mut [u64], fingerprint: u64) -> bool {
    let mask = slots.len() - 1;
    let mut index = fingerprint as usize & mask;
    loop {
        match slots[index] {
            0 => {
                slots[index] = fingerprint;
                return true;
            }
            existing if existing == fingerprint => return false,
            _ => index = (index + 1) & mask,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn contains_exactly_the_inserted_fingerprints() {
        let mut visited = FingerprintSet::new();
        let key = |i: u64| i.wrapping_mul(0x9e37_79b9_7f4a_7c15);
        assert!(!visited.contains(key(7)) && !visited.contains(0));
        assert!((0..50_000).all(|i| visited.insert(key(i))));
        assert!((0..50_000).all(|i| visited.contains(key(i))) && !visited.contains(key(50_000)));
        assert!((0..50_000).all(|i| !visited.insert(key(i))));
        assert_eq!(visited.len(), 50_000);
        assert!(visited.insert(key(50_000)));
    }
}
