//! Implements the erased traits for a protocol `P`.
//!
//! Everything here is compiled once per protocol, so it should only convert values and forward calls.

use std::any::Any;
use std::hash::Hash;
use std::rc::Rc;

use faultline_model::{
    self as model, Cast, Cx, History, Kind, Member, MessageLabel, Metadata, NodeEnv, NodeId, NodeSummary,
    OpForm, OpId, OpRecord, Operation, Property, Protocol, ProtocolDisplay, ProtocolValue, Renaming, Rng,
    StableHasher, Time, TimerChange, Transition, Trigger,
};

use super::{
    AnyProtocol, Effect, Hashes, Message, Outbox, Stamp, State, Timer, TimerValue, Value, hash_node,
    hash_with,
};
use crate::network::MessageSlab;
use crate::slot::{Input, SharedSlot};
use crate::variant::variant_name;
use crate::{BehaviorView, Tree};

// These wrappers tie a value to its protocol, since several protocols can share a type such as `()`.
struct StateOf<P: ProtocolDisplay>(P, P::DisplayState);
struct MessageOf<P: Protocol>(P::Msg, Hashes);
struct TimerOf<P: Protocol>(P::Timer);
struct OpOf<P: Protocol>(P::Op);
struct RetOf<P: Protocol>(P::Ret);
struct DurableOf<P: Protocol>(P::Durable);

/// Hashes `$value`, which is the `$variant` kind of [`ProtocolValue`]. The `const` check leaves out the renaming code
/// of protocols that don't use it.
macro_rules! hash_value {
    ($variant:ident, $value:expr, $renaming:expr, $hasher:expr) => {
        match $renaming {
            Some(renaming) if const { P::SEARCH_HINTS.interchangeable.is_some() } => {
                (P::SEARCH_HINTS.hash_renamed)(ProtocolValue::$variant($value), renaming, $hasher)
            }
            _ => Hash::hash($value, $hasher),
        }
    };
}

macro_rules! impl_value {
    ($($wrapper:ident: $variant:ident),+) => {$(
        impl<P: ProtocolDisplay> Value for $wrapper<P> {
            fn hash(&self, renaming: Option<&Renaming>, hasher: &mut StableHasher) {
                hash_value!($variant, &self.0, renaming, hasher);
            }
        }
    )+};
}

impl_value!(StateOf: State, MessageOf: Msg, TimerOf: Timer, OpOf: Op, RetOf: Ret, DurableOf: Durable);

/// A system only ever holds values that its own protocol made.
#[cold]
fn wrong_protocol() -> ! {
    unreachable!("a value belongs to a different protocol")
}

#[cold]
fn not_live(knob: &str) -> String {
    faultline_i18n::tr!("`{knob}` isn’t a knob that can change during a run", knob = knob)
}

#[inline(always)]
fn downcast<T: Any>(value: &dyn Any) -> &T {
    let Some(value) = value.downcast_ref() else { wrong_protocol() };
    value
}

#[inline(always)]
pub(crate) fn state<P: ProtocolDisplay>(state: &dyn State) -> &P {
    &downcast::<StateOf<P>>(state).0
}

#[inline(always)]
fn state_mut<P: ProtocolDisplay>(state: &mut dyn State) -> &mut StateOf<P> {
    let Some(state) = (state as &mut dyn Any).downcast_mut() else { wrong_protocol() };
    state
}

#[inline(always)]
pub(crate) fn message<P: Protocol>(msg: &dyn Message) -> &P::Msg {
    &downcast::<MessageOf<P>>(msg).0
}

/// Moves a message out, or copies it if a fork or a duplicate shares it.
#[inline(always)]
fn take_message<P: Protocol>(msg: Rc<dyn Message>) -> P::Msg {
    let Ok(msg) = (msg as Rc<dyn Any>).downcast::<MessageOf<P>>() else { wrong_protocol() };
    match Rc::try_unwrap(msg) {
        Ok(msg) => msg.0,
        Err(shared) => shared.0.clone(),
    }
}

#[inline(always)]
fn erase_message<P: ProtocolDisplay>(msg: P::Msg) -> Rc<dyn Message> {
    Rc::new(MessageOf::<P>(msg, Hashes::default()))
}

