//! Display data for availability: a calendar of outages, the sum of downtimes, and a dependency graph.

use faultline_model::{Axis, Bar, Graph, GraphEdge, Lane, Lanes};
use faultline_model::{format, prelude::*};

use super::{Availability, Service, Site, WEEK};

const WEEKS_PER_YEAR: u64 = 52;
/// The width of the total at the end of a calendar's row, in weeks.
const TOTAL_WIDTH: u64 = 17;
const SERVICE_HUES: [Hue; 5] = [Hue::Blue, Hue::Violet, Hue::Teal, Hue::Pink, Hue::Amber];

/// A set of weeks in the run's first year.
#[derive(Clone, Copy, Debug, Default)]
pub struct Weeks(u64);

impl Weeks {
    /// Adds the week that contains `time`.
    pub(super) fn insert(&mut self, time: Time) {
        self.0 |= 1 << (time.0 / WEEK.0).min(WEEKS_PER_YEAR);
    }

    fn contains(self, week: u64) -> bool {
        (self.0 >> week) & 1 == 1
    }
}

fn card(text: impl ToString, hue: Hue) -> Card {
    Card::new(text).hue(hue).solid(true)
}

fn site<'a>(global: &GlobalState<'a, Availability>) -> Option<(NodeId, &'a Site)> {
    let id = global.cast.node_with_role("site");
    if let Availability::Site(site) = (global.node)(id).0 { Some((id, site)) } else { None }
}

/// Returns each service with its color.
pub(super) fn services<'a>(global: &GlobalState<'a, Availability>) -> Vec<(NodeId, &'a Service, Hue)> {
    let mut services = vec![];
    for (id, hue) in global.cast.of_role("service").zip(SERVICE_HUES.into_iter().cycle()) {
        if let Availability::Service(service) = (global.node)(id).0 {
            services.push((id, service, hue));
        }
    }
    services
}

/// Returns a service's name, with its number of machines if it has spares.
fn label(name: impl std::fmt::Display, service: &Service) -> String {
    match service.machines.len() {
        ..=1 => name.to_string(),
        machines => format!("{name} ×{machines}"),
    }
}

/// Returns the sum of downtimes if there is an SLA to compare it with, or if failures are too frequent to tell apart
/// on a calendar. Otherwise returns the calendar.
pub(super) fn lanes(global: &GlobalState<'_, Availability>) -> Option<Lanes> {
    let knobs = global.params;
    if knobs.time_to_failure > WEEK && knobs.sla == Duration::ZERO {
        calendar(global)
    } else {
        downtime_sum(global)
    }
}

/// Returns a status page for the first year: a row of weeks for each node, followed by its total downtime.
fn calendar(global: &GlobalState<'_, Availability>) -> Option<Lanes> {
    let row = |id: NodeId, label: String, outages: Weeks, failures: Weeks, downtime: Duration| {
        let tile = |week: u64| {
            let (hue, detail) = match week {
                _ if week >= global.now.0 / WEEK.0 => (Hue::Gray, String::new()),
                _ if outages.contains(week) => (Hue::Red, tr!("outage in week {week}", week = week + 1)),
                _ if failures.contains(week) => (Hue::Amber, String::new()),
                _ => (Hue::Green, String::new()),
            };
            Bar { start: week, end: Some(week + 1), card: card("", hue).detail(detail) }
        };
        let mut bars: Vec<Bar> = (0..WEEKS_PER_YEAR).map(tile).collect();
        let time = format::downtime(downtime.0);
        let hue = if downtime > Duration::ZERO { Hue::Red } else { Hue::Slate };
        let card = card(&time, hue).detail(tr!("{time} down", time = time));
        bars.push(Bar { start: WEEKS_PER_YEAR + 1, end: Some(WEEKS_PER_YEAR + 1 + TOTAL_WIDTH), card });
        Lane { node: Some(id), label, bars, ..Lane::default() }
    };
    let mut lanes = vec![];
    for (id, service, _) in services(global) {
        let (name, display) = (label(global.name(id), service), global.display(id));
        lanes.push(row(id, name, display.outage_weeks, display.failure_weeks, service.downtime));
    }
    let (id, site) = site(global)?;
    lanes.push(row(id, String::new(), global.display(id).outage_weeks, Weeks::default(), site.downtime));
    let key = vec![
        card(tr!("up all week"), Hue::Green),
        card(tr!("outage"), Hue::Red),
        card(tr!("spare took over"), Hue::Amber),
    ];
    Some(Lanes { axis: Axis::Order, lanes, key, ..Lanes::default() })
}

