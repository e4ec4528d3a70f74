//! The simulated network: link state and in-flight messages.
//!
//! Only payload storage is generic, so the delivery logic is compiled once for all protocols.

mod hashes;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;

use faultline_model::{
    Bandwidth, Duration, Environment, Latency, MsgId, NodeId, Probability, Protocol, Purpose, Rng, Time, sort,
};

use crate::Tree;
use crate::event::Loss;

const LATENCY: Purpose = Purpose::new("latency");
const LOSS: Purpose = Purpose::new("loss");
const DUPLICATION: Purpose = Purpose::new("duplication");
const DUPLICATE_LATENCY: Purpose = Purpose::new("latency of a duplicate");

/// The overrides on one directed link. `None` fields use the environment's default.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LinkState {
    pub cut: bool,
    pub loss: Option<Probability>,
    pub duplication: Option<Probability>,
    pub fifo: Option<bool>,
    pub latency: Option<Latency>,
    pub bandwidth: Option<Bandwidth>,
    /// Whether deliveries are on hold.
    pub held: bool,
    /// The message kinds that the link drops, sorted.
    pub dropped_kinds: Vec<String>,
}

/// A link with no overrides.
static DEFAULT_LINK: LinkState = LinkState {
    cut: false,
    loss: None,
    duplication: None,
    fifo: None,
    latency: None,
    bandwidth: None,
    held: false,
    dropped_kinds: vec![],
};

impl LinkState {
    /// Returns `true` if the link drops messages of this kind, ignoring case.
    pub fn drops(&self, kind: &str) -> bool {
        self.dropped_kinds.iter().any(|dropped| dropped.eq_ignore_ascii_case(kind))
    }
}

/// The attributes of a message that affect its delivery.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MessageAttributes {
    /// The size on the wire, or 0 if the link's bandwidth is unlimited.
    pub bytes: u32,
    /// Whether the link drops messages of this kind.
    pub is_filtered: bool,
}

/// Per-message overhead: Ethernet II (14 bytes), IPv4 (20; RFC 791) and TCP with timestamps (32; RFC 9293
/// and RFC 7323).
const HEADER_BYTES: u32 = 66;

/// Returns the size of a message on the wire, in bytes.
pub(crate) fn wire_size<P: Protocol>(msg: &P::Msg) -> u32 {
    P::size(msg).unwrap_or_else(|| Tree::from_value(msg).encoded_len().saturating_add(HEADER_BYTES))
}

/// Traffic counters for a directed link, stored with its sender.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LinkStats {
    /// The number of messages sent, which is also the next message's ordinal.
    pub count: u32,
    /// The latest arrival time so far, used to keep FIFO links in order.
    pub last_due: Time,
    /// The time at which a bandwidth-limited link finishes transmitting its backlog.
    pub free_at: Time,
}

/// The header of an in-flight message.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MessageHeader {
    pub msg_id: MsgId,
    pub from: NodeId,
    pub to: NodeId,
    /// The message's sequence number on its link.
    pub ordinal: u32,
    pub sent_at: Time,
    pub due: Time,
    /// The number of the event that sent it.
    pub cause: u32,
    /// The time spent waiting for bandwidth at the sender, in microseconds.
    pub queueing_micros: u32,
    /// The reason the message will be lost, if that has already been decided.
    pub loss: Option<Loss>,
    /// Whether a Byzantine sender forged the message.
    pub forged: bool,
}

impl MessageHeader {
    /// Returns the time at which transmission starts, if the message had to wait for bandwidth.
    pub fn queued_until(&self) -> Option<Time> {
        (self.queueing_micros > 0).then(|| self.sent_at + Duration(self.queueing_micros.into()))
    }
}

/// The outcome of sending a message, decided at send time.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Delivery {
    pub due: Time,
    pub loss: Option<Loss>,
    /// The time spent waiting for bandwidth.
    pub queueing_delay: Duration,
    /// The arrival time of a duplicate, if the network creates one.
    pub duplicate_due: Option<Time>,
}

/// The state of all directed links.
#[derive(Clone, Debug, Default)]
pub(crate) struct Links {
    /// Holds only the links that differ from the default.
    overrides: Rc<BTreeMap<(NodeId, NodeId), LinkState>>,
}

impl Links {
    #[inline(always)]
    pub fn get(&self, from: NodeId, to: NodeId) -> &LinkState {
        if self.overrides.is_empty() { &DEFAULT_LINK } else { self.lookup(from, to) }
    }

    #[inline(never)]
    fn lookup(&self, from: NodeId, to: NodeId) -> &LinkState {
        self.overrides.get(&(from, to)).unwrap_or(&DEFAULT_LINK)
    }

