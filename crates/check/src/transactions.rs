//! Checks serializability, strict serializability and snapshot isolation with a dependency graph.
//!
//! The graph follows Adya, Liskov and O'Neil, *Generalized Isolation Level Definitions*, ICDE 2000. Its edges
//! lead from the writer of a version to the writer of the next version (*ww*), from a writer to its readers
//! (*wr*), and from a reader to the writer of the next version (*rw*, an anti-dependency). An execution is
//! serializable if and only if the graph is acyclic. Strict serializability adds an edge from each
//! transaction to those that start after it finishes. Snapshot isolation allows a cycle only if it has two
//! consecutive *rw* edges (Fekete et al., *Making Snapshot Isolation Serializable*, TODS 2005).
//!
//! The caller must supply each key's version order. This module doesn't infer it.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::graph::Graph;
use crate::spec::Atom;

/// A key's version number. Version 0 is the initial value.
pub type Version = u32;

/// A committed transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Transaction {
    /// The versions read, excluding the transaction's own writes.
    pub reads: Vec<(Atom, Version)>,
    /// The versions written.
    pub writes: Vec<(Atom, Version)>,
    /// The number of the event that started the transaction.
    pub start_event: u32,
    /// The number of the event that completed the transaction.
    pub end_event: u32,
}

/// An isolation level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum IsolationLevel {
    /// The transactions appear to run one at a time, in some order.
    Serializable,
    /// The transactions are serializable in an order that respects real time.
    StrictSerializable,
    /// Each transaction reads from a consistent snapshot, and concurrent transactions write disjoint keys.
    Snapshot,
}

/// The reason one transaction must be ordered before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Dependency {
    /// The second transaction overwrote a version that the first wrote.
    WriteWrite,
    /// The second transaction read a version that the first wrote.
    WriteRead,
    /// The second transaction overwrote a version that the first read.
    ReadWrite,
    /// The first transaction finished before the second started.
    RealTime,
}

/// A dependency cycle. Each entry holds a transaction's index and its edge to the next entry, wrapping around
/// at the end.
pub type Cycle = Vec<(usize, Dependency)>;

/// An inconsistency in the version numbers that prevents checking.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum VersionError {
    /// Two transactions wrote the same version.
    #[error("two transactions write version {version} of {key}")]
    Duplicate { key: Atom, version: Version },
    /// A version was read or overwritten but never written.
    #[error("no transaction writes version {version} of {key}")]
    Missing { key: Atom, version: Version },
}

/// Returns a cycle that violates `isolation`, or `None` if the transactions satisfy it. The cycle is a
/// shortest one through its first transaction.
///
/// # Errors
///
/// Fails if a version is written twice or is missing.
pub fn find_cycle(
    transactions: &[Transaction],
    isolation: IsolationLevel,
) -> Result<Option<Cycle>, VersionError> {
    let edges = dependency_edges(transactions, isolation)?;
    Ok(match isolation {
        IsolationLevel::Snapshot => find_snapshot_cycle(transactions.len(), &edges),
        IsolationLevel::Serializable | IsolationLevel::StrictSerializable => {
            let mut graph = Graph::new(transactions.len());
            edges.keys().for_each(|&(from, to)| graph.add_edge(from, to));
            graph.compute_closure();
            (0..transactions.len()).find(|&node| graph.reaches(node, node)).map(|node| {
                let path = graph.shortest_path(node, node);
                path.windows(2).map(|pair| (pair[0], edges[&(pair[0], pair[1])])).collect()
            })
        }
    })
}

type Edges = BTreeMap<(usize, usize), Dependency>;

fn dependency_edges(transactions: &[Transaction], isolation: IsolationLevel) -> Result<Edges, VersionError> {
    let mut writers: BTreeMap<(&Atom, Version), usize> = BTreeMap::new();
    for (index, transaction) in transactions.iter().enumerate() {
        for (key, version) in &transaction.writes {
            if writers.insert((key, *version), index).is_some() {
                return Err(VersionError::Duplicate { key: key.clone(), version: *version });
            }
        }
    }
    let mut edges = Edges::new();
    // If a pair has several dependencies, keep the strongest, which is the first in declaration order.
    let mut add = |from: usize, to: usize, dependency: Dependency| {
        if from != to {
            edges.entry((from, to)).and_modify(|old| *old = dependency.min(*old)).or_insert(dependency);
        }
    };
    let writer = |key: &Atom, version: Version| match version {
        0 => Ok(None),
        _ => match writers.get(&(key, version)) {
            Some(&index) => Ok(Some(index)),
            None => Err(VersionError::Missing { key: key.clone(), version }),
        },
    };
    for (index, transaction) in transactions.iter().enumerate() {
        for (key, version) in &transaction.writes {
            if let Some(previous) = writer(key, version.saturating_sub(1))? {
                add(previous, index, Dependency::WriteWrite);
            }
        }
        for (key, version) in &transaction.reads {
            if let Some(source) = writer(key, *version)? {
                add(source, index, Dependency::WriteRead);
            }
            if let Some(&next) = writers.get(&(key, version + 1)) {
                add(index, next, Dependency::ReadWrite);
            }
        }
    }
    if isolation == IsolationLevel::StrictSerializable {
        for (i, a) in transactions.iter().enumerate() {
            let later = transactions.iter().enumerate().filter(|(_, b)| a.end_event < b.start_event);
            later.for_each(|(j, _)| add(i, j, Dependency::RealTime));
        }
    }
    Ok(edges)
}

