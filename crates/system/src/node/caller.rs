//! A node's outgoing calls: their order, connections, timeouts, retries and hedging (*Site Reliability
//! Engineering*, 2016, ch. 21 and 22; Dean and Barroso, *The Tail at Scale*, CACM 2013).

mod cache_aside;
mod job;

use std::collections::VecDeque;
use std::hash::Hasher;

use faultline_model::{Duration, NodeId, OpId, Purpose, StableHasher, Time, push_bounded};
use serde::Serialize;

use self::job::Job;
use super::history::{CallRecord, History, MAX_ENTRIES};
use super::route::{Route, backoff};
use super::{Env, ReplyTo};
use crate::file::{HealthCheckKind, PoolScope};
use crate::ghost::{AttemptEvent, Counter, Gauges, MAX_HELD, Observation, Span, SpanKind};
use crate::message::{self, Cause, Check, Context, Failure, Msg, Outcome, Request, Timer};
use crate::system::Kind;
use crate::treap::TreapMap;

const CHECK: Purpose = Purpose::new("health check");

/// The party that is waiting for a job.
#[derive(Clone, Copy, Debug, Hash, Serialize)]
pub(super) enum Origin {
    /// Another node.
    Remote { to: ReplyTo, holds_worker: bool },
    /// An open-loop arrival, or a request made by hand.
    Arrival(Option<OpId>),
    /// A closed-loop user.
    User(u32),
    /// A queue's message, and the time at which it's due for redelivery.
    Message(u64, Time),
    /// The same for a message on its way to a dead-letter queue.
    DeadLetter(u64, Time),
}

/// A job whose calls have all ended.
#[derive(Clone, Copy, Debug, Hash, Serialize)]
pub(super) struct Finished {
    pub origin: Origin,
    pub context: Context,
    pub outcome: Outcome,
}

/// One try at a call.
#[derive(Clone, Copy, Debug, Hash, Serialize)]
struct Attempt {
    job: u64,
    call: u16,
    /// Its position within a fan-out.
    part: u16,
    retries: u32,
    context: Context,
    /// The job's deadline.
    deadline: Option<Time>,
    /// The backoff delay that preceded it.
    backoff: Duration,
    /// The instance that the previous attempt or the twin went to.
    avoid: Option<u16>,
    /// The instance that it went to, or `None` while it waits for a connection.
    backend: Option<u16>,
    /// The index of its connection pool.
    pool: u16,
    /// Whether that pool belongs to the instance with the same index.
    is_pinned: bool,
    /// The time at which it stops waiting for a connection, if that's before `timeout_at`.
    pool_timeout_at: Option<Time>,
    /// The other attempt of a hedged pair.
    twin: Option<u64>,
    started: Time,
    timeout_at: Option<Time>,
    hedge_at: Option<Time>,
}

impl Attempt {
    /// Returns an unsent attempt at the same call, with its own random draws.
    fn again(&self, salt: u64) -> Attempt {
        let context = Context { draw: combine(self.context.draw, salt), ..self.context };
        let avoid = self.backend.or(self.is_pinned.then_some(self.pool));
        Attempt { context, avoid, backend: None, pool_timeout_at: None, twin: None, hedge_at: None, ..*self }
    }
}

/// Derives a child's `path` or `draw` from its parent's.
pub(super) fn combine(parent: u64, salt: u64) -> u64 {
    let mut hasher = StableHasher::resume(parent);
    hasher.write_word(salt);
    hasher.finish()
}

#[derive(Clone, Debug, Hash, Serialize)]
pub(super) struct Caller {
    /// The state of each of the component's calls.
    pub routes: Vec<Route>,
    jobs: TreapMap<u64, Job>,
    attempts: TreapMap<u64, Attempt>,
    backing_off: TreapMap<u64, Attempt>,
    /// The jobs that wait for another's `on-miss` call, by that call's index and the key.
    #[serde(skip)]
    followers: TreapMap<(u16, u32), Vec<u64>>,
    follower_count: u32,
    /// The jobs that ended during the current event.
    finished: VecDeque<Finished>,
    last_id: u64,
}

