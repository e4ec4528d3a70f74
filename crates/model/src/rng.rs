//! Keyed randomness, in which each value depends on a key instead of a shared generator's position.
//!
//! For example, a message's latency depends only on the seed, the purpose, the link and the message's
//! sequence number on that link. Dropping one message therefore doesn't reshuffle all later latencies, and
//! two branches of a run differ only in the consequences of the intervention.

use rand::rngs::Xoshiro256PlusPlus;
use rand::{Rng as _, SeedableRng};

use crate::Duration;

/// A domain separator that gives each use of randomness an independent stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Purpose(u64);

impl Purpose {
    /// Derives a purpose from a name. Changing the name changes every value drawn for it.
    pub const fn new(name: &str) -> Purpose {
        // 64-bit FNV-1a.
        let bytes = name.as_bytes();
        let mut hash = 0xcbf2_9ce4_8422_2325u64;
        let mut i = 0;
        while i < bytes.len() {
            hash = (hash ^ bytes[i] as u64).wrapping_mul(0x0100_0000_01b3);
            i += 1;
        }
        Purpose(hash)
    }
}

/// A random number generator for one key. Uses xoshiro256++, which is stable across platforms and versions.
#[derive(Clone, Debug)]
pub struct Rng(Xoshiro256PlusPlus);

