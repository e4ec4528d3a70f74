//! Figures for overload: traffic per second, and how much of it is useful.

use faultline_model::{Axis, Bar, Lane, Lanes, prelude::*};

use super::{Hop, capacity, card};
use crate::node::Traffic;
use crate::system::Kind;

/// Returns bars that compare requests with replies, if clients with a timeout call a database directly.
pub(super) fn rates(client: Hop<'_, '_>) -> Option<Lanes> {
    if !matches!(client.target.kind, Kind::Database(_)) || client.policy.timeout.is_none() {
        return None;
    }
    let Traffic { requests, retries, timely, late } = client.history.last_second(client.state.now);
    let capacity = client.target.server.as_ref().and_then(capacity);
    // A bar has no number if the capacity line would strike through it.
    let number = |start: u64, count: u64| match capacity {
        Some(rate) if (start + count / 2).abs_diff(rate) < 3 => String::new(),
        _ => count.to_string(),
    };
    let lane = |label: &str, parts: [(u64, u64, Hue); 2]| {
        let bars = parts.into_iter().filter(|&(_, count, _)| count > 0).map(|(start, count, hue)| Bar {
            start,
            end: Some(start + count),
            card: card(number(start, count), hue),
        });
        Lane { label: label.into(), bars: bars.collect(), ..Lane::default() }
    };
    let mut sent = lane(tr!("Requests/s"), [(0, requests, Hue::Blue), (requests, retries, Hue::Amber)]);
    if retries > 0 {
        sent.pins.push((requests + retries, Card::new(requests + retries).hue(Hue::Slate)));
    }
    Some(Lanes {
        axis: Axis::Order,
        lanes: vec![sent, lane(tr!("Replies/s"), [(0, timely, Hue::Green), (timely, late, Hue::Gray)])],
        markers: capacity.map(|rate| (rate, tr!("capacity {rate}", rate = rate))).into_iter().collect(),
        key: vec![
            card(tr!("new"), Hue::Blue),
            card(tr!("retry"), Hue::Amber),
            card(tr!("in time"), Hue::Green),
            card(tr!("too late"), Hue::Gray),
        ],
        ..Lanes::default()
    })
}

/// Returns a bar for the calls that each server got in the last second, if servers can run out of memory.
pub(super) fn server_loads(client: Hop<'_, '_>) -> Option<Lanes> {
    let (caller, now) = (client.dispatcher(), client.state.now);
    let capacity =
        caller.target.server.as_ref().filter(|server| server.queue.memory.is_some()).and_then(capacity)?;
    let key =
        [(tr!("requests a second"), Hue::Blue), (tr!("overloaded"), Hue::Red), (tr!("failed"), Hue::Gray)];
    let lane = |(node, backend): (NodeId, u16)| {
        let recent =
            caller.history.calls.iter().rev().take_while(|it| now.since(it.start) < Duration::secs(1));
        let count = recent.filter(|record| record.backend == backend).count() as u64;
        let style = if caller.callee(backend).is_failing() { 2 } else { usize::from(count > capacity) };
        // Longer bars would leave no room to see the capacity being crossed.
        let bars =
            vec![Bar { start: 0, end: Some(count.min(2 * capacity)), card: card(count, key[style].1) }];
        Lane { node: Some(node), bars, ..Lane::default() }
    };
    Some(Lanes {
        axis: Axis::Order,
        lanes: caller.backends().map(lane).collect(),
        markers: vec![(capacity, tr!("capacity {rate}", rate = capacity))],
        key: key.into_iter().map(|(text, hue)| card(text, hue)).collect(),
        ..Lanes::default()
    })
}
