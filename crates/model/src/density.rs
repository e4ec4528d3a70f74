//! Probability density curves for plotting latency distributions.

use crate::{Duration, Latency};

/// A sampled probability density, normalized so that its peak is 1.
#[derive(Clone, Debug, PartialEq)]
pub struct Density {
    /// The upper end of the plotted range, which starts at zero. Heavy tails extend past it.
    pub end: Duration,
    /// Evenly spaced samples in `0.0..=1.0`, from zero to [`Density::end`]. A constant latency produces a
    /// single spike.
    pub heights: Vec<f64>,
}

impl Latency {
    /// Samples the density at `count` points (at least two). For display only, so it never affects a run.
    pub fn density(&self, count: usize) -> Density {
        let last = count.max(2) - 1;
        let end = self.plot_limit();
        let step = end.0 as f64 / last as f64;
        // Each height is the probability mass of one bucket. Negative latencies are clamped to zero.
        let mass_below = |position: f64| self.cdf(libm::ceil(position * step) - 1.0);
        let mut heights: Vec<f64> =
            (0..=last).map(|i| (mass_below(i as f64 + 0.5) - mass_below(i as f64 - 0.5)).max(0.0)).collect();
        let peak = heights.iter().copied().fold(0.0, f64::max);
        if peak > 0.0 {
            heights.iter_mut().for_each(|height| *height /= peak);
        }
        Density { end, heights }
    }

    /// Returns an upper bound for the plot that covers everything but the far tail.
    fn plot_limit(&self) -> Duration {
        let limit = match *self {
            Latency::Constant(delay) => delay.0.saturating_mul(2),
            Latency::Uniform(_, high) => high.0.saturating_add(high.0 / 4),
            Latency::Normal(mean, std_dev) => mean.0.saturating_add(std_dev.0.saturating_mul(4)),
            Latency::Exponential(mean) => mean.0.saturating_mul(5),
            Latency::Pareto(scale, _) => scale.0.saturating_mul(5),
            Latency::Mixture(_, first, second) => {
                first.to_latency().plot_limit().0.max(second.to_latency().plot_limit().0)
            }
        };
        Duration(limit.max(2))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{MixtureComponent, Probability, Purpose, Rng};

    const DISTRIBUTIONS: [Latency; 6] = [
        Latency::Constant(Duration::millis(40)),
        Latency::Uniform(Duration::millis(20), Duration::millis(60)),
        Latency::Normal(Duration::millis(40), Duration::millis(10)),
        Latency::Exponential(Duration::millis(40)),
        Latency::Pareto(Duration::millis(20), 2_500),
        Latency::Mixture(
            Probability(700_000),
            MixtureComponent::Normal(20_000, 4_000),
            MixtureComponent::Exponential(60_000),
        ),
    ];

    #[test]
    fn density_matches_sample_histogram() {
        for latency in DISTRIBUTIONS {
            let Density { end, heights } = latency.density(41);
            let width = end.0 as f64 / 40.0;
            let mut counts = [0u32; 41];
            for ordinal in 0..20_000 {
                let sample = latency.sample(&mut Rng::new(7, Purpose::new("density test"), 0, ordinal));
                let bucket = (sample.0 as f64 / width + 0.5) as usize;
                if bucket < counts.len() {
                    counts[bucket] += 1;
                }
            }
            // Skip the first bucket, which absorbs negative samples, and buckets at a discontinuity, where
            // samples may fall on either side.
            let peak = f64::from(counts.iter().skip(1).copied().max().unwrap());
            for i in 1..40 {
                let is_discontinuity = (heights[i - 1] - heights[i + 1]).abs() > 0.4;
                let (observed, height) = (f64::from(counts[i]) / peak, heights[i]);
                assert!(
                    is_discontinuity || (observed - height).abs() < 0.2,
                    "{latency:?} at {i}: {observed} vs. {height}"
                );
            }
        }
    }

    #[test]
    fn handles_extreme_parameters() {
        let zero = Duration::ZERO;
        let max = Duration(u64::MAX);
        for latency in [
            Latency::Constant(zero),
            Latency::Uniform(zero, zero),
            Latency::Normal(zero, zero),
            Latency::Exponential(zero),
            Latency::Pareto(zero, 100),
            Latency::Constant(max),
            Latency::Uniform(zero, max),
            Latency::Normal(max, max),
            Latency::Exponential(max),
            Latency::Pareto(max, 100_000),
        ] {
            let Density { end, heights } = latency.density(0);
            assert!(end > zero && heights.len() == 2, "{latency:?}");
            assert!(heights.iter().all(|height| (0.0..=1.0).contains(height)), "{latency:?}: {heights:?}");
        }
    }
}
