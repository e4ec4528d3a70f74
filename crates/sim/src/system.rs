//! The whole system at one moment, and the one transition relation.

use std::hash::Hasher;
use std::rc::Rc;

use faultline_model::{
    Cast, Cx, Environment, GlobalState, History, KnobError, NodeId, Outbox, Params, Protocol, Queueing, Span,
    StableHasher, Surroundings, Time,
};

use crate::event::{Loss, What};
use crate::network::{Flight, Flights, Links};
use crate::queue::{Due, Pending, Queue};
use crate::slot::{Input, SharedSlot, Slot, Waiting};
use crate::workload::Demand;
use crate::{Action, AnnotationRecord, Event, Measure};

/// What a run starts from; it never changes while it runs.
#[derive(Clone, Debug)]
pub struct Setup<P: Protocol> {
    /// The nodes.
    pub cast: Cast,
    /// The protocol's knobs.
    pub params: P::Params,
    /// The surroundings' knobs.
    pub environment: Environment,
    /// The seed of every draw.
    pub seed: u64,
}

/// A setting that begins like this gives a node another name: `name-S1` is "Oslo".
const NAME: &str = "name-";

impl<P: Protocol> Setup<P> {
    /// A system of `nodes` servers, 0 for the usual number, with the protocol's defaults except for these
    /// knobs of its own or of its environment. `name-S1` is not a knob: it gives the node S1 another name in
    /// this run.
    ///
    /// # Errors
    ///
    /// The first knob that does not exist or does not take its value, and what would be right.
    pub fn with<K: AsRef<str>>(nodes: usize, seed: u64, set: &[(K, K)]) -> Result<Setup<P>, KnobError> {
        let (mut params, mut environment) = (P::Params::default(), P::environment());
        let mut names = vec![];
        for (knob, value) in set {
            let (knob, value) = (knob.as_ref(), value.as_ref());
            if let Some(node) = knob.strip_prefix(NAME) {
                names.push((node, value));
                continue;
            }
            match params.set(knob, value) {
                Err(KnobError::Unknown { known, .. }) => environment.set(knob, value).map_err(|error| {
                    let KnobError::Unknown { known: also, .. } = error else { return error };
                    let known = if known.is_empty() { also } else { format!("{known}, {also}") };
                    // What was asked for may come from a link: it is shown, but not all of it.
                    KnobError::Unknown { name: knob.chars().take(60).collect(), known }
                })?,
                other => other?,
            }
        }
        let mut cast = P::cast(&params, if nodes == 0 { P::ABOUT.servers } else { nodes });
        for (node, name) in names {
            cast.rename(node, name).map_err(|expected| KnobError::Value {
                name: format!("{NAME}{node}"),
                text: name.to_owned(),
                expected,
            })?;
        }
        Ok(Setup { cast, params, environment, seed })
    }
}

/// The whole system: nodes, disks, messages in flight, timers, links, the clients' history.
///
/// Cloning shares all nodes; a node is copied when it next changes.
#[derive(Debug)]
pub struct System<P: Protocol> {
    pub(crate) setup: Rc<Setup<P>>,
    pub(crate) slots: Vec<SharedSlot<P>>,
    pub(crate) flights: Flights<P::Msg>,
    pub(crate) links: Links,
    pub(crate) queue: Queue,
    /// Nobody but `apply` moves it: it keeps no schedule and no trace, see [`System::by_hand`].
    pub(crate) by_hand: bool,
    /// Classes of nodes that a search takes for the same, see [`System::set_symmetry`].
    pub(crate) alike: Rc<[Vec<NodeId>]>,
    /// The clients that ask by themselves.
    pub(crate) demand: Demand,
    pub(crate) history: History<P>,
    pub(crate) witness: Rc<P::Witness>,
    pub(crate) now: Time,
    /// How many events have happened.
    pub(crate) events: u32,
    /// The number of the event that is happening, or would be next; 0 while the nodes boot.
    pub(crate) current: u32,
    /// How many messages have left.
    pub(crate) sent: u32,
    pub(crate) trace: StableHasher,
    pub(crate) last: Option<Event>,
    /// Whether the event that is happening has changed its node's clock.
    pub(crate) moved_clock: bool,
    pub(crate) measures: Vec<Measure>,
    pub(crate) annotations: Vec<AnnotationRecord>,
    /// Reused between events so that a handler's effects cost no allocation.
    pub(crate) outbox: Option<Box<Outbox<P>>>,
}

