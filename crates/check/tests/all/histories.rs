//! Recorded histories get their known verdicts, in every supported syntax and workload.
//!
//! The `corpus_*` tests read third-party data from the directory in `FAULTLINE_CORPUS`; see docs/testing.md.

use std::fs;
use std::path::{Path, PathBuf};

use faultline_check::history::{Analysis, HistoryErrorKind, Options, Report, Verdict, Workload};
use faultline_check::isolation::{DataType, Isolation};
use faultline_check::spec::Model;

use Verdict::{Invalid, Unknown, Valid};

pub fn fixture_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures")
}

fn fixture(name: &str) -> String {
    fs::read_to_string(fixture_dir().join(name)).expect(name)
}

fn analyze_with(text: &str, options: &Options) -> Report {
    Analysis::new(text, options).unwrap_or_else(|error| panic!("{error}\n{text}")).finish()
}

fn analyze(text: &str) -> Report {
    analyze_with(text, &Options::default())
}

fn verdict(text: &str) -> Verdict {
    analyze(text).findings.verdict
}

/// Builds a sequential EDN history from `process f input type output` operations separated by semicolons.
/// The `f` of a final read is `read!`, and `_` stands for a space within a value.
fn edn(operations: &str) -> String {
    let entries = operations.split(';').map(|operation| {
        let fields: Vec<String> = operation.split_whitespace().map(|field| field.replace('_', " ")).collect();
        let [process, f, input, kind, output] = &fields[..] else { panic!("{operation}") };
        let f = f.replace('!', ", :final? true");
        format!(
            "{{:type :invoke, :process {process}, :f :{f}, :value {input}}}\n\
             {{:type :{kind}, :process {process}, :f :{f}, :value {output}}}\n"
        )
    });
    entries.collect()
}

/// Converts the output of [`edn`] to the format of `history.txt`, which has no `:final?` marks.
fn to_log(edn: &str) -> String {
    let line = |line: &str| {
        let fields: Vec<&str> =
            line[1..line.len() - 1].split(", ").filter_map(|f| Some(f.split_once(' ')?.1)).collect();
        format!("{}\t{}\t{}\t{}\n", fields[1], fields[0], fields[2], fields[fields.len() - 1])
    };
    edn.lines().map(line).collect()
}

#[test]
fn fixtures_get_their_known_verdicts() {
    let register = Workload::Linearizable(Model::Register);
    let cases = [
        ("nemesis-with-sets.edn", register, Valid, None, "found a valid order"),
        ("history.txt", register, Valid, None, "found a valid order"),
        ("worker-lines.log", register, Valid, None, "found a valid order"),
        ("print-lines.log", register, Valid, None, "found a valid order"),
        ("whole-run.log", register, Valid, None, "found a valid order"),
        ("nothing-succeeded.edn", register, Valid, None, "found a valid order"),
        (
            "keyed.edn",
            Workload::Linearizable(Model::CasRegister),
            Invalid,
            Some(10),
            "`process 2: read 1 = nil` saw a stale",
        ),
        (
            "two-holders.edn",
            Workload::Linearizable(Model::Mutex),
            Invalid,
            Some(4),
            "`process 1: acquire` acquired a lock",
        ),
        (
            "read-of-a-failed-write.edn",
            register,
            Invalid,
            Some(5),
            "a failed write, `process 0: write 2 (failed)` on line 3",
        ),
        ("starts-at-zero.edn", register, Invalid, Some(2), "saw 0, which was never written"),
        (
            "text-for-number.edn",
            register,
            Invalid,
            Some(4),
            "the number 7 was written, but the string \"7\" was read",
        ),
        ("register-stale-read.json", register, Invalid, Some(1), "`process 1: read = nil` saw a stale value"),
        ("counter-valid.edn", Workload::Counter, Valid, None, "equals the sum of the adds, 5"),
        ("counter-lost-add.edn", Workload::Counter, Invalid, Some(8), "process 1's final read is 3, not 5"),
        (
            "broadcast-valid.edn",
            Workload::Broadcast,
            Valid,
            None,
            "every final read has all 2 acknowledged values",
        ),
    ];
    for (name, workload, verdict, line, summary) in cases {
        let Report { workload: recognized, findings, .. } = analyze(&fixture(name));
        assert_eq!((recognized, findings.verdict, findings.line), (workload, verdict, line), "{name}");
        assert!(findings.summary.contains(summary), "{name}: {}", findings.summary);
    }
}

