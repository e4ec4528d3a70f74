//! Scrolling and focus in the lesson pane.

use leptos::ev::{MouseEvent, resize};
use leptos::html::Div;
use wasm_bindgen::JsCast;

use super::deck::card_element;
use crate::session::use_view_mode;
use crate::ui::widgets::{focus_on, reveal_element};
use crate::ui::*;

/// Scrolls to the top of a new screen and focuses its heading.
pub fn begin_reading() {
    request_animation_frame(|| {
        scroll_to_top();
        focus_on(".lesson-step-title");
    });
}

pub fn scroll_to_top() {
    if let Ok(Some(page)) = document().query_selector(".lesson-page") {
        page.set_scroll_top(0);
    }
}

/// Returns `true` if the element has to scroll. One pixel may be a rounding error.
pub fn overflows(element: &web_sys::Element) -> bool {
    element.scroll_height() > element.client_height() + 1
}

/// Returns whether a rule card has to fold, because the closest `scroller` around `card` has overflowed. The card
/// stays folded until the window is resized, so that it doesn't open and close as the text changes.
pub fn use_fold(card: NodeRef<Div>, scroller: &'static str) -> RwSignal<bool> {
    let (is_folded, size, mode) = (RwSignal::new(false), use_element_size(card), use_view_mode());
    on_window(resize, move |_| is_folded.set(false));
    effect(move |_| {
        size.height.track();
        if mode.is_presenting() {
            is_folded.set_if_changed(false);
        } else if let Some(card) = card.get().filter(|_| !is_folded.get()) {
            request_animation_frame(move || {
                if card_element().is_none()
                    && card.closest(scroller).ok().flatten().is_some_and(|it| overflows(&it))
                {
                    is_folded.set(true);
                }
            });
        }
    });
    is_folded
}

/// Brings the latest goal, caption, feedback or explanation into view in a short window. A phone turns to its card instead.
pub fn show_feedback() {
    request_animation_frame(|| {
        last_feedback().filter(|_| card_element().is_none()).iter().for_each(reveal_element)
    });
}

fn last_feedback() -> Option<web_sys::Element> {
    let all = document()
        .query_selector_all(
            ".goals, .mine + .lesson-said, .lesson-page > .lesson-said, .lesson-why, .lesson-then, .draft-remark",
        )
        .ok()?;
    all.item(all.length().checked_sub(1)?)?.dyn_into().ok()
}

/// Focuses the next option of a choice that hasn't been tried, or else the first.
pub fn focus_untried_answer() {
    request_animation_frame(|| {
        _ = focus_on(".answers:not(.asked) .mine ~ .answer:not(.wrong)")
            || focus_on(".answers:not(.asked) .answer:not(.wrong)");
    });
}

/// Moves the focus to the main button after a key press that disables its own button. A task has no main button
/// until it's over, so there the focus moves to the stage.
pub fn focus_primary_button(event: &MouseEvent) {
    // A click from the keyboard has no click count.
    if event.detail() == 0 {
        request_animation_frame(|| _ = focus_on("#go:not([hidden])") || focus_on(".picture [tabindex='0']"));
    }
}
