//! Display data for tail latency and retries: fan-outs, timelines of calls, percentiles and traces.

use faultline_model::{
    Attempt, Axis, Bar, Breaker, BreakerState, CallTier, CallTree, Histogram, Lane, Lanes, Network, Tint,
    format, prelude::*,
};

use super::{BalancingPolicy, Call, Knobs, RETRY_COST, Service, is_always_zero};

/// The most entries kept in each list of a [`CallLog`]. The latest events are kept, but the earliest response
/// times.
const MAX_ENTRIES: usize = 200;
/// The response time above which a page counts as slow.
const SLOW: Duration = Duration::millis(500);
/// The most servers in a fan-out that all get a label, and the most slow ones that do in a larger one.
const MAX_NAMED: usize = 11;
const MAX_LABELED: usize = 3;
/// The width at which a request that a circuit breaker blocked is drawn. It really takes no time.
const BLOCKED_WIDTH: Duration = Duration::millis(80);

/// A call to the next tier.
#[derive(Clone, Copy, Debug)]
struct CallRecord {
    id: u64,
    call: Call,
    start: Time,
    end: Option<Time>,
    /// Whether the reply reported success, or `None` if no reply was accepted.
    success: Option<bool>,
    /// The arrival of the reply, even if the call had been abandoned by then.
    replied: Option<Time>,
}

impl CallRecord {
    /// Returns whether the call succeeded, or `None` while it's open.
    fn result(&self) -> Option<bool> {
        self.end.map(|_| self.success == Some(true))
    }
}

/// Start and end times. The last period has no end while it lasts.
type Periods = Vec<(Time, Option<Time>)>;

/// The recent history of one node.
#[derive(Clone, Debug, Default)]
pub struct CallLog {
    /// The latest calls or, if requests fan out, those of the latest request.
    calls: Vec<CallRecord>,
    /// The time at which this node's process started.
    pub(super) booted_at: Time,
    /// The time at which this node started on its latest request.
    pub(super) last_request: Option<Time>,
    /// The times at which the circuit breaker blocked a request.
    blocked: Vec<Time>,
    /// The periods in which the circuit breaker was open.
    blocking: Periods,
    /// The periods in which this node was failing.
    outages: Periods,
    /// The response times of successful requests, in ascending order.
    response_times: Vec<Duration>,
    hedges: u64,
    /// The number of hedged requests that were answered before their originals.
    hedges_won: u64,
}

fn push_bounded<T>(list: &mut Vec<T>, entry: T) {
    if list.len() == MAX_ENTRIES {
        list.remove(0);
    }
    list.push(entry);
}

fn contains(periods: &[(Time, Option<Time>)], time: Time) -> bool {
    periods.iter().any(|&(start, end)| start <= time && end.is_none_or(|end| time < end))
}

/// Starts or ends a period if `is_active` has changed.
fn update_periods(periods: &mut Periods, is_active: bool, now: Time) {
    match periods.last_mut() {
        Some((_, end @ None)) => *end = (!is_active).then_some(now),
        _ if is_active => push_bounded(periods, (now, None)),
        _ => {}
    }
}

impl CallLog {
    pub(super) fn start_fan_out(&mut self) {
        self.calls.clear();
    }

    pub(super) fn start_call(&mut self, id: u64, call: Call, now: Time) {
        self.hedges += u64::from(call.twin.is_some());
        push_bounded(
            &mut self.calls,
            CallRecord { id, call, start: now, end: None, success: None, replied: None },
        );
    }

    /// Ends a call. The first end recorded is kept.
    pub(super) fn end_call(&mut self, id: u64, success: Option<bool>, now: Time) {
        let Ok(index) = self.calls.binary_search_by_key(&id, |record| record.id) else { return };
        let record = &mut self.calls[index];
        record.replied = record.replied.or(success.map(|_| now));
        if record.end.is_none() {
            (record.end, record.success) = (Some(now), success);
            self.hedges_won += u64::from(record.call.twin.is_some() && success == Some(true));
        }
    }

    pub(super) fn calls_in_last_second(&self, backend: u64, now: Time) -> u64 {
        let recent = self.calls.iter().rev().take_while(|record| now.since(record.start) < Duration::secs(1));
        recent.filter(|record| record.call.backend == backend).count() as u64
    }

