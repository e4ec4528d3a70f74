//! Display data for overload: a client's traffic per second, and how much of it is useful.

use faultline_model::{Axis, Bar, Lane, Lanes, format, prelude::*};

use super::load_display::utilization;
use super::{LAYERS, Service, arrival_rate, tier_index};

/// The kinds of message that a [`TrafficMeter`] counts.
#[derive(Clone, Copy)]
pub(super) enum Traffic {
    Request,
    Retry,
    TimelyReply,
    LateReply,
}

/// Counts of a caller's messages in whole seconds, indexed by [`Traffic`].
#[derive(Clone, Copy, Debug, Default)]
pub struct TrafficMeter {
    second: u64,
    current: [u64; 4],
    previous: [u64; 4],
    /// The number of late replies since the last timely one.
    late_streak: u64,
}

impl TrafficMeter {
    pub(super) fn record(&mut self, traffic: Traffic, now: Time) {
        let second = now.0 / 1_000_000;
        if second != self.second {
            *self = TrafficMeter { second, current: [0; 4], previous: self.last_second(now), ..*self };
        }
        self.current[traffic as usize] += 1;
        match traffic {
            Traffic::TimelyReply => self.late_streak = 0,
            Traffic::LateReply => self.late_streak += 1,
            Traffic::Request | Traffic::Retry => {}
        }
    }

    /// Returns the counts for the last complete second.
    fn last_second(&self, now: Time) -> [u64; 4] {
        match (now.0 / 1_000_000).saturating_sub(self.second) {
            0 => self.previous,
            1 => self.current,
            _ => [0; 4],
        }
    }
}

/// Returns the first client's meter.
fn client_meter(global: &GlobalState<'_, Service>) -> TrafficMeter {
    let client = global.cast.of_role("clients").next();
    client.map(|id| (global.node)(id).0.traffic.0).unwrap_or_default()
}

/// Judges how the first client's users are faring, if they arrive steadily.
pub(super) fn verdict(
    global: &GlobalState<'_, Service>,
    conditions: &dyn Conditions,
) -> Option<SystemVerdict> {
    let knobs = global.params;
    arrival_rate(knobs)?;
    let id = global.cast.of_role("clients").next().filter(|&id| conditions.is_running(id))?;
    let client = (global.node)(id).0;
    let [requests, retries, timely, late] = client.traffic.0.last_second(global.now);
    let backends: Vec<NodeId> = client.backends.iter().map(|backend| backend.node).collect();
    let backlog: usize = backends.iter().map(|&node| conditions.backlog(node)).sum();
    let is_all_late = client.traffic.0.late_streak > 0 && timely == 0;
    let wait = client.longest_wait(global.now);
    Some(if !backends.iter().any(|&node| conditions.are_connected(id, node)) {
        SystemVerdict::new(Tone::Warn, tr!("No requests are being served"), &backends)
    } else if client.breaker_is_open(knobs) {
        SystemVerdict::new(Tone::Warn, tr!("The breaker is open, so requests fail at once"), &[id])
    } else if is_all_late && requests + retries < late {
        SystemVerdict::new(Tone::Warn, tr!("The queue is draining: {count} to go", count = backlog), &[])
    } else if is_all_late {
        SystemVerdict::new(Tone::Bad, tr!("Working flat out, for users who have left"), &backends)
    } else if utilization(knobs, global.cast) > Some(100) {
        SystemVerdict::new(Tone::Bad, tr!("Requests arrive faster than they’re served"), &backends)
    } else if knobs.timeout == Duration::ZERO && wait > knobs.slo {
        SystemVerdict::new(
            Tone::Warn,
            tr!("A request has waited {time}", time = format::latency(wait.0)),
            &[],
        )
    } else if client.consecutive_failures + retries + late > 0 {
        SystemVerdict::new(Tone::Warn, tr!("Some users get no answer in time"), &[])
    } else {
        SystemVerdict::new(Tone::Good, tr!("Everyone gets an answer in time"), &[])
    })
}

