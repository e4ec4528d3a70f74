//! Nakamoto consensus (Nakamoto, *Bitcoin: A Peer-to-Peer Electronic Cash System*, 2008).
//!
//! Payments are recorded in *blocks*. Each block contains the hash of the previous one, and is valid only if its
//! own hash starts with enough zeros. Searching for such a hash is the *proof of work*, so a miner finds blocks
//! at a rate proportional to its share of the computing power (§4). Nodes gossip blocks, and follow the valid
//! chain with the most work (§5). The difficulty is fixed here, so that chain is also the longest.
//!
//! No block is ever final. An attacker can pay a shop, secretly mine a chain that spends the same coin again, and
//! publish it once the shop has shipped. Each *confirmation* that the shop waits for makes this less likely to
//! succeed, as long as the attacker has less than half of the power (§11). An attacker can also withhold blocks to
//! waste the other miners' work (Eyal and Sirer, *Majority Is Not Enough*, FC 2014).
//!
//! [`chain`] defines the data. Every role embeds a [`FullNode`], which validates and relays it. [`Miner`], [`Shop`]
//! and [`Attacker`] are the roles.

mod attacker;
pub mod chain;
mod contest;
mod display;
mod figures;
mod full_node;
mod miner;
mod properties;
mod shop;

use std::rc::Rc;

use faultline_model::Member;
use faultline_model::Probability;
use faultline_model::prelude::*;

pub use attacker::Attacker;
use chain::{Block, BlockHash, Chain, Payment};
pub use full_node::FullNode;
pub use miner::Miner;
pub use shop::Shop;

rules! {
    RELAY_PAYMENT = "relay-payment", "saves the payment for a block and relays it", "Nakamoto §5";
    MINE = "mine", "finds a proof of work and announces the block", "Nakamoto §5";
    EXTEND = "extend", "adds the blocks to its chain and relays them", "Nakamoto §5";
    KEEP_FIRST = "keep-first", "saves the other branch but stays on its own chain", "Nakamoto §5";
    REORGANIZE = "reorganize", "abandons its branch for a chain with more work", "Nakamoto §5";
    REJECT_WORK = "reject-work", "rejects a block that has no proof of work", "Nakamoto §4";
    REJECT_LINK = "reject-link", "rejects a block that doesn't link to the previous one", "Nakamoto §3";
    REJECT_SPEND = "reject-spend", "rejects a second payment with the same coin", "Nakamoto §5";
    REQUEST_BLOCKS = "request-blocks", "asks for the blocks that it has missed", "Nakamoto §5";
    SERVE_BLOCKS = "serve-blocks", "sends the missing blocks", "Nakamoto §5";
    KNOWN = "known", "has nothing new to learn or send", "Nakamoto §5";
    SHIP = "ship", "ships the goods because the payment has enough confirmations", "Nakamoto §11";
    ATTACK = "attack", "pays the shop and starts a secret chain", "Nakamoto §11";
    WITHHOLD = "withhold", "adds a block to its secret chain", "Nakamoto §11";
    PUBLISH = "publish", "publishes its secret blocks", "Nakamoto §11";
    GIVE_UP = "give-up", "gives up because its secret chain is too far behind", "Nakamoto §11";
    EDIT = "edit", "edits its copy of a block to pay itself", "Nakamoto §4";
    REDO = "redo", "relinks the block and redoes its proof of work", "Nakamoto §4";
    GUESS = "guess", "tries another nonce", "Nakamoto §4";
    REFUSE = "refuse", "refuses because the request doesn't apply now", "Nakamoto §5";
}

choice! {
    /// The attacker's behavior when nobody directs it.
    pub enum Strategy {
        /// Mines honestly until an operation starts a secret chain, and keeps that secret until told to publish.
        Manual = "manual",
        /// Pays the shop and races to reverse the payment (§11).
        DoubleSpend = "double-spend",
        /// Withholds blocks, and reveals them to override honest ones (Eyal and Sirer, Algorithm 1).
        Selfish = "selfish",
    }
}

