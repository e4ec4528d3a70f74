//! Installs the tools that the other commands need. Every step is idempotent, explains what it's doing, and
//! never prompts.

mod browser;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Child;

use anyhow::{Context, Result, bail, ensure};

pub use browser::{Engine, chrome};

use crate::pins;
use crate::shell::{
    WORKSPACE_FLAGS, binaryen_dir, build, capture, cargo, program, root, run, spawn, target_dir, tools_dir,
    which,
};

/// A tool that a command depends on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Tool {
    WasmTarget,
    Trunk,
    WasmBindgen,
    /// The npm packages that are bundled into the site, and the bundler.
    WebPackages,
    /// The npm packages that test and optimize the site.
    TestPackages,
    WasmOpt,
    Chromium,
}

/// The tools for a development build.
pub const BUILD_TOOLS: &[Tool] = &[Tool::WasmTarget, Tool::Trunk, Tool::WasmBindgen, Tool::WebPackages];

/// The tools for a release build.
pub const RELEASE_TOOLS: &[Tool] =
    &[Tool::WasmTarget, Tool::Trunk, Tool::WasmBindgen, Tool::WebPackages, Tool::TestPackages, Tool::WasmOpt];

/// The tools that the full test suite can't run without. wasm-bindgen is last, because building it waits for Clippy.
pub const TEST_TOOLS: &[Tool] = &[
    Tool::WasmTarget,
    Tool::Trunk,
    Tool::WebPackages,
    Tool::TestPackages,
    Tool::WasmOpt,
    Tool::Chromium,
    Tool::WasmBindgen,
];

/// Runs `cargo xtask setup`.
pub fn install_all() -> Result<()> {
    ensure(TEST_TOOLS, || Ok(()))?;
    install_optional_engines()?;
    println!("\nReady. Run `cargo xtask serve` to view the site or `cargo xtask test` to run all checks.");
    Ok(())
}

/// Tries to install Firefox and WebKit. Fails only if the path to one of them is set to something invalid.
pub fn install_optional_engines() -> Result<()> {
    Engine::Firefox.try_install()?;
    Engine::WebKit.try_install()
}

/// Installs any of `tools` that are missing.
///
/// Compiling Trunk takes by far the longest and is mostly single-threaded, so it runs in the background. In
/// that case only, `while_waiting` is called to make use of the time.
pub fn ensure(tools: &[Tool], while_waiting: impl FnOnce() -> Result<()>) -> Result<()> {
    println!("Setting up");
    if tools.contains(&Tool::WasmTarget) {
        install_wasm_target()?;
    }
    let trunk_build = if tools.contains(&Tool::Trunk) { install_trunk()? } else { None };
    for tool in tools {
        match tool {
            Tool::WasmTarget | Tool::Trunk => {}
            Tool::WasmBindgen => install_wasm_bindgen()?,
            Tool::WebPackages => install_node_packages(".", "for the code editor and the lab")?,
            Tool::TestPackages => install_node_packages("e2e", "to test and optimize the site")?,
            Tool::WasmOpt => install_wasm_opt(),
            Tool::Chromium => browser::ensure_chrome()?,
        }
    }
    if let Some(mut trunk_build) = trunk_build {
        while_waiting()?;
        println!("  waiting for trunk");
        ensure!(trunk_build.wait()?.success(), "failed to install trunk; see Cargo's output above");
    }
    Ok(())
}

fn report_installed(name: &str) {
    println!("  {name}: already installed");
}

fn report_installing(name: &str, purpose: &str) {
    println!("  {name}: installing {purpose}");
}

fn install_wasm_target() -> Result<()> {
    const TARGET: &str = "wasm32-unknown-unknown";
    let lib_dir = capture(program("rustc").args(["--print", "target-libdir", "--target", TARGET]));
    if lib_dir.is_some_and(|dir| Path::new(&dir).is_dir()) {
        report_installed(TARGET);
        return Ok(());
    }
    report_installing(TARGET, "to compile the app to WebAssembly");
    run(program("rustup").args(["target", "add", TARGET]))
        .with_context(|| format!("add the {TARGET} target to your Rust toolchain manually"))
}

