//! The common result type of all checkers, and the consistency checks for client histories.
//!
//! Protocols declare their own invariants as properties. The checks here work with any protocol, because
//! they look only at the operations that clients observed.

use faultline_i18n::{msg, tr, trn};
use faultline_model::{Checker, NodeId};

use crate::history::{History, Operation};
use crate::linear::{Consistency, OrderChecker, OrderVerdict, OrderViolation};
use crate::sessions::{Guarantee, SessionChecker, WriteOrder};
use crate::spec::{Command, Model};
use crate::staleness::stale_reads;

/// The result of running one checker on a client history or on a run's annotations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckResult {
    /// The correctness condition that was checked.
    pub checker: Checker,
    /// The name of the check, in English. Translate it for display.
    pub name: &'static str,
    /// Whether the condition holds, or `None` if the check was inconclusive.
    pub holds: Option<bool>,
    /// A one-sentence explanation of the violation, or of the order that satisfies the condition.
    pub reason: String,
    /// The operations involved in the violation, as indices into [`History::operations`].
    pub operations: Vec<usize>,
    /// The operation whose response completed the violation, if known.
    pub violating_operation: Option<usize>,
    /// The nodes involved in the violation.
    pub nodes: Vec<NodeId>,
    /// The numbers of the events involved in the violation. The last one completed it.
    pub events: Vec<u32>,
    /// An order that explains every result, or as many as possible. Empty for checks that don't build one.
    pub order: Vec<usize>,
}

impl CheckResult {
    /// Creates an inconclusive result with no evidence.
    pub fn new(checker: Checker, name: &'static str) -> CheckResult {
        CheckResult {
            checker,
            name,
            holds: None,
            reason: String::new(),
            operations: vec![],
            violating_operation: None,
            nodes: vec![],
            events: vec![],
            order: vec![],
        }
    }

    /// Returns `true` if a violation of this condition is permanent, so that no later event can undo it.
    pub fn is_violation_permanent(&self) -> bool {
        !matches!(self.checker, Checker::SequentialConsistency | Checker::Liveness)
            && self.name != "Eventual accuracy"
    }
}

/// The memory budget for one check, small enough for a browser tab.
const MAX_BYTES: usize = 64 << 20;
/// The step budget for one check, which takes a few hundred milliseconds to exhaust.
const MAX_STEPS: u32 = 400_000;

/// Checks a read/write history against every applicable consistency model, strongest first.
pub fn check_client_history(history: &History) -> Vec<CheckResult> {
    let is_append = |command: &Command| matches!(command, Command::Append(_));
    let has_appends = history.operations().iter().any(|operation| is_append(&operation.call.command));
    let model = if has_appends { Model::Kv } else { Model::CasRegister };
    let models = [
        (Checker::Linearizability, msg!("Linearizable"), Consistency::Linearizable),
        (Checker::SequentialConsistency, msg!("Sequentially consistent"), Consistency::Sequential),
    ];
    let mut results: Vec<CheckResult> = models
        .into_iter()
        .filter_map(|(checker, name, consistency)| check_order(history, model, checker, name, consistency))
        .collect();
    if let Ok(sessions) = SessionChecker::new(history, WriteOrder::Causal) {
        let guarantees = [
            (Checker::CausalConsistency, msg!("Causally consistent"), Guarantee::Causal),
            (Checker::SessionGuarantees, msg!("Read your writes"), Guarantee::ReadYourWrites),
            (Checker::SessionGuarantees, msg!("Monotonic reads"), Guarantee::MonotonicReads),
            (Checker::SessionGuarantees, msg!("Monotonic writes"), Guarantee::MonotonicWrites),
            (Checker::SessionGuarantees, msg!("Writes follow reads"), Guarantee::WritesFollowReads),
        ];
        results.extend(guarantees.into_iter().map(|(checker, name, guarantee)| {
            let find_violation = |history: &History| {
                let violation =
                    SessionChecker::new(history, WriteOrder::Causal).ok()?.find_violation(guarantee)?;
                Some((violation.explanation, violation.operations))
            };
            let holds = Some(sessions.find_violation(guarantee).is_none());
            with_earliest_violation(
                history,
                CheckResult { holds, ..CheckResult::new(checker, name) },
                find_violation,
            )
        }));
    }
    results.push(check_staleness(history));
    results
}

