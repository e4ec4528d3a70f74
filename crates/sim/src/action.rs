//! Actions: plain-data descriptions of every state transition.
//!
//! To add an action, add a variant to [`Act`], an arm to [`Act::map_ids`] and a row to the verb table, all
//! in this file. Then implement it in `apply.rs`, describe its event in `event.rs` and `narrate.rs`, and,
//! unless its only argument is a node, add its syntax in `script/`.

use faultline_i18n::translate;
use faultline_model::{Bandwidth, Cast, Correction, Duration, Latency, MsgId, NodeId, Probability};
use serde::{Deserialize, Serialize};

use crate::Workload;
use crate::script::{MessageRef, Peer, TimerRef};

/// An [`Act`] whose nodes, messages and timers have been resolved to ids.
///
/// Passing one to [`crate::AnyWorld::apply`] is the only way to intervene in a world.
pub type Action = Act<NodeId, NodeId, MsgId, u32>;

/// A state transition, triggered by the scheduler, the user or a search.
///
/// `N` identifies a node, `P` the far end of a link, `M` an in-flight message and `T` a timer. The defaults
/// are the symbolic references that scripts use; [`Action`] uses ids instead.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Act<N = String, P = Peer, M = MessageRef, T = TimerRef> {
    /// Delivers a message now, regardless of its latency.
    Deliver(M),
    /// Fires a timer now. The timer's id is [`crate::TimerView::id`].
    Fire(N, T),
    /// Completes the node's oldest batch of pending disk writes now.
    Sync(N),
    /// Makes the node finish its current job or process the next input in its inbox.
    #[serde(rename = "take")]
    ProcessNext(N),

    /// Submits a client operation, given as text such as "write x=1", to a node.
    Invoke(N, String),

    /// Drops a message.
    Drop(M),
    /// Postpones the arrival of a message by the given duration.
    Delay(M, Duration),
    /// Puts a second copy of a message in flight.
    Duplicate(M),

    /// Cuts a directed link. Messages sent on it, or arriving while it is cut, are lost.
    Cut(N, P),
    /// Restores a directed link that was cut.
    Heal(N, P),
    /// Cuts all links between groups in both directions and heals the links within each group. Nodes
    /// outside every group are unaffected.
    Partition(Vec<Vec<N>>),
    /// Heals every link.
    HealAll,
    /// Sets the probability that a message sent on a directed link is lost.
    #[serde(rename = "lose")]
    SetLoss(N, P, Probability),
    /// Sets the latency of a directed link. `None` restores the environment's default.
    Latency(N, P, Option<Latency>),

    /// Crashes a node. It loses its memory and pending writes but keeps its disk.
    Crash(N),
    /// Restarts a crashed node, with either its old disk or an empty one.
    Restart(N, Disk),
    /// Suspends a node without its knowledge. Incoming inputs queue in its inbox.
    Pause(N),
    /// Resumes a paused node.
    Resume(N),

    /// Sets the node's clock offset from true time, in microseconds. Positive means ahead.
    Skew(N, i64),
    /// Sets the node's clock drift, in parts per million.
    Drift(N, i32),
    /// Sets the node's processing time as a percentage of normal, so 200 is half speed.
    Slow(N, u32),

    // Shareable links encode variants by index, so new variants must go at the end.
    /// Sets the probability that a message sent on a directed link is duplicated.
    #[serde(rename = "repeat")]
    SetDuplication(N, P, Probability),
    /// Sets whether a directed link delivers messages in FIFO order.
    #[serde(rename = "order")]
    SetFifo(N, P, bool),

    /// Starts a workload, replacing the current one.
    Workload(Box<Workload<N>>),
    /// Stops the current workload.
    EndWorkload,
    /// Issues the next operation of the given workload session now. See [`crate::NextView`].
    #[serde(rename = "arrive")]
    IssueNextRequest(u32),
    /// Adds a node, if the protocol supports membership changes.
    #[serde(rename = "add")]
    AddNode,
    /// Removes a node permanently, if the protocol supports membership changes.
    Remove(N),
    /// Enables one of the protocol's Byzantine behaviors on a node, by id.
    #[serde(rename = "lie")]
    MakeByzantine(N, String),
    /// Disables the node's Byzantine behavior.
    #[serde(rename = "honest")]
    MakeHonest(N),
    /// Does nothing. Records a planned action that could not be performed, and the reason.
    Skip(String),

    /// Drops all current and future messages of one kind on a directed link, until
    /// [`Act::StopDropping`]. The kind is case-insensitive.
    DropAll(N, P, String),
    /// Stops dropping messages of one kind on a directed link.
    #[serde(rename = "let-through")]
    StopDropping(N, P, String),
    /// Holds all current and future messages on a directed link until [`Act::Release`]. A held message
    /// can still be delivered, dropped or delayed manually.
    Hold(N, P),
    /// Releases a held link. Overdue messages arrive immediately in the order they were sent, and the
    /// rest arrive on schedule.
    Release(N, P),
    /// Sets the bandwidth of a directed link. `None` restores the environment's default.
    Bandwidth(N, P, Option<Bandwidth>),

    /// Kills the node's process. Unlike after a crash, writes already handed to the operating system
    /// still reach the disk, but messages waiting on those writes are never sent.
    Kill(N),

    /// Moves the node's clock forward or backward by this many microseconds. Timers are unaffected.
    #[serde(rename = "jump")]
    JumpClock(N, i64),
    /// Synchronizes the first node's clock with the second's in one message exchange (Cristian 1989).
    /// The remaining error is at most half the round-trip time.
    SyncClock(N, N, Correction),

    /// Sets the node's disk write latency. `None` restores the environment's default.
    DiskLatency(N, Option<Duration>),
    /// Sets the node's disk write time as a percentage of normal, so 300 is three times slower.
    DiskSlow(N, u32),
    /// Marks the node's disk as full (`true`) or frees space (`false`). While it is full, new writes and
    /// the effects that follow them are blocked.
    DiskFull(N, bool),
    /// Corrupts a random record on the node's disk. The node detects the bad checksum at its next restart.
    Corrupt(N),

    /// Stops a message where it is. It waits there until it's delivered or dropped.
    Catch(M),
    /// Sets one of the protocol's [live knobs](faultline_model::Protocol::LIVE_KNOBS), or the network's `loss` or
    /// `latency`, by name and value. Only later events are affected.
    Tune(String, String),
}

