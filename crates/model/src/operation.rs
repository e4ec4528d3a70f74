//! Client operations and their text syntax, declared with [`operations!`].

use std::borrow::Borrow;
use std::fmt::{self, Display};
use std::ops::{Deref, RangeInclusive};
use std::str::FromStr;
use std::sync::Arc;

use serde::Serialize;

use crate::{Data, Duration};

/// The operations that a protocol's nodes accept. Implement this trait with [`operations!`].
pub trait Operation: Data + Display + FromStr<Err = String> {
    /// Returns the operations that nodes with the given role accept.
    fn forms(role: &str) -> Vec<OpForm>;

    /// Returns the administrative operations; see [`crate::Protocol::accepts_admin_operations`].
    fn admin_forms() -> Vec<OpForm> {
        Self::forms("administrator")
    }
}

/// A description of one kind of operation, used by menus and workloads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct OpForm {
    /// The display name, such as "Write".
    pub name: &'static str,
    /// A complete operation that serves as the default input, such as "write x=1".
    pub example: String,
    /// The template that workloads generate operations from, such as "write {key}={value}".
    ///
    /// `{key}` expands to a key such as "k3", `{value}` to an integer that is unique within the run, and
    /// `{old}` to the value of an earlier operation.
    pub template: String,
}

impl OpForm {
    /// Creates a form from an example and a workload template.
    pub fn new(name: &'static str, example: &str, template: &str) -> OpForm {
        OpForm { name, example: example.to_owned(), template: template.to_owned() }
    }

    /// Creates a form whose template has no placeholders.
    pub fn fixed(name: &'static str, text: &str) -> OpForm {
        OpForm::new(name, text, text)
    }

    /// Creates a form for [`operations!`]. Placeholders that workloads cannot fill get the example's values.
    #[doc(hidden)]
    pub fn from_syntax(name: &'static str, syntax: &str, example: &str) -> OpForm {
        let values = match_syntax(syntax, example).unwrap_or_default();
        assert!(!values.is_empty() || !syntax.contains('{'), "`{example}` does not match `{syntax}`");
        let mut values = values.into_iter();
        let template = fill_slots(syntax, |slot| match (slot, values.next()) {
            ("key" | "value" | "old", _) => format!("{{{slot}}}"),
            (_, value) => value.unwrap_or_default().to_owned(),
        });
        OpForm { name, example: example.to_owned(), template }
    }
}

/// A short, cheaply cloned string that holds a key, a value or a name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub struct Symbol(Arc<str>);

impl Symbol {
    /// The maximum length of a parsed symbol, in characters.
    pub const MAX_CHARS: usize = 32;
}

impl Default for Symbol {
    fn default() -> Symbol {
        Symbol::from("")
    }
}
impl Deref for Symbol {
    type Target = str;
    fn deref(&self) -> &str {
        &self.0
    }
}
impl Display for Symbol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self)
    }
}
impl From<&str> for Symbol {
    fn from(text: &str) -> Symbol {
        Symbol(text.into())
    }
}
impl From<String> for Symbol {
    fn from(text: String) -> Symbol {
        Symbol(text.into())
    }
}
impl Borrow<str> for Symbol {
    fn borrow(&self) -> &str {
        self
    }
}
impl PartialEq<str> for Symbol {
    fn eq(&self, other: &str) -> bool {
        **self == *other
    }
}
impl PartialEq<&str> for Symbol {
    fn eq(&self, other: &&str) -> bool {
        **self == **other
    }
}

/// A type that can be an argument of an operation.
pub trait Argument: Display + PartialOrd + Sized {
    /// Parses an argument. Returns `None` if the text is invalid.
    fn parse(text: &str) -> Option<Self>;
    /// Describes the valid input for error messages, such as "an integer".
    fn expected() -> String;
}

impl Argument for Symbol {
    fn parse(text: &str) -> Option<Symbol> {
        let is_valid = text.chars().count() <= Symbol::MAX_CHARS && !text.chars().any(char::is_control);
        is_valid.then(|| Symbol::from(text))
    }
    fn expected() -> String {
        format!("one word of at most {} characters", Symbol::MAX_CHARS)
    }
}

impl Argument for Duration {
    fn parse(text: &str) -> Option<Duration> {
        text.parse().ok()
    }
    fn expected() -> String {
        "a duration such as 10ms or 2s".to_owned()
    }
}

macro_rules! impl_integer_argument {
    ($($type:ty),+) => {$(
        impl Argument for $type {
            fn parse(text: &str) -> Option<$type> {
                text.parse().ok()
            }
            fn expected() -> String {
                "an integer".to_owned()
            }
        }
    )+};
}
impl_integer_argument!(u32, u64, i64);

