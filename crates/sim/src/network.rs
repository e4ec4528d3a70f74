//! The simulated network: link state and in-flight messages.

use std::collections::BTreeMap;
use std::rc::Rc;

use faultline_model::{
    Bandwidth, Duration, Environment, Latency, MsgId, NodeId, Probability, Purpose, Rng, Time, sort,
};

use crate::erased::Message;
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
    /// The latency that the protocol gives the link, if any.
    pub latency: Option<Latency>,
}

/// Per-message overhead: Ethernet II (14 bytes), IPv4 (20; RFC 791) and TCP with timestamps (32; RFC 9293
/// and RFC 7323).
const HEADER_BYTES: u32 = 66;

/// Returns the size of a message on the wire, in bytes.
pub(crate) fn wire_size(msg: &dyn Message) -> u32 {
    msg.size().unwrap_or_else(|| msg.tree().encoded_len().saturating_add(HEADER_BYTES))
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
    /// The percentage of its path at which the message waits, if it has been caught.
    pub caught: Option<u8>,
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
        let distribution = link.latency.or(attributes.latency).unwrap_or(environment.latency);
        let latency = distribution.sample(&mut rng(LATENCY));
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
            let latency = distribution.sample(&mut rng(DUPLICATE_LATENCY));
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

/// A slab of in-flight messages. Forks share the payloads.
#[derive(Debug, Default)]
pub(crate) struct MessageSlab {
    slots: Vec<Option<(MessageHeader, Rc<dyn Message>)>>,
    free: Vec<u32>,
}

impl Clone for MessageSlab {
    fn clone(&self) -> MessageSlab {
        MessageSlab { slots: self.slots.clone(), free: self.free.clone() }
    }

    /// Skips the reference count updates for payloads that are already shared, as most are during a search.
    fn clone_from(&mut self, source: &MessageSlab) {
        self.slots.resize(source.slots.len(), None);
        for (target, source) in self.slots.iter_mut().zip(&source.slots) {
            match (target, source) {
                (Some(target), Some(source)) if Rc::ptr_eq(&target.1, &source.1) => target.0 = source.0,
                (target, source) => *target = source.clone(),
            }
        }
        self.free.clone_from(&source.free);
    }
}

impl MessageSlab {
    #[inline]
    pub fn insert(&mut self, header: MessageHeader, payload: Rc<dyn Message>) -> u32 {
        match self.free.pop() {
            Some(slot) => {
                self.slots.as_mut_slice()[slot as usize] = Some((header, payload));
                slot
            }
            None => {
                self.slots.push(Some((header, payload)));
                (self.slots.len() - 1) as u32
            }
        }
    }

    /// Removes and returns the message in `slot`, which must be occupied.
    #[inline(always)]
    pub fn take(&mut self, slot: u32) -> (MessageHeader, Rc<dyn Message>) {
        self.free.push(slot);
        self.slots.as_mut_slice()[slot as usize].take().expect("the slot is occupied")
    }

    /// Returns the message in `slot`, which must be occupied.
    pub fn get(&self, slot: u32) -> (&MessageHeader, &Rc<dyn Message>) {
        let (header, payload) = self.slots[slot as usize].as_ref().expect("the slot is occupied");
        (header, payload)
    }

    /// Returns the header in `slot`, or `None` if the slot is free.
    #[inline]
    pub fn header(&self, slot: u32) -> Option<&MessageHeader> {
        Some(&self.slots.get(slot as usize)?.as_ref()?.0)
    }

    pub fn header_mut(&mut self, slot: u32) -> &mut MessageHeader {
        &mut self.slots[slot as usize].as_mut().expect("the slot is occupied").0
    }

    pub fn find(&self, msg_id: MsgId) -> Option<u32> {
        let slot = self
            .slots
            .iter()
            .position(|slot| slot.as_ref().is_some_and(|(header, _)| header.msg_id == msg_id));
        slot.map(|slot| slot as u32)
    }

    /// Iterates over all messages in arbitrary order.
    pub fn unordered(&self) -> impl Iterator<Item = (&MessageHeader, &dyn Message)> {
        self.slots.iter().flatten().map(|(header, payload)| (header, &**payload))
    }

    /// Iterates over the slot, header and payload of every message on a link, in arbitrary order.
    pub fn on_link(
        &mut self,
        from: NodeId,
        to: NodeId,
    ) -> impl Iterator<Item = (u32, &mut MessageHeader, &dyn Message)> {
        (0..).zip(&mut self.slots).filter_map(move |(slot, entry)| {
            let (header, payload) = entry.as_mut()?;
            ((header.from, header.to) == (from, to)).then_some((slot, header, &**payload))
        })
    }

    /// Returns the id and slot of every message in send order.
    pub fn sorted_slots(&self) -> Vec<(MsgId, u32)> {
        let slots = (0..).zip(&self.slots).filter_map(|(slot, entry)| Some((entry.as_ref()?.0.msg_id, slot)));
        let mut slots: Vec<_> = slots.collect();
        sort(&mut slots);
        slots
    }

    /// Marks every message with an id greater than `after` as forged.
    pub fn mark_forged(&mut self, after: u32) {
        for (header, _) in self.slots.iter_mut().flatten() {
            header.forged |= header.msg_id.0 > after;
        }
    }

    /// Removes every message that satisfies `predicate`.
    pub fn remove_if(&mut self, predicate: impl Fn(&MessageHeader, &dyn Message) -> bool) {
        for (slot, entry) in (0..).zip(&mut self.slots) {
            if entry.as_ref().is_some_and(|(header, payload)| predicate(header, &**payload)) {
                *entry = None;
                self.free.push(slot);
            }
        }
    }

    pub fn is_empty(&self) -> bool {
        self.free.len() == self.slots.len()
    }
}
