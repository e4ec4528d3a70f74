//! What stands in somebody else's page: a lesson, the picture of one of its steps alone, which plays the step's own
//! story, or free play with a protocol.

mod height;

use std::rc::Rc;

use faultline_catalogue as catalogue;
use faultline_lessons::planned;
use faultline_lessons::runner::Screen;
use leptos::ev::WheelEvent;
use leptos::html::Div;

use super::sandbox;
use crate::address::{Address, Controls, EmbedView};
use crate::history::StageOrHistory;
use crate::lesson::{LessonPane, LessonStage};
use crate::session::{Part, Session, Tone, Trouble};
use crate::shell::StoryTransport;
use crate::spacetime::show_diagram;
use crate::transport::Transport;
use crate::ui::*;
use crate::widgets::{LazyPane, LiveRegion, PaneFuture, lazy, lazy_from};
use crate::{api, keys, shell};
use height::Shown;

/// The folder of free play among the embeds.
const FREE: &str = "free/";

/// The page of an embed.
#[component]
pub fn Embed(address: Address) -> impl IntoView {
    let slug = address.page.slug();
    let session = shell::begin(&address);
    // There is no workbench here: whoever wants it opens the page itself.
    session.limits.update_value(|limits| limits.hidden.push(Part::Details));
    // The list of keys is in the full player; here there is no place for it.
    keys::listen(move || {
        session.notify(
            Tone::Info,
            "Space plays, ← and → take one event, Enter opens a menu. More keys: Open in Faultline.",
        );
    });
    let free = slug.strip_prefix(FREE).map(str::to_owned);
    let (title, way) = match &free {
        Some(protocol) => {
            let name = catalogue::find(protocol).map_or(protocol.as_str(), |entry| entry.name);
            (format!("{name}, free play"), format!("sandbox/{protocol}/"))
        }
        None => {
            let title = planned(&slug).map_or(slug.as_str(), |(_, lesson)| lesson.title);
            (title.to_owned(), format!("lesson/{slug}/"))
        }
    };
    let embed = NodeRef::<Div>::new();
    let shown = match address.view {
        None if free.is_none() => Shown::Lesson,
        Some(EmbedView::Both) => Shown::Both,
        _ => Shown::Picture,
    };
    // The wheel moves the page around us. With Ctrl, which is also what a pinch says, it zooms the picture.
    let pass_on = move |event: WheelEvent| {
        if !event.ctrl_key() && !event.meta_key() {
            event.stop_propagation();
        }
    };
    api::install_embed(session, height::wanted(shown, embed));
    session.set_details(free.is_some());
    let left_out = session.limits.with_value(|limits| limits.close(Part::Share));
    let href = move || match session.lesson_screen() {
        None | Some(Screen::Step(0)) => way.clone(),
        Some(screen) => format!("{way}?step={}", screen.to_parameter()),
    };
    let foot = (!left_out).then(|| {
        view! {
            <footer class="embed-foot">
                <span>{title.clone()}</span>
                <span class="grow"></span>
                <a href=href target="_blank" rel="noopener">"Open in Faultline"</a>
            </footer>
        }
    });
    let player = match free {
        Some(protocol) => free_play(session, protocol, address),
        None => player(session, &address, slug, title),
    };
    view! {
        <div class="app plain embed" node_ref=embed on:wheel:capture=pass_on>
            {player}
            {foot}
            <LiveRegion/>
        </div>
    }
}

/// A lesson with its text, or the runs of one of its steps without.
fn player(session: Session, address: &Address, slug: String, title: String) -> View {
    let step = address.step;
    let lesson = match address.view {
        // The picture alone is asked for by name; without that there is the whole lesson.
        None => view! { <div class="pane pane-lesson"><LessonPane slug step/></div> },
        Some(_) => view! { <h1 class="sr">{title}</h1><LessonStage slug step/> },
    };
    let (view, controls) = (address.view, address.controls);
    let drawn = move || view.is_none() && session.staging.with(|staging| staging.diagram);
    view! {
        <main class="player" data-view=word(view) class:drawn=drawn>
            {lesson}
            {panes(view, controls, true)}
            <Show when=drawn><div class="pane pane-diagram">{lazy("The diagram", show_diagram)}</div></Show>
        </main>
    }
}

/// Free play, once its protocol has been fetched.
fn free_play(session: Session, protocol: String, address: Address) -> View {
    let (view, controls) = (Some(address.view.unwrap_or_default()), address.controls);
    let fetch = move || -> PaneFuture {
        let protocol = protocol.clone();
        Box::pin(async move {
            session.fetch(&protocol).await.map_err(|Trouble(why)| why)?;
            let info = catalogue::describe(&protocol).map_err(|error| error.to_string())?;
            let pane: LazyPane = Rc::new(move || {
                sandbox::start(session, &info);
                view! {
                    <main class="player" data-view=word(view)>
                        <h1 class="sr">{info.name}</h1>
                        {panes(view, controls, false)}
                    </main>
                }
            });
            Ok(pane)
        })
    };
    lazy_from("The protocol", fetch)
}

/// What the style sheet knows the arrangement by.
fn word(view: Option<EmbedView>) -> &'static str {
    match view {
        None => "lesson",
        Some(EmbedView::Stage) => "stage",
        Some(EmbedView::Spacetime) => "spacetime",
        Some(EmbedView::Both) => "both",
    }
}

/// The picture, the diagram or both, with what moves them.
fn panes(shown: Option<EmbedView>, controls: Controls, story: bool) -> impl IntoView {
    let transport = move || match controls {
        Controls::Full if story => Some(view! { <StoryTransport/> }),
        Controls::Full | Controls::Play => {
            Some(view! { <div class="pane-transport"><Transport controls/></div> })
        }
        Controls::None => None,
    };
    let alone = shown == Some(EmbedView::Spacetime);
    let diagram = matches!(shown, Some(EmbedView::Spacetime | EmbedView::Both));
    view! {
        {(!alone).then(|| view! { <div class="pane pane-stage"><StageOrHistory bar=false/>{transport()}</div> })}
        {diagram.then(|| view! {
            <div class="pane pane-diagram">{lazy("The diagram", show_diagram)}{alone.then(transport)}</div>
        })}
    }
}
