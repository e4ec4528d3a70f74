//! Running totals of a run's interventions.

use faultline_model::SortedMap;

use crate::{Action, Intervention, Timeline};

/// The totals that goals refer to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ActionCounts {
    /// The number of interventions per verb.
    by_verb: SortedMap<&'static str, u32>,
    /// The number of interventions that were faults.
    faults: u32,
    /// The last value of each knob that has been tuned.
    tuned: Vec<(String, String)>,
}

impl ActionCounts {
    /// Returns the totals at the timeline's cursor.
    pub fn at_cursor(timeline: &Timeline) -> ActionCounts {
        ActionCounts::new(timeline.past_interventions())
    }

    /// Returns the totals for the given interventions.
    pub fn new<'i>(interventions: impl IntoIterator<Item = &'i Intervention>) -> ActionCounts {
        let mut counts = ActionCounts::default();
        for intervention in interventions {
            counts.record(&intervention.action);
        }
        counts
    }

    /// Counts one intervention.
    pub fn record(&mut self, action: &Action) {
        *self.by_verb.entry(action.verb()).or_default() += 1;
        self.faults += u32::from(action.is_fault());
        if let Action::Tune(knob, value) = action {
            self.tuned.retain(|(earlier, _)| earlier != knob);
            self.tuned.push((knob.clone(), value.clone()));
        }
    }

    /// Returns the value that a knob was last tuned to, as it was written, or `None` if it hasn't been tuned.
    pub fn tuned(&self, knob: &str) -> Option<&str> {
        self.tuned.iter().find(|(name, _)| name == knob).map(|(_, value)| value.as_str())
    }

    /// Returns the number of interventions with the given verb.
    pub fn count(&self, verb: &str) -> u32 {
        self.by_verb.get(verb).copied().unwrap_or(0)
    }

    /// Returns the number of faults of any kind.
    pub fn faults(&self) -> u32 {
        self.faults
    }
}
