//! The calls of one request: which of them it makes, in what order, and how their outcomes combine.

use faultline_model::{Purpose, Rng, SortedSet, Time};
use serde::Serialize;

use super::cache_aside::{Fetch, Lookup, update_caches};
use super::{Caller, Finished, Origin};
use crate::message::{Answer, Cause, Check, Context, Failure, Omission, Outcome};
use crate::node::Env;
use crate::system::Call;

const SHARE: Purpose = Purpose::new("whether a call is made");

#[derive(Clone, Debug, Hash, Serialize)]
pub(super) struct Job {
    origin: Origin,
    pub context: Context,
    pub deadline: Option<Time>,
    /// The index of the first call that hasn't started.
    pub next_call: u16,
    /// The number of calls in progress.
    pub waiting: u32,
    outcome: Outcome,
    /// The state of a lookup in a cache, until the next call starts.
    lookup: Option<Lookup>,
    pub fetches: Vec<Fetch>,
    /// The calls and parts that failed after they were sent, and haven't succeeded since. Only intermediaries keep these.
    #[serde(skip)]
    failed: SortedSet<(u16, u16)>,
}

impl Job {
    fn new(origin: Origin, context: Context, deadline: Option<Time>) -> Job {
        Job {
            origin,
            context,
            deadline,
            next_call: 0,
            waiting: 0,
            outcome: Ok(Answer::default()),
            lookup: None,
            fetches: vec![],
            failed: SortedSet::new(),
        }
    }

    pub fn record_attempt(&mut self, call: u16, part: u16, outcome: Outcome) {
        match outcome {
            Ok(_) => _ = self.failed.remove(&(call, part)),
            Err(failure) if !failure.is_refusal => _ = self.failed.insert((call, part)),
            Err(_) => {}
        }
    }

    /// Returns its result. A refused retry or parallel call doesn't hide an attempt that was sent and failed.
    fn finish(self, env: &Env<'_, '_>) -> Finished {
        let Job { origin, context, mut outcome, failed, .. } = self;
        if let Err(failure) = &mut outcome {
            let has_failed =
                failed.iter().any(|&(call, _)| is_required(&env.component.calls[usize::from(call)]));
            failure.is_refusal &= env.is_intermediary() && !has_failed;
        }
        Finished { origin, context, outcome }
    }

    pub fn writes(&self, call: &Call) -> bool {
        self.context.check == Check::None && call.is_write(self.context.is_write)
    }

    /// Returns `true` if it makes the first of these calls, unless a cache has the result.
    fn makes(&self, calls: &[Call]) -> bool {
        let (call, context) = (&calls[0], &self.context);
        let share = call.policy.share.0.0;
        if context.check != Check::None {
            return share > 0 && is_required(call);
        }
        call.types.contains(context.kind)
            && call.is_dead_letter == matches!(self.origin, Origin::DeadLetter(..))
            && (share == 1_000_000 || Rng::new(context.path, SHARE, call.salt, 0).bernoulli(share))
            && (!call.is_lookup || self.makes(&calls[1..]) && !self.writes(&calls[1]))
    }

    /// Returns `true` if its next call can't start yet. An `on-miss` call waits only for its lookup.
    fn must_wait(&self, call: &Call) -> bool {
        if call.is_fetch {
            self.lookup == Some(Lookup::Pending)
        } else {
            self.waiting > 0 && !call.policy.parallel
        }
    }

    /// Returns the outcome of a call as the request sees it, which hides the failure of an optional one.
    fn tolerate(&self, outcome: Outcome, call: &Call) -> Outcome {
        if outcome.is_ok() || !call.policy.optional {
            return outcome;
        }
        let is_write = call.stores[usize::from(self.context.is_write)].contains(self.context.kind);
        Ok(Answer::without(if is_write { Omission::Write(call.target) } else { Omission::Read }))
    }
}

/// Returns `true` if a request fails when this call does.
fn is_required(call: &Call) -> bool {
    !call.policy.optional && !call.is_lookup
}

