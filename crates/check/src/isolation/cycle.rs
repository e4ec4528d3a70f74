//! Finds a short cycle in the dependency graph and names the anomaly.

use std::collections::VecDeque;

use faultline_i18n::tr;

use super::infer::{Edge, Edges};
use super::{Anomaly, Isolation, Outcome, Transactions};
use crate::transactions::Dependency;

/// The step budget for shortening a cycle once one has been found.
const MAX_STEPS: usize = 3_000_000;

/// The dependency graph. Real-time order adds a chain of event nodes, which needs only O(n) edges: a
/// transaction points to its commit event, and an event points to the next event and to the transaction it
/// invokes.
struct Graph<'e> {
    edges: &'e Edges,
    /// The transaction invoked at each event. Empty if real time is ignored.
    invoked_at: Vec<Option<usize>>,
    commit_event: Vec<Option<usize>>,
}

/// Selects the kinds of edges to follow.
type EdgeFilter = fn(Dependency) -> bool;

impl Graph<'_> {
    fn len(&self) -> usize {
        self.edges.len() + self.invoked_at.len()
    }

    fn for_each_successor(&self, node: usize, filter: EdgeFilter, mut visit: impl FnMut(usize)) {
        let transactions = self.edges.len();
        let event = |event: usize| transactions + event;
        let Some(edges) = self.edges.get(node) else {
            let event_index = node - transactions;
            self.invoked_at[event_index].into_iter().for_each(&mut visit);
            return if event_index + 1 < self.invoked_at.len() {
                visit(event(event_index + 1))
            };
        };
        edges.iter().filter(|edge| filter(edge.kind)).for_each(|edge| visit(edge.to));
        if !self.invoked_at.is_empty() {
            self.commit_event[node].map(event).into_iter().for_each(visit);
        }
    }

    /// Returns a transaction on a cycle, and all transactions that may be on one. Repeatedly removes sinks;
    /// every path through the remaining nodes leads to a cycle.
    fn find_cyclic_nodes(&self, filter: EdgeFilter, scratch: &mut Scratch) -> Option<(usize, Vec<usize>)> {
        let mut predecessors: Vec<Vec<u32>> = vec![vec![]; self.len()];
        let mut out_degree = vec![0u32; self.len()];
        for (node, out_degree) in out_degree.iter_mut().enumerate() {
            self.for_each_successor(node, filter, |next| {
                predecessors[next].push(node as u32);
                *out_degree += 1;
            });
        }
        let mut queue: Vec<usize> = (0..self.len()).filter(|&node| out_degree[node] == 0).collect();
        while let Some(node) = queue.pop() {
            for &previous in &predecessors[node] {
                out_degree[previous as usize] -= 1;
                if out_degree[previous as usize] == 0 {
                    queue.push(previous as usize);
                }
            }
        }
        let mut current = out_degree.iter().position(|&degree| degree > 0)?;
        let mut visited = vec![false; self.len()];
        while !visited[current] {
            visited[current] = true;
            let mut successor = None;
            self.for_each_successor(current, filter, |next| {
                successor = successor.or(Some(next).filter(|&next| out_degree[next] > 0))
            });
            current = successor?;
        }
        // The event chain is acyclic, so every cycle contains a transaction.
        let start = self
            .shortest_path(current, current, filter, usize::MAX, scratch)?
            .into_iter()
            .find(|&node| node < self.edges.len())?;
        Some((start, (0..self.edges.len()).filter(|&node| out_degree[node] > 0).collect()))
    }

    /// Returns a shortest path of 1 to `max_length` edges, including both endpoints.
    fn shortest_path(
        &self,
        from: usize,
        to: usize,
        filter: EdgeFilter,
        max_length: usize,
        scratch: &mut Scratch,
    ) -> Option<Vec<usize>> {
        scratch.generation += 1;
        let mut queue = VecDeque::from([(from, 0)]);
        while let Some((node, length)) = queue.pop_front() {
            if length == max_length || scratch.parent(to).is_some() {
                break;
            }
            self.for_each_successor(node, filter, |next| {
                scratch.steps += 1;
                if scratch.parent(next).is_none() {
                    scratch.parents[next] = (scratch.generation, node);
                    queue.push_back((next, length + 1));
                }
            });
        }
        let mut path = vec![to];
        loop {
            let parent = scratch.parent(*path.last()?)?;
            path.push(parent);
            if parent == from {
                path.reverse();
                return Some(path);
            }
        }
    }

    /// Returns the shortest cycle with exactly one anti-dependency (G-single), or else the shortest cycle.
    fn find_cycle(&self, filter: EdgeFilter) -> Option<Vec<usize>> {
        let mut scratch = Scratch { parents: vec![(0, 0); self.len()], generation: 0, steps: 0 };
        let (start, cyclic) = self.find_cyclic_nodes(filter, &mut scratch)?;
        let mut best = self.shortest_path(start, start, filter, usize::MAX, &mut scratch)?;
        // Try the known cycle's nodes first, in case the step budget runs out.
        let mut candidates: Vec<usize> =
            best[1..].iter().copied().filter(|&node| node < self.edges.len()).collect();
        candidates.extend(cyclic);
        if filter(Dependency::ReadWrite) {
            let mut best_single: Option<Vec<usize>> = None;
            let anti_dependencies = candidates.iter().flat_map(|&from| {
                let anti_dependencies =
                    self.edges[from].iter().filter(|edge| edge.kind == Dependency::ReadWrite);
                anti_dependencies.map(move |edge| (from, edge.to))
            });
            for (from, to) in anti_dependencies {
                let max_length = best_single.as_ref().map_or(usize::MAX, |single| single.len() - 3);
                if max_length == 0 || scratch.steps > MAX_STEPS {
                    break;
                }
                if let Some(path) = self.shortest_path(
                    to,
                    from,
                    |kind| kind != Dependency::ReadWrite,
                    max_length,
                    &mut scratch,
                ) {
                    best_single = Some([from].into_iter().chain(path).collect());
                }
            }
            if best_single.is_some() {
                return best_single;
            }
        }
        for node in candidates {
            if best.len() <= 3 || scratch.steps > MAX_STEPS {
                break;
            }
            best = self.shortest_path(node, node, filter, best.len() - 2, &mut scratch).unwrap_or(best);
        }
        Some(best)
    }
}

