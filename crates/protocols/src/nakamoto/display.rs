//! Node summaries, message labels and observables.

use faultline_i18n::translate;
use faultline_model::prelude::*;
use faultline_model::{EntryState, ScreenEntry};

use super::attacker::PAYEE;
use super::chain::{Block, Chain, Payment};
use super::contest::{fork_depth, is_contested, latest_payment, paying_chain};
use super::full_node::REORGANIZATION_DEPTH;
use super::miner::power;
use super::properties::{attacker, honest_chains, shop};
use super::{
    ATTACKER, Attacker, FIRST_MINER, KEEP_FIRST, Knobs, Miner, Msg, Nakamoto, REORGANIZE, SHOP, Shop, figures,
};
use crate::all_clear::all_clear;

/// The colors of honest miners and their blocks, which repeat in larger networks.
const MINER_HUES: [Hue; 4] = [Hue::Teal, Hue::Amber, Hue::Blue, Hue::Pink];

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// The most blocks that this node has abandoned at once.
    deepest_reorganization: i64,
    /// The height of this node's chain after its previous step.
    height: u32,
}

impl ProtocolDisplay for Nakamoto {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        display.height = self.node().chain.height();
        display.deepest_reorganization =
            step.samples(REORGANIZATION_DEPTH).fold(display.deepest_reorganization, i64::max);
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast, _: &DisplayState) -> NodeSummary {
        match self {
            Nakamoto::Shop(shop) => shop_summary(shop, knobs),
            Nakamoto::Attacker(attacker) => attacker_summary(attacker, knobs),
            Nakamoto::Miner(miner) => miner_summary(miner, knobs, cast),
        }
    }

    fn verdict(global: &GlobalState<'_, Nakamoto>, _: &dyn Conditions) -> Option<SystemVerdict> {
        let is_robbed = !shop(global).reversed.is_empty();
        if !is_robbed && !global.is_safe() {
            return None;
        }
        // During a partition, the attacker may not have seen the longest honest chain.
        let longest = honest_chains(global).map(|(_, chain)| chain.height()).max().unwrap_or(0);
        let unseen = i64::from(longest.saturating_sub(attacker(global).node.chain.height()));
        let (tone, text, nodes) = match attacker(global).lead().map(|lead| lead - unseen) {
            Some(lead) => {
                let gap = lead.unsigned_abs();
                let text = match lead {
                    0 => tr!("The secret chain is level with the public one").to_owned(),
                    1.. => trn!(
                        "The secret chain is {n} block ahead",
                        "The secret chain is {n} blocks ahead",
                        gap
                    ),
                    _ => trn!(
                        "The secret chain is {n} block behind",
                        "The secret chain is {n} blocks behind",
                        gap
                    ),
                };
                (Tone::Warn, text, vec![ATTACKER])
            }
            None if is_latest_in(global, &shop(global).reversed) && is_contested(global) => {
                (Tone::Bad, tr!("The shop shipped, and its payment is gone").to_owned(), vec![SHOP])
            }
            None if is_forked(global) || fork_depth(global) > 0 => {
                (Tone::Warn, tr!("The chain has forked, and only one branch can last").to_owned(), vec![])
            }
            None if is_canceled(global) && is_contested(global) => {
                (Tone::Neutral, tr!("Published before the shop shipped").to_owned(), vec![])
            }
            None => return Some(all_clear(global, tr!("The honest nodes agree on one history"))),
        };
        Some(SystemVerdict::new(tone, text, &nodes))
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Payment(payment) => MessageLabel::new("Pay", &payment.payee, Hue::Green),
            Msg::GetBlocks(_) => MessageLabel::new("GetBlocks", "", Hue::Gray),
            Msg::Blocks(blocks) => match &**blocks {
                [first, .., last] => MessageLabel::new(
                    msg!("Blocks"),
                    format!("{}–{}", first.height, last.height),
                    hue(last.miner),
                ),
                _ => MessageLabel::new("Block", blocks[0].height, hue(blocks[0].miner)),
            },
        }
    }

    fn figure(global: &GlobalState<'_, Nakamoto>, kind: FigureKind) -> Option<Figure> {
        match kind {
            FigureKind::Graph if global.params.show_hashes => {
                Some(Figure::Graph(figures::hash_links(global)))
            }
            FigureKind::Graph => Some(Figure::Graph(figures::block_tree(global))),
            FigureKind::Lanes if global.params.attempts != 1 => {
                Some(Figure::Lanes(figures::attempts(global)))
            }
            FigureKind::Lanes if is_contested(global) => Some(Figure::Lanes(figures::race(global))),
            FigureKind::Lanes => Some(Figure::Lanes(figures::followed_chains(global))),
            _ => None,
        }
    }

    fn observables(global: &GlobalState<'_, Nakamoto>) -> Vec<Observable> {
        let (shop, attacker) = (shop(global), attacker(global));
        let tip = shop.node.chain.tip();
        let deepest = global.displays().map(|display| display.deepest_reorganization).max();
        vec![
            Observable::new("chain.height", tip.height),
            Observable::new("chain.last-miner", tip.miner.map_or("none", |miner| global.name(miner))),
            Observable::new("chain.attacker-blocks", shop.node.chain.attacker_blocks()),
            Observable::new("chain.forked", u8::from(is_forked(global))),
            Observable::new("chain.deepest-reorganization", deepest.unwrap_or(0)),
            Observable::new("chain.fork-depth", fork_depth(global)),
            Observable::new("payment.confirmations", paying_chain(global).map_or(0, |(_, count)| count)),
            Observable::new("payment.shipped", u8::from(is_latest_in(global, &shop.shipped))),
            Observable::new("payment.reversed", u8::from(is_latest_in(global, &shop.reversed))),
            Observable::new("shop.confirmations", awaited_confirmations(shop).unwrap_or(0)),
            Observable::new("shop.required", global.params.confirmations),
            Observable::new("shop.shipped", shop.shipped.len()),
            Observable::new("shop.reversed", shop.reversed.len()),
            Observable::new("attack.secret", u8::from(attacker.secret.is_some())),
            Observable::new("attack.height", attacker.secret.as_ref().map_or(0, Chain::height)),
            Observable::new("attack.lead", attacker.lead().unwrap_or(0)),
            Observable::new("attack.attempts", attacker.attempts.len()),
            Observable::new("attack.tries", attacker.tries.0),
            Observable::new(
                "attack.first-invalid",
                attacker.first_invalid(global.params.difficulty).unwrap_or(0),
            ),
        ]
    }
}

