//! Toolbar panels. They offer the same actions as the menus, organized by fault instead of by target.

use faultline_model::NodeId;
use faultline_sim::{Action, Disk, NodeView, Status};

use super::form::Form;
use super::menu::render_form;
use super::workload;
use crate::session::{CurrentRun, use_editor, use_run};
use crate::ui::widgets::Icon;
use crate::ui::*;

/// A toolbar tool.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Tool {
    /// Crashes or restarts a node.
    Crash,
    /// Partitions the network.
    Partition,
    /// Sets a link's latency.
    Latency,
    /// Sets a link's packet loss.
    Loss,
    /// Skews a node's clock.
    Clock,
    /// Sends a client request to a node.
    Request,
    /// Generates client requests automatically.
    Workload,
    /// Adds a node. This tool acts immediately and has no panel.
    AddNode,
    /// Changes the stage layout without affecting the run.
    View,
}

impl Tool {
    /// The tools that affect the run, in toolbar order.
    pub const RUN_TOOLS: [Tool; 8] = [
        Tool::Crash,
        Tool::Partition,
        Tool::Latency,
        Tool::Loss,
        Tool::Clock,
        Tool::Request,
        Tool::Workload,
        Tool::AddNode,
    ];

    /// Returns the translated button label.
    pub fn label(self) -> &'static str {
        match self {
            Tool::Crash => tr!("Crash"),
            Tool::Partition => tr!("Partition"),
            Tool::Latency => tr!("Slow link"),
            Tool::Loss => tr!("Lose packets"),
            Tool::Clock => tr!("Skew clock"),
            Tool::Request => tr!("Client request"),
            Tool::Workload => tr!("Workload"),
            Tool::AddNode => tr!("Add a node"),
            Tool::View => tr!("View"),
        }
    }
}

/// Renders the panel for `tool`. Tools that the stage implements supply their own `custom_content`.
pub fn tool_panel(tool: Tool, custom_content: Option<View>, close: Callback<()>) -> View {
    let content = match tool {
        Tool::Crash => view! { <CrashButtons/> },
        Tool::Latency | Tool::Loss => link_tool(tool, close),
        Tool::Clock => node_tool(|_, node| Form::Clock(node.node), is_up, close),
        Tool::Request => {
            let make_form = |run: CurrentRun, node: &NodeView| {
                let forms = run.with_timeline(|timeline| timeline.world().forms(node.node));
                Form::Invoke(node.node, forms.unwrap_or_default())
            };
            node_tool(make_form, |node| !node.operations.is_empty() && is_up(node), close)
        }
        Tool::Workload => workload::panel(),
        Tool::Partition | Tool::View | Tool::AddNode => custom_content.into_view(),
    };
    view! {
        <div class="tool" role="group" aria-label=tool.label()>
            {content}
            <span class="grow"></span>
            <button class="btn square quiet" aria-label=tr!("Close {tool}", tool = tool.label()) on:click=move |_| {
                close.run(());
                announce("");
            }>
                {Icon::Close.view()}
            </button>
        </div>
    }
}

fn is_up(node: &NodeView) -> bool {
    !matches!(node.status, Status::Down | Status::Left)
}

/// Renders a crash or restart button for each node.
#[component]
fn CrashButtons() -> impl IntoView {
    let (run, editor) = (use_run(), use_editor());
    let nodes = Memo::new(move |_| {
        let view = run.view();
        let nodes = view.nodes.iter().filter(|node| node.status != Status::Left);
        nodes.map(|node| (node.node, run.name(&node.id), node.status == Status::Down)).collect::<Vec<_>>()
    });
    view! {
        <For each=move || nodes.get() key=Clone::clone let((node, name, down))>
            <button class="chip" class:on=down on:click=move |_| {
                editor.act_or_warn(if down { Action::Restart(node, Disk::Kept) } else { Action::Crash(node) });
            }>
                {if down { Icon::Restart.view() } else { Icon::Crash.view() }}
                {if down { tr!("Restart {node}", node = name) } else { tr!("Crash {node}", node = name) }}
            </button>
        </For>
    }
}

/// Renders a drop-down list of `nodes`.
fn node_select(
    label: &'static str,
    nodes: Memo<Vec<(NodeId, String)>>,
    selected: RwSignal<Option<NodeId>>,
) -> View {
    let option = move |(node, name): (NodeId, String)| {
        view! { <option value=node.0 selected=move || selected.get() == Some(node)>{name}</option> }
    };
    view! {
        <label class="field">
            <span>{label}</span>
            <select class="select" on:change=move |event| {
                selected.set(event_target_value(&event).parse().ok().map(NodeId));
            }>
                {move || nodes.get().into_iter().map(option).collect::<Vec<_>>()}
            </select>
        </label>
    }
}

/// Returns the id and name of each node that satisfies `is_eligible`.
fn eligible_nodes(is_eligible: fn(&NodeView) -> bool) -> Memo<Vec<(NodeId, String)>> {
    let run = use_run();
    Memo::new(move |_| {
        let view = run.view();
        view.nodes
            .iter()
            .filter(|node| is_eligible(node))
            .map(|node| (node.node, run.name(&node.id)))
            .collect()
    })
}

/// Renders a node selector and a form for the selected node.
fn node_tool(
    make_form: fn(CurrentRun, &NodeView) -> Form,
    is_eligible: fn(&NodeView) -> bool,
    close: Callback<()>,
) -> View {
    let run = use_run();
    let nodes = eligible_nodes(is_eligible);
    let selected = RwSignal::new(untrack(|| nodes.with(|nodes| nodes.first().map(|(node, _)| *node))));
    let form = Memo::new(move |_| {
        let node = selected.get()?;
        untrack(|| run.node(node).map(|view| make_form(run, &view)))
    });
    view! {
        {node_select(tr!("Node"), nodes, selected)}
        {move || form.get().map(|form| render_form(form, close))}
    }
}

/// Renders two endpoint selectors and a form for the link between them.
fn link_tool(tool: Tool, close: Callback<()>) -> View {
    let nodes = eligible_nodes(|node| node.status != Status::Left);
    let endpoint =
        |index: usize| RwSignal::new(untrack(|| nodes.with(|nodes| nodes.get(index).map(|(node, _)| *node))));
    let (from, to) = (endpoint(0), endpoint(1));
    let form = move || {
        let (from, to) = (from.get()?, to.get()?);
        let form = if tool == Tool::Loss { Form::Loss(from, to) } else { Form::Latency(from, to) };
        Some(render_form(form, close))
    };
    view! {
        {node_select(tr!("From"), nodes, from)}
        {node_select(tr!("To"), nodes, to)}
        {form}
    }
}
