//! The result of one handler call, parsed from the runtime's response and checked against the cluster.

use std::rc::Rc;
use std::sync::Arc;

use faultline_i18n::tr;
use faultline_model::{Duration, NodeId, OpId};

use crate::cluster::{Arguments, Cluster, client_name};
use crate::error::missing_handler;
use crate::names::{KINDS, MAX_NAME_BYTES};
use crate::program::parse_failure;
use crate::trace::Access;
use crate::{CodeError, ErrorKind, Handler, Message, Timer, Value};

/// A call of the node API.
#[derive(Debug)]
pub(crate) enum Effect {
    Send(NodeId, Message),
    Reply(OpId, Value),
    Emit(Value),
    Persist(Value),
    SetTimer(Timer, Duration),
    /// Clears one timer, or every timer with its name if it has no data.
    ClearTimer(Timer),
}

/// Everything that a handler did. If it failed, only `logs` and `error` are set.
#[derive(Debug, Default)]
pub(crate) struct Outcome {
    pub handler: Option<Handler>,
    /// The new state, if it changed.
    pub state: Option<Value>,
    /// The state's fields in the order that `init` created them.
    pub fields: Rc<[String]>,
    /// Each effect and the line that caused it.
    pub effects: Vec<(Effect, Option<u32>)>,
    pub logs: Vec<Arc<str>>,
    pub error: Option<CodeError>,
    /// Whether the handler read the clock.
    pub reads_clock: bool,
    /// Whether the handler stopped because it draws random numbers and was given no seed.
    pub needs_seed: bool,
    /// The arguments of the call, with which [`Cluster::repeat`] can make it again.
    pub arguments: Option<Arguments>,
    /// The handler's uses of its state. Only a repeated call has any.
    pub accesses: Vec<Access>,
}

impl Outcome {
    /// Interprets the response to a call of the handler `name` at `node`.
    pub fn parse(
        cluster: &Cluster,
        node: NodeId,
        name: &str,
        response: Result<String, CodeError>,
    ) -> Outcome {
        let handler = cluster.program.export(name).cloned();
        let mut outcome = Outcome { handler, ..Outcome::default() };
        let parser = Parser { cluster, node };
        match response {
            Ok(response) => response.lines().for_each(|line| parser.read_line(line, &mut outcome)),
            // An interrupted call doesn't say whether it read the clock.
            Err(error) => (outcome.error, outcome.reads_clock) = (Some(error), true),
        }
        if let Some(error) = &mut outcome.error {
            let first_line = outcome.handler.as_ref().and_then(Handler::first_line);
            error.line = error.line.or(first_line);
            outcome.effects.clear();
            outcome.state = None;
        }
        outcome
    }
}

struct Parser<'a> {
    cluster: &'a Cluster,
    node: NodeId,
}

/// Decodes a JSON string.
pub(crate) fn unquote(json: &str) -> String {
    serde_json::from_str(json).unwrap_or_default()
}

impl Parser<'_> {
    fn read_line(&self, text: &str, outcome: &mut Outcome) {
        let (kind, rest) = text.split_once('\t').unwrap_or((text, ""));
        match kind {
            "clock" => outcome.reads_clock = true,
            _ if outcome.error.is_some() => {}
            "log" => outcome.logs.push(unquote(rest).into()),
            "access" => outcome.accesses.extend(serde_json::from_str::<Access>(rest).ok()),
            "state" => outcome.state = Some(Value::from_canonical(rest)),
            "fields" => outcome.fields = serde_json::from_str::<Vec<String>>(rest).unwrap_or_default().into(),
            "error" => match parse_failure(rest) {
                failure if failure.code == "needs-seed" => outcome.needs_seed = true,
                failure => outcome.error = Some(failure.into()),
            },
            _ => {
                let mut fields = rest.split('\t');
                let [line, a, b, c] = std::array::from_fn(|_| fields.next().unwrap_or_default());
                let line = line.parse().ok().filter(|&line| line > 0);
                match self.effect(kind, [a, b, c], line) {
                    Ok(effect) => outcome.effects.push((effect, line)),
                    Err(message) => outcome.error = Some(CodeError::new(ErrorKind::Misuse, message, line)),
                }
            }
        }
    }

    fn effect(&self, kind: &str, fields: [&str; 3], line: Option<u32>) -> Result<Effect, String> {
        Ok(match (kind, fields) {
            ("send", [dest, body, _]) => {
                let (to, body) = (self.destination(&unquote(dest))?, Value::from_canonical(body));
                Effect::Send(to, Message { kind: self.handler_name(body.kind())?, body, line })
            }
            ("reply", [client, ..]) if client != client_name(self.node) => {
                return Err(tr!(
                    "{client} isn’t connected to {node}. Send the result to the node that received the request, and reply from there",
                    node = self.cluster.peer(self.node).member.name
                ));
            }
            ("reply", [_, id, body]) => {
                Effect::Reply(OpId(id.parse().unwrap_or(0)), Value::from_canonical(body))
            }
            ("emit", [event, ..]) => {
                let event = Value::from_canonical(event);
                self.cluster.workload.check_event(&event)?;
                Effect::Emit(event)
            }
            ("persist", [value, ..]) => Effect::Persist(Value::from_canonical(value)),
            ("set-timer", [name, data, micros]) => {
                Effect::SetTimer(self.timer(name, data)?, Duration(micros.parse().unwrap_or(1_000)))
            }
            ("clear-timer", [name, data, _]) => Effect::ClearTimer(self.timer(name, data)?),
            _ => return Err(tr!("The JavaScript interpreter failed: {reason}", reason = kind)),
        })
    }

    fn destination(&self, name: &str) -> Result<NodeId, String> {
        let Some(to) = self.cluster.find(name) else {
            let names: Vec<&str> = self.cluster.peers.iter().map(|peer| peer.member.name.as_str()).collect();
            let name: String = name.chars().take(60).collect();
            return Err(tr!(
                "There is no node named `{name}`. The nodes are {nodes}",
                nodes = names.join(", ")
            ));
        };
        let sender = self.cluster.peer(self.node);
        if to != self.node && !sender.neighbors.contains(&to) {
            let node = &sender.member.name;
            return Err(tr!("{node} has no link to {name}. It can send only to `node.neighbors`"));
        }
        Ok(to)
    }

    fn timer(&self, name: &str, data: &str) -> Result<Timer, String> {
        let name = self.handler_name(&unquote(name))?;
        Ok(Timer { name, data: (!data.is_empty()).then(|| Value::from_canonical(data)) })
    }

    /// Checks that the program has a handler for a message type or a timer, and interns its name.
    fn handler_name(&self, name: &str) -> Result<&'static str, String> {
        let program = &self.cluster.program;
        if matches!(name, "init" | "invariant") {
            return Err(tr!("`{name}` is reserved. Choose another name for this message or timer"));
        }
        if program.export(name).is_none() {
            let exports = program.exports().iter().map(|handler| &*handler.name);
            return Err(missing_handler(name, exports));
        }
        KINDS.intern(name).ok_or_else(|| match name.len() {
            0..=MAX_NAME_BYTES => {
                tr!("Too many different handler names have been used. Reload the page").into()
            }
            _ => tr!("A handler’s name can be at most {limit} characters long", limit = MAX_NAME_BYTES),
        })
    }
}
