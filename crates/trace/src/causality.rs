//! Derives the happened-before relation from vector clocks, and checks that the clocks are consistent.
//!
//! An event's clock must dominate the clock of every event that it includes (Mattern, *Virtual Time and
//! Global States of Distributed Systems*, 1989). Two events that violate this rule contradict each other.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use faultline_i18n::tr;

use crate::clocks::Clocks;
use crate::log::RawEvent;

/// A total order consistent with happened-before, and the messages that the clocks imply.
pub struct CausalOrder {
    /// Indices of the raw events.
    pub order: Vec<u32>,
    /// For each raw event, the positions in `order` of the events that it received a message from.
    pub senders: Vec<Vec<u32>>,
}

/// The indices of two contradictory events, and the reason.
type Contradiction = (u32, u32, String);

/// An incremental causal sort that processes one host at a time.
pub struct Sorter {
    /// Each event's count for its own host, and the sum of its clock's entries.
    sequence: Vec<u32>,
    clock_sums: Vec<u64>,
    /// Each host's events, sorted by sequence number.
    lanes: Vec<Vec<u32>>,
    senders: Vec<Vec<u32>>,
    /// The next host to process, and the number of events processed so far.
    next: usize,
    processed: usize,
}

struct LaneChecker<'a> {
    raw_events: &'a [RawEvent],
    clocks: &'a Clocks,
    sorter: &'a Sorter,
}

impl Sorter {
    pub fn new(raw_events: &[RawEvent], clocks: &Clocks) -> Sorter {
        let sequence: Vec<u32> =
            raw_events.iter().map(|event| clocks.count(event.clock, event.host)).collect();
        let sum =
            |event: &RawEvent| clocks.entries(event.clock).iter().map(|(_, count)| u64::from(*count)).sum();
        let mut lanes = vec![vec![]; clocks.names.len()];
        for (index, event) in raw_events.iter().enumerate() {
            lanes[event.host as usize].push(index as u32);
        }
        for lane in &mut lanes {
            lane.sort_by_key(|&event| sequence[event as usize]);
        }
        let (clock_sums, senders) = (raw_events.iter().map(sum).collect(), vec![vec![]; raw_events.len()]);
        Sorter { sequence, clock_sums, lanes, senders, next: 0, processed: 0 }
    }

    /// Returns the number of events processed so far.
    pub fn processed(&self) -> usize {
        self.processed
    }

    /// Processes whole hosts until at least `events` more events are done. Returns `true` when finished.
    pub fn advance(
        &mut self,
        raw_events: &[RawEvent],
        clocks: &Clocks,
        events: usize,
    ) -> Result<bool, Contradiction> {
        let until = self.processed.saturating_add(events);
        while self.processed < until && self.next < self.lanes.len() {
            let mut senders = std::mem::take(&mut self.senders);
            let lane = &self.lanes[self.next];
            let result = LaneChecker { raw_events, clocks, sorter: self }.process_lane(lane, &mut senders);
            self.processed += lane.len();
            (self.senders, self.next) = (senders, self.next + 1);
            result?;
        }
        Ok(self.next == self.lanes.len())
    }

    /// Returns the events in causal order.
    pub fn finish(self) -> CausalOrder {
        let order = self.topological_order();
        let mut position = vec![0; order.len()];
        order.iter().enumerate().for_each(|(index, &event)| position[event as usize] = index as u32);
        let mut senders = self.senders;
        senders.iter_mut().flatten().for_each(|event| *event = position[*event as usize]);
        CausalOrder { order, senders }
    }

    /// Sorts the events topologically, preferring file order among concurrent events.
    fn topological_order(&self) -> Vec<u32> {
        let senders = &self.senders;
        let mut in_degree: Vec<u32> = senders.iter().map(|senders| senders.len() as u32).collect();
        let mut successors = vec![vec![]; senders.len()];
        for (event, senders) in senders.iter().enumerate() {
            senders.iter().for_each(|&sender| successors[sender as usize].push(event as u32));
        }
        for pair in self.lanes.iter().flat_map(|lane| lane.windows(2)) {
            successors[pair[0] as usize].push(pair[1]);
            in_degree[pair[1] as usize] += 1;
        }
        let ready = (0..in_degree.len() as u32).filter(|&event| in_degree[event as usize] == 0);
        let mut ready: BinaryHeap<Reverse<u32>> = ready.map(Reverse).collect();
        let mut order = Vec::with_capacity(in_degree.len());
        while let Some(Reverse(event)) = ready.pop() {
            order.push(event);
            for &next in &successors[event as usize] {
                in_degree[next as usize] -= 1;
                if in_degree[next as usize] == 0 {
                    ready.push(Reverse(next));
                }
            }
        }
        order
    }
}

