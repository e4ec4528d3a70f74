//! State space exploration. The default is breadth-first search, which finds a shortest counterexample.
//! Depth-first search and iterative deepening are also available.

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};

use faultline_model::{Scope, StableHasher};
use faultline_sim::{Action, AnyWorld};

use crate::bounds::symmetry_classes;
use crate::forecast::Forecast;
use crate::iterative_deepening::{DeepeningOutcome, IterativeDeepening};
use crate::limits::Limits;
use crate::outcome::{Counterexample, Progress, SearchError, SearchOutcome};
use crate::path_cache::{CachedState, PathCache};
use crate::sleep_set::{SleepSet, SleepSetBuilder};
use crate::transition::{Bounds, BudgetUsage, Transition, TransitionSystem, crashable_nodes};
use crate::visited::FingerprintSet;

/// An incremental, bounded search for a state that violates an invariant.
pub struct Search {
    pub(crate) system: TransitionSystem,
    /// The invariant to check, or `None` to check all of them.
    pub(crate) property: Option<String>,
    initial: Box<dyn AnyWorld>,
    /// Discarded worlds whose allocations can be reused.
    pub(crate) world_pool: Vec<Box<dyn AnyWorld>>,
    pub(crate) path_cache: PathCache,
    pub(crate) frontier: VecDeque<FrontierEntry>,
    /// Whether the frontier is used as a stack instead of a queue.
    is_depth_first: bool,
    /// The state of iterative deepening, if that strategy is selected.
    deepening: Option<Box<IterativeDeepening>>,
    /// Whether partial-order reduction is enabled. See [`crate::sleep_set`].
    use_sleep_sets: bool,
    sleep_sets: SleepSetBuilder,
    transition_count: u64,
    pub(crate) visited: FingerprintSet,
    /// The number of states first reached at each depth.
    level_sizes: Vec<u32>,
    /// The transition that first reached each state, indexed by state ID.
    pub(crate) parent_links: Vec<ParentLink>,
    /// The greatest depth at which a state has been taken from the frontier.
    pub(crate) depth: u32,
    /// Whether the depth bound has kept a state from being expanded.
    pub(crate) truncated: bool,
    pub(crate) outcome: Option<SearchOutcome>,
}

/// A state that is waiting to be expanded.
pub(crate) struct FrontierEntry {
    pub id: u32,
    pub depth: u32,
    /// The transitions to skip in this state, as indices into its parent's transition list.
    pub sleep_set: SleepSet,
}

/// A state's parent, and the index of the parent's transition that leads to it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ParentLink {
    pub parent: u32,
    pub transition_index: u16,
}

impl Search {
    /// Creates a breadth-first search that starts from the current state of `world`. It checks the invariant
    /// named by `property`, or all invariants if that is `None`.
    ///
    /// # Errors
    ///
    /// Fails if `property` is not an invariant of the protocol, or if the requests in `bounds` are invalid.
    pub fn new(
        world: &dyn AnyWorld,
        property: Option<&str>,
        mut bounds: Bounds,
    ) -> Result<Search, SearchError> {
        validate(world, property, &bounds)?;
        let (mut initial, crashable) = (world.fork_for_search(), crashable_nodes(world));
        let classes = symmetry_classes(world, &bounds, &crashable);
        // Report symmetry reduction only if it actually applies.
        bounds.symmetry = !classes.is_empty();
        initial.set_symmetry(classes);
        let mut visited = FingerprintSet::new();
        visited.insert(fingerprint(initial.as_ref(), BudgetUsage::default(), bounds.clocks));
        let root = FrontierEntry { id: 0, depth: 0, sleep_set: SleepSet::default() };
        let mut system = TransitionSystem::new(bounds, crashable);
        let outcome = system.violation(world, property).map(|violated| {
            let (property, limits) = (violated.to_owned(), system.bounds().limits);
            SearchOutcome::Found(Counterexample { property, steps: 0, actions: vec![], limits })
        });
        Ok(Search {
            property: property.map(str::to_owned),
            path_cache: PathCache::new(initial.fork(), &mut system),
            initial,
            // A timeout advances every node's clock, so steps on different nodes no longer commute.
            use_sleep_sets: !system.bounds().clocks,
            system,
            world_pool: vec![],
            frontier: VecDeque::from([root]),
            is_depth_first: false,
            deepening: None,
            sleep_sets: SleepSetBuilder::default(),
            transition_count: 0,
            visited,
            level_sizes: vec![1],
            parent_links: vec![ParentLink { parent: 0, transition_index: 0 }],
            depth: 0,
            truncated: false,
            outcome,
        })
    }

    /// Switches to depth-first search, whose counterexamples are not necessarily the shortest.
    ///
    /// The depth bound may hide more states than in a breadth-first search, because a state is not revisited
    /// when a shorter path to it is found.
    #[must_use]
    pub fn depth_first(mut self) -> Search {
        self.is_depth_first = true;
        self.without_sleep_sets()
    }

