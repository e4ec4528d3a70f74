//! The learner's work on each exercise, kept in local storage. Every access may fail.

use serde::{Deserialize, Serialize};
use web_sys::Storage;

use crate::location::query_parameter;
use crate::ui::*;

/// The storage key for the text of a teacher's exercise file.
const CUSTOM_EXERCISE_KEY: &str = "faultline.lab.custom";
/// The number of replaced drafts that are kept for each exercise.
const MAX_EARLIER_DRAFTS: usize = 8;

/// The learner's work on one exercise.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct SavedWork {
    /// The code in the editor, unless it has never been edited.
    pub draft: Option<String>,
    /// The drafts that Reset, a link or the reference solution replaced, most recent last.
    pub earlier_drafts: Vec<String>,
    /// The most recent code that passed.
    pub passed: Option<String>,
    /// The number of times that the code has been judged.
    pub tries: u32,
    /// The number of hints revealed.
    pub hints: u32,
    /// Whether the learner has opened the reference solution.
    pub saw_solution: bool,
    /// The blank page's choice of workload.
    pub workload: Option<String>,
}

impl SavedWork {
    /// Reads the work on an exercise. Returns the default if there is none or storage is unavailable.
    ///
    /// `owner` keeps apart the assignments of students who share a browser. It is `None` outside of assignments.
    pub fn load(owner: Option<&str>, slug: &str) -> SavedWork {
        let text = storage().and_then(|storage| storage.get_item(&work_key(owner, slug)).ok()?);
        text.and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
    }

    /// Stores the work on an exercise. Returns `false` if storage is blocked or full.
    pub fn save(&self, owner: Option<&str>, slug: &str) -> bool {
        let (Some(storage), Ok(text)) = (storage(), serde_json::to_string(self)) else { return false };
        storage.set_item(&work_key(owner, slug), &text).is_ok()
    }

    /// Keeps a draft that is about to be replaced, forgetting the oldest one if there are too many.
    pub fn set_aside(&mut self, draft: &str) {
        self.earlier_drafts.retain(|earlier| earlier != draft);
        self.earlier_drafts.push(draft.to_owned());
        if self.earlier_drafts.len() > MAX_EARLIER_DRAFTS {
            self.earlier_drafts.remove(0);
        }
    }
}

fn work_key(owner: Option<&str>, slug: &str) -> String {
    format!("faultline.lab.work:{slug}:{}", owner.unwrap_or_default())
}

fn storage() -> Option<Storage> {
    window().local_storage().ok().flatten()
}

/// Stores the exercise file that `lab/custom/` shows. Returns `false` if storage is blocked or full.
pub fn store_custom_exercise(text: &str) -> bool {
    storage().is_some_and(|storage| storage.set_item(CUSTOM_EXERCISE_KEY, text).is_ok())
}

/// Stores an assignment's exercise file, which `lab/custom/?file=<slug>` shows. Each has its own key, so that a student
/// can have several open. Returns `false` if storage is blocked or full.
pub fn store_assigned_exercise(slug: &str, text: &str) -> bool {
    storage().is_some_and(|storage| storage.set_item(&assigned_key(slug), text).is_ok())
}

fn assigned_key(slug: &str) -> String {
    format!("{CUSTOM_EXERCISE_KEY}:{slug}")
}

/// Returns the assignment's exercise file that the URL names, or else the file that was last opened.
pub fn custom_exercise() -> Option<String> {
    let key = query_parameter("file").map_or(CUSTOM_EXERCISE_KEY.to_owned(), |slug| assigned_key(&slug));
    storage()?.get_item(&key).ok()?
}
