//! Runs protocol handlers and turns their effects into messages, timers and disk writes.
//!
//! A handler records its effects in an outbox. Timers take effect immediately. Messages and disk writes keep their
//! order, and a message sent after `cx.persist` is held until that write is durable. A crash discards pending
//! writes along with the messages that were waiting for them.

use std::rc::Rc;

use faultline_model::{
    Annotation, Citations, Clock, Duration, MsgId, NodeEnv, NodeId, OpId, Time, TimerChange,
};

use crate::erased::{AnyProtocol, Effect, Message, Outbox, Stamp, State, Timer, Value};
use crate::event::EventKind;
use crate::network::{LinkStats, MessageAttributes, MessageHeader, wire_size};
use crate::queue::{Pending, Priority, QueueEntry, link_tiebreak, node_tiebreak};
use crate::slot::{ArmedTimer, Health, Input, Job, PendingWrite, SharedSlot, Slot};
use crate::{AnnotationRecord, Event, Measurement, System};

impl System {
    /// Creates an event at the current time with all optional fields unset.
    pub(crate) fn new_event(&self, kind: EventKind, node: NodeId) -> Event {
        Event::new(self.now, kind, node)
    }

    /// Returns the time and the number of the event in progress.
    pub(crate) fn stamp(&self) -> Stamp {
        Stamp { at: self.now, event: self.current_event }
    }

    /// Records an event at a node.
    #[inline(never)]
    pub(crate) fn record_at(&mut self, kind: EventKind, node: NodeId) -> Event {
        self.record(self.new_event(kind, node))
    }

    /// Records an event on a directed link.
    #[inline(never)]
    pub(crate) fn record_on_link(&mut self, kind: EventKind, from: NodeId, to: NodeId) -> Event {
        self.record(Event { peer: Some(to), ..self.new_event(kind, from) })
    }

    /// Counts the event and adds it to the trace digest.
    #[inline(never)]
    pub(crate) fn record(&mut self, mut event: Event) -> Event {
        self.record_in_place(&mut event);
        event
    }

    #[inline(always)]
    fn record_in_place(&mut self, event: &mut Event) {
        event.clock_changed = std::mem::take(&mut self.clock_changed);
        self.event_count += 1;
        self.current_event = self.event_count + 1;
        self.last_event = Some(*event);
        if self.search_mode {
            return;
        }
        self.digest.write_word(event.at.0);
        let code = event.kind.code();
        let peer = event.peer.map_or(0xffff, |peer| u64::from(peer.0));
        // The rule is left out so that citing a new rule does not change the digest.
        self.digest.write_word(code | u64::from(event.node.0) << 8 | peer << 24);
        // The cause of a completed write is left out because the rest of the trace determines it.
        let cause = if event.kind == EventKind::Synced { 0 } else { event.cause };
        self.digest.write_word(u64::from(cause) | u64::from(event.msg_id.map_or(0, |msg_id| msg_id.0)) << 32);
    }

    /// Adds an input to the digest and returns its event. `queued` is `true` if it goes to the inbox.
    #[inline(always)]
    pub(crate) fn input_event(&mut self, node: NodeId, input: &Input, queued: bool) -> Event {
        match input {
            Input::Message(header, payload) => {
                let (variant, epoch) = payload.describe(self.live_digest());
                Event {
                    peer: Some(header.from),
                    msg_id: Some(header.msg_id),
                    cause: header.cause,
                    variant,
                    epoch: epoch.map(|epoch| epoch as u32),
                    forged: header.forged,
                    ..self.new_event(if queued { EventKind::Queued } else { EventKind::Delivered }, node)
                }
            }
            Input::Timer(timer, cause) => {
                self.add_value_to_digest(&*timer.value);
                let kind = if queued { EventKind::FireQueued } else { EventKind::Fired };
                Event { cause: *cause, variant: timer.value.kind(), ..self.new_event(kind, node) }
            }
            Input::Request(id, op) => {
                self.add_value_to_digest(&**op);
                self.add_to_digest(&id.0);
                let kind = if queued { EventKind::InvokeQueued } else { EventKind::Invoked };
                Event { variant: self.workload.current_form, ..self.new_event(kind, node) }
            }
        }
    }

    /// Runs the handler for an input, applies its effects and records the event.
    pub(crate) fn handle(&mut self, node: NodeId, input: Input) -> Event {
        let mut event = self.input_event(node, &input, false);
        self.measurements.clear();
        event.rules = self.run_handler(node, |protocol, state, env, outbox| {
            protocol.handle(&mut **state, input, env, outbox);
        });
        self.update_ghost(node);
        self.record_in_place(&mut event);
        event
    }

