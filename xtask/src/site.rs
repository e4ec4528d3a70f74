//! The tasks that depend on the lessons, the protocols or a WebAssembly parser.
//!
//! They are in a separate binary so that `cargo xtask` compiles in seconds and keeps working when a lesson
//! is broken. `cargo xtask` builds and runs this binary on demand.

mod generate;
mod pages;
mod size;

use std::process::ExitCode;

use xtask::shell;

fn main() -> ExitCode {
    let result = match std::env::args().nth(1).as_deref() {
        Some("pages") => pages::run(),
        Some("generate") => generate::run(),
        Some("size") => size::run(),
        _ => Err(anyhow::anyhow!("run this through `cargo xtask`")),
    };
    shell::exit_code(result)
}
