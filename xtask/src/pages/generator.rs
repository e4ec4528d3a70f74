//! Runs the page generator, a WebAssembly program, under Node.js. Its jobs are defined in
//! `crates/site/src/generator/main.rs`.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use xtask::files::{hash, list_files};

use super::Manifest;
use crate::provenance::Provenance;
use crate::shell::{program, target_dir};

/// A verb and its arguments, most of which are paths.
type Job = Vec<PathBuf>;

/// A compiled page generator.
pub struct Generator {
    /// The path of its WebAssembly module.
    pub module: PathBuf,
}

impl Generator {
    /// Writes every page's data files to `dist`, and returns the pages. Fails if a lesson doesn't compile.
    pub(super) fn write_pages(
        &self,
        dist: &Path,
        release: bool,
        provenance: &Provenance,
    ) -> Result<Manifest> {
        let manifest = self.module.with_extension("manifest.json");
        let mut job = vec!["pages".into(), dist.into(), manifest.clone()];
        job.extend([if release { "release" } else { "development" }, &provenance.name].map(PathBuf::from));
        job.extend(provenance.repository.iter().map(PathBuf::from));
        self.run(&[job])?;
        Ok(serde_json::from_slice(&fs::read(manifest)?)?)
    }

    /// Adds a file of solutions to each puzzle, and to each lesson that has an open task.
    pub(super) fn solve_tasks(&self, dist: &Path) -> Result<()> {
        let mut jobs = vec![];
        for section in ["puzzles", "lesson"] {
            for dir in pages_with(&dist.join(section), "lesson.json")? {
                let mut versions = list_files(&dir, "json")?;
                versions.retain(|file| file.file_prefix().is_some_and(|name| name == "lesson"));
                jobs.push([vec!["solve".into(), dir], versions].concat());
            }
        }
        self.run(&jobs)
    }

    /// Draws the picture on the card of each lesson, puzzle, incident and playground that exists in the language of
    /// `catalog`, a `.mo` file, or else in English.
    ///
    /// Playing every lesson takes too long to repeat on every save, so unless `redraw` is set, this only draws those
    /// that have changed. It doesn't notice changes to the code that draws them.
    pub(super) fn draw_pictures(&self, dist: &Path, catalog: Option<&Path>, redraw: bool) -> Result<()> {
        let language =
            catalog.and_then(Path::file_stem).map_or_else(String::new, |code| format!(".{}", code.display()));
        let source = format!("lesson{language}.json");
        let (mut jobs, mut copies) = (vec![], vec![]);
        for section in ["incidents", "lesson", "puzzles", "sandbox"] {
            for dir in pages_with(&dist.join(section), &source)? {
                let cached = target_dir().join("pictures").join(hash(&fs::read(dir.join(&source))?));
                if redraw || !cached.exists() {
                    let job = ["draw".into(), section.into(), dir.join(&source), cached.clone()];
                    jobs.push(job.into_iter().chain(catalog.map(PathBuf::from)).collect());
                }
                copies.push((cached, dir.join(format!("picture{language}.svg"))));
            }
        }
        self.run(&jobs)?;
        Ok(copies.into_iter().try_for_each(|(from, to)| fs::copy(from, to).map(drop))?)
    }

    /// Runs `jobs` in parallel.
    fn run(&self, jobs: &[Job]) -> Result<()> {
        if jobs.is_empty() {
            return Ok(());
        }
        let list = self.module.with_extension("jobs.json");
        fs::write(&list, serde_json::to_vec(jobs)?)?;
        let mut node = program("node");
        node.arg("crates/site/src/generator/host.mjs").args([&self.module, &list]);
        let status = node.status().context("cannot start node")?;
        ensure!(status.success(), "the page generator failed; see the error above");
        Ok(())
    }
}

/// Returns the subdirectories of `section` that contain `file`.
fn pages_with(section: &Path, file: &str) -> Result<Vec<PathBuf>> {
    Ok(section.read_dir()?.flatten().map(|page| page.path()).filter(|dir| dir.join(file).exists()).collect())
}
