//! Access to the repository's files, on disk or through the host of a WebAssembly program.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::{fs, io};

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

pub(super) fn repository() -> &'static dyn Repository {
    MOUNTED.get().copied().unwrap_or(&Checkout)
}

struct Checkout;

impl Repository for Checkout {
    fn read(&self, path: &str) -> io::Result<String> {
        fs::read_to_string(repository_root().join(path))
    }

    fn list(&self, path: &str) -> io::Result<Vec<String>> {
        let entries = repository_root().join(path).read_dir()?;
        entries.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned())).collect()
    }
}

/// Returns the checkout that contains the working directory, or else the one that this crate was built in.
pub(super) fn repository_root() -> &'static Path {
    static ROOT: OnceLock<PathBuf> = OnceLock::new();
    ROOT.get_or_init(|| {
        let working_dir = std::env::current_dir().unwrap_or_default();
        let crate_dir = Path::new(env!("CARGO_MANIFEST_DIR"));
        let checkout = working_dir.ancestors().find(|dir| dir.join(CONTENT_DIR).join("course.txt").is_file());
        checkout.or(crate_dir.ancestors().nth(2)).unwrap_or(crate_dir).to_owned()
    })
}
