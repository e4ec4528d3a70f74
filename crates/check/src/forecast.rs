//! Predicts early on whether a search will hit its state limit.

use serde::Serialize;

use crate::transition::Bounds;

/// A prediction of when a search will hit its state limit, assuming that the current growth rate holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Forecast {
    /// The ratio between the sizes of the last two levels, in tenths.
    #[serde(rename = "tenfoldGrowth")]
    pub growth_tenths: u32,
    /// The depth at which the state limit will be reached.
    #[serde(rename = "fullAt")]
    pub limit_depth: u32,
}

// Every state space grows quickly at first, so the first few levels are no basis for a forecast.
const MIN_DEPTH: usize = 5;
const MIN_STATES: u32 = 500;

impl Forecast {
    /// Extrapolates from the number of new states at each depth. All levels must be complete.
    ///
    /// Returns `None` if it's too early to tell, or if the search is expected to stay within its state limit.
    pub(crate) fn extrapolate(levels: &[u32], bounds: &Bounds) -> Option<Forecast> {
        let [.., previous, last] = *levels else { return None };
        let visited: u64 = levels.iter().map(|&count| u64::from(count)).sum();
        if levels.len() <= MIN_DEPTH || last < MIN_STATES {
            return None;
        }
        let growth_tenths = (u64::from(last) * 10 / u64::from(previous.max(1))) as u32;
        let (mut level, mut states, mut depth) = (u64::from(last), visited, levels.len() as u32 - 1);
        while states < u64::from(bounds.states) {
            level = level * u64::from(growth_tenths) / 10;
            states += level;
            depth += 1;
            if depth > bounds.depth || level == 0 {
                return None;
            }
        }
        Some(Forecast { growth_tenths, limit_depth: depth })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn extrapolates_growth_to_state_limit() {
        let bounds = Bounds { states: 100_000, depth: 40, ..Bounds::default() };
        let doubling = [1, 30, 62, 125, 250, 500, 1_000];
        let forecast = Forecast::extrapolate(&doubling, &bounds).expect("doubling should reach the limit");
        // 1,968 states so far, then 2,000, 4,000, …; the total first exceeds the limit at 1,968 + 2,000 · 63.
        assert_eq!(forecast, Forecast { growth_tenths: 20, limit_depth: 12 });
        assert_eq!(Forecast::extrapolate(&doubling, &Bounds { depth: 11, ..bounds.clone() }), None);
        let shrinking = [1, 4_000, 3_000, 2_500, 2_000, 1_600, 1_000];
        assert_eq!(Forecast::extrapolate(&shrinking, &bounds), None);
        assert_eq!(Forecast::extrapolate(&[1, 2, 4, 8, 16, 32, 64], &bounds), None, "too few states");
    }
}
