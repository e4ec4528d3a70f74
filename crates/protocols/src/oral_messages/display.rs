//! The generals on the stage: cards, message labels, the tally of orders and observables.

use faultline_model::prelude::*;
use faultline_model::{Tally, TallyAnswer, TallyCell, TallyRound};

use super::properties::deciders;
use super::{COMMANDER, General, Global, Knobs, Lieutenant, Msg, Order};

/// The most generals that a row names. It counts them if there are more.
const MAX_NAMES: usize = 2;

impl Order {
    fn hue(self) -> Hue {
        if self == Order::Attack { Hue::Amber } else { Hue::Blue }
    }

    fn text(self) -> &'static str {
        if self == Order::Attack { tr!("attack") } else { tr!("retreat") }
    }
}

impl ProtocolDisplay for General {
    type DisplayState = ();

    fn summary(&self, knobs: &Knobs, cast: &Cast, _: &()) -> NodeSummary {
        let lieutenant = match self {
            General::Lieutenant(lieutenant) => lieutenant,
            General::Traitor(_) => return NodeSummary::new(msg!("traitor"), Body::Server, Hue::Pink),
            General::Commander { order } => {
                let card = Card::new(order.text()).hue(order.hue()).solid(true);
                return NodeSummary::new(msg!("commander"), Body::Server, Hue::Slate)
                    .cells([Cell::row(msg!("orders"), [card])]);
            }
        };
        let (role, hue) = match lieutenant.decision {
            None => (msg!("undecided"), Hue::Slate),
            Some(order @ Order::Attack) => (msg!("attacks"), order.hue()),
            Some(order @ Order::Retreat) => (msg!("retreats"), order.hue()),
        };
        let votes = lieutenant.votes(&[COMMANDER], knobs, cast);
        let row = |label, order: Order| {
            let voters = votes.iter().filter(|(_, vote)| *vote == Some(order));
            let mut cards: Vec<Card> = voters.map(|&(id, _)| Card::new(cast.name(id))).collect();
            if cards.len() > MAX_NAMES {
                cards = vec![Card::new(tr!("{count} votes", count = cards.len()))];
            }
            Cell::row(label, cards.into_iter().map(|card| card.hue(order.hue()).solid(true)))
        };
        NodeSummary::new(role, Body::Server, hue)
            .cells([row(msg!("attack"), Order::Attack), row(msg!("retreat"), Order::Retreat)])
    }

    fn verdict(global: &Global<'_>, _: &dyn Conditions) -> Option<SystemVerdict> {
        if !global.is_safe() {
            return None;
        }
        let undecided = deciders(global, None).len();
        let (tone, text) = if undecided > 0 {
            (
                Tone::Neutral,
                trn!(
                    "{n} loyal general has yet to decide",
                    "{n} loyal generals have yet to decide",
                    undecided
                ),
            )
        } else if deciders(global, Some(Order::Attack)).is_empty() {
            (Tone::Good, tr!("The loyal generals retreat together").to_owned())
        } else {
            (Tone::Good, tr!("The loyal generals attack together").to_owned())
        };
        Some(SystemVerdict::new(tone, text, &[]))
    }

    fn label(Msg::Order { path, value }: &Msg, _: &Cast) -> MessageLabel {
        MessageLabel::new(if path.len() == 1 { "Order" } else { msg!("Relay") }, value.text(), value.hue())
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Tally).then(|| Figure::Tally(tally(global)))
    }

    /// Returns these observables:
    ///
    /// - `loyal.attacking`, `loyal.retreating` and `loyal.undecided`, which count lieutenants
    /// - `loyal.conflicted`, the number that have heard both orders
    /// - `traitors.owed`, the number of messages that the traitors have yet to send
    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let (mut conflicted, mut owed) = (0, 0);
        for (_, general, _) in global.nodes() {
            match general {
                General::Lieutenant(Lieutenant { heard, .. }) => {
                    conflicted +=
                        usize::from(heard.values().any(|value| Some(value) != heard.values().next()));
                }
                General::Traitor(traitor) => owed += traitor.owed.len(),
                General::Commander { .. } => {}
            }
        }
        vec![
            Observable::new("loyal.attacking", deciders(global, Some(Order::Attack)).len()),
            Observable::new("loyal.retreating", deciders(global, Some(Order::Retreat)).len()),
            Observable::new("loyal.undecided", deciders(global, None).len()),
            Observable::new("loyal.conflicted", conflicted),
            Observable::new("traitors.owed", owed),
        ]
    }
}

/// Shows who told whom what, with a column for each loyal lieutenant. Its own row has the commander's order.
fn tally(global: &Global<'_>) -> Tally {
    let voters: Vec<NodeId> = global.nodes().map(|(id, ..)| id).filter(|&id| id != COMMANDER).collect();
    let column = |&id: &NodeId| {
        let (General::Lieutenant(listener), _) = (global.node)(id) else { return None };
        let heard = listener.votes(&[COMMANDER], global.params, global.cast);
        let cell = |&row: &NodeId| {
            let source = if row == id { COMMANDER } else { row };
            let order = heard.iter().find(|vote| vote.0 == source).and_then(|vote| vote.1);
            let general = global.name(source);
            let caption = if row == id { tr!("says {general}") } else { tr!("via {general}") };
            TallyCell {
                answer: order.map(|_| TallyAnswer::Voted),
                value: order.map(|order| Card::new(order.text()).hue(order.hue()).tag(caption)),
                asked_by: Some(if row == id { COMMANDER } else { id }),
                ..TallyCell::default()
            }
        };
        let tone = if global.is_safe() { Tone::Good } else { Tone::Bad };
        let (result, tone) = match listener.decision {
            None => (tr!("waits"), Tone::Neutral),
            Some(Order::Attack) => (tr!("attacks"), tone),
            Some(Order::Retreat) => (tr!("retreats"), tone),
        };
        Some(TallyRound {
            label: tr!("to {general}", general = global.name(id)),
            value: None,
            cells: voters.iter().map(cell).collect(),
            result: result.to_owned(),
            tone,
        })
    };
    let rounds = voters.iter().filter_map(column).collect();
    Tally { needed: None, voters, rounds }
}
