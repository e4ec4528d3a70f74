//! The same calls by `postMessage`, for pages that embed this one.
//!
//! A request is `{faultline: "call", id, name, argument}`; its answer goes to where it came from as
//! `{faultline: "answer", id, value}` or `{faultline: "answer", id, error}`. What happens is told to
//! the embedding page as `{faultline: "event", name, value}`. Heights are told in the forms that
//! Embedly, Canvas and H5P's resizer understand, too.

use std::cell::Cell;

use leptos::ev::message;
use wasm_bindgen::{JsCast, JsValue};

use super::{CALLS, Kind, Page, calls, get, object};
use crate::ui::*;

thread_local! {
    /// Whether the page around us has H5P's resizer: it has greeted us. Both sides greet, and we answer once only,
    /// for the resizer answers whatever greets it.
    static RESIZER: Cell<bool> = const { Cell::new(false) };
}

/// Answers what other windows ask, and have asked `before`. They can do to this run what its reader can, and no more.
pub fn listen(page: Page, before: Vec<web_sys::MessageEvent>) {
    let hear = move |event: web_sys::MessageEvent| {
        let data = event.data();
        let text = |name| get(&data, name).and_then(|value| value.as_string());
        if text("context").as_deref() == Some("h5p") {
            return answer_resizer(page, &event, &text("action").unwrap_or_default());
        }
        if text("faultline").as_deref() != Some("call") {
            return;
        }
        let (name, id) = (text("name").unwrap_or_default(), get(&data, "id").unwrap_or_default());
        let argument = get(&data, "argument").unwrap_or_default();
        leptos::task::spawn_local(async move {
            let kind = CALLS.iter().find(|(known, _)| *known == name).map(|(_, kind)| *kind);
            let outcome = match kind {
                Some(Kind::Now) => calls::now(page, &name, &argument),
                Some(Kind::Later) => calls::later(page.session, &name, argument).await,
                None => Err(format!("there is no call `{name}`")),
            };
            let (key, value) = match outcome {
                Ok(value) => ("value", value),
                Err(why) => ("error", why.into()),
            };
            send(&event, &object(&[("faultline", "answer".into()), ("id", id), (key, value)]));
        });
    };
    before.into_iter().for_each(hear);
    on_window(message, hear);
    if page.height.is_some() {
        tell_parent(&h5p("hello", &[]));
    }
}

/// A message in the language of H5P's resizer, as `h5p-resizer.js` reads it.
fn h5p(action: &str, more: &[(&str, JsValue)]) -> JsValue {
    object(&[&[("context", "h5p".into()), ("action", action.into())], more].concat())
}

/// What H5P's resizer is told of a height.
fn h5p_height(height: &JsValue) -> JsValue {
    h5p("resize", &[("scrollHeight", height.clone())])
}

/// A page with H5P's resizer greets, or says that its own width has changed.
fn answer_resizer(page: Page, event: &web_sys::MessageEvent, action: &str) {
    if !["ready", "hello", "resize"].contains(&action) {
        return;
    }
    if !RESIZER.replace(true) {
        send(event, &h5p("hello", &[]));
    }
    if let Some(height) = page.height.map(|height| height.get_untracked()).filter(|height| *height > 0.0) {
        send(event, &h5p_height(&height.into()));
    }
}

/// Answers the window that asked.
fn send(event: &web_sys::MessageEvent, answer: &JsValue) {
    let Some(source) = event.source() else { return };
    // Another site's window is no instance of ours, and may be asked for nothing but this.
    let source: web_sys::Window = source.unchecked_into();
    let origin = event.origin();
    // A sandboxed page calls itself "null" and can only be reached by whoever listens.
    let origin = if origin.is_empty() || origin == "null" { "*" } else { &origin };
    // A window that has gone away meanwhile needs no answer.
    let _ = source.post_message(answer, origin);
}

/// Tells the embedding page of something. It holds nothing that the page could not read by asking.
pub fn tell(name: &str, value: &JsValue) {
    tell_parent(&object(&[("faultline", "event".into()), ("name", name.into()), ("value", value.clone())]));
    if name == "resize" {
        tell_parent(&object(&[("context", "iframe.resize".into()), ("height", value.clone())]));
        tell_parent(&object(&[("subject", "lti.frameResize".into()), ("height", value.clone())]));
        if RESIZER.get() {
            tell_parent(&h5p_height(value));
        }
    }
}

fn tell_parent(told: &JsValue) {
    if let Ok(Some(parent)) = window().parent()
        && parent != window()
    {
        let _ = parent.post_message(told, "*");
    }
}
