//! Support for state-space search: cheap cloning, fingerprints and running without a scheduler.

use std::hash::Hash;
use std::rc::Rc;

use faultline_model::{MsgId, NodeId, Renaming, StableHasher, Time};

use crate::erased::{CachedHash, Message, Value, hash_node, hash_with};
use crate::network::MessageHeader;
use crate::queue::{Queue, QueueEntry};
use crate::{Action, System};

/// A running timer, as seen by a search that respects timer deadlines.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PendingTimer {
    /// The true time at which the timer fires.
    pub due: Time,
    /// The node that armed it.
    pub node: NodeId,
    /// The timer's id, for [`Action::Fire`].
    pub id: u32,
    /// The timer's variant name.
    pub kind: &'static str,
}

/// An in-flight message, as seen by a search that can't afford its view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PendingMessage {
    /// The message's id.
    pub id: MsgId,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The message's variant name.
    pub kind: &'static str,
    /// Whether the message has been caught.
    pub is_caught: bool,
}

impl Clone for System {
    fn clone(&self) -> System {
        System {
            protocol: self.protocol.clone_box(),
            cluster: Rc::clone(&self.cluster),
            slots: self.slots.clone(),
            in_flight: self.in_flight.clone(),
            links: self.links.clone(),
            queue: self.queue.clone(),
            search_mode: self.search_mode,
            symmetry_classes: Rc::clone(&self.symmetry_classes),
            workload: self.workload.clone(),
            now: self.now,
            event_count: self.event_count,
            current_event: self.current_event,
            sent_count: self.sent_count,
            returned_count: self.returned_count,
            digest: self.digest,
            last_event: self.last_event,
            clock_changed: self.clock_changed,
            measurements: self.measurements.clone(),
            annotations: self.annotations.clone(),
            outbox: Default::default(),
        }
    }

    /// Reuses the existing allocations.
    fn clone_from(&mut self, source: &System) {
        let System {
            protocol,
            cluster,
            slots,
            in_flight,
            links,
            queue,
            search_mode,
            symmetry_classes,
            workload,
            now,
            event_count,
            current_event,
            sent_count,
            returned_count,
            digest,
            last_event,
            clock_changed,
            measurements,
            annotations,
            outbox: _,
        } = source;
        if !self.protocol.copy_from(&**protocol) {
            return *self = source.clone();
        }
        self.cluster.clone_from(cluster);
        self.slots.clone_from(slots);
        self.in_flight.clone_from(in_flight);
        self.links.clone_from(links);
        // These are always empty during a search.
        if !(self.search_mode && *search_mode) {
            self.queue.clone_from(queue);
            self.workload.clone_from(workload);
            self.annotations.clone_from(annotations);
        }
        self.search_mode = *search_mode;
        self.symmetry_classes.clone_from(symmetry_classes);
        self.now = *now;
        self.event_count = *event_count;
        self.current_event = *current_event;
        self.sent_count = *sent_count;
        self.returned_count = *returned_count;
        self.digest = *digest;
        self.last_event = *last_event;
        self.clock_changed = *clock_changed;
        if !(self.measurements.is_empty() && measurements.is_empty()) {
            self.measurements.clone_from(measurements);
        }
    }
}

impl System {
    /// Returns a copy for state-space search, which advances only through [`System::apply`].
    ///
    /// The copy has no scheduler, does not update its digest, and draws no latencies or random losses. It
    /// accepts the same actions, with the same ids, as the original.
    ///
    /// Messages that the protocol declares obsolete are pruned now and after every action. Pruning requires
    /// instantaneous disk writes, since otherwise a crash could make such a message relevant again.
    pub fn fork_for_search(&self) -> System {
        let mut copy = self.clone();
        copy.search_mode = true;
        copy.protocol.freeze_display();
        copy.symmetry_classes = Rc::default();
        copy.queue = Queue::default();
        copy.workload = Default::default();
        copy.annotations.clear();
        copy.prune_obsolete_messages();
        copy
    }

    /// Removes in-flight messages that can no longer have any effect.
    pub(crate) fn prune_obsolete_messages(&mut self) {
        if self.cluster.environment.disk.0 == 0 {
            self.protocol.prune(&mut self.in_flight, &self.slots);
        }
    }

    /// Adds an entry to the event queue, except during a search.
    #[inline(always)]
    pub(crate) fn schedule(&mut self, entry: QueueEntry) {
        if !self.search_mode {
            self.queue.push(entry);
        }
    }

