//! Parsing of logs and traces, including corrupted and contradictory ones.
//!
//! The `corpus_*` tests read third-party data from the directory in `FAULTLINE_CORPUS`; see docs/testing.md.

use std::fmt::Write as _;
use std::path::Path;

use faultline_sim::{Causality, EventKind};
use faultline_trace::{
    Format, Log, LogError, LogFile, LogParser, PRESETS, Pattern, SpanError, decode, detect_pattern,
    parse_traces, to_timeline,
};
use proptest::prelude::*;

const ZIPKIN: &str = include_str!("../fixtures/zipkin-shared-id.json");
const JAEGER: &str = include_str!("../fixtures/jaeger-bare-trace.json");
const TWO_EXECUTIONS: &str = include_str!("../fixtures/two-executions.log");

fn parse_executions(text: &str) -> Result<Vec<Log>, LogError> {
    let file = LogFile::parse(text)?;
    let pattern = Pattern::new(&file.pattern).unwrap();
    file.executions.iter().map(|execution| LogParser::new(execution, pattern.clone()).finish()).collect()
}

fn parse_log(text: &str) -> Result<Log, LogError> {
    parse_executions(text).map(|mut logs| logs.remove(0))
}

#[test]
fn detects_the_line_pattern() {
    let layouts = ["CLOCK\nEVENT\n", "EVENT\nCLOCK\n", "CLOCK EVENT\n", "EVENT CLOCK\n"];
    for (layout, (_, pattern)) in layouts.into_iter().zip(PRESETS) {
        // The longer logs are cut off at different points of the sample.
        for (count, padding) in [(2, 0), (3, 0), (2_000, 0), (2_000, 1), (2_000, 2), (2_000, 3)] {
            let event = |n| {
                layout
                    .replace("CLOCK", &format!("a {{\"a\":{n}}}"))
                    .replace("EVENT", &"text".repeat(3 + padding))
            };
            let text: String = (1..=count).map(event).collect();
            assert_eq!(detect_pattern(&text), Some(pattern), "{count} × {layout:?}");
            assert_eq!(parse_log(&text.replace('\n', "\r\n")).unwrap().events.len(), count);
        }
    }
    assert_eq!(detect_pattern("no clock here\n"), None);
    let log = parse_log(include_str!("../fixtures/one-line-events.log")).unwrap();
    assert_eq!((log.events.len(), log.hosts.len(), log.skipped), (4, 4, None));
}

#[test]
fn splits_executions() {
    let names =
        |text: &str| LogFile::parse(text).unwrap().executions.into_iter().map(|e| e.name).collect::<Vec<_>>();
    assert_eq!(names(TWO_EXECUTIONS), ["first run", "second run"]);
    let logs = parse_executions(TWO_EXECUTIONS).unwrap();
    assert_eq!((logs[0].events.len(), logs[1].events.len(), logs[1].skipped), (2, 2, None));
    assert_eq!((logs[1].hosts[0].as_str(), logs[1].events[0].line), ("db", 7));

    let with_header = "(?<clock>{.*})@(?<host>\\w+): (?<event>.*)\n^-- (?<trace>.*)$\n\
                       -- x\n{\"a\":1}@a: one\n-- y\n{\"a\":1}@a: two\n";
    assert_eq!(names(with_header), ["x", "y"]);
    let event = &parse_executions(with_header).unwrap()[1].events[0];
    assert_eq!((event.text.as_str(), event.line), ("two", 6));
}

#[test]
fn tells_scripts_from_logs_that_mention_a_protocol() {
    let cases = [
        ("protocol raft\nrun 1s\n", Format::Run),
        ("# S1 ends at {\"S1\":2}.\n\nprotocol lamport-clocks # two events\nrun 1s\n", Format::Run),
        ("protocol started\na {\"a\":1}\n", Format::Log),
        ("protocol {\"protocol\":1}\nstarted\n", Format::Log),
        ("protocol version 2 negotiated a {\"a\":1}\n", Format::Log),
        ("protocol error: connection reset\n", Format::Text),
    ];
    for (text, format) in cases {
        assert_eq!(Format::detect(text), format, "{text}");
    }
}

#[test]
fn identifies_console_exporter_output() {
    let python = r#"{"name": "GET /", "context": {"trace_id": "0x5b8a", "span_id": "0x051f"},
        "parent_id": null, "start_time": "2024-04-29T18:52:58.114201Z"}"#;
    let outputs = [
        python,
        &format!("Serving on port 8080\n{python}"),
        r#"{"Name":"GET /","SpanContext":{"TraceID":"5b8a","SpanID":"051f"},"StartTime":"2024-04-29T18:52:58Z"}"#,
        "{\n  traceId: '5b8a',\n  name: 'GET /',\n  id: '051f',\n  duration: 512.3,\n  status: { code: 0 }\n}",
        "INFO io.opentelemetry.exporter.logging.LoggingSpanExporter - 'GET /' : 5b8a 051f SERVER [tracer: app:]",
        "Activity.TraceId:            5b8a\nActivity.SpanId:             051f\n",
        "ResourceSpans #0\nScopeSpans #0\nSpan #0\n    Trace ID       : 5b8a\n",
    ];
    for text in outputs {
        assert_eq!(Format::detect(text), Format::ConsoleSpans, "{text}");
    }
}