impl LaneChecker<'_> {
    fn entries(&self, event: u32) -> &[(u32, u32)] {
        self.clocks.entries(self.raw_events[event as usize].clock)
    }

    /// Returns the last logged event of `host` with a sequence number of at most `count`.
    fn latest_event(&self, host: u32, count: u32) -> Option<u32> {
        let lane = &self.sorter.lanes[host as usize];
        let sequence =
            |position: usize| lane.get(position).map(|&event| self.sorter.sequence[event as usize]);
        // Sequence numbers usually have no gaps.
        let guess = count.checked_sub(sequence(0)?)? as usize;
        if sequence(guess) == Some(count) && sequence(guess + 1) != Some(count) {
            return lane.get(guess).copied();
        }
        let end = lane.partition_point(|&event| self.sorter.sequence[event as usize] <= count);
        end.checked_sub(1).map(|position| lane[position])
    }

    /// Finds the senders of each of a host's events.
    fn process_lane(&self, lane: &[u32], senders: &mut [Vec<u32>]) -> Result<(), Contradiction> {
        let mut previous_clock = vec![0; self.clocks.names.len()];
        let mut clock = previous_clock.clone();
        let mut previous: Option<u32> = None;
        for &event in lane {
            clock.fill(0);
            self.entries(event).iter().for_each(|&(host, count)| clock[host as usize] = count);
            if let Some(previous) = previous {
                self.check_monotonic(previous, event, &clock)?;
            }
            senders[event as usize] = self.direct_senders(event, &previous_clock, &clock)?;
            std::mem::swap(&mut previous_clock, &mut clock);
            previous = Some(event);
        }
        Ok(())
    }

    /// Checks that a host's sequence number increases and that no other entry decreases.
    fn check_monotonic(&self, previous: u32, event: u32, clock: &[u32]) -> Result<(), Contradiction> {
        if self.sorter.sequence[previous as usize] == self.sorter.sequence[event as usize] {
            let name = self.name(event);
            let reason = tr!(
                "Both claim to be event {number} of {name}. If the log has several executions, separate them with lines such as “=== second run ===”.",
                number = self.sorter.sequence[event as usize]
            );
            return Err((previous, event, reason));
        }
        match self.entries(previous).iter().find(|(host, count)| clock[*host as usize] < *count) {
            None => Ok(()),
            Some(&(host, count)) => {
                let (name, other) = (self.name(event), &self.clocks.names[host as usize]);
                let actual = clock[host as usize];
                let reason = tr!(
                    "{name}'s count for {other} drops from {count} to {actual}, but a vector clock never decreases."
                );
                Err((previous, event, reason))
            }
        }
    }

    /// Returns the remote events that first appear in this event's clock, omitting any implied by the others.
    fn direct_senders(
        &self,
        event: u32,
        previous_clock: &[u32],
        clock: &[u32],
    ) -> Result<Vec<u32>, Contradiction> {
        let own_host = self.raw_events[event as usize].host;
        let new = self
            .entries(event)
            .iter()
            .filter(|(host, count)| *host != own_host && *count > previous_clock[*host as usize]);
        let mut new: Vec<u32> = new
            .filter_map(|&(host, count)| {
                let last = self.latest_event(host, count)?;
                (self.sorter.sequence[last as usize] > previous_clock[host as usize]).then_some(last)
            })
            .collect();
        new.sort_by_key(|&event| Reverse(self.sorter.clock_sums[event as usize]));
        let mut covered = vec![];
        let mut senders = vec![];
        for sender in new {
            let (host, count) =
                (self.raw_events[sender as usize].host, self.sorter.sequence[sender as usize]);
            if covered.iter().any(|&other_sender| self.count(other_sender, host) >= count) {
                continue;
            }
            self.check_dominates(event, sender, clock)?;
            covered.push(sender);
            senders.push(sender);
        }
        Ok(senders)
    }

    fn count(&self, event: u32, host: u32) -> u32 {
        self.clocks.count(self.raw_events[event as usize].clock, host)
    }

    /// Checks that an event's clock dominates its sender's, and that the sender's doesn't include it.
    fn check_dominates(&self, event: u32, sender: u32, clock: &[u32]) -> Result<(), Contradiction> {
        let own_host = self.raw_events[event as usize].host;
        let exceeds = |(host, count): &&(u32, u32)| {
            clock[*host as usize] < *count
                || *host == own_host && *count >= self.sorter.sequence[event as usize]
        };
        let Some(&(host, count)) = self.entries(sender).iter().find(exceeds) else { return Ok(()) };
        let (name, other) = (self.name(event), self.name(sender));
        let reason = if host == own_host {
            tr!("Each clock includes the other event, so each would have happened before the other.")
                .to_owned()
        } else {
            let third = &self.clocks.names[host as usize];
            let actual = clock[host as usize];
            tr!(
                "{name}'s event follows {other}'s, so its count for {third} must be at least {count}, but it's {actual}."
            )
        };
        Err((sender, event, reason))
    }

    fn name(&self, event: u32) -> &str {
        &self.clocks.names[self.raw_events[event as usize].host as usize]
    }
}
