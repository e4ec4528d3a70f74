//! One member of a database shard, with single-leader replication (Kleppmann, *Designing Data-Intensive
//! Applications*, 2017, ch. 5).
//!
//! A version is a position in the shard's log, with the primary's epoch in its high bits. Rows hold only versions.

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};

use faultline_model::{Duration, NodeId, Purpose};
use serde::Serialize;

use super::caller::Caller;
use super::{Behavior, Durable, Env, ReplyTo, Task, View, settings};
use crate::file::Replication;
use crate::ghost::{Effect, Gauges, Observation, REMEMBERED_WRITES};
use crate::message::{self, Answer, Cause, Msg, Stamp, Timer};
use crate::treap::{TreapMap, TreapSet};

const LAG: Purpose = Purpose::new("replication lag");
const HEARTBEAT: Duration = Duration::millis(100);
const EPOCH_SHIFT: u32 = 40;

/// A committed write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LogEntry {
    version: u64,
    key: u32,
    /// The idempotency key, if the database keeps them.
    effect: Option<Effect>,
}

/// A member's data.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Store {
    version: u64,
    #[serde(skip)]
    rows: TreapMap<u32, u64>,
    /// The most recent idempotency keys.
    #[serde(skip)]
    effects: TreapSet<Effect>,
}

impl Hash for Store {
    /// A version identifies the contents.
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.version.hash(hasher);
    }
}

impl Store {
    fn row(&self, key: u32) -> u64 {
        self.rows.get(&key).copied().unwrap_or_default()
    }

    fn apply(&mut self, entry: LogEntry) {
        self.version = entry.version;
        self.rows.insert(entry.key, entry.version);
        entry.effect.into_iter().for_each(|effect| self.effects.insert(effect));
        if self.effects.len() > REMEMBERED_WRITES {
            self.effects.pop_first();
        }
    }
}

/// A write whose reply waits for replicas.
#[derive(Clone, Copy, Debug, Hash, Serialize)]
struct Unacknowledged {
    to: ReplyTo,
    /// The version that the replicas must reach.
    version: u64,
    /// The row's version, which is older if the write was a repeat.
    row: u64,
}

#[derive(Clone, Debug, Hash, Serialize)]
pub(super) struct Database {
    store: Store,
    view: View,
    /// This node's position within its shard.
    member: u16,
    /// Whether it has lost its disk and must get a snapshot before it serves anything.
    is_wiped: bool,
    /// The writes that haven't been sent to the replicas yet.
    unshipped: VecDeque<LogEntry>,
    unacknowledged: VecDeque<Unacknowledged>,
    /// The version that each member has confirmed.
    confirmed: Vec<u64>,
}

impl Database {
    pub fn boot(disk: Option<Durable>, env: &mut Env<'_, '_>) -> Database {
        let settings = settings!(env, Database);
        let size = settings.replicas.0 as u16 + 1;
        let is_wiped = disk.is_none() && env.cx.incarnation() > 0;
        let (store, view) = if let Some(Durable::Database(store, view)) = disk {
            (store, view)
        } else {
            (Store::default(), View::FIRST)
        };
        let mut database = Database {
            store,
            view,
            member: env.instance % size,
            is_wiped,
            unshipped: VecDeque::new(),
            unacknowledged: VecDeque::new(),
            confirmed: vec![0; size.into()],
        };
        // Nobody can take over, so the primary starts again from nothing.
        if is_wiped && database.member == 0 && settings.failover.is_none() {
            database.is_wiped = false;
            database.start_epoch(env.cx.incarnation(), env);
        }
        database.persist(env);
        if size > 1 {
            env.after(HEARTBEAT, Timer::Tick, 0);
        }
        database
    }

    pub fn is_primary(&self) -> bool {
        self.view.primary == self.member && !self.is_wiped
    }

    pub fn version(&self) -> u64 {
        self.store.version
    }

    /// Returns the node of one of this shard's members. The first also identifies the shard.
    fn node(&self, member: u16, env: &Env<'_, '_>) -> NodeId {
        env.component.node(env.instance - self.member + member)
    }

    fn others(&self) -> impl Iterator<Item = u16> {
        (0..self.confirmed.len() as u16).filter(|&member| member != self.member)
    }

    fn broadcast(&self, msg: &Msg, env: &mut Env<'_, '_>) {
        self.others().for_each(|member| env.cx.send(self.node(member, env), msg.clone()));
    }

    fn persist(&self, env: &mut Env<'_, '_>) {
        if !self.is_wiped {
            env.cx.persist(Durable::Database(self.store.clone(), self.view));
        }
    }

    /// Takes over as primary. Whatever earlier primaries wrote beyond this member's version is lost.
    fn start_epoch(&mut self, epoch: u32, env: &mut Env<'_, '_>) {
        let (shard, start) = (self.node(0, env), u64::from(epoch) << EPOCH_SHIFT);
        env.observe(Observation::Promoted { shard, survived: self.store.version, start });
        self.store.version = start;
    }

