//! Runs each workload against an in-memory server, with and without a bug.

use std::collections::BTreeMap;

use clap::{Args, FromArgMatches, ValueEnum};
use faultline_check::history::{self, Analysis};
use serde_json::{Value, json};

use super::*;
use crate::workload::{Assessment, Step, Verdict};

const CLIENTS: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Bug {
    None,
    /// Some replies never arrive, although their requests took effect. This isn't the server's fault.
    Timeouts,
    /// The two nodes don't share their state.
    NoReplication,
    /// Requests of this type get no reply.
    Ignores(&'static str),
}

/// A server for every workload. Registers, counters and offsets are all the last element of a list.
#[derive(Default)]
struct Server(BTreeMap<String, Vec<Value>>);

impl Server {
    fn list(&mut self, key: &Value) -> &mut Vec<Value> {
        self.0.entry(key.to_string()).or_default()
    }

    fn push(&mut self, key: &Value, value: &Value) -> usize {
        self.list(key).push(value.clone());
        self.list(key).len() - 1
    }

    /// Returns the reply, or `None` for a definite error.
    fn handle(&mut self, kind: Kind, body: &Value) -> Option<Value> {
        let key = &body["key"];
        let committed = |key: &str| json!(["committed", key]);
        Some(match (kind, body["type"].as_str()?) {
            (_, "echo") => body.clone(),
            (_, "generate") => json!({ "id": self.push(key, key) }),
            (Kind::Broadcast, "read") => json!({ "messages": self.list(key) }),
            (Kind::GSet, "read") => json!({ "value": self.list(key) }),
            (Kind::LinKv, "read") => json!({ "value": self.list(key).last()? }),
            (_, "read") => json!({ "value": self.list(key).iter().filter_map(Value::as_i64).sum::<i64>() }),
            (_, "cas") if *self.list(key).last()? != body["from"] => return None,
            (_, "txn") => json!({ "txn": self.transact(kind, body["txn"].as_array()?) }),
            // Offsets are sparse, and a poll returns at most three messages.
            (_, "send") => json!({ "offset": 10 * self.push(key, &body["msg"]) + 5 }),
            (_, "poll") => {
                let logs = body["offsets"].as_object()?.iter().map(|(key, from)| {
                    let log = (5..).step_by(10).zip(self.list(&json!(key)).clone());
                    let log = log.filter(|(offset, _)| Some(*offset) >= from.as_i64());
                    (key, json!(log.take(3).collect::<Vec<_>>()))
                });
                json!({ "msgs": logs.collect::<Value>() })
            }
            (_, "commit_offsets") => {
                body["offsets"].as_object()?.iter().for_each(|(key, to)| _ = self.push(&committed(key), to));
                json!({})
            }
            (_, "list_committed_offsets") => {
                let keys = body["keys"].as_array()?.iter().filter_map(Value::as_str);
                let offsets = keys.filter_map(|key| Some((key, self.list(&committed(key)).last()?.clone())));
                json!({ "offsets": offsets.collect::<Value>() })
            }
            _ => {
                self.push(
                    key,
                    ["message", "element", "delta", "value", "to"].iter().find_map(|f| body.get(f))?,
                );
                json!({})
            }
        })
    }

    fn transact(&mut self, kind: Kind, ops: &[Value]) -> Vec<Value> {
        let apply = |op: &Value| match kind {
            _ if op[0] != "r" => {
                self.push(&op[1], &op[2]);
                op.clone()
            }
            Kind::TxnListAppend => json!(["r", op[1], self.list(&op[1])]),
            _ => json!(["r", op[1], self.list(&op[1]).last()]),
        };
        ops.iter().map(apply).collect()
    }
}

fn parse_options(arguments: &str) -> Result<Options, clap::Error> {
    let command = Options::augment_args(clap::Command::new("test")).no_binary_name(true);
    Options::from_arg_matches(&command.try_get_matches_from(arguments.split(' '))?)
}

fn options(kind: Kind) -> Options {
    parse_options(&format!("-w {}", kind.name())).unwrap()
}

fn two_nodes(options: &Options) -> Box<dyn Workload> {
    create(options, &["n0".to_owned(), "n1".to_owned()], CLIENTS, 7)
}

/// Runs `count` operations one at a time and then the final phase, and returns the history.
fn run(options: &Options, bug: Bug, count: usize) -> String {
    let (mut workload, mut servers) = (two_nodes(options), [Server::default(), Server::default()]);
    let (mut history, mut processes) = (vec![options.history_header()], [0, 1, 2, 3]);
    let mut rng = Rng::new(1, Purpose::new("test"), 0, 0);
    let mut perform = |workload: &mut dyn Workload, client: usize, op: Operation| {
        let server = &mut servers[if bug == Bug::NoReplication { client % 2 } else { 0 }];
        let mut step = workload.start(client, &op);
        let (outcome, result) = loop {
            let body = match step {
                Step::Send(body) => body,
                Step::Done(value) => break ("ok", value),
            };
            let Some(reply) = server.handle(options.kind, &body) else { break ("fail", op.value.clone()) };
            let is_ignored = matches!(bug, Bug::Ignores(name) if body["type"] == name);
            if is_ignored || bug == Bug::Timeouts && !op.is_final && one_in(&mut rng, 5) {
                break (if op.is_read_only() { "fail" } else { "info" }, op.value.clone());
            }
            step = workload.resume(client, &op, reply).unwrap();
        };
        for (kind, value) in [("invoke", &op.value), (outcome, &result)] {
            let (process, node) = (processes[client], format!("n{}", client % 2));
            let entry = json!({ "type": kind, "process": process, "node": node, "f": op.f, "value": value,
                "final?": op.is_final, "time": history.len() * 1_000_000 });
            history.push(entry.to_string());
        }
        if outcome == "info" {
            processes[client] += CLIENTS;
            workload.on_indeterminate(client);
        }
    };
    for client in (0..CLIENTS).cycle().take(count) {
        let op = workload.generate(client);
        perform(&mut *workload, client, op);
    }
    for client in 0..CLIENTS {
        while let Some(op) = workload.generate_final(client) {
            perform(&mut *workload, client, op);
        }
    }
    history.join("\n")
}

/// Also checks that `faultline history` reaches the same verdict without being given any options.
fn assess(options: &Options, bug: Bug) -> (Assessment, String) {
    let history = run(options, bug, 400);
    let assessment = check(options, &history);
    let report = Analysis::new(&history, &history::Options::default()).unwrap().finish();
    assert_eq!(report.headline(), assessment.headline, "{options:?}: {assessment:?}");
    (assessment, history)
}

#[test]
fn a_correct_server_passes_every_workload() {
    for &kind in Kind::value_variants() {
        for bug in [Bug::None, Bug::Timeouts] {
            let (assessment, history) = assess(&options(kind), bug);
            assert_eq!(assessment.verdict, Verdict::Valid, "{kind:?}, {bug:?}: {assessment:?}");
            assert!(assessment.warnings.is_empty() || kind == Kind::Echo, "{kind:?}: {assessment:?}");
            assert_eq!(history.contains(r#""final?":true"#), kind.has_final_phase(), "{kind:?}");
        }
    }
}

#[test]
fn nodes_that_share_nothing_fail_with_a_few_witnesses() {
    for &kind in Kind::value_variants().iter().filter(|kind| **kind != Kind::Echo) {
        let (assessment, history) = assess(&options(kind), Bug::NoReplication);
        assert_eq!(assessment.verdict, Verdict::Invalid, "{kind:?}");
        assert!((1..=4).contains(&assessment.witnesses.len()), "{kind:?}: {assessment:?}");
        let entries: Vec<Value> = history.lines().map(|line| line.parse().unwrap()).collect();
        for witness in &assessment.witnesses {
            assert_eq!(entries[witness.invocation]["type"], "invoke");
            assert_eq!(witness.completion, Some(witness.invocation + 1));
        }
        assert!(assessment.witnesses.iter().any(|witness| witness.completion == assessment.violation));
        assert!(assessment.evidence.last().unwrap().contains("is a client of n"), "{assessment:?}");
    }
}

/// Returns a history in which each operation, given as its function, argument, outcome and result, ends before the next.
fn sequential(operations: &[(&str, Value, &str, Value)]) -> String {
    let entries = (0..).zip(operations).flat_map(|(process, (f, argument, outcome, result))| {
        let entry = |kind: &str, value| json!({ "type": kind, "process": process, "f": f, "value": value, "final?": *f == "read" });
        [entry("invoke", argument), entry(outcome, result)]
    });
    entries.map(|entry| format!("{entry}\n")).collect()
}

#[test]
fn a_failed_write_that_took_effect_is_named() {
    let write = |value: u32, outcome| ("write", json!([0, value]), outcome, json!([0, value]));
    let read = |value: u32| ("read", json!([0, null]), "ok", json!([0, value]));
    let assess = |failed| {
        check(
            &options(Kind::LinKv),
            &sequential(&[write(1, "ok"), write(2, "ok"), write(failed, "fail"), read(1)]),
        )
    };
    let assessment = assess(1);
    assert!(
        assessment.summary.ends_with("had taken effect, but that was reported as failed"),
        "{assessment:?}"
    );
    assert!(
        assessment.evidence.iter().any(|line| line.starts_with("lines 5–6") && line.ends_with("(failed)"))
    );
    assert!(assessment.witnesses.iter().any(|witness| witness.invocation == 4));
    assert!(!format!("{:?}", assess(3)).contains("failed"), "this one is a stale read");
    let summary = |operations: &[_]| check(&options(Kind::LinKv), &sequential(operations)).summary;
    let old = [write(1, "ok"), write(1, "fail"), write(2, "ok"), write(3, "ok"), read(1)];
    assert!(!summary(&old).contains("failed"), "so is this");
    let mut busy = vec![write(1, "ok"), write(2, "ok"), write(1, "fail")];
    busy.extend(std::iter::repeat_n(("cas", json!([0, [7, 8]]), "fail", json!([0, [7, 8]])), 70));
    assert!(summary(&[busy, vec![read(1)]].concat()).contains("failed"));
}

#[test]
fn a_wrong_counter_lists_its_adds() {
    let add = |delta: u32, outcome| ("add", json!(delta), outcome, json!(delta));
    let history = sequential(&[add(3, "ok"), add(4, "fail"), ("read", Value::Null, "ok", json!(7))]);
    let evidence = check(&options(Kind::GCounter), &history).evidence;
    let expected =
        ["acknowledged adds by process 0: 3", "adds that were reported as failed, which must not count: 4"];
    assert_eq!(evidence[1..], expected);
}

#[test]
fn an_explanation_names_nearby_faults() {
    let fault = |value| json!({ "type": "info", "process": "nemesis", "f": "fault", "value": value });
    let txn = |kind, value| json!({ "type": kind, "process": 0, "f": "txn", "value": [["r", 1, value]] });
    let (invoke, ok) = (txn("invoke", Value::Null), txn("ok", json!(7)));
    let history = [fault("pause n1"), fault("kill n2"), invoke, fault("resume n1"), ok, fault("restart n2")];
    let assessment =
        check(&options(Kind::TxnRwRegister), &history.map(|entry| format!("{entry}\n")).concat());
    let expected = "faults around then: kill n2 (line 2), resume n1 (line 4)";
    assert!(assessment.evidence.iter().any(|line| line == expected), "{assessment:?}");
}

#[test]
fn a_node_whose_final_reads_all_fail_is_not_a_pass() {
    let options = options(Kind::Broadcast);
    let history = run(&options, Bug::None, 20);
    let fail_final_reads = |processes: &[u64]| {
        let entries = history.lines().map(|line| {
            let mut entry: Value = serde_json::from_str(line).unwrap();
            if entry["final?"] == true
                && entry["type"] == "ok"
                && processes.iter().any(|p| entry["process"] == *p)
            {
                entry["type"] = "fail".into();
            }
            format!("{entry}\n")
        });
        check(&options, &entries.collect::<String>())
    };
    assert_eq!(fail_final_reads(&[1]).verdict, Verdict::Valid);
    let assessment = fail_final_reads(&[1, 3]);
    assert_eq!(assessment.verdict, Verdict::Unknown);
    assert!(assessment.summary.starts_with("no final read succeeded on n1,"), "{assessment:?}");
}

#[test]
fn totally_available_transactions_pass_only_the_weak_levels() {
    let assess = |models: &str| {
        let options = parse_options(&format!("-w txn-rw-register --consistency-models {models}")).unwrap();
        assess(&options, Bug::NoReplication).0
    };
    assert_eq!(assess("read-uncommitted").headline, "read uncommitted");
    assert_eq!(assess("read-committed,read-uncommitted").headline, "read committed");
    assert_eq!(assess("read-committed,snapshot-isolation").headline, "violates snapshot isolation");
    assert_eq!(assess("serializable").warnings, [""; 0], "the level that was asked for is the promise");
    assert!(assess("read-atomic").warnings[0].ends_with("only read-committed was checked"));
    assert!(parse_options("--consistency-models serialisable").is_err());
}

#[test]
fn a_kind_of_operation_that_never_succeeds_is_not_a_pass() {
    for (kind, name) in [
        (Kind::Echo, "echo"),
        (Kind::Broadcast, "broadcast"),
        (Kind::LinKv, "cas"),
        (Kind::Kafka, "poll"),
        (Kind::Kafka, "list_committed_offsets"),
    ] {
        let assessment = check(&options(kind), &run(&options(kind), Bug::Ignores(name), 300));
        assert_eq!(assessment.verdict, Verdict::Unknown, "{name}: {assessment:?}");
        assert!(assessment.summary.contains("operation succeeded"), "{name}: {assessment:?}");
    }
    // Polls that return nothing still succeed, because they have nothing to commit.
    assert_eq!(assess(&options(Kind::Kafka), Bug::Ignores("commit_offsets")).0.verdict, Verdict::Unknown);
    assert_eq!(check(&options(Kind::Echo), &options(Kind::Echo).history_header()).verdict, Verdict::Unknown);
}

#[test]
fn malformed_replies_say_what_was_expected() {
    let resume = |kind, f, value, reply| two_nodes(&options(kind)).resume(0, &operation(f, value), reply);
    let read = |kind, reply| resume(kind, "read", Value::Null, reply);
    let txn = |reply| resume(Kind::TxnListAppend, "txn", json!([["r", 1, null]]), json!({ "txn": reply }));
    let poll = |reply| resume(Kind::Kafka, "poll", Value::Null, json!({ "msgs": reply }));
    for (result, expected) in [
        (read(Kind::Broadcast, json!({ "value": [] })), "a field named `messages`"),
        (read(Kind::GSet, json!({ "value": 3 })), "`value` to be an array, found `3`"),
        (read(Kind::GCounter, json!({ "value": "3" })), "`value` to be an integer, found `\"3\"`"),
        (txn(json!([])), "as long as the request's"),
        (txn(json!([["r", "1", []]])), "same function and key"),
        (txn(json!([["r", 1, 2]])), "an array of appended values"),
        (poll(json!({ "k": [1, 2] })), "an [offset, message] pair, found `1`"),
    ] {
        assert!(result.as_ref().is_err_and(|error| error.contains(expected)), "{expected}: {result:?}");
    }
    assert_eq!(read(Kind::Broadcast, json!({ "messages": null })), Ok(Step::Done(json!([]))));
    assert_eq!(read(Kind::GCounter, json!({ "value": 3.0 })), Ok(Step::Done(json!(3))));
}