/// Explains an honest miner's choice between two branches.
fn reason(node: &Nakamoto, display: &DisplayState, step: &Transition<'_, Nakamoto>) -> Option<Reason> {
    let (Nakamoto::Miner(_), Trigger::Message(_, Msg::Blocks(blocks))) = (node, step.trigger) else {
        return None;
    };
    let (ours, theirs) = (display.height, blocks.last()?.height);
    Some(match step.rule? {
        REORGANIZE => Reason::new(tr!("{theirs} blocks beat my {ours}")).brief(format!("{theirs} > {ours}")),
        KEEP_FIRST if theirs > ours => Reason::refusal(tr!("I never switch")),
        KEEP_FIRST if theirs == ours => {
            Reason::refusal(tr!("A tie, so I keep mine")).brief(tr!("Not longer"))
        }
        KEEP_FIRST => Reason::refusal(tr!("My chain is longer")).brief(tr!("Not longer")),
        _ => return None,
    })
}

/// Returns `true` if an honest node is on a different branch from the shop.
fn is_forked(global: &GlobalState<'_, Nakamoto>) -> bool {
    let shop = &shop(global).node.chain;
    honest_chains(global).any(|(_, chain)| !chain.starts_with(shop) && !shop.starts_with(chain))
}

/// Returns `true` if the attacker's latest payment was replaced before the shop had shipped.
fn is_canceled(global: &GlobalState<'_, Nakamoto>) -> bool {
    let Shop { node, shipped, .. } = shop(global);
    latest_payment(global).is_some_and(|payment| {
        !shipped.contains(&payment.coin)
            && node.chain.ledger().contains_key(&payment.coin)
            && node.chain.confirmations(&payment) == 0
    })
}

/// Returns `true` if the attacker's latest payment spends one of `coins`.
fn is_latest_in(global: &GlobalState<'_, Nakamoto>, coins: &SortedSet<u32>) -> bool {
    latest_payment(global).is_some_and(|payment| coins.contains(&payment.coin))
}

