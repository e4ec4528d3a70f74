//! Since when each property stands as it does.

use faultline_sim::{Since, Timeline, standing};

/// How many events are looked back at for the beginning of what holds now.
const LOOK_BACK: u32 = 1_024;

/// Where it was last found out since when everything stands as it does.
#[derive(Clone, Debug, PartialEq)]
pub struct VerdictHistory {
    story: u64,
    cursor: u32,
    holds: Vec<bool>,
    pub since: Vec<Since>,
}

impl VerdictHistory {
    /// Since when everything stands as it does now, from what was known a moment ago if that helps.
    pub fn now(
        before: Option<&VerdictHistory>,
        timeline: &Timeline,
        story: u64,
        holds: Vec<bool>,
    ) -> VerdictHistory {
        let cursor = timeline.cursor();
        // A longer story begins as the shorter one did, unless somebody has gone to another branch.
        let useful = before.filter(|found| found.holds == holds && found.story == story);
        let since = match useful {
            Some(found) if found.still_true(cursor) => found.since.clone(),
            _ => standing(timeline, cursor, LOOK_BACK),
        };
        VerdictHistory { story, cursor, holds, since }
    }

    /// Whether what was found holds at another event, too: nothing has changed between the two.
    fn still_true(&self, cursor: u32) -> bool {
        let begun = |since: &Since| !matches!(since, Since::Event(event) if *event > cursor);
        cursor <= self.cursor && self.since.iter().all(begun)
    }
}

#[test]
fn stepping_back_asks_again_only_past_the_event_that_changed_something() {
    let found = VerdictHistory {
        story: 1,
        cursor: 40,
        holds: vec![true, false],
        since: vec![Since::Start, Since::Event(30)],
    };
    assert!(found.still_true(35) && found.still_true(30));
    assert!(!found.still_true(29) && !found.still_true(41));
}
