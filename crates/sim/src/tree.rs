//! Reflection: converts any serializable state to a uniform tree and diffs it.
//!
//! This module is protocol-agnostic and never parses `Debug` output. [`Tree::from_value`] builds a tree
//! through serde, [`rows`] and [`outline()`] render it for the inspector, [`Tree::get`] looks up paths for scripts and
//! predicates, and [`TreeJson`] serializes it for JavaScript.

mod diff;
mod json;
mod outline;
mod path;
mod render;
mod serialize;

use faultline_model::NodeId;

pub use json::TreeJson;
pub use outline::{OutlineRow, outline};
pub use path::PathError;
pub use render::rows;

/// A dynamically typed value, used by the inspector, scripts and `window.faultline.detail`.
#[derive(Clone, Debug, PartialEq)]
pub enum Tree {
    /// `None` or `()`.
    Null,
    /// A boolean.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A node ID.
    Node(NodeId),
    /// A point in time or a duration, in microseconds.
    Time(u64),
    /// A signed difference between two clock readings, in microseconds.
    Offset(i64),
    /// A string.
    Text(String),
    /// A sequence or a set.
    List(Vec<Tree>),
    /// A map, in key order.
    Map(Vec<(Tree, Tree)>),
    /// A struct or struct variant, with its name and fields.
    Record(&'static str, Vec<(&'static str, Tree)>),
    /// A unit, newtype or tuple variant, with its name and payload.
    Variant(&'static str, Vec<Tree>),
}

impl Tree {
    /// Returns `true` if the value has no children.
    pub fn is_scalar(&self) -> bool {
        match self {
            Tree::List(_) | Tree::Map(_) | Tree::Record(..) => false,
            Tree::Variant(_, payload) => payload.is_empty(),
            Tree::Null | Tree::Bool(_) | Tree::Int(_) | Tree::Node(_) => true,
            Tree::Time(_) | Tree::Offset(_) | Tree::Text(_) => true,
        }
    }
}

impl Tree {
    /// Estimates the size in bytes of a compact binary encoding like postcard's. Integers are varints,
    /// strings and collections are length-prefixed, and names are omitted.
    pub fn encoded_len(&self) -> u32 {
        let varint_len = |value: u64| (64 - value.leading_zeros()).div_ceil(7).max(1);
        let total_len =
            |parts: &[Tree]| parts.iter().fold(0, |sum: u32, part| sum.saturating_add(part.encoded_len()));
        match self {
            Tree::Null | Tree::Bool(_) => 1,
            Tree::Int(value) | Tree::Offset(value) => varint_len((value << 1 ^ value >> 63) as u64),
            Tree::Node(node) => varint_len(node.0.into()),
            Tree::Time(micros) => varint_len(*micros),
            Tree::Text(text) => varint_len(text.len() as u64).saturating_add(text.len() as u32),
            Tree::List(parts) => varint_len(parts.len() as u64).saturating_add(total_len(parts)),
            Tree::Map(pairs) => pairs.iter().fold(varint_len(pairs.len() as u64), |sum, (key, value)| {
                sum.saturating_add(key.encoded_len()).saturating_add(value.encoded_len())
            }),
            Tree::Record(_, fields) => {
                fields.iter().fold(1, |sum, (_, part)| sum.saturating_add(part.encoded_len()))
            }
            Tree::Variant(_, payload) => total_len(payload).saturating_add(1),
        }
    }
}

/// A run of rendered text with uniform highlighting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextRun {
    /// The text.
    pub text: String,
    /// Whether the text was added or changed since the previous state.
    pub highlighted: bool,
}

/// A row of the inspector's table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The field name, as spelled in the paper.
    pub label: String,
    /// The rendered value.
    pub runs: Vec<TextRun>,
    /// Whether the value differs from the previous state. A removal sets this flag but leaves no text to
    /// highlight.
    pub changed: bool,
}

#[cfg(test)]
mod tests;
