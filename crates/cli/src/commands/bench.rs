//! `faultline bench`: measures the simulator's speed.

use std::fmt::Write;
use std::hint::black_box;
use std::time::Duration;

use faultline_catalog as catalog;
use faultline_sim::{AnyWorld, EventKind, Scenario, Timeline};
use miette::{IntoDiagnostic, Result};
use serde::Serialize;

use super::run::parse_knob;
use crate::outcome::{Outcome, print, print_json};
use crate::timing::timed;

/// The arguments of `faultline bench`.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The protocol to measure.
    #[arg(long, default_value = "raft")]
    protocol: String,
    /// The number of servers (default: set by the protocol).
    #[arg(long)]
    nodes: Option<u16>,
    /// Set a knob, such as `latency=constant 1ms`. Can be repeated.
    #[arg(long = "set", value_name = "KNOB=VALUE", value_parser = parse_knob)]
    set: Vec<(String, String)>,
    /// The number of messages to deliver in each measurement.
    #[arg(long, default_value_t = 2_000_000, value_parser = clap::value_parser!(u32).range(1_000..=20_000_000))]
    deliveries: u32,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Measurements {
    protocol: String,
    nodes: u16,
    deliveries: u32,
    /// Deliveries per second without recording history.
    bare_per_second: u64,
    /// Deliveries per second while recording events and checkpoints.
    with_time_travel_per_second: u64,
    /// The length of the run used to measure seeks.
    events: u32,
    /// The mean time to fork the world.
    fork_nanoseconds: u64,
    /// The mean of 200 seeks to scattered events.
    seek_mean_microseconds: u64,
    seek_longest_microseconds: u64,
    /// The mean of 200 backward steps from the end of the run.
    back_mean_microseconds: u64,
}

/// Runs the benchmarks and prints the results.
pub fn run(args: &Args, json: bool) -> Result<Outcome> {
    let default_nodes = catalog::describe(&args.protocol).into_diagnostic()?.nodes as u16;
    let nodes = args.nodes.unwrap_or(default_nodes);
    let scenario = Scenario {
        protocol: args.protocol.clone(),
        nodes,
        seed: 42,
        lesson: None,
        overrides: args.set.clone(),
    };
    let build = || catalog::build(&scenario).into_diagnostic();

    let mut bare = build()?;
    let bare_time = timed(|| deliver(bare.as_mut(), args.deliveries));
    let mut timeline = Timeline::new(scenario.clone(), build()?);
    let recording_time = timed(|| deliver_with_history(&mut timeline, args.deliveries));
    let events = timeline.len();
    let fork_time = timed(|| {
        for _ in 0..10_000 {
            black_box(bare.fork());
        }
    });

    let seeks: Vec<Duration> = (0..200u64)
        .map(|i| {
            // Multiples of the golden ratio spread the targets evenly and reproducibly over the run.
            let target = ((i.wrapping_mul(0x9e37_79b9) & 0xffff_ffff) * u64::from(events)) >> 32;
            timed(|| timeline.seek(target as u32))
        })
        .collect();
    timeline.seek(events);
    let back_time = timed(|| {
        for _ in 0..200 {
            black_box(timeline.step_back());
        }
    });

    let per_second = |time: Duration| (f64::from(args.deliveries) / time.as_secs_f64()) as u64;
    let measurements = Measurements {
        protocol: args.protocol.clone(),
        nodes,
        deliveries: args.deliveries,
        bare_per_second: per_second(bare_time),
        with_time_travel_per_second: per_second(recording_time),
        events,
        fork_nanoseconds: (fork_time.as_nanos() / 10_000) as u64,
        seek_mean_microseconds: (seeks.iter().sum::<Duration>().as_micros() / 200) as u64,
        seek_longest_microseconds: seeks.iter().max().map_or(0, |longest| longest.as_micros() as u64),
        back_mean_microseconds: (back_time.as_micros() / 200) as u64,
    };
    if json {
        print_json(&measurements)?
    } else {
        print(&format_report(&measurements))
    }
    Ok(Outcome::Pass)
}

fn format_report(measurements: &Measurements) -> String {
    let mut text = String::new();
    let mut line = |label: &str, value: String| {
        let _ = writeln!(text, "{label:<34}{value}");
    };
    line("protocol", format!("{}, {} servers", measurements.protocol, measurements.nodes));
    line("deliveries/s, no history", measurements.bare_per_second.to_string());
    line("deliveries/s, with time travel", measurements.with_time_travel_per_second.to_string());
    line("fork", format!("{} ns", measurements.fork_nanoseconds));
    let seeks = format!(
        "{} µs mean, {} µs max",
        measurements.seek_mean_microseconds, measurements.seek_longest_microseconds
    );
    line(&format!("seek in {} events", measurements.events), seeks);
    line("step back", format!("{} µs", measurements.back_mean_microseconds));
    text
}

/// Runs until `deliveries` messages have been delivered or no events remain.
fn deliver(world: &mut dyn AnyWorld, deliveries: u32) {
    let mut remaining = deliveries;
    while remaining > 0 {
        match world.step() {
            Some(event) if event.kind == EventKind::Delivered => remaining -= 1,
            Some(_) => {}
            None => return,
        }
    }
}

fn deliver_with_history(timeline: &mut Timeline, deliveries: u32) {
    let mut remaining = deliveries;
    while remaining > 0 {
        match timeline.step() {
            Some(event) if event.kind == EventKind::Delivered => remaining -= 1,
            Some(_) => {}
            None => return,
        }
    }
}
