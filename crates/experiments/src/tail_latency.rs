//! Tail latency amplification under fan-out, with and without hedged requests.

use crate::harness::{invoke_on, read_observable, start_system};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// The fan-out and the hedging delay (`null` for none) in each arm.
const ARMS: [(u16, &str); 4] = [(1, "null"), (10, "null"), (100, "null"), (100, "12ms")];

pub static EXPERIMENT: Experiment = Experiment {
    slug: "slowest-of-many",
    protocol: "service",
    title: "Tail latency under fan-out",
    description: "Each server responds in 10 ms, except for 1% of requests, which take 1 s. A page waits for all of its \
            servers. In the last arm, a hedged request goes to another server after 12 ms without a response.",
    source: "Dean, Barroso: The Tail at Scale. Communications of the ACM 56(2), 2013",
    arms: &[
        Arm::new("1 server"),
        Arm::new("10 servers"),
        Arm::new("100 servers"),
        Arm::new("100 servers, hedged"),
    ],
    measures: &["whether the page is slow", "requests per server"],
    trials: 1_000,
    seed: 1,
    trial: run_trial,
    x: Axis::logarithmic("servers per page", Unit::Count, (1.0, 1_000.0)),
    y: Axis::linear("slow pages", Unit::Fraction, (0.0, 1.0)),
    curves,
    references,
    claims: &[
        SLOW.claim("100 servers", "63%", 0.634, |results| results.arm(2).mean()),
        ClaimTemplate { reference: "hedged-requests", provenance: Provenance::Computed, ..SLOW }.claim(
            "100 servers, hedged after 12 ms",
            "0.995%",
            0.00995,
            |results| results.arm(3).mean(),
        ),
        ClaimTemplate {
            reference: "hedged-requests",
            provenance: Provenance::Computed,
            tolerance: Tolerance::Within(0.002),
            ..SLOW
        }
        .claim("extra requests from hedging", "1%", 0.01, |results| results.measure(3, 1).mean() - 1.0),
    ],
};

const SLOW: ClaimTemplate = ClaimTemplate {
    reference: "fan-out-slow-requests",
    tolerance: Tolerance::Proportion(1),
    unit: Unit::Fraction,
    provenance: Provenance::Quoted,
    citation: "variability amplified by scale",
};

fn run_trial(trial: &Trial<'_>) -> Vec<f64> {
    let (servers, hedge) = ARMS[trial.arm];
    // There are enough cores that a hedged request never queues behind a slow one.
    let file = "{
        network: { latency: 0ms },
        clients: { users: { calls: [{ to: server }] } },
        services: { server: { cores: 100, time: mixture 99% 10ms else 1s } },
        objectives: { late-after: 500ms },
    }";
    let call = format!("{{ to: server, fan-out: {servers}, hedge-after: {hedge} }}");
    let settings = [("users.calls.server", &*call), ("server.instances", &*servers.to_string())];
    let world = &mut *start_system(trial, file, &settings);
    invoke_on(world, "users", "ask 1");
    while world.step().is_some() {}
    let [timely, requests] = ["requests.timely", "server.received"].map(|name| read_observable(world, name));
    vec![1.0 - timely, requests / f64::from(servers)]
}

fn curves(results: &Results) -> Vec<Curve> {
    let points = results.means(0, [1.0, 10.0, 100.0]);
    vec![Curve::measured("measured", 0, CurveStyle::Points, points)]
}

fn references() -> Vec<Curve> {
    let points = (0..=60).map(|step| libm::pow(10.0, f64::from(step) / 20.0));
    let points = points.map(|servers| (servers, 1.0 - libm::pow(0.99, servers))).collect();
    vec![Curve::reference("1 − 0.99ⁿ", Some(0), CurveStyle::Line, points, ("computed", Provenance::Computed))]
}
