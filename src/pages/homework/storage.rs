//! Students' work in local storage. It's kept per ID, because students may share a browser, and not per
//! assignment, so that a corrected link loses nothing. Work with and without hints is kept apart, because anyone can
//! edit a link to turn them on.

use faultline_homework::{Answer, Assignment, Hints, Import, Item, StudentId, Submission};

use crate::platform::draft::WorkKey;
use crate::platform::lab::store_assigned_exercise;
use crate::ui::*;

/// The key of the ID that was entered last.
const STUDENT_KEY: &str = "faultline.homework.student";

/// Returns the name under which a student's work is stored. An ID has no capitals, so it can't imitate the suffix.
pub fn owner(student: &StudentId, hints: Hints) -> String {
    match hints {
        Hints::On => student.to_string(),
        Hints::Off => format!("{student}:NO-HINTS"),
    }
}

fn answer_key(owner: &str, item: &Item) -> String {
    format!("faultline.homework:{owner}:{item}")
}

fn link_key(id: &str) -> String {
    format!("faultline.homework.link:{id}")
}

fn file_key(item: &Item) -> String {
    format!("faultline.homework.file:{item}")
}

/// Returns the place where an editor keeps the work on an item, or `None` for a puzzle.
fn work_key(owner: &str, item: &Item) -> Option<WorkKey> {
    match item {
        Item::Exercise(slug) => Some(WorkKey::new(Some(owner), slug)),
        Item::OwnExercise(slug) => Some(WorkKey::new(Some(owner), &format!("custom/{slug}"))),
        Item::Design(slug) => Some(WorkKey::design(Some(owner), slug)),
        Item::Puzzle(_) | Item::OwnPuzzle(_) => None,
    }
}

/// Stores an assignment's link and files for the pages whose URLs have no room for them: the code lab and the review of
/// a run. Returns `false` if storage is blocked or full.
pub fn remember(assignment: &Assignment) -> bool {
    let Some(storage) = local_storage() else { return false };
    let store = |(item, text): (&Item, &String)| match item.is_exercise() {
        true => store_assigned_exercise(item.slug(), text),
        false => storage.set_item(&file_key(item), text).is_ok(),
    };
    assignment.options().files.iter().all(store)
        && storage.set_item(&link_key(&assignment.id()), &assignment.to_link()).is_ok()
}

/// Returns the link to the remembered assignment that has this ID.
pub fn saved_link(id: &str) -> Option<String> {
    local_storage()?.get_item(&link_key(id)).ok()?
}

/// Returns the source of a teacher's own puzzle, from the last remembered assignment that has it.
pub fn own_puzzle(item: &Item) -> Option<String> {
    local_storage()?.get_item(&file_key(item)).ok()?
}

/// Returns the ID that was entered last in this browser.
pub fn current_student() -> Option<StudentId> {
    local_storage()?.get_item(STUDENT_KEY).ok()??.parse().ok()
}

/// Remembers or forgets the current ID. Returns `false` if storage is blocked or full.
pub fn set_current_student(student: Option<&StudentId>) -> bool {
    local_storage()
        .is_some_and(|storage| storage.set_item(STUDENT_KEY, student.map_or("", StudentId::as_str)).is_ok())
}

/// Returns the answer to hand in. For an exercise or a design problem, that's the work that passed, or else the draft.
pub fn answer(student: &StudentId, item: &Item, hints: Hints) -> Option<Answer> {
    let owner = owner(student, hints);
    let from_code = |code| Answer { hints, ..Answer::from_code(student, code) };
    match work_key(&owner, item) {
        None => serde_json::from_str(&local_storage()?.get_item(&answer_key(&owner, item)).ok()??).ok(),
        Some(key) => {
            let work = key.load();
            work.passed.or(work.draft).map(from_code)
        }
    }
}

/// Stores an answer as the one to hand in under links with these `hints`. Any text that it replaces becomes an earlier
/// draft. Returns `false` if storage is blocked or full.
pub fn save_answer(student: &StudentId, item: &Item, hints: Hints, answer: &Answer) -> bool {
    let owner = owner(student, hints);
    match work_key(&owner, item) {
        None => {
            let (Some(storage), Ok(json)) = (local_storage(), serde_json::to_string(answer)) else {
                return false;
            };
            storage.set_item(&answer_key(&owner, item), &json).is_ok()
        }
        Some(key) => {
            let mut work = key.load();
            // `set_aside` might forget an older draft to make room.
            for code in [work.passed.take(), work.draft.replace(answer.code.clone())].into_iter().flatten() {
                work.earlier_drafts.retain(|earlier| *earlier != code);
                work.earlier_drafts.push(code);
            }
            key.store(&work)
        }
    }
}

/// Collects a student's work on the items that they drew. Any other work stays in storage.
///
/// If a teacher turns hints on, the work so far carries over. It never does in the other direction.
pub fn submission(student: &StudentId, assignment: &Assignment) -> Submission {
    let hints = assignment.hints();
    let carry_over = |item: &Item| {
        let unaided = answer(student, item, Hints::Off)?;
        // If this fails, the answer is still handed in, and only the lab's editor lacks it.
        save_answer(student, item, hints, &unaided);
        Some(unaided)
    };
    let find = |item: &Item| Some((item.clone(), answer(student, item, hints).or_else(|| carry_over(item))?));
    let answers = assignment.items_for(student).into_iter().filter_map(find).collect();
    Submission::new(student.clone(), assignment.clone(), answers)
}

/// Stores each answer under the hints that it was made with. Returns `false` if storage is blocked or full.
pub fn save_answers(student: &StudentId, answers: &[(Item, Answer)]) -> bool {
    answers.iter().all(|(item, answer)| save_answer(student, item, answer.hints, answer))
}

/// Adds a file's answers to the items that have no work in this browser, and switches to its ID. Returns `None` if
/// storage is blocked or full.
pub fn restore(submission: &Submission) -> Option<Import> {
    let student = &submission.student;
    let import = submission.import(|item, hints| answer(student, item, hints));
    (save_answers(student, &import.new) && set_current_student(Some(student))).then_some(import)
}
