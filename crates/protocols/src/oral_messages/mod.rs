//! The oral message algorithm OM(m) for the Byzantine generals problem.
//!
//! A commander sends an order to its lieutenants, and some of the generals are traitors. Each lieutenant
//! relays what it hears for `m` more rounds, then follows the majority. With more than `3m` generals and at
//! most `m` traitors, the loyal lieutenants agree, and they obey a loyal commander (Lamport, Shostak and
//! Pease, *The Byzantine Generals Problem*, 1982, §3).
//!
//! The paper's recursion is unrolled. Each message carries its path: the generals that it has passed through,
//! from the commander to the sender. A path identifies one instance of OM(m − k).
//!
//! A traitor's messages are operations, so a user or a script chooses each lie. `tell everything` sends all
//! of them at once. Only the first to arrive on each path counts, so a search that tries every delivery order
//! tries every strategy.

mod display;
mod lieutenant;
mod properties;
mod traitor;

use std::rc::Rc;

use faultline_model::prelude::*;

pub use self::lieutenant::Lieutenant;
pub use self::traitor::Traitor;

rules! {
    COMMAND = "command", "sends its order to every lieutenant", "Lamport et al. 1982 §3, OM(m) step 1";
    RELAY = "relay", "relays what it heard to the other lieutenants", "Lamport et al. 1982 §3, OM(m) step 2";
    RECORD = "record", "records what it heard", "Lamport et al. 1982 §3, OM(m) step 3";
    DECIDE = "decide", "follows the majority of what it heard", "Lamport et al. 1982 §3, OM(m) step 3";
    ASSUME_RETREAT = "assume-retreat",
        "counts each missing message as an order to retreat", "Lamport et al. 1982 §3, assumption A3";
    IGNORE = "ignore", "ignores the message", "Lamport et al. 1982 §3";
    LIE = "lie", "says whatever it likes", "Lamport et al. 1982 §1";
}

choice! {
    pub enum Order {
        Attack = "attack",
        Retreat = "retreat",
    }
}

choice! {
    /// The generals that are traitors. Traitorous lieutenants are the last ones.
    pub enum Traitors {
        Nobody = "none",
        Commander = "commander",
        Lieutenant = "lieutenant",
        Both = "commander-and-lieutenant",
        TwoLieutenants = "two-lieutenants",
    }
}

choice! {
    pub enum Tie {
        /// The paper's default value.
        Retreat = "retreat",
        /// The value that came directly from the commander.
        Commander = "commander",
    }
}

params! {
    pub struct Knobs {
        /// Rounds of relaying, which is the m in OM(m).
        "relay-rounds" relay_rounds: u64 = 1, KnobKind::count(0, 2);
        /// Generals that are traitors.
        "traitors" traitors: Traitors = Traitors::Commander, KnobKind::Choice { options: Traitors::OPTIONS };
        /// Whether traitors lie on their own, by telling every second lieutenant to retreat.
        "automatic-lies" automatic_lies: bool = true, KnobKind::Flag;
        /// Order that a loyal commander gives.
        "order" order: Order = Order::Attack, KnobKind::Choice { options: Order::OPTIONS };
        /// What a lieutenant follows when there is no majority.
        "tie" tie: Tie = Tie::Retreat, KnobKind::Choice { options: Tie::OPTIONS };
        /// Length of a round, after which a message counts as missing.
        "round" round: Duration = Duration::secs(1), KnobKind::duration(Duration::millis(1), Duration::secs(600));
    }
}

operations! {
    /// A traitor's lies. `Attack` and `Retreat` fill in the next message that it owes the lieutenant.
    pub enum Op for "traitor" {
        Attack(lieutenant: Symbol) = "tell {lieutenant} attack", "tell L1 attack", "Say attack";
        Retreat(lieutenant: Symbol) = "tell {lieutenant} retreat", "tell L1 retreat", "Say retreat";
        Everything = "tell everything", "tell everything", "Send every lie";
    }
}

/// The generals that a value has passed through, starting with the commander.
type Path = Vec<NodeId>;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    Order { path: Path, value: Order },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    Round,
}

#[derive(Clone, Debug, Hash, Serialize)]
#[serde(untagged)]
pub enum General {
    Commander { order: Order },
    Lieutenant(Lieutenant),
    Traitor(Traitor),
}

type Ctx<'a> = Cx<'a, General>;
type Global<'a> = GlobalState<'a, General>;

