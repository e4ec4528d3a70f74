//! The State tab, which shows a node's state and highlights the changes made by the last event.

use faultline_model::{NodeId, Time, format};
use faultline_sim::{NodeView, Row, Status};

use super::provenance::provenance_panel;
use crate::checks::Summary;
use crate::session::{Session, Target, use_session};
use crate::ui::*;

/// With more nodes than this, the node picker uses a drop-down instead of buttons.
const MAX_BUTTONS: usize = 9;

/// The state panel.
#[component]
pub fn State() -> impl IntoView {
    let session = use_session();
    let displayed = Memo::new(move |_| displayed_node(session));
    view! {
        <LastEvent session/>
        <NodePicker session displayed/>
        {move || displayed.get().map(|node| view! { <Table session node/> })}
        <Summary/>
    }
}

/// Returns the selected node, falling back to the node of the most recent event and then the first node.
fn displayed_node(session: Session) -> Option<NodeId> {
    if let Some(Target::Node(node)) = session.selected.get() {
        return Some(node);
    }
    let last = session.with_timeline(|timeline| {
        timeline
            .events()
            .until(timeline.cursor())
            .iter()
            .rev()
            .take(64)
            .find(|event| event.kind.is_at_node())
            .copied()
    });
    last.flatten().map(|event| event.node).or_else(|| session.view().nodes.first().map(|node| node.node))
}

/// Buttons or a drop-down for selecting a node.
#[component]
fn NodePicker(session: Session, displayed: Memo<Option<NodeId>>) -> impl IntoView {
    let names = Memo::new(move |_| {
        session.view().nodes.iter().map(|node| (node.node, node.id.clone())).collect::<Vec<_>>()
    });
    let toggle = move |node: NodeId| {
        let was_selected = session.selected.get_untracked() == Some(Target::Node(node));
        session.selected.set((!was_selected).then_some(Target::Node(node)));
    };
    let button = move |(node, name): (NodeId, String)| {
        view! {
            <button
                type="button"
                class:shown=move || displayed.get() == Some(node)
                aria-pressed=move || (session.selected.get() == Some(Target::Node(node))).to_string()
                on:click=move |_| toggle(node)
                on:mouseenter=move |_| session.highlighted.set(Some(Target::Node(node)))
                on:mouseleave=move |_| session.highlighted.set(None)
            >
                {name}
            </button>
        }
    };
    let option = move |(node, name): (NodeId, String)| {
        view! { <option value=node.0 selected=move || displayed.get() == Some(node)>{name}</option> }
    };
    view! {
        <div class="chooser">
            {move || if names.with(Vec::len) <= MAX_BUTTONS {
                view! {
                    <div class="chooser-buttons" role="group" aria-label=tr!("Node")>
                        {names.get().into_iter().map(button).collect_view()}
                    </div>
                }
            } else {
                view! {
                    <select
                        class="select"
                        aria-label=tr!("Node")
                        on:change=move |event| if let Ok(index) = event_target_value(&event).parse() {
                            session.selected.set(Some(Target::Node(NodeId(index))));
                        }
                    >
                        {names.get().into_iter().map(option).collect_view()}
                    </select>
                }
            }}
        </div>
    }
}

/// A row of the state table.
#[derive(Clone, PartialEq)]
struct StateRow {
    label: String,
    /// The fragments of the value, each with a flag for whether it is highlighted.
    runs: Vec<(String, bool)>,
    changed: bool,
}

impl StateRow {
    fn plain(label: &str, text: String) -> StateRow {
        StateRow { label: label.to_owned(), runs: vec![(text, false)], changed: false }
    }
}

impl From<Row> for StateRow {
    fn from(row: Row) -> StateRow {
        let runs = row.runs.into_iter().map(|run| (run.text, run.highlighted)).collect();
        StateRow { label: row.label, runs, changed: row.changed }
    }
}

