//! Model-checks Nakamoto consensus with one honest miner, the shop and the attacker.
//!
//! Blocks are found on request, so the search tries every order in which they can be found and delivered.

use faultline_check::Bounds;
use faultline_protocols::nakamoto::Nakamoto;
use faultline_sim::{Action, AnyWorld, World};

use crate::support::{expect_safe, expect_violation, requests, world};

/// The operations of a search: those that the attacker performs first, and those that may happen in any order.
type Operations<'a> = (&'a [&'a str], &'a [&'a str]);

fn setup(knob: (&str, &str), (prepared, concurrent): Operations<'_>) -> (World<Nakamoto>, Bounds) {
    let mut world = world::<Nakamoto>(1, &[("block-interval", "0s"), knob]);
    let attacker = world.cast().find("Attacker").unwrap();
    for &operation in prepared {
        world.apply(&Action::Invoke(attacker, operation.to_owned())).unwrap();
    }
    let requests = requests(&world, concurrent);
    (world, Bounds { requests, timeouts: 0, depth: 100, ..Bounds::default() })
}

/// Returns the length of the shortest counterexample with the first value of `knob`, and asserts that there
/// is none with the second.
fn compare(knob: &str, values: [&str; 2], property: &str, operations: Operations<'_>) -> u32 {
    let (mutant, bounds) = setup((knob, values[0]), operations);
    let steps = expect_violation(&mutant, property, bounds).steps;
    let (correct, bounds) = setup((knob, values[1]), operations);
    expect_safe(&correct, None, bounds);
    steps
}

#[test]
fn blocks_must_prove_work() {
    let concurrent = ["Attacker: forge", "Attacker: publish", "M1: mine"];
    assert_eq!(compare("check-work", ["off", "on"], "valid-proof-of-work", (&[], &concurrent)), 3);
}

#[test]
fn coins_must_be_spent_once() {
    let concurrent = ["M1: pay 1 to Ana", "Attacker: pay 1 to Bo", "M1: mine"];
    assert_eq!(compare("check-spends", ["off", "on"], "single-spend", (&[], &concurrent)), 5);
}

#[test]
fn two_secret_blocks_beat_one_confirmation_but_not_two() {
    let (prepared, concurrent) = (["attack", "mine", "mine"], ["Attacker: publish", "M1: mine", "M1: mine"]);
    assert_eq!(compare("confirmations", ["1", "2"], "payments-final", (&prepared, &concurrent)), 6);
}
