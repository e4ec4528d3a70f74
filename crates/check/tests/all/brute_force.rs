//! Compares the linearizability checker with brute force on every small history.
//!
//! Linearizability depends only on the operations, their results and their interval order, so each history is
//! generated once up to that equivalence. The number of interval orders on n operations is the nth Fishburn
//! number (1, 2, 5, 15, 53, 217), which tests the generator itself.
#![expect(clippy::disallowed_types, reason = "these tests print their running time")]

use std::time::Instant;

use faultline_check::history::{History, Operation, Outcome};
use faultline_check::linear::{Consistency, OrderChecker, OrderVerdict};
use faultline_check::spec::{Atom, Call, Command, Model, Output};

/// An operation on a register with the values 0 and 1; `None` is the empty register.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum RegisterOp {
    Read(Option<u8>),
    Write(u8),
    Cas(u8, u8),
    /// A compare-and-set that found a different value.
    Mismatch(u8),
    WriteUnknown(u8),
    CasUnknown(u8, u8),
    /// A write that did not take effect.
    WriteFailed(u8),
}

use RegisterOp::{Cas, CasUnknown, Mismatch, Read, Write, WriteFailed, WriteUnknown};

impl RegisterOp {
    fn is_determinate(self) -> bool {
        !matches!(self, WriteUnknown(_) | CasUnknown(..))
    }

    /// Returns the next state, or `None` if the operation is impossible in `state`.
    fn step(self, state: Option<u8>) -> Option<Option<u8>> {
        match self {
            Read(value) => (value == state).then_some(state),
            Write(value) | WriteUnknown(value) => Some(Some(value)),
            Cas(old, new) => (state == Some(old)).then_some(Some(new)),
            Mismatch(old) => (state != Some(old)).then_some(state),
            CasUnknown(old, new) => Some(if state == Some(old) { Some(new) } else { state }),
            WriteFailed(_) => Some(state),
        }
    }

    fn operation(self, process: &str, invoked: u32, returned: Option<u32>) -> Operation {
        let atom = |value: u8| Atom::from(value.to_string());
        let (command, outcome) = match self {
            Read(value) => (Command::Read, Outcome::Returned(Output::Value(value.map(atom)))),
            Write(value) => (Command::Write(atom(value)), Outcome::Returned(Output::Done)),
            Cas(old, new) => (Command::Cas(Some(atom(old)), atom(new)), Outcome::Returned(Output::Done)),
            Mismatch(old) => {
                (Command::Cas(Some(atom(old)), atom(1 - old)), Outcome::Returned(Output::Mismatch))
            }
            WriteUnknown(value) => (Command::Write(atom(value)), Outcome::Unknown),
            CasUnknown(old, new) => (Command::Cas(Some(atom(old)), atom(new)), Outcome::Unknown),
            WriteFailed(value) => (Command::Write(atom(value)), Outcome::Failed),
        };
        Operation {
            process: process.into(),
            call: Call { key: "x".into(), command },
            outcome,
            invoked,
            returned,
        }
    }
}

const READS_AND_WRITES: &[RegisterOp] = &[Read(None), Read(Some(0)), Read(Some(1)), Write(0), Write(1)];
const WITH_UNKNOWN_OUTCOMES: &[RegisterOp] =
    &[Read(None), Read(Some(0)), Read(Some(1)), Write(0), Write(1), WriteUnknown(0), WriteUnknown(1)];
const ALL_OPS: &[RegisterOp] = &[
    Read(None),
    Read(Some(0)),
    Read(Some(1)),
    Write(0),
    Write(1),
    Cas(0, 1),
    Cas(1, 0),
    Mismatch(0),
    Mismatch(1),
    WriteUnknown(0),
    WriteUnknown(1),
    CasUnknown(0, 1),
    CasUnknown(1, 0),
    WriteFailed(1),
];

/// An operation with its event numbers.
#[derive(Clone, Copy, Debug)]
struct Interval {
    op: RegisterOp,
    invoked: u32,
    returned: Option<u32>,
}

