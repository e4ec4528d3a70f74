//! The frame of every player: the header, the panes, and what the header's buttons open.

mod embedding;
mod lesson_header;
mod sheets;
mod snippet;
mod transport;

use std::rc::Rc;

use faultline_chunk::chunk;
use gloo_timers::future::TimeoutFuture;
use leptos::ev::KeyboardEvent;

use crate::address::Address;
use crate::checks;
use crate::exchange::{Exchange, ExportStatus};
use crate::history::{History, StageOrHistory};
use crate::inspector::Inspector;
use crate::keys;
use crate::playback;
use crate::session::{Pane, Session, use_session};
use crate::shell::lesson_header::LessonHeader;
pub use crate::shell::lesson_header::details_were_open;
use crate::shell::sheets::{Sheet, show_sheet};
pub use crate::shell::transport::StoryTransport;
use crate::spacetime::show_diagram;
use crate::transport::Transport;
use crate::ui::*;
use crate::widgets::{Icon, LazyPane, LiveRegion, focus_on, lazy, soon, use_themes};

/// What a player is called and where its header leads.
#[derive(Clone, Debug, PartialEq)]
pub struct Heading {
    /// The way to here: the chapter, say. Not a link.
    pub kick: String,
    /// The page's own name.
    pub title: String,
    /// The folder among the embeds of what can be embedded: `lost-message`, `free/raft`.
    pub embed: Option<String>,
    /// The slug of the protocol that can be played with freely.
    pub free_play: Option<String>,
    /// What the left pane is called on a small screen.
    pub left: &'static str,
}

/// A session for this page, with its clock; what the address says is laid out for it.
pub fn begin(address: &Address) -> Session {
    let session = Session::provide();
    checks::Evidence::provide(session);
    checks::provide(session);
    address.prepare(session);
    Exchange::provide(&address.page, Some(session));
    playback::run();
    fetch_ahead();
    session
}

/// A while after the start, when nothing waits for the network any more, fetches what the learner may open
/// next, so that nothing is waited for then.
fn fetch_ahead() {
    leptos::task::spawn_local(async {
        crate::first::begun().await;
        TimeoutFuture::new(1_500).await;
        // What could not be had is asked for again when it is opened.
        let _ = show_sheet::fetch().await;
        fetch_workbench().await;
    });
}

/// Has the workbench ready, so that it is drawn in one go. If it cannot be had, that is said where it would stand.
pub async fn fetch_workbench() {
    crate::first::fetch_extras().await;
    let _ = show_workbench::fetch().await;
}

chunk! {
    panes: fn show_workbench() -> LazyPane {
        Rc::new(|| view! {
            <div class="pane pane-inspector"><Provider value=use_session().calm()><Inspector/></Provider></div>
            <div class="pane pane-transport"><Transport/></div>
            <div class="pane pane-diagram"><Provider value=use_session().calm()><History/></Provider></div>
        })
    }
}
chunk! {
    panes: fn show_header(heading: Signal<Heading>, sheet: RwSignal<Option<Sheet>>) -> LazyPane {
        Rc::new(move || view! { <Header heading sheet/> })
    }
}
chunk! {
    extras: fn show_status(sheet: RwSignal<Option<Sheet>>) -> LazyPane {
        Rc::new(move || {
            keys::listen(move || {
                sheet.update(|sheet| {
                    *sheet = if *sheet == Some(Sheet::Keys) { None } else { Some(Sheet::Keys) };
                });
            });
            view! { <ExportStatus/> }
        })
    }
}
chunk! { extras: fn show_tabs(heading: Signal<Heading>) -> LazyPane { Rc::new(move || view! { <PaneTabs heading/> }) } }

/// A whole player; `left` is what stands in the left pane. A lesson's is quiet until its details are opened.
#[component]
pub fn Player(
    #[prop(into)] heading: Signal<Heading>,
    first: Pane,
    left: LazyPane,
    #[prop(optional)] lesson: bool,
) -> impl IntoView {
    let session = use_session();
    session.pane.set(first);
    let details = session.details;
    let diagram = move || session.staging.with(|staging| staging.diagram);
    let sheet = RwSignal::new(None::<Sheet>);
    view! {
        <div class="app" class:plain=move || !details.get()>
            {if lesson { view! { <LessonHeader heading sheet/> } } else { lazy("The header", move || show_header(heading, sheet)) }}
            {move || sheet.get().map(|shown| {
                let close = Callback::new(move |()| sheet.set(None));
                lazy("The sheet", move || show_sheet(shown, heading, close))
            })}
            {soon(move || show_status(sheet))}
            <main class="player" data-pane=move || session.pane.get().word() class:drawn=diagram>
                <Show when=move || details.get()>
                    {soon(move || show_tabs(heading))}
                    // The page's own heading stands in the left pane, which a small screen may hide.
                    <h1 class="sr pane-heading">{move || heading.with(|heading| heading.title.clone())}</h1>
                </Show>
                <div class="pane pane-lesson">{left()}</div>
                <div class="pane pane-stage">
                    <StageOrHistory/>
                    <Show when=move || !details.get()><StoryTransport/></Show>
                </div>
                <Show when=move || details.get()>{lazy("The workbench", show_workbench)}</Show>
                <Show when=move || !details.get() && diagram()>
                    <div class="pane pane-diagram">{lazy("The diagram", show_diagram)}</div>
                </Show>
            </main>
            <LiveRegion/>
        </div>
    }
}

