//! The state of the latest build, which pages poll in order to show its progress or its error, and to reload.

use std::io::{BufRead, BufReader};
use std::process::Command;
use std::sync::{Mutex, MutexGuard};

use anyhow::Result;
use serde::Serialize;

/// The state that the builder shares with the server.
#[derive(Default)]
pub struct Status(Mutex<Snapshot>);

/// The reply to `live.js`.
#[derive(Clone, Default, Serialize)]
pub struct Snapshot {
    /// A number that changes with every successful build, or `None` before the first.
    pub build: Option<u64>,
    /// Whether the latest build has ended with an error.
    pub failed: bool,
    /// The latest build's output so far. It may have ANSI colors.
    pub log: String,
}

impl Status {
    pub fn snapshot(&self) -> Snapshot {
        self.lock().clone()
    }

    /// Runs a build, and returns whether it succeeded. It's a process of its own so that everything that it and its
    /// tools print can go both to the terminal and to the log.
    pub fn run(&self, build: Command) -> bool {
        let previous = self.lock().build;
        *self.lock() = Snapshot { build: previous, ..Snapshot::default() };
        let succeeded = self.record_output(build).unwrap_or_else(|error| {
            self.print(&format!("error: cannot run the build: {error:#}"));
            false
        });
        if succeeded {
            // Starting from the process ID makes open pages reload when the server is restarted.
            let number = previous.map_or(u64::from(std::process::id()) << 16, |number| number + 1);
            *self.lock() = Snapshot { build: Some(number), ..Snapshot::default() };
        } else {
            self.lock().failed = true;
        }
        succeeded
    }

    fn record_output(&self, mut build: Command) -> Result<bool> {
        let (reader, writer) = std::io::pipe()?;
        let mut child = build.stdout(writer.try_clone()?).stderr(writer).spawn()?;
        // The command holds the pipe open.
        drop(build);
        for line in BufReader::new(reader).split(b'\n') {
            self.print(&String::from_utf8_lossy(&line?));
        }
        Ok(child.wait()?.success())
    }

    fn print(&self, line: &str) {
        println!("{line}");
        self.lock().log.extend([line, "\n"]);
    }

    fn lock(&self) -> MutexGuard<'_, Snapshot> {
        self.0.lock().expect("no thread panics while it holds the lock")
    }
}
