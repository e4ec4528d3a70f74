//! Leader election by majority vote (Ongaro and Ousterhout, USENIX ATC 2014, §5.2).

use faultline_i18n::{msg, tr};
use faultline_model::{NodeId, Verdict, violation};
use serde_json::json;

use super::{form, pending};
use crate::workload::{Ghost, Observation, Operation, Record, View};
use crate::{Value, Workload};

thread_local! {
    static STATUS: Value = json!({ "type": "status" }).into();
}

/// A `status` request that also asserts that the node's answer is the same as last time. Only its sender knows
/// that the run has no faults that would justify an election.
const STATUS_UNCHANGED: &str = "status expecting no change";

/// Requires at most one leader per term, elected by a majority, and eventual agreement on the latest one.
pub struct LeaderElection;

impl Workload for LeaderElection {
    fn name(&self) -> &'static str {
        "leader-election"
    }

    fn operations(&self) -> &'static [Operation] {
        const OPERATIONS: &[Operation] = &[
            Operation::new(msg!("Ask who leads"), "status", "status"),
            Operation::new(msg!("Ask who leads, expecting no change"), STATUS_UNCHANGED, STATUS_UNCHANGED)
                .template("status"),
        ];
        OPERATIONS
    }

    fn check_reply(&self, request: &Value, reply: &Value) -> Result<(), String> {
        form::success(request, reply)?;
        form::field(reply, "leader")
    }

    fn check_event(&self, event: &Value) -> Result<(), String> {
        form::event_type(event, &["vote", "leader"])?;
        form::whole_number(event, "term")?;
        if event.kind() == "vote" { form::field(event, "candidate") } else { Ok(()) }
    }

    fn observe(&self, ghost: &mut Ghost, node: NodeId, observation: &Observation) {
        if let Observation::Event(event, _) = observation {
            ghost.insert(node, event.clone());
        }
    }

    fn check_safety(&self, view: &View<'_>) -> Verdict {
        let leaders: Vec<(NodeId, u64)> = events(view, "leader").map(|won| (won.node, term(won))).collect();
        for (index, &(leader, term)) in leaders.iter().enumerate() {
            let name = view.name(leader);
            if let Some(&(rival, _)) = leaders[..index].iter().find(|won| won.1 == term && won.0 != leader) {
                let reason =
                    tr!("{rival} and {name} are both leaders in term {term}", rival = view.name(rival));
                return violation(reason, &[rival, leader]);
            }
            if 2 * count_votes(view, name, term) <= view.nodes().count() {
                let reason = tr!("{name} becomes leader without a majority of the votes in term {term}");
                return violation(reason, &[leader]);
            }
        }
        check_stability(view)
    }

    fn check_liveness(&self, view: &View<'_>) -> Verdict {
        if !pending::is_majority_up(view) {
            return Ok(());
        }
        let last_term = events(view, "leader").map(term).max();
        let mut agreed: Option<(NodeId, NodeId)> = None;
        for node in view.live_nodes() {
            let name = view.name(node);
            let Some(reply) = STATUS.with(|request| view.probe(node, request))? else {
                let reason =
                    tr!("{node} doesn't answer “{request}” right away", node = name, request = "status");
                return violation(reason, &[node]);
            };
            let Some(id) = reply["leader"].as_str().and_then(|leader| view.find(leader)) else {
                return violation(tr!("{name} ends up without a leader"), &[node]);
            };
            let leader = view.name(id);
            let (first, first_choice) = *agreed.get_or_insert((node, id));
            let reason = if !view.is_up(id) {
                tr!("{name} keeps following {leader}, which has crashed")
            } else if !events(view, "leader").any(|won| won.node == id) {
                tr!("{name} follows {leader}, which was never elected")
            } else if !events(view, "leader").any(|won| won.node == id && Some(term(won)) == last_term) {
                tr!("{name} keeps following {leader}, although another node has won a later term")
            } else if first_choice != id {
                tr!("{other} and {name} never agree on a leader", other = view.name(first))
            } else {
                continue;
            };
            return violation(reason, &[node]);
        }
        Ok(())
    }
}

fn events<'a>(view: &View<'a>, kind: &'a str) -> impl Iterator<Item = &'a Record> + use<'a> {
    view.ghost().iter().filter(move |record| record.value.kind() == kind)
}

fn term(event: &Record) -> u64 {
    event.value["term"].as_u64().unwrap_or_default()
}

/// Counts the distinct nodes that voted for `candidate` in a term.
fn count_votes(view: &View<'_>, candidate: &str, in_term: u64) -> usize {
    let votes =
        events(view, "vote").filter(|vote| term(vote) == in_term && vote.value["candidate"] == candidate);
    // The ghost is sorted by node.
    let mut voters: Vec<NodeId> = votes.map(|vote| vote.node).collect();
    voters.dedup();
    voters.len()
}

/// Checks each [`STATUS_UNCHANGED`] request against the node's previous answer.
fn check_stability(view: &View<'_>) -> Verdict {
    for call in view.calls().filter(|call| call.text == STATUS_UNCHANGED) {
        let earlier = view.calls().filter(|other| other.node == call.node && other.invoked < call.invoked);
        if let (Some(before), Some(after)) = (earlier.filter_map(|other| other.ok()).last(), call.ok())
            && !before["leader"].is_null()
            && before["leader"] != after["leader"]
        {
            let reason =
                tr!("{node} changes leaders, although nothing went wrong", node = view.name(call.node));
            return violation(reason, &[call.node]);
        }
    }
    Ok(())
}
