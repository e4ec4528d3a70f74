//! Residue, traffic, and delay of rumor mongering (Demers et al., Tables 1 to 3).

use faultline_sim::EventKind;

use crate::gossip_harness::{infection_round, start_epidemic};
use crate::harness::rule_id;
use crate::{
    Arm, Axis, Claim, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial,
    Unit,
};

const SITES: u16 = 1_000;

// Measure indices.
const RESIDUE: usize = 0;
const TRAFFIC: usize = 1;
const LAST_ROUND: usize = 2;

const TABLE_1: ClaimTemplate = ClaimTemplate {
    reference: "rumor-feedback-counter",
    tolerance: Tolerance::Within(0.03),
    unit: Unit::Number,
    provenance: Provenance::Recalled,
    citation: "Demers et al. 1987 §1.4, Table 1",
};
const TABLE_2: ClaimTemplate = ClaimTemplate {
    reference: "rumor-blind-coin",
    tolerance: Tolerance::Within(0.03),
    unit: Unit::Number,
    provenance: Provenance::Recalled,
    citation: "Demers et al. 1987 §1.4, Table 2",
};

const TABLE_3: ClaimTemplate = ClaimTemplate {
    reference: "rumor-pull-counter",
    citation: "Demers et al. 1987 §1.4, Table 3",
    ..TABLE_1
};

