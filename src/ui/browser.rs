//! Browser APIs: animation frames, timers, event listeners, element sizes and media queries.

use std::rc::Rc;
use std::time::Duration;

use leptos::ev::EventDescriptor;
use leptos::html::Div;
use leptos::prelude::Dom;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, ResizeObserver, ResizeObserverEntry};

use super::{DynFn, NodeRef, RwSignal, Signal, StoredValue, effect, on_cleanup, untrack, window};

/// Calls `run` before the next frame is painted.
pub fn request_animation_frame(run: impl FnOnce() + 'static) {
    leptos::prelude::request_animation_frame(Box::new(run) as Box<dyn FnOnce()>);
}

/// Calls `run` on every frame with the elapsed milliseconds, until the current owner is cleaned up.
pub fn every_frame(run: impl Fn(f64) + 'static) {
    fn schedule(run: StoredValue<Rc<dyn DynFn<f64>>>, last: Option<f64>) {
        let frame = Closure::once_into_js(move |now: f64| {
            let Some(callback) = run.try_get_value() else { return };
            untrack(|| callback.call(now - last.unwrap_or(now)));
            schedule(run, Some(now));
        });
        // This fails only if the window has been closed.
        let _ = window().request_animation_frame(frame.unchecked_ref());
    }
    schedule(StoredValue::new(Rc::new(run)), None);
}

pub fn set_timeout(run: impl FnOnce() + 'static, delay: Duration) {
    leptos::prelude::set_timeout(Box::new(run) as Box<dyn FnOnce()>, delay);
}

/// Adds an event listener to the window until the current owner is cleaned up.
pub fn on_window<E: EventDescriptor<EventType: JsCast>>(event: E, handler: impl Fn(E::EventType) + 'static) {
    // The cast is safe because Leptos only uses the `EventTarget` methods.
    on_element(window().unchecked_ref(), event, handler);
}

/// Adds an event listener to `element` until the current owner is cleaned up.
pub fn on_element<E: EventDescriptor<EventType: JsCast>>(
    element: &Element,
    event: E,
    handler: impl Fn(E::EventType) + 'static,
) {
    fn listen(element: &Element, name: &str, handler: Box<dyn DynFn<JsValue>>) {
        let listener =
            Dom::add_event_listener(element, name, Box::new(move |event| untrack(|| handler.call(event))));
        on_cleanup(move || drop(listener));
    }
    listen(element, &event.name(), Box::new(move |event: JsValue| handler(event.unchecked_into())));
}

/// Returns `true` if `event` occurred on or inside an element that matches `selector`.
pub fn is_within(event: &web_sys::Event, selector: &str) -> bool {
    let element = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    element.is_some_and(|element| matches!(element.closest(selector), Ok(Some(_))))
}

/// An element's content size in pixels. Both dimensions are 0 until it is rendered.
#[derive(Clone, Copy)]
pub struct ElementSize {
    pub width: Signal<f64>,
    pub height: Signal<f64>,
}

/// Tracks the content size of `element`.
pub fn use_element_size(element: NodeRef<Div>) -> ElementSize {
    let (width, height) = (RwSignal::new(0.0), RwSignal::new(0.0));
    let on_resize = Closure::<dyn Fn(js_sys::Array)>::new(move |entries: js_sys::Array| {
        let content = entries.get(0).unchecked_into::<ResizeObserverEntry>().content_rect();
        width.set(content.width());
        height.set(content.height());
    });
    let on_resize = on_resize.into_js_value();
    effect(move |_| {
        let (element, observer) = (element.get()?, ResizeObserver::new(on_resize.unchecked_ref()).ok()?);
        observer.observe(&element);
        let observer = StoredValue::new(observer);
        on_cleanup(move || observer.with_value(ResizeObserver::disconnect));
        Some(())
    });
    ElementSize { width: width.into(), height: height.into() }
}

/// Returns a signal that tracks whether a CSS media query matches.
pub fn use_media_query(query: &str) -> Signal<bool> {
    let Ok(Some(media)) = window().match_media(query) else { return Signal::stored(false) };
    let (matches, stored) = (RwSignal::new(media.matches()), StoredValue::new(media.clone()));
    let on_change = Closure::<dyn Fn()>::new(move || matches.set(stored.read_value().matches()));
    media.set_onchange(Some(on_change.into_js_value().unchecked_ref()));
    on_cleanup(move || stored.read_value().set_onchange(None));
    matches.into()
}

/// Returns local storage, unless the browser blocks it.
pub fn local_storage() -> Option<web_sys::Storage> {
    window().local_storage().ok().flatten()
}
