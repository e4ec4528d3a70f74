//! The page of a lesson or a puzzle: the player, with the lesson pane on the left.

use std::rc::Rc;

use faultline_catalog as catalog;
use faultline_course::find_lesson;

use crate::api;
use crate::lesson::LessonPane;
use crate::platform::page_url::PageUrl;
use crate::session::{use_current_lesson, use_run};
use crate::shell::{self, Heading, Player};
use crate::ui::*;

/// Renders the page for the lesson or puzzle `slug`.
#[component]
pub fn LessonPage(url: PageUrl, slug: String) -> impl IntoView {
    shell::start_session(&url);
    let (run, current_lesson) = (use_run(), use_current_lesson());
    api::install();
    if url.view.is_some() {
        notify(Severity::Info, tr!("The view parameter applies only to embeds."));
    }
    let lesson_slug = slug.clone();
    let heading = Signal::derive(move || {
        let entry = find_lesson(&lesson_slug);
        let outline_title = entry.map(|(_, lesson)| translate(lesson.title).to_owned());
        let loaded_title = current_lesson.status().map(|lesson| lesson.title.clone());
        Heading {
            title: loaded_title.or(outline_title).unwrap_or_else(|| lesson_slug.clone()),
            embed: entry.map(|_| lesson_slug.clone()),
            sandbox: run
                .metadata()
                .map(|metadata| metadata.slug.to_owned())
                .filter(|slug| catalog::find(slug).is_ok()),
        }
    });
    let step = url.step;
    let left = Rc::new(move || view! { <LessonPane slug=slug.clone() step/> });
    view! { <Player heading left/> }
}
