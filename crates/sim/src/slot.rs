//! Per-node simulator state: the protocol state plus the node's clock, timers, disk and inbox.

mod shared;

use std::collections::VecDeque;
use std::hash::Hash;
use std::rc::Rc;

use faultline_model::{Clock, Duration, NodeId, OpId, Renaming, StableHasher, Time};

pub(crate) use self::shared::SharedSlot;
use crate::Decision;
use crate::disks::DiskState;
use crate::erased::{Effect, Message, State, Timer, Value, hash_node, hash_with};
use crate::network::{LinkStats, MessageHeader};

/// The run state of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Health {
    Up,
    Paused,
    Down,
    /// Permanently removed from the cluster.
    Left,
}

/// A running timer.
#[derive(Clone, Debug)]
pub(crate) struct ArmedTimer {
    pub timer: Timer,
    pub armed_at: Time,
    /// The delay that it was set for, on the node's clock.
    pub delay: Duration,
    pub due: Time,
    /// An id that is unique among all timers ever armed on this node.
    pub id: u32,
    /// The number of the event that armed it.
    pub cause: u32,
}

/// A pending disk write and the effects deferred until it completes.
#[derive(Clone, Debug)]
pub(crate) struct PendingWrite {
    pub durable: Rc<dyn Value>,
    /// The completion time, or `None` while the disk is full.
    pub due: Option<Time>,
    /// The number of the event that requested the write.
    pub cause: u32,
    pub deferred: Vec<Effect>,
}

/// Simulated work on an input, and the effects deferred until it is done.
#[derive(Clone, Debug)]
pub(crate) struct Job {
    pub until: Time,
    /// The number of the event that started the job.
    pub cause: u32,
    pub deferred: Vec<Effect>,
}

/// An input to a node's handler.
#[derive(Clone, Debug)]
pub(crate) enum Input {
    Message(MessageHeader, Rc<dyn Message>),
    /// An expired timer and the number of the event that armed it.
    Timer(Timer, u32),
    Request(OpId, Rc<dyn Value>),
}

/// The most recent synchronization of a node's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ClockSync {
    pub reference: NodeId,
    /// The round-trip time as measured by the node's own clock.
    pub round_trip: Duration,
    /// The correction applied, in microseconds.
    pub correction_micros: i64,
    /// The number of synchronizations so far in this run.
    pub count: u32,
}

/// The simulator's state for one node.
#[derive(Debug)]
pub(crate) struct Slot {
    /// The protocol state. A crashed node retains its last state for display.
    pub state: Box<dyn State>,
    /// The state that a restart has just replaced, which is kept for display until the next handler runs.
    pub erased_state: Option<Rc<dyn State>>,
    pub health: Health,
    /// The number of restarts so far.
    pub incarnation: u32,
    pub clock: Clock,
    pub timers: Vec<ArmedTimer>,
    /// The number of timers armed so far.
    pub timers_armed: u32,
    /// The durable state on disk.
    pub disk: Option<Rc<dyn Value>>,
    /// The injected disk faults.
    pub disk_state: DiskState,
    /// The ordinals of the corruptions injected since the disk was last read.
    pub pending_corruptions: Vec<u32>,
    /// The number of corruptions injected so far in this run.
    pub corruption_count: u32,
    pub last_sync: Option<ClockSync>,
    /// Pending writes, oldest first.
    pub pending_writes: VecDeque<PendingWrite>,
    pub inbox: VecDeque<Input>,
    /// The time at which the node finishes all the work that it has.
    pub busy_until: Time,
    /// Jobs with deferred effects, ordered by completion time.
    pub jobs: VecDeque<Job>,
    /// The time at which the node next finishes a job or takes an input from its inbox, if scheduled.
    pub process_due: Option<Time>,
    /// The processing time as a percentage of normal.
    pub slowdown_percent: u32,
    /// The id of the active Byzantine behavior.
    pub byzantine: Option<&'static str>,
    /// Whether the node has ever had one.
    pub was_byzantine: bool,
    /// The number of random values drawn so far.
    pub draw_count: u64,
    /// Counters for outgoing links, sorted by receiver. Unused links are omitted because in a large
    /// cluster each node talks to only a few others.
    pub link_stats: Vec<(NodeId, LinkStats)>,
    /// See [`crate::System::decisions`].
    pub decisions: Vec<Rc<Decision>>,
}

