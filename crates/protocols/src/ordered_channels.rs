//! FIFO channels on top of a network that reorders messages.
//!
//! Lamport's mutual exclusion algorithm and the Chandy-Lamport snapshot both assume FIFO channels. As
//! Lamport suggests, the sender numbers its messages to each process, and the receiver buffers a message
//! until all earlier ones have arrived. A lost message blocks the channel forever; both algorithms also
//! assume reliable delivery.

use faultline_model::prelude::*;

/// One process's endpoints of its channels to and from every other process.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Channels<M> {
    /// The number of messages sent to each process.
    pub sent: SortedMap<NodeId, u32>,
    /// The number of messages delivered from each process.
    pub delivered: SortedMap<NodeId, u32>,
    /// Messages that arrived out of order, by sender and sequence number.
    pub buffered: SortedMap<NodeId, SortedMap<u32, M>>,
}

impl<M> Default for Channels<M> {
    fn default() -> Channels<M> {
        Channels { sent: SortedMap::new(), delivered: SortedMap::new(), buffered: SortedMap::new() }
    }
}

/// The result of [`Channels::receive`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Arrival<M> {
    /// The message has been received before.
    Duplicate,
    /// The message is held back until an earlier one arrives.
    Buffered,
    /// The message can be delivered, followed by any buffered messages that it unblocked.
    Ready(Vec<M>),
}

impl<M> Channels<M> {
    /// Allocates the sequence number for the next message to `to`. Numbers start at 1.
    pub fn next_sequence(&mut self, to: NodeId) -> u32 {
        let sent = self.sent.entry(to).or_default();
        *sent += 1;
        *sent
    }

    /// Records the arrival of a message and returns the messages that can now be delivered, if any.
    pub fn receive(&mut self, from: NodeId, sequence: u32, msg: M) -> Arrival<M> {
        let delivered = self.delivered.entry(from).or_default();
        let buffer = self.buffered.get(&from);
        if sequence <= *delivered || buffer.is_some_and(|buffer| buffer.contains_key(&sequence)) {
            return Arrival::Duplicate;
        }
        if sequence > *delivered + 1 {
            self.buffered.entry(from).or_default().insert(sequence, msg);
            return Arrival::Buffered;
        }
        let mut ready = vec![msg];
        *delivered = sequence;
        if let Some(buffer) = self.buffered.get_mut(&from) {
            while let Some(msg) = buffer.remove(&(*delivered + 1)) {
                ready.push(msg);
                *delivered += 1;
            }
            if buffer.is_empty() {
                self.buffered.remove(&from);
            }
        }
        Arrival::Ready(ready)
    }

    /// Returns the number of buffered messages across all channels.
    pub fn buffered_count(&self) -> usize {
        self.buffered.values().map(SortedMap::len).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delivers_in_order_exactly_once() {
        let (mut sender, mut receiver) = (Channels::<&str>::default(), Channels::default());
        let (sender_id, receiver_id) = (NodeId(0), NodeId(1));
        let mut send = |payload: &'static str| (sender.next_sequence(receiver_id), payload);
        let (one, two, three) = (send("one"), send("two"), send("three"));
        let mut arrive = |(sequence, payload)| receiver.receive(sender_id, sequence, payload);
        assert_eq!(arrive(three), Arrival::Buffered);
        assert_eq!(arrive(two), Arrival::Buffered);
        assert_eq!(arrive(two), Arrival::Duplicate);
        assert_eq!(arrive(one), Arrival::Ready(vec!["one", "two", "three"]));
        assert_eq!(arrive(three), Arrival::Duplicate);
        assert_eq!((receiver.buffered_count(), receiver.delivered[&sender_id]), (0, 3));
    }
}
