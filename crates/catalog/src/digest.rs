//! Digests of each protocol's behavior under randomized faults.
//!
//! Tests compare these digests between native and WebAssembly builds to verify that a seed produces the same
//! run on every platform.

use faultline_model::{Duration, NodeId, OpForm, Purpose, Rng, StableHasher};
use faultline_sim::{Action, AnyWorld, Disk, Scenario};

use crate::{ScenarioError, build};

// The name seeds the fault schedule, so changing it changes every digest.
const CHAOS: Purpose = Purpose::new("chaos of the digest test");
/// The number of seeds that [`combined_digest`] covers.
pub const SEED_COUNT: u64 = 200;
const EVENTS_PER_RUN: u32 = 1_500;

/// Runs a protocol under random faults and returns the trace digest. The seed also selects the network and
/// disk settings. Fails under the same conditions as [`build`].
pub fn seed_digest(protocol: &str, seed: u64) -> Result<u64, ScenarioError> {
    let latencies =
        ["constant 10ms", "uniform 3ms 30ms", "normal 10ms 4ms", "exponential 10ms", "pareto 4ms 1.8"];
    let settings = [
        ("latency", latencies[seed as usize % 5]),
        ("loss", "2%"),
        ("duplication", "2%"),
        ("fifo", ["on", "off"][seed as usize % 2]),
        ("disk", ["0ms", "2.5ms", "5ms"][seed as usize % 3]),
    ];
    let settings = settings.map(|(knob, value)| (knob.to_owned(), value.to_owned())).to_vec();
    let scenario =
        Scenario { protocol: protocol.to_owned(), seed, overrides: settings, ..Scenario::default() };
    let mut world = build(&scenario)?;
    let mut round = 0;
    while world.event_count() < EVENTS_PER_RUN {
        round += 1;
        let mut rng = Rng::new(seed, CHAOS, 0, round);
        for _ in 0..rng.between(1, 40) {
            if world.step().is_none() {
                break;
            }
        }
        let _ = world.apply(&random_fault(world.as_ref(), &mut rng));
        if round > u64::from(EVENTS_PER_RUN) {
            break;
        }
    }
    Ok(world.digest())
}

fn random_fault(world: &dyn AnyWorld, rng: &mut Rng) -> Action {
    let node_count = world.cast().len() as u64;
    let mut random_node = || NodeId(rng.between(0, node_count - 1) as u16);
    let (node, peer) = (random_node(), random_node());
    let message = world.enabled().into_iter().find_map(|action| match action {
        Action::Deliver(id) => Some(id),
        _ => None,
    });
    let example = |form: &OpForm| form.example.clone();
    match (rng.between(0, 15), message) {
        (0, Some(id)) => Action::Drop(id),
        (1, Some(id)) => Action::Duplicate(id),
        (2, Some(id)) => Action::Delay(id, Duration(rng.between(0, 50_000))),
        (3, Some(id)) => Action::Deliver(id),
        (4, _) => Action::Crash(node),
        (5, _) => Action::Restart(node, Disk::Kept),
        (6, _) => Action::Restart(node, Disk::Empty),
        (7, _) => Action::Pause(node),
        (8, _) => Action::Resume(node),
        (9, _) => Action::Cut(node, peer),
        (10, _) => Action::HealAll,
        (11, _) => Action::Skew(node, rng.between(0, 10_000_000) as i64 - 5_000_000),
        (12, _) => Action::Drift(node, rng.between(0, 1_000_000) as i32 - 500_000),
        (13, _) => Action::Slow(node, rng.between(50, 400) as u32),
        _ => {
            let forms = world.forms(node);
            let text = forms.get(rng.between(0, 7) as usize % forms.len().max(1)).map(example);
            Action::Invoke(node, text.unwrap_or_default())
        }
    }
}

/// Combines the digests of the first [`SEED_COUNT`] seeds into 16 hexadecimal digits.
pub fn combined_digest(protocol: &str) -> Result<String, ScenarioError> {
    let mut hasher = StableHasher::new();
    for seed in 0..SEED_COUNT {
        hasher.write_word(seed_digest(protocol, seed)?);
    }
    Ok(format!("{:016x}", hasher.state()))
}
