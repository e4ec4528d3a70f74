//! The reference table of numbers that lessons can quote, each with its strongest verification status.

use faultline_course::Provenance;
use faultline_experiments::experiments;

/// A number in the reference table.
pub(crate) struct ReferenceValue {
    /// The name that a lesson's `source` block cites as `reference`. Related numbers share a name.
    pub name: &'static str,
    /// The number exactly as lessons print it.
    pub value: &'static str,
    /// The verification status.
    pub provenance: Provenance,
}

const fn row(name: &'static str, value: &'static str, provenance: Provenance) -> ReferenceValue {
    ReferenceValue { name, value, provenance }
}

/// Looks up a number by name and printed value, in the table and in the experiments' claims.
pub(crate) fn find(name: &str, value: &str) -> Option<(&'static str, Provenance)> {
    let listed = REFERENCE_VALUES.iter().map(|row| (row.name, row.value, row.provenance));
    let measured = experiments().iter().flat_map(|experiment| experiment.claims);
    let measured = measured.map(|claim| (claim.reference, claim.printed, claim.provenance));
    let mut candidates = listed.chain(measured);
    candidates
        .find(|(row, number, _)| *row == name && *number == value)
        .map(|(_, number, mark)| (number, mark))
}

/// The quoted numbers that don't appear verbatim in any experiment's claims.
static REFERENCE_VALUES: &[ReferenceValue] = &[
    // The probability of losing all copies, for p = 0.1 and k = 3.
    row("all-copies-lost", "0.1%", Provenance::Computed),
    // Forty round trips of 80 ms.
    row("sequential-round-trips", "3.2 s", Provenance::Computed),
    // The power of two choices at 90% utilization, in the limit of many servers.
    row("two-choices-response-time", "2.614", Provenance::Computed),
    // A fan-out to 2,000 servers, each slow for one request in 10,000.
    row("fan-out-slow-requests", "almost one in five", Provenance::Quoted),
    // The peak database query rate, without and with leases.
    row("thundering-herd", "17 K/s → 1.3 K/s", Provenance::Quoted),
    // The error and error bound of one clock synchronization exchange.
    row("ntp-error-bound", "20 ms of 30 ms", Provenance::Computed),
    // The conflicting and reconciled version vectors in the Dynamo paper's example.
    row("dynamo-version-vectors", "D3 [Sx:2 Sy:1], D4 [Sx:2 Sz:1], D5 [Sx:3 Sy:1 Sz:1]", Provenance::Primary),
    // Messages per lock acquisition, with Lamport's algorithm and with Ricart-Agrawala.
    row("mutual-exclusion-messages", "3(N − 1)", Provenance::Recalled),
    row("mutual-exclusion-messages", "2(N − 1)", Provenance::Recalled),
    // The mean and longest Raft election with short timeouts.
    row("raft-election-short-timeouts", "35 ms / 152 ms", Provenance::Primary),
    // The votes for the leader in Figure 7 of the Raft paper.
    row("raft-figure-7", "5 of 7", Provenance::Computed),
    // The sequence in Figure 8 of the Raft paper.
    row("raft-figure-8", "(a) to (e)", Provenance::Primary),
    // The probability of a false suspicion at φ = 3.
    row("phi-threshold", "0.1%", Provenance::Computed),
    // Messages in two-phase commit with n participants, without and with acknowledgments.
    row("two-phase-commit-messages", "3n / 4n", Provenance::Computed),
    // Spanner's mean two-phase commit latency for 1, 10 and 100 participants.
    row("spanner-commit-latency", "17.0 / 30.0 / 71.4 ms", Provenance::Primary),
    // The remaining rows come from searches of small, independent models. Each is the length of a shortest
    // counterexample, unless it counts the states of the fixed model.
    //
    // A retry without request IDs pays twice.
    row("retry-without-request-ids", "4 steps", Provenance::Computed),
    // A cache without leases stays stale forever.
    row("cache-without-leases", "5 steps", Provenance::Computed),
    // SWIM without suspicion declares a live member dead.
    row("swim-without-suspicion", "2", Provenance::Computed),
    // Gossip resurrects a deleted item.
    row("gossip-resurrected-item", "3", Provenance::Computed),
    // Lamport's lock admits two holders without FIFO channels.
    row("lamport-lock-without-fifo", "8", Provenance::Computed),
    // A reply is delivered before the message that it answers.
    row("broadcast-without-causal-order", "3", Provenance::Computed),
    // A snapshot miscounts when a marker overtakes the token.
    row("snapshot-without-fifo", "4", Provenance::Computed),
    // Primary-backup loses an acknowledged write or has two primaries.
    row("primary-backup-lost-write", "5 steps", Provenance::Computed),
    row("primary-backup-split-brain", "2 steps", Provenance::Computed),
    // A read misses the client's own write or, with quorums, an acknowledged one.
    row("replica-misses-own-write", "6 steps", Provenance::Computed),
    row("quorum-stale-read", "6 steps", Provenance::Computed),
    // A later read returns an older value.
    row("register-new-then-old", "12 steps", Provenance::Computed),
    // One of two concurrent updates is lost.
    row("concurrent-update-lost", "4 steps", Provenance::Computed),
    // Chain replication returns a new value and then an old one.
    row("chain-new-then-old", "7 steps", Provenance::Computed),
    // Leases: two holders, and a stale write that wins.
    row("lease-without-fencing", "7 steps / 11 steps", Provenance::Computed),
    row("lease-with-fencing", "99 states", Provenance::Computed),
    // Replica logs diverge without a total order.
    row("replicas-without-total-order", "4", Provenance::Computed),
    // Paxos chooses two values.
    row("paxos-without-adoption", "14 steps", Provenance::Computed),
    row("paxos-forgetful-acceptor", "15 steps", Provenance::Computed),
    row("paxos-with-all-rules", "4 761 states / 9 518 states", Provenance::Computed),
    // Raft never elects two leaders in one term.
    row("raft-with-durable-votes", "42 162 states", Provenance::Computed),
    // A Raft leader lacks a committed entry.
    row("raft-without-election-restriction", "9", Provenance::Computed),
    row("raft-without-commit-rule", "15", Provenance::Computed),
    row("raft-with-commit-rule", "390 035 states", Provenance::Computed),
    // Two-phase commit blocks or commits only partially.
    row("two-phase-commit-blocks", "4 steps", Provenance::Computed),
    row("two-phase-commit-unilateral-abort", "7 steps / 25 states", Provenance::Computed),
];

