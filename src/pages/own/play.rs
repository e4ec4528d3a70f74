//! The page that plays a lesson from anywhere: from an address, or from the page on which it is being written.

use std::rc::Rc;

use faultline_catalogue as catalogue;
use faultline_lessons::Lesson;
use js_sys::{Object, Reflect};
use leptos::ev::message;
use wasm_bindgen::JsValue;

use super::{LessonReader, text_at};
use crate::address::Address;
use crate::api;
use crate::lesson::{Given, GivenPane};
use crate::progress::Shelf;
use crate::session::Pane;
use crate::shell::{self, Heading, Player};
use crate::ui::*;
use crate::worker::{Fault, LessonReading};

/// The page.
#[component]
pub fn OwnLesson(address: Address) -> impl IntoView {
    // Whatever it calls itself, the course's progress is left alone.
    Shelf::apart(address.lesson.as_deref());
    let session = shell::begin(&address);
    session.set_details(shell::details_were_open());
    api::install(session);
    let given = Given::new(None);
    // Why there is nothing to be played, in sentences.
    let refused = RwSignal::new(vec![]);
    let from = address.lesson.clone();
    match from.clone() {
        Some(from) => fetch(from, given, refused),
        None if is_framed() => wait_for_author(given),
        None => refused.set(vec![
            "The address names no lesson. It goes on like this: ?lesson=https://example.org/my-lesson.md"
                .to_owned(),
        ]),
    }
    let heading = Signal::derive(move || Heading {
        kick: "A lesson from elsewhere".to_owned(),
        title: session
            .lesson
            .with(|lesson| lesson.as_ref().map(|lesson| lesson.title.clone()))
            .unwrap_or_else(|| "A lesson".to_owned()),
        embed: None,
        free_play: session
            .about()
            .map(|about| about.slug.to_owned())
            .filter(|slug| catalogue::find(slug).is_ok()),
        left: "Lesson",
    });
    let step = address.step;
    move || {
        let (why, from) = (refused.get(), from.clone());
        if !why.is_empty() {
            return refusal(why, from).into_view();
        }
        let left = Rc::new(move || {
            view! {
                <GivenPane given step/>
                {from.clone().map(origin)}
            }
        });
        view! { <Player heading first=Pane::Lesson left lesson=true/> }
    }
}

fn refusal(why: Vec<String>, from: Option<String>) -> impl IntoView {
    view! {
        <main class="fault">
            <h1>"This lesson cannot be played"</h1>
            {why.into_iter().map(|why| view! { <p>{why}</p> }).collect_view()}
            {from.map(origin)}
            <p><a href="./">"All lessons of the course"</a></p>
        </main>
    }
}

/// Where it is from: its reader is to know whose word this is.
fn origin(from: String) -> impl IntoView {
    let host =
        from.split("://").nth(1).and_then(|rest| rest.split('/').next()).unwrap_or("this site").to_owned();
    let edit = format!("author/?lesson={}", js_sys::encode_uri_component(&from));
    view! {
        <p class="lesson-from">
            {format!("A lesson from {host}, not from Faultline. ")}
            <a href=edit>"See its text"</a>
        </p>
    }
}

fn fetch(from: String, given: Given, refused: RwSignal<Vec<String>>) {
    let reader = LessonReader::new(move |said| match said {
        Ok(LessonReading::Good(lesson)) => given.set(Some(*lesson)),
        Ok(LessonReading::Faults(faults)) => {
            let line = |fault: Fault| format!("Line {}: {}.", fault.line, fault.message);
            refused.set(faults.into_iter().map(line).collect());
        }
        Ok(_) => {}
        Err(why) => refused.set(vec![format!("It was given up: {why}.")]),
    });
    leptos::task::spawn_local(async move {
        match text_at(&from).await {
            Ok(text) => reader.read(text),
            Err(why) => refused.set(vec![format!("It could not be fetched: {why}.")]),
        }
    });
}

fn is_framed() -> bool {
    window().parent().ok().flatten().is_some_and(|parent| parent != window())
}

/// Takes the lessons that the page around this one sends, if that is this site's own. It has had them read.
fn wait_for_author(given: Given) {
    let Ok(Some(parent)) = window().parent() else { return };
    on_window(message, move |event: web_sys::MessageEvent| {
        let lesson = Reflect::get(&event.data(), &"lesson".into()).unwrap_or_default();
        if event.origin() != window().location().origin().unwrap_or_default() || !lesson.is_object() {
            return;
        }
        if let Ok(lesson) = serde_wasm_bindgen::from_value::<Lesson>(lesson) {
            given.set(Some(lesson));
        }
    });
    // What leads elsewhere must not take the place of the lesson beside its text.
    if let Ok(Some(base)) = document().query_selector("base") {
        let _ = base.set_attribute("target", "_blank");
    }
    let ready = Object::new();
    let set = Reflect::set(&ready, &"faultline".into(), &JsValue::from_str("waiting"));
    debug_assert!(set.is_ok(), "an object of ours takes any property");
    // It tells nobody anything; only this site's own pages are heard.
    let _ = parent.post_message(&ready, "*");
}