/// Decides linearizability by trying every order.
fn is_linearizable(remaining: &[Interval], state: Option<u8>) -> bool {
    let is_required = |interval: &Interval| interval.returned.is_some();
    if !remaining.iter().any(is_required) {
        return true;
    }
    (0..remaining.len()).any(|i| {
        let is_minimal = remaining
            .iter()
            .all(|other| other.returned.is_none_or(|returned| returned > remaining[i].invoked));
        let Some(next) = remaining[i].op.step(state).filter(|_| is_minimal) else {
            return false;
        };
        let mut rest = remaining.to_vec();
        rest.remove(i);
        is_linearizable(&rest, next)
    })
}

/// Returns the history up to event `end`. Pending operations become indeterminate.
fn prefix(intervals: &[Interval], end: u32) -> Vec<Interval> {
    let started = intervals.iter().filter(|interval| interval.invoked <= end);
    let cut = |interval: &Interval| {
        if interval.returned.is_some_and(|returned| returned <= end) {
            return Some(*interval);
        }
        let op = match interval.op {
            Read(_) => return None,
            Write(value) | WriteFailed(value) => WriteUnknown(value),
            Cas(old, new) => CasUnknown(old, new),
            Mismatch(old) => CasUnknown(old, 1 - old),
            unknown => unknown,
        };
        Some(Interval { op, returned: None, ..*interval })
    };
    started.filter_map(cut).collect()
}

/// Visits every distinct history of `count` operations from `alphabet`.
///
/// Events alternate between groups of invocations and groups of returns, so an operation is identified by its
/// two groups. An operation that never returns may also start after the last group.
fn for_each_history(count: usize, alphabet: &[RegisterOp], visit: &mut impl FnMut(&[Interval])) {
    for groups in 0..=count as u32 {
        let mut shapes = vec![];
        for invoked in 0..=groups {
            for &op in alphabet {
                if !op.is_determinate() {
                    shapes.push(Interval { op, invoked, returned: None });
                } else {
                    let ends = invoked..groups;
                    shapes.extend(ends.map(|end| Interval { op, invoked, returned: Some(end) }));
                }
            }
        }
        choose(count, groups, &shapes, &mut vec![], visit);
    }
}

fn choose(
    remaining: usize,
    groups: u32,
    shapes: &[Interval],
    chosen: &mut Vec<Interval>,
    visit: &mut impl FnMut(&[Interval]),
) {
    // Shapes are sorted by invocation, so a skipped group would stay empty.
    let started = chosen.iter().map(|shape| shape.invoked + 1).max().unwrap_or(0);
    let mut is_used = vec![false; groups as usize];
    chosen.iter().filter_map(|shape| shape.returned).for_each(|group| is_used[group as usize] = true);
    let empty = is_used.iter().filter(|is_used| !**is_used).count();
    if empty.max(groups.saturating_sub(started) as usize) > remaining {
        return;
    }
    if remaining == 0 {
        visit(&assign_events(chosen));
        return;
    }
    for (index, shape) in shapes.iter().enumerate().take_while(|(_, shape)| shape.invoked <= started) {
        chosen.push(*shape);
        choose(remaining - 1, groups, &shapes[index..], chosen, visit);
        chosen.pop();
    }
}

/// Replaces group numbers with unique event numbers.
fn assign_events(groups: &[Interval]) -> Vec<Interval> {
    let mut events: Vec<(u32, bool, usize)> = vec![];
    for (index, interval) in groups.iter().enumerate() {
        events.push((interval.invoked, false, index));
        events.extend(interval.returned.map(|group| (group, true, index)));
    }
    events.sort_unstable();
    let mut intervals = groups.to_vec();
    for (event, (_, is_return, index)) in (1u32..).zip(events) {
        if is_return {
            intervals[index].returned = Some(event);
        } else {
            intervals[index].invoked = event;
        }
    }
    intervals.sort_by_key(|interval| interval.invoked);
    intervals
}

fn history(intervals: &[Interval]) -> History {
    let operation = |(i, interval): (usize, &Interval)| {
        interval.op.operation(&i.to_string(), interval.invoked, interval.returned)
    };
    History::new(intervals.iter().enumerate().map(operation).collect()).unwrap()
}

