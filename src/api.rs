//! `window.faultline`: the page for scripts, tests and embedders. Values are plain JSON.
//!
//! The same calls travel by `postMessage`; see [`post`].

mod act;
mod calls;
mod export;
mod measure;
mod post;
mod records;
mod search;
mod subscribe;

use faultline_chunk::chunk;
use js_sys::{Function, Object, Promise, Reflect};
use serde::Serialize;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::MessageEvent;

use crate::session::{LessonStatus, Session};
use crate::ui::*;
use crate::widgets::{Themes, use_themes, when_fetched};

/// What a call gives back: a value, or the reason why not.
type Answer = Result<JsValue, String>;

/// Every call by its name. Those that end in a promise say so.
const CALLS: [(&str, Kind); 22] = [
    ("load", Kind::Later),
    ("view", Kind::Now),
    ("detail", Kind::Now),
    ("act", Kind::Later),
    ("step", Kind::Now),
    ("seek", Kind::Now),
    ("play", Kind::Now),
    ("pause", Kind::Now),
    ("fork", Kind::Now),
    ("branches", Kind::Now),
    ("switchTo", Kind::Now),
    ("digest", Kind::Now),
    ("history", Kind::Now),
    ("lesson", Kind::Now),
    ("search", Kind::Later),
    ("export", Kind::Later),
    ("measure", Kind::Later),
    ("selfTest", Kind::Later),
    ("events", Kind::Now),
    ("protocols", Kind::Later),
    ("run", Kind::Now),
    ("theme", Kind::Now),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// Returns its value, or throws.
    Now,
    /// Returns a promise.
    Later,
}

/// What the calls are about.
#[derive(Clone, Copy)]
struct Page {
    session: Session,
    themes: Themes,
    /// The height that an embed wants, pixels; a page of its own is as high as it is.
    height: Option<Signal<f64>>,
}

/// What there was while the calls were on their way: a lesson can be answered before they have come.
#[derive(Default)]
struct Meanwhile {
    /// How far the learner was when the lesson began.
    lesson: Option<LessonStatus>,
    /// What other windows have sent.
    messages: Vec<MessageEvent>,
}

chunk! { api: fn installer() -> fn(Page, Meanwhile) { install_at_once } }

/// Puts the object on the window and listens for messages, as soon as that part of the program has come.
pub fn install(session: Session) {
    fetch_and_install(Page { session, themes: use_themes(), height: None });
}

/// [`install`] for an embed, which wants to be `height` pixels high.
pub fn install_embed(session: Session, height: Signal<f64>) {
    fetch_and_install(Page { session, themes: use_themes(), height: Some(height) });
}

fn fetch_and_install(page: Page) {
    let meanwhile = StoredValue::new(Some(Meanwhile::default()));
    on_window(leptos::ev::message, move |event| {
        meanwhile.update_value(|kept| kept.iter_mut().for_each(|kept| kept.messages.push(event.clone())));
    });
    effect(move |_| {
        meanwhile.update_value(|kept| {
            if let Some(Meanwhile { lesson: lesson @ None, .. }) = kept {
                *lesson = page.session.lesson.get();
            }
        });
    });
    let owner = Owner::current().unwrap_or_default();
    leptos::task::spawn_local(async move {
        crate::first::begun().await;
        // A script finds the page whole.
        crate::first::fetch_extras().await;
        let meanwhile = move || meanwhile.try_update_value(Option::take).flatten().unwrap_or_default();
        owner.with(|| when_fetched(installer, move |install| install(page, meanwhile())));
    });
}

fn install_at_once(page: Page, Meanwhile { lesson, messages }: Meanwhile) {
    let api = Object::new();
    for (name, kind) in CALLS {
        let call = Closure::<dyn Fn(JsValue) -> Result<JsValue, JsValue>>::new(move |argument| match kind {
            Kind::Now => calls::now(page, name, &argument).map_err(|why| error(&why)),
            Kind::Later => Ok(promise(page.session, name, argument).into()),
        });
        // The object lives as long as the page, and so do its functions.
        put(&api, name, &call.into_js_value());
    }
    put(&api, "version", &version());
    subscribe::install(page, &api, lesson);
    put(&window(), "faultline", &api);
    post::listen(page, messages);
}

/// A call that takes a while, as a promise.
fn promise(session: Session, name: &'static str, argument: JsValue) -> Promise {
    wasm_bindgen_futures::future_to_promise(async move {
        calls::later(session, name, argument).await.map_err(|why| error(&why))
    })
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
        digest: faultline_sim::Timeline::DIGEST,
    };
    json(&version).unwrap_or_default()
}

/// A value as plain JavaScript objects, as JSON would give them.
fn json(value: &impl Serialize) -> Answer {
    let serializer = serde_wasm_bindgen::Serializer::json_compatible();
    value.serialize(&serializer).map_err(|error| error.to_string())
}

fn error(why: &str) -> JsValue {
    js_sys::Error::new(why).into()
}

/// Sets a property of an object of ours, which takes any.
fn put(object: &JsValue, name: &str, value: &JsValue) {
    let done = Reflect::set(object, &name.into(), value);
    debug_assert!(done.is_ok(), "{name} could not be set");
}

/// An object with these properties.
fn object(fields: &[(&str, JsValue)]) -> JsValue {
    let object = Object::new();
    for (name, value) in fields {
        put(&object, name, value);
    }
    object.into()
}

/// A property, if the value is an object that has it.
fn get(object: &JsValue, name: &str) -> Option<JsValue> {
    if !object.is_object() {
        return None;
    }
    Reflect::get(object, &name.into()).ok().filter(|value| !value.is_undefined() && !value.is_null())
}

/// A whole number that is no larger than a `u32` can hold.
fn number(value: &JsValue) -> Option<u32> {
    let number = value.as_f64()?;
    (number >= 0.0 && number <= f64::from(u32::MAX) && number.fract() == 0.0).then_some(number as u32)
}

fn call(function: &Function, argument: &JsValue) {
    if let Err(thrown) = function.call1(&JsValue::NULL, argument) {
        // A subscriber's mistake is its own: it is shown where its author looks.
        leptos::logging::error!("a faultline subscriber threw {thrown:?}");
    }
}

/// A JavaScript value as a function.
fn function(value: &JsValue) -> Option<Function> {
    value.dyn_ref::<Function>().cloned()
}
