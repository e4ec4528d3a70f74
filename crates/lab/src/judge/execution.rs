//! One test run, driven by a list of moves.
//!
//! Scripts, random adversaries and the search all produce moves, so one shrinker and one explanation serve all
//! three. A move refers to a message by its contents rather than its ID, and is skipped if it doesn't apply, so
//! any sublist of a run's moves is also a run.
//!
//! The world is a search fork, which has no scheduler, and the execution keeps time itself. It can hold back a
//! message for as long as it likes, but lets no timer or disk write become overdue. That's what allows
//! [`super::replay`] to reproduce it on an ordinary timeline.

use std::hash::{Hash, Hasher};

use faultline_model::{Duration, MsgId, NodeId, Reply, StableHasher, Time};
use faultline_sim::{Action, AnyWorld, Event, PendingTimer, World};

use crate::exercise::MessageAction;
use crate::inspect::{self, ActionKind};
use crate::{Node, Value, properties};

/// The latency of every link.
pub(crate) const LATENCY: Duration = Duration::millis(10);
/// A message is lost halfway along its link, where the stage can show it.
const HALF_LATENCY: Duration = Duration(LATENCY.0 / 2);
/// The time that a restart takes, so that a node never boots twice at the same clock reading.
const RESTART_TIME: Duration = Duration::millis(5);
/// The number of messages that may be sent within one [`LATENCY`] before the run counts as a flood.
pub(super) const MAX_IN_FLIGHT: usize = 500;
/// The number of events after which a run ignores further moves, and can only settle.
const MAX_EVENTS: usize = 8_000;

/// One decision of an adversary.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Move {
    Message(MessageAction, MessageKey),
    /// Fires a node's timer, either when it's due or right away.
    Fire {
        timer: TimerKey,
        early: bool,
    },
    Wait(Duration),
    /// Applies an action that refers to no message or timer.
    Apply(Action),
}

/// Identifies a message independently of the events before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct MessageKey {
    pub from: NodeId,
    pub to: NodeId,
    pub kind: &'static str,
    body_hash: u64,
}

/// Identifies a timer independently of the events before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct TimerKey {
    node: NodeId,
    name: &'static str,
    /// The number of the node's timers with this name that are due earlier.
    rank: usize,
}

/// A message in flight.
#[derive(Clone, Copy, Debug)]
pub(super) struct Message {
    pub id: MsgId,
    pub key: MessageKey,
    /// The time at which a punctual network would deliver or lose it.
    pub due: Time,
    /// Whether it was sent on a cut link.
    pub is_on_cut_link: bool,
    /// Whether the network made it by duplicating another.
    pub is_copy: bool,
}

/// The way that messages move in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Timing {
    /// Every message arrives when it's due, unless it's lost.
    Punctual,
    /// A message arrives only when a move delivers it.
    Arbitrary,
    /// Like `Arbitrary`, but only timers and waits advance time, as in a search.
    Instant,
}

/// The reason that a run fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Violation {
    Safety(&'static str),
    Liveness,
    Flood,
    OverBudget,
}

/// An event that happens by itself when its time comes. Earlier variants go first in a tie.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Pending {
    Write(NodeId),
    Message(MsgId),
    Timer(NodeId, u32),
}

/// Returns `true` if the latest request has been answered with an error.
pub(super) fn is_last_request_refused(world: &World<Node>) -> bool {
    let last = world.operations().iter().next_back();
    last.and_then(|record| record.returned.as_ref()).is_some_and(|(reply, _)| reply.is_failure())
}

/// A run in progress. It stops at its first violation.
#[derive(Clone)]
pub(super) struct Execution {
    pub world: World<Node>,
    pub timing: Timing,
    /// Whether a move for a message that's missing may take one of the same type on the same link instead.
    pub matches_loosely: bool,
    /// The messages in flight, in the order they were sent.
    pub messages: Vec<Message>,
    /// The running timers, earliest first.
    pub timers: Vec<PendingTimer>,
    /// The completion time of each node's oldest pending write.
    pub writes: Vec<(Time, NodeId)>,
    /// The moves that took effect, including those that the passage of time forced.
    pub moves: Vec<Move>,
    /// The engine's actions, with their times.
    pub trace: Vec<(Time, Action)>,
    /// The number of messages that nodes have sent to other nodes.
    pub sent_count: u32,
    pub violation: Option<Violation>,
    /// The events that handlers have emitted.
    pub emitted: Vec<Value>,
    /// The node that most recently emitted an event or answered a client.
    pub last_speaker: Option<NodeId>,
    /// The node that most recently started a disk write.
    pub last_writer: Option<NodeId>,
    /// The lengths of `moves` and `trace` when the run began to settle.
    pub settle_start: Option<(usize, usize)>,
    /// The time that a replay of `moves` reaches.
    last_move_time: Time,
    /// The ID of the newest message so far.
    pub last_id: MsgId,
    cut_links: Vec<(NodeId, NodeId)>,
}