/// Copies an input before its handler consumes it.
fn trigger<P: Protocol>(input: &Input) -> Trigger<P> {
    match input {
        Input::Message(header, msg) => Trigger::Message(header.from, message::<P>(&**msg).clone()),
        Input::Timer(timer, _) => Trigger::Timer(downcast::<TimerOf<P>>(&*timer.value).0.clone()),
        Input::Request(_, op) => Trigger::Request(downcast::<OpOf<P>>(&**op).0.clone()),
    }
}

/// Shows a finished handler call to the protocol's display.
fn observe<P: ProtocolDisplay>(
    state: &P,
    display: &mut P::DisplayState,
    step: &Transition<'_, P>,
    outbox: &mut Outbox,
) {
    if let Some(explain) = P::REASON {
        outbox.reason = explain(state, display, step);
    }
    state.update_display(display, step);
}

/// Recently used timers, indexed by hash. Protocols set and cancel the same few timers over and over, and this saves
/// allocating them each time.
struct TimerCache<P: Protocol>([Option<Rc<TimerOf<P>>>; 16]);

impl<P: ProtocolDisplay> TimerCache<P> {
    #[inline(always)]
    fn erase(&mut self, timer: P::Timer) -> Timer {
        let hash = hash_with(|hasher| timer.hash(hasher));
        let value = match &mut self.0[hash as usize % 16] {
            Some(cached) if cached.0 == timer => Rc::clone(cached),
            entry => match entry.as_mut().and_then(Rc::get_mut) {
                Some(unused) => {
                    unused.0 = timer;
                    Rc::clone(entry.as_ref().expect("the entry is occupied"))
                }
                None => Rc::clone(entry.insert(Rc::new(TimerOf(timer)))),
            },
        };
        Timer { hash, value }
    }
}

impl<P: ProtocolDisplay> State for StateOf<P> {
    fn clone_box(&self) -> Box<dyn State> {
        Box::new(StateOf(self.0.clone(), self.1.clone()))
    }
    fn copy_from(&mut self, other: &dyn State) {
        let StateOf(state, display) = downcast::<Self>(other);
        self.0.clone_from(state);
        self.1.clone_from(display);
    }
    fn display(&self) -> &dyn Any {
        &self.1
    }
    fn tree(&self) -> Tree {
        Tree::from_value(&self.0)
    }
}

impl<P: ProtocolDisplay> Message for MessageOf<P> {
    fn kind(&self) -> &'static str {
        variant_name(&self.0)
    }
    fn epoch(&self) -> Option<u64> {
        P::epoch(&self.0)
    }
    fn describe(&self, digest: Option<&mut StableHasher>) -> (&'static str, Option<u64>) {
        if let Some(digest) = digest {
            self.0.hash(digest);
        }
        (self.kind(), self.epoch())
    }
    fn size(&self) -> Option<u32> {
        P::size(&self.0)
    }
    fn deadline(&self) -> Option<Time> {
        P::deadline(&self.0)
    }
    fn label(&self, cast: &Cast) -> MessageLabel {
        P::label(&self.0, cast)
    }
    fn tree(&self) -> Tree {
        Tree::from_value(&self.0)
    }
    fn hashes(&self) -> &Hashes {
        &self.1
    }
}

impl<P: ProtocolDisplay> TimerValue for TimerOf<P> {
    fn kind(&self) -> &'static str {
        variant_name(&self.0)
    }
    fn equals(&self, other: &dyn TimerValue) -> bool {
        self.0 == downcast::<Self>(other).0
    }
}

/// The implementation of [`AnyProtocol`].
pub(crate) struct Typed<P: Protocol> {
    pub definition: Rc<Definition<P>>,
    pub history: History<P>,
    pub ghost: Rc<P::Ghost>,
    is_display_frozen: bool,
    /// Empty between events, and kept so that running a handler doesn't allocate.
    outbox: model::Outbox<P>,
    timers: TimerCache<P>,
}

/// The parts of [`Typed`] that never change.
pub(crate) struct Definition<P: Protocol> {
    pub params: P::Params,
    pub properties: Vec<Property<P>>,
}

