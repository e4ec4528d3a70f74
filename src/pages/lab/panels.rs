//! The panels that take the stage's place: the task, the API reference, the reference solution, and the question
//! about shared code.

use std::rc::Rc;

use faultline_lab::API_REFERENCE;
use faultline_sim::Run;
use leptos::ev::KeyboardEvent;

use super::workspace::Workspace;
use super::{consent, markdown, task};
use crate::ui::*;

/// A panel over the stage.
#[derive(Clone, PartialEq)]
pub enum Panel {
    /// The exercise's rules and hints.
    Task,
    /// The reference for the node API.
    Reference,
    Solution,
    /// The question whether to run the code in this run, which came from a link or a file.
    Consent(Rc<Run>),
}

/// Renders the open panel, if any.
pub fn view(workspace: Workspace) -> View {
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            workspace.close_panel();
        }
    };
    let render = move |panel: Panel| {
        let (title, body) = match panel {
            Panel::Task => (tr!("Requests and rules"), task::rules(workspace)),
            Panel::Reference => (tr!("API reference"), reference()),
            Panel::Solution => (tr!("Reference solution"), solution(workspace)),
            Panel::Consent(run) => (tr!("Run this code?"), offer(workspace, run)),
        };
        view! {
            <section class="lab-panel" aria-label=title tabindex="0" on:keydown=on_key>
                <h2 tabindex="-1">{title}</h2>
                {body}
            </section>
        }
    };
    // Each panel has a slot of its own, so that it doesn't inherit the scroll position of the one before.
    let slot = move |is_own: fn(&Panel) -> bool| {
        let own = Memo::new(move |_| workspace.panel.get().filter(is_own));
        (move || own.get().map(|panel| untrack(|| render(panel)))).into_view()
    };
    view! {
        {slot(|panel| *panel == Panel::Task)}
        {slot(|panel| *panel == Panel::Reference)}
        {slot(|panel| matches!(panel, Panel::Solution | Panel::Consent(_)))}
    }
}

fn reference() -> View {
    // The panel has its own title.
    let body = API_REFERENCE.split_once('\n').map_or(API_REFERENCE, |(_, body)| body);
    view! { <div class="lab-prose" lang="en">{markdown::blocks(body)}</div> }
}

/// Renders the reference solution. The first time, it takes a second click, so that nobody sees it by accident.
fn solution(workspace: Workspace) -> View {
    let source = workspace.builtin.map_or("", |builtin| builtin.solution);
    let is_revealed = Memo::new(move |_| workspace.work.with(|work| work.saw_solution));
    let press = move |_| {
        if is_revealed.get_untracked() {
            workspace.replace_draft(source, tr!("The reference solution replaced your draft."));
            workspace.close_panel();
            workspace.shows_code.set(true);
        } else {
            workspace.work.update(|work| work.saw_solution = true);
        }
    };
    view! {
        <p>{tr!("This is one of many ways to pass. You’ll learn more from it after a few failing runs of your own.")}</p>
        <Show when=move || is_revealed.get()>{markdown::javascript(source)}</Show>
        <div class="lab-actions">
            <button type="button" class="btn p" on:click=press>
                {move || if is_revealed.get() { tr!("Copy to the editor") } else { tr!("Show the solution") }}
            </button>
        </div>
    }
}

fn offer(workspace: Workspace, run: Rc<Run>) -> View {
    let code = consent::describe(&run);
    let decline = if workspace.is_review { tr!("Cancel") } else { tr!("Keep my draft") };
    view! {
        {code}
        <p hidden=workspace.is_review>{tr!("It will replace your draft in the editor. You can undo that.")}</p>
        <div class="lab-actions">
            <button type="button" class="btn p" on:click=move |_| workspace.accept(Run::clone(&run))>{tr!("Run this code")}</button>
            <button type="button" class="btn" on:click=move |_| workspace.close_panel()>{decline}</button>
        </div>
    }
}
