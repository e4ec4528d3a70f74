//! Compiles the native tests, and runs and times any selection of them.

use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

use super::protocol::PROTOCOL_VAR;
use super::report::{Outcome, Report, TestResult};
use super::workspace_command;
use crate::artifacts::{self, Artifact};
use crate::progress::format_duration;
use crate::shell::{capture, program, root};

/// The environment variable that seeds proptest.
const PROPTEST_SEED_VAR: &str = "PROPTEST_RNG_SEED";

/// The environment variable that names the directory of optional third-party test data.
const CORPUS_VAR: &str = "FAULTLINE_CORPUS";

/// The environment variable that selects the seeds for fault injection.
const SEEDS_VAR: &str = "FAULTLINE_SEEDS";

/// The room for test names on a command line. Windows limits one to 32,767 characters, and macOS to 1 MiB.
const MAX_ARGUMENT_BYTES: usize = if cfg!(windows) { 30_000 } else { 500_000 };

/// The text in the name of an ignored test that selects the step that runs it.
const MARKERS: [&str; 7] = [CORPUS, PLAYS, FRAMES, PARS, SEARCHES, EXPERIMENTS, GENERATED];
const CORPUS: &str = "corpus_";
pub const PLAYS: &str = "full_plays";
pub const FRAMES: &str = "full_frames";
pub const PARS: &str = "full_pars";
pub const SEARCHES: &str = "full_searches";
pub const EXPERIMENTS: &str = "full_experiments";
pub const GENERATED: &str = "full_generated";

/// The compiled test binaries.
#[derive(Default)]
pub struct Suite {
    binaries: Vec<Binary>,
    filter: String,
    /// The number of warnings from the compiler and Clippy.
    pub warning_count: usize,
}

struct Binary {
    executable: PathBuf,
    /// The directory of its package, where Cargo would run it.
    dir: PathBuf,
    /// The prefix of its tests' names, such as `protocols/`.
    prefix: String,
    tests: Vec<Test>,
}

/// A test function.
pub struct Test {
    /// Its crate and its path, such as `protocols/golden::raft`.
    pub name: String,
    /// The Cargo target that contains it, such as `all`.
    pub target: String,
    pub is_ignored: bool,
}

/// A line of libtest's JSON output.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Event {
    event: String,
    /// Empty if the event is about the whole binary.
    name: String,
    ignore: bool,
    ignore_message: String,
    /// The test's duration in seconds.
    exec_time: f64,
    stdout: String,
}

impl Suite {
    /// Compiles and lints the integration tests named in `targets`, or all tests if it's empty. Fails if an ignored test belongs to
    /// neither tier.
    pub fn build(targets: &[&str]) -> Result<Suite> {
        let (mut command, mut compiled) = (workspace_command("build"), vec![]);
        if targets.is_empty() {
            command.args(["--tests", "--examples"]);
        } else {
            // Cargo compiles syn differently if only macros use it, and then everything that depends on a macro too.
            // `generate` uses it directly, so including that test keeps the engine from being compiled a second time.
            command.args(targets.iter().chain(&["generate"]).map(|name| format!("--test={name}")));
        }
        let warning_count = artifacts::build(&mut command, |artifact| compiled.push(artifact))?;
        compiled.retain(|artifact| artifact.profile.test);
        compiled.sort_by(|a, b| a.manifest_path.cmp(&b.manifest_path));
        let binaries = compiled.into_iter().map(Binary::new).collect::<Result<_>>()?;
        Ok(Suite { binaries, filter: String::new(), warning_count })
    }

    /// Limits every run to the tests whose name contains `filter`.
    pub fn filtered(self, filter: &str) -> Suite {
        Suite { filter: filter.to_owned(), ..self }
    }

