//! `cargo xtask test`: runs the checks of a commit or, with `--full`, of a release, and stops at the first step that
//! fails.

mod browser;
mod native;
mod protocol;
mod report;
mod tutorial;

use std::process::Command;
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use clap::ValueEnum;

use self::browser::{Build, SiteBuild};
use self::native::Suite;
pub use self::native::build_cli;
use self::report::{Outcome, Report};
use crate::setup::{self, Prerequisite, Tool};
use crate::shell::{self, cargo};
use crate::tidy;

/// Arguments of `cargo xtask test`.
#[derive(clap::Args)]
pub struct Args {
    /// Test only this protocol, such as `raft`: its scripts, digest, faults, searches, lessons and puzzles
    #[arg(conflicts_with_all = ["full", "only"])]
    slug: Option<String>,
    /// Add the slow checks that certify a release
    #[arg(long)]
    full: bool,
    /// Run only these parts, from either tier, and install only the tools that they need
    #[arg(long, value_name = "PARTS", value_delimiter = ',')]
    only: Vec<Part>,
    /// Run only the tests whose name contains this text, such as `player/pacing::` or `lab.spec`
    #[arg(long, value_name = "TEXT", requires = "only")]
    filter: Option<String>,
    /// Instead of testing, pin the current digests. Use this after changing behavior on purpose
    #[arg(long, exclusive = true, value_name = "OF", num_args = 0..=1, default_missing_value = "protocols")]
    update_digests: Option<Digests>,
}

/// A set of `DIGEST` files.
#[derive(Clone, Copy, ValueEnum)]
enum Digests {
    /// Each protocol's runs under faults (the default)
    Protocols,
    /// The judge's runs of each lab exercise
    Lab,
}

/// A part of the checks that can run by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Part {
    /// Formatting, the project's lints and Clippy
    Lint,
    /// Native tests and doctests, with a sample of the fault seeds and random plays
    Native,
    /// Each kind of page and step in Chromium, on the development build
    Browser,
    /// (full) A lesson in Chromium, built and served by plain `trunk serve`
    Trunk,
    /// (full) Fault injection with every seed
    Seeds,
    /// (full) The remaining random plays of the lessons and puzzles
    Plays,
    /// (full) Every scene in every window, and the record of the pictures
    Frames,
    /// (full) The proofs of the puzzles' pars and repairs
    Pars,
    /// (full) The model checker's and the lab's longest searches
    Searches,
    /// (full) The reproductions of published results
    Experiments,
    /// (full) The freshness of the files that `cargo xtask generate` writes
    Generated,
    /// (full) The steps of docs/tutorial.md, in a copy of the repository
    Tutorial,
    /// (full) Clippy and the tests for the programs in tools/
    Tools,
    /// (full) The release build, and every test in Chromium, including download sizes and exports
    Release,
    /// (full) Smoke tests of the release build in Firefox and WebKit
    Engines,
}

const FIRST_TIER: &[Part] = &[Part::Lint, Part::Native, Part::Browser];

/// The packages in `tools/`. Their dependencies are large and nothing else needs them, so only the full tier checks them.
const TOOL_PACKAGES: [&str; 2] = ["faultline-bindgen", "faultline-split"];

/// A named check, and the parts that need it.
type Step = (&'static str, &'static [Part], fn(&mut Run) -> Result<Outcome>);

