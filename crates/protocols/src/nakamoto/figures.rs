//! The tree of blocks, a close-up of their hashes, the race in one attack, and the outcomes of repeated attacks.

use faultline_i18n::translate;
use faultline_model::prelude::*;
use faultline_model::{Axis, Bar, Graph, GraphEdge, Lane, Lanes, sort_by_key};

use super::chain::Chain;
use super::contest::{miner_chain, paying_chain};
use super::display::{describe_payments, hue};
use super::properties::{attacker, honest_chains, shop};
use super::{ATTACKER, FIRST_MINER, Nakamoto};

/// The number of heights in the tree, which is as many as fit on a phone.
const TREE_COLUMNS: u32 = 4;
const MAX_TIPS: usize = 3;
const CLOSE_UP_BLOCKS: u32 = 3;
const HASH_HUES: [Hue; 3] = [Hue::Amber, Hue::Teal, Hue::Blue];
/// The number of labeled blocks that fit side by side on a phone.
const RECENT_BLOCKS: u32 = 9;
const ATTEMPTS_PER_LANE: u64 = 20;

/// Draws the latest blocks that any node knows. A block is solid if some node is following it.
pub(super) fn block_tree(global: &GlobalState<'_, Nakamoto>) -> Graph {
    let nodes = || global.nodes().map(|(_, state, _)| state.node());
    // The attacker's view counts only while it's ahead, which means that its blocks are on their way.
    let is_ahead = attacker(global).node.chain.height() > shop(global).node.chain.height();
    let mut followed: Vec<&Chain> =
        nodes().filter(|node| node.id != ATTACKER || is_ahead).map(|node| &node.chain).collect();
    followed.dedup();
    sort_by_key(&mut followed, |chain| std::cmp::Reverse(chain.height()));
    let secret = attacker(global).secret.as_ref();
    let top = followed[0].height().max(secret.map_or(0, Chain::height));
    let first_height = top.saturating_sub(TREE_COLUMNS - 1);

    let mut tips: Vec<&Chain> = vec![];
    let candidates =
        secret.into_iter().chain(followed.iter().copied()).chain(nodes().flat_map(|node| &node.branches));
    for chain in candidates.filter(|chain| chain.height() >= first_height) {
        tips.retain(|tip| *tip == chain || !chain.starts_with(tip));
        if tips.len() < MAX_TIPS && !tips.iter().any(|tip| tip.starts_with(chain)) {
            tips.push(chain);
        }
    }
    // Sorting by path keeps branches with a common ancestor adjacent, and the attacker's at the bottom.
    sort_by_key(&mut tips, |tip| {
        let path = (first_height..=tip.height()).map(|height| tip.prefix(height));
        let key = |chain: &Chain| (chain.tip().miner == Some(ATTACKER), chain.tip().miner, chain.tip_hash());
        path.map(key).collect::<Vec<_>>()
    });

    let mut graph = Graph::default();
    let mut drawn: Vec<&Chain> = vec![];
    for (row, tip) in tips.iter().enumerate() {
        let mut parent = None;
        for chain in (first_height..=tip.height()).map(|height| tip.prefix(height)) {
            if let Some(index) = drawn.iter().position(|other| *other == chain) {
                parent = Some(index as u16);
                continue;
            }
            let is_followed = followed.iter().any(|other| other.starts_with(chain));
            let card = block_card(chain, global.cast).solid(is_followed);
            let card = match secret {
                _ if is_followed => card,
                Some(secret) if secret.starts_with(chain) => card.tag(tr!("secret")),
                _ => card.struck_out(true).tag(tr!("abandoned")),
            };
            if !card.struck_out {
                add_to_key(&mut graph.key, chain.tip().miner, &card, global.cast);
            }
            // A block is centered on the rows of the tips that descend from it.
            let sharers = tips.iter().filter(|tip| tip.starts_with(chain)).count();
            let half_row = if tips.len() == 1 { 1 } else { 2 * row + sharers - 1 };
            let to = graph.add_vertex((chain.height() - first_height) as u16, half_row as u16, card);
            let hue = is_followed.then(|| hue(chain.tip().miner));
            graph.edges.extend(parent.replace(to).map(|from| GraphEdge {
                from,
                to,
                hue,
                ..GraphEdge::default()
            }));
            drawn.push(chain);
        }
    }
    graph
}

