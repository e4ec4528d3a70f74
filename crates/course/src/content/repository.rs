//! Access to the repository's files, which are on disk, compiled in, or behind the host of a WebAssembly program.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::{fs, io};

use faultline_model::text::normalize;

use super::CONTENT_DIR;

/// A source of the repository's files. Paths are relative to its root and separated by slashes.
pub trait Repository: Sync {
    /// Returns the text of a file.
    fn read(&self, path: &str) -> io::Result<String>;

    /// Returns the names in a directory, in any order.
    fn list(&self, path: &str) -> io::Result<Vec<String>>;
}

static MOUNTED: OnceLock<&dyn Repository> = OnceLock::new();

/// Reads all files from `repository` instead of the disk, and loads the glossary, the presentations and the outline
/// from it. Later calls have no effect.
pub fn mount(repository: &'static dyn Repository) {
    MOUNTED.get_or_init(|| repository);
    crate::glossary::init(super::glossary);
    crate::init_presentations(super::presentations);
    crate::init_outline(super::outline);
}

/// Reads all files from `repository`, unless the working directory is in a checkout, whose author expects to see their
/// edits. Later calls have no effect.
pub fn fall_back_to(repository: &'static dyn Repository) {
    if checkout().is_err() {
        MOUNTED.get_or_init(|| repository);
    }
}

/// Returns the text of a file, with Unix line endings.
pub(super) fn read(path: &str) -> io::Result<String> {
    repository().read(path).map(|text| normalize(&text))
}

/// Returns the sorted names in a directory, without hidden ones such as macOS's `.DS_Store` and `._paxos.md`.
pub(super) fn sorted_names(dir: &str) -> io::Result<Vec<String>> {
    let mut names = repository().list(dir)?;
    names.retain(|name| !name.starts_with('.'));
    names.sort();
    Ok(names)
}

fn repository() -> &'static dyn Repository {
    MOUNTED.get().copied().unwrap_or(&Checkout)
}

struct Checkout;

impl Repository for Checkout {
    fn read(&self, path: &str) -> io::Result<String> {
        fs::read_to_string(checkout()?.join(path))
    }

    fn list(&self, path: &str) -> io::Result<Vec<String>> {
        let entries = checkout()?.join(path).read_dir()?;
        entries.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned())).collect()
    }
}

/// Returns the root of the checkout that contains the working directory.
pub(super) fn checkout() -> io::Result<&'static Path> {
    static ROOT: OnceLock<Option<PathBuf>> = OnceLock::new();
    let root = ROOT.get_or_init(|| {
        let has_course = |dir: &&Path| dir.join(CONTENT_DIR).join("course.txt").is_file();
        std::env::current_dir().ok()?.ancestors().find(has_course).map(Path::to_owned)
    });
    let missing = || io::Error::new(io::ErrorKind::NotFound, "this isn't a checkout of Faultline");
    root.as_deref().ok_or_else(missing)
}
