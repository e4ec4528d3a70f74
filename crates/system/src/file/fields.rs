//! Deserializes a mapping by overwriting its defaults.
//!
//! Serde's derived code tracks each field separately and also accepts a list, which makes it several times larger. The
//! lessons on load have to download it.

use std::fmt;

use serde::de::{DeserializeSeed, Error, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};

/// A struct whose fields all have defaults.
pub(super) trait Fields: Default {
    /// The names of the fields, as Rust identifiers.
    const NAMES: &[&str];

    /// Returns the field with this index in [`Fields::NAMES`].
    fn field<'de, A: MapAccess<'de>>(&mut self, index: usize) -> &mut dyn Field<'de, A>;
}

/// A field with its type erased, so that all fields of a type share their code.
pub(super) trait Field<'de, A: MapAccess<'de>> {
    /// Replaces the field with the map's next value.
    fn read(&mut self, map: &mut A) -> Result<(), A::Error>;
}

impl<'de, A: MapAccess<'de>, T: Deserialize<'de>> Field<'de, A> for T {
    fn read(&mut self, map: &mut A) -> Result<(), A::Error> {
        map.next_value().map(|value| *self = value)
    }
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
        while let Some(index) = map.next_key_seed(FieldName(T::NAMES))? {
            self.0.field::<A>(index).read(&mut map)?;
        }
        Ok(self.0)
    }
}

/// Reads a key, and finds its index among these identifiers.
struct FieldName(&'static [&'static str]);

impl<'de> DeserializeSeed<'de> for FieldName {
    type Value = usize;

    fn deserialize<D: Deserializer<'de>>(self, input: D) -> Result<usize, D::Error> {
        input.deserialize_identifier(self)
    }
}

impl Visitor<'_> for FieldName {
    type Value = usize;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the name of a setting")
    }

    fn visit_str<E: Error>(self, key: &str) -> Result<usize, E> {
        self.0.iter().position(|name| kebab_case(name).eq(key.chars())).ok_or_else(|| {
            let keys: Vec<String> = self.0.iter().map(|name| kebab_case(name).collect()).collect();
            E::custom(format_args!("unknown field `{key}`, expected one of `{}`", keys.join("`, `")))
        })
    }
}

fn kebab_case(identifier: &str) -> impl Iterator<Item = char> {
    identifier.trim_start_matches("r#").chars().map(|c| if c == '_' { '-' } else { c })
}
