//! Models built from traces.

use faultline_system::import;
use faultline_trace::parse_traces;
use serde_json::{Value, json};

use crate::system;

/// Returns a Zipkin span. Times are in milliseconds.
fn span(id: &str, parent: &str, service: &str, kind: &str, start: u64, length: u64) -> Value {
    let mut span = json!({
        "traceId": "1", "id": id, "name": "work", "kind": kind, "localEndpoint": { "serviceName": service },
        "timestamp": 1_000_000 + 1_000 * start, "duration": 1_000 * length,
    });
    if !parent.is_empty() {
        span["parentId"] = parent.into();
    }
    span
}

#[test]
fn a_trace_gives_the_components_their_order_and_their_own_times() {
    let mut query = span("7", "3", "Stock API", "CLIENT", 15, 8);
    query["tags"] = json!({ "db.system": "postgresql" });
    let spans = json!([
        span("1", "", "web", "SERVER", 0, 100),
        span("2", "1", "web", "CLIENT", 10, 30),
        span("3", "2", "Stock API", "SERVER", 11, 28),
        span("4", "1", "prices", "SERVER", 20, 30),
        span("5", "1", "web", "PRODUCER", 60, 2),
        span("6", "5", "mail", "CONSUMER", 200, 500),
        query,
        span("8", "4", "web", "SERVER", 25, 4),
    ]);
    let imported = import(&parse_traces(&spans.to_string()).unwrap()).unwrap();
    // The second visit to web, which takes 4 ms and makes no calls, halves the shares.
    let expected = "
clients: { web-users: { rate: 10, calls: [{ to: web, timeout: 30s }] } }
services:
  web:
    time: exponential 31ms
    cores: 2
    calls: [{ to: stock-api, share: 50% }, { to: prices, parallel: true, share: 50% }, { to: mail-queue, share: 50% }]
  stock-api: { time: exponential 20ms, calls: [{ to: postgresql }] }
  prices: { time: exponential 26ms }
  mail: { time: exponential 500ms, cores: 11 }
queues: { mail-queue: { calls: [{ to: mail }] } }
databases: { postgresql: { time: exponential 8ms } }";
    assert_eq!(system(&imported.to_string()).file().to_yaml(), system(expected).file().to_yaml());
    assert!(imported.guesses.iter().any(|guess| guess.contains("from prices back to web is left out")));
    assert!(import(&[]).is_err());
}
