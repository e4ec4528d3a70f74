//! The places of a node's speech bubbles. Each request keeps its own while others come and go.

/// The requests that a node offers during a run. Those that are never offered together can share a slot.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct BubbleSlots {
    /// For each request's index, a bit for every request that it has been offered with, including itself.
    companions: Vec<u32>,
}

impl BubbleSlots {
    /// Makes room for requests that are offered together. Returns `true` if that combination is new.
    pub fn include(&mut self, requests: &[u8]) -> bool {
        let together = requests.iter().fold(0, |bits, request| bits | 1 << request);
        let mut grew = false;
        for request in requests.iter().copied().map(usize::from) {
            self.companions.resize(self.companions.len().max(request + 1), 0);
            grew |= self.companions[request] & together != together;
            self.companions[request] |= together;
        }
        grew
    }

    /// Returns the requests in each slot as bits, starting with the slot nearest to the speaker.
    fn slots(&self) -> Vec<u32> {
        let mut slots: Vec<u32> = vec![];
        for (request, &companions) in self.companions.iter().enumerate().rev().filter(|it| *it.1 != 0) {
            match slots.iter_mut().find(|slot| **slot & companions == 0) {
                Some(slot) => *slot |= 1 << request,
                None => slots.push(1 << request),
            }
        }
        slots
    }

    /// Returns the number of slots.
    pub fn count(&self) -> usize {
        self.slots().len()
    }

    /// Returns a request's slot in reading order, and the number of slots that it's laid out among.
    pub fn position(&self, request: u8) -> Option<(usize, usize)> {
        if self.companions.get(usize::from(request))?.count_ones() == 1 {
            return Some((0, 1));
        }
        let slots = self.slots();
        Some((slots.iter().rev().position(|slot| slot & 1 << request != 0)?, slots.len()))
    }
}
