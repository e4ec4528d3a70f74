//! Delivers a statement to the learning record store, retrying until the store accepts or rejects it.

use js_sys::{Function, Promise};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use crate::api::{as_function, get_property};
use crate::ui::*;

/// The delay before the first retry. It doubles after each attempt.
const FIRST_DELAY_MS: i32 = 1_000;
/// The number of retries on a timer. After that, only [`RETRY_EVENTS`] trigger another attempt.
const TIMED_RETRIES: u32 = 8;
/// Window events that trigger a retry, because the network may be back or the page may be about to close.
const RETRY_EVENTS: [&str; 4] = ["online", "visibilitychange", "pagehide", "pageshow"];

/// Returns a random statement ID, which lets the store discard duplicates (xAPI 1.0.3, Communication §2.1.2).
/// Returns `None` outside a secure context, where the store assigns the ID instead.
pub fn statement_id() -> Option<JsValue> {
    let crypto = get_property(&window(), "crypto")?;
    as_function(&get_property(&crypto, "randomUUID")?)?.call0(&crypto).ok()
}

/// Sends `request` (a `RequestInit`) to `url`, retrying after network errors and temporary server errors.
pub async fn deliver(url: String, request: JsValue) {
    for attempt in 0.. {
        let response = JsFuture::from(window().fetch_with_str_and_init(&url, request.unchecked_ref())).await;
        let status = response.map(|response| response.unchecked_into::<web_sys::Response>().status());
        match status {
            // 409 means that an earlier attempt arrived and only its response was lost.
            Ok(200..300 | 409) => return,
            Ok(408 | 429 | 500..) | Err(_) => {
                leptos::logging::warn!("The learning record store is unavailable ({status:?}); will retry.");
            }
            Ok(status) => {
                return leptos::logging::warn!(
                    "The learning record store rejected a statement: HTTP {status}"
                );
            }
        }
        wait_for_retry((attempt < TIMED_RETRIES).then(|| FIRST_DELAY_MS << attempt)).await;
    }
}

/// Waits for one of [`RETRY_EVENTS`], or for `delay_ms` if that comes first.
async fn wait_for_retry(delay_ms: Option<i32>) {
    let mut listener = None;
    let woken = Promise::new(&mut |resolve: Function, _| listener = Some(resolve));
    let Some(listener) = listener else { return };
    // These calls only fail once the window is closed.
    for event in RETRY_EVENTS {
        let _ = window().add_event_listener_with_callback(event, &listener);
    }
    if let Some(delay_ms) = delay_ms {
        let _ = window().set_timeout_with_callback_and_timeout_and_arguments_0(&listener, delay_ms);
    }
    let _ = JsFuture::from(woken).await;
    for event in RETRY_EVENTS {
        let _ = window().remove_event_listener_with_callback(event, &listener);
    }
}
