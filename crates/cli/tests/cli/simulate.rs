//! The exit status and output of `faultline simulate`. The model itself is tested in `crates/system`.

use assert_cmd::Command;
use assert_cmd::assert::Assert;
use predicates::str::contains;

const FILE: &str = "duration: 5s
clients: { users: { rate: 50, calls: [{ to: web, timeout: 1s }] } }
services: { web: { time: 10ms } }
objectives: { success: 99% }";

fn simulate(file: &str, args: &[&str]) -> Assert {
    Command::new(env!("CARGO_BIN_EXE_faultline"))
        .args(["simulate", "-"])
        .args(args)
        .write_stdin(file)
        .assert()
}

#[test]
fn the_exit_status_says_whether_the_objectives_were_met() {
    simulate(FILE, &["--json"]).code(0).stdout(contains(r#""passed": true"#));
    simulate(FILE, &["--set", "users.rate=200"]).code(1).stdout(contains("MISSED  success"));
    simulate(FILE, &["--sweep", "users.rate=50..200"])
        .code(1)
        .stdout(contains("first missed at users.rate="));
    simulate(&FILE.replace("to: web", "to: wbe"), &[]).code(2).stderr(contains("line 2: unknown component"));
    simulate(&FILE.replace("rate: 50,", ""), &[]).code(2).stderr(contains("no traffic"));
}

#[test]
fn a_file_cannot_send_commands_to_the_terminal() {
    let file = FILE.replace("rate: 50", r#"rate: 50, mix: { "a\e[2J\u009b": 1 }"#);
    for args in [&["--traces"][..], &["--json"], &["--set", "web.times.b=1s"]] {
        let output = simulate(&file, args).get_output().clone();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(text.contains("[2J") && !text.contains(['\u{1b}', '\u{9b}']), "{text}");
    }
}
