//! A cache of the worlds on the path from the initial state to the state being expanded.
//!
//! The frontier stores no worlds. Each state is rebuilt by replaying the transitions that led to it. States
//! are expanded in discovery order, so consecutive ones usually share all but their last step. Replaying that
//! step costs about as much as loading a stored world from main memory, and takes almost no space.

use faultline_sim::AnyWorld;

use crate::search::ParentLink;
use crate::transition::{BudgetUsage, Transition, TransitionSystem};

/// A materialized state and its enabled transitions.
pub(crate) struct CachedState {
    id: u32,
    pub world: Box<dyn AnyWorld>,
    pub usage: BudgetUsage,
    pub transitions: Vec<Transition>,
}

/// The most recently materialized state at each depth.
#[derive(Default)]
pub(crate) struct PathCache {
    states: Vec<CachedState>,
    /// A scratch stack of the IDs that need to be replayed, with the shallowest on top.
    missing: Vec<u32>,
}

impl PathCache {
    pub fn new(initial: Box<dyn AnyWorld>, system: &mut TransitionSystem) -> PathCache {
        let mut root =
            CachedState { id: 0, world: initial, usage: BudgetUsage::default(), transitions: vec![] };
        system.enumerate(root.world.as_ref(), root.usage, &mut root.transitions);
        PathCache { states: vec![root], missing: vec![] }
    }

    /// Returns the cached state at `depth`.
    pub fn at_depth(&self, depth: u32) -> &CachedState {
        &self.states[depth as usize]
    }

    /// Materializes the state `id` at `depth` by replaying from its deepest cached ancestor.
    pub fn materialize(
        &mut self,
        mut id: u32,
        depth: u32,
        parent_links: &[ParentLink],
        system: &mut TransitionSystem,
    ) -> &CachedState {
        let mut level = depth as usize;
        while self.states.get(level).is_none_or(|state| state.id != id) {
            self.missing.push(id);
            (id, level) = (parent_links[id as usize].parent, level - 1);
        }
        while let Some(id) = self.missing.pop() {
            if level + 1 == self.states.len() {
                let world = self.states[level].world.fork();
                self.states.push(CachedState {
                    id,
                    world,
                    usage: BudgetUsage::default(),
                    transitions: vec![],
                });
            }
            let [parent, child, ..] = &mut self.states[level..] else {
                unreachable!("the child slot exists")
            };
            let transition = &parent.transitions[usize::from(parent_links[id as usize].transition_index)];
            let applied = child.world.copy_from(parent.world.as_ref())
                && system.apply(child.world.as_mut(), &transition.step);
            assert!(applied, "a recorded transition failed on replay");
            (child.id, child.usage) = (id, transition.usage);
            system.enumerate(child.world.as_ref(), child.usage, &mut child.transitions);
            level += 1;
        }
        &self.states[level]
    }
}
