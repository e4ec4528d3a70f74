//! The `measure` call, a headless benchmark, and `selfTest`, a cross-platform determinism check.

use faultline_catalog as catalog;
use faultline_model::SortedMap;
use faultline_sim::{Action, AnyWorld, EventKind, Scenario, Timeline};
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;

use super::{ApiResult, to_js};
use crate::platform::lab::needs_consent;
use crate::ui::*;

/// The argument of `measure`. `nodes`, `params` and `seed` mean the same as in `load`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, default)]
struct MeasureOptions {
    protocol: String,
    deliveries: u32,
    /// Whether to record history for time travel.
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
    /// The elapsed wall-clock time.
    milliseconds: f64,
    /// The number of messages delivered.
    deliveries: u32,
    /// The total number of events.
    events: u32,
}

const MAX_DELIVERIES: u32 = 20_000_000;

/// Times the requested number of deliveries.
pub async fn measure(argument: &JsValue) -> ApiResult {
    let options: MeasureOptions = match argument.is_undefined() {
        true => MeasureOptions::default(),
        false => serde_wasm_bindgen::from_value(argument.clone())
            .map_err(|error| format!("measure expects {{protocol, deliveries, history}}: {error}"))?,
    };
    let limit = if options.history { faultline_sim::MAX_EVENTS / 2 } else { MAX_DELIVERIES };
    if options.deliveries == 0 || options.deliveries > limit {
        return Err(format!("deliveries must be between 1 and {limit}"));
    }
    let scenario = Scenario {
        protocol: options.protocol.clone(),
        nodes: options.nodes,
        seed: options.seed,
        overrides: options.params.into_iter().collect(),
        ..Scenario::default()
    };
    if needs_consent(&scenario) {
        return Err("measure doesn't run code lab programs".to_owned());
    }
    catalog::fetch(&scenario.protocol).await.map_err(|error| error.to_string())?;
    let mut world = catalog::build(&scenario).map_err(|error| error.to_string())?;
    let clock = window().performance().ok_or("this browser doesn't support the Performance API")?;
    let start = clock.now();
    let (deliveries, events) = if options.history {
        let mut timeline = Timeline::new(scenario, world);
        let mut delivered = 0;
        while delivered < options.deliveries {
            let Some(event) = timeline.step() else { break };
            delivered += u32::from(event.kind == EventKind::Delivered);
        }
        (delivered, timeline.len())
    } else {
        let delivered = deliver(world.as_mut(), options.deliveries);
        (delivered, world.event_count())
    };
    to_js(&Measurement { milliseconds: clock.now() - start, deliveries, events })
}

/// Computes a protocol's digest, for comparison with the one pinned next to its golden scripts.
pub async fn self_test(argument: &JsValue) -> ApiResult {
    let slug = argument.as_string().ok_or("selfTest expects a protocol slug")?;
    catalog::fetch(&slug).await.map_err(|error| error.to_string())?;
    to_js(&catalog::digest::combined_digest(&slug).map_err(|error| error.to_string())?)
}

/// Steps until `limit` messages have been delivered, invoking a client operation whenever the system is idle.
fn deliver(world: &mut dyn AnyWorld, limit: u32) -> u32 {
    let (mut delivered, mut turn) = (0, 0);
    while delivered < limit {
        match world.step() {
            Some(event) => delivered += u32::from(event.kind == EventKind::Delivered),
            None if !invoke_next(world, turn) => break,
            None => turn += 1,
        }
    }
    delivered
}

/// Invokes a client's next operation. Returns `false` if there is no client or it refuses.
fn invoke_next(world: &mut dyn AnyWorld, turn: usize) -> bool {
    let view = world.view();
    let client = view.nodes.iter().find(|node| !node.operations.is_empty());
    client.is_some_and(|node| {
        let operation = node.operations[turn % node.operations.len()].clone();
        world.apply(&Action::Invoke(node.node, operation)).is_ok()
    })
}