const STEPS: &[Step] = {
    use Part::*;
    &[
        ("Formatting", &[Lint], |_| {
            check(cargo().args(["fmt", "--all", "--check"])).context("run `cargo fmt --all`")
        }),
        ("Project lints", &[Lint], |_| tidy::run().map(|()| Outcome::Passed)),
        (
            "Compiling the native tests with Clippy",
            &[Lint, Native, Seeds, Plays, Frames, Pars, Searches, Experiments, Generated],
            |run| {
                run.start_build(Build::Development)?;
                run.suite = Suite::build(&[])?.filtered(&run.filter);
                ensure!(run.suite.warning_count == 0 || !run.includes(&[Lint]), "see the warnings above");
                Ok(Outcome::Passed)
            },
        ),
        ("Native tests", &[Native], |run| run.suite.run(|test| !test.is_ignored, &[], &mut run.report)),
        ("Doctests", &[Native], |run| {
            run.unless_filtered(|| check(workspace_command("test").args(["--quiet", "--doc"])))
        }),
        ("Third-party corpus", &[Native], |run| run.suite.run_corpus(&mut run.report)),
        ("The rest of the development build", &[Browser], |run| run.finish_build(Build::Development)),
        ("Compiling the CLI", &[Browser, Release], |_| build_cli().map(|()| Outcome::Passed)),
        ("Core tests in Chromium", &[Browser], |run| {
            browser::chromium(Build::Development, &run.filter, &mut run.report)
        }),
        ("Plain Trunk", &[Trunk], |run| browser::trunk(&run.filter, &mut run.report)),
        ("All fault seeds", &[Seeds], |run| {
            run.start_build(Build::Release)?;
            run.suite.run_all_seeds(&mut run.report)
        }),
        ("All random plays", &[Plays], |run| run.slow_tests(native::PLAYS)),
        ("Frames in all windows", &[Frames], |run| run.slow_tests(native::FRAMES)),
        ("Proofs of par", &[Pars], |run| run.slow_tests(native::PARS)),
        ("Long searches", &[Searches], |run| run.slow_tests(native::SEARCHES)),
        ("Experiments", &[Experiments], |run| run.slow_tests(native::EXPERIMENTS)),
        ("Generated files", &[Generated], |run| run.slow_tests(native::GENERATED)),
        ("The tutorial", &[Tutorial], |run| {
            run.unless_filtered(|| tutorial::run().map(|()| Outcome::Passed))
        }),
        ("The rest of the release build", &[Release, Engines], |run| run.finish_build(Build::Release)),
        ("The build's tools", &[Tools], |run| run.unless_filtered(check_tools)),
        ("All tests in Chromium", &[Release], |run| {
            browser::chromium(Build::Release, &run.filter, &mut run.report)
        }),
        ("Smoke tests in Firefox and WebKit", &[Engines], |run| {
            browser::other_engines(&run.filter, &mut run.report)
        }),
    ]
};

/// The state that the steps share.
#[derive(Default)]
struct Run {
    parts: Vec<Part>,
    filter: String,
    suite: Suite,
    build: Option<SiteBuild>,
    report: Report,
}

impl Run {
    fn includes(&self, parts: &[Part]) -> bool {
        parts.iter().any(|part| self.parts.contains(part))
    }

    /// Starts building the site in the background, if a later step needs it. Much of a build uses only one core.
    fn start_build(&mut self, build: Build) -> Result<()> {
        let is_needed = match build {
            Build::Development => self.includes(&[Part::Browser]),
            Build::Release => self.includes(&[Part::Release, Part::Engines]),
        };
        if is_needed && self.build.is_none() {
            self.build = Some(SiteBuild::start(build)?);
        }
        Ok(())
    }

    fn finish_build(&mut self, build: Build) -> Result<Outcome> {
        self.build.take().map_or_else(|| SiteBuild::start(build), Ok)?.finish()
    }

    /// Runs the ignored tests that have `marker` in their name.
    fn slow_tests(&mut self, marker: &str) -> Result<Outcome> {
        self.start_build(Build::Release)?;
        self.suite.run(|test| test.name.contains(marker), &[], &mut self.report)
    }

    fn unless_filtered(&self, step: impl FnOnce() -> Result<Outcome>) -> Result<Outcome> {
        if self.filter.is_empty() { step() } else { Ok(Outcome::Skipped("filtered out".to_owned())) }
    }
}

