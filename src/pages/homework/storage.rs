//! Students' work in local storage. It's kept per ID, because students may share a browser, and not per
//! assignment, so that a corrected link loses nothing.

use faultline_homework::{Answer, Assignment, Item, StudentId, Submission};
use web_sys::Storage;

use crate::lab::{SavedWork, store_assigned_exercise};
use crate::ui::*;

/// The key of the ID that was entered last.
const STUDENT_KEY: &str = "faultline.homework.student";

fn storage() -> Option<Storage> {
    window().local_storage().ok().flatten()
}

fn answer_key(student: &StudentId, item: &Item) -> String {
    format!("faultline.homework:{student}:{item}")
}

fn link_key(id: &str) -> String {
    format!("faultline.homework.link:{id}")
}

fn file_key(item: &Item) -> String {
    format!("faultline.homework.file:{item}")
}

/// Returns the slug under which the code lab keeps the work on an item, or `None` for a puzzle.
fn lab_slug(item: &Item) -> Option<String> {
    match item {
        Item::Exercise(slug) => Some(slug.clone()),
        Item::OwnExercise(slug) => Some(format!("custom/{slug}")),
        Item::Puzzle(_) | Item::OwnPuzzle(_) => None,
    }
}

/// Stores an assignment's link and files for the pages whose URLs have no room for them: the code lab and the review of
/// a run. Returns `false` if storage is blocked or full.
pub fn remember(assignment: &Assignment) -> bool {
    let Some(storage) = storage() else { return false };
    let store = |(item, text): (&Item, &String)| match item.is_exercise() {
        true => store_assigned_exercise(item.slug(), text),
        false => storage.set_item(&file_key(item), text).is_ok(),
    };
    assignment.options().files.iter().all(store)
        && storage.set_item(&link_key(&assignment.id()), &assignment.to_link()).is_ok()
}

/// Returns the link to the remembered assignment that has this ID.
pub fn saved_link(id: &str) -> Option<String> {
    storage()?.get_item(&link_key(id)).ok()?
}

/// Returns the source of a teacher's own puzzle, from the last remembered assignment that has it.
pub fn own_puzzle(item: &Item) -> Option<String> {
    storage()?.get_item(&file_key(item)).ok()?
}

/// Returns the ID that was entered last in this browser.
pub fn current_student() -> Option<StudentId> {
    storage()?.get_item(STUDENT_KEY).ok()??.parse().ok()
}

/// Remembers or forgets the current ID. Returns `false` if storage is blocked or full.
pub fn set_current_student(student: Option<&StudentId>) -> bool {
    storage()
        .is_some_and(|storage| storage.set_item(STUDENT_KEY, student.map_or("", StudentId::as_str)).is_ok())
}

/// Returns the answer to hand in. For an exercise, that's the last code that passed, or else the draft.
pub fn answer(student: &StudentId, item: &Item) -> Option<Answer> {
    match lab_slug(item) {
        None => serde_json::from_str(&storage()?.get_item(&answer_key(student, item)).ok()??).ok(),
        Some(slug) => {
            let work = SavedWork::load(Some(student.as_str()), &slug);
            work.passed.or(work.draft).map(|code| Answer::from_code(student, code))
        }
    }
}

/// Stores an answer. Code becomes the exercise's draft, and the lab keeps the previous draft. Returns `false` if
/// storage is blocked or full.
pub fn save_answer(student: &StudentId, item: &Item, answer: &Answer) -> bool {
    match lab_slug(item) {
        None => {
            let (Some(storage), Ok(json)) = (storage(), serde_json::to_string(answer)) else { return false };
            storage.set_item(&answer_key(student, item), &json).is_ok()
        }
        Some(slug) => {
            let mut work = SavedWork::load(Some(student.as_str()), &slug);
            if let Some(draft) = work.draft.replace(answer.code.clone()).filter(|draft| *draft != answer.code)
            {
                work.set_aside(&draft);
            }
            work.save(Some(student.as_str()), &slug)
        }
    }
}

/// Collects a student's work on the items that they drew. Any other work stays in storage.
pub fn submission(student: &StudentId, assignment: &Assignment) -> Submission {
    let items = assignment.items_for(student);
    let answers = items.into_iter().filter_map(|item| Some((item.clone(), answer(student, item)?)));
    Submission { student: student.clone(), assignment: assignment.clone(), answers: answers.collect() }
}

/// Adds the work in a file to this browser's, and switches to its ID. Puzzles that were solved here keep their
/// moves. Returns `false` if storage is blocked or full.
pub fn restore(Submission { student, answers, .. }: &Submission) -> bool {
    let is_kept = |item: &Item| !item.is_exercise() && answer(student, item).is_some();
    answers.iter().all(|(item, answer)| is_kept(item) || save_answer(student, item, answer))
        && set_current_student(Some(student))
}
