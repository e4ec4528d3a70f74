//! Randomized tests of convergence and lost writes.

use super::*;

/// Runs random writes and deletes against three replicas, calling `check` after each event of the workload
/// and once more after the cluster has settled.
fn random_run(
    seed: u64,
    knobs: &[(&str, &str)],
    loss_percent: u32,
    max_skew_us: u64,
    mut check: impl FnMut(&Cluster),
) -> Cluster {
    const PLAN: Purpose = Purpose::new("test: plan");
    let loss = format!("{loss_percent}%");
    let network = [("latency", "uniform 1ms 400ms"), ("loss", &loss)];
    let mut cluster = Cluster(World::with(3, seed, &[&network, knobs].concat()));
    let random = |step, low, high| Rng::new(seed, PLAN, 0, step).between(low, high);
    for node in 0..3 {
        cluster.apply(&Action::Skew(NodeId(node), random(900 + u64::from(node), 0, max_skew_us) as i64));
    }
    for step in 0..12 {
        let wait = Duration::millis(random(3 * step, 0, 500));
        let time = cluster.0.now() + wait;
        while cluster.0.next_due().is_some_and(|due| due <= time) {
            cluster.0.step();
            check(&cluster);
        }
        cluster.0.wait(time);
        let op = match random(3 * step + 1, 0, 4) {
            0 => "delete x".to_owned(),
            _ => format!("write x=v{step}"),
        };
        cluster.invoke(NodeId(3 + random(3 * step + 2, 0, 2) as u16), &op);
    }
    cluster.run_to(cluster.0.now() + Duration::secs(120));
    check(&cluster);
    cluster
}

#[test]
fn converges_despite_clock_skew() {
    for seed in 0..60 {
        let cluster = random_run(seed, &[("resolution", "500ms")], 0, 3_000_000, |_| ());
        let verdict = cluster.verdict("convergence");
        assert!(verdict.holds && cluster.0.view().in_flight.is_empty(), "seed {seed}: {}", verdict.reason);
    }
}

#[test]
fn anti_entropy_converges_despite_loss() {
    for seed in 0..20 {
        // About 60 rounds of anti-entropy are plenty to overcome 20% loss.
        let cluster = random_run(seed, &[("anti-entropy", "2s")], 20, 3_000_000, |_| ());
        let values: Vec<_> = (0..3).map(|node| cluster.x(NodeId(node))).collect();
        assert!(values.windows(2).all(|pair| pair[0] == pair[1]), "seed {seed}: {values:?}");
    }
}

#[test]
fn no_write_is_lost_without_skew() {
    for seed in 0..60 {
        random_run(seed, &[], 0, 0, |cluster| {
            let verdict = cluster.verdict(NO_LOST_WRITE);
            assert!(verdict.holds, "seed {seed} at {}: {}", cluster.0.now(), verdict.reason);
        });
    }
}

#[test]
fn clock_skew_loses_writes() {
    let mut violations = 0;
    for seed in 0..60 {
        let mut violated = false;
        random_run(seed, &[], 0, 3_000_000, |cluster| violated |= !cluster.holds(NO_LOST_WRITE));
        violations += u32::from(violated);
    }
    assert!(violations > 10, "{violations} of 60 runs");
}