fn block_card(chain: &Chain, cast: &Cast) -> Card {
    let name = tr!("Block {height}", height = chain.height());
    let text =
        describe_payments(chain.tip(), cast).map_or(name.clone(), |payments| format!("{name}\n{payments}"));
    Card::new(text).hue(hue(chain.tip().miner))
}

/// Names the miner that a color stands for, unless the key already has that color.
fn add_to_key(key: &mut Vec<Card>, miner: Option<NodeId>, card: &Card, cast: &Cast) {
    if let Some(miner) = miner.filter(|_| key.iter().all(|entry| entry.tint != card.tint)) {
        key.push(Card { text: cast.name(miner).to_string(), tag: String::new(), ..card.clone() });
    }
}

/// Draws the attacker's copy of the latest blocks, with a line from each hash to the next block's copy of it. The
/// public chain's hashes are below them.
pub(super) fn hash_links(global: &GlobalState<'_, Nakamoto>) -> Graph {
    let (attacker, difficulty) = (attacker(global), global.params.difficulty);
    let chain = attacker.secret.as_ref().unwrap_or(&attacker.node.chain);
    let mut blocks = chain.blocks_after(chain.height().saturating_sub(CLOSE_UP_BLOCKS));
    blocks.extend(attacker.draft.iter().cloned());
    let blocks = &blocks[blocks.len().saturating_sub(CLOSE_UP_BLOCKS as usize)..];

    // A hash and the next block's copy of it share a color.
    let hash_hue = |height: u32, hash| {
        let is_original = attacker.node.chain.prefix(height).tip_hash() == hash;
        if is_original { HASH_HUES[height as usize % HASH_HUES.len()] } else { Hue::Violet }
    };
    let stacked = |text: String| Card::new(text.replacen(' ', "\n", 1));
    let key = vec![Card::new(tr!("changed by you")).hue(Hue::Violet).solid(true)];
    let mut graph = Graph { key, ..Graph::default() };
    let mut parent = None;
    for (column, block) in (0..).zip(blocks) {
        graph.columns.push(tr!("Block {height}", height = block.height));
        let is_linked = parent.is_none_or(|(_, hash)| hash == block.previous);
        let hue = match parent {
            None => Hue::Gray,
            Some(_) if is_linked => hash_hue(block.height - 1, block.previous),
            Some(_) => Hue::Red,
        };
        let link = stacked(tr!("prev {hash}", hash = block.previous)).hue(hue);
        let (to, hue) = (graph.add_vertex(column, 0, link.solid(is_linked)), Some(hue));
        graph.edges.extend(parent.map(|(from, _)| GraphEdge { from, to, hue, ..GraphEdge::default() }));

        let payments = describe_payments(block, global.cast).unwrap_or_else(|| tr!("empty").to_owned());
        let is_edited = block.payments != attacker.node.chain.prefix(block.height).tip().payments;
        let contents = if difficulty == 0 { stacked(payments) } else { Card::new(payments) };
        let contents = contents.hue(if is_edited { Hue::Violet } else { Hue::Gray }).solid(true);
        let nonce = if difficulty > 0 { tr!("nonce {nonce}", nonce = block.nonce) } else { String::new() };
        graph.add_vertex(column, 2, contents.tag(nonce));

        let (hash, has_work) = (block.hash(), block.hash().meets(difficulty));
        let hue = if has_work { hash_hue(block.height, hash) } else { Hue::Red };
        let text = tr!("hash {hash}", hash = hash);
        let card = if difficulty == 0 { stacked(text) } else { Card::new(text) }.hue(hue).solid(has_work);
        let zeros = "0".repeat(difficulty as usize);
        let card = match (difficulty, has_work) {
            (0, _) => card,
            (_, true) => card.tag(tr!("starts with {zeros}", zeros = zeros)),
            (_, false) => card.tag(tr!("needs {zeros}", zeros = zeros)),
        };
        parent = Some((graph.add_vertex(column, 4, card), hash));
    }
    let mut parent = None;
    for (column, block) in (0..).zip(blocks).filter(|(_, block)| block.height <= attacker.node.chain.height())
    {
        let hash = attacker.node.chain.prefix(block.height).tip_hash();
        let card = Card::new(tr!("public {hash}", hash = hash)).hue(hash_hue(block.height, hash));
        let to = graph.add_vertex(column, 6, card.solid(true));
        graph.edges.extend(parent.replace(to).map(|from| GraphEdge { from, to, ..GraphEdge::default() }));
    }
    graph
}

