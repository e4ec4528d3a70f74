//! Plain, serializable snapshots of a world, for code that is independent of the protocol.
//!
//! The JSON field names are part of the public API (`window.faultline.view()`).

use std::sync::Arc;

use faultline_model::{
    Annotation, Body, Cell, Checker, Duration, Hue, MilestoneRef, Mood, MsgId, NodeId, Prominence, Scope,
    ScreenEntry, Time, Tokens,
};
use serde::{Serialize, Serializer};

use crate::{Action, PlanView, WorkloadView};

/// A snapshot of the entire world.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct WorldView {
    /// The true time, in microseconds.
    pub time: Time,
    /// The number of events so far.
    pub event: u32,
    /// All nodes, in cast order.
    pub nodes: Vec<NodeView>,
    /// The in-flight messages, in send order.
    #[serde(rename = "flights")]
    pub in_flight: Vec<InFlightMessage>,
    /// All links for up to 40 nodes. For larger clusters, only the links with overrides.
    pub links: Arc<[LinkView]>,
    /// The current verdict of every property.
    pub verdicts: Vec<VerdictView>,
    /// Up to 500 upcoming events, in schedule order.
    pub next: Vec<NextView>,
    /// The description of the last event, or `None` at the start of the run.
    pub because: Option<Narration>,
    /// The running or completed workload. `None` if none has started or it was stopped.
    pub workload: Option<WorkloadView>,
    /// Whether the protocol supports [`Action::AddNode`] and [`Action::Remove`].
    #[serde(rename = "elastic")]
    pub supports_membership_changes: bool,
    /// The branch's plan in time order, including completed entries. Only [`crate::Timeline::view`] fills
    /// this in.
    pub plan: Vec<PlanView>,
}

/// The run state of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    /// Running.
    Up,
    /// Running, but with every worker occupied, so new inputs queue.
    Busy,
    /// Suspended without its knowledge.
    Paused,
    /// Crashed.
    Down,
    /// Permanently removed. The node keeps its name and its index in the node list.
    Left,
}

/// A snapshot of one node.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct NodeView {
    /// The internal node id.
    #[serde(skip)]
    pub node: NodeId,
    /// The node's name, such as "S2".
    pub id: String,
    /// The node's fixed role in the cast, such as "acceptor".
    #[serde(rename = "part")]
    pub cast_role: &'static str,
    /// Whether the node is a client.
    #[serde(rename = "client")]
    pub is_client: bool,
    /// The node's run state.
    pub status: Status,
    /// The node's current protocol role, such as "leader". A crashed node retains its last role.
    pub role: String,
    /// A lesson's replacement for the default label of a crashed or paused node.
    #[serde(skip)]
    pub status_label: Option<String>,
    /// The node's drawing.
    pub body: Body,
    /// The node's facial expression while it's running.
    pub mood: Mood,
    /// Whether the node believes that it's the leader or primary.
    #[serde(rename = "leader")]
    pub is_leader: bool,
    /// Whether the node believes that it holds a lock.
    #[serde(skip)]
    pub holds_lock: bool,
    /// The votes that the node is collecting, if any.
    #[serde(skip)]
    pub tokens: Option<Tokens>,
    /// The entries on the user's screen, oldest first, or `None` to derive them from the node's operations.
    #[serde(skip)]
    pub screen: Option<Vec<ScreenEntry>>,
    /// The number of times that the oldest pending request has been sent, or 0 if that isn't shown.
    #[serde(skip)]
    pub attempts: u64,
    /// The hue that represents the role.
    pub hue: Hue,
    /// The node's term, ballot or view number, if the protocol has one.
    pub epoch: Option<u64>,
    /// The protocol's name for its epoch, such as "term".
    pub epoch_name: &'static str,
    /// Short values displayed below the node.
    pub cells: Vec<Cell>,
    /// The running timers.
    pub timers: Vec<TimerView>,
    /// The index of the timer that is drawn as a countdown arc.
    #[serde(rename = "arc")]
    pub timer_arc: Option<usize>,
    /// The clock's offset from true time, in microseconds. Positive means ahead.
    pub offset: i64,
    /// The clock's drift, in parts per million.
    pub drift: i32,
    /// The number of inputs in the inbox.
    #[serde(rename = "inbox")]
    pub inbox_len: usize,
    /// The number of pending disk writes.
    #[serde(rename = "writing")]
    pub pending_writes: usize,
    /// The processing time as a percentage of normal.
    #[serde(rename = "slow")]
    pub slowdown_percent: u32,
    /// The most recent clock synchronization.
    #[serde(rename = "synced")]
    pub last_sync: Option<ClockSyncView>,
    /// The true time at which the clock finishes slewing, if it is slewing.
    #[serde(rename = "slewing")]
    pub slewing_until: Option<Time>,
    /// The disk write latency, if it has been overridden.
    pub disk_latency: Option<Duration>,
    /// The disk write time as a percentage of normal.
    #[serde(rename = "diskSlow")]
    pub disk_slowdown_percent: u32,
    /// Whether the disk is full, which blocks writes.
    pub disk_full: bool,
    /// The number of records corrupted since the disk was last read.
    #[serde(rename = "diskDamaged")]
    pub corrupted_records: usize,
    /// Edges to other nodes, such as the node's successor.
    #[serde(rename = "ties")]
    pub edges: Vec<EdgeView>,
    /// The names of the nodes that this node suspects have failed.
    pub suspects: Vec<String>,
    /// Examples of the operations that the node accepts, such as "write x=1".
    pub operations: Vec<String>,
    /// The Byzantine behaviors available through [`Action::MakeByzantine`].
    #[serde(rename = "lies")]
    pub byzantine_behaviors: Vec<BehaviorView>,
    /// The id of the active Byzantine behavior.
    #[serde(rename = "lying")]
    pub active_behavior: Option<&'static str>,
}

