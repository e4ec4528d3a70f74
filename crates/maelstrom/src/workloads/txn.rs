//! The `txn-rw-register` and `txn-list-append` workloads.

use faultline_check::isolation::DataType;
use faultline_model::Rng;
use serde_json::{Value, json};

use super::keys::KeyPool;
use super::{as_integer, into_list, mismatch, one_in, operation, take};
use crate::workload::{Operation, Options, Step, Workload};

pub(super) struct Transactions {
    data_type: DataType,
    keys: KeyPool,
    max_length: u64,
    rng: Rng,
}

impl Transactions {
    pub fn new(options: &Options, data_type: DataType, rng: Rng) -> Transactions {
        let max_length = options.max_txn_length.get().into();
        Transactions { data_type, keys: KeyPool::new(options), max_length, rng }
    }

    fn generate_micro_op(&mut self) -> Value {
        if one_in(&mut self.rng, 2) {
            return json!(["r", self.keys.read(&mut self.rng), null]);
        }
        let (key, value) = self.keys.write(&mut self.rng);
        json!([if self.data_type == DataType::ListAppend { "append" } else { "w" }, key, value])
    }

    /// Checks that `reply` is `request` with a read's value filled in.
    fn complete_micro_op(&self, request: &Value, reply: &Value) -> Result<Value, String> {
        let error = |expected| Err(mismatch(&format!("the result of `{request}`"), expected, reply));
        let Some([f, key, value]) = reply.as_array().map(Vec::as_slice) else {
            return error("an array of a function, a key and a value");
        };
        let is_list = |items: &Vec<Value>| !items.contains(&Value::Null);
        if *f != request[0] || as_integer(key) != request[1].as_i64() {
            error("for the same function and key")
        } else if f != "r" && as_integer(value) != request[2].as_i64() {
            error("the unchanged write")
        } else if f == "r"
            && self.data_type == DataType::ListAppend
            && !(value.is_null() || value.as_array().is_some_and(is_list))
        {
            error("a read of null or of an array of appended values")
        } else {
            Ok(json!([f, request[1], value]))
        }
    }
}

impl Workload for Transactions {
    fn generate(&mut self, _client: usize) -> Operation {
        let length = self.rng.between(1, self.max_length);
        operation("txn", (0..length).map(|_| self.generate_micro_op()).collect())
    }

    fn start(&mut self, _client: usize, operation: &Operation) -> Step {
        Step::Send(json!({ "type": "txn", "txn": operation.value }))
    }

    fn resume(&mut self, _client: usize, operation: &Operation, mut reply: Value) -> Result<Step, String> {
        let requests = operation.value.as_array().map(Vec::as_slice).unwrap_or_default();
        let replies = into_list(take(&mut reply, "txn")?, "`txn`")?;
        if replies.len() != requests.len() {
            return Err(mismatch("`txn`", "as long as the request's", &replies.into()));
        }
        let completed = requests.iter().zip(&replies).map(|(op, reply)| self.complete_micro_op(op, reply));
        completed.collect::<Result<_, _>>().map(Step::Done)
    }
}
