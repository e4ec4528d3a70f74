//! Runs small shell scripts as nodes. Most of them misbehave.

#![cfg(unix)]
#![allow(clippy::disallowed_methods, reason = "the nodes are real processes")]

use std::fs;
use std::io::Read;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, Command, FromArgMatches};
use faultline_maelstrom::workload::Verdict;
use faultline_maelstrom::{Cleanup, Error, Observer, Options, Progress, Report};

/// `receive` reads a message into variables, `reply` answers it, and `init` does both for the first message.
const PRELUDE: &str = r#"
receive() {
    read -r line || exit
    src=${line#*\"src\":\"}; src=${src%%\"*}
    me=${line#*\"dest\":\"}; me=${me%%\"*}
    type=${line#*\"type\":\"}; type=${type%%\"*}
    id=${line#*\"msg_id\":}; id=${id%%[!0-9]*}
}
send() { printf '{"src":"%s","dest":"%s","body":{%s}}\n' "$me" "$1" "$2"; }
reply() { send "$src" "\"type\":\"${2:-${type}_ok}\",\"in_reply_to\":$id$1"; }
init() { receive; reply; }
serve() { while receive; do reply ",\"id\":\"$me $$ $src $id\""; done; }
"#;

/// The timeouts are long enough for any machine. Tests that expect a timeout shorten it.
const DEFAULTS: &str = "-w unique-ids --node-count 1 --time-limit 0.05 --timeout 600 --init-timeout 600";

/// Returns an empty directory.
fn scratch(name: &str) -> PathBuf {
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join("programs").join(name);
    let _ = fs::remove_dir_all(&directory);
    fs::create_dir_all(&directory).unwrap();
    directory
}

fn try_run(store: &Path, flags: &str, program: &[&str], observer: Observer<'_>) -> Result<Report, Error> {
    let words = ["test", "--store", store.to_str().unwrap(), "--bin", program[0]].into_iter();
    let words = words.chain(DEFAULTS.split(' ')).chain(flags.split_whitespace()).chain(["--"]);
    let matches = Options::augment_args(Command::new("test"))
        .get_matches_from(words.chain(program[1..].iter().copied()));
    faultline_maelstrom::run(&Options::from_arg_matches(&matches).unwrap(), &Cleanup::default(), observer)
}

fn run(name: &str, flags: &str, script: &str) -> Report {
    try_run(&scratch(name), flags, &["sh", "-c", &format!("{PRELUDE}{script}")], &mut |_, _| {}).unwrap()
}

#[track_caller]
fn assert_report(report: &Report, verdict: Verdict, expected: &[&str]) {
    let text = report.to_string();
    assert_eq!(report.assessment.verdict, verdict, "{text}");
    for part in expected {
        assert!(text.contains(part), "expected `{part}` in:\n{text}");
    }
}

#[test]
fn a_correct_program_passes_and_its_results_are_saved() {
    let report = run("correct", "--node-count 2 --rate 200", "echo started >&2; init; serve");
    assert_report(&report, Verdict::Valid, &["PASS unique-ids", "100%", "0.00 between servers", "real time"]);
    let read = |path: &Path| fs::read_to_string(path).unwrap();
    assert_eq!(report.messages.clients, 2 * (2 + report.operation_count as u64));
    assert_eq!(read(&report.files.history).matches(r#""type":"ok""#).count(), report.operation_count);
    assert_eq!(read(&report.files.node_logs.join("n1.log")), "started\n");
    assert!(read(&report.files.recording).contains("generate_ok"));
    assert!(read(&report.files.results).contains(r#""valid": true"#));
}

#[test]
fn a_program_that_cannot_start_is_an_error() {
    let store = scratch("unusable");
    let script = |name: &str, text: &str, mode| {
        fs::write(store.join(name), text).unwrap();
        fs::set_permissions(store.join(name), fs::Permissions::from_mode(mode)).unwrap();
        store.join(name)
    };
    for (program, expected) in [
        (PathBuf::from("echo"), "no such file"),
        (store.clone(), "a directory"),
        (script("plain", "#!/bin/sh\n", 0o644), "chmod +x"),
    ] {
        let error =
            try_run(&store, "", &[program.to_str().unwrap()], &mut |_, _| {}).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn bad_output_is_quoted_with_stderr() {
    for (script, expected) in [
        ("echo Listening on 8080; exit", ["isn't a JSON object", "| Listening on 8080"]),
        (r"printf '\377\n'; cat", ["isn't UTF-8", "| \u{fffd}"]),
        ("yes abc | tr -d '\n'", ["without a newline", "abcabc"]),
        (r#"echo '{"src":"n0","body":{}}'; cat"#, ["`dest` is missing", r#"| {"src":"n0","body":{}}"#]),
        ("init; send n7; serve", ["unknown `dest`", r#""dest":"n7""#]),
        ("receive; me=; reply; serve", ["unknown `src`", r#""src":"""#]),
        ("receive; reply '' error; serve", ["expected the type `init_ok`", r#""type":"error""#]),
        ("init; receive; reply '' ok; serve", ["expected the type `generate_ok`", r#""type":"ok""#]),
        ("init; receive; reply; serve", ["malformed reply", r#""type":"generate_ok""#]),
        ("init; receive; exit 3", ["exit status: 3", "init_ok"]),
        ("init; receive; sleep 600 & kill -s KILL $$", ["SIGKILL", "init_ok"]),
        ("printf '{\"src\"'; exit", ["exited", "without a newline:\n    | {\"src\""]),
        ("exec sleep 600 >&-", ["closed its stdout", "n0"]),
    ] {
        let report = run("bad-output", "--time-limit 600", &format!("echo last words >&2; {script}"));
        assert_report(
            &report,
            Verdict::Invalid,
            &[expected[0], expected[1], "stderr ends with:\n    | last words"],
        );
    }
}

#[test]
fn a_hang_is_explained() {
    let report = run("no-init", "--init-timeout 0.05", "sleep 600");
    assert_report(
        &report,
        Verdict::Invalid,
        &["n0 didn't answer `init` within 50ms", "flush stdout", "nothing to stderr"],
    );
    let report = run("hang", "--timeout 0.05", "echo locking >&2; init; sleep 600");
    assert_report(&report, Verdict::Invalid, &["n0 stopped responding", r#""type":"generate""#, "| locking"]);
}

#[test]
fn a_node_that_talks_but_never_answers_is_pointed_out() {
    let report = run("chatter", "--timeout 0.2", "echo stuck >&2; init; while receive; do send c0; done");
    // If the machine is too slow for the node to print anything in time, this is reported as a hang.
    assert_ne!(report.assessment.verdict, Verdict::Valid);
    assert!(report.to_string().contains("| stuck"), "{report}");
}

#[test]
fn a_flood_is_stopped() {
    let report = run("client-flood", "--time-limit 600 --rate 0", "init; yes \"$(send c1)\"");
    assert_report(&report, Verdict::Invalid, &["a flood of messages", r#""dest":"c1""#]);
    let script = r#"init; yes "$(send n0 "\"padding\":\"$(printf %050000d 0)\"")""#;
    let report = run("node-flood", "--time-limit 600 --rate 0", script);
    assert_report(
        &report,
        Verdict::Invalid,
        &["n0 flooded the network", "n0 isn't reading its stdin", "padding"],
    );
    let report = run("stderr-flood", "", "head -c 34000000 /dev/zero >&2; init; serve");
    assert_report(&report, Verdict::Valid, &["n0 flooded stderr"]);
    assert!(fs::metadata(report.files.node_logs.join("n0.log")).unwrap().len() <= 32 << 20);
    fs::remove_dir_all(report.files.directory).unwrap();
}

#[test]
fn an_early_message_waits_until_its_receiver_is_initialized() {
    let script = r#"
        receive
        if [ $me = n0 ]; then reply; send n1 '"type":"hello"'; serve; fi
        [ -z "$(timeout 0.3 head -n 1)" ] || exit 3
        reply
        receive
        [ $type = hello ] && serve"#;
    assert_report(&run("early", "--node-count 2", script), Verdict::Valid, &[]);
}

#[test]
fn a_reply_to_no_request_is_pointed_out() {
    let report = run("stray", "", "init; send c1 '\"type\":\"generate_ok\"'; serve");
    assert_report(&report, Verdict::Valid, &["Warning: n0 printed a message that a client ignored"]);
}

#[test]
fn errors_count_against_availability() {
    let script = "init; while receive; do reply ',\"code\":11' error; done";
    let report = run("availability", "--availability 0.5", script);
    assert_report(&report, Verdict::Invalid, &["temporarily-unavailable in generate", " 0% (0 of"]);
}

#[test]
fn a_node_can_call_a_service_with_latency() {
    let script = r#"init; while receive; do
        send lin-tso '"type":"ts","msg_id":1'; read -r answer
        ts=${answer#*\"ts\":}; reply ",\"id\":${ts%%[!0-9]*}"
    done"#;
    let report = run("service", "--latency 20", script);
    assert_report(&report, Verdict::Valid, &["2.00 between servers"]);
    assert!(
        report.operations["generate"].latencies.0.iter().all(|latency| *latency >= Duration::from_millis(40))
    );
}

#[test]
fn every_node_is_read_after_recovery() {
    let script = "init; while receive; do [ $type = read ] && reply ',\"messages\":[]' || reply; done";
    let report =
        run("final", "-w broadcast --node-count 3 --concurrency 1 --rate 0 --recovery-time 0", script);
    let history = fs::read_to_string(&report.files.history).unwrap();
    for node in ["n0", "n1", "n2"] {
        assert!(
            history.contains(&format!(r#""node":"{node}","f":"read","value":[],"final?":true"#)),
            "{history}"
        );
    }
}

#[test]
fn killed_nodes_are_set_up_again_and_paused_nodes_resume() {
    let script = "while receive; do echo $type >&2; reply; done";
    for (fault, repair) in [("kill", "restart"), ("pause", "resume")] {
        let flags =
            format!("-w broadcast --rate 0 --recovery-time 0 --nemesis {fault} --nemesis-interval 600");
        let script = format!("{PRELUDE}{}", script.replace("reply;", "reply ',\"messages\":[]';"));
        let mut events = Vec::new();
        let mut observer = |_, progress| {
            events.extend(if let Progress::Event(event) = progress { Some(event) } else { None })
        };
        let report = try_run(&scratch(fault), &flags, &["sh", "-c", &script], &mut observer).unwrap();
        assert_eq!(events[1..3], [format!("{fault} n0"), format!("{repair} n0")]);
        let setups = "init\ntopology\n".repeat(if fault == "kill" { 2 } else { 1 });
        let log = fs::read_to_string(report.files.node_logs.join("n0.log")).unwrap();
        assert!(log.starts_with(&(setups + "read\n")), "{log}");
    }
}

#[test]
fn no_descendant_survives_a_run_or_a_panic() {
    for panics in [false, true] {
        let store = scratch("descendants");
        let pipe = store.join("pipe");
        assert!(std::process::Command::new("mkfifo").arg(&pipe).status().unwrap().success());
        let script =
            format!("{PRELUDE} exec 3>'{}'; (sleep 300; echo survived >&3) & init; serve", pipe.display());
        let runner = std::thread::spawn(move || {
            try_run(&store, "", &["sh", "-c", &script], &mut |_, progress| {
                assert!(!(panics && matches!(progress, Progress::Event(_))), "a deliberate panic");
            })
        });
        // The pipe ends when the last process that holds it does.
        let mut output = String::new();
        fs::File::open(pipe).unwrap().read_to_string(&mut output).unwrap();
        assert_eq!(output, "");
        assert_eq!(runner.join().is_err(), panics);
    }
}

#[test]
fn messages_are_lost_only_until_recovery() {
    // The node sends one message before the test begins and one during the final reads. Neither may be lost.
    let script = r#"while receive; do
        [ $me = n0 ] && [ $type != topology ] && send n1 '"type":"gossip"'
        [ $type = gossip ] || reply ',"messages":[]'
    done"#;
    let flags = "-w broadcast --node-count 2 --rate 0 --recovery-time 0 --nemesis loss --loss-probability 1";
    let counts = run("no-loss", flags, script).messages;
    assert_eq!([counts.servers, counts.dropped], [2, 0]);
}
