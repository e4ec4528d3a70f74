//! The lab's [`Protocol`], which hands each event to a JavaScript handler and carries out its effects.
//!
//! A handler takes the node's state as canonical JSON, and returns the new state and a list of effects. The module
//! is evaluated afresh for every call and the globals are frozen, which makes the handler a pure function. Source
//! lines, logs and error messages never reach a digest or a fingerprint.

use std::cell::RefCell;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use faultline_model::prelude::*;
use faultline_model::{Annotation, Member as CastMember, Purpose};
use serde::Serializer;
use serde_json::json;

use crate::cluster::{self, CastRole, Cluster, Invocation, Sender};
use crate::display::{self, Record};
use crate::outcome::{Effect, Outcome};
use crate::workload::{self, Ghost, Member, Observation};
use crate::{CodeError, Config, ErrorKind, Message, Request, Response, Timer, Value, properties};

/// The lab's identifier in scenarios and links.
pub const SLUG: &str = "lab";

const RANDOM: Purpose = Purpose::new("lab-random");
/// The `msg_id` of a probe, which no real request has.
const PROBE: OpId = OpId(0);

const MAX_TIMERS: usize = 500;
/// A node that sends more than this many messages within [`FLOOD_WINDOW`] is halted.
const MAX_SENDS_PER_WINDOW: u32 = 2_000;
const FLOOD_WINDOW: Duration = Duration::millis(100);

/// A node that runs JavaScript.
#[derive(Clone, Debug)]
pub struct Node {
    id: NodeId,
    pub(crate) cluster: Rc<Cluster>,
    pub(crate) state: Value,
    /// The last value passed to `node.persist`, which may not be durable yet.
    pub(crate) disk: Option<Value>,
    /// The client requests that await a reply. A crash closes the client's connection.
    requests: Vec<(OpId, Value)>,
    /// For each pending write, oldest first, the replies and events that become visible when it completes.
    held: Vec<Vec<Observation>>,
    /// The error that halted the node.
    pub(crate) error: Option<Rc<CodeError>>,

    // The remaining fields aren't hashed. They're for display, or mirror what the simulator already tracks.
    pub(crate) timers: Vec<Timer>,
    /// The value of the last write that completed.
    pub(crate) durable: Option<Value>,
    /// The observations of the current event, until [`Protocol::update_ghost`] takes them.
    observations: RefCell<Vec<Observation>>,
    /// The start of the current flood window, and the number of messages sent since.
    recent_sends: (Time, u32),
    /// The state's fields in the order that `init` created them.
    pub(crate) fields: Rc<[String]>,
    last_outcome: Option<Rc<Outcome>>,
}

type Ctx<'a> = Cx<'a, Node>;

impl Node {
    pub(crate) fn member(&self) -> &Member {
        &self.cluster.peer(self.id).member
    }

    pub(crate) fn last_outcome(&self) -> Option<&Rc<Outcome>> {
        self.last_outcome.as_ref()
    }

