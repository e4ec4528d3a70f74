//! The page shown in an iframe: a whole lesson, a single step without its text, or a protocol sandbox.

mod deck;
mod footer;

use std::rc::Rc;

use faultline_catalog as catalog;
use faultline_chunk::chunk;
use faultline_course::find_lesson;
use leptos::ev::WheelEvent;
use leptos::html::Div;

use super::{lab, sandbox};
use crate::lesson::{EmbeddedLessonPane, LessonStage};
use crate::platform::lab::EMBED_SLUG;
use crate::platform::page_url::{Controls, EmbedView, PageUrl};
use crate::session::{Feature, use_navigator, use_playback, use_run, use_stage_setup, use_view_mode};
use crate::shell::{CompactTransport, keys, present, use_details};
use crate::ui::widgets::{LazyPane, lazy};
use crate::ui::*;
use crate::workbench::history::StageOrHistory;
use crate::workbench::spacetime::load_diagram;
use crate::workbench::transport::Transport;
use crate::{api, shell};

/// The path prefix of sandbox embeds.
pub const SANDBOX_PREFIX: &str = "free/";

/// The contents of an embed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum EmbedContent {
    /// A whole lesson or sandbox.
    Whole,
    /// Only the stage or only the space-time diagram.
    SingleView,
    /// The stage with the space-time diagram below it.
    Both,
}

impl EmbedContent {
    /// Returns the height to ask the host page for, in pixels. It depends only on the width, so the page doesn't
    /// jump between steps. It's 0 until the embed has a width.
    fn height(self, width: f64) -> f64 {
        match self {
            _ if width == 0.0 => 0.0,
            // The phone's layout needs a phone's height.
            EmbedContent::Whole if width < 600.0 => 664.0,
            EmbedContent::Whole => 560.0,
            EmbedContent::SingleView => (width * 0.6 + 40.0).clamp(440.0, 600.0).round(),
            EmbedContent::Both => EmbedContent::SingleView.height(width) + 200.0,
        }
    }
}

/// The root component of an embed.
#[component]
pub fn Embed(mut url: PageUrl) -> impl IntoView {
    let slug = url.page.slug();
    // A single view has no Details; the footer links to the full page instead.
    url.restrictions.hidden.extend(url.view.map(|_| Feature::Details));
    shell::start_session(&url);
    let (run, navigator, playback) = (use_run().pinned(), use_navigator(), use_playback());
    let mode = use_view_mode();
    // An embed has no room for the list of shortcuts, so show a summary.
    keys::listen(move || {
        notify(
            Severity::Info,
            tr!(
                "Space plays, ← and → step through events, Enter opens a menu. Open in Faultline for more shortcuts."
            ),
        );
    });
    let sandbox_protocol = slug.strip_prefix(SANDBOX_PREFIX).map(str::to_owned);
    let (title, path) = match &sandbox_protocol {
        Some(_) if slug == EMBED_SLUG => {
            (tr!("Code lab").to_owned(), format!("lab/{}", window().location().hash().unwrap_or_default()))
        }
        Some(protocol) => {
            let name = catalog::find(protocol).map_or(protocol.as_str(), |entry| entry.name);
            (tr!("{name} sandbox", name = translate(name)), format!("sandbox/{protocol}/"))
        }
        None => {
            let title = find_lesson(&slug).map_or(slug.as_str(), |(_, lesson)| lesson.title);
            (translate(title).to_owned(), format!("lesson/{slug}/"))
        }
    };
    let embed = NodeRef::<Div>::new();
    let content = match url.view {
        None if slug != EMBED_SLUG => EmbedContent::Whole,
        Some(EmbedView::Both) => EmbedContent::Both,
        _ => EmbedContent::SingleView,
    };
    let is_sandbox = content == EmbedContent::Whole && sandbox_protocol.is_some();
    mode.set_presenting(url.present && content == EmbedContent::Whole);
    use_page_layout().is_embedded_lesson.set(content == EmbedContent::Whole);
    deck::listen(sandbox_protocol.is_none() && url.view.is_some());
    if content != EmbedContent::Whole || is_sandbox && !url.present {
        let has_end = move || navigator.end_cursor().is_some();
        keys::on_page_key(move |direction| !has_end() && deck::turn_open_run(run, playback, direction));
    }
    // The wheel scrolls the host page. With Ctrl held (how browsers report a pinch), it zooms the stage.
    let on_wheel = move |event: WheelEvent| {
        if !event.ctrl_key() && !event.meta_key() {
            event.stop_propagation();
        }
    };
    let width = use_element_size(embed).width;
    let height = Memo::new(move |_| content.height(width.get()));
    api::install_embed(height.into());
    mode.set_details(is_sandbox);
    // The sandbox's view has a header of its own.
    let is_plain = move || !is_sandbox && !run.is_suspended();
    let has_bar = !is_sandbox && untrack(|| mode.is_presenting());
    let title = Signal::stored(title);
    let footer = move || footer::view(title.get(), path.clone(), content == EmbedContent::Whole);
    let player = match sandbox_protocol {
        Some(_) if slug == EMBED_SLUG => lazy(tr!("The code lab"), move || load_lab_player(url.clone())),
        Some(protocol) => {
            lazy(tr!("The sandbox"), move || load_sandbox(protocol.clone(), url.clone(), title))
        }
        None => view! { <Provider value=run>{lesson_player(&url, slug, title.get_untracked())}</Provider> },
    };
    view! {
        <div class="app embed" class:plain=is_plain class:presenting=move || mode.is_presenting() node_ref=embed on:wheel:capture=on_wheel>
            {has_bar.then(|| present::bar(title, None))}
            {use_details().view()}
            {player}
            <Show when=is_plain>{footer()}</Show>
            <LiveRegion/>
        </div>
    }
}

