//! Checks a client history for the four session guarantees and for causal consistency.
//!
//! Terry et al., *Session Guarantees for Weakly Consistent Replicated Data*, 1994, define the guarantees in
//! terms of replica state. A history records only what clients observed, so this module follows Jepsen's
//! consistency models and defines each guarantee by the writes that a read must reflect. A single read can
//! violate several guarantees.
//!
//! The causal check follows Bouajjani et al., *On Verifying Causal Consistency*, POPL 2017, §3. The causal
//! order is the transitive closure of program order and the reads-from relation. If each value is written
//! only once, a history is causally consistent (their CC) unless that order has a cycle or a read returns:
//!
//! - a value that was never written,
//! - the initial value, although a write causally precedes the read, or
//! - a value that was overwritten causally before the read.
//!
//! In program order, an operation precedes another of the same process if it finished before the other
//! started. A write with an unknown outcome may be read, but no read is required to reflect it until then.

mod evidence;
mod node;

use serde::Serialize;

use crate::graph::{BitSet, Graph};
use crate::history::{History, Operation};
use node::{Node, Source, build_nodes};

/// The maximum history length. Checking takes cubic time.
pub const MAX_OPERATIONS: usize = 2_000;

/// A consistency guarantee.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Guarantee {
    /// A read reflects the earlier writes of its own process.
    ReadYourWrites,
    /// A read returns nothing older than an earlier read by the same process.
    MonotonicReads,
    /// A process that has read a write also sees the writer's earlier writes.
    MonotonicWrites,
    /// A process that has read a write also sees the writes that the writer had read.
    WritesFollowReads,
    /// A read reflects every write that causally precedes it.
    Causal,
}

/// The rule that decides which of two writes to the same key is older.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum WriteOrder {
    /// A write is older if it causally precedes the other. This suits any causally consistent system.
    Causal,
    /// A write is also older if it finished before the other started. This suits systems that serialize all
    /// writes to a key at one node.
    RealTime,
}

/// Evidence that a guarantee is violated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Violation {
    /// The operations involved, as indices into [`History::operations`]. The offending read comes last.
    pub operations: Vec<usize>,
    /// A one-sentence explanation.
    pub explanation: String,
}

/// The reason a history can't be checked.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnsupportedHistory {
    /// Two writes have the same value, so a read can't be traced to its write.
    #[error("`{first}` and `{second}` write the same value; written values must be unique")]
    DuplicateValue { first: String, second: String },
    /// An operation is not a read or write of a whole value.
    #[error("unsupported operation `{0}`; expected read, write or cas")]
    UnsupportedOperation(String),
    /// The history is longer than [`MAX_OPERATIONS`].
    #[error("the history has {0} operations, but at most {max} can be checked", max = MAX_OPERATIONS)]
    TooLong(usize),
}

/// A history with its causal order precomputed, ready for checking guarantees.
#[derive(Clone, Debug)]
pub struct SessionChecker<'a> {
    operations: &'a [Operation],
    /// The operations that took effect or may have. The graph and bit sets are indexed by position here.
    nodes: Vec<Node>,
    causal_order: Graph,
    /// For each write, the newer writes to the same key.
    newer_writes: Vec<BitSet>,
}

