//! Chord Figure 10(a): the length of a lookup's path against the number of nodes.

use faultline_model::{Duration, NodeId};

use crate::chord_harness::{SOURCE, ring, run_for, start_lookup};
use crate::harness::read_observable;
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

const NODES: [u16; 4] = [16, 64, 256, 1_024];
const LOOKUPS: u32 = 500;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "chord-path-length",
    protocol: "chord",
    title: "Chord Figure 10: path length",
    description: "Random nodes look up 500 random keys on a stabilized ring with random identifiers. The path ends at \
            the node before the key, which knows the owner. Reaching the owner takes one more hop.",
    source: SOURCE,
    arms: &[Arm::new("16 nodes"), Arm::new("64 nodes"), Arm::new("256 nodes"), Arm::new("1,024 nodes")],
    measures: &["mean path length"],
    trials: 4,
    seed: 1,
    trial: path_length,
    x: Axis::logarithmic("nodes", Unit::Count, (8.0, 2_048.0)),
    y: Axis::linear("mean path length", Unit::Number, (0.0, 6.0)),
    curves,
    references,
    claims: &[
        SIMULATED.claim("64 nodes", "2.87", 2.87, |results| results.arm(1).mean()),
        SIMULATED.claim("256 nodes", "3.87", 3.87, |results| results.arm(2).mean()),
        SIMULATED.claim("1,024 nodes", "4.87", 4.87, |results| results.arm(3).mean()),
        FIGURE_10.claim("extra hops each time the ring doubles", "½ log₂ N", 0.5, |results| {
            (results.arm(3).mean() - results.arm(0).mean()) / 6.0
        }),
    ],
};

const FIGURE_10: ClaimTemplate = ClaimTemplate {
    reference: "chord-path-length",
    tolerance: Tolerance::Within(0.05),
    unit: Unit::Number,
    provenance: Provenance::Primary,
    citation: "Chord §6.3, Fig. 10(a)",
};

/// An independent simulation found ½ log₂ N − 0.13, from 64 nodes up.
const SIMULATED: ClaimTemplate = ClaimTemplate {
    provenance: Provenance::Computed,
    citation: "Chord §6.3; simulated",
    ..FIGURE_10.within(0.16)
};

fn path_length(trial: &Trial<'_>) -> Vec<f64> {
    let knobs = [("stabilize-period", "0s"), ("reroute", "off")];
    let (mut world, mut rng) = ring(trial, NODES[trial.arm], &knobs);
    let (world, nodes): (_, Vec<NodeId>) = (world.as_mut(), (0..NODES[trial.arm]).map(NodeId).collect());
    for _ in 0..LOOKUPS {
        start_lookup(world, &nodes, &mut rng);
    }
    run_for(world, Duration::secs(1));
    vec![read_observable(world, "lookups.hops") / read_observable(world, "lookups.answered") - 1.0]
}

fn curves(results: &Results) -> Vec<Curve> {
    let mut points = results.means(0, NODES.map(f64::from));
    points.retain(|(_, hops)| hops.is_finite());
    vec![Curve::measured("mean path length", 0, CurveStyle::Points, points)]
}

fn references() -> Vec<Curve> {
    let points = NODES.map(|nodes| (f64::from(nodes), f64::from(nodes.ilog2()) / 2.0)).to_vec();
    vec![Curve::reference(
        "½ log₂ N",
        Some(0),
        CurveStyle::Line,
        points,
        (FIGURE_10.citation, Provenance::Primary),
    )]
}