impl Clone for Slot {
    fn clone(&self) -> Slot {
        let mut copy = Slot::new(self.state.clone_box(), None);
        copy.copy_all_but_state(self);
        copy
    }

    /// Reuses the existing allocations.
    fn clone_from(&mut self, source: &Slot) {
        self.state.copy_from(&*source.state);
        self.copy_all_but_state(source);
    }
}

impl Slot {
    pub fn new(state: Box<dyn State>, disk: Option<Rc<dyn Value>>) -> Slot {
        Slot {
            state,
            erased_state: None,
            health: Health::Up,
            incarnation: 0,
            clock: Clock::default(),
            timers: vec![],
            timers_armed: 0,
            disk,
            disk_state: DiskState::default(),
            pending_corruptions: vec![],
            corruption_count: 0,
            last_sync: None,
            pending_writes: VecDeque::new(),
            inbox: VecDeque::new(),
            busy_until: Time::ZERO,
            jobs: VecDeque::new(),
            process_due: None,
            slowdown_percent: 100,
            byzantine: None,
            was_byzantine: false,
            draw_count: 0,
            link_stats: vec![],
            decisions: vec![],
        }
    }

    fn copy_all_but_state(&mut self, source: &Slot) {
        // Most of the lists are empty in both slots, and a search copies a slot at every step.
        macro_rules! copy {
            (lists: $($list:ident),+; values: $($value:ident),+) => {
                let Slot { state: _, $($list,)+ $($value,)+ } = source;
                $(if !(self.$list.is_empty() && $list.is_empty()) {
                    self.$list.clone_from($list);
                })+
                $(self.$value.clone_from($value);)+
            };
        }
        copy! {
            lists: timers, pending_corruptions, pending_writes, inbox, jobs, decisions, link_stats;
            values: erased_state, health, incarnation, clock, timers_armed, disk, disk_state, corruption_count, last_sync,
                busy_until, process_due, slowdown_percent, byzantine, was_byzantine, draw_count
        }
    }

    #[inline]
    pub fn is_up(&self) -> bool {
        !matches!(self.health, Health::Down | Health::Left)
    }

    /// Returns the completion time of the oldest pending write, or `None` if it is blocked or the node is
    /// paused.
    #[inline]
    pub fn sync_due(&self) -> Option<Time> {
        self.pending_writes.front().and_then(|write| write.due).filter(|_| self.health == Health::Up)
    }

    /// Returns the completion time of a write requested now, or `None` if the disk is full. Writes
    /// complete in order.
    #[inline]
    pub fn write_completion_time(&self, now: Time, default_latency: Duration) -> Option<Time> {
        let previous = self.pending_writes.iter().rev().find_map(|write| write.due);
        let due = now + self.disk_state.write_latency(default_latency);
        (!self.disk_state.full).then(|| previous.map_or(due, |earlier| due.max(earlier)))
    }

    /// Returns the earliest time at which the node is free.
    #[inline]
    pub fn free_at(&self, now: Time) -> Time {
        self.busy_until.max(now)
    }

    /// Adds work after any that the node already has, and returns its completion time.
    pub fn assign_work(&mut self, now: Time, duration: Duration) -> Time {
        self.busy_until = self.free_at(now) + self.scale_work(duration);
        self.busy_until
    }

    #[inline]
    pub fn link_stats_mut(&mut self, to: NodeId) -> &mut LinkStats {
        let position = self.link_stats.binary_search_by_key(&to, |(receiver, _)| *receiver);
        let index = position.unwrap_or_else(|index| {
            self.link_stats.insert(index, (to, LinkStats::default()));
            index
        });
        &mut self.link_stats[index].1
    }