params! {
    pub struct Knobs {
        /// Mean time between blocks, which is 600 s in Bitcoin. At 0 s, blocks are found only on request.
        "block-interval" block_interval: Duration = Duration::secs(5), KnobKind::duration(Duration::ZERO, Duration::secs(3_600));
        /// Number of hexadecimal zeros that a block's hash must start with.
        "difficulty" difficulty: u64 = 1, KnobKind::count(0, 3);
        /// Number of confirmations that the shop waits for.
        "confirmations" confirmations: u64 = 2, KnobKind::count(0, 50);
        /// Whether nodes check each block's proof of work.
        "check-work" check_work: bool = true, KnobKind::rule("reject-work");
        /// Whether nodes reject a second payment with the same coin.
        "check-spends" check_spends: bool = true, KnobKind::rule("reject-spend");
        /// Whether nodes switch to a branch with more work.
        "reorganize" reorganize: bool = true, KnobKind::rule("reorganize");
        /// Number of blocks that each honest miner finds in exactly the mean time, as Nakamoto's §11 assumes.
        "punctual-blocks" punctual_blocks: u64 = 0, KnobKind::count(0, 50);
        /// Whether the figure shows the hashes of the attacker's latest blocks.
        "show-hashes" show_hashes: bool = false, KnobKind::Flag;
        ["Attacker"]
        /// Attacker's share of the mining power.
        "attacker-share" attacker_share: Probability = Probability(300_000), KnobKind::Probability;
        /// Attacker's behavior.
        "strategy" strategy: Strategy = Strategy::Manual, KnobKind::Choice { options: Strategy::OPTIONS };
        /// Number of double spends that the attacker tries, one after another.
        "attempts" attempts: u64 = 1, KnobKind::count(1, 200);
        /// Number of secret blocks that the attacker mines before paying the shop.
        "head-start" head_start: u64 = 0, KnobKind::count(0, 3);
        /// Number of blocks behind at which an attacker without a majority gives up.
        "give-up" give_up: u64 = 12, KnobKind::count(1, 100);
    }
}

