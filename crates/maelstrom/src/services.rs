//! The services that nodes can call: `lin-kv`, `seq-kv`, `lww-kv` and `lin-tso` (Maelstrom's `doc/services.md`).

use std::collections::{HashMap, VecDeque};

use faultline_model::Rng;
use serde_json::{Value, json};

use crate::error_code::{KEY_DOES_NOT_EXIST, MALFORMED_REQUEST, NOT_SUPPORTED, PRECONDITION_FAILED};

/// How many updates `seq-kv` may lag behind. Maelstrom's limit is the same.
const MAX_STALENESS: u64 = 31;

/// The number of replicas in `lww-kv`.
const LWW_REPLICAS: usize = 5;

/// The most by which the timestamp of a write to `lww-kv` runs ahead, counted in requests.
const LWW_CLOCK_SKEW: u64 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Service {
    LinKv,
    SeqKv,
    LwwKv,
    LinTso,
}

impl Service {
    pub const ALL: [(&str, Service); 4] = [
        ("lin-kv", Service::LinKv),
        ("seq-kv", Service::SeqKv),
        ("lww-kv", Service::LwwKv),
        ("lin-tso", Service::LinTso),
    ];
}

/// The state of every service. Keys and values are stored as canonical JSON, which takes less memory than a tree.
pub(crate) struct Services {
    rng: Rng,
    linearizable: HashMap<String, String>,
    sequential: SequentialStore,
    last_write_wins: LastWriteWinsStore,
    next_timestamp: u64,
}

impl Services {
    pub fn new(rng: Rng) -> Services {
        Services {
            rng,
            linearizable: HashMap::new(),
            sequential: SequentialStore::default(),
            last_write_wins: LastWriteWinsStore::default(),
            next_timestamp: 0,
        }
    }

    /// Returns the body of the reply to `client`'s request.
    pub fn handle(&mut self, service: Service, client: &str, request: &Value) -> Value {
        // Maelstrom treats a missing key or value as null, and programs that omit empty fields rely on it.
        let key = request["key"].to_string();
        let mut reply = match (service, request["type"].as_str()) {
            (Service::LinTso, Some("ts")) => {
                self.next_timestamp += 1;
                json!({ "type": "ts_ok", "ts": self.next_timestamp - 1 })
            }
            (Service::LinKv, Some("read" | "write" | "cas")) => {
                let (reply, update) = execute(request, self.linearizable.get(&key));
                self.linearizable.extend(update.map(|value| (key, value)));
                reply
            }
            (Service::SeqKv, Some("read" | "write" | "cas")) => {
                self.sequential.handle(client, key, request, &mut self.rng)
            }
            (Service::LwwKv, Some("read" | "write" | "cas")) => {
                self.last_write_wins.handle(key, request, &mut self.rng)
            }
            (_, Some(kind)) => error(NOT_SUPPORTED, &format!("this service doesn't support `{kind}`")),
            (_, None) => error(MALFORMED_REQUEST, "the request has no `type`"),
        };
        reply["in_reply_to"] = request["msg_id"].clone();
        reply
    }
}

fn error(code: i64, text: &str) -> Value {
    json!({ "type": "error", "code": code, "text": text })
}

/// Runs a `read`, `write` or `cas` against a key's value. Returns the reply, and the value written if there is one.
fn execute(request: &Value, current: Option<&String>) -> (Value, Option<String>) {
    let swap = || (json!({ "type": "cas_ok" }), Some(request["to"].to_string()));
    match (request["type"].as_str(), current) {
        (Some("write"), _) => (json!({ "type": "write_ok" }), Some(request["value"].to_string())),
        (Some("cas"), None) if request["create_if_not_exists"] == true => swap(),
        (_, None) => (error(KEY_DOES_NOT_EXIST, "key does not exist"), None),
        (Some("cas"), Some(value)) => match request["from"].to_string() {
            from if from == *value => swap(),
            from => (error(PRECONDITION_FAILED, &format!("current value {value} is not {from}")), None),
        },
        (_, Some(value)) => {
            let value: Value = serde_json::from_str(value).expect("only valid JSON is stored");
            (json!({ "type": "read_ok", "value": value }), None)
        }
    }
}

/// A store that is sequentially consistent but not linearizable.
///
/// Updates form a single sequence of versions. A request that changes nothing runs at a random version, no older than
/// the last one that its client saw. Any other request runs at the latest version.
#[derive(Default)]
struct SequentialStore {
    latest: HashMap<String, String>,
    version: u64,
    /// The key and the previous value for each recent update, newest first.
    undo_log: VecDeque<(String, Option<String>)>,
    seen: HashMap<String, u64>,
}

impl SequentialStore {
    fn handle(&mut self, client: &str, key: String, request: &Value, rng: &mut Rng) -> Value {
        let seen = self.seen.entry(client.to_owned()).or_default();
        *seen = rng.between(self.version.saturating_sub(MAX_STALENESS).max(*seen), self.version);
        let undone =
            self.undo_log.iter().take((self.version - *seen) as usize).rfind(|(name, _)| *name == key);
        let past = undone.map_or(self.latest.get(&key), |(_, previous)| previous.as_ref());
        let (reply, update) = execute(request, past);
        if update.is_none() || update.as_ref() == past {
            return reply;
        }
        let (reply, update) = execute(request, self.latest.get(&key));
        if let Some(value) = update {
            self.undo_log.push_front((key.clone(), self.latest.insert(key, value)));
            self.undo_log.truncate(MAX_STALENESS as usize);
            self.version += 1;
        }
        *seen = self.version;
        reply
    }
}

