//! Metastable failure: retries sustain an overload long after its trigger has ended.

use faultline_model::Duration;
use faultline_sim::{Action, AnyWorld};

use crate::harness::{node_id, read_observable, run_for, start_system};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// For each arm: requests per second, outage length in seconds, retry budget (`null` for none), and the number of
/// seconds to wait after the outage before measuring.
const ARMS: [(u64, u64, &str, u64); 6] = [
    (140, 10, "null", 250),
    (155, 10, "null", 250),
    (280, 10, "null", 250),
    (280, 0, "null", 60),
    (270, 2, "10%", 200),
    (280, 2, "10%", 200),
];

pub static EXPERIMENT: Experiment = Experiment {
    slug: "lasting-overload",
    protocol: "service",
    title: "Metastable failure after a network outage",
    description: "A database can serve 300 queries per second. Clients time out after 1 s and retry once. A 10 s \
            network outage holds back all requests and then delivers them in a burst. Minutes later, the trial \
            measures goodput for one second. The last two arms use a 10% retry budget and a 2 s outage.",
    source: "Bronson et al.: Metastable Failures in Distributed Systems. HotOS 2021",
    arms: &[
        Arm::once("140 requests/s"),
        Arm::once("155 requests/s"),
        Arm::once("280 requests/s"),
        Arm::once("280 requests/s, no outage"),
        Arm::once("270 requests/s, retry budget"),
        Arm::once("280 requests/s, retry budget"),
    ],
    measures: &["success rate", "queries per second"],
    trials: 1,
    seed: 1,
    trial: run_trial,
    x: Axis::linear("requests per second", Unit::Count, (0.0, 300.0)),
    y: Axis::linear("success rate", Unit::Fraction, (0.0, 1.0)),
    curves,
    references: Vec::new,
    claims: &[
        SUCCESS_RATE
            .claim("success rate at 280/s, after the outage", "0", 0.0, |results| results.arm(2).mean()),
        ClaimTemplate { unit: Unit::Count, tolerance: Tolerance::Within(2.0), ..SUCCESS_RATE }.claim(
            "queries per second, after the outage",
            "560",
            560.0,
            |results| results.measure(2, 1).mean(),
        ),
        SIMULATED.claim("success rate at 280/s, no outage", "all", 1.0, |results| results.arm(3).mean()),
        SIMULATED
            .claim("success rate at 140/s, after the outage", "all", 1.0, |results| results.arm(0).mean()),
        SIMULATED.claim("success rate at 155/s, after the outage", "0", 0.0, |results| results.arm(1).mean()),
        BUDGET
            .claim("success rate at 270/s, with a retry budget", "all", 1.0, |results| results.arm(4).mean()),
        BUDGET.claim("success rate at 280/s, with a retry budget", "0", 0.0, |results| results.arm(5).mean()),
    ],
};

const SUCCESS_RATE: ClaimTemplate = ClaimTemplate {
    reference: "metastable-retries",
    tolerance: Tolerance::Within(0.02),
    unit: Unit::Fraction,
    provenance: Provenance::Quoted,
    citation: "request retries case study",
};
const SIMULATED: ClaimTemplate = ClaimTemplate { provenance: Provenance::Computed, ..SUCCESS_RATE };
const BUDGET: ClaimTemplate =
    ClaimTemplate { reference: "retry-budget", citation: "1.1 λ < μ", ..SIMULATED };

fn run_trial(trial: &Trial<'_>) -> Vec<f64> {
    let (rate, outage_secs, budget, settle_secs) = ARMS[trial.arm];
    let file = "{
        network: { latency: 0ms },
        clients: { users: { arrivals: even, calls: [{ to: db, timeout: 1s, retries: 1 }] } },
        databases: { db: { time: 3333us } },
    }";
    let settings = [("users.rate", &*rate.to_string()), ("users.calls.db.budget", budget)];
    let world = &mut *start_system(trial, file, &settings);
    let [users, db] = ["users", "db"].map(|name| node_id(world, name));
    for (secs, action) in [(5, Action::Hold(users, db)), (outage_secs, Action::Release(users, db))] {
        run_for(world, Duration::secs(secs));
        world.apply(&action).unwrap_or_else(|error| panic!("{action:?}: {error}"));
    }
    run_for(world, Duration::secs(settle_secs));
    let counters = |world: &dyn AnyWorld| {
        ["requests.started", "requests.succeeded", "db.received"].map(|name| read_observable(world, name))
    };
    let before = counters(world);
    run_for(world, Duration::secs(1));
    let after = counters(world);
    let [requests, successes, queries] = std::array::from_fn(|index| after[index] - before[index]);
    vec![successes / requests, queries]
}

fn curves(results: &Results) -> Vec<Curve> {
    let points = (0..3).map(|arm| (ARMS[arm].0 as f64, results.arm(arm).mean())).collect();
    vec![Curve::measured("after a 10 s outage", 0, CurveStyle::Points, points)]
}
