//! Raft Figure 16: the time to detect and replace a crashed leader, for five election timeout ranges.

use faultline_i18n::msg;
use faultline_model::{Duration, NodeId, Purpose};
use faultline_sim::Action;

use crate::{Arm, Axis, Claim, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit};

/// The random stream for the time of the crash within the heartbeat interval.
const CRASH: Purpose = Purpose::new("figure 16 crash");

/// The minimum and maximum election timeout in each arm.
const TIMEOUTS_MS: [(u64, u64); 5] = [(150, 150), (150, 151), (150, 155), (150, 200), (12, 24)];

/// The time limit for a trial. The paper reports longer elections only as taking over 10 seconds.
const MAX_DOWNTIME: Duration = Duration::secs(10);

// Arm indices.
const NO_JITTER: usize = 0;
const JITTER_1_MS: usize = 1;
const JITTER_5_MS: usize = 2;
const JITTER_50_MS: usize = 3;
const SHORT_TIMEOUTS: usize = 4;

const TOP_GRAPH: &str = "Raft (extended) §9.3, Fig. 16 top";
const BOTTOM_GRAPH: &str = "Raft (extended) §9.3, Fig. 16 bottom";

pub static EXPERIMENT: Experiment = Experiment {
    slug: "raft-figure-16",
    protocol: "raft",
    title: msg!("Raft Figure 16: time to replace a crashed leader"),
    description: msg!(
        "The leader of a five-server cluster broadcasts a heartbeat and crashes at a random point in the \
            heartbeat interval, which is half the minimum election timeout. Two followers have logs too short \
            to win. One-way latency is 2.75 ms ± 10% and a disk write takes 9.5 ms. The paper gives only the \
            total broadcast time, and the curves are sensitive to this split. Trials are cut off after 10 s."
    ),
    source: "Diego Ongaro, John Ousterhout: In Search of an Understandable Consensus Algorithm (Extended \
             Version). 2014",
    arms: &[
        Arm::new("150–150 ms"),
        Arm::new("150–151 ms"),
        Arm::new("150–155 ms"),
        Arm::new("150–200 ms"),
        Arm::new("12–24 ms"),
    ],
    measures: &["time without a leader (ms)"],
    trials: 1_000,
    seed: 1,
    trial: downtime,
    x: Axis::logarithmic(msg!("time without a leader"), Unit::Millis, (10.0, 10_000.0)),
    y: Axis::CDF,
    curves,
    references,
    claims: CLAIMS,
};

const CLAIMS: &[Claim] = &[
    Claim {
        reference: "raft-election-fixed-timeout",
        label: msg!("150–150 ms: elections that take longer than 10 s"),
        printed: "> 10 s",
        expected: 1.0,
        tolerance: Tolerance::Between(0.95, 1.0),
        unit: Unit::Fraction,
        provenance: Provenance::Primary,
        citation: TOP_GRAPH,
        measured: |results| {
            results.arm(NO_JITTER).fraction(|millis| millis >= MAX_DOWNTIME.0 as f64 / 1_000.0)
        },
    },
    Claim {
        reference: "raft-election-narrow-range",
        label: msg!("150–151 ms: median (from an independent simulation of the paper’s curve)"),
        printed: "3.7 s",
        expected: 3_700.0,
        tolerance: Tolerance::Between(2_500.0, 5_000.0),
        unit: Unit::Millis,
        provenance: Provenance::Computed,
        citation: TOP_GRAPH,
        measured: |results| results.arm(JITTER_1_MS).median(),
    },
    Claim {
        reference: "raft-election-median",
        label: msg!("150–155 ms: median"),
        printed: "287 ms",
        expected: 287.0,
        tolerance: Tolerance::Between(270.0, 305.0),
        unit: Unit::Millis,
        provenance: Provenance::Primary,
        citation: TOP_GRAPH,
        measured: |results| results.arm(JITTER_5_MS).median(),
    },
    Claim {
        reference: "raft-election-worst-case",
        label: msg!("150–200 ms: worst of 1,000 trials"),
        printed: "513 ms",
        expected: 513.0,
        tolerance: Tolerance::Between(360.0, 700.0),
        unit: Unit::Millis,
        provenance: Provenance::Primary,
        citation: TOP_GRAPH,
        measured: |results| results.arm(JITTER_50_MS).max(),
    },
    Claim {
        reference: "raft-election-minimum",
        label: msg!("150–200 ms: minimum, about half the minimum timeout"),
        printed: "75 ms",
        expected: 75.0,
        tolerance: Tolerance::Between(75.0, 100.0),
        unit: Unit::Millis,
        provenance: Provenance::Primary,
        citation: "Raft (extended) §9.3",
        measured: |results| results.arm(JITTER_50_MS).min(),
    },
    Claim {
        reference: "raft-election-short-timeouts",
        label: msg!("12–24 ms: mean"),
        printed: "35 ms",
        expected: 35.0,
        tolerance: Tolerance::Between(32.0, 48.0),
        unit: Unit::Millis,
        provenance: Provenance::Primary,
        citation: BOTTOM_GRAPH,
        measured: |results| results.arm(SHORT_TIMEOUTS).mean(),
    },
    Claim {
        reference: "raft-election-short-timeouts",
        label: msg!("12–24 ms: worst of 1,000 trials"),
        printed: "152 ms",
        expected: 152.0,
        tolerance: Tolerance::Between(110.0, 200.0),
        unit: Unit::Millis,
        provenance: Provenance::Primary,
        citation: BOTTOM_GRAPH,
        measured: |results| results.arm(SHORT_TIMEOUTS).max(),
    },
];

