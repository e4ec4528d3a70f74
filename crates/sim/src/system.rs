//! The complete state of a simulation, and the scheduler that advances it.

use std::cell::RefCell;
use std::hash::Hasher;
use std::rc::Rc;

use faultline_model::{Cast, Environment, NodeId, StableHasher, Time};

use crate::erased::{AnyProtocol, Message, Outbox};
use crate::event::{EventKind, Loss};
use crate::network::{Links, MessageHeader, MessageSlab};
use crate::queue::{Pending, Queue, QueueEntry};
use crate::slot::{Health, Input, SharedSlot};
use crate::workload::WorkloadState;
use crate::{Action, AnnotationRecord, Event, Measurement};

/// The parts of a run that events don't change, except when a node joins or leaves.
#[derive(Clone, Debug)]
pub(crate) struct Cluster {
    pub cast: Cast,
    pub environment: Environment,
    pub seed: u64,
    /// The roles that have been found to accept operations.
    pub roles_with_operations: RefCell<Vec<&'static str>>,
}

/// The state of all nodes, disks, in-flight messages, timers and links, plus the client history.
///
/// Cloning is cheap because nodes are copied on write.
#[derive(Debug)]
pub struct System {
    pub(crate) protocol: Box<dyn AnyProtocol>,
    pub(crate) cluster: Rc<Cluster>,
    pub(crate) slots: Vec<SharedSlot>,
    pub(crate) in_flight: MessageSlab,
    pub(crate) links: Links,
    pub(crate) queue: Queue,
    /// Whether this is a search copy with no scheduler or digest. See [`System::fork_for_search`].
    pub(crate) search_mode: bool,
    /// Classes of interchangeable nodes. See [`System::set_symmetry`].
    pub(crate) symmetry_classes: Rc<[Vec<NodeId>]>,
    /// The state of the workload generator.
    pub(crate) workload: WorkloadState,
    pub(crate) now: Time,
    /// The number of events so far.
    pub(crate) event_count: u32,
    /// The number of the event in progress, or of the next one. 0 while the nodes boot.
    pub(crate) current_event: u32,
    /// The number of messages sent so far.
    pub(crate) sent_count: u32,
    /// The number of client operations that have returned.
    pub(crate) returned_count: u32,
    pub(crate) digest: StableHasher,
    pub(crate) last_event: Option<Event>,
    /// Whether the event in progress has changed its node's clock.
    pub(crate) clock_changed: bool,
    pub(crate) measurements: Vec<Measurement>,
    pub(crate) annotations: Vec<AnnotationRecord>,
    /// Reused between events so that running a handler does not allocate.
    pub(crate) outbox: Option<Box<Outbox>>,
}

impl System {
    /// Boots all nodes at time zero.
    pub(crate) fn new(protocol: Box<dyn AnyProtocol>, cluster: Cluster) -> System {
        let cluster = Rc::new(cluster);
        let mut system = System {
            slots: Vec::with_capacity(cluster.cast.len()),
            in_flight: MessageSlab::default(),
            links: Links::default(),
            queue: Queue::default(),
            search_mode: false,
            symmetry_classes: Rc::default(),
            workload: WorkloadState::default(),
            now: Time::ZERO,
            event_count: 0,
            current_event: 0,
            sent_count: 0,
            returned_count: 0,
            digest: StableHasher::new(),
            last_event: None,
            clock_changed: false,
            measurements: vec![],
            annotations: vec![],
            outbox: None,
            protocol,
            cluster: Rc::clone(&cluster),
        };
        for (node, _) in cluster.cast.iter() {
            let disk = system.protocol.initial_disk(node, &cluster.cast);
            system.boot_new_node(node, disk, false);
        }
        system.current_event = 1;
        system
    }

    /// Returns the true time.
    pub fn now(&self) -> Time {
        self.now
    }

    /// Returns the number of events so far.
    pub fn event_count(&self) -> u32 {
        self.event_count
    }

    /// Returns `true` if the node is running or paused.
    pub fn is_up(&self, node: NodeId) -> bool {
        self.slots[node.index()].is_up()
    }

    /// Returns the digest of the trace so far.
    pub fn digest(&self) -> u64 {
        self.digest.finish()
    }

