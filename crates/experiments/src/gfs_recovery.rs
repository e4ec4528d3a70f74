//! The time that GFS takes to re-replicate the chunks of failed chunkservers (§6.2.5).

use faultline_model::{Duration, Time};
use faultline_sim::{Action, run_to};

use crate::harness::{node_id, read_observable};
use crate::{Arm, Axis, ClaimTemplate, Experiment, Provenance, Tolerance, Trial, Unit};

/// The size of the paper's cluster B (Table 2).
const SERVERS: u16 = 227;

/// One arm's failure, and the observable that recovery brings to zero.
struct Failure {
    servers: &'static [&'static str],
    chunks: &'static str,
    chunk_size_mb: &'static str,
    clone_bandwidth: &'static str,
    at_risk: &'static str,
}

const SINGLE: Failure = Failure {
    servers: &["S1"],
    chunks: "1500",
    chunk_size_mb: "400",
    clone_bandwidth: "6.25MB/s",
    at_risk: "chunks.under-replicated",
};

const FAILURES: [Failure; 3] = [
    SINGLE,
    // The paper's effective rate of 440 MB/s, shared by 91 clones.
    Failure { clone_bandwidth: "4.835MB/s", ..SINGLE },
    Failure {
        servers: &["S1", "S2"],
        chunks: "3200",
        chunk_size_mb: "412",
        at_risk: "chunks.single-replica",
        ..SINGLE
    },
];

// Measure indices.
const HOURS: usize = 0;
const CLONES: usize = 1;

const MINUTE: f64 = 1.0 / 60.0;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "gfs-recovery",
    protocol: "gfs",
    title: "Recovery time in the Google File System",
    description: "One of 227 chunkservers crashes with 600 GB, or two with 660 GB each. Only their chunks are \
            simulated, a tenth as many at ten times the size. Times include detecting the failure. Nothing competes \
            with the clones, so they reach their 6.25 MB/s limit and beat the paper's 23.2 minutes. The second arm \
            takes the paper's effective rate, 440 MB/s in total, as an input.",
    source: "Ghemawat, Gobioff, Leung: The Google File System. SOSP 2003, §6.2.5",
    arms: &[Arm::once("one failure"), Arm::once("one failure, 440 MB/s"), Arm::once("two failures")],
    measures: &["recovery time", "concurrent clones"],
    trials: 1,
    seed: 1,
    trial: crash_and_recover,
    x: Axis::linear("recovery time", Unit::Hours, (0.0, 30.0 * MINUTE)),
    y: Axis::CDF,
    curves: |_| vec![],
    references: Vec::new,
    claims: &[
        ClaimTemplate { tolerance: Tolerance::Exact, unit: Unit::Count, ..PAPER }.claim(
            "concurrent clones",
            "91",
            91.0,
            |results| results.measure(0, CLONES).mean(),
        ),
        ClaimTemplate { provenance: Provenance::Computed, ..PAPER }.within(0.1 * 17.6 * MINUTE).claim(
            "one failure: 600 GB / (91 · 6.25 MB/s)",
            "17.6 min",
            17.6 * MINUTE,
            |results| results.measure(0, HOURS).mean(),
        ),
        PAPER.claim("one failure, given the paper's 440 MB/s", "23.2 min", 23.2 * MINUTE, |results| {
            results.measure(1, HOURS).mean()
        }),
        ClaimTemplate { tolerance: Tolerance::Between(0.0, 2.0 * MINUTE), ..PAPER }.claim(
            "two failures: every chunk has two replicas again",
            "within 2 min",
            2.0 * MINUTE,
            |results| results.measure(2, HOURS).mean(),
        ),
    ],
};

const PAPER: ClaimTemplate = ClaimTemplate {
    reference: "gfs-recovery",
    tolerance: Tolerance::Within(0.05 * 23.2 * MINUTE),
    unit: Unit::Hours,
    provenance: Provenance::Primary,
    citation: "§6.2.5",
};

/// The resolution of the measured times.
const SAMPLE_INTERVAL: Duration = Duration::secs(5);
const TIME_LIMIT: Duration = Duration::secs(3_600);

fn crash_and_recover(trial: &Trial<'_>) -> Vec<f64> {
    let failure = &FAILURES[trial.arm];
    let focus = failure.servers.len().to_string();
    let knobs = [
        ("chunks", failure.chunks),
        ("chunk-size", failure.chunk_size_mb),
        ("clone-bandwidth", failure.clone_bandwidth),
        ("focus-servers", focus.as_str()),
        ("missing-replicas", "0"),
        ("heartbeat", "10s"),
    ];
    let mut world = trial.world("gfs", SERVERS, &knobs);
    let start = Time::ZERO + Duration::secs(1);
    run_to(world.as_mut(), start);
    for server in failure.servers {
        world.apply(&Action::Crash(node_id(world.as_ref(), server))).expect("the server is up");
    }
    let (mut elapsed, mut peak_clones) = (Duration::ZERO, 0.0_f64);
    loop {
        let [at_risk, clones] =
            [failure.at_risk, "master.clones"].map(|name| read_observable(world.as_ref(), name));
        peak_clones = peak_clones.max(clones);
        if at_risk == 0.0 || elapsed >= TIME_LIMIT {
            assert!(elapsed > Duration::ZERO, "the failure should put some chunks at risk");
            return vec![elapsed.0 as f64 / 3.6e9, peak_clones];
        }
        elapsed = elapsed + SAMPLE_INTERVAL;
        run_to(world.as_mut(), start + elapsed);
    }
}
