//! Switches the interface text to another language.

use std::sync::OnceLock;

use faultline_course::content;
use miette::{IntoDiagnostic, Result};

/// Runs `f` with the interface text in `language`, which then stays installed.
///
/// A process can install only one catalog. For any further language, the interface text is in English.
pub fn with_interface<R>(language: &str, f: impl FnOnce() -> R) -> Result<R> {
    static INSTALLED: OnceLock<String> = OnceLock::new();
    if INSTALLED.get().is_none() {
        content::interface_catalog(language).into_diagnostic()?.install();
    }
    let is_installed = INSTALLED.get_or_init(|| language.to_owned()) == language;
    Ok(if is_installed { f() } else { faultline_i18n::untranslated(f) })
}
