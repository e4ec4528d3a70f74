//! Annual downtime of components in series and in parallel.

use faultline_model::{Duration, Time};
use faultline_sim::run_to;

use crate::harness::{read_millis, read_number};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// For each arm: the number of services, machines per service, and repair time. The MTTF is always two days.
///
/// An availability of A needs a repair time of MTTF × (1 − A) / A: 172,800 s divided by 999 for 99.9%, by 99 for 99%
/// and by 9,999 for 99.99%, rounded to the millisecond.
const ARMS: [(u16, &str, &str); 4] = [
    (1, "1", "constant 172973ms"),
    (5, "1", "constant 172973ms"),
    (1, "2", "constant 1745455ms"),
    (1, "1", "constant 17282ms"),
];
const WEEKS: u64 = 520;
const WEEK: Duration = Duration::secs(604_800);
const HOUR_MS: f64 = 3_600e3;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "availability",
    protocol: "availability",
    title: "Annual downtime in series and in parallel",
    description: "Each machine has a mean time to failure of two days, and its repair time sets its availability. The \
            arms are one machine at 99.9%, five such machines in series, a redundant pair at 99% each, and one \
            machine at 99.99%. Each trial simulates ten years.",
    source: "Gray, Siewiorek: High-Availability Computer Systems. IEEE Computer 24(9), 1991",
    arms: &[
        Arm::new("99.9%"),
        Arm::new("five in series, 99.9% each"),
        Arm::new("two in parallel, 99% each"),
        Arm::new("99.99%"),
    ],
    measures: &["annual downtime (hours)"],
    trials: 30,
    seed: 1,
    trial: run_trial,
    x: Axis::linear("machines in series", Unit::Count, (0.0, 6.0)),
    y: Axis::linear("annual downtime", Unit::Hours, (0.0, 50.0)),
    curves,
    references: Vec::new,
    claims: &[
        DOWNTIME.within(0.15).claim("99.9%", "8.77 h", 8.766, |results| results.arm(0).mean()),
        DOWNTIME
            .within(0.4)
            .claim("five in series, 99.9% each", "43.7 h", 43.74, |results| results.arm(1).mean()),
        DOWNTIME
            .within(0.11)
            .claim("two in parallel, 99% each", "52.6 min", 0.8766, |results| results.arm(2).mean()),
        DOWNTIME.within(0.015).claim("99.99%", "52.596 min", 0.8766, |results| results.arm(3).mean()),
    ],
};

/// Downtime computed from each arm's availability. Every claim sets its own tolerance.
const DOWNTIME: ClaimTemplate = ClaimTemplate {
    reference: "availability-nines",
    tolerance: Tolerance::Within(0.0),
    unit: Unit::Hours,
    provenance: Provenance::Computed,
    citation: "365.25-day year",
};

fn run_trial(trial: &Trial<'_>) -> Vec<f64> {
    let (services, machines, repair) = ARMS[trial.arm];
    let knobs =
        [("machines", machines), ("time-to-repair", repair), ("spares", "0"), ("time-to-failure", "172800s")];
    let mut world = trial.world("availability", services, &knobs);
    run_to(world.as_mut(), Time::ZERO + WEEK.times(WEEKS) + Duration::secs(1));
    assert_eq!(read_number(world.as_ref(), "W", "weeks") as u64, WEEKS);
    vec![read_millis(world.as_ref(), "W", "annualDowntime") / HOUR_MS]
}

fn curves(results: &Results) -> Vec<Curve> {
    let points = [(1.0, results.arm(0).mean()), (5.0, results.arm(1).mean())].to_vec();
    vec![Curve::measured("measured", 0, CurveStyle::Points, points)]
}
