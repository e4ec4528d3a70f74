//! Grafting a run, such as a counterexample, onto the timeline that it diverged from.

use faultline_sim::{Run, Timeline};

use super::SessionError;
use crate::ui::tr;

/// Returns `true` if `run` and the current branch have the same first `base` events. Runs are
/// deterministic, so it is enough to compare scenarios and interventions.
pub(super) fn shares_prefix(timeline: &Timeline, run: &Run, base: u32) -> bool {
    let ours = timeline.interventions().iter().take_while(|intervention| intervention.after < base);
    let theirs = run.interventions.iter().take_while(|intervention| intervention.after < base);
    *timeline.scenario() == run.scenario
        && (timeline.start()..=timeline.len()).contains(&base)
        && ours.eq(theirs)
}

/// Forks after `base` events and replays the remaining interventions of `run` on the new branch.
pub(super) fn graft(timeline: &mut Timeline, run: &Run, base: u32) -> Result<(), SessionError> {
    timeline.seek(base);
    timeline.fork();
    for intervention in run.interventions.iter().filter(|i| i.after >= base) {
        while timeline.len() < intervention.after && timeline.step().is_some() {}
        let event_due_first = timeline.next_due().is_some_and(|due| due < intervention.at);
        if event_due_first || timeline.len() != intervention.after || timeline.world().now() > intervention.at
        {
            return Err(SessionError(tr!(
                "event {event} of this run could not be reproduced",
                event = intervention.after + 1
            )));
        }
        timeline.wait(intervention.at);
        timeline.act(intervention.action.clone())?;
    }
    Ok(())
}
