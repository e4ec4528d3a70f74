//! The effect of exponential backoff and jitter under contention, and retry amplification across layers.

use crate::harness::{invoke, invoke_on, read_observable, start_system};
use crate::{
    Arm, Axis, Claim, ClaimTemplate, Curve, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// The base backoff and the jitter strategy in each arm except the last.
const BACKOFFS: [(&str, &str); 5] =
    [("0ms", "none"), ("10ms", "none"), ("10ms", "equal"), ("10ms", "full"), ("5ms", "decorrelated")];

pub static EXPERIMENT: Experiment = Experiment {
    slug: "retries",
    protocol: "service",
    title: "Exponential backoff and jitter",
    description: "100 clients update the same row using optimistic concurrency control. After a conflict, a client backs \
            off and retries. Message latency is 10 ± 2 ms. In the last arm, a single request passes through \
            three layers to a failing database, and each layer makes four attempts.",
    source: "Brooker: Exponential Backoff and Jitter. AWS Architecture Blog, 2015, and its public simulator; Beyer et \
             al.: Site Reliability Engineering. 2016, ch. 22",
    arms: &[
        Arm::new("no backoff"),
        Arm::new("exponential backoff"),
        Arm::new("equal jitter"),
        Arm::new("full jitter"),
        Arm::new("decorrelated jitter"),
        Arm::once("three layers"),
    ],
    measures: &["attempts", "completion time (ms)"],
    trials: 40,
    seed: 1,
    trial: run_trial,
    x: Axis::linear("total attempts", Unit::Count, (0.0, 3_000.0)),
    y: Axis::CDF,
    curves: |results: &Results| Curve::distributions(&EXPERIMENT.arms[..BACKOFFS.len()], results),
    references: Vec::new,
    claims: &[
        attempts_within(73.0).claim("no backoff: attempts", "2420", 2_420.0, |results| results.arm(0).mean()),
        attempts_within(56.0)
            .claim("exponential backoff: attempts", "1860", 1_860.0, |results| results.arm(1).mean()),
        attempts_within(25.0).claim("equal jitter: attempts", "812", 812.0, |results| results.arm(2).mean()),
        attempts_within(24.0).claim("full jitter: attempts", "797", 797.0, |results| results.arm(3).mean()),
        attempts_within(30.0)
            .claim("decorrelated jitter: attempts", "1000", 1_000.0, |results| results.arm(4).mean()),
        time_within(203.0)
            .claim("no backoff: completion time", "2026 ms", 2_026.0, |results| results.measure(0, 1).mean()),
        time_within(6_360.0).claim("exponential backoff: completion time", "63.6 s", 63_600.0, |results| {
            results.measure(1, 1).mean()
        }),
        time_within(500.0).claim("full jitter: completion time", "4995 ms", 4_995.0, |results| {
            results.measure(3, 1).mean()
        }),
        Claim {
            reference: "layered-retries",
            provenance: Provenance::Quoted,
            citation: "ch. 22",
            ..ClaimTemplate { tolerance: Tolerance::Exact, ..ATTEMPTS }.claim(
                "database attempts for one request through three layers",
                "64",
                64.0,
                |results| results.arm(5).mean(),
            )
        },
    ],
};

const ATTEMPTS: ClaimTemplate = ClaimTemplate {
    reference: "backoff-with-jitter",
    tolerance: Tolerance::Within(0.0),
    unit: Unit::Count,
    provenance: Provenance::Computed,
    citation: "reimplementation of the simulator",
};

/// Returns a template for attempt counts. Callers allow a margin of 3%.
const fn attempts_within(margin: f64) -> ClaimTemplate {
    ATTEMPTS.within(margin)
}

/// Returns a template for completion times. Callers allow a margin of 10%.
const fn time_within(margin_ms: f64) -> ClaimTemplate {
    ClaimTemplate { unit: Unit::Millis, ..ATTEMPTS }.within(margin_ms)
}

fn run_trial(trial: &Trial<'_>) -> Vec<f64> {
    let Some(&(backoff, jitter)) = BACKOFFS.get(trial.arm) else { return vec![layered_retries(trial), 0.0] };
    let file = "{
        network: { latency: normal 10ms 2ms },
        clients: { users: { instances: 100, mix: { write: 1 }, keys: 1, calls: [{ to: db, retries: 100 }] } },
        databases: { db: { time: 0ms, optimistic: true } },
    }";
    let settings = [("users.calls.db.backoff", backoff), ("users.calls.db.jitter", jitter)];
    let world = &mut *start_system(trial, file, &settings);
    let clients: Vec<_> = world.cast().of_role("clients").collect();
    clients.iter().for_each(|&client| invoke(world, client, "ask 1"));
    while world.step().is_some() {}
    vec![clients.len() as f64 + read_observable(world, "users.retries"), world.now().0 as f64 / 1e3]
}

fn layered_retries(trial: &Trial<'_>) -> f64 {
    let file = "{
        clients: { users: { calls: [{ to: frontend, retries: 3 }] } },
        services: {
            frontend: { calls: [{ to: backend, retries: 3 }] },
            backend: { calls: [{ to: db, retries: 3 }] },
        },
        databases: { db: { errors: 100% } },
    }";
    let world = &mut *start_system(trial, file, &[]);
    invoke_on(world, "users", "ask 1");
    while world.step().is_some() {}
    read_observable(world, "db.received")
}
