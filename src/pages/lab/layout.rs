//! An exercise's page: the editor, the stage with the sandbox's tools, and the side panel behind Details.

use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_player::tools::Tool;

use super::workspace::Workspace;
use super::{cards, code_pane, header, panels};
use crate::session::{Feature, use_view_mode};
use crate::shell::{Heading, Overlays};
use crate::stage::{ClockUse, Stage, ToolStrip, Toolbar, Tools};
use crate::ui::widgets::{LazyPane, lazy};
use crate::ui::*;
use crate::workbench::transport::Transport;
use crate::workbench::{Panel, PanelContent};

chunk! {
    panes: fn load_details() -> LazyPane {
        Rc::new(|| untrack(|| view! { <Panel content=PanelContent::default()/><Transport/> }))
    }
}

pub fn view(workspace: Workspace, heading: Signal<Heading>) -> View {
    let (mode, sheet) = (use_view_mode(), RwSignal::new(None));
    let tools = Tools::provide(ClockUse::default());
    // The tools would distract from the judge's run.
    let has_tools = Memo::new(move |_| {
        let is_own_run = workspace.run.is_loaded() && workspace.player.judged.with(Option::is_none);
        workspace.allows(Feature::Faults) && (is_own_run || mode.shows_details())
    });
    effect(move |_| (!has_tools.get()).then(|| tools.choose(None)));
    // Playback stops whenever the nodes fall quiet, so a fault resumes it. Someone who has paused to drop a message
    // may want to drop the next one too.
    effect(move |before: Option<usize>| {
        let count = workspace.run.with_timeline(|it| it.interventions().len()).unwrap_or(0);
        let resumes = untrack(|| tools.chosen()).is_some_and(|tool| tool != Tool::Drop);
        if resumes && before.is_some_and(|before| count > before) {
            workspace.playback.play();
        }
        count
    });
    view! {
        <div class="app" class:plain=move || !mode.shows_details()>
            {header::view(workspace, sheet)}
            <Overlays heading sheet/>
            <main class="lab-layout" class:shows-code=workspace.shows_code>
                <div class="pane pane-lesson">{code_pane::view(workspace)}</div>
                <div class="pane pane-stage">
                    {panels::view(workspace)}
                    <Stage/>
                    <Show when=move || has_tools.get()><ToolStrip/><Toolbar/></Show>
                    {cards::view(workspace)}
                </div>
                <Show when=move || mode.shows_details()>{lazy(tr!("The panel"), load_details)}</Show>
            </main>
            <LiveRegion/>
        </div>
    }
}