/// Returns a lane for each cause of downtime, and a last one that joins their bars end to end. The causes are
/// the services or, if there is only one, its checkpoints and its recoveries. Positions are in seconds.
fn downtime_sum(global: &GlobalState<'_, Availability>) -> Option<Lanes> {
    let seconds = |duration: Duration| duration.0 / 1_000_000;
    let (mut causes, services) = (vec![], services(global));
    let (id, total) = if let [(id, service, _)] = services[..] {
        let pauses = global.display(id).checkpoint_time;
        let recoveries = Duration(service.downtime.0.saturating_sub(pauses.0));
        causes.push((None, tr!("Pauses").to_owned(), pauses, Hue::Amber));
        causes.push((None, tr!("Recovery").to_owned(), recoveries, Hue::Red));
        (id, service.downtime)
    } else {
        for &(id, service, hue) in &services {
            causes.push((Some(id), label(global.name(id), service), service.downtime, hue));
        }
        site(global).map(|(id, site)| (id, site.downtime))?
    };
    let (mut lanes, mut sum, mut start) = (vec![], Lane { node: Some(id), ..Lane::default() }, 0);
    for (node, label, downtime, hue) in causes {
        let (end, mut bars) = (start + seconds(downtime), vec![]);
        if start < end {
            bars.push(Bar { start, end: Some(end), card: card(format::downtime(downtime.0), hue) });
        }
        // Outages that overlap count only once toward the total.
        let counted = end.min(seconds(total));
        if start < counted {
            sum.bars.push(Bar { start, end: Some(counted), card: card(&label, hue) });
        }
        lanes.push(Lane { node, label, bars, ..Lane::default() });
        start = end;
    }
    sum.pins.push((seconds(total), card(tr!("{time} down", time = format::downtime(total.0)), Hue::Slate)));
    lanes.push(sum);
    let sla = global.params.sla;
    let limit = (sla > Duration::ZERO).then(|| (seconds(sla), format!("SLA: {}", format::downtime(sla.0))));
    Some(Lanes { axis: Axis::Order, lanes, markers: limit.into_iter().collect(), ..Lanes::default() })
}

/// Returns the path of power from each plug through its machines and their service to the site. Whatever is down
/// is red, as are the edges that leave it.
pub(super) fn dependencies(global: &GlobalState<'_, Availability>) -> Option<Graph> {
    let ((site_id, site), services) = (site(global)?, services(global));
    let rows = |service: &Service| service.machines.len().max(2) as u16;
    let color = |is_up: bool, hue: Hue| if is_up { hue } else { Hue::Red };
    let part = |text: &str, is_up: bool, hue: Hue| card(text, color(is_up, hue)).solid(is_up);
    let edge =
        |from, to, is_up, hue| GraphEdge { from, to, hue: Some(color(is_up, hue)), ..GraphEdge::default() };
    let columns = [tr!("Plug"), tr!("Machine"), tr!("Service"), ""].map(str::to_owned).into();
    let (mut graph, mut top) = (Graph { columns, ..Graph::default() }, 0);
    let middle = services.iter().map(|(_, service, _)| rows(service)).sum::<u16>().checked_sub(1)?;
    let root =
        graph.add_vertex(3, middle, part(global.name(site_id), site.down_services.is_empty(), Hue::Green));
    for (id, service, hue) in services {
        let parent =
            graph.add_vertex(2, top + rows(service) - 1, part(global.name(id), service.is_up(), hue));
        graph.edges.push(edge(parent, root, service.is_up(), hue));
        let plugs = [("A", top, !global.display(id).is_unplugged), ("B", top + 2, true)].map(
            |(name, half_row, is_live)| (graph.add_vertex(0, half_row, part(name, is_live, hue)), is_live),
        );
        graph.proxies.push((plugs[0].0, id));
        for (index, &is_up) in (0_u16..).zip(&service.machines) {
            let state = if is_up { tr!("up") } else { tr!("down") };
            let machine = graph.add_vertex(1, top + 2 * index, part(state, is_up, hue));
            let (plug, is_live) = plugs[usize::from(!service.is_on_plug_a(index.into()))];
            graph.edges.extend([edge(plug, machine, is_live, hue), edge(machine, parent, is_up, hue)]);
        }
        top += 2 * rows(service);
    }
    Some(graph)
}
