//! Units of measurement and number formatting.

use serde::{Deserialize, Serialize};

/// The unit of a measured or published value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Unit {
    /// Milliseconds of simulated time. Values of 1,000 or more are formatted as seconds.
    Millis,
    /// Hours of simulated time. Values below 2 are formatted as minutes.
    Hours,
    /// A proportion from 0 to 1, formatted as a percentage.
    #[serde(rename = "share")]
    Fraction,
    /// A count, or the mean of several counts.
    Count,
    /// A dimensionless number.
    Number,
}

impl Unit {
    /// Formats `value` for display, such as "287 ms", "5.2%", or "1.58".
    pub fn format(self, value: f64) -> String {
        match self {
            Unit::Millis if value >= 1_000.0 => format!("{} s", format_number(value / 1_000.0)),
            Unit::Millis => format!("{} ms", format_number(value)),
            Unit::Hours if value >= 2.0 => format!("{} h", format_number(value)),
            Unit::Hours => format!("{} min", format_number(value * 60.0)),
            Unit::Fraction => format!("{}%", format_number(value * 100.0)),
            Unit::Count | Unit::Number => format_number(value),
        }
    }
}

/// Formats `value` to about four significant digits, without trailing zeros.
fn format_number(value: f64) -> String {
    let magnitude = value.abs();
    let decimals = match magnitude {
        _ if magnitude >= 1_000.0 => 0,
        _ if magnitude >= 100.0 => 1,
        _ if magnitude >= 10.0 => 2,
        _ if magnitude >= 1.0 => 3,
        _ => 4,
    };
    let text = format!("{value:.decimals$}");
    let text = if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.') } else { &text };
    // A tiny negative value rounds to "-0".
    if text == "-0" { "0".to_owned() } else { text.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_with_unit_and_no_trailing_zeros() {
        assert_eq!(Unit::Millis.format(287.0), "287 ms");
        assert_eq!(
            (Unit::Millis.format(3_624.0), Unit::Millis.format(10_000.0)),
            ("3.624 s".into(), "10 s".into())
        );
        assert_eq!(Unit::Fraction.format(0.052_3), "5.23%");
        assert_eq!(Unit::Fraction.format(1.0), "100%");
        assert_eq!(Unit::Count.format(3.0), "3");
        assert_eq!(Unit::Number.format(1.581_98), "1.582");
        assert_eq!(Unit::Number.format(0.0), "0");
        assert_eq!(Unit::Count.format(-1e-9), "0");
        assert_eq!(Unit::Number.format(-0.25), "-0.25");
    }
}
