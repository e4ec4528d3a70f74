//! The thundering herd of database queries that follows a cache miss on a hot key.

use faultline_model::Duration;

use crate::harness::{read_observable, run_for, start_system};
use crate::{Arm, Axis, ClaimTemplate, Curve, Experiment, Provenance, Results, Tolerance, Trial, Unit};

/// The cache's `coalesce` setting in each arm.
const ARMS: [&str; 2] = ["false", "true"];

pub static EXPERIMENT: Experiment = Experiment {
    slug: "herd",
    protocol: "service",
    title: "Thundering herd after a cache miss",
    description: "Clients request the same key 1,000 times per second, starting with an empty cache. A database query \
            takes 200 ms, and the result is cached for 10 s. Each trial counts database queries over 10 s.",
    source: "Nishtala et al.: Scaling Memcache at Facebook. NSDI 2013, §3.2.1",
    arms: &[Arm::new("no coalescing"), Arm::new("single flight")],
    measures: &["database queries"],
    trials: 40,
    seed: 1,
    trial: run_trial,
    x: Axis::linear("database queries", Unit::Count, (0.0, 300.0)),
    y: Axis::CDF,
    curves: |results: &Results| Curve::distributions(EXPERIMENT.arms, results),
    references: Vec::new,
    claims: &[
        QUERIES.claim("no coalescing: 1000/s · 0.2 s", "200", 200.0, |results| results.arm(0).mean()),
        ClaimTemplate { tolerance: Tolerance::Exact, provenance: Provenance::Quoted, ..QUERIES }.claim(
            "with leases: queries per 10 s",
            "1",
            1.0,
            |results| results.arm(1).mean(),
        ),
    ],
};

const QUERIES: ClaimTemplate = ClaimTemplate {
    reference: "thundering-herd",
    // Arrivals are Poisson, so the standard deviation is √200.
    tolerance: Tolerance::Mean(14.1),
    unit: Unit::Count,
    provenance: Provenance::Computed,
    citation: "§3.2.1",
};

fn run_trial(trial: &Trial<'_>) -> Vec<f64> {
    let file = "{
        network: { latency: 0ms },
        clients: { users: { rate: 1000, keys: 1, calls: [{ to: cache }] } },
        caches: { cache: { time: 0ms, ttl: 10s, calls: [{ to: db }] } },
        databases: { db: { time: 200ms } },
    }";
    let settings = [("cache.coalesce", ARMS[trial.arm])];
    let world = &mut *start_system(trial, file, &settings);
    run_for(world, Duration::secs(10));
    vec![read_observable(world, "db.received")]
}
