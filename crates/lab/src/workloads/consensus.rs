//! Consensus on a single value (Lamport, *Paxos Made Simple*, 2001, §2.1).

use faultline_i18n::{msg, tr};
use faultline_model::{NodeId, Verdict, violation};

use super::{form, pending};
use crate::display::compact;
use crate::workload::{Ghost, Observation, Operation, View};
use crate::{Value, Workload};

/// Requires every proposal to be answered with the same proposed value while a majority is up.
pub struct Consensus;

impl Workload for Consensus {
    fn name(&self) -> &'static str {
        "consensus"
    }

    fn operations(&self) -> &'static [Operation] {
        const OPERATIONS: &[Operation] =
            &[Operation::new(msg!("Propose"), "propose {value}", "propose 1").template("propose {value}")];
        OPERATIONS
    }

    fn check_reply(&self, request: &Value, reply: &Value) -> Result<(), String> {
        form::success(request, reply)?;
        form::field(reply, "value")
    }

    fn observe(&self, ghost: &mut Ghost, node: NodeId, observation: &Observation) {
        pending::track(ghost, node, observation, &["propose"]);
    }

    fn check_safety(&self, view: &View<'_>) -> Verdict {
        let mut decisions = view.calls().filter_map(|call| Some((call.node, &call.ok()?["value"])));
        let Some((first, chosen)) = decisions.next() else { return Ok(()) };
        let node = view.name(first);
        if !view.calls().any(|call| call.request["value"] == *chosen) {
            return violation(tr!("{node} decides on {chosen}, which nobody proposed"), &[first]);
        }
        let Some((second, different)) = decisions.find(|(_, value)| *value != chosen) else { return Ok(()) };
        let (chosen, other, different) = (compact(chosen), view.name(second), compact(different));
        if first == second {
            return violation(tr!("{node} decides on both {chosen} and {different}"), &[first]);
        }
        violation(tr!("{node} decides on {chosen}, but {other} decides on {different}"), &[first, second])
    }

    fn check_liveness(&self, view: &View<'_>) -> Verdict {
        if pending::is_majority_up(view) { pending::check_answered(view, &["propose"]) } else { Ok(()) }
    }
}