    pub(super) fn block(&mut self, now: Time) {
        push_bounded(&mut self.blocked, now);
    }

    pub(super) fn set_failing(&mut self, failing: bool, now: Time) {
        update_periods(&mut self.outages, failing, now);
    }

    pub(super) fn set_blocking(&mut self, blocking: bool, now: Time) {
        update_periods(&mut self.blocking, blocking, now);
    }

    pub(super) fn add_response_time(&mut self, time: Duration) {
        if self.response_times.len() < MAX_ENTRIES {
            self.response_times.insert(self.count_within(time), time);
        }
    }

    /// Returns the number of response times that are at most `limit`.
    fn count_within(&self, limit: Duration) -> usize {
        self.response_times.partition_point(|&time| time <= limit)
    }

    /// Returns the index of a percentile in `response_times`, by the nearest-rank method.
    fn rank(&self, percent: usize) -> Option<usize> {
        (self.response_times.len() * percent).div_ceil(100).checked_sub(1)
    }

    fn percentile(&self, percent: usize) -> Duration {
        self.rank(percent).map_or(Duration::ZERO, |index| self.response_times[index])
    }
}

fn first_of_role<'a>(global: &GlobalState<'a, Service>, role: &str) -> Option<(NodeId, &'a Service)> {
    global.cast.of_role(role).next().map(|id| (id, (global.node)(id).0))
}

fn card(text: impl ToString, hue: Hue) -> Card {
    Card::new(text).hue(hue).solid(true)
}

fn bar(start: Time, end: Option<Time>, card: Card) -> Bar {
    Bar { start: start.0, end: end.map(|end| end.0), card }
}

/// Returns the figure for a service that fans out, whose client is routed by hand, that retries or guards its
/// calls to a database, or that has several layers.
pub(super) fn lanes(global: &GlobalState<'_, Service>) -> Option<Lanes> {
    let knobs = global.params;
    let (id, client) = first_of_role(global, "clients")?;
    if knobs.fan_out > 1 {
        let is_manual = is_always_zero(knobs.arrival_interval);
        return Some(if is_manual { page_load(global, id, client) } else { percentiles(client, knobs) });
    }
    if knobs.balancing == BalancingPolicy::Manual
        && knobs.workers == 1
        && first_of_role(global, "balancer").is_none()
    {
        return Some(completions(client));
    }
    let Some((database, node)) = first_of_role(global, "database") else {
        return (knobs.layers > 1).then(|| trace(global, id, client));
    };
    (knobs.retries > 0 || knobs.breaker > 0).then(|| attempts(global, database, &node.log.0))
}

/// Returns a timeline of each server's progress through the client's calls. A call's bar starts when the one
/// before it ends, so queued calls appear only in the count.
fn completions(client: &Service) -> Lanes {
    let lane = |(backend, index): (&super::Backend, u64)| {
        let calls = || client.log.0.calls.iter().filter(move |record| record.call.backend == index);
        let (mut bars, mut free_at) = (vec![], Time::ZERO);
        for (record, number) in calls().zip(1_u64..) {
            let style = Card { text: number.to_string(), ..result_style(record.result()) };
            bars.push(bar(free_at.max(record.start), record.end, style));
            let Some(end) = record.end else { break };
            free_at = end;
        }
        let count = calls().filter(|record| record.end.is_some()).count();
        let progress = tr!("{done} of {total} done", done = count, total = calls().count());
        let pins = vec![(free_at.0, card(progress, Hue::Slate))];
        Lane { node: Some(backend.node), bars, pins, ..Lane::default() }
    };
    Lanes { lanes: client.backends.iter().zip(0..).map(lane).collect(), ..Lanes::default() }
}

