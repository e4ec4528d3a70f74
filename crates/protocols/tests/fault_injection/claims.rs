//! Loads each protocol's claims, and lists the ones that must fail.

pub use faultline_catalog::claims::{Claim, FaultHistory, Goal, Hazard, Spec};

/// Broken variants that the test must catch, as (protocol, disabled rule, violated property).
pub const MUTANTS: [(&str, &str, &str); 6] = [
    ("raft", "up-to-date", "leader-completeness"),
    ("paxos", "adopt-highest", "chosen-value-stable"),
    ("two-phase-commit", "wait-for-decision", "atomic-commit"),
    ("primary-backup", "test-and-set", "no-split-brain"),
    ("lamport-clocks", "receive-rule", "clock-condition"),
    ("kafka", "broker-epochs", "acknowledged-records-durable"),
];

/// A protocol that stops serving requests after enough crashes, even if every node restarts.
pub const NEVER_RECOVERS: &str = "chain-replication";

/// Reads a protocol's `assumptions.txt`, if it has one.
pub fn load(slug: &str) -> Spec {
    let path = format!("{}/src/{}/assumptions.txt", env!("CARGO_MANIFEST_DIR"), slug.replace('-', "_"));
    Spec::parse(slug, std::fs::read_to_string(path).unwrap_or_default().leak())
}
