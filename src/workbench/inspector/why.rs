//! The explanation of an event: its rule, its chain of causes, its state changes and its effects.
//! Browsing the chain doesn't move the cursor.

use faultline_model::NodeId;
use faultline_scene::Names;
use faultline_sim::{CauseKind, Narration, TextRun, Timeline, cause_chain, effects, rows};

use super::message;
use super::state::value;
use crate::session::{use_playback, use_run, use_selection};
use crate::ui::widgets::{Icon, focus_on};
use crate::ui::*;
use crate::workbench::event_chain::{self, ChainItem};
use crate::workbench::{PanelView, use_panes};

/// The maximum number of effects listed.
const MAX_EFFECTS: usize = 40;

/// A field of a node's state that an event changed.
#[derive(Clone, Debug, PartialEq)]
struct Change {
    label: String,
    before: String,
    after: Vec<TextRun>,
}

/// An event's explanation, formatted for display.
#[derive(Clone, Debug, PartialEq)]
struct EventDetails {
    time: String,
    narration: Narration,
    node: String,
    causes: Vec<ChainItem>,
    changes: Vec<Change>,
    effects: Vec<ChainItem>,
}

/// The explanation of the event with the given number.
#[component]
pub fn Why(event: u32) -> impl IntoView {
    let run = use_run();
    let revision = Memo::new(move |_| run.events_revision());
    let details = Memo::new(move |_| {
        revision.get();
        let names = run.names();
        untrack(|| run.with_timeline(|timeline| explain(timeline, &names, event))).flatten()
    });
    move || details.get().map(|details| render(event, details))
}

fn explain(timeline: &Timeline, names: &Names, event: u32) -> Option<EventDetails> {
    let events = timeline.events();
    let record = *events.get(event)?;
    let causes = cause_chain(events, event);
    let steps =
        causes.iter().map(|cause| ChainItem::new(timeline, names, cause.event, cause_label(cause.kind)));
    let ChainItem { text: headline, time, .. } = ChainItem::new(timeline, names, event, "");
    Some(EventDetails {
        time,
        narration: Narration { headline, ..names.narrate(timeline, event)? },
        node: names.of(timeline.world().cast().name(record.node)).to_owned(),
        causes: steps.collect(),
        changes: changes(timeline, names, event, record.node),
        effects: effects(events, event, MAX_EFFECTS)
            .into_iter()
            .map(|effect| ChainItem::new(timeline, names, effect, ""))
            .collect(),
    })
}

/// Returns a label for the relation between a cause and its effect.
fn cause_label(kind: CauseKind) -> &'static str {
    match kind {
        CauseKind::Sent => tr!("sent by"),
        CauseKind::Armed => tr!("set by"),
        CauseKind::Wrote => tr!("requested by"),
        CauseKind::StartedJob => tr!("started by"),
        CauseKind::Queued => tr!("queued since"),
    }
}

/// Returns the fields of `node`'s state that `event` changed.
fn changes(timeline: &Timeline, names: &Names, event: u32, node: NodeId) -> Vec<Change> {
    let [before, after] = [event - 1, event].map(|event| timeline.world_after(event));
    let (Some(old_state), Some(new_state)) = (before.node_state(node), after.node_state(node)) else {
        return vec![];
    };
    let cast = &names.rename(after.cast());
    let old_rows = rows(None, &old_state, cast);
    let old_value = |label: &str| {
        let row = old_rows.iter().find(|row| row.label == label);
        row.map(|row| row.runs.iter().map(|run| run.text.as_str()).collect()).unwrap_or_default()
    };
    let changed = rows(Some(&old_state), &new_state, cast).into_iter().filter(|row| row.changed);
    changed.map(|row| Change { before: old_value(&row.label), label: row.label, after: row.runs }).collect()
}

fn render(event: u32, details: EventDetails) -> View {
    let (playback, selection) = (use_playback(), use_selection());
    let EventDetails { time, narration, node, causes, changes, effects } = details;
    let Narration { headline, reason, source, .. } = narration;
    let (run, panes) = (use_run(), use_panes());
    let describe =
        |timeline: &Timeline| message::describe(timeline, &run.names(), timeline.event(event)?.msg_id?);
    let message = untrack(|| run.with_timeline(describe)).flatten();
    let show_list = move |_| {
        selection.select(None);
        panes.open(PanelView::Events);
        request_animation_frame(|| _ = focus_on("#view-panel"));
    };
    let seek = move |_| playback.pause_at(event);
    view! {
        <div class="why-bar">
            <button type="button" class="chip" on:click=show_list>{Icon::Back.view()}{tr!("All events")}</button>
            <button type="button" class="chip" on:click=seek>{tr!("Go to event {event}")}</button>
        </div>
        <h2 class="why-head" tabindex="-1">{tr!("Event {event}")}<span class="node-note">{time}</span></h2>
        <div class="why"><b>{headline}</b>{reason}" "<cite>{source}</cite></div>
        {message.map(|(heading, fields)| view! { <h3>{heading}</h3>{fields} })}
        {(!changes.is_empty()).then(|| changes_table(&node, changes))}
        {event_chain::list(tr!("Causes"), "why-chain", causes, focus_next_cause)}
        {event_chain::list(tr!("Effects"), "why-effects", effects, focus_next_cause)}
    }
}

/// Moves the focus to the next cause after the user follows a link.
fn focus_next_cause() {
    request_animation_frame(|| {
        if !focus_on(".why-chain button") {
            focus_on(".why-head");
        }
    });
}

fn changes_table(node: &str, changes: Vec<Change>) -> View {
    let row = |Change { label, before, after }| {
        view! { <tr><th scope="row">{label}</th><td><del>{before}</del>" "{value(after)}</td></tr> }
    };
    view! {
        <h3>{tr!("Changes on {node}")}</h3>
        <table class="state changes"><tbody>{changes.into_iter().map(row).collect_view()}</tbody></table>
    }
}
