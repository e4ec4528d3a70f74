//! Result types for client operations, and the uninhabited type [`Never`].

use std::fmt::{self, Display};
use std::hash::Hash;
use std::str::FromStr;

use serde::Serialize;

use crate::{Data, Hue, MessageLabel, OpForm, Operation, Renamed, Renaming, StableHasher, Symbol};

/// The result of a client operation.
pub trait Reply: Data + Display {
    /// Returns `true` if the operation failed or its outcome is unknown. Charts count these results as
    /// errors. A negative but valid result, such as a compare-and-set mismatch, is not a failure.
    fn is_failure(&self) -> bool {
        false
    }
}

/// The standard result type for client operations.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Response<T> {
    /// The operation succeeded with this result.
    Done(T),
    /// The request timed out, so the operation may or may not have taken effect.
    Unknown,
    /// The operation was rejected and did not take effect.
    Refused,
}

impl<T> From<T> for Response<T> {
    fn from(result: T) -> Response<T> {
        Response::Done(result)
    }
}

impl<T: Display> Display for Response<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Response::Done(result) => result.fmt(f),
            Response::Unknown => f.write_str("unknown"),
            Response::Refused => f.write_str("refused"),
        }
    }
}

impl<T: Data + Display> Reply for Response<T> {
    fn is_failure(&self) -> bool {
        !matches!(self, Response::Done(_))
    }
}

/// A versioned value, displayed without its version number. Writes return [`Version::write_ack`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Version {
    /// The version number. Later writes have higher numbers, and 0 is the initial version.
    pub number: u64,
    /// The value stored in this version.
    pub value: Symbol,
}

impl Version {
    /// Creates a versioned value.
    pub fn new(number: u64, value: Symbol) -> Version {
        Version { number, value }
    }

    /// Returns the version that a key has before its first write.
    pub fn initial() -> Version {
        Version::new(0, "nothing".into())
    }

    /// Returns the acknowledgment for a write that created version `number`.
    pub fn write_ack(number: u64) -> Version {
        Version::new(number, "ok".into())
    }

    fn is_write_ack(&self) -> bool {
        &*self.value == "ok"
    }

    /// Returns the result to display at the client: the value for a read, or "saved" for a write.
    pub fn client_result(&self) -> Symbol {
        if self.is_write_ack() { "saved".into() } else { self.value.clone() }
    }

    /// Returns the label for the message that carries this result to the client.
    pub fn label(&self) -> MessageLabel {
        let (verb, text) = if self.is_write_ack() { ("saved", "") } else { ("answer", &*self.value) };
        MessageLabel::new(verb, text, Hue::Green).reply()
    }
}

impl Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.value)
    }
}

/// An uninhabited type, for protocols that have no timers or no operations.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Never {}

impl Display for Never {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {}
    }
}
impl FromStr for Never {
    type Err = String;
    fn from_str(_: &str) -> Result<Never, String> {
        Err("this protocol has no client operations".to_owned())
    }
}
impl Operation for Never {
    fn forms(_: &str) -> Vec<OpForm> {
        vec![]
    }
}
impl Reply for Never {}
crate::renamed!(nameless Version);

impl<T: Renamed> Renamed for Response<T> {
    fn hash_renamed(&self, renaming: &Renaming, state: &mut StableHasher) {
        std::mem::discriminant(self).hash(state);
        if let Response::Done(result) = self {
            result.hash_renamed(renaming, state);
        }
    }
}

impl Renamed for Never {
    fn hash_renamed(&self, _: &Renaming, _: &mut StableHasher) {
        match *self {}
    }
}
