//! The page that plays a custom lesson, either fetched from a URL or sent by the authoring page.

use std::rc::Rc;

use faultline_catalog as catalog;
use faultline_course::{CompileError, Lesson};
use js_sys::{Object, Reflect};
use leptos::ev::message;
use wasm_bindgen::JsValue;

use super::{LessonCompiler, fetch_text};
use crate::api;
use crate::lesson::{CustomLessonPane, LessonSource};
use crate::platform::page_url::PageUrl;
use crate::platform::progress::ProgressStore;
use crate::platform::worker::{LessonPurpose, LessonResponse};
use crate::session::{use_current_lesson, use_run};
use crate::shell::{self, Heading, Player};
use crate::ui::*;

/// Renders the custom lesson page.
#[component]
pub fn CustomLesson(url: PageUrl) -> impl IntoView {
    // Store progress separately, in case the lesson reuses a slug from the course.
    ProgressStore::provide_separate(url.lesson.as_deref());
    shell::start_session(&url);
    let (run, current_lesson) = (use_run(), use_current_lesson());
    api::install();
    let lesson = LessonSource::new(None);
    let errors = RwSignal::new(vec![]);
    let source_url = url.lesson.clone();
    match source_url.clone() {
        Some(url) => load_lesson(url, lesson, errors),
        None if is_in_iframe() => listen_for_lessons(lesson),
        None => errors.set(vec![
            tr!("No lesson was specified. Add one to the URL, like this: ?lesson=https://example.org/my-lesson.md")
                .to_owned(),
        ]),
    }
    let heading = Signal::derive(move || Heading {
        title: current_lesson
            .status()
            .map(|lesson| lesson.title.clone())
            .unwrap_or_else(|| tr!("Untitled lesson").to_owned()),
        embed: None,
        sandbox: run
            .metadata()
            .map(|metadata| metadata.slug.to_owned())
            .filter(|slug| catalog::find(slug).is_ok()),
    });
    let step = url.step;
    move || {
        let (messages, source_url) = (errors.get(), source_url.clone());
        if !messages.is_empty() {
            return render_errors(messages, source_url).into_view();
        }
        let left = Rc::new(move || {
            view! {
                <CustomLessonPane source=lesson step/>
                {source_url.clone().map(render_attribution)}
            }
        });
        view! { <Player heading left/> }
    }
}

fn render_errors(messages: Vec<String>, source_url: Option<String>) -> impl IntoView {
    view! {
        <main class="fault">
            <h1>{tr!("This lesson can’t be played")}</h1>
            {messages.into_iter().map(|text| view! { <p>{text}</p> }).collect_view()}
            {source_url.map(render_attribution)}
            <p><a href="./">{tr!("All lessons")}</a></p>
        </main>
    }
}

/// Renders a notice that attributes the lesson to its host rather than to Faultline.
fn render_attribution(url: String) -> impl IntoView {
    let host = url
        .split("://")
        .nth(1)
        .and_then(|rest| rest.split('/').next())
        .unwrap_or(tr!("this site"))
        .to_owned();
    let editor_url = format!("author/?lesson={}", js_sys::encode_uri_component(&url));
    view! {
        <p class="lesson-origin">
            {tr!("A lesson from {host}, not from Faultline.")}" "
            <a href=editor_url>{tr!("View source")}</a>
        </p>
    }
}

fn load_lesson(url: String, output: LessonSource, errors: RwSignal<Vec<String>>) {
    let compiler = LessonCompiler::new(LessonPurpose::Play, move |result| match result {
        Ok(LessonResponse::Analyzed(analysis)) => match analysis.result {
            Ok(lesson) => output.set(Some(lesson)),
            Err(diagnostics) => {
                let describe = |error: CompileError| {
                    tr!("Line {line}: {message}.", line = error.line, message = error.message)
                };
                errors.set(diagnostics.into_iter().map(describe).collect());
            }
        },
        Ok(_) => {}
        Err(error) => errors.set(vec![tr!("Couldn’t load the lesson: {error}.")]),
    });
    leptos::task::spawn_local(async move {
        match fetch_text(&url).await {
            Ok(text) => compiler.compile(text),
            Err(error) => errors.set(vec![tr!("Couldn’t download the lesson: {error}.")]),
        }
    });
}

fn is_in_iframe() -> bool {
    window().parent().ok().flatten().is_some_and(|parent| parent != window())
}

/// Listens for compiled lessons from the authoring page. Messages from other origins are ignored.
fn listen_for_lessons(output: LessonSource) {
    let Ok(Some(parent)) = window().parent() else { return };
    on_window(message, move |event: web_sys::MessageEvent| {
        let lesson = Reflect::get(&event.data(), &"lesson".into()).unwrap_or_default();
        if event.origin() != window().location().origin().unwrap_or_default() || !lesson.is_object() {
            return;
        }
        if let Ok(lesson) = serde_wasm_bindgen::from_value::<Lesson>(lesson) {
            output.set(Some(lesson));
        }
    });
    // Open links in a new tab so that they don't replace the preview.
    if let Ok(Some(base)) = document().query_selector("base") {
        let _ = base.set_attribute("target", "_blank");
    }
    // See `focus_on`.
    if let Some(root) = document().document_element() {
        let _ = root.set_attribute("data-preview", "");
    }
    let ready = Object::new();
    let result = Reflect::set(&ready, &"faultline".into(), &JsValue::from_str("waiting"));
    debug_assert!(result.is_ok(), "setting a property on a plain object can't fail");
    // Any target origin is safe here, because the message carries no data.
    let _ = parent.post_message(&ready, "*");
}
