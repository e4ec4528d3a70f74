//! An exercise's page: the editor, the stage with the sandbox's tools, and the side panel behind Details.

use std::rc::Rc;

use faultline_chunk::chunk;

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
    let tools = Tools::provide(Signal::stored(ClockUse::default()));
    // The tools would distract from the judge's run.
    let has_tools = Memo::new(move |_| {
        let is_own_run = workspace.run.is_loaded() && workspace.player.judged.with(Option::is_none);
        workspace.allows(Feature::Faults) && (is_own_run || mode.shows_details())
    });
    effect(move |_| (!has_tools.get()).then(|| tools.choose(None)));
    view! {
        <div class="app" class:plain=move || !mode.shows_details()>
            {header::view(workspace, sheet)}
            <Overlays heading sheet/>
            <main class="lab-layout" class:shows-code=workspace.shows_code>
                <div class="pane pane-lesson">{code_pane::view(workspace)}</div>
                <div class="pane pane-stage">
                    {panels::view(workspace)}
                    <div class="lab-stage">
                        <Show when=move || has_tools.get()><Toolbar/></Show>
                        <Stage/>
                        <Show when=move || has_tools.get()><ToolStrip/></Show>
                    </div>
                    {cards::view(workspace)}
                </div>
                <Show when=move || mode.shows_details()>{lazy(tr!("The panel"), load_details)}</Show>
            </main>
            <LiveRegion/>
        </div>
    }
}
