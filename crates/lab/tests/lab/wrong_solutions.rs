//! Builds an exercise's wrong solutions from the edits in its `wrong-solutions.diff`.
//!
//! ```text
//! == reply-first
//! // Breaks safety in Crashes: the reply leaves before the counter is on disk.
//! +  node.reply(msg, reply)
//!    node.persist(count)
//! -  node.reply(msg, reply)
//! ```
//!
//! An entry has a name, a comment, and edits separated by blank lines. It edits `solution.js`, unless the name is
//! followed by ` from <file>`. As in a diff, each line of an edit starts with `-` to remove it, `+` to add it or a
//! space to keep it. Edits apply in order, and the removed and kept lines of each must match exactly once.
//!
//! The solution's comment lines and blank lines are dropped first, so edits never mention them.

use std::collections::BTreeMap;
use std::fs;

/// The directory of the built-in exercises, by a path that also works when the CLI's tests include this module.
const EXERCISES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../content/exercises");

/// Returns the code of each wrong solution in `folder`, such as `01-echo`, by name.
///
/// # Panics
///
/// Panics if a file is missing, an entry is malformed or an edit doesn't apply.
pub fn load(folder: &str) -> BTreeMap<String, String> {
    let read = |file: &str| {
        let text = fs::read_to_string(format!("{EXERCISES}/{folder}/{file}"));
        text.unwrap_or_else(|error| panic!("can't read {folder}/{file}: {error}")).replace("\r\n", "\n")
    };
    let text = read("wrong-solutions.diff");
    let path = format!("{folder}/wrong-solutions.diff");
    let entries = text.strip_prefix("== ").unwrap_or_else(|| panic!("{path} must start with `== <name>`"));
    let mut solutions = BTreeMap::new();
    for entry in entries.split("\n== ") {
        let (heading, body) = entry.split_once('\n').unwrap_or((entry, ""));
        let (name, base) = heading.split_once(" from ").unwrap_or((heading, "solution.js"));
        let source = apply(body, &read(base))
            .unwrap_or_else(|error| panic!("{path}: can't apply `{name}` to {base}: {error}"));
        assert!(solutions.insert(name.to_owned(), source).is_none(), "{path}: `{name}` appears twice");
    }
    solutions
}

/// Returns the comment that starts `entry`, followed by `solution` with the entry's edits.
pub fn apply(entry: &str, solution: &str) -> Result<String, String> {
    let is_comment = |line: &str| line.trim_start().starts_with("//");
    let mut code: Vec<&str> = solution.lines().filter(|line| !line.is_empty() && !is_comment(line)).collect();
    let lines: Vec<&str> = entry.lines().collect();
    let (comment, edits) = lines.split_at(lines.iter().take_while(|line| line.starts_with("//")).count());
    for edit in edits.split(|line| line.is_empty()).filter(|edit| !edit.is_empty()) {
        if let Some(line) = edit.iter().find(|line| !line.starts_with(['-', '+', ' '])) {
            return Err(format!("expected `-`, `+` or a space at the start of `{line}`"));
        }
        let without = |sign: char| edit.iter().filter(move |line| !line.starts_with(sign));
        let old: Vec<&str> = without('+').map(|line| &line[1..]).collect();
        let starts: Vec<usize> = (0..=code.len()).filter(|&start| code[start..].starts_with(&old)).collect();
        let [start] = starts[..] else {
            return Err(format!("expected 1 match, found {}, for:\n{}", starts.len(), edit.join("\n")));
        };
        code.splice(start..start + old.len(), without('-').map(|line| &line[1..]));
    }
    Ok([comment, &code].concat().join("\n") + "\n")
}
