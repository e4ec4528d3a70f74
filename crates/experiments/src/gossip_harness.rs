//! Helpers shared by the gossip experiments.

use faultline_model::NodeId;
use faultline_sim::{AnyWorld, Event};

use crate::Trial;
use crate::harness::{invoke, rule_id};

/// The default length of a gossip round.
const GOSSIP_ROUND_US: f64 = 100_000.0;

/// Builds a gossip world and injects an update at the first site. Latency is a tenth of a round.
pub(crate) fn start_epidemic(trial: &Trial<'_>, sites: u16, knobs: &[(&str, &str)]) -> Box<dyn AnyWorld> {
    let mut world = trial.world("gossip", sites, &[&[("latency", "constant 10ms")], knobs].concat());
    invoke(world.as_mut(), NodeId(0), "write k1=news");
    world
}

/// Returns the current round if `event` is a site learning the update.
pub(crate) fn infection_round(world: &dyn AnyWorld, event: &Event) -> Option<f64> {
    let is_infection = rule_id(world, event) == Some("learn");
    is_infection.then(|| (event.at.0 as f64 / GOSSIP_ROUND_US).floor())
}
