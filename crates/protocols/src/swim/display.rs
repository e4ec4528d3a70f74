//! Node summaries, message labels and observables.

use faultline_model::prelude::*;

use super::{
    CONFIRM, DECLARE, Detector, Health, KEEP_ENTRY, Knobs, LEARN_ALIVE, LEARN_FAULTY, LEARN_SUSPECT,
    MemberState, Msg, OBJECT, PROBE_ACKED, REFUTE, Refutation, SUSPECT, Swim, TieBreak, Timer, Update,
};

/// The size of the largest group whose cards show the whole membership list.
const MAX_LISTED_MEMBERS: usize = 4;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// This member's ID, which identifies its own entry in the displayed membership list.
    me: Option<NodeId>,
    /// The number of acks that other members have relayed to this one.
    indirect_acks: u64,
    /// The target of the latest probe.
    target: Option<NodeId>,
}

impl ProtocolDisplay for Swim {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        display.target = self.probe.map(|probe| probe.target);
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
        let has_numbers = knobs.suspicion && has_numbers(knobs);
        let tile = |id: NodeId| {
            let MemberState { health, incarnation } = self.member_state(id);
            let name = cast.name(id);
            let is_numbered = has_numbers && self.members.contains_key(&id);
            let card =
                Card::new(if is_numbered { format!("{name} #{incarnation}") } else { name.to_owned() });
            card.tag(health.word()).hue(health.hue()).solid(health != Health::Alive)
        };
        let own =
            Card::new(format!("#{}", self.incarnation)).tag(tr!("my number")).hue(Hue::Blue).solid(true);
        let is_listed = (2..=MAX_LISTED_MEMBERS).contains(&cast.len());
        let others = || cast.iter().map(|(id, _)| id).filter(|&id| is_listed && display.me != Some(id));
        let list = is_listed.then(|| Cell::tiles("list", others().map(tile).collect()));
        let summary = NodeSummary::new(role, Body::Server, hue)
            .mood(if suspects.is_empty() { Mood::Fine } else { Mood::Worried })
            .cells(names_cell("faulty", &faulty))
            .cells(names_cell(msg!("suspects"), &suspects))
            .cells(list)
            // A lesson about one member can show its entry alone.
            .cells(others().map(|id| Cell::tiles(cast.name(id), vec![tile(id)]).detail()))
            .cells(has_numbers.then(|| Cell::tiles("number", vec![own]).detail()))
            // While there is a suspect, show the time it has left to refute.
            .timer_arc(if suspects.is_empty() { msg!("period") } else { msg!("expire") });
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

/// Returns `false` if updates are ordered by their arrival alone, so that incarnation numbers aren't worth showing.
fn has_numbers(knobs: &Knobs) -> bool {
    (knobs.refutation, knobs.tie) != (Refutation::Same, TieBreak::Latest)
}

fn reason(node: &Swim, display: &DisplayState, step: &Transition<'_, Swim>) -> Option<Reason> {
    let cast = step.cx.cast();
    Some(match (step.rule?, step.trigger) {
        (DECLARE | SUSPECT, _) => {
            Reason::new(tr!("No ack from {member}", member = cast.name(display.target?))).brief(tr!("No ack"))
        }
        (CONFIRM, Trigger::Timer(Timer::Expire(id))) => {
            Reason::new(tr!("No objection from {member}", member = cast.name(*id))).brief(tr!("Time’s up"))
        }
        (PROBE_ACKED, Trigger::Message(from, Msg::Ack { target, .. })) if from != target => Reason::new(tr!(
            "{helper} reached {member}",
            helper = cast.name(*from),
            member = cast.name(*target)
        )),
        (REFUTE | OBJECT, _) if has_numbers(step.cx.params()) => {
            Reason::new(tr!("I’m alive: #{number}", number = node.incarnation))
        }
        (OBJECT, _) => Reason::new(tr!("I’m alive!")),
        (LEARN_ALIVE | LEARN_SUSPECT | LEARN_FAULTY, Trigger::Message(from, _)) => {
            Reason::new(tr!("{member} told me", member = cast.name(*from)))
        }
        (KEEP_ENTRY, Trigger::Message(_, Msg::Ping { updates } | Msg::Ack { updates, .. })) => {
            let rumor = updates.iter().rfind(|it| node.member_state(it.member).health != it.state.health)?;
            let [ours, theirs] = [node.member_state(rumor.member), rumor.state]
                .map(|it| format!("{} #{}", it.health.word(), it.incarnation));
            Reason::refusal(tr!("No: {ours} beats {theirs}")).brief(tr!("No: {ours}"))
        }
        _ => return None,
    })
}

impl Health {
    fn word(self) -> &'static str {
        faultline_i18n::translate(self.name())
    }

    fn hue(self) -> Hue {
        match self {
            Health::Alive => Hue::Green,
            Health::Suspect => Hue::Amber,
            Health::Faulty => Hue::Red,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Health::Alive => msg!("alive"),
            Health::Suspect => msg!("suspect"),
            Health::Faulty => msg!("faulty"),
        }
    }
}
