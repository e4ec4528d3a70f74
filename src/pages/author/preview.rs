//! The live preview, which embeds the custom lesson page in an iframe.

use faultline_course::Lesson;
use js_sys::{Object, Reflect};
use leptos::ev;
use leptos::html::Iframe;
use serde::Serialize;
use wasm_bindgen::JsValue;

use crate::ui::*;

/// Renders the iframe and sends it each new value of `lesson`.
#[component]
pub fn Preview(
    lesson: RwSignal<Option<Lesson>>,
    /// Incremented to restart the lesson.
    restart_count: RwSignal<u32>,
    /// Whether the text has errors, so that `lesson` is an earlier version.
    has_errors: Signal<bool>,
) -> impl IntoView {
    let frame = NodeRef::<Iframe>::new();
    // Incremented whenever the iframe reports that it is ready for a lesson.
    let ready_count = RwSignal::new(0_u32);
    let frame_window = move || frame.get_untracked()?.content_window();
    on_window(ev::message, move |event: web_sys::MessageEvent| {
        let status = Reflect::get(&event.data(), &"faultline".into()).unwrap_or_default();
        let is_from_frame =
            frame_window().is_some_and(|source| event.source().map(JsValue::from) == Some(source.into()));
        if is_from_frame && status.as_string().as_deref() == Some("waiting") {
            ready_count.update(|count| *count += 1);
        }
    });
    effect(move |_| {
        let message = lesson.with(|lesson| lesson.as_ref().map(to_message));
        if let (Some(message), Some(target), true) = (message, frame_window(), ready_count.get() > 0) {
            // Errors are ignored because the iframe may be unloading.
            let _ = target.post_message(&message, &window().location().origin().unwrap_or_default());
        }
    });
    effect(move |_| {
        if let Some(target) = frame_window().filter(|_| restart_count.get() > 0) {
            let _ = target.location().reload();
        }
    });
    view! {
        <section class="author-lesson" aria-label=tr!("Lesson preview")>
            {move || has_errors.get().then(|| view! {
                <p class="author-stale">
                    {if lesson.with(Option::is_some) { tr!("Showing the last version without errors.") } else { tr!("The preview appears once the errors are fixed.") }}
                </p>
            })}
            <iframe node_ref=frame src="play/" class:unused=move || has_errors.get() && lesson.with(Option::is_none) title=tr!("The lesson as learners see it")></iframe>
        </section>
    }
}

/// Converts a lesson to the object that its JSON describes.
pub fn to_js(lesson: &Lesson) -> JsValue {
    lesson.serialize(&serde_wasm_bindgen::Serializer::json_compatible()).unwrap_or_default()
}

fn to_message(lesson: &Lesson) -> JsValue {
    let message = Object::new();
    let result = Reflect::set(&message, &"lesson".into(), &to_js(lesson));
    debug_assert!(result.is_ok(), "setting a property on a plain object can't fail");
    message.into()
}
