//! Deserializes a parsed value.
//!
//! `serde_json` can do this too, but its error messages would add two float printers to a lesson's download.

use std::fmt;

use serde::de::value::{MapDeserializer, SeqDeserializer};
use serde::de::{
    self, DeserializeOwned, Deserializer, Error as _, Expected, IntoDeserializer, Unexpected, Visitor,
};
use serde_json::Value;

/// Converts a value to a `T`, which gets its numbers as text.
pub(crate) fn deserialize<T: DeserializeOwned>(value: &Value) -> Result<T, String> {
    T::deserialize(Input(value)).map_err(|error| error.0.into())
}

#[derive(Debug)]
struct Error(Box<str>);

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Error {}

impl de::Error for Error {
    fn custom<T: fmt::Display>(message: T) -> Error {
        Error(message.to_string().into())
    }

    fn invalid_type(_: Unexpected<'_>, expected: &dyn Expected) -> Error {
        Error::custom(format_args!("expected {expected}"))
    }

    fn invalid_value(found: Unexpected<'_>, expected: &dyn Expected) -> Error {
        Error::invalid_type(found, expected)
    }
}

struct Input<'a>(&'a Value);

impl Input<'_> {
    fn mismatch(&self, expected: &dyn Expected) -> Error {
        let found: String = super::print(self.0).chars().take(20).collect();
        Error::custom(format_args!("expected {expected} at `{found}`"))
    }
}

impl IntoDeserializer<'_, Error> for Input<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

impl<'de> Deserializer<'de> for Input<'_> {
    type Error = Error;

    /// Supports only scalars, so that their visitors have no code for collections.
    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Bool(flag) => visitor.visit_bool(*flag),
            Value::String(text) => visitor.visit_str(text),
            Value::Number(_) => visitor.visit_str(&super::print(self.0)),
            _ => Err(self.mismatch(&visitor)),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.0.is_null() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let Value::Array(items) = self.0 else { return Err(self.mismatch(&visitor)) };
        visitor.visit_seq(SeqDeserializer::new(items.iter().map(Input)))
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, len: usize, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Array(items) if items.len() == len => self.deserialize_seq(visitor),
            _ => Err(self.mismatch(&visitor)),
        }
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let Value::Object(entries) = self.0 else { return Err(self.mismatch(&visitor)) };
        visitor.visit_map(MapDeserializer::new(entries.iter().map(entry)))
    }

    fn deserialize_struct<V: Visitor<'de>>(self, _: &str, _: &[&str], visitor: V) -> Result<V::Value, Error> {
        self.deserialize_map(visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(self, _: &str, _: &[&str], visitor: V) -> Result<V::Value, Error> {
        let Value::String(name) = self.0 else { return Err(self.mismatch(&"a word")) };
        visitor.visit_enum(name.as_str().into_deserializer())
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf
        unit unit_struct newtype_struct tuple_struct identifier ignored_any
    }
}

/// Wraps an entry of a mapping. A closure would have a different type, and so its own code, for each visitor.
fn entry<'a>((key, value): (&'a String, &'a Value)) -> (&'a str, Input<'a>) {
    (key, Input(value))
}
