//! Parallel breadth-first search. Each thread expands its own part of the frontier, and the threads
//! synchronize after every level, so the result is identical to that of a single-threaded search.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Barrier, Mutex, PoisonError, RwLock};

use faultline_check::{Discovery, DiscoveryKey, Search, Shard, SharedState};

/// The frontier size per thread at which the search switches from one thread to several.
const MIN_FRONTIER_PER_THREAD: usize = 64;

/// The earliest discovery of each new state in the current level, in single-threaded search order. The map
/// is split into 256 buckets by the fingerprint's top byte, to reduce lock contention.
struct Claims {
    buckets: Vec<Mutex<BTreeMap<u64, DiscoveryKey>>>,
    count: AtomicUsize,
}

impl Claims {
    fn new() -> Claims {
        Claims { buckets: (0..256).map(|_| Mutex::default()).collect(), count: AtomicUsize::new(0) }
    }

    fn with_bucket<T>(&self, fingerprint: u64, f: impl FnOnce(&mut BTreeMap<u64, DiscoveryKey>) -> T) -> T {
        let bucket = &self.buckets[(fingerprint >> 56) as usize];
        f(&mut bucket.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Records the discovery of a state. Returns `true` if it's the earliest one so far.
    fn claim(&self, fingerprint: u64, key: DiscoveryKey) -> bool {
        self.with_bucket(fingerprint, |bucket| match bucket.get(&fingerprint) {
            Some(&earlier) if earlier <= key => false,
            existing => {
                if existing.is_none() {
                    self.count.fetch_add(1, Ordering::Relaxed);
                }
                bucket.insert(fingerprint, key);
                true
            }
        })
    }

    fn is_earliest(&self, fingerprint: u64, key: DiscoveryKey) -> bool {
        self.with_bucket(fingerprint, |bucket| bucket.get(&fingerprint) == Some(&key))
    }

    fn clear(&self) {
        self.count.store(0, Ordering::Relaxed);
        for bucket in &self.buckets {
            bucket.lock().unwrap_or_else(PoisonError::into_inner).clear();
        }
    }
}

/// The synchronization state shared by all threads.
struct Coordinator<'a> {
    state: RwLock<SharedState>,
    claims: Claims,
    discoveries: Mutex<Vec<Discovery>>,
    barrier: Barrier,
    done: AtomicBool,
    /// Returns `true` if the memory limit has been reached.
    is_memory_full: &'a (dyn Fn() -> bool + Sync),
    out_of_memory: AtomicBool,
}

impl Coordinator<'_> {
    fn should_stop(&self) -> bool {
        if !self.out_of_memory.load(Ordering::Relaxed) && (self.is_memory_full)() {
            self.out_of_memory.store(true, Ordering::Relaxed);
        }
        self.out_of_memory.load(Ordering::Relaxed)
    }

    /// Expands one level after another until the search ends. The leader merges the results between levels.
    fn run_worker(&self, mut shard: Shard, is_leader: bool) {
        loop {
            {
                let state = self.state.read().unwrap_or_else(PoisonError::into_inner);
                let claim = |fingerprint, key| self.claims.claim(fingerprint, key);
                let at_state_limit = || state.would_reach_limit(self.claims.count.load(Ordering::Relaxed));
                shard.expand(&state, &claim, &at_state_limit, &|| self.should_stop());
            }
            self.barrier.wait();
            let discovered = shard.discoveries(&|fingerprint, key| self.claims.is_earliest(fingerprint, key));
            self.discoveries.lock().unwrap_or_else(PoisonError::into_inner).extend(discovered);
            self.barrier.wait();
            if is_leader {
                self.finish_level();
            }
            self.barrier.wait();
            if self.done.load(Ordering::Relaxed) {
                return;
            }
            shard.advance_frontier(&self.state.read().unwrap_or_else(PoisonError::into_inner));
        }
    }

    fn finish_level(&self) {
        let discoveries =
            std::mem::take(&mut *self.discoveries.lock().unwrap_or_else(PoisonError::into_inner));
        let mut state = self.state.write().unwrap_or_else(PoisonError::into_inner);
        let done = if self.out_of_memory.load(Ordering::Relaxed) {
            state.abort();
            true
        } else {
            state.merge_level(discoveries)
        };
        self.done.store(done, Ordering::Relaxed);
        self.claims.clear();
    }
}

/// Runs `search` to completion on `threads` threads, and returns `true` if it ran out of memory.
///
/// Each thread calls `new_search` once to create its own identical copy of the search.
pub fn run(
    search: &mut Search,
    threads: usize,
    new_search: &(dyn Fn() -> Search + Sync),
    is_memory_full: &(dyn Fn() -> bool + Sync),
) -> bool {
    let min_frontier = MIN_FRONTIER_PER_THREAD * threads;
    if !search.grow_frontier(min_frontier) {
        return false;
    }
    let coordinator = Coordinator {
        state: RwLock::new(search.take_shared_state()),
        claims: Claims::new(),
        discoveries: Mutex::default(),
        barrier: Barrier::new(threads),
        done: AtomicBool::new(false),
        is_memory_full,
        out_of_memory: AtomicBool::new(false),
    };
    std::thread::scope(|scope| {
        for index in 0..threads {
            let coordinator = &coordinator;
            scope.spawn(move || {
                let mut local_search = new_search();
                local_search.grow_frontier(min_frontier);
                coordinator.run_worker(Shard::new(local_search, index, threads), index == 0);
            });
        }
    });
    search.finish_parallel(coordinator.state.into_inner().unwrap_or_else(PoisonError::into_inner));
    coordinator.out_of_memory.into_inner()
}
