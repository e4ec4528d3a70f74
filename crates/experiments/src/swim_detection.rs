//! SWIM's time to first detection and its per-member message load (§3.1).

use faultline_model::{NodeId, Time};
use faultline_sim::{Action, EventKind};

use crate::harness::rule_id;
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// The group size in each arm.
const MEMBERS: [u16; 4] = [10, 50, 100, 200];

const PERIOD_US: u64 = 1_000_000;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "swim-detection",
    protocol: "swim",
    title: "SWIM: time to first detection",
    description: "One of n members crashes just before a protocol period starts. In each period, every other member \
            pings a random peer. Each trial counts the periods until the crash is first detected, and the \
            messages that each member sends in a failure-free period.",
    source: "Das, Gupta, Motivala: SWIM: Scalable Weakly-consistent Infection-style Process Group Membership \
             Protocol. DSN 2002",
    arms: &[Arm::new("n = 10"), Arm::new("n = 50"), Arm::new("n = 100"), Arm::new("n = 200")],
    measures: &["periods to first detection", "messages per member per period"],
    trials: 1_000,
    seed: 1,
    trial: detection,
    x: Axis::linear("periods to first detection", Unit::Count, (0.0, 8.0)),
    y: Axis::CDF,
    curves,
    references,
    claims: &[
        DETECTION.claim("n = 10", "1.530", 1.530, |results| results.arm(0).mean()),
        DETECTION.claim("n = 50", "1.573", 1.573, |results| results.arm(1).mean()),
        DETECTION.claim("n = 100", "1.577", 1.577, |results| results.arm(2).mean()),
        DETECTION.claim("n = 200: e/(e − 1)", "1.582", 1.582, |results| results.arm(3).mean()),
        LOAD.claim("n = 10: messages per period (ping and ack)", "2", 2.0, |results| {
            results.measure(0, 1).mean()
        }),
        LOAD.claim("n = 200: messages per period (ping and ack)", "2", 2.0, |results| {
            results.measure(3, 1).mean()
        }),
    ],
};

/// The expected number of protocol periods until the first detection.
const DETECTION: ClaimTemplate = ClaimTemplate {
    reference: "swim-detection-time",
    tolerance: Tolerance::Mean(0.95),
    unit: Unit::Number,
    provenance: Provenance::Quoted,
    citation: "SWIM §3.1",
};

/// The number of messages per member per period.
const LOAD: ClaimTemplate = ClaimTemplate {
    reference: "swim-message-load",
    tolerance: Tolerance::Exact,
    unit: Unit::Count,
    provenance: Provenance::Recalled,
    ..DETECTION
};

fn detection(trial: &Trial<'_>) -> Vec<f64> {
    let members = MEMBERS[trial.arm];
    let knobs = [("suspicion", "off"), ("helpers", "0"), ("latency", "constant 10ms")];
    let mut world = trial.world("swim", members, &knobs);
    // Run one failure-free period. All of its messages arrive well before the next one starts.
    let mut messages = 0_u32;
    while world.next_due().is_some_and(|due| due < Time(2 * PERIOD_US - 1)) {
        messages += u32::from(world.step().is_some_and(|event| event.kind == EventKind::Delivered));
    }
    world.wait(Time(2 * PERIOD_US - 1));
    world.apply(&Action::Crash(NodeId(0))).expect("node is running");
    loop {
        let event = world.step().expect("protocol periods never stop");
        if rule_id(world.as_ref(), &event) == Some("declare") {
            let period = event.at.0 / PERIOD_US - 2;
            return vec![period as f64, f64::from(messages) / f64::from(members)];
        }
    }
}

fn curves(results: &Results) -> Vec<Curve> {
    Curve::distributions(EXPERIMENT.arms, results)
}

/// Returns the limiting CDF. For large n, a crash is undetected after t periods with probability e^(−t).
fn references() -> Vec<Curve> {
    let points = (0..=8).map(|t| (f64::from(t), 1.0 - libm::exp(-f64::from(t)))).collect();
    vec![Curve::reference(
        "1 − e^(−t)",
        Some(3),
        CurveStyle::Points,
        points,
        ("SWIM §3.1", Provenance::Quoted),
    )]
}
