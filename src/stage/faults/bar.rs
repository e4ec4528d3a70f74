//! The toolbar above the stage, with the available fault tools and a summary of the run.

use faultline_chunk::ChunkFuture;
use faultline_course::Verb;
use faultline_model::{Kind, SortedSet};
use faultline_sim::Action;

use super::tools::Tool;
use crate::session::{CurrentRun, StageSetup, use_editor, use_run, use_stage_setup};
use crate::ui::widgets::{LazyPane, lazy};
use crate::ui::*;

/// Renders the toolbar and, below it, the open tool.
#[component]
pub fn StageBar(
    /// Loads a tool's panel. The callback argument closes the panel.
    load_panel: fn(Tool, Callback<()>) -> ChunkFuture<LazyPane>,
) -> impl IntoView {
    let (run, editor, setup) = (use_run(), use_editor(), use_stage_setup());
    let open = RwSignal::new(None::<Tool>);
    let tools = Memo::new(move |_| available_tools(run, setup));
    let state = Memo::new(move |_| ToolbarState::from_run(run));
    let run_summary = move || {
        let seed = run.scenario().map(|scenario| scenario.seed);
        let servers = run.cast().of_kind(Kind::Server).count();
        seed.map(|seed| trn!("seed {seed} · {n} server", "seed {seed} · {n} servers", servers))
    };
    // The lesson's next step may no longer offer the open tool.
    let active_tool = Memo::new(move |_| {
        open.get().filter(|tool| *tool == Tool::View || tools.with(|tools| tools.contains(tool)))
    });
    let chip = move |tool: Tool| {
        let expanded = (tool != Tool::AddNode)
            .then(|| Signal::derive(move || if active_tool.get() == Some(tool) { "true" } else { "false" }));
        let on_click = move |_| match tool {
            Tool::AddNode => editor.act_or_warn(Action::AddNode),
            tool => open.update(|open| *open = if *open == Some(tool) { None } else { Some(tool) }),
        };
        view! {
            <button
                class="chip"
                class:on=move || state.with(|state| state.is_highlighted(tool))
                class:busy=move || tool == Tool::Workload && state.with(|state| state.workload_running)
                aria-expanded=move || expanded.map(|expanded| expanded.get())
                on:click=on_click
            >
                {move || state.with(|state| state.label(tool))}
            </button>
        }
    };
    view! {
        <div class="bar">
            <div class="tools" role="group" aria-label=tr!("Faults and requests")>
                <For each=move || tools.get() key=|tool| *tool let(tool)>{chip(tool)}</For>
            </div>
            <span class="run">{run_summary}</span>
            {chip(Tool::View)}
        </div>
        {move || active_tool.get().map(|tool| {
            let close = Callback::new(move |()| open.set(None));
            lazy(tr!("The tool"), move || load_panel(tool, close))
        })}
    }
}

/// The parts of the run's state that the toolbar displays.
#[derive(Clone, Debug, PartialEq)]
struct ToolbarState {
    /// Whether any link is cut.
    has_cut_link: bool,
    /// Whether any link is cut in both directions. A one-way cut isn't labeled a partition.
    is_partitioned: bool,
    /// Whether a workload is running.
    workload_running: bool,
    /// Number of operations issued by the current or most recent workload.
    issued: Option<u32>,
}

impl ToolbarState {
    fn from_run(run: CurrentRun) -> ToolbarState {
        let view = run.view();
        let cut_links: SortedSet<_> =
            view.links.iter().filter(|link| link.cut).map(|link| (link.from.node, link.to.node)).collect();
        let workload = view.workload.as_ref();
        ToolbarState {
            is_partitioned: cut_links.iter().any(|&(from, to)| cut_links.contains(&(to, from))),
            has_cut_link: !cut_links.is_empty(),
            workload_running: workload.is_some_and(|workload| !workload.finished),
            issued: workload.map(|workload| workload.issued),
        }
    }

    fn is_highlighted(&self, tool: Tool) -> bool {
        tool == Tool::Partition && self.has_cut_link
    }

    fn label(&self, tool: Tool) -> String {
        match (tool, self.issued) {
            (Tool::Partition, _) if self.is_partitioned => tr!("Partition on").to_owned(),
            (Tool::Workload, Some(issued)) => tr!("Workload: {issued} so far"),
            (tool, _) => tool.label().to_owned(),
        }
    }
}

/// Returns the tools that the lesson's palette allows and the protocol supports.
fn available_tools(run: CurrentRun, setup: StageSetup) -> Vec<Tool> {
    let view = run.view();
    let accepts_requests = view.nodes.iter().any(|node| !node.operations.is_empty());
    let verbs = |tool: Tool| -> &'static [Verb] {
        match tool {
            Tool::Crash => &[Verb::Crash, Verb::Restart],
            Tool::Partition => &[Verb::Partition],
            Tool::Latency => &[Verb::Latency],
            Tool::Loss => &[Verb::Loss],
            Tool::Clock => &[Verb::Skew, Verb::Drift],
            Tool::Workload => &[Verb::Workload],
            Tool::AddNode => &[Verb::Add],
            Tool::Request | Tool::View => &[],
        }
    };
    let config = setup.config();
    let is_available = |tool: &Tool| {
        let in_palette = verbs(*tool).iter().any(|verb| config.allows(*verb));
        match tool {
            Tool::Request => accepts_requests,
            Tool::Workload => accepts_requests && in_palette,
            Tool::AddNode => view.supports_membership_changes && in_palette,
            _ => in_palette,
        }
    };
    Tool::RUN_TOOLS.into_iter().filter(is_available).collect()
}