impl Caller {
    pub fn boot(env: &mut Env<'_, '_>) -> Caller {
        let is_monitor = env.component.monitor == Some(env.cx.me());
        let calls = if is_monitor { &[][..] } else { &env.component.calls };
        for (call, index) in calls.iter().zip(0..) {
            if let Some(interval) = call.policy.health_check {
                env.after(interval.0, Timer::HealthCheck, index);
            }
        }
        Caller {
            routes: calls.iter().map(|call| Route::new(env.system.component(call.target))).collect(),
            jobs: TreapMap::default(),
            attempts: TreapMap::default(),
            backing_off: TreapMap::default(),
            followers: TreapMap::default(),
            follower_count: 0,
            finished: VecDeque::new(),
            // A reply to an earlier incarnation must not match a new attempt.
            last_id: u64::from(env.cx.incarnation()) << 40,
        }
    }

    fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    pub fn take_finished(&mut self) -> Option<Finished> {
        self.finished.pop_front()
    }

    /// Makes the first attempt at one part of the job's next call.
    fn begin(&mut self, id: u64, job: &Job, part: u16, env: &mut Env<'_, '_>) -> Result<(), Cause> {
        let call = &env.component.calls[usize::from(job.next_call)];
        if job.deadline.is_some_and(|deadline| deadline <= env.now) {
            return Err(Cause::Timeout);
        }
        // The run is over its limit, but a driver can only stop it between events.
        if self.attempts.len() as u64 > MAX_HELD {
            return Err(Cause::Throttled);
        }
        let admission = self.routes[usize::from(job.next_call)].admit(&call.policy, env);
        record(job.next_call, env, |history, now| match admission {
            Err(Cause::BreakerOpen) => push_bounded(&mut history.blocked, now, MAX_ENTRIES),
            Ok(()) if part == 0 && call.policy.fan_out.0 > 1 => history.calls.clear(),
            _ => {}
        });
        admission?;
        let salt = call.salt.wrapping_add(part.into());
        let context = Context {
            is_write: job.writes(call),
            // A dead letter keeps its idempotency key.
            path: if call.is_dead_letter { job.context.path } else { combine(job.context.path, salt) },
            draw: combine(job.context.draw, salt),
            is_delivery: job.context.is_delivery && env.only_forwards(),
            depth: job.context.depth + 1,
            ..job.context
        };
        let attempt = Attempt {
            job: id,
            call: job.next_call,
            part,
            retries: 0,
            context,
            deadline: job.deadline,
            backoff: Duration::ZERO,
            avoid: None,
            backend: None,
            pool: 0,
            is_pinned: false,
            pool_timeout_at: None,
            twin: None,
            started: env.now,
            timeout_at: None,
            hedge_at: call.policy.hedge_after.map(|delay| env.now + delay.0),
        };
        self.launch(attempt, env);
        env.cx.because(message::CALL);
        Ok(())
    }

    /// Starts an attempt's timers, and sends it once it has a connection. Returns its ID.
    fn launch(&mut self, mut attempt: Attempt, env: &mut Env<'_, '_>) -> u64 {
        let call = &env.component.calls[usize::from(attempt.call)];
        let (id, policy) = (self.next_id(), &call.policy);
        let is_repeat = attempt.retries > 0 || attempt.twin.is_some();
        let event = if is_repeat { AttemptEvent::Retry } else { AttemptEvent::First };
        env.observe(Observation::Attempt(attempt.call, event));
        let timeout = policy.timeout.map(|timeout| env.now + timeout.0);
        (attempt.started, attempt.timeout_at) = (env.now, timeout.into_iter().chain(attempt.deadline).min());
        for (timer, due) in [(Timer::Timeout, attempt.timeout_at), (Timer::Hedge, attempt.hedge_at)] {
            due.into_iter().for_each(|due| env.agenda.insert(timer, due, id));
        }
        let route = &mut self.routes[usize::from(attempt.call)];
        route.open += 1;
        (attempt.pool, attempt.is_pinned) = match policy.pool_per {
            PoolScope::Call => (0, false),
            PoolScope::Shard => (route.shard(attempt.context.key, attempt.part) as u16, false),
            PoolScope::Instance => {
                (route.choose(call, &attempt.context, attempt.part, attempt.avoid, env), true)
            }
        };
        if route.has_free_connection(attempt.pool, policy) {
            connect(route, id, &mut attempt, env);
        } else {
            route.waiting.insert((attempt.pool, id));
            let wait = policy
                .pool_timeout
                .filter(|wait| attempt.timeout_at.is_none_or(|end| env.now + wait.0 < end));
            attempt.pool_timeout_at = wait.map(|wait| env.after(wait.0, Timer::Timeout, id));
        }
        self.attempts.insert(id, attempt);
        id
    }

