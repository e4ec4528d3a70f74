//! Infers where a learner's state keeps the replicated log.

use faultline_sim::EventKind;
use serde_json::Value as Json;

use super::call::{Call, Path, any_part, changes, contains, get};
use crate::display::Shape;

/// The fields that hold the log: one collection of entries, or parallel ones such as `terms` and `values`.
pub(super) struct Layout(Vec<Path>);

impl Layout {
    /// Returns the collections to which `call` adds a client's value, other than one that keeps the request itself.
    pub fn infer(call: &Call) -> Option<Layout> {
        let value = call.input.get("value").filter(|_| call.kind == EventKind::Invoked)?;
        let added = |path: &Path| {
            let (old, new) = (items(get(&call.before, path)), items(get(&call.after, path)));
            new.last().copied().filter(|item| new.len() > old.len() && item.get("src").is_none())
        };
        let changed = changes(&call.before, &call.after);
        // The change to an object with indexes for keys is one level down.
        let parents = changed.iter().filter_map(|path| Some(path.split_last()?.1.to_vec()));
        let mut candidates = changed.iter().cloned().chain(parents);
        let log = candidates.find(|path| added(path).is_some_and(|item| contains(&identity(item), value)))?;
        let is_column = |path: &Path| added(path).is_some_and(|item| !item.is_object() && !item.is_array());
        Some(Layout(if is_column(&log) && changed.contains(&log) {
            changed.into_iter().filter(is_column).collect()
        } else {
            vec![log]
        }))
    }

    /// Returns the first of the fields.
    pub fn path(&self) -> &[String] {
        &self.0[0]
    }

    /// Returns the entries in `state`, without any bookkeeping that changes, such as a set of acknowledgments.
    pub fn read(&self, state: &Json) -> Vec<Json> {
        let columns: Vec<Vec<&Json>> = self.0.iter().map(|path| items(get(state, path))).collect();
        let row = |index: usize| match &columns[..] {
            [entries] => identity(entries[index]),
            _ => (self.0.iter().zip(&columns))
                .filter_map(|(path, column)| Some((path.last()?.clone(), Json::clone(column.get(index)?))))
                .collect(),
        };
        (0..columns[0].len()).map(row).collect()
    }

    /// Returns `true` if `message` has `entry` in it.
    pub fn carries(&self, message: &Json, entry: &Json) -> bool {
        let is_listed =
            |item: &Json| any_part(message, &|part| part.as_array().is_some_and(|it| it.contains(item)));
        match entry.as_object() {
            Some(row) if self.0.len() > 1 => row.values().all(is_listed),
            _ => any_part(message, &|part| identity(part) == *entry),
        }
    }
}

/// Returns the items of an array, or of a map whose keys are indexes.
fn items(log: &Json) -> Vec<&Json> {
    match Shape::of(log) {
        Shape::Array(items) => items.iter().collect(),
        Shape::Entries(entries) => {
            let mut entries: Vec<(u64, &Json)> =
                entries.iter().filter_map(|(key, it)| Some((key.parse().ok()?, *it))).collect();
            faultline_model::sort_by_key(&mut entries, |(index, _)| *index);
            entries.into_iter().map(|(_, json)| json).collect()
        }
        Shape::Scalar(_) | Shape::Set(_) => vec![],
    }
}

fn identity(entry: &Json) -> Json {
    let Json::Object(fields) = entry else { return entry.clone() };
    let constant =
        fields.iter().filter(|(_, value)| value.is_number() || value.is_string() || value.is_null());
    constant.map(|(name, value)| (name.clone(), value.clone())).collect()
}
