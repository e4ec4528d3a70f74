//! A test protocol that exercises every engine feature (random timers, messages, writes that delay replies,
//! work that fills inboxes, and client operations), plus strategies for random interventions.

use std::collections::BTreeMap;
use std::fmt;
use std::rc::Rc;

use faultline_model::{
    Bandwidth, ByzantineBehavior, Cast, Cx, Duration, Environment, Kind, Latency, Member, Membership,
    MessageLabel, Metadata, MsgId, NoParams, NodeId, NodeSummary, OpId, Probability, Property, Protocol,
    ProtocolDisplay, Purpose, Reply, Rng, operations,
};
use faultline_sim::{Action, AnyWorld, Correction, Disk, Pace, Scenario, Setup, Timeline, Workload, World};
use proptest::prelude::*;
use serde::Serialize;

faultline_model::rules! {
    BEAT = "beat", "sends a beat to a random peer", "Toy §1";
    COUNT = "count", "counts the beat and replies once the count is durable", "Toy §2";
}

const PEER: Purpose = Purpose::new("peer");
const PULSE_INTERVAL: Purpose = Purpose::new("pause");

/// A flag that marks a durable record as failing its checksum.
const CORRUPT_BIT: u64 = 1 << 63;

#[derive(Clone, Debug, Hash, Serialize)]
pub struct Toy {
    pub beats: u64,
    pub saved: u64,
    pub answers: u64,
    waiting: Option<OpId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Beat {
        count: u64,
    },
    Answer,
    Add(u32),
    Added(u64),
    /// Resets the receiving server's pulse timer.
    Restart,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Pulse,
}

operations! {
    pub enum Op for "client" {
        Add(value: u32) = "add {value}", "add 1";
        Restart = "restart", "restart" for "manual";
    }
}

/// The total number of beats.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Total(u64);

impl fmt::Display for Total {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
impl Reply for Total {}

impl Toy {
    fn set_pulse_timer(cx: &mut Cx<'_, Toy>) {
        let delay = cx.random_between(PULSE_INTERVAL, 10_000, 30_000);
        cx.set_timer(Timer::Pulse, Duration(delay));
    }
}

impl Protocol for Toy {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Total;
    type Durable = u64;
    type Ghost = u64;
    type Params = NoParams;
    const METADATA: Metadata = Metadata {
        slug: "toy",
        name: "Toy",
        claim: "beats",
        source: "none",
        default_servers: 3,
        rules: RULES,
    };

    fn cast(_: &NoParams, nodes: usize) -> Cast {
        Cast::servers_and_clients(nodes, 2)
    }
    fn boot(saved: Option<u64>, cx: &mut Cx<'_, Self>) -> Toy {
        if cx.kind() == Kind::Server {
            Toy::set_pulse_timer(cx);
        }
        // A corrupted record is discarded.
        let beats = saved.filter(|saved| saved & CORRUPT_BIT == 0).unwrap_or(0);
        Toy { beats, saved: beats, answers: 0, waiting: None }
    }
    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Cx<'_, Self>) {
        match msg {
            Msg::Beat { .. } => {
                cx.because(COUNT);
                cx.work(Duration::millis(2));
                self.beats += 1;
                cx.persist(self.beats);
                cx.send(from, Msg::Answer);
            }
            Msg::Answer => self.answers += 1,
            Msg::Add(count) => {
                self.beats += u64::from(count);
                cx.persist(self.beats);
                cx.send(from, Msg::Added(self.beats));
            }
            Msg::Restart => Toy::set_pulse_timer(cx),
            Msg::Added(total) => {
                if let Some(op) = self.waiting.take() {
                    cx.reply(op, Total(total));
                }
            }
        }
    }
    fn on_timer(&mut self, Timer::Pulse: Timer, cx: &mut Cx<'_, Self>) {
        cx.because(BEAT);
        let peers: Vec<NodeId> = cx.peers().collect();
        if let Some(last) = peers.len().checked_sub(1) {
            let to = peers[cx.random_between(PEER, 0, last as u64) as usize];
            cx.send(to, Msg::Beat { count: self.beats });
        }
        Toy::set_pulse_timer(cx);
    }
    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Cx<'_, Self>) {
        self.waiting = Some(id);
        cx.send(NodeId(0), if let Op::Add(count) = op { Msg::Add(count) } else { Msg::Restart });
    }
    fn on_persisted(&mut self, saved: &u64, cx: &mut Cx<'_, Self>) {
        self.saved = *saved;
        cx.measure("saved", *saved as i64);
    }
    fn corrupt(durable: &mut u64, _: &mut Rng) -> Result<(), &'static str> {
        *durable |= CORRUPT_BIT;
        Ok(())
    }
    const BYZANTINE_BEHAVIORS: &'static [ByzantineBehavior<Toy>] = &[ByzantineBehavior {
        id: "exaggerate",
        sentence: "reports ten times the real count",
        role: "server",
        rewrite: |msg, _, _| match msg {
            Msg::Beat { count } => Some(Msg::Beat { count: count * 10 + 10 }),
            Msg::Added(total) => Some(Msg::Added(total * 10)),
            _ => None,
        },
    }];
    const MEMBERSHIP: Option<Membership<Toy>> = Some(Membership {
        next_member: |cast| {
            let servers = cast.iter().filter(|(_, member)| member.kind == Kind::Server).count();
            Member::new(format!("S{}", servers + 1), "server")
        },
        on_join: |_, cx| cx.broadcast(&Msg::Restart),
    });
    fn update_ghost(&self, _: NodeId, max_beats: &mut Rc<u64>) {
        if self.beats > **max_beats {
            *max_beats = Rc::new(self.beats);
        }
    }
    fn properties() -> Vec<Property<Self>> {
        vec![]
    }
}

