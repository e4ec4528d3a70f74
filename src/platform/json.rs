//! A minimal deserializer for JSON that Faultline generated itself: lessons, progress and layouts.
//!
//! Structs are read as sequences of fields and errors carry no message, which keeps serde's derived
//! field-name matching and error formatting out of the main bundle. As a result, any field that may be
//! missing needs `#[serde(default)]`, even an `Option`. For handwritten JSON, use `serde_wasm_bindgen`,
//! which reports useful errors.

use std::fmt;

use js_sys::{Array, Object, Reflect};
use serde::de::{self, DeserializeOwned, DeserializeSeed, IntoDeserializer, Visitor};
use wasm_bindgen::{JsCast, JsValue};

/// Deserializes `value`. Returns `None` if it is not a valid `T`.
pub fn from_value<T: DeserializeOwned>(value: &JsValue) -> Option<T> {
    T::deserialize(Json(value.clone())).ok()
}

#[derive(Debug)]
struct InvalidJson;

type JsonResult<T> = Result<T, InvalidJson>;

impl fmt::Display for InvalidJson {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("invalid JSON")
    }
}

impl std::error::Error for InvalidJson {}

impl de::Error for InvalidJson {
    fn custom<T>(_: T) -> InvalidJson {
        InvalidJson
    }
}

struct Json(JsValue);

impl Json {
    fn integer(self) -> JsonResult<i64> {
        let is_safe_integer =
            |number: &f64| number.fract() == 0.0 && number.abs() <= js_sys::Number::MAX_SAFE_INTEGER;
        self.0.as_f64().filter(is_safe_integer).map(|number| number as i64).ok_or(InvalidJson)
    }

    fn items(self) -> JsonResult<Items> {
        Ok(Items(self.0.dyn_into().map_err(|_| InvalidJson)?, 0))
    }

    /// Returns an object's keys and values, interleaved.
    fn entries(self) -> JsonResult<Items> {
        let object = Object::try_from(&self.0).ok_or(InvalidJson)?;
        Ok(Items(Object::entries(object).flat(1), 0))
    }

    fn fields(self, names: &[&str]) -> JsonResult<Items> {
        let values = Array::new();
        for &name in names {
            values.push(&Reflect::get(&self.0, &name.into()).map_err(|_| InvalidJson)?);
        }
        Ok(Items(values, 0))
    }

    /// Reads an enum variant encoded as `"name"` or `{"name": content}`.
    fn variant(self, names: &[&str]) -> JsonResult<Variant> {
        let Items(parts, _) =
            if self.0.is_string() { Items(Array::of1(&self.0), 0) } else { self.entries()? };
        let name = parts.get(0).as_string().ok_or(InvalidJson)?;
        Ok(Variant(
            names.iter().position(|known| *known == name).ok_or(InvalidJson)? as u64,
            Json(parts.get(1)),
        ))
    }
}

/// Defines `deserialize_*` methods that each call one `visit_*` method, so unused ones are never instantiated.
macro_rules! deserialize_methods {
    ($($($method:ident)+ => $visit:ident($read:expr);)+) => {$($(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> JsonResult<V::Value> {
            visitor.$visit($read(self)?)
        }
    )+)+};
}

impl<'de> de::Deserializer<'de> for Json {
    type Error = InvalidJson;

    deserialize_methods! {
        deserialize_bool => visit_bool(|json: Json| json.0.as_bool().ok_or(InvalidJson));
        deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 => visit_i64(Json::integer);
        deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 => visit_i64(Json::integer);
        deserialize_f32 deserialize_f64 => visit_f64(|json: Json| json.0.as_f64().ok_or(InvalidJson));
        deserialize_str deserialize_string => visit_string(|json: Json| json.0.as_string().ok_or(InvalidJson));
        deserialize_seq => visit_seq(Json::items);
        deserialize_map => visit_map(Json::entries);
    }

    /// Supports only booleans, strings and integers.
    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> JsonResult<V::Value> {
        match self.0.as_bool() {
            Some(flag) => visitor.visit_bool(flag),
            None if self.0.is_string() => self.deserialize_string(visitor),
            None => self.deserialize_i64(visitor),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> JsonResult<V::Value> {
        if self.0.is_null() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> JsonResult<V::Value> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, _: usize, visitor: V) -> JsonResult<V::Value> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &str,
        names: &[&str],
        visitor: V,
    ) -> JsonResult<V::Value> {
        visitor.visit_seq(self.fields(names)?)
    }

    fn deserialize_enum<V: Visitor<'de>>(self, _: &str, names: &[&str], visitor: V) -> JsonResult<V::Value> {
        visitor.visit_enum(self.variant(names)?)
    }

    serde::forward_to_deserialize_any! { char bytes byte_buf unit unit_struct tuple_struct identifier ignored_any }
}

/// An array and the index of its next element.
struct Items(Array, u32);

impl Items {
    /// Returns the next element, or `None` past the end or for a missing field.
    fn next(&mut self) -> Option<Json> {
        self.1 += 1;
        Some(Json(self.0.get(self.1 - 1))).filter(|item| !item.0.is_undefined())
    }
}

impl<'de> de::SeqAccess<'de> for Items {
    type Error = InvalidJson;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> JsonResult<Option<S::Value>> {
        self.next().map(|item| seed.deserialize(item)).transpose()
    }
}

impl<'de> de::MapAccess<'de> for Items {
    type Error = InvalidJson;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> JsonResult<Option<S::Value>> {
        de::SeqAccess::next_element_seed(self, seed)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> JsonResult<S::Value> {
        seed.deserialize(self.next().ok_or(InvalidJson)?)
    }
}

/// An enum variant's index and content.
struct Variant(u64, Json);

impl<'de> de::EnumAccess<'de> for Variant {
    type Error = InvalidJson;
    type Variant = Json;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> JsonResult<(S::Value, Json)> {
        Ok((seed.deserialize(self.0.into_deserializer())?, self.1))
    }
}

impl<'de> de::VariantAccess<'de> for Json {
    type Error = InvalidJson;

    fn unit_variant(self) -> JsonResult<()> {
        Ok(())
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> JsonResult<S::Value> {
        seed.deserialize(self)
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> JsonResult<V::Value> {
        visitor.visit_seq(self.items()?)
    }

    fn struct_variant<V: Visitor<'de>>(self, names: &[&str], visitor: V) -> JsonResult<V::Value> {
        visitor.visit_seq(self.fields(names)?)
    }
}
