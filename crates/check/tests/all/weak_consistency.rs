//! Compares the checkers for sequential consistency, causal consistency and the session guarantees with
//! brute-force implementations of their definitions, on every small history.
#![expect(clippy::disallowed_types, reason = "these tests print their running time")]

use crate::small_history;

use std::time::Instant;

use faultline_check::linear::{Consistency, OrderChecker, OrderVerdict};
use faultline_check::sessions::{Guarantee, SessionChecker, WriteOrder};
use faultline_check::spec::Model;
use small_history::{Op, OpKind, history};

use Guarantee::{Causal, MonotonicReads, MonotonicWrites, ReadYourWrites, WritesFollowReads};

const GUARANTEES: [Guarantee; 5] =
    [ReadYourWrites, MonotonicReads, MonotonicWrites, WritesFollowReads, Causal];

use OpKind::{Read, Write};

fn find_order(ops: &[Op], consistency: Consistency) -> Option<Vec<usize>> {
    let mut check =
        OrderChecker::new(history(ops), Model::Register, consistency, OrderChecker::DEFAULT_MEMORY_LIMIT)
            .unwrap();
    match check.finish() {
        OrderVerdict::Holds { order } => Some(order.clone()),
        OrderVerdict::Violated(_) => None,
        OrderVerdict::Undecided { .. } => panic!("the check was inconclusive for {ops:?}"),
    }
}

/// Calls `visit` on every two-key history with `count` operations, up to `processes` processes and unique
/// written values.
fn for_each_history(count: usize, processes: usize, visit: &mut impl FnMut(&[Op])) {
    fn extend(count: usize, processes: usize, chosen: &mut Vec<Op>, visit: &mut impl FnMut(&[Op])) {
        if chosen.len() == count {
            return assign_reads(0, chosen, visit);
        }
        let next_process = chosen.iter().map(|op| op.process + 1).max().unwrap_or(0);
        for process in 0..=next_process.min(processes - 1) {
            for key in 0..2 {
                for kind in [Write(chosen.len() as u8), Read(None)] {
                    chosen.push(Op { process, key, kind });
                    extend(count, processes, chosen, visit);
                    chosen.pop();
                }
            }
        }
    }
    fn assign_reads(from: usize, ops: &mut Vec<Op>, visit: &mut impl FnMut(&[Op])) {
        let Some(index) = (from..ops.len()).find(|&i| matches!(ops[i].kind, Read(_))) else {
            return visit(ops);
        };
        let key = ops[index].key;
        let written = ops.iter().filter(|op| op.key == key).filter_map(|op| match op.kind {
            Write(value) => Some(Some(value)),
            Read(_) => None,
        });
        for value in written.chain([None]).collect::<Vec<_>>() {
            ops[index].kind = Read(value);
            assign_reads(index + 1, ops, visit);
        }
        ops[index].kind = Read(None);
    }
    extend(count, processes, &mut vec![], visit);
}

/// Returns the final values of both keys, or `None` if a read is inconsistent with this order.
fn replay(order: &[Op]) -> Option<[Option<u8>; 2]> {
    order.iter().try_fold([None, None], |mut state, op| {
        match op.kind {
            Write(value) => state[op.key] = Some(value),
            Read(value) if state[op.key] != value => return None,
            Read(_) => {}
        }
        Some(state)
    })
}

/// Returns `true` if some interleaving of the processes explains every read.
fn is_sequential(ops: &[Op]) -> bool {
    fn extend(remaining: &[Op], order: &mut Vec<Op>) -> bool {
        if remaining.is_empty() {
            return replay(order).is_some();
        }
        (0..remaining.len()).any(|i| {
            let is_next_in_process = remaining[..i].iter().all(|op| op.process != remaining[i].process);
            let mut rest = remaining.to_vec();
            order.push(rest.remove(i));
            let found = is_next_in_process && extend(&rest, order);
            order.pop();
            found
        })
    }
    extend(ops, &mut vec![])
}

/// Returns the causal order as an adjacency matrix.
fn causal_order(ops: &[Op]) -> Vec<Vec<bool>> {
    let count = ops.len();
    let reads_from = |i: usize, j: usize| match (ops[i].kind, ops[j].kind) {
        (Write(written), Read(Some(read))) => ops[i].key == ops[j].key && written == read,
        _ => false,
    };
    let direct = |i: usize, j: usize| i < j && ops[i].process == ops[j].process || reads_from(i, j);
    let mut before: Vec<Vec<bool>> = (0..count).map(|i| (0..count).map(|j| direct(i, j)).collect()).collect();
    for _ in 0..count {
        for (i, j, k) in triples(count) {
            before[i][k] |= before[i][j] && before[j][k];
        }
    }
    before
}

fn triples(count: usize) -> impl Iterator<Item = (usize, usize, usize)> {
    (0..count * count * count).map(move |n| (n / count / count, n / count % count, n % count))
}

/// Checks causal consistency by its definition (Bouajjani et al., §2.2): every operation's result is
/// explained by some linearization of its causal past.
fn is_causal(ops: &[Op]) -> bool {
    let before = causal_order(ops);
    (0..ops.len()).all(|target| {
        let past: Vec<usize> = (0..ops.len()).filter(|&i| i != target && before[i][target]).collect();
        !before[target][target] && explains(ops, &before, target, &past, [None, None])
    })
}

