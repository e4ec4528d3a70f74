//! Display data for queueing and load balancing: backlogs, capacity, sessions and latency.

use faultline_model::{Axis, Bar, Lane, Lanes, format, prelude::*};

use super::{BalancingPolicy, Knobs, Service, is_always_zero};

/// The most requests drawn in one lane.
const MAX_DRAWN: u64 = 60;
/// The most blocks in one lane. The last one stretches over any further requests, so that its number fits.
const MAX_BLOCKS: u64 = 9;

/// Returns the node that spreads requests across the servers: the balancer, or else the first client.
fn dispatcher<'a>(global: &GlobalState<'a, Service>) -> Option<&'a Service> {
    let id = global.cast.of_role("balancer").chain(global.cast.of_role("clients")).next()?;
    Some((global.node)(id).0)
}

/// Returns one lane per server, with a numbered block for each of its unanswered requests.
pub(super) fn backlogs(global: &GlobalState<'_, Service>) -> Option<Lanes> {
    let dispatcher = dispatcher(global)?;
    // With automatic arrivals, the highlights would just flicker.
    let is_manual = is_always_zero(global.params.arrival_interval);
    let runner_up = dispatcher.runner_up.filter(|_| is_manual);
    let lanes = dispatcher.backends.iter().zip(0..).map(|(backend, index)| {
        let hue = match runner_up {
            Some(_) if index == dispatcher.last_choice => Hue::Teal,
            Some(other) if index == other => Hue::Amber,
            _ => Hue::Blue,
        };
        let bar = |start: u64| {
            let last = if start + 1 == MAX_BLOCKS { backend.outstanding } else { start + 1 };
            Bar { start, end: Some(last.min(MAX_DRAWN)), card: Card::new(last).hue(hue).solid(true) }
        };
        let bars = (0..backend.outstanding.min(MAX_BLOCKS)).map(bar).collect();
        let is_chosen = is_manual && index == dispatcher.last_choice && backend.outstanding > 0;
        let route =
            (is_chosen || runner_up == Some(index)).then(|| Card::default().hue(hue).solid(is_chosen));
        Lane { node: Some(backend.node), bars, route, ..Lane::default() }
    });
    let key = [(tr!("request"), Hue::Blue), (tr!("chosen"), Hue::Teal), (tr!("also checked"), Hue::Amber)];
    Some(Lanes {
        axis: Axis::Order,
        lanes: lanes.collect(),
        dispatcher: global.cast.of_role("balancer").next(),
        key: key.into_iter().map(|(text, hue)| Card::new(text).hue(hue).solid(true)).collect(),
        ..Lanes::default()
    })
}

/// Returns the demand on the first layer of servers as a percentage of its capacity, or `None` if the knobs
/// don't state it.
pub(super) fn utilization(knobs: &Knobs, cast: &Cast) -> Option<u64> {
    let mean = |time| match time {
        Latency::Constant(mean) | Latency::Exponential(mean) => Some(mean.0),
        _ => None,
    };
    let servers = cast.of_role("server").count() as u64;
    let demand = mean(knobs.work)?.checked_mul(100 * knobs.clients * knobs.fan_out.min(servers))?;
    let supply = mean(knobs.arrival_interval)?.checked_mul(servers * knobs.workers)?;
    demand.checked_add(supply / 2)?.checked_div(supply).filter(|_| knobs.cores == 0)
}

/// Returns the cells that show how much a server or a database can take, and how close it is to that.
pub(super) fn capacity_cells(node: &Service, knobs: &Knobs, cast: &Cast) -> Vec<Cell> {
    let (work, workers) = match node.role {
        "server" => (knobs.work, knobs.workers),
        "database" => (knobs.database_work, knobs.database_workers),
        _ => return vec![],
    };
    let mut cells = vec![];
    // Two tiers are compared by their speeds.
    if let Latency::Constant(work) = work
        && knobs.database
        && knobs.layers > 0
    {
        cells
            .extend([Cell::new(msg!("takes"), format::latency(work.0)), Cell::new(msg!("workers"), workers)]);
    }
    if node.role == "server" && knobs.memory > 0 {
        let used = if node.failing { 0 } else { node.queue_length.min(knobs.memory) };
        cells.push(Cell::level(msg!("memory"), used, knobs.memory));
    } else if let Some(percent) = utilization(knobs, cast).filter(|_| node.role == "server") {
        cells.push(Cell { text: format!("{percent}%"), ..Cell::level(msg!("load"), percent.min(100), 100) });
    }
    cells.into_iter().map(Cell::detail).collect()
}

/// Returns the cell that lists a server's sessions, if the `values` knob names the users.
pub(super) fn session_cell(server: &Service, knobs: &Knobs) -> Option<Cell> {
    let users = &knobs.values.0;
    let card = |(user, key): (&Symbol, u64)| {
        let is_lost = server.restarted_sessions.0.contains(&key);
        let (hue, tag) = if is_lost { (Hue::Red, tr!("empty")) } else { (Hue::Teal, "") };
        server.sessions.contains(&key).then(|| Card::new(user).hue(hue).solid(!is_lost).tag(tag))
    };
    (knobs.sessions && server.role == "server" && !users.is_empty())
        .then(|| Cell::row("users", users.iter().zip(1..).filter_map(card)))
}

/// Returns the first client's latency figures, the balancing policy, and the servers' load and lost sessions.
pub(super) fn observables(global: &GlobalState<'_, Service>) -> Vec<Observable> {
    let (Some(id), Some(dispatcher)) = (global.cast.of_role("clients").next(), dispatcher(global)) else {
        return vec![];
    };
    let client = (global.node)(id).0;
    let backlogs = || dispatcher.backends.iter().map(|backend| backend.outstanding);
    let misses: u64 = global.nodes().map(|(_, node, _)| node.session_misses).sum();
    vec![
        Observable::new("latency.mean", format::latency(client.mean_response_time.0)),
        Observable::new("latency.percent-on-time", client.within_slo_per_mille / 10),
        Observable::new("clients.wait-ms", client.longest_wait(global.now).0 / 1_000),
        Observable::new("balancer.policy", BalancingPolicy::OPTIONS[global.params.balancing as usize]),
        Observable::new("servers.utilization", utilization(global.params, global.cast).unwrap_or(0)),
        Observable::new("servers.min-backlog", backlogs().min().unwrap_or(0)),
        Observable::new("servers.max-backlog", backlogs().max().unwrap_or(0)),
        Observable::new("sessions.lost", misses),
    ]
}
