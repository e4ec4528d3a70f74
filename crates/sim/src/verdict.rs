//! The verdict that the stage shows for any state of any protocol.

use faultline_i18n::{tr, translate, trn};
use faultline_model::{Conditions, NodeId, SystemVerdict, Tone};

use crate::slot::Health;
use crate::{AnyWorld, System, VerdictView};

/// Returns the protocol's own verdict, or else the first violated property, or else the state of the clients' requests.
pub fn system_verdict(world: &dyn AnyWorld) -> SystemVerdict {
    if let Some(verdict) = world.own_verdict() {
        return verdict;
    }
    if let Some(violated) = world.verdicts().into_iter().find(VerdictView::is_violated) {
        let nodes: Vec<NodeId> = violated.nodes.iter().filter_map(|name| world.cast().find(name)).collect();
        let text = if violated.reason.is_empty() { translate(&violated.sentence) } else { &violated.reason };
        return SystemVerdict::new(Tone::Bad, text, &nodes);
    }
    let counts = |system: &System| (system.protocol.next_op_id().0 - 1, system.returned_count);
    let (invoked, returned) = world.as_system().map(counts).unwrap_or_default();
    let last = world.history_from(invoked.saturating_sub(1) as usize).pop();
    let (tone, text) = match ((invoked - returned) as usize, last) {
        (_, None) => (Tone::Neutral, tr!("No guarantee has been broken").to_owned()),
        (0, Some(last)) if last.failed => {
            (Tone::Warn, tr!("{client}’s last request failed", client = last.process))
        }
        (0, _) => (Tone::Good, tr!("Every request has been answered").to_owned()),
        (count, _) => (Tone::Neutral, trn!("{n} request is waiting", "{n} requests are waiting", count)),
    };
    SystemVerdict::new(tone, text, &[])
}

impl Conditions for System {
    fn is_running(&self, node: NodeId) -> bool {
        self.is_up(node) && self.slots[node.index()].health != Health::Paused
    }

    fn are_connected(&self, a: NodeId, b: NodeId) -> bool {
        self.is_running(a) && self.is_running(b) && !self.links.is_cut(a, b) && !self.links.is_cut(b, a)
    }

    fn backlog(&self, node: NodeId) -> usize {
        self.slots[node.index()].inbox.len()
    }
}
