//! Throughput under the Universal Scalability Law, with contention and coherency costs.

use crate::harness::{invoke_on, read_observable, start_system};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// The number of workers in each arm.
const WORKERS: [u32; 6] = [1, 8, 16, 31, 64, 128];
const REQUESTS_PER_WORKER: u32 = 10;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "scalability",
    protocol: "service",
    title: "The Universal Scalability Law",
    description: "A server works through a backlog of requests that take 1 s each. Each additional worker adds 3% to that \
            time (contention), and each ordered pair of workers adds 0.1% (coherency). These costs are assumed, \
            and the resulting throughput is measured.",
    source: "Gunther: Guerrilla Capacity Planning. 2007",
    arms: &[
        Arm::once("1 worker"),
        Arm::once("8 workers"),
        Arm::once("16 workers"),
        Arm::once("31 workers"),
        Arm::once("64 workers"),
        Arm::once("128 workers"),
    ],
    measures: &["requests per second"],
    trials: 1,
    seed: 1,
    trial: run_trial,
    x: Axis::linear("workers", Unit::Number, (0.0, 128.0)),
    y: Axis::linear("requests per second", Unit::Number, (0.0, 12.0)),
    curves,
    references,
    claims: &[
        THROUGHPUT.claim("31 workers (peak)", "10.95", 10.95, |results| results.arm(3).mean()),
        THROUGHPUT.claim("64 workers", "9.25", 9.25, |results| results.arm(4).mean()),
        THROUGHPUT.claim("128 workers", "6.08", 6.08, |results| results.arm(5).mean()),
    ],
};

const THROUGHPUT: ClaimTemplate = ClaimTemplate {
    reference: "universal-scalability-law",
    // The expected values are rounded to two decimal places.
    tolerance: Tolerance::Within(0.005),
    unit: Unit::Number,
    provenance: Provenance::Computed,
    citation: FORMULA,
};
const FORMULA: &str = "N / (1 + σ(N − 1) + κN(N − 1))";

fn run_trial(trial: &Trial<'_>) -> Vec<f64> {
    let workers = WORKERS[trial.arm];
    let file = "{
        network: { latency: 0ms },
        clients: { users: { calls: [{ to: server }] } },
        services: { server: { time: 1s, contention: 3%, coherence: 0.1% } },
    }";
    let settings = [("server.cores", &*workers.to_string())];
    let world = &mut *start_system(trial, file, &settings);
    invoke_on(world, "users", &format!("ask {}", workers * REQUESTS_PER_WORKER));
    while world.step().is_some() {}
    vec![read_observable(world, "requests.succeeded") / (world.now().0 as f64 / 1e6)]
}

fn curves(results: &Results) -> Vec<Curve> {
    let points = WORKERS.iter().enumerate().map(|(arm, &workers)| (workers.into(), results.arm(arm).mean()));
    vec![Curve::measured("measured", 0, CurveStyle::Points, points.collect())]
}

fn references() -> Vec<Curve> {
    let points = (1..=128).map(f64::from).map(|n| (n, n / (1.0 + 0.03 * (n - 1.0) + 0.001 * n * (n - 1.0))));
    vec![Curve::reference(
        FORMULA,
        Some(0),
        CurveStyle::Line,
        points.collect(),
        ("computed", Provenance::Computed),
    )]
}