    /// Stops waiting for an attempt, and passes its connection on. Returns `None` if it was already closed.
    fn close(&mut self, id: u64, result: Option<Outcome>, env: &mut Env<'_, '_>) -> Option<Attempt> {
        let attempt = self.attempts.remove(&id)?;
        record(attempt.call, env, |history, now| history.end_call(id, result.map(|it| it.is_ok()), now));
        env.agenda.remove(Timer::Timeout, attempt.timeout_at, id);
        env.agenda.remove(Timer::Hedge, attempt.hedge_at, id);
        let (call, route) =
            (&env.component.calls[usize::from(attempt.call)], &mut self.routes[usize::from(attempt.call)]);
        match attempt.backend {
            Some(backend) => {
                route.backends[usize::from(backend)].outstanding -= 1;
                route.connections[usize::from(attempt.pool)] -= 1;
            }
            None => {
                route.waiting.remove(&(attempt.pool, id));
                env.agenda.remove(Timer::Timeout, attempt.pool_timeout_at, id);
            }
        }
        route.open -= 1;
        while route.has_free_connection(attempt.pool, &call.policy)
            && let Some(&(pool, next)) = route.waiting.first_from(&(attempt.pool, 0))
            && pool == attempt.pool
        {
            route.waiting.remove(&(pool, next));
            connect(route, next, self.attempts.get_mut(&next).expect("a waiting attempt is open"), env);
        }
        if attempt.context.is_traced {
            let kind = SpanKind::Call {
                target: call.target,
                instance: attempt.backend,
                retries: attempt.retries,
                result: result.map(|outcome| outcome.map(drop)),
            };
            let span = Span {
                node: env.cx.me(),
                depth: attempt.context.depth,
                start: attempt.started,
                end: env.now,
                kind,
            };
            env.observe(Observation::Span(attempt.context.request, span));
        }
        Some(attempt)
    }

    fn on_outcome(&mut self, id: u64, outcome: Outcome, env: &mut Env<'_, '_>) {
        let Some(attempt) = self.close(id, Some(outcome), env) else {
            return env.cx.because(message::IGNORE);
        };
        if env.is_intermediary()
            && let Some(job) = self.jobs.get_mut(&attempt.job)
        {
            job.record_attempt(attempt.call, attempt.part, outcome);
        }
        if outcome.is_err() && attempt.twin.is_some_and(|twin| self.attempts.contains_key(&twin)) {
            return;
        }
        let policy = &env.component.calls[usize::from(attempt.call)].policy;
        let route = &mut self.routes[usize::from(attempt.call)];
        route.record(policy, id, self.last_id, outcome.is_ok(), env.now);
        record(attempt.call, env, |history, now| history.blocking.update(route.is_breaker_open(policy), now));
        if outcome.is_ok() {
            attempt.twin.and_then(|twin| self.close(twin, None, env));
        } else if self.retry(&attempt, env) {
            return;
        }
        self.end_call(attempt.job, attempt.call, attempt.backend, outcome, env);
    }

    /// Retries a failed attempt, possibly after a backoff. Returns `false` if that isn't allowed.
    fn retry(&mut self, failed: &Attempt, env: &mut Env<'_, '_>) -> bool {
        env.observe(Observation::Attempt(failed.call, AttemptEvent::Failure));
        let policy = &env.component.calls[usize::from(failed.call)].policy;
        let route = &mut self.routes[usize::from(failed.call)];
        if failed.retries >= policy.retries.0 {
            return false;
        }
        let delay = backoff(policy, failed.retries + 1, failed.backoff, env);
        if failed.deadline.is_some_and(|deadline| deadline <= env.now + delay) || !route.spend_retry(policy) {
            return false;
        }
        env.count(Counter::Retries);
        env.record(|history, _| history.update_visit(failed.context.request, |visit| visit.tries += 1));
        let retry = Attempt { retries: failed.retries + 1, backoff: delay, ..failed.again(1) };
        if delay == Duration::ZERO {
            self.launch(retry, env);
            env.cx.because(message::RETRY);
        } else {
            let id = self.next_id();
            self.backing_off.insert(id, retry);
            env.after(delay, Timer::Retry, id);
            env.cx.because(message::BACK_OFF);
        }
        true
    }

