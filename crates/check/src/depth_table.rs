//! The visited set for iterative deepening.

/// A hash table from each state's fingerprint to the greatest remaining depth with which it was visited.
/// It can't be iterated, so its order never affects results.
#[derive(Debug)]
pub(crate) struct DepthTable {
    /// Zero marks an empty slot, so the fingerprint 0 is stored as 1.
    slots: Vec<(u64, u32)>,
    len: usize,
}

impl DepthTable {
    pub fn new() -> DepthTable {
        DepthTable { slots: vec![(0, 0); 1 << 12], len: 0 }
    }

    pub fn len(&self) -> usize {
        self.len
    }

    /// Returns the size of the table in bytes.
    pub fn bytes(&self) -> usize {
        self.slots.len() * size_of::<(u64, u32)>()
    }

    pub fn clear(&mut self) {
        self.slots.fill((0, 0));
        self.len = 0;
    }

    /// Records a visit. Returns `false` if the state was already visited with at least this much depth left.
    pub fn visit(&mut self, fingerprint: u64, remaining: u32) -> bool {
        // Keep the load factor below 2/3 so that probe sequences stay short.
        if self.len * 3 >= self.slots.len() * 2 {
            let larger = vec![(0, 0); self.slots.len() * 2];
            for (old, old_remaining) in std::mem::replace(&mut self.slots, larger) {
                if old != 0 {
                    let index = self.find_slot(old);
                    self.slots[index] = (old, old_remaining);
                }
            }
        }
        let fingerprint = fingerprint.max(1);
        let index = self.find_slot(fingerprint);
        let (existing, previous) = self.slots[index];
        self.len += usize::from(existing == 0);
        let is_improvement = existing == 0 || previous < remaining;
        if is_improvement {
            self.slots[index] = (fingerprint, remaining);
        }
        is_improvement
    }

    /// Returns the slot that holds `fingerprint`, or the empty slot where it would be inserted.
    fn find_slot(&self, fingerprint: u64) -> usize {
        let mask = self.slots.len() - 1;
        let mut index = fingerprint as usize & mask;
        while self.slots[index].0 != 0 && self.slots[index].0 != fingerprint {
            index = (index + 1) & mask;
        }
        index
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn revisits_only_with_more_remaining_depth() {
        let mut table = DepthTable::new();
        let key = |i: u64| i.wrapping_mul(0x9e37_79b9_7f4a_7c15);
        assert!((0..20_000).all(|i| table.visit(key(i), 3)));
        assert!((0..20_000).all(|i| !table.visit(key(i), 3) && !table.visit(key(i), 2)));
        assert!((0..20_000).all(|i| table.visit(key(i), 4)));
        assert_eq!(table.len, 20_000);
        table.clear();
        assert!(table.visit(0, 0) && !table.visit(0, 0));
        assert_eq!(table.len, 1);
    }
}
