//! Text rendering of trees, in the notation used by the papers.
//!
//! | value | text |
//! |---|---|
//! | null, boolean, number, node, time | `none`, `true`, `3`, `S2`, `150ms` |
//! | a list of nodes | `{S2, S3}` |
//! | any other list | `[1 2 3]`, with commas if an element contains a space |
//! | a list of records of the same type | `[1:x=1 2:y=4]`, with fields joined by colons |
//! | a list or map of large records, in the inspector | `S1 last 7s, mean 1s`, one record per line |
//! | a map | `S1 3 · S3 3`, in braces if nested |
//! | a nested record | `Lease(holder S1, until 3s)` |
//! | a variant | `Attack`, `Held(S1, 3)` |

use faultline_model::{Cast, Offset, Time};

use super::diff::{Previous, diff_lists};
use super::{Row, TextRun, Tree};

/// Maps with more entries than this are truncated to their first entries and any changed entries.
const MAX_MAP_ENTRIES: usize = 100;
/// Records with more fields than this are unreadable without field names.
const MAX_UNLABELED_FIELDS: usize = 3;
/// The number of leading entries shown for a truncated map.
const TRUNCATED_MAP_ENTRIES: usize = 10;

impl Tree {
    /// Renders the value as text, truncating very large maps.
    pub fn text(&self, cast: &Cast) -> String {
        let mut renderer = Renderer { cast, expanded: false, runs: vec![] };
        renderer.value(self, Previous::Unchanged, Context::Top);
        renderer.runs.into_iter().map(|run| run.text).collect()
    }
}

/// Renders one row per field of a node's state, highlighting differences from `before`, if given.
///
/// If the state is a newtype variant wrapping a record, the record's fields are shown. They are preceded
/// by a `role` row with the variant's name if it differs from the record's name.
pub fn rows(before: Option<&Tree>, after: &Tree, cast: &Cast) -> Vec<Row> {
    let mut rows = vec![];
    visit_fields(before, after, &mut |label, previous, value| rows.push(row(label, previous, value, cast)));
    rows
}

/// Renders a value as a single row.
pub(super) fn row(label: &str, previous: Previous<'_>, value: &Tree, cast: &Cast) -> Row {
    let mut renderer = Renderer { cast, expanded: true, runs: vec![] };
    renderer.value(value, previous, Context::Top);
    Row { label: label.to_owned(), runs: renderer.runs, changed: previous.differs() }
}

/// Calls `visit` with the label, the previous state and the value of each of the [`rows`].
pub(super) fn visit_fields(
    before: Option<&Tree>,
    after: &Tree,
    visit: &mut dyn FnMut(&str, Previous<'_>, &Tree),
) {
    let (role, record) = unwrap_role(after);
    let old = before.map(unwrap_role);
    if let Some(name) = role {
        let differs = old.is_some_and(|(old, _)| old != role);
        visit(
            "role",
            if differs { Previous::Added } else { Previous::Unchanged },
            &Tree::Text(name.to_owned()),
        );
    }
    let Tree::Record(_, fields) = record else {
        let previous = old.map_or(Previous::Unchanged, |(_, old)| Previous::new(Some(old), record));
        return visit("state", previous, record);
    };
    for (label, value) in fields {
        let previous = old.map_or(Previous::Unchanged, |(_, old)| Previous::new(field(old, label), value));
        visit(label, previous, value);
    }
}

/// Unwraps a record from a newtype variant. Also returns the variant's name if it differs from the record's.
fn unwrap_role(tree: &Tree) -> (Option<&'static str>, &Tree) {
    if let Tree::Variant(name, payload) = tree
        && let [record @ Tree::Record(inner, _)] = payload.as_slice()
    {
        return ((!name.eq_ignore_ascii_case(inner)).then_some(*name), record);
    }
    (None, tree)
}

pub(super) fn field<'t>(tree: &'t Tree, label: &str) -> Option<&'t Tree> {
    let Tree::Record(_, fields) = tree else {
        return None;
    };
    fields.iter().find(|(name, _)| *name == label).map(|(_, value)| value)
}

/// The context in which a value is rendered.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Context {
    /// At the top level.
    Top,
    /// Nested in another value.
    Nested,
    /// In a collection of records of the same type, where the type name is redundant.
    Homogeneous,
}