#[component]
fn Header(heading: Signal<Heading>, sheet: RwSignal<Option<Sheet>>) -> impl IntoView {
    let themes = use_themes();
    let opener = move |which: Sheet, icon: Icon, word: &'static str| {
        let expanded = move || {
            if sheet.get() == Some(which) { "true" } else { "false" }
        };
        view! {
            <button
                class="btn"
                aria-label=word
                aria-expanded=expanded
                on:click=move |_| sheet.update(|sheet| {
                    *sheet = if *sheet == Some(which) { None } else { Some(which) };
                })
            >
                {icon.view()}
                <span class="word">{word}</span>
            </button>
        }
    };
    view! {
        <header class="top">
            <a class="brand" href="./">"Faultline"</a>
            <div class="crumbs">
                <span>{move || heading.with(|heading| heading.kick.clone())}</span>
                <i aria-hidden="true">"/"</i>
                <span>{move || heading.with(|heading| heading.title.clone())}</span>
            </div>
            <span class="grow"></span>
            <button
                class="btn square quiet"
                aria-label=move || themes.label()
                title=move || themes.label()
                on:click=move |_| themes.turn()
            >
                {move || themes.icon().view()}
            </button>
            <button
                class="btn square quiet help"
                aria-label="Keys"
                title="Keys (?)"
                aria-expanded=move || if sheet.get() == Some(Sheet::Keys) { "true" } else { "false" }
                on:click=move |_| sheet.update(|sheet| {
                    *sheet = if *sheet == Some(Sheet::Keys) { None } else { Some(Sheet::Keys) };
                })
            >
                {Icon::Help.view()}
            </button>
            {opener(Sheet::Share, Icon::Share, "Share")}
            {move || heading.with(|heading| heading.embed.is_some()).then(|| opener(Sheet::Embed, Icon::Embed, "Embed"))}
            {move || heading.with(|heading| heading.free_play.clone()).map(|slug| view! {
                <a class="btn" aria-label="Free play" href=format!("sandbox/{slug}/")>
                    {Icon::Flask.view()}
                    <span class="word">"Free play"</span>
                </a>
            })}
        </header>
    }
}

/// On a small screen: which pane is shown.
#[component]
fn PaneTabs(heading: Signal<Heading>) -> impl IntoView {
    let pane = use_session().pane;
    // What had the focus may be hidden by the next frame.
    effect(move |before: Option<Pane>| {
        let now = pane.get();
        if before.is_some_and(|before| before != now) {
            request_animation_frame(move || {
                focus_on(&format!("#pane-tab-{}", now.word()));
            });
        }
        now
    });
    let name = move |which: Pane| match which {
        Pane::Lesson => heading.with(|heading| heading.left),
        Pane::Stage => "Stage",
        Pane::Diagram => "Diagram",
        Pane::Inspector => "Inspector",
    };
    let on_key = move |event: KeyboardEvent| {
        let here = Pane::ALL.iter().position(|which| *which == pane.get_untracked()).unwrap_or(0);
        let next = match event.key().as_str() {
            "ArrowRight" => (here + 1) % 4,
            "ArrowLeft" => (here + 3) % 4,
            "Home" => 0,
            "End" => 3,
            _ => return,
        };
        event.prevent_default();
        pane.set(Pane::ALL[next]);
    };
    view! {
        <div class="pane-tabs" role="tablist" aria-label="Panes" on:keydown=on_key>
            {Pane::ALL
                .map(|which| {
                    let chosen = move || pane.get() == which;
                    view! {
                        <button
                            role="tab"
                            id=format!("pane-tab-{}", which.word())
                            aria-selected=move || if chosen() { "true" } else { "false" }
                            tabindex=move || if chosen() { "0" } else { "-1" }
                            on:click=move |_| pane.set(which)
                        >
                            {move || name(which)}
                        </button>
                    }
                })
                .into_iter()
                .collect_view()}
        </div>
    }
}
