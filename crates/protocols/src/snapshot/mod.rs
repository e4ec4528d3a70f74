//! The Chandy-Lamport algorithm for taking a consistent snapshot of a running system.
//!
//! No process can observe the global state, and money in transit belongs to no process. If each process
//! simply saves its state on request, money can be counted twice or not at all. The algorithm instead sends
//! a marker along every channel. When a process receives its first marker, it records its own state and
//! sends markers on all outgoing channels. The state of an incoming channel is the sequence of messages
//! that arrive on it after that point and before the channel's marker (Chandy and Lamport, "Distributed
//! Snapshots: Determining Global States of Distributed Systems", ACM TOCS 3(1), 1985, §3).
//!
//! The recorded state may never have occurred, but it could have. The algorithm assumes reliable FIFO
//! channels and no process failures.

mod display;
mod process;
mod properties;
mod recording;
mod timeline;

use std::rc::Rc;

use faultline_model::{Member, prelude::*};

pub use self::process::{LocalState, Totals};
pub use self::properties::Ghost;
pub use self::recording::{ChannelState, Recording};
use crate::ordered_channels::Channels;

rules! {
    PAY = "pay", "sends a payment, which belongs to neither process while in transit",
        "Chandy and Lamport 1985, §2";
    RECEIVE = "receive", "adds the payment to its balance", "Chandy and Lamport 1985, §2";
    RECORD_PAYMENT = "record-payment",
        "accepts the payment and records it as in transit because the channel's marker hasn't arrived",
        "Chandy and Lamport 1985, §3, marker-receiving rule";
    INITIATE = "initiate", "starts a snapshot by recording its state and sending a marker on every channel",
        "Chandy and Lamport 1985, §3, marker-sending rule";
    RECORD = "markers",
        "records its state on the first marker, records that channel as empty and sends its own markers",
        "Chandy and Lamport 1985, §3, marker-receiving rule";
    CLOSE_CHANNEL = "close-channel",
        "records the channel's state as the payments received on it since it recorded its own state",
        "Chandy and Lamport 1985, §3, marker-receiving rule";
    COMPLETE = "complete", "completes its part of the snapshot, having received a marker on every channel",
        "Chandy and Lamport 1985, §3";
    SAVE_ALL = "save-all", "saves its state and asks all other processes to save theirs",
        "contrary to Chandy and Lamport 1985, §3";
    SAVE = "save", "saves its state without recording any channels",
        "contrary to Chandy and Lamport 1985, §3";

    HOLD_BACK = "ordered-channels", "buffers the message until an earlier one on the same channel arrives",
        "Chandy and Lamport 1985, §2";
    DUPLICATE = "duplicate", "ignores a duplicate message", "Chandy and Lamport 1985, §2";
    LATE_MARKER = "late-marker", "ignores a marker from an old snapshot", "Chandy and Lamport 1985, §3";
    IDLE = "idle", "skips the payment because it has no money or no peers", "Chandy and Lamport 1985, §2";
    REFUSE = "refuse", "rejects the operation because it isn't valid in this state",
        "Chandy and Lamport 1985, §2";
}

choice! {
    /// The initial distribution of money.
    pub enum InitialState {
        /// The first process holds the only token (Example 2.1 in the paper).
        Token = "token",
        /// Every process is a bank with a balance of 100.
        Banks = "banks",
    }
}

choice! {
    /// The time at which a process that has recorded its state sends its markers.
    pub enum SendMarkers {
        /// Before any other message, as the marker-sending rule requires.
        AtOnce = "at-once",
        /// Behind its next payment on each channel.
        Piggybacked = "piggybacked",
        /// At once if it initiated the snapshot, and otherwise never.
        InitiatorOnly = "initiator-only",
    }
}

