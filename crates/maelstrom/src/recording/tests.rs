use faultline_trace::{Format, Log, LogFile, LogParser, Pattern};

use super::*;
use crate::workload::Witness;

/// The page's own tests open this file, so the two sides can't drift apart.
const FIXTURE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../trace/tests/fixtures/recording.log");

fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

/// A run under construction. Times are in milliseconds.
#[derive(Default)]
struct Run {
    journal: Journal,
    history: Vec<Value>,
    witnesses: Vec<Witness>,
}

impl Run {
    fn send(&mut self, at: u64, src: &str, dest: &str, body: &Value, fate: Fate) -> &mut MessageRecord {
        let (kind, body) = (body["type"].as_str().unwrap().into(), body.to_string().into());
        let (src, dest) = (src.into(), dest.into());
        self.journal.record(MessageRecord { src, dest, kind, body, operation: None, sent: ms(at), fate });
        self.journal.messages.back_mut().unwrap()
    }

    /// Adds a write of `value`, or a read that returns it. It takes 3 ms.
    fn operation(&mut self, at: u64, process: usize, f: &str, value: u32) {
        let (client, node, index) =
            (format!("c{}", process + 1), format!("n{process}"), self.witnesses.len());
        let (mut request, mut reply) = (json!({ "key": 0, "type": f }), json!({ "type": format!("{f}_ok") }));
        (if f == "write" { &mut request } else { &mut reply })["value"] = value.into();
        self.send(at, &client, &node, &request, Fate::Delivered(ms(at + 1))).operation = Some(index);
        self.send(at + 2, &node, &client, &reply, Fate::Delivered(ms(at + 3))).operation = Some(index);
        self.witnesses
            .push(Witness { invocation: self.history.len(), completion: Some(self.history.len() + 1) });
        for (kind, at, value) in
            [("invoke", at, json!([0, request["value"]])), ("ok", at + 3, json!([0, value]))]
        {
            let time = at * 1_000_000;
            self.history.push(json!({ "time": time, "type": kind, "process": process, "node": node, "f": f, "value": value }));
        }
    }

    /// Adds ten messages per millisecond between 25 nodes, each of which takes 5 ms.
    fn gossip(&mut self, millis: std::ops::Range<u64>) {
        let body = json!({ "type": "gossip", "values": "x".repeat(300) });
        for n in millis.start * 10..millis.end * 10 {
            let (src, dest) = (format!("n{}", n % 25), format!("n{}", (n + 1 + n % 23) % 25));
            self.send(n / 10, &src, &dest, &body, Fate::Delivered(ms(n / 10 + 5)));
        }
    }

    /// Writes the recording. The last of the `cited` operations is the violation.
    fn write(&self, nodes: usize, verdict: Verdict, cited: &[usize]) -> String {
        let witnesses: Vec<Witness> = cited.iter().map(|&index| self.witnesses[index]).collect();
        let assessment = Assessment {
            verdict,
            headline: "not linearizable".to_owned(),
            summary: "process 1 read 1 after `write 2` had completed".to_owned(),
            violation: witnesses.last().and_then(|witness| witness.completion),
            witnesses,
            ..Assessment::default()
        };
        let nodes: Vec<String> = (0..nodes).map(|node| format!("n{node}")).collect();
        let history: Vec<String> = self.history.iter().map(Value::to_string).collect();
        write(&nodes, &self.journal, &history.join("\n"), &assessment)
    }
}

/// Parses a recording as the page does, and returns the log and each event's tags.
fn parse(text: &str) -> (Log, Vec<Value>) {
    assert_eq!(Format::detect(text), Format::Log);
    let file = LogFile::parse(text).unwrap();
    let log = LogParser::new(&file.executions[0], Pattern::new(&file.pattern).unwrap()).finish().unwrap();
    let lines = text.lines().skip(2);
    let tags: Vec<Value> =
        lines.map(|line| serde_json::from_str(line.split_once('\t').unwrap().1).unwrap()).collect();
    assert!(
        log.events.iter().map(|event| event.line as usize).eq(3..tags.len() + 3),
        "in file order, none skipped"
    );
    (log, tags)
}

/// Returns the host and text of the last event of the operation at which a recording opens.
fn violation<'a>(log: &'a Log, tags: &[Value]) -> (&'a str, &'a str) {
    let index = tags.iter().rposition(|event| event["operation"] == tags[0]["violation"]).unwrap();
    (&log.hosts[usize::from(log.events[index].host)], &log.events[index].text)
}

