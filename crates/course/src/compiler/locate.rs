//! Finds values in a lesson's source, for errors that are detected after their location has been lost.

use std::ops::Range;

/// Returns the first occurrence of `name` within `range` that isn't part of a longer name.
pub(super) fn word(text: &str, range: &Range<usize>, name: &str) -> Option<Range<usize>> {
    let source = &text[range.clone()];
    let is_name_char = |c: char| c.is_alphanumeric() || matches!(c, '-' | '_' | '.');
    let index = source.match_indices(name).map(|(index, _)| index).find(|&index| {
        !source[..index].ends_with(is_name_char) && !source[index + name.len()..].starts_with(is_name_char)
    })?;
    Some(range.start + index..range.start + index + name.len())
}

/// Returns the first use of `name` as a YAML key within `range`, at any depth.
pub(super) fn key(text: &str, range: &Range<usize>, name: &str) -> Option<Range<usize>> {
    let mut rest = range.clone();
    loop {
        let found = word(text, &rest, name).filter(|found| !found.is_empty())?;
        if text[found.end..].starts_with(':') {
            return Some(found);
        }
        rest.start = found.end;
    }
}

/// Returns the source of a script's 1-based `line`, given a `range` that contains the script. Several scripts
/// often share a line, so this picks the occurrence whose surroundings match best.
pub(super) fn script_line(
    text: &str,
    range: &Range<usize>,
    script: &str,
    line: usize,
) -> Option<Range<usize>> {
    /// The number of lines on either side that are compared.
    const CONTEXT: usize = 12;
    let (source, script): (Vec<_>, Vec<_>) =
        (lines(text, range).collect(), script.lines().map(str::trim).collect());
    let index = line.checked_sub(1).filter(|index| *index < script.len())?;
    let source_line = |position: usize| source.get(position).map_or("", |line| text[line.clone()].trim());
    let score = |position: usize| {
        let nearby = index.saturating_sub(CONTEXT)..script.len().min(index + CONTEXT);
        let aligned = |other: usize| (position + other).checked_sub(index).map_or("", source_line);
        let matching: usize = nearby.map(|other| similarity(aligned(other), script[other])).sum();
        let opening = position.checked_sub(index + 1).map_or("", source_line);
        let is_block_start = opening.starts_with("```") || opening.ends_with('|');
        matching + usize::from(is_block_start) + usize::from(aligned(script.len()) == "```")
    };
    let candidates =
        (0..source.len()).filter(|&position| similarity(source_line(position), script[index]) > 0);
    // The last maximum wins, so reversing prefers the first occurrence.
    Some(trim(text, &source[candidates.rev().max_by_key(|&position| score(position))?]))
}

/// Rates how well a line of source accounts for a line of a script, from 0 (not at all) to 4.
fn similarity(source: &str, command: &str) -> usize {
    let after_key = source.split_once(": ").map_or(source, |(_, value)| value);
    match after_key.split_once('$') {
        _ if source == command || after_key == command => 4,
        // A dial substitutes its values for `$`.
        Some((prefix, _)) if command.starts_with(prefix) => 1 + usize::from(!prefix.is_empty()),
        _ if !command.is_empty() && source.contains(command) && source.contains(':') => 3,
        _ => 0,
    }
}

/// Returns the range of each line within `range`, including its line break.
pub(super) fn lines(text: &str, range: &Range<usize>) -> impl Iterator<Item = Range<usize>> {
    text[range.clone()].split_inclusive('\n').scan(range.start, |start, line| {
        *start += line.len();
        Some(*start - line.len()..*start)
    })
}

/// Shrinks `range` to exclude leading and trailing whitespace.
pub(super) fn trim(text: &str, range: &Range<usize>) -> Range<usize> {
    let start = range.end - text[range.clone()].trim_start().len();
    start..start + text[range.clone()].trim().len()
}
