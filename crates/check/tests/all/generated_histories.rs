//! Randomly generated histories of a correct store always pass, and injected violations are found.

use std::collections::BTreeMap;

use faultline_check::history::{History, Operation, Outcome};
use faultline_check::linear::{Consistency, OrderChecker, OrderVerdict};
use faultline_check::spec::{Atom, Call, Command, Model, Output, Spec};
use proptest::prelude::*;

/// One step by a process: it invokes an operation, applies it, returns or times out.
#[derive(Clone, Copy, Debug)]
struct Turn {
    process: usize,
    key: usize,
    command_choice: u8,
    value: u8,
    times_out: bool,
}

/// Runs processes against a correct store with three keys. Each operation takes effect at one point between
/// its invocation and its return. One that times out may or may not have taken effect.
fn simulate(turns: &[Turn]) -> Vec<Operation> {
    let mut store: BTreeMap<Atom, Option<Atom>> = BTreeMap::new();
    let mut pending: BTreeMap<usize, (usize, Option<Output>)> = BTreeMap::new();
    let mut operations: Vec<Operation> = vec![];
    let mut incarnations: BTreeMap<usize, usize> = BTreeMap::new();
    for (event, turn) in (1u32..).zip(turns) {
        let Some((index, response)) = pending.get_mut(&turn.process) else {
            let atom = |value: u8| Atom::from(value.to_string());
            let command = match turn.command_choice {
                0 => Command::Write(atom(turn.value)),
                1 => Command::Append(atom(turn.value)),
                2 => Command::Cas(Some(atom(turn.value)), atom(turn.value + 1)),
                3 => Command::Delete,
                _ => Command::Read,
            };
            let process = format!("{}.{}", turn.process, incarnations.entry(turn.process).or_default());
            let call = Call { key: ["a", "b", "c"][turn.key].into(), command };
            pending.insert(turn.process, (operations.len(), None));
            let (process, outcome) = (process.as_str().into(), Outcome::Unknown);
            operations.push(Operation { process, call, outcome, invoked: event, returned: None });
            continue;
        };
        let operation = &mut operations[*index];
        if turn.times_out && operation.call.command != Command::Read {
            // As in Jepsen, the process continues under a new name.
            pending.remove(&turn.process);
            *incarnations.entry(turn.process).or_default() += 1;
        } else if let Some(output) = response.take() {
            operation.outcome = Outcome::Returned(output);
            operation.returned = Some(event);
            pending.remove(&turn.process);
        } else {
            let state = store.entry(operation.call.key.clone()).or_default();
            let (next, output) = Model::Kv.apply(state, &operation.call.command);
            *state = next;
            *response = Some(output);
        }
    }
    operations
}

fn assert_valid_order(operations: &[Operation], order: &[usize], real_time: bool) {
    let mut store: BTreeMap<&Atom, Option<Atom>> = BTreeMap::new();
    let mut is_ordered = vec![false; operations.len()];
    for (position, &index) in order.iter().enumerate() {
        let operation = &operations[index];
        assert!(!std::mem::replace(&mut is_ordered[index], true), "duplicate operation: {order:?}");
        let must_precede = |&other: &usize| {
            let other = &operations[other];
            other.precedes(operation) && (real_time || other.process == operation.process)
        };
        assert!(
            !order[position + 1..].iter().any(must_precede),
            "violates precedence: {order:?} of {operations:?}"
        );
        let state = store.entry(&operation.call.key).or_default();
        let next = Model::Kv.try_apply(state, &operation.call.command, operation.result());
        *state = next.unwrap_or_else(|| panic!("{order:?} does not explain {operations:?}"));
    }
    let is_accounted_for =
        |(operation, is_ordered): (&Operation, &bool)| *is_ordered || operation.returned.is_none();
    assert!(
        operations.iter().zip(&is_ordered).all(is_accounted_for),
        "omits an operation: {order:?} of {operations:?}"
    );
}

