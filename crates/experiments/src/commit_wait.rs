//! TrueTime's uncertainty over a poll interval, and the commit wait that it causes.

use faultline_model::{Duration, Purpose, Time};
use faultline_sim::run_to;

use crate::harness::{invoke, node_id, read_observable};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

const POLL_INTERVAL: Duration = Duration::secs(30);
const WRITE_TIME: Purpose = Purpose::new("time of a write");

// The indexes of a trial's measures.
const WAIT: usize = 0;
const EPSILON: usize = 1;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "commit-wait",
    protocol: "spanner",
    title: "Clock uncertainty and commit wait",
    description: "A shard’s leader polls the time master every 30 s over a 1 ms link, and assumes that its clock \
            drifts by up to 200 µs/s. A client writes at a random time between the first two polls. The wait \
            lasts from picking the commit timestamp to making the commit visible. With three replicas, it \
            includes a Paxos round trip of 2 ms.",
    source: "Corbett et al.: Spanner: Google’s Globally-Distributed Database. OSDI 2012.",
    arms: &[Arm::new("1 replica"), Arm::new("3 replicas")],
    measures: &["commit wait (ms)", "uncertainty ε (ms)"],
    trials: 1_000,
    seed: 1,
    trial: write_at_random_time,
    x: Axis::linear("duration", Unit::Millis, (0.0, 16.0)),
    y: Axis::CDF,
    curves,
    references,
    claims: &[
        SAWTOOTH.claim("smallest ε", "1 ms", 1.0, |results| results.measure(0, EPSILON).min()),
        SAWTOOTH.claim("largest ε", "7 ms", 7.0, |results| results.measure(0, EPSILON).max()),
        // A uniform distribution that is 6 ms wide has a standard deviation of 6 / √12.
        ClaimTemplate { tolerance: Tolerance::Mean(1.732), ..SAWTOOTH }.claim(
            "mean ε",
            "4 ms",
            4.0,
            |results| results.measure(0, EPSILON).mean(),
        ),
        TWICE_EPSILON.claim("mean wait, 1 replica", "2ε = 8 ms", 8.0, |results| results.arm(0).mean()),
        TWICE_EPSILON
            .claim("mean wait, overlapped with Paxos", "2ε = 8 ms", 8.0, |results| results.arm(1).mean()),
    ],
};

const SAWTOOTH: ClaimTemplate = ClaimTemplate {
    reference: "truetime-uncertainty",
    tolerance: Tolerance::Within(0.1),
    unit: Unit::Millis,
    provenance: Provenance::Primary,
    citation: "Spanner §3",
};

const TWICE_EPSILON: ClaimTemplate = ClaimTemplate {
    reference: "spanner-commit-wait",
    tolerance: Tolerance::Mean(3.464),
    unit: Unit::Millis,
    provenance: Provenance::Primary,
    citation: "Spanner §4.2.1",
};

fn write_at_random_time(trial: &Trial<'_>) -> Vec<f64> {
    // With `uncertainty` at zero, ε comes entirely from the measured round trip and the drift bound.
    let knobs = [("shards", "1"), ("interval", "0s"), ("uncertainty", "0s"), ("latency", "constant 1ms")];
    let mut world = trial.world("spanner", [1, 3][trial.arm], &knobs);
    let delay = Duration(trial.rng(WRITE_TIME, 0).between(0, POLL_INTERVAL.0));
    let start = Time::ZERO + POLL_INTERVAL + Duration::millis(2) + delay;
    run_to(world.as_mut(), start);
    let epsilon = read_observable(world.as_ref(), "x.epsilon-us") / 1e3;
    let client = node_id(world.as_ref(), "C1");
    invoke(world.as_mut(), client, "write x=red");
    run_to(world.as_mut(), start + Duration::millis(100));
    vec![read_observable(world.as_ref(), "x.wait-us") / 1e3, epsilon]
}

fn curves(results: &Results) -> Vec<Curve> {
    let cdf = |name, color, arm, measure| {
        Curve::measured(name, color, CurveStyle::Steps, results.measure(arm, measure).cdf(200))
    };
    vec![cdf("wait, 1 replica", 0, 0, WAIT), cdf("wait, 3 replicas", 1, 1, WAIT), cdf("ε", 2, 0, EPSILON)]
}

fn references() -> Vec<Curve> {
    let uniform = |name, color, low, high| {
        let points = vec![(low, 0.0), (high, 1.0)];
        Curve::reference(name, Some(color), CurveStyle::Line, points, ("computed", Provenance::Computed))
    };
    vec![uniform("2ε", 0, 2.0, 14.0), uniform("sawtooth from 1 to 7 ms", 2, 1.0, 7.0)]
}
