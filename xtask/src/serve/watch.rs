//! Rebuilds the site when its sources change.
//!
//! It polls modification times, which takes a few milliseconds for this repository and works on every file system.

use std::collections::BTreeMap;
use std::io::IsTerminal;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use super::status::Status;
use crate::artifacts::COLOR_VAR;
use crate::shell::{program, root};

const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// The files and directories that the site is built from.
const SOURCES: &[&str] = &[
    "Cargo.toml",
    "assets",
    "content",
    "crates",
    "docs",
    "index.html",
    "locales",
    "scripts",
    "src",
    "style",
    "xtask",
];

/// The sources that only the page generator reads, so that changing them needs no compilation.
const PAGE_SOURCES: &[&str] = &["content", "docs", "locales", "scripts", "style"];

/// The data that is compiled in, although files like it aren't. An experiment replays the two golden scripts.
const COMPILED_SOURCES: &[&str] = &[
    "content/exercises",
    "content/problems",
    "crates/protocols/src/raft/scripts/figure-8.txt",
    "crates/protocols/src/raft/scripts/figure-8-e.txt",
    "docs/lab-api.md",
];

/// The modification time of each source file, by its path within the repository.
type Snapshot = BTreeMap<PathBuf, SystemTime>;

/// The work that a change calls for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rebuild {
    Pages,
    Everything,
}

/// Records the current state of the sources.
fn snapshot() -> Snapshot {
    let mut files = Snapshot::new();
    let mut paths: Vec<PathBuf> = SOURCES.iter().map(PathBuf::from).collect();
    while let Some(path) = paths.pop() {
        let absolute = root().join(&path);
        if let Ok(entries) = absolute.read_dir() {
            paths.extend(
                entries.flatten().map(|entry| path.join(entry.file_name())).filter(|path| is_source(path)),
            );
        } else if let Ok(modified) = absolute.metadata().and_then(|metadata| metadata.modified()) {
            files.insert(path, modified);
        }
    }
    files
}

/// Returns `false` for tests and editors' temporary files.
fn is_source(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    !(name == "tests" || name.starts_with(['.', '#']) || name.ends_with('~'))
}

fn required_rebuild(old: &Snapshot, new: &Snapshot) -> Option<Rebuild> {
    let changed = old.keys().chain(new.keys()).filter(|path| old.get(*path) != new.get(*path));
    changed.filter_map(|path| rebuild_for(path)).max()
}

/// Returns `None` for the files in a protocol's folder that aren't part of the site.
fn rebuild_for(path: &Path) -> Option<Rebuild> {
    let is_in = |sources: &[&str]| sources.iter().any(|source| path.starts_with(source));
    if is_in(COMPILED_SOURCES) {
        Some(Rebuild::Everything)
    } else if is_in(PAGE_SOURCES) || path.ends_with("presentation.yaml") {
        Some(Rebuild::Pages)
    } else if path.starts_with("crates/protocols/src") && path.extension() != Some("rs".as_ref()) {
        None
    } else {
        Some(Rebuild::Everything)
    }
}

/// The loop that keeps `dist/` up to date.
pub struct Builder {
    /// The path of this program.
    pub xtask: PathBuf,
    pub release: bool,
    pub status: Arc<Status>,
    /// The site's address.
    pub url: String,
}

impl Builder {
    /// Builds now, and after every change. A failed build leaves the previous site in place.
    pub fn run(&self) -> ! {
        let (mut built, mut failed) = (Snapshot::new(), None);
        loop {
            let current = snapshot();
            if let Some(rebuild) = required_rebuild(&built, &current) {
                let rebuild = failed.unwrap_or(rebuild).max(rebuild);
                (built, failed) = (current, (!self.build(rebuild)).then_some(rebuild));
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    /// Returns `true` if the build succeeds.
    fn build(&self, rebuild: Rebuild) -> bool {
        let mut command = program(&self.xtask);
        command.arg("build").args(self.release.then_some("--release"));
        command.args((rebuild == Rebuild::Pages).then_some("--pages-only"));
        command.envs(std::io::stdout().is_terminal().then_some((COLOR_VAR, "always")));
        let (start, is_first) = (Instant::now(), self.status.snapshot().build.is_none());
        let succeeded = self.status.run(command);
        match (succeeded, is_first) {
            (true, true) => {
                println!("\n  Faultline is ready: {}\n  Pages reload when you save a file.\n", self.url)
            }
            (true, false) => println!("  rebuilt in {:.1} s", start.elapsed().as_secs_f32()),
            (false, true) => println!("The build starts again when you save a file."),
            (false, false) => println!("Still serving the last good build."),
        }
        succeeded
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trunk_watches_the_same_sources() {
        assert!(include_str!("../../../Trunk.toml").contains(&format!("watch = {SOURCES:?}")));
    }

    #[test]
    fn compiles_only_if_code_has_changed() {
        let old = snapshot();
        let after_saving = |paths: &[&str]| {
            let mut new = old.clone();
            new.extend(paths.iter().map(|path| (path.into(), SystemTime::UNIX_EPOCH)));
            required_rebuild(&old, &new)
        };
        assert_eq!(after_saving(&[]), None);
        assert_eq!(after_saving(&["style/tokens.css", "content/new.md"]), Some(Rebuild::Pages));
        assert_eq!(after_saving(&["style/tokens.css", "src/main.rs"]), Some(Rebuild::Everything));
        assert_eq!(required_rebuild(&old, &Snapshot::new()), Some(Rebuild::Everything));
        assert!(old.contains_key(Path::new("style/tokens.css")));
        assert!(!old.contains_key(Path::new("crates/protocols/tests/all/main.rs")));
        for (path, rebuild) in [
            ("content/plan.txt", Some(Rebuild::Pages)),
            ("content/exercises/01-echo/exercise.md", Some(Rebuild::Everything)),
            ("content/problems/hot-key.yaml", Some(Rebuild::Everything)),
            ("crates/protocols/src/raft/mod.rs", Some(Rebuild::Everything)),
            ("crates/protocols/src/raft/presentation.yaml", Some(Rebuild::Pages)),
            ("crates/protocols/src/raft/scripts/figure-8.txt", Some(Rebuild::Everything)),
            ("crates/protocols/src/raft/scripts/longest-log.txt", None),
        ] {
            assert!(old.contains_key(Path::new(path)), "{path}");
            assert_eq!(after_saving(&[path]), rebuild, "{path}");
        }
    }
}
