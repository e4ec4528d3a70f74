//! Model-checks leases under bounded clock drift (Gray and Cheriton, 1989). Two clients can both believe
//! they hold the lock only if the safety margin is too small for the drift. In these searches, timers fire in
//! clock order, message delays are arbitrary, and nodes never pause.

use faultline_check::Bounds;
use faultline_protocols::lease_lock::LeaseLock;
use faultline_sim::{Action, AnyWorld, World};

use crate::support;
use support::{expect_safe, expect_violation, requests, world};

/// Sets up two clients that each request a 10 s lease once. C1's clock runs fast by `drift_ppm`.
fn setup(margin: &str, drift_ppm: i32) -> (World<LeaseLock>, Bounds) {
    let mut world = world::<LeaseLock>(2, &[("retry", "0s"), ("margin", margin)]);
    let c1 = world.cast().find("C1").unwrap();
    if drift_ppm != 0 {
        world.apply(&Action::Drift(c1, drift_ppm)).unwrap();
    }
    let requests = requests(&world, &["C1: lock", "C2: lock"]);
    (world, Bounds { timeouts: 4, clocks: true, requests, ..Bounds::default() })
}

#[test]
fn sufficient_margin_keeps_single_holder() {
    for (margin, drift_ppm) in [("1ms", 0), ("1ms", 100_000), ("1200ms", -100_000)] {
        let (world, bounds) = setup(margin, drift_ppm);
        expect_safe(&world, Some("single-lock-holder"), bounds);
    }
}

#[test]
fn drift_beyond_margin_allows_two_holders() {
    let (world, bounds) = setup("900ms", -100_000);
    // C1 holds the lease for 9.1 s on its slow clock, which is 10.1 s of real time. The lease lasts 10 s.
    assert_eq!(expect_violation(&world, "single-lock-holder", bounds).steps, 7);
}

/// If timers can fire at any time, no margin is large enough.
#[test]
fn no_margin_suffices_with_unbounded_drift() {
    let (world, bounds) = setup("9s", 0);
    expect_violation(&world, "single-lock-holder", Bounds { clocks: false, ..bounds });
}
