//! `cargo xtask build`: the page, by Trunk. What Trunk leaves undone is done by `site.rs`, by way of
//! `cargo xtask pages`, which Trunk calls as its post-build hook.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result, bail};

use xtask::SITE_VARIABLE;

use crate::setup;
use crate::shell::{self, EVERYTHING, cargo, find, in_ci, program, root};

/// What `cargo xtask build` takes.
#[derive(clap::Args)]
pub struct Args {
    /// Optimise for size, as visitors get it
    #[arg(long)]
    pub release: bool,
    /// Where the site will live, such as https://example.org/faultline/. Pages work anywhere
    /// without it; social previews need it, and the links of the page for missing addresses
    #[arg(long, value_name = "URL")]
    pub site: Option<String>,
}

/// `cargo xtask build`.
pub fn run(args: &Args) -> Result<()> {
    ensure(args.release)?;
    build(args)?;
    println!("\nThe site is in dist/: copy that folder to any static host, under any path.");
    Ok(())
}

/// Starts the program that knows the lessons, see `site.rs`.
pub fn site(verb: &str) -> Result<()> {
    shell::run(program(build_site()?).arg(verb))
}

/// Set while the page is built beside the tests.
pub const BESIDE_TESTS: &str = "FAULTLINE_BESIDE_TESTS";

/// Beside the tests it is made of the crates that they have compiled. Else it needs no engine that runs.
fn build_site() -> Result<PathBuf> {
    if std::env::var_os(BESIDE_TESTS).is_some() {
        return shell::build("site", &[&EVERYTHING[..], &["--tests"]].concat());
    }
    let idle = ["catalogue", "check", "experiments", "model", "protocols", "sim"];
    let idle = idle.map(|name| format!("--config=profile.dev.package.faultline-{name}.opt-level=0"));
    let flags = ["--package=xtask", "--features=site"].into_iter().chain(idle.iter().map(String::as_str));
    shell::build("site", &flags.collect::<Vec<_>>())
}

/// Makes sure that everything is there that the build takes.
pub fn ensure(release: bool) -> Result<()> {
    let needs = if release { setup::TO_RELEASE } else { setup::TO_BUILD };
    setup::ensure(needs, || compile(release))
}

/// Compiles what the build of the page will ask for: the page itself, by the words that Trunk uses, and
/// the program that writes its documents.
pub fn compile(release: bool) -> Result<()> {
    println!("\nCompiling the page meanwhile");
    let mut command = cargo();
    command.args(["build", "--target", "wasm32-unknown-unknown", "--bin", "faultline-app"]);
    shell::run(for_visitors(&mut command, release))?;
    if release { Ok(()) } else { build_site().map(drop) }
}

/// What the page is compiled with if visitors are to get it.
fn for_visitors(command: &mut Command, release: bool) -> &mut Command {
    if release {
        command.args(["--release", "--features", "split"]);
        // Cargo adds these to the flags of its configuration.
        command.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS", short_paths());
    }
    command
}

/// Fetches crates and runs Trunk, offline: it must never download a tool that is not pinned.
pub fn build(args: &Args) -> Result<()> {
    println!("\nBuilding the page");
    let mut fetch = cargo();
    fetch.args(["fetch", "--quiet", "--target", "wasm32-unknown-unknown"]);
    if in_ci() {
        fetch.arg("--locked");
    }
    shell::run(&mut fetch).context("the crates could not be fetched")?;

    let trunk = find("trunk").context("trunk is missing: run `cargo xtask setup`")?;
    let mut command = program(trunk);
    command.args(["build", "--offline", "true"]).arg(root().join("index.html"));
    for_visitors(&mut command, args.release);
    // What went wrong is in Cargo's words above; where in Trunk it was noticed helps nobody.
    command.env("RUST_BACKTRACE", "0");
    // Trunk reads NO_COLOR as true or false, and refuses the usual 1.
    if std::env::var_os("NO_COLOR").is_some() {
        command.env("NO_COLOR", "true");
    }
    match &args.site {
        Some(site) if !site.contains("://") || !site.ends_with('/') => {
            bail!(
                "--site {site}: give a whole address that ends in /, such as https://example.org/faultline/"
            )
        }
        Some(site) => command.env(SITE_VARIABLE, site),
        None => command.env_remove(SITE_VARIABLE),
    };
    shell::run(&mut command)?;
    if args.release {
        first_pictures()?;
        shell::run(program("node").arg(root().join("xtask/src/pack.mjs")).arg(root().join("dist")))?;
    }
    Ok(())
}

/// Each lesson's document gets the picture with which it begins, drawn by the program that was just built.
fn first_pictures() -> Result<()> {
    let Some(chrome) = setup::chrome() else {
        println!("  no browser: lessons begin empty, until their program has come");
        return Ok(());
    };
    let script = root().join("e2e/pictures/first.mjs");
    shell::run(program("node").arg(script).arg(root().join("dist")).env("FAULTLINE_CHROME", chrome))
}

/// Panics name the file they come from. The page that visitors get shall not say where the crates lay on
/// the machine that built it, and be the same wherever it is built.
fn short_paths() -> String {
    let home = std::env::var_os("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| std::env::home_dir().map(|home| home.join(".cargo")));
    let sources = home.and_then(|home| home.join("registry/src").read_dir().ok());
    let registries = sources.into_iter().flatten().flatten().map(|registry| registry.path());
    let flags = registries.map(|registry| format!("--remap-path-prefix={}/=", registry.display()));
    // Cargo splits the variable at spaces: a path with one stays as it is.
    flags.filter(|flag| !flag.contains(char::is_whitespace)).collect::<Vec<_>>().join(" ")
}
