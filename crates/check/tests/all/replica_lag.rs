//! Who reads where the news has not come yet misses what it has written itself.

use faultline_check::Bounds;
use faultline_protocols::replica_lag::ReplicaLag;
use faultline_sim::World;

use crate::within::{self, exhausted, found, requests};

fn world(behind: &str) -> World<ReplicaLag> {
    within::world(2, &[("behind", behind)])
}

fn bounds(world: &World<ReplicaLag>) -> Bounds {
    let requests = requests(world, &["C1: write x=red", "C1: read x at S2"]);
    Bounds { timeouts: 1, requests, ..Bounds::default() }
}

/// M13's par.
#[test]
fn a_replica_that_is_not_told_what_its_client_has_seen_answers_with_something_older() {
    let world = world("answer");
    assert_eq!(found(&world, "read-your-writes", bounds(&world)).steps, 6);
}

#[test]
fn a_replica_that_is_told_waits_or_asks() {
    for (behind, states) in [("wait", 361), ("redirect", 405)] {
        let world = world(behind);
        assert_eq!(exhausted(&world, Some("read-your-writes"), bounds(&world)), states, "{behind}");
    }
}
