//! The moments at which the stage has shown a property being violated. Some violations last only a second.

use faultline_sim::Event;

use crate::session::use_run;
use crate::ui::*;

/// The first displayed event of a violation.
#[derive(Clone, PartialEq)]
pub struct Violation {
    /// The 1-based number of the event.
    pub number: u32,
    pub event: Event,
    pub reason: String,
}

/// Collects the violations on the current branch as they're displayed, oldest first.
pub fn watch_violations() -> Memo<Vec<Violation>> {
    let (run, was_violated) = (use_run(), StoredValue::new(false));
    Memo::new(move |known: Option<&Vec<Violation>>| {
        let (view, number) = (run.view(), run.cursor());
        let mut known = known.cloned().unwrap_or_default();
        known.retain(|it| run.event(it.number) == Some(it.event));
        let verdict = view.verdicts.iter().find(|it| it.is_violated());
        let is_new = known
            .last()
            .is_none_or(|last| !was_violated.get_value() && last.number < number && number == run.len());
        was_violated.set_value(verdict.is_some());
        if let Some((verdict, event)) = verdict.zip(run.event(number)).filter(|_| is_new) {
            known.push(Violation { number, event, reason: run.names().in_text(&verdict.reason) });
        }
        known
    })
}
