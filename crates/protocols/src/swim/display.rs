//! Node summaries, message labels and observables.

use faultline_model::prelude::*;

use super::{Detector, Health, Knobs, MemberState, Msg, Swim, Update};

/// The size of the largest group whose cards show the whole membership list.
const MAX_LISTED_MEMBERS: usize = 4;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// This member's ID, which identifies its own entry in the displayed membership list.
    me: Option<NodeId>,
    /// The number of acks that other members have relayed to this one.
    indirect_acks: u64,
}

impl ProtocolDisplay for Swim {
    type DisplayState = DisplayState;

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        match step.trigger {
            Trigger::Boot => display.me = Some(step.cx.me()),
            Trigger::Message(from, Msg::Ack { target, .. }) if from != target => display.indirect_acks += 1,
            _ => {}
        }
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast, display: &DisplayState) -> NodeSummary {
        let members_with = |health| {
            let matching = self.members.iter().filter(move |(_, state)| state.health == health);
            matching.map(|(&id, _)| id).collect::<Vec<_>>()
        };
        let (suspects, faulty) = (members_with(Health::Suspect), members_with(Health::Faulty));
        // Avoid red, which would suggest that this member has failed.
        let (role, hue) = match (suspects.is_empty(), faulty.is_empty()) {
            (_, false) => ("confirming", Hue::Violet),
            (false, true) => ("suspecting", Hue::Amber),
            (true, true) => ("member", Hue::Blue),
        };
        let names_cell = |label, ids: &[NodeId]| match ids {
            [] => None,
            [a, b, rest @ ..] if !rest.is_empty() => {
                Some(Cell::new(label, format!("{} +{}", cast.format_names(&[*a, *b]), rest.len())))
            }
            ids => Some(Cell::new(label, cast.format_names(ids))),
        };
        let list_entry = |(id, _)| {
            let MemberState { health, incarnation } = self.member_state(id);
            let incarnation = if display.me == Some(id) { self.incarnation } else { incarnation };
            let text = match knobs.suspicion && !knobs.arrival_order {
                true => format!("{} #{incarnation}", health.name()),
                false => health.name().to_owned(),
            };
            Cell::row(cast.name(id), [Card::new(text).solid(true)])
        };
        let summary = NodeSummary::new(role, Body::Server, hue)
            .mood(if suspects.is_empty() { Mood::Fine } else { Mood::Worried })
            .cells(names_cell("faulty", &faulty))
            .cells(names_cell("suspects", &suspects))
            .cells(cast.iter().filter(|_| cast.len() <= MAX_LISTED_MEMBERS).map(list_entry))
            // While there is a suspect, show the time it has left to refute.
            .timer_arc(if suspects.is_empty() { "period" } else { "expire" });
        let show_incarnation = knobs.detector == Detector::Swim && self.incarnation > 0;
        if show_incarnation { summary.epoch("incarnation", self.incarnation) } else { summary }
    }

    fn observables(global: &GlobalState<'_, Self>) -> Vec<Observable> {
        let is_declared =
            |id| global.live_nodes().any(|(_, it)| it.member_state(id).health == Health::Faulty);
        let incarnations: u64 = global.nodes().map(|(_, member, _)| member.incarnation).sum();
        vec![
            Observable::new(
                "members.wrongly-faulty",
                global.live_nodes().filter(|&(id, _)| is_declared(id)).count(),
            ),
            Observable::new("members.incarnations", incarnations),
            Observable::new("acks.indirect", global.displays().map(|it| it.indirect_acks).sum::<u64>()),
        ]
    }

    fn verdict(global: &GlobalState<'_, Self>, _: &dyn Conditions) -> Option<SystemVerdict> {
        super::verdict::judge(global)
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        let describe = |updates: &[Update]| {
            let [Update { member, state }, rest @ ..] = updates else { return String::new() };
            let status = match state.health {
                Health::Faulty => state.health.name().to_owned(),
                health => format!("#{} {}", state.incarnation, health.name()),
            };
            format!("{} {status}{}", cast.name(*member), if rest.is_empty() { "" } else { " …" })
        };
        match msg {
            Msg::Ping { updates } if updates.is_empty() => MessageLabel::new("ping", "", Hue::Blue),
            Msg::Ping { updates } => MessageLabel::new("ping and tell", describe(updates), Hue::Blue),
            Msg::PingReq { target, .. } => MessageLabel::new("ping for me", cast.name(*target), Hue::Violet),
            Msg::Ack { target, updates } if updates.is_empty() => {
                MessageLabel::new("answer", cast.name(*target), Hue::Green).reply()
            }
            Msg::Ack { updates, .. } => {
                MessageLabel::new("answer and tell", describe(updates), Hue::Green).reply()
            }
            Msg::Heartbeat => MessageLabel::new("heartbeat", "", Hue::Amber),
        }
    }
}

impl Health {
    fn name(self) -> &'static str {
        match self {
            Health::Alive => "alive",
            Health::Suspect => "suspect",
            Health::Faulty => "faulty",
        }
    }
}
