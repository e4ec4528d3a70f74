//! Reading JSON that Faultline wrote itself, with little code: lessons, progress, a layout.
//!
//! A struct is asked for its fields one after the other, and an error says nothing. What serde derives to recognise
//! names and to explain mistakes then stays out of a lesson's page. A field that may be missing needs
//! `#[serde(default)]`, also an `Option`. What people write is read by `serde_wasm_bindgen`, which says what is wrong.

use std::fmt;

use js_sys::{Array, Object, Reflect};
use serde::de::{self, DeserializeOwned, DeserializeSeed, IntoDeserializer, Visitor};
use wasm_bindgen::{JsCast, JsValue};

/// `None` if the value is no `T`.
pub fn read<T: DeserializeOwned>(value: &JsValue) -> Option<T> {
    T::deserialize(Json(value.clone())).ok()
}

#[derive(Debug)]
struct Damaged;

type Read<T> = Result<T, Damaged>;

impl fmt::Display for Damaged {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("damaged")
    }
}

impl std::error::Error for Damaged {}

impl de::Error for Damaged {
    fn custom<T>(_: T) -> Damaged {
        Damaged
    }
}

struct Json(JsValue);

impl Json {
    fn whole(self) -> Read<i64> {
        let exact = |number: &f64| number.fract() == 0.0 && number.abs() <= js_sys::Number::MAX_SAFE_INTEGER;
        self.0.as_f64().filter(exact).map(|number| number as i64).ok_or(Damaged)
    }

    fn items(self) -> Read<Items> {
        Ok(Items(self.0.dyn_into().map_err(|_| Damaged)?, 0))
    }

    /// Keys and values by turns.
    fn entries(self) -> Read<Items> {
        let object = Object::try_from(&self.0).ok_or(Damaged)?;
        Ok(Items(Object::entries(object).flat(1), 0))
    }

    fn fields(self, names: &[&str]) -> Read<Items> {
        let values = Array::new();
        for &name in names {
            values.push(&Reflect::get(&self.0, &name.into()).map_err(|_| Damaged)?);
        }
        Ok(Items(values, 0))
    }

    /// `"name"`, or `{"name": content}`.
    fn variant(self, names: &[&str]) -> Read<Variant> {
        let Items(parts, _) =
            if self.0.is_string() { Items(Array::of1(&self.0), 0) } else { self.entries()? };
        let name = parts.get(0).as_string().ok_or(Damaged)?;
        Ok(Variant(names.iter().position(|known| *known == name).ok_or(Damaged)? as u64, Json(parts.get(1))))
    }
}

/// Each of these methods calls the visitor in one way only: what it has for other ways is then not compiled.
macro_rules! visits {
    ($($($method:ident)+ => $visit:ident($read:expr);)+) => {$($(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
            visitor.$visit($read(self)?)
        }
    )+)+};
}

impl<'de> de::Deserializer<'de> for Json {
    type Error = Damaged;

    visits! {
        deserialize_bool => visit_bool(|json: Json| json.0.as_bool().ok_or(Damaged));
        deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 => visit_i64(Json::whole);
        deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 => visit_i64(Json::whole);
        deserialize_f32 deserialize_f64 => visit_f64(|json: Json| json.0.as_f64().ok_or(Damaged));
        deserialize_str deserialize_string => visit_string(|json: Json| json.0.as_string().ok_or(Damaged));
        deserialize_seq => visit_seq(Json::items);
        deserialize_map => visit_map(Json::entries);
    }

    /// Only what is neither list nor object.
    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        match self.0.as_bool() {
            Some(flag) => visitor.visit_bool(flag),
            None if self.0.is_string() => self.deserialize_string(visitor),
            None => self.deserialize_i64(visitor),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        if self.0.is_null() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> Read<V::Value> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, _: usize, visitor: V) -> Read<V::Value> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(self, _: &str, names: &[&str], visitor: V) -> Read<V::Value> {
        visitor.visit_seq(self.fields(names)?)
    }

    fn deserialize_enum<V: Visitor<'de>>(self, _: &str, names: &[&str], visitor: V) -> Read<V::Value> {
        visitor.visit_enum(self.variant(names)?)
    }

    serde::forward_to_deserialize_any! { char bytes byte_buf unit unit_struct tuple_struct identifier ignored_any }
}

/// A list, and how much of it has been read.
struct Items(Array, u32);

impl Items {
    /// `None` behind the end, and for a field that is missing.
    fn next(&mut self) -> Option<Json> {
        self.1 += 1;
        Some(Json(self.0.get(self.1 - 1))).filter(|item| !item.0.is_undefined())
    }
}

impl<'de> de::SeqAccess<'de> for Items {
    type Error = Damaged;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Read<Option<S::Value>> {
        self.next().map(|item| seed.deserialize(item)).transpose()
    }
}

impl<'de> de::MapAccess<'de> for Items {
    type Error = Damaged;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Read<Option<S::Value>> {
        de::SeqAccess::next_element_seed(self, seed)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Read<S::Value> {
        seed.deserialize(self.next().ok_or(Damaged)?)
    }
}

/// Its number and its content.
struct Variant(u64, Json);

impl<'de> de::EnumAccess<'de> for Variant {
    type Error = Damaged;
    type Variant = Json;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Read<(S::Value, Json)> {
        Ok((seed.deserialize(self.0.into_deserializer())?, self.1))
    }
}

impl<'de> de::VariantAccess<'de> for Json {
    type Error = Damaged;

    fn unit_variant(self) -> Read<()> {
        Ok(())
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Read<S::Value> {
        seed.deserialize(self)
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> Read<V::Value> {
        visitor.visit_seq(self.items()?)
    }

    fn struct_variant<V: Visitor<'de>>(self, names: &[&str], visitor: V) -> Read<V::Value> {
        visitor.visit_seq(self.fields(names)?)
    }
}
