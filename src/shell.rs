//! The layout shared by all player pages: the header, its sheets and the panes.
//!
//! A page calls [`start_session`] and then renders a [`Player`] with its own left pane, such as a lesson. The
//! shell adds the stage, Details, the keyboard shortcuts and presentation mode.

mod details;
mod embedding;
pub mod keys;
mod lesson_header;
pub mod present;
mod sheets;
mod snippet;
mod transport;

use std::rc::Rc;

use faultline_chunk::{Chunk, chunk, code, fetch_all};
use gloo_timers::future::TimeoutFuture;

use crate::platform::exchange::{Exchange, ExchangeStatusBar};
use crate::platform::page_url::PageUrl;
use crate::platform::visit::{self, Start};
use crate::session::{self, use_current_lesson, use_run, use_stage_setup, use_view_mode};
pub use crate::shell::details::{Details, use_details};
use crate::shell::lesson_header::LessonHeader;
pub use crate::shell::lesson_header::{MenuItem, More};
use crate::shell::sheets::load_sheet;
pub use crate::shell::sheets::{Sheet, copy_to_clipboard};
pub use crate::shell::snippet::{Snippet, SnippetFormat};
pub use crate::shell::transport::CompactTransport;
use crate::ui::widgets::{LazyPane, deferred, lazy};
use crate::ui::*;
use crate::workbench::history::StageOrHistory;
use crate::workbench::spacetime::load_diagram;
use crate::workbench::{Panes, checks};

/// The titles and links in a player's header.
#[derive(Clone, Debug, PartialEq)]
pub struct Heading {
    /// The page title.
    pub title: String,
    /// The page's path under `embed/`, such as `message-loss` or `free/raft`, if it can be embedded.
    pub embed: Option<String>,
    /// The slug of the protocol that the Sandbox link opens.
    pub sandbox: Option<String>,
}

/// Creates the page's session, applies the URL's settings and starts the playback loop.
pub fn start_session(url: &PageUrl) {
    session::provide();
    Panes::provide();
    checks::Evidence::provide();
    checks::provide();
    url.apply();
    Details::provide();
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

/// Schedules the background downloads, in the order in which the learner is likely to need them. Errors are ignored,
/// because each chunk is requested again when it's needed.
fn prefetch() {
    let lesson = use_current_lesson();
    leptos::task::spawn_local(async move {
        prerender::wait_for_first_run().await;
        let _ = fetch_all(&[extra_chunks(), lesson.next_step_chunks()].concat()).await;
        let _ = lesson.fetch_code().await;
        lesson.finish_prefetch();
        // Tests and the prerenderer wait for this.
        let _ = document().document_element().map(|root| root.set_attribute("data-loaded", ""));
        TimeoutFuture::new(1_500).await;
        let _ = load_sheet::fetch().await;
        let _ = DETAILS.chunk().fetch().await;
    });
}

/// Returns the chunks that every page with a stage eventually uses.
pub fn extra_chunks() -> Vec<&'static Chunk> {
    vec![EXTRAS.chunk(), faultline_player::FIGURES.chunk()]
}

code! {
    /// The code that no first run needs: keyboard shortcuts, gestures, menus and evidence.
    extras: static EXTRAS
}
code! { panes: static DETAILS }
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

/// The parts that follow a page's header: the open sheet and the status bar. It also listens for the shortcuts.
#[component]
pub fn Overlays(heading: Signal<Heading>, sheet: RwSignal<Option<Sheet>>) -> impl IntoView {
    view! {
        {move || sheet.get().map(|current| {
            let close = Callback::new(move |()| sheet.set(None));
            lazy(tr!("The panel"), move || load_sheet(current, heading, close))
        })}
        {deferred(move || load_status(sheet))}
    }
}

/// The player layout, with `left` beside the stage. While Details is open, it's hidden but keeps its state.
#[component]
pub fn Player(
    #[prop(into)] heading: Signal<Heading>,
    left: LazyPane,
    /// Renders the page's own header.
    #[prop(default = None)]
    header: Option<Callback<(), View>>,
) -> impl IntoView {
    let (mode, setup, run) = (use_view_mode(), use_stage_setup(), use_run().pinned());
    provide_context(heading);
    let is_shown = move || !run.is_suspended();
    let has_diagram = move || is_shown() && setup.config().show_diagram;
    let top = move || {
        let sheet = RwSignal::new(None::<Sheet>);
        let header = move || match header {
            _ if mode.is_presenting() => present::bar(Signal::derive(move || heading.get().title), None),
            Some(header) => untrack(|| header.run(())),
            None => untrack(|| view! { <LessonHeader heading sheet/> }),
        };
        view! { {header} <Overlays heading sheet/> }
    };
    view! {
        <div class="app" class:plain=is_shown class:presenting=move || mode.is_presenting()>
            {use_details().view()}
            <Show when=is_shown>{top()}</Show>
            <Provider value=run>
                <main class="player" class:drawn=has_diagram hidden=move || !is_shown()>
                    <div class="pane pane-lesson">{left()}</div>
                    <div class="pane pane-stage"><StageOrHistory/><Show when=is_shown><CompactTransport/></Show></div>
                    <Show when=has_diagram>
                        <div class="pane pane-diagram">{lazy(tr!("The diagram"), load_diagram)}</div>
                    </Show>
                </main>
            </Provider>
            <LiveRegion/>
        </div>
    }
}
