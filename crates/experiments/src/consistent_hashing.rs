//! The number of keys that move when a server joins, and the balance of keys among servers.

use faultline_model::{Duration, NodeId, Purpose, Time};
use faultline_sim::{AnyWorld, run_to};

use crate::harness::{invoke, read_observable};
use crate::{
    Arm, Axis, ClaimTemplate, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit,
};

const PROTOCOL: &str = "consistent-hashing";
const HASH_SEED: Purpose = Purpose::new("seed of the hash function");
/// The number of servers in [`MOVED_KEYS`], before one joins, and in [`VIRTUAL_NODES`].
const SERVERS: u16 = 10;
/// The number of keys in the same two experiments.
const KEYS: u32 = 10_000;
/// The number of virtual nodes per server in each arm of [`VIRTUAL_NODES`].
const VIRTUAL_NODE_COUNTS: [u32; 6] = [1, 10, 32, 100, 256, 1_000];

pub static MOVED_KEYS: Experiment = Experiment {
    slug: "moved-keys",
    protocol: PROTOCOL,
    title: "Keys that move when a server joins",
    description: "Ten servers store 10,000 keys, and an eleventh joins. The trial counts the keys that arrive at a new \
            server. On the ring, each server has 100 virtual nodes.",
    source: "Karger et al.: Consistent Hashing and Random Trees. STOC 1997",
    arms: &[Arm::new("ring"), Arm::new("hash % N")],
    measures: &["share of keys moved"],
    trials: 30,
    seed: 1,
    trial: join_one_server,
    x: Axis::linear("share of keys moved", Unit::Fraction, (0.0, 1.0)),
    y: Axis::CDF,
    curves: |results: &Results| Curve::distributions(MOVED_KEYS.arms, results),
    references: Vec::new,
    claims: &[
        MOVED.claim("ring", "9.09%", 1.0 / 11.0, |results| results.arm(0).mean()),
        ClaimTemplate { citation: "N / (N + 1)", ..MOVED }.claim(
            "hash % N",
            "90.9%",
            10.0 / 11.0,
            |results| results.arm(1).mean(),
        ),
    ],
};

const MOVED: ClaimTemplate = ClaimTemplate {
    reference: "keys-moved-on-join",
    tolerance: Tolerance::Within(0.01),
    unit: Unit::Fraction,
    provenance: Provenance::Computed,
    citation: "1 / (N + 1)",
};

pub static VIRTUAL_NODES: Experiment = Experiment {
    slug: "virtual-nodes",
    protocol: PROTOCOL,
    title: "Virtual nodes even out the load",
    description: "Ten servers, each with V virtual nodes at random positions, store 10,000 evenly spaced keys. The \
            trial divides the number of keys on the fullest server by the mean.",
    source: "Computed: for V = 1, the expected ratio is the harmonic number 1 + 1/2 + … + 1/10",
    arms: &[
        Arm::times("V = 1", 8),
        Arm::times("V = 10", 2),
        Arm::new("V = 32"),
        Arm::new("V = 100"),
        Arm::new("V = 256"),
        Arm::new("V = 1000"),
    ],
    measures: &["fullest server, relative to the mean"],
    trials: 100,
    seed: 1,
    trial: fullest_server,
    x: Axis::logarithmic("virtual nodes per server", Unit::Count, (1.0, 1_000.0)),
    y: Axis::linear("fullest server, relative to the mean", Unit::Number, (1.0, 3.5)),
    curves: |results: &Results| {
        let points = results.means(0, VIRTUAL_NODE_COUNTS.map(f64::from));
        vec![Curve::measured("measured", 0, CurveStyle::Points, points)]
    },
    references: Vec::new,
    // Each margin is 3% of the expected value.
    claims: &[
        ClaimTemplate { citation: "1 + 1/2 + … + 1/10", ..FULLEST }.within(0.088).claim(
            "V = 1",
            "2.93",
            2.93,
            |results| results.arm(0).mean(),
        ),
        FULLEST.within(0.046).claim("V = 10", "1.54", 1.54, |results| results.arm(1).mean()),
        FULLEST.within(0.039).claim("V = 32", "1.30", 1.30, |results| results.arm(2).mean()),
        FULLEST.within(0.035).claim("V = 100", "1.16", 1.16, |results| results.arm(3).mean()),
        FULLEST.within(0.033).claim("V = 256", "1.10", 1.10, |results| results.arm(4).mean()),
        FULLEST.within(0.032).claim("V = 1000", "1.05", 1.05, |results| results.arm(5).mean()),
    ],
};

const FULLEST: ClaimTemplate =
    ClaimTemplate { reference: "virtual-node-balance", unit: Unit::Number, citation: "simulated", ..MOVED };

