//! The clients of each workload, written from Maelstrom's `doc/workloads.md`.
//!
//! Replies may have extra fields. A list or map may be `null`, which is how Go encodes an empty one.

mod assessment;
mod convergent;
mod kafka;
mod keys;
mod lin_kv;
mod stateless;
#[cfg(test)]
mod tests;
mod topology;
mod txn;

use faultline_check::isolation::DataType;
use faultline_model::text::shorten;
use faultline_model::{Purpose, Rng};
use serde_json::Value;

use crate::workload::{Kind, Operation, Options, Workload};

pub use assessment::check;
pub use stateless::quote_big_integers;
pub use topology::Topology;

/// Creates a workload for `clients` clients, of which client `i` talks to `nodes[i % nodes.len()]`.
pub fn create(options: &Options, nodes: &[String], clients: usize, seed: u64) -> Box<dyn Workload> {
    let rng = Rng::new(seed, Purpose::new("workload"), 0, 0);
    let convergent = |object, rng| Box::new(convergent::Convergent::new(object, rng));
    match options.kind {
        Kind::Echo => Box::new(stateless::Echo(rng)),
        Kind::UniqueIds => Box::new(stateless::UniqueIds),
        Kind::Broadcast => convergent(convergent::Object::Broadcast(options.topology.neighbors(nodes)), rng),
        Kind::GCounter => convergent(convergent::Object::Counter { min_delta: 0 }, rng),
        Kind::PnCounter => convergent(convergent::Object::Counter { min_delta: -5 }, rng),
        Kind::GSet => convergent(convergent::Object::Set, rng),
        Kind::LinKv => Box::new(lin_kv::LinKv::new(nodes.len(), clients, rng)),
        Kind::Kafka => Box::new(kafka::Kafka::new(options, clients, rng)),
        Kind::TxnRwRegister => Box::new(txn::Transactions::new(options, DataType::RwRegister, rng)),
        Kind::TxnListAppend => Box::new(txn::Transactions::new(options, DataType::ListAppend, rng)),
    }
}

fn operation(f: &'static str, value: Value) -> Operation {
    Operation { f, value, is_final: false }
}

/// Returns `true` with a probability of 1 in `n`.
fn one_in(rng: &mut Rng, n: u64) -> bool {
    rng.between(1, n) == 1
}

/// Removes a required field from a reply.
fn take(reply: &mut Value, field: &str) -> Result<Value, String> {
    reply.get_mut(field).map(Value::take).ok_or_else(|| format!("expected a field named `{field}`"))
}

fn mismatch(what: &str, expected: &str, found: &Value) -> String {
    format!("expected {what} to be {expected}, found `{}`", shorten(&found.to_string(), 80))
}

/// Reads an integer. `5.0` counts as 5, since JSON has only one number type.
fn as_integer(value: &Value) -> Option<i64> {
    let whole = value.as_f64().filter(|float| float.fract() == 0.0 && float.abs() < 9e15);
    value.as_i64().or(whole.map(|float| float as i64))
}

fn into_integer(value: &Value, what: &str) -> Result<i64, String> {
    as_integer(value).ok_or_else(|| mismatch(what, "an integer", value))
}

fn into_list(value: Value, what: &str) -> Result<Vec<Value>, String> {
    match value {
        Value::Array(items) => Ok(items),
        Value::Null => Ok(vec![]),
        other => Err(mismatch(what, "an array", &other)),
    }
}
