//! Value types shared by the forms.

use std::fmt;

#[cfg(feature = "site")]
use schemars::JsonSchema;
use serde::Deserialize;
use serde::de::{MapAccess, Visitor};
use serde_saphyr::Spanned;

use crate::lesson::Setting;

/// A string with its location in the file.
#[derive(Clone, Debug, Deserialize)]
#[serde(transparent)]
pub(in crate::compiler) struct SpannedText(pub Spanned<String>);

#[cfg(feature = "site")]
impl JsonSchema for SpannedText {
    fn inline_schema() -> bool {
        true
    }
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Text".into()
    }
    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        String::json_schema(generator)
    }
}

/// A YAML mapping of strings, such as knobs and their values, in source order.
#[derive(Clone, Debug, Default, PartialEq)]
pub(in crate::compiler) struct OrderedMap(pub Vec<Setting>);

impl<'de> Deserialize<'de> for OrderedMap {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<OrderedMap, D::Error> {
        struct MapVisitor;
        impl<'de> Visitor<'de> for MapVisitor {
            type Value = OrderedMap;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a mapping such as {election-max: 150ms}")
            }
            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<OrderedMap, A::Error> {
                let mut entries = vec![];
                while let Some((knob, value)) = map.next_entry::<String, String>()? {
                    entries.push(Setting { knob, value });
                }
                Ok(OrderedMap(entries))
            }
        }
        deserializer.deserialize_map(MapVisitor)
    }
}

#[cfg(feature = "site")]
impl JsonSchema for OrderedMap {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Knobs".into()
    }
    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "type": "object",
            "description": "A mapping of names to values, such as {election-max: 150ms}",
            "additionalProperties": { "type": ["string", "number", "boolean"] }
        })
    }
}
