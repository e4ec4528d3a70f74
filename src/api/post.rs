//! The `postMessage` transport for the API, used by pages that embed this one.
//!
//! A request is `{faultline: "call", id, name, argument}`. The response goes back to the sender as
//! `{faultline: "answer", id, value}` or `{faultline: "answer", id, error}`. Events are posted to the host
//! page as `{faultline: "event", name, value}`. Height changes are also posted in the formats that Embedly,
//! Canvas and the H5P resizer use.

use std::cell::Cell;

use leptos::ev::message;
use wasm_bindgen::{JsCast, JsValue};

use super::{Page, get_property, object, queue};
use crate::ui::*;

thread_local! {
    /// Whether the host page's H5P resizer has contacted us. The resizer replies to every `hello`, so we
    /// reply only once to avoid an endless exchange.
    static HAS_H5P_RESIZER: Cell<bool> = const { Cell::new(false) };
}

/// Handles the messages in `backlog`, then listens for more.
///
/// The sender's origin isn't checked, because the API can do no more than the user can.
pub fn listen(page: Page, backlog: Vec<web_sys::MessageEvent>) {
    let on_message = move |event: web_sys::MessageEvent| {
        let data = event.data();
        let string_field = |name| get_property(&data, name).and_then(|value| value.as_string());
        if string_field("context").as_deref() == Some("h5p") {
            return handle_resizer_message(page, &event, &string_field("action").unwrap_or_default());
        }
        if string_field("faultline").as_deref() != Some("call") {
            return;
        }
        let (name, id) =
            (string_field("name").unwrap_or_default(), get_property(&data, "id").unwrap_or_default());
        let argument = get_property(&data, "argument").unwrap_or_default();
        let call = queue::enqueue(page, name, argument);
        leptos::task::spawn_local(async move {
            let (key, value) = match call.await {
                Ok(value) => ("value", value),
                Err(reason) => ("error", reason.into()),
            };
            reply(&event, &object(&[("faultline", "answer".into()), ("id", id), (key, value)]));
        });
    };
    backlog.into_iter().for_each(on_message);
    on_window(message, on_message);
    if page.height.is_some() {
        post_to_parent(&h5p_message("hello", &[]));
    }
}

/// Builds a message in the format that `h5p-resizer.js` expects.
fn h5p_message(action: &str, fields: &[(&str, JsValue)]) -> JsValue {
    object(&[&[("context", "h5p".into()), ("action", action.into())], fields].concat())
}

fn h5p_resize_message(height: &JsValue) -> JsValue {
    h5p_message("resize", &[("scrollHeight", height.clone())])
}

/// Responds to the H5P resizer's handshake or to its notification that the host page was resized.
fn handle_resizer_message(page: Page, event: &web_sys::MessageEvent, action: &str) {
    if !["ready", "hello", "resize"].contains(&action) {
        return;
    }
    if !HAS_H5P_RESIZER.replace(true) {
        reply(event, &h5p_message("hello", &[]));
    }
    if let Some(height) = page.height.map(|height| height.get_untracked()).filter(|height| *height > 0.0) {
        reply(event, &h5p_resize_message(&height.into()));
    }
}

/// Posts `response` to the window that sent `event`.
fn reply(event: &web_sys::MessageEvent, response: &JsValue) {
    let Some(source) = event.source() else { return };
    // A cross-origin window fails `instanceof` checks, so the cast must be unchecked.
    let source: web_sys::Window = source.unchecked_into();
    let origin = event.origin();
    // A sandboxed frame has the origin "null", which can only be targeted with "*".
    let origin = if origin.is_empty() || origin == "null" { "*" } else { &origin };
    // Ignore failures: the window may have closed.
    let _ = source.post_message(response, origin);
}

/// Posts an event to the host page. Events expose nothing that the host couldn't get through a call.
pub fn emit(name: &str, value: &JsValue) {
    post_to_parent(&object(&[
        ("faultline", "event".into()),
        ("name", name.into()),
        ("value", value.clone()),
    ]));
    if name == "resize" {
        post_to_parent(&object(&[("context", "iframe.resize".into()), ("height", value.clone())]));
        post_to_parent(&object(&[("subject", "lti.frameResize".into()), ("height", value.clone())]));
        if HAS_H5P_RESIZER.get() {
            post_to_parent(&h5p_resize_message(value));
        }
    }
}

/// Returns the window of the page that embeds this one, if any.
pub fn host() -> Option<web_sys::Window> {
    window().parent().ok()?.filter(|parent| *parent != window())
}

fn post_to_parent(payload: &JsValue) {
    if let Some(host) = host() {
        let _ = host.post_message(payload, "*");
    }
}
