//! The glossary: one-line definitions of technical terms.
//!
//! A term is defined in the front matter of the lesson that introduces it. Lessons link to a definition with
//! `[majority](word:majority)`.

use std::sync::OnceLock;

use serde::{Deserialize, Serialize};

/// A term and its definition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub term: String,
    /// The definition, at most [`Entry::MAX_WORDS`] words.
    pub definition: String,
    /// The slug of the lesson that introduces the term.
    pub lesson: String,
}

static ENTRIES: OnceLock<Vec<Entry>> = OnceLock::new();

impl Entry {
    pub const MAX_WORDS: usize = 25;

    /// Returns `true` if `text` contains the term or its plural as a whole word, ignoring case.
    pub fn occurs_in(&self, text: &str) -> bool {
        contains_term(text, &self.term)
    }
}

/// Implements [`Entry::occurs_in`] for any term, including a translated one.
pub fn contains_term(text: &str, term: &str) -> bool {
    let (text, term) = (text.to_lowercase(), term.to_lowercase());
    let is_letter = |c: Option<char>| c.is_some_and(char::is_alphanumeric);
    text.match_indices(&term).any(|(index, _)| {
        let (before, after) = (&text[..index], &text[index + term.len()..]);
        let after = after.strip_prefix("es").filter(|rest| !is_letter(rest.chars().next())).unwrap_or(after);
        let after = after.strip_prefix('s').unwrap_or(after);
        !is_letter(before.chars().next_back()) && !is_letter(after.chars().next())
    })
}

/// Returns all entries in course order. In WebAssembly, this is empty until [`init`] is called.
pub fn entries() -> &'static [Entry] {
    #[cfg(not(target_family = "wasm"))]
    init(crate::content::glossary);
    ENTRIES.get().map_or(&[], Vec::as_slice)
}

/// Initializes the glossary from [`crate::content::glossary`]. Later calls have no effect.
pub fn init(entries: impl FnOnce() -> Vec<Entry>) {
    ENTRIES.get_or_init(entries);
}

/// Looks up a term among a lesson's `own` and then in the course, ignoring case. Spaces may be written as hyphens, as
/// they are in link targets.
pub(crate) fn find<'a>(name: &str, own: &'a [Entry]) -> Option<&'a Entry> {
    let target = name.replace(' ', "-");
    own.iter().chain(entries()).find(|entry| entry.term.replace(' ', "-").eq_ignore_ascii_case(&target))
}

/// Returns the entry that a glossary link's tooltip was made from.
pub fn find_by_tooltip(tooltip: &str) -> Option<&'static Entry> {
    entries().iter().find(|entry| {
        let prefix = tooltip.strip_suffix(&entry.definition);
        prefix.is_some_and(|prefix| prefix.is_empty() || prefix.strip_suffix(": ") == Some(&entry.term))
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::find_lesson;

    #[test]
    fn entries_are_short_unique_and_in_course_order() {
        let mut seen = BTreeSet::new();
        for Entry { term, definition, lesson } in entries() {
            let count = definition.split_whitespace().count();
            assert!((3..=Entry::MAX_WORDS).contains(&count), "{term}: {count} words");
            assert!(find_lesson(lesson).is_some(), "{term}: unknown lesson {lesson}");
            assert!(seen.insert(term), "duplicate term {term}");
        }
        assert!(entries().is_sorted_by_key(|entry| find_lesson(&entry.lesson).unwrap().1.number));
    }

    #[test]
    fn matches_whole_words_and_plurals() {
        for text in ["A higher term wins.", "Terms only grow", "the term"] {
            assert!(contains_term(text, "term"), "{text}");
        }
        for text in ["He determined it.", "a terminal", "terminus"] {
            assert!(!contains_term(text, "term"), "{text}");
        }
    }
}
