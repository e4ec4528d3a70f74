//! SWIM's infection-style dissemination of a failure, piggybacked on pings and acks (§4.1).

use faultline_model::{NodeId, Time};
use faultline_sim::Action;

use crate::harness::rule_id;
use crate::{Arm, Axis, Claim, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit};

const MEMBERS: u16 = 64;
const PERIOD_US: u64 = 1_000_000;

/// The number of protocol periods to observe after the first detection.
const OBSERVED_PERIODS: usize = 9;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "swim-dissemination",
    protocol: "swim",
    title: "SWIM: infection-style dissemination",
    description: "One of 64 members crashes. Once another member detects the failure, the update is piggybacked on pings \
            and acks. Each trial records the fraction of members that have it at the end of each period. The \
            paper’s curve assumes homogeneous mixing.",
    source: "Das, Gupta, Motivala: SWIM. DSN 2002, §4.1",
    arms: &[Arm::new("n = 64")],
    measures: &["1", "2", "3", "4", "5", "6", "7", "8", "9"],
    trials: 1_000,
    seed: 1,
    trial: spread,
    x: Axis::linear("periods since the first detection", Unit::Count, (0.0, 9.0)),
    y: Axis::linear("informed members", Unit::Fraction, (0.0, 1.0)),
    curves,
    references,
    claims: &[Claim {
        reference: "infection-style-spread",
        label: "uninformed members after 2·ln n = 8.3 periods: n^(−2)",
        printed: "0.0002",
        expected: 0.000_24,
        tolerance: Tolerance::Between(0.0, 0.005),
        unit: Unit::Fraction,
        provenance: Provenance::Recalled,
        citation: "SWIM §4.1",
        measured: |results| 1.0 - results.measure(0, OBSERVED_PERIODS - 1).mean(),
    }],
};

fn spread(trial: &Trial<'_>) -> Vec<f64> {
    let knobs = [("suspicion", "off"), ("helpers", "0"), ("latency", "constant 10ms")];
    let mut world = trial.world("swim", MEMBERS, &knobs);
    world.apply(&Action::Crash(NodeId(0))).expect("node is running");
    let mut informed = vec![false; usize::from(MEMBERS)];
    let mut first_detection = None;
    let mut fractions = vec![];
    while fractions.len() < OBSERVED_PERIODS {
        let event = world.step().expect("protocol periods never stop");
        if let Some(start) = first_detection
            && event.at >= Time(start + (fractions.len() as u64 + 1) * PERIOD_US)
        {
            let count = informed.iter().filter(|informed| **informed).count();
            fractions.push(count as f64 / f64::from(MEMBERS - 1));
        }
        if matches!(rule_id(world.as_ref(), &event), Some("declare" | "learn-faulty")) {
            informed[event.node.index()] = true;
            first_detection = first_detection.or(Some(event.at.0));
        }
    }
    fractions
}

fn curves(results: &Results) -> Vec<Curve> {
    let point = |period: usize| (period as f64 + 1.0, results.measure(0, period).mean());
    vec![Curve::measured("measured", 0, CurveStyle::Line, (0..OBSERVED_PERIODS).map(point).collect())]
}

/// Returns the paper's epidemic curve, n/(1 + n·e^(−2t)), as a fraction of n.
fn references() -> Vec<Curve> {
    let point = |step: u32| {
        let t = f64::from(step) / 4.0;
        (t, 1.0 / (1.0 + f64::from(MEMBERS) * libm::exp(-2.0 * t)))
    };
    let points = (0..=36).map(point).collect();
    vec![Curve::reference(
        "1/(1 + n·e^(−2t))",
        Some(0),
        CurveStyle::Line,
        points,
        ("SWIM §4.1", Provenance::Recalled),
    )]
}
