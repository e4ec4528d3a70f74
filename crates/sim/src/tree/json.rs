//! JSON serialization of trees, for `window.faultline.detail` and `--json`.

use serde::ser::{Serialize, SerializeMap, SerializeSeq, Serializer};

use faultline_model::Cast;

use super::Tree;

/// A wrapper that serializes a tree as idiomatic JSON: nodes as names, times as microseconds, records and
/// maps as objects, unit variants as strings, and other variants as `{"Name": value}`.
#[derive(Clone, Copy, Debug)]
pub struct TreeJson<'a>(pub &'a Tree, pub &'a Cast);

impl Serialize for TreeJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let TreeJson(tree, cast) = *self;
        match tree {
            Tree::Null => serializer.serialize_unit(),
            Tree::Bool(flag) => serializer.serialize_bool(*flag),
            Tree::Int(number) => serializer.serialize_i64(*number),
            Tree::Node(node) => serializer.serialize_str(cast.name(*node)),
            Tree::Time(micros) => serializer.serialize_u64(*micros),
            Tree::Offset(micros) => serializer.serialize_i64(*micros),
            Tree::Text(text) => serializer.serialize_str(text),
            Tree::List(items) => serialize_items(items, cast, serializer),
            Tree::Map(entries) => {
                let mut map = serializer.serialize_map(Some(entries.len()))?;
                for (key, value) in entries {
                    map.serialize_entry(&key.text(cast), &TreeJson(value, cast))?;
                }
                map.end()
            }
            Tree::Record(_, fields) => {
                let mut map = serializer.serialize_map(Some(fields.len()))?;
                for (label, value) in fields {
                    map.serialize_entry(label, &TreeJson(value, cast))?;
                }
                map.end()
            }
            Tree::Variant(name, payload) if payload.is_empty() => serializer.serialize_str(name),
            Tree::Variant(name, payload) => {
                let mut map = serializer.serialize_map(Some(1))?;
                match payload.as_slice() {
                    [value] => map.serialize_entry(name, &TreeJson(value, cast))?,
                    values => map.serialize_entry(name, &SliceJson(values, cast))?,
                }
                map.end()
            }
        }
    }
}

struct SliceJson<'a>(&'a [Tree], &'a Cast);

impl Serialize for SliceJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serialize_items(self.0, self.1, serializer)
    }
}

fn serialize_items<S: Serializer>(items: &[Tree], cast: &Cast, serializer: S) -> Result<S::Ok, S::Error> {
    let mut list = serializer.serialize_seq(Some(items.len()))?;
    for item in items {
        list.serialize_element(&TreeJson(item, cast))?;
    }
    list.end()
}
