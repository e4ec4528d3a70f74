//! The `kafka` workload: clients send messages to logs, and poll the logs that they've assigned themselves.
//!
//! An `assign` asks for the keys' committed offsets and starts there. A `poll` commits the offsets that it
//! received, and moves the client forward only if that succeeds too. In the final phase, every client reads
//! every log from the beginning.

use std::collections::{BTreeMap, BTreeSet};

use faultline_model::Rng;
use serde_json::{Map, Value, json};

use super::keys::KeyPool;
use super::{as_integer, into_integer, into_list, mismatch, one_in, operation, take};
use crate::workload::{Operation, Options, Step, Workload};

/// One in this many operations is an `assign`.
const ASSIGN_PERIOD: u64 = 8;
/// The maximum number of keys that a client is assigned in order to catch up. A server may need a round trip
/// for each message, so polling every key at once could time out.
const MAX_KEYS: usize = 16;
/// The number of final polls in a row without progress after which a client moves on to other keys.
const MAX_IDLE_POLLS: u32 = 30;

/// An offset for each key.
type Offsets = BTreeMap<String, i64>;

#[derive(Clone, Default)]
struct Client {
    /// The next offset to poll for each assigned key.
    positions: Offsets,
    /// The messages of the current poll, while their offsets are being committed.
    uncommitted: Option<(Value, Offsets)>,
    /// The keys that remain to be read in the final phase, once it has begun.
    unread: Option<Vec<String>>,
    /// The number of final polls since the last one that made progress.
    idle_polls: u32,
}

pub(super) struct Kafka {
    clients: Vec<Client>,
    keys: KeyPool,
    /// The highest offsets that successful operations have shown.
    sent: Offsets,
    polled: Offsets,
    rng: Rng,
}

fn raise(offsets: &mut Offsets, key: &str, offset: i64) {
    let highest = offsets.entry(key.to_owned()).or_insert(offset);
    *highest = offset.max(*highest);
}

fn take_map(reply: &mut Value, field: &str) -> Result<Map<String, Value>, String> {
    match take(reply, field)? {
        Value::Object(map) => Ok(map),
        Value::Null => Ok(Map::new()),
        other => Err(mismatch(&format!("`{field}`"), "an object", &other)),
    }
}

fn assigned_keys(assign: &Operation) -> impl Iterator<Item = &str> {
    assign.value.as_array().into_iter().flatten().filter_map(Value::as_str)
}

impl Kafka {
    pub fn new(options: &Options, clients: usize, rng: Rng) -> Kafka {
        let (clients, keys) = (vec![Client::default(); clients], KeyPool::new(options));
        Kafka { clients, keys, sent: Offsets::new(), polled: Offsets::new(), rng }
    }

    fn generate_assign(&mut self) -> Operation {
        let mut keys = BTreeSet::from([self.keys.read(&mut self.rng).to_string()]);
        if one_in(&mut self.rng, 3) {
            let behind = self.sent.iter().filter(|&(key, sent)| self.polled.get(key) < Some(sent));
            keys.extend(behind.map(|(key, _)| key.clone()).take(MAX_KEYS));
        }
        operation("assign", keys.into_iter().collect())
    }

    fn finish_assign(&mut self, client: usize, assign: &Operation, mut reply: Value) -> Result<Step, String> {
        let mut committed = Offsets::new();
        for (key, offset) in take_map(&mut reply, "offsets")? {
            if !offset.is_null() {
                committed.insert(key, into_integer(&offset, "a committed offset")?);
            }
        }
        let positions = &mut self.clients[client].positions;
        let start = |key: &str| {
            // A commit can take effect although its poll timed out. Starting after messages that the history
            // doesn't show as polled would make them look lost.
            let is_safe = |offset: &&i64| **offset >= 0 && Some(*offset) <= self.polled.get(key);
            positions.get(key).or(committed.get(key).filter(is_safe)).copied().unwrap_or(0)
        };
        *positions = assigned_keys(assign).map(|key| (key.to_owned(), start(key))).collect();
        Ok(Step::Done(json!(committed)))
    }

