//! The cached and the stored value side by side, and the cache's reasons.

use faultline_model::{LogColumns, LogRow, LogSlot, Logs, prelude::*};

use super::{CacheAside, HIT, INVALIDATE, Knobs, LEASE, Msg, Op, SET, WAIT};
use crate::all_clear::all_clear;
use crate::display_only::DisplayOnly;

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The last lease that the cache granted.
    granted: Option<u64>,
    /// The number of sets that the cache has rejected.
    rejected: u64,
    /// Whether an invalidation overtook the last set that the cache accepted.
    is_late: bool,
}

impl ProtocolDisplay for CacheAside {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        if step.sent().any(|(_, msg)| matches!(msg, Msg::Miss(..))) {
            display.granted = Some(self.deletes);
        }
        match (step.rule, step.trigger) {
            (Some(LEASE), _) => display.rejected += 1,
            (Some(SET), Trigger::Message(_, Msg::Set(lease, ..))) => display.is_late = *lease != self.deletes,
            _ => {}
        }
    }

    fn summary(&self, knobs: &Knobs, _: &Cast, display: &DisplayState) -> NodeSummary {
        let (body, hue) = match self.role {
            "cache" => (Body::Cache, Hue::Violet),
            "database" => (Body::Database, Hue::Teal),
            _ => (Body::Server, Hue::Blue),
        };
        let value = self.value.as_deref().map_or_else(|| Card::new(tr!("empty")).hue(Hue::Gray), Card::value);
        NodeSummary::new(self.role, body, hue).cells([Cell::row("value", [value])]).cells(
            (self.role == "cache" && knobs.leases).then(|| Cell::row("lease", lease_card(self, display))),
        )
    }

    fn figure(global: &GlobalState<'_, Self>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Logs).then(|| Figure::Logs(copies(global)))
    }

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let ids = ["cache", "database"].map(|role| global.cast.node_with_role(role));
        let [cached, stored] = ids.map(|id| (global.node)(id).0.value.as_deref());
        let stopped = ids.into_iter().find(|&id| !conditions.is_running(id));
        Some(match (cached, stored, stopped) {
            (Some(cached), Some(stored), _) if cached != stored && stopped != Some(ids[0]) => {
                SystemVerdict::new(
                    Tone::Bad,
                    tr!("The cache serves {cached}, but the database has {stored}"),
                    &ids[..1],
                )
            }
            (_, _, Some(id)) => SystemVerdict::new(
                Tone::Warn,
                tr!("{node} has stopped, so its requests go unanswered", node = global.name(id)),
                &[id],
            ),
            (Some(cached), ..) => all_clear(global, tr!("The cache serves {cached}, which is up to date")),
            _ => {
                SystemVerdict::new(Tone::Neutral, tr!("The cache is empty, so reads go to the database"), &[])
            }
        })
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Get(_) => MessageLabel::new("Get", "", Hue::Blue),
            Msg::Hit(_, value) => MessageLabel::new(msg!("Hit"), value, Hue::Green).reply(),
            Msg::Miss(_, lease, DisplayOnly(true)) => {
                MessageLabel::new(msg!("Miss"), format!("· #{lease}"), Hue::Gray).reply()
            }
            Msg::Miss(..) => MessageLabel::new(msg!("Miss"), "", Hue::Gray).reply(),
            Msg::Read(..) => MessageLabel::new("Read", "", Hue::Blue),
            Msg::Row(_, _, value) => MessageLabel::new(msg!("Row"), value, Hue::Green).reply(),
            Msg::Set(lease, value, DisplayOnly(true)) => {
                MessageLabel::new("Set", format!("{value} · #{lease}"), Hue::Amber)
            }
            Msg::Set(_, value, _) => MessageLabel::new("Set", value, Hue::Amber),
            Msg::Delete => MessageLabel::new("Delete", "", Hue::Red),
            Msg::Update(value) => MessageLabel::new("Update", value, Hue::Violet),
        }
    }

    fn observables(global: &GlobalState<'_, CacheAside>) -> Vec<Observable> {
        let [cache, database] =
            ["cache", "database"].map(|role| (global.node)(global.cast.node_with_role(role)).0);
        let display = global.display(global.cast.node_with_role("cache"));
        vec![
            Observable::new("cache.value", cache.value.as_deref().unwrap_or("empty")),
            Observable::new("cache.rejected", display.rejected),
            Observable::new("cache.late-set", u8::from(display.is_late)),
            Observable::new("cache.stale", u8::from(cache.value.is_some() && cache.value != database.value)),
            Observable::new("cache.leases", u8::from(global.params.leases)),
            Observable::new("cache.waiting", cache.waiting.len()),
            Observable::new("reads.stale", stale_reads(global)),
            Observable::new("database.value", database.value.as_deref().unwrap_or("empty")),
        ]
    }
}

