//! The views that someone on call has, which need no call log: the recent error rate, each machine's metrics
//! and a sampled trace.

use faultline_model::prelude::*;
use faultline_model::{Bar, Lane, Lanes, sort_by_key};

use crate::Node;
use crate::ghost::{Counter, Span, SpanKind, Tally, Trace};
use crate::message::Cause;

/// The number of rows that a phone has room for.
const MAX_ROWS: usize = 8;
/// The number of complete windows that the error rate covers.
const RECENT_WINDOWS: usize = 2;

/// Returns `requests.failing`: the percentage of recently finished requests that failed or were late.
///
/// It covers only complete windows, so that it holds still long enough to be read.
pub(super) fn failing(state: &GlobalState<'_, Node>) -> Observable {
    let current = (state.now.0 / state.ghost.window_length().0) as usize;
    let windows = state.ghost.windows.iter().take(current).skip(current.saturating_sub(RECENT_WINDOWS));
    let recent = windows.copied().fold(Tally::default(), Tally::plus);
    let finished = recent.succeeded + recent.failed;
    let percent = (100 * (finished - recent.timely)).checked_div(finished);
    // If requests start but none finish, they're all late.
    Observable::new("requests.failing", percent.unwrap_or(if recent.requests > 0 { 100 } else { 0 }))
}

/// Returns a line of a running machine's metrics. Rates and shares cover the last three to six seconds.
pub(super) fn metrics(state: &GlobalState<'_, Node>, id: NodeId) -> String {
    let meter = &state.ghost.meters[id.index()];
    let (usage, gauges) = (meter.recent(state.now, true), meter.gauges);
    let per = |scale: u64, part, whole: u64| (scale * usage.get(part) + whole / 2).checked_div(whole);
    let rate = |counter| per(1_000_000, counter, usage.get(Counter::Uptime)).filter(|&count| count > 0);
    let lookups = usage.get(Counter::Hits) + usage.get(Counter::Misses);
    let is_blocked = gauges.queued > 0 && gauges.busy_workers > gauges.busy_cores;
    let parts = [
        per(100, Counter::BusyCores, usage.get(Counter::Cores)).map(|percent| tr!("CPU {percent}%")),
        rate(Counter::Requests).map(|count| tr!("{count} requests/s")),
        rate(Counter::Rejected).map(|count| tr!("{count} rejected/s")),
        per(100, Counter::Hits, lookups).map(|percent| tr!("hit rate {percent}%")),
        rate(Counter::Retries).map(|count| tr!("{count} retries/s")),
        is_blocked.then(|| tr!("all {count} workers busy", count = gauges.workers)),
        Some(tr!("{count} in flight", count = gauges.pending)).filter(|_| gauges.pending > 0),
    ];
    let mut all = replication(state, id).unwrap_or_default();
    all.extend(parts.into_iter().flatten());
    match all.join(" · ") {
        line if line.is_empty() => tr!("idle").to_owned(),
        line => line,
    }
}

/// Returns a replicated database member's role, and how its data differs from the latest primary's.
fn replication(state: &GlobalState<'_, Node>, id: NodeId) -> Option<Vec<String>> {
    let system = &state.params.system;
    let component = system.component(system.machines[id.index()].component);
    let size = component.shard_size().filter(|&size| size > 1)?;
    let shard = component.node((id.0 - component.nodes.start) / size * size);
    let member = |id: NodeId| (state.node)(id).0.replication();
    let (is_primary, version) = member(id)?;
    // A deposed primary may not know it yet, but its version is from an earlier epoch.
    let primaries = (shard.0..shard.0 + size).filter_map(|id| member(NodeId(id))).filter(|it| it.0);
    let latest = primaries.map(|it| it.1).max().unwrap_or(version);
    let [extra, behind] = state.ghost.audit.divergence(shard, [version, latest]).map(|count| count as usize);
    let mut parts = vec![if is_primary { tr!("primary") } else { tr!("replica") }.to_owned()];
    if !is_primary || behind > 0 {
        parts.push(trn!("{n} write behind", "{n} writes behind", behind));
    }
    if extra > 0 {
        parts.push(trn!(
            "has {n} write that the primary lacks",
            "has {n} writes that the primary lacks",
            extra
        ));
    }
    Some(parts)
}

/// Returns a waterfall of the most detailed trace of a request that failed or was late, if one was sampled.
pub(super) fn trace(state: &GlobalState<'_, Node>) -> Option<Lanes> {
    let objectives = &state.params.system.file.objectives;
    let limit = objectives.late_after.or(objectives.p99);
    let is_bad = |it: &&Trace| it.failure.is_some() || limit.is_some_and(|limit| it.elapsed > limit.0);
    let trace = state.ghost.traces.finished().filter(is_bad).min_by_key(|it| !it.spans.len())?;
    let mut spans: Vec<&Span> = trace.spans.iter().collect();
    sort_by_key(&mut spans, |span| (span.start, span.depth));
    let lanes = spans.into_iter().filter_map(|span| lane(span, state)).take(MAX_ROWS).collect();
    let key = [Style::Answered, Style::TimedOut, Style::Error, Style::Queued].map(Style::card).into();
    Some(Lanes { start: trace.context.started.0, lanes, key, ..Lanes::default() })
}

#[derive(Clone, Copy)]
enum Style {
    Answered,
    TimedOut,
    Error,
    Queued,
}

impl Style {
    fn card(self) -> Card {
        let (text, hue) = match self {
            Style::Answered => (tr!("answered"), Hue::Green),
            Style::TimedOut => (tr!("timeout"), Hue::Red),
            Style::Error => (tr!("error"), Hue::Pink),
            Style::Queued => (tr!("queued"), Hue::Amber),
        };
        Card::new(text).hue(hue).solid(true)
    }
}

/// Returns the row of a call, or of a wait in a queue. Other spans have none.
fn lane(span: &Span, state: &GlobalState<'_, Node>) -> Option<Lane> {
    let system = &state.params.system;
    let (mut lane, mut is_retry) = (Lane::default(), false);
    let (end, style) = match span.kind {
        SpanKind::Call { target, instance, result, retries } => {
            let target = system.component(target);
            let style = match result?.map_err(|failure| failure.cause) {
                Ok(()) => Style::Answered,
                Err(Cause::Timeout) => Style::TimedOut,
                Err(_) => Style::Error,
            };
            // A row that has a node gets the name that the lesson gives it.
            match instance {
                Some(instance) => lane.node = Some(target.node(instance)),
                None => lane.label.clone_from(&target.name),
            }
            is_retry = retries > 0;
            (span.end, style)
        }
        SpanKind::Work { queued } if queued.times(10) > span.end.since(span.start) => {
            lane.node = Some(span.node);
            (span.start + queued, Style::Queued)
        }
        SpanKind::Work { .. } => return None,
    };
    let mut card = style.card();
    if is_retry {
        card.detail = tr!("retry: {result}", result = card.text);
    }
    lane.bars.push(Bar { start: span.start.0, end: Some(end.0), card });
    Some(lane)
}