/// Parses the argument in a slot and checks its range. The error describes the valid values.
#[doc(hidden)]
pub fn parse_argument<T: Argument>(
    slot: &str,
    text: &str,
    range: Option<RangeInclusive<T>>,
) -> Result<T, String> {
    let slot = slot.replace('_', " ");
    let value = T::parse(text).ok_or_else(|| format!("the {slot} must be {}", T::expected()))?;
    match range {
        Some(range) if !range.contains(&value) => {
            Err(format!("the {slot} must be {} from {} to {}", T::expected(), range.start(), range.end()))
        }
        _ => Ok(value),
    }
}

/// Matches `text` against a syntax such as "write {key}={value}" and returns the text in each `{slot}`.
#[doc(hidden)]
pub fn match_syntax<'t>(syntax: &str, text: &'t str) -> Option<Vec<&'t str>> {
    let (mut patterns, mut tokens) = (syntax.split(' '), text.split_whitespace());
    let mut values = vec![];
    loop {
        match (patterns.next(), tokens.next()) {
            (None, None) => return Some(values),
            (Some(pattern), Some(token)) => match_token(pattern, token, &mut values)?,
            _ => return None,
        }
    }
}

fn match_token<'t>(mut pattern: &str, mut token: &'t str, values: &mut Vec<&'t str>) -> Option<()> {
    while let Some((prefix, rest)) = pattern.split_once('{') {
        token = token.strip_prefix(prefix)?;
        pattern = rest.split_once('}')?.1;
        let separator = pattern.split('{').next().unwrap_or_default();
        let end = if separator.is_empty() { token.len() } else { token.find(separator)? };
        let (value, remainder) = token.split_at(end);
        values.push(Some(value).filter(|value| !value.is_empty())?);
        token = remainder;
    }
    token.eq_ignore_ascii_case(pattern).then_some(())
}

/// Replaces each slot in `syntax` with the result of calling `value_for` on the slot's name.
fn fill_slots(syntax: &str, mut value_for: impl FnMut(&str) -> String) -> String {
    let mut parts = syntax.split('{');
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (slot, rest) = part.split_once('}').unwrap_or((part, ""));
        text.push_str(&value_for(slot));
        text.push_str(rest);
    }
    text
}

/// Formats an operation in the syntax that its parser accepts.
#[doc(hidden)]
pub fn write_operation(f: &mut fmt::Formatter<'_>, syntax: &str, values: &[&dyn Display]) -> fmt::Result {
    let mut values = values.iter();
    f.write_str(&fill_slots(syntax, |_| values.next().map(ToString::to_string).unwrap_or_default()))
}

/// Builds the error for an invalid operation. It lists the examples, followed by the argument error if the
/// input matched an operation's syntax.
#[doc(hidden)]
pub fn invalid_operation_message(examples: &[&str], argument_error: Option<String>) -> String {
    let mut text = String::from("expected ");
    for (i, example) in examples.iter().enumerate() {
        text.push_str(if i == 0 {
            "`"
        } else if i + 1 == examples.len() {
            " or `"
        } else {
            ", `"
        });
        text.push_str(example);
        text.push('`');
    }
    argument_error.map_or(text.clone(), |error| format!("{text}; {error}"))
}

