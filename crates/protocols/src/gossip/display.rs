//! Node summaries, message labels, observables and the curve of an update's spread.

use faultline_model::{Curve, prelude::*};

use super::properties::GlobalRef;
use super::verdict::Spread;
use super::{COLLECT, Entry, Gossip, Knobs, Msg, Update};

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The local time at which the store last gained a version.
    pub(super) updated_at: Time,
}

impl ProtocolDisplay for Gossip {
    type DisplayState = DisplayState;

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        if step.wrote_to_disk() && step.rule != Some(COLLECT) {
            display.updated_at = step.now;
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, _: &DisplayState) -> NodeSummary {
        // With preloaded keys, show plain replicas. Otherwise use the paper's epidemic states.
        let summary = match (knobs.keys > 0, self.store.is_empty(), self.hot.is_empty()) {
            (true, _, _) => NodeSummary::new("replica", Body::Server, Hue::Teal),
            (false, true, _) => NodeSummary::new("susceptible", Body::Server, Hue::Slate),
            (false, false, false) => NodeSummary::new("infective", Body::Server, Hue::Pink),
            (false, false, true) => NodeSummary::new("removed", Body::Server, Hue::Green),
        };
        let summary = if self.store.len() > 2 {
            summary.cell("keys", self.store.len())
        } else {
            let card = |entry: &Entry| {
                let card = Card::new(display_value(&entry.value)).solid(entry.value.is_some());
                // Numbered updates get a color each, which shows how far they have spread.
                match card.text.parse() {
                    Ok(number) => card.epoch(number),
                    Err(_) => card,
                }
            };
            summary.cells(self.store.iter().map(|(key, entry)| Cell::row(&key.to_string(), [card(entry)])))
        };
        if self.compared > 0 { summary.cell("compared", self.compared) } else { summary }
    }

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        super::verdict::judge(global, conditions)
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        let describe = |updates: &[Update]| match updates {
            [] => String::new(),
            [Update { key, value: Some(value), .. }] => format!("{key}={value}"),
            [Update { key, value: None, .. }] => format!("{key} deleted"),
            many => format!("{} updates", many.len()),
        };
        match msg {
            Msg::Push(updates) | Msg::Tell(updates) => {
                MessageLabel::new("push", describe(updates), Hue::Amber)
            }
            Msg::Pull(updates) => MessageLabel::new("pull", describe(updates), Hue::Blue),
            Msg::Feedback(feedback) => {
                let already_known = feedback.iter().all(|(_, already_known)| *already_known);
                MessageLabel::new(if already_known { "knew it" } else { "news" }, "", Hue::Gray).reply()
            }
            Msg::Hashes(nodes) => {
                let level = nodes.first().map_or(0, |(node, _)| node.ilog2());
                let label = MessageLabel::new("hashes", format!("level {level}"), Hue::Violet);
                MessageLabel { reply: level > 0, ..label }
            }
            Msg::Entries { updates, is_reply, .. } => {
                let text = if updates.is_empty() { "none".to_owned() } else { describe(updates) };
                let verb = if *is_reply { "newer entries" } else { "entries" };
                MessageLabel { reply: *is_reply, ..MessageLabel::new(verb, text, Hue::Teal) }
            }
        }
    }

    fn figure(global: &GlobalState<'_, Gossip>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Curve).then(|| Figure::Curve(spread_by_round(global)))
    }

    /// The counts of informed sites assume that the stores start empty and that there is one update.
    fn observables(global: &GlobalState<'_, Gossip>) -> Vec<Observable> {
        let live = global.live_nodes().count();
        let informed = global.live_nodes().filter(|(_, site)| !site.store.is_empty()).count();
        let spread = Spread::latest(global);
        let versions: SortedSet<_> = global
            .live_nodes()
            .map(|(_, site)| spread.as_ref().and_then(|it| site.store.get(&it.key)).map(|it| it.timestamp))
            .collect();
        vec![
            Observable::new("sites.live", live),
            Observable::new("sites.informed", informed),
            Observable::new("sites.uninformed", live - informed),
            Observable::new("gossip.round", global.now.0 / global.params.round.0),
            Observable::new("update.versions", versions.len()),
            Observable::new("update.rounds", spread.and_then(|it| it.rounds(global)).unwrap_or(0)),
        ]
    }
}

pub(super) fn display_value(value: &Option<Symbol>) -> &str {
    value.as_deref().unwrap_or("deleted")
}

/// Plots the spread of a single update: how many sites had it at the end of each round. The curve ends at
/// the last round that informed a site.
fn spread_by_round(global: GlobalRef<'_, '_>) -> Curve {
    /// Later rounds are left out, since anti-entropy can take days to reach a site.
    const MAX_ROUNDS: u64 = 100;
    let informed = global.nodes().filter(|(_, site, _)| !site.store.is_empty());
    let rounds: Vec<u64> =
        informed.map(|(id, ..)| global.display(id).updated_at.0 / global.params.round.0).collect();
    let last = rounds.iter().copied().fold(0, u64::max).min(MAX_ROUNDS);
    let limit = global.cast.len() as u64;
    Curve {
        title: tr!("Servers with the update").to_owned(),
        step_name: tr!("Round").to_owned(),
        counts: (0..=last).map(|end| rounds.iter().filter(|&&round| round <= end).count() as u64).collect(),
        limit,
        limit_label: tr!("all {count}", count = limit),
        hue: Hue::Pink,
    }
}