/// Finds a cycle without two consecutive *rw* edges.
///
/// Each transaction gets two graph nodes: `count + i` is entered by *rw* edges, and `i` by all others. Only
/// `i` has outgoing *rw* edges.
fn find_snapshot_cycle(count: usize, edges: &Edges) -> Option<Cycle> {
    let mut graph = Graph::new(2 * count);
    let is_anti_dependency = |dependency: Dependency| dependency == Dependency::ReadWrite;
    for (&(from, to), &dependency) in edges {
        if is_anti_dependency(dependency) {
            graph.add_edge(from, count + to);
        } else {
            graph.add_edge(from, to);
            graph.add_edge(count + from, to);
        }
    }
    graph.compute_closure();
    // Such a cycle has at least one edge that isn't rw, so it passes through one of the first `count` nodes.
    let node = (0..count).find(|&node| graph.reaches(node, node))?;
    let path = graph.shortest_path(node, node);
    Some(path.windows(2).map(|pair| (pair[0] % count, edges[&(pair[0] % count, pair[1] % count)])).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn transaction(reads: &[(&str, Version)], writes: &[(&str, Version)], time: (u32, u32)) -> Transaction {
        let to_owned = |accesses: &[(&str, Version)]| {
            accesses.iter().map(|&(key, version)| (key.into(), version)).collect()
        };
        Transaction {
            reads: to_owned(reads),
            writes: to_owned(writes),
            start_event: time.0,
            end_event: time.1,
        }
    }

    fn cycle_edges(transactions: &[Transaction], isolation: IsolationLevel) -> Option<Vec<Dependency>> {
        let cycle = find_cycle(transactions, isolation).expect("versions should be valid")?;
        let mut kinds: Vec<Dependency> = cycle.into_iter().map(|(_, dependency)| dependency).collect();
        kinds.sort_unstable();
        Some(kinds)
    }

    /// The classic write skew anomaly, as in the example of two doctors on call (Fekete et al., §1).
    #[test]
    fn write_skew_violates_only_serializability() {
        let skew = [
            transaction(&[("x", 0), ("y", 0)], &[("x", 1)], (1, 3)),
            transaction(&[("x", 0), ("y", 0)], &[("y", 1)], (2, 4)),
        ];
        assert_eq!(cycle_edges(&skew, IsolationLevel::Snapshot), None);
        assert_eq!(cycle_edges(&skew, IsolationLevel::Serializable), Some(vec![Dependency::ReadWrite; 2]));
    }

    #[test]
    fn lost_update_violates_both_levels() {
        let lost =
            [transaction(&[("x", 0)], &[("x", 1)], (1, 3)), transaction(&[("x", 0)], &[("x", 2)], (2, 4))];
        assert_eq!(
            cycle_edges(&lost, IsolationLevel::Snapshot),
            Some(vec![Dependency::WriteWrite, Dependency::ReadWrite])
        );
        assert!(cycle_edges(&lost, IsolationLevel::Serializable).is_some());
    }

    #[test]
    fn fractured_read_violates_snapshot_isolation() {
        let torn = [
            transaction(&[], &[("x", 1), ("y", 1)], (1, 4)),
            transaction(&[("x", 1), ("y", 0)], &[], (2, 3)),
        ];
        assert_eq!(
            cycle_edges(&torn, IsolationLevel::Snapshot),
            Some(vec![Dependency::WriteRead, Dependency::ReadWrite])
        );
    }

    /// A transaction that starts after a write has finished still reads the old version.
    #[test]
    fn stale_read_violates_only_strict_serializability() {
        let stale = [transaction(&[], &[("x", 1)], (1, 2)), transaction(&[("x", 0)], &[], (3, 4))];
        assert_eq!(cycle_edges(&stale, IsolationLevel::Serializable), None);
        assert_eq!(
            cycle_edges(&stale, IsolationLevel::StrictSerializable),
            Some(vec![Dependency::ReadWrite, Dependency::RealTime])
        );
        let fresh = [stale[0].clone(), transaction(&[("x", 1)], &[], (3, 4))];
        assert_eq!(cycle_edges(&fresh, IsolationLevel::StrictSerializable), None);
    }

    #[test]
    fn rejects_duplicate_and_missing_versions() {
        let twice = [transaction(&[], &[("x", 1)], (1, 2)), transaction(&[], &[("x", 1)], (3, 4))];
        assert!(matches!(
            find_cycle(&twice, IsolationLevel::StrictSerializable),
            Err(VersionError::Duplicate { version: 1, .. })
        ));
        let gap = [transaction(&[], &[("x", 2)], (1, 2))];
        assert!(matches!(
            find_cycle(&gap, IsolationLevel::StrictSerializable),
            Err(VersionError::Missing { version: 1, .. })
        ));
        assert!(
            find_cycle(&[transaction(&[("x", 3)], &[], (1, 2))], IsolationLevel::StrictSerializable).is_err()
        );
    }
}