/// A table of the protocol's fields, followed by the node's environment.
#[component]
fn Table(session: Session, node: NodeId) -> impl IntoView {
    let table_rows = Memo::new(move |_| {
        let mut rows: Vec<StateRow> = session.rows(node).into_iter().map(StateRow::from).collect();
        if let Some(view) = session.node(node) {
            rows.extend(environment_rows(&view, session.view().time));
        }
        rows
    });
    let pinned = move || matches!(session.selected.get(), Some(Target::Node(_)));
    let heading = move || {
        let view = session.node(node)?;
        let status = match view.status {
            Status::Up => None,
            Status::Busy => Some(tr!("busy")),
            Status::Paused => Some(tr!("paused")),
            Status::Down => Some(tr!("crashed (volatile state lost)")),
            Status::Left => Some(tr!("left the cluster")),
        };
        Some(view! {
            <h2 class="node-name">
                {view.id}<span class="node-role">{translate(&view.role).to_owned()}</span>
                {status.map(|status| view! { <span class="node-health">{status}</span> })}
                <span class="node-note">{move || match (pinned(), session.cursor()) {
                    (true, _) => tr!("selected"),
                    (false, 0) => "",
                    (false, _) => tr!("last active"),
                }}</span>
            </h2>
        })
    };
    let row = |row: StateRow| {
        let render_run = |(text, highlighted): (String, bool)| match highlighted {
            true => view! { <mark>{text}</mark> },
            false => text.into_view(),
        };
        view! {
            <tr class:changed=row.changed>
                <th scope="row">{row.label}</th>
                <td>{row.runs.into_iter().map(render_run).collect_view()}</td>
            </tr>
        }
    };
    view! {
        {heading}
        <table class="state">
            <tbody>{move || table_rows.get().into_iter().map(row).collect_view()}</tbody>
        </table>
        {provenance_panel(session, node)}
    }
}

/// Returns rows for the state outside the protocol: clock, timers, inbox, disk and speed.
fn environment_rows(view: &NodeView, now: Time) -> Vec<StateRow> {
    let local = format::timestamp(Time(now.0.saturating_add_signed(view.offset)));
    let sign = if view.offset < 0 { '−' } else { '+' };
    let mut reading = format!("{local} ({sign}{})", format::duration(view.offset.unsigned_abs()));
    if view.drift != 0 {
        reading.push_str(&format!(" {:+} ppm", view.drift));
    }
    let mut rows = vec![StateRow::plain(tr!("clock"), reading)];
    let timer =
        |timer: &faultline_sim::TimerView| format!("{} {}", timer.kind, format::time_until(timer.due, now));
    let timers: Vec<String> = view.timers.iter().map(timer).collect();
    if !timers.is_empty() {
        let label = if timers.len() == 1 { tr!("timer") } else { tr!("timers") };
        rows.push(StateRow::plain(label, timers.join(" · ")));
    }
    if view.inbox_len > 0 {
        rows.push(StateRow::plain(tr!("inbox"), tr!("{count} waiting", count = view.inbox_len)));
    }
    if view.pending_writes > 0 {
        rows.push(StateRow::plain(
            tr!("disk"),
            trn!("{n} pending write", "{n} pending writes", view.pending_writes),
        ));
    }
    if view.slowdown_percent != 100 {
        rows.push(StateRow::plain(
            tr!("speed"),
            tr!("{percent}% of normal processing time", percent = view.slowdown_percent),
        ));
    }
    rows
}

/// The narration of the event at the cursor, with the rule that it followed and the rule's source.
#[component]
fn LastEvent(session: Session) -> impl IntoView {
    move || {
        let cursor = session.cursor();
        let narration = session.narrate(cursor)?;
        let (headline, reason) = (narration.headline, narration.reason);
        Some(view! {
            <div class="why">
                <b>{headline}</b>
                {reason.map(|reason| view! { <span>{reason}" "</span> })}
                {(!narration.source.is_empty()).then(|| view! { <cite>{narration.source.clone()}</cite> })}
            </div>
        })
    }
}
