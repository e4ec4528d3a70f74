//! The serialized form of predicates: flat maps in which one key selects the kind.
//!
//! Serde's errors for untagged enums ("data did not match any variant") don't help lesson authors, so the
//! map is deserialized as is and then converted to a [`Predicate`] with specific error messages.

use faultline_model::Time;
use serde::{Deserialize, Serialize};

use super::error::KIND_KEYS;
use super::{CompareOp, CountRange, Predicate, PredicateError};
use crate::VERBS;

mod serialize;

/// A goal. Exactly one key selects its kind.
#[derive(Clone, Default, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub(super) struct RawPredicate {
    /// Counts the nodes with this role.
    #[serde(skip_serializing_if = "Option::is_none")]
    role: Option<String>,
    /// Compares a field of a node's state with a value.
    #[serde(skip_serializing_if = "Option::is_none")]
    field: Option<RawField>,
    /// Compares one of the protocol's observables with a value.
    #[serde(skip_serializing_if = "Option::is_none")]
    observe: Option<RawField>,
    /// Requires this invariant to be violated.
    #[serde(skip_serializing_if = "Option::is_none")]
    violated: Option<String>,
    /// Requires this property to hold or to have been satisfied.
    #[serde(skip_serializing_if = "Option::is_none")]
    holds: Option<String>,
    /// Counts the matching client operations.
    #[serde(skip_serializing_if = "Option::is_none")]
    operation: Option<RawOperation>,
    /// Counts the faults with this script verb, or all faults for `any`.
    #[serde(skip_serializing_if = "Option::is_none")]
    fault: Option<String>,
    /// Requires a matching message to be in flight.
    #[serde(skip_serializing_if = "Option::is_none")]
    in_flight: Option<RawInFlight>,
    /// Whether nothing is in flight or pending.
    #[serde(skip_serializing_if = "Option::is_none")]
    quiet: Option<bool>,
    /// Requires the time to be before this value, such as `2s`.
    #[serde(skip_serializing_if = "Option::is_none")]
    before: Option<String>,
    /// Requires the time to be at or after this value.
    #[serde(skip_serializing_if = "Option::is_none")]
    after: Option<String>,
    /// Requires all of these goals.
    #[serde(skip_serializing_if = "Option::is_none")]
    all: Option<Vec<Predicate>>,
    /// Requires at least one of these goals.
    #[serde(skip_serializing_if = "Option::is_none")]
    any: Option<Vec<Predicate>>,
    /// Requires this goal to be false.
    #[serde(skip_serializing_if = "Option::is_none")]
    not: Option<Box<Predicate>>,
    /// Requires these goals to hold in order, each at a later event than the previous one.
    #[serde(skip_serializing_if = "Option::is_none")]
    then: Option<Vec<Predicate>>,
    /// Requires this goal to have just become true.
    #[serde(skip_serializing_if = "Option::is_none")]
    becomes: Option<Box<Predicate>>,
    /// Requires the observable with this name to have just increased.
    #[serde(skip_serializing_if = "Option::is_none")]
    increases: Option<String>,
    /// Requires a knob to have been tuned to a value during the run, and not changed since.
    #[serde(skip_serializing_if = "Option::is_none")]
    tuned: Option<RawTuned>,
    /// Requires a cut link that has these nodes among its ends: two, one, or none for any link.
    #[serde(skip_serializing_if = "Option::is_none")]
    cut: Option<Vec<String>>,
    /// The exact count.
    #[serde(skip_serializing_if = "Option::is_none")]
    count: Option<u32>,
    /// The minimum count.
    #[serde(skip_serializing_if = "Option::is_none")]
    at_least: Option<u32>,
    /// The maximum count.
    #[serde(skip_serializing_if = "Option::is_none")]
    at_most: Option<u32>,
}

/// A YAML scalar, compared as text.
#[derive(Clone, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(untagged)]
enum Scalar {
    Flag(bool),
    Int(i64),
    Text(String),
}

