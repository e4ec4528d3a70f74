//! Link bandwidth.

use serde::{Deserialize, Serialize};

use crate::{Duration, KnobKind, ParamField};

/// The capacity of a directed link, in bytes per second.
///
/// A message occupies the link for its size divided by the bandwidth, and messages sent in the meantime
/// queue behind it. Propagation delay (the link's latency) does not hold up other messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Bandwidth(pub u64);

/// Unit suffixes and their size in bits per second: byte units first, each group from largest to smallest.
const UNITS: [(&str, u64); 8] = [
    ("GB/s", 8_000_000_000),
    ("MB/s", 8_000_000),
    ("KB/s", 8_000),
    ("B/s", 8),
    ("Gbit/s", 1_000_000_000),
    ("Mbit/s", 1_000_000),
    ("kbit/s", 1_000),
    ("bit/s", 1),
];

impl Bandwidth {
    /// Infinite bandwidth, so transmission takes no time.
    pub const UNLIMITED: Bandwidth = Bandwidth(u64::MAX);

    /// The largest finite bandwidth, 1 TB/s.
    pub const MAX: Bandwidth = Bandwidth(1_000_000_000_000);

    /// Returns `true` if the bandwidth is finite.
    pub fn is_limited(self) -> bool {
        self != Bandwidth::UNLIMITED
    }

    /// Returns `true` if the bandwidth is unlimited or between 1 B/s and [`Bandwidth::MAX`].
    pub fn is_valid(self) -> bool {
        !self.is_limited() || (1..=Bandwidth::MAX.0).contains(&self.0)
    }

    /// Returns the time needed to transmit `bytes` bytes, rounded up to a whole microsecond.
    pub fn transmission_time(self, bytes: u32) -> Duration {
        if self.is_limited() {
            Duration((u64::from(bytes) * 1_000_000).div_ceil(self.0.max(1)))
        } else {
            Duration::ZERO
        }
    }
}

impl ParamField for Bandwidth {
    fn parse(text: &str, _: &KnobKind) -> Result<Bandwidth, String> {
        let invalid = || "expected a bandwidth such as 100KB/s, 10Mbit/s or unlimited".to_owned();
        let text = text.trim();
        if text == "unlimited" {
            return Ok(Bandwidth::UNLIMITED);
        }
        let unit_start = text.find(|c: char| !c.is_ascii_digit() && c != '.').ok_or_else(invalid)?;
        let (number, unit) = text.split_at(unit_start);
        let matches_unit = |name: &str| name.eq_ignore_ascii_case(unit.trim());
        let (_, unit_bits) = UNITS.into_iter().find(|(name, _)| matches_unit(name)).ok_or_else(invalid)?;
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        if whole.is_empty() || whole.len() > 13 || fraction.len() > 9 {
            return Err(invalid());
        }
        let whole: u128 = whole.parse().map_err(|_| invalid())?;
        let scale = 10u128.pow(fraction.len() as u32);
        let fraction: u128 = if fraction.is_empty() { 0 } else { fraction.parse().map_err(|_| invalid())? };
        let bytes = (whole * scale + fraction) * u128::from(unit_bits) / (scale * 8);
        match u64::try_from(bytes).map(Bandwidth) {
            Ok(bandwidth) if (1..=Bandwidth::MAX.0).contains(&bandwidth.0) => Ok(bandwidth),
            _ => Err("must be between 1B/s and 1000GB/s, or unlimited".to_owned()),
        }
    }

    fn format(&self) -> String {
        if !self.is_limited() {
            return "unlimited".to_owned();
        }
        let divides_evenly = |(_, bits): &&(&str, u64)| self.0.is_multiple_of(bits / 8);
        match UNITS[..3].iter().find(divides_evenly) {
            Some((unit, bits)) if self.0 > 0 => format!("{}{unit}", self.0 / (bits / 8)),
            _ => format!("{}B/s", self.0),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<Bandwidth, String> {
        Bandwidth::parse(text, &KnobKind::Bandwidth)
    }

    #[test]
    fn format_and_parse_round_trip() {
        for text in ["unlimited", "1B/s", "1500B/s", "64KB/s", "10MB/s", "1GB/s", "1000GB/s"] {
            assert_eq!(parse(text).unwrap().format(), text);
        }
        assert_eq!(parse("10Mbit/s"), Ok(Bandwidth(1_250_000)));
        assert_eq!(parse("1.5 KB/s"), Ok(Bandwidth(1_500)));
        for text in ["", "fast", "10", "0B/s", "7bit/s", "1001GB/s", "-1KB/s", "KB/s", "1e9B/s", "1..2KB/s"] {
            assert!(parse(text).is_err(), "{text}");
        }
    }

    #[test]
    fn transmission_time_is_size_over_bandwidth() {
        assert_eq!(Bandwidth(1_000).transmission_time(500), Duration::millis(500));
        assert_eq!(Bandwidth(3).transmission_time(1), Duration(333_334));
        assert_eq!(Bandwidth::UNLIMITED.transmission_time(u32::MAX), Duration::ZERO);
    }
}
