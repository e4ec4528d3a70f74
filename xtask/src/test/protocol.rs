//! `cargo xtask test <slug>`: runs the tests of one protocol.

use std::fs;
use std::path::Path;
use std::process::Stdio;
use std::time::Instant;

use anyhow::{Context, Result, ensure};

use super::{cargo_test, format_duration};
use crate::shell::root;

/// The environment variable that limits the tests in [`COURSE_TESTS`] to one protocol.
pub const PROTOCOL_VAR: &str = "FAULTLINE_PROTOCOL";

/// The tests that loop over every lesson or every sandbox.
const COURSE_TESTS: [&str; 2] =
    ["lessons::all_lessons_pass_all_checks", "sandbox::standalone_playgrounds_pass_all_checks"];

/// The directories of handwritten tests and searches, with one module per file or subdirectory.
const TEST_DIRS: [&str; 2] = ["crates/protocols/tests/all", "crates/check/tests/all"];

/// Runs a protocol's golden scripts, digest, fault injection, playground and lessons, and every module of
/// [`TEST_DIRS`] that imports it. Fails if there is no such protocol or a test fails.
pub fn run(slug: &str) -> Result<()> {
    let start = Instant::now();
    let mut slugs = file_names(&root().join("crates/protocols/scripts"))?;
    slugs.retain(|name| !name.contains('.'));
    ensure!(
        slugs.iter().any(|known| known == slug),
        "unknown protocol `{slug}`; expected one of: {}",
        slugs.join(", ")
    );
    let command = || {
        let mut command = cargo_test();
        command.args(["--test", "all", "--test", "fault_injection"]).env(PROTOCOL_VAR, slug);
        command
    };
    let list = command().args(["--", "--list", "--format=terse"]).stderr(Stdio::inherit()).output()?;
    ensure!(list.status.success(), "the tests don't compile");
    let (list, module) = (String::from_utf8(list.stdout)?, slug.replace('-', "_"));
    let tests = select(&list, &module, &importers(&module)?);
    println!("\nRunning {} tests of {slug}", tests.len());
    let status = command().args(["--quiet", "--", "--exact"]).args(tests).status()?;
    ensure!(status.success(), "some tests of {slug} failed");
    println!("All passed in {}", format_duration(start.elapsed()));
    Ok(())
}

/// Picks the tests to run from `list`, the output of `--list`. `importers` are the test modules that use the protocol.
fn select<'a>(list: &'a str, module: &str, importers: &[String]) -> Vec<&'a str> {
    let is_selected = |test: &&str| match test.split_once("::") {
        Some(("golden" | "digests", name)) => name == module,
        Some((parent, _)) => {
            parent == module
                || importers.iter().any(|importer| importer == parent)
                || COURSE_TESTS.contains(test)
        }
        None => false,
    };
    list.lines().filter_map(|line| line.strip_suffix(": test")).filter(is_selected).collect()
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
            "golden::paxos",
            "digests::paxos",
            "paxos::keeps_its_claims",
            "agreement_chaos::x",
            COURSE_TESTS[0],
        ];
        let others =
            ["golden::multi_paxos", "multi_paxos::keeps_its_claims", "kafka::x", "detects_disabled_rule"];
        let list: String = wanted.iter().chain(&others).map(|test| format!("{test}: test\n")).collect();
        assert_eq!(select(&list, "paxos", &importers("paxos")?), wanted);
        Ok(())
    }

    #[test]
    fn course_tests_exist() -> Result<()> {
        for (file, function) in COURSE_TESTS.iter().filter_map(|test| test.split_once("::")) {
            assert!(
                mentions(&root().join(format!("crates/lessons/tests/all/{file}.rs")), function)?,
                "{function}"
            );
        }
        Ok(())
    }
}