#[test]
fn identifies_files() {
    let late_history =
        format!("{}INFO jepsen.util - 0\t:invoke\t:read\tnil\n", "INFO setting up\n".repeat(20_000));
    let cases = [
        (ZIPKIN, Format::Spans),
        (JAEGER, Format::Spans),
        (OTLP, Format::Spans),
        (TWO_EXECUTIONS, Format::Log),
        (&late_history, Format::History),
        (r#"[{"process": 0, "type": "invoke", "f": "read"}]"#, Format::History),
        (r#"{"history": [{"process": 0, "type": "invoke", "f": "read"}]}"#, Format::History),
        ("{:stats {:valid? true}, :op {:type :invoke}}", Format::JepsenResults),
        (r#"{"src":"c1","dest":"n1","body":{"type":"init"}}"#, Format::MaelstromMessages),
        (r#"{"resourceLogs":[{"traceId":"a","spanId":"b"}]}"#, Format::OtherTelemetry),
        (r#"{"traceEvents":[]}"#, Format::ChromeTrace),
        (r#"{"name":"app","limits":{"cpu":1}}"#, Format::Json),
        ("<!DOCTYPE html>", Format::Markup),
        ("[INFO] started", Format::Text),
        (" \n", Format::Empty),
    ];
    for (text, format) in cases {
        assert_eq!(Format::detect(text), format, "{text:.80}");
    }
    assert_eq!(decode(vec![0x1f, 0x8b, 8, 0]), Err(Format::Archive));
    assert_eq!(decode(vec![0x0a, 0x02, 0x01, 0x00]), Err(Format::Binary));
    assert_eq!(decode(vec![0xff, 0xfe, b'o', 0, b'k', 0]).as_deref(), Ok("ok"));
}

/// The expected counts come from an independent implementation of ShiViz's rules.
#[test]
#[ignore = "needs the third-party corpus; set FAULTLINE_CORPUS"]
#[expect(clippy::disallowed_methods, reason = "the corpus location doesn't affect any simulation")]
fn corpus_logs_match_shiviz() {
    let corpus = std::env::var("FAULTLINE_CORPUS").expect("FAULTLINE_CORPUS");
    for (name, events, hosts, deliveries) in
        [("chord.log", 1_235, 8, 541), ("simple-reliable-broadcast.log", 39, 3, 16)]
    {
        let log =
            parse_log(&std::fs::read_to_string(Path::new(&corpus).join("traces").join(name)).expect(name))
                .unwrap();
        let messages: usize = log.events.iter().map(|event| event.senders.len()).sum();
        assert_eq!(
            (log.events.len(), log.hosts.len(), messages, log.skipped),
            (events, hosts, deliveries, None),
            "{name}"
        );
        let timeline = to_timeline(log);
        assert_eq!(timeline.len() as usize, events);
        assert_eq!(
            timeline.events().iter().filter(|event| event.kind == EventKind::Delivered).count(),
            deliveries
        );
    }
}

#[test]
fn happened_before_matches_the_clocks() {
    let text = gossip_log(4, 60);
    let log = parse_log(&text).unwrap();
    let clock = |line: u32| -> Vec<u32> {
        let line = text.lines().nth(line as usize - 1).unwrap();
        let count = |host: &String| {
            let rest = line.split_once(&format!("\"{host}\":")).map_or("0", |(_, rest)| rest);
            rest.split(|c: char| !c.is_ascii_digit()).next().unwrap().parse().unwrap()
        };
        log.hosts.iter().map(count).collect()
    };
    // Each event has at most one sender here, so log events and timeline events correspond one to one.
    let clocks: Vec<Vec<u32>> = log.events.iter().map(|event| clock(event.line)).collect();
    let timeline = to_timeline(log);
    assert_eq!(timeline.len() as usize, clocks.len());
    let causality = Causality::new(timeline.events());
    for (a, first) in clocks.iter().enumerate() {
        for (b, second) in clocks.iter().enumerate().filter(|(b, _)| *b != a) {
            let before = first.iter().zip(second).all(|(a, b)| a <= b);
            assert_eq!(causality.happened_before(a as u32 + 1, b as u32 + 1), before, "{a} and {b}");
        }
    }
}

#[test]
fn reports_contradictory_events() {
    let cases = [
        ("a {\"a\":1}\nx\na {\"a\":1}\ny\n", [1, 3], "Both claim to be event 1 of a."),
        (
            "a {\"a\":1, \"b\":1}\nx\nb {\"b\":1}\ny\na {\"a\":2}\nz\n",
            [1, 5],
            "a's count for b drops from 1 to 0",
        ),
        ("a {\"a\":1, \"b\":1}\nx\nb {\"a\":1, \"b\":1}\ny\n", [1, 3], "Each clock includes the other event"),
        (
            "c {\"c\":1}\nx\nb {\"b\":1, \"c\":1}\ny\na {\"a\":1, \"b\":1}\nz\n",
            [3, 5],
            "a's event follows b's, so its count for c must be at least 1, but it's 0",
        ),
    ];
    for (text, lines, message) in cases {
        let error = parse_log(text).unwrap_err();
        assert!(error.message.contains(message), "{error}");
        assert_eq!(error.conflict.iter().map(|event| event.line).collect::<Vec<_>>(), lines, "{error}");
    }
}

#[test]
fn reports_malformed_logs() {
    let cases = [
        ("", "The log is empty"),
        ("hello\nworld\n", "doesn't match any events"),
        (
            "a {\"a\":1}\nx\na {\"a\":2,}\ny\n",
            "Line 3: Expected a vector clock such as {\"a\": 3}, found “{\"a\":2,}”",
        ),
        ("a {\"b\":1}\nx\n", "Line 1: The clock has no entry for its own host, “a”"),
    ];
    for (text, message) in cases {
        let error = parse_log(text).unwrap_err().to_string();
        assert!(error.contains(message), "{error}");
    }
    let text = "noise\na {\"a\":1}\nx\nmore\n\n";
    let log =
        LogParser::new(&LogFile::parse(text).unwrap().executions[0], Pattern::new(PRESETS[0].1).unwrap())
            .finish()
            .unwrap();
    assert_eq!((log.events.len(), log.skipped), (1, Some((1, 2))));
}

/// Torn lines occur when a process is killed while writing its log.
#[test]
fn skips_a_torn_line() {
    let line = |n: usize| format!("a {{\"a\":{n}}} something happens\n");
    let lines: Vec<String> = (1..=30).map(line).collect();
    let log =
        parse_log(&format!("{}a] {{\"a\" : 9}} cut line\n{}", lines[..20].concat(), lines[20..].concat()))
            .unwrap();
    assert_eq!((log.events.len(), log.skipped), (30, Some((21, 1))));
}

#[test]
fn two_senders_become_two_deliveries() {
    let log = parse_log("a {\"a\":1}\nx\nb {\"b\":1}\ny\nc {\"a\":1, \"b\":1, \"c\":1}\nz\n").unwrap();
    let timeline = to_timeline(log);
    assert_eq!(timeline.len(), 4);
    assert!(timeline.narrate(3).unwrap().text.contains("unlogged message"));
    assert!(Causality::new(timeline.events()).happened_before(1, 4));
}

/// Generates a log of hosts that gossip at random.
fn gossip_log(hosts: usize, events: usize) -> String {
    let mut clocks = vec![vec![0u32; hosts]; hosts];
    let mut text = String::new();
    let mut seed = 1u64;
    for _ in 0..events {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        let (host, from) = ((seed >> 33) as usize % hosts, (seed >> 48) as usize % hosts);
        if from != host && seed & 1 << 20 == 0 {
            let other = clocks[from].clone();
            clocks[host].iter_mut().zip(other).for_each(|(own, other)| *own = (*own).max(other));
        }
        clocks[host][host] += 1;
        let entries: Vec<String> = clocks[host]
            .iter()
            .enumerate()
            .filter(|(_, count)| **count > 0)
            .map(|(host, count)| format!("\"n{host}\":{count}"))
            .collect();
        let _ = write!(text, "n{host} {{{}}}\nReceived something from n{from}\n", entries.join(", "));
    }
    text
}

#[test]
fn parses_a_large_log() {
    let text = gossip_log(40, 100_000);
    let log = parse_log(&text).unwrap();
    assert_eq!((log.hosts.len(), log.events.len()), (40, 100_000));
    assert!(to_timeline(log).len() >= 100_000);
}

const OTLP: &str = r#"{"resourceSpans":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"shop"}}]},
"scopeSpans":[{"spans":[
{"traceId":"t","spanId":"b","parentSpanId":"a","name":"pay","startTimeUnixNano":"2000","endTimeUnixNano":"5000","status":{"code":2},
 "attributes":[{"key":"retries","value":{"intValue":"3"}}]},
{"traceId":"t","spanId":"a","name":"order","startTimeUnixNano":"1000","endTimeUnixNano":"9000"}]}]}]}"#;

#[test]
fn reads_otlp() {
    let spans = parse_traces(OTLP).unwrap().remove(0).spans;
    let summary: Vec<_> =
        spans.iter().map(|s| (s.name.as_str(), s.start, s.duration, s.depth, s.failed)).collect();
    assert_eq!(summary, [("order", 0, 8_000, 0, false), ("pay", 1_000, 3_000, 1, true)]);
    assert_eq!(spans[1].attributes, [("retries".to_owned(), "3".to_owned())]);
    let tempo = OTLP.replace("resourceSpans", "batches");
    let snake_case = OTLP.replace("Spans", "_spans").replace("parentSpanId", "parent_span_id");
    for variant in [tempo, snake_case, format!("{{\"result\":{OTLP}}}")] {
        assert_eq!(parse_traces(&variant).unwrap()[0].spans, spans);
    }
}

#[test]
fn reads_jaeger_with_or_without_an_envelope() {
    for text in [JAEGER.to_owned(), format!("{{\"data\":[{JAEGER}]}}"), format!("[{JAEGER}]")] {
        let trace = parse_traces(&text).unwrap().remove(0);
        assert_eq!(
            (trace.spans.len(), trace.spans[0].service.as_str(), trace.duration),
            (1, "web", 9_000_000)
        );
        assert_eq!(trace.ticks(), [0, 2_000_000, 4_000_000, 6_000_000, 8_000_000]);
    }
}

#[test]
fn zipkin_server_span_nests_under_the_client_span_with_the_same_id() {
    let child = r#"{"traceId":"00000000000000aa","id":"3","parentId":"0000000000000002","tags":{"error":"timeout"},
        "localEndpoint":{"serviceName":"prices"}}"#;
    let spans = parse_traces(&format!("[{ZIPKIN}, [{child}]]")).unwrap().remove(0).spans;
    let summary: Vec<_> =
        spans.iter().map(|s| (s.service.as_str(), s.depth, s.skew / 1_000_000, s.failed)).collect();
    assert_eq!(
        summary,
        [("web", 0, 0, false), ("web", 1, 0, false), ("prices", 2, 15, false), ("prices", 3, 0, true)]
    );
    assert_eq!(spans[3].start, spans[2].start, "a span without a timestamp starts with its parent");
}

#[test]
fn reports_malformed_traces() {
    assert_eq!(parse_traces("{\"a\": }"), Err(SpanError::InvalidJson { line: 1, column: 7 }));
    assert_eq!(parse_traces(&OTLP[..50]), Err(SpanError::Truncated));
    assert_eq!(parse_traces("{\"data\":[]}"), Err(SpanError::NoSpans));
    assert_eq!(
        parse_traces(&OTLP.replace("spanId\":\"a", "spanI\":\"a")),
        Err(SpanError::MissingField(2, "spanId"))
    );
}

proptest! {
    #[test]
    fn corrupted_files_parse_or_get_an_error(
        file in 0..5usize,
        mutations in prop::collection::vec((any::<prop::sample::Index>(), any::<prop::sample::Index>(), 0..5u8), 1..6),
    ) {
        let text = [&gossip_log(3, 30), TWO_EXECUTIONS, OTLP, ZIPKIN, JAEGER][file].to_owned();
        let mut chars: Vec<char> = text.chars().collect();
        for (from, to, mutation) in mutations {
            if chars.is_empty() { break; }
            let (from, to) = (from.index(chars.len()), to.index(chars.len()));
            match mutation {
                0 => chars.truncate(from),
                1 => drop(chars.drain(from.min(to)..from.max(to))),
                2 => chars.swap(from, to),
                3 => chars[from] = ['"', '{', '}', '\n', 'ß', '9', '\u{1}'][to % 7],
                _ => {
                    let part = chars[from.min(to)..from.max(to)].to_vec();
                    chars.splice(from..from, part);
                }
            }
        }
        let text: String = chars.into_iter().collect();
        prop_assert!(Format::detect(&text).describe().ends_with('.'));
        match parse_log(&text) {
            Ok(log) => prop_assert!(!to_timeline(log).is_empty()),
            Err(error) => prop_assert!(error.to_string().ends_with('.'), "{error}"),
        }
        if let Err(error) = parse_traces(&text) {
            prop_assert!(error.to_string().ends_with('.'), "{error}");
        }
    }
}

#[test]
fn an_unsupported_file_is_described_by_its_type() {
    for (text, expected) in [
        ("hello\n", "This is plain text"),
        ("{:valid? true}", "Jepsen results file"),
        (r#"{"name": "app"}"#, "This is JSON"),
    ] {
        assert!(Format::detect(text).describe().contains(expected), "{text}");
    }
}
