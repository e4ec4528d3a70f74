//! Repository automation: `cargo xtask <command>`.
//!
//! This binary installs tools, builds the site and runs the checks. It does not depend on the lessons or
//! protocols, so it compiles quickly; the work that needs them is in `crates/site`.

mod artifacts;
mod bench;
mod notices;
mod pages;
mod pictures;
mod pins;
mod progress;
mod provenance;
mod scaffold;
mod serve;
mod setup;
mod test;
mod tidy;
mod web;

use std::process::ExitCode;

use clap::{Parser, Subcommand};
use xtask::shell;

/// Development tasks for Faultline.
#[derive(Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
struct Cli {
    #[command(subcommand)]
    command: Task,
}

#[derive(Subcommand)]
enum Task {
    /// Install the tools that the other commands need
    Setup,
    /// Build the site, serve it locally, and rebuild it on every change
    Serve(serve::Args),
    /// Build the site into dist/, ready for any static host
    Build(web::Args),
    /// Run one of the hooks in Trunk.toml
    #[command(hide = true)]
    TrunkHook { stage: web::trunk::Hook },
    /// Check a commit with lints, native tests and browser tests, or a release with --full
    Test(test::Args),
    /// Run the project's custom lints
    Tidy,
    /// Update the generated documentation, the translation catalogs and the license notices
    Generate,
    /// Update content/pictures.txt, and draw the scenes that changed, before and after
    Pictures(pictures::Args),
    /// Retake the README's screenshots from the current build in dist/
    Screenshots,
    /// Print download sizes, by file and by crate
    Size,
    /// Benchmark the engine natively
    Bench(bench::Args),
    /// Scaffold a protocol's folder
    NewProtocol {
        /// The protocol's name in URLs and scripts, such as `two-phase-commit`
        slug: String,
    },
    /// Scaffold a draft lesson
    NewLesson {
        /// The lesson's name in URLs, such as `raft-elections`
        slug: String,
        /// The number of the chapter that the lesson belongs to
        #[arg(long)]
        chapter: u8,
        /// The protocol that it runs (default: the one with the lesson's slug)
        #[arg(long)]
        protocol: Option<String>,
    },
}

fn main() -> ExitCode {
    let result = match Cli::parse().command {
        Task::Setup => setup::install_all(),
        Task::Serve(args) => serve::run(&args),
        Task::Build(args) => web::run(&args),
        Task::TrunkHook { stage } => web::trunk::run_hook(stage),
        Task::Test(args) => test::run(&args),
        Task::Tidy => tidy::run(),
        Task::Generate => notices::update().and_then(|()| test::update_generated_files()),
        Task::Pictures(args) => pictures::run(&args),
        Task::Screenshots => web::screenshots(),
        Task::Size => web::print_sizes(),
        Task::Bench(args) => bench::run(&args),
        Task::NewProtocol { slug } => scaffold::protocol(&slug),
        Task::NewLesson { slug, chapter, protocol } => {
            scaffold::lesson(&slug, chapter, protocol.as_ref().unwrap_or(&slug))
        }
    };
    shell::exit_code(result)
}
