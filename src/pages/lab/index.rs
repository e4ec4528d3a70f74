//! The list of exercises, with the blank page and a way to open a teacher's exercise file.

use faultline_lab::exercise::{BLANK, BUILTINS, Builtin, Exercise};
use faultline_model::{Body, Hue};
use faultline_scene::{Face, art};
use wasm_bindgen_futures::JsFuture;
use web_sys::File;

use super::{CUSTOM, find_exercise, forward, markdown, on_linked_run};
use crate::platform::draft::{SavedWork, WorkKey};
use crate::platform::lab::store_custom_exercise;
use crate::ui::widgets::{FileButton, SiteHeader};
use crate::ui::*;

const MAX_FILE_BYTES: f64 = 256.0 * 1_024.0;
const DRAWING_PX: u32 = 68;
const HUES: [Hue; 5] = [Hue::Blue, Hue::Amber, Hue::Teal, Hue::Violet, Hue::Pink];

/// The heading above each group of exercises, with the number of its first exercise.
const GROUPS: [(&str, usize); 3] = [(msg!("Messages"), 1), (msg!("Shared state"), 5), (msg!("Agreement"), 9)];

/// The drawings on each exercise's tile, in order.
const THUMBNAILS: [&[(Body, Face)]; 12] = {
    use Body::{Ana, Bank, Bo, Cleo, Database, Disk, Laptop, Lock, Phone, Server, Worker};
    use Face::{Busy, Crashed, Fine, Paused, Worried};
    [
        &[(Laptop, Fine), (Server, Fine)],
        &[(Server, Fine), (Server, Crashed), (Disk, Fine)],
        &[(Server, Fine), (Server, Fine), (Server, Worried)],
        &[(Phone, Worried), (Server, Crashed), (Bank, Fine)],
        &[(Database, Fine), (Database, Worried), (Database, Fine)],
        &[(Ana, Fine), (Bo, Fine), (Cleo, Worried)],
        &[(Laptop, Worried), (Database, Fine), (Database, Fine)],
        &[(Worker, Paused), (Lock, Fine), (Worker, Fine)],
        &[(Database, Worried), (Server, Crashed), (Database, Worried)],
        &[(Server, Busy), (Server, Crashed), (Server, Busy)],
        &[(Server, Fine), (Server, Worried), (Server, Fine)],
        &[(Disk, Fine), (Disk, Crashed), (Disk, Fine)],
    ]
};

/// Renders the page. `warnings` are about the URL.
pub fn view(warnings: &[String]) -> View {
    on_linked_run(|run| _ = forward("", &run));
    let ends = GROUPS.iter().skip(1).map(|(_, first)| first - 1).chain([BUILTINS.len()]);
    let groups = GROUPS.iter().zip(ends).map(|((title, first), end)| {
        let tiles =
            BUILTINS.iter().take(end).skip(first - 1).map(|builtin| view! { <li>{tile(builtin)}</li> });
        view! {
            <section class="chapter">
                <h2>{translate(title)}</h2>
                <ul class="lesson-tiles" role="list">{tiles.collect_view()}</ul>
            </section>
        }
    });
    view! {
        <div class="home lab-index">
            <SiteHeader current="lab/"/>
            {(!warnings.is_empty()).then(|| view! { <p class="home-notice" role="status">{warnings.join(" ")}</p> })}
            <main>{hero()}{language_notice()}{groups.collect_view()}{your_own()}</main>
        </div>
    }
}

fn language_notice() -> Option<View> {
    crate::platform::language::active()?;
    Some(view! { <p class="site-notice">{tr!("The exercises are only available in English.")}</p> })
}

fn hero() -> View {
    let is_solved = |builtin: &&Builtin| WorkKey::new(None, builtin.slug).load().passed.is_some();
    let solved = BUILTINS.iter().filter(is_solved).count();
    let (label, slug) = match BUILTINS.iter().find(|builtin| !is_solved(builtin)) {
        Some(next) if solved == 0 => (tr!("Start the first exercise").to_owned(), next.slug),
        Some(next) => (tr!("Continue: {title}", title = translate(&next.exercise().title)), next.slug),
        None => (tr!("Open the blank page").to_owned(), BLANK),
    };
    view! {
        <div class="hero">
            <div>
                <h1>{tr!("Write a protocol. Watch it break.")}</h1>
                <p class="lead">{tr!(
                    "Write one node in JavaScript. Faultline drops its messages, crashes it and plays you the shortest run that goes wrong. There’s nothing to install."
                )}</p>
                <p class="hero-actions">
                    <a class="hero-start" href=format!("lab/{slug}/")>{label}</a>
                    {(solved > 0).then(|| tr!("{solved} of {total} solved", total = BUILTINS.len()))}
                </p>
            </div>
            <div class="lab-teaser" aria-hidden="true">
                <pre>
                    <b>"export function"</b>" gossip(node, { message }) {\n  "
                    <b>"if"</b>" (node.state.seen.has(message)) "<b>"return"</b>
                    "\n  node.state.seen.add(message)\n  "
                    <b>"for"</b>" ("<b>"const"</b>" peer "<b>"of"</b>" node.neighbors)\n    "
                    <mark>"node.send(peer, { type: 'gossip', message })"</mark>"\n}"
                </pre>
                <p>{thumbnail(3)}{tr!("One lost message, and n2 never hears the news.")}</p>
            </div>
        </div>
    }
}

