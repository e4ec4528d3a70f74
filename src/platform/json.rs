//! A minimal deserializer for JSON that Faultline generated itself: lessons, progress and layouts.
//!
//! Structs are read as sequences of fields and errors carry no message, which keeps serde's derived
//! field-name matching and error formatting out of the main bundle. As a result, any field that may be
//! missing needs `#[serde(default)]`, even an `Option`. For handwritten JSON, use `serde_wasm_bindgen`,
//! which reports useful errors.

use std::cell::RefCell;
use std::{fmt, vec};

use faultline_model::SortedMap;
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

/// The names of a struct's fields.
type Names = &'static [&'static str];

struct Json(JsValue);

impl Json {
    fn integer(self) -> JsonResult<i64> {
        let is_safe_integer =
            |number: &f64| number.fract() == 0.0 && number.abs() <= js_sys::Number::MAX_SAFE_INTEGER;
        self.0.as_f64().filter(is_safe_integer).map(|number| number as i64).ok_or(InvalidJson)
    }

    fn items(self) -> JsonResult<Items> {
        Ok(Items(self.0.dyn_ref::<Array>().ok_or(InvalidJson)?.to_vec().into_iter()))
    }

    /// Returns an object's keys and values, interleaved.
    fn entries(self) -> JsonResult<Items> {
        let object = Object::try_from(&self.0).ok_or(InvalidJson)?;
        Json(Object::entries(object).flat(1).into()).items()
    }

    fn fields(self, names: Names) -> JsonResult<Items> {
        thread_local! {
            /// Each list of names as JavaScript strings, which are slow to create.
            static KEYS: RefCell<SortedMap<*const [&'static str], Vec<JsValue>>> = const { RefCell::new(SortedMap::new()) };
        }
        let object: &Object = Object::try_from(&self.0).ok_or(InvalidJson)?;
        let values: Vec<JsValue> = KEYS.with_borrow_mut(|keys| {
            let keys = keys.entry(names).or_insert_with(|| names.iter().map(|&name| name.into()).collect());
            keys.iter().map(|key| Reflect::get(object, key).unwrap_or_default()).collect()
        });
        Ok(Items(values.into_iter()))
    }

    /// Reads an enum variant encoded as `"name"` or `{"name": content}`.
    fn variant(self, names: &[&str]) -> JsonResult<Variant> {
        let mut parts = if self.0.is_string() { vec![self.0].into_iter() } else { self.entries()?.0 };
        let name = parts.next().and_then(|name| name.as_string()).ok_or(InvalidJson)?;
        let index = names.iter().position(|known| *known == name).ok_or(InvalidJson)?;
        Ok(Variant(index as u64, Json(parts.next().unwrap_or_default())))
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

    fn deserialize_struct<V: Visitor<'de>>(self, _: &str, names: Names, visitor: V) -> JsonResult<V::Value> {
        visitor.visit_seq(self.fields(names)?)
    }

    fn deserialize_enum<V: Visitor<'de>>(self, _: &str, names: &[&str], visitor: V) -> JsonResult<V::Value> {
        visitor.visit_enum(self.variant(names)?)
    }

    serde::forward_to_deserialize_any! { char bytes byte_buf unit unit_struct tuple_struct identifier ignored_any }
}

/// The remaining elements of an array, or fields of a struct.
struct Items(vec::IntoIter<JsValue>);

impl Items {
    /// Returns the next element, or `None` past the end or for a missing field.
    fn next(&mut self) -> Option<Json> {
        self.0.next().filter(|item| !item.is_undefined()).map(Json)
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

    fn struct_variant<V: Visitor<'de>>(self, names: Names, visitor: V) -> JsonResult<V::Value> {
        visitor.visit_seq(self.fields(names)?)
    }
}