    /// Calls a handler, applies its effects and returns the rules that it cited.
    #[inline]
    pub(crate) fn run_handler(
        &mut self,
        node: NodeId,
        handler: impl FnOnce(&mut dyn AnyProtocol, &mut Box<dyn State>, NodeEnv<'_>, &mut Outbox),
    ) -> Citations {
        let mut outbox = self.outbox.take().unwrap_or_default();
        let slot = self.slots.as_mut_slice()[node.index()].make_mut();
        slot.erased_state = None;
        let env = NodeEnv {
            me: node,
            true_now: self.now,
            clock: &slot.clock,
            cast: &self.cluster.cast,
            seed: self.cluster.seed,
            incarnation: slot.incarnation,
            draw_count: &mut slot.draw_count,
            slowdown_percent: slot.slowdown_percent,
        };
        handler(&mut *self.protocol, &mut slot.state, env, &mut outbox);
        let rules = outbox.rules;
        self.flush_outbox(node, &mut outbox);
        self.outbox.get_or_insert(outbox);
        rules
    }

    /// Boots the next node of the cast for the first time, and returns the rules that it cited. If `joins` is set, the
    /// system is already running.
    pub(crate) fn boot_new_node(
        &mut self,
        node: NodeId,
        disk: Option<Rc<dyn Value>>,
        joins: bool,
    ) -> Citations {
        let (mut outbox, mut draw_count) = (Outbox::default(), 0);
        let env = NodeEnv {
            me: node,
            true_now: self.now,
            clock: &Clock::default(),
            cast: &self.cluster.cast,
            seed: self.cluster.seed,
            incarnation: 0,
            draw_count: &mut draw_count,
            slowdown_percent: 100,
        };
        let state = self.protocol.boot(disk.as_deref(), joins, env, &mut outbox);
        let slot = Slot::new(state, disk);
        self.slots.push(SharedSlot::new(Slot { draw_count, ..slot }));
        self.flush_outbox(node, &mut outbox);
        self.update_ghost(node);
        outbox.rules
    }

    /// Lets the protocol update the ghost state from the node's current state.
    pub(crate) fn update_ghost(&mut self, node: NodeId) {
        self.protocol.update_ghost(node, &*self.slots.as_slice()[node.index()].state);
    }

    /// Applies everything in the outbox, leaving its lists empty.
    fn flush_outbox(&mut self, node: NodeId, outbox: &mut Outbox) {
        while let Some(change) = outbox.timers.pop() {
            match change {
                TimerChange::Set(timer, delay) => self.arm_timer(node, timer, delay),
                TimerChange::Cancel(timer) => {
                    let slot = self.slots[node.index()].make_mut();
                    if let Some(index) = slot.timers.iter().position(|armed| armed.timer == timer) {
                        slot.timers.remove(index);
                    }
                    slot.dequeue_timer(&timer);
                }
            }
        }
        while let Some((series, value)) = outbox.measurements.pop() {
            if self.measurements.first().is_some_and(|measurement| measurement.event != self.current_event) {
                self.measurements.clear();
            }
            self.measurements.push(Measurement {
                event: self.current_event,
                series,
                node,
                at: self.now,
                value,
            });
        }
        if outbox.reason.is_some() {
            self.record_decision(node, outbox);
        }
        if !outbox.annotations.is_empty() {
            self.collect_annotations(node, &mut outbox.annotations);
        }
        if let Some((micros, correction)) = outbox.correction.take() {
            self.update_clock(node, &mut |clock, now| clock.correct(now, micros, correction));
        }
        if !outbox.effects.is_empty() {
            self.apply_effects(node, &mut outbox.effects);
        }
    }

    /// Applies effects that had been deferred.
    fn resume_effects(&mut self, node: NodeId, mut effects: Vec<Effect>) {
        effects.reverse();
        self.apply_effects(node, &mut effects);
    }

    /// Pops and applies effects. Effects after a pending write or flush are deferred until the last write
    /// completes, and effects after simulated work are deferred until that work is done.
    fn apply_effects(&mut self, node: NodeId, effects: &mut Vec<Effect>) {
        let mut deferred = false;
        while let Some(effect) = effects.pop() {
            match effect {
                Effect::Persist(durable) => deferred |= self.start_write(node, durable),
                Effect::Flush => deferred |= !self.slots[node.index()].pending_writes.is_empty(),
                other if deferred => {
                    let slot = self.slots[node.index()].make_mut();
                    slot.pending_writes.back_mut().expect("a write is pending").deferred.push(other);
                }
                Effect::Work(duration) => {
                    return self.start_job(node, duration, effects.drain(..).rev().collect());
                }
                Effect::Send { to, msg } => self.send_or_forge(node, to, msg),
                Effect::Reply { op, ret } => self.reply(node, op, &*ret),
            }
        }
    }

    /// Keeps the node busy for `duration`, then applies the `deferred` effects.
    fn start_job(&mut self, node: NodeId, duration: Duration, deferred: Vec<Effect>) {
        let (now, cause) = (self.now, self.current_event);
        let slot = self.slots[node.index()].make_mut();
        let until = slot.assign_work(now, duration);
        if !deferred.is_empty() {
            let index = slot.jobs.partition_point(|job| job.until <= until);
            slot.jobs.insert(index, Job { until, cause, deferred });
            self.schedule_processing(node);
        }
    }

    /// Completes a job and applies its deferred effects.
    pub(crate) fn finish_job(&mut self, node: NodeId, job: Job) -> Event {
        self.measurements.clear();
        self.resume_effects(node, job.deferred);
        self.update_ghost(node);
        self.record(Event { cause: job.cause, ..self.new_event(EventKind::JobFinished, node) })
    }

    /// Stores a handler's annotations until the next event. Searches check only states and discard them.
    fn collect_annotations(&mut self, node: NodeId, annotations: &mut Vec<Annotation>) {
        if self.search_mode {
            return annotations.clear();
        }
        let (event, at) = (self.current_event, self.now);
        if self.annotations.first().is_some_and(|record| record.event != event) {
            self.annotations.clear();
        }
        while let Some(annotation) = annotations.pop() {
            self.annotations.push(AnnotationRecord { event, node, at, annotation });
        }
    }

    /// Starts a disk write. Returns `true` if it is still pending, or `false` if it completed immediately.
    fn start_write(&mut self, node: NodeId, durable: Rc<dyn Value>) -> bool {
        let (now, default_latency) = (self.now, self.cluster.environment.disk);
        let slot = self.slots[node.index()].make_mut();
        let due = slot.write_completion_time(now, default_latency);
        if due == Some(now) && slot.pending_writes.is_empty() {
            slot.disk = Some(Rc::clone(&durable));
            self.notify_durable(node, &*durable);
            return false;
        }
        let cause = self.current_event;
        slot.pending_writes.push_back(PendingWrite { durable, due, cause, deferred: vec![] });
        self.schedule_sync(node);
        true
    }

    /// Schedules the completion of the oldest pending write. Writes overlap, so those requested at the
    /// same time complete together.
    pub(crate) fn schedule_sync(&mut self, node: NodeId) {
        if let Some(at) = self.slots[node.index()].sync_due() {
            let tiebreak = node_tiebreak(node, Priority::Disk, 0);
            self.schedule(QueueEntry { at, tiebreak, pending: Pending::Disk { node } });
        }
    }

    /// Completes the oldest pending write and all others due at the same time.
    pub(crate) fn sync(&mut self, node: NodeId) -> Event {
        let slot = self.slots[node.index()].make_mut();
        let due = slot.pending_writes.front().map(|write| write.due);
        let batch_size = slot.pending_writes.iter().take_while(|write| Some(write.due) == due).count();
        let batch: Vec<PendingWrite> = slot.pending_writes.drain(..batch_size).collect();
        self.measurements.clear();
        let cause = batch.first().map_or(0, |write| write.cause);
        let mut event = Event { cause, ..self.new_event(EventKind::Synced, node) };
        for PendingWrite { durable, deferred, .. } in batch {
            self.add_value_to_digest(&*durable);
            self.slots[node.index()].make_mut().disk = Some(Rc::clone(&durable));
            for rule in self.notify_durable(node, &*durable).iter() {
                event.rules.push(rule);
            }
            self.resume_effects(node, deferred);
        }
        self.schedule_sync(node);
        self.update_ghost(node);
        self.record(event)
    }

    fn notify_durable(&mut self, node: NodeId, durable: &dyn Value) -> Citations {
        self.run_handler(node, |protocol, state, env, outbox| {
            protocol.on_persisted(&mut **state, durable, env, outbox);
        })
    }

    #[inline]
    fn arm_timer(&mut self, node: NodeId, timer: Timer, delay: Duration) {
        let slot = self.slots.as_mut_slice()[node.index()].make_mut();
        let due = self.now + slot.clock.true_duration(self.now, delay);
        let timer_id = slot.timers_armed;
        slot.timers_armed += 1;
        slot.dequeue_timer(&timer);
        let armed =
            ArmedTimer { timer, armed_at: self.now, delay, due, id: timer_id, cause: self.current_event };
        match slot.timers.iter_mut().find(|running| running.timer == armed.timer) {
            Some(running) => *running = armed,
            None => slot.timers.push(armed),
        }
        let tiebreak = node_tiebreak(node, Priority::Timer, timer_id);
        self.schedule(QueueEntry { at: due, tiebreak, pending: Pending::Timer { node, timer_id } });
    }

    #[inline]
    pub(crate) fn send(&mut self, from: NodeId, to: NodeId, msg: Rc<dyn Message>) {
        if self.search_mode && self.cluster.environment.duplication.0 == 0 {
            // A search chooses delivery order and losses itself, so skip the random draws.
            let loss = self.links.is_cut(from, to).then_some(crate::Loss::Cut);
            self.put_in_flight((from, to), 0, self.now, loss, msg);
            return;
        }
        let attributes = self.message_attributes(from, to, &*msg);
        let slot = self.slots.as_mut_slice()[from.index()].make_mut();
        let stats: &mut LinkStats = slot.link_stats_mut(to);
        let ordinal = stats.count;
        if from == to || self.protocol.is_colocated(&self.cluster.cast, from, to) {
            stats.count += 1;
            self.put_in_flight((from, to), ordinal, self.now, None, msg);
            return;
        }
        let delivery = self.links.plan_delivery(
            (from, to),
            attributes,
            &self.cluster.environment,
            self.cluster.seed,
            self.now,
            stats,
        );
        if let Some(due) = delivery.duplicate_due {
            self.put_in_flight((from, to), ordinal, delivery.due, delivery.loss, msg.clone());
            self.set_queueing_delay(delivery.queueing_delay);
            self.put_in_flight((from, to), ordinal, due, None, msg);
        } else {
            self.put_in_flight((from, to), ordinal, delivery.due, delivery.loss, msg);
        }
        self.set_queueing_delay(delivery.queueing_delay);
    }

    /// Computes the message's size and filter status, skipping whichever the link does not need.
    #[inline]
    fn message_attributes(&self, from: NodeId, to: NodeId, msg: &dyn Message) -> MessageAttributes {
        let link = self.links.get(from, to);
        let limited = link.bandwidth.unwrap_or(self.cluster.environment.bandwidth).is_limited();
        MessageAttributes {
            bytes: if limited { wire_size(msg) } else { 0 },
            is_filtered: !link.dropped_kinds.is_empty() && link.drops(msg.kind()),
            latency: self.protocol.latency(from, to),
        }
    }

    /// Records how long the most recently sent message waits for bandwidth.
    #[inline]
    fn set_queueing_delay(&mut self, delay: Duration) {
        if delay > Duration::ZERO
            && let Some(slot) = self.in_flight.find(MsgId(self.sent_count))
        {
            self.in_flight.header_mut(slot).queueing_micros = u32::try_from(delay.0).unwrap_or(u32::MAX);
        }
    }

    /// Assigns the message an id, adds it to the network and schedules its arrival.
    #[inline(always)]
    pub(crate) fn put_in_flight(
        &mut self,
        (from, to): (NodeId, NodeId),
        ordinal: u32,
        due: Time,
        loss: Option<crate::Loss>,
        payload: Rc<dyn Message>,
    ) {
        self.sent_count += 1;
        let msg_id = MsgId(self.sent_count);
        let header = MessageHeader {
            msg_id,
            from,
            to,
            ordinal,
            sent_at: self.now,
            due,
            cause: self.current_event,
            queueing_micros: 0,
            loss,
            forged: false,
            caught: None,
        };
        let slot = self.in_flight.insert(header, payload);
        let tiebreak = link_tiebreak(from, to, ordinal);
        self.schedule(QueueEntry { at: due, tiebreak, pending: Pending::Arrival { slot, msg_id: msg_id.0 } });
    }

    fn reply(&mut self, node: NodeId, op: OpId, ret: &dyn Value) {
        let stamp = self.stamp();
        if self.protocol.record_reply(node, op, ret, stamp) {
            self.returned_count += 1;
            self.add_value_to_digest(ret);
            self.after_reply(op);
        }
    }

    /// Schedules the end of the node's earliest job or its next inbox input, whichever comes first.
    pub(crate) fn schedule_processing(&mut self, node: NodeId) {
        let slot = &self.slots[node.index()];
        let job_done_at = slot.jobs.front().map(|job| job.until.max(self.now));
        let free_at = (!slot.inbox.is_empty()).then(|| slot.free_at(self.now));
        let Some(at) = job_done_at.into_iter().chain(free_at).min() else { return };
        if slot.process_due.is_some_and(|due| due <= at) || slot.health != Health::Up {
            return;
        }
        self.slots[node.index()].make_mut().process_due = Some(at);
        let tiebreak = node_tiebreak(node, Priority::Process, 0);
        self.schedule(QueueEntry { at, tiebreak, pending: Pending::Process { node } });
    }
}
