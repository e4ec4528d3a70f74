//! The trade-off between detection time and false positives, for fixed timeouts and φ thresholds.

use faultline_model::Time;
use faultline_sim::{Action, AnyWorld, EventKind, run_to};

use crate::harness::{node_id, read_field, rule_id};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// The φ threshold and fixed timeout in each arm. The monitor runs both detectors side by side.
const SETTINGS: [(&str, &str); 4] = [("1", "1250ms"), ("2", "1500ms"), ("3", "2s"), ("8", "3s")];

// Measure indices.
const PHI_MISTAKE_RATE: usize = 0;
const PHI_DETECTION_TIME: usize = 1;
const TIMEOUT_MISTAKE_RATE: usize = 2;
const TIMEOUT_DETECTION_TIME: usize = 3;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "failure-detection",
    protocol: "failure-detector",
    title: "Detection time versus false positives",
    description: "A peer sends one heartbeat per second, with normally distributed inter-arrival times of 1000 ± 200 ms. \
            After a warm-up of 200 heartbeats, each trial counts false suspicions over the next 2,000. The peer \
            then crashes, and the trial measures the time from its last heartbeat until it is suspected.",
    source: "Hayashibara, Défago, Yared, Katayama: The φ Accrual Failure Detector. SRDS 2004",
    arms: &[
        Arm::new("φ ≥ 1, timeout 1.25 s"),
        Arm::new("φ ≥ 2, timeout 1.5 s"),
        Arm::new("φ ≥ 3, timeout 2 s"),
        Arm::new("φ ≥ 8, timeout 3 s"),
    ],
    measures: &[
        "φ: false positives per heartbeat",
        "φ: detection time (ms)",
        "timeout: false positives per heartbeat",
        "timeout: detection time (ms)",
    ],
    trials: 40,
    seed: 1,
    trial: run_detectors,
    x: Axis::linear("detection time", Unit::Millis, (1_000.0, 3_200.0)),
    y: Axis::logarithmic("false positives per heartbeat", Unit::Number, (0.000_01, 1.0)),
    curves,
    references,
    claims: &[
        MISTAKES
            .within(0.008)
            .claim("φ = 1: false positive rate", "10⁻¹", 0.1, |results| mistake_rate(results, 0)),
        MISTAKES
            .within(0.002)
            .claim("φ = 2: false positive rate", "10⁻²", 0.01, |results| mistake_rate(results, 1)),
        MISTAKES
            .within(0.000_6)
            .claim("φ = 3: false positive rate", "10⁻³", 0.001, |results| mistake_rate(results, 2)),
        MISTAKES
            .within(0.000_01)
            .claim("φ = 8: false positive rate", "10⁻⁸", 1e-8, |results| mistake_rate(results, 3)),
    ],
};

/// By the definition of φ, a threshold of k has a false positive rate of 10⁻ᵏ.
const MISTAKES: ClaimTemplate = ClaimTemplate {
    reference: "phi-threshold",
    tolerance: Tolerance::Exact,
    unit: Unit::Number,
    provenance: Provenance::Computed,
    citation: "definition of φ",
};

fn mistake_rate(results: &Results, arm: usize) -> f64 {
    results.measure(arm, PHI_MISTAKE_RATE).mean()
}

/// Runs until `seconds` and returns the monitor's counts of φ mistakes, timeout mistakes, and heartbeats.
fn counters_at(world: &mut dyn AnyWorld, seconds: u64) -> [f64; 3] {
    run_to(world, Time(seconds * 1_000_000));
    ["accrual.mistakes", "timeout.mistakes", "heartbeats"].map(|path| {
        let text = read_field(world, "M", &format!("peers.LAN.{path}"));
        text.and_then(|text| text.parse().ok()).unwrap_or(f64::NAN)
    })
}

fn run_detectors(trial: &Trial<'_>) -> Vec<f64> {
    let (threshold, timeout) = SETTINGS[trial.arm];
    let knobs = [
        // The difference between two such delays has a standard deviation of 200 ms.
        ("latency", "normal 1s 141421us"),
        ("window", "1000"),
        ("min-deviation", "1ms"),
        ("threshold", threshold),
        ("timeout", timeout),
    ];
    let mut world = trial.world("failure-detector", 2, &knobs);
    let before = counters_at(world.as_mut(), 201);
    let after = counters_at(world.as_mut(), 2_201);
    let per_heartbeat = |index: usize| (after[index] - before[index]) / (after[2] - before[2]);
    let peer = node_id(world.as_ref(), "LAN");
    world.apply(&Action::Crash(peer)).expect("node is running");
    let mut last_heartbeat = world.now();
    let (mut phi, mut fixed) = (None, None);
    while phi.is_none() || fixed.is_none() {
        let event = world.step().expect("monitor has a pending timer");
        let elapsed_ms = event.at.since(last_heartbeat).0 as f64 / 1_000.0;
        match rule_id(world.as_ref(), &event) {
            // A heartbeat that was in flight during the crash resets both detectors.
            _ if event.kind == EventKind::Delivered => (last_heartbeat, phi, fixed) = (event.at, None, None),
            Some("suspect") => phi = Some(elapsed_ms),
            Some("timeout") => fixed = Some(elapsed_ms),
            _ => {}
        }
    }
    vec![per_heartbeat(0), phi.unwrap_or(f64::NAN), per_heartbeat(1), fixed.unwrap_or(f64::NAN)]
}

fn curves(results: &Results) -> Vec<Curve> {
    let points = |time_measure: usize, rate_measure: usize| {
        let point =
            |arm| (results.measure(arm, time_measure).mean(), results.measure(arm, rate_measure).mean());
        (0..SETTINGS.len()).map(point).collect()
    };
    vec![
        Curve::measured("φ", 0, CurveStyle::Points, points(PHI_DETECTION_TIME, PHI_MISTAKE_RATE)),
        Curve::measured(
            "fixed timeout",
            1,
            CurveStyle::Points,
            points(TIMEOUT_DETECTION_TIME, TIMEOUT_MISTAKE_RATE),
        ),
    ]
}

/// Returns the probability that a normal inter-arrival time of 1000 ± 200 ms exceeds each timeout.
fn references() -> Vec<Curve> {
    let point = |step: u32| {
        let timeout_ms = f64::from(1_000 + 20 * step);
        (timeout_ms, 0.5 * libm::erfc((timeout_ms - 1_000.0) / (200.0 * std::f64::consts::SQRT_2)))
    };
    let points = (0..=45).map(point).collect();
    vec![Curve::reference(
        "P(later)",
        None,
        CurveStyle::Line,
        points,
        ("definition of φ", Provenance::Computed),
    )]
}
