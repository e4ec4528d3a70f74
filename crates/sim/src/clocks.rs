//! Clock faults and clock synchronization.

use faultline_i18n::msg;
use faultline_model::{Clock, Duration, NodeId, Purpose, Rng, Time};

use crate::event::EventKind;
use crate::queue::{Pending, Priority, QueueEntry, node_tiebreak};
use crate::slot::{ClockSync, Health};
use crate::{ActionError, Correction, Event, Measurement, System};

// These strings seed the latency draws, so changing them would change recorded runs.
const REQUEST_LATENCY: Purpose = Purpose::new("clock synchronisation, asking");
const REPLY_LATENCY: Purpose = Purpose::new("clock synchronisation, answer");

impl System {
    /// Returns a function that looks up a node's clock.
    pub(crate) fn clocks(&self) -> impl Fn(NodeId) -> Clock {
        |node| self.slots[node.index()].clock
    }

    /// Changes a node's clock and records the event.
    pub(crate) fn set_clock(
        &mut self,
        node: NodeId,
        kind: EventKind,
        update: &mut dyn FnMut(&mut Clock, Time),
    ) -> Event {
        self.update_clock(node, update);
        self.record_at(kind, node)
    }

    /// Changes a node's clock. Running timers keep their remaining time as measured by that clock.
    pub(crate) fn update_clock(&mut self, node: NodeId, update: &mut dyn FnMut(&mut Clock, Time)) {
        self.clock_changed = true;
        let now = self.now;
        let slot = self.slots[node.index()].make_mut();
        let before = slot.clock;
        update(&mut slot.clock, now);
        if !slot.clock.has_same_rate(&before, now) {
            for timer in &mut slot.timers {
                let remaining = before.local_duration(now, timer.due.since(now));
                timer.due = now + slot.clock.true_duration(now, remaining);
                let tiebreak = node_tiebreak(node, Priority::Timer, timer.id);
                let pending = Pending::Timer { node, timer_id: timer.id };
                if !self.search_mode {
                    self.queue.push(QueueEntry { at: timer.due, tiebreak, pending });
                }
            }
        }
    }

    /// Synchronizes a clock using Cristian's algorithm ("Probabilistic Clock Synchronization", 1989).
    ///
    /// The node requests the reference's time and assumes that the reply is half a round trip old. The
    /// error is therefore half the difference between the two link latencies. The exchange is modeled as
    /// completing now and puts no messages in flight. Random loss is ignored, since a client would retry.
    pub(crate) fn sync_clock(
        &mut self,
        node: NodeId,
        reference: NodeId,
        correction: Correction,
    ) -> Result<Event, ActionError> {
        self.check_exchange(node, reference)?;
        let now = self.now;
        let slot = &self.slots[node.index()];
        let ordinal = u64::from(slot.last_sync.map_or(0, |sync| sync.count));
        let latency = |from: NodeId, to: NodeId, purpose| {
            let link_key = u64::from(from.0) << 16 | u64::from(to.0);
            let latency = self.links.get(from, to).latency.or_else(|| self.protocol.latency(from, to));
            let latency = latency.unwrap_or(self.cluster.environment.latency);
            latency.sample(&mut Rng::new(self.cluster.seed, purpose, link_key, ordinal))
        };
        let (outbound, inbound) =
            (latency(node, reference, REQUEST_LATENCY), latency(reference, node, REPLY_LATENCY));
        // The reference read its clock when it sent the reply.
        let reference_clock = &self.slots[reference.index()].clock;
        let reported = reference_clock.reading(now) - reference_clock.local_duration(now, inbound).0 as i64;
        let round_trip = slot.clock.local_duration(now, outbound + inbound);
        let offset = reported + (round_trip.0 / 2) as i64 - slot.clock.reading(now);

        let event = self.set_clock(node, EventKind::ClockSynced, &mut |clock, now| {
            clock.correct(now, offset, correction)
        });
        let count = ordinal as u32 + 1;
        self.slots[node.index()].make_mut().last_sync =
            Some(ClockSync { reference, round_trip, correction_micros: offset, count });
        let samples =
            [("clock correction", offset), ("round trip to the reference clock", round_trip.0 as i64)];
        self.measurements = samples
            .map(|(series, value)| Measurement { event: self.event_count, series, node, at: now, value })
            .to_vec();
        Ok(event)
    }

    /// Checks that the two nodes could exchange a request and a reply right now.
    fn check_exchange(&self, node: NodeId, reference: NodeId) -> Result<(), ActionError> {
        if node == reference {
            return self.node_error(node, msg!("{node} cannot be its own reference clock"));
        }
        for (from, to) in [(node, reference), (reference, node)] {
            match self.slots[from.index()].health {
                Health::Down => return self.node_error(from, msg!("{node} is down")),
                Health::Left => return self.node_error(from, msg!("{node} has left the cluster")),
                Health::Paused => return self.node_error(from, msg!("{node} is paused")),
                Health::Up => {}
            }
            self.check_link(from, to)?;
            let link = self.links.get(from, to);
            if link.cut {
                return self.link_error(from, to, msg!("the link {link} is cut"));
            }
            if link.held {
                return self.link_error(from, to, msg!("the link {link} is on hold"));
            }
        }
        Ok(())
    }
}

impl ClockSync {
    /// Returns the upper bound on the clock's error right after synchronization.
    pub fn max_error(&self) -> Duration {
        Duration(self.round_trip.0.div_ceil(2))
    }
}
