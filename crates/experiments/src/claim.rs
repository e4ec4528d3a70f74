//! Published values and the tolerances for reproducing them.

use serde::{Deserialize, Serialize};

use crate::{Results, Unit};

/// The origin of a published value. It must never be displayed as more reliable than it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Provenance {
    /// Read in the primary source.
    Primary,
    /// Seen in a direct quotation of the primary source.
    Quoted,
    /// Calculated or simulated independently.
    Computed,
    /// Recalled from memory, not yet checked.
    Recalled,
}

impl Provenance {
    /// Returns the name used in lesson files and JSON.
    pub fn name(self) -> &'static str {
        match self {
            Provenance::Primary => "primary",
            Provenance::Quoted => "quoted",
            Provenance::Computed => "computed",
            Provenance::Recalled => "recalled",
        }
    }
}

/// A published value and the statistic that should reproduce it.
#[derive(Debug)]
pub struct Claim {
    /// The name by which lessons cite this value, such as "raft-election-median". Related claims share a name.
    pub reference: &'static str,
    /// A description of the quantity, such as "150–155 ms: median".
    pub label: &'static str,
    /// The value as printed in the source, such as "287 ms". Lessons look up claims by name and this text.
    pub printed: &'static str,
    /// The expected value, in `unit`.
    pub expected: f64,
    /// The allowed deviation from `expected`.
    pub tolerance: Tolerance,
    /// The unit of the expected and measured values.
    pub unit: Unit,
    /// The origin of the published value.
    pub provenance: Provenance,
    /// The section, figure, or formula that the value is taken from, such as "Raft (extended) §9.3".
    pub citation: &'static str,
    /// Computes the measured value, in `unit`.
    pub measured: fn(&Results) -> f64,
}

/// The fields shared by the claims from one table, figure, or formula.
#[derive(Clone, Copy, Debug)]
pub struct ClaimTemplate {
    /// The name by which lessons cite these values.
    pub reference: &'static str,
    /// The allowed deviation from the expected values.
    pub tolerance: Tolerance,
    /// The unit of the expected and measured values.
    pub unit: Unit,
    /// The origin of the published values.
    pub provenance: Provenance,
    /// The section, figure, or formula that the values are taken from.
    pub citation: &'static str,
}

impl ClaimTemplate {
    /// Creates a claim from this template. The arguments are the [`Claim`] fields of the same names.
    pub const fn claim(
        self,
        label: &'static str,
        printed: &'static str,
        expected: f64,
        measured: fn(&Results) -> f64,
    ) -> Claim {
        let ClaimTemplate { reference, tolerance, unit, provenance, citation } = self;
        Claim { reference, label, printed, expected, tolerance, unit, provenance, citation, measured }
    }

    /// Returns this template with an absolute tolerance of ±`margin`.
    pub const fn within(self, margin: f64) -> ClaimTemplate {
        ClaimTemplate { tolerance: Tolerance::Within(margin), ..self }
    }
}

/// The allowed deviation of a measured value from the expected value.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Tolerance {
    /// Equality, up to floating-point rounding.
    Exact,
    /// An explicit inclusive range.
    Between(f64, f64),
    /// An absolute margin in either direction.
    Within(f64),
    /// Three standard errors of a proportion, 3·√(p(1−p)/n). The field is the arm's trial multiplier (see
    /// [`Arm::times`](crate::Arm::times)).
    Proportion(u32),
    /// Three standard errors of a mean, 3·σ/√n. The field is σ, the standard deviation of a single trial.
    Mean(f64),
}

impl Tolerance {
    /// Returns the inclusive range of acceptable values after `trials` trials.
    pub fn range(self, expected: f64, trials: u32) -> (f64, f64) {
        let plus_minus = |margin: f64| (expected - margin, expected + margin);
        let trials = f64::from(trials.max(1));
        match self {
            // Allow for floating-point rounding in sums and quotients.
            Tolerance::Exact => plus_minus(1e-9 * expected.abs().max(1.0)),
            Tolerance::Between(low, high) => (low, high),
            Tolerance::Within(margin) => plus_minus(margin),
            Tolerance::Proportion(multiplier) => {
                let n = trials * f64::from(multiplier);
                plus_minus(3.0 * (expected * (1.0 - expected) / n).sqrt())
            }
            Tolerance::Mean(std_dev) => plus_minus(3.0 * std_dev / trials.sqrt()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn computes_tolerance_ranges() {
        let close =
            |(low, high): (f64, f64), (l, h): (f64, f64)| (low - l).abs() < 5e-4 && (high - h).abs() < 5e-4;
        // With 1,000 trials, the margin is ±0.044 at p = 0.68 and ±0.047 near p = 0.5.
        assert!(close(Tolerance::Proportion(1).range(0.68, 1_000), (0.6357, 0.7243)));
        assert!(close(Tolerance::Proportion(1).range(0.488, 1_000), (0.4406, 0.5354)));
        assert!(close(Tolerance::Proportion(100).range(0.0006, 1_000), (0.00037, 0.00083)));
        // With 1,000 trials and a standard deviation of 3.5, the margin is ±0.33.
        assert!(close(Tolerance::Mean(3.5).range(8.0, 1_000), (7.668, 8.332)));
        assert!(close(Tolerance::Within(2.0).range(5.0, 1), (3.0, 7.0)));
        assert!(close(Tolerance::Between(1.0, 2.0).range(9.0, 1), (1.0, 2.0)));
        let (low, high) = Tolerance::Exact.range(0.3, 1);
        assert!((low..=high).contains(&(0.1 + 0.2)) && !(low..=high).contains(&0.300_001));
    }
}
