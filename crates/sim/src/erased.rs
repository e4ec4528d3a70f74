//! The boundary between the simulator and a protocol's types.
//!
//! The simulator isn't generic, so it's compiled once instead of once per protocol. It stores states, messages and
//! timers behind the traits in this file, and calls the protocol through [`AnyProtocol`]. [`typed`] implements them
//! all, and is the only place that converts the values back.

pub(crate) mod typed;

use std::any::Any;
use std::cell::Cell;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use faultline_model::{
    Annotation, Cast, Citations, Correction, Duration, Kind, Member, MessageLabel, Metadata, NodeEnv, NodeId,
    NodeSummary, OpForm, OpId, Reason, Renaming, Rng, StableHasher, Time, TimerChange,
};

use crate::network::MessageSlab;
use crate::slot::{Input, SharedSlot};
use crate::{BehaviorView, Tree};

/// A value of any of a protocol's types.
pub(crate) trait Value: Any {
    /// Hashes the value, with its node ids mapped through `renaming` if there is one.
    fn hash(&self, renaming: Option<&Renaming>, hasher: &mut StableHasher);
}

/// The protocol state of a node, and its display state.
pub(crate) trait State: Value {
    fn clone_box(&self) -> Box<dyn State>;
    /// Overwrites `self` with a state of the same protocol.
    fn copy_from(&mut self, other: &dyn State);
    fn display(&self) -> &dyn Any;
    fn tree(&self) -> Tree;
}

/// The payload of a message. Forks and duplicates share it.
pub(crate) trait Message: Value {
    /// Returns the variant name, such as "AppendEntries".
    fn kind(&self) -> &'static str;
    fn epoch(&self) -> Option<u64>;
    /// Adds the payload to `digest`, if there is one, and returns its kind and epoch. Every delivery needs all three.
    fn describe(&self, digest: Option<&mut StableHasher>) -> (&'static str, Option<u64>);
    /// Returns the size in bytes, if the protocol defines it.
    fn size(&self) -> Option<u32>;
    fn deadline(&self) -> Option<Time>;
    fn label(&self, cast: &Cast) -> MessageLabel;
    fn tree(&self) -> Tree;
    /// Returns the cached hashes of the message. They include its sender and receiver, which never change.
    fn hashes(&self) -> &Hashes;
}

/// The value that a protocol passes to `set_timer`.
pub(crate) trait TimerValue: Value {
    /// Returns the variant name, such as "Election".
    fn kind(&self) -> &'static str;
    fn equals(&self, other: &dyn TimerValue) -> bool;
}

/// A timer. Setting a timer replaces a running one that is equal to it.
#[derive(Clone, Debug)]
pub(crate) struct Timer {
    /// The hash of `value`, which settles most comparisons.
    pub hash: u64,
    pub value: Rc<dyn TimerValue>,
}

impl PartialEq for Timer {
    #[inline(always)]
    fn eq(&self, other: &Timer) -> bool {
        self.hash == other.hash && (Rc::ptr_eq(&self.value, &other.value) || self.value.equals(&*other.value))
    }
}

/// The counterpart of [`faultline_model::Effect`].
#[derive(Clone, Debug)]
pub(crate) enum Effect {
    Send { to: NodeId, msg: Rc<dyn Message> },
    Reply { op: OpId, ret: Rc<dyn Value> },
    Persist(Rc<dyn Value>),
    Flush,
    Work(Duration),
}

/// The counterpart of [`faultline_model::Outbox`]. Its lists are in reverse order, because popping is several times
/// faster than draining in size-optimized WebAssembly.
#[derive(Debug, Default)]
pub(crate) struct Outbox {
    pub effects: Vec<Effect>,
    pub timers: Vec<TimerChange<Timer>>,
    pub rules: Citations,
    pub reason: Option<Reason>,
    pub correction: Option<(i64, Correction)>,
    pub measurements: Vec<(&'static str, i64)>,
    pub annotations: Vec<Annotation>,
}

impl Outbox {
    #[inline(never)]
    fn take_records(
        &mut self,
        measurements: &mut Vec<(&'static str, i64)>,
        annotations: &mut Vec<Annotation>,
    ) {
        while let Some(measurement) = measurements.pop() {
            self.measurements.push(measurement);
        }
        while let Some(annotation) = annotations.pop() {
            self.annotations.push(annotation);
        }
    }
}

/// The moment at which an operation is invoked or returns.
#[derive(Clone, Copy)]
pub(crate) struct Stamp {
    pub at: Time,
    pub event: u32,
}

/// A protocol with its knobs, and the parts of a run that only its properties read: the client history and the ghost
/// state. Undocumented methods call their namesakes in [`faultline_model::Protocol`].
pub(crate) trait AnyProtocol: Any {
    fn clone_box(&self) -> Box<dyn AnyProtocol>;
    /// Overwrites `self` with `other`. Returns `false` and does nothing if `other` is a different protocol.
    fn copy_from(&mut self, other: &dyn AnyProtocol) -> bool;
    /// Stops updating the nodes' display state, which a search never reads.
    fn freeze_display(&mut self);

