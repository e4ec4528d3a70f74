//! Sheets: the inline panels that open below the header.

use std::rc::Rc;

use faultline_chunk::chunk;
use leptos::ev::{FocusEvent, KeyboardEvent};
use wasm_bindgen_futures::JsFuture;

use super::Heading;
use super::embedding::Embedding;
use crate::platform::exchange::Share;
use crate::platform::lab::needs_consent;
use crate::platform::language::translate_in_context;
use crate::platform::page_url::share_link;
use crate::session::{use_current_lesson, use_run};
use crate::shell::keys::SHORTCUTS;
use crate::ui::widgets::{Icon, LazyPane, focus_on, is_focus_lost};
use crate::ui::*;

/// A panel below the header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sheet {
    /// The share link and the import and export controls.
    Share,
    /// The embed code generator.
    Embed,
    /// The list of keyboard shortcuts.
    Keys,
}

chunk! {
    panels: pub fn load_sheet(sheet: Sheet, heading: Signal<Heading>, close: Callback<()>) -> LazyPane {
        Rc::new(move || render_sheet(sheet, heading, close))
    }
}

fn render_sheet(sheet: Sheet, heading: Signal<Heading>, close: Callback<()>) -> View {
    let name = match sheet {
        Sheet::Share => tr!("Share"),
        Sheet::Embed => tr!("Embed"),
        Sheet::Keys => translate_in_context(msg!("keyboard|Keys")),
    };
    // Return focus to the button that opened the sheet.
    let dismiss = move || {
        close.run(());
        if !focus_on(&format!(".top [aria-label=\"{name}\"]")) {
            focus_on(".top .more");
        }
    };
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" && !event.default_prevented() {
            event.prevent_default();
            dismiss();
        }
    };
    view! {
        <section class="sheet" class:whole=sheet == Sheet::Embed aria-label=name on:keydown=on_key>
            {match sheet {
                Sheet::Share => view! { <Link/> <Share close/> },
                Sheet::Embed => view! { <Embedding heading=heading.get_untracked()/> },
                Sheet::Keys => view! { <Keys/> },
            }}
            <button class="btn square quiet" aria-label=tr!("Close {name}") on:click=move |_| dismiss()>
                {Icon::Close.view()}
            </button>
        </section>
    }
}

/// The share link, which tracks the current run and is copied as soon as the sheet opens.
#[component]
fn Link() -> impl IntoView {
    let (run, current_lesson) = (use_run(), use_current_lesson());
    let link = Memo::new(move |_| {
        run.revision();
        current_lesson.status();
        untrack(|| share_link(run, current_lesson))
    });
    let copied = RwSignal::new(None::<bool>);
    let copy_link = move || copy_to_clipboard(link.get_untracked(), "#sheet-text", copied);
    effect(move |_| copy_link());
    let label = move || match copied.get() {
        None => tr!("Copy"),
        Some(true) => tr!("Copied"),
        Some(false) => tr!("Select"),
    };
    let has_code = untrack(|| run.scenario()).is_some_and(|scenario| needs_consent(&scenario));
    let contents = move || match link.with(|link| link.contains("#s=")) {
        false => tr!("This run is too long to replay, so the link starts a new one."),
        true if has_code => {
            tr!("The link contains your code and this run. Anyone who has it can read your code.")
        }
        true => tr!("The link contains the whole run: seed, faults, branch and cursor."),
    };
    let select = |event: FocusEvent| event_target::<web_sys::HtmlInputElement>(&event).select();
    view! {
        <label class="sr" for="sheet-text">{tr!("Link to this run")}</label>
        <input id="sheet-text" class="input address" readonly prop:value=move || link.get() on:focus=select/>
        <button class="btn p" on:click=move |_| copy_link()>{label}</button>
        <p>{contents}</p>
        <span class="grow"></span>
    }
}

/// Copies `text` to the clipboard and records in `succeeded` whether it worked. On failure, focuses the
/// element matching the selector `field`, which selects the text for manual copying.
///
/// The browser may prompt or take a while to refuse, so focus is left alone if the user has since moved it.
pub fn copy_to_clipboard(text: String, field: &'static str, succeeded: RwSignal<Option<bool>>) {
    /// Matches a focused button that can trigger a copy.
    const FOCUSED_COPY_BUTTON: &str =
        ":is(.top [aria-expanded=true], .top .more, .sheet .btn.p, .puzzle-share .btn):focus";
    leptos::task::spawn_local(async move {
        // `navigator.clipboard` is undefined outside secure contexts, such as on plain HTTP.
        let clipboard = window().navigator().clipboard();
        let copied = !clipboard.is_undefined() && JsFuture::from(clipboard.write_text(&text)).await.is_ok();
        succeeded.set(Some(copied));
        let can_move_focus =
            || is_focus_lost() || matches!(document().query_selector(FOCUSED_COPY_BUTTON), Ok(Some(_)));
        announce(match copied {
            true => tr!("Copied."),
            false if can_move_focus() && focus_on(field) => tr!("Text selected. Press Ctrl+C to copy it."),
            false => tr!("Couldn't copy."),
        });
    });
}

#[component]
fn Keys() -> impl IntoView {
    // A shortcut can open this sheet from anywhere, so move focus here for screen reader users.
    request_animation_frame(|| {
        focus_on(".sheet h2");
    });
    let are_enabled = shortcuts::are_enabled();
    view! {
        <h2 tabindex="-1">{translate_in_context(msg!("keyboard|Keys"))}</h2>
        <label>
            <input
                type="checkbox" checked=are_enabled
                on:change=move |event| shortcuts::set_enabled(event_target_checked(&event))
            />
            " "{tr!("Use single-character shortcuts")}
        </label>
        <ul class="keys">
            {SHORTCUTS
                .map(|(keys, description)| view! {
                    <li>
                        {keys.iter().map(|key| view! { <kbd>{translate(key)}</kbd> }).collect_view()}
                        <span>{translate(description)}</span>
                    </li>
                })
                .into_iter()
                .collect_view()}
        </ul>
        <span class="grow"></span>
    }
}
