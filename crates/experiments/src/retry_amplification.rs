//! Load amplification from retries, and client-side adaptive throttling.

use faultline_model::Probability;
use faultline_sim::{Action, AnyWorld};

use crate::harness::{invoke, invoke_on, node_id, read_observable, start_system};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// The message loss rate in the first two arms.
const LOSS_PERCENT: [u32; 2] = [50, 90];
/// The maximum number of attempts per request.
const MAX_ATTEMPTS: f64 = 4.0;
/// The number of requests per trial.
const REQUESTS: f64 = 200.0;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "repeated-questions",
    protocol: "service",
    title: "Retry amplification and adaptive throttling",
    description: "Each request is attempted up to four times, and each attempt is lost with the same probability. In the \
            last arm, the backend has accepted only 10 of a client’s 40 requests, and each trial records whether \
            the client throttles the next one.",
    source: "Beyer et al.: Site Reliability Engineering. 2016, ch. 21 and 22",
    arms: &[Arm::new("50% loss"), Arm::new("90% loss"), Arm::new("adaptive throttling")],
    measures: &["attempts per request, or whether the request is throttled"],
    trials: 1_000,
    seed: 1,
    trial: run_trial,
    x: Axis::linear("loss rate", Unit::Fraction, (0.0, 1.0)),
    y: Axis::linear("attempts per request", Unit::Number, (1.0, 4.0)),
    curves,
    references,
    claims: &[
        LOAD.claim("50% loss", "1.875", 1.875, |results| results.arm(0).mean()),
        LOAD.claim("90% loss", "3.439", 3.439, |results| results.arm(1).mean()),
        ClaimTemplate {
            reference: "adaptive-throttling",
            tolerance: Tolerance::Proportion(1),
            unit: Unit::Fraction,
            provenance: Provenance::Quoted,
            citation: "ch. 21, adaptive throttling",
        }
        .claim("throttling probability: (40 − 2 · 10) / 41", "48.8%", 20.0 / 41.0, |results| {
            results.arm(2).mean()
        }),
    ],
};

const LOAD: ClaimTemplate = ClaimTemplate {
    reference: "retry-load-factor",
    tolerance: Tolerance::Within(0.05),
    unit: Unit::Number,
    provenance: Provenance::Computed,
    citation: "(1 − p⁴) / (1 − p)",
};

fn run_trial(trial: &Trial<'_>) -> Vec<f64> {
    let Some(&loss_percent) = LOSS_PERCENT.get(trial.arm) else { return vec![throttling_trial(trial)] };
    let file = "{
        clients: { users: { calls: [{ to: server, timeout: 100ms, retries: 3 }] } },
        services: { server: { time: 0ms } },
    }";
    let world = &mut *start_system(trial, file, &[]);
    let [users, server] = ["users", "server"].map(|name| node_id(world, name));
    let loss = Action::SetLoss(users, server, Probability(loss_percent * 10_000));
    world.apply(&loss).unwrap_or_else(|error| panic!("{error}"));
    invoke(world, users, &format!("ask {REQUESTS}"));
    while world.step().is_some() {}
    vec![1.0 + read_observable(world, "users.retries") / REQUESTS]
}

/// Returns 1 if the client throttles a request after 10 successes and 30 failures, and 0 otherwise.
fn throttling_trial(trial: &Trial<'_>) -> f64 {
    let file = "{
        clients: { users: { calls: [{ to: backend, throttle: 2 }] } },
        services: { backend: { time: 0ms } },
    }";
    let world = &mut *start_system(trial, file, &[]);
    let ask = |world: &mut dyn AnyWorld, count: u32| {
        invoke_on(world, "users", &format!("ask {count}"));
        while world.step().is_some() {}
    };
    // One at a time, because a request counts against the client until it succeeds.
    (0..10).for_each(|_| ask(world, 1));
    invoke_on(world, "backend", "fail");
    ask(world, 30);
    let before = read_observable(world, "backend.received");
    ask(world, 1);
    f64::from(read_observable(world, "backend.received") == before)
}

fn curves(results: &Results) -> Vec<Curve> {
    let points = LOSS_PERCENT
        .iter()
        .enumerate()
        .map(|(arm, &percent)| (f64::from(percent) / 100.0, results.arm(arm).mean()))
        .collect();
    vec![Curve::measured("measured", 0, CurveStyle::Points, points)]
}

fn references() -> Vec<Curve> {
    let points = (0..100).map(|step| f64::from(step) / 100.0);
    let points = points.map(|p| (p, (1.0 - libm::pow(p, MAX_ATTEMPTS)) / (1.0 - p))).collect();
    vec![Curve::reference(
        "(1 − p⁴) / (1 − p)",
        Some(0),
        CurveStyle::Line,
        points,
        ("computed", Provenance::Computed),
    )]
}
