//! Line patterns: ShiViz-style regular expressions with the named groups `host`, `clock` and `event`.

use faultline_i18n::{msg, tr};
use regex_lite::Regex;

use crate::clocks::Clocks;

const EVENT_FIRST: &str = r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})";

/// Common log layouts, as `(label, pattern)` pairs.
pub const PRESETS: [(&str, &str); 6] = [
    (msg!("Host and clock, then the event on the next line"), r"(?<host>\S*) (?<clock>{.*}) *\n(?<event>.*)"),
    (msg!("Event, then host and clock on the next line"), EVENT_FIRST),
    (msg!("Host, clock and event on one line"), r"(?<host>\S*) (?<clock>{.*}) (?<event>.*)"),
    (msg!("Event, host and clock on one line"), r"(?<event>.*) (?<host>\S+) (?<clock>{.*})"),
    (
        msg!("Akka actor log"),
        r"\[\w+\] \[(?<date>[^ ]+ [^ ]+)\] [^ ]+ \[akka://\S*/(?<host>\w+)\] (?<clock>.*\}) (?<event>.*)",
    ),
    (
        msg!("TLA+ error trace"),
        r#"^State \d+: <(?<event>\w*) .*>\n/\\ Host = (?<host>.*)\n/\\ Clock = "(?<clock>.*)"(\n/\\ .*)*"#,
    ),
];

const MAX_PATTERN_BYTES: usize = 2_000;
/// The number of bytes of a log that [`detect_pattern`] examines.
const SAMPLE_BYTES: usize = 40_000;

/// A compiled line pattern.
#[derive(Clone, Debug)]
pub struct Pattern(Regex);

impl Pattern {
    /// Compiles a pattern.
    ///
    /// # Errors
    ///
    /// Returns a sentence for the user if the pattern is invalid or lacks a required group.
    pub fn new(source: &str) -> Result<Pattern, String> {
        if source.len() > MAX_PATTERN_BYTES {
            return Err(tr!("The pattern is longer than {max} characters.", max = MAX_PATTERN_BYTES));
        }
        let has_group =
            |name: &str| source.contains(&format!("(?<{name}>")) || source.contains(&format!("(?P<{name}>"));
        if let Some(name) = ["host", "clock", "event"].into_iter().find(|name| !has_group(name)) {
            return Err(tr!("The pattern needs a named group (?<{name}>…)."));
        }
        compile(source).map(Pattern).map_err(|error| tr!("The pattern is invalid: {error}."))
    }

    pub(crate) fn regex(&self) -> &Regex {
        &self.0
    }
}

/// Compiles a multiline regular expression written for JavaScript.
pub(crate) fn compile(source: &str) -> Result<Regex, regex_lite::Error> {
    Regex::new(&format!("(?m){}", escape_literal_braces(source)))
}

/// Escapes each `{` that doesn't start a repetition. JavaScript treats these as literals.
fn escape_literal_braces(source: &str) -> String {
    let mut output = String::with_capacity(source.len() + 8);
    let mut escaped = false;
    for (offset, c) in source.char_indices() {
        let is_repetition = || {
            let inner = source[offset + 1..].split_once('}').map_or("", |(inner, _)| inner);
            inner.starts_with(|c: char| c.is_ascii_digit())
                && inner.chars().all(|c| c.is_ascii_digit() || c == ',')
        };
        if c == '{' && !escaped && !is_repetition() {
            output.push('\\');
        }
        escaped = c == '\\' && !escaped;
        output.push(c);
    }
    output
}

/// Returns the preset that finds the most events at the start of a log, or `None` if none finds any.
pub fn detect_pattern(text: &str) -> Option<&'static str> {
    let sample = &text[..text.floor_char_boundary(SAMPLE_BYTES)];
    let (clocks, masked) = Clocks::mask(sample);
    // The two-line layouts match each other's logs, off by one line. The last line tells them apart.
    let last_line = text.trim_end().lines().next_back().unwrap_or_default();
    let ends_with_clock = last_line.ends_with('}') && Clocks::any_in(last_line);
    let score = |source: &'static str| {
        let pattern = Pattern::new(source).ok()?;
        let (mut events, mut with_text) = (0, 0);
        for groups in pattern.regex().captures_iter(&masked) {
            let group = |name: &str| groups.name(name).map_or("", |group| group.as_str());
            if clocks.resolve(group("host"), group("clock")).is_some() {
                events += 1;
                with_text += usize::from(!group("event").trim().is_empty());
            }
        }
        (events > 0).then_some(((events, with_text, ends_with_clock && source == EVENT_FIRST), source))
    };
    // `max_by_key` keeps the last of equals, and earlier presets should win.
    let scores = PRESETS.iter().rev().filter_map(|(_, source)| score(source));
    scores.max_by_key(|(score, _)| *score).map(|(_, source)| source)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accepts_shiviz_patterns() {
        for (_, source) in PRESETS {
            Pattern::new(source).unwrap();
        }
        let tla =
            r#"^State [0-9]+: <(?<event>\w*) .*>\n\/\\ Host = (?<host>.*)\n\/\\ Clock = "(?<clock>.*)""#;
        Pattern::new(tla).unwrap();
        assert_eq!(escape_literal_braces(r"{.*} \{ \d{1,3} a{2} {"), r"\{.*} \{ \d{1,3} a{2} \{");
    }

    #[test]
    fn explains_invalid_patterns() {
        let error = |source: &str| Pattern::new(source).unwrap_err();
        assert!(error(r"(?<host>\S*) (?<event>.*)").contains("(?<clock>…)"));
        assert!(error(r"(?<host>\S*) (?<clock>.*) (?<event>.*").contains("is invalid"));
        assert!(error(&"x".repeat(3_000)).contains("2000 characters"));
    }
}