    /// Returns the trace digest, or `None` during a search, which doesn't update it.
    #[inline(always)]
    pub(crate) fn live_digest(&mut self) -> Option<&mut StableHasher> {
        if self.search_mode { None } else { Some(&mut self.digest) }
    }

    #[inline]
    pub(crate) fn add_to_digest(&mut self, value: &impl Hash) {
        if let Some(digest) = self.live_digest() {
            value.hash(digest);
        }
    }

    #[inline]
    pub(crate) fn add_value_to_digest(&mut self, value: &dyn Value) {
        if let Some(digest) = self.live_digest() {
            value.hash(None, digest);
        }
    }

    /// Appends every action the scheduler could take, in an arbitrary but deterministic order.
    pub fn collect_enabled(&self, actions: &mut Vec<Action>) {
        for (header, _) in self.in_flight.unordered().filter(|(header, _)| !self.is_held(header)) {
            actions.push(Action::Deliver(header.msg_id));
        }
        for (node, slot) in (0..).map(NodeId).zip(&self.slots) {
            if slot.sync_due().is_some() {
                actions.push(Action::Sync(node));
            }
            if slot.process_due.is_some() {
                actions.push(Action::ProcessNext(node));
            }
            for timer in &slot.timers {
                actions.push(Action::Fire(node, timer.id));
            }
        }
    }

    /// Appends every running timer, in an arbitrary but deterministic order.
    pub fn collect_timers(&self, timers: &mut Vec<PendingTimer>) {
        for ((node, _), slot) in self.cluster.cast.iter().zip(&self.slots) {
            timers.extend(slot.timers.iter().map(|timer| PendingTimer {
                due: timer.due,
                node,
                id: timer.id,
                kind: timer.timer.value.kind(),
            }));
        }
    }

    /// Returns the in-flight messages, in send order.
    pub fn pending_messages(&self) -> Vec<PendingMessage> {
        let pending = |(_, slot)| {
            let (&MessageHeader { msg_id: id, from, to, caught, .. }, payload) = self.in_flight.get(slot);
            PendingMessage { id, from, to, kind: payload.kind(), is_caught: caught.is_some() }
        };
        self.in_flight.sorted_slots().into_iter().map(pending).collect()
    }

    /// See [`crate::AnyWorld::same_observations`].
    pub(crate) fn same_observations(&self, other: &System) -> bool {
        self.slots.iter().zip(&other.slots).all(|(a, b)| a.draw_count == b.draw_count)
            && self.protocol.same_observations(&*other.protocol)
    }

    /// Hashes all state that can affect future behavior, omitting ids and times. A search treats systems
    /// with equal fingerprints as the same state.
    pub fn fingerprint(&self) -> u64 {
        if !self.symmetry_classes.is_empty() {
            return self.symmetric_fingerprint();
        }
        hash_with(|hasher| {
            for slot in &self.slots {
                let cache = &slot.hashes().fingerprint;
                hasher.write_word(cache.get_or_compute(CachedHash::PLAIN, || slot.fingerprint(None)));
            }
            hasher.write_word(self.hash_messages(None, CachedHash::PLAIN));
            for endpoints in self.links.overridden() {
                let link = self.links.get(endpoints.0, endpoints.1);
                (endpoints, link.cut).hash(hasher);
                if link.held || !link.dropped_kinds.is_empty() {
                    (link.held, &link.dropped_kinds).hash(hasher);
                }
            }
            self.protocol.hash_observations(None, hasher);
        })
    }

    /// Hashes the in-flight messages as a multiset, so that send order doesn't matter. `key` identifies `renaming`.
    #[inline]
    pub(crate) fn hash_messages(&self, renaming: Option<&Renaming>, key: u64) -> u64 {
        let hashes = self.in_flight.unordered().map(|(header, payload)| {
            payload.hashes().fingerprint.get_or_compute(key, || hash_message(header, payload, renaming))
        });
        hashes.fold(0, u64::wrapping_add)
    }
}

/// Hashes a message's sender, receiver and payload.
pub(crate) fn hash_message(
    header: &MessageHeader,
    payload: &dyn Message,
    renaming: Option<&Renaming>,
) -> u64 {
    hash_with(|hasher| {
        hash_node(header.from, renaming, hasher);
        hash_node(header.to, renaming, hasher);
        payload.hash(renaming, hasher);
    })
}
