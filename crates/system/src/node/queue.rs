//! A durable message queue with at-least-once delivery and a visibility timeout, like Amazon SQS.
//!
//! A delivery that is refused before it reaches a consumer, as by a circuit breaker, says nothing about the message. It
//! doesn't count, and delivery pauses instead. Request types pause separately, since they can have different consumers.

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};

use faultline_model::{Duration, SortedMap, Time};
use serde::Serialize;

use super::caller::{Caller, Finished, Origin, combine};
use super::clients::is_measured;
use super::{Behavior, Durable, Env, Task, settings};
use crate::ghost::{Effect, Gauges, Observation};
use crate::message::{Answer, Cause, Context, Timer};
use crate::treap::TreapMap;

/// The first and the longest pause after a refusal. It doubles until a delivery reaches the consumer.
const MIN_PAUSE: Duration = Duration::millis(1);
const MAX_PAUSE: Duration = Duration::millis(500);

/// The messages that have been accepted but not finished.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Messages {
    /// Each message and the time at which it was accepted, by ID.
    #[serde(skip)]
    by_id: TreapMap<u64, (Context, Time)>,
    last_id: u64,
}

impl Hash for Messages {
    /// Leaves out the contents, which every write to a slow disk would otherwise add to the digest.
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.last_id, self.by_id.len() as u64).hash(hasher);
    }
}

/// A pause in the delivery of one request type.
#[derive(Clone, Debug, Default, Hash)]
struct Pause {
    /// The messages that wait for it to end, as the time since which they have and their ID.
    held: VecDeque<(Time, u64)>,
    end: Time,
    length: Duration,
}

#[derive(Clone, Debug, Default, Hash, Serialize)]
pub(super) struct Queue {
    messages: Messages,
    /// The messages that wait for a worker.
    ready: VecDeque<u64>,
    /// The number of failed deliveries of each message that has had any.
    failures: TreapMap<u64, u32>,
    delivering: u32,
    /// The latest pause of each request type that has had one.
    #[serde(skip)]
    pauses: SortedMap<u16, Pause>,
}

impl Queue {
    pub fn boot(disk: Option<Durable>, env: &mut Env<'_, '_>) -> Queue {
        let Some(Durable::Queue(messages)) = disk else { return Queue::default() };
        env.after(Duration::ZERO, Timer::Tick, 0);
        Queue { ready: messages.by_id.keys().copied().collect(), messages, ..Queue::default() }
    }

    pub fn oldest(&self) -> Option<Time> {
        self.messages.by_id.first().map(|(_, (_, accepted))| *accepted)
    }

    fn deliver(&mut self, caller: &mut Caller, env: &mut Env<'_, '_>) {
        let settings = settings!(env, Queue);
        while self.delivering < settings.workers.0
            && let Some(id) = self.take_next(caller, env)
        {
            let (context, due) = (self.messages.by_id[&id].0, env.now + settings.redeliver_after.0);
            let draw = combine(context.draw, self.failures.get(&id).map_or(0, |&count| count.into()));
            self.delivering += 1;
            if self.is_dead(id, env) && has_dead_letter_queue(env) {
                let context = Context { draw, queued_write: None, is_delivery: false, ..context };
                caller.start(Origin::DeadLetter(id, due), context, Some(due), env);
            } else {
                let queued_write = context.is_write.then_some(context.path);
                let context = Context { draw, queued_write, is_delivery: true, ..context };
                caller.start(Origin::Message(id, due), context, Some(due), env);
            }
        }
        if let Some(end) = self.first_held().filter_map(|(_, id)| self.paused_until(id, caller, env)).min() {
            env.agenda.clear(Timer::Tick);
            env.agenda.insert(Timer::Tick, end, 0);
        }
    }

    /// Returns the next message to deliver, and holds back those before it whose delivery is paused.
    fn take_next(&mut self, caller: &Caller, env: &Env<'_, '_>) -> Option<u64> {
        let resumed = self.first_held().filter(|&(_, id)| self.paused_until(id, caller, env).is_none()).min();
        if let Some((_, id)) = resumed {
            self.pause_of(id).held.pop_front();
            return Some(id);
        }
        while let Some(id) = self.ready.pop_front() {
            if self.is_dead(id, env) || self.paused_until(id, caller, env).is_none() {
                return Some(id);
            }
            self.pause_of(id).held.push_back((env.now, id));
        }
        None
    }

    /// Returns the first entry of each pause's `held`.
    fn first_held(&self) -> impl Iterator<Item = (Time, u64)> {
        self.pauses.values().filter_map(|pause| pause.held.front().copied())
    }

    fn pause_of(&mut self, id: u64) -> &mut Pause {
        self.pauses.entry(self.messages.by_id[&id].0.kind).or_default()
    }

    /// Returns the time at which a message can be delivered, unless it can be now.
    fn paused_until(&self, id: u64, caller: &Caller, env: &Env<'_, '_>) -> Option<Time> {
        let context = self.messages.by_id[&id].0;
        let next_probe = caller.blocked_until(Origin::Message(id, env.now), context, env);
        self.pauses.get(&context.kind).map(|pause| pause.end).max(next_probe).filter(|&end| end > env.now)
    }

