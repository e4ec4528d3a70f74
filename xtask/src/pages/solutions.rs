//! Searches the lessons' open tasks in advance, so that a browser only has to look up hints and dead ends.

use std::num::NonZero;
use std::sync::Mutex;
use std::thread;

use faultline_lessons::Lesson;
use faultline_lessons::task::solve;

use super::{Page, assets};

/// Adds a file of solutions to each puzzle, and to each lesson that has an open task.
pub fn add(mut pages: Vec<Page>) -> Vec<Page> {
    let has_tasks = |page: &&mut Page| ["lesson/", "puzzles/"].iter().any(|it| page.path.starts_with(it));
    let lessons = Mutex::new(pages.iter_mut().filter(has_tasks));
    let next = || lessons.lock().expect("no thread panics while it holds the lock").next();
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, NonZero::get) {
            scope.spawn(|| std::iter::from_fn(next).for_each(add_to_page));
        }
    });
    pages
}

fn add_to_page(page: &mut Page) {
    let Some(bytes) = page.lesson().map(|lesson| solve(&lesson)).filter(|bytes| !bytes.is_empty()) else {
        return;
    };
    let name = format!("solutions-{}.bin", assets::hash(&bytes));
    // Translations don't affect a run, so they share the file.
    for (_, json) in page.files.iter_mut().filter(|(name, _)| name.starts_with("lesson.")) {
        let lesson = serde_json::from_slice(json).expect("the file was written from a lesson");
        *json = serde_json::to_vec(&Lesson { solutions: name.clone(), ..lesson })
            .expect("a lesson has only string keys");
    }
    page.files.push((name, bytes));
}