impl Execution {
    /// Starts a run from a freshly booted search fork.
    pub fn new(world: World<Node>) -> Execution {
        let mut execution = Execution {
            world,
            timing: Timing::Punctual,
            matches_loosely: false,
            messages: vec![],
            timers: vec![],
            writes: vec![],
            moves: vec![],
            trace: vec![],
            sent_count: 0,
            violation: None,
            emitted: vec![],
            last_speaker: None,
            last_writer: None,
            settle_start: None,
            last_move_time: Time::ZERO,
            last_id: MsgId(0),
            cut_links: vec![],
        };
        execution.observe(None);
        execution
    }

    pub fn now(&self) -> Time {
        self.world.now()
    }

    pub fn is_over(&self) -> bool {
        self.violation.is_some() || self.settle_start.is_none() && self.trace.len() >= MAX_EVENTS
    }

    /// Returns the number of events that have run a handler, which is what takes time.
    pub fn call_count(&self) -> usize {
        let is_call = |action: &Action| {
            matches!(action, Action::Deliver(_) | Action::Fire(..) | Action::Invoke(..) | Action::Restart(..))
        };
        self.trace.iter().filter(|(_, action)| is_call(action)).count()
    }

    pub fn has_cut_links(&self) -> bool {
        !self.cut_links.is_empty()
    }

    /// Returns `true` if `node` would turn down a request at once. The run is left unchanged.
    pub fn refuses(&self, node: NodeId, operation: String) -> bool {
        let mut world = self.world.clone();
        world.apply(&Action::Invoke(node, operation)).is_err() || is_last_request_refused(&world)
    }

    pub fn apply_all(&mut self, actions: impl IntoIterator<Item = Action>) {
        actions.into_iter().for_each(|action| self.make(&Move::Apply(action)));
    }

    /// Converts an action of the engine to a move. Returns `None` if its message or timer doesn't exist.
    pub fn move_for(&self, action: &Action, timers_fire_early: bool) -> Option<Move> {
        let on_message = |action, id: &MsgId| Some(Move::Message(action, self.message(*id)?.key));
        match action {
            Action::Deliver(id) => on_message(MessageAction::Deliver, id),
            Action::Drop(id) => on_message(MessageAction::Drop, id),
            Action::Duplicate(id) => on_message(MessageAction::Duplicate, id),
            Action::Fire(node, id) => {
                Some(Move::Fire { timer: self.timer_key(self.timer(*node, *id)?), early: timers_fire_early })
            }
            other => Some(Move::Apply(other.clone())),
        }
    }

    /// Makes a move, after any events that must come first. Does nothing if the move doesn't apply.
    pub fn make(&mut self, step: &Move) {
        self.record_wait();
        match *step {
            Move::Message(action, key) => {
                if let Some(message) = self.find(key) {
                    self.act_on_message(action, message);
                }
            }
            Move::Fire { timer: key, early } => {
                let mut named =
                    self.timers.iter().filter(|timer| (timer.node, timer.kind) == (key.node, key.name));
                if let Some(&PendingTimer { due, node, id, .. }) = named.nth(key.rank) {
                    if !early {
                        self.advance_to(due, Some(Pending::Timer(node, id)));
                    }
                    self.fire(node, id, early);
                }
            }
            Move::Wait(duration) => self.wait_until(self.now() + duration),
            Move::Apply(ref action) => self.apply_move(action),
        }
    }

    /// Returns the next event to happen by itself, counting only the messages that `is_moving` accepts.
    pub fn next_pending(&self, is_moving: impl Fn(&Message) -> bool) -> Option<(Time, Pending)> {
        let messages = self.messages.iter().filter(|message| message.is_on_cut_link || is_moving(message));
        let messages = messages.map(|message| (message.due, Pending::Message(message.id)));
        let timers = self.timers.iter().map(|timer| (timer.due, Pending::Timer(timer.node, timer.id)));
        let writes = self.writes.iter().map(|&(due, node)| (due, Pending::Write(node)));
        messages.chain(timers).chain(writes).min()
    }