    fn metadata(&self) -> &'static Metadata;
    fn is_linked(&self, cast: &Cast, from: NodeId, to: NodeId) -> bool;
    fn is_colocated(&self, cast: &Cast, from: NodeId, to: NodeId) -> bool;
    fn latency(&self, from: NodeId, to: NodeId) -> Option<faultline_model::Latency>;
    fn needs_worker(&self, msg: Option<&dyn Message>) -> bool;
    fn summary(&self, state: &dyn State, cast: &Cast) -> NodeSummary;

    /// Returns the operations that a role accepts.
    fn forms(&self, role: &str) -> Vec<OpForm>;
    /// Returns the operations that are only made by hand: an administrator's on a server, and directed ones on a client.
    fn manual_forms(&self, kind: Kind) -> Vec<OpForm>;
    fn parse_operation(&self, text: &str) -> Result<Rc<dyn Value>, String>;
    /// Sets a live knob. On failure, nothing changes.
    fn tune(&mut self, knob: &str, value: &str) -> Result<(), String>;

    fn initial_disk(&self, node: NodeId, cast: &Cast) -> Option<Rc<dyn Value>>;
    fn corrupt(&self, durable: &mut Rc<dyn Value>, rng: &mut Rng) -> Result<(), &'static str>;

    /// Boots a node. If `joins` is set, it's being added to a running system.
    fn boot(
        &mut self,
        disk: Option<&dyn Value>,
        joins: bool,
        env: NodeEnv<'_>,
        outbox: &mut Outbox,
    ) -> Box<dyn State>;
    /// Runs the handler for an input.
    fn handle(&mut self, state: &mut dyn State, input: Input, env: NodeEnv<'_>, outbox: &mut Outbox);
    fn on_persisted(
        &mut self,
        state: &mut dyn State,
        durable: &dyn Value,
        env: NodeEnv<'_>,
        outbox: &mut Outbox,
    );
    fn update_ghost(&mut self, node: NodeId, state: &dyn State);
    fn record_loss(&mut self, node: NodeId, state: &dyn State, lost_disk: Option<&dyn Value>);

    /// Returns the id that the next operation will get.
    fn next_op_id(&self) -> OpId;
    fn record_invocation(&mut self, client: NodeId, op: &dyn Value, stamp: Stamp);
    /// Completes an operation. Returns `false` if it's already complete, or was invoked on another node.
    fn record_reply(&mut self, client: NodeId, op: OpId, ret: &dyn Value, stamp: Stamp) -> bool;

    /// Returns the Byzantine behaviors that a role can exhibit.
    fn byzantine_behaviors(&self, role: &str) -> Vec<BehaviorView>;
    /// Returns what a node with the given Byzantine behavior sends instead of `msg`, if that's any different.
    fn forge(
        &self,
        behavior: &str,
        msg: &dyn Message,
        link: (NodeId, NodeId),
        cast: &Cast,
    ) -> Option<Rc<dyn Message>>;
    /// Returns the function that names the next node to join, or `None` if the set of nodes is fixed.
    fn next_member(&self) -> Option<fn(&Cast) -> Member>;

    /// Removes the messages that the protocol declares obsolete.
    fn prune(&self, in_flight: &mut MessageSlab, slots: &[SharedSlot]);
    /// Hashes the client history and the ghost state.
    fn hash_observations(&self, renaming: Option<&Renaming>, hasher: &mut StableHasher);
    /// Returns `true` if `other` is the same protocol, and shares its history and ghost state with `self`.
    fn same_observations(&self, other: &dyn AnyProtocol) -> bool;
}

/// A hash, and the key of the renaming that it was computed under. Keys are nonzero.
#[derive(Debug, Default)]
pub(crate) struct CachedHash(Cell<(u64, u64)>);

impl CachedHash {
    /// The key for hashes that are computed without a renaming.
    pub const PLAIN: u64 = 2;

    #[inline(always)]
    pub fn get_or_compute(&self, key: u64, compute: impl FnOnce() -> u64) -> u64 {
        if self.0.get().0 != key {
            self.0.set((key, compute()));
        }
        self.0.get().1
    }
}

/// The cached hashes of a node or a message.
#[derive(Debug, Default)]
pub(crate) struct Hashes {
    pub fingerprint: CachedHash,
    /// The hash that symmetry reduction sorts nodes by.
    pub signature: CachedHash,
}

/// Returns the hash of whatever `write` writes.
#[inline(always)]
pub(crate) fn hash_with(write: impl FnOnce(&mut StableHasher)) -> u64 {
    let mut hasher = StableHasher::new();
    write(&mut hasher);
    hasher.finish()
}

/// Hashes a node id, mapped through `renaming` if there is one.
#[inline(always)]
pub(crate) fn hash_node(node: NodeId, renaming: Option<&Renaming>, hasher: &mut StableHasher) {
    renaming.map_or(node, |renaming| renaming.apply(node)).hash(hasher);
}

/// Prints only the trait's name. Calling the value's own `Debug` would link that code into the web app.
macro_rules! opaque_debug {
    ($($name:ident),+) => {$(
        impl fmt::Debug for dyn $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.debug_struct(stringify!($name)).finish_non_exhaustive()
            }
        }
    )+};
}

opaque_debug!(Value, State, Message, TimerValue, AnyProtocol);
