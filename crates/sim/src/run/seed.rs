//! Serializes seeds for JSON. JavaScript numbers are exact only up to 2^53, so larger seeds become strings.

use std::fmt;

use serde::de::{Error, Visitor};
use serde::{Deserializer, Serializer};

const EXACT_INTEGER_LIMIT: u64 = 1 << 53;

/// Serializes a seed as a number, or as a decimal string if it is too large.
pub fn serialize<S: Serializer>(seed: &u64, serializer: S) -> Result<S::Ok, S::Error> {
    if *seed < EXACT_INTEGER_LIMIT {
        serializer.serialize_u64(*seed)
    } else {
        serializer.serialize_str(&seed.to_string())
    }
}

/// Deserializes a seed from a number or a decimal string.
pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
    deserializer.deserialize_any(SeedVisitor)
}

struct SeedVisitor;

impl Visitor<'_> for SeedVisitor {
    type Value = u64;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a nonnegative integer or a string of digits")
    }
    fn visit_u64<E: Error>(self, seed: u64) -> Result<u64, E> {
        Ok(seed)
    }
    fn visit_i64<E: Error>(self, seed: i64) -> Result<u64, E> {
        u64::try_from(seed).map_err(|_| E::custom("the seed must not be negative"))
    }
    fn visit_str<E: Error>(self, text: &str) -> Result<u64, E> {
        text.parse().map_err(|_| E::custom("the seed must be an unsigned 64-bit integer"))
    }
}

#[cfg(test)]
mod tests {
    use crate::Scenario;

    #[test]
    fn seeds_round_trip_through_json() {
        for seed in [0, 42, (1 << 53) - 1, 1 << 53, u64::MAX] {
            let scenario = Scenario { seed, ..Scenario::default() };
            let text = serde_json::to_string(&scenario).unwrap();
            assert_eq!(text.contains(&format!("\"{seed}\"")), seed >= 1 << 53, "{text}");
            assert_eq!(serde_json::from_str::<Scenario>(&text).unwrap(), scenario);
        }
        for bad in ["-1", "\"x\"", "1.5", "\"99999999999999999999\"", "null"] {
            let text = format!("{{\"protocol\": \"raft\", \"seed\": {bad}}}");
            assert!(serde_json::from_str::<Scenario>(&text).is_err(), "{bad}");
        }
    }
}
