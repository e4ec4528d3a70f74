//! The Embed sheet: what is copied, and beside it that very thing.

use faultline_lessons::runner::Screen;
use faultline_sim::link;
use leptos::ev::FocusEvent;

use super::Heading;
use super::sheets::copy;
use super::snippet::{Form, Snippet};
use crate::address::Theme;
use crate::exchange::HandOut;
use crate::language;
use crate::session::{Part, use_session};
use crate::ui::*;
use crate::widgets::focus_on;

/// Where an embed begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Start {
    Beginning,
    /// The lesson's step that is on screen.
    Step(u32),
    /// The run on stage, as it stands.
    Run,
}

/// What can be taken from learners, as somebody is asked who teaches.
const ALLOWED: [(Part, &str); 4] = [
    (Part::Answers, "Answer the questions"),
    (Part::Hints, "Take hints"),
    (Part::Faults, "Break things in the picture"),
    (Part::Share, "Go on to this site"),
];

/// Everything there is to choose, sensible as it stands, and one button.
#[component]
pub fn Embedding(heading: Heading) -> impl IntoView {
    let session = use_session();
    session.pause();
    let slug = heading.embed.unwrap_or_default();
    let free = slug.starts_with("free/");
    let run = untrack(|| session.run()).map(|run| link::encode(&run));
    let step = session.lesson.with_untracked(|lesson| lesson.as_ref().map_or(1, |lesson| lesson.step));
    let touched = untrack(|| session.cursor() > 0 || !session.interventions().is_empty());
    // Who has played freely wants to show what came of it.
    let start = RwSignal::new(if free && touched { Start::Run } else { Start::Beginning });
    let screen = untrack(|| session.lesson_screen());
    let form = RwSignal::new(Form::Html);
    let own = slug.clone();
    let plain = Snippet {
        site: document().base_uri().ok().flatten().unwrap_or_default(),
        slug,
        title: heading.title,
        picture: free,
        language: language::other(),
        ..Snippet::default()
    };
    let chosen = RwSignal::new(plain);
    let snippet = Memo::new(move |_| {
        let mut snippet = chosen.get();
        match start.get() {
            Start::Beginning => {}
            Start::Step(step) => snippet.step = Some(Screen::Step(step.saturating_sub(1) as usize)),
            Start::Run => (snippet.step, snippet.run) = (screen, run.clone()),
        }
        snippet
    });
    view! {
        <div class="embedding">
            <div class="embed-choice">
                <h2 tabindex="-1">"Put it into your own page"</h2>
                {(!free).then(|| view! {
                    <div class="either" role="group" aria-label="What">
                        {either("The lesson", move || !chosen.with(|it| it.picture), move || chosen.update(|it| it.picture = false))}
                        {either("The picture alone", move || chosen.with(|it| it.picture), move || chosen.update(|it| it.picture = true))}
                    </div>
                })}
                <Copying snippet form/>
                <details class="embed-more">
                    <summary>"Change it"</summary>
                    {begins(start, step, free)}
                    {looks(chosen)}
                    {allowed(chosen, free)}
                    {setting(chosen, "What they may not do", [("is left out", false), ("is shown, but locked", true)], |it| &mut it.locked)}
                </details>
                <p><a href="embedding/" target="_blank">"Moodle, Canvas, Docusaurus, slides, results: how to"</a></p>
                {(!free).then(|| view! { <HandOut slug=own/> })}
            </div>
            <Preview snippet/>
        </div>
    }
}

/// One of a few things of which one is chosen.
fn either(
    word: &'static str,
    on: impl Fn() -> bool + Copy + 'static,
    choose: impl Fn() + 'static,
) -> impl IntoView {
    view! {
        <button type="button" class="chip" aria-pressed=move || on().to_string() on:click=move |_| choose()>{word}</button>
    }
}

/// The text and the button that copies it.
#[component]
fn Copying(snippet: Memo<Snippet>, form: RwSignal<Form>) -> impl IntoView {
    let session = use_session();
    let text = Memo::new(move |_| snippet.get().text(form.get()));
    let copied = RwSignal::new(None::<bool>);
    effect(move |_| {
        text.track();
        copied.set(None);
    });
    request_animation_frame(|| _ = focus_on("#embed-copy"));
    let copy_text = move |_| copy(session, text.get_untracked(), "#embed-text", copied);
    let word = move || match copied.get() {
        None => "Copy",
        Some(true) => "Copied",
        Some(false) => "Press Ctrl C",
    };
    let select = |event: FocusEvent| event_target::<web_sys::HtmlTextAreaElement>(&event).select();
    let forms = [("HTML", Form::Html), ("MDX", Form::Mdx), ("Link", Form::Link)];
    let forms = forms.map(|(word, which)| either(word, move || form.get() == which, move || form.set(which)));
    view! {
        <div class="either" role="group" aria-label="As">{forms.into_iter().collect_view()}</div>
        <textarea
            id="embed-text" class="input" readonly rows="5" spellcheck="false" aria-label="Text for your page"
            prop:value=move || text.get() on:focus=select
        ></textarea>
        <button type="button" id="embed-copy" class="btn p" on:click=copy_text>{word}</button>
    }
}

