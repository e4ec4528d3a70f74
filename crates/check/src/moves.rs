//! What a search may do in a state: everything natural, and faults within a budget.

use faultline_model::{MsgId, NodeId, Span};
use faultline_sim::{Action, Alarm, AnyWorld, Disk, Status};
use serde::{Deserialize, Serialize};

use crate::bounded::Limits;

/// How far a search goes. What lies beyond is not claimed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Bounds {
    /// Timers that may fire, in any order: an asynchronous system has no clock to rely on. [`u8::MAX`] is any number.
    pub timeouts: u8,
    /// Messages that may be dropped. Loss is free without it (a message that is never delivered), so
    /// this matters only to properties that judge a system at rest.
    pub drops: u8,
    /// Messages that may be duplicated.
    pub duplicates: u8,
    /// Nodes that may crash and restart with their disks, in one step.
    pub restarts: u8,
    /// Nodes that may crash for good.
    pub crashes: u8,
    /// Drops, duplicates, restarts and crashes together.
    pub faults: u8,
    /// Operations that may be invoked, each once, in any order.
    pub requests: Vec<Request>,
    /// Whether timers fire in the order of the nodes' clocks, which may be set apart or run at different
    /// rates before the search; messages take as long as they like. Without it a timer may fire at any
    /// time, which is what pauses and wild clocks come to.
    pub clocks: bool,
    /// Whether states that differ only in which of some interchangeable nodes is which count as one. Only
    /// where the protocol says which are, the requests treat them alike, and clocks are not heeded.
    pub symmetry: bool,
    /// What must not be passed; the property is then [`Limits::PROPERTY`].
    pub limits: Limits,
    /// True time that passes before each request, so that clocks tell them apart: in a search it stands
    /// still otherwise. Not where timers fire in the order of the clocks.
    pub pace: Span,
    /// The longest run, in steps.
    pub depth: u32,
    /// The most states kept.
    pub states: u32,
}

/// An operation that a search may invoke.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The node that it is handed to.
    pub node: NodeId,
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
            pace: Span::ZERO,
            depth: 40,
            states: 2_000_000,
        }
    }
}

/// What a run has used of its budget.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Used {
    timeouts: u8,
    drops: u8,
    duplicates: u8,
    restarts: u8,
    crashes: u8,
    /// One bit a request.
    requests: u64,
}

impl Used {
    fn faults(self) -> u8 {
        [self.duplicates, self.restarts, self.crashes].into_iter().fold(self.drops, u8::saturating_add)
    }
}

/// What is done in one step of a search. Most are an [`Action`], which is many times as large.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Step {
    Deliver(MsgId),
    Drop(MsgId),
    Duplicate(MsgId),
    Fire(NodeId, u32),
    Sync(NodeId),
    Take(NodeId),
    Crash(NodeId),
    /// The request at that place is invoked.
    Invoke(u8),
    /// A node crashes and restarts with its disk.
    Restart(NodeId),
}

/// One step, and what has been used of the budget after it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Move {
    pub step: Step,
    pub used: Used,
}

/// The steps that a search may take, and the memory for listing them.
#[derive(Debug)]
pub(crate) struct Moves {
    bounds: Bounds,
    /// The actions that invoke the requests.
    invocations: Vec<Action>,
    /// The nodes that may crash.
    nodes: Vec<NodeId>,
    enabled: Vec<Action>,
    alarms: Vec<Alarm>,
}

impl Moves {
    pub fn new(bounds: Bounds, nodes: Vec<NodeId>) -> Moves {
        let invoke = |request: &Request| Action::Invoke(request.node, request.op.clone());
        let invocations = bounds.requests.iter().map(invoke).collect();
        Moves { bounds, invocations, nodes, enabled: vec![], alarms: vec![] }
    }

    pub fn bounds(&self) -> &Bounds {
        &self.bounds
    }

    /// Takes a step; false if it cannot be taken. Then the world is of no more use.
    pub fn take(&self, world: &mut dyn AnyWorld, step: &Step) -> bool {
        match *step {
            Step::Fire(node, arming) if self.bounds.clocks => wait_for(world, node, arming),
            Step::Invoke(_) if self.bounds.pace > Span::ZERO && !self.bounds.clocks => {
                world.wait(world.now() + self.bounds.pace);
            }
            _ => {}
        }
        self.all_actions(*step, |action| world.apply(action).is_ok())
    }

    /// Whether `done` is true of each action that a step consists of.
    fn all_actions(&self, step: Step, mut done: impl FnMut(&Action) -> bool) -> bool {
        match step {
            Step::Deliver(msg) => done(&Action::Deliver(msg)),
            Step::Drop(msg) => done(&Action::Drop(msg)),
            Step::Duplicate(msg) => done(&Action::Duplicate(msg)),
            Step::Fire(node, arming) => done(&Action::Fire(node, arming)),
            Step::Sync(node) => done(&Action::Sync(node)),
            Step::Take(node) => done(&Action::Take(node)),
            Step::Crash(node) => done(&Action::Crash(node)),
            Step::Invoke(place) => done(&self.invocations[usize::from(place)]),
            Step::Restart(node) => done(&Action::Crash(node)) && done(&Action::Restart(node, Disk::Kept)),
        }
    }

