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

/// Writes [`harmless`] text to standard output, ignoring errors such as the broken pipe in `faultline run … | head`.
pub fn print(text: &str) {
    let _ = std::io::stdout().lock().write_all(harmless(text).as_bytes());
}

/// Replaces the control characters other than tabs and line ends. Output quotes files, which mustn't be able to send
/// commands to a terminal.
pub fn harmless(text: &str) -> String {
    let is_command = |c: char| c.is_control() && !matches!(c, '\t' | '\n');
    text.split("\r\n").map(|line| line.replace(is_command, "\u{fffd}")).collect::<Vec<_>>().join("\r\n")
}
