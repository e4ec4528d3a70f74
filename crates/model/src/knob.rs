//! Knobs: the typed, range-checked parameters that configure a run.

use std::fmt::Debug;

use serde::Serialize;

use crate::Duration;

/// The type and valid range of a knob.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case", tag = "kind")]
pub enum KnobKind {
    /// On or off.
    Flag,
    /// A switch that lets the learner disable one of the protocol's rules.
    Rule {
        /// The [`crate::Rule::id`] of the rule to switch.
        rule: &'static str,
    },
    /// A duration.
    #[serde(rename = "span")]
    Duration {
        /// The minimum, inclusive.
        min: Duration,
        /// The maximum, inclusive.
        max: Duration,
    },
    /// An integer.
    Count {
        /// The minimum, inclusive.
        min: u64,
        /// The maximum, inclusive.
        max: u64,
    },
    /// A probability, stored in parts per million and displayed as a percentage.
    #[serde(rename = "chance")]
    Probability,
    /// One of a fixed set of options.
    Choice {
        /// The names of the options.
        options: &'static [&'static str],
    },
    /// A latency distribution: `constant 5ms`, `uniform 3ms 7ms`, `normal 5ms 2ms`,
    /// `exponential 5ms`, `pareto 5ms 2.5`.
    Latency,
    /// A bandwidth: `100KB/s`, `10Mbit/s` or `unlimited`.
    Bandwidth,
    /// A list of strings separated by `|`.
    #[serde(rename = "texts")]
    StringList,
}

impl KnobKind {
    /// Returns the kind for a duration in `min..=max`.
    pub const fn duration(min: Duration, max: Duration) -> KnobKind {
        KnobKind::Duration { min, max }
    }

    /// Returns the kind for an integer in `min..=max`.
    pub const fn count(min: u64, max: u64) -> KnobKind {
        KnobKind::Count { min, max }
    }

    /// Returns the kind for a switch that controls the rule with the given id.
    pub const fn rule(rule: &'static str) -> KnobKind {
        KnobKind::Rule { rule }
    }
}

/// A configurable parameter of a protocol or its environment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Knob {
    /// The `kebab-case` name used in scripts, links and `--set`.
    pub name: &'static str,
    /// A one-sentence description.
    #[serde(rename = "about")]
    pub description: &'static str,
    /// The heading of the group that starts with this knob, such as "Cache". Empty for all other knobs.
    #[serde(skip_serializing_if = "str::is_empty")]
    pub group: &'static str,
    /// The knob's type and valid range.
    #[serde(flatten)]
    pub kind: KnobKind,
}

/// An error from setting a knob.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KnobError {
    /// No knob has the given name.
    #[error("unknown knob `{name}`; expected one of: {known}")]
    Unknown {
        /// The requested name.
        name: String,
        /// The valid names, separated by commas.
        known: String,
    },
    /// The value is malformed or out of range.
    #[error("invalid value `{text}` for `{name}`: {expected}")]
    InvalidValue {
        /// The knob's name.
        name: String,
        /// The rejected input.
        text: String,
        /// A description of the valid values.
        expected: String,
    },
}

/// A protocol's typed parameters. Implement this trait with [`crate::params!`].
pub trait Params: Clone + Debug + Default + PartialEq + Serialize + 'static {
    /// Returns all knobs in display order.
    fn knobs() -> &'static [Knob];

    /// Returns the knobs to offer with the current values. This differs from [`Params::knobs`] only if one knob's value
    /// brings others into being.
    fn current_knobs(&self) -> Vec<Knob> {
        Self::knobs().to_vec()
    }

    /// Returns `true` if setting this knob gives the others new defaults.
    fn sets_defaults(name: &str) -> bool {
        let _ = name;
        false
    }

    /// Returns a knob's value in the format that [`Params::set`] accepts, or `None` for an unknown name.
    fn get(&self, name: &str) -> Option<String>;

    /// Parses `text` and assigns it to a knob. Fails if the name is unknown or the value is invalid.
    fn set(&mut self, name: &str, text: &str) -> Result<(), KnobError>;

    /// Returns the error for an unknown knob name.
    fn unknown_knob(name: &str) -> KnobError {
        let known: Vec<_> = Self::knobs().iter().map(|knob| knob.name).collect();
        KnobError::Unknown { name: name.to_owned(), known: known.join(", ") }
    }
}

