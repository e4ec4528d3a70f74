//! Generates the input of a random run.

use faultline_model::Duration;
use faultline_sim::Scenario;

use crate::claims::Spec;
use crate::random::Random;

/// The input of a run, in a form that stays valid when steps are deleted.
#[derive(Clone)]
pub struct Case {
    pub scenario: Scenario,
    /// The index of the claim whose assumptions the run respects, or `None` for an unconstrained run.
    pub target: Option<usize>,
    pub steps: Vec<Step>,
}

#[derive(Clone, Copy)]
pub enum Step {
    /// Applies the action that this seed picks in the current state.
    Act(u64),
    /// Runs this many events.
    Events(u32),
    /// Runs for this duration, up to a fixed number of events.
    Wait(Duration),
    /// Computes the views that the UI displays, to check that none of them panics.
    Render,
}

impl Case {
    /// Generates a case. Two seeds in three target the protocol's claims in turn; the third is unconstrained.
    pub fn generate(spec: &Spec, seed: u64) -> Case {
        let mut rng = Random::new(seed);
        let turn = (seed - seed / 3) as usize;
        let target = turn.checked_rem(spec.claims.len()).filter(|_| !seed.is_multiple_of(3));
        let claim = target.map(|index| &spec.claims[index]);
        // Change only one knob in `rarity`. Changing them all mostly yields systems in which nothing works.
        let rarity = rng.between(1, 6);
        let mut overrides = vec![];
        for knob in &spec.info.knobs {
            let allows = |value: &String| claim.is_none_or(|claim| claim.allows(knob, value));
            let prescribed = claim.and_then(|claim| rng.pick(claim.knobs.get(knob.knob.name)?));
            let should_change = rng.one_in(rarity) || !allows(&knob.default);
            let random = || (0..20).filter(|_| should_change).map(|_| rng.knob_value(knob)).find(allows);
            let value = prescribed.map(str::to_owned).or_else(random).filter(|value| *value != knob.default);
            overrides.extend(value.map(|value| (knob.knob.name.to_owned(), value)));
        }
        let (min_nodes, max_nodes) = claim.map_or((1, u16::MAX), |claim| (claim.min_nodes, claim.max_nodes));
        let max_nodes = max_nodes.min(if rng.one_in(20) { 20 } else { 5 });
        let nodes = rng.between(min_nodes.into(), max_nodes.into()) as u16;
        let mut steps = vec![];
        for _ in 0..rng.between(5, 50) {
            steps.push(Step::Act(rng.bits()));
            steps.extend(match rng.between(0, 5) {
                0 => None,
                1 | 2 => Some(Step::Events(rng.log_uniform(1, 30) as u32)),
                _ => Some(Step::Wait(Duration::millis(rng.log_uniform(1, 5_000)))),
            });
            steps.extend(rng.one_in(12).then_some(Step::Render));
        }
        let scenario = Scenario { protocol: spec.info.slug.to_owned(), nodes, seed, overrides, lesson: None };
        Case { scenario, target, steps }
    }
}
