//! A dense directed graph with transitive closure, for representing partial orders.

use std::collections::VecDeque;

/// A fixed-capacity set of small integers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct BitSet(Vec<u64>);

impl BitSet {
    pub fn new(capacity: usize) -> BitSet {
        BitSet(vec![0; capacity.div_ceil(64)])
    }

    pub fn insert(&mut self, bit: usize) {
        self.0[bit / 64] |= 1 << (bit % 64);
    }

    pub fn contains(&self, bit: usize) -> bool {
        self.0[bit / 64] >> (bit % 64) & 1 == 1
    }

    pub fn union_with(&mut self, other: &BitSet) {
        self.0.iter_mut().zip(&other.0).for_each(|(word, other)| *word |= other);
    }

    /// Iterates over the members in ascending order.
    pub fn iter(&self) -> impl Iterator<Item = usize> + '_ {
        self.0.iter().enumerate().flat_map(|(index, &word)| {
            let mut remaining = word;
            std::iter::from_fn(move || {
                let bit = (remaining != 0).then(|| remaining.trailing_zeros() as usize)?;
                remaining &= remaining - 1;
                Some(64 * index + bit)
            })
        })
    }
}

/// A directed graph stored as an adjacency matrix.
#[derive(Clone, Debug)]
pub(crate) struct Graph {
    edges: Vec<BitSet>,
    /// The nodes reachable from each node. Empty until the closure is computed.
    reachable: Vec<BitSet>,
}

impl Graph {
    pub fn new(node_count: usize) -> Graph {
        Graph { edges: vec![BitSet::new(node_count); node_count], reachable: vec![] }
    }

    pub fn add_edge(&mut self, from: usize, to: usize) {
        self.edges[from].insert(to);
    }

    /// Computes the transitive closure with Warshall's algorithm (1962). The graph may have cycles.
    pub fn compute_closure(&mut self) {
        self.reachable.clone_from(&self.edges);
        for via in 0..self.reachable.len() {
            let via_row = self.reachable[via].clone();
            for row in self.reachable.iter_mut().filter(|row| row.contains(via)) {
                row.union_with(&via_row);
            }
        }
    }

    /// Returns `true` if a path of at least one edge exists. The closure must have been computed.
    pub fn reaches(&self, from: usize, to: usize) -> bool {
        self.reachable[from].contains(to)
    }

    /// Returns a shortest path of at least one edge, including both endpoints. Such a path must exist.
    pub fn shortest_path(&self, from: usize, to: usize) -> Vec<usize> {
        let mut parents = vec![None; self.edges.len()];
        let mut queue = VecDeque::from([from]);
        while let Some(node) = queue.pop_front() {
            for next in self.edges[node].iter() {
                if parents[next].is_none() {
                    parents[next] = Some(node);
                    queue.push_back(next);
                }
            }
            if parents[to].is_some() {
                break;
            }
        }
        let mut path = vec![to];
        let mut current = to;
        while let Some(parent) = parents[current] {
            path.push(parent);
            current = parent;
            if current == from {
                break;
            }
        }
        path.reverse();
        path
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_paths_through_cycles_and_across_word_boundaries() {
        let mut graph = Graph::new(130);
        (0..129).for_each(|i| graph.add_edge(i, i + 1));
        graph.add_edge(70, 3);
        graph.compute_closure();
        assert!(graph.reaches(0, 129) && !graph.reaches(129, 0));
        assert!(graph.reaches(5, 5) && !graph.reaches(2, 2) && !graph.reaches(71, 70));
        assert_eq!(graph.shortest_path(69, 4), [69, 70, 3, 4]);
        assert_eq!(graph.shortest_path(3, 3).len(), 69);
        assert_eq!(graph.edges[70].iter().collect::<Vec<_>>(), [3, 71]);
    }
}
