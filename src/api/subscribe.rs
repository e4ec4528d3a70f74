//! The `on` call. Events are derived from the session's signals, so the session is unaware of subscribers.

use std::cell::RefCell;
use std::rc::Rc;

use faultline_model::SortedSet;
use js_sys::{Function, Object};
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen::closure::Closure;

use super::records::RecordStore;
use super::{Page, as_function, get_property, invoke_callback, js_error, post, set_property, to_js};
use crate::session::{AnswerStatus, LessonStatus};
use crate::ui::*;

const EVENT_NAMES: [&str; 6] = ["ready", "event", "answer", "goal", "complete", "resize"];

/// The registered callbacks, each with its ID and event name.
#[derive(Default)]
struct Subscribers {
    last_id: u32,
    entries: Vec<(u32, String, Function)>,
    /// The payload of the `ready` event, which is replayed to late subscribers.
    ready: Option<JsValue>,
}

/// Adds `on` to `api` and starts watching the session. Progress made since `initial` is emitted immediately.
pub fn install(page: Page, api: &Object, initial: Option<LessonStatus>) {
    let subscribers = Rc::new(RefCell::new(Subscribers::default()));
    let registry = subscribers.clone();
    let on = Closure::<dyn Fn(JsValue, JsValue) -> Result<JsValue, JsValue>>::new(
        move |name: JsValue, callback: JsValue| {
            let name = name.as_string().filter(|name| EVENT_NAMES.contains(&name.as_str()));
            let name =
                name.ok_or_else(|| js_error(&format!("on expects one of: {}", EVENT_NAMES.join(", "))))?;
            let callback =
                as_function(&callback).ok_or_else(|| js_error("on expects a callback function"))?;
            Ok(subscribe(&registry, name, callback))
        },
    );
    set_property(api, "on", &on.into_js_value());
    let listeners = subscribers.clone();
    let wants_events = move || {
        post::host().is_some() || listeners.borrow().entries.iter().any(|(_, name, _)| name == "event")
    };
    let emit = move |name: &str, value: &JsValue| {
        let callbacks: Vec<Function> = {
            let mut subscribers = subscribers.borrow_mut();
            if name == "ready" {
                subscribers.ready = Some(value.clone());
            }
            subscribers
                .entries
                .iter()
                .filter(|(_, event, _)| event == name)
                .map(|(.., callback)| callback.clone())
                .collect()
        };
        for callback in callbacks {
            invoke_callback(&callback, value);
        }
        post::emit(name, value);
    };
    watch_run(page, wants_events, emit.clone());
    watch_progress(page, initial, emit.clone());
    let Some(height) = page.height else { return watch_height(emit) };
    effect(move |_| {
        let height = height.get();
        if height > 0.0 {
            emit("resize", &height.into());
            request_frame_resize(height);
        }
    });
}

