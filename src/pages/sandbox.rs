//! A protocol's sandbox: its playground, with the workbench and every knob behind Details.
//!
//! The playground is a lesson of one step. When the workbench, a link or the API brings a run with other
//! settings, [`sandbox::adapt`] derives a plainer lesson for it, so every run has handles and a verdict.

mod knobs;
mod saved_run;

use std::cell::RefCell;
use std::rc::Rc;

use faultline_catalog::{self as catalog, ProtocolInfo};
use faultline_course::{Lesson, LessonPart, Settings, Step};
use faultline_player::prepare::prepare_setup;
use faultline_player::{Navigation, sandbox};
use faultline_sim::Scenario;
use knobs::Knobs;
use saved_run::SavedRun;

use crate::api;
use crate::lesson::{self, LessonPlayer};
use crate::platform::exchange::{Exchange, use_exchange};
use crate::platform::page_url::PageUrl;
use crate::platform::progress::ProgressStore;
use crate::platform::visit::{self, Start};
use crate::session::{
    CurrentRun, Navigator, Playback, RunEditor, SessionError, Startup, use_editor, use_navigator,
    use_playback, use_run, use_startup, use_view_mode,
};
use crate::shell::{self, Heading, Player};
use crate::ui::widgets::{LazyPane, PaneFuture, lazy_from};
use crate::ui::*;
use crate::workbench::Pane;

/// The key under which the state of the Details button survives a reload.
const DETAILS_KEY: &str = "details";

/// Renders the sandbox for the protocol named in the URL.
#[component]
pub fn SandboxPage(url: PageUrl) -> impl IntoView {
    let slug = url.page.slug();
    if let Err(error) = catalog::find(&slug) {
        return view! { <UnknownProtocol message=error.to_string()/> };
    }
    shell::start_session(&url);
    let mode = use_view_mode();
    mode.set_details(visit::take(DETAILS_KEY).unwrap_or(url.workbench));
    effect(move |_| visit::save(DETAILS_KEY, &mode.shows_details()));
    api::install();
    let loader = Loader::new();
    let fetch = move || -> PaneFuture {
        let (slug, url) = (slug.clone(), url.clone());
        Box::pin(async move {
            let prepared = loader.prepare(&slug).await?;
            let pane: LazyPane = Rc::new(move || untrack(|| render(&prepared, &url)));
            Ok(pane)
        })
    };
    lazy_from(tr!("The protocol"), fetch)
}

/// A sandbox that is ready to start.
pub struct Prepared {
    pub info: ProtocolInfo,
    playground: Lesson,
    /// The run from before a reload, if the session has opened it. [`Sandbox::start`] takes it.
    restored: RefCell<Option<SavedRun>>,
}

/// The asynchronous part of opening a sandbox.
#[derive(Clone, Copy)]
pub struct Loader {
    navigator: Navigator,
    playback: Playback,
    editor: RunEditor,
    startup: Startup,
}

impl Loader {
    pub fn new() -> Loader {
        Loader {
            navigator: use_navigator(),
            playback: use_playback(),
            editor: use_editor(),
            startup: use_startup(),
        }
    }

    /// Downloads a protocol, its playground and the code that draws its figures and, after a reload, replays
    /// the previous run. Fails with a message for the user.
    pub async fn prepare(self, slug: &str) -> Result<Prepared, String> {
        self.startup.fetch_protocols(slug).await?;
        let info = catalog::describe(slug).map_err(|error| error.to_string())?;
        let playground = lesson::read("sandbox", slug).await?;
        lesson::fetch_code(&playground, LessonPart::Steps).await?;
        if let Some(kind) = info.figure {
            faultline_scene::fetch_figure(kind).await.map_err(|error| error.to_string())?;
        }
        let restored = saved_run::restore(self.navigator, self.playback, self.editor).await;
        Ok(Prepared { info, playground, restored: RefCell::new(restored) })
    }
}

/// A copyable handle to a running sandbox. It keeps the player's lesson fitted to the run on the stage.
#[derive(Clone, Copy)]
pub struct Sandbox {
    run: CurrentRun,
    playback: Playback,
    player: LessonPlayer,
    exchange: Exchange,
    authored: StoredValue<Lesson>,
    /// The settings that the page opens with, unless a link or a reload brings others.
    defaults: StoredValue<Scenario>,
}

