//! The code lab, where learners write a node in JavaScript and Faultline looks for a run that breaks it.
//!
//! Code never runs on the page before a worker has survived it, and code from a link or a file never runs at all
//! before the user has agreed.
//!
//! The lab's protocol isn't in the catalog until one of these pages registers it. Every other way of opening
//! a run checks `needs_consent` and passes such a run here.

mod cards;
mod code_pane;
mod completion;
mod consent;
mod header;
mod index;
mod layout;
mod markdown;
mod panels;
mod run_player;
mod task;
mod workspace;

use std::rc::Rc;

pub use consent::embedded;
use faultline_lab::exercise::{self, BLANK, Exercise};
use faultline_sim::Run;

use self::workspace::Workspace;
use crate::api;
use crate::platform::lab::{EMBED_SLUG, custom_exercise, needs_consent};
use crate::platform::page_url::{PageKind, PageUrl};
use crate::shell::{self, Heading};
use crate::ui::*;

/// The last part of the address at which a teacher's exercise file opens.
const CUSTOM: &str = "custom";

/// Renders the exercise that the URL names, or else the list of exercises.
#[component]
pub fn Lab(url: PageUrl) -> impl IntoView {
    let PageKind::Lab(page) = url.page.clone() else { return ().into_view() };
    let linked = url.startup.run.clone().filter(|run| needs_consent(&run.scenario));
    if linked.as_ref().is_some_and(|run| forward(&page, run)) {
        return ().into_view();
    }
    match find_exercise(&page) {
        Some(exercise) => exercise_page(&url, page, exercise, linked),
        None => index::view(&url.warnings),
    }
}

fn find_exercise(page: &str) -> Option<Exercise> {
    match page {
        BLANK => exercise::blank(None),
        CUSTOM => Exercise::parse(&custom_exercise()?).ok(),
        slug => exercise::builtin(slug).map(exercise::Builtin::exercise),
    }
}

/// Navigates to the page of the exercise that a linked run belongs to. Returns `false` if that is `page`.
fn forward(page: &str, run: &Run) -> bool {
    let slug = run.scenario.lesson.as_deref().unwrap_or(BLANK);
    let is_custom = || find_exercise(CUSTOM).is_some_and(|exercise| exercise.slug == slug);
    let target = match exercise::builtin(slug) {
        Some(_) if page != CUSTOM || !is_custom() => slug,
        _ if is_custom() => CUSTOM,
        _ => BLANK,
    };
    let location = window().location();
    let (query, fragment) = (location.search().unwrap_or_default(), location.hash().unwrap_or_default());
    target != page && location.replace(&format!("lab/{target}/{query}{fragment}")).is_ok()
}

fn exercise_page(url: &PageUrl, page: String, exercise: Exercise, linked: Option<Run>) -> View {
    shell::start_session(url);
    api::install();
    let heading = Signal::stored(Heading {
        title: translate(&exercise.title).to_owned(),
        embed: Some(EMBED_SLUG.to_owned()),
        sandbox: None,
    });
    let workspace = Workspace::new(&page, exercise, linked.is_some());
    if let Some(run) = linked {
        workspace.offer(run);
    }
    on_linked_run(move |run| {
        if !forward(&page, &run) {
            workspace.offer(run);
        }
    });
    layout::view(workspace, heading)
}

/// Calls `on_run` whenever the URL's fragment changes to a code lab run.
fn on_linked_run(on_run: impl Fn(Run) + 'static) {
    let on_run = Rc::new(on_run);
    on_window(leptos::ev::hashchange, move |_| {
        let on_run = on_run.clone();
        leptos::task::spawn_local(async move {
            let run = PageUrl::current().await.startup.run;
            if let Some(run) = run.filter(|run| needs_consent(&run.scenario)) {
                on_run(run);
            }
        });
    });
}
