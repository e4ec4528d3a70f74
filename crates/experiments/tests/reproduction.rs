//! Checks that every experiment reproduces its source with the default seed and trial count.

use faultline_catalog as catalog;
use faultline_experiments::{Experiment, Plan, Report, Runner, experiments, find};
use faultline_sim::{AnyWorld, Scenario};

fn build(scenario: &Scenario) -> Result<Box<dyn AnyWorld>, String> {
    catalog::build(scenario).map_err(|error| error.to_string())
}

fn plan(experiment: &'static Experiment, trials: Option<u32>, seed: Option<u64>) -> Plan {
    Plan::new(experiment, trials, seed, build)
}

fn run(plan: Plan) -> Report {
    let mut runner = Runner::new(plan);
    assert!(runner.run_for(u64::MAX));
    runner.report()
}

fn assert_within_tolerance(slug: &str) {
    let report = run(plan(find(slug).expect("experiment exists"), None, None));
    let failures: Vec<_> = report.rows.iter().filter(|row| !row.within_tolerance).collect();
    assert!(failures.is_empty(), "out of tolerance: {failures:#?}");
}

/// Generates one test per experiment, so that they run in parallel and fail individually.
macro_rules! within_tolerance {
    ($($test:ident: $slug:literal,)+) => {
        mod full_experiments {
            $(#[test]
            #[ignore = "slow"]
            fn $test() {
                crate::assert_within_tolerance($slug);
            })+
        }

        #[test]
        fn every_experiment_is_tested() {
            let tested = [&[$($slug),+][..], &FULL_SIZE].concat();
            for experiment in experiments() {
                assert!(tested.contains(&experiment.slug), "{} has no test", experiment.slug);
            }
        }
    };
}

/// The experiments that repeat another one at its source's size.
const FULL_SIZE: [&str; 2] = ["mapreduce-sort-full", "file-distribution-full"];

#[test]
#[ignore = "optional: slow without optimization, and the smaller versions run the same code"]
fn largest_experiments_are_within_tolerance() {
    FULL_SIZE.into_iter().for_each(assert_within_tolerance);
}

// Add new experiments here.
within_tolerance! {
    last_writer_wins_loss_rate: "last-writer-wins",
    clock_error_from_asymmetric_delay: "clock-reading",
    clock_drift_between_polls: "clock-drift",
    mutual_exclusion_message_count: "mutual-exclusion-messages",
    phi_threshold_times: "phi-silence",
    phi_false_positive_rate: "failure-detection",
    swim_detection_time: "swim-detection",
    swim_dissemination_time: "swim-dissemination",
    gossip_convergence_rounds: "gossip-rounds",
    rumor_mongering_residue: "gossip-residue",
    merkle_tree_comparisons: "gossip-merkle",
    quorum_k_staleness: "quorum-staleness",
    quorum_t_visibility: "quorum-latency",
    chain_replication_message_count: "chain-messages",
    primary_backup_message_count: "backup-messages",
    queueing_delay: "waiting",
    universal_scalability_law: "scalability",
    power_of_two_choices: "two-choices",
    tail_latency_under_fan_out: "slowest-of-many",
    backoff_and_jitter: "retries",
    retry_amplification: "repeated-questions",
    thundering_herd: "herd",
    serial_and_parallel_availability: "availability",
    multi_paxos_round_trips: "multi-paxos-round-trips",
    viewstamped_round_trips: "viewstamped-round-trips",
    metastable_failure: "lasting-overload",
    raft_figure_16: "raft-figure-16",
    raft_earliest_timeout: "raft-timeouts",
    raft_split_vote_rate: "raft-split-votes",
    raft_figure_7: "raft-figure-7",
    raft_figure_8: "raft-figure-8",
    zookeeper_throughput: "zookeeper-throughput",
    oral_message_count: "oral-messages-cost",
    pbft_message_count: "pbft-messages",
    hashing_moved_keys: "moved-keys",
    hashing_virtual_nodes: "virtual-nodes",
    hashing_keys_per_server: "keys-per-server",
    chord_example_rings: "chord-examples",
    chord_path_length: "chord-path-length",
    chord_simultaneous_failures: "chord-failures",
    chord_churn: "chord-churn",
    bitcoin_double_spend: "double-spend",
    bitcoin_fork_rate: "fork-rate",
    bitcoin_selfish_mining: "selfish-mining",
    two_phase_commit_message_count: "two-phase-commit-messages",
    gfs_recovery_time: "gfs-recovery",
    mapreduce_backup_tasks: "mapreduce-sort",
    spark_recovery_time: "spark-recovery",
    truetime_and_commit_wait: "commit-wait",
    file_distribution_bounds: "file-distribution",
    farm_commit_message_count: "farm-messages",
    optimistic_and_locking_crossover: "optimistic-vs-locking",
}

#[test]
fn definitions_are_well_formed() {
    for (index, experiment) in experiments().iter().enumerate() {
        let slug = experiment.slug;
        let is_slug_char = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        assert!(!slug.is_empty() && slug.chars().all(is_slug_char), "invalid slug {slug}");
        assert!(experiments()[..index].iter().all(|other| other.slug != slug), "duplicate slug {slug}");
        for text in [experiment.title, experiment.description, experiment.source] {
            assert!(!text.is_empty() && !text.contains("  "), "{slug}: `{text}`");
        }
        assert!(!experiment.arms.is_empty() && !experiment.measures.is_empty(), "{slug}");
        assert!(!experiment.claims.is_empty(), "{slug} has no claims");
        for claim in experiment.claims {
            let (low, high) = claim.tolerance.range(claim.expected, experiment.trials);
            assert!(low <= claim.expected && claim.expected <= high, "{slug}: {}", claim.label);
        }
    }
}

#[test]
fn results_are_independent_of_batching() {
    let experiment = find("raft-timeouts").expect("experiment exists");
    let expected = run(plan(experiment, Some(40), Some(7)));
    let mut batched = Runner::new(plan(experiment, Some(40), Some(7)));
    for size in [1, 2, 30, 0, 13].into_iter().cycle() {
        if batched.run_for(size) {
            break;
        }
    }
    assert_eq!(batched.report(), expected);
    // Threads may finish trials in any order, so run them in reverse and then record them in order.
    let shared_plan = plan(experiment, Some(40), Some(7));
    let mut values: Vec<_> =
        (0..shared_plan.total_trials()).rev().map(|index| shared_plan.run_trial(index)).collect();
    values.reverse();
    let mut reordered = Runner::new(shared_plan);
    values.iter().for_each(|values| reordered.record(values));
    assert_eq!(reordered.report(), expected);
    assert_ne!(run(plan(experiment, Some(40), Some(8))).curves, expected.curves, "the seed matters");
}

#[test]
fn reports_before_first_trial() {
    for experiment in experiments() {
        let report = Runner::new(plan(experiment, Some(1), None)).report();
        let points = report.curves.iter().flat_map(|curve| &curve.points);
        assert!(points.into_iter().all(|(x, y)| x.is_finite() && y.is_finite()), "{}", experiment.slug);
        assert!(!report.passed(), "{} passed without any trials", experiment.slug);
    }
}
