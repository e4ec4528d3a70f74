//! Reproductions of published figures and tables, measured on the simulated protocols.
//!
//! An [`Experiment`] defines the configurations to compare (its arms), the procedure for one trial, and the
//! published results to check. A [`Runner`] executes the trials. Each trial is a pure function of the seed,
//! the arm, and the trial index, so the results don't depend on how trials are split across threads or time
//! slices. The resulting [`Report`] contains the curves and compares each [`Claim`] with its measured value.
//!
//! This crate must not depend on a browser, the file system, a wall clock, or threads. It doesn't construct
//! worlds either. The caller supplies a [`Build`] function, so experiments reuse the catalog's protocols and
//! the web app doesn't ship a second copy of them.

// Self-explanatory fields and accessors are left undocumented.
#![allow(missing_docs)]

mod availability;
mod backup_messages;
mod byzantine_messages;
mod chain_messages;
mod chord_examples;
mod chord_failures;
mod chord_harness;
mod chord_path_length;
mod claim;
mod clock_drift;
mod clock_reading;
mod commit_wait;
mod consistent_hashing;
mod curve;
mod double_spend;
mod experiment;
mod failure_detection;
mod farm_messages;
mod file_distribution;
mod fork_rate;
mod gfs_recovery;
mod gossip_harness;
mod gossip_merkle;
mod gossip_residue;
mod gossip_rounds;
mod harness;
mod last_writer_wins;
mod log_round_trips;
mod mapreduce_sort;
mod metastable_failure;
mod mutual_exclusion_messages;
mod optimistic_vs_locking;
mod phi_thresholds;
mod queueing_delay;
mod quorum_latency;
mod quorum_staleness;
mod raft_figure_16;
mod raft_figure_7;
mod raft_figure_8;
mod raft_split_votes;
mod raft_timeouts;
mod report;
mod results;
mod retries;
mod retry_amplification;
mod runner;
mod scalability;
mod selfish_mining;
mod spark_recovery;
mod swim_detection;
mod swim_dissemination;
mod tail_latency;
mod thundering_herd;
mod trial;
mod two_choices;
mod two_phase_commit_messages;
mod unit;
mod zookeeper_throughput;

pub use claim::{Claim, ClaimTemplate, Provenance, Tolerance};
pub use curve::{Curve, CurveStyle};
pub use experiment::{Arm, Axis, Experiment, Repeat};
pub use report::{Report, Row};
pub use results::{Results, Sample};
pub use runner::{MAX_TRIALS, Plan, Runner};
pub use trial::{Build, Trial};
pub use unit::Unit;

/// All experiments, in course order. To add one, create a module with a `pub static EXPERIMENT` and list it
/// here and in `tests/reproduction.rs`.
static EXPERIMENTS: &[&Experiment] = &[
    &last_writer_wins::EXPERIMENT,
    &clock_reading::EXPERIMENT,
    &clock_drift::EXPERIMENT,
    &mutual_exclusion_messages::EXPERIMENT,
    &phi_thresholds::EXPERIMENT,
    &failure_detection::EXPERIMENT,
    &swim_detection::EXPERIMENT,
    &swim_dissemination::EXPERIMENT,
    &gossip_rounds::EXPERIMENT,
    &gossip_residue::EXPERIMENT,
    &gossip_merkle::EXPERIMENT,
    &backup_messages::EXPERIMENT,
    &quorum_staleness::EXPERIMENT,
    &quorum_latency::EXPERIMENT,
    &chain_messages::EXPERIMENT,
    &queueing_delay::EXPERIMENT,
    &scalability::EXPERIMENT,
    &two_choices::EXPERIMENT,
    &tail_latency::EXPERIMENT,
    &retries::EXPERIMENT,
    &retry_amplification::EXPERIMENT,
    &thundering_herd::EXPERIMENT,
    &metastable_failure::EXPERIMENT,
    &availability::EXPERIMENT,
    &log_round_trips::MULTI_PAXOS,
    &log_round_trips::VIEWSTAMPED,
    &raft_figure_16::EXPERIMENT,
    &raft_timeouts::EXPERIMENT,
    &raft_split_votes::EXPERIMENT,
    &raft_figure_7::EXPERIMENT,
    &raft_figure_8::EXPERIMENT,
    &zookeeper_throughput::EXPERIMENT,
    &byzantine_messages::ORAL_MESSAGES,
    &byzantine_messages::PBFT,
    &consistent_hashing::MOVED_KEYS,
    &consistent_hashing::VIRTUAL_NODES,
    &consistent_hashing::KEYS_PER_SERVER,
    &chord_examples::EXPERIMENT,
    &chord_path_length::EXPERIMENT,
    &chord_failures::SIMULTANEOUS,
    &chord_failures::CHURN,
    &file_distribution::EXPERIMENT,
    &file_distribution::FULL_SIZE,
    &double_spend::EXPERIMENT,
    &fork_rate::EXPERIMENT,
    &selfish_mining::EXPERIMENT,
    &two_phase_commit_messages::EXPERIMENT,
    &gfs_recovery::EXPERIMENT,
    &mapreduce_sort::EXPERIMENT,
    &mapreduce_sort::FULL_SIZE,
    &spark_recovery::EXPERIMENT,
    &commit_wait::EXPERIMENT,
    &farm_messages::EXPERIMENT,
    &optimistic_vs_locking::EXPERIMENT,
];

/// Returns all experiments, in course order.
pub fn experiments() -> &'static [&'static Experiment] {
    EXPERIMENTS
}

/// Looks up an experiment by slug.
pub fn find(slug: &str) -> Option<&'static Experiment> {
    EXPERIMENTS.iter().copied().find(|experiment| experiment.slug == slug)
}
