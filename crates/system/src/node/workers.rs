//! A machine's queue, threads and cores (Kleinrock, *Queueing Systems*, 1975).
//!
//! The engine's inbox serves one input at a time for a known duration, but a worker that blocks on a call is busy for an
//! unknown time.

use std::collections::VecDeque;

use faultline_model::{Duration, NodeId, Purpose, SortedMap, Time};
use serde::Serialize;

use super::{Env, Task};
use crate::file::{Order, Overflow, Server};
use crate::ghost::{Counter, Gauges, Observation, Span, SpanKind};
use crate::message::{self, Cause, Check, Msg, Request, Timer};
use crate::treap::TreapMap;

const WORK: Purpose = Purpose::new("service time");

#[derive(Clone, Debug, Default, Hash, Serialize)]
pub(super) struct Workers {
    /// The requests that wait for a worker, by deadline (if that's the discipline) and then by arrival.
    pub queue: TreapMap<(Time, u64), Task>,
    /// The requests whose service time or I/O isn't over, with the times at which they left the queue.
    active: TreapMap<u64, (Task, Time)>,
    /// The active requests that wait for a core.
    runnable: VecDeque<u64>,
    /// A request that the role has yet to serve. The node takes it before the current event ends.
    ready: Option<Task>,
    busy_workers: u32,
    busy_cores: u32,
    /// The core time used since an autoscaler last asked.
    core_time: Duration,
    last_id: u64,
}

impl Workers {
    pub fn queue_len(&self) -> u32 {
        self.queue.len() as u32
    }

    pub fn in_service(&self) -> impl Iterator<Item = &Task> {
        self.active.iter().filter(|(id, _)| !self.runnable.contains(id)).map(|(_, (task, _))| task)
    }

    pub fn take_core_time(&mut self) -> Duration {
        std::mem::take(&mut self.core_time)
    }

    pub fn admit(&mut self, task: Task, server: &Server, env: &mut Env<'_, '_>) {
        self.last_id += 1;
        if self.queue.is_empty() && self.busy_workers < server.workers {
            return self.begin(self.last_id, task, server, env);
        }
        let (backlog, len) = (&server.queue, self.queue_len());
        if for_type(&backlog.shed, &task.request, env).is_some_and(|limit| len >= limit.0) {
            return env.reject(task.reply_to(), Cause::Shed);
        }
        if backlog.limit.is_some_and(|limit| len >= limit.0) {
            return match backlog.overflow {
                Overflow::Reject => env.reject(task.reply_to(), Cause::QueueFull),
                Overflow::Drop => {
                    env.cx.because(message::DROP);
                    env.record(|history, _| history.dropped += 1);
                    env.count(Counter::Rejected);
                }
            };
        }
        let deadline = task.request.deadline.unwrap_or(Time(u64::MAX));
        let priority = if backlog.order == Order::Deadline { deadline } else { Time::ZERO };
        self.queue.insert((priority, self.last_id), task);
        env.cx.because(message::ENQUEUE);
    }

    /// Gives a request a worker, unless it's too late for that.
    fn begin(&mut self, id: u64, task: Task, server: &Server, env: &mut Env<'_, '_>) {
        if server.queue.drop_late && task.request.deadline.is_some_and(|deadline| deadline <= env.now) {
            env.cx.because(message::DROP_EXPIRED);
            return env.count(Counter::Rejected);
        }
        if server.queue.max_wait.is_some_and(|limit| env.now.since(task.arrived) > limit.0) {
            return env.reject(task.reply_to(), Cause::Shed);
        }
        if task.request.is_tied {
            env.cx.send(task.from, Msg::Started(task.request.id));
        }
        self.busy_workers += 1;
        env.record(|history, now| history.start_shift(id, now));
        self.active.insert(id, (task, env.now));
        self.runnable.push_back(id);
        env.cx.because(message::WORK);
    }