    pub fn on_timer(&mut self, timer: Timer, id: u64, env: &mut Env<'_, '_>) {
        match (timer, self.attempts.get(&id).copied()) {
            (Timer::Timeout, Some(attempt)) => {
                let component = env.component.calls[usize::from(attempt.call)].target;
                let failure = match attempt.backend {
                    Some(_) => Failure::new(component, Cause::Timeout),
                    None => Failure::refusal(component, Cause::PoolExhausted),
                };
                self.on_outcome(id, Err(failure), env);
            }
            (Timer::Hedge, Some(attempt)) => {
                let index = usize::from(attempt.call);
                if !self.routes[index].spend_retry(&env.component.calls[index].policy) {
                    return env.cx.because(message::SKIP_HEDGE);
                }
                let twin = self.launch(Attempt { twin: Some(id), ..attempt.again(2) }, env);
                self.attempts.insert(id, Attempt { twin: Some(twin), ..attempt });
                env.count(Counter::Hedges);
                env.cx.because(message::HEDGE);
            }
            (Timer::Retry, _) => {
                let Some(retry) = self.backing_off.remove(&id) else { return };
                let call = &env.component.calls[usize::from(retry.call)];
                if self.routes[usize::from(retry.call)].is_breaker_open(&call.policy) {
                    env.headline = Some(message::BREAKER_OPEN);
                    let failure = Failure::refusal(call.target, Cause::BreakerOpen);
                    self.end_call(retry.job, retry.call, None, Err(failure), env);
                } else {
                    self.launch(retry, env);
                    env.cx.because(message::RETRY);
                }
            }
            (Timer::HealthCheck, _) => self.check_health(id as u16, env),
            _ => {}
        }
    }

    /// Sends a health check to each instance. One that is a request must succeed before the next is due.
    fn check_health(&mut self, index: u16, env: &mut Env<'_, '_>) {
        let call = &env.component.calls[usize::from(index)];
        let deadline =
            call.policy.health_check.map(|every| env.after(every.0, Timer::HealthCheck, index.into()));
        let round = match call.policy.health_check_kind {
            HealthCheckKind::Ping => None,
            HealthCheckKind::Worker => Some((self.next_id(), Check::Worker)),
            HealthCheckKind::Deep => Some((self.next_id(), Check::Deep)),
        };
        let (route, nodes) =
            (&mut self.routes[usize::from(index)], env.system.component(call.target).instances());
        route.last_check = round.map(|(id, _)| id);
        for (backend, node) in route.backends.iter_mut().zip(nodes).take(route.active.into()) {
            backend.unanswered_checks = backend.unanswered_checks.saturating_add(1);
            let msg = round.map_or(Msg::Ping, |(id, check)| {
                let draw = env.cx.rng(CHECK, combine(id, node.0.into())).next_u64();
                let context =
                    Context { started: env.now, key: (draw >> 48) as u32, draw, check, ..Context::default() };
                Msg::Request(Request { id, context, deadline, ..Request::default() })
            });
            env.cx.send(node, msg);
        }
    }

    pub fn on_message(&mut self, from: NodeId, msg: Msg, env: &mut Env<'_, '_>) {
        match msg {
            Msg::Reply { id, outcome, .. } => {
                if let Some(index) = self.routes.iter().position(|route| route.last_check == Some(id)) {
                    let instance =
                        from.0 - env.system.component(env.component.calls[index].target).nodes.start;
                    if outcome.is_ok() {
                        self.routes[index].backends[usize::from(instance)].unanswered_checks = 0;
                    }
                    return env.cx.because(message::MONITOR);
                }
                if env.component.calls.first().map(|call| call.target)
                    == Some(env.system.machines[from.index()].component)
                {
                    let is_awaited = self.attempts.contains_key(&id);
                    env.record(|history, now| history.receive_reply(id, outcome.is_ok(), is_awaited, now));
                }
                self.on_outcome(id, outcome, env);
            }
            Msg::Version(id, version) => match self.attempts.get(&id) {
                Some(attempt) => send(id, attempt, from, Some(version), env),
                None => env.cx.because(message::IGNORE),
            },
            Msg::Started(id) => self.on_started(id, env),
            _ => self.update_routes(from, &msg, env),
        }
    }

