//! Integration tests, in one binary so that they link once.

mod compare;
mod components;
mod engine;
mod files;
mod import;
mod problems;
mod theory;

use faultline_system::{Report, System, simulate};

fn system(text: &str) -> System {
    System::parse(text).unwrap_or_else(|error| panic!("{error}"))
}

/// Simulates a file with some settings changed.
fn run(text: &str, changes: &[&str]) -> Report {
    let change =
        |system: System, change: &&str| system.with(change).unwrap_or_else(|error| panic!("{error}"));
    simulate(&changes.iter().fold(system(text), change), 1)
}

fn mean(report: &Report) -> f64 {
    report.latency_ms.expect("a request succeeded").mean
}
