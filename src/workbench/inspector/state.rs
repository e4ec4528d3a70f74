//! The State tab: the fields and actions of the selected node, message or link.

use faultline_model::{NodeId, Time, format};
use faultline_sim::{NodeView, OutlineRow, Row, Status, TextRun};

use super::message::Message;
use super::next::Next;
use crate::session::{CurrentRun, Target, use_playback, use_run, use_selection};
use crate::stage::Actions;
use crate::ui::*;

/// With more nodes than this, the node picker uses a drop-down instead of buttons.
const MAX_BUTTONS: usize = 9;

/// The state panel.
#[component]
pub fn State() -> impl IntoView {
    let (run, selection) = (use_run(), use_selection());
    let playback = use_playback();
    let target = Memo::new(move |shown: Option<&Option<Target>>| match (selection.selected(), shown) {
        (Some(Target::Event(event)), _) => {
            run.event(event).map(|event| event.msg_id.map_or(Target::Node(event.node), Target::Msg))
        }
        (Some(target), _) => Some(target),
        // During playback, the last active node changes too fast to read.
        (None, Some(Some(Target::Node(node)))) if playback.is_playing() && run.node(*node).is_some() => {
            Some(Target::Node(*node))
        }
        (None, _) => last_active_node(run).map(Target::Node),
    });
    let displayed = Memo::new(move |_| match target.get() {
        Some(Target::Node(node)) => Some(node),
        _ => None,
    });
    let toggled = RwSignal::new(Vec::<String>::new());
    let details = move || match target.get()? {
        Target::Node(node) => Some(view! { <Table node toggled/><Next node/> }),
        Target::Msg(id) => Some(view! { <Message id/> }),
        Target::Link(from, to) => Some(view! { <Link from to/> }),
        Target::Event(_) | Target::Kind(_) => None,
    };
    view! { <NodePicker displayed/>{details} }
}

/// Returns the node of the most recent event, or else the first node.
fn last_active_node(run: CurrentRun) -> Option<NodeId> {
    let last = run.with_timeline(|timeline| {
        timeline
            .events()
            .until(timeline.cursor())
            .iter()
            .rev()
            .take(64)
            .find(|event| event.kind.is_at_node())
            .copied()
    });
    last.flatten().map(|event| event.node).or_else(|| run.view().nodes.first().map(|node| node.node))
}

/// Buttons or a drop-down for selecting a node.
#[component]
fn NodePicker(displayed: Memo<Option<NodeId>>) -> impl IntoView {
    let (run, selection) = (use_run(), use_selection());
    let names = Memo::new(move |_| {
        run.view().nodes.iter().map(|node| (node.node, run.name(&node.id))).collect::<Vec<_>>()
    });
    let toggle = move |node: NodeId| {
        let was_selected = untrack(|| selection.selected()) == Some(Target::Node(node));
        selection.select((!was_selected).then_some(Target::Node(node)));
    };
    let button = move |(node, name): (NodeId, String)| {
        view! {
            <button
                type="button"
                class:shown=move || displayed.get() == Some(node)
                aria-pressed=move || (selection.selected() == Some(Target::Node(node))).to_string()
                on:click=move |_| toggle(node)
                on:mouseenter=move |_| selection.highlight(Some(Target::Node(node)))
                on:mouseleave=move |_| selection.highlight(None)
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
                            selection.select(Some(Target::Node(NodeId(index))));
                        }
                    >
                        {names.get().into_iter().map(option).collect_view()}
                    </select>
                }
            }}
        </div>
    }
}

/// A table of the protocol's fields, followed by the node's environment.
#[component]
fn Table(
    node: NodeId,
    /// The paths of the groups that the user has opened or closed.
    toggled: RwSignal<Vec<String>>,
) -> impl IntoView {
    let run = use_run();
    let table_rows = Memo::new(move |_| {
        let mut rows = run.outline(node, &toggled.read());
        if let Some(view) = run.node(node) {
            rows.extend(environment_rows(&view, run.view().time));
        }
        rows
    });
    let heading = move || {
        // The stage's view has the lesson's word for the role.
        let view = run.with_timeline(|timeline| timeline.world().node(node))??;
        let status = match view.status {
            Status::Up => None,
            Status::Busy => Some(tr!("busy")),
            Status::Paused => Some(tr!("paused")),
            Status::Down => Some(tr!("crashed (volatile state lost)")),
            Status::Left => Some(tr!("left the cluster")),
        };
        Some(view! {
            <h2 class="node-name">
                {run.name(&view.id)}<span class="node-role">{translate(&view.role).to_owned()}</span>
                {status.map(|status| view! { <span class="node-health">{status}</span> })}
            </h2>
        })
    };
    let paths = move || table_rows.with(|rows| rows.iter().map(|row| row.path.clone()).collect::<Vec<_>>());
    view! {
        {heading}
        <Actions target=Target::Node(node)/>
        <table class="state">
            <tbody><For each=paths key=Clone::clone let(path)>{table_row(table_rows, path, toggled)}</For></tbody>
        </table>
    }
}

