//! Errors from reading a history.

use std::fmt;

use faultline_i18n::tr;

/// An error that prevents a history from being checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HistoryError {
    /// The 1-based line number, if the error concerns a particular line.
    pub line: Option<u32>,
    pub kind: HistoryErrorKind,
}

impl HistoryError {
    pub(crate) fn invalid(line: impl Into<Option<u32>>, message: impl Into<String>) -> HistoryError {
        HistoryError { line: line.into(), kind: HistoryErrorKind::Invalid(message.into()) }
    }

    pub(crate) fn too_long(line: impl Into<Option<u32>>) -> HistoryError {
        let max = super::MAX_OPERATIONS;
        HistoryError::invalid(line, tr!("the history has more than {max} operations; record a shorter run"))
    }
}

impl From<HistoryErrorKind> for HistoryError {
    fn from(kind: HistoryErrorKind) -> HistoryError {
        HistoryError { line: None, kind }
    }
}

impl fmt::Display for HistoryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => f.write_str(&tr!("line {line}: {error}", error = self.kind)),
            None => self.kind.fmt(f),
        }
    }
}

impl std::error::Error for HistoryError {}

/// The cause of a [`HistoryError`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HistoryErrorKind {
    /// The history is malformed. The message explains how.
    Invalid(String),
    /// The history is well formed, but no checker applies to it. The message describes its contents.
    UnknownWorkload(String),
    /// A simulated client wrote a value that is indistinguishable from a status such as `timeout`.
    Reserved(String),
    /// The history has no client operations.
    Empty,
}

impl fmt::Display for HistoryErrorKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            HistoryErrorKind::Invalid(message) => message.clone(),
            HistoryErrorKind::UnknownWorkload(reason) => {
                tr!("unknown workload, so there is no verdict: {reason}")
            }
            HistoryErrorKind::Reserved(value) => {
                tr!("`{value}` is reserved for missing values and failed requests; write a different value")
            }
            HistoryErrorKind::Empty => tr!(
                "found no client operations; expected entries such as `{example}`",
                example = super::entry::EXAMPLE
            ),
        })
    }
}

/// Truncates a text for use in a message.
pub(crate) fn shorten(text: &str) -> String {
    const MAX_CHARS: usize = 60;
    let mut short: String =
        text.chars().take(MAX_CHARS).map(|c| if c.is_control() { ' ' } else { c }).collect();
    if text.chars().nth(MAX_CHARS).is_some() {
        short.push('…');
    }
    short
}