/// The result of mapping both endpoints of a link.
type Endpoints<N, P, E> = Result<(N, P), E>;

impl<N, P, M, T> Act<N, P, M, T> {
    /// Converts the action's node, link, message and timer references with the given functions.
    ///
    /// # Errors
    ///
    /// Returns the first error from any of the functions.
    pub fn map_ids<N2, P2, M2, T2, E>(
        &self,
        map_node: &dyn Fn(&N) -> Result<N2, E>,
        map_link: &dyn Fn(&N, &P) -> Endpoints<N2, P2, E>,
        map_message: &dyn Fn(&M) -> Result<M2, E>,
        map_timer: &dyn Fn(&N, &T) -> Result<T2, E>,
    ) -> Result<Act<N2, P2, M2, T2>, E> {
        Ok(match self {
            Act::Deliver(msg_id) => Act::Deliver(map_message(msg_id)?),
            Act::Fire(node, timer) => Act::Fire(map_node(node)?, map_timer(node, timer)?),
            Act::Sync(node) => Act::Sync(map_node(node)?),
            Act::ProcessNext(node) => Act::ProcessNext(map_node(node)?),
            Act::Invoke(node, text) => Act::Invoke(map_node(node)?, text.clone()),
            Act::Drop(msg_id) => Act::Drop(map_message(msg_id)?),
            Act::Delay(msg_id, delay) => Act::Delay(map_message(msg_id)?, *delay),
            Act::Duplicate(msg_id) => Act::Duplicate(map_message(msg_id)?),
            Act::Cut(from, to) => map_link(from, to).map(|(from, to)| Act::Cut(from, to))?,
            Act::Heal(from, to) => map_link(from, to).map(|(from, to)| Act::Heal(from, to))?,
            Act::Partition(groups) => {
                let map_group = |group: &Vec<N>| group.iter().map(map_node).collect();
                Act::Partition(groups.iter().map(map_group).collect::<Result<_, E>>()?)
            }
            Act::HealAll => Act::HealAll,
            Act::SetLoss(from, to, rate) => {
                map_link(from, to).map(|(from, to)| Act::SetLoss(from, to, *rate))?
            }
            Act::Latency(from, to, latency) => {
                map_link(from, to).map(|(from, to)| Act::Latency(from, to, *latency))?
            }
            Act::Crash(node) => Act::Crash(map_node(node)?),
            Act::Restart(node, disk) => Act::Restart(map_node(node)?, *disk),
            Act::Pause(node) => Act::Pause(map_node(node)?),
            Act::Resume(node) => Act::Resume(map_node(node)?),
            Act::Skew(node, micros) => Act::Skew(map_node(node)?, *micros),
            Act::Drift(node, ppm) => Act::Drift(map_node(node)?, *ppm),
            Act::Slow(node, percent) => Act::Slow(map_node(node)?, *percent),
            Act::SetDuplication(from, to, rate) => {
                map_link(from, to).map(|(from, to)| Act::SetDuplication(from, to, *rate))?
            }
            Act::SetFifo(from, to, fifo) => {
                map_link(from, to).map(|(from, to)| Act::SetFifo(from, to, *fifo))?
            }
            Act::Workload(spec) => Act::Workload(Box::new(spec.map_clients(map_node)?)),
            Act::EndWorkload => Act::EndWorkload,
            Act::IssueNextRequest(session) => Act::IssueNextRequest(*session),
            Act::AddNode => Act::AddNode,
            Act::Remove(node) => Act::Remove(map_node(node)?),
            Act::MakeByzantine(node, behavior) => Act::MakeByzantine(map_node(node)?, behavior.clone()),
            Act::MakeHonest(node) => Act::MakeHonest(map_node(node)?),
            Act::Skip(reason) => Act::Skip(reason.clone()),
            Act::DropAll(from, to, kind) => {
                map_link(from, to).map(|(from, to)| Act::DropAll(from, to, kind.clone()))?
            }
            Act::StopDropping(from, to, kind) => {
                map_link(from, to).map(|(from, to)| Act::StopDropping(from, to, kind.clone()))?
            }
            Act::Hold(from, to) => map_link(from, to).map(|(from, to)| Act::Hold(from, to))?,
            Act::Release(from, to) => map_link(from, to).map(|(from, to)| Act::Release(from, to))?,
            Act::Bandwidth(from, to, bandwidth) => {
                map_link(from, to).map(|(from, to)| Act::Bandwidth(from, to, *bandwidth))?
            }
            Act::Kill(node) => Act::Kill(map_node(node)?),
            Act::JumpClock(node, micros) => Act::JumpClock(map_node(node)?, *micros),
            Act::SyncClock(node, reference, correction) => {
                Act::SyncClock(map_node(node)?, map_node(reference)?, *correction)
            }
            Act::DiskLatency(node, latency) => Act::DiskLatency(map_node(node)?, *latency),
            Act::DiskSlow(node, percent) => Act::DiskSlow(map_node(node)?, *percent),
            Act::DiskFull(node, full) => Act::DiskFull(map_node(node)?, *full),
            Act::Corrupt(node) => Act::Corrupt(map_node(node)?),
            Act::Catch(msg_id) => Act::Catch(map_message(msg_id)?),
            Act::Tune(knob, value) => Act::Tune(knob.clone(), value.clone()),
        })
    }
}

