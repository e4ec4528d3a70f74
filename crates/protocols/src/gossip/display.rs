//! Node summaries, message labels, observables and the curve of an update's spread.

use faultline_model::{Curve, LogColumns, LogRow, LogSlot, Logs, prelude::*};

use super::properties::GlobalRef;
use super::verdict::Spread;
use super::{
    COLLECT, Entry, Gossip, Holders, KEEP_TOMBSTONE, Key, Knobs, LOSE_INTEREST, MERGE, MERGE_REPLY, Mode,
    Msg, StopRule, Timer, Update,
};

const DAY: Duration = Duration::secs(86_400);

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The local time at which the store last gained a version.
    pub(super) updated_at: Time,
}

impl ProtocolDisplay for Gossip {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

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
        let summary =
            summary.timer_arc(if knobs.mode == Mode::Off { msg!("compare") } else { msg!("round") });
        let summary = if self.store.len() > 2 {
            summary.cell("keys", self.store.len())
        } else {
            let tiles = self
                .store
                .iter()
                .map(|(key, entry)| Cell::tiles(&key.to_string(), vec![self.tile(*key, entry, knobs)]));
            let blank = Cell::tiles("k1", vec![Card::new("–").hue(Hue::Gray)]);
            summary.cells(tiles).cells(self.store.is_empty().then_some(blank))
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
            [Update { key, value: None, .. }] => tr!("{key} deleted"),
            many => tr!("{count} updates", count = many.len()),
        };
        match msg {
            Msg::Push(updates) | Msg::Tell(updates) => {
                MessageLabel::new("push", describe(updates), Hue::Amber)
            }
            Msg::Pull(updates) => MessageLabel::new("pull", describe(updates), Hue::Blue),
            Msg::Feedback(feedback) => {
                let already_known = feedback.iter().all(|(_, already_known)| *already_known);
                MessageLabel::new(if already_known { msg!("knew it") } else { msg!("news") }, "", Hue::Gray)
                    .reply()
            }
            Msg::Hashes(nodes) => {
                let level = nodes.first().map_or(0, |(node, _)| node.ilog2());
                let label = MessageLabel::new("hashes", tr!("level {level}"), Hue::Violet);
                MessageLabel { reply: level > 0, ..label }
            }
            Msg::Entries { updates, is_reply, .. } => {
                let text = if updates.is_empty() { "none".to_owned() } else { describe(updates) };
                let verb = if *is_reply { msg!("newer entries") } else { "entries" };
                MessageLabel { reply: *is_reply, ..MessageLabel::new(verb, text, Hue::Teal) }
            }
        }
    }

    fn figure(global: &GlobalState<'_, Gossip>, kind: FigureKind) -> Option<Figure> {
        match kind {
            FigureKind::Curve => Some(Figure::Curve(spread_by_round(global))),
            FigureKind::Logs if global.params.grace == Duration::ZERO => Some(Figure::Logs(rumors(global))),
            FigureKind::Logs => Some(Figure::Logs(replicas(global))),
            _ => None,
        }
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

impl Gossip {
    /// Returns an entry's value and, if the site will lose interest in it, its progress toward that.
    fn tile(&self, key: Key, entry: &Entry, knobs: &Knobs) -> Card {
        let card = Card::new(display_value(&entry.value)).solid(entry.value.is_some());
        // Numbered updates get a color each, which shows how far they have spread.
        if let Ok(number) = card.text.parse::<u64>() {
            return Card { text: format!("v{number}"), ..card.epoch(number) };
        }
        match self.hot.get(&key) {
            Some(&count) if knobs.stop == StopRule::Counter && count > 0 => {
                card.hue(Hue::Pink).tag(trn!("{n} repeat", "{n} repeats", count))
            }
            Some(_) => card.hue(Hue::Pink),
            None => card.hue(Hue::Green),
        }
    }
}

fn reason(site: &Gossip, _: &DisplayState, step: &Transition<'_, Gossip>) -> Option<Reason> {
    let cast = step.cx.cast();
    Some(match (step.rule?, step.trigger) {
        (LOSE_INTEREST, Trigger::Message(from, _)) => {
            Reason::new(tr!("{peer} knew, so I stop", peer = cast.name(*from))).brief(tr!("I stop"))
        }
        (MERGE | MERGE_REPLY, Trigger::Message(from, _)) if step.wrote_to_disk() => {
            Reason::new(tr!("Copied from {peer}", peer = cast.name(*from)))
        }
        (COLLECT, _) => Reason::new(tr!("Tombstone discarded")),
        (KEEP_TOMBSTONE, Trigger::Timer(Timer::Collect(key))) => {
            let (count, total) = (site.store.get(key)?.held_by.len(), cast.len());
            Reason::new(tr!("Seen by {count} of {total}, so I keep it")).brief(tr!("I keep it"))
        }
        _ => return None,
    })
}

/// Returns the key of the newest entry at any site, running or not.
fn latest_key(global: GlobalRef<'_, '_>) -> Option<Key> {
    let entries = global.nodes().flat_map(|(_, site, _)| site.store.iter());
    entries.max_by_key(|(_, entry)| entry.timestamp).map(|(key, _)| *key)
}

/// Returns each site's version of the key that was updated last.
fn rumors(global: GlobalRef<'_, '_>) -> Logs {
    let key = latest_key(global);
    let row = |(node, site, _): (NodeId, &Gossip, bool)| {
        let entry = key.and_then(|key| Some(site.tile(key, site.store.get(&key)?, global.params)));
        LogRow { node, slots: vec![LogSlot::new(entry)] }
    };
    Logs {
        columns: LogColumns::Named(vec![tr!("value").to_owned()]),
        rows: global.nodes().map(row).collect(),
        ..Logs::default()
    }
}

/// Describes what decides when a tombstone is discarded: its holders, or else its age if that's a matter of days.
fn tombstone_progress(entry: &Entry, global: GlobalRef<'_, '_>) -> String {
    match global.params.wait_for {
        Holders::None if global.params.grace < DAY => String::new(),
        Holders::None => match global.now.since(entry.timestamp.time).0 / DAY.0 {
            0 => tr!("today").to_owned(),
            days => trn!("{n} day ago", "{n} days ago", days),
        },
        Holders::Majority | Holders::All => tr!("seen by {count}", count = entry.held_by.len()),
    }
}

/// Returns each site's value or tombstone for the key that was updated last. A value that the site had deleted is red.
fn replicas(global: GlobalRef<'_, '_>) -> Logs {
    let key = latest_key(global);
    let row = |(node, site, _): (NodeId, &Gossip, bool)| {
        let entry = key.and_then(|key| site.store.get(&key));
        let value = entry.and_then(|entry| {
            let card = Card::value(entry.value.as_deref()?);
            let is_back = global.ghost.0.get(&(node, key?)).is_some_and(|&deleted| entry.timestamp < deleted);
            Some(if is_back { card.hue(Hue::Red) } else { card })
        });
        let tombstone = entry.filter(|entry| entry.value.is_none()).map(|entry| {
            Card::new(tr!("deleted")).tag(tombstone_progress(entry, global)).hue(Hue::Slate).solid(true)
        });
        LogRow { node, slots: [value, tombstone].map(LogSlot::new).into() }
    };
    Logs {
        columns: LogColumns::Named(vec![tr!("value").to_owned(), tr!("tombstone").to_owned()]),
        rows: global.nodes().map(row).collect(),
        ..Logs::default()
    }
}

pub(super) fn display_value(value: &Option<Symbol>) -> &str {
    value.as_deref().unwrap_or("deleted")
}

/// Plots the spread of the latest update: how many sites had it at the end of each round, counting from the one in
/// which it was made. The curve ends at the last round that informed a site.
fn spread_by_round(global: GlobalRef<'_, '_>) -> Curve {
    /// Later rounds are left out, since anti-entropy can take days to reach a site.
    const MAX_ROUNDS: u64 = 100;
    let newest = |site: &Gossip| site.store.values().map(|entry| entry.timestamp).max();
    let latest = global.nodes().filter_map(|(_, site, _)| newest(site)).max();
    let informed = global.nodes().filter(|(_, site, _)| latest.is_some() && newest(site) == latest);
    let mut rounds: Vec<u64> =
        informed.map(|(id, ..)| global.display(id).updated_at.0 / global.params.round.0).collect();
    let first = rounds.iter().copied().min().unwrap_or(0);
    rounds.iter_mut().for_each(|round| *round -= first);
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
