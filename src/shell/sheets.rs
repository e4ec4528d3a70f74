//! What the header's buttons open: a row under the header, in the page, over nothing.

use std::rc::Rc;

use faultline_chunk::chunk;
use leptos::ev::{FocusEvent, KeyboardEvent};
use wasm_bindgen_futures::JsFuture;

use super::Heading;
use super::embedding::Embedding;
use crate::address::share_link;
use crate::exchange::Share;
use crate::keys::KEYS;
use crate::session::{Session, use_session};
use crate::ui::*;
use crate::widgets::{Icon, LazyPane, focus_is_lost, focus_on};

/// A row under the header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sheet {
    /// The link to this run.
    Share,
    /// The text that puts it into another page.
    Embed,
    Keys,
}

chunk! {
    rooms: pub fn show_sheet(shown: Sheet, heading: Signal<Heading>, close: Callback<()>) -> LazyPane {
        Rc::new(move || row(shown, heading, close))
    }
}

/// The open row.
fn row(shown: Sheet, heading: Signal<Heading>, close: Callback<()>) -> View {
    let name = match shown {
        Sheet::Share => "Share",
        Sheet::Embed => "Embed",
        Sheet::Keys => "Keys",
    };
    // Who closes it goes on where it was opened.
    let shut = move || {
        close.run(());
        if !focus_on(&format!(".top [aria-label={name}]")) {
            focus_on(".top .more");
        }
    };
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" && !event.default_prevented() {
            event.prevent_default();
            shut();
        }
    };
    view! {
        <section class="sheet" class:whole=shown == Sheet::Embed aria-label=name on:keydown=on_key>
            {match shown {
                Sheet::Share => view! { <Link/> <Share close/> },
                Sheet::Embed => view! { <Embedding heading=heading.get_untracked()/> },
                Sheet::Keys => view! { <Keys/> },
            }}
            <button class="btn square quiet" aria-label=format!("Close {name}") on:click=move |_| shut()>
                {Icon::Close.view()}
            </button>
        </section>
    }
}

/// The link to the run, which it follows. It is copied at once.
#[component]
fn Link() -> impl IntoView {
    let session = use_session();
    let link = Memo::new(move |_| {
        session.revision();
        session.lesson.track();
        untrack(|| share_link(session))
    });
    let done = RwSignal::new(None::<bool>);
    let copy_link = move || copy(session, link.get_untracked(), "#sheet-text", done);
    effect(move |_| copy_link());
    let word = move || match done.get() {
        None => "Copy",
        Some(true) => "Copied",
        Some(false) => "Select",
    };
    let select = |event: FocusEvent| event_target::<web_sys::HtmlInputElement>(&event).select();
    view! {
        <label class="sr" for="sheet-text">"Link to this run"</label>
        <input id="sheet-text" class="input address" readonly prop:value=move || link.get() on:focus=select/>
        <button class="btn p" on:click=move |_| copy_link()>{word}</button>
        <p>"The link holds the whole run: seed, faults, branch and cursor."</p>
        <span class="grow"></span>
    }
}

/// Puts `text` on the clipboard, and tells `done` whether the browser has taken it. If not, the focus goes to `field`,
/// a selector of what shows the text and selects it then.
///
/// A browser may take its time to refuse, or ask first. Whoever has gone on meanwhile keeps the focus.
pub fn copy(session: Session, text: String, field: &'static str, done: RwSignal<Option<bool>>) {
    /// The buttons by which something is copied.
    const WAITING: &str = ":is(.top [aria-expanded=true], .top .more, .sheet .btn.p):focus";
    leptos::task::spawn_local(async move {
        // Absent in frames and on plain http: then the property is undefined, and so is its method.
        let clipboard = window().navigator().clipboard();
        let copied = !clipboard.is_undefined() && JsFuture::from(clipboard.write_text(&text)).await.is_ok();
        done.set(Some(copied));
        let waits = || focus_is_lost() || matches!(document().query_selector(WAITING), Ok(Some(_)));
        session.announce(match copied {
            true => "Copied.",
            false if waits() && focus_on(field) => "Selected: copy it with the keyboard.",
            false => "Not copied.",
        });
    });
}

#[component]
fn Keys() -> impl IntoView {
    // It is opened by a key from anywhere: who reads by ear is taken there.
    request_animation_frame(|| {
        focus_on(".sheet h2");
    });
    view! {
        <h2 tabindex="-1">"Keys"</h2>
        <ul class="keys">
            {KEYS
                .map(|(keys, does)| view! {
                    <li>
                        {keys.iter().map(|key| view! { <kbd>{*key}</kbd> }).collect_view()}
                        <span>{does}</span>
                    </li>
                })
                .into_iter()
                .collect_view()}
        </ul>
        <span class="grow"></span>
    }
}
