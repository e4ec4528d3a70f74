//! The `/trace/` page, which opens the user's own logs, traces and histories. Files never leave the browser.

mod examples;
mod history;
mod intervals;
mod log;
mod open;
mod spans;
mod test_run;

use std::rc::Rc;

use faultline_check::history::Options;
use faultline_trace::{EventRef, LogFile, TestRun, Trace};
use history::HistoryResult;
use wasm_bindgen::JsCast;

pub use self::examples::SPANS as EXAMPLE_SPANS;
use crate::platform::exchange::{Exchange, ExchangeStatus, on_drop_or_paste};
use crate::platform::page_url::PageUrl;
use crate::session::{self, RunEditor, Selection, use_editor, use_selection, use_view_mode};
use crate::ui::widgets::{FileButton, ThemeButton};
use crate::ui::*;
use crate::workbench::Panes;
use crate::workbench::checks::{Evidence, use_evidence};

/// The contents of the page's main area.
#[derive(Clone, Debug, PartialEq)]
enum Content {
    Empty,
    /// A status message, with progress as `(done, total)` if it's known.
    Loading(String, Option<(u32, u32)>),
    /// An error message, and the pair of log events that contradict each other, if any.
    Error(String, Vec<EventRef>),
    /// A summary of the open log, and the verdict if it records a test. The session holds its events.
    Log(String, Option<Rc<TestRun>>),
    Traces(Rc<Vec<Trace>>),
    History(Rc<HistoryResult>),
}

/// The open file, kept so that it can be processed again with different settings.
#[derive(Clone)]
enum Source {
    None,
    Log(Rc<LogFile>),
    History(Rc<str>),
}

#[derive(Clone, Copy)]
struct PageState {
    editor: RunEditor,
    selection: Selection,
    evidence: Evidence,
    exchange: Exchange,
    content: RwSignal<Content>,
    source: RwSignal<Source>,
    file_name: RwSignal<String>,
    /// The line pattern for logs.
    pattern: RwSignal<String>,
    /// The index of the log's selected execution.
    execution: StoredValue<usize>,
    /// The settings for checking histories.
    options: StoredValue<Options>,
    /// The ID of the current background task. Older tasks stop when they see that it has changed.
    task: StoredValue<u32>,
}

/// The page for opening logs, traces and histories.
#[component]
pub fn TracePage(url: PageUrl) -> impl IntoView {
    session::provide();
    Evidence::provide();
    Panes::provide();
    use_view_mode().set_details(true);
    let page = PageState {
        editor: use_editor(),
        selection: use_selection(),
        evidence: use_evidence(),
        exchange: Exchange::provide(&url.page),
        content: RwSignal::new(Content::Empty),
        source: RwSignal::new(Source::None),
        file_name: RwSignal::new(String::new()),
        pattern: RwSignal::new(String::new()),
        execution: StoredValue::new(0),
        options: StoredValue::new(Options::default()),
        task: StoredValue::new(0),
    };
    let is_dragging = RwSignal::new(false);
    on_drop_or_paste(is_dragging, move |data, name| page.open_transfer(data, name));
    view! {
        <div class="import-page" class:dragged=is_dragging>
            <Header page/>
            {(!url.warnings.is_empty()).then(|| view! { <p class="home-notice" role="status">{url.warnings.join(" ")}</p> })}
            {move || match page.exchange.status.get() {
                ExchangeStatus::Message { text, .. } => Some(view! { <p class="home-notice" role="status">{text}</p> }),
                _ => None,
            }}
            <main>
                // The pickers are separate from the content, so they keep the focus while it reloads.
                {move || match page.source.get() {
                    Source::None => None,
                    Source::Log(file) => log::execution_picker(page, &file),
                    Source::History(_) => Some(history::settings(page)),
                }}
                {move || match page.content.get() {
                    Content::Empty => file_picker(page),
                    Content::Loading(status, progress) => view! {
                        <div class="import-status" role="status">
                            <p>{status}</p>
                            <progress aria-label=tr!("Progress") max=progress.map(|(_, total)| total) value=progress.map(|(done, _)| done)></progress>
                            <button type="button" class="btn" on:click=move |_| page.close()>{tr!("Cancel")}</button>
                        </div>
                    },
                    Content::Error(message, conflict) => error_view(page, &message, conflict),
                    Content::Log(summary, run) => log::view(page, summary, run),
                    Content::Traces(traces) => spans::view(traces),
                    Content::History(result) => history::view(&result),
                }}
            </main>
            <LiveRegion/>
        </div>
    }
}