fn thumbnail(number: u8) -> View {
    let cast = THUMBNAILS[(usize::from(number) - 1) % THUMBNAILS.len()];
    let hues = HUES.into_iter().cycle().skip(number.into());
    let drawings = cast.iter().zip(hues).map(|(&(body, face), hue)| art::svg(body, face, hue, DRAWING_PX));
    let html = drawings.collect::<Vec<_>>().join("<i></i>");
    view! { <span class="lesson-tile-cast" aria-hidden="true" prop:innerHTML=html></span> }
}

fn tile(builtin: &Builtin) -> View {
    let (exercise, work) = (builtin.exercise(), WorkKey::new(None, builtin.slug).load());
    let status = match work {
        SavedWork { passed: Some(_), .. } => view! { <span class="lab-result passed">{tr!("Solved")}</span> },
        SavedWork { draft: Some(_), .. } => view! { <span class="started">{tr!("In progress")}</span> },
        _ => view! { <span>{trn!("{n} stage to pass", "{n} stages to pass", exercise.stages.len())}</span> },
    };
    let goal = translate(&exercise.goal);
    let first_sentence = goal.split_inclusive(". ").next().unwrap_or(goal);
    view! {
        <a class="link-card lesson-tile lab-tile" href=format!("lab/{}/", builtin.slug)>
            {thumbnail(builtin.number)}
            <b><span>{builtin.number}</span>" "{translate(&exercise.title)}</b>" "
            <span class="lab-prose">{markdown::sentence(&first_sentence.replace('*', ""))}</span>" "
            <span class="lesson-tile-meta">{status}</span>
        </a>
    }
}

fn your_own() -> View {
    let error = RwSignal::new(None::<String>);
    let open = move |file: File| {
        leptos::task::spawn_local(async move {
            let name = file.name();
            error
                .set(open_exercise(file).await.err().map(|reason| tr!("{name} cannot be opened: {reason}.")));
        });
    };
    let recent = find_exercise(CUSTOM).map(|exercise| {
        view! { <p><a href=format!("lab/{CUSTOM}/")>{tr!("Continue: {title}", title = exercise.title)}</a></p> }
    });
    view! {
        <section class="chapter">
            <h2>{tr!("On your own")}</h2>
            <div class="lab-more">
                <a class="link-card" href=format!("lab/{BLANK}/")>
                    <b>{tr!("Blank page")}</b>" "
                    <span>{tr!("Write any protocol. Pick a workload or state an invariant of your own, and let Faultline attack it.")}</span>
                </a>
                <div class="link-card">
                    <b>{tr!("An exercise from your teacher")}</b>
                    <p>{tr!("An exercise is one Markdown file with a task, starter code and the faults to survive.")}</p>
                    {recent}
                    <FileButton label=tr!("Open an exercise file…") accept=".md,text/markdown,text/plain" on_select=open/>
                    <p class="error" role="alert">{move || error.get()}</p>
                </div>
            </div>
            <p>
                {tr!("Prefer another language? The Faultline command-line tool tests any program written for Maelstrom or Gossip Glomers:")}
                " "<code>"faultline test"</code>
            </p>
        </section>
    }
}

/// Checks an exercise file, stores it and navigates to its page.
async fn open_exercise(file: File) -> Result<(), String> {
    if file.size() > MAX_FILE_BYTES {
        return Err(tr!("it is larger than {limit} KB", limit = MAX_FILE_BYTES / 1_024.0));
    }
    let text = JsFuture::from(file.text()).await.ok().and_then(|text| text.as_string());
    let text = text.ok_or(tr!("the browser couldn't read the file"))?;
    Exercise::parse(&text).map_err(|error| error.to_string())?;
    if !store_custom_exercise(&text) {
        return Err(tr!("this browser’s storage is blocked or full").to_owned());
    }
    let url = format!("lab/{CUSTOM}/");
    window().location().set_href(&url).map_err(|_| tr!("couldn't navigate to {url}"))
}
