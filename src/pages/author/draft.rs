//! What is being written, as the browser keeps it: for this tab, and the last of all tabs for the next one. So two
//! tabs do not write over each other.

use web_sys::Storage;

use crate::ui::*;

const KEY: &str = "faultline.author";

fn storages() -> [Option<Storage>; 2] {
    [window().session_storage().ok().flatten(), window().local_storage().ok().flatten()]
}

/// What was written last.
pub fn kept() -> Option<String> {
    let mut storages = storages().into_iter().flatten();
    storages.find_map(|storage| storage.get_item(KEY).ok().flatten()).filter(|text| !text.trim().is_empty())
}

/// Keeps a text; whether this tab will find it again.
pub fn keep(text: &str) -> bool {
    let kept = storages().map(|storage| storage.is_some_and(|storage| storage.set_item(KEY, text).is_ok()));
    kept.contains(&true)
}
