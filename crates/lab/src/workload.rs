//! Workloads, which define what clients ask of the nodes and what counts as correct behavior.
//!
//! A workload judges only what can be observed from outside a node: replies, emitted events and probes. It never
//! sees states or the messages between nodes, so any correct solution passes.

mod ghost;
mod view;

use std::fmt;

use faultline_i18n::tr;
use faultline_model::{Body, NodeId, OpId, Time, Verdict, match_syntax};
use serde_json::Value as Json;

pub use self::ghost::{Ghost, Record};
pub use self::view::{Call, View};
use crate::Value;
use crate::workloads::ALL;

/// The role of every node, unless the workload overrides [`Workload::members`].
pub const NODE: &str = "node";

/// The client operations of a problem, and the checks that a solution must pass.
///
/// Implementations are unit structs, listed in [`crate::workloads::ALL`].
pub trait Workload: Sync {
    /// Returns the `kebab-case` name that exercise files and links use.
    fn name(&self) -> &'static str;

    /// Returns the operations that clients can invoke.
    fn operations(&self) -> &'static [Operation];

    /// Converts an operation's text, such as "broadcast 7", to a request body without `src` and `msg_id`.
    /// Returns `None` if the text is not an operation of this workload.
    fn request(&self, text: &str) -> Option<Value> {
        self.operations().iter().find_map(|operation| operation.request(text))
    }

    /// Returns the nodes of a run of the given size. By default, they are `n0`, `n1` and so on.
    fn members(&self, count: usize) -> Vec<Member> {
        (0..count).map(|index| Member::new(format!("n{index}"), NODE)).collect()
    }

    /// Returns `true` if nodes with these roles may be linked. The topology must link them as well.
    fn links(&self, _from: &str, _to: &str) -> bool {
        true
    }

    /// Checks the form of a reply when a node sends it. An error halts the node, and is reported with the line
    /// that replied. The default is [`check_reply_type`].
    fn check_reply(&self, request: &Value, reply: &Value) -> Result<(), String> {
        check_reply_type(request, reply)
    }

    /// Checks the form of an event when a node emits it. An error is handled like one from
    /// [`Workload::check_reply`].
    fn check_event(&self, _event: &Value) -> Result<(), String> {
        Ok(())
    }

    /// Records whatever the checks need to remember about an observation at `node`. The default keeps every
    /// emitted event, in order.
    ///
    /// A search distinguishes states whose ghosts differ, so record as little as possible, and prefer
    /// [`Ghost::insert`] or [`Ghost::push_per_node`] if the order across nodes doesn't matter.
    fn observe(&self, ghost: &mut Ghost, node: NodeId, observation: &Observation) {
        if let Observation::Event(event, _) = observation {
            ghost.push(node, event.clone());
        }
    }

    /// Checks what must hold in every state. This runs after every step of a search, so it should be cheap.
    fn check_safety(&self, _view: &View<'_>) -> Verdict {
        Ok(())
    }

    /// Checks what must hold once faults have healed and the nodes have had time to react.
    ///
    /// A failure counts as a violation right away if nothing more can happen; see
    /// [`crate::properties::NOT_STUCK`]. Requests that a node was handling when it crashed are never answered.
    fn check_liveness(&self, _view: &View<'_>) -> Verdict {
        Ok(())
    }

    /// Returns `true` if a check compares [`Call::invoked`] with [`Call::returned`], as linearizability does. A
    /// search then distinguishes states that differ in that order.
    fn needs_real_time_order(&self) -> bool {
        false
    }

    /// Returns `true` if `operation` is owed progress only because of the events before it. A liveness failure in a
    /// run with such an operation isn't shrunk.
    fn assumes_history(&self, _operation: &str) -> bool {
        false
    }
}

impl fmt::Debug for dyn Workload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// Looks up a workload by name.
pub fn find(name: &str) -> Option<&'static dyn Workload> {
    ALL.iter().copied().find(|workload| workload.name() == name)
}

/// Checks that the reply to a request of type `x` has the type `x_ok` or `error`, as in Maelstrom.
pub fn check_reply_type(request: &Value, reply: &Value) -> Result<(), String> {
    let (asked, found) = (request.kind(), reply.kind());
    if found == "error" || found.strip_suffix("_ok") == Some(asked) {
        return Ok(());
    }
    Err(tr!("The reply to `{asked}` must have the type `{asked}_ok`, not `{found}`"))
}

/// One kind of client operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operation {
    /// The name in menus, such as "Broadcast".
    pub name: &'static str,
    /// The text form, such as "broadcast {message}". The first word becomes the request's `type`, and each slot
    /// becomes a field: a number if it's an integer, and a string otherwise.
    pub syntax: &'static str,
    /// A complete operation, such as "broadcast 7".
    pub example: &'static str,
    /// The pattern for generated load, such as "broadcast {value}". See [`faultline_model::OpForm::template`].
    pub template: &'static str,
    /// The role of the nodes that accept the operation.
    pub role: &'static str,
}

impl Operation {
    /// Creates an operation for the role [`NODE`], whose generated load repeats the example.
    pub const fn new(name: &'static str, syntax: &'static str, example: &'static str) -> Operation {
        Operation { name, syntax, example, template: example, role: NODE }
    }

    /// Sets the pattern for generated load.
    #[must_use]
    pub const fn template(self, template: &'static str) -> Operation {
        Operation { template, ..self }
    }

    /// Sets the role of the nodes that accept the operation.
    #[must_use]
    pub const fn role(self, role: &'static str) -> Operation {
        Operation { role, ..self }
    }

    /// Converts `text` to a request body, or returns `None` if it doesn't match the syntax.
    pub fn request(&self, text: &str) -> Option<Value> {
        let arguments = match_syntax(self.syntax, text)?;
        let slots = self.syntax.split('{').skip(1).filter_map(|rest| rest.split('}').next());
        let mut body = serde_json::json!({ "type": self.syntax.split(' ').next() });
        for (slot, argument) in slots.zip(arguments) {
            body[slot] = argument.parse::<i32>().map_or_else(|_| Json::from(argument), Json::from);
        }
        Some(body.into())
    }
}

/// A node that a workload puts in the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// The value of `node.id`: letters and digits, starting with a letter. Clients are named `c1`, `c2` and so on.
    pub name: String,
    /// The value of `node.role`.
    pub role: &'static str,
    /// The drawing on the stage.
    pub body: Body,
}

impl Member {
    /// Creates a server that runs the learner's code.
    pub fn new(name: impl Into<String>, role: &'static str) -> Member {
        Member { name: name.into(), role, body: Body::Server }
    }

    /// Sets the drawing.
    #[must_use]
    pub fn body(self, body: Body) -> Member {
        Member { body, ..self }
    }
}

/// Something that a node does, or that happens to it, which is visible from outside.
///
/// Replies and events that follow a `node.persist` are observed only once the write is durable.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Observation {
    /// The node is about to run `init`, at the start of the run or after a crash.
    Boot,
    /// The node is about to handle this client request.
    Request(OpId, Value),
    /// The node answered a client.
    Reply {
        /// The operation's id in the history.
        id: OpId,
        /// The request's body.
        request: Value,
        /// The reply's body.
        reply: Value,
    },
    /// The node called `node.emit` with this event, which has a `type`, when its own clock showed this time.
    Event(Value, Time),
}
