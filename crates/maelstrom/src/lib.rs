//! Tests real programs that speak [Maelstrom's protocol], for `faultline test`.
//!
//! Unlike the rest of Faultline, this crate is native-only and runs in real time, so its runs can't be replayed
//! exactly or searched.
//!
//! It shares only the history checkers with simulated runs. The network, the clients, the services, the nemesis and
//! the workloads have no clock and do no I/O, so they're tested without processes. A node's output is untrusted:
//! lines, queues, logs and the journal all have size limits. See `docs/testing-programs.md`.
//!
//! [Maelstrom's protocol]: https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md

#![allow(
    clippy::disallowed_types,
    clippy::disallowed_methods,
    reason = "real processes run in real time, and nothing here reaches a digest"
)]

mod cleanup;
mod clients;
mod cluster;
mod error_code;
pub mod journal;
mod message;
mod nemesis;
mod network;
mod options;
mod process;
pub mod recording;
mod report;
mod runner;
mod services;
mod store;
pub mod workload;
mod workloads;

use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};
use std::{fs, io};

pub use cleanup::Cleanup;
pub use network::MessageCounts;
pub use options::{Concurrency, FaultOptions, LatencyDistribution, NemesisKind, Options, OutputOptions};
pub use report::{Latencies, Misbehavior, OperationStats, Report};
pub use runner::{Observer, Progress};
pub use store::Files;

/// A reason why a test couldn't be run. A program that starts and then misbehaves gets a [`Report`] instead.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The options are unusable.
    #[error("{0}")]
    Options(String),
    /// The program couldn't be started.
    #[error("can't run {}: {reason}", program.display())]
    Spawn {
        /// The program's path.
        program: PathBuf,
        /// The cause, and what to do about it.
        reason: String,
    },
    /// The operating system refused a process, a thread or a signal handler.
    #[error("can't start the nodes: {0}")]
    Resources(io::Error),
    /// A result couldn't be saved.
    #[error("can't write {}: {source}. Use --store to save the results elsewhere", path.display())]
    Store {
        /// The file or directory.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// A signal ended the test.
    #[error("interrupted")]
    Interrupted,
}

/// Runs one test, checks its history and saves the results. No node is left running when this returns.
///
/// # Errors
///
/// Fails if the options are unusable, the program can't be started or the results can't be saved.
pub fn run(options: &Options, cleanup: &Cleanup, observer: Observer<'_>) -> Result<Report, Error> {
    options.validate()?;
    let program = process::Program::find(&options.bin, &options.args)?;
    let files = Files::create(&options.output.store, options.workload.kind.name())?;
    // 32 bits survive tools that read JSON numbers as floats.
    let seed = options.seed.unwrap_or_else(|| RandomState::new().hash_one(()) >> 32);
    let run =
        cleanup.around(|| runner::Runner::new(options, &program, &files, seed, cleanup, observer).run())?;

    let save = |path: &Path, text: &str| fs::write(path, text).map_err(store::failed(path));
    let history = &run.clients.history;
    // The history is saved first, in case the user gives up on a slow check.
    save(&files.history, history)?;
    let report = Report::new(options, seed, &run, files);
    let recording =
        recording::write(&options.node_names(), &run.network.journal, history, &report.assessment);
    save(&report.files.recording, &recording)?;
    save(&report.files.results, &format!("{:#}\n", report.to_json()))?;
    Ok(report)
}