/// A type that can be used as a knob's value.
pub trait ParamField: Sized {
    /// Parses a value and checks it against the range of `kind`. The error describes the valid values.
    fn parse(text: &str, kind: &KnobKind) -> Result<Self, String>;
    /// Formats the value so that [`ParamField::parse`] accepts it.
    fn format(&self) -> String;
}

/// A [`ParamField`] with its type erased, so that [`params!`](crate::params) needs no code for each knob.
#[doc(hidden)]
pub trait AnyField {
    fn assign(&mut self, text: &str, kind: &KnobKind) -> Result<(), String>;
}

impl<T: ParamField> AnyField for T {
    fn assign(&mut self, text: &str, kind: &KnobKind) -> Result<(), String> {
        T::parse(text, kind).map(|value| *self = value)
    }
}

impl ParamField for bool {
    fn parse(text: &str, _: &KnobKind) -> Result<bool, String> {
        match text {
            "on" | "true" | "yes" | "1" => Ok(true),
            "off" | "false" | "no" | "0" => Ok(false),
            _ => Err("expected on or off".to_owned()),
        }
    }
    fn format(&self) -> String {
        (if *self { "on" } else { "off" }).to_owned()
    }
}

impl ParamField for Duration {
    fn parse(text: &str, kind: &KnobKind) -> Result<Duration, String> {
        let duration: Duration = text.parse().map_err(|e: crate::ParseTimeError| e.to_string())?;
        match kind {
            KnobKind::Duration { min, max } if duration < *min || duration > *max => {
                Err(format!("must be between {min} and {max}"))
            }
            _ => Ok(duration),
        }
    }
    fn format(&self) -> String {
        self.to_string()
    }
}

impl ParamField for u64 {
    fn parse(text: &str, kind: &KnobKind) -> Result<u64, String> {
        match kind {
            KnobKind::Count { min, max } => text
                .parse()
                .ok()
                .filter(|n| (*min..=*max).contains(n))
                .ok_or_else(|| format!("expected an integer from {min} to {max}")),
            _ => text.parse().map_err(|_| "expected an integer".to_owned()),
        }
    }
    fn format(&self) -> String {
        self.to_string()
    }
}

/// A probability in parts per million.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, serde::Deserialize,
)]
pub struct Probability(pub u32);

impl ParamField for Probability {
    fn parse(text: &str, _: &KnobKind) -> Result<Probability, String> {
        let invalid = || "expected a percentage from 0% to 100%, such as 2.5%".to_owned();
        let percent =
            crate::parse_decimal(text.trim().trim_end_matches('%').trim_end()).ok_or_else(invalid)?;
        if !(0.0..=100.0).contains(&percent) {
            return Err(invalid());
        }
        Ok(Probability((percent * 10_000.0 + 0.5) as u32))
    }
    fn format(&self) -> String {
        crate::format_decimal(self.0.into(), 4) + "%"
    }
}

/// The parameters of a protocol that has no knobs.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct NoParams {}

impl Params for NoParams {
    fn knobs() -> &'static [Knob] {
        &[]
    }
    fn get(&self, _: &str) -> Option<String> {
        None
    }
    fn set(&mut self, name: &str, _: &str) -> Result<(), KnobError> {
        Err(Self::unknown_knob(name))
    }
}

