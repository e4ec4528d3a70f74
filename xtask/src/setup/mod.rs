//! Installs the tools that the other commands need. Every step is idempotent, explains what it's doing, and
//! never prompts.

mod browser;
mod download;
mod prerequisites;

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

pub use browser::{Engine, chrome, may_use_apt};
pub use prerequisites::{Prerequisite, require};

use crate::pins;
use crate::shell::{
    binaryen_dir, build_tool, capture, cargo, program, root, run, target_dir, tools_dir, version_of, which,
};

/// The target that the app is compiled for.
pub const TARGET: &str = "wasm32-unknown-unknown";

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
    CargoAbout,
}

/// The tools for a development build.
pub const BUILD_TOOLS: &[Tool] = &[Tool::WasmTarget, Tool::Trunk, Tool::WasmBindgen, Tool::WebPackages];

/// The tools for a release build.
pub const RELEASE_TOOLS: &[Tool] =
    &[Tool::WasmTarget, Tool::Trunk, Tool::WasmBindgen, Tool::WebPackages, Tool::TestPackages, Tool::WasmOpt];

/// The tools that drive a built site.
pub const BROWSER_TOOLS: &[Tool] = &[Tool::TestPackages, Tool::Chromium];

/// Runs `cargo xtask setup`.
pub fn install_all() -> Result<()> {
    require(&[Prerequisite::Node])?;
    ensure(&[RELEASE_TOOLS, BROWSER_TOOLS].concat())?;
    install_optional_engines()?;
    println!("\nReady. Run `cargo xtask serve` to view the site or `cargo xtask test` to test it.");
    Ok(())
}

/// Tries to install Firefox and WebKit. Fails only if the path to one of them is set to something invalid.
pub fn install_optional_engines() -> Result<()> {
    Engine::Firefox.try_install()?;
    Engine::WebKit.try_install()
}

/// Installs any of `tools` that are missing.
pub fn ensure(tools: &[Tool]) -> Result<()> {
    for tool in tools {
        match tool {
            Tool::WasmTarget => install_wasm_target()?,
            Tool::Trunk => install_trunk()?,
            Tool::WasmBindgen => install_wasm_bindgen()?,
            Tool::WebPackages => install_node_packages(".", "for the code editor and the lab")?,
            Tool::TestPackages => install_node_packages("e2e", "to test and optimize the site")?,
            Tool::WasmOpt => install_wasm_opt(),
            Tool::Chromium => browser::ensure_chrome()?,
            Tool::CargoAbout => install_cargo_about()?,
        }
    }
    Ok(())
}

fn report_installing(name: &str, purpose: &str) {
    println!("  {name}: installing {purpose}");
}

fn install_wasm_target() -> Result<()> {
    let lib_dir = capture(program("rustc").args(["--print", "target-libdir", "--target", TARGET]));
    if lib_dir.is_some_and(|dir| Path::new(&dir).is_dir()) {
        return Ok(());
    }
    report_installing(TARGET, "to compile the app to WebAssembly");
    run(program("rustup").args(["target", "add", TARGET]))
        .with_context(|| format!("add the {TARGET} target to your Rust toolchain manually"))
}

/// Installs Trunk from its own release or from conda-forge, which takes seconds, or else compiles it.
fn install_trunk() -> Result<()> {
    let name = format!("trunk {}", pins::TRUNK);
    if has_version("trunk", &name) {
        return Ok(());
    }
    report_installing(&name, "to build the site");
    let from_conda = |conda: PathBuf| is_usable("trunk", &name, install_trunk_from_conda(&conda));
    if is_usable("trunk", &name, download::trunk()) || find_conda().is_some_and(from_conda) {
        return Ok(());
    }
    report_installing(&name, "from source, which adds a few minutes");
    // A debug build without default features takes a third of the time and does everything we need.
    cargo_install(&format!("trunk@{}", pins::TRUNK), &["--debug", "--no-default-features"])
}

