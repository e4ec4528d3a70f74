//! Tests of the JavaScript runtime and the lab's protocol. They use the cast of the `cache-aside` workload: the readers
//! `S1` and `S2`, the cache `K` and the database `D`.

mod api;
mod browser_host;
mod cache_aside;
mod errors;
mod stage;

use faultline_lab::{Config, build, workload};
use faultline_model::NodeId;
use faultline_sim::{Action, AnyWorld, Event};

const S1: NodeId = NodeId(0);
const CACHE: NodeId = NodeId(2);

fn config(source: &str) -> Config {
    Config::new(source, workload::find("cache-aside").unwrap())
}

/// Boots `source`, followed by the handler that the workload probes.
fn boot(source: &str, seed: u64, knobs: &[(&str, &str)]) -> Box<dyn AnyWorld> {
    let peek = "export function peek(node, msg) { node.reply(msg, { type: 'peek_ok', value: null }) }";
    let mut scenario = config(&format!("{source}\n{peek}")).scenario(2, seed);
    scenario.overrides.extend(knobs.iter().map(|&(name, value)| (name.to_owned(), value.to_owned())));
    build(&scenario).unwrap()
}

/// Returns a module whose `read` handler has `body`, which starts on line 2.
fn on_read(body: &str) -> String {
    format!("export function read(node, msg) {{\n{body}\n}}")
}

fn read(world: &mut dyn AnyWorld) -> Event {
    world.apply(&Action::Invoke(S1, "read".to_owned())).unwrap()
}

/// Runs until nothing is scheduled.
fn settle(world: &mut dyn AnyWorld) {
    assert!((0..20_000).any(|_| world.step().is_none()), "the run should end");
}