impl Scalar {
    fn into_text(self) -> String {
        match self {
            Scalar::Flag(flag) => flag.to_string(),
            Scalar::Int(number) => number.to_string(),
            Scalar::Text(text) => text,
        }
    }
}

/// A field of a node's state and the value to compare it with.
#[derive(Clone, Default, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
struct RawField {
    /// For `observe`, the observable's name, such as `database.queries`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    name: String,
    /// For `field`, the node's name.
    #[serde(default)]
    node: String,
    /// For `field`, the path to the field, such as `log.3.term`.
    #[serde(default)]
    path: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    is: Option<Scalar>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    is_not: Option<Scalar>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    at_least: Option<Scalar>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    at_most: Option<Scalar>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    less_than: Option<Scalar>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    more_than: Option<Scalar>,
}

/// A client operation. Omitted fields match anything.
#[derive(Clone, Default, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
struct RawOperation {
    #[serde(skip_serializing_if = "Option::is_none")]
    process: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    call: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    result: Option<String>,
}

/// An in-flight message. Omitted fields match anything.
#[derive(Clone, Default, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
struct RawInFlight {
    #[serde(skip_serializing_if = "Option::is_none")]
    from: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    to: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    kind: Option<String>,
}

/// A knob and its value.
#[derive(Clone, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
struct RawTuned {
    /// The knob's name.
    knob: String,
    /// The value, written as in the `tune` command.
    to: Scalar,
}

impl TryFrom<RawPredicate> for Predicate {
    type Error = PredicateError;

    fn try_from(mut raw: RawPredicate) -> Result<Predicate, PredicateError> {
        let present_keys = raw.present_keys();
        let kind_key = *present_keys.first().ok_or(PredicateError::MissingKind)?;
        if let Some(second) = present_keys.get(1) {
            return Err(PredicateError::ConflictingKinds(kind_key, second));
        }
        let range = raw.count_range()?;
        if range.is_some() && !matches!(kind_key, "role" | "fault" | "operation") {
            return Err(PredicateError::UnexpectedCount(kind_key));
        }
        let predicate = raw
            .take_predicate(range.unwrap_or(CountRange::AT_LEAST_ONE))?
            .ok_or(PredicateError::MissingKind)?;
        if predicate.depth() > Predicate::MAX_DEPTH || predicate.size() > Predicate::MAX_PARTS {
            return Err(PredicateError::TooLarge);
        }
        Ok(predicate)
    }
}

