//! Goals that the learner reaches by intervening in a run.

use faultline_sim::Predicate;
use serde::{Deserialize, Serialize};

use crate::prose::Inline;

/// A condition that the learner has to bring about, by any means.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Goal {
    /// A stable `kebab-case` identifier, unique within the lesson.
    pub id: String,
    /// The task as presented to the learner.
    pub text: Vec<Inline>,
    /// The condition that completes the goal.
    pub predicate: Predicate,
    /// The names of the predicate's parts, in the order of [`Predicate::checklist`]. Empty if `text` says it all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub conditions: Vec<String>,
    /// Common mistakes and their feedback. The first match is displayed.
    #[serde(rename = "tries")]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mistakes: Vec<Mistake>,
    /// Hints, from vague to explicit.
    pub hints: Vec<Vec<Inline>>,
    /// A way to reach the goal: a task's moves, one per line, or in a playground, a script.
    pub solution: String,
    /// A plausible attempt that doesn't reach the goal. A dare needn't have one.
    #[serde(rename = "wrong")]
    pub wrong_path: String,
    /// One sentence on what has just happened, displayed once a dare is met.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub explanation: Vec<Inline>,
    /// Whether a dare needs a fresh run, because an earlier one can use up its chance.
    #[serde(rename = "reset", default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_reset: bool,
}

impl Goal {
    /// Returns the predicate of the last of several named conditions, which is the result that the others lead up to.
    pub fn last_condition(&self) -> Option<&Predicate> {
        let last_step = match &self.predicate {
            Predicate::Then(steps) => steps.last()?,
            only => only,
        };
        last_step.parts().last().filter(|_| self.conditions.len() > 1)
    }
}

/// A common mistake and its feedback.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Mistake {
    /// The condition that detects the mistake.
    pub when: Predicate,
    /// The feedback for the learner.
    #[serde(rename = "says")]
    pub feedback: Vec<Inline>,
    /// The moves that make the mistake, one per line.
    #[serde(rename = "by")]
    pub script: String,
}