/// A labeled edge from one node to another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct EdgeView {
    /// The name of the target node.
    pub to: String,
    /// The relationship, such as "successor".
    pub label: &'static str,
}

/// A Byzantine behavior that can be enabled on a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct BehaviorView {
    /// The behavior's id, such as "forget-promises".
    pub id: &'static str,
    /// A third-person description of the behavior.
    pub sentence: &'static str,
}

/// The result of a clock synchronization.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ClockSyncView {
    /// The name of the reference node.
    #[serde(rename = "with")]
    pub reference: String,
    /// The round-trip time as measured by the node, in microseconds.
    pub round_trip: Duration,
    /// The correction applied or being slewed in, in microseconds.
    pub correction: i64,
    /// The bound on the remaining error, which is half the round trip, in microseconds.
    pub error: Duration,
}

/// A running timer.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct TimerView {
    /// The timer's lowercase variant name, such as "election".
    pub kind: String,
    /// The true time at which the timer was armed.
    pub armed_at: Time,
    /// The true time at which the timer is scheduled to fire.
    pub due: Time,
    /// The true time that its whole delay would take at the clock's present rate.
    #[serde(skip)]
    pub length: Duration,
    /// The timer's id, for [`Action::Fire`].
    #[serde(rename = "arming")]
    pub id: u32,
}

/// An in-flight message.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct InFlightMessage {
    /// The internal message id.
    #[serde(skip)]
    pub msg_id: MsgId,
    /// The message's display id, such as "m17".
    pub id: String,
    /// The sender.
    #[serde(serialize_with = "serialize_name")]
    pub from: NamedNode,
    /// The receiver.
    #[serde(serialize_with = "serialize_name")]
    pub to: NamedNode,
    /// The variant name, such as "AppendEntries".
    pub kind: String,
    /// A short label for the message's purpose, such as "append".
    pub verb: String,
    /// A short summary of the payload.
    pub text: String,
    /// The value that the message proposes or votes for. A lesson's labels don't change it.
    #[serde(skip)]
    pub value: Option<String>,
    /// The hue for this kind of message.
    pub hue: Hue,
    /// Whether the message is a reply.
    pub reply: bool,
    /// The message's term, ballot or view number, if it has one.
    pub epoch: Option<u64>,
    /// The number of the event that sent the message. 0 means the start of the run.
    pub cause: u32,
    /// The true time at which the message was sent.
    pub sent_at: Time,
    /// The true time at which the message is scheduled to arrive or be lost.
    pub due: Time,
    /// The time at which transmission starts, if the message had to wait for bandwidth.
    pub queued_until: Option<Time>,
    /// The size in bytes, if the link's bandwidth is limited.
    pub bytes: Option<u32>,
    /// Whether the message has been caught or is stalled on a held link. If so, `due` is when it would have arrived.
    pub held: bool,
    /// The percentage of its path at which the message waits, if it has been caught.
    pub caught: Option<u8>,
    /// How the message is drawn outside the workbench.
    #[serde(skip)]
    pub prominence: Prominence,
    /// Whether the network will lose the message. The stage must not reveal this before it happens.
    #[serde(rename = "doomed")]
    pub will_be_lost: bool,
    /// Whether a Byzantine sender forged the message. The receiver cannot tell.
    #[serde(rename = "lie")]
    pub forged: bool,
}

/// A node id paired with the node's name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedNode {
    /// The node's id.
    pub node: NodeId,
    /// The node's name.
    pub name: Arc<str>,
}

fn serialize_name<S: Serializer>(node: &NamedNode, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&node.name)
}

