//! The transition relation of a search: all enabled events, plus faults up to a budget.

use faultline_model::{Duration, MsgId, NodeId};
use faultline_sim::{Action, AnyWorld, Disk, PendingTimer, Status};
use serde::{Deserialize, Serialize};

use crate::limits::Limits;

/// The bounds of a search. Its result says nothing about executions beyond them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Bounds {
    /// The maximum number of timers that may fire, or [`u8::MAX`] for no limit. Unless `clocks` is set, they
    /// fire in any order, as in an asynchronous system.
    pub timeouts: u8,
    /// The maximum number of dropped messages. The search can already delay a message forever, so explicit
    /// drops matter only for properties that are checked once the system is quiescent.
    pub drops: u8,
    /// The maximum number of duplicated messages.
    pub duplicates: u8,
    /// The maximum number of restarts. A node crashes and recovers from its disk in a single step.
    pub restarts: u8,
    /// The maximum number of permanent crashes.
    pub crashes: u8,
    /// The maximum number of drops, duplicates, restarts and crashes combined.
    pub faults: u8,
    /// The operations that may be invoked, each at most once and in any order.
    pub requests: Vec<Request>,
    /// Whether timers fire in the order given by the nodes' clocks, including any skew or drift set before
    /// the search. Message delays remain arbitrary. If `false`, a timer may fire at any time, which models
    /// arbitrary pauses and clock errors.
    pub clocks: bool,
    /// Whether to merge states that differ only by a permutation of interchangeable nodes. This applies only
    /// to nodes that the protocol declares interchangeable and that the requests treat identically. It is
    /// ignored if `clocks` is set.
    pub symmetry: bool,
    /// Resource limits. Exceeding one is reported as a violation of [`Limits::PROPERTY`].
    pub limits: Limits,
    /// The virtual time that passes before each request, so that requests get distinct timestamps. Time
    /// doesn't otherwise advance during a search. Ignored if `clocks` is set.
    #[serde(rename = "pace")]
    pub request_interval: Duration,
    /// The maximum path length, in steps.
    pub depth: u32,
    /// The maximum number of states to visit.
    pub states: u32,
}

/// An operation that a search may invoke.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The node that receives the request.
    pub node: NodeId,
    /// The operation, in script syntax.
    pub op: String,
}

impl Default for Bounds {
    fn default() -> Bounds {
        Bounds {
            timeouts: 2,
            drops: 0,
            duplicates: 0,
            restarts: 0,
            crashes: 0,
            faults: u8::MAX,
            requests: vec![],
            clocks: false,
            symmetry: false,
            limits: Limits::default(),
            request_interval: Duration::ZERO,
            depth: 40,
            states: 2_000_000,
        }
    }
}

/// The share of the timeout, fault and request budgets that a path has consumed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct BudgetUsage {
    timeouts: u8,
    drops: u8,
    duplicates: u8,
    restarts: u8,
    crashes: u8,
    /// A bit mask of the requests invoked so far.
    requests: u64,
}

impl BudgetUsage {
    fn faults(self) -> u8 {
        [self.duplicates, self.restarts, self.crashes].into_iter().fold(self.drops, u8::saturating_add)
    }
}

/// One step of a search. This is a compact counterpart of [`Action`], which is several times larger.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Step {
    Deliver(MsgId),
    Drop(MsgId),
    Duplicate(MsgId),
    Fire(NodeId, u32),
    Sync(NodeId),
    ProcessNext(NodeId),
    Crash(NodeId),
    /// Invokes the request at this index in [`Bounds::requests`].
    Invoke(u8),
    /// Crashes a node and restarts it with its disk intact.
    Restart(NodeId),
}

/// A step, together with the budget usage after taking it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Transition {
    pub step: Step,
    pub usage: BudgetUsage,
}

/// Enumerates and applies the transitions that the bounds allow.
#[derive(Debug)]
pub(crate) struct TransitionSystem {
    bounds: Bounds,
    /// The action for each request in the bounds.
    invocations: Vec<Action>,
    /// The nodes that the search may crash.
    crashable: Vec<NodeId>,
    // Scratch buffers, reused to avoid allocating for every state.
    enabled: Vec<Action>,
    timers: Vec<PendingTimer>,
}

impl TransitionSystem {
    pub fn new(bounds: Bounds, crashable: Vec<NodeId>) -> TransitionSystem {
        let invoke = |request: &Request| Action::Invoke(request.node, request.op.clone());
        let invocations = bounds.requests.iter().map(invoke).collect();
        TransitionSystem { bounds, invocations, crashable, enabled: vec![], timers: vec![] }
    }

    pub fn bounds(&self) -> &Bounds {
        &self.bounds
    }

    /// Applies `step` to `world`. Returns `false` if the step is rejected, in which case `world` may be
    /// partially updated and must be discarded.
    pub fn apply(&self, world: &mut dyn AnyWorld, step: &Step) -> bool {
        match *step {
            Step::Fire(node, timer_id) if self.bounds.clocks => advance_to_timer(world, node, timer_id),
            Step::Invoke(_) if self.bounds.request_interval > Duration::ZERO && !self.bounds.clocks => {
                world.wait(world.now() + self.bounds.request_interval);
            }
            _ => {}
        }
        self.try_each_action(*step, |action| world.apply(action).is_ok())
    }