/// Generates [`VERBS`], [`Verb`] and the verb-related methods of [`Act`] from a table. Each row lists:
///
/// 1. `fault`, or `other` for client requests, repairs and scheduler actions.
/// 2. The verb's keyword.
/// 3. Its variants. A variant in brackets takes a node as its only argument.
/// 4. If lessons can offer the verb, `=` followed by its [`Verb`] variant and description.
macro_rules! verbs {
    ($($kind:ident $verb:literal $([$unary:ident])? $($act:ident)* $(= $variant:ident $text:literal)?;)+) => {
        /// The verbs of all actions, as spelled in lesson goals.
        pub const VERBS: &[&str] = &[$($verb),+];

        /// A kind of fault or other intervention, without its target. A lesson's palette and [`crate::Chaos`] select
        /// from these. Each implies its inverse, such as heal or resume.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
        #[serde(rename_all = "kebab-case")]
        pub enum Verb {
            $($(#[doc = $text] $variant,)?)+
        }

        impl Verb {
            /// All interventions that lessons can offer.
            pub const ALL: &[Verb] = &[$($(Verb::$variant,)?)+];

            /// Returns the verb's script keyword.
            pub fn keyword(self) -> &'static str {
                match self {
                    $($(Verb::$variant => $verb,)?)+
                }
            }

            /// Returns the verb of `action`, or `None` if lessons cannot offer it.
            pub fn from_action(action: &Action) -> Option<Verb> {
                match action.verb() {
                    $($($verb => Some(Verb::$variant),)?)+
                    _ => None,
                }
            }
        }

        impl<N, P, M, T> Act<N, P, M, T> {
            /// Returns the action's script keyword. Two-word keywords are hyphenated, as in "drop-all".
            pub fn verb(&self) -> &'static str {
                match self {
                    $($(Act::$unary(_) => $verb,)? $(Act::$act { .. } => $verb,)*)+
                }
            }

            /// Returns `true` if the action injects a fault.
            pub fn is_fault(&self) -> bool {
                match self {
                    Act::Restart(_, Disk::Kept) | Act::DiskFull(_, false) => false,
                    $($(Act::$unary(_) => verbs!($kind),)? $(Act::$act { .. } => verbs!($kind),)*)+
                }
            }

            /// Returns the constructor for a verb whose only argument is a node, as in "pause S2".
            pub fn node_constructor(verb: &str) -> Option<fn(N) -> Self> {
                match verb {
                    $($($verb => Some(Act::$unary),)?)+
                    _ => None,
                }
            }

            /// Returns the action's node if that is its only argument.
            pub(crate) fn only_node(&self) -> Option<&N> {
                match self {
                    $($(Act::$unary(node) => Some(node),)?)+
                    _ => None,
                }
            }
        }
    };
    (fault) => { true };
    (other) => { false };
}

