//! Formatting of times, durations and counts.

use faultline_i18n::tr;
use faultline_model::Time;

use crate::language::localize_decimal;

/// Formats a duration, such as "400 µs", "43 ms" or "1.87 s".
pub fn format_duration(micros: u64) -> String {
    match micros {
        0 => "0 ms".to_owned(),
        1..1_000 => format!("{micros} µs"),
        1_000..10_000 => format_tenths(micros, 1_000, "ms"),
        10_000..1_000_000 => format!("{} ms", (micros + 500) / 1_000),
        1_000_000..10_000_000 => {
            let hundredths = (micros + 5_000) / 10_000;
            localize_decimal(format!("{}.{:02} s", hundredths / 100, hundredths % 100))
        }
        _ => format_tenths(micros, 1_000_000, "s"),
    }
}

fn format_tenths(micros: u64, unit: u64, suffix: &str) -> String {
    let tenths = (micros * 10 + unit / 2) / unit;
    localize_decimal(format!("{}.{} {suffix}", tenths / 10, tenths % 10))
}

/// Formats the time until `due`, such as "in 43 ms". Returns "now" if `due` is not in the future.
pub fn format_time_until(due: Time, now: Time) -> String {
    match due.since(now).0 {
        0 => tr!("now").to_owned(),
        micros => tr!("in {duration}", duration = format_duration(micros)),
    }
}

/// Formats a simulation time, such as "1.871 s".
pub fn format_time(time: Time) -> String {
    let millis = (time.0 + 500) / 1_000;
    localize_decimal(format!("{}.{:03} s", millis / 1_000, millis % 1_000))
}

/// Formats a node's local clock and its offset, such as "1.871 s (+0 ms)". `offset` is in microseconds.
pub fn format_clock(now: Time, offset: i64) -> String {
    let reading = now.0.saturating_add_signed(offset);
    let sign = if offset < 0 { '−' } else { '+' };
    let magnitude = match offset.unsigned_abs() {
        0 => "0 ms".to_owned(),
        micros => format_duration(micros),
    };
    format!("{} ({sign}{magnitude})", format_time(Time(reading)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_durations() {
        let texts = [0, 400, 1_250, 43_499, 999_400, 1_871_003, 12_345_678].map(format_duration);
        assert_eq!(texts, ["0 ms", "400 µs", "1.3 ms", "43 ms", "999 ms", "1.87 s", "12.3 s"]);
    }

    #[test]
    fn formats_clock_with_offset() {
        assert_eq!(format_clock(Time(1_871_003), 0), "1.871 s (+0 ms)");
        assert_eq!(format_clock(Time(1_871_003), 5_000_000), "6.871 s (+5.00 s)");
        assert_eq!(
            format_clock(Time(1_000), -30_000),
            "0.000 s (−30 ms)",
            "the reading should saturate at zero"
        );
    }

    #[test]
    fn formats_time_until_due() {
        assert_eq!(format_time_until(Time(5), Time(5)), "now");
        assert_eq!(format_time_until(Time(5), Time(9)), "now");
        assert_eq!(format_time_until(Time(52_000), Time(9_000)), "in 43 ms");
    }
}
