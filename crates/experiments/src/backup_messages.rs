//! How many messages a write takes where a primary tells all backups itself.

use faultline_sim::What;

use crate::drive::{invoke, named};
use crate::{Arm, Axis, Basis, Curve, Drawn, Experiment, Mark, Results, Tolerance, Trial, Unit};

/// Servers, by arm.
const SERVERS: [u16; 3] = [2, 3, 5];

/// The messages of a primary and its backups.
pub static EXPERIMENT: Experiment = Experiment {
    slug: "backup-messages",
    protocol: "replica-lag",
    title: "What it costs to wait for every copy",
    about: "A primary and its backups, n servers in all, nothing lost. A write is answered once all backups have it. \
            The messages among the servers are counted until then.",
    source: "Counted from the protocol; van Renesse, Schneider: Chain Replication for Supporting High Throughput and \
             Availability. OSDI 2004",
    arms: &[Arm::once("n = 2"), Arm::once("n = 3"), Arm::once("n = 5")],
    measures: &["messages among the servers"],
    trials: 1,
    seed: 1,
    trial: write,
    x: Axis::linear("servers", Unit::Count, (0.0, 6.0)),
    y: Axis::linear("messages", Unit::Count, (0.0, 10.0)),
    curves,
    references,
    claims: &[
        COUNTED
            .claim("n = 2: to each backup and back", "2(n − 1) = 2", 2.0, |results| results.of(0).mean()),
        COUNTED
            .claim("n = 3: to each backup and back", "2(n − 1) = 4", 4.0, |results| results.of(1).mean()),
        COUNTED
            .claim("n = 5: to each backup and back", "2(n − 1) = 8", 8.0, |results| results.of(2).mean()),
    ],
};

/// The numbers of messages: counted from the protocol.
const COUNTED: Basis =
    Basis { oracle: "S7", tolerance: Tolerance::Exact, unit: Unit::Count, mark: Mark::C, place: "counted" };

fn write(trial: &Trial<'_>) -> Vec<f64> {
    let servers = SERVERS[trial.arm];
    let all = (servers - 1).to_string();
    let knobs = [("synchronous", all.as_str()), ("latency", "constant 10ms")];
    let mut world = trial.world("replica-lag", servers, &knobs);
    let client = named(world.as_ref(), "C1");
    invoke(world.as_mut(), client, "write x=red");
    let mut among_servers = 0_u32;
    while let Some(event) = world.step() {
        let arrives = event.what == What::Delivered;
        if arrives && event.node == client {
            return vec![f64::from(among_servers)];
        }
        among_servers += u32::from(arrives && matches!(event.kind, "Replicate" | "Ack"));
    }
    panic!("the write is never answered")
}

fn curves(results: &Results) -> Vec<Curve> {
    let points = results.means(0, SERVERS.map(f64::from));
    vec![Curve::measured("measured", 0, Drawn::Points, points)]
}

fn references() -> Vec<Curve> {
    vec![Curve::of_source(
        "2(n − 1)",
        Some(0),
        Drawn::Line,
        vec![(1.0, 0.0), (6.0, 10.0)],
        ("counted", Mark::C),
    )]
}
