//! `cargo xtask test`: runs all checks, cheapest first, and stops at the first failure.

mod protocol;

use std::fs::{self, File};
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};

use crate::setup::{self, Engine, Tool};
use crate::shell::{self, WORKSPACE_FLAGS, cargo, program, root, spawn, target_dir, which};
use crate::{tidy, web};

/// Arguments of `cargo xtask test`.
#[derive(clap::Args)]
pub struct Args {
    /// Test only this protocol, such as `raft`: its scripts, digest, faults, searches and lessons
    #[arg(conflicts_with_all = ["quick", "only"])]
    slug: Option<String>,
    /// Skip the release build and the end-to-end tests, which need a browser
    #[arg(long)]
    quick: bool,
    /// Run one part of the checks, and install only the tools that it needs
    #[arg(long, value_name = "PART", conflicts_with = "quick")]
    only: Option<Part>,
    /// Instead of testing, pin each protocol's current digest. Use this after changing a protocol on purpose
    #[arg(long, exclusive = true)]
    update_digests: bool,
}

/// A part of the checks that can run on its own machine. Together, the parts cover a full run.
#[derive(Clone, Copy, clap::ValueEnum)]
enum Part {
    /// Formatting, the project's lints and Clippy
    Lint,
    /// Native tests and doctests
    Native,
    /// The release build and the end-to-end tests
    Browser,
}

/// The site's URL during end-to-end tests. It has a base path, to catch links that only work at a host's
/// root.
const SITE_URL: &str = "http://127.0.0.1:4173/faultline/";

/// The environment variable that seeds proptest.
const PROPTEST_SEED_VAR: &str = "PROPTEST_RNG_SEED";

/// The environment variable that names the directory of optional third-party test data.
const CORPUS_VAR: &str = "FAULTLINE_CORPUS";

/// The result of a step that didn't fail.
enum Outcome {
    Passed,
    /// The step can't run on this machine, for the given reason.
    Skipped(String),
}