    fn write(&mut self, task: Task, env: &mut Env<'_, '_>) {
        let (settings, context, to) = (settings!(env, Database), task.request.context, task.reply_to());
        let effect = Effect { started: context.started, path: context.path };
        if !(settings.idempotent && self.store.effects.contains(&effect)) {
            let row = self.store.row(context.key);
            match task.request.expected {
                None if settings.optimistic => {
                    return env.cx.send_because(message::READ, to.node, Msg::Version(to.id, row));
                }
                Some(expected) if expected != row => {
                    env.headline = Some(message::CONFLICT);
                    return env.reject(to, Cause::Conflict);
                }
                _ => {}
            }
            let version = self.store.version + 1;
            let entry = LogEntry { version, key: context.key, effect: settings.idempotent.then_some(effect) };
            self.store.apply(entry);
            self.persist(env);
            env.observe(Observation::Committed { shard: self.node(0, env), version, effect });
            env.observe_applied(&context);
            if settings.replicas.0 > 0 {
                self.unshipped.push_back(entry);
                env.after(settings.lag.0.sample(&mut env.rng(LAG, &task.request)), Timer::Ship, version);
            }
        }
        self.unacknowledged.push_back(Unacknowledged {
            to,
            version: self.store.version,
            row: self.store.row(context.key),
        });
        self.acknowledge(env);
    }

    /// Replies to the writes that enough replicas have confirmed.
    fn acknowledge(&mut self, env: &mut Env<'_, '_>) {
        let confirmed = |member: u16| self.confirmed[usize::from(member)];
        let safe = match settings!(env, Database).replication {
            Replication::Async => None,
            Replication::SemiSync => self.others().map(confirmed).max(),
            Replication::Sync => {
                self.others().filter(|&member| self.view.is_live(member)).map(confirmed).min()
            }
        };
        while let Some(write) =
            self.unacknowledged.pop_front_if(|write| safe.is_none_or(|safe| write.version <= safe))
        {
            env.observe(Observation::Acknowledged { shard: self.node(0, env), version: write.row });
            let stamp = Stamp { database: env.index, version: write.row, is_write: true };
            env.reply(write.to, Ok(Answer::complete(Some(stamp))));
        }
    }

    fn adopt(&mut self, view: View, env: &mut Env<'_, '_>) {
        let previous = std::mem::replace(&mut self.view, view);
        if view.epoch > previous.epoch {
            self.unshipped.clear();
            self.confirmed.fill(0);
            env.agenda.clear(Timer::Ship);
            self.unacknowledged.drain(..).for_each(|write| env.reject(write.to, Cause::NotPrimary));
            if self.is_primary() {
                self.start_epoch(view.epoch, env);
            }
        }
        if view != previous {
            self.persist(env);
            self.acknowledge(env);
        }
    }

    /// Handles a message from the member that this one follows.
    fn follow(&mut self, primary: NodeId, msg: Msg, env: &mut Env<'_, '_>) {
        match msg {
            // After a gap, entries are ignored until the next heartbeat leads to a snapshot.
            Msg::Replicate(entry) if entry.version == self.store.version + 1 && !self.is_wiped => {
                self.store.apply(entry);
                self.persist(env);
                if settings!(env, Database).replication == Replication::Async {
                    return;
                }
            }
            Msg::Heartbeat(shipped) if self.store.version < shipped || self.is_wiped => {
                return env.cx.send(primary, Msg::CatchUp);
            }
            Msg::Heartbeat(_) => {}
            Msg::Snapshot(store) if store.version >= self.store.version => {
                (self.store, self.is_wiped) = (store, false);
                self.persist(env);
            }
            _ => return,
        }
        env.cx.send(primary, Msg::Ack(self.store.version));
    }
}

impl Behavior for Database {
    fn serve(&mut self, task: Task, _: &mut Caller, env: &mut Env<'_, '_>) -> bool {
        let context = task.request.context;
        if self.is_wiped || context.is_write && !self.is_primary() {
            env.reject(task.reply_to(), Cause::NotPrimary);
        } else if context.is_write {
            self.write(task, env);
        } else {
            let stamp = Stamp { database: env.index, version: self.store.row(context.key), is_write: false };
            env.reply(task.reply_to(), Ok(Answer::complete(Some(stamp))));
        }
        false
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, env: &mut Env<'_, '_>) {
        match msg {
            Msg::View(_, view) if view.epoch >= self.view.epoch => {
                self.adopt(view, env);
                // A wiped member keeps quiet, so that it's replaced as primary and never promoted.
                if !self.is_wiped {
                    env.cx.send(from, Msg::Ack(self.store.version));
                }
            }
            Msg::Ack(version) if self.is_primary() => {
                let member = from.index() - self.node(0, env).index();
                self.confirmed[member] = self.confirmed[member].max(version);
                self.acknowledge(env);
            }
            Msg::CatchUp if self.is_primary() => env.cx.send(from, Msg::Snapshot(self.store.clone())),
            _ if from == self.node(self.view.primary, env) => self.follow(from, msg, env),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, _: u64, _: &mut Caller, env: &mut Env<'_, '_>) {
        env.cx.because(message::REPLICATE);
        if timer == Timer::Ship {
            // The log is sent in order, whichever write's lag has just ended.
            self.unshipped
                .pop_front()
                .into_iter()
                .for_each(|entry| self.broadcast(&Msg::Replicate(entry), env));
            return;
        }
        if self.is_primary() {
            let shipped = self.unshipped.front().map_or(self.store.version, |entry| entry.version - 1);
            self.broadcast(&Msg::Heartbeat(shipped), env);
        }
        env.after(HEARTBEAT, Timer::Tick, 0);
    }

    fn measure(&self, gauges: &mut Gauges, _: &Env<'_, '_>) {
        gauges.held += (self.unacknowledged.len() + self.unshipped.len()) as u32;
    }
}
