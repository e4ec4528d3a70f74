//! The cards of lessons and search results on the home page.

use faultline_course::{IndexEntry, LearningPath, LessonEntry, Query, find_lesson, picture_file};
use faultline_model::{Body, Hue};
use faultline_scene::{Face, art};

use crate::platform::language;
use crate::platform::progress::ProgressStore;
use crate::ui::*;

/// Phosphor's `check-circle`, on a 256×256 grid.
const DONE_ICON: &str = "M128 24a104 104 0 1 0 104 104A104.11 104.11 0 0 0 128 24Zm45.66 85.66-56 56a8 8 0 0 1-11.32 \
    0l-24-24a8 8 0 0 1 11.32-11.32L112 148.69l50.34-50.35a8 8 0 0 1 11.32 11.32Z";

/// Returns the lesson's URL relative to the site root.
pub fn lesson_url(lesson: &LessonEntry) -> String {
    format!("lesson/{}/", lesson.slug)
}

/// Renders the card. During a search, it also shows the term that matched.
pub fn render(lesson: &'static LessonEntry, query: Memo<Query>, store: ProgressStore) -> View {
    let translation = language::active().filter(|language| lesson.has_translation(language));
    let is_untranslated = translation != language::active();
    let picture = lesson_url(lesson) + &picture_file(translation.unwrap_or_default());
    let chapter = find_lesson(lesson.slug).map(|(chapter, _)| chapter.number);
    view! {
        <a class="link-card lesson-tile" href=lesson_url(lesson)>
            <lazy-picture src=picture data-chapter=chapter aria-hidden="true"></lazy-picture>
            <b>{translate(lesson.title)}</b>" "
            <span class="lesson-tile-hook">{translate(lesson.hook)}</span>" "
            <span class="lesson-tile-meta">
                {move || render_progress(lesson, store)}
                {is_untranslated.then(|| view! { " "<span>{tr!("In English")}</span> })}
                {move || query.with(|query| query.matching_term(lesson)).map(|term| view! { " "<mark>{translate(term)}</mark> })}
            </span>
        </a>
    }
}

/// Renders a search result that isn't a lesson.
pub fn render_entry(entry: &'static IndexEntry) -> View {
    let language = entry.is_untranslated.then_some("en");
    view! {
        <a class="link-card result-card" href=entry.url.as_str()>
            <b lang=language>{entry.title.as_str()}</b>" "
            <span lang=language>{entry.description.as_str()}</span>
            {entry.is_untranslated.then(|| view! { " "<small>{tr!("In English")}</small> })}
        </a>
    }
}

/// Renders the card that follows the last lesson of the interview path.
pub fn render_design_problems() -> View {
    let cast = [(Body::Balancer, Hue::Violet), (Body::Server, Hue::Blue), (Body::Database, Hue::Green)];
    let drawings = cast.map(|(body, hue)| art::svg(body, Face::Fine, hue, 68)).join("<i></i>");
    view! {
        <a class="link-card lesson-tile" href=LearningPath::FIRST_PROBLEM_URL>
            <span class="lesson-tile-cast" aria-hidden="true" prop:innerHTML=drawings></span>
            <b>{tr!("Design problems")}</b>" "
            <span class="lesson-tile-hook">{tr!("Now you design it: survive a launch, a hot key and a lost zone on a few machines.")}</span>
            <span class="lesson-tile-meta"></span>
        </a>
    }
}

/// Renders the learner's progress, or the estimated duration of a lesson that hasn't been started.
fn render_progress(lesson: &LessonEntry, store: ProgressStore) -> View {
    let LessonEntry { steps, minutes, .. } = *lesson;
    let record = store.lesson(lesson.slug);
    if record.completed {
        view! {
            <span class="done"><svg class="icon" viewBox="0 0 256 256" aria-hidden="true"><path d=DONE_ICON/></svg>{tr!("Done")}</span>
        }
    } else if record.is_started() {
        // The lesson may have been shortened since the progress was saved.
        let step = record.reached.saturating_add(1).min(steps.into());
        let bars =
            (1..=u32::from(steps)).map(|bar| view! { <i class:reached=bar <= step></i> }).collect_view();
        view! {
            <span class="started">{tr!("Step {step} of {steps}")}</span>
            <span class="lesson-tile-steps" aria-hidden="true">{bars}</span>
        }
    } else {
        view! { <span>{tr!("{minutes} min")}</span> }
    }
}
