//! Selects the part of an imported history that its interval diagram shows.

use faultline_check::history::{History, Outcome};
use faultline_check::manual_order::describe_action;

use crate::ui::plot::{Interval, IntervalStatus, interval_diagram};
use crate::ui::*;

/// The maximum number of operations drawn.
const MAX_OPERATIONS: usize = 200;
/// The horizontal distance between consecutive events.
const EVENT_WIDTH_PX: f64 = 58.0;

/// The visible part of a history.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Intervals {
    shown: Vec<Interval>,
    /// The number of operations in the whole history.
    total: usize,
}

impl Intervals {
    /// Selects the operations on the same key around the blamed one, or else the start of the history.
    pub fn new(history: &History, blamed: Option<usize>) -> Intervals {
        let operations = history.operations();
        let has_blamed_key = |index: &usize| {
            blamed.is_none_or(|blamed| operations[*index].call.key == operations[blamed].call.key)
        };
        let indices: Vec<usize> = (0..operations.len()).filter(has_blamed_key).collect();
        let first =
            indices.partition_point(|index| Some(*index) < blamed).saturating_sub(MAX_OPERATIONS * 3 / 4);
        let indices = &indices[first..indices.len().min(first + MAX_OPERATIONS)];
        let interval = |&index: &usize| {
            let operation = &operations[index];
            let (status, label) = match operation.outcome {
                Outcome::Failed => (IntervalStatus::Failed, operation.call.to_string()),
                Outcome::Returned(_) if Some(index) == blamed => {
                    (IntervalStatus::Blamed, describe_action(operation))
                }
                Outcome::Returned(_) => (IntervalStatus::Returned, describe_action(operation)),
                _ => (IntervalStatus::Unanswered, format!("{}?", operation.call)),
            };
            Interval {
                process: operation.process.to_string(),
                invoked: operation.invoked,
                returned: operation.returned,
                label,
                tooltip: super::capitalize(&history.describe_with_lines(operation)),
                status,
            }
        };
        Intervals { shown: indices.iter().map(interval).collect(), total: operations.len() }
    }

    /// Renders the timeline, scrolled to the blamed operation. Returns `None` if it's empty.
    pub fn view(&self) -> Option<View> {
        (!self.shown.is_empty()).then(|| view! {
            <section class="import-order">
                <h2>{tr!("Timeline: {shown} of {total} operations", shown = self.shown.len(), total = self.total)}</h2>
                <p>{tr!("Each row is a process. Failed operations are struck through. Those with no response may take effect at any later time.")}</p>
                {interval_diagram(&self.shown, EVENT_WIDTH_PX)}
            </section>
        })
    }
}