#[test]
fn suggests_an_initial_value_only_when_plausible() {
    let text = fixture("starts-at-zero.edn");
    let initial = analyze(&text).suggested_initial().cloned();
    assert_eq!(initial.as_deref(), Some("0"));
    assert_eq!(analyze_with(&text, &Options { initial, ..Options::default() }).findings.verdict, Valid);
    assert_eq!(analyze(&edn(r#"0 write 7 info 7; 1 read nil ok "7""#)).suggested_initial(), None);
}

#[test]
fn warns_when_operations_never_succeed() {
    let warnings = |text: &str| analyze(text).findings.warnings.join("\n");
    assert!(warnings(&fixture("nothing-succeeded.edn")).starts_with("no operation succeeded"));
    assert!(warnings(&edn("0 generate nil info nil")).starts_with("no operation succeeded"));
    assert!(
        warnings(&edn("0 write 1 ok 1; 0 cas [1_2] fail [1_2]")).starts_with("no `cas` operation succeeded")
    );
    assert_eq!(warnings(&edn("0 write 1 ok 1; 0 read nil ok 1")), "");
}

#[test]
fn checks_final_reads_of_counters() {
    let cases = [
        ("0 add 2 ok 2; 1 add -5 ok -5; 1 read nil ok 0; 1 read! nil ok -3", Valid),
        // An indeterminate add counts fully or not at all, and a failed one never counts.
        ("0 add 2 ok 2; 1 add 4 info 4; 0 read! nil ok 2; 2 read! nil ok 6", Valid),
        ("0 add 2 ok 2; 1 add 4 info 4; 0 read! nil ok 4", Invalid),
        ("0 add 2 ok 2; 1 add 4 fail 4; 0 read! nil ok 6", Invalid),
        ("0 add 2 ok 2; 0 read! nil ok 4", Invalid),
        ("0 add 2 ok 2; 0 read! nil ok 2; 1 read! nil info nil", Valid),
        // A counter that reads as nil is zero.
        ("1 read nil ok nil; 0 add 2 ok 2; 0 read! nil ok 2", Valid),
        ("0 add 2 ok 2; 0 read! nil ok 2; 1 read! nil ok nil", Invalid),
        // Staleness can't explain a read that exceeds the sum of all adds.
        ("0 add 2 ok 2; 1 read nil ok 7; 0 add 1 ok 1", Invalid),
        ("0 add 2 ok 2; 1 read nil ok 7; 1 read nil ok 2", Invalid),
        // Without final reads, a stale read proves nothing.
        ("0 add 2 ok 2; 1 read nil ok 0", Unknown),
        ("0 add 2 ok 2; 1 read nil ok 0; 1 read! nil info nil", Unknown),
        ("0 add 2 ok 2; 1 read nil ok 2; 0 add 1 ok 1", Valid),
        (
            "0 add [:a_2] ok [:a_2]; 0 add [:b_3] ok [:b_3]; 0 read! [:a_nil] ok [:a_2]; 0 read! [:b_nil] ok [:b_3]",
            Valid,
        ),
    ];
    for (operations, expected) in cases {
        assert_eq!(verdict(&edn(operations)), expected, "{operations}");
    }
}

#[test]
fn an_impossible_read_before_correct_final_reads_is_a_warning() {
    let findings = analyze(&edn("0 add 2 ok 2; 1 read nil ok 7; 1 read! nil ok 2")).findings;
    assert_eq!(findings.verdict, Valid);
    assert_eq!(findings.warnings, ["a read returned 7, which no combination of the adds can produce"]);
    assert!(findings.evidence.is_empty(), "the read isn't stale: {:?}", findings.evidence);
}

#[test]
fn checks_final_reads_of_sets_and_broadcasts() {
    let cases = [
        ("0 add 1 ok 1; 1 read nil ok []; 0 read! nil ok [1]; 1 read! nil ok #{1}", Valid),
        ("0 add 1 ok 1; 0 read! nil ok []; 1 read! nil ok [1]", Invalid),
        ("0 add 1 ok 1; 1 add 2 info 2; 0 read! nil ok [1]; 2 read! nil ok [2_1]", Valid),
        ("0 add 1 ok 1; 1 add 2 fail 2; 0 read! nil ok [1]", Valid),
        ("0 add 1 ok 1; 0 read! nil ok [1_9]", Invalid),
        (r#"0 add 1 ok 1; 0 read! nil ok ["1"]"#, Invalid),
        ("0 add 1 ok 1; 0 add 2 ok 2; 0 read! nil ok [1_1]", Invalid),
        ("0 add 1 ok 1; 1 read nil ok []; 0 read nil ok [1]", Unknown),
        ("0 add 1 ok 1; 1 read nil ok []; 0 add 2 ok 2", Unknown),
        ("0 add 1 ok 1; 1 read nil ok []", Unknown),
        ("0 add 1 ok 1; 1 read nil ok [9]", Invalid),
    ];
    for (operations, expected) in cases {
        for name in ["add", "broadcast"] {
            assert_eq!(verdict(&edn(&operations.replace("add", name))), expected, "{name}: {operations}");
        }
    }
}

#[test]
fn truncated_sets_and_broadcasts_get_no_verdict() {
    let run = "1 read nil ok []; 0 add 1 ok 1; 0 read nil ok [1]; 1 read nil ok []; 1 add 2 ok 2; \
               0 read nil ok [1]; 1 read nil ok [1_2]; 0 read! nil ok [1_2]";
    for workload in [Workload::Set, Workload::Broadcast] {
        let text = edn(&run.replace("add", if workload == Workload::Set { "add" } else { "broadcast" }));
        assert_eq!(verdict(&text), Valid);
        let options = Options { workload: Some(workload), ..Options::default() };
        let lines: Vec<&str> = text.lines().collect();
        // The first two lines are a read with no adds before it.
        for length in 3..lines.len() {
            let findings = analyze_with(&lines[..length].join("\n"), &options).findings;
            assert_eq!(findings.verdict, Unknown, "{workload:?}, {length} lines");
            assert!(findings.summary.contains("no successful final reads"), "{}", findings.summary);
        }
    }
}

#[test]
fn a_running_test_has_no_final_reads() {
    let log = to_log(&edn("0 add 1 ok 1; 0 read nil ok [1]; 1 read nil ok []"));
    assert_eq!(verdict(&format!("{log}2\t:invoke\t:read\tnil\n")), Unknown, "an operation is pending");
    let at = |seconds: u64, operation: &str| {
        edn(operation).replace(":f ", &format!(":time {seconds}000000000, :f "))
    };
    let partitioned = [at(1, "0 add 1 ok 1"), at(8, "1 add 2 fail 2"), at(9, "1 read nil ok []")];
    assert_eq!(verdict(&partitioned.concat()), Unknown, "adds are still being attempted");
}

#[test]
fn jepsen_sets_end_with_an_unmarked_final_read() {
    let adds: Vec<String> = (0..20).map(|value| format!("0 add {value} ok {value}")).collect();
    let lost = format!("{}; 1 read nil ok [3]", adds.join(";"));
    assert_eq!(verdict(&edn(&lost)), Invalid);
    assert_eq!(verdict(&edn(&format!("1 read nil ok []; {lost}"))), Unknown, "reads are mixed with adds");
    assert_eq!(verdict(&edn("0 add 1 ok 1; 1 read nil ok [1]")), Valid);
}

#[test]
fn infers_unmarked_final_reads() {
    let lost = edn("0 add 2 ok 2; 0 read nil ok 0; 1 read nil ok 2");
    assert_eq!(verdict(&lost), Unknown);
    assert_eq!(verdict(&to_log(&lost)), Invalid, "every process ends with a read");
    let timed =
        lost.replace(":f :add", ":time 1, :f :add").replace(":f :read", ":time 10000000000, :f :read");
    assert_eq!(verdict(&timed), Invalid, "the reads follow a quiet period");
    assert_eq!(verdict(&to_log(&edn("0 add 2 ok 2; 1 read nil ok 0"))), Unknown);
}

#[test]
fn checks_unique_ids_and_echo() {
    let ids = |a: &str, b: &str| verdict(&edn(&format!("0 generate nil ok {a}; 1 generate nil ok {b}")));
    assert_eq!(ids("18446744073709551615N", "18446744073709551614N"), Valid);
    assert_eq!(ids("1", "\"1\""), Valid);
    assert_eq!(ids(r#"["n1"_1]"#, r#"["n1"_2]"#), Valid);
    assert_eq!(ids(r#"["n1"_1]"#, r#"["n1"_1]"#), Invalid);
    assert_eq!(verdict(&edn(r#"0 echo "a" ok {:echo_"a"_:id_1}"#)), Valid);
    assert_eq!(verdict(&edn(r#"0 echo "a" ok {:echo_"b"_:id_1}"#)), Invalid);
}

#[test]
fn a_lost_broadcast_is_shown_by_two_operations() {
    let adds: String = (0..200).map(|value| format!("0 broadcast {value} ok {value};")).collect();
    let others: Vec<String> = (0..200).filter(|value| *value != 3).map(|value| value.to_string()).collect();
    let findings = analyze(&edn(&format!("{adds} 1 read! nil ok [{}]", others.join("_")))).findings;
    assert_eq!(findings.summary, "process 1's final read is missing 1 acknowledged value: 3");
    assert_eq!(findings.witnesses.iter().map(|witness| witness.invoked).collect::<Vec<_>>(), [7, 401]);
    assert_eq!(findings.evidence[0], "lines 7–8, process 0: broadcast 3");
}

#[test]
fn stable_latency_ends_with_the_last_read_that_misses_a_value() {
    let operations = [
        (10, "0 broadcast 1 ok 1"),
        (20, "0 broadcast 2 ok 2"),
        (25, "0 broadcast 3 info 3"),
        (26, "3 broadcast 4 info 4"),
        (30, "1 read nil ok [1_2_3]"),
        (45, "2 read nil ok [2]"),
        (60, "2 read! nil ok [1_2_3]"),
    ];
    let text =
        operations.map(|(time, operation)| edn(operation).replace(":f ", &format!(":time {time}, :f ")));
    assert_eq!(analyze(&text.concat()).findings.stable_latencies, [0, 15, 35]);
}

/// Analyzes operations on one log: `process send message offset`, where the offset may be `fail` or `info`,
/// `process poll offset:message…`, and `process assign keys…`. A final assignment is `assign!`.
fn analyze_log(operations: &str) -> Report {
    let expand = |operation: &str| match operation.split_whitespace().collect::<Vec<_>>()[..] {
        [process, "send", message, kind @ ("fail" | "info")] => {
            format!("{process} send [[:send_k_{message}]] {kind} nil")
        }
        [process, "send", message, offset] => {
            format!("{process} send [[:send_k_{message}]] ok [[:send_k_[{offset}_{message}]]]")
        }
        [process, "poll", ref pairs @ ..] => {
            let pairs: String = pairs.iter().map(|pair| format!("[{}]", pair.replace(':', "_"))).collect();
            format!("{process} poll [[:poll]] ok [[:poll_{{k_[{pairs}]}}]]")
        }
        [process, f, ref keys @ ..] => format!("{process} {f} [{0}] ok [{0}]", keys.join("_")),
        _ => panic!("{operation}"),
    };
    analyze(&edn(&operations.split(';').map(expand).collect::<Vec<_>>().join(";")))
}

#[test]
fn logs_may_have_sparse_offsets_and_indeterminate_sends() {
    for operations in [
        "0 send a 5; 1 send b 90; 0 poll 5:a; 0 poll; 0 poll 90:b",
        "0 send a info; 1 send b info; 2 send c 2; 2 poll 1:b 2:c",
        "0 send a 0; 0 send b 1; 1 poll 1:b; 2 poll 0:a",
        "0 send a 0; 0 poll 0:a; 0 assign j; 0 assign k; 0 poll 0:a; 0 assign! k; 0 poll 0:a",
        "0 send a 1; 1 send b 0; 1 assign! k; 1 poll; 1 poll 0:b 1:a",
    ] {
        let Report { workload, findings, .. } = analyze_log(operations);
        assert_eq!((workload, findings.verdict), (Workload::Kafka, Valid), "{operations}: {findings:?}");
    }
    // Until a final poll comes back empty, the message may just be late.
    for operations in ["0 send a 0; 0 assign k; 0 poll", "0 send a 0; 0 send b 1; 0 assign! k; 0 poll 0:a"] {
        assert_eq!(analyze_log(operations).findings.verdict, Unknown, "{operations}");
    }
}

#[test]
fn names_log_anomalies_and_the_operations_that_show_them() {
    let sends = "0 send a 0; 0 send b 5; 0 send c 9";
    let cases: [(&str, &str, &[u32]); 12] = [
        ("1 send d 5", "inconsistent offsets", &[1, 3]),
        ("1 poll 0:b", "inconsistent offsets", &[0, 3]),
        ("1 poll 10:c", "duplicate", &[2, 3]),
        ("1 poll 10:z", "a poll of key k returned z, which was never sent", &[3]),
        ("1 send d fail; 1 poll 10:d", "aborted read", &[3, 4]),
        ("0 send d 7", "nonmonotonic send", &[2, 3]),
        ("1 poll 5:b 0:a", "nonmonotonic poll", &[3]),
        ("1 poll 0:a; 1 assign k; 1 poll 0:a", "nonmonotonic poll", &[3, 5]),
        ("1 poll 0:a 9:c", "poll skip", &[1, 3]),
        ("1 poll 0:a; 1 poll 9:c", "poll skip", &[1, 3, 4]),
        ("1 poll 5:b 9:c", "lost write", &[0, 3]),
        ("1 assign! k; 1 poll 0:a 5:b; 1 poll", "unseen write", &[2, 5]),
    ];
    for (operations, summary, expected) in cases {
        let findings = analyze_log(&format!("{sends}; {operations}")).findings;
        let witnesses: Vec<u32> = findings.witnesses.iter().map(|witness| witness.invoked / 2).collect();
        assert!(findings.summary.starts_with(summary), "{operations}: {}", findings.summary);
        assert_eq!((findings.verdict, &witnesses[..]), (Invalid, expected), "{operations}");
    }
}

#[test]
fn describes_sends_and_polls() {
    assert_eq!(
        analyze_log("0 send a 5; 1 poll 6:a").findings.evidence,
        ["lines 1–2, process 0: send a to k = offset 5", "lines 3–4, process 1: poll = {k [[6 a]]}"]
    );
}

#[test]
fn an_impossible_committed_offset_is_a_warning() {
    let log = "0 send [[:send_k_7]] ok [[:send_k_[3_7]]]; 0 poll [[:poll]] ok [[:poll_{k_[[3_7]]}]]";
    let findings = |offset: u32| analyze(&edn(&format!("{log}; 1 assign [k] ok {{k_{offset}}}"))).findings;
    assert!(findings(4).warnings.is_empty());
    assert_eq!((findings(5).verdict, findings(5).warnings.len()), (Valid, 1));
}

#[test]
fn unknown_workloads_get_no_verdict() {
    let cases = [
        "0 subscribe [1] ok [1]; 0 poll [[:poll]] ok [[:poll_{}]]",
        "0 transfer {:from_0_:to_1} ok {:from_0_:to_1}; 0 read nil ok {0_5_1_5}",
        "0 read nil ok {0_5_1_5}",
        "0 write 1 ok 1; 0 write 2 ok 2; 0 read nil ok #{1_2}",
        "0 write [[:w_0_1]] ok [[:w_0_1]]; 0 read [[:r_0_nil]] ok [[:r_0_1]]",
        "0 append 1 ok 1; 0 read nil ok [1]",
        "0 enqueue 1 ok 1; 0 drain nil ok [1]",
        "0 add 1 ok 1",
        "0 write [0_1] ok [0_1]; 0 write [1_2] ok [1_2]; 0 read nil ok [0_1]",
        "0 txn [[:inc_1_1]] ok [[:inc_1_1]]",
    ];
    for operations in cases {
        let error = Analysis::new(&edn(operations), &Options::default()).err().expect(operations);
        assert!(matches!(error.kind, HistoryErrorKind::UnknownWorkload(_)), "{operations}: {error}");
    }
}

#[test]
fn rejects_a_model_that_does_not_fit() {
    let counter = fixture("counter-valid.edn");
    for workload in Workload::ALL {
        assert_eq!(Workload::from_name(workload.name()), Some(workload));
        let analysis = Analysis::new(&counter, &Options { workload: Some(workload), ..Options::default() });
        assert_eq!(analysis.is_ok(), workload == Workload::Counter, "{workload:?}");
    }
}

#[test]
fn values_and_keys_keep_their_types() {
    assert_eq!(verdict(&edn(r#"0 write :a ok :a; 1 read nil ok "a""#)), Invalid);
    assert_eq!(verdict(&edn(r#"0 put 7 ok 7; 1 get nil ok "7""#)), Invalid);
    assert_eq!(verdict(&edn(r#"0 write [1_5] ok [1_5]; 0 read ["1"_nil] ok ["1"_nil]"#)), Valid);
    assert_eq!(verdict(&edn(r#"0 get nil ok ""; 0 put "a" ok "a"; 0 get nil ok "a""#)), Valid);
    assert_eq!(verdict(&edn(r#"0 append "1" ok "1"; 0 append "2" ok "2"; 0 get nil ok "12""#)), Valid);
}

#[test]
fn writing_nil_empties_a_register() {
    assert_eq!(verdict(&edn("0 write 1 ok 1; 0 write nil ok nil; 1 read nil ok nil")), Valid);
    assert_eq!(verdict(&edn("0 write 1 ok 1; 0 write nil ok nil; 1 read nil ok 1")), Invalid);
    let keyed = "0 write [:a_1] ok [:a_1]; 0 write [:a_nil] ok [:a_nil]; 1 read [:a_nil] ok [:a_nil]";
    assert_eq!(verdict(&edn(keyed)), Valid);
    assert_eq!(verdict(&to_log(&edn("0 write 1 ok 1; 0 write nil ok nil; 1 read nil ok nil"))), Valid);
}

#[test]
fn reads_a_history_wrapped_in_a_map() {
    let json = fixture("register-stale-read.json");
    let entries = format!("[{}]", edn("0 write 1 ok 1; 1 read nil ok nil"));
    for (bare, wrapped) in [
        (&json, format!(r#"{{"history":{json}}}"#)),
        (&json, format!(r#"{{"type": "register", "nodes": ["n1"], "history": {json}, "seed": 1}}"#)),
        (&entries, format!("{{:name \"etcd\", :history {entries}}}")),
    ] {
        assert_eq!(analyze(&wrapped), analyze(bare));
    }
    let truncated = Analysis::new(r#"{"history": [{"type": "invoke", "f": "read"}"#, &Options::default());
    assert!(truncated.is_err_and(|error| error.to_string().contains("truncated")));
}

#[test]
fn reads_json_arrays_and_json_lines() {
    let entries = [
        r#"{"type":"invoke","process":0,"value":[["append",1,1]]}"#,
        r#"{"type":"info","process":"nemesis","f":"start","value":{"n1":["n2"]}}"#,
        r#"{"type":"ok","process":0,"value":[["append",1,1]]}"#,
        r#"{"type":"invoke","process":1,"value":[["r",1,null]]}"#,
        r#"{"type":"ok","process":1,"value":[["r",1,[]]]}"#,
    ];
    for text in [entries.join("\r\n"), format!("[\n{}\n]", entries.join(",\n"))] {
        let report = analyze(&text);
        assert_eq!(report.workload, Workload::Transactions(DataType::ListAppend));
        assert_eq!(report.headline(), "not strictly serializable");
    }
}

#[test]
fn checks_transactions_at_the_requested_level() {
    let write_skew = edn(
        "0 txn [[:r_1_nil]_[:w_2_1]] ok [[:r_1_nil]_[:w_2_1]]; 1 txn [[:r_2_nil]_[:w_1_1]] ok [[:r_2_nil]_[:w_1_1]]",
    );
    assert_eq!(analyze(&write_skew).headline(), "not serializable");
    let options = Options { isolation: Some(Isolation::ReadCommitted), ..Options::default() };
    assert_eq!(analyze_with(&write_skew, &options).headline(), "read committed");
    let log = format!("lein run test --consistency-models read-uncommitted\n{}", to_log(&write_skew));
    assert_eq!(analyze(&log).headline(), "read uncommitted");
    let at_level = |level: &str| analyze(&log.replace("read-uncommitted", level)).headline();
    assert_eq!(at_level("snapshot-isolation"), "snapshot isolation", "it permits write skew");
    assert_eq!(at_level("read-atomic"), "read committed");
    assert_eq!(at_level("strong-session-serializable"), "not serializable");
    let completions_only = "{:type :ok, :value [[:append 1 1]]} {:type :ok, :value [[:r 1 []]]}";
    assert_eq!(analyze(completions_only).headline(), "serializable");
}

#[test]
fn a_register_that_starts_at_zero_gets_a_warning() {
    let txn = |op: &str| format!("0 txn [[{op}]] ok [[{op}]]");
    let findings = |ops: [&str; 2]| analyze(&edn(&ops.map(txn).join(";"))).findings;
    assert_eq!(findings([":r_x_0", ":w_x_1"]).verdict, Valid);
    assert!(findings([":r_x_0", ":w_x_1"]).warnings[0].starts_with("reads of 0"));
    assert_eq!(findings([":w_x_1", ":r_x_0"]).verdict, Invalid, "the read is stale");
    assert!(findings([":w_y_0", ":r_x_0"]).summary.starts_with("garbage-read"));
}

#[test]
fn linearizable_sets_and_queues_require_a_total_order() {
    let options = Options { workload: Some(Workload::Linearizable(Model::Set)), ..Options::default() };
    let indeterminate: String = (0..30).map(|i| format!("{i} add {i} info {i};")).collect();
    for (read, expected) in
        [("[7000_3]", Valid), ("#{3_7000}", Valid), ("#{3}", Invalid), ("#{7000_31}", Invalid)]
    {
        let text = edn(&format!("{indeterminate} 99 add 7000 ok 7000; 98 read nil ok {read}"));
        assert_eq!(analyze_with(&text, &options).findings.verdict, expected, "{read}");
    }
    assert_eq!(verdict(&edn("0 enqueue 1 ok 1; 0 enqueue 2 ok 2; 1 dequeue nil ok 1")), Valid);
    assert_eq!(verdict(&edn("0 enqueue 1 ok 1; 0 enqueue 2 ok 2; 1 dequeue nil ok 2")), Invalid);
}

#[test]
#[ignore = "needs the third-party corpus; set FAULTLINE_CORPUS"]
#[expect(clippy::disallowed_methods, reason = "the corpus location doesn't affect any simulation")]
fn corpus_verdicts_match_porcupine() {
    let corpus =
        PathBuf::from(std::env::var("FAULTLINE_CORPUS").expect("FAULTLINE_CORPUS")).join("histories");
    let etcd = |numbers: [u32; 5]| numbers.map(|number| format!("jepsen/etcd_{number:03}.log"));
    let others = ["jepsen/etcd_031.log", "jepsen/etcd_038.log", "kv/c01-ok.txt", "kv/c10-ok.txt"];
    let valid = etcd([2, 5, 7, 18, 25]).into_iter().chain(others.map(String::from));
    let invalid =
        etcd([0, 1, 3, 20, 40]).into_iter().chain(["kv/c01-bad.txt", "kv/c10-bad.txt"].map(String::from));
    for (name, expected) in valid.map(|name| (name, Valid)).chain(invalid.map(|name| (name, Invalid))) {
        assert_eq!(verdict(&fs::read_to_string(corpus.join(&name)).expect(&name)), expected, "{name}");
    }
}