#[cfg(test)]
mod tests {
    use super::*;

    fn has(name: &str, value: &str) -> bool {
        find(name, value).is_some()
    }

    /// Formats a fraction as the table does: a percentage with at most one decimal.
    fn percent(fraction: f64) -> String {
        let tenths = (fraction * 1_000.0).round() / 10.0;
        format!("{tenths}%")
    }

    #[test]
    fn table_matches_formulas() {
        assert!(has("all-copies-lost", &percent(0.1 * 0.1 * 0.1)));
        for gap in [0.0, 1.0, 2.0, 5.0, 8.0] {
            let (d, rest) = (5.0, 10.0 - gap);
            assert!(has("last-writer-wins-loss-rate", &percent(rest * rest / (8.0 * d * d))), "gap {gap}");
        }
        // Clock synchronization: 10 ms outbound and 50 ms back, with an instant reply and accurate
        // clocks.
        let (t1, t2, t3, t4) = (0, 10, 10, 60);
        let (offset, delay) = (((t2 - t1) + (t3 - t4)) / 2_i32, (t4 - t1) - (t3 - t2));
        assert!(has("ntp-error-bound", &format!("{} ms of {} ms", offset.abs(), delay / 2)));
        assert!(has("ntp-error-bound", &format!("{} ms", offset.abs())) && offset.abs() <= delay / 2);
        // Raft split votes: three or more of the four surviving servers time out within the latency.
        for latency in [0.1, 0.2] {
            let rest: f64 = 1.0 - latency;
            let split = 6.0 * latency * latency * rest * rest
                + 4.0 * latency * latency * latency * rest
                + latency * latency * latency * latency;
            assert!(has("raft-split-vote-rate", &percent(split)), "{}", percent(split));
        }
    }
}
