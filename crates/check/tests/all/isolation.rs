//! Small transaction histories with one anomaly each, named as in Elle.

use faultline_check::isolation::{Anomaly, DataType, Isolation, Transactions};
use faultline_model::{Purpose, Rng};

use Isolation::{ReadCommitted, ReadUncommitted, Serializable, SnapshotIsolation, StrictSerializable};

/// Checks transactions that run either serially or all concurrently. A leading `!` marks one as aborted.
fn find_anomaly(
    data_type: DataType,
    transactions: &[&str],
    concurrent: bool,
    level: Isolation,
) -> Option<Anomaly> {
    let entry = |kind: &str, process: usize, text: &str| {
        format!("{{:type :{kind}, :f :txn, :process {process}, :value [{text}]}}\n")
    };
    let kind = |text: &str| if text.starts_with('!') { "fail" } else { "ok" };
    let entries = transactions
        .iter()
        .enumerate()
        .map(|(process, text)| (process, kind(text), text.trim_start_matches('!')));
    let mut history = String::new();
    for (process, kind, text) in entries.clone() {
        history += &entry("invoke", process, text);
        if !concurrent {
            history += &entry(kind, process, text);
        }
    }
    if concurrent {
        entries.for_each(|(process, kind, text)| history += &entry(kind, process, text));
    }
    Transactions::parse(&history, data_type).expect("transactions").check(level).expect("unique values")
}

fn anomaly_name(anomaly: Option<Anomaly>) -> Option<String> {
    anomaly.map(|anomaly| anomaly.name)
}

fn list_anomaly(transactions: &[&str]) -> Option<String> {
    anomaly_name(find_anomaly(DataType::ListAppend, transactions, true, StrictSerializable))
}

fn register_anomaly(transactions: &[&str]) -> Option<String> {
    anomaly_name(find_anomaly(DataType::RwRegister, transactions, true, StrictSerializable))
}

#[test]
fn names_list_anomalies() {
    assert_eq!(list_anomaly(&["[:append x 1]", "[:append x 2] [:r x [1 2]]", "[:r x [1]]"]), None);
    let cases: [(&[&str], &str); 11] = [
        (&["[:append x 1] [:append y 1]", "[:append x 2] [:append y 2]", "[:r x [1 2]] [:r y [2 1]]"], "G0"),
        (&["[:append x 1] [:r y [1]]", "[:append x 2] [:append y 1]", "[:r x [1 2]]"], "G1c"),
        (&["[:r x [1]] [:r y nil]", "[:append x 1] [:append y 1]", "[:r y [1]]"], "G-single"),
        (&["[:r x nil] [:append y 1]", "[:r y nil] [:append x 1]", "[:r x [1]] [:r y [1]]"], "G2-item"),
        (&["![:append x 1]", "[:r x [1]]"], "G1a"),
        (&["[:append x 1] [:append x 2]", "[:r x [1]]"], "G1b"),
        (&["[:append x 1] [:r x nil]"], "internal"),
        (&["[:append x 1]", "[:append x 2]", "[:r x [1 2]]", "[:r x [2 1]]"], "incompatible-order"),
        (&["[:r x [7]]"], "garbage-read"),
        (&["[:append x 1]", "[:r x [1 1]]"], "duplicate-elements"),
        (&["[:r x [1]] [:append x 1]"], "future-read"),
    ];
    for (transactions, expected) in cases {
        assert_eq!(list_anomaly(transactions).as_deref(), Some(expected), "{transactions:?}");
    }
}

#[test]
fn names_register_anomalies() {
    assert_eq!(register_anomaly(&["[:w x 1]", "[:r x 1] [:w x 2]", "[:r x 2]"]), None);
    assert_eq!(register_anomaly(&["[:r x nil] [:w x 1] [:w x 2] [:r x 2]"]), None);
    let cases: [(&[&str], &str); 6] = [
        (&["[:w x 1] [:r y 1]", "[:w y 1] [:r x 1]"], "G1c"),
        (&["[:w x 1]", "[:r x 1] [:w x 2]", "[:r x 1] [:w x 3]"], "lost-update"),
        (&["[:r x nil] [:r y 1]", "[:w x 1] [:w y 1]"], "G-single"),
        (&["![:w x 1]", "[:r x 1]"], "G1a"),
        (&["[:w x 1] [:w x 2]", "[:r x 1]"], "G1b"),
        (&["[:w x 1] [:r x 2]", "[:w x 2]"], "internal"),
    ];
    for (transactions, expected) in cases {
        assert_eq!(register_anomaly(transactions).as_deref(), Some(expected), "{transactions:?}");
    }
}

