//! The progress, outcome and error types of a search.

use faultline_sim::{Action, AnyWorld};
use serde::Serialize;

use crate::limits::Limits;

/// Statistics about a search in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Progress {
    /// The number of distinct states visited.
    pub states: u32,
    /// The greatest depth explored so far, in steps from the initial state.
    pub depth: u32,
    /// The approximate size of the search's bookkeeping in bytes, excluding cached worlds.
    pub bytes: usize,
    /// The number of states waiting to be expanded.
    #[serde(rename = "open")]
    pub frontier_len: u32,
}

/// The result of a finished search.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "kebab-case", tag = "verdict")]
pub enum SearchOutcome {
    /// A property is violated.
    Found(Counterexample),
    /// No state within the bounds violates a property. This proves nothing beyond the bounds.
    Exhausted,
    /// The search hit the state limit or ran out of memory before covering the state space.
    #[serde(rename = "too-many")]
    LimitReached,
}

/// A sequence of actions that leads to a violation. Breadth-first search finds a shortest one.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Counterexample {
    /// The ID of the violated property.
    pub property: String,
    /// The length in steps. A crash and its immediate restart count as one step.
    pub steps: u32,
    /// The actions to apply, in order, starting from the search's initial state.
    pub actions: Vec<Action>,
    /// The search's resource limits. If the property is [`Limits::PROPERTY`], one of them is exceeded.
    #[serde(skip)]
    pub limits: Limits,
}

impl Counterexample {
    /// Returns `true` if `world` exhibits this counterexample's violation.
    pub(crate) fn is_reproduced_in(&self, world: &dyn AnyWorld) -> bool {
        match self.property.as_str() {
            Limits::PROPERTY if !self.limits.is_empty() => self.limits.are_exceeded(world),
            property => world.violation(Some(property)).is_some(),
        }
    }
}

/// An error that prevents a search from starting.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SearchError {
    /// The protocol has no invariant with this name.
    #[error("unknown invariant `{name}`; expected one of: {known}")]
    UnknownProperty {
        name: String,
        /// The available invariants, separated by commas.
        known: String,
    },
    /// The target node rejects one of the requests.
    #[error("cannot invoke `{op}`: {reason}")]
    InvalidRequest {
        /// The operation, in script syntax.
        op: String,
        /// The reason it was rejected.
        reason: String,
    },
    /// The bounds list more requests than fit in the search's bit mask.
    #[error("a search supports at most 64 requests")]
    TooManyRequests,
}