fn turns() -> impl Strategy<Value = Vec<Turn>> {
    let turn = (0usize..5, 0usize..3, 0u8..8, 0u8..3, prop::bool::weighted(0.04));
    let turn = turn.prop_map(|(process, key, command_choice, value, times_out)| Turn {
        process,
        key,
        command_choice,
        value,
        times_out,
    });
    prop::collection::vec(turn, 2..300)
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(300) })]

    #[test]
    fn correct_store_is_linearizable(turns in turns()) {
        let operations = simulate(&turns);
        let history = History::new(operations.clone()).unwrap();
        let mut check = OrderChecker::new(history, Model::Kv, Consistency::Linearizable, OrderChecker::DEFAULT_MEMORY_LIMIT).unwrap();
        match check.finish() {
            OrderVerdict::Holds { order } => assert_valid_order(&operations, order, true),
            other => panic!("{other:?} of {operations:?}"),
        }
    }

    #[test]
    fn correct_store_is_sequentially_consistent(turns in turns()) {
        let operations = simulate(&turns[..turns.len().min(60)]);
        let history = History::new(operations.clone()).unwrap();
        let mut check = OrderChecker::new(history, Model::Kv, Consistency::Sequential, 64 << 20).unwrap();
        match check.finish() {
            OrderVerdict::Holds { order } => assert_valid_order(&operations, order, false),
            OrderVerdict::Undecided { .. } => {}
            other => panic!("{other:?} of {operations:?}"),
        }
    }

    #[test]
    fn reports_the_earliest_of_several_violations(turns in turns(), keys in prop::collection::vec(any::<bool>(), 3)) {
        let mut operations = simulate(&turns);
        let mut ends = vec![];
        for operation in &mut operations {
            let wrong = operation.call.is_read() && keys[usize::from(operation.call.key.as_bytes()[0] - b'a')];
            if let Some(end) = operation.returned.filter(|_| wrong) {
                operation.outcome = Outcome::Returned(Output::Value(Some("never written".into())));
                ends.push(end);
            }
        }
        prop_assume!(!ends.is_empty());
        let mut check =
            OrderChecker::new(History::new(operations).unwrap(), Model::Kv, Consistency::Linearizable, OrderChecker::DEFAULT_MEMORY_LIMIT).unwrap();
        let OrderVerdict::Violated(violation) = check.finish() else { panic!("{:?}", check.history()) };
        prop_assert_eq!(violation.prefix, ends.into_iter().min());
    }

    #[test]
    fn locates_a_single_violation(turns in turns(), choice in any::<prop::sample::Index>()) {
        let mut operations = simulate(&turns);
        let reads: Vec<usize> = (0..operations.len())
            .filter(|&index| operations[index].call.is_read() && operations[index].returned.is_some())
            .collect();
        prop_assume!(!reads.is_empty());
        let wrong = reads[choice.index(reads.len())];
        operations[wrong].outcome = Outcome::Returned(Output::Value(Some("never written".into())));
        let history = History::new(operations.clone()).unwrap();
        let mut check = OrderChecker::new(history, Model::Kv, Consistency::Linearizable, OrderChecker::DEFAULT_MEMORY_LIMIT).unwrap();
        match check.finish() {
            OrderVerdict::Violated(violation) => {
                prop_assert_eq!((violation.last, violation.prefix), (Some(wrong), operations[wrong].returned));
                prop_assert!(violation.shortest && violation.involved.contains(&wrong));
            }
            other => panic!("{other:?} of {operations:?}"),
        }
    }
}

/// Generates the history of a correct store with 50 clients, 10 keys and 2,000 operations, mostly gets and
/// appends, like those of Porcupine's key-value benchmark.
fn busy_store(mut seed: u64) -> Vec<Operation> {
    let mut random = |bound: u64| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (seed >> 33) % bound
    };
    let mut store: BTreeMap<Atom, Option<Atom>> = BTreeMap::new();
    let mut pending: BTreeMap<u64, usize> = BTreeMap::new();
    let mut operations: Vec<Operation> = vec![];
    let mut event = 0;
    while operations.len() < 2_000 || !pending.is_empty() {
        let client = random(50);
        event += 1;
        match pending.get(&client).map(|&index| &mut operations[index]) {
            Some(operation) if operation.outcome == Outcome::Unknown => {
                let state = store.entry(operation.call.key.clone()).or_default();
                let (next, output) = Model::Kv.apply(state, &operation.call.command);
                (*state, operation.outcome) = (next, Outcome::Returned(output));
            }
            Some(operation) => {
                operation.returned = Some(event);
                pending.remove(&client);
            }
            None => {
                if operations.len() < 2_000 {
                    let value = Atom::from(format!("x {client} {event} y"));
                    let command = match random(10) {
                        0 => Command::Write(value),
                        1..5 => Command::Append(value),
                        _ => Command::Read,
                    };
                    let call = Call { key: random(10).to_string().into(), command };
                    let process = client.to_string().into();
                    pending.insert(client, operations.len());
                    operations.push(Operation {
                        process,
                        call,
                        outcome: Outcome::Unknown,
                        invoked: event,
                        returned: None,
                    });
                }
            }
        }
    }
    operations
}

/// Runs a check within a step budget and a memory limit far below what an exponential search needs.
fn check_within(steps: u32, operations: Vec<Operation>) -> OrderVerdict {
    let mut check =
        OrderChecker::new(History::new(operations).unwrap(), Model::Kv, Consistency::Linearizable, 32 << 20)
            .unwrap();
    let verdict = check.run_for(steps).cloned().expect("exceeded the step budget");
    println!("{} steps", check.steps());
    verdict
}

#[test]
fn fifty_clients_are_checked_within_a_step_budget() {
    for seed in 0..5 {
        let mut operations = busy_store(seed);
        assert!(matches!(check_within(2_000_000, operations.clone()), OrderVerdict::Holds { .. }));
        // Make a late read return an early value of its key.
        let is_read = |operation: &Operation| operation.call.is_read() && &*operation.call.key == "9";
        let stale = operations.iter().rposition(is_read).unwrap();
        operations[stale].outcome =
            operations.iter().find(|operation| is_read(operation)).unwrap().outcome.clone();
        let OrderVerdict::Violated(violation) = check_within(2_000_000, operations) else {
            panic!("seed {seed}")
        };
        assert_eq!((violation.blamed, violation.shortest), (Some(stale), true));
    }
}

#[test]
fn intractable_key_does_not_delay_a_failing_key() {
    let operation = |key: &str, command, output, invoked: u32, returned| Operation {
        process: invoked.to_string().into(),
        call: Call { key: key.into(), command },
        outcome: Outcome::Returned(output),
        invoked,
        returned: Some(returned),
    };
    let bad_read = |key, event| {
        operation(key, Command::Read, Output::Value(Some("never written".into())), event, event + 1)
    };
    // Refuting key "a" takes 2^50 steps, and key "b" takes one.
    let writes =
        (1..=50).map(|n| operation("a", Command::Write(n.to_string().into()), Output::Done, n, n + 50));
    let operations = writes.chain([bad_read("a", 101), bad_read("b", 103)]).collect();
    let OrderVerdict::Violated(violation) = check_within(600_000, operations) else {
        panic!("expected a violation")
    };
    assert_eq!((violation.key.as_deref(), violation.shortest), (Some("b"), false));
}
