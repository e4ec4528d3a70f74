//! Helpers shared by the Chord experiments.

use faultline_model::{Duration, NodeId, Purpose, Rng};
use faultline_sim::{AnyWorld, run_to};

use crate::Trial;
use crate::harness::invoke;

pub(crate) const SOURCE: &str = "Stoica, Morris, Karger, Kaashoek, Balakrishnan: Chord: A Scalable Peer-to-peer \
    Lookup Service for Internet Applications. SIGCOMM 2001";

/// The length of identifiers.
const BITS: u32 = 20;

/// Builds a stabilized ring with no automatic lookups, whose identifiers depend on the trial's seed. Also returns
/// a generator for the trial's own choices.
pub(crate) fn ring(trial: &Trial<'_>, nodes: u16, knobs: &[(&str, &str)]) -> (Box<dyn AnyWorld>, Rng) {
    let mut rng = trial.rng(Purpose::new("chord trial"), 0);
    let (bits, seed) = (BITS.to_string(), rng.between(0, 1_000_000).to_string());
    let defaults = [("bits", &*bits), ("hash-seed", &seed), ("newcomers", "0"), ("interval", "0s")];
    (trial.world("chord", nodes, &[&defaults, knobs].concat()), rng)
}

pub(crate) fn run_for(world: &mut dyn AnyWorld, duration: Duration) {
    let end = world.now() + duration;
    run_to(world, end);
}

/// Returns the identifier in a node's name, such as 42 for "N42".
pub(crate) fn identifier(name: &str) -> Option<u32> {
    name.strip_prefix('N')?.parse().ok()
}

/// Returns a random index into `nodes`.
pub(crate) fn pick(nodes: &[NodeId], rng: &mut Rng) -> usize {
    rng.between(0, nodes.len() as u64 - 1) as usize
}

/// Starts a lookup for a random key at one of `origins`, and returns the key.
pub(crate) fn start_lookup(world: &mut dyn AnyWorld, origins: &[NodeId], rng: &mut Rng) -> u32 {
    let key = rng.between(0, (1 << BITS) - 1) as u32;
    invoke(world, origins[pick(origins, rng)], &format!("lookup {key}"));
    key
}

/// Returns the identifier of the owner of `key` among `members`, which must be sorted.
pub(crate) fn owner(world: &dyn AnyWorld, members: &[NodeId], key: u32) -> u32 {
    let id = |node: NodeId| identifier(world.cast().name(node)).expect("a name is an identifier");
    id(members[members.partition_point(|&node| id(node) < key) % members.len()])
}

/// Returns the identifier of the node that answered each lookup, in the order that they were started.
pub(crate) fn results(world: &dyn AnyWorld) -> Vec<Option<u32>> {
    let lookups = world.history().into_iter().filter(|operation| operation.call.starts_with("lookup"));
    lookups.map(|lookup| identifier(&lookup.result?)).collect()
}
