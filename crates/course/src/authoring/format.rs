//! A description of the lesson format for completion. The site's build derives it from the JSON Schemas and the
//! authoring guide, so the editor can't disagree with either.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::Entry;

/// The names that don't depend on a particular lesson.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Format {
    /// The fenced blocks.
    pub(super) blocks: Vec<Entry>,
    /// The YAML values, by block name or by the name of their definition in the schemas.
    pub(super) shapes: BTreeMap<String, Shape>,
    /// The first words of script commands.
    pub(super) commands: Vec<Entry>,
    pub(super) protocols: Vec<Entry>,
    pub(super) lessons: Vec<Entry>,
    pub(super) experiments: Vec<Entry>,
    /// The glossary.
    pub(super) terms: Vec<Entry>,
    /// The messages of each protocol, by slug.
    pub messages: BTreeMap<String, Vec<Entry>>,
}

/// The keys and values that are valid at one place in a block. A list has the shape of its items.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Shape {
    /// The keys, each with the name of its value's shape.
    pub keys: Vec<(Entry, String)>,
    pub values: Vec<Entry>,
    /// The name of the shape of the values under any other key, or an empty string.
    pub others: String,
}

impl Format {
    /// Returns the shape at a path of keys within a block.
    pub(super) fn shape(&self, block: &str, path: &[&str]) -> Option<&Shape> {
        path.iter().try_fold(self.shapes.get(block)?, |shape, key| {
            let known = shape.keys.iter().find(|(entry, _)| entry.name == *key);
            self.shapes.get(known.map_or(&shape.others, |(_, name)| name))
        })
    }
}

mod build;
