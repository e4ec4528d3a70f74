//! `cargo xtask test`: everything that must hold before a change is good, in the order in which
//! mistakes are cheapest to find. It stops at the first step that fails.

use std::fs::{self, File};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};

use crate::setup::{self, Need};
use crate::shell::{EVERYTHING, begin, cargo, find, program, root, run as start, target_dir};
use crate::{tidy, web};

/// What `cargo xtask test` takes.
#[derive(clap::Args)]
pub struct Args {
    /// Leave out what needs a browser: the release build and the journeys
    #[arg(long)]
    quick: bool,
}

/// The site's address in the browser tests: not at a host's top, so that an address which would
/// only work there fails.
const SITE: &str = "http://127.0.0.1:4173/faultline/";

type Step = (&'static str, fn() -> Result<()>);

const QUICK: &[Step] =
    &[("Crates", crates), ("Formatting", formatting), ("House rules", tidy::run), ("Lints", lints)];

const TESTS: Step = ("Native tests, examples in documentation", native_tests);

const SLOW: &[Step] = &[
    ("Native tests, examples in documentation, and the page as visitors get it", tests_beside_page),
    ("Journeys in the browser", journeys),
];

/// `cargo xtask test`.
pub fn run(args: &Args) -> Result<()> {
    let begun = Instant::now();
    if args.quick {
        setup::ensure(&[Need::WasmTarget], || Ok(()))?;
    } else {
        setup::ensure(setup::TO_TEST, || web::compile(true))?;
    }
    let steps: Vec<_> = QUICK.iter().chain(if args.quick { &[TESTS] } else { SLOW }).collect();
    let mut times = Vec::new();
    for (number, (name, step)) in (1..).zip(&steps) {
        println!("\n== {number} of {}: {name}", steps.len());
        let begun = Instant::now();
        step().with_context(|| format!("step {number}, {name}"))?;
        times.push((name, begun.elapsed()));
    }
    println!("\nAll {} steps passed in {}", steps.len(), shown(begun.elapsed()));
    for (name, time) in times {
        println!("  {:>9}  {name}", shown(time));
    }
    Ok(())
}

fn shown(time: Duration) -> String {
    let seconds = time.as_secs();
    if seconds < 60 {
        format!("{:.1} s", time.as_secs_f32())
    } else {
        format!("{} min {:02} s", seconds / 60, seconds % 60)
    }
}

/// Everything that Cargo.lock names, which also proves that it is up to date.
fn crates() -> Result<()> {
    start(cargo().args(["fetch", "--locked"]))
}

fn formatting() -> Result<()> {
    start(cargo().args(["fmt", "--all", "--check"])).context("`cargo fmt --all` puts it right")
}

fn lints() -> Result<()> {
    let deny = ["--", "-D", "warnings"];
    start(cargo().args(["clippy", "--locked", "--all-targets"]).args(EVERYTHING).args(deny))
}

fn native_tests() -> Result<()> {
    let mut command = cargo();
    command.args(["test", "--locked", "--no-fail-fast"]).args(EVERYTHING);
    // A change is judged by the same cases each time; what new ones find, with another seed, gets a
    // test of its own.
    if std::env::var_os(PROPERTY_SEED).is_none() {
        command.env(PROPERTY_SEED, "20260401");
    }
    start(&mut command)
}

/// Where proptest takes the seed of its cases from.
const PROPERTY_SEED: &str = "PROPTEST_RNG_SEED";

/// What makes the page small uses one core, and so do many tests: both at once. Of the page one sees only
/// what went wrong.
fn tests_beside_page() -> Result<()> {
    let log = target_dir().join("page.log");
    let output = File::create(&log)?;
    println!("  the page is built meanwhile, with its words in {}", log.display());
    let mut page = program(std::env::current_exe()?);
    page.args(["build", "--release", "--site", SITE]).stdout(output.try_clone()?).stderr(output);
    let mut page = begin(page.env(web::BESIDE_TESTS, "1"))?;
    let tests = native_tests();
    println!("  waiting for the page");
    let built = page.wait()?.success();
    tests?;
    let said = fs::read_to_string(log)?;
    ensure!(built, "the page could not be built:\n{said}");
    // What only the page compiles has no lints but the compiler's own.
    ensure!(!said.contains("\nwarning: `faultline"), "the page was built with warnings:\n{said}");
    Ok(())
}

fn journeys() -> Result<()> {
    let chrome = setup::chrome().context("no browser: run `cargo xtask setup`")?;
    let npx = find("npx").context("npx is not on PATH: install Node.js 20 or newer")?;
    let e2e = root().join("e2e");
    start(program(&npx).current_dir(&e2e).args(["tsc", "--noEmit"]))?;
    start(
        program(npx)
            .current_dir(e2e)
            .args(["playwright", "test"])
            .env("FAULTLINE_CHROME", chrome)
            .env("FAULTLINE_SITE", SITE)
            .env("FAULTLINE_XTASK", std::env::current_exe()?),
    )
}
