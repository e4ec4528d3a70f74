//! `measure`: how fast the engine is on this machine, without drawing; `selfTest`: whether it runs as elsewhere.

use faultline_catalogue as catalogue;
use faultline_model::SortedMap;
use faultline_sim::{Action, AnyWorld, Scenario, Timeline, What};
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;

use super::{Answer, json};
use crate::ui::*;

/// `{protocol, deliveries, history}`, and `nodes`, `params` and `seed` as for `load`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, default)]
struct MeasureOptions {
    protocol: String,
    deliveries: u32,
    /// Whether time travel keeps its record meanwhile.
    history: bool,
    nodes: u16,
    params: SortedMap<String, String>,
    seed: u64,
}

impl Default for MeasureOptions {
    fn default() -> MeasureOptions {
        MeasureOptions {
            protocol: "raft".to_owned(),
            deliveries: 100_000,
            history: false,
            nodes: 0,
            params: SortedMap::new(),
            seed: 1,
        }
    }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Measurement {
    /// How long it took, milliseconds.
    milliseconds: f64,
    /// How many messages were delivered.
    deliveries: u32,
    /// How many events there were in all.
    events: u32,
}

const MAX: u32 = 20_000_000;

/// Runs that many deliveries and says how long it took.
pub async fn measure(argument: &JsValue) -> Answer {
    let wanted: MeasureOptions = match argument.is_undefined() {
        true => MeasureOptions::default(),
        false => serde_wasm_bindgen::from_value(argument.clone())
            .map_err(|error| format!("measure takes {{protocol, deliveries, history}}: {error}"))?,
    };
    let most = if wanted.history { faultline_sim::MAX_EVENTS / 2 } else { MAX };
    if wanted.deliveries == 0 || wanted.deliveries > most {
        return Err(format!("deliveries lie between 1 and {most}"));
    }
    let scenario = Scenario {
        protocol: wanted.protocol.clone(),
        nodes: wanted.nodes,
        seed: wanted.seed,
        set: wanted.params.into_iter().collect(),
        ..Scenario::default()
    };
    catalogue::fetch(&scenario.protocol).await.map_err(|error| error.to_string())?;
    let mut world = catalogue::build(&scenario).map_err(|error| error.to_string())?;
    let clock = window().performance().ok_or("this browser has no clock to measure with")?;
    let start = clock.now();
    let (deliveries, events) = if wanted.history {
        let mut timeline = Timeline::new(scenario, world);
        let mut delivered = 0;
        while delivered < wanted.deliveries {
            let Some(event) = timeline.step() else { break };
            delivered += u32::from(event.what == What::Delivered);
        }
        (delivered, timeline.len())
    } else {
        let delivered = deliver(world.as_mut(), wanted.deliveries);
        (delivered, world.events())
    };
    json(&Measurement { milliseconds: clock.now() - start, deliveries, events })
}

/// The digest of a protocol, by its slug, as it is pinned beside the protocol's scripts.
pub async fn self_test(argument: &JsValue) -> Answer {
    let slug = argument.as_string().ok_or("selfTest takes the slug of a protocol")?;
    catalogue::fetch(&slug).await.map_err(|error| error.to_string())?;
    json(&catalogue::digest::of_all_seeds(&slug).map_err(|error| error.to_string())?)
}

/// Steps until that many messages have been delivered. A system that rests is asked for something.
fn deliver(world: &mut dyn AnyWorld, most: u32) -> u32 {
    let (mut delivered, mut turn) = (0, 0);
    while delivered < most {
        match world.step() {
            Some(event) => delivered += u32::from(event.what == What::Delivered),
            None if !ask(world, turn) => break,
            None => turn += 1,
        }
    }
    delivered
}

/// Hands a client its next operation; false when nobody takes any.
fn ask(world: &mut dyn AnyWorld, turn: usize) -> bool {
    let view = world.view();
    let asked = view.nodes.iter().find(|node| !node.operations.is_empty());
    asked.is_some_and(|node| {
        let operation = node.operations[turn % node.operations.len()].clone();
        world.apply(&Action::Invoke(node.node, operation)).is_ok()
    })
}
