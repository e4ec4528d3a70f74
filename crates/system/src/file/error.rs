//! Errors in a system file, and the lines that they belong to.

use std::fmt;

use serde::de::{DeserializeOwned, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use serde_saphyr::{Error, Options, Spanned, UserMessageFormatter};

/// An error in a system file or a setting.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct FileError {
    /// The 1-based line, if the error belongs to one.
    pub line: Option<u64>,
    /// The problem, without its location.
    pub message: String,
    /// The keys that lead to the problem, joined by dots.
    #[serde(skip)]
    pub path: String,
    /// Whether the problem is only that the setting at `path` has no effect, so that removing it changes nothing.
    #[serde(skip)]
    pub is_ignored_setting: bool,
}

impl FileError {
    pub(crate) fn new(message: impl Into<String>) -> FileError {
        FileError::at("", message)
    }

    pub(crate) fn at(path: impl Into<String>, message: impl Into<String>) -> FileError {
        // Messages quote the file, which mustn't be able to send commands to a terminal.
        let message = message.into().replace(char::is_control, " ");
        FileError { line: None, message, path: path.into(), is_ignored_setting: false }
    }

    /// Sets the line to that of the longest prefix of the path that `text` has.
    pub(crate) fn locate(mut self, text: &str) -> FileError {
        self.line = Outline::of(text).lines(&self.path).last().or(self.line);
        self
    }
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "line {line}: {}", self.message),
            None => f.write_str(&self.message),
        }
    }
}

impl std::error::Error for FileError {}

/// Returns the parser's options for untrusted YAML. Aliases of aliases grow exponentially, and its own limits allow
/// seconds of that.
pub fn yaml_options() -> Options {
    serde_saphyr::options! {
        with_snippet: false,
        alias_limits: serde_saphyr::alias_limits! { max_total_replayed_events: 5_000 },
        budget: serde_saphyr::budget! { max_total_scalar_bytes: 1 << 20 },
    }
}

fn is_too_large(error: &Error) -> bool {
    match error {
        Error::AliasError { error, .. } => is_too_large(error),
        _ => matches!(error, Error::AliasReplayLimitExceeded { .. } | Error::Budget { .. }),
    }
}

pub(crate) fn from_yaml<T: DeserializeOwned>(text: &str) -> Result<T, FileError> {
    serde_saphyr::from_str_with_options(text, yaml_options()).map_err(|error| {
        let rendered = error.render_with_formatter(&UserMessageFormatter);
        let message = rendered.rsplit_once(" at line ").map_or(&*rendered, |(message, _)| message);
        let message = match message {
            _ if is_too_large(&error) => {
                "the file is nested too deeply, or its aliases (`*name`) repeat too much"
            }
            "expected mapping start" => "expected settings, as in `{ to: db }`",
            "expected sequence start" => "expected a list, in brackets or with `-` before each item",
            other => other,
        };
        FileError { line: error.location().map(|location| location.line()), ..FileError::new(message) }
    })
}

/// The key or index, line and contents of each entry of a YAML collection. Empty for a scalar.
#[derive(Default)]
pub(crate) struct Outline(Vec<(String, u64, Outline)>);

impl Outline {
    /// Parses `text`. The outline is empty if that fails.
    pub fn of(text: &str) -> Outline {
        from_yaml(text).unwrap_or_default()
    }

    /// Returns the line of each key of `path`, up to the first that is missing.
    fn lines(&self, path: &str) -> impl Iterator<Item = u64> {
        path.split('.').scan(self, |current, key| {
            let (_, line, child) = current.0.iter().find(|(other, ..)| other == key)?;
            *current = child;
            Some(*line)
        })
    }

    pub fn has(&self, path: &str) -> bool {
        self.lines(path).count() == path.split('.').count()
    }
}

impl<'de> Deserialize<'de> for Outline {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Outline, D::Error> {
        input.deserialize_any(Outline::default())
    }
}

macro_rules! ignore_scalars {
    ($($method:ident($($type:ty)?)),+) => {$(
        fn $method<E>(self $(, _: $type)?) -> Result<Outline, E> {
            Ok(self)
        }
    )+};
}

impl<'de> Visitor<'de> for Outline {
    type Value = Outline;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any value")
    }

    ignore_scalars!(visit_bool(bool), visit_i64(i64), visit_u64(u64), visit_f64(f64), visit_str(&str));
    ignore_scalars!(visit_unit(), visit_none());

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut items: A) -> Result<Outline, A::Error> {
        while let Some(item) = items.next_element::<Spanned<Outline>>()? {
            self.0.push((self.0.len().to_string(), item.referenced.line(), item.value));
        }
        Ok(self)
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut entries: A) -> Result<Outline, A::Error> {
        while let Some((key, value)) = entries.next_entry::<Spanned<String>, Outline>()? {
            self.0.push((key.value, key.referenced.line(), value));
        }
        Ok(self)
    }
}
