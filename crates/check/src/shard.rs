//! Parallel breadth-first search that gives the same result as a sequential one.
//!
//! Each shard expands its own part of the frontier one level at a time, so worlds never move between threads.
//! If several shards discover the same state, the one with the smallest [`DiscoveryKey`] keeps it. States
//! thus get the same IDs as in a sequential search, and the same counterexample is found. This crate spawns
//! no threads; the caller runs the shards and synchronizes them after each level.

use std::collections::BTreeMap;

use crate::outcome::{Counterexample, SearchOutcome};
use crate::search::{FrontierEntry, ParentLink, Search, clone_world, fingerprint};
use crate::transition::BudgetUsage;
use crate::visited::FingerprintSet;
use faultline_sim::AnyWorld;

/// The position of a transition in the order that a sequential search would try it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DiscoveryKey {
    parent: u32,
    transition_index: u16,
}

/// A new state, reported by the shard that discovered it with the smallest key.
#[derive(Clone, Copy, Debug)]
pub struct Discovery {
    key: DiscoveryKey,
    fingerprint: u64,
    violation: Option<&'static str>,
}

/// The visited set and parent links that all shards share. It holds no worlds, so threads can share it.
#[derive(Debug)]
pub struct SharedState {
    visited: FingerprintSet,
    parent_links: Vec<ParentLink>,
    /// The IDs assigned to the states in the newest level.
    level_ids: BTreeMap<DiscoveryKey, u32>,
    /// The depth of the level to expand next.
    depth: u32,
    max_states: u32,
    max_depth: u32,
    termination: Option<Termination>,
}

#[derive(Clone, Copy, Debug)]
enum Termination {
    Found(u32, &'static str),
    Exhausted,
    DepthLimit,
    StateLimit,
}

/// One worker's part of a parallel search.
pub struct Shard {
    search: Search,
    /// The states to expand next, each with its budget usage and ID.
    frontier: Vec<(Box<dyn AnyWorld>, BudgetUsage, u32)>,
    candidates: Vec<Candidate>,
}

/// A successor that this shard keeps unless another shard finds it with a smaller key.
struct Candidate {
    key: DiscoveryKey,
    fingerprint: u64,
    usage: BudgetUsage,
    /// `None` if the search ends at this level, so the state will never be expanded.
    world: Option<Box<dyn AnyWorld>>,
    violation: Option<&'static str>,
}

impl Search {
    /// Runs a breadth-first search until the frontier is a single level of at least `min_len` states, ready
    /// to be split into shards. Returns `false` if the search finishes first.
    pub fn grow_frontier(&mut self, min_len: usize) -> bool {
        loop {
            let ends = [self.frontier.front(), self.frontier.back()];
            let is_single_level = ends[0].map(|entry| entry.depth) == ends[1].map(|entry| entry.depth);
            if self.outcome.is_some() || is_single_level && self.frontier.len() >= min_len {
                return self.outcome.is_none();
            }
            self.run_for(1);
        }
    }

    /// Moves the visited set and parent links out of this search so that shards can share them.
    pub fn take_shared_state(&mut self) -> SharedState {
        let bounds = self.bounds();
        SharedState {
            max_states: bounds.states,
            max_depth: bounds.depth,
            depth: self.frontier.front().map_or(0, |entry| entry.depth),
            visited: std::mem::replace(&mut self.visited, FingerprintSet::new()),
            parent_links: std::mem::take(&mut self.parent_links),
            level_ids: BTreeMap::new(),
            termination: None,
        }
    }

    /// Takes back the shared state of a finished parallel search and returns the outcome.
    pub fn finish_parallel(&mut self, shared: SharedState) -> &SearchOutcome {
        let SharedState { visited, parent_links, depth, termination, .. } = shared;
        (self.visited, self.parent_links, self.depth) = (visited, parent_links, depth);
        self.truncated |= matches!(termination, Some(Termination::DepthLimit));
        self.frontier.clear();
        let outcome = match termination {
            Some(Termination::Found(id, property)) => {
                let (steps, actions) = (depth + 1, self.actions_to(id));
                let (property, limits) = (property.to_owned(), self.bounds().limits);
                SearchOutcome::Found(Counterexample { property, steps, actions, limits })
            }
            Some(Termination::Exhausted | Termination::DepthLimit) => SearchOutcome::Exhausted,
            Some(Termination::StateLimit) | None => SearchOutcome::LimitReached,
        };
        self.outcome.insert(outcome)
    }
}

impl SharedState {
    /// Returns `true` if the state was visited at an earlier level.
    pub fn is_visited(&self, fingerprint: u64) -> bool {
        self.visited.contains(fingerprint)
    }

    /// Returns `true` if `additional` new states would reach the state limit and end the search.
    pub fn would_reach_limit(&self, additional: usize) -> bool {
        self.visited.len() + additional >= self.max_states as usize
    }

    /// Returns the number of distinct states visited and the current depth.
    pub fn progress(&self) -> (u32, u32) {
        (self.visited.len() as u32, self.depth)
    }

