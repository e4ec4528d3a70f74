//! The buttons that choose a tool, and the menu of rarer faults.

use faultline_player::tools::Tool;
use leptos::ev::KeyboardEvent;
use wasm_bindgen::JsCast;

use super::{StripForm, Tools};
use crate::session::{Feature, use_restrictions};
use crate::stage::faults::{MoreMenu, pause_while};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The outline of the More button's icon.
const DOTS: &str = "M-9 0h2M-1 0h2M7 0h2";

/// Returns the outline of a tool's icon, around the origin.
fn outline(tool: Tool) -> &'static str {
    match tool {
        Tool::Crash => "M0-10V0M-6-6.5a9 9 0 1 0 12 0",
        Tool::Drop => "M1 7H-11V-8H9V0M-11-8L-1 0L9-8M5 4l6 6M11 4l-6 6",
        Tool::Skew => "M0-10a10 10 0 1 0 .1 0M0-5V0l4 3",
        Tool::Partition => "M2-11L-3-3L3 3L-2 11M-11 0h3M8 0h3",
        Tool::Pause => "M-4-8V8M4-8V8",
    }
}

fn icon(outline: &'static str) -> View {
    view! { <svg viewBox="-13 -13 26 26" aria-hidden="true"><path d=outline/></svg> }
}

/// The five tools and More.
#[component]
pub fn Toolbar() -> impl IntoView {
    let (tools, is_open) = (expect_context::<Tools>(), RwSignal::new(false));
    pause_while(move || is_open.get());
    let close = Callback::new(move |restores_focus: bool| {
        is_open.set(false);
        if restores_focus {
            focus_on("#more-faults");
        }
    });
    let open_command = Callback::new(move |()| tools.form.set(Some(StripForm::Command)));
    let on_keydown = move |event: KeyboardEvent| {
        if event.key() == "Escape" && untrack(|| tools.chosen()).is_some() {
            tools.choose(None);
        } else if move_focus(&event).is_none() {
            return;
        }
        event.prevent_default();
        event.stop_propagation();
    };
    let is_shown = !use_restrictions().hidden.contains(&Feature::Faults);
    is_shown.then(|| view! {
        <div class="toolbar" role="toolbar" aria-label=tr!("Faults") on:keydown=on_keydown>
            {Tool::ALL.into_iter().map(|tool| view! { <ToolButton tool/> }).collect_view()}
            <button
                type="button"
                class="tool"
                id="more-faults"
                disabled=tools.is_locked
                aria-haspopup="menu"
                aria-expanded=move || is_open.get().to_string()
                on:click=move |_| is_open.set(!is_open.get_untracked() && tools.editor.check_unlocked().is_ok())
            >
                {icon(DOTS)}<span>{tr!("More faults")}</span>
            </button>
            <Show when=move || is_open.get()><MoreMenu close open_command/></Show>
        </div>
    })
}

/// A tool's button. A tool that can't apply can still be chosen, to find out why.
#[component]
pub fn ToolButton(
    tool: Tool,
    /// Whether a second press puts the tool away.
    #[prop(default = true)]
    toggles: bool,
) -> impl IntoView {
    let tools = expect_context::<Tools>();
    let (is_chosen, obstacle) =
        (move || tools.chosen() == Some(tool), Memo::new(move |_| tools.obstacle(tool)));
    view! {
        <button
            type="button"
            class="tool"
            class:idle=move || obstacle.get().is_some()
            disabled=tools.is_locked
            title=move || obstacle.get()
            aria-pressed=move || is_chosen().to_string()
            on:click=move |_| tools.choose(Some(tool).filter(|_| !toggles || !untrack(is_chosen)))
        >
            {icon(outline(tool))}<span>{tool.label()}</span>
        </button>
    }
}

/// Moves the focus to the neighbor that an arrow key points at, wrapping around. Returns `None` for other keys.
fn move_focus(event: &KeyboardEvent) -> Option<()> {
    let button = event.target()?.dyn_into::<web_sys::Element>().ok()?;
    let toolbar = button.parent_element()?;
    let neighbor = match event.key().as_str() {
        "ArrowDown" | "ArrowRight" => button.next_element_sibling().or(toolbar.first_element_child()),
        "ArrowUp" | "ArrowLeft" => button.previous_element_sibling().or(toolbar.last_element_child()),
        _ => None,
    };
    neighbor?.dyn_into::<web_sys::HtmlElement>().ok()?.focus().ok()
}