/// A directed link. For each optional setting, `None` means the environment's default.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LinkView {
    /// The sending node.
    #[serde(serialize_with = "serialize_name")]
    pub from: NamedNode,
    /// The receiving node.
    #[serde(serialize_with = "serialize_name")]
    pub to: NamedNode,
    /// Whether the link is cut.
    pub cut: bool,
    /// The loss rate as text, such as "10%".
    pub loss: Option<String>,
    /// The duplication rate as text.
    pub duplication: Option<String>,
    /// Whether the link delivers messages in order.
    pub fifo: Option<bool>,
    /// The latency distribution as text, such as "constant 80ms".
    pub latency: Option<String>,
    /// The bandwidth as text, such as "100KB/s".
    pub bandwidth: Option<String>,
    /// The number of messages waiting for bandwidth.
    #[serde(rename = "queue")]
    pub queue_len: usize,
    /// Whether deliveries are on hold.
    pub held: bool,
    /// The message kinds that the link drops.
    #[serde(rename = "dropped")]
    pub dropped_kinds: Vec<String>,
}

/// The result of checking one property.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct VerdictView {
    /// The property's id, such as "election-safety".
    pub property: String,
    /// A one-sentence statement of the property.
    pub sentence: String,
    /// The paper and section that define the property.
    pub source: String,
    /// The standard correctness condition that the property is an instance of, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub checker: Option<Checker>,
    /// Whether this is a safety, liveness or reachability property.
    pub scope: Scope,
    /// Whether an "always" property holds, or an "eventually" or "sometimes" property has been reached.
    pub holds: bool,
    /// The explanation, if the property does not hold.
    #[serde(rename = "why")]
    pub reason: String,
    /// The names of the nodes involved.
    pub nodes: Vec<String>,
    /// The milestones that led to the violation. [`crate::Timeline::annotations`] has their times.
    #[serde(skip)]
    pub milestones: Vec<MilestoneRef>,
}

impl VerdictView {
    /// Returns `true` if this is an "always" property that does not hold.
    pub fn is_violated(&self) -> bool {
        self.scope == Scope::Always && !self.holds
    }
}

/// An upcoming scheduled event.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct NextView {
    /// A description, such as "S3 receives RequestVote from S1".
    pub text: String,
    /// The true time at which the event is due.
    pub due: Time,
    /// The action that triggers the event immediately.
    #[serde(skip)]
    pub action: Action,
    /// The node where the event occurs.
    #[serde(serialize_with = "serialize_name")]
    pub node: NamedNode,
    /// The message, if the event is a delivery.
    #[serde(skip)]
    pub msg_id: Option<MsgId>,
}

/// The description of an event.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Narration {
    /// The full sentence, such as "S3 receives RequestVote from S2 (term 3): grants its vote."
    pub text: String,
    /// The paper and section of the cited rule, or empty if no rule was cited.
    pub source: String,
    /// The id of the cited rule, or empty if no rule was cited.
    pub rule: String,
    /// The event alone, without a final period: "S3 receives RequestVote from S2 (term 3)".
    #[serde(skip)]
    pub headline: String,
    /// The cited rule as a separate sentence: "Grants its vote."
    #[serde(skip)]
    pub reason: Option<String>,
}

/// A client operation in text form, for display and for history checkers.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Operation {
    /// The client's name.
    pub process: String,
    /// The request, such as "write x=1".
    pub call: String,
    /// The response, or `None` while the operation is pending.
    pub result: Option<String>,
    /// Whether the response reports a failure or an unknown outcome.
    pub failed: bool,
    /// The true time of the invocation.
    pub invoked: Time,
    /// The event number of the invocation, which orders simultaneous operations.
    pub invoked_event: u32,
    /// The true time of the response.
    pub returned: Option<Time>,
    /// The event number of the response.
    pub returned_event: Option<u32>,
}

/// System-wide load counters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Load {
    /// The number of in-flight messages.
    pub in_flight: u32,
    /// The number of inputs in all inboxes.
    pub queued_inputs: u32,
    /// The number of pending disk writes.
    pub pending_writes: u32,
    /// The number of servers that are neither crashed nor paused.
    pub running_servers: u32,
    /// The total number of servers.
    pub servers: u32,
}

/// An annotation recorded with [`faultline_model::Cx::annotate`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AnnotationRecord {
    /// The number of the event that recorded the annotation. 0 means the start of the run.
    pub event: u32,
    /// The node whose handler recorded the annotation.
    pub node: NodeId,
    /// The true time of the event.
    pub at: Time,
    /// The annotation itself.
    pub annotation: Annotation,
}

/// One sample of a metric.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Measurement {
    /// The number of the event that recorded the sample. 0 means the start of the run.
    pub event: u32,
    /// The name of the metric.
    pub series: &'static str,
    /// The node that recorded the sample.
    #[serde(skip)]
    pub node: NodeId,
    /// The true time of the event.
    pub at: Time,
    /// The measured value.
    pub value: i64,
}