/// Returns a lane for each of the client's first requests, from its arrival to its reply, if it calls a single
/// worker. A request counts as queued until the one before it has been answered.
pub(super) fn waits(global: &GlobalState<'_, Service>) -> Option<Lanes> {
    const LANES: usize = 6;
    let (_, client) = first_of_role(global, "clients")?;
    let [backend] = client.backends[..] else { return None };
    if global.cast.role(backend.node) != "server" || global.params.workers > 1 {
        return None;
    }
    let (queued, served) = (card(tr!("queued"), Hue::Amber), card(tr!("served"), Hue::Green));
    let mut lanes: Vec<Lane> =
        (1..=LANES).map(|n| Lane { label: format!("#{n}"), ..Lane::default() }).collect();
    let (calls, mut free_at) = (&client.log.0.calls, Some(Time::ZERO));
    for (lane, record) in lanes.iter_mut().zip(calls) {
        let taken = free_at.map(|time| time.max(record.start));
        let wait = taken.map_or(String::new(), |time| format::latency(time.since(record.start).0));
        if taken != Some(record.start) {
            lane.bars.push(bar(record.start, taken, card(wait, Hue::Amber)));
        }
        lane.bars.extend(taken.map(|time| bar(time, record.end, card("", Hue::Green))));
        free_at = record.end;
    }
    let start = calls.first().map_or(global.now, |record| record.start).0;
    Some(Lanes { start, lanes, key: vec![queued, served], ..Lanes::default() })
}

/// Returns the first client's circuit breaker.
pub(super) fn breaker(global: &GlobalState<'_, Service>) -> Option<Breaker> {
    let (caller, client) = first_of_role(global, "clients").filter(|_| global.params.breaker > 0)?;
    let log = &client.log.0;
    let is_probing = log.calls.last().is_some_and(|it| it.end.is_none() && contains(&log.blocking, it.start));
    let state = match client.breaker_is_open(global.params) {
        false => BreakerState::Closed,
        true if is_probing || client.is_probe_due(global.params, global.now) => BreakerState::HalfOpen,
        true => BreakerState::Open,
    };
    Some(Breaker {
        caller,
        callee: client.backends.first()?.node,
        state,
        threshold: global.params.breaker,
        has_cooldown: global.params.probe_interval > Duration::ZERO,
    })
}

/// Returns the cell with the result of a client's latest request, if it has a circuit breaker.
pub(super) fn result_cell(client: &Service, knobs: &Knobs) -> Option<Cell> {
    (knobs.breaker > 0 && client.role == "clients").then(|| {
        let (call, blocked) = (client.log.0.calls.last(), client.log.0.blocked.last());
        let result = if blocked > call.map(|call| &call.start) {
            card(tr!("blocked"), Hue::Amber)
        } else {
            call.map_or_else(|| Card::new(tr!("idle")), |call| result_style(call.result()))
        };
        Cell::row("result", [result])
    })
}

/// Returns a meter that is full while a client can afford a retry, if it has a retry budget.
pub(super) fn budget_cell(client: &Service, knobs: &Knobs) -> Option<Cell> {
    (client.role == "clients" && (1..RETRY_COST).contains(&knobs.retry_budget.0.into())).then(|| {
        let meter = Cell::level(msg!("retries"), client.retry_tokens, RETRY_COST);
        Cell { text: (client.retry_tokens / RETRY_COST).to_string(), ..meter }.detail()
    })
}

/// Returns the calls that the first client's latest request has caused, assuming that no other request overlaps
/// it. Returns `None` if a tier has several nodes, or could get more than [`MAX_ENTRIES`] calls.
pub(super) fn call_tree(global: &GlobalState<'_, Service>) -> Option<CallTree> {
    let (node, mut caller) = first_of_role(global, "clients")?;
    let max_attempts = global.params.retries as u16 + 1;
    let calls = &caller.log.0.calls;
    let success = calls.last().filter(|_| caller.jobs.is_empty()).and_then(CallRecord::result);
    let first = calls.iter().rfind(|record| record.call.attempt == 1);
    let mut parents = Vec::from_iter(first.map(|record| (record.start, Attempt { position: 0, success })));
    let tier = |node, label, calls: &[(Time, Attempt)]| CallTier {
        node,
        label,
        attempts: calls.iter().map(|call| call.1).collect(),
    };
    let mut tiers = vec![tier(node, trn!("{n} request", "{n} requests", parents.len() as u64), &parents)];
    while let Some(backend) = caller.backends.first() {
        if caller.backends.len() > 1 || usize::from(max_attempts).pow(tiers.len() as u32) > MAX_ENTRIES {
            return None;
        }
        let place = |record: &CallRecord| {
            let (_, parent) = parents.iter().rfind(|parent| parent.0 <= record.start)?;
            let position = parent.position * max_attempts + record.call.attempt as u16 - 1;
            Some((record.start, Attempt { position, success: record.result() }))
        };
        parents = caller.log.0.calls.iter().filter_map(place).collect();
        tiers.push(tier(backend.node, trn!("{n} call", "{n} calls", parents.len() as u64), &parents));
        caller = (global.node)(backend.node).0;
    }
    Some(CallTree { max_attempts, tiers })
}