    fn resume_poll(&mut self, client: usize, reply: Value) -> Result<Step, String> {
        let client = &mut self.clients[client];
        let (messages, highest) = match client.uncommitted.take() {
            Some(committed) => committed,
            None => {
                let (messages, highest) = parse_poll(reply)?;
                if !highest.is_empty() {
                    let request = json!({ "type": "commit_offsets", "offsets": highest });
                    client.uncommitted = Some((messages, highest));
                    return Ok(Step::Send(request));
                }
                (messages, highest)
            }
        };
        for (key, &offset) in &highest {
            // Progress is limited to known offsets, so that the final phase ends even if a log never does.
            let position = client.positions.get(key);
            if position.is_some_and(|at| *at <= offset && Some(at) <= self.sent.get(key)) {
                client.idle_polls = 0;
            }
            raise(&mut client.positions, key, offset.saturating_add(1));
            raise(&mut self.polled, key, offset);
        }
        Ok(Step::Done(json!([["poll", messages]])))
    }
}

/// Returns the messages in a `poll_ok`, and the highest offset of each key that has any.
fn parse_poll(mut reply: Value) -> Result<(Value, Offsets), String> {
    let (mut messages, mut highest) = (Map::new(), Offsets::new());
    for (key, pairs) in take_map(&mut reply, "msgs")? {
        let pairs = into_list(pairs, "each key's messages")?;
        for pair in &pairs {
            let offset = pair.as_array().filter(|pair| pair.len() == 2).and_then(|pair| as_integer(&pair[0]));
            let error = || mismatch("each message", "an [offset, message] pair", pair);
            raise(&mut highest, &key, offset.ok_or_else(error)?);
        }
        messages.insert(key, pairs.into());
    }
    Ok((messages.into(), highest))
}

impl Workload for Kafka {
    fn generate(&mut self, client: usize) -> Operation {
        if one_in(&mut self.rng, ASSIGN_PERIOD) {
            self.generate_assign()
        } else if self.sent.is_empty() || one_in(&mut self.rng, 2) {
            let (key, message) = self.keys.write(&mut self.rng);
            operation("send", json!([["send", key.to_string(), message]]))
        } else if self.clients[client].positions.is_empty() {
            self.generate_assign()
        } else {
            operation("poll", json!([["poll"]]))
        }
    }

    fn generate_final(&mut self, index: usize) -> Option<Operation> {
        // Clients begin with different keys, so that together they cover every log as early as possible.
        let first_key = self.sent.len() * index / self.clients.len();
        let client = &mut self.clients[index];
        let unread = client.unread.get_or_insert_with(|| {
            client.positions.clear();
            let mut keys: Vec<String> = self.sent.keys().cloned().collect();
            keys.rotate_left(first_key);
            keys
        });
        let is_behind = client.positions.iter().any(|(key, position)| Some(position) <= self.sent.get(key));
        if is_behind && client.idle_polls < MAX_IDLE_POLLS {
            client.idle_polls += 1;
            return Some(Operation { f: "poll", value: json!([["poll"]]), is_final: true });
        }
        let keys: Vec<String> = unread.drain(..unread.len().min(MAX_KEYS)).collect();
        (!keys.is_empty()).then(|| Operation { f: "assign", value: keys.into(), is_final: true })
    }

    fn start(&mut self, client: usize, operation: &Operation) -> Step {
        let (client, value) = (&mut self.clients[client], &operation.value);
        client.uncommitted = None;
        Step::Send(match operation.f {
            "send" => json!({ "type": "send", "key": value[0][1], "msg": value[0][2] }),
            "poll" => json!({ "type": "poll", "offsets": client.positions }),
            _ if operation.is_final => {
                client.positions = assigned_keys(operation).map(|key| (key.to_owned(), 0)).collect();
                client.idle_polls = 0;
                return Step::Done(value.clone());
            }
            _ => json!({ "type": "list_committed_offsets", "keys": value }),
        })
    }

    fn resume(&mut self, client: usize, operation: &Operation, mut reply: Value) -> Result<Step, String> {
        match operation.f {
            "send" => {
                let offset = into_integer(&take(&mut reply, "offset")?, "`offset`")?;
                let (key, message) = (&operation.value[0][1], &operation.value[0][2]);
                raise(&mut self.sent, key.as_str().unwrap_or_default(), offset);
                Ok(Step::Done(json!([["send", key, [offset, message]]])))
            }
            "poll" => self.resume_poll(client, reply),
            _ => self.finish_assign(client, operation, reply),
        }
    }

    fn on_indeterminate(&mut self, client: usize) {
        // The client continues as a new process, which has no assignment.
        self.clients[client].positions.clear();
    }
}
