//! Answers to clients' operations, and a type without values.

use std::fmt::{self, Display};
use std::hash::Hash;
use std::str::FromStr;

use serde::Serialize;

use crate::{Data, Hue, MessageLabel, OpForm, Operation, Renamed, Renaming, StableHasher, Word};

/// The answer to a client's operation.
pub trait Reply: Data + Display {
    /// Whether it says that the operation was not done, or that nobody knows whether it was: what charts
    /// count as an error. An answer that is merely unwelcome, such as a comparison that did not hold, is none.
    fn failed(&self) -> bool {
        false
    }
}

/// The usual answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Answer<T> {
    /// It was done, with this result.
    Done(T),
    /// No answer came in time: nobody knows whether it was done.
    Unknown,
    /// It was not done.
    Refused,
}

impl<T> From<T> for Answer<T> {
    fn from(result: T) -> Answer<T> {
        Answer::Done(result)
    }
}

impl<T: Display> Display for Answer<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Done(result) => result.fmt(f),
            Answer::Unknown => f.write_str("unknown"),
            Answer::Refused => f.write_str("refused"),
        }
    }
}

impl<T: Data + Display> Reply for Answer<T> {
    fn failed(&self) -> bool {
        !matches!(self, Answer::Done(_))
    }
}

/// A value with the number of its version, 0 before the first; it is shown as the value alone. To a write the
/// answer is [`Version::written`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Version {
    /// Versions count in the order of their numbers.
    pub number: u64,
    /// The value.
    pub value: Word,
}

impl Version {
    /// A value with its version number.
    pub fn new(number: u64, value: Word) -> Version {
        Version { number, value }
    }

    /// What was there before the first write.
    pub fn none() -> Version {
        Version::new(0, "nothing".into())
    }

    /// Says that a version has been written.
    pub fn written(number: u64) -> Version {
        Version::new(number, "ok".into())
    }

    fn is_written(&self) -> bool {
        &*self.value == "ok"
    }

    /// What its client hears: the value that was read, or "saved".
    pub fn told(&self) -> Word {
        if self.is_written() { "saved".into() } else { self.value.clone() }
    }

    /// What stands on the message that brings it to a client.
    pub fn label(&self) -> MessageLabel {
        let (verb, text) = if self.is_written() { ("saved", "") } else { ("answer", &*self.value) };
        MessageLabel::new(verb, text, Hue::Green).reply()
    }
}

impl Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.value)
    }
}

/// A type without values: the timers of a protocol without timers, the operations of one that takes none.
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
        Err("nothing can be asked here".to_owned())
    }
}
impl Operation for Never {
    fn forms(_: &str) -> Vec<OpForm> {
        vec![]
    }
}
impl Reply for Never {}
crate::renamed!(nameless Version);

impl<T: Renamed> Renamed for Answer<T> {
    fn hash_renamed(&self, names: &Renaming, state: &mut StableHasher) {
        std::mem::discriminant(self).hash(state);
        if let Answer::Done(result) = self {
            result.hash_renamed(names, state);
        }
    }
}

impl Renamed for Never {
    fn hash_renamed(&self, _: &Renaming, _: &mut StableHasher) {
        match *self {}
    }
}
