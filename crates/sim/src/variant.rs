//! Gets the name of an enum variant through serde without serializing its fields.
//!
//! Messages and timers are identified by variant name, such as "AppendEntries". The name is needed for
//! every event, so the serializer never allocates. It stops as soon as it sees the name and, where serde
//! requires a nested serializer, returns the name as an error.

use std::fmt;

use serde::Serialize;
use serde::ser::{Impossible, Serializer};

/// Returns the variant name of an enum, the type name of a struct, or `""` for any other value.
#[inline]
pub fn variant_name<T: Serialize + ?Sized>(value: &T) -> &'static str {
    match value.serialize(NameSerializer) {
        Ok(name) => name,
        Err(Found(name)) => name,
    }
}

struct NameSerializer;

/// An early exit that carries the name.
#[derive(Debug)]
struct Found(&'static str);

impl fmt::Display for Found {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}
impl std::error::Error for Found {}
impl serde::ser::Error for Found {
    fn custom<T: fmt::Display>(_: T) -> Found {
        Found("")
    }
}

type NameResult = Result<&'static str, Found>;
type Never = Impossible<&'static str, Found>;

/// Implements the serializer methods for primitives, which have no name.
macro_rules! unnamed {
    ($($method:ident: $type:ty,)+) => {
        $(#[inline]
        fn $method(self, _: $type) -> NameResult {
            Ok("")
        })+
    };
}

impl Serializer for NameSerializer {
    type Ok = &'static str;
    type Error = Found;
    type SerializeSeq = Never;
    type SerializeTuple = Never;
    type SerializeTupleStruct = Never;
    type SerializeTupleVariant = Never;
    type SerializeMap = Never;
    type SerializeStruct = Never;
    type SerializeStructVariant = Never;

    unnamed! {
        serialize_bool: bool,
        serialize_i8: i8,
        serialize_i16: i16,
        serialize_i32: i32,
        serialize_i64: i64,
        serialize_i128: i128,
        serialize_u8: u8,
        serialize_u16: u16,
        serialize_u32: u32,
        serialize_u64: u64,
        serialize_u128: u128,
        serialize_f32: f32,
        serialize_f64: f64,
        serialize_char: char,
        serialize_str: &str,
        serialize_bytes: &[u8],
    }
    #[inline]
    fn serialize_none(self) -> NameResult {
        Ok("")
    }
    #[inline]
    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> NameResult {
        value.serialize(self)
    }
    #[inline]
    fn serialize_unit(self) -> NameResult {
        Ok("")
    }
    #[inline]
    fn serialize_unit_struct(self, name: &'static str) -> NameResult {
        Ok(name)
    }
    #[inline]
    fn serialize_unit_variant(self, _: &'static str, _: u32, variant: &'static str) -> NameResult {
        Ok(variant)
    }
    #[inline]
    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: &'static str, _: &T) -> NameResult {
        Ok(name)
    }
    #[inline]
    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        _: &T,
    ) -> NameResult {
        Ok(variant)
    }
    #[inline]
    fn serialize_seq(self, _: Option<usize>) -> Result<Never, Found> {
        Err(Found(""))
    }
    #[inline]
    fn serialize_tuple(self, _: usize) -> Result<Never, Found> {
        Err(Found(""))
    }
    #[inline]
    fn serialize_tuple_struct(self, name: &'static str, _: usize) -> Result<Never, Found> {
        Err(Found(name))
    }
    #[inline]
    fn serialize_tuple_variant(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Never, Found> {
        Err(Found(variant))
    }
    #[inline]
    fn serialize_map(self, _: Option<usize>) -> Result<Never, Found> {
        Err(Found(""))
    }
    #[inline]
    fn serialize_struct(self, name: &'static str, _: usize) -> Result<Never, Found> {
        Err(Found(name))
    }
    #[inline]
    fn serialize_struct_variant(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Never, Found> {
        Err(Found(variant))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Panics if it is serialized.
    struct Trap;
    impl Serialize for Trap {
        fn serialize<S: Serializer>(&self, _: S) -> Result<S::Ok, S::Error> {
            panic!("the variant's fields were serialized")
        }
    }

    #[derive(Serialize)]
    enum Msg {
        Unit,
        Newtype(Trap),
        Tuple(Trap, Trap),
        Struct {
            _trap: Trap,
        },
        #[serde(rename = "Renamed")]
        Other,
    }

    #[test]
    fn names_variants_without_serializing_fields() {
        assert_eq!(variant_name(&Msg::Unit), "Unit");
        assert_eq!(variant_name(&Msg::Newtype(Trap)), "Newtype");
        assert_eq!(variant_name(&Msg::Tuple(Trap, Trap)), "Tuple");
        assert_eq!(variant_name(&Msg::Struct { _trap: Trap }), "Struct");
        assert_eq!(variant_name(&Msg::Other), "Renamed");
    }

    #[test]
    fn names_non_enum_values() {
        assert_eq!(variant_name(&()), "");
        assert_eq!(variant_name(&7u8), "");
        assert_eq!(variant_name(&vec![1]), "");
        assert_eq!(variant_name(&faultline_model::MsgId(3)), "MsgId");
        assert_eq!(variant_name(&Some(Msg::Unit)), "Unit");
    }
}
