//! Support for state-space search: cheap cloning, fingerprints and running without a scheduler.

use std::hash::{Hash, Hasher};
use std::rc::Rc;

use faultline_model::{MsgId, NodeId, Protocol, StableHasher, Time};

use crate::network::MessageHeader;
use crate::queue::{Queue, QueueEntry};
use crate::variant::variant_name;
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

impl<P: Protocol> Clone for System<P> {
    fn clone(&self) -> System<P> {
        System {
            setup: Rc::clone(&self.setup),
            slots: self.slots.clone(),
            in_flight: self.in_flight.clone(),
            links: self.links.clone(),
            queue: self.queue.clone(),
            search_mode: self.search_mode,
            symmetry_classes: Rc::clone(&self.symmetry_classes),
            workload: self.workload.clone(),
            history: self.history.clone(),
            ghost: Rc::clone(&self.ghost),
            now: self.now,
            event_count: self.event_count,
            current_event: self.current_event,
            sent_count: self.sent_count,
            digest: self.digest,
            last_event: self.last_event,
            clock_changed: self.clock_changed,
            measurements: self.measurements.clone(),
            annotations: self.annotations.clone(),
            outbox: Default::default(),
        }
    }

    /// Reuses the existing allocations.
    fn clone_from(&mut self, source: &System<P>) {
        let System {
            setup,
            slots,
            in_flight,
            links,
            queue,
            search_mode,
            symmetry_classes,
            workload,
            history,
            ghost,
            now,
            event_count,
            current_event,
            sent_count,
            digest,
            last_event,
            clock_changed,
            measurements,
            annotations,
            outbox: _,
        } = source;
        self.setup.clone_from(setup);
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
        self.history.clone_from(history);
        self.ghost.clone_from(ghost);
        self.now = *now;
        self.event_count = *event_count;
        self.current_event = *current_event;
        self.sent_count = *sent_count;
        self.digest = *digest;
        self.last_event = *last_event;
        self.clock_changed = *clock_changed;
        if !(self.measurements.is_empty() && measurements.is_empty()) {
            self.measurements.clone_from(measurements);
        }
    }
}

impl<P: Protocol> System<P> {
    /// Returns a copy for state-space search, which advances only through [`System::apply`].
    ///
    /// The copy has no scheduler, does not update its digest, and draws no latencies or random losses. It
    /// accepts the same actions, with the same ids, as the original.
    ///
    /// Messages that the protocol declares obsolete are pruned now and after every action. Pruning requires
    /// instantaneous disk writes, since otherwise a crash could make such a message relevant again.
    pub fn fork_for_search(&self) -> System<P> {
        let mut copy = self.clone();
        copy.search_mode = true;
        copy.symmetry_classes = Rc::default();
        copy.queue = Queue::default();
        copy.workload = Default::default();
        copy.annotations.clear();
        copy.prune_obsolete_messages();
        copy
    }

    /// Removes in-flight messages that can no longer have any effect.
    pub(crate) fn prune_obsolete_messages(&mut self) {
        if self.setup.environment.disk.0 > 0 {
            return;
        }
        let slots = &self.slots;
        self.in_flight.remove_if(|header, payload| {
            (P::SEARCH_HINTS.is_obsolete)(payload, header.from, header.to, &|node| &slots[node.index()].state)
        });
    }

    /// Adds an entry to the event queue, except during a search.
    #[inline(always)]
    pub(crate) fn schedule(&mut self, entry: QueueEntry) {
        if !self.search_mode {
            self.queue.push(entry);
        }
    }

    /// Adds a value to the trace digest, except during a search.
    #[inline]
    pub(crate) fn add_to_digest(&mut self, value: &impl Hash) {
        if !self.search_mode {
            value.hash(&mut self.digest);
        }
    }

    /// Returns the id, sender, receiver and payload of every in-flight message, in arbitrary order.
    pub fn in_flight(&self) -> impl Iterator<Item = (MsgId, NodeId, NodeId, &P::Msg)> {
        self.in_flight.unordered().map(|(header, payload)| (header.msg_id, header.from, header.to, payload))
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
        for ((node, _), slot) in self.setup.cast.iter().zip(&self.slots) {
            timers.extend(slot.timers.iter().map(|timer| PendingTimer {
                due: timer.due,
                node,
                id: timer.id,
                kind: variant_name(&timer.timer),
            }));
        }
    }

    /// See [`crate::AnyWorld::same_observations`].
    pub(crate) fn same_observations(&self, other: &System<P>) -> bool {
        let ghost_hash = |system: &System<P>| {
            let mut hasher = StableHasher::new();
            system.ghost.hash(&mut hasher);
            hasher.finish()
        };
        let same_ghost = || Rc::ptr_eq(&self.ghost, &other.ghost) || ghost_hash(self) == ghost_hash(other);
        let draws_differ = self.slots.iter().zip(&other.slots).any(|(a, b)| a.draw_count != b.draw_count);
        !draws_differ
            && self.history.ptr_eq(&other.history)
            && (P::SEARCH_HINTS.ghost_commutes || same_ghost())
    }

    /// Hashes all state that can affect future behavior, omitting ids and times. A search treats systems
    /// with equal fingerprints as the same state.
    pub fn fingerprint(&self) -> u64 {
        // The `const` check compiles symmetry reduction out for protocols that do not use it.
        if const { P::SEARCH_HINTS.interchangeable.is_some() } && !self.symmetry_classes.is_empty() {
            return self.symmetric_fingerprint();
        }
        let mut hasher = StableHasher::new();
        self.slots.iter().for_each(|slot| hasher.write_word(slot.fingerprint()));
        let hash_message = |header: &MessageHeader, payload: &P::Msg| {
            let mut hasher = StableHasher::new();
            (header.from, header.to, payload).hash(&mut hasher);
            hasher.finish()
        };
        // In-flight messages form a multiset, so send order must not matter.
        hasher.write_word(self.in_flight.sum_of_hashes(1, hash_message));
        for endpoints in self.links.overridden() {
            let link = self.links.get(endpoints.0, endpoints.1);
            (endpoints, link.cut).hash(&mut hasher);
            if link.held || !link.dropped_kinds.is_empty() {
                (link.held, &link.dropped_kinds).hash(&mut hasher);
            }
        }
        for record in self.history.iter() {
            record.client.hash(&mut hasher);
            record.op.hash(&mut hasher);
            record.returned.as_ref().map(|(ret, _)| ret).hash(&mut hasher);
        }
        self.hash_real_time_order(&mut hasher);
        self.ghost.hash(&mut hasher);
        hasher.finish()
    }

    /// Hashes the real-time order of operations: for each completed operation, the number of operations
    /// invoked before it returned.
    pub(crate) fn hash_real_time_order(&self, hasher: &mut StableHasher) {
        if !(P::SEARCH_HINTS.needs_real_time_order)(&self.setup.params) {
            return;
        }
        for returned in self.history.iter().map(|record| record.returned_event) {
            let invoked_before =
                |end: u32| self.history.iter().take_while(|other| other.invoked_event < end).count();
            returned.map(invoked_before).hash(hasher);
        }
    }
}
