//! Teachers' exercise files, kept in local storage. Every access may fail.

use crate::platform::location::query_parameter;
use crate::ui::*;

/// The storage key for the text of a teacher's exercise file.
const CUSTOM_EXERCISE_KEY: &str = "faultline.lab.custom";

/// Stores the exercise file that `lab/custom/` shows. Returns `false` if storage is blocked or full.
pub fn store_custom_exercise(text: &str) -> bool {
    local_storage().is_some_and(|storage| storage.set_item(CUSTOM_EXERCISE_KEY, text).is_ok())
}

/// Stores an assignment's exercise file, which `lab/custom/?file=<slug>` shows. Each has its own key, so that a student
/// can have several open. Returns `false` if storage is blocked or full.
pub fn store_assigned_exercise(slug: &str, text: &str) -> bool {
    local_storage().is_some_and(|storage| storage.set_item(&assigned_key(slug), text).is_ok())
}

fn assigned_key(slug: &str) -> String {
    format!("{CUSTOM_EXERCISE_KEY}:{slug}")
}

/// Returns the assignment's exercise file that the URL names, or else the file that was last opened.
pub fn custom_exercise() -> Option<String> {
    let key = query_parameter("file").map_or(CUSTOM_EXERCISE_KEY.to_owned(), |slug| assigned_key(&slug));
    local_storage()?.get_item(&key).ok()?
}