impl ProtocolDisplay for Toy {
    type DisplayState = ();

    fn summary(&self, _: &NoParams, _: &Cast, _: &()) -> NodeSummary {
        NodeSummary { role: "beater".to_owned(), timer_arc: Some("pulse"), ..NodeSummary::default() }
    }

    fn label(_: &Msg, _: &Cast) -> MessageLabel {
        MessageLabel { verb: "beat".to_owned(), ..MessageLabel::default() }
    }
}

pub fn setup(seed: u64, environment: Environment) -> Setup<Toy> {
    Setup { cast: Toy::cast(&NoParams {}, 3), params: NoParams {}, environment, seed }
}

pub fn environment() -> Environment {
    Environment {
        latency: Latency::Exponential(Duration::millis(5)),
        loss: Probability(50_000),
        duplication: Probability(50_000),
        fifo: false,
        disk: Duration::millis(3),
        ..Environment::default()
    }
}

pub fn world(seed: u64) -> World<Toy> {
    World::new(setup(seed, environment()))
}

pub fn timeline(seed: u64) -> Timeline {
    let scenario = Scenario { protocol: "toy".to_owned(), nodes: 3, seed, ..Scenario::default() };
    Timeline::new(scenario, Box::new(world(seed)))
}

fn any_workload() -> impl Strategy<Value = Workload> {
    let pace = prop_oneof![
        (10_000u32..500_000).prop_map(Pace::Open),
        (1u16..4, 0u64..30_000, 1u64..100_000).prop_map(|(outstanding, think, timeout)| {
            Pace::Closed { outstanding, think: Duration(think), timeout: Duration(timeout) }
        }),
    ];
    (pace, 1u32..40).prop_map(|(pace, total)| Workload { total: Some(total), ..Workload::new(pace) })
}

/// Generates an arbitrary action, which may be invalid in the current state.
pub fn any_action() -> impl Strategy<Value = Action> {
    let node = (0u16..5).prop_map(NodeId);
    prop_oneof![2 => any_basic_action(node.clone()), 1 => any_persistent_fault(node)]
}

fn any_basic_action(node: impl Strategy<Value = NodeId> + Clone + 'static) -> impl Strategy<Value = Action> {
    let msg_id = (1u32..300).prop_map(MsgId);
    prop_oneof![
        msg_id.clone().prop_map(Action::Drop),
        msg_id.clone().prop_map(Action::Deliver),
        msg_id.clone().prop_map(Action::Duplicate),
        msg_id.clone().prop_map(Action::Catch),
        (msg_id, 0u64..50_000).prop_map(|(msg_id, delay)| Action::Delay(msg_id, Duration(delay))),
        (node.clone(), 0u32..40).prop_map(|(node, timer_id)| Action::Fire(node, timer_id)),
        node.clone().prop_map(Action::Sync),
        node.clone().prop_map(Action::ProcessNext),
        (node.clone(), 0u32..9).prop_map(|(node, n)| Action::Invoke(node, format!("add {n}"))),
        (node.clone(), node.clone()).prop_map(|(from, to)| Action::Cut(from, to)),
        (node.clone(), node.clone()).prop_map(|(from, to)| Action::Heal(from, to)),
        Just(Action::HealAll),
        Just(Action::Partition(vec![vec![NodeId(0)], vec![NodeId(1), NodeId(2)]])),
        (node.clone(), node.clone(), 0u32..1_000_000).prop_map(|(from, to, probability)| Action::SetLoss(
            from,
            to,
            Probability(probability)
        )),
        (node.clone(), node.clone(), 0u32..1_000_000)
            .prop_map(|(from, to, probability)| Action::SetDuplication(from, to, Probability(probability))),
        (node.clone(), node.clone(), any::<bool>())
            .prop_map(|(from, to, fifo)| Action::SetFifo(from, to, fifo)),
        (node.clone(), node.clone(), 0u64..20_000).prop_map(|(from, to, micros)| Action::Latency(
            from,
            to,
            Some(Latency::Constant(Duration(micros)))
        )),
        node.clone().prop_map(Action::Crash),
        (node.clone(), any::<bool>()).prop_map(|(node, keep_disk)| Action::Restart(
            node,
            if keep_disk { Disk::Kept } else { Disk::Empty }
        )),
        node.clone().prop_map(Action::Pause),
        node.clone().prop_map(Action::Resume),
        (node.clone(), -5_000_000i64..5_000_000).prop_map(|(node, offset)| Action::Skew(node, offset)),
        (node.clone(), -900_000i32..900_000).prop_map(|(node, drift)| Action::Drift(node, drift)),
        (node.clone(), 1u32..1_000).prop_map(|(node, percent)| Action::Slow(node, percent)),
        any_workload().prop_map(|spec| Action::Workload(Box::new(spec))),
        Just(Action::EndWorkload),
        (0u32..4).prop_map(Action::IssueNextRequest),
        Just(Action::AddNode),
        node.clone().prop_map(Action::Remove),
        node.clone().prop_map(|node| Action::MakeByzantine(node, "exaggerate".to_owned())),
        node.prop_map(Action::MakeHonest),
        Just(Action::Skip("crash S1: S1 is already down".to_owned())),
    ]
}

