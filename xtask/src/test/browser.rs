//! Builds the site and runs the Playwright tests in `e2e/`.

use std::fs::{self, File};
use std::net::TcpListener;
use std::path::PathBuf;
use std::process::{Child, Command};
use std::sync::LazyLock;
use std::thread::{self, JoinHandle};
use std::time::Duration;

use anyhow::{Context, Result, ensure};

use super::report::{Outcome, Report, TestResult};
use crate::setup::{self, Engine, Tool};
use crate::shell::{self, program, root, spawn, target_dir};

/// The site's URL during end-to-end tests. It has a base path, to catch links that only work at a host's root, and a
/// port that is free, so that another checkout can be tested at the same time.
static SITE_URL: LazyLock<String> = LazyLock::new(|| {
    let address = TcpListener::bind("127.0.0.1:0").and_then(|listener| listener.local_addr());
    format!("http://{}/faultline/", address.expect("the loopback interface has a free port"))
});

/// A kind of build of the site.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Build {
    /// The one that `cargo xtask serve` makes.
    Development,
    Release,
}

/// A build of the site in the background, during which the browser is installed. Dropping it abandons the build.
pub struct SiteBuild {
    process: Child,
    log: PathBuf,
    browser: Option<JoinHandle<Result<()>>>,
}

impl SiteBuild {
    /// Starts a build, whose output is only shown if it fails.
    pub fn start(build: Build) -> Result<SiteBuild> {
        // A release build prerenders pages in the browser, so it can't wait for these.
        setup::ensure(if build == Build::Release { setup::BROWSER_TOOLS } else { &[Tool::TestPackages] })?;
        let log = target_dir().join("site.log");
        let file = File::create(&log)?;
        println!("  building the site in the background; see {}", log.display());
        let mut command = program(std::env::current_exe()?);
        command.args(["build", "--site", &SITE_URL]).args((build == Build::Release).then_some("--release"));
        let process = spawn(command.stdout(file.try_clone()?).stderr(file))?;
        Ok(SiteBuild { process, log, browser: Some(thread::spawn(|| setup::ensure(setup::BROWSER_TOOLS))) })
    }

    /// Waits for the build and the browser.
    pub fn finish(mut self) -> Result<Outcome> {
        let (status, log) = (self.process.wait()?, fs::read_to_string(&self.log)?);
        ensure!(status.success(), "the build failed:\n{log}");
        // Clippy doesn't see code that is only compiled for WebAssembly, so rustc's warnings count as errors. Unlike
        // Cargo's, they point to a line.
        ensure!(
            !log.lines().any(|line| line.trim_start().starts_with("--> ")),
            "the build has warnings:\n{log}"
        );
        self.wait_for_browser().map(|()| Outcome::Passed)
    }

    fn wait_for_browser(&mut self) -> Result<()> {
        self.browser
            .take()
            .map_or(Ok(()), |thread| thread.join().expect("installing a browser doesn't panic"))
    }
}

impl Drop for SiteBuild {
    fn drop(&mut self) {
        // Its Cargo then loses its output, and stops after the crates that it's compiling.
        _ = self.process.kill();
        // A package manager shouldn't be interrupted.
        _ = self.wait_for_browser();
    }
}

/// Tests the site in `dist/`. A development build gets the tests tagged `@core`, and a release build gets all of them.
pub fn chromium(build: Build, filter: &str, report: &mut Report) -> Result<Outcome> {
    let chrome = setup::chrome().context("Chromium not found; run `cargo xtask setup`")?;
    shell::run(e2e_tool("tsc").arg("--noEmit"))?;
    let mut command = playwright(filter)?;
    command
        .args(["--config", if build == Build::Release { "playwright.config.ts" } else { "core.config.ts" }]);
    run(command.env("FAULTLINE_CHROME", chrome), report).map(|()| Outcome::Passed)
}

/// Runs the tests in `e2e/trunk`, which start the pinned Trunk as a user would.
pub fn trunk(filter: &str, report: &mut Report) -> Result<Outcome> {
    setup::ensure(&[setup::BUILD_TOOLS, setup::BROWSER_TOOLS].concat())?;
    let mut command = playwright(filter)?;
    command
        .args(["--config", "trunk"])
        .env("FAULTLINE_CHROME", setup::chrome().context("Chromium not found")?);
    // If its build failed, Trunk would serve an earlier one.
    let dist = target_dir().join("trunk-site");
    shell::remove_dir(&dist)?;
    run(command.env("TRUNK_BUILD_DIST", dist), report).map(|()| Outcome::Passed)
}

/// Runs the tests in `e2e/engines` in all installed engines at once, since they mostly wait. The step counts as
/// skipped if any engine is missing.
pub fn other_engines(filter: &str, report: &mut Report) -> Result<Outcome> {
    setup::install_optional_engines()?;
    let engines = [Engine::Firefox, Engine::WebKit];
    let (mut command, mut missing) = (playwright(filter)?, vec![]);
    command.args(["--config", "engines"]);
    for engine in engines {
        if let Some(executable) = engine.find() {
            command.args(["--project", &engine.name().to_lowercase()]).env(engine.path_var(), executable);
        } else {
            missing.push(engine.install_hint());
        }
    }
    if missing.len() < engines.len() {
        run(&mut command, report)?;
    }
    Ok(if missing.is_empty() { Outcome::Passed } else { Outcome::Skipped(missing.join("; ")) })
}

/// Runs Playwright, and adds the results from `e2e/results-reporter.ts` to `report`.
fn run(playwright: &mut Command, report: &mut Report) -> Result<()> {
    let file = target_dir().join("browser-results.json");
    fs::write(&file, "[]")?;
    let outcome = shell::run(playwright.env("FAULTLINE_RESULTS", &file));
    let results: Vec<(String, bool, u64)> = serde_json::from_slice(&fs::read(file)?)?;
    let result = |(name, passed, ms)| TestResult { name, passed, elapsed: Duration::from_millis(ms) };
    report.add_tests(results.into_iter().map(result).collect());
    outcome
}

fn playwright(filter: &str) -> Result<Command> {
    let mut command = e2e_tool("playwright");
    command.arg("test").env("FAULTLINE_SITE", &*SITE_URL).env("FAULTLINE_XTASK", std::env::current_exe()?);
    if !filter.is_empty() {
        let escape = |c: char| if r"\^$.*+?()[]{}|/".contains(c) { format!("\\{c}") } else { c.to_string() };
        command.args(["--pass-with-no-tests", "--grep", &filter.chars().map(escape).collect::<String>()]);
    }
    Ok(command)
}

/// Creates a command for one of the npm packages in `e2e/`.
fn e2e_tool(name: &str) -> Command {
    let mut command = program(name);
    command.current_dir(root().join("e2e"));
    command
}
