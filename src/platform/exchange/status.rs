//! The import and export status bar under the header, and the page-wide drop and paste handlers.

use leptos::ev;
use wasm_bindgen::JsCast;
use web_sys::DataTransfer;

use super::image::CaptureTarget;
use super::{Exchange, ExchangeStatus, Recording, RecordingRequest, use_exchange};
use crate::ui::widgets::Icon;
use crate::ui::*;

/// The status bar. Also opens anything that is dropped or pasted on the page.
#[component]
pub fn ExchangeStatusBar() -> impl IntoView {
    let exchange = use_exchange();
    on_drop_or_paste(exchange.dragging, move |data, name| open_transfer(exchange, data, name));
    view! {
        {move || exchange.dragging.get().then(|| view! {
            <section class="export-status drop" aria-label=tr!("Drop to open")>
                {tr!("Drop a JSON run, a script, a link or an exported image anywhere to open it.")}
            </section>
        })}
        {move || exchange.recording.get().map(|recording| recording_bar(exchange, recording))}
        {move || match exchange.status.get() {
            ExchangeStatus::Idle => ().into_view(),
            ExchangeStatus::Busy(label, done, total) => progress_bar(exchange, label, done, total),
            ExchangeStatus::Message { warning, text, can_go_back } => message_bar(exchange, warning, text, can_go_back),
        }}
    }
}

fn button(label: &'static str, on_click: impl Fn() + 'static) -> View {
    view! { <button type="button" class="btn" on:click=move |_| on_click()>{label}</button> }
}

fn progress_bar(exchange: Exchange, text: String, done: u32, total: u32) -> View {
    let (label, name) = (text.clone(), text.clone());
    view! {
        <section class="export-status" aria-label=label>
            <span>{text}"…"</span>
            <progress aria-label=name max=total.max(1) value=done></progress>
            {button(tr!("Cancel"), move || exchange.cancel())}
        </section>
    }
}

fn recording_bar(exchange: Exchange, recording: Recording) -> View {
    let Recording { target, seconds, kilobytes } = recording;
    let text = match target {
        CaptureTarget::Stage => tr!("Recording the stage: {seconds} s, {kilobytes} KB"),
        CaptureTarget::Diagram => tr!("Recording the diagram: {seconds} s, {kilobytes} KB"),
    };
    view! {
        <section class="export-status" data-recording="" aria-label=tr!("Recording")>
            <span class="export-dot" aria-hidden="true"></span>
            <span>{text}</span>
            {button(tr!("Stop and save"), move || exchange.recording_request.set_value(RecordingRequest::Stop))}
            {button(tr!("Cancel recording"), move || exchange.recording_request.set_value(RecordingRequest::Cancel))}
        </section>
    }
}

fn message_bar(exchange: Exchange, warning: bool, text: String, can_go_back: bool) -> View {
    // A page with a session announces messages through its own live region.
    let role = exchange.host.is_none().then_some("status");
    view! {
        <section class="export-status" class:warning=warning aria-label=tr!("Open and save")>
            <p role=role>{text}</p>
            {can_go_back.then(|| button(tr!("Back to the previous run"), move || exchange.go_back()))}
            <button
                type="button"
                class="btn square quiet"
                aria-label=tr!("Dismiss this message")
                on:click=move |_| exchange.status.set(ExchangeStatus::Idle)
            >
                {Icon::Close.view()}
            </button>
        </section>
    }
}

/// Calls `on_data` with anything dropped or pasted on the page, and a display name for it. `dragging` tracks
/// whether a drag is over the page.
pub fn on_drop_or_paste(dragging: RwSignal<bool>, on_data: impl Fn(&DataTransfer, &str) + Copy + 'static) {
    // Ignore drags that start within the page.
    let is_internal = StoredValue::new(false);
    on_window(ev::dragstart, move |_| is_internal.set_value(true));
    on_window(ev::dragend, move |_| is_internal.set_value(false));
    on_window(ev::dragover, move |event| {
        let accepted = event.data_transfer().is_some_and(|data| has_files_or_text(&data));
        if accepted && !is_internal.get_value() && !is_editable(event.target()) {
            event.prevent_default();
            if !dragging.get_untracked() {
                dragging.set(true);
            }
        }
    });
    on_window(ev::dragleave, move |event| {
        if event.related_target().is_none() {
            dragging.set(false);
        }
    });
    on_window(ev::drop, move |event| {
        dragging.set(false);
        if is_internal.get_value() || event.default_prevented() || is_editable(event.target()) {
            return;
        }
        if let Some(data) = event.data_transfer() {
            event.prevent_default();
            on_data(&data, tr!("Dropped text"));
        }
    });
    on_window(ev::paste, move |event| {
        // The code editor handles the paste first, and by now may have removed the target from the page.
        if event.default_prevented() || is_editable(event.target()) {
            return;
        }
        let event: &web_sys::ClipboardEvent = event.unchecked_ref();
        if let Some(data) = event.clipboard_data() {
            event.prevent_default();
            on_data(&data, tr!("Pasted text"));
        }
    });
}

/// Returns `true` if `data` holds files or text.
fn has_files_or_text(data: &DataTransfer) -> bool {
    let kinds = data.types();
    let is_supported = |kind: wasm_bindgen::JsValue| {
        matches!(kind.as_string().as_deref(), Some("Files" | "text/plain" | "text/uri-list"))
    };
    kinds.iter().any(is_supported)
}

/// Opens the first file in `data`, or its text if it has no files.
fn open_transfer(exchange: Exchange, data: &DataTransfer, name: &str) {
    if let Some(file) = data.files().and_then(|files| files.get(0)) {
        exchange.open_file(file);
        return;
    }
    let text = data.get_data("text/plain").unwrap_or_default();
    if !text.trim().is_empty() {
        exchange.open_text(name, &text);
    }
}

/// Returns `true` if `target` is inside a form field, which handles drops and pastes itself.
fn is_editable(target: Option<web_sys::EventTarget>) -> bool {
    let element = target.and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    let field = element
        .and_then(|element| element.closest("input, textarea, select, [contenteditable]").ok().flatten());
    field.is_some()
}