    /// Lets a result of [`Execution::next_pending`] happen.
    pub fn run_pending(&mut self, (due, pending): (Time, Pending)) {
        self.world.wait(due);
        match pending {
            Pending::Write(node) => self.record(Move::Apply(Action::Sync(node)), Action::Sync(node)),
            Pending::Timer(node, id) => self.fire(node, id, false),
            Pending::Message(id) => {
                let Some(message) = self.message(id) else { return };
                if !message.is_on_cut_link {
                    self.record(Move::Message(MessageAction::Deliver, message.key), Action::Deliver(id));
                } else if self.cut_links.contains(&(message.key.from, message.key.to)) {
                    self.apply(Action::Deliver(id));
                } else {
                    // The link has healed, and a delivery would override the loss.
                    self.apply(Action::Drop(id));
                }
            }
        }
    }

    /// Advances to `time`, running the events that are due earlier.
    pub fn wait_until(&mut self, time: Time) {
        self.advance_to(time, None);
        self.record_wait();
    }

    /// Records any time that has passed since the last move.
    fn record_wait(&mut self) {
        if !self.is_over() && self.now() > self.last_move_time {
            self.moves.push(Move::Wait(self.now().since(self.last_move_time)));
            self.last_move_time = self.now();
        }
    }

    /// Advances to `time`, running the events that precede `target`, or all earlier ones if there's no target.
    fn advance_to(&mut self, time: Time, target: Option<Pending>) {
        let is_punctual = self.timing == Timing::Punctual;
        while !self.is_over() {
            let comes_first = |&(due, pending): &(Time, Pending)| match target {
                Some(target) if is_punctual => (due, pending) < (time, target),
                _ => due < time,
            };
            match self.next_pending(|_| is_punctual).filter(comes_first) {
                Some(next) => self.run_pending(next),
                None => return self.world.wait(time),
            }
        }
    }

    fn act_on_message(&mut self, action: MessageAction, message: Message) {
        let time = match action {
            MessageAction::Deliver => message.due,
            MessageAction::Drop | MessageAction::Duplicate => {
                Time(message.due.0.saturating_sub(HALF_LATENCY.0))
            }
        };
        match self.timing {
            Timing::Punctual => self.advance_to(time, Some(Pending::Message(message.id))),
            Timing::Arbitrary => self.advance_short_of_timers(time),
            Timing::Instant => {}
        }
        let engine_action = match action {
            MessageAction::Deliver => Action::Deliver(message.id),
            MessageAction::Drop => Action::Drop(message.id),
            MessageAction::Duplicate => Action::Duplicate(message.id),
        };
        self.record(Move::Message(action, message.key), engine_action);
    }

    /// Advances toward `time` as far as possible without firing a timer.
    fn advance_short_of_timers(&mut self, time: Time) {
        self.advance_to(self.timers.iter().map(|timer| timer.due).fold(time, Time::min), None);
    }

    fn apply_move(&mut self, action: &Action) {
        match *action {
            _ if self.timing == Timing::Instant => {}
            Action::Restart(node, _) if !self.world.system().is_up(node) => {
                self.advance_to(self.now() + RESTART_TIME, None);
            }
            Action::Sync(node) => {
                let Some(&(due, _)) = self.writes.iter().find(|(_, writer)| *writer == node) else { return };
                self.advance_to(due, Some(Pending::Write(node)));
            }
            _ => {}
        }
        self.record(Move::Apply(action.clone()), action.clone());
    }

    /// Fires a timer now, unless an earlier event has cleared or restarted it.
    fn fire(&mut self, node: NodeId, id: u32, early: bool) {
        if let Some(timer) = self.timer(node, id) {
            self.record(Move::Fire { timer: self.timer_key(timer), early }, Action::Fire(node, id));
        }
    }

    fn timer(&self, node: NodeId, id: u32) -> Option<&PendingTimer> {
        self.timers.iter().find(|timer| (timer.node, timer.id) == (node, id))
    }

    pub fn timer_key(&self, timer: &PendingTimer) -> TimerKey {
        let earlier = self.timers.iter().take_while(|other| *other < timer);
        let rank = earlier.filter(|other| (other.node, other.kind) == (timer.node, timer.kind)).count();
        TimerKey { node: timer.node, name: timer.kind, rank }
    }

    fn message(&self, id: MsgId) -> Option<Message> {
        self.messages.iter().find(|message| message.id == id).copied()
    }

    fn find(&self, key: MessageKey) -> Option<Message> {
        let candidates = || self.messages.iter().filter(|message| !message.is_on_cut_link);
        let is_similar = |message: &&Message| {
            self.matches_loosely && MessageKey { body_hash: key.body_hash, ..message.key } == key
        };
        candidates().find(|message| message.key == key).or_else(|| candidates().find(is_similar)).copied()
    }

