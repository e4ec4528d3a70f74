//! The lab is not a second engine: a port of a protocol to JavaScript has exactly the state space of the original.

use faultline_check::{Bounds, Request, Search, SearchOutcome};
use faultline_model::NodeId;
use faultline_sim::{AnyWorld, Scenario};

use super::config;

pub fn javascript(leases: bool) -> Box<dyn AnyWorld> {
    let source = include_str!("cache_aside.js").replace("LEASES = true", &format!("LEASES = {leases}"));
    faultline_lab::build(&config(&source).scenario(2, 1)).unwrap()
}

fn rust(leases: bool) -> Box<dyn AnyWorld> {
    let overrides = vec![("leases".to_owned(), leases.to_string())];
    let scenario = Scenario { protocol: "cache-aside".to_owned(), overrides, ..Scenario::default() };
    faultline_catalog::build(&scenario).unwrap()
}

/// Two reads and a write, with no faults.
pub fn bounds() -> Bounds {
    let request = |(node, op): (u16, &str)| Request { node: NodeId(node), op: op.to_owned() };
    Bounds {
        requests: [(0, "read"), (1, "read"), (3, "write new")].map(request).to_vec(),
        ..Bounds::default()
    }
}

/// Returns the outcome of a search and the number of states at each depth.
pub fn search(world: &dyn AnyWorld, bounds: &Bounds) -> (SearchOutcome, Vec<u32>) {
    let mut search = Search::new(world, None, bounds.clone()).unwrap();
    (search.finish().clone(), search.level_sizes().to_vec())
}

#[test]
fn port_has_the_same_states_at_every_depth() {
    for bounds in [bounds(), Bounds { duplicates: 1, ..bounds() }] {
        let expected = search(rust(true).as_ref(), &bounds);
        assert_eq!(expected.0, SearchOutcome::Exhausted);
        assert!(expected.1.iter().sum::<u32>() > 500);
        assert_eq!(search(javascript(true).as_ref(), &bounds), expected);
    }
}

#[test]
fn port_has_the_same_shortest_counterexample() {
    let [original, port] = [rust(false), javascript(false)].map(|mut world| {
        let (SearchOutcome::Found(counterexample), states) = search(world.as_ref(), &bounds()) else {
            panic!("the stale set should be found");
        };
        for action in &counterexample.actions {
            world.apply(action).unwrap();
        }
        let reason = world.verdicts().into_iter().find(|verdict| !verdict.holds).unwrap().reason;
        (counterexample.actions, states, reason)
    });
    assert_eq!(port, original);
    assert_eq!((port.0.len(), port.2.as_str()), (8, "K holds old, but D holds new"));
}
