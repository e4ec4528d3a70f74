//! The `lin-kv` workload: reads, writes and compare-and-sets of a few values on independent keys.

use faultline_model::Rng;
use serde_json::{Value, json};

use super::{one_in, operation, take};
use crate::workload::{Operation, Step, Workload};

/// The largest value that is written.
const MAX_VALUE: u64 = 4;
/// The number of indeterminate updates after which a key is replaced. Each may double the checker's search.
const MAX_INDETERMINATE: u32 = 12;
/// The number of operations after which a key is replaced, so that a counterexample can be minimized.
const MAX_OPERATIONS: u32 = 2_000;

/// The key that a group of clients shares. It should outlive a partition, or stale reads go unnoticed.
#[derive(Clone, Default)]
struct Register {
    key: usize,
    operations: u32,
    indeterminate: u32,
    /// The value of the most recently acknowledged update.
    last_written: Option<Value>,
}

pub(super) struct LinKv {
    /// One register for every two clients per node.
    registers: Vec<Register>,
    next_key: usize,
    nodes: usize,
    /// Whether each node has a client that only reads, and so keeps going while updates are blocked.
    has_readers: bool,
    rng: Rng,
}

impl LinKv {
    pub fn new(nodes: usize, clients: usize, rng: Rng) -> LinKv {
        let groups = (clients / (2 * nodes)).max(1);
        let registers = (0..groups).map(|key| Register { key, ..Register::default() }).collect();
        LinKv { registers, next_key: groups, nodes, has_readers: clients >= 2 * nodes, rng }
    }

    fn group(&self, client: usize) -> usize {
        client / (2 * self.nodes) % self.registers.len()
    }
}

impl Workload for LinKv {
    fn generate(&mut self, client: usize) -> Operation {
        let group = self.group(client);
        let (register, rng) = (&mut self.registers[group], &mut self.rng);
        if register.operations >= MAX_OPERATIONS || register.indeterminate >= MAX_INDETERMINATE {
            *register = Register { key: self.next_key, ..Register::default() };
            self.next_key += 1;
        }
        register.operations += 1;
        let is_read = if self.has_readers { client / self.nodes % 2 == 1 } else { one_in(rng, 2) };
        let (key, value) = (register.key, rng.between(0, MAX_VALUE));
        match &register.last_written {
            _ if is_read => operation("read", json!([key, null])),
            // Guessing at random, a short run might not have a single compare-and-set that succeeds.
            Some(last) if one_in(rng, 3) => operation("cas", json!([key, [last, value]])),
            Some(_) if one_in(rng, 2) => operation("cas", json!([key, [rng.between(0, MAX_VALUE), value]])),
            _ => operation("write", json!([key, value])),
        }
    }

    fn start(&mut self, _client: usize, Operation { f, value, .. }: &Operation) -> Step {
        let (key, value) = (&value[0], &value[1]);
        Step::Send(match *f {
            "read" => json!({ "type": "read", "key": key }),
            "write" => json!({ "type": "write", "key": key, "value": value }),
            _ => json!({ "type": "cas", "key": key, "from": value[0], "to": value[1] }),
        })
    }

    fn resume(&mut self, client: usize, operation: &Operation, mut reply: Value) -> Result<Step, String> {
        let (key, argument) = (&operation.value[0], &operation.value[1]);
        if operation.f == "read" {
            return Ok(Step::Done(json!([key, take(&mut reply, "value")?])));
        }
        let group = self.group(client);
        if *key == self.registers[group].key {
            self.registers[group].last_written = Some(argument.get(1).unwrap_or(argument).clone());
        }
        Ok(Step::Done(operation.value.clone()))
    }

    fn on_indeterminate(&mut self, client: usize) {
        let group = self.group(client);
        self.registers[group].indeterminate += 1;
    }
}