/// Returns the color of a miner and its blocks.
pub(super) fn hue(miner: Option<NodeId>) -> Hue {
    match miner {
        None => Hue::Gray,
        Some(ATTACKER) => Hue::Violet,
        Some(miner) => MINER_HUES[usize::from(miner.0 - FIRST_MINER) % MINER_HUES.len()],
    }
}

/// Describes a block's payments, such as "pays Shop", or returns `None` if it has none.
pub(super) fn describe_payments(block: &Block, cast: &Cast) -> Option<String> {
    match block.payments.as_slice() {
        [] => None,
        [Payment { payee, .. }] => Some(tr!(
            "pays {payee}",
            payee = if *payee == PAYEE { cast.name(ATTACKER) } else { translate(payee) }
        )),
        payments => Some(tr!("{count} payments", count = payments.len())),
    }
}

fn tip_cell(chain: &Chain) -> Cell {
    let card = Card::new(tr!("Block {height}", height = chain.height()));
    Cell::row(msg!("latest"), [card.hue(hue(chain.tip().miner)).solid(true)])
}

fn power_cell(parts_per_million: u64) -> Cell {
    Cell::new(msg!("power"), format!("{}%", (parts_per_million + 5_000) / 10_000))
}

fn miner_summary(miner: &Miner, knobs: &Knobs, cast: &Cast) -> NodeSummary {
    NodeSummary::new("miner", Body::Worker, hue(Some(miner.node.id)))
        .cells([tip_cell(&miner.node.chain), power_cell(power(miner.node.id, knobs, cast))])
}

fn attacker_summary(attacker: &Attacker, knobs: &Knobs) -> NodeSummary {
    NodeSummary::new("attacker", Body::Worker, hue(Some(ATTACKER)))
        .mood(if attacker.secret.is_some() { Mood::Busy } else { Mood::Fine })
        .cells([tip_cell(&attacker.node.chain), power_cell(knobs.attacker_share.0.into())])
        .cells(attacker.lead().map(|lead| Cell::new(msg!("lead"), lead)))
}

/// Returns the confirmations of the oldest payment that the shop is waiting for.
fn awaited_confirmations(shop: &Shop) -> Option<u32> {
    let mut payments = shop.awaited.iter().chain(&shop.node.mempool);
    let payment = payments.find(|payment| payment.is_to_shop() && !shop.shipped.contains(&payment.coin))?;
    Some(shop.node.chain.confirmations(payment))
}

/// Returns the order on the shop's screen.
fn latest_order(shop: &Shop, knobs: &Knobs) -> Option<ScreenEntry> {
    if let Some(count) = awaited_confirmations(shop) {
        return Some(ScreenEntry::new(
            tr!("{count} of {total}", total = knobs.confirmations),
            EntryState::Pending,
        ));
    }
    let coin = shop.node.chain.ledger().keys().chain(shop.shipped.iter()).max()?;
    Some(match (shop.shipped.contains(coin), shop.reversed.contains(coin)) {
        (true, false) => ScreenEntry::new(msg!("paid"), EntryState::Done),
        (true, true) => ScreenEntry::new(msg!("no coin"), EntryState::Failed),
        (false, _) => ScreenEntry::new(msg!("unsold"), EntryState::Received),
    })
}

fn shop_summary(shop: &Shop, knobs: &Knobs) -> NodeSummary {
    let confirmations = awaited_confirmations(shop);
    let (order, hue, mood) = match confirmations {
        Some(_) => (tr!("waiting"), Hue::Gray, Mood::Busy),
        None if !shop.reversed.is_empty() => (tr!("stolen"), Hue::Red, Mood::Worried),
        None if !shop.shipped.is_empty() => (tr!("shipped"), Hue::Green, Mood::Fine),
        None => (tr!("none"), Hue::Gray, Mood::Fine),
    };
    NodeSummary::new("shop", Body::Cleo, Hue::Slate)
        .mood(mood)
        .screen(latest_order(shop, knobs))
        .cells([
            tip_cell(&shop.node.chain),
            Cell::row(msg!("goods"), [Card::new(order).hue(hue).solid(true)]),
        ])
        .cells(
            confirmations
                .map(|count| Cell::new(msg!("confirmed"), format!("{count}/{}", knobs.confirmations))),
        )
}
