//! The finished runs that the chart at the end of a lesson compares.

use faultline_course::Step;
use faultline_model::Time;
use faultline_sim::{Operation, Timeline};

use crate::{Playback, RunId};

/// A finished run that is plotted on the summary map.
#[derive(Clone, Debug)]
pub struct PlottedRun {
    /// The index of the step, and of the run within it.
    position: (usize, usize),
    /// The run's label on the map.
    pub name: String,
    /// The client history, including the setup.
    pub operations: Vec<Operation>,
    /// The time at which the visible part of the run began.
    pub since: Time,
}

impl PlottedRun {
    /// Describes a finished run of the step at `index`. Returns `None` if the step doesn't plot it.
    pub(crate) fn new(index: usize, step: &Step, run: &Playback, timeline: &Timeline) -> Option<PlottedRun> {
        let label = match run.id {
            RunId::Main => 0,
            RunId::FollowUp(index) => index + 1,
            RunId::Dial(value) | RunId::Flaw(value) => value,
            RunId::Attempt => step.summary_labels.len().checked_sub(1)?,
            _ => return None,
        };
        let name = step.summary_labels.get(label)?.clone();
        Some(PlottedRun {
            position: (index, label),
            name,
            operations: timeline.world().history(),
            since: run.start_time,
        })
    }

    /// Adds the run to `runs`, which are in lesson order, replacing an earlier try.
    pub(crate) fn add_to(self, runs: &mut Vec<PlottedRun>) {
        runs.retain(|other| other.position != self.position);
        runs.insert(runs.partition_point(|other| other.position < self.position), self);
    }
}
