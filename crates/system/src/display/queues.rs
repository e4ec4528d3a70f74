//! Figures for queueing and load balancing: waits, backlogs, and how each worker spends its time.

use faultline_model::{Axis, Bar, Lane, Lanes, format, prelude::*};

use super::{Hop, bar, card, has_thread_pool, result_style};
use crate::file::Balancing;
use crate::system::Kind;

/// Returns a timeline of each server's progress through the calls of a client that is routed by hand. A call's bar
/// starts when the one before it ends, so queued calls appear only in the count.
pub(super) fn completions(client: Hop<'_, '_>) -> Option<Lanes> {
    if client.call.balancing != Balancing::Manual || client.target.server.as_ref()?.workers > 1 {
        return None;
    }
    let lane = |(node, backend): (NodeId, u16)| {
        let calls = || client.history.calls.iter().filter(move |record| record.backend == backend);
        let (mut bars, mut free_at) = (vec![], Time::ZERO);
        for (record, number) in calls().zip(1_u64..) {
            let style = Card { text: number.to_string(), ..result_style(record.result()) };
            bars.push(bar(free_at.max(record.start), record.end, style));
            let Some(end) = record.end else { break };
            free_at = end;
        }
        let count = calls().filter(|record| record.end.is_some()).count();
        let progress = tr!("{done} of {total} done", done = count, total = calls().count());
        Lane {
            node: Some(node),
            bars,
            pins: vec![(free_at.0, card(progress, Hue::Slate))],
            ..Lane::default()
        }
    };
    Some(Lanes { lanes: client.backends().map(lane).collect(), ..Lanes::default() })
}

/// Returns a lane for each of the client's first requests, from its arrival to its reply, if it calls a single
/// worker. A request counts as queued until the one before it has been answered.
pub(super) fn waits(client: Hop<'_, '_>) -> Option<Lanes> {
    const LANES: usize = 6;
    let is_one_service =
        matches!(client.target.kind, Kind::Service(_)) && client.target.instance_count() == 1;
    if !is_one_service || client.target.server.as_ref()?.workers > 1 {
        return None;
    }
    let mut lanes: Vec<Lane> =
        (1..=LANES).map(|n| Lane { label: format!("#{n}"), ..Lane::default() }).collect();
    let (calls, mut free_at) = (&client.history.calls, Some(Time::ZERO));
    for (lane, record) in lanes.iter_mut().zip(calls) {
        let taken = free_at.map(|time| time.max(record.start));
        let wait = taken.map_or(String::new(), |time| format::latency(time.since(record.start).0));
        if taken != Some(record.start) {
            lane.bars.push(bar(record.start, taken, card(wait, Hue::Amber)));
        }
        lane.bars.extend(taken.map(|time| bar(time, record.end, card("", Hue::Green))));
        free_at = record.end;
    }
    let start = calls.first().map_or(client.state.now, |record| record.start).0;
    let key = vec![card(tr!("queued"), Hue::Amber), card(tr!("served"), Hue::Green)];
    Some(Lanes { start, lanes, key, ..Lanes::default() })
}

/// Returns one lane per server, with a numbered block for each of its unanswered requests.
pub(super) fn backlogs(client: Hop<'_, '_>) -> Lanes {
    /// The most requests drawn in one lane.
    const MAX_DRAWN: u64 = 60;
    /// The most blocks in one lane. The last one stretches over any further requests, so that its number fits.
    const MAX_BLOCKS: u64 = 9;
    // With automatic arrivals, the highlights would just flicker.
    let (dispatcher, is_manual) = (client.dispatcher(), client.is_manual());
    let (runner_up, chosen) =
        (dispatcher.history.runner_up.filter(|_| is_manual), dispatcher.route.last_choice);
    let lane = |(node, backend): (NodeId, u16)| {
        let outstanding = u64::from(dispatcher.route.backends[usize::from(backend)].outstanding);
        let hue = match runner_up {
            Some(_) if backend == chosen => Hue::Teal,
            Some(other) if backend == other => Hue::Amber,
            _ => Hue::Blue,
        };
        let block = |start: u64| {
            let last = if start + 1 == MAX_BLOCKS { outstanding } else { start + 1 };
            Bar { start, end: Some(last.min(MAX_DRAWN)), card: card(last, hue) }
        };
        let is_chosen = is_manual && backend == chosen && outstanding > 0;
        let route =
            (is_chosen || runner_up == Some(backend)).then(|| Card::default().hue(hue).solid(is_chosen));
        let bars = (0..outstanding.min(MAX_BLOCKS)).map(block).collect();
        Lane { node: Some(node), bars, route, ..Lane::default() }
    };
    Lanes {
        axis: Axis::Order,
        lanes: dispatcher.backends().map(lane).collect(),
        dispatcher: Some(dispatcher.node.id).filter(|&id| id != client.node.id),
        key: vec![
            card(tr!("request"), Hue::Blue),
            card(tr!("chosen"), Hue::Teal),
            card(tr!("also checked"), Hue::Amber),
        ],
        ..Lanes::default()
    }
}

