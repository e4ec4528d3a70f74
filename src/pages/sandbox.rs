//! The page of a protocol's sandbox, and the choice of the run that it opens with.

mod saved_run;

use std::cell::RefCell;
use std::rc::Rc;

use faultline_catalog::{self as catalog, ProtocolInfo};
use faultline_course::LessonPart;
use faultline_course::sandbox::Sandbox as Definition;
use faultline_player::PlaygroundInput;
use faultline_player::sandbox::default_scenario;
use saved_run::SavedRun;

use crate::api;
use crate::lesson::{self, Sandbox};
use crate::platform::page_url::{PageKind, PageUrl};
use crate::platform::progress::ProgressStore;
use crate::platform::visit::{self, Start};
use crate::session::{
    SessionError, use_editor, use_navigator, use_playback, use_run, use_startup, use_view_mode,
};
use crate::shell::{self, Heading};
use crate::ui::widgets::{LazyPane, lazy_from};
use crate::ui::*;

/// Renders the sandbox for the protocol named in the URL.
#[component]
pub fn SandboxPage(url: PageUrl) -> impl IntoView {
    let slug = url.page.slug();
    let title = match catalog::find(&slug) {
        Ok(entry) => translate(entry.name).to_owned(),
        Err(error) => return view! { <UnknownProtocol message=error.to_string()/> },
    };
    shell::start_session(&url);
    let mode = use_view_mode();
    mode.set_details(true);
    api::install();
    provide_context(Signal::stored(Heading { title, embed: Some(format!("free/{slug}")), sandbox: None }));
    let controls = url.controls;
    view! {
        <div class="app" class:presenting=move || mode.is_presenting()>
            {load(slug, url, move |sandbox| sandbox.view(controls))}
            <LiveRegion/>
        </div>
    }
}

/// Downloads a protocol and its sandbox, starts it, and then calls `render`.
pub fn load(slug: String, url: PageUrl, render: impl Fn(Sandbox) -> View + Clone + 'static) -> View {
    let (navigator, playback, editor, startup) =
        (use_navigator(), use_playback(), use_editor(), use_startup());
    lazy_from(tr!("The protocol"), move || {
        let (slug, url, render) = (slug.clone(), url.clone(), render.clone());
        Box::pin(async move {
            startup.fetch_protocols(&slug).await?;
            let info = catalog::describe(&slug).map_err(|error| error.to_string())?;
            let definition: Definition = lesson::read("sandbox", &slug).await?;
            for situation in &definition.situations {
                lesson::fetch_code(situation, LessonPart::Steps).await?;
            }
            let restored = RefCell::new(saved_run::restore(navigator, playback, editor).await);
            let pane = move || render(start(definition.clone(), &info, restored.take(), &url));
            Ok(Rc::new(move || untrack(&pane)) as LazyPane)
        })
    })
}

/// Continues with the run from before a reload, or opens the one in the URL, or else starts the first situation.
fn start(definition: Definition, info: &ProtocolInfo, restored: Option<SavedRun>, url: &PageUrl) -> Sandbox {
    let (run, playback, startup) = (use_run(), use_playback(), use_startup());
    let is_embedded = matches!(url.page, PageKind::Embed(_));
    let scenario = match url.workbench {
        true => default_scenario(info),
        false => definition.scenario(0),
    };
    if visit::start() == Start::Fresh {
        startup.ignore_linked_run();
    }
    let is_own = restored.is_some()
        || startup.load(scenario).unwrap_or_else(|SessionError(message)| {
            notify(Severity::Warning, message);
            false
        });
    let store = ProgressStore::provide_separate((!is_embedded).then_some("sandbox"));
    let sandbox = Sandbox::of_protocol(definition, store);
    if !is_own && !url.workbench {
        sandbox.player.enter_at(run.cursor());
    }
    let is_new_run = !is_own && url.startup.position.is_none();
    playback.set_playing(is_new_run && !is_embedded && !url.present && sandbox.plays_by_itself());
    if is_new_run && (is_embedded || url.present) {
        sandbox.player.send(PlaygroundInput::Wait);
    }
    saved_run::keep(restored);
    sandbox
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
