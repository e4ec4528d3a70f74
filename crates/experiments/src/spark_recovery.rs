//! The cost of losing a machine in the middle of an iterative Spark job.

use faultline_sim::Action;

use crate::harness::{node_id, rule_id};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

const MACHINES: u16 = 75;
/// A simulated worker runs one task at a time, so a machine is one worker per core.
const CORES: u16 = 4;
/// The number of iterations that complete before the failure.
const BEFORE_FAILURE: usize = 5;
/// The iteration times in Figure 11.
const PUBLISHED_SECS: [f64; 10] = [119.0, 57.0, 56.0, 58.0, 58.0, 81.0, 57.0, 59.0, 57.0, 59.0];

pub static EXPERIMENT: Experiment = Experiment {
    slug: "spark-recovery",
    protocol: "spark",
    title: "Recovering from a failure with lineage",
    description: "Ten iterations of k-means run over 400 cached partitions on 75 four-core machines. One machine \
            is killed at the start of the sixth iteration. Task times are calibrated to the paper's first \
            iteration and its failure-free ones, so only the sixth and later iterations are predictions.",
    source: "Zaharia et al.: Resilient Distributed Datasets. NSDI 2012",
    arms: &[Arm::once("failure in iteration 6")],
    measures: &[
        "iteration 1",
        "iteration 2",
        "iteration 3",
        "iteration 4",
        "iteration 5",
        "iteration 6",
        "iteration 7",
        "iteration 8",
        "iteration 9",
        "iteration 10",
    ],
    trials: 1,
    seed: 1,
    trial: k_means,
    x: Axis::linear("iteration", Unit::Count, (0.0, 11.0)),
    y: Axis::linear("iteration time (s)", Unit::Number, (0.0, 140.0)),
    curves,
    references,
    claims: &[
        // The exact ratio depends on the hardware. Its shape is a visible delay that costs less than a restart.
        ClaimTemplate { tolerance: Tolerance::Between(1.1, 2.0), ..RATIO }.claim(
            "iteration 6, relative to iterations 2–5",
            "81 s / 57 s",
            81.0 / 57.25,
            |results| mean_secs(results, 6, 6) / mean_secs(results, 2, 5),
        ),
        RATIO.claim(
            "iterations 7–10, relative to iterations 2–5",
            "58 s / 57 s",
            58.0 / 57.25,
            |results| mean_secs(results, 7, 10) / mean_secs(results, 2, 5),
        ),
    ],
};

const RATIO: ClaimTemplate = ClaimTemplate {
    reference: "spark-recovery",
    tolerance: Tolerance::Within(0.05),
    unit: Unit::Number,
    provenance: Provenance::Primary,
    citation: "Spark §6.3, Fig. 11",
};

/// Returns the mean duration of the iterations `first..=last`, which are numbered from 1.
fn mean_secs(results: &Results, first: usize, last: usize) -> f64 {
    let total: f64 = (first..=last).map(|iteration| results.measure(0, iteration - 1).mean()).sum();
    total / (last - first + 1) as f64
}

fn k_means(trial: &Trial<'_>) -> Vec<f64> {
    // 400 tasks take two waves on 300 cores. A cached task thus takes half of 57 s, and loading its partition
    // takes half of the first iteration's extra 62 s.
    let knobs = [
        ("partitions", "400"),
        ("passes", "10"),
        ("action-time", "28500ms"),
        ("read-time", "31s"),
        ("transform-time", "0s"),
        ("heartbeat", "5s"),
        ("latency", "constant 1ms"),
    ];
    let mut world = trial.world("spark", MACHINES * CORES, &knobs);
    let (mut seconds, mut started) = (vec![], world.now());
    while seconds.len() < PUBLISHED_SECS.len() {
        let event = world.step().expect("the job is still running");
        if rule_id(world.as_ref(), &event) != Some("finish-pass") {
            continue;
        }
        seconds.push(event.at.since(started).0 as f64 / 1e6);
        started = event.at;
        if seconds.len() == BEFORE_FAILURE {
            for core in 0..CORES {
                let worker = node_id(world.as_ref(), &format!("W{}", 1 + core * MACHINES));
                world.apply(&Action::Crash(worker)).expect("the worker is up");
            }
        }
    }
    assert_eq!(world.violation(None), None, "recovery must not change the result");
    seconds
}

fn curves(results: &Results) -> Vec<Curve> {
    let point = |iteration: usize| (iteration as f64, mean_secs(results, iteration, iteration));
    vec![Curve::measured("measured", 0, CurveStyle::Line, (1..=PUBLISHED_SECS.len()).map(point).collect())]
}

fn references() -> Vec<Curve> {
    let points = (1..).map(f64::from).zip(PUBLISHED_SECS).collect();
    vec![Curve::reference(
        "published",
        Some(0),
        CurveStyle::Points,
        points,
        (RATIO.citation, Provenance::Primary),
    )]
}
