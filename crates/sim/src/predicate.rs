//! Predicates over a run, represented as data so that they can be evaluated, described and inspected.
//!
//! Lessons write their goals as predicates in YAML or JSON. Each map has one key that selects its kind:
//!
//! ```yaml
//! all:
//!   - { role: leader, count: 2 }                          # or at-least, at-most
//!   - field: { node: A, path: decided, is: attack }       # is-not, at-least, at-most, less-than, more-than
//!   - observe: { name: database.queries, at-least: 20 }    # the same comparisons
//!   - { violated: election-safety }                       # or holds
//!   - operation: { process: C1, call: "write x=1", result: ok }
//!   - { fault: crash, at-most: 1 }                        # a script verb, or any
//!   - in-flight: { from: S1, to: S3, kind: RequestVote }
//!   - tuned: { knob: acks, to: all }
//!   - cut: [S1, S2]
//!   - { quiet: true }
//!   - { before: 2s }                                      # or after
//!   - then: [ { role: leader }, { role: leader, count: 0 } ]
//!   - becomes: { role: leader }
//!   - increases: database.queries
//! ```
//!
//! Predicates can also be combined with `any` and `not`. The format is deliberately limited. For anything
//! more complex, a protocol can define a named property.

mod describe;
mod error;
mod eval;
mod raw;

use faultline_model::Time;
use serde::{Deserialize, Serialize};

use crate::AnyWorld;

pub use error::PredicateError;
pub use eval::{Evaluation, Moment, Progress};

/// A condition that is true or false at a given moment of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "raw::RawPredicate", into = "raw::RawPredicate")]
pub enum Predicate {
    /// The number of nodes that have a role (as shown on the stage) and aren't down is within a range.
    Role {
        /// The role, matched case-insensitively.
        role: String,
        /// The allowed number of nodes.
        amount: CountRange,
    },
    /// A field of a node's state satisfies a comparison.
    Field {
        /// The node's name, or the part of an observable's name before the first dot.
        node: String,
        /// A path accepted by [`crate::Tree::get`], or one of `role`, `status` (up, busy, paused, down or
        /// left) and `operation` (the result of the node's last operation, `open` or `none`).
        path: String,
        /// The comparison operator.
        compare: CompareOp,
        /// The right-hand side: a rendered value, a number or a time.
        value: String,
    },
    /// An invariant is violated.
    Violated(String),
    /// An invariant holds, or a reachability property has been satisfied.
    Holds(String),
    /// The number of matching client operations is within a range.
    Operation {
        /// The invoking client, or `None` for any.
        process: Option<String>,
        /// The operation text, or `None` for any.
        call: Option<String>,
        /// The result, or `None` for any. `open` matches an operation that hasn't returned.
        result: Option<String>,
        /// The allowed number of operations.
        amount: CountRange,
    },
    /// The number of interventions of some kind is within a range.
    Fault {
        /// One of [`crate::VERBS`], or `any` to count all faults.
        verb: String,
        /// The allowed number of interventions.
        amount: CountRange,
    },
    /// The last intervention that tuned a knob gave it this value.
    Tuned {
        /// The knob's name.
        knob: String,
        /// The value, as the intervention wrote it.
        value: String,
    },
    /// A link that has all of these nodes among its ends is cut, in either direction.
    Cut(Vec<String>),
    /// A matching message is in flight.
    InFlight {
        /// The sender, or `None` for any.
        from: Option<String>,
        /// The receiver, or `None` for any.
        to: Option<String>,
        /// The message kind, or `None` for any.
        kind: Option<String>,
    },
    /// No messages are in flight, no inputs are queued and no writes are pending. Timers are ignored.
    Quiet,
    /// The current time is before the given time.
    Before(Time),
    /// The current time is at or after the given time.
    After(Time),
    /// All of the predicates hold.
    All(Vec<Predicate>),
    /// At least one of the predicates holds.
    Any(Vec<Predicate>),
    /// The predicate doesn't hold.
    Not(Box<Predicate>),
    /// The predicates held in order, each at a later event than the previous one. Once satisfied, the
    /// sequence stays satisfied. Its state is tracked in a [`Progress`].
    Then(Vec<Predicate>),
    /// The predicate holds, and didn't before the last event. A fault without a count does so each time it's injected.
    Becomes(Box<Predicate>),
    /// The last event increased the observable with this name, which is a count.
    Increases(String),
}

/// An inclusive range of counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CountRange {
    /// The lower bound.
    pub min: u32,
    /// The upper bound, or `None` if unbounded.
    pub max: Option<u32>,
}

