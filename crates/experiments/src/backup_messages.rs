//! Message cost of a write under synchronous primary-backup replication.

use faultline_sim::EventKind;

use crate::harness::{invoke, node_id};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

/// The number of servers in each arm.
const SERVERS: [u16; 3] = [2, 3, 5];

pub static EXPERIMENT: Experiment = Experiment {
    slug: "backup-messages",
    protocol: "replica-lag",
    title: "Message cost of synchronous replication",
    description: "A primary replicates a write to n − 1 backups with no message loss, and replies once they have all \
            acknowledged it. Each trial counts the messages between servers up to that reply.",
    source: "Counted from the protocol; van Renesse, Schneider: Chain Replication for Supporting High Throughput and \
             Availability. OSDI 2004",
    arms: &[Arm::once("n = 2"), Arm::once("n = 3"), Arm::once("n = 5")],
    measures: &["messages between servers"],
    trials: 1,
    seed: 1,
    trial: count_write_messages,
    x: Axis::linear("servers", Unit::Count, (0.0, 6.0)),
    y: Axis::linear("messages", Unit::Count, (0.0, 10.0)),
    curves,
    references,
    claims: &[
        COUNTED.claim("n = 2: messages per write", "2(n − 1) = 2", 2.0, |results| results.arm(0).mean()),
        COUNTED.claim("n = 3: messages per write", "2(n − 1) = 4", 4.0, |results| results.arm(1).mean()),
        COUNTED.claim("n = 5: messages per write", "2(n − 1) = 8", 8.0, |results| results.arm(2).mean()),
    ],
};

/// Message counts derived from the protocol.
pub(crate) const COUNTED: ClaimTemplate = ClaimTemplate {
    reference: "replication-messages",
    tolerance: Tolerance::Exact,
    unit: Unit::Count,
    provenance: Provenance::Computed,
    citation: "counted",
};

fn count_write_messages(trial: &Trial<'_>) -> Vec<f64> {
    let servers = SERVERS[trial.arm];
    let backups = (servers - 1).to_string();
    let knobs = [("synchronous", backups.as_str()), ("latency", "constant 10ms")];
    let mut world = trial.world("replica-lag", servers, &knobs);
    let client = node_id(world.as_ref(), "C1");
    invoke(world.as_mut(), client, "write x=red");
    let mut server_messages = 0_u32;
    while let Some(event) = world.step() {
        let is_delivery = event.kind == EventKind::Delivered;
        if is_delivery && event.node == client {
            return vec![f64::from(server_messages)];
        }
        server_messages += u32::from(is_delivery && matches!(event.variant, "Replicate" | "Ack"));
    }
    panic!("the write never completed")
}

fn curves(results: &Results) -> Vec<Curve> {
    let points = results.means(0, SERVERS.map(f64::from));
    vec![Curve::measured("measured", 0, CurveStyle::Points, points)]
}

fn references() -> Vec<Curve> {
    vec![Curve::reference(
        "2(n − 1)",
        Some(0),
        CurveStyle::Line,
        vec![(1.0, 0.0), (6.0, 10.0)],
        ("counted", Provenance::Computed),
    )]
}