fn explains(
    ops: &[Op],
    before: &[Vec<bool>],
    target: usize,
    remaining: &[usize],
    state: [Option<u8>; 2],
) -> bool {
    if remaining.is_empty() {
        return matches!(ops[target].kind, Write(_)) || ops[target].kind == Read(state[ops[target].key]);
    }
    remaining.iter().any(|&i| {
        let is_minimal = remaining.iter().all(|&j| !before[j][i]);
        let mut state = state;
        if let Write(value) = ops[i].kind {
            state[ops[i].key] = Some(value);
        }
        let rest: Vec<usize> = remaining.iter().copied().filter(|&j| j != i).collect();
        is_minimal && explains(ops, before, target, &rest, state)
    })
}

/// Checks a session guarantee directly from its definition.
fn satisfies(ops: &[Op], guarantee: Guarantee) -> bool {
    let before = causal_order(ops);
    let indices = || 0..ops.len();
    let source = |i: usize| match ops[i].kind {
        Read(Some(value)) => indices().find(|&j| ops[j].key == ops[i].key && ops[j].kind == Write(value)),
        _ => None,
    };
    let program_order = |i: usize, j: usize| i < j && ops[i].process == ops[j].process;
    let is_write = |i: usize| matches!(ops[i].kind, Write(_));
    // Whether the read returns a value older than the required write.
    let misses = |read: usize, required: usize| {
        ops[read].key == ops[required].key
            && match source(read) {
                None => ops[read].kind == Read(None),
                Some(observed) => before[observed][required] && !before[required][observed],
            }
    };
    let replaced = |read: usize, required: usize, by: usize| {
        source(read) == Some(required)
            && ops[required].key == ops[by].key
            && ops[by].key == ops[read].key
            && required != by
    };
    let cyclic = indices().any(|i| before[i][i]);
    let violated = indices().filter(|&i| !is_write(i)).any(|read| {
        indices().filter(|&earlier| program_order(earlier, read)).any(|earlier| match guarantee {
            ReadYourWrites => is_write(earlier) && misses(read, earlier),
            MonotonicReads => source(earlier).is_some_and(|required| misses(read, required)),
            _ => source(earlier).is_some_and(|observed| {
                indices().filter(|&i| program_order(i, observed)).any(|i| {
                    let required =
                        if guarantee == MonotonicWrites { is_write(i).then_some(i) } else { source(i) };
                    required.is_some_and(|write| misses(read, write) || replaced(read, write, observed))
                })
            }),
        })
    });
    !(violated || guarantee == WritesFollowReads && cyclic)
}

fn compare(ops: &[Op], counts: &mut [u64; 3]) {
    let sequential = find_order(ops, Consistency::Sequential);
    assert_eq!(sequential.is_some(), is_sequential(ops), "sequential: {ops:?}");
    if let Some(order) = &sequential {
        let order: Vec<Op> = order.iter().map(|&index| ops[index]).collect();
        assert!(order.len() == ops.len() && replay(&order).is_some(), "{order:?} of {ops:?}");
    }
    let history = history(ops);
    let sessions = SessionChecker::new(&history, WriteOrder::Causal).unwrap();
    let causal = sessions.find_violation(Causal).is_none();
    assert_eq!(causal, is_causal(ops), "causal: {ops:?}");
    for guarantee in &GUARANTEES[..4] {
        let holds = sessions.find_violation(*guarantee).is_none();
        assert_eq!(holds, satisfies(ops, *guarantee), "{guarantee:?}: {ops:?}");
        assert!(holds || !causal, "causal consistency should imply {guarantee:?}: {ops:?}");
    }
    let linearizable = find_order(ops, Consistency::Linearizable).is_some();
    assert_eq!(linearizable, replay(ops).is_some(), "linearizable: {ops:?}");
    assert!(!linearizable || sequential.is_some(), "{ops:?}");
    assert!(sequential.is_none() || causal, "{ops:?}");
    if linearizable {
        let real_time = SessionChecker::new(&history, WriteOrder::RealTime).unwrap();
        assert!(
            GUARANTEES.into_iter().all(|guarantee| real_time.find_violation(guarantee).is_none()),
            "{ops:?}"
        );
    }
    counts[0] += 1;
    counts[1] += u64::from(sequential.is_some());
    counts[2] += u64::from(causal);
}

fn compare_all(max_len: usize) {
    let start = Instant::now();
    let mut counts = [0; 3];
    (1..=max_len).for_each(|count| for_each_history(count, 3, &mut |ops| compare(ops, &mut counts)));
    let [total, sequential, causal] = counts;
    println!("checked {total} histories ({sequential} sequential, {causal} causal) in {:?}", start.elapsed());
    assert!(0 < sequential && sequential < causal && causal < total);
}

#[test]
fn matches_definitions_up_to_four_operations() {
    compare_all(4);
}

#[test]
#[ignore = "optional: checks hundreds of thousands of histories; run with --release"]
fn matches_definitions_up_to_five_operations() {
    compare_all(5);
}
