//! Figures for retries: timelines and trees of attempts, circuit breakers and traces.

use faultline_model::{
    Attempt, Bar, Breaker, BreakerState, CallTier, CallTree, Lane, Lanes, format, prelude::*,
};

use super::{Hop, bar, card, result_style};
use crate::node::{CallRecord, MAX_ENTRIES, Periods};
use crate::system::Kind;

/// The width at which a request that a circuit breaker blocked is drawn. It really takes no time.
const BLOCKED_WIDTH: Duration = Duration::millis(80);
/// The interval between probes from which a circuit breaker is drawn as one that never probes.
const NEVER: Duration = Duration::secs(3_600);

/// Returns the figure for a system that retries or guards its calls to a database, or that is a chain of services.
pub(super) fn lanes(client: Hop<'_, '_>) -> Option<Lanes> {
    let last = client.path().last()?;
    if let Kind::Database(database) = &last.target.kind {
        let is_guarded = client.path().any(|hop| hop.policy.retries.0 > 0 || hop.policy.breaker.is_some());
        return is_guarded.then(|| timeline(client, Some(last).filter(|_| !database.optimistic)));
    }
    let services = client.path().filter(|hop| matches!(hop.target.kind, Kind::Service(_)));
    (services.count() > 1).then(|| trace(client))
}

/// Returns the client's circuit breaker.
pub(super) fn breaker(client: Hop<'_, '_>) -> Option<Breaker> {
    let Hop { history, policy, route, .. } = client;
    let is_probing =
        history.calls.last().is_some_and(|it| it.end.is_none() && history.blocking.contains(it.start));
    let state = match route.is_breaker_open(policy) {
        false => BreakerState::Closed,
        true if is_probing || client.state.now >= route.next_probe => BreakerState::HalfOpen,
        true => BreakerState::Open,
    };
    Some(Breaker {
        caller: client.node.id,
        callee: client.target.node(0),
        state,
        threshold: policy.breaker?.0.into(),
        has_cooldown: policy.probe_every.0 < NEVER,
    })
}

/// Returns the calls that the client's latest request has caused, assuming that no other request overlaps it. Returns
/// `None` if a tier has several nodes, or could get more than [`MAX_ENTRIES`] calls.
pub(super) fn call_tree(client: Hop<'_, '_>) -> Option<CallTree> {
    let max_attempts = client.path().map(|hop| hop.policy.retries.0 as u16 + 1).max()?;
    let calls = &client.history.calls;
    let success = calls.last().filter(|_| client.node.gauges.pending == 0).and_then(CallRecord::result);
    let first = calls.iter().rfind(|record| record.retries == 0);
    let mut parents = Vec::from_iter(first.map(|record| (record.start, Attempt { position: 0, success })));
    let tier = |node, label, calls: &[(Time, Attempt)]| CallTier {
        node,
        label,
        attempts: calls.iter().map(|call| call.1).collect(),
    };
    let mut tiers =
        vec![tier(client.node.id, trn!("{n} request", "{n} requests", parents.len() as u64), &parents)];
    for hop in client.path() {
        if hop.target.instance_count() > 1 || usize::from(max_attempts).pow(tiers.len() as u32) > MAX_ENTRIES
        {
            return None;
        }
        let place = |record: &CallRecord| {
            let (_, parent) = parents.iter().rfind(|parent| parent.0 <= record.start)?;
            let position = parent.position * max_attempts + (record.retries as u16).min(max_attempts - 1);
            Some((record.start, Attempt { position, success: record.result() }))
        };
        parents = hop.history.calls.iter().filter_map(place).collect();
        tiers.push(tier(hop.target.node(0), trn!("{n} call", "{n} calls", parents.len() as u64), &parents));
    }
    Some(CallTree { max_attempts, tiers })
}

