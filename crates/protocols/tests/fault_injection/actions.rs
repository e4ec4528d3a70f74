//! Every action: how to generate it, which assumptions it breaks, and how to undo it.

use faultline_model::{Bandwidth, Cast, Clock, Correction, Kind, Latency, MsgId, NodeId, Span};
use faultline_sim::{Action, AnyWorld, Disk, Pace, Run, Status, Workload};

use crate::claims::Fault;
use crate::random::Rng;

/// Picks the arguments of an action. Its methods return `None` if the world has no suitable target.
pub struct Picker<'a> {
    pub rng: Rng,
    pub world: &'a dyn AnyWorld,
    /// Whether delays may take their whole range. If not, they are short enough to wait out after healing.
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
    1 Sync(p.due(|action| if let Action::Sync(node) = action { Some(node) } else { None })?);
    1 Take(p.due(|action| if let Action::Take(node) = action { Some(node) } else { None })?);
    1 Arrive(p.due(|action| if let Action::Arrive(session) = action { Some(session) } else { None })?);
    60 Invoke(node, text) where (node, text) = p.request();
    4 Drop(p.message()?);
    4 Delay(p.message()?, p.delay());
    4 Duplicate(p.message()?);
    3 Cut(from, to) where (from, to) = p.link();
    1 Heal(from, to) where (from, to) = p.link();
    5 Partition(p.groups());
    4 HealAll;
    1 Lose(from, to, p.rng.chance()) where (from, to) = p.link();
    1 Repeat(from, to, p.rng.chance()) where (from, to) = p.link();
    1 Order(from, to, p.rng.one_in(2)) where (from, to) = p.link();
    1 Latency(from, to, p.latency()) where (from, to) = p.link();
    1 Bandwidth(from, to, p.bandwidth()) where (from, to) = p.link();
    1 DropAll(from, to, p.message_kind()?) where (from, to) = p.link();
    1 LetThrough(from, to, kind) where (from, to, kind) = p.dropped();
    2 Hold(from, to) where (from, to) = p.link();
    2 Release(from, to) where (from, to) = p.held();
    6 Crash(p.node());
    2 Kill(p.node());
    12 Restart(p.node_that_is(Status::Down)?, if p.rng.one_in(3) { Disk::Empty } else { Disk::Kept });
    2 Pause(p.node());
    3 Resume(p.node_that_is(Status::Paused)?);
    1 Slow(p.node(), p.percent());
    1 Skew(p.node(), p.clock_offset());
    1 Jump(p.node(), p.clock_offset());
    1 Drift(p.node(), p.rng.signed(Clock::MAX_DRIFT as u64) as i32);
    1 SyncClock(p.node(), p.node(), p.rng.pick(&[Correction::Step, Correction::Slew])?);
    2 DiskLatency(p.node(), Some(p.delay()));
    1 DiskSlow(p.node(), p.percent());
    2 DiskFull(p.node(), p.rng.one_in(2));
    1 Corrupt(p.node());
    2 Workload(Box::new(p.workload()));
    1 EndWorkload;
    1 Add;
    1 Remove(p.node());
    2 Lie(node, lie) where (node, lie) = p.lie();
    2 Honest(p.liar()?);
    // The engine's record of a planned action that was refused. No menu or script offers it.
    0 Skip(String::new());
}