/// Asserts that the checker agrees with brute force. Returns whether the history is linearizable.
fn compare(intervals: &[Interval]) -> bool {
    let mut check = OrderChecker::new(
        history(intervals),
        Model::CasRegister,
        Consistency::Linearizable,
        OrderChecker::DEFAULT_MEMORY_LIMIT,
    )
    .unwrap();
    match check.finish() {
        OrderVerdict::Holds { order } => {
            assert!(is_linearizable(intervals, None), "accepted a non-linearizable history: {intervals:?}");
            assert_valid_order(intervals, order);
            true
        }
        OrderVerdict::Violated(violation) => {
            let end = violation.prefix.unwrap();
            assert!(violation.shortest);
            assert!(
                !is_linearizable(&prefix(intervals, end), None),
                "the reported prefix is linearizable: {intervals:?}"
            );
            assert!(
                is_linearizable(&prefix(intervals, end - 1), None),
                "a shorter prefix also fails: {intervals:?}"
            );
            assert_eq!(intervals[violation.last.unwrap()].returned, Some(end));
            assert_valid_order(&prefix_in_place(intervals, end - 1), &violation.order);
            false
        }
        OrderVerdict::Undecided { .. } => panic!("ran out of memory on {intervals:?}"),
    }
}

/// Like [`prefix`], but preserves indices by keeping omitted operations as optional.
fn prefix_in_place(intervals: &[Interval], end: u32) -> Vec<Interval> {
    let cut = prefix(intervals, end);
    let find = |interval: &Interval| cut.iter().find(|cut| cut.invoked == interval.invoked).copied();
    let absent = |interval: &Interval| Interval { returned: None, ..*interval };
    intervals.iter().map(|interval| find(interval).unwrap_or(absent(interval))).collect()
}

/// Asserts that `order` contains every completed operation, respects real time and yields every result.
fn assert_valid_order(intervals: &[Interval], order: &[usize]) {
    let has_failed = |interval: &Interval| matches!(interval.op, WriteFailed(_));
    for (index, interval) in intervals.iter().enumerate() {
        let occurrences = order.iter().filter(|&&other| other == index).count();
        let is_required = interval.returned.is_some() && !has_failed(interval);
        assert!(occurrences == 1 || occurrences == 0 && !is_required, "{order:?} of {intervals:?}");
    }
    let mut state = None;
    for (position, &index) in order.iter().enumerate() {
        let ends_before = |other: &usize| {
            intervals[*other].returned.is_some_and(|returned| returned < intervals[index].invoked)
        };
        assert!(!order[position + 1..].iter().any(ends_before), "{order:?} of {intervals:?}");
        state = intervals[index].op.step(state).unwrap_or_else(|| panic!("{order:?} of {intervals:?}"));
    }
}

fn compare_all(max_operations: usize, alphabet: &[RegisterOp]) {
    let start = Instant::now();
    let (mut histories, mut linearizable) = (0u64, 0u64);
    for count in 1..=max_operations {
        for_each_history(count, alphabet, &mut |intervals| {
            histories += 1;
            linearizable += u64::from(compare(intervals));
        });
    }
    let summary = format!(
        "{linearizable} of {histories} histories of 1 to {max_operations} operations are linearizable"
    );
    println!("{summary} ({:?})", start.elapsed());
    assert!(0 < linearizable && linearizable < histories);
}

#[test]
fn enumerates_every_interval_order() {
    for (count, fishburn) in [(1, 1), (2, 2), (3, 5), (4, 15), (5, 53), (6, 217)] {
        let mut history_count = 0;
        for_each_history(count, &[Write(0)], &mut |_| history_count += 1);
        assert_eq!(history_count, fishburn);
    }
}

#[test]
fn matches_brute_force_with_cas() {
    compare_all(3, ALL_OPS);
}

#[test]
fn matches_brute_force_with_unknown_outcomes() {
    compare_all(4, WITH_UNKNOWN_OUTCOMES);
}

#[test]
fn matches_brute_force_with_reads_and_writes() {
    compare_all(5, READS_AND_WRITES);
}

#[test]
#[ignore = "optional: checks millions of histories; run with --release"]
fn matches_brute_force_with_six_operations() {
    compare_all(6, WITH_UNKNOWN_OUTCOMES);
    compare_all(5, ALL_OPS);
}
