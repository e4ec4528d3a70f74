//! Helpers for search bounds: descriptions, symmetry classes and default client requests.

use faultline_i18n::{tr, trn};
use faultline_model::{Duration, NodeId};
use faultline_sim::AnyWorld;

use crate::transition::{Bounds, Request};

impl Bounds {
    /// Describes the bounds for display, such as "2 timeouts, no drops, no duplicates, 1 restart, no
    /// permanent crashes, no requests, at most 40 steps".
    pub fn describe(&self) -> String {
        let unless_zero =
            |count: u8, none: &str, some: String| if count == 0 { none.to_owned() } else { some };
        let Bounds { timeouts, drops, duplicates, restarts, crashes, faults, .. } = *self;
        let mut parts = vec![
            unless_zero(timeouts, tr!("no timeouts"), trn!("{n} timeout", "{n} timeouts", timeouts)),
            unless_zero(drops, tr!("no drops"), trn!("{n} drop", "{n} drops", drops)),
            unless_zero(
                duplicates,
                tr!("no duplicates"),
                trn!("{n} duplicate", "{n} duplicates", duplicates),
            ),
            unless_zero(restarts, tr!("no restarts"), trn!("{n} restart", "{n} restarts", restarts)),
            unless_zero(
                crashes,
                tr!("no permanent crashes"),
                trn!("{n} permanent crash", "{n} permanent crashes", crashes),
            ),
        ];
        if usize::from(faults) < [drops, duplicates, restarts, crashes].into_iter().map(usize::from).sum() {
            let total = trn!("{n} fault in total", "{n} faults in total", faults);
            parts.push(unless_zero(faults, tr!("no faults at all"), total));
        }
        parts.push(match self.requests.len() {
            0 => tr!("no requests").to_owned(),
            count => {
                let ops: Vec<&str> = self.requests.iter().map(|request| request.op.as_str()).collect();
                trn!(
                    "{n} request ({operations})",
                    "{n} requests ({operations})",
                    count,
                    operations = ops.join(", ")
                )
            }
        });
        if self.clocks {
            parts.push(tr!("timers fire in clock order").to_owned());
        }
        let limits = self.limits;
        parts.extend(limits.in_flight.map(|max| tr!("at most {max} messages in flight")));
        parts.extend(limits.queued_inputs.map(|max| tr!("at most {max} queued inputs per node")));
        if self.request_interval > Duration::ZERO && !self.requests.is_empty() {
            parts.push(tr!("{interval} before each request", interval = self.request_interval));
        }
        if self.symmetry {
            parts.push(tr!("symmetry reduction on").to_owned());
        }
        parts.push(trn!("at most {n} step", "at most {n} steps", self.depth));
        parts.join(", ")
    }
}

/// Groups nodes into classes that are interchangeable under `bounds`, for symmetry reduction. `crashable`
/// lists the nodes that the search may crash.
pub(crate) fn symmetry_classes(
    world: &dyn AnyWorld,
    bounds: &Bounds,
    crashable: &[NodeId],
) -> Vec<Vec<NodeId>> {
    if !bounds.symmetry || bounds.clocks {
        return vec![];
    }
    let are_symmetric = |a: NodeId, b: NodeId| {
        let is_neutral =
            |request: &Request| ![a, b].contains(&request.node) && world.is_symmetric_in(&request.op, a, b);
        crashable.contains(&a) == crashable.contains(&b) && bounds.requests.iter().all(is_neutral)
    };
    let mut classes: Vec<Vec<NodeId>> = vec![];
    for node in world.interchangeable() {
        match classes.iter_mut().find(|class| are_symmetric(class[0], node)) {
            Some(class) => class.push(node),
            None => classes.push(vec![node]),
        }
    }
    classes.retain(|class| class.len() > 1);
    classes
}

/// Picks `count` default requests for a search from the operations that live nodes accept.
///
/// Requests go to clients if any accept operations, and to servers otherwise. Nodes are chosen round-robin,
/// each starting one entry further into its operation list, so two requests typically give a write at one
/// node and a read at another. An operation that repeats gets a new value, since equal values never conflict.
/// Returns an empty list if no node accepts operations.
pub fn default_requests(world: &dyn AnyWorld, count: usize) -> Vec<Request> {
    let view = world.view();
    let candidates = || view.nodes.iter().filter(|node| !node.operations.is_empty());
    let has_clients = candidates().any(|node| node.is_client);
    let targets: Vec<_> = candidates().filter(|node| node.is_client == has_clients).collect();
    let rounds =
        (0..).flat_map(|round| targets.iter().enumerate().map(move |(offset, node)| (round + offset, node)));
    let chosen = rounds.take(if targets.is_empty() { 0 } else { count });
    let mut examples: Vec<&String> = vec![];
    let mut requests = vec![];
    for (index, node) in chosen {
        let example = &node.operations[index % node.operations.len()];
        let repeats = examples.iter().filter(|earlier| **earlier == example).count();
        examples.push(example);
        let forms = world.forms(node.node);
        let has_value =
            forms.iter().any(|form| form.example == *example && form.template.ends_with("{value}"));
        let op = if repeats > 0 && has_value { with_other_value(example, repeats) } else { example.clone() };
        requests.push(Request { node: node.node, op });
    }
    requests
}

/// Replaces the value at the end of `operation`: "write x=1" becomes "write x=2", and "propose A" "propose B".
fn with_other_value(operation: &str, offset: usize) -> String {
    let (head, value) = operation.split_at(operation.rfind([' ', '=']).map_or(0, |index| index + 1));
    match value.parse::<usize>() {
        Ok(number) => format!("{head}{}", number + offset),
        Err(_) => format!("{head}{}", ('A'..='Z').nth(offset).unwrap_or('Z')),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_values_keep_their_type() {
        assert_eq!(with_other_value("write x=1", 2), "write x=3");
        assert_eq!(with_other_value("propose A", 1), "propose B");
    }

    #[test]
    fn description_lists_every_bound() {
        let bounds = Bounds { restarts: 1, drops: 2, ..Bounds::default() };
        assert_eq!(
            bounds.describe(),
            "2 timeouts, 2 drops, no duplicates, 1 restart, no permanent crashes, no requests, at most 40 steps"
        );
        let request = Request { node: NodeId(3), op: "write x=1".to_owned() };
        let bounds = Bounds { faults: 1, requests: vec![request], ..bounds };
        assert!(bounds.describe().contains("1 fault in total, 1 request (write x=1), at most"));
    }
}