    fn invocation<'a>(
        &'a self,
        handler: &'a str,
        input: Option<&'a Value>,
        sender: Sender,
    ) -> Invocation<'a> {
        Invocation { node: self.id, handler, state: &self.state, disk: self.disk.as_ref(), input, sender }
    }

    /// Calls the handler for `request` and returns its reply, discarding all other effects.
    pub(crate) fn probe(&self, request: &Value, now: Time) -> Result<Option<Value>, CodeError> {
        if self.error.is_some() {
            return Ok(None);
        }
        let invocation = self.invocation(request.kind(), Some(request), Sender::Client(PROBE));
        let outcome = self.cluster.call(invocation, now, || 0);
        if let Some(error) = &outcome.error {
            return Err(error.clone());
        }
        for (effect, line) in &outcome.effects {
            if let Effect::Reply(PROBE, reply) = effect {
                return self.check_reply(request, reply, *line).map(|()| Some(reply.clone()));
            }
        }
        Ok(None)
    }

    fn check_reply(&self, request: &Value, reply: &Value, line: Option<u32>) -> Result<(), CodeError> {
        let checked = self.cluster.workload.check_reply(request, reply);
        checked.map_err(|message| CodeError::new(ErrorKind::Misuse, message, line))
    }

    /// Calls a handler and applies its outcome. A halted node ignores its inputs.
    fn handle(&mut self, handler: &str, input: Option<&Value>, sender: Sender, cx: &mut Ctx<'_>) {
        self.last_outcome = None;
        if self.error.is_some() {
            return;
        }
        let now = cx.time_of_day();
        let draw = || cx.random_between(RANDOM, 0, u64::MAX);
        let outcome = self.cluster.call(self.invocation(handler, input, sender), now, draw);
        for line in &outcome.logs {
            cx.annotate(Annotation::Log(line.clone()));
        }
        // `persist` behaves like a blocking write, so later handlers' effects wait for it too.
        if !self.held.is_empty() {
            cx.flush();
        }
        if let Some(state) = &outcome.state {
            self.state = state.clone();
        }
        let applied = outcome.effects.iter().try_for_each(|(effect, line)| self.apply(effect, *line, cx));
        if let Some(error) = applied.err().or_else(|| outcome.error.clone()) {
            self.error = Some(Rc::new(error));
            self.timers.drain(..).for_each(|timer| cx.cancel_timer(timer));
        }
        self.last_outcome = Some(outcome);
    }

    fn apply(&mut self, effect: &Effect, line: Option<u32>, cx: &mut Ctx<'_>) -> Result<(), CodeError> {
        match effect {
            Effect::Send(to, message) => {
                self.count_send(cx.monotonic_time(), line)?;
                cx.send(*to, message.clone());
            }
            Effect::Reply(id, reply) => {
                // A second reply to the same request is ignored.
                let Some(index) = self.requests.iter().position(|(open, _)| open == id) else {
                    return Ok(());
                };
                let (id, request) = self.requests.remove(index);
                self.check_reply(&request, reply, line)?;
                cx.reply(id, Response(reply.clone()));
                self.publish(Observation::Reply { id, request, reply: reply.clone() });
            }
            Effect::Emit(event) => self.publish(Observation::Event(event.clone(), cx.time_of_day())),
            Effect::Persist(value) => {
                self.disk = Some(value.clone());
                self.held.push(vec![]);
                cx.persist(value.clone());
            }
            Effect::SetTimer(timer, delay) => {
                if !self.timers.contains(timer) {
                    if self.timers.len() >= MAX_TIMERS {
                        let message = tr!("A node can have at most {limit} timers set", limit = MAX_TIMERS);
                        return Err(CodeError::new(ErrorKind::Flood, message, line));
                    }
                    self.timers.push(timer.clone());
                }
                cx.set_timer(timer.clone(), *delay);
            }
            Effect::ClearTimer(pattern) => {
                let matches = |timer: &mut Timer| {
                    timer.name == pattern.name && (pattern.data.is_none() || timer.data == pattern.data)
                };
                self.timers.extract_if(.., matches).for_each(|timer| cx.cancel_timer(timer));
            }
        }
        Ok(())
    }

    /// Makes an observation visible now, or when the latest pending write completes.
    fn publish(&mut self, observation: Observation) {
        self.held.last_mut().unwrap_or(self.observations.get_mut()).push(observation);
    }

    fn count_send(&mut self, now: Time, line: Option<u32>) -> Result<(), CodeError> {
        let (start, count) = self.recent_sends;
        let is_in_window = start <= now && now < start + FLOOD_WINDOW;
        self.recent_sends = if is_in_window { (start, count + 1) } else { (now, 1) };
        if self.recent_sends.1 <= MAX_SENDS_PER_WINDOW {
            return Ok(());
        }
        let message = tr!(
            "This node floods the network with over {limit} messages in {window}. Look for messages that keep triggering each other",
            limit = MAX_SENDS_PER_WINDOW,
            window = FLOOD_WINDOW
        );
        Err(CodeError::new(ErrorKind::Flood, message, line))
    }
}

impl Hash for Node {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (&self.state, &self.disk, &self.requests, &self.held, self.error.is_some()).hash(hasher);
    }
}

impl Serialize for Node {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let extra = self.disk.as_ref().map(|disk| ("node.disk", disk));
        Record { name: "Node", value: &self.state, order: &self.fields, extra }.serialize(serializer)
    }
}