/// Returns the style of a call with the given [`CallRecord::result`].
fn result_style(result: Option<bool>) -> Card {
    match result {
        Some(true) => card(tr!("succeeded"), Hue::Green),
        Some(false) => card(tr!("failed"), Hue::Red),
        None => card(tr!("waiting"), Hue::Blue),
    }
}

/// Returns the style of something that took `time`, or that hasn't finished.
fn timed(time: Option<Duration>) -> Card {
    match time {
        Some(time) => card(format::latency(time.0), if time > SLOW { Hue::Red } else { Hue::Green }),
        None => card(tr!("waiting"), Hue::Blue),
    }
}

fn speed_key() -> Vec<Card> {
    vec![timed(None), card(tr!("fast"), Hue::Green), card(tr!("slow"), Hue::Red)]
}

/// Returns the start of the client's latest fan-out, and its end if no call is still open.
fn latest_page(log: &CallLog) -> Option<(Time, Option<Time>)> {
    let start = log.calls.first()?.start;
    Some((start, log.calls.iter().try_fold(start, |end, record| Some(end.max(record.end?)))))
}

/// Returns the client's latest request as a star, with each server colored by the state of its reply.
pub(super) fn fan_out(global: &GlobalState<'_, Service>) -> Option<Network> {
    let (id, client) = first_of_role(global, "clients").filter(|_| global.params.fan_out > 1)?;
    let log = &client.log.0;
    let total = log.calls.iter().filter(|record| record.call.twin.is_none()).count();
    let count = log.calls.iter().filter(|record| record.success == Some(true)).count();
    let root = match latest_page(log) {
        Some((start, Some(end))) => {
            let page = timed(Some(end.since(start)));
            Card { text: tr!("Page: {time}", time = page.text), ..page }
        }
        _ => card(tr!("{count} of {total} replies", count = count, total = total), Hue::Blue),
    };
    let progress = vec![(100 * count / total.max(1)) as u8];
    let mut network = Network { nodes: vec![(id, root)], progress, key: speed_key(), ..Network::default() };
    let mut labeled = 0;
    for (backend, index) in client.backends.iter().zip(0_u16..) {
        let record = log.calls.iter().find(|record| record.call.backend == u64::from(index));
        let mut style = match record {
            // No event marks the moment when a reply becomes late, so it's flagged once most others are in.
            Some(CallRecord { end: None, call, .. }) if call.work > SLOW && 2 * count > total => {
                card(tr!("still working"), Hue::Red)
            }
            Some(record) => timed(record.end.map(|end| end.since(record.start))),
            None => Card::new("").hue(Hue::Gray),
        };
        let hue = if let Tint::Hue(hue) = style.tint { record.map(|_| hue) } else { None };
        if hue == Some(Hue::Red) && labeled < MAX_LABELED {
            labeled += 1;
        } else if client.backends.len() > MAX_NAMED || hue == Some(Hue::Blue) {
            style.text.clear();
        }
        network.nodes.push((backend.node, style));
        network.links.push(([0, index + 1], hue));
        network.progress.push(if record.is_some_and(|record| record.end.is_some()) { 100 } else { 0 });
    }
    Some(network)
}

