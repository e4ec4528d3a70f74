//! Message cost of reads and writes in chain replication.

use faultline_sim::EventKind;

use crate::backup_messages::COUNTED;
use crate::harness::{invoke, node_id};
use crate::{Arm, Axis, Curve, CurveStyle, Experiment, Results, Trial, Unit};

/// The number of servers in each arm.
const SERVERS: [u16; 3] = [3, 5, 9];

// Measure indices.
const UPDATES: usize = 0;
const HOPS: usize = 1;
const READ_MESSAGES: usize = 2;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "chain-messages",
    protocol: "chain-replication",
    title: "Message cost of chain replication",
    description: "A client writes to a chain of n servers and then reads from the tail, with no message loss. Each \
            trial counts messages until the client receives its reply.",
    source: "Counted from the protocol; van Renesse, Schneider: Chain Replication for Supporting High Throughput and \
             Availability. OSDI 2004",
    arms: &[Arm::once("n = 3"), Arm::once("n = 5"), Arm::once("n = 9")],
    measures: &["server messages per write", "hops from head to client", "messages per read"],
    trials: 1,
    seed: 1,
    trial: write_and_read,
    x: Axis::linear("servers", Unit::Count, (0.0, 10.0)),
    y: Axis::linear("messages", Unit::Count, (0.0, 10.0)),
    curves,
    references: Vec::new,
    claims: &[
        COUNTED.claim("n = 3: server messages per write", "n − 1 = 2", 2.0, |results| {
            mean(results, 0, UPDATES)
        }),
        COUNTED.claim("n = 5: server messages per write", "n − 1 = 4", 4.0, |results| {
            mean(results, 1, UPDATES)
        }),
        COUNTED.claim("n = 9: server messages per write", "n − 1 = 8", 8.0, |results| {
            mean(results, 2, UPDATES)
        }),
        COUNTED.claim("n = 3: hops from head to client", "n = 3 hops", 3.0, |results| mean(results, 0, HOPS)),
        COUNTED.claim("n = 5: hops from head to client", "n = 5 hops", 5.0, |results| mean(results, 1, HOPS)),
        COUNTED.claim("n = 9: hops from head to client", "n = 9 hops", 9.0, |results| mean(results, 2, HOPS)),
        COUNTED.claim("messages per read, for any n", "2", 2.0, |results| mean(results, 2, READ_MESSAGES)),
    ],
};

fn mean(results: &Results, arm: usize, measure: usize) -> f64 {
    results.measure(arm, measure).mean()
}

/// The constant message latency, which converts elapsed time to a hop count.
const HOP_MS: u64 = 10;

fn write_and_read(trial: &Trial<'_>) -> Vec<f64> {
    let latency = format!("constant {HOP_MS}ms");
    let knobs = [("latency", latency.as_str()), ("failure-timeout", "0s"), ("clients", "1")];
    let mut world = trial.world("chain-replication", SERVERS[trial.arm], &knobs);
    let client = node_id(world.as_ref(), "C1");
    // Runs an operation to completion. Returns the total number of messages delivered, the number of updates
    // between servers, and the number of hops after the first delivery.
    let mut execute = |operation: &str| {
        invoke(world.as_mut(), client, operation);
        let (mut total, mut updates, mut first_delivery) = (0_u32, 0_u32, None);
        while let Some(event) = world.step() {
            // Acknowledgments travel back up the chain and aren't on the client's critical path.
            if event.kind != EventKind::Delivered || event.variant == "Ack" {
                continue;
            }
            let start = *first_delivery.get_or_insert(event.at);
            total += 1;
            updates += u32::from(event.variant == "Update");
            if event.node == client {
                return (total, updates, event.at.since(start).0 / (HOP_MS * 1_000));
            }
        }
        panic!("{operation} never completed")
    };
    let (_, updates, hops) = execute("write x=red");
    let (read_messages, ..) = execute("read x");
    vec![f64::from(updates), hops as f64, f64::from(read_messages)]
}

fn curves(results: &Results) -> Vec<Curve> {
    let curve = |(measure, name): (usize, &&str)| {
        let points = results.means(measure, SERVERS.map(f64::from));
        Curve::measured(name, measure, CurveStyle::Points, points)
    };
    EXPERIMENT.measures.iter().enumerate().map(curve).collect()
}