fn subscribe(subscribers: &Rc<RefCell<Subscribers>>, name: String, callback: Function) -> JsValue {
    let replay = subscribers.borrow().ready.clone().filter(|_| name == "ready");
    if let Some(value) = replay {
        invoke_callback(&callback, &value);
    }
    let id = {
        let mut subscribers = subscribers.borrow_mut();
        subscribers.last_id += 1;
        let id = subscribers.last_id;
        subscribers.entries.push((id, name, callback));
        id
    };
    let subscribers = subscribers.clone();
    Closure::<dyn Fn()>::new(move || {
        subscribers.borrow_mut().entries.retain(|(other, ..)| *other != id);
    })
    .into_js_value()
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct EventMessage {
    event: u32,
    time: u64,
    text: String,
    source: String,
}

/// The learner's progress as of the last notification.
struct ReportedProgress {
    answers: Vec<AnswerStatus>,
    goals_met: SortedSet<String>,
    completed: bool,
    score: f64,
}

/// Emits `ready`, and then an `event` for each change to the run while anyone `wants_events`, since they're costly.
fn watch_run(page: Page, wants_events: impl Fn() -> bool + 'static, emit: impl Fn(&str, &JsValue) + 'static) {
    effect(move |previous: Option<(bool, u64)>| {
        let (loaded, revision) = (page.run.is_loaded(), page.run.revision());
        let (was_loaded, previous_revision) = previous.unwrap_or_default();
        if loaded && !was_loaded {
            emit("ready", &untrack(|| to_js(&page.view())).unwrap_or_default());
        }
        if loaded && revision != previous_revision && wants_events() {
            let view = untrack(|| page.view());
            let because = view.because.clone().unwrap_or_default();
            let message = EventMessage {
                event: view.event,
                time: view.time.0,
                text: because.text,
                source: because.source,
            };
            emit("event", &to_js(&message).unwrap_or_default());
        }
        (loaded, revision)
    });
}

/// Emits events as the learner makes progress.
fn watch_progress(page: Page, initial: Option<LessonStatus>, emit: impl Fn(&str, &JsValue) + 'static) {
    let record_store = RecordStore::from_url();
    let report_changes = move |previous: Option<ReportedProgress>, status: &LessonStatus| {
        let goals_met = status.goals.iter().filter(|goal| goal.met).map(|goal| goal.id.clone()).collect();
        let current = ReportedProgress {
            answers: status.answers.clone(),
            goals_met,
            completed: status.completed,
            score: status.score,
        };
        // The record store also needs completions that were restored from an earlier visit.
        // The quiz and any skipped questions come after the end, and raise the score.
        let has_new_result = status.completed
            && !previous
                .as_ref()
                .is_some_and(|reported| reported.completed && reported.score >= status.score);
        if let Some(record_store) = record_store.as_ref().filter(|_| has_new_result) {
            record_store.report_completion(status);
        }
        // Subscribers are notified only of changes.
        let Some(previous) = previous else { return current };
        for answer in status.answers.iter().filter(|answer| !previous.answers.contains(answer)) {
            emit("answer", &to_js(answer).unwrap_or_default());
            if let Some(record_store) = &record_store {
                record_store.report_answer(status, answer);
            }
        }
        for goal in status.goals.iter().filter(|goal| goal.met && !previous.goals_met.contains(&goal.id)) {
            emit("goal", &to_js(goal).unwrap_or_default());
        }
        if has_new_result {
            emit("complete", &to_js(status).unwrap_or_default());
        }
        current
    };
    effect(move |previous: Option<Option<ReportedProgress>>| {
        let status = page.lesson.status()?;
        let previous =
            previous.flatten().or_else(|| initial.as_ref().map(|status| report_changes(None, status)));
        Some(report_changes(previous, &status))
    });
}

/// Asks the browser to resize the frame, if it supports `frame-sizing` (CSS Box Sizing 4, §5.3) and the host
/// page opted in. The browser measures the document, so the body's height is fixed during the call.
fn request_frame_resize(height: f64) {
    let request_resize = get_property(&window(), "requestResize").as_ref().and_then(as_function);
    if let (Some(request_resize), Some(body)) = (request_resize, document().body()) {
        let style = body.style();
        let _ = style.set_property("height", &format!("{height}px"));
        // This throws if the page isn't in a frame.
        let _ = request_resize.call0(&window());
        let _ = style.remove_property("height");
    }
}

/// Emits `resize` with the page's height, initially and on every change.
fn watch_height(emit: impl Fn(&str, &JsValue) + 'static) {
    let Some(body) = document().body() else {
        return;
    };
    let last_height = RefCell::new(-1.0);
    let observer = Closure::<dyn Fn()>::new(move || {
        let height = document().document_element().map_or(0.0, |html| f64::from(html.scroll_height()));
        if (height - last_height.replace(height)).abs() >= 1.0 {
            emit("resize", &JsValue::from_f64(height));
        }
    })
    .into_js_value();
    let Some(observer) = as_function(&observer) else {
        return;
    };
    if let Ok(observer) = web_sys::ResizeObserver::new(&observer) {
        observer.observe(&body);
        // The observer must live as long as the page.
        std::mem::forget(observer);
    }
}
