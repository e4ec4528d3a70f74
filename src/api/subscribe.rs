//! `on`: who wants to know what happens. Derived from the session's signals, never asked by them.

use std::cell::RefCell;
use std::rc::Rc;

use faultline_model::SortedSet;
use js_sys::{Function, Object};
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen::closure::Closure;

use super::records::Records;
use super::{Page, call, error, function, get, json, post, put};
use crate::session::{AnswerStatus, LessonStatus, Session};
use crate::ui::*;

const NAMES: [&str; 6] = ["ready", "event", "answer", "goal", "complete", "resize"];

/// Those who asked to be told, by what of.
#[derive(Default)]
struct Subscribers {
    next: u32,
    all: Vec<(u32, String, Function)>,
    /// What came before anybody listened and is told to those who come late: readiness.
    ready: Option<JsValue>,
}

/// Adds `on` to the object and watches the session. What the learner has achieved since `began` is told at once.
pub fn install(page: Page, api: &Object, began: Option<LessonStatus>) {
    let subscribers = Rc::new(RefCell::new(Subscribers::default()));
    let known = subscribers.clone();
    let on = Closure::<dyn Fn(JsValue, JsValue) -> Result<JsValue, JsValue>>::new(
        move |name: JsValue, f: JsValue| {
            let name = name.as_string().filter(|name| NAMES.contains(&name.as_str()));
            let name = name.ok_or_else(|| error(&format!("on takes one of: {}", NAMES.join(", "))))?;
            let f = function(&f).ok_or_else(|| error("on takes a function to call"))?;
            Ok(subscribe(&known, name, f))
        },
    );
    put(api, "on", &on.into_js_value());
    let tell = move |name: &str, value: &JsValue| {
        let told: Vec<Function> = {
            let mut subscribers = subscribers.borrow_mut();
            if name == "ready" {
                subscribers.ready = Some(value.clone());
            }
            subscribers.all.iter().filter(|(_, wanted, _)| wanted == name).map(|(.., f)| f.clone()).collect()
        };
        for f in told {
            call(&f, value);
        }
        post::tell(name, value);
    };
    watch(page.session, began, tell.clone());
    let Some(height) = page.height else { return resize(tell) };
    effect(move |_| {
        let height = height.get();
        if height > 0.0 {
            tell("resize", &height.into());
            ask_for_room(height);
        }
    });
}

fn subscribe(subscribers: &Rc<RefCell<Subscribers>>, name: String, f: Function) -> JsValue {
    let late = subscribers.borrow().ready.clone().filter(|_| name == "ready");
    if let Some(value) = late {
        call(&f, &value);
    }
    let id = {
        let mut subscribers = subscribers.borrow_mut();
        subscribers.next += 1;
        let id = subscribers.next;
        subscribers.all.push((id, name, f));
        id
    };
    let subscribers = subscribers.clone();
    Closure::<dyn Fn()>::new(move || {
        subscribers.borrow_mut().all.retain(|(other, ..)| *other != id);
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

/// How far the learner was when it was last told.
struct Achieved {
    answers: Vec<AnswerStatus>,
    met: SortedSet<String>,
    completed: bool,
    score: f64,
}

/// Tells of the session's changes.
fn watch(session: Session, began: Option<LessonStatus>, tell: impl Fn(&str, &JsValue) + Clone + 'static) {
    let say = tell.clone();
    effect(move |was: Option<(bool, u64)>| {
        let (loaded, revision) = session.moment().with(|moment| (moment.loaded, moment.revision));
        let (was_loaded, was_revision) = was.unwrap_or_default();
        if loaded && !was_loaded {
            say("ready", &untrack(|| json(&*session.whole_view())).unwrap_or_default());
        }
        if loaded && revision != was_revision {
            let view = untrack(|| session.whole_view());
            let because = view.because.clone().unwrap_or_default();
            let told = EventMessage {
                event: view.event,
                time: view.time.0,
                text: because.text,
                source: because.source,
            };
            say("event", &json(&told).unwrap_or_default());
        }
        (loaded, revision)
    });
    let records = Records::of_this_page();
    let tell_news = move |was: Option<Achieved>, status: &LessonStatus| {
        let met = status.goals.iter().filter(|goal| goal.met).map(|goal| goal.id.clone()).collect();
        let now = Achieved {
            answers: status.answers.clone(),
            met,
            completed: status.completed,
            score: status.score,
        };
        // Who keeps records must hear of what a learner brought from an earlier visit, too.
        if let Some(records) = &records
            && status.completed
            // Skipped questions can still be answered after the end, which raises the score.
            && !was.as_ref().is_some_and(|was| was.completed && was.score >= status.score)
        {
            records.completed(status);
        }
        // To others that is no news.
        let Some(was) = was else { return now };
        for answer in status.answers.iter().filter(|answer| !was.answers.contains(answer)) {
            tell("answer", &json(answer).unwrap_or_default());
            if let Some(records) = &records {
                records.answered(status, answer);
            }
        }
        for goal in status.goals.iter().filter(|goal| goal.met && !was.met.contains(&goal.id)) {
            tell("goal", &json(goal).unwrap_or_default());
        }
        if status.completed && !was.completed {
            tell("complete", &json(status).unwrap_or_default());
        }
        now
    };
    effect(move |was: Option<Option<Achieved>>| {
        let status = session.lesson.get()?;
        let was = was.flatten().or_else(|| began.as_ref().map(|began| tell_news(None, began)));
        Some(tell_news(was, &status))
    });
}

/// Has a browser make room by itself where it can and the page around it wants that: `frame-sizing` of CSS
/// (CSS Box Sizing 4, §5.3). It measures the document, so the document is that high for as long as it is measured.
fn ask_for_room(height: f64) {
    let ask = get(&window(), "requestResize").as_ref().and_then(function);
    if let (Some(ask), Some(body)) = (ask, document().body()) {
        let style = body.style();
        let _ = style.set_property("height", &format!("{height}px"));
        // It is refused on a page that is in no frame.
        let _ = ask.call0(&window());
        let _ = style.remove_property("height");
    }
}

/// Tells how high the page is, at first and whenever it changes.
fn resize(tell: impl Fn(&str, &JsValue) + 'static) {
    let Some(body) = document().body() else {
        return;
    };
    let told = RefCell::new(-1.0);
    let observer = Closure::<dyn Fn()>::new(move || {
        let height = document().document_element().map_or(0.0, |html| f64::from(html.scroll_height()));
        if (height - told.replace(height)).abs() >= 1.0 {
            tell("resize", &JsValue::from_f64(height));
        }
    })
    .into_js_value();
    let Some(observer) = function(&observer) else {
        return;
    };
    if let Ok(observer) = web_sys::ResizeObserver::new(&observer) {
        observer.observe(&body);
        // It watches as long as the page lives.
        std::mem::forget(observer);
    }
}
