//! The `faultline` command-line tool.
//!
//! The exit status is 0 if the requested check passes, 1 if it fails, and 2 for invalid arguments or input.

// Self-explanatory items are left undocumented.
#![allow(missing_docs)]

mod commands;
mod contact_sheet;
mod embedded;
mod input;
mod language;
mod memory;
mod outcome;
mod parallel_search;
mod timing;

use std::io::IsTerminal;
use std::process::ExitCode;

use clap::{Parser, Subcommand};

use outcome::{Outcome, harmless};

/// Simulate distributed protocols, inject faults and check the results.
#[derive(Debug, Parser)]
#[command(name = "faultline", version, about, disable_help_subcommand = true)]
struct Cli {
    #[command(subcommand)]
    command: Command,
    /// Print one JSON document instead of text.
    #[arg(long, global = true)]
    json: bool,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// List the lessons.
    Lessons,
    /// List the puzzles, prove their pars, measure their difficulty, or generate their variants.
    Puzzles(commands::puzzles::Args),
    /// Attack every design in a lesson's design steps, or store those attacks.
    Designs(commands::designs::Args),
    /// List the protocols with their knobs, rules and properties.
    Protocols(commands::protocols::Args),
    /// Run a lesson or protocol, and print the trace and its digest.
    Run(commands::run::Args),
    /// Print the text of a lesson, including the feedback for every answer.
    Read(commands::read::Args),
    /// Check lessons by playing their solutions and wrong answers.
    Verify(commands::verify::Args),
    /// Draw the frames of a lesson as SVG, and list their layout defects.
    Frames(commands::frames::Args),
    /// Draw one frame of every built-in scene.
    #[command(hide = true)]
    Pictures(commands::pictures::Args),
    /// Print a PO file for translating a lesson, with any existing translations filled in.
    Translate(commands::translate::Args),
    /// Check lesson files, scripts and exported runs.
    Validate(commands::validate::Args),
    /// Replay homework files and print a CSV row for each.
    Grade(commands::grade::Args),
    /// Check histories recorded by Jepsen, Maelstrom, Porcupine or Elle.
    History(commands::history::Args),
    /// Model-check a protocol within bounds and print the shortest counterexample.
    Search(commands::search::Args),
    /// List the code lab's exercises, or judge a solution written in JavaScript.
    #[command(subcommand)]
    Lab(commands::lab::Command),
    /// Test a program that speaks Maelstrom's protocol, with Maelstrom's options.
    Test(Box<faultline_maelstrom::Options>),
    /// Simulate your own system, described in a YAML file, and check its objectives.
    Simulate(commands::simulate::Args),
    /// Reproduce a published figure or table and compare it with the source.
    Experiment(commands::experiment::Args),
    /// Benchmark the simulator on this machine.
    Bench(commands::bench::Args),
}

fn main() -> ExitCode {
    // Shells on Windows leave wildcards to the program.
    let cli = Cli::parse_from(wild::args_os());
    faultline_course::content::fall_back_to(&embedded::Embedded);
    faultline_lab::register();
    faultline_lab::interpreter::install(Box::new(faultline_lab::Supervisor::default()));
    let outcome = match &cli.command {
        Command::Lessons => commands::lessons::run(cli.json),
        Command::Puzzles(args) => commands::puzzles::run(args, cli.json),
        Command::Designs(args) => commands::designs::run(args, cli.json),
        Command::Protocols(args) => commands::protocols::run(args, cli.json),
        Command::Run(args) => commands::run::run(args, cli.json),
        Command::Read(args) => commands::read::run(args, cli.json),
        Command::Verify(args) => commands::verify::run(args, cli.json),
        Command::Pictures(args) => commands::pictures::run(args),
        Command::Frames(args) => commands::frames::run(args, cli.json),
        Command::Translate(args) => commands::translate::run(args, cli.json),
        Command::Validate(args) => commands::validate::run(args, cli.json),
        Command::Grade(args) => commands::grade::run(args, cli.json),
        Command::History(args) => commands::history::run(args, cli.json),
        Command::Search(args) => commands::search::run(args, cli.json),
        Command::Lab(command) => commands::lab::run(command, cli.json),
        Command::Test(options) => commands::test::run(options, cli.json),
        Command::Simulate(args) => commands::simulate::run(args, cli.json),
        Command::Experiment(args) => commands::experiment::run(args, cli.json),
        Command::Bench(args) => commands::bench::run(args, cli.json),
    };
    match outcome {
        Ok(Outcome::Pass) => ExitCode::SUCCESS,
        Ok(Outcome::Fail) => ExitCode::from(1),
        Err(report) => {
            // On a terminal, the report has colors of its own.
            let quotes_controls = report.chain().map(ToString::to_string).any(|it| harmless(&it) != it);
            let text = format!("{report:?}");
            eprintln!(
                "{}",
                if quotes_controls || !std::io::stderr().is_terminal() { harmless(&text) } else { text }
            );
            ExitCode::from(2)
        }
    }
}
