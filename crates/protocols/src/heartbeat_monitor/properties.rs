//! The monitor's accuracy and completeness, and the ghost state that detects zombie writes.

use std::rc::Rc;

use faultline_model::prelude::*;

use super::{HeartbeatMonitor, Server, View};

/// Ghost state for detecting writes by servers that were declared dead.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Ghost {
    /// The servers that the monitor considers dead.
    pub dead: Vec<NodeId>,
    /// The number of writes acknowledged by each server.
    pub writes: SortedMap<NodeId, u64>,
    /// The first server to acknowledge a write while the monitor considered it dead.
    pub zombie: Option<NodeId>,
}

pub(super) fn update_ghost(node: &HeartbeatMonitor, me: NodeId, ghost: &mut Rc<Ghost>) {
    match node {
        HeartbeatMonitor::Monitor { view } if ghost.dead != view.dead() => {
            Rc::make_mut(ghost).dead = view.dead();
        }
        HeartbeatMonitor::Server(server) => {
            let before = ghost.writes.get(&me).copied().unwrap_or(0);
            if server.writes == before {
                return;
            }
            let ghost = Rc::make_mut(ghost);
            ghost.writes.insert(me, server.writes);
            if server.writes > before && ghost.dead.contains(&me) {
                ghost.zombie.get_or_insert(me);
            }
        }
        _ => {}
    }
}

pub(super) fn all() -> Vec<Property<HeartbeatMonitor>> {
    vec![
        // A paused server counts as up.
        Property::always(
            "accuracy",
            "The monitor never considers a running server dead",
            "Waldo et al. 1994, §4",
            |global| {
                check_monitor(global, (true, true), |server| {
                    tr!("{server} is up, but the monitor considers it dead")
                })
            },
        )
        .checker(Checker::FailureDetection),
        Property::always(
            "no-zombie-writes",
            "No server acknowledges a write while the monitor considers it dead",
            "Bailis and Kingsbury 2014",
            |global| {
                let Some(node) = global.ghost.zombie else { return Ok(()) };
                let server = global.name(node);
                let reason = tr!("{server} acknowledged a write while the monitor considered it dead");
                violation(reason, &[global.cast.node_with_role("monitor"), node])
            },
        ),
        Property::always(
            "consistent-views",
            "All nodes that monitor a server agree on whether it is dead",
            "Alquraan et al. 2018",
            consistent_views,
        ),
        Property::eventually(
            "completeness",
            "The monitor considers every crashed server dead",
            "Waldo et al. 1994, §4",
            |global| {
                check_monitor(global, (false, false), |server| {
                    tr!("{server} has crashed, but the monitor hasn't detected it")
                })
            },
        )
        .checker(Checker::FailureDetection),
    ]
}

/// Returns the view of `node`, or `None` if it is down or is a client.
pub(super) fn view_of<'w>(global: &GlobalState<'w, HeartbeatMonitor>, node: NodeId) -> Option<&'w View> {
    match (global.node)(node) {
        (HeartbeatMonitor::Monitor { view } | HeartbeatMonitor::Server(Server { view, .. }), true) => {
            Some(view)
        }
        _ => None,
    }
}

/// Reports a violation for the first server whose `(is up, is considered dead)` pair equals `mistake`.
fn check_monitor(
    global: &GlobalState<'_, HeartbeatMonitor>,
    mistake: (bool, bool),
    explain: fn(&str) -> String,
) -> Verdict {
    let monitor = global.cast.node_with_role("monitor");
    let Some(dead) = view_of(global, monitor).map(View::dead) else { return Ok(()) };
    let mut servers = global.cast.of_role("server");
    match servers.find(|&node| (global.is_up(node), dead.contains(&node)) == mistake) {
        None => Ok(()),
        Some(node) => violation(explain(global.name(node)), &[monitor, node]),
    }
}

fn consistent_views(global: &GlobalState<'_, HeartbeatMonitor>) -> Verdict {
    for node in global.cast.of_role("server") {
        let mut first = None;
        for (observer, _) in global.cast.iter() {
            let Some(&belief) = view_of(global, observer).and_then(|view| view.0.get(&node)) else {
                continue;
            };
            let &mut (other, other_belief) = first.get_or_insert((observer, belief));
            if other_belief != belief {
                let [first, second, server] = [observer, other, node].map(|node| global.name(node));
                let reason = tr!("{first} and {second} disagree about whether {server} is dead");
                return violation(reason, &[observer, other, node]);
            }
        }
    }
    Ok(())
}