pub fn nodes(cast: &Cast) -> Vec<NodeId> {
    cast.iter().filter(|(_, member)| !member.left).map(|(node, _)| node).collect()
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
        self.rng.pick(&nodes(self.world.cast())).expect("a node")
    }

    fn node_where(&mut self, fits: impl Fn(NodeId) -> bool) -> Option<NodeId> {
        let (all, start) = (nodes(self.world.cast()), self.node());
        let (before, after) = all.split_at(all.partition_point(|&node| node < start));
        after.iter().chain(before).copied().find(|&node| fits(node))
    }

    fn node_that_is(&mut self, status: Status) -> Option<NodeId> {
        let world = self.world;
        self.node_where(|node| world.node(node).is_some_and(|view| view.status == status))
    }

    fn link(&mut self) -> Option<(NodeId, NodeId)> {
        let (world, from) = (self.world, self.node());
        Some((from, self.node_where(|to| world.linked(from, to))?))
    }

    fn groups(&mut self) -> Vec<Vec<NodeId>> {
        let mut groups = vec![vec![]; self.rng.between(2, 3) as usize];
        for node in nodes(self.world.cast()) {
            let group = self.rng.between(0, groups.len() as u64 - 1);
            groups[group as usize].push(node);
        }
        groups.retain(|group| !group.is_empty());
        groups
    }

    /// Picks among the things that the scheduler could do next.
    fn due<T: Clone>(&mut self, select: fn(Action) -> Option<T>) -> Option<T> {
        self.rng.pick(&self.world.enabled().into_iter().filter_map(select).collect::<Vec<T>>())
    }

    fn message(&mut self) -> Option<MsgId> {
        self.due(|action| if let Action::Deliver(msg) = action { Some(msg) } else { None })
    }

    fn timer(&mut self) -> Option<(NodeId, u32)> {
        self.due(|action| if let Action::Fire(node, timer) = action { Some((node, timer)) } else { None })
    }

    fn message_kind(&mut self) -> Option<String> {
        Some(self.rng.pick(&self.world.view().flights)?.kind)
    }

    fn dropped(&mut self) -> Option<(NodeId, NodeId, String)> {
        let view = self.world.view();
        view.links.iter().find_map(|link| Some((link.from.node, link.to.node, link.dropped.first()?.clone())))
    }

    fn held(&mut self) -> Option<(NodeId, NodeId)> {
        self.world.view().links.iter().find(|link| link.held).map(|link| (link.from.node, link.to.node))
    }

    fn lie(&mut self) -> Option<(NodeId, String)> {
        let node = self.node();
        Some((node, self.rng.pick(&self.world.node(node)?.lies)?.id.to_owned()))
    }

    fn liar(&mut self) -> Option<NodeId> {
        let world = self.world;
        self.node_where(|node| world.node(node).is_some_and(|view| view.lying.is_some()))
    }

    /// Any operation that a node's menu offers, including administrative ones.
    fn request(&mut self) -> Option<(NodeId, String)> {
        let world = self.world;
        // Leader-based protocols refuse most requests elsewhere.
        let is_leader = |node| world.node(node).is_some_and(|view| view.role == "leader");
        let leader = if self.rng.one_in(2) { self.node_where(is_leader) } else { None };
        let node = leader.or_else(|| self.node_where(|node| !world.forms(node).is_empty()))?;
        let form = self.rng.pick(&world.forms(node))?;
        Some((node, self.rng.operation(&form, world.cast())))
    }

    fn workload(&mut self) -> Workload {
        let pace = if self.rng.one_in(2) {
            Pace::Open(self.rng.magnitude(1, 1_000) as u32 * 1_000)
        } else {
            let outstanding = self.rng.between(1, 3) as u16;
            Pace::Closed { outstanding, think: self.rng.span(Span::secs(1)), patience: Pace::PATIENCE }
        };
        let (keys, total) = (self.rng.between(1, 3) as u32, Some(self.rng.between(1, 12) as u32));
        Workload { keys, total, ..Workload::new(pace) }
    }

    fn max_delay(&self) -> Span {
        if self.extreme { Latency::MAX } else { Span::secs(1) }
    }

    fn delay(&mut self) -> Span {
        self.rng.span(self.max_delay())
    }

    fn latency(&mut self) -> Option<Latency> {
        (!self.rng.one_in(4)).then(|| self.rng.latency(self.max_delay()))
    }

    fn bandwidth(&mut self) -> Option<Bandwidth> {
        (!self.rng.one_in(4)).then(|| self.rng.bandwidth(if self.extreme { 1 } else { 100_000 }))
    }

    fn percent(&mut self) -> u32 {
        self.rng.magnitude(1, if self.extreme { Run::MAX_SLOW.into() } else { 500 }) as u32
    }

    fn clock_offset(&mut self) -> i64 {
        self.rng.signed(if self.extreme { Run::MAX_MICROS } else { self.max_delay().0 })
    }
}

