//! An LRU cache, either read-through or cache-aside (Nishtala et al., *Scaling Memcache at Facebook*, NSDI 2013).
//!
//! It has no leases, so a slow fetch can store a value that a write has since replaced.

use faultline_model::{NodeId, Purpose, Time};
use serde::Serialize;

use super::caller::{Caller, Finished, Origin};
use super::{Behavior, Env, ReplyTo, Task, settings};
use crate::System;
use crate::file::{Balancing, OnWrite};
use crate::ghost::{Counter, Gauges};
use crate::message::{self, Answer, Msg, Omission, Stamp};
use crate::system::Kind;
use crate::treap::TreapMap;

const TTL: Purpose = Purpose::new("lifetime of an entry");

#[derive(Clone, Copy, Debug, Hash, Serialize)]
struct Entry {
    stamp: Option<Stamp>,
    expires: Option<Time>,
    /// The number of its latest use.
    used: u64,
    /// Its key in [`Cache::recency`], which is the number of that use or an earlier one.
    filed: u64,
}

impl Entry {
    fn is_fresh(&self, now: Time) -> bool {
        self.expires.is_none_or(|expiry| expiry > now)
    }
}

#[derive(Clone, Debug, Default, Hash, Serialize)]
pub(super) struct Cache {
    #[serde(skip)]
    entries: TreapMap<u32, Entry>,
    /// The keys in the order that eviction considers them. A hit moves a key only once eviction reaches it.
    #[serde(skip)]
    recency: TreapMap<u64, u32>,
    uses: u64,
    /// The requests that wait for another's fetch, by key.
    fetches: TreapMap<u32, Vec<ReplyTo>>,
    coalesced: u32,
}

impl Cache {
    pub fn boot(env: &mut Env<'_, '_>) -> Cache {
        let (mut cache, settings) = (Cache::default(), settings!(env, Cache));
        if !settings.warm || env.cx.incarnation() > 0 {
            return cache;
        }
        let mut calls = env.system.components.iter().flat_map(|component| &component.calls);
        let is_sharded = calls.all(|call| call.target != env.index || call.balancing == Balancing::Sticky);
        let (stride, first) = if is_sharded { (settings.instances.0, env.instance.into()) } else { (1, 0) };
        let keys = (first..=env.system.key_count()).step_by(stride as usize).filter(|&key| key > 0);
        let keys: Vec<u32> = keys.take(settings.capacity.0 as usize).collect();
        let stamp = origin(env.system, env.component.source.unwrap_or(env.index)).map(|database| Stamp {
            database,
            version: 0,
            is_write: false,
        });
        keys.into_iter().rev().for_each(|key| cache.insert(key, stamp, env));
        cache
    }

    pub fn flush(&mut self) {
        (self.entries, self.recency) = Default::default();
    }

    /// Returns the number of keys, and of requests that wait for another's fetch.
    pub fn counts(&self) -> (usize, u32) {
        (self.entries.len(), self.coalesced)
    }

    pub fn fresh_keys(&self, now: Time) -> usize {
        self.entries.values().filter(|entry| entry.is_fresh(now)).count()
    }

    pub fn contains(&self, key: u32, now: Time) -> bool {
        self.entries.get(&key).is_some_and(|entry| entry.is_fresh(now))
    }

    fn remove(&mut self, key: u32) {
        if let Some(entry) = self.entries.get(&key) {
            self.recency.remove(&entry.filed);
            self.entries.remove(&key);
        }
    }

    fn insert(&mut self, key: u32, stamp: Option<Stamp>, env: &Env<'_, '_>) {
        let settings = settings!(env, Cache);
        self.remove(key);
        while self.entries.len() >= settings.capacity.0 as usize
            && let Some((_, &victim)) = self.recency.first()
        {
            let entry = self.entries.get_mut(&victim).expect("every filed key has an entry");
            self.recency.remove(&entry.filed);
            if entry.filed == entry.used {
                self.entries.remove(&victim);
            } else {
                entry.filed = entry.used;
                self.recency.insert(entry.used, victim);
            }
        }
        self.uses += 1;
        let expires = settings.ttl.map(|ttl| env.now + ttl.0.sample(&mut env.cx.rng(TTL, self.uses)));
        let stamp = stamp.map(|stamp| Stamp { is_write: false, ..stamp });
        self.entries.insert(key, Entry { stamp, expires, used: self.uses, filed: self.uses });
        self.recency.insert(self.uses, key);
    }

    fn lookup(&mut self, key: u32, now: Time) -> Option<Entry> {
        let entry = self.entries.get_mut(&key).filter(|entry| entry.is_fresh(now))?;
        self.uses += 1;
        entry.used = self.uses;
        Some(*entry)
    }
}

/// Returns the database at the end of a component's first calls.
fn origin(system: &System, mut index: u16) -> Option<u16> {
    while !matches!(system.component(index).kind, Kind::Database(_)) {
        index = system.component(index).calls.iter().find(|call| !call.is_lookup)?.target;
    }
    Some(index)
}

impl Behavior for Cache {
    fn serve(&mut self, task: Task, caller: &mut Caller, env: &mut Env<'_, '_>) -> bool {
        let context = task.request.context;
        if env.component.is_standalone_cache() {
            env.reply(task.reply_to(), Ok(Answer::default()));
            return false;
        }
        if !context.is_write {
            if let Some(entry) = self.lookup(context.key, env.now) {
                env.count(Counter::Hits);
                env.reply(task.reply_to(), Ok(Answer::complete(entry.stamp)));
                env.cx.because(message::HIT);
                return false;
            }
            env.count(Counter::Misses);
            if env.component.source.is_some() {
                env.reply(task.reply_to(), Ok(Answer::without(Omission::Miss)));
                return false;
            }
            if settings!(env, Cache).coalesce {
                if let Some(waiters) = self.fetches.get_mut(&context.key) {
                    waiters.push(task.reply_to());
                    self.coalesced += 1;
                    env.cx.because(message::COALESCE);
                    return false;
                }
                self.fetches.insert(context.key, vec![]);
            }
        }
        caller.start(task.origin(), context, None, env);
        false
    }

    fn on_finished(&mut self, finished: Finished, _: &mut Caller, env: &mut Env<'_, '_>) {
        let Finished { origin: Origin::Remote { to, .. }, context, outcome } = finished else { return };
        let on_write = settings!(env, Cache).on_write;
        if !context.is_write {
            let waiters = self.fetches.remove(&context.key).unwrap_or_default();
            self.coalesced -= waiters.len() as u32;
            waiters.into_iter().for_each(|waiter| env.reply(waiter, outcome));
            if outcome.is_err() && settings!(env, Cache).evict_on_error {
                self.remove(context.key);
            }
        } else if on_write != OnWrite::Ignore {
            // Even a failed write may have taken effect.
            self.remove(context.key);
            let me = env.cx.me();
            let peers = env.component.instances().filter(|&node| node != me);
            peers.for_each(|peer| env.cx.send(peer, Msg::Invalidate(context.key)));
        }
        if let Ok(Answer { stamp, omission: None }) = outcome
            && (!context.is_write || on_write == OnWrite::Update)
        {
            self.insert(context.key, stamp, env);
        }
        env.reply(to, outcome);
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, env: &mut Env<'_, '_>) {
        match msg {
            Msg::Invalidate(key) => self.remove(key),
            Msg::Fill(key, stamp) => self.insert(key, stamp, env),
            _ => {}
        }
    }

    fn measure(&self, gauges: &mut Gauges, _: &Env<'_, '_>) {
        gauges.held += self.coalesced;
        gauges.pending += self.coalesced;
    }
}
