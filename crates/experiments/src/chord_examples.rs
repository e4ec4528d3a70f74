//! The worked examples of the Chord papers, on rings that are built by joins and stabilization.

use faultline_model::Duration;
use faultline_sim::AnyWorld;

use crate::chord_harness::{identifier, results, run_for};
use crate::harness::{invoke, node_id, read_field, read_observable};
use crate::{Arm, Axis, ClaimTemplate, Curve, Experiment, Provenance, Results, Tolerance, Trial, Unit};

/// A ring, and what a paper says about it.
struct Example {
    ring: &'static str,
    /// Nodes and their finger tables.
    fingers: &'static [(&'static str, &'static [u32])],
    /// Keys and their owners. The first node with a finger table looks them up, in order.
    owners: &'static [(u32, u32)],
    /// The node that then joins, and the key that it takes over.
    newcomer: (&'static str, u32),
}

const EXAMPLES: [Example; 2] = [
    Example {
        ring: "three-nodes",
        fingers: &[("N0", &[1, 3, 0]), ("N1", &[3, 3, 0]), ("N3", &[0, 0, 0])],
        owners: &[(1, 1), (2, 3), (6, 0)],
        newcomer: ("N7", 6),
    },
    Example {
        ring: "ten-nodes",
        fingers: &[("N8", &[14, 14, 14, 21, 32, 42])],
        owners: &[(10, 14), (24, 32), (30, 32), (38, 38), (54, 56)],
        newcomer: ("N26", 24),
    },
];

pub static EXPERIMENT: Experiment = Experiment {
    slug: "chord-examples",
    protocol: "chord",
    title: "Chord’s example rings",
    description: "The nodes of each example join one by one and stabilize. Their fingers and lookups are then compared \
            with the figures, and one more node joins.",
    source: crate::chord_harness::SOURCE,
    arms: &[Arm::once("three nodes, m = 3"), Arm::once("ten nodes, m = 6")],
    measures: &["matching fingers", "matching owners", "hops of the last lookup", "owner after the join"],
    trials: 1,
    seed: 1,
    trial: compare,
    x: Axis::linear("nodes", Unit::Count, (0.0, 10.0)),
    y: Axis::linear("hops", Unit::Count, (0.0, 3.0)),
    curves: |_| -> Vec<Curve> { vec![] },
    references: Vec::new,
    claims: &[
        THREE.claim("three nodes: fingers as in the figure", "all 9", 9.0, |results| value(results, 0, 0)),
        THREE.claim("keys 1, 2 and 6 are at nodes 1, 3 and 0", "all 3", 3.0, |results| value(results, 0, 1)),
        THREE.claim("owner of key 6 once node 7 has joined", "7", 7.0, |results| value(results, 0, 3)),
        TEN.claim("fingers of N8: 14, 14, 14, 21, 32, 42", "all 6", 6.0, |results| value(results, 1, 0)),
        TEN.claim("owners of keys 10, 24, 30, 38 and 54", "all 5", 5.0, |results| value(results, 1, 1)),
        TEN.claim("hops from N8 to the owner of key 54", "8 → 42 → 51 → 56", 3.0, |results| {
            value(results, 1, 2)
        }),
        TEN.claim("owner of key 24 once N26 has joined", "26", 26.0, |results| value(results, 1, 3)),
    ],
};

const THREE: ClaimTemplate = ClaimTemplate {
    reference: "chord-three-node-ring",
    tolerance: Tolerance::Exact,
    unit: Unit::Count,
    provenance: Provenance::Primary,
    citation: "Chord §4.2–4.3, Figs. 2 and 3(b)",
};

const TEN: ClaimTemplate = ClaimTemplate {
    reference: "chord-ten-node-ring",
    provenance: Provenance::Computed,
    citation: "Chord (IEEE/ACM ToN 2003), Figs. 3 and 4; recomputed",
    ..THREE
};

fn value(results: &Results, arm: usize, measure: usize) -> f64 {
    results.measure(arm, measure).mean()
}

/// Looks up `key` from `origin`, and returns the identifier of the node that answers.
fn look_up(world: &mut dyn AnyWorld, origin: &str, key: u32) -> Option<u32> {
    let origin = node_id(world, origin);
    invoke(world, origin, &format!("lookup {key}"));
    run_for(world, Duration::secs(1));
    results(world).pop().flatten()
}

fn compare(trial: &Trial<'_>) -> Vec<f64> {
    const SETTLING_TIME: Duration = Duration::secs(90);
    let Example { ring, fingers, owners, newcomer } = EXAMPLES[trial.arm];
    let knobs = [("ring", ring), ("start", "joins"), ("fix-fingers", "all"), ("interval", "0s")];
    let mut world = trial.world("chord", 0, &knobs);
    let (world, origin) = (world.as_mut(), fingers[0].0);
    run_for(world, SETTLING_TIME);
    let mut matching_fingers = 0;
    for (node, table) in fingers {
        let finger = |index: usize| identifier(&read_field(world, node, &format!("fingers.{}", index + 1))?);
        matching_fingers +=
            table.iter().enumerate().filter(|&(index, &id)| finger(index) == Some(id)).count();
    }
    let matching_owners = owners.iter().filter(|&&(key, id)| look_up(world, origin, key) == Some(id)).count();
    let hops = read_observable(world, "lookup.hops");
    let joining = node_id(world, newcomer.0);
    invoke(world, joining, "join");
    run_for(world, SETTLING_TIME);
    let owner = look_up(world, origin, newcomer.1).map_or(f64::NAN, f64::from);
    vec![matching_fingers as f64, matching_owners as f64, hops, owner]
}