/// Installs Trunk from conda-forge if possible, which takes seconds. Otherwise starts compiling it and
/// returns the running process.
fn install_trunk() -> Result<Option<Child>> {
    let name = format!("trunk {}", pins::TRUNK);
    if has_version("trunk", &name) {
        report_installed(&name);
        return Ok(None);
    }
    if let Some(conda) = find_conda() {
        report_installing(&name, "from conda-forge to build the site");
        match install_trunk_from_conda(&conda) {
            Ok(()) if has_version("trunk", &name) => return Ok(None),
            Ok(()) => println!("  the conda-forge build doesn't run on this machine"),
            Err(error) => println!("  couldn't install it from conda-forge: {error:#}"),
        }
    }
    report_installing(&name, "from source to build the site (takes a few minutes)");
    spawn_trunk_build().map(Some)
}

fn install_trunk_from_conda(conda: &Path) -> Result<()> {
    let prefix = target_dir().join("trunk");
    conda_install(conda, &format!("trunk={}", pins::TRUNK), &prefix)?;
    copy_to_tools(&prefix.join("bin/trunk"))
}

fn find_conda() -> Option<PathBuf> {
    ["micromamba", "mamba", "conda"].into_iter().find_map(which)
}

fn conda_install(conda: &Path, package: &str, prefix: &Path) -> Result<()> {
    let mut command = program(conda);
    command.args(["create", "--yes", "--quiet", "--channel", "conda-forge", "--prefix"]).arg(prefix);
    run(command.arg(package))
}

/// Starts `cargo install` for Trunk, with a persistent target directory so that an interrupted build resumes.
/// A debug build without default features takes a third of the time and does everything we need.
fn spawn_trunk_build() -> Result<Child> {
    let package = format!("trunk@{}", pins::TRUNK);
    let mut command = cargo();
    command
        .args(["install", "--locked", "--debug", "--no-default-features", &package, "--root"])
        .arg(tools_dir())
        .arg("--target-dir")
        .arg(target_dir().join("tools-install"))
        .env("CARGO_PROFILE_DEV_DEBUG", "false");
    spawn(&mut command)
}

/// Copies an executable to `.tools/bin`, which is first on the `PATH` of every command we run.
fn copy_to_tools(executable: &Path) -> Result<()> {
    let bin_dir = tools_dir().join("bin");
    fs::create_dir_all(&bin_dir)?;
    fs::copy(executable, bin_dir.join(executable.file_name().unwrap_or_default()))
        .with_context(|| format!("failed to copy {} to .tools/bin", executable.display()))?;
    Ok(())
}

/// Builds wasm-bindgen from the workspace's `tools` package. Trunk tries to download a copy unless it finds
/// this exact version on `PATH`.
fn install_wasm_bindgen() -> Result<()> {
    let name = format!("wasm-bindgen {}", pins::WASM_BINDGEN);
    if has_version("wasm-bindgen", &name) {
        report_installed(&name);
        return Ok(());
    }
    report_installing(&name, "to generate the JavaScript bindings (takes about a minute)");
    copy_to_tools(&build("wasm-bindgen", &WORKSPACE_FLAGS)?)
}

/// Runs `npm ci` in `directory` if its lock file has changed since the last installation.
fn install_node_packages(directory: &str, purpose: &str) -> Result<()> {
    let name = &format!("npm packages in {directory}/");
    let path = root().join(directory);
    let lock = fs::read(path.join("package-lock.json"))
        .with_context(|| format!("{directory}/package-lock.json is missing"))?;
    let stamp = path.join("node_modules/.installed-lock.json");
    if fs::read(&stamp).is_ok_and(|installed| installed == lock) {
        report_installed(name);
        return Ok(());
    }
    report_installing(name, purpose);
    if which("npm").is_none() {
        bail!("npm not found; install Node.js 20 or later and try again");
    }
    let flags = ["--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"];
    run(program("npm").current_dir(&path).arg("ci").args(flags))?;
    fs::write(stamp, lock)?;
    Ok(())
}

/// Installs a native wasm-opt if conda is available. The fallback is the JavaScript build from npm, which
/// adds minutes to a release build.
fn install_wasm_opt() {
    let name = format!("wasm-opt {}", pins::WASM_OPT);
    if has_version("wasm-opt", &format!("wasm-opt version {}", pins::WASM_OPT)) {
        report_installed(&name);
    } else if let Some(conda) = find_conda() {
        report_installing(&name, "from conda-forge to shrink the WebAssembly");
        if let Err(error) = conda_install(&conda, &format!("binaryen={}", pins::WASM_OPT), &binaryen_dir()) {
            println!("  couldn't install it from conda-forge; using the slower npm build: {error:#}");
        }
    }
}

/// Returns `true` if `name --version` prints exactly `expected`.
fn has_version(name: &str, expected: &str) -> bool {
    which(name)
        .and_then(|path| capture(program(path).arg("--version")))
        .is_some_and(|output| output == expected)
}
