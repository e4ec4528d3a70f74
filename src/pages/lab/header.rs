//! The header of an exercise, with the tabs that choose what is beside the editor, or on a phone in its place.

use super::panels::Panel;
use super::workspace::Workspace;
use crate::platform::lab::way_back;
use crate::platform::location::query_parameter;
use crate::session::{Feature, use_view_mode};
use crate::shell::Sheet;
use crate::ui::widgets::{Icon, ThemeButton};
use crate::ui::*;

pub fn view(workspace: Workspace, sheet: RwSignal<Option<Sheet>>) -> View {
    let mode = use_view_mode();
    let title = workspace.exercise.with_untracked(|exercise| translate(&exercise.title).to_owned());
    let title = workspace.builtin.map_or(title.clone(), |builtin| format!("{}. {title}", builtin.number));
    let (back, back_label) = match way_back() {
        Some(url) => (url, tr!("Back to the assignment")),
        None => ("lab/".to_owned(), tr!("All exercises")),
    };
    let kicker = match (query_parameter("student"), query_parameter("assignment")) {
        (Some(student), _) if workspace.is_review => {
            view! { <b class="lab-student">{tr!("Code by {student}")}</b> }
        }
        (Some(student), Some(assignment)) => view! { <b class="lab-student">{student}" · "{assignment}</b> },
        _ => view! { <b>{tr!("Code lab")}</b> },
    };
    let sheet_button = move |target: Sheet, icon: Icon, label: &'static str| {
        let is_open = move || sheet.get() == Some(target);
        let toggle = move |_| match is_open() {
            true => sheet.set(None),
            // The link contains the run on the stage, which must have the code in the editor.
            false => workspace.with_current_run(move || sheet.set(Some(target))),
        };
        view! {
            <button type="button" class="btn quiet" aria-label=label aria-expanded=move || is_open().to_string() on:click=toggle>
                {icon.view()}<span class="word">{label}</span>
            </button>
        }
    };
    view! {
        <header class="top lesson-header lab-header">
            <a class="btn square quiet" href=back aria-label=back_label title=back_label>{Icon::Back.view()}</a>
            <div class="top-title">{kicker}<h1>{title}</h1></div>
            {tabs(workspace)}
            {workspace.allows(Feature::Share).then(|| view! {
                {sheet_button(Sheet::Share, Icon::Share, tr!("Share"))}
                <span class="lab-wide">{sheet_button(Sheet::Embed, Icon::Embed, tr!("Embed"))}</span>
            })}
            <button
                type="button" class="btn quiet details" aria-label=tr!("Details")
                aria-pressed=move || mode.shows_details().to_string()
                on:click=move |_| mode.set_details(!untrack(|| mode.shows_details()))
            >
                {Icon::Sliders.view()}<span class="word">{tr!("Details")}</span>
            </button>
            <span class="lab-wide"><ThemeButton/></span>
        </header>
    }
}

fn tabs(workspace: Workspace) -> View {
    // This must match the breakpoint in `lab.css`.
    let is_phone = use_media_query("(max-width: 699px)");
    let shows_code = Memo::new(move |_| is_phone.get() && workspace.shows_code.get());
    let tab = move |panel: Option<Panel>, label: &'static str| {
        let own = panel.clone();
        let is_selected = move || (!shows_code.get() && workspace.panel.get() == own).to_string();
        view! { <button type="button" aria-pressed=is_selected on:click=move |_| workspace.show(panel.clone())>{label}</button> }
    };
    let has_solution = workspace.builtin.is_some() && workspace.allows(Feature::Answers);
    view! {
        <div class="lab-tabs" role="group" aria-label=tr!("Panes")>
            {tab(Some(Panel::Task), tr!("Task"))}
            <Show when=move || is_phone.get()>
                <button type="button" aria-pressed=move || shows_code.get().to_string() on:click=move |_| workspace.shows_code.set(true)>{tr!("Code")}</button>
            </Show>
            {tab(None, tr!("Stage"))}
            {tab(Some(Panel::Reference), "API")}
            {has_solution.then(|| tab(Some(Panel::Solution), tr!("Solution")))}
        </div>
    }
}
