//! Output and exit status of `faultline history`.

use assert_cmd::Command;
use assert_cmd::assert::Assert;
use predicates::prelude::*;
use predicates::str::{contains, starts_with};

const WRITE: &str = "INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n";

/// Runs the command in the directory of history fixtures.
fn history(args: &str, stdin: impl Into<Vec<u8>>) -> Assert {
    let mut command = Command::new(env!("CARGO_BIN_EXE_faultline"));
    command.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../check/tests/fixtures"));
    command.arg("history").args(args.split(' ')).write_stdin(stdin).assert()
}

fn write_then_read(value: &str) -> String {
    format!("{WRITE}1 :invoke :read nil\n1 :ok :read {value}\n")
}

#[test]
fn exit_status_follows_the_verdict() {
    history("-", write_then_read("1")).code(0).stdout(starts_with("-: linearizable\n"));
    history("--model register -", write_then_read("nil")).code(1).stdout(
        starts_with("-: not linearizable\n")
            .and(contains("line 4: `process 1: read = nil` saw a stale value")),
    );
}

#[test]
fn names_the_recognized_workload() {
    history("counter-valid.edn", "").code(0).stdout(contains("workload: eventually consistent counter"));
    history("--model pn-counter counter-lost-add.edn", "").code(1).stdout(contains("final read is 3, not 5"));
    history("nothing-succeeded.edn", "").code(0).stdout(contains("warning: no operation succeeded"));
}

#[test]
fn exits_with_2_when_there_is_no_verdict() {
    history("-", "0 :invoke :subscribe [1]\n").code(2).stdout("").stderr(contains("unknown workload"));
    history("-", "0 :invoke :broadcast 1\n0 :ok :broadcast 1\n").code(2).stdout(starts_with("-: no verdict"));
    history("--model register -", format!("{WRITE}1 :invoke :reed nil\n")).code(2).stderr(contains("-:3:"));
    history("--model tree -", WRITE).code(2).stderr(contains("expected one of register, cas-register"));
}

#[test]
fn identifies_files_that_are_not_histories() {
    history("../../../trace/tests/fixtures/zipkin-shared-id.json", "")
        .code(2)
        .stderr(contains("distributed"));
    history("-", [0x1f, 0x8b, 8, 0]).code(2).stderr(contains("compressed"));
}

#[test]
fn json_output_has_the_prefix_and_lines() {
    let output = history("--json -", write_then_read("nil")).code(1).get_output().stdout.clone();
    let report = &serde_json::from_slice::<serde_json::Value>(&output).unwrap()[0];
    assert_eq!((&report["model"], &report["valid"]), (&"register".into(), &false.into()));
    assert_eq!(report["linearizable"], false);
    assert_eq!((&report["prefix"]["events"], &report["prefix"]["line"]), (&4.into(), &4.into()));
    assert_eq!(report["prefix"]["concerned"][1]["operation"], "process 1: read = nil");
    assert_eq!(report["order"][0]["returned"], 2);
}

#[test]
fn reports_every_file_and_fails_if_any_is_invalid() {
    history("history.txt missing.edn keyed.edn", "")
        .code(1)
        .stdout(contains("history.txt: linearizable").and(contains("keyed.edn: not linearizable")))
        .stderr(contains("missing.edn"));
}

#[test]
fn suggests_and_accepts_an_initial_value() {
    history("starts-at-zero.edn", "").code(1).stdout(contains("never written").and(contains("--initial 0")));
    history("--initial 0 starts-at-zero.edn", "").code(0);
}

#[test]
fn checks_transactions_at_the_chosen_isolation_level() {
    let stale = "0 :invoke :txn [[:append x 1]]\n0 :ok :txn [[:append x 1]]\n1 :invoke :txn [[:r x nil]]\n\
                 1 :ok :txn [[:r x []]]\n";
    history("-", stale).code(1).stdout(
        starts_with("-: not strictly serializable").and(contains("T2: line 4, process 1: read x = []")),
    );
    history("--any-order -", stale).code(0).stdout(starts_with("-: serializable\n"));
    history("--isolation read-committed -", stale).code(0).stdout(starts_with("-: read committed\n"));
}

#[test]
fn tolerates_invalid_utf8_in_a_log() {
    history("-", [b"WARN \xff\xfe\n", write_then_read("1").as_bytes()].concat()).code(0);
}
