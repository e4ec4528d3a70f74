//! Model-checks the CAP trade-off: two partitioned sites can't both stay available and be linearizable.

use faultline_check::Bounds;
use faultline_protocols::two_sites::TwoSites;
use faultline_sim::World;

use crate::support::{self, expect_safe, expect_violation, requests};

fn world(first: &str, others: &str) -> World<TwoSites> {
    support::world(2, &[("first-site", first), ("other-sites", others)])
}

fn bounds(world: &World<TwoSites>) -> Bounds {
    let requests = requests(world, &["C1: write x=red", "C2: read x"]);
    Bounds { timeouts: 2, requests, ..Bounds::default() }
}

#[test]
fn two_available_sites_violate_linearizability() {
    let world = world("answer", "answer");
    assert_eq!(expect_violation(&world, "linearizable", bounds(&world)).steps, 8);
}

#[test]
fn one_waiting_site_preserves_linearizability() {
    for (first, others) in [("wait", "answer"), ("answer", "wait"), ("wait", "wait")] {
        let world = world(first, others);
        expect_safe(&world, Some("linearizable"), bounds(&world));
    }
}

#[test]
#[ignore = "slow"]
fn full_searches_a_waiting_site_orders_its_write_after_those_it_missed() {
    let world = world("wait", "answer");
    let requests = requests(&world, &["C2: write x=red", "C1: write x=blue", "C2: read x"]);
    expect_safe(&world, Some("linearizable"), Bounds { timeouts: 2, requests, ..Bounds::default() });
}
