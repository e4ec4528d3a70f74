//! A caller's knowledge of one call's target: which instance to use, and whether to call it at all.

use faultline_model::{Duration, Purpose, Time};
use serde::Serialize;

use super::{Env, View};
use crate::file::{self, AllUnhealthy, Balancing, Jitter, ReadFrom};
use crate::message::{self, Cause, Context};
use crate::system::{Call, Component};
use crate::treap::TreapSet;

const CHOICE: Purpose = Purpose::new("choice of an instance");
const BACKOFF: Purpose = Purpose::new("backoff");
const THROTTLE: Purpose = Purpose::new("throttling");

/// The amount of retry budget that one retry uses.
pub const RETRY_COST: u64 = 1_000_000;
/// The number of retries that the budget can save up.
const MAX_SAVED_RETRIES: u64 = 10;
/// The number of unanswered health checks at which an instance is avoided. The latest may still be in flight.
const UNHEALTHY: u8 = 3;
/// The interval at which throttling halves its counts, which approximates SRE's two-minute window.
const THROTTLE_HALF_LIFE: Duration = Duration::secs(60);

/// An instance of the target, as one caller sees it.
#[derive(Clone, Copy, Debug, Default, Hash, Serialize)]
pub struct Backend {
    pub outstanding: u32,
    /// The value of `outstanding` at the last load refresh.
    sampled_load: u32,
    pub unanswered_checks: u8,
}

impl Backend {
    pub fn is_healthy(&self) -> bool {
        self.unanswered_checks < UNHEALTHY
    }
}

#[derive(Clone, Debug, Default, Hash, Serialize)]
pub struct Route {
    pub backends: Vec<Backend>,
    /// The number of backends in service. The others are an autoscaler's spares.
    pub active: u16,
    /// The primary of each shard, if the target is a database.
    pub views: Vec<View>,
    pub last_choice: u16,
    /// The number of choices so far. Round robin counts these, so that it's even over any subset of the backends.
    turns: u64,
    next_load_refresh: Time,
    /// The ID of the latest round of health checks, if they're requests.
    pub last_check: Option<u64>,
    /// The number of attempts in progress.
    pub open: u32,
    /// The number of attempts sent so far.
    pub sent: u64,
    /// The number of connections in use from each pool. There is at most one pool per backend.
    pub connections: Vec<u32>,
    /// The attempts that wait for a connection, by pool and ID.
    pub waiting: TreapSet<(u16, u64)>,
    /// The remaining retry budget, in millionths of a retry.
    pub retry_tokens: u64,
    pub consecutive_failures: u32,
    /// The earliest time at which an open circuit breaker lets a probe through.
    pub next_probe: Time,
    /// The ID of the newest attempt that the breaker ignores, because it began before the breaker last opened or
    /// closed, or before a probe that has failed.
    outdated: u64,
    recent_calls: u64,
    recent_successes: u64,
    next_halving: Time,
}

impl Route {
    pub fn new(target: &Component) -> Route {
        let count = target.instance_count();
        Route {
            backends: vec![Backend::default(); count.into()],
            connections: vec![0; count.into()],
            active: target.initial_count(),
            views: vec![View::FIRST; target.shard_size().map_or(0, |size| count / size).into()],
            ..Route::default()
        }
    }

    /// Decides whether a new call may go ahead, given the health checks, the throttle and the circuit breaker.
    pub fn admit(&mut self, policy: &file::Call, env: &mut Env<'_, '_>) -> Result<(), Cause> {
        if self.fails_closed(policy) {
            return Err(Cause::NoHealthyInstance);
        }
        if let Some(ratio) = policy.throttle {
            if env.now >= self.next_halving {
                self.next_halving = env.now + THROTTLE_HALF_LIFE;
                (self.recent_calls, self.recent_successes) =
                    (self.recent_calls / 2, self.recent_successes / 2);
            }
            let excess = self.recent_calls.saturating_sub(u64::from(ratio.0) * self.recent_successes);
            self.recent_calls += 1;
            if env.cx.random_between(THROTTLE, 0, self.recent_calls - 1) < excess {
                env.headline = Some(message::THROTTLE);
                return Err(Cause::Throttled);
            }
        }
        if self.is_breaker_open(policy) {
            if env.now < self.next_probe {
                env.headline = Some(message::BREAKER_OPEN);
                return Err(Cause::BreakerOpen);
            }
            self.next_probe = env.now + policy.probe_every.0;
            env.cx.because(message::PROBE);
        }
        let earned = policy.budget.map_or(0, |budget| budget.0.0.into());
        self.retry_tokens = (self.retry_tokens + earned).min(MAX_SAVED_RETRIES * RETRY_COST);
        Ok(())
    }

