//! Trial measurements and their summary statistics.

/// The measurements of an experiment, with one sample per arm and measure.
#[derive(Clone, Debug)]
pub struct Results {
    /// Indexed by arm, then by measure.
    samples: Vec<Vec<Sample>>,
}

impl Results {
    pub(crate) fn new(arms: Vec<Vec<Vec<f64>>>) -> Results {
        let samples = |arm: Vec<Vec<f64>>| arm.into_iter().map(Sample::new).collect();
        Results { samples: arms.into_iter().map(samples).collect() }
    }

    /// Returns the sample of an arm's first measure.
    pub fn arm(&self, arm: usize) -> &Sample {
        self.measure(arm, 0)
    }

    /// Returns the sample of the given arm and measure.
    pub fn measure(&self, arm: usize, measure: usize) -> &Sample {
        &self.samples[arm][measure]
    }

    /// Returns one point per arm, pairing each value of `xs` with that arm's mean of `measure`.
    pub fn means(&self, measure: usize, xs: impl IntoIterator<Item = f64>) -> Vec<(f64, f64)> {
        xs.into_iter().enumerate().map(|(arm, x)| (x, self.measure(arm, measure).mean())).collect()
    }
}

/// The values of one measure across all trials of an arm. The mean and quantiles of an empty sample are NaN.
#[derive(Clone, Debug)]
pub struct Sample {
    /// Sorted in ascending order, so that no statistic depends on the order of the trials.
    sorted: Vec<f64>,
}

impl Sample {
    fn new(mut values: Vec<f64>) -> Sample {
        values.sort_by(f64::total_cmp);
        Sample { sorted: values }
    }

    pub fn count(&self) -> usize {
        self.sorted.len()
    }

    pub fn mean(&self) -> f64 {
        self.sorted.iter().sum::<f64>() / self.sorted.len() as f64
    }

    /// Returns the `q`-quantile, for `q` from 0 to 1, using the nearest-rank method.
    pub fn quantile(&self, q: f64) -> f64 {
        let rank = libm::ceil(q * self.sorted.len() as f64) as usize;
        let index = rank.clamp(1, self.sorted.len().max(1)) - 1;
        self.sorted.get(index).copied().unwrap_or(f64::NAN)
    }

    pub fn median(&self) -> f64 {
        self.quantile(0.5)
    }

    /// Returns the largest value.
    pub fn max(&self) -> f64 {
        self.quantile(1.0)
    }

    /// Returns the smallest value.
    pub fn min(&self) -> f64 {
        self.quantile(0.0)
    }

    /// Returns the fraction of values that satisfy `predicate`.
    pub fn fraction(&self, predicate: impl Fn(f64) -> bool) -> f64 {
        self.sorted.iter().filter(|&&value| predicate(value)).count() as f64 / self.sorted.len() as f64
    }

    /// Returns the empirical cumulative distribution function, downsampled to at most `max_points` points.
    pub fn cdf(&self, max_points: usize) -> Vec<(f64, f64)> {
        let count = self.sorted.len();
        let mut points: Vec<(f64, f64)> = vec![];
        let steps = max_points.min(count);
        for step in 1..=steps {
            let rank = (step * count).div_ceil(steps);
            let (x, y) = (self.sorted[rank - 1], rank as f64 / count as f64);
            match points.last_mut() {
                Some(last) if last.0 == x => last.1 = y,
                _ => points.push((x, y)),
            }
        }
        points
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn computes_summary_statistics() {
        let sample = Sample::new(vec![4.0, 1.0, 3.0, 2.0]);
        assert_eq!((sample.mean(), sample.median(), sample.max(), sample.min()), (2.5, 2.0, 4.0, 1.0));
        assert_eq!((sample.quantile(0.75), sample.quantile(0.76)), (3.0, 4.0));
        assert_eq!(sample.fraction(|value| value > 1.5), 0.75);
        assert_eq!(sample.cdf(9), [(1.0, 0.25), (2.0, 0.5), (3.0, 0.75), (4.0, 1.0)]);
        assert_eq!(sample.cdf(2), [(2.0, 0.5), (4.0, 1.0)]);
    }

    #[test]
    fn cdf_merges_equal_values() {
        let sample = Sample::new(vec![1.0, 2.0, 2.0, 2.0]);
        assert_eq!(sample.cdf(4), [(1.0, 0.25), (2.0, 1.0)]);
    }

    #[test]
    fn empty_sample_yields_nan() {
        let sample = Sample::new(vec![]);
        assert!(sample.mean().is_nan() && sample.median().is_nan() && sample.max().is_nan());
        assert!(sample.cdf(5).is_empty());
    }
}
