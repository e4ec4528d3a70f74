//! Predicate parsing and validation errors.

use super::Predicate;
use crate::VERBS;

/// The keys that select the kind of a predicate.
pub(super) const KIND_KEYS: [&str; 19] = [
    "role",
    "field",
    "observe",
    "violated",
    "holds",
    "operation",
    "fault",
    "in-flight",
    "quiet",
    "before",
    "after",
    "all",
    "any",
    "not",
    "then",
    "becomes",
    "increases",
    "tuned",
    "cut",
];

/// An invalid predicate.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PredicateError {
    /// No key selects the kind of predicate.
    #[error("a goal needs one of these keys: {}", KIND_KEYS.join(", "))]
    MissingKind,
    /// Two keys each select a kind of predicate.
    #[error("`{0}` and `{1}` can't be used in the same goal; use `all: [{{ {0}: … }}, {{ {1}: … }}]`")]
    ConflictingKinds(&'static str, &'static str),
    /// A count was given for a predicate that doesn't count anything.
    #[error("`count`, `at-least` and `at-most` apply to `role`, `operation` and `fault`, not to `{0}`")]
    UnexpectedCount(&'static str),
    /// The range is empty, or `count` is combined with a bound.
    #[error("use either `count` or `at-least` and `at-most`, where `at-least` must not exceed `at-most`")]
    InvalidRange,
    /// A `field` or `observe` predicate doesn't say what to compare.
    #[error("missing field `{0}`")]
    MissingField(&'static str),
    /// A field predicate doesn't have exactly one comparison.
    #[error("a field needs exactly one of: is, is-not, at-least, at-most, less-than, more-than")]
    InvalidComparison,
    /// A time is malformed.
    #[error("{0}")]
    InvalidTime(String),
    /// The fault name is unknown.
    #[error("unknown fault `{0}`; expected `any` or one of: {known}", known = VERBS.join(", "))]
    UnknownFault(String),
    /// A combinator has no operands.
    #[error("`{0}` must not be empty")]
    Empty(&'static str),
    /// The predicate exceeds the depth or size limit.
    #[error(
        "a goal is limited to {} levels of nesting and {} parts",
        Predicate::MAX_DEPTH,
        Predicate::MAX_PARTS
    )]
    TooLarge,
    /// The node name is unknown.
    #[error("unknown node `{name}`; expected one of: {known}")]
    UnknownNode {
        /// The unknown name.
        name: String,
        /// The valid node names, separated by commas.
        known: String,
    },
    /// The protocol publishes no observable with this name.
    #[error("unknown observable `{name}`; expected one of: {known}")]
    UnknownObservable {
        /// The unknown name.
        name: String,
        /// The valid names, separated by commas.
        known: String,
    },
    /// The property name is unknown.
    #[error("unknown property `{name}`; expected one of: {known}")]
    UnknownProperty {
        /// The unknown name.
        name: String,
        /// The valid property names, separated by commas.
        known: String,
    },
}