/// Returns bars that compare requests with replies, if clients with a timeout call the database directly.
pub(super) fn rates(global: &GlobalState<'_, Service>) -> Option<Lanes> {
    let knobs = global.params;
    if knobs.layers > 0 || knobs.cache || knobs.timeout == Duration::ZERO {
        return None;
    }
    let [requests, retries, timely, late] = client_meter(global).last_second(global.now);
    let capacity = match knobs.database_work {
        Latency::Constant(work) => (1_000_000 * knobs.database_workers).checked_div(work.0),
        _ => None,
    };
    // A bar has no number if the capacity line would strike through it.
    let number = |start: u64, count: u64| match capacity {
        Some(rate) if (start + count / 2).abs_diff(rate) < 3 => Card::new(""),
        _ => Card::new(count),
    };
    let lane = |label: &str, parts: [(u64, u64, Hue); 2]| {
        let bars = parts.into_iter().filter(|&(_, count, _)| count > 0).map(|(start, count, hue)| Bar {
            start,
            end: Some(start + count),
            card: number(start, count).hue(hue).solid(true),
        });
        Lane { label: label.into(), bars: bars.collect(), ..Lane::default() }
    };
    let key = [
        (tr!("new"), Hue::Blue),
        (tr!("retry"), Hue::Amber),
        (tr!("in time"), Hue::Green),
        (tr!("too late"), Hue::Gray),
    ];
    let mut sent = lane(tr!("Requests/s"), [(0, requests, Hue::Blue), (requests, retries, Hue::Amber)]);
    if retries > 0 {
        sent.pins.push((requests + retries, Card::new(requests + retries).hue(Hue::Slate)));
    }
    Some(Lanes {
        axis: Axis::Order,
        lanes: vec![sent, lane(tr!("Replies/s"), [(0, timely, Hue::Green), (timely, late, Hue::Gray)])],
        markers: capacity.map(|rate| (rate, tr!("capacity {rate}", rate = rate))).into_iter().collect(),
        key: key.into_iter().map(|(text, hue)| Card::new(text).hue(hue).solid(true)).collect(),
        ..Lanes::default()
    })
}

/// Returns a bar for the calls that each server got in the last second, if servers can run out of memory.
pub(super) fn server_loads(global: &GlobalState<'_, Service>) -> Option<Lanes> {
    let knobs = global.params;
    let Latency::Constant(work) = knobs.work else { return None };
    let capacity = (1_000_000 * knobs.workers).checked_div(work.0).filter(|_| knobs.memory > 0)?;
    let client = (global.node)(global.cast.of_role("clients").next()?).0;
    let key =
        [(tr!("requests a second"), Hue::Blue), (tr!("overloaded"), Hue::Red), (tr!("failed"), Hue::Gray)];
    let lane = |(backend, index): (&super::Backend, u64)| {
        let count = client.log.0.calls_in_last_second(index, global.now);
        let style = if (global.node)(backend.node).0.failing { 2 } else { usize::from(count > capacity) };
        // Longer bars would leave no room to see the capacity being crossed.
        let end = Some(count.min(2 * capacity));
        let bars = vec![Bar { start: 0, end, card: Card::new(count).hue(key[style].1).solid(true) }];
        Lane { node: Some(backend.node), bars, ..Lane::default() }
    };
    Some(Lanes {
        axis: Axis::Order,
        lanes: client.backends.iter().zip(0..).map(lane).collect(),
        markers: vec![(capacity, tr!("capacity {rate}", rate = capacity))],
        key: key.into_iter().map(|(text, hue)| Card::new(text).hue(hue).solid(true)).collect(),
        ..Lanes::default()
    })
}

/// Returns the first client's traffic, and the number of servers that aren't failing.
pub(super) fn observables(global: &GlobalState<'_, Service>) -> [Observable; 5] {
    let meter = client_meter(global);
    let [requests, retries, timely, _] = meter.last_second(global.now);
    let is_healthy_server = |node: &Service| LAYERS.contains(&tier_index(node.role)) && !node.failing;
    [
        Observable::new("clients.goodput", timely),
        Observable::new("clients.arrival-rate", arrival_rate(global.params).unwrap_or(0)),
        Observable::new("clients.call-rate", requests + retries),
        Observable::new("clients.late-streak", meter.late_streak),
        Observable::new(
            "servers.healthy",
            global.live_nodes().filter(|(_, node)| is_healthy_server(node)).count(),
        ),
    ]
}
