//! A durable message queue with at-least-once delivery and a visibility timeout, like Amazon SQS.

use std::collections::{BTreeMap, VecDeque};
use std::hash::{Hash, Hasher};

use faultline_model::{Duration, Time};
use rpds::RedBlackTreeMap;
use serde::Serialize;

use super::caller::{Caller, Finished, Origin, combine};
use super::clients::is_measured;
use super::{Behavior, Durable, Env, Task, settings};
use crate::ghost::{Effect, Gauges, Observation};
use crate::message::{Cause, Context, Timer};

/// The messages that have been accepted but not finished.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Messages {
    /// Each message and the time at which it was accepted, by ID.
    #[serde(skip)]
    by_id: RedBlackTreeMap<u64, (Context, Time)>,
    last_id: u64,
}

impl Hash for Messages {
    /// Leaves out the contents, which every write to a slow disk would otherwise add to the digest.
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.last_id, self.by_id.size() as u64).hash(hasher);
    }
}

#[derive(Clone, Debug, Default, Hash, Serialize)]
pub(super) struct Queue {
    messages: Messages,
    /// The messages that wait for a worker.
    ready: VecDeque<u64>,
    /// The number of failed deliveries of each message that has had any.
    failures: BTreeMap<u64, u32>,
    delivering: u32,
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
            && let Some(id) = self.ready.pop_front()
        {
            let (context, due) = (self.messages.by_id[&id].0, env.now + settings.redeliver_after.0);
            let draw = combine(context.draw, self.failures.get(&id).map_or(0, |&count| count.into()));
            self.delivering += 1;
            let queued_write = context.is_write.then_some(context.path);
            caller.start(
                Origin::Message(id, due),
                Context { draw, queued_write, is_delivery: true, ..context },
                Some(due),
                env,
            );
        }
    }

    fn remove(&mut self, id: u64, env: &mut Env<'_, '_>) {
        self.messages.by_id.remove_mut(&id);
        self.failures.remove(&id);
        env.cx.persist(Durable::Queue(self.messages.clone()));
    }
}

impl Behavior for Queue {
    fn serve(&mut self, task: Task, caller: &mut Caller, env: &mut Env<'_, '_>) -> bool {
        if settings!(env, Queue).limit.is_some_and(|limit| self.messages.by_id.size() >= limit.0 as usize) {
            env.reject(task.reply_to(), Cause::QueueFull);
            return false;
        }
        self.messages.last_id += 1;
        self.messages.by_id.insert_mut(self.messages.last_id, (task.request.context, env.now));
        self.ready.push_back(self.messages.last_id);
        env.cx.persist(Durable::Queue(self.messages.clone()));
        if task.request.context.is_write {
            env.observe_applied(&task.request.context);
        }
        env.reply(task.reply_to(), Ok(None));
        self.deliver(caller, env);
        false
    }

    fn on_finished(&mut self, finished: Finished, caller: &mut Caller, env: &mut Env<'_, '_>) {
        let Origin::Message(id, due) = finished.origin else { return };
        self.delivering -= 1;
        if finished.outcome.is_ok() {
            if is_measured(&finished.context, env) {
                env.observe(Observation::Consumed(env.now.since(self.messages.by_id[&id].1)));
            }
            self.remove(id, env);
        } else {
            let failures = self.failures.entry(id).or_default();
            *failures += 1;
            if settings!(env, Queue).max_deliveries.is_some_and(|limit| *failures >= limit.0) {
                env.observe(Observation::Discarded(Effect::queued(&finished.context)));
                self.remove(id, env);
            } else {
                env.after(due.since(env.now), Timer::Redeliver, id);
            }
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
        gauges.queued = self.messages.by_id.size() as u32 - self.delivering;
        gauges.held += gauges.queued;
    }
}