impl<P: Protocol> System<P> {
    /// Boots all nodes at time zero.
    pub fn new(setup: Setup<P>) -> System<P> {
        let setup = Rc::new(setup);
        let mut global = System {
            slots: Vec::with_capacity(setup.cast.len()),
            flights: Flights::default(),
            links: Links::default(),
            queue: Queue::default(),
            by_hand: false,
            alike: Rc::default(),
            demand: Demand::default(),
            history: History::default(),
            witness: Rc::default(),
            now: Time::ZERO,
            events: 0,
            current: 0,
            sent: 0,
            trace: StableHasher::new(),
            last: None,
            moved_clock: false,
            measures: vec![],
            annotations: vec![],
            outbox: None,
            setup: Rc::clone(&setup),
        };
        let mut outboxes = vec![];
        for (node, _) in setup.cast.iter() {
            let disk = P::initial_disk(node, &setup.cast, &setup.params);
            let mut outbox = Outbox::default();
            let mut picks = 0;
            let around = Surroundings {
                me: node,
                true_now: Time::ZERO,
                clock: &faultline_model::Clock::default(),
                cast: &setup.cast,
                seed: setup.seed,
                picks: &mut picks,
                queueing: Queueing::default(),
            };
            let state = P::boot(disk.clone(), &mut Cx::new(around, &setup.params, &mut outbox));
            let mut slot = Slot::new(state, disk, setup.cast.inbox_of(node));
            slot.picks = picks;
            global.slots.push(SharedSlot::new(slot));
            outboxes.push(outbox);
        }
        for ((node, _), mut outbox) in setup.cast.iter().zip(outboxes) {
            global.emit(node, &mut outbox);
            global.note(node);
        }
        global.current = 1;
        global
    }

    /// True time.
    pub fn now(&self) -> Time {
        self.now
    }

    /// How many events have happened.
    pub fn events(&self) -> u32 {
        self.events
    }

    /// What the run started from.
    pub fn setup(&self) -> &Setup<P> {
        &self.setup
    }

    /// The state of a node; of one that is down, as it was. Panics for a node that does not exist.
    pub fn node(&self, node: NodeId) -> &P {
        &self.slots[node.index()].state
    }

    /// Whether a node runs (it may be paused).
    pub fn is_up(&self, node: NodeId) -> bool {
        self.slots[node.index()].is_up()
    }

    /// The client operations so far.
    pub fn history(&self) -> &History<P> {
        &self.history
    }

    /// The digest of the trace so far.
    pub fn digest(&self) -> u64 {
        self.trace.finish()
    }

