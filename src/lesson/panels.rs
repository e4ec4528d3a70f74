//! The panels that a lesson adds to Details: one node's state, the event log, clocks and reachability.

use faultline_course::Panel;
use faultline_model::{NodeId, format};
use faultline_sim::{NodeView, OutlineRow, Status};

use super::player::LessonPlayer;
use crate::session::{use_playback, use_run};
use crate::ui::*;

/// The number of recent events in the event log.
const MAX_LISTED_EVENTS: u32 = 7;

/// The panels that the lesson lists, in order.
#[component]
pub fn Panels(player: LessonPlayer) -> impl IntoView {
    let lesson = player.lesson();
    let panel = |panel: &Panel| match panel {
        Panel::Knows(node) => view! { <NodeState node=node.clone()/> },
        Panel::Happened => view! { <EventLog/> },
        Panel::Clocks => view! { <Clocks/> },
        Panel::Reach => view! { <Reachability/> },
    };
    lesson.panels.iter().map(panel).collect_view()
}

/// One node's local state.
#[component]
fn NodeState(node: String) -> impl IntoView {
    let run = use_run();
    let name = node.clone();
    let rows = move || {
        let view = run.view();
        let id = view.nodes.iter().find(|view| view.id == name).map(|view| view.node);
        let rows = id.map(|id: NodeId| run.outline(id, &[])).unwrap_or_default();
        rows.into_iter()
            .map(|OutlineRow { row, depth, .. }| {
                let runs = row.runs.into_iter().map(|run| {
                    view! { <span class:chg=run.highlighted>{run.text}</span> }
                });
                view! { <dt style=format!("--depth: {depth}")>{row.label}</dt><dd>{runs.collect_view()}</dd> }
            })
            .collect_view()
    };
    view! {
        <div class="panel">
            <h3>{move || tr!("What {node} knows", node = run.name(&node))}</h3>
            <dl>{rows}</dl>
        </div>
    }
}

/// The latest events, as an omniscient observer sees them.
#[component]
fn EventLog() -> impl IntoView {
    let run = use_run();
    let lines = move || {
        let cursor = run.cursor();
        let first = cursor.saturating_sub(MAX_LISTED_EVENTS) + 1;
        let line = |event: u32| {
            let sentence = run.narrate(event)?;
            Some(view! { <li class:last=event == cursor>{sentence.text}</li> })
        };
        (first..=cursor).filter_map(line).collect_view()
    };
    let empty_note =
        move || (run.cursor() == 0).then(|| view! { <p class="lesson-quiet">{tr!("Nothing yet.")}</p> });
    view! {
        <div class="panel">
            <h3>{tr!("What really happened")}</h3>
            {empty_note}
            <ol>{lines}</ol>
        </div>
    }
}

/// A matrix of which servers can reach each other, and which suspect each other of having failed.
#[component]
fn Reachability() -> impl IntoView {
    let run = use_run();
    let rows = move || {
        let view = run.view();
        let servers: Vec<NodeView> = view.nodes.iter().filter(|node| !node.is_client).cloned().collect();
        let cell = |from: &NodeView, to: &NodeView| {
            let link = view.links.iter().find(|link| link.from.node == from.node && link.to.node == to.node);
            let suspected = from.suspects.contains(&to.id);
            let (mark, description) = link_status(link.map(|link| link.cut), from, to);
            let suspicion = if suspected { " †" } else { "" };
            let wrong = suspected && to.status != Status::Down;
            view! { <td class:chg=wrong title=description>{mark}{suspicion}</td> }
        };
        let row = |from: &NodeView| {
            let cells = servers.iter().map(|to| cell(from, to)).collect_view();
            view! { <tr><th scope="row">{run.name(&from.id)}</th>{cells}</tr> }
        };
        let headers =
            servers.iter().map(|to| view! { <th scope="col">{run.name(&to.id)}</th> }).collect_view();
        let rows = servers.iter().map(row).collect_view();
        view! { <thead><tr><th scope="col">{tr!("from \\ to")}</th>{headers}</tr></thead><tbody>{rows}</tbody> }
    };
    view! {
        <div class="panel reach">
            <h3>{tr!("Who reaches whom")}</h3>
            <table>{rows}</table>
            <p class="lesson-quiet">{tr!("✓ arrives · ✕ cut · ↓ down · ‖ paused · † presumed dead")}</p>
        </div>
    }
}

/// Returns the symbol and description for the fate of a message between two servers.
fn link_status(cut: Option<bool>, from: &NodeView, to: &NodeView) -> (&'static str, &'static str) {
    match (cut, from.status, to.status) {
        (None, ..) => ("", tr!("they do not talk to each other")),
        (_, Status::Down, _) => ("↓", tr!("the sender is down")),
        (_, _, Status::Down) => ("↓", tr!("the receiver is down")),
        (Some(true), ..) => ("✕", tr!("the link is cut")),
        (_, Status::Paused, _) => ("‖", tr!("the sender is paused")),
        (_, _, Status::Paused) => ("‖", tr!("the receiver is paused")),
        _ => ("✓", tr!("a message arrives")),
    }
}

/// True time, and every server's own clock below it.
#[component]
fn Clocks() -> impl IntoView {
    let (run, playback) = (use_run(), use_playback());
    let true_time = move || playback.time_us().max(0.0) as i64;
    let rows = move || {
        let view = run.view();
        let clocks = view.nodes.iter().filter(|node| !node.is_client);
        let row = |node: &NodeView| {
            let offset = node.offset;
            let time = move || format::local_time(true_time().saturating_add(offset));
            let sign = if offset > 0 { "+" } else { "" };
            let skew = (offset != 0).then(|| format!(" ({sign}{})", format::local_time(offset)));
            view! { <dt>{run.name(&node.id)}</dt><dd><span class:chg=offset != 0>{time}{skew}</span></dd> }
        };
        clocks.map(row).collect_view()
    };
    view! {
        <div class="panel clocks">
            <h3>{tr!("Clocks")}</h3>
            <dl><dt>{tr!("true time")}</dt><dd>{move || format::local_time(true_time())}</dd>{rows}</dl>
        </div>
    }
}
