//! The power of two choices: sending each request to the less loaded of two random servers.

use faultline_model::Duration;

use crate::harness::{invoke_on, mean_latency_ms, start_system};
use crate::{Arm, Axis, ClaimTemplate, Curve, Experiment, Provenance, Results, Tolerance, Trial, Unit};

/// The load-balancing policies that the arms alternate between.
const POLICIES: [&str; 2] = ["random", "two-choices"];

pub static EXPERIMENT: Experiment = Experiment {
    slug: "two-choices",
    protocol: "service",
    title: "The power of two choices",
    description: "The first two arms send 1,000 simultaneous requests to 1,000 servers, like balls into bins, and measure \
            the maximum load. The last two run 100 servers at 90% utilization, with exponential service times \
            averaging 1 s, and measure the mean response time.",
    source: "Azar, Broder, Karlin, Upfal: Balanced Allocations. 1999; Mitzenmacher: The Power of Two Choices. 2001",
    arms: &[
        Arm::new("balls, one choice"),
        Arm::new("balls, two choices"),
        Arm::new("queues, one choice"),
        Arm::new("queues, two choices"),
    ],
    measures: &["maximum load, or response time in service times"],
    trials: 14,
    seed: 1,
    trial: run_trial,
    x: Axis::linear("maximum load or response time", Unit::Number, (0.0, 12.0)),
    y: Axis::CDF,
    curves: |results: &Results| Curve::distributions(EXPERIMENT.arms, results),
    references: Vec::new,
    claims: &[
        MAX_LOAD.claim("1000 balls, one choice", "5.53", 5.53, |results| results.arm(0).mean()),
        MAX_LOAD.claim("1000 balls, two choices", "3.01", 3.01, |results| results.arm(1).mean()),
        // The theorem holds only up to an additive constant.
        ClaimTemplate { reference: "two-choices-bound", citation: "ln ln n / ln 2 + Θ(1)", ..MAX_LOAD }
            .within(1.0)
            .claim("1000 balls, two choices, asymptotic estimate", "2.79", 2.79, |results| {
                results.arm(1).mean()
            }),
        RESPONSE_TIME.claim("100 queues, one choice", "9.91", 9.91, |results| results.arm(2).mean()),
        ClaimTemplate { tolerance: Tolerance::Within(0.08), ..RESPONSE_TIME }.claim(
            "100 queues, two choices",
            "2.675",
            2.675,
            |results| results.arm(3).mean(),
        ),
    ],
};

const MAX_LOAD: ClaimTemplate = ClaimTemplate {
    reference: "two-choices-max-load",
    // The maximum load has a standard deviation of about 0.7 across trials.
    tolerance: Tolerance::Mean(0.75),
    unit: Unit::Number,
    provenance: Provenance::Computed,
    citation: "simulated",
};
const RESPONSE_TIME: ClaimTemplate =
    ClaimTemplate { reference: "two-choices-response-time", tolerance: Tolerance::Within(0.3), ..MAX_LOAD };

fn run_trial(trial: &Trial<'_>) -> Vec<f64> {
    let policy = POLICIES[trial.arm % 2];
    vec![if trial.arm < 2 { max_load(trial, policy) } else { response_time(trial, policy) }]
}

/// Returns the number of requests at the busiest server, when all arrive before any has finished.
fn max_load(trial: &Trial<'_>, policy: &str) -> f64 {
    let file = "{
        clients: { users: { calls: [{ to: server }] } },
        services: { server: { instances: 1000, time: 1s } },
    }";
    let settings = [("users.calls.server.balancing", policy)];
    let world = &mut *start_system(trial, file, &settings);
    invoke_on(world, "users", "ask 1000");
    // Each server then needs a second for each of its requests.
    while world.step().is_some() {}
    (world.now().0 / 1_000_000) as f64
}

/// Returns the mean response time at 90% utilization, in service times.
fn response_time(trial: &Trial<'_>, policy: &str) -> f64 {
    // Under random assignment, queue lengths fluctuate slowly, so that arm needs a longer warm-up and run.
    let [warmup, duration] = if policy == "random" { [600, 1_800] } else { [100, 400] }.map(Duration::secs);
    let file = "{
        network: { latency: 0ms },
        clients: { users: { rate: 90, calls: [{ to: server }] } },
        services: { server: { instances: 100, time: exponential 1s } },
    }";
    let settings = [
        ("users.calls.server.balancing", policy),
        ("duration", &*duration.to_string()),
        ("warmup", &*warmup.to_string()),
    ];
    mean_latency_ms(&mut *start_system(trial, file, &settings), duration) / 1_000.0
}