pub static KEYS_PER_SERVER: Experiment = Experiment {
    slug: "keys-per-server",
    protocol: PROTOCOL,
    title: "Keys per server without virtual nodes",
    description: "The paper puts 500,000 random keys on a ring of 10,000 servers. That is more servers than a run can \
            have, so a trial pools ten rings of 1,000 servers and 50,000 keys, which have the same mean of 50.",
    source: "Stoica et al.: Chord: A Scalable Peer-to-peer Lookup Service for Internet Applications. SIGCOMM 2001",
    arms: &[Arm::new("fullest server, relative to the mean")],
    measures: &["fullest server, relative to the mean", "99th percentile", "servers without keys"],
    trials: 10,
    seed: 1,
    trial: pool_rings,
    x: Axis::linear("fullest server, relative to the mean", Unit::Number, (0.0, 15.0)),
    y: Axis::CDF,
    curves: |results: &Results| Curve::distributions(KEYS_PER_SERVER.arms, results),
    references: Vec::new,
    claims: &[
        SPREAD.claim("fullest server, relative to the mean", "9.1", 9.1, |results| results.arm(0).mean()),
        SPREAD.within(0.46).claim("99th percentile", "4.6", 4.6, |results| results.measure(0, 1).mean()),
        // The number of keys on a server is geometrically distributed.
        ClaimTemplate { reference: "chord-key-distribution", citation: "1 / (mean + 1)", ..MOVED }
            .within(0.002)
            .claim("servers without keys", "1.96%", 1.0 / 51.0, |results| results.measure(0, 2).mean()),
    ],
};

const SPREAD: ClaimTemplate = ClaimTemplate {
    reference: "chord-key-distribution",
    // The paper's maximum is a single sample of a quantity whose standard deviation is about 1.3.
    tolerance: Tolerance::Within(1.3),
    unit: Unit::Number,
    provenance: Provenance::Primary,
    citation: "Chord §6.2, Fig. 8",
};

/// Builds a cluster without clients. `ring` distinguishes the hash functions of clusters in the same trial.
fn cluster(
    trial: &Trial<'_>,
    ring: u64,
    servers: u16,
    keys: u32,
    knobs: &[(&str, &str)],
) -> Box<dyn AnyWorld> {
    let (seed, keys) = (trial.rng(HASH_SEED, ring).between(0, 4_000_000_000).to_string(), keys.to_string());
    let common = [("hash-seed", &*seed), ("keys", &*keys), ("ring-size", "4000000000"), ("clients", "0")];
    trial.world(PROTOCOL, servers, &[&common, knobs].concat())
}

fn join_one_server(trial: &Trial<'_>) -> Vec<f64> {
    let partitioning = ["ring", "modulo"][trial.arm];
    let knobs = [("partitioning", partitioning), ("virtual-nodes", "100"), ("key-hash", "random")];
    let mut world = cluster(trial, 0, SERVERS, KEYS, &knobs);
    invoke(world.as_mut(), NodeId(SERVERS), "join");
    run_to(world.as_mut(), Time::ZERO + Duration::secs(1));
    vec![read_observable(world.as_ref(), "keys.moved") / f64::from(KEYS)]
}

fn fullest_server(trial: &Trial<'_>) -> Vec<f64> {
    let count = VIRTUAL_NODE_COUNTS[trial.arm].to_string();
    let world = cluster(trial, 0, SERVERS, KEYS, &[("virtual-nodes", &count)]);
    vec![read_observable(world.as_ref(), "fullest.keys") * f64::from(SERVERS) / f64::from(KEYS)]
}

fn pool_rings(trial: &Trial<'_>) -> Vec<f64> {
    const RINGS: u64 = 10;
    const RING_SERVERS: u16 = 1_000;
    const MEAN: u32 = 50;
    let mut loads: Vec<f64> = vec![];
    for ring in 0..RINGS {
        let world =
            cluster(trial, ring, RING_SERVERS, MEAN * u32::from(RING_SERVERS), &[("key-hash", "random")]);
        for server in (0..RING_SERVERS).map(NodeId) {
            let state = world.node_state(server).expect("the server should exist");
            let keys = state.get("keys", world.cast()).expect("a server should have keys").text(world.cast());
            loads.push(keys.parse::<f64>().expect("keys should be a count") / f64::from(MEAN));
        }
    }
    loads.sort_by(f64::total_cmp);
    let (count, empty) = (loads.len(), loads.partition_point(|&load| load == 0.0));
    vec![loads[count - 1], loads[count * 99 / 100 - 1], empty as f64 / count as f64]
}
