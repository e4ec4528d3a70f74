//! The page as it begins, which a release build draws into the document of a lesson and of the start page
//! (`e2e/pictures/first.mjs`) and `scripts/first.js` shows while the program is on its way.

use std::cell::RefCell;
use std::task::{Poll, Waker};
use std::time::Duration;

use faultline_chunk::chunk;
use wasm_bindgen::JsCast;
use web_sys::{Element, MouseEvent};

use crate::ui::*;

thread_local! {
    /// Who waits for [`begun`]; `None` where nobody has to.
    static WAITING: RefCell<Option<Vec<Waker>>> = const { RefCell::new(None) };
}

/// The program has come. What else a lesson's first run needs is fetched only now: a slow phone takes as long to start
/// the program as that takes to come. All the rest waits for the run.
pub fn arrive() {
    follow_links("preload");
    match document().query_selector(".first[data-page^=lesson] #first") {
        Ok(Some(_)) => WAITING.set(Some(vec![])),
        _ => fetch_the_rest(),
    }
}

/// Whether a lesson begins with its first step, whose first run is yet to have all that it needs.
pub fn stands() -> bool {
    WAITING.with_borrow(Option::is_some)
}

/// Waits until the first run has all that it needs of network and processor.
pub async fn begun() {
    let wait = |waker: &Waker| WAITING.with_borrow_mut(|all| all.as_mut().map(|all| all.push(waker.clone())));
    std::future::poll_fn(|cx| if wait(cx.waker()).is_some() { Poll::Pending } else { Poll::Ready(()) }).await;
}

/// Ends the wait for [`begun`].
pub fn fetch_the_rest() {
    follow_links("stylesheet");
    WAITING.take().unwrap_or_default().into_iter().for_each(Waker::wake);
}

chunk! {
    /// What no first run needs: keys, gestures, menus, evidence.
    extras: fn extras() {}
}
chunk! {
    /// What only some do: charts, partitions, crowds.
    figures: fn figures() {}
}

/// Fetches what every page with a stage comes to have. What cannot be had is asked for again by whoever needs it.
pub async fn fetch_extras() {
    let _ = (extras().await, figures().await);
}

/// A lesson's document has links that do nothing until they are given their `rel`.
fn follow_links(rel: &str) {
    while let Ok(Some(link)) = document().query_selector(&format!("[data-later={rel}]:not([rel])"))
        && link.set_attribute("rel", rel).is_ok()
    {}
}

/// Passes on what was tapped in the first picture, and takes that away as soon as the page itself is drawn.
pub fn give_way() {
    // The stage learns its size in the same frame, before that is painted.
    request_animation_frame(take_away);
    // A tab in the background has no frames.
    set_timeout(fetch_the_rest, Duration::from_millis(500));
}

fn take_away() {
    let first = document().get_element_by_id("first");
    if let Some(first) = &first
        && let Some(tapped) = first.get_attribute("data-tapped")
        && first.remove_attribute("data-tapped").is_ok()
    {
        // The page takes a frame to look as the first picture has since the tap.
        request_animation_frame(take_away);
        return tapped.split(',').for_each(press);
    }
    request_animation_frame(fetch_the_rest);
    if let Some((first, page)) = first.zip(document().document_element()) {
        first.remove();
        // Without the class everything is where it belongs: there is nothing to do if that fails.
        let _ = page.class_list().remove_1("first");
    }
}

/// Presses the button of the page itself that this selector finds.
fn press(tapped: &str) {
    if let Ok(Some(button)) = document().query_selector(&format!("body > .app {tapped}"))
        && let Ok(click) = MouseEvent::new("click")
    {
        // Only an event that is being dispatched already is refused.
        let _ = button.dispatch_event(&click);
    }
}

/// In how many frames a stage goes from the size of its first picture to its own.
const GLIDE_FRAMES: u32 = 20;

/// The size for which a stage is drawn in a field of the size `real`, pixels, and whether it is still on its way there.
/// A first picture was drawn for some screen and is scaled to this one; the stage begins exactly so, and its nodes
/// glide to their places.
pub fn glide(real: Signal<(f64, f64)>) -> (Signal<(f64, f64)>, Signal<bool>) {
    fn count_down(frames: RwSignal<u32>) {
        request_animation_frame(move || {
            let covered = document().get_element_by_id("first").is_some();
            if covered || frames.try_update(|left| std::mem::replace(left, *left - 1)) > Some(1) {
                count_down(frames);
            }
        });
    }
    let Some(drawn) = drawn_for() else { return (real, Signal::stored(false)) };
    let frames = RwSignal::new(GLIDE_FRAMES);
    count_down(frames);
    let size = Memo::new(move |_| {
        let (left, real) = (f64::from(frames.get()) / f64::from(GLIDE_FRAMES), real.get());
        let share = left * left * (3.0 - 2.0 * left);
        (real.0 + share * (drawn.0 - real.0), real.1 + share * (drawn.1 - real.1))
    });
    (size.into(), Signal::derive(move || frames.get() > 0))
}

/// The field for which the first picture in sight was drawn, pixels; `None` for whoever asks for less motion.
fn drawn_for() -> Option<(f64, f64)> {
    let pictures = document().query_selector_all("#first [data-width]").ok()?;
    let pictures = (0..pictures.length()).filter_map(|index| pictures.item(index));
    let shown = pictures.map(JsCast::unchecked_into::<Element>).find(|picture| picture.client_width() > 0)?;
    let pixels = |name| Some(f64::from(shown.get_attribute(name)?.parse::<u32>().ok()?));
    let still = use_media_query("(prefers-reduced-motion: reduce)").get_untracked();
    pixels("data-width").zip(pixels("data-height")).filter(|_| !still)
}
