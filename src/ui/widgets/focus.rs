//! Keyboard focus management.

use leptos::ev::MouseEvent;
use wasm_bindgen::JsCast;

use crate::ui::*;

/// Focuses the first HTML or SVG element that matches `selector`. Returns `false` if there is none.
pub fn focus_on(selector: &str) -> bool {
    // The lesson editor's preview changes while the author is typing, and must not take the keyboard.
    if matches!(document().query_selector("[data-preview]"), Ok(Some(_)))
        && document().has_focus() == Ok(false)
    {
        return false;
    }
    let found = document().query_selector(selector).ok().flatten();
    let Some(element) = found else { return false };
    match element.dyn_ref::<web_sys::HtmlElement>() {
        Some(html) => html.focus().is_ok(),
        None => element.dyn_ref::<web_sys::SvgElement>().is_some_and(|svg| svg.focus().is_ok()),
    }
}

/// Scrolls the first element that matches `selector` into view, by the smallest possible distance.
pub fn reveal(selector: &str) {
    if let Ok(Some(element)) = document().query_selector(selector) {
        reveal_element(&element);
    }
}

/// Scrolls `element` into view, by the smallest possible distance.
pub fn reveal_element(element: &web_sys::Element) {
    let options = web_sys::ScrollIntoViewOptions::new();
    options.set_block(web_sys::ScrollLogicalPosition::Nearest);
    element.scroll_into_view_with_scroll_into_view_options(&options);
}

/// Returns `true` if no element has focus, such as after the focused element is removed.
pub fn is_focus_lost() -> bool {
    document()
        .active_element()
        .is_none_or(|active| active.tag_name() == "BODY" || active.has_attribute("hidden"))
}

/// Moves focus away from a button that removes itself when clicked. If focus is lost on the next frame, it
/// goes to the first match for `selector` inside the button's closest `container`.
pub fn hand_off_focus(event: &MouseEvent, container: &str, selector: &'static str) {
    let button = event.current_target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    let Some(container) = button.and_then(|button| button.closest(container).ok().flatten()) else { return };
    request_animation_frame(move || {
        let lost = is_focus_lost();
        // An SVG element has the same `focus` method.
        let next = container.query_selector(selector).ok().flatten();
        if let Some(next) = next.map(JsCast::unchecked_into::<web_sys::HtmlElement>).filter(|_| lost) {
            let _ = next.focus();
        }
    });
}

/// Restores focus on the next frame to the element with the same `attribute` value as the focused one.
///
/// Call this just before a keyed list re-renders, because browsers blur elements that move in the DOM.
pub fn preserve_focus(attribute: &'static str) {
    let active = document().active_element();
    let Some(value) = active.and_then(|element| element.get_attribute(attribute)) else { return };
    request_animation_frame(move || {
        if is_focus_lost() {
            focus_on(&format!("[{attribute}=\"{value}\"]"));
        }
    });
}
