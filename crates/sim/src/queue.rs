//! The schedule: what is due, soonest first, ties by a stable order.

use faultline_model::{NodeId, Time};

/// Something that happens by itself at a known time, unless somebody intervenes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pending {
    /// The message in that slot of the network arrives.
    Arrival { slot: u32, msg: u32 },
    /// That arming of a timer runs out.
    Timer { node: NodeId, arming: u32 },
    /// The disk finishes what it is writing.
    Disk { node: NodeId },
    /// The node takes the next input from its inbox.
    Take { node: NodeId },
    /// The next operation of a session of that workload comes.
    Issue { workload: u32, session: u32 },
}

/// An entry of the queue. Entries are never removed when they are overtaken by events: whoever pops
/// one checks whether it is still true.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Due {
    pub at: Time,
    /// Orders what is due at the same time, see [`tie_of_link`] and [`tie_of_node`].
    pub tie: u64,
    pub pending: Pending,
}

/// The order of arrivals among each other: by sender, receiver, and how many messages the link had
/// carried before. It depends on nothing that an intervention elsewhere could shift.
pub(crate) fn tie_of_link(from: NodeId, to: NodeId, ordinal: u32) -> u64 {
    u64::from(from.0) << 46 | u64::from(to.0) << 32 | u64::from(ordinal)
}

/// The order of what happens within nodes; it comes after arrivals at the same microsecond.
pub(crate) fn tie_of_node(node: NodeId, class: Class, ordinal: u32) -> u64 {
    (1 << 63) | (class as u64) << 60 | u64::from(node.0) << 32 | u64::from(ordinal)
}

/// Disk before inbox before timers: an acknowledged write is seen before a timeout at the same time.
#[derive(Clone, Copy)]
pub(crate) enum Class {
    Disk = 0,
    Take = 1,
    Timer = 2,
    /// Clients ask last of all that happens at the same microsecond.
    Issue = 6,
}

impl Due {
    /// Orders the copies of one message, which share all else: the one that was made first comes first.
    fn copy(&self) -> u32 {
        match self.pending {
            Pending::Arrival { msg, .. } => msg,
            _ => 0,
        }
    }

    #[inline(always)]
    fn is_before(&self, other: &Due) -> bool {
        if self.at.0 != other.at.0 {
            return self.at.0 < other.at.0;
        }
        if self.tie == other.tie { self.copy() < other.copy() } else { self.tie < other.tie }
    }
}

/// Everything that is due. Timers are apart: most are overtaken long before their time, and every message would have to
/// pass them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Queue {
    timers: Heap,
    others: Heap,
}

impl Queue {
    pub fn peek(&self) -> Option<&Due> {
        if self.timer_is_next() { &self.timers } else { &self.others }.0.first()
    }

    pub fn push(&mut self, due: Due) {
        let is_timer = matches!(due.pending, Pending::Timer { .. });
        if is_timer { &mut self.timers } else { &mut self.others }.push(due);
    }

    pub fn pop(&mut self) -> Option<Due> {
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

/// A binary heap. The standard library's calls a function for each comparison where it is optimised for size, which was
/// a tenth of a run's time in the page.
#[derive(Clone, Debug, Default)]
struct Heap(Vec<Due>);

impl Heap {
    #[inline(always)]
    fn push(&mut self, due: Due) {
        let hole = self.0.len();
        self.0.push(due);
        rise(&mut self.0, hole, due);
    }

    #[inline(always)]
    fn pop(&mut self) -> Option<Due> {
        let last = self.0.pop()?;
        let heap = self.0.as_mut_slice();
        let Some(&first) = heap.first() else { return Some(last) };
        let (mut hole, mut child) = (0, 1);
        while child < heap.len() {
            child += usize::from(child + 1 < heap.len() && heap[child + 1].is_before(&heap[child]));
            heap[hole] = heap[child];
            (hole, child) = (child, 2 * child + 1);
        }
        // The last one mostly belongs at the bottom again: from there it takes the fewest comparisons.
        rise(heap, hole, last);
        Some(first)
    }
}

/// Puts `due` into the hole, or as far above it as it belongs.
#[inline(always)]
fn rise(heap: &mut [Due], mut hole: usize, due: Due) {
    while hole > 0 && due.is_before(&heap[(hole - 1) / 2]) {
        heap[hole] = heap[(hole - 1) / 2];
        hole = (hole - 1) / 2;
    }
    heap[hole] = due;
}

#[cfg(test)]
proptest::proptest! {
    #[test]
    fn the_soonest_comes_first(mut all in proptest::collection::vec((0..5u64, 0..3u64, 0..3u32), 0..40)) {
        let mut queue = Queue::default();
        for &(at, tie, msg) in &all {
            let timer = Pending::Timer { node: NodeId(0), arming: 0 };
            let pending = if msg == 0 { timer } else { Pending::Arrival { slot: 0, msg } };
            queue.push(Due { at: Time(at), tie, pending });
        }
        all.sort_unstable();
        assert!(std::iter::from_fn(|| queue.pop()).map(|due| (due.at.0, due.tie, due.copy())).eq(all));
    }
}
