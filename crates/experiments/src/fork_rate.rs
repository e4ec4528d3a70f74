//! The chance that a competing block is found while a Bitcoin block is still spreading.

use faultline_model::{Duration, Time};
use faultline_sim::run_to;

use crate::harness::{invoke, node_id, read_number};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// The mean time for a block to reach a node, as Decker and Wattenhofer measured it.
const PROPAGATION: Duration = Duration::millis(12_600);
/// The mean time between blocks in each arm, in seconds.
const INTERVALS: [f64; 4] = [15.0, 60.0, 150.0, 600.0];

pub static EXPERIMENT: Experiment = Experiment {
    slug: "fork-rate",
    protocol: "nakamoto",
    title: "Block interval and forks",
    description: "A miner with a negligible share of the power finds a block, which takes 12.6 s and two hops to \
            reach the rest. The chain forks if they find a block of their own first. On the real network, where \
            most nodes hear sooner than the mean, Decker and Wattenhofer observed 1.69%.",
    source: "Decker and Wattenhofer: Information Propagation in the Bitcoin Network. P2P 2013.",
    arms: &[Arm::new("15 s"), Arm::new("60 s"), Arm::new("150 s"), Arm::times("600 s", 5)],
    measures: &["forked"],
    trials: 1_000,
    seed: 1,
    trial: announce_block,
    x: Axis::logarithmic("block interval (s)", Unit::Number, (10.0, 1_000.0)),
    y: Axis::linear("blocks with a rival", Unit::Fraction, (0.0, 0.8)),
    curves,
    references,
    claims: &[
        FORMULA.claim("15 s", "56.8%", 0.568_3, |results| results.arm(0).mean()),
        FORMULA.claim("60 s", "18.9%", 0.189_4, |results| results.arm(1).mean()),
        FORMULA.claim("150 s", "8.06%", 0.080_6, |results| results.arm(2).mean()),
        ClaimTemplate { tolerance: Tolerance::Proportion(5), ..FORMULA }.claim(
            "600 s",
            "2.08%",
            0.020_8,
            |results| results.arm(3).mean(),
        ),
    ],
};

const FORMULA: ClaimTemplate = ClaimTemplate {
    reference: "bitcoin-fork-rate",
    tolerance: Tolerance::Proportion(1),
    unit: Unit::Fraction,
    provenance: Provenance::Computed,
    citation: "1 − exp(−τ/T)",
};

fn announce_block(trial: &Trial<'_>) -> Vec<f64> {
    let interval = format!("{}s", INTERVALS[trial.arm]);
    let latency = format!("constant {}", Duration(PROPAGATION.0 / 2));
    let knobs = [("attacker-share", "0%"), ("block-interval", &interval), ("latency", &latency)];
    let mut world = trial.world("nakamoto", 1, &knobs);
    // With the manual strategy, the attacker is an ordinary miner.
    let finder = node_id(world.as_ref(), "Attacker");
    invoke(world.as_mut(), finder, "mine");
    run_to(world.as_mut(), Time::ZERO + PROPAGATION);
    vec![read_number(world.as_ref(), "M1", "node.branches.len")]
}

fn curves(results: &Results) -> Vec<Curve> {
    vec![Curve::measured("measured", 0, CurveStyle::Points, results.means(0, INTERVALS))]
}

fn references() -> Vec<Curve> {
    let intervals = (0..=40).map(|step| libm::pow(10.0, 1.0 + f64::from(step) / 20.0));
    let points = intervals.map(|seconds| (seconds, 1.0 - libm::exp(-(PROPAGATION.0 as f64) / 1e6 / seconds)));
    let source = ("computed", Provenance::Computed);
    vec![Curve::reference(FORMULA.citation, Some(0), CurveStyle::Line, points.collect(), source)]
}