impl<'a> SessionChecker<'a> {
    /// Computes the causal order of `history`.
    ///
    /// # Errors
    ///
    /// Fails if the history is too long, writes a value twice, or contains unsupported operations.
    pub fn new(
        history: &'a History,
        write_order: WriteOrder,
    ) -> Result<SessionChecker<'a>, UnsupportedHistory> {
        let operations = history.operations();
        let nodes = build_nodes(operations)?;
        let mut causal_order = Graph::new(nodes.len());
        for (i, node) in nodes.iter().enumerate() {
            if let Some(Source::Write(write)) = node.read {
                causal_order.add_edge(write, i);
            }
            let is_program_successor = |other: &Node| {
                node.process == other.process && operations[node.index].precedes(&operations[other.index])
            };
            (0..nodes.len())
                .filter(|&j| is_program_successor(&nodes[j]))
                .for_each(|j| causal_order.add_edge(i, j));
        }
        let mut write_graph = causal_order.clone();
        causal_order.compute_closure();
        if write_order == WriteOrder::RealTime {
            for (i, j) in pairs(&nodes, |a, b| a.is_write && b.is_write && a.key == b.key) {
                if operations[nodes[i].index].precedes(&operations[nodes[j].index]) {
                    write_graph.add_edge(i, j);
                }
            }
            write_graph.compute_closure();
        } else {
            write_graph = causal_order.clone();
        }
        let mut newer_writes = vec![BitSet::new(nodes.len()); nodes.len()];
        for (i, j) in pairs(&nodes, |a, b| a.is_write && b.is_write && a.key == b.key) {
            if write_graph.reaches(i, j) && !write_graph.reaches(j, i) {
                newer_writes[i].insert(j);
            }
        }
        Ok(SessionChecker { operations, nodes, causal_order, newer_writes })
    }

    /// Returns the first violation of `guarantee` in invocation order, or `None` if the guarantee holds.
    pub fn find_violation(&self, guarantee: Guarantee) -> Option<Violation> {
        match guarantee {
            Guarantee::Causal => self
                .find_cycle()
                .or_else(|| self.find_thin_air_read())
                .or_else(|| self.find_overwritten_read()),
            Guarantee::ReadYourWrites => {
                self.find_own_session_violation(guarantee, |node, i| node.is_write.then_some(i))
            }
            Guarantee::MonotonicReads => {
                self.find_own_session_violation(guarantee, |node, _| node.read_from())
            }
            Guarantee::MonotonicWrites => self.find_cross_session_violation(guarantee),
            Guarantee::WritesFollowReads => {
                self.find_cycle().or_else(|| self.find_cross_session_violation(guarantee))
            }
        }
    }

    fn operation(&self, node: usize) -> &Operation {
        &self.operations[self.nodes[node].index]
    }

    fn describe(&self, node: usize) -> String {
        self.operation(node).describe()
    }

    /// Iterates over the nodes that precede `node` in program order.
    fn program_predecessors(&self, node: usize) -> impl Iterator<Item = usize> + '_ {
        let process = self.nodes[node].process;
        let precedes = move |&other: &usize| {
            self.nodes[other].process == process && self.operation(other).precedes(self.operation(node))
        };
        (0..self.nodes.len()).filter(precedes)
    }

    /// Iterates over the nodes that read a written value or the initial value, with the source of each.
    fn readers(&self) -> impl Iterator<Item = (usize, Source)> + '_ {
        let reader =
            |(i, node): (usize, &Node)| node.read.filter(|source| *source != Source::ThinAir).map(|s| (i, s));
        self.nodes.iter().enumerate().filter_map(reader)
    }

    /// Returns `true` if the value from `source` is older than the write `required`.
    fn is_older(&self, source: Source, required: usize) -> bool {
        match source {
            Source::Initial => true,
            Source::Write(write) => self.newer_writes[write].contains(required),
            Source::ThinAir => false,
        }
    }

    /// Finds a read that misses a write required by an earlier operation of its own process.
    /// `required_write` maps that earlier operation to the write it requires.
    fn find_own_session_violation(
        &self,
        guarantee: Guarantee,
        required_write: impl Fn(&Node, usize) -> Option<usize>,
    ) -> Option<Violation> {
        for (read, source) in self.readers() {
            let key = self.nodes[read].key;
            let missed = self.program_predecessors(read).find_map(|earlier| {
                let required = required_write(&self.nodes[earlier], earlier)?;
                (self.nodes[required].key == key && self.is_older(source, required))
                    .then_some((earlier, required))
            });
            if let Some((earlier, required)) = missed {
                return Some(self.violation(guarantee, &[required, earlier, read], source));
            }
        }
        None
    }

    /// Finds a read that misses a dependency of a write that its process has already observed.
    fn find_cross_session_violation(&self, guarantee: Guarantee) -> Option<Violation> {
        let dependencies: Vec<BitSet> =
            (0..self.nodes.len()).map(|node| self.dependencies_of(guarantee, node)).collect();
        for (read, source) in self.readers() {
            let key = self.nodes[read].key;
            for earlier in self.program_predecessors(read) {
                let Some(observed) = self.nodes[earlier].read_from() else {
                    continue;
                };
                // A value that the observed write replaced is older, even if no other ordering is known.
                let same_key = self.nodes[observed].key == key;
                let missed = dependencies[observed].iter().find(|&required| {
                    let replaced = same_key && source == Source::Write(required) && required != observed;
                    self.nodes[required].key == key && (replaced || self.is_older(source, required))
                });
                if let Some(required) = missed {
                    return Some(self.violation(guarantee, &[required, observed, earlier, read], source));
                }
            }
        }
        None
    }

    /// Returns the writes that `guarantee` requires any reader of `write` to see.
    fn dependencies_of(&self, guarantee: Guarantee, write: usize) -> BitSet {
        let mut required = BitSet::new(self.nodes.len());
        if !self.nodes[write].is_write {
            return required;
        }
        if guarantee == Guarantee::MonotonicWrites {
            self.program_predecessors(write)
                .filter(|&i| self.nodes[i].is_write)
                .for_each(|i| required.insert(i));
        } else {
            let sources =
                self.program_predecessors(write).chain([write]).filter_map(|i| self.nodes[i].read_from());
            sources.for_each(|i| required.insert(i));
        }
        required
    }
}

/// Iterates over the ordered pairs of distinct nodes that satisfy `predicate`.
fn pairs<'a>(
    nodes: &'a [Node],
    predicate: impl Fn(&Node, &Node) -> bool + 'a,
) -> impl Iterator<Item = (usize, usize)> + 'a {
    let all_pairs = (0..nodes.len()).flat_map(move |i| (0..nodes.len()).map(move |j| (i, j)));
    all_pairs.filter(move |&(i, j)| i != j && predicate(&nodes[i], &nodes[j]))
}