/// Breadth-first search state, reused across searches to avoid clearing it.
struct Scratch {
    /// For each node, the generation that last visited it and its parent in that search.
    parents: Vec<(u32, usize)>,
    /// The number of the current search.
    generation: u32,
    /// The total steps taken by all searches.
    steps: usize,
}

impl Scratch {
    fn parent(&self, node: usize) -> Option<usize> {
        let (generation, parent) = self.parents[node];
        (generation == self.generation).then_some(parent)
    }
}

/// Edge filters in order of severity: G0, G1c and G2 cycles.
const FILTERS: [EdgeFilter; 3] =
    [|kind| kind == Dependency::WriteWrite, |kind| kind != Dependency::ReadWrite, |_| true];

/// Finds a cycle that `level` forbids, assuming that all weaker levels hold.
pub(super) fn find(txns: &Transactions, edges: &Edges, level: Isolation) -> Option<Anomaly> {
    let mut graph = Graph { edges, invoked_at: vec![], commit_event: vec![] };
    let filters = match level {
        Isolation::ReadUncommitted => &FILTERS[..1],
        Isolation::ReadCommitted => &FILTERS[1..2],
        Isolation::SnapshotIsolation => {
            let edges_without_pairs = separate_anti_dependencies(edges);
            let cycle = Graph { edges: &edges_without_pairs, ..graph }.find_cycle(|_| true)?;
            let cycle: Vec<usize> = cycle.into_iter().map(|node| node % edges.len()).collect();
            return Some(explain(txns, edges, &cycle, level));
        }
        Isolation::Serializable => &FILTERS[2..],
        Isolation::StrictSerializable => {
            graph.invoked_at = vec![None; txns.events];
            for (index, transaction) in txns.list.iter().enumerate() {
                if transaction.outcome != Outcome::Aborted {
                    graph.invoked_at[transaction.invoked] = Some(index);
                }
                graph.commit_event.push(transaction.committed);
            }
            &FILTERS[..]
        }
    };
    filters
        .iter()
        .find_map(|&filter| graph.find_cycle(filter))
        .map(|cycle| explain(txns, edges, &cycle, level))
}

/// Returns a graph whose cycles are those with no two anti-dependencies in a row. Anti-dependencies lead to a
/// second copy of their target, `edges.len()` nodes later, which has none of its own.
fn separate_anti_dependencies(edges: &Edges) -> Edges {
    let is_anti = |edge: &Edge| edge.kind == Dependency::ReadWrite;
    let redirect =
        |edge: &Edge| Edge { to: edge.to + usize::from(is_anti(edge)) * edges.len(), ..edge.clone() };
    let originals = edges.iter().map(|outgoing| outgoing.iter().map(redirect).collect());
    let copies =
        edges.iter().map(|outgoing| outgoing.iter().filter(|edge| !is_anti(edge)).cloned().collect());
    originals.chain(copies).collect()
}

fn explain(txns: &Transactions, edges: &Edges, cycle: &[usize], level: Isolation) -> Anomaly {
    let indices: Vec<usize> = cycle[1..].iter().copied().filter(|&node| node < edges.len()).collect();
    let (mut kinds, mut reasons) = (vec![], vec![]);
    for (position, &from) in indices.iter().enumerate() {
        let successor = (position + 1) % indices.len();
        let (a, b) = (format!("T{}", position + 1), format!("T{}", successor + 1));
        let edge =
            edges[from].iter().filter(|edge| edge.to == indices[successor]).min_by_key(|edge| edge.kind);
        kinds.push(edge.map_or(Dependency::RealTime, |edge| edge.kind));
        reasons.push(match edge {
            None => tr!("{a} precedes {b}: {a} committed before {b} began"),
            Some(Edge { kind: Dependency::WriteWrite, key, value, .. }) => {
                tr!("{a} precedes {b}: {b} wrote {value} to key {key} after {a}'s write")
            }
            Some(Edge { kind: Dependency::WriteRead, key, value, .. }) => {
                tr!("{a} precedes {b}: {b} observed {a}'s write of {value} to key {key}")
            }
            Some(Edge { key, value, .. }) => {
                tr!("{a} precedes {b}: {a} didn't observe {b}'s write of {value} to key {key}")
            }
        });
    }
    let (name, meaning) = match kinds.iter().filter(|kind| **kind == Dependency::ReadWrite).count() {
        0 if kinds.contains(&Dependency::WriteRead) => ("G1c", tr!("circular information flow")),
        0 => ("G0", tr!("a cycle of writes")),
        1 => ("G-single", tr!("a read missed a write that must precede it")),
        _ if level == Isolation::SnapshotIsolation => {
            ("G-nonadjacent", tr!("transactions observed writes in incompatible orders"))
        }
        _ => ("G2-item", tr!("transactions missed each other's writes")),
    };
    Anomaly {
        name: format!("{name}{}", if level == Isolation::StrictSerializable { "-realtime" } else { "" }),
        meaning,
        violates: level,
        transactions: indices.iter().map(|&index| txns.describe(index)).collect(),
        indices,
        reasons,
    }
}
