//! Cut off, two sites cannot both answer and be right.

use faultline_check::Bounds;
use faultline_protocols::two_sites::TwoSites;
use faultline_sim::World;

use crate::within::{self, exhausted, found, requests};

fn world(first: &str, others: &str) -> World<TwoSites> {
    within::world(2, &[("first-site", first), ("other-sites", others)])
}

fn bounds(world: &World<TwoSites>) -> Bounds {
    let requests = requests(world, &["C1: write x=red", "C2: read x"]);
    Bounds { timeouts: 2, requests, ..Bounds::default() }
}

#[test]
fn two_that_answer_while_they_do_not_hear_each_other_are_wrong() {
    let world = world("answer", "answer");
    assert_eq!(found(&world, "linearizable", bounds(&world)).steps, 8);
}

/// One that waits is enough.
#[test]
fn one_that_waits_keeps_both_right() {
    for (first, others, states) in
        [("wait", "answer", 2_405), ("answer", "wait", 4_028), ("wait", "wait", 3_423)]
    {
        let world = world(first, others);
        assert_eq!(exhausted(&world, Some("linearizable"), bounds(&world)), states, "{first} {others}");
    }
}
