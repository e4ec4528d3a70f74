//! Checks exactly-once semantics by comparing each operation's effects with its acknowledgment.
//!
//! Over a lossy network, a client gets at-most-once semantics without retries and at-least-once semantics
//! with them. Retries combined with durable request IDs make each operation take effect exactly once.

use std::collections::BTreeMap;

use serde::Serialize;

/// A violation of exactly-once semantics.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum EffectViolation {
    /// The operation took effect this many times.
    Repeated(u32),
    /// The operation was acknowledged but never took effect.
    Lost,
}

/// Returns the operations that took effect more than once, or were acknowledged but never took effect.
///
/// `requests` pairs each operation's ID with whether it was acknowledged, and determines the order of the
/// result. `effects` contains an operation's ID once for each time it took effect on any node.
pub fn find_violations<Id: Ord + Copy>(
    requests: &[(Id, bool)],
    effects: &[Id],
) -> Vec<(Id, EffectViolation)> {
    let mut counts: BTreeMap<Id, u32> = BTreeMap::new();
    effects.iter().for_each(|id| *counts.entry(*id).or_default() += 1);
    let mut violations = vec![];
    for &(id, acknowledged) in requests {
        match counts.get(&id).copied().unwrap_or(0) {
            0 if acknowledged => violations.push((id, EffectViolation::Lost)),
            0 | 1 => {}
            count => violations.push((id, EffectViolation::Repeated(count))),
        }
    }
    violations
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_acknowledged_operations_can_be_lost() {
        let requests = [(1, true), (2, false), (3, true), (4, false), (5, true)];
        let violations = find_violations(&requests, &[1, 4, 5, 5]);
        assert_eq!(violations, [(3, EffectViolation::Lost), (5, EffectViolation::Repeated(2))]);
    }
}
