//! `cargo xtask test <slug>`: runs the tests of one protocol.

use std::fs;
use std::path::Path;
use std::time::Instant;

use anyhow::{Context, Result, ensure};

use super::native::{Suite, all_seeds};
use super::report::Report;
use crate::shell::root;

/// The environment variable that limits the tests in [`COURSE_TESTS`] to one protocol.
pub const PROTOCOL_VAR: &str = "FAULTLINE_PROTOCOL";

/// The tests that loop over every lesson, puzzle or sandbox.
const COURSE_TESTS: [&str; 6] = [
    "lessons::all_lessons_pass_all_checks",
    "puzzles::all_puzzles_can_be_played_and_solved",
    "puzzles::full_pars_and_repairs_are_proven",
    "sandbox::every_dare_is_met_by_its_solution",
    "sandbox::every_situation_and_size_starts_and_takes_its_requests",
    "sandbox::standalone_playgrounds_pass_all_checks",
];

/// The directories of handwritten tests and searches, with one module per file or subdirectory.
const TEST_DIRS: [&str; 2] = ["crates/protocols/tests/all", "crates/check/tests/all"];

/// Runs a protocol's golden scripts, digest, fault injection, playground and lessons, and every module of
/// [`TEST_DIRS`] that imports it. Fails if there is no such protocol or a test fails.
pub fn run(slug: &str) -> Result<()> {
    let start = Instant::now();
    let dir = root().join("crates/protocols/src");
    let modules = file_names(&dir)?.into_iter().filter(|name| dir.join(name).join("scripts").is_dir());
    let slugs: Vec<String> = modules.map(|module| module.replace('_', "-")).collect();
    ensure!(
        slugs.iter().any(|known| known == slug),
        "unknown protocol `{slug}`; expected one of: {}",
        slugs.join(", ")
    );
    let (module, mut report) = (slug.replace('-', "_"), Report::default());
    let (importers, (seeds_var, seeds)) = (importers(&module)?, all_seeds());
    let result = Suite::build(&["all", "fault_injection"])?.run(
        |test| {
            (!test.is_ignored || test.name.contains("full_")) && is_selected(&test.name, &module, &importers)
        },
        &[(PROTOCOL_VAR, slug), (seeds_var, &seeds)],
        &mut report,
    );
    print!("\n{}", report.summary(start.elapsed()));
    result.map(drop)
}

/// Returns `true` if the test `name` covers the protocol in `module`. `importers` are the test modules that use it.
fn is_selected(name: &str, module: &str, importers: &[String]) -> bool {
    let path = name.rsplit('/').next().unwrap_or(name);
    match path.split_once("::") {
        Some(("golden" | "digests", function)) => function == module,
        Some((parent, _)) => {
            parent == module || importers.iter().any(|it| it == parent) || COURSE_TESTS.contains(&path)
        }
        None => false,
    }
}

/// Returns the test modules that import the protocol in `module`.
fn importers(module: &str) -> Result<Vec<String>> {
    let mut importers = vec![];
    for dir in TEST_DIRS.map(|dir| root().join(dir)) {
        for name in file_names(&dir)? {
            if mentions(&dir.join(&name), &format!("faultline_protocols::{module}::"))? {
                importers.push(name.trim_end_matches(".rs").to_owned());
            }
        }
    }
    Ok(importers)
}

/// Returns `true` if the file at `path`, or any file below it, contains `text`.
fn mentions(path: &Path, text: &str) -> Result<bool> {
    if !path.is_dir() {
        return Ok(fs::read_to_string(path).is_ok_and(|content| content.contains(text)));
    }
    file_names(path)?.iter().try_fold(false, |found, name| Ok(found || mentions(&path.join(name), text)?))
}

fn file_names(dir: &Path) -> Result<Vec<String>> {
    let entries = dir.read_dir().with_context(|| format!("cannot read {}", dir.display()))?;
    let mut names: Vec<_> =
        entries.flatten().map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    Ok(names)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn selects_one_protocol_and_not_those_with_similar_names() -> Result<()> {
        let wanted = [
            "protocols/golden::paxos",
            "digests::paxos",
            "paxos::keeps_its_claims",
            "agreement_chaos::x",
            COURSE_TESTS[0],
        ];
        let others =
            ["golden::multi_paxos", "multi_paxos::keeps_its_claims", "kafka::x", "detects_disabled_rule"];
        let importers = importers("paxos")?;
        let all = wanted.into_iter().chain(others);
        assert_eq!(Vec::from_iter(all.filter(|name| is_selected(name, "paxos", &importers))), wanted);
        Ok(())
    }

    #[test]
    fn course_tests_exist() -> Result<()> {
        for (file, function) in COURSE_TESTS.iter().filter_map(|test| test.split_once("::")) {
            assert!(
                mentions(&root().join(format!("crates/verify/tests/all/{file}.rs")), function)?,
                "{function}"
            );
        }
        Ok(())
    }
}
