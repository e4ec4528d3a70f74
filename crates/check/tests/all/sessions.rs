//! Tests the session guarantees and causal consistency on known anomalies.

use crate::small_history;

use faultline_check::history::History;
use faultline_check::sessions::{Guarantee, SessionChecker, UnsupportedHistory, WriteOrder};
use small_history::{Op, OpKind, history};

use Guarantee::{Causal, MonotonicReads, MonotonicWrites, ReadYourWrites, WritesFollowReads};

const GUARANTEES: [Guarantee; 5] =
    [ReadYourWrites, MonotonicReads, MonotonicWrites, WritesFollowReads, Causal];

/// Parses operations separated by semicolons. `C1 w x 1` means that C1 writes 1 to x.
fn parse_ops(text: &str) -> Vec<Op> {
    let parse_op = |line: &str| {
        let tokens: Vec<&str> = line.split_whitespace().collect();
        let [process, verb, key, value] = tokens[..] else { panic!("{line}") };
        let value = value.parse().ok();
        Op {
            process: process[1..].parse::<usize>().unwrap() - 1,
            key: usize::from(key == "y"),
            kind: if verb == "w" { OpKind::Write(value.unwrap()) } else { OpKind::Read(value) },
        }
    };
    text.split(';').map(parse_op).collect()
}

fn violated(text: &str, write_order: WriteOrder) -> Vec<Guarantee> {
    let history = history(&parse_ops(text));
    let sessions = SessionChecker::new(&history, write_order).unwrap();
    GUARANTEES.into_iter().filter(|guarantee| sessions.find_violation(*guarantee).is_some()).collect()
}

#[test]
fn detects_each_anomaly() {
    let cases: [(&str, &[Guarantee]); 9] = [
        ("C1 w x 1; C1 r x 1; C2 r x 1", &[]),
        ("C1 w x 1; C1 r x nil", &[ReadYourWrites, Causal]),
        ("C1 w x 1; C1 w x 2; C1 r x 1", &[ReadYourWrites, Causal]),
        ("C1 w x 1; C2 r x 1; C2 r x nil", &[MonotonicReads, Causal]),
        // C2 sees the second write but not the first.
        ("C1 w x 1; C1 w y 2; C2 r y 2; C2 r x nil", &[MonotonicWrites, Causal]),
        ("C1 w x 1; C1 w x 2; C2 r x 2; C2 r x 1", &[MonotonicReads, MonotonicWrites, Causal]),
        // C3 sees the reply but not the message that prompted it.
        ("C1 w x 1; C2 r x 1; C2 w y 2; C3 r y 2; C3 r x nil", &[WritesFollowReads, Causal]),
        // C1 reads a write that causally depends on that read.
        ("C1 r x 2; C1 w y 1; C2 r y 1; C2 w x 2", &[WritesFollowReads, Causal]),
        // Concurrent writes have no causal order, so neither read is stale.
        ("C1 w x 1; C2 w x 2; C3 r x 2; C3 r x 1", &[]),
    ];
    for (text, expected) in cases {
        assert_eq!(violated(text, WriteOrder::Causal), expected, "{text}");
    }
}

#[test]
fn causal_check_follows_transitive_dependencies() {
    // The dependency passes through two processes, so no single session guarantee covers it.
    let text = "C1 w x 1; C2 r x 1; C2 w y 2; C3 r y 2; C3 w y 3; C4 r y 3; C4 r x nil";
    assert_eq!(violated(text, WriteOrder::Causal), [Causal]);
}

#[test]
fn real_time_orders_independent_writes() {
    let text = "C1 w x 1; C2 w x 2; C3 r x 2; C3 r x 1";
    assert_eq!(violated(text, WriteOrder::RealTime), [MonotonicReads]);
}

#[test]
fn violation_lists_operations_with_read_last() {
    let chain = history(&parse_ops("C1 w x 1; C2 r x 1; C2 w y 2; C3 r y 2; C3 r x nil"));
    let sessions = SessionChecker::new(&chain, WriteOrder::Causal).unwrap();
    let violation = sessions.find_violation(WritesFollowReads).unwrap();
    assert_eq!(violation.operations, [0, 2, 3, 4]);
    assert_eq!(
        violation.explanation,
        "`process C3: read y = 2` observed `process C2: write y=2`, whose writer had seen \
         `process C1: write x=1`, but `process C3: read x = nil` found no value"
    );
    let violation = sessions.find_violation(Causal).unwrap();
    assert_eq!(violation.operations, [0, 1, 2, 3, 4], "expected the full path from the write to the read");
    let thin_air = history(&parse_ops("C1 r x 7"));
    let violation =
        SessionChecker::new(&thin_air, WriteOrder::Causal).unwrap().find_violation(Causal).unwrap();
    assert_eq!(violation.explanation, "`process C1: read x = 7` returned a value that was never written");
}

#[test]
fn indeterminate_write_is_optional_until_read() {
    let text = "{:process 1 :type :invoke :f :write :value 1} {:process 1 :type :info :f :write :value nil}
        {:process 1 :type :invoke :f :read :value nil} {:process 1 :type :ok :f :read :value nil}
        {:process 2 :type :invoke :f :read :value nil} {:process 2 :type :ok :f :read :value 1}";
    let violates = |text: &str, guarantee| {
        SessionChecker::new(&History::parse(text).unwrap(), WriteOrder::RealTime)
            .unwrap()
            .find_violation(guarantee)
            .is_some()
    };
    assert!(GUARANTEES.into_iter().all(|guarantee| !violates(text, guarantee)));
    let regressed = format!(
        "{text} {{:process 2 :type :invoke :f :read :value nil}} {{:process 2 :type :ok :f :read :value nil}}"
    );
    assert!(violates(&regressed, MonotonicReads) && !violates(&regressed, ReadYourWrites));
}

#[test]
fn rejects_duplicate_values_per_key() {
    let same_key = history(&parse_ops("C1 w x 1; C2 w x 1"));
    assert!(matches!(
        SessionChecker::new(&same_key, WriteOrder::Causal),
        Err(UnsupportedHistory::DuplicateValue { .. })
    ));
    let different_keys = history(&parse_ops("C1 w x 1; C2 w y 1"));
    assert!(SessionChecker::new(&different_keys, WriteOrder::Causal).is_ok());
}
