//! The last screen of an outage: what really happened, and how the model differs from it.

use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_course::{Inline, Lesson, Source, find_lesson};

use super::player::LessonPlayer;
use super::prose::line;
use crate::ui::widgets::{LazyPane, focus_on};
use crate::ui::*;

chunk! { incidents: pub fn show(player: LessonPlayer) -> LazyPane { Rc::new(move || postmortem(&player.lesson())) } }

fn postmortem(outage: &Lesson) -> View {
    let Some(postmortem) = &outage.recap.postmortem else { return ().into_view() };
    let paragraphs =
        |texts: &[Vec<Inline>]| texts.iter().map(|text| view! { <p>{line(text)}</p> }).collect_view();
    let events = postmortem.timeline.iter().map(|(time, event)| {
        view! { <p class="recap-term"><dfn>{time.clone()}</dfn><span>": "</span>{event.clone()}</p> }
    });
    let sources = outage
        .sources
        .iter()
        .map(|source| view! { <li class="source">{source_link(source)}<p>{line(&source.claim)}</p></li> });
    request_animation_frame(|| _ = focus_on(".postmortem h1"));
    view! {
        <div class="summary postmortem">
            <div class="summary-head">
                <p class="summary-done">{tr!("Postmortem")}</p>
                <h1 class="lesson-step-title long" tabindex="-1">{outage.takeaway.clone()}</h1>
                <a id="go" class="go" href="incidents/">{tr!("All incidents")}</a>
            </div>
            <div class="recaps">
                <div class="recap"><h2>{tr!("Impact")}</h2><p>{line(&postmortem.impact)}</p><h2>{tr!("What they changed")}</h2><p>{line(&postmortem.changes)}</p></div>
                <div class="recap"><h2>{tr!("What really happened")}</h2>{events.collect_view()}</div>
                <div class="recap"><h2>{tr!("Sources")}</h2><ul class="sources" role="list">{sources.collect_view()}{lesson_links(outage)}</ul></div>
                <div class="recap"><h2>{tr!("How the model differs")}</h2>{paragraphs(&postmortem.differences)}</div>
            </div>
        </div>
    }
}

/// Renders a citation, as a link if its `section` is a URL.
pub fn source_link(Source { citation, section, .. }: &Source) -> View {
    match section.starts_with("https://") {
        true => view! { <a href=section.clone() target="_blank" rel="noopener">{citation.clone()}</a> },
        false => format!("{citation}, {section}").into_view(),
    }
}

/// Renders a list item for each lesson that teaches the incident's ideas.
pub fn lesson_links(incident: &Lesson) -> View {
    let lessons = incident.prerequisites.iter().filter_map(|slug| find_lesson(slug));
    let links = lessons.map(|(_, lesson)| {
        view! { <li>{tr!("Lesson:")}" "<a href=format!("lesson/{}/", lesson.slug)>{translate(lesson.title)}</a></li> }
    });
    links.collect_view()
}
