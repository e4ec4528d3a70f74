//! The choice of the reasons that machines give for their decisions.

use faultline_course::Labels;
use faultline_course::moves::last_move;
use faultline_model::{NodeId, Reason, sort_by_key};
use faultline_sim::{Decision, Timeline};

/// The screen time for which a reason stays in a running system, in seconds. A refusal stays twice as long.
const LIFETIME_SECS: u64 = 3;

/// Returns each machine's latest reason since the last move, oldest first. The run's visible part begins at position `start`.
pub(crate) fn at_cursor(labels: &Labels, timeline: &Timeline, start: u32) -> Vec<(NodeId, Reason)> {
    let mut decisions = latest_decisions(labels, timeline);
    if decisions.is_empty() {
        return vec![];
    }
    let since = last_move(timeline, start);
    decisions.retain(|(_, decision)| {
        let seconds = if decision.reason.is_refusal { 2 * LIFETIME_SECS } else { LIFETIME_SECS };
        let age = timeline.world().now().since(decision.at);
        decision.event > since
            && labels.per_second.is_none_or(|per_second| age.0 <= per_second.0.saturating_mul(seconds))
    });
    sort_by_key(&mut decisions, |(_, decision)| decision.event);
    decisions.into_iter().map(|(node, decision)| (node, decision.reason.clone())).collect()
}

/// The reasons that a screen reader has been given since the last move, each as a machine and its rule.
#[derive(Clone, Default)]
pub(crate) struct SpokenReasons(Vec<(NodeId, &'static str)>);

impl SpokenReasons {
    /// Returns the reason to announce for the event at the cursor, and its speaker. A running system repeats itself, so
    /// there each reason is announced once per move, unless it's a refusal.
    pub fn next<'t>(&mut self, labels: &Labels, timeline: &'t Timeline) -> Option<(NodeId, &'t Reason)> {
        let cursor = timeline.cursor();
        if timeline.action_at(cursor).is_some() && !timeline.is_planned(cursor) {
            self.0.clear();
        }
        let (node, decision) =
            latest_decisions(labels, timeline).into_iter().find(|(_, it)| it.event == cursor)?;
        let is_new = !self.0.contains(&(node, decision.rule));
        self.0.extend(is_new.then_some((node, decision.rule)));
        (is_new || decision.reason.is_refusal || !labels.is_streaming()).then_some((node, &decision.reason))
    }
}

/// Returns each machine's latest decision among those that the lesson shows.
fn latest_decisions<'t>(labels: &Labels, timeline: &'t Timeline) -> Vec<(NodeId, &'t Decision)> {
    let world = timeline.world();
    let Some(system) = world.as_system().filter(|_| !labels.reasons.is_empty()) else { return vec![] };
    let latest = |node: NodeId| {
        let decision =
            system.decisions(node).iter().rfind(|it| labels.reasons.iter().any(|id| id == it.rule))?;
        Some((node, &**decision))
    };
    world.cast().iter().filter_map(|(node, _)| latest(node)).collect()
}