impl CountRange {
    /// One or more.
    pub const AT_LEAST_ONE: CountRange = CountRange { min: 1, max: None };

    /// Returns the range that contains only `count`.
    pub const fn exactly(count: u32) -> CountRange {
        CountRange { min: count, max: Some(count) }
    }

    /// Returns `true` if `count` is in the range.
    pub fn contains(self, count: u32) -> bool {
        count >= self.min && self.max.is_none_or(|max| count <= max)
    }
}

/// A comparison operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CompareOp {
    /// Equal, ignoring ASCII case.
    Equal,
    /// Not equal, ignoring ASCII case.
    NotEqual,
    /// Less than.
    Less,
    /// Less than or equal.
    AtMost,
    /// Greater than.
    Greater,
    /// Greater than or equal.
    AtLeast,
}

impl Predicate {
    /// The maximum nesting depth.
    pub const MAX_DEPTH: usize = 12;
    /// The maximum total number of subpredicates, including the root.
    pub const MAX_PARTS: usize = 200;

    /// Returns the operands of a combinator, or an empty slice for an atomic predicate.
    pub fn parts(&self) -> &[Predicate] {
        match self {
            Predicate::All(parts) | Predicate::Any(parts) | Predicate::Then(parts) => parts,
            Predicate::Not(part) | Predicate::Becomes(part) => std::slice::from_ref(part),
            _ => &[],
        }
    }

    /// Checks that the referenced nodes and properties exist in `world`.
    ///
    /// # Errors
    ///
    /// Returns an error for the first unknown node or property.
    pub fn validate(&self, world: &dyn AnyWorld) -> Result<(), PredicateError> {
        let verdicts = world.verdicts();
        self.check_names(world, &verdicts.iter().map(|verdict| verdict.property.as_str()).collect::<Vec<_>>())
    }

    fn check_names(&self, world: &dyn AnyWorld, properties: &[&str]) -> Result<(), PredicateError> {
        let check_node = |name: &String| match world.cast().find(name) {
            Some(_) => Ok(()),
            None => Err(PredicateError::UnknownNode {
                name: name.clone(),
                known: world
                    .cast()
                    .iter()
                    .map(|(_, member)| member.name.as_str())
                    .collect::<Vec<_>>()
                    .join(", "),
            }),
        };
        match self {
            Predicate::Field { node, path, .. }
                if Moment::new(world, &crate::ActionCounts::default()).observable(node, path).is_some() =>
            {
                Ok(())
            }
            Predicate::Field { node, path, .. } if eval::is_observable_subject(node) => {
                let names: Vec<String> = world.observables().into_iter().map(|it| it.name).collect();
                let prefix = format!("{node}.");
                if names.is_empty()
                    || world.cast().find(node).is_some()
                        && !names.iter().any(|name| name.starts_with(&prefix))
                {
                    return check_node(node);
                }
                Err(PredicateError::UnknownObservable { name: prefix + path, known: names.join(", ") })
            }
            Predicate::Field { node: name, .. } => check_node(name),
            Predicate::Cut(ends) => ends.iter().try_for_each(check_node),
            Predicate::Increases(name) => {
                let names: Vec<String> = world.observables().into_iter().map(|it| it.name).collect();
                if names.contains(name) {
                    return Ok(());
                }
                Err(PredicateError::UnknownObservable { name: name.clone(), known: names.join(", ") })
            }
            Predicate::Operation { process, .. } => process.iter().try_for_each(check_node),
            Predicate::InFlight { from, to, .. } => from.iter().chain(to).try_for_each(check_node),
            Predicate::Violated(id) | Predicate::Holds(id) if !properties.contains(&id.as_str()) => {
                Err(PredicateError::UnknownProperty { name: id.clone(), known: properties.join(", ") })
            }
            _ => self.parts().iter().try_for_each(|part| part.check_names(world, properties)),
        }
    }

    fn depth(&self) -> usize {
        1 + self.parts().iter().map(Predicate::depth).max().unwrap_or(0)
    }

    fn size(&self) -> usize {
        1 + self.parts().iter().map(Predicate::size).sum::<usize>()
    }

    /// Returns `true` if the predicate itself depends on earlier moments, and so has a slot in a [`Progress`].
    fn is_temporal(&self) -> bool {
        matches!(self, Predicate::Then(_) | Predicate::Becomes(_) | Predicate::Increases(_))
    }

    /// Returns the number of temporal predicates in this one, including itself.
    fn slot_count(&self) -> usize {
        usize::from(self.is_temporal()) + self.parts().iter().map(Predicate::slot_count).sum::<usize>()
    }
}

#[cfg(test)]
mod tests;
