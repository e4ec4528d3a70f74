//! Errors reported by the lesson compiler.

use std::fmt;
use std::ops::Range;

use serde::{Deserialize, Serialize};

/// An error in a lesson file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CompileError {
    /// The file name that was passed to the compiler.
    pub file: String,
    /// The 1-based line number.
    pub line: usize,
    /// The 1-based column, in characters.
    pub column: usize,
    /// The byte range that the error refers to.
    pub span: Range<usize>,
    /// A description of the problem, usually with a suggested fix.
    pub message: String,
}

impl fmt::Display for CompileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}: {}", self.file, self.line, self.column, self.message)
    }
}

impl std::error::Error for CompileError {}

/// An error message with a byte range, not yet tied to a file.
#[derive(Clone, Debug)]
pub(super) struct Diagnostic {
    pub span: Range<usize>,
    pub message: String,
}

pub(super) type CompileResult<T> = Result<T, Diagnostic>;

impl Diagnostic {
    pub fn err<T>(span: Range<usize>, message: impl Into<String>) -> CompileResult<T> {
        Err(Diagnostic { span, message: message.into() })
    }

    /// Attaches the file name and computes the line and column.
    pub fn into_error(self, file: &str, text: &str) -> CompileError {
        let start = floor_char_boundary(text, self.span.start);
        let end = floor_char_boundary(text, self.span.end.max(start));
        let before = &text[..start];
        let line_start = before.rfind('\n').map_or(0, |index| index + 1);
        CompileError {
            file: file.to_owned(),
            line: before.matches('\n').count() + 1,
            column: before[line_start..].chars().count() + 1,
            span: start..end,
            message: self.message,
        }
    }
}

/// Returns the nearest character boundary at or before `index`.
fn floor_char_boundary(text: &str, index: usize) -> usize {
    let mut index = index.min(text.len());
    while !text.is_char_boundary(index) {
        index -= 1;
    }
    index
}