    /// Returns `true` if no instance is healthy, and the policy is to reject calls in that case.
    fn fails_closed(&self, policy: &file::Call) -> bool {
        policy.all_unhealthy == AllUnhealthy::Reject
            && self.views.is_empty()
            && !self.backends.iter().take(self.active.into()).any(Backend::is_healthy)
    }

    pub fn has_free_connection(&self, pool: u16, policy: &file::Call) -> bool {
        policy.pool.is_none_or(|size| self.connections[usize::from(pool)] < size.0)
    }

    /// Returns the shard for one `part` of a call. Anything but a database is a single shard.
    pub fn shard(&self, key: u32, part: u16) -> usize {
        (key as usize + usize::from(part)) % self.views.len().max(1)
    }

    pub fn is_breaker_open(&self, policy: &file::Call) -> bool {
        policy.breaker.is_some_and(|threshold| self.consecutive_failures >= threshold.0)
    }

    /// Tells the throttle and the breaker how the attempt `id` ended. `last_id` is the caller's newest ID.
    pub fn record(&mut self, policy: &file::Call, id: u64, last_id: u64, is_success: bool, now: Time) {
        self.recent_successes += u64::from(is_success && policy.throttle.is_some());
        if id <= self.outdated {
            return;
        }
        let was_open = self.is_breaker_open(policy);
        if is_success {
            self.consecutive_failures = 0;
        } else {
            self.consecutive_failures = self.consecutive_failures.saturating_add(1);
            self.next_probe = now + policy.probe_every.0;
        }
        if self.is_breaker_open(policy) != was_open {
            self.outdated = last_id;
        } else if was_open {
            self.outdated = id;
        }
    }

    /// Returns `true` if an attempt has failed within one probe interval.
    pub fn has_failed_recently(&self, now: Time) -> bool {
        self.next_probe > now
    }

    /// Pays for a retry or a hedged request, or returns `false` if the breaker, health checks or budget forbid it.
    pub fn spend_retry(&mut self, policy: &file::Call) -> bool {
        let cost = if policy.budget.is_some() { RETRY_COST } else { 0 };
        let is_allowed =
            !self.is_breaker_open(policy) && !self.fails_closed(policy) && self.retry_tokens >= cost;
        self.retry_tokens -= if is_allowed { cost } else { 0 };
        is_allowed
    }

    /// Returns the instance for one `part` of a call, other than `avoid` if there's a choice.
    pub fn choose(
        &mut self,
        call: &Call,
        context: &Context,
        part: u16,
        avoid: Option<u16>,
        env: &mut Env<'_, '_>,
    ) -> u16 {
        let (target, policy) = (env.system.component(call.target), &call.policy);
        let mut candidates: Vec<u16> = match target.shard_size() {
            Some(size) => {
                let shard = self.shard(context.key, part);
                let first = shard as u16 * size;
                let primary = first + self.views[shard].primary;
                if context.is_write || policy.read_from == ReadFrom::Primary || size == 1 {
                    return primary;
                }
                (first..first + size)
                    .filter(|&it| it != primary || policy.read_from == ReadFrom::Any)
                    .collect()
            }
            None if self.active == 1 => return 0,
            None if policy.fan_out.0 > 1
                && avoid.is_none()
                && policy.health_check.is_none()
                && !policy.prefer_zone =>
            {
                return ((context.request % u64::from(self.active)) as u16 + part) % self.active;
            }
            None => (0..self.active).collect(),
        };
        let mut prefer = |is_preferred: &dyn Fn(u16) -> bool| {
            if candidates.iter().any(|&instance| is_preferred(instance)) {
                candidates.retain(|&instance| is_preferred(instance));
            }
        };
        if policy.health_check.is_some() {
            prefer(&|instance| self.backends[usize::from(instance)].is_healthy());
        }
        if avoid.is_some() && call.balancing != Balancing::Manual {
            prefer(&|instance| Some(instance) != avoid);
        }
        if policy.prefer_zone {
            let zone = |node: faultline_model::NodeId| env.system.machines[node.index()].zone;
            prefer(&|instance| zone(target.node(instance)) == zone(env.cx.me()));
        }
        if policy.fan_out.0 > 1 && avoid.is_none() {
            let first = (context.request % candidates.len() as u64) as usize;
            return candidates[(first + usize::from(part)) % candidates.len()];
        }
        self.last_choice = self.balance(call, &candidates, context.key, avoid, env);
        self.last_choice
    }

