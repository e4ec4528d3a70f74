//! What is in sight of the lesson's page.

use leptos::ev::MouseEvent;
use wasm_bindgen::JsCast;

use crate::ui::*;

/// The pane's top, and the focus on its heading: a new screen is on.
pub fn begin_reading() {
    request_animation_frame(|| {
        if let Ok(Some(page)) = document().query_selector(".lesson-page") {
            page.set_scroll_top(0);
        }
        crate::widgets::focus_on(".lesson-step-title");
    });
}

/// What has been added to the page is in sight: on a phone it stands below the answers.
pub fn show_what_is_new() {
    request_animation_frame(|| {
        let told = document().query_selector_all(".lesson-said, .lesson-why");
        let last = told.ok().and_then(|told| told.item(told.length().checked_sub(1)?));
        if let Some(new) = last.and_then(|last| last.dyn_into::<web_sys::Element>().ok()) {
            let options = web_sys::ScrollIntoViewOptions::new();
            options.set_block(web_sys::ScrollLogicalPosition::Nearest);
            new.scroll_into_view_with_scroll_into_view_options(&options);
        }
    });
}

/// To be called by a press that closes its own button. Who pressed it by a key goes on at the main button.
pub fn hand_on(event: &MouseEvent) {
    // A click that no pointer made has no count.
    if event.detail() == 0 {
        request_animation_frame(|| {
            crate::widgets::focus_on("#go:not([hidden])");
        });
    }
}

/// To be called by a press after which the stage has another height: what was pressed stays under the finger, as far
/// as the page can be moved.
pub fn keep_in_place(event: &MouseEvent) {
    let pressed = event.current_target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    let Some(pressed) = pressed else { return };
    let before = pressed.get_bounding_client_rect().top();
    request_animation_frame(move || {
        let moved = pressed.get_bounding_client_rect().top() - before;
        let page = pressed.closest(".lesson-page").ok().flatten();
        if let Some(page) = page.and_then(|page| page.dyn_into::<web_sys::HtmlElement>().ok()) {
            // At once, though the page glides otherwise.
            let _ = page.style().set_property("scroll-behavior", "auto");
            page.set_scroll_top(page.scroll_top() + moved.round() as i32);
            let _ = page.style().remove_property("scroll-behavior");
        }
    });
}