pub static EXPERIMENT: Experiment = Experiment {
    slug: "gossip-residue",
    protocol: "gossip",
    title: "Rumor mongering: residue and traffic",
    description: "An update starts at one of 1,000 sites. In each synchronous round, every infective site pushes it to \
            a random peer. With feedback and a counter, a site stops after k consecutive contacts that already \
            had the update before the round. In the blind, coin variant, it stops with probability 1/k after \
            each contact. With pull, every site asks a random peer instead, and a counter changes once per \
            round: it’s reset if any recipient needed the update. Residue is the fraction of sites that never receive the update, and traffic is the \
            number of updates sent per site. The last round is when the final infection occurs; for blind \
            k = 1, its standard deviation is 20 rounds.",
    source: "Demers et al.: Epidemic Algorithms for Replicated Database Maintenance. PODC 1987",
    arms: &[
        Arm::new("feedback, counter, k = 1"),
        Arm::new("feedback, counter, k = 2"),
        Arm::new("feedback, counter, k = 3"),
        Arm::new("feedback, counter, k = 4"),
        Arm::new("feedback, counter, k = 5"),
        Arm::new("blind, coin, k = 1"),
        Arm::new("blind, coin, k = 2"),
        Arm::new("blind, coin, k = 3"),
        Arm::new("blind, coin, k = 4"),
        Arm::new("blind, coin, k = 5"),
        Arm::new("pull, feedback, counter, k = 1"),
        Arm::new("pull, feedback, counter, k = 2"),
        Arm::new("pull, feedback, counter, k = 3"),
    ],
    measures: &["residue", "traffic", "round of the last infection"],
    trials: 200,
    seed: 1,
    trial: spread_rumor,
    x: Axis::linear("traffic (updates per site)", Unit::Number, (0.0, 7.0)),
    y: Axis::linear("residue", Unit::Fraction, (0.0, 1.0)),
    curves,
    references,
    claims: &[
        residue_claim(TABLE_1, "feedback, k = 1: residue", "0.18", 0.175, |results| mean_residue(results, 0)),
        residue_claim(TABLE_1, "feedback, k = 2: residue", "0.037", 0.0364, |results| {
            mean_residue(results, 1)
        }),
        residue_claim(TABLE_1, "feedback, k = 3: residue", "0.011", 0.0105, |results| {
            mean_residue(results, 2)
        }),
        residue_claim(TABLE_1, "feedback, k = 4: residue", "0.0036", 0.0036, |results| {
            mean_residue(results, 3)
        }),
        residue_claim(TABLE_1, "feedback, k = 5: residue", "0.0012", 0.0012, |results| {
            mean_residue(results, 4)
        }),
        TABLE_1.claim("feedback, k = 1: traffic", "1.74", 1.744, |results| mean_traffic(results, 0)),
        TABLE_1.claim("feedback, k = 2: traffic", "3.30", 3.30, |results| mean_traffic(results, 1)),
        TABLE_1.claim("feedback, k = 3: traffic", "4.53", 4.54, |results| mean_traffic(results, 2)),
        TABLE_1.claim("feedback, k = 4: traffic", "5.64", 5.64, |results| mean_traffic(results, 3)),
        TABLE_1.claim("feedback, k = 5: traffic", "6.68", 6.68, |results| mean_traffic(results, 4)),
        residue_claim(TABLE_2, "blind, k = 1: residue", "0.96", 0.959, |results| mean_residue(results, 5)),
        residue_claim(TABLE_2, "blind, k = 2: residue", "0.205", 0.203, |results| mean_residue(results, 6)),
        residue_claim(TABLE_2, "blind, k = 3: residue", "0.060", 0.059, |results| mean_residue(results, 7)),
        residue_claim(TABLE_2, "blind, k = 4: residue", "0.021", 0.020, |results| mean_residue(results, 8)),
        residue_claim(TABLE_2, "blind, k = 5: residue", "0.008", 0.007, |results| mean_residue(results, 9)),
        TABLE_2.claim("blind, k = 1: traffic", "0.04", 0.04, |results| mean_traffic(results, 5)),
        TABLE_2.claim("blind, k = 2: traffic", "1.59", 1.60, |results| mean_traffic(results, 6)),
        TABLE_2.claim("blind, k = 3: traffic", "2.82", 2.82, |results| mean_traffic(results, 7)),
        TABLE_2.claim("blind, k = 4: traffic", "3.91", 3.91, |results| mean_traffic(results, 8)),
        TABLE_2.claim("blind, k = 5: traffic", "4.95", 4.97, |results| mean_traffic(results, 9)),
        pull_claim(0.0064, "pull, k = 1: residue", "3.1%", 0.0318, |results| mean_residue(results, 10)),
        pull_claim(0.0008, "pull, k = 2: residue", "0.058%", 5.8e-4, |results| mean_residue(results, 11)),
        pull_claim(0.000_06, "pull, k = 3: residue", "0.0004%", 4e-6, |results| mean_residue(results, 12)),
        TABLE_3.claim("pull, k = 1: traffic", "2.70", 2.70, |results| mean_traffic(results, 10)),
        TABLE_3.claim("pull, k = 2: traffic", "4.49", 4.49, |results| mean_traffic(results, 11)),
        TABLE_3.claim("pull, k = 3: traffic", "6.09", 6.09, |results| mean_traffic(results, 12)),
        last_round_claim((TABLE_1, 1.2), "feedback, k = 1: last round", "16.8", 16.9, |results| {
            mean_last_round(results, 0)
        }),
        last_round_claim((TABLE_1, 1.2), "feedback, k = 2: last round", "16.9", 17.0, |results| {
            mean_last_round(results, 1)
        }),
        last_round_claim((TABLE_1, 1.2), "feedback, k = 3: last round", "17.4", 17.3, |results| {
            mean_last_round(results, 2)
        }),
        last_round_claim((TABLE_1, 1.2), "feedback, k = 4: last round", "17.5", 17.6, |results| {
            mean_last_round(results, 3)
        }),
        last_round_claim((TABLE_1, 1.2), "feedback, k = 5: last round", "17.7", 17.7, |results| {
            mean_last_round(results, 4)
        }),
        last_round_claim((TABLE_2, 20.0), "blind, k = 1: last round", "38", 39.8, |results| {
            mean_last_round(results, 5)
        }),
        last_round_claim((TABLE_2, 5.0), "blind, k = 2: last round", "33", 32.5, |results| {
            mean_last_round(results, 6)
        }),
        last_round_claim((TABLE_2, 5.0), "blind, k = 3: last round", "32", 31.5, |results| {
            mean_last_round(results, 7)
        }),
        last_round_claim((TABLE_2, 5.0), "blind, k = 4: last round", "32", 31.8, |results| {
            mean_last_round(results, 8)
        }),
        last_round_claim((TABLE_2, 5.0), "blind, k = 5: last round", "32", 31.9, |results| {
            mean_last_round(results, 9)
        }),
    ],
};

/// Creates a residue claim with a 10% tolerance. `expected` is from an independent simulation, whereas
/// `printed` is the paper's value, quoted from memory.
const fn residue_claim(
    table: ClaimTemplate,
    label: &'static str,
    printed: &'static str,
    expected: f64,
    measured: fn(&Results) -> f64,
) -> Claim {
    table.within(0.1 * expected).claim(label, printed, expected, measured)
}

