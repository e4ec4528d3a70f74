//! Deserializes a mapping by overwriting its defaults.
//!
//! Serde's derived code tracks each field separately and also accepts a list, which makes it several times larger. The
//! lessons on load have to download it.

use std::fmt;

use serde::Deserializer;
use serde::de::{DeserializeSeed, Error, MapAccess, Visitor};

/// A struct whose fields all have defaults.
pub(super) trait Fields: Default {
    /// The names of the fields, as Rust identifiers.
    const NAMES: &[&str];

    /// Replaces the named field with the map's next value.
    fn read<'de, A: MapAccess<'de>>(&mut self, name: &str, map: &mut A) -> Result<(), A::Error>;
}

/// Deserializes a mapping with keys in kebab case. Both parsers reject repeated keys before they get here.
pub(super) fn deserialize<'de, T: Fields, D: Deserializer<'de>>(input: D) -> Result<T, D::Error> {
    input.deserialize_map(Overwrite(T::default()))
}

struct Overwrite<T>(T);

impl<'de, T: Fields> Visitor<'de> for Overwrite<T> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("settings, as in `{ to: db }`")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<T, A::Error> {
        while let Some(name) = map.next_key_seed(FieldName(T::NAMES))? {
            self.0.read(name, &mut map)?;
        }
        Ok(self.0)
    }
}

/// Reads a key, and finds it among these identifiers.
struct FieldName(&'static [&'static str]);

impl<'de> DeserializeSeed<'de> for FieldName {
    type Value = &'static str;

    fn deserialize<D: Deserializer<'de>>(self, input: D) -> Result<&'static str, D::Error> {
        input.deserialize_identifier(self)
    }
}

impl Visitor<'_> for FieldName {
    type Value = &'static str;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the name of a setting")
    }

    fn visit_str<E: Error>(self, key: &str) -> Result<&'static str, E> {
        self.0.iter().copied().find(|name| kebab_case(name).eq(key.chars())).ok_or_else(|| {
            let keys: Vec<String> = self.0.iter().map(|name| kebab_case(name).collect()).collect();
            E::custom(format_args!("unknown field `{key}`, expected one of `{}`", keys.join("`, `")))
        })
    }
}

fn kebab_case(identifier: &str) -> impl Iterator<Item = char> {
    identifier.trim_start_matches("r#").chars().map(|c| if c == '_' { '-' } else { c })
}