type Step = (&'static str, fn() -> Result<Outcome>);

const FETCH: &[Step] = &[("Dependencies", fetch_dependencies)];

const STATIC_CHECKS: &[Step] =
    &[("Formatting", check_formatting), ("Project lints", || tidy::run().map(|()| Outcome::Passed))];

const CLIPPY: &[Step] = &[("Clippy", clippy)];

const CLIPPY_AND_SETUP: &[Step] = &[("Clippy and the tools", clippy_and_setup)];

const NATIVE_TESTS: &[Step] = &[("Native tests and doctests", native_tests)];

const CORPUS_TESTS: &[Step] = &[("Third-party corpus", corpus_tests)];

const RELEASE_BUILD: &[Step] = &[("The release build and the CLI", || release_build(false))];

const RELEASE_BUILD_AND_TESTS: &[Step] =
    &[("Native tests, doctests and the release build", || release_build(true))];

const BROWSER_TESTS: &[Step] =
    &[("End-to-end tests in Chromium", chromium_tests), ("Smoke tests in Firefox and WebKit", smoke_tests)];

/// Runs `cargo xtask test`.
pub fn run(args: &Args) -> Result<()> {
    if args.update_digests {
        return shell::run(cargo_test().env("FAULTLINE_UPDATE_DIGESTS", "1").args([
            "--test",
            "all",
            "digests::",
        ]));
    }
    if let Some(slug) = &args.slug {
        return protocol::run(slug);
    }
    let start = Instant::now();
    let (tools, groups): (&[Tool], &[&[Step]]) = match args.only {
        Some(Part::Lint) => (&[], &[STATIC_CHECKS, CLIPPY]),
        // Without the npm packages, the test that compares the lab's two JavaScript hosts is skipped.
        Some(Part::Native) => (&[Tool::WebPackages], &[NATIVE_TESTS, CORPUS_TESTS]),
        Some(Part::Browser) => (setup::TEST_TOOLS, &[RELEASE_BUILD, BROWSER_TESTS]),
        None if args.quick => (&[Tool::WasmTarget], &[STATIC_CHECKS, CLIPPY, NATIVE_TESTS, CORPUS_TESTS]),
        None => {
            (&[], &[STATIC_CHECKS, CLIPPY_AND_SETUP, RELEASE_BUILD_AND_TESTS, CORPUS_TESTS, BROWSER_TESTS])
        }
    };
    setup::ensure(tools, || web::precompile(true))?;
    let steps = [FETCH, &groups.concat()].concat();
    let mut results = Vec::new();
    for (number, (name, step)) in (1..).zip(&steps) {
        println!("\n== {number} of {}: {name}", steps.len());
        let step_start = Instant::now();
        let outcome = step().with_context(|| format!("step {number} failed: {name}"))?;
        if let Outcome::Skipped(reason) = &outcome {
            println!("  skipped: {reason}");
        }
        results.push((*name, outcome, step_start.elapsed()));
    }
    print!("\n{}", summary(&results, start.elapsed()));
    Ok(())
}

fn summary(results: &[(&str, Outcome, Duration)], total: Duration) -> String {
    let skipped = results.iter().filter(|(_, outcome, _)| matches!(outcome, Outcome::Skipped(_))).count();
    let (passed, total) = (results.len() - skipped, format_duration(total));
    let mut text = match skipped {
        0 => format!("All {passed} steps passed in {total}\n"),
        _ => format!("{passed} of {} steps passed in {total}; {skipped} skipped\n", results.len()),
    };
    for (name, outcome, elapsed) in results {
        text += &match outcome {
            Outcome::Passed => format!("  {:>11}  {name}\n", format_duration(*elapsed)),
            Outcome::Skipped(reason) => format!("  {:>11}  {name}: {reason}\n", "SKIPPED"),
        };
    }
    text
}

fn format_duration(duration: Duration) -> String {
    let seconds = duration.as_secs();
    if seconds < 60 {
        format!("{:.1} s", duration.as_secs_f32())
    } else {
        format!("{} min {:02} s", seconds / 60, seconds % 60)
    }
}

fn check(command: &mut Command) -> Result<Outcome> {
    shell::run(command).map(|()| Outcome::Passed)
}

/// Fetches all dependencies, which also verifies that `Cargo.lock` is up to date.
fn fetch_dependencies() -> Result<Outcome> {
    check(cargo().args(["fetch", "--locked"]))
}

fn check_formatting() -> Result<Outcome> {
    check(cargo().args(["fmt", "--all", "--check"])).context("run `cargo fmt --all` to fix this")
}

fn clippy() -> Result<Outcome> {
    let deny_warnings = ["--", "-D", "warnings"];
    check(cargo().args(["clippy", "--locked", "--all-targets"]).args(WORKSPACE_FLAGS).args(deny_warnings))
}

/// Runs Clippy while the tools install, which mostly waits for the network.
fn clippy_and_setup() -> Result<Outcome> {
    let tools = thread::spawn(|| setup::ensure(setup::TEST_TOOLS, || web::precompile(true)));
    let outcome = clippy();
    tools.join().expect("installing tools doesn't panic").and(outcome)
}

fn cargo_test() -> Command {
    let mut command = cargo();
    command
        .args(["test", "--locked", "--no-fail-fast"])
        .args(WORKSPACE_FLAGS)
        .env_remove(protocol::PROTOCOL_VAR);
    // A fixed seed keeps the run reproducible. Failures found with other seeds become regression tests.
    if std::env::var_os(PROPTEST_SEED_VAR).is_none() {
        command.env(PROPTEST_SEED_VAR, "20260401");
    }
    command
}

fn native_tests() -> Result<Outcome> {
    check(&mut cargo_test())
}

/// Runs the tests that read third-party histories and logs, or skips them if no corpus is configured.
fn corpus_tests() -> Result<Outcome> {
    let Some(corpus) = std::env::var_os(CORPUS_VAR).filter(|path| !path.is_empty()) else {
        return Ok(Outcome::Skipped(format!("{CORPUS_VAR} isn't set (see CONTRIBUTING.md)")));
    };
    // Tests run in their crate's directory, so a relative path wouldn't resolve.
    let corpus = fs::canonicalize(corpus).with_context(|| format!("{CORPUS_VAR} must name a directory"))?;
    check(cargo_test().env(CORPUS_VAR, corpus).args(["--tests", "--", "--ignored", "corpus_"]))
}

/// Makes the release build, whose output is only shown if it fails. It's largely single-threaded, so
/// the native tests run alongside it if `with_tests` is set. Either way, this builds the CLI, which the
/// end-to-end tests compare with the browser.
fn release_build(with_tests: bool) -> Result<Outcome> {
    let log_path = target_dir().join("page.log");
    let log_file = File::create(&log_path)?;
    println!("  building the site in the background; see {}", log_path.display());
    let mut build = program(std::env::current_exe()?);
    build.args(["build", "--release", "--site", SITE_URL]).stdout(log_file.try_clone()?).stderr(log_file);
    let mut build = spawn(build.envs(with_tests.then_some((web::PARALLEL_BUILD_ENV, "1"))))?;
    // Installing browsers mostly waits for the network, and nothing needs them before the smoke tests.
    let engines = thread::spawn(setup::install_optional_engines);
    let tests = if with_tests { native_tests() } else { build_cli() };
    let engines = engines.join().expect("installing browsers doesn't panic");
    println!("  waiting for the release build");
    let status = build.wait()?;
    tests?;
    engines?;
    let log = fs::read_to_string(log_path)?;
    ensure!(status.success(), "the release build failed:\n{log}");
    // Clippy doesn't see code that is only compiled for WebAssembly, so rustc's warnings count as errors.
    ensure!(!log.contains("\nwarning: `faultline"), "the release build has warnings:\n{log}");
    Ok(Outcome::Passed)
}

fn build_cli() -> Result<Outcome> {
    shell::build("faultline", &WORKSPACE_FLAGS).map(|_| Outcome::Passed)
}

fn chromium_tests() -> Result<Outcome> {
    let chrome = setup::chrome().context("Chromium not found; run `cargo xtask setup`")?;
    shell::run(npx()?.args(["tsc", "--noEmit"]))?;
    check(playwright()?.env("FAULTLINE_CHROME", chrome))
}

/// Runs the tests in `e2e/engines` in all installed engines at once, since they mostly wait. The step counts as
/// skipped if any engine is missing.
fn smoke_tests() -> Result<Outcome> {
    let engines = [Engine::Firefox, Engine::WebKit];
    let (mut command, mut missing) = (playwright()?, vec![]);
    command.args(["--config", "engines"]);
    for engine in engines {
        if let Some(executable) = engine.find() {
            command.args(["--project", &engine.name().to_lowercase()]).env(engine.path_var(), executable);
        } else {
            missing.push(engine.install_hint());
        }
    }
    if missing.len() < engines.len() {
        shell::run(&mut command)?;
    }
    Ok(if missing.is_empty() { Outcome::Passed } else { Outcome::Skipped(missing.join("; ")) })
}

fn playwright() -> Result<Command> {
    let mut command = npx()?;
    command.args(["playwright", "test"]);
    command.env("FAULTLINE_SITE", SITE_URL).env("FAULTLINE_XTASK", std::env::current_exe()?);
    Ok(command)
}

fn npx() -> Result<Command> {
    let mut command = program(which("npx").context("npx not found; install Node.js 20 or later")?);
    command.current_dir(root().join("e2e"));
    Ok(command)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_does_not_count_skipped_steps_as_passed() {
        let second = Duration::from_secs(1);
        let skipped = Outcome::Skipped("not installed".to_owned());
        let results = [("Clippy", Outcome::Passed, second), ("WebKit", skipped, second)];
        let text = summary(&results, second * 61);
        assert!(text.starts_with("1 of 2 steps passed in 1 min 01 s; 1 skipped\n"), "{text}");
        assert!(text.ends_with("SKIPPED  WebKit: not installed\n"), "{text}");
        assert!(summary(&results[..1], second).starts_with("All 1 steps passed"));
    }
}
