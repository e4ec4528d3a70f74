//! The way back into the course: the main button, the learner's progress and the questions to review.

use faultline_course::LearningPath;
use faultline_player::{Progress, Review};

use super::card::lesson_url;
use crate::lesson::{ReviewHost, review_card};
use crate::platform::progress::{ProgressStore, today};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// Renders all three. A first visit has only the button.
pub fn render(store: ProgressStore) -> View {
    view! {
        <div class="hero-actions">
            {move || store.with(render_main_button)}
            <a class="hero-puzzles" href="puzzles/">{move || store.with(puzzles_label)}</a>
            {move || store.with(render_progress)}
        </div>
        {render_reviews(store)}
    }
}

fn render_main_button(progress: &Progress) -> Option<View> {
    let next = progress.lesson_to_resume();
    if next.is_none() && progress.chosen_path().is_some_and(LearningPath::ends_with_design_problems) {
        let label = tr!("Continue: {title}", title = tr!("Design problems"));
        return Some(view! { <a class="hero-start" href=LearningPath::FIRST_PROBLEM_URL>{label}</a> });
    }
    let lesson = next.or_else(|| progress.syllabus().first().copied())?;
    let title = translate(lesson.title);
    let label = match next {
        None => tr!("Review: {title}"),
        Some(_) if !progress.lessons.is_empty() => tr!("Continue: {title}"),
        Some(_) if progress.chosen_path().is_some() => tr!("Start: {title}"),
        Some(_) => tr!("Start the first lesson").to_owned(),
    };
    Some(view! { <a class="hero-start" href=lesson_url(lesson)>{label}</a> })
}

fn puzzles_label(progress: &Progress) -> String {
    match progress.lessons.values().map(|it| u32::from(it.stars)).sum() {
        0 => tr!("Try a puzzle").to_owned(),
        stars => trn!("Puzzles: {n} star", "Puzzles: {n} stars", stars),
    }
}

/// Renders a bar with a segment for each lesson of the chosen path.
fn render_progress(progress: &Progress) -> Option<View> {
    if progress.lessons.is_empty() {
        return None;
    }
    let done: Vec<bool> =
        progress.syllabus().iter().map(|lesson| progress.has_completed(lesson.slug)).collect();
    let (completed, total) = (done.iter().filter(|done| **done).count(), done.len());
    let segments = done.into_iter().map(|done| view! { <i class:done=done></i> }).collect_view();
    Some(view! {
        <p class="hero-progress">
            <span>
                {progress.chosen_path().map(|path| format!("{}: ", translate(path.title)))}
                {tr!("{completed} of {total} done")}
            </span>
            <a href="#progress">{tr!("Export or import")}</a>
            <span class="hero-progress-bar" aria-hidden="true">{segments}</span>
        </p>
    })
}

/// Renders the questions that are due today, one after the other, until the learner postpones one.
fn render_reviews(store: ProgressStore) -> View {
    let day = today();
    // A card stays after its answer is recorded, so the next is only looked up when it closes or progress is
    // imported or cleared.
    let lesson_count = Memo::new(move |_| store.with(|progress| progress.lessons.len()));
    let (is_offered, announcement) = (RwSignal::new(true), RwSignal::new(""));
    let announce = Callback::new(move |text: &'static str| announcement.set(text));
    let on_close = Callback::new(move |is_answered: bool| {
        is_offered.set(is_answered);
        announcement.set("");
        request_animation_frame(|| _ = focus_on(".again .btn") || focus_on(".hero-start"));
    });
    let card = move || {
        lesson_count.track();
        let due = untrack(|| {
            store.with(|progress| progress.daily_reviews(day).into_iter().cloned().collect::<Vec<_>>())
        });
        let heading = trn!("{n} question to review", "{n} questions to review", due.len());
        let host = ReviewHost { occasion: Review::daily_occasion(day), heading, announce, on_close };
        is_offered.get().then_some(due)?.into_iter().next().map(|review| review_card(store, review, host))
    };
    view! {
        {card}
        <div class="sr" aria-live="polite">{move || announcement.get()}</div>
    }
}
