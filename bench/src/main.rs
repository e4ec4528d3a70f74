//! Benchmarks Faultline's model checker against stateright.
//!
//! Both checkers exhaust the same models on one thread. Each measurement runs in a separate process so that
//! its peak memory can be measured.
//!
//! The models are Gray and Lamport's two-phase commit and single-decree Paxos with three acceptors and two
//! proposers that run one ballot each. Matching state counts confirm that the models are equivalent.

mod paxos;
#[path = "../../crates/check/tests/all/tla/mod.rs"]
mod tla;
mod two_phase;
mod two_phase_nodes;

use std::process::Command;

use faultline_check::{Bounds, Request, Search, SearchOutcome};
use faultline_model::{NodeId, Params, Protocol};
use faultline_protocols::paxos::{Knobs, Paxos};
use faultline_sim::{AnyWorld, Setup, World};
use stateright::{Checker, Model};

/// The number of resource managers, which gives 4⁷ + 6⁷ + 2⁷ states.
const RESOURCE_MANAGERS: u64 = 7;

/// The number of times each benchmark runs. The median is printed.
const ROUNDS: usize = 5;

const BENCHMARKS: [(&str, fn() -> u64); 8] = [
    ("two-phase commit   faultline, single node", || {
        run_faultline(
            &tla::world(RESOURCE_MANAGERS, tla::HashOrder::ByNumber),
            "consistent",
            two_phase_bounds(),
        )
    }),
    ("two-phase commit   faultline", || run_faultline(&two_phase_world(), "consistent", two_phase_bounds())),
    ("two-phase commit   faultline, no sleep sets", || {
        run_without_sleep_sets(&two_phase_world(), "consistent", two_phase_bounds())
    }),
    ("two-phase commit   stateright", || {
        run_stateright(two_phase::TwoPhase { managers: RESOURCE_MANAGERS as usize })
    }),
    ("paxos              faultline", || run_faultline(&paxos_world(), "agreement", paxos_bounds())),
    ("paxos              faultline, no sleep sets", || {
        run_without_sleep_sets(&paxos_world(), "agreement", paxos_bounds())
    }),
    ("paxos              stateright", || run_stateright(paxos::model())),
    ("paxos              faultline, symmetry", || {
        run_faultline(&paxos_world(), "agreement", Bounds { symmetry: true, ..paxos_bounds() })
    }),
];

fn main() {
    if let Some(index) = std::env::args().nth(1) {
        let index: usize = index.parse().expect("the argument should be a benchmark index");
        return measure(index);
    }
    let exe = std::env::current_exe().expect("failed to locate the current executable");
    // Interleave the benchmarks so that changes in machine load affect all of them equally.
    let mut runs = BENCHMARKS.map(|_| vec![]);
    for index in (0..ROUNDS).flat_map(|_| 0..BENCHMARKS.len()) {
        let output = Command::new(&exe).arg(index.to_string()).output().expect("failed to run the benchmark");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        runs[index].push(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    for mut lines in runs {
        // The time is the first column that differs, and it is right-aligned, so this sorts by time.
        lines.sort();
        print!("{}", lines[ROUNDS / 2]);
    }
}

fn measure(index: usize) {
    let (name, search) = BENCHMARKS[index];
    let states = search();
    let seconds = cpu_seconds();
    let rate = states as f64 / seconds;
    println!(
        "{name:<44} {states:>8} states {seconds:>7.2} s {rate:>10.0} states/s {:>5} MiB",
        peak_rss_mib()
    );
}

/// Returns this process's user and system CPU time in seconds. Linux reports it in 10 ms ticks.
fn cpu_seconds() -> f64 {
    let contents = std::fs::read_to_string("/proc/self/stat").unwrap_or_default();
    let after_name = contents.rsplit(')').next().unwrap_or_default();
    let ticks = |field: usize| after_name.split_whitespace().nth(field)?.parse::<f64>().ok();
    // utime and stime are fields 14 and 15 in proc(5), and the command name is field 2.
    (ticks(11).unwrap_or(0.0) + ticks(12).unwrap_or(0.0)) / 100.0
}

/// Returns this process's peak resident set size in MiB, or 0 if it is unavailable.
fn peak_rss_mib() -> u64 {
    let contents = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = contents.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap_or_default();
    line.split_whitespace().next().and_then(|kib| kib.parse::<u64>().ok()).unwrap_or(0) / 1024
}

fn finish(mut search: Search) -> u64 {
    assert_eq!(search.finish(), &SearchOutcome::Exhausted);
    assert!(!search.is_truncated());
    search.progress().states.into()
}

fn run_faultline(world: &dyn AnyWorld, property: &str, bounds: Bounds) -> u64 {
    finish(Search::new(world, Some(property), bounds).expect("the search should be valid"))
}

fn run_without_sleep_sets(world: &dyn AnyWorld, property: &str, bounds: Bounds) -> u64 {
    finish(
        Search::new(world, Some(property), bounds).expect("the search should be valid").without_sleep_sets(),
    )
}

fn run_stateright<M>(model: M) -> u64
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + std::hash::Hash + std::fmt::Debug + PartialEq + Send + Sync + 'static,
    M::Action: Clone + std::fmt::Debug + PartialEq + Send + Sync + 'static,
{
    let checker = model.checker().threads(1).spawn_bfs().join();
    checker.assert_properties();
    checker.unique_state_count() as u64
}

fn two_phase_bounds() -> Bounds {
    Bounds { timeouts: u8::MAX, depth: 3 * RESOURCE_MANAGERS as u32 + 2, ..Bounds::default() }
}

fn two_phase_world() -> World<two_phase_nodes::Manager> {
    World::with(RESOURCE_MANAGERS as usize, 1, &[])
}

fn paxos_world() -> World<Paxos> {
    let mut params = Knobs::default();
    for (knob, value) in [("learners", "0"), ("reject", "off")] {
        params.set(knob, value).expect("the knob should exist");
    }
    World::new(Setup { cast: Paxos::cast(&params, 3), params, environment: Paxos::environment(), seed: 1 })
}

fn paxos_bounds() -> Bounds {
    let request = |(node, op): (u16, &str)| Request { node: NodeId(node), op: op.to_owned() };
    let requests = [(3, "propose A"), (4, "propose B")].map(request).to_vec();
    Bounds { timeouts: 0, requests, ..Bounds::default() }
}