fn install_cargo_about() -> Result<()> {
    let name = format!("cargo-about {}", pins::CARGO_ABOUT);
    if has_version("cargo-about", &name) {
        return Ok(());
    }
    report_installing(&name, "from source to collect the licenses, which takes a few minutes");
    cargo_install(&format!("cargo-about@{}", pins::CARGO_ABOUT), &["--features=cli"])
}

/// Returns `true` if an `attempt` to install a prebuilt `command` left it working at `version`. Otherwise, says why not.
fn is_usable(command: &str, version: &str, attempt: Result<()>) -> bool {
    match attempt {
        Ok(()) if has_version(command, version) => return true,
        Ok(()) => println!("  {version}: the prebuilt binary doesn't run on this machine"),
        Err(error) => println!("  {version}: {error:#}"),
    }
    false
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

/// Runs `cargo install` with a persistent target directory so that an interrupted build resumes.
fn cargo_install(package: &str, flags: &[&str]) -> Result<()> {
    let mut command = cargo();
    command
        .args(["install", "--quiet", "--force", "--locked", package])
        .args(flags)
        .arg("--root")
        .arg(tools_dir())
        .arg("--target-dir")
        .arg(target_dir().join("tools-install"))
        .env("CARGO_PROFILE_DEV_DEBUG", "false");
    run(&mut command)
}

/// Copies an executable to `.tools/bin`, which is first on the `PATH` of every command we run.
fn copy_to_tools(executable: &Path) -> Result<()> {
    let bin_dir = tools_dir().join("bin");
    fs::create_dir_all(&bin_dir)?;
    fs::copy(executable, bin_dir.join(executable.file_name().unwrap_or_default()))
        .with_context(|| format!("failed to copy {} to .tools/bin", executable.display()))?;
    Ok(())
}

/// Installs wasm-bindgen from its own release, or else builds `tools/wasm-bindgen`. Trunk needs this exact version on
/// `PATH`.
fn install_wasm_bindgen() -> Result<()> {
    let name = format!("wasm-bindgen {}", pins::WASM_BINDGEN);
    if has_version("wasm-bindgen", &name) {
        return Ok(());
    }
    report_installing(&name, "to generate the JavaScript bindings");
    if is_usable("wasm-bindgen", &name, download::wasm_bindgen()) {
        return Ok(());
    }
    report_installing(&name, "from source, which adds about a minute");
    copy_to_tools(&build_tool("faultline-bindgen", "wasm-bindgen")?)
}

/// Runs `npm ci` in `directory` if its lock file has changed since the last installation.
fn install_node_packages(directory: &str, purpose: &str) -> Result<()> {
    let name = &format!("npm packages in {directory}/");
    let path = root().join(directory);
    let lock = fs::read(path.join("package-lock.json"))
        .with_context(|| format!("{directory}/package-lock.json is missing"))?;
    let stamp = path.join("node_modules/.installed-lock.json");
    if fs::read(&stamp).is_ok_and(|installed| installed == lock) {
        return Ok(());
    }
    report_installing(name, purpose);
    require(&[Prerequisite::Node])?;
    let flags = ["--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"];
    run(program("npm").current_dir(&path).arg("ci").args(flags))?;
    fs::write(stamp, lock)?;
    Ok(())
}

/// Installs a native wasm-opt if conda is available. The fallback is the JavaScript build from npm, which
/// adds minutes to a release build.
fn install_wasm_opt() {
    let name = format!("wasm-opt {}", pins::WASM_OPT);
    if !has_version("wasm-opt", &format!("wasm-opt version {}", pins::WASM_OPT))
        && let Some(conda) = find_conda()
    {
        report_installing(&name, "from conda-forge to shrink the WebAssembly");
        if let Err(error) = conda_install(&conda, &format!("binaryen={}", pins::WASM_OPT), &binaryen_dir()) {
            println!("  couldn't install it from conda-forge; using the slower npm build: {error:#}");
        }
    }
}

/// Returns `true` if `name --version` prints exactly `expected`.
fn has_version(name: &str, expected: &str) -> bool {
    version_of(name).is_some_and(|output| output == expected)
}
