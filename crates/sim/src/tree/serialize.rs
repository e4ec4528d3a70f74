//! A serde serializer that builds a [`Tree`]. Generic methods are kept thin to limit code size.

use std::fmt::{self, Display};

use faultline_model::NodeId;
use serde::ser::{self, Serialize, Serializer};

use super::Tree;

impl Tree {
    /// Converts any serializable value, such as a state, message or durable record, to a tree.
    ///
    /// Newtypes named `NodeId` become [`Tree::Node`], `Time` and `Duration` become [`Tree::Time`], and
    /// `Offset` becomes [`Tree::Offset`]. Other newtypes are transparent. Floats and integers that don't fit
    /// in an `i64` become text.
    ///
    /// # Panics
    ///
    /// Panics if the value's `Serialize` implementation reports an error, which derived ones don't.
    pub fn from_value<T: Serialize + ?Sized>(value: &T) -> Tree {
        let Ok(tree) = value.serialize(TreeBuilder);
        tree
    }
}

/// The builder never fails. Saying so in the type removes an error path from every field of every protocol.
#[derive(Debug)]
enum BuildError {}

impl Display for BuildError {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {}
    }
}
impl std::error::Error for BuildError {}
impl ser::Error for BuildError {
    fn custom<T: Display>(message: T) -> BuildError {
        panic!("failed to serialize a value: {message}")
    }
}

fn from_u64(number: u64) -> Tree {
    i64::try_from(number).map_or_else(|_| Tree::Text(number.to_string()), Tree::Int)
}

fn from_i128(number: i128) -> Tree {
    i64::try_from(number).map_or_else(|_| Tree::Text(number.to_string()), Tree::Int)
}

fn from_u128(number: u128) -> Tree {
    i64::try_from(number).map_or_else(|_| Tree::Text(number.to_string()), Tree::Int)
}

/// Maps the model's ID and time newtypes to their dedicated variants.
fn newtype(name: &'static str, inner: Tree) -> Tree {
    let number = match &inner {
        Tree::Int(number) => u64::try_from(*number).ok(),
        Tree::Text(digits) => digits.parse().ok(),
        _ => None,
    };
    match (name, number) {
        ("NodeId", Some(index)) => u16::try_from(index).map_or(inner, |index| Tree::Node(NodeId(index))),
        ("Time" | "Duration", Some(micros)) => Tree::Time(micros),
        ("Offset", _) => match inner {
            Tree::Int(micros) => Tree::Offset(micros),
            other => other,
        },
        _ => inner,
    }
}

struct TreeBuilder;

type BuildResult = Result<Tree, BuildError>;

/// A sequence, tuple or tuple variant being built.
struct SeqBuilder {
    variant: Option<&'static str>,
    items: Vec<Tree>,
}

impl SeqBuilder {
    fn new(variant: Option<&'static str>) -> SeqBuilder {
        SeqBuilder { variant, items: vec![] }
    }
    fn push(&mut self, item: BuildResult) -> Result<(), BuildError> {
        self.items.push(item?);
        Ok(())
    }
    fn finish(self) -> BuildResult {
        Ok(match self.variant {
            Some(name) => Tree::Variant(name, self.items),
            None => Tree::List(self.items),
        })
    }
}

/// A map being built.
struct MapBuilder {
    key: Option<Tree>,
    entries: Vec<(Tree, Tree)>,
}

/// A struct or struct variant being built.
struct RecordBuilder {
    name: &'static str,
    fields: Vec<(&'static str, Tree)>,
}

impl RecordBuilder {
    #[inline(never)]
    fn push(&mut self, key: &'static str, value: Tree) {
        self.fields.push((key, value));
    }
}

macro_rules! serialize_primitives {
    ($($method:ident: $type:ty => $make:expr,)+) => {
        $(fn $method(self, value: $type) -> BuildResult {
            Ok($make(value))
        })+
    };
}

impl Serializer for TreeBuilder {
    type Ok = Tree;
    type Error = BuildError;
    type SerializeSeq = SeqBuilder;
    type SerializeTuple = SeqBuilder;
    type SerializeTupleStruct = SeqBuilder;
    type SerializeTupleVariant = SeqBuilder;
    type SerializeMap = MapBuilder;
    type SerializeStruct = RecordBuilder;
    type SerializeStructVariant = RecordBuilder;

