//! The header of a lesson: the way back, how far one is, and the details.

use std::rc::Rc;

use faultline_catalogue as catalogue;
use faultline_chunk::chunk;

use super::Heading;
use super::sheets::Sheet;
use crate::session::use_session;
use crate::ui::*;
use crate::widgets::{Icon, LazyPane, MenuBox, focus_on, soon, use_themes};

/// Where it is kept whether the details are open.
const KEY: &str = "faultline.details";

/// Whether the learner had the details open last.
pub fn details_were_open() -> bool {
    let storage = window().local_storage().ok().flatten();
    storage.and_then(|storage| storage.get_item(KEY).ok().flatten()).is_some_and(|kept| kept == "open")
}

#[component]
pub fn LessonHeader(heading: Signal<Heading>, sheet: RwSignal<Option<Sheet>>) -> impl IntoView {
    let session = use_session();
    let title = move || heading.with(|heading| heading.title.clone());
    let place = Memo::new(move |_| {
        session.lesson.with(|lesson| lesson.as_ref().map_or((1, 1), |lesson| (lesson.step, lesson.steps)))
    });
    let bars = move || {
        let (step, steps) = place.get();
        (1..=steps).map(|number| view! { <i class:on=number <= step></i> }).collect_view()
    };
    let toggle = move |_| {
        let open = !session.details.get_untracked();
        session.set_details(open);
        // Without a storage it lasts as long as the page.
        if let Ok(Some(storage)) = window().local_storage() {
            let _ = storage.set_item(KEY, if open { "open" } else { "shut" });
        }
    };
    view! {
        <header class="top story">
            <a class="btn square quiet" href="./" aria-label="All lessons" title="All lessons">{Icon::Back.view()}</a>
            <b>{title}</b>
            <div
                class="steps" class:single=move || place.get().1 < 2 role="progressbar" aria-label=move || format!("Step {} of {}", place.get().0, place.get().1)
                aria-valuemin="1" aria-valuemax=move || place.get().1 aria-valuenow=move || place.get().0
            >
                {bars}
            </div>
            <button
                type="button" class="btn quiet details" aria-label="Details" title="Everything there is to this run (W)"
                aria-pressed=move || session.details.get().to_string() on:click=toggle
            >
                "Details"
            </button>
            <More heading sheet/>
        </header>
    }
}

/// What is seldom wanted.
#[component]
fn More(heading: Signal<Heading>, sheet: RwSignal<Option<Sheet>>) -> impl IntoView {
    let open = RwSignal::new(false);
    let menu = move || open.get().then(|| soon(move || show_menu(heading, sheet, open)));
    view! {
        <div class="more-place">
            <button
                type="button" class="btn square quiet more" aria-label="More" title="More" aria-haspopup="menu"
                aria-expanded=move || open.get().to_string() on:click=move |_| open.update(|open| *open = !*open)
            >
                "⋯"
            </button>
            {menu}
        </div>
    }
}

chunk! {
    extras: fn show_menu(heading: Signal<Heading>, sheet: RwSignal<Option<Sheet>>, open: RwSignal<bool>) -> LazyPane {
        Rc::new(move || menu(heading, sheet, open))
    }
}

fn menu(heading: Signal<Heading>, sheet: RwSignal<Option<Sheet>>, open: RwSignal<bool>) -> View {
    let themes = use_themes();
    let close = move |back: bool| {
        open.set(false);
        if back {
            focus_on(".top .more");
        }
    };
    let show = move |which: Sheet| {
        close(true);
        sheet.set(Some(which));
    };
    let item = move |word: &'static str, icon: Icon, act: Callback<()>| {
        view! {
            <button class="menu-item" role="menuitem" tabindex="-1" aria-label=word on:click=move |_| act.run(())>
                {icon.view()}<span>{word}</span>
            </button>
        }
    };
    let play_freely = move || {
        let slug = heading.with_untracked(|heading| heading.free_play.clone());
        slug.filter(|slug| catalogue::find(slug).is_ok()).map(|slug| {
            view! {
                <a class="menu-item" role="menuitem" tabindex="-1" href=format!("sandbox/{slug}/")>
                    {Icon::Flask.view()}<span>"Free play"</span>
                </a>
            }
        })
    };
    view! {
        <MenuBox label="More" style=Signal::stored(String::new()) dialog=Signal::stored(false) close=close>
            {item("Share", Icon::Share, Callback::new(move |()| show(Sheet::Share)))}
            {heading.with_untracked(|heading| heading.embed.is_some())
                .then(|| item("Embed", Icon::Embed, Callback::new(move |()| show(Sheet::Embed))))}
            {play_freely()}
            {item("Theme", untrack(|| themes.icon()), Callback::new(move |()| themes.turn()))}
            {item("Keys", Icon::Help, Callback::new(move |()| show(Sheet::Keys)))}
        </MenuBox>
    }
}
