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
        .filter(|path| !is_hidden(path) && path.extension().is_some_and(|extension| extension == suffix))
        .collect();
    files.sort();
    Ok(files)
}

/// Returns `true` for names such as `.DS_Store` and `._tokens.css`, which macOS leaves behind.
fn is_hidden(path: &Path) -> bool {
    path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'))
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

/// Runs Git in the repository and returns its output. Returns `None` if that fails, or if this is a source archive,
/// which may have been unpacked inside some other repository.
pub fn git(arguments: &[&str]) -> Option<String> {
    root().join(".git").exists().then(|| capture(program("git").args(arguments)))?
}

/// Returns the files that Git tracks or would track, relative to the repository root and with slashes.
pub fn repository_files() -> Result<Vec<String>> {
    match git(&["ls-files", "-z", "--cached", "--others", "--exclude-standard"]) {
        Some(listing) => {
            Ok(listing.split('\0').filter(|file| root().join(file).is_file()).map(str::to_owned).collect())
        }
        None => unignored_files(root()),
    }
}

/// Lists the sources without Git. It understands only what our `.gitignore` uses: names, and paths from the root.
fn unignored_files(root: &Path) -> Result<Vec<String>> {
    let gitignore = fs::read_to_string(root.join(".gitignore")).context("cannot read .gitignore")?;
    let ignored: Vec<&str> =
        gitignore.lines().map(|line| line.trim_end_matches('/')).chain([".git"]).collect();
    let (mut files, mut dirs) = (vec![], vec![String::new()]);
    while let Some(dir) = dirs.pop() {
        for entry in root.join(&dir).read_dir()? {
            let entry = entry?;
            let name = entry.file_name().display().to_string();
            let path = format!("{dir}{name}");
            if ignored.iter().any(|pattern| *pattern == name || pattern.strip_prefix('/') == Some(&path)) {
                continue;
            }
            if entry.file_type()?.is_dir() { dirs.push(path + "/") } else { files.push(path) }
        }
    }
    files.sort();
    Ok(files)
}

/// Returns a 64-bit hash of `content` in hexadecimal.
pub fn hash(content: &[u8]) -> String {
    let mut hasher = DefaultHasher::new();
    hasher.write(content);
    format!("{:016x}", hasher.finish())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_a_source_archive_without_its_build_output() -> Result<()> {
        let (dir, gitignore) = (tempfile::tempdir()?, fs::read_to_string(root().join(".gitignore"))?);
        assert!(!gitignore.contains(['*', '?', '[', '!']), "`unignored_files` doesn't understand wildcards");
        let sources = [".gitignore", "src/main.rs", "src/target/a.rs"];
        for file in sources.iter().chain(&["target/a", "e2e/node_modules/a", "src/.DS_Store", "a/store/b"]) {
            let path = dir.path().join(file);
            fs::create_dir_all(path.parent().context("no parent")?)?;
            fs::write(path, &gitignore)?;
        }
        assert_eq!(unignored_files(dir.path())?, sources);
        Ok(())
    }

    #[test]
    fn a_checkout_with_autocrlf_has_unix_line_endings() -> Result<()> {
        if git(&["rev-parse", "HEAD"]).is_none() {
            println!("warning: this isn't a Git repository, so the line endings of a clone aren't tested");
            return Ok(());
        }
        let dir = tempfile::tempdir()?;
        let prefix = format!("--prefix={}/", dir.path().display());
        git(&["-c", "core.autocrlf=true", "checkout-index", "--all", &prefix]).context("git failed")?;
        assert!(dir.path().join("locales/es.po").exists());
        let has_crlf = |file: &PathBuf| fs::read_to_string(file).is_ok_and(|text| text.contains("\r\n"));
        assert_eq!(walk(dir.path())?.into_iter().find(has_crlf), None);
        Ok(())
    }
}