/// An eventually consistent store. Each request goes to a random replica, and the highest timestamp wins.
#[derive(Default)]
struct LastWriteWinsStore {
    /// Each key's timestamp and value at each replica.
    keys: HashMap<String, [Option<(u64, String)>; LWW_REPLICAS]>,
    clock: u64,
}

impl LastWriteWinsStore {
    fn handle(&mut self, key: String, request: &Value, rng: &mut Rng) -> Value {
        let replicas = self.keys.entry(key).or_default();
        let [from, to, chosen] = [(); 3].map(|()| rng.between(0, LWW_REPLICAS as u64 - 1) as usize);
        // Gossip is only observable through requests, so it's simulated one key at a time, as they arrive.
        if replicas[from] > replicas[to] {
            replicas[to] = replicas[from].clone();
        }
        self.clock += 1;
        let replica = &mut replicas[chosen];
        let (reply, update) = execute(request, replica.as_ref().map(|(_, value)| value));
        if let Some(value) = update {
            let after_previous = replica.as_ref().map_or(0, |(timestamp, _)| timestamp + 1);
            *replica = Some((after_previous.max(self.clock + rng.between(0, LWW_CLOCK_SKEW)), value));
        }
        reply
    }
}

#[cfg(test)]
mod tests {
    use faultline_model::Purpose;

    use super::*;

    fn services() -> Services {
        Services::new(Rng::new(1, Purpose::new("test"), 0, 0))
    }

    fn read(services: &mut Services, service: Service, client: &str, key: &str) -> i64 {
        services.handle(service, client, &json!({ "type": "read", "key": key }))["value"]
            .as_i64()
            .unwrap_or(0)
    }

    fn write(services: &mut Services, service: Service, client: &str, key: &str, value: i64) {
        services.handle(service, client, &json!({ "type": "write", "key": key, "value": value }));
    }

    #[test]
    fn lin_kv_reads_writes_and_swaps() {
        let mut services = services();
        let cas = |from, create| json!({ "type": "cas", "key": 1, "from": from, "to": [5], "create_if_not_exists": create });
        for (request, field, expected) in [
            (json!({ "type": "read", "key": 1, "msg_id": 9 }), "in_reply_to", json!(9)),
            (cas(json!(0), false), "code", json!(20)),
            (cas(json!(0), true), "type", json!("cas_ok")),
            (cas(json!(0), true), "code", json!(22)),
            (cas(json!([5]), false), "type", json!("cas_ok")),
            (json!({ "type": "read", "key": 1 }), "value", json!([5])),
            (json!({ "type": "read", "key": "1" }), "code", json!(20)),
            (json!({ "type": "ts" }), "code", json!(10)),
        ] {
            assert_eq!(services.handle(Service::LinKv, "n0", &request)[field], expected, "{request}");
        }
    }

    #[test]
    fn seq_kv_is_stale_but_keeps_one_order() {
        let (mut services, mut previous, mut stale_reads) = (services(), 0, 0);
        for value in 1..300 {
            write(&mut services, Service::SeqKv, "n0", "x", value);
            write(&mut services, Service::SeqKv, "n0", "y", value);
            assert_eq!(
                read(&mut services, Service::SeqKv, "n0", "y"),
                value,
                "a client reads its own writes"
            );
            let [y, x] = ["y", "x"].map(|key| read(&mut services, Service::SeqKv, "n1", key));
            assert!(
                previous <= y + 1 && previous <= x && y <= x,
                "read y = {y} and x = {x} after x = {previous}"
            );
            previous = x;
            stale_reads += usize::from(y < value);
        }
        assert!(stale_reads > 50);
    }

    #[test]
    fn seq_kv_catches_up_after_a_new_write_and_never_loses_a_swap() {
        let mut services = services();
        let mut swaps = 0;
        write(&mut services, Service::SeqKv, "n0", "x", 0);
        for client in ["n0", "n1", "n2"].into_iter().cycle().take(300) {
            let from = read(&mut services, Service::SeqKv, client, "x");
            let request = json!({ "type": "cas", "key": "x", "from": from, "to": from + 1 });
            swaps += i64::from(services.handle(Service::SeqKv, client, &request)["type"] == "cas_ok");
        }
        write(&mut services, Service::SeqKv, "n3", "barrier", 1);
        assert_eq!(read(&mut services, Service::SeqKv, "n3", "x"), swaps);
        assert!((1..300).contains(&swaps));
    }

    #[test]
    fn lww_kv_diverges_and_then_converges() {
        let mut services = services();
        (1..=3).for_each(|value| write(&mut services, Service::LwwKv, "n0", "x", value));
        let reads: Vec<_> = (0..300).map(|_| read(&mut services, Service::LwwKv, "n0", "x")).collect();
        assert!(reads[..20].iter().any(|value| *value != reads[299]));
        assert!(reads[200..].iter().all(|value| *value == reads[299] && *value != 0));
    }

    #[test]
    fn lin_tso_counts_up() {
        let mut services = services();
        let request = json!({ "type": "ts" });
        assert_eq!(
            ["n0", "n1", "n0"].map(|node| services.handle(Service::LinTso, node, &request)["ts"].clone()),
            [0, 1, 2]
        );
    }
}
