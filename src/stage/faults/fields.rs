//! Form fields and their values, independent of how they are rendered.

use faultline_i18n::tr;
use faultline_model::{Duration, Latency, SortedMap};

/// A form field.
#[derive(Clone, Debug, PartialEq)]
pub struct Field {
    /// The field's key in [`Values`].
    pub key: &'static str,
    /// The English label, which is translated when rendered.
    pub label: &'static str,
    /// The type of input control.
    pub input: Input,
    /// The initial value.
    pub initial: String,
    /// The condition under which the field is visible.
    pub visibility: Visibility,
}

/// The condition under which a field is visible.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Visibility {
    Always,
    /// Hidden, but still holds a value.
    Never,
    /// Visible while the named field has one of these values.
    IfOneOf(&'static str, &'static [&'static str]),
    /// Visible while the named field contains this substring.
    IfContains(&'static str, &'static str),
}

/// A type of input control.
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// A single line of text.
    Text,
    /// A decimal number.
    Number,
    /// A slider from 0 to 100.
    Slider,
    /// A drop-down list of `(value, label)` pairs.
    Choice(Vec<(String, String)>),
    /// A checkbox, whose value is [`CHECKED`] or empty.
    Checkbox,
}

impl Field {
    /// Creates a text field.
    pub fn text(key: &'static str, label: &'static str, initial: impl Into<String>) -> Field {
        Field { key, label, input: Input::Text, initial: initial.into(), visibility: Visibility::Always }
    }

    /// Creates a numeric field.
    pub fn number(key: &'static str, label: &'static str, initial: impl ToString) -> Field {
        Field { input: Input::Number, ..Field::text(key, label, initial.to_string()) }
    }

    /// Creates a checkbox.
    pub fn checkbox(key: &'static str, label: &'static str, checked: bool) -> Field {
        Field { input: Input::Checkbox, ..Field::text(key, label, if checked { CHECKED } else { "" }) }
    }

    /// Creates a slider from 0 to 100.
    pub fn slider(key: &'static str, label: &'static str, initial: u32) -> Field {
        Field { input: Input::Slider, ..Field::number(key, label, initial) }
    }

    /// Creates a drop-down list from `(value, label)` pairs.
    pub fn choice(key: &'static str, label: &'static str, options: &[(&str, &str)], initial: &str) -> Field {
        let options =
            options.iter().map(|(value, label)| ((*value).to_owned(), (*label).to_owned())).collect();
        Field { input: Input::Choice(options), ..Field::text(key, label, initial) }
    }

    /// Sets the field's visibility.
    pub fn with_visibility(self, visibility: Visibility) -> Field {
        Field { visibility, ..self }
    }

    /// Makes the field visible only while the field `key` has one of `values`.
    pub fn visible_when(self, key: &'static str, values: &'static [&'static str]) -> Field {
        self.with_visibility(Visibility::IfOneOf(key, values))
    }
}

/// The value of a checked checkbox.
pub const CHECKED: &str = "yes";

/// The values of a form's fields, by key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Values(SortedMap<&'static str, String>);

impl Values {
    /// Returns the initial values of `fields`.
    pub fn from_fields(fields: &[Field]) -> Values {
        Values(fields.iter().map(|field| (field.key, field.initial.clone())).collect())
    }

    /// Returns a field's trimmed value, or an empty string if there is no such field.
    pub fn get(&self, key: &str) -> &str {
        self.0.get(key).map_or("", |value| value.trim())
    }

    /// Returns `true` if a field with this visibility is currently visible.
    pub fn is_visible(&self, visibility: Visibility) -> bool {
        match visibility {
            Visibility::Always => true,
            Visibility::Never => false,
            Visibility::IfOneOf(key, options) => options.contains(&self.get(key)),
            Visibility::IfContains(key, substring) => self.get(key).contains(substring),
        }
    }

    /// Returns a field's value exactly as typed.
    pub fn raw(&self, key: &str) -> &str {
        self.0.get(key).map_or("", String::as_str)
    }

    /// Returns `true` if the checkbox `key` is checked.
    pub fn is_checked(&self, key: &str) -> bool {
        self.get(key) == CHECKED
    }

    /// Sets a field's value.
    pub fn set(&mut self, key: &'static str, value: String) {
        self.0.insert(key, value);
    }

    /// Parses a duration from the number in the field `key` and the unit in the field "unit".
    pub fn duration_with_unit_field(&self, key: &str) -> Result<Duration, String> {
        let text = format!("{}{}", self.get(key), self.get("unit"));
        text.parse().map_err(|_| tr!("Enter a number, such as 20 or 1.5.").to_owned())
    }

    /// Parses a duration that includes its unit, such as "1.2s".
    pub fn duration(&self, key: &str) -> Result<Duration, String> {
        let text = self.get(key);
        let with_unit = if text == "0" { "0s" } else { text };
        with_unit.parse().map_err(|_| tr!("Enter a duration with a unit, such as 1.2s or 300ms.").to_owned())
    }

    /// Parses an integer in `min..=max`.
    pub fn integer(&self, key: &str, min: u32, max: u32) -> Result<u32, String> {
        let number = self.get(key).parse().ok().filter(|number| (min..=max).contains(number));
        number.ok_or_else(|| tr!("Enter a whole number from {min} to {max}.", min = min, max = max))
    }
}

/// The live preview displayed below a form's fields.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Preview {
    /// The equivalent script command.
    pub script_line: String,
    /// A description of the form's effect.
    pub description: String,
    /// A latency distribution to plot.
    pub latency: Option<Latency>,
}

/// Capitalizes `text` and appends a period unless it already ends in a period or question mark.
pub fn to_sentence(text: &str) -> String {
    let mut chars = text.chars();
    let mut result: String = chars.next().map(|first| first.to_uppercase().collect()).unwrap_or_default();
    result.extend(chars);
    if !result.ends_with(['.', '?']) {
        result.push('.');
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_typed_values() {
        let fields = [
            Field::number("value", "Value", 2.5),
            Field::choice("unit", "Unit", &[("ms", "ms"), ("s", "s")], "s"),
            Field::text("at", "At", " 0 "),
            Field::checkbox("both", "both ways", true),
        ];
        let mut values = Values::from_fields(&fields);
        assert_eq!(values.duration_with_unit_field("value"), Ok(Duration::millis(2_500)));
        assert_eq!(values.duration("at"), Ok(Duration::ZERO));
        assert!(values.is_checked("both") && !values.is_checked("missing"));
        assert!(values.integer("value", 1, 9).unwrap_err().ends_with("from 1 to 9."));
        values.set("at", "soon".to_owned());
        assert!(values.duration("at").unwrap_err().contains("1.2s"));
        assert_eq!(to_sentence("at most 3600s"), "At most 3600s.");
        assert_eq!(to_sentence("did you mean `crash`?"), "Did you mean `crash`?");
    }
}