impl<P: ProtocolDisplay> Typed<P> {
    /// Whether the protocol has display state or gives reasons. If not, the code for those is left out.
    const HAS_DISPLAY: bool = size_of::<P::DisplayState>() > 0 || P::REASON.is_some();

    pub fn new(params: P::Params) -> Typed<P> {
        Typed::from_parts(
            Rc::new(Definition { params, properties: P::properties() }),
            History::default(),
            Rc::default(),
        )
    }

    fn from_parts(definition: Rc<Definition<P>>, history: History<P>, ghost: Rc<P::Ghost>) -> Typed<P> {
        Typed {
            definition,
            history,
            ghost,
            is_display_frozen: false,
            outbox: model::Outbox::default(),
            timers: TimerCache([const { None }; _]),
        }
    }

    #[inline(always)]
    pub fn of(protocol: &dyn AnyProtocol) -> &Typed<P> {
        downcast(protocol)
    }

    /// Moves what a handler has emitted into `outbox`, whose lists must be empty.
    fn drain_into(&mut self, outbox: &mut Outbox) {
        while let Some(change) = self.outbox.timers.pop() {
            outbox.timers.push(match change {
                TimerChange::Set(timer, delay) => TimerChange::Set(self.timers.erase(timer), delay),
                TimerChange::Cancel(timer) => TimerChange::Cancel(self.timers.erase(timer)),
            });
        }
        while let Some(effect) = self.outbox.effects.pop() {
            outbox.effects.push(match effect {
                model::Effect::Send { to, msg } => Effect::Send { to, msg: erase_message::<P>(msg) },
                model::Effect::Reply { op, ret } => Effect::Reply { op, ret: Rc::new(RetOf::<P>(ret)) },
                model::Effect::Persist(durable) => Effect::Persist(Rc::new(DurableOf::<P>(durable))),
                model::Effect::Flush => Effect::Flush,
                model::Effect::Work(duration) => Effect::Work(duration),
            });
        }
        if !(self.outbox.measurements.is_empty() && self.outbox.annotations.is_empty()) {
            outbox.take_records(&mut self.outbox.measurements, &mut self.outbox.annotations);
        }
        outbox.rules = std::mem::take(&mut self.outbox.rules);
        outbox.correction = self.outbox.correction.take();
    }
}

impl<P: ProtocolDisplay> AnyProtocol for Typed<P> {
    fn clone_box(&self) -> Box<dyn AnyProtocol> {
        let copy =
            Typed::from_parts(Rc::clone(&self.definition), self.history.clone(), Rc::clone(&self.ghost));
        Box::new(Typed { is_display_frozen: self.is_display_frozen, ..copy })
    }

    fn copy_from(&mut self, other: &dyn AnyProtocol) -> bool {
        let Some(other) = (other as &dyn Any).downcast_ref::<Self>() else { return false };
        self.definition.clone_from(&other.definition);
        self.history.clone_from(&other.history);
        self.ghost.clone_from(&other.ghost);
        self.is_display_frozen = other.is_display_frozen;
        true
    }

    fn freeze_display(&mut self) {
        self.is_display_frozen = true;
    }

