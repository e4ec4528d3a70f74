//! The monitor that replaces a database's unreachable primaries, as Orchestrator and Patroni do.
//!
//! It doesn't fence the old primary, which keeps serving any caller that can reach it and hasn't heard the news.

use faultline_model::{Duration, NodeId};
use serde::Serialize;

use super::caller::Caller;
use super::{Behavior, Durable, Env, settings};
use crate::ghost::Gauges;
use crate::message::{self, Msg, Timer};

/// The number of polls in one failover timeout.
const POLLS: u8 = 4;

/// A shard's configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct View {
    /// The number of failovers so far.
    pub epoch: u32,
    /// The primary's position within the shard.
    pub primary: u16,
    /// A bit for each member that the monitor can't reach.
    unreachable: u16,
}

impl View {
    pub(super) const FIRST: View = View { epoch: 0, primary: 0, unreachable: 0 };

    pub(super) fn is_live(self, member: u16) -> bool {
        self.unreachable & 1 << member == 0
    }
}

#[derive(Clone, Copy, Debug, Default, Hash, Serialize)]
struct Member {
    version: u64,
    unanswered_polls: u8,
}

#[derive(Clone, Debug, Hash, Serialize)]
pub(super) struct Failover {
    views: Vec<View>,
    members: Vec<Member>,
}

impl Failover {
    pub fn boot(disk: Option<Durable>, env: &mut Env<'_, '_>) -> Failover {
        let first = || vec![View::FIRST; settings!(env, Database).shards.0 as usize];
        let views = if let Some(Durable::Failover(views)) = disk { views } else { first() };
        env.after(Duration::ZERO, Timer::Tick, 0);
        Failover { views, members: vec![Member::default(); env.component.instance_count().into()] }
    }
}

impl Behavior for Failover {
    fn on_timer(&mut self, _: Timer, _: u64, _: &mut Caller, env: &mut Env<'_, '_>) {
        let size = self.members.len() / self.views.len();
        for (view, members) in self.views.iter_mut().zip(self.members.chunks(size)) {
            let numbered = || members.iter().zip(0u16..);
            view.unreachable =
                numbered().map(|(it, bit)| u16::from(it.unanswered_polls >= POLLS) << bit).sum();
            let candidates = numbered().filter(|&(_, number)| view.is_live(number));
            let best = candidates.min_by_key(|(member, _)| (member.unanswered_polls > 1, !member.version));
            if let Some((_, primary)) = best.filter(|_| !view.is_live(view.primary)) {
                *view = View { epoch: view.epoch + 1, primary, ..*view };
                env.cx.because(message::PROMOTE);
            }
        }
        env.cx.persist(Durable::Failover(self.views.clone()));
        self.members.iter_mut().for_each(|it| it.unanswered_polls = it.unanswered_polls.saturating_add(1));
        for (shard, &view) in self.views.iter().enumerate() {
            // Callers assume the first view, and the repetition informs those that have restarted.
            let callers = env.system.callers(env.index).filter(|_| view.epoch > 0);
            let nodes = env.component.instances().skip(shard * size).take(size).chain(callers);
            nodes.for_each(|node| env.cx.send(node, Msg::View(shard as u16, view)));
        }
        if let Some(timeout) = settings!(env, Database).failover {
            env.after(Duration(timeout.0.0 / u64::from(POLLS)), Timer::Tick, 0);
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, env: &mut Env<'_, '_>) {
        if let Msg::Ack(version) = msg {
            self.members[usize::from(from.0 - env.component.nodes.start)] =
                Member { version, unanswered_polls: 0 };
        }
    }

    fn measure(&self, gauges: &mut Gauges, _: &Env<'_, '_>) {
        *gauges = Gauges::default();
    }
}
