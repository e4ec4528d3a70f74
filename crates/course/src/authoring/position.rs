//! Determines what the caret is in. The text is usually incomplete there, so this can't use the real parsers.

/// The part of a lesson file that a line belongs to.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Region<'a> {
    Prose,
    /// A fenced block with this name, or `front` for the front matter.
    Block(&'a str),
}

/// Returns the region that follows the lines `above`, and those of them that are inside it.
pub(super) fn region<'a, 'b>(above: &'b [&'a str]) -> (Region<'a>, &'b [&'a str]) {
    let (mut region, mut start) = (Region::Prose, 0);
    for (index, line) in above.iter().map(|line| line.trim_end()).enumerate() {
        region = match (region, line) {
            (Region::Prose, "---") if index == 0 => Region::Block("front"),
            (Region::Block("front"), "---") | (Region::Block(_), "```") => Region::Prose,
            (Region::Prose, _) if line.starts_with("```") => Region::Block(line[3..].trim()),
            _ => continue,
        };
        start = index + 1;
    }
    (region, &above[start..])
}

/// A position in YAML.
#[derive(Debug, PartialEq)]
pub(super) struct YamlPosition<'a> {
    /// The keys that lead to the position.
    pub path: Vec<&'a str>,
    pub slot: Slot,
    /// The part of the key or value that precedes the caret.
    pub typed: &'a str,
}

/// The kind of text that YAML allows at a position.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Slot {
    Key,
    Value,
    /// The start of a list item in block style, which can be either.
    Item,
}

/// Returns the position after `before`, the start of a line that follows the block's lines `above`.
pub(super) fn yaml_position<'a>(above: &[&'a str], before: &'a str) -> YamlPosition<'a> {
    let content = |line: &'a str| line.trim_start_matches([' ', '-']);
    let indent = |line: &'a str| line.len() - content(line).len();
    let (mut path, mut level, mut is_in_text) = (vec![], indent(before), false);
    for &line in above.iter().rev().filter(|line| !line.trim().is_empty()) {
        if let Some((key, value)) = content(line).split_once(':').filter(|_| indent(line) < level) {
            is_in_text |= value.trim_start().starts_with(['|', '>']);
            path.insert(0, key);
            level = indent(line);
        }
    }
    if is_in_text {
        return YamlPosition { path, slot: Slot::Value, typed: before.trim_start() };
    }
    let slot = if before.trim_start().starts_with('-') { Slot::Item } else { Slot::Key };
    scan_line(YamlPosition { path, slot, typed: content(before) })
}

/// Advances a position over the keys and brackets in its `typed` text.
fn scan_line(YamlPosition { mut path, mut slot, typed: line }: YamlPosition<'_>) -> YamlPosition<'_> {
    // The open brackets, each with the length of the path and the slot of its entries.
    let mut open: Vec<(usize, Slot)> = vec![];
    let (mut start, mut quote) = (0, None);
    for (index, c) in line.char_indices() {
        let token = line[start..index].trim_start();
        match (quote, c, open.last().copied()) {
            (Some(_), ..) => {
                quote = quote.filter(|quote| *quote != c);
                continue;
            }
            (None, '"' | '\'', _) if token.is_empty() => {
                quote = Some(c);
                continue;
            }
            (None, '{' | '[', _) if token.is_empty() => {
                slot = if c == '{' { Slot::Key } else { Slot::Value };
                open.push((path.len(), slot));
            }
            (None, ':', _) if slot != Slot::Value && line[index + 1..].starts_with(' ') => {
                path.push(token);
                slot = Slot::Value;
            }
            (None, ',', Some((depth, entry_slot))) => {
                path.truncate(depth);
                slot = entry_slot;
            }
            (None, '}' | ']', Some(_)) => {
                open.pop();
                slot = Slot::Value;
                // Nothing can be typed until the next comma, which also restores the path.
                path.push("");
            }
            _ => continue,
        }
        start = index + 1;
    }
    YamlPosition { path, slot, typed: line[start..].trim_start() }
}