params! {
    pub struct Knobs {
        /// Whether to use markers, as opposed to having each process save its state on request.
        "markers" markers: bool = true, KnobKind::Rule { rule: "markers" };
        /// Whether channels deliver messages in FIFO order.
        "ordered-channels" ordered_channels: bool = true, KnobKind::Rule { rule: "ordered-channels" };
        /// Whether a marker is handled on arrival, even if an earlier payment is still in transit.
        "urgent-markers" urgent_markers: bool = false, KnobKind::Flag;
        /// Time at which a process sends its markers.
        "send-markers" send_markers: SendMarkers = SendMarkers::AtOnce, KnobKind::Choice { options: SendMarkers::OPTIONS };
        /// Whether a process records its state again on every later marker.
        "record-again" record_again: bool = false, KnobKind::Flag;
        /// Whether a process goes on recording a channel after its marker.
        "keep-recording" keep_recording: bool = false, KnobKind::Flag;
        /// Whether the system starts with a single token or with 100 in each bank.
        "start" start: InitialState = InitialState::Token, KnobKind::Choice { options: InitialState::OPTIONS };
        /// Interval at which each process makes a random payment, or 0 for never.
        "payment-interval" payment_interval: Duration = Duration::ZERO, KnobKind::duration(Duration::ZERO, Duration::secs(60));
    }
}

operations! {
    pub enum Op for "process" {
        /// Pays the next process.
        Pay(amount: u64[1..=1_000_000]) = "pay {amount}", "pay 1";
        /// Pays the named process. Menus omit it because process names depend on the `start` knob.
        PayTo(to: Symbol, amount: u64[1..=1_000_000]) = "pay {to} {amount}", "pay q 1" for "nobody";
        Snapshot = "snapshot", "snapshot";
    }
}

/// A protocol message. `Pay` and `Marker` carry their channel's sequence number. `Save`, which is sent only
/// when markers are off, bypasses the FIFO channels.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Pay { sequence: u32, amount: u64 },
    Marker { sequence: u32, snapshot: u64 },
    Save { snapshot: u64 },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Pay,
}

/// The state of a process. All of it is volatile, because the algorithm assumes that processes don't fail.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Snapshot {
    pub local: LocalState,
    /// This process's parts of recent snapshots, by snapshot number.
    pub recordings: SortedMap<u64, Recording>,
    pub channels: Channels<Msg>,
}

type Ctx<'a> = Cx<'a, Snapshot>;

impl Knobs {
    /// Returns the initial balance of the process with the given rank.
    pub fn initial_balance(&self, rank: usize) -> u64 {
        match self.start {
            InitialState::Token => u64::from(rank == 0),
            InitialState::Banks => 100,
        }
    }
}

/// Returns p through z for the token example and A through Z for banks, then numbered names.
fn process_name(start: InitialState, index: usize) -> String {
    let (first, letter_count) = if start == InitialState::Token { (b'p', 11) } else { (b'A', 26) };
    if index < letter_count { char::from(first + index as u8).to_string() } else { format!("N{}", index + 1) }
}

impl Protocol for Snapshot {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Symbol>;
    type Durable = ();
    type Ghost = Ghost;
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "snapshot",
        name: "Chandy-Lamport snapshot",
        claim: "The snapshot may show a state that never occurred, but it accounts for all the money.",
        source: "Chandy, Lamport: Distributed Snapshots: Determining Global States of Distributed Systems. \
                 ACM TOCS 3(1), 1985.",
        default_servers: 2,
        rules: RULES,
    };

    const IS_ALL_TO_ALL: bool = true;

    const LIVE_KNOBS: &'static [&'static str] = &["markers"];

    fn cast(knobs: &Knobs, processes: usize) -> Cast {
        (0..processes).map(|index| Member::new(process_name(knobs.start, index), "process")).collect()
    }

    fn boot(_: Option<()>, cx: &mut Ctx<'_>) -> Self {
        Self::schedule_payment(cx);
        let balance = cx.params().initial_balance(cx.cast().rank(cx.me()));
        Snapshot { local: LocalState { balance, ..LocalState::default() }, ..Snapshot::default() }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        self.on_arrival(from, msg, cx);
    }

    fn on_timer(&mut self, Timer::Pay: Timer, cx: &mut Ctx<'_>) {
        self.pay_at_random(cx);
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        self.execute(id, op, cx);
    }

    fn update_ghost(&self, me: NodeId, ghost: &mut Rc<Ghost>) {
        properties::update_ghost(self, me, ghost);
    }

    fn properties() -> Vec<Property<Self>> {
        properties::all()
    }
}
