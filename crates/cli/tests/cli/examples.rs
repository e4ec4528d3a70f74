//! Runs the nodes in `examples/` through `faultline test`.
//!
//! These tests need other toolchains and run in real time, so they only run on request:
//! `cargo test -p faultline-cli examples:: -- --ignored`.

use std::io::Write;
use std::process;

use assert_cmd::Command;
use assert_cmd::assert::OutputAssertExt;

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples");
const SCRATCH: &str = concat!(env!("CARGO_TARGET_TMPDIR"), "/examples");

/// Returns `true` if `tool` runs. Otherwise, says that the test is skipped.
fn is_installed(tool: &str, version_argument: &str) -> bool {
    let output = process::Command::new(tool).arg(version_argument).output();
    let is_installed = output.is_ok_and(|output| output.status.success());
    if !is_installed {
        // Unlike `eprintln!`, this isn't captured when the test passes.
        std::io::stderr().write_all(format!("skipped: {tool} isn't installed\n").as_bytes()).unwrap();
    }
    is_installed
}

fn build(language: &str, tool: &str, args: &[&str]) {
    process::Command::new(tool).args(args).current_dir(format!("{EXAMPLES}/{language}")).assert().success();
}

/// Tests both of a language's nodes. `program` returns the command line of a workload's node.
fn assert_nodes_pass(language: &str, program: impl Fn(&str) -> Vec<String>) {
    let faults = "--nemesis partition,loss,duplicate --nemesis-interval 1";
    for (workload, options) in [("echo", "--node-count 1"), ("broadcast", faults)] {
        Command::new(env!("CARGO_BIN_EXE_faultline"))
            .args(["test", "-w", workload, "--time-limit", "5", "--rate", "20"])
            .args(options.split(' '))
            .args(["--store", &format!("{SCRATCH}/store-{language}"), "--bin"])
            .args(program(workload))
            .assert()
            .success();
    }
}

#[test]
#[ignore = "optional: needs Python and runs in real time"]
fn python_nodes_pass() {
    if is_installed("python3", "--version") {
        assert_nodes_pass("python", |name| vec!["python3".into(), format!("{EXAMPLES}/python/{name}.py")]);
    }
}

#[test]
#[ignore = "optional: needs Go and runs in real time"]
fn go_nodes_pass() {
    if is_installed("go", "version") {
        build("go", "go", &["build", "-o", &format!("{SCRATCH}/go/"), "./..."]);
        assert_nodes_pass("go", |name| vec![format!("{SCRATCH}/go/{name}")]);
    }
}

#[test]
#[ignore = "optional: builds another workspace and runs in real time"]
fn rust_nodes_pass() {
    build("rust", env!("CARGO"), &["build", "--target-dir", &format!("{SCRATCH}/rust")]);
    assert_nodes_pass("rust", |name| vec![format!("{SCRATCH}/rust/debug/{name}")]);
}