#[component]
fn Header(page: PageState) -> impl IntoView {
    let has_file = move || page.content.with(|content| *content != Content::Empty);
    view! {
        <header class="top">
            <a class="brand" href="./">"Faultline"</a>
            <h1>{move || if has_file() { page.file_name.get() } else { tr!("Your own traces").to_owned() }}</h1>
            <span class="grow"></span>
            <Show when=has_file>
                <button type="button" class="btn" on:click=move |_| page.close()>{tr!("Open another")}</button>
            </Show>
            <ThemeButton/>
        </header>
    }
}

/// Renders the initial screen, where a file can be dropped, pasted or chosen.
fn file_picker(page: PageState) -> View {
    let on_paste = move |event: web_sys::Event| {
        let event: &web_sys::ClipboardEvent = event.unchecked_ref();
        if let Some(data) = event.clipboard_data() {
            event.prevent_default();
            page.open_transfer(&data, tr!("Pasted text"));
        }
    };
    let open_example = move |text: &str| page.open_text(tr!("Example").to_owned(), text.into());
    let example_button = move |label: &'static str, text: &'static str| {
        view! { <button type="button" class="btn quiet" on:click=move |_| open_example(text)>{label}</button> }
    };
    view! {
        <div class="upload-form">
            <h2>{tr!("What did your system do?")}</h2>
            <p>{tr!("Drop a file anywhere on this page, or paste its text. It stays in your browser.")}</p>
            <div class="upload-actions">
                <FileButton label=tr!("Choose a file") accept="" on_select=move |file| page.open_file(file)/>
                <button type="button" class="btn" on:click=move |_| open_example(examples::LOG)>{tr!("Try an example")}</button>
            </div>
            <textarea class="input" rows="2" aria-label=tr!("Paste text here") placeholder=tr!("Paste text here") on:paste=move |event| on_paste(event.into())></textarea>
            <dl>
                <dt>{tr!("Recordings")}</dt>
                <dd>{with_code_spans(tr!("See the messages and faults around a violation, in the `recording.log` that `faultline test` saves."))}</dd>
                <dt>{tr!("Logs with vector clocks")}</dt>
                <dd>{tr!("See which events caused which in a GoVector or ShiViz log.")}</dd>
                <dt>{tr!("Traces")}</dt>
                <dd>{tr!("See where a request spent its time, from OpenTelemetry, Jaeger or Zipkin JSON.")}{example_button(tr!("Example trace"), examples::SPANS)}</dd>
                <dt>{tr!("Histories")}</dt>
                <dd>{tr!("Check a Jepsen, Maelstrom, Porcupine or Elle history against its workload's guarantee.")}{example_button(tr!("Example history"), examples::HISTORY)}</dd>
            </dl>
        </div>
    }
}

/// Renders an error. For a log, also offers to change the line pattern.
fn error_view(page: PageState, message: &str, conflict: Vec<EventRef>) -> View {
    let (heading, is_log) = page.source.with_untracked(|source| match source {
        Source::Log(_) if !conflict.is_empty() => (tr!("These two events contradict each other"), true),
        Source::History(_) => (tr!("No verdict"), false),
        other => (tr!("Can't open this file"), matches!(other, Source::Log(_))),
    });
    let item = |event: EventRef| {
        view! { <li><b>{tr!("Line {line}, {host}", line = event.line, host = event.host)}</b><span>{event.text}</span></li> }
    };
    view! {
        <div class="import-status" role="alert">
            <h2>{heading}</h2>
            <ul class="evidence-list">{conflict.into_iter().map(item).collect_view()}</ul>
            <p>{with_code_spans(message)}</p>
        </div>
        {is_log.then(|| log::pattern_editor(page, true))}
    }
}

/// Renders a verdict's heading. `passed` is `None` if the check was inconclusive.
fn verdict_heading(passed: Option<bool>, text: String) -> View {
    let (class, icon) = match passed {
        Some(true) => ("verdict holds", "✓"),
        Some(false) => ("verdict broken", "✕"),
        None => ("verdict not-yet", "○"),
    };
    view! { <h2 class=class><span class="sign" aria-hidden="true">{icon}</span>" "{text}</h2> }
}

/// Renders the parts of `text` between backticks as code.
fn with_code_spans(text: &str) -> View {
    let render = |(index, part): (usize, &str)| match index % 2 {
        1 => view! { <code>{part.to_owned()}</code> },
        _ => part.to_owned().into_view(),
    };
    text.split('`').enumerate().map(render).collect_view()
}

fn capitalize(text: &str) -> String {
    let mut chars = text.chars();
    chars.next().map_or_else(String::new, |first| first.to_uppercase().chain(chars).collect())
}

/// Turns a checker's lowercase clause into a sentence.
fn to_sentence(clause: &str) -> String {
    capitalize(clause) + if clause.ends_with(['.', '?']) { "" } else { "." }
}
