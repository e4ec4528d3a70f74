//! The nodes: it starts, initializes, pauses and kills them, and notices when one misbehaves.

use std::sync::mpsc::{self, Receiver, SyncSender};
use std::time::{Duration, Instant};

use faultline_model::text::shorten;
use serde_json::{Value, json};

use crate::Error;
use crate::clients::check_reply_type;
use crate::journal::NemesisOp;
use crate::message::Message;
use crate::network::{Address, Packet};
use crate::options::Options;
use crate::process::{Event, Log, Output, Process, Program, Tail};
use crate::report::Misbehavior;
use crate::store::Files;

/// The number of lines that may wait for the runner before the nodes' writes start to block.
const EVENT_CAPACITY: usize = 64;

/// The memory that undelivered messages may take, in bytes.
const MAX_BACKLOG: usize = 48 << 20;

/// The bytes that may wait for a paused node. Like a full socket buffer, it drops the rest.
const MAX_PAUSED_BACKLOG: usize = 1 << 20;

/// How long to wait for an exit status after stdout closes, or for the rest of stdout after an exit.
const EXIT_GRACE: Duration = Duration::from_secs(1);

/// How long to wait for the pipes of killed nodes to close. They stay open only if a descendant has left its group.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Clone, Debug, Default, PartialEq)]
enum State {
    #[default]
    Down,
    /// Waiting for the reply to `init` or to the workload's setup request.
    Starting {
        request: Value,
        deadline: Duration,
    },
    Ready,
    Paused,
}

#[derive(Default)]
struct Node {
    state: State,
    process: Option<Process>,
    /// The number of times that the node has been killed.
    incarnation: u32,
    last_setup_id: u64,
    /// Lines from other nodes that wait until this one has printed its first message.
    held_lines: String,
    /// When the process was first seen to have exited or closed its stdout.
    ended: Option<Duration>,
    is_stdout_closed: bool,
    last_message: Option<Message>,
    last_output: Duration,
    messages_sent: u64,
    bytes_sent: usize,
    /// The number of requests that were sent after `last_output` and timed out.
    ignored_count: usize,
    first_ignored: Value,
    has_timed_out: bool,
}

pub(crate) struct Cluster<'a> {
    options: &'a Options,
    program: &'a Program,
    files: &'a Files,
    pub names: Vec<String>,
    setup: Option<Value>,
    nodes: Vec<Node>,
    sender: SyncSender<Event>,
    pub events: Receiver<Event>,
    /// Setup requests for the runner to send, and their nodes.
    pub outbox: Vec<(usize, Value)>,
}

