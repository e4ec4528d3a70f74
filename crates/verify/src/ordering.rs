//! Checks the exercises in which the learner linearizes a history.

use faultline_check::history::History;
use faultline_check::manual_order::{default_points, first_mismatch, order_by_points, simplify};
use faultline_check::minimize::minimal_conflict;
use faultline_check::spec::Model;
use faultline_course::{Lesson, OrderingTask, Settings};
use faultline_player::prepare::prepare_step;

/// Returns the history that the learner has to order in `step`.
pub(crate) fn history(lesson: &Lesson, step: usize) -> Result<History, String> {
    let mut run = prepare_step(lesson, step, &Settings::default()).map_err(|error| error.to_string())?;
    run.timeline.seek(run.timeline.len());
    let history = History::from_run(&run.timeline.world().history()).map_err(|error| error.to_string())?;
    simplify(&history).map_err(|error| error.to_string())
}

/// Checks that the lesson is right about whether the history is linearizable, and that the initial order
/// isn't already a solution.
pub(super) fn check_ordering(lesson: &Lesson, step: usize, order: OrderingTask) -> Result<String, String> {
    let history = history(lesson, step)?;
    let count = history.operations().len();
    let conflict = minimal_conflict(&history, Model::Register);
    match (order.linearizable, conflict) {
        (true, Some(_)) => Err("the history is not linearizable".to_owned()),
        (false, None) => Err("the history is linearizable".to_owned()),
        (true, None)
            if first_mismatch(&history, Model::Register, &order_by_points(&default_points(&history)))
                .is_none() =>
        {
            Err("the initial order is already a valid linearization".to_owned())
        }
        (true, None) => Ok(format!("{count} operations can be ordered")),
        (false, Some(conflict)) => {
            Ok(format!("{} of {count} operations contradict each other", conflict.len()))
        }
    }
}