/// Measures the time without a leader, in milliseconds, capped at [`MAX_DOWNTIME`].
fn downtime(trial: &Trial<'_>) -> Vec<f64> {
    let (min, max) = TIMEOUTS_MS[trial.arm];
    let heartbeat = min / 2;
    let mut world = trial.world(
        "raft",
        5,
        &[
            ("start", "shorter-logs"),
            ("clients", "0"),
            ("election-min", &format!("{min}ms")),
            ("election-max", &format!("{max}ms")),
            ("heartbeat", &format!("{heartbeat}ms")),
            ("latency", "uniform 2475us 3025us"),
            ("disk", "9500us"),
        ],
    );
    // Crash the leader right after it sends the synchronizing heartbeat. Nothing before the first timeout
    // depends on the exact crash time, so we sample that time separately and subtract it from the result.
    world.step();
    world.apply(&Action::Crash(NodeId(0))).expect("S1 is running");
    let crash_us = trial.rng(CRASH, 0).between(0, heartbeat * 1_000);
    let deadline_us = crash_us + MAX_DOWNTIME.0;
    while let Some(event) = world.step() {
        if event.at.0 >= deadline_us {
            break;
        }
        if world.measurements().iter().any(|measure| measure.series == "leader") {
            assert!(event.node.0 <= 2, "the logs of S4 and S5 are too short to win");
            return vec![(event.at.0 - crash_us) as f64 / 1_000.0];
        }
    }
    vec![MAX_DOWNTIME.0 as f64 / 1_000.0]
}

fn curves(results: &Results) -> Vec<Curve> {
    let curve = |(arm, config): (usize, &Arm)| {
        let mut points = results.arm(arm).cdf(250);
        // Omit trials that hit the time limit without electing a leader.
        points.retain(|point| point.0 < MAX_DOWNTIME.0 as f64 / 1_000.0);
        Curve::measured(config.name, arm, CurveStyle::Steps, points)
    };
    EXPERIMENT.arms.iter().enumerate().map(curve).collect()
}

/// Returns the data points stated in the paper's text.
fn references() -> Vec<Curve> {
    let published = |name: &str, arm, point, citation| {
        Curve::reference(name, Some(arm), CurveStyle::Points, vec![point], (citation, Provenance::Primary))
    };
    vec![
        published(msg!("the paper’s median, 150–155 ms"), JITTER_5_MS, (287.0, 0.5), TOP_GRAPH),
        published(msg!("the paper’s worst case, 150–200 ms"), JITTER_50_MS, (513.0, 1.0), TOP_GRAPH),
        published(msg!("the paper’s worst case, 12–24 ms"), SHORT_TIMEOUTS, (152.0, 1.0), BOTTOM_GRAPH),
    ]
}
