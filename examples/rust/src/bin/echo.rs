//! Solves the `echo` workload: returns whatever a client sends.

use std::time::Duration;

use node::{Event, Node, Result};
use serde_json::json;

fn main() -> Result {
    let mut node = Node::init(Duration::MAX)?;
    while let Some(event) = node.next_event()? {
        if let Event::Message(request) = event {
            node.reply(&request, json!({ "type": "echo_ok", "echo": request.body["echo"] }));
        }
    }
    Ok(())
}
