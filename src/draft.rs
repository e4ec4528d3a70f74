//! Draft storage. Session storage keeps tabs from overwriting each other's drafts, and local storage gives a
//! new tab the most recent one. A draft that session storage refuses still survives a restart.

use web_sys::Storage;

use crate::ui::*;
use crate::visit;

fn storages() -> [Option<Storage>; 2] {
    [window().session_storage().ok().flatten(), window().local_storage().ok().flatten()]
}

/// Returns the saved draft, preferring this tab's. Call once for each key, at startup.
pub fn load(key: &str) -> Option<String> {
    let mut storages = storages().into_iter().flatten();
    let stored = || storages.find_map(|storage| storage.get_item(key).ok().flatten());
    visit::take::<String>(key).or_else(stored).filter(|text| !text.trim().is_empty())
}

/// Saves a draft. Returns `true` if either storage accepted it.
pub fn save(key: &str, text: &str) -> bool {
    let saved = storages().map(|storage| storage.is_some_and(|storage| storage.set_item(key, text).is_ok()));
    visit::save(key, &(!saved[0]).then_some(text));
    saved.contains(&true)
}
