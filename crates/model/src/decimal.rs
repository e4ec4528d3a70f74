//! Numbers as people write them.

/// Reads `2`, `2.5` or `.5`: no sign, no exponent. Up to 15 digits it gives what `str::parse` does, whose tables
/// would be 13 KB of every page.
pub fn decimal(text: &str) -> Option<f64> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let mut number = None;
    for digit in whole.chars().chain(fraction.chars()) {
        number = Some(number.unwrap_or(0.0) * 10.0 + f64::from(digit.to_digit(10)?));
    }
    Some(number? / fraction.bytes().fold(1.0, |unit, _| unit * 10.0)).filter(|number| number.is_finite())
}

#[test]
fn decimals_are_read_as_the_standard_library_reads_them() {
    for text in ["0", "2.5", ".5", "7.", "0.001", "99.9999", "0.1234567890123", "", ".", "1.2.3", "x"] {
        assert_eq!(decimal(text), text.parse().ok(), "{text}");
    }
    assert_eq!(["-1", "1e3", "NaN", &"9".repeat(400)].map(decimal), [None; 4]);
}
