//! A node's state as an outline, in which a value that is too long for one line opens into its parts.

use faultline_i18n::trn;
use faultline_model::Cast;

use super::diff::{Previous, diff_lists};
use super::render::{field, row, visit_fields};
use super::{Row, TextRun, Tree};

/// The length in bytes up to which a value stays on one line.
const MAX_INLINE_LEN: usize = 32;
/// Collections with more parts than this keep their compact notation.
const MAX_PARTS: usize = 200;
/// Groups start open up to this depth, unless they're collections of more than [`MAX_OPEN_PARTS`].
const MAX_OPEN_DEPTH: usize = 2;
const MAX_OPEN_PARTS: usize = 3;

/// A line of the outline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutlineRow {
    /// The labels from the root to this row, which identify it from one state to the next.
    pub path: String,
    /// The number of groups that contain the row.
    pub depth: usize,
    /// Whether the group's parts follow, or `None` if the row isn't a group.
    pub is_open: Option<bool>,
    /// The label and the value. A group's value is the name of its type, or its size.
    pub row: Row,
}

/// Renders the same fields as [`rows`](super::rows), with each open group followed by its parts. `toggled` lists the
/// paths of the groups that the user has switched from their initial state.
pub fn outline(before: Option<&Tree>, after: &Tree, cast: &Cast, toggled: &[String]) -> Vec<OutlineRow> {
    let mut outline = Outline { cast, toggled, rows: vec![] };
    visit_fields(before, after, &mut |label, previous, value| outline.add("", 0, label, previous, value));
    outline.rows
}

struct Outline<'a> {
    cast: &'a Cast,
    toggled: &'a [String],
    rows: Vec<OutlineRow>,
}

/// A value's label, previous state and content.
type Part<'t> = (String, Previous<'t>, &'t Tree);

impl Outline<'_> {
    fn add(&mut self, parent: &str, depth: usize, label: &str, previous: Previous<'_>, value: &Tree) {
        let (path, mut row) = (format!("{parent}/{label}"), row(label, previous, value, self.cast));
        let parts = if is_readable(&row, value) { vec![] } else { parts(previous, value, self.cast) };
        if !(1..=MAX_PARTS).contains(&parts.len()) {
            return self.rows.push(OutlineRow { path, depth, is_open: None, row });
        }
        let (text, is_small) = match value {
            Tree::Record(name, _) | Tree::Variant(name, _) => ((*name).to_owned(), true),
            _ => (trn!("{n} item", "{n} items", parts.len()), parts.len() <= MAX_OPEN_PARTS),
        };
        let is_open = (is_small && depth <= MAX_OPEN_DEPTH) != self.toggled.contains(&path);
        row.runs = vec![TextRun { text, highlighted: row.changed && !is_open }];
        self.rows.push(OutlineRow { path: path.clone(), depth, is_open: Some(is_open), row });
        for (label, previous, value) in parts.into_iter().filter(|_| is_open) {
            self.add(&path, depth + 1, &label, previous, value);
        }
    }
}

/// Returns `true` if the row is short, or a flat list such as a log in the notation of the Raft paper.
fn is_readable(row: &Row, value: &Tree) -> bool {
    let text: String = row.runs.iter().map(|run| run.text.as_str()).collect();
    text.len() <= MAX_INLINE_LEN || matches!(value, Tree::List(_)) && !text.contains(['(', '\n'])
}

fn parts<'t>(previous: Previous<'t>, value: &'t Tree, cast: &Cast) -> Vec<Part<'t>> {
    let old = match previous {
        Previous::Changed(old) => Some(old),
        _ => None,
    };
    let numbered = |items: &'t [Tree], states: Vec<Previous<'t>>| -> Vec<Part<'t>> {
        items
            .iter()
            .zip(states)
            .enumerate()
            .map(|(i, (item, state))| (format!("#{}", i + 1), state, item))
            .collect()
    };
    match (value, old) {
        (Tree::Record(_, fields), _) => {
            let state = |label, value| old.map_or(previous, |old| Previous::new(field(old, label), value));
            fields.iter().map(|(label, value)| ((*label).to_owned(), state(*label, value), value)).collect()
        }
        (Tree::Map(entries), _) => {
            let state = |key: &Tree, value: &Tree| match old {
                Some(Tree::Map(old)) => {
                    Previous::new(old.iter().find(|it| it.0 == *key).map(|it| &it.1), value)
                }
                _ => previous.coarsen(),
            };
            entries.iter().map(|(key, value)| (key.text(cast), state(key, value), value)).collect()
        }
        (Tree::List(items), Some(Tree::List(old))) => numbered(items, diff_lists(old, items)),
        (Tree::List(items), _) => numbered(items, vec![previous.coarsen(); items.len()]),
        (Tree::Variant(name, payload), _) => {
            let states = match old {
                Some(Tree::Variant(other, old)) if other == name => diff_lists(old, payload),
                _ => vec![previous.coarsen(); payload.len()],
            };
            match payload.as_slice() {
                // The variant's name already says what its only value is.
                [inner] => parts(states[0], inner, cast),
                _ => numbered(payload, states),
            }
        }
        _ => vec![],
    }
}