impl Rng {
    /// Creates the generator for the given key. `stream` usually identifies a node or a directed link.
    #[inline]
    pub fn new(seed: u64, purpose: Purpose, stream: u64, ordinal: u64) -> Rng {
        let mut key = mix(seed ^ purpose.0);
        key = mix(key ^ stream.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        key = mix(key ^ ordinal.wrapping_mul(0xbf58_476d_1ce4_e5b9));
        Rng(Xoshiro256PlusPlus::seed_from_u64(key))
    }

    /// Returns 64 random bits.
    #[inline]
    pub fn next_u64(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// Returns a uniform integer in `low..=high`. Each value's probability is within 2⁻⁶⁴ of exact.
    #[inline]
    pub fn between(&mut self, low: u64, high: u64) -> u64 {
        assert!(low <= high, "empty range: {low}..={high}");
        let (bits, max_offset) = (self.next_u64(), high.saturating_sub(low));
        // Take the high 64 bits of `bits * width`. WebAssembly has no widening multiply, so use two partial
        // products when the width fits in 32 bits.
        if max_offset < u64::from(u32::MAX) {
            let width = max_offset + 1;
            return low + (((bits >> 32) * width + (((bits & 0xffff_ffff) * width) >> 32)) >> 32);
        }
        low + ((u128::from(bits) * (u128::from(max_offset) + 1)) >> 64) as u64
    }

    /// Puts `items` in a uniformly random order (Fisher–Yates), with one draw for each item after the first.
    pub fn shuffle<T>(&mut self, items: &mut [T]) {
        for index in 1..items.len() {
            items.swap(index, self.between(0, index as u64) as usize);
        }
    }

    /// Returns `true` with probability `per_million / 1_000_000`.
    #[inline]
    pub fn bernoulli(&mut self, per_million: u32) -> bool {
        per_million > 0 && self.between(0, 999_999) < u64::from(per_million)
    }

    /// Returns a uniform number in [0, 1) with 53 bits of precision.
    #[inline]
    pub fn next_f64(&mut self) -> f64 {
        (self.next_u64() >> 11) as f64 * (1.0 / (1u64 << 53) as f64)
    }

    /// Samples an exponential distribution by inverse transform. Uses `libm` so that native and WebAssembly
    /// builds produce identical results.
    pub fn exponential(&mut self, mean: Duration) -> Duration {
        Duration((-libm::log(1.0 - self.next_f64()) * mean.0 as f64) as u64)
    }

    /// Samples a normal distribution with the Box–Muller transform. Negative results are clamped to zero.
    pub fn normal(&mut self, mean: Duration, std_dev: Duration) -> Duration {
        let radius = libm::sqrt(-2.0 * libm::log(1.0 - self.next_f64()));
        let cosine = libm::cos(2.0 * std::f64::consts::PI * self.next_f64());
        Duration((mean.0 as f64 + radius * cosine * std_dev.0 as f64).max(0.0) as u64)
    }

    /// Samples a Pareto distribution with minimum `scale` and tail exponent `shape` by inverse transform.
    pub fn pareto(&mut self, scale: Duration, shape: f64) -> Duration {
        let value = scale.0 as f64 / libm::pow(1.0 - self.next_f64(), 1.0 / shape);
        Duration(value.min(1e15) as u64)
    }
}

/// Applies the MurmurHash3 finalizer, so that every input bit affects every output bit.
#[inline(always)]
fn mix(mut x: u64) -> u64 {
    x = (x ^ (x >> 33)).wrapping_mul(0xff51_afd7_ed55_8ccd);
    x = (x ^ (x >> 33)).wrapping_mul(0xc4ce_b9fe_1a85_ec53);
    x ^ (x >> 33)
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEST: Purpose = Purpose::new("test");

    #[test]
    fn output_is_stable() {
        let first: Vec<u64> = (0..4).map(|i| Rng::new(42, TEST, 7, i).next_u64()).collect();
        assert_eq!(
            first,
            [
                4_799_971_515_329_268_215,
                15_151_340_733_957_433_443,
                4_008_478_626_655_831_619,
                3_235_090_006_417_188_816
            ],
            "these values are part of the run format; changing them breaks every shared link"
        );
    }

    #[test]
    fn shuffles_are_uniform() {
        let mut counts = std::collections::BTreeMap::<_, u32>::new();
        for ordinal in 0..6_000 {
            let mut items = [1, 2, 3];
            Rng::new(1, TEST, 0, ordinal).shuffle(&mut items);
            *counts.entry(items).or_default() += 1;
        }
        // Each count has a standard deviation of 29.
        assert!(counts.len() == 6 && counts.values().all(|count| count.abs_diff(1_000) < 100), "{counts:?}");
    }

    #[test]
    fn consecutive_keys_give_unbiased_bits() {
        let mut ones = [0u32; 64];
        for ordinal in 0..4_000 {
            let bits = Rng::new(1, TEST, 3, ordinal).next_u64();
            for (bit, count) in ones.iter_mut().enumerate() {
                *count += (bits >> bit & 1) as u32;
            }
        }
        // 4,000 fair coin flips have a standard deviation of 31.6. Allow six standard deviations.
        assert!(ones.iter().all(|&count| (1_810..=2_190).contains(&count)), "{ones:?}");
    }

    #[test]
    fn between_includes_both_bounds() {
        let values: std::collections::BTreeSet<u64> =
            (0..200).map(|i| Rng::new(9, TEST, 0, i).between(3, 6)).collect();
        assert_eq!(values.into_iter().collect::<Vec<_>>(), [3, 4, 5, 6]);
    }

    #[test]
    fn between_matches_widening_multiply() {
        for (ordinal, high) in
            (0..600).zip([0, 6, 999_999, (1 << 32) - 2, 1 << 32, u64::MAX].into_iter().cycle())
        {
            let rng = || Rng::new(9, TEST, 0, ordinal);
            let product = u128::from(rng().next_u64()) * (u128::from(high) + 1);
            assert_eq!(u128::from(rng().between(0, high)), product >> 64);
        }
    }

    #[test]
    fn sample_means_match_distributions() {
        let mean = |sample: &dyn Fn(&mut Rng) -> Duration| {
            (0..20_000).map(|i| sample(&mut Rng::new(5, TEST, 1, i)).0).sum::<u64>() as f64 / 20_000.0
        };
        let exponential = mean(&|rng| rng.exponential(Duration(1_000)));
        assert!((970.0..1_030.0).contains(&exponential), "{exponential}");
        let normal = mean(&|rng| rng.normal(Duration(1_000), Duration(100)));
        assert!((997.0..1_003.0).contains(&normal), "{normal}");
        let pareto = mean(&|rng| rng.pareto(Duration(1_000), 3.0));
        assert!((1_470.0..1_530.0).contains(&pareto), "{pareto}");
    }
}
