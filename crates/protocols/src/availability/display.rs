//! Node summaries, message labels and observables.

use faultline_model::{EntryState, ScreenEntry, format, prelude::*};

use super::figures::Weeks;
use super::{
    ADD_SPARE, Availability, CHECKPOINT_DONE, CLOSE, CORRELATED_FAILURE, FAIL, Knobs, Msg, Service, YEAR,
    figures,
};

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The part of a service's downtime spent on completed checkpoints.
    pub(super) checkpoint_time: Duration,
    /// The weeks in which a machine failed.
    pub(super) failure_weeks: Weeks,
    /// The weeks in which the service or the site went down.
    pub(super) outage_weeks: Weeks,
}

impl ProtocolDisplay for Availability {
    type DisplayState = DisplayState;

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        match (self, step.rule) {
            (Self::Service(service), Some(FAIL | CORRELATED_FAILURE)) => {
                display.failure_weeks.insert(step.now);
                if !service.machines.contains(&true) {
                    display.outage_weeks.insert(step.now);
                }
            }
            (_, Some(CHECKPOINT_DONE)) => {
                display.checkpoint_time = display.checkpoint_time + step.cx.params().checkpoint_duration;
            }
            (_, Some(ADD_SPARE)) => display.checkpoint_time = Duration::ZERO,
            (_, Some(CLOSE)) => display.outage_weeks.insert(step.now),
            _ => {}
        }
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast, _: &DisplayState) -> NodeSummary {
        match self {
            Availability::Site(site) => {
                let (role, hue) =
                    if site.down_services.is_empty() { ("open", Hue::Green) } else { ("closed", Hue::Red) };
                let status = |id: NodeId| {
                    let is_down = site.down_services.contains(&id);
                    ScreenEntry::new(
                        cast.name(id),
                        if is_down { EntryState::Failed } else { EntryState::Done },
                    )
                };
                NodeSummary::new(role, Body::Monitor, hue)
                    .screen(cast.of_role("service").map(status))
                    .mood(if site.down_services.is_empty() { Mood::Fine } else { Mood::Worried })
                    .cell_if(knobs.spares > 0, msg!("spares"), site.spares)
                    .cell_if(
                        site.weeks > 0,
                        msg!("closed in a year"),
                        format::downtime(site.annual_downtime.0),
                    )
            }
            Availability::Service(service) => {
                let (role, hue, mood) = match service.is_up() {
                    true => ("works", Hue::Blue, Mood::Fine),
                    false if service.checkpointing => ("saves", Hue::Amber, Mood::Busy),
                    false => ("failed", Hue::Red, Mood::Worried),
                };
                let machine = |&is_up: &bool| {
                    let (state, hue) = if is_up { ("up", Hue::Green) } else { ("down", Hue::Red) };
                    Card::new(state).hue(hue).solid(is_up)
                };
                NodeSummary::new(role, Body::Server, hue)
                    .mood(mood)
                    .cells([Cell::row("machines", service.machines.iter().map(machine))])
                    .cells(reliability(service, knobs))
                    .cells(
                        service
                            .annual_downtime
                            .map(|downtime| Cell::new("down in a year", format::downtime(downtime.0))),
                    )
            }
        }
    }

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        super::verdict::judge(global, conditions)
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Status(true) => MessageLabel::new("works", "", Hue::Green),
            Msg::Status(false) => MessageLabel::new("fails", "", Hue::Red),
            Msg::SpareRequest => MessageLabel::new("ask for a spare", "", Hue::Blue),
            Msg::PowerCut(..) => MessageLabel::new("power cut", "", Hue::Red),
            Msg::Restarted => MessageLabel::new("ask about fuses", "", Hue::Blue),
            Msg::Fuses(fuses) => MessageLabel::new("blown fuses", fuses.len(), Hue::Amber).reply(),
            Msg::Spare => MessageLabel::new("spare machine", "", Hue::Green),
        }
    }

    fn figure(global: &GlobalState<'_, Availability>, kind: FigureKind) -> Option<Figure> {
        match kind {
            FigureKind::Lanes => figures::lanes(global).map(Figure::Lanes),
            FigureKind::Graph => figures::dependencies(global).map(Figure::Graph),
            _ => None,
        }
    }

    fn observables(global: &GlobalState<'_, Availability>) -> Vec<Observable> {
        let Availability::Site(site) = (global.node)(global.cast.node_with_role("site")).0 else {
            return vec![];
        };
        let percent = 100.0 * (1.0 - site.annual_downtime.0 as f64 / YEAR.0 as f64);
        let services = figures::services(global);
        let down =
            services.iter().flat_map(|(_, service, _)| &service.machines).filter(|&&is_up| !is_up).count();
        vec![
            Observable::new("site.downtime", format::downtime(site.downtime.0)),
            Observable::new("site.availability", format!("{percent:.2}%")),
            Observable::new("site.weeks", site.weeks),
            Observable::new("site.spares", site.spares),
            Observable::new("fuses.blown", site.blown_fuses.0.len()),
            Observable::new("machines.down", down),
            Observable::new("services.down", site.down_services.len()),
        ]
    }
}

/// Returns the cells that show how often one of a service's machines fails on average, and for how long. There are
/// none if that's less than once a year.
fn reliability(service: &Service, knobs: &Knobs) -> Vec<Cell> {
    let Latency::Constant(repair) = knobs.time_to_repair else { return vec![] };
    let count = YEAR.0 / service.time_to_failure(knobs.time_to_failure).0;
    if count == 0 {
        return vec![];
    }
    vec![
        Cell::new("fails", tr!("{count}× a year", count = count)).detail(),
        Cell::new("for", format::downtime(service.time_to_repair(repair).0)).detail(),
    ]
}