/// Adds the outcome of one part of a call to the outcome so far.
pub(super) fn merge(so_far: Outcome, outcome: Outcome, call: &Call) -> Outcome {
    let (kept, new) = (so_far?, outcome?);
    // A scatter reads other rows than the key's.
    let stamp = match new.stamp.filter(|_| call.policy.fan_out.0 == 1) {
        Some(stamp) => kept.stamp.filter(|kept| kept.is_write || !stamp.is_write).or(Some(stamp)),
        None => kept.stamp,
    };
    Ok(Answer { stamp, omission: kept.omission.max(new.omission).filter(|&it| it != Omission::Miss) })
}

impl Caller {
    /// Makes the component's calls for a request. No attempt outlasts `deadline`.
    pub fn start(&mut self, origin: Origin, context: Context, deadline: Option<Time>, env: &mut Env<'_, '_>) {
        let id = self.next_id();
        self.advance(id, Job::new(origin, context, deadline), env);
    }

    /// Returns the time until which an open breaker would refuse one of the calls that a request needs.
    pub fn blocked_until(&self, origin: Origin, context: Context, env: &Env<'_, '_>) -> Option<Time> {
        let (job, calls) = (Job::new(origin, context, None), &env.component.calls);
        let blocks = |&index: &usize| {
            let call = &calls[index];
            // A hit in the cache would skip an `on-miss` call.
            self.routes[index].is_breaker_open(&call.policy)
                && is_required(call)
                && !call.is_fetch
                && job.makes(&calls[index..])
        };
        (0..calls.len()).filter(blocks).map(|index| self.routes[index].next_probe).max()
    }

    /// Starts those of the job's calls that have nothing left to wait for, or finishes it.
    fn advance(&mut self, id: u64, mut job: Job, env: &mut Env<'_, '_>) {
        while let calls @ [call, ..] = &env.component.calls[usize::from(job.next_call)..] {
            if job.outcome.is_err() || job.must_wait(call) {
                break;
            }
            let (index, lookup) = (job.next_call, job.lookup.take());
            if job.makes(calls) && lookup.is_none_or(|lookup| self.start_fetch(id, &mut job, lookup, env)) {
                job.lookup = call.is_lookup.then_some(Lookup::Pending);
                for part in 0..call.policy.fan_out.0 as u16 {
                    job.waiting += 1;
                    if let Err(cause) = self.begin(id, &job, part, env) {
                        // A deadline that has passed means that the earlier calls were too slow.
                        let failure =
                            Failure { component: call.target, cause, is_refusal: cause != Cause::Timeout };
                        self.absorb(&mut job, index, None, Err(failure), env);
                    }
                }
            }
            job.next_call += 1;
        }
        if job.waiting > 0 {
            self.jobs.insert(id, job);
        } else {
            self.finished.push_back(job.finish(env));
        }
    }

    /// Passes the outcome of a call's last attempt, which went to `backend`, to the job with this ID.
    pub(super) fn end_call(
        &mut self,
        id: u64,
        call: u16,
        backend: Option<u16>,
        outcome: Outcome,
        env: &mut Env<'_, '_>,
    ) {
        let Some(mut job) = self.jobs.remove(&id) else { return };
        self.absorb(&mut job, call, backend, outcome, env);
        self.advance(id, job, env);
    }

    fn absorb(
        &mut self,
        job: &mut Job,
        index: u16,
        backend: Option<u16>,
        outcome: Outcome,
        env: &mut Env<'_, '_>,
    ) {
        let call = &env.component.calls[usize::from(index)];
        job.waiting -= 1;
        if call.is_lookup {
            let is_hit = outcome.is_ok_and(|answer| answer.omission.is_none());
            job.lookup = Some(if is_hit { Lookup::Hit } else { Lookup::Miss(backend) });
            if !is_hit {
                return;
            }
        } else if job.writes(call) {
            update_caches(call, job.context.key, outcome, env);
        }
        self.end_fetch(job, index, outcome, env);
        job.outcome = merge(job.outcome, job.tolerate(outcome, call), call);
    }
}
