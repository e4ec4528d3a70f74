//! Goodput of optimistic concurrency control and of two-phase locking as contention grows.

use faultline_model::{Duration, Time};

use crate::harness::read_observable;
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// The percentage of transactions that update the hot object, in each arm.
const CONTENTION: [u32; 6] = [0, 10, 20, 40, 70, 100];
const RUN_TIME: Duration = Duration::secs(10);

// Measure indices.
const OPTIMISTIC: usize = 0;
const LOCKING: usize = 1;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "optimistic-vs-locking",
    protocol: "optimistic-concurrency",
    title: "Optimistic concurrency versus locking",
    description: "Eight coordinators run transactions for 10 s. Each reads four of 1,000 objects and updates one, which for \
            a given share of them is the same hot object. A request costs a primary 10 ms of CPU time, but a \
            one-sided read costs none. The sources predict only which method wins at each extreme; where they \
            cross depends on these assumptions.",
    source: "Kung, Robinson: On Optimistic Methods for Concurrency Control. TODS 1981; Agrawal, Carey, Livny: \
            Concurrency Control Performance Modeling. TODS 1987",
    arms: &[
        Arm::new("0%"),
        Arm::new("10%"),
        Arm::new("20%"),
        Arm::new("40%"),
        Arm::new("70%"),
        Arm::new("100%"),
    ],
    measures: &["optimistic", "two-phase locking", "share of optimistic attempts that abort"],
    trials: 3,
    seed: 1,
    trial: compare,
    x: Axis::linear("transactions that update the hot object", Unit::Fraction, (0.0, 1.0)),
    y: Axis::linear("commits per second", Unit::Number, (0.0, 50.0)),
    curves,
    references: Vec::new,
    claims: &[
        RARE_CONFLICTS.claim("0%: optimistic has the higher goodput", "yes", 1.0, |results| {
            is_faster(results, 0, OPTIMISTIC, LOCKING)
        }),
        FREQUENT_CONFLICTS.claim("100%: locking has the higher goodput", "yes", 1.0, |results| {
            is_faster(results, CONTENTION.len() - 1, LOCKING, OPTIMISTIC)
        }),
    ],
};

const RARE_CONFLICTS: ClaimTemplate = ClaimTemplate {
    reference: "optimistic-versus-locking",
    tolerance: Tolerance::Exact,
    unit: Unit::Number,
    provenance: Provenance::Quoted,
    citation: "Kung and Robinson 1981, §7",
};
const FREQUENT_CONFLICTS: ClaimTemplate = ClaimTemplate {
    provenance: Provenance::Recalled,
    citation: "Agrawal, Carey and Livny 1987",
    ..RARE_CONFLICTS
};

/// Returns 1 if the slowest trial of `winner` beats the fastest trial of `loser`, and 0 otherwise.
fn is_faster(results: &Results, arm: usize, winner: usize, loser: usize) -> f64 {
    f64::from(results.measure(arm, winner).min() > results.measure(arm, loser).max())
}

fn compare(trial: &Trial<'_>) -> Vec<f64> {
    let [(optimistic, aborts), (locking, _)] = ["optimistic", "locking"].map(|mode| run(trial, mode));
    let seconds = RUN_TIME.0 as f64 / 1e6;
    vec![optimistic / seconds, locking / seconds, aborts / (aborts + optimistic)]
}

/// Returns the numbers of commits and aborts.
fn run(trial: &Trial<'_>, mode: &str) -> (f64, f64) {
    let knobs = [
        ("mode", mode),
        ("contention", &format!("{}%", CONTENTION[trial.arm])),
        ("coordinators", "8"),
        ("objects", "1000"),
        ("transaction-size", "4"),
        ("service-time", "10ms"),
        ("think-time", "1ms"),
        // Giving up would swap contended transactions for easier ones.
        ("retries", "100"),
        // Nothing is lost, so a long wait for a lock shouldn't cause retransmissions.
        ("timeout", "60s"),
    ];
    let mut world = trial.world("optimistic-concurrency", 3, &knobs);
    while world.next_due().is_some_and(|due| due <= Time(RUN_TIME.0)) {
        world.step();
    }
    let count = |name| read_observable(world.as_ref(), name);
    (count("transactions.committed"), count("transactions.aborted"))
}

fn curves(results: &Results) -> Vec<Curve> {
    let curve = |measure: usize| {
        let points = results.means(measure, CONTENTION.map(|percent| f64::from(percent) / 100.0));
        Curve::measured(EXPERIMENT.measures[measure], measure, CurveStyle::Line, points)
    };
    vec![curve(OPTIMISTIC), curve(LOCKING)]
}
