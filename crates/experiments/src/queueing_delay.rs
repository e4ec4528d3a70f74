//! Response time versus utilization in an M/M/1 queue, and Little's law.

use faultline_model::Duration;

use crate::harness::{mean_latency_ms, read_observable, run_for, start_system};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// The server utilization in each arm except the last.
const UTILIZATIONS: [f64; 3] = [0.5, 0.8, 0.9];
const SERVICE_TIME_MS: f64 = 10.0;
/// The expected number of requests during the warm-up, which is followed by the measurement window.
const WARMUP_REQUESTS: f64 = 2_000.0;
const MEASURED_REQUESTS: f64 = 5_000.0;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "waiting",
    protocol: "service",
    title: "Response time versus utilization",
    description: "Requests arrive as a Poisson process and have exponential service times averaging 10 ms. Each trial \
            measures about 5,000 requests after a warm-up of 2,000. The last arm checks Little’s law by counting \
            the requests in the system when 100 arrive per second and each takes 250 ms.",
    source: "Kleinrock: Queueing Systems, Volume 1. 1975; Little: A Proof for the Queuing Formula L = λW. 1961",
    arms: &[
        Arm::new("50% utilization"),
        Arm::new("80% utilization"),
        Arm::new("90% utilization"),
        Arm::once("L = λW"),
    ],
    measures: &["response time, in service times"],
    trials: 60,
    seed: 1,
    trial: run_trial,
    x: Axis::linear("utilization", Unit::Fraction, (0.0, 1.0)),
    y: Axis::linear("response time / service time", Unit::Number, (0.0, 20.0)),
    curves,
    references,
    claims: &[
        RESPONSE_TIME.claim("50% utilization", "2", 2.0, |results| results.arm(0).mean()),
        ClaimTemplate { tolerance: Tolerance::Mean(0.8), ..RESPONSE_TIME }.claim(
            "80% utilization",
            "5",
            5.0,
            |results| results.arm(1).mean(),
        ),
        ClaimTemplate { tolerance: Tolerance::Mean(2.8), ..RESPONSE_TIME }.claim(
            "90% utilization",
            "10",
            10.0,
            |results| results.arm(2).mean(),
        ),
        ClaimTemplate {
            reference: "littles-law",
            tolerance: Tolerance::Within(0.25),
            citation: "Little’s law",
            ..RESPONSE_TIME
        }
        .claim("requests in the system at 100/s, 250 ms each", "25", 25.0, |results| results.arm(3).mean()),
    ],
};

const RESPONSE_TIME: ClaimTemplate = ClaimTemplate {
    reference: "queueing-response-time",
    tolerance: Tolerance::Mean(0.15),
    unit: Unit::Number,
    provenance: Provenance::Computed,
    citation: "1 / (1 − ρ)",
};

fn run_trial(trial: &Trial<'_>) -> Vec<f64> {
    let Some(utilization) = UTILIZATIONS.get(trial.arm) else { return vec![mean_concurrency(trial)] };
    let rate = utilization * 1e3 / SERVICE_TIME_MS;
    let time_of = |requests: f64| Duration((requests / rate * 1e6) as u64);
    let (warmup, duration) = (time_of(WARMUP_REQUESTS), time_of(WARMUP_REQUESTS + MEASURED_REQUESTS));
    let file = "{
        network: { latency: 0ms },
        clients: { users: { calls: [{ to: server }] } },
        services: { server: { time: exponential 10ms } },
    }";
    let settings = [
        ("users.rate", &*rate.to_string()),
        ("duration", &*duration.to_string()),
        ("warmup", &*warmup.to_string()),
    ];
    vec![mean_latency_ms(&mut *start_system(trial, file, &settings), duration) / SERVICE_TIME_MS]
}

/// Returns the mean number of requests in the system, sampled four times per second for 15 minutes.
fn mean_concurrency(trial: &Trial<'_>) -> f64 {
    const SAMPLES: u32 = 3_600;
    let file = "{
        network: { latency: 0ms },
        clients: { users: { rate: 100, calls: [{ to: server }] } },
        services: { server: { time: 250ms, cores: 1000 } },
    }";
    let world = &mut *start_system(trial, file, &[]);
    let sample = |_| {
        run_for(world, Duration::millis(250));
        read_observable(world, "requests.pending")
    };
    (0..SAMPLES).map(sample).sum::<f64>() / f64::from(SAMPLES)
}

fn curves(results: &Results) -> Vec<Curve> {
    let points = UTILIZATIONS.iter().enumerate().map(|(arm, rho)| (*rho, results.arm(arm).mean())).collect();
    vec![Curve::measured("measured", 0, CurveStyle::Points, points)]
}

fn references() -> Vec<Curve> {
    let points = (0..=95).map(|step| f64::from(step) / 100.0).map(|rho| (rho, 1.0 / (1.0 - rho))).collect();
    vec![Curve::reference(
        "1 / (1 − ρ)",
        Some(0),
        CurveStyle::Line,
        points,
        ("computed", Provenance::Computed),
    )]
}