    /// Disables partial-order reduction. The search visits the same states but tries more transitions.
    #[must_use]
    pub fn without_sleep_sets(mut self) -> Search {
        self.use_sleep_sets = false;
        self
    }

    /// Returns the number of states first reached at each depth. The last level may be incomplete.
    pub fn level_sizes(&self) -> &[u32] {
        &self.level_sizes
    }

    /// Returns the number of transitions tried so far.
    pub fn transition_count(&self) -> u64 {
        self.transition_count
    }

    /// Switches to iterative deepening. Like breadth-first search, it finds a shortest counterexample. It
    /// needs no frontier, at the cost of revisiting states in every iteration.
    #[must_use]
    pub fn iterative_deepening(mut self) -> Search {
        self.deepening = Some(Box::new(IterativeDeepening::new()));
        self.frontier.clear();
        self
    }

    /// Returns the current statistics.
    pub fn progress(&self) -> Progress {
        if let Some(deepening) = &self.deepening {
            let (states, depth, bytes) =
                (deepening.state_count(), deepening.depth_limit(), deepening.bytes());
            return Progress { states, depth, bytes, frontier_len: 0 };
        }
        let bytes = self.visited.bytes()
            + self.parent_links.len() * size_of::<ParentLink>()
            + self.frontier.len() * size_of::<FrontierEntry>();
        let (states, frontier_len) = (self.visited.len() as u32, self.frontier.len() as u32);
        Progress { states, depth: self.depth, bytes, frontier_len }
    }

    /// Returns the effective bounds, within which the outcome holds.
    pub fn bounds(&self) -> &Bounds {
        self.system.bounds()
    }

    /// Returns `true` if the depth bound has left part of the state space unexplored.
    pub fn is_truncated(&self) -> bool {
        self.deepening.as_ref().map_or(self.truncated, |deepening| deepening.is_truncated())
    }

    /// Predicts when the state limit will be reached, based on the growth of the last complete level.
    /// Returns `None` if it's too early to tell or the search is expected to finish first. The prediction is
    /// meaningful only for breadth-first search.
    pub fn forecast(&self) -> Option<Forecast> {
        Forecast::extrapolate(self.level_sizes.get(..=self.depth as usize)?, self.bounds())
    }

    /// Ends the search with [`SearchOutcome::LimitReached`], typically because memory is running out.
    pub fn abort(&mut self) {
        self.outcome.get_or_insert(SearchOutcome::LimitReached);
        self.frontier.clear();
        self.world_pool.clear();
    }

    /// Expands at most `budget` states. Returns the outcome once the search has finished.
    pub fn run_for(&mut self, budget: u32) -> Option<&SearchOutcome> {
        for _ in 0..budget {
            if self.outcome.is_some() {
                break;
            }
            if let Some(deepening) = &mut self.deepening {
                let result = deepening.advance(
                    self.initial.as_ref(),
                    self.property.as_deref(),
                    &mut self.system,
                    &mut self.world_pool,
                );
                self.outcome = result.map(|outcome| match outcome {
                    DeepeningOutcome::Exhausted => SearchOutcome::Exhausted,
                    DeepeningOutcome::LimitReached => SearchOutcome::LimitReached,
                    DeepeningOutcome::Found(property, steps, actions) => {
                        let (property, limits) = (property.to_owned(), self.system.bounds().limits);
                        SearchOutcome::Found(Counterexample { property, steps, actions, limits })
                    }
                });
                continue;
            }
            let next = if self.is_depth_first { self.frontier.pop_back() } else { self.frontier.pop_front() };
            self.outcome = match next {
                Some(entry) => self.expand(entry),
                None => Some(SearchOutcome::Exhausted),
            };
        }
        self.outcome.as_ref()
    }

    /// Runs the search to completion.
    pub fn finish(&mut self) -> &SearchOutcome {
        while self.outcome.is_none() {
            self.run_for(1_024);
        }
        self.outcome.as_ref().expect("the loop exits only once the outcome is set")
    }

    fn expand(&mut self, entry: FrontierEntry) -> Option<SearchOutcome> {
        self.depth = self.depth.max(entry.depth);
        if entry.depth >= self.bounds().depth {
            self.truncated = true;
            return None;
        }
        let mut path_cache = std::mem::take(&mut self.path_cache);
        path_cache.materialize(entry.id, entry.depth, &self.parent_links, &mut self.system);
        let (parent, state) =
            (path_cache.at_depth(entry.depth.saturating_sub(1)), path_cache.at_depth(entry.depth));
        let sleep_set = entry.sleep_set.remap(&parent.transitions, &state.transitions);
        let mut successor = self.world_pool.pop().unwrap_or_else(|| self.initial.fork());
        let mut pending = (0..state.transitions.len()).filter(|index| !sleep_set.contains(*index)).peekable();
        if pending.peek().is_some() {
            self.sleep_sets.reset(state.world.as_ref(), &state.transitions, sleep_set);
        }
        let outcome =
            pending.find_map(|index| self.visit_successor(&entry, state, index, successor.as_mut()));
        self.world_pool.push(successor);
        self.path_cache = path_cache;
        outcome
    }