/// Returns the assumptions that `action` would break in `world`.
pub fn faults(action: &Action, world: &dyn AnyWorld) -> Vec<Fault> {
    let operation = |text: &str| Fault::Operation(text.split(' ').next().unwrap_or_default().to_owned());
    match action {
        Action::Invoke(_, text) => vec![operation(text)],
        Action::Workload(_) => {
            let forms = nodes(world.cast()).into_iter().flat_map(|node| world.forms(node));
            forms.map(|form| operation(&form.example)).collect()
        }
        Action::Drop(_) | Action::Cut(..) | Action::Partition(_) | Action::Lose(..) | Action::DropAll(..) => {
            vec![Fault::Loss]
        }
        Action::Duplicate(_) | Action::Repeat(..) => vec![Fault::Duplication],
        Action::Deliver(_) | Action::Order(..) => vec![Fault::Reordering],
        Action::Delay(..) => vec![Fault::Delay, Fault::Reordering],
        Action::Latency(..)
        | Action::Bandwidth(..)
        | Action::Hold(..)
        | Action::Pause(_)
        | Action::Slow(..) => vec![Fault::Delay],
        Action::DiskLatency(..) | Action::DiskSlow(..) | Action::DiskFull(..) => vec![Fault::Delay],
        // A timer that fires early is a clock that runs fast.
        Action::Fire(..)
        | Action::Skew(..)
        | Action::Drift(..)
        | Action::Jump(..)
        | Action::SyncClock(..) => vec![Fault::ClockError],
        Action::Crash(node) | Action::Kill(node) => {
            let mut faults = vec![Fault::Crash, Fault::CrashOf(world.cast().role(*node))];
            let role: Vec<NodeId> = world.cast().of_role(world.cast().role(*node)).collect();
            let is_down =
                |&&other: &&NodeId| world.node(other).is_some_and(|view| view.status == Status::Down);
            if world.cast().kind(*node) == Kind::Server
                && 2 * (role.iter().filter(is_down).count() + 1) >= role.len()
            {
                faults.push(Fault::MajorityDown);
            }
            faults
        }
        Action::Restart(_, Disk::Kept) => vec![Fault::Restart],
        Action::Restart(_, Disk::Empty) => vec![Fault::Restart, Fault::DiskLoss],
        Action::Corrupt(_) => vec![Fault::DiskLoss],
        Action::Lie(..) => vec![Fault::Lies],
        Action::Add | Action::Remove(_) => vec![Fault::Membership],
        Action::Sync(_) | Action::Take(_) | Action::Arrive(_) | Action::EndWorkload | Action::Skip(_) => {
            vec![]
        }
        Action::Heal(..)
        | Action::HealAll
        | Action::LetThrough(..)
        | Action::Release(..)
        | Action::Resume(_)
        | Action::Honest(_) => vec![],
    }
}

/// Returns the action that ends a lasting fault.
pub fn repair(action: &Action) -> Option<Action> {
    let never = faultline_model::Chance(0);
    Some(match *action {
        Action::Cut(..) | Action::Partition(_) => Action::HealAll,
        Action::Lose(from, to, _) => Action::Lose(from, to, never),
        Action::Repeat(from, to, _) => Action::Repeat(from, to, never),
        Action::Latency(from, to, _) => Action::Latency(from, to, None),
        Action::Bandwidth(from, to, _) => Action::Bandwidth(from, to, None),
        Action::DropAll(from, to, ref kind) => Action::LetThrough(from, to, kind.clone()),
        Action::Hold(from, to) => Action::Release(from, to),
        Action::Crash(node) | Action::Kill(node) => Action::Restart(node, Disk::Kept),
        Action::Pause(node) => Action::Resume(node),
        Action::Slow(node, _) => Action::Slow(node, 100),
        Action::Drift(node, _) => Action::Drift(node, 0),
        Action::DiskLatency(node, _) => Action::DiskLatency(node, None),
        Action::DiskSlow(node, _) => Action::DiskSlow(node, 100),
        Action::DiskFull(node, true) => Action::DiskFull(node, false),
        Action::Lie(node, _) => Action::Honest(node),
        Action::Workload(_) => Action::EndWorkload,
        _ => return None,
    })
}
