//! A tab list that supports navigation with the arrow keys, Home and End.

use leptos::ev::KeyboardEvent;

use super::focus_on;
use crate::ui::*;

/// The configuration of a tab list.
pub struct Tabs {
    /// The accessible name of the list.
    pub label: &'static str,
    /// The CSS class of the list.
    pub class: &'static str,
    /// The prefix of the tabs' element IDs. The panel's ID must be `{prefix}-panel`.
    pub prefix: &'static str,
    /// The tab labels.
    pub names: Vec<String>,
    /// The index of the selected tab.
    pub selected: Signal<usize>,
    pub on_select: Callback<usize>,
    /// Renders the badge next to a tab's label.
    pub badge: Callback<usize, View>,
}

impl Tabs {
    /// Renders the tab list.
    pub fn view(self) -> View {
        let Tabs { label, class, prefix, names, selected, on_select, badge } = self;
        let count = names.len();
        let on_keydown = move |event: KeyboardEvent| {
            let Some(next) = tab_for_key(selected.get_untracked(), count, &event.key()) else { return };
            event.prevent_default();
            event.stop_propagation();
            on_select.run(next);
            focus_on(&format!("#{}", id(prefix, next)));
        };
        let tab = move |(index, name): (usize, String)| {
            let is_selected = Memo::new(move |_| selected.get() == index);
            view! {
                <button
                    role="tab"
                    type="button"
                    id=id(prefix, index)
                    aria-selected=move || is_selected.get().to_string()
                    aria-controls=format!("{prefix}-panel")
                    tabindex=move || if is_selected.get() { "0" } else { "-1" }
                    on:click=move |_| on_select.run(index)
                >
                    {name}
                    {move || badge.run(index)}
                </button>
            }
        };
        view! {
            <div class=class role="tablist" aria-label=label on:keydown=on_keydown>
                {names.into_iter().enumerate().map(tab).collect_view()}
            </div>
        }
    }
}

/// Returns the element ID of a tab.
pub fn id(prefix: &str, index: usize) -> String {
    format!("{prefix}-{index}")
}

/// Returns the tab to select when `key` is pressed, if it is a navigation key.
fn tab_for_key(current: usize, count: usize, key: &str) -> Option<usize> {
    match key {
        "ArrowRight" => Some((current + 1) % count),
        "ArrowLeft" => Some((current + count - 1) % count),
        "Home" => Some(0),
        "End" => Some(count - 1),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keyboard_navigation_wraps_around() {
        assert_eq!(tab_for_key(0, 6, "ArrowLeft"), Some(5));
        assert_eq!(tab_for_key(5, 6, "ArrowRight"), Some(0));
        assert_eq!(tab_for_key(2, 6, "Home"), Some(0));
        assert_eq!(tab_for_key(2, 6, "End"), Some(5));
        assert_eq!(tab_for_key(2, 6, "x"), None);
    }
}
