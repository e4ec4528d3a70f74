//! What the browser has to tell: frames, time, sizes, events at the window.

use std::rc::Rc;
use std::time::Duration;

use leptos::ev::EventDescriptor;
use leptos::html::Div;
use leptos::prelude::Dom;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, ResizeObserver, ResizeObserverEntry};

use super::{Call, NodeRef, RwSignal, Signal, StoredValue, effect, on_cleanup, untrack, window};

/// Calls `run` before the next frame is painted.
pub fn request_animation_frame(run: impl FnOnce() + 'static) {
    leptos::prelude::request_animation_frame(Box::new(run) as Box<dyn FnOnce()>);
}

/// Calls `run` in every frame, with the milliseconds since the last one, for as long as the caller's owner lives.
pub fn every_frame(run: impl Fn(f64) + 'static) {
    fn next(run: StoredValue<Rc<dyn Call<f64>>>, last: Option<f64>) {
        let frame = Closure::once_into_js(move |now: f64| {
            let Some(alive) = run.try_get_value() else { return };
            untrack(|| alive.call(now - last.unwrap_or(now)));
            next(run, Some(now));
        });
        // Only a window that is gone refuses.
        let _ = window().request_animation_frame(frame.unchecked_ref());
    }
    next(StoredValue::new(Rc::new(run)), None);
}

pub fn set_timeout(run: impl FnOnce() + 'static, after: Duration) {
    leptos::prelude::set_timeout(Box::new(run) as Box<dyn FnOnce()>, after);
}

/// Listens at the window for as long as the caller's owner lives.
pub fn on_window<E: EventDescriptor<EventType: JsCast>>(event: E, handle: impl Fn(E::EventType) + 'static) {
    // Leptos asks of an element only what a window has, too.
    on_element(window().unchecked_ref(), event, handle);
}

/// Listens at an element that has been built, for as long as the caller's owner lives.
pub fn on_element<E: EventDescriptor<EventType: JsCast>>(
    element: &Element,
    event: E,
    handle: impl Fn(E::EventType) + 'static,
) {
    fn listen(element: &Element, name: &str, handle: Box<dyn Call<JsValue>>) {
        let listener =
            Dom::add_event_listener(element, name, Box::new(move |event| untrack(|| handle.call(event))));
        on_cleanup(move || drop(listener));
    }
    listen(element, &event.name(), Box::new(move |event: JsValue| handle(event.unchecked_into())));
}

/// The size of an element's content, pixels; 0 until it is built.
#[derive(Clone, Copy)]
pub struct ElementSize {
    pub width: Signal<f64>,
    pub height: Signal<f64>,
}

pub fn use_element_size(element: NodeRef<Div>) -> ElementSize {
    let (width, height) = (RwSignal::new(0.0), RwSignal::new(0.0));
    let resized = Closure::<dyn Fn(js_sys::Array)>::new(move |entries: js_sys::Array| {
        let content = entries.get(0).unchecked_into::<ResizeObserverEntry>().content_rect();
        width.set(content.width());
        height.set(content.height());
    });
    let resized = resized.into_js_value();
    effect(move |_| {
        let (element, observer) = (element.get()?, ResizeObserver::new(resized.unchecked_ref()).ok()?);
        observer.observe(&element);
        let observer = StoredValue::new(observer);
        on_cleanup(move || observer.with_value(ResizeObserver::disconnect));
        Some(())
    });
    ElementSize { width: width.into(), height: height.into() }
}

/// Whether a media query of CSS holds.
pub fn use_media_query(query: &str) -> Signal<bool> {
    let Ok(Some(media)) = window().match_media(query) else { return Signal::stored(false) };
    let (holds, kept) = (RwSignal::new(media.matches()), StoredValue::new(media.clone()));
    let changed = Closure::<dyn Fn()>::new(move || holds.set(kept.read_value().matches()));
    media.set_onchange(Some(changed.into_js_value().unchecked_ref()));
    on_cleanup(move || kept.read_value().set_onchange(None));
    holds.into()
}
