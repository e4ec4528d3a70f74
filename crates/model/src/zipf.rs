//! The Zipf distribution, which models skewed key popularity.

/// A Zipf distribution over the keys `1..=n`, where key k has a probability proportional to 1/kˢ.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Zipf {
    /// The cumulative probability of each key, in units of 2⁻⁵³. The last entry is 2⁵³.
    cumulative: Vec<u64>,
}

/// The fixed-point representation of probability 1, matching the 53-bit precision of an `f64`.
const SCALE: u64 = 1 << 53;

impl Zipf {
    /// Creates a distribution over `key_count` keys (at least one) with the exponent given in thousandths.
    ///
    /// The table is computed with `libm` and stored as integers, so every platform samples the same keys.
    pub fn new(key_count: u32, exponent_thousandths: u32) -> Zipf {
        let exponent = f64::from(exponent_thousandths) / 1_000.0;
        let weight = |key: u32| libm::pow(f64::from(key), -exponent);
        let sum: f64 = (1..=key_count).map(weight).sum();
        let mut partial_sum = 0.0;
        let mut cumulative: Vec<u64> = (1..=key_count)
            .map(|key| {
                partial_sum += weight(key);
                (partial_sum / sum * SCALE as f64) as u64
            })
            .collect();
        if let Some(last) = cumulative.last_mut() {
            *last = SCALE;
        }
        Zipf { cumulative }
    }

    /// Maps 64 random bits to a key. Keys start at 1.
    pub fn sample(&self, bits: u64) -> u32 {
        let target = bits >> 11;
        self.cumulative.partition_point(|&bound| bound <= target) as u32 + 1
    }

    /// Returns the probability of `key`. Keys start at 1.
    #[cfg(test)]
    fn probability(&self, key: u32) -> f64 {
        let cumulative = |i: usize| self.cumulative.get(i).copied().unwrap_or(SCALE);
        let previous = (key as usize).checked_sub(2).map_or(0, cumulative);
        (cumulative((key as usize).saturating_sub(1)) - previous) as f64 / SCALE as f64
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Purpose, Rng};

    #[test]
    fn probabilities_match_formula() {
        for (keys, exponent) in [(1, 990), (10, 0), (10, 990), (1_000, 1_500), (10_000, 990)] {
            let zipf = Zipf::new(keys, exponent);
            let weight = |key: u32| libm::pow(f64::from(key), -f64::from(exponent) / 1_000.0);
            let sum: f64 = (1..=keys).map(weight).sum();
            for key in 1..=keys {
                let (expected, actual) = (weight(key) / sum, zipf.probability(key));
                assert!((expected - actual).abs() < 1e-12, "{keys} {exponent} {key}: {expected} {actual}");
            }
            assert_eq!(zipf.sample(0), 1);
            assert_eq!(zipf.sample(u64::MAX), keys);
        }
    }

    #[test]
    fn samples_pass_chi_squared_test() {
        let zipf = Zipf::new(20, 990);
        let sample_count = 100_000u32;
        let mut counts = std::collections::BTreeMap::<u32, f64>::new();
        for ordinal in 0..sample_count {
            let bits = Rng::new(1, Purpose::new("keys"), 0, ordinal.into()).next_u64();
            *counts.entry(zipf.sample(bits)).or_default() += 1.0;
        }
        // With 19 degrees of freedom, the chi-squared statistic exceeds 43.8 with probability 0.001.
        let expected = |key| zipf.probability(key) * f64::from(sample_count);
        let chi_squared_term = |key: u32| {
            let residual = counts.get(&key).copied().unwrap_or(0.0) - expected(key);
            residual * residual / expected(key)
        };
        let statistic: f64 = (1..=20).map(chi_squared_term).sum();
        assert!(statistic < 43.8, "{statistic}");
    }
}
