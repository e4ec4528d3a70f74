//! The number of rounds for an update to reach every site when sites never stop gossiping.

use faultline_model::NodeId;

use crate::gossip_harness::{infection_round, start_epidemic};
use crate::{
    Arm, Axis, Claim, ClaimTemplate, Curve, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// The number of sites and the gossip mode in each arm.
const ARMS: [(u16, &str); 5] =
    [(16, "push"), (64, "push"), (256, "push"), (1_000, "push"), (64, "push-pull")];

const CITATION: &str = "Doerr & Künnemann 2014, abstract; simulated";

pub static EXPERIMENT: Experiment = Experiment {
    slug: "gossip-rounds",
    protocol: "gossip",
    title: "Gossip rounds to reach every site",
    description: "One of n sites starts with an update. In each round, every site that has the update pushes it to a \
            random peer. With push–pull, every site also pulls from a peer. Rounds are synchronous, so an \
            update received in one round is forwarded in the next.",
    source: "Doerr, Künnemann: Tight Analysis of Randomized Rumor Spreading in Complete Graphs. 2014; Demers et \
             al.: Epidemic Algorithms for Replicated Database Maintenance. PODC 1987",
    arms: &[
        Arm::new("push, n = 16"),
        Arm::new("push, n = 64"),
        Arm::new("push, n = 256"),
        Arm::new("push, n = 1000"),
        Arm::new("push–pull, n = 64"),
    ],
    measures: &["rounds to reach every site"],
    trials: 1_000,
    seed: 1,
    trial: rounds,
    x: Axis::linear("rounds to reach every site", Unit::Count, (0.0, 25.0)),
    y: Axis::CDF,
    curves,
    references: Vec::new,
    claims: &[
        ROUNDS.claim("push, n = 16", "7.43", 7.43, |results| results.arm(0).mean()),
        ROUNDS.claim("push, n = 64", "11.20", 11.20, |results| results.arm(1).mean()),
        ROUNDS.claim("push, n = 256", "14.64", 14.64, |results| results.arm(2).mean()),
        ROUNDS.claim("push, n = 1000", "17.99", 17.99, |results| results.arm(3).mean()),
        Claim {
            tolerance: Tolerance::Between(16.0, 20.7),
            provenance: Provenance::Primary,
            citation: "Doerr & Künnemann 2014, abstract",
            ..ROUNDS.claim(
                "push, n = 1000: within the theorem’s bounds",
                "15 … 19.7 + o(1)",
                17.99,
                |results| results.arm(3).mean(),
            )
        },
        ClaimTemplate { reference: "infection-style-spread", ..ROUNDS }.claim(
            "push–pull, n = 64",
            "5.98",
            5.98,
            |results| results.arm(4).mean(),
        ),
    ],
};

/// Mean round counts from an independent simulation.
const ROUNDS: ClaimTemplate = ClaimTemplate {
    reference: "push-gossip-rounds",
    tolerance: Tolerance::Within(0.13),
    unit: Unit::Number,
    provenance: Provenance::Computed,
    citation: CITATION,
};

fn rounds(trial: &Trial<'_>) -> Vec<f64> {
    let (nodes, mode) = ARMS[trial.arm];
    let mut world = start_epidemic(trial, nodes, &[("mode", mode)]);
    let mut remaining = nodes - 1;
    let mut infected = vec![false; usize::from(nodes)];
    infected[NodeId(0).index()] = true;
    loop {
        let event = world.step().expect("gossip never stops");
        if let Some(round) = infection_round(world.as_ref(), &event)
            && !std::mem::replace(&mut infected[event.node.index()], true)
        {
            remaining -= 1;
            if remaining == 0 {
                return vec![round];
            }
        }
    }
}

fn curves(results: &Results) -> Vec<Curve> {
    Curve::distributions(EXPERIMENT.arms, results)
}
