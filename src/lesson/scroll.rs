//! Scrolling and focus in the lesson pane.

use leptos::ev::MouseEvent;
use wasm_bindgen::JsCast;

use crate::ui::widgets::{focus_on, reveal, reveal_element};
use crate::ui::*;

/// Scrolls to the top of a new screen and focuses its heading.
pub fn begin_reading() {
    request_animation_frame(|| {
        if let Ok(Some(page)) = document().query_selector(".lesson-page") {
            page.set_scroll_top(0);
        }
        focus_on(".lesson-step-title");
    });
}

/// Scrolls the latest caption, feedback or explanation into view. On a phone, it's below the answers.
pub fn show_feedback() {
    request_animation_frame(|| last_feedback().iter().for_each(reveal_element));
}

/// Like [`show_feedback`], but after a wrong answer, scrolls only as far as its correction, so that the right answer
/// doesn't end up where the learner has just tapped.
pub fn show_verdict() {
    request_animation_frame(|| match document().query_selector(".answer.mine + .lesson-said") {
        Ok(Some(correction)) => {
            reveal(".answers:has(> .mine.right) ~ .lesson-why");
            reveal_element(&correction);
            reveal(".answer.mine");
        }
        _ => last_feedback().iter().for_each(reveal_element),
    });
}

/// Focuses the next option of a choice that hasn't been tried, or else the first, and scrolls it into view.
pub fn show_answers() {
    let mut untried = ".answers:not(.asked) .mine ~ .answer:not(.wrong)";
    if !focus_on(untried) {
        untried = ".answers:not(.asked) .answer:not(.wrong)";
        focus_on(untried);
    }
    // That one may be in sight already, with the others below the footer.
    reveal(".answers:not(.asked) > :last-child");
    reveal(untried);
}

/// Moves the focus to the main button after a key press that disables its own button. A task has no main button
/// until it's over, so there the focus moves to the stage.
pub fn focus_primary_button(event: &MouseEvent) {
    // A click from the keyboard has no click count.
    if event.detail() == 0 {
        request_animation_frame(|| _ = focus_on("#go:not([hidden])") || focus_on(".picture [tabindex='0']"));
    }
}

fn last_feedback() -> Option<web_sys::Element> {
    let all = document().query_selector_all(".lesson-said, .lesson-why, .lesson-then").ok()?;
    all.item(all.length().checked_sub(1)?)?.dyn_into().ok()
}