/// Returns a timeline of the client's latest request: a lane for the whole page, then one for each server. A
/// hedged request gets its own lane, under the call that it races.
fn page_load(global: &GlobalState<'_, Service>, id: NodeId, client: &Service) -> Lanes {
    let log = &client.log.0;
    let (abandoned, copy) = (card(tr!("abandoned"), Hue::Gray).solid(false), card(tr!("copy"), Hue::Violet));
    let draw = |record: &CallRecord| {
        let style = timed(record.end.map(|end| end.since(record.start)));
        match record {
            CallRecord { end: Some(_), success: None, .. } => {
                bar(record.start, record.replied, abandoned.clone())
            }
            _ if record.call.twin.is_some() => bar(record.start, record.end, style.hue(Hue::Violet)),
            _ => bar(record.start, record.end, style),
        }
    };
    let page = latest_page(log).map(|(start, end)| match client.failed {
        0 => bar(start, end, timed(end.map(|end| end.since(start)))),
        _ => bar(start, end, card(tr!("error"), Hue::Red).struck_out(true)),
    });
    let start = page.as_ref().map_or(global.now.0, |page| page.start);
    let mut lanes = vec![Lane { node: Some(id), bars: page.into_iter().collect(), ..Lane::default() }];
    for (backend, index) in client.backends.iter().zip(0_u64..) {
        let original = log.calls.iter().find(|it| it.call.backend == index && it.call.twin.is_none());
        let bars = original.map(draw).into_iter().collect();
        lanes.push(Lane { node: Some(backend.node), bars, ..Lane::default() });
        if let Some(hedge) =
            original.and_then(|first| log.calls.iter().find(|it| it.call.twin == Some(first.id)))
        {
            let node = client.backends[hedge.call.backend as usize].node;
            let label = tr!("Copy to {server}", server = global.name(node));
            lanes.push(Lane { node: Some(node), label, bars: vec![draw(hedge)], ..Lane::default() });
        }
    }
    let mut key = speed_key();
    key.extend([copy, abandoned]);
    Lanes { start, lanes, key, ..Lanes::default() }
}

/// Returns a grid of 100 pages, sorted by response time, so that the nth tile is the nth percentile.
fn percentiles(client: &Service, knobs: &Knobs) -> Lanes {
    const COLUMNS: usize = 20;
    const TILE: u64 = 100 / COLUMNS as u64;
    let (log, fast) = (&client.log.0, knobs.slo.min(SLOW));
    let is_full = log.response_times.len() >= 100;
    let mut lanes = vec![];
    for first in (0..100).step_by(COLUMNS) {
        let mut lane = Lane { label: format!("{}–{}", first + 1, first + COLUMNS), ..Lane::default() };
        for (index, start) in (first..first + COLUMNS).zip((0_u64..).step_by(TILE as usize)) {
            let time = if is_full {
                Some(log.percentile(index + 1))
            } else {
                log.response_times.get(index).copied()
            };
            let style = match time {
                None => card("", Hue::Gray).solid(false),
                Some(time) if time > SLOW => card("!", Hue::Red).detail(format::latency(time.0)),
                Some(time) if time > fast => card("", Hue::Violet),
                Some(_) => card("", Hue::Green),
            };
            if let Some(time) = time.filter(|_| is_full && matches!(index + 1, 50 | 99)) {
                let text = format!("p{} = {}", index + 1, format::latency(time.0));
                lane.pins.push((start + TILE / 2, Card { text, ..style.clone() }));
            }
            lane.bars.push(Bar { start, end: Some(start + TILE), card: style });
        }
        lanes.push(lane);
    }
    let (fast, slow) = (fast.0 / 1_000, SLOW.0 / 1_000);
    let key = vec![
        card(format!("0–{fast} ms"), Hue::Green),
        card(format!("{fast}–{slow} ms"), Hue::Violet),
        card(format!("> {slow} ms"), Hue::Red),
    ];
    Lanes { axis: Axis::Order, lanes, key, ..Lanes::default() }
}

/// Returns the distribution of the first client's first [`MAX_ENTRIES`] response times, with its p50 and p99,
/// and the extra load from any hedging.
pub(super) fn histogram(global: &GlobalState<'_, Service>) -> Option<Histogram> {
    const BIN_WIDTH: Duration = Duration::millis(100);
    const LAST_BIN: usize = 15;
    let (_, client) = first_of_role(global, "clients")?;
    let log = &client.log.0;
    let bin = |time: Duration| ((time.0.saturating_sub(1) / BIN_WIDTH.0) as usize).min(LAST_BIN);
    let mut bins = vec![(0, Hue::Green); LAST_BIN + 1];
    bins[bin(SLOW) + 1..].fill((0, Hue::Red));
    log.response_times.iter().for_each(|&time| bins[bin(time)].0 += 1);
    let marker = |percent: usize| {
        let time = log.response_times[log.rank(percent)?];
        Some((bin(time), card(format!("p{percent} = {}", format::latency(time.0)), bins[bin(time)].1)))
    };
    let remark = (log.hedges > 0).then(|| tr!("{percent}% more requests", percent = hedge_percent(client)));
    Some(Histogram {
        title: trn!("Latency of {n} page", "Latency of {n} pages", log.response_times.len() as u64),
        remark: remark.unwrap_or_default(),
        bin_width: BIN_WIDTH,
        markers: [50, 99].into_iter().filter_map(marker).collect(),
        bins,
        key: vec![card(tr!("fast"), Hue::Green), card(tr!("slow"), Hue::Red)],
    })
}

