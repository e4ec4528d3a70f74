//! Reads a run's knobs, including those of its network.

use faultline_sim::{Action, Timeline};

/// Returns the value that a knob was last tuned to before `position`, or else the one that the scenario gives it.
/// Returns `None` if neither has changed the protocol's default.
pub fn knob_value<'t>(timeline: &'t Timeline, knob: &str, position: u32) -> Option<&'t str> {
    let initial = timeline.scenario().overrides.iter().map(|(name, value)| (name, value));
    let tuned = timeline.interventions().iter().filter_map(|it| match &it.action {
        Action::Tune(name, value) if it.after < position => Some((name, value)),
        _ => None,
    });
    initial.chain(tuned).rfind(|(name, _)| *name == knob).map(|(_, value)| value.as_str())
}
