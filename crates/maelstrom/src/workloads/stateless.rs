//! The `echo` and `unique-ids` workloads, whose requests don't depend on each other.

use std::borrow::Cow;

use faultline_model::Rng;
use serde_json::{Value, json};

use super::{operation, take};
use crate::workload::{Operation, Step, Workload};

/// Sends random strings.
pub(super) struct Echo(pub Rng);

impl Workload for Echo {
    fn generate(&mut self, _client: usize) -> Operation {
        operation("echo", format!("Please echo {}", self.0.between(0, 127)).into())
    }

    fn start(&mut self, _client: usize, operation: &Operation) -> Step {
        Step::Send(json!({ "type": "echo", "echo": operation.value }))
    }

    fn resume(&mut self, _client: usize, _operation: &Operation, mut reply: Value) -> Result<Step, String> {
        Ok(Step::Done(json!({ "echo": take(&mut reply, "echo")? })))
    }
}

/// Asks for IDs, which may be of any type.
pub(super) struct UniqueIds;

impl Workload for UniqueIds {
    fn generate(&mut self, _client: usize) -> Operation {
        operation("generate", Value::Null)
    }

    fn start(&mut self, _client: usize, _operation: &Operation) -> Step {
        Step::Send(json!({ "type": "generate" }))
    }

    fn resume(&mut self, _client: usize, _operation: &Operation, mut reply: Value) -> Result<Step, String> {
        take(&mut reply, "id").map(Step::Done)
    }
}

/// Turns each integer in a JSON text that doesn't fit in 64 bits into a string. Otherwise it would be rounded
/// to a float when parsed, and distinct 128-bit IDs would become duplicates.
pub fn quote_big_integers(json: &str) -> Cow<'_, str> {
    let (mut quoted, mut copied, mut offset) = (String::new(), 0, 0);
    let (bytes, mut in_string) = (json.as_bytes(), false);
    while let Some(&byte) = bytes.get(offset) {
        let start = offset;
        offset += 1;
        match byte {
            b'"' => in_string = !in_string,
            b'\\' => offset += 1,
            b'-' | b'0'..=b'9' if !in_string => {
                let is_numeric = |byte: &&u8| matches!(byte, b'0'..=b'9' | b'.' | b'e' | b'E' | b'+' | b'-');
                offset += bytes[offset..].iter().take_while(is_numeric).count();
                let number = &json[start..offset];
                let fits = || number.parse::<u64>().is_ok() || number.parse::<i64>().is_ok();
                if number.len() >= 20 && !number.contains(['.', 'e', 'E']) && !fits() {
                    quoted.extend([&json[copied..start], "\"", number, "\""]);
                    copied = offset;
                }
            }
            _ => {}
        }
    }
    if copied == 0 { json.into() } else { (quoted + &json[copied..]).into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_only_integers_that_would_be_rounded() {
        let exact = r#"[18446744073709551615,-9223372036854775808,0.12345678901234567890123,"é\"18446744073709551616"]"#;
        assert_eq!(quote_big_integers(exact), exact);
        assert_eq!(
            quote_big_integers(r#"{"a\\":18446744073709551616,"b":[-9223372036854775809]}"#),
            r#"{"a\\":"18446744073709551616","b":["-9223372036854775809"]}"#
        );
    }
}
