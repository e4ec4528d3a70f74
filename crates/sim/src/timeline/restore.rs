//! Converts between a [`Timeline`] and its serializable form, [`Run`].

use super::planning::PlanProgress;
use super::{MAX_EVENTS, Timeline};
use crate::AnyWorld;
use crate::run::Run;
use faultline_i18n::tr;

/// An error from replaying a run.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RestoreError {
    /// The run exceeds [`MAX_EVENTS`].
    #[error("{}", tr!("this run has {count} events, but the limit is {max}", count = .0, max = MAX_EVENTS))]
    TooLong(u32),
    /// One of the run's interventions is not possible.
    #[error("{}", tr!("the intervention after event {event} is invalid: {reason}", event = .after, reason = .reason))]
    InvalidIntervention {
        /// The number of events before the intervention.
        after: u32,
        /// The reason the intervention failed.
        reason: String,
    },
    /// The run's plan is invalid.
    #[error("{}", tr!("this run’s plan is invalid: {reason}", reason = .0))]
    Plan(#[from] crate::PlanError),
    /// The simulation ran out of events before reaching the run's recorded length.
    #[error("{}", tr!("this run should have {expected} events, but it ends after {found}", expected = .expected, found = .found))]
    TooShort {
        /// The recorded length.
        expected: u32,
        /// The number of events that actually occurred.
        found: u32,
    },
}

/// An incremental replay of a run, which lets the caller report progress on a long one.
pub struct Restorer {
    run: Run,
    timeline: Timeline,
    /// The index of the next intervention.
    next: usize,
    progress: PlanProgress,
}

impl Restorer {
    /// Prepares to replay `run`. `world` must be a fresh world for the run's scenario.
    pub fn new(run: Run, world: Box<dyn AnyWorld>) -> Result<Restorer, RestoreError> {
        if run.length > MAX_EVENTS {
            return Err(RestoreError::TooLong(run.length));
        }
        let timeline = Timeline::new(run.scenario.clone(), world);
        let (plan, performed) = crate::Plan::from_run(&run)?;
        Ok(Restorer { run, timeline, next: 0, progress: PlanProgress { plan, performed } })
    }

    /// Replays roughly `max_events` more events. Returns `true` once the whole run has been replayed.
    pub fn advance(&mut self, max_events: u32) -> Result<bool, RestoreError> {
        let limit = self.timeline.len().saturating_add(max_events);
        while let Some(intervention) = self.run.interventions.get(self.next) {
            if !extend_to(&mut self.timeline, intervention.after, limit)? {
                return Ok(false);
            }
            let after = self.timeline.len();
            let invalid = |reason: String| RestoreError::InvalidIntervention { after, reason };
            let skips_due_event = self.timeline.next_due().is_some_and(|due| due < intervention.at);
            if intervention.after != after || skips_due_event {
                return Err(invalid(tr!("its time does not match the replay").to_owned()));
            }
            self.timeline.wait(intervention.at);
            self.timeline.act(intervention.action.clone()).map_err(|error| invalid(error.to_string()))?;
            self.next += 1;
        }
        extend_to(&mut self.timeline, self.run.length, limit)
    }

    /// Returns the number of events replayed so far and the total.
    pub fn progress(&self) -> (u32, u32) {
        (self.timeline.len(), self.run.length)
    }

    /// Returns the timeline replayed so far, with the cursor as close as possible to the run's saved one.
    pub fn finish(mut self) -> Timeline {
        // Install the plan last, because its performed entries were already replayed as interventions.
        let (current, length) = (self.timeline.current, self.timeline.len());
        self.timeline.branches[current].progress = self.progress.as_of(length);
        self.timeline.seek(self.run.cursor);
        self.timeline
    }
}

/// Steps the timeline until it has `length` events. Returns `false` if it reaches `limit` first.
fn extend_to(timeline: &mut Timeline, length: u32, limit: u32) -> Result<bool, RestoreError> {
    if length > MAX_EVENTS {
        return Err(RestoreError::TooLong(length));
    }
    while timeline.len() < length {
        if timeline.len() >= limit {
            return Ok(false);
        }
        if timeline.step().is_none() {
            return Err(RestoreError::TooShort { expected: length, found: timeline.len() });
        }
    }
    Ok(true)
}

impl Timeline {
    /// Returns the current branch in serializable form.
    pub fn to_run(&self) -> Run {
        Run {
            version: Run::VERSION,
            scenario: self.scenario.clone(),
            interventions: self.interventions().to_vec(),
            cursor: self.cursor(),
            length: self.len(),
            plan: self.plan_lines(),
            digest: None,
        }
    }

    /// Returns the current branch with its digest, for a link that another build may open.
    pub fn to_shared_run(&self) -> Run {
        Run { digest: Some(self.final_digest()), ..self.to_run() }
    }

    /// Returns `true` if `run` has a digest, and the current branch has another.
    pub fn differs_from(&self, run: &Run) -> bool {
        run.digest.is_some_and(|digest| digest != self.final_digest())
    }

    fn final_digest(&self) -> u64 {
        self.world_after(self.len()).digest()
    }

    /// Replays a run. `world` must be a fresh world for the run's scenario.
    ///
    /// A run with a digest was possible when it was shared, so it's replayed as far as it still is. Use
    /// [`Timeline::differs_from`] to find out whether the result is the same.
    ///
    /// # Errors
    ///
    /// Fails if the run is too long, if its plan is invalid, or if it has no digest and can't be replayed to its end.
    pub fn restore(run: &Run, world: Box<dyn AnyWorld>) -> Result<Timeline, RestoreError> {
        let mut restorer = Restorer::new(run.clone(), world)?;
        match restorer.advance(u32::MAX) {
            Err(error) if run.digest.is_none() => Err(error),
            _ => Ok(restorer.finish()),
        }
    }
}