    /// Returns `true` if no message, input, job or write is pending and no link is cut, held or filtered.
    pub fn is_quiescent(&self) -> bool {
        self.in_flight.is_empty()
            && !self.links.any_blocked()
            && self
                .slots
                .iter()
                .all(|slot| slot.inbox.is_empty() && slot.jobs.is_empty() && slot.pending_writes.is_empty())
    }

    /// Returns the time of the next scheduled event, if any.
    pub fn next_due(&mut self) -> Option<Time> {
        while let Some(entry) = self.queue.peek() {
            if self.is_live(entry) {
                return Some(entry.at);
            }
            self.queue.pop();
        }
        None
    }

    /// Returns `true` if the queue entry has not been canceled or rescheduled.
    #[inline(always)]
    fn is_live(&self, entry: &QueueEntry) -> bool {
        match entry.pending {
            Pending::Arrival { slot, msg_id } => {
                let header = self.in_flight.header(slot);
                header.is_some_and(|header| {
                    header.msg_id.0 == msg_id && header.due == entry.at && !self.is_held(header)
                })
            }
            Pending::Timer { node, timer_id } => self.slots.as_slice()[node.index()]
                .timers
                .iter()
                .any(|timer| timer.id == timer_id && timer.due == entry.at),
            Pending::Disk { node } => self.slots[node.index()].sync_due() == Some(entry.at),
            Pending::Process { node } => self.slots[node.index()].process_due == Some(entry.at),
            Pending::Issue { workload, session } => self.is_issue_due(workload, session, entry.at),
        }
    }

    /// Runs the next scheduled event. Returns `None` if nothing is scheduled.
    pub fn step(&mut self) -> Option<Event> {
        loop {
            let entry = self.queue.pop()?;
            if !self.is_live(&entry) {
                continue;
            }
            self.now = entry.at;
            return Some(match entry.pending {
                Pending::Arrival { slot, .. } => self.arrive(slot),
                Pending::Timer { node, timer_id } => self.expire_timer(node, timer_id),
                Pending::Disk { node } => self.sync(node),
                Pending::Process { node } => self.process_next(node),
                Pending::Issue { session, .. } => self.issue(session),
            });
        }
    }

    /// Advances true time to `time`. No event may be due earlier.
    pub fn wait(&mut self, time: Time) {
        assert!(self.next_due().is_none_or(|due| due >= time), "an event is due before {time}");
        self.now = self.now.max(time);
    }

    /// Handles the arrival of a message, which is then delivered, queued or lost.
    pub(crate) fn arrive(&mut self, slot: u32) -> Event {
        let (header, payload) = self.in_flight.take(slot);
        let receiver = &self.slots.as_slice()[header.to.index()];
        let loss = match header.loss {
            Some(loss) => Some(loss),
            None if self.links.is_cut(header.from, header.to) => Some(Loss::Cut),
            None if self.is_filtered(&header, &*payload) => Some(Loss::Filtered),
            None if !receiver.is_up() => Some(Loss::Down),
            None => None,
        };
        if let Some(loss) = loss {
            return self.record_loss(&header, &*payload, loss);
        }
        let must_wait = self.must_wait(header.to, Some(&*payload));
        let input = Input::Message(header, payload);
        if must_wait { self.enqueue(header.to, input) } else { self.handle(header.to, input) }
    }

    /// Returns `true` if an input must wait in the node's inbox. `msg` is `None` for timers and requests.
    #[inline]
    pub(crate) fn must_wait(&self, node: NodeId, msg: Option<&dyn Message>) -> bool {
        let slot = &self.slots.as_slice()[node.index()];
        slot.health == Health::Paused
            || (!slot.inbox.is_empty() || slot.free_at(self.now) > self.now)
                && self.protocol.needs_worker(msg)
    }

    pub(crate) fn record_loss(&mut self, header: &MessageHeader, payload: &dyn Message, loss: Loss) -> Event {
        let (variant, epoch) = payload.describe(self.live_digest());
        let event = Event {
            peer: Some(header.to),
            msg_id: Some(header.msg_id),
            cause: header.cause,
            variant,
            epoch: epoch.map(|epoch| epoch as u32),
            forged: header.forged,
            ..self.new_event(EventKind::Lost(loss), header.from)
        };
        self.record(event)
    }