impl<'a> Cluster<'a> {
    pub fn new(
        options: &'a Options,
        program: &'a Program,
        files: &'a Files,
        setup: Option<Value>,
    ) -> Cluster<'a> {
        let (names, (sender, events)) = (options.node_names(), mpsc::sync_channel(EVENT_CAPACITY));
        let nodes = names.iter().map(|_| Node::default()).collect();
        Cluster { options, program, files, names, setup, nodes, sender, events, outbox: Vec::new() }
    }

    /// Starts a node's process, and asks for `init` to be sent to it.
    pub fn start(&mut self, now: Duration, node: usize) -> Result<(), Error> {
        let name = &self.names[node];
        let log = Log {
            file: self.files.open_log(name)?,
            echo_as: self.options.output.log_stderr.then(|| name.clone()),
        };
        let origin = (node, self.nodes[node].incarnation);
        self.nodes[node].process = Some(Process::spawn(self.program, origin, log, self.sender.clone())?);
        self.request(now, node, json!({ "type": "init", "node_id": name, "node_ids": self.names }));
        Ok(())
    }

    fn request(&mut self, now: Duration, index: usize, mut request: Value) {
        let node = &mut self.nodes[index];
        node.last_setup_id += 1;
        request["msg_id"] = node.last_setup_id.into();
        self.outbox.push((index, request.clone()));
        node.state = State::Starting { request, deadline: now + self.options.init_timeout };
    }

    /// Handles a message to a node's setup client, and returns whether it was expected. If it's malformed, the error
    /// completes the sentence "n1 printed …".
    pub fn receive_setup(&mut self, now: Duration, node: usize, reply: &Value) -> Result<bool, String> {
        let request = match &self.nodes[node].state {
            State::Starting { request, .. } if reply["in_reply_to"] == request["msg_id"] => request,
            _ => return Ok(false),
        };
        check_reply_type(request, reply)
            .map_err(|problem| format!("the wrong reply during setup: {problem}"))?;
        match self.setup.clone().filter(|_| request["type"] == "init") {
            Some(setup) => self.request(now, node, setup),
            None => self.nodes[node].state = State::Ready,
        }
        Ok(true)
    }

    /// Returns the nodes that have finished their setup and aren't paused.
    pub fn healthy(&self) -> Vec<usize> {
        (0..self.nodes.len()).filter(|&node| self.nodes[node].state == State::Ready).collect()
    }

    pub fn is_ready(&self) -> bool {
        self.nodes.iter().all(|node| node.state == State::Ready)
    }

    /// Carries out a fault if it concerns a node.
    pub fn apply(&mut self, now: Duration, fault: &NemesisOp) -> Result<(), Error> {
        match *fault {
            NemesisOp::Kill(node) => {
                self.nodes[node] = Node { incarnation: self.nodes[node].incarnation + 1, ..Node::default() };
            }
            NemesisOp::Restart(node) => self.start(now, node)?,
            NemesisOp::Pause(node) | NemesisOp::Resume(node) => {
                let is_paused = matches!(fault, NemesisOp::Pause(_));
                self.nodes[node].process.iter().for_each(|process| process.set_paused(is_paused));
                self.nodes[node].state = if is_paused { State::Paused } else { State::Ready };
            }
            NemesisOp::Partition(_) | NemesisOp::Heal => {}
        }
        Ok(())
    }

    /// Writes a message to a node's stdin. Returns `false` if the node can't take it.
    pub fn deliver(&mut self, node: usize, packet: &Packet) -> bool {
        let node = &mut self.nodes[node];
        let Node { state, process: Some(process), incarnation, .. } = &*node else { return false };
        let accepts = match state {
            // A restarted node isn't asked to serve anyone until it knows its name and its neighbors.
            State::Starting { .. } if *incarnation > 0 => {
                matches!(packet.from, Address::Setup(_) | Address::Service(_)) || packet.message.is_reply()
            }
            State::Paused => process.backlog() < MAX_PAUSED_BACKLOG,
            _ => true,
        };
        if accepts {
            let line = packet.message.to_line(packet.number);
            // Most libraries handle each message in its own thread, so one that came right behind `init` could
            // be handled before the node knows its name.
            if node.messages_sent == 0 && matches!(packet.from, Address::Node(_)) {
                node.held_lines += &line;
            } else {
                process.write(line);
            }
        }
        accepts
    }

    /// Takes note of a node's output, and returns the message in it, unless that process has since been killed.
    pub fn observe(&mut self, now: Duration, event: Event) -> Result<Option<Message>, Box<Misbehavior>> {
        let node = &mut self.nodes[event.node];
        if event.incarnation != node.incarnation {
            return Ok(None);
        }
        match event.output {
            Output::Message(message) => {
                (node.last_output, node.ignored_count) = (now, 0);
                node.messages_sent += 1;
                if let Some(process) = node.process.as_ref().filter(|_| !node.held_lines.is_empty()) {
                    process.write(std::mem::take(&mut node.held_lines));
                }
                node.bytes_sent += message.body.len();
                node.last_message = Some(message.clone());
                Ok(Some(message))
            }
            Output::Invalid { problem, line } => Err(self.blame_line(event.node, &problem, &line).into()),
            Output::Closed => {
                node.is_stdout_closed = true;
                Ok(None)
            }
        }
    }

    /// Notes that a request which was sent at `sent` has timed out.
    pub fn note_timeout(&mut self, node: usize, sent: Duration, request: Value) {
        let node = &mut self.nodes[node];
        node.has_timed_out = true;
        if node.state == State::Ready && node.last_output < sent {
            if node.ignored_count == 0 {
                node.first_ignored = request;
            }
            node.ignored_count += 1;
        }
    }

    /// Checks for nodes that have exited or are overdue with their setup.
    pub fn check_health(&mut self, now: Duration) -> Result<(), Box<Misbehavior>> {
        for (index, node) in self.nodes.iter_mut().enumerate() {
            let status = node.process.as_mut().and_then(Process::exit_status);
            let problem = if status.is_some() || node.is_stdout_closed {
                // Waiting for both means that a bad line, which says more, is reported instead of the exit.
                let is_overdue = *node.ended.get_or_insert(now) + EXIT_GRACE <= now;
                match status {
                    Some(status) if node.is_stdout_closed || is_overdue => {
                        format!("exited ({status}). A node must keep running until its stdin closes")
                    }
                    None if is_overdue => "closed its stdout".to_owned(),
                    _ => continue,
                }
            } else if let State::Starting { request, deadline } = &node.state
                && *deadline <= now
            {
                let (kind, id) = (request["type"].as_str().unwrap_or_default(), &request["msg_id"]);
                format!(
                    "didn't answer `{kind}` within {:?}. It must print a message of type `{kind}_ok` with `\"in_reply_to\": {id}` \
                     to the request's `src`, end it with a newline, and flush stdout. If it's just slow to start, \
                     raise --init-timeout",
                    self.options.init_timeout
                )
            } else {
                continue;
            };
            return Err(self.blame(index, problem).into());
        }
        Ok(())
    }

    /// Checks that undelivered messages fit in memory, given the size of those still in the network.
    pub fn check_backlog(&self, now: Duration, bytes_in_flight: usize) -> Result<(), Box<Misbehavior>> {
        let unread: usize = (0..self.nodes.len()).map(|node| self.backlog(node)).sum();
        if bytes_in_flight + unread <= MAX_BACKLOG {
            return Ok(());
        }
        let reader = (0..self.nodes.len()).max_by_key(|&node| self.backlog(node)).unwrap_or(0);
        if let Some(hang) = self.hang(reader, 1) {
            return Err(hang.into());
        }
        let sender = (0..self.nodes.len()).max_by_key(|&node| self.nodes[node].bytes_sent).unwrap_or(0);
        let place = if unread > bytes_in_flight {
            format!("mostly because {} isn't reading its stdin fast enough", self.names[reader])
        } else {
            "mostly in flight".to_owned()
        };
        let (count, limit) = (self.nodes[sender].messages_sent, MAX_BACKLOG >> 20);
        let problem = format!(
            "flooded the network with {count} messages in {now:.1?}. {limit} MB are undelivered, {place}"
        );
        Err(self.blame(sender, problem).into())
    }

    fn backlog(&self, node: usize) -> usize {
        let node = &self.nodes[node];
        node.held_lines.len() + node.process.as_ref().map_or(0, Process::backlog)
    }

    /// Describes a node's silence, if it has let at least `threshold` requests time out since it last printed anything.
    pub fn hang(&self, index: usize, threshold: usize) -> Option<Misbehavior> {
        let node = &self.nodes[index];
        (node.ignored_count >= threshold).then(|| {
            let mut problem = format!(
                "stopped responding. It printed nothing after {:.1?}, and every later request timed out, starting with `{}`",
                node.last_output,
                shorten(&node.first_ignored.to_string(), 200)
            );
            if self.backlog(index) > 0 {
                problem += ". It also stopped reading its stdin";
            }
            self.blame(index, problem)
        })
    }

    /// Describes a node that let a request time out, for a run in which no operation succeeded.
    pub fn unresponsive(&self) -> Option<Misbehavior> {
        let node = self.nodes.iter().position(|node| node.has_timed_out)?;
        let count = self.nodes[node].messages_sent;
        Some(self.blame(node, format!("printed {count} messages, but left its clients' requests unanswered")))
    }

    /// Blames a node, quoting its last message. `problem` completes a sentence that starts with the node's name.
    pub fn blame(&self, node: usize, problem: String) -> Misbehavior {
        let last_message =
            self.nodes[node].last_message.as_ref().map(|message| Misbehavior::quote(&message.to_json()));
        Misbehavior { node: self.names[node].clone(), problem, last_message, ..Misbehavior::default() }
    }

    /// Blames a node for a line. `problem` completes the sentence "n1 printed …".
    pub fn blame_line(&self, node: usize, problem: &str, line: &str) -> Misbehavior {
        let (node, problem) = (self.names[node].clone(), format!("printed {problem}"));
        Misbehavior { node, problem, line: Some(Misbehavior::quote(line)), ..Misbehavior::default() }
    }

    /// Kills every node, and returns the last output of each.
    pub fn stop(mut self) -> Vec<Tail> {
        self.nodes.iter_mut().filter_map(|node| node.process.as_mut()).for_each(Process::kill);
        drop(self.events);
        let deadline = Instant::now() + DRAIN_TIMEOUT;
        self.nodes
            .into_iter()
            .map(|node| node.process.map(|process| process.finish(deadline)).unwrap_or_default())
            .collect()
    }
}
