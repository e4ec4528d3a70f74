//! Chooses keys and unique values for transactions and logs.

use faultline_model::Rng;

use crate::workload::Options;

/// A rotating set of integer keys. Each is twice as popular as the next, so that operations often conflict.
pub(super) struct KeyPool {
    /// The keys in use, each with its number of writes so far.
    active: Vec<(u64, u64)>,
    next_key: u64,
    max_writes: u64,
}

impl KeyPool {
    pub fn new(options: &Options) -> KeyPool {
        let count = u64::from(options.key_count.get());
        let active = (0..count).map(|key| (key, 0)).collect();
        KeyPool { active, next_key: count, max_writes: options.max_writes_per_key.get() }
    }

    fn choose(&self, rng: &mut Rng) -> usize {
        rng.next_u64().trailing_zeros() as usize % self.active.len()
    }

    /// Returns a key to read.
    pub fn read(&self, rng: &mut Rng) -> u64 {
        self.active[self.choose(rng)].0
    }

    /// Returns a key and a value that it has never had. Values start at 1, so that a default of 0 stands out.
    pub fn write(&mut self, rng: &mut Rng) -> (u64, u64) {
        let index = self.choose(rng);
        let (key, writes) = &mut self.active[index];
        // Retiring a key only now gives reads a chance to see its last write.
        if *writes == self.max_writes {
            (*key, *writes) = (self.next_key, 0);
            self.next_key += 1;
        }
        *writes += 1;
        (*key, *writes)
    }
}
