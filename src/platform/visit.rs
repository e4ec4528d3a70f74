//! State that survives a reload of the page, and the restart that follows a trap or a panic.
//!
//! Values belong to one tab and one URL, and opening that URL again starts without them. They're handed to
//! `scripts/visit.js` as they change, because no Rust code can be trusted to run after a trap.
//!
//! That script writes them to session storage when the page is hidden. It hears of a crash from the window's
//! error events, the panic hook, and a check that the build adds to wasm-bindgen's glue, which sees the traps
//! that a caller catches. It then puts the values in the history entry (or a sandboxed frame's name), which
//! works even where storage is blocked, and reloads the page. A trap in a worker fails only that worker's
//! job.
//!
//! | Crash | Response |
//! |---|---|
//! | The first | Restores everything. A task's moves are replayed |
//! | Again within 15 seconds, before any input | Opens the step or the sandbox fresh, with progress and drafts |
//! | Again, or a fifth time without any input | Stops, and shows the message in `scripts/failure.js` |

use js_sys::{Function, Object, Reflect};
use serde::Serialize;
use serde::de::DeserializeOwned;
use wasm_bindgen::{JsCast, JsValue};

use crate::ui::*;

/// The reason that the app is starting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Start {
    /// The user opened or reloaded the page.
    Normal,
    /// The app crashed, and should continue where it was.
    Restart,
    /// The restart crashed too. The app should keep the learner's step, progress and drafts, and nothing else.
    Fresh,
}

/// Returns a property of `faultlineVisit`, or `undefined` in a worker.
fn property(name: &str) -> JsValue {
    let visit = Reflect::get(&js_sys::global(), &"faultlineVisit".into());
    visit.and_then(|visit| Reflect::get(&visit, &name.into())).unwrap_or_default()
}

/// Makes every panic log its message and restart the app, even if a script catches the trap that follows.
pub fn restart_on_panic() {
    std::panic::set_hook(Box::new(|info| {
        console_error_panic_hook::hook(info);
        if let Some(crash) = property("crash").dyn_ref::<Function>() {
            let _ = crash.call0(&JsValue::NULL);
        }
    }));
}

/// Returns the reason that the app is starting.
pub fn start() -> Start {
    match property("start").as_string().as_deref() {
        Some("restart") => Start::Restart,
        Some("fresh") => Start::Fresh,
        _ => Start::Normal,
    }
}

/// Sets the value that [`take`] returns after the next reload or restart. This doesn't touch storage, so it's cheap.
pub fn save(key: &str, value: &impl Serialize) {
    set(key, &value.serialize(&serde_wasm_bindgen::Serializer::json_compatible()).unwrap_or_default());
}

fn set(key: &str, value: &JsValue) {
    let _ = Reflect::set(&property("state"), &key.into(), value);
}

/// Returns the value that was saved before the page was reloaded or restarted. Later calls return `None`.
pub fn take<T: DeserializeOwned>(key: &str) -> Option<T> {
    crate::platform::json::from_value(&take_value(key)?)
}

/// Like [`take`], but leaves the value for a later call.
pub fn peek<T: DeserializeOwned>(key: &str) -> Option<T> {
    crate::platform::json::from_value(&restored_value(key)?)
}

fn restored_value(key: &str) -> Option<JsValue> {
    Reflect::get(&property("restored"), &key.into()).ok().filter(|value| !value.is_null_or_undefined())
}

fn take_value(key: &str) -> Option<JsValue> {
    let (restored, value): (Object, _) = (property("restored").unchecked_into(), restored_value(key)?);
    Reflect::delete_property(&restored, &key.into()).ok().map(|_| value)
}

/// Gives `signal` the value that it had before a [`Start::Restart`], and saves its changes until the current
/// owner is cleaned up.
pub fn keep<T: Serialize + DeserializeOwned + 'static>(key: &'static str, signal: RwSignal<T>) {
    if let Some(value) = take(key).filter(|_| start() == Start::Restart) {
        signal.set(value);
    }
    effect(move |_| signal.with(|value| save(key, value)));
    on_cleanup(move || set(key, &JsValue::UNDEFINED));
}