/// The positions of the blocks in a race, which are counted from the fork. In a long race, the oldest share one bar.
struct RaceAxis {
    /// The number of blocks in that bar, or 0 if there is none.
    folded: u32,
}

impl RaceAxis {
    /// The width of the shared bar, in blocks.
    const FOLD_WIDTH: u32 = 3;

    fn new(length: u32) -> RaceAxis {
        RaceAxis {
            folded: if length > RECENT_BLOCKS { length - RECENT_BLOCKS + Self::FOLD_WIDTH } else { 0 },
        }
    }

    /// Returns the position at which a branch of `length` blocks ends.
    fn position(&self, length: u32) -> u64 {
        match length.checked_sub(self.folded) {
            Some(rest) => (self.folded.min(Self::FOLD_WIDTH) + rest).into(),
            None => length.min(Self::FOLD_WIDTH - 1).into(),
        }
    }

    fn bars(&self, length: u32, style: &Card) -> Vec<Bar> {
        let bar = |first: u32, last: u32| {
            let text = if first == last { last.to_string() } else { format!("{first}–{last}") };
            Bar {
                start: self.position(first - 1),
                end: Some(self.position(last)),
                card: Card { text, ..style.clone() },
            }
        };
        let folded = self.folded.min(length);
        let oldest = (folded > 0).then(|| bar(1, folded));
        oldest.into_iter().chain((folded + 1..=length).map(|block| bar(block, block))).collect()
    }
}

/// Draws the honest chain and the attacker's from the point where they fork, with one bar per block.
pub(super) fn race(global: &GlobalState<'_, Nakamoto>) -> Lanes {
    let (shop, attacker) = (shop(global), attacker(global));
    let public = &shop.node.chain;
    let (honest, confirmations) = paying_chain(global).unwrap_or((public, 0));
    let rival = attacker.secret.as_ref().unwrap_or(&attacker.node.chain);
    // During a partition, the miners may be ahead of the shop.
    let longer =
        honest_chains(global).map(|(_, chain)| chain).filter(|it| honest == public && it.starts_with(public));
    let mined = longer.max_by_key(|chain| chain.height()).unwrap_or(honest);
    let top = mined.height().max(rival.height());
    let fork = honest.fork_height(rival);
    let axis = RaceAxis::new(top - fork);
    let lane = |node: NodeId, chain: &Chain, style: &Card| Lane {
        node: Some(node),
        bars: axis.bars(chain.height() - fork, style),
        ..Lane::default()
    };
    let miner = NodeId(FIRST_MINER);
    let theirs = if honest == public {
        Card::new(tr!("pays {payee}", payee = translate(global.name(shop.node.id))))
            .hue(hue(Some(miner)))
            .solid(true)
    } else {
        Card::new(tr!("abandoned")).hue(Hue::Gray).struck_out(true)
    };
    let ours = if attacker.secret.is_some() {
        Card::new(tr!("secret")).hue(hue(Some(ATTACKER)))
    } else {
        Card::new(tr!("pays {payee}", payee = global.name(ATTACKER))).hue(hue(Some(ATTACKER))).solid(true)
    };
    let ships_at = honest.height() - confirmations + global.params.confirmations as u32;
    Lanes {
        axis: Axis::Order,
        start: 0,
        lanes: vec![lane(miner, mined, &theirs), lane(ATTACKER, rival, &ours)],
        markers: vec![(axis.position(ships_at.saturating_sub(fork)), tr!("shop ships").to_owned())],
        key: vec![theirs, ours],
    }
}

