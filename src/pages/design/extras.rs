//! The parts of the page around the editor: links, files, Compare and the design problems.

mod compare;
mod files;
mod job;
mod problem;
mod results;
mod share;

use std::rc::Rc;

use faultline_system::{Problem, SharedDesign, System};
use js_sys::{Function, Reflect};
use leptos::ev;
use wasm_bindgen::JsCast;

use self::compare::Compare;
use self::problem::Attempt;
use super::state::{Opening, Page, Panel, Tab};
use crate::platform::draft::WorkKey;
use crate::platform::location::query_parameter;
use crate::platform::page_url::{PageKind, PageUrl};
use crate::session::{Feature, changed_run_notice};
use crate::ui::widgets::Icon;
use crate::ui::*;

/// The facts that the URL gives about this visit.
struct Visit {
    problem: Option<Problem>,
    linked: Option<SharedDesign>,
    warnings: Vec<String>,
    is_embed: bool,
    can_share: bool,
    attempt: Attempt,
}

fn use_visit() -> Rc<Visit> {
    expect_context::<StoredValue<Rc<Visit>>>().get_value()
}

/// Returns the document that the URL asks for.
pub fn opening(url: &PageUrl) -> Opening {
    let slug = if let PageKind::Design(slug) = &url.page { slug.as_str() } else { "" };
    let (problem, (linked, warnings)) = (Problem::find(slug), read_link(url));
    // A teacher who opens a student's design works on a scratch copy. An ID has no capitals.
    let owner = query_parameter("owner").or_else(|| query_parameter("student").map(|_| "REVIEW".to_owned()));
    let (saved, is_embed) = (WorkKey::design(owner.as_deref(), slug), matches!(url.page, PageKind::Embed(_)));
    let mut opening = Opening { saved: saved.clone(), is_embed, ..Opening::default() };
    if let Some(problem) = &problem {
        (opening.title, opening.default_text) = (problem.title.clone(), problem.system.clone());
        opening.problem = Some(problem.clone());
    }
    opening.seed = url.startup.seed.or(linked.as_ref().map(|it| it.seed)).unwrap_or(opening.seed);
    opening.linked_text = linked.as_ref().map(|it| it.text.clone());
    let (can_share, attempt) = (!url.restrictions.disables(Feature::Share), Attempt::new(&saved));
    let visit = Visit { problem, linked, warnings, is_embed, can_share, attempt };
    provide_context(StoredValue::new(Rc::new(visit)));
    opening
}

/// Returns the design in the URL's fragment, and a sentence about each thing that's wrong with the URL.
fn read_link(url: &PageUrl) -> (Option<SharedDesign>, Vec<String>) {
    let (linked, mut warnings) = (url.startup.run.as_ref().map(SharedDesign::from_run), url.warnings.clone());
    match &linked {
        Some(None) => warnings.push(tr!("This link doesn’t contain a system.").to_owned()),
        Some(Some(design)) if url.startup.run.iter().any(|run| design.differs_from(run)) => {
            warnings.push(changed_run_notice().to_owned());
        }
        Some(Some(design)) => warnings.extend(System::parse(&design.text).err().map(|error| {
            tr!("The system in this link can’t run: {reason}.", reason = error.message.replace('`', ""))
        })),
        None => {}
    }
    (linked.flatten(), warnings)
}

/// Renders the buttons of the top bar, and their dialogs.
pub fn tools(page: Page) -> View {
    let visit = use_visit();
    let compare =
        Compare::new(page, visit.linked.as_ref().and_then(|it| it.baseline.clone()), visit.is_embed);
    if !visit.warnings.is_empty() {
        page.notify(visit.warnings.join(" "));
    }
    if visit.is_embed {
        let has_baseline = visit.linked.as_ref().is_some_and(|it| it.baseline.is_some());
        return view! { {has_baseline.then(|| compare.button())}{share::full_page_link(page, compare)} };
    }
    follow_fragment(page, compare);
    view! {
        {problem::tools(page, &visit)}
        {compare.button()}
        {files::tools(page, &visit)}
        {visit.can_share.then(|| share::tools(page, compare, &visit))}
    }
}

/// Returns the side panel's tab for the problem, or else for the list of problems.
pub fn panels(page: Page) -> Vec<Panel> {
    let visit = use_visit();
    let (is_first, is_embed) = (visit.problem.is_some(), visit.is_embed);
    let name = if is_first { tr!("Problem") } else { tr!("Problems") };
    let view = Rc::new(move || untrack(|| problem::panel(page, &visit)));
    (!is_embed).then_some(Panel { id: Tab::Problem, name, is_first, view }).into_iter().collect()
}

/// Opens a link that differs from this page's URL only in its fragment, which the browser doesn't load by itself.
fn follow_fragment(page: Page, compare: Compare) {
    on_window(ev::hashchange, move |_| {
        leptos::task::spawn_local(async move {
            match read_link(&PageUrl::current().await) {
                // A page that starts from a link shows its text without making that the draft.
                (Some(design), _) if System::parse(&design.text).is_err() => _ = window().location().reload(),
                (Some(SharedDesign { text, seed, baseline }), mut sentences) => {
                    page.seed.set(seed);
                    sentences.insert(0, tr!("Opened the link. Undo brings your draft back.").to_owned());
                    page.open(&text, sentences.join(" "));
                    compare.show(baseline);
                }
                (None, warnings) if !warnings.is_empty() => page.notify(warnings.join(" ")),
                (None, _) => {}
            }
        });
    });
}

/// Renders a modal dialog whose content exists only while `is_open`.
fn dialog(
    id: &'static str,
    title: &'static str,
    is_open: RwSignal<bool>,
    content: impl Fn() -> View + 'static,
) -> View {
    let is_shown = Memo::new(move |_| is_open.get());
    effect(move |_| {
        let method = if is_shown.get() { "showModal" } else { "close" };
        let element = document().get_element_by_id(id)?;
        Reflect::get(&element, &method.into()).ok()?.dyn_into::<Function>().ok()?.call0(&element).ok()
    });
    view! {
        <dialog id=id class="design-dialog" aria-label=title on:close=move |_| is_open.set(false)>
            <div class="design-dialog-head">
                <h2>{title}</h2>
                <button type="button" class="btn square quiet" aria-label=tr!("Close") on:click=move |_| is_open.set(false)>
                    {Icon::Close.view()}
                </button>
            </div>
            {move || is_shown.get().then(|| untrack(&content))}
        </dialog>
    }
}

/// Returns the reason that the document can't be run or shared, if it has an error. Reactive.
fn invalid_document(page: Page) -> Option<String> {
    page.error.get().map(|error| tr!("Fix the error in the YAML first: {error}."))
}

fn alert(message: String) -> View {
    view! { <p class="design-alert" role="alert">{with_code(&message)}</p> }
}

/// Renders a sentence in which names are between backticks.
fn with_code(sentence: &str) -> View {
    let piece = |(index, text): (usize, &str)| match index % 2 {
        0 => text.to_owned().into_view(),
        _ => view! { <code>{text.to_owned()}</code> },
    };
    sentence.split('`').enumerate().map(piece).collect_view()
}
