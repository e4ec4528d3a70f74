//! A small density plot of a latency distribution.

use std::fmt::Write;

use faultline_model::{Latency, ParamField, format};

use crate::ui::*;

/// Number of samples along the curve.
const SAMPLE_COUNT: usize = 61;
/// Size of the plot, in SVG user units.
const WIDTH: f64 = 180.0;
const HEIGHT: f64 = 40.0;

/// Renders the probability density of `latency`.
pub fn view(latency: &Latency) -> View {
    let density = latency.density(SAMPLE_COUNT);
    let label = tr!("Density of {distribution}", distribution = latency.format());
    let (mid_label, end_label) = (format::duration(density.end.0 / 2), format::duration(density.end.0));
    view! {
        <div class="density">
            <svg viewBox=format!("0 0 {WIDTH} {HEIGHT}") preserveAspectRatio="none" role="img" aria-label=label>
                <path d=area_path(&density.heights)/>
            </svg>
            <div class="density-scale" aria-hidden="true">
                <span>"0"</span>
                <span>{mid_label}</span>
                <span>{end_label}</span>
            </div>
        </div>
    }
}

/// Returns a closed SVG path for the area under the curve.
fn area_path(heights: &[f64]) -> String {
    let mut path = format!("M0 {HEIGHT}");
    let last = heights.len().max(2) - 1;
    for (i, height) in heights.iter().enumerate() {
        let (x, y) = (WIDTH * i as f64 / last as f64, HEIGHT - (HEIGHT - 2.0) * height);
        // Writing to a `String` can't fail.
        let _ = write!(path, "L{x:.1} {y:.1}");
    }
    path + &format!("L{WIDTH} {HEIGHT}Z")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn area_path_is_closed_along_the_baseline() {
        let path = area_path(&[0.0, 1.0, 0.5]);
        assert_eq!(path, "M0 40L0.0 40.0L90.0 2.0L180.0 21.0L180 40Z");
    }
}
