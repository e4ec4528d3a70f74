//! The handover from the prerendered page to the app.
//!
//! A release build prerenders the home page and each lesson's first step into the HTML as `#first`
//! (`e2e/pictures/first.mjs`), and `scripts/first.js` shows it while the WebAssembly module downloads. This
//! module replays the clicks made in the meantime, removes the prerendered copy, and defers every download
//! that the first run doesn't need.

use std::cell::RefCell;
use std::task::{Poll, Waker};
use std::time::Duration;

use faultline_chunk::chunk;
use wasm_bindgen::JsCast;
use web_sys::{Element, MouseEvent};

use crate::ui::*;

thread_local! {
    /// Tasks blocked in [`wait_for_first_run`], or `None` if downloads aren't being deferred.
    static WAITERS: RefCell<Option<Vec<Waker>>> = const { RefCell::new(None) };
}

/// Starts the downloads that a lesson's first run needs and defers all others. Call once at startup.
///
/// The downloads start this late so that they don't compete with the main bundle. On a slow phone they finish
/// while the app initializes.
pub fn init() {
    activate_links("preload");
    match document().query_selector(".first[data-page^=lesson] #first") {
        Ok(Some(_)) => WAITERS.set(Some(vec![])),
        _ => resume_downloads(),
    }
}

/// Returns `true` while downloads are deferred in favor of a lesson's first run.
pub fn is_deferring_downloads() -> bool {
    WAITERS.with_borrow(Option::is_some)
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

chunk! {
    /// Loads the code that no first run needs: keyboard shortcuts, gestures, menus and evidence.
    extras: fn extras() {}
}
chunk! {
    /// Loads the code that only some first runs need: charts, partitions and large clusters.
    figures: fn figures() {}
}

/// Prefetches the chunks that every page with a stage eventually uses. Errors are ignored, because each chunk
/// is requested again when it's needed.
pub async fn fetch_extras() {
    let _ = (extras().await, figures().await);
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
        prerendered.remove();
        // This only fails for an invalid class name.
        let _ = root.class_list().remove_1("first");
    }
}

/// Clicks the element of the live app that matches `selector`.
fn replay_click(selector: &str) {
    if let Ok(Some(button)) = document().query_selector(&format!("body > .app {selector}"))
        && let Ok(click) = MouseEvent::new("click")
    {
        // This only fails for an event that is already being dispatched.
        let _ = button.dispatch_event(&click);
    }
}

/// The number of frames that the stage takes to go from its prerendered size to its actual size.
const TRANSITION_FRAMES: u32 = 20;

/// Returns the size to lay the stage out for, in pixels, and whether that size is still changing.
///
/// The prerendered stage was laid out for a reference screen and scaled to fit this one. The live stage
/// starts with the same layout and eases toward the `actual` size, so that nodes don't jump.
pub fn ease_stage_size(actual: Signal<(f64, f64)>) -> (Signal<(f64, f64)>, Signal<bool>) {
    fn count_down(frames: RwSignal<u32>) {
        request_animation_frame(move || {
            let is_prerender_visible = document().get_element_by_id("first").is_some();
            if is_prerender_visible || frames.try_update(|left| std::mem::replace(left, *left - 1)) > Some(1)
            {
                count_down(frames);
            }
        });
    }
    let Some(initial) = prerendered_size() else { return (actual, Signal::stored(false)) };
    let frames = RwSignal::new(TRANSITION_FRAMES);
    count_down(frames);
    let size = Memo::new(move |_| {
        let (remaining, actual) = (f64::from(frames.get()) / f64::from(TRANSITION_FRAMES), actual.get());
        // Smoothstep easing.
        let weight = remaining * remaining * (3.0 - 2.0 * remaining);
        (actual.0 + weight * (initial.0 - actual.0), actual.1 + weight * (initial.1 - actual.1))
    });
    (size.into(), Signal::derive(move || frames.get() > 0))
}

/// Returns the size in pixels that the visible prerendered stage was laid out for, or `None` if there is no
/// such stage or the user prefers reduced motion.
fn prerendered_size() -> Option<(f64, f64)> {
    let stages = document().query_selector_all("#first [data-width]").ok()?;
    let stages = (0..stages.length()).filter_map(|index| stages.item(index));
    let visible = stages.map(JsCast::unchecked_into::<Element>).find(|stage| stage.client_width() > 0)?;
    let pixels = |name| Some(f64::from(visible.get_attribute(name)?.parse::<u32>().ok()?));
    let reduced_motion = use_media_query("(prefers-reduced-motion: reduce)").get_untracked();
    pixels("data-width").zip(pixels("data-height")).filter(|_| !reduced_motion)
}