/// Draws the latest blocks that an honest miner and the attacker each follow, in the color of whoever found them.
pub(super) fn followed_chains(global: &GlobalState<'_, Nakamoto>) -> Lanes {
    let (theirs, ours) = (miner_chain(global), &attacker(global).node.chain);
    let first = theirs.height().max(ours.height()).saturating_sub(RECENT_BLOCKS);
    let mut figure = Lanes { axis: Axis::Order, start: first.into(), ..Lanes::default() };
    for (node, chain) in [(NodeId(FIRST_MINER), theirs), (ATTACKER, ours)] {
        let mut lane = Lane { node: Some(node), ..Lane::default() };
        for block in chain.blocks_after(first) {
            let card = Card::new(block.height.to_string()).hue(hue(block.miner)).solid(true);
            add_to_key(&mut figure.key, block.miner, &card, global.cast);
            lane.bars.push(Bar { start: (block.height - 1).into(), end: Some(block.height.into()), card });
        }
        figure.lanes.push(lane);
    }
    figure
}

/// Draws both branches at the end of the latest attempt, about as wide as a lane of attempts.
fn last_race(global: &GlobalState<'_, Nakamoto>) -> [Lane; 2] {
    let [public, secret] = attacker(global).last_race.0;
    let (axis, scale) = (RaceAxis::new(public.max(secret)), ATTEMPTS_PER_LANE / u64::from(RECENT_BLOCKS));
    let widen = |bar: Bar| Bar { start: bar.start * scale, end: bar.end.map(|end| end * scale), ..bar };
    let lane = |label: &str, length: u32, miner: NodeId, has_won: bool| {
        let style = Card::default().hue(hue(Some(miner))).solid(has_won).struck_out(!has_won);
        let bars = axis.bars(length, &style).into_iter().map(widen).collect();
        Lane { label: label.to_owned(), bars, ..Lane::default() }
    };
    [
        lane(tr!("public"), public, NodeId(FIRST_MINER), public >= secret),
        lane(tr!("secret"), secret, ATTACKER, secret > public),
    ]
}

/// Draws the chains of the latest attempted double spend, above one bar per attempt.
pub(super) fn attempts(global: &GlobalState<'_, Nakamoto>) -> Lanes {
    let (finished, reversed) = (&attacker(global).attempts, &shop(global).reversed);
    let (won, lost) = (Card::new("!").hue(Hue::Red).solid(true), Card::new("").hue(Hue::Teal).solid(true));
    let lane = |first: u64| {
        let end = (first + ATTEMPTS_PER_LANE).min(global.params.attempts);
        let bar = |attempt: u64| {
            let card = match finished.get(attempt as usize) {
                Some(coin) if reversed.contains(coin) => won.clone(),
                Some(_) => lost.clone(),
                None => Card::new("").hue(Hue::Gray).solid(true),
            };
            Bar { start: attempt - first, end: Some(attempt - first + 1), card }
        };
        Lane {
            label: format!("{}–{end}", first + 1),
            bars: (first..end).map(bar).collect(),
            ..Lane::default()
        }
    };
    let outcomes = (0..global.params.attempts).step_by(ATTEMPTS_PER_LANE as usize).map(lane);
    let lanes = last_race(global).into_iter().chain(outcomes).collect();
    let key = vec![
        Card { text: tr!("shop robbed").to_owned(), ..won },
        Card { text: tr!("attack failed").to_owned(), ..lost },
        Card::new(tr!("to come")).hue(Hue::Gray).solid(true),
    ];
    Lanes { axis: Axis::Order, lanes, key, ..Lanes::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_race_keeps_its_width_and_the_losing_branch() {
        let (axis, style) = (RaceAxis::new(60), Card::default());
        assert_eq!(axis.position(60), u64::from(RECENT_BLOCKS));
        assert_eq!(axis.bars(60, &style)[0].card.text, "1–54");
        assert_eq!(axis.bars(6, &style)[0].card.text, "1–6");
    }
}
