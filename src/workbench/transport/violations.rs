//! The events at which a run begins to violate a property. A violation can come and go between two frames, so they
//! are found by replaying the run.
//!
//! This covers the whole branch, even during playback, so it only uses the cheap check for a safety violation. The
//! evidence needs every verdict, so [`faultline_sim::verdict_changes`] only looks a short way back from the cursor.

use faultline_sim::{Event, Replayer, Timeline, VerdictView};
use gloo_timers::callback::Timeout;

use crate::session::{use_run, use_stage_setup};
use crate::ui::*;

/// A long run is replayed in slices of this length, with a rest after each, so that it doesn't delay frames.
const SLICE_MS: f64 = 3.0;
const REST_MS: u32 = 16;

/// The first event of a violation.
#[derive(Clone, PartialEq)]
pub struct Violation {
    /// The 1-based number of the event.
    pub number: u32,
    pub event: Event,
    pub reason: String,
}

/// Tracks the violations on the current branch, oldest first.
pub fn watch_violations() -> Memo<Vec<Violation>> {
    let (run, setup) = (use_run(), use_stage_setup());
    let (scan, timer, rested) =
        (StoredValue::new(Scan::default()), StoredValue::new(None), RwSignal::new(()));
    Memo::new(move |_| {
        rested.track();
        let is_done =
            run.with_timeline(|timeline| scan.try_update_value(|it| it.advance(timeline))).flatten();
        timer.set_value((is_done == Some(false)).then(|| Timeout::new(REST_MS, move || rested.set(()))));
        // A mark after the cursor would give away the answer to an open question.
        let last = if setup.config().refusal.is_some() { run.cursor() } else { run.len() };
        let named = |it: &Violation| Violation { reason: run.names().in_text(&it.reason), ..*it };
        scan.read_value().found.iter().filter(|it| it.number <= last).map(named).collect()
    })
}

/// A replay that checks the properties after every event.
#[derive(Default)]
struct Scan {
    replayer: Option<Replayer>,
    is_violated: bool,
    found: Vec<Violation>,
}

impl Scan {
    /// Replays one more slice, starting over if the branch has changed. Returns `true` at the end of the branch.
    fn advance(&mut self, timeline: &Timeline) -> bool {
        let is_usable =
            |it: &Replayer| it.is_prefix_of(timeline) && it.world().event_count() >= timeline.start();
        if !self.replayer.as_ref().is_some_and(is_usable) {
            *self = Scan::default();
        }
        self.found.retain(|it| it.number > timeline.start());
        let replayer = self.replayer.get_or_insert_with(|| Replayer::skipping_forgotten(timeline));
        let deadline = js_sys::Date::now() + SLICE_MS;
        while let Some(event) = replayer.step(timeline) {
            let world = replayer.world();
            let was_violated = std::mem::replace(&mut self.is_violated, world.violation(None).is_some());
            if self.is_violated && !was_violated {
                let verdict = world.verdicts().into_iter().find(VerdictView::is_violated);
                self.found.extend(verdict.map(|it| Violation {
                    number: world.event_count(),
                    event,
                    reason: it.reason,
                }));
            }
            if js_sys::Date::now() >= deadline {
                return false;
            }
        }
        true
    }
}
