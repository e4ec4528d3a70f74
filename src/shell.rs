//! The layout shared by all player pages: the header, its sheets and the panes.
//!
//! A page calls [`start_session`] and then renders a [`Player`] with its own left pane, such as a lesson. The
//! shell adds the stage, the workbench, the keyboard shortcuts and presentation mode.

mod embedding;
pub mod keys;
mod lesson_header;
pub mod present;
mod sheets;
mod snippet;
mod transport;

use std::rc::Rc;

use faultline_chunk::chunk;
use gloo_timers::future::TimeoutFuture;
use leptos::ev::KeyboardEvent;

use crate::platform::exchange::{Exchange, ExchangeStatusBar};
use crate::platform::page_url::PageUrl;
use crate::platform::visit::{self, Start};
use crate::session::{self, ThrottledPane, use_run, use_stage_setup, use_view_mode};
use crate::shell::lesson_header::LessonHeader;
pub use crate::shell::lesson_header::{details_button, details_were_open};
use crate::shell::sheets::load_sheet;
pub use crate::shell::sheets::{Sheet, copy_to_clipboard};
pub use crate::shell::snippet::{Snippet, SnippetFormat};
pub use crate::shell::transport::CompactTransport;
use crate::ui::widgets::{LazyPane, deferred, focus_on, lazy};
use crate::ui::*;
use crate::workbench::checks;
use crate::workbench::history::{History, StageOrHistory};
use crate::workbench::inspector::Inspector;
use crate::workbench::spacetime::load_diagram;
use crate::workbench::transport::Transport;
use crate::workbench::{Pane, Panes, use_panes};

/// The titles and links in a player's header.
#[derive(Clone, Debug, PartialEq)]
pub struct Heading {
    /// The page title.
    pub title: String,
    /// The page's path under `embed/`, such as `message-loss` or `free/raft`, if it can be embedded.
    pub embed: Option<String>,
    /// The slug of the protocol that the Sandbox link opens.
    pub sandbox: Option<String>,
    /// The label of the left pane's tab on small screens.
    pub left_tab_label: &'static str,
}

/// Creates the page's session, applies the URL's settings and starts the playback loop.
pub fn start_session(url: &PageUrl) {
    session::provide();
    Panes::provide();
    checks::Evidence::provide();
    checks::provide();
    url.apply();
    keep_presenting();
    let (mode, layout) = (use_view_mode(), use_page_layout());
    effect(move |_| layout.has_slides.set(mode.is_presenting()));
    Exchange::provide(&url.page);
    session::start_clock();
    prefetch();
}

/// Resumes a presentation after a restart. One in a frame doesn't record itself in the URL.
fn keep_presenting() {
    let mode = use_view_mode();
    if let Some(is_presenting) = visit::take("presenting").filter(|_| visit::start() == Start::Restart) {
        mode.set_presenting(is_presenting);
    }
    effect(move |_| visit::save("presenting", &mode.is_presenting()));
}

/// Prefetches the sheets and the workbench shortly after startup, so that they open without a delay.
fn prefetch() {
    leptos::task::spawn_local(async {
        prerender::wait_for_first_run().await;
        TimeoutFuture::new(1_500).await;
        // A chunk that fails to load is retried when it is opened.
        let _ = load_sheet::fetch().await;
        fetch_workbench().await;
    });
}

/// Loads the workbench so that it renders in one pass. A failure is reported when the pane is displayed.
pub async fn fetch_workbench() {
    prerender::fetch_extras().await;
    let _ = load_workbench::fetch().await;
}

chunk! {
    panes: fn load_workbench() -> LazyPane {
        Rc::new(|| view! {
            <div class="pane pane-inspector"><Provider value=use_run().throttled(ThrottledPane::Inspector)><Inspector/></Provider></div>
            <div class="pane pane-transport"><Transport/></div>
            <div class="pane pane-diagram"><Provider value=use_run().throttled(ThrottledPane::Diagram)><History/></Provider></div>
        })
    }
}
chunk! {
    extras: fn load_status(sheet: RwSignal<Option<Sheet>>) -> LazyPane {
        Rc::new(move || {
            keys::listen(move || {
                sheet.update(|sheet| {
                    *sheet = if *sheet == Some(Sheet::Keys) { None } else { Some(Sheet::Keys) };
                });
            });
            view! { <ExchangeStatusBar/> }
        })
    }
}
chunk! { extras: fn load_tabs(heading: Signal<Heading>) -> LazyPane { Rc::new(move || view! { <PaneTabs heading/> }) } }