    /// Computes the successor of `state` under transition `index` into `world`, and enqueues it if it is new.
    fn visit_successor(
        &mut self,
        parent: &FrontierEntry,
        state: &CachedState,
        index: usize,
        world: &mut dyn AnyWorld,
    ) -> Option<SearchOutcome> {
        let (before, Transition { step, usage }) = (state.world.as_ref(), &state.transitions[index]);
        self.transition_count += 1;
        if !(world.copy_from(before) && self.system.apply(world, step)) {
            return None;
        }
        let sleep_set = if self.use_sleep_sets {
            self.sleep_sets.record(index, step, before, world)
        } else {
            SleepSet::default()
        };
        if !self.visited.insert(fingerprint(world, *usage, self.bounds().clocks)) {
            return None;
        }
        let (link, depth) = (ParentLink { parent: parent.id, transition_index: index as u16 }, parent.depth);
        let id = self.parent_links.len() as u32;
        self.parent_links.push(link);
        match self.level_sizes.get_mut(depth as usize + 1) {
            Some(count) => *count += 1,
            None => self.level_sizes.push(1),
        }
        if let Some(violated) = self.system.violation(world, self.property.as_deref()) {
            let (property, steps, actions) = (violated.to_owned(), depth + 1, self.actions_to(id));
            let limits = self.bounds().limits;
            return Some(SearchOutcome::Found(Counterexample { property, steps, actions, limits }));
        }
        if self.visited.len() as u32 >= self.bounds().states {
            return Some(SearchOutcome::LimitReached);
        }
        self.frontier.push_back(FrontierEntry { id, depth: depth + 1, sleep_set });
        None
    }

    /// Reconstructs the actions that lead to a state by replaying its transitions from the initial state.
    pub(crate) fn actions_to(&mut self, id: u32) -> Vec<Action> {
        let mut indices = vec![];
        let mut current = id;
        while current != 0 {
            let link = self.parent_links[current as usize];
            indices.push(link.transition_index);
            current = link.parent;
        }
        let (mut world, mut usage) = (self.initial.fork(), BudgetUsage::default());
        let (mut actions, mut transitions) = (vec![], vec![]);
        for index in indices.into_iter().rev() {
            self.system.enumerate(world.as_ref(), usage, &mut transitions);
            let transition = &transitions[usize::from(index)];
            usage = transition.usage;
            let applied = self.system.apply(world.as_mut(), &transition.step);
            assert!(applied, "a recorded transition failed on replay");
            actions.extend(self.system.actions(&transition.step));
        }
        actions
    }
}

/// Copies `world`, reusing an allocation from `pool` if possible.
pub(crate) fn clone_world(pool: &mut Vec<Box<dyn AnyWorld>>, world: &dyn AnyWorld) -> Box<dyn AnyWorld> {
    if let Some(mut recycled) = pool.pop()
        && recycled.copy_from(world)
    {
        return recycled;
    }
    world.fork()
}

/// Hashes everything that determines a state's future: the world, the budget usage and, if `clocks` is set,
/// the time remaining on each timer.
pub(crate) fn fingerprint(world: &dyn AnyWorld, usage: BudgetUsage, clocks: bool) -> u64 {
    let mut hasher = StableHasher::resume(world.fingerprint());
    usage.hash(&mut hasher);
    if clocks {
        let mut timers = vec![];
        world.collect_timers(&mut timers);
        let now = world.now();
        let mut remaining: Vec<_> =
            timers.iter().map(|timer| (timer.node, timer.kind, timer.due.since(now))).collect();
        remaining.sort_unstable();
        remaining.hash(&mut hasher);
    }
    hasher.finish()
}

fn validate(world: &dyn AnyWorld, property: Option<&str>, bounds: &Bounds) -> Result<(), SearchError> {
    if bounds.requests.len() > 64 {
        return Err(SearchError::TooManyRequests);
    }
    if let Some(name) = property {
        let mut invariants: Vec<String> =
            world.verdicts().into_iter().filter(|v| v.scope == Scope::Always).map(|v| v.property).collect();
        if !bounds.limits.is_empty() {
            invariants.push(Limits::PROPERTY.to_owned());
        }
        if !invariants.iter().any(|known| known == name) {
            return Err(SearchError::UnknownProperty { name: name.to_owned(), known: invariants.join(", ") });
        }
    }
    for request in &bounds.requests {
        let action = Action::Invoke(request.node, request.op.clone());
        world.fork().apply(&action).map_err(|error| SearchError::InvalidRequest {
            op: request.op.clone(),
            reason: error.to_string(),
        })?;
    }
    Ok(())
}