/// Returns a trace of the client's latest request. A node's span lasts from the arrival of the request until its reply
/// reaches the caller. It's dashed from the moment that its call reaches the next node.
fn trace<'a, 's>(client: Hop<'a, 's>) -> Lanes {
    const HUES: [Hue; 5] = [Hue::Blue, Hue::Violet, Hue::Teal, Hue::Pink, Hue::Amber];
    let start = client.history.calls.last().map_or(client.state.now, |record| record.start);
    // Returns a hop's latest call and the time at which it arrived.
    let span = |hop: Hop<'a, 's>| {
        let record = hop.history.calls.last().filter(|record| record.start >= start)?;
        let arrival = hop.callee(record.backend).history.as_ref()?.last_request?;
        (arrival >= record.start).then_some((record, arrival))
    };
    let callee = |hop: Hop<'a, 's>| hop.target.node(span(hop).map_or(0, |(record, _)| record.backend));
    let next = |hop: &Hop<'a, 's>| Hop::at(hop.state, callee(*hop));
    let lane = |(hop, hue): (Hop<'a, 's>, Hue)| {
        let mut bars = vec![];
        if let Some((record, arrival)) = span(hop) {
            let hand_off = next(&hop).and_then(span).map(|(_, at)| at);
            let worked_until = hand_off.or(record.end);
            let time = worked_until.map_or(String::new(), |end| format::latency(end.since(arrival).0));
            bars.push(bar(arrival, worked_until, card(time, hue)));
            bars.extend(hand_off.map(|at| bar(at, record.end, card(tr!("waiting"), hue).solid(false))));
        }
        Lane { node: Some(callee(hop)), bars, ..Lane::default() }
    };
    let lanes = std::iter::successors(Some(client), next).zip(HUES).map(lane).collect();
    Lanes { start: start.0, lanes, ..Lanes::default() }
}

fn backoff_style() -> Card {
    card(tr!("wait"), Hue::Violet).solid(false)
}

fn attempt_bar(record: &CallRecord) -> Bar {
    bar(record.start, record.end, result_style(record.result()))
}

/// Returns a caller's attempts, with the waits after those that failed.
fn attempts_and_waits(hop: Hop<'_, '_>) -> Vec<Bar> {
    let (calls, mut bars) = (&hop.history.calls, vec![]);
    for (index, record) in calls.iter().enumerate() {
        bars.push(attempt_bar(record));
        match (record.end, calls.get(index + 1)) {
            (Some(end), Some(next)) if record.result() == Some(false) && end < next.start => {
                // The first waits are narrow, so their labels have no room for a trailing zero.
                let pause = next.start.since(end).0;
                let text =
                    if pause % 1_000_000 == 0 { format::seconds(pause, 0) } else { format::latency(pause) };
                bars.push(bar(end, Some(next.start), Card { text, ..backoff_style() }));
            }
            (Some(end), None) if hop.node.is_backing_off() => bars.push(bar(end, None, backoff_style())),
            _ => {}
        }
    }
    bars
}

/// Returns a timeline of each caller's attempts, above the outages of the target of `last`. With automatic arrivals, a
/// caller has one lane per attempt number.
fn timeline(client: Hop<'_, '_>, last: Option<Hop<'_, '_>>) -> Lanes {
    let (blocked, down) = (card(tr!("blocked"), Hue::Amber), card(tr!("down"), Hue::Gray));
    let blocking = card(tr!("blocking"), Hue::Amber).solid(false);
    let spans = |periods: &Periods, style: &Card| {
        periods.0.iter().map(|&(start, end)| bar(start, end, style.clone())).collect()
    };
    let mut lanes = vec![];
    for hop in
        client.path().flat_map(|hop| hop.component.instances()).filter_map(|id| Hop::at(client.state, id))
    {
        let retry_lanes = if client.is_manual() { 0 } else { hop.policy.retries.0.min(3) };
        let in_lane = |index: u32| {
            hop.history
                .calls
                .iter()
                .filter(|it| it.retries.min(retry_lanes) == index)
                .map(attempt_bar)
                .collect()
        };
        let mut lane = Lane { node: Some(hop.node.id), ..Lane::default() };
        if retry_lanes == 0 {
            lane.bars = attempts_and_waits(hop);
        } else {
            (lane.label, lane.bars) = (tr!("First try").into(), in_lane(0));
        }
        for &at in &hop.history.blocked {
            let index = lane.bars.partition_point(|earlier| earlier.start <= at.0);
            lane.bars.insert(index, bar(at, Some(at + BLOCKED_WIDTH), blocked.clone()));
        }
        lanes.push(lane);
        for n in 1..=retry_lanes {
            lanes.push(Lane { label: tr!("Retry {n}", n = n), bars: in_lane(n), ..Lane::default() });
        }
        if hop.policy.breaker.is_some() {
            let bars = spans(&hop.history.blocking, &blocking);
            lanes.push(Lane { label: tr!("Breaker").into(), bars, ..Lane::default() });
        }
    }
    if let Some(database) = last.map(|hop| hop.callee(0))
        && let Some(history) = &database.history
    {
        lanes.push(Lane { node: Some(database.id), bars: spans(&history.outages, &down), ..Lane::default() });
    }
    let key = vec![
        Card { text: tr!("sent").into(), ..result_style(None) },
        result_style(Some(true)),
        result_style(Some(false)),
        backoff_style(),
        blocked,
        blocking,
        down,
    ];
    Lanes { lanes, key, ..Lanes::default() }
}