/// Runs `cargo xtask test`.
pub fn run(args: &Args) -> Result<()> {
    let tier = if args.full { Part::value_variants() } else { FIRST_TIER };
    let parts = if args.only.is_empty() { tier } else { &args.only };
    let mut prerequisites = vec![Prerequisite::Node, Prerequisite::CCompiler, Prerequisite::Linters];
    prerequisites.extend(parts.contains(&Part::Tutorial).then_some(Prerequisite::Git));
    setup::require(&prerequisites)?;
    if let Some(digests) = args.update_digests {
        let (target, filter) = match digests {
            Digests::Protocols => ("all", "protocols/digests::"),
            Digests::Lab => ("lab", "lab/exercises::"),
        };
        return update(target, filter, "FAULTLINE_UPDATE_DIGESTS");
    }
    if let Some(slug) = &args.slug {
        return protocol::run(slug);
    }
    let start = Instant::now();
    let mut run =
        Run { parts: parts.to_vec(), filter: args.filter.clone().unwrap_or_default(), ..Run::default() };
    // This also verifies that Cargo.lock is up to date.
    shell::run(cargo().args(["fetch", "--quiet", "--locked"]))?;
    if run.includes(&[Part::Native]) {
        // Without these, the test that compares the lab's two JavaScript hosts is skipped.
        setup::ensure(&[Tool::WebPackages])?;
    }
    // apt installs a browser while the site compiles. A download is likelier to fail, so it comes first.
    if run.includes(&[Part::Browser, Part::Trunk, Part::Release, Part::Engines]) && !setup::may_use_apt() {
        setup::ensure(setup::BROWSER_TOOLS)?;
    }
    let steps: Vec<&Step> = STEPS.iter().filter(|(_, parts, _)| run.includes(parts)).collect();
    let result = (1..).zip(&steps).try_for_each(|(number, (name, _, step))| {
        println!("\n== {number} of {}: {name}", steps.len());
        let step_start = Instant::now();
        let result = step(&mut run);
        run.report.add_step(
            name,
            result.as_ref().map_or(Outcome::Failed, Clone::clone),
            step_start.elapsed(),
        );
        result.map(drop).with_context(|| format!("step {number} failed: {name}"))
    });
    print!("\n{}", run.report.summary(start.elapsed()));
    result?;
    ensure!(run.filter.is_empty() || run.report.has_tests(), "no test's name contains `{}`", run.filter);
    Ok(())
}

/// Runs `cargo xtask generate`.
pub fn update_generated_files() -> Result<()> {
    update("generate", native::GENERATED, "FAULTLINE_UPDATE_GENERATED")
}

/// Runs the tests that match `filter` with `variable` set, which makes them rewrite the files that they check.
fn update(target: &str, filter: &str, variable: &str) -> Result<()> {
    let variables = [(variable, "1"), ("RUST_TEST_NOCAPTURE", "1")];
    Suite::build(&[target])?
        .run(|test| test.name.contains(filter), &variables, &mut Report::default())
        .map(drop)
}

/// Creates a Cargo command for all packages but the tools. Selecting the same ones everywhere gives their dependencies
/// the same features, so that nothing is compiled twice. Clippy's driver is also a whole compiler, so using it for our
/// crates lints them without a pass of their own.
fn workspace_command(subcommand: &str) -> Command {
    let mut command = cargo();
    command
        .args([subcommand, "--locked", "--workspace"])
        .args(TOOL_PACKAGES.map(|name| format!("--exclude={name}")))
        .env("RUSTC_WORKSPACE_WRAPPER", "clippy-driver");
    command
}

fn check(command: &mut Command) -> Result<Outcome> {
    shell::run(command).map(|()| Outcome::Passed)
}

fn check_tools() -> Result<Outcome> {
    let packages = TOOL_PACKAGES.map(|name| format!("--package={name}"));
    check(
        cargo().args(["clippy", "--quiet", "--all-targets"]).args(packages).args(["--", "-D", "warnings"]),
    )?;
    check(cargo().args(["test", "--quiet", "--profile=tools", "--package=faultline-split"]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_workflows_run_every_part() -> Result<()> {
        let pull_request = [FIRST_TIER, &[Part::Tools]].concat();
        for (file, parts) in [("ci.yml", &pull_request[..]), ("full.yml", Part::value_variants())] {
            let workflow = std::fs::read_to_string(shell::root().join(".github/workflows").join(file))?;
            let list =
                workflow.split("parts: ").nth(1).and_then(|rest| rest.lines().next()).context("no parts")?;
            let names = list.split(|c: char| !c.is_alphabetic()).filter(|name| !name.is_empty());
            assert_eq!(names.map(|name| Part::from_str(name, false).unwrap()).collect::<Vec<_>>(), parts);
        }
        Ok(())
    }
}