/// Creates a claim about the residue with pull, whose standard deviation across runs is `std_dev` in an independent
/// simulation. Most runs miss so few sites that a relative tolerance would mean nothing.
const fn pull_claim(
    std_dev: f64,
    label: &'static str,
    printed: &'static str,
    expected: f64,
    measured: fn(&Results) -> f64,
) -> Claim {
    let template = ClaimTemplate { tolerance: Tolerance::Mean(std_dev), unit: Unit::Fraction, ..TABLE_3 };
    template.claim(label, printed, expected, measured)
}

fn mean_residue(results: &Results, arm: usize) -> f64 {
    results.measure(arm, RESIDUE).mean()
}

fn mean_traffic(results: &Results, arm: usize) -> f64 {
    results.measure(arm, TRAFFIC).mean()
}

/// Creates a claim about t_last, the one-based round of the last infection, whose standard deviation across
/// runs is `std_dev`. The expected value is the mean of an equally noisy independent simulation, so the
/// tolerance is widened by a factor of √2.
const fn last_round_claim(
    (table, std_dev): (ClaimTemplate, f64),
    label: &'static str,
    printed: &'static str,
    expected: f64,
    measured: fn(&Results) -> f64,
) -> Claim {
    let tolerance = Tolerance::Mean(std::f64::consts::SQRT_2 * std_dev);
    ClaimTemplate { tolerance, ..table }.claim(label, printed, expected, measured)
}

fn mean_last_round(results: &Results, arm: usize) -> f64 {
    results.measure(arm, LAST_ROUND).mean()
}

fn spread_rumor(trial: &Trial<'_>) -> Vec<f64> {
    let k = (trial.arm % 5 + 1).to_string();
    let (mode, stop, feedback) =
        [("push", "counter", "on"), ("push", "coin", "off"), ("pull", "counter", "on")][trial.arm / 5];
    let knobs = [("mode", mode), ("stop", stop), ("feedback", feedback), ("k", &k)];
    let mut world = start_epidemic(trial, SITES, &knobs);
    let mut infected = vec![false; usize::from(SITES)];
    infected[0] = true;
    let (mut pushes, mut last_round) = (0_u32, 0.0);
    let mut infective = 1;
    // With push, the event queue drains once every site has lost interest. With pull, sites keep asking.
    while (mode == "push" || infective > 0)
        && let Some(event) = world.step()
    {
        infective -= i32::from(rule_id(world.as_ref(), &event) == Some("lose-interest"));
        pushes += u32::from(event.kind == EventKind::Delivered && event.variant == "Push");
        if let Some(round) = infection_round(world.as_ref(), &event) {
            infected[event.node.index()] = true;
            infective += 1;
            last_round = round;
        }
    }
    let susceptible = infected.iter().filter(|infected| !**infected).count();
    let sites = f64::from(SITES);
    vec![susceptible as f64 / sites, f64::from(pushes) / sites, last_round]
}

fn curves(results: &Results) -> Vec<Curve> {
    let curve = |(arm, config): (usize, &Arm)| {
        let point = (mean_traffic(results, arm), mean_residue(results, arm));
        Curve::measured(config.name, arm, CurveStyle::Points, vec![point])
    };
    EXPERIMENT.arms.iter().enumerate().map(curve).collect()
}

/// Returns the curve s = e^(−m), the probability that a site misses every update when m are sent per site.
/// The paper's push variants all follow this relationship.
fn references() -> Vec<Curve> {
    let point = |step: u32| {
        let m = f64::from(step) / 10.0;
        (m, libm::exp(-m))
    };
    let points = (0..=70).map(point).collect();
    vec![Curve::reference(
        "s = e^(−m)",
        None,
        CurveStyle::Line,
        points,
        ("Demers et al. 1987 §1.4", Provenance::Recalled),
    )]
}

#[cfg(test)]
mod tests {
    /// The paper's epidemic model gives s = e^(−(k+1)(1−s)), or 20% for k = 1 and 6% for k = 2.
    #[test]
    fn epidemic_model_matches_published_residue() {
        for (k, expected) in [(1.0, 0.2032), (2.0, 0.0595), (3.0, 0.0198), (4.0, 0.0070), (5.0, 0.0025)] {
            let step = |s: f64| libm::exp(-(k + 1.0) * (1.0 - s));
            let s = (0..1_000).fold(0.0, |s, _| step(s));
            assert!((s - expected).abs() < 5e-5, "k = {k}: {s}");
        }
    }
}
