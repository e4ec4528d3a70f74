//! What somebody brings: logs with vector clocks, traces, histories. Nothing of it leaves the browser.

mod examples;
mod history;
mod intervals;
mod log;
mod open;
mod spans;

use std::rc::Rc;

use faultline_trace::Place;
use wasm_bindgen::JsCast;

use crate::address::Address;
use crate::checks::Evidence;
use crate::exchange::{Exchange, State, listen};
use crate::session::Session;
use crate::ui::*;
use crate::widgets::{FileButton, LiveRegion, ThemeButton};
use history::Judged;

/// What is on the page.
#[derive(Clone, Debug, PartialEq)]
enum Shown {
    /// Nothing yet.
    Nothing,
    /// Something is being read: what, how far, of how much.
    Busy(String, u32, u32),
    /// It cannot be shown: why, and the events that show it.
    Refused(String, Vec<Place>),
    /// A log, with what there is to say of it. The run is the session's.
    Log(String),
    /// Traces.
    Spans(Rc<Vec<faultline_trace::Trace>>),
    /// A history of clients, and what the judge says.
    History(Rc<Judged>),
}

/// The page's state.
#[derive(Clone, Copy)]
struct PageState {
    session: Session,
    exchange: Exchange,
    shown: RwSignal<Shown>,
    /// What is open, with its name.
    text: StoredValue<Option<(String, Rc<str>)>>,
    name: RwSignal<String>,
    /// How the lines of a log are read.
    expression: RwSignal<String>,
    /// Counts what is opened: an earlier one that is still being read is given up.
    job: StoredValue<u32>,
}

/// The page.
#[component]
pub fn TracePage(address: Address) -> impl IntoView {
    let session = Session::provide();
    Evidence::provide(session);
    let exchange = Exchange::provide(&address.page, Some(session));
    let page = PageState {
        session,
        exchange,
        shown: RwSignal::new(Shown::Nothing),
        text: StoredValue::new(None),
        name: RwSignal::new(String::new()),
        expression: RwSignal::new(String::new()),
        job: StoredValue::new(0),
    };
    let dragged = RwSignal::new(false);
    listen(dragged, move |data, name| page.take(data, name));
    view! {
        <div class="brought" class:dragged=dragged>
            <Head page/>
            {(!address.warnings.is_empty()).then(|| view! { <p class="home-notice" role="status">{address.warnings.join(" ")}</p> })}
            {move || match page.exchange.state.get() {
                State::Said { text, .. } => Some(view! { <p class="home-notice" role="status">{text}</p> }),
                _ => None,
            }}
            <main>
                {move || match page.shown.get() {
                    Shown::Nothing => intake(page),
                    Shown::Busy(what, done, of) => view! {
                        <div class="brought-said" role="status">
                            <p>{what}</p>
                            <progress aria-label="How far it is" max=of.max(1) value=done></progress>
                            <button type="button" class="btn" on:click=move |_| page.close()>"Cancel"</button>
                        </div>
                    },
                    Shown::Refused(why, places) => refused(page, why, places),
                    Shown::Log(told) => log::view(page, told),
                    Shown::Spans(traces) => spans::view(&traces),
                    Shown::History(judged) => history::view(page, &judged),
                }}
            </main>
            <LiveRegion/>
        </div>
    }
}

#[component]
fn Head(page: PageState) -> impl IntoView {
    let open = move || page.shown.with(|shown| *shown != Shown::Nothing);
    view! {
        <header class="top">
            <a class="brand" href="./">"Faultline"</a>
            <h1>{move || if open() { page.name.get() } else { "Your own traces".to_owned() }}</h1>
            <span class="grow"></span>
            <Show when=open>
                <button type="button" class="btn" on:click=move |_| page.close()>"Open another"</button>
            </Show>
            <ThemeButton/>
        </header>
    }
}

/// Where something can be dropped, pasted or chosen.
fn intake(page: PageState) -> View {
    let pasted = move |event: web_sys::Event| {
        let event: &web_sys::ClipboardEvent = event.unchecked_ref();
        if let Some(data) = event.clipboard_data() {
            event.prevent_default();
            page.take(&data, "What was pasted");
        }
    };
    let example = move |text: &str| page.open("An example".to_owned(), text.into());
    let show_one = move |of: &'static str, text: &'static str| {
        let name = format!("Show one: {of}");
        view! { <button type="button" class="btn quiet" aria-label=name on:click=move |_| example(text)>"Show one"</button> }
    };
    view! {
        <div class="intake">
            <h2>"What did your system do?"</h2>
            <p>"Drop a file anywhere on this page, or paste its text. It stays in your browser."</p>
            <div class="intake-ways">
                <FileButton word="Choose a file" accept="" chosen=move |file| page.open_file(file)/>
                <button type="button" class="btn" on:click=move |_| example(examples::LOG)>"Try an example"</button>
            </div>
            <textarea class="input" rows="2" aria-label="Paste a text here" placeholder="Paste it here" on:paste=move |event| pasted(event.into())></textarea>
            <dl>
                <dt>"Logs with vector clocks"</dt>
                <dd>"as GoVector writes them and ShiViz reads them: who heard of what, and what could not know of each other"</dd>
                <dt>"Traces"</dt>
                <dd>"of OpenTelemetry or Jaeger, as JSON: where the time of a request went"{show_one("a trace", examples::SPANS)}</dd>
                <dt>"Histories"</dt>
                <dd>"of Jepsen or Maelstrom: whether any order explains all that clients saw"{show_one("a history", examples::HISTORY)}</dd>
            </dl>
        </div>
    }
}

/// Why it cannot be shown, with the events that show it; and another way to read its lines.
fn refused(page: PageState, why: String, places: Vec<Place>) -> View {
    let contradict = (places.len() == 2).then_some("These two events contradict each other.");
    let place = |place: Place| {
        view! { <li><b>{format!("Line {}, {}", place.line, place.host)}</b><span>{place.text}</span></li> }
    };
    view! {
        <div class="brought-said" role="alert">
            {contradict.map(|text| view! { <h2>{text}</h2> })}
            <ul class="places">{places.into_iter().map(place).collect_view()}</ul>
            <p>{why}</p>
        </div>
        {move || (!page.expression.with(String::is_empty)).then(|| log::lines(page, true))}
    }
}
