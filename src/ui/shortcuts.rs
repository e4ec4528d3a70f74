//! The preference that turns off single-character shortcuts, which speech input can trigger by accident (WCAG 2.1.4).

use std::cell::Cell;

use web_sys::KeyboardEvent;

use super::local_storage;

const STORAGE_KEY: &str = "faultline-shortcuts";

thread_local! {
    /// The choice made on this page, if storage couldn't save it.
    static UNSAVED: Cell<Option<bool>> = const { Cell::new(None) };
}

/// Returns `true` unless the user has turned off single-character shortcuts.
pub fn are_enabled() -> bool {
    let saved = local_storage().and_then(|storage| storage.get_item(STORAGE_KEY).ok().flatten());
    UNSAVED.get().unwrap_or(saved.as_deref() != Some("off"))
}

/// Turns single-character shortcuts on or off for the whole site.
pub fn set_enabled(is_enabled: bool) {
    let value = if is_enabled { "on" } else { "off" };
    let is_saved = local_storage().is_some_and(|storage| storage.set_item(STORAGE_KEY, value).is_ok());
    UNSAVED.set((!is_saved).then_some(is_enabled));
}

/// Returns `true` if the key is a letter, digit or symbol, and such shortcuts are turned off.
pub fn is_turned_off(event: &KeyboardEvent) -> bool {
    matches!(event.key().as_bytes(), [b'!'..=b'~']) && !are_enabled()
}
