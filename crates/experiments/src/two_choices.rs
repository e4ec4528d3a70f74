//! What is won by looking at two servers, drawn by chance, instead of none.

use faultline_model::{Span, Time};
use faultline_sim::run_to;

use crate::drive::{count, invoke, millis, named};
use crate::{Arm, Axis, Basis, Curve, Experiment, Mark, Results, Tolerance, Trial, Unit};

/// By arm: how a server is chosen, and how many there are.
const ARMS: [(&str, u16); 4] = [("random", 1_000), ("two", 1_000), ("random", 100), ("two", 100)];

pub static EXPERIMENT: Experiment = Experiment {
    slug: "two-choices",
    protocol: "service",
    title: "One look or two",
    about: "First 1000 requests go to 1000 servers at once, as balls into boxes: how many has the fullest? Then requests \
            keep 100 servers 90 % busy, each with a second of work at random: how long do they take?",
    source: "Azar, Broder, Karlin, Upfal: Balanced Allocations. 1999; Mitzenmacher: The Power of Two Choices. 2001",
    arms: &[
        Arm::new("balls, one look"),
        Arm::new("balls, two looks"),
        Arm::new("queues, one look"),
        Arm::new("queues, two looks"),
    ],
    measures: &["requests at the fullest server, or time in units of work"],
    trials: 14,
    seed: 1,
    trial,
    x: Axis::linear("requests, or time", Unit::Number, (0.0, 12.0)),
    y: Axis::SHARE,
    curves: |results: &Results| Curve::distributions(EXPERIMENT.arms, results),
    references: Vec::new,
    claims: &[
        FULLEST.claim("1000 balls, one look", "5.53", 5.53, |results| results.of(0).mean()),
        FULLEST.claim("1000 balls, two looks", "3.01", 3.01, |results| results.of(1).mean()),
        // The theorem leaves a constant open.
        Basis { oracle: "Q5", place: "ln ln n / ln 2 + Θ(1)", ..FULLEST }.within(1.0).claim(
            "1000 balls, two looks, by the theorem",
            "2.79",
            2.79,
            |results| results.of(1).mean(),
        ),
        TAKES.claim("100 queues, one look", "9.91", 9.91, |results| results.of(2).mean()),
        Basis { tolerance: Tolerance::Within(0.08), ..TAKES }.claim(
            "100 queues, two looks",
            "2.675",
            2.675,
            |results| results.of(3).mean(),
        ),
    ],
};

const FULLEST: Basis = Basis {
    oracle: "Q6",
    // The number of the fullest varies by 0.7 from trial to trial.
    tolerance: Tolerance::Mean(0.75),
    unit: Unit::Number,
    mark: Mark::C,
    place: "simulated",
};
const TAKES: Basis = Basis { oracle: "Q7", tolerance: Tolerance::Within(0.3), ..FULLEST };

fn trial(trial: &Trial<'_>) -> Vec<f64> {
    let (choice, servers) = ARMS[trial.arm];
    if trial.arm < 2 {
        let knobs = [("choice", choice), ("every", "constant 0ms"), ("work", "constant 1s")];
        let mut world = trial.world("service", servers, &knobs);
        let clients = named(world.as_ref(), "C1");
        invoke(world.as_mut(), clients, &format!("ask {servers}"));
        run_to(world.as_mut(), Time::ZERO + Span::millis(10));
        let asked = (1..=servers).map(|server| count(world.as_ref(), "C1", &format!("behind.{server}.open")));
        return vec![asked.fold(0.0, f64::max)];
    }
    // Ninety requests a second, for 100 servers of a second each. Queues that nobody looks at swing slowly:
    // they take longer to settle, and to be measured.
    let (from, until) = if choice == "random" { (600, 1_800) } else { (100, 400) };
    let knobs = [
        ("choice", choice),
        ("every", "exponential 11111us"),
        ("work", "exponential 1s"),
        ("latency", "constant 0ms"),
    ];
    let mut world = trial.world("service", servers, &knobs);
    run_to(world.as_mut(), Time::ZERO + Span::secs(from));
    let (took, answered) = (millis(world.as_ref(), "C1", "took"), count(world.as_ref(), "C1", "answered"));
    run_to(world.as_mut(), Time::ZERO + Span::secs(until));
    let (all, in_all) = (millis(world.as_ref(), "C1", "took"), count(world.as_ref(), "C1", "answered"));
    vec![(all - took) / (in_all - answered) / 1_000.0]
}
