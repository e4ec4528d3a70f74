//! The clients: they run a workload's operations, one at a time each, and write the history.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::time::Duration;

use faultline_model::Rng;
use faultline_model::text::shorten;
use serde_json::{Value, json};

use crate::error_code;
use crate::options::Options;
use crate::report::OperationStats;
use crate::workload::{self, Operation, Step, Workload};

/// The error recorded when a client stops waiting. Maelstrom uses the same name.
const TIMEOUT: &str = "net-timeout";

/// A request for the runner to send.
pub(crate) struct Request {
    pub client: usize,
    pub node: usize,
    pub body: Value,
}

/// An operation in progress.
struct Pending {
    operation: Operation,
    /// The operation's index, in order of invocation.
    index: usize,
    invoked: Duration,
    /// The latest request, and when it was sent.
    request: Value,
    sent: Duration,
}

struct Client {
    /// The history's `process`. It changes after an indefinite result, because that operation never ends.
    process: usize,
    last_msg_id: u64,
    pending: Option<Pending>,
}

enum Completion {
    Ok(Value),
    Error { name: &'static str, text: Option<String>, is_definite: bool },
}

/// The clients. Client `i` always talks to node `i % n`.
pub(crate) struct Clients {
    workload: Box<dyn Workload>,
    nodes: Vec<String>,
    clients: Vec<Client>,
    /// The clients that may begin an operation.
    idle: Vec<usize>,
    is_final_phase: bool,
    timeout: Duration,
    entry_count: usize,
    pub outbox: Vec<Request>,
    /// The history, in JSON Lines.
    pub history: String,
    pub invoked: usize,
    pub completed: usize,
    /// Statistics for each kind of operation.
    pub stats: BTreeMap<&'static str, OperationStats>,
}

impl Clients {
    pub fn new(options: &Options, seed: u64) -> Clients {
        let (nodes, concurrency) = (options.node_names(), options.client_count());
        // The final phase reads every node, even if `--concurrency` is lower than the number of nodes.
        let count = concurrency.max(nodes.len());
        Clients {
            workload: workload::create(&options.workload, &nodes, count, seed),
            nodes,
            clients: (0..count).map(|process| Client { process, last_msg_id: 0, pending: None }).collect(),
            idle: (0..concurrency).collect(),
            is_final_phase: false,
            timeout: options.client_timeout(),
            entry_count: 1,
            outbox: Vec::new(),
            history: format!("{}\n", options.workload.history_header().trim_end()),
            invoked: 0,
            completed: 0,
            stats: BTreeMap::new(),
        }
    }

    pub fn count(&self) -> usize {
        self.clients.len()
    }

    pub fn setup_request(&self) -> Option<Value> {
        self.workload.setup()
    }

    pub fn has_idle(&self) -> bool {
        !self.idle.is_empty()
    }

    pub fn has_pending(&self) -> bool {
        self.completed < self.invoked
    }

    /// Returns the index of the operation that a client is running.
    pub fn operation(&self, client: usize) -> Option<usize> {
        self.clients[client].pending.as_ref().map(|pending| pending.index)
    }

    /// Makes every client run the workload's final operations. No operation may be pending.
    pub fn begin_final_phase(&mut self) {
        self.is_final_phase = true;
        self.idle = (0..self.count()).collect();
    }

    /// Begins an operation on a random idle client, of which there must be one.
    pub fn invoke(&mut self, now: Duration, rng: &mut Rng) {
        let client = self.idle.swap_remove(rng.between(0, self.idle.len() as u64 - 1) as usize);
        let operation = if self.is_final_phase {
            self.workload.generate_final(client)
        } else {
            Some(self.workload.generate(client))
        };
        let Some(operation) = operation else { return };
        self.record(now, client, "invoke", &operation, &operation.value, None);
        let step = self.workload.start(client, &operation);
        let pending =
            Pending { operation, index: self.invoked, invoked: now, request: Value::Null, sent: now };
        self.invoked += 1;
        self.advance(now, client, pending, step);
    }

    fn advance(&mut self, now: Duration, client: usize, pending: Pending, step: Step) {
        match step {
            Step::Done(value) => self.complete(now, client, &pending, Completion::Ok(value)),
            Step::Send(mut body) => {
                let state = &mut self.clients[client];
                state.last_msg_id += 1;
                body["msg_id"] = state.last_msg_id.into();
                state.pending = Some(Pending { request: body.clone(), sent: now, ..pending });
                self.outbox.push(Request { client, node: client % self.nodes.len(), body });
            }
        }
    }

    /// Returns `true` if `reply` answers a request that the client has sent, even one that has timed out.
    pub fn has_asked(&self, client: usize, reply: &Value) -> bool {
        reply["in_reply_to"].as_u64().is_some_and(|id| (1..=self.clients[client].last_msg_id).contains(&id))
    }

    /// Handles a message to a client, and returns whether the client was waiting for it. If the reply is malformed, the
    /// error completes the sentence "n1 printed …".
    pub fn receive(&mut self, now: Duration, client: usize, reply: Value) -> Result<bool, String> {
        let state = &mut self.clients[client];
        let Some(pending) = state.pending.take_if(|_| reply["in_reply_to"] == state.last_msg_id) else {
            return Ok(false);
        };
        if reply["type"] == "error" {
            let (name, is_definite) = error_code::describe(reply["code"].as_i64());
            let text = reply["text"].as_str().map(|text| shorten(text, 200));
            self.complete(now, client, &pending, Completion::Error { name, text, is_definite });
            return Ok(true);
        }
        let step = check_reply_type(&pending.request, &reply)
            .and_then(|()| self.workload.resume(client, &pending.operation, reply))
            .map_err(|problem| {
                format!("a malformed reply to `{}`: {problem}", shorten(&pending.request.to_string(), 200))
            })?;
        self.advance(now, client, pending, step);
        Ok(true)
    }

