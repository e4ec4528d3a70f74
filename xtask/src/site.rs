//! The tasks that depend on the lessons, the protocols or a WebAssembly parser.
//!
//! They are in a separate binary so that `cargo xtask` compiles in seconds and keeps working when a lesson
//! is broken. `cargo xtask` builds and runs this binary on demand.

mod generate;
mod pages;
#[cfg(feature = "release")]
mod size;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use xtask::shell;

/// Run these through `cargo xtask`.
#[derive(Parser)]
enum Task {
    Pages {
        dir: PathBuf,
        #[arg(long)]
        release: bool,
        #[arg(long)]
        site: Option<String>,
    },
    Pictures {
        dir: PathBuf,
        language: String,
        #[arg(long)]
        release: bool,
    },
    Generate,
    #[cfg(feature = "release")]
    Size,
}

fn main() -> ExitCode {
    let result = match Task::parse() {
        Task::Pages { dir, release, site } => pages::run(&dir, release, site.as_deref()),
        Task::Pictures { dir, language, release } => pages::pictures::draw(&dir, &language, release),
        Task::Generate => generate::run(),
        #[cfg(feature = "release")]
        Task::Size => size::run(),
    };
    shell::exit_code(result)
}
