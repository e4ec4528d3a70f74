//! A popup menu with standard keyboard navigation and type-ahead.

use leptos::ev::KeyboardEvent;
use leptos::html::Div;
use wasm_bindgen::JsCast;

use crate::ui::*;

/// A menu whose items are its `[role=menuitem]` descendants. The first item receives focus.
///
/// The argument to `close` is `true` if focus should return to the element that opened the menu.
#[component]
pub fn MenuBox(
    /// The accessible name.
    #[prop(into)]
    label: String,
    /// The inline style that positions the menu.
    #[prop(into)]
    style: Signal<String>,
    /// Whether to use the `dialog` role, which is required for content other than items, such as a form.
    #[prop(into)]
    dialog: Signal<bool>,
    close: impl Fn(bool) + Copy + 'static,
    children: impl FnOnce() -> View,
) -> impl IntoView {
    let menu = NodeRef::<Div>::new();
    take_focus(menu, close);
    let on_key = move |event: KeyboardEvent| {
        let Some(menu) = menu.get_untracked() else {
            return;
        };
        let typing = event.target().is_some_and(|target| {
            target.has_type::<web_sys::HtmlInputElement>() || target.has_type::<web_sys::HtmlSelectElement>()
        });
        let key = event.key();
        let handled = match key.as_str() {
            "Escape" => {
                close(true);
                true
            }
            "Tab" if !typing && menu.query_selector("form").ok().flatten().is_none() => {
                close(true);
                true
            }
            _ if typing => false,
            "ArrowDown" => move_focus(&menu, FocusMove::Next),
            "ArrowUp" => move_focus(&menu, FocusMove::Previous),
            "Home" => move_focus(&menu, FocusMove::First),
            "End" => move_focus(&menu, FocusMove::Last),
            letter if letter.chars().count() == 1 && letter != " " => {
                move_focus(&menu, FocusMove::Letter(letter))
            }
            _ => false,
        };
        if handled {
            event.prevent_default();
        }
        event.stop_propagation();
    };
    view! {
        <div
            class="menu"
            node_ref=menu
            role=move || if dialog.get() { "dialog" } else { "menu" }
            aria-label=label
            tabindex="-1"
            style=style
            on:keydown=on_key
        >
            {children()}
        </div>
    }
}

/// Focuses the first item on the frame after mounting. Also handles Escape on the window, since the user
/// may press it before the menu has focus.
fn take_focus(menu: NodeRef<Div>, close: impl Fn(bool) + 'static) {
    effect(move |_| {
        if let Some(menu) = menu.get() {
            request_animation_frame(move || {
                move_focus(&menu, FocusMove::First);
            });
        }
    });
    on_window(leptos::ev::keydown, move |event| {
        if event.key() == "Escape" && !event.default_prevented() {
            event.prevent_default();
            close(true);
        }
    });
}

enum FocusMove<'a> {
    First,
    Last,
    Next,
    Previous,
    Letter(&'a str),
}

/// Moves focus between menu items. Returns `false` if no item matches.
fn move_focus(menu: &web_sys::HtmlDivElement, movement: FocusMove<'_>) -> bool {
    let Ok(nodes) = menu.query_selector_all("[role=menuitem]") else {
        return false;
    };
    let items: Vec<web_sys::HtmlElement> =
        (0..nodes.length()).filter_map(|i| nodes.get(i)?.dyn_into().ok()).collect();
    if items.is_empty() {
        return false;
    }
    let active = document().active_element();
    let current = items.iter().position(|item| active.as_ref() == Some(item.as_ref()));
    let last = items.len() - 1;
    let target = match movement {
        FocusMove::First => 0,
        FocusMove::Last => last,
        FocusMove::Next => current.map_or(0, |index| if index == last { 0 } else { index + 1 }),
        FocusMove::Previous => current.map_or(last, |index| if index == 0 { last } else { index - 1 }),
        FocusMove::Letter(letter) => {
            let matches = |item: &web_sys::HtmlElement| {
                let text = item.text_content().unwrap_or_default().trim().to_ascii_lowercase();
                text.starts_with(&letter.to_ascii_lowercase())
            };
            let start = current.map_or(0, |index| index + 1);
            match (0..items.len()).map(|i| (start + i) % items.len()).find(|&i| matches(&items[i])) {
                Some(index) => index,
                None => return false,
            }
        }
    };
    items[target].focus().is_ok()
}