#[test]
fn stale_read_violates_only_strict_serializability() {
    let stale = ["[:append x 1]", "[:r x nil]"];
    let anomaly =
        find_anomaly(DataType::ListAppend, &stale, false, StrictSerializable).expect("a stale read");
    assert_eq!((anomaly.name.as_str(), anomaly.violates), ("G-single-realtime", StrictSerializable));
    let reasons = anomaly.reasons.join("; ");
    assert!(reasons.contains("committed before") && reasons.contains("didn't observe T"), "{reasons}");
    assert_eq!(find_anomaly(DataType::ListAppend, &stale, false, Serializable), None);
    assert_eq!(find_anomaly(DataType::ListAppend, &stale, true, StrictSerializable), None);
}

#[test]
fn detects_stale_register_reads_from_real_time() {
    let stale = ["[:w x 1]", "[:w x 2]", "[:r x 1]"];
    let found = anomaly_name(find_anomaly(DataType::RwRegister, &stale, false, StrictSerializable));
    assert_eq!(found.as_deref(), Some("G-single-realtime"));
    assert_eq!(find_anomaly(DataType::RwRegister, &stale, false, Serializable), None);
    assert_eq!(find_anomaly(DataType::RwRegister, &stale, true, StrictSerializable), None);
    assert_eq!(
        find_anomaly(DataType::RwRegister, &["[:w x 1]", "[:r x 1]", "[:w x 2]"], false, StrictSerializable),
        None
    );
}

#[test]
fn weaker_levels_allow_more_anomalies() {
    let holds = |transactions: &[&str], level| {
        find_anomaly(DataType::ListAppend, transactions, true, level).is_none()
    };
    let aborted_read = ["![:append x 1]", "[:r x [1]]"];
    assert!(holds(&aborted_read, ReadUncommitted) && !holds(&aborted_read, ReadCommitted));
    let rolled_back = ["![:append x 1]", "[:append x 2]", "[:r x [1]]", "[:r x [2]]"];
    assert!(holds(&rolled_back, ReadUncommitted));
    let non_repeatable_read = ["[:append x 1]", "[:r x nil] [:r x [1]]"];
    assert!(holds(&non_repeatable_read, ReadCommitted) && !holds(&non_repeatable_read, Serializable));
}

#[test]
fn snapshot_isolation_allows_write_skew_but_not_long_forks() {
    let check = |transactions: &[&str], level| {
        let anomaly = find_anomaly(DataType::ListAppend, transactions, true, level)?;
        assert_eq!(anomaly.violates, level);
        Some((anomaly.name, anomaly.indices.len()))
    };
    let write_skew = ["[:r x nil] [:append y 1]", "[:r y nil] [:append x 1]"];
    assert_eq!(check(&write_skew, SnapshotIsolation), None);
    assert_eq!(check(&write_skew, Serializable), Some(("G2-item".into(), 2)));
    let cases: [(&[&str], &str, usize); 3] = [
        (
            &["[:append x 1]", "[:append y 1]", "[:r x [1]] [:r y nil]", "[:r x nil] [:r y [1]]"],
            "G-nonadjacent",
            4,
        ),
        (&["[:append x 1] [:append y 1]", "[:r x [1]] [:r y nil]"], "G-single", 2),
        (&["[:r x nil] [:append x 1]", "[:r x nil] [:append x 2]"], "lost-update", 2),
    ];
    for (transactions, name, length) in cases {
        assert_eq!(check(transactions, ReadCommitted), None);
        assert_eq!(check(transactions, SnapshotIsolation), Some((name.into(), length)));
    }
}

/// Records a database that gives each transaction a snapshot, and aborts it if another has since written one
/// of the same keys. Some clients never learn the outcome.
fn snapshot_isolated_history(data_type: DataType, seed: u64) -> String {
    let mut rng = Rng::new(seed, Purpose::new("snapshots"), 0, 0);
    let (mut database, mut text) = (vec![Vec::<usize>::new(); 4], String::new());
    let mut running = [const { None }; 4];
    for step in 0..80 {
        let process = rng.between(0, 3) as usize;
        let Some((ops, writes)) = running[process].take() else {
            let (mut view, mut ops, mut writes) = (database.clone(), String::new(), vec![]);
            for value in 3 * step..3 * step + rng.between(1, 3) as usize {
                let (key, is_write) = (rng.between(0, 3) as usize, rng.between(0, 2) == 0);
                ops += &match (is_write, data_type) {
                    (true, DataType::ListAppend) => format!("[:append {key} {value}]"),
                    (true, DataType::RwRegister) => format!("[:w {key} {value}]"),
                    (false, DataType::ListAppend) => format!("[:r {key} {:?}]", view[key]),
                    (false, DataType::RwRegister) => {
                        format!("[:r {key} {}]", view[key].last().map_or("nil".into(), usize::to_string))
                    }
                };
                if is_write {
                    view[key].push(value);
                    writes.push((key, database[key].len(), value));
                }
            }
            text += &format!("{process} :invoke :txn [{ops}]\n");
            running[process] = Some((ops, writes));
            continue;
        };
        let commits = writes.iter().all(|&(key, version, _)| database[key].len() == version);
        writes.iter().filter(|_| commits).for_each(|&(key, _, value)| database[key].push(value));
        let outcome = if commits { "ok" } else { "fail" };
        let outcome = if rng.between(0, 9) == 0 { "info" } else { outcome };
        text += &format!("{process} :{outcome} :txn [{ops}]\n");
    }
    text
}