    /// Shows this moment to `judge` as an all-seeing observer sees it.
    pub fn observe<R>(&self, judge: impl FnOnce(&GlobalState<'_, P>) -> R) -> R {
        let node = |id: NodeId| {
            let slot = &self.slots[id.index()];
            (&slot.state, slot.is_up())
        };
        let clock = |id: NodeId| self.slots[id.index()].clock;
        judge(&GlobalState {
            params: &self.setup.params,
            cast: &self.setup.cast,
            node: &node,
            witness: &self.witness,
            history: &self.history,
            now: self.now,
            clock: &clock,
            quiet: self.is_quiet(),
        })
    }

    /// Whether nothing is in flight, no input or write is pending and no link is cut.
    pub fn is_quiet(&self) -> bool {
        self.flights.is_empty()
            && !self.links.any_blocked()
            && self
                .slots
                .iter()
                .all(|slot| slot.inbox.is_empty() && slot.jobs.is_empty() && slot.writing.is_empty())
    }

    /// When the next event is due; `None` when nothing is.
    pub fn next_due(&mut self) -> Option<Time> {
        while let Some(due) = self.queue.peek() {
            if self.is_true(due) {
                return Some(due.at);
            }
            self.queue.pop();
        }
        None
    }

    /// Whether an entry of the queue still says what will happen.
    #[inline(always)]
    fn is_true(&self, due: &Due) -> bool {
        match due.pending {
            Pending::Arrival { slot, msg } => {
                let flight = self.flights.occupied(slot);
                flight.is_some_and(|flight| {
                    flight.msg.0 == msg && flight.due == due.at && !self.stands_still(flight)
                })
            }
            Pending::Timer { node, arming } => self.slots.as_slice()[node.index()]
                .timers
                .iter()
                .any(|timer| timer.arming == arming && timer.due == due.at),
            Pending::Disk { node } => self.slots[node.index()].sync_due() == Some(due.at),
            Pending::Take { node } => self.slots[node.index()].take_due == Some(due.at),
            Pending::Issue { workload, session } => self.issue_is_due(workload, session, due.at),
        }
    }

    /// Lets the schedule do what is due next.
    pub fn step(&mut self) -> Option<Event> {
        loop {
            let due = self.queue.pop()?;
            if !self.is_true(&due) {
                continue;
            }
            self.now = due.at;
            return Some(match due.pending {
                Pending::Arrival { slot, .. } => self.arrive(slot),
                Pending::Timer { node, arming } => self.run_out(node, arming),
                Pending::Disk { node } => self.sync(node),
                Pending::Take { node } => self.take(node),
                Pending::Issue { session, .. } => self.issue(session),
            });
        }
    }

    /// Lets true time pass without an event. Nothing may be due before `time`.
    pub fn wait(&mut self, time: Time) {
        debug_assert!(self.next_due().is_none_or(|due| due >= time), "something is due before {time}");
        self.now = self.now.max(time);
    }

    /// A message reaches the end of its way, in time or by hand.
    pub(crate) fn arrive(&mut self, slot: u32) -> Event {
        let (flight, payload) = self.flights.take(slot);
        let receiver = &self.slots.as_slice()[flight.to.index()];
        let waits = receiver.must_wait(self.now, Some(&payload));
        let lost = match flight.doomed {
            Some(loss) => Some(loss),
            None if self.links.is_cut(flight.from, flight.to) => Some(Loss::Cut),
            None if self.is_dropped(&flight, &payload) => Some(Loss::Alike),
            None if !receiver.is_up() => Some(Loss::Down),
            None if waits && receiver.is_full() => Some(Loss::Full),
            None => None,
        };
        if let Some(loss) = lost {
            return self.lose(&flight, &payload, loss);
        }
        let input = Input::Message(flight, payload);
        if waits {
            return self.put_in_inbox(flight.to, input);
        }
        self.handle(flight.to, input, Span::ZERO)
    }

    pub(crate) fn lose(&mut self, flight: &Flight, payload: &P::Msg, loss: Loss) -> Event {
        let event = Event {
            peer: Some(flight.to),
            msg: Some(flight.msg),
            cause: flight.cause,
            kind: crate::kind::variant_name(payload),
            epoch: P::epoch(payload).map(|epoch| epoch as u32),
            lie: flight.lie,
            ..self.blank(What::Lost(loss), flight.from)
        };
        self.trace(payload);
        self.record(event)
    }

    pub(crate) fn run_out(&mut self, node: NodeId, arming: u32) -> Event {
        let slot = self.slots[node.index()].change();
        let place = slot.timers.iter().position(|timer| timer.arming == arming).expect("a running timer");
        let armed = slot.timers.remove(place);
        let waits = slot.must_wait(self.now, None);
        let input = Input::Timer(armed.timer, armed.cause);
        if waits { self.put_in_inbox(node, input) } else { self.handle(node, input, Span::ZERO) }
    }

    pub(crate) fn put_in_inbox(&mut self, node: NodeId, input: Input<P>) -> Event {
        let event = self.event_of(node, &input, true);
        let since = self.now;
        self.slots[node.index()].change().inbox.push_back(Waiting { since, input });
        self.plan_take(node);
        self.record(event)
    }

    /// The node has done some work, or takes the next input from its inbox.
    pub(crate) fn take(&mut self, node: NodeId) -> Event {
        let now = self.now;
        let slot = self.slots[node.index()].change();
        slot.take_due = None;
        let idle = slot.free_at(now) <= now && !slot.inbox.is_empty();
        let done = slot.jobs.pop_front_if(|job| job.until <= now || !idle);
        let event = match done {
            Some(job) => {
                // By hand it may be done sooner.
                if let Some(worker) = slot.busy.iter().position(|&until| until == job.until) {
                    slot.busy.remove(worker);
                }
                self.finish(node, job)
            }
            None => {
                let Waiting { since, input } =
                    slot.take_input().expect("an input, or taking would not be due");
                self.handle(node, input, now.since(since))
            }
        };
        self.plan_take(node);
        event
    }

    /// What the schedule can do now, soonest first.
    pub fn enabled(&self) -> Vec<(Time, u64, Action)> {
        let mut all: Vec<(Time, u64, Action)> = self
            .flights
            .unordered()
            .filter(|(flight, _)| !self.stands_still(flight))
            .map(|(flight, _)| {
                let tie = crate::queue::tie_of_link(flight.from, flight.to, flight.ordinal);
                (flight.due, tie, Action::Deliver(flight.msg))
            })
            .collect();
        for (node, _) in self.setup.cast.iter() {
            let slot = &self.slots[node.index()];
            let tie = |class, ordinal| crate::queue::tie_of_node(node, class, ordinal);
            all.extend(slot.sync_due().map(|at| (at, tie(crate::queue::Class::Disk, 0), Action::Sync(node))));
            all.extend(slot.take_due.map(|at| (at, tie(crate::queue::Class::Take, 0), Action::Take(node))));
            all.extend(slot.timers.iter().map(|timer| {
                let tie = tie(crate::queue::Class::Timer, timer.arming);
                (timer.due, tie, Action::Fire(node, timer.arming))
            }));
        }
        if let Some(running) = &self.demand.running {
            let tie = crate::clients::tie_of_session;
            all.extend(running.due().map(|(session, at)| (at, tie(session), Action::Arrive(session))));
        }
        // Copies of a message may share both.
        let copy = |action: &Action| if let Action::Deliver(msg) = action { msg.0 } else { 0 };
        faultline_model::sort_by_key(&mut all, |(at, tie, action)| (*at, *tie, copy(action)));
        all
    }

    pub(crate) fn name(&self, node: NodeId) -> &str {
        self.setup.cast.name(node)
    }
}