    /// Gives up on overdue requests. Returns the node, the time and the body of each.
    pub fn expire(&mut self, now: Duration) -> Vec<(usize, Duration, Value)> {
        let mut expired = Vec::new();
        for client in 0..self.count() {
            if let Some(pending) =
                self.clients[client].pending.take_if(|pending| pending.sent + self.timeout <= now)
            {
                self.complete(
                    now,
                    client,
                    &pending,
                    Completion::Error { name: TIMEOUT, text: None, is_definite: false },
                );
                expired.push((client % self.nodes.len(), pending.sent, pending.request));
            }
        }
        expired
    }

    fn complete(&mut self, now: Duration, client: usize, pending: &Pending, completion: Completion) {
        let operation = &pending.operation;
        let stats = self.stats.entry(operation.f).or_default();
        match completion {
            Completion::Ok(value) => {
                stats.ok += 1;
                stats.latencies.0.push(now - pending.invoked);
                self.record(now, client, "ok", operation, &value, None);
            }
            Completion::Error { name, text, is_definite } => {
                let has_no_effect = is_definite || operation.is_read_only();
                *(if has_no_effect { &mut stats.fail } else { &mut stats.info }) += 1;
                *stats.errors.entry(name).or_default() += 1;
                let error = text.map_or(json!(name), |text| json!([name, text]));
                self.record(
                    now,
                    client,
                    if has_no_effect { "fail" } else { "info" },
                    operation,
                    &operation.value,
                    Some(error),
                );
                if !has_no_effect {
                    self.clients[client].process += self.count();
                    self.workload.on_indeterminate(client);
                }
            }
        }
        self.completed += 1;
        self.idle.push(client);
    }

    fn record(
        &mut self,
        now: Duration,
        client: usize,
        kind: &str,
        operation: &Operation,
        value: &Value,
        error: Option<Value>,
    ) {
        let (process, node, f) =
            (self.clients[client].process, &self.nodes[client % self.nodes.len()], operation.f);
        let mut fields =
            format!(r#""type":"{kind}","process":{process},"node":"{node}","f":"{f}","value":{value}"#);
        fields.extend(operation.is_final.then_some(r#","final?":true"#));
        fields.extend(error.map(|error| format!(r#","error":{error}"#)));
        self.append(now, &fields);
    }

    /// Adds a fault to the history, for its readers. Checkers skip it.
    pub fn record_fault(&mut self, now: Duration, description: &str) {
        self.append(
            now,
            &format!(r#""type":"info","process":"nemesis","f":"fault","value":{}"#, json!(description)),
        );
    }

    fn append(&mut self, now: Duration, fields: &str) {
        let _ =
            writeln!(self.history, r#"{{"index":{},"time":{},{fields}}}"#, self.entry_count, now.as_nanos());
        self.entry_count += 1;
    }
}

/// Checks that `reply` has the type that acknowledges `request`. The error is a lowercase clause.
pub(crate) fn check_reply_type(request: &Value, reply: &Value) -> Result<(), String> {
    let expected = format!("{}_ok", request["type"].as_str().unwrap_or_default());
    if reply["type"] == expected { Ok(()) } else { Err(format!("expected the type `{expected}`")) }
}

#[cfg(test)]
mod tests {
    use faultline_model::Purpose;

    use super::*;
    use crate::options::tests::parse;

    /// Returns a single client that is waiting for the reply to its first request.
    fn waiting_client() -> (Clients, Rng) {
        let mut clients = Clients::new(&parse("-w unique-ids --node-count 1"), 1);
        let mut rng = Rng::new(1, Purpose::new("test"), 0, 0);
        clients.invoke(Duration::ZERO, &mut rng);
        (clients, rng)
    }

    fn last_entry(clients: &Clients) -> Value {
        serde_json::from_str(clients.history.lines().last().unwrap()).unwrap()
    }

    #[test]
    fn only_definite_errors_are_failures() {
        for (code, expected) in
            [(0, "info"), (11, "fail"), (13, "info"), (14, "fail"), (30, "fail"), (1000, "info")]
        {
            let (mut clients, _) = waiting_client();
            clients
                .receive(Duration::ZERO, 0, json!({ "type": "error", "code": code, "in_reply_to": 1 }))
                .unwrap();
            assert_eq!(last_entry(&clients)["type"], expected, "code {code}");
        }
    }

    #[test]
    fn a_timeout_starts_a_new_process_that_ignores_the_late_reply() {
        let (mut clients, mut rng) = waiting_client();
        let now = Duration::from_secs(5);
        assert!(clients.expire(now - Duration::from_millis(1)).is_empty());
        assert_eq!(clients.expire(now).len(), 1);
        assert_eq!(last_entry(&clients)["type"], "info");
        clients.invoke(now, &mut rng);
        let reply = |id| json!({ "type": "generate_ok", "id": id, "in_reply_to": id });
        assert_eq!(clients.receive(now, 0, reply(1)), Ok(false));
        assert_eq!(clients.receive(now, 0, reply(2)), Ok(true));
        let entry = last_entry(&clients);
        assert_eq!([&entry["process"], &entry["value"], &entry["index"]], [1, 2, 4]);
    }
}
