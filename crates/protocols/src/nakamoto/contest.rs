//! The state of the latest double spend, and of any other disagreement between the attacker and the honest miners.

use faultline_model::prelude::*;

use super::chain::{Chain, Payment};
use super::properties::{attacker, shop};
use super::{ATTACKER, FIRST_MINER, Nakamoto};

/// The number of honest blocks on top of the attacker's chain after which its victory is no longer news.
const SETTLED_BLOCKS: usize = 3;

/// Returns the attacker's latest payment to the shop.
pub(super) fn latest_payment(global: &GlobalState<'_, Nakamoto>) -> Option<Payment> {
    let attacker = attacker(global);
    attacker.coin.or(attacker.attempts.last().copied()).map(Payment::to_shop)
}

/// Returns the shop's chain or branch that has the latest payment, and the payment's confirmations there.
pub(super) fn paying_chain<'a>(global: &GlobalState<'a, Nakamoto>) -> Option<(&'a Chain, u32)> {
    let (node, payment) = (&shop(global).node, latest_payment(global)?);
    let chains = std::iter::once(&node.chain).chain(&node.branches);
    chains.map(|chain| (chain, chain.confirmations(&payment))).find(|&(_, count)| count > 0)
}

/// Returns the chain that the first honest miner follows.
pub(super) fn miner_chain<'a>(global: &GlobalState<'a, Nakamoto>) -> &'a Chain {
    &(global.node)(NodeId(FIRST_MINER)).0.node().chain
}

/// Returns `true` if the attacker is mining in secret, or has just replaced the chain that paid the shop.
pub(super) fn is_contested(global: &GlobalState<'_, Nakamoto>) -> bool {
    let (attacker, mined) = (attacker(global), miner_chain(global));
    let Some(((paying, _), payment)) = paying_chain(global).zip(latest_payment(global)) else {
        return attacker.secret.is_some();
    };
    let since_fork = mined.blocks_after(mined.fork_height(paying));
    let honest_blocks = since_fork.iter().filter(|block| block.miner != Some(ATTACKER)).count();
    let is_replaced = attacker.node.chain.confirmations(&payment) == 0;
    attacker.secret.is_some() || is_replaced && honest_blocks < SETTLED_BLOCKS
}

/// Returns the length of the shorter branch if the attacker's public chain and the miner's have forked, or else 0.
pub(super) fn fork_depth(global: &GlobalState<'_, Nakamoto>) -> u32 {
    let (ours, theirs) = (&attacker(global).node.chain, miner_chain(global));
    ours.height().min(theirs.height()) - ours.fork_height(theirs)
}
