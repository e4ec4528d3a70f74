//! The lesson beside its text: the page that plays lessons from anywhere, in a frame.

use faultline_lessons::Lesson;
use js_sys::{Object, Reflect};
use leptos::ev;
use leptos::html::Iframe;
use serde::Serialize;
use wasm_bindgen::JsValue;

use crate::ui::*;

/// The frame; it is sent every lesson that `lesson` becomes.
#[component]
pub fn Preview(
    lesson: RwSignal<Option<Lesson>>,
    /// Counts how often it is to begin anew.
    anew: RwSignal<u32>,
) -> impl IntoView {
    let frame = NodeRef::<Iframe>::new();
    // Counts how often a page in the frame has said that it can be sent one.
    let waiting = RwSignal::new(0_u32);
    let within = move || frame.get_untracked()?.content_window();
    on_window(ev::message, move |event: web_sys::MessageEvent| {
        let said = Reflect::get(&event.data(), &"faultline".into()).unwrap_or_default();
        let ours = within().is_some_and(|within| event.source().map(JsValue::from) == Some(within.into()));
        if ours && said.as_string().as_deref() == Some("waiting") {
            waiting.update(|count| *count += 1);
        }
    });
    effect(move |_| {
        let packed = lesson.with(|lesson| lesson.as_ref().map(pack));
        if let (Some(packed), Some(within), true) = (packed, within(), waiting.get() > 0) {
            // A page that is just being left needs none.
            let _ = within.post_message(&packed, &window().location().origin().unwrap_or_default());
        }
    });
    effect(move |_| {
        if let Some(within) = within().filter(|_| anew.get() > 0) {
            let _ = within.location().reload();
        }
    });
    view! {
        <section class="author-lesson" aria-label="The lesson">
            <iframe node_ref=frame src="play/" title="The lesson as learners see it"></iframe>
        </section>
    }
}

fn pack(lesson: &Lesson) -> JsValue {
    let serializer = serde_wasm_bindgen::Serializer::json_compatible();
    let message = Object::new();
    let set = Reflect::set(&message, &"lesson".into(), &lesson.serialize(&serializer).unwrap_or_default());
    debug_assert!(set.is_ok(), "an object of ours takes any property");
    message.into()
}
