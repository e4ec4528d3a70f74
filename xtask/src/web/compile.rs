//! Compiles the app and the page generator, and estimates how much of that is done.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context, Result};
use xtask::files::walk;

use super::{GENERATOR, TARGET, enable_splitting, profile};
use crate::artifacts;
use crate::progress::Progress;
use crate::shell::{capture, cargo};

/// The size of our own source code that takes as long to compile as the average third-party crate, in bytes.
const DEPENDENCY_WEIGHT: u64 = 25_000;

/// Compiles both programs with the flags that Trunk uses, so that it finds the app up to date. Calls `on_generator`
/// once the page generator is compiled.
pub fn run(release: bool, is_split: bool, progress: &Progress, mut on_generator: impl FnMut()) -> Result<()> {
    let mut pending = package_weights()?;
    let total = pending.values().sum::<u64>() as f64;
    let mut command = cargo();
    command.args(["build", "--quiet", "--target", TARGET, "--bins", "--profile", profile(release)]);
    if is_split {
        enable_splitting(&mut command);
    }
    artifacts::build(&mut command, |artifact| {
        if artifact.target.name == GENERATOR {
            on_generator();
        }
        if let Some(weight) = pending.remove(&artifact.target.name.replace('-', "_")) {
            let share = weight as f64 / total;
            if artifact.fresh { progress.skip(share) } else { progress.advance(share) }
        }
    })
    .map(drop)
}

/// Returns the relative cost of compiling each package, by the name of its crate.
fn package_weights() -> Result<BTreeMap<String, u64>> {
    let format = ["--edges", "no-dev", "--prefix", "none", "--format", "{lib};{p}"];
    let tree =
        capture(cargo().args(["tree", "--target", TARGET]).args(format)).context("cargo tree failed")?;
    let weigh = |line: &str| {
        let (library, package) = line.trim_end_matches(" (*)").split_once(';')?;
        // Only a local package is followed by its directory.
        let dir = package.split_once(" (").and_then(|(_, rest)| rest.strip_suffix(')'));
        let sources = dir.and_then(|dir| walk(&Path::new(dir).join("src")).ok()).unwrap_or_default();
        let bytes: u64 = sources.iter().flat_map(|file| file.metadata()).map(|file| file.len()).sum();
        Some((
            if library.is_empty() { "faultline_app" } else { library }.to_owned(),
            bytes.max(DEPENDENCY_WEIGHT),
        ))
    };
    Ok(tree.lines().filter_map(weigh).collect())
}