    fn record(&mut self, step: Move, action: Action) {
        if self.apply(action) {
            self.moves.push(step);
            self.last_move_time = self.now();
        }
    }

    /// Applies an action now. Returns `false` if the engine rejects it or the run is over.
    fn apply(&mut self, action: Action) -> bool {
        if self.is_over() {
            return false;
        }
        let Ok(event) = self.world.apply(&action) else { return false };
        self.track_effects(&event);
        self.track_links(&action);
        let backlog = self.observe(Some(&action));
        self.trace.push((self.now(), action));
        // A node that has resumed works through its inbox before anything else happens.
        if let Some(next) = backlog {
            self.apply(next);
        }
        true
    }

    fn track_effects(&mut self, event: &Event) {
        for action in inspect::activity(&self.world, event).into_iter().flat_map(|activity| activity.actions)
        {
            match action.kind {
                ActionKind::Emit(emitted) => {
                    self.emitted.push(emitted);
                    self.last_speaker = Some(event.node);
                }
                ActionKind::Reply(_) => self.last_speaker = Some(event.node),
                ActionKind::Persist(_) => self.last_writer = Some(event.node),
                _ => {}
            }
        }
    }

    fn track_links(&mut self, action: &Action) {
        match action {
            Action::Cut(from, to) => self.cut_links.push((*from, *to)),
            Action::Heal(from, to) => self.cut_links.retain(|link| *link != (*from, *to)),
            Action::HealAll | Action::Partition(_) => {
                let links = self.world.stage_view().links;
                let cut = links.iter().filter(|link| link.cut);
                self.cut_links = cut.map(|link| (link.from.node, link.to.node)).collect();
            }
            _ => {}
        }
    }

    /// Catches up with the world after `action`, and checks it. Returns the action that processes the next
    /// input in an inbox, if any is ready.
    fn observe(&mut self, action: Option<&Action>) -> Option<Action> {
        if let Some(Action::Deliver(id) | Action::Drop(id)) = action {
            self.messages.retain(|message| message.id != *id);
        }
        self.collect_new_messages(matches!(action, Some(Action::Duplicate(_))));
        self.timers.clear();
        self.world.collect_timers(&mut self.timers);
        faultline_model::sort(&mut self.timers);
        self.writes.clear();
        let (load, mut backlog) = (self.world.load(), None);
        if load.pending_writes > 0 || load.queued_inputs > 0 {
            for (due, _, action) in self.world.system().enabled() {
                match action {
                    Action::Sync(node) => self.writes.push((due, node)),
                    Action::ProcessNext(_) => backlog = Some(action),
                    _ => {}
                }
            }
        }
        let now = self.now();
        let is_flooded = self.messages.len() > MAX_IN_FLIGHT
            && self.messages.iter().filter(|it| it.due >= now && !it.is_copy).count() > MAX_IN_FLIGHT;
        if matches!(action, Some(Action::Duplicate(_))) {
            // No property can tell how many copies of a message are in flight.
            return backlog;
        }
        self.violation = match self.world.violation(None) {
            Some(properties::NOT_STUCK) => Some(Violation::Liveness),
            Some(property) => Some(Violation::Safety(property)),
            None => is_flooded.then_some(Violation::Flood),
        };
        backlog
    }

    fn collect_new_messages(&mut self, is_duplicate: bool) {
        let (now, known) = (self.now(), self.messages.len());
        for (id, from, to, body) in self.world.in_flight().filter(|(id, ..)| *id > self.last_id) {
            let mut hasher = StableHasher::new();
            body.hash(&mut hasher);
            let key = MessageKey { from, to, kind: body.kind, body_hash: hasher.finish() };
            let is_on_cut_link = !is_duplicate && self.cut_links.contains(&(from, to));
            let latency = match (from == to, is_on_cut_link) {
                (true, _) => Duration::ZERO,
                (false, true) => HALF_LATENCY,
                (false, false) => LATENCY,
            };
            self.messages.push(Message {
                id,
                key,
                due: now + latency,
                is_on_cut_link,
                is_copy: is_duplicate,
            });
            self.sent_count += u32::from(from != to && !is_duplicate);
        }
        faultline_model::sort_by_key(&mut self.messages[known..], |message| message.id);
        self.last_id = self.messages.last().map_or(self.last_id, |message| message.id.max(self.last_id));
    }
}