/// Declares a parameter struct and implements [`Params`] for it.
///
/// Each field's one-line doc comment becomes the knob's description. A heading such as `["Cache"]` before a
/// field starts a new group.
///
/// ```
/// use faultline_model::{Duration, KnobKind, Params, params};
/// params! {
///     /// Example parameters.
///     pub struct Knobs {
///         /// Time to wait for a response.
///         "timeout" timeout: Duration = Duration::millis(100),
///             KnobKind::duration(Duration::millis(1), Duration::secs(10));
///         /// Whether to retry after a timeout.
///         "retry" retry: bool = true, KnobKind::Flag;
///     }
/// }
/// let mut knobs = Knobs::default();
/// knobs.set("timeout", "250ms").unwrap();
/// assert_eq!(knobs.timeout, Duration::millis(250));
/// assert!(knobs.set("timeout", "1min").unwrap_err().to_string().contains("between 1ms and 10s"));
/// ```
#[macro_export]
macro_rules! params {
    ($(#[$meta:meta])* $vis:vis struct $name:ident {
        $(
            $([$group:literal])?
            #[doc = $description:literal] $knob:literal $field:ident: $type:ty = $default:expr, $kind:expr;
        )+
    }) => {
        $(#[$meta])*
        #[derive(Clone, Debug, PartialEq, ::serde::Serialize)]
        $vis struct $name {
            $(#[doc = $description] pub $field: $type,)+
        }
        impl Default for $name {
            fn default() -> Self {
                $name { $($field: $default,)+ }
            }
        }
        impl $crate::Params for $name {
            fn knobs() -> &'static [$crate::Knob] {
                const KNOBS: &[$crate::Knob] = &[
                    $($crate::Knob {
                        name: $knob,
                        description: $description.trim_ascii(),
                        group: concat!($($group)?),
                        kind: $kind,
                    },)+
                ];
                KNOBS
            }
            fn get(&self, name: &str) -> Option<String> {
                match name {
                    $($knob => Some($crate::ParamField::format(&self.$field)),)+
                    _ => None,
                }
            }
            fn set(&mut self, name: &str, text: &str) -> Result<(), $crate::KnobError> {
                let index = Self::knobs().iter().position(|knob| knob.name == name);
                let index = index.ok_or_else(|| Self::unknown_knob(name))?;
                let fields: &mut [&mut dyn $crate::AnyField] = &mut [$(&mut self.$field),+];
                fields[index].assign(text, &Self::knobs()[index].kind).map_err(|expected| {
                    $crate::KnobError::InvalidValue { name: name.to_owned(), text: text.to_owned(), expected }
                })
            }
        }
    };
}

/// Declares an enum for use as a [`KnobKind::Choice`] knob, with a name for each variant.
///
/// ```
/// faultline_model::choice! {
///     /// The policy for resolving ties.
///     pub enum TieBreak {
///         /// Keep the existing value.
///         Keep = "keep",
///         /// Take the incoming value.
///         Incoming = "incoming",
///     }
/// }
/// assert_eq!(TieBreak::OPTIONS, ["keep", "incoming"]);
/// ```
#[macro_export]
macro_rules! choice {
    ($(#[$meta:meta])* $vis:vis enum $name:ident {
        $($(#[$doc:meta])* $value:ident = $word:literal,)+
    }) => {
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, ::serde::Serialize)]
        #[allow(missing_docs)]
        $vis enum $name { $($(#[$doc])* $value,)+ }
        impl $name {
            /// The names of the variants, in declaration order.
            pub const OPTIONS: &'static [&'static str] = &[$($word,)+];
        }
        impl $crate::ParamField for $name {
            fn parse(text: &str, _: &$crate::KnobKind) -> Result<Self, String> {
                match text {
                    $($word => Ok($name::$value),)+
                    _ => Err(format!("expected one of: {}", Self::OPTIONS.join(", "))),
                }
            }
            fn format(&self) -> String {
                match self { $($name::$value => $word.to_owned(),)+ }
            }
        }
    };
}
