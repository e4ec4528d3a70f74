//! Breadth-first search: the first violation found is one of the shortest. Depth-first on request, with
//! iterative deepening or without.

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};

use faultline_model::StableHasher;
use faultline_sim::{Action, AnyWorld};

use crate::answer::{Counterexample, Progress, SearchError, SearchOutcome};
use crate::bounded::Limits;
use crate::bounds::classes;
use crate::deepening::{Deepening, DeepeningOutcome};
use crate::forecast::Forecast;
use crate::moves::{Bounds, Move, Moves, Used, servers};
use crate::seen::FingerprintSet;
use crate::sleep::{Places, Settled};
use crate::trail::{Reached, Trail};

/// A search that goes on as long as its owner lets it.
pub struct Search {
    pub(crate) moves: Moves,
    /// The property that is asked about; `None` asks about all that must always hold.
    pub(crate) property: Option<String>,
    start: Box<dyn AnyWorld>,
    /// Worlds that are no longer needed: their memory is used for the next ones.
    pub(crate) spare: Vec<Box<dyn AnyWorld>>,
    pub(crate) trail: Trail,
    pub(crate) frontier: VecDeque<Open>,
    /// Depth first.
    newest_first: bool,
    /// Depth first, a step deeper each round.
    deepening: Option<Box<Deepening>>,
    /// Whether steps are left out that were taken in another order, see `sleep.rs`.
    sleeps: bool,
    settled: Settled,
    steps_taken: u64,
    pub(crate) seen: FingerprintSet,
    /// How many states were first reached after each number of steps.
    levels: Vec<u32>,
    /// How each state was first reached, by its number.
    pub(crate) origins: Vec<Origin>,
    /// Deepest level reached.
    pub(crate) depth: u32,
    /// Whether the bound on depth cut something off.
    pub(crate) cut_off: bool,
    pub(crate) verdict: Option<SearchOutcome>,
}

/// A state whose successors have not been looked at.
pub(crate) struct Open {
    pub number: u32,
    pub depth: u32,
    /// What need not be done in it, among the moves of its parent.
    pub asleep: Places,
}

/// The parent's number, and which of its moves led here.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Origin {
    pub parent: u32,
    pub place: u16,
}

impl Search {
    /// A search from where `world` stands.
    pub fn new(
        world: &dyn AnyWorld,
        property: Option<&str>,
        mut bounds: Bounds,
    ) -> Result<Search, SearchError> {
        check(world, property, &bounds)?;
        let (mut start, failing) = (world.by_hand(), servers(world));
        let classes = classes(world, &bounds, &failing);
        // An answer claims no more than was done.
        bounds.symmetry = !classes.is_empty();
        start.set_symmetry(classes);
        let mut seen = FingerprintSet::new();
        seen.insert(fingerprint(start.as_ref(), Used::default(), bounds.clocks));
        let open = Open { number: 0, depth: 0, asleep: Places::default() };
        let mut moves = Moves::new(bounds, failing);
        let verdict = moves.broken(world, property).map(|broken| {
            let (property, limits) = (broken.to_owned(), moves.bounds().limits);
            SearchOutcome::Found(Counterexample { property, steps: 0, actions: vec![], limits })
        });
        Ok(Search {
            property: property.map(str::to_owned),
            trail: Trail::from(start.fork(), &mut moves),
            start,
            // Where time passes it does so at every node.
            sleeps: !moves.bounds().clocks,
            moves,
            spare: vec![],
            frontier: VecDeque::from([open]),
            newest_first: false,
            deepening: None,
            settled: Settled::default(),
            steps_taken: 0,
            seen,
            levels: vec![1],
            origins: vec![Origin { parent: 0, place: 0 }],
            depth: 0,
            cut_off: false,
            verdict,
        })
    }

    /// The same search depth first: of the states not yet looked at, the one found last comes first. What
    /// it finds is not the shortest. A bound on depth may hide more than it would breadth first, for a
    /// state is not looked at again when it is reached in fewer steps.
    #[must_use]
    pub fn depth_first(mut self) -> Search {
        self.newest_first = true;
        self.with_every_step()
    }

    /// The same search, which also takes the steps that it has taken in another order. It finds the same, more slowly.
    #[must_use]
    pub fn with_every_step(mut self) -> Search {
        self.sleeps = false;
        self
    }