/// Renders the row at `path`. Its button outlives changes to the value, so that it keeps the focus during playback.
fn table_row(rows: Memo<Vec<OutlineRow>>, path: String, toggled: RwSignal<Vec<String>>) -> View {
    let path = StoredValue::new(path);
    let line = Memo::new(move |_| {
        let path = path.read_value();
        rows.with(|rows| rows.iter().find(|row| row.path == *path).cloned())
    });
    let (depth, label) = line.get_untracked().map(|line| (line.depth, line.row.label)).unwrap_or_default();
    let is_open = Memo::new(move |_| line.with(|line| line.as_ref()?.is_open));
    let is_group = Memo::new(move |_| is_open.get().is_some());
    let toggle = move |_| {
        let path = path.get_value();
        toggled.update(|paths| match paths.iter().position(|other| *other == path) {
            Some(index) => drop(paths.remove(index)),
            None => paths.push(path),
        });
    };
    let header = move || match is_group.get() {
        true => view! {
            <button type="button" aria-expanded=move || is_open.get().map(|open| open.to_string()) on:click=toggle>
                {label.clone()}
            </button>
        },
        false => label.clone().into_view(),
    };
    view! {
        <tr class:changed=move || line.get().is_some_and(|line| line.row.changed) class:state-group=is_group>
            <th scope="row" style=format!("--depth: {depth}")>{header}</th>
            <td>{move || line.get().map(|line| value(line.row.runs))}</td>
        </tr>
    }
}

fn plain_row(label: &str, text: String) -> OutlineRow {
    let row =
        Row { label: label.to_owned(), runs: vec![TextRun { text, highlighted: false }], changed: false };
    OutlineRow { path: label.to_owned(), depth: 0, is_open: None, row }
}

/// Returns rows for the state outside the protocol: clock, timers, inbox, disk and speed.
fn environment_rows(view: &NodeView, now: Time) -> Vec<OutlineRow> {
    let local = format::timestamp(Time(now.0.saturating_add_signed(view.offset)));
    let sign = if view.offset < 0 { '−' } else { '+' };
    let mut reading = format!("{local} ({sign}{})", format::duration(view.offset.unsigned_abs()));
    if view.drift != 0 {
        reading.push_str(&format!(" {:+} ppm", view.drift));
    }
    let mut rows = vec![plain_row(tr!("clock"), reading)];
    let timer =
        |timer: &faultline_sim::TimerView| format!("{} {}", timer.kind, format::time_until(timer.due, now));
    let timers: Vec<String> = view.timers.iter().map(timer).collect();
    if !timers.is_empty() {
        let label = if timers.len() == 1 { tr!("timer") } else { tr!("timers") };
        rows.push(plain_row(label, timers.join(" · ")));
    }
    if view.inbox_len > 0 {
        rows.push(plain_row(tr!("inbox"), tr!("{count} waiting", count = view.inbox_len)));
    }
    if view.pending_writes > 0 {
        rows.push(plain_row(
            tr!("disk"),
            trn!("{n} pending write", "{n} pending writes", view.pending_writes),
        ));
    }
    if view.slowdown_percent != 100 {
        rows.push(plain_row(
            tr!("speed"),
            tr!("{percent}% of normal processing time", percent = view.slowdown_percent),
        ));
    }
    rows
}

/// Renders a value, marking the parts that have changed.
pub fn value(runs: Vec<TextRun>) -> View {
    let render = |run: TextRun| match run.highlighted {
        true => view! { <mark>{run.text}</mark> },
        false => run.text.into_view(),
    };
    runs.into_iter().map(render).collect_view()
}

/// The settings and actions of a directed link.
#[component]
fn Link(from: NodeId, to: NodeId) -> impl IntoView {
    let run = use_run();
    let name = move |node| untrack(|| run.name(run.cast().name(node)));
    let fields = Memo::new(move |_| {
        let view = run.with_timeline(|timeline| timeline.world().stage_view())?;
        let link = view.links.iter().find(|link| (link.from.node, link.to.node) == (from, to))?.clone();
        let messages = view.in_flight.iter().filter(|it| (it.from.node, it.to.node) == (from, to));
        let status = match (link.cut, link.held) {
            (true, _) => tr!("cut"),
            (_, true) => tr!("held"),
            _ => tr!("working"),
        };
        Some([
            (tr!("status"), Some(status.to_owned())),
            (tr!("in flight"), Some(messages.count().to_string())),
            (tr!("loss"), link.loss),
            (tr!("duplication"), link.duplication),
            (tr!("latency"), link.latency),
            (tr!("bandwidth"), link.bandwidth),
        ])
    });
    let row = |(label, text): (&'static str, Option<String>)| {
        view! { <tr><th scope="row">{label}</th><td>{text.unwrap_or_else(|| tr!("network default").to_owned())}</td></tr> }
    };
    view! {
        <h2 class="node-name">{tr!("Link from {from} to {to}", from = name(from), to = name(to))}</h2>
        <Actions target=Target::Link(from, to)/>
        <table class="state"><tbody>{move || fields.get().map(|fields| fields.map(row))}</tbody></table>
    }
}