    /// Takes back a message whose delivery was refused, and pauses its request type.
    fn hold(&mut self, id: u64, env: &Env<'_, '_>) {
        // Every try repeats the calls to the other consumers, so quick ones would flood them.
        let (now, shortest) = (env.now, if has_one_consumer(env) { MIN_PAUSE } else { MAX_PAUSE });
        let pause = self.pause_of(id);
        pause.held.push_back((now, id));
        if pause.end <= now {
            pause.length = pause.length.times(2).clamp(shortest, MAX_PAUSE);
            pause.end = now + pause.length;
        }
    }

    /// Returns `true` if a message has had all the deliveries that it's allowed.
    fn is_dead(&self, id: u64, env: &Env<'_, '_>) -> bool {
        let limit = settings!(env, Queue).max_deliveries;
        limit.zip(self.failures.get(&id)).is_some_and(|(limit, &failures)| failures >= limit.0)
    }

    /// Handles the end of a message's delivery to the consumers. `due` is the time for its redelivery.
    fn end_delivery(&mut self, id: u64, due: Time, finished: &Finished, env: &mut Env<'_, '_>) {
        if finished.outcome.is_err_and(|failure| failure.is_refusal) {
            return self.hold(id, env);
        }
        if let Some(pause) = self.pauses.get_mut(&finished.context.kind).filter(|_| has_one_consumer(env)) {
            (pause.end, pause.length) = (env.now, Duration::ZERO);
        }
        if finished.outcome.is_ok() {
            if is_measured(&finished.context, env) {
                env.observe(Observation::Consumed(env.now.since(self.messages.by_id[&id].1)));
            }
        } else {
            self.failures.insert(id, self.failures.get(&id).map_or(1, |count| count + 1));
            if !self.is_dead(id, env) {
                return redeliver(id, due, env);
            }
            env.observe(Observation::DeadLetter);
            if has_dead_letter_queue(env) {
                return self.ready.push_front(id);
            }
        }
        if let Some(write) = Effect::queued(&finished.context)
            && finished.outcome.and_then(Answer::require_writes).is_err()
        {
            env.observe(Observation::Discarded(write));
        }
        self.remove(id, env);
    }

    /// Returns the number of messages that it has. A dead-letter queue without consumers only counts its own.
    fn size(&self, env: &Env<'_, '_>) -> u32 {
        if env.component.calls.is_empty() {
            self.messages.last_id as u32
        } else {
            self.messages.by_id.len() as u32
        }
    }

    fn remove(&mut self, id: u64, env: &mut Env<'_, '_>) {
        self.messages.by_id.remove(&id);
        self.failures.remove(&id);
        env.cx.persist(Durable::Queue(self.messages.clone()));
    }
}

fn redeliver(id: u64, due: Time, env: &mut Env<'_, '_>) {
    env.agenda.insert(Timer::Redeliver, due.max(env.now), id);
}

fn has_one_consumer(env: &Env<'_, '_>) -> bool {
    env.only_forwards() && env.component.calls.iter().all(|call| call.policy.fan_out.0 == 1)
}

fn has_dead_letter_queue(env: &Env<'_, '_>) -> bool {
    env.component.calls.iter().any(|call| call.is_dead_letter)
}

impl Behavior for Queue {
    fn serve(&mut self, task: Task, caller: &mut Caller, env: &mut Env<'_, '_>) -> bool {
        if settings!(env, Queue).limit.is_some_and(|limit| self.size(env) >= limit.0) {
            env.reject(task.reply_to(), Cause::QueueFull);
            return false;
        }
        self.messages.last_id += 1;
        if !env.component.calls.is_empty() {
            self.messages.by_id.insert(self.messages.last_id, (task.request.context, env.now));
            self.ready.push_back(self.messages.last_id);
        }
        env.cx.persist(Durable::Queue(self.messages.clone()));
        if task.request.context.is_write {
            env.observe_applied(&task.request.context);
        }
        env.reply(task.reply_to(), Ok(Answer::default()));
        self.deliver(caller, env);
        false
    }

    fn on_finished(&mut self, finished: Finished, caller: &mut Caller, env: &mut Env<'_, '_>) {
        self.delivering -= 1;
        match finished.origin {
            Origin::Message(id, due) => self.end_delivery(id, due, &finished, env),
            Origin::DeadLetter(id, _) if finished.outcome.is_ok() => self.remove(id, env),
            Origin::DeadLetter(id, due) => redeliver(id, due, env),
            _ => unreachable!("a queue makes calls only for its messages"),
        }
        self.deliver(caller, env);
    }

    fn on_timer(&mut self, timer: Timer, id: u64, caller: &mut Caller, env: &mut Env<'_, '_>) {
        if timer == Timer::Redeliver {
            self.ready.push_back(id);
        }
        self.deliver(caller, env);
    }

    fn measure(&self, gauges: &mut Gauges, env: &Env<'_, '_>) {
        (gauges.workers, gauges.busy_workers) = (settings!(env, Queue).workers.0, self.delivering);
        gauges.queued = self.size(env) - self.delivering;
        gauges.held += self.messages.by_id.len() as u32 - self.delivering;
    }
}