/// Returns the cache's latest lease, struck out if it has been revoked.
fn lease_card(cache: &CacheAside, display: &DisplayState) -> Option<Card> {
    display
        .granted
        .map(|lease| Card::new(format!("#{lease}")).hue(Hue::Violet).struck_out(lease != cache.deletes))
}

/// Returns the cache's value and lease above the database's value.
fn copies(global: &GlobalState<'_, CacheAside>) -> Logs {
    let ids = ["cache", "database"].map(|role| global.cast.node_with_role(role));
    let [cache, database] = ids.map(|id| (global.node)(id).0);
    let freshness = if cache.value == database.value { tr!("fresh") } else { tr!("stale") };
    let cached = cache.value.as_deref().map(|value| Card::value(value).tag(freshness));
    let waiting = (!cache.waiting.is_empty())
        .then(|| Card::new(cache.waiting.len()).hue(Hue::Amber).tag(tr!("waiting")));
    let (mut headings, mut slots) = (vec![tr!("score").to_owned()], vec![LogSlot::new(cached.or(waiting))]);
    if global.params.leases {
        headings.push(tr!("lease").to_owned());
        slots.push(LogSlot::new(lease_card(cache, global.display(ids[0])).map(|card| {
            if card.struck_out { card.hue(Hue::Gray).tag(tr!("void")) } else { card.tag(tr!("valid")) }
        })));
    }
    let stored = vec![LogSlot::new(database.value.as_deref().map(Card::value))];
    let rows = vec![LogRow { node: ids[0], slots }, LogRow { node: ids[1], slots: stored }];
    Logs { columns: LogColumns::Named(headings), rows, ..Logs::default() }
}

/// Counts the reads that returned a value that had been overwritten before they began.
fn stale_reads(global: &GlobalState<'_, CacheAside>) -> usize {
    let (mut writes, mut count) = (Vec::<(&Symbol, Option<u32>)>::new(), 0);
    for record in global.history.iter() {
        match (&record.op, &record.returned) {
            (Op::Write(value), _) => writes.push((value, record.returned_event)),
            (Op::Read, Some((Response::Done(value), _))) => {
                let source = writes.iter().rposition(|write| write.0 == value).unwrap_or(writes.len());
                let mut later = writes.iter().skip(source + 1).filter_map(|write| write.1);
                count += usize::from(later.any(|event| event < record.invoked_event));
            }
            (Op::Read, _) => {}
        }
    }
    count
}

fn reason(cache: &CacheAside, display: &DisplayState, step: &Transition<'_, CacheAside>) -> Option<Reason> {
    let has_leases = step.cx.params().leases;
    let Trigger::Message(_, msg) = step.trigger else { return None };
    Some(match (step.rule?, msg) {
        (HIT, _) => {
            let value = cache.value.as_deref()?;
            Reason::new(tr!("Hit: I have {value}", value = value))
        }
        (WAIT, _) => Reason::new(tr!("Wait: a Set is on its way")).brief(tr!("Wait for the Set")),
        (SET, Msg::Set(lease, ..)) if has_leases => {
            Reason::new(tr!("Lease #{lease} is valid", lease = *lease))
        }
        (SET, Msg::Set(..)) => Reason::new(tr!("I store any Set")),
        (LEASE, Msg::Set(lease, ..)) => Reason::refusal(tr!("No: lease #{lease} is void", lease = *lease)),
        (INVALIDATE, _) if has_leases && display.granted == Some(cache.deletes - 1) => {
            Reason::new(tr!("That voids lease #{lease}", lease = cache.deletes - 1))
        }
        _ => return None,
    })
}
