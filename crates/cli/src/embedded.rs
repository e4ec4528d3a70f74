//! The lessons, puzzles, presentations and translations that are compiled into the command.

use std::collections::BTreeSet;
use std::io;

use faultline_course::content::Repository;

/// The path and the text of each file, from `build.rs`.
static FILES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/files.rs"));

/// The repository's content at the time that the command was built.
pub struct Embedded;

impl Repository for Embedded {
    fn read(&self, path: &str) -> io::Result<String> {
        let (_, text) = FILES.iter().find(|(other, _)| *other == path).ok_or(io::ErrorKind::NotFound)?;
        Ok((*text).to_owned())
    }

    fn list(&self, path: &str) -> io::Result<Vec<String>> {
        let below = FILES.iter().filter_map(|(file, _)| file.strip_prefix(path)?.strip_prefix('/'));
        let names: BTreeSet<&str> = below.filter_map(|rest| rest.split('/').next()).collect();
        Ok(names.into_iter().map(str::to_owned).collect())
    }
}