/// Declares an enum of operations and implements [`Operation`], `Display` and `FromStr` for it.
///
/// The roles after the enum's `for` accept every operation by default. Each variant lists its arguments, its
/// syntax and an example, and may also have:
///
/// - a range in brackets that bounds an argument;
/// - a third string that replaces the variant's name in menus;
/// - `for "role"` to override the default roles;
/// - `workload "template"` to override the [`OpForm::template`].
///
/// ```
/// use faultline_model::{Operation, Symbol, operations};
/// operations! {
///     /// The operations of a key-value store.
///     pub enum Op for "client" {
///         Write(key: Symbol, value: Symbol) = "write {key}={value}", "write x=1";
///         Credit(amount: u64[1..=100]) = "credit {amount}", "credit 5", "Deposit";
///         Reboot = "reboot", "reboot" for "server" | "monitor";
///     }
/// }
/// let write: Op = "write x=red".parse().unwrap();
/// assert_eq!(write, Op::Write("x".into(), "red".into()));
/// assert_eq!(write.to_string(), "write x=red");
/// let error = "credit 500".parse::<Op>().unwrap_err();
/// assert_eq!(
///     error,
///     "expected `write x=1`, `credit 5` or `reboot`; the amount must be an integer from 1 to 100"
/// );
/// let names: Vec<&str> = Op::forms("client").into_iter().map(|form| form.name).collect();
/// assert_eq!(names, ["Write", "Deposit"]);
/// ```
#[macro_export]
macro_rules! operations {
    ($(#[$meta:meta])* $vis:vis enum $name:ident for $($role:literal)|+ {
        $($(#[$doc:meta])* $variant:ident $(($($slot:ident: $type:ty $([$range:expr])?),+ $(,)?))?
            = $syntax:literal, $example:literal $(, $title:literal)? $(for $($by:literal)|+)? $(workload $template:literal)?;)+
    }) => {
        $(#[$meta])*
        #[derive(Clone, Debug, PartialEq, Eq, Hash, ::serde::Serialize)]
        #[allow(missing_docs)]
        $vis enum $name { $($(#[$doc])* $variant $(($($type),+))?,)+ }

        impl ::std::fmt::Display for $name {
            fn fmt(&self, f: &mut ::std::fmt::Formatter<'_>) -> ::std::fmt::Result {
                match self {
                    $(Self::$variant $(($($slot),+))? => {
                        $crate::write_operation(f, $syntax, &[$($($slot as &dyn ::std::fmt::Display),+)?])
                    })+
                }
            }
        }

        impl ::std::str::FromStr for $name {
            type Err = String;

            fn from_str(text: &str) -> Result<Self, String> {
                let mut argument_error = None;
                $(if let Some(values) = $crate::match_syntax($syntax, text) {
                    let mut values = values.into_iter();
                    let mut parse = || -> Result<Self, String> {
                        $($(let $slot = $crate::parse_argument::<$type>(
                            stringify!($slot),
                            values.next().unwrap_or_default(),
                            None $(.or(Some($range)))?,
                        )?;)+)?
                        let _ = &mut values;
                        Ok(Self::$variant $(($($slot),+))?)
                    };
                    match parse() {
                        Ok(operation) => return Ok(operation),
                        Err(error) => argument_error = Some(error),
                    }
                })+
                Err($crate::invalid_operation_message(&[$($example),+], argument_error))
            }
        }

        impl $crate::Operation for $name {
            fn forms(role: &str) -> Vec<$crate::OpForm> {
                let default_roles: &[&str] = &[$($role),+];
                let mut forms = vec![];
                $(if None::<&[&str]> $(.or(Some(&[$($by),+])))? .unwrap_or(default_roles).contains(&role) {
                    let name = None::<&'static str> $(.or(Some($title)))?;
                    let form = $crate::OpForm::from_syntax(name.unwrap_or(stringify!($variant)), $syntax, $example);
                    $(let form = $crate::OpForm { template: $template.to_owned(), ..form };)?
                    forms.push(form);
                })+
                forms
            }
        }
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    crate::operations! {
        enum Op for "client" | "proposer" {
            Add(value: Symbol, at: Symbol) = "add {value} at {at}", "add milk at Sx";
            Swap(key: Symbol, old: Symbol, value: Symbol) = "cas {key} {old} {value}", "cas x 1 2", "Compare and set";
            Set(key: Symbol, value: Symbol) = "set {key}={value}", "set x=1";
            Wait(time: Duration[Duration::millis(1)..=Duration::secs(1)]) = "wait {time}", "wait 10ms" for "server" | "disk"
                workload "wait 1ms";
        }
    }

    #[test]
    fn format_and_parse_round_trip() {
        for text in ["add milk at Sx", "cas x 1 2", "set x=a=b", "wait 10ms"] {
            assert_eq!(text.parse::<Op>().unwrap().to_string(), text);
        }
        let too_long = format!("set x={}", "y".repeat(33));
        for text in
            ["", "add", "add milk to Sx", "set x", "set =1", "set x=", "cas x 1 2 3", "wait 2s", &too_long]
        {
            assert!(text.parse::<Op>().unwrap_err().starts_with("expected `add milk at Sx`, "), "{text}");
        }
    }

    #[test]
    fn forms_have_expected_templates_and_roles() {
        let forms = Op::forms("client");
        let templates: Vec<&str> = forms.iter().map(|form| form.template.as_str()).collect();
        assert_eq!(templates, ["add {value} at Sx", "cas {key} {old} {value}", "set {key}={value}"]);
        assert_eq!((forms[0].name, forms[1].name), ("Add", "Compare and set"));
        assert_eq!(["proposer", "server", "disk"].map(|role| Op::forms(role).len()), [3, 1, 1]);
        let wait = &Op::forms("server")[0];
        assert_eq!((wait.example.as_str(), wait.template.as_str()), ("wait 10ms", "wait 1ms"));
        assert!(Op::forms("monitor").is_empty());
    }
}
