//! The scalar types of a system file. Each checks its own range, so an error points at the value.

use std::borrow::Cow;
use std::fmt;

use faultline_model::{Duration, KnobKind, Latency, ParamField, Probability, parse_decimal};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{Error, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// An integer in `MIN..=MAX`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Int<const MIN: u32, const MAX: u32>(pub u32);

/// A finite number from zero to a million.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Number(pub f64);

/// A value in the syntax of a knob, such as `250ms`, `10%` or `exponential 5ms`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Text<T>(pub T);

/// A duration of at least a millisecond. Something that repeats any faster would stall the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Period(pub Duration);

const LONGEST: Duration = Duration::secs(86_400);

/// Passes the text of any scalar to a parser. It isn't generic, so that all types share the deserializer's code.
struct Scalar<'a>(&'a mut dyn FnMut(&str) -> Result<(), String>);

impl Visitor<'_> for Scalar<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a single value")
    }
    fn visit_str<E: Error>(self, text: &str) -> Result<(), E> {
        self.0(text).map_err(E::custom)
    }
    fn visit_u64<E: Error>(self, value: u64) -> Result<(), E> {
        self.visit_str(&value.to_string())
    }
    fn visit_i64<E: Error>(self, value: i64) -> Result<(), E> {
        self.visit_str(&value.to_string())
    }
    fn visit_f64<E: Error>(self, value: f64) -> Result<(), E> {
        self.visit_str(&crate::flow::decimal(value))
    }
}

fn scalar<'de, D: Deserializer<'de>, T>(
    input: D,
    parse: impl Fn(&str) -> Result<T, String>,
) -> Result<T, D::Error> {
    let mut parsed = None;
    input.deserialize_any(Scalar(&mut |text| parse(text).map(|value| parsed = Some(value))))?;
    Ok(parsed.expect("the visitor succeeds only if the parser does"))
}

impl<'de, const MIN: u32, const MAX: u32> Deserialize<'de> for Int<MIN, MAX> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        integer(input, MIN, MAX).map(Int)
    }
}

fn integer<'de, D: Deserializer<'de>>(input: D, min: u32, max: u32) -> Result<u32, D::Error> {
    scalar(input, |text| {
        if text.ends_with('%') {
            return Err("expected an integer without the % sign".to_owned());
        }
        Ok(u64::parse(text, &KnobKind::count(min.into(), max.into()))? as u32)
    })
}

impl<'de> Deserialize<'de> for Number {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        scalar(input, |text| {
            let number = parse_decimal(text).filter(|number| (0.0..=1e6).contains(number));
            number.map(Number).ok_or_else(|| "expected a number from 0 to 1000000".to_owned())
        })
    }
}

impl<'de, T: ParamField> Deserialize<'de> for Text<T> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        scalar(input, |text| {
            let value = T::parse(text, &KnobKind::duration(Duration::ZERO, LONGEST))?;
            // Only a percentage parses without a unit, and `success: 0.99` would then be met by 1% of requests.
            if parse_decimal(text).is_some_and(|number| number > 0.0 && number <= 1.0) {
                return Err(format!("`{text}` is ambiguous; write a percentage, such as 99%"));
            }
            Ok(Text(value))
        })
    }
}

impl<'de> Deserialize<'de> for Period {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        let range = KnobKind::duration(Duration::millis(1), LONGEST);
        scalar(input, |text| Duration::parse(text, &range).map(Period))
    }
}

impl<T: ParamField> Serialize for Text<T> {
    fn serialize<S: Serializer>(&self, output: S) -> Result<S::Ok, S::Error> {
        output.serialize_str(&self.0.format())
    }
}

impl Serialize for Period {
    fn serialize<S: Serializer>(&self, output: S) -> Result<S::Ok, S::Error> {
        Text(self.0).serialize(output)
    }
}

impl<const MIN: u32, const MAX: u32> JsonSchema for Int<MIN, MAX> {
    fn inline_schema() -> bool {
        true
    }
    fn schema_name() -> Cow<'static, str> {
        format!("Int{MIN}To{MAX}").into()
    }
    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "integer", "minimum": MIN, "maximum": MAX })
    }
}

macro_rules! schemas {
    ($($type:ty: $name:literal $schema:tt;)+) => {$(
        impl JsonSchema for $type {
            fn schema_name() -> Cow<'static, str> {
                $name.into()
            }
            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                json_schema!($schema)
            }
        }
    )+};
}

schemas! {
    Number: "Number" { "type": "number", "minimum": 0, "maximum": 1_000_000 };
    Period: "Period" { "type": "string", "pattern": "^[0-9.]+ ?(us|µs|ms|s|min)$", "examples": ["1s"] };
    Text<Duration>: "Duration" { "type": "string", "pattern": "^[0-9.]+ ?(us|µs|ms|s|min)$", "examples": ["250ms"] };
    Text<Probability>: "Percentage" { "type": ["string", "number"], "examples": ["99.9%"] };
    Text<Latency>: "Distribution" {
        "type": "string",
        "examples": ["5ms", "exponential 5ms", "uniform 3ms 7ms", "normal 5ms 2ms", "pareto 5ms 2.5"]
    };
}
