//! The eventually consistent workloads: `broadcast`, `g-set`, `g-counter` and `pn-counter`.
//!
//! Half of the operations are updates and half are reads. Every client ends with one final read.

use std::collections::BTreeSet;

use faultline_model::Rng;
use serde_json::{Value, json};

use super::{into_integer, into_list, one_in, operation, take};
use crate::workload::{Operation, Step, Workload};

/// The largest increment of a counter.
const MAX_DELTA: i64 = 4;

/// The replicated object.
pub(super) enum Object {
    /// The messages received so far. The value is the suggested topology.
    Broadcast(Value),
    Set,
    Counter {
        min_delta: i64,
    },
}

pub(super) struct Convergent {
    object: Object,
    rng: Rng,
    /// The number of updates so far, which is also the next unique element.
    updates: u64,
    /// The clients that have been given their final read.
    finished: BTreeSet<usize>,
}

impl Convergent {
    pub fn new(object: Object, rng: Rng) -> Convergent {
        Convergent { object, rng, updates: 0, finished: BTreeSet::new() }
    }
}

impl Workload for Convergent {
    fn setup(&self) -> Option<Value> {
        let Object::Broadcast(topology) = &self.object else { return None };
        Some(json!({ "type": "topology", "topology": topology }))
    }

    fn generate(&mut self, _client: usize) -> Operation {
        // Even the shortest run needs an update for its final reads to mean anything.
        if self.updates > 0 && one_in(&mut self.rng, 2) {
            return operation("read", Value::Null);
        }
        let element = self.updates.into();
        self.updates += 1;
        match self.object {
            Object::Broadcast(_) => operation("broadcast", element),
            Object::Set => operation("add", element),
            Object::Counter { min_delta } => {
                let delta = min_delta + self.rng.between(0, MAX_DELTA.abs_diff(min_delta)) as i64;
                operation("add", delta.into())
            }
        }
    }

    fn generate_final(&mut self, client: usize) -> Option<Operation> {
        self.finished.insert(client).then_some(Operation { f: "read", value: Value::Null, is_final: true })
    }

    fn start(&mut self, _client: usize, Operation { f, value, .. }: &Operation) -> Step {
        Step::Send(match self.object {
            _ if *f == "read" => json!({ "type": "read" }),
            Object::Broadcast(_) => json!({ "type": "broadcast", "message": value }),
            Object::Set => json!({ "type": "add", "element": value }),
            Object::Counter { .. } => json!({ "type": "add", "delta": value }),
        })
    }

    fn resume(&mut self, _client: usize, operation: &Operation, mut reply: Value) -> Result<Step, String> {
        Ok(Step::Done(match self.object {
            _ if operation.f != "read" => operation.value.clone(),
            Object::Broadcast(_) => into_list(take(&mut reply, "messages")?, "`messages`")?.into(),
            Object::Set => into_list(take(&mut reply, "value")?, "`value`")?.into(),
            Object::Counter { .. } => into_integer(&take(&mut reply, "value")?, "`value`")?.into(),
        }))
    }
}