/// The player layout, with `left` in the left pane. It hides the workbench until Details is opened.
#[component]
pub fn Player(
    #[prop(into)] heading: Signal<Heading>,
    /// The pane that small screens show initially.
    first: Pane,
    left: LazyPane,
    /// Controls to show above the stage.
    #[prop(default = None)]
    above_stage: Option<LazyPane>,
    /// Replaces the compact transport below the stage.
    #[prop(default = None)]
    below_stage: Option<LazyPane>,
    /// Renders the page's own header, given the signal that opens a sheet.
    #[prop(default = None)]
    header: Option<Callback<RwSignal<Option<Sheet>>, View>>,
) -> impl IntoView {
    let (mode, setup, panes) = (use_view_mode(), use_stage_setup(), use_panes());
    panes.visible.set(first);
    let has_diagram = move || setup.config().show_diagram;
    let sheet = RwSignal::new(None::<Sheet>);
    let header = move || match header {
        _ if mode.is_presenting() => present::bar(Signal::derive(move || heading.get().title)),
        Some(header) => untrack(|| header.run(sheet)),
        None => untrack(|| view! { <LessonHeader heading sheet/> }),
    };
    view! {
        <div class="app" class:plain=move || !mode.shows_details() class:presenting=move || mode.is_presenting()>
            {header}
            {move || sheet.get().map(|current| {
                let close = Callback::new(move |()| sheet.set(None));
                lazy(tr!("The panel"), move || load_sheet(current, heading, close))
            })}
            {deferred(move || load_status(sheet))}
            <main class="player" data-pane=move || panes.visible.get().css_name() class:drawn=has_diagram>
                <Show when=move || mode.shows_details()>
                    {deferred(move || load_tabs(heading))}
                    // The visible heading is in the left pane, which may be hidden on small screens.
                    <h1 class="sr pane-heading">{move || heading.with(|heading| heading.title.clone())}</h1>
                </Show>
                <div class="pane pane-lesson">{left()}</div>
                <div class="pane pane-stage">
                    {above_stage.map(|render| render())}
                    <StageOrHistory/>
                    {match below_stage {
                        Some(render) => render(),
                        None => view! { <Show when=move || !mode.shows_details()><CompactTransport/></Show> },
                    }}
                </div>
                <Show when=move || mode.shows_details()>{lazy(tr!("The workbench"), load_workbench)}</Show>
                <Show when=move || !mode.shows_details() && has_diagram()>
                    <div class="pane pane-diagram">{lazy(tr!("The diagram"), load_diagram)}</div>
                </Show>
            </main>
            <LiveRegion/>
        </div>
    }
}

/// The tabs that select the visible pane on small screens.
#[component]
fn PaneTabs(heading: Signal<Heading>) -> impl IntoView {
    let pane = use_panes().visible;
    // Switching panes may hide the focused element, so move focus to the new tab.
    effect(move |previous: Option<Pane>| {
        let current = pane.get();
        if previous.is_some_and(|before| before != current) {
            request_animation_frame(move || {
                focus_on(&format!("#pane-tab-{}", current.css_name()));
            });
        }
        current
    });
    let label = move |tab: Pane| match tab {
        Pane::Lesson => heading.with(|heading| heading.left_tab_label),
        Pane::Stage => tr!("Stage"),
        Pane::Diagram => tr!("Diagram"),
        Pane::Inspector => tr!("Inspector"),
    };
    let on_key = move |event: KeyboardEvent| {
        let index = Pane::ALL.iter().position(|tab| *tab == pane.get_untracked()).unwrap_or(0);
        let next = match event.key().as_str() {
            "ArrowRight" => (index + 1) % 4,
            "ArrowLeft" => (index + 3) % 4,
            "Home" => 0,
            "End" => 3,
            _ => return,
        };
        event.prevent_default();
        pane.set(Pane::ALL[next]);
    };
    view! {
        <div class="pane-tabs" role="tablist" aria-label=tr!("Panes") on:keydown=on_key>
            {Pane::ALL
                .map(|tab| {
                    let selected = move || pane.get() == tab;
                    view! {
                        <button
                            role="tab"
                            id=format!("pane-tab-{}", tab.css_name())
                            aria-selected=move || if selected() { "true" } else { "false" }
                            tabindex=move || if selected() { "0" } else { "-1" }
                            on:click=move |_| pane.set(tab)
                        >
                            {move || label(tab)}
                        </button>
                    }
                })
                .into_iter()
                .collect_view()}
        </div>
    }
}