impl Sandbox {
    /// Continues with the run from before a reload, or opens the one in the URL, or else starts the playground. The
    /// run is paused.
    pub fn start(store: ProgressStore, prepared: &Prepared, url: &PageUrl) -> Sandbox {
        let (run, playback, startup) = (use_run(), use_playback(), use_startup());
        let (authored, restored) = (&prepared.playground, prepared.restored.take());
        let defaults = match url.workbench {
            true => sandbox::default_scenario(&prepared.info),
            false => authored.scenario(&Settings::default()),
        };
        if visit::start() == Start::Fresh {
            startup.ignore_linked_run();
        }
        let is_own = restored.is_some()
            || startup.load(defaults.clone()).unwrap_or_else(|SessionError(message)| {
                notify(Severity::Warning, message);
                false
            });
        let (scenario, cursor) = (run.scenario().unwrap_or_else(|| defaults.clone()), run.cursor());
        let player = LessonPlayer::attached(store, sandbox::adapt(authored, &scenario));
        let this = Sandbox {
            run,
            playback,
            player,
            exchange: use_exchange(),
            authored: StoredValue::new(authored.clone()),
            defaults: StoredValue::new(defaults),
        };
        if is_own || url.workbench {
            player.adopt(None);
        } else {
            player.enter_at(cursor);
            playback.set_playing(false);
        }
        saved_run::keep(restored);
        this.exchange.ready(move || this.adopt());
        // The API and the Checks pane replace the run without going through the exchange.
        effect(move |_| {
            run.events_revision();
            untrack(|| match run.scenario().filter(|scenario| !player.lesson().is_run_of(0, scenario)) {
                Some(scenario) if run.len() == 0 => _ = this.restart(&scenario),
                Some(_) => this.adopt(),
                None => {}
            });
        });
        this
    }

    /// Starts playback, unless the playground waits for the first move.
    fn autoplay(self) {
        if !self.player.lesson().steps.iter().flat_map(|step| &step.playground).any(|it| it.waits) {
            self.playback.play();
        }
    }

    /// Takes over the run on the stage.
    fn adopt(self) {
        let Some(scenario) = untrack(|| self.run.scenario()) else { return };
        self.player.set_lesson(sandbox::adapt(&self.authored.read_value(), &scenario));
        self.player.adopt(None);
    }

    /// Starts a new run of `scenario`, which keeps playing if the old one was. Fails if the scenario is invalid.
    fn restart(self, scenario: &Scenario) -> Result<(), SessionError> {
        catalog::build(scenario)?;
        let was_playing = untrack(|| self.playback.is_playing());
        self.player.set_lesson(sandbox::adapt(&self.authored.read_value(), scenario));
        self.player.send(Navigation::Enter);
        self.playback.set_playing(was_playing);
        Ok(())
    }

    /// Replaces the run with a new one of `scenario`, and offers to go back to it.
    fn replace(self, scenario: &Scenario) {
        let lesson = sandbox::adapt(&self.authored.read_value(), scenario);
        if let Ok(run) = prepare_setup(&lesson, 0, &Settings::default()) {
            self.exchange.replace_run_with_undo(run.timeline, tr!("The sandbox has been reset."));
        }
    }
}

/// Starts the sandbox and renders the page.
fn render(prepared: &Prepared, url: &PageUrl) -> View {
    let (playback, mode) = (use_playback(), use_view_mode());
    let is_new = prepared.restored.borrow().is_none();
    let sandbox = Sandbox::start(ProgressStore::provide_separate(Some("sandbox")), prepared, url);
    let names_moment = url.startup.run.is_some() || url.startup.position.is_some();
    if is_new && !names_moment && !playback.reduces_motion() && !url.present {
        sandbox.autoplay();
    }
    let info = StoredValue::new(prepared.info.clone());
    let heading = Heading {
        title: translate(prepared.info.name).to_owned(),
        embed: Some(format!("free/{}", prepared.info.slug)),
        sandbox: None,
        left_tab_label: tr!("Knobs"),
    };
    let has_dares =
        Memo::new(move |_| sandbox.player.with(|it| it.current_step().is_some_and(Step::has_dares)));
    let back = move |_| {
        sandbox.replace(&sandbox.authored.read_value().scenario(&Settings::default()));
        sandbox.autoplay();
    };
    let more: LazyPane = Rc::new(move || {
        view! {
            <p class="sandbox-links" class:modified=move || !has_dares.get()>
                {move || (!has_dares.get()).then(|| view! {
                    <button type="button" class="btn" on:click=back>{tr!("Back to the playground")}</button>
                })}
                <a href="sandbox/">{tr!("All protocols")}</a>
            </p>
            <Show when=move || mode.shows_details()><Knobs sandbox info=info.get_value()/></Show>
        }
    });
    let left = Rc::new(move || view! { <lesson::Pane player=sandbox.player more=Some(more.clone())/> });
    view! { <Player heading=Signal::stored(heading) first=Pane::Stage left/> }
}

#[component]
fn UnknownProtocol(message: String) -> impl IntoView {
    view! {
        <main class="fault">
            <h1>{tr!("Protocol not found")}</h1>
            <p>{message}"."</p>
            <ul>
                {catalog::protocols()
                    .iter()
                    .map(|entry| view! {
                        <li><a href=format!("sandbox/{}/", entry.slug)>{translate(entry.name)}</a></li>
                    })
                    .collect_view()}
            </ul>
        </main>
    }
}
