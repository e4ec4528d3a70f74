//! `cargo xtask build`: builds the web app with Trunk, and then generates the site around it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail};

use crate::setup;
use crate::shell::{self, WORKSPACE_FLAGS, cargo, in_ci, program, remove_dir, root, target_dir, which};

/// The arguments of `cargo xtask build`.
#[derive(clap::Args)]
pub struct Args {
    /// Make a size-optimized production build
    #[arg(long)]
    pub release: bool,
    /// The site's public URL, such as https://example.org/faultline/. Only link previews and the
    /// 404 page need it
    #[arg(long, value_name = "URL")]
    pub site: Option<String>,
}

/// Installs any missing tools and builds the site into `dist/`.
pub fn run(args: &Args) -> Result<()> {
    ensure_tools(args.release)?;
    build(args)?;
    println!("\nThe site is in dist/. Copy that directory to any static host, under any path.");
    Ok(())
}

/// Builds the `site` binary and runs one of its tasks. `release` is set if the task reads a release build.
pub fn run_site_task(task: &str, release: bool) -> Result<()> {
    shell::run(program(build_site_binary(release)?).arg(task))
}

/// The environment variable that is set while the site is built in parallel with the native tests.
pub const PARALLEL_BUILD_ENV: &str = "FAULTLINE_PARALLEL_BUILD";

/// Builds the `site` binary. During a test run it reuses the crates compiled for the tests; otherwise it
/// builds the engine unoptimized, since it runs few simulations and caches their pictures. Parsing the lessons
/// is optimized instead, because that happens on every save.
fn build_site_binary(release: bool) -> Result<PathBuf> {
    if std::env::var_os(PARALLEL_BUILD_ENV).is_some() {
        return shell::build("site", &[&WORKSPACE_FLAGS[..], &["--tests"]].concat());
    }
    let level = |name: &str, level: u8| format!("--config=profile.dev.package.{name}.opt-level={level}");
    let engine_crates = ["catalog", "check", "experiments", "lab", "model", "protocols", "scene", "sim"];
    let mut flags = engine_crates.map(|name| level(&format!("faultline-{name}"), 0)).to_vec();
    flags.extend(
        ["faultline-lessons", "granit-parser", "pulldown-cmark", "serde-saphyr"].map(|name| level(name, 1)),
    );
    let features = if release { "--features=release" } else { "--features=site" };
    let flags = ["--package=xtask", features].into_iter().chain(flags.iter().map(String::as_str));
    shell::build("site", &flags.collect::<Vec<_>>())
}

/// Installs the tools that the build needs, compiling the app in the meantime.
pub fn ensure_tools(release: bool) -> Result<()> {
    let tools = if release { setup::RELEASE_TOOLS } else { setup::BUILD_TOOLS };
    setup::ensure(tools, || precompile(release))
}

/// Warms Cargo's cache by compiling the app with the flags that Trunk will use, and the `site` binary.
pub fn precompile(release: bool) -> Result<()> {
    println!("\nCompiling the app while the tools install");
    let mut command = cargo();
    command.args(["build", "--target", "wasm32-unknown-unknown", "--bin", "faultline-app"]);
    shell::run(with_profile(&mut command, release))?;
    if release { Ok(()) } else { build_site_binary(false).map(drop) }
}

/// Adds the flags for a production build if `release` is set.
fn with_profile(command: &mut Command, release: bool) -> &mut Command {
    if release {
        command.args(["--release", "--features", "split"]);
        // Cargo appends these to the flags in .cargo/config.toml.
        command.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS", path_remap_flags());
    }
    command
}

/// Builds the app and the page generator, and generates the site in `dist/`.
pub fn build(args: &Args) -> Result<()> {
    if let Some(site) = args.site.as_ref().filter(|site| !site.contains("://") || !site.ends_with('/')) {
        bail!("--site {site}: expected an absolute URL ending in /, such as https://example.org/faultline/");
    }
    println!("\nBuilding the site");
    build_app(args.release)?;
    fs::copy(build_site_binary(args.release)?, page_generator())?;
    generate_site(args)
}