    #[inline(always)]
    pub fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.get(from, to).cut
    }

    /// Returns `true` if both values share storage, meaning neither has changed since one was cloned.
    pub fn ptr_eq(&self, other: &Links) -> bool {
        Rc::ptr_eq(&self.overrides, &other.overrides)
    }

    pub fn any_cut(&self) -> bool {
        self.overrides.values().any(|link| link.cut)
    }

    /// Returns `true` if any link is cut, held or filtered.
    pub fn any_blocked(&self) -> bool {
        self.overrides.values().any(|link| link.cut || link.held || !link.dropped_kinds.is_empty())
    }

    pub fn overridden(&self) -> impl Iterator<Item = (NodeId, NodeId)> + '_ {
        self.overrides.keys().copied()
    }

    pub fn update(&mut self, from: NodeId, to: NodeId, change: &mut dyn FnMut(&mut LinkState)) {
        let links = Rc::make_mut(&mut self.overrides);
        let link = links.entry((from, to)).or_insert_with(|| DEFAULT_LINK.clone());
        change(link);
        if *link == DEFAULT_LINK {
            links.remove(&(from, to));
        }
    }

    pub fn heal_all(&mut self) {
        let links = Rc::make_mut(&mut self.overrides);
        links.values_mut().for_each(|link| link.cut = false);
        links.retain(|_, link| *link != DEFAULT_LINK);
    }

    /// Decides when and whether a message arrives. Random draws are keyed by link and ordinal.
    #[inline]
    pub fn plan_delivery(
        &self,
        (from, to): (NodeId, NodeId),
        attributes: MessageAttributes,
        environment: &Environment,
        seed: u64,
        now: Time,
        stats: &mut LinkStats,
    ) -> Delivery {
        let ordinal = u64::from(stats.count);
        stats.count += 1;
        let link = self.get(from, to);
        let link_key = u64::from(from.0) << 16 | u64::from(to.0);
        let rng = |purpose| Rng::new(seed, purpose, link_key, ordinal);
        let latency = link.latency.unwrap_or(environment.latency).sample(&mut rng(LATENCY));
        let loss_rate = link.loss.unwrap_or(environment.loss);
        let lost = loss_rate.0 > 0 && rng(LOSS).bernoulli(loss_rate.0);
        // A message consumes bandwidth even if it is later lost.
        let bandwidth = link.bandwidth.unwrap_or(environment.bandwidth);
        let queueing_delay = stats.free_at.since(now);
        let now = now + queueing_delay + bandwidth.transmission_time(attributes.bytes);
        stats.free_at = if bandwidth.is_limited() { now } else { stats.free_at };
        let loss = if link.cut {
            Some(Loss::Cut)
        } else if attributes.is_filtered {
            Some(Loss::Filtered)
        } else if lost {
            Some(Loss::Random)
        } else {
            None
        };
        if loss.is_some() {
            // Lose the message halfway along the link, where the stage can show it.
            return Delivery {
                due: now + Duration(latency.0 / 2),
                loss,
                queueing_delay,
                duplicate_due: None,
            };
        }
        let mut due = now + latency;
        let fifo = link.fifo.unwrap_or(environment.fifo);
        if fifo {
            due = due.max(stats.last_due);
            stats.last_due = due;
        }
        let duplication = link.duplication.unwrap_or(environment.duplication);
        let duplicated = duplication.0 > 0 && rng(DUPLICATION).bernoulli(duplication.0);
        let duplicate_due = duplicated.then(|| {
            let latency = link.latency.unwrap_or(environment.latency).sample(&mut rng(DUPLICATE_LATENCY));
            if !fifo {
                return now + latency;
            }
            // On a FIFO link, the duplicate must stay in order too.
            stats.last_due = due.max(now + latency);
            stats.last_due
        });
        Delivery { due, loss, queueing_delay, duplicate_due }
    }
}

/// A slab of in-flight messages.
///
/// Messages are copied on write, because a search keeps thousands of forks that share most of them.
#[derive(Debug)]
pub(crate) struct MessageSlab<M> {
    slots: Vec<Option<Rc<Entry<M>>>>,
    free: Vec<u32>,
}

/// An in-flight message with its cached hashes.
#[derive(Clone, Debug)]
struct Entry<M> {
    header: MessageHeader,
    payload: M,
    /// The key of the renaming last used to hash the message, and the resulting hash. Key 0 means unset.
    hash: Cell<(u64, u64)>,
    /// The message's signature for symmetry reduction. 0 means unset.
    signature: Cell<u64>,
}

impl<M> Entry<M> {
    fn new(header: MessageHeader, payload: M) -> Entry<M> {
        Entry { header, payload, hash: Cell::new((0, 0)), signature: Cell::new(0) }
    }
}

impl<M> Clone for MessageSlab<M> {
    fn clone(&self) -> MessageSlab<M> {
        MessageSlab { slots: self.slots.clone(), free: self.free.clone() }
    }

