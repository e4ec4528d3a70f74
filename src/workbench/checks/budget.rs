//! Search bounds, shared by the search form, `window.faultline.search` and hints.

use faultline_check::{Bounds, default_requests};
use faultline_i18n::{msg, tr, translate};
use faultline_sim::{AnyWorld, Timeline, link};

use crate::platform::worker::SearchRequest;
use crate::session::CurrentRun;

/// A configurable limit on a search.
pub struct Budget {
    /// The option name in `window.faultline.search`.
    pub name: &'static str,
    pub label: &'static str,
    /// The largest allowed value.
    pub max: u32,
    /// The default value.
    pub default: u32,
}

const fn budget(name: &'static str, label: &'static str, max: u32, default: u32) -> Budget {
    Budget { name, label, max, default }
}

/// All budgets. Timeouts need one because, in an asynchronous system, a timer may fire at any time.
pub const BUDGETS: [Budget; 8] = [
    budget("timeouts", msg!("Timeouts"), 20, 2),
    budget("drops", msg!("Messages dropped"), 20, 0),
    budget("duplicates", msg!("Messages duplicated"), 20, 0),
    budget("restarts", msg!("Crashes with restart"), 20, 1),
    budget("crashes", msg!("Permanent crashes"), 20, 0),
    budget("requests", msg!("Client requests"), 16, 0),
    budget("depth", msg!("Max steps"), 400, 40),
    budget("maxStates", msg!("Max states"), 4_000_000, 500_000),
];

/// Index of the depth limit in [`BUDGETS`].
const DEPTH_INDEX: usize = 6;

/// Memory limit for a search. A tab can address about 4 GiB, and the page needs some of that.
pub const MAX_MEMORY_MIB: u32 = 1_024;

/// A value for each of [`BUDGETS`], plus a limit on the total number of faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budgets {
    /// The values, in the same order as [`BUDGETS`].
    pub values: [u32; BUDGETS.len()],
    /// Limit on drops, duplicates, restarts and crashes combined.
    pub faults: u8,
    /// Whether timers must fire in deadline order, rather than at any time.
    pub ordered_timers: bool,
}

impl Default for Budgets {
    fn default() -> Budgets {
        Budgets { values: BUDGETS.map(|budget| budget.default), faults: u8::MAX, ordered_timers: false }
    }
}

impl Budgets {
    /// Returns the budgets that a hint tries in turn. Each allows only a few kinds of fault, because
    /// allowing all of them would produce too many states to search deeply.
    pub fn for_hints() -> [Budgets; 3] {
        let with_values = |values| Budgets { values, faults: 1, ordered_timers: false };
        // Timeouts, drops, duplicates, restarts, crashes, requests, depth, states.
        [
            with_values([2, 0, 0, 1, 0, 0, 24, 120_000]),
            with_values([1, 0, 0, 0, 1, 4, 24, 120_000]),
            with_values([3, 0, 1, 1, 1, 2, 24, 120_000]),
        ]
    }

    /// Returns the budgets that "Find a failure" tries in turn. Each takes about a second, and they trade timeouts
    /// for requests, since a protocol is driven mostly by one or the other.
    pub fn for_failures() -> [Budgets; 6] {
        // Timeouts, drops, duplicates, restarts, crashes, requests, depth, states.
        let rounds = [
            [2, 0, 0, 1, 0, 0, 40, 10_000],
            [1, 0, 0, 1, 0, 1, 40, 10_000],
            [0, 0, 0, 1, 0, 2, 40, 60_000],
            [2, 0, 0, 0, 0, 1, 40, 60_000],
            [0, 0, 0, 0, 0, 4, 40, 60_000],
            [2, 1, 1, 1, 1, 3, 40, 60_000],
        ];
        rounds.map(|values| Budgets { values, faults: 1, ordered_timers: false })
    }

    /// Returns the budgets for a search that only reorders messages.
    pub fn for_deliveries() -> Budgets {
        Budgets { values: [0, 0, 0, 0, 0, 0, 40, 60_000], ..Budgets::default() }
    }

    /// Restricts the search to runs of fewer than `steps` steps.
    pub fn shorter_than(mut self, steps: u32) -> Budgets {
        self.values[DEPTH_INDEX] = self.values[DEPTH_INDEX].min(steps.saturating_sub(1));
        self
    }

    /// Sets the budget at `index`, or returns a validation message if `value` is missing or too large.
    pub fn set(&mut self, index: usize, value: Option<u32>) -> Result<(), String> {
        let Budget { label, max, .. } = BUDGETS[index];
        let value = value.filter(|value| *value <= max);
        self.values[index] = value.ok_or_else(|| {
            tr!("{label}: enter a whole number from 0 to {max}.", label = translate(label), max = max)
        })?;
        Ok(())
    }

    fn bounds(self, world: &dyn AnyWorld) -> Bounds {
        let [timeouts, drops, duplicates, restarts, crashes, requests, depth, states] = self.values;
        let clamp_to_u8 = |count: u32| count.min(u8::MAX.into()) as u8;
        Bounds {
            timeouts: clamp_to_u8(timeouts),
            drops: clamp_to_u8(drops),
            duplicates: clamp_to_u8(duplicates),
            restarts: clamp_to_u8(restarts),
            crashes: clamp_to_u8(crashes),
            faults: self.faults,
            requests: default_requests(world, requests as usize),
            clocks: self.ordered_timers,
            symmetry: true,
            depth,
            states,
            ..Bounds::default()
        }
    }

    /// Builds a request to search the current run from its cursor or its start. Returns `None` if no run
    /// is loaded.
    pub fn to_request(
        self,
        run: CurrentRun,
        property: Option<String>,
        from_cursor: bool,
    ) -> Option<SearchRequest> {
        run.with_timeline(|timeline| self.request_for(timeline, property, from_cursor))
    }

    /// Builds a request to search `timeline` from its cursor or its start.
    pub fn request_for(
        self,
        timeline: &Timeline,
        property: Option<String>,
        from_cursor: bool,
    ) -> SearchRequest {
        let mut run = timeline.to_run();
        if !from_cursor {
            run.cursor = 0;
        }
        run.truncate_at_cursor();
        let bounds = self.bounds(timeline.world());
        SearchRequest { run: link::encode(&run), property, bounds, memory: MAX_MEMORY_MIB }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shorter_than_only_lowers_the_depth() {
        assert_eq!(BUDGETS[DEPTH_INDEX].name, "depth");
        assert_eq!(Budgets::default().shorter_than(7).values[DEPTH_INDEX], 6);
        assert_eq!(Budgets::for_hints()[0].shorter_than(90).values, Budgets::for_hints()[0].values);
    }

    #[test]
    fn rejects_out_of_range_values() {
        let mut budgets = Budgets::default();
        assert_eq!(budgets.set(0, Some(3)), Ok(()));
        assert_eq!(budgets.values[0], 3);
        assert!(budgets.set(0, Some(21)).unwrap_err().contains("0 to 20"));
        assert!(budgets.set(7, None).unwrap_err().contains("Max states"));
        assert_eq!(budgets.values[0], 3);
    }
}
