//! Untrusted input is either rejected with a line number and an explanation, or checked within bounds.

use std::fs;
use std::sync::LazyLock;

use faultline_check::history::{Analysis, History, HistoryError, HistoryErrorKind, Options, Workload};
use faultline_check::linear::{Consistency, OrderChecker, OrderVerdict};
use faultline_check::sessions::{Guarantee, SessionChecker, WriteOrder};
use faultline_check::spec::Model;
use proptest::prelude::*;

use crate::histories::fixture_dir;

fn parse_error(text: &str) -> String {
    History::parse(text).expect_err(text).to_string()
}

#[test]
fn reports_malformed_log_lines() {
    let good = "INFO  jepsen.util - 0\t:invoke\t:write\t3\nINFO  jepsen.util - 0\t:ok\t:write\t3\n";
    assert!(History::parse(good).is_ok());
    let cases = [
        ("INFO  jepsen.util - 1 :invoked :read nil", "line 3: expected an operation such as"),
        ("INFO  jepsen.util - 1 :invoke", "line 3: "),
        ("INFO  jepsen.util - 1 :invoke :write", "line 3: the operation needs a value"),
        ("INFO  jepsen.util - 1 :invoke :cas 4", "line 3: a cas needs the old and new values, such as [1 2]"),
        (
            "INFO  jepsen.util - 1 :invoke :cas [1 2",
            "line 3: a bracket or string that opens here is never closed",
        ),
        ("INFO  jepsen.util - 1 :invoke :swap 4", "line 3: this model has no operation `swap`"),
        ("INFO  jepsen.util - 1 :invoke :txn [[:r 1 nil]]", "line 3: this model has no operation `txn`"),
        (
            "INFO  jepsen.util - 1 :ok :read nil",
            "line 3: process 1 completes an operation that it never invoked",
        ),
    ];
    for (line, expected) in cases {
        let message = parse_error(&format!("{good}{line}\n"));
        assert!(message.starts_with(expected), "{message}");
    }
    let twice =
        format!("{good}INFO  jepsen.util - 1 :invoke :read nil\nINFO  jepsen.util - 1 :invoke :read nil");
    assert!(
        parse_error(&twice)
            .starts_with("line 4: process 1 invokes an operation before its previous one (line 3)")
    );
    let other = format!("{good}INFO  jepsen.util - 1 :invoke :read nil\nINFO  jepsen.util - 1 :ok :write 4");
    assert!(
        parse_error(&other).starts_with(
            "line 4: this completion doesn't match the operation that process 1 invoked on line 3"
        )
    );
}

#[test]
fn skips_other_log_output() {
    let text = "INFO  jepsen.core - Worker 0 starting\nINFO  jepsen.util - :nemesis\t:info\t:start\tnil\n
                2020-01-01 00:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.util - 0\t:invoke\t:write\t3\r\n
                (0 :invoke :read) is inside brackets";
    let history = History::parse(text).unwrap();
    assert_eq!((history.operations().len(), history.line(1)), (1, Some(4)));
    assert_eq!(History::parse("").unwrap_err().kind, HistoryErrorKind::Empty);
}

#[test]
fn reports_malformed_maps() {
    let good = "{:process 0, :type :invoke, :f :put, :key \"a\", :value \"1\"}\n";
    assert!(History::parse(good).is_ok());
    let cases = [
        (
            "{:process 0, :type :ok, :f :put, :key \"b\", :value \"1\"}",
            "line 2: this completion doesn't match",
        ),
        (
            "{:process 0, :type :ok, :f :put, :key \"a\", :value \"2\"}",
            "line 2: this completion doesn't match",
        ),
        ("{:type :invoke, :f :get}", "line 2: the entry needs a process field"),
        ("{:process 0, :type :okay, :f :put}", "line 2: the entry needs a type: invoke, ok, fail or info"),
        ("{:process 1, :type :invoke}", "line 2: the entry needs an f field"),
        ("{:process 0, :type", "line 2: a bracket or string that opens here is never closed"),
        ("{:process 0, :type}", "line 2: this map has a key without a value"),
        ("{:process 0 \"", "line 2: a bracket or string that opens here is never closed"),
        ("[1 2]", "line 2: expected an entry such as"),
        ("{:process 0 ]", "line 2: unmatched `]`"),
        ("{:process 0 :time 1x}", "line 2: `1x` is not a valid number"),
        ("{:process 0\r:time 1x}", "line 2: `1x` is not a valid number"),
        ("{:process 0\r\n:time 1x}", "line 3: `1x` is not a valid number"),
    ];
    for (line, expected) in cases {
        let message = parse_error(&format!("{good}{line}"));
        assert!(message.starts_with(expected), "{message}");
    }
    let deep = "[".repeat(100_000);
    assert!(parse_error(&deep).starts_with("line 1: a bracket or string that opens here is never closed"));
}

