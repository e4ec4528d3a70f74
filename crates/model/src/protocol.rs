//! The [`Protocol`] trait.

use std::fmt::Debug;
use std::hash::Hash;
use std::rc::Rc;

use serde::Serialize;

use crate::{
    ByzantineBehavior, Cast, Cx, Environment, Kind, KnobError, Latency, Membership, Metadata, NodeId, OpId,
    Operation, Params, Property, Reply, Rng, SearchHints, Time,
};

/// The bounds shared by messages, timers, operations and durable state.
pub trait Data: Clone + Debug + Eq + Hash + Serialize + 'static {}
impl<T: Clone + Debug + Eq + Hash + Serialize + 'static> Data for T {}

/// A distributed protocol, defined as the state of one node and the handlers that update it.
///
/// Handlers must be deterministic and perform all side effects through [`Cx`]. A protocol with several roles
/// can use an enum with one variant per role, and pick the variant at boot with [`Cx::role`]. How it looks is
/// a separate matter; see [`crate::ProtocolDisplay`].
///
/// To keep digests identical across platforms, state must not contain `usize`, floats or maps with an
/// unspecified iteration order.
pub trait Protocol: Clone + Debug + Hash + Serialize + 'static {
    /// The messages that nodes exchange. Variant names, such as `AppendEntries`, are the message kinds.
    type Msg: Data;
    /// The timers that a node can set, or [`crate::Never`] for none. Scripts refer to a timer by its
    /// variant name in lowercase, such as "election". Equal timers must be interchangeable, because the simulator
    /// may hand a node either one.
    type Timer: Data;
    /// The client operations, declared with [`crate::operations!`], or [`crate::Never`] for none.
    type Op: Operation;
    /// The result of a client operation, usually a [`crate::Response`].
    type Ret: Reply;
    /// The state that survives a crash once it has been written with [`Cx::persist`].
    type Durable: Data;
    /// Ghost state: history that is recorded for properties and is invisible to nodes. Use `()` for none.
    type Ghost: Clone + Debug + Default + Hash + Serialize + 'static;
    /// The protocol's knobs, declared with [`crate::params!`].
    type Params: Params;

    /// The protocol's name, source and rules.
    const METADATA: Metadata;

    /// Whether every server sends to every other. A round then takes a quadratic number of messages or more, so runs
    /// are limited to fewer servers.
    const IS_ALL_TO_ALL: bool = false;

    /// The names of the knobs that may change during a run. Handlers must read them afresh at each event, and
    /// neither the cast nor any stored state may depend on them.
    const LIVE_KNOBS: &'static [&'static str] = &[];

    /// Returns the knobs with one of them changed during a run, or `None` if it can't change then. The default allows
    /// the [`Protocol::LIVE_KNOBS`].
    fn tune(params: &Self::Params, knob: &str, value: &str) -> Option<Result<Self::Params, KnobError>> {
        // The `const` check leaves the rest out of protocols that have no live knobs.
        if const { Self::LIVE_KNOBS.is_empty() } || !Self::LIVE_KNOBS.contains(&knob) {
            return None;
        }
        let mut params = params.clone();
        Some(params.set(knob, value).map(|()| params))
    }

    /// Creates a node at the start of the run or on restart. `durable` holds the contents of its disk.
    fn boot(durable: Option<Self::Durable>, cx: &mut Cx<'_, Self>) -> Self;

    /// Handles an incoming message.
    fn on_message(&mut self, from: NodeId, msg: Self::Msg, cx: &mut Cx<'_, Self>);

    /// Returns the protocol's safety, liveness and reachability properties.
    fn properties() -> Vec<Property<Self>>;

    /// Handles an expired timer. The default panics, so protocols with timers must override it.
    fn on_timer(&mut self, timer: Self::Timer, cx: &mut Cx<'_, Self>) {
        let _ = cx;
        unreachable!("timer {timer:?} fired, but the protocol does not implement `on_timer`");
    }

    /// Handles a client operation. The default panics, so protocols with operations must override it.
    fn on_request(&mut self, id: OpId, op: Self::Op, cx: &mut Cx<'_, Self>) {
        let _ = cx;
        unreachable!("{op:?} was invoked as {id:?}, but the protocol does not implement `on_request`");
    }

    // Topology

    /// Returns the nodes of a run with the given number of servers.
    fn cast(params: &Self::Params, servers: usize) -> Cast {
        let _ = params;
        Cast::servers_and_clients(servers, 0)
    }

    /// Returns the default network and disk settings for this protocol.
    fn environment() -> Environment {
        Environment::default()
    }

    /// Returns `true` if `from` has a link to `to`. By default, all pairs except two clients are linked.
    fn is_linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        from != to && !(cast.kind(from) == Kind::Client && cast.kind(to) == Kind::Client)
    }

    /// Returns `true` if two nodes run on the same machine. Messages between them are delivered instantly,
    /// reliably and in order.
    fn is_colocated(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        let _ = (cast, from, to);
        false
    }

    /// Narrows [`Protocol::is_linked`], for protocols whose topology is a knob. No live knob may affect it.
    fn allows_link(params: &Self::Params, from: NodeId, to: NodeId) -> bool {
        let _ = (params, from, to);
        true
    }

    /// Returns the latency of a link, or `None` for the environment's. An intervention on the link overrides both.
    fn latency(params: &Self::Params, from: NodeId, to: NodeId) -> Option<Latency> {
        let _ = (params, from, to);
        None
    }

    /// Returns `true` if clients offer the operations that are declared for the role "directed", whose `{server}` the
    /// user chooses. Workloads never generate them.
    fn offers_directed_operations(params: &Self::Params) -> bool {
        let _ = params;
        false
    }

    /// Returns `true` if servers accept the operations that are declared for the role "administrator". Menus
    /// offer these, but workloads never generate them.
    fn accepts_admin_operations(params: &Self::Params) -> bool {
        let _ = params;
        true
    }

    // Disk

    /// Returns the contents of a node's disk at the start of the run.
    fn initial_disk(node: NodeId, cast: &Cast, params: &Self::Params) -> Option<Self::Durable> {
        let _ = (node, cast, params);
        None
    }

    /// Handles the completion of a write started by [`Cx::persist`].
    fn on_persisted(&mut self, durable: &Self::Durable, cx: &mut Cx<'_, Self>) {
        let _ = (durable, cx);
    }

    /// Corrupts one record on disk so that its checksum fails, simulating bit rot or a misdirected write.
    /// The node sees the damaged state at its next [`Protocol::boot`].
    ///
    /// # Errors
    ///
    /// Fails if the protocol does not model corruption or the disk has nothing to corrupt.
    fn corrupt(durable: &mut Self::Durable, rng: &mut Rng) -> Result<(), &'static str> {
        let _ = (durable, rng);
        Err("this protocol does not model disk corruption")
    }

    // Ghost state

    /// Updates the ghost state after each event at node `me`.
    ///
    /// The ghost state is copy-on-write. Call [`Rc::make_mut`] only when something has changed, or a search
    /// will clone it at every step.
    fn update_ghost(&self, me: NodeId, ghost: &mut Rc<Self::Ghost>) {
        let _ = (me, ghost);
    }

    /// Updates the ghost state as node `me` restarts and loses its memory, `self`. `lost_disk` is what its disk held, if
    /// it restarts with an empty one.
    ///
    /// A property about history, such as "nothing is paid twice", may read a node's own records only if this keeps
    /// the ones that the node loses.
    fn record_loss(&self, me: NodeId, lost_disk: Option<&Self::Durable>, ghost: &mut Rc<Self::Ghost>) {
        let _ = (me, lost_disk, ghost);
    }

    // Messages

    /// Returns the message's epoch (term, ballot or version), if it has one.
    fn epoch(msg: &Self::Msg) -> Option<u64> {
        let _ = msg;
        None
    }

    /// Returns the message's size in bytes on a bandwidth-limited link. If `None`, the size is estimated
    /// from a compact binary encoding plus Ethernet, IP and TCP headers.
    fn size(msg: &Self::Msg) -> Option<u32> {
        let _ = msg;
        None
    }

    /// Returns the message's deadline on the recipient's monotonic clock. A queue's drawing marks the
    /// messages that have missed it. They are still delivered, so the handler must reject them itself.
    fn deadline(msg: &Self::Msg) -> Option<Time> {
        let _ = msg;
        None
    }

    /// Returns `true` if an input must wait while the node is busy. `msg` is `None` for timers and client
    /// operations. Other inputs, such as responses, bypass the inbox.
    fn needs_worker(msg: Option<&Self::Msg>) -> bool {
        let _ = msg;
        true
    }

    // Optional features

    /// Hints that reduce the state space of a search.
    const SEARCH_HINTS: SearchHints<Self> = SearchHints::NONE;

    /// The Byzantine behaviors that can be injected into nodes.
    const BYZANTINE_BEHAVIORS: &'static [ByzantineBehavior<Self>] = &[];

    /// Hooks for dynamic membership, or `None` if the set of nodes is fixed.
    const MEMBERSHIP: Option<Membership<Self>> = None;
}
