//! Parses the YAML embedded in a lesson file and maps its locations back to the file.

use std::ops::Range;

use serde::de::DeserializeOwned;
use serde_saphyr::{Error, Location, from_str_with_options};

use super::error::{CompileResult, Diagnostic};
use super::form::SpannedText;
use super::locate;

/// A key that no block accepts. See [`entry_errors`].
const SENTINEL: &str = "end-of-excerpt";
/// The maximum number of entries that are checked separately. Each check takes time linear in the block's size.
const MAX_ENTRIES: usize = 64;

/// Parses `text[range]` as YAML, returning only the first error.
pub(super) fn parse<T: DeserializeOwned>(text: &str, range: &Range<usize>) -> CompileResult<T> {
    parse_excerpt(text, range, &text[range.clone()])
}

/// Parses `source`, whose lines correspond to those of `text[range]`.
pub(super) fn parse_excerpt<T: DeserializeOwned>(
    text: &str,
    range: &Range<usize>,
    source: &str,
) -> CompileResult<T> {
    from_str_with_options(source, faultline_system::file::yaml_options()).map_err(|error| Diagnostic {
        span: error
            .location()
            .and_then(|location| byte_range(text, range, location))
            .unwrap_or(range.clone()),
        message: format_error(&error),
    })
}

/// Returns `text[range]` with every line outside `kept` left blank.
pub(super) fn excerpt(text: &str, range: &Range<usize>, kept: &[Range<usize>]) -> String {
    let is_kept = |line: &Range<usize>| kept.iter().any(|kept| kept.contains(&line.start));
    locate::lines(text, range).map(|line| if is_kept(&line) { &text[line] } else { "\n" }).collect()
}

/// Splits a mapping or list in block style into its entries. Returns nothing for any other YAML.
pub(super) fn entries(text: &str, range: &Range<usize>) -> Vec<Range<usize>> {
    let content = |line: &Range<usize>| text[line.clone()].trim_start();
    let indent = |line: &Range<usize>| line.len() - content(line).len();
    let is_content = |line: &Range<usize>| !content(line).is_empty() && !content(line).starts_with('#');
    let lines: Vec<_> = locate::lines(text, range).filter(is_content).collect();
    let Some(first) = lines.first().filter(|line| !content(line).starts_with(['{', '['])) else {
        return vec![];
    };
    let is_item = |line: &Range<usize>| content(line).starts_with('-');
    let starts_entry = |line: &&Range<usize>| {
        indent(line) <= indent(first)
            && is_item(line) == is_item(first)
            && !content(line).starts_with(['}', ']'])
    };
    let starts: Vec<usize> =
        lines.iter().filter(starts_entry).map(|line| line.start).take(MAX_ENTRIES).collect();
    let ends = starts.iter().skip(1).chain([&range.end]);
    starts.iter().zip(ends).map(|(start, end)| *start..*end).collect()
}

/// Returns the errors in one of the [`entries`] of a `T`, with one for each invalid item if it holds a list.
///
/// Serde stops at the first error, so finding the others takes a parse of each entry by itself. An unknown
/// key is appended, and reaching it shows that the entry is valid even though required keys are missing.
pub(super) fn entry_errors<T: DeserializeOwned>(
    text: &str,
    range: &Range<usize>,
    entry: &Range<usize>,
) -> Vec<Diagnostic> {
    let source = &text[entry.clone()];
    let is_item = source.trim_start().starts_with('-');
    let indent = &source[..source.len() - source.trim_start().len()];
    let check = |kept: &[Range<usize>]| {
        let suffix = if is_item { String::new() } else { format!("\n{indent}{SENTINEL}: 0\n") };
        let mut error = parse_excerpt::<T>(text, range, &(excerpt(text, range, kept) + &suffix)).err()?;
        if error.message.contains(SENTINEL) {
            return None;
        }
        // An unclosed bracket or quote is only noticed after the entry has ended.
        let last = locate::trim(text, kept.last()?);
        if !(last.start..=last.end).contains(&error.span.start) || error.span == *range {
            error.span = locate::lines(text, &last).next()?;
            let count = |brackets: [char; 2]| text[last.clone()].matches(brackets).count();
            if count(['[', '{']) > count([']', '}']) {
                "a closing bracket or brace is missing".clone_into(&mut error.message);
            }
        }
        Some(error)
    };
    let Some(error) = check(std::slice::from_ref(entry)) else { return vec![] };
    let header = locate::lines(text, entry).next().unwrap_or_default();
    let mut items = entries(text, &(header.end..entry.end));
    items.retain(|item| !is_item && text[item.clone()].trim_start().starts_with('-'));
    // An error in the key itself would be repeated for every item.
    if !text[header.clone()].trim_end().ends_with(':') || header.contains(&error.span.start) {
        items.clear();
    }
    let errors: Vec<_> = items.into_iter().filter_map(|item| check(&[header.clone(), item])).collect();
    if errors.is_empty() { vec![error] } else { errors }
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
        _ if text.starts_with("mapping values are not allowed") => {
            "unexpected `:`; put text that contains a colon in quotes, or check the indentation".to_owned()
        }
        _ if text.starts_with("invalid u") => "expected a whole number".to_owned(),
        _ => text.to_owned(),
    }
}