fn begins(start: RwSignal<Start>, step: u32, free: bool) -> impl IntoView {
    let places = [
        (Start::Beginning, "at the beginning".to_owned()),
        (Start::Step(step), format!("at step {step}")),
        (Start::Run, "with this run, as it stands".to_owned()),
    ];
    let places: Vec<_> =
        places.into_iter().filter(|(place, _)| !free || !matches!(place, Start::Step(_))).collect();
    let options = places.iter().enumerate().map(|(index, (place, word))| {
        let place = *place;
        view! { <option value=index selected=move || start.get() == place>{word.clone()}</option> }
    });
    let options = options.collect_view();
    let choose = move |event| {
        let index = event_target_value(&event).parse::<usize>().unwrap_or_default();
        if let Some((place, _)) = places.get(index) {
            start.set(*place);
        }
    };
    view! { <label class="field"><span>"It begins"</span><select class="select" on:change=choose>{options}</select></label> }
}

fn looks(chosen: RwSignal<Snippet>) -> impl IntoView {
    let themes = [("as the reader has it", Theme::Auto), ("light", Theme::Light), ("dark", Theme::Dark)];
    let widths = [("as wide as the page", None), ("700 px", Some(700)), ("360 px", Some(360))];
    let languages = [("English", None), ("Español", Some("es".to_owned()))];
    [
        setting(chosen, "Size", widths, |it| &mut it.width),
        setting(chosen, "Theme", themes, |it| &mut it.theme),
        setting(chosen, "Language", languages, |it| &mut it.language),
    ]
}

/// A list from which one field of the snippet is chosen.
fn setting<T: Clone + PartialEq + 'static, const N: usize>(
    chosen: RwSignal<Snippet>,
    label: &'static str,
    values: [(&'static str, T); N],
    field: fn(&mut Snippet) -> &mut T,
) -> View {
    let now = field(&mut chosen.get_untracked()).clone();
    let option = |(word, value): &(&'static str, T)| view! { <option value=*word selected=*value == now>{*word}</option> };
    let options = values.iter().map(option).collect_view();
    let choose = move |event| {
        if let Some((_, value)) = values.iter().find(|(word, _)| *word == event_target_value(&event)) {
            chosen.update(|snippet| *field(snippet) = value.clone());
        }
    };
    view! { <label class="field"><span>{label}</span><select class="select" on:change=choose>{options}</select></label> }
}

/// What learners may do.
fn allowed(chosen: RwSignal<Snippet>, free: bool) -> impl IntoView {
    let there = move |part: Part| {
        let picture = free || chosen.with(|snippet| snippet.picture);
        !picture || matches!(part, Part::Faults | Part::Share)
    };
    let change = move |part: Part, on: bool| {
        chosen.update(|snippet| {
            snippet.hidden.retain(|hidden| *hidden != part);
            if !on {
                snippet.hidden.push(part);
            }
        });
    };
    let boxes = ALLOWED.map(|(part, word)| {
        view! {
            <label class="embed-may" hidden=move || !there(part)>
                <input
                    type="checkbox" prop:checked=move || !chosen.with(|it| it.hidden.contains(&part))
                    on:change=move |event| change(part, event_target_checked(&event))
                />
                <span>{word}</span>
            </label>
        }
    });
    view! { <fieldset><legend>"Learners may"</legend>{boxes.into_iter().collect_view()}</fieldset> }
}

/// The embed as it stands in a page of that width. It begins as for a newcomer, and keeps nothing.
#[component]
fn Preview(snippet: Memo<Snippet>) -> impl IntoView {
    let frame = move || {
        let snippet = snippet.get();
        view! {
            <iframe
                src=snippet.address() title=format!("Preview: {}", snippet.title) name=crate::progress::TRIED_OUT
                width="100%" height=snippet.height() style=snippet.style()
            ></iframe>
        }
    };
    view! { <div class="embed-preview">{frame}</div> }
}
