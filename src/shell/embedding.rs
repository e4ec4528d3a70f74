//! The Embed sheet: options, the generated embed code and a live preview.

use faultline_player::runner::Screen;
use faultline_sim::link;
use leptos::ev::FocusEvent;

use super::Heading;
use super::sheets::copy_to_clipboard;
use super::snippet::{Snippet, SnippetFormat};
use crate::platform::exchange::HandoutControls;
use crate::platform::page_url::shareable_run;
use crate::platform::{lab, language};
use crate::session::{Feature, use_current_lesson, use_playback, use_run};
use crate::ui::widgets::{Theme, focus_on};
use crate::ui::*;

/// The starting point of an embed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Start {
    Beginning,
    /// The current lesson step.
    Step(u32),
    /// The current run, at its cursor.
    Run,
}

/// The features that an instructor can disable, with their checkbox labels.
const PERMISSIONS: [(Feature, &str); 5] = [
    (Feature::Answers, msg!("Answer questions")),
    (Feature::Hints, msg!("Use hints")),
    (Feature::Faults, msg!("Inject faults")),
    (Feature::Details, msg!("Inspect the run in detail")),
    (Feature::Share, msg!("Open the full site")),
];

/// The contents of the Embed sheet.
#[component]
pub fn Embedding(heading: Heading) -> impl IntoView {
    let (run, playback, current_lesson) = (use_run(), use_playback(), use_current_lesson());
    playback.pause();
    let slug = heading.embed.unwrap_or_default();
    let is_sandbox = slug.starts_with("free/");
    let encoded = untrack(|| shareable_run(run)).map(|run| link::encode(&run));
    let step = untrack(|| current_lesson.status().map_or(1, |lesson| lesson.step));
    let has_progress =
        untrack(|| run.cursor() > 0 || run.with_timeline(|it| !it.interventions().is_empty()) == Some(true));
    // In a sandbox, the user most likely wants to embed the run they just made.
    // Only the run contains the code of a code lab embed.
    let needs_run = slug == lab::EMBED_SLUG;
    let start =
        RwSignal::new(if needs_run || is_sandbox && has_progress { Start::Run } else { Start::Beginning });
    let screen = untrack(|| current_lesson.screen());
    let format = RwSignal::new(SnippetFormat::Html);
    let lesson_slug = slug.clone();
    let defaults = Snippet {
        site: document().base_uri().ok().flatten().unwrap_or_default(),
        slug,
        title: heading.title,
        diagram_only: needs_run,
        language: language::active().map(str::to_owned),
        ..Snippet::default()
    };
    let options = RwSignal::new(defaults);
    let snippet = Memo::new(move |_| {
        let mut snippet = options.get();
        match start.get() {
            Start::Beginning => {}
            Start::Step(step) => snippet.step = Some(Screen::Step(step.saturating_sub(1) as usize)),
            Start::Run => (snippet.step, snippet.run) = (screen, encoded.clone()),
        }
        snippet
    });
    view! {
        <div class="embedding">
            <div class="embed-choice">
                <h2 tabindex="-1">{tr!("Embed in your page")}</h2>
                {(!is_sandbox).then(|| view! {
                    <div class="either" role="group" aria-label=tr!("Content")>
                        {toggle_chip(tr!("Full lesson"), move || !options.with(|snippet| snippet.diagram_only), move || options.update(|snippet| snippet.diagram_only = false))}
                        {toggle_chip(tr!("Diagram only"), move || options.with(|snippet| snippet.diagram_only), move || options.update(|snippet| snippet.diagram_only = true))}
                    </div>
                })}
                <EmbedCode snippet format=format/>
                <details class="embed-more">
                    <summary>{tr!("Customize")}</summary>
                    {(!needs_run).then(|| start_field(start, step, is_sandbox))}
                    {appearance_fields(options)}
                    {permission_fields(options, is_sandbox)}
                    {select_field(options, tr!("Disabled features"), [(msg!("Hide"), false), (msg!("Show as locked"), true)], |snippet| &mut snippet.locked)}
                </details>
                <p><a href="embedding/" target="_blank">{tr!("Embedding guide: Moodle, Canvas, Docusaurus, slides and scores")}</a></p>
                {(!is_sandbox).then(|| view! { <HandoutControls slug=lesson_slug/> })}
            </div>
            <Preview snippet/>
        </div>
    }
}

/// Renders one toggle button in a mutually exclusive group.
fn toggle_chip(
    label: &'static str,
    is_selected: impl Fn() -> bool + Copy + 'static,
    on_select: impl Fn() + 'static,
) -> impl IntoView {
    view! {
        <button type="button" class="chip" aria-pressed=move || is_selected().to_string() on:click=move |_| on_select()>{label}</button>
    }
}