/// Returns the client's hedged requests as a percentage of its original ones.
fn hedge_percent(client: &Service) -> u64 {
    let hedges = client.log.0.hedges;
    let originals = (client.calls_sent.0 - hedges).max(1);
    (100 * hedges + originals / 2) / originals
}

/// Returns a trace of the client's latest request. A node's span lasts from the arrival of the request until
/// its reply reaches the caller. It's dashed from the moment that its call reaches the next node.
fn trace(global: &GlobalState<'_, Service>, id: NodeId, client: &Service) -> Lanes {
    const HUES: [Hue; 5] = [Hue::Blue, Hue::Violet, Hue::Teal, Hue::Pink, Hue::Amber];
    let start = client.log.0.calls.last().map_or(global.now, |record| record.start);
    let (mut lanes, mut caller) = (vec![], (global.node)(id).0);
    for hue in HUES {
        let record = caller.log.0.calls.last().filter(|record| record.start >= start);
        let Some(backend) = caller.backends.get(record.map_or(0, |record| record.call.backend as usize))
        else {
            break;
        };
        let callee = (global.node)(backend.node).0;
        let span = record.zip(callee.log.0.last_request).filter(|(record, arrival)| *arrival >= record.start);
        let mut bars = vec![];
        if let Some((record, arrival)) = span {
            let time = |from: Time, to: Option<Time>| {
                to.map_or(String::new(), |to| format::latency(to.since(from).0))
            };
            // A call is logged before the work that precedes it, so the hand-off is timed at its receiver.
            let child = callee.log.0.calls.last().filter(|child| child.start >= arrival);
            let next = child.and_then(|child| callee.backends.get(child.call.backend as usize));
            let hand_off = next
                .and_then(|next| (global.node)(next.node).0.log.0.last_request)
                .filter(|&at| at >= arrival);
            let worked_until = hand_off.or(record.end);
            bars.push(bar(arrival, worked_until, card(time(arrival, worked_until), hue)));
            bars.extend(hand_off.map(|at| bar(at, record.end, card(tr!("waiting"), hue).solid(false))));
        }
        lanes.push(Lane { node: Some(backend.node), bars, ..Lane::default() });
        caller = callee;
    }
    Lanes { start: start.0, lanes, ..Lanes::default() }
}

