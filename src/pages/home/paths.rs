//! The choice between the whole course and the short paths through it.

use faultline_course::{LearningPath, LessonEntry, all_lessons, learning_paths};

use super::search::Search;
use crate::platform::progress::ProgressStore;
use crate::ui::*;

/// Renders a button for each path. During a search, only those whose title matches are shown.
pub fn render(search: Search, store: ProgressStore) -> View {
    let course = LearningPath {
        id: "",
        title: msg!("The whole course"),
        description: msg!("Every lesson in order, from a lost message to a global database."),
        lessons: all_lessons().collect(),
    };
    let paths = [course].into_iter().chain(learning_paths().iter().cloned());
    let buttons = paths.map(|path| render_button(path, search, store)).collect_view();
    view! { <div class="paths" role="group" aria-label=tr!("Choose a path")>{buttons}</div> }
}

fn render_button(path: LearningPath, search: Search, store: ProgressStore) -> View {
    let LearningPath { id, title, description, lessons } = path;
    let is_chosen = move || store.with(|progress| progress.chosen_path().map_or("", |path| path.id) == id);
    let choose = move |_| {
        store.update(|progress| id.clone_into(&mut progress.path));
        if untrack(|| search.is_active()) {
            search.set(String::new());
        }
    };
    view! {
        <button
            type="button" class="link-card path-card" aria-pressed=move || is_chosen().to_string() on:click=choose
            hidden=move || !search.query.with(|query| query.is_found_in(&[title]))
        >
            <b>{translate(title)}</b>" "
            <span class="path-description">{translate(description)}</span>" "
            <span class="path-size">{describe_size(&lessons)}</span>
        </button>
    }
}

/// Returns a text such as "9 lessons · 55 min".
fn describe_size(lessons: &[&LessonEntry]) -> String {
    /// The duration in minutes from which it's rounded to hours.
    const LONG_PATH: u32 = 120;
    let (count, minutes) =
        (lessons.len(), lessons.iter().map(|lesson| u32::from(lesson.minutes)).sum::<u32>());
    if minutes < LONG_PATH {
        tr!("{count} lessons · {minutes} min")
    } else {
        tr!("{count} lessons · {hours} hours", hours = (minutes + 30) / 60)
    }
}