    fn clone_from(&mut self, source: &MessageSlab<M>) {
        self.slots.resize(source.slots.len(), None);
        for (target, source) in self.slots.iter_mut().zip(&source.slots) {
            if target.as_ref().map(Rc::as_ptr) != source.as_ref().map(Rc::as_ptr) {
                target.clone_from(source);
            }
        }
        self.free.clone_from(&source.free);
    }
}

impl<M> Default for MessageSlab<M> {
    fn default() -> Self {
        MessageSlab { slots: vec![], free: vec![] }
    }
}

impl<M: Clone> MessageSlab<M> {
    #[inline]
    pub fn insert(&mut self, header: MessageHeader, payload: M) -> u32 {
        let entry = Rc::new(Entry::new(header, payload));
        match self.free.pop() {
            Some(slot) => {
                self.slots.as_mut_slice()[slot as usize] = Some(entry);
                slot
            }
            None => {
                self.slots.push(Some(entry));
                (self.slots.len() - 1) as u32
            }
        }
    }

    /// Removes and returns the message in `slot`, which must be occupied.
    #[inline(always)]
    pub fn take(&mut self, slot: u32) -> (MessageHeader, M) {
        let entry = self.slots.as_mut_slice()[slot as usize].take().expect("the slot is occupied");
        self.free.push(slot);
        let Entry { header, payload, .. } = Rc::unwrap_or_clone(entry);
        (header, payload)
    }

    pub fn header_mut(&mut self, slot: u32) -> &mut MessageHeader {
        &mut Rc::make_mut(self.slots[slot as usize].as_mut().expect("the slot is occupied")).header
    }

    /// Updates the header of every message that satisfies `predicate`.
    pub fn update_if(
        &mut self,
        predicate: impl Fn(&MessageHeader, &M) -> bool,
        update: impl Fn(&mut MessageHeader),
    ) {
        let is_match = |entry: &&mut Rc<Entry<M>>| predicate(&entry.header, &entry.payload);
        self.slots
            .iter_mut()
            .flatten()
            .filter(is_match)
            .for_each(|entry| update(&mut Rc::make_mut(entry).header));
    }

    /// Marks every message with an id greater than `after` as forged.
    pub fn mark_forged(&mut self, after: u32) {
        self.update_if(|header, _| header.msg_id.0 > after, |header| header.forged = true);
    }
}

impl<M> MessageSlab<M> {
    fn entries(&self) -> impl Iterator<Item = &Entry<M>> {
        self.slots.iter().flatten().map(|entry| &**entry)
    }

    fn get(&self, slot: u32) -> Option<&Entry<M>> {
        self.slots.get(slot as usize)?.as_deref()
    }

    #[inline]
    pub fn header(&self, slot: u32) -> Option<&MessageHeader> {
        self.get(slot).map(|entry| &entry.header)
    }

    pub fn find(&self, msg_id: MsgId) -> Option<u32> {
        let is_match =
            |slot: &Option<Rc<Entry<M>>>| slot.as_ref().is_some_and(|entry| entry.header.msg_id == msg_id);
        self.slots.iter().position(is_match).map(|slot| slot as u32)
    }

    /// Calls `visit` with the slot and header of every message, in arbitrary order.
    pub fn for_each_slot(&self, mut visit: impl FnMut(u32, &MessageHeader)) {
        for (slot, entry) in (0..).zip(&self.slots) {
            if let Some(entry) = entry {
                visit(slot, &entry.header);
            }
        }
    }

    pub fn payload(&self, slot: u32) -> Option<&M> {
        self.get(slot).map(|entry| &entry.payload)
    }

    /// Iterates over all messages in arbitrary order.
    pub fn unordered(&self) -> impl Iterator<Item = (&MessageHeader, &M)> {
        self.entries().map(|entry| (&entry.header, &entry.payload))
    }

    /// Removes every message that satisfies `predicate`.
    pub fn remove_if(&mut self, predicate: impl Fn(&MessageHeader, &M) -> bool) {
        for (slot, entry) in (0..).zip(&mut self.slots) {
            if entry.as_ref().is_some_and(|entry| predicate(&entry.header, &entry.payload)) {
                *entry = None;
                self.free.push(slot);
            }
        }
    }

    /// Returns the id and slot of every message in send order. Sorting ids rather than messages keeps the
    /// sort from being instantiated for each protocol.
    pub fn sorted_slots(&self) -> Vec<(MsgId, u32)> {
        let mut slots = vec![];
        self.for_each_slot(|slot, header| slots.push((header.msg_id, slot)));
        sort(&mut slots);
        slots
    }

    /// Iterates over all messages in send order.
    pub fn iter(&self) -> impl Iterator<Item = (&MessageHeader, &M)> {
        let entries = self.sorted_slots().into_iter().filter_map(|(_, slot)| self.get(slot));
        entries.map(|entry| (&entry.header, &entry.payload))
    }

    pub fn is_empty(&self) -> bool {
        self.free.len() == self.slots.len()
    }
}