    /// What is broken in a state: a property that must always hold, or a limit. `property` asks for one.
    pub fn broken(&self, world: &dyn AnyWorld, property: Option<&str>) -> Option<&'static str> {
        let limits = &self.bounds.limits;
        let passed = || {
            let asked = property.is_none_or(|property| property == Limits::PROPERTY);
            (asked && limits.passed(world).is_some()).then_some(Limits::PROPERTY)
        };
        world.broken(property).or_else(|| if limits.is_empty() { None } else { passed() })
    }

    /// The actions that a step consists of.
    pub fn actions(&self, step: &Step) -> Vec<Action> {
        let mut all = vec![];
        self.all_actions(*step, |action| {
            all.push(action.clone());
            true
        });
        all
    }

    /// Everything that may be done in a state, in a fixed order, in place of what `all` held.
    pub fn list(&mut self, world: &dyn AnyWorld, used: Used, all: &mut Vec<Move>) {
        all.clear();
        self.enabled.clear();
        world.add_enabled(&mut self.enabled);
        if self.bounds.clocks {
            self.alarms.clear();
            world.add_alarms(&mut self.alarms);
            let first = self.alarms.iter().map(|alarm| alarm.due).min();
            let alarms = &self.alarms;
            self.enabled.retain(|action| match action {
                Action::Fire(node, arming) => alarms
                    .iter()
                    .any(|alarm| (alarm.node, alarm.arming) == (*node, *arming) && Some(alarm.due) == first),
                _ => true,
            });
        }
        list(&self.enabled, used, &self.bounds, &self.nodes, all);
    }
}

/// Lets time pass until a timer fires by its node's clock.
fn wait_for(world: &mut dyn AnyWorld, node: NodeId, arming: u32) {
    let mut alarms = vec![];
    world.add_alarms(&mut alarms);
    let own = alarms.iter().find(|alarm| (alarm.node, alarm.arming) == (node, arming));
    if let Some(alarm) = own.filter(|alarm| alarm.due > world.now()) {
        world.wait(alarm.due);
    }
}

fn list(enabled: &[Action], used: Used, bounds: &Bounds, nodes: &[NodeId], all: &mut Vec<Move>) {
    let mut add = |step: Step, used: Used| all.push(Move { step, used });
    let may_fail = used.faults() < bounds.faults;
    for action in enabled {
        match *action {
            Action::Deliver(msg) => {
                if may_fail && used.drops < bounds.drops {
                    add(Step::Drop(msg), Used { drops: used.drops + 1, ..used });
                }
                if may_fail && used.duplicates < bounds.duplicates {
                    add(Step::Duplicate(msg), Used { duplicates: used.duplicates + 1, ..used });
                }
                add(Step::Deliver(msg), used);
            }
            // What has no limit is not counted, and so tells no states apart.
            Action::Fire(node, arming) if bounds.timeouts == u8::MAX => add(Step::Fire(node, arming), used),
            Action::Fire(node, arming) if used.timeouts < bounds.timeouts => {
                add(Step::Fire(node, arming), Used { timeouts: used.timeouts + 1, ..used });
            }
            Action::Fire(..) => {}
            Action::Sync(node) => add(Step::Sync(node), used),
            Action::Take(node) => add(Step::Take(node), used),
            _ => unreachable!("nothing else happens by itself in a world that is moved by hand"),
        }
    }
    for place in 0..bounds.requests.len().min(64) {
        let bit = 1 << place;
        if used.requests & bit == 0 {
            let used = Used { requests: used.requests | bit, ..used };
            all.push(Move { step: Step::Invoke(place as u8), used });
        }
    }
    if may_fail && used.crashes < bounds.crashes {
        let used = Used { crashes: used.crashes + 1, ..used };
        all.extend(nodes.iter().map(|&node| Move { step: Step::Crash(node), used }));
    }
    if may_fail && used.restarts < bounds.restarts {
        let used = Used { restarts: used.restarts + 1, ..used };
        all.extend(nodes.iter().map(|&node| Move { step: Step::Restart(node), used }));
    }
}

/// The nodes that may crash: servers; a client's crash proves nothing about a system.
pub(crate) fn servers(world: &dyn AnyWorld) -> Vec<NodeId> {
    let view = world.view();
    view.nodes
        .iter()
        .filter(|node| !node.client && !matches!(node.status, Status::Down | Status::Left))
        .map(|node| node.node)
        .collect()
}
