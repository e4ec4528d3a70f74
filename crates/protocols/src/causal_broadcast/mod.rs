//! Broadcast with unordered, FIFO, causal or total-order delivery.
//!
//! On a network that reorders messages, a process may receive an answer before the question. With causal
//! delivery, the receiver holds a message back until it has delivered everything that the sender had
//! delivered before sending it. Each message describes these dependencies with a vector clock (Birman and
//! Joseph, *Reliable Communication in the Presence of Failures*, 1987). The delivery condition comes from
//! Birman, Schiper and Stephenson, *Lightweight Causal and Atomic Group Multicast*, 1991, and uses the
//! clocks of Fidge 1988 and Mattern 1989.
//!
//! Causal order doesn't constrain concurrent messages. With total order, all processes deliver all messages
//! in the same order, which is chosen by the first process acting as a sequencer.

mod display;
mod process;
mod properties;
mod verdict;

use std::rc::Rc;

use faultline_model::{Member, prelude::*};

pub use self::process::{Delivered, Post, PostId, VectorClock};

rules! {
    BROADCAST = "broadcast", "broadcasts the message with its vector clock",
        "Birman, Schiper and Stephenson 1991";
    SUBMIT = "submit", "submits the message to the sequencer", "Birman and Joseph 1987, ABCAST";
    SEQUENCE = "sequence", "assigns the next sequence number to the message and broadcasts it",
        "Birman and Joseph 1987, ABCAST";
    DELIVER_CAUSAL = "deliver-causal",
        "delivers the message because all of its causal dependencies have been delivered",
        "Birman, Schiper and Stephenson 1991";
    DELIVER_UNORDERED = "deliver-unordered", "delivers the message as soon as it arrives",
        "contrary to Birman and Joseph 1987";
    DELIVER_FIFO = "deliver-fifo", "delivers the message because it is the next one from its sender",
        "Birman and Joseph 1987, FIFO";
    DELIVER_TOTAL = "deliver-total", "delivers the message because it has the next sequence number",
        "Birman and Joseph 1987, ABCAST";
    HOLD_BACK = "hold-back", "holds the message back until the messages that precede it have been delivered",
        "Birman, Schiper and Stephenson 1991";
    REPLY = "reply", "delivers a question addressed to it and broadcasts the answer",
        "Birman and Joseph 1987";
    DUPLICATE = "duplicate", "ignores a duplicate message", "Birman and Joseph 1987";
    REFUSE = "refuse", "rejects the operation because no other process has that name",
        "Birman and Joseph 1987";
    DELIVER_COUNTED = "deliver-counted", "delivers the message because it has delivered as many as its sender had",
        "contrary to Birman, Schiper and Stephenson 1991";
}

choice! {
    /// The delivery order guarantee.
    pub enum Delivery {
        /// Deliver on arrival.
        None = "none",
        /// Deliver after all earlier messages from the same author.
        Fifo = "fifo",
        /// Deliver after every message that the author had delivered before sending.
        Causal = "causal",
        /// Deliver in the order chosen by the sequencer.
        Total = "total",
        /// Deliver after as many messages as the author had delivered, whichever they are.
        Counted = "counted",
    }
}

params! {
    pub struct Knobs {
        /// Order in which received messages are delivered.
        "delivery" delivery: Delivery = Delivery::Causal, KnobKind::Choice { options: Delivery::OPTIONS };
    }
}

operations! {
    pub enum Op for "process" {
        Say(value: Symbol) = "say {value}", "say hello";
        /// Broadcasts a question, which the named process answers as soon as it delivers it.
        Ask(whom: Symbol, value: Symbol) = "ask {whom} {value}", "ask Bob lunch";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// A message broadcast to all processes.
    Post(Post),
    /// A message sent to the sequencer for ordering.
    Submit(Post),
}

/// The state of a process. All of it is volatile.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct CausalBroadcast {
    /// The most recently delivered messages, including this process's own, oldest first.
    pub delivered: Vec<Delivered>,
    /// The highest message number delivered from each process.
    pub vector: VectorClock,
    /// The number of messages that this process has authored.
    pub sent: u32,
    /// Messages that have been received but can't be delivered yet.
    pub held_back: Vec<Post>,
    /// The last sequence number assigned (on the sequencer) or delivered (on other processes).
    pub last_sequence: u32,
}

type Ctx<'a> = Cx<'a, CausalBroadcast>;

const NAMES: [&str; 8] = ["Alice", "Bob", "Carol", "Dave", "Erin", "Frank", "Grace", "Heidi"];

impl Protocol for CausalBroadcast {
    type Msg = Msg;
    type Timer = Never;
    type Op = Op;
    type Ret = Response<Symbol>;
    type Durable = ();
    /// The states that processes had before they restarted.
    type Ghost = Vec<(NodeId, Self)>;
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "causal-broadcast",
        name: "Causal broadcast",
        claim: "No process delivers an answer before its question.",
        source: "Birman, Joseph: Reliable Communication in the Presence of Failures. ACM TOCS 5(1), 1987. \
                 Birman, Schiper, Stephenson: Lightweight Causal and Atomic Group Multicast. ACM TOCS 9(3), \
                 1991. Fidge 1988; Mattern 1989.",
        default_servers: 3,
        rules: RULES,
    };

    const IS_ALL_TO_ALL: bool = true;

    const LIVE_KNOBS: &'static [&'static str] = &["delivery"];

    fn cast(_: &Knobs, processes: usize) -> Cast {
        let name = |index| NAMES.get(index).map_or_else(|| format!("N{}", index + 1), ToString::to_string);
        (0..processes).map(|index| Member::new(name(index), "process")).collect()
    }

    fn boot(_: Option<()>, _: &mut Ctx<'_>) -> Self {
        CausalBroadcast::default()
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        let (Msg::Post(post) | Msg::Submit(post)) = msg;
        self.on_post(post, cx);
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        self.execute(id, op, cx);
    }

    fn record_loss(&self, me: NodeId, _: Option<&()>, ghost: &mut Rc<Self::Ghost>) {
        if !self.delivered.is_empty() {
            Rc::make_mut(ghost).push((me, self.clone()));
        }
    }

    fn properties() -> Vec<Property<Self>> {
        properties::all()
    }
}
