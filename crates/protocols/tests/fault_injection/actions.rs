//! Generates random actions, and maps each action to the one that undoes it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use faultline_catalog::KnobInfo;
use faultline_model::{Bandwidth, Cast, Clock, Correction, Duration, Latency, MsgId, NodeId};
use faultline_sim::{Action, AnyWorld, Disk, Pace, Run, Scenario, Status, Workload};

use crate::random::Random;

/// Picks the arguments of an action. Its methods return `None` if the world has no suitable target.
pub struct Picker<'a> {
    pub rng: Random,
    pub world: &'a dyn AnyWorld,
    /// Whether delays may span their full range. Otherwise, they are short enough to wait out after healing.
    pub extreme: bool,
}

type Generator = fn(&mut Picker<'_>) -> Option<Action>;

/// Declares a weight and a generator for each variant of [`Action`]. Leaving one out is a compile error.
macro_rules! generators {
    ($p:ident; $($weight:literal $variant:ident $(($($argument:expr),+))? $(where $bound:pat = $pick:expr)?;)+) => {
        const GENERATORS: &[(u64, Generator)] = &[$(($weight, |$p| {
            let _ = &$p;
            $(let $bound = $pick?;)?
            Some(Action::$variant $(($($argument),+))?)
        })),+];

        const _: fn(&Action) = |action| match action {
            $(Action::$variant { .. } => {})+
        };
    };
}

generators! { p;
    4 Deliver(p.message()?);
    6 Fire(node, timer) where (node, timer) = p.timer();
    1 Sync(p.enabled(|action| if let Action::Sync(node) = action { Some(node) } else { None })?);
    1 ProcessNext(p.enabled(|action| if let Action::ProcessNext(node) = action { Some(node) } else { None })?);
    1 IssueNextRequest(p.enabled(|action| if let Action::IssueNextRequest(session) = action { Some(session) } else { None })?);
    60 Invoke(node, text) where (node, text) = p.request();
    4 Drop(p.message()?);
    4 Delay(p.message()?, p.delay());
    4 Duplicate(p.message()?);
    2 Catch(p.message()?);
    6 Tune(knob, value) where (knob, value) = p.live_setting();
    3 Cut(from, to) where (from, to) = p.link();
    1 Heal(from, to) where (from, to) = p.link();
    5 Partition(p.groups());
    4 HealAll;
    1 SetLoss(from, to, p.rng.probability()) where (from, to) = p.link();
    1 SetDuplication(from, to, p.rng.probability()) where (from, to) = p.link();
    1 SetFifo(from, to, p.rng.one_in(2)) where (from, to) = p.link();
    1 Latency(from, to, p.latency()) where (from, to) = p.link();
    1 Bandwidth(from, to, p.bandwidth()) where (from, to) = p.link();
    1 DropAll(from, to, p.message_kind()?) where (from, to) = p.link();
    1 StopDropping(from, to, kind) where (from, to, kind) = p.drop_filter();
    2 Hold(from, to) where (from, to) = p.link();
    2 Release(from, to) where (from, to) = p.held_link();
    6 Crash(p.node());
    2 Kill(p.node());
    12 Restart(p.node_with_status(Status::Down)?, if p.rng.one_in(3) { Disk::Empty } else { Disk::Kept });
    2 Pause(p.node());
    3 Resume(p.node_with_status(Status::Paused)?);
    1 Slow(p.node(), p.slowdown_percent());
    1 Skew(p.node(), p.clock_offset());
    1 JumpClock(p.node(), p.clock_offset());
    1 Drift(p.node(), p.rng.signed(Clock::MIN_DRIFT_PPM.unsigned_abs().into()) as i32);
    1 SyncClock(p.node(), p.node(), p.rng.pick(&[Correction::Step, Correction::Slew])?);
    2 DiskLatency(p.node(), Some(p.delay()));
    1 DiskSlow(p.node(), p.slowdown_percent());
    2 DiskFull(p.node(), p.rng.one_in(2));
    1 Corrupt(p.node());
    2 Workload(Box::new(p.workload()));
    1 EndWorkload;
    1 AddNode;
    1 Remove(p.node());
    2 MakeByzantine(node, behavior) where (node, behavior) = p.byzantine_behavior();
    2 MakeHonest(p.byzantine_node()?);
    // The engine's record of a planned action that was refused. No menu or script offers it.
    0 Skip(String::new());
}

pub fn current_nodes(cast: &Cast) -> Vec<NodeId> {
    cast.iter().filter(|(_, member)| !member.has_left).map(|(node, _)| node).collect()
}

impl Picker<'_> {
    pub fn action(&mut self) -> Option<Action> {
        let mut ticket = self.rng.between(1, GENERATORS.iter().map(|(weight, _)| weight).sum());
        let (_, generate) = GENERATORS.iter().find(|(weight, _)| {
            ticket = ticket.saturating_sub(*weight);
            ticket == 0
        })?;
        generate(self)
    }

    fn node(&mut self) -> NodeId {
        self.rng.pick(&current_nodes(self.world.cast())).expect("a node")
    }

    /// Picks a role and then one of its nodes, so that a lone master is as likely as all of its workers.
    pub fn node_by_role(&mut self) -> NodeId {
        let (cast, mut nodes) = (self.world.cast(), current_nodes(self.world.cast()));
        let roles: BTreeSet<&str> = nodes.iter().map(|&node| cast.role(node)).collect();
        let role = self.rng.pick(&Vec::from_iter(roles));
        nodes.retain(|&node| Some(cast.role(node)) == role);
        self.rng.pick(&nodes).expect("a node")
    }

    fn node_where(&mut self, predicate: impl Fn(NodeId) -> bool) -> Option<NodeId> {
        let (candidates, start) = (current_nodes(self.world.cast()), self.node());
        let (before, after) = candidates.split_at(candidates.partition_point(|&node| node < start));
        after.iter().chain(before).copied().find(|&node| predicate(node))
    }

    fn node_with_status(&mut self, status: Status) -> Option<NodeId> {
        let world = self.world;
        self.node_where(|node| world.node(node).is_some_and(|view| view.status == status))
    }

    fn link(&mut self) -> Option<(NodeId, NodeId)> {
        let (world, from) = (self.world, self.node());
        Some((from, self.node_where(|to| world.has_link(from, to))?))
    }

    fn groups(&mut self) -> Vec<Vec<NodeId>> {
        let mut groups = vec![vec![]; self.rng.between(2, 3) as usize];
        for node in current_nodes(self.world.cast()) {
            let group = self.rng.between(0, groups.len() as u64 - 1);
            groups[group as usize].push(node);
        }
        groups.retain(|group| !group.is_empty());
        groups
    }

    /// Picks one of the scheduler's enabled actions that `select` accepts.
    fn enabled<T: Clone>(&mut self, select: fn(Action) -> Option<T>) -> Option<T> {
        self.rng.pick(&self.world.enabled().into_iter().filter_map(select).collect::<Vec<T>>())
    }

    fn message(&mut self) -> Option<MsgId> {
        self.enabled(|action| if let Action::Deliver(id) = action { Some(id) } else { None })
    }

    fn timer(&mut self) -> Option<(NodeId, u32)> {
        self.enabled(|action| if let Action::Fire(node, timer) = action { Some((node, timer)) } else { None })
    }

    fn message_kind(&mut self) -> Option<String> {
        Some(self.rng.pick(&self.world.view().in_flight)?.kind)
    }

    fn drop_filter(&mut self) -> Option<(NodeId, NodeId, String)> {
        let view = self.world.view();
        view.links
            .iter()
            .find_map(|link| Some((link.from.node, link.to.node, link.dropped_kinds.first()?.clone())))
    }

    fn held_link(&mut self) -> Option<(NodeId, NodeId)> {
        self.world.view().links.iter().find(|link| link.held).map(|link| (link.from.node, link.to.node))
    }

    fn byzantine_behavior(&mut self) -> Option<(NodeId, String)> {
        let node = self.node();
        Some((node, self.rng.pick(&self.world.node(node)?.byzantine_behaviors)?.id.to_owned()))
    }

    fn byzantine_node(&mut self) -> Option<NodeId> {
        let world = self.world;
        self.node_where(|node| world.node(node).is_some_and(|view| view.active_behavior.is_some()))
    }

    /// Picks any operation that a node's menu offers, including administrative ones.
    pub fn request(&mut self) -> Option<(NodeId, String)> {
        let world = self.world;
        // Favor the leader, since other nodes refuse most requests.
        let is_leader = |node| world.node(node).is_some_and(|view| view.role == "leader");
        let leader = if self.rng.one_in(2) { self.node_where(is_leader) } else { None };
        let node = leader.or_else(|| self.node_where(|node| !world.forms(node).is_empty()))?;
        let form = self.rng.pick(&world.forms(node))?;
        Some((node, self.rng.operation(&form, world.cast())))
    }

    /// Picks a knob that can change during a run, and a value for it.
    fn live_setting(&mut self) -> Option<(String, String)> {
        let knob = self.rng.pick(&live_knobs(self.world.metadata().slug))?;
        Some((knob.knob.name.to_owned(), self.rng.knob_value(&knob)))
    }

    fn workload(&mut self) -> Workload {
        let pace = if self.rng.one_in(2) {
            Pace::Open(self.rng.log_uniform(1, 1_000) as u32 * 1_000)
        } else {
            let outstanding = self.rng.between(1, 3) as u16;
            Pace::Closed {
                outstanding,
                think: self.rng.duration(Duration::secs(1)),
                timeout: Pace::DEFAULT_TIMEOUT,
            }
        };
        let (keys, total) = (self.rng.between(1, 3) as u32, Some(self.rng.between(1, 12) as u32));
        Workload { keys, total, ..Workload::new(pace) }
    }

    fn max_delay(&self) -> Duration {
        if self.extreme { Latency::MAX } else { Duration::secs(1) }
    }

    fn delay(&mut self) -> Duration {
        self.rng.duration(self.max_delay())
    }

    fn latency(&mut self) -> Option<Latency> {
        (!self.rng.one_in(4)).then(|| self.rng.latency(self.max_delay()))
    }

    fn bandwidth(&mut self) -> Option<Bandwidth> {
        (!self.rng.one_in(4)).then(|| self.rng.bandwidth(if self.extreme { 1 } else { 100_000 }))
    }

    fn slowdown_percent(&mut self) -> u32 {
        self.rng.log_uniform(1, if self.extreme { Run::MAX_SLOWDOWN_PERCENT.into() } else { 500 }) as u32
    }

    fn clock_offset(&mut self) -> i64 {
        self.rng.signed(if self.extreme { Run::MAX_MICROS } else { self.max_delay().0 })
    }
}