    /// Cancels the twin of an attempt that has started. If both have, only the first report has any effect.
    fn on_started(&mut self, id: u64, env: &mut Env<'_, '_>) {
        let Some(attempt) = self.attempts.get(&id).copied() else { return env.cx.because(message::IGNORE) };
        env.agenda.remove(Timer::Hedge, attempt.hedge_at, id);
        if let Some(twin) = attempt.twin
            && let Some(Attempt { backend: Some(backend), .. }) = self.close(twin, None, env)
        {
            let target = env.system.component(env.component.calls[usize::from(attempt.call)].target);
            env.cx.send(target.node(backend), Msg::Cancel(twin));
        }
    }

    /// Applies news from one of a target's nodes to every call to that target.
    fn update_routes(&mut self, from: NodeId, msg: &Msg, env: &Env<'_, '_>) {
        let sender = env.system.machines[from.index()].component;
        let instance = from.0 - env.system.component(sender).nodes.start;
        let routes = self.routes.iter_mut().zip(&env.component.calls);
        for (route, _) in routes.filter(|(_, call)| call.target == sender) {
            match *msg {
                Msg::Pong if route.last_check.is_none() => {
                    route.backends[usize::from(instance)].unanswered_checks = 0
                }
                Msg::RouteHere if usize::from(instance) < route.backends.len() => {
                    route.last_choice = instance
                }
                Msg::Scale(count) => route.active = count,
                Msg::View(shard, view) if view.epoch >= route.views[usize::from(shard)].epoch => {
                    route.views[usize::from(shard)] = view;
                }
                _ => {}
            }
        }
    }

    /// Returns the start of the oldest request that is waiting for its calls, or for a hedged one.
    pub fn oldest_request(&self, only_hedged: bool) -> Option<Time> {
        if only_hedged {
            self.attempts
                .values()
                .find(|attempt| attempt.twin.is_some())
                .map(|attempt| attempt.context.started)
        } else {
            self.jobs.first().map(|(_, job)| job.context.started)
        }
    }

    pub fn measure(&self, gauges: &mut Gauges, env: &Env<'_, '_>) {
        gauges.held += (self.attempts.len() + self.backing_off.len()) as u32 + self.follower_count;
        gauges.pending = self.jobs.len() as u32;
        let mut routes = self.routes.iter().zip(&env.component.calls);
        if gauges.busy_workers >= gauges.workers && env.component.kind.is_blocking() {
            let busiest =
                routes.clone().filter(|(route, _)| route.open > 0).max_by_key(|(route, _)| route.open);
            gauges.blocked_on = busiest.map(|(_, call)| env.system.component(call.target).node(0));
        }
        gauges.exhausted_pool =
            routes.find(|(route, _)| !route.waiting.is_empty()).map(|(_, call)| call.target);
    }
}

/// Updates the node's history if `call` is the one that it covers.
fn record(call: u16, env: &mut Env<'_, '_>, update: impl FnOnce(&mut History, Time)) {
    if call == 0 {
        env.record(update);
    }
}

/// Gives an attempt a connection and an instance, and sends it.
fn connect(route: &mut Route, id: u64, attempt: &mut Attempt, env: &mut Env<'_, '_>) {
    let call = &env.component.calls[usize::from(attempt.call)];
    env.agenda.remove(Timer::Timeout, attempt.pool_timeout_at.take(), id);
    let backend = if attempt.is_pinned {
        attempt.pool
    } else {
        route.choose(call, &attempt.context, attempt.part, attempt.avoid, env)
    };
    route.backends[usize::from(backend)].outstanding += 1;
    route.connections[usize::from(attempt.pool)] += 1;
    route.sent += 1;
    attempt.backend = Some(backend);
    let Attempt { retries, twin, .. } = *attempt;
    record(attempt.call, env, |history, start| {
        history.start_call(CallRecord {
            id,
            backend,
            retries,
            twin,
            start,
            end: None,
            success: None,
            replied: None,
        });
    });
    if let Kind::Database(_) = env.system.component(call.target).kind {
        env.cx.measure("sent to the database", 1);
    }
    send(id, attempt, env.system.component(call.target).node(backend), None, env);
}

fn send(id: u64, attempt: &Attempt, to: NodeId, expected: Option<u64>, env: &mut Env<'_, '_>) {
    let request = Request {
        id,
        context: attempt.context,
        deadline: attempt.timeout_at,
        is_retry: attempt.retries > 0 || attempt.twin.is_some(),
        is_refill: matches!(env.component.kind, Kind::Cache(_)),
        is_tied: env.component.calls[usize::from(attempt.call)].policy.tied,
        expected,
    };
    env.cx.send(to, Msg::Request(request));
}