/// Generates link filters and process, clock and disk faults.
fn any_persistent_fault(
    node: impl Strategy<Value = NodeId> + Clone + 'static,
) -> impl Strategy<Value = Action> {
    let link = (node.clone(), node.clone());
    let kind = prop::sample::select(vec!["Beat", "answer", "Added", "Nothing"]);
    let correction = prop_oneof![Just(Correction::Step), Just(Correction::Slew)];
    prop_oneof![
        (link.clone(), kind.clone()).prop_map(|((a, b), kind)| Action::DropAll(a, b, kind.to_owned())),
        (link.clone(), kind).prop_map(|((a, b), kind)| Action::StopDropping(a, b, kind.to_owned())),
        link.clone().prop_map(|(a, b)| Action::Hold(a, b)),
        link.clone().prop_map(|(a, b)| Action::Release(a, b)),
        (link.clone(), prop::option::of(1_000u64..100_000)).prop_map(|((a, b), bytes)| Action::Bandwidth(
            a,
            b,
            bytes.map(Bandwidth)
        )),
        node.clone().prop_map(Action::Kill),
        (node.clone(), -5_000_000i64..5_000_000).prop_map(|(node, offset)| Action::JumpClock(node, offset)),
        (link, correction).prop_map(|((a, b), correction)| Action::SyncClock(a, b, correction)),
        (node.clone(), prop::option::of(0u64..20_000))
            .prop_map(|(node, latency)| Action::DiskLatency(node, latency.map(Duration))),
        (node.clone(), 1u32..1_000).prop_map(|(node, percent)| Action::DiskSlow(node, percent)),
        (node.clone(), any::<bool>()).prop_map(|(node, full)| Action::DiskFull(node, full)),
        node.prop_map(Action::Corrupt),
    ]
}

/// Applies each action after its number of events, ignoring rejections, then runs `tail` more events.
pub fn play(timeline: &mut Timeline, plan: &[(u8, Action)], tail: u32) {
    for (events, action) in plan {
        for _ in 0..*events {
            timeline.step();
        }
        let _ = timeline.act(action.clone());
    }
    for _ in 0..tail {
        timeline.step();
    }
}

/// Returns the externally observable state of a world.
pub fn observable_state(world: &dyn AnyWorld) -> (u64, u32, String) {
    (world.digest(), world.event_count(), format!("{:?}", world.view()))
}

/// Runs `events` events and returns, per link, each new message's latency and whether it will be lost.
pub fn deliveries(
    world: &mut dyn AnyWorld,
    events: u32,
) -> BTreeMap<(NodeId, NodeId), Vec<(Duration, bool)>> {
    let mut last_msg =
        world.stage_view().in_flight.iter().map(|message| message.msg_id).max().unwrap_or(MsgId(0));
    let mut deliveries = BTreeMap::<_, Vec<_>>::new();
    for _ in 0..events {
        world.step();
        let in_flight = world.stage_view().in_flight;
        for message in in_flight.iter().filter(|message| message.msg_id > last_msg) {
            let delivery = (message.due.since(message.sent_at), message.will_be_lost);
            deliveries.entry((message.from.node, message.to.node)).or_default().push(delivery);
        }
        last_msg = in_flight.iter().map(|message| message.msg_id).fold(last_msg, Ord::max);
    }
    deliveries
}
