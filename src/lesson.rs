//! The lesson pane: a step's text, its question or task, and the main button.
//!
//! The lesson's logic is in [`faultline_player`], and the run is in the session. This module connects
//! the two and renders the text.
//!
//! The logic has no timers or I/O. [`LessonPlayer`] feeds it the learner's actions, elapsed screen time and
//! the run's events, and carries out the commands that it returns. Puzzles, incidents and sandboxes are
//! lessons too.

mod adviser;
mod assigned;
mod card;
mod chart;
mod code;
mod custom_pane;
mod deck;
mod design;
mod end;
mod experiment;
mod footer;
mod goals;
mod incidents;
mod map;
mod paging;
mod panels;
mod place;
mod player;
mod playground;
mod postmortem;
mod prose;
mod puzzle;
mod review_card;
mod rule_card;
mod sandbox;
mod scroll;
mod slides;
mod status;
mod step;
mod worksheet;

pub use assigned::{AssignedPane, ReviewPane};
pub use code::fetch_code;
pub use custom_pane::{CustomLessonPane, LessonSource};
use faultline_course::{Lesson, find_lesson};
use faultline_player::Navigation;
use faultline_player::runner::{LessonRunner, Screen};
pub use incidents::IncidentPane;
pub use place::Place;
pub use player::LessonPlayer;
pub use puzzle::fetch_campaign;
pub use review_card::{ReviewHost, review_card};
pub use sandbox::Sandbox;
use serde::de::DeserializeOwned;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use self::deck::Pager;
use crate::platform::language;
use crate::platform::location::collection;
use crate::platform::progress::ProgressStore;
use crate::session::{StepDirection, use_view_mode};
use crate::shell::keys;
use crate::ui::widgets::{lazy, lazy_from};
use crate::ui::*;

/// The pane for a built-in lesson.
#[component]
pub fn LessonPane(
    /// The lesson's slug.
    #[prop(into)]
    slug: String,
    /// The screen that the URL names, if any.
    #[prop(optional_no_strip)]
    step: Option<Screen>,
) -> impl IntoView {
    render_lesson(&slug, load(slug.clone(), step, LessonPlayer::resume))
}

/// The pane for a lesson in an embed, where Page Down and Page Up turn its steps.
#[component]
pub fn EmbeddedLessonPane(slug: String, #[prop(optional_no_strip)] step: Option<Screen>) -> impl IntoView {
    let (lesson, mode) = (load(slug.clone(), step, LessonPlayer::resume), use_view_mode());
    let player = lesson.player;
    keys::on_page_key(move |direction| {
        !mode.is_presenting()
            && !mode.shows_details()
            && matches!(player.get(), Some(Ok(player)) if paging::turn_lesson(player, direction))
    });
    render_lesson(&slug, lesson)
}

fn render_lesson(slug: &str, lesson: LoadingLesson) -> View {
    let title = find_lesson(slug).map_or(slug, |(_, lesson)| translate(lesson.title));
    render_pane(title, lesson, |player| view! { <Pane player/> })
}

/// Shows `title` until the lesson has loaded, and then its `text`.
fn render_pane(
    title: &str,
    LoadingLesson { player, attempts }: LoadingLesson,
    text: fn(LessonPlayer) -> View,
) -> View {
    let title = title.to_owned();
    let pane = move || match player.get() {
        None => waiting(&title).into_view(),
        Some(Err(why)) => missing(&why, attempts).into_view(),
        Some(Ok(player)) => text(player),
    };
    pane.into_view()
}

/// Drives a lesson's run without its text, for an embed that shows only the stage.
#[component]
pub fn LessonStage(slug: String, #[prop(optional_no_strip)] step: Option<Screen>) -> impl IntoView {
    // Saved answers would make the step open at its outcome.
    ProgressStore::provide_separate(None);
    let player = load(slug, step, LessonPlayer::resume).player;
    keys::on_page_key(
        move |direction: StepDirection| matches!(player.get(), Some(Ok(player)) if paging::turn_demonstration(player, direction)),
    );
    effect(move |_| match player.get() {
        Some(Err(why)) => {
            notify(Severity::Warning, tr!("The lesson could not be loaded: {reason}.", reason = why));
        }
        Some(Ok(player)) => {
            if let Some(notice) = language_notice(player) {
                notify(Severity::Info, notice);
            }
            player.send(Navigation::Demonstrate);
        }
        None => {}
    });
}

/// A lesson that is loading, has failed to load, or is being played.
struct LoadingLesson {
    player: RwSignal<Option<Result<LessonPlayer, String>>>,
    /// The number of download attempts. Incrementing it retries.
    attempts: RwSignal<u32>,
}

/// A function that puts a downloaded lesson on the stage, such as [`LessonPlayer::resume`].
type Start = fn(ProgressStore, Lesson, Option<Screen>) -> LessonPlayer;

/// Downloads a lesson and starts it.
fn load(slug: String, step: Option<Screen>, start: Start) -> LoadingLesson {
    let store = ProgressStore::provide();
    let attempts = RwSignal::new(0u32);
    let owner = Owner::current().unwrap_or_default();
    let player = RwSignal::new(None::<Result<LessonPlayer, String>>);
    effect(move |_| {
        attempts.track();
        let (name, owner) = (slug.clone(), owner.clone());
        player.set(None);
        leptos::task::spawn_local(async move {
            let fetched = read::<Lesson>(collection().unwrap_or("lesson"), &name).await;
            let ready = match &fetched {
                Ok(lesson) => code::fetch_opening(&owner, lesson, step).await,
                Err(_) => Ok(()),
            };
            let fetched = ready.and(fetched);
            // The player lives as long as the page, not as long as this task.
            let begun = owner.with(|| fetched.map(|lesson| start(store, lesson, step)));
            player.set(Some(begun.clone()));
            prerender::hand_over();
            if let Ok(player) = begun {
                owner.with(|| code::plan_prefetch(player));
            }
        });
    });
    LoadingLesson { player, attempts }
}

