//! Tests of `faultline lab`.

#[path = "../../../lab/tests/lab/wrong_solutions.rs"]
mod wrong_solutions;

use assert_cmd::Command;
use predicates::prelude::*;
use predicates::str::contains;

const ECHO: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../content/exercises/01-echo");

fn faultline(args: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_faultline"));
    command.env("NO_COLOR", "1").env("NO_GRAPHICS", "1").env("COLUMNS", "200").current_dir(ECHO).args(args);
    command
}

/// Returns a command that checks one of the echo exercise's wrong solutions, saved as `wrong-<name>.js`.
fn check_wrong_solution(name: &str) -> Command {
    let (directory, file) = (env!("CARGO_TARGET_TMPDIR"), format!("wrong-{name}.js"));
    std::fs::write(format!("{directory}/{file}"), &wrong_solutions::load("01-echo")[name]).unwrap();
    let mut command = faultline(&["lab", "check", "echo", &file]);
    command.current_dir(directory);
    command
}

#[test]
fn list_has_one_exercise_per_line() {
    let output = faultline(&["lab", "list"]).output().unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    assert!(text.lines().nth(2).unwrap().starts_with("broadcast "), "{text}");
}

#[test]
fn exit_status_tells_wrong_solutions_from_unusable_input() {
    faultline(&["lab", "check", "echo", "solution.js"]).assert().code(0).stdout(contains("no violation"));
    faultline(&["lab", "check", "exercise.md", "solution.js"]).assert().code(0);
    let wrong = check_wrong_solution("constant").assert();
    wrong.code(1).stdout(contains("wrong-constant.js:3: n0 echoes"));
    faultline(&["lab", "check", "echo", "-"])
        .write_stdin("\nexport {{")
        .assert()
        .code(1)
        .stdout(contains("-:2: "));
    faultline(&["lab", "check", "ecko", "solution.js"]).assert().code(2).stderr(contains("unique-ids"));
    faultline(&["lab", "check", "echo", "missing.js"]).assert().code(2);
    faultline(&["lab", "check", "solution.js", "solution.js"])
        .assert()
        .code(2)
        .stderr(contains("front matter"));
}

#[test]
fn a_saved_run_replays_with_the_reported_digest() {
    let path = concat!(env!("CARGO_TARGET_TMPDIR"), "/failing-lab-run.json");
    let check = check_wrong_solution("no-reply").args(["--json", "--save-run", path]).output();
    let report: serde_json::Value = serde_json::from_slice(&check.unwrap().stdout).unwrap();
    assert_eq!(report["verdict"], "failed");
    let trace = format!("trace {}", report["failure"]["trace"].as_str().unwrap());
    faultline(&["run", "--replay", path]).assert().code(0).stdout(contains(trace.as_str()));
    faultline(&["validate", path]).assert().code(0).stdout(contains(trace));
}

#[test]
fn code_that_is_stuck_inside_a_built_in_gets_no_verdict() {
    let source = "\nexport function echo() { 'a'.repeat(2e6).indexOf('a'.repeat(1e6) + 'b') }";
    faultline(&["lab", "check", "echo", "-"])
        .write_stdin(source)
        .assert()
        .code(2)
        .stdout(contains("-:2: ").and(contains("no verdict")));
}