/// Reserves the first worker or core that is free at `start`, and returns its index.
fn reserve(busy_until: &mut [Time], start: Time, end: Time) -> usize {
    let index = busy_until.iter().position(|&time| time <= start).unwrap_or_default();
    busy_until[index] = end;
    index
}

/// Returns a timeline with a lane for each worker of the first server, if it has few workers and cores. A request is
/// drawn in full as soon as it gets a core. A core that is never used gets a lane that says so.
pub(super) fn workers(client: Hop<'_, '_>) -> Option<Lanes> {
    const MAX_WORKERS: u32 = 4;
    const CORE_HUES: [Hue; 2] = [Hue::Blue, Hue::Pink];
    let (caller, now) = (client.dispatcher(), client.state.now);
    let server = caller
        .target
        .server
        .as_ref()
        .filter(|it| has_thread_pool(caller.target) && it.workers <= MAX_WORKERS)?;
    let hues = CORE_HUES.get(..server.cores as usize)?;
    let shifts = &caller.callee(0).history.as_ref()?.shifts;
    let start = shifts.first().map_or(now, |shift| shift.taken);
    let (mut workers, mut cores) = (vec![start; server.workers as usize], vec![start; hues.len()]);
    let mut lanes: Vec<Lane> = (1..=server.workers)
        .map(|number| Lane { label: tr!("Worker {number}", number = number), ..Lane::default() })
        .collect();
    let on_core = |core: usize| card(tr!("core {number}", number = core + 1), hues[core]);
    let for_core = |text: &str| card(text, Hue::Gray).solid(false);
    // The time that one worker would need is a baseline, and gives runs of the same requests the same scale.
    let (mut end, mut serial, mut count) = (start, 0, 0);
    for shift in shifts {
        let Some((started, computed)) = shift.on_core else {
            let waiting = bar(shift.taken, None, for_core(tr!("waiting")));
            lanes[reserve(&mut workers, shift.taken, Time(u64::MAX))].bars.push(waiting);
            continue;
        };
        let done = computed + server.io_wait;
        (end, serial, count) = (end.max(done), serial + done.since(started).0, count + 1);
        let bars = [
            bar(shift.taken, Some(started), for_core(tr!("waiting"))),
            bar(started, Some(computed), on_core(reserve(&mut cores, started, computed))),
            bar(computed, Some(done), card(tr!("disk"), Hue::Amber)),
        ];
        let lane = &mut lanes[reserve(&mut workers, shift.taken, done)];
        lane.bars.extend(bars.into_iter().filter(|bar| bar.end != Some(bar.start)));
    }
    for core in (1..cores.len()).filter(|&core| cores[core] == start && now > start) {
        let bars = vec![bar(start, Some(end), card(tr!("idle"), Hue::Slate))];
        lanes.push(Lane { label: tr!("Core {number}", number = core + 1), bars, ..Lane::default() });
    }
    let has_baseline = server.workers > 1 && count == caller.route.sent && start.0 + serial > end.0;
    let markers =
        Vec::from_iter(has_baseline.then(|| (start.0 + serial, tr!("one worker’s time").to_owned())));
    let waits = [card(tr!("waiting for disk"), Hue::Amber), for_core(tr!("waiting for a core"))];
    let key = (0..hues.len()).map(on_core).chain(waits).collect();
    Some(Lanes { start: start.0, lanes, markers, key, ..Lanes::default() })
}