/// Downloads the lesson or sandbox of the page `<directory>/<slug>/` in the active language, or else in English.
pub async fn read<T: DeserializeOwned>(directory: &str, slug: &str) -> Result<T, String> {
    // A slug may come from another site's page; so it must not allow path traversal.
    let known = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    if slug.is_empty() || !slug.chars().all(known) {
        return Err(tr!("there is no lesson of that name").to_owned());
    }
    let file = |name: &str| format!("{directory}/{slug}/{name}");
    let translated = match language::active() {
        Some(language) => request(&file(&format!("lesson.{language}.json"))).await.ok(),
        None => None,
    };
    // Not every lesson is translated.
    match translated.filter(web_sys::Response::ok) {
        Some(translated) => parse_response(translated).await,
        None => read_json(&file("lesson.json")).await,
    }
}

/// Downloads and parses one of the site's JSON files.
pub async fn read_json<T: DeserializeOwned>(address: &str) -> Result<T, String> {
    let response = request(address).await?;
    if !response.ok() {
        return Err(tr!("the server responded with status {status}", status = response.status()));
    }
    parse_response(response).await
}

async fn request(address: &str) -> Result<web_sys::Response, String> {
    let unreachable = |_| tr!("the network does not answer").to_owned();
    let response = JsFuture::from(window().fetch_with_str(address)).await.map_err(unreachable)?;
    response.dyn_into().map_err(unreachable)
}

async fn parse_response<T: DeserializeOwned>(response: web_sys::Response) -> Result<T, String> {
    let damaged = |_: JsValue| tr!("the file is damaged").to_owned();
    let json = JsFuture::from(response.json().map_err(damaged)?).await.map_err(damaged)?;
    crate::platform::json::from_value(&json).ok_or_else(|| damaged(json))
}

fn waiting(title: &str) -> View {
    view! {
        <section class="lesson" aria-label=tr!("Lesson") aria-busy="true">
            <div class="lesson-page">
                <h1>{title.to_owned()}</h1>
                <p class="lesson-quiet">{tr!("Loading…")}</p>
            </div>
        </section>
    }
}

fn missing(why: &str, attempts: RwSignal<u32>) -> View {
    view! {
        <section class="lesson" aria-label=tr!("Lesson")>
            <div class="lesson-page">
                <h1>{tr!("The lesson could not be loaded")}</h1>
                <p>{tr!("What went wrong: {reason}. Your progress is untouched.", reason = why)}</p>
                <p><button type="button" class="btn p" on:click=move |_| attempts.update(|n| *n += 1)>{tr!("Try again")}</button></p>
            </div>
        </section>
    }
}

/// The text of a lesson that has been loaded, or its slides.
#[component]
pub fn Pane(player: LessonPlayer) -> impl IntoView {
    let mode = use_view_mode();
    provide_context(player);
    worksheet::listen(player);
    move || match mode.is_presenting() {
        true => lazy_from(tr!("The lesson"), move || slides::fetch(player)),
        false => untrack(|| reading_pane(player)),
    }
}

/// Renders the lesson for a learner who works through it alone.
fn reading_pane(player: LessonPlayer) -> View {
    let screen = Memo::new(move |_| player.with(LessonRunner::screen));
    let (is_puzzle, is_outage) = (player.lesson().puzzle.is_some(), player.lesson().is_outage());
    let is_end = Memo::new(move |_| screen.get() == Screen::End);
    let pager = Pager::provide(player);
    let text = view! {
        {language_notice(player).map(|notice| view! { <p class="lesson-quiet">{notice}</p> })}
        {move || match screen.get() {
            Screen::Step(0) if is_puzzle => lazy(tr!("The puzzle"), move || puzzle::show_task(player)),
            Screen::End if is_puzzle => lazy(tr!("The end"), move || puzzle::show_result(player)),
            Screen::End if is_outage => lazy(tr!("The end"), move || postmortem::show(player)),
            Screen::Step(step) => view! { <step::StepScreen player step/> },
            Screen::End => lazy_from(tr!("The end"), move || end::fetch(player)),
        }}
        {experiment::view(player, is_end)}
        <StorageProblem/>
    };
    let footer = move || (!is_end.get()).then(|| view! { <footer::Footer player pager/> });
    pager.pane(tr!("Lesson"), text, footer.into_view())
}

/// Returns a notice if the player has a lesson of the course that isn't available in the interface's language.
fn language_notice(player: LessonPlayer) -> Option<&'static str> {
    let lesson = player.lesson();
    let is_own = find_lesson(&lesson.slug).is_some() || collection().is_some();
    let is_untranslated = language::active()? != lesson.lang && is_own;
    is_untranslated.then(|| tr!("This lesson is only available in English."))
}

/// A notice that appears if progress can't be saved.
#[component]
fn StorageProblem() -> impl IntoView {
    let store = ProgressStore::provide();
    move || store.error().map(|error| view! { <p class="lesson-notice">{error.message()}</p> })
}