/// Renders a whole lesson, or a single step without its text.
fn lesson_player(url: &PageUrl, slug: String, title: String) -> View {
    let (run, setup) = (use_run(), use_stage_setup());
    let step = url.step;
    let lesson = match url.view {
        // Show the whole lesson unless the URL selects a view.
        None => view! { <div class="pane pane-lesson"><EmbeddedLessonPane slug step/></div> },
        Some(_) => view! { <h1 class="sr">{title}</h1><LessonStage slug step/> },
    };
    let (view, controls) = (url.view, url.controls);
    let has_diagram = move || view.is_none() && !run.is_suspended() && setup.config().show_diagram;
    view! {
        <main class="player" data-view=view_attribute(view) class:drawn=has_diagram hidden=move || run.is_suspended()>
            {lesson}
            {panes(view, controls, true)}
            <Show when=has_diagram><div class="pane pane-diagram">{lazy(tr!("The diagram"), load_diagram)}</div></Show>
        </main>
    }
}

/// Renders a whole sandbox, or only the views of its run that the URL selects.
fn sandbox_player(protocol: String, url: PageUrl, title: Signal<String>) -> View {
    let (view, controls) = (url.view, url.controls);
    sandbox::load(protocol, url, move |sandbox| match view {
        None => sandbox.view(controls),
        Some(_) => view! {
            <main class="player" data-view=view_attribute(view)>
                <h1 class="sr">{title.get()}</h1>
                {panes(view, controls, false)}
            </main>
        },
    })
}

chunk! {
    sandbox: fn load_sandbox(protocol: String, url: PageUrl, title: Signal<String>) -> LazyPane {
        Rc::new(move || sandbox_player(protocol.clone(), url.clone(), title))
    }
}
chunk! {
    /// Loads the player for a code lab run, which asks before running the code.
    lab: fn load_lab_player(url: PageUrl) -> LazyPane {
        let (view, controls) = (Some(url.view.unwrap_or_default()), url.controls);
        Rc::new(move || {
            lab::embedded(url.startup.run.clone(), move || view! {
                <main class="player" data-view=view_attribute(view)>
                    <h1 class="sr">{tr!("Code lab")}</h1>
                    {panes(view, controls, false)}
                </main>
            })
        })
    }
}

/// Returns the `data-view` value that selects the layout in the style sheet.
fn view_attribute(view: Option<EmbedView>) -> &'static str {
    match view {
        None => "lesson",
        Some(EmbedView::Stage) => "stage",
        Some(EmbedView::Spacetime) => "spacetime",
        Some(EmbedView::Both) => "both",
    }
}

/// Renders the stage, the space-time diagram or both, with playback controls.
fn panes(embed_view: Option<EmbedView>, controls: Controls, is_lesson: bool) -> impl IntoView {
    let transport = move || match controls {
        Controls::Full if is_lesson => Some(view! { <CompactTransport always=embed_view.is_some()/> }),
        Controls::Full | Controls::Play => Some(view! { <Transport controls/> }),
        Controls::None => None,
    };
    let diagram_only = embed_view == Some(EmbedView::Spacetime);
    let has_diagram = matches!(embed_view, Some(EmbedView::Spacetime | EmbedView::Both));
    view! {
        {(!diagram_only).then(|| view! { <div class="pane pane-stage"><StageOrHistory/>{transport()}</div> })}
        {has_diagram.then(|| view! {
            <div class="pane pane-diagram">{lazy(tr!("The diagram"), load_diagram)}{diagram_only.then(transport)}</div>
        })}
    }
}