/// The embed code, with a format selector and a Copy button.
#[component]
fn EmbedCode(snippet: Memo<Snippet>, format: RwSignal<SnippetFormat>) -> impl IntoView {
    let text = Memo::new(move |_| snippet.get().render(format.get()));
    let copied = RwSignal::new(None::<bool>);
    effect(move |_| {
        text.track();
        copied.set(None);
    });
    request_animation_frame(|| _ = focus_on("#embed-copy"));
    let copy_text = move |_| copy_to_clipboard(text.get_untracked(), "#embed-text", copied);
    let copy_label = move || match copied.get() {
        None => tr!("Copy"),
        Some(true) => tr!("Copied"),
        Some(false) => tr!("Press Ctrl+C"),
    };
    let select = |event: FocusEvent| event_target::<web_sys::HtmlTextAreaElement>(&event).select();
    let formats =
        [("HTML", SnippetFormat::Html), ("MDX", SnippetFormat::Mdx), (tr!("Link"), SnippetFormat::Link)];
    let chips = formats
        .map(|(label, value)| toggle_chip(label, move || format.get() == value, move || format.set(value)));
    view! {
        <div class="either" role="group" aria-label=tr!("Format")>{chips.into_iter().collect_view()}</div>
        <textarea
            id="embed-text" class="input" readonly rows="5" spellcheck="false" aria-label=tr!("Embed code")
            prop:value=move || text.get() on:focus=select
        ></textarea>
        <button type="button" id="embed-copy" class="btn p" on:click=copy_text>{copy_label}</button>
    }
}

fn start_field(start: RwSignal<Start>, step: u32, is_sandbox: bool) -> impl IntoView {
    let choices = [
        (Start::Beginning, tr!("The beginning").to_owned()),
        (Start::Step(step), tr!("Step {step}")),
        (Start::Run, tr!("The current run").to_owned()),
    ];
    let choices: Vec<_> =
        choices.into_iter().filter(|(choice, _)| !is_sandbox || !matches!(choice, Start::Step(_))).collect();
    let options = choices.iter().enumerate().map(|(index, (choice, label))| {
        let choice = *choice;
        view! { <option value=index selected=move || start.get() == choice>{label.clone()}</option> }
    });
    let options = options.collect_view();
    let on_change = move |event| {
        let index = event_target_value(&event).parse::<usize>().unwrap_or_default();
        if let Some((choice, _)) = choices.get(index) {
            start.set(*choice);
        }
    };
    view! { <label class="field"><span>{tr!("Start from")}</span><select class="select" on:change=on_change>{options}</select></label> }
}

fn appearance_fields(options: RwSignal<Snippet>) -> impl IntoView {
    let themes =
        [(msg!("Automatic"), Theme::Auto), (msg!("Light"), Theme::Light), (msg!("Dark"), Theme::Dark)];
    let widths = [(msg!("Full width"), None), ("700 px", Some(700)), ("360 px", Some(360))];
    let languages = [("English", None), ("Español", Some("es".to_owned()))];
    [
        select_field(options, tr!("Size"), widths, |snippet| &mut snippet.width),
        select_field(options, tr!("Theme"), themes, |snippet| &mut snippet.theme),
        select_field(options, tr!("Language"), languages, |snippet| &mut snippet.language),
    ]
}

/// Renders a drop-down list bound to one field of the snippet. The labels in `values` are untranslated.
fn select_field<T: Clone + PartialEq + 'static, const N: usize>(
    settings: RwSignal<Snippet>,
    label: &'static str,
    values: [(&'static str, T); N],
    field: fn(&mut Snippet) -> &mut T,
) -> View {
    let current = field(&mut settings.get_untracked()).clone();
    let option = |(name, value): &(&'static str, T)| {
        view! { <option value=*name selected=*value == current>{translate(name)}</option> }
    };
    let options = values.iter().map(option).collect_view();
    let on_change = move |event| {
        if let Some((_, value)) = values.iter().find(|(name, _)| *name == event_target_value(&event)) {
            settings.update(|snippet| *field(snippet) = value.clone());
        }
    };
    view! { <label class="field"><span>{label}</span><select class="select" on:change=on_change>{options}</select></label> }
}

/// Renders the checkboxes for the features that learners can use.
fn permission_fields(options: RwSignal<Snippet>, is_sandbox: bool) -> impl IntoView {
    let applies = move |feature: Feature| {
        let diagram_only = options.with(|snippet| snippet.diagram_only);
        match feature {
            Feature::Faults | Feature::Share => true,
            Feature::Hints | Feature::Details => !diagram_only,
            Feature::Answers => !diagram_only && !is_sandbox,
        }
    };
    let set_allowed = move |feature: Feature, enabled: bool| {
        options.update(|snippet| {
            snippet.hidden.retain(|hidden| *hidden != feature);
            if !enabled {
                snippet.hidden.push(feature);
            }
        });
    };
    let checkboxes = PERMISSIONS.map(|(feature, label)| {
        view! {
            <label class="embed-feature" hidden=move || !applies(feature)>
                <input
                    type="checkbox" prop:checked=move || !options.with(|snippet| snippet.hidden.contains(&feature))
                    on:change=move |event| set_allowed(feature, event_target_checked(&event))
                />
                <span>{translate(label)}</span>
            </label>
        }
    });
    view! { <fieldset><legend>{tr!("Learners can")}</legend>{checkboxes.into_iter().collect_view()}</fieldset> }
}

/// A live preview of the embed in a course page's column. It neither restores nor saves progress.
#[component]
fn Preview(snippet: Memo<Snippet>) -> impl IntoView {
    let frame = move || {
        let snippet = snippet.get();
        view! {
            <iframe
                src=snippet.url() title=tr!("Preview: {title}", title = snippet.title) name=crate::platform::progress::PREVIEW_FRAME_NAME
                width="100%" height=snippet.height() style=snippet.style()
            ></iframe>
        }
    };
    view! {
        <div class="embed-preview">
            <div class="embed-column"><p>{tr!("Your course page")}</p>{frame}</div>
        </div>
    }
}