    /// Merges the new states that all shards found at one level. Returns `true` if the search has finished.
    pub fn merge_level(&mut self, mut discoveries: Vec<Discovery>) -> bool {
        discoveries.sort_unstable_by_key(|discovery| discovery.key);
        self.level_ids.clear();
        if self.depth >= self.max_depth {
            self.termination = Some(Termination::DepthLimit);
            return true;
        }
        for Discovery { key, fingerprint, violation } in discoveries {
            let id = self.parent_links.len() as u32;
            self.parent_links.push(ParentLink { parent: key.parent, transition_index: key.transition_index });
            self.visited.insert(fingerprint);
            if let Some(property) = violation {
                self.termination = Some(Termination::Found(id, property));
                return true;
            }
            if self.visited.len() as u32 >= self.max_states {
                self.termination = Some(Termination::StateLimit);
                return true;
            }
            self.level_ids.insert(key, id);
        }
        if self.level_ids.is_empty() {
            self.termination = Some(Termination::Exhausted);
            return true;
        }
        self.depth += 1;
        false
    }

    /// Ends the search because memory is running out.
    pub fn abort(&mut self) {
        self.termination = Some(Termination::StateLimit);
    }
}

impl Shard {
    /// Creates shard `index` of `shard_count`. Each shard needs its own identical search, prepared with
    /// [`Search::grow_frontier`].
    pub fn new(mut search: Search, index: usize, shard_count: usize) -> Shard {
        let entries = std::mem::take(&mut search.frontier).into_iter().skip(index).step_by(shard_count);
        let materialize = |FrontierEntry { id, depth, .. }| {
            let state = search.path_cache.materialize(id, depth, &search.parent_links, &mut search.system);
            (state.world.fork(), state.usage, id)
        };
        Shard { frontier: entries.map(materialize).collect(), search, candidates: vec![] }
    }

    /// Generates the successors of this shard's frontier.
    ///
    /// `claim` registers a fingerprint under a key and returns `true` if no smaller key has claimed it.
    /// `is_last_level` reports that the search will end at this level, and `should_stop` that it must end
    /// now.
    pub fn expand(
        &mut self,
        shared: &SharedState,
        claim: &dyn Fn(u64, DiscoveryKey) -> bool,
        is_last_level: &dyn Fn() -> bool,
        should_stop: &dyn Fn() -> bool,
    ) {
        let at_max_depth = shared.depth >= shared.max_depth;
        let clocks = self.search.bounds().clocks;
        let mut transitions = vec![];
        for (world, usage, id) in std::mem::take(&mut self.frontier) {
            if at_max_depth || should_stop() {
                continue;
            }
            self.search.system.enumerate(world.as_ref(), usage, &mut transitions);
            for (index, transition) in transitions.iter().enumerate() {
                let mut successor = clone_world(&mut self.search.world_pool, world.as_ref());
                let key = DiscoveryKey { parent: id, transition_index: index as u16 };
                let applied = self.search.system.apply(successor.as_mut(), &transition.step);
                let fingerprint = fingerprint(successor.as_ref(), transition.usage, clocks);
                if !applied || shared.is_visited(fingerprint) || !claim(fingerprint, key) {
                    self.search.world_pool.push(successor);
                    continue;
                }
                let mut candidate =
                    Candidate { key, fingerprint, usage: transition.usage, world: None, violation: None };
                if is_last_level() {
                    candidate.violation =
                        self.search.system.violation(successor.as_ref(), self.search.property.as_deref());
                    self.search.world_pool.push(successor);
                } else {
                    candidate.world = Some(successor);
                }
                self.candidates.push(candidate);
            }
            self.search.world_pool.push(world);
        }
    }

    /// Returns the new states that belong to this shard and discards the other candidates. `owns` returns
    /// `true` if a key is the smallest one that claimed the fingerprint.
    pub fn discoveries(&mut self, owns: &dyn Fn(u64, DiscoveryKey) -> bool) -> Vec<Discovery> {
        let mut discoveries = vec![];
        for mut candidate in std::mem::take(&mut self.candidates) {
            if !owns(candidate.fingerprint, candidate.key) {
                self.search.world_pool.extend(candidate.world);
                continue;
            }
            if let Some(world) = &candidate.world {
                candidate.violation =
                    self.search.system.violation(world.as_ref(), self.search.property.as_deref());
            }
            discoveries.push(Discovery {
                key: candidate.key,
                fingerprint: candidate.fingerprint,
                violation: candidate.violation,
            });
            self.candidates.push(candidate);
        }
        discoveries
    }

    /// Turns the remaining candidates into the next frontier. Call this after [`SharedState::merge_level`].
    pub fn advance_frontier(&mut self, shared: &SharedState) {
        for candidate in std::mem::take(&mut self.candidates) {
            if let (Some(world), Some(&id)) = (candidate.world, shared.level_ids.get(&candidate.key)) {
                self.frontier.push((world, candidate.usage, id));
            }
        }
    }
}
