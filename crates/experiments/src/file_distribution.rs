//! The time to distribute a file with one server and with BitTorrent, compared with the lower bounds.

use faultline_model::Duration;

use crate::harness::read_observable;
use crate::{Arm, Axis, Claim, Curve, CurveStyle, Experiment, Provenance, Results, Tolerance, Trial, Unit};

const CITATION: &str = "Kurose and Ross §2.5";
const FILE_MBIT: f64 = 15_000.0;
const PIECES: f64 = 60.0;
const SEED_MBIT_PER_SEC: f64 = 30.0;
const DOWNLOAD_MBIT_PER_SEC: f64 = 2.0;
/// The name of each design, and its peers' upload capacity in Mbit/s. Arms cycle through these.
const DESIGNS: [(&str, f64); 4] =
    [("client-server", 0.0), ("u = 0.3 Mbit/s", 0.3), ("u = 0.7 Mbit/s", 0.7), ("u = 2 Mbit/s", 2.0)];
const CROWDS: [u16; 2] = [10, 100];
const LARGE_CROWD: [u16; 1] = [1_000];
const CROWD_AXIS: Axis = Axis::logarithmic("downloaders", Unit::Count, (5.0, 2_000.0));
const TIME_AXIS: Axis = Axis::logarithmic("distribution time (s)", Unit::Number, (5_000.0, 1_000_000.0));

pub static EXPERIMENT: Experiment = Experiment {
    slug: "file-distribution",
    protocol: "bittorrent",
    title: "Client-server and peer-to-peer file distribution",
    description: "A seed with a 30 Mbit/s uplink distributes a 15 Gbit file in 60 pieces. Peers download at 2 Mbit/s, \
            upload at u and learn of 20 others from the tracker. The expected times are lower bounds, which no \
            protocol can beat. A run passes if it takes between one and two times as long.",
    source: "Kurose, Ross: Computer Networking: A Top-Down Approach",
    arms: &[
        Arm::once("10 clients"),
        Arm::once("10 peers, u = 0.3"),
        Arm::once("10 peers, u = 0.7"),
        Arm::once("10 peers, u = 2"),
        Arm::once("100 clients"),
        Arm::once("100 peers, u = 0.3"),
        Arm::once("100 peers, u = 0.7"),
        Arm::once("100 peers, u = 2"),
    ],
    measures: &["distribution time"],
    trials: 1,
    seed: 1,
    trial: |trial| distribute(trial, &CROWDS),
    x: CROWD_AXIS,
    y: TIME_AXIS,
    curves: |results| curves(results, &CROWDS),
    references,
    claims: &[
        bound::<0>("10 clients", "7,500 s", 7_500.0),
        bound::<1>("10 peers, u = 0.3", "7,500 s", 7_500.0),
        bound::<2>("10 peers, u = 0.7", "7,500 s", 7_500.0),
        bound::<3>("10 peers, u = 2", "7,500 s", 7_500.0),
        bound::<4>("100 clients", "50,000 s", 50_000.0),
        bound::<5>("100 peers, u = 0.3", "25,000 s", 25_000.0),
        bound::<6>("100 peers, u = 0.7", "15,000 s", 15_000.0),
        bound::<7>("100 peers, u = 2", "7,500 s", 7_500.0),
    ],
};

pub static FULL_SIZE: Experiment = Experiment {
    slug: "file-distribution-full",
    title: "File distribution to 1,000 downloaders",
    arms: &[
        Arm::once("1,000 clients"),
        Arm::once("1,000 peers, u = 0.3"),
        Arm::once("1,000 peers, u = 0.7"),
        Arm::once("1,000 peers, u = 2"),
    ],
    trial: |trial| distribute(trial, &LARGE_CROWD),
    x: CROWD_AXIS,
    y: TIME_AXIS,
    curves: |results| curves(results, &LARGE_CROWD),
    claims: &[
        bound::<0>("1,000 clients", "500,000 s", 500_000.0),
        bound::<1>("1,000 peers, u = 0.3", "45,455 s", 45_455.0),
        bound::<2>("1,000 peers, u = 0.7", "20,548 s", 20_548.0),
        bound::<3>("1,000 peers, u = 2", "7,500 s", 7_500.0),
    ],
    ..EXPERIMENT
};

/// Returns the claim that an arm takes at least `secs` seconds, and at most twice that.
const fn bound<const ARM: usize>(label: &'static str, printed: &'static str, secs: f64) -> Claim {
    Claim {
        reference: "file-distribution-time",
        label,
        printed,
        expected: secs * 1e3,
        tolerance: Tolerance::Between(secs * 1e3, secs * 2e3),
        unit: Unit::Millis,
        provenance: Provenance::Computed,
        citation: CITATION,
        measured: |results| results.arm(ARM).mean(),
    }
}

fn distribute(trial: &Trial<'_>, crowds: &[u16]) -> Vec<f64> {
    let (peers, (_, upload)) = (crowds[trial.arm / DESIGNS.len()], DESIGNS[trial.arm % DESIGNS.len()]);
    let upload_knob = format!("{upload}Mbit/s");
    // Rates are measured in whole pieces, which are huge here, so a round of choking lasts as long as one
    // piece's upload. A server chokes nobody.
    let round = format!("{:.0}s", FILE_MBIT / PIECES / upload);
    let design = if upload > 0.0 {
        [("peer-upload", upload_knob.as_str()), ("choke-interval", round.as_str())]
    } else {
        [("peer-to-peer", "off"), ("choke-interval", "86400s")]
    };
    let common = [
        ("pieces", "60"),
        ("piece-size", "31250"),
        ("seed-upload", "30Mbit/s"),
        ("peer-download", "2Mbit/s"),
        ("seed-slots", "1024"),
        ("peer-list", "20"),
        ("announce-interval", "86400s"),
    ];
    let mut world = trial.world("bittorrent", peers, &[&design[..], &common].concat());
    while read_observable(world.as_ref(), "peers.waiting") > 0.0 {
        let until = world.now() + Duration::secs(500);
        while world.next_due().is_some_and(|due| due <= until) {
            world.step();
        }
        world.wait(until);
    }
    vec![read_observable(world.as_ref(), "swarm.ms")]
}

fn curves(results: &Results, crowds: &[u16]) -> Vec<Curve> {
    let curve = |(design, (name, _)): (usize, &(&str, f64))| {
        let secs = |crowd: usize| results.arm(crowd * DESIGNS.len() + design).mean() / 1e3;
        let points = crowds.iter().enumerate().map(|(crowd, &peers)| (f64::from(peers), secs(crowd)));
        Curve::measured(name, design, CurveStyle::Points, points.collect())
    };
    DESIGNS.iter().enumerate().map(curve).collect()
}

fn references() -> Vec<Curve> {
    let curve = |(design, &(_, upload)): (usize, &(&str, f64))| {
        let point = |peers: f64| {
            let supply = SEED_MBIT_PER_SEC + peers * upload;
            (peers, (FILE_MBIT / DOWNLOAD_MBIT_PER_SEC).max(peers * FILE_MBIT / supply))
        };
        let crowds = std::iter::successors(Some(5.0), |peers| Some(peers * 1.2)).take_while(|&it| it < 2e3);
        let points = crowds.map(point).collect();
        Curve::reference(
            "lower bound",
            Some(design),
            CurveStyle::Line,
            points,
            (CITATION, Provenance::Computed),
        )
    };
    DESIGNS.iter().enumerate().map(curve).collect()
}
