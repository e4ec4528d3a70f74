//! Decides when partitions, pauses and outages begin and end, and which nodes they affect.

use std::time::Duration;

use faultline_model::Rng;

use crate::journal::NemesisOp;
use crate::options::{NemesisKind, Options};

/// One kind of fault, which is alternately active and inactive.
struct Schedule {
    kind: NemesisKind,
    next_change: Duration,
    /// The steps that end the active fault. Empty between faults.
    repairs: Vec<NemesisOp>,
}

pub(crate) struct Nemesis {
    rng: Rng,
    node_count: usize,
    interval: Duration,
    schedules: Vec<Schedule>,
    has_partitioned: bool,
}

impl Nemesis {
    /// Creates a nemesis for a test that begins at `now`. Each kind of fault first strikes in the test's first half.
    pub fn new(options: &Options, now: Duration, mut rng: Rng) -> Nemesis {
        let (interval, node_count) = (options.faults.nemesis_interval, options.node_names().len());
        let schedules = [NemesisKind::Partition, NemesisKind::Pause, NemesisKind::Kill]
            .into_iter()
            .filter(|kind| {
                options.faults.injects(*kind) && (*kind != NemesisKind::Partition || node_count > 1)
            })
            .map(|kind| {
                let delay = interval.min(options.time_limit / 2).mul_f64(0.2 + 0.6 * rng.next_f64());
                Schedule { kind, next_change: now + delay, repairs: Vec::new() }
            })
            .collect();
        Nemesis { rng, node_count, interval, schedules, has_partitioned: false }
    }

    /// Returns the faults and repairs that are due. Only nodes in `healthy` are paused or killed.
    pub fn poll(&mut self, now: Duration, mut healthy: Vec<usize>) -> Vec<NemesisOp> {
        let mut faults = Vec::new();
        for schedule in self.schedules.iter_mut().filter(|schedule| schedule.next_change <= now) {
            schedule.next_change = now + self.interval.mul_f64(0.5 + self.rng.next_f64());
            if !schedule.repairs.is_empty() {
                faults.append(&mut schedule.repairs);
            } else if schedule.kind == NemesisKind::Partition {
                // Flooding gets around a ring without any retries, and a short test has only one partition.
                let allows_ring = std::mem::replace(&mut self.has_partitioned, true);
                faults.push(NemesisOp::Partition(random_partition(
                    self.node_count,
                    allows_ring,
                    &mut self.rng,
                )));
                schedule.repairs.push(NemesisOp::Heal);
            } else {
                self.rng.shuffle(&mut healthy);
                let minority = self.rng.between(1, ((self.node_count as u64 - 1) / 2).max(1)) as usize;
                for node in healthy.drain(..minority.min(healthy.len())) {
                    let (fault, repair) = match schedule.kind {
                        NemesisKind::Pause => (NemesisOp::Pause(node), NemesisOp::Resume(node)),
                        _ => (NemesisOp::Kill(node), NemesisOp::Restart(node)),
                    };
                    faults.push(fault);
                    schedule.repairs.push(repair);
                }
            }
        }
        faults
    }

    /// Returns the steps that end all active faults.
    pub fn finish(self) -> Vec<NemesisOp> {
        self.schedules.into_iter().flat_map(|schedule| schedule.repairs).collect()
    }
}

/// Returns the links to cut among at least two nodes. As in Jepsen, a partition isolates one node, splits the nodes in
/// half, or leaves a ring in which every node reaches a different majority.
fn random_partition(count: usize, allows_ring: bool, rng: &mut Rng) -> Vec<(usize, usize)> {
    let mut position: Vec<usize> = (0..count).collect();
    rng.shuffle(&mut position);
    let shape = rng.between(0, if allows_ring && count > 3 { 2 } else { 1 });
    let is_cut = |a: usize, b: usize| match shape {
        0 => a == 0 || b == 0,
        1 => (a < count / 2) != (b < count / 2),
        _ => a.abs_diff(b).min(count - a.abs_diff(b)) > (count / 2).div_ceil(2),
    };
    let links = (0..count).flat_map(|a| (a + 1..count).map(move |b| (a, b)));
    links.filter(|&(a, b)| is_cut(position[a], position[b])).collect()
}

