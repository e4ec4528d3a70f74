//! A node that speaks Maelstrom's protocol: one JSON message per line, on stdin and stdout.

use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, Instant};
use std::{io, thread};

use serde_json::{Value, json};

/// The result of a node's `main`. An error ends the program, and the test shows it.
pub type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

/// An incoming message.
pub struct Message {
    /// The sender, such as the node `n1` or the client `c1`.
    pub src: String,
    /// The message's `type` and its other fields.
    pub body: Value,
}

/// Something for a node to handle.
pub enum Event {
    /// A message arrived.
    Message(Message),
    /// The tick interval has passed.
    Tick,
}

/// A connection to the network.
pub struct Node {
    /// This node's ID.
    pub id: String,
    /// The IDs of all nodes, including this one.
    pub node_ids: Vec<String>,
    lines: Receiver<String>,
    tick_interval: Duration,
    last_tick: Instant,
}

impl Node {
    /// Waits for the `init` message and answers it. Fails if the first line is anything else.
    pub fn init(tick_interval: Duration) -> Result<Self> {
        // Reading stdin can't time out, so another thread does it.
        let (sender, lines) = channel();
        thread::spawn(move || io::stdin().lines().map_while(io::Result::ok).try_for_each(|l| sender.send(l)));

        let init = parse(&lines.recv()?)?;
        let id = serde_json::from_value(init.body["node_id"].clone())?;
        let node_ids = serde_json::from_value(init.body["node_ids"].clone())?;
        let node = Self { id, node_ids, lines, tick_interval, last_tick: Instant::now() };
        node.reply(&init, json!({ "type": "init_ok" }));
        // Stdout is only for messages, so logs go to stderr.
        eprintln!("{} is ready", node.id);
        Ok(node)
    }

    /// Waits for the next event. Returns `None` once stdin closes, and fails on a line that isn't a message.
    pub fn next_event(&mut self) -> Result<Option<Event>> {
        if let Some(wait) = self.tick_interval.checked_sub(self.last_tick.elapsed()) {
            match self.lines.recv_timeout(wait) {
                Ok(line) => return Ok(Some(Event::Message(parse(&line)?))),
                Err(RecvTimeoutError::Disconnected) => return Ok(None),
                Err(RecvTimeoutError::Timeout) => {}
            }
        }
        self.last_tick = Instant::now();
        Ok(Some(Event::Tick))
    }

    /// Sends a message, which the network may lose.
    pub fn send(&self, dest: &str, body: Value) {
        println!("{}", json!({ "src": self.id, "dest": dest, "body": body }));
    }

    /// Answers `request`.
    pub fn reply(&self, request: &Message, mut body: Value) {
        body["in_reply_to"] = request.body["msg_id"].clone();
        self.send(&request.src, body);
    }
}

fn parse(line: &str) -> Result<Message> {
    let mut message: Value = serde_json::from_str(line)?;
    Ok(Message { src: serde_json::from_value(message["src"].take())?, body: message["body"].take() })
}