verbs! {
    other "deliver" Deliver;
    other "fire" Fire;
    other "sync" [Sync];
    other "take" [ProcessNext];
    other "invoke" Invoke;
    fault "drop" Drop = Drop "Drop a message.";
    fault "delay" Delay = Delay "Delay a message.";
    fault "duplicate" Duplicate = Duplicate "Duplicate a message.";
    fault "lose" SetLoss = Loss "Set a link's packet loss rate.";
    fault "repeat" SetDuplication;
    fault "order" SetFifo;
    fault "latency" Latency = Latency "Set a link's latency.";
    fault "cut" Cut = Cut "Cut a directed link.";
    fault "partition" Partition = Partition "Partition the network into groups.";
    other "heal" Heal HealAll;
    fault "crash" [Crash] Kill = Crash "Crash a node, erasing its memory.";
    fault "restart" Restart = Restart "Restart a crashed node.";
    fault "pause" [Pause] = Pause "Pause a node without its knowledge.";
    other "resume" [Resume];
    fault "skew" Skew = Skew "Offset a node's clock from true time.";
    fault "drift" Drift = Drift "Make a node's clock run fast or slow.";
    fault "slow" Slow = Slow "Slow a node down.";
    fault "drop-all" DropAll = DropAll "Drop every message of one kind on a directed link.";
    other "let-through" StopDropping;
    fault "hold" Hold = Hold "Hold all messages on a directed link until it is released.";
    other "release" Release;
    fault "bandwidth" Bandwidth = Bandwidth "Limit the bandwidth of a directed link.";
    fault "jump" JumpClock = Jump "Make a node's clock jump.";
    other "sync-clock" SyncClock = SyncClock "Synchronize a node's clock with another node's.";
    fault "disk" DiskLatency DiskSlow DiskFull = Disk "Make a node's disk slow or full.";
    fault "corrupt" [Corrupt] = Corrupt "Corrupt a record on a node's disk.";
    other "add" AddNode = Add "Add a node.";
    fault "remove" [Remove] = Remove "Remove a node permanently.";
    fault "lie" MakeByzantine = Lie "Make a node Byzantine.";
    other "honest" [MakeHonest];
    other "workload" Workload EndWorkload = Workload "Start or stop a client workload.";
    other "arrive" IssueNextRequest;
    other "skip" Skip;
    other "catch" Catch;
    other "tune" Tune;
}

/// The state of a node's disk after a restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Disk {
    /// The disk retains all completed writes.
    Kept,
    /// The disk is wiped.
    Empty,
}

impl Action {
    /// Returns `true` if the scheduler performs this kind of action on its own as time advances.
    pub fn is_scheduled(&self) -> bool {
        matches!(
            self,
            Action::Deliver(_)
                | Action::Fire(..)
                | Action::Sync(_)
                | Action::ProcessNext(_)
                | Action::IssueNextRequest(_)
        )
    }
}

/// The error returned when an action is not possible in the current state.
///
/// The message is translated, so it is for display only.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct ActionError(pub String);

impl ActionError {
    pub(crate) fn err<T>(reason: impl Into<String>) -> Result<T, ActionError> {
        Err(ActionError(reason.into()))
    }

    /// Creates an error from a `msg!` template with a `{node}` placeholder.
    pub(crate) fn for_node(cast: &Cast, node: NodeId, template: &str) -> ActionError {
        ActionError(translate(template).replace("{node}", cast.name(node)))
    }

    /// Creates an error from a `msg!` template with a `{link}` placeholder.
    pub(crate) fn for_link(cast: &Cast, from: NodeId, to: NodeId, template: &str) -> ActionError {
        ActionError(translate(template).replace("{link}", &format!("{}→{}", cast.name(from), cast.name(to))))
    }
}

#[cfg(test)]
#[test]
fn schema_describes_every_verb() {
    let schema = serde_json::to_value(schemars::schema_for!(Verb)).unwrap();
    let verbs = schema["oneOf"].as_array().unwrap();
    assert_eq!(verbs.len(), Verb::ALL.len());
    assert_eq!(verbs[3]["const"], "loss");
    assert_eq!(verbs[3]["description"], "Set a link's packet loss rate.");
}
