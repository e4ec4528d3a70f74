//! Command results and output helpers.

use std::io::Write;

use miette::{IntoDiagnostic, Result};
use serde::Serialize;

/// The result of a command's check. Invalid input is reported as an error instead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Exit status 0.
    Pass,
    /// Exit status 1.
    Fail,
}

impl Outcome {
    /// Returns `Pass` if `passed` is true, and `Fail` otherwise.
    pub fn from_passed(passed: bool) -> Outcome {
        if passed { Outcome::Pass } else { Outcome::Fail }
    }
}

/// Prints a value as one JSON document.
pub fn print_json(value: &impl Serialize) -> Result<()> {
    print(&format!("{}\n", serde_json::to_string_pretty(value).into_diagnostic()?));
    Ok(())
}

/// Writes to standard output, ignoring errors such as the broken pipe in `faultline run … | head`.
pub fn print(text: &str) {
    let _ = std::io::stdout().lock().write_all(text.as_bytes());
}
