//! The ordering exercise, in which the learner places each operation's linearization point.

use faultline_check::history::History;
use faultline_check::linear::{Consistency, OrderChecker, OrderVerdict};
use faultline_check::manual_order::default_points;
use faultline_sim::Timeline;

use super::Machine;
use crate::context::Context;
use crate::runner::Phase;
use crate::{Input, Result, RunId, question};

/// The memory for finding a valid order. An exercise has only a handful of operations.
const MEMORY_LIMIT: usize = 16 << 20;

/// The state of the exercise. The page holds the learner's points.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OrderingState {
    Unsolved,
    /// A presentation or a demonstration displays the solution.
    Revealed,
}

impl OrderingState {
    /// Returns `true` if the exercise replaces the stage. A demonstration first plays the run behind it.
    pub(crate) fn is_due(cx: &Context) -> bool {
        match &cx.run {
            Some(run) if matches!(run.id, RunId::QuizOpening | RunId::Quiz) => false,
            Some(run) if cx.is_demonstrating => run.has_finished,
            _ => cx.runner.phase() > Phase::Watch,
        }
    }
}

impl Machine for OrderingState {
    fn update(&mut self, input: Input, cx: &mut Context, _: &Timeline) -> Result {
        if let Input::Ordered = input {
            cx.runner.finish(Phase::Adjust);
            question::conclude(cx);
        }
        Ok(())
    }
}

/// Returns a linearization point for each operation, as a fractional event number, or `None` if `history` isn't
/// linearizable.
pub fn linearization_points(history: &History) -> Option<Vec<f64>> {
    let mut checker =
        OrderChecker::new(history.clone(), history.model(), Consistency::Linearizable, MEMORY_LIMIT).ok()?;
    let OrderVerdict::Holds { order } = checker.finish() else { return None };
    let (operations, end) = (history.operations(), history.events() + 1);
    // Each point goes midway between the earliest and the latest position that the order allows. The gap is small
    // enough for all points to fit between two consecutive events.
    let gap = 1.0 / (order.len() + 1) as f64;
    let mut points = default_points(history);
    let (mut earliest, mut latest) = (f64::MIN, f64::MAX);
    for &index in order {
        earliest = earliest.max(f64::from(operations[index].invoked)) + gap;
        points[index] = earliest;
    }
    for &index in order.iter().rev() {
        latest = latest.min(f64::from(operations[index].returned.unwrap_or(end))) - gap;
        points[index] = points[index].midpoint(latest);
    }
    Some(points)
}
