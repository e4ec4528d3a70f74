//! Tests the exit statuses of `faultline test`, and its handling of signals. `crates/maelstrom` tests the rest.

#![cfg(unix)]

use std::fs::{self, File};
use std::io::{BufRead, BufReader, Read};
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use assert_cmd::assert::OutputAssertExt;
use predicates::str::contains;
use serde_json::Value;

/// A node that answers every request of `unique-ids` correctly.
const NODE: &str = r#"
while read -r line; do
    src=${line#*\"src\":\"}; type=${line#*\"type\":\"}; id=${line#*\"msg_id\":}; id=${id%%,*}
    printf '{"src":"n0","dest":"%s","body":{"type":"%s_ok","in_reply_to":%s,"id":%s}}\n' "${src%%\"*}" "${type%%\"*}" $id $id
done"#;

/// Returns an empty directory.
fn scratch(name: &str) -> PathBuf {
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join("test").join(name);
    let _ = fs::remove_dir_all(&directory);
    fs::create_dir_all(&directory).unwrap();
    directory
}

fn faultline(directory: &Path, line: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_faultline"));
    command.current_dir(directory).args(line.split_whitespace());
    command
}

fn test(directory: &Path, flags: &str, script: &str) -> Command {
    let defaults = "-w unique-ids --node-count 1 --time-limit 0.05 --timeout 600 --init-timeout 600";
    let mut command = faultline(directory, &format!("test {defaults} {flags} --bin sh -- -c"));
    command.arg(script);
    command
}

#[test]
fn a_pass_saves_a_history_that_can_be_checked_again() {
    let directory = scratch("pass");
    let result =
        test(&directory, "--json --test-count 2", NODE).assert().code(0).stderr(contains("nodes are ready"));
    let report: Value = serde_json::from_slice(&result.get_output().stdout).unwrap();
    assert_eq!(report["valid"], true);
    assert_eq!(report["files"]["directory"], "store/unique-ids/2");
    faultline(&directory, "history store/latest/history.jsonl")
        .assert()
        .code(0)
        .stdout(contains("no duplicates"));
}

#[test]
fn misbehavior_exits_with_1_and_a_missing_program_with_2() {
    let directory = scratch("fail");
    test(&directory, "", "echo hello").assert().code(1).stdout(contains("| hello"));
    faultline(&directory, "test --bin ./node").assert().code(2).stderr(contains("no such file"));
}

#[test]
fn no_descendant_survives_a_signal() {
    for (name, number) in [("INT", 2), ("TERM", 15), ("KILL", 9)] {
        let directory = scratch(name);
        Command::new("mkfifo").arg(directory.join("pipe")).assert().success();
        let script =
            "trap '' INT TERM HUP; exec 3>pipe; (echo started >&3; sleep 300; echo survived >&3) & wait";
        let mut runner =
            test(&directory, "", script).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
        let (mut pipe, mut output) =
            (BufReader::new(File::open(directory.join("pipe")).unwrap()), String::new());
        pipe.read_line(&mut output).unwrap();
        Command::new("sh").args(["-c", &format!("kill -s {name} {}", runner.id())]).assert().success();
        assert_eq!(runner.wait().unwrap().signal(), Some(number));
        // The pipe ends when the last process that holds it does.
        pipe.read_to_string(&mut output).unwrap();
        assert_eq!(output, "started\n", "SIG{name}");
    }
}

#[test]
#[cfg(target_os = "linux")]
fn no_daemon_survives_a_run() {
    let daemon = "setsid sh -c 'touch ready; sleep 300; touch survived' </dev/null >/dev/null 2>&1 &";
    let directory = scratch("daemon");
    Command::new("mkfifo").arg(directory.join("pipe")).assert().success();
    let script = format!("exec 3>pipe; {daemon} until [ -e ready ]; do sleep 0.05; done; {NODE}");
    let mut runner =
        test(&directory, "", &script).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    File::open(directory.join("pipe")).unwrap().read_to_end(&mut Vec::new()).unwrap();
    assert!(runner.wait().unwrap().success());
    assert!(!directory.join("survived").exists());
}