    fn balance(
        &mut self,
        call: &Call,
        candidates: &[u16],
        key: u32,
        avoid: Option<u16>,
        env: &mut Env<'_, '_>,
    ) -> u16 {
        if let Some(interval) = call.policy.load_refresh.filter(|_| env.now >= self.next_load_refresh) {
            self.next_load_refresh = env.now + interval.0;
            self.backends.iter_mut().for_each(|backend| backend.sampled_load = backend.outstanding);
        }
        self.turns += 1;
        let load = |instance: &u16| {
            let backend = self.backends[usize::from(*instance)];
            if call.policy.load_refresh.is_some() { backend.sampled_load } else { backend.outstanding }
        };
        let count = candidates.len() as u64;
        let nth = |index: u64| candidates[(index % count) as usize];
        let from = |first: u16| candidates.iter().copied().find(|&it| it >= first).unwrap_or(candidates[0]);
        match call.balancing {
            _ if count == 1 => candidates[0],
            // A retry keeps to the full rotation, and skips turns. A shorter one would fall into step with steady
            // traffic, and favor some instances.
            Balancing::RoundRobin if avoid.is_some() && self.views.is_empty() => {
                let due = ((self.turns - 1) % u64::from(self.active)) as u16;
                self.turns += u64::from((from(due) + self.active - due) % self.active);
                from(due)
            }
            Balancing::RoundRobin => nth(self.turns - 1),
            Balancing::Random => nth(env.cx.random_between(CHOICE, 0, count - 1)),
            Balancing::TwoChoices => {
                let first = env.cx.random_between(CHOICE, 0, count - 1);
                let (a, b) = (nth(first), nth(first + env.cx.random_between(CHOICE, 1, count - 1)));
                let (better, worse) = if load(&b) < load(&a) { (b, a) } else { (a, b) };
                if std::ptr::eq(call, &env.component.calls[0]) {
                    env.record(|history, _| history.runner_up = Some(worse));
                }
                better
            }
            // Ties rotate, or every idle caller would pick the same instance.
            Balancing::LeastLoaded => {
                (0..count).map(|offset| nth(self.turns - 1 + offset)).min_by_key(load).unwrap_or_default()
            }
            // The remainder of the key has already chosen the shard.
            Balancing::Sticky if !self.views.is_empty() => nth(u64::from(key) / self.views.len() as u64),
            Balancing::Sticky => from(avoid.map_or((key % u32::from(self.active)) as u16, |last| last + 1)),
            Balancing::Manual => from(self.last_choice),
        }
    }
}

/// Returns the delay before retry number `retry`, counted from 1, given the delay before the previous one.
pub(super) fn backoff(
    policy: &file::Call,
    retry: u32,
    previous: Duration,
    env: &mut Env<'_, '_>,
) -> Duration {
    let (base, max) = (policy.backoff.0, policy.max_backoff.0.max(policy.backoff.0));
    let exponential = base.times(1 << (retry - 1).min(31)).min(max);
    let mut between = |low: Duration, high: Duration| Duration(env.cx.random_between(BACKOFF, low.0, high.0));
    match policy.jitter {
        Jitter::None => exponential,
        Jitter::Equal => between(Duration(exponential.0 / 2), exponential),
        Jitter::Full => between(Duration::ZERO, exponential),
        Jitter::Decorrelated => between(base, previous.max(base).times(3)).min(max),
    }
}