#[test]
fn a_snapshot_isolated_database_violates_only_stronger_levels() {
    for data_type in [DataType::ListAppend, DataType::RwRegister] {
        let weakest_violation = |seed| {
            let history = Transactions::parse(&snapshot_isolated_history(data_type, seed), data_type);
            Some(history.unwrap().check(Serializable).unwrap()?.violates)
        };
        assert_eq!((0..100).filter_map(weakest_violation).min(), Some(Serializable), "{data_type:?}");
    }
}

/// The opening example of the Elle paper, whose entries have neither `:process` nor `:f`.
#[test]
fn explains_the_elle_paper_example() {
    let transactions = [
        "[:append 253 1] [:append 253 3] [:append 253 4] [:append 255 2] [:append 255 3] [:append 255 4] [:append 255 5] \
         [:append 256 1] [:append 256 2]",
        "[:append 255 8] [:r 253 [1 3 4]]",
        "[:append 256 4] [:r 255 [2 3 4 5 8]] [:r 256 [1 2 4]] [:r 253 [1 3 4]]",
        "[:append 250 10] [:r 253 [1 3 4]] [:r 255 [2 3 4 5]] [:append 256 3]",
    ];
    let entries = transactions
        .map(|value| format!("{{:type :invoke :value [{value}]}}\n{{:type :ok :value [{value}]}}\n"));
    let history = Transactions::parse(&entries.concat(), DataType::ListAppend).unwrap();
    let anomaly = history.check(Serializable).unwrap().expect("a cycle");
    assert_eq!((anomaly.name.as_str(), anomaly.transactions.len()), ("G-single", 3));
    assert!(anomaly.reasons.iter().any(|reason| reason.contains("write of 8 to key 255")), "{anomaly:?}");
}

#[test]
fn rejects_duplicate_writes() {
    let twice = "0 :invoke :txn [[:w x 1]]\n0 :ok :txn [[:w x 1]]\n0 :invoke :txn [[:w x 1]]\n0 :ok :txn [[:w x 1]]\n";
    let error =
        Transactions::parse(twice, DataType::RwRegister).unwrap().check(StrictSerializable).unwrap_err();
    assert_eq!(
        error.to_string(),
        "line 4: 1 was already written to x on line 2; written values must be unique"
    );
}

#[test]
fn long_history_does_not_overflow_the_stack() {
    let mut text = String::new();
    let mut values = vec![];
    for i in 0..20_000 {
        if i % 50 == 0 {
            values.clear();
        }
        values.push(i.to_string());
        let value = format!("[[:append {} {i}] [:r {} [{}]]]", i / 50, i / 50, values.join(" "));
        text += &format!("0 :invoke :txn {value}\n0 :ok :txn {value}\n");
    }
    let history = Transactions::parse(&text, DataType::ListAppend).unwrap();
    assert_eq!(history.check(StrictSerializable), Ok(None));
    let stale = format!("{text}1 :invoke :txn [[:r 0 nil]]\n1 :ok :txn [[:r 0 [0]]]\n");
    let anomaly = Transactions::parse(&stale, DataType::ListAppend)
        .unwrap()
        .check(StrictSerializable)
        .unwrap()
        .unwrap();
    assert_eq!(anomaly.name, "G-single-realtime");
}

/// The history has cycles of 30, 2 and 7 transactions.
#[test]
fn reports_the_shortest_cycle() {
    let cycle = |name: &str, length: usize| -> String {
        let entry = |i: usize| {
            let next = (i + 1) % length;
            let ops = |observed: &str| format!("[[:w {name}{i} 1] [:r {name}{next} {observed}]]");
            format!("{i} :invoke :txn {}\n{i} :ok :txn {}\n", ops("nil"), ops("1"))
        };
        (0..length).map(entry).collect()
    };
    let text = cycle("a", 30) + &cycle("b", 2) + &cycle("c", 7);
    let anomaly =
        Transactions::parse(&text, DataType::RwRegister).unwrap().check(Serializable).unwrap().unwrap();
    assert_eq!((anomaly.name.as_str(), anomaly.transactions.len()), ("G1c", 2), "{anomaly:?}");
}