fn check_order(
    history: &History,
    model: Model,
    checker: Checker,
    name: &'static str,
    consistency: Consistency,
) -> Option<CheckResult> {
    let mut order_checker = OrderChecker::new(history.clone(), model, consistency, MAX_BYTES).ok()?;
    let verdict = order_checker.run_for(MAX_STEPS).cloned();
    let reason = order_checker
        .explanation()
        .unwrap_or_else(|| tr!("inconclusive because the search limit was reached").to_owned());
    let mut result = CheckResult { reason, ..CheckResult::new(checker, name) };
    match verdict {
        Some(OrderVerdict::Holds { order }) => {
            result.holds = Some(true);
            result.order = order;
        }
        Some(OrderVerdict::Violated(OrderViolation { involved, order, last, .. })) => {
            result.holds = Some(false);
            result.operations = involved;
            result.order = order;
            result.violating_operation = last;
        }
        Some(OrderVerdict::Undecided { .. }) | None => {}
    }
    Some(result)
}

/// Fills in the evidence for a failed check from the shortest prefix of `history` that fails it.
///
/// Uses binary search, which is valid because extending a history never removes a violation.
fn with_earliest_violation(
    history: &History,
    mut result: CheckResult,
    find_violation: impl Fn(&History) -> Option<(String, Vec<usize>)>,
) -> CheckResult {
    if result.holds != Some(false) {
        return result;
    }
    let (mut passing_len, mut failing_len) = (0, history.events());
    while failing_len - passing_len > 1 {
        let middle = passing_len.midpoint(failing_len);
        if find_violation(&history.prefix(middle)).is_some() {
            failing_len = middle;
        } else {
            passing_len = middle;
        }
    }
    let completes_violation = |operation: &Operation| operation.returned == Some(failing_len);
    result.violating_operation = history.operations().iter().position(completes_violation);
    (result.reason, result.operations) = find_violation(&history.prefix(failing_len)).unwrap_or_default();
    result
}

fn check_staleness(history: &History) -> CheckResult {
    let find_violation = |history: &History| {
        let stale = stale_reads(history);
        let worst = stale.iter().max_by_key(|stale| stale.versions_behind)?;
        let operations = history.operations();
        let (read, missed) = (operations[worst.read].describe(), operations[worst.missed].describe());
        let reason = trn!(
            "`{read}` is {n} acknowledged write behind, because `{missed}` completed before it began",
            "`{read}` is {n} acknowledged writes behind, because `{missed}` completed before it began",
            worst.versions_behind,
            read = read,
            missed = missed
        );
        Some((reason, vec![worst.missed, worst.read]))
    };
    let holds = Some(find_violation(history).is_none());
    let result = CheckResult { holds, ..CheckResult::new(Checker::BoundedStaleness, msg!("No stale reads")) };
    with_earliest_violation(history, result, find_violation)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check_log(lines: &[&str]) -> Vec<(&'static str, Option<bool>)> {
        let text: Vec<String> = lines.iter().map(|line| format!("INFO  jepsen.util - {line}")).collect();
        let history = History::parse(&text.join("\n")).expect("the log should parse");
        check_client_history(&history).into_iter().map(|result| (result.name, result.holds)).collect()
    }

    /// A stale read by another process violates linearizability but none of the weaker models.
    #[test]
    fn distinguishes_consistency_models() {
        let stale = [
            "0 :invoke :write 1",
            "0 :ok :write 1",
            "0 :invoke :write 2",
            "0 :ok :write 2",
            "1 :invoke :read nil",
            "1 :ok :read 1",
        ];
        let violated = |lines: &[&str]| -> Vec<&'static str> {
            check_log(lines)
                .into_iter()
                .filter(|(_, holds)| *holds == Some(false))
                .map(|(name, _)| name)
                .collect()
        };
        assert_eq!(violated(&stale), ["Linearizable", "No stale reads"]);
        // The same process reads the new value and then the old one.
        let non_monotonic = [&stale[..4], &["1 :invoke :read nil", "1 :ok :read 2"], &stale[4..]].concat();
        assert_eq!(
            violated(&non_monotonic),
            [
                "Linearizable",
                "Sequentially consistent",
                "Causally consistent",
                "Monotonic reads",
                "Monotonic writes",
                "No stale reads"
            ]
        );
        assert!(check_log(&stale[..4]).into_iter().all(|(_, holds)| holds == Some(true)));
    }
}
