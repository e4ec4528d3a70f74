//! Listing and hashing the files of a build.

use std::collections::BTreeMap;
use std::fs;
use std::hash::{DefaultHasher, Hasher};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use crate::shell::{capture, program, root};

/// The files that each chunk needs, keyed by chunk name. Empty in a development build.
pub type Chunks = BTreeMap<String, Vec<String>>;

/// The file beside a split app that holds its [`Chunks`] as JSON. It isn't published.
pub const CHUNKS_FILE: &str = "chunks.json";

/// Returns the files in `dir` with the given extension, sorted by name.
pub fn list_files(dir: &Path, suffix: &str) -> Result<Vec<PathBuf>> {
    let mut files: Vec<_> = fs::read_dir(dir)
        .with_context(|| format!("failed to read {}", dir.display()))?
        .filter_map(|entry| entry.ok().map(|entry| entry.path()))
        .filter(|path| path.extension().is_some_and(|extension| extension == suffix))
        .collect();
    files.sort();
    Ok(files)
}

/// Returns all files below `dir`, sorted by path.
pub fn walk(dir: &Path) -> Result<Vec<PathBuf>> {
    let mut files = vec![];
    for entry in fs::read_dir(dir).with_context(|| format!("failed to read {}", dir.display()))? {
        let path = entry?.path();
        if path.is_dir() { files.extend(walk(&path)?) } else { files.push(path) }
    }
    files.sort();
    Ok(files)
}

/// Returns the files that Git tracks or would track, relative to the repository root.
pub fn repository_files() -> Result<Vec<String>> {
    let arguments = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
    let listing = capture(program("git").args(arguments)).context("git ls-files failed")?;
    Ok(listing.split('\0').filter(|file| root().join(file).is_file()).map(str::to_owned).collect())
}

/// Returns a 64-bit hash of `content` in hexadecimal.
pub fn hash(content: &[u8]) -> String {
    let mut hasher = DefaultHasher::new();
    hasher.write(content);
    format!("{:016x}", hasher.finish())
}
