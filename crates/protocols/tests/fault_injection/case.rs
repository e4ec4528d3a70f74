//! Generates the input of a random run.

use faultline_model::Span;
use faultline_sim::Scenario;

use crate::claims::Spec;
use crate::random::Rng;

/// A run, in a form that stays valid when steps are deleted.
#[derive(Clone)]
pub struct Case {
    pub scenario: Scenario,
    /// The index of the claim whose assumptions the run respects. With `None`, anything goes.
    pub target: Option<usize>,
    pub steps: Vec<Step>,
}

#[derive(Clone, Copy)]
pub enum Step {
    /// Applies the action that this seed picks in the current state.
    Act(u64),
    /// Runs this many events.
    Events(u32),
    /// Runs for this long, up to a fixed number of events.
    Wait(Span),
    /// Computes everything that the interface shows.
    Render,
}

impl Case {
    /// Two of three seeds take turns targeting the protocol's claims. The third is unconstrained.
    pub fn generate(spec: &Spec, seed: u64) -> Case {
        let mut rng = Rng::new(seed);
        let turn = (seed - seed / 3) as usize;
        let target = turn.checked_rem(spec.claims.len()).filter(|_| !seed.is_multiple_of(3));
        let claim = target.map(|index| &spec.claims[index]);
        // Changing every knob at once mostly gives systems in which nothing works.
        let rarity = rng.between(1, 6);
        let mut set = vec![];
        for knob in &spec.info.knobs {
            let allows = |value: &String| claim.is_none_or(|claim| claim.allows(knob, value));
            let listed = claim.and_then(|claim| rng.pick(claim.knobs.get(knob.knob.name)?));
            let change = rng.one_in(rarity) || !allows(&knob.default);
            let random = || (0..20).filter(|_| change).map(|_| rng.knob_value(knob)).find(allows);
            let value = listed.map(str::to_owned).or_else(random).filter(|value| *value != knob.default);
            set.extend(value.map(|value| (knob.knob.name.to_owned(), value)));
        }
        let (min_nodes, max_nodes) = claim.map_or((1, u16::MAX), |claim| (claim.min_nodes, claim.max_nodes));
        let max_nodes = max_nodes.min(if rng.one_in(20) { 20 } else { 5 });
        let nodes = rng.between(min_nodes.into(), max_nodes.into()) as u16;
        let mut steps = vec![];
        for _ in 0..rng.between(5, 50) {
            steps.push(Step::Act(rng.bits()));
            steps.extend(match rng.between(0, 5) {
                0 => None,
                1 | 2 => Some(Step::Events(rng.magnitude(1, 30) as u32)),
                _ => Some(Step::Wait(Span::millis(rng.magnitude(1, 5_000)))),
            });
            steps.extend(rng.one_in(12).then_some(Step::Render));
        }
        let scenario = Scenario { protocol: spec.info.slug.to_owned(), nodes, seed, set, lesson: None };
        Case { scenario, target, steps }
    }
}