operations! {
    pub enum Op for "attacker" {
        Pay(coin: u32[1..=999], payee: Symbol) = "pay {coin} to {payee}", "pay 1 to Shop" for "miner" | "attacker";
        /// Finds a block right away, as if by luck.
        Mine = "mine", "mine", "Find a block" for "miner" | "attacker";
        Attack = "attack", "attack", "Start a double spend";
        Publish = "publish", "publish", "Publish the secret chain";
        /// Adds a secret block without searching for a proof of work.
        Forge = "forge", "forge", "Forge a block";
        /// Redirects the payments in a private copy of the block at this height.
        Edit(height: u32) = "edit {height}", "edit 1", "Edit a block";
        /// Relinks a block of the edited copy, and finds its proof of work right away.
        Redo(height: u32) = "redo {height}", "redo 1", "Redo a block";
        /// Relinks a block of the edited copy, and tries up to `count` more nonces for its proof of work.
        Guess(count: u32[1..=10000], height: u32) = "guess {count} for {height}", "guess 1 for 1", "Guess a nonce";
        /// Changes nothing, which gives a lesson a move that only lets time pass.
        KeepMining = "keep-mining", "keep-mining" for "lesson";
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Msg {
    /// A payment that isn't in a block yet.
    Payment(Payment),
    /// One or more consecutive blocks, oldest first.
    Blocks(Rc<[Block]>),
    /// A request for the blocks after the newest of these, which are a [`Chain::locator`].
    GetBlocks(Vec<(u32, BlockHash)>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Timer {
    /// The miner's search for a proof of work has succeeded.
    Mine,
}

/// The state that survives a crash. Pending payments and secret blocks don't.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Disk {
    pub chain: Chain,
    /// The coins for which the shop has shipped goods, or `None` on other nodes.
    pub shipped: Option<Rc<SortedSet<u32>>>,
}

/// The state of a node, by role.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(untagged)]
pub enum Nakamoto {
    Shop(Shop),
    Attacker(Attacker),
    Miner(Miner),
}

type Ctx<'a> = Cx<'a, Nakamoto>;

const SHOP: NodeId = NodeId(0);
const ATTACKER: NodeId = NodeId(1);
/// The ID of the first honest miner. The others follow it.
const FIRST_MINER: u16 = 2;

impl Nakamoto {
    fn node(&self) -> &FullNode {
        match self {
            Nakamoto::Shop(Shop { node, .. })
            | Nakamoto::Attacker(Attacker { node, .. })
            | Nakamoto::Miner(Miner { node, .. }) => node,
        }
    }
}

impl Protocol for Nakamoto {
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Response<Symbol>;
    type Durable = Disk;
    /// The coins for which the shop shipped goods before it lost its disk.
    type Ghost = SortedSet<u32>;
    type Params = Knobs;

    const METADATA: Metadata = Metadata {
        slug: "nakamoto",
        name: "Bitcoin",
        claim: "If honest miners have most of the power, each confirmation makes a payment less likely to be reversed.",
        source: "Nakamoto: Bitcoin: A Peer-to-Peer Electronic Cash System. 2008.",
        default_servers: 3,
        rules: RULES,
    };

    const IS_ALL_TO_ALL: bool = true;

    const LIVE_KNOBS: &'static [&'static str] = &["confirmations", "attacker-share"];

    fn cast(_: &Knobs, miners: usize) -> Cast {
        let cast = Cast::from_iter([Member::new("Shop", "shop"), Member::new("Attacker", "attacker")]);
        cast.with_nodes("M", miners, "miner")
    }

    /// The default latency is 2% of the default block interval, about the same proportion as in Bitcoin in 2013.
    fn environment() -> Environment {
        let latency = Latency::Uniform(Duration::millis(80), Duration::millis(120));
        Environment { latency, fifo: true, ..Environment::default() }
    }

    /// The miners form a ring with shortcuts of length 4, 16 and so on, so gossip takes a few hops. The shop
    /// is linked to the first two miners, and the attacker to the shop and the third miner.
    fn is_linked(cast: &Cast, from: NodeId, to: NodeId) -> bool {
        let (low, high) = (from.min(to), from.max(to));
        match low {
            _ if low == high => false,
            SHOP => high.0 < FIRST_MINER + 2,
            ATTACKER => high.0 == FIRST_MINER + 2,
            _ => {
                let gap = usize::from(high.0 - low.0);
                let distance = gap.min(cast.len() - usize::from(FIRST_MINER) - gap);
                distance.is_power_of_two() && distance.trailing_zeros().is_multiple_of(2)
            }
        }
    }

    fn boot(disk: Option<Disk>, cx: &mut Ctx<'_>) -> Nakamoto {
        let (chain, shipped) = disk.map_or((None, None), |disk| (Some(disk.chain), disk.shipped));
        let node = FullNode::boot(chain, cx);
        match cx.me() {
            SHOP => Nakamoto::Shop(Shop::boot(node, shipped.unwrap_or_default())),
            ATTACKER => Nakamoto::Attacker(Attacker::boot(node, cx)),
            _ => Nakamoto::Miner(Miner::boot(node, cx)),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match self {
            Nakamoto::Shop(shop) => shop.on_message(from, msg, cx),
            Nakamoto::Attacker(attacker) => attacker.on_message(from, msg, cx),
            Nakamoto::Miner(miner) => miner.on_message(from, msg, cx),
        }
    }

    fn on_timer(&mut self, _: Timer, cx: &mut Ctx<'_>) {
        match self {
            Nakamoto::Shop(_) => unreachable!("the shop doesn't mine"),
            Nakamoto::Attacker(attacker) => attacker.mine(cx),
            Nakamoto::Miner(miner) => miner.mine(cx),
        }
    }

    fn on_request(&mut self, id: OpId, op: Op, cx: &mut Ctx<'_>) {
        let is_done = match self {
            Nakamoto::Shop(_) => false,
            Nakamoto::Attacker(attacker) => attacker.on_request(op, cx),
            Nakamoto::Miner(miner) => miner.on_request(op, cx),
        };
        if !is_done {
            cx.because(REFUSE);
        }
        cx.reply(id, if is_done { Response::Done("ok".into()) } else { Response::Refused });
    }

    fn record_loss(&self, _: NodeId, lost_disk: Option<&Disk>, ghost: &mut Rc<Self::Ghost>) {
        if let Some(Disk { shipped: Some(shipped), .. }) = lost_disk {
            Rc::make_mut(ghost).extend(shipped.iter().copied());
        }
    }

    fn properties() -> Vec<Property<Nakamoto>> {
        properties::all()
    }
}
