//! Lookup of subtrees by path, such as `log.3.term`.

use std::borrow::Cow;

use faultline_model::Cast;

use super::Tree;

/// A failed path lookup. The path may resolve later, for example after a log grows or a role changes.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PathError {
    /// A record has no field with that name.
    #[error("no field `{name}` (available: {known})")]
    Field {
        /// The requested name.
        name: String,
        /// The available fields, separated by commas.
        known: String,
    },
    /// A list has no element at that index.
    #[error("no element {index} in a list of length {length}")]
    Element {
        /// The requested 1-based index.
        index: String,
        /// The length of the list.
        length: usize,
    },
    /// A map has no such key.
    #[error("no entry `{key}` (available: {known})")]
    Entry {
        /// The requested key.
        key: String,
        /// The available keys, separated by commas.
        known: String,
    },
    /// The path descends into a scalar.
    #[error("`{value}` has no field `{name}`")]
    Scalar {
        /// The rendered scalar.
        value: String,
        /// The requested path segment.
        name: String,
    },
}

/// The maximum number of names listed in an error message.
const MAX_LISTED: usize = 12;

impl Tree {
    /// Returns the subtree at `path`, a dot-separated list of names and indices.
    ///
    /// List indices are 1-based, like log indices in the papers. `last` selects the last element of a list,
    /// and `len` returns the length of a list or map. Map entries are selected by their rendered key.
    /// Newtype variants are transparent. Names are matched case-insensitively.
    ///
    /// # Errors
    ///
    /// Returns an error describing the first segment that doesn't resolve.
    pub fn get(&self, path: &str, cast: &Cast) -> Result<Cow<'_, Tree>, PathError> {
        let mut current = self;
        for name in path.split('.') {
            if name.eq_ignore_ascii_case("len")
                && let Some(length) = current.len_unless_shadowed(name, cast)
            {
                return Ok(Cow::Owned(Tree::Int(length as i64)));
            }
            current = current.child(name, cast)?;
        }
        Ok(Cow::Borrowed(current))
    }

    /// Returns the length of a list or map, unless the map has an entry called `name`.
    fn len_unless_shadowed(&self, name: &str, cast: &Cast) -> Option<usize> {
        match self {
            Tree::List(items) => Some(items.len()),
            Tree::Map(entries) if self.child(name, cast).is_err() => Some(entries.len()),
            Tree::Variant(_, payload) if payload.len() == 1 => payload[0].len_unless_shadowed(name, cast),
            _ => None,
        }
    }

    fn child(&self, name: &str, cast: &Cast) -> Result<&Tree, PathError> {
        match self {
            Tree::Record(_, fields) => find(fields, name, |label| Cow::Borrowed(label)).ok_or_else(|| {
                let known = format_list(fields.iter().map(|(label, _)| (*label).to_owned()));
                PathError::Field { name: name.to_owned(), known }
            }),
            Tree::Map(entries) => find(entries, name, |key| Cow::Owned(key.text(cast))).ok_or_else(|| {
                let known = format_list(entries.iter().map(|(key, _)| key.text(cast)));
                PathError::Entry { key: name.to_owned(), known }
            }),
            Tree::Variant(_, payload) if payload.len() == 1 => payload[0].child(name, cast),
            Tree::List(items) | Tree::Variant(_, items) if !items.is_empty() || self.is_list() => {
                element(items, name)
                    .ok_or_else(|| PathError::Element { index: name.to_owned(), length: items.len() })
            }
            _ => Err(PathError::Scalar { value: self.text(cast), name: name.to_owned() }),
        }
    }

    fn is_list(&self) -> bool {
        matches!(self, Tree::List(_))
    }
}

fn element<'t>(items: &'t [Tree], name: &str) -> Option<&'t Tree> {
    if name.eq_ignore_ascii_case("last") {
        return items.last();
    }
    name.parse::<usize>().ok()?.checked_sub(1).and_then(|index| items.get(index))
}

/// Looks up an entry by name, preferring an exact match to a case-insensitive one.
fn find<'t, K>(
    entries: &'t [(K, Tree)],
    name: &str,
    text: impl Fn(&'t K) -> Cow<'t, str>,
) -> Option<&'t Tree> {
    let find_by = |is_match: &dyn Fn(&str) -> bool| {
        entries.iter().find(|(key, _)| is_match(&text(key))).map(|(_, value)| value)
    };
    find_by(&|key| key == name).or_else(|| find_by(&|key| key.eq_ignore_ascii_case(name)))
}

fn format_list(mut names: impl Iterator<Item = String>) -> String {
    let mut text = names.by_ref().take(MAX_LISTED).collect::<Vec<_>>().join(", ");
    match names.count() {
        0 if text.is_empty() => "none".to_owned(),
        0 => text,
        omitted => {
            text.push_str(&format!(" and {omitted} more"));
            text
        }
    }
}
