//! Node summaries, message labels and observables.

use faultline_model::{format, prelude::*};

use super::figures::Weeks;
use super::{
    ADD_SPARE, Availability, CHECKPOINT_DONE, CLOSE, CORRELATED_FAILURE, FAIL, Knobs, Msg, Timer, UNPLUG,
    YEAR, figures,
};

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The part of a service's downtime spent on completed checkpoints.
    pub(super) checkpoint_time: Duration,
    /// Whether plug A has been pulled, and none of its machines has been repaired since.
    pub(super) is_unplugged: bool,
    /// The weeks in which a machine failed.
    pub(super) failure_weeks: Weeks,
    /// The weeks in which the service or the site went down.
    pub(super) outage_weeks: Weeks,
}

impl ProtocolDisplay for Availability {
    type DisplayState = DisplayState;

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        match (self, step.rule, step.trigger) {
            (Self::Service(service), Some(rule @ (FAIL | CORRELATED_FAILURE | UNPLUG)), _) => {
                display.is_unplugged |= rule == UNPLUG;
                display.failure_weeks.insert(step.now);
                if !service.machines.contains(&true) {
                    display.outage_weeks.insert(step.now);
                }
            }
            (Self::Service(service), _, &Trigger::Timer(Timer::Repair(machine))) => {
                display.is_unplugged &= !service.is_on_plug_a(machine);
            }
            (_, Some(CHECKPOINT_DONE), _) => {
                display.checkpoint_time = display.checkpoint_time + step.cx.params().checkpoint_duration;
            }
            (_, Some(ADD_SPARE), _) => display.checkpoint_time = Duration::ZERO,
            (_, Some(CLOSE), _) => display.outage_weeks.insert(step.now),
            _ => {}
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, _: &DisplayState) -> NodeSummary {
        match self {
            Availability::Site(site) => {
                let (role, hue) =
                    if site.down_services.is_empty() { ("open", Hue::Green) } else { ("closed", Hue::Red) };
                NodeSummary::new(role, Body::Monitor, hue)
                    .mood(if site.down_services.is_empty() { Mood::Fine } else { Mood::Worried })
                    .cell_if(knobs.spares > 0, "spares", site.spares)
                    .cell_if(site.weeks > 0, "closed in a year", format::downtime(site.annual_downtime.0))
            }
            Availability::Service(service) => {
                let (role, hue, mood) = match service.is_up() {
                    true => ("works", Hue::Blue, Mood::Fine),
                    false if service.checkpointing => ("saves", Hue::Amber, Mood::Busy),
                    false => ("failed", Hue::Red, Mood::Worried),
                };
                let machine = |(index, &is_up): (u64, &bool)| {
                    let plug = if service.is_on_plug_a(index) { "A" } else { "B" };
                    let (state, hue) = if is_up { ("up", Hue::Green) } else { ("down", Hue::Red) };
                    let card = if knobs.single_plug > 0 {
                        Card::new(plug).struck_out(!is_up)
                    } else {
                        Card::new(state)
                    };
                    card.hue(hue).solid(is_up)
                };
                NodeSummary::new(role, Body::Server, hue)
                    .mood(mood)
                    .cells([Cell::row("machines", (0..).zip(&service.machines).map(machine))])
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
        let mut unplugged = figures::services(global);
        unplugged.retain(|&(id, ..)| global.display(id).is_unplugged);
        let failed = unplugged.iter().find(|(_, service, _)| !service.is_up());
        vec![
            Observable::new("site.downtime", format::downtime(site.downtime.0)),
            Observable::new("site.availability", format!("{percent:.2}%")),
            Observable::new("site.weeks", site.weeks),
            Observable::new("site.spares", site.spares),
            Observable::new("plugs.pulled", unplugged.len()),
            Observable::new("plugs.outage", failed.map_or("none", |&(id, ..)| global.name(id))),
        ]
    }
}
