//! Simulation tests for clock synchronization and hybrid logical clocks.

use faultline_model::{Duration, Latency, NodeId, Protocol, Purpose, Rng, Time};
use faultline_protocols::clock_synchronization::{Algorithm, ClockSynchronization, CorrectionMode, Knobs};
use faultline_sim::{Action, AnyWorld, Setup, World, run_to};

use crate::golden;

const SERVER: NodeId = NodeId(0);
const C1: NodeId = NodeId(1);

/// The script that violates the error bound stops violating it once `bound-by-round-trip` is back on.
#[test]
fn round_trip_bound_prevents_violation() {
    let script = golden::script_without::<ClockSynchronization>("assumes-symmetry", "bound-by-round-trip");
    let mut timeline = golden::timeline::<ClockSynchronization>(&script);
    script.run(&mut timeline).expect_err("the error bound should be half the round trip");
    assert_eq!(timeline.world().violation(None), None);
}

fn world(params: Knobs, seed: u64) -> World<ClockSynchronization> {
    let (cast, environment) = (ClockSynchronization::cast(&params, 2), ClockSynchronization::environment());
    World::new(Setup { cast, params, environment, seed })
}

/// Returns the offset of C1's clock from the time server's, in microseconds.
fn clock_error_us(world: &World<ClockSynchronization>) -> i64 {
    let view = world.view();
    view.nodes[C1.index()].offset - view.nodes[SERVER.index()].offset
}

/// The error is exactly half the difference between the one-way delays, so at most half the round trip.
#[test]
fn error_is_half_the_path_asymmetry() {
    for algorithm in [Algorithm::Ntp, Algorithm::Cristian] {
        for (outbound, inbound) in [(10, 50), (50, 10), (30, 30), (0, 60), (60, 0), (25, 35)] {
            let mut world = world(Knobs { algorithm, ..Knobs::default() }, 1);
            let constant = |millis| Some(Latency::Constant(Duration::millis(millis)));
            world.apply(&Action::Latency(C1, SERVER, constant(outbound))).unwrap();
            world.apply(&Action::Latency(SERVER, C1, constant(inbound))).unwrap();
            world.apply(&Action::Skew(C1, 123_456)).unwrap();
            world.apply(&Action::Skew(SERVER, -7)).unwrap();
            run_to(&mut world, Time(2_000_000));
            let expected = (outbound as i64 - inbound as i64) * 500;
            assert_eq!(clock_error_us(&world), expected, "{algorithm:?}, {outbound} ms and {inbound} ms");
            let sample = world.state(C1).sample.expect("C1 should have synchronized");
            assert_eq!((sample.delay, sample.error), (Duration::millis(60), Duration::millis(30)));
            assert!(expected.unsigned_abs() <= sample.error.0);
        }
    }
}

const RANDOM_RUNS: Purpose = Purpose::new("random runs of clock synchronisation");

/// Creates a world with random one-way latencies, clock offsets and drift rates.
fn random_world(seed: u64, correction: CorrectionMode) -> World<ClockSynchronization> {
    let algorithm = if seed.is_multiple_of(2) { Algorithm::Ntp } else { Algorithm::Cristian };
    let service_time = Duration::millis(seed % 3 * 7);
    let mut world = world(
        Knobs { algorithm, correction, service_time, poll: Duration::secs(7), ..Knobs::default() },
        seed,
    );
    let mut rng = Rng::new(seed, RANDOM_RUNS, 0, 0);
    for (from, to) in [(C1, SERVER), (SERVER, C1)] {
        let mean = Duration(rng.between(1, 80_000));
        world.apply(&Action::Latency(from, to, Some(Latency::Exponential(mean)))).unwrap();
    }
    for node in [C1, SERVER] {
        let offset = rng.between(0, 1_000_000) as i64 - 500_000;
        world.apply(&Action::Skew(node, offset)).unwrap();
    }
    // The relative drift stays within the default bound of 200 ppm.
    for node in [C1, SERVER] {
        let drift = rng.between(0, 200) as i32 - 100;
        world.apply(&Action::Drift(node, drift)).unwrap();
    }
    world
}

/// The error bound of RFC 5905 §8, widened for drift, holds at every sampled time.
#[test]
fn error_bound_holds_in_random_runs() {
    for correction in [CorrectionMode::Step, CorrectionMode::Slew] {
        let mut min_slack = f64::MAX;
        for seed in 0..40 {
            let mut world = random_world(seed, correction);
            for tick in 1..1_000 {
                // The irregular step keeps the samples from lining up with the polls.
                run_to(&mut world, Time(tick * 61_803));
                assert_eq!(world.violation(Some("within-error-bound")), None, "seed {seed}, {}", world.now());
                let Some(bound) = world.state(C1).bound(Time(tick * 61_803), world.params()) else {
                    continue;
                };
                min_slack = min_slack.min(bound.0 as f64 - clock_error_us(&world).unsigned_abs() as f64);
            }
        }
        assert!(min_slack < 2_000.0, "the bound should be tight, but the smallest slack was {min_slack} µs");
    }
}

/// Kulkarni et al. §3: hybrid timestamps respect happened-before and never lead the physical clock by more
/// than the clock skew. Physical timestamps alone often violate happened-before.
#[test]
fn hybrid_clocks_preserve_causality_but_physical_clocks_do_not() {
    let mut violations = 0;
    for seed in 0..30 {
        let knobs = [("epsilon", "250ms"), ("poll", "2s")];
        let mut world = World::<ClockSynchronization>::with(4, seed, &knobs);
        let mut rng = Rng::new(seed, RANDOM_RUNS, 1, 0);
        for (from, to) in
            (0..16).map(|pair| (NodeId(pair / 4), NodeId(pair % 4))).filter(|(from, to)| from != to)
        {
            let latency = Latency::Exponential(Duration(rng.between(500, 60_000)));
            world.apply(&Action::Latency(from, to, Some(latency))).unwrap();
        }
        for turn in 0..300 {
            run_to(&mut world, Time(turn * 11_000));
            let (from, to) = (rng.between(0, 3), rng.between(0, 3));
            let op = if from == to {
                "event".to_owned()
            } else {
                format!("send {}", world.cast().name(NodeId(to as u16)))
            };
            world.apply(&Action::Invoke(NodeId(from as u16), op)).unwrap();
            assert_eq!(world.violation(Some("hybrid-order")), None, "seed {seed}");
            assert_eq!(world.violation(Some("near-physical-time")), None, "seed {seed}");
        }
        violations += usize::from(world.violation(Some("clock-order")).is_some());
    }
    assert!(violations > 20, "{violations}");
}

/// Slewing changes the clock rate and therefore the timers, so a machine that slows down polls later.
#[test]
fn slewing_reschedules_timers() {
    let mut world = world(Knobs { correction: CorrectionMode::Slew, ..Knobs::default() }, 1);
    world.apply(&Action::Skew(C1, 1_000_000)).unwrap();
    run_to(&mut world, Time(1_060_000));
    let poll = world.view().nodes[C1.index()].timers[0].due;
    // The clock loses one second during the remaining 29.94 s.
    assert!(poll.0.abs_diff(32_000_000) <= 2, "{poll}");
    let initial_error = clock_error_us(&world);
    run_to(&mut world, Time(13_060_100));
    assert_eq!((initial_error, clock_error_us(&world).abs() <= 2), (1_000_000, true));
}