    /// How many states were first reached after each number of steps; all of them but the last are complete.
    pub fn levels(&self) -> &[u32] {
        &self.levels
    }

    /// How many steps were tried to find the states.
    pub fn steps_taken(&self) -> u64 {
        self.steps_taken
    }

    /// The same search depth first with iterative deepening: what it finds is one of the shortest, as
    /// breadth first, and it keeps no worlds but those of the run at hand; for that it looks at many
    /// states again in every round.
    #[must_use]
    pub fn deepening(mut self) -> Search {
        self.deepening = Some(Box::new(Deepening::new()));
        self.frontier.clear();
        self
    }

    /// How far it has come.
    pub fn progress(&self) -> Progress {
        if let Some(deepening) = &self.deepening {
            let (states, depth, bytes) = (deepening.states(), deepening.limit(), deepening.bytes());
            return Progress { states, depth, bytes, open: 0 };
        }
        let bytes = self.seen.bytes()
            + self.origins.len() * size_of::<Origin>()
            + self.frontier.len() * size_of::<Open>();
        let (states, open) = (self.seen.len() as u32, self.frontier.len() as u32);
        Progress { states, depth: self.depth, bytes, open }
    }

    /// The bounds that an answer holds within.
    pub fn bounds(&self) -> &Bounds {
        self.moves.bounds()
    }

    /// Whether the bound on depth kept something from being tried.
    pub fn cut_off(&self) -> bool {
        self.deepening.as_ref().map_or(self.cut_off, |deepening| deepening.cut_off())
    }

    /// What is to be expected if states go on to multiply as in the last step that was looked at in full;
    /// `None` while that stays within the bounds, and for a search depth first.
    pub fn forecast(&self) -> Option<Forecast> {
        Forecast::of(self.levels.get(..=self.depth as usize)?, self.bounds())
    }

    /// Ends a search that its owner has no memory for.
    pub fn give_up(&mut self) {
        self.verdict.get_or_insert(SearchOutcome::TooMany);
        self.frontier.clear();
        self.spare.clear();
    }

    /// Looks at the successors of at most `portion` states; the verdict once there is one.
    pub fn run_for(&mut self, portion: u32) -> Option<&SearchOutcome> {
        for _ in 0..portion {
            if self.verdict.is_some() {
                break;
            }
            if let Some(deepening) = &mut self.deepening {
                let deeper = deepening.run_for(
                    self.start.as_ref(),
                    self.property.as_deref(),
                    &mut self.moves,
                    &mut self.spare,
                );
                self.verdict = deeper.map(|deeper| match deeper {
                    DeepeningOutcome::Exhausted => SearchOutcome::Exhausted,
                    DeepeningOutcome::TooMany => SearchOutcome::TooMany,
                    DeepeningOutcome::Found(property, steps, actions) => {
                        let (property, limits) = (property.to_owned(), self.moves.bounds().limits);
                        SearchOutcome::Found(Counterexample { property, steps, actions, limits })
                    }
                });
                continue;
            }
            let next = if self.newest_first { self.frontier.pop_back() } else { self.frontier.pop_front() };
            self.verdict = match next {
                Some(open) => self.expand(open),
                None => Some(SearchOutcome::Exhausted),
            };
        }
        self.verdict.as_ref()
    }

    /// Goes on to the end.
    pub fn finish(&mut self) -> &SearchOutcome {
        while self.verdict.is_none() {
            self.run_for(1_024);
        }
        self.verdict.as_ref().expect("there is a verdict now")
    }

    fn expand(&mut self, open: Open) -> Option<SearchOutcome> {
        self.depth = self.depth.max(open.depth);
        if open.depth >= self.bounds().depth {
            self.cut_off = true;
            return None;
        }
        let mut trail = std::mem::take(&mut self.trail);
        trail.go_to(open.number, open.depth, &self.origins, &mut self.moves);
        let (parent, state) = (trail.after(open.depth.saturating_sub(1)), trail.after(open.depth));
        let asleep = open.asleep.carried(&parent.moves, &state.moves);
        let mut next = self.spare.pop().unwrap_or_else(|| self.start.fork());
        let mut awake = (0..state.moves.len()).filter(|place| !asleep.has(*place)).peekable();
        if awake.peek().is_some() {
            self.settled.begin(state.world.as_ref(), &state.moves, asleep);
        }
        let found = awake.find_map(|place| self.take(&open, state, place, next.as_mut()));
        self.spare.push(next);
        self.trail = trail;
        found
    }

