//! Value types shared by the forms.

use std::fmt;
use std::marker::PhantomData;

use schemars::JsonSchema;
use serde::Deserialize;
use serde::de::{MapAccess, Visitor};
use serde_saphyr::Spanned;

use crate::lesson::{LabeledValue, Setting};

/// A string with its location in the file.
#[derive(Clone, Debug, Deserialize)]
#[serde(transparent)]
pub(in crate::compiler) struct SpannedText(pub Spanned<String>);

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

/// A system file, or a part of one, in the syntax of a knob's value. It's checked when its run is set up.
#[derive(Clone, Debug)]
pub(in crate::compiler) struct SystemForm(String);

impl<'de> Deserialize<'de> for SystemForm {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<SystemForm, D::Error> {
        Ok(SystemForm(match serde_json::Value::deserialize(deserializer)? {
            serde_json::Value::String(text) => text,
            value => faultline_system::flow::print(&value),
        }))
    }
}

impl JsonSchema for SystemForm {
    fn inline_schema() -> bool {
        true
    }
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "System".into()
    }
    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        generator.subschema_for::<faultline_system::SystemFile>()
    }
}

/// Knobs and their values, in source order. Only the value of a path into a system can be a list or a mapping.
#[derive(Clone, Debug, Default)]
pub(in crate::compiler) struct KnobsForm(pub Vec<Setting>);

impl KnobsForm {
    /// Returns the settings, after the system that they change.
    pub fn after(&self, system: Option<&SystemForm>) -> Vec<Setting> {
        let system =
            system.map(|system| Setting { knob: Setting::SYSTEM.to_owned(), value: system.0.clone() });
        system.into_iter().chain(self.0.iter().cloned()).collect()
    }
}

impl<'de> Deserialize<'de> for KnobsForm {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<KnobsForm, D::Error> {
        deserializer.deserialize_map(KnobsForm::default())
    }
}

impl<'de> Visitor<'de> for KnobsForm {
    type Value = KnobsForm;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a mapping such as {election-max: 150ms}")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<KnobsForm, A::Error> {
        while let Some(knob) = map.next_key::<String>()? {
            let value = if Setting::describes_system(&knob) {
                map.next_value::<SystemForm>()?.0
            } else {
                map.next_value()?
            };
            self.0.push(Setting { knob, value });
        }
        Ok(self)
    }
}

impl JsonSchema for KnobsForm {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Knobs".into()
    }
    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "type": "object",
            "description": "A mapping of knobs to values, such as {election-max: 150ms} or {web.cores: 4}",
            "additionalProperties": { "type": ["string", "number", "boolean", "null", "array", "object"] }
        })
    }
}

/// A YAML mapping of strings, such as words and their labels, in source order.
#[derive(Clone, Debug, Default, PartialEq)]
pub(in crate::compiler) struct OrderedMap(pub Vec<(String, String)>);

impl OrderedMap {
    /// Reads each key as the label of its value.
    pub fn labeled_values(self) -> Vec<LabeledValue> {
        self.0.into_iter().map(|(label, value)| LabeledValue { label, value }).collect()
    }
}

impl<'de> Deserialize<'de> for OrderedMap {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<OrderedMap, D::Error> {
        deserializer.deserialize_map(EntriesVisitor(PhantomData)).map(OrderedMap)
    }
}

impl JsonSchema for OrderedMap {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Mapping".into()
    }
    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "type": "object",
            "description": "A mapping of names to values",
            "additionalProperties": { "type": ["string", "number", "boolean"] }
        })
    }
}

/// A YAML mapping in source order, with the location of each key.
#[derive(Debug)]
pub(in crate::compiler) struct SpannedMap<V>(pub Vec<(SpannedText, V)>);

impl<V> Default for SpannedMap<V> {
    fn default() -> SpannedMap<V> {
        SpannedMap(vec![])
    }
}

impl<'de, V: Deserialize<'de>> Deserialize<'de> for SpannedMap<V> {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<SpannedMap<V>, D::Error> {
        deserializer.deserialize_map(EntriesVisitor(PhantomData)).map(SpannedMap)
    }
}

impl<V: JsonSchema> JsonSchema for SpannedMap<V> {
    fn inline_schema() -> bool {
        true
    }
    fn schema_name() -> std::borrow::Cow<'static, str> {
        format!("{}Map", V::schema_name()).into()
    }
    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({ "type": "object", "additionalProperties": generator.subschema_for::<V>() })
    }
}

/// Collects the entries of a mapping in source order.
struct EntriesVisitor<K, V>(PhantomData<(K, V)>);

impl<'de, K: Deserialize<'de>, V: Deserialize<'de>> Visitor<'de> for EntriesVisitor<K, V> {
    type Value = Vec<(K, V)>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a mapping such as {election-max: 150ms}")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Vec<(K, V)>, A::Error> {
        std::iter::from_fn(|| map.next_entry().transpose()).collect()
    }
}