/// Returns a timeline of each caller's attempts, above the database's outages. With automatic arrivals, a
/// caller has one lane per attempt number.
fn attempts(global: &GlobalState<'_, Service>, database: NodeId, database_log: &CallLog) -> Lanes {
    let knobs = global.params;
    let (blocked, down) = (card(tr!("blocked"), Hue::Amber), card(tr!("down"), Hue::Gray));
    let backoff = card(tr!("wait"), Hue::Violet).solid(false);
    let blocking = card(tr!("blocking"), Hue::Amber).solid(false);
    let draw = |record: &CallRecord| bar(record.start, record.end, result_style(record.result()));
    let spans = |periods: &Periods, style: &Card| {
        periods.iter().map(|&(start, end)| bar(start, end, style.clone())).collect()
    };
    let mut lanes = vec![];
    for (id, node, _) in global.nodes().filter(|(_, node, _)| !node.backends.is_empty()) {
        let log = &node.log.0;
        let mut lane = Lane { node: Some(id), ..Lane::default() };
        let retry_lanes = if is_always_zero(knobs.arrival_interval) { 0 } else { knobs.retries.min(3) };
        let in_lane = |index: u64| {
            let belongs = |record: &&CallRecord| (record.call.attempt - 1).min(retry_lanes) == index;
            log.calls.iter().filter(belongs).map(draw).collect()
        };
        lane.bars = in_lane(0);
        for (index, pair) in log.calls.windows(2).enumerate().rev().filter(|_| retry_lanes == 0) {
            if let Some(end) =
                pair[0].end.filter(|&end| pair[0].result() == Some(false) && end < pair[1].start)
            {
                // The first waits are narrow, so their labels have no room for a trailing zero.
                let pause = pair[1].start.since(end);
                let text = if pause.0 % 1_000_000 == 0 {
                    format::seconds(pause.0, 0)
                } else {
                    format::latency(pause.0)
                };
                let wait = Card { text, ..backoff.clone() };
                lane.bars.insert(index + 1, bar(end, Some(pair[1].start), wait));
            }
        }
        if retry_lanes == 0 && !node.backing_off.is_empty() {
            lane.bars.extend(log.calls.last().and_then(|last| Some(bar(last.end?, None, backoff.clone()))));
        }
        for &at in &log.blocked {
            let index = lane.bars.partition_point(|earlier| earlier.start <= at.0);
            lane.bars.insert(index, bar(at, Some(at + BLOCKED_WIDTH), blocked.clone()));
        }
        if retry_lanes > 0 {
            lane.label = tr!("First try").into();
        }
        lanes.push(lane);
        for n in 1..=retry_lanes {
            lanes.push(Lane { label: tr!("Retry {n}", n = n), bars: in_lane(n), ..Lane::default() });
        }
        if knobs.breaker > 0 {
            let bars = spans(&log.blocking, &blocking);
            lanes.push(Lane { label: tr!("Breaker").into(), bars, ..Lane::default() });
        }
    }
    if !knobs.hot_row {
        let bars = spans(&database_log.outages, &down);
        lanes.push(Lane { node: Some(database), bars, ..Lane::default() });
    }
    let key = vec![
        Card { text: tr!("sent").into(), ..result_style(None) },
        result_style(Some(true)),
        result_style(Some(false)),
        backoff,
        blocked,
        blocking,
        down,
    ];
    Lanes { lanes, key, ..Lanes::default() }
}

/// Returns the first client's page load times, the failures among its last ten calls, the cost and effect of its
/// hedged requests, and its circuit breaker's state and count of blocked requests.
pub(super) fn observables(global: &GlobalState<'_, Service>) -> Vec<Observable> {
    let Some((_, client)) = first_of_role(global, "clients") else { return vec![] };
    let log = &client.log.0;
    let database = global.live_nodes().map(|(_, node)| node).find(|node| node.role == "database");
    let is_up = |at: &&Time| {
        database.is_some_and(|node| **at > node.log.0.booted_at && !contains(&node.log.0.outages, **at))
    };
    let state = match breaker(global).map(|breaker| breaker.state) {
        Some(BreakerState::Open) => "open",
        Some(BreakerState::HalfOpen) => "half-open",
        Some(BreakerState::Closed) | None => "closed",
    };
    let recent = log.calls.iter().rev().filter_map(CallRecord::result).take(10);
    let hedged =
        client.calls.values().find(|call| call.twin.is_some()).and_then(|call| client.jobs.get(&call.job));
    vec![
        Observable::new("clients.recent-failures", recent.filter(|success| !success).count()),
        Observable::new("pages.slow", (log.response_times.len() - log.count_within(SLOW)) as u64),
        Observable::new("pages.p50", format::latency(log.percentile(50).0)),
        Observable::new("pages.p99", format::latency(log.percentile(99).0)),
        Observable::new("hedges.percent", hedge_percent(client)),
        Observable::new("hedges.sent", log.hedges),
        Observable::new("hedges.won", log.hedges_won),
        Observable::new("hedges.delay-ms", global.params.hedge_after.0.div_ceil(1_000)),
        Observable::new("hedges.wait-ms", hedged.map_or(0, |job| global.now.since(job.started_at).0 / 1_000)),
        Observable::new("breaker.state", state),
        Observable::new("breaker.blocked", log.blocked.len() as u64),
        Observable::new("breaker.blocked-while-up", log.blocked.iter().filter(is_up).count() as u64),
    ]
}
