//! Raft Figure 8: an entry from an earlier term can be overwritten even after it reaches a majority.

use crate::harness::read_field;
use crate::{Arm, Axis, ClaimTemplate, Curve, Experiment, Provenance, Tolerance, Trial, Unit};

/// The scripts for the figure's two outcomes. They also assert every intermediate state.
const SCRIPTS: [&str; 2] = [
    include_str!("../../protocols/src/raft/scripts/figure-8.txt"),
    include_str!("../../protocols/src/raft/scripts/figure-8-e.txt"),
];

// Arm indices.
const OVERWRITTEN: usize = 0;
const COMMITTED: usize = 1;

// Measure indices.
const SCRIPT_PASSED: usize = 0;
const VOTES: usize = 1;
const TERM: usize = 2;

pub static EXPERIMENT: Experiment = Experiment {
    slug: "raft-figure-8",
    protocol: "raft",
    title: "Raft Figure 8: a majority is not a commit",
    description: "Each trial replays the figure message by message. In term 4, S1 replicates its term 2 entry to a \
            majority (S1, S2, and S3). It then crashes, either before (d) or after (e) a term 4 entry reaches a \
            majority, and S5 starts an election.",
    source: "Diego Ongaro, John Ousterhout: In Search of an Understandable Consensus Algorithm (Extended \
             Version). 2014",
    arms: &[Arm::once("(a) to (d)"), Arm::once("(a) to (c), then (e)")],
    measures: &["whether the script passed", "votes for S5 from S2, S3, S4", "term of S2’s entry at index 2"],
    trials: 1,
    seed: 1,
    trial: replay,
    x: Axis::linear("scenario", Unit::Count, (0.0, 1.0)),
    y: Axis::linear("votes", Unit::Count, (0.0, 3.0)),
    curves: |_| -> Vec<Curve> { vec![] },
    references: Vec::new,
    claims: &[
        FIGURE_8.claim("scenarios that match the figure at every step", "(a)–(e)", 2.0, |results| {
            results.measure(OVERWRITTEN, SCRIPT_PASSED).mean()
                + results.measure(COMMITTED, SCRIPT_PASSED).mean()
        }),
        FIGURE_8.claim("(d): votes for S5 from S2, S3, S4", "S2, S3, S4", 3.0, |results| {
            results.measure(OVERWRITTEN, VOTES).mean()
        }),
        FIGURE_8.claim("(d): term of S2’s entry at index 2, overwritten", "3", 3.0, |results| {
            results.measure(OVERWRITTEN, TERM).mean()
        }),
        FIGURE_8.claim(
            "(e): votes for S5 from S2, S3, S4 (short of a majority)",
            "cannot win",
            1.0,
            |results| results.measure(COMMITTED, VOTES).mean(),
        ),
        FIGURE_8.claim("(e): term of S2’s entry at index 2, preserved", "2", 2.0, |results| {
            results.measure(COMMITTED, TERM).mean()
        }),
    ],
};

/// Outcomes stated in the figure and its caption.
const FIGURE_8: ClaimTemplate = ClaimTemplate {
    reference: "raft-figure-8",
    tolerance: Tolerance::Exact,
    unit: Unit::Count,
    provenance: Provenance::Primary,
    citation: "Raft (extended) §5.4.2, Fig. 8",
};

fn replay(trial: &Trial<'_>) -> Vec<f64> {
    let (timeline, result) = trial.run_script(SCRIPTS[trial.arm]);
    let world = timeline.world();
    let voted = |name| read_field(world, name, "votedFor").as_deref() == Some("S5");
    let votes = ["S2", "S3", "S4"].into_iter().filter(|name| voted(name)).count();
    let term = read_field(world, "S2", "log.2.term").and_then(|term| term.parse().ok());
    vec![f64::from(u8::from(result.is_ok())), votes as f64, term.unwrap_or(0.0)]
}