impl Protocol for Node {
    type Msg = Message;
    type Timer = Timer;
    type Op = Request;
    type Ret = Response;
    type Durable = Value;
    type Ghost = Ghost;
    type Params = Config;

    const METADATA: Metadata = Metadata {
        slug: SLUG,
        name: msg!("Code lab"),
        claim: msg!("Runs a protocol that you write in JavaScript."),
        source: "Kingsbury: Maelstrom, a workbench for learning distributed systems by writing your own.",
        default_servers: 3,
        rules: &[],
    };

    const SEARCH_HINTS: SearchHints<Node> = SearchHints {
        needs_real_time_order: |config| config.workload.needs_real_time_order(),
        ..SearchHints::NONE
    };

    fn cast(config: &Config, servers: usize) -> Cast {
        let Config { workload, topology, .. } = *config;
        let join = |member: Member| {
            CastMember::new(member.name, CastRole { role: member.role, workload, topology }.intern())
        };
        workload.members(servers.clamp(1, Config::MAX_NODES)).into_iter().map(join).collect()
    }

    fn is_linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        cluster::is_linked(cast, from, to)
    }

    fn boot(disk: Option<Value>, cx: &mut Ctx<'_>) -> Node {
        let mut node = Node {
            id: cx.me(),
            cluster: Rc::clone(Cluster::of(cx.params(), cx.cast())),
            state: Value::from_canonical("{}"),
            durable: disk.clone(),
            disk,
            requests: vec![],
            held: vec![],
            error: None,
            timers: vec![],
            observations: RefCell::new(vec![Observation::Boot]),
            recent_sends: (Time::ZERO, 0),
            fields: Rc::default(),
            last_outcome: None,
        };
        node.handle("init", None, Sender::Nobody, cx);
        node.fields = node.last_outcome().map(|outcome| Rc::clone(&outcome.fields)).unwrap_or_default();
        node
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Ctx<'_>) {
        self.handle(message.kind, Some(&message.body), Sender::Node(from), cx);
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Ctx<'_>) {
        self.timers.retain(|other| *other != timer);
        self.handle(timer.name, timer.data.as_ref(), Sender::Nobody, cx);
    }

    fn on_request(&mut self, id: OpId, request: Request, cx: &mut Ctx<'_>) {
        let Some(body) = request.body(self.cluster.workload) else {
            self.last_outcome = None;
            // Maelstrom's code for an unsupported operation.
            let error = json!({ "type": "error", "code": 10, "text": "not supported" });
            return cx.reply(id, Response(error.into()));
        };
        self.requests.push((id, body.clone()));
        self.observations.get_mut().push(Observation::Request(id, body.clone()));
        self.handle(body.kind(), Some(body), Sender::Client(id), cx);
    }

    fn on_persisted(&mut self, value: &Value, _: &mut Ctx<'_>) {
        self.durable = Some(value.clone());
        let released = self.held.remove(0);
        self.observations.get_mut().extend(released);
    }

    fn update_ghost(&self, me: NodeId, shared: &mut Rc<Ghost>) {
        let observations = self.observations.take();
        if observations.is_empty() {
            return;
        }
        let mut ghost = Ghost::clone(shared);
        for observation in &observations {
            self.cluster.workload.observe(&mut ghost, me, observation);
        }
        if !ghost.ptr_eq(shared) {
            *shared = Rc::new(ghost);
        }
    }

    fn properties() -> Vec<Property<Node>> {
        properties::all()
    }
}

impl ProtocolDisplay for Node {
    type DisplayState = ();

    fn summary(&self, _: &Config, _: &Cast, _: &()) -> NodeSummary {
        let Member { role, body, .. } = *self.member();
        let summary = match self.error {
            Some(_) => NodeSummary::new(msg!("halted"), body, Hue::Red).mood(Mood::Worried),
            None => NodeSummary::new(if role == workload::NODE { "" } else { role }, body, Hue::Slate),
        };
        summary.cells(display::cells(&self.state, &self.fields))
    }

    fn label(message: &Message, _: &Cast) -> MessageLabel {
        display::label(message)
    }
}