/// Returns the action that ends a lasting fault.
pub fn repair(action: &Action) -> Option<Action> {
    let never = faultline_model::Probability(0);
    Some(match *action {
        Action::Cut(..) | Action::Partition(_) => Action::HealAll,
        Action::SetLoss(from, to, _) => Action::SetLoss(from, to, never),
        Action::SetDuplication(from, to, _) => Action::SetDuplication(from, to, never),
        Action::Latency(from, to, _) => Action::Latency(from, to, None),
        Action::Bandwidth(from, to, _) => Action::Bandwidth(from, to, None),
        Action::DropAll(from, to, ref kind) => Action::StopDropping(from, to, kind.clone()),
        Action::Catch(message) => Action::Deliver(message),
        Action::Hold(from, to) => Action::Release(from, to),
        Action::Crash(node) | Action::Kill(node) => Action::Restart(node, Disk::Kept),
        Action::Pause(node) => Action::Resume(node),
        Action::Slow(node, _) => Action::Slow(node, 100),
        Action::Drift(node, _) => Action::Drift(node, 0),
        Action::DiskLatency(node, _) => Action::DiskLatency(node, None),
        Action::DiskSlow(node, _) => Action::DiskSlow(node, 100),
        Action::DiskFull(node, true) => Action::DiskFull(node, false),
        Action::MakeByzantine(node, _) => Action::MakeHonest(node),
        Action::Workload(_) => Action::EndWorkload,
        _ => return None,
    })
}

/// Returns the knobs that can change during a protocol's default run. Trying them all is slow, so it's done once.
fn live_knobs(slug: &'static str) -> Vec<KnobInfo> {
    static CACHE: Mutex<BTreeMap<&str, Vec<KnobInfo>>> = Mutex::new(BTreeMap::new());
    let find = || {
        let world = faultline_catalog::build(&Scenario { protocol: slug.to_owned(), ..Scenario::default() });
        let (world, mut knobs) = (world.unwrap(), faultline_catalog::describe(slug).unwrap().knobs);
        knobs.retain(|it| world.fork().apply(&Action::Tune(it.knob.name.into(), it.default.clone())).is_ok());
        knobs
    };
    CACHE.lock().unwrap().entry(slug).or_insert_with(find).clone()
}
