//! The traces of sampled requests. Only the latest failures and the slowest successes are kept.

use faultline_model::{Duration, NodeId, SortedMap, SortedSet, Time};

use crate::message::{Context, Failure};

const KEPT_PER_OUTCOME: usize = 10;
/// The time after a request fails in which the calls that it left behind usually end, and so complete its trace.
const SETTLING: Duration = Duration::millis(500);
const MAX_OPEN: usize = 500;
const MAX_SPANS: usize = 200;

#[derive(Clone, Copy, Debug, Hash)]
pub enum SpanKind {
    /// An attempt, as its caller saw it. It has no result if its twin made it unnecessary.
    Call { target: u16, instance: Option<u16>, retries: u32, result: Option<Result<(), Failure>> },
    /// A request's time in the queue and its service time.
    Work { queued: Duration },
}

#[derive(Clone, Copy, Debug, Hash)]
pub struct Span {
    pub node: NodeId,
    pub depth: u8,
    pub start: Time,
    pub end: Time,
    pub kind: SpanKind,
}

#[derive(Clone, Debug, Hash)]
pub struct Trace {
    pub context: Context,
    pub elapsed: Duration,
    pub failure: Option<Failure>,
    /// The spans in the order that they ended. Work that outlives the request is still added.
    pub spans: Vec<Span>,
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Traces {
    by_request: SortedMap<u64, Trace>,
    /// The requests in progress, by start time.
    open: SortedSet<(u64, u64)>,
    /// The failed requests, by start time.
    failed: SortedSet<(u64, u64)>,
    /// The successful requests, by latency.
    succeeded: SortedSet<(u64, u64)>,
}

impl Traces {
    pub(super) fn start(&mut self, context: &Context) {
        if context.is_traced {
            let trace = Trace { context: *context, elapsed: Duration::ZERO, failure: None, spans: vec![] };
            self.by_request.insert(context.request, trace);
            self.open.insert((context.started.0, context.request));
            evict(&mut self.open, MAX_OPEN, &mut self.by_request);
        }
    }

    pub(super) fn add(&mut self, request: u64, span: Span) {
        if let Some(trace) = self.by_request.get_mut(&request).filter(|trace| trace.spans.len() < MAX_SPANS) {
            trace.spans.push(span);
        }
    }

    pub(super) fn finish(&mut self, context: &Context, elapsed: Duration, failure: Option<Failure>) {
        let Some(trace) = self.by_request.get_mut(&context.request) else { return };
        (trace.elapsed, trace.failure) = (elapsed, failure);
        self.open.remove(&(context.started.0, context.request));
        let (kept, rank) = if failure.is_some() {
            (&mut self.failed, context.started.0)
        } else {
            (&mut self.succeeded, elapsed.0)
        };
        kept.insert((rank, context.request));
        evict(kept, KEPT_PER_OUTCOME, &mut self.by_request);
    }

    /// Returns the requests that failed within their failure's `period` of `now`, latest first. One that has only just
    /// failed is left out, unless it's the next to be evicted.
    pub fn recent_failures(
        &self,
        now: Time,
        period: impl Fn(Failure) -> Duration,
    ) -> impl Iterator<Item = &Trace> {
        self.finished().take(self.failed.len()).enumerate().filter_map(move |(index, trace)| {
            let age = now.since(trace.context.started + trace.elapsed);
            (age <= period(trace.failure?) && (age >= SETTLING || index + 1 == KEPT_PER_OUTCOME))
                .then_some(trace)
        })
    }

    /// Returns the failed requests, latest first, and then the successful ones, slowest first.
    pub fn finished(&self) -> impl Iterator<Item = &Trace> {
        let kept = self.failed.iter().rev().chain(self.succeeded.iter().rev());
        kept.filter_map(|(_, request)| self.by_request.get(request))
    }
}

fn evict(ranking: &mut SortedSet<(u64, u64)>, limit: usize, traces: &mut SortedMap<u64, Trace>) {
    if ranking.len() > limit {
        ranking.pop_first().map(|(_, request)| traces.remove(&request));
    }
}
