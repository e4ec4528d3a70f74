//! The event queue, ordered by virtual time with deterministic tiebreaking.
//!
//! Ties are broken by link or node instead of by insertion order, so an intervention can't reorder unrelated
//! events. A canceled entry stays in the queue, and [`crate::System::step`] skips it.

use faultline_model::{NodeId, Time};

/// A scheduled event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pending {
    /// The message in this network slot arrives.
    Arrival { slot: u32, msg_id: u32 },
    /// A timer expires.
    Timer { node: NodeId, timer_id: u32 },
    /// A disk write completes.
    Disk { node: NodeId },
    /// A node finishes a job or processes the next input in its inbox.
    Process { node: NodeId },
    /// A workload session issues its next operation.
    Issue { workload: u32, session: u32 },
}

/// A queue entry. Canceled entries stay in the queue and are discarded when popped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct QueueEntry {
    pub at: Time,
    /// Orders entries with the same time. See [`link_tiebreak`] and [`node_tiebreak`].
    pub tiebreak: u64,
    pub pending: Pending,
}

/// Orders simultaneous arrivals by sender, receiver and per-link sequence number, so that interventions
/// on other links cannot affect the order.
pub(crate) fn link_tiebreak(from: NodeId, to: NodeId, ordinal: u32) -> u64 {
    u64::from(from.0) << 46 | u64::from(to.0) << 32 | u64::from(ordinal)
}

/// Orders simultaneous node-local events. They all sort after arrivals.
pub(crate) fn node_tiebreak(node: NodeId, priority: Priority, ordinal: u32) -> u64 {
    (1 << 63) | (priority as u64) << 60 | u64::from(node.0) << 32 | u64::from(ordinal)
}

/// The order of simultaneous node-local events. Disk comes first so that a write beats its timeout.
#[derive(Clone, Copy)]
pub(crate) enum Priority {
    Disk = 0,
    Process = 1,
    Timer = 2,
    /// Workload operations are issued last.
    Issue = 6,
}

impl QueueEntry {
    /// Returns the final tiebreaker, which orders duplicates of a message by when they were created.
    fn message_id(&self) -> u32 {
        match self.pending {
            Pending::Arrival { msg_id, .. } => msg_id,
            _ => 0,
        }
    }

    #[inline(always)]
    fn is_before(&self, other: &QueueEntry) -> bool {
        if self.at.0 != other.at.0 {
            return self.at.0 < other.at.0;
        }
        if self.tiebreak == other.tiebreak {
            self.message_id() < other.message_id()
        } else {
            self.tiebreak < other.tiebreak
        }
    }
}

/// The event queue. Timers have a separate heap because most are canceled long before they expire, and
/// every message would otherwise have to sift past them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Queue {
    timers: Heap,
    others: Heap,
}

impl Queue {
    pub fn peek(&self) -> Option<&QueueEntry> {
        if self.timer_is_next() { &self.timers } else { &self.others }.0.first()
    }

    #[inline]
    pub fn push(&mut self, entry: QueueEntry) {
        let is_timer = matches!(entry.pending, Pending::Timer { .. });
        if is_timer { &mut self.timers } else { &mut self.others }.push(entry);
    }

    #[inline]
    pub fn pop(&mut self) -> Option<QueueEntry> {
        if self.timer_is_next() { &mut self.timers } else { &mut self.others }.pop()
    }

    #[inline(always)]
    fn timer_is_next(&self) -> bool {
        match (self.timers.0.as_slice(), self.others.0.as_slice()) {
            ([timer, ..], [other, ..]) => timer.is_before(other),
            (_, others) => others.is_empty(),
        }
    }
}

/// A binary min-heap. When optimized for size, `BinaryHeap` does not inline its comparisons, which cost
/// about 10% of simulation time in WebAssembly.
#[derive(Clone, Debug, Default)]
struct Heap(Vec<QueueEntry>);

impl Heap {
    #[inline(always)]
    fn push(&mut self, entry: QueueEntry) {
        let hole = self.0.len();
        self.0.push(entry);
        sift_up(&mut self.0, hole, entry);
    }

    #[inline(always)]
    fn pop(&mut self) -> Option<QueueEntry> {
        let last = self.0.pop()?;
        let heap = self.0.as_mut_slice();
        let Some(&first) = heap.first() else { return Some(last) };
        let (mut hole, mut child) = (0, 1);
        while child < heap.len() {
            child += usize::from(child + 1 < heap.len() && heap[child + 1].is_before(&heap[child]));
            heap[hole] = heap[child];
            (hole, child) = (child, 2 * child + 1);
        }
        // The last entry usually belongs near the bottom, so sifting it up from there is cheapest.
        sift_up(heap, hole, last);
        Some(first)
    }
}

/// Places `entry` at index `hole`, or higher if the heap order requires it.
#[inline(always)]
fn sift_up(heap: &mut [QueueEntry], mut hole: usize, entry: QueueEntry) {
    while hole > 0 && entry.is_before(&heap[(hole - 1) / 2]) {
        heap[hole] = heap[(hole - 1) / 2];
        hole = (hole - 1) / 2;
    }
    heap[hole] = entry;
}

#[cfg(test)]
proptest::proptest! {
    #[test]
    fn pops_in_order(mut entries in proptest::collection::vec((0..5u64, 0..3u64, 0..3u32), 0..40)) {
        let mut queue = Queue::default();
        for &(at, tiebreak, msg_id) in &entries {
            let timer = Pending::Timer { node: NodeId(0), timer_id: 0 };
            let pending = if msg_id == 0 { timer } else { Pending::Arrival { slot: 0, msg_id } };
            queue.push(QueueEntry { at: Time(at), tiebreak, pending });
        }
        entries.sort_unstable();
        let popped = std::iter::from_fn(|| queue.pop());
        assert!(popped.map(|entry| (entry.at.0, entry.tiebreak, entry.message_id())).eq(entries));
    }
}