    serialize_primitives! {
        serialize_bool: bool => Tree::Bool,
        serialize_i8: i8 => |n| Tree::Int(i64::from(n)),
        serialize_i16: i16 => |n| Tree::Int(i64::from(n)),
        serialize_i32: i32 => |n| Tree::Int(i64::from(n)),
        serialize_i64: i64 => Tree::Int,
        serialize_i128: i128 => from_i128,
        serialize_u8: u8 => |n| Tree::Int(i64::from(n)),
        serialize_u16: u16 => |n| Tree::Int(i64::from(n)),
        serialize_u32: u32 => |n| Tree::Int(i64::from(n)),
        serialize_u64: u64 => from_u64,
        serialize_u128: u128 => from_u128,
        serialize_f32: f32 => |n: f32| Tree::Text(n.to_string()),
        serialize_f64: f64 => |n: f64| Tree::Text(n.to_string()),
        serialize_char: char => |c: char| Tree::Text(c.to_string()),
        serialize_str: &str => |text: &str| Tree::Text(text.to_owned()),
        serialize_bytes: &[u8] => |bytes: &[u8]| {
            Tree::List(bytes.iter().map(|&byte| Tree::Int(i64::from(byte))).collect())
        },
    }
    fn serialize_none(self) -> BuildResult {
        Ok(Tree::Null)
    }
    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> BuildResult {
        value.serialize(self)
    }
    fn serialize_unit(self) -> BuildResult {
        Ok(Tree::Null)
    }
    fn serialize_unit_struct(self, _: &'static str) -> BuildResult {
        Ok(Tree::Null)
    }
    fn serialize_unit_variant(self, _: &'static str, _: u32, variant: &'static str) -> BuildResult {
        Ok(Tree::Variant(variant, vec![]))
    }
    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: &'static str, value: &T) -> BuildResult {
        Ok(newtype(name, value.serialize(self)?))
    }
    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> BuildResult {
        Ok(Tree::Variant(variant, vec![value.serialize(self)?]))
    }
    fn serialize_seq(self, _: Option<usize>) -> Result<SeqBuilder, BuildError> {
        Ok(SeqBuilder::new(None))
    }
    fn serialize_tuple(self, _: usize) -> Result<SeqBuilder, BuildError> {
        Ok(SeqBuilder::new(None))
    }
    fn serialize_tuple_struct(self, _: &'static str, _: usize) -> Result<SeqBuilder, BuildError> {
        Ok(SeqBuilder::new(None))
    }
    fn serialize_tuple_variant(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<SeqBuilder, BuildError> {
        Ok(SeqBuilder::new(Some(variant)))
    }
    fn serialize_map(self, _: Option<usize>) -> Result<MapBuilder, BuildError> {
        Ok(MapBuilder { key: None, entries: vec![] })
    }
    fn serialize_struct(self, name: &'static str, _: usize) -> Result<RecordBuilder, BuildError> {
        Ok(RecordBuilder { name, fields: vec![] })
    }
    fn serialize_struct_variant(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<RecordBuilder, BuildError> {
        Ok(RecordBuilder { name: variant, fields: vec![] })
    }
}

/// Implements serde's four sequence-like traits, which differ only in a method name.
macro_rules! impl_serialize_seq {
    ($($compound:ident::$method:ident,)+) => {
        $(impl ser::$compound for SeqBuilder {
            type Ok = Tree;
            type Error = BuildError;
            fn $method<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), BuildError> {
                self.push(value.serialize(TreeBuilder))
            }
            fn end(self) -> BuildResult {
                self.finish()
            }
        })+
    };
}
impl_serialize_seq! {
    SerializeSeq::serialize_element,
    SerializeTuple::serialize_element,
    SerializeTupleStruct::serialize_field,
    SerializeTupleVariant::serialize_field,
}

impl ser::SerializeMap for MapBuilder {
    type Ok = Tree;
    type Error = BuildError;
    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), BuildError> {
        self.key = Some(key.serialize(TreeBuilder)?);
        Ok(())
    }
    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), BuildError> {
        let key = self.key.take().unwrap_or(Tree::Null);
        self.entries.push((key, value.serialize(TreeBuilder)?));
        Ok(())
    }
    fn end(self) -> BuildResult {
        Ok(Tree::Map(self.entries))
    }
}

macro_rules! impl_serialize_struct {
    ($($compound:ident,)+) => {
        $(impl ser::$compound for RecordBuilder {
            type Ok = Tree;
            type Error = BuildError;
            fn serialize_field<T: Serialize + ?Sized>(
                &mut self,
                key: &'static str,
                value: &T,
            ) -> Result<(), BuildError> {
                self.push(key, value.serialize(TreeBuilder)?);
                Ok(())
            }
            fn end(self) -> BuildResult {
                Ok(Tree::Record(self.name, self.fields))
            }
        })+
    };
}
impl_serialize_struct! { SerializeStruct, SerializeStructVariant, }