#[test]
fn accepts_tags_comments_and_extra_fields() {
    let text = "; a history\n[#jepsen.history.Op{:index 0, :time 1, :process 0, :type :invoke, :f :read, :value nil},
        {:process :nemesis, :type :info, :f :kill, :value nil}
        {:process 0, :type :ok, :f :read, :value 4, :error [:a {:b #{1}}]}]";
    let history = History::parse(text).unwrap();
    assert_eq!(history.operations().len(), 1);
    assert_eq!((history.line(1), history.line(2)), (Some(2), Some(4)));
}

#[test]
fn reports_unsupported_operations() {
    let text = "{:process 0 :type :invoke :f :read}\n{:process 1 :type :invoke :f :append :value 3}";
    let history = History::parse(text).unwrap();
    let Err(error) = OrderChecker::new(
        history,
        Model::Register,
        Consistency::Linearizable,
        OrderChecker::DEFAULT_MEMORY_LIMIT,
    ) else {
        panic!()
    };
    let expected =
        "line 2: the register model doesn't support `append \"3\"`; its operations are read, write, delete";
    assert_eq!(error.to_string(), expected);
}

/// Concurrent writes followed by a read of an unwritten value, which forces the search to try every subset.
fn exponential_history(writes: usize) -> History {
    let invoke = |i| format!("{{:process {i} :type :invoke :f :write :value {i}}}\n");
    let ok = |i| format!("{{:process {i} :type :ok :f :write :value {i}}}\n");
    let mut text: String = (0..writes).map(invoke).chain((0..writes).map(ok)).collect();
    text += "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value 777}";
    History::parse(&text).unwrap()
}

#[test]
fn exponential_search_yields_and_respects_memory_limit() {
    for consistency in [Consistency::Linearizable, Consistency::Sequential] {
        let mut check = OrderChecker::new(
            exponential_history(60),
            Model::Register,
            consistency,
            OrderChecker::DEFAULT_MEMORY_LIMIT,
        )
        .unwrap();
        assert_eq!(check.run_for(10_000), None, "the check should be resumable");
        let mut check =
            OrderChecker::new(exponential_history(60), Model::Register, consistency, 1 << 20).unwrap();
        assert_eq!(check.finish(), &OrderVerdict::Undecided { bytes: 1 << 20 });
        assert_eq!(check.explanation().unwrap(), "the search reached its memory limit of 1 MiB");
    }
    let mut small = OrderChecker::new(
        exponential_history(6),
        Model::Register,
        Consistency::Linearizable,
        OrderChecker::DEFAULT_MEMORY_LIMIT,
    )
    .unwrap();
    assert!(matches!(small.finish(), OrderVerdict::Violated(violation) if violation.prefix == Some(14)));
}

#[test]
fn long_history_does_not_overflow_the_stack() {
    let mut text = String::new();
    for i in 0..20_000 {
        text += &format!(
            "{{:process 1 :type :invoke :f :write :value {i}}} {{:process 1 :type :ok :f :write :value {i}}}\n"
        );
    }
    let history = History::parse(&text).unwrap();
    let mut check = OrderChecker::new(
        history,
        Model::Register,
        Consistency::Linearizable,
        OrderChecker::DEFAULT_MEMORY_LIMIT,
    )
    .unwrap();
    assert!(matches!(check.finish(), OrderVerdict::Holds { order } if order.len() == 20_000));
}

/// Generates text that is mostly made of history tokens.
fn history_like_text() -> impl Strategy<Value = String> {
    let edn = prop::sample::select(vec![
        "{",
        "}",
        "[",
        "]",
        "(",
        "\"",
        "\\",
        ";",
        "#",
        "#tag",
        ":process",
        ":type",
        ":f",
        ":value",
        ":key",
        ":invoke",
        ":ok",
        ":fail",
        ":info",
        ":read",
        ":write",
        ":cas",
        ":append",
        "0",
        "1",
        "nil",
        "[0 1]",
        "\n",
        " ",
        ",",
        "é",
        "{:process 0, :type :invoke, :f :write, :value 1}",
        "{:process 0, :type :ok, :f :write, :value 1}",
    ]);
    let log = prop::sample::select(vec![
        "INFO  jepsen.util - ",
        "0\t",
        "1\t",
        ":invoke\t",
        ":ok\t",
        ":info\t",
        ":fail\t",
        ":read\t",
        ":write\t",
        ":cas\t",
        "nil\n",
        "1\n",
        "[0 1]\n",
        "[0",
        "\n",
        " - ",
        "WARN",
        ":timed-out\n",
        "\u{0}",
    ]);
    let join = |tokens: Vec<&str>| tokens.concat();
    prop_oneof![
        prop::collection::vec(edn, 0..60).prop_map(move |words| words.join(" ")),
        prop::collection::vec(log, 0..60).prop_map(join),
        any::<String>(),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(400) })]

    #[test]
    fn never_panics(text in history_like_text()) {
        let Ok(history) = History::parse(&text) else { return Ok(()) };
        for order in [Consistency::Linearizable, Consistency::Sequential] {
            for model in Model::ALL {
                if let Ok(mut check) = OrderChecker::new(history.clone(), model, order, 1 << 20) {
                    check.finish();
                    prop_assert!(check.explanation().is_some());
                }
            }
        }
        if let Ok(sessions) = SessionChecker::new(&history, WriteOrder::RealTime) {
            sessions.find_violation(Guarantee::Causal);
            sessions.find_violation(Guarantee::WritesFollowReads);
        }
    }

    #[test]
    fn verdict_is_independent_of_step_budget(budget in 1u32..50, seed in 0usize..200) {
        let reads = |i: usize| (seed * 7 + i * 3) % 4;
        let mut text = String::new();
        for i in 0..8 {
            text += &format!("{{:process {i} :type :invoke :f :write :value {}}}\n", i % 4);
            text += &format!("{{:process r{i} :type :invoke :f :read}}\n");
            text += &format!("{{:process r{i} :type :ok :f :read :value {}}}\n", reads(i));
            text += &format!("{{:process {i} :type :ok :f :write :value {}}}\n", i % 4);
        }
        let history = History::parse(&text).unwrap();
        let check = || OrderChecker::new(history.clone(), Model::Register, Consistency::Linearizable, OrderChecker::DEFAULT_MEMORY_LIMIT).unwrap();
        let (mut one_shot, mut incremental) = (check(), check());
        while incremental.run_for(budget).is_none() {}
        prop_assert_eq!(one_shot.finish(), incremental.finish());
    }
}

/// Small histories covering several syntaxes and workloads.
const SAMPLES: [&str; 6] = [
    "{:type :invoke, :f :add, :value 1, :process 0}\n{:type :info, :f :add, :value 1, :process 0}\n\
     {:type :invoke, :f :read, :process 1}\n{:type :ok, :f :read, :value #{1}, :process 1}\n",
    "{:type :invoke, :f :write, :value [0 5], :process 0, :index 0}\n{:type :ok, :f :write, :value [0 5], :process 0}\n\
     {:type :info, :f :start, :value {\"n1\" #{\"n2\"}}, :process :nemesis}\n\
     {:type :invoke, :f :read, :value [0 nil], :process 1}\n{:type :ok, :f :read, :value [0 5], :process 1}\n",
    "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n1\t:invoke\t:cas\t[1 2]\n1\t:info\t:cas\t[1 2]\ttimeout\n\
     2\t:invoke\t:read\tnil\n2\t:ok\t:read\t2\n",
    "2026-03-01 10:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:acquire\tnil\n\
     java.net.SocketTimeoutException: Read timed out\n\tat java.lang.Thread.run(Thread.java:829)\n\
     2026-03-01 10:00:01,000{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:ok\t:acquire\tnil\n",
    "{:type :invoke, :f :txn, :value [[:append 1 1] [:r 2 nil]], :process 0}\n\
     {:type :ok, :f :txn, :value [[:append 1 1] [:r 2 [1]]], :process 0}\n\
     {:type :invoke, :f :txn, :value [[:append 2 1] [:r 1 nil]], :process 1}\n\
     {:type :ok, :f :txn, :value [[:append 2 1] [:r 1 [1]]], :process 1}\n",
    "0 :invoke :txn [[:w 1 1] [:r 2 nil]]\n0 :ok :txn [[:w 1 1] [:r 2 1]]\n1 :invoke :txn [[:w 2 1]]\n\
     1 :info :txn [[:w 2 1]]\n",
];

static FIXTURES: LazyLock<Vec<String>> = LazyLock::new(|| {
    let mut paths: Vec<_> = fs::read_dir(fixture_dir()).unwrap().map(|entry| entry.unwrap().path()).collect();
    paths.retain(|path| !path.ends_with(".DS_Store"));
    paths.sort();
    paths.iter().map(|path| fs::read_to_string(path).unwrap()).collect()
});

/// A way to corrupt a file.
#[derive(Clone, Debug)]
enum Mutation {
    Truncate(usize),
    SetByte(usize, u8),
    DuplicateLine(usize),
    SwapLines(usize, usize),
}

fn mutate(text: &str, mutations: &[Mutation]) -> String {
    let mut bytes = text.as_bytes().to_vec();
    for mutation in mutations {
        let mut lines: Vec<Vec<u8>> =
            bytes.split_inclusive(|&byte| byte == b'\n').map(<[u8]>::to_vec).collect();
        let (length, count) = (bytes.len().max(1), lines.len().max(1));
        match *mutation {
            _ if bytes.is_empty() => {}
            Mutation::Truncate(offset) => bytes.truncate(offset % length),
            Mutation::SetByte(offset, byte) => bytes[offset % length] = byte,
            Mutation::DuplicateLine(line) => {
                lines.insert(line % count, lines[line % count].clone());
                bytes = lines.concat();
            }
            Mutation::SwapLines(first, second) => {
                lines.swap(first % count, second % count);
                bytes = lines.concat();
            }
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(3_000) })]

    #[test]
    fn corrupted_history_gets_a_report_or_a_valid_line_number(
        sample in any::<prop::sample::Index>(),
        mutations in prop::collection::vec(
            prop_oneof![
                any::<usize>().prop_map(Mutation::Truncate),
                (any::<usize>(), any::<u8>()).prop_map(|(offset, byte)| Mutation::SetByte(offset, byte)),
                any::<usize>().prop_map(Mutation::DuplicateLine),
                any::<(usize, usize)>().prop_map(|(first, second)| Mutation::SwapLines(first, second)),
            ],
            1..4,
        ),
    ) {
        let samples: Vec<&str> = SAMPLES.into_iter().chain(FIXTURES.iter().map(String::as_str)).collect();
        let text = mutate(samples[sample.index(samples.len())], &mutations);
        let last = text.lines().count().max(1) as u32;
        let check = |error: &HistoryError| {
            assert!(error.line.is_none_or(|line| (1..=last).contains(&line)), "{error} of {last} lines: {text}");
            assert!(error.line.is_some() || matches!(error.kind, HistoryErrorKind::Empty | HistoryErrorKind::UnknownWorkload(_)));
            assert!(error.to_string().len() > 20, "{error}");
        };
        for workload in Workload::ALL.map(Some).into_iter().chain([None]) {
            match Analysis::new(&text, &Options { workload, memory_limit: 1 << 20, ..Options::default() }) {
                Err(error) => check(&error),
                Ok(analysis) => assert!(!analysis.finish().findings.summary.is_empty()),
            }
        }
    }
}

/// These inputs would take quadratic time if error recovery rescanned the rest of the text.
#[test]
fn rejects_large_malformed_files_in_linear_time() {
    let unclosed = "{:process :nemesis, :f (\n".repeat(200_000);
    let brackets = "[".repeat(8 << 20);
    let quotes = "{:process 0, :type :invoke, :f :write, :value \"\n".repeat(100_000);
    for text in [unclosed, brackets, quotes] {
        let message = parse_error(&text);
        assert!(message.starts_with("line "), "{message}");
    }
    let many: String = (0..=200_000).map(|i| format!("{i} :invoke :read nil\n")).collect();
    assert!(parse_error(&many).starts_with("line 200001: the history has more than 200000 operations"));
}
