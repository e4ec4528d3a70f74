//! Chooses the messages that a recording keeps, so that the page can open it quickly.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::witnesses::CitedOperation;
use crate::journal::{Fate, Journal, MessageRecord};

/// The maximum number of messages kept.
const MAX_MESSAGES: usize = 5_000;
/// The maximum number of messages times lanes. Each line has a vector clock with an entry for every lane.
const MAX_CLOCK_ENTRIES: usize = 150_000;

/// The part of a journal that a recording keeps: windows of equal length around the moments that matter.
pub(super) struct Excerpt<'a> {
    /// Every message that was sent, delivered or dropped within a window, in the order sent.
    pub messages: Vec<&'a MessageRecord>,
    /// The other messages.
    pub gaps: Vec<Gap>,
    /// Where the windows are, as part of a sentence.
    focus: &'static str,
}

/// The messages left out between two windows.
pub(super) struct Gap {
    pub count: u64,
    /// Bounds on the times at which they were sent.
    pub from: Duration,
    pub until: Duration,
}

impl<'a> Excerpt<'a> {
    /// Keeps the messages closest to the cited operations. Without any, keeps the end of the run if it failed, and
    /// otherwise its start.
    pub fn new(journal: &'a Journal, cited: &[CitedOperation], failed: bool) -> Excerpt<'a> {
        let all = &journal.messages;
        let is_cited = |message: &&MessageRecord| cited.iter().any(|operation| operation.includes(message));
        let mut centers: Vec<Duration> = all.iter().filter(is_cited).flat_map(times).collect();
        centers.sort();
        let (fallback, focus) = match (centers.is_empty(), failed) {
            (false, _) => (None, "those closest in time to the operations that show the violation"),
            (true, true) => (all.back().map(|message| message.sent), "the last ones"),
            (true, false) if journal.forgotten > 0 => {
                (Some(Duration::ZERO), "the earliest that were still in memory")
            }
            (true, false) => (Some(Duration::ZERO), "the first ones"),
        };
        centers.extend(fallback);

        let distance = |at: Duration| {
            let next = centers.partition_point(|center| *center < at);
            centers[next.saturating_sub(1)..].iter().take(2).map(|center| center.abs_diff(at)).min()
        };
        let mut ranked: Vec<usize> = (0..all.len()).collect();
        ranked.sort_by_cached_key(|&index| {
            (!is_cited(&&all[index]), times(&all[index]).map(distance).into_iter().min())
        });
        let (mut is_kept, mut lanes) = (vec![false; all.len()], BTreeSet::new());
        for (count, index) in (1..=MAX_MESSAGES).zip(ranked) {
            lanes.extend([&all[index].src, &all[index].dest]);
            if count * lanes.len() > MAX_CLOCK_ENTRIES {
                break;
            }
            is_kept[index] = true;
        }

        // Each gap is keyed by the number of windows before it.
        let mut gaps: BTreeMap<usize, Gap> = BTreeMap::new();
        if let Some(first) = all.front().filter(|_| journal.forgotten > 0) {
            gaps.insert(0, Gap { count: journal.forgotten, from: Duration::ZERO, until: first.sent });
        }
        let mut messages = vec![];
        for (message, is_kept) in all.iter().zip(is_kept) {
            if is_kept {
                messages.push(message);
                continue;
            }
            let (sent, key) = (message.sent, centers.partition_point(|center| *center <= message.sent));
            let gap = gaps.entry(key).or_insert(Gap { count: 0, from: sent, until: sent });
            (gap.count, gap.until) = (gap.count + 1, sent);
        }
        Excerpt { messages, gaps: gaps.into_values().collect(), focus }
    }

    /// Returns a sentence about the messages that were left out, if any were.
    pub fn omission(&self) -> Option<String> {
        let (kept, omitted) =
            (self.messages.len() as u64, self.gaps.iter().map(|gap| gap.count).sum::<u64>());
        let (total, focus) = (kept + omitted, self.focus);
        (omitted > 0).then(|| {
            format!("This recording has every fault, but only {kept} of the {total} messages: {focus}.")
        })
    }
}

/// Returns the times of a message's first and last events.
fn times(message: &MessageRecord) -> [Duration; 2] {
    match message.fate {
        Fate::InFlight => [message.sent; 2],
        Fate::Delivered(at) | Fate::Dropped(at, _) => [message.sent, at],
    }
}
