//! The effect of backup tasks and killed workers on the running time of MapReduce's sort benchmark.
//!
//! The task times come from the timeline in §5.3. The paper doesn't say how slow its stragglers were, so their
//! slowdown is inferred from when they finished in §5.4. The time without backup tasks is therefore largely
//! an input. What the simulation tests is that backups remove that tail, and what the killed workers cost.

use faultline_model::{Duration, NodeId, Purpose, Time};
use faultline_sim::{Action, AnyWorld, Disk, Run, run_to};

use crate::harness::rule_id;
use crate::{Arm, Axis, Claim, ClaimTemplate, Experiment, Provenance, Results, Tolerance, Trial, Unit};

const NORMAL: usize = 0;
const NO_BACKUPS: usize = 1;
const KILLED: usize = 2;

/// The size of the paper's run (§5.3, §5.5).
const WORKERS: u32 = 1_746;
const KILLED_WORKERS: u32 = 200;
const MAP_TASKS: u32 = 15_000;
const REDUCE_TASKS: u32 = 4_000;

/// Nine waves of map tasks end at 200 s.
const MAP_TIME: &str = "22s";
/// Three waves of reduce tasks end at 850 s.
const REDUCE_TIME: &str = "217s";
/// The rest of the paper's 891 s.
const STARTUP_MS: f64 = 41_000.0;
const STRAGGLERS: usize = 5;
/// The stragglers' reduce tasks run from 200 s to 1,260 s, which is 4.9 times as long as normal.
const STRAGGLER_PERCENT: u32 = 490;
/// The paper says only "several minutes into the computation".
const KILL_TIME: Duration = Duration::secs(240);

pub static EXPERIMENT: Experiment = Experiment {
    slug: "mapreduce-sort",
    protocol: "mapreduce",
    title: "MapReduce with stragglers and failures",
    description: "A word count with the task times of the paper's sort, at a tenth of its size: 175 workers, 1,500 map \
            tasks and 400 reduce tasks. Five workers are 4.9 times slower, a factor inferred from the paper's run \
            without backup tasks. In the last arm, 20 workers are killed and restarted after 4 minutes.",
    source: "Dean, Ghemawat: MapReduce: Simplified Data Processing on Large Clusters. OSDI 2004, §5.3–5.5",
    arms: &[Arm::once("backup tasks"), Arm::once("no backup tasks"), Arm::once("workers killed")],
    measures: &["elapsed time"],
    trials: 1,
    seed: 1,
    trial: |trial| run_trial(trial, 10),
    x: Axis::linear("elapsed time", Unit::Millis, (0.0, 1_500_000.0)),
    y: Axis::CDF,
    curves: |_| vec![],
    references: Vec::new,
    claims: CLAIMS,
};

pub static FULL_SIZE: Experiment = Experiment {
    slug: "mapreduce-sort-full",
    title: "MapReduce on 1,746 workers",
    description: "A word count with the size and task times of the paper's sort: 1,746 workers, 15,000 map tasks and \
            4,000 reduce tasks. Five workers are 4.9 times slower, a factor inferred from the paper's run without \
            backup tasks. In the last arm, 200 workers are killed and restarted after 4 minutes.",
    trial: |trial| run_trial(trial, 1),
    x: Axis::linear("elapsed time", Unit::Millis, (0.0, 1_500_000.0)),
    y: Axis::CDF,
    ..EXPERIMENT
};

const RATIO: ClaimTemplate = ClaimTemplate {
    reference: "mapreduce-sort",
    tolerance: Tolerance::Within(0.05),
    unit: Unit::Fraction,
    provenance: Provenance::Primary,
    citation: "§5.4",
};

const CLAIMS: &[Claim] = &[
    ClaimTemplate { unit: Unit::Millis, citation: "§5.3", ..RATIO }.within(45_000.0).claim(
        "elapsed time with backup tasks",
        "891 s",
        891_000.0,
        |results| results.arm(NORMAL).mean(),
    ),
    RATIO.claim("extra time without backup tasks", "44%", 0.440, |results| extra_time(results, NO_BACKUPS)),
    ClaimTemplate { citation: "§5.5", ..RATIO }.claim(
        "extra time with workers killed",
        "5%",
        0.047,
        |results| extra_time(results, KILLED),
    ),
];

fn extra_time(results: &Results, arm: usize) -> f64 {
    results.arm(arm).mean() / results.arm(NORMAL).mean() - 1.0
}

/// Runs the job at `1 / scale` of the paper's size, and returns its elapsed time in milliseconds.
fn run_trial(trial: &Trial<'_>, scale: u32) -> Vec<f64> {
    let [workers, killed, maps, reduces] =
        [WORKERS, KILLED_WORKERS, MAP_TASKS, REDUCE_TASKS].map(|count| count.div_ceil(scale));
    // The full-size run has more workers than a scenario may have servers.
    let per_server = workers.div_ceil(Run::MAX_NODES.into());
    let [workers_per_server, maps, reduces] = [per_server, maps, reduces].map(|count| count.to_string());
    let knobs = [
        ("workers-per-server", &*workers_per_server),
        ("map-tasks", &maps),
        ("reduce-tasks", &reduces),
        ("map-time", MAP_TIME),
        ("reduce-time", REDUCE_TIME),
        ("backup-tasks", if trial.arm == NO_BACKUPS { "off" } else { "on" }),
        ("ping-interval", "30s"),
        // Round trips take less than a millisecond (§5.1).
        ("latency", "uniform 0.1ms 0.4ms"),
    ];
    let mut world = trial.world("mapreduce", (workers / per_server) as u16, &knobs);
    let world = world.as_mut();
    // Each worker is equally likely to be a straggler or to be killed, but none is both.
    let mut rng = trial.rng(Purpose::new("unlucky workers"), 0);
    let mut healthy: Vec<NodeId> = world.cast().of_role("worker").collect();
    let mut pick = || healthy.swap_remove(rng.between(0, healthy.len() as u64 - 1) as usize);
    for _ in 0..STRAGGLERS {
        inject(world, &Action::Slow(pick(), STRAGGLER_PERCENT));
    }
    if trial.arm == KILLED {
        run_to(world, Time::ZERO + KILL_TIME);
        for worker in (0..killed).map(|_| pick()) {
            inject(world, &Action::Crash(worker));
            inject(world, &Action::Restart(worker, Disk::Kept));
        }
    }
    loop {
        let event = world.step().expect("the coordinator pings until the job finishes");
        if rule_id(world, &event) == Some("finish") {
            assert_eq!(world.violation(None), None, "the output should match a sequential run");
            return vec![STARTUP_MS + event.at.0 as f64 / 1e3];
        }
    }
}

fn inject(world: &mut dyn AnyWorld, fault: &Action) {
    world.apply(fault).unwrap_or_else(|error| panic!("{fault:?}: {error}"));
}