    /// Marks the node as down and discards its timers, inbox, jobs and pending writes.
    pub fn crash(&mut self) {
        self.health = Health::Down;
        self.timers.clear();
        self.inbox.clear();
        self.pending_writes.clear();
        self.process_due = None;
        self.busy_until = Time::ZERO;
        self.jobs.clear();
    }

    /// Removes an expired timer from the inbox because it has since been canceled or rearmed.
    #[inline]
    pub fn dequeue_timer(&mut self, timer: &Timer) {
        if self.inbox.is_empty() {
            return;
        }
        self.inbox.retain(|input| !matches!(input, Input::Timer(other, _) if other == timer));
        if self.inbox.is_empty() && self.jobs.is_empty() {
            self.process_due = None;
        }
    }

    /// Scales a work duration by the node's slowdown.
    pub fn scale_work(&self, work: Duration) -> Duration {
        Duration(work.0.saturating_mul(u64::from(self.slowdown_percent)) / 100)
    }

    /// Hashes the node's state, omitting times, ordinals and ids. Nodes with equal fingerprints have the
    /// same possible futures, up to timing. Node ids are mapped through `renaming` if there is one.
    pub fn fingerprint(&self, renaming: Option<&Renaming>) -> u64 {
        hash_with(|hasher| {
            self.state.hash(renaming, hasher);
            hasher.write_word(self.health as u64);
            hasher.write_word(self.disk.is_some().into());
            if let Some(disk) = &self.disk {
                disk.hash(renaming, hasher);
            }
            for write in &self.pending_writes {
                write.durable.hash(renaming, hasher);
                hash_effects(&write.deferred, renaming, hasher);
            }
            for job in &self.jobs {
                hash_effects(&job.deferred, renaming, hasher);
            }
            for input in &self.inbox {
                hash_input(input, renaming, hasher);
            }
            // Sum the hashes so that the order in which timers were armed does not matter.
            let hash_timer = |armed: &ArmedTimer| match renaming {
                Some(_) => hash_with(|hasher| armed.timer.value.hash(renaming, hasher)),
                None => armed.timer.hash,
            };
            hasher.write_word(self.timers.iter().map(hash_timer).fold(0, u64::wrapping_add));
            self.hash_environment(hasher);
        })
    }

    /// Hashes the remaining state that affects future behavior but contains no node ids.
    fn hash_environment(&self, hasher: &mut StableHasher) {
        if self.disk_state.full {
            // Distinguish blocked writes from those that will still complete.
            hasher.write_word(self.pending_writes.iter().filter(|write| write.due.is_none()).count() as u64);
        }
        if !self.pending_corruptions.is_empty() {
            self.pending_corruptions.hash(hasher);
        }
        self.clock.hash(hasher);
        hasher.write_word(u64::from(self.slowdown_percent));
        if let Some(behavior) = self.byzantine {
            behavior.hash(hasher);
        }
    }
}

fn hash_input(input: &Input, renaming: Option<&Renaming>, hasher: &mut StableHasher) {
    match input {
        Input::Message(header, payload) => {
            hash_node(header.from, renaming, hasher);
            payload.hash(renaming, hasher);
        }
        Input::Timer(timer, _) => timer.value.hash(renaming, hasher),
        Input::Request(id, op) => {
            id.hash(hasher);
            op.hash(renaming, hasher);
        }
    }
}

fn hash_effects(effects: &[Effect], renaming: Option<&Renaming>, hasher: &mut StableHasher) {
    effects.len().hash(hasher);
    for effect in effects {
        std::mem::discriminant(effect).hash(hasher);
        match effect {
            Effect::Send { to, msg } => {
                hash_node(*to, renaming, hasher);
                msg.hash(renaming, hasher);
            }
            Effect::Reply { op, ret } => {
                op.hash(hasher);
                ret.hash(renaming, hasher);
            }
            Effect::Persist(durable) => durable.hash(renaming, hasher),
            Effect::Work(duration) => duration.hash(hasher),
            Effect::Flush => {}
        }
    }
}
