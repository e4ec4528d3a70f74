//! The handover from the prerendered page to the app.
//!
//! A release build prerenders the home page and each lesson's first step into the HTML as `#first`
//! (`e2e/pictures/first.mjs`), and `scripts/first.js` shows it while the WebAssembly module downloads. This
//! module replays the clicks made in the meantime, removes the prerendered copy, and defers every download
//! that the first run doesn't need.

use std::cell::RefCell;
use std::task::{Poll, Waker};
use std::time::Duration;

use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, MouseEvent};

use crate::ui::script::Script;
use crate::ui::widgets::{focus_on, is_focus_lost};
use crate::ui::*;

/// The duration of the `.scene.animating` animation in `style/stage.css`.
const FADE_DURATION: Duration = Duration::from_millis(300);

thread_local! {
    /// Tasks blocked in [`wait_for_first_run`], or `None` if downloads aren't being deferred.
    static WAITERS: RefCell<Option<Vec<Waker>>> = const { RefCell::new(None) };
}

/// Starts the downloads that a lesson's first run needs. Call once at startup.
///
/// The downloads start this late so that they don't compete with the main bundle. On a slow phone they finish
/// while the app initializes.
pub fn init() {
    activate_links("preload");
    // The critical styles only cover the prerendered step.
    if !matches!(document().query_selector(".first[data-page^=lesson] #first"), Ok(Some(_))) {
        activate_links("stylesheet");
    }
}

/// Holds background downloads back until the frame after [`hand_over`].
pub fn defer_downloads() {
    WAITERS.set(Some(vec![]));
}

/// Waits until the first run no longer needs the network and the CPU to itself.
pub async fn wait_for_first_run() {
    let register = |waker: &Waker| {
        WAITERS.with_borrow_mut(|waiters| waiters.as_mut().map(|waiters| waiters.push(waker.clone())))
    };
    std::future::poll_fn(|cx| if register(cx.waker()).is_some() { Poll::Pending } else { Poll::Ready(()) })
        .await;
}

/// Loads the full stylesheet and wakes the tasks blocked in [`wait_for_first_run`].
pub fn resume_downloads() {
    activate_links("stylesheet");
    WAITERS.take().unwrap_or_default().into_iter().for_each(Waker::wake);
}

/// Asks `scripts/prefetch.js` to cache the page at `href`, which the learner is likely to open next.
pub fn prefetch_page(href: &str) {
    // The function is missing wherever prefetching is unwanted, such as in a frame.
    let _ = Script::from(JsValue::from(window())).call("faultlinePrefetch", &[href.into()]);
}

/// Activates the `<link data-later="…">` elements of the given kind by setting their `rel` attribute.
fn activate_links(rel: &str) {
    while let Ok(Some(link)) = document().query_selector(&format!("[data-later={rel}]:not([rel])"))
        && link.set_attribute("rel", rel).is_ok()
    {}
}

/// Replays the clicks made on the prerendered page, and removes it once the app has rendered.
pub fn hand_over() {
    // The stage measures itself in the same frame, before the browser paints.
    request_animation_frame(remove_prerendered);
    // Background tabs get no animation frames.
    set_timeout(resume_downloads, Duration::from_millis(500));
}

fn remove_prerendered() {
    let prerendered = document().get_element_by_id("first");
    if let Some(prerendered) = &prerendered
        && let Some(selectors) = prerendered.get_attribute("data-tapped")
        && prerendered.remove_attribute("data-tapped").is_ok()
    {
        // The app needs one more frame to render the result of the clicks.
        request_animation_frame(remove_prerendered);
        return selectors.split(',').for_each(replay_click);
    }
    request_animation_frame(resume_downloads);
    if let Some((prerendered, root)) = prerendered.zip(document().document_element()) {
        for pane in [".player", ".lesson-page"] {
            copy_scroll_position(&prerendered, pane);
        }
        fade_out_picture(&prerendered);
        prerendered.remove();
        // This only fails for an invalid class name.
        let _ = root.class_list().remove_1("first");
        if let Some(selector) = prerendered.get_attribute("data-focused").filter(|_| is_focus_lost()) {
            focus_on(&selector);
        }
    }
}

/// Clicks the element of the live app that matches `selector`.
fn replay_click(selector: &str) {
    if let Ok(Some(button)) = document().query_selector(&format!("body > .app {selector}"))
        && let Ok(click) = MouseEvent::new("click")
    {
        click.init_event_with_bubbles("click", true);
        // This only fails for an event that is already being dispatched.
        let _ = button.dispatch_event(&click);
    }
}

/// Scrolls the live element that matches `selector` as far as its prerendered copy. On a phone, the learner may
/// have scrolled down to an answer.
fn copy_scroll_position(prerendered: &Element, selector: &str) -> Option<()> {
    let top = prerendered.query_selector(selector).ok()??.scroll_top();
    document().query_selector(&format!("body > .app {selector}")).ok()??.set_scroll_top(top);
    Some(())
}

/// Moves the visible prerendered picture on top of the live one, where it fades out. It was laid out for a
/// reference screen, so the nodes would otherwise jump.
fn fade_out_picture(prerendered: &Element) -> Option<()> {
    let pictures = prerendered.query_selector_all("svg.picture").ok()?;
    let pictures = (0..pictures.length()).filter_map(|index| pictures.item(index));
    let picture =
        pictures.map(JsCast::unchecked_into::<Element>).find(|picture| picture.client_width() > 0)?;
    picture.set_attribute("class", "scene animating").ok()?;
    picture.set_attribute("aria-hidden", "true").ok()?;
    document().query_selector("body > :not(#first) .stage-field").ok()??.append_child(&picture).ok()?;
    set_timeout(move || picture.remove(), FADE_DURATION);
    Some(())
}