const STALE_READ: (&str, &str) = ("c2", r#"receives read_ok from n1: {"type":"read_ok","value":1}"#);

#[test]
fn a_stale_read_matches_the_fixture() {
    let mut run = Run::default();
    let replicate = |value: u32| json!({ "type": "replicate", "value": value });
    for round in 0..12 {
        run.operation(10 + round * 10, 2, "write", 1);
        run.send(15 + round * 10, "n2", "n1", &replicate(1), Fate::Delivered(ms(16 + round * 10)));
    }
    // The direct message arrives after news of a later one, so vector clocks alone wouldn't reveal it.
    run.send(150, "n0", "lin-kv", &json!({ "type": "read" }), Fate::Delivered(ms(153)));
    run.send(151, "n0", "lin-kv", &json!({ "type": "cas" }), Fate::Delivered(ms(152)));
    run.operation(210, 0, "write", 2);
    run.send(214, "n0", "n1", &replicate(2), Fate::Dropped(ms(215), DropReason::Partition));
    run.send(216, "n0", "n2", &replicate(2), Fate::Dropped(ms(217), DropReason::NodeDown));
    run.operation(220, 1, "read", 1);
    run.send(300, "n0", "n1", &replicate(2), Fate::InFlight);
    let faults = [
        NemesisOp::Pause(1),
        NemesisOp::Resume(1),
        NemesisOp::Partition(vec![(0, 1), (1, 2)]),
        NemesisOp::Kill(2),
    ];
    let faults = faults.into_iter().chain([NemesisOp::Restart(2), NemesisOp::Heal]);
    run.journal.faults = [140, 160, 200, 205, 230, 240].map(ms).into_iter().zip(faults).collect();

    let text = run.write(3, Verdict::Invalid, &[12, 13]);
    let (log, tags) = parse(&text);
    assert_eq!(violation(&log, &tags), STALE_READ);
    assert_eq!(tags[0]["lanes"], json!(["c1", "c2", "n0", "n1", "n2", "lin-kv", "c3"]));
    if std::env::var_os("FAULTLINE_UPDATE_FIXTURES").is_some() {
        std::fs::write(FIXTURE, &text).unwrap();
    }
    assert_eq!(
        text,
        std::fs::read_to_string(FIXTURE).unwrap(),
        "set FAULTLINE_UPDATE_FIXTURES=1 to accept the change"
    );
}

#[test]
fn a_chatty_run_keeps_a_window_around_each_operation() {
    let mut run = Run::default();
    run.gossip(0..500);
    run.operation(500, 0, "write", 2);
    run.gossip(503..1_500);
    run.operation(1_500, 1, "read", 1);
    run.gossip(1_503..2_000);
    let text = run.write(25, Verdict::Invalid, &[0, 1]);
    assert!(text.len() < 8_000_000, "{}", text.len());
    let (log, tags) = parse(&text);
    assert_eq!(violation(&log, &tags), STALE_READ);
    let sends_in = |from: u64| {
        let is_within =
            |tags: &&Value| (from * 1_000..(from + 100) * 1_000).contains(&tags["at"].as_u64().unwrap());
        tags.iter().filter(|tags| tags["send"].is_u64()).filter(is_within).count()
    };
    assert_eq!(
        [0, 400, 503, 1_000, 1_400, 1_503, 1_900].map(sends_in),
        [0, 1_000, 1_000, 0, 1_000, 1_000, 0]
    );
    let gap =
        |tags: &Value| tags["label"].as_str()?.strip_suffix(" messages left out")?.parse::<usize>().ok();
    let gaps: Vec<usize> = tags.iter().filter_map(gap).collect();
    assert_eq!((gaps.len(), gaps.iter().sum()), (3, run.journal.messages.len() - 5_000));
    assert!(tags[0]["explanation"][1].as_str().unwrap().contains("only 5000 of the 19944 messages"));

    let has_send_at = |verdict, at: u64| {
        run.write(25, verdict, &[]).contains(&format!("\"at\":{at}000,\"label\":\"gossip"))
    };
    assert!(has_send_at(Verdict::Valid, 1), "a pass keeps the start");
    assert!(has_send_at(Verdict::Invalid, 1_999), "a failure without witnesses keeps the end");
}

#[test]
fn an_operation_that_the_journal_forgot_is_still_cited() {
    let mut run = Run::default();
    run.operation(10, 0, "write", 2);
    run.operation(20, 1, "read", 1);
    run.journal.forgotten = run.journal.messages.drain(..2).count() as u64;
    let (log, tags) = parse(&run.write(2, Verdict::Invalid, &[1, 0]));
    assert_eq!(violation(&log, &tags), (RUNNER, "Process 0 at n0: write [0,2] → ok (no messages recorded)"));
    assert_eq!(log.events[1].text, "leaves out 2 messages sent between 0.000 s and 0.020 s");
}

#[test]
fn a_program_cannot_corrupt_the_recording() {
    let mut run = Run::default();
    let body = json!({ "type": "a\tb\n=== c ===\r\n", "clock": { "n0": 99 } });
    for (at, dest) in (0..).zip(["", "a b\"\n", RUNNER, "n0"]) {
        run.send(at + 1, "n0", dest, &body, Fate::Delivered(ms(at)));
    }
    assert_eq!(parse(&run.write(1, Verdict::Unknown, &[])).0.events.len(), 9);
    for at in 10..2_000 {
        run.send(at, "n0", &format!("x{at}"), &body, Fate::Delivered(ms(at)));
    }
    assert!(parse(&run.write(1, Verdict::Unknown, &[])).0.hosts.len() < 400);
    assert_eq!(parse(&Run::default().write(1, Verdict::Invalid, &[])).0.events.len(), 1);
}

#[test]
fn a_partition_with_a_bridge_lists_its_links() {
    let line = partition_line(ms(0), &[(0, 2)], &["n0", "n1", "n2"].map(str::to_owned));
    assert_eq!((line.text.as_str(), &line.tags["groups"]), ("cuts the links n0↔n2", &Value::Null));
}
