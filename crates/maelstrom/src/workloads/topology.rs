//! The neighbors that the `broadcast` workload suggests to each node.

use serde_json::Value;

/// An arrangement of nodes. Links go both ways, and nodes are free to ignore them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Topology {
    /// A roughly square grid, filled row by row.
    Grid,
    /// A single line.
    Line,
    /// Every node is a neighbor of every other.
    Total,
    /// A binary tree.
    #[value(alias = "tree")]
    Tree2,
    /// A tree with three children per node.
    Tree3,
    /// A tree with four children per node.
    Tree4,
}

impl Topology {
    /// Returns the `topology` field of the setup message: a map from each node to its neighbors.
    pub(super) fn neighbors(self, nodes: &[String]) -> Value {
        let side = nodes.len().saturating_sub(1).isqrt() + 1;
        let is_linked = |low: usize, high: usize| match self {
            Topology::Grid => high - low == side || high - low == 1 && !high.is_multiple_of(side),
            Topology::Line => high - low == 1,
            Topology::Total => true,
            Topology::Tree2 => (high - 1) / 2 == low,
            Topology::Tree3 => (high - 1) / 3 == low,
            Topology::Tree4 => (high - 1) / 4 == low,
        };
        let neighbors = |a: usize| -> Value {
            let linked = (0..nodes.len()).filter(|&b| a != b && is_linked(a.min(b), a.max(b)));
            linked.map(|b| nodes[b].as_str()).collect()
        };
        nodes.iter().enumerate().map(|(index, node)| (node.as_str(), neighbors(index))).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn links_the_same_nodes_as_maelstrom() {
        let of = |topology: Topology, count: usize, node: &str| {
            topology.neighbors(&(0..count).map(|i| format!("n{i}")).collect::<Vec<_>>())[node].clone()
        };
        assert_eq!(of(Topology::Grid, 1, "n0"), json!([]));
        assert_eq!(of(Topology::Grid, 5, "n1"), json!(["n0", "n2", "n4"]));
        assert_eq!(of(Topology::Grid, 5, "n2"), json!(["n1"]));
        assert_eq!(of(Topology::Grid, 25, "n10"), json!(["n5", "n11", "n15"]));
        assert_eq!(of(Topology::Line, 5, "n2"), json!(["n1", "n3"]));
        assert_eq!(of(Topology::Total, 3, "n1"), json!(["n0", "n2"]));
        assert_eq!(of(Topology::Tree2, 6, "n2"), json!(["n0", "n5"]));
        assert_eq!(of(Topology::Tree3, 25, "n0"), json!(["n1", "n2", "n3"]));
        assert_eq!(of(Topology::Tree4, 25, "n1"), json!(["n0", "n5", "n6", "n7", "n8"]));
    }
}
