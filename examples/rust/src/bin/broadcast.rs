//! Solves the `broadcast` workload, despite partitions and lost messages.
//!
//! A node resends each value to each neighbor until that neighbor acknowledges it. Values are only kept in
//! memory, so `--nemesis kill` loses them.

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use node::{Event, Message, Node, Result};
use serde_json::{from_value, json};

const GOSSIP_INTERVAL: Duration = Duration::from_millis(100);

#[derive(Default)]
struct Broadcast {
    seen: HashSet<u64>,
    neighbors: Vec<String>,
    /// The values that each peer is known to have.
    acknowledged: HashMap<String, HashSet<u64>>,
}

impl Broadcast {
    fn handle(&mut self, node: &Node, message: &Message) -> Result {
        let body = &message.body;
        match body["type"].as_str() {
            Some("topology") => {
                self.neighbors = from_value(body["topology"][&node.id].clone())?;
                node.reply(message, json!({ "type": "topology_ok" }));
            }
            Some("broadcast") => {
                self.seen.insert(from_value(body["message"].clone())?);
                node.reply(message, json!({ "type": "broadcast_ok" }));
            }
            Some("read") => node.reply(message, json!({ "type": "read_ok", "messages": self.seen })),
            Some("gossip") => {
                self.learn(message)?;
                node.send(&message.src, json!({ "type": "gossip_ok", "messages": body["messages"] }));
            }
            Some("gossip_ok") => self.learn(message)?,
            _ => return Err(format!("no handler for {body}").into()),
        }
        Ok(())
    }

    /// Gossip and its acknowledgment both list values that their sender has.
    fn learn(&mut self, message: &Message) -> Result {
        let values: Vec<u64> = from_value(message.body["messages"].clone())?;
        self.seen.extend(&values);
        self.acknowledged.entry(message.src.clone()).or_default().extend(values);
        Ok(())
    }

    fn send_gossip(&mut self, node: &Node) {
        for neighbor in &self.neighbors {
            let missing = &self.seen - self.acknowledged.entry(neighbor.clone()).or_default();
            if !missing.is_empty() {
                node.send(neighbor, json!({ "type": "gossip", "messages": missing }));
            }
        }
    }
}

fn main() -> Result {
    let mut node = Node::init(GOSSIP_INTERVAL)?;
    let mut state = Broadcast::default();
    while let Some(event) = node.next_event()? {
        match event {
            Event::Message(message) => state.handle(&node, &message)?,
            Event::Tick => state.send_gossip(&node),
        }
    }
    Ok(())
}