    fn metadata(&self) -> &'static Metadata {
        &P::METADATA
    }
    fn is_linked(&self, cast: &Cast, from: NodeId, to: NodeId) -> bool {
        P::is_linked(cast, from, to) && P::allows_link(&self.definition.params, from, to)
    }
    fn is_colocated(&self, cast: &Cast, from: NodeId, to: NodeId) -> bool {
        P::is_colocated(cast, from, to)
    }
    fn latency(&self, from: NodeId, to: NodeId) -> Option<model::Latency> {
        P::latency(&self.definition.params, from, to)
    }
    fn needs_worker(&self, msg: Option<&dyn Message>) -> bool {
        P::needs_worker(msg.map(message::<P>))
    }
    fn summary(&self, node: &dyn State, cast: &Cast) -> NodeSummary {
        let StateOf(state, display) = downcast::<StateOf<P>>(node);
        state.summary(&self.definition.params, cast, display)
    }

    fn forms(&self, role: &str) -> Vec<OpForm> {
        P::Op::forms(role)
    }
    fn manual_forms(&self, kind: Kind) -> Vec<OpForm> {
        match kind {
            Kind::Server if P::accepts_admin_operations(&self.definition.params) => P::Op::admin_forms(),
            Kind::Client if P::offers_directed_operations(&self.definition.params) => {
                P::Op::forms("directed")
            }
            _ => vec![],
        }
    }
    fn parse_operation(&self, text: &str) -> Result<Rc<dyn Value>, String> {
        Ok(Rc::new(OpOf::<P>(text.parse()?)))
    }
    fn tune(&mut self, knob: &str, value: &str) -> Result<(), String> {
        let params = P::tune(&self.definition.params, knob, value).ok_or_else(|| not_live(knob))?;
        let params = params.map_err(|error| error.to_string())?;
        self.definition = Rc::new(Definition { params, properties: P::properties() });
        Ok(())
    }

    fn initial_disk(&self, node: NodeId, cast: &Cast) -> Option<Rc<dyn Value>> {
        Some(Rc::new(DurableOf::<P>(P::initial_disk(node, cast, &self.definition.params)?)))
    }

    fn corrupt(&self, durable: &mut Rc<dyn Value>, rng: &mut Rng) -> Result<(), &'static str> {
        let mut copy = downcast::<DurableOf<P>>(&**durable).0.clone();
        P::corrupt(&mut copy, rng)?;
        *durable = Rc::new(DurableOf::<P>(copy));
        Ok(())
    }

    fn boot(
        &mut self,
        disk: Option<&dyn Value>,
        joins: bool,
        env: NodeEnv<'_>,
        outbox: &mut Outbox,
    ) -> Box<dyn State> {
        let mut cx = Cx::new(env, &self.definition.params, &mut self.outbox);
        let mut state = P::boot(disk.map(|disk| downcast::<DurableOf<P>>(disk).0.clone()), &mut cx);
        if joins && let Some(membership) = P::MEMBERSHIP {
            (membership.on_join)(&mut state, &mut cx);
        }
        let mut display = P::DisplayState::default();
        if Self::HAS_DISPLAY && !self.is_display_frozen {
            observe::<P>(&state, &mut display, &Transition::new(&Trigger::Boot, &cx, &self.history), outbox);
        }
        self.drain_into(outbox);
        Box::new(StateOf(state, display))
    }

    fn handle(&mut self, state: &mut dyn State, input: Input, env: NodeEnv<'_>, outbox: &mut Outbox) {
        let StateOf(state, display) = state_mut::<P>(state);
        let cx = &mut Cx::new(env, &self.definition.params, &mut self.outbox);
        let trigger = if Self::HAS_DISPLAY && !self.is_display_frozen { Some(trigger(&input)) } else { None };
        match input {
            Input::Message(header, msg) => state.on_message(header.from, take_message::<P>(msg), cx),
            Input::Timer(timer, _) => state.on_timer(downcast::<TimerOf<P>>(&*timer.value).0.clone(), cx),
            Input::Request(id, op) => state.on_request(id, downcast::<OpOf<P>>(&*op).0.clone(), cx),
        }
        if Self::HAS_DISPLAY
            && let Some(trigger) = &trigger
        {
            observe::<P>(state, display, &Transition::new(trigger, cx, &self.history), outbox);
        }
        self.drain_into(outbox);
    }

    fn on_persisted(
        &mut self,
        state: &mut dyn State,
        durable: &dyn Value,
        env: NodeEnv<'_>,
        outbox: &mut Outbox,
    ) {
        let StateOf(state, display) = state_mut::<P>(state);
        let cx = &mut Cx::new(env, &self.definition.params, &mut self.outbox);
        state.on_persisted(&downcast::<DurableOf<P>>(durable).0, cx);
        if Self::HAS_DISPLAY && !self.is_display_frozen {
            observe::<P>(state, display, &Transition::new(&Trigger::Persisted, cx, &self.history), outbox);
        }
        self.drain_into(outbox);
    }

    fn update_ghost(&mut self, node: NodeId, node_state: &dyn State) {
        if size_of::<P::Ghost>() > 0 {
            state::<P>(node_state).update_ghost(node, &mut self.ghost);
        }
    }

    fn record_loss(&mut self, node: NodeId, node_state: &dyn State, lost_disk: Option<&dyn Value>) {
        let lost_disk = lost_disk.map(|disk| &downcast::<DurableOf<P>>(disk).0);
        state::<P>(node_state).record_loss(node, lost_disk, &mut self.ghost);
    }

    fn next_op_id(&self) -> OpId {
        OpId(self.history.len() as u32 + 1)
    }

    fn record_invocation(&mut self, client: NodeId, op: &dyn Value, stamp: Stamp) {
        self.history.push(OpRecord {
            id: self.next_op_id(),
            client,
            op: downcast::<OpOf<P>>(op).0.clone(),
            invoked: stamp.at,
            invoked_event: stamp.event,
            returned: None,
            returned_event: None,
        });
    }

    fn record_reply(&mut self, client: NodeId, op: OpId, ret: &dyn Value, stamp: Stamp) -> bool {
        let record = op.index().and_then(|index| self.history.get_mut(index));
        assert!(record.is_some(), "reply to an operation that was never invoked");
        match record {
            Some(record) if record.client == client && record.returned.is_none() => {
                record.returned = Some((downcast::<RetOf<P>>(ret).0.clone(), stamp.at));
                record.returned_event = Some(stamp.event);
                true
            }
            _ => false,
        }
    }

    fn byzantine_behaviors(&self, role: &str) -> Vec<BehaviorView> {
        let mut views = vec![];
        for behavior in P::BYZANTINE_BEHAVIORS {
            if behavior.role == role {
                views.push(BehaviorView { id: behavior.id, sentence: behavior.sentence });
            }
        }
        views
    }

    fn forge(
        &self,
        id: &str,
        msg: &dyn Message,
        (from, to): (NodeId, NodeId),
        cast: &Cast,
    ) -> Option<Rc<dyn Message>> {
        if const { P::BYZANTINE_BEHAVIORS.is_empty() } {
            return None;
        }
        let (msg, role) = (message::<P>(msg), cast.role(from));
        let behavior =
            P::BYZANTINE_BEHAVIORS.iter().find(|behavior| (behavior.id, behavior.role) == (id, role))?;
        (behavior.rewrite)(msg, to, cast).filter(|forged| forged != msg).map(erase_message::<P>)
    }

    fn next_member(&self) -> Option<fn(&Cast) -> Member> {
        Some(P::MEMBERSHIP?.next_member)
    }

    fn prune(&self, in_flight: &mut MessageSlab, slots: &[SharedSlot]) {
        if let Some(is_obsolete) = P::SEARCH_HINTS.is_obsolete {
            let node = |node: NodeId| state::<P>(&*slots[node.index()].state);
            in_flight.remove_if(|header, msg| is_obsolete(message::<P>(msg), header.from, header.to, &node));
        }
    }

    fn hash_observations(&self, renaming: Option<&Renaming>, hasher: &mut StableHasher) {
        for record in self.history.iter() {
            hash_node(record.client, renaming, hasher);
            hash_value!(Op, &record.op, renaming, hasher);
            hasher.write_word(record.returned.is_some().into());
            if let Some((ret, _)) = &record.returned {
                hash_value!(Ret, ret, renaming, hasher);
            }
        }
        if (P::SEARCH_HINTS.needs_real_time_order)(&self.definition.params) {
            // For each completed operation, hash the number of operations that were invoked before it returned.
            for record in self.history.iter() {
                let invoked_before =
                    |end: u32| self.history.iter().take_while(|other| other.invoked_event < end).count();
                record.returned_event.map(invoked_before).hash(hasher);
            }
        }
        hash_value!(Ghost, &*self.ghost, renaming, hasher);
    }

    fn same_observations(&self, other: &dyn AnyProtocol) -> bool {
        let Some(other) = (other as &dyn Any).downcast_ref::<Self>() else { return false };
        let hash = |ghost: &P::Ghost| hash_with(|hasher| ghost.hash(hasher));
        self.history.ptr_eq(&other.history)
            && (P::SEARCH_HINTS.ghost_commutes
                || Rc::ptr_eq(&self.ghost, &other.ghost)
                || hash(&self.ghost) == hash(&other.ghost))
    }
}
