//! `cargo xtask bench`: benchmarks an optimized native build of the engine.

use anyhow::Result;

use crate::shell;

/// The arguments of `cargo xtask bench`.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Compare the model checker with stateright on the same models
    #[arg(long)]
    compare: bool,
}

/// Runs the selected benchmark.
pub fn run(args: &Args) -> Result<()> {
    if args.compare {
        return shell::run(shell::cargo().args(["run", "--release", "--manifest-path", "bench/Cargo.toml"]));
    }
    shell::run(shell::cargo().args([
        "run",
        "--profile",
        "native",
        "--package",
        "faultline-cli",
        "--",
        "bench",
    ]))
}
