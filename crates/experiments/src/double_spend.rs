//! An attacker's chance of reversing a Bitcoin payment, by the number of confirmations.
//!
//! Nakamoto's table assumes that the honest blocks take exactly their expected time, so a faithful simulation
//! doesn't match it. Rosenfeld's formula drops that assumption. Both count catching up as a win, which is the same
//! as overtaking with a head start of one block.

use std::mem::replace;

use faultline_model::Duration;
use faultline_sim::run_to;

use crate::harness::{read_observable, rule_id};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// For each arm: the attacker's percentage, the confirmations, and whether honest blocks are punctual.
const SETTINGS: [(u32, u32, bool); 10] = [
    (10, 1, false),
    (10, 2, false),
    (10, 6, false),
    (30, 1, false),
    (30, 5, false),
    (30, 10, false),
    (10, 1, true),
    (10, 2, true),
    (10, 5, true),
    (30, 5, true),
];

pub static EXPERIMENT: Experiment = Experiment {
    slug: "double-spend",
    protocol: "nakamoto",
    title: "Confirmations and double spending",
    description: "An attacker with a share q of the power mines one secret block, pays a shop, and races the honest \
            miners. It publishes once the payment has z confirmations and its own chain is longer, and gives up \
            when 12 blocks behind. In the punctual arms, the first z honest blocks take exactly their expected \
            time, as Nakamoto’s calculation assumes.",
    source: "Nakamoto: Bitcoin: A Peer-to-Peer Electronic Cash System. 2008. Rosenfeld: Analysis of \
            Hashrate-Based Double Spending. 2014.",
    arms: &[
        Arm::new("q = 10%, z = 1"),
        Arm::new("q = 10%, z = 2"),
        Arm::new("q = 10%, z = 6"),
        Arm::new("q = 30%, z = 1"),
        Arm::new("q = 30%, z = 5"),
        Arm::new("q = 30%, z = 10"),
        Arm::new("punctual, q = 10%, z = 1"),
        Arm::new("punctual, q = 10%, z = 2"),
        Arm::new("punctual, q = 10%, z = 5"),
        Arm::new("punctual, q = 30%, z = 5"),
    ],
    measures: &["payment reversed"],
    trials: 1_000,
    seed: 1,
    trial: attempt,
    x: Axis::linear("confirmations", Unit::Count, (0.0, 10.0)),
    y: Axis::linear("payments reversed", Unit::Fraction, (0.0, 1.0)),
    curves,
    references,
    claims: &[
        EXACT.claim("q = 10%, z = 1", "20%", 0.2, success_rate::<0>),
        EXACT.claim("q = 10%, z = 2", "5.6%", 0.056, success_rate::<1>),
        EXACT.claim("q = 10%, z = 6", "0.06%", 0.000_591_4, success_rate::<2>),
        EXACT.claim("q = 30%, z = 1", "60%", 0.6, success_rate::<3>),
        EXACT.claim("q = 30%, z = 5", "19.8%", 0.197_6, success_rate::<4>),
        EXACT.claim("q = 30%, z = 10", "6.5%", 0.065_1, success_rate::<5>),
        TABLE.claim("punctual, q = 10%, z = 1", "0.2045873", 0.204_587_3, success_rate::<6>),
        TABLE.claim("punctual, q = 10%, z = 2", "0.0509779", 0.050_977_9, success_rate::<7>),
        TABLE.claim("punctual, q = 30%, z = 5", "0.1773523", 0.177_352_3, success_rate::<9>),
        ClaimTemplate { reference: "double-spend-confirmations", ..TABLE }.claim(
            "punctual, q = 10%, z = 5",
            "P < 0.001",
            0.000_913_7,
            success_rate::<8>,
        ),
    ],
};

const EXACT: ClaimTemplate = ClaimTemplate {
    reference: "double-spend-exact",
    tolerance: Tolerance::Proportion(1),
    unit: Unit::Fraction,
    provenance: Provenance::Computed,
    citation: "Rosenfeld §4",
};

const TABLE: ClaimTemplate = ClaimTemplate {
    reference: "double-spend-nakamoto",
    provenance: Provenance::Primary,
    citation: "Nakamoto §11",
    ..EXACT
};

