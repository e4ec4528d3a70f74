//! The data series of a figure.

use serde::{Deserialize, Serialize};

use crate::{Arm, Provenance, Results};

/// The rendering style of a curve.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CurveStyle {
    /// A step function, used for empirical distributions.
    Steps,
    /// Points joined by straight lines.
    Line,
    /// Unconnected points.
    Points,
}

/// A named data series.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Curve {
    /// The legend label, such as "150–155 ms".
    pub name: String,
    /// The index of the associated arm or measure. Curves with the same index share a color.
    pub arm: Option<usize>,
    #[serde(rename = "drawn")]
    pub style: CurveStyle,
    /// The points in order of increasing x, in the units of the axes.
    pub points: Vec<(f64, f64)>,
    /// The citation and provenance of a reference curve, or `None` for a measured curve.
    pub source: Option<(String, Provenance)>,
}

impl Curve {
    /// Creates a curve from measured points.
    pub fn measured(name: &str, arm: usize, style: CurveStyle, points: Vec<(f64, f64)>) -> Curve {
        Curve { name: name.to_owned(), arm: Some(arm), style, points, source: None }
    }

    /// Returns the empirical CDF of each arm's first measure.
    pub fn distributions(arms: &[Arm], results: &Results) -> Vec<Curve> {
        const MAX_POINTS: usize = 200;
        let curve = |(arm, config): (usize, &Arm)| {
            Curve::measured(config.name, arm, CurveStyle::Steps, results.arm(arm).cdf(MAX_POINTS))
        };
        arms.iter().enumerate().map(curve).collect()
    }

    /// Creates a reference curve from a publication or a formula.
    pub fn reference(
        name: &str,
        arm: Option<usize>,
        style: CurveStyle,
        points: Vec<(f64, f64)>,
        source: (&str, Provenance),
    ) -> Curve {
        let source = Some((source.0.to_owned(), source.1));
        Curve { name: name.to_owned(), arm, style, points, source }
    }
}
