//! Compares the protocols' incremental register checker with the Wing and Gong search on random histories.

use faultline_check::history::{History, Operation, Outcome};
use faultline_check::linear::{Consistency, OrderChecker, OrderVerdict};
use faultline_check::spec::{Atom, Call, Command, Model, Output};
use faultline_model::{NodeId, OpId};
use faultline_protocols::register::{self, RegisterChecker};
use proptest::prelude::*;

/// The next event at a process: an invocation if it is idle, and otherwise a response.
#[derive(Clone, Copy, Debug)]
struct Step {
    process: u16,
    is_write: bool,
    /// The number of writes to look back for a read's result. An out-of-range value reads the empty register.
    lookback: usize,
    /// Whether to leave the operation pending forever. The process then continues under a new name.
    abandon: bool,
}

struct PendingOp {
    index: usize,
    id: OpId,
    is_write: bool,
}

/// Feeds `steps` to the incremental checker and records them as a history. If `unique` is set, every write
/// has a different value.
fn record(steps: &[Step], unique: bool) -> (RegisterChecker, Vec<Operation>) {
    let mut checker = RegisterChecker::default();
    let mut operations: Vec<Operation> = vec![];
    let mut pending: [Option<PendingOp>; 4] = [const { None }; 4];
    let mut incarnations = [0; 4];
    let mut written: Vec<String> = vec![];
    for (event, step) in (1u32..).zip(steps) {
        let process = usize::from(step.process);
        let Some(PendingOp { index, id, is_write }) = pending[process].take() else {
            let id = OpId(event);
            let value = if unique { written.len() } else { step.lookback % 2 }.to_string();
            let (op, command) = match step.is_write {
                true => (register::Op::Write(value.as_str().into()), Command::Write(value.as_str().into())),
                false => (register::Op::Read, Command::Read),
            };
            if step.is_write {
                written.push(value);
            }
            checker.record_invocation(id, &op);
            pending[process] = Some(PendingOp { index: operations.len(), id, is_write: step.is_write });
            let name = Atom::from(format!("{process}.{}", incarnations[process]).as_str());
            let call = Call { key: "x".into(), command };
            let outcome = Outcome::Unknown;
            operations.push(Operation { process: name, call, outcome, invoked: event, returned: None });
            continue;
        };
        if step.abandon {
            incarnations[process] += 1;
            continue;
        }
        let (register_result, history_output) = if is_write {
            (register::Ret::Ok, Output::Done)
        } else {
            // Recent values give the most interesting histories.
            let value = written.len().checked_sub(step.lookback).map(|i| written.get(i));
            let value = value.flatten().map(String::as_str);
            (register::Ret::Value(value.map(Into::into)), Output::Value(value.map(Into::into)))
        };
        checker.record_return(NodeId(step.process), id, &register_result);
        operations[index].outcome = Outcome::Returned(history_output);
        operations[index].returned = Some(event);
    }
    (checker, operations)
}

fn is_linearizable(operations: Vec<Operation>) -> bool {
    let history = History::new(operations).expect("the history should be well formed");
    let mut check = OrderChecker::new(
        history,
        Model::Register,
        Consistency::Linearizable,
        OrderChecker::DEFAULT_MEMORY_LIMIT,
    )
    .unwrap();
    match check.finish() {
        OrderVerdict::Holds { .. } => true,
        OrderVerdict::Violated { .. } => false,
        other => panic!("{other:?}"),
    }
}

fn arb_steps(max_len: usize) -> impl Strategy<Value = Vec<Step>> {
    let fields = (0..4u16, prop::bool::weighted(0.4), 0..4usize, prop::bool::weighted(0.05));
    let step = fields.prop_map(|(process, is_write, lookback, abandon)| Step {
        process,
        is_write,
        lookback,
        abandon,
    });
    prop::collection::vec(step, 1..max_len)
}

#[test]
fn generator_produces_both_outcomes() {
    use proptest::strategy::ValueTree;
    use proptest::test_runner::TestRunner;
    let mut runner = TestRunner::deterministic();
    let mut violations = 0;
    for _ in 0..500 {
        let steps = arb_steps(30).new_tree(&mut runner).unwrap().current();
        violations += u32::from(record(&steps, true).0.violation.is_some());
    }
    assert!((100..=400).contains(&violations), "{violations} of 500 are not linearizable");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 4_000, ..ProptestConfig::default() })]

    #[test]
    fn agrees_with_wing_gong_on_unique_writes(steps in arb_steps(30)) {
        let (checker, operations) = record(&steps, true);
        prop_assert_eq!(checker.violation.is_none(), is_linearizable(operations));
    }

    #[test]
    fn no_false_positives_with_repeated_values(steps in arb_steps(24)) {
        let (checker, operations) = record(&steps, false);
        if is_linearizable(operations) {
            prop_assert_eq!(checker.violation, None);
            prop_assert_eq!(checker.stale, None);
            prop_assert_eq!(checker.inverted, None);
        }
    }

    #[test]
    fn stale_or_inverted_read_is_not_linearizable(steps in arb_steps(30)) {
        let (checker, operations) = record(&steps, true);
        if checker.stale.is_some() || checker.inverted.is_some() {
            prop_assert!(checker.violation.is_some());
            prop_assert!(!is_linearizable(operations));
        }
    }
}