/// Describes a fault as a lowercase clause.
pub(crate) fn describe(fault: &NemesisOp, names: &[String]) -> String {
    match fault {
        NemesisOp::Partition(links) => {
            let reachable = |a: usize| -> Vec<&str> {
                let nodes = (0..names.len()).filter(|&b| links.binary_search(&(a.min(b), a.max(b))).is_err());
                nodes.map(|b| names[b].as_str()).collect()
            };
            let mut groups: Vec<_> = (0..names.len()).map(reachable).collect();
            groups.sort();
            groups.dedup();
            match &groups[..] {
                [left, right] => format!("partition {} | {}", left.join(" "), right.join(" ")),
                _ => "partition into a ring, in which each node reaches a different majority".to_owned(),
            }
        }
        NemesisOp::Heal => "heal the partition".to_owned(),
        NemesisOp::Kill(node) => format!("kill {}", names[*node]),
        NemesisOp::Restart(node) => format!("restart {}", names[*node]),
        NemesisOp::Pause(node) => format!("pause {}", names[*node]),
        NemesisOp::Resume(node) => format!("resume {}", names[*node]),
    }
}

#[cfg(test)]
mod tests {
    use faultline_model::Purpose;

    use super::*;
    use crate::options::tests::parse;

    fn rng(seed: u64) -> Rng {
        Rng::new(seed, Purpose::new("test"), 0, 0)
    }

    #[test]
    fn every_partition_cuts_a_link_and_a_ring_leaves_majorities() {
        let mut rings = 0;
        for (count, seed) in (2..10).flat_map(|count| (0..12).map(move |seed| (count, seed))) {
            let links = random_partition(count, true, &mut rng(seed));
            assert!(!links.is_empty());
            let names: Vec<_> = (0..count).map(|node| node.to_string()).collect();
            if describe(&NemesisOp::Partition(links.clone()), &names).contains("ring") {
                rings += 1;
                let reach = |node| count - links.iter().filter(|(a, b)| *a == node || *b == node).count();
                assert!((0..count).all(|node| reach(node) > count / 2), "{links:?}");
            }
        }
        assert!(rings > 0);
    }

    #[test]
    fn the_first_partition_disconnects_the_cluster() {
        let options = parse("--nemesis partition");
        for seed in 0..30 {
            let faults = Nemesis::new(&options, Duration::ZERO, rng(seed)).poll(options.time_limit, vec![]);
            assert!(describe(&faults[0], &options.node_names()).contains(" | "), "{faults:?}");
        }
    }

    #[test]
    fn every_fault_strikes_and_is_repaired() {
        for (seed, interval) in (0..20).zip([1, 100].into_iter().cycle()) {
            let options =
                parse(&format!("--nemesis partition,kill --time-limit 10 --nemesis-interval {interval}"));
            let mut nemesis = Nemesis::new(&options, Duration::ZERO, rng(seed));
            let ticks = (0..100).map(|tick| Duration::from_millis(100 * tick));
            let mut faults: Vec<_> = ticks.flat_map(|now| nemesis.poll(now, vec![1, 3])).collect();
            faults.extend(nemesis.finish());
            let count = |test: fn(&NemesisOp) -> bool| faults.iter().filter(|fault| test(fault)).count();
            let (partitions, kills) =
                (count(|f| matches!(f, NemesisOp::Partition(_))), count(|f| matches!(f, NemesisOp::Kill(_))));
            assert!(partitions > 0 && kills > 0);
            assert_eq!(count(|f| *f == NemesisOp::Heal), partitions);
            assert_eq!(count(|f| matches!(f, NemesisOp::Restart(1 | 3))), kills);
        }
    }
}