/// Returns the directory of Trunk's output.
fn app_dir() -> PathBuf {
    target_dir().join("app")
}

/// Returns the copy of the `site` binary that belongs to the last [`build`]. Running the tests replaces the original.
fn page_generator() -> PathBuf {
    target_dir().join(format!("page-generator{}", std::env::consts::EXE_SUFFIX))
}

/// Fetches crates, then runs Trunk offline so that it cannot download an unpinned tool.
fn build_app(release: bool) -> Result<()> {
    let mut fetch = cargo();
    fetch.args(["fetch", "--quiet", "--target", "wasm32-unknown-unknown"]);
    if in_ci() {
        fetch.arg("--locked");
    }
    shell::run(&mut fetch).context("failed to fetch crates")?;

    let trunk = which("trunk").context("trunk is missing: run `cargo xtask setup`")?;
    let mut command = program(trunk);
    command.args(["build", "--offline", "true", "--dist"]).arg(app_dir()).arg(root().join("index.html"));
    with_profile(&mut command, release);
    // A Trunk backtrace would only bury the compiler's error.
    command.env("RUST_BACKTRACE", "0");
    // Trunk parses NO_COLOR as a boolean and rejects the conventional value 1.
    if std::env::var_os("NO_COLOR").is_some() {
        command.env("NO_COLOR", "true");
    }
    shell::run(&mut command)
}

/// Generates the site from the last [`build`]'s app and the current lessons, styles and scripts. If that fails, `dist/`
/// is left as it was.
pub fn generate_site(args: &Args) -> Result<()> {
    let (staging, dist) = (root().join("dist.new"), root().join("dist"));
    remove_dir(&staging)?;
    copy_dir(&app_dir(), &staging)?;
    let mut command = program(page_generator());
    command.arg("pages").arg(&staging).args(args.release.then_some("--release"));
    shell::run(command.args(args.site.iter().map(|site| format!("--site={site}"))))?;
    remove_dir(&dist)?;
    fs::rename(&staging, &dist)?;
    if args.release {
        prerender_lessons()?;
        shell::run(program("node").arg(root().join("xtask/src/pack.mjs")).arg(dist))?;
    }
    Ok(())
}

fn copy_dir(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in from.read_dir()? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            copy_dir(&entry.path(), &to.join(entry.file_name()))?;
            continue;
        }
        let target = to.join(entry.file_name());
        // The module is by far the largest file, and nothing modifies it in place.
        let is_module = target.extension().is_some_and(|extension| extension == "wasm");
        if !(is_module && fs::hard_link(entry.path(), &target).is_ok()) {
            fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}

/// Prerenders each lesson's first frame into its HTML by running the freshly built app in a browser.
fn prerender_lessons() -> Result<()> {
    let Some(chrome) = setup::chrome() else {
        println!("  no browser found: lessons will be blank until the app has loaded");
        return Ok(());
    };
    let script = root().join("e2e/pictures/first.mjs");
    shell::run(program("node").arg(script).arg(root().join("dist")).env("FAULTLINE_CHROME", chrome))
}

/// Captures the README's images from the site in `dist/`. Fails if the site has not been built.
pub fn screenshots() -> Result<()> {
    setup::ensure(setup::TEST_TOOLS, || Ok(()))?;
    let chrome = setup::chrome().context("no browser found: run `cargo xtask setup`")?;

    shell::run(program("node").arg("e2e/pictures/readme.mjs").env("FAULTLINE_CHROME", chrome))
}

/// Returns rustc flags that strip the Cargo registry path from panic messages, so that builds are
/// reproducible and don't leak local paths.
fn path_remap_flags() -> String {
    let home = std::env::var_os("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| std::env::home_dir().map(|home| home.join(".cargo")));
    let sources = home.and_then(|home| home.join("registry/src").read_dir().ok());
    let registries = sources.into_iter().flatten().flatten().map(|registry| registry.path());
    let flags = registries.map(|registry| format!("--remap-path-prefix={}/=", registry.display()));
    // Cargo splits the variable on whitespace, so paths that contain any cannot be remapped.
    flags.filter(|flag| !flag.contains(char::is_whitespace)).collect::<Vec<_>>().join(" ")
}
