//! The page as it begins, which a release build draws into the document of a lesson and of the start page
//! (`e2e/pictures/first.mjs`) and `scripts/first.js` shows while the program is on its way.

use std::cell::RefCell;
use std::task::{Poll, Waker};
use std::time::Duration;

use faultline_chunk::chunk;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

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

/// Takes it away as soon as the page itself is drawn, and passes on the answer that was tapped in it.
pub fn give_way() {
    // The stage learns its size in the same frame, before that is painted.
    request_animation_frame(take_away);
    // A tab in the background has no frames.
    set_timeout(fetch_the_rest, Duration::from_millis(500));
}

fn take_away() {
    request_animation_frame(fetch_the_rest);
    let Some(first) = document().get_element_by_id("first") else { return };
    let tapped = first.get_attribute("data-tapped");
    first.remove();
    if let Some(page) = document().document_element() {
        // Without the class everything is where it belongs: there is nothing to do if that fails.
        let _ = page.class_list().remove_1("first");
    }
    let Some(tapped) = tapped else { return };
    // The main button has no number.
    let target = match tapped.parse::<u32>() {
        Ok(answer) => document().query_selector_all(".answer").ok().and_then(|all| all.item(answer)),
        Err(_) => document().get_element_by_id("go").map(Into::into),
    };
    if let Some(button) = target.and_then(|node| node.dyn_into::<HtmlElement>().ok()) {
        button.click();
    }
}
