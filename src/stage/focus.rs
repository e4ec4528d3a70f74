//! Keyboard focus. The stage is a single tab stop, and the arrow keys move between its buttons.

use leptos::ev::KeyboardEvent;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

use super::context::StageContext;
use crate::session::Target;
use crate::stage::faults::{parse_target_id, target_id};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The stage's buttons in arrow-key order.
const BUTTONS: [&str; 4] = ["[id^=node-]", "[id^=msg-]", "[id^=handle-]", "[id^=link-]"];
const CURRENT_TAB_STOP: &str = "[tabindex='0']";
/// The candidates for the tab stop, best first.
const TAB_STOPS: [&str; 5] = [".handle:focus", ".takes > .handle", BUTTONS[2], CURRENT_TAB_STOP, BUTTONS[0]];
/// The controls that Escape moves focus to.
const NEXT_CONTROL: &str = ".answer:enabled, #go:not([hidden]), .trans button, .thin button";
/// Above this many nodes, the left and right arrows also move focus instead of stepping through events.
const LARGE_CLUSTER: usize = 60;

/// Returns the node, message or link whose button an event occurred on.
pub fn event_target_of(event: &Event) -> Option<Target> {
    parse_target_id(&event.target()?.dyn_into::<Element>().ok()?.closest(".handle").ok()??.id())
}

/// Focuses the button for `target`. Returns `false` if it has none.
pub fn focus(target: &Target) -> bool {
    focus_on(&format!("#{}", target_id(target)))
}

/// Makes exactly one button reachable with Tab: the focused one, else one that the learner is asked to tap,
/// else the one that was focused last, else the first node.
pub fn update_tab_stop(picture: &Element) {
    let find = |selector: &str| picture.query_selector(selector).ok().flatten();
    let (old, new) = (find(CURRENT_TAB_STOP), TAB_STOPS.into_iter().find_map(find));
    if old != new {
        for (button, index) in [(old, "-1"), (new, "0")] {
            button.inspect(|button| super::renderer::set(button, "tabindex", index));
        }
    }
}

/// Handles the arrow keys and Escape on a focused button. Returns `false` for other keys.
pub fn navigate(stage: StageContext, event: &KeyboardEvent) -> bool {
    let is_large = stage.scene.get_untracked().nodes.len() > LARGE_CLUSTER;
    let forward = match event.key().as_str() {
        _ if event.shift_key() || stage.menu.with_untracked(Option::is_some) => return false,
        "ArrowDown" => true,
        "ArrowUp" => false,
        "ArrowRight" if is_large => true,
        "ArrowLeft" if is_large => false,
        "Escape" if stage.sketch.with_untracked(Vec::is_empty) => return focus_on(NEXT_CONTROL),
        _ => return false,
    };
    let Some(picture) = stage.field.get_untracked() else { return false };
    let lists = BUTTONS.into_iter().filter_map(|selector| picture.query_selector_all(selector).ok());
    let mut ids = vec![];
    for list in lists {
        ids.extend(
            (0..list.length()).filter_map(|index| Some(list.item(index)?.unchecked_into::<Element>().id())),
        );
    }
    let focused = document().active_element().map(|element| element.id());
    let Some(index) = ids.iter().position(|id| Some(id) == focused.as_ref()) else { return false };
    let step = if forward { 1 } else { ids.len() - 1 };
    focus_on(&format!("#{}", ids[(index + step) % ids.len()]))
}