    /// Runs the selected tests with the environment `variables`, even if they're ignored. If any fails, this still runs
    /// the rest before it returns an error.
    pub fn run(
        &self,
        select: impl Fn(&Test) -> bool + Sync,
        variables: &[(&str, &str)],
        report: &mut Report,
    ) -> Result<Outcome> {
        ensure!(self.binaries.iter().flat_map(|binary| &binary.tests).any(&select), "this step has no tests");
        let select = |test: &Test| select(test) && test.name.contains(&self.filter);
        let queue = Mutex::new(self.binaries.iter().filter(|binary| binary.tests.iter().any(select)));
        let next = || queue.lock().ok()?.next();
        let work = || {
            std::iter::from_fn(next).map(|binary| binary.run(select, variables)).collect::<Result<Vec<_>>>()
        };
        // A second binary uses the cores that the first leaves idle while its last tests finish.
        let (first, second) = thread::scope(|scope| {
            let second = scope.spawn(work);
            (work(), second.join().expect("running a binary doesn't panic"))
        });
        let results: Vec<TestResult> = first?.into_iter().chain(second?).flatten().collect();
        let (count, failed) = (results.len(), results.iter().filter(|result| !result.passed).count());
        report.add_tests(results);
        ensure!(failed == 0, "{failed} of {count} tests failed");
        Ok(if count == 0 { Outcome::Skipped("filtered out".to_owned()) } else { Outcome::Passed })
    }

    /// Runs the tests that read third-party histories and logs, or skips them if no corpus is configured.
    pub fn run_corpus(&self, report: &mut Report) -> Result<Outcome> {
        let Some(corpus) = std::env::var_os(CORPUS_VAR).filter(|path| !path.is_empty()) else {
            return Ok(Outcome::Skipped(format!("{CORPUS_VAR} isn't set (see docs/testing.md)")));
        };
        // Tests run in their crate's directory, so a relative path wouldn't resolve.
        let corpus = std::path::absolute(corpus)?;
        ensure!(corpus.is_dir(), "{CORPUS_VAR} must name a directory");
        self.run(|test| test.name.contains(CORPUS), &[(CORPUS_VAR, &corpus.to_string_lossy())], report)
    }

    /// Runs fault injection with all of its seeds.
    pub fn run_all_seeds(&self, report: &mut Report) -> Result<Outcome> {
        let (name, seeds) = all_seeds();
        self.run(|test| test.target == "fault_injection", &[(name, &seeds)], report)
    }
}

/// Returns the environment variable that selects all seeds for fault injection, unless the user has chosen others.
pub fn all_seeds() -> (&'static str, String) {
    (SEEDS_VAR, std::env::var(SEEDS_VAR).unwrap_or_else(|_| "all".to_owned()))
}

/// Builds the `faultline` command, which some browser tests compare with the app. Building it through one of its tests
/// gives the crates the same features as in the [`Suite`].
pub fn build_cli() -> Result<()> {
    Suite::build(&["cli"]).map(drop)
}

impl Binary {
    fn new(artifact: Artifact) -> Result<Binary> {
        let dir = artifact.manifest_path.parent().context("a manifest has no directory")?.to_owned();
        let name = dir.file_name().filter(|_| dir != root()).unwrap_or("app".as_ref());
        let executable = artifact.executable.context("a test has no executable")?;
        let mut binary = Binary { executable, prefix: format!("{}/", name.display()), dir, tests: vec![] };
        let list = capture(binary.command().arg("--list")).context("cannot list the tests")?;
        for event in test_events(&list) {
            let name = binary.prefix.clone() + &event.name;
            ensure!(
                !event.ignore
                    || event.ignore_message.starts_with("optional")
                    || MARKERS.iter().any(|it| name.contains(it)),
                "no tier runs {name}: put one of {MARKERS:?} in its name, or start the reason for ignoring it with `optional`"
            );
            binary.tests.push(Test { name, target: artifact.target.name.clone(), is_ignored: event.ignore });
        }
        Ok(binary)
    }

