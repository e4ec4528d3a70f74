//! Randomized fault-injection tests for remote procedure calls.

use faultline_model::Kind;
use faultline_protocols::remote_procedure_call::RemoteProcedureCall;
use faultline_sim::{Action, AnyWorld, Disk, World};

/// Runs a workload against a bank that has a slow disk and crashes repeatedly, over a network that drops
/// and duplicates messages.
fn run_with_faults(seed: u64, overrides: &[(&str, &str)]) -> World<RemoteProcedureCall> {
    let knobs = [("clients", "3"), ("retries", "5"), ("execution-time", "15ms")];
    let environment =
        [("latency", "exponential 30ms"), ("loss", "15%"), ("duplication", "15%"), ("disk", "4ms")];
    let mut world =
        World::<RemoteProcedureCall>::with(2, seed, &[&knobs[..], &environment, overrides].concat());
    let bank = world.cast().node_with_role("bank");
    let clients: Vec<_> = world.cast().of_kind(Kind::Client).collect();
    for round in 0..40 {
        let _ = world.apply(&Action::Invoke(clients[round % clients.len()], "credit 1".to_owned()));
        for _ in 0..10 {
            world.step();
        }
        if round % 4 == 3 {
            world.apply(&Action::Crash(bank)).unwrap();
            world.apply(&Action::Restart(bank, Disk::Kept)).unwrap();
        }
    }
    while world.step().is_some() {}
    world
}

#[test]
fn durable_dedup_executes_exactly_once() {
    for seed in 0..60 {
        for threads in ["1", "3"] {
            let world = run_with_faults(seed, &[("threads", threads)]);
            assert_eq!(world.violation(None), None, "seed {seed}, {threads} threads");
            assert!(world.history().iter().all(|operation| operation.result.is_some()), "seed {seed}");
        }
    }
}

#[test]
fn missing_or_volatile_dedup_executes_twice() {
    for (dedup, min_violations) in [("off", 55), ("memory", 30)] {
        let violations = (0..60).filter(|&seed| {
            run_with_faults(seed, &[("dedup", dedup)]).violation(Some("exactly-once-effect")).is_some()
        });
        let count = violations.count();
        assert!(count >= min_violations, "{dedup}: {count} of 60");
    }
}
