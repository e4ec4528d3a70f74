//! Conversion of predicates to their serialized form.

use super::{RawField, RawInFlight, RawOperation, RawPredicate, RawTuned, Scalar};
use crate::{CompareOp, CountRange, Predicate};

impl From<Predicate> for RawPredicate {
    fn from(predicate: Predicate) -> RawPredicate {
        let mut raw = RawPredicate::default();
        match predicate {
            Predicate::Role { role, amount: range } => {
                raw.role = Some(role);
                raw.set_count(range);
            }
            Predicate::Field { node, path, compare: op, value } => {
                raw.field = Some(RawField::new(node, path, op, value));
            }
            Predicate::Violated(id) => raw.violated = Some(id),
            Predicate::Holds(id) => raw.holds = Some(id),
            Predicate::Operation { process, call, result, amount: range } => {
                raw.operation = Some(RawOperation { process, call, result });
                raw.set_count(range);
            }
            Predicate::Fault { verb, amount: range } => {
                raw.fault = Some(verb);
                raw.set_count(range);
            }
            Predicate::InFlight { from, to, kind } => {
                raw.in_flight = Some(RawInFlight { from, to, kind });
            }
            Predicate::Quiet => raw.quiet = Some(true),
            Predicate::Before(time) => raw.before = Some(time.to_string()),
            Predicate::After(time) => raw.after = Some(time.to_string()),
            Predicate::All(parts) => raw.all = Some(parts),
            Predicate::Any(parts) => raw.any = Some(parts),
            Predicate::Not(part) => raw.not = Some(part),
            Predicate::Then(parts) => raw.then = Some(parts),
            Predicate::Cut(ends) => raw.cut = Some(ends),
            Predicate::Becomes(part) => raw.becomes = Some(part),
            Predicate::Increases(name) => raw.increases = Some(name),
            Predicate::Tuned { knob, value } => raw.tuned = Some(RawTuned { knob, to: Scalar::Text(value) }),
        }
        raw
    }
}

impl RawPredicate {
    fn set_count(&mut self, range: CountRange) {
        match range {
            CountRange::AT_LEAST_ONE => {}
            CountRange { min, max: Some(max) } if min == max => self.count = Some(min),
            CountRange { min, max } => {
                self.at_least = Some(min);
                self.at_most = max;
            }
        }
    }
}

impl RawField {
    fn new(node: String, path: String, op: CompareOp, value: String) -> RawField {
        let mut field = RawField { node, path, ..RawField::default() };
        let slot = match op {
            CompareOp::Equal => &mut field.is,
            CompareOp::NotEqual => &mut field.is_not,
            CompareOp::Less => &mut field.less_than,
            CompareOp::AtMost => &mut field.at_most,
            CompareOp::Greater => &mut field.more_than,
            CompareOp::AtLeast => &mut field.at_least,
        };
        *slot = Some(Scalar::Text(value));
        field
    }
}