    fn command(&self) -> Command {
        let mut command = program(&self.executable);
        command.current_dir(&self.dir).env("CARGO_MANIFEST_DIR", &self.dir).env_remove(PROTOCOL_VAR);
        // libtest has no stable way to report times. The toolchain is pinned, so the format can't change unnoticed.
        command.env("RUSTC_BOOTSTRAP", "1").args(["-Zunstable-options", "--format=json", "--report-time"]);
        // A fixed seed keeps the run reproducible. Failures found with other seeds become regression tests.
        if std::env::var_os(PROPTEST_SEED_VAR).is_none() {
            command.env(PROPTEST_SEED_VAR, "20260401");
        }
        command
    }

    fn run(&self, select: impl Fn(&Test) -> bool, variables: &[(&str, &str)]) -> Result<Vec<TestResult>> {
        let selected = self.tests.iter().filter(|test| select(test));
        let names: Vec<&str> = selected.map(|test| &test.name[self.prefix.len()..]).collect();
        let longest = names.iter().map(|name| name.len()).max().unwrap_or(0);
        let mut results = vec![];
        for batch in names.chunks(MAX_ARGUMENT_BYTES / (longest + 1)) {
            results.extend(self.run_named(batch, variables)?);
        }
        Ok(results)
    }

    fn run_named(&self, names: &[&str], variables: &[(&str, &str)]) -> Result<Vec<TestResult>> {
        let mut command = self.command();
        command
            .envs(variables.iter().copied())
            .args(["--include-ignored", "--show-output", "--exact"])
            .args(names);
        let output = command.stderr(Stdio::inherit()).output()?;
        let results = read_results(&self.prefix, names, &String::from_utf8_lossy(&output.stdout));
        let (label, passed) =
            (self.prefix.clone() + &self.tests[0].target, results.iter().filter(|it| it.passed).count());
        let elapsed = format_duration(results.iter().map(|result| result.elapsed).sum());
        println!("  {label}: {passed} of {} tests passed, taking {elapsed} together", names.len());
        ensure!(output.status.success() || passed < names.len(), "{label} ended with {}", output.status);
        Ok(results)
    }
}

fn test_events(output: &str) -> impl Iterator<Item = Event> {
    output
        .lines()
        .filter_map(|line| serde_json::from_str::<Event>(line).ok())
        .filter(|event| !event.name.is_empty())
}

/// Returns the result of each test in `names`, and prints the failures and warnings. A test without a result has failed,
/// which happens if the binary aborts.
fn read_results(prefix: &str, names: &[&str], output: &str) -> Vec<TestResult> {
    let events: Vec<Event> = test_events(output).collect();
    let result = |name: &&str| {
        let last = events.iter().rfind(|event| event.name == *name);
        if let Some(event) = last.filter(|event| event.event != "ok") {
            println!("\n---- {prefix}{name} ({}) ----\n{}", event.event, event.stdout);
        } else if let Some(event) = last {
            event
                .stdout
                .lines()
                .filter(|line| line.starts_with("warning: "))
                .for_each(|line| println!("  {line}"));
        }
        TestResult {
            name: format!("{prefix}{name}"),
            passed: last.is_some_and(|event| event.event == "ok"),
            elapsed: Duration::from_secs_f64(last.map_or(0.0, |event| event.exec_time)),
        }
    };
    names.iter().map(result).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_reported_success_counts_as_passed() {
        let output = r#"{ "type": "test", "event": "started", "name": "a" }
            { "type": "test", "name": "a", "event": "ok", "exec_time": 1.5 }
            { "type": "test", "name": "b", "event": "failed", "exec_time": 0.1, "stdout": "panicked" }
            { "type": "test", "event": "started", "name": "aborts" }"#;
        let results = read_results("sim/", &["a", "b", "aborts", "never_starts"], output);
        assert_eq!(
            results[0],
            TestResult { name: "sim/a".to_owned(), passed: true, elapsed: Duration::from_millis(1500) }
        );
        assert!(results.len() == 4 && results[1..].iter().all(|result| !result.passed));
    }
}
