//! Decides which of two designs did better, where the difference is large enough to matter.

use faultline_i18n::tr;
use faultline_system::Summary;
use faultline_system::report::percent;

/// The relative difference below which neither figure is better.
const NOISE: f64 = 0.05;
/// The difference in a number of requests that could be chance.
const FEW: f64 = 10.0;
/// The share of the traffic by which success rates or goodputs can differ and still count as the same.
const TOLERANCE: f64 = 0.01;

/// A figure by which designs are compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant is a field of `Summary`")]
pub enum Figure {
    SuccessRate,
    Goodput,
    Median,
    P99,
    Retries,
    StaleReads,
    LostWrites,
    DuplicateEffects,
    Machines,
    Objectives,
}

impl Figure {
    /// Returns `true` if `side` is materially better than `other` by this figure.
    pub fn is_better(self, side: &Summary, other: &Summary) -> bool {
        let requests = side.windows.iter().map(|it| it.requests).sum::<u64>().max(1) as f64;
        let seconds = (side.windows.len() as u64 * side.window_seconds).max(1) as f64;
        let is_lower = |cost: fn(&Summary) -> f64, least: f64| {
            cost(other) - cost(side) > least.max(NOISE * cost(side).abs())
        };
        match self {
            Figure::SuccessRate => is_lower(|it| 1.0 - it.success_rate, FEW / requests),
            Figure::Goodput => is_lower(|it| -it.goodput, TOLERANCE * requests / seconds),
            // It's easy to be fast, cheap or consistent by serving next to nothing.
            _ if is_failing(side) => false,
            // A design that fails more requests can look faster by failing the slow ones.
            Figure::Median | Figure::P99 if (side.success_rate - other.success_rate).abs() >= TOLERANCE => {
                false
            }
            Figure::Median => is_lower(|it| it.latency_ms.map_or(0.0, |it| it.p50), 0.0),
            Figure::P99 => is_lower(|it| it.latency_ms.map_or(0.0, |it| it.p99), 0.0),
            Figure::Retries => is_lower(|it| it.retries as f64, FEW),
            Figure::StaleReads => is_lower(|it| it.stale_reads as f64, FEW),
            Figure::LostWrites => is_lower(|it| it.lost_writes as f64, 0.0),
            Figure::DuplicateEffects => is_lower(|it| it.duplicate_effects as f64, 0.0),
            Figure::Machines => side.machines < other.machines,
            Figure::Objectives => {
                side.objectives.1 - side.objectives.0 < other.objectives.1 - other.objectives.0
            }
        }
    }
}

fn is_failing(side: &Summary) -> bool {
    side.success_rate < 0.5
}

/// Returns a translated sentence on the success rates of the baseline and of the design.
pub fn headline(sides: &[Summary; 2]) -> String {
    let [before, after] = sides.each_ref().map(|side| percent(side.success_rate));
    if sides.iter().all(is_failing) {
        tr!("Both designs fail: only {before} of requests succeed before the change, and {after} after it.")
    } else {
        tr!("{before} of requests succeed before the change, and {after} after it.")
    }
}
