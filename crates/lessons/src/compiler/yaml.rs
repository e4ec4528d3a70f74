//! Parses the YAML embedded in a lesson file and maps its locations back to the file.

use std::ops::Range;

use serde::de::DeserializeOwned;
use serde_saphyr::{Error, Location, from_str_with_options};

use super::error::{CompileResult, Diagnostic};
use super::form::SpannedText;

/// Parses `text[range]` as YAML.
pub(super) fn parse<T: DeserializeOwned>(text: &str, range: &Range<usize>) -> CompileResult<T> {
    let options = serde_saphyr::options! { with_snippet: false };
    from_str_with_options(&text[range.clone()], options).map_err(|error| Diagnostic {
        span: error
            .location()
            .and_then(|location| byte_range(text, range, location))
            .unwrap_or(range.clone()),
        message: format_error(&error),
    })
}

/// Returns the byte range in `text` of a string parsed from `text[range]`.
pub(super) fn span(text: &str, range: &Range<usize>, value: &SpannedText) -> Range<usize> {
    byte_range(text, range, value.0.referenced).unwrap_or(range.clone())
}

/// Converts a line and column within `text[range]` to a byte range in `text` that extends to the end of the
/// line.
fn byte_range(text: &str, range: &Range<usize>, location: Location) -> Option<Range<usize>> {
    let (line, column) = (usize::try_from(location.line()).ok()?, usize::try_from(location.column()).ok()?);
    let mut start = range.start;
    for _ in 1..line.max(1) {
        start += text[start..range.end].find('\n')? + 1;
    }
    let rest = &text[start..range.end];
    let line_text = rest.lines().next().unwrap_or("");
    let column_offset =
        line_text.char_indices().nth(column.saturating_sub(1)).map_or(line_text.len(), |(index, _)| index);
    (line > 0).then(|| start + column_offset..start + line_text.len())
}

/// Formats an error without its location, which is relative to the block rather than the file.
fn format_error(error: &Error) -> String {
    let text = error.without_snippet().to_string();
    let text = text.lines().next().unwrap_or("").trim();
    let text = match text.rfind(" at line ") {
        Some(index) => &text[..index],
        None => text,
    };
    let text = text.trim_start_matches("error: ");
    match text {
        "expected mapping start" | "simple key expected ':'" => {
            "expected a mapping, such as `nodes: 3`".to_owned()
        }
        "expected sequence start" => "expected a list, such as [a, b]".to_owned(),
        "expected string scalar" => {
            "expected a string; quote it if it contains characters such as `:` or `[`".to_owned()
        }
        _ if text.starts_with("invalid u") => "expected a whole number".to_owned(),
        _ => text.to_owned(),
    }
}