fn attempt(trial: &Trial<'_>) -> Vec<f64> {
    let (percent, confirmations, is_punctual) = SETTINGS[trial.arm];
    let (share, confirmations) = (format!("{percent}%"), confirmations.to_string());
    let knobs = [
        ("strategy", "double-spend"),
        ("attacker-share", &share),
        ("confirmations", &confirmations),
        ("punctual-blocks", if is_punctual { &confirmations } else { "0" }),
        ("head-start", "1"),
        ("block-interval", "600s"),
        ("latency", "constant 1ms"),
    ];
    let mut world = trial.world("nakamoto", 1, &knobs);
    while world
        .step()
        .is_some_and(|event| !matches!(rule_id(world.as_ref(), &event), Some("publish" | "give-up")))
    {}
    let delivered = world.now() + Duration::millis(2);
    run_to(world.as_mut(), delivered);
    vec![read_observable(world.as_ref(), "shop.reversed")]
}

fn success_rate<const ARM: usize>(results: &Results) -> f64 {
    results.arm(ARM).mean()
}

fn curves(results: &Results) -> Vec<Curve> {
    let points = results.means(0, SETTINGS.map(|(_, confirmations, _)| f64::from(confirmations)));
    let curve = |name, color, arms: std::ops::Range<usize>| {
        Curve::measured(name, color, CurveStyle::Points, points[arms].to_vec())
    };
    vec![
        curve("q = 10%", 0, 0..3),
        curve("q = 30%", 1, 3..6),
        curve("punctual, q = 10%", 2, 6..9),
        curve("punctual, q = 30%", 3, 9..10),
    ]
}

fn references() -> Vec<Curve> {
    let curve = |name, color, formula: fn(f64, u32) -> f64, q, claims: ClaimTemplate| {
        let points = (0..=10).map(|z| (f64::from(z), formula(q, z))).collect();
        Curve::reference(name, Some(color), CurveStyle::Line, points, (claims.citation, claims.provenance))
    };
    vec![
        curve("exact, q = 10%", 0, exact_probability, 0.1, EXACT),
        curve("exact, q = 30%", 1, exact_probability, 0.3, EXACT),
        curve("Nakamoto, q = 10%", 2, poisson_probability, 0.1, TABLE),
        curve("Nakamoto, q = 30%", 3, poisson_probability, 0.3, TABLE),
    ]
}

/// Returns the chance of catching up, if the attacker has found k blocks with probability `weights[k]`.
fn catch_up_probability(q: f64, z: u32, weights: impl Iterator<Item = f64>) -> f64 {
    let never_catches_up = |k: u32| 1.0 - libm::pow(q / (1.0 - q), f64::from(z - k));
    1.0 - (0..z).zip(weights).map(|(k, weight)| weight * never_catches_up(k)).sum::<f64>()
}

/// Computes Nakamoto's approximation, in which the attacker's progress has a Poisson distribution.
fn poisson_probability(q: f64, z: u32) -> f64 {
    let mean = f64::from(z) * q / (1.0 - q);
    let weights =
        (1..).scan(libm::exp(-mean), |weight, k| Some(replace(weight, *weight * mean / f64::from(k))));
    catch_up_probability(q, z, weights)
}

/// Computes Rosenfeld's formula, in which the attacker's progress has a negative binomial distribution.
fn exact_probability(q: f64, z: u32) -> f64 {
    let weights = (1..).scan(libm::pow(1.0 - q, f64::from(z)), |weight, k| {
        Some(replace(weight, *weight * q * f64::from(k + z - 1) / f64::from(k)))
    });
    catch_up_probability(q, z, weights)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formulas_match_the_published_probabilities() {
        for (q, z, printed) in
            [(0.1, 0, 1.0), (0.1, 1, 0.204_587_3), (0.1, 10, 1.2e-6), (0.3, 25, 0.000_613_2)]
        {
            assert!((poisson_probability(q, z) - printed).abs() < 1e-7, "q = {q}, z = {z}");
        }
        for (q, z, printed) in [(0.1, 1, 0.2), (0.1, 3, 0.017_12), (0.1, 6, 0.000_591_4)] {
            assert!((exact_probability(q, z) - printed).abs() < 1e-7, "q = {q}, z = {z}");
        }
    }

    #[test]
    fn confirmations_for_one_in_a_thousand() {
        let needed = |formula: fn(f64, u32) -> f64| {
            [0.1, 0.15, 0.2, 0.25, 0.3, 0.35, 0.4].map(|q| (0..).find(|&z| formula(q, z) < 0.001).unwrap())
        };
        assert_eq!(needed(poisson_probability), [5, 8, 11, 15, 24, 41, 89]);
        assert_eq!(needed(exact_probability), [6, 9, 13, 20, 32, 58, 133]);
    }
}
