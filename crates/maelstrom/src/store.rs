//! The directory in which a run's results are saved.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use serde::Serialize;

use crate::Error;

/// The locations of a run's results.
#[derive(Clone, Debug, Serialize)]
pub struct Files {
    /// The run's own directory, `<store>/<workload>/<number>`. On Unix, `<store>/latest` links to it.
    pub directory: PathBuf,
    /// The operations, in a format that `faultline history` reads.
    pub history: PathBuf,
    /// The messages, for the site's space-time diagram.
    pub recording: PathBuf,
    /// The directory that holds each node's stderr.
    pub node_logs: PathBuf,
    /// The report, as JSON.
    pub results: PathBuf,
}

impl Files {
    /// Creates a new directory, even if other tests are using the same store.
    pub(crate) fn create(store: &Path, workload: &str) -> Result<Files, Error> {
        let parent = store.join(workload);
        let entries =
            fs::create_dir_all(&parent).and_then(|()| fs::read_dir(&parent)).map_err(failed(&parent))?;
        let numbers = entries.filter_map(|entry| entry.ok()?.file_name().to_str()?.parse::<u32>().ok());
        let mut number = u64::from(numbers.max().unwrap_or(0));
        let directory = loop {
            number += 1;
            let directory = parent.join(number.to_string());
            match fs::create_dir(&directory) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
                result => break result.map_err(failed(&directory)).map(|()| directory)?,
            }
        };
        #[cfg(unix)]
        {
            // The link is only a convenience, and some file systems don't support it.
            let latest = store.join("latest");
            if latest.is_symlink() {
                let _ = fs::remove_file(&latest);
            }
            let _ = std::os::unix::fs::symlink(format!("{workload}/{number}"), latest);
        }
        let node_logs = directory.join("node-logs");
        fs::create_dir(&node_logs).map_err(failed(&node_logs))?;
        Ok(Files {
            history: directory.join("history.jsonl"),
            recording: directory.join("recording.log"),
            results: directory.join("results.json"),
            node_logs,
            directory,
        })
    }

    /// Opens a node's log for appending, so that a restart continues it.
    pub(crate) fn open_log(&self, node: &str) -> Result<File, Error> {
        let path = self.node_logs.join(format!("{node}.log"));
        File::options().create(true).append(true).open(&path).map_err(failed(&path))
    }
}

/// Returns a function that attaches `path` to an I/O error.
pub(crate) fn failed(path: &Path) -> impl FnOnce(io::Error) -> Error {
    move |source| Error::Store { path: path.to_owned(), source }
}