struct Renderer<'a> {
    cast: &'a Cast,
    /// Whether to use multiple lines and field names. Scripts compare against the compact form.
    expanded: bool,
    runs: Vec<TextRun>,
}

impl Renderer<'_> {
    fn push_text(&mut self, text: &str, highlighted: bool) {
        match self.runs.last_mut() {
            _ if text.is_empty() => {}
            Some(last) if last.highlighted == highlighted => last.text.push_str(text),
            _ => self.runs.push(TextRun { text: text.to_owned(), highlighted }),
        }
    }

    /// Writes punctuation or a label, which is highlighted only if the whole enclosing value is new.
    fn push_markup(&mut self, text: &str, previous: Previous<'_>) {
        self.push_text(text, matches!(previous, Previous::Added));
    }

    fn value(&mut self, after: &Tree, previous: Previous<'_>, context: Context) {
        match after {
            Tree::Null => self.push_text("none", previous.differs()),
            Tree::Bool(flag) => self.push_text(if *flag { "true" } else { "false" }, previous.differs()),
            Tree::Int(number) => self.push_text(&number.to_string(), previous.differs()),
            Tree::Node(node) => self.push_text(self.cast.name(*node), previous.differs()),
            Tree::Time(micros) => self.push_text(&Time(*micros).to_string(), previous.differs()),
            Tree::Offset(micros) => self.push_text(&Offset(*micros).to_string(), previous.differs()),
            Tree::Text(text) => self.push_text(text, previous.differs()),
            Tree::List(items) => self.list(items, previous),
            Tree::Map(entries) => self.map(entries, previous, context),
            Tree::Record(name, fields) => self.record(name, fields, previous, context),
            Tree::Variant(name, payload) => self.variant(name, payload, previous),
        }
    }

    fn list(&mut self, items: &[Tree], previous: Previous<'_>) {
        let (previous, item_states) = match previous {
            Previous::Changed(Tree::List(before)) => (Previous::Unchanged, diff_lists(before, items)),
            other => (other.coarsen(), vec![other.coarsen(); items.len()]),
        };
        let all_nodes = !items.is_empty() && items.iter().all(|item| matches!(item, Tree::Node(_)));
        let context = if is_homogeneous(items.iter()) { Context::Homogeneous } else { Context::Nested };
        let parts: Vec<Vec<TextRun>> = items
            .iter()
            .zip(item_states)
            .map(|(item, previous)| self.render_child(item, previous, context))
            .collect();
        let has_spaces = parts.iter().flatten().any(|run| run.text.contains(' '));
        self.push_markup(if all_nodes { "{" } else { "[" }, previous);
        let separator = match items {
            [first, ..] if context == Context::Homogeneous && self.shows_field_names(first) => ",\n",
            _ if all_nodes || has_spaces => ", ",
            _ => " ",
        };
        self.join(parts, separator, previous);
        self.push_markup(if all_nodes { "}" } else { "]" }, previous);
    }

    fn map(&mut self, entries: &[(Tree, Tree)], previous: Previous<'_>, context: Context) {
        let old = match previous {
            Previous::Changed(Tree::Map(before)) => Some(before),
            _ => None,
        };
        let outer = if old.is_some() { Previous::Unchanged } else { previous.coarsen() };
        let braces = context != Context::Top || entries.is_empty();
        let context = if is_homogeneous(entries.iter().map(|(_, value)| value)) {
            Context::Homogeneous
        } else {
            Context::Nested
        };
        let truncate = entries.len() > MAX_MAP_ENTRIES;
        let (mut omitted, mut search_from) = (0, 0);
        let parts = entries.iter().enumerate().filter_map(|(index, (key, value))| {
            let previous = old.map_or(outer, |old| {
                // Both maps are sorted the same way, so resume the search after the previous match.
                let has_key = |(other, _): &(Tree, Tree)| other == key;
                let found = old[search_from..].iter().position(has_key).map(|offset| search_from + offset);
                search_from = found.map_or(search_from, |i| i + 1);
                Previous::new(found.map(|i| &old[i].1), value)
            });
            if truncate && index >= TRUNCATED_MAP_ENTRIES && !(old.is_some() && previous.differs()) {
                omitted += 1;
                return None;
            }
            // A changed scalar highlights its whole entry. A compound value highlights only its changes.
            let key_previous = if value.is_scalar() || matches!(previous, Previous::Added) {
                previous.coarsen()
            } else {
                Previous::Unchanged
            };
            let mut part = self.child();
            part.value(key, key_previous, Context::Nested);
            part.push_markup(" ", key_previous);
            part.value(value, previous, context);
            Some(part.runs)
        });
        let mut parts: Vec<Vec<TextRun>> = parts.collect();
        if omitted > 0 {
            parts.push(vec![TextRun { text: format!("{omitted} more"), highlighted: false }]);
        }
        self.push_markup(if braces { "{" } else { "" }, outer);
        let multiline = context == Context::Homogeneous
            && entries.first().is_some_and(|(_, value)| self.shows_field_names(value));
        self.join(parts, if multiline { "\n" } else { " · " }, outer);
        self.push_markup(if braces { "}" } else { "" }, outer);
    }

    fn record(
        &mut self,
        name: &str,
        fields: &[(&'static str, Tree)],
        previous: Previous<'_>,
        context: Context,
    ) {
        let old = match previous {
            Previous::Changed(Tree::Record(other, before)) if *other == name => Some(before),
            _ => None,
        };
        let outer = if old.is_some() { Previous::Unchanged } else { previous.coarsen() };
        let homogeneous = context == Context::Homogeneous;
        let compact = homogeneous && !(self.expanded && fields.len() > MAX_UNLABELED_FIELDS);
        let parts = fields.iter().map(|(label, value)| {
            let previous = old.map_or(outer, |old| {
                Previous::new(old.iter().find(|(other, _)| other == label).map(|(_, value)| value), value)
            });
            let mut part = self.child();
            if !compact {
                part.push_markup(label, previous);
                part.push_markup(" ", previous);
            }
            part.value(value, previous, Context::Nested);
            part.runs
        });
        let parts = parts.collect();
        if compact {
            return self.join(parts, ":", outer);
        }
        if homogeneous {
            return self.join(parts, ", ", outer);
        }
        self.push_markup(name, outer);
        self.push_markup(if fields.is_empty() { "" } else { "(" }, outer);
        self.join(parts, ", ", outer);
        self.push_markup(if fields.is_empty() { "" } else { ")" }, outer);
    }

    fn variant(&mut self, name: &str, payload: &[Tree], previous: Previous<'_>) {
        let (outer, item_states): (Previous<'_>, Vec<Previous<'_>>) = match previous {
            Previous::Changed(Tree::Variant(other, before))
                if *other == name && before.len() == payload.len() =>
            {
                let item_states =
                    before.iter().zip(payload).map(|(before, after)| Previous::new(Some(before), after));
                (Previous::Unchanged, item_states.collect())
            }
            other => (other.coarsen(), vec![other.coarsen(); payload.len()]),
        };
        self.push_markup(name, outer);
        if payload.is_empty() {
            return;
        }
        let parts = payload
            .iter()
            .zip(item_states)
            .map(|(item, previous)| self.render_child(item, previous, Context::Nested))
            .collect();
        self.push_markup("(", outer);
        self.join(parts, ", ", outer);
        self.push_markup(")", outer);
    }

    fn render_child(&self, value: &Tree, previous: Previous<'_>, context: Context) -> Vec<TextRun> {
        let mut part = self.child();
        part.value(value, previous, context);
        part.runs
    }

    /// Returns an empty renderer with the same settings, for a child that is joined later.
    fn child(&self) -> Self {
        Renderer { runs: vec![], ..*self }
    }

    /// Returns `true` if a record in a homogeneous collection is rendered with its field names.
    fn shows_field_names(&self, record: &Tree) -> bool {
        self.expanded && matches!(record, Tree::Record(_, fields) if fields.len() > MAX_UNLABELED_FIELDS)
    }

    fn join(&mut self, parts: Vec<Vec<TextRun>>, separator: &str, previous: Previous<'_>) {
        for (i, part) in parts.into_iter().enumerate() {
            if i > 0 {
                self.push_markup(separator, previous);
            }
            for run in part {
                self.push_text(&run.text, run.highlighted);
            }
        }
    }
}

/// Returns `true` if all items are records of the same type.
fn is_homogeneous<'t>(mut items: impl Iterator<Item = &'t Tree>) -> bool {
    let Some(Tree::Record(first, _)) = items.next() else {
        return false;
    };
    items.all(|item| matches!(item, Tree::Record(name, _) if name == first))
}
