//! A button that unfolds a box over the page. The page stays usable, so the box doesn't close when it loses the focus.

use leptos::ev::KeyboardEvent;

use super::focus_on;
use crate::ui::*;

/// Renders a button with `label` and, while `is_open` is set, `content`. `class` must be unique on the page.
pub fn popover(
    class: &'static str,
    label: View,
    is_open: RwSignal<bool>,
    content: impl Fn() -> View + 'static,
) -> View {
    // The content keeps its state, such as a running experiment, while it's folded away.
    let was_opened = Memo::new(move |previous| previous == Some(&true) || is_open.get());
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" && !event.default_prevented() && is_open.get_untracked() {
            event.prevent_default();
            is_open.set(false);
            focus_on(&format!(".{class} > button"));
        }
    };
    view! {
        <div class=class on:keydown=on_key>
            <button
                type="button" class="btn quiet" aria-expanded=move || is_open.get().to_string()
                on:click=move |_| is_open.update(|it| *it = !*it)
            >
                {label}
            </button>
            <Show when=move || was_opened.get()>
                <div class="popover" tabindex="0" hidden=move || !is_open.get()>{untrack(&content)}</div>
            </Show>
        </div>
    }
}