impl RawPredicate {
    /// Returns the kind-selecting keys that are present.
    fn present_keys(&self) -> Vec<&'static str> {
        let presence = [
            self.role.is_some(),
            self.field.is_some(),
            self.observe.is_some(),
            self.violated.is_some(),
            self.holds.is_some(),
            self.operation.is_some(),
            self.fault.is_some(),
            self.in_flight.is_some(),
            self.quiet.is_some(),
            self.before.is_some(),
            self.after.is_some(),
            self.all.is_some(),
            self.any.is_some(),
            self.not.is_some(),
            self.then.is_some(),
            self.becomes.is_some(),
            self.increases.is_some(),
            self.tuned.is_some(),
            self.cut.is_some(),
        ];
        KIND_KEYS
            .into_iter()
            .zip(presence)
            .filter(|(_, is_present)| *is_present)
            .map(|(name, _)| name)
            .collect()
    }

    fn count_range(&self) -> Result<Option<CountRange>, PredicateError> {
        match (self.count, self.at_least, self.at_most) {
            (None, None, None) => Ok(None),
            (Some(count), None, None) => Ok(Some(CountRange::exactly(count))),
            (None, min, max) if max.is_none_or(|max| min.unwrap_or(0) <= max) => {
                Ok(Some(CountRange { min: min.unwrap_or(0), max }))
            }
            _ => Err(PredicateError::InvalidRange),
        }
    }

    /// Extracts the predicate selected by the key that is present.
    fn take_predicate(&mut self, range: CountRange) -> Result<Option<Predicate>, PredicateError> {
        if let Some(role) = self.role.take() {
            return Ok(Some(Predicate::Role { role, amount: range }));
        }
        if let Some(field) = self.observe.take() {
            require("name", &field.name)?;
            let (node, path) = field.name.split_once('.').unwrap_or((&field.name, ""));
            let (node, path) = (node.to_owned(), path.to_owned());
            return RawField { node, path, ..field }.into_predicate().map(Some);
        }
        if let Some(field) = self.field.take() {
            require("node", &field.node)?;
            require("path", &field.path)?;
            return field.into_predicate().map(Some);
        }
        if let Some(RawOperation { process, call, result }) = self.operation.take() {
            return Ok(Some(Predicate::Operation { process, call, result, amount: range }));
        }
        if let Some(verb) = self.fault.take() {
            if verb != "any" && !VERBS.contains(&verb.as_str()) {
                return Err(PredicateError::UnknownFault(verb));
            }
            return Ok(Some(Predicate::Fault { verb, amount: range }));
        }
        let parse_time = |text: String| {
            text.parse::<Time>().map_err(|error| PredicateError::InvalidTime(error.to_string()))
        };
        if let Some(text) = self.before.take() {
            return parse_time(text).map(|time| Some(Predicate::Before(time)));
        }
        if let Some(text) = self.after.take() {
            return parse_time(text).map(|time| Some(Predicate::After(time)));
        }
        let predicate = self.take_combinator()?.or_else(|| self.violated.take().map(Predicate::Violated));
        Ok(predicate
            .or_else(|| self.holds.take().map(Predicate::Holds))
            .or_else(|| {
                self.in_flight.take().map(|message| Predicate::InFlight {
                    from: message.from,
                    to: message.to,
                    kind: message.kind,
                })
            })
            .or_else(|| self.not.take().map(Predicate::Not))
            .or_else(|| self.becomes.take().map(Predicate::Becomes))
            .or_else(|| self.increases.take().map(Predicate::Increases))
            .or_else(|| self.cut.take().map(Predicate::Cut))
            .or_else(|| {
                self.tuned.take().map(|it| Predicate::Tuned { knob: it.knob, value: it.to.into_text() })
            })
            .or_else(|| match self.quiet.take()? {
                true => Some(Predicate::Quiet),
                false => Some(Predicate::Not(Box::new(Predicate::Quiet))),
            }))
    }

    /// Extracts an `all`, `any` or `then` predicate, if present.
    fn take_combinator(&mut self) -> Result<Option<Predicate>, PredicateError> {
        for (name, parts, make) in [
            ("all", &mut self.all, Predicate::All as fn(Vec<Predicate>) -> Predicate),
            ("any", &mut self.any, Predicate::Any),
            ("then", &mut self.then, Predicate::Then),
        ] {
            match parts.take() {
                Some(parts) if parts.is_empty() => return Err(PredicateError::Empty(name)),
                Some(parts) => return Ok(Some(make(parts))),
                None => {}
            }
        }
        Ok(None)
    }
}

fn require(key: &'static str, value: &str) -> Result<(), PredicateError> {
    if value.is_empty() { Err(PredicateError::MissingField(key)) } else { Ok(()) }
}

impl RawField {
    fn into_predicate(self) -> Result<Predicate, PredicateError> {
        let comparisons = [
            (CompareOp::Equal, self.is),
            (CompareOp::NotEqual, self.is_not),
            (CompareOp::AtLeast, self.at_least),
            (CompareOp::AtMost, self.at_most),
            (CompareOp::Less, self.less_than),
            (CompareOp::Greater, self.more_than),
        ];
        let mut comparisons = comparisons.into_iter().filter_map(|(op, value)| Some((op, value?)));
        match (comparisons.next(), comparisons.next()) {
            (Some((op, value)), None) => Ok(Predicate::Field {
                node: self.node,
                path: self.path,
                compare: op,
                value: value.into_text(),
            }),
            _ => Err(PredicateError::InvalidComparison),
        }
    }
}

impl schemars::JsonSchema for Predicate {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Goal".into()
    }
    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        RawPredicate::json_schema(generator)
    }
}
