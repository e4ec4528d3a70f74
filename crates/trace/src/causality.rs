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
    sequence_numbers: Vec<u32>,
    clock_sums: Vec<u64>,
    /// Each host's events, sorted by sequence number.
    events_by_host: Vec<Vec<u32>>,
    senders: Vec<Vec<u32>>,
    /// The next host to process, and the number of events processed so far.
    next_host: usize,
    processed: usize,
}

struct ClockChecker<'a> {
    raw_events: &'a [RawEvent],
    clocks: &'a Clocks,
    sorter: &'a Sorter,
}

impl Sorter {
    pub fn new(raw_events: &[RawEvent], clocks: &Clocks) -> Sorter {
        let sequence_numbers: Vec<u32> =
            raw_events.iter().map(|event| clocks.count(event.clock, event.host)).collect();
        let sum =
            |event: &RawEvent| clocks.entries(event.clock).iter().map(|(_, count)| u64::from(*count)).sum();
        let mut events_by_host = vec![vec![]; clocks.names.len()];
        for (index, event) in raw_events.iter().enumerate() {
            events_by_host[event.host as usize].push(index as u32);
        }
        for host_events in &mut events_by_host {
            host_events.sort_by_key(|&event| sequence_numbers[event as usize]);
        }
        let (clock_sums, senders) = (raw_events.iter().map(sum).collect(), vec![vec![]; raw_events.len()]);
        Sorter { sequence_numbers, clock_sums, events_by_host, senders, next_host: 0, processed: 0 }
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
        while self.processed < until && self.next_host < self.events_by_host.len() {
            let mut senders = std::mem::take(&mut self.senders);
            let host_events = &self.events_by_host[self.next_host];
            let result =
                ClockChecker { raw_events, clocks, sorter: self }.process_host(host_events, &mut senders);
            self.processed += host_events.len();
            (self.senders, self.next_host) = (senders, self.next_host + 1);
            result?;
        }
        Ok(self.next_host == self.events_by_host.len())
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
        for pair in self.events_by_host.iter().flat_map(|host_events| host_events.windows(2)) {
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

impl ClockChecker<'_> {
    fn entries(&self, event: u32) -> &[(u32, u32)] {
        self.clocks.entries(self.raw_events[event as usize].clock)
    }

    /// Returns the last logged event of `host` with a sequence number of at most `count`.
    fn latest_event(&self, host: u32, count: u32) -> Option<u32> {
        let host_events = &self.sorter.events_by_host[host as usize];
        let sequence = |position: usize| {
            host_events.get(position).map(|&event| self.sorter.sequence_numbers[event as usize])
        };
        // Sequence numbers usually have no gaps.
        let guess = count.checked_sub(sequence(0)?)? as usize;
        if sequence(guess) == Some(count) && sequence(guess + 1) != Some(count) {
            return host_events.get(guess).copied();
        }
        let end = host_events.partition_point(|&event| self.sorter.sequence_numbers[event as usize] <= count);
        end.checked_sub(1).map(|position| host_events[position])
    }

    /// Finds the senders of each of a host's events.
    fn process_host(&self, host_events: &[u32], senders: &mut [Vec<u32>]) -> Result<(), Contradiction> {
        // Any JSON object of numbers looks like a clock, so most names may not be hosts at all.
        if host_events.is_empty() {
            return Ok(());
        }
        let mut previous_clock = vec![0; self.clocks.names.len()];
        let mut clock = previous_clock.clone();
        let mut previous: Option<u32> = None;
        for &event in host_events {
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
        if self.sorter.sequence_numbers[previous as usize] == self.sorter.sequence_numbers[event as usize] {
            let name = self.host_name(event);
            let reason = tr!(
                "Both claim to be event {number} of {name}. If the log has several executions, separate them with lines such as “=== second run ===”.",
                number = self.sorter.sequence_numbers[event as usize]
            );
            return Err((previous, event, reason));
        }
        match self.entries(previous).iter().find(|(host, count)| clock[*host as usize] < *count) {
            None => Ok(()),
            Some(&(host, count)) => {
                let (name, other) = (self.host_name(event), &self.clocks.names[host as usize]);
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
        let advanced_entries = self
            .entries(event)
            .iter()
            .filter(|(host, count)| *host != own_host && *count > previous_clock[*host as usize]);
        let mut candidates: Vec<u32> = advanced_entries
            .filter_map(|&(host, count)| {
                let last = self.latest_event(host, count)?;
                (self.sorter.sequence_numbers[last as usize] > previous_clock[host as usize]).then_some(last)
            })
            .collect();
        candidates.sort_by_key(|&event| Reverse(self.sorter.clock_sums[event as usize]));
        let mut covered = vec![];
        let mut senders = vec![];
        for sender in candidates {
            let (host, count) =
                (self.raw_events[sender as usize].host, self.sorter.sequence_numbers[sender as usize]);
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
                || *host == own_host && *count >= self.sorter.sequence_numbers[event as usize]
        };
        let Some(&(host, count)) = self.entries(sender).iter().find(exceeds) else { return Ok(()) };
        let (name, other) = (self.host_name(event), self.host_name(sender));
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

    fn host_name(&self, event: u32) -> &str {
        &self.clocks.names[self.raw_events[event as usize].host as usize]
    }
}
