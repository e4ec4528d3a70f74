//! Finds the patterns that violate causal consistency, and explains violations.

use faultline_i18n::tr;

use super::node::{Node, Source};
use super::{Guarantee, SessionChecker, Violation};

impl SessionChecker<'_> {
    /// Builds a violation from a chain of nodes that starts with the missed write and ends with the read.
    pub(super) fn violation(&self, guarantee: Guarantee, nodes: &[usize], source: Source) -> Violation {
        let mut operations: Vec<usize> = nodes.iter().map(|&node| self.nodes[node].index).collect();
        operations.dedup();
        if let Source::Write(write) = source {
            operations.insert(0, self.nodes[write].index);
        }
        let [missed, .., read] = *nodes else { unreachable!("the chain contains a write and a read") };
        let (write, read) = (self.describe(missed), self.describe(read));
        let stale_read = match source {
            Source::Initial => tr!("`{read}` found no value"),
            _ => tr!("`{read}` returned an older value"),
        };
        let explanation = match guarantee {
            Guarantee::Causal => tr!("{stale_read}, although `{write}` causally precedes it"),
            Guarantee::ReadYourWrites => tr!("after `{write}`, {stale_read}"),
            Guarantee::MonotonicReads => {
                tr!(
                    "after `{earlier_read}` observed `{write}`, {stale_read}",
                    earlier_read = self.describe(nodes[1])
                )
            }
            Guarantee::MonotonicWrites => tr!(
                "`{earlier_read}` observed `{later_write}`, which followed `{write}`, but {stale_read}",
                later_write = self.describe(nodes[1]),
                earlier_read = self.describe(nodes[2])
            ),
            Guarantee::WritesFollowReads => tr!(
                "`{earlier_read}` observed `{later_write}`, whose writer had seen `{write}`, but {stale_read}",
                later_write = self.describe(nodes[1]),
                earlier_read = self.describe(nodes[2])
            ),
        };
        Violation { operations, explanation }
    }

    /// Finds a cycle in the causal order.
    pub(super) fn find_cycle(&self) -> Option<Violation> {
        let node = (0..self.nodes.len()).find(|&node| self.causal_order.reaches(node, node))?;
        let path = self.causal_order.shortest_path(node, node);
        let labels: Vec<String> =
            path[1..].iter().map(|&node| format!("`{}`", self.describe(node))).collect();
        let operations = path[1..].iter().map(|&node| self.nodes[node].index).collect();
        let explanation = tr!("the causal order has a cycle: {cycle}", cycle = labels.join(", "));
        Some(Violation { operations, explanation })
    }

    /// Finds a read of a value that was never written.
    pub(super) fn find_thin_air_read(&self) -> Option<Violation> {
        let node = self.nodes.iter().find(|node| node.read == Some(Source::ThinAir))?;
        let explanation = tr!(
            "`{read}` returned a value that was never written",
            read = self.operations[node.index].describe()
        );
        Some(Violation { operations: vec![node.index], explanation })
    }

    /// Finds a read that returns an overwritten or initial value despite a causally preceding write.
    pub(super) fn find_overwritten_read(&self) -> Option<Violation> {
        for (read, source) in self.readers() {
            let is_preceding_write = |&write: &usize| {
                let Node { is_write, key, .. } = self.nodes[write];
                is_write
                    && key == self.nodes[read].key
                    && write != read
                    && self.causal_order.reaches(write, read)
            };
            let is_overwritten_by =
                |write: usize, later: usize| later != write && self.causal_order.reaches(write, later);
            let missed = (0..self.nodes.len()).filter(is_preceding_write).find(|&candidate| match source {
                Source::Initial => true,
                Source::Write(write) => is_overwritten_by(write, candidate),
                Source::ThinAir => false,
            });
            let Some(required) = missed else { continue };
            let mut path = match source {
                Source::Write(write) => self.causal_order.shortest_path(write, required),
                _ => vec![required],
            };
            path.extend(self.causal_order.shortest_path(required, read).into_iter().skip(1));
            let operations = path.into_iter().map(|node| self.nodes[node].index).collect();
            let explanation = self.violation(Guarantee::Causal, &[required, read], source).explanation;
            return Some(Violation { operations, explanation });
        }
        None
    }
}
