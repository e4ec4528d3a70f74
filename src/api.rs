//! `window.faultline`, the JavaScript API for scripts, tests and host pages. All values are plain JSON.
//!
//! The same calls are available through `postMessage`; see [`post`].

mod act;
mod calls;
mod export;
mod measure;
mod post;
mod queue;
mod records;
mod search;
mod subscribe;

use faultline_chunk::chunk;
use faultline_sim::{Timeline, WorldView};
use js_sys::{Function, Object, Promise, Reflect};
use serde::Serialize;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::MessageEvent;

pub use self::post::emit;
use crate::session::{
    Controller, CurrentLesson, CurrentRun, LessonStatus, Navigator, Playback, RunEditor, use_controller,
    use_current_lesson, use_editor, use_navigator, use_playback, use_run,
};
use crate::ui::widgets::{ThemeState, use_theme, when_fetched};
use crate::ui::*;

/// The return value of an API call, or an error message.
type ApiResult = Result<JsValue, String>;

/// The name and kind of every API call.
const CALLS: [(&str, CallKind); 22] = [
    ("load", CallKind::Async),
    ("view", CallKind::Sync),
    ("detail", CallKind::Sync),
    ("act", CallKind::Async),
    ("step", CallKind::Sync),
    ("seek", CallKind::Sync),
    ("play", CallKind::Sync),
    ("pause", CallKind::Sync),
    ("fork", CallKind::Sync),
    ("branches", CallKind::Sync),
    ("switchTo", CallKind::Sync),
    ("digest", CallKind::Sync),
    ("history", CallKind::Sync),
    ("lesson", CallKind::Sync),
    ("search", CallKind::Async),
    ("export", CallKind::Async),
    ("measure", CallKind::Async),
    ("selfTest", CallKind::Async),
    ("events", CallKind::Sync),
    ("protocols", CallKind::Async),
    ("run", CallKind::Sync),
    ("theme", CallKind::Sync),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CallKind {
    /// Returns its value, or throws.
    Sync,
    /// Returns a promise.
    Async,
}

/// The page state that API calls operate on.
#[derive(Clone, Copy)]
struct Page {
    run: CurrentRun,
    navigator: Navigator,
    playback: Playback,
    editor: RunEditor,
    controller: Controller,
    lesson: CurrentLesson,
    theme_state: ThemeState,
    /// The preferred height of an embed, in pixels. `None` for a standalone page.
    height: Option<Signal<f64>>,
}

impl Page {
    /// Returns the world at the cursor, without the lesson's simplified labels.
    fn view(self) -> WorldView {
        self.run.with_timeline(Timeline::view).unwrap_or_default()
    }
}

/// State buffered while the API chunk loads, since the learner can answer questions before then.
#[derive(Default)]
struct Backlog {
    /// The learner's progress when the lesson opened.
    lesson: Option<LessonStatus>,
    /// Messages received from other windows.
    messages: Vec<MessageEvent>,
}

chunk! { api: fn installer() -> fn(Page, Backlog) { install_now } }

/// Loads the API chunk, then defines `window.faultline` and starts listening for messages.
pub fn install() {
    fetch_and_install(None);
}

/// Like [`install`], for an embed whose preferred height is `height` pixels.
pub fn install_embed(height: Signal<f64>) {
    fetch_and_install(Some(height));
}

fn fetch_and_install(height: Option<Signal<f64>>) {
    let lesson = use_current_lesson();
    let page = Page {
        run: use_run(),
        navigator: use_navigator(),
        playback: use_playback(),
        editor: use_editor(),
        controller: use_controller(),
        lesson,
        theme_state: use_theme(),
        height,
    };
    let backlog = StoredValue::new(Some(Backlog::default()));
    on_window(leptos::ev::message, move |event| {
        backlog.update_value(|slot| slot.iter_mut().for_each(|state| state.messages.push(event.clone())));
    });
    effect(move |_| {
        backlog.update_value(|slot| {
            if let Some(Backlog { lesson: lesson @ None, .. }) = slot {
                *lesson = page.lesson.status().as_deref().cloned();
            }
        });
    });
    let take_backlog = move || backlog.try_update_value(Option::take).flatten().unwrap_or_default();
    when_fetched(installer, move |install| install(page, take_backlog()));
}

fn install_now(page: Page, Backlog { lesson, messages }: Backlog) {
    let api = Object::new();
    for (name, kind) in CALLS {
        let call = Closure::<dyn Fn(JsValue) -> Result<JsValue, JsValue>>::new(move |argument| match kind {
            CallKind::Sync => calls::call_sync(page, name, &argument).map_err(|reason| js_error(&reason)),
            CallKind::Async => Ok(promise(page, name, argument).into()),
        });
        // The closure is leaked on purpose: the API lives as long as the page.
        set_property(&api, name, &call.into_js_value());
    }
    set_property(&api, "version", &version());
    subscribe::install(page, &api, lesson);
    set_property(&window(), "faultline", &api);
    post::listen(page, messages);
}

/// Wraps an asynchronous call in a promise.
fn promise(page: Page, name: &'static str, argument: JsValue) -> Promise {
    let call = queue::enqueue(page, name.to_owned(), argument);
    wasm_bindgen_futures::future_to_promise(async move { call.await.map_err(|reason| js_error(&reason)) })
}

fn version() -> JsValue {
    #[derive(Serialize)]
    struct Version {
        app: &'static str,
        run: u16,
        digest: &'static str,
    }
    let version = Version {
        app: env!("CARGO_PKG_VERSION"),
        run: faultline_sim::Run::VERSION,
        digest: Timeline::DIGEST,
    };
    to_js(&version).unwrap_or_default()
}

/// Converts `value` to JSON-compatible JavaScript objects.
fn to_js(value: &impl Serialize) -> ApiResult {
    let serializer = serde_wasm_bindgen::Serializer::json_compatible();
    value.serialize(&serializer).map_err(|error| error.to_string())
}

fn js_error(message: &str) -> JsValue {
    js_sys::Error::new(message).into()
}

/// Sets a property on a plain, extensible object.
fn set_property(object: &JsValue, name: &str, value: &JsValue) {
    let result = Reflect::set(object, &name.into(), value);
    debug_assert!(result.is_ok(), "failed to set property {name}");
}

/// Creates an object with the given properties.
fn object(fields: &[(&str, JsValue)]) -> JsValue {
    let object = Object::new();
    for (name, value) in fields {
        set_property(&object, name, value);
    }
    object.into()
}

/// Returns the named property, or `None` if `object` isn't an object or the property is null or undefined.
fn get_property(object: &JsValue, name: &str) -> Option<JsValue> {
    if !object.is_object() {
        return None;
    }
    Reflect::get(object, &name.into()).ok().filter(|value| !value.is_undefined() && !value.is_null())
}

/// Converts `value` to a `u32` if it is an integer in range.
fn as_u32(value: &JsValue) -> Option<u32> {
    let number = value.as_f64()?;
    (number >= 0.0 && number <= f64::from(u32::MAX) && number.fract() == 0.0).then_some(number as u32)
}

fn invoke_callback(function: &Function, argument: &JsValue) {
    if let Err(exception) = function.call1(&JsValue::NULL, argument) {
        // Log the exception rather than letting a faulty subscriber break the page.
        leptos::logging::error!("a faultline subscriber threw {exception:?}");
    }
}

fn as_function(value: &JsValue) -> Option<Function> {
    value.dyn_ref::<Function>().cloned()
}