    /// Makes `world` what follows a state's move at that place, and keeps it if it is new.
    fn take(
        &mut self,
        parent: &Open,
        state: &Reached,
        place: usize,
        world: &mut dyn AnyWorld,
    ) -> Option<SearchOutcome> {
        let (before, Move { step, used }) = (state.world.as_ref(), &state.moves[place]);
        self.steps_taken += 1;
        if !(world.become_copy(before) && self.moves.take(world, step)) {
            return None;
        }
        let asleep =
            if self.sleeps { self.settled.add(place, step, before, world) } else { Places::default() };
        if !self.seen.insert(fingerprint(world, *used, self.bounds().clocks)) {
            return None;
        }
        let (origin, depth) = (Origin { parent: parent.number, place: place as u16 }, parent.depth);
        let number = self.origins.len() as u32;
        self.origins.push(origin);
        match self.levels.get_mut(depth as usize + 1) {
            Some(count) => *count += 1,
            None => self.levels.push(1),
        }
        if let Some(broken) = self.moves.broken(world, self.property.as_deref()) {
            let (property, steps, actions) = (broken.to_owned(), depth + 1, self.path(number));
            let limits = self.bounds().limits;
            return Some(SearchOutcome::Found(Counterexample { property, steps, actions, limits }));
        }
        if self.seen.len() as u32 >= self.bounds().states {
            return Some(SearchOutcome::TooMany);
        }
        self.frontier.push_back(Open { number, depth: depth + 1, asleep });
        None
    }

    /// The actions that lead to a state: its moves are found again by going there.
    pub(crate) fn path(&mut self, number: u32) -> Vec<Action> {
        let mut places = vec![];
        let mut at = number;
        while at != 0 {
            let origin = self.origins[at as usize];
            places.push(origin.place);
            at = origin.parent;
        }
        let (mut world, mut used) = (self.start.fork(), Used::default());
        let (mut actions, mut listed) = (vec![], vec![]);
        for place in places.into_iter().rev() {
            self.moves.list(world.as_ref(), used, &mut listed);
            let step = &listed[usize::from(place)];
            used = step.used;
            let taken = self.moves.take(world.as_mut(), &step.step);
            assert!(taken, "what could be done once can be done again");
            actions.extend(self.moves.actions(&step.step));
        }
        actions
    }
}

/// A copy of a world, in the memory of one that is done with if there is any.
pub(crate) fn copy(spare: &mut Vec<Box<dyn AnyWorld>>, world: &dyn AnyWorld) -> Box<dyn AnyWorld> {
    if let Some(mut spare) = spare.pop()
        && spare.become_copy(world)
    {
        return spare;
    }
    world.fork()
}

/// What tells a state of a search from others: everything that can make a difference later, what is used of
/// the budget, and how long timers have left if the clocks are heeded.
pub(crate) fn fingerprint(world: &dyn AnyWorld, used: Used, clocks: bool) -> u64 {
    let mut hasher = StableHasher::resume(world.fingerprint());
    used.hash(&mut hasher);
    if clocks {
        let mut alarms = vec![];
        world.add_alarms(&mut alarms);
        let now = world.now();
        let mut left: Vec<_> =
            alarms.iter().map(|alarm| (alarm.node, alarm.kind, alarm.due.since(now))).collect();
        left.sort_unstable();
        left.hash(&mut hasher);
    }
    hasher.finish()
}

fn check(world: &dyn AnyWorld, property: Option<&str>, bounds: &Bounds) -> Result<(), SearchError> {
    if bounds.requests.len() > 64 {
        return Err(SearchError::TooManyRequests);
    }
    if let Some(name) = property {
        let mut always: Vec<String> =
            world.verdicts().into_iter().filter(|v| v.scope == "always").map(|v| v.property).collect();
        if !bounds.limits.is_empty() {
            always.push(Limits::PROPERTY.to_owned());
        }
        if !always.iter().any(|known| known == name) {
            return Err(SearchError::Property { name: name.to_owned(), known: always.join(", ") });
        }
    }
    for request in &bounds.requests {
        let action = Action::Invoke(request.node, request.op.clone());
        world.fork().apply(&action).map_err(|refused| SearchError::Request {
            op: request.op.clone(),
            reason: refused.to_string(),
        })?;
    }
    Ok(())
}
