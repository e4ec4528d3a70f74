//! Tracks the event at which each property's verdict last changed.

use faultline_sim::{LastChange, Timeline, verdict_changes};

/// Maximum number of events to scan backward for a verdict change.
const MAX_LOOKBACK_EVENTS: u32 = 1_024;

/// The last change of each verdict, cached for one cursor position.
#[derive(Clone, Debug, PartialEq)]
pub struct VerdictHistory {
    /// The session's event revision, which identifies the run.
    revision: u64,
    cursor: u32,
    holds: Vec<bool>,
    pub last_changes: Vec<LastChange>,
}

impl VerdictHistory {
    /// Computes the history at the cursor, reusing `previous` if it is still valid.
    pub fn at_cursor(
        previous: Option<&VerdictHistory>,
        timeline: &Timeline,
        revision: u64,
        holds: Vec<bool>,
    ) -> VerdictHistory {
        let cursor = timeline.cursor();
        // The cache applies only to the same run with the same verdicts.
        let reusable = previous.filter(|cached| cached.holds == holds && cached.revision == revision);
        let last_changes = match reusable {
            Some(cached) if cached.is_valid_at(cursor) => cached.last_changes.clone(),
            _ => verdict_changes(timeline, cursor, MAX_LOOKBACK_EVENTS),
        };
        VerdictHistory { revision, cursor, holds, last_changes }
    }

    /// Returns `true` if `cursor` is at or before the cached position and no verdict changed in between.
    fn is_valid_at(&self, cursor: u32) -> bool {
        let precedes_cursor =
            |since: &LastChange| !matches!(since, LastChange::Event(event) if *event > cursor);
        cursor <= self.cursor && self.last_changes.iter().all(precedes_cursor)
    }
}

#[test]
fn cache_is_valid_back_to_the_last_change() {
    let history = VerdictHistory {
        revision: 1,
        cursor: 40,
        holds: vec![true, false],
        last_changes: vec![LastChange::Start, LastChange::Event(30)],
    };
    assert!(history.is_valid_at(35) && history.is_valid_at(30));
    assert!(!history.is_valid_at(29) && !history.is_valid_at(41));
}