    pub(crate) fn expire_timer(&mut self, node: NodeId, timer_id: u32) -> Event {
        let slot = self.slots[node.index()].make_mut();
        let index = slot.timers.iter().position(|timer| timer.id == timer_id).expect("the timer is armed");
        let armed = slot.timers.remove(index);
        let must_wait = self.must_wait(node, None);
        let input = Input::Timer(armed.timer, armed.cause);
        if must_wait { self.enqueue(node, input) } else { self.handle(node, input) }
    }

    pub(crate) fn enqueue(&mut self, node: NodeId, input: Input) -> Event {
        let event = self.input_event(node, &input, true);
        self.slots[node.index()].make_mut().inbox.push_back(input);
        self.schedule_processing(node);
        self.record(event)
    }

    /// Finishes the node's earliest job, or processes the next input in its inbox.
    pub(crate) fn process_next(&mut self, node: NodeId) -> Event {
        let now = self.now;
        let slot = self.slots[node.index()].make_mut();
        slot.process_due = None;
        let can_take_input = slot.free_at(now) <= now && !slot.inbox.is_empty();
        let finished_job = slot.jobs.pop_front_if(|job| job.until <= now || !can_take_input);
        let event = match finished_job {
            Some(job) => {
                // An intervention can finish a job early, so free the node explicitly.
                if slot.busy_until == job.until {
                    slot.busy_until = Time::ZERO;
                }
                self.finish_job(node, job)
            }
            None => {
                let input = slot.inbox.pop_front().expect("the inbox is not empty when no job is finishing");
                self.handle(node, input)
            }
        };
        self.schedule_processing(node);
        event
    }

    /// Returns every action the scheduler could take, with its due time and tiebreaker, in schedule order.
    pub fn enabled(&self) -> Vec<(Time, u64, Action)> {
        let mut actions: Vec<(Time, u64, Action)> = self
            .in_flight
            .unordered()
            .filter(|(header, _)| !self.is_held(header))
            .map(|(header, _)| {
                let tiebreak = crate::queue::link_tiebreak(header.from, header.to, header.ordinal);
                (header.due, tiebreak, Action::Deliver(header.msg_id))
            })
            .collect();
        for (node, _) in self.cluster.cast.iter() {
            let slot = &self.slots[node.index()];
            let tiebreak = |priority, ordinal| crate::queue::node_tiebreak(node, priority, ordinal);
            actions.extend(
                slot.sync_due().map(|at| (at, tiebreak(crate::queue::Priority::Disk, 0), Action::Sync(node))),
            );
            actions.extend(
                slot.process_due
                    .map(|at| (at, tiebreak(crate::queue::Priority::Process, 0), Action::ProcessNext(node))),
            );
            actions.extend(slot.timers.iter().map(|timer| {
                let tiebreak = tiebreak(crate::queue::Priority::Timer, timer.id);
                (timer.due, tiebreak, Action::Fire(node, timer.id))
            }));
        }
        if let Some(running) = &self.workload.running {
            let tiebreak = crate::workload_driver::session_tiebreak;
            actions.extend(
                running.due().map(|(session, at)| (at, tiebreak(session), Action::IssueNextRequest(session))),
            );
        }
        // Duplicates of a message can have the same time and tiebreaker.
        let message_id = |action: &Action| if let Action::Deliver(msg_id) = action { msg_id.0 } else { 0 };
        faultline_model::sort_by_key(&mut actions, |(at, tiebreak, action)| {
            (*at, *tiebreak, message_id(action))
        });
        actions
    }

    pub(crate) fn enabled_actions(&self) -> Vec<Action> {
        self.enabled().into_iter().map(|(_, _, action)| action).collect()
    }

    pub(crate) fn name(&self, node: NodeId) -> &str {
        self.cluster.cast.name(node)
    }

    pub(crate) fn names(&self, nodes: &[NodeId]) -> Vec<String> {
        nodes.iter().map(|&node| self.name(node).to_owned()).collect()
    }
}