    /// Calls `visit` on each action that makes up `step`, stopping as soon as it returns `false`.
    fn try_each_action(&self, step: Step, mut visit: impl FnMut(&Action) -> bool) -> bool {
        match step {
            Step::Deliver(id) => visit(&Action::Deliver(id)),
            Step::Drop(id) => visit(&Action::Drop(id)),
            Step::Duplicate(id) => visit(&Action::Duplicate(id)),
            Step::Fire(node, timer_id) => visit(&Action::Fire(node, timer_id)),
            Step::Sync(node) => visit(&Action::Sync(node)),
            Step::ProcessNext(node) => visit(&Action::ProcessNext(node)),
            Step::Crash(node) => visit(&Action::Crash(node)),
            Step::Invoke(index) => visit(&self.invocations[usize::from(index)]),
            Step::Restart(node) => visit(&Action::Crash(node)) && visit(&Action::Restart(node, Disk::Kept)),
        }
    }

    /// Returns the ID of an invariant or limit that `world` violates. If `property` is given, checks only
    /// that.
    pub fn violation(&self, world: &dyn AnyWorld, property: Option<&str>) -> Option<&'static str> {
        let limits = &self.bounds.limits;
        let limit_violation = || {
            let is_selected = property.is_none_or(|property| property == Limits::PROPERTY);
            (is_selected && limits.are_exceeded(world)).then_some(Limits::PROPERTY)
        };
        world.violation(property).or_else(|| if limits.is_empty() { None } else { limit_violation() })
    }

    /// Expands `step` into its actions.
    pub fn actions(&self, step: &Step) -> Vec<Action> {
        let mut actions = vec![];
        self.try_each_action(*step, |action| {
            actions.push(action.clone());
            true
        });
        actions
    }

    /// Replaces the contents of `out` with the transitions enabled in `world`, in a deterministic order.
    pub fn enumerate(&mut self, world: &dyn AnyWorld, usage: BudgetUsage, out: &mut Vec<Transition>) {
        out.clear();
        self.enabled.clear();
        world.collect_enabled(&mut self.enabled);
        if self.bounds.clocks {
            self.timers.clear();
            world.collect_timers(&mut self.timers);
            let earliest = self.timers.iter().map(|timer| timer.due).min();
            let timers = &self.timers;
            self.enabled.retain(|action| match action {
                Action::Fire(node, timer_id) => timers
                    .iter()
                    .any(|timer| (timer.node, timer.id) == (*node, *timer_id) && Some(timer.due) == earliest),
                _ => true,
            });
        }
        push_transitions(&self.enabled, usage, &self.bounds, &self.crashable, out);
    }
}

/// Advances time until the given timer is due.
fn advance_to_timer(world: &mut dyn AnyWorld, node: NodeId, timer_id: u32) {
    let mut timers = vec![];
    world.collect_timers(&mut timers);
    let target = timers.iter().find(|timer| (timer.node, timer.id) == (node, timer_id));
    if let Some(timer) = target.filter(|timer| timer.due > world.now()) {
        world.wait(timer.due);
    }
}

fn push_transitions(
    enabled: &[Action],
    usage: BudgetUsage,
    bounds: &Bounds,
    crashable: &[NodeId],
    out: &mut Vec<Transition>,
) {
    let mut add = |step: Step, usage: BudgetUsage| out.push(Transition { step, usage });
    let has_fault_budget = usage.faults() < bounds.faults;
    for action in enabled {
        match *action {
            Action::Deliver(id) => {
                if has_fault_budget && usage.drops < bounds.drops {
                    add(Step::Drop(id), BudgetUsage { drops: usage.drops + 1, ..usage });
                }
                if has_fault_budget && usage.duplicates < bounds.duplicates {
                    add(Step::Duplicate(id), BudgetUsage { duplicates: usage.duplicates + 1, ..usage });
                }
                add(Step::Deliver(id), usage);
            }
            // Unlimited timeouts aren't counted, because the count would distinguish otherwise equal states.
            Action::Fire(node, timer_id) if bounds.timeouts == u8::MAX => {
                add(Step::Fire(node, timer_id), usage)
            }
            Action::Fire(node, timer_id) if usage.timeouts < bounds.timeouts => {
                add(Step::Fire(node, timer_id), BudgetUsage { timeouts: usage.timeouts + 1, ..usage });
            }
            Action::Fire(..) => {}
            Action::Sync(node) => add(Step::Sync(node), usage),
            Action::ProcessNext(node) => add(Step::ProcessNext(node), usage),
            _ => unreachable!("no other action is enabled in a world forked for search"),
        }
    }
    for index in 0..bounds.requests.len().min(64) {
        let bit = 1 << index;
        if usage.requests & bit == 0 {
            let usage = BudgetUsage { requests: usage.requests | bit, ..usage };
            out.push(Transition { step: Step::Invoke(index as u8), usage });
        }
    }
    if has_fault_budget && usage.crashes < bounds.crashes {
        let usage = BudgetUsage { crashes: usage.crashes + 1, ..usage };
        out.extend(crashable.iter().map(|&node| Transition { step: Step::Crash(node), usage }));
    }
    if has_fault_budget && usage.restarts < bounds.restarts {
        let usage = BudgetUsage { restarts: usage.restarts + 1, ..usage };
        out.extend(crashable.iter().map(|&node| Transition { step: Step::Restart(node), usage }));
    }
}

/// Returns the servers that a search may crash. Clients are excluded, since the servers are under test.
pub(crate) fn crashable_nodes(world: &dyn AnyWorld) -> Vec<NodeId> {
    let view = world.view();
    view.nodes
        .iter()
        .filter(|node| !node.is_client && !matches!(node.status, Status::Down | Status::Left))
        .map(|node| node.node)
        .collect()
}