const COMMANDER: NodeId = NodeId(0);

/// Returns the generals that aren't on `path`.
fn others<'a>(path: &'a [NodeId], cast: &'a Cast) -> impl Iterator<Item = NodeId> + 'a {
    cast.iter().map(|(id, _)| id).filter(|id| !path.contains(id))
}

fn extended(path: &[NodeId], general: NodeId) -> Path {
    [path, &[general]].concat()
}

/// Returns the paths on which `lieutenant` should receive a message in the first `rounds` rounds.
fn incoming_paths(lieutenant: NodeId, rounds: u64, cast: &Cast) -> Vec<Path> {
    let mut paths = vec![vec![COMMANDER]];
    let mut next = 0;
    while let Some(path) = paths.get(next).filter(|path| (path.len() as u64) < rounds).cloned() {
        paths.extend(others(&path, cast).filter(|&id| id != lieutenant).map(|id| extended(&path, id)));
        next += 1;
    }
    paths
}

/// Step 1: acts as the commander of the instance that `path` identifies.
fn send_on(path: &[NodeId], value: Order, cx: &mut Ctx<'_>) {
    for to in others(path, cx.cast()) {
        cx.send(to, Msg::Order { path: path.to_vec(), value });
    }
}

impl Protocol for General {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Symbol>;
    type Durable = ();
    /// The decisions that lieutenants made before they restarted.
    type Ghost = Vec<(NodeId, Order)>;
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "oral-messages",
        name: "Byzantine generals",
        claim: "With 3m + 1 generals and at most m traitors, the loyal lieutenants agree and obey a loyal commander.",
        source: "Lamport, Shostak, Pease: The Byzantine Generals Problem. ACM TOPLAS 4(3), 1982.",
        default_servers: 4,
        rules: RULES,
    };

    const IS_ALL_TO_ALL: bool = true;

    const SEARCH_HINTS: SearchHints<General> = SearchHints {
        is_obsolete: Some(|Msg::Order { path, .. }, _, to, node| match node(to) {
            General::Lieutenant(lieutenant) => lieutenant.heard.contains_key(path),
            _ => false,
        }),
        ..SearchHints::NONE
    };

    fn cast(knobs: &Knobs, servers: usize) -> Cast {
        let (commander, traitors) = match knobs.traitors {
            Traitors::Nobody => ("commander", 0),
            Traitors::Commander => ("traitor", 0),
            Traitors::Lieutenant => ("commander", 1),
            Traitors::Both => ("traitor", 1),
            Traitors::TwoLieutenants => ("commander", 2),
        };
        (1..servers).fold(Cast::default().with_node("C", commander), |cast, number| {
            let role = if number + traitors < servers { "lieutenant" } else { "traitor" };
            cast.with_node(&format!("L{number}"), role)
        })
    }

    fn boot(_: Option<()>, cx: &mut Ctx<'_>) -> General {
        match cx.role() {
            "commander" => {
                let order = cx.params().order;
                cx.because(COMMAND);
                send_on(&[COMMANDER], order, cx);
                General::Commander { order }
            }
            "lieutenant" => General::Lieutenant(Lieutenant::boot(cx)),
            _ => General::Traitor(Traitor::boot(cx)),
        }
    }

    fn on_message(&mut self, _: NodeId, Msg::Order { path, value }: Msg, cx: &mut Ctx<'_>) {
        cx.because(IGNORE);
        match self {
            General::Lieutenant(lieutenant) => lieutenant.on_order(path, value, cx),
            General::Traitor(traitor) => traitor.lie_automatically(cx),
            General::Commander { .. } => {}
        }
    }

    fn on_timer(&mut self, Timer::Round: Timer, cx: &mut Ctx<'_>) {
        if let General::Lieutenant(lieutenant) = self {
            lieutenant.end_round(cx);
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        match self {
            General::Traitor(traitor) => traitor.on_request(id, op, cx),
            _ => cx.reply(id, Response::Refused),
        }
    }

    fn record_loss(&self, me: NodeId, _: Option<&()>, ghost: &mut Rc<Self::Ghost>) {
        if let General::Lieutenant(Lieutenant { decision: Some(order), .. }) = self {
            Rc::make_mut(ghost).push((me, *order));
        }
    }

    fn properties() -> Vec<Property<General>> {
        properties::all()
    }
}