    /// Runs a request on a core. Contention and coherence inflate its time (Gunther, *Guerrilla Capacity Planning*,
    /// 2007, ch. 4).
    fn compute(&mut self, id: u64, server: &Server, env: &mut Env<'_, '_>) {
        let request = &self.active[&id].0.request;
        let time = for_type(&server.times, request, env).map_or(server.time, |time| time.0);
        let base = if request.context.check.takes_time() {
            time.sample(&mut env.rng(WORK, request))
        } else {
            Duration::ZERO
        };
        let inflated = base + Duration(base.times(server.overhead).0 / 1_000_000);
        let slowdown_percent: u64 = env.cx.slowdown_percent().into();
        let work = Duration(inflated.times(slowdown_percent).0 / 100);
        self.core_time = self.core_time + work;
        self.busy_cores += 1;
        env.record(|history, now| {
            history.slowdown_percent = slowdown_percent;
            history
                .shifts
                .iter_mut()
                .filter(|it| it.id == id)
                .for_each(|it| it.on_core = Some((now, now + work)));
        });
        if work == Duration::ZERO {
            self.on_timer(Timer::Work, id, env);
        } else {
            env.after(work, Timer::Work, id);
        }
    }

    pub fn on_timer(&mut self, timer: Timer, id: u64, env: &mut Env<'_, '_>) {
        if timer == Timer::Work {
            self.busy_cores -= 1;
            let io_wait = env.component.server.as_ref().map_or(Duration::ZERO, |server| server.io_wait);
            if io_wait > Duration::ZERO && self.active[&id].0.request.context.check.takes_time() {
                env.after(io_wait, Timer::Io, id);
                return env.cx.because(message::WAIT_FOR_IO);
            }
        }
        let Some((task, began)) = self.active.remove(&id) else { return };
        let context = task.request.context;
        if context.is_traced {
            let kind = SpanKind::Work { queued: began.since(task.arrived) };
            let span =
                Span { node: env.cx.me(), depth: context.depth, start: task.arrived, end: env.now, kind };
            env.observe(Observation::Span(context.request, span));
        }
        self.ready = Some(task);
    }

    /// Fills free cores and workers, and returns a request whose service time is over, if there is one. It keeps its
    /// worker until [`Workers::release`].
    pub fn take_ready(&mut self, env: &mut Env<'_, '_>) -> Option<Task> {
        let server = env.component.server.as_ref()?;
        while self.ready.is_none() {
            if self.busy_cores < server.cores
                && let Some(id) = self.runnable.pop_front()
            {
                self.compute(id, server, env);
            } else if self.busy_workers < server.workers {
                let is_lifo = server.queue.order == Order::Newest;
                let ((_, id), task) = if is_lifo { self.queue.pop_last() } else { self.queue.pop_first() }?;
                self.begin(id, task, server, env);
            } else {
                break;
            }
        }
        self.ready.take()
    }

    pub fn release(&mut self) {
        self.busy_workers -= 1;
    }

    pub fn cancel(&mut self, from: NodeId, id: u64) {
        // A cancellation follows its request closely, so search from the back.
        let queued = self.queue.iter().rfind(|(_, task)| (task.from, task.request.id) == (from, id));
        if let Some((&key, _)) = queued {
            self.queue.remove(&key);
        }
    }

    pub fn reject_queue(&mut self, env: &mut Env<'_, '_>) {
        std::mem::take(&mut self.queue).values().for_each(|task| env.reject(task.reply_to(), Cause::Error));
    }

    pub fn gauges(&self, env: &Env<'_, '_>) -> Gauges {
        let (cores, workers) = env.component.server.as_ref().map_or((0, 0), |it| (it.cores, it.workers));
        Gauges {
            cores,
            busy_cores: self.busy_cores,
            workers,
            busy_workers: self.busy_workers,
            queued: self.queue_len() + self.runnable.len() as u32,
            held: self.queue_len() + self.active.len() as u32,
            ..Gauges::default()
        }
    }
}

/// Returns the setting for a request's type. A health check has no type.
fn for_type<T: Copy>(settings: &SortedMap<String, T>, request: &Request, env: &Env<'_, '_>) -> Option<T> {
    let name = &env.system.types[usize::from(request.context.kind)];
    settings.get(name).copied().filter(|_| request.context.check == Check::None)
}
