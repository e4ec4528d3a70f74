//! One number for how a protocol behaves under faults of every kind. Wherever it comes out the same, natively or in a
//! browser, a seed gives the same run. It fails where [`build`] would.

use faultline_model::{Draw, NodeId, OpForm, Purpose, Span, StableHasher};
use faultline_sim::{Action, AnyWorld, Disk, Scenario};

use crate::{ScenarioError, build};

const CHAOS: Purpose = Purpose::new("chaos of the digest test");
pub const SEEDS: u64 = 200;
const EVENTS: u32 = 1_500;

/// Every kind of fault, chosen by keyed draws, on a network that uses every distribution in turn.
pub fn of_seed(protocol: &str, seed: u64) -> Result<u64, ScenarioError> {
    let latencies =
        ["constant 10ms", "uniform 3ms 30ms", "normal 10ms 4ms", "exponential 10ms", "pareto 4ms 1.8"];
    let set = [
        ("latency", latencies[seed as usize % 5]),
        ("loss", "2%"),
        ("duplication", "2%"),
        ("fifo", ["on", "off"][seed as usize % 2]),
        ("disk", ["0ms", "2.5ms", "5ms"][seed as usize % 3]),
    ];
    let set = set.map(|(knob, value)| (knob.to_owned(), value.to_owned())).to_vec();
    let scenario = Scenario { protocol: protocol.to_owned(), seed, set, ..Scenario::default() };
    let mut world = build(&scenario)?;
    let mut ordinal = 0;
    while world.events() < EVENTS {
        ordinal += 1;
        let mut draw = Draw::new(seed, CHAOS, 0, ordinal);
        for _ in 0..draw.between(1, 40) {
            if world.step().is_none() {
                break;
            }
        }
        let _ = world.apply(&fault(world.as_ref(), &mut draw));
        if ordinal > u64::from(EVENTS) {
            break;
        }
    }
    Ok(world.digest())
}

fn fault(world: &dyn AnyWorld, draw: &mut Draw) -> Action {
    let nodes = world.cast().len() as u64;
    let mut node = || NodeId(draw.between(0, nodes - 1) as u16);
    let (one, two) = (node(), node());
    let message = world.enabled().into_iter().find_map(|action| match action {
        Action::Deliver(msg) => Some(msg),
        _ => None,
    });
    let operation = |form: &OpForm| form.example.clone();
    match (draw.between(0, 15), message) {
        (0, Some(msg)) => Action::Drop(msg),
        (1, Some(msg)) => Action::Duplicate(msg),
        (2, Some(msg)) => Action::Delay(msg, Span(draw.between(0, 50_000))),
        (3, Some(msg)) => Action::Deliver(msg),
        (4, _) => Action::Crash(one),
        (5, _) => Action::Restart(one, Disk::Kept),
        (6, _) => Action::Restart(one, Disk::Empty),
        (7, _) => Action::Pause(one),
        (8, _) => Action::Resume(one),
        (9, _) => Action::Cut(one, two),
        (10, _) => Action::HealAll,
        (11, _) => Action::Skew(one, draw.between(0, 10_000_000) as i64 - 5_000_000),
        (12, _) => Action::Drift(one, draw.between(0, 1_000_000) as i32 - 500_000),
        (13, _) => Action::Slow(one, draw.between(50, 400) as u32),
        _ => {
            let forms = world.forms(one);
            let text = forms.get(draw.between(0, 7) as usize % forms.len().max(1)).map(operation);
            Action::Invoke(one, text.unwrap_or_default())
        }
    }
}

/// One digest of the digests of all [`SEEDS`], as 16 hexadecimal digits.
pub fn of_all_seeds(protocol: &str) -> Result<String, ScenarioError> {
    let mut all = StableHasher::new();
    for seed in 0..SEEDS {
        all.word(of_seed(protocol, seed)?);
    }
    Ok(format!("{:016x}", all.state()))
}
